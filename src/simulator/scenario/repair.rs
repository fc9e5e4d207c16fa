//! The faults that are still active after a list of actions, and the actions that repair them. Only
//! the actions are read, so it makes no difference whether the search or the scenario added them.
//!
//! This is the state from which searches draw their next fault, so its lists and their order decide what a seed does.
//! It errs toward repairing too much. To say which faults last, read `run::faults`; a test keeps the two in agreement.

use kernel::action::{Action, Link, LinkChange, LinkSettings, Timed};
use kernel::clock::{ClockChange, Drift, Offset};
use kernel::ids::NodeId;
use kernel::lists::PushNew;
use kernel::time::Duration;

/// The change that corrects a clock.
pub const CLOCK_RESET: ClockChange = ClockChange { offset: Some(Offset(0)), drift: Some(Drift(0)) };

/// The faults that are active after some actions.
#[derive(Clone, Debug, Default)]
pub struct ActiveFaults {
    /// The settings of links without settings of their own.
    network: LinkSettings,
    /// The nodes that are down.
    pub down: Vec<NodeId>,
    /// The nodes that are paused.
    pub paused: Vec<NodeId>,
    /// The links that are cut one by one.
    pub cut: Vec<Link>,
    /// The links with settings of their own.
    pub shaped: Vec<Link>,
    /// Whether any link was given an order of its own.
    pub ordered: bool,
    /// Whether there is a partition.
    pub partitioned: bool,
    /// The nodes that are slow.
    pub slow: Vec<NodeId>,
    /// The nodes whose clocks were changed.
    pub clocks: Vec<NodeId>,
    /// The nodes that are clogged, or may be because of a swizzle.
    pub clogged: Vec<NodeId>,
}

impl ActiveFaults {
    /// No faults, in a network with these settings of links.
    pub fn none(network: LinkSettings) -> ActiveFaults {
        ActiveFaults { network, ..ActiveFaults::default() }
    }

    /// The faults that are active after these actions.
    pub fn after(actions: &[Timed], network: LinkSettings) -> ActiveFaults {
        let mut active = ActiveFaults::none(network);
        actions.iter().for_each(|timed| active.take(&timed.action));
        active
    }

    /// Takes the effect of an action into account.
    pub fn take(&mut self, action: &Action) {
        match action {
            Action::Crash(nodes) | Action::Wipe(nodes) => {
                self.paused.retain(|node| !nodes.contains(node));
                self.slow.retain(|node| !nodes.contains(node));
                self.down.extend_new(nodes.iter().copied());
            }
            Action::Restart(nodes) => self.down.retain(|node| !nodes.contains(node)),
            Action::Pause(nodes) => self.paused.extend_new(up(nodes, &self.down)),
            Action::Resume(nodes) => self.paused.retain(|node| !nodes.contains(node)),
            Action::Partition(_) => self.partitioned = true,
            Action::Cut(links) => self.cut.extend_new(links.iter().copied()),
            Action::Heal(links) if links.is_empty() => {
                self.partitioned = false;
                self.cut.clear();
                self.clogged.clear();
            }
            Action::Heal(links) => self.cut.retain(|link| !links.contains(link)),
            Action::Shape(link, change) => {
                self.ordered |= change.order.is_some();
                self.shaped.retain(|other| other != link);
                if *change != self.usual() {
                    self.shaped.push(*link);
                }
            }
            Action::Slow(nodes, Duration::ZERO) => self.slow.retain(|node| !nodes.contains(node)),
            Action::Slow(nodes, _) => self.slow.extend_new(up(nodes, &self.down)),
            Action::Clock(node, CLOCK_RESET) => self.clocks.retain(|other| other != node),
            Action::Clock(node, _) => self.clocks.extend_new([*node]),
            Action::Clog(nodes) | Action::Swizzle(nodes, _) => {
                self.clogged.extend_new(nodes.iter().copied())
            }
            // A swizzle in progress may clog the node again.
            Action::Unclog(_) => {}
            // These have no lasting effect.
            Action::Drop(_)
            | Action::Delay(..)
            | Action::Input(..)
            | Action::Duplicate(_)
            | Action::Deliver(_)
            | Action::Fire(..) => {}
        }
    }

    /// The change that gives a link the network's settings again. The order of messages is included
    /// only if some link was given another.
    pub fn usual(&self) -> LinkChange {
        LinkChange { order: self.ordered.then_some(self.network.order), ..self.network.into() }
    }

    /// The actions that repair everything.
    pub fn repairs(self) -> Vec<Action> {
        let mut repairs = Vec::new();
        if self.partitioned || !self.cut.is_empty() || !self.clogged.is_empty() {
            repairs.push(Action::Heal(Vec::new()));
        }
        let usual = self.usual();
        repairs.extend(self.shaped.into_iter().map(|link| Action::Shape(link, usual)));
        if !self.down.is_empty() {
            repairs.push(Action::Restart(self.down));
        }
        if !self.paused.is_empty() {
            repairs.push(Action::Resume(self.paused));
        }
        if !self.slow.is_empty() {
            repairs.push(Action::Slow(self.slow, Duration::ZERO));
        }
        repairs.extend(self.clocks.into_iter().map(|node| Action::Clock(node, CLOCK_RESET)));
        repairs
    }
}

fn up(nodes: &[NodeId], down: &[NodeId]) -> Vec<NodeId> {
    nodes.iter().copied().filter(|node| !down.contains(node)).collect()
}
