//! The syntax tree of a design: what its text says, with positions and comments. Names are not resolved yet.

use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::diagnostic::{Located, Message};

use super::settings::Settings;
use crate::decisions::Decision;
use crate::quantity::{Delay, Rate};

/// A position in the statements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The index of the line.
    pub line: usize,
    /// The offset in that line, in bytes.
    pub at: usize,
}

impl Position {
    /// An error or a warning about what is here.
    pub(crate) fn locate(self, message: impl Into<Message>) -> Located {
        Located { statement: self.line, at: self.at, message: message.into() }
    }
}

/// A name as it was written.
#[derive(Clone, Debug, Default)]
pub struct Name {
    pub text: String,
    pub position: Position,
}

/// The comments of a statement or a step, without their `#`.
#[derive(Clone, Debug, Default)]
pub struct Comments {
    /// Those on the lines above it.
    pub above: Vec<String>,
    /// The one at the end of its line.
    pub after: Option<String>,
}

/// A whole design.
#[derive(Clone, Debug, Default)]
pub struct Tree {
    /// The comments about the whole design: those above the first statement, up to the last empty one.
    pub preamble: Vec<String>,
    pub regions: Vec<Region>,
    pub distances: Vec<Distance>,
    pub blocks: Vec<Block>,
    pub edges: Vec<Edge>,
    pub promises: Vec<Promise>,
    pub decisions: Vec<DecisionLine>,
    /// The comments below the last statement.
    pub comments: Vec<String>,
    /// The blocks, operations (`block.operation`) and facts of lines with an error. Uses of them are no further
    /// errors.
    pub unread: Vec<String>,
}

/// `region eu-west-1 zones=3`
#[derive(Clone, Debug)]
pub struct Region {
    pub name: Name,
    pub settings: Settings,
    pub comments: Comments,
}

/// `distance eu-west-1 us-east-1 40ms`
#[derive(Clone, Debug)]
pub struct Distance {
    pub regions: [Name; 2],
    pub latency: Duration,
    pub comments: Comments,
}

/// The keyword of a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Kind {
    Load,
    /// A load of scheduled jobs.
    Cron,
    Service,
    External,
    /// A load balancer, which passes operations on.
    Balancer,
    Store,
    Cache,
    Broker,
}

/// `service api replicas=3`, with the operations below it.
#[derive(Clone, Debug)]
pub struct Block {
    pub kind: Kind,
    pub name: Name,
    /// Loads and cron jobs have them.
    pub arrivals: Option<Arrivals>,
    pub settings: Settings,
    pub operations: Vec<Operation>,
    pub comments: Comments,
}

/// When the requests of a load arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrivals {
    /// `open 80/s`: at random times.
    Open(Rate),
    /// `every 10ms`
    Every(Duration),
    /// `closed 50`: from users who wait for each response.
    Closed(u16),
    /// `once at 10s`
    Once(Duration),
}

/// `do …`, `on checkout: …` or `on events.placed group=mail: …`
#[derive(Clone, Debug)]
pub struct Operation {
    /// The broker, if it consumes events.
    pub broker: Option<Name>,
    /// The name of the operation or the event. For `do` it is empty, with the position of the keyword.
    pub name: Name,
    pub settings: Settings,
    pub steps: Vec<Step>,
    pub comments: Comments,
}

/// A step of an operation.
#[derive(Clone, Debug)]
pub struct Step {
    pub position: Position,
    pub act: Act,
    /// What follows a step without steps inside: `fail if 5%`, `fail for 5%`, `fail if balance < 10`.
    pub guard: Option<Condition>,
    pub comments: Comments,
}

