//! Earlier names that stored scenarios may contain.

/// Earlier names of states, which conditions still accept, each with its present name.
pub(crate) const STATES: &[(&str, &str)] = &[
    ("Agreed", "One version"),
    ("Asking", "Querying"),
    ("Asking", "Sending"),
    ("Asking", "Waiting"),
    ("At work", "Working"),
    ("Available", "Accepting"),
    ("Behind", "Saturated"),
    ("Both agree", "Agreeing"),
    ("Complete", "Healthy"),
    ("Complete", "In order"),
    ("Holding", "Buffering"),
    ("Informed", "Learned"),
    ("Keeping up", "Healthy"),
    ("Moving", "Rebalancing"),
    ("One suspects", "Disagreeing"),
    ("Refused", "Failed"),
    ("Refused", "Rejected"),
    ("Refusing", "Rejecting"),
    ("Some suspect", "Suspecting"),
    ("Standing", "Candidate"),
    ("Steady", "Healthy"),
    ("Steady", "Serving"),
    ("Unordered", "Out of order"),
];
