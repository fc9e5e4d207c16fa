//! What a kind of figure is drawn on, and the parts that all kinds are made of.

use super::Item;
use crate::charts::plane;
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, point, polyline};
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::figure::{Chip, Fill, Hue};
use run::frame::Frame;

pub(super) use crate::drawing::colours::hue as colour;

/// The dashes of what is tentative or gone.
pub(super) const DASHES: &str = "4 3";

/// The room of a panel, from the origin to its width and height, and the items in it.
pub(super) struct Canvas<'a> {
    pub frame: &'a Frame,
    pub width: f64,
    pub height: f64,
    pub items: Vec<Item>,
    /// Where [`Canvas::place`] may not put a text.
    taken: Vec<Rect>,
    /// The replicas that the panel shows, if it is about their majority.
    replicas: Vec<NodeId>,
}

impl<'a> Canvas<'a> {
    pub fn new(frame: &'a Frame, width: f64, height: f64) -> Canvas<'a> {
        Canvas { frame, width, height, items: Vec::new(), taken: Vec::new(), replicas: Vec::new() }
    }

    /// The usual letters, which are larger where there is room.
    pub fn font(&self) -> Font {
        Font::plain(if self.width >= 420.0 && self.height >= 200.0 { 13.0 } else { 12.0 })
    }

    /// Adds an item. Set its `at` if it can move. Faults can make two things alike, so a key that is taken is extended.
    pub fn add(
        &mut self,
        mut key: String,
        node: Option<NodeId>,
        description: &str,
        elements: Vec<Element>,
    ) -> &mut Item {
        while self.items.iter().any(|it| it.key == key) {
            key.push('+');
        }
        let (description, index) = (self.words(description), self.items.len());
        self.items.push(Item { key, node, description, at: Point::default(), elements });
        &mut self.items[index]
    }

    /// The longest form of a text, with labels for names.
    pub fn words(&self, text: &str) -> String {
        self.frame.labels.substitute(first(text))
    }

    /// A description: a name, and after a colon those of some facts that are not empty.
    pub fn listed<'t>(&self, name: &str, facts: impl IntoIterator<Item = &'t str>) -> String {
        let facts = facts.into_iter().map(|it| self.words(it));
        let facts: Vec<_> = facts.filter(|it| !it.is_empty()).collect();
        let colon = if facts.is_empty() { "" } else { ": " };
        format!("{}{colon}{}", self.words(name), facts.join(", "))
    }

    /// The first form of a text that fits: with labels if possible, or else with the names of nodes.
    pub fn fit(&self, font: Font, text: &str, room: f64) -> Option<String> {
        self.forms(text).find(|it| font.width(it) <= room)
    }

    /// The same, or else the last form with an ellipsis. It is for texts that must be there, such as names.
    pub fn fit_or_cut(&self, font: Font, text: &str, room: f64) -> String {
        self.fit(font, text, room).unwrap_or_else(|| font.shorten(shortest(text), room))
    }

    fn forms<'t>(&'t self, text: &'t str) -> impl Iterator<Item = String> + 't {
        let labelled = text.split('|').map(|it| self.frame.labels.substitute(it));
        labelled.chain(text.split('|').map(String::from))
    }

    /// The width of a column with these texts, which takes at most this share of the canvas.
    pub fn column(&self, font: Font, texts: &[&str], share: f64) -> f64 {
        let width = |text: &&str| font.width(&self.fit_or_cut(font, text, share * self.width));
        texts.iter().map(width).fold(0.0, f64::max)
    }

    /// Says which nodes the panel shows. If the first has peers of its role among them, the side of a partition that
    /// has most of these is not “cut off”, however many clients the other side has.
    pub fn show_replicas(&mut self, mut nodes: Vec<NodeId>) {
        let role = |id: &NodeId| self.frame.nodes.get(id.index()).map(|node| node.role);
        let first = nodes.first().and_then(role);
        nodes.retain(|id| role(id) == first);
        // Two replicas have no majority that survives a partition.
        if nodes.len() > 2 {
            self.replicas = nodes;
        }
    }

