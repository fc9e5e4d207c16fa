//! Orders the cards of each layer, and the routes that pass it, so that few routes cross.
//!
//! It starts from the order of declaration and departs from it only to remove crossings, so an edit changes little.
//! The method is sifting (Matuszewski, Schönfeld and Molitor, 1999): each item in turn moves to its best position.

use kernel::order::by_key;

use super::graph::{Graph, Section};
use super::layers::Layers;

/// The sides of an item on which it has neighbours: in the previous layer, in the next, and in its own.
pub const BEFORE: usize = 0;
pub const AFTER: usize = 1;
pub const BESIDE: usize = 2;

/// A card, or a *waypoint*, at which a route passes a layer. The cards come first, with the indices of their vertices.
pub struct Item {
    pub layer: usize,
    pub band: usize,
    /// Its index within the layer.
    pub position: usize,
    pub neighbours: [Vec<usize>; 3],
}

pub struct Order {
    pub items: Vec<Item>,
    /// The items of each layer.
    pub layers: Vec<Vec<usize>>,
    /// The items of each link, from its first end to its second.
    pub chains: Vec<Vec<usize>>,
}

impl Order {
    pub fn of(graph: &Graph, layers: &Layers) -> Order {
        let mut order = Order {
            items: Vec::new(),
            layers: vec![Vec::new(); layers.sections.len()],
            chains: Vec::new(),
        };
        let mut keys = graph.search.found.clone();
        for (vertex, layer) in layers.of_vertex.iter().enumerate() {
            order.add(*layer, graph.band(vertex));
        }
        for link in &graph.links {
            let (first, last) = (layers.of_vertex[link.first], layers.of_vertex[link.second]);
            let framed =
                if graph.vertices[link.first].region.is_some() { link.first } else { link.second };
            let mut chain = vec![link.first];
            for (layer, section) in layers.sections.iter().enumerate().take(last).skip(first + 1) {
                let is_inside = *section == Section::Inside;
                chain.push(order.add(layer, if is_inside { graph.band(framed) } else { 0 }));
                keys.push(keys[link.first].max(keys[link.second]));
            }
            chain.push(link.second);
            let (forth, back) = if first == last { (BESIDE, BESIDE) } else { (AFTER, BEFORE) };
            for pair in chain.windows(2).filter(|it| it[0] != it[1]) {
                order.items[pair[0]].neighbours[forth].push(pair[1]);
                order.items[pair[1]].neighbours[back].push(pair[0]);
            }
            order.chains.push(chain);
        }
        for layer in &mut order.layers {
            by_key(layer, |it| (order.items[*it].band as u64) << 32 | keys[*it] as u64);
        }
        order.number();
        order.untangle();
        order
    }

    /// Moves the waypoints as near to where their routes end as they get without more crossings, so that they pass
    /// between different cards and not in one bundle.
    pub fn spread(&mut self, cards: usize) {
        for layer in (0..self.layers.len()).rev() {
            let mut waypoints = self.layers[layer].clone();
            waypoints.retain(|it| *it >= cards);
            for &item in waypoints.iter().chain(waypoints.iter().rev()) {
                let next = &self.items[self.items[item].neighbours[AFTER][0]];
                let goal = (2 * next.position + 1) * self.layers[layer].len()
                    / (2 * self.layers[layer + 1].len());
                self.sift(item, &[BEFORE, AFTER], goal);
            }
        }
    }

    fn add(&mut self, layer: usize, band: usize) -> usize {
        self.layers[layer].push(self.items.len());
        self.items.push(Item { layer, band, position: 0, neighbours: Default::default() });
        self.items.len() - 1
    }

    fn number(&mut self) {
        for layer in &self.layers {
            layer.iter().enumerate().for_each(|(index, it)| self.items[*it].position = index);
        }
    }

    fn untangle(&mut self) {
        let (count, mut best) = (self.layers.len(), (self.cost(), self.layers.clone()));
        // Sifting takes quadratic time, and a plan with very many routes gains little from it.
        let work: usize = self.layers.iter().map(|it| it.len() * it.len()).sum();
        let (down, up, both) = (&[BEFORE][..], &[AFTER][..], &[BEFORE, AFTER][..]);
        for sides in [both, down, both, up, down, both, up, down, both].iter().take(60_000 / work) {
            if best.0 == 0 {
                break;
            }
            for layer in 0..count {
                for item in
                    self.layers[if *sides == up { count - 1 - layer } else { layer }].clone()
                {
                    self.sift(item, sides, self.items[item].position);
                }
            }
            let cost = self.cost();
            if cost < best.0 {
                best = (cost, self.layers.clone());
            }
        }
        self.layers = best.1;
        self.number();
    }

    /// Twice the crossings, and three times the items between the ends of flat links.
    fn cost(&self) -> i32 {
        let mut cost = 0;
        for layer in &self.layers {
            for (index, a) in layer.iter().enumerate() {
                for b in &layer[index + 1..] {
                    cost += 2 * self.crossings(*a, *b, AFTER).0;
                }
                for b in &self.items[*a].neighbours[BESIDE] {
                    cost += 3 * self.items[*b].position.saturating_sub(index + 1) as i32;
                }
            }
        }
        cost
    }

    /// How often the routes on one side of two items cross if the first comes first, and if it comes second.
    fn crossings(&self, a: usize, b: usize, side: usize) -> (i32, i32) {
        let mut crossings = (0, 0);
        for ours in &self.items[a].neighbours[side] {
            for theirs in &self.items[b].neighbours[side] {
                let (ours, theirs) = (self.items[*ours].position, self.items[*theirs].position);
                crossings.0 += i32::from(ours > theirs);
                crossings.1 += i32::from(ours < theirs);
            }
        }
        crossings
    }

    /// Moves an item to where it costs least within its band, and of such positions to the nearest to `goal`.
    fn sift(&mut self, item: usize, sides: &[usize], goal: usize) {
        let layer = self.items[item].layer;
        let (row, start) = (&self.layers[layer], self.items[item].position);
        let mut best = (0, start.abs_diff(goal), start);
        for step in [1, -1] {
            let (mut at, mut change) = (start.wrapping_add_signed(step), 0);
            while let Some(&other) =
                row.get(at).filter(|it| self.items[**it].band == self.items[item].band)
            {
                // The change if the item moves from before the other to after it.
                let mut swap = 0;
                for side in sides {
                    let (before, after) = self.crossings(item, other, *side);
                    swap += 2 * (after - before);
                }
                for (moved, passed, sign) in [(item, other, 3), (other, item, -3)] {
                    for end in
                        self.items[moved].neighbours[BESIDE].iter().filter(|it| **it != passed)
                    {
                        swap += if self.items[*end].position < at { sign } else { -sign };
                    }
                }
                change += swap * step as i32;
                best = best.min((change, at.abs_diff(goal), at));
                at = at.wrapping_add_signed(step);
            }
        }
        if best.2 != start {
            let row = &mut self.layers[layer];
            row.remove(start);
            row.insert(best.2, item);
            row.iter().enumerate().for_each(|(index, it)| self.items[*it].position = index);
        }
    }
}
