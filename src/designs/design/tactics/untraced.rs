//! The rows of the table for the released `Tactics::propose`, which has only a promise and metrics, and no tested cause.

use language::edit::Problem::{self, *};
use language::edit::Trouble;

use super::survey::{Part, Survey};
use crate::runtime::failure::Reason;
use crate::text::tree::Claim;

pub fn troubles(survey: &Survey) -> Vec<Trouble> {
    let problems: &[Problem] = match survey.claim {
        Some(Claim::AtMostOnce(_)) => &[Repeated, Race],
        Some(Claim::LeadsTo(..) | Claim::Equal(..)) => &[HalfDone, LostEvent],
        Some(Claim::ExactlyOnce { .. } | Claim::Follows { .. }) => &[HalfDone, Repeated, LostEvent],
        Some(Claim::ConstantSum(..) | Claim::Never(..)) => &[Race, HalfDone, Repeated],
        Some(Claim::NoLostUpdate(_) | Claim::Bound(..)) => &[Race, Overlap, Repeated],
        Some(Claim::InOrder(_)) => &[Reordered],
        Some(Claim::WritesStay(_)) => &[LostWrites],
        Some(Claim::OwnWrites(_) | Claim::Staleness(..)) => &[Stale],
        Some(Claim::NoOldLeader(_)) => &[OldLeader],
        Some(Claim::LagBelow(..) | Claim::AgeBelow(..)) => &[Poison, Overdue, Backlog],
        _ => &[
            Liveness,
            Conflicts,
            Connections,
            RetryStorm,
            HeldWorkers,
            SingleNode,
            Failover,
            DeadReplica,
            Deploy,
            ColdCache,
            Overload,
            Transient,
        ],
    };
    let shows = |problem: Problem, part: Part| match problem {
        Conflicts => part.metrics.errors(&[Reason::Deadlock]) > 0,
        Connections => part.metrics.errors(&[Reason::TooManyConnections]) > 0,
        RetryStorm | ColdCache | Overload => part.metrics.is_saturated(),
        HeldWorkers => survey.callers(part.name()).iter().any(|link| link.metrics.is_slow()),
        SingleNode | Failover | DeadReplica | Deploy => part.is_faulty,
        Transient => part.metrics.failures() > 0,
        _ => true,
    };
    let places = |&problem: &Problem| {
        survey.parts.iter().filter(move |part| shows(problem, **part)).map(move |part| {
            let block = part.name().into();
            Trouble { problem, block, caller: None, neighbour: None, operation: None }
        })
    };
    problems.iter().flat_map(places).collect()
}
