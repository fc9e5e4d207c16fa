//! Faults as a reader counts them, and the actions of a run without some of them.
//!
//! One fault is one line of a scenario, however many episodes it has. A partition that replaces another one is a fault
//! of the nodes that it adds, if any, and the earlier fault goes on:
//!
//! ```text
//! at 1s isolate pricing                      pricing, from 1s until 5s
//! at 3s partition api | pricing | catalog    catalog, from 3s until 5s
//! at 5s heal
//! ```

use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::prose;
use kernel::time::Time;

use super::words::{Tense, Words};
use super::{Episode, Kind, Target};
use crate::Sim;

/// How many kinds of fault a description names.
const KINDS_MAX: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// At least one, and all from the same time.
    pub episodes: Vec<Episode>,
    /// The nodes that it cuts off, if it is a partition.
    pub cut_off: Vec<NodeId>,
    /// When its last node or link was repaired, or the first node of a partition.
    pub until: Option<Time>,
    /// The actions of the later partitions that keep those nodes cut off.
    kept_by: Vec<usize>,
}

impl Fault {
    pub fn from(&self) -> Time {
        self.episodes[0].from
    }

    /// The nodes that it strikes; see [`Episode::struck`].
    pub fn struck(&self, sim: &dyn Sim) -> Vec<NodeId> {
        match self.episodes[0].target {
            Target::Network => self.cut_off.clone(),
            _ => self.episodes.iter().flat_map(|episode| episode.struck(sim)).collect(),
        }
    }

    /// Goes on in the partition that replaces its own, as far as that has its nodes.
    fn continue_in(&mut self, next: &Fault) {
        let kept = self.cut_off.iter().filter(|node| next.cut_off.contains(node)).count();
        if kept > 0 {
            self.kept_by.push(next.episodes[0].action);
        }
        if kept == self.cut_off.len() && self.until == Some(next.from()) {
            self.until = next.until;
        }
    }

    /// Whether both strike some node or link in the same way, so that only their times tell them apart.
    pub fn resembles(&self, other: &Fault) -> bool {
        let is_shared = |own: &Episode| {
            other
                .episodes
                .iter()
                .any(|theirs| (own.kind, own.target) == (theirs.kind, theirs.target))
        };
        match self.episodes[0].target {
            Target::Network => self.cut_off.iter().any(|node| other.cut_off.contains(node)),
            _ => self.episodes.iter().any(is_shared),
        }
    }
}

/// The faults of a run up to its cursor, in order.
pub fn injected(sim: &dyn Sim) -> Vec<Fault> {
    let actions = sim.actions();
    let mut faults: Vec<Fault> = Vec::new();
    let mut last_partition: Option<Episode> = None;
    for episodes in
        super::of(sim).chunk_by(|a, b| is_one_line(&actions[a.action], &actions[b.action]))
    {
        let first = episodes[0];
        let until =
            episodes.iter().try_fold(first.from, |end, episode| Some(end.max(episode.until?)));
        let mut fault = Fault {
            episodes: episodes.to_vec(),
            cut_off: first.cut_off(sim),
            until,
            kept_by: Vec::new(),
        };

        if first.target == Target::Network
            && let Some(previous) = last_partition.replace(first)
            && previous.until == Some(first.from)
        {
            let is_in_force = |earlier: &&mut Fault| {
                *earlier.kept_by.last().unwrap_or(&earlier.episodes[0].action) == previous.action
            };
            let before = previous.cut_off(sim);
            faults.iter_mut().filter(is_in_force).for_each(|earlier| earlier.continue_in(&fault));
            fault.cut_off.retain(|node| !before.contains(node));
            // Dragging a node back is a repair.
            if fault.cut_off.is_empty() {
                continue;
            }
        }
        faults.push(fault);
    }
    faults
}

/// A line that names a group becomes an input for each node, or a change of each link.
fn is_one_line(a: &Timed, b: &Timed) -> bool {
    a.at == b.at
        && match (&a.action, &b.action) {
            (Action::Input(_, one), Action::Input(_, other)) => one == other,
            (Action::Shape(_, one), Action::Shape(_, other)) => one == other,
            _ => std::ptr::eq(a, b),
        }
}

