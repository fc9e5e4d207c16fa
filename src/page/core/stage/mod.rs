//! The stage: what it shows, its gestures, and the positions of nodes.

pub mod arrows;
pub mod command;
pub mod gestures;
pub mod hold;
pub mod menu;
pub mod picture;
pub mod pointer;
pub mod target;
pub mod update;

use run::entry::Entry;

/// What a scenario puts on the stage.
#[derive(Clone, Copy, PartialEq)]
pub enum Stage {
    /// The nodes of a protocol.
    Cluster,
    /// The blocks and edges that the scenario's own statements declare.
    Design,
}

impl Stage {
    pub fn of(pattern: &Entry) -> Stage {
        // Designs have a language too, but `Entry::language` starts a run to find it.
        if pattern.editor.is_some() { Stage::Design } else { Stage::Cluster }
    }

    pub fn is_design(self) -> bool {
        self == Stage::Design
    }
}
