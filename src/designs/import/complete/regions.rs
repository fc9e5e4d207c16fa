//! Places what a diagram draws outside all its regions, and knows how far blocks are from each other.
//!
//! The language puts a block that names no region into the first, where it would fail with that. So such blocks get a
//! region of their own. Loads and external dependencies need none, since they fail with no region unless they name it.

use kernel::time::Duration;
use language::keys;
use language::limits::REGIONS;

use crate::graph::Graph;
use crate::kind::Kind;

/// The region of what is drawn in none.
pub const OUTSIDE: &str = "outside";
/// Its distance from each other region. It mostly has global balancers and CDNs, which are close to all.
pub const NEARBY: Duration = Duration::millis(1);
/// The language's default for the distance between two regions.
const FAR: Duration = Duration::millis(40);

/// Gives the blocks outside all regions theirs.
pub fn place_outside(graph: &mut Graph) {
    for component in &mut graph.components {
        // Another file may say where it is.
        component.is_outside_regions &= component.setting(keys::REGION).is_none()
            && component.setting(keys::ZONE).is_none()
            && component.is_block()
            && !matches!(component.guess.kind, Kind::Load | Kind::External);
    }
    let outside = graph.components.iter().filter(|component| component.is_outside_regions);
    let titles = Vec::from_iter(outside.map(|component| component.title()));
    if titles.is_empty() {
        return;
    }

    if graph.regions.iter().all(|(name, _)| name != OUTSIDE) {
        if graph.regions.len() >= REGIONS {
            let first = &graph.regions[0].0;
            let head =
                format!("A design has at most {REGIONS} regions, so these are put in {first}");
            return graph.list(&head, titles);
        }
        graph.regions.push((OUTSIDE.into(), 1));
    }
    for component in graph.components.iter_mut().filter(|component| component.is_outside_regions) {
        component.set(keys::REGION, OUTSIDE);
    }
    graph.list(&format!("Drawn outside all regions, so put in the region “{OUTSIDE}”"), titles);
}

/// The greatest distance between the regions of two blocks.
pub fn distance(graph: &Graph, from: usize, to: usize) -> Duration {
    let [(first, _), _, ..] = &graph.regions[..] else { return Duration::ZERO };
    let regions = |block: usize| {
        let component = &graph.components[block];
        component.setting(keys::REGION).unwrap_or(first).split(',')
    };
    let pairs = regions(from).flat_map(|one| regions(to).map(move |other| (one, other)));
    let distances = pairs.map(|pair| match pair {
        (one, other) if one == other => Duration::ZERO,
        (OUTSIDE, _) | (_, OUTSIDE) => NEARBY,
        _ => FAR,
    });
    distances.max().unwrap_or(Duration::ZERO)
}
