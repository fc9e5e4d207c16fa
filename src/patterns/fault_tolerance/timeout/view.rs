//! What cards and the inspector show: the same as for all blocking services, and cancellations.

pub(super) use crate::shared::blocking::view::{message, node};

use super::protocol::Added;
use pattern::prelude::*;

pub(super) fn added_message(Added::Cancel(request): &Added) -> MessageView {
    MessageView::labelled(format_args!("request {request}"))
}
