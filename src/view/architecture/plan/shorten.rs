//! Shortens the links of a crowded plan by moving cards between layers.
//!
//! Where a layer is full, list scheduling postpones cards, and their links may run through the whole plan. A local
//! search mends that. It takes the cards in a fixed order: annealing finds shorter links, but moves every card after
//! each edit.

use pattern::architecture::Kind;

use super::graph::{Graph, Link, Section};
use super::layers::{Layers, SPACING};

/// The cost of a link for each layer that it passes, and the least cost of a flat one.
const PASS: usize = 4;
const FLAT: usize = 7;

/// Moves each card to a layer with room, or swaps it with a card of a full one, wherever that costs less. `bands` has
/// the room in each band.
pub fn links(graph: &Graph, layers: &mut Layers, bands: &[f64]) {
    let count = graph.vertices.len();
    let sizes: Vec<f64> = layers.sizes.iter().map(|it| layers.turn(*it).1 + SPACING).collect();
    let band: Vec<usize> = (0..count).map(|it| graph.band(it)).collect();
    let (sections, at) = (&layers.sections, &mut layers.of_vertex);
    let row = |layer: usize, vertex: usize| layer * bands.len() + band[vertex];
    let mut free = bands.repeat(sections.len());
    (0..count).for_each(|it| free[row(at[it], it)] -= sizes[it]);
    let mut links = vec![Vec::new(); count];
    for link in graph.links.iter().filter(|it| it.first != it.second) {
        links[link.first].push(link);
        links[link.second].push(link);
    }
    let is_fixed = |it: usize| {
        graph.vertices[it].section != Section::Inside || graph.vertices[it].kind == Kind::Load
    };
    // The layers in which a vertex is neither before its callers nor after its callees.
    let range = |at: &[usize], vertex: usize| {
        let (mut first, mut last) = (0, sections.len() - 1);
        for link in &links[vertex] {
            match link.first == vertex {
                true => last = last.min(at[link.second]),
                false => first = first.max(at[link.first]),
            }
        }
        first..=last
    };
    let mut unchanged = 0;
    for a in (0..count).cycle().take((3 * count).min(count.max(200))) {
        unchanged += 1;
        if unchanged > count {
            break;
        }
        for to in range(at, a).filter(|it| sections[*it] == Section::Inside && !is_fixed(a)) {
            let from = at[a];
            let is_swap = free[row(to, a)] + SPACING < sizes[a];
            let partners = if is_swap { 0..count } else { a..a + 1 };
            for b in partners.filter(|_| from != to) {
                let moved = sizes[a] - if is_swap { sizes[b] } else { 0.0 };
                let is_partner = || {
                    at[b] == to
                        && band[a] == band[b]
                        && !is_fixed(b)
                        && range(at, b).contains(&from)
                };
                let fits =
                    || (free[row(to, a)] - moved).min(free[row(from, a)] + moved) + SPACING >= 0.0;
                if is_swap && !(is_partner() && fits()) {
                    continue;
                }
                let both = |at: &[usize]| cost(&links, at, a) + cost(&links, at, b);
                let (before, old) = (both(at), at[b]);
                (at[b], at[a]) = (from, to);
                if both(at) < before {
                    free[row(to, a)] -= moved;
                    free[row(from, a)] += moved;
                    unchanged = 0;
                    break;
                }
                (at[b], at[a]) = (old, from);
            }
        }
    }
    // No layer is left empty.
    for layer in (0..layers.sections.len()).rev() {
        if !at.contains(&layer) {
            layers.sections.remove(layer);
            at.iter_mut().for_each(|it| *it -= usize::from(*it > layer));
        }
    }
}

/// The cost of the links of a vertex.
fn cost(links: &[Vec<&Link>], layers: &[usize], vertex: usize) -> usize {
    let flats = |vertex: usize| {
        links[vertex].iter().filter(|it| layers[it.first] == layers[it.second]).count()
    };
    let mut cost = 0;
    for link in &links[vertex] {
        cost += match layers[link.second].checked_sub(layers[link.first]) {
            None => 1 << 20,
            Some(length) if link.edges.is_empty() => 2 * PASS * length,
            // A card has only two neighbours in its layer, and their other routes get in the way.
            Some(0) => {
                let degree = links[link.first].len().min(links[link.second].len());
                (flats(link.first) + flats(link.second) - 1).pow(2).div_ceil(2)
                    * (FLAT + degree.min(4) - 1)
            }
            Some(length) => PASS * (length - 1),
        };
    }
    cost
}
