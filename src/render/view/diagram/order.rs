//! Puts the states of a machine in a line, and the transitions between distant ones on tracks. Nothing here has a size.

use super::Graph;
use kernel::order::by_key;
use pattern::declare::Edge;

/// All orders of up to this many states are compared: 720. More states keep the order of their declaration.
const STATES_COMPARED: usize = 6;

/// A transition between two places in the line.
#[derive(Clone, Copy)]
pub(super) struct Link {
    pub edge: &'static Edge,
    pub from: usize,
    pub to: usize,
}

impl Link {
    /// The place of its end that comes first in the line.
    pub fn low(&self) -> usize {
        self.from.min(self.to)
    }

    fn high(&self) -> usize {
        self.from.max(self.to)
    }

    fn span(&self) -> usize {
        self.from.abs_diff(self.to)
    }

    pub fn is_forward(&self) -> bool {
        self.from < self.to
    }
}

/// The states in a line, and the transitions between them.
pub(super) struct Line {
    /// The state at each place, as an index into [`Graph::states`].
    pub states: Vec<usize>,
    /// The transitions between neighbours, at most one in each direction.
    pub straight: Vec<Link>,
    /// All others.
    pub detours: Vec<Link>,
}

impl Line {
    /// The line in which most transitions are straight and lead onwards from the first state.
    pub fn of(graph: &Graph) -> Line {
        let count = graph.states.len();
        let orders = if count <= STATES_COMPARED { (1..=count).product() } else { 1 };
        let line = |number| Line::in_order(graph, nth_order(count, number));
        line((0..orders).min_by_key(|number| line(*number).cost()).unwrap_or(0))
    }

    fn in_order(graph: &Graph, states: Vec<usize>) -> Line {
        let place = |state: u8| states.iter().position(|own| graph.states[*own] == state);
        let (mut straight, mut detours) = (Vec::<Link>::new(), Vec::new());
        for &edge in &graph.edges {
            let Some((from, to)) = place(edge.from).zip(place(edge.to)) else { continue };
            let link = Link { edge, from, to };
            let is_taken = straight.iter().any(|other| (other.from, other.to) == (from, to));
            if link.span() == 1 && !is_taken { &mut straight } else { &mut detours }.push(link);
        }
        Line { states, straight, detours }
    }

    /// How hard it is to read. A line that begins elsewhere than in the first state has to save several detours, and a
    /// gap without an arrow that leads onwards is as bad as a detour.
    fn cost(&self) -> usize {
        let detours: usize = self.detours.iter().map(|link| 3 + link.span()).sum();
        let onward = self.straight.iter().filter(|link| link.is_forward()).count();
        let late_start = usize::from(self.states.first() != Some(&0));
        detours + 6 * (self.states.len() - onward) + 12 * late_start
    }
}

/// One of the permutations of so many indexes. Number 0 leaves them as they are.
fn nth_order(count: usize, mut number: usize) -> Vec<usize> {
    let mut left: Vec<usize> = (0..count).collect();
    let take = |choices: usize| {
        let choice = number % choices;
        number /= choices;
        left.remove(choice)
    };
    (1..=count).rev().map(take).collect()
}

/// The detours on one side of the line.
pub(super) struct Tracks {
    /// The shortest first.
    pub links: Vec<Link>,
    /// The track of each, counted from 1 at the states.
    pub levels: Vec<usize>,
}

/// Where a detour leaves or enters a state.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Port {
    /// The index of the detour.
    pub link: usize,
    pub is_exit: bool,
}

impl Tracks {
    /// Puts each detour outside the shorter ones that it passes.
    pub fn of(mut links: Vec<Link>) -> Tracks {
        by_key(&mut links, |link| link.span() as u64);
        let mut levels: Vec<usize> = Vec::new();
        for link in &links {
            let passes = |inner: &Link| inner.low() < link.high() && link.low() < inner.high();
            let passed = links.iter().zip(&levels).filter(|(inner, _)| passes(inner));
            levels.push(1 + passed.map(|(_, level)| *level).max().unwrap_or(0));
        }
        Tracks { links, levels }
    }

    /// The number of tracks.
    pub fn depth(&self) -> usize {
        self.levels.iter().copied().max().unwrap_or(0)
    }

    /// The number of pairs of detours that cross.
    pub fn crossings(&self) -> usize {
        let cross =
            |a: &Link, b: &Link| a.low() < b.low() && b.low() < a.high() && a.high() < b.high();
        self.links.iter().map(|a| self.links.iter().filter(|b| cross(a, b)).count()).sum()
    }

    /// The ports of the state at a place, along the line. Inner detours get the outer ports, so that nested ones do not cross.
    pub fn ports(&self, place: usize) -> Vec<Port> {
        let (mut before, mut loops, mut after) = (Vec::new(), Vec::new(), Vec::new());
        for (index, link) in self.links.iter().enumerate() {
            let port = Port { link: index, is_exit: link.from == place };
            match (link.low() == place, link.high() == place) {
                (true, true) => loops.extend([port, Port { is_exit: false, ..port }]),
                (true, false) => after.insert(0, port),
                (false, true) => before.push(port),
                (false, false) => {}
            }
        }
        [before, loops, after].concat()
    }
}
