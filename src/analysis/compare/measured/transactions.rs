//! Compares distributed transactions: what a fault does to a transaction and to its locks.

use super::conclusion::Results;
use super::effects::{
    contradiction, decided, dirty_read, half_done, locked, messages_to_commit, settled,
};
use super::structure::{kinds_of_message, states};
use super::transaction::{Fault, Subject, cell};
use super::workloads::{availability, throughput};
use super::{Column, ComparisonTable};

/// The table.
pub const TABLE: ComparisonTable = ComparisonTable {
    id: "transactions",
    name: "Transactions compared",
    summary: "One coordinator runs one transaction with three participants. Each message takes 10 ms, every timeout is \
              300 ms, and a reservation of Try, Confirm, Cancel expires after 5 s. A crash, partition or delay begins at a \
              random moment of the transaction, and lasts 10 s. Times are measured from the coordinator's first message.",
    columns: &[
        DECISION,
        MESSAGES,
        LOCKED,
        REFUSAL,
        DOWN,
        BLOCKED,
        HALF_DONE,
        PARTITION,
        STALE,
        ISOLATION,
        AVAILABILITY,
        SCALABILITY,
        STATES,
        KINDS,
    ],
    has: |pattern| Subject::of(SUBJECTS, pattern).is_some(),
    conclude,
};

const DECISION: Column = Column::time(
    "Without faults",
    "The time until the coordinator decides to commit, or knows that the saga is complete, without faults",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::None, decided)),
)
.titled("Time to decide");

const MESSAGES: Column = Column::count(
    "Messages",
    "The messages until every participant has committed, without faults and without the last acknowledgements",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::None, messages_to_commit)),
);

const LOCKED: Column = Column::time(
    "Locked without faults",
    "How long a participant holds its lock or reservation",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::None, locked)),
)
.or("no locks");

const REFUSAL: Column = Column::time(
    "One refuses",
    "The time until all participants have aborted or compensated, if the last one rejects the transaction",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::Refusal, settled)),
);

const DOWN: Column = Column::time(
    "One is down",
    "The time until the other participants have their final outcome, if the last one crashes",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::ParticipantDown, settled)),
);

const BLOCKED: Column = Column::time(
    "Locked, coordinator down",
    "The longest time for which a participant holds its lock or reservation, if the coordinator crashes",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::CentreDown, locked)),
)
.or("no locks");

const HALF_DONE: Column = Column::runs(
    "Half done, coordinator down",
    "The coordinator crashes, and what it was sending to the last participant is lost. It counts if others can read the \
     part of one participant and miss that of another, which a lock prevents; the median says for how long, up to the \
     end of the run after 20 s",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::CentreDownWhileSending, half_done)),
);

const PARTITION: Column = Column::runs(
    "Different ends",
    "A partition separates some participants from the coordinator. It counts if the transaction ends committed at one \
     node and aborted at another; the median says how long after the fault that is final",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::Partition, contradiction)),
)
.titled("Not atomic, partition");

const STALE: Column = Column::runs(
    "Not atomic, stale coordinator",
    "The same, if the coordinator's messages are delayed, so that it keeps deciding after the participants have \
     timed out",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::CentreDelayed, contradiction)),
);

const ISOLATION: Column = Column::runs(
    "Isolation: dirty reads",
    "The last participant rejects the transaction. It counts if a reader at a random moment sees a step or a reservation \
     that is then taken back; the median says how long that was visible",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::Refusal, dirty_read)),
);

const AVAILABILITY: Column = Column::count(
    "Availability: commits of 20",
    "How many of 20 transactions, one each second, commit if a random participant is down for 5 s. The saga holds no \
     locks, so here it may retry a step until the participant is back",
    availability,
);

const SCALABILITY: Column = Column::count(
    "Scalability: commits per second",
    "The commits in one second, if three clients ask without pause for the same rows or stock. The coordinator of \
     three-phase commit runs one transaction at a time",
    throughput,
);

const STATES: Column = Column::count(
    "Complexity: states",
    "The states in the state machines of the coordinator and of a participant",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::None, states)),
)
.exact();

const KINDS: Column = Column::count(
    "Complexity: kinds of message",
    "The kinds of message that the coordinator and the participants exchange, over runs with a rejection, crashes and a \
     partition",
    kinds_of_message,
)
.exact();

/// The closing sentence.
fn conclude(results: &Results) -> String {
    format!(
        "When the coordinator crashes, the median lock time is {} and half a transaction is visible {}, while a \
         partition or a stale coordinator breaks atomicity {}. Dirty reads occur {}, and commits per second range {}.",
        results.spread(&BLOCKED),
        results.where_it_happened(&[&HALF_DONE]),
        results.where_it_happened(&[&PARTITION, &STALE]),
        results.where_it_happened(&[&ISOLATION]),
        results.spread(&SCALABILITY)
    )
}

pub const SUBJECTS: &[Subject] = &[
    Subject {
        id: "two-phase-commit",
        settings: "participants=3 coordinators=1 clients=1 rows=1 request_every=0ms vote_timeout=300ms \
                   decision_timeout=300ms",
        patient: "",
        busy: "clients=3 request_every=2ms",
        request: "input c0 begin a b c",
        centre: 0,
        participants: &[1],
        decision: "Commit",
        done: "Commit",
        undone: &["Abort"],
        locks: true,
        atomicity: "ac1-agreement",
    },
    Subject {
        id: "three-phase-commit",
        settings: "participants=3 every=0ms timeout=300ms",
        patient: "",
        busy: "every=2ms",
        request: "input k0 begin",
        centre: 0,
        participants: &[1],
        decision: "DoCommit",
        done: "DoCommit",
        undone: &["DoAbort"],
        locks: true,
        atomicity: "atomicity",
    },
    Subject {
        id: "tcc",
        settings: "services=3 coordinators=1 every=0ms timeout=300ms hold=5s",
        patient: "stock=99",
        busy: "coordinators=3 stock=99 every=2ms",
        request: "input k0 book",
        centre: 0,
        participants: &[1],
        decision: "Confirm",
        done: "Confirmed",
        undone: &["Cancelled", "Expired"],
        locks: false,
        atomicity: "all-or-none",
    },
    // Like the other coordinators, it gives up at its first timeout.
    Subject {
        settings: "clients=1 request_every=0ms service_time=0ms step_timeout=300ms retries=0",
        ..ORCHESTRATION
    },
];

/// An orchestrated saga.
pub const ORCHESTRATION: Subject = Subject {
    id: "saga-orchestration",
    settings: "clients=1 request_every=0ms service_time=0ms step_timeout=300ms",
    patient: "retries=20",
    busy: "clients=3 request_every=2ms",
    request: "input c0 begin",
    centre: 0,
    participants: &[1],
    decision: "Completed",
    done: "Executed",
    undone: &["Compensated"],
    locks: false,
    atomicity: "all-or-nothing",
};
