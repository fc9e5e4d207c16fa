//! What checks see: the state of all nodes, the event that is checked, and which nodes and links work.

use std::cell::{Cell, RefCell};

use kernel::action::LinkSettings;
use kernel::host::Status;
use kernel::ids::{NodeId, OpId, RecordId};
use kernel::time::{Duration, Time};
use kernel::verdicts::{CheckFailure, Verdict};
use kernel::world::World;

use crate::handler::Event;
use crate::scope::Network;
use crate::survivors::connects_survivors;
use crate::{HasKind, Pattern};
use kernel::lists::PushNew;

/// Why a check runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trigger {
    /// A message of this kind and from this node was handled.
    Message(u8, NodeId),
    /// A timer of this kind has expired.
    Timer(u8),
    /// A deadline of the check has come.
    Deadline,
    /// Anything else: a boot, an input, a crash, a poll.
    Other,
}

/// What checks can learn about an event, after its handler has consumed it.
#[derive(Clone)]
pub struct Cause<P: Pattern> {
    pub(crate) trigger: Trigger,
    message: Option<(NodeId, P::Msg)>,
}

impl<P: Pattern> Cause<P> {
    /// No event of the node, such as a crash.
    pub const NONE: Cause<P> = Cause { trigger: Trigger::Other, message: None };

    /// Becomes an event that is about to be handled. A new `Cause` would be copied with all its room for a message.
    #[inline]
    pub fn set(&mut self, event: &Event<P>) {
        self.message = None;
        self.trigger = match event {
            Event::Message(from, message) => {
                if P::CHECKS_MESSAGES {
                    self.message = Some((*from, message.clone()));
                }
                Trigger::Message(message.kind(), *from)
            }
            Event::Timer(timer) => Trigger::Timer(timer.kind()),
            Event::Boot | Event::Input(_) => Trigger::Other,
        };
    }
}

/// What a check asks for besides its verdict.
#[derive(Default)]
pub(crate) struct Requests {
    /// The nodes that it has named.
    pub(crate) named: RefCell<Vec<NodeId>>,
    /// When it wants to run again.
    pub(crate) deadline: Cell<Option<Time>>,
}

impl Requests {
    fn name(&self, id: NodeId) {
        self.named.borrow_mut().push_new(id);
    }

    fn check_at(&self, deadline: Time) {
        let earlier = self.deadline.get().unwrap_or(deadline);
        self.deadline.set(Some(earlier.min(deadline)));
    }
}

/// The state of all nodes, for checks.
pub struct Cluster<'a, P: Pattern> {
    pub(crate) nodes: &'a dyn Nodes<P>,
    /// The node of the checked event, with its state and disk. Most checks look at no other.
    changed: (NodeId, Option<&'a P::Node>, &'a P::Disk),
    /// The machines and the network; an exploration has none.
    pub(crate) world: Option<&'a World>,
    /// The nodes that count as crashed, so that their links do not count as cut: see `survivors`.
    pub(crate) cut_off: &'a [bool],
    trigger: Trigger,
    pub(crate) requests: Requests,
    pub(crate) subject: Option<Time>,
    /// The record of the checked event.
    pub record: RecordId,
    /// Its time.
    pub now: Time,
}

/// Provides the nodes for checks.
pub trait Nodes<P: Pattern> {
    /// The number of nodes.
    fn count(&self) -> u16;
    /// The volatile state of a node; `None` while it is down.
    fn node(&self, id: NodeId) -> Option<&P::Node>;
    /// A node's disk.
    fn disk(&self, id: NodeId) -> &P::Disk;
    /// A node's name.
    fn name(&self, id: NodeId) -> &str;
    /// The event that was handled last.
    fn cause(&self) -> Option<&Cause<P>> {
        None
    }
}

impl<'a, P: Pattern> Cluster<'a, P> {
    /// The nodes after an event of one of them.
    pub fn new(nodes: &'a impl Nodes<P>, id: NodeId, record: RecordId, now: Time) -> Self {
        let changed = (id, nodes.node(id), nodes.disk(id));
        let trigger = nodes.cause().map_or(Trigger::Other, |cause| cause.trigger);
        let (world, requests) = (None, Requests::default());
        Cluster {
            nodes,
            changed,
            world,
            cut_off: &[],
            trigger,
            requests,
            subject: None,
            record,
            now,
        }
    }

    /// The same in a world.
    pub(crate) fn within(self, world: &'a World, trigger: Trigger) -> Self {
        Cluster { world: Some(world), trigger, ..self }
    }

    /// For a figure: when the result came about that the run's story tells in the past tense.
    #[doc(hidden)]
    pub fn subject(&self) -> Option<Time> {
        self.subject
    }

