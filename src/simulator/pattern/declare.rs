//! The declaration of a pattern as data: names, state diagrams, parameters, safeguards and
//! properties. The page, the command line and the tests use only this.

use crate::Pattern;
use crate::fault::Fault;
use crate::value::{ParamKind, Slot};
use kernel::config::PropertyInfo;
use kernel::history::HistoryChecker;
use kernel::ids::NodeId;
use kernel::time::Duration;
use kernel::verdicts::Verdict;

pub use crate::cluster::{Cause, Cluster, Nodes};

/// The declaration of a pattern, without its parameters and properties.
#[derive(Debug)]
pub struct Info {
    /// Its id in scenarios, in kebab-case.
    pub id: &'static str,
    /// Its name.
    pub name: &'static str,
    /// The family in which the gallery lists it.
    pub family: &'static str,
    /// What it is for, in one sentence.
    pub summary: &'static str,
    /// A question that its stories answer, for the gallery.
    pub question: &'static str,
    /// Other words by which people look for it: products, and names of the problem.
    pub terms: &'static str,
    /// Its documentation in Markdown. Fenced `faultline` blocks are its stories. The page's program
    /// contains only those: see [`mod@crate::doc`].
    pub doc: &'static str,
    /// The default scenario for searches: the lines from `pattern` on, with a workload that can
    /// reveal violations.
    pub trial: &'static str,
    /// Other scenarios for searches without certain safeguards, by id, because these need another
    /// parameter or an input to have an effect.
    pub trials: &'static [(&'static str, &'static str)],
    /// The parameter and value that switch the automatic workload off, such as `request_every=0ms`.
    /// Empty if there is none.
    pub workload: &'static str,
    /// The default scenario for explorations: the smallest cluster in which every property can
    /// still be violated, as lines from `pattern` on.
    pub miniature: &'static str,
    /// The fault model: the kinds of fault under which its properties are meant to hold. What breaks
    /// after another fault is reported as outside the fault model. See also [`Pattern::excludes`].
    pub tolerates: &'static [Fault],
    /// The kinds of node.
    pub roles: &'static [Role],
    /// The roles and states in which a node leads others, or holds their lock.
    pub leading: &'static [(u8, u8)],
    /// The kinds of messages.
    pub messages: &'static [MessageKind],
    /// The kinds of timers.
    pub timers: &'static [TimerKind],
    /// What its nodes count or measure.
    pub metrics: &'static [Metric],
    /// The charts on the page.
    pub charts: &'static [Chart],
    /// The panel that the page shows beside the stage from the start.
    pub telling: StoryPanel,
    /// How nodes are arranged on the stage.
    pub arrangement: Arrangement,
    /// Pairs of roles that exchange messages. Links are drawn between their nodes. If empty, the
    /// defaults are: in a ring, all nodes except clients among themselves; in tiers, neighbouring
    /// tiers.
    pub links: &'static [(u8, u8)],
}

impl Info {
    /// An empty declaration, from which others can start.
    pub const EMPTY: Info = Info {
        id: "",
        name: "",
        family: "",
        summary: "",
        question: "",
        terms: "",
        doc: "",
        trial: "",
        trials: &[],
        workload: "",
        miniature: "",
        tolerates: Fault::SPARING_DISKS,
        roles: &[],
        leading: &[],
        messages: &[],
        timers: &[],
        metrics: &[],
        charts: &[],
        telling: StoryPanel::States,
        arrangement: Arrangement::Ring,
        links: &[],
    };
}

/// The panel that tells what happens in a pattern's stories.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryPanel {
    /// The state diagram of the node that a story is about.
    States,
    /// A chart, by its index.
    Chart(u8),
    /// The spans of a trace.
    Trace,
    /// What clients asked, and when they were answered.
    History,
}

/// How nodes are arranged on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrangement {
    /// Servers in a ring, with clients below.
    Ring,
    /// Columns by [`Role::tier`], from left to right.
    Tiers,
}

/// A kind of node.
#[derive(Debug)]
pub struct Role {
    /// The name of such a node, such as `server`.
    pub name: &'static str,
    /// Whether that name takes no article, like `payments`.
    pub is_proper_noun: bool,
    /// What the nodes' names begin with: `n` for `n0`, `n1`. Pictures call nodes by their role,
    /// but those with `n`, which are all alike, by these names. A role that a scenario declares has a
    /// whole word, which is the name of its node if there is only one.
    pub prefix: &'static str,
    /// Its shape.
    pub outline: Outline,
    /// Whether searches let such nodes fail. Clients do not.
    pub fails: bool,
    /// Its column in [`Arrangement::Tiers`], from the left.
    pub tier: u8,
    /// The space for its widgets, in cells.
    pub room: Room,
    /// Its state diagram. A node can boot into any state.
    pub diagram: Diagram,
}

