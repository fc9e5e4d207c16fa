//! The parts of a design that can fail, the ways in which they fail, and the actions that make them.

use kernel::action::{Action, Link, LinkChange, LinkSettings, Ppm, Timed};
use kernel::dist::Latency;
use kernel::ids::{Names, NodeId};
use kernel::time::{Duration, Time};
use language::model::{self, Model, Query};
use language::quantity::Multiplier;
use pattern::architecture::{Architecture, Block, Kind};
use pattern::language::Group;
use run::faults::{self, episodes};
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::survey::{Survey, WARM_UP};
use super::timers;

/// The longest fault. Timers beyond it are not outlasted.
pub(crate) const LONGEST: Duration = Duration::secs(660);
/// The least time that each step of work takes in a slow node.
pub(super) const SLOW_WORK: Duration = Duration::secs(3);
/// The latency of a slow edge, in each direction.
pub(super) const SLOW_LINK: Duration = Duration::secs(1);
/// The share of messages that a failing edge loses, in each direction.
pub(super) const LOSS: Ppm = Ppm(200_000);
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
    /// The machine stops, and then goes on where it was.
    Paused,
    /// A leader and one of its callers are cut off from its replicas and other callers.
    Split,
    /// A service is deployed.
    Deployed,
    /// A load suddenly sends a multiple of its traffic.
    Surging,
    /// It gets there step by step.
    Growing,
    /// A cache loses its entries.
    Flushed,
    /// The scenario's own actions.
    Story,
}

/// How long a fault lasts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Length {
    /// For the review's outage, or for as long as it takes by itself.
    Brief,
    /// Until a timer of the design has run out.
    Outlasting(Timer),
    /// It is never repaired.
    ForGood,
}

/// What a long fault waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Timer {
    /// All retries of a call, or all deliveries of an event.
    Retries,
    /// Most of a promise's deadline, where retries can take longer than that.
    Deadline,
    /// The failures after which a probe restarts a replica, or takes it out.
    Probe,
    /// The expiry of a lease.
    Lease,
    /// The replacement of a leader.
    Failover,
    /// A consumer's session or visibility timeout.
    Session,
    /// The expiry of idempotency keys.
    KeyTtl,
    /// The time in which a bounded broker fills up.
    Backlog,
    /// The reactions of an autoscaler.
    Autoscaler,
}

impl Timer {
    /// Its name, with an article.
    pub fn name(self) -> &'static str {
        match self {
            Timer::Retries => "all retries",
            Timer::Deadline => "half of a promise's deadline",
            Timer::Probe => "a probe's failure threshold",
            Timer::Lease => "the lease",
            Timer::Failover => "the failover timeout",
            Timer::Session => "the consumer's timeout",
            Timer::KeyTtl => "the idempotency keys",
            Timer::Backlog => "the broker's buffer",
            Timer::Autoscaler => "the autoscaler's period",
        }
    }
}

impl Mode {
    /// The modes of the basic faults, in the order of a table's columns.
    pub const ALL: [Mode; 6] =
        [Mode::Down, Mode::Slow, Mode::Failing, Mode::CutOff, Mode::Restarted, Mode::Killed];

    /// Its name.
    pub fn name(self) -> &'static str {
        const BASIC: [&str; 6] = ["down", "slow", "failing", "cut off", "restarted", "killed"];
        const DERIVED: [&str; 7] =
            ["paused", "split", "deployed", "surging", "growing", "flushed", "as written"];
        BASIC.get(self as usize).unwrap_or_else(|| &DERIVED[self as usize - BASIC.len()])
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
    /// The traffic of a load.
    Load,
    /// Whatever the scenario's own actions touch.
    Story,
}

impl Scope {
    /// Its name.
    pub fn name(self) -> &'static str {
        ["node", "zone", "block", "edge", "region", "load", "story"][self as usize]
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
    pub(super) slow_work: Duration,
    /// For a leader: itself with a caller, and the nodes that they are split from.
    pub(super) sides: Vec<Vec<NodeId>>,
    /// For the story: all actions of the scenario.
    pub(super) story: Vec<Timed>,
    /// Whether they leave a node or a link down.
    pub(super) is_left_broken: bool,
}

/// A target that fails in one way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    /// The index of the target.
    pub target: usize,
    /// How it fails.
    pub mode: Mode,
    /// What its duration follows from.
    pub length: Length,
    /// The time until its repair, or for which it is watched.
    pub micros: u64,
    /// The multiple of its traffic that a load sends, in hundredths.
    pub traffic: u32,
    /// Whether the design is meant to shed that traffic, and so to keep its latency and its queues down.
    pub is_shed: bool,
}

