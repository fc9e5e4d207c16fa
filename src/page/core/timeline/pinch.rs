//! Touch gestures on the space-time diagram: one finger scrolls it, two fingers zoom it.

use crate::pane::Pane;
use crate::timeline::update::LONGEST;
use view::geometry::Point;

impl Pane {
    /// A pointer is pressed. A second pointer ends the drag of the first one.
    pub fn press(&mut self, id: i32, at: Point) {
        let timeline_state = &mut self.timeline.state;
        timeline_state.fingers.retain(|it| it.0 != id);
        timeline_state.fingers.push((id, at));
        timeline_state.hovered = None;
        timeline_state.held =
            (timeline_state.fingers.len() == 1).then_some((at, timeline_state.close, false));
    }

    /// A pointer moves, pressed or not.
    pub fn pinch_or_drag(&mut self, id: i32, at: Point) {
        let timeline_state = &mut self.timeline.state;
        let before = [0, 1].map(|index| timeline_state.fingers.get(index).map(|it| it.1));
        if let Some(finger) = timeline_state.fingers.iter_mut().find(|it| it.0 == id) {
            finger.1 = at;
        }
        let [Some(one), Some(other)] = before else { return self.drag_or_hover(at) };
        let [now, beside] = [self.timeline.fingers[0].1, self.timeline.fingers[1].1];
        let (from, to) = (one.towards(other, 0.5), now.towards(beside, 0.5));
        let Some(scene) = self.timeline.scene.clone() else { return };
        let end = self.farthest();
        // Keeps the same time under each finger.
        let lengths = (from.x - to.x) / scene.width.max(1.0);
        self.timeline.state.close = self.timeline.close.panned(lengths).until(end);
        let times = one.distance(other).max(1.0) / now.distance(beside).max(1.0);
        self.timeline.state.close = self.timeline.close.zoomed(self.time_at(to.x), times, LONGEST);
        self.timeline.state.loose = true;
    }

    /// A pointer is released. True if there were two: then the other one continues to scroll.
    pub fn lift(&mut self, id: i32) -> bool {
        let timeline_state = &mut self.timeline.state;
        let known = timeline_state.fingers.len();
        timeline_state.fingers.retain(|it| it.0 != id);
        if known > 1 && timeline_state.fingers.len() == 1 {
            timeline_state.held = Some((timeline_state.fingers[0].1, timeline_state.close, true));
        }
        known > 1 && timeline_state.fingers.len() < known
    }
}
