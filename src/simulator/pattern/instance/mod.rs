//! A pattern in a world: its nodes, messages and timers, without their types.
//!
//! The world refers to messages and timers by index. An instance has their values, and calls the
//! handlers and the checks. This code is compiled for each pattern, so whatever needs no types is in `observations`
//! and in the checker.

mod observations;

use std::hash::{Hash, Hasher};
use std::mem::replace;
use std::rc::Rc;

use kernel::config::Config;
use kernel::digest::Digest;
use kernel::ids::{Names, NodeId, RecordId};
use kernel::order::remove;
use kernel::protocol::{Call, MessageHandle, Protocol};
use kernel::time::{Duration, Time};
use kernel::trace::Recorder;
use kernel::users::RequestLedger;
use kernel::verdicts::{PropertySet, only};
use kernel::world::World;
use slab::Slab;

use crate::Pattern;
use crate::bugs::Mutation;
use crate::checker::{self, Conditions, Moment, Occasion, PropertyKinds, Typed};
use crate::clients::{Evidence, Journal, Testimony};
use crate::cluster::{Cause, Trigger};
use crate::declare::{Cluster, Nodes};
use crate::figure::{Figure, Illustrated};
use crate::handler::{self, Event, Handled, Subject};
use crate::statistics::Statistics;
use crate::telemetry::Tracer;
use crate::view::{MessageView, NodeView, collect};
use observations::Observations;

pub use crate::checker::Progress;

/// What runs need of a pattern in addition to what the world needs. A checkpoint consists of clones
/// of this and of the world.
pub trait ErasedPattern: Protocol {
    /// The content of a message.
    fn describe(&self, parcel: MessageHandle) -> MessageView;
    /// The data to show of a node.
    fn view(&self, id: NodeId) -> NodeView;
    /// What is known of a property that is not violated, at a time up to the world's next event.
    fn progress(&self, world: &World, now: Time, index: usize) -> Progress;
    /// The keys of all that a liveness property waits for at such a time.
    fn outstanding(&self, world: &World, now: Time, index: usize) -> Vec<u64>;
    /// What a property assumes of the parameters or the network, if that is not so.
    fn unmet_assumption(&self, world: &World, index: usize) -> Option<String>;
    /// Whether a known limitation that was reached is over.
    fn is_over(&self, world: &World, now: Time, index: usize) -> bool;
    /// For how long a known limitation has lasted in all, to within half a second.
    fn limitation_time(&self, index: usize, now: Time) -> Option<Duration>;
    /// See [`Pattern::least_record_rate`].
    fn least_record_rate(&self, node: NodeId) -> u64;
    /// The metrics of each part, at a time up to the world's next event.
    fn statistics(&self, world: &World, now: Time) -> Vec<Statistics>;
    /// What the observer needs, at a time up to the world's next event.
    fn testimony(&self, world: &World, now: Time) -> Testimony;
    /// Since when a node has asked without any outcome, if a response is overdue.
    fn unanswered_since(&self, id: NodeId, now: Time) -> Option<Time>;
    /// [`Pattern::trace`].
    fn trace(&mut self, tracer: Tracer) -> bool;
    /// Derives the pattern's figure from now on. Returns whether that is new.
    fn illustrate(&mut self, world: &World) -> bool;
    /// That figure with a [`Cluster::subject`], at a time up to the world's next event.
    fn figure(&self, world: &World, now: Time, subject: Option<Time>) -> Option<Figure>;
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
    /// What the checks remember.
    audit: P::Audit,
    observations: Observations,
    /// What runs instead of the handlers, in tests.
    mutant: Option<Rc<Mutant<P>>>,
    /// What derives the figure, in a run that is drawn.
    illustrated: Option<Illustrated<P>>,
}

/// Changed handlers. As a closure, their code is only in programs that plant bugs.
type Mutant<P> = dyn Fn(&P, &Config, &mut Journal, Subject<P>, Event<P>) -> Handled;

