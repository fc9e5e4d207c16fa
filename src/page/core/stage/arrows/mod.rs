//! The numbered list of a pane, and its numbers on the stage. After a press on an event the list stays, so that a reader
//! can visit one after the other.

mod update;

use crate::cached::Cached;
use crate::shared::ByAddress;
use crate::stage::pointer::Pointer;
use kernel::ids::NodeId;
use kernel::time::Time;
use std::rc::Rc;
use view::arrows::{Mark, hit};
use view::explanation::{Cache, Explanation};
use view::geometry::Rect;
use view::layout::Layout;

#[derive(Default)]
pub struct Arrows {
    explanation: Rc<Explanation>,
    /// What the stage shows. It is empty while nodes move.
    placed: Cached<Placed, Rc<Vec<Mark>>>,
    cache: Cache,
    /// The generation of the pane and the edition of the run that is explained.
    run: (u32, u32),
    /// The position and the time of the cursor then.
    cursor: Option<(u32, Time)>,
    /// Whether the cursor was at rest, when the story is exact.
    is_exact: bool,
    /// The time to which a press has led.
    visited: Option<Time>,
    /// Whether it is the list of the whole run, which slides go through.
    is_whole: bool,
    /// The wall time before which a playing run gets no new list.
    renew_ms: f64,
}

/// What the numbers are of, where the nodes are, and what the numbers have to avoid.
type Placed = (ByAddress<Explanation>, ByAddress<Layout>, Vec<Rect>);

impl Arrows {
    pub fn explanation(&self) -> &Rc<Explanation> {
        &self.explanation
    }

    pub fn placed(&self) -> &Rc<Vec<Mark>> {
        &self.placed
    }

    /// The nodes that recede.
    pub fn bystanders(&self) -> &[NodeId] {
        if self.placed.is_empty() { &[] } else { &self.explanation.bystanders }
    }

    /// Whether the stage has any numbered message.
    pub fn has_messages(&self) -> bool {
        self.placed.iter().any(|mark| mark.arrow.is_some())
    }

    /// How many events have happened by a time. After a press on one, the later ones lie ahead of the cursor.
    pub fn reached(&self, now: Time) -> usize {
        self.explanation.events.partition_point(|event| event.at <= now)
    }

    /// The index of the event on which a pointer is released.
    pub(super) fn event_under(&self, pointer: Pointer) -> Option<usize> {
        let (Pointer::Up(at) | Pointer::Tap(_, at)) = pointer else { return None };
        Some(hit(&self.placed, at)?.number - 1)
    }
}
