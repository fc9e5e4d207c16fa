//! Chooses the machine of the role that the current step is about.
//!
//! The latest note, violation or fault decides. Routine transitions never do, so the machine does not flicker while a run plays.

use super::Graph;
use super::roles::{machine_of, machines, node_count};
use crate::stage::verdict::Verdict;
use kernel::ids::NodeId;
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use observer::Story;
use pattern::declare::{Outline, Tone};
use run::Sim;
use run::faults::{Episode, Target};
use scenario::Note;

/// The reaction to a fault is looked for in this many records, which bounds the work for each picture.
const REACTION_RECORDS: usize = 50_000;

/// The machine to show at the cursor. Notes are in the order of their times, and the most serious verdict is first.
pub fn machine(sim: &dyn Sim, notes: &[Note], verdicts: &[Verdict], story: &Story) -> Option<u8> {
    let all = machines(sim);
    let telling: Vec<u8> = all.iter().copied().filter(|role| !only_waits(sim, *role)).collect();
    if telling.len() < 2 {
        return telling.first().or(all.first()).copied();
    }
    let of_role = |role| Some(machine_of(sim.info(), role)).filter(|own| telling.contains(own));
    let focus = Focus { sim, by_role: (0..sim.info().roles.len() as u8).map(of_role).collect() };

    let (past, coming) = notes.split_at(notes.partition_point(|note| note.at <= sim.now()));
    let of_note = |note: &Note| Some((note.at, focus.of_node(note.node?)?));
    let noted = past.iter().rev().find_map(of_note);
    let harmed =
        verdicts.iter().find_map(|verdict| Some((verdict.at, focus.of_any(&verdict.nodes)?)));
    // While a story is being told, its notes say which faults matter.
    let fault = story.faults().last().and_then(|fault| fault.episodes.last());
    let struck = fault.and_then(|fault| Some((fault.from, focus.of_fault(fault)?)));
    let decided = story.subject(sim).and_then(|(at, node)| Some((at, focus.of_node(node)?)));
    let struck = decided.or(struck).filter(|_| coming.is_empty());

    let latest = [struck, harmed, noted].into_iter().flatten().max_by_key(|(at, _)| *at);
    let step = latest.or_else(|| coming.iter().find_map(of_note));
    step.map(|(_, machine)| machine).or_else(|| central(sim, &telling))
}

fn is_client(sim: &dyn Sim, role: u8) -> bool {
    sim.info().roles[usize::from(role)].outline == Outline::Square
}

/// Whether a machine only says that a client is idle or waiting, which the cluster shows too.
fn only_waits(sim: &dyn Sim, role: u8) -> bool {
    let graph = Graph::of(sim, role);
    let is_routine = |state: &u8| matches!(graph.state(*state).tone, Tone::Quiet | Tone::Trying);
    is_client(sim, role) && graph.states.len() <= 2 && graph.states.iter().all(is_routine)
}

/// The machine of a run in which nothing stands out: that of the role that leads, or else the most detailed one.
fn central(sim: &dyn Sim, machines: &[u8]) -> Option<u8> {
    let info = sim.info();
    machines.iter().copied().rev().max_by_key(|&machine| {
        let leads = info.leading.iter().any(|(role, _)| machine_of(info, *role) == machine);
        let graph = Graph::of(sim, machine);
        let nodes = node_count(info, sim.roles(), machine);
        let is_server = !is_client(sim, machine);
        // Replicas whose leader is appointed, such as Kafka's brokers, are not in `Info::leading`.
        let has_leader = graph.states.iter().any(|state| graph.state(*state).tone == Tone::Leading);
        (leads, is_server && has_leader && nodes > 2, graph.states.len(), is_server, nodes)
    })
}

struct Focus<'a> {
    sim: &'a dyn Sim,
    /// The machine of each role, if it is a candidate.
    by_role: Vec<Option<u8>>,
}

impl Focus<'_> {
    fn of_node(&self, node: NodeId) -> Option<u8> {
        self.by_role[usize::from(*self.sim.roles().get(node.index())?)]
    }

    /// The machine of the first of some nodes. Servers come before clients.
    fn of_any(&self, nodes: &[NodeId]) -> Option<u8> {
        let machines = nodes.iter().filter_map(|node| self.of_node(*node));
        machines.min_by_key(|machine| is_client(self.sim, *machine))
    }

    /// The machine of the nodes that a fault has struck. If nothing moves in it, the first that gets into trouble says
    /// more, such as the breaker in front of a crashed dependency.
    fn of_fault(&self, fault: &Episode) -> Option<u8> {
        let struck = match fault.target {
            Target::Node(node) => self.of_node(node),
            Target::Link(from, to) => self.of_any(&[from, to]),
            Target::Network => self.of_any(&fault.cut_off(self.sim)),
        };

        // The cards of the cluster say all that a machine of two states can, so trouble in a richer one comes first.
        let is_plain = struck.is_some_and(|machine| Graph::of(self.sim, machine).states.len() <= 2);

        let mut has_moved = false;
        let mut troubled = None;
        for record in self.records_after(fault.from).take(REACTION_RECORDS) {
            let EventKind::Moved { to, .. } = record.what else { continue };
            let Some(machine) = self.of_node(record.node) else { continue };
            let states = self.sim.info().roles[usize::from(machine)].diagram.states;
            let is_bad = states.get(usize::from(to)).is_some_and(|state| state.tone == Tone::Bad);
            match Some(machine) == struck {
                true if !is_plain => return struck,
                true => has_moved = true,
                false if is_bad => troubled = troubled.or(Some(machine)),
                false => {}
            }
        }
        let is_rich = |machine: &u8| Graph::of(self.sim, *machine).states.len() > 2;
        troubled.filter(|machine| !has_moved || is_rich(machine)).or(struck)
    }

    /// The records between a time and the cursor.
    fn records_after(&self, time: Time) -> impl Iterator<Item = &Record> {
        let (records, end) = (self.sim.records(), self.sim.position() as usize);
        records.range(records.partition_point(|record| record.at <= time).min(end)..end)
    }
}
