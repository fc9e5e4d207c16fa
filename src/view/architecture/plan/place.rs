//! Positions the cards and waypoints within their layers, each as near to its neighbours as the others allow.

use super::frames::{BETWEEN, LEAST_WIDTH, PADDING};
use super::graph::{Graph, Section};
use super::layers::{FLAT, Layers, SPACING, shrink};
use super::order::{AFTER, BEFORE, BESIDE, Order};
use crate::geometry::{Point, Rect, clamp, point};

pub struct Placement<'a> {
    pub layers: &'a Layers,
    pub order: Order,
    /// The centre of each item across.
    pub across: Vec<f64>,
    /// The least distance of each item's centre from that of the previous one in its row.
    distances: Vec<f64>,
    /// The gap between two cards where there is room.
    generous: f64,
    /// Where the band of each item begins and ends.
    limits: Vec<(f64, f64)>,
    /// Where the bands of the frames begin and end.
    pub bands: Vec<(f64, f64)>,
}

impl<'a> Placement<'a> {
    pub fn of(graph: &Graph, layers: &'a Layers, order: Order) -> Self {
        let (count, (_, room)) = (order.items.len(), layers.room());
        // A row is what a layer has in one band.
        let same_band = |a: &usize, b: &usize| order.items[*a].band == order.items[*b].band;
        let rows = order.layers.iter().flat_map(|it| it.chunk_by(same_band));
        let rows: Vec<Vec<usize>> = rows.map(<[usize]>::to_vec).collect();
        let (across, distances) = (vec![0.0; count], vec![0.0; count]);
        let mut this = Placement {
            layers,
            order,
            across,
            distances,
            generous: 0.0,
            limits: vec![room; count],
            bands: Vec::new(),
        };
        // A plan that would push against the sides of the stage gets narrower gaps, so that its lines stay straight.
        for share in [1.0, 0.8, 0.65, 0.5, 1.0] {
            this.generous =
                share * if layers.is_vertical { 56.0 } else { layers.density.pick(80.0, 56.0) };
            if this.arrange(graph, &rows) {
                break;
            }
        }
        this.centre(graph);
        this
    }

    /// Positions all items. Returns whether they fit without being pushed.
    fn arrange(&mut self, graph: &Graph, rows: &[Vec<usize>]) -> bool {
        self.divide(graph, rows);
        for row in rows {
            let (start, end) = self.limits[row[0]];
            let [mut gaps, good, least] = [2, 1, 0].map(|it| self.gaps(row, it));
            let room = end - start - row.iter().map(|it| self.breadth(*it)).sum::<f64>();
            shrink(&mut gaps, &good, room);
            shrink(&mut gaps, &least, room);
            self.fan_out(row, &mut gaps);
            for (pair, gap) in row.windows(2).zip(gaps) {
                self.distances[pair[1]] =
                    gap + self.breadth(pair[0]).midpoint(self.breadth(pair[1]));
            }
            let mut at =
                start.midpoint(end) - row.iter().map(|it| self.distances[*it]).sum::<f64>() / 2.0;
            for item in row {
                at += self.distances[*item];
                self.across[*item] = at;
            }
        }
        let (down, up, both) = (&[BEFORE][..], &[AFTER][..], &[BEFORE, AFTER][..]);
        let mut pushed = 0.0_f64;
        for sides in [down, both, both, both, up, down, up, down, up, down] {
            pushed = 0.0;
            for index in 0..rows.len() {
                let row = &rows[if sides == up { rows.len() - 1 - index } else { index }];
                pushed = pushed.max(self.settle(row, sides));
            }
        }
        pushed < 6.0 || graph.regions.len() > 1
    }

    pub fn is_card(&self, item: usize) -> bool {
        item < self.layers.sizes.len()
    }

    /// The size of an item across.
    pub fn breadth(&self, item: usize) -> f64 {
        self.layers.sizes.get(item).map_or(0.0, |it| self.layers.turn(*it).1)
    }

    /// The point at these coordinates along and across.
    pub fn point(&self, along: f64, across: f64) -> Point {
        let (x, y) = self.layers.turn((along, across));
        point(x, y)
    }

