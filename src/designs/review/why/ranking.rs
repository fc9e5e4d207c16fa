//! How much each kind of evidence explains, and which findings make the chain. No other file weighs anything.

use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::language::Subject;
use pattern::telemetry::Reason;

use super::case::Case;
use super::evidence::*;
use super::rules::MANY;

/// What a finding is to the violation. The cause is sought from the highest rank down, and the lowest are left out first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// It goes without saying once anything else is known.
    Aside,
    /// It helps to follow the chain, and explains nothing.
    Context,
    /// It is what a caller sees. After a fault, that fault says more.
    Symptom,
    /// It lets the fault through to the users, and makes it no worse.
    Exposure,
    /// It passes trouble on from one block to the next.
    Consequence,
    /// It is where requests pile up, or are turned away.
    Bottleneck,
    /// It multiplies the load, takes capacity away, or spreads a failure.
    Amplifier,
    /// It loses, repeats or falsifies an effect.
    Anomaly,
    /// It keeps itself going, or leaves a caller in doubt.
    Trap,
    /// Without it, the others would have been harmless.
    Root,
}

/// The findings of one path, with what their ranks depend on.
pub struct Ranking<'a> {
    pub findings: &'a [Finding],
    /// Whether the violation needs a fault.
    pub has_fault: bool,
    outlasts_faults: bool,
    /// Whether an effect has come too late, or not at all.
    misses_deadline: bool,
}

