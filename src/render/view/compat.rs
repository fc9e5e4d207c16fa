//! Superseded items, for programs written against earlier releases. Each module here is re-exported
//! by the module of the same name.
//!
//! The functions at the top level take only a frame, which does not say whether a property was
//! exercised, nor which nodes a violation concerns besides that of its event.
#![allow(deprecated)]

mod charts;

pub use charts::{metrics, plot};

use crate::charts::bands::{ChartBands, ChartedRun, ChartedSeed};
use crate::drawing::Colour;
use crate::events::TextSearch;
use crate::geometry::Point;
use crate::image::animation::Animation;
use crate::image::svg::{Palette, picture};
use crate::image::thumbnail::Thumbnail;
use crate::layout::Layout;
use crate::stage::captions::{Caption, arrange};
use crate::stage::verdict::{Verdict, verdicts_of};
use crate::summary::describe;
use crate::timeline::impaired::ImpairedPeriods;
use crate::timeline::message_kinds::MessageKinds;
use kernel::ids::{Names, NodeId};
use kernel::record::Record;
use kernel::time::Time;
use pattern::declare::Info;
use run::Sim;
use run::assessment::Assessment;
use run::frame::Frame;

/// The properties of a frame. A violation concerns the nodes whose names are words of its message.
fn assessments(frame: &Frame) -> Vec<Assessment> {
    let mut all: Vec<Assessment> = frame.properties.iter().cloned().map(Assessment::from).collect();
    for violation in all.iter_mut().filter_map(|it| it.violation.as_mut()) {
        let words = violation.message.split(|c: char| !c.is_alphanumeric() && c != '-');
        let named = words.filter_map(|word| frame.nodes.iter().find(|it| *it.name == *word));
        for node in named {
            if !violation.nodes.contains(&node.id) {
                violation.nodes.push(node.id);
            }
        }
    }
    all
}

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
    arrange(layout, &captions).into_iter().map(|placed| Some(placed?.foot)).collect()
}

impl Animation<'_> {
    /// Shows the next frame.
    #[deprecated(note = "use `show_with`")]
    pub fn show(&mut self, frame: &Frame) {
        self.show_with(frame, &verdicts_of(&assessments(frame), &frame.labels));
    }
}

impl ChartedRun {
    /// Renamed to `resume`.
    #[deprecated(note = "use `resume`")]
    pub fn go_on(&mut self, records: u32) -> Result<Option<ChartedSeed>, String> {
        self.resume(records)
    }
}

impl ChartBands {
    /// Renamed to `intervals_per_column`.
    #[deprecated(note = "use `intervals_per_column`")]
    pub fn joined(&self) -> usize {
        self.intervals_per_column()
    }
}

impl TextSearch {
    /// Renamed to `resume`.
    #[deprecated(note = "use `resume`")]
    pub fn go_on(&mut self, sim: &dyn Sim, late: &dyn Fn() -> bool) -> bool {
        self.resume(sim, late)
    }
}

impl Thumbnail {
    /// Renamed to `resume`.
    #[deprecated(note = "use `resume`")]
    pub fn go_on(&mut self, records: u32) -> Result<bool, String> {
        self.resume(records)
    }
}

impl ImpairedPeriods {
    /// Renamed to `observe`.
    #[deprecated(note = "use `observe`")]
    pub fn look(&mut self, record: &Record) {
        self.observe(record);
    }
}

impl MessageKinds {
    /// Renamed to `observe`.
    #[deprecated(note = "use `observe`")]
    pub fn look(&mut self, record: &Record) {
        self.observe(record);
    }
}

pub mod geometry {
    /// Renamed to `clamp`.
    #[deprecated(note = "use `clamp`")]
    pub fn within(number: f64, low: f64, high: f64) -> f64 {
        crate::geometry::clamp(number, low, high)
    }
}

pub mod history {
    pub use super::charts::Drawing;

    /// Renamed to `Blame`.
    #[deprecated(note = "use `Blame`")]
    pub use crate::charts::history::Blame as Part;

    /// Renamed to `HistoryViolation`.
    #[deprecated(note = "use `HistoryViolation`")]
    pub type Fault = crate::charts::history::HistoryViolation;

    /// Renamed to `KeyLanes`.
    #[deprecated(note = "use `KeyLanes`")]
    pub type Keyed = crate::charts::history::KeyLanes;
}

pub mod events {
    /// Renamed to `EventCategory`.
    #[deprecated(note = "use `EventCategory`")]
    pub use crate::events::EventCategory as EventKind;

    /// Renamed to `class`.
    #[deprecated(note = "use `class`")]
    pub fn look(record: &super::Record) -> &'static str {
        crate::events::class(record)
    }
}

pub mod markdown {
    /// Renamed to `Inline`.
    #[deprecated(note = "use `Inline`")]
    pub type Span = crate::text::markdown::Inline;

    /// Renamed to `InlineStyle`.
    #[deprecated(note = "use `InlineStyle`")]
    pub use crate::text::markdown::InlineStyle as Look;
}

pub mod spacetime {
    /// Renamed to `MessageEnd`.
    #[deprecated(note = "use `MessageEnd`")]
    pub use crate::spacetime::MessageEnd as Fate;
}

pub mod gesture {
    /// Renamed to `DropEffect`.
    #[deprecated(note = "use `DropEffect`")]
    pub use crate::stage::gesture::DropEffect as Drop;
}
