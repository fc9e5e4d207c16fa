//! A service of a choreographed saga. It executes its step when the previous service has published Done, and
//! compensates it when the next service has published Refused or Undone. The first service also starts sagas for
//! clients, tracks the other steps, and ends sagas.
//!
//! Each request or event becomes a job, and jobs run one at a time. When a job finishes, its effect and its event are
//! written to disk together, and only then is its trigger acknowledged. So the jobs that a crash erases come again.

use super::*;

/// In a set of steps, which has one bit for each.
const FIRST_STEP: u8 = 1;

states! {
    /// What a service is doing.
    pub enum State {
        Idle: Quiet at (15, 60);
        Working: Leading at (50, 15);
        /// It works on a compensation.
        Undoing: Bad at (85, 60);
    }
    moves {
        Idle -> Working: "step"; Working -> Idle: "done or rejected";
        Idle -> Undoing: "failure"; Undoing -> Idle: "undone";
        Working -> Undoing: "failure"; Undoing -> Working: "next saga";
    }
}

/// What a service has done in one attempt at a saga.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Effect {
    /// How often it has executed its step, and compensated it. More than once is a violation.
    pub(crate) done: u8,
    pub(crate) undone: u8,
    pub(crate) refused: bool,
}

impl Effect {
    pub(crate) fn is_visible(self) -> bool {
        self.done > self.undone
    }
}

impl Disk {
    /// What a service has done in each attempt at a saga, in order.
    pub(crate) fn attempts(&self, saga: u32) -> &[(Id, Effect)] {
        let all = self.effects.iter().as_slice();
        let rest = &all[all.partition_point(|(id, _)| id.saga < saga)..];
        &rest[..rest.partition_point(|(id, _)| id.saga == saga)]
    }
}

