//! What derives a pattern's figure, and what it sees of a run.
//!
//! Only runs that are drawn have an illustrator. It cannot change them, and checkpoints have copies of it.

use std::panic::{RefUnwindSafe, UnwindSafe};

use kernel::effect::Effect;
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::protocol::MessageHandle;
use kernel::time::Time;
use kernel::world::World;
use slab::Slab;

use super::{Figure, Outage};
use crate::cluster::Cluster;
use crate::handler::Event;
use crate::{HasKind, Pattern};

/// The number of outages that are remembered after their end.
const OUTAGES_MAX: usize = 64;

/// Derives the figure of a pattern. Its value is what the figure shows of the past, which must stay small.
pub trait Illustrator<P: Pattern>: Clone + Default + UnwindSafe + RefUnwindSafe + 'static {
    /// Sees a node after each of its events, and every node at the start and after each action.
    fn observe(&mut self, _pattern: &P, _cluster: &Cluster<P>, _step: &Step<P>) {}
    /// The figure at the time of the cluster.
    fn figure(&self, pattern: &P, cluster: &Cluster<P>) -> Figure;
}

/// What a node has just done.
pub struct Step<'a, P: Pattern> {
    /// The node.
    pub node: NodeId,
    /// The event that it has handled; none at the start, and after an action.
    pub event: Option<&'a Event<'a, P>>,
    /// When the message of that event was sent; otherwise the time of the step.
    pub sent_at: Time,
    world: &'a World,
    /// The messages in flight, by their handles.
    messages: &'a Slab<P::Msg>,
}

impl<'a, P: Pattern> Step<'a, P> {
    /// The sender and the message, if it has handled one.
    pub fn received(&self) -> Option<(NodeId, &'a P::Msg)> {
        match self.event? {
            Event::Message(from, message) => Some((*from, message)),
            Event::Boot | Event::Timer(_) | Event::Input(_) => None,
        }
    }

    /// The timer, if one has expired.
    pub fn expired(&self) -> Option<P::Timer> {
        match self.event? {
            Event::Timer(timer) => Some(*timer),
            Event::Boot | Event::Message(..) | Event::Input(_) => None,
        }
    }

    /// The messages that it has sent, each after its receiver.
    pub fn sent(&self) -> impl Iterator<Item = (NodeId, &'a P::Msg)> + use<'a, P> {
        let messages = self.messages;
        sends(self.world).filter_map(move |(to, handle)| Some((to, messages.get(handle)?)))
    }

    /// When a timer of this kind will expire, if the node has just set one.
    pub fn set(&self, timer: P::Timer) -> Option<Time> {
        due(self.world, self.node, timer.kind())
    }
}

fn sends(world: &World) -> impl Iterator<Item = (NodeId, usize)> {
    world.effects.list.iter().filter_map(|effect| match effect {
        Effect::Send(to, _, handle) => Some((*to, *handle as usize)),
        _ => None,
    })
}

fn due(world: &World, node: NodeId, kind: u8) -> Option<Time> {
    world.effects.list.iter().rev().find_map(|effect| match effect {
        Effect::SetTimer(set, _, after) if *set == kind => {
            Some(world.hosts[node.index()].clock.after(world.now, *after))
        }
        _ => None,
    })
}

/// The type of a pattern's illustrator, as a value.
pub struct Illustration<P: Pattern>(fn() -> Box<dyn Erased<P>>);

impl<P: Pattern> Illustration<P> {
    /// The value of [`Pattern::FIGURE`] for an illustrator.
    pub const fn by<I: Illustrator<P>>() -> Option<Illustration<P>> {
        Some(Illustration(|| Box::new(I::default())))
    }
}

trait Erased<P: Pattern>: UnwindSafe + RefUnwindSafe {
    fn see(&mut self, pattern: &P, cluster: &Cluster<P>, step: &Step<P>);
    fn draw(&self, pattern: &P, cluster: &Cluster<P>) -> Figure;
    fn copy(&self) -> Box<dyn Erased<P>>;
}

impl<P: Pattern, I: Illustrator<P>> Erased<P> for I {
    fn see(&mut self, pattern: &P, cluster: &Cluster<P>, step: &Step<P>) {
        self.observe(pattern, cluster, step);
    }

    fn draw(&self, pattern: &P, cluster: &Cluster<P>) -> Figure {
        self.figure(pattern, cluster)
    }

