//! The released names of the crate `kernel`.

pub use ::kernel::REVISION;
pub mod action {
    pub use ::kernel::action::{Action, Link, LinkChange, LinkSettings, Order, Ppm, Timed};
}
pub mod blocks {
    pub use ::kernel::blocks::Blocks;
}
pub mod clock {
    pub use ::kernel::clock::{Clock, ClockChange, Drift, Offset};
}
pub mod clogs {
    pub use ::kernel::clogs::{Clogs, Step};
}
pub mod config {
    pub use ::kernel::config::{Config, PropertyInfo, nodes};
}
pub mod cuts {
    pub use ::kernel::cuts::Cuts;
}
pub mod digest {
    pub use ::kernel::digest::Digest;
}
pub mod dist {
    pub use ::kernel::dist::{LONG_TAIL, Latency};
}
pub mod effect {
    pub use ::kernel::effect::{Effect, Effects, REWORDED, Report};
}
pub mod flights {
    pub use ::kernel::flights::{Flight, Flights, InFlight};
}
pub mod geography {
    pub use ::kernel::geography::Geography;
}
pub mod history {
    pub use ::kernel::history::{Call, HistoryChecker, Key, Operation, Outcome, WorkloadRequest};
}
pub mod host {
    pub use ::kernel::host::{ActiveTimer, Armed, Host, NO_TICKET, Pending, Status};
}
pub mod ids {
    pub use ::kernel::ids::{MessageId, Names, NodeId, Numbers, OpId, RecordId, Seed, SpanId};
}
pub mod limits {
    pub use ::kernel::limits::{FORGOTTEN_MAX, Limit, RECORDS_MAX, WINDOW};
}
pub mod links {
    pub use ::kernel::links::{Delivery, Fate, Links};
}
pub mod liveness {
    pub use ::kernel::liveness::Wait;
}
pub mod narrate {
    pub use ::kernel::narrate::{Line, Machine, Narrator, Terms, Vocabulary};
}
pub mod order {
    pub use ::kernel::order::{QuantileMethod, by_key, quantile, remove};
}
#[deprecated(note = "use `config`")]
pub mod plan {
    pub use ::kernel::plan::{Config, Heading, Plan, PropertyInfo, nodes};
}
pub mod protocol {
    pub use ::kernel::protocol::{Call, MessageHandle, Parcel, Protocol};
}
pub mod quantity {
    pub use ::kernel::quantity::{LONGEST_LATENCY, parse_range, parse_share, write_range};
}
pub mod queue {
    pub use ::kernel::queue::{Owner, Queue, Rank, ScheduledEvent, Ticket};
}
pub mod record {
    pub use ::kernel::record::{EventKind, Loss, Record, Records, What};
}
pub mod rng {
    pub use ::kernel::rng::{Purpose, Rng};
}
pub mod span {
    pub use ::kernel::span::{SpanStatus, TraceSpan, Work};
}
#[deprecated(note = "use `vec_map`")]
pub mod table {
    pub use ::kernel::table::Table;
}
pub mod time {
    pub use ::kernel::time::{Duration, Span, Time};
}
pub mod trace {
    pub use ::kernel::trace::{Miss, NoOpAction, Recorder, Scribe, Trace};
}
pub mod vec_map {
    pub use ::kernel::vec_map::VecMap;
}
pub mod verdicts {
    pub use ::kernel::verdicts::{
        Breach, CheckFailure, PropertySet, Suspicion, Verdict, Verdicts, Violation, ViolationEvent,
        only,
    };
}
pub mod world {
    pub use ::kernel::world::{BEYOND, Env, World};
}
