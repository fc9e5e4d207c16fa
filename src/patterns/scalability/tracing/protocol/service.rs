//! A traced service. Each call that it receives becomes a [`Job`], which goes through the [`steps`] of the service's
//! plan: its own work, then its calls, one after another.
//!
//! If the trace is sampled, the job has a span from its arrival to its response, and each of its calls a child span.
//! The trace context that it sends names that child as the parent of the callee's span.

use super::*;

states! {
    pub enum State {
        Idle: Quiet at (20, 50);
        AtWork = "Working": Leading at (80, 50);
    }
    moves {
        Idle -> AtWork: "call";
        AtWork -> Idle: "last response";
    }
}

/// A step of a service's plan. A call names the role of the callee, and the operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    /// The service's own work, with which every plan begins.
    Work,
    Call(u8, Work),
    /// A call that is only made if the cache has missed.
    CallOnMiss(u8, Work),
    /// A final call, whose result the response does not need.
    CallLast(u8, Work),
}

/// The plan of the service with this role.
pub fn steps(role: u8) -> &'static [Step] {
    use Step::{Call, CallLast, CallOnMiss};
    match role {
        GATEWAY => &[Step::Work, Call(USER, Work::Profile), Call(AUTH, Work::Authorize)],
        AUTH => &[Step::Work, CallLast(REDIS, Work::Session)],
        USER => &[Step::Work, Call(CACHE, Work::Look), CallOnMiss(DATABASE, Work::Query)],
        // These services call no others.
        _ => &[Step::Work],
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Service {
    role: u8,
    pub(crate) jobs: Vec<Job>,
    /// For the checks: the spans that have succeeded in its latest event.
    pub(crate) succeeded: Vec<SpanId>,
    /// The attributes of the span of the last job that it has responded to, if that was sampled.
    pub(crate) attributes: Unhashed<Option<Attributes>>,
}

/// A call that a service is handling. Its times are those of the service's own clock.
#[derive(Clone, Debug, Hash)]
pub struct Job {
    pub(crate) number: u32,
    pub(crate) caller: NodeId,
    /// The number of the caller's job, which the response repeats.
    pub(crate) callers_job: u32,
    pub(crate) work: Work,
    pub(crate) request: Request,
    pub(crate) context: TraceContext,
    /// Its span and when that began, while it is open. A job that is not sampled has none.
    pub(crate) span: Option<(SpanId, Time)>,
    /// The index of its current step.
    pub(crate) step: usize,
    /// The span of the call that it waits for, and when it made its last call.
    pub(crate) call_span: Option<SpanId>,
    pub(crate) called_at: Time,
    pub(crate) is_waiting: bool,
    /// Whether its last call was a cache miss.
    has_missed: bool,
    pub(crate) has_responded: bool,
}

/// What a span records about its work, and how that ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Attributes {
    pub(crate) work: Work,
    /// The user in the baggage.
    pub(crate) user: Option<u16>,
    pub(crate) is_hit: bool,
    pub(crate) has_timed_out: bool,
}

impl Service {
    pub(super) fn new(role: u8) -> Service {
        Service { role, jobs: Vec::new(), succeeded: Vec::new(), attributes: Unhashed(None) }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.succeeded.clear();
        match message {
            Message::Call { job, work, request, context } => {
                let context = self.join_trace(context, request, cx);
                self.start_job(from, job, work, request, context, cx);
            }
            Message::Response { job, hit } => {
                let Some(index) = self.waiting_job(job) else { return };
                self.jobs[index].has_missed = !hit;
                self.end_call(index, Tone::Good, cx);
                self.next_step(index, cx);
            }
            Message::Failure { job } => self.fail(job, cx),
        }
    }

    /// The context of a new job: the caller's, or that of a new trace. Only the gateway should have to start one.
    fn join_trace(
        &self,
        given: Option<TraceContext>,
        request: Request,
        cx: &mut Context,
    ) -> TraceContext {
        let params = cx.params();
        let sampled = cx.rng().chance(params.sample);
        let trace = cx.rng().bits() as u32;
        match given {
            Some(context) if params.samples_at_head => context,
            // Without the safeguard, the service overrules the gateway's decision, and the trace gets gaps.
            Some(context) => TraceContext { sampled, ..context },
            // Only the gateway knows the user, so a service that has lost the context has lost the baggage too.
            None => {
                let user = (self.role == GATEWAY).then_some(request.client);
                TraceContext { trace, parent: None, sampled, user }
            }
        }
    }

