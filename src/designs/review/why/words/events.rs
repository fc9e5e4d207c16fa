//! Says what becomes of events.

use kernel::ids::NodeId;
use kernel::prose::{count, duration, time, times};
use language::model::Polling;

use super::clause::{Clause, clause};
use super::figures::{during, rate};
use super::{Phrase, Writer, say};
use crate::why::evidence::{Consumers, Crowding, Delivery, Edge, Events, Fate};

impl Writer<'_> {
    pub(super) fn events(&self, events: &Events) -> Phrase {
        match *events {
            Events::Backlog { edge, waited, backlog, flow, .. } => {
                let (queue, name) = self.ends(edge);
                let phrase = say!(
                    "an event waits {} in {queue} for {name}, and the backlog is {} by then",
                    duration(waited),
                    count(backlog, "event")
                );
                let (arrived, completed) = (rate(flow.arrived), rate(flow.completed));
                let when = Clause::new(during(flow.arrived.window), false);
                match flow.completed.count {
                    0 => phrase
                        .note(clause!(when => ", new events arrive at {arrived}, and {name} completes none"))
                        .cause(clause!("{name} completes no events from {queue}")),
                    _ => phrase
                        .note(clause!(when => ", new events arrive at {arrived}, and {name} completes {completed}"))
                        .cause(clause!("{name} falls behind the events in {queue}")),
                }
            }
            Events::Consumers(ref consumers) => self.consumers(consumers),
            Events::Crowded(ref crowding) => {
                let Crowding { edge, ref operation, load, percent, window } = **crowding;
                let name = self.block(edge.to);
                let origin = load.map(|load| format!(" from {}", self.block(load)));
                let jobs = clause!("jobs for {operation}{}", origin.unwrap_or_default());
                say!(jobs => " take {percent}% of the time of the consumers of {name} until {}", time(window.to))
                    .cause(clause!(jobs => " take up the consumers of {name}, and other events wait behind them"))
            }
            Events::Full { broker, rejects } => {
                let (name, settings) = (self.block(broker), self.system.broker(broker));
                let length =
                    settings.and_then(|broker| broker.max_length).map_or(0, |(most, _)| most);
                let capacity = settings.and_then(|broker| broker.capacity).unwrap_or(0);
                let phrase = match rejects {
                    true => say!(
                        "{name} is at its max-length of {}, and rejects further ones",
                        count(length, "event")
                    ),
                    false => say!(
                        "{name} is at its capacity of {}, and blocks producers",
                        count(capacity, "event")
                    ),
                };
                phrase.cause(clause!("the backlog of its consumers fills {name}"))
            }
            Events::PollTimeout { edge, member, batch } => {
                let (queue, name) = self.ends(edge);
                say!(
                    "{} exceeds the poll timeout of {} with a batch of {}",
                    self.node(member),
                    self.patience(edge),
                    count(batch, "event")
                )
                .cause(clause!(
                    "batches of {name} outlast the poll timeout, so {queue} rejects their commits"
                ))
            }
            Events::Rebalanced { edge, times: evictions, until } => {
                let again = clause!("that happens {} until {}", times(evictions), time(until));
                say!(
                    "{} rebalances, rejects the commit, and delivers the same events again",
                    self.block(edge.from)
                )
                .note((evictions > 1).then_some(again))
            }
            Events::Redelivered { edge, request, times: repeats, after, .. } => {
                let (queue, name) = self.ends(edge);
                let again =
                    if repeats > 1 { format!("{repeats} more times") } else { "again".into() };
                let cause = match (repeats, after.fate) {
                    (2.., Fate::Failed(_)) => {
                        clause!("{queue} keeps delivering an event on which {name} fails")
                    }
                    (_, Fate::FailedOver) => {
                        clause!("{queue} delivers an event to {name} again after its failover")
                    }
                    (_, Fate::Duplicated) => {
                        clause!(
                            "{queue} delivers some events to {name} twice, even without a fault"
                        )
                    }
                    (_, Fate::Overdue) => {
                        clause!(
                            "{queue} delivers an event again that {name} is still processing when its visibility timeout expires"
                        )
                    }
                    (_, Fate::Crashed | Fate::Stopped) => {
                        clause!(
                            "{} goes down before it has committed an event, so {queue} delivers that again",
                            self.node(after.node)
                        )
                    }
                    _ => clause!("{queue} delivers an event to {name} again"),
                };
                let interval =
                    self.system.broker(edge.from).and_then(|broker| broker.commit_interval);
                let interval =
                    interval.filter(|_| matches!(after.fate, Fate::Crashed | Fate::Stopped));
                say!("{queue} delivers the event of request {request} to {name} {again}")
                    .note(self.delivery(edge, after))
                    .note(interval.map(|interval| {
                        clause!("consumers commit only every {}", duration(interval))
                    }))
                    .cause(cause)
            }
            Events::Stranded { edge, request, member } => self.stranded(edge, request, member),
            Events::DeadLetter { edge, deliveries, .. } => {
                let (queue, name) = self.ends(edge);
                let reason = match deliveries {
                    0 => clause!("it was the oldest when the queue exceeded its max-length"),
                    _ => clause!("it was delivered to {name} {}", times(deliveries)),
                };
                say!("{queue} gives up on the event, which becomes a dead letter").note(reason)
            }
            Events::CommittedEarly { edge, .. } => {
                let (queue, name) = self.ends(edge);
                say!("{queue} has committed the event before {name} has processed it")
                    .note(clause!("an event that is committed is not delivered again"))
                    .note(self.commits_early(edge).then(|| clause!("{name} has commit=before")))
            }
            Events::Discarded { edge, request } => {
                let (queue, name) = self.ends(edge);
                say!("{name} rejects the event of request {request}")
                    .note(clause!("{queue} counts a rejected event as processed"))
            }
            Events::LostInFailover { edge, request, leader } => {
                let (queue, settings) = (self.block(edge.from), self.system.broker(edge.from));
                say!("{} takes over as the leader of {queue}, and never delivers the event of request {request}", self.node(leader))
                    .note(settings.map(|broker| clause!("{queue} has acks={}", broker.acks.word())))
                    .cause(clause!("the failover of {queue} drops an event that was not replicated"))
            }
        }
    }

    /// The visibility or poll timeout of an edge.
    pub(super) fn patience(&self, edge: Edge) -> String {
        self.system.policy(edge).map(|policy| duration(policy.timeout)).unwrap_or_default()
    }

    fn commits_early(&self, edge: Edge) -> bool {
        let mut groups =
            self.system.broker(edge.from).into_iter().flat_map(|broker| &broker.subscriptions);
        groups.any(|group| {
            let mut consumers =
                group.edges.iter().map(|edge| usize::from(self.system.model.edge(*edge).to));
            group.commit == language::model::Commit::Before && consumers.any(|to| to == edge.to)
        })
    }

    fn consumers(&self, consumers: &Consumers) -> Phrase {
        let ((queue, name), took) = (self.ends(consumers.edge), duration(consumers.took));
        let at_a_time = count(consumers.concurrent, "event");
        let log = self
            .system
            .broker(consumers.edge.from)
            .and_then(|log| Some((log.partitions?, log.polling)));
        let limit = match log {
            Some((_, Polling::Serial)) => clause!("each consumer takes one event at a time"),
            Some((partitions, _)) => clause!(
                "it takes one event at a time from each partition, of which {queue} has {partitions}"
            ),
            None => clause!("it works on {at_a_time} at a time"),
        };

        let phrase = match consumers.callee.map(|callee| self.block(callee)) {
            Some(callee) => say!("{name} waits {took} for {callee} while it processes an event"),
            None => say!("{name} needs {took} for an event"),
        };
        phrase.note(limit).cause(match consumers.callee.map(|callee| self.block(callee)) {
            Some(callee) if consumers.is_slower => clause!("calls to {callee} slow down the consumers of {name}"),
            None if consumers.is_slower => clause!("the consumers of {name} have become too slow for the events in {queue}"),
            _ if log.is_some_and(|(partitions, _)| consumers.concurrent >= partitions.into()) => {
                clause!("{name} works on only {at_a_time} at a time, one for each partition of {queue}, and cannot keep up")
            }
            _ => clause!("{name} works on only {at_a_time} at a time, too few to keep up with {queue}"),
        })
    }

    fn delivery(&self, edge: Edge, Delivery { node, fate }: Delivery) -> Clause {
        let name = self.node(node);
        match fate {
            Fate::Crashed => clause!("{name} crashed before committing the event"),
            Fate::Stopped => clause!("{name} stopped before committing the event"),
            Fate::Failed(error) if self.system.partitions(edge.from).is_some() => {
                clause!("it ends with “{error}” at {name}, and holds up the rest of its partition")
            }
            Fate::Failed(error) => clause!("processing it at {name} has ended with “{error}”"),
            Fate::Overdue => clause!(
                "{name} is still processing it when the visibility timeout of {} expires",
                self.patience(edge)
            ),
            Fate::FailedOver => {
                clause!("the new leader of {} has no commit for it", self.block(edge.from))
            }
            Fate::Duplicated => {
                clause!("{} only guarantees at-least-once delivery", self.block(edge.from))
            }
            Fate::Uncommitted => {
                clause!("{} has no commit for it from {name}", self.block(edge.from))
            }
        }
    }

    fn stranded(&self, edge: Edge, request: u32, member: NodeId) -> Phrase {
        let (queue, name) = (self.block(edge.from), self.node(member));
        let wait = self.system.broker(edge.from).map(|broker| match broker.has_sessions() {
            true => {
                clause!("the session timeout of {queue} is {}", duration(broker.session_timeout))
            }
            false => clause!("the visibility timeout is {}", self.patience(edge)),
        });
        say!("the event of request {request} went to {name}, which is gone").note(wait).cause(
            clause!("{queue} has not yet redelivered an event that {name} never acknowledged"),
        )
    }
}
