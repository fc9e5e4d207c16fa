//! Finds what the library's documentation shows without a comment.
//!
//! The lint `missing_docs` cannot do this. It sees one crate at a time, so it also asks for a comment on every item that
//! is `pub` only for the rest of the workspace.

use std::collections::BTreeMap;

use rustdoc_types::{Id, Item, ItemEnum, StructKind, Type, VariantKind};

use crate::Result;
use crate::crates::{Crates, Export, ItemId, is_hidden, is_public};

/// The paths of the items and members that are not hidden and have no comment, sorted.
pub fn undocumented(crates: &Crates) -> Result<Vec<String>> {
    let mut missing = Vec::new();
    let mut pending = vec![(crates.root()?, String::new())];
    let inherent = inherent_impls(crates);

    while let Some((parent, prefix)) = pending.pop() {
        let mut children = match crates.get(parent).inner {
            ItemEnum::Module(_) => crates.exports(parent)?,
            _ => members(crates, parent),
        };
        for &block in inherent.get(&parent).into_iter().flatten() {
            children.extend(members(crates, block));
        }

        for child in children.into_iter().filter(|child| !child.is_hidden) {
            let path = format!("{prefix}{}", child.name);
            pending.push((child.item, format!("{path}::")));
            if crates.get(child.item).docs.as_deref().is_none_or(|docs| docs.trim().is_empty()) {
                missing.push(path);
            }
        }
    }
    missing.sort();
    Ok(missing)
}

/// The visible `impl` blocks of each type. Those of traits are left out, since they show the trait's comments.
fn inherent_impls(crates: &Crates) -> BTreeMap<ItemId, Vec<ItemId>> {
    let mut impls: BTreeMap<ItemId, Vec<ItemId>> = BTreeMap::new();
    for block in crates.impls().into_iter().filter(|block| !is_hidden(crates.get(*block))) {
        if let ItemEnum::Impl(header) = &crates.get(block).inner
            && header.trait_.is_none()
            && let Type::ResolvedPath(target) = &header.for_
            && let Some(owner) = crates.definition(block.sibling(target.id))
        {
            impls.entry(owner).or_default().push(block);
        }
    }
    impls
}

/// The public members of a type, a variant, a trait or an `impl`.
fn members(crates: &Crates, parent: ItemId) -> Vec<Export<'_>> {
    let export = |id: &Id| {
        let item = parent.sibling(*id);
        let member = crates.get(item);
        let name = member.name.as_deref().filter(|_| is_public(member))?;
        Some(Export { name, item, is_hidden: is_hidden(member) })
    };
    named_members(crates.get(parent)).iter().filter_map(export).collect()
}

/// The fields of a tuple need no comment, as with `missing_docs`.
fn named_members(item: &Item) -> &[Id] {
    match &item.inner {
        ItemEnum::Struct(structure) => match &structure.kind {
            StructKind::Plain { fields, .. } => fields,
            StructKind::Unit | StructKind::Tuple(_) => &[],
        },
        ItemEnum::Variant(variant) => match &variant.kind {
            VariantKind::Struct { fields, .. } => fields,
            VariantKind::Plain | VariantKind::Tuple(_) => &[],
        },
        ItemEnum::Enum(enumeration) => &enumeration.variants,
        ItemEnum::Trait(definition) => &definition.items,
        ItemEnum::Impl(block) => &block.items,
        _ => &[],
    }
}
