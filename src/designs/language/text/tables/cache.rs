//! The settings of caches.

use super::*;

choices! {
    /// Which entry a full cache evicts.
    pub enum Evict {
        /// The least recently used.
        Lru = "lru";
        /// The oldest.
        Fifo = "fifo";
    }
}

pub(super) const CACHE: &[Spec] = of_block![
    like("cache"),
    spec(keys::TTL, "60s", "The time to live of an entry.")
        .slider("100ms", "600s")
        .or(&["lifetime"]),
    spec(keys::LATENCY, "1ms", "How long a lookup takes.").slider("0.1ms", "1s"),
    number(keys::SIZE, "1000", 1, limits::KEYS as i64, "How many entries a node has room for.")
        .slider("1", "100000"),
    count(keys::SHARDS, "1", 1, NODES, "The number of nodes, among which keys are hashed.")
        .slider("1", "20")
        .or(&["replicas", "nodes", "instances"]),
    choice(keys::EVICT, "Which entry a full node evicts."),
    spec(keys::EARLY, "", "By how much, on average, some callers refresh an entry early.")
        .slider("1ms", "10s"),
    flag(keys::SINGLE_FLIGHT, "One caller fills a missing entry, and the others wait."),
    flag(keys::SLIDING, "Each hit resets the TTL of an entry."),
    flag(keys::STALE_ON_ERROR, "An expired entry is used if its source fails."),
    flag(
        keys::WARM,
        "It starts the run with the entries that its traffic would have left. A restart or a flush still empties it.",
    ).since(4),
];