/// The actions of a run without some of its faults. Their repairs stay, because one may end other faults too.
pub fn actions_without(sim: &dyn Sim, removed: &[&Fault]) -> Vec<Timed> {
    let is_own =
        |fault: &Fault, index| fault.episodes.iter().any(|episode| episode.action == index);
    let mut kept = Vec::new();
    for (index, timed) in sim.actions().iter().enumerate() {
        let Action::Partition(sides) = &timed.action else {
            if !removed.iter().any(|fault| is_own(fault, index)) {
                kept.push(timed.clone());
            }
            continue;
        };

        // The action stays even with a single side, because it also ends the partition before it.
        let mut sides = sides.clone();
        let main = sim.labels().sides.main(timed.at, &sides);
        for fault in removed {
            if is_own(fault, index) || fault.kept_by.contains(&index) {
                sides.iter_mut().for_each(|side| side.retain(|node| !fault.cut_off.contains(node)));
                sides[main].extend(&fault.cut_off);
            }
        }
        sides.retain(|side| !side.is_empty());
        kept.push(Timed { at: timed.at, action: Action::Partition(sides) });
    }
    kept
}

/// Faults as a clause, each in its own tense: `n0 was down and n1 is paused`. Those for which `is_dated` holds get their time.
pub fn describe(sim: &dyn Sim, faults: &[Fault], is_dated: &dyn Fn(&Fault) -> bool) -> String {
    let share_words = |a: &Fault, b: &Fault| {
        let kind = a.episodes[0].kind;
        kind == b.episodes[0].kind
            && kind != Kind::Momentary
            && a.until.is_some() == b.until.is_some()
            && !is_dated(a)
            && !is_dated(b)
    };
    let mut groups: Vec<Vec<&Fault>> = Vec::new();
    for fault in faults {
        match groups.iter_mut().find(|group| share_words(group[0], fault)) {
            Some(group) => group.push(fault),
            None => groups.push(vec![fault]),
        }
    }

    let clause = |group: &Vec<&Fault>| {
        let first = group[0];
        let is_past = first.until.is_some() || is_dated(first);
        let tense = if is_past { Tense::Past } else { Tense::Present };
        let sides = &sim.labels().sides;
        let words = Words { names: sim.names(), sides, actions: sim.actions(), tense };

        // A second fault of the same node does not name it again.
        let node = first.struck(sim);
        let is_again = groups.len() == 2
            && std::ptr::eq(group, &groups[1])
            && groups.iter().all(|group| group.len() == 1 && group[0].struck(sim) == node)
            && node.len() == 1
            && groups[0][0].episodes[0].kind.adjective().is_some();
        let text = match first.episodes[0].kind {
            kind if is_again && let Some(adjective) = kind.adjective() => {
                format!("{} also {adjective}", if is_past { "was" } else { "is" })
            }
            Kind::Partition { is_partial } if !first.cut_off.is_empty() => {
                let is_cut_off =
                    |node: &NodeId| group.iter().any(|fault| fault.cut_off.contains(node));
                words.cut_off(&Vec::from_iter(sim.names().ids().filter(is_cut_off)), is_partial)
            }
            _ => {
                let episodes = group.iter().flat_map(|fault| &fault.episodes).copied();
                let kinds = super::words::grouped(episodes, |_, _| true);
                prose::list(&Vec::from_iter(kinds.iter().map(|alike| words.clause(alike))))
            }
        };
        match (first.until, &group[..]) {
            _ if is_dated(first) => format!("{text} at {}", prose::time(first.from())),
            (Some(until), [_]) if until > first.from() => {
                format!("{text} for {}", prose::duration(until.since(first.from())))
            }
            _ => text,
        }
    };
    let clauses: Vec<String> = groups.iter().take(KINDS_MAX).map(clause).collect();

    // A clause about several nodes has an “and” of its own.
    let has_list = |group: &Vec<&Fault>| {
        group.iter().map(|fault| fault.episodes.len().max(fault.cut_off.len())).sum::<usize>() > 1
    };
    let text = match &clauses[..] {
        [first, second] if groups.iter().any(has_list) => format!("{first}, and {second}"),
        _ => prose::list(&clauses),
    };
    text + if groups.len() > KINDS_MAX { ", among other faults" } else { "" }
}