    /// What is wrong with a node, in a word.
    pub fn trouble(&self, node: NodeId) -> Option<&'static str> {
        match self.frame.nodes.get(node.index())?.status {
            Status::Down => Some("down"),
            Status::Paused => Some("paused"),
            Status::Up => {
                let groups = &self.frame.partition;
                let own = groups.iter().find(|it| it.contains(&node))?;
                let weight = |side: &[NodeId]| {
                    (side.iter().filter(|id| self.replicas.contains(id)).count(), side.len())
                };
                // The side with the fewer replicas can be the one that the others are cut off from.
                let word =
                    if run::frame::is_cut_off(self.frame, node) { "cut off" } else { "minority" };
                groups.iter().any(|side| weight(side) > weight(own)).then_some(word)
            }
        }
    }

    /// Whether a node runs, so that its only trouble can be a partition.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.frame.nodes.get(node.index()).is_some_and(|node| node.status == Status::Up)
    }

    /// The name of a row at the left of an area, and below it a remark if there is room.
    pub fn row_label(
        &self,
        label: &str,
        remark: Option<(&str, Colour)>,
        area: Rect,
    ) -> Vec<Element> {
        let (font, small) = (self.font(), Font::LABEL);
        let label = self.fit_or_cut(font, label, area.width());
        let below = remark.filter(|_| area.height() >= font.size + 15.0);
        let below =
            below.and_then(|(text, colour)| Some((self.fit(small, text, area.width())?, colour)));
        let middle = point(area.left, area.centre().y);
        match below {
            Some((text, colour)) => vec![
                font.write(&label, middle + point(0.0, -2.0), Colour::Ink).into(),
                small.write(&text, middle + point(0.0, 11.0), colour).into(),
            ],
            None => {
                let colour = remark.map(|it| it.1).filter(|it| *it == Colour::Fault);
                let at = middle + point(0.0, 0.36 * font.size);
                vec![font.write(&label, at, colour.unwrap_or(Colour::Ink)).into()]
            }
        }
    }

    /// A box with the text of a chip in its middle, if that fits.
    pub fn chip(&self, chip: &Chip, font: Font, area: Rect) -> Vec<Element> {
        let text = self.fit(font, &chip.text, area.width() - 4.0).filter(|it| !it.is_empty());
        let text = text.map(|it| font.centre(&it, area, ink(chip)).into());
        [paint(Path::rounded(area, 4.0), chip).into()].into_iter().chain(text).collect()
    }

    /// Says in the middle of an area that there is nothing to show so far.
    pub fn none_yet(&mut self, area: Rect) {
        let text = self.font().centre("none yet", area, Colour::Quiet);
        self.add("empty".into(), None, "none yet", vec![text.into()]);
    }

    /// What follows from a figure, as a line of bold text in the middle, at a height.
    pub fn result(&mut self, result: Option<&Chip>, y: f64) {
        let Some(chip) = result else { return };
        let font = Font::bold(self.font().size);
        let text = self.fit_or_cut(font, &chip.text, self.width);
        let area = Rect::around(point(self.width / 2.0, y), 0.0, 0.0);
        let colour = if chip.hue == Hue::Quiet { Colour::Ink } else { colour(chip.hue) };
        self.add("result".into(), None, &chip.text, vec![font.centre(&text, area, colour).into()]);
    }

    /// A zigzag from the top to the bottom of an area without width, if the link between two nodes is cut.
    pub fn cut(&mut self, [a, b]: [(NodeId, &str); 2], area: Rect) -> Option<&mut Item> {
        if !self.frame.blocks(a.0, b.0) && !self.frame.blocks(b.0, a.0) {
            return None;
        }
        let steps = (area.height() / 10.0) as u32 + 1;
        let corner = |step: u32| {
            let y = area.top + area.height() * f64::from(step) / f64::from(steps);
            point(area.left + f64::from(step % 2) * 6.0 - 3.0, y)
        };
        let zigzag = line(&(0..=steps).map(corner).collect::<Vec<_>>(), Colour::Fault, 2.0);
        let description = format!("the link between {} and {} is cut", a.1, b.1);
        Some(self.add(format!("cut {}", a.0.0), None, &description, vec![zigzag.into()]))
    }

    /// Keeps the texts of [`Canvas::place`] away from an area.
    pub fn take(&mut self, area: Rect) {
        self.taken.push(area);
    }

    /// Puts a text at the first free one of some places, within bounds. `centres` gives these for its width.
    pub fn place(
        &mut self,
        (font, colour): (Font, Colour),
        text: &str,
        bounds: Rect,
        centres: &dyn Fn(f64) -> Vec<Point>,
    ) -> Option<Text> {
        let find = |form: String| {
            let width = font.width(&form);
            let areas = centres(width).into_iter().map(|centre| {
                let x = centre.x.min(bounds.right - width / 2.0).max(bounds.left + width / 2.0);
                Rect::around(point(x, centre.y), width, font.size + 1.0)
            });
            let is_free = |area: &Rect| {
                let wider = Rect { left: area.left - 4.0, right: area.right + 4.0, ..*area };
                bounds.grown(0.1).covers(*area) && !self.taken.iter().any(|it| it.overlaps(wider))
            };
            Some((areas.into_iter().find(is_free)?, form))
        };
        let (area, form) = self.forms(text).filter(|it| !it.is_empty()).find_map(find)?;
        self.take(area);
        Some(Text { has_halo: true, ..font.centre(&form, area, colour) })
    }
}

