//! The settings of operations.

use super::*;

/// The settings of an operation, before its colon.
pub const OPERATION: &[Spec] = &[
    flag(
        "saga",
        "It survives a crash, and repeats steps and compensations until their outcome is known.",
    )
    .or(&["durable"]),
    flag("startup", "A new process runs it before it is ready, and crashes if it fails."),
    flag("liveness", "It is the liveness probe: the process is restarted if it keeps failing."),
    span("probe-period", "10s", "How often that probe runs."),
    span("probe-timeout", "1s", "How long it may take, including the wait for a worker."),
    count(
        "probe-failures",
        "3",
        1,
        limits::COUNT,
        "How many failures in a row restart the process.",
    ),
    delay(
        "probe-delay",
        "",
        "Probes begin this long after a launch, even if the process is not ready.",
    ),
    delay("latency", "0ms", "How long it waits before its first step."),
    ERRORS,
    FAILS,
    LIMIT,
    count("concurrency", "", 1, limits::COUNT, "How many of its requests a node takes at a time."),
    spec("group", "", Syntax::Name, "Its consumer group, if not the name of the service."),
    choice(
        "commit",
        Commit::WORDS,
        "Whether an event is committed after it is processed, or before.",
    ),
    count(
        "prefetch",
        "",
        1,
        limits::COUNT,
        "How many events a node fetches at a time; by default, one for each worker.",
    )
    .or(&["batch", "max-poll-records"]),
];
