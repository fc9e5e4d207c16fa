//! Where the page runs, and so who can open its links.

use scenario::host::is_loopback;

/// What the document says about its host.
#[derive(Clone, Debug, Default)]
pub struct Hosting {
    /// The address of the team's page, to which shared links lead.
    pub site: Option<String>,
    /// Whether the page runs from a standalone HTML file.
    pub standalone: bool,
}

/// Who can open a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// Everyone who can reach its host.
    Everyone,
    /// It leads to the loopback address.
    ThisComputer,
    /// It leads to a standalone file, which is to be sent instead.
    ThisFile,
}

impl Hosting {
    /// Who can open the links that begin with this address.
    pub fn audience(&self, link_base: &str) -> Audience {
        match self {
            Hosting { site: None, standalone: true } => Audience::ThisFile,
            _ if is_loopback(link_base) => Audience::ThisComputer,
            _ => Audience::Everyone,
        }
    }
}