impl<'a> Ranking<'a> {
    pub fn new(findings: &'a [Finding], case: &Case) -> Ranking<'a> {
        Ranking {
            findings,
            has_fault: !case.causes.is_empty(),
            outlasts_faults: case.outlasts_faults(),
            misses_deadline: matches!(case.symptom.subject, Subject::Facts { .. }),
        }
    }

    pub fn rank(&self, evidence: &Evidence) -> Rank {
        match evidence {
            Evidence::Calls(calls) => self.of_calls(calls),
            Evidence::Pools(pools) => self.of_pools(pools),
            Evidence::Locks(locks) => of_locks(locks),
            Evidence::Demand(demand) => self.of_demand(demand),
            Evidence::Processes(processes) => of_processes(processes),
            Evidence::Events(Events::Full { .. }) if self.has_fault => Rank::Amplifier,
            Evidence::Events(events) => of_events(events),
            Evidence::Effects(effects) => of_effects(effects),
            Evidence::Data(Data::Branch(branch)) if self.races_itself(branch) => Rank::Consequence,
            Evidence::Data(data) => of_data(data),
            Evidence::Flaw(flaw) => match flaw {
                Flaw::NoRetry(_) | Flaw::HardDependency(_) => Rank::Exposure,
                Flaw::VolatileStorage(_) | Flaw::Overlap(_) | Flaw::EarlyMarker(_) => Rank::Root,
                Flaw::DualWrite(_) => Rank::Anomaly,
                Flaw::LongTimeout(_) if !self.outlasts_faults => Rank::Bottleneck,
                Flaw::TightTimeout(_) => Rank::Consequence,
                // An effect that waits for a long timeout is late however quick the failover is.
                Flaw::SlowFailover(block) if self.misses_deadline && self.hangs_on(*block) => {
                    Rank::Consequence
                }
                Flaw::SlowFailover(_) => Rank::Bottleneck,
                _ => Rank::Amplifier,
            },
            Evidence::Unknown(_) => Rank::Context,
        }
    }

    fn of_calls(&self, calls: &Calls) -> Rank {
        match *calls {
            Calls::TimedOut { is_deadline: false, .. } if self.is_all_usual() => Rank::Consequence,
            Calls::WaitsFor { .. } if self.is_wait_untold() => Rank::Context,
            Calls::TimedOut { .. } | Calls::WaitsFor { .. } => Rank::Aside,
            Calls::AwaitsOriginal { .. } | Calls::AwaitsFill { .. } => Rank::Context,
            Calls::Many { calls, .. } if calls < MANY => Rank::Context,
            Calls::Network { crosses_regions: true, .. } => Rank::Consequence,
            // The design has made these calls before the fault as well.
            Calls::Many { .. } if self.has_fault => Rank::Symptom,
            Calls::Many { .. } => Rank::Amplifier,
            Calls::Rejected {
                reason: Reason::RateLimited | Reason::TooManyConnections,
                is_injected: false,
                ..
            } => Rank::Bottleneck,
            Calls::Rejected { reason: Reason::ReadOnly, is_injected: false, .. } => Rank::Root,
            Calls::Work { node, why: Slowness::Declared, .. } if self.is_beside_the_point(node) => {
                Rank::Aside
            }
            Calls::Failed { .. }
            | Calls::Errors { .. }
            | Calls::Rejected { .. }
            | Calls::Network { .. }
            | Calls::Work { why: Slowness::Declared, .. } => Rank::Symptom,
            Calls::Silent { .. } | Calls::DownMidCall { .. } | Calls::NoPrimary { .. } => {
                Rank::Consequence
            }
            Calls::HeldBack { .. } | Calls::Replication { .. } => Rank::Bottleneck,
            Calls::Routed { .. } | Calls::Work { .. } => Rank::Amplifier,
        }
    }

    fn has(&self, is: impl Fn(&Evidence) -> bool) -> bool {
        self.findings.iter().any(|finding| is(&finding.evidence))
    }

    /// Whether calls to a block wait for a long timeout.
    fn hangs_on(&self, block: BlockId) -> bool {
        self.has(
            |other| matches!(other, Evidence::Flaw(Flaw::LongTimeout(edge)) if edge.to == block),
        )
    }

    /// Whether a check only misses a write because the same event is delivered again while it is processed.
    fn races_itself(&self, branch: &Branch) -> bool {
        branch.writer == branch.request && self.has(|other| fate(other) == Some(Fate::Overdue))
    }

    /// Whether the trace shows a lost, repeated or wrong effect. An event that a fault makes fail is only late.
    pub fn is_proof(&self, evidence: &Evidence) -> bool {
        let is_late = self.has_fault
            && matches!(fate(evidence), Some(Fate::Failed(_)))
            && !self.has(|other| matches!(other, Evidence::Effects(Effects::Done { .. })));
        // A check also misses the write of an earlier attempt that has failed, which is no race.
        let is_own_write = matches!(evidence, Evidence::Data(Data::Branch(branch)) if branch.writer == branch.request);
        self.rank(evidence) >= Rank::Anomaly && !is_late && !is_own_write
    }

    /// Whether a process is in trouble, and no full pool shows which calls hang in it.
    fn is_wait_untold(&self) -> bool {
        !self.has(is_held_pool) && self.has(|evidence| matches!(evidence, Evidence::Processes(_)))
    }

    /// Whether the usual work of a node adds nothing: the time of its lock says the same, or it refuses connections
    /// however fast it is.
    fn is_beside_the_point(&self, node: NodeId) -> bool {
        self.findings.iter().any(|finding| match finding.evidence {
            Evidence::Locks(Locks::Held { holding: Holding::Write(_), .. }) => true,
            Evidence::Calls(Calls::Rejected { node: refusing, reason, .. }) => {
                refusing == node && reason == Reason::TooManyConnections
            }
            _ => false,
        })
    }

    /// Whether calls time out although nothing but the declared work takes their time.
    fn is_all_usual(&self) -> bool {
        let is_usual = |calls: &Calls| {
            matches!(calls, Calls::TimedOut { .. } | Calls::Work { why: Slowness::Declared, .. })
        };
        !self.has_fault
            && !self.has(|other| !matches!(other, Evidence::Calls(calls) if is_usual(calls)))
    }

    fn of_pools(&self, pools: &Pools) -> Rank {
        let full = match pools {
            Pools::Full(full) => full,
            Pools::Neighbour { .. } => return Rank::Amplifier,
            Pools::Bystander { .. } => return Rank::Context,
        };
        let spreads = |finding: &Finding| matches!(finding.evidence, Evidence::Pools(Pools::Bystander { members, .. }) if members == full.members);
        match full.state {
            Saturation::Deadlocked => Rank::Trap,
            Saturation::Held { .. } if self.findings.iter().any(spreads) => Rank::Amplifier,
            Saturation::Held { is_plain: false, .. } => Rank::Consequence,
            _ => Rank::Bottleneck,
        }
    }

    fn of_demand(&self, demand: &Demand) -> Rank {
        match demand {
            Demand::Misses(misses) if misses.loaded.is_none() => Rank::Consequence,
            Demand::Conflicts { repeats: None, .. } | Demand::Uneven { .. } => Rank::Bottleneck,
            // A key was as hot before the fault.
            Demand::HotKey { .. } if self.has_fault => Rank::Bottleneck,
            _ => Rank::Amplifier,
        }
    }

    /// The indexes of the findings, the most likely cause first. Of equal ones, that is the furthest from the violation;
    /// but of pools that hold each other up, the nearest has made the failure spread.
    pub fn order(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.findings.len()).collect();
        by_key(&mut order, |&index| {
            let evidence = &self.findings[index].evidence;
            let rank = self.rank(evidence);
            let is_nearest_first = is_held_pool(evidence) || rank >= Rank::Anomaly;
            let distance = if is_nearest_first { u16::MAX - index as u16 } else { index as u16 };
            // These explain why one load takes so much, so they come before the quota that it lacks.
            let explains_share = matches!(
                evidence,
                Evidence::Demand(Demand::Redeliveries { .. })
                    | Evidence::Events(Events::Crowded(_))
            );
            // What the design lacks explains what the trace shows.
            u64::MAX
                - ((rank as u64) << 18
                    | u64::from(explains_share) << 17
                    | u64::from(is_conjecture(evidence)) << 16
                    | u64::from(distance))
        });
        order
    }

    /// Those of them that could be the cause.
    pub fn suspects(&self) -> Vec<usize> {
        let least = if self.has_fault { Rank::Exposure } else { Rank::Symptom };
        let mut suspects = self.order();
        suspects.retain(|index| self.rank(&self.findings[*index].evidence) >= least);
        suspects
    }

