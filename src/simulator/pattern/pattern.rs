//! The trait that every protocol implements, and the handle that its handlers use.
//!
//! Handlers are pure state machines. They change their node and its disk. They ask [`Cx`] for
//! everything else; the world carries it out after them, and records it with its cause. A pattern
//! has no access to the network, to other nodes, or to pictures.

use std::borrow::Cow;
use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::clients::{Evidence, Journal, Testimony};
use crate::declare::{
    Cluster, Edge, Info, InputSpec, ParamSpec, Property, Safeguard, StatementError, StatementSpec,
    Tone,
};
use crate::editor::Editor;
use crate::figure::Illustration;
use crate::inputs::InputKind;
use crate::language::Language;
use crate::rewordings;
use crate::scope::Scope;
use crate::statistics::Statistics;
use crate::unused::Unused;
use crate::view::{MessageView, NodeView};
use kernel::action::{Action, Timed};
use kernel::clock::Clock;
use kernel::config::{Config, PropertyInfo};
use kernel::digest::Digest;
use kernel::effect::{Effect, Effects, Report};
use kernel::geography::Geography;
use kernel::history::{Call, Outcome};
use kernel::ids::{NodeId, Numbers, OpId, SpanId};
use kernel::order::remove;
use kernel::protocol::MessageHandle;
use kernel::rng::Rng;
use kernel::span::SpanStatus;
use kernel::time::{Duration, Time};
use slab::Slab;

