//! Draws the charts that a pattern declares: lines, stacked bars or lanes over the time of a run.
//!
//! Each interval has its true width. If several share a pixel, their extremes are drawn. Series
//! differ by dashes, fillings and names, not only by colour.

use std::fmt::Write;
use std::rc::Rc;

use super::axis;
use super::bands::{Bands, ChartBands, intervals_per_column, top};
use super::columns::{columns, dip, sum};
use super::legend::{self, Key, Sample};
use super::plane::{self, Pen, Plane, Rule, add_box};
use super::series::{ChartData, SeriesData};
use crate::drawing::{Colour, Element, Font, Path, colours};
use crate::geometry::{Rect, point};
use crate::shape::Anchor;
use crate::text;
use crate::text::decimal::tenths;
use crate::text::short;
use crate::timeline::scale::Scale;
use kernel::time::Time;
use pattern::declare::{Chart, Form, Info, Source};

/// The usual width and height of a chart in pixels.
pub const SIZE: (f64, f64) = (312.0, 156.0);
/// The least height of a lane with its name. A chart with many grows.
const LANE: f64 = 38.0;

/// What the charts of a run show.
#[derive(Clone, Debug)]
pub struct RunCharts {
    /// The data.
    pub gathered: ChartData,
    /// The percentile bands of many runs in these charts.
    pub bands: Option<Rc<Bands>>,
    /// The end of the data.
    pub known: Time,
    /// The end of the axis.
    pub until: Time,
}

/// A drawn chart.
#[derive(Clone, Debug, PartialEq)]
pub struct ChartDrawing {
    /// The parts that do not depend on the cursor: axes and names.
    pub ground: Vec<Element>,
    /// A path for each series.
    pub series: Vec<Element>,
    /// The percentile bands of many runs, and their median.
    pub bands: Vec<Element>,
    /// Converts times to x coordinates.
    pub scale: Scale,
    /// The area of the data.
    pub area: Rect,
    /// The height of everything.
    pub height: f64,
}

impl RunCharts {
    /// The empty charts of a pattern.
    pub fn new(info: &Info) -> RunCharts {
        let gathered = ChartData::new(info);
        RunCharts { gathered, bands: None, known: Time::ZERO, until: Time::ZERO }
    }

    /// Draws a chart, by its index.
    pub fn draw(&self, info: &Info, index: usize, width: f64) -> Option<ChartDrawing> {
        let (chart, tracks) = (info.charts.get(index)?, self.gathered.of(index));
        let lanes = if chart.form == Form::Lanes { chart.series.len() } else { 0 };
        let height = SIZE.1.max(lanes as f64 * LANE + axis::HEIGHT);
        Some(draw(chart, tracks, (self.known, self.until), self.bands_of(index), (width, height)))
    }

    /// The percentile bands of a chart, by its index.
    pub fn bands_of(&self, index: usize) -> Option<&ChartBands> {
        self.bands.as_ref()?.charts.get(index)
    }

    /// How many of those runs are closer to the median than this one, if it is known to its end.
    pub fn closer(&self, info: &Info, index: usize) -> Option<usize> {
        self.bands.as_ref().filter(|bands| self.known >= bands.until)?;
        Some(self.bands_of(index)?.closer(info.charts.get(index)?, self.gathered.of(index)))
    }
}

