//! What had happened in a run when a known limitation showed: the safeguards that are off, and the faults.
//!
//! A limitation can have several causes, such as a pause, a wrong clock or a partition. Only those that the
//! run has are named.

use kernel::action::{Action, Link, LinkSettings, Timed};
use kernel::config::nodes as named;
use kernel::ids::{Names, NodeId};
use kernel::order::by_key;
use kernel::prose::{agree, list};
use kernel::time::{Duration, Time};
use pattern::fault::Fault;

/// How many faults are named, how many nodes of each, and how many of the latest faults are considered.
const FAULTS: usize = 3;
const NODES: usize = 3;
const RECENT: usize = 64;

/// The part of a run before a violation.
pub(crate) struct Past<'a> {
    pub(crate) names: &'a Names,
    /// The names of the safeguards that are off.
    pub(crate) without: &'a [&'static str],
    pub(crate) network: LinkSettings,
    pub(crate) actions: &'a [Timed],
}

impl Past<'_> {
    /// The circumstances of a violation that concerns these nodes, as the end of a sentence.
    pub(crate) fn describe(&self, nodes: &[NodeId]) -> String {
        let off = self.without.iter().map(|name| format!("the safeguard “{name}” is off"));
        let mut parts: Vec<String> = off.collect();
        if self.network.loss.0 > 0 {
            parts.push(format!("the network loses {} of all messages", self.network.loss));
        }
        parts.extend(self.faults(nodes).into_iter().filter_map(|(timed, end)| {
            let what = self.fault(&timed.action)?;
            Some(match end {
                Some(end) => format!("{what} from {} to {end}", timed.at),
                None if is_lasting(&timed.action) => format!("{what} from {} on", timed.at),
                None => format!("{what} at {}", timed.at),
            })
        }));
        match parts.is_empty() {
            true => "no fault was injected in this run".into(),
            false => format!("in this run, {}", parts.join("; ")),
        }
    }

    /// The faults that matter most, in order, each with the time of its repair: those that still last and
    /// those that ended last, and among the former those of these nodes.
    fn faults(&self, nodes: &[NodeId]) -> Vec<(&Timed, Option<Time>)> {
        let faults = self.actions.iter().enumerate().rev();
        let faults = faults.filter(|(_, timed)| !Fault::of(&timed.action).is_empty());
        let with_end = faults.take(RECENT).map(|(index, timed)| {
            let mut later = self.actions[index + 1..].iter();
            (timed, later.find(|it| ends(&it.action, &timed.action)).map(|it| it.at))
        });
        let mut faults: Vec<(&Timed, Option<Time>)> = with_end.collect();
        by_key(&mut faults, |(timed, end)| match end {
            None if is_lasting(&timed.action) => {
                u64::from(!named(&timed.action).iter().any(|node| nodes.contains(node)))
            }
            _ => u64::MAX - end.unwrap_or(timed.at).0,
        });
        faults.truncate(FAULTS);
        by_key(&mut faults, |(timed, _)| timed.at.0);
        faults
    }

    /// A fault in words; `None` for other actions.
    fn fault(&self, action: &Action) -> Option<String> {
        let name = |node: &NodeId| self.names.of(*node);
        let link = |it: &Link| match it.both {
            true => format!("the link between {} and {}", name(&it.from), name(&it.to)),
            false => format!("the link from {} to {}", name(&it.from), name(&it.to)),
        };
        let (who, was) = (self.list(&named(action)), agree(action.named(), "was", "were"));
        let message = |from, to| format!("a message from {} to {}", name(from), name(to));
        Some(match action {
            Action::Crash(_) => format!("{who} {was} down"),
            Action::Pause(_) => format!("{who} {was} paused"),
            Action::Slow(..) => format!("{who} {was} slow"),
            Action::Wipe(_) => format!("the disk of {who} was lost"),
            Action::Clock(..) => format!("the clock of {who} was wrong"),
            Action::Fire(_, timer) => format!("the timer “{timer}” of {who} expired early"),
            Action::Clog(_) | Action::Swizzle(..) => format!("the messages of {who} were held"),
            Action::Partition(_) => "the network was partitioned".into(),
            Action::Cut(links) => match links.as_slice() {
                [one] => format!("{} was cut", link(one)),
                many => format!("{} links were cut", many.len()),
            },
            Action::Shape(one, _) => match Fault::of(action).first()? {
                Fault::Loss => format!("{} lost messages", link(one)),
                Fault::Duplication => format!("{} duplicated messages", link(one)),
                _ => format!("{} had a different latency", link(one)),
            },
            Action::Drop(id) => format!("{} was dropped", message(&id.from, &id.to)),
            Action::Delay(id, _) => format!("{} was delayed", message(&id.from, &id.to)),
            Action::Duplicate(id) => format!("{} was duplicated", message(&id.from, &id.to)),
            Action::Deliver(id) => format!("{} arrived early", message(&id.from, &id.to)),
            Action::Restart(_)
            | Action::Resume(_)
            | Action::Heal(_)
            | Action::Unclog(_)
            | Action::Input(..) => return None,
        })
    }

    /// Nodes in a sentence: `n0, n1 and n2`.
    fn list(&self, nodes: &[NodeId]) -> String {
        let names: Vec<&str> = nodes.iter().take(NODES).map(|node| self.names.of(*node)).collect();
        if nodes.len() > NODES { format!("{} nodes", nodes.len()) } else { list(&names) }
    }
}

/// Whether a fault lasts until another action ends it.
fn is_lasting(fault: &Action) -> bool {
    matches!(
        fault,
        Action::Crash(_)
            | Action::Pause(_)
            | Action::Slow(..)
            | Action::Clock(..)
            | Action::Clog(_)
            | Action::Partition(_)
            | Action::Cut(_)
            | Action::Shape(..)
    )
}

/// Whether an action ends an earlier fault, or replaces it.
fn ends(action: &Action, fault: &Action) -> bool {
    let covers = |later: &[NodeId], earlier: &[NodeId]| earlier.iter().all(|it| later.contains(it));
    match (fault, action) {
        (Action::Crash(earlier), Action::Restart(later))
        | (Action::Pause(earlier), Action::Resume(later) | Action::Crash(later))
        | (Action::Slow(earlier, _), Action::Slow(later, Duration::ZERO) | Action::Crash(later))
        | (Action::Clog(earlier), Action::Unclog(later)) => covers(later, earlier),
        (Action::Partition(_) | Action::Clog(_), Action::Heal(links)) => links.is_empty(),
        (Action::Cut(cut), Action::Heal(links)) => {
            links.is_empty() || cut.iter().all(|link| links.contains(link))
        }
        (Action::Partition(_), Action::Partition(_)) => true,
        (Action::Clock(earlier, _), Action::Clock(later, _)) => earlier == later,
        (Action::Shape(earlier, _), Action::Shape(later, _)) => earlier == later,
        _ => false,
    }
}
