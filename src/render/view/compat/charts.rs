//! The charts of earlier releases, which consist of shapes. They are converted from the elements that are drawn today.

use crate::charts::history::{self, HistoryChart};
use crate::charts::waterfall::{SpanBar, Waterfall};
use crate::drawing::{Colour, Element, Path, colours};
use crate::geometry::Rect;
use crate::shape::{Ink, Shape, Text};
use crate::timeline::scale::Scale;
use kernel::ids::Names;
use pattern::declare::Tone;

/// The shapes that look most like some elements.
fn shapes(elements: Vec<Element>) -> Vec<Shape> {
    let tone = |colour| {
        let tones = [Tone::Leading, Tone::Trying, Tone::Good, Tone::Bad];
        tones.into_iter().find(|tone| colours::tone(*tone) == colour).unwrap_or(Tone::Quiet)
    };
    let shape = |element| match element {
        Element::Text(text) => {
            let ink = match tone(text.colour) {
                Tone::Quiet if text.font.is_mono => Ink::Value,
                Tone::Quiet => Ink::Label,
                tone => Ink::Toned(tone),
            };
            let (at, anchor, size) = (text.at, text.anchor, text.font.size);
            Shape::Text(Text { at, anchor, size, ink, text: text.text })
        }
        Element::Path(Path { data, fill, stroke, dashes, .. }) => {
            let ink = match (fill, stroke.map(|(colour, _)| colour), dashes) {
                (Some(Colour::Card), None, _) | (None, None, _) => Ink::Frame,
                (Some(Colour::Card), Some(line), _) => Ink::Open(tone(line)),
                (Some(fill), Some(_), _) => Ink::Settled(tone(fill)),
                (Some(fill), None, _) => Ink::Level(tone(fill)),
                (None, Some(Colour::Line), _) => Ink::Rule,
                (None, Some(line), None) => Ink::Line(tone(line), 0),
                (None, Some(line), Some("5 3")) => Ink::Line(tone(line), 1),
                (None, Some(line), Some(_)) => Ink::Line(tone(line), 2),
            };
            Shape::Path(data, ink)
        }
    };
    let is_blank =
        |element: &Element| matches!(element, Element::Text(text) if text.text.is_empty());
    elements.into_iter().filter(|element| !is_blank(element)).map(shape).collect()
}

/// A drawn history.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    /// What is drawn.
    pub shapes: Vec<Shape>,
    /// The areas of the operations, with their indexes.
    pub targets: Vec<(Rect, usize)>,
    /// The height of the chart.
    pub height: f64,
}

impl HistoryChart {
    /// Draws the bars in a chart of this width, with the area of each operation for the pointer.
    pub fn draw(&self, names: &Names, width: f64) -> Drawing {
        let history::HistoryDrawing { elements, targets, height } =
            history::draw(self, names, width);
        Drawing { shapes: shapes(elements), targets, height }
    }
}

impl Waterfall {
    /// The bar of a span within an area that represents the whole trace.
    pub fn bar(&self, row: &SpanBar, room: Rect) -> Vec<Shape> {
        let scale = Scale { from: self.from, to: self.to, left: room.left, right: room.right };
        let left = scale.x(row.from).min(room.right - 2.0);
        let right = scale.x(row.to.unwrap_or(self.to)).max(left + 2.0).min(room.right);
        let ink = match row.to {
            Some(_) => Ink::Settled(if row.failed { Tone::Bad } else { Tone::Leading }),
            None => Ink::Open(Tone::Trying),
        };
        vec![Shape::Box(Rect { left, right, ..room }, 1.5, ink)]
    }
}

pub mod plot {
    use std::rc::Rc;

    use super::{Rect, Scale, Shape, shapes};
    use crate::charts::bands::{Bands, ChartBands};
    use crate::charts::plot::{ChartDrawing, SIZE, draw};
    use crate::charts::series::{ChartData, SeriesData};
    use crate::geometry::{Point, point};
    use kernel::record::Records;
    use kernel::time::Time;
    use pattern::declare::{Chart, Info};

