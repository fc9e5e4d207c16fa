//! The orchestrator of a saga, which Garcia-Molina and Salem call the saga execution component.
//!
//! It requests the steps of each saga from their services, one at a time. If a step is rejected or keeps timing out, it
//! **aborts** the saga: it requests the compensations of the steps that may have run, in reverse order. Once the pivot
//! may have committed, it retries instead. It logs each result before it acts on it, and replays the log after a crash.
//!
//! Sagas pile up behind a service that stays down. Only one of them keeps retrying, and the others wait for a response.

use super::*;

/// After this many attempts beyond the limited retries, a saga takes a silent service to be down.
const PATIENT_ATTEMPTS: u16 = 8;

states! {
    pub enum State {
        Idle: Quiet at (15, 60);
        /// No saga is being compensated.
        Executing: Leading at (50, 25);
        Compensating: Bad at (85, 60);
    }
    moves {
        Idle -> Executing: "begin";
        Executing -> Idle: "completed";
        Executing -> Compensating: "a step fails";
        Compensating -> Executing: "next saga";
        Compensating -> Idle: "all compensated";
    }
}

/// A record of the saga log. Steps are counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// With the client, its operation in the history, and the tracing span.
    Begin(Saga, NodeId, OpId, SpanContext),
    Executed(Saga, u8),
    /// With the number of steps to compensate.
    Abort(Saga, u8),
    Compensated(Saga, u8),
    /// True if the saga has completed, false if it was compensated.
    End(Saga, bool),
}

/// The volatile state of the orchestrator, which it rebuilds from its log.
#[derive(Clone, Debug, Default, Hash)]
pub struct Orchestrator {
    pub(crate) open: VecMap<Saga, OpenSaga>,
    /// For each saga that has ended, whether it has completed.
    pub(crate) ended: VecMap<Saga, bool>,
    /// The services that seem to be down, by their steps.
    outages: VecMap<u8, Outage>,
    /// What the latest event did, for the checks.
    pub(super) reports: Unhashed<Vec<Step>>,
}

