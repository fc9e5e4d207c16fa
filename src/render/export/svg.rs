//! SVG: a picture of one time for the column of a document, with the verdict, the cluster, the figure, the state machine, the timeline,
//! the numbered list and the notes. It contains the link to that moment, so that readers of a document can open the run.
//!
//! [`view::cluster`] draws the cluster.

use std::io::{self, Write};

use super::column::Column;
use super::design::{self, Axes};
use super::machine::MachineCard;
use super::sheet::{self, Beat, MARGIN, Still, WIDTH, write_still};
use super::verdict::WholeRun;
use super::{Excerpt, moment};
use kernel::time::Time;
use observer::Story;
use pattern::figure::Figure;
use run::Sim;
use view::cluster::svg::picture;
use view::drawing::svg::elements;
use view::drawing::{Colour, Font};
use view::explanation::{Cache, Explanation, explain};
use view::figure::scales::ChartTop;
use view::geometry::{Rect, point};
use view::image::legend::legend;
use view::layout;
use view::stage::culprits;
use view::text::clock;
use view::timeline;

/// The width and height of the stage, in proportions that suit documents.
pub(crate) const STAGE: (f64, f64) = (WIDTH, 480.0);
/// The width of the cluster beside a figure, on a stage as wide as a column.
const CLUSTER: f64 = 470.0;

/// Writes a picture of the excerpt's last moment.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let whole = WholeRun::of(excerpt)?;
    let still = still(excerpt, &excerpt.title(), &whole, &Axes::of(&whole), None)?;
    write_still(excerpt, &still, out)
}

/// Writes a picture of the excerpt's telling moment, such as its violation, and moves the cursor there. The notes
/// are those of the whole excerpt.
pub fn write_summary(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let whole = WholeRun::of(excerpt)?;
    let moment = moment::telling(excerpt.scenario, excerpt.sim);
    let still = still(excerpt, &excerpt.title(), &whole, &Axes::of(&whole), moment)?;
    write_still(excerpt, &still, out)
}

/// Draws what has happened up to the cursor, below the stage at an earlier `moment` or else at the cursor.
pub(crate) fn still(
    excerpt: &mut Excerpt,
    title: &str,
    whole: &WholeRun,
    axes: &Axes,
    moment: Option<Time>,
) -> io::Result<Still> {
    if let Some(architecture) = excerpt.scenario.architecture() {
        return design::still(excerpt, architecture, title, whole, axes, moment)
            .map_err(io::Error::other);
    }
    excerpt.illustrate()?;
    sheet::omit_early_notes(excerpt);
    let notes = sheet::notes(excerpt);
    if let Some(moment) = moment {
        excerpt.sim.seek(moment).map_err(io::Error::other)?;
    }

    let (sim, palette) = (&*excerpt.sim, &excerpt.palette);
    let results = sim.assess();
    let story = Story::tested(sim, &results);
    let explanation = explain(excerpt.scenario, sim, &story, &mut Cache::default());
    let history = history(excerpt, &explanation, &notes);
    let headline = match sim.now() == whole.until {
        true => whole.headline.clone(),
        false => story.headline(sim),
    };
    let head = sheet::head(excerpt, title, (whole.headline != headline).then_some(whole));
    let banner = sheet::headline(&headline, head.bottom);
    let stage = stage(
        excerpt,
        &explanation,
        story.figure(sim),
        stage_below(banner.bottom),
        &axes.figure_tops,
    );

    let records = sim.records().range(0..sim.position() as usize);
    let machine = MachineCard::of(excerpt, &story, banner.bottom + STAGE.1);
    let stage = stage + &machine.layers(sim, palette).concat();
    let row = point(MARGIN, machine.bottom + 6.0);
    let (legend, height) = legend(records, sim.info(), (row, WIDTH - 2.0 * MARGIN), palette);
    let below = point(0.0, row.y + height + 6.0);

    let svg = format!(
        "{}{stage}{legend}<g transform=\"translate({below})\">\n{}</g>\n",
        elements(&[head.drawn, banner.drawn].concat(), palette),
        elements(&history.drawn, palette)
    );
    Ok(Still { svg, height: below.y + history.bottom + MARGIN, machine })
}

/// The timeline up to the cursor, the numbered list, and the notes.
fn history(excerpt: &Excerpt, explanation: &Explanation, notes: &[Beat]) -> Column {
    let events = sheet::events(explanation);
    let bottom = timeline::picture::height(excerpt.sim);
    let moments: Vec<_> = events.iter().map(|event| (event.at, event.colour)).collect();
    let area = Rect { left: MARGIN, top: 0.0, right: WIDTH - MARGIN, bottom };
    let lanes = timeline::picture::draw(excerpt.sim, &moments, area);
    let (list, end) = sheet::list(&events, true, point(MARGIN, bottom + 4.0));
    let (notes, end) = sheet::list(notes, false, point(MARGIN + 30.0, end + 8.0));

    let mut history = Column { drawn: [lanes, list, notes].concat(), ..Column::below(end + 4.0) };
    history.write(&excerpt.omitted().unwrap_or_default(), Font::plain(12.0), Colour::Quiet);
    history
}

/// The text equivalent of the picture that [`write()`] has made of an excerpt.
pub fn description(excerpt: &Excerpt) -> String {
    let sim = &*excerpt.sim;
    let story = sim.language().is_none().then(|| Story::tested(sim, &sim.assess()));
    let machine = story.map(|story| MachineCard::of(excerpt, &story, 0.0)).unwrap_or_default();
    sheet::description(excerpt, &format!("at {}", clock(sim.now())), &machine)
}

/// The stage of a document's picture that begins at a height.
pub(crate) fn stage_below(top: f64) -> Rect {
    Rect { left: 0.0, top, right: STAGE.0, bottom: top + STAGE.1 }
}

/// The size of the cluster on a stage, and the area of the figure beside it.
pub(crate) fn halves(sim: &dyn Sim, stage: Rect) -> ((f64, f64), Rect) {
    let left =
        if sim.figure().is_some() { (stage.right * CLUSTER / WIDTH).round() } else { stage.right };
    ((left, stage.height()), Rect { left, right: stage.right - MARGIN, ..stage })
}

/// The cluster and the figure at the cursor.
pub(crate) fn stage(
    excerpt: &Excerpt,
    explanation: &Explanation,
    figure: Option<Figure>,
    area: Rect,
    chart_tops: &[ChartTop],
) -> String {
    let (sim, palette) = (&*excerpt.sim, &excerpt.palette);
    let (mut frame, (size, beside)) = (sim.frame(), halves(sim, area));
    let layout = layout::of_frame(excerpt.scenario, sim.info(), &frame, size);
    if !layout.node_groups.is_empty() {
        for id in &layout.drawn {
            frame.nodes[id.index()] = sim.node(*id);
        }
    }
    let verdicts = culprits::verdicts(sim, &sim.assess());
    let cluster = picture(sim, &layout, (&frame, &verdicts), explanation, palette);
    let figure = sheet::figure_layers(sim, figure, sim.now(), beside, chart_tops, palette).concat();
    format!("<g transform=\"translate({})\">\n{cluster}</g>\n{figure}", point(0.0, area.top))
}