    /// A drawn chart.
    #[derive(Clone, Debug, PartialEq)]
    pub struct Plot {
        /// The parts that do not depend on the cursor: axes and names.
        pub ground: Vec<Shape>,
        /// The data.
        pub series: Vec<Shape>,
        /// The percentile bands of many runs, and their median.
        pub bands: Vec<Shape>,
        /// How many of these runs are closer to the median than this one, if it is known to its end.
        pub closer: Option<usize>,
        /// Converts times to x coordinates.
        pub scale: Scale,
        /// The area of the data.
        pub area: Rect,
    }

    /// All charts of a run.
    #[derive(Clone, Debug)]
    pub struct Plots {
        /// The data.
        pub gathered: ChartData,
        /// The drawn charts.
        pub plots: Vec<Plot>,
        /// The percentile bands of many runs in these charts.
        pub bands: Option<Rc<Bands>>,
    }

    impl Plot {
        /// A chart up to `known`, on an axis that ends at `until`.
        pub fn of(
            chart: &Chart,
            tracks: &[SeriesData],
            known: Time,
            until: Time,
            bands: Option<&ChartBands>,
        ) -> Plot {
            let ChartDrawing { ground, series, bands, scale, area, .. } =
                draw(chart, tracks, (known, until), bands, SIZE);
            let [ground, series, bands] = [ground, series, bands].map(shapes);
            Plot { ground, series, bands, closer: None, scale, area }
        }
    }

    impl Plots {
        /// The empty charts of a pattern.
        pub fn new(info: &Info) -> Plots {
            Plots { gathered: ChartData::new(info), plots: Vec::new(), bands: None }
        }

        /// Reads the new records, and draws the charts up to `known`, on an axis that ends at `until`.
        /// `records` are all records of the run.
        pub fn extend(&mut self, info: &Info, records: &Records, known: Time, until: Time) {
            self.gathered.extend(records);
            self.draw(info, known, until);
        }

        /// Draws the charts of the data that is gathered.
        #[doc(hidden)]
        pub fn draw(&mut self, info: &Info, known: Time, until: Time) {
            let is_whole = self.bands.as_ref().is_some_and(|bands| known >= bands.until);
            let plot = |(index, chart)| {
                let (tracks, bands) = (self.gathered.of(index), self.bands_of(index));
                let closer = bands.filter(|_| is_whole).map(|bands| bands.closer(chart, tracks));
                Plot { closer, ..Plot::of(chart, tracks, known, until, bands) }
            };
            self.plots = info.charts.iter().enumerate().map(plot).collect();
        }

        /// The percentile bands of a chart, by its index.
        pub fn bands_of(&self, chart: usize) -> Option<&ChartBands> {
            self.bands.as_ref()?.charts.get(chart)
        }
    }

    /// The position of a time in a chart, limited to its area.
    pub fn place(plot: &Plot, at: Time) -> Point {
        point(plot.scale.x(at).min(plot.area.right), plot.area.bottom)
    }
}

pub mod metrics {
    use std::rc::Rc;

    use super::{Rect, Shape, shapes};
    use crate::timeline::metrics::{Metrics, draw};
    use kernel::time::Time;
    use pattern::architecture::Architecture;
    use run::monitor::Sample;

    /// The charts of the system within an area, with labels, the values at the first time, and an axis up to the second.
    pub fn picture(
        architecture: &Architecture,
        samples: &[Rc<Sample>],
        times: (Time, Time),
        area: Rect,
    ) -> (Metrics, Vec<Shape>) {
        let (metrics, elements) = draw::document(architecture, samples, times, area, &[], None);
        (metrics, shapes(elements))
    }

    impl Metrics {
        /// The title, and the name, scale and base line of each chart.
        pub fn ground(&self) -> Vec<Shape> {
            shapes(draw::ground(self))
        }

        /// The curves, each with the area below it.
        pub fn curves(&self) -> Vec<Shape> {
            shapes(draw::curves(self))
        }

        /// These values in their places.
        pub fn readings(&self, values: &[String]) -> Vec<Shape> {
            shapes(draw::readings(self, values))
        }
    }
}
