//! The compiled steps of an operation: a flat list of instructions with jumps.

use std::sync::Arc;

use kernel::action::Ppm;
use kernel::time::Duration;

use super::{BlockId, Comparison, EdgeId, FactId, Isolation, Source};
use crate::quantity::Delay;
use crate::text::tree::Verb;

/// The index of an instruction.
pub type Address = u16;

/// One thing that a request does.
#[derive(Debug)]
pub enum Instruction {
    Work(Delay),
    Wait(Delay),
    Call(Box<Call>),
    /// A call that nobody waits for.
    Send(Box<Request>),
    Assign(u8, Expression),
    /// Sets the value of the response.
    Result(Expression),
    Fact(FactId, Expression),
    /// Jumps unless the condition holds.
    Unless(Condition, Address),
    Jump(Address),
    /// Enters steps after whose failure the request continues at this address.
    Try(Address),
    /// Enters steps that are carried out so many times.
    Repeat(u16),
    /// Jumps back to the first of them, unless that was the last time.
    Again(Address),
    /// Enters a transaction: of all stores, or of only one. The address is that of the steps after it.
    Begin(Option<Isolation>, Option<BlockId>, Address),
    /// Enters steps that need a lease on a row.
    Acquire(EdgeId, Expression, Duration),
    /// Enters a sweep for requests of this age. A [`Query::Find`] follows, to which `Again` jumps back.
    Sweep(Duration),
    /// Acts for the request that was found. Without one, it asks the next of this many shards, or else jumps.
    Adopt(u16, Address),
    /// Leaves what was entered last: a transaction is committed, and a lease released.
    Leave,
    Fail,
    Reject,
    Crash,
}

impl Instruction {
    /// The call that it makes and waits for.
    pub fn call(&self) -> Option<&Call> {
        match self {
            Instruction::Call(call) => Some(call),
            _ => None,
        }
    }
}

/// Requests that are sent at the same time, and awaited.
#[derive(Debug)]
pub struct Call {
    pub requests: Vec<Request>,
    /// The variable for the result.
    pub into: Option<u8>,
    /// The edge to the cache that is asked first, and filled afterwards.
    pub via: Option<EdgeId>,
    /// The compensation that runs if a later step fails.
    pub undo: Option<Request>,
}

/// What one block asks of another.
#[derive(Debug)]
pub struct Request {
    pub edge: EdgeId,
    pub key: Expression,
    pub query: Query,
    /// If a sweep has this request too: a number that they share, from which their idempotency key is made.
    pub shared: Option<u32>,
}

/// What a request asks for.
#[derive(Debug)]
pub enum Query {
    /// An operation of a service, with its argument.
    Operation(u8, Expression),
    /// The same at all its replicas.
    Broadcast(u8, Expression),
    Publish(u8, Expression),
    Read(Source),
    Scan(Source),
    Lock {
        is_shared: bool,
    },
    LockTable,
    Write(Write),
    /// The value that a cache has for a key.
    Get,
    /// A change of that value.
    Set(Verb, Expression),
    Invalidate,
    /// The next request of a sweep.
    Find(Arc<Unfinished>),
}

/// The requests for which a store has committed `begun` at least `age` ago, and none of `finished`.
#[derive(Debug, Hash)]
pub struct Unfinished {
    /// `None` if no write commits it.
    pub begun: Option<FactId>,
    pub finished: Vec<FactId>,
    pub age: Duration,
}

/// A change of a row.
#[derive(Debug)]
pub struct Write {
    pub verb: Verb,
    pub value: Option<Expression>,
    pub if_unchanged: bool,
    /// The edge to the cache that gets the value, too.
    pub through: Option<EdgeId>,
    pub fact: Option<(FactId, Expression)>,
    /// Whether it has a fact, and a sweep looks at its store.
    pub is_swept: bool,
    /// The events that the store publishes, each with its edge to the broker.
    pub events: Vec<(EdgeId, u8, Expression)>,
}

/// A sum.
#[derive(Clone, Debug, Default)]
pub struct Expression {
    /// The operands, each with whether it is subtracted.
    pub operands: Vec<(bool, Operand)>,
    pub constant: i64,
}

/// A value that a request has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operand {
    Variable(u8),
    Key,
    /// A second key, which differs from the first.
    Other,
    /// The number of the request.
    Request,
    /// The argument of the call, or the value of the event.
    Value,
    /// The number of the innermost repetition, from 0.
    Index,
    /// The number of the node within its block.
    Replica,
}

/// When steps are carried out.
#[derive(Debug)]
pub enum Condition {
    Chance(Ppm),
    /// For this share of the requests. Each step has another salt, and so other requests.
    Share(Ppm, u32),
    Compare(Expression, Comparison, Expression),
    /// All conditions of one of these lists hold.
    AnyOf(Vec<Vec<Condition>>),
}

impl Operand {
    /// Those that every operation has, by name.
    pub const BUILT_IN: [(&str, Operand); 6] = [
        ("key", Operand::Key),
        ("other", Operand::Other),
        ("request", Operand::Request),
        ("value", Operand::Value),
        ("index", Operand::Index),
        ("replica", Operand::Replica),
    ];
}

impl Expression {
    pub fn constant(constant: i64) -> Expression {
        Expression { operands: Vec::new(), constant }
    }

    pub fn of(operand: Operand) -> Expression {
        Expression { operands: vec![(false, operand)], constant: 0 }
    }
}

/// Whether a comparison holds.
pub fn compare(left: i64, comparison: Comparison, right: i64) -> bool {
    match comparison {
        Comparison::Less => left < right,
        Comparison::AtMost => left <= right,
        Comparison::Equal => left == right,
        Comparison::Unequal => left != right,
        Comparison::AtLeast => left >= right,
        Comparison::Greater => left > right,
    }
}