/// The volatile state of a service.
#[derive(Clone, Debug, Default, Hash)]
pub struct Service {
    /// Its step, counted from 0.
    pub(crate) step: u16,
    /// The queued jobs, and the running one.
    pub(crate) jobs: Requests<Job, Job>,
    /// Whether an input has told it to reject the next step.
    pub refuses: bool,
    /// For the checks: the attempt for which it has just finished a job.
    pub last: Unhashed<Option<Id>>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Job {
    pub(crate) id: Id,
    pub(crate) task: Task,
    /// The subscription and offset of the event to acknowledge. A client's request has none.
    trigger: Option<(Subscription, u32)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Task {
    Execute,
    Compensate,
    /// The first service records that this other step is done.
    Track(u16),
}

impl Service {
    /// Publishes what the bus had not confirmed before a crash.
    pub fn boot(cx: &mut Context) -> Service {
        publish(cx);
        Service { step: cx.params().step_of(cx.me()), ..Service::default() }
    }

    pub fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        self.last = Unhashed(None);
        match message {
            Message::Begin(saga) => self.on_begin(from, saga, cx),
            Message::Deliver(event, subscription, offset) => {
                let task = match event.what {
                    What::Done if event.step + 1 == self.step => Task::Execute,
                    What::Done => Task::Track(event.step),
                    What::Refused | What::Undone => Task::Compensate,
                };
                self.jobs.push(Job { id: event.id, task, trigger: Some((subscription, offset)) });
                self.start_next(cx);
            }
            Message::Published(event) if cx.disk.outbox.first() == Some(&event) => {
                cx.disk.outbox.remove(0);
                cx.cancel_timer(Timer::Answer);
                publish(cx);
            }
            Message::Look(saga) => cx.send(from, Message::Progress(saga, progress(cx.disk, saga))),
            // A duplicate confirmation, or a message for another role.
            _ => {}
        }
    }

    /// A client's request, which may be a retry. The job runs again then, because a crash may have erased the first.
    fn on_begin(&mut self, client: NodeId, saga: u32, cx: &mut Context) {
        let known = cx.disk.sagas.get_or_insert_with(saga, || Saga { client, outcome: None });
        if let Some(completed) = known.outcome {
            return cx.send(client, Message::Ended { saga, completed });
        }
        cx.disk.open.insert(saga, ());
        self.jobs.push(Job { id: Id { saga, attempt: 1 }, task: Task::Execute, trigger: None });
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        if let Some(job) = self.jobs.start_next() {
            self.jobs.wait(job);
            cx.set_timer(Timer::Work, cx.params().service_time);
        }
    }

    /// The service time is over, and the running job commits as one local transaction.
    pub fn finish(&mut self, cx: &mut Context) {
        let Some(Job { id, task, trigger }) = self.jobs.end() else {
            return cx.bug("no job is running");
        };
        self.last = Unhashed(Some(id));
        match task {
            Task::Execute => self.execute(id, cx),
            Task::Compensate => self.compensate(id, cx),
            Task::Track(step) => track(id, step, cx),
        }

        if let Some((subscription, offset)) = trigger {
            cx.send(cx.params().bus(), Message::Ack(subscription, offset));
        }
        if self.step == 0 {
            measure_half_done(cx);
        }
        self.start_next(cx);
    }

    fn execute(&mut self, id: Id, cx: &mut Context) {
        let params = cx.params();
        let fails_by_chance = cx.rng().chance(params.refusals);

        // Without the safeguard, a redelivered event executes the step again: the customer is charged twice.
        let effect = cx.disk.effects.get_or_insert_with(id, Effect::default);
        if params.idempotence && *effect != Effect::default() {
            return skip_duplicate(id, cx);
        }

        let always_fails = self.step + 1 == params.failing_step;
        if std::mem::take(&mut self.refuses) || always_fails || fails_by_chance {
            effect.refused = true;
            self.emit(id, What::Refused, cx);
            // No earlier step needs compensation, and a rejection by the first service is final.
            if self.step == 0 {
                end(id.saga, false, cx);
            }
        } else {
            effect.done = effect.done.saturating_add(1);
            self.emit(id, What::Done, cx);
        }
    }

    fn compensate(&mut self, mut id: Id, cx: &mut Context) {
        let params = cx.params();

        // Without the safeguard, the service assumes that the event is about its latest saga that is in effect.
        if !params.correlation
            && let Some((latest, _)) =
                cx.disk.effects.iter().rfind(|(_, effect)| effect.is_visible())
        {
            id = *latest;
            self.last = Unhashed(Some(id));
        }

        let effect = cx.disk.effects.get_or_insert_with(id, Effect::default);
        if params.idempotence && effect.undone > 0 {
            return skip_duplicate(id, cx);
        }
        effect.undone = effect.undone.saturating_add(1);
        self.emit(id, What::Undone, cx);
        if self.step > 0 {
            return;
        }

        // The first service compensates last, and ends the attempt. Without the limit, a step that always fails
        // causes an endless cycle of events.
        if id.attempt < params.tries || !params.limit {
            cx.note(format_args!("tries S{} again", id.saga));
            self.execute(id.next_attempt(), cx);
        } else {
            end(id.saga, false, cx);
        }
    }

    /// Writes an event into the outbox. Only the oldest one is in flight, which keeps them in order.
    fn emit(&self, id: Id, what: What, cx: &mut Context) {
        let event = Event { id, step: self.step, what };
        cx.note(cx.params().event_name(event));
        cx.disk.outbox.push(event);
        if cx.disk.outbox.len() == 1 {
            publish(cx);
        }
    }
}

/// Sends the oldest event of the outbox. The timer calls this again until the bus confirms it.
pub(super) fn publish(cx: &mut Context) {
    if let Some(&event) = cx.disk.outbox.first() {
        cx.send(cx.params().bus(), Message::Publish(event));
        cx.set_timer(Timer::Answer, cx.params().timeout);
    }
}

/// The first service waits for the events of all steps, because those of different services arrive in any order.
fn track(id: Id, step: u16, cx: &mut Context) {
    let heard = cx.disk.heard.get_or_insert_with(id, || FIRST_STEP);
    *heard |= 1 << step;
    if heard.count_ones() == u32::from(cx.params().services) {
        end(id.saga, true, cx);
    }
}

/// The first service tells the client the outcome, and stores it for the client's retries.
fn end(saga: u32, completed: bool, cx: &mut Context) {
    let Context { disk, cx, .. } = cx;
    let Some(Saga { client, outcome }) = disk.sagas.get_mut(&saga) else { return };
    cx.send(*client, Message::Ended { saga, completed });
    // The event that ends a saga can arrive twice, but the saga counts once.
    if outcome.replace(completed).is_none() {
        disk.open.remove(&saga);
        cx.measure(if completed { Metric::Completed } else { Metric::Cancelled }, 1);
    }
}

/// The steps of a saga's latest attempt that the first service knows to be done. Empty after it has compensated.
fn progress(disk: &Disk, saga: u32) -> u8 {
    match disk.attempts(saga).last() {
        Some((id, effect)) if effect.is_visible() => *disk.heard.get(id).unwrap_or(&FIRST_STEP),
        _ => 0,
    }
}

fn skip_duplicate(id: Id, cx: &mut Context) {
    cx.measure(Metric::Recognised, 1);
    cx.note(format_args!("has dealt with {id} before"));
}

fn measure_half_done(cx: &mut Context) {
    let attempts = cx.disk.open.iter().flat_map(|(saga, ())| cx.disk.attempts(*saga));
    let half_done = attempts.filter(|(_, effect)| effect.is_visible());
    cx.measure(Metric::HalfDone, half_done.count() as u32);
}
