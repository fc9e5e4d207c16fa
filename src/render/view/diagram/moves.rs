//! Finds the transitions that the nodes of a role have taken in the records of a run.

use std::ops::Range;

use super::roles::sharing;
use kernel::ids::NodeId;
use kernel::record::EventKind;
use kernel::time::Time;
use run::Sim;

/// A transition in the machine of a role, by the indexes of the role and of two states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The role.
    pub role: u8,
    /// The state that it leaves.
    pub from: u8,
    /// The state that it enters.
    pub to: u8,
}

/// A node has taken a transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move {
    /// Which.
    pub transition: Transition,
    /// Who.
    pub node: NodeId,
    /// When.
    pub at: Time,
}

/// The moves in the machine of a role among some records, in their order.
pub fn moves(
    sim: &dyn Sim,
    role: u8,
    records: Range<usize>,
) -> impl DoubleEndedIterator<Item = Move> {
    let members = sharing(sim.info(), role);
    sim.records().range(records).filter_map(move |record| {
        let EventKind::Moved { from, to } = record.what else { return None };
        let is_member = members.contains(sim.roles().get(record.node.index())?);
        is_member.then_some(Move {
            transition: Transition { role, from, to },
            node: record.node,
            at: record.at,
        })
    })
}

/// The last move in the machine of a role, from a record on and up to the cursor.
pub fn last_move(sim: &dyn Sim, role: u8, first_record: usize) -> Option<Move> {
    moves(sim, role, first_record..sim.position() as usize).next_back()
}
