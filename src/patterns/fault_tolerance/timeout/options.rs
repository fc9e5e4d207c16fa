//! The parameter and the input for cancellation. They are declared apart from the others, because the released types
//! cannot gain fields or variants.

use std::convert::Infallible;

use super::protocol::{self, Added, AddedKind};
use super::{Context, Disk, Input, Node, Timeout, USER, view};
use pattern::declare::MessageKind;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Timeout>;

params! {
    /// The further parameters.
    pub struct Options {
        /// Whether a user or a service that stops waiting cancels its request, which frees the threads behind it.
        cancellation: Cancellation = Cancellation::Off, "Cancellation";
    }
    safeguards {}
}

choices! {
    /// Whether callers send cancellations.
    pub enum Cancellation {
        Off = "off";
        On = "on";
    }
}

inputs! {
    pub enum AddedInput {
        /// Gives up all open requests before their deadline, like a user who closes the page.
        Leave = "leave", for USER;
    }
}

impl Extensible for Timeout {
    type Options = Options;
    type AddedMsg = Added;
    type AddedTimer = Infallible;
    type AddedInput = AddedInput;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_MESSAGES: &'static [MessageKind] = AddedKind::ALL;
    const ADDED_INPUTS: &'static [InputSpec] = AddedInput::ALL;

    fn on_added_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        Added::Cancel(request): Added,
        cx: &mut Cx<Self>,
    ) {
        protocol::on_cancel(node, from, request, &mut Context::new(self, disk, cx));
    }

    fn parse_added_input(&self, _: &Options, text: &str) -> Option<Result<AddedInput, String>> {
        let unknown = |_| pattern::macros::unknown_input(text, WithOptions::INPUTS);
        Input::parse(text).is_err().then(|| AddedInput::parse(text).map_err(unknown))
    }

    fn on_added_input(&self, node: &mut Node, disk: &mut Disk, _: &AddedInput, cx: &mut Cx<Self>) {
        protocol::on_leave(node, &mut Context::new(self, disk, cx));
    }

    fn describe_added(&self, message: &Added) -> MessageView {
        view::added_message(message)
    }
}