/// The sagas that wait for a service that seems to be down.
#[derive(Clone, Debug, Hash)]
struct Outage {
    /// The one that keeps retrying.
    probe: Saga,
    /// The others, which have no timers.
    parked: Vec<Saga>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct OpenSaga {
    client: NodeId,
    op: OpId,
    pub(crate) phase: Phase,
    /// How often the current step or compensation was requested.
    pub(crate) attempts: u16,
    /// For the metrics: since when others can see a part of the saga.
    half_done_since: Option<Time>,
    /// For tracing: the spans of the saga, of the current request, and of the time in which it is half done.
    root: SpanContext,
    span: SpanContext,
    window: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Phase {
    /// This step is in progress, and all earlier ones have committed.
    Forward(u8),
    /// The first `steps` steps have to be compensated, and `done` of them are.
    Backward { steps: u8, done: u8 },
}

impl Orchestrator {
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let step = cx.params().step_of(from);
        if let Some(step) = step {
            self.end_outage(step, cx);
        }

        match (message, step) {
            (Message::Begin { saga, op }, _) => self.on_begin(from, saga, op, cx),
            (Message::Executed(saga), Some(step)) => self.on_executed(saga, step, cx),
            (Message::Refused(saga), Some(step)) => self.on_refused(saga, step, cx),
            (Message::Compensated(saga), Some(step)) => self.on_compensated(saga, step, cx),
            // The timer will repeat the request.
            (Message::CompensationFailed(saga), step) => {
                let name = cx.params().words(step.unwrap_or_default()).undo;
                cx.note(format_args!("{saga}: could not {name} yet"));
            }
            // The other messages are for other roles.
            _ => {}
        }
    }

    fn on_begin(&mut self, client: NodeId, saga: Saga, op: OpId, cx: &mut Context) {
        // A duplicate request must not run the saga again.
        if let Some(&completed) = self.ended.get(&saga) {
            return cx.send(client, Message::Outcome { saga, completed });
        }
        if self.open.get(&saga).is_some() {
            return;
        }

        let root = SpanContext::begin(cx, saga.0, format_args!("saga {saga}"));
        self.log(Record::Begin(saga, client, op, root), cx);
        self.reports.0.push(Step::Began(saga));
        self.advance(saga, cx);
    }

    fn on_executed(&mut self, saga: Saga, step: u8, cx: &mut Context) {
        // The response may be a duplicate, or arrive after the saga was aborted.
        let Some(open) = self.open.get_mut(&saga) else { return };
        if open.phase != Phase::Forward(step) {
            return;
        }

        open.span.close(cx, Tone::Good);
        if open.half_done_since.is_none() {
            open.mark_half_done("half done", cx);
        }
        self.log_and_advance(saga, Record::Executed(saga, step), cx);
    }

    fn on_refused(&mut self, saga: Saga, step: u8, cx: &mut Context) {
        if self.open.get(&saga).is_none_or(|open| open.phase != Phase::Forward(step)) {
            return;
        }
        cx.note(format_args!("{saga}: cannot {}", cx.params().words(step).step));

        // A rejected step has no effect, so only the earlier ones are compensated. After the pivot, the timer retries.
        if !cx.params().is_retriable(step) {
            self.abort(saga, step, cx);
        }
    }

    /// A compensatable step has a limited number of retries. All other requests are repeated until they succeed.
    pub(super) fn on_timeout(&mut self, saga: Saga, cx: &mut Context) {
        let params = cx.params();
        let Some(open) = self.open.get_mut(&saga) else { return cx.bug("the saga is not open") };
        cx.measure(Metric::Retries, 1);
        match open.phase {
            Phase::Forward(step)
                if open.attempts > params.retries && params.is_compensatable(step) =>
            {
                let name = params.words(step).step;
                cx.note(format_args!("{saga}: no answer to “{name}”, which may have happened"));
                // Without the safeguard `timeouts`, the saga ends as failed while its steps stay in effect.
                let steps = if params.timeouts { possibly_executed(step, params) } else { 0 };
                self.abort(saga, steps, cx);
            }
            _ if open.attempts > params.retries + PATIENT_ATTEMPTS => self.probe_or_park(saga, cx),
            _ => open.send_request(saga, cx),
        }
    }

    /// The first saga that takes a service to be down keeps retrying for all of them.
    fn probe_or_park(&mut self, saga: Saga, cx: &mut Context) {
        let Some(open) = self.open.get_mut(&saga) else { return cx.bug("the saga is not open") };
        let Some(step) = open.current_step(cx.params()) else {
            return cx.bug("the saga has no step left");
        };
        let outage =
            self.outages.get_or_insert_with(step, || Outage { probe: saga, parked: Vec::new() });
        if outage.probe == saga {
            return open.send_request(saga, cx);
        }
        outage.parked.push(saga);
        // This misnames a service beyond the model's own number, but the digests of stored links include the note.
        let model = SagaOrchestration { services: 0, ..*cx.params() };
        let service = model.name(model.service(step));
        cx.note(format_args!("{saga}: stops retrying until {service} responds"));
    }

    /// Any response shows that a service is back, so the sagas that wait for it retry.
    fn end_outage(&mut self, step: u8, cx: &mut Context) {
        let Some(outage) = self.outages.remove(&step) else { return };
        for saga in outage.parked {
            let Some(open) = self.open.get_mut(&saga) else { continue };
            open.send_request(saga, cx);
        }
    }

    /// Starts to compensate the first `steps` steps. The log keeps this decision, so a crash cannot reverse it.
    fn abort(&mut self, saga: Saga, steps: u8, cx: &mut Context) {
        let Some(open) = self.open.get(&saga) else { return cx.bug("the saga is not open") };
        open.span.close(cx, Tone::Bad);
        self.log_and_advance(saga, Record::Abort(saga, steps), cx);
    }

    fn on_compensated(&mut self, saga: Saga, step: u8, cx: &mut Context) {
        // A response for any but the current compensation is a duplicate.
        let Some(open) = self.open.get(&saga) else { return };
        if open.is_compensating() && open.current_step(cx.params()) == Some(step) {
            open.span.close(cx, Tone::Good);
            self.log_and_advance(saga, Record::Compensated(saga, step), cx);
        }
    }

    fn log_and_advance(&mut self, saga: Saga, record: Record, cx: &mut Context) {
        self.log(record, cx);
        self.advance(saga, cx);
        self.measure_half_done(cx);
    }

    /// Requests the next step or compensation, or ends the saga if none is left.
    fn advance(&mut self, saga: Saga, cx: &mut Context) {
        let Some(open) = self.open.get_mut(&saga) else { return cx.bug("the saga is not open") };
        let Some(step) = open.current_step(cx.params()) else {
            let open = *open;
            return self.end(saga, open, cx);
        };
        let name = cx.params().words(step).action(open.is_compensating());
        open.span = open.root.open(cx, name);
        open.attempts = 0;
        open.send_request(saga, cx);
    }

    fn end(&mut self, saga: Saga, open: OpenSaga, cx: &mut Context) {
        let completed = !open.is_compensating();
        self.log(Record::End(saga, completed), cx);
        self.reports.0.push(Step::Ended(saga, completed));
        cx.cancel_timer(Timer::Step(saga));
        open.measure_end(completed, cx);
        cx.send(open.client, Message::Outcome { saga, completed });
    }

    /// Every change of a saga's phase goes through the log.
    fn log(&mut self, record: Record, cx: &mut Context) {
        cx.disk.log.push(record);
        self.apply(record);
    }

    fn apply(&mut self, record: Record) {
        match record {
            Record::Begin(saga, client, op, root) => {
                self.open.insert(saga, OpenSaga::new(client, op, root));
            }
            Record::Executed(saga, step) => self.set_phase(saga, Phase::Forward(step + 1)),
            Record::Abort(saga, steps) => self.set_phase(saga, Phase::Backward { steps, done: 0 }),
            Record::Compensated(saga, _) => {
                if let Some(open) = self.open.get_mut(&saga)
                    && let Phase::Backward { done, .. } = &mut open.phase
                {
                    *done += 1;
                }
            }
            Record::End(saga, completed) => {
                self.open.remove(&saga);
                self.ended.insert(saga, completed);
            }
        }
    }

    fn set_phase(&mut self, saga: Saga, phase: Phase) {
        if let Some(open) = self.open.get_mut(&saga) {
            open.phase = phase;
        }
    }

    /// Recovery: replays the log, and resumes each saga that has no end record.
    pub(super) fn boot(cx: &mut Context) -> Orchestrator {
        // Without the safeguard, the log is lost as if it had been in memory, and open sagas stay half done forever.
        if !cx.params().durable_log {
            cx.disk.log.clear();
        }

        let mut orchestrator = Orchestrator::default();
        for record in &cx.disk.log {
            orchestrator.apply(*record);
        }
        for saga in collect(orchestrator.open.iter().map(|(saga, _)| *saga)) {
            orchestrator.resume(saga, cx);
        }
        orchestrator.measure_half_done(cx);
        orchestrator
    }

    /// The log does not say whether the current step ran. Forward recovery requests it again, which is safe because
    /// steps are idempotent. Backward recovery compensates it, unless the saga has reached its pivot.
    fn resume(&mut self, saga: Saga, cx: &mut Context) {
        let params = cx.params();
        let Some(open) = self.open.get_mut(&saga) else { return cx.bug("the saga is not open") };
        if open.phase != Phase::Forward(0) {
            open.mark_half_done("half done, recovered", cx);
        }

        if let Phase::Forward(step) = open.phase
            && params.recovery == Recovery::Backward
            && params.is_compensatable(step)
        {
            cx.note(format_args!("recovers: compensates {saga}"));
            self.abort(saga, possibly_executed(step, params), cx);
        } else {
            cx.note(format_args!("recovers: goes on with {saga}"));
            self.advance(saga, cx);
        }
    }

    fn measure_half_done(&self, cx: &mut Context) {
        let half_done = self.open.iter().filter(|(_, open)| open.half_done_since.is_some());
        cx.measure(Metric::HalfDone, half_done.count() as u32);
    }
}

/// How many steps may have run if this one has had no response. Without the safeguard `in_doubt`, it is presumed not
/// to have run, and is never compensated.
fn possibly_executed(step: u8, params: &SagaOrchestration) -> u8 {
    if params.in_doubt { step + 1 } else { step }
}

impl OpenSaga {
    fn new(client: NodeId, op: OpId, root: SpanContext) -> OpenSaga {
        let (span, window) = Default::default();
        let phase = Phase::Forward(0);
        OpenSaga { client, op, phase, attempts: 0, half_done_since: None, root, span, window }
    }