/// The nodes, for checks.
#[derive(Clone)]
pub(crate) struct Members<P: Pattern> {
    list: Vec<Member<P>>,
    names: Rc<Names>,
    /// The event that was handled last.
    cause: Cause<P>,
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
    /// A pattern before the boot of its nodes, whose disks are empty.
    pub fn new(pattern: P, config: &Config) -> Instance<P> {
        let member =
            |_| Member { node: None, disk: P::Disk::default(), timers: Vec::new(), checked: None };
        let list = collect(config.roles.iter().map(member));
        Instance {
            pattern,
            members: Members { list, names: shared(&config.names), cause: Cause::NONE },
            messages: Slab::new(),
            audit: P::Audit::default(),
            observations: Observations::default(),
            mutant: None,
            illustrated: None,
        }
    }

    /// Gives the first nodes these disks.
    pub fn with_disks(mut self, disks: Vec<P::Disk>) -> Instance<P> {
        for (member, disk) in self.members.list.iter_mut().zip(disks) {
            member.disk = disk;
        }
        self
    }

    /// Plants a bug.
    pub fn with_mutation(mut self, mutation: &'static Mutation<P>) -> Instance<P> {
        self.mutant = Some(Rc::new(|pattern, config, journal, subject, event| {
            subject.lend(config, Some(journal), |node, disk, cx| {
                mutation.call(pattern, node, disk, event, cx)
            })
        }));
        self
    }

    /// Checks these safety properties, and what else an occasion calls for.
    fn check_on(
        &mut self,
        world: &mut World,
        recorder: &mut Recorder,
        on: Occasion,
        safety: PropertySet,
    ) {
        let Instance { pattern, members, audit, .. } = self;
        checker::check_event(pattern, members, audit, world, recorder, on, safety);
    }

    fn conditions(&self) -> Typed<'_, P> {
        Typed { pattern: &self.pattern, members: &self.members, audit: &self.audit }
    }

    /// Shows the illustrator what actions have done to the nodes.
    fn show_actions(&mut self, world: &World) {
        if let Some(illustrated) = &mut self.illustrated {
            illustrated.see_actions(&self.pattern, &self.members.at(world, world.now), world);
        }
    }

    /// Shows the illustrator the event that a node has just handled.
    #[cold]
    fn show_event(&mut self, world: &World, id: NodeId, call: &Call, event: &Event<P>) {
        let Some(illustrated) = &mut self.illustrated else { return };
        let handle = if let Call::Message(_, handle) = *call { Some(handle) } else { None };
        let cluster = self.members.at(world, world.now);
        illustrated.see_event(
            (&self.pattern, &cluster),
            (world, &self.messages),
            id,
            (event, handle),
        );
    }

    /// The nodes, for a check outside of an event.
    pub fn cluster(&self, record: RecordId, now: Time) -> Cluster<'_, P> {
        Cluster::new(&self.members, NodeId(0), record, now)
    }
}

