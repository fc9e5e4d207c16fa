//! Assigns the cards to layers.
//!
//! A stage has room for only so many layers, and for only so many cards in each. Cards that do not fit into their layer
//! move to the next (list scheduling). If there are too many layers, some links become *flat*: they stay within one.

use pattern::architecture::Kind;

use super::graph::{Graph, Section};
use super::layers::{FLAT, Layers, SPACING};
use super::{shorten, sorted};

impl Layers {
    /// Assigns the layers, with at most this many cards side by side on the screen.
    pub fn assign(&mut self, graph: &Graph, abreast: usize) -> Option<()> {
        let (count, density) = (graph.vertices.len(), self.density);
        let ((start, end), _) = self.room();
        let framing = if graph.regions.is_empty() { 0.0 } else { self.lead().0 - 4.0 };
        let (gap, least) = (self.least_gap(), density.least_width());
        let rows = ((end - start - framing + gap) / (density.pick(84.0, 42.0) + gap)) as usize;
        let most = if self.is_vertical { rows } else { abreast };
        let share = (self.breadth(graph, Section::Inside) + SPACING) / abreast as f64 - SPACING;
        let width = if graph.regions.len() > 1 { least } else { (share - 2.0 * FLAT).max(least) };
        self.sizes = graph.vertices.iter().map(|it| (width, density.height(it.kind))).collect();
        let needed: f64 = self.sizes.iter().map(|it| self.turn(*it).1 + SPACING).sum();
        if needed > most as f64 * (self.breadth(graph, Section::Before) + SPACING) {
            return None;
        }
        let section = |it: usize| graph.vertices[it].section;
        let outside =
            [Section::Before, Section::After].map(|it| (0..count).any(|v| section(v) == it));
        let inside = most.checked_sub(usize::from(outside[0]) + usize::from(outside[1]))?;
        let (mut fan_out, mut fan_in, mut flats) = (vec![0; count], vec![0; count], vec![0; count]);
        let mut lengths = Vec::new();
        for link in &graph.links {
            fan_out[link.first] += 1;
            fan_in[link.second] += 1;
            let is_inside = [link.first, link.second].map(section) == [Section::Inside; 2];
            lengths.push(usize::from(
                is_inside && !link.edges.is_empty() && link.first != link.second,
            ));
        }
        loop {
            // The longest paths to each vertex and from it.
            let (mut level, mut height) = (vec![0; count], vec![0; count]);
            for (link, length) in graph.links.iter().zip(&lengths) {
                level[link.second] = level[link.second].max(level[link.first] + length);
            }
            for (link, length) in graph.links.iter().zip(&lengths).rev() {
                height[link.first] = height[link.first].max(height[link.second] + length);
            }
            let depth = height.iter().copied().max().unwrap_or(0);
            if depth < inside && self.schedule(graph, &lengths, &height, most, inside) {
                return Some(());
            }
            // All longest paths get shorter at the level where flat links disturb least.
            let mut costs = vec![0; depth];
            let mut critical = Vec::new();
            for (index, link) in graph.links.iter().enumerate() {
                let (a, b) = (link.first, link.second);
                if lengths[index] == 1 && level[a] + 1 + height[b] == depth {
                    let is_entry = usize::from(fan_in[a] == 0);
                    costs[level[a]] += fan_out[a] + fan_in[b] + flats[a] + flats[b] + 2 * is_entry;
                    critical.push((index, a, b));
                }
            }
            let cheapest = (0..depth).rev().min_by_key(|it| costs[*it])?;
            for (index, a, b) in critical.into_iter().filter(|it| level[it.1] == cheapest) {
                lengths[index] = 0;
                flats[a] += 1;
                flats[b] += 1;
            }
        }
    }

    /// Fills one layer after the other, with loads and what cannot wait, and then with others in depth-first order.
    /// `paths` has the longest path ahead of each. Returns whether the layers are enough.
    fn schedule(
        &mut self,
        graph: &Graph,
        lengths: &[usize],
        paths: &[usize],
        most: usize,
        inside: usize,
    ) -> bool {
        let count = graph.vertices.len();
        let mut callers = vec![Vec::new(); count];
        for (link, length) in graph.links.iter().zip(lengths).filter(|it| it.0.first != it.0.second)
        {
            callers[link.second].push((link.first, *length));
        }
        let section_of = |it: usize| graph.vertices[it].section;
        let is_load = |it: usize| graph.vertices[it].kind == Kind::Load;
        let mut waiting = sorted(count, &|it| {
            (section_of(it) as u64) << 33
                | u64::from(!is_load(it)) << 32
                | graph.search.found[it] as u64
        });
        let end = inside + usize::from(section_of(waiting[0]) == Section::Before);
        // Each band starts with the room for its share, so that no other takes it.
        let mut bands = vec![0.0_f64; graph.regions.len().max(1)];
        let mut members = vec![0_usize; bands.len()];
        for vertex in (0..count).filter(|it| graph.vertices[*it].region.is_some()) {
            let band = graph.band(vertex);
            members[band] += 1;
            let each = self.turn(self.sizes[vertex]).1 + SPACING;
            bands[band] = bands[band].max(members[band].div_ceil(inside) as f64 * each - SPACING);
        }
        (self.of_vertex, self.sections) = (vec![usize::MAX; count], Vec::new());
        let mut is_crowded = false;
        while !waiting.is_empty() && self.sections.len() < most {
            let (layer, section) = (self.sections.len(), section_of(waiting[0]));
            let (breadth, mut whole) = (self.breadth(graph, section), [0.0]);
            let bands = if section == Section::Inside { &mut bands[..] } else { &mut whole };
            let mut used = vec![-SPACING; bands.len()];
            for end in [end, 0] {
                waiting.retain(|&vertex| {
                    let layers = &self.of_vertex;
                    let is_ready = |it: &(usize, usize)| layers[it.0].saturating_add(it.1) <= layer;
                    let can_wait = layer + paths[vertex] + 1 < end && !is_load(vertex);
                    if can_wait
                        || section_of(vertex) != section
                        || !callers[vertex].iter().all(is_ready)
                    {
                        return true;
                    }
                    let band = graph.band(vertex);
                    let is_flat =
                        |it: &(usize, usize)| layers[it.0] == layer && graph.band(it.0) == band;
                    let flat = if callers[vertex].iter().any(is_flat) { FLAT } else { 0.0 };
                    let needed = used[band] + SPACING + flat + self.turn(self.sizes[vertex]).1;
                    let is_full =
                        bands.iter().sum::<f64>() + (needed - bands[band]).max(0.0) > breadth;
                    if !is_full {
                        (used[band], bands[band]) = (needed, bands[band].max(needed));
                        self.of_vertex[vertex] = layer;
                    }
                    is_crowded |= is_full;
                    is_full
                });
            }
            self.sections.push(section);
        }
        if is_crowded && waiting.is_empty() {
            bands[0] += self.breadth(graph, Section::Inside) - bands.iter().sum::<f64>();
            shorten::links(graph, self, &bands);
        }
        waiting.is_empty()
    }
}
