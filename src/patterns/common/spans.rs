//! The trace of a client's request: a span for the request, below it one for each attempt and each
//! wait, and below an attempt the server's work on it.
//!
//! Spans do not influence a protocol, so they are not hashed. With many clients only a sample is
//! traced; for the others these functions do nothing.

use std::fmt::Display;

use super::unhashed::Unhashed;
use kernel::ids::SpanId;
use pattern::declare::Tone;
use pattern::{Cx, Pattern};

/// The open spans of a request, stored with the request.
pub type Spans = Unhashed<Open>;

/// The parent of the server's spans, sent with a message; and the server's span while it works.
pub type SpanContext = Unhashed<Parent>;

/// The spans that are open at a client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Open {
    trace: u32,
    request: Option<SpanId>,
    step: Option<SpanId>,
}

/// A span under which others begin.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Parent {
    trace: u32,
    span: Option<SpanId>,
}

impl Spans {
    /// Begins the first span of a trace; does nothing if `trace` is `None`.
    pub fn begin<P: Pattern>(cx: &mut Cx<P>, trace: Option<u32>, name: impl Display) -> Spans {
        let Some(trace) = trace else { return Spans::default() };
        let request = cx.open(trace, None, name.to_string());
        Unhashed(Open { trace, request: Some(request), step: None })
    }

    /// An attempt or a wait begins.
    pub fn step<P: Pattern>(&mut self, cx: &mut Cx<P>, name: impl Display) {
        let Open { trace, request, .. } = self.0;
        if request.is_some() {
            self.0.step = Some(cx.open(trace, request, name.to_string()));
        }
    }

    /// The attempt or the wait ends, if there is one.
    pub fn end_step<P: Pattern>(&mut self, cx: &mut Cx<P>, how: Tone) {
        if let Some(step) = self.0.step.take() {
            cx.close(step, how);
        }
    }

    /// The request ends, after its last step.
    pub fn end<P: Pattern>(&mut self, cx: &mut Cx<P>, how: Tone) {
        self.end_step(cx, how);
        if let Some(request) = self.0.request.take() {
            cx.close(request, how);
        }
    }

    /// The context for a message to the server.
    pub fn context(&self) -> SpanContext {
        Unhashed(Parent { trace: self.0.trace, span: self.0.step })
    }

    /// Begins the span of a service's request below that of its caller.
    pub fn below<P: Pattern>(cx: &mut Cx<P>, parent: SpanContext, name: &str) -> Spans {
        let Parent { trace, span } = parent.open(cx, name).0;
        Unhashed(Open { trace, request: span, step: None })
    }

    /// A trace that is not sampled: it has no spans, but its id is passed on.
    pub fn unsampled(trace: u32) -> Spans {
        Unhashed(Open { trace, ..Open::default() })
    }
}

impl SpanContext {
    /// A trace begins, with a span under which all others are opened.
    pub fn begin<P: Pattern>(cx: &mut Cx<P>, trace: u32, name: impl Display) -> SpanContext {
        Unhashed(Parent { trace, span: Some(cx.open(trace, None, name.to_string())) })
    }

    /// Begins the span of the server's work on a message.
    pub fn open<P: Pattern>(self, cx: &mut Cx<P>, name: &str) -> SpanContext {
        let Parent { trace, span } = self.0;
        Unhashed(Parent { trace, span: span.map(|parent| cx.open(trace, Some(parent), name)) })
    }

    /// The server's work ends.
    pub fn close<P: Pattern>(self, cx: &mut Cx<P>, how: Tone) {
        if let Some(span) = self.0.span {
            cx.close(span, how);
        }
    }

    /// The id of the trace.
    pub fn trace(self) -> u32 {
        self.0.trace
    }
}
