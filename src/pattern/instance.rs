//! A pattern in a world: its nodes, messages and timers, without their types.
//!
//! The world refers to messages and timers by index. An instance has their values, and calls the
//! handlers and the checks. This code is compiled for each pattern, so it is kept small.

use std::hash::Hash;
use std::mem::replace;
use std::rc::Rc;

use kernel::digest::Digest;
use kernel::ids::{Names, NodeId, RecordId};
use kernel::order::remove;
use kernel::plan::Plan;
use kernel::protocol::{Call, Parcel, Protocol};
use kernel::time::{Span, Time};
use kernel::trace::Scribe;
use kernel::world::World;
use slab::Slab;

use crate::Pattern;
use crate::declare::{AlwaysCheck, Check, Cluster, Nodes};
use crate::handler::{Event, Subject, handle};
use crate::view::{MessageView, NodeView, gathered};

/// What runs need of a pattern in addition to what the world needs. A checkpoint consists of clones
/// of this and of the world.
pub trait ErasedPattern: Protocol {
    /// The content of a message.
    fn describe(&self, parcel: Parcel) -> MessageView;
    /// The data to show of a node.
    fn view(&self, id: NodeId) -> NodeView;
    /// What a liveness property is waiting for, and its time limit; `None` if it is satisfied, or
    /// is no liveness property.
    fn awaited(&self, record: RecordId, now: Time, number: usize) -> Option<(String, Span)>;
    /// Whether a known limitation that was reached is over.
    fn is_over(&self, record: RecordId, now: Time, number: usize) -> bool;
    /// Checks an input; the error says what is wrong.
    fn check_input(&self, text: &str) -> Result<(), String>;
    /// A copy with the same memory.
    fn another(&self) -> Box<dyn ErasedPattern>;
}

impl Clone for Box<dyn ErasedPattern> {
    fn clone(&self) -> Box<dyn ErasedPattern> {
        (**self).another()
    }
}

/// The values of a pattern in a world.
#[derive(Clone)]
pub struct Instance<P: Pattern> {
    pattern: P,
    members: Members<P>,
    /// The messages in flight or waiting.
    messages: Slab<P::Msg>,
    audit: P::Audit,
}

/// The nodes, for checks.
#[derive(Clone)]
struct Members<P: Pattern> {
    list: Vec<Member<P>>,
    names: Rc<Names>,
}

#[derive(Clone)]
struct Member<P: Pattern> {
    /// `None` while it is down.
    node: Option<P::Node>,
    disk: P::Disk,
    /// Its active timers, with the same indexes as in its host.
    timers: Vec<P::Timer>,
    /// Its fingerprint when the safety properties were last checked.
    checked: Option<Digest>,
}

impl<P: Pattern> Instance<P> {
    /// The liveness properties, as bits.
    const LIVENESS: u64 = {
        let (mut bits, mut number) = (0, 0);
        while number < P::PROPERTIES.len() {
            if matches!(P::PROPERTIES[number].check, Check::Eventually { .. }) {
                bits |= 1 << number;
            }
            number += 1;
        }
        bits
    };

    /// A pattern before the boot of its nodes, whose disks are empty.
    pub fn new(pattern: P, plan: &Plan) -> Instance<P> {
        let member =
            |_| Member { node: None, disk: P::Disk::default(), timers: Vec::new(), checked: None };
        let list = gathered(plan.roles.iter().map(member));
        Instance {
            pattern,
            members: Members { list, names: shared(&plan.names) },
            messages: Slab::new(),
            audit: P::Audit::default(),
        }
    }

    /// The same with these disks for the first nodes.
    pub fn with_disks(mut self, disks: Vec<P::Disk>) -> Instance<P> {
        for (member, disk) in self.members.list.iter_mut().zip(disks) {
            member.disk = disk;
        }
        self
    }

    /// The nodes, for a check outside of an event.
    pub fn cluster(&self, record: RecordId, now: Time) -> Cluster<'_, P> {
        Cluster::new(&self.members, NodeId(0), record, now)
    }
}

impl<P: Pattern> ErasedPattern for Instance<P> {
    fn describe(&self, parcel: Parcel) -> MessageView {
        let message = self.messages.get(parcel as usize);
        message.map(|message| self.pattern.describe(message)).unwrap_or_default()
    }

    fn view(&self, id: NodeId) -> NodeView {
        let Member { node, disk, .. } = &self.members.list[id.index()];
        match node {
            Some(node) => self.pattern.view(node, disk),
            None => self.pattern.view_disk(disk),
        }
    }

    fn awaited(&self, record: RecordId, now: Time, number: usize) -> Option<(String, Span)> {
        let cluster = self.cluster(record, now);
        match P::PROPERTIES.get(number)?.check {
            Check::Eventually { happened, awaited, within } => {
                let open = !happened(&self.pattern, &self.audit, &cluster);
                open.then(|| {
                    (awaited(&self.pattern, &self.audit, &cluster), within(&self.pattern, &cluster))
                })
            }
            Check::Always(_) | Check::History(_) => None,
        }
    }