impl Fault {
    pub(super) fn brief(target: usize, mode: Mode, duration: Duration) -> Fault {
        let traffic = Multiplier::ONE.0;
        Fault { target, mode, length: Length::Brief, micros: duration.0, traffic, is_shed: false }
    }

    /// The time until its repair, or for which it is watched.
    pub fn duration(&self) -> Duration {
        Duration(self.micros)
    }

    /// Whether every design gets it. The others are derived from the design.
    pub fn is_basic(&self) -> bool {
        self.length == Length::Brief && Mode::ALL.contains(&self.mode)
    }
}

/// The steps by which traffic grows to a multiple, in hundredths. Each adds a quarter, which fits into the usual headroom.
pub(super) fn growth(traffic: u32) -> Vec<u32> {
    let next = |last: &u32| (*last < traffic).then(|| (last * 5 / 4).min(traffic));
    std::iter::successors(next(&Multiplier::ONE.0), next).collect()
}

impl Target {
    fn new(name: String, scope: Scope, blocks: Vec<usize>, onset: Option<u64>) -> Target {
        Target {
            name,
            detail: String::new(),
            scope,
            blocks,
            nodes: Vec::new(),
            servers: Vec::new(),
            links: Vec::new(),
            onset: onset.unwrap_or(WARM_UP.0),
            slow_work: SLOW_WORK,
            sides: Vec::new(),
            story: Vec::new(),
            is_left_broken: false,
        }
    }

    /// The action that multiplies the traffic of a load.
    pub(super) fn traffic(&self, hundredths: u32) -> Action {
        Action::Input(self.servers[0], format!("traffic {}x", Multiplier(hundredths).number()))
    }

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
            (Scope::Load | Scope::Story, _) => false,
            (Scope::Edge, Mode::Down | Mode::Restarted | Mode::Killed) => false,
            (Scope::Edge, Mode::Slow | Mode::Failing) => self.links.len() <= LINKS_MAX,
            (Scope::Edge, Mode::CutOff) => self.links.len() <= 10 * LINKS_MAX,
            (_, Mode::CutOff) => self.nodes.len() < nodes,
            _ => true,
        }
    }

    /// The actions that make it fail, and those that repair it. A partition that isolates it has only its side.
    pub(super) fn actions(&self, fault: &Fault, network: LinkSettings) -> [Vec<Action>; 2] {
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
        match (self.scope, fault.mode) {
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
            (_, Mode::Split) => [vec![Action::Partition(self.sides.clone())], heal],
            (_, Mode::Paused) => [vec![Action::Pause(nodes.clone())], vec![Action::Resume(nodes)]],
            (_, Mode::Deployed) => [to_all("deploy"), Vec::new()],
            (_, Mode::Flushed) => [to_all("flush"), Vec::new()],
            (_, Mode::Surging) => {
                [fault.traffic, Multiplier::ONE.0].map(|to| vec![self.traffic(to)])
            }
            // These have actions at several times, which the plan adds.
            (_, Mode::Growing) => [Vec::new(), vec![self.traffic(Multiplier::ONE.0)]],
            (_, Mode::Story) => Default::default(),
            (_, Mode::Down | Mode::Restarted) => {
                [vec![Action::Crash(nodes.clone())], vec![Action::Restart(nodes)]]
            }
        }
    }
}

/// The targets of a design: its blocks with single replicas, its edges, its zones, its regions and its loads.
/// Invented blocks do not fail. Parts without any traffic do, because they may be the fallback of others.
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
        let onset = parts().filter_map(|it| it.onset).min();
        // A block that is slow anyway has to become slower.
        let usual = parts().map(|it| it.median).max()?;
        let slow_work = Duration((3 * usual).next_multiple_of(1_000_000)).max(SLOW_WORK);
        let servers = blocks.iter().flat_map(|it| design.blocks[*it].ids());
        let servers = servers.filter(|id| nodes.contains(id)).collect();
        let sides = if scope == Scope::Node { sides(model, survey, nodes[0]) } else { Vec::new() };
        Some(Target {
            detail,
            nodes,
            servers,
            slow_work,
            sides,
            ..Target::new(name, scope, blocks, onset)
        })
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
        let zones = region.zones.iter().filter(|zone| {
            zone.nodes != region.whole.nodes || model.placement.zones_around(zone.nodes[0]) > 1
        });
        targets.extend(zones.filter_map(|it| of_group(it, Scope::Zone)));
        targets.extend(of_group(&region.whole, Scope::Region));
    }
    for &id in &model.loads {
        let (block, index) = (model.block(id), usize::from(id));
        if matches!(&block.kind, model::Kind::Load(load) if !load.is_job) {
            let onset = survey.parts[index].onset;
            let load = Target::new(block.name.clone(), Scope::Load, vec![index], onset);
            targets.push(Target { servers: block.ids().collect(), ..load });
        }
    }
    targets
}

