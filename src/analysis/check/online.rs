//! Checks the linearizability of a run incrementally, as its operations complete.
//!
//! This is Lowe's (2017) just-in-time linearization. For each object, the checker keeps a set of
//! configurations: every state that some order of the operations leads to, together with the
//! pending operations that have already taken effect in that order. When an operation returns, each
//! configuration is advanced until that operation has taken effect. If none is left, the history is
//! not linearizable. Operations are forgotten once they have returned, so memory does not grow with
//! the run, and seeking back to an earlier time is cheap.
//!
//! A write that takes effect just before another write cannot be observed. So a write is only tried
//! if a read may have seen it, and writes without a response do not multiply the configurations.
//!
//! [`super::linearizability`] checks a complete history instead. It finds a whole linearization, and is
//! faster if there are many possible orders.

use std::fmt::Debug;

use super::history::{Call, Operation, Outcome, Value};
use super::model::{Model, Register};
use kernel::history as simulated;
use kernel::history::HistoryChecker;
use kernel::ids::{OpId, RecordId};
use kernel::lists::distinct;
use kernel::order::by_key;
use kernel::vec_map::VecMap;
use kernel::verdicts::CheckFailure;

/// A linearizability checker for all objects of a run, which share one model.
#[derive(Clone, Debug)]
pub struct OnlineChecker<M: Model> {
    model: M,
    /// The objects by key; `None` for one that is no longer checked.
    objects: VecMap<simulated::Key, Option<Object<M::State>>>,
}

/// The maximum number of configurations that are visited for one response. An object that needs
/// more is no longer checked, and has no verdict.
const MAX_CONFIGURATIONS: usize = 4_096;

/// The maximum number of returns that wait for the response to an earlier operation. Beyond it they
/// are processed without that response, which is not checked when it arrives.
const MAX_WAITING_RETURNS: usize = 64;

/// The checker's state for one object.
#[derive(Clone, Debug)]
struct Object<S> {
    /// The configurations after the returns that were processed for good.
    configurations: Configurations<S>,
    /// The operations that have not returned, or not taken effect in every configuration, in the
    /// order of their invocations.
    open: Vec<OpenOperation>,
    /// Those of them that have returned, in the order of their returns.
    returned: Vec<OpId>,
    /// The tentative configurations after each of these returns. A late response to an earlier
    /// operation may rule them out.
    tentative: Vec<Configurations<S>>,
    /// The writes without an outcome, by value and id. There can be many of them.
    writes: VecMap<(Value, OpId), OpenOperation>,
    /// The writes without an outcome that were seen to take effect.
    seen: Vec<OpId>,
    /// Whether an overdue operation has returned a result, too late to be checked.
    has_unchecked_result: bool,
}

/// A set of configurations, each with its provenance.
type Configurations<S> = VecMap<Configuration<S>, Provenance>;

/// How a configuration was reached.
#[derive(Clone, Copy, Debug, Default)]
struct Provenance {
    /// The last operation that changed the object.
    last: Option<RecordId>,
    /// The position of the return before which the last write took effect. Other writes may have
    /// taken effect just before that write.
    written: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Configuration<S> {
    /// Which of the open operations have taken effect, in ascending order.
    taken: Vec<OpId>,
    state: S,
    /// The state before the last operation that took effect, if that operation's outcome is
    /// unknown.
    before_unknown: Option<S>,
}

#[derive(Clone, Debug)]
struct OpenOperation {
    id: OpId,
    operation: Operation,
    response: ResponseState,
}

/// Whether an operation has a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ResponseState {
    /// Not yet.
    Nothing,
    /// Not yet, and later returns were processed without it.
    Overdue,
    /// It never will: its outcome is unknown.
    Lost,
    /// It has one.
    Outcome,
}

/// Why a return cannot be processed.
enum Failure {
    /// No configuration is left.
    Impossible,
    /// There are too many configurations.
    TooMany,
}

