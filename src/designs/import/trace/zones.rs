//! Places services in the availability zones that their resources state.

use std::collections::BTreeSet;

use language::keys;
use language::limits::ZONES;

use super::components::Components;
use super::remark_on;
use crate::gather::Gather;
use crate::kind::Kind;
use crate::names::{MAX_REGION, name, zone_name};

/// Adds the region, and sets `zone` for each service whose instances state one.
pub fn place(components: &mut Components) {
    let Components { graph, spans, .. } = components;
    let zones: BTreeSet<&str> =
        spans.services.iter().flat_map(|service| &service.zones).map(String::as_str).gather();
    let zones: Vec<&str> = zones.into_iter().collect();
    if spans.regions.texts.len() > 1 {
        // The times of the trace already contain the distances.
        let head =
            "The design has one network latency, so these regions and their zones are left out";
        return graph.list(head, &spans.regions.texts);
    } else if zones.len() > ZONES.into() {
        return graph
            .list(&format!("A region has at most {ZONES} zones, so these are left out"), zones);
    } else if zones.is_empty() {
        return;
    }

    let stated = spans.regions.texts.first().map(String::as_str);
    let stem = zones[0].strip_suffix(|c: char| c.is_ascii_lowercase()).filter(|stem| {
        stem.ends_with(|c: char| c == '-' || c.is_ascii_digit())
            && zones.iter().all(|zone| zone.starts_with(stem))
    });
    let region = stated
        .or(stem)
        .and_then(name)
        .filter(|name| name.len() <= MAX_REGION)
        .unwrap_or("main".into());

    // Zones keep their letters if the language has all of them.
    let letter = |zone: &&str| match zone.strip_prefix(stem?)?.as_bytes() {
        [letter @ b'a'..=b'z'] => {
            Some(usize::from(letter - b'a')).filter(|number| *number < ZONES.into())
        }
        _ => None,
    };
    let own: Option<Vec<usize>> = zones.iter().map(letter).collect();
    let numbers = own.unwrap_or_else(|| (0..zones.len()).collect());
    let renamed =
        |zone: &str| zone_name(&region, numbers[zones.binary_search(&zone).unwrap_or(0)] as u8);
    let changes = zones.iter().filter(|zone| renamed(zone) != **zone);
    graph.list(
        "Zones have other names in the design",
        changes.map(|zone| format!("{zone} is {}", renamed(zone))),
    );

    let mut unplaced = graph.blocks();
    unplaced
        .retain(|block| !matches!(graph.kind(*block), Kind::Load | Kind::External | Kind::Broker));
    for service in spans.services.iter().filter(|service| !service.zones.is_empty()) {
        let Some(at) = graph.find(&service.name) else { continue };
        // The nodes of a block take its zones in turn.
        let mut list: Vec<String> = service.zones.iter().map(|zone| renamed(zone)).collect();
        if list.len() > usize::from(2 * ZONES) || list.iter().all(|zone| *zone == list[0]) {
            list = list.into_iter().gather::<BTreeSet<_>>().into_iter().collect();
        }
        graph.components[at].set(keys::ZONE, list.join(","));
        unplaced.retain(|block| *block != at);
    }

    let count = numbers.iter().max().map_or(1, |last| last + 1);
    if count > 1 {
        remark_on(
            graph,
            "The trace does not say in which zones these run, so their zones are a guess",
            unplaced,
        );
        graph.remark("A call to another zone takes 1 ms longer than in the trace".into());
    }
    graph.regions.push((region, count as u16));
}