/// The longest form of a text.
pub(super) fn first(text: &str) -> &str {
    text.split('|').next().unwrap_or_default()
}

/// The shortest form of a text.
pub(super) fn shortest(text: &str) -> &str {
    text.rsplit('|').next().unwrap_or_default()
}

/// A text with the same change to each of its forms.
pub(super) fn each_form(text: &str, change: impl Fn(&str) -> String) -> String {
    Vec::from_iter(text.split('|').map(change)).join("|")
}

/// As many of some indexes as have room, in their order: those with the lowest ranks.
pub(super) fn keep(
    all: std::ops::Range<usize>,
    most: usize,
    rank: &dyn Fn(usize) -> u64,
) -> Vec<usize> {
    let mut kept: Vec<(usize, u64)> = all.map(|it| (it, rank(it))).collect();
    by_key(&mut kept, |it| it.1);
    kept.truncate(most);
    by_key(&mut kept, |it| it.0 as u64);
    kept.into_iter().map(|it| it.0).collect()
}

/// How many things had no room, if any.
pub(super) fn more(omitted: usize) -> String {
    if omitted > 0 { format!("+{omitted} more") } else { String::new() }
}

/// What is most wrong gets its label first, and keeps its room longest.
pub(super) fn urgency(hue: Hue) -> u64 {
    match hue {
        Hue::Violation => 0,
        Hue::Bad => 1,
        _ => 2,
    }
}

/// A shape in the style of a chip.
pub(super) fn paint(path: Path, chip: &Chip) -> Path {
    let colour = colour(chip.hue);
    match chip.fill {
        Fill::Solid => path.filled(colour),
        Fill::Light => path.tinted(colour).stroked(colour, 1.2),
        Fill::Outline => path.filled(Colour::Card).stroked(colour, 1.2),
        Fill::Dashed => path.filled(Colour::Card).stroked(colour, 1.4).dashed(Some(DASHES)),
    }
}

/// The colour of the text in a chip.
pub(super) fn ink(chip: &Chip) -> Colour {
    match chip.fill {
        Fill::Solid => Colour::Card,
        Fill::Light => Colour::Ink,
        Fill::Outline | Fill::Dashed => colour(chip.hue),
    }
}

/// A line through some points.
pub(super) fn line(points: &[Point], colour: Colour, width: f64) -> Path {
    Path::new(polyline(points)).stroked(colour, width)
}

/// The head of an arrow whose last part leads from one point to another.
pub(super) fn arrowhead(from: Point, to: Point, colour: Colour) -> Path {
    let along = (to - from).unit();
    let (base, side) = (to - along * 8.0, along.turned() * 3.6);
    Path::new(polyline(&[to, base + side, base - side]) + "Z").filled(colour)
}

/// A straight arrow.
pub(super) fn arrow(from: Point, to: Point, colour: Colour, is_dashed: bool) -> [Element; 2] {
    let shaft = line(&[from, to - (to - from).unit() * 6.0], colour, 1.5);
    [shaft.dashed(is_dashed.then_some(DASHES)).into(), arrowhead(from, to, colour).into()]
}

/// A cross around a point.
pub(super) fn cross(at: Point, radius: f64, colour: Colour) -> Path {
    plane::cross(at, radius, colour).stroked(colour, 2.0)
}