/// A chart up to `known`, on an axis that ends at `until`.
pub fn draw(
    chart: &Chart,
    tracks: &[SeriesData],
    (known, until): (Time, Time),
    bands: Option<&ChartBands>,
    (width, height): (f64, f64),
) -> ChartDrawing {
    let per_column =
        bands.map_or(intervals_per_column(chart, until), ChartBands::intervals_per_column);
    let steps = steps(chart, tracks, known.min(until), per_column);
    let area = Rect { left: 1.0, top: 0.0, right: width - 2.0, bottom: height - axis::HEIGHT };
    let scale =
        Scale { from: Time::ZERO, to: until.max(Time(1)), left: area.left, right: area.right };
    let (ground, series) = Default::default();
    let drawing = ChartDrawing { ground, series, bands: Vec::new(), scale, area, height };

    let mut plotter = Plotter { chart, steps, per_column, bands, drawing };
    match chart.form {
        Form::Lines => plotter.lines(),
        Form::Bars => plotter.bars(),
        Form::Lanes => plotter.lanes(),
    }

    let mut drawing = plotter.drawing;
    let ticks = axis::times(&drawing.scale, axis::PITCH);
    drawing.ground.extend(axis::below(&ticks, drawing.area, (0.0, width)));
    drawing
}

/// Describes the values of the interval that contains a time: `0.5–1 s: first attempts 12, retries 3`.
pub fn describe(info: &Info, chart: &Chart, tracks: &[SeriesData], at: Time) -> String {
    let words = chart.series.iter().zip(tracks).map(|(series, track)| {
        let interval = track.interval(at);
        let value = match track.lowest(interval).zip(track.value(interval)) {
            None => "none".into(),
            Some((low, high)) => text_of_range(low, high) + &unit(info, series.source),
        };
        format!("{} {value}", series.name)
    });
    let bucket = chart.bucket.0.max(1);
    let [from, to] = [at.0 / bucket, at.0 / bucket + 1].map(|it| (it * bucket) as f64 / 1e6);
    let (from, to) = (short(from, 3), short(to, 3));
    format!("{from}–{to} s: {}", words.collect::<Vec<_>>().join(", "))
}

/// Two values, such as `8 to 12`; or one, if they are equal.
pub(super) fn text_of_range(low: u64, high: u64) -> String {
    if low == high {
        text::count(low)
    } else {
        format!("{} to {}", text::count(low), text::count(high))
    }
}

/// The unit of a series, after a space.
fn unit(info: &Info, source: Source) -> String {
    match source {
        Source::Level(metric) | Source::Count(metric) | Source::Quantile(metric, _) => {
            let unit = info.metrics.get(usize::from(metric)).map_or("", |metric| metric.unit);
            if unit.is_empty() { String::new() } else { format!(" {unit}") }
        }
        Source::Sent(_) | Source::Delivered(_) => String::new(),
    }
}

/// A column or one half of it, and the values of all series there.
struct Step {
    /// Its edges, counted in columns.
    edges: (f64, f64),
    values: Vec<Option<u64>>,
}

impl Step {
    fn value(&self, series: usize) -> Option<u64> {
        *self.values.get(series)?
    }
}

/// The steps up to `known`. A column with a dip has two.
fn steps(chart: &Chart, tracks: &[SeriesData], known: Time, per_column: usize) -> Vec<Step> {
    let Some(first) = tracks.first() else { return Vec::new() };
    let columns = columns(chart, tracks, (first.interval(known) + 1, per_column), known);
    let mut steps = Vec::new();
    for (index, column) in columns.iter().enumerate() {
        let (from, high) = (index as f64, column.high.clone());
        let Some(low) = dip(chart, &columns, index) else {
            steps.push(Step { edges: (from, from + 1.0), values: high });
            continue;
        };

        // All levels rise from 0 at the start.
        let (first, second) = if index == 0 { (low, high) } else { (high, low) };
        steps.push(Step { edges: (from, from + 0.5), values: first });
        steps.push(Step { edges: (from + 0.5, from + 1.0), values: second });
    }
    steps
}

struct Plotter<'a> {
    chart: &'a Chart,
    steps: Vec<Step>,
    /// The number of intervals per column.
    per_column: usize,
    bands: Option<&'a ChartBands>,
    drawing: ChartDrawing,
}

