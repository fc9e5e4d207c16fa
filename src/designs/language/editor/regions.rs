//! Sets the distances of regions, and renames and removes them with their zones, distances and the settings that name them.

use super::{Done, find, read};
use crate::keys::key_name;
use crate::model::zone_names;
use crate::text::settings::Value;
use crate::text::tree::{Name, Tree};

/// The index of the region that a change names: as `region east`, or as `east` unless a block has that name.
pub fn named(tree: &Tree, text: &str) -> Option<usize> {
    let name = text.strip_prefix("region ").or(find(tree, text).is_err().then_some(text))?;
    tree.regions.iter().position(|it| it.name.text == name)
}

pub fn rename(tree: &mut Tree, index: usize, new: String) -> Done {
    if tree.regions.iter().enumerate().any(|(at, it)| at != index && it.name.text == new) {
        return Err(format!("There is a region “{new}” already"));
    }
    let zones = zone_names(&tree.regions[index]);
    let old = std::mem::replace(&mut tree.regions[index].name.text, new.clone());
    let renamed = zone_names(&tree.regions[index]);
    let distances = tree.distances.iter_mut().flat_map(|it| &mut it.regions);
    distances.filter(|it| it.text == old).for_each(|it| it.text.clone_from(&new));
    for (key, before, after) in
        [(key_name::REGION, vec![old], vec![new]), (key_name::ZONE, zones, renamed)]
    {
        for name in lists(tree, key).flatten() {
            if let Some(at) = before.iter().position(|it| *it == name.text) {
                name.text.clone_from(&after[at]);
            }
        }
    }
    Ok(())
}

/// Sets the latency between two regions. An empty text restores the default.
pub fn set_distance(tree: &mut Tree, [one, other]: [&String; 2], latency: &str) -> Done {
    let stated = match latency {
        "" => None,
        _ => read(&[&format!("distance {one} {other} {latency}")])?.distances.pop(),
    };
    let is_between =
        |regions: &[Name; 2]| regions.iter().all(|name| [one, other].contains(&&name.text));
    match (tree.distances.iter_mut().rfind(|distance| is_between(&distance.regions)), stated) {
        (Some(known), Some(stated)) => known.latency = stated.latency,
        (None, Some(stated)) => tree.distances.push(stated),
        (_, None) => tree.distances.retain(|distance| !is_between(&distance.regions)),
    }
    Ok(())
}

/// No block loses a node: those of the region move to the block's other places, or else to the first region.
pub fn remove(tree: &mut Tree, index: usize) {
    let region = tree.regions.remove(index);
    tree.distances.retain(|it| it.regions.iter().all(|it| it.text != region.name.text));
    for (key, gone) in
        [(key_name::ZONE, zone_names(&region)), (key_name::REGION, vec![region.name.text])]
    {
        lists(tree, key).for_each(|names| names.retain(|it| !gone.contains(&it.text)));
    }
    for block in &mut tree.blocks {
        block
            .settings
            .given
            .retain(|it| !matches!(&it.value, Value::Names(names) if names.is_empty()));
    }
}

/// The values of a setting that lists places.
fn lists<'a>(tree: &'a mut Tree, key: &'a str) -> impl Iterator<Item = &'a mut Vec<Name>> {
    tree.blocks.iter_mut().filter_map(move |block| match block.settings.value_mut(key)? {
        Value::Names(names) => Some(names),
        _ => None,
    })
}
