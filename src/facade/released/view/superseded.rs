//! Functions of `view` that others have replaced.
//!
//! Those that take only a frame do not know whether a property was exercised, nor which nodes a violation concerns
//! besides that of its event.

use std::rc::Rc;

use ::kernel::ids::{Names, NodeId};
use ::kernel::time::Time;
use ::pattern::architecture::Architecture;
use ::pattern::declare::Info;
use ::run::frame::Frame;
use ::run::monitor::Sample;
use ::view::compat::{assessments, shapes};
use ::view::drawing::Colour;
use ::view::geometry::{Point, Rect};
use ::view::image::svg::{Palette, picture};
use ::view::layout::Layout;
use ::view::shape::Shape;
use ::view::stage::captions::{Caption, arrange};
use ::view::stage::verdict::{Verdict, verdicts_of};
use ::view::summary::describe;
use ::view::timeline::metrics::{Metrics, draw};

/// All properties that do not hold at a moment.
#[deprecated(note = "use `verdicts_of`")]
pub fn verdicts(frame: &Frame) -> Vec<Verdict> {
    verdicts_of(&assessments(frame), &frame.labels)
}

/// Draws the stage at a moment.
#[deprecated(note = "use `picture`")]
pub fn document(
    layout: &Layout,
    frame: &Frame,
    lost: &[Point],
    info: &Info,
    palette: &Palette,
) -> String {
    let verdicts = verdicts_of(&assessments(frame), &frame.labels);
    picture(layout, (frame, &verdicts), lost, info, palette)
}

/// Describes a moment in sentences.
#[deprecated(note = "use `describe`")]
pub fn sentences(info: &Info, names: &Names, frame: &Frame, now: Time) -> Vec<String> {
    describe(info, names, (frame, &assessments(frame)), now)
}

/// The position of each message's label; `None` if there is no space.
#[deprecated(note = "labels now have the content of their messages too")]
pub fn place_captions(layout: &Layout, messages: &[(Point, &str)]) -> Vec<Option<Point>> {
    let mut captions = Vec::new();
    for (index, &(at, kind)) in messages.iter().enumerate() {
        let (from, colour) = (NodeId(index as u16), Colour::Quiet);
        captions.push(Caption { at, from, kind, content: String::new(), colour, side: None });
    }
    arrange(layout, &captions, &[]).into_iter().map(|placed| Some(placed?.foot)).collect()
}

/// The charts of the system within an area, with labels, the values at the first time, and an axis up to the second.
pub fn metrics_picture(
    architecture: &Architecture,
    samples: &[Rc<Sample>],
    times: (Time, Time),
    area: Rect,
) -> (Metrics, Vec<Shape>) {
    let (metrics, elements) = draw::document(architecture, samples, times, area, &[], None);
    (metrics, shapes(elements))
}
