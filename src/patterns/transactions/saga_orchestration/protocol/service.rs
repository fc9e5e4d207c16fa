//! A service in an orchestrated saga: it executes or compensates its step when the orchestrator asks.
//!
//! Each request becomes a job, which takes some time and then commits as a local transaction. A crash erases running
//! jobs, and the orchestrator retries. So requests can arrive twice or late, and the service recognises both by the
//! [`Effect`] that it keeps on disk for each saga.

use super::*;

states! {
    pub enum State {
        Idle: Quiet at (15, 60);
        Working: Trying at (50, 25);
        /// Works on a compensation.
        Undoing: Bad at (85, 60);
    }
    moves {
        Idle -> Working: "execute";
        Working -> Idle: "done or rejected";
        Idle -> Undoing: "compensate";
        Undoing -> Idle: "undone";
        Working -> Undoing: "compensate";
        Undoing -> Working: "next saga";
    }
}

/// What a service has done for a saga.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Effect {
    /// How often it has executed its step, and undone it. More than once is a violation.
    pub(crate) done: u8,
    pub(crate) undone: u8,
    pub(crate) refused: bool,
    /// It was asked to compensate, so the step must not take effect any more.
    closed: bool,
}

impl Effect {
    pub(crate) fn is_visible(&self) -> bool {
        self.done > self.undone
    }
}

impl Disk {
    pub(crate) fn effect(&self, saga: Saga) -> Effect {
        self.effects.get(&saga).copied().unwrap_or_default()
    }
}

/// The volatile state of a service.
#[derive(Clone, Debug, Default, Hash)]
pub struct Service {
    /// Its step, counted from 0.
    pub(crate) step: u8,
    /// The jobs that are running, by number.
    pub(crate) jobs: VecMap<u32, Job>,
    last_job: u32,
    /// Faults that inputs have asked for.
    pub(crate) rejects_next_step: bool,
    pub(crate) fails_next_compensation: bool,
    /// For the figure: whether it has dropped the latest Execute.
    pub(crate) has_dropped: Unhashed<bool>,
    /// What the latest event did, for the checks.
    pub(super) reports: Unhashed<Vec<Step>>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Job {
    pub(crate) saga: Saga,
    pub(crate) is_compensation: bool,
    span: SpanContext,
}

impl Service {
    pub(super) fn boot(cx: &mut Context) -> Service {
        Service { step: cx.index() as u8, ..Service::default() }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Execute(saga, span) => self.on_execute(saga, span, cx),
            Message::Compensate(saga, span) => self.on_compensate(saga, span, cx),
            // The service holds no locks, so a reader sees the step although its saga may still fail.
            Message::Look(saga) => {
                cx.send(from, Message::StepState { saga, there: cx.disk.effect(saga).is_visible() })
            }
            // The other messages are for other roles.
            _ => {}
        }
    }

    fn on_execute(&mut self, saga: Saga, span: SpanContext, cx: &mut Context) {
        let params = cx.params();
        self.has_dropped.0 = params.has_outages() && !cx.rng().chance(params.availability);
        if self.has_dropped.0 {
            return cx.note(format_args!("is unavailable, and drops the request for {saga}"));
        }

        // The compensation has overtaken this request. If the step ran now, nothing would ever undo it.
        let effect = cx.disk.effect(saga);
        if params.late_check && effect.closed {
            cx.note(format_args!("refuses {saga}, which was compensated before"));
            return cx.send(THE_ORCHESTRATOR, Message::Refused(saga));
        }

        // A retry gets the earlier response, or waits for the running job. Without the safeguard, the step runs twice.
        if params.idempotence {
            // After the pivot a rejection is not final, because the step has to succeed eventually.
            if effect.refused && !params.is_retriable(self.step) {
                return cx.send(THE_ORCHESTRATOR, Message::Refused(saga));
            }
            if effect.done > 0 {
                return cx.send(THE_ORCHESTRATOR, Message::Executed(saga));
            }
            if self.is_executing(saga) {
                return;
            }
        }
        self.start(Job { saga, is_compensation: false, span: span.open(cx, "work") }, cx);
    }

