//! The parts of a design that can fail, the ways in which they fail, and the actions that make them.

use kernel::action::{Action, Link, LinkChange, LinkSettings, Ppm};
use kernel::dist::Latency;
use kernel::ids::{Names, NodeId};
use kernel::time::Duration;
use language::model::Model;
use pattern::architecture::{Architecture, Block, Kind};
use pattern::language::Group;
use serde::{Deserialize, Serialize};

use super::survey::{Survey, WARM_UP};

/// The least time that each step of work takes in a slow node.
const SLOW_WORK: Duration = Duration::secs(3);
/// The latency of a slow edge, in each direction.
const SLOW_LINK: Duration = Duration::secs(1);
/// The share of messages that a failing edge loses, in each direction.
const LOSS: Ppm = Ppm(200_000);
/// The most links of an edge that get settings of their own. Each needs two actions, and a scenario has a limit.
const LINKS_MAX: usize = 1_000;

/// A way to fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// The machines crash.
    Down,
    /// Work takes seconds; on an edge, messages do.
    Slow,
    /// Half of the requests fail; an edge loses messages.
    Failing,
    /// The network loses everything to and from it.
    CutOff,
    /// The machines crash, and are back in a moment.
    Restarted,
    /// The processes die, and their machines refuse connections.
    Killed,
}

impl Mode {
    /// All modes, in the order of a table's columns.
    pub const ALL: [Mode; 6] =
        [Mode::Down, Mode::Slow, Mode::Failing, Mode::CutOff, Mode::Restarted, Mode::Killed];

    /// Its name.
    pub fn name(self) -> &'static str {
        ["down", "slow", "failing", "cut off", "restarted", "killed"][self as usize]
    }
}

/// How much fails at once, in the order of a table's rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// One node: a replica, or a block that has no other.
    Node,
    /// A zone.
    Zone,
    /// All nodes of a block.
    Block,
    /// The links between two blocks.
    Edge,
    /// A region.
    Region,
}

impl Scope {
    /// Its name.
    pub fn name(self) -> &'static str {
        ["node", "zone", "block", "edge", "region"][self as usize]
    }
}

/// A part of a design that can fail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// What actions call it: `api`, `api0`, `zone eu-a` or `api -> pay`.
    pub name: String,
    /// Which part of its block it is, such as `primary` or `all 3`; empty if its name says it all.
    pub detail: String,
    /// How much it is.
    pub scope: Scope,
    /// The indices of the blocks that it has nodes of, or that it connects.
    pub(crate) blocks: Vec<usize>,
    /// Its nodes; an edge has none.
    pub(crate) nodes: Vec<NodeId>,
    /// Those of its nodes that serve requests.
    servers: Vec<NodeId>,
    links: Vec<Link>,
    /// When it first has work after the warm-up, in microseconds.
    pub(super) onset: u64,
    /// How long each step of work takes while it is slow.
    slow_work: Duration,
}

/// A target that fails in one way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    /// The index of the target.
    pub target: usize,
    /// How it fails.
    pub mode: Mode,
}

impl Target {
    /// Its name with its detail: `db0 (primary)`.
    pub fn label(&self) -> String {
        match self.detail.as_str() {
            "" => self.name.clone(),
            detail => format!("{} ({detail})", self.name),
        }
    }

    /// Whether it can fail in this way, in a design with so many nodes.
    pub(super) fn can_be(&self, mode: Mode, nodes: usize) -> bool {
        match (self.scope, mode) {
            (Scope::Edge, Mode::Down | Mode::Restarted | Mode::Killed) => false,
            (Scope::Edge, Mode::Slow | Mode::Failing) => self.links.len() <= LINKS_MAX,
            (Scope::Edge, Mode::CutOff) => self.links.len() <= 10 * LINKS_MAX,
            (_, Mode::CutOff) => self.nodes.len() < nodes,
            _ => true,
        }
    }

    /// The actions that make it fail, and those that repair it. A partition has only the side that is cut off.
    pub(super) fn actions(&self, mode: Mode, network: LinkSettings) -> [Vec<Action>; 2] {
        let to_all = |text: &str| {
            self.servers.iter().map(|node| Action::Input(*node, text.into())).collect()
        };
        let inputs = |text: String| [to_all(&text), to_all("reset")];
        let shapes = |changes: [LinkChange; 2]| {
            changes.map(|it| self.links.iter().map(|link| Action::Shape(*link, it)).collect())
        };
        let latency = |it| LinkChange { latency: Some(it), ..LinkChange::default() };
        let loss = |it| LinkChange { loss: Some(it), ..LinkChange::default() };
        let (nodes, heal) = (self.nodes.clone(), vec![Action::Heal(Vec::new())]);
        match (self.scope, mode) {
            (Scope::Edge, Mode::Slow) => {
                shapes([Latency::Fixed(SLOW_LINK), network.latency].map(latency))
            }
            (Scope::Edge, Mode::Failing) => {
                shapes([LOSS.max(network.loss), network.loss].map(loss))
            }
            (Scope::Edge, _) => [vec![Action::Cut(self.links.clone())], heal],
            (_, Mode::Slow) => inputs(format!("latency {}", self.slow_work)),
            (_, Mode::Failing) => inputs("errors 50%".into()),
            (_, Mode::Killed) => ["kill", "start"].map(to_all),
            (_, Mode::CutOff) => [vec![Action::Partition(vec![nodes])], heal],
            (_, Mode::Down | Mode::Restarted) => {
                [vec![Action::Crash(nodes.clone())], vec![Action::Restart(nodes)]]
            }
        }
    }
}

