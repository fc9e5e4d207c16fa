//! The story with which the page opens. It is in no documentation, but its links reach the command line too.

use super::{Note, Scenario};
use kernel::ids::{NodeId, Seed};
use kernel::time::Time;
use run::entry::{Entry, Setup};

/// The pattern of the opening scenario.
pub const PATTERN: &str = "raft";

/// Its title.
pub const TITLE: &str = "Drag the cluster apart";

/// Its captions. They stay true until the user changes the run.
pub const CAPTIONS: [(Time, Option<NodeId>, &str); 2] = [
    (Time::ZERO, None, "Five Raft servers elect a leader, which needs the votes of a majority"),
    (
        Time(450_000),
        Some(NodeId(3)),
        "n3 is the leader of term 1. Drag it away from the others, and see what they do without it",
    ),
];

/// A small cluster at work. It is no text, so that a first visit needs no code that reads scenarios.
pub fn scenario(pattern: &'static Entry) -> Scenario {
    let notes = CAPTIONS.map(|(at, node, text)| Note { at, node, text: text.into() });
    Scenario {
        title: TITLE.into(),
        setup: Setup { seed: Seed(937_557), ..Setup::default() },
        notes: notes.into(),
        until: Time(3_000_000),
        ..Scenario::new(pattern)
    }
}
