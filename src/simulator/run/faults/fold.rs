//! Folds actions into episodes. It follows the rules of `kernel::act`, with which a property test compares it.

use kernel::action::{Action, Link, LinkChange, LinkSettings, Order, Timed};
use kernel::cuts::Cuts;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use kernel::vec_map::VecMap;
use pattern::InputKind;
use pattern::fault_model::FaultModel;
use pattern::scope::Network;

use super::{Episode, Kind, Target};

/// The episodes of these actions, in the order in which they begin. `now` is not before the last action, and decides
/// whether a fault that ends by itself still lasts.
pub fn episodes(actions: &[Timed], model: &FaultModel, now: Time) -> Vec<Episode> {
    let mut fold = Fold::default();
    for (index, timed) in actions.iter().enumerate() {
        (fold.action, fold.now) = (index, timed.at);
        fold.apply(&timed.action, model);
    }

    for episode in &mut fold.episodes {
        episode.until = episode.until.filter(|until| *until <= now);
    }
    fold.episodes
}

#[derive(Default)]
struct Fold {
    /// An episode that ends by itself has that time as its end from the start.
    episodes: Vec<Episode>,
    /// The episodes that no action has ended, with a row for each node and the links from it.
    open: Vec<VecMap<Target, Vec<Open>>>,
    /// The targets of the episodes that a heal of the whole network ends.
    healable: Vec<Target>,
    partition: Option<Partition>,
    /// The inputs that paused nodes have yet to handle.
    deferred: Vec<Input>,
    /// The index of the current action.
    action: usize,
    now: Time,
}

struct Open {
    episode: usize,
    kind: Kind,
    /// The declaration of the input that began it.
    input: Option<InputKind>,
}

struct Partition {
    episode: usize,
    /// The kernel's own record of which links between the sides have been healed.
    cuts: Cuts,
    /// The number of nodes that `cuts` knows. Later nodes are on no side.
    nodes: usize,
}

struct Input {
    node: NodeId,
    action: usize,
    kind: InputKind,
}

impl Fold {
    fn apply(&mut self, action: &Action, model: &FaultModel) {
        match action {
            Action::Crash(nodes) => nodes.iter().for_each(|node| self.crash(*node)),
            Action::Wipe(nodes) => nodes.iter().for_each(|node| self.wipe(*node)),
            Action::Restart(nodes) => each(nodes).for_each(|node| self.end(Kind::Down, node)),
            Action::Pause(nodes) => {
                for node in each(nodes) {
                    if !self.is(Kind::Down, node) {
                        self.ensure(Kind::Paused, node);
                    }
                }
            }
            Action::Resume(nodes) => nodes.iter().for_each(|node| self.resume(*node)),
            Action::Slow(nodes, by) => {
                for node in each(nodes) {
                    let is_slow = *by > Duration::ZERO && !self.is(Kind::Down, node);
                    self.set(Kind::Slow, node, Some(is_slow));
                }
            }
            Action::Clock(node, change) => {
                let node = Target::Node(*node);
                self.set(Kind::ClockOffset, node, change.offset.map(|offset| offset.0 != 0));
                self.set(Kind::ClockDrift, node, change.drift.map(|drift| drift.0 != 0));
            }
            Action::Clog(nodes) => each(nodes).for_each(|node| self.ensure(Kind::Clogged, node)),
            Action::Unclog(nodes) => each(nodes).for_each(|node| self.end(Kind::Clogged, node)),
            Action::Swizzle(nodes, over) => {
                for node in each(nodes) {
                    // Its last step also releases a node that was clogged before.
                    self.end(Kind::Clogged, node);
                    self.begin(Kind::Swizzled, node, None).until = Some(self.now + *over);
                }
            }
            Action::Partition(sides) => self.partition(sides),
            Action::Cut(links) => {
                links.iter().flat_map(directions).for_each(|link| self.ensure(Kind::Cut, link));
            }
            Action::Heal(links) if links.is_empty() => {
                self.end_partition();
                for target in std::mem::take(&mut self.healable) {
                    self.end_if(target, &|open| is_healable(open.kind));
                }
            }
            Action::Heal(links) => links.iter().for_each(|link| self.heal(link)),
            Action::Shape(link, change) => self.shape(link, change, model.usual_link()),
            Action::Drop(id)
            | Action::Delay(id, _)
            | Action::Duplicate(id)
            | Action::Deliver(id) => {
                self.push(Kind::Momentary, Target::Link(id.from, id.to));
            }
            Action::Fire(node, _) => {
                self.push(Kind::Momentary, Target::Node(*node));
            }
            Action::Input(node, text) => {
                let kind = model.input_kind(*node, text);
                self.input(Input { node: *node, action: self.action, kind });
            }
        }
    }

    fn crash(&mut self, node: NodeId) {
        self.deferred.retain(|input| input.node != node);
        self.end_if(Target::Node(node), &|open| match &open.input {
            Some(input) => !input.survives_crash,
            None => matches!(open.kind, Kind::Paused | Kind::Slow),
        });
        self.ensure(Kind::Down, Target::Node(node));
    }

    fn wipe(&mut self, node: NodeId) {
        self.push(Kind::Momentary, Target::Node(node));
        self.end_if(Target::Node(node), &|open| open.input.is_some());
        self.crash(node);
    }

    fn resume(&mut self, node: NodeId) {
        self.end(Kind::Paused, Target::Node(node));
        let due: Vec<Input> = self.deferred.extract_if(.., |input| input.node == node).collect();
        due.into_iter().for_each(|input| self.input(input));
    }

