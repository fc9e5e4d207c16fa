//! Finds out what the last event of a node changed, and what caused a message.

use crate::command::Selection;
use crate::inspector::Past;
use crate::inspector::causes::cause;
use crate::model::Model;
use crate::panels::layout::Panel;
use kernel::ids::{NodeId, RecordId};
use kernel::narrate::Line;
use kernel::record::EventKind;
use run::Sim;
use std::rc::Rc;

/// The number of latest records among which the last event of a node is searched.
const WINDOW: u32 = 20_000;

impl Model {
    /// What the last event of the inspected node changed. This is computed only while the playback
    /// is paused, because it repeats a part of the run.
    pub fn past(&mut self) -> Option<Rc<Past>> {
        let seen = self.shows(Panel::Variables) || self.shows(Panel::Timers);
        if !seen || self.playback.is_playing() {
            return None;
        }
        let pane = self.panes.active_mut();
        let node = pane.subject();
        let event = last_event(pane.session.sim(), node)?;
        let asked = (pane.session.edition(), node, event);
        if !pane.inspector.past.is_for(&asked) {
            let past = Past {
                node: pane.session.sim().node_before(node, event),
                chain: pane.chain(event),
            };
            pane.inspector.past.set(asked, Some(Rc::new(past)));
        }
        pane.inspector.past.clone()
    }

    /// The causes of the selected message, the latest first, without its sending.
    pub fn message_causes(&mut self) -> Vec<Line> {
        let Selection::Message(id) = self.panes.active_mut().selection() else { return Vec::new() };
        let frame = Rc::clone(self.panes.active().session.frame());
        let flight = frame.flights.iter().find(|it| it.id == id);
        let cause = flight.and_then(|it| cause(self.panes.active_mut().session.sim(), it.record));
        cause.map_or(Vec::new(), |cause| self.panes.active_mut().chain(cause))
    }
}

/// The first record of a node's last event.
fn last_event(sim: &dyn Sim, node: NodeId) -> Option<RecordId> {
    let records = sim.records();
    let position = sim.position();
    let begins = |id: &u32| {
        let record = &records[*id as usize];
        record.node == node
            && matches!(
                record.what,
                EventKind::Delivered { .. }
                    | EventKind::Expired { .. }
                    | EventKind::Acted(_)
                    | EventKind::Booted
                    | EventKind::Crashed
                    | EventKind::Paused
                    | EventKind::Resumed
                    | EventKind::Wiped
            )
    };
    let first = position.saturating_sub(WINDOW).max(records.start() as u32);
    let last = (first..position.min(records.len() as u32)).rev().find(begins)?;
    // The effect of an action on a node belongs to the action's event.
    let record = &records[last as usize];
    let of_action = records.get(record.cause.index()).is_some_and(|cause| {
        matches!(cause.what, EventKind::Acted(_)) && cause.at == record.at && record.cause.0 < last
    });
    Some(if of_action { record.cause } else { RecordId(last) })
}
