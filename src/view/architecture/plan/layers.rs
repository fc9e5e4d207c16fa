//! The layers of a plan: chooses the density and the direction in which a graph fits best, and computes the sizes of
//! the cards and the gaps between the layers.

use super::frames::{self, BETWEEN, HEADER, PADDING};
use super::graph::{Graph, Section, Vertex};
use super::{Density, HEADLINE, MARGIN, SHADOW};
use crate::geometry::clamp;

/// The least distance between two cards of a layer.
pub const SPACING: f64 = MARGIN + SHADOW;
/// How much more a flat link needs.
pub const FLAT: f64 = 10.0;

#[derive(Clone)]
pub struct Layers {
    /// The size of the plan.
    pub size: (f64, f64),
    pub density: Density,
    /// Whether calls go from top to bottom.
    pub is_vertical: bool,
    /// The layer of each vertex.
    pub of_vertex: Vec<usize>,
    /// The width and height of each.
    pub sizes: Vec<(f64, f64)>,
    /// Where each layer begins and ends along the flow.
    pub spans: Vec<(f64, f64)>,
    pub sections: Vec<Section>,
    /// How hard its routes are to follow, for each card.
    pub clutter: f64,
    /// How far it is from the ideal in all respects.
    cost: f64,
}

/// More cards than this do not fit on a stage.
pub fn capacity((width, height): (f64, f64)) -> f64 {
    (width / 104.0).floor() * ((height - HEADLINE) / 62.0).floor()
}

impl Layers {
    /// The best way to fit a graph on a stage, if there is any.
    pub fn of(graph: &Graph, size: (f64, f64)) -> Option<Layers> {
        Layers::best(graph, size, &|_| 0.0)
    }

    /// The same with a further cost, which is only computed for promising ways.
    pub fn best(
        graph: &Graph,
        size: (f64, f64),
        penalty: &dyn Fn(&Layers) -> f64,
    ) -> Option<Layers> {
        let mut best: Option<Layers> = None;
        let is_narrow = size.0 < 1.2 * size.1;
        for (density, is_turned) in
            [Density::Full, Density::Compact].map(|it| [(it, false), (it, true)]).concat()
        {
            // So many full cards would leave no room for labels.
            if density == Density::Full
                && graph.vertices.len() as f64 > 2.0 + size.0 * (size.1 - HEADLINE) / 36_000.0
            {
                continue;
            }
            let cost = density.pick(0.0, 8.0) + if is_turned { 5.0 } else { 0.0 };
            let is_vertical = is_narrow != is_turned;
            let (of_vertex, sizes, spans, sections) = Default::default();
            let blank = Layers {
                size,
                density,
                is_vertical,
                of_vertex,
                sizes,
                spans,
                sections,
                clutter: 0.0,
                cost,
            };
            // Fewer cards side by side can be wider.
            let gap = if is_vertical { SPACING } else { blank.least_gap() };
            let mut abreast =
                ((size.0 - 2.0 * MARGIN + gap) / (density.least_width() + gap)) as usize;
            for _ in 0..3 {
                if abreast == 0 || best.as_ref().is_some_and(|it| it.cost <= cost) {
                    break;
                }
                let mut next = blank.clone();
                if next.assign(graph, abreast).is_none() {
                    break;
                }
                let fits = next.measure(graph);
                abreast = if is_vertical { abreast } else { next.spans.len() } - 1;
                let bound = best.as_ref().map_or(f64::MAX, |it| it.cost);
                if fits && next.cost < bound {
                    next.cost += penalty(&next);
                    if next.cost < bound {
                        best = Some(next);
                    }
                }
            }
        }
        best
    }

    /// Swaps a horizontal and a vertical length for those along and across, or back.
    pub fn turn<T>(&self, (x, y): (T, T)) -> (T, T) {
        if self.is_vertical { (y, x) } else { (x, y) }
    }

    /// Where cards and frames can be, along and across.
    pub fn room(&self) -> ((f64, f64), (f64, f64)) {
        self.turn(((MARGIN, self.size.0 - MARGIN), (HEADLINE + MARGIN, self.size.1 - MARGIN)))
    }

    /// How far a frame begins before its cards, along and across.
    pub fn lead(&self) -> (f64, f64) {
        self.turn((PADDING, HEADER))
    }

    /// The room across for the cards of all bands.
    pub fn breadth(&self, graph: &Graph, section: Section) -> f64 {
        let (_, (start, end)) = self.room();
        let frames = graph.regions.len() as f64 * (self.lead().1 + PADDING + BETWEEN) - BETWEEN;
        end - start - if section == Section::Inside { frames.max(0.0) } else { 0.0 }
    }

    /// The least distance between two layers.
    pub fn least_gap(&self) -> f64 {
        if self.is_vertical { self.density.pick(32.0, 22.0) } else { self.density.pick(48.0, 32.0) }
    }

