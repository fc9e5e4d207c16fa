//! Goodput and p99 against load: two charts above each other that share their axis, with a curve for each condition.

use kernel::time::Duration;

use crate::architecture::svg::framed;
use crate::charts::axis::{self, Tick};
use crate::charts::legend::{self, Key, LINE};
use crate::charts::plane::{self, Pen, Plane, Rule, divide, round_up};
use crate::drawing::svg::elements;
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, clamp, point};
use crate::image::svg::{Palette, escape};
use crate::shape::Anchor;
use crate::text::{count, short, span};

const FONT: Font = Font::SMALL;
/// The space around everything.
const MARGIN: f64 = 8.0;
/// The colours of the curves.
const COLOURS: [Colour; 3] = [Colour::Good, Colour::Amber, Colour::Violet];

/// What the plot shows. Loads and goodput are in thousandths.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plot {
    /// Whether loads are numbers of users, and not requests a second.
    pub counts_users: bool,
    /// Today's load.
    pub today: u64,
    /// Whether that load is only assumed.
    pub is_assumed: bool,
    /// The curve with all nodes up, and up to two more.
    pub curves: Vec<Curve>,
    /// The same in words, for screen readers.
    pub description: String,
}

/// The runs in one condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Curve {
    /// The condition: `all up`.
    pub label: String,
    /// The highest load that holds, if a higher one does not.
    pub limit: Option<u64>,
    /// The runs, by rising load.
    pub samples: Vec<Sample>,
}

/// A run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// Its load.
    pub load: u64,
    /// The requests that succeed in a second.
    pub goodput: u64,
    /// `None` if no request has ended.
    pub p99: Option<Duration>,
}

/// A plot at some width.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    /// Its width and height.
    pub size: (f64, f64),
    /// Its paths and texts.
    pub elements: Vec<Element>,
}

/// One of the two charts.
struct Chart<'a> {
    plane: Plane,
    /// The load at its right edge.
    most_load: u64,
    /// The value of a run on the plane.
    value: &'a dyn Fn(&Sample) -> Option<f64>,
}

impl Plot {
    /// Draws it at a width of 240 pixels or more. Its text is never scaled.
    pub fn draw(&self, width: f64) -> Drawing {
        let samples = || self.curves.iter().flat_map(|curve| &curve.samples);
        let most_load = round_up(samples().map(|sample| sample.load).max().unwrap_or(0));
        let most_goodput = round_up(samples().map(|sample| sample.goodput).max().unwrap_or(0));
        let rates: Vec<Rule> = divide(most_goodput)
            .map(|rate| Rule { value: rate as f64, label: label(rate, "/s") })
            .collect();

        // Latencies are on a logarithmic scale, between two powers of ten.
        let decades = || samples().filter_map(|sample| sample.p99).map(|p99| p99.0.max(1).ilog10());
        let (low, high) = (decades().min().unwrap_or(3), decades().max().unwrap_or(3) + 1);
        let decade = |power: u32| Rule {
            value: (power - low).into(),
            label: span(Duration(10_u64.pow(power))),
        };
        let latencies: Vec<Rule> =
            (low..=high).step_by((high - low).div_ceil(3) as usize).map(decade).collect();
        let latency =
            |sample: &Sample| Some((sample.p99?.0.max(1) as f64).log10() - f64::from(low));

        let mut elements = Vec::new();
        let left = MARGIN + plane::margin(&rates).max(plane::margin(&latencies));
        let height = clamp(width * 0.3, 90.0, 170.0);
        let below = |bottom: f64, height: f64| {
            let top = bottom + LINE + 12.0;
            Rect { left, top, right: width - MARGIN, bottom: top + height }
        };
        let plane = Plane {
            area: below(self.legend(width, &mut elements), height),
            top: most_goodput as f64,
        };
        let upper = Chart { plane, most_load, value: &|sample| Some(sample.goodput as f64) };
        let area = below(plane.area.bottom, height * 0.7);
        let lower =
            Chart { plane: Plane { area, top: (high - low).into() }, most_load, value: &latency };

        let origin = point(left, plane.area.bottom);
        self.draw_chart(&upper, "goodput", &rates, Some(origin), &mut elements);
        self.draw_chart(&lower, "p99 latency", &latencies, None, &mut elements);
        self.mark_today(&upper, &mut elements);
        if self.curves.first().is_some_and(|curve| curve.limit.is_some()) {
            let at = point(area.right, plane.area.top - 10.0);
            let remark = FONT.write("shaded: beyond the limit", at, Colour::Quiet);
            elements.push(remark.anchored(Anchor::End).into());
        }

        let ticks = divide(most_load).map(|load| Tick { x: lower.x(load), label: self.load(load) });
        elements.extend(axis::below(&ticks.collect::<Vec<_>>(), area, (MARGIN, width - 2.0)));
        let name = if self.counts_users { "users" } else { "offered load" };
        let at = point(area.centre().x, area.bottom + 2.0 * LINE);
        elements.push(FONT.write(name, at, Colour::Quiet).anchored(Anchor::Middle).into());
        Drawing { size: (width, at.y + MARGIN), elements }
    }