impl<P: Pattern> ErasedPattern for Instance<P> {
    fn describe(&self, parcel: MessageHandle) -> MessageView {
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

    fn progress(&self, world: &World, now: Time, index: usize) -> Progress {
        let at = Moment::between_events(world, now);
        checker::progress(&self.conditions(), &self.observations.survivor_waits, at, index)
    }

    fn outstanding(&self, world: &World, now: Time, index: usize) -> Vec<u64> {
        self.conditions().outstanding(index, Moment::between_events(world, now))
    }

    fn unmet_assumption(&self, world: &World, index: usize) -> Option<String> {
        checker::unmet_assumption(&self.conditions(), world.links.usual().into(), index)
    }

    fn is_over(&self, world: &World, now: Time, index: usize) -> bool {
        self.conditions().is_over(index, Moment::between_events(world, now))
    }

    fn limitation_time(&self, index: usize, now: Time) -> Option<Duration> {
        self.observations.limitation_times.of(index, now)
    }

    fn least_record_rate(&self, node: NodeId) -> u64 {
        self.pattern.least_record_rate(node)
    }

    fn statistics(&self, world: &World, now: Time) -> Vec<Statistics> {
        let cluster = self.members.at(world, now);
        let mut parts = self.pattern.statistics(&cluster);
        self.pattern.count_damage(&self.audit, &cluster, &mut parts);
        parts
    }

    fn testimony(&self, world: &World, now: Time) -> Testimony {
        let evidence = Evidence {
            cluster: &self.members.at(world, now),
            audit: &self.audit,
            in_flight: collect(self.messages.iter().map(|(_, message)| message)),
            journal: &self.observations.journal,
        };
        let journal = self.observations.journal.clone();
        let mut testimony = Testimony { journal, ..Testimony::default() };
        self.pattern.testify(&evidence, &mut testimony);
        testimony
    }

    fn unanswered_since(&self, id: NodeId, now: Time) -> Option<Time> {
        self.observations.journal.ledger.unanswered_since(id, now)
    }

    fn trace(&mut self, tracer: Tracer) -> bool {
        self.pattern.trace(tracer)
    }

    fn illustrate(&mut self, world: &World) -> bool {
        let is_new = self.illustrated.is_none() && P::FIGURE.is_some();
        if is_new {
            self.illustrated = Illustrated::new();
            self.show_actions(world);
        }
        is_new
    }

    fn figure(&self, world: &World, now: Time, subject: Option<Time>) -> Option<Figure> {
        let mut cluster = self.members.at(world, now);
        cluster.subject = subject;
        Some(self.illustrated.as_ref()?.figure(&self.pattern, &cluster))
    }

    fn check_input(&self, text: &str) -> Result<(), String> {
        self.pattern.parse_input(text).map(|_| ())
    }

    fn another(&self) -> Box<dyn ErasedPattern> {
        Box::new(self.clone())
    }
}

impl<P: Pattern> Protocol for Instance<P> {
    fn handle(&mut self, world: &mut World, config: &Config, id: NodeId, call: &Call) -> u8 {
        self.observations.begin_event(world, id);
        let member = &mut self.members.list[id.index()];
        let host = &mut world.hosts[id.index()];
        let input;
        let event: Event<P> = match *call {
            Call::Boot => Event::Boot,
            Call::Message(from, parcel) => match self.messages.try_remove(parcel as usize) {
                Some(message) => Event::Message(from, message),
                None => return host.state,
            },
            Call::Timer(index) => Event::Timer(remove(&mut member.timers, index)),
            Call::Input(text) => match self.pattern.parse_input(text) {
                Ok(read) => {
                    input = read;
                    self.observations.journal.ledger.begin_input();
                    Event::Input(&input)
                }
                // Inputs are checked before the run starts, so this never happens.
                Err(_) => return host.state,
            },
        };
        self.members.cause.set(&event);
        let shown = (P::FIGURE.is_some() && self.illustrated.is_some()).then(|| event.copy());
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
        let handled = match &self.mutant {
            None => subject.lend(config, Some(&mut self.observations.journal), |node, disk, cx| {
                handler::call(&self.pattern, node, disk, event, cx);
            }),
            Some(mutant) => {
                mutant(&self.pattern, config, &mut self.observations.journal, subject, event)
            }
        };
        let state = member.node.as_ref().map_or(host.state, |node| self.pattern.state(node));
        if !P::INFO.leading.is_empty() && (state != host.state || matches!(call, Call::Boot)) {
            let leads = P::INFO.leading.contains(&(config.roles[id.index()], state));
            self.observations.journal.ledger.leadership.set(world.now, id, leads);
        }
        self.observations.end_event(world, id, handled);
        if let Some(event) = &shown {
            self.show_event(world, id, call, event);
        }
        state
    }

    fn check(&mut self, world: &mut World, recorder: &mut Recorder, id: NodeId, record: RecordId) {
        let member = &mut self.members.list[id.index()];
        let node = member.node.as_ref();
        let now = node.and_then(|node| self.pattern.fingerprint(node, &member.disk));
        let changed = now.is_none() || replace(&mut member.checked, now) != now;
        let safety = if changed { const { PropertyKinds::of::<P>().safety } } else { 0 };
        let trigger = self.members.cause.trigger;
        self.check_on(world, recorder, Occasion { id, record, trigger }, safety);
    }