    pub(crate) fn is_compensating(&self) -> bool {
        matches!(self.phase, Phase::Backward { .. })
    }

    /// The step that is being executed or compensated; `None` if there is none left.
    pub(crate) fn current_step(&self, params: &SagaOrchestration) -> Option<u8> {
        match self.phase {
            Phase::Forward(step) => (step < params.length()).then_some(step),
            Phase::Backward { steps, done } if done >= steps => None,
            Phase::Backward { steps, done } if params.reverse_order => Some(steps - 1 - done),
            // Without the safeguard, a step is undone while later ones that depend on it are still in effect.
            Phase::Backward { done, .. } => Some(done),
        }
    }

    fn send_request(&mut self, saga: Saga, cx: &mut Context) {
        let Some(step) = self.current_step(cx.params()) else {
            return cx.bug("the saga has no step left");
        };
        self.attempts = self.attempts.saturating_add(1);
        let request = match self.phase {
            Phase::Forward(_) => Message::Execute(saga, self.span),
            Phase::Backward { .. } => Message::Compensate(saga, self.span),
        };
        cx.send(cx.params().service(step), request);
        cx.set_timer(Timer::Step(saga), cx.params().step_timeout);
    }

    fn mark_half_done(&mut self, span_name: &'static str, cx: &mut Context) {
        self.half_done_since = Some(cx.now());
        self.window = self.root.open(cx, span_name);
    }

    fn measure_end(&self, completed: bool, cx: &mut Context) {
        let tone = if completed { Tone::Good } else { Tone::Bad };
        self.window.close(cx, tone);
        self.root.close(cx, tone);
        if let Some(since) = self.half_done_since {
            cx.measure_since(Metric::Window, since);
        }
        cx.measure(if completed { Metric::Completed } else { Metric::Compensated }, 1);
    }
}
