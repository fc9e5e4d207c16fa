//! Decides whether pointers scroll the stage, pinch it or act on it, and maps window coordinates to points on the stage.
//!
//! A second finger pinches. The middle button scrolls, as does the main one with Space. A finger scrolls or taps, unless
//! it is on something movable or the cut tool is on. Any other press of the main button acts on the stage.
//!
//! [`super::picture`] decides what a press on something does.

#[cfg(test)]
mod tests;
use crate::stage::pointer::{Pointer, PointerInput, Press, Target};
use view::geometry::{Point, Rect, clamp, point};
use view::stage::zoom::Zoom;

/// A pointer that moves less than this, in pixels, counts as still.
const SLACK: f64 = 8.0;

/// The duration of a long press, which opens the menu.
const LONG_MS: f64 = 500.0;

/// The duration of animated zooming and scrolling.
const GLIDE_MS: f64 = 160.0;

/// The wheel has to turn by so many pixels to zoom by a factor of e.
const WHEEL: f64 = 320.0;

/// The state of the gesture recogniser.
pub struct Gestures {
    zoom: Zoom,
    size: (f64, f64),
    /// The pressed pointers with their positions.
    fingers: Vec<(i32, Point)>,
    doing: GestureState,
    /// A press that may become a long press, and the timestamp at which it began.
    long: Option<(Press, Option<f64>)>,
    glide: Option<Glide>,
    /// `Some` while Space is pressed, with which the main button scrolls the stage; inside, whether
    /// it has done so.
    space: Option<bool>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum GestureState {
    Nothing,
    /// The pointer with this id acts on something on the stage.
    Pointing(i32),
    /// This pointer scrolls the stage, or will tap something if it does not move.
    Pushing {
        id: i32,
        from: Point,
        tap: Option<Target>,
    },
    /// Two fingers pinch the stage.
    Pinching,
}

struct Glide {
    from: Zoom,
    to: Zoom,
    since_ms: Option<f64>,
}

impl Default for Gestures {
    /// No pointer is pressed, and the size of the stage is unknown.
    fn default() -> Gestures {
        Gestures {
            zoom: Zoom::FIT,
            size: (1.0, 1.0),
            fingers: Vec::new(),
            doing: GestureState::Nothing,
            long: None,
            glide: None,
            space: None,
        }
    }
}

impl Gestures {
    /// The current zoom.
    pub fn zoom(&self) -> Zoom {
        self.zoom
    }

    /// Whether a pointer is scrolling the stage.
    pub fn is_pushing(&self) -> bool {
        matches!(self.doing, GestureState::Pushing { .. } | GestureState::Pinching)
    }

    /// Whether the main button would scroll the stage.
    pub fn is_ready(&self) -> bool {
        self.space.is_some()
    }

    /// Whether an animation frame would change something.
    pub fn is_waiting(&self) -> bool {
        self.long.is_some() || self.glide.is_some()
    }

    /// Adapts the zoom to a new size of the stage.
    pub fn resize(&mut self, size: (f64, f64)) {
        self.size = size;
        if self.zoom != Zoom::FIT {
            self.zoom = self.zoom.kept(size);
        }
    }

    /// Shows the whole stage at once, because its content has been replaced.
    pub fn reset(&mut self) {
        (self.zoom, self.glide) = (Zoom::FIT, None);
    }

    /// Changes the zoom, animated unless `instant`.
    fn go(&mut self, to: Zoom, instant: bool) {
        self.glide = None;
        if instant {
            self.zoom = to;
        } else if to != self.zoom {
            self.glide = Some(Glide { from: self.zoom, to, since_ms: None });
        }
    }

    /// The current zoom, or the one at the end of the animation.
    fn goal(&self) -> Zoom {
        self.glide.as_ref().map_or(self.zoom, |glide| glide.to)
    }

    /// Zooms by a factor around the centre.
    pub fn nearer(&mut self, factor: f64, instant: bool) {
        let middle = point(self.size.0 / 2.0, self.size.1 / 2.0);
        self.go(self.goal().nearer(factor, middle, self.size), instant);
    }

    /// Zooms to a scale at once, with a point of the stage as near to the centre as its edges allow.
    pub fn look_at(&mut self, at: Point, scale: f64) {
        let side = |at: f64, size: f64| clamp(size / 2.0 - at * scale, size - size * scale, 0.0);
        let shift = point(side(at.x, self.size.0), side(at.y, self.size.1));
        self.go(Zoom { scale, shift }, true);
    }

    /// Shows the whole stage.
    pub fn fit(&mut self, instant: bool) {
        self.go(Zoom::FIT, instant);
    }

    /// Scrolls the stage by a distance in window pixels.
    pub fn push(&mut self, by: Point, instant: bool) {
        self.go(self.goal().pushed(by, self.size), instant);
    }

    /// Scrolls so that a rectangle of the window is visible.
    pub fn show(&mut self, rect: Rect) {
        // If the whole stage is shown, everything is visible.
        if self.zoom != Zoom::FIT {
            self.go(self.zoom.showing(rect, self.size), true);
        }
    }

    /// Space was pressed or released. True if it was released without having been used for
    /// scrolling.
    pub fn hold_space(&mut self, down: bool) -> bool {
        if down {
            self.space = self.space.or(Some(false));
            return false;
        }
        self.space.take() == Some(false)
    }