impl Plotter<'_> {
    fn lines(&mut self) {
        let series = self.chart.series;
        let pen = |index: usize| Pen::nth(index, colours::tone(series[index].tone));
        let highest = (0..series.len()).map(|index| self.peak(index).max(self.top_of_band(index)));
        let plane = self.plane(highest.max().unwrap_or(0), &|index| Sample::Line(pen(index)));

        for index in 0..series.len() {
            let mut levels = self.steps.iter().map(|step| Some((step.edges, step.value(index)?)));
            let stairs = self.stairs(&plane, &mut levels);
            self.drawing.series.push(pen(index).line(stairs).into());
            self.band(index, pen(index).colour, &plane);
        }
    }

    fn bars(&mut self) {
        let series = self.chart.series;
        let style = |index: usize| filling(index, colours::tone(series[index].tone));
        let highest = self.steps.iter().map(|step| sum(&step.values)).max().unwrap_or(0);
        let plane =
            self.plane(highest.max(self.top_of_band(0)), &|index| Sample::Square(style(index)));

        for index in 0..series.len() {
            let data = self.columns(&plane, index, 0);
            self.drawing.series.push(Path { data, ..style(index) }.into());
        }
        self.band(0, Colour::Quiet, &plane);
    }

    /// Draws each series in its own lane, scaled to its own highest value.
    fn lanes(&mut self) {
        let (font, whole) = (Font::LABEL, self.drawing.area);
        let pitch = whole.height() / self.chart.series.len().max(1) as f64;
        for (index, series) in self.chart.series.iter().enumerate() {
            let (top, own) = (whole.top + index as f64 * pitch, self.peak(index));
            let highest = own.max(self.top_of_band(index));
            let area = Rect { top: top + legend::LINE + 1.0, bottom: top + pitch, ..whole };
            let (plane, colour) = (Plane { area, top: highest as f64 }, colours::tone(series.tone));
            let data = self.columns(&plane, index, index);
            self.drawing.series.push(Path { data, ..filling(0, colour) }.into());
            self.band(index, colour, &plane);

            let most =
                format!("{} {}", if own < highest { "up to" } else { "max" }, brief(highest));
            let name = font.shorten(series.name, area.width() - font.width(&most) - 6.0);
            let foot = top + 13.0;
            self.drawing.ground.extend([
                plane.level(0.0, Colour::Line).into(),
                font.write(&name, point(area.left, foot), Colour::Quiet).into(),
                font.write(&most, point(area.right, foot), Colour::Quiet)
                    .anchored(Anchor::End)
                    .into(),
            ]);
        }
    }

    /// Draws the legend and a scale with room for a value, and leaves the rest of the area to the data.
    fn plane(&mut self, highest: u64, sample: &dyn Fn(usize) -> Sample) -> Plane {
        let ChartDrawing { ground, scale, area, .. } = &mut self.drawing;
        let series = self.chart.series.iter().enumerate();
        let keys: Vec<Key> =
            series.map(|(index, series)| Key::new(sample(index), series.name.into())).collect();
        area.top = legend::draw(&keys, point(area.left, 2.0), area.width(), ground) + 8.0;

        let end = plane::round_up(highest);
        let rules: Vec<Rule> = plane::divide(end)
            .map(|value| Rule { value: value as f64, label: brief(value) })
            .collect();
        // The charts of a run are above each other, so most of them get the same axis.
        area.left = plane::margin(&rules).max(Font::LABEL.width("1000"));
        scale.left = area.left;

        let plane = Plane { area: *area, top: end as f64 };
        ground.extend(plane.rules(&rules));
        plane
    }

    /// The highest value of a series.
    fn peak(&self, series: usize) -> u64 {
        self.steps.iter().filter_map(|step| step.value(series)).max().unwrap_or(0)
    }

    /// The highest value of a band, by the index of its curve.
    fn top_of_band(&self, curve: usize) -> u64 {
        self.bands.and_then(|bands| bands.curves.get(curve)).map_or(0, |curve| top(curve))
    }

    /// The x coordinates of the edges of a step.
    fn across(&self, (from, to): (f64, f64)) -> (f64, f64) {
        let (scale, column) =
            (&self.drawing.scale, self.per_column as u64 * self.chart.bucket.0.max(1));
        let x = |columns: f64| scale.x_micros(columns * column as f64).min(scale.right);
        (x(from), x(to))
    }

    /// The path data of a series as columns, which stand on those of the series from `lowest` on.
    fn columns(&self, plane: &Plane, series: usize, lowest: usize) -> String {
        let mut data = String::new();
        for step in &self.steps {
            let Some(value) = step.value(series).filter(|value| *value > 0) else { continue };
            let floor = sum(&step.values[lowest..series]) as f64;
            add_box(
                &mut data,
                plane.column(self.across(step.edges), (floor, floor + value as f64)),
            );
        }
        data
    }

    /// The path data of a line that is level between the edges of each step, with a gap where there is no value.
    fn stairs(
        &self,
        plane: &Plane,
        levels: &mut dyn Iterator<Item = Option<((f64, f64), u64)>>,
    ) -> String {
        let (mut data, mut continues) = (String::new(), false);
        for level in levels {
            if let Some((edges, value)) = level {
                let ((left, right), y) = (self.across(edges), plane.y(value as f64));
                // Writing to a string cannot fail.
                let _ = match continues {
                    true => write!(data, "V{}H{}", tenths(y), tenths(right)),
                    false => write!(data, "M{}H{}", point(left, y), tenths(right)),
                };
            }
            continues = level.is_some();
        }
        data
    }

    /// Draws a band and its median.
    fn band(&mut self, curve: usize, colour: Colour, plane: &Plane) {
        let Some(columns) = self.bands.and_then(|bands| bands.curves.get(curve)) else { return };
        // Bars and lanes have no band where all runs are zero.
        let is_line = self.chart.form == Form::Lines;
        let shown = columns.iter().enumerate().map(|(index, column)| {
            let values = column.filter(|[.., high]| is_line || *high > 0)?;
            Some(((index as f64, index as f64 + 1.0), values))
        });

        let mut range = String::new();
        for (edges, values) in shown.clone().flatten() {
            let ((left, right), [bottom, _, top]) =
                (self.across(edges), values.map(|value| plane.y(value as f64)));
            add_box(&mut range, Rect { left, top, right, bottom });
        }
        let mut medians = shown.map(|column| column.map(|(edges, [_, median, _])| (edges, median)));
        // The median has to show on columns.
        let ink = if is_line { colour } else { Colour::Ink };
        let median =
            Path::new(self.stairs(plane, &mut medians)).stroked(ink, 1.0).dashed(Some("1.5 3"));
        self.drawing.bands.extend([Path::new(range).tinted(colour).into(), median.into()]);
    }
}