/// Creates a checker for initially empty registers. This function is not generic, so the checker is
/// compiled once, and not for each pattern that uses it.
pub fn registers() -> Box<dyn HistoryChecker> {
    Box::new(OnlineChecker::new(Register::default()))
}

impl<M: Model> OnlineChecker<M> {
    /// Creates a checker for objects with this model.
    pub fn new(model: M) -> OnlineChecker<M> {
        OnlineChecker { model, objects: VecMap::default() }
    }

    /// Whether it has stopped checking an object.
    pub fn gave_up(&self) -> bool {
        self.objects.iter().any(|(_, object)| object.is_none())
    }
}

impl<M: Model + Clone + Debug + 'static> HistoryChecker for OnlineChecker<M> {
    fn invoke(&mut self, id: OpId, operation: &simulated::Operation) {
        let first = || Some(Object::new(self.model.initial()));
        let slot = self.objects.get_or_insert_with(operation.call.key(), first);
        if let Some(object) = slot {
            let asked =
                OpenOperation { id, operation: operation.into(), response: ResponseState::Nothing };
            match &asked.operation.call {
                Call::Write(value) => drop(object.writes.insert((value.clone(), id), asked)),
                _ => object.open.push(asked),
            }
        }
    }

    fn complete(&mut self, id: OpId, operation: &simulated::Operation) -> Result<(), CheckFailure> {
        let Some(slot) = self.objects.get_mut(&operation.call.key()) else { return Ok(()) };
        let Some(object) = slot else { return Ok(()) };
        let result =
            object.record_response(id, operation).and_then(|()| object.settle(&self.model));
        let Err((culprit, failure)) = result else { return Ok(()) };
        let verdict = match failure {
            Failure::TooMany => Ok(()),
            Failure::Impossible => Err(object.explain(&self.model, culprit, operation)),
        };
        *slot = None;
        verdict
    }

    fn undecided(&self) -> Option<String> {
        self.objects.iter().find_map(|(key, object)| match object {
            None => Some(format!("the operations on {key} have too many possible orders to check")),
            Some(object) => object.has_unchecked_result.then(|| {
                format!(
                    "an operation on {key} was not checked, because it outlasted more than {MAX_WAITING_RETURNS} others"
                )
            }),
        })
    }

    fn another(&self) -> Box<dyn HistoryChecker> {
        Box::new(self.clone())
    }
}

impl<S: Clone + Ord> Object<S> {
    fn new(state: S) -> Object<S> {
        let beginning = Configuration { taken: Vec::new(), state, before_unknown: None };
        let mut configurations = Configurations::default();
        configurations.insert(beginning, Provenance::default());
        Object {
            configurations,
            open: Vec::new(),
            returned: Vec::new(),
            tentative: Vec::new(),
            writes: VecMap::default(),
            seen: Vec::new(),
            has_unchecked_result: false,
        }
    }

    /// Stores a response, without processing its return.
    fn record_response(
        &mut self,
        id: OpId,
        operation: &simulated::Operation,
    ) -> Result<(), (OpId, Failure)> {
        let completed = Operation::from(operation);
        if let Call::Write(value) = &completed.call {
            let key = (value.clone(), id);
            if completed.outcome == Outcome::Unknown {
                self.writes
                    .get_mut(&key)
                    .into_iter()
                    .for_each(|it| it.response = ResponseState::Lost);
                return Ok(());
            }
            self.open.extend(self.writes.remove(&key));
        }
        let Some(index) = self.open.iter().position(|it| it.id == id) else {
            let contradicts = matches!(completed.outcome, Outcome::Failed | Outcome::Refused);
            if contradicts && self.seen.contains(&id) {
                self.configurations = Configurations::default();
                return Err((id, Failure::Impossible));
            }
            self.has_unchecked_result |= completed.is_read_only() && completed.matters();
            return Ok(());
        };
        if !completed.overwrites() {
            let before = |it: &OpId| self.returned_at(*it) < completed.invoked;
            self.tentative.truncate(self.returned.partition_point(before));
        }
        let asked = &mut self.open[index];
        let overdue = asked.response == ResponseState::Overdue;
        asked.operation = completed;
        let (outcome, read_only) = (&asked.operation.outcome, asked.operation.is_read_only());
        match outcome {
            // It had no effect, whether or not it is read-only.
            Outcome::Failed => return self.remove_failed(id),
            Outcome::Refused if overdue => {
                self.has_unchecked_result = true;
                return self.remove_failed(id);
            }
            Outcome::Refused => {
                asked.response = ResponseState::Outcome;
                self.returned.push(id);
                return self.rule_out(id);
            }
            // A read without a result constrains nothing.
            Outcome::Unknown if read_only => drop(self.open.remove(index)),
            Outcome::Unknown => asked.response = ResponseState::Lost,
            Outcome::Done(_) => {
                asked.response = ResponseState::Outcome;
                self.returned.push(id);
            }
        }
        Ok(())
    }