    /// A whole SVG document.
    pub fn document(&self, width: f64, palette: &Palette) -> String {
        let drawing = self.draw(width);
        let title = format!(
            "<title>Goodput and p99 against load</title><desc>{}</desc>\n",
            escape(&self.description)
        );
        framed(
            &(title + &elements(&drawing.elements, palette)),
            drawing.size,
            drawing.size,
            palette,
        )
    }

    fn load(&self, load: u64) -> String {
        label(load, if self.counts_users { "" } else { "/s" })
    }

    fn pens(&self) -> impl Iterator<Item = (&Curve, Pen)> {
        let pens = COLOURS.into_iter().enumerate().map(|(index, colour)| Pen::nth(index, colour));
        self.curves.iter().zip(pens)
    }

    /// Names each curve with its limit. Returns where the names end.
    fn legend(&self, width: f64, elements: &mut Vec<Element>) -> f64 {
        let key = |(curve, pen): (&Curve, Pen)| {
            let limit =
                curve.limit.map_or(String::new(), |limit| format!(": {}", self.load(limit)));
            Key {
                colour: pen.colour,
                ..Key::new(legend::Sample::Line(pen), curve.label.clone() + &limit)
            }
        };
        let keys: Vec<Key> = self.pens().map(key).collect();
        legend::draw(&keys, point(MARGIN, MARGIN - 2.0), width - 2.0 * MARGIN, elements)
    }

    /// Draws a chart, whose curves may all begin at an origin.
    fn draw_chart(
        &self,
        chart: &Chart,
        title: &str,
        rules: &[Rule],
        origin: Option<Point>,
        elements: &mut Vec<Element>,
    ) {
        let area = chart.plane.area;
        elements.push(
            Font::bold(FONT.size).write(title, point(MARGIN, area.top - 10.0), Colour::Ink).into(),
        );
        if let Some(limit) = self.curves.first().and_then(|curve| curve.limit) {
            let beyond = Rect { left: chart.x(limit), ..area };
            elements.push(Path::rounded(beyond, 0.0).filled(Colour::Track).into());
        }
        elements.extend(chart.plane.rules(rules));

        // The first curve is drawn first, so that the dashes of the others show on it.
        for (curve, pen) in self.pens() {
            let places = curve.samples.iter().filter_map(|sample| chart.place(sample));
            let places: Vec<Point> = origin.into_iter().chain(places).collect();
            elements.extend(chart.plane.curve(&places, pen));

            let last_good = curve.samples.iter().find(|sample| Some(sample.load) == curve.limit);
            let ring =
                |at| Path::circle(at, 3.0).filled(Colour::Card).stroked(pen.colour, 1.5).into();
            elements.extend(last_good.and_then(|sample| chart.place(sample)).map(ring));
        }
    }

