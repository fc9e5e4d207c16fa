//! What pictures call the nodes. Cards and the inspector are those of all blocking services.

pub(super) use crate::shared::blocking::view::{message, node};

use crate::shared::blocking::Blocking;
use pattern::prelude::*;

/// The dependencies and the first three users, who follow the shop, are named after their kind of request.
pub(super) fn label(node: NodeId) -> Option<&'static str> {
    let users = &["payment user", "inventory user", "notification user"];
    super::Bulkhead::WANTED.iter().chain(users).nth(node.index().checked_sub(1)?).copied()
}
