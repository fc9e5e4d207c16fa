//! What the machine of any block does when its process dies: it refuses connections, and may restart the process.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::view::NodeView;

use super::context::{Context, MIN_DELAY};
use super::failure::Reason;
use super::message::Request;
use super::observation::Observation;
use super::timers::Timer;

/// Why a process dies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Death {
    /// A step `crash`, or a failure at start-up.
    Crashed,
    Killed,
    OutOfMemory,
    FailedProbes,
}

/// What a machine remembers of its process.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Supervisor {
    /// Since when the process has run.
    pub since: Time,
    /// The back-off after its last death.
    backoff: Duration,
    /// Whether it stays dead until an input starts it.
    pub has_given_up: bool,
}

impl Supervisor {
    /// Sets [`Timer::Lifecycle`] for the restart, if there is one.
    pub fn on_death(&mut self, death: Death, cx: &mut Context) {
        self.has_given_up = death == Death::Killed && !cx.block.supervision.restarts_killed;
        if self.has_given_up {
            cx.observations.push(Observation::Killed(true));
            return cx
                .kernel
                .note("its process is killed, and stays dead until the action “start”");
        }

        let wait = self.back_off(cx);
        let dies = match death {
            Death::Crashed => "crashes",
            Death::Killed => "is killed",
            Death::FailedProbes => "fails its liveness probe",
            Death::OutOfMemory => "runs out of memory",
        };
        cx.kernel.note(format_args!("its process {dies}, and restarts in {wait}"));
        cx.set_timer(Timer::Lifecycle, wait);
    }

    /// The wait before a restart. It doubles, unless the process has run for twice the longest one.
    pub fn back_off(&mut self, cx: &mut Context) -> Duration {
        let declared = &cx.block.supervision;
        let (first, longest) = declared.backoff;
        let was_stable = self.backoff == Duration::ZERO || cx.now.since(self.since) > longest * 2;
        self.backoff = match was_stable {
            true if declared.is_fast => MIN_DELAY,
            true => first,
            false => (self.backoff * 2).clamp(first, longest),
        };

        match declared.has_jitter {
            true => Duration(1 + cx.rng().below(self.backoff.0)),
            false => self.backoff,
        }
    }

    /// Shows a dead process.
    pub fn view(&self, view: &mut NodeView) {
        match self.has_given_up {
            true => view.badge("killed", "it refuses connections until it is started"),
            false => view
                .badge("crash", format_args!("it restarts after a back-off of {}", self.backoff)),
        }
    }
}

/// Responds to a request for which no process listens.
pub fn refuse(from: NodeId, request: &Request, cx: &mut Context) {
    if !request.origin.is_health_check() {
        cx.meters.own.begin(cx.now);
        cx.meters.own.end(cx.now, cx.now, Some(Reason::Refused));
    }
    cx.respond(request.caller(from), Err(Reason::Refused.into()));
}