/// The sides of a split brain, if a node leads: it keeps one caller, preferably one that writes. Nodes that have nothing to
/// do with its block are on no side, and reach both.
fn sides(model: &Model, survey: &Survey, leader: NodeId) -> Vec<Vec<NodeId>> {
    let block = model.block_of(leader);
    let rank = |id: &&model::EdgeId| {
        let edge = model.edge(**id);
        let mut requests = model.block(edge.from).steps().flat_map(timers::requests);
        let writes = requests.any(|request| {
            request.edge == **id && matches!(request.query, Query::Write(_) | Query::Publish(..))
        });
        let part = survey.parts.get(model.declared_blocks().count() + usize::from(**id));
        (writes, part.map(|part| part.requests))
    };
    let edge = block.callers.iter().max_by_key(rank).filter(|_| survey.leads(leader));
    let Some(caller) = edge.map(|edge| model.block(model.edge(*edge).from)) else {
        return Vec::new();
    };
    let near = vec![leader, caller.ids().find(|id| survey.leads(*id)).unwrap_or(caller.node(0))];

    // The callees of a service stay in reach, so that both leaders can write.
    let callees =
        timers::outbound(model, block).filter(|edge| edge.call.is_none()).map(|edge| edge.to);
    let neighbours: Vec<_> =
        timers::inbound(model, block).map(|edge| edge.from).chain(callees).collect();
    let nodes = (0..).map(NodeId).zip(&model.node_blocks);
    let far = nodes.filter(|(id, of)| block.nodes.contains(&id.0) || neighbours.contains(of));
    let far = far.map(|(id, _)| id).filter(|id| !near.contains(id)).collect();
    vec![near, far]
}

/// The scenario's own story, if it has more than the run without faults: other actions, or traffic that changes later.
pub(super) fn story(
    scenario: &Scenario,
    base: &Scenario,
    model: &Model,
    survey: &Survey,
) -> Result<Option<Target>, String> {
    let mut story = scenario.setup.actions.clone();
    story.retain(|timed| timed.at <= scenario.until);
    let first = story.iter().find(|timed| !base.setup.actions.contains(timed));
    let varies = model.blocks.iter().any(|block| {
        matches!(&block.kind, model::Kind::Load(load) if load.burst.is_some() || load.ramp.or(load.daily).is_some())
    });
    if first.is_none() && !(varies && scenario.until.0 > survey.runs[0].end) {
        return Ok(None);
    }

    let episodes = episodes(&story, &scenario.start()?.fault_model(), Time::NEVER);
    let is_left_broken = episodes.iter().any(|episode| {
        use faults::Kind::*;
        episode.until.is_none()
            && matches!(episode.kind, Down | Paused | Clogged | Cut | Partition { .. })
    });
    let touched = episodes.iter().find_map(|episode| match episode.target {
        faults::Target::Node(node) | faults::Target::Link(_, node) => {
            (!model.block_of(node).is_implied()).then(|| model.node_blocks[node.index()])
        }
        faults::Target::Network => None,
    });
    let (blocks, onset) = (vec![touched.map_or(0, usize::from)], first.map(|timed| timed.at.0));
    // All runs share their beginning, so the story has the jobs that the review starts.
    let jobs = base.setup.actions.iter().filter(|timed| !scenario.setup.actions.contains(timed));
    story.extend(jobs.cloned());
    kernel::order::by_key(&mut story, |timed| timed.at.0);
    Ok(Some(Target {
        story,
        is_left_broken,
        ..Target::new("the scenario".into(), Scope::Story, blocks, onset)
    }))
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
    let name = format!("{} {} {}", from.name, opposite.map_or("->", |_| "<->"), to.name);
    let onset = survey.parts[design.part_of_edge(index)].onset;
    Some(Target {
        links: links.collect(),
        ..Target::new(name, Scope::Edge, vec![edge.from, edge.to], onset)
    })
}