    fn prepare(&mut self, world: &mut World) {
        checker::prepare(&self.conditions(), world);
        world.set_forgotten_max(P::RECORDS_MAX);
        if let Some(geography) = self.pattern.geography() {
            world.links.set_geography(geography);
        }
    }

    fn memory(&self, world: &World) -> u64 {
        self.pattern.memory(&self.audit, &self.members.at(world, world.now))
    }

    fn check_crash(
        &mut self,
        world: &mut World,
        recorder: &mut Recorder,
        id: NodeId,
        record: RecordId,
    ) {
        self.observations.crash(world.now, id, record);
        let crash = Occasion { id, record, trigger: Trigger::Other };
        self.check_on(world, recorder, crash, const { PropertyKinds::of::<P>().after_crashes });
    }

    fn check_deadline(
        &mut self,
        world: &mut World,
        recorder: &mut Recorder,
        index: usize,
        id: NodeId,
        record: RecordId,
    ) {
        let deadline = Occasion { id, record, trigger: Trigger::Deadline };
        self.check_on(world, recorder, deadline, only(index));
    }

    fn poll(&mut self, world: &mut World, config: &Config) -> Option<Duration> {
        self.show_actions(world);
        let Instance { pattern, members, audit, observations, .. } = self;
        observations.poll(&Typed { pattern, members, audit }, world, config)
    }

    fn state_hash(&self, id: NodeId) -> Option<u64> {
        // Blocks that a scenario declares are never explored, so their hashes leave out most of their state.
        if const { P::LANGUAGE.is_some() } {
            return None;
        }
        let Member { node, disk, .. } = &self.members.list[id.index()];
        let mut digest = Digest::EMPTY;
        (node, disk).hash(&mut digest);
        Some(digest.finish())
    }

    fn ledger(&mut self) -> &mut dyn RequestLedger {
        &mut self.observations.journal.ledger
    }

    fn stop(&mut self, id: NodeId) {
        let member = &mut self.members.list[id.index()];
        member.node = None;
        member.timers.clear();
    }

    fn wipe(&mut self, id: NodeId) {
        self.members.list[id.index()].disk = P::Disk::default();
        self.observations.wipe(id);
    }

    fn label(&self, parcel: MessageHandle) -> String {
        self.describe(parcel).into_label()
    }

    fn hash(&self, parcel: MessageHandle, digest: &mut Digest) {
        if let Some(message) = self.messages.get(parcel as usize) {
            message.hash(digest);
        }
    }

    fn copy(&mut self, parcel: MessageHandle) -> MessageHandle {
        let Some(message) = self.messages.get(parcel as usize).cloned() else { return parcel };
        let copy = self.messages.insert(message) as MessageHandle;
        if let Some(illustrated) = &mut self.illustrated {
            illustrated.past.note_copy(parcel, copy);
        }
        copy
    }

    fn retransmits(&self, from: NodeId, to: NodeId, parcel: MessageHandle) -> Option<Duration> {
        self.pattern.retransmits(from, to, self.messages.get(parcel as usize)?)
    }

    fn discard(&mut self, parcel: MessageHandle) {
        self.messages.try_remove(parcel as usize);
    }
}

impl<P: Pattern> Members<P> {
    /// Whether a node is not down.
    pub(crate) fn runs(&self, id: NodeId) -> bool {
        self.list[id.index()].node.is_some()
    }

    /// The nodes in a world, for a check outside of an event.
    pub(crate) fn at<'a>(&'a self, world: &'a World, now: Time) -> Cluster<'a, P> {
        Moment::between_events(world, now).cluster(self)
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

    fn cause(&self) -> Option<&Cause<P>> {
        Some(&self.cause)
    }
}

/// The names for an instance and its copies. It is compiled once, not for each pattern.
#[inline(never)]
fn shared(names: &Names) -> Rc<Names> {
    Rc::new(names.clone())
}