    /// The volatile state of a node; `None` while it is down.
    pub fn node(&self, id: NodeId) -> Option<&P::Node> {
        if id == self.changed.0 { self.changed.1 } else { self.nodes.node(id) }
    }

    /// A node's disk.
    pub fn disk(&self, id: NodeId) -> &P::Disk {
        if id == self.changed.0 { self.changed.2 } else { self.nodes.disk(id) }
    }

    /// Whether the checked event is a message of this kind.
    pub fn received(&self, kind: impl Into<u8>) -> bool {
        let kind = kind.into();
        matches!(self.trigger, Trigger::Message(handled, _) if handled == kind)
    }

    /// The sender and the message, if the checked event is one. It needs [`Pattern::CHECKS_MESSAGES`].
    pub fn message(&self) -> Option<(NodeId, &P::Msg)> {
        debug_assert!(P::CHECKS_MESSAGES, "the pattern does not declare that it checks messages");
        let (from, message) = self.nodes.cause()?.message.as_ref()?;
        self.received(message.kind()).then_some((*from, message))
    }

    /// Whether the checked event is a timer of the same kind as this one.
    pub fn expired(&self, timer: P::Timer) -> bool {
        self.trigger == Trigger::Timer(timer.kind())
    }

    /// Runs the current safety check for the same node again at a time, after all events of that time,
    /// even if there is none. Only the earliest request counts, so the check asks for its next deadline
    /// when one has come.
    pub fn check_at(&self, deadline: Time) {
        self.requests.check_at(deadline);
    }

    /// Whether the check runs because of [`Cluster::check_at`]. Then the node has not changed, and
    /// [`Cluster::record`] is the event after which the check asked.
    pub fn is_deadline(&self) -> bool {
        self.trigger == Trigger::Deadline
    }

    /// What the clock of a node shows now, as [`Cx::now`](crate::Cx::now) would. [`Cluster::now`] is true
    /// time, which must not be compared with times that a node has noted.
    pub fn clock(&self, id: NodeId) -> Time {
        self.world.map_or(self.now, |world| world.hosts[id.index()].clock.reading(self.now))
    }

    /// The same for [`Cx::monotonic`](crate::Cx::monotonic).
    pub fn monotonic(&self, id: NodeId) -> Time {
        self.world.map_or(self.now, |world| world.hosts[id.index()].clock.monotonic(self.now))
    }

    /// The true time at which the clock of a node will show this, if nothing changes it. It is now if that is past.
    #[doc(hidden)]
    pub fn when(&self, id: NodeId, reading: Time) -> Time {
        self.after(id, reading.since(self.clock(id)))
    }

    /// The true time at which a duration will have passed on the clock of a node.
    #[doc(hidden)]
    pub fn after(&self, id: NodeId, duration: Duration) -> Time {
        match self.world {
            _ if duration.0 > Time::NEVER.0 / 4 => Time::NEVER,
            Some(world) => world.hosts[id.index()].clock.after(self.now, duration),
            None => self.now + duration,
        }
    }

    /// The network, without the faults of single links.
    pub fn network(&self) -> Network {
        self.world.map_or_else(LinkSettings::default, |world| world.links.usual()).into()
    }

    /// When the first and the last action so far were carried out, in true time.
    pub fn first_and_last_action(&self) -> Option<(Time, Time)> {
        let verdicts = &self.world?.verdicts;
        Some((verdicts.first_disturbed()?, verdicts.calm_since()))
    }

    /// Whether the liveness property with this index is stuck. If its condition includes that it is not, it
    /// stays stuck until the next action.
    pub fn is_stuck(&self, property: usize) -> bool {
        self.world.is_some_and(|World { verdicts, .. }| {
            let is_late = verdicts.waits(property).iter().any(|wait| wait.deadline() <= self.now);
            is_late && verdicts.awaits(property)
        })
    }

    /// Whether a node is paused.
    pub fn is_paused(&self, id: NodeId) -> bool {
        self.world.is_some_and(|world| world.hosts[id.index()].status == Status::Paused)
    }

    /// Whether a node runs, is neither paused nor slow, and has no drift.
    pub fn is_healthy(&self, id: NodeId) -> bool {
        self.node(id).is_some() && self.world.is_none_or(|it| it.hosts[id.index()].is_healthy())
    }

    /// Whether messages from one node to another are neither cut nor held, and their link has the
    /// network's settings.
    pub fn carries(&self, from: NodeId, to: NodeId) -> bool {
        from == to || self.world.is_none_or(|world| world.carries(from, to))
    }