    /// Removes an operation that did not take effect.
    fn remove_failed(&mut self, id: OpId) -> Result<(), (OpId, Failure)> {
        self.open.retain(|it| it.id != id);
        self.rule_out(id)
    }

    /// Removes the configurations in which an operation has taken effect.
    fn rule_out(&mut self, id: OpId) -> Result<(), (OpId, Failure)> {
        self.tentative.clear();
        self.configurations.retain(|it, _| !it.taken.contains(&id));
        if self.configurations.is_empty() { Err((id, Failure::Impossible)) } else { Ok(()) }
    }

    /// Processes each return for good once all earlier invocations have the responses that it
    /// depends on. The remaining returns are processed tentatively, to detect violations early.
    fn settle<M: Model<State = S>>(&mut self, model: &M) -> Result<(), (OpId, Failure)> {
        while let Some(&id) = self.returned.first() {
            if self.awaits_response(id) {
                break;
            }
            self.tentative.clear();
            self.configurations = self
                .process_return(model, &self.configurations, id)
                .map_err(|failure| (id, failure))?;
            self.forget(id);
        }
        for id in &self.returned[self.tentative.len()..] {
            let before = self.tentative.last().unwrap_or(&self.configurations);
            let after =
                self.process_return(model, before, *id).map_err(|failure| (*id, failure))?;
            self.tentative.push(after);
        }
        Ok(())
    }

    /// Whether a return has to wait for the response to an operation that was invoked before it. It
    /// need not wait for operations whose effect does not depend on their response.
    fn awaits_response(&mut self, id: OpId) -> bool {
        let end = self.returned_at(id);
        let is_overdue = self.returned.len() > MAX_WAITING_RETURNS;
        let before = self.open.iter_mut().filter(|it| it.operation.invoked < end);
        let mut awaited = before
            .filter(|it| it.response == ResponseState::Nothing && !it.operation.is_blind())
            .peekable();
        if is_overdue {
            awaited.for_each(|it| it.response = ResponseState::Overdue);
            // The state that an overdue read saw may be forgotten by the time it returns.
            self.open
                .retain(|it| it.response != ResponseState::Overdue || !it.operation.is_read_only());
            return false;
        }
        awaited.peek().is_some()
    }

