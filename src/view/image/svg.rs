//! Draws a moment of a run as an SVG document, for exports and golden tests.
//!
//! The page draws the same shapes with its own elements. All text is escaped, and the document
//! needs no other files.

use std::fmt::{self, Write};

use super::shapes::Pen;
use crate::geometry::{Point, point};
use crate::glyphs::{BARRED_ARROW, BREAK, CROSS, glyph, ring};
use crate::layout::formation::{NodeShape, inner_name};
use crate::layout::{Layout, node_group};
use crate::stage::flight::{MessagePath, is_visible, progress};
use crate::stage::impairments::impairments;
use crate::stage::links::{Idle, LinkState, bands, busy, links};
use crate::stage::sampling;
use crate::stage::verdict::{Mark, Severity, Verdict, marks};
use crate::symbol::Symbol;
use crate::text::decimal::tenths;
use crate::text::words;
use crate::widgets;
use kernel::flights::Flight;
use kernel::host::Status;
use pattern::declare::{Info, Outline, State, Tone};
use pattern::labels::Labels;
use run::frame::{Frame, NodeFrame};
use run::syntax::refused;

#[allow(deprecated)]
pub use crate::compat::document;

/// The colours of a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Palette {
    /// The background.
    pub paper: &'static str,
    /// Text.
    pub ink: &'static str,
    /// Links and outlines.
    pub line: &'static str,
    /// The areas of connected nodes.
    pub island: &'static str,
    /// Faults.
    pub fault: &'static str,
    /// Properties that do not hold: violated or stuck ones, and known limitations.
    pub verdicts: [&'static str; 2],
    /// The colours of the tones: quiet, leading, trying, good, bad.
    pub tones: [&'static str; 5],
}

/// The light theme.
pub const LIGHT: Palette = Palette {
    paper: "#FBFAF7",
    ink: "#1C2024",
    line: "#D9D5CA",
    island: "#EFECE4",
    fault: "#D1440C",
    verdicts: ["#A3195B", "#955A00"],
    tones: ["#5E6B78", "#0072B2", "#D98200", "#00805F", "#D1440C"],
};

/// The dark theme.
pub const DARK: Palette = Palette {
    paper: "#14171A",
    ink: "#E9E6DF",
    line: "#30363C",
    island: "#1E2328",
    fault: "#FF7A45",
    verdicts: ["#F58FC0", "#F0A93B"],
    tones: ["#93A0AD", "#58B0EA", "#F0A93B", "#3CC29A", "#FF7A45"],
};

impl Palette {
    /// The colour of a tone.
    pub fn tone(&self, tone: Tone) -> &'static str {
        match tone {
            Tone::Quiet => self.tones[0],
            Tone::Leading => self.tones[1],
            Tone::Trying => self.tones[2],
            Tone::Good => self.tones[3],
            Tone::Bad => self.tones[4],
        }
    }

    /// The colour of a verdict.
    pub fn verdict(&self, severity: Severity) -> &'static str {
        match severity {
            Severity::Over => self.tone(Tone::Quiet),
            Severity::Limitation | Severity::Beyond => self.verdicts[1],
            Severity::Stuck | Severity::Violated => self.verdicts[0],
        }
    }
}

/// Draws the stage at a moment, with its verdicts. `lost` has the positions of recently lost messages.
pub fn picture(
    layout: &Layout,
    (frame, verdicts): (&Frame, &[Verdict]),
    lost: &[Point],
    info: &Info,
    palette: &Palette,
) -> String {
    let mut picture = Picture::of(layout, &frame.labels, info, palette);
    picture.out.reserve(32_768);
    // Writing to a string cannot fail.
    let _ = picture.draw(frame, verdicts, lost);
    picture.out
}

/// Escapes a text for SVG.
pub fn escape(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => safe.push_str("&amp;"),
            '<' => safe.push_str("&lt;"),
            '>' => safe.push_str("&gt;"),
            '"' => safe.push_str("&quot;"),
            // XML cannot represent some of these.
            c if c.is_control() || refused(c) => safe.push(' '),
            c => safe.push(c),
        }
    }
    safe
}

/// A picture that is being drawn, as a whole or in pieces.
pub(crate) struct Picture<'a> {
    out: String,
    layout: &'a Layout,
    labels: &'a Labels,
    info: &'a Info,
    palette: &'a Palette,
}

