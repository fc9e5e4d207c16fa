//! The reads of a store's clients: their share of a workload, and the label of a response.

use kernel::history::Outcome;
use kernel::rng::Rng;
use pattern::prelude::*;

/// Whether a workload's next request is a read. Without reads it draws no random number, which stored runs rely on.
pub(crate) fn is_read(share: Ppm, rng: &mut Rng) -> bool {
    share.0 > 0 && rng.chance(share)
}

/// What a read has returned, in a word or three.
pub(crate) fn label(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Done(Some(value)) => value.to_string(),
        Outcome::Listed(list) => list.last().map_or("none".into(), |last| format!("up to #{last}")),
        _ => "none".into(),
    }
}
