//! The room that cards and labels need. It depends only on the design, so a plan stays still while a run plays.

use pattern::architecture::{Architecture, Kind};

use super::card::{Dimensions, ROUND_INSET, TAG_GAP};
use super::details::Details;
use super::line::DOT;
use super::plan::Density;
use super::route::LINE;
use super::{marks, name};
use crate::drawing::Font;
use crate::geometry::clamp;

/// A card gets wider than this only for its name.
const WIDE_CARD: f64 = 176.0;
/// The width of the widest card. A longer name wraps.
const WIDEST_CARD: f64 = 208.0;
/// The width of a rate alone, and of the widest line of a policy.
const LABEL_WIDTH: (f64, f64) = (52.0, 112.0);

/// The comfortable width and height of the card of a block, or of a group.
pub(super) fn card(
    title: &str,
    block: Option<usize>,
    architecture: &Architecture,
    details: &Details,
    density: Density,
) -> (f64, f64) {
    let dimensions = Dimensions::of(density);
    let padding = padding(block, architecture, &dimensions);
    let name = dimensions.title.width(title);
    let wanted = match block.and_then(|block| details.block(block)) {
        Some(block) if density == Density::Full => {
            let mix = block.mix.iter().map(|share| Font::LABEL.width(share));
            mix.fold(name + TAG_GAP + Font::LABEL.width(block.tag()), f64::max)
        }
        _ => 0.0,
    };

    let width = clamp(wanted + padding, dimensions.usual_width, WIDE_CARD);
    let width = clamp(name + padding, width, WIDEST_CARD).ceil();
    (width, dimensions.height_for(&name::lines(title, dimensions.small_title, width - padding)))
}

/// The size of the narrowest card that has the whole name.
pub(super) fn least(
    title: &str,
    block: Option<usize>,
    architecture: &Architecture,
    density: Density,
) -> (f64, f64) {
    let dimensions = Dimensions::of(density);
    let padding = padding(block, architecture, &dimensions);
    let font = dimensions.small_title;
    let longest_word = name::words(title).iter().map(|word| font.width(word)).fold(0.0, f64::max);
    let room = clamp(longest_word.ceil(), dimensions.wrap_width - padding, WIDEST_CARD - padding);

    let lines = name::lines(title, font, room);
    let width = lines.iter().map(|line| font.width(line) + padding);
    (width.fold(dimensions.least_width, f64::max).ceil(), dimensions.height_for(&lines))
}

/// The room at both sides of a card's text.
fn padding(block: Option<usize>, architecture: &Architecture, dimensions: &Dimensions) -> f64 {
    let is_load = block.is_some_and(|block| architecture.blocks[block].kind == Kind::Load);
    2.0 * (dimensions.padding + if is_load { ROUND_INSET } else { 0.0 })
}

/// The width and the height of the label of a route with these edges.
pub(super) fn label(edges: &[usize], details: &Details) -> (f64, f64) {
    let Some(edge) = details.route(edges) else {
        let width = if edges.is_empty() { Font::LABEL.width("replication") } else { 0.0 };
        return (width.max(LABEL_WIDTH.0).ceil(), 2.0 * LINE);
    };

    let terms: Vec<&str> = edge
        .policy
        .iter()
        .map(|term| if edge.policy.len() == 1 { &*term.text } else { &*term.short })
        .collect();
    let policy = Font::LABEL.width(&terms.join(DOT));
    let width = clamp(policy, LABEL_WIDTH.0, LABEL_WIDTH.1);
    let rows = if policy > width { 3.0 } else { 2.0 };

    match edge.assumed.as_ref().filter(|_| details.has_few_assumptions()) {
        Some(assumed) => {
            let pill = marks::pill_width(&format!("assumed: {}", assumed.values[0]));
            (width.max(pill).ceil(), 3.0 * LINE)
        }
        None => (width.ceil(), rows * LINE),
    }
}
