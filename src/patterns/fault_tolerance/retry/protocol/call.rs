//! A call at its client: how it makes an attempt, and how an attempt can fail.

use super::*;
use common::spans::Spans;

/// A call that has not ended.
#[derive(Clone, Debug, Hash)]
pub struct Call {
    /// The attempt in flight, or the one that failed last.
    pub attempt: Attempt,
    pub stage: Stage,
    /// The operation in the history.
    pub op: OpId,
    /// The latest back-off, or the base delay before the first. Decorrelated jitter draws the next one from it.
    pub(crate) backoff: Duration,
    /// The Retry-After that came on top of that back-off.
    pub(crate) retry_after: Unhashed<Duration>,
    /// At a service: the request for which it makes this call.
    pub(super) upstream: Option<Upstream>,
    pub(super) is_valid: bool,
    /// Whether an attempt had no response, so that the call may have been executed.
    pub(super) is_in_doubt: bool,
    pub(super) began: Time,
    pub(super) spans: Spans,
}

/// A request to a service, and who waits for its result.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Upstream {
    pub caller: NodeId,
    pub request: Forward,
}

/// What a call waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// The row, to learn its version.
    Reading,
    /// The response.
    Requesting,
    /// The time of the next attempt.
    BackingOff,
}

/// Why an attempt failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Failure {
    /// The server returned an error.
    Error(Error),
    /// No response came in time.
    Timeout,
    /// The connection was reset.
    Reset,
}

/// The decision of a client after a failure.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Decision {
    pub failed: Attempt,
    pub failure: Failure,
    /// The wait before the previous retry.
    pub previous: Duration,
    /// The wait before the next retry; `None` if the client gave up.
    pub wait: Option<Duration>,
}

impl Failure {
    /// Whether the same request may succeed later.
    pub fn is_transient(self) -> bool {
        match self {
            Failure::Error(Error::BadRequest) => false,
            Failure::Error(Error::Unavailable | Error::Refused | Error::Conflict)
            | Failure::Timeout
            | Failure::Reset => true,
        }
    }
}

impl Call {
    /// Starts the timeout of the current attempt, and sends its first message.
    pub(super) fn send_attempt(&mut self, cx: &mut Context) {
        let attempt = self.attempt;
        let params = cx.params();
        let layer = params.layer(cx.me());
        self.spans.step(cx, format_args!("attempt {}", attempt.nth));

        // Without a timeout, a lost message leaves the call waiting forever.
        if cx.params().timeouts {
            cx.set_timer(Timer::Attempt(attempt.call), params.attempt_timeout(layer));
        }

        self.stage = Stage::Requesting;
        let context = self.spans.context();
        if params.callee(layer) != THE_SERVER {
            let op = Unhashed(self.op);
            let request =
                Forward { attempt, valid: self.is_valid, retries: self.retries(), op, context };
            cx.send(params.callee(layer), Message::Forward(request));
        } else if cx.params().contend == Contention::Versions {
            // Each attempt reads the row again, because another client may have written it.
            self.stage = Stage::Reading;
            cx.send(THE_SERVER, Message::Read { attempt, context });
        } else {
            self.send_request(None, cx);
        }
    }

    pub(super) fn send_request(&mut self, version: Option<u32>, cx: &mut Context) {
        self.stage = Stage::Requesting;
        let Call { attempt, is_valid: valid, .. } = *self;
        let context = self.spans.context();
        cx.send(THE_SERVER, Message::Request { attempt, valid, version, context });
    }

    /// The retries in this layer and in those above it that have led to the current attempt.
    pub(crate) fn retries(&self) -> u16 {
        let above = self.upstream.map_or(0, |upstream| upstream.request.retries);
        above.saturating_add(self.attempt.nth - 1)
    }

    /// Counts the result of the call, and its latency. The calls of services do not count.
    pub(super) fn measure(&self, result: Metric, cx: &mut Context) {
        if self.upstream.is_none() {
            cx.measure(result, 1);
            cx.measure_since(Metric::Took, self.began);
        }
    }
}
