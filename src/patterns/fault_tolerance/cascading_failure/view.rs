//! What pictures call the users. Cards and the inspector are those of all blocking services.

pub(super) use crate::shared::blocking::view::{message, node};

use pattern::prelude::*;

/// The users come after the stock, which is the last service. They alternate between reading pages and buying.
pub(super) fn label(node: NodeId) -> Option<&'static str> {
    let user = node.0.checked_sub(super::protocol::THE_STOCK.0 + 1)?;
    Some(if user.is_multiple_of(2) { "reader" } else { "buyer" })
}