/// What a step does.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "a tree is small, and not used while a design runs")]
pub enum Act {
    /// `work 5ms`
    Work(Delay),
    /// `wait 5ms`
    Wait(Delay),
    /// `price = pricing.quote via prices`, `stock.reserve undo stock.release`, `a.get & read db`
    Call {
        /// The variable for the result, if there is one request.
        into: Option<Name>,
        /// They are sent at the same time.
        requests: Vec<Request>,
        via: Option<Name>,
        undo: Option<Box<Request>>,
    },
    /// `send audit.log`: a call that nobody waits for.
    Send(Request),
    /// `total = price + 5`
    Assign(Name, Expression),
    /// `fact paid`, `fact held -1`
    Fact(Fact),
    /// `if balance < 10: …`, and the steps after `else:`
    If(Condition, Vec<Step>, Vec<Step>),
    /// `90%: …`: one alternative of a mix. The others are next to it.
    Alternative(Ppm, Vec<Step>),
    /// `try a.get else skip`; `try: …` and `else: …`. Without `else` the second list is empty.
    Try(Vec<Step>, Vec<Step>),
    /// `repeat 40: …`
    Repeat(u16, Vec<Step>),
    /// `transaction: …`, `transaction serializable: …`
    Transaction(Option<Isolation>, Vec<Step>),
    /// `lease locks for 5s: …`
    Lease(Row, Duration, Vec<Step>),
    /// `sweep orders for placed without paid after 2s: …`
    Sweep(Sweep, Vec<Step>),
    /// `unlock orders`: ends the transaction that a `lock` has begun, without a write.
    Unlock(Name),
    /// `return`, `return price`
    Return(Option<Expression>),
    /// `fail`: an error, which callers retry.
    Fail,
    /// `reject`: a refusal for business reasons, which they do not.
    Reject,
    /// `crash`: the process dies.
    Crash,
    /// `skip`
    Skip,
}

/// The requests for which a store has committed `begun` at least `age` ago, and none of `finished`.
#[derive(Clone, Debug)]
pub struct Sweep {
    pub store: Name,
    pub begun: Name,
    pub finished: Vec<Name>,
    pub age: Duration,
}

pattern::macros::choices! {
    /// The isolation level of a transaction.
    pub enum Isolation {
        /// Each read sees what was committed before it.
        ReadCommitted = "read-committed";
        /// All reads see what was committed before the first, and the first of two writers of a row wins.
        Snapshot = "snapshot";
        /// As if the transactions ran one after the other.
        Serializable = "serializable";
    }
}

/// What one block asks of another.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "a tree is small, and not used while a design runs")]
pub enum Request {
    /// `pay.charge`, `pay.charge with 10`; `publish events.placed` if the block is a broker.
    Operation(Call),
    /// `broadcast web.reload`: to all replicas.
    Broadcast(Call),
    /// `read accounts`, `read accounts from replica`
    Read(Row, Option<Source>),
    /// `scan accounts`, `scan accounts from replica`: a query of all shards.
    Scan(Name, Option<Source>),
    /// `lock accounts`, `lock accounts shared`
    Lock { row: Row, shared: bool },
    /// `lock table accounts`
    LockTable(Name),
    /// `write accounts balance - 10 if unchanged through balances fact paid publish events.paid`
    Write(Write),
    /// `invalidate balances`
    Invalidate(Row),
}

/// `pay.charge with 10`
#[derive(Clone, Debug)]
pub struct Call {
    pub block: Name,
    pub operation: Name,
    pub with: Option<Expression>,
}

/// A row of a store or an entry of a cache: `accounts` for the request's key, or `accounts[other]`.
#[derive(Clone, Debug)]
pub struct Row {
    pub block: Name,
    pub key: Option<Expression>,
}

pattern::macros::choices! {
    /// Which replica of a store serves a read.
    pub enum Source {
        /// The one that takes the writes.
        Primary = "primary";
        /// One of the others.
        Replica = "replica";
        /// Each in turn.
        Any = "any";
    }
}

/// A change of a row.
#[derive(Clone, Debug)]
pub struct Write {
    pub verb: Verb,
    pub row: Row,
    /// `add` has one, `delete` has none.
    pub value: Option<Expression>,
    /// `if unchanged`: only if the row still has the version that the operation has read.
    pub if_unchanged: bool,
    /// `through balances`: the cache that gets the value, too.
    pub through: Option<Name>,
    /// `fact paid`: it becomes true with the commit.
    pub fact: Option<Fact>,
    /// `publish events.paid`: it goes into the store's outbox with the commit.
    pub publish: Option<Call>,
}