    /// Handles an event of the browser, and returns the event for the stage, if there is one.
    /// `drawing` says whether fingers draw cuts.
    pub fn handle(&mut self, raw: PointerInput, drawing: bool) -> Option<Pointer> {
        match raw {
            PointerInput::Down(press) => self.down(press, drawing),
            PointerInput::Move(id, at) => self.moved(id, at),
            PointerInput::Up(id, at) => self.lifted(id, Some(at)),
            PointerInput::Cancel(id) => self.lifted(id, None),
            PointerInput::Wheel { at, by, nearer } => {
                self.glide = None;
                self.zoom = match nearer {
                    true => self.zoom.nearer((-by.y / WHEEL).exp(), at, self.size),
                    false => self.zoom.pushed(by * -1.0, self.size),
                };
                None
            }
            PointerInput::Menu(target, at) => {
                (self.doing, self.long) = (GestureState::Nothing, None);
                Some(Pointer::Menu(target, self.zoom.back(at)))
            }
        }
    }

    /// An animation frame: returns the menu request of a long press.
    pub fn tick(&mut self, stamp_ms: f64) -> Option<Pointer> {
        if let Some(glide) = &mut self.glide {
            let since = *glide.since_ms.get_or_insert(stamp_ms);
            let share = clamp((stamp_ms - since) / GLIDE_MS, 0.0, 1.0);
            self.zoom = glide.from.towards(glide.to, 1.0 - (1.0 - share).powi(3));
            if share >= 1.0 {
                (self.zoom, self.glide) = (glide.to, None);
            }
        }
        let (press, since) = self.long.as_mut()?;
        let since = *since.get_or_insert(stamp_ms);
        if stamp_ms - since < LONG_MS {
            return None;
        }
        let pointer = Pointer::Menu(press.target, self.zoom.back(press.at));
        (self.doing, self.long) = (GestureState::Nothing, None);
        Some(pointer)
    }

    fn down(&mut self, press: Press, drawing: bool) -> Option<Pointer> {
        let Press { id, touch, target, at, .. } = press;
        self.glide = None;
        self.fingers.retain(|it| it.0 != id);
        self.fingers.push((id, at));
        self.long = None;
        if self.fingers.len() > 1 {
            // A second finger begins to pinch, which cancels what the first one did.
            let pointed = matches!(self.doing, GestureState::Pointing(_));
            self.doing = GestureState::Pinching;
            return pointed.then_some(Pointer::Cancel);
        }
        let pushes = press.button == 1 || (press.button == 0 && self.space.is_some());
        if pushes {
            self.space = self.space.map(|_| true);
            self.doing = GestureState::Pushing { id, from: at, tap: None };
            return None;
        }
        if press.button != 0 {
            return None;
        }
        self.long = (!press.mouse).then_some((press, None));
        let movable = matches!(target, Target::Node(_) | Target::NodeGroup(_) | Target::Handle(_));
        if touch && !drawing && !movable {
            self.doing = GestureState::Pushing { id, from: at, tap: Some(target) };
            return None;
        }
        self.doing = GestureState::Pointing(id);
        Some(Pointer::Down(target, self.zoom.back(at), press.shift))
    }

    fn moved(&mut self, id: i32, at: Point) -> Option<Pointer> {
        if self.long.as_ref().is_some_and(|(press, _)| press.at.distance(at) > SLACK) {
            self.long = None;
        }
        // A mouse also moves while it is not pressed.
        let index = self.fingers.iter().position(|it| it.0 == id)?;
        let before = self.fingers.clone();
        self.fingers[index].1 = at;
        match self.doing {
            GestureState::Pointing(it) if it == id => Some(Pointer::Move(self.zoom.back(at))),
            GestureState::Pushing { id: it, from, tap } if it == id => {
                if tap.is_some() && from.distance(at) <= SLACK {
                    // It is still a tap. Keep the old position, so that a scroll begins from there.
                    self.fingers[index].1 = before[index].1;
                    return None;
                }
                self.doing = GestureState::Pushing { id, from, tap: None };
                self.zoom = self.zoom.pushed(at - before[index].1, self.size);
                None
            }
            GestureState::Pinching if index < 2 && before.len() > 1 => {
                let span = |it: &[(i32, Point)]| it[0].1.distance(it[1].1).max(1.0);
                let middle = |it: &[(i32, Point)]| it[0].1.towards(it[1].1, 0.5);
                let (from, to) = (middle(&before), middle(&self.fingers));
                let factor = span(&self.fingers) / span(&before);
                self.zoom = self.zoom.pushed(to - from, self.size).pinched(factor, to, self.size);
                None
            }
            GestureState::Pointing(_)
            | GestureState::Pushing { .. }
            | GestureState::Pinching
            | GestureState::Nothing => None,
        }
    }

    /// A pointer was released at a point, or cancelled.
    fn lifted(&mut self, id: i32, at: Option<Point>) -> Option<Pointer> {
        self.long = None;
        let known = self.fingers.len();
        self.fingers.retain(|it| it.0 != id);
        let doing = std::mem::replace(&mut self.doing, GestureState::Nothing);
        match (doing, at) {
            (GestureState::Pointing(it), Some(at)) if it == id => {
                Some(Pointer::Up(self.zoom.back(at)))
            }
            (GestureState::Pointing(it), None) if it == id => Some(Pointer::Cancel),
            (GestureState::Pushing { id: it, tap, .. }, at) if it == id => {
                Some(Pointer::Tap(tap?, self.zoom.back(at?)))
            }
            (GestureState::Pinching, _) => {
                if self.zoom.nearly_fits() {
                    self.zoom = Zoom::FIT;
                }
                if let Some((id, from)) = self.fingers.first().copied() {
                    self.doing = GestureState::Pushing { id, from, tap: None };
                }
                None
            }
            // Another pointer continues its gesture.
            (doing, _) => {
                self.doing = if known > 0 { doing } else { GestureState::Nothing };
                None
            }
        }
    }
}
