//! Chooses the zones of a block, one at a time.

use super::{Done, assumptions, forms, read};
use crate::keys::{self, key_name};
use crate::model::zone_names;
use crate::text::tree::{Block, Kind, Name, Tree};

/// A zone in one of a block's regions.
struct Zone {
    name: String,
    is_chosen: bool,
}

/// Each zone that a block can be in, with `on` or `off`.
pub fn entries(tree: &Tree, block: &Block) -> Option<Vec<String>> {
    let has_zones = block.kind != Kind::External
        && block.settings.table.iter().any(|spec| spec.about.key == key_name::ZONE);
    let entry = |zone: Zone| format!("{}={}", zone.name, if zone.is_chosen { "on" } else { "off" });
    has_zones.then(|| zones(tree, block).into_iter().map(entry).collect())
}

/// Gives a design its first region.
pub fn create(tree: &mut Tree, count: &str) -> Done {
    tree.regions = read(&[&format!("region main zones={count}")])?.regions;
    Ok(())
}

pub fn set(tree: &mut Tree, block: usize, index: usize, is_chosen: bool) -> Done {
    let mut wanted = zones(tree, &tree.blocks[block]);
    wanted.get_mut(index).ok_or("There is no such zone")?.is_chosen = is_chosen;
    let chosen = |zones: Vec<Zone>| -> Vec<String> {
        zones.into_iter().filter(|zone| zone.is_chosen).map(|zone| zone.name).collect()
    };
    let wanted = chosen(wanted);
    if wanted.is_empty() {
        return Err(format!("{} needs at least one zone", tree.blocks[block].name.text));
    }

    assumptions::settle(&mut tree.blocks[block].settings, key_name::ZONE)?;
    tree.blocks[block].settings.remove(key_name::ZONE);
    if chosen(zones(tree, &tree.blocks[block])) == wanted {
        return Ok(());
    }
    forms::assign(&mut tree.blocks[block].settings, key_name::ZONE, &wanted.join(","))
}

fn zones(tree: &Tree, block: &Block) -> Vec<Zone> {
    let lists = |key, place: &str| {
        let names: Vec<Name> = block.settings.optional(key)?;
        Some(names.iter().any(|name| name.text == place))
    };

    let mut zones = Vec::new();
    for (index, region) in tree.regions.iter().enumerate() {
        let is_own = lists(keys::REGION, &region.name.text).unwrap_or(index == 0);
        for name in zone_names(region) {
            let is_chosen = lists(keys::ZONE, &name).unwrap_or(is_own);
            zones.extend((is_own || is_chosen).then_some(Zone { name, is_chosen }));
        }
    }
    zones
}
