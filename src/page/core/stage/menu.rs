//! The context menu of the stage, and the field that names a node.

use crate::command::Selection;
use kernel::ids::NodeId;
use view::geometry::Point;

#[derive(Default)]
pub struct Menu {
    /// What it belongs to, and its position.
    pub(super) open: Option<(Selection, Point)>,
    /// The text with which members of a node group are searched.
    pub(super) query: String,
    /// Whether closing the menu resumes the playback.
    pub(super) resume: bool,
    /// The node that is being named.
    pub(super) naming: Option<NodeId>,
}

impl Menu {
    pub fn target(&self) -> Option<(Selection, Point)> {
        self.open
    }

    pub fn query(&self) -> &str {
        &self.query
    }

    pub fn naming(&self) -> Option<NodeId> {
        self.naming
    }

    pub(crate) fn find_member(&mut self, name: &str) {
        self.query = name.trim().into();
    }

    /// Follows its target through a change of the scenario. `None` closes it, and leaves the playback alone.
    pub(crate) fn retarget(&mut self, target: Option<(Selection, Point)>) {
        self.open = target;
    }

    /// Gives up resuming the playback when it closes; true if it would have.
    pub(crate) fn release_playback(&mut self) -> bool {
        std::mem::take(&mut self.resume)
    }
}
