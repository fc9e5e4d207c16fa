//! The effects of handlers: what nodes ask of their surroundings, and how the world carries it out.
//!
//! Messages and timers stay with the [`Protocol`](crate::protocol::Protocol), which knows their types.
//! So this code is compiled once for all patterns.

use std::borrow::Cow;
use std::fmt::Display;
use std::hash::Hash;
use std::mem::take;

use crate::config::Config;
use crate::history::{Call, Outcome};
use crate::ids::{NodeId, OpId, RecordId, SpanId};
use crate::protocol::MessageHandle;
use crate::record::EventKind;
use crate::span::SpanStatus;
use crate::time::Duration;
use crate::world::{Env, NO_WORDS, World};

/// Separates the text of a note from the earlier wording that the digest has instead.
pub const REWORDED: char = '\0';

/// An effect of a handler. Each event has a few, so they are small, and need no memory of their own.
#[derive(Clone, Copy, Debug)]
#[repr(u8)]
pub enum Effect {
    /// Sends a message of this kind.
    Send(NodeId, u8, MessageHandle),
    /// Sets a timer of this kind to expire after a duration on the node's own clock. It replaces the timer
    /// with the given index, if there is one.
    SetTimer(u8, Option<u32>, Duration),
    /// Cancels the timer with this index.
    CancelTimer(u32),
    /// Reports a metric: its new level, or the amount to count.
    Measure(u8, u32),
    /// Makes the next report.
    Report,
}

/// An effect that only people and history checkers need. It may have a text.
#[derive(Clone, Debug, Default)]
pub enum Report {
    /// It was made already.
    #[default]
    Made,
    /// A short text for the table of events.
    Note(String),
    /// A request of the automatic workload begins. The input makes the same request.
    Workload(Cow<'static, str>),
    /// A client's operation begins.
    Invoke(OpId, Call),
    /// A client's operation ends.
    Complete(OpId, Outcome),
    /// A span begins, with its trace, its parent and its name.
    Open(SpanId, u32, Option<SpanId>, String),
    /// A span ends.
    Close(SpanId, SpanStatus),
}

/// The effects of the handler that is running. They are empty between events, and only keep their memory,
/// so copies of them are empty.
#[derive(Debug, Default)]
pub struct Effects {
    /// All effects, in order.
    pub list: Vec<Effect>,
    /// The reports among them.
    pub reports: Vec<Report>,
}

impl Clone for Effects {
    fn clone(&self) -> Effects {
        Effects::default()
    }
}

impl Effects {
    /// Adds a report.
    pub fn report(&mut self, report: Report) {
        self.list.push(Effect::Report);
        self.reports.push(report);
    }

    /// Adds a note. If nobody will read it, it has its record, but no text.
    #[inline(never)]
    pub fn note(&mut self, config: &Config, text: &dyn Display) {
        let text = if config.is_only_judged { String::new() } else { text.to_string() };
        self.report(Report::Note(text));
    }
}

impl World {
    /// Carries out the effects of a node's handler, which was called because of the record `cause`.
    pub(crate) fn carry_out(&mut self, env: &mut Env, id: NodeId, cause: RecordId) {
        let mut reported = 0;
        let mut index = 0;
        while let Some(&effect) = self.effects.list.get(index) {
            index += 1;
            match effect {
                Effect::Send(to, kind, parcel) => {
                    if !env.scribe.plan.is_only_judged {
                        env.protocol.hash(parcel, &mut self.digest);
                    }
                    self.send(env, cause, (id, to), kind, parcel);
                }
                Effect::SetTimer(kind, old, after) => self.arm(id, cause, kind, old, after),
                Effect::CancelTimer(index) => {
                    self.disarm(id, index as usize);
                }
                Effect::Measure(metric, value) => {
                    let what = EventKind::Measured { metric, value };
                    self.record(&mut env.scribe, cause, id, what, NO_WORDS);
                }
                Effect::Report => {
                    self.report(env, id, cause, reported);
                    reported += 1;
                }
            }
        }
        self.effects.list.clear();
        if reported > 0 {
            self.effects.reports.clear();
        }
    }

    /// Records the report with this index.
    #[inline(never)]
    fn report(&mut self, env: &mut Env, id: NodeId, cause: RecordId, index: usize) {
        let recorder = &mut env.scribe;
        match take(&mut self.effects.reports[index]) {
            Report::Made => {}
            Report::Note(mut text) => {
                match text.find(REWORDED) {
                    Some(end) => {
                        text[end + 1..].hash(&mut self.digest);
                        text.truncate(end);
                    }
                    None => text.hash(&mut self.digest),
                }
                self.note(recorder, id, cause, text);
            }
            Report::Workload(input) => self.workload(recorder, id, cause, input),
            Report::Invoke(op, call) => self.invoke(recorder, id, cause, op, call),
            Report::Complete(op, outcome) => self.complete(recorder, id, cause, op, outcome),
            Report::Open(span, trace, parent, name) => {
                self.open(recorder, id, cause, span, (trace, parent, name));
            }
            Report::Close(span, how) => self.close(recorder, id, cause, span, how),
        }
    }
}
