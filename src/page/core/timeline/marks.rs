//! The markers above the timeline.

use kernel::time::Time;
use view::text;
use view::timeline::markers::{MarkedKind, Marker};

/// The minimum width of a marker, and the minimum distance to the next one, in pixels.
pub const SIZE: f64 = 24.0;

/// A marker that is being pressed or dragged.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Dragged {
    /// Its index.
    pub mark: usize,
    /// The x coordinate at which it was pressed.
    pub from: f64,
    /// The distance to the pointer's current x coordinate.
    pub by: f64,
    /// Whether the pointer has moved far enough for a drag.
    pub moved: bool,
}

/// What is said of a marker.
#[derive(Clone, Debug, PartialEq)]
pub struct MarkerText {
    /// Its description.
    pub words: String,
    /// Whether one of its actions is a fault, and not an ordinary input.
    pub has_fault: bool,
}

/// Describes a marker: what it stands for, and the time of its first item.
pub fn words(mark: &Marker, describe: impl Fn(MarkedKind) -> String) -> String {
    let first = mark.spots.first().map_or(Time::ZERO, |it| it.at);
    let texts: Vec<String> = mark.spots.iter().take(4).map(|it| describe(it.what)).collect();
    let more = match mark.spots.len().saturating_sub(4) {
        0 => String::new(),
        more => format!(", and {more} more"),
    };
    format!("{}: {}{more}", text::clock(first), texts.join("; "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use view::timeline::markers::MarkedEvent;

    #[test]
    fn a_marker_has_the_time_that_the_clock_shows() {
        let spot = MarkedEvent { at: Time(248_800), what: MarkedKind::Note(0) };
        let described = words(&Marker { x: 0.0, spots: vec![spot] }, |_| "A note".into());
        assert_eq!(described, format!("{}: A note", text::clock(Time(248_800))));
    }
}
