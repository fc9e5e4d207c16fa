//! Clocks and timestamps, as the page and the command line know them. The algorithms are in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, State, Timer};

use common::truetime::beyond_uncertainty;
use kernel::action::Action;
use pattern::prelude::*;
use properties::Audit;
use protocol::Node;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Clocks>;
type Cluster<'a> = pattern::declare::Cluster<'a, Clocks>;

params! {
    /// The parameters.
    pub struct Clocks {
        /// How many nodes have a replica of the register.
        nodes: u16 = 3, "Nodes", in 2..=5;
        /// The clock whose timestamps decide which write wins.
        clock: Clock = Clock::Hybrid, "Writes are ordered by";
        /// How far a clock may be from the true time, as TrueTime assumes. In Spanner it is a few milliseconds.
        uncertainty: Duration = ms(100), "TrueTime uncertainty (ε)", in ms(1)..=secs(5);
        /// The unit of the time in a Snowflake id.
        tick: Duration = ms(1), "Snowflake tick", in ms(1)..=secs(1);
        /// How often each node writes; with 0ms, only on request.
        every: Duration = secs(2), "Write interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A logical clock that ignores the timestamps it receives can order an effect before its cause.
        merges = "receive-rule", "Receive rule", breaks "causality";
        /// If a write is acknowledged before its TrueTime timestamp has passed, a later one can get an earlier
        /// timestamp.
        waits = "commit-wait", "Commit wait", breaks "external-consistency";
        /// A Snowflake generator that follows its clock backwards issues the same ids again.
        checks_clock = "clock-check", "Backward clock check", breaks "unique-ids";
        /// A generator that forgets its last id in a restart cannot tell that its clock was set back.
        saves_id = "saved-id", "Last id on disk", breaks "unique-ids";
        /// A generator that resets its sequence when it rejects a request repeats the ids of its last tick.
        keeps_sequence = "sequence-kept", "Sequence kept on rejection", breaks "unique-ids";
    }
}

choices! {
    /// A source of timestamps.
    pub enum Clock {
        /// The time of day on the node that accepts the write.
        Wall = "wall";
        /// A counter that jumps past every timestamp that the node receives.
        Lamport = "lamport";
        /// A counter for each node, which detects concurrent writes.
        Vector = "vector";
        /// A hybrid logical clock: the highest wall-clock time that the node has seen, and a counter.
        Hybrid = "hybrid";
        /// The upper end of an interval that contains the true time, with commit wait.
        TrueTime = "truetime";
        /// An id made of the wall-clock time, the node's number and a sequence number.
        Snowflake = "snowflake";
    }
}

metrics! {
    enum Metric {
        Kept = "writes kept";
        Discarded = "writes discarded";
        Rejected = "writes rejected";
    }
}

roles! { NODE = Role { diagram: State::DIAGRAM, ..Role::NODE }; }

inputs! {
    pub enum Input {
        /// A user of this node writes a new value to the register.
        Write = "write", for NODE;
    }
}

/// Ticks are long, so that a clock that was set back lands in a tick that already has an id.
const SNOWFLAKE_TRIAL: &str = "pattern clocks nodes=2 clock=snowflake tick=500ms every=200ms";

const INFO: Info = Info {
    id: "clocks",
    name: "Clocks and timestamps",
    family: "Consistency and replication",
    summary: "Wall, Lamport, vector and hybrid logical clocks and TrueTime stamp the same writes, and disagree \
              about their order.",
    question: "Can a later write lose to an earlier one?",
    terms: "clock skew, NTP, last writer wins, last write wins, LWW, Lamport timestamp, vector clock, HLC, \
            happens before, TrueTime, Spanner, commit wait, external consistency, CockroachDB, Snowflake id, \
            duplicate id",
    doc: pattern::doc!("doc.md"),
    trial: "pattern clocks every=300ms",
    trials: &[
        (
            "commit-wait",
            "pattern clocks clock=truetime every=300ms\nat 0s clock n0 offset=+90ms\n\
             at 0s clock n1 offset=-90ms",
        ),
        ("clock-check", SNOWFLAKE_TRIAL),
        ("saved-id", SNOWFLAKE_TRIAL),
        ("sequence-kept", SNOWFLAKE_TRIAL),
    ],
    workload: "every=0ms",
    miniature: "pattern clocks nodes=2 every=0ms\nat 1s input n0 write\nat 1s input n1 write",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// What happens to writes? A discarded one was acknowledged, but its own node had a higher timestamp already.
        "Writes per 500 ms": Bars, every ms(500) => {
            "kept", Good, count Metric::Kept;
            "discarded", Bad, count Metric::Discarded;
            "rejected", Trying, count Metric::Rejected;
        }
    },
    ..Info::EMPTY
};

common::entry!(Clocks);

impl Pattern for Clocks {
    wiring! {
        handlers: protocol,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Timestamps,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] = &[
        Unused::unless("clock", &["snowflake"]).params(&["tick"]).safeguards(&[
            "clock-check",
            "saved-id",
            "sequence-kept",
        ]),
        Unused::unless("clock", &["truetime"]).safeguards(&["commit-wait"]),
    ];
    const CHECKS_MESSAGES: bool = true;

    fn excludes(&self, fault: &Action) -> Option<String> {
        if self.clock == Clock::TrueTime {
            beyond_uncertainty(self.uncertainty, fault)
        } else {
            None
        }
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; NODE in State {
            Waiting: self.clock == Clock::TrueTime && self.waits;
        })
    }
}