/// The style of stacked bars: full, light or empty.
fn filling(index: usize, colour: Colour) -> Path {
    let path = Path::new(String::new());
    match index % 3 {
        0 => path.filled(colour),
        1 => path.tinted(colour).stroked(colour, 1.0),
        _ => path.filled(Colour::Card).stroked(colour, 1.0).dashed(Some("3 2")),
    }
}

/// Formats a number with at most five characters: `950`, `12k`, `3.5M`.
pub fn brief(value: u64) -> String {
    match value {
        0..10_000 => value.to_string(),
        10_000..1_000_000 => format!("{}k", text::short(value as f64 / 1e3, 0)),
        _ => format!("{}M", text::short(value as f64 / 1e6, 1)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::defects;
    use crate::test_cluster::measured;
    use kernel::time::Duration;
    use pattern::declare::{Series, Tone};

    const SERIES: &[Series] = &[
        Series { name: "first attempts", tone: Tone::Quiet, source: Source::Count(0) },
        Series { name: "answered too late for anybody", tone: Tone::Bad, source: Source::Count(1) },
        Series { name: "median", tone: Tone::Trying, source: Source::Quantile(2, 500) },
    ];

    const fn chart(form: Form) -> Chart {
        Chart { title: "A chart", help: "", form, bucket: Duration::millis(100), series: SERIES }
    }

    static INFO: Info = Info {
        charts: &[chart(Form::Lines), chart(Form::Bars), chart(Form::Lanes)],
        ..Info::EMPTY
    };

    /// Three metrics, each reported every `every` milliseconds.
    fn gathered(count: u64, every: u64) -> ChartData {
        let records =
            (0..count).map(|i| measured(i * every, 0, (i % 3) as u8, (i * 37 % 91) as u32));
        let mut gathered = ChartData::new(&INFO);
        gathered.extend(&records.collect());
        gathered
    }

    fn plots(count: u64, every: u64, width: f64) -> Vec<ChartDrawing> {
        let known = Time(count * every * 1_000);
        let until = Time(known.0 * 5 / 4 + 1);
        let charts = RunCharts { gathered: gathered(count, every), bands: None, known, until };
        (0..3).filter_map(|index| charts.draw(&INFO, index, width)).collect()
    }

    /// The x coordinates in path data.
    fn xs(path: &str) -> Vec<f64> {
        let words: Vec<&str> = path.split(|c: char| c.is_ascii_alphabetic()).collect();
        let commands = path.chars().filter(char::is_ascii_alphabetic);
        let numbers = commands.zip(&words[1..]).filter(|(c, _)| matches!(c, 'M' | 'H'));
        numbers.filter_map(|(_, word)| word.split(' ').next()?.parse().ok()).collect()
    }

    #[test]
    fn everything_stays_within_the_chart_and_no_text_covers_another() {
        for (count, every) in [(0, 1), (1, 1), (40, 20), (3_000, 7), (20_000, 30)] {
            for width in [200.0, SIZE.0, 900.0] {
                for plot in plots(count, every, width) {
                    let elements = [plot.ground, plot.series].concat();
                    assert_eq!(defects::among(&elements, (width, plot.height)), None, "{count}");
                    for element in &elements {
                        let Element::Path(Path { data, .. }) = element else { continue };
                        assert!(xs(data).iter().all(|x| (0.0..=width).contains(x)), "{data}");
                    }
                }
            }
        }
    }

    #[test]
    fn a_long_run_is_drawn_with_no_more_steps_than_there_are_pixels() {
        for element in plots(100_000, 6, SIZE.0).iter().flat_map(|plot| &plot.series) {
            let Element::Path(path) = element else { panic!("a path") };
            assert!(path.data.len() < 9_000, "{} bytes", path.data.len());
        }
    }

    #[test]
    fn every_chart_of_the_catalogue_has_room_for_its_data() {
        for info in catalogue::ALL.iter().map(|entry| entry.info) {
            let charts = RunCharts { until: Time(3_000_000), ..RunCharts::new(info) };
            for (index, chart) in info.charts.iter().enumerate() {
                let plot = charts.draw(info, index, 240.0).expect("a chart");
                let lanes = if chart.form == Form::Lanes { chart.series.len() } else { 1 };
                assert!(plot.area.height() / lanes as f64 >= 30.0, "{}", chart.title);
                assert_eq!(
                    defects::among(&plot.ground, (240.0, plot.height)),
                    None,
                    "{}",
                    chart.title
                );
            }
        }
    }

    #[test]
    fn numbers_are_brief() {
        assert_eq!([brief(950), brief(12_345), brief(3_500_000)], ["950", "12k", "3.5M"]);
    }

    #[test]
    fn values_have_names_and_units() {
        let gathered = gathered(40, 20);
        let text = describe(&INFO, &INFO.charts[0], gathered.of(0), Time(30_000));
        // The values are 0 and 111 % 91 at 0 and 60 ms; 37 at 20 ms and 57 at 80 ms; 74 at 40 ms.
        assert_eq!(text, "0–0.1 s: first attempts 20, answered too late for anybody 94, median 74");
    }
}
