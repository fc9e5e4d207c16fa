//! Faults as episodes: what was wrong with which node or link, from when and until when.
//!
//! Each node and each direction of a link has its own episode. These actions make two, of which the second lasts:
//!
//! ```text
//! at 1s crash n0 n3      Down, n0, from 1s until 2s
//! at 2s restart n0       Down, n3, from 1s
//! ```
//!
//! Episodes come from the actions and from what the pattern declares of its inputs ([`pattern::InputKind`]), so they
//! need no records. Two things are therefore approximate: a swizzle lasts for its whole duration, and an input to a slow
//! node counts from its arrival.

mod fold;
pub mod injected;
pub(crate) mod words;

use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use pattern::InputKind;
use pattern::fault_model::FaultModel;

use crate::Sim;
pub use fold::episodes;
pub use words::latency_in_words;
use words::{Form, Words};

/// How many kinds of lasting faults a clause names.
const CLAUSES_MAX: usize = 2;

/// One fault of one node or link, or a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Episode {
    pub kind: Kind,
    pub target: Target,
    pub from: Time,
    /// When it was repaired or replaced. `None` while it lasts, and `from` if it is momentary.
    pub until: Option<Time>,
    /// The index of the action that began it, which has the details.
    pub action: usize,
}

impl Episode {
    pub fn lasts_at(&self, time: Time) -> bool {
        (self.from..self.until.unwrap_or(Time::NEVER)).contains(&time)
    }

    /// The nodes that a partition cuts off, and none for any other fault.
    pub fn cut_off(&self, sim: &dyn Sim) -> Vec<NodeId> {
        match &sim.actions()[self.action].action {
            Action::Partition(sides) => sim.labels().sides.cut_off(self.from, sides),
            _ => Vec::new(),
        }
    }

    /// Whether it has a node down, paused or cut off.
    pub fn takes_out(&self, sim: &dyn Sim, node: NodeId) -> bool {
        matches!(self.kind, Kind::Down | Kind::Paused | Kind::Partition { .. })
            && self.struck(sim).contains(&node)
    }

    /// Its node, the ends of its link, or the nodes that it cuts off.
    pub fn struck(&self, sim: &dyn Sim) -> Vec<NodeId> {
        match self.target {
            Target::Node(node) => vec![node],
            Target::Link(from, to) => vec![from, to],
            Target::Network => self.cut_off(sim),
        }
    }
}

/// What is wrong during an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Down,
    Paused,
    Slow,
    ClockOffset,
    ClockDrift,
    Clogged,
    Swizzled,
    /// A lasting fault that the pattern declares, such as `failing`.
    Condition(&'static str),
    Partition {
        /// Whether some links between the sides have been healed.
        is_partial: bool,
    },
    Cut,
    /// The link loses more messages than the rest of the network.
    Loss,
    /// The link duplicates more messages than the rest of the network.
    Duplication,
    /// The link has another latency than the rest of the network.
    Latency,
    /// The link reorders messages in a FIFO network.
    Reordering,
    /// A wipe, an early timer, a fault of one message, or an input that strikes once.
    Momentary,
}

impl Kind {
    pub fn is_of_clock(self) -> bool {
        matches!(self, Kind::ClockOffset | Kind::ClockDrift)
    }
}

/// What an episode affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Target {
    Node(NodeId),
    /// One direction: the sender, then the receiver.
    Link(NodeId, NodeId),
    Network,
}

/// The episodes of a run up to its cursor, in the order in which they began.
pub fn of(sim: &dyn Sim) -> Vec<Episode> {
    up_to(sim, carried_out(sim), sim.now())
}

/// The episodes of a run at a time by which it has carried out this many actions.
pub(crate) fn up_to(sim: &dyn Sim, acted: usize, now: Time) -> Vec<Episode> {
    let mut all = episodes(&sim.actions()[..acted], &sim.fault_model(), now);

    // Only the run knows whether there was a message to drop, or a timer to fire.
    let mut has_missed = vec![false; acted];
    for miss in sim.misses().iter().filter(|miss| (miss.action as usize) < acted) {
        has_missed[miss.action as usize] = true;
    }
    all.retain(|episode| episode.kind != Kind::Momentary || !has_missed[episode.action]);
    all
}

/// The number of actions before the cursor, which can stand between two that have the same time.
fn carried_out(sim: &dyn Sim) -> usize {
    let (actions, now) = (sim.actions(), sim.now());
    let earlier = actions.partition_point(|timed| timed.at < now);
    let due = actions.partition_point(|timed| timed.at <= now);
    if earlier == due || sim.next_at() != Some(now) {
        return due;
    }

    let backwards = (0..sim.position() as usize).rev().map_while(|id| sim.records().get(id));
    let latest = backwards.take_while(|record| record.at == now).find_map(action_index);
    latest.map_or(earlier, |index| index + 1)
}

fn action_index(record: &Record) -> Option<usize> {
    let EventKind::Acted(index) = record.what else { return None };
    Some(index as usize)
}

/// Whether every fault up to the cursor has been repaired.
pub fn have_ended(sim: &dyn Sim) -> bool {
    of(sim).iter().all(|episode| episode.until.is_some())
}

/// The faults that last at the cursor, gravest first, as a clause that can follow "while":
/// `n0 is down and n1 is paused`.
pub fn in_force(sim: &dyn Sim) -> Option<String> {
    let lasting = of(sim).into_iter().filter(|episode| episode.until.is_none());
    let mut groups = words::grouped(lasting, |_, _| true);
    by_key(&mut groups, |group| match group[0].kind {
        Kind::Down | Kind::Partition { .. } => 0,
        Kind::Paused | Kind::Cut | Kind::Clogged => 1,
        Kind::Condition(_) | Kind::Slow | Kind::Loss | Kind::Swizzled => 2,
        _ => 3,
    });

    let sides = &sim.labels().sides;
    let words = Words { names: sim.names(), sides, actions: sim.actions(), form: Form::Present };
    let clauses: Vec<String> =
        groups.iter().take(CLAUSES_MAX).map(|group| words.clause(group)).collect();
    let rest = if groups.len() > CLAUSES_MAX { ", among other faults" } else { "" };
    (!clauses.is_empty()).then(|| kernel::prose::list(&clauses) + rest)
}

/// Whether an action would begin an episode in a healthy system. Requests and repairs do not.
pub fn is_fault(timed: &Timed, model: &FaultModel) -> bool {
    !episodes(std::slice::from_ref(timed), model, timed.at).is_empty()
}

/// Whether an action is a request: neither a fault nor a repair.
pub fn is_request(action: &Action, model: &FaultModel) -> bool {
    matches!(action, Action::Input(node, text) if model.input_kind(*node, text) == InputKind::REQUEST)
}

/// Whether a record of a run is that of an action that is a request.
pub fn is_request_record(record: &Record, sim: &dyn Sim) -> bool {
    let timed = action_index(record).and_then(|index| sim.actions().get(index));
    timed.is_some_and(|timed| is_request(&timed.action, &sim.fault_model()))
}
