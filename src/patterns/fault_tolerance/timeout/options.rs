//! Cancellation: a caller that stops waiting says so, and each service passes that on to the next.

use std::convert::Infallible;

use super::{Input, Timeout, USER};
use crate::shared::blocking::{Disk, Node};
use common::context::Context;
use pattern::declare::MessageKind;
use pattern::extension::Extensible;
use pattern::prelude::*;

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

messages! {
    /// The further messages.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Added as AddedKind {
        /// A user or a service has stopped waiting, and tells the next service to drop the request.
        Cancel(u32), Diamond, Trying;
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
        if let Node::Service(service) = node {
            service.cancel(&mut Context::new(self, disk, cx), from, request);
        }
    }

    fn parse_added_input(&self, _: &Options, text: &str) -> Option<Result<AddedInput, String>> {
        let unknown = |_| pattern::macros::unknown_input(text, super::WithOptions::INPUTS);
        Input::parse(text).is_err().then(|| AddedInput::parse(text).map_err(unknown))
    }

    fn on_added_input(&self, node: &mut Node, disk: &mut Disk, _: &AddedInput, cx: &mut Cx<Self>) {
        if let Node::User(user) = node {
            user.leave(&mut Context::new(self, disk, cx));
        }
    }

    fn describe_added(&self, Added::Cancel(request): &Added) -> MessageView {
        MessageView::labelled(format_args!("request {request}"))
    }
}
