//! The settings of load balancers.

use super::*;

choices! {
    /// Which backend gets an operation that several have.
    pub enum Traffic {
        /// The first one.
        First = "first";
        /// Each one, for an equal share of the requests.
        Shared = "shared";
        /// The first one, and the next one whenever that call fails.
        Standby = "standby";
    }
}

pub(super) const BALANCER: &[Spec] = of_block![
    spec(keys::TO, "", "Its backends.").or(&["backend", "backends", "upstream"]),
    choice(
        keys::TRAFFIC,
        "If several backends have an operation: the first gets it, all share it equally, or the later ones stand by for failed calls.",
    ).since(5),
    like("balancer"),
    replicas(NODES, "The number of nodes.").slider("1", "20"),
    workers("", "How many requests a node passes on at a time, if that is limited."),
    QUEUE,
    flag(
        keys::ABORT_ON_CLOSE,
        "It gives up a request when its caller does, and blames no replica.",
    ),
    LIMIT,
    ERRORS,
    FAILS,
];