    /// Computes the sizes of the cards, the spans of the layers and the cost. Returns whether the layers fit.
    fn measure(&mut self, graph: &Graph) -> bool {
        let (density, count) = (self.density, self.sections.len());
        let title = |it: &Vertex| {
            let count = if it.is_stacked { density.count_width() } else { 0.0 };
            let text = it.characters as f64 * density.character_width() + count;
            (text + 2.0 * density.padding()).min(density.pick(200.0, 150.0)).ceil()
        };
        let mut widths = vec![density.pick(152.0, 112.0); count];
        let mut lengths = vec![0.0_f64; count];
        for (vertex, layer) in self.of_vertex.iter().enumerate() {
            widths[*layer] = widths[*layer].max(title(&graph.vertices[vertex]));
            lengths[*layer] = lengths[*layer].max(self.sizes[vertex].1);
        }
        // Frames need room before their first layer and after their last, and a single layer for its flat links.
        let mut extra = vec![0.0; count + 1];
        let inside =
            |it: &usize| self.sections[*it] == Section::Inside && !graph.regions.is_empty();
        let (first, last) = ((0..count).find(inside), (0..count).rfind(inside));
        if let Some((first, last)) = first.zip(last) {
            extra[first] = self.lead().0 - if first > 0 { 8.0 } else { 0.0 };
            extra[last + 1] = PADDING - if last + 1 < count { 12.0 } else { 0.0 };
        }
        if count == 1 && !graph.links.is_empty() {
            extra[1] += SPACING;
        }
        let ((start, end), _) = self.room();
        let (room, gaps) = (end - start - extra.iter().sum::<f64>(), count as f64 - 1.0);
        let good_gap =
            if self.is_vertical { density.pick(48.0, 36.0) } else { density.pick(88.0, 60.0) };
        if self.is_vertical {
            self.narrow_rows(graph, &mut widths);
        } else {
            // Cards give up their spare width for the gaps, but not that of their titles.
            let mut needed = vec![density.pick(140.0, 96.0); count];
            for (vertex, layer) in graph.vertices.iter().zip(&self.of_vertex) {
                needed[*layer] = needed[*layer].max(title(vertex));
            }
            shrink(&mut widths, &needed, room - gaps * good_gap);
            let least = vec![density.least_width(); count];
            shrink(&mut widths, &least, room - gaps * (self.least_gap() + 8.0));
            lengths.clone_from(&widths);
            if let Some(only) = first.filter(|_| first == last) {
                lengths[only] = lengths[only].max(frames::LEAST_WIDTH);
            }
        }
        let spare = room - lengths.iter().sum::<f64>();
        let widest = if self.is_vertical { 80.0 } else { density.pick(150.0, 130.0) };
        let gap = (spare / gaps.max(1.0)).min(widest).floor();
        let mut at = start + ((spare - gap * gaps) / 2.0).floor();
        for (length, extra) in lengths.iter().zip(extra) {
            self.spans.push((at + extra, at + extra + length));
            at += extra + length + gap;
        }
        let mut cut = 0.0;
        for (vertex, layer) in self.of_vertex.iter().enumerate() {
            self.sizes[vertex].0 = widths[*layer];
            cut += (title(&graph.vertices[vertex]) - widths[*layer]).max(0.0);
        }
        self.clutter = clutter(graph, &self.of_vertex);
        let crowding = if count > 1 { (1.0 - gap / good_gap).max(0.0) } else { 0.0 };
        self.cost += 7.0 * self.clutter + 8.0 * crowding + 0.2 * cut / graph.vertices.len() as f64;
        gap >= if count > 1 { self.least_gap() - 2.0 } else { 0.0 }
    }

    /// Narrows the cards of a vertical plan until each row fits, and the frames fit side by side.
    fn narrow_rows(&self, graph: &Graph, widths: &mut [f64]) {
        let bands = graph.regions.len().max(1);
        let mut counts = vec![0.0_f64; widths.len() * bands];
        for (vertex, layer) in self.of_vertex.iter().enumerate() {
            counts[layer * bands + graph.band(vertex)] += 1.0;
        }
        let inside =
            || counts.chunks(bands).zip(&self.sections).filter(|it| *it.1 == Section::Inside);
        let fullest = |band: usize| inside().fold(0.0, |most, it| it.0[band].max(most));
        let abreast: f64 = (0..bands).map(fullest).sum();
        for (layer, width) in widths.iter_mut().enumerate() {
            let section = self.sections[layer];
            let (cards, bands) = match section {
                Section::Inside if bands > 1 => (abreast, bands as f64),
                _ => (counts[layer * bands], 1.0),
            };
            let room = self.breadth(graph, section) - (cards - bands) * (SPACING + FLAT);
            *width = clamp((room / cards).floor(), self.density.least_width(), *width);
        }
    }
}

/// How hard the routes are to follow, for each card.
fn clutter(graph: &Graph, layers: &[usize]) -> f64 {
    // Each link beyond those of a tree is likely to cross others.
    let mut sum = graph.links.len().saturating_sub(layers.len()) as f64;
    let mut flats = vec![0.0; layers.len()];
    for link in graph.links.iter().filter(|it| !it.edges.is_empty() && it.first != it.second) {
        match layers[link.second] - layers[link.first] {
            0 => {
                sum += 1.5 + flats[link.first] + flats[link.second];
                flats[link.first] += 1.0;
                flats[link.second] += 1.0;
            }
            length => sum += 0.5 * (length - 1) as f64,
        }
    }
    sum / layers.len().max(6) as f64
}

/// Takes the same share of each length's excess over its least, until their sum fits.
pub fn shrink(lengths: &mut [f64], least: &[f64], room: f64) {
    let (wanted, needed) = (lengths.iter().sum::<f64>(), least.iter().sum::<f64>());
    let share = clamp((room - needed) / (wanted - needed).max(1e-9), 0.0, 1.0);
    for (length, least) in lengths.iter_mut().zip(least) {
        *length = least + ((*length - least) * share).floor();
    }
}
