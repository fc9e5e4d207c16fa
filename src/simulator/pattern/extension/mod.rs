//! Gives a released pattern more parameters, messages, timers and inputs without changing its types.
//!
//! A new field in a public struct, or a new variant in a public enum, would break programs that list them all. So
//! a released pattern declares what it gains as an [`Extensible`], and the catalogue lists it as [`Extended`].
//! Its code stays one piece: handlers and checks read the new parameters from `cx.options()` and
//! `cluster.options()`. The released type by itself runs with their defaults, which must leave its runs as they were.

mod access;
mod declaration;
mod properties;

use std::convert::Infallible;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};

pub(crate) use access::Host;
pub use access::Options;

use crate::clients::{Evidence, Testimony};
use crate::declare::{
    Cluster, Edge, Info, InputSpec, MessageKind, ParamSpec, Property, Safeguard, TimerKind,
};
use crate::figure::Illustration;
use crate::scope::Scope;
use crate::view::{MessageView, NodeView};
use crate::{Cx, HasKind, InputKind, Pattern};
use declaration::Lists;
use kernel::action::{Action, Timed};
use kernel::digest::Digest;
use kernel::ids::NodeId;

/// What a pattern has gained since its release. The methods that end in `_with` replace those of [`Pattern`].
pub trait Extensible: Pattern {
    /// The new parameters and safeguards, declared with [`params!`](crate::params). A parameter with the key of a
    /// released one replaces it, which is how a choice gets more words.
    type Options: Parameters;
    /// The new messages, or [`Infallible`].
    type AddedMsg: HasKind + Clone + Debug + Hash + Send + Sync + 'static;
    /// The new timers, or [`Infallible`].
    type AddedTimer: HasKind + Copy + Ord + Debug + Hash + Send + Sync + 'static;
    /// The new inputs, or [`Infallible`].
    type AddedInput: Clone + Debug + Send + Sync;

    /// The declaration, with the stories and the trial that need an option.
    const INFO_WITH: &'static Info = Self::INFO;
    /// The kinds of the new messages.
    const ADDED_MESSAGES: &'static [MessageKind] = &[];
    /// The kinds of the new timers.
    const ADDED_TIMERS: &'static [TimerKind] = &[];
    /// The new inputs.
    const ADDED_INPUTS: &'static [InputSpec] = &[];

    /// A new message arrives.
    fn on_added_message(
        &self,
        _node: &mut Self::Node,
        _disk: &mut Self::Disk,
        _from: NodeId,
        _msg: Self::AddedMsg,
        _cx: &mut Cx<Self>,
    ) {
    }
    /// A new timer expires.
    fn on_added_timer(
        &self,
        _node: &mut Self::Node,
        _disk: &mut Self::Disk,
        _timer: Self::AddedTimer,
        _cx: &mut Cx<Self>,
    ) {
    }
    /// A node gets a new input.
    fn on_added_input(
        &self,
        _node: &mut Self::Node,
        _disk: &mut Self::Disk,
        _input: &Self::AddedInput,
        _cx: &mut Cx<Self>,
    ) {
    }
    /// Parses a new input; `None` if the text is not meant as one.
    fn parse_added_input(
        &self,
        _options: &Self::Options,
        _text: &str,
    ) -> Option<Result<Self::AddedInput, String>> {
        None
    }
    /// See [`Pattern::accepts`].
    fn accepts_added(&self, _node: NodeId, _input: &Self::AddedInput) -> Result<(), String> {
        Ok(())
    }
    /// See [`Pattern::input_kind`].
    fn added_input_kind(&self, _node: NodeId, _input: &Self::AddedInput) -> InputKind {
        InputKind::REQUEST
    }
    /// See [`Pattern::undo`].
    fn undo_added(&self, _node: NodeId, _input: &Self::AddedInput) -> Option<String> {
        None
    }
    /// See [`Pattern::describe`].
    fn describe_added(&self, _msg: &Self::AddedMsg) -> MessageView {
        MessageView::default()
    }

