//! Says why a request has an effect twice, or lacks one.

use kernel::ids::NodeId;
use kernel::prose::{count, duration, time};
use pattern::telemetry::{Effect, Operation, OperationKind, Reason};

use super::clause::{Clause, clause};
use super::{Phrase, Writer, say};
use crate::why::evidence::{Edge, Effects, Goal, InDoubt, Interruption, Repetition};

/// A call as a design writes it.
fn step(call: &Operation) -> String {
    let verb = if matches!(call.kind(), OperationKind::Event(_)) { "publish " } else { "" };
    format!("{verb}{call}")
}

impl Writer<'_> {
    pub(super) fn effects(&self, effects: &Effects) -> Phrase {
        match *effects {
            Effects::Done { node, request, ref effect } => self.done(node, request, effect).into(),
            Effects::Unmatched { node, request, ref effect } => {
                say!(self.done(node, request, effect) => ", which has not had it").cause(clause!(
                    "a compensation at {} undoes a step that has had no effect",
                    self.owner(node)
                ))
            }
            Effects::Repeated { edge, ref how, .. } => self.repeated(edge, how),
            Effects::InDoubt(ref doubt) => self.in_doubt(doubt),
            Effects::Unfinished { node, ref operation, ref goal, after, .. } => {
                say!(self.operation(node, operation) => " has not reached {} after {}", self.goal(goal), duration(after))
            }
            Effects::Interrupted { node, ref operation, ref goal, ref by, .. } => {
                self.interrupted(node, operation, goal, by)
            }
            Effects::Dropped { edge, ref operation, reason, is_awaited, .. } => {
                let (caller, callee) = self.ends(edge);
                say!(
                    "the call “{}” of {caller} ends with “{reason}”, and is given up",
                    step(operation)
                )
                .note((!is_awaited).then(|| clause!("nobody waits for its result")))
                .note(self.retry_limit(edge).filter(|_| !reason.is_final()))
                .cause(clause!(
                    "a call from {caller} to {callee} fails, and is never repeated or compensated"
                ))
            }
            Effects::Skipped { ref goal, .. } => {
                say!(
                    "all steps of the request succeed, and none of them leads to {}",
                    self.goal(goal)
                )
            }
            Effects::StuckOutbox { edge, node, .. } => {
                say!(
                    "the event does not get from the outbox of {} to {}",
                    self.node(node),
                    self.block(edge.to)
                )
            }
            Effects::Recurs { facts: [ref had, ref lacking], others, until, has_same_key } => {
                let (others, until) = (count(others, "more request"), time(until));
                match has_same_key {
                    true => say!(
                        "the same key is {had} again by {others} until {until}, and none of them is {lacking}"
                    ),
                    false => say!(
                        "until {until}, the fact {had} is also not followed by {lacking} for {others}"
                    ),
                }
            }
        }
    }

    fn done(&self, node: NodeId, request: u32, effect: &Effect) -> Clause {
        let name = self.node(node);
        match effect {
            Effect::Fact { name: fact, amount: ..0 } => {
                clause!("{name} takes {fact} back for request {request}")
            }
            Effect::Fact { name: fact, .. } => clause!("request {request} is {fact} at {name}"),
            Effect::Wrote { key, before, after, .. } if before == after => {
                clause!("request {request} writes key {key} at {name}")
            }
            Effect::Wrote { key, before, after, .. } => {
                clause!("request {request} changes key {key} at {name} from {before} to {after}")
            }
            _ => clause!("request {request} publishes its event to {name}"),
        }
    }

    fn repeated(&self, edge: Edge, how: &Repetition) -> Phrase {
        let (caller, callee) = self.ends(edge);
        let key = self.system.policy(edge).map(|policy| match policy.key_ttl {
            Some(ttl) => clause!(
                "{} keeps idempotency keys for {}, but has no response under this one",
                self.edge(edge),
                duration(ttl)
            ),
            None => clause!("{} has no idempotency key", self.edge(edge)),
        });
        match how {
            Repetition::Steps(operation) => {
                say!("the steps of {operation} at {caller} have that effect twice")
            }
            Repetition::Publish => say!("{callee} gets the event of this request twice"),
            Repetition::Transaction => say!("{caller} repeats its transaction").note(key),
            Repetition::Broadcast(operation) => {
                say!("several replicas of {callee} each run {operation}")
            }
            Repetition::Calls(one, other) if one == other => {
                say!("{caller} calls {one} a second time")
            }
            Repetition::Calls(one, other) => say!("{caller} calls both {one} and {other}"),
            Repetition::Saga(node) => say!(
                "{} restarts, and its saga repeats the step that the crash interrupted",
                self.node(*node)
            )
            .note(key)
            .cause(clause!("the saga of {caller} repeats a step after a crash")),
            Repetition::Duplicate => {
                say!("the network duplicates the call from {caller} to {callee}").note(key)
            }
            Repetition::Hedge => {
                say!("{caller} sends a hedged request to a second replica of {callee}").note(key)
            }
            Repetition::Retry => say!("{caller} retries the call to {callee}").note(key),
        }
    }

    fn in_doubt(&self, doubt: &InDoubt) -> Phrase {
        let (caller, callee) = self.ends(doubt.edge);
        // A callee can also pass on the timeout of its own call.
        let policy = self.system.policy(doubt.edge);
        let is_passed_on = doubt.reason == Reason::Timeout
            && policy.is_some_and(|policy| doubt.after < policy.timeout);
        let (how, what) = match doubt.reason.is_timeout() && !is_passed_on {
            true => (format!("times out after {}", duration(doubt.after)), "timed out"),
            false => (format!("ends with “{}”", doubt.reason), "failed"),
        };
        let order =
            if doubt.is_later { "but takes effect later" } else { "although it has taken effect" };
        let verb = if doubt.is_retried { "retries" } else { "gives up on" };
        say!("attempt {} of {caller} at {callee} {how}, {order}", doubt.attempt)
            .cause(clause!("{caller} {verb} a call to {callee} that {what} and still took effect"))
    }

    fn goal(&self, goal: &Goal) -> String {
        match goal {
            Goal::Fact(fact) => format!("the fact {fact}"),
            Goal::Balance => "the write that balances it".into(),
            Goal::Write(store) => format!("the write to {}", self.block(*store)),
        }
    }

    /// `the operation book of trips`.
    fn operation(&self, node: NodeId, operation: &Operation) -> Clause {
        match self.system.load(self.system.block_of(node)) {
            Some(_) => clause!("the request of {}", self.owner(node)),
            None => clause!("the operation {operation} of {}", self.owner(node)),
        }
    }

    fn interrupted(
        &self,
        node: NodeId,
        operation: &Operation,
        goal: &Goal,
        by: &Interruption,
    ) -> Phrase {
        let (name, what, goal) =
            (self.owner(node), self.operation(node, operation), self.goal(goal));
        match by {
            Interruption::Death => {
                let declared = self.system.declared(self.system.block_of(node), operation);
                let resumption = declared.map(|declared| match declared.is_saga {
                    true => clause!("its saga resumes only when {} is back", self.node(node)),
                    false => clause!("it is no saga, so it is neither resumed nor undone"),
                });
                say!(
                    "{} goes down in the middle of the operation {operation}, before {goal}",
                    self.node(node)
                )
                .note(resumption)
                .cause(clause!("{name} goes down halfway through the operation {operation}"))
            }
            Interruption::Call { operation: call, reason, goes_on, .. } => {
                let call = step(call);
                let rest = match goes_on {
                    true => clause!("the calls that follow do not make up for that"),
                    false => {
                        clause!("it never reaches {goal}, and nothing undoes its earlier steps")
                    }
                };
                say!(what => " fails, because its call “{call}” ends with “{reason}”")
                    .note(rest)
                    .cause(clause!(
                        "“{call}” fails, and {name} neither completes its work nor undoes all of it"
                    ))
            }
            Interruption::Failure => say!(what => " fails before {goal}")
                .cause(clause!(what => " fails, and the rest of the request is never done")),
        }
    }
}