    fn start_job(
        &mut self,
        caller: NodeId,
        callers_job: u32,
        work: Work,
        request: Request,
        context: TraceContext,
        cx: &mut Context,
    ) {
        let TraceContext { trace, parent, sampled, .. } = context;
        let span = sampled.then(|| (cx.open(trace, parent, work.word()), cx.now()));
        cx.disk.requests += 1;
        let number = cx.disk.requests;
        self.jobs.push(Job {
            number,
            caller,
            callers_job,
            work,
            request,
            context,
            span,
            step: 0,
            call_span: None,
            called_at: Time::ZERO,
            is_waiting: false,
            has_missed: false,
            has_responded: false,
        });
        cx.set_timer(Timer::Work(number), cx.params().work_time(self.role));
    }

    pub(super) fn on_work_done(&mut self, number: u32, cx: &mut Context) {
        self.succeeded.clear();
        if let Some(index) = self.jobs.iter().position(|job| job.number == number) {
            self.next_step(index, cx);
        }
    }

    fn next_step(&mut self, index: usize, cx: &mut Context) {
        let job = &mut self.jobs[index];
        job.step += 1;
        match steps(self.role).get(job.step).copied() {
            Some(Step::Call(callee, work)) => job.call(callee, work, cx),
            Some(Step::CallOnMiss(callee, work)) if job.has_missed => job.call(callee, work, cx),
            Some(Step::CallLast(callee, work)) => {
                job.call(callee, work, cx);
                // Without the safeguard the response is faster, but the job's span ends before its child.
                if !cx.params().awaits_calls {
                    self.respond(index, Tone::Good, cx);
                }
            }
            // The plan is over, or the cache has had the profile.
            Some(Step::Work | Step::CallOnMiss(..)) | None => self.end_job(index, Tone::Good, cx),
        }
    }

    /// The index of the job, unless the response to its call has come too late.
    fn waiting_job(&self, number: u32) -> Option<usize> {
        self.jobs.iter().position(|job| job.number == number && job.is_waiting)
    }

    fn end_call(&mut self, index: usize, outcome: Tone, cx: &mut Context) {
        let job = &mut self.jobs[index];
        job.is_waiting = false;
        cx.cancel_timer(Timer::Call(job.number));
        if let Some(span) = job.call_span.take() {
            self.close_span(span, outcome, cx);
        }
    }

    pub(super) fn on_call_timeout(&mut self, number: u32, cx: &mut Context) {
        self.succeeded.clear();
        self.fail(number, cx);
    }

    /// A job fails with its call. A crashed callee records nothing, so these failed spans show where to look.
    fn fail(&mut self, number: u32, cx: &mut Context) {
        if let Some(index) = self.waiting_job(number) {
            self.end_call(index, Tone::Bad, cx);
            self.end_job(index, Tone::Bad, cx);
        }
    }

    fn end_job(&mut self, index: usize, outcome: Tone, cx: &mut Context) {
        if !self.jobs[index].has_responded {
            self.respond(index, outcome, cx);
        }
        self.jobs.remove(index);
    }

    /// Ends the job's span, and responds to its caller.
    fn respond(&mut self, index: usize, outcome: Tone, cx: &mut Context) {
        let params = cx.params();
        let Job { caller, callers_job: job, work, context, span, .. } = self.jobs[index];
        self.jobs[index].has_responded = true;
        if let Some((span, _)) = self.jobs[index].span.take() {
            self.close_span(span, outcome, cx);
        }

        // Only the cache can miss, which it does at random.
        let hit = work != Work::Look || cx.rng().chance(params.cache_hits);
        let has_timed_out = outcome == Tone::Bad;
        let attributes = Attributes { work, user: context.user, is_hit: hit, has_timed_out };
        self.attributes.0 = span.is_some().then_some(attributes);
        let response =
            if has_timed_out { Message::Failure { job } } else { Message::Response { job, hit } };
        cx.send(caller, response);
    }

    fn close_span(&mut self, span: SpanId, outcome: Tone, cx: &mut Context) {
        cx.close(span, outcome);
        if outcome == Tone::Good {
            self.succeeded.push(span);
        }
    }
}

impl Job {
    fn call(&mut self, callee: u8, work: Work, cx: &mut Context) {
        self.is_waiting = true;
        self.called_at = cx.now();
        let name = format!("call {}", work.word());
        self.call_span = self.span.map(|(span, _)| cx.open(self.context.trace, Some(span), name));

        // An unsampled trace has a context too, or the callee would start a new one, as it does without the safeguard.
        let context = TraceContext { parent: self.call_span, ..self.context };
        let context = cx.params().propagates.then_some(context);
        let message = Message::Call { job: self.number, work, request: self.request, context };
        cx.send(Tracing::service(callee), message);
        cx.set_timer(Timer::Call(self.number), cx.params().timeout);
    }
}