/// A pattern. `self` has its parameters, which are constant during a run.
pub trait Pattern: Clone + Default + Send + Sync + 'static {
    /// Its name, roles, kinds of messages and timers, and documentation.
    const INFO: &'static Info;
    /// Its parameters.
    const PARAMS: &'static [ParamSpec<Self>];
    /// Its safeguards.
    const SAFEGUARDS: &'static [Safeguard<Self>];
    /// The parameters and safeguards that have no effect in some of its modes. A scenario that changes one there gets a
    /// warning.
    const UNUSED: &'static [Unused] = &[];
    /// Its properties, at most 128.
    const PROPERTIES: &'static [Property<Self>];
    /// The scopes of its properties, in the same order. [`properties!`](crate::properties) makes them.
    const SCOPES: &'static [Scope<Self>] = &[];
    /// Whether its checks call [`Cluster::message`], for which each delivered message is cloned.
    const CHECKS_MESSAGES: bool = false;
    /// The inputs that its nodes accept.
    const INPUTS: &'static [InputSpec];
    /// The statements that only its scenarios have.
    const STATEMENTS: &'static [StatementSpec] = &[];
    /// How people edit these statements without writing them.
    const EDITOR: Option<&'static Editor> = None;
    /// What the parser of scenarios needs to know of these statements.
    #[doc(hidden)]
    const LANGUAGE: Option<&'static dyn Language> = None;
    /// What derives its figure.
    #[doc(hidden)]
    const FIGURE: Option<Illustration<Self>> = None;
    /// The maximum number of records of a run that does not keep them.
    const RECORDS_MAX: u32 = kernel::limits::FORGOTTEN_MAX;

    // All of these are plain data. Two nodes, disks, timers or audits that hash alike are taken for
    // the same by the exhaustive mode, so that what makes no difference may stay out of the hash.
    /// The volatile state of a node. If roles differ, it is an enum with a variant for each.
    type Node: Clone + Debug + Hash + Send + Sync;
    /// The data that survives a crash. Changes are durable when the handler returns.
    type Disk: Clone + Debug + Default + Hash + Send + Sync;
    /// A message. Its hash is part of the run's digest, so it must not contain `usize` or floats.
    type Msg: HasKind + Clone + Debug + Hash + Send + Sync;
    /// A timer, identified by its value: setting it again replaces it.
    type Timer: HasKind + Copy + Ord + Debug + Hash + Send + Sync;
    /// An input, parsed from text before the run starts.
    type Input: Clone + Debug + Send + Sync;
    /// The memory of the checks, like the history variables of a specification.
    type Audit: Clone + Debug + Default + Hash + Send + Sync;

    /// Reads these statements, and returns them in their canonical form.
    fn read(&mut self, _statements: &[&str]) -> Result<Vec<String>, StatementError> {
        Ok(Vec::new())
    }
    /// Its declaration with these parameters and statements.
    fn info(&self) -> &'static Info {
        Self::INFO
    }
    /// Its properties with these parameters and statements: as many of [`Pattern::PROPERTIES`], from
    /// the first one on.
    fn headings(&self) -> Vec<PropertyInfo> {
        crate::config::headings::<Self>()
    }
    /// Changes parameters that cannot run as they are written, and returns a remark for users on each
    /// change, such as `voters=9 runs as voters=5, because there are only 5 servers`. Handlers never
    /// change a parameter themselves, and ignore only those in [`Pattern::UNUSED`].
    fn adjust(&mut self) -> Vec<String> {
        Vec::new()
    }
    /// Why a fault of a kind in [`Info::tolerates`] is outside the fault model all the same, such as a drift
    /// above a bound that a parameter declares. Searches inject no such fault.
    fn excludes(&self, _fault: &Action) -> Option<String> {
        None
    }
    /// The same for a fault that is only beyond a bound together with earlier ones, such as two clocks that
    /// drift in opposite directions.
    fn excludes_after(&self, _earlier: &[Timed], _fault: &Action) -> Option<String> {
        None
    }
    /// The input to the same node that takes back an input with a lasting effect, such as an error rate.
    /// Searches give it when they repair all faults.
    fn undo(&self, _node: NodeId, _input: &Self::Input) -> Option<String> {
        None
    }
    /// Checks whether the parameters are compatible; the error says why not.
    fn validate(&self) -> Result<(), String> {
        Ok(())
    }
    /// The number of nodes of each role, in the order of [`Info::roles`].
    fn topology(&self) -> Vec<u16>;
    /// Where the nodes are, if distance adds to the latency of links.
    fn geography(&self) -> Option<Geography> {
        None
    }
    /// For how long the transport sends a message again that a cut has lost, as TCP does. By default it stays lost.
    #[doc(hidden)]
    fn retransmits(&self, _from: NodeId, _to: NodeId, _: &Self::Msg) -> Option<Duration> {
        None
    }
    /// The name of a node for texts, such as `n0`.
    fn name(&self, node: NodeId) -> String {
        crate::names::name(self.info().roles, &self.topology(), node)
    }
    /// What pictures call a node, if that depends on the parameters. Otherwise it is called by its role.
    fn label(&self, _node: NodeId) -> Option<&'static str> {
        None
    }
    /// Parses an input; the error says what was expected.
    fn parse_input(&self, text: &str) -> Result<Self::Input, String> {
        Err(format!("“{text}” is not an input of this pattern: it has none"))
    }
    /// Checks whether a node accepts an input; the error says why not.
    fn accepts(&self, _node: NodeId, _input: &Self::Input) -> Result<(), String> {
        Ok(())
    }
    /// Whether an input to a node is a request, a fault or a repair. By default, every input is a request.
    fn input_kind(&self, _node: NodeId, _input: &Self::Input) -> InputKind {
        InputKind::REQUEST
    }

    /// A node boots, for the first time or after a crash.
    fn boot(&self, disk: &mut Self::Disk, cx: &mut Cx<Self>) -> Self::Node;
    /// A message arrives.
    fn on_message(
        &self,
        node: &mut Self::Node,
        disk: &mut Self::Disk,
        from: NodeId,
        msg: Self::Msg,
        cx: &mut Cx<Self>,
    );
    /// A timer expires. It is no longer set.
    fn on_timer(
        &self,
        node: &mut Self::Node,
        disk: &mut Self::Disk,
        timer: Self::Timer,
        cx: &mut Cx<Self>,
    );
    /// A node gets an input.
    fn on_input(
        &self,
        _node: &mut Self::Node,
        _disk: &mut Self::Disk,
        _input: &Self::Input,
        _cx: &mut Cx<Self>,
    ) {
    }

    /// The state of a node, as an index into the role's state diagram.
    fn state(&self, node: &Self::Node) -> u8;
    /// Whether a transition of a role can occur with these parameters and safeguards, under any fault or input.
    /// Pictures omit the others, and the states that only those connect. It has no effect on the run.
    fn allows(&self, _role: u8, _edge: &Edge) -> bool {
        true
    }
    /// Updates what several checks remember, after each event of a node and when it crashes or loses its
    /// disk. It runs before the checks, and unlike them also after their properties are violated.
    #[inline]
    fn observe(&self, _audit: &mut Self::Audit, _cluster: &Cluster<Self>, _node: NodeId) {}
    /// A fingerprint of all that the safety properties look at in a node. They are not checked again
    /// after an event that leaves it as it was. Without one, they are checked after every event.
    fn fingerprint(&self, _node: &Self::Node, _disk: &Self::Disk) -> Option<Digest> {
        None
    }

    /// About how many bytes the nodes, disks and checks take, if that can grow with the run. It counts toward
    /// the run's memory limit, and is asked for after some thousands of events.
    fn memory(&self, _audit: &Self::Audit, _cluster: &Cluster<Self>) -> u64 {
        0
    }
    /// The records per second that a node causes in any case, as long as no action disturbs it.
    #[doc(hidden)]
    fn least_record_rate(&self, _node: NodeId) -> u64 {
        0
    }
    /// The metrics of each part so far, if nodes count them. Every run with these statements has the same parts.
    fn statistics(&self, _cluster: &Cluster<Self>) -> Vec<Statistics> {
        Vec::new()
    }
    /// Adds to these metrics what only the checks know.
    #[doc(hidden)]
    fn count_damage(&self, _audit: &Self::Audit, _cluster: &Cluster<Self>, _: &mut [Statistics]) {}
    /// Tells the observer which harms its clients can suffer, and what the system holds now.
    #[doc(hidden)]
    fn testify(&self, _evidence: &Evidence<Self>, _testimony: &mut Testimony) {}
    /// Lets its nodes report to a tracer from now on. Returns whether they do.
    #[doc(hidden)]
    fn trace(&mut self, _tracer: crate::telemetry::Tracer) -> bool {
        false
    }

    /// The data to show of a running node.
    fn view(&self, node: &Self::Node, disk: &Self::Disk) -> NodeView;
    /// The data to show of a node that is down, from its disk.
    fn view_disk(&self, _disk: &Self::Disk) -> NodeView {
        NodeView::default()
    }
    /// The content of a message, without its kind, sender and receiver.
    fn describe(&self, _msg: &Self::Msg) -> MessageView {
        MessageView::default()
    }
}

