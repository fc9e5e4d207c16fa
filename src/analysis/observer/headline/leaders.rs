//! What a headline says about leaders, above all where nobody makes requests, and the service is a leader.

use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::prose;
use kernel::time::Duration;
use pattern::ledger::{HANDOVER, LeaderTimes, Ledger};
use run::Sim;
use run::assessment::{Assessment, PropertyResult, count};
use run::faults::{self, Target};

use super::{Cause, Clause, Kind, Tone};

/// The times of an election; `None` for a pattern with clients, and before the first leader.
fn times(sim: &dyn Sim, ledger: &Ledger) -> Option<LeaderTimes> {
    let is_election = sim.info().workload.is_empty() && ledger.outcomes().requests == 0;
    let times = ledger.leadership().up_to(sim.now());
    (is_election && times.total() > Duration::ZERO).then_some(times)
}

/// `no leader for 62 s of 70 s`, if that is longer than a handover takes.
pub(super) fn vacancy(sim: &dyn Sim, ledger: &Ledger) -> Option<Clause> {
    let times = times(sim, ledger).filter(|times| times.none >= HANDOVER)?;
    let lead = format!("no leader for {}", share(times.none, times));
    let clause = Clause::new(Kind::Outage, Tone::Warning, lead.clone());
    let Some(since) = ledger.leadership().vacant_since() else { return Some(clause) };

    // The share alone would not say that the outage lasts.
    let current = sim.now().since(since);
    let title = match times.none < current + HANDOVER {
        true => format!("there has been no leader for {}", prose::duration(current)),
        false => format!("{lead}, and there is none now"),
    };
    Some(Clause { cause: Cause::Wanted, ..clause.titled(title) })
}

/// `exactly one leader for 9.8 s of 10 s`.
pub(super) fn tenure(sim: &dyn Sim, ledger: &Ledger) -> Option<String> {
    let times = times(sim, ledger)?;
    Some(format!("exactly one leader for {}", share(times.one, times)))
}

/// `leaders overlapped for 2 s`.
pub(super) fn overlap(sim: &dyn Sim, ledger: &Ledger) -> Option<String> {
    let times = times(sim, ledger).filter(|times| times.several > Duration::ZERO)?;
    Some(format!("leaders overlapped for {}", prose::duration(times.several)))
}

/// `n2 needed 347 ms to take over`, after the latest fault that has struck the only leader.
pub(super) fn takeover(sim: &dyn Sim, ledger: &Ledger) -> Option<String> {
    faults::of(sim).iter().rev().find_map(|fault| {
        let (leader, successor) = ledger.leadership().succession(fault.from)?;
        let is_struck =
            |node| fault.target == Target::Node(node) || fault.cut_off(sim).contains(&node);
        let role = |node: NodeId| sim.roles()[node.index()];
        let is_takeover = is_struck(leader)
            && !is_struck(successor.leader)
            && role(leader) == role(successor.leader)
            && fault.lasts_at(successor.from);

        let delay = prose::duration(successor.from.since(fault.from));
        is_takeover
            .then(|| format!("{} needed {delay} to take over", sim.names().of(successor.leader)))
    })
}

fn share(part: Duration, times: LeaderTimes) -> String {
    if part == times.total() {
        return prose::duration(part);
    }
    let [part, whole] = prose::durations([part, times.total()]);
    format!("{part} of {whole}")
}

/// A lock that nobody wants has no holder either, so a property must wait, unless no candidate is left for it to wait for.
pub(super) fn leaderless(sim: &dyn Sim, assessments: &[Assessment]) -> Option<Clause> {
    let leading = sim.info().leading;
    let can_lead = |index: &usize| leading.iter().any(|(role, _)| *role == sim.roles()[*index]);
    let candidates =
        (0..sim.roles().len()).filter(can_lead).map(|index| sim.node(NodeId(index as u16)));
    let mut running = candidates.filter(|node| node.status != Status::Down).peekable();

    let is_wanted = running.peek().is_none() || count(assessments, PropertyResult::Pending) > 0;
    let has_leader = running.any(|node| leading.contains(&(node.role, node.state)));
    (!leading.is_empty() && is_wanted && !has_leader).then(|| Clause {
        cause: Cause::Wanted,
        ..Clause::new(Kind::Blocked, Tone::Warning, "there is no leader".into())
    })
}
