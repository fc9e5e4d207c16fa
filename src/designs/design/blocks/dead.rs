//! A machine whose process is dead. The process starts again from its disk, as after a reboot.
//!
//! Services never have this state: their life cycle has more phases (`service::process`).

use kernel::time::Time;
use pattern::statistics::{NodeStatus, Phase};
use pattern::telemetry::Change;

use super::{Boot, Event, Kept, State};
use crate::input::Input;
use crate::model::Block;
use crate::runtime::context::Context;
use crate::runtime::failure::Reason;
use crate::runtime::faults::Faults;
use crate::runtime::message::{Caller, Message};
use crate::runtime::observation::Observation;
use crate::runtime::supervisor::{self, Death};
use crate::runtime::timers::Timer;

#[derive(Clone, Debug, Hash)]
pub struct Dead {
    /// The faults that inputs have set are those of the machine, so the next process has them too.
    faults: Faults,
}

impl Dead {
    pub fn status(&self, block: &Block, status: &mut NodeStatus) {
        status.phase = Phase::Crashed;
        self.faults.report(block, status);
    }
}

impl State {
    /// The process dies, and its open requests are reset.
    pub(super) fn die(&mut self, death: Death, kept: &mut Kept, cx: &mut Context) {
        for (caller, since) in self.callers() {
            cx.meters.own.end(since, cx.now, Some(Reason::Reset));
            cx.respond(caller, Err(Reason::Reset.into()));
        }
        cx.cancel_timers(|timer| {
            !matches!(timer, Timer::Sample | Timer::Backlog | Timer::Delayed(_))
        });
        cx.meters.stop(cx.now);
        // The backlog of a broker is on its disk. Among several nodes, the next leader reports it.
        let is_broker = matches!(self, State::Broker(_));
        if is_broker && cx.block.replicas() > 1 {
            cx.meters.lag.set(0, cx.now);
        }
        if !is_broker || cx.block.replicas() > 1 {
            cx.report_queue(0);
        }

        let faults = self.take_faults();
        cx.observations.push(Observation::Impaired(faults.are_set()));
        *self = State::Dead(Box::new(Dead { faults }));
        cx.trace_change(Change::Process(Phase::Crashed));
        kept.supervisor.on_death(death, cx);
    }

    pub(super) fn handle_dead(&mut self, event: &Event, kept: &mut Kept, cx: &mut Context) {
        match *event {
            Event::Message(from, Message::Request(ref request)) => {
                supervisor::refuse(from, request, cx)
            }
            Event::Timer(Timer::Lifecycle) | Event::Input(Input::Start) => self.revive(kept, cx),
            Event::Input(Input::Kill) if !kept.supervisor.has_given_up => {
                self.die(Death::Killed, kept, cx)
            }
            Event::Input(input) => {
                self.faults().into_iter().for_each(|faults| faults.apply(input, cx))
            }
            Event::Message(..) | Event::Timer(_) | Event::Crash => {}
        }
    }

    fn revive(&mut self, kept: &mut Kept, cx: &mut Context) {
        cx.cancel_timer(Timer::Lifecycle);
        cx.observations.push(Observation::Killed(false));
        cx.trace_change(Change::Process(Phase::Ready));
        kept.supervisor.since = cx.now;

        let inherited = self.take_faults();
        *self = State::boot(kept, false, Boot::Process, cx);
        if let Some(faults) = self.faults() {
            *faults = inherited;
        }
    }

    /// Who waits for a response, and since when.
    fn callers(&self) -> Vec<(Caller, Time)> {
        match self {
            State::Store(store) => store.callers().collect(),
            State::Cache(cache) => cache.callers().collect(),
            State::Broker(broker) => broker.callers().collect(),
            _ => Vec::new(),
        }
    }

    fn faults(&mut self) -> Option<&mut Faults> {
        match self {
            State::Store(store) => Some(&mut store.faults),
            State::Cache(cache) => Some(&mut cache.faults),
            State::Broker(broker) => Some(&mut broker.faults),
            State::Dead(dead) => Some(&mut dead.faults),
            _ => None,
        }
    }

    fn take_faults(&mut self) -> Faults {
        self.faults().map(std::mem::take).unwrap_or_default()
    }
}