    /// The configurations after the return of an operation.
    fn process_return<M: Model<State = S>>(
        &self,
        model: &M,
        before: &Configurations<S>,
        id: OpId,
    ) -> Result<Configurations<S>, Failure> {
        let Some(returned) = self.open.iter().find(|it| it.id == id) else {
            return Ok(before.clone());
        };
        let end = returned.operation.returned;
        let candidates = self.candidates(end);
        let mut after = Configurations::default();
        let mut seen = Configurations::default();
        let mut left: Vec<_> = before.iter().cloned().collect();
        while let Some((configuration, provenance)) = left.pop() {
            if configuration.taken.contains(&id) {
                add(&mut after, configuration, provenance);
                continue;
            }
            if returned.operation.overwrites() && returned.operation.invoked < provenance.written {
                add(&mut after, configuration.with(id), provenance);
            }
            for (next, by) in configuration.steps(model, &candidates) {
                let provenance = match by {
                    _ if by.is_read_only() => provenance,
                    _ if by.overwrites() => {
                        Provenance { last: Some(RecordId(by.invoked)), written: end }
                    }
                    _ => Provenance { last: Some(RecordId(by.invoked)), ..provenance },
                };
                if std::ptr::eq(by, &returned.operation) {
                    add(&mut after, next, provenance);
                } else if add(&mut seen, next.clone(), provenance) {
                    left.push((next, provenance));
                }
            }
            if seen.len() > MAX_CONFIGURATIONS {
                return Err(Failure::TooMany);
            }
        }
        if after.is_empty() { Err(Failure::Impossible) } else { Ok(after) }
    }

    /// The operations that may take effect before a return, in the order of their invocations.
    /// Writes without an outcome are included only if a response may depend on them.
    fn candidates(&self, end: u32) -> Vec<&OpenOperation> {
        let asked = |it: &&OpenOperation| it.operation.invoked < end && it.operation.matters();
        let open = || self.open.iter().filter(asked);
        let reads = open().map(|it| (&it.operation.call, &it.operation.outcome));
        let seen = reads.filter_map(|it| match it {
            (Call::Write(_), _) => None,
            (Call::Read, Outcome::Done(value)) => Some(Some(value)),
            (Call::CompareAndSet(old, _), Outcome::Done(_) | Outcome::Unknown) => Some(Some(old)),
            _ => Some(None),
        });
        let writes = self.writes.iter().as_slice();
        let mut candidates: Vec<&OpenOperation> = open().collect();
        match seen.collect::<Option<Vec<&Value>>>() {
            None => candidates.extend(writes.iter().map(|(_, it)| it).filter(asked)),
            Some(seen) => {
                let first = |(at, value): &(usize, &&Value)| !seen[..*at].contains(value);
                for (_, value) in seen.iter().enumerate().filter(first) {
                    let from = writes.partition_point(|((it, _), _)| it < *value);
                    let same = writes[from..].iter().take_while(|((it, _), _)| it == *value);
                    candidates.extend(same.map(|(_, it)| it).filter(asked));
                }
            }
        }
        if candidates.len() > 1 {
            by_key(&mut candidates, |it| it.id.0.into());
        }
        candidates
    }

    /// Forgets an operation that has taken effect in every configuration, and all operations
    /// without an outcome that have too.
    fn forget(&mut self, id: OpId) {
        self.returned.retain(|it| *it != id);
        let everywhere =
            |id: &OpId| self.configurations.iter().all(|(it, _)| it.taken.contains(id));
        let taken = self.configurations.iter().next().map_or(&[][..], |(it, _)| &it.taken);
        let answered = |id: &OpId| {
            self.open.iter().any(|it| it.id == *id && it.response != ResponseState::Lost)
        };
        let mut done: Vec<OpId> =
            taken.iter().copied().filter(|it| everywhere(it) && !answered(it)).collect();
        self.seen.extend(&done);
        done.push(id);
        self.open.retain(|it| !done.contains(&it.id));
        if done.len() > 1 {
            self.writes.retain(|(_, id), _| !done.contains(id));
        }
        for (mut configuration, provenance) in std::mem::take(&mut self.configurations) {
            configuration.taken.retain(|id| !done.contains(id));
            add(&mut self.configurations, configuration, provenance);
        }
    }

    fn returned_at(&self, id: OpId) -> u32 {
        self.open.iter().find(|it| it.id == id).map_or(0, |it| it.operation.returned)
    }

