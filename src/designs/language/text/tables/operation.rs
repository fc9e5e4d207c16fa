//! The settings of operations.

use super::*;

/// The settings of an operation, before its colon.
pub const OPERATION: &[Spec] = &[
    flag(
        keys::SAGA,
        "It survives a crash, and repeats steps and compensations until their outcome is known.",
    )
    .or(&["durable"]),
    flag(keys::STARTUP, "A new process runs it before it is ready, and crashes if it fails."),
    flag(keys::LIVENESS, "It is the liveness probe: the process is restarted if it keeps failing."),
    spec(keys::PROBE_PERIOD, "10s", "How often that probe runs."),
    spec(keys::PROBE_TIMEOUT, "1s", "How long it may take, including the wait for a worker."),
    count(
        keys::PROBE_FAILURES,
        "3",
        1,
        limits::COUNT,
        "How many failures in a row restart the process.",
    ),
    spec(
        keys::PROBE_DELAY,
        "",
        "Probes begin this long after a launch, even if the process is not ready.",
    ),
    spec(keys::LATENCY, "0ms", "How long it waits before its first step."),
    ERRORS,
    FAILS,
    LIMIT,
    bound(keys::CONCURRENCY, "How many of its requests a node takes at a time."),
    spec(keys::GROUP, "", "Its consumer group, if not the name of the service."),
    choice(keys::COMMIT, "Whether an event is committed after it is processed, or before."),
    bound(
        keys::PREFETCH,
        "How many events a node fetches at a time; by default, one for each worker.",
    )
    .or(&["batch", "max-poll-records"]),
];