    /// The outline of a card, or the point of a waypoint.
    pub fn area(&self, item: usize) -> Rect {
        let (start, end) = self.layers.spans[self.order.items[item].layer];
        let (width, height) = self.layers.sizes.get(item).copied().unwrap_or_default();
        Rect::around(self.point(start.midpoint(end), self.across[item]), width, height)
    }

    /// The gaps between the items of a row: the least, good ones, or generous ones.
    fn gaps(&self, row: &[usize], comfort: usize) -> Vec<f64> {
        let generous = self.generous;
        let gap = |pair: &[usize]| match (self.is_card(pair[0]), self.is_card(pair[1])) {
            (true, true) if self.order.items[pair[0]].neighbours[BESIDE].contains(&pair[1]) => {
                [SPACING, SPACING + 2.0 * FLAT, generous.max(48.0)]
            }
            (true, true) => [SPACING, SPACING, generous],
            (false, false) => [0.0, 5.0, generous / 3.0],
            _ => [SPACING / 2.0, SPACING / 2.0, generous * 0.7],
        };
        row.windows(2).map(|it| gap(it)[comfort]).collect()
    }

    /// Lets routes that pass between the same two cards come nearer to these, if they would otherwise run together.
    fn fan_out(&self, row: &[usize], gaps: &mut [f64]) {
        let mut start = 0;
        for run in row.chunk_by(|a, b| self.is_card(*a) == self.is_card(*b)) {
            let end = start + run.len() - 1;
            if !self.is_card(run[0]) && start < end && gaps[start] < 4.0 {
                // Less on the side on which a card has its stack.
                let (before, after) = self.layers.turn((5.0, 1.5));
                let mut gained = 0.0;
                for (index, loan) in [(start.wrapping_sub(1), before), (end, after)] {
                    if let Some(gap) = gaps.get_mut(index) {
                        *gap -= loan;
                        gained += loan;
                    }
                }
                gaps[start..end].iter_mut().for_each(|it| *it += gained / (end - start) as f64);
            }
            start = end + 1;
        }
    }

    /// Divides the room across among the bands of the frames.
    fn divide(&mut self, graph: &Graph, rows: &[Vec<usize>]) {
        let layers = self.layers;
        let is_inside = |layer: usize| layers.sections[layer] == Section::Inside;
        let [mut bands, good, least] = [2, 1, 0].map(|comfort| {
            let header = if layers.is_vertical && comfort > 0 { LEAST_WIDTH } else { 0.0 };
            let mut bands = vec![header; graph.regions.len()];
            for row in rows.iter().filter(|it| is_inside(self.order.items[it[0]].layer)) {
                let cards: f64 = row.iter().map(|it| self.breadth(*it)).sum();
                if let Some(band) = bands.get_mut(self.order.items[row[0]].band) {
                    let gaps = match comfort {
                        0 => {
                            SPACING
                                * (row.iter().filter(|it| self.is_card(**it)).count() as f64 - 1.0)
                        }
                        _ => self.gaps(row, comfort).iter().sum(),
                    };
                    *band = band.max(cards + gaps);
                }
            }
            bands
        });
        let room = layers.breadth(graph, Section::Inside);
        shrink(&mut bands, &good, room);
        shrink(&mut bands, &least, room);
        if let [only] = &mut bands[..] {
            *only = room;
        }
        let spare = (room - bands.iter().sum::<f64>()).max(0.0);
        let apart = (spare / bands.len() as f64).min(16.0).floor();
        let mut at = layers.room().1.0 + (spare - apart * (bands.len() as f64 - 1.0)) / 2.0;
        self.bands.clear();
        for band in bands {
            at += layers.lead().1;
            self.bands.push((at, at + band));
            at += band + PADDING + BETWEEN + apart;
        }
        for (item, limits) in self.order.items.iter().zip(&mut self.limits) {
            *limits =
                *self.bands.get(item.band).filter(|_| is_inside(item.layer)).unwrap_or(limits);
        }
    }