/// A message or a timer, which has one of the declared kinds.
pub trait HasKind {
    /// The kind, as an index into [`Info::messages`] or [`Info::timers`].
    fn kind(&self) -> u8;
}

/// For patterns without timers.
impl HasKind for () {
    fn kind(&self) -> u8 {
        0
    }
}

/// The most effects of one event. A broadcast to the largest cluster has 65,535.
const EFFECTS_MAX: usize = 2_000_000;

/// The most random numbers that a handler may draw in one event.
pub(crate) const DRAWS_MAX: u64 = 10_000_000;

/// The interface of a handler: what it can read of its surroundings, and its effects.
///
/// A handler with millions of effects or random numbers in one event is in an endless loop. It panics, which
/// the command line and the page can report; a loop they could not interrupt.
pub struct Cx<'a, P: Pattern> {
    pub(crate) me: NodeId,
    pub(crate) config: &'a Config,
    pub(crate) clock: &'a Clock,
    pub(crate) at: Time,
    pub(crate) rng: &'a mut Rng,
    pub(crate) numbers: &'a mut Numbers,
    pub(crate) timers: &'a mut Vec<P::Timer>,
    pub(crate) messages: &'a mut Slab<P::Msg>,
    pub(crate) effects: &'a mut Effects,
    /// The observer's journal; an exploration has none.
    pub(crate) journal: Option<&'a mut Journal>,
    /// Whether the handler has read a clock for anything but a metric. Atomic, so that `Cx` is `Sync`.
    pub(crate) has_read_clock: AtomicBool,
    /// The first broken invariant that the handler has reported.
    pub(crate) bug: Option<&'static str>,
}

