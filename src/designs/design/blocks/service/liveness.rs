//! The liveness probe of a replica: its machine runs an operation regularly, and restarts the process if that keeps
//! failing. The probe waits for a worker like any request, so an overload can end a process that has no defect.

use kernel::time::{Duration, Time};

use super::Handler;
use crate::runtime::message::Origin;
use crate::runtime::slots::Handle;
use crate::runtime::supervisor::Death;
use crate::runtime::timers::Timer;

#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Probes {
    is_scheduled: bool,
    /// When the last one began.
    began: Time,
    /// Its task, until that ends or times out.
    awaited: Option<Handle>,
    failures_in_a_row: u16,
}

impl Probes {
    pub fn awaits(&self, task: Handle) -> bool {
        self.awaited == Some(task)
    }
}

impl Handler<'_, '_, '_> {
    pub(super) fn probe_after_launch(&mut self) {
        if let Some(delay) = self.cx.block.liveness().and_then(|(_, probe)| probe.delay) {
            let delay = delay.draw(self.cx.rng());
            self.schedule_probe(delay);
        }
    }

    /// The first probe comes at a random time, since machines do not probe in step.
    pub(super) fn probe_when_ready(&mut self) {
        if let Some((_, probe)) = self.cx.block.liveness()
            && !self.it.process.probes.is_scheduled
        {
            let delay = Duration(self.cx.rng().below(probe.period.0));
            self.schedule_probe(delay);
        }
    }

    fn schedule_probe(&mut self, after: Duration) {
        self.it.process.probes.is_scheduled = true;
        self.cx.set_timer(Timer::Liveness, after);
    }

    pub(super) fn on_liveness_timer(&mut self) {
        let Some((operation, probe)) = self.cx.block.liveness() else { return };
        if self.it.process.probes.awaited.is_some() {
            return self.on_probed(false);
        }
        self.it.process.probes.began = self.cx.now;
        if !self.it.process.is_serving() {
            return self.on_probed(false);
        }

        let handle = self.add_own_task(operation, Origin::probe());
        self.it.process.probes.awaited = Some(handle);
        self.cx.add_timer(Timer::Liveness, probe.timeout);
        match self.it.runner.faults.admit(&self.declared.reliability, operation, self.cx) {
            Ok(()) => self.enqueue(handle),
            Err(reason) => self.it.ending.push((handle, Err(reason.into()))),
        }
    }

    pub(super) fn on_probed(&mut self, has_passed: bool) {
        let Some((_, probe)) = self.cx.block.liveness() else { return };
        let probes = &mut self.it.process.probes;
        probes.awaited = None;
        probes.failures_in_a_row = if has_passed { 0 } else { probes.failures_in_a_row + 1 };
        if probes.failures_in_a_row >= probe.failures {
            return self.die(Death::FailedProbes);
        }

        let next = probes.began + probe.period;
        self.schedule_probe(next.since(self.cx.now));
    }
}
