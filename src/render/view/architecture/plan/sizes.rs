//! The sizes that the cards and labels of a layout can have. The cards of a layer are equally wide.

use pattern::architecture::Architecture;

use super::graph::Graph;
use super::layers::Layers;
use super::{Card, Density};
use crate::architecture::details::Details;
use crate::architecture::size;

/// What the key below a diagram needs beyond the margin.
const KEY: f64 = 10.0;

#[derive(Default)]
pub struct Sizes {
    pub full: SizeRange,
    pub compact: SizeRange,
    /// The room that the label of each link wants, followed by those of the standby links.
    pub labels: Vec<(f64, f64)>,
    /// The height for the key, if there is one.
    pub key: f64,
}

/// The sizes at one density.
#[derive(Default)]
pub struct SizeRange {
    pub comfortable: CardSizes,
    /// The narrowest that have the whole names.
    pub least: CardSizes,
}

#[derive(Default)]
pub struct CardSizes {
    /// The width of each layer.
    pub widths: Vec<f64>,
    /// The height of each card.
    heights: Vec<f64>,
}

impl Sizes {
    pub fn of(
        cards: &[Card],
        graph: &Graph,
        layers: &Layers,
        architecture: &Architecture,
        details: &Details,
    ) -> Sizes {
        let title = |card: usize| &cards[card].title;
        let block =
            |card: usize| if let [block] = cards[card].blocks[..] { Some(block) } else { None };
        let [full, compact] = [Density::Full, Density::Compact].map(|density| {
            let comfortable =
                |card| size::card(title(card), block(card), architecture, details, density);
            let least = |card| size::least(title(card), block(card), architecture, density);
            SizeRange {
                comfortable: CardSizes::of(layers, &comfortable),
                least: CardSizes::of(layers, &least),
            }
        });

        let labels = graph.all_links().map(|link| size::label(&link.edges, details)).collect();
        Sizes { full, compact, labels, key: if details.has_dots() { KEY } else { 0.0 } }
    }
}

impl CardSizes {
    fn of(layers: &Layers, measure: &dyn Fn(usize) -> (f64, f64)) -> CardSizes {
        let mut sizes = CardSizes { widths: vec![0.0; layers.sections.len()], heights: Vec::new() };
        for (card, layer) in layers.of_vertex.iter().enumerate() {
            let (width, height) = measure(card);
            sizes.widths[*layer] = sizes.widths[*layer].max(even(width));
            sizes.heights.push(even(height));
        }
        sizes
    }

    /// The height of a card. A waypoint has none.
    pub fn height(&self, item: usize) -> f64 {
        self.heights.get(item).copied().unwrap_or(0.0)
    }
}

/// The next even length, with which both a card's centre and its sides are on whole pixels.
pub fn even(length: f64) -> f64 {
    2.0 * (length / 2.0).ceil()
}