    /// Explains why `culprit` cannot be linearized. The response to `completed` revealed it.
    #[cold]
    fn explain<M: Model<State = S>>(
        &self,
        model: &M,
        culprit: OpId,
        completed: &simulated::Operation,
    ) -> CheckFailure {
        let states = distinct(self.configurations.iter().map(|(it, _)| model.words(&it.state)));
        let asked = self.open.iter().find(|it| it.id == culprit);
        let operation = asked.map_or_else(|| completed.into(), |asked| asked.operation.clone());
        let key = completed.call.key();
        let description = match (&operation.call, &operation.outcome) {
            (Call::Read, Outcome::Done(seen)) => format!("a read of {key} that returned {seen}"),
            _ => format!("{operation} of {key}"),
        };
        let mut blame: Vec<RecordId> =
            self.configurations.iter().filter_map(|(_, provenance)| provenance.last).collect();
        match asked {
            Some(_) => blame.extend([operation.invoked, operation.returned].map(RecordId)),
            None => blame.extend(
                [Some(completed.invoked), completed.answer.as_ref().map(|it| it.0)]
                    .into_iter()
                    .flatten(),
            ),
        }
        by_key(&mut blame, |it| it.0.into());
        blame.dedup();
        let reason = match states.is_empty() {
            true => format!("{description} was seen to take effect"),
            false => {
                format!("{description} is not linearizable: {key} was {}", states.join(" or "))
            }
        };
        CheckFailure { why: reason, blame }
    }
}

/// Adds a configuration. Returns false if it is already there, with a provenance that allows at
/// least as much.
fn add<S: Clone + Ord>(
    to: &mut Configurations<S>,
    configuration: Configuration<S>,
    provenance: Provenance,
) -> bool {
    let known = to.get(&configuration).is_some_and(|it| it.written >= provenance.written);
    if !known {
        to.insert(configuration, provenance);
    }
    !known
}

impl<S: Clone + Ord> Configuration<S> {
    /// The successors of this configuration, each with the operation that takes effect.
    fn steps<'a, M: Model<State = S>>(
        &self,
        model: &M,
        candidates: &[&'a OpenOperation],
    ) -> Vec<(Configuration<S>, &'a Operation)> {
        let left = || candidates.iter().filter(|it| !self.taken.contains(&it.id));
        // A read-only operation that fits the current state is taken immediately, which excludes no
        // linearization.
        let observation = left().filter(|it| it.operation.is_read_only());
        if let Some(step) = observation.filter_map(|it| self.step(model, it)).next() {
            return vec![step];
        }
        let twin_before = |it: &OpenOperation| {
            let earlier = left().take_while(|other| other.id < it.id);
            let lost = |other: &&&OpenOperation| {
                other.response == ResponseState::Lost && it.response == ResponseState::Lost
            };
            earlier.filter(lost).any(|other| other.operation.is_equivalent_to(&it.operation))
        };
        left().filter(|it| !twin_before(it)).filter_map(|it| self.step(model, it)).collect()
    }

    /// The successor if this operation takes effect now. `None` if it cannot, or if it would lead
    /// to the same state without the preceding operation of unknown outcome.
    fn step<'a, M: Model<State = S>>(
        &self,
        model: &M,
        asked: &'a OpenOperation,
    ) -> Option<(Configuration<S>, &'a Operation)> {
        let operation = &asked.operation;
        let state = model.step(&self.state, operation)?;
        let without = self.before_unknown.as_ref().and_then(|it| model.step(it, operation));
        if without.as_ref() == Some(&state) {
            return None;
        }
        let before_unknown = (asked.response == ResponseState::Lost).then(|| self.state.clone());
        Some((Configuration { state, before_unknown, ..self.with(asked.id) }, operation))
    }

    /// The same configuration after an operation that leaves the state unchanged.
    fn with(&self, id: OpId) -> Configuration<S> {
        let mut next = self.clone();
        let index = next.taken.binary_search(&id).unwrap_or_else(|index| index);
        next.taken.insert(index, id);
        next
    }
}
