//! A product's plot: for each experiment, success and latency over the time at which requests were sent.

use super::Comparison;
use super::summary::{Curve, Summary};

const WIDTH: usize = 760;
const LEGEND_HEIGHT: usize = 56;
const ROW_HEIGHT: usize = 122;
const PANEL_WIDTH: usize = 300;
const PANEL_HEIGHT: u32 = 66;
/// The shortest axis of latency, so that the harness's own overhead does not fill a panel.
const MIN_LATENCY_AXIS_MS: u32 = 100;

const STYLE: &str = "\
svg { color: #1f2328; font: 12px sans-serif }
rect { fill: #fff }
text { fill: currentColor }
path, polyline { fill: none; stroke-width: 2; stroke-linejoin: round }
.axis { stroke: #888; stroke-width: 1 }
.real { stroke: #2f81f7 }
.spread { fill: #2f81f7; opacity: .22 }
.simulated { stroke: #e36209; stroke-dasharray: 5 4 }
@media (prefers-color-scheme: dark) { svg { color: #e6edf3 } rect { fill: #0d1117 } }";

const LEGEND: &str = r#"<path class="spread" d="M12 10h32v12h-32z"/><path class="real" d="M12 16h32"/>
<text x="52" y="20">real: median and range</text>
<path class="simulated" d="M220 16h32"/><text x="260" y="20">simulated: median</text>
<text x="210" y="46" text-anchor="middle">success, by the second of sending</text>
<text x="590" y="46" text-anchor="middle">mean latency, by the second of sending</text>"#;

struct Panel {
    left: usize,
    curve: Curve,
    /// The value at its top.
    ceiling: u32,
    label: String,
}

pub fn draw(comparisons: &[Comparison]) -> String {
    let height = LEGEND_HEIGHT + ROW_HEIGHT * comparisons.len();
    let mut lines = vec![
        format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" viewBox="0 0 {WIDTH} {height}">"#
        ),
        format!("<style>\n{STYLE}\n</style>"),
        format!(r#"<rect width="{WIDTH}" height="{height}"/>"#),
        LEGEND.into(),
    ];
    for (row, comparison) in comparisons.iter().enumerate() {
        let top = LEGEND_HEIGHT + ROW_HEIGHT * row + 14;
        let name = &comparison.experiment.name;
        let about = comparison.experiment.about.replace('&', "&amp;").replace('<', "&lt;");
        lines.push(format!(
            r#"<text x="12" y="{top}"><tspan font-weight="bold">{name}:</tspan> {about}</text>"#
        ));
        for panel in [Panel::success(), Panel::latency(comparison)] {
            lines.push(format!(r#"<g transform="translate({} {})">"#, panel.left, top + 14));
            lines.extend(panel.axes(comparison.experiment.seconds as usize));
            lines.extend(panel.curves(comparison));
            lines.push("</g>".into());
        }
    }
    lines.join("\n") + "\n</svg>\n"
}

impl Panel {
    fn success() -> Panel {
        Panel { left: 60, curve: |run| &run.success_curve, ceiling: 100, label: "100 %".into() }
    }

    fn latency(comparison: &Comparison) -> Panel {
        let simulated = Summary::median(&comparison.simulated);
        let runs = comparison.real.iter().chain([&simulated]);
        let latencies = runs.flat_map(|run| run.latency_curve.iter().flatten().copied());
        let highest = latencies.fold(MIN_LATENCY_AXIS_MS, u32::max);
        let ceiling = highest.next_multiple_of(10_u32.pow(highest.ilog10()));
        let label = if ceiling < 1_000 {
            format!("{ceiling} ms")
        } else {
            format!("{} s", ceiling / 1_000)
        };
        Panel { left: 440, curve: |run| &run.latency_curve, ceiling, label }
    }

    fn axes(&self, seconds: usize) -> Vec<String> {
        let mut lines = vec![
            format!(r#"<path class="axis" d="M0 0V{PANEL_HEIGHT}H{PANEL_WIDTH}"/>"#),
            format!(r#"<text x="-6" y="6" text-anchor="end">{}</text>"#, self.label),
            format!(r#"<text x="-6" y="{PANEL_HEIGHT}" text-anchor="end">0</text>"#),
        ];
        lines.extend((5..=seconds).step_by(5).map(|second| {
            let x = second * PANEL_WIDTH / seconds;
            format!(
                r#"<text x="{x}" y="{}" text-anchor="middle">{second}</text>"#,
                PANEL_HEIGHT + 15
            )
        }));
        lines
    }

    fn curves(&self, comparison: &Comparison) -> [String; 3] {
        let seconds = comparison.experiment.seconds as usize;
        let point = |second: usize, value: Option<u32>| {
            let x = (2 * second + 1) * PANEL_WIDTH / (2 * seconds);
            Some(format!("{x},{}", PANEL_HEIGHT - value? * PANEL_HEIGHT / self.ceiling))
        };
        let line = |class: &str, runs: &[Summary]| {
            let median = Summary::median(runs);
            let points: Vec<String> = (0..seconds)
                .filter_map(|second| point(second, (self.curve)(&median)[second]))
                .collect();
            format!(r#"<polyline class="{class}" points="{}"/>"#, points.join(" "))
        };

        let real =
            |second: usize| comparison.real.iter().filter_map(move |run| (self.curve)(run)[second]);
        let upper = (0..seconds).filter_map(|second| point(second, real(second).max()));
        let lower = (0..seconds).rev().filter_map(|second| point(second, real(second).min()));
        let outline: Vec<String> = upper.chain(lower).collect();
        [
            format!(r#"<polygon class="spread" points="{}"/>"#, outline.join(" ")),
            line("real", &comparison.real),
            line("simulated", &comparison.simulated),
        ]
    }
}