/// The pieces of animated pictures. Writing to a string cannot fail.
impl<'a> Picture<'a> {
    /// An empty picture.
    pub(crate) fn of(
        layout: &'a Layout,
        labels: &'a Labels,
        info: &'a Info,
        palette: &'a Palette,
    ) -> Picture<'a> {
        Picture { out: String::new(), layout, labels, info, palette }
    }

    /// Takes what was drawn since the last call.
    pub(crate) fn take(&mut self) -> String {
        std::mem::take(&mut self.out)
    }

    /// Draws the background.
    pub(crate) fn draw_ground(&mut self, frame: &Frame, verdicts: &[Verdict]) {
        let _ = self.ground().and_then(|()| self.links(frame)).and_then(|()| self.faults());
        let marks = marks(verdicts, self.layout);
        let _ = self.rings(&marks).and_then(|()| self.signs(&marks));
    }

    /// Draws the boxes of node groups.
    pub(crate) fn draw_node_groups(&mut self, frame: &Frame) {
        let _ = self.node_groups(frame);
    }

    /// Draws a node around the origin, without its timer.
    pub(crate) fn draw_node_body(&mut self, node: &NodeFrame) {
        let _ = self.node_body(node, Point::default(), None);
    }

    /// The colour of a node.
    pub(crate) fn colour_of(&self, node: &NodeFrame) -> &'static str {
        let role = self.info.roles.get(usize::from(node.role));
        let state = role.and_then(|role| role.diagram.states.get(usize::from(node.state)));
        self.palette.tone(look(node, state).0)
    }
}