impl<'a, P: Pattern> Cx<'a, P> {
    /// The effects so far, to add one.
    #[inline]
    pub(crate) fn effects(&mut self) -> &mut Effects {
        assert!(
            self.effects.list.len() < EFFECTS_MAX,
            "endless loop: too many effects in one event"
        );
        self.effects
    }

    /// The node.
    pub fn me(&self) -> NodeId {
        self.me
    }

    /// The node's role, as an index into [`Info::roles`].
    pub fn role(&self) -> u8 {
        self.config.roles[self.me.index()]
    }

    /// The index of the node among those of its role, beginning with 0.
    pub fn index(&self) -> u16 {
        self.me.0 - self.config.ranges[usize::from(self.role())].start
    }

    /// All nodes of a role, in order.
    pub fn nodes(&self, role: u8) -> impl DoubleEndedIterator<Item = NodeId> + use<P> {
        self.config.ranges[usize::from(role)].clone().map(NodeId)
    }

    /// The other nodes of the node's role, in order.
    pub fn peers(&self) -> impl DoubleEndedIterator<Item = NodeId> + use<P> {
        let me = self.me;
        self.nodes(self.role()).filter(move |node| *node != me)
    }

    /// The name of a node, for texts.
    pub fn name(&self, id: NodeId) -> &'a str {
        self.config.names.of(id)
    }

    /// The time on the node's own clock, which may be wrong.
    pub fn now(&self) -> Time {
        self.has_read_clock.store(true, Ordering::Relaxed);
        self.clock.reading(self.at)
    }

    /// The time on the node's monotonic clock, which can drift, but is never set. Use it to measure
    /// how long something took.
    pub fn monotonic(&self) -> Time {
        self.has_read_clock.store(true, Ordering::Relaxed);
        self.clock.monotonic(self.at)
    }

    /// The node's own stream of random numbers.
    pub fn rng(&mut self) -> &mut Rng {
        self.rng
    }

    /// Sends a message to another node.
    pub fn send(&mut self, to: NodeId, msg: P::Msg) {
        // Borrowing the message before it is moved would cost a copy.
        let handle = self.messages.insert(msg);
        let kind = self.messages[handle].kind();
        self.effects().list.push(Effect::Send(to, kind, handle as MessageHandle));
    }

    /// Sets a timer to expire after a duration on the node's own clock, replacing an earlier one.
    pub fn set_timer(&mut self, timer: P::Timer, after: Duration) {
        let old = self.remove_timer(timer);
        self.push_timer(timer, old, after);
    }

    /// Sets a timer that is not set already. It looks for no earlier one, which takes long where many are
    /// set.
    pub fn add_timer(&mut self, timer: P::Timer, after: Duration) {
        debug_assert!(!self.timers.contains(&timer), "{timer:?} is set already");
        self.push_timer(timer, None, after);
    }

    /// Adds a timer that replaces the one that had the index `old`.
    fn push_timer(&mut self, timer: P::Timer, old: Option<u32>, after: Duration) {
        self.timers.push(timer);
        self.effects().list.push(Effect::SetTimer(timer.kind(), old, after));
    }

    /// Sets a timer for a periodic task. It first expires at a random time within the period, so
    /// that nodes do not all start at once. If the period is zero, it is not set. A random number
    /// is drawn in any case, so that this does not change others.
    pub fn set_staggered(&mut self, timer: P::Timer, every: Duration) {
        let first = self.rng.between(Duration::ZERO, every);
        if every > Duration::ZERO {
            self.set_timer(timer, first);
        }
    }

    /// Sets a timer for a periodic task. If the period is zero, it is not set.
    pub fn set_every(&mut self, timer: P::Timer, every: Duration) {
        if every > Duration::ZERO {
            self.set_timer(timer, every);
        }
    }

    /// The node's timers that are set.
    pub fn timers(&self) -> &[P::Timer] {
        self.timers
    }

    /// Cancels a timer, if it is set.
    pub fn cancel_timer(&mut self, timer: P::Timer) {
        if let Some(index) = self.remove_timer(timer) {
            self.effects().list.push(Effect::CancelTimer(index));
        }
    }

    /// Removes a timer, if it is set, and returns its index.
    fn remove_timer(&mut self, timer: P::Timer) -> Option<u32> {
        let index = self.timers.iter().position(|set| *set == timer)?;
        remove(self.timers, index);
        Some(index as u32)
    }

    /// Logs a short text for the table of events. Use `format_args!` for texts with several parts: the
    /// trials of a search do not write them.
    pub fn note(&mut self, text: impl Display) {
        let config = self.config;
        self.effects().note(config, &text);

        let rewordings = const { rewordings::of(P::INFO.id) };
        if !rewordings.is_empty() {
            rewordings::apply(rewordings, self.effects.reports.last_mut());
        }
    }

    /// Reports a broken internal invariant: a state that the pattern's code rules out under any fault and
    /// with any safeguard off. The reason says what is wrong, such as "no request is in flight". Do not use it
    /// for messages that can be stale or duplicated.
    ///
    /// Like a transition that the state diagram lacks, it violates the implicit property `state-diagram`, in
    /// runs, searches and explorations. The run continues.
    ///
    /// ```
    /// # use faultline_pattern::{Cx, Pattern};
    /// fn on_timeout<P: Pattern>(request: Option<u32>, cx: &mut Cx<P>) {
    ///     let Some(id) = request else { return cx.bug("no request is in flight") };
    ///     cx.note(format_args!("gives up request {id}"));
    /// }
    /// ```
    #[cold]
    pub fn bug(&mut self, reason: &'static str) {
        self.bug.get_or_insert(reason);
    }

    /// Marks the beginning of a request that the node makes by itself: see [`Info::workload`].
    /// `input` makes the same request. Nothing is recorded.
    pub fn workload(&mut self, input: impl Into<Cow<'static, str>>) {
        if let Some(journal) = &mut self.journal {
            journal.ledger.is_closed_loop = true;
        }
        if !self.config.forgets {
            self.effects().report(Report::Workload(input.into()));
        }
    }

    /// Begins an operation of a client, and returns its number for the answer.
    pub fn invoke(&mut self, call: Call) -> OpId {
        let op = OpId(self.numbers.operations);
        self.numbers.operations += 1;
        self.effects().report(Report::Invoke(op, call));
        op
    }

    /// Ends an operation of a client.
    pub fn complete(&mut self, op: OpId, outcome: Outcome) {
        self.effects().report(Report::Complete(op, outcome));
    }

    /// Reports a metric for the charts, by its index in [`Info::metrics`]. A level is reported when
    /// it changes; for a count, `value` is added.
    pub fn measure(&mut self, metric: impl Into<u8>, value: u32) {
        self.effects().list.push(Effect::Measure(metric.into(), value));
    }

    /// Reports a duration in milliseconds, since a time on this node's clock.
    pub fn measure_since(&mut self, metric: impl Into<u8>, began: Time) {
        let took = self.clock.reading(self.at).since(began).0 / 1_000;
        self.measure(metric, u32::try_from(took).unwrap_or(u32::MAX));
    }

    /// Begins a span. Its trace and parent come from messages.
    pub fn open(&mut self, trace: u32, parent: Option<SpanId>, name: impl Into<String>) -> SpanId {
        let span = SpanId(self.numbers.spans);
        self.numbers.spans += 1;
        self.effects().report(Report::Open(span, trace, parent, name.into()));
        span
    }

    /// Ends a span: [`Tone::Good`], or [`Tone::Bad`] if it failed.
    pub fn close(&mut self, span: SpanId, how: Tone) {
        let status = match how {
            Tone::Bad => SpanStatus::Error,
            Tone::Good => SpanStatus::Ok,
            Tone::Quiet | Tone::Leading | Tone::Trying => SpanStatus::Unset,
        };
        self.effects().report(Report::Close(span, status));
    }
}
