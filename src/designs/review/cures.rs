//! From the causes that `why` has found to the rows of the table of cures, each with its place.

use kernel::ids::NodeId;
use kernel::order::by_key;
use language::edit::{Problem, Trouble};
use pattern::architecture::Kind;
use pattern::telemetry::{Operation, Pool, Reason};

use crate::why::evidence::*;
use crate::why::{Causes, Support, System};

/// From this many calls for one request on, a batch is worth it.
const BATCH_MIN: usize = 5;

/// The troubles of a run, the cause first. The others matter only if no cure fits that one.
pub fn troubles(causes: &Causes) -> Vec<Trouble> {
    use Problem::*;

    let reader = Reader { causes, system: &causes.system };
    let mut found: Vec<(Trouble, bool)> = Vec::new();
    for (index, suspect) in causes.suspects.iter().enumerate() {
        // A cause that is not the only one can still be a part of the cure.
        let is_refuted = index > 0 && matches!(suspect.support, Support::Refuted);
        for trouble in reader.read(&suspect.evidence) {
            if found.iter().all(|(known, _)| *known != trouble) {
                // Health checks are refuted without the retry that their cure brings.
                let is_doubtful =
                    is_refuted && !matches!(trouble.problem, DeadReplica | FailingReplica);
                found.push((trouble, is_doubtful));
            }
        }
    }

    let likely: Vec<Problem> = found
        .iter()
        .filter(|(_, is_doubtful)| !is_doubtful)
        .map(|(trouble, _)| trouble.problem)
        .collect();
    let has = |problems: &[Problem]| likely.iter().any(|problem| problems.contains(problem));
    let is_first = |problem| likely.first() == Some(&problem);
    found.retain(|(trouble, is_doubtful)| match trouble.problem {
        // To make one fault rarer leaves the data as exposed to the next.
        problem if likely.first().is_some_and(|first| corrupts(*first)) => {
            corrupts(problem) || matches!(problem, Overdue | Overlap | Poison | Stranded)
        }
        // No routing helps while no process can start.
        Ejection | Deploy | DeadReplica | Hanging | Dependency if is_first(Startup) => false,
        // After a fault, waiting longer hides an overload unless the experiment blames the timeout.
        TightTimeout => is_first(TightTimeout) && causes.is_tested || !causes.has_fault,
        // Retries would only wait for the node to come back.
        Transient => !has(&[SingleNode, OnePlace, Failover]),
        Dependency if matches!(likely.first(), Some(DeadReplica | FailingReplica)) => false,
        Dependency => !matches!(reader.all().next(), Some(Evidence::Flaw(Flaw::SingleNode(_)))),
        // No capacity divides one key.
        Overload | SmallPool | Backlog => !matches!(likely.first(), Some(HotKey | FanOut)),
        SlowPath => likely.iter().all(|problem| matches!(problem, SlowPath | TightTimeout)),
        FanOut | HotKey => !is_doubtful,
        _ => true,
    });

    // What removes a mechanism comes before capacity, and that before living with the failure.
    let has_bystander =
        reader.all().any(|evidence| matches!(evidence, Evidence::Pools(Pools::Bystander { .. })));
    let lacks_replicas = matches!(
        reader.all().next(),
        Some(Evidence::Processes(Processes::Missing { .. } | Processes::ScaledIn { .. }))
    );
    let in_transaction = reader.call_in_transaction();
    by_key(&mut found, |(trouble, is_doubtful)| match trouble.problem {
        Dependency if is_first(Dependency) && causes.is_tested => 0,
        Dependency | SlowPath => 4,
        _ if *is_doubtful => 3,
        Transient | Hanging if has(&[DeadReplica, FailingReplica]) => 2,
        FullBroker if !is_first(FullBroker) => 2,
        Overload if lacks_replicas => 0,
        HeldWorkers if in_transaction.as_ref() == Some(trouble) => 0,
        HeldWorkers if !has_bystander && has(&[Overload]) => 2,
        FanOut if !is_first(FanOut) => 2,
        Transient | TightTimeout | Startup if !is_first(trouble.problem) => 2,
        Overload | SmallPool | Backlog | StaleQueue => 1,
        _ => 0,
    });
    found.into_iter().map(|(trouble, _)| trouble).collect()
}

/// Whether a problem loses, repeats or falsifies data.
fn corrupts(problem: Problem) -> bool {
    use Problem::*;

    matches!(problem, Repeated | HalfDone | LostEvent | Race)
        || matches!(problem, Reordered | Stale | LostWrites | OldLeader)
}

struct Reader<'a> {
    causes: &'a Causes,
    system: &'a System,
}