    fn input(&mut self, input: Input) {
        let node = Target::Node(input.node);
        if input.kind == InputKind::REQUEST || self.is(Kind::Down, node) {
            return;
        }
        if self.is(Kind::Paused, node) {
            return self.deferred.push(input);
        }

        let Input { kind, action, .. } = input;
        self.end_if(node, &|open| {
            let (Kind::Condition(condition), Some(earlier)) = (open.kind, &open.input) else {
                return false;
            };
            let is_same_part = kind.part == earlier.part;
            let is_repaired =
                kind.ends.contains(&condition) && (is_same_part || kind.part.is_none());
            is_repaired || is_same_part && kind.begins == Some(condition)
        });
        if let Some(condition) = kind.begins {
            let until = kind.duration.map(|duration| self.now + duration);
            let episode = self.begin(Kind::Condition(condition), node, Some(kind));
            (episode.action, episode.until) = (action, until);
        } else if kind.is_fault {
            self.push(Kind::Momentary, node).action = action;
        }
    }

    fn shape(&mut self, link: &Link, change: &LinkChange, usual: LinkSettings) {
        let LinkChange { latency, loss, duplication, order } = *change;
        let delay = |settings| Network::from(settings).delay();
        for link in directions(link) {
            self.set(Kind::Loss, link, loss.map(|share| share > usual.loss));
            self.set(Kind::Duplication, link, duplication.map(|share| share > usual.duplication));
            // A user repairs a slow link with any low latency, and rarely with exactly the usual one.
            let was_changed = self.open_at(link).iter().any(|open| open.kind == Kind::Latency);
            let is_unusual = |latency| match was_changed {
                true => delay(LinkSettings { latency, ..usual }) > delay(usual),
                false => latency != usual.latency,
            };
            self.set(Kind::Latency, link, latency.map(is_unusual));
            let reorders = |order| order == Order::Any && usual.order == Order::Fifo;
            self.set(Kind::Reordering, link, order.map(reorders));
        }
    }

    fn partition(&mut self, sides: &[Vec<NodeId>]) {
        self.end_partition();
        if sides.iter().filter(|side| !side.is_empty()).count() < 2 {
            return;
        }

        let nodes = sides.iter().flatten().max().map_or(0, |last| last.index() + 1);
        let mut cuts = Cuts::none(nodes);
        cuts.partition(sides, self.now);
        self.partition = Some(Partition { episode: self.episodes.len(), cuts, nodes });
        self.push(Kind::Partition { is_partial: false }, Target::Network);
    }

    fn heal(&mut self, link: &Link) {
        directions(link).for_each(|link| self.end(Kind::Cut, link));

        let Some(Partition { episode, cuts, nodes }) = &mut self.partition else { return };
        if link.from.max(link.to).index() < *nodes {
            cuts.heal(*link);
        }
        if cuts.is_none() {
            self.end_partition();
        } else if cuts.healed().next().is_some() {
            self.episodes[*episode].kind = Kind::Partition { is_partial: true };
        }
    }

    fn end_partition(&mut self) {
        if let Some(partition) = self.partition.take() {
            self.episodes[partition.episode].until = Some(self.now);
        }
    }

    /// Begins an episode, unless the target already has one of this kind.
    fn ensure(&mut self, kind: Kind, target: Target) {
        if !self.is(kind, target) {
            self.begin(kind, target, None);
        }
    }

    /// Gives a setting a new value, which is faulty or not. `None` leaves the setting as it is.
    fn set(&mut self, kind: Kind, target: Target, is_faulty: Option<bool>) {
        let Some(is_faulty) = is_faulty else { return };
        self.end(kind, target);
        if is_faulty {
            self.begin(kind, target, None);
        }
    }

    fn begin(&mut self, kind: Kind, target: Target, input: Option<InputKind>) -> &mut Episode {
        let episode = self.episodes.len();
        self.open_at(target).push(Open { episode, kind, input });
        if is_healable(kind) {
            self.healable.push(target);
        }
        self.push(kind, target)
    }

    fn push(&mut self, kind: Kind, target: Target) -> &mut Episode {
        let until = (kind == Kind::Momentary).then_some(self.now);
        let index = self.episodes.len();
        self.episodes.push(Episode { kind, target, from: self.now, until, action: self.action });
        &mut self.episodes[index]
    }

    fn end(&mut self, kind: Kind, target: Target) {
        self.end_if(target, &|open| open.kind == kind);
    }

    fn end_if(&mut self, target: Target, ends: &dyn Fn(&Open) -> bool) {
        for open in std::mem::take(self.open_at(target)) {
            if ends(&open) {
                let until = &mut self.episodes[open.episode].until;
                *until = Some(until.unwrap_or(Time::NEVER).min(self.now));
            } else {
                self.open_at(target).push(open);
            }
        }
    }

    fn is(&mut self, kind: Kind, target: Target) -> bool {
        self.open_at(target).iter().any(|open| open.kind == kind)
    }

    fn open_at(&mut self, target: Target) -> &mut Vec<Open> {
        let row = match target {
            Target::Node(node) | Target::Link(node, _) => node.index(),
            Target::Network => 0,
        };
        if self.open.len() <= row {
            self.open.resize_with(row + 1, VecMap::default);
        }
        self.open[row].get_or_insert_with(target, Vec::new)
    }
}

fn is_healable(kind: Kind) -> bool {
    matches!(kind, Kind::Cut | Kind::Clogged | Kind::Swizzled)
}

fn each(nodes: &[NodeId]) -> impl Iterator<Item = Target> {
    nodes.iter().copied().map(Target::Node)
}

fn directions(link: &Link) -> impl Iterator<Item = Target> + use<> {
    link.directions().map(|(from, to)| Target::Link(from, to))
}
