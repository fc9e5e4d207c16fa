//! Following one request of a design: its waterfall in a panel, and its path in the diagram.
//!
//! The run is replayed in portions between frames. The handlers belong to the chunk with the tools, as those of the
//! review do.

pub mod command;
#[cfg(test)]
mod tests;
pub mod update;

use std::rc::Rc;

use crate::request::command::Kind;
use kernel::time::Time;
use review::why::follow::Follower;
use review::why::waterfall::Waterfall;

/// The request that is followed in the active pane.
#[derive(Default)]
pub struct Following {
    /// What the panel shows.
    shown: RequestPanel,
    /// The pane and the edition of its run.
    run: Option<(u32, u32)>,
    /// The search that is under way.
    follower: Option<Follower>,
    /// Whether that is for the neighbour of the shown request, which stays if there is none.
    is_step: bool,
    /// Whether the user has chosen a request of this run.
    is_chosen: bool,
    /// The time of the cursor when the page last chose one by itself, and whether a promise was broken then.
    suggested: Option<(Time, bool)>,
}

impl Following {
    pub(crate) fn shown(&self) -> &RequestPanel {
        &self.shown
    }
}

/// The content of the panel.
#[derive(Clone, Default, PartialEq)]
pub struct RequestPanel {
    /// The kind of request that was asked for last.
    pub kind: Option<Kind>,
    /// The request.
    pub waterfall: Option<Rc<Waterfall>>,
    /// Why the last search has found none.
    pub message: Option<String>,
    /// Whether a search is under way.
    pub is_busy: bool,
}

/// What a pane's diagram shows of a request.
#[derive(Default)]
pub struct RequestOverlay {
    /// The path of the request that the panel shows, while that is visible.
    followed: Option<Rc<review::why::Path>>,
    /// The request whose calls are numbered: the followed one, or else the one that broke a promise.
    numbered: Option<Rc<Waterfall>>,
}

impl RequestOverlay {
    pub(crate) fn followed(&self) -> Option<&review::why::Path> {
        self.followed.as_deref()
    }

    pub(crate) fn numbered(&self) -> Option<&Waterfall> {
        self.numbered.as_deref()
    }
}
