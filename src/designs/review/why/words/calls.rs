//! Says why a call is slow or fails.

use kernel::ids::NodeId;
use kernel::prose::{agree, count, duration, number, time};
use language::model::{Balance, Promote};
use pattern::telemetry::{Operation, Reason};

use super::clause::{Clause, clause};
use super::{Phrase, Writer, say};
use crate::why::evidence::{BlockId, Calls, Edge, Impairment, Leg, Outage, Pace, Share, Slowness};

impl Writer<'_> {
    pub(super) fn calls(&self, calls: &Calls) -> Phrase {
        match *calls {
            Calls::Many { edge, calls, pace, .. } => {
                let (caller, callee) = self.ends(edge);
                let phrase = say!("{caller} calls {callee} {calls} times for one request");
                match pace {
                    Pace::Serial => phrase.note(clause!("it waits for one call after the other")),
                    Pace::Parallel => {
                        phrase.note(clause!("it waits for the slowest of them")).cause(clause!(
                            "{caller} waits for the slowest of {calls} calls to {callee}"
                        ))
                    }
                    Pace::Load => phrase,
                }
            }
            Calls::TimedOut { edge, after, is_deadline, .. } => {
                let ((caller, callee), after) = (self.ends(edge), duration(after));
                match is_deadline {
                    true => say!(
                        "a call from {caller} to {callee} reaches its deadline {after} after it was sent"
                    ),
                    false => say!("calls from {caller} to {callee} time out after {after}").cause(
                        clause!(
                            "the timeout of {after} on {} is shorter than some calls normally take",
                            self.edge(edge)
                        ),
                    ),
                }
            }
            Calls::Failed { edge, failed } => {
                let (caller, callee) = self.ends(edge);
                let verb = agree(failed.part, "fails", "fail");
                say!(
                    "{} of {} from {caller} to {callee} {verb} until {}",
                    number(failed.part),
                    count(failed.whole, "call"),
                    time(failed.window.to)
                )
                .note(self.retry_limit(edge))
            }
            Calls::Errors { block, failed } => {
                let name = self.block(block);
                let declared = self.system.reliability(block);
                let share = declared.map(|declared| declared.errors).filter(|share| share.0 > 0);
                say!(
                    "{name} fails {} of {} until {}",
                    number(failed.part),
                    count(failed.whole, "request"),
                    time(failed.window.to)
                )
                .note(share.map(|share| clause!("it declares errors={share}")))
                .cause(clause!("{name} returns errors"))
            }
            Calls::Rejected { node, ref operation, reason, is_injected } => {
                self.rejected(node, operation, reason, is_injected)
            }
            Calls::HeldBack { edge, reason } => self.held_back(edge, reason),
            Calls::NoPrimary { edge } => {
                let (caller, callee) = self.ends(edge);
                say!("{caller} finds no primary of {callee}").note(self.takeover(edge.to))
            }
            Calls::Silent { edge, node, state, outage } => self.silent(edge, node, state, outage),
            Calls::Routed { edge, node, state, share } => self.routed(edge, node, state, share),
            Calls::DownMidCall { edge, node } => say!(
                "{} goes down with a call from {} in progress",
                self.node(node),
                self.block(edge.from)
            )
            .note(self.timeout(edge))
            .note(self.no_retries(edge)),
            Calls::Network { edge, leg, crosses_regions, .. } => {
                let (caller, callee) = self.ends(edge);
                let phrase = match leg {
                    Leg::Request(took) => {
                        say!("a call from {caller} needs {} to reach {callee}", duration(took))
                    }
                    Leg::Response(took) => {
                        say!("a response of {callee} needs {} to reach {caller}", duration(took))
                    }
                    Leg::NoResponse => {
                        say!("the response of {callee} does not reach {caller} in time")
                    }
                };
                match crosses_regions {
                    true => {
                        phrase.note(clause!("it goes from one region to another")).cause(clause!(
                            "calls from {caller} to {callee} pay for a round trip between regions"
                        ))
                    }
                    false => phrase.note(self.timeout(edge)),
                }
            }
            Calls::Replication { node, waited, is_open, .. } => {
                let (name, block) = (self.node(node), self.system.block_of(node));
                let (over, waited) = (if is_open { "over " } else { "" }, duration(waited));
                let what = self.system.broker(block).map_or("a statement", |_| "an event");
                let mode = self.system.store(block).map(|store| store.mode.word());
                say!("{name} waits {over}{waited} for its replicas to confirm {what}")
                    .note(mode.map(|mode| clause!("{} has mode={mode}", self.block(block))))
                    .cause(clause!("{name} waits for its replicas"))
            }
            Calls::Work { node, ref operation, took, why, .. } => {
                self.work(node, operation, &duration(took), why)
            }
            Calls::WaitsFor { ref path, .. } => {
                let names: Vec<&str> = path.iter().map(|block| self.block(*block)).collect();
                let [.., from, to] = path[..] else { return Clause::default().into() };
                say!("requests wait for {} along {}", self.block(to), names.join(" → "))
                    .note(self.timeout(Edge { from, to }))
            }
            Calls::AwaitsOriginal { block, is_orphaned: true, .. } => say!(
                "a retry waits at {} for the idempotency key that a crashed attempt has claimed",
                self.block(block)
            ),
            Calls::AwaitsOriginal { block, .. } => {
                say!("a repeated request waits at {} for its first attempt", self.block(block))
                    .note(clause!("both have the same idempotency key"))
            }
            Calls::AwaitsFill { cache, key } => {
                say!(
                    "lookups of key {key} wait in {} for the one request that fills the entry",
                    self.block(cache)
                )
            }
        }
    }

    fn rejected(
        &self,
        node: NodeId,
        operation: &Operation,
        reason: Reason,
        is_injected: bool,
    ) -> Phrase {
        let (name, block) = (self.owner(node), self.system.block_of(node));
        match reason {
            Reason::Failed => say!("a step of {operation} fails at {name}"),
            Reason::Rejected => say!("a step of {operation} rejects the request at {name}"),
            Reason::RateLimited => {
                let declared = self.system.declared(block, operation).filter(|_| !is_injected);
                let limit = declared.and_then(|declared| {
                    let rate = declared.reliability.limit.or(self.system.reliability(block)?.limit);
                    let concurrency =
                        declared.concurrency.map(|most| format!("concurrency={most}"));
                    let limits =
                        rate.map(|rate| format!("limit={rate}")).into_iter().chain(concurrency);
                    Some(clause!("each node has {}", limits.reduce(|a, b| format!("{a} and {b}"))?))
                });
                say!("{name} rejects calls of {operation} at its limit").note(limit)
            }
            Reason::TooManyConnections => {
                let store = self.system.store(block);
                let most = store.and_then(|store| store.max_connections).unwrap_or(0);
                let reserved = store.map_or(0, |store| store.reserved_connections);
                say!("{} refuses connections beyond its maximum of {most}", self.node(node))
                    .note(
                        (reserved > 0)
                            .then(|| clause!("it reserves {reserved} more for administrators")),
                    )
                    .note(self.client_pools(block))
            }
            Reason::ReadOnly if !is_injected => {
                say!("{} rejects writes, because it is no longer the primary", self.node(node))
                    .note(Some(clause!("with no-discovery, its callers do not follow a failover")))
                    .cause(clause!("callers stay on {} after a failover", self.node(node)))
            }
            Reason::ReadOnly => say!("{} rejects writes, because it is read-only", self.node(node)),
            Reason::LeaseHeld => say!("{name} refuses a lease that another request holds"),
            _ => say!("{name} fails the {operation} with “{reason}”"),
        }
    }

    /// How many connections the largest pools that lead to a store can open.
    fn client_pools(&self, store: BlockId) -> Option<Clause> {
        let edges = self.system.edges().filter(|edge| edge.to == store);
        let pools = edges.filter_map(|edge| Some((edge.from, self.system.policy(edge)?.pool?.0)));
        let (from, size) = pools
            .max_by_key(|(from, size)| self.system.nodes(*from).count() * usize::from(*size))?;
        let each = clause!(
            "each replica of {} keeps up to {} open",
            self.block(from),
            count(size, "connection")
        );
        Some(match self.system.nodes(from).count() {
            1 => each,
            replicas => {
                clause!(each => ", so {replicas} replicas can hold {}", replicas * usize::from(size))
            }
        })
    }

    fn held_back(&self, edge: Edge, reason: Reason) -> Phrase {
        let ((caller, callee), policy) = (self.ends(edge), self.system.policy(edge));
        match reason {
            Reason::BulkheadFull => {
                let size = policy.and_then(|policy| policy.bulkhead).unwrap_or(0);
                say!(
                    "the bulkhead of {caller} is full with {} to {callee}",
                    count(size, "open call")
                )
                .note(clause!("further calls fail immediately"))
            }
            Reason::CircuitOpen => {
                let length = policy
                    .and_then(|policy| policy.breaker)
                    .map(|breaker| duration(breaker.trip.reset));
                say!("the circuit breaker of {caller} for {callee} is open").note(
                    length.map(|length| clause!("each time it opens, all calls fail for {length}")),
                )
            }
            Reason::Throttled => say!("{caller} throttles its calls to {callee}"),
            _ => say!("{caller} holds back calls to {callee} at its rate limit"),
        }
    }

    fn silent(&self, edge: Edge, node: NodeId, state: Impairment, outage: Outage) -> Phrase {
        let caller = self.block(edge.from);
        let name =
            if matches!(outage, Outage::Whole(_)) { self.block(edge.to) } else { self.node(node) };
        let phrase = match state {
            Impairment::Unreached => say!("calls from {caller} do not reach {name} in time"),
            _ => say!("calls from {caller} to {name} get no response"),
        };

        let store = self.system.store(edge.to);
        let succession = match outage {
            Outage::NoMajority { up, .. } if !store.is_some_and(|store| store.lacks_majority()) => {
                let (replicas, verb) = (self.system.peers(node).count(), agree(up, "is", "are"));
                let role = if store.is_some() { "primary" } else { "leader" };
                Some(clause!(
                    "only {up} of the {replicas} replicas {verb} left to elect a new {role}"
                ))
            }
            Outage::NoMajority { .. } | Outage::AwaitsFailover(_) => self.takeover(edge.to),
            Outage::Whole(_) | Outage::Partial => None,
        };
        phrase.note(succession).note(self.timeout(edge))
    }

    fn routed(&self, edge: Edge, node: NodeId, state: Impairment, share: Share) -> Phrase {
        let (caller, name, is) = (self.block(edge.from), self.node(node), adjective(state));
        let policy = self.system.policy(edge);
        let health = policy.map(|policy| match (policy.check, &policy.eject) {
            (None, None) => {
                clause!("{} has no health check, and ejects no replica", self.edge(edge))
            }
            (Some(checks), _) if checks.fall > 1 => clause!(
                "its health check runs every {}, and has to fail {} times in a row",
                duration(checks.interval),
                checks.fall
            ),
            (Some(checks), _) => {
                clause!("its health check runs every {}", duration(checks.interval))
            }
            (None, Some(ejection)) => {
                clause!("it ejects a replica after {} in a row", count(ejection.errors, "error"))
            }
        });
        let fails_fast = matches!(state, Impairment::Failing | Impairment::Dead);
        let balance = policy.map(|policy| policy.balance).filter(|balance| {
            fails_fast && matches!(balance, Balance::Least | Balance::TwoChoices)
        });

        say!(
            "{caller} still sends {} of its next {} attempts to {name}, which is {is}",
            share.part,
            share.whole
        )
        .note(balance.map(|balance| {
            clause!("with balance={}, it prefers replicas with few open calls", balance.word())
        }))
        .note(health)
        .note(
            self.no_retries(edge)
                .filter(|_| !matches!(state, Impairment::Slow | Impairment::Failing)),
        )
        .cause(clause!("{caller} keeps calling {name}, which is {is}"))
    }

    fn work(&self, node: NodeId, operation: &Operation, took: &str, why: Slowness) -> Phrase {
        let (name, block) = (self.node(node), self.system.block_of(node));
        let service = self.system.service(block);
        match why {
            Slowness::Declared if self.system.load(block).is_some() => {
                say!("{name} itself needs {took}")
            }
            Slowness::Declared if service.is_none() => {
                say!("one {operation} takes {took} at {}", self.block(block))
            }
            Slowness::Declared => {
                say!("the operation {operation} takes {took} of work at {}", self.block(block))
            }
            Slowness::WarmUp(usual) => {
                let length = service.and_then(|service| service.warmup).map(duration);
                say!("{name} needs {took} for {operation} instead of {}", duration(usual))
                    .note(
                        length.map(|length| {
                            clause!("it has just started, and warms up for {length}")
                        }),
                    )
                    .cause(clause!("{name} is slow while it warms up"))
            }
            Slowness::Crowded(usual) => {
                say!("{name} needs {took} for {operation} instead of {}", duration(usual))
                    .note(service.map(|service| {
                        clause!("each request in the node slows it down by {}", service.slowdown)
                    }))
                    .cause(clause!("the requests in {name} slow each other down"))
            }
        }
    }

    /// How long a caller waits for a block.
    pub(super) fn timeout(&self, edge: Edge) -> Option<Clause> {
        let policy = self.system.policy(edge)?;
        let (_, limit) = self.system.time_limit(edge)?;
        let (name, time) = (self.edge(edge), duration(limit));
        Some(match policy.has_default_timeout {
            _ if limit < policy.timeout => clause!("{name} has a deadline of {time}"),
            true => clause!("{name} waits for the default timeout of {time}"),
            false => clause!("{name} waits up to {time} for each attempt"),
        })
    }

    pub(super) fn no_retries(&self, edge: Edge) -> Option<Clause> {
        self.system
            .policy(edge)
            .filter(|policy| policy.retries == 0)
            .map(|_| clause!("{} has no retries", self.edge(edge)))
    }

    /// How often an edge retries.
    pub(super) fn retry_limit(&self, edge: Edge) -> Option<Clause> {
        match self.system.policy(edge)?.retries {
            0 => self.no_retries(edge),
            retries => Some(clause!("{} allows {}", self.edge(edge), count(retries, "retry"))),
        }
    }

    /// When another replica of a block takes over.
    pub(super) fn takeover(&self, block: BlockId) -> Option<Clause> {
        let name = self.block(block);
        if self.system.model.blocks[block].replicas() == 1 {
            return Some(clause!("{name} has no replica that could take over"));
        }

        Some(match self.system.store(block) {
            Some(store) if store.is_leaderless() => return None,
            Some(store) if store.promote == Promote::Manual => {
                clause!("{name} has promote=manual, so no replica takes over automatically")
            }
            Some(store) if store.lacks_majority() => {
                clause!("{name} has no arbiter, and one of its two replicas is no majority")
            }
            _ => clause!(
                "the failover timeout of {name} is {}",
                duration(self.system.failover(block)?)
            ),
        })
    }
}

fn adjective(state: Impairment) -> &'static str {
    match state {
        Impairment::Down => "down",
        Impairment::Dead => "not running",
        Impairment::Paused => "paused",
        Impairment::Unreached => "hit by the network fault",
        Impairment::Slow => "slow",
        Impairment::Failing => "failing",
    }
}
