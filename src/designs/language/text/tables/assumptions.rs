//! The settings that record guesses and answers. Their words are those of [`Aspect`](crate::assumptions::Aspect).

use super::*;

pub const OF_BLOCKS: &[Text] = &[
    "exists", "kind", "replicas", "failover", "zones", "times", "workers", "defaults", "liveness",
];
pub const OF_LOADS: &[Text] = &["exists", "kind", "rate", "promise"];
pub const OF_EDGES: &[Text] = &["exists", "call", "timeout", "retries", "share", "pool"];

pub const fn assumed(aspects: &'static [Text]) -> Spec {
    marks(keys::ASSUMED, aspects, "Which of its aspects are guesses.")
}

pub const fn confirmed(aspects: &'static [Text]) -> Spec {
    marks(keys::CONFIRMED, aspects, "Which guesses were answered. A new import keeps their values.")
}

const fn marks(key: Key<Vec<usize>>, aspects: &'static [Text], help: Text) -> Spec {
    with_syntax(key.name, "", Syntax::Choices(aspects), help).words_since(5, &["pool", "liveness"])
}

pub const NOT_CALLED_BY: Spec =
    spec(keys::NOT_CALLED_BY, "", "The callers that a new import must not guess.");