impl Role {
    /// A server with default values, from which others can start.
    pub const NODE: Role = Role {
        name: "node",
        is_proper_noun: false,
        prefix: "n",
        outline: Outline::Circle,
        fails: true,
        tier: 0,
        room: Room::NONE,
        diagram: Diagram { states: &[], edges: &[] },
    };

    /// A client with default values, from which others can start.
    pub const CLIENT: Role =
        Role { name: "client", prefix: "c", outline: Outline::Square, fails: false, ..Role::NODE };
}

impl Role {
    /// Whether a label is a common noun: the role's name, perhaps after a qualifier, as in `payment user`.
    pub(crate) fn takes_article(&self, label: &str) -> bool {
        let is_qualified =
            label.starts_with(char::is_lowercase) && label.ends_with(&format!(" {}", self.name));
        !self.is_proper_noun && (label == self.name || is_qualified)
    }

    /// Whether a node with this name can have this role: the name is its prefix, with or without a number.
    /// No number follows a prefix that ends with a digit.
    pub fn has(&self, name: &str) -> bool {
        let number = name.strip_prefix(self.prefix);
        let is_numbered = !self.prefix.ends_with(|c: char| c.is_ascii_digit());
        number
            .is_some_and(|number| number.bytes().all(|digit| is_numbered && digit.is_ascii_digit()))
    }

    /// The index of the role of the node with this name. The node `api2` has the role `api2` if there is one,
    /// and otherwise the role `api`.
    #[doc(hidden)]
    pub fn index_of(roles: &[Role], name: &str) -> Option<usize> {
        let exact = roles.iter().position(|role| role.prefix == name);
        exact.or_else(|| roles.iter().position(|role| role.has(name)))
    }
}

/// Space for widgets, in cells of three or four characters. On a small stage there are fewer
/// columns, and widgets show their most important part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Room {
    /// The number of columns.
    pub columns: u8,
    /// The number of rows.
    pub rows: u8,
}

impl Room {
    /// No space.
    pub const NONE: Room = Room { columns: 0, rows: 0 };

    /// One row with so many cells.
    pub const fn row(columns: u8) -> Room {
        Room { columns, rows: 1 }
    }
}

/// The shape of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outline {
    /// A server.
    Circle,
    /// A client.
    Square,
    /// A store or a registry.
    Hexagon,
}

/// The states of a role and the transitions between them. Other transitions are violations.
#[derive(Debug)]
pub struct Diagram {
    /// The states, with their positions.
    pub states: &'static [State],
    /// The transitions.
    pub edges: &'static [Edge],
}

/// A state.
#[derive(Debug)]
pub struct State {
    /// Its name in the literature, such as `Follower`.
    pub name: &'static str,
    /// The tone of its colour.
    pub tone: Tone,
    /// Its position in the drawing, in percent of the width and height.
    pub place: (u8, u8),
}

/// The meaning of a state or message, which determines its colour and line style.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// Idle.
    Quiet,
    /// Leading others.
    Leading,
    /// Trying, or undecided.
    Trying,
    /// Successful.
    Good,
    /// Failed or refused.
    Bad,
}

/// A transition between two states.
#[derive(Debug)]
pub struct Edge {
    /// The index of the first state.
    pub from: u8,
    /// The index of the second state.
    pub to: u8,
    /// The reason for the transition, such as `timeout`.
    pub label: &'static str,
}

/// A kind of message.
#[derive(Debug)]
pub struct MessageKind {
    /// Its name in the literature, such as `AppendEntries`.
    pub name: &'static str,
    /// Its shape in flight.
    pub glyph: Glyph,
    /// Its colour in flight.
    pub tone: Tone,
    /// Who sends it, when, and why.
    pub help: &'static str,
}

/// The shape of a message in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Glyph {
    /// Carries data: a pointed box.
    Dart,
    /// A request: a filled triangle.
    Wedge,
    /// An answer: a ring.
    Ring,
    /// A negative answer: a ring with a bar.
    BarredRing,
    /// A request of a client: a small square.
    Square,
    /// An answer to a client: a hollow square.
    HollowSquare,
    /// A heartbeat: a dot.
    Dot,
    /// A command: a diamond.
    Diamond,
}

/// A kind of timer.
#[derive(Debug)]
pub struct TimerKind {
    /// The name of what expires, such as `election timeout`.
    pub name: &'static str,
    /// Whether it is drawn as a ring around its node.
    pub ring: bool,
}

/// A metric that nodes report with [`crate::Cx::measure`].
#[derive(Debug)]
pub struct Metric {
    /// Its name, such as `locks held`.
    pub name: &'static str,
    /// Its unit, such as `ms`; empty if it has none.
    pub unit: &'static str,
}

/// A chart over time, computed from the records of a run.
#[derive(Debug)]
pub struct Chart {
    /// Its title, with the unit of its values: `Requests at the server per 100 ms`.
    pub title: &'static str,
    /// The question that it answers, as a sentence.
    pub help: &'static str,
    /// Its form.
    pub form: Form,
    /// The length of the intervals in which values are aggregated.
    pub bucket: Duration,
    /// The series.
    pub series: &'static [Series],
}

