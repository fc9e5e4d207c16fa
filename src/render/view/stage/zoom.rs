//! The zoom of the stage: a scale and an offset.
//!
//! The layout does not depend on it. Window coordinates are in pixels from the corner of the
//! stage's element.

use crate::geometry::{Point, Rect, clamp};

/// The zoom of the stage. It converts points of the stage to points of the window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Zoom {
    /// Window pixels per unit of the stage.
    pub scale: f64,
    /// The position of the stage's corner in the window.
    pub shift: Point,
}

/// The minimum and maximum scale.
const FARTHEST: f64 = 0.5;
const NEAREST: f64 = 8.0;
/// Scales this close to 1 become 1.
const SNAP: f64 = 0.06;
/// The share of the stage that can be scrolled out of the window.
const OUT: f64 = 0.3;

impl Zoom {
    /// The whole stage, which is the initial zoom.
    pub const FIT: Zoom = Zoom { scale: 1.0, shift: Point { x: 0.0, y: 0.0 } };

    /// Converts a point of the stage to a point of the window.
    pub fn onto(self, at: Point) -> Point {
        at * self.scale + self.shift
    }

    /// Converts a point of the window to a point of the stage.
    pub fn back(self, at: Point) -> Point {
        (at - self.shift) * (1.0 / self.scale)
    }

    /// Zooms in by a factor, or out if it is below 1. The point `about` of the window stays in
    /// place.
    pub fn nearer(self, factor: f64, about: Point, size: (f64, f64)) -> Zoom {
        let zoom = self.pinched(factor, about, size);
        // Zooming back over a scale of 1 stops there, and shows the whole stage.
        let (before, after) = (self.scale - 1.0, zoom.scale - 1.0);
        if before != 0.0 && before * after < 1e-6 { Zoom::FIT } else { zoom }
    }

    /// Whether the whole stage is almost shown, which is probably meant.
    pub fn nearly_fits(self) -> bool {
        (self.scale - 1.0).abs() < SNAP
    }

    /// The same for pinching, but the points under the fingers always stay in place.
    pub fn pinched(self, factor: f64, about: Point, size: (f64, f64)) -> Zoom {
        let scale = clamp(self.scale * factor, FARTHEST, NEAREST);
        Zoom { scale, shift: about - self.back(about) * scale }.kept(size)
    }

    /// Scrolls by a distance in window pixels.
    pub fn pushed(self, by: Point, size: (f64, f64)) -> Zoom {
        Zoom { shift: self.shift + by, ..self }.kept(size)
    }

    /// Scrolls as little as necessary to make a rectangle of the window visible.
    pub fn showing(self, rect: Rect, size: (f64, f64)) -> Zoom {
        let by = |low: f64, high: f64, most: f64| (-low).max(0.0) + (most - high).min(0.0);
        let way =
            Point { x: by(rect.left, rect.right, size.0), y: by(rect.top, rect.bottom, size.1) };
        if way.length() > 0.0 { self.pushed(way, size) } else { self }
    }

    /// The zoom at a share of an animation.
    pub fn towards(self, to: Zoom, share: f64) -> Zoom {
        let scale = self.scale + (to.scale - self.scale) * share;
        Zoom { scale, shift: self.shift.towards(to.shift, share) }
    }

    /// Scrolls back if too much of the stage is outside of the window.
    pub fn kept(self, size: (f64, f64)) -> Zoom {
        let side = |shift: f64, size: f64| {
            let (a, b) = (0.0_f64, size - size * self.scale);
            clamp(shift, a.min(b) - OUT * size, a.max(b) + OUT * size)
        };
        Zoom {
            shift: Point { x: side(self.shift.x, size.0), y: side(self.shift.y, size.1) },
            ..self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::point;

    const SIZE: (f64, f64) = (1_000.0, 600.0);

    fn near(a: Point, b: Point) -> bool {
        a.distance(b) < 1e-9
    }

    #[test]
    fn the_point_under_the_pointer_stays_in_place() {
        let at = point(700.0, 200.0);
        let zoom = Zoom::FIT.nearer(2.0, at, SIZE).nearer(1.5, at, SIZE);
        assert!(near(zoom.onto(at), at) && (zoom.scale - 3.0).abs() < 1e-9);
        assert!(near(zoom.back(zoom.onto(point(12.0, 34.0))), point(12.0, 34.0)));
    }

    #[test]
    fn zooming_back_shows_the_whole_stage() {
        let zoom = Zoom::FIT.nearer(1.25, point(0.0, 0.0), SIZE).pushed(point(-30.0, 5.0), SIZE);
        assert_ne!(zoom, Zoom::FIT);
        assert_eq!(zoom.nearer(0.8, point(900.0, 500.0), SIZE), Zoom::FIT);
    }

    #[test]
    fn there_is_an_end_to_both_sides() {
        let mut zoom = Zoom::FIT;
        for _ in 0..40 {
            zoom = zoom.nearer(1.5, point(0.0, 0.0), SIZE);
        }
        assert_eq!(zoom.scale, 8.0);
        for _ in 0..40 {
            zoom = zoom.nearer(0.3, point(0.0, 0.0), SIZE);
        }
        assert_eq!(zoom.scale, 0.5);
        let lost = Zoom::FIT.pushed(point(9_000.0, -9_000.0), SIZE);
        assert!(near(lost.shift, point(300.0, -180.0)));
    }

    #[test]
    fn what_has_the_focus_is_brought_into_the_window() {
        let zoom = Zoom::FIT.nearer(4.0, point(0.0, 0.0), SIZE);
        let at = zoom.onto(point(900.0, 500.0));
        let shown = zoom.showing(Rect::around(at, 100.0, 100.0), SIZE);
        let window = Rect { left: 0.0, top: 0.0, right: SIZE.0, bottom: SIZE.1 };
        assert!(window.contains(shown.onto(point(900.0, 500.0))));
        assert_eq!(shown.showing(Rect::around(point(500.0, 300.0), 10.0, 10.0), SIZE), shown);
    }
}