    fn on_compensate(&mut self, saga: Saga, span: SpanContext, cx: &mut Context) {
        if cx.params().idempotence {
            if cx.disk.effect(saga).undone > 0 {
                return cx.send(THE_ORCHESTRATOR, Message::Compensated(saga));
            }
            if self.is_compensating(saga) {
                return;
            }
        }

        // The step may still be running or on its way. It must not commit after its compensation.
        if cx.params().late_check {
            cx.disk.effects.get_or_insert_with(saga, Effect::default).closed = true;
            self.cancel_step(saga, cx);
        }
        self.start(Job { saga, is_compensation: true, span: span.open(cx, "undo") }, cx);
    }

    fn start(&mut self, job: Job, cx: &mut Context) {
        self.last_job += 1;
        self.jobs.insert(self.last_job, job);
        let (shortest, longest) = cx.params().service_time;
        let duration = cx.rng().between(shortest, longest);
        cx.set_timer(Timer::Work(self.last_job), duration);
    }

    fn cancel_step(&mut self, saga: Saga, cx: &mut Context) {
        let is_step = |job: &Job| job.saga == saga && !job.is_compensation;
        for (id, job) in self.jobs.iter().filter(|(_, job)| is_step(job)) {
            cx.cancel_timer(Timer::Work(*id));
            job.span.close(cx, Tone::Bad);
        }
        self.jobs.retain(|_, job| !is_step(job));
    }

    /// The service time is over: the job commits or fails, and the orchestrator gets the result.
    pub(super) fn finish(&mut self, id: u32, cx: &mut Context) {
        let Some(Job { saga, is_compensation, span }) = self.jobs.remove(&id) else {
            return cx.bug("the job is not running");
        };
        let result =
            if is_compensation { self.compensate(saga, cx) } else { self.execute(saga, cx) };
        let has_failed = matches!(result, Message::Refused(_) | Message::CompensationFailed(_));
        cx.send(THE_ORCHESTRATOR, result);
        span.close(cx, if has_failed { Tone::Bad } else { Tone::Good });
    }

    fn execute(&mut self, saga: Saga, cx: &mut Context) -> Message {
        let params = cx.params();
        let always_fails = u16::from(self.step) + 1 == params.failing_step;
        let fails_by_chance = cx.rng().chance(params.refusals);
        let effect = cx.disk.effects.get_or_insert_with(saga, Effect::default);
        if std::mem::take(&mut self.rejects_next_step) || always_fails || fails_by_chance {
            effect.refused = true;
            return Message::Refused(saga);
        }

        effect.done = effect.done.saturating_add(1);
        cx.disk.ledger.push((saga, false));
        Message::Executed(saga)
    }

    fn compensate(&mut self, saga: Saga, cx: &mut Context) -> Message {
        if std::mem::take(&mut self.fails_next_compensation) {
            return Message::CompensationFailed(saga);
        }

        // A step that never ran needs no undoing. Without idempotence, one that is already undone is undone again.
        let is_idempotent = cx.params().idempotence;
        let effect = cx.disk.effects.get_or_insert_with(saga, Effect::default);
        let undoes = if is_idempotent { effect.is_visible() } else { effect.done > 0 };
        if undoes {
            effect.undone = effect.undone.saturating_add(1);
            cx.disk.ledger.push((saga, true));
        }
        self.reports.0.push(Step::Compensated(saga, undoes));
        Message::Compensated(saga)
    }

    pub(crate) fn is_executing(&self, saga: Saga) -> bool {
        self.jobs.iter().any(|(_, job)| job.saga == saga && !job.is_compensation)
    }

    pub(crate) fn is_compensating(&self, saga: Saga) -> bool {
        self.jobs.iter().any(|(_, job)| job.saga == saga && job.is_compensation)
    }
}
