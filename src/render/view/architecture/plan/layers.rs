//! Assigns the cards to layers, which are the columns of a diagram.
//!
//! A card comes after all its callers. If that takes too many layers, some links become *flat*: they stay within one.

use pattern::architecture::Kind;

use super::graph::{Graph, Link, Section};

/// So many layers fit a laptop's window and a document's column.
const LAYERS: usize = 6;
/// So many compact cards fit one below the other there.
pub const ROWS: usize = 6;
/// So many full ones do.
const FULL_ROWS: usize = 3;

pub struct Layers {
    /// The layer of each vertex.
    pub of_vertex: Vec<usize>,
    /// The section of each layer.
    pub sections: Vec<Section>,
}

impl Layers {
    pub fn of(graph: &Graph) -> Layers {
        let has = |section| graph.vertices.iter().any(|vertex| vertex.section == section);
        let [before, after] = [Section::Before, Section::After].map(has).map(usize::from);
        // What the user has opened beyond that grows in both directions.
        let side = graph.vertices.len().isqrt() + 1;
        let most = LAYERS.max(side) - before - after;

        let mut levels = levels(graph, most);
        approach_callees(graph, &mut levels);
        spill(graph, &mut levels, ROWS.max(side), most);
        shelve(graph, &mut levels, most);

        let inside = levels.iter().max().map_or(0, |last| last + 1);
        let layers =
            graph.vertices.iter().zip(levels).map(|(vertex, level)| match vertex.section {
                Section::Before => 0,
                Section::Inside => before + level,
                Section::After => before + inside,
            });
        let sections =
            [(Section::Before, before), (Section::Inside, inside), (Section::After, after)];
        Layers {
            of_vertex: layers.collect(),
            sections: sections.map(|(section, count)| vec![section; count]).concat(),
        }
    }

    /// The number of cards in the fullest layer.
    pub fn rows(&self) -> usize {
        let cards = |layer| self.of_vertex.iter().filter(|own| **own == layer).count();
        (0..self.sections.len()).map(cards).max().unwrap_or(0)
    }
}

/// The links between two cards of the middle section. A *level* is a layer of that section.
fn inner_links(graph: &Graph) -> impl Iterator<Item = &Link> {
    let is_inside = |vertex: usize| graph.vertices[vertex].section == Section::Inside;
    let links = graph.links.iter().filter(|link| link.first != link.second);
    links.filter(move |link| is_inside(link.first) && is_inside(link.second))
}

/// The cards of the middle section that have links, or those that have none.
fn inner_cards(graph: &Graph, is_linked: bool) -> impl Iterator<Item = usize> {
    (0..graph.vertices.len()).filter(move |vertex| {
        graph.vertices[*vertex].section == Section::Inside && graph.is_linked[*vertex] == is_linked
    })
}

/// The longest path to each vertex, with as many flat links as keep it below `most`.
fn levels(graph: &Graph, most: usize) -> Vec<usize> {
    let count = graph.vertices.len();
    let links: Vec<&Link> = inner_links(graph).collect();
    let mut lengths: Vec<usize> =
        links.iter().map(|link| usize::from(!link.edges.is_empty())).collect();
    let [mut fan_out, mut fan_in, mut flats] = [(); 3].map(|()| vec![0; count]);
    for link in &links {
        fan_out[link.first] += 1;
        fan_in[link.second] += 1;
    }

    loop {
        let (mut levels, mut heights) = (vec![0; count], vec![0; count]);
        for (link, length) in links.iter().zip(&lengths) {
            levels[link.second] = levels[link.second].max(levels[link.first] + length);
        }
        for (link, length) in links.iter().zip(&lengths).rev() {
            heights[link.first] = heights[link.first].max(heights[link.second] + length);
        }
        let depth = heights.iter().copied().max().unwrap_or(0);
        if depth < most {
            return levels;
        }

        // All longest paths get shorter at the level where flat links disturb least.
        let mut costs = vec![0; depth];
        let mut critical = Vec::new();
        for (index, &&Link { first, second, .. }) in links.iter().enumerate() {
            if lengths[index] == 1 && levels[first] + 1 + heights[second] == depth {
                let is_entry = usize::from(fan_in[first] == 0);
                costs[levels[first]] +=
                    fan_out[first] + fan_in[second] + flats[first] + flats[second] + 2 * is_entry;
                critical.push(index);
            }
        }
        let cheapest = (0..depth).rev().min_by_key(|level| costs[*level]);
        critical.retain(|index| Some(levels[links[*index].first]) == cheapest);
        for index in critical {
            lengths[index] = 0;
            flats[links[index].first] += 1;
            flats[links[index].second] += 1;
        }
    }
}

/// The first level that has a callee of a vertex.
fn nearest_callee(graph: &Graph, levels: &[usize], vertex: usize) -> Option<usize> {
    inner_links(graph).filter(|link| link.first == vertex).map(|link| levels[link.second]).min()
}

fn callers(graph: &Graph, vertex: usize) -> usize {
    graph.links.iter().filter(|link| link.second == vertex).count()
}

/// Moves a block that nobody calls up to what it calls, so that it is not taken for a load.
fn approach_callees(graph: &Graph, levels: &mut [usize]) {
    for vertex in inner_cards(graph, true) {
        if graph.vertices[vertex].kind != Kind::Load && callers(graph, vertex) == 0 {
            levels[vertex] = nearest_callee(graph, levels, vertex).unwrap_or(0).saturating_sub(1);
        }
    }
}

/// Moves cards from a level with more than `rows`, and more than its share, to the next, if that moves no other card.
fn spill(graph: &Graph, levels: &mut [usize], rows: usize, most: usize) {
    // A card moves only once, since its routes take room in the levels that they pass.
    let original = levels.to_vec();
    for level in 0..most - 1 {
        let mut cards: Vec<usize> =
            inner_cards(graph, true).filter(|card| levels[*card] == level).collect();
        let later = inner_cards(graph, true).filter(|card| levels[*card] > level).count();
        let fair_share = (cards.len() + later).div_ceil(most - level);
        let excess = cards.len().saturating_sub(rows.max(fair_share));

        cards.retain(|card| {
            graph.vertices[*card].kind != Kind::Load
                && original[*card] == level
                && nearest_callee(graph, levels, *card).is_none_or(|callee| callee > level + 1)
        });
        // The newest go first, unless they would take more routes through the layer.
        cards.reverse();
        kernel::order::by_key(&mut cards, |card| callers(graph, *card) as u64);
        cards.iter().take(excess).for_each(|card| levels[*card] += 1);
    }
}

/// Puts the blocks without links behind a short design, where a call would put them, and else into the emptiest level.
fn shelve(graph: &Graph, levels: &mut [usize], most: usize) {
    let used = inner_cards(graph, true).map(|card| levels[card] + 1).max().unwrap_or(0);
    let mut counts = vec![0; used];
    inner_cards(graph, true).for_each(|card| counts[levels[card]] += 1);
    let has_load = inner_cards(graph, true).any(|card| graph.vertices[card].kind == Kind::Load);

    for card in inner_cards(graph, false) {
        let is_open =
            |counts: &[usize]| counts.len() > used && counts[counts.len() - 1] < FULL_ROWS;
        if !is_open(&counts) && counts.len() + 1 < most {
            counts.push(0);
        }

        let emptiest =
            (usize::from(has_load)..counts.len()).rev().min_by_key(|level| counts[*level]);
        levels[card] = if is_open(&counts) { counts.len() - 1 } else { emptiest.unwrap_or(0) };
        counts[levels[card]] += 1;
    }
}
