//! Cards and the inspector show the same as for all blocking services.

pub(super) use crate::shared::blocking::view::{message, node};
