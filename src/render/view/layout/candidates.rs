//! The sizes and formations that a layout tries, in order.

use super::formation::{Measures, Style};

/// The smallest scale at which a name fits into its node.
const SMALLEST: f64 = 0.4;

/// The sizes to try, the best first: shorter logs before smaller nodes, and slightly smaller rings
/// before larger grids. If nothing fits, widgets are left out, and then badges. On upright stages,
/// tiers go from top to bottom, and widgets are next to the nodes if there is enough space. `widest`
/// is the largest number of columns or rows that a node asks for.
pub fn in_order(stage: (f64, f64), widest: usize) -> impl Iterator<Item = (Measures, Style)> {
    let mut list = Vec::new();
    for it in with_widgets(widest) {
        if stage.0 < stage.1 && widest > 0 {
            list.push(Measures { beside: true, ..it });
        }
        list.push(it);
    }
    let large = |scale| (Measures { scale, cells: 8, badges: true, beside: false }, Style::Clear);
    // Several columns are better than one column of much smaller nodes or links behind nodes.
    let steps = [
        (Style::Clear, 0.7..2.0),
        (Style::Turned, 0.8..2.0),
        (Style::Clear, 0.55..0.7),
        (Style::Turned, 0.55..0.8),
        (Style::Staggered, 0.0..2.0),
    ];
    // Few nodes fill the stage.
    let mut tried = [1.7, 1.5, 1.3, 1.15].map(large).to_vec();
    for (style, scales) in steps {
        let within = |it: &&Measures| {
            scales.contains(&it.scale) && it.cells >= if it.scale < 0.7 { 2 } else { 3 }
        };
        tried.extend(list.iter().filter(within).map(|it| (*it, style)));
    }
    tried.extend(list.iter().map(|it| (*it, Style::Any)));
    for badges in [true, false].into_iter().filter(|badges| widest > 0 || !badges) {
        for style in [Style::Staggered, Style::Any] {
            tried.extend(bare(badges).map(|it| (it, style)));
        }
    }
    tried.into_iter()
}

/// The sizes without widgets.
pub fn bare(badges: bool) -> [Measures; 4] {
    [0.7, 0.6, 0.5, SMALLEST].map(|scale| Measures { scale, cells: 0, badges, beside: false })
}

fn with_widgets(widest: usize) -> Vec<Measures> {
    let mut list = Vec::new();
    for step in 0..=15 {
        let scale = SMALLEST + 0.04 * f64::from(15 - step);
        let (most, least) = match step {
            0..=4 => (8, 4),
            5..=12 => (6, 3),
            _ => (5, 2),
        };
        // A limit that shortens nothing gives the same as none.
        for cells in (least..=most).rev().filter(|it| *it == most || *it < widest) {
            list.push(Measures { scale, cells, badges: true, beside: false });
        }
    }
    list
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::Point;
    use crate::layout::formation::NodeShape;
    use pattern::declare::Room;

    #[test]
    fn no_size_is_tried_twice() {
        for widest in [0, 4, 8] {
            let room = Room { columns: widest, rows: 1 };
            let build = NodeShape { room, ..NodeShape::SERVER };
            let tried: Vec<_> = in_order((1_000.0, 600.0), widest.into())
                .map(|(measures, style)| (measures.parts(Point::default(), build), style))
                .collect();
            for (index, size) in tried.iter().enumerate() {
                assert!(!tried[..index].contains(size), "{widest}: {size:?}");
            }
        }
    }
}
