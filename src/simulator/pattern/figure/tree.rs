//! The children of a path in a coordination service, their owners, and who watches which of them.

use kernel::ids::NodeId;

use super::{Chip, Hue};

/// A path and the rows below it.
#[derive(Clone, Debug, PartialEq)]
pub struct Tree {
    /// The path, such as `/election`.
    pub root: String,
    /// The rows from the top, children first.
    pub rows: Vec<Row>,
}

/// A znode or a key, or a client that has none.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The number of a child, such as its revision; none for a client.
    pub child: Option<u32>,
    /// The owner of the child, or the client.
    pub node: NodeId,
    /// Its box.
    pub chip: Chip,
    /// What is said beside it.
    pub remark: (String, Hue),
    /// The numbers of the children that it watches, each with the text and the style of the arrow.
    pub watches: Vec<(u32, Chip)>,
}