pattern::macros::choices! {
    /// The first word of a change.
    pub enum Verb {
        Write = "write";
        Add = "add";
        Insert = "insert";
        Delete = "delete";
    }
}

/// `fact held -1`. Without an amount it is 1.
#[derive(Clone, Debug)]
pub struct Fact {
    pub name: Name,
    pub amount: Option<Expression>,
}

/// A sum: `balance - 10 + fee`.
#[derive(Clone, Debug)]
pub struct Expression {
    /// The variables, each with whether it is subtracted.
    pub variables: Vec<(bool, Name)>,
    /// The sum of the numbers.
    pub constant: i64,
}

/// When a step happens.
#[derive(Clone, Debug)]
pub enum Condition {
    /// `if 5%`: drawn each time.
    Chance(Ppm),
    /// `for 5%`: for this share of the requests, also when they are repeated.
    Share(Ppm),
    /// `if balance < 10`
    Compare(Expression, Comparison, Expression),
    /// `if x > 0 and x < 5 or 1%`: alternatives, each of conditions that all have to hold.
    AnyOf(Vec<Vec<Condition>>),
}

pattern::macros::choices! {
    /// How two numbers are compared.
    pub enum Comparison {
        Less = "<";
        AtMost = "<=";
        Equal = "=";
        Unequal = "!=";
        AtLeast = ">=";
        Greater = ">";
    }
}

/// `edge api -> pay timeout=1s`
#[derive(Clone, Debug)]
pub struct Edge {
    pub from: Name,
    pub to: Name,
    pub settings: Settings,
    pub comments: Comments,
}

/// A statement that begins with `promise`.
#[derive(Clone, Debug)]
pub struct Promise {
    pub position: Position,
    pub claim: Claim,
    pub comments: Comments,
}

/// A statement that begins with `accept` or `comment`.
#[derive(Clone, Debug)]
pub struct DecisionLine {
    pub position: Position,
    pub decision: Decision,
    pub comments: Comments,
}

/// What is promised. Words in brackets can be left out.
#[derive(Clone, Debug)]
pub enum Claim {
    /// `recovers within 10s`
    Recovers(Duration),
    /// `paid at most once`
    AtMostOnce(Name),
    /// `[placed =>] paid exactly once [within 5s]`
    ExactlyOnce { after: Option<Name>, fact: Name, within: Option<Duration> },
    /// `placed => paid within 5s`
    LeadsTo(Name, Name, Duration),
    /// `held = sold within 2s`
    Equal(Name, Name, Duration),
    /// `never paid and cancelled`; `never leaked` has the same fact twice.
    Never(Name, Name),
    /// `mailed in order for each key`
    InOrder(Name),
    /// `users answered within 2s for 99% [over 10s]`
    Answered { load: Name, within: Duration, share: Ppm, over: Option<Duration> },
    /// `99.9% of users succeed [over 10s]`
    Succeeds { load: Name, share: Ppm, over: Option<Duration> },
    /// `p99 of users < 300ms [over 10s]`
    Percentile { load: Name, share: Ppm, below: Duration, over: Option<Duration> },
    /// `RTO of users < 20s`
    Rto(Name, Duration),
    /// `own writes are read from orders`
    OwnWrites(Name),
    /// `no old leader overwrites orders`
    NoOldLeader(Name),
    /// `no lost update in accounts`
    NoLostUpdate(Name),
    /// `acknowledged writes stay in accounts`
    WritesStay(Name),
    /// `accounts >= 0`, with any comparison
    Bound(Name, Comparison, i64),
    /// `sum of accounts [and savings …] is constant [within 5s]`
    ConstantSum(Vec<Name>, Option<Duration>),
    /// `reads from accounts are at most 1s stale`
    Staleness(Name, Duration),
    /// `totals follows accounts within 5s`, `totals follows events.placed within 5s`
    Follows { view: Name, source: Name, event: Option<Name>, within: Duration },
    /// `lag of events < 1000`
    LagBelow(Name, u32),
    /// `lag of events < 5s`
    AgeBelow(Name, Duration),
    /// `queue of api < 50`
    QueueBelow(Name, u32),
}