    /// Whether no message gets from one node to another, because the link is cut or holds its messages.
    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        let blocks = |world: &World| world.cuts.blocks(from, to) || world.clogs.between(from, to);
        from != to && self.world.is_some_and(blocks)
    }

    /// Whether something works, but badly: a node is slow or drifts, or a link has its own settings. No
    /// timeout replaces a leader that still responds, however badly.
    pub fn has_gray_failure(&self) -> bool {
        let limps = |id| self.node(id).is_some() && !self.is_paused(id) && !self.is_healthy(id);
        self.ids().any(limps) || self.world.is_some_and(|it| it.links.shaped().next().is_some())
    }

    /// Whether two nodes are healthy, and the links between them work in both directions.
    pub fn are_connected(&self, a: NodeId, b: NodeId) -> bool {
        self.is_healthy(a) && self.is_healthy(b) && self.carries(a, b) && self.carries(b, a)
    }

    /// Whether all links work, and all nodes that are not down are healthy.
    pub fn has_only_crashes(&self) -> bool {
        let links_work = |it: &World| {
            connects_survivors(it, self.cut_off)
                && it.clogs.is_none()
                && it.links.shaped().next().is_none()
        };
        self.world.is_none_or(links_work)
            && self.ids().all(|id| self.node(id).is_none() || self.is_healthy(id))
    }

    /// Whether a majority of these servers are connected with each other and with all these
    /// clients. The other servers may have any fault.
    pub fn majority_reaches(&self, servers: &[NodeId], clients: &[NodeId]) -> bool {
        let reaches = |server: NodeId| {
            self.is_healthy(server) && clients.iter().all(|it| self.are_connected(server, *it))
        };
        let usable: Vec<NodeId> = servers.iter().copied().filter(|it| reaches(*it)).collect();
        has_clique(&usable, servers.len() / 2 + 1, &|a, b| self.are_connected(a, b))
    }

    /// Whether an operation began before the last action. A property that waits only for these says nothing
    /// about later ones; `each` in [`properties!`](crate::properties) gives every one its own allowance.
    pub fn counts(&self, op: OpId) -> bool {
        self.world.is_none_or(|world| op.0 < world.verdicts.asked())
    }

    /// Fails a check because of the current event.
    pub fn violation(&self, reason: String) -> Verdict {
        self.violation_since(reason, None)
    }

    /// Another node for which something is true, if it is true for this one.
    pub fn another(&self, id: NodeId, is: impl Fn(NodeId) -> bool) -> Option<NodeId> {
        if is(id) { self.ids().find(|other| *other != id && is(*other)) } else { None }
    }

    /// Fails a check if `found` is `Some`; `reason` describes it.
    pub fn violation_if<T>(&self, found: Option<T>, reason: impl FnOnce(T) -> String) -> Verdict {
        found.map_or(Ok(()), |found| self.violation(reason(found)))
    }

    /// Fails a check because of the current event and an earlier record.
    pub fn violation_since(&self, reason: String, earlier: Option<RecordId>) -> Verdict {
        Err(CheckFailure::of(reason, earlier, self.record))
    }

    /// All nodes.
    pub fn ids(&self) -> impl DoubleEndedIterator<Item = NodeId> + use<P> {
        (0..self.nodes.count()).map(NodeId)
    }

    /// The name of a node for the message of a violation, such as `n0`. It adds the node to those that the
    /// violation concerns, like [`Cluster::blame`].
    pub fn name(&self, id: NodeId) -> &str {
        self.blame(id);
        self.nodes.name(id)
    }

    /// Adds a node to those that the violation concerns, if the current check fails. Pictures mark them.
    pub fn blame(&self, id: NodeId) {
        self.requests.name(id);
    }
}

/// Blames the sender of the checked message, for a check that finds a wrong response at a client. Call it before
/// naming that client, so that pictures mark only the sender.
pub fn blame_sender<P: Pattern>(cluster: &Cluster<P>) {
    if let Trigger::Message(_, sender) = cluster.trigger {
        cluster.blame(sender);
    }
}

/// Whether so many of these nodes are all connected with each other.
fn has_clique(nodes: &[NodeId], size: usize, connected: &dyn Fn(NodeId, NodeId) -> bool) -> bool {
    size == 0
        || (0..(nodes.len() + 1).saturating_sub(size)).any(|first| {
            let later = nodes[first + 1..].iter().copied();
            let peers: Vec<NodeId> = later.filter(|it| connected(nodes[first], *it)).collect();
            has_clique(&peers, size - 1, connected)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bridge_connects_no_majority_of_five() {
        let nodes: Vec<NodeId> = (0..5).map(NodeId).collect();
        let star = |a: NodeId, b: NodeId| a.0 == 2 || b.0 == 2;
        assert!(has_clique(&nodes, 2, &star));
        assert!(!has_clique(&nodes, 3, &star));
        assert!(has_clique(&nodes, 3, &|a, b| star(a, b) || a.0 + b.0 == 7));
    }
}