impl Reader<'_> {
    fn all(&self) -> impl Iterator<Item = &Evidence> {
        self.causes.suspects.iter().map(|suspect| &suspect.evidence)
    }

    fn name(&self, block: BlockId) -> String {
        self.system.model.blocks[block].name.clone()
    }

    fn at(&self, problem: Problem, block: BlockId) -> Trouble {
        Trouble { problem, block: self.name(block), caller: None, neighbour: None, operation: None }
    }

    fn at_node(&self, problem: Problem, node: NodeId) -> Trouble {
        self.at(problem, self.system.block_of(node))
    }

    fn on(&self, problem: Problem, edge: Edge) -> Trouble {
        Trouble {
            caller: (edge.from != edge.to).then(|| self.name(edge.from)),
            ..self.at(problem, edge.to)
        }
    }

    fn within(&self, problem: Problem, node: NodeId, operation: &Operation) -> Trouble {
        let declared = self.system.declared(self.system.block_of(node), operation);
        Trouble {
            operation: declared.map(|declared| declared.name.clone()),
            ..self.at_node(problem, node)
        }
    }

    fn read(&self, evidence: &Evidence) -> Vec<Trouble> {
        match evidence {
            Evidence::Flaw(flaw) => vec![self.of_flaw(flaw)],
            Evidence::Calls(calls) => self.of_calls(calls),
            Evidence::Pools(pools) => {
                self.call_in_transaction().into_iter().chain(self.of_pools(pools)).collect()
            }
            Evidence::Locks(locks) => Vec::from_iter(self.of_locks(locks)),
            Evidence::Demand(demand) => vec![self.of_demand(demand)],
            Evidence::Processes(processes) => Vec::from_iter(self.of_processes(processes)),
            Evidence::Events(events) => self.of_events(events),
            Evidence::Effects(effects) => Vec::from_iter(self.of_effects(effects)),
            Evidence::Data(data) => self.of_data(data),
            // The trace ends in a call that has no response.
            Evidence::Unknown(block) => vec![self.at(Problem::Hanging, *block)],
        }
    }

    fn of_flaw(&self, flaw: &Flaw) -> Trouble {
        match *flaw {
            Flaw::SingleNode(block) => self.at(Problem::SingleNode, block),
            Flaw::OneZone(block) | Flaw::OneRegion(block) | Flaw::Colocated { block, .. } => {
                self.at(Problem::OnePlace, block)
            }
            Flaw::SlowFailover(block) | Flaw::NoFailover(block) => {
                self.at(Problem::Failover, block)
            }
            Flaw::LongTimeout(edge) => self.on(Problem::Hanging, edge),
            Flaw::TightTimeout(edge) => self.on(Problem::TightTimeout, edge),
            Flaw::NoQuota(block, load) => {
                let is_rate = self.all().any(|other| {
                    matches!(
                        other,
                        Evidence::Calls(Calls::Rejected { reason: Reason::RateLimited, .. })
                    )
                });
                let problem = if is_rate { Problem::RateLimit } else { Problem::Neighbour };
                Trouble { neighbour: Some(self.name(load)), ..self.at(problem, block) }
            }
            Flaw::NoRetry(edge) => self.on(Problem::Transient, edge),
            Flaw::HardDependency(edge) => self.on(Problem::Dependency, edge),
            Flaw::VolatileStorage(block) => self.at(Problem::LostWrites, block),
            Flaw::SlowStart(block) => self.at(Problem::Startup, block),
            Flaw::Overlap(block) => self.at(Problem::Overlap, block),
            Flaw::EarlyMarker(edge) => self.on(Problem::HalfDone, edge),
            Flaw::DualWrite(edge) => self.at(Problem::HalfDone, edge.from),
        }
    }

    /// A node at the end of an edge does not respond.
    fn outage(&self, edge: Edge, node: NodeId) -> Trouble {
        match self.system.peers(node).count() {
            1 => self.at(Problem::SingleNode, edge.to),
            _ if self.system.has_leader(edge.to) => self.at(Problem::Failover, edge.to),
            _ => self.on(Problem::DeadReplica, edge),
        }
    }

    /// The callee of an edge is slow or silent as a whole.
    fn hangs(&self, edge: Edge) -> Vec<Trouble> {
        vec![self.on(Problem::Hanging, edge), self.on(Problem::Dependency, edge)]
    }

    fn of_calls(&self, calls: &Calls) -> Vec<Trouble> {
        use Problem::*;

        let has_peers = |node| self.system.peers(node).count() > 1;
        let trouble = match *calls {
            Calls::Many { edge, calls: BATCH_MIN.., .. } => self.on(FanOut, edge),
            Calls::TimedOut { edge, .. } => self.on(TightTimeout, edge),
            Calls::Failed { edge, .. } => {
                return vec![self.on(Transient, edge), self.on(Dependency, edge)];
            }
            Calls::Errors { block, .. } => {
                return vec![self.at(Transient, block), self.at(Dependency, block)];
            }
            Calls::Rejected { node, reason, .. } => match reason {
                Reason::RateLimited => self.at_node(RateLimit, node),
                Reason::TooManyConnections => self.at_node(Connections, node),
                Reason::QueueFull => self.at_node(Overload, node),
                Reason::Rejected => return Vec::new(),
                Reason::ReadOnly
                    if self.system.stuck_callers(self.system.block_of(node)).next().is_some() =>
                {
                    self.at_node(Failover, node)
                }
                _ => self.at_node(Dependency, node),
            },
            Calls::HeldBack { edge, reason: Reason::CircuitOpen } => self.on(OpenBreaker, edge),
            Calls::HeldBack { edge, .. } => self.on(RateLimit, edge),
            Calls::NoPrimary { edge }
            | Calls::Silent {
                edge,
                outage: Outage::AwaitsFailover(_) | Outage::NoMajority { .. },
                ..
            } => self.at(Failover, edge.to),
            Calls::Silent { edge, node, outage: Outage::Whole(_), .. } if has_peers(node) => {
                return self.hangs(edge);
            }
            // It may be the caller that is cut off, and then a second node is no nearer.
            Calls::Silent { edge, node, state: Impairment::Unreached, .. } if !has_peers(node) => {
                return self.hangs(edge);
            }
            Calls::Silent { edge, node, .. } | Calls::DownMidCall { edge, node } => {
                return [vec![self.outage(edge, node)], self.hangs(edge)].concat();
            }
            Calls::Routed { edge, state: Impairment::Slow, .. } => self.on(SlowReplica, edge),
            Calls::Routed { edge, state: Impairment::Failing, .. } => self.on(FailingReplica, edge),
            Calls::Routed { edge, .. } => self.on(DeadReplica, edge),
            Calls::Network { edge, crosses_regions: true, .. } => self.on(SlowPath, edge),
            Calls::Network { edge, .. } => return self.hangs(edge),
            Calls::Replication { node, .. } => self.at_node(BlockedWrites, node),
            Calls::Work { node, why: Slowness::Declared, .. } => self.at_node(SlowPath, node),
            Calls::Work { node, why: Slowness::WarmUp(_), .. } => self.at_node(SlowReplica, node),
            Calls::Work { node, why: Slowness::Crowded(_), .. } => self.at_node(StaleQueue, node),
            Calls::WaitsFor { ref path, .. } => {
                let [.., from, to] = path[..] else { return Vec::new() };
                return self.hangs(Edge { from, to });
            }
            Calls::Many { .. } | Calls::AwaitsOriginal { .. } | Calls::AwaitsFill { .. } => {
                return Vec::new();
            }
        };
        vec![trouble]
    }

    /// The connections of a store seem too few for the load, but their transactions wait for a call to another block.
    fn call_in_transaction(&self) -> Option<Trouble> {
        self.all().find_map(|evidence| {
            let Evidence::Pools(Pools::Full(full)) = evidence else { return None };
            let Wait::Call(callee) = full.holders.wait else { return None };
            let edge = Edge { from: full.holders.block, to: self.system.block_of_role(callee) };
            let pooled = match full.members.pool {
                Pool::Connections(role) => self.system.block_of_role(role),
                _ => self.system.block_of(full.members.node),
            };
            let is_remote = edge.to != pooled;
            let is_busy = matches!(full.state, Saturation::Overloaded | Saturation::Draining);
            (is_busy && is_remote && self.system.kind(pooled) == Kind::Store)
                .then(|| self.on(Problem::HeldWorkers, edge))
        })
    }

    fn of_pools(&self, pools: &Pools) -> Vec<Trouble> {
        use Problem::*;

        let full = match pools {
            Pools::Full(full) => full,
            Pools::Neighbour { members, occupant, .. } => {
                return vec![match occupant {
                    Occupant::Load(load) => Trouble {
                        neighbour: Some(self.name(*load)),
                        caller: None,
                        ..self.of_pool(Neighbour, *members)
                    },
                    Occupant::Operation(operation) => {
                        self.within(Neighbour, members.node, operation)
                    }
                }];
            }
            Pools::Bystander { .. } => return Vec::new(),
        };
        let here = |problem| self.of_pool(problem, full.members);
        let held = full.holders.edge(self.system).map(|edge| self.on(HeldWorkers, edge));
        let is_of_connections = matches!(full.members.pool, Pool::Connections(_));
        match full.state {
            Saturation::Deadlocked => vec![here(PoolDeadlock)],
            Saturation::Held { is_plain, .. } => {
                held.into_iter().chain(is_plain.then(|| here(SmallPool))).collect()
            }
            _ if is_of_connections => vec![here(SmallPool)],
            Saturation::Overloaded if held.is_some() => vec![here(SmallPool), here(Overload)],
            Saturation::Overloaded => vec![here(Overload), here(SmallPool)],
            Saturation::Draining | Saturation::SlowWork => vec![here(StaleQueue), here(Overload)],
        }
    }

    /// A pool of connections belongs to its edge, and any other to its block.
    fn of_pool(&self, problem: Problem, members: Members) -> Trouble {
        let from = self.system.block_of(members.node);
        match members.pool {
            Pool::Connections(role) => {
                self.on(problem, Edge { from, to: self.system.block_of_role(role) })
            }
            _ => self.at(problem, from),
        }
    }

    fn of_locks(&self, locks: &Locks) -> Option<Trouble> {
        Some(match *locks {
            Locks::Behind { edge, ahead, .. } => {
                self.on(Problem::LockQueue, Edge { from: ahead, ..edge })
            }
            Locks::Held { edge, holding: Holding::Write(_), .. } => {
                self.at(Problem::HotKey, edge.to)
            }
            Locks::Held { edge, holding: Holding::Calling(to), .. } => {
                self.on(Problem::HeldWorkers, Edge { to, ..edge })
            }
            Locks::Held { edge, .. } | Locks::Leased { edge, .. } => {
                self.on(Problem::LongLock, edge)
            }
            Locks::Deadlock { store, .. } => self.at(Problem::Conflicts, store),
            // The cure depends on what the holder does.
            Locks::Waits { .. } => return None,
        })
    }

    fn of_demand(&self, demand: &Demand) -> Trouble {
        match *demand {
            Demand::Retries { loaded, .. } => self.at(Problem::RetryStorm, loaded),
            Demand::Redeliveries { edge, .. } => self.on(Problem::Overdue, edge),
            Demand::Misses(ref misses) if misses.loaded.is_none() => {
                self.on(Problem::Dependency, misses.edge)
            }
            Demand::Misses(ref misses) => self.at(Problem::ColdCache, misses.edge.to),
            Demand::Stampede { edge, .. } => self.at(Problem::ColdCache, edge.to),
            Demand::Conflicts { edge, .. } => self.at(Problem::Conflicts, edge.to),
            Demand::Surge { loaded, .. } => self.at(Problem::Overload, loaded),
            Demand::HotKey { block, .. } => self.at(Problem::HotKey, block),
            Demand::Uneven { node, .. } => self.at_node(Problem::SlowReplica, node),
        }
    }

    fn of_processes(&self, processes: &Processes) -> Option<Trouble> {
        use Problem::*;

        let from = |from, node| Edge { from, to: self.system.block_of(node) };
        Some(match *processes {
            Processes::StaleEndpoint { node, .. } | Processes::CutShort { node } => {
                self.at_node(Deploy, node)
            }
            Processes::NoneReady { edge } => self.at(Deploy, edge.to),
            Processes::SteppedDown { node } => self.at_node(Failover, node),
            Processes::Refuses { edge, node } => self.outage(edge, node),
            Processes::Crashes { node, watchdog: Some((watchdog, _)), .. } => {
                self.on(Liveness, from(watchdog, node))
            }
            Processes::Crashes { node, broker: Some(broker), .. } => {
                self.on(Poison, from(broker, node))
            }
            Processes::Crashes { node, .. } | Processes::OutOfMemory { node } => {
                self.at_node(Crash, node)
            }
            Processes::Liveness { node, .. } => self.at_node(Liveness, node),
            Processes::Startup { node, .. } => self.at_node(Startup, node),
            Processes::Ejected { edge, .. } => self.on(Ejection, edge),
            Processes::ScaledIn { block, .. }
            | Processes::NotScaledOut { block, .. }
            | Processes::Missing { block, .. } => self.at(Overload, block),
            Processes::Sent { .. } => return None,
        })
    }

    fn of_events(&self, events: &Events) -> Vec<Trouble> {
        use Problem::*;

        let has_effect = self.all().any(|evidence| {
            matches!(evidence, Evidence::Effects(Effects::Done { .. }) | Evidence::Data(_))
        });
        vec![match *events {
            Events::Backlog { edge, .. } => self.on(Backlog, edge),
            Events::Consumers(ref consumers) => self.on(Backlog, consumers.edge),
            Events::Crowded(ref crowding) => {
                let declared = self.system.declared(crowding.edge.to, &crowding.operation);
                Trouble {
                    operation: declared.map(|declared| declared.name.clone()),
                    ..self.on(Neighbour, crowding.edge)
                }
            }
            Events::Full { broker, .. } => self.at(FullBroker, broker),
            Events::PollTimeout { edge, .. } | Events::Rebalanced { edge, .. } => {
                self.on(Overdue, edge)
            }
            Events::Redelivered { edge, after, .. } => match after.fate {
                Fate::Overdue => self.on(Overdue, edge),
                Fate::Duplicated => self.on(Repeated, edge),
                _ if has_effect => self.on(Repeated, edge),
                Fate::Failed(_) => self.on(Poison, edge),
                _ => return vec![self.on(Stranded, edge), self.on(Repeated, edge)],
            },
            Events::Stranded { edge, .. } => self.on(Stranded, edge),
            Events::DeadLetter { edge, .. }
            | Events::CommittedEarly { edge, .. }
            | Events::Discarded { edge, .. } => self.on(LostEvent, edge),
            Events::LostInFailover { edge, .. } => self.at(LostWrites, edge.from),
        }]
    }

    fn of_effects(&self, effects: &Effects) -> Option<Trouble> {
        use Problem::*;

        Some(match *effects {
            Effects::Repeated { edge, .. } => self.on(Repeated, edge),
            Effects::InDoubt(ref doubt) if doubt.is_retried => self.on(Repeated, doubt.edge),
            Effects::InDoubt(ref doubt) => self.at(HalfDone, doubt.edge.from),
            Effects::Interrupted { node, ref operation, .. }
            | Effects::Unfinished { node, ref operation, .. } => {
                self.within(HalfDone, node, operation)
            }
            Effects::Unmatched { node, .. } => self.at_node(HalfDone, node),
            Effects::Dropped { edge, .. } => self.at(HalfDone, edge.from),
            Effects::Skipped { block, .. } => self.at(HalfDone, block),
            Effects::StuckOutbox { edge, .. } => self.on(Stranded, edge),
            Effects::Done { .. } | Effects::Recurs { .. } => return None,
        })
    }

    fn of_data(&self, data: &Data) -> Vec<Trouble> {
        use Problem::*;

        vec![match *data {
            // Even a fresh read races with other writers.
            Data::Overwrite(ref write) => self.at(Race, write.edge.to),
            Data::Blind { edge, .. } => self.at(Race, edge.to),
            Data::Lagging { edge, .. } => self.on(Stale, edge),
            Data::EarlyInvalidation { store, .. } => self.at(Stale, store),
            Data::StaleEntry { node, .. } => self.at_node(Stale, node),
            Data::Expired { edge, .. } => self.at(Stale, edge.to),
            Data::Branch(ref branch) => match branch.why {
                Missed::Stale => {
                    return vec![self.at(Stale, branch.edge.to), self.at(Race, branch.edge.to)];
                }
                Missed::Uncommitted | Missed::Early => self.at(Race, branch.edge.to),
                Missed::Forgotten => self.at(LostWrites, branch.edge.to),
            },
            Data::Lost { old, .. } => self.at_node(LostWrites, old),
            Data::OldLeader { store, .. } => self.at(OldLeader, store),
            Data::Overtakes { block, .. } | Data::LateWrite { store: block, .. } => {
                self.at(Reordered, block)
            }
            Data::SeparateCommits { edge, .. } => self.at(HalfDone, edge.from),
            Data::Read { .. } | Data::TakesOver { .. } | Data::LeaseExpired { .. } => {
                return Vec::new();
            }
        }]
    }
}

#[cfg(test)]
mod tests {
    /// The engine's tests keep this page equal to the table, but cannot see the catalogue.
    #[test]
    fn each_cure_has_a_story_of_the_catalogue() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/cures.md");
        let page = std::fs::read_to_string(path).expect("the page is text");
        let stories: Vec<&str> =
            page.lines().filter_map(|row| row.strip_suffix("` |")?.rsplit('`').next()).collect();
        assert!(!stories.is_empty());
        for story in stories {
            let (pattern, id) = story.split_once('/').expect("a story names its pattern");
            let entry = catalogue::ALL.iter().find(|entry| entry.info.id == pattern).expect(story);
            let mut words = entry.info.doc.split_whitespace();
            assert!(words.any(|word| word.strip_prefix("id=") == Some(id)), "{story}");
        }
    }
}