    fn is_over(&self, record: RecordId, now: Time, number: usize) -> bool {
        let until = P::PROPERTIES.get(number).and_then(|property| property.until);
        let (cluster, mut audit) = (self.cluster(record, now), self.audit.clone());
        let holds = |check: AlwaysCheck<P>| {
            cluster.ids().all(|id| check(&self.pattern, &mut audit, &cluster, id).is_ok())
        };
        until.is_some_and(holds)
    }

    fn check_input(&self, text: &str) -> Result<(), String> {
        self.pattern.parse_input(text).map(|_| ())
    }

    fn another(&self) -> Box<dyn ErasedPattern> {
        Box::new(self.clone())
    }
}

impl<P: Pattern> Protocol for Instance<P> {
    fn handle(&mut self, world: &mut World, plan: &Plan, id: NodeId, call: &Call) -> u8 {
        let member = &mut self.members.list[id.index()];
        let host = &mut world.hosts[id.index()];
        let input;
        let event = match *call {
            Call::Boot => Event::Boot,
            Call::Message(from, parcel) => match self.messages.try_remove(parcel as usize) {
                Some(message) => Event::Message(from, message),
                None => return host.state,
            },
            Call::Timer(place) => Event::Timer(remove(&mut member.timers, place)),
            Call::Input(text) => match self.pattern.parse_input(text) {
                Ok(read) => {
                    input = read;
                    Event::Input(&input)
                }
                // Inputs are checked before the run starts, so this never happens.
                Err(_) => return host.state,
            },
        };
        let subject = Subject {
            id,
            node: &mut member.node,
            disk: &mut member.disk,
            timers: &mut member.timers,
            clock: &host.clock,
            at: world.now,
            rng: &mut host.rng,
            numbers: &mut world.numbers,
            messages: &mut self.messages,
            effects: &mut world.effects,
        };
        handle(&self.pattern, plan, subject, event);
        member.node.as_ref().map_or(host.state, |node| self.pattern.state(node))
    }

    fn check(&mut self, world: &mut World, scribe: &mut Scribe, id: NodeId, record: RecordId) {
        let member = &mut self.members.list[id.index()];
        let node = member.node.as_ref();
        let now = node.and_then(|node| self.pattern.fingerprint(node, &member.disk));
        let mut open = world.verdicts.awaited() & Self::LIVENESS;
        if now.is_none() || replace(&mut member.checked, now) != now {
            open |= world.verdicts.open() & !Self::LIVENESS;
        }
        if open == 0 {
            return;
        }
        let mut cluster = Cluster::new(&self.members, id, record, world.now);
        cluster.asked = world.verdicts.asked();
        while open != 0 {
            let number = open.trailing_zeros() as usize;
            open &= open - 1;
            match P::PROPERTIES[number].check {
                Check::Always(check) => {
                    if let Err(suspicion) = check(&self.pattern, &mut self.audit, &cluster, id) {
                        world.breach(scribe, id, record, number, suspicion);
                    }
                }
                Check::Eventually { happened, within, .. } => {
                    if happened(&self.pattern, &self.audit, &cluster) {
                        world.verdicts.has_met(number);
                    } else {
                        world.verdicts.wait(number, &|| within(&self.pattern, &cluster));
                    }
                }
                // Histories are checked with each answer.
                Check::History(_) => {}
            }
        }
    }

    fn stop(&mut self, id: NodeId) {
        let member = &mut self.members.list[id.index()];
        member.node = None;
        member.timers.clear();
    }

    fn wipe(&mut self, id: NodeId) {
        self.members.list[id.index()].disk = P::Disk::default();
    }

    fn label(&self, parcel: Parcel) -> String {
        self.describe(parcel).into_label()
    }

    fn hash(&self, parcel: Parcel, digest: &mut Digest) {
        if let Some(message) = self.messages.get(parcel as usize) {
            message.hash(digest);
        }
    }

    fn copy(&mut self, parcel: Parcel) -> Parcel {
        match self.messages.get(parcel as usize).cloned() {
            Some(message) => self.messages.insert(message) as Parcel,
            None => parcel,
        }
    }

    fn discard(&mut self, parcel: Parcel) {
        self.messages.try_remove(parcel as usize);
    }
}

impl<P: Pattern> Nodes<P> for Members<P> {
    fn count(&self) -> u16 {
        self.list.len() as u16
    }

    fn node(&self, id: NodeId) -> Option<&P::Node> {
        self.list[id.index()].node.as_ref()
    }

    fn disk(&self, id: NodeId) -> &P::Disk {
        &self.list[id.index()].disk
    }

    fn name(&self, id: NodeId) -> &str {
        self.names.of(id)
    }
}

/// The names for an instance and its copies. It is compiled once, not for each pattern.
#[inline(never)]
fn shared(names: &Names) -> Rc<Names> {
    Rc::new(names.clone())
}
