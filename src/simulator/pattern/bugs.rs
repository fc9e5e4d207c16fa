//! Planted bugs: changes to the handlers of a pattern that its properties must catch.
//!
//! A check that only notices a missing safeguard, or only reads a flag that the protocol sets, passes all
//! other tests. So each property has a bug that spoils the outcome that the property names, with all
//! safeguards on.

use kernel::ids::NodeId;

use crate::handler::{Event, call};
use crate::{Cx, Pattern};

/// A pattern with planted bugs.
pub trait Planted: Pattern {
    /// At least one for each property that the pattern guarantees.
    const BUGS: &'static [Bug<Self>];
}

/// A planted bug.
pub struct Bug<P: Pattern> {
    /// The id of the property that must catch it.
    pub property: &'static str,
    /// What goes wrong, as a sentence.
    pub what: &'static str,
    /// A scenario, from the line `pattern` on, at whose end the property holds without the bug and is
    /// broken with it.
    pub scenario: &'static str,
    /// The change.
    pub mutation: Mutation<P>,
}

/// A handler with an event of type `E`.
type Handler<P, E> = fn(&P, &mut <P as Pattern>::Node, &mut <P as Pattern>::Disk, E, &mut Cx<P>);

/// A change to the handlers of a pattern. Its checks stay as they are.
#[non_exhaustive]
pub enum Mutation<P: Pattern> {
    /// The handlers run with other parameters than the checks see.
    Params(fn(&mut P)),
    /// Receivers discard the messages for which this is true.
    Discard(fn(&P::Msg) -> bool),
    /// The timers for which this is true expire without effect.
    DiscardTimer(fn(P::Timer) -> bool),
    /// This changes each message before its receiver handles it.
    Alter(fn(&mut P::Msg)),
    /// If this returns a response, the receiver sends that back instead of handling the message.
    Reply(fn(P::Msg) -> Option<P::Msg>),
    /// This replaces [`Pattern::on_message`], which it may call.
    Message(Handler<P, (NodeId, P::Msg)>),
    /// This replaces [`Pattern::on_timer`], which it may call.
    Timer(Handler<P, P::Timer>),
    /// This runs after every event, the boot included.
    After(Handler<P, ()>),
}

impl<P: Pattern> Mutation<P> {
    /// Calls the changed handler for an event.
    pub(crate) fn call(
        &self,
        pattern: &P,
        node: &mut Option<P::Node>,
        disk: &mut P::Disk,
        event: Event<P>,
        cx: &mut Cx<P>,
    ) {
        match (self, event, node) {
            (Mutation::Params(change), event, node) => {
                let mut changed = pattern.clone();
                change(&mut changed);
                call(&changed, node, disk, event, cx);
            }
            (Mutation::Discard(is_lost), Event::Message(_, message), Some(_))
                if is_lost(&message) => {}
            (Mutation::DiscardTimer(is_lost), Event::Timer(timer), Some(_)) if is_lost(timer) => {}
            (Mutation::Alter(change), Event::Message(from, mut message), Some(node)) => {
                change(&mut message);
                pattern.on_message(node, disk, from, message, cx);
            }
            (Mutation::Reply(reply), Event::Message(from, message), Some(_))
                if let Some(response) = reply(message.clone()) =>
            {
                cx.send(from, response);
            }
            (Mutation::Message(handle), Event::Message(from, message), Some(node)) => {
                handle(pattern, node, disk, (from, message), cx);
            }
            (Mutation::Timer(handle), Event::Timer(timer), Some(node)) => {
                handle(pattern, node, disk, timer, cx);
            }
            (mutation, event, node) => {
                call(pattern, node, disk, event, cx);
                if let (Mutation::After(spoil), Some(node)) = (mutation, node) {
                    spoil(pattern, node, disk, (), cx);
                }
            }
        }
    }
}
