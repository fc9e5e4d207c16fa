//! An operation as the sequence of what can fail and what takes effect.
//!
//! A write is in it twice: as a statement, which can fail, and as an effect, which comes with the commit.
//!
//! | steps | sequence |
//! |---|---|
//! | `write db; publish bus.placed` | statement db, stored db, call bus.placed |
//! | `transaction: write db; bank.charge` | statement db, call bank.charge, stored db |
//! | `write db; fact placed`, `write db fact placed` | statement db, stored db, fact placed |

use super::survey::{Handler, Survey};
use crate::model::steps_under_lock;
use crate::text::tree::{Act, Call, Kind, Request, Step};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action<'a> {
    /// A read or a lock of this block.
    Read(&'a str),
    /// A write is sent to this block.
    Write(&'a str),
    /// That write takes effect.
    Stored(&'a str),
    /// An operation of a block is called, or an event is published.
    Call(&'a str, &'a str),
    Fact(&'a str),
    /// The request may end here.
    Exit,
}

#[derive(Clone, Copy, Debug)]
pub struct Event<'a> {
    pub action: Action<'a>,
    /// How many equal actions come before it. Together they identify it in an edited operation.
    nth: usize,
    pub is_effect: bool,
    /// Whether its step has a compensation.
    pub has_undo: bool,
    /// Whether a store does it as part of its transaction, unlike a call that is made meanwhile.
    is_in_store: bool,
    /// The number of the transaction that is open. A write outside any has one of its own.
    transaction: Option<usize>,
    /// Whether it is inside a `transaction`, or inside the one that a bare `lock` begins.
    pub is_under_lock: bool,
    /// Whether that transaction is inside another.
    is_nested: bool,
    /// How many conditions and loops are around it.
    depth: usize,
    /// Whether it is a write that fails if its row has changed.
    is_conditional: bool,
    /// Whether it cannot end the request. That holds for a `fact` step, and for a call that nobody waits for.
    cannot_fail: bool,
    /// Whether it is a `fail` or a `crash`, which callers retry, unlike a `reject`.
    is_error: bool,
    /// The index of the first event of the outermost loop around it.
    loop_start: Option<usize>,
}

/// The events of an operation, in their order.
pub fn of<'a>(survey: &Survey<'a>, handler: Handler<'a>) -> Vec<Event<'a>> {
    let mut reader = Reader {
        survey,
        handler,
        events: Vec::new(),
        uncommitted: Vec::new(),
        transactions: 0,
        open: 0,
        is_under_lock: false,
    };
    reader.read(&handler.operation.steps, None, 0);

    let mut events = reader.events;
    for index in 0..events.len() {
        let action = events[index].action;
        events[index].nth =
            events[..index].iter().filter(|earlier| earlier.action == action).count();
    }
    events
}

/// Whether each way in which an operation can end has the same effects after an edit as before.
pub fn keeps_effects(before: &[Event], after: &[Event]) -> bool {
    let find = |wanted: &Event| {
        after.iter().position(|event| (event.action, event.nth) == (wanted.action, wanted.nth))
    };
    let moved: Vec<Option<usize>> = before.iter().map(find).collect();

    let stays = |index: usize| {
        let Some(place) = moved[index] else { return false };
        let keeps_order = |(other, other_place): (usize, &Option<usize>)| {
            other_place.is_none_or(|other_place| {
                (other < index) == (other_place < place)
                    || after[place].commutes_with(&after[other_place])
            })
        };
        before[index].depth == after[place].depth && moved.iter().enumerate().all(keeps_order)
    };
    // The loser of a race would fail after the effects that it has had so far.
    let fails_halfway = |(index, place): (usize, &Option<usize>)| {
        place.is_some_and(|place| {
            after[place].is_conditional
                && !before[index].is_conditional
                && after[..place].iter().any(|earlier| earlier.is_effect)
        })
    };

    let effects = |events: &[Event]| events.iter().filter(|event| event.is_effect).count();
    effects(before) == effects(after)
        && (0..before.len()).filter(|index| before[*index].is_effect).all(stays)
        && !moved.iter().enumerate().any(fails_halfway)
}

/// For how many events a transaction waits although they are no part of it: calls, and what an inner transaction does.
pub fn waits_in_transactions(events: &[Event]) -> usize {
    let is_call = |event: &Event| matches!(event.action, Action::Call(..)) && !event.is_in_store;
    events.iter().filter(|event| event.is_nested || is_call(event) && event.is_under_lock).count()
}

/// Whether an operation can end with an error after a `fact` step.
pub fn can_fail_after_fact(events: &[Event]) -> bool {
    let is_fact_step = |event: &Event| matches!(event.action, Action::Fact(_)) && event.cannot_fail;
    let can_fail = |event: &Event| match event.action {
        Action::Read(_) | Action::Write(_) | Action::Call(..) => {
            !event.cannot_fail && !event.is_in_outbox()
        }
        Action::Exit => event.is_error,
        Action::Stored(_) | Action::Fact(_) => false,
    };
    let Some(fact) = events.iter().position(is_fact_step) else { return false };

    // In a loop, the steps before the fact also run after it.
    events[events[fact].loop_start.unwrap_or(fact)..].iter().any(can_fail)
}

impl Event<'_> {
    /// Whether their order makes no difference to what a failed request leaves behind.
    fn commutes_with(&self, other: &Event) -> bool {
        // An event in an outbox cannot fail its request either.
        self.commits_with(other)
            || self.is_in_outbox() && other.cannot_fail
            || other.is_in_outbox() && self.cannot_fail
    }

    fn is_in_outbox(&self) -> bool {
        self.is_in_store && matches!(self.action, Action::Call(..))
    }

    /// What commits together succeeds or fails together.
    fn commits_with(&self, other: &Event) -> bool {
        let both = [self, other];
        both.iter().all(|event| event.is_in_store && event.transaction.is_some())
            && self.transaction == other.transaction
    }
}

struct Reader<'s, 'a> {
    survey: &'s Survey<'a>,
    handler: Handler<'a>,
    events: Vec<Event<'a>>,
    /// The effects of the writes of the open transactions.
    uncommitted: Vec<Event<'a>>,
    /// How many transactions have begun, and how many of them are open.
    transactions: usize,
    open: usize,
    is_under_lock: bool,
}

impl<'a> Reader<'_, 'a> {
    fn read(&mut self, steps: &'a [Step], transaction: Option<usize>, depth: usize) {
        let is_inside = self.is_under_lock || transaction.is_some();
        let mut locked_until = 0;
        for (index, step) in steps.iter().enumerate() {
            locked_until = locked_until.max(index + steps_under_lock(&steps[index..]));
            let was_under_lock =
                std::mem::replace(&mut self.is_under_lock, is_inside || index < locked_until);

            let depth = depth + usize::from(step.guard.is_some());
            let exit = Event {
                action: Action::Exit,
                nth: 0,
                is_effect: false,
                has_undo: matches!(step.act, Act::Call { undo: Some(_), .. }),
                is_in_store: false,
                transaction,
                is_under_lock: self.is_under_lock,
                is_nested: self.open > 1,
                depth,
                is_conditional: false,
                cannot_fail: matches!(step.act, Act::Fact(_) | Act::Send(_)),
                is_error: matches!(step.act, Act::Fail | Act::Crash),
                loop_start: None,
            };
            match &step.act {
                Act::Call { requests, .. } => {
                    requests.iter().for_each(|request| self.request(step, request, exit))
                }
                Act::Send(request) => self.request(step, request, exit),
                Act::Fact(fact) => self.fact(&fact.name.text, exit),
                Act::Fail | Act::Reject | Act::Crash | Act::Return(_) => self.events.push(exit),
                Act::Transaction(_, body) => {
                    let (outer, number) = (self.uncommitted.len(), self.begin());
                    self.open += 1;
                    self.read(body, Some(number), depth);
                    self.open -= 1;
                    self.events.extend(self.uncommitted.drain(outer..));
                }
                // The first steps of these always run.
                Act::Lease(.., body) => self.read(body, transaction, depth),
                Act::Try(body, otherwise) => {
                    self.read(body, transaction, depth);
                    self.read(otherwise, transaction, depth + 1);
                }
                Act::Repeat(2.., body) => {
                    let start = self.events.len();
                    self.read(body, transaction, depth + 1);
                    self.events[start..]
                        .iter_mut()
                        .for_each(|event| event.loop_start = Some(start));
                }
                act => act
                    .bodies()
                    .into_iter()
                    .for_each(|body| self.read(body, transaction, depth + 1)),
            }
            self.is_under_lock = was_under_lock;
        }
    }

    /// Adds a `fact` step. If nothing can fail between it and a commit, it shares the outcome of that commit.
    fn fact(&mut self, name: &'a str, context: Event<'a>) {
        let commit = self.events.last().filter(|last| last.is_in_store && last.is_effect);
        self.events.push(Event {
            action: Action::Fact(name),
            is_effect: true,
            is_in_store: commit.is_some(),
            transaction: commit.map_or(context.transaction, |commit| commit.transaction),
            ..context
        });
    }

    fn begin(&mut self) -> usize {
        self.transactions += 1;
        self.transactions
    }

    /// Adds the events of a request. `context` has the transaction and the depth of its step.
    fn request(&mut self, step: &Step, request: &'a Request, context: Event<'a>) {
        let block = request.block().text.as_str();
        let call = |call: &'a Call| Action::Call(&call.block.text, &call.operation.text);
        match request {
            Request::Operation(callee) | Request::Broadcast(callee) => {
                let is_effect = !self.is_lookup(step, block);
                self.events.push(Event { action: call(callee), is_effect, ..context });
            }
            Request::Write(write) => {
                let transaction = context.transaction.or_else(|| Some(self.begin()));
                let statement = Event {
                    action: Action::Write(block),
                    is_in_store: true,
                    transaction,
                    ..context
                };
                self.events.push(Event { is_conditional: write.if_unchanged, ..statement });

                let fact = write.fact.iter().map(|fact| Action::Fact(&fact.name.text));
                let actions = [Action::Stored(block)]
                    .into_iter()
                    .chain(fact)
                    .chain(write.publish.iter().map(call));
                let list = if context.transaction.is_some() {
                    &mut self.uncommitted
                } else {
                    &mut self.events
                };
                list.extend(actions.map(|action| Event { action, is_effect: true, ..statement }));
            }
            // An invalidation changes no data, and its failure ends no request.
            Request::Invalidate(_) => {}
            Request::Read(..)
            | Request::Scan(..)
            | Request::Lock { .. }
            | Request::LockTable(_) => self.events.push(Event {
                action: Action::Read(block),
                is_in_store: true,
                ..context
            }),
        }
    }

    /// Whether a call is known to change nothing. A design need not show what a third party does, so a call that reaches one
    /// counts only if the step is there for its result.
    fn is_lookup(&self, step: &Step, callee: &'a str) -> bool {
        let Some(link) = self.survey.link(self.handler.part.name(), callee) else { return false };
        let has_result =
            matches!(&step.act, Act::Call { into, via, .. } if into.is_some() || via.is_some());
        let mut reached = self.survey.downstream(callee).into_iter().chain([link]);
        self.survey.is_query(link)
            && (has_result || !reached.any(|link| link.to.is(Kind::External)))
    }
}