    fn copy(&self) -> Box<dyn Erased<P>> {
        Box::new(self.clone())
    }
}

/// The illustrator of a run.
pub(crate) struct Illustrated<P: Pattern> {
    illustrator: Box<dyn Erased<P>>,
    pub(crate) past: Past,
}

/// What is remembered for all illustrators. Its code is compiled once.
#[derive(Clone, Default)]
pub(crate) struct Past {
    /// When each message was sent, by its handle.
    sent_at: Vec<Time>,
    outages: Vec<Outage>,
    /// The number of actions that were seen.
    acted: Option<u32>,
}

impl<P: Pattern> Clone for Illustrated<P> {
    fn clone(&self) -> Illustrated<P> {
        Illustrated { illustrator: self.illustrator.copy(), past: self.past.clone() }
    }
}

impl<P: Pattern> Illustrated<P> {
    /// A new one, if the pattern has a figure.
    pub(crate) fn new() -> Option<Illustrated<P>> {
        P::FIGURE.map(|it| Illustrated { illustrator: it.0(), past: Past::default() })
    }

    /// Shows it an event whose effects are not carried out yet. `handle` is that of its message.
    pub(crate) fn see_event(
        &mut self,
        (pattern, cluster): (&P, &Cluster<P>),
        (world, messages): (&World, &Slab<P::Msg>),
        node: NodeId,
        (event, handle): (&Event<P>, Option<MessageHandle>),
    ) {
        let sent_at = self.past.note_event(world, handle);
        let step = Step { node, event: Some(event), sent_at, world, messages };
        self.illustrator.see(pattern, cluster, &step);
    }

    /// Shows it all nodes, if there was an action since it has last seen them.
    pub(crate) fn see_actions(&mut self, pattern: &P, cluster: &Cluster<P>, world: &World) {
        if self.past.note_actions(world) {
            let messages = &Slab::new();
            for node in cluster.ids() {
                let step = Step { node, event: None, sent_at: world.now, world, messages };
                self.illustrator.see(pattern, cluster, &step);
            }
        }
    }

    pub(crate) fn figure(&self, pattern: &P, cluster: &Cluster<P>) -> Figure {
        let mut figure = self.illustrator.draw(pattern, cluster);
        figure.outages.clone_from(&self.past.outages);
        figure
    }
}

impl Past {
    /// Notes the messages that an event has sent, and returns when its own was sent.
    fn note_event(&mut self, world: &World, handle: Option<MessageHandle>) -> Time {
        let sent_at = handle.map_or(world.now, |it| self.sent_at(it));
        sends(world).for_each(|(_, handle)| self.note_sent(handle, world.now));
        sent_at
    }

    /// Notes that the network has duplicated a message.
    pub(crate) fn note_copy(&mut self, original: MessageHandle, copy: MessageHandle) {
        self.note_sent(copy as usize, self.sent_at(original));
    }

    /// Messages from the first boots were sent before there was an illustrator.
    fn sent_at(&self, handle: MessageHandle) -> Time {
        self.sent_at.get(handle as usize).copied().unwrap_or(Time::ZERO)
    }

    fn note_sent(&mut self, handle: usize, at: Time) {
        self.sent_at.resize(self.sent_at.len().max(handle + 1), Time::ZERO);
        self.sent_at[handle] = at;
    }

    /// Begins and ends outages. Returns whether there was an action since the last call.
    fn note_actions(&mut self, world: &World) -> bool {
        if self.acted.replace(world.acted) == Some(world.acted) {
            return false;
        }
        let mut is_new: Vec<bool> = world.hosts.iter().map(|it| it.status != Status::Up).collect();
        is_new.push(!world.cuts.is_none());
        let (network, is_split) = (world.hosts.len(), !world.cuts.groups().0.is_empty());
        for outage in self.outages.iter_mut().filter(|it| it.to == Time::NEVER) {
            let (index, lasts) = match outage.node {
                Some((id, status)) => (id.index(), world.hosts[id.index()].status == status),
                None => (network, is_new[network] && outage.is_partition == is_split),
            };
            if lasts {
                is_new[index] = false;
            } else {
                outage.to = world.now;
            }
        }
        let ended = self.outages.iter().filter(|it| it.to != Time::NEVER).count();
        let mut surplus = ended.saturating_sub(OUTAGES_MAX);
        self.outages.retain(|it| {
            let goes = surplus > 0 && it.to != Time::NEVER;
            surplus -= usize::from(goes);
            !goes
        });
        for index in (0..=network).filter(|index| is_new[*index]) {
            let node = world.hosts.get(index).map(|host| (NodeId(index as u16), host.status));
            let is_partition = node.is_none() && is_split;
            self.outages.push(Outage { node, is_partition, from: world.now, to: Time::NEVER });
        }
        true
    }
}