    /// Moves the items of a row as near to their neighbours on these sides as their distances allow. This is an
    /// isotonic regression, which pools adjacent violators. Returns how far the limits of the row have pushed it.
    fn settle(&mut self, row: &[usize], sides: &[usize]) -> f64 {
        // The weighted sum of the wishes for the row's origin, their weight, and the index of the first item.
        let mut pools: Vec<(f64, f64, usize)> = Vec::new();
        let mut offset = 0.0;
        for (index, &item) in row.iter().enumerate() {
            offset += self.distances[item];
            let (mut sum, mut weight) = (1e-6 * self.across[item], 1e-6);
            for (side, neighbours) in self.order.items[item].neighbours.iter().enumerate() {
                let pull = if sides.contains(&side) {
                    1.0
                } else if side == BESIDE {
                    1e-3
                } else {
                    1e-5
                };
                for &other in neighbours {
                    let pull = pull * if self.is_card(item) { 1.0 } else { 0.5 };
                    sum += pull * self.across[other];
                    weight += pull;
                }
            }
            let mut pool = (sum - offset * weight, weight, index);
            while let Some(last) = pools.pop_if(|it| it.0 / it.1 > pool.0 / pool.1) {
                pool = (pool.0 + last.0, pool.1 + last.1, last.2);
            }
            pools.push(pool);
        }
        let (start, end) = self.limits[row[0]];
        let lowest = start + self.breadth(row[0]) / 2.0;
        let highest = end - self.breadth(row[row.len() - 1]) / 2.0 - offset;
        // A row with waypoints at its ends can be a little too long.
        let excess = (lowest - highest).max(0.0);
        let first = if self.is_card(row[0]) { 0.0 } else { excess.min(SPACING / 2.0) };
        let mut pushed = 0.0_f64;
        for (index, &item) in row.iter().enumerate().rev() {
            pools.pop_if(|it| it.2 > index);
            let origin = pools.last().map_or(0.0, |it| it.0 / it.1);
            self.across[item] = clamp(origin, lowest - first, highest) + offset;
            pushed = pushed.max((self.across[item] - offset - origin).abs());
            offset -= self.distances[item];
        }
        pushed
    }

    /// Moves everything to the middle of the stage.
    fn centre(&mut self, graph: &Graph) {
        let (mut low, mut high) = (f64::MAX, f64::MIN);
        for (item, across) in self.across.iter().enumerate() {
            let is_inside = self.layers.sections[self.order.items[item].layer] == Section::Inside;
            let is_framed = is_inside && !graph.regions.is_empty();
            let (lead, trail) =
                if is_framed { (self.layers.lead().1, PADDING) } else { (0.0, 0.0) };
            low = low.min(across - self.breadth(item) / 2.0 - lead);
            high = high.max(across + self.breadth(item) / 2.0 + trail);
        }
        let (start, end) = self.layers.room().1;
        let shift =
            if high - low < end - start { start.midpoint(end) - low.midpoint(high) } else { 0.0 };
        self.across.iter_mut().for_each(|it| *it = (*it + shift).round());
        if self.bands.len() > 1 {
            let (start, end) = (start + self.layers.lead().1, end - PADDING);
            for limits in self.limits.iter_mut().chain(&mut self.bands) {
                *limits = ((limits.0 + shift).max(start), (limits.1 + shift).min(end));
            }
        }
    }

    /// How far a waypoint can move without coming too near to others.
    pub fn leeway(&self, item: usize) -> (f64, f64) {
        let (own, at) = (&self.order.items[item], self.across[item]);
        let near = |position: usize| self.order.layers[own.layer].get(position);
        let clearance =
            |it: usize| self.breadth(it) / 2.0 + if self.is_card(it) { SPACING } else { 12.0 };
        let (start, end) = self.limits[item];
        let low = near(own.position.wrapping_sub(1))
            .map_or(start, |it| self.across[*it] + clearance(*it));
        let high = near(own.position + 1).map_or(end, |it| self.across[*it] - clearance(*it));
        (low.max(start).min(at), high.min(end).max(at))
    }
}