/// The targets of a design: its blocks with single replicas, its edges, its zones and its regions. Loads and
/// invented blocks do not fail. Parts without any traffic do, because they may be the fallback of others.
pub(super) fn targets(
    design: &Architecture,
    model: &Model,
    names: &Names,
    survey: &Survey,
) -> Vec<Target> {
    let of_nodes = |name: String, detail: String, scope, mut nodes: Vec<NodeId>| {
        nodes.retain(|node| !model.block_of(*node).is_invented());
        let serves = |block: &Block| block.kind != Kind::Load;
        let has = |block: &Block| serves(block) && block.ids().any(|id| nodes.contains(&id));
        let blocks: Vec<usize> =
            (0..design.blocks.len()).filter(|it| has(&design.blocks[*it])).collect();
        let parts = || blocks.iter().map(|it| &survey.parts[*it]);
        let onset = parts().filter_map(|it| it.onset).min().unwrap_or(WARM_UP.0);
        // A block that is slow anyway has to become slower.
        let usual = parts().map(|it| it.median).max()?;
        let slow_work = Duration((3 * usual).next_multiple_of(1_000_000)).max(SLOW_WORK);
        let servers = blocks.iter().flat_map(|it| design.blocks[*it].ids());
        let servers = servers.filter(|id| nodes.contains(id)).collect();
        let links = Vec::new();
        Some(Target { name, detail, scope, blocks, nodes, servers, links, onset, slow_work })
    };
    let mut targets = Vec::new();
    for (block, part) in design.blocks.iter().zip(&survey.parts) {
        let (name, nodes) = (block.name.clone(), block.ids().collect());
        let running = part.running.len();
        if running < 2 {
            targets.extend(of_nodes(name, String::new(), Scope::Node, nodes));
            continue;
        }
        let leader = part.running.iter().find(|(_, leads)| *leads);
        let follower = part.running.iter().find(|(_, leads)| !*leads);
        for &(id, leads) in leader.into_iter().chain(follower) {
            let detail = match (leads, leader) {
                (true, _) if block.kind == Kind::Store => "primary".into(),
                (true, _) => "leader".into(),
                (false, Some(_)) => "replica".into(),
                (false, None) => format!("1 of {running}"),
            };
            let id = NodeId(id);
            targets.extend(of_nodes(names.of(id).into(), detail, Scope::Node, vec![id]));
        }
        targets.extend(of_nodes(name, format!("all {running}"), Scope::Block, nodes));
    }
    for (index, edge) in design.edges.iter().enumerate() {
        if !model.blocks[edge.to].is_invented() {
            targets.extend(of_edge(design, index, survey));
        }
    }
    let of_group = |it: &Group, scope| {
        of_nodes(format!("{} {}", it.kind, it.name), String::new(), scope, it.nodes.clone())
    };
    for region in &design.regions {
        let zones = region.zones.iter().filter(|it| it.nodes != region.whole.nodes);
        targets.extend(zones.filter_map(|it| of_group(it, Scope::Zone)));
        targets.extend(of_group(&region.whole, Scope::Region));
    }
    targets
}

/// The links of an edge fail in both directions, so an edge stands for the opposite one too.
fn of_edge(design: &Architecture, index: usize, survey: &Survey) -> Option<Target> {
    let edge = design.edges[index];
    let opposite = design.edge_between(edge.to, edge.from);
    if opposite.is_some_and(|it| it <= index) {
        return None;
    }
    let (from, to) = (&design.blocks[edge.from], &design.blocks[edge.to]);
    let links = from.ids().flat_map(|from| to.ids().map(move |to| Link { from, to, both: true }));
    Some(Target {
        name: format!("{} {} {}", from.name, opposite.map_or("->", |_| "<->"), to.name),
        detail: String::new(),
        scope: Scope::Edge,
        blocks: vec![edge.from, edge.to],
        nodes: Vec::new(),
        servers: Vec::new(),
        links: links.collect(),
        onset: survey.parts[design.part_of_edge(index)].onset.unwrap_or(WARM_UP.0),
        slow_work: SLOW_WORK,
    })
}