    /// See [`Pattern::adjust`]. An option that replaces a parameter passes its value on here.
    fn adjust_with(&mut self, _options: &mut Self::Options) -> Vec<String> {
        self.adjust()
    }
    /// See [`Pattern::validate`].
    fn validate_with(&self, _options: &Self::Options) -> Result<(), String> {
        self.validate()
    }
    /// See [`Pattern::allows`].
    fn allows_with(&self, _options: &Self::Options, role: u8, edge: &Edge) -> bool {
        self.allows(role, edge)
    }
    /// See [`Pattern::topology`].
    fn topology_with(&self, _options: &Self::Options) -> Vec<u16> {
        self.topology()
    }
    /// See [`Pattern::label`].
    fn label_with(&self, _options: &Self::Options, node: NodeId) -> Option<&'static str> {
        self.label(node)
    }
    /// See [`Pattern::excludes`].
    fn excludes_with(&self, _options: &Self::Options, fault: &Action) -> Option<String> {
        self.excludes(fault)
    }
    /// See [`Pattern::view`].
    fn view_with(&self, _: &Self::Options, node: &Self::Node, disk: &Self::Disk) -> NodeView {
        self.view(node, disk)
    }
}

/// A struct of parameters and safeguards. [`params!`](crate::params) implements this.
pub trait Parameters: Clone + Send + Sync + 'static {
    /// The default values.
    const DEFAULT: &'static Self;
    /// Its parameters.
    const PARAMETERS: &'static [ParamSpec<Self>];
    /// Its safeguards.
    const SWITCHES: &'static [Safeguard<Self>];
}

/// A released pattern with all that it has gained.
#[derive(Clone)]
pub struct Extended<P: Extensible> {
    /// Its released parameters.
    pub released: P,
    /// Its new ones.
    pub options: P::Options,
}

impl<P: Extensible> Default for Extended<P> {
    fn default() -> Extended<P> {
        Extended { released: P::default(), options: P::Options::DEFAULT.clone() }
    }
}

/// A message, a timer or an input of an extended pattern.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Either<R, A> {
    /// A released one.
    Released(R),
    /// A new one, after its kind among all.
    Added(u8, A),
}

impl<R, A> Either<R, A> {
    /// The released one, if it is that.
    pub fn released(&self) -> Option<&R> {
        match self {
            Either::Released(it) => Some(it),
            Either::Added(..) => None,
        }
    }
}

impl<R: HasKind, A> HasKind for Either<R, A> {
    fn kind(&self) -> u8 {
        match self {
            Either::Released(it) => it.kind(),
            Either::Added(kind, _) => *kind,
        }
    }
}

/// A released message hashes as it does by itself, so that digests stay.
impl<R: Hash, A: Hash> Hash for Either<R, A> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Either::Released(it) => it.hash(state),
            Either::Added(_, it) => (u8::MAX, it).hash(state),
        }
    }
}

impl<R: Debug, A: Debug> Debug for Either<R, A> {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Either::Released(it) => it.fmt(out),
            Either::Added(_, it) => it.fmt(out),
        }
    }
}

impl HasKind for Infallible {
    fn kind(&self) -> u8 {
        match *self {}
    }
}

impl<P: Extensible> Pattern for Extended<P> {
    const INFO: &'static Info = Lists::<P>::INFO;
    const PARAMS: &'static [ParamSpec<Self>] = Lists::<P>::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Self>] = Lists::<P>::SAFEGUARDS;
    const INPUTS: &'static [InputSpec] = Lists::<P>::INPUTS;
    const PROPERTIES: &'static [Property<Self>] = Lists::<P>::PROPERTIES;
    const SCOPES: &'static [Scope<Self>] = Lists::<P>::SCOPES;
    const UNUSED: &'static [crate::unused::Unused] = P::UNUSED;
    const CHECKS_MESSAGES: bool = P::CHECKS_MESSAGES;
    const FIGURE: Option<Illustration<Self>> = Illustration::of_released();
    const RECORDS_MAX: u32 = P::RECORDS_MAX;

    type Node = P::Node;
    type Disk = P::Disk;
    type Msg = Either<P::Msg, P::AddedMsg>;
    type Timer = Either<P::Timer, P::AddedTimer>;
    type Input = Either<P::Input, P::AddedInput>;
    type Audit = P::Audit;

