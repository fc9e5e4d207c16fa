//! The space-time diagram as an SVG document: each node has a lane, and each message is an arrow
//! from its sending to its arrival or loss.
//!
//! [`view::spacetime`] draws it, as for the page. Messages have names if there are few
//! enough. If messages are left out, a text below says so.

use std::io::{self, Write};

use super::Excerpt;
use super::sheet::{self, HEAD, MARGIN, WIDTH};
use kernel::ids::NodeId;
use kernel::time::Duration;
use view::drawing::colours::Owners;
use view::drawing::svg::elements;
use view::drawing::{Colour, Font};
use view::geometry::{clamp, point};
use view::image::svg::escape;
use view::shape::Anchor;
use view::spacetime::{Diagram, Extent, Source, picture};
use view::text::clock;
use view::text::decimal::tenths;
use view::timeline::Timeline;
use view::timeline::lane::Periods;
use view::timeline::window::Window;

/// The width of the names, with the margin.
const NAMES: f64 = 124.0;
/// The height of a lane, and the minimum and maximum total height.
const HEIGHT: (f64, f64, f64) = (44.0, 160.0, 900.0);

/// Writes the diagram of the excerpt.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let sim = &*excerpt.sim;
    let to = excerpt.to().max(excerpt.from + Duration(1));
    let time_range = Window { from: excerpt.from, to };
    let source =
        Source { records: &excerpt.known(), info: sim.info(), roles: sim.roles(), wanted: None };
    let lanes = (sim.roles().len() + 1) as f64 * HEIGHT.0;
    let room = Extent {
        time_range,
        visible: time_range.span().0,
        width: WIDTH - NAMES - 24.0,
        height: clamp(lanes, HEIGHT.1, HEIGHT.2),
    };
    let diagram = Diagram::of(source, room, None).with_requests(sim);

    let kinds = source.info.messages;
    let labels = diagram.labels(time_range, |arrow| {
        kinds.get(usize::from(arrow.kind)).map(|kind| kind.name.to_string()).into_iter().collect()
    });
    let mut timeline = Timeline::new(sim.roles().len());
    timeline.begin(sim.first_states());
    timeline.extend(source.records);
    let mut layers = picture::ground(&diagram, sim.actions());
    let owners = Owners::of(sim.figure().as_ref(), sim.info(), &sim.frame());
    let periods = Periods::of(&timeline, sim.info(), sim.roles(), &owners);
    layers.extend(picture::run(&diagram, (&periods, to), &labels));
    let name_of = |node: Option<NodeId>| {
        Font::plain(11.0)
            .shorten(node.map_or("actions", |node| sim.labels().of(node)), NAMES - MARGIN - 8.0)
    };

    let (title, palette, height) = (excerpt.title(), &excerpt.palette, room.height + HEAD + 24.0);
    let when = format!("{} to {}", clock(time_range.from), clock(to));
    let omissions = picture::omissions(&diagram, "those with the most events");
    let texts = [
        sheet::title_line(&title, 160.0),
        Font::plain(13.0)
            .write(&when, point(WIDTH - 24.0, 32.0), Colour::Ink)
            .anchored(Anchor::End)
            .into(),
        Font::plain(12.0).write(&omissions, point(MARGIN, height - 8.0), Colour::Quiet).into(),
    ];

    sheet::open(&title, &when, (sheet::WIDTH, height), palette, out)?;
    writeln!(out, "<desc>{}, {when}.</desc>", escape(source.info.name))?;
    sheet::background((sheet::WIDTH, height), palette, out)?;
    writeln!(
        out,
        "{}<g transform=\"translate({})\">",
        elements(&texts, palette),
        point(NAMES, HEAD)
    )?;
    for layer in layers.iter().filter(|layer| !layer.elements.is_empty()) {
        writeln!(
            out,
            "<g opacity=\"{}\">\n{}</g>",
            tenths(layer.opacity),
            elements(&layer.elements, palette)
        )?;
    }
    writeln!(
        out,
        "{}</g>\n</svg>",
        elements(&picture::names(&diagram, MARGIN - NAMES, &name_of), palette)
    )?;

    if !omissions.is_empty() {
        excerpt.omit(omissions.trim_end_matches([' ', '.']).into());
    }
    Ok(())
}