    /// The indexes of at most so many findings for a chain, from the cause to the effect. One of them has to be there.
    pub fn select(&self, room: usize, kept: Option<usize>) -> Vec<usize> {
        let rank = |index: usize| self.rank(&self.findings[index].evidence);
        let mut chosen: Vec<usize> = (0..self.findings.len()).rev().collect();
        chosen.retain(|index| !is_remark(&self.findings[*index].evidence));
        chosen.retain(|index| {
            Some(*index) == kept || !is_conjecture(&self.findings[*index].evidence)
        });
        if chosen.iter().any(|index| rank(*index) >= Rank::Consequence) {
            chosen.retain(|index| rank(*index) > Rank::Aside);
        }

        while chosen.len() > room {
            // Of equal ones, those in the middle go first: the ends of a long path say most.
            let middle = chosen.len() / 2;
            let worth = |place: &usize| {
                (Some(chosen[*place]) == kept, rank(chosen[*place]), place.abs_diff(middle))
            };
            let least = (0..chosen.len()).min_by_key(worth);
            chosen.remove(least.unwrap_or(0));
        }
        chosen
    }
}

/// Whether it adds to the last step of a chain, and is no step itself.
pub fn is_remark(evidence: &Evidence) -> bool {
    matches!(
        evidence,
        Evidence::Pools(Pools::Bystander { .. }) | Evidence::Effects(Effects::Recurs { .. })
    )
}

/// Whether only an experiment can tell that it has anything to do with the violation.
pub fn is_conjecture(evidence: &Evidence) -> bool {
    matches!(evidence, Evidence::Flaw(flaw) if !matches!(flaw, Flaw::EarlyMarker(_)))
}

fn fate(evidence: &Evidence) -> Option<Fate> {
    let Evidence::Events(Events::Redelivered { after, .. }) = evidence else { return None };
    Some(after.fate)
}

fn is_held_pool(evidence: &Evidence) -> bool {
    matches!(evidence, Evidence::Pools(Pools::Full(full)) if matches!(full.state, Saturation::Held { .. }))
}

fn of_locks(locks: &Locks) -> Rank {
    match locks {
        Locks::Waits { .. } | Locks::Leased { .. } => Rank::Bottleneck,
        Locks::Held { holding: Holding::Write(_) | Holding::Transaction(_), .. } => {
            Rank::Bottleneck
        }
        Locks::Held { holding: Holding::Calling(_), .. } => Rank::Amplifier,
        Locks::Held { holding: Holding::Orphaned { .. }, .. } => Rank::Trap,
        Locks::Behind { .. } | Locks::Deadlock { .. } => Rank::Trap,
    }
}

fn of_processes(processes: &Processes) -> Rank {
    match processes {
        Processes::Sent { .. }
        | Processes::Refuses { .. }
        | Processes::SteppedDown { .. }
        | Processes::NoneReady { .. } => Rank::Consequence,
        Processes::Ejected { unhealthy, ready, .. } if unhealthy < ready => Rank::Bottleneck,
        Processes::NotScaledOut { .. }
        | Processes::StaleEndpoint { .. }
        | Processes::CutShort { .. }
        | Processes::Ejected { .. }
        | Processes::ScaledIn { .. }
        | Processes::Missing { .. } => Rank::Amplifier,
        Processes::Crashes { .. } | Processes::Startup { .. } => Rank::Trap,
        // From the overload that has led to a death, the block would have recovered.
        Processes::OutOfMemory { .. } | Processes::Liveness { .. } => Rank::Root,
    }
}

fn of_events(events: &Events) -> Rank {
    match events {
        Events::Backlog { .. } | Events::Full { .. } | Events::Rebalanced { .. } => {
            Rank::Consequence
        }
        Events::Consumers(_) | Events::Stranded { .. } => Rank::Bottleneck,
        Events::Crowded(_) => Rank::Amplifier,
        Events::Redelivered { .. }
        | Events::DeadLetter { .. }
        | Events::CommittedEarly { .. }
        | Events::Discarded { .. }
        | Events::LostInFailover { .. } => Rank::Anomaly,
        Events::PollTimeout { .. } => Rank::Trap,
    }
}

fn of_effects(effects: &Effects) -> Rank {
    match effects {
        Effects::Done { .. } | Effects::Recurs { .. } | Effects::Unfinished { .. } => Rank::Context,
        Effects::StuckOutbox { .. } => Rank::Consequence,
        Effects::Repeated { .. }
        | Effects::Unmatched { .. }
        | Effects::Interrupted { .. }
        | Effects::Dropped { .. }
        | Effects::Skipped { .. } => Rank::Anomaly,
        Effects::InDoubt(_) => Rank::Trap,
    }
}

fn of_data(data: &Data) -> Rank {
    match data {
        Data::Read { .. } => Rank::Context,
        Data::TakesOver { .. } | Data::LeaseExpired { .. } => Rank::Consequence,
        Data::EarlyInvalidation { .. } => Rank::Trap,
        Data::Branch(_) => Rank::Root,
        _ => Rank::Anomaly,
    }
}