    fn info(&self) -> &'static Info {
        let has_added = !P::ADDED_MESSAGES.is_empty() || !P::ADDED_TIMERS.is_empty();
        // The released pattern may vary its declaration with its parameters, which serves if it lacks nothing.
        let declared = self.released.info();
        let lacks_stories = declared.doc.len() < P::INFO_WITH.doc.len();
        if has_added || lacks_stories { Self::INFO } else { declared }
    }

    fn adjust(&mut self) -> Vec<String> {
        self.released.adjust_with(&mut self.options)
    }

    fn excludes(&self, fault: &Action) -> Option<String> {
        self.released.excludes_with(&self.options, fault)
    }

    fn excludes_after(&self, earlier: &[Timed], fault: &Action) -> Option<String> {
        self.released.excludes_after(earlier, fault)
    }

    fn undo(&self, node: NodeId, input: &Self::Input) -> Option<String> {
        match input {
            Either::Released(input) => self.released.undo(node, input),
            Either::Added(_, input) => self.released.undo_added(node, input),
        }
    }

    fn validate(&self) -> Result<(), String> {
        self.released.validate_with(&self.options)
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        self.released.allows_with(&self.options, role, edge)
    }

    fn topology(&self) -> Vec<u16> {
        self.released.topology_with(&self.options)
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        self.released.label_with(&self.options, node)
    }

    fn parse_input(&self, text: &str) -> Result<Self::Input, String> {
        match self.released.parse_added_input(&self.options, text) {
            Some(added) => added.map(|it| Either::Added(0, it)),
            None => self.released.parse_input(text).map(Either::Released),
        }
    }

    fn accepts(&self, node: NodeId, input: &Self::Input) -> Result<(), String> {
        match input {
            Either::Released(input) => self.released.accepts(node, input),
            Either::Added(_, input) => self.released.accepts_added(node, input),
        }
    }

    fn input_kind(&self, node: NodeId, input: &Self::Input) -> InputKind {
        match input {
            Either::Released(input) => self.released.input_kind(node, input),
            Either::Added(_, input) => self.released.added_input_kind(node, input),
        }
    }

    fn boot(&self, disk: &mut P::Disk, cx: &mut Cx<Self>) -> P::Node {
        self.handle(cx, |it, cx| it.boot(disk, cx))
    }

    fn on_message(
        &self,
        node: &mut P::Node,
        disk: &mut P::Disk,
        from: NodeId,
        msg: Self::Msg,
        cx: &mut Cx<Self>,
    ) {
        self.handle(cx, |it, cx| match msg {
            Either::Released(msg) => it.on_message(node, disk, from, msg, cx),
            Either::Added(_, msg) => it.on_added_message(node, disk, from, msg, cx),
        });
    }

    fn on_timer(
        &self,
        node: &mut P::Node,
        disk: &mut P::Disk,
        timer: Self::Timer,
        cx: &mut Cx<Self>,
    ) {
        self.handle(cx, |it, cx| match timer {
            Either::Released(timer) => it.on_timer(node, disk, timer, cx),
            Either::Added(_, timer) => it.on_added_timer(node, disk, timer, cx),
        });
    }

    fn on_input(
        &self,
        node: &mut P::Node,
        disk: &mut P::Disk,
        input: &Self::Input,
        cx: &mut Cx<Self>,
    ) {
        self.handle(cx, |it, cx| match input {
            Either::Released(input) => it.on_input(node, disk, input, cx),
            Either::Added(_, input) => it.on_added_input(node, disk, input, cx),
        });
    }

    fn state(&self, node: &P::Node) -> u8 {
        self.released.state(node)
    }

    fn observe(&self, audit: &mut P::Audit, cluster: &Cluster<Self>, node: NodeId) {
        self.check(cluster, |it, cluster| it.observe(audit, cluster, node));
    }

    fn fingerprint(&self, node: &P::Node, disk: &P::Disk) -> Option<Digest> {
        self.released.fingerprint(node, disk)
    }

    fn memory(&self, audit: &P::Audit, cluster: &Cluster<Self>) -> u64 {
        self.check(cluster, |it, cluster| it.memory(audit, cluster))
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        let Evidence { audit, journal, .. } = *evidence;
        let in_flight =
            evidence.in_flight.iter().filter_map(|message| message.released()).collect();
        self.check(evidence.cluster, |released, cluster| {
            released.testify(&Evidence { cluster, audit, in_flight, journal }, testimony);
        });
    }

    fn least_record_rate(&self, node: NodeId) -> u64 {
        self.released.least_record_rate(node)
    }

    fn view(&self, node: &P::Node, disk: &P::Disk) -> NodeView {
        self.released.view_with(&self.options, node, disk)
    }

    fn view_disk(&self, disk: &P::Disk) -> NodeView {
        self.released.view_disk(disk)
    }

    fn describe(&self, msg: &Self::Msg) -> MessageView {
        match msg {
            Either::Released(msg) => self.released.describe(msg),
            Either::Added(_, msg) => self.released.describe_added(msg),
        }
    }
}
