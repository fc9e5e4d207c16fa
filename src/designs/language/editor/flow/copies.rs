//! Copies blocks into a design, from itself or from another one.

use super::address::kind;
use crate::editor::{Done, find, free_name, graph, remove, rename};
use crate::keys::key_name;
use crate::text::tree::{Edge, Tree};

/// Appends copies under free names. They call each other as the originals do, and any other block that the design has.
pub fn paste(tree: &mut Tree, mut source: Tree, blocks: &[String]) -> Done {
    let lacking =
        source.blocks.iter().filter(|block| kind(tree, &block.name.text) != Some(block.kind));
    let lacking: Vec<String> = lacking
        .map(|block| block.name.text.clone())
        .filter(|name| !blocks.contains(name))
        .collect();
    remove::remove_all(&mut source, &lacking)?;

    let mut copies = Vec::new();
    for old in graph::distinct(blocks) {
        source
            .block(old)
            .ok_or_else(|| format!("{old} cannot be copied: it is gone, or its backends are"))?;
        let is_taken =
            |name: &str| tree.block(name).is_some() || name != old && source.block(name).is_some();
        let new = free_name(old, &is_taken)?;
        rename(&mut source, old, &new)?;

        let index = find(&source, &new)?;
        let settings = &mut source.blocks[index].settings;
        settings.remove(key_name::PIN);
        // Two cards with one label could not be told apart.
        if new != *old {
            settings.remove(key_name::LABEL);
        }
        if source
            .regions
            .iter()
            .any(|region| tree.regions.iter().all(|own| own.name.text != region.name.text))
        {
            settings.remove(key_name::REGION);
            settings.remove(key_name::ZONE);
        }
        copies.push(new);
    }
    tree.blocks.extend(copies.iter().filter_map(|name| source.block(name)).cloned());

    let edges = graph::edges(tree);
    let is_copied = |Edge { from, to, .. }: &Edge| {
        (copies.contains(&from.text) || copies.contains(&to.text))
            && edges.contains(&(from.text.clone(), to.text.clone()))
    };
    tree.edges.extend(source.edges.into_iter().filter(is_copied));
    Ok(())
}