    fn mark_today(&self, chart: &Chart, elements: &mut Vec<Element>) {
        let mut samples = self.curves.iter().take(1).flat_map(|curve| &curve.samples);
        let today = samples.find(|sample| sample.load == self.today);
        let Some(at) = today.and_then(|sample| chart.place(sample)) else { return };

        // Above and to the left of a rising curve there is nothing else, unless the axis is.
        let name = if self.is_assumed { "assumed" } else { "today" };
        let (area, width) = (chart.plane.area, FONT.width(name));
        let x = (at.x - width - 4.0).max(area.left + 2.0);
        let rise = if x + width > at.x { 20.0 } else { 6.0 };
        let label = FONT.write(name, point(x, (at.y - rise).max(area.top + 9.0)), Colour::Ink);
        elements.push(Path::circle(at, 3.5).filled(Colour::Ink).into());
        elements.push(Text { has_halo: true, ..label }.into());
    }
}

impl Chart<'_> {
    fn x(&self, load: u64) -> f64 {
        self.plane.area.left + self.plane.area.width() * load as f64 / self.most_load as f64
    }

    fn place(&self, sample: &Sample) -> Option<Point> {
        Some(point(self.x(sample.load), self.plane.y((self.value)(sample)?)))
    }
}

/// So many thousandths of a unit: `1,400/s`, `2.5`.
fn label(thousandths: u64, unit: &str) -> String {
    match thousandths {
        0 => "0".into(),
        1_000_000.. => count(thousandths / 1_000) + unit,
        _ => short(thousandths as f64 / 1e3, 3) + unit,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::defects;
    use crate::image::svg::LIGHT;

    /// Three curves that collapse beyond a limit, with latencies over so many powers of ten.
    fn plot(limit: u64, today_percent: u64, decades: u32, label: &str) -> Plot {
        let curve = |limit: u64, label: &str| {
            let mut percents = vec![30, 70, 100, 115, 200, today_percent];
            percents.sort_unstable();
            let samples = percents.into_iter().map(|percent| Sample {
                load: limit * percent / 100,
                goodput: if percent > 100 { limit / 10 } else { limit * percent / 100 },
                p99: Some(Duration(if percent > 100 { 40 * 10_u64.pow(decades) } else { 40 })),
            });
            Curve { label: label.into(), limit: Some(limit), samples: samples.collect() }
        };
        let curves =
            vec![curve(limit, "all up"), curve(limit * 2 / 3, label), curve(limit / 2, label)];
        Plot {
            counts_users: false,
            is_assumed: false,
            today: limit * today_percent / 100,
            curves,
            description: label.into(),
        }
    }

    #[test]
    fn no_text_is_outside_or_over_another_at_any_size() {
        let long = "zone a-region-with-a-name-that-is-far-too-long-for-any-legend-a down";
        for width in [240.0, 320.0, 640.0] {
            for limit in [50, 2_500, 77_000, 1_400_000, 98_000_000] {
                for (today, decades, label) in
                    [(1, 0, "api0 down"), (71, 3, long), (100, 7, long), (390, 5, "x")]
                {
                    let drawing = plot(limit, today, decades, label).draw(width);
                    assert_eq!(
                        defects::among(&drawing.elements, drawing.size),
                        None,
                        "{width} {limit}"
                    );
                    let is_today = |element: &Element| matches!(element, Element::Text(text) if text.text == "today");
                    assert!(drawing.elements.iter().any(is_today));
                }
            }
        }
    }

    #[test]
    fn names_stay_text_and_an_empty_plot_has_only_numbers() {
        let document = plot(1_400_000, 71, 3, "<script>&").document(320.0, &LIGHT);
        assert!(
            document.contains("all up: 1,400/s") && !document.contains("<script>"),
            "{document}"
        );
        assert!(!Plot::default().document(320.0, &LIGHT).contains("NaN"));
    }
}
