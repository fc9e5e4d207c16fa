//! SVG: a picture of the cluster at one time, with the scenario's title. It contains the link to that moment, so
//! that readers of a document can open the run.
//!
//! [`view::image::svg`] draws the picture.

use std::io::{self, Write};

use super::Excerpt;
use scenario::link::{Link, LinkTarget, Stamp};

use kernel::record::EventKind;
use kernel::time::Duration;
use view::image::svg::{escape, picture};
use view::layout::Layout;
use view::layout::node_group;
use view::shape::{self, Ink, cut};
use view::stage::flight::MessagePath;
use view::stage::verdict::verdicts_of;
use view::text::{clock, fitting};

/// The width and height of the stage, in proportions that suit documents.
const STAGE: (u32, u32) = (1_096, 671);
/// The height of the title.
const HEAD: u32 = 48;
/// The additional height for a sentence about a property that does not hold.
const SENTENCE: u32 = 24;
/// The number of characters of the settings that fit into the width.
const SETTINGS: usize = 165;
/// Messages that were lost within this time are marked.
const LATELY: Duration = Duration::millis(40);

/// Writes a picture of the excerpt's last moment.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    if let Some(architecture) = excerpt.scenario.architecture() {
        return super::design::write(excerpt, architecture, false, out);
    }
    let (sim, scenario) = (&*excerpt.sim, excerpt.scenario);
    let mut frame = sim.frame();
    let (width, height) = STAGE;
    let size = (f64::from(width), f64::from(height));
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
    let lost: Vec<_> = lost.collect();
    let (title, now) = (escape(&excerpt.title()), clock(frame.now));
    let verdicts = verdicts_of(&sim.assess(), labels);
    let verdict = verdicts.first();
    let head = HEAD + if verdict.is_some() { SENTENCE } else { 0 };
    let whole = height + head;
    writeln!(
        out,
        r#"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{whole}" viewBox="0 0 {width} {whole}" role="img" aria-label="{title}, at {now}">"#
    )?;
    writeln!(out, "<title>{title}</title>\n<desc>{} at {now}.</desc>", escape(sim.info().name))?;
    if let Some(link) = link(excerpt) {
        writeln!(out, "<metadata>{}</metadata>", escape(&link))?;
    }
    let palette = excerpt.palette;
    let (paper, ink) = (palette.paper, palette.ink);
    writeln!(out, r#"<rect width="{width}" height="{whole}" fill="{paper}"/>"#)?;
    writeln!(
        out,
        r#"<g font-family="Inter, system-ui, sans-serif" fill="{ink}"><text x="24" y="32" font-size="18" font-weight="600">{title}</text><text x="{}" y="32" font-size="15" text-anchor="end">{now}</text></g>"#,
        width - 24
    )?;
    if let Some(verdict) = verdict {
        let (colour, heading) = (palette.verdict(verdict.severity), verdict.heading());
        // Bold letters are wider, and those of a long sentence narrower.
        let room = f64::from(width - 48) - 1.1 * shape::width(&heading, 14.0, Ink::Label);
        writeln!(
            out,
            r#"<text x="24" y="56" font-family="Inter, system-ui, sans-serif" font-size="14" fill="{colour}"><tspan font-weight="600">{}</tspan>: {}</text>"#,
            heading,
            escape(&cut(&verdict.why, room, 12.5, Ink::Label))
        )?;
    }
    writeln!(out, r#"<g transform="translate(0 {head})">"#)?;
    let settings = escape(&fitting(&scenario.settings(), SETTINGS));
    out.write_all(picture(&layout, (&frame, &verdicts), &lost, sim.info(), &palette).as_bytes())?;
    writeln!(
        out,
        r#"<text x="24" y="14" font-family="Inter, system-ui, sans-serif" font-size="11.5" fill="{ink}" fill-opacity=".65">{settings}</text>"#
    )?;
    writeln!(out, "</g>\n</svg>")
}

/// The link to the excerpt's last moment, if the scenario is short enough.
pub(super) fn link(excerpt: &Excerpt) -> Option<String> {
    let stamp = Some(Stamp { engine: kernel::REVISION, digest: excerpt.sim.digest() });
    let moment = LinkTarget { at: excerpt.to(), branch: None, selected: None, stamp };
    Link { text: excerpt.scenario.to_text(), moment: Some(moment) }.encode().ok()
}
