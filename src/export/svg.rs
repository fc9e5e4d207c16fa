//! SVG: a picture of one time, with the verdict, the cluster, the figure, the timeline, and the notes and faults that
//! have led there. It contains the link to that moment, so that readers of a document can open the run.
//!
//! [`view::image::svg`] draws the cluster.

use std::io::{self, Write};

use super::Excerpt;
use super::sheet::{self, BANNER, HEAD, LEADING, MARGIN};
use kernel::record::EventKind;
use kernel::time::Duration;
use run::Sim;
use view::drawing::svg::elements;
use view::drawing::{Colour, Font};
use view::geometry::{Rect, point};
use view::image::legend::legend;
use view::image::svg::{Palette, picture};
use view::layout::Layout;
use view::layout::node_group;
use view::stage::flight::MessagePath;
use view::stage::verdict::{Verdict, verdicts_of};
use view::text::{clock, fitting};
use view::timeline;

/// The width and height of the stage, in proportions that suit documents.
pub(crate) const STAGE: (f64, f64) = (1_096.0, 460.0);
/// The height of the line with the settings, and the number of characters that fit into it.
const SETTINGS: (f64, usize) = (22.0, 165);
/// Messages that were lost within this time are marked.
const LATELY: Duration = Duration::millis(40);

/// Writes a picture of the excerpt's last moment.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    if let Some(architecture) = excerpt.scenario.architecture() {
        return super::design::write(excerpt, architecture, false, out);
    }
    excerpt.illustrate()?;
    let verdicts = verdicts_of(&excerpt.sim.assess(), excerpt.sim.labels());
    let (beats, omitted) = sheet::beats(excerpt, verdicts.first());
    sheet::omit_early_notes(excerpt);
    if omitted > 0 {
        excerpt.omit(format!("Actions that are not listed: {omitted}"));
    }
    let (sim, palette, width) = (&*excerpt.sim, &excerpt.palette, STAGE.0);
    let mut drawn = sheet::heading(excerpt, width).to_vec();
    drawn.extend(verdicts.first().iter().flat_map(|it| sheet::banner(it, width)));
    let top = HEAD + if verdicts.is_empty() { 0.0 } else { BANNER } + SETTINGS.0;
    let settings = fitting(&excerpt.scenario.settings(), SETTINGS.1);
    drawn.push(Font::plain(11.5).write(&settings, point(MARGIN, top - 8.0), Colour::Quiet).into());
    let (records, row) =
        (sim.records().range(0..sim.position() as usize), point(MARGIN, top + STAGE.1 + 6.0));
    let (legend, height) = legend(records, sim.info(), (row, width - 2.0 * MARGIN), palette);
    let below = row.y + height + 6.0;
    let bottom = below + timeline::picture::height(sim);
    let moments: Vec<_> = beats.iter().map(|it| (it.at, it.colour)).collect();
    let area = Rect { left: MARGIN, top: below, right: width - MARGIN, bottom };
    drawn.extend(timeline::picture::draw(sim, &moments, area));
    let (list, mut end) = sheet::list(&beats, true, point(MARGIN, bottom + 4.0), width);
    drawn.extend(list);
    if let Some(more) = excerpt.omitted() {
        end += LEADING + 4.0;
        drawn.push(Font::plain(12.0).write(&more, point(MARGIN, end), Colour::Quiet).into());
    }
    sheet::begin(excerpt, (width, end + MARGIN), &format!("at {}", clock(sim.now())), out)?;
    writeln!(
        out,
        "{}{legend}{}</svg>",
        stage(sim, &verdicts, top, palette),
        elements(&drawn, palette)
    )
}

/// The text equivalent of the picture that [`write()`] has made of an excerpt.
pub fn description(excerpt: &Excerpt) -> String {
    sheet::description(excerpt, &format!("at {}", clock(excerpt.sim.now())))
}

/// The size of the cluster on a stage that begins at a height, and the area of the figure beside it.
pub(crate) fn halves(sim: &dyn Sim, top: f64) -> ((f64, f64), Rect) {
    let left = if sim.figure().is_some() { STAGE.0 / 2.0 } else { STAGE.0 };
    ((left, STAGE.1), Rect { left, top, right: STAGE.0 - MARGIN, bottom: top + STAGE.1 })
}

/// The cluster and the figure at the cursor.
pub(crate) fn stage(sim: &dyn Sim, verdicts: &[Verdict], top: f64, palette: &Palette) -> String {
    let (mut frame, (size, beside)) = (sim.frame(), halves(sim, top));
    let grouped_roles = node_group::grouped_roles(sim.info(), sim.roles(), size);
    let preferred = node_group::examples(&frame, &grouped_roles, None);
    let (labels, roles) = (&frame.labels, sim.roles());
    let layout = Layout::labelled(sim.info(), labels, roles, &frame.partition, size, &preferred);
    if !layout.node_groups.is_empty() {
        for id in &layout.drawn {
            frame.nodes[id.index()] = sim.node(*id);
        }
    }
    let behind = sim.records().range(0..frame.records as usize).rev();
    let lately = behind.take_while(|record| frame.now.since(record.at) <= LATELY);
    let lost = lately.filter_map(|record| match record.what {
        EventKind::Lost { from, why, .. } => {
            Some(MessagePath::of(&layout, from, record.node).lost_at(why))
        }
        _ => None,
    });
    let cluster =
        picture(&layout, (&frame, verdicts), &lost.collect::<Vec<_>>(), sim.info(), palette);
    let figure = sheet::figure_layers(sim, beside, palette).concat();
    format!("<g transform=\"translate({})\">\n{cluster}</g>\n{figure}", point(0.0, top))
}
