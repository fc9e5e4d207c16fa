//! The parts of the page that are fetched when they are first needed.

/// A chunk that is loaded after the page can be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chunk {
    /// Most dialogs and panels, the tour and the space-time diagram.
    Tools,
    /// The dialog for sharing, and the exports.
    Share,
    /// The text editor for designs.
    Editor,
}

impl Chunk {
    /// The message when it cannot be fetched.
    pub fn not_loaded(self) -> String {
        catalogue::not_loaded(match self {
            Chunk::Tools => "Some panels and dialogs",
            Chunk::Share => "The share dialog",
            Chunk::Editor => "The text editor",
        })
    }
}
