//! The released charts of a pattern, which consist of shapes. They are converted from the elements that are drawn today.

use std::rc::Rc;

use ::kernel::record::Records;
use ::kernel::time::Time;
use ::pattern::declare::{Chart, Info};
use ::view::charts::bands::{Bands, ChartBands};
use ::view::charts::plot::{ChartDrawing, SIZE, draw};
use ::view::charts::series::{ChartData, SeriesData};
use ::view::compat::shapes;
use ::view::geometry::{Point, Rect, point};
use ::view::shape::Shape;
use ::view::timeline::scale::Scale;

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

#[cfg(test)]
mod tests {
    use ::kernel::ids::{NodeId, RecordId};
    use ::kernel::record::{EventKind, Record};
    use ::kernel::time::Duration;
    use ::pattern::declare::{Form, Series, Source, Tone};
    use ::view::drawing::Element;
    use ::view::shape::Ink;

    use super::*;

    const SERIES: &[Series] = &[
        Series { name: "first attempts", tone: Tone::Quiet, source: Source::Count(0) },
        Series { name: "answered too late for anybody", tone: Tone::Bad, source: Source::Count(1) },
        Series { name: "median", tone: Tone::Trying, source: Source::Quantile(2, 500) },
    ];

    static INFO: Info = Info {
        charts: &[Chart {
            title: "A chart",
            help: "",
            form: Form::Lines,
            bucket: Duration::millis(100),
            series: SERIES,
        }],
        ..Info::EMPTY
    };

    #[test]
    fn the_released_plots_have_the_same_paths_as_shapes() {
        let record = |i: u64| Record {
            at: Time(i * 20_000),
            cause: RecordId(0),
            node: NodeId(0),
            what: EventKind::Measured { metric: (i % 3) as u8, value: (i * 37 % 91) as u32 },
        };
        let (known, until) = (Time(800_000), Time(1_000_001));
        let mut released = Plots::new(&INFO);
        released.extend(&INFO, &(0..40).map(record).collect(), known, until);

        let today = draw(&INFO.charts[0], released.gathered.of(0), (known, until), None, SIZE);
        let Element::Path(line) = &today.series[1] else { panic!("a path") };
        let plot = &released.plots[0];
        assert_eq!(plot.series[1], Shape::Path(line.data.clone(), Ink::Line(Tone::Bad, 1)));
        let is_name = |shape: &Shape| matches!(shape, Shape::Text(name) if name.text == "median");
        assert!(plot.ground.iter().any(is_name));
        assert_eq!(place(plot, Time::NEVER), point(plot.area.right, plot.area.bottom));
    }
}