impl Picture<'_> {
    fn draw(&mut self, frame: &Frame, verdicts: &[Verdict], lost: &[Point]) -> fmt::Result {
        let (width, height) = (tenths(self.layout.size.0), tenths(self.layout.size.1));
        let Palette { paper, ink, .. } = self.palette;
        writeln!(
            self.out,
            r#"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" font-family="Inter, system-ui, sans-serif" fill="{ink}" text-anchor="middle"><rect width="{width}" height="{height}" fill="{paper}"/>"#
        )?;
        self.ground()?;
        self.links(frame)?;
        self.busy_links(frame)?;
        self.faults()?;
        self.node_groups(frame)?;
        let marks = marks(verdicts, self.layout);
        self.rings(&marks)?;
        for id in &self.layout.drawn {
            if let Some(node) = frame.nodes.get(id.index()) {
                self.node_body(node, self.layout.at(*id), Some(frame))?;
            }
        }
        self.impairments(frame)?;
        self.signs(&marks)?;
        self.messages(frame)?;
        for at in lost {
            self.cross(*at)?;
        }
        self.out.push_str("</svg>\n");
        Ok(())
    }

    fn node_groups(&mut self, frame: &Frame) -> fmt::Result {
        for node_group in &self.layout.node_groups {
            let Some(role) = self.info.roles.get(usize::from(node_group.role)) else { continue };
            for piece in node_group::pieces(node_group, role, &node_group.counts(role, frame)) {
                self.pen().shapes(&piece.shapes)?;
            }
        }
        Ok(())
    }

    fn ground(&mut self) -> fmt::Result {
        let Palette { line, island, .. } = self.palette;
        for it in &self.layout.islands {
            writeln!(self.out, r#"<path d="{}" fill="{island}" stroke="{line}"/>"#, it.path)?;
        }
        Ok(())
    }

    fn links(&mut self, frame: &Frame) -> fmt::Result {
        let Palette { line, fault, .. } = self.palette;
        for band in bands(self.layout) {
            let path = &band.path;
            writeln!(
                self.out,
                r#"<path d="{path}" stroke="{line}" fill="none" stroke-width="7" stroke-opacity=".6"/>"#
            )?;
        }
        let idle = Idle::of(self.layout);
        for link in links(self.layout, frame) {
            let is_cut = matches!(link.state, LinkState::Cut | LinkState::CutOneWay(..));
            let (colour, strength) = match idle {
                _ if is_cut => (*fault, ""),
                _ if link.shaped => (self.palette.tone(Tone::Quiet), ""),
                Idle::Absent => continue,
                Idle::Thin if !link.client => (*line, ""),
                Idle::Thin | Idle::Faint => (*line, r#" stroke-opacity=".55""#),
            };
            let dashes = match link.state {
                LinkState::Whole if link.shaped => r#" stroke-dasharray="8 3""#,
                LinkState::Whole => "",
                LinkState::Separated | LinkState::Cut | LinkState::CutOneWay(..) => {
                    r#" stroke-dasharray="3 5""#
                }
            };
            let path = &link.path;
            writeln!(
                self.out,
                r#"<path d="{path}" stroke="{colour}" fill="none"{dashes}{strength}/>"#
            )?;
            if is_cut {
                let sign = if link.state == LinkState::Cut { BREAK } else { BARRED_ARROW };
                let (at, angle) = (link.barrier(), tenths(link.angle()));
                writeln!(
                    self.out,
                    r#"<path d="{sign}" transform="translate({at}) rotate({angle})" stroke="{fault}" stroke-width="1.8" fill="none"/>"#
                )?;
            }
        }
        Ok(())
    }

    /// The links that carry a message.
    fn busy_links(&mut self, frame: &Frame) -> fmt::Result {
        let passing = frame.flights.iter().filter(|it| it.doom.is_none());
        let path = busy(self.layout, passing.map(|it| (it.id.from, it.id.to)));
        if path.is_empty() {
            return Ok(());
        }
        let colour = self.palette.tone(Tone::Quiet);
        writeln!(
            self.out,
            r#"<path d="{path}" stroke="{colour}" stroke-opacity=".4" fill="none"/>"#
        )
    }

    fn faults(&mut self) -> fmt::Result {
        let colour = self.palette.fault;
        for fault in &self.layout.faults {
            let (path, halo) = (&fault.path, fault.halo);
            for (width, opacity) in [(halo, "0.13"), (2.2, "1")] {
                let width = tenths(width);
                writeln!(
                    self.out,
                    r#"<path d="{path}" fill="none" stroke="{colour}" stroke-opacity="{opacity}" stroke-width="{width}" stroke-linejoin="round"/>"#
                )?;
            }
        }
        Ok(())
    }

    /// A node at a position, with its timer if `moment` is given.
    fn node_body(&mut self, node: &NodeFrame, at: Point, moment: Option<&Frame>) -> fmt::Result {
        let (layout, palette) = (self.layout, self.palette);
        let Some(role) = self.info.roles.get(usize::from(node.role)) else { return Ok(()) };
        let build = layout.build(node.id);
        let radius = layout.radius(node.id);
        let state = role.diagram.states.get(usize::from(node.state));
        let (tone, word) = look(node, state);
        let colour = palette.tone(tone);
        let leads = tone == Tone::Leading && node.status == Status::Up;
        let (fill, text) =
            if leads { (colour, palette.paper) } else { (palette.paper, palette.ink) };
        let symbol = Symbol::of(role);
        let dashes = match (node.status, symbol) {
            (Status::Down, _) => r#" stroke-dasharray="2 4""#,
            (_, Symbol::Outside) => r#" stroke-dasharray="7 4""#,
            _ => "",
        };
        let shape = symbol.body(radius);
        writeln!(
            self.out,
            r#"<g transform="translate({at})"><path d="{shape}" fill="{fill}" stroke="{colour}" stroke-width="2"{dashes}/>"#
        )?;
        if let Some(detail) = symbol.detail(radius) {
            let colour = if leads { palette.paper } else { colour };
            writeln!(
                self.out,
                r#"<path d="{detail}" fill="none" stroke="{colour}" stroke-width="1.2"/>"#
            )?;
        }
        if leads && build.outline == Outline::Circle {
            let ring = tenths(layout.measures.ring(build));
            writeln!(self.out, r#"<circle r="{ring}" fill="none" stroke="{colour}"/>"#)?;
        }
        if let Some(frame) = moment {
            let ring = ring(build.outline, layout.measures.ring(build));
            self.timer(node, frame, ring, colour)?;
        }
        let name = inner_name(&node.name, self.labels.of(node.id), build);
        let (foot, size, word) = match name {
            "" => layout.measures.state_alone(build, &word),
            _ => layout.measures.state(build, &word),
        };
        let within = foot.y < radius;
        let middle = layout.measures.name_foot(!within || word.is_empty());
        // With a label, the name is only for those who write scenarios.
        let quiet = build.label > 0 && !leads;
        let shade = if quiet { palette.tone(Tone::Quiet) } else { text };
        self.text(point(0.0, middle), layout.measures.name(), shade, name)?;
        if let Some(room) = layout.measures.label(Point::default(), build) {
            let size = layout.measures.label_letters();
            let foot = room.centre() + point(0.0, 0.3 * size);
            self.text_over_lines(foot, size, palette.ink, self.labels.of(node.id))?;
        }
        match within {
            true => self.text(foot, size, if leads { text } else { colour }, &word)?,
            false => self.text_over_lines(foot, size, colour, &word)?,
        }
        self.out.push_str("</g>\n");
        self.extras(node, at, build, colour)
    }

    /// The arc of the next timer that is shown as a ring.
    fn timer(
        &mut self,
        node: &NodeFrame,
        frame: &Frame,
        (path, length): (String, f64),
        colour: &str,
    ) -> fmt::Result {
        let drawn = |kind: u8| self.info.timers.get(usize::from(kind)).is_some_and(|it| it.ring);
        let Some(timer) = node.timers.iter().find(|timer| drawn(timer.kind)) else { return Ok(()) };
        let whole = timer.due.since(timer.set).0.max(1) as f64;
        let rest = tenths(length * timer.due.since(frame.now).0 as f64 / whole);
        let length = tenths(length);
        writeln!(
            self.out,
            r#"<path d="{path}" fill="none" stroke="{colour}" stroke-width="3" stroke-linecap="round" stroke-dasharray="{rest} {length}"/>"#
        )
    }

    /// The badge and the widgets.
    fn extras(
        &mut self,
        node: &NodeFrame,
        at: Point,
        build: NodeShape,
        colour: &str,
    ) -> fmt::Result {
        let measures = self.layout.measures;
        if let Some(badge) = node.view.badges.first()
            && let Some(area) =
                measures.badge_within(self.layout.clearance(node.id), build, &badge.text)
        {
            let area = area.moved(at);
            let paper = self.palette.paper;
            self.pen().area(area, area.height() / 2.0, paper, colour, "")?;
            let centre = area.centre();
            let size = measures.letters();
            self.text(point(centre.x, centre.y + 0.35 * size), size, colour, &badge.text)?;
        }
        let Some(room) = measures.room(at, build) else { return Ok(()) };
        for piece in widgets::pieces(&node.view.widgets, room, measures) {
            self.pen().shapes(&piece.shapes)?;
        }
        Ok(())
    }

    /// The labels of nodes that are slow or clogged, or have a wrong clock.
    fn impairments(&mut self, frame: &Frame) -> fmt::Result {
        let (layout, Palette { paper, fault, .. }) = (self.layout, self.palette);
        for node in layout.drawn.iter().filter_map(|id| frame.nodes.get(id.index())) {
            for it in impairments(frame, node) {
                let (free, build) = (layout.clearance(node.id), layout.build(node.id));
                let (area, size, text) = layout.measures.mark_within(free, build, &it);
                let area = area.moved(layout.at(node.id));
                self.pen().area(area, 3.0, paper, fault, "")?;
                let (corner, glyph) = (point(area.left + 3.0, area.top + 2.0), it.kind.glyph());
                let scale = tenths((area.height() - 4.0) / 10.0);
                writeln!(
                    self.out,
                    r#"<path d="{glyph}" transform="translate({corner}) scale({scale})" fill="none" stroke="{fault}"/>"#
                )?;
                self.text(
                    area.centre() + point(area.height() / 2.0 - 1.0, 0.35 * size),
                    size,
                    fault,
                    text,
                )?;
            }
        }
        Ok(())
    }

    fn pen(&mut self) -> Pen<'_> {
        Pen { out: &mut self.out, palette: self.palette }
    }

    fn messages(&mut self, frame: &Frame) -> fmt::Result {
        let seen = |it: &&Flight| is_visible(self.layout, it.id.from, it.id.to);
        let share = sampling::share(frame.flights.iter().filter(seen).count(), 1);
        for flight in frame.flights.iter().filter(seen) {
            if !sampling::is_shown(flight.record, share) {
                continue;
            }
            let Some(kind) = self.info.messages.get(usize::from(flight.kind)) else { continue };
            let track = MessagePath::of(self.layout, flight.id.from, flight.id.to);
            let at = track.at(progress(flight, frame.now.0 as f64));
            let shape = glyph(kind.glyph);
            let colour = self.palette.tone(kind.tone);
            let paint = if shape.filled {
                format!(r#"fill="{colour}""#)
            } else {
                format!(r#"fill="{}" stroke="{colour}" stroke-width="2""#, self.palette.paper)
            };
            writeln!(
                self.out,
                r#"<path d="{}" transform="translate({at}) rotate({})" {paint}/>"#,
                shape.path,
                tenths(track.angle)
            )?;
        }
        if share > 1 {
            let words = sampling::notice(share);
            writeln!(
                self.out,
                r#"<text x="10" y="20" font-size="11" text-anchor="start">{words}</text>"#
            )?;
        }
        Ok(())
    }

    /// The lines around the nodes that violated properties concern. They lie below the nodes, whose text
    /// may cross them.
    fn rings(&mut self, marks: &[Mark]) -> fmt::Result {
        for mark in marks {
            let colour = self.palette.verdict(mark.severity);
            let (at, (path, _)) = (mark.at, ring(mark.outline, mark.radius));
            let line = match mark.severity {
                Severity::Violated => "",
                // A violation that has ended marks no node.
                Severity::Over | Severity::Limitation | Severity::Beyond | Severity::Stuck => {
                    r#" stroke-dasharray="5 4""#
                }
            };
            writeln!(
                self.out,
                r#"<path transform="translate({at})" d="{path}" fill="none" stroke="{colour}" stroke-width="2"{line}/>"#
            )?;
        }
        Ok(())
    }

    /// The signs of the marked nodes.
    fn signs(&mut self, marks: &[Mark]) -> fmt::Result {
        for mark in marks {
            let (colour, paper) = (self.palette.verdict(mark.severity), self.palette.paper);
            let ([outline, inside], at) = (mark.severity.sign(), mark.sign());
            let (fill, ink) = match mark.severity {
                Severity::Violated => (colour, paper),
                Severity::Over | Severity::Limitation | Severity::Beyond | Severity::Stuck => {
                    (paper, colour)
                }
            };
            writeln!(
                self.out,
                r#"<g transform="translate({at}) translate(-9 -9) scale(1.125)" stroke="{colour}" stroke-width="1.6" stroke-linecap="round"><path d="{outline}" fill="{fill}"/><path d="{inside}" fill="none" stroke="{ink}"/></g>"#
            )?;
        }
        Ok(())
    }

    fn cross(&mut self, at: Point) -> fmt::Result {
        let colour = self.palette.fault;
        writeln!(
            self.out,
            r#"<path d="{CROSS}" transform="translate({at})" stroke="{colour}" stroke-width="2" stroke-linecap="round"/>"#
        )
    }

    /// A text that hides the lines behind its letters.
    fn text_over_lines(&mut self, at: Point, size: f64, colour: &str, text: &str) -> fmt::Result {
        let paper = self.palette.paper;
        write!(
            self.out,
            r#"<g stroke="{paper}" stroke-width="3" stroke-linejoin="round" paint-order="stroke">"#
        )?;
        self.text(at, size, colour, text)?;
        write!(self.out, "</g>")
    }

    fn text(&mut self, at: Point, size: f64, colour: &str, text: &str) -> fmt::Result {
        let (x, y, size) = (tenths(at.x), tenths(at.y), tenths(size));
        let text = escape(text);
        writeln!(
            self.out,
            r#"<text x="{x}" y="{y}" font-size="{size}" fill="{colour}">{text}</text>"#
        )
    }
}

/// The tone, the state and the style of a node.
fn look(node: &NodeFrame, state: Option<&State>) -> (Tone, String) {
    let (tone, name) = state.map_or((Tone::Quiet, ""), |state| (state.tone, state.name));
    match node.status {
        Status::Up => (tone, words(name)),
        Status::Paused => (Tone::Quiet, "paused".into()),
        Status::Down => (Tone::Bad, "down".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use kernel::action::{Action, Timed};
    use kernel::ids::NodeId;
    use kernel::time::Time;
    use run::entry::Setup;

    /// Pictures of all patterns with a partition.
    fn pictures() -> impl Iterator<Item = String> {
        catalogue::ALL.iter().map(|entry| {
            let (near, far) = (vec![NodeId(0), NodeId(1)], vec![NodeId(2)]);
            let action = Action::Partition(vec![near, far]);
            let actions = vec![Timed { at: Time(900_000), action }];
            let setup = Setup { actions, ..Setup::default() };
            let mut run = (entry.start)(&setup).expect("the defaults start");
            run.seek(Time(1_000_000)).expect("a second is short");
            let frame = run.frame();
            let layout = Layout::of(run.info(), run.roles(), &frame.partition, (1096.0, 671.0));
            picture(&layout, (&frame, &[]), &[layout.nodes[0]], run.info(), &LIGHT)
        })
    }

    #[test]
    fn a_picture_has_a_partition_line_and_all_nodes() {
        for picture in pictures() {
            assert!(picture.starts_with("<svg xmlns=") && picture.ends_with("</svg>\n"));
            assert_eq!(picture.matches("<g ").count(), picture.matches("</g>").count());
            assert!(picture.contains(LIGHT.fault) && !picture.contains("NaN"));
        }
    }

    #[test]
    fn text_cannot_become_markup() {
        assert_eq!(escape("a<b>&\"c\"\u{1}"), "a&lt;b&gt;&amp;&quot;c&quot; ");
    }
}
