//! Compares sagas: orchestration and choreography.

use super::conclusion::Results;
use super::effects::{contradiction, ended, finished, half_done, messages, responded};
use super::structure::{commanded, subscriptions};
use super::transaction::{Fault, Subject, cell, cell_with};
use super::transactions::ORCHESTRATION;
use super::{Column, ComparisonTable};

/// The table.
pub const TABLE: ComparisonTable = ComparisonTable {
    id: "sagas",
    name: "Sagas compared",
    summary: "A client requests one saga of three steps, or as many as the heading says, which take no time themselves. Each message takes 10 ms, and \
              every retry or redelivery comes after 300 ms. The hub is the orchestrator or the event bus. A crash or delay \
              begins at a random moment of the saga, and lasts 10 s. Times are measured from the client's request.",
    columns: COLUMNS,
    has: |pattern| Subject::of(SUBJECTS, pattern).is_some(),
    conclude,
};

/// The columns in the brackets, and then each measure for two to six services.
macro_rules! with_sizes {
    ([$($plain:expr),+], $($kind:ident($title:literal, $help:literal, $trial:expr)),+) => {
        &[$($plain,)+ $(
            with_sizes!(2, $kind, $title, $help, $trial),
            with_sizes!(3, $kind, $title, $help, $trial),
            with_sizes!(4, $kind, $title, $help, $trial),
            with_sizes!(5, $kind, $title, $help, $trial),
            with_sizes!(6, $kind, $title, $help, $trial),
        )+]
    };
    ($size:literal, $kind:ident, $title:literal, $help:literal, $trial:expr) => {
        Column::$kind(concat!($title, ", ", $size, " services"), $help, |pattern, seed| {
            cell_with(SUBJECTS, pattern, seed, concat!("services=", $size), $trial)
        })
        .titled($title)
        .at(concat!($size, " services"))
        .exact()
    };
}

const COLUMNS: &[Column] = with_sizes!(
    [
        LATENCY,
        MESSAGES,
        HALF_DONE,
        REFUSAL,
        LOSS,
        SERVICE_DOWN,
        HUB_DOWN,
        HALF_DONE_HUB_DOWN,
        STALE,
        FIRST_DOWN
    ],
    count(
        "Coupling between services",
        "The pairs of services in which one reacts to the other's events and so has to know them, if the last step is rejected",
        (Fault::Refusal, subscriptions)
    ),
    count(
        "Services that the hub knows",
        "The services to which the hub gives commands of its own, in the same saga. A bus only passes events on",
        (Fault::Refusal, commanded)
    ),
    count("Messages to complete", "The same as Messages, for each size", (Fault::None, messages)),
    time(
        "Time to compensate",
        "The same as The last step is refused, for each size",
        (Fault::Refusal, ended)
    )
);

const LATENCY: Column = Column::time(
    "Without faults",
    "The time until the client knows that the saga is complete, without faults",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::None, responded)),
)
.titled("Request latency");

const MESSAGES: Column = Column::count(
    "Messages",
    "The messages between the services and the hub, with all acknowledgements, without faults",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::None, messages)),
);

const HALF_DONE: Column = Column::time(
    "Half done without faults",
    "How long others see some but not all steps of the saga",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::None, half_done)),
);

const REFUSAL: Column = Column::time(
    "The last step is refused",
    "The time until all steps are compensated, if the last service rejects its step",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::Refusal, ended)),
);

const LOSS: Column = Column::time(
    "A message is lost",
    "The time until all steps are taken or compensated, if the message that starts the last step is lost",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::Loss, ended)),
);

const SERVICE_DOWN: Column = Column::time(
    "A service is down",
    "The same time, if the last service crashes. The orchestrator compensates after two retries, while the event bus \
     redelivers until the step is taken",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::ParticipantDown, ended)),
);

const FIRST_DOWN: Column = Column::time(
    "The first service is down",
    "The time until all steps are taken or compensated and the client has a response, if the first service crashes \
     while the hub's first message is under way",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::FirstParticipantDown, finished)),
);

const HUB_DOWN: Column =
    Column::time("The centre is down", "The same time, if the hub crashes", |pattern, seed| {
        cell(SUBJECTS, pattern, seed, (Fault::CentreDown, ended))
    })
    .titled("The hub is down");

const HALF_DONE_HUB_DOWN: Column = Column::time(
    "Half done, centre down",
    "How long others see some but not all steps of the saga, after the same crash",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::CentreDown, half_done)),
)
.titled("Half done, hub down");

const STALE: Column = Column::runs(
    "Not atomic, stale hub",
    "The hub's messages are delayed, so that stale commands and events arrive after their timeouts. It counts if the \
     saga ends with only some of its steps applied",
    |pattern, seed| cell(SUBJECTS, pattern, seed, (Fault::CentreDelayed, contradiction)),
);

/// The closing sentence.
fn conclude(results: &Results) -> String {
    format!(
        "A saga takes {} and needs {} messages; when the hub crashes the median time half done is {}, and stale \
         messages break atomicity {}.",
        results.spread(&LATENCY),
        results.spread(&MESSAGES),
        results.spread(&HALF_DONE_HUB_DOWN),
        results.where_it_happened(&[&STALE])
    )
}

pub const SUBJECTS: &[Subject] = &[
    ORCHESTRATION,
    Subject {
        id: "saga-choreography",
        settings: "services=3 clients=1 every=0ms service_time=0ms redelivery=300ms timeout=300ms",
        centre: 3,
        participants: &[1, 2],
        decision: "",
        done: "StepDone",
        undone: &["StepUndone"],
        ..ORCHESTRATION
    },
];
