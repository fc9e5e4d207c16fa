//! The state in which a node is shown.
//!
//! A client's state tells how its last request ended, so it stays “Served” when no more responses arrive. While a
//! response is overdue, such a client is shown as [`WAITING`], which follows the declared states of its role.

use kernel::host::Status;
use pattern::declare::{Outline, Role, State, Tone};
use run::frame::NodeFrame;

/// What the card of a node that is down says instead of a state.
pub(crate) const CRASHED: &str = "crashed";

pub const WAITING: (&str, Tone) = ("Waiting", Tone::Trying);

/// The names and tones of the states in which the nodes of a role can be shown.
pub fn all(role: &Role) -> impl Iterator<Item = (&'static str, Tone)> + use<> {
    let declared = role.diagram.states;
    let can_wait = declared.iter().any(|state| is_served(role, state));
    declared.iter().map(|state| (state.name, state.tone)).chain(can_wait.then_some(WAITING))
}

/// Which of [`all`] a node is shown in.
pub fn index(role: &Role, node: &NodeFrame) -> u8 {
    let declared = role.diagram.states;
    let is_outdated = node.status != Status::Down
        && declared.get(usize::from(node.state)).is_some_and(|state| is_served(role, state))
        && node.is_unanswered;
    if is_outdated { declared.len() as u8 } else { node.state }
}

pub fn name(role: &Role, node: &NodeFrame) -> &'static str {
    all(role).nth(index(role, node).into()).map_or("", |(name, _)| name)
}

pub(crate) fn tone(role: &Role, node: &NodeFrame) -> Tone {
    all(role).nth(index(role, node).into()).map_or(Tone::Quiet, |(_, tone)| tone)
}

/// The name and the tone of a whole period in a state. The records prove only that a client did not fail in it.
pub fn of_period(role: &Role, state: &State) -> (&'static str, Tone) {
    if is_served(role, state) { ("Not failing", Tone::Quiet) } else { (state.name, state.tone) }
}

/// Whether a state says that a client gets responses.
fn is_served(role: &Role, state: &State) -> bool {
    role.outline == Outline::Square && state.tone == Tone::Good
}