/// The form of a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// A line for each series, with a common scale.
    Lines,
    /// Stacked bars for each interval.
    Bars,
    /// A lane for each series, with a mark for each interval that has a value. It compares what
    /// happens at the same time in different places.
    Lanes,
}

/// A series of a chart.
#[derive(Debug)]
pub struct Series {
    /// Its name, such as `admitted`.
    pub name: &'static str,
    /// The tone of its colour.
    pub tone: Tone,
    /// The source of its values.
    pub source: Source,
}

/// The source of a series' values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The number of sent messages of a kind in each interval.
    Sent(u8),
    /// The number of received messages of a kind in each interval.
    Delivered(u8),
    /// A metric that keeps its value until it changes, summed over all nodes. Crashed nodes count
    /// as 0.
    Level(u8),
    /// A metric that counts something, summed over each interval.
    Count(u8),
    /// A quantile of a metric in each interval, in thousandths: 500 is the median.
    Quantile(u8, u16),
}

/// A parameter of a pattern.
pub struct ParamSpec<P> {
    /// What there is to know of it.
    pub about: Param,
    /// Returns its field.
    pub field: fn(&mut P) -> Slot<'_>,
}

/// A parameter, without its field.
#[derive(Clone, Copy, Debug)]
pub struct Param {
    /// Its key in scenarios, such as `election_timeout`.
    pub key: &'static str,
    /// Its name on the page.
    pub label: &'static str,
    /// What it does, in one sentence.
    pub help: &'static str,
    /// The type and range of its values.
    pub kind: ParamKind,
}

/// A necessary part of a pattern that can be switched off to show what goes wrong without it.
pub struct Safeguard<P> {
    /// What there is to know of it.
    pub about: SafeguardInfo,
    /// Returns its field, which is true while it is on.
    pub field: fn(&mut P) -> &mut bool,
}

/// A safeguard, without its field.
#[derive(Clone, Copy, Debug)]
pub struct SafeguardInfo {
    /// Its id in scenarios, such as `up-to-date-check`.
    pub id: &'static str,
    /// Its name on the page.
    pub name: &'static str,
    /// What goes wrong without it, in one sentence.
    pub lesson: &'static str,
    /// The id of the property that can be violated without it.
    pub breaks: &'static str,
}

/// A property of a pattern.
pub struct Property<P: Pattern> {
    /// Its id, its sentence and its source; for a known limitation, why the protocol does not guarantee it.
    pub heading: PropertyInfo,
    /// For a known limitation that is a state: the check that holds for all nodes when it is over. What
    /// has happened once and for all has none.
    pub until: Option<AlwaysCheck<P>>,
    /// How it is checked.
    pub check: Check<P>,
}

/// How a property is checked.
pub enum Check<P: Pattern> {
    /// Safety: checked after each event of a node. Only that node has changed.
    Always(AlwaysCheck<P>),
    /// Liveness: a condition is met again and again. While all nodes and links work, it must never stay
    /// unmet for a whole allowance. Each action starts the allowance again.
    Eventually {
        /// Whether it has happened.
        happened: fn(&P, &P::Audit, &Cluster<P>) -> bool,
        /// If it has not happened: what is missing, as a sentence.
        awaited: fn(&P, &P::Audit, &Cluster<P>) -> String,
        /// The allowance. It depends on the parameters, and on the backlog when the wait begins.
        within: fn(&P, &Cluster<P>) -> Duration,
    },
    /// Checked after each answer to a client: all answers must be possible in a correct system.
    History(fn() -> Box<dyn HistoryChecker>),
}

/// Checks the node that has changed, and updates the memory of the checks.
pub type AlwaysCheck<P> = fn(&P, &mut <P as Pattern>::Audit, &Cluster<P>, NodeId) -> Verdict;

/// An input that a pattern accepts.
#[derive(Debug)]
pub struct InputSpec {
    /// A valid example, such as `put x=1`.
    pub example: &'static str,
    /// What it does, in one sentence.
    pub help: &'static str,
    /// The roles that accept it; empty if the scenario declares the roles, and the pattern says which
    /// node accepts it: see [`Pattern::accepts`].
    pub roles: &'static [u8],
}

/// A statement that only scenarios of one pattern have.
#[derive(Debug)]
pub struct StatementSpec {
    /// An example. Its first word is the keyword.
    pub example: &'static str,
    /// What it declares, in one sentence.
    pub help: &'static str,
}

impl StatementSpec {
    /// The keyword.
    pub fn word(&self) -> &'static str {
        self.example.split_whitespace().next().unwrap_or_default()
    }
}

/// An error in the statements of a pattern.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatementError {
    /// The index of the statement.
    pub statement: usize,
    /// The position in bytes from the start of its line.
    pub at: usize,
    /// The sentence, without a full stop.
    pub message: String,
}
