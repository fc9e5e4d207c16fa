//! Rustdoc's JSON of the project's crates, with the references between them resolved.
#![allow(clippy::disallowed_types, reason = "the hash map is only used for lookups")]

use std::collections::HashMap;
use std::fs;
use std::path::Path;

use rustdoc_types::{Attribute, Crate, Id, Item, ItemEnum, ItemKind, Visibility};

use crate::Result;

/// The library. The names of the project's other crates begin with it.
const LIBRARY: &str = "faultline";

/// An item as one crate refers to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ItemId {
    krate: usize,
    id: Id,
}

impl ItemId {
    /// Another item that the same crate refers to.
    pub fn sibling(self, id: Id) -> ItemId {
        ItemId { id, ..self }
    }
}

/// A public name in a module or a type.
pub struct Export<'a> {
    pub name: &'a str,
    pub item: ItemId,
    /// Whether the documentation leaves out this name.
    pub is_hidden: bool,
}

/// The project's crates.
pub struct Crates {
    crates: Vec<Crate>,
    definitions: HashMap<(Vec<String>, ItemKind), ItemId>,
}

impl Crates {
    /// Reads the files that rustdoc has written into a folder, with private and hidden items.
    pub fn read(folder: &Path) -> Result<Crates> {
        let mut crates: Vec<Crate> = Vec::new();
        for file in fs::read_dir(folder)? {
            let name = file?.file_name().to_string_lossy().into_owned();
            if name.starts_with(LIBRARY) && name.ends_with(".json") {
                let parsed = serde_json::from_str(&fs::read_to_string(folder.join(&name))?);
                crates.push(parsed.map_err(|error| {
                    format!("{name} is not in the format of rustdoc-types: {error}.")
                })?);
            }
        }

        let mut definitions = HashMap::new();
        for (krate, json) in crates.iter().enumerate() {
            for (&id, summary) in json.paths.iter().filter(|(_, summary)| summary.crate_id == 0) {
                definitions.insert((summary.path.clone(), summary.kind), ItemId { krate, id });
            }
        }
        Ok(Crates { crates, definitions })
    }

    /// The root module of the library.
    pub fn root(&self) -> Result<ItemId> {
        let root = self.definitions.get(&(vec![LIBRARY.into()], ItemKind::Module));
        Ok(*root.ok_or("Rustdoc has written no JSON for the library.")?)
    }

    pub fn get(&self, definition: ItemId) -> &Item {
        &self.crates[definition.krate].index[&definition.id]
    }

    /// The path of an item's definition, beginning with its crate.
    pub fn path(&self, item: ItemId) -> &[String] {
        self.crates[item.krate].paths.get(&item.id).map_or(&[], |summary| &summary.path)
    }

    /// The item in the crate that defines it; `None` if that is not one of the project's.
    pub fn definition(&self, item: ItemId) -> Option<ItemId> {
        let krate = &self.crates[item.krate];
        if krate.index.get(&item.id).is_some_and(|local| local.crate_id == 0) {
            return Some(item);
        }

        let summary = krate.paths.get(&item.id)?;
        self.definitions.get(&(summary.path.clone(), summary.kind)).copied()
    }

    /// All `impl` blocks, with those of auto traits. A blanket one counts once, not for each type.
    pub fn impls(&self) -> Vec<ItemId> {
        let is_impl = |item: &&Item| matches!(&item.inner, ItemEnum::Impl(block) if block.blanket_impl.is_none() && !block.is_negative);
        let mut impls = Vec::new();
        for (krate, json) in self.crates.iter().enumerate() {
            impls.extend(
                json.index.values().filter(is_impl).map(|item| ItemId { krate, id: item.id }),
            );
        }
        impls.sort();
        impls
    }

    /// The public names in a module, or the variants of an enum.
    pub fn exports<'a>(&'a self, parent: ItemId) -> Result<Vec<Export<'a>>> {
        let children = match &self.get(parent).inner {
            ItemEnum::Module(module) => &module.items[..],
            ItemEnum::Enum(enumeration) => &enumeration.variants,
            _ => &[],
        };

        let mut exports = Vec::new();
        let mut globbed = Vec::new();
        for child in children.iter().map(|id| parent.sibling(*id)) {
            let Item { name, inner, .. } = self.get(child);
            if !is_public(self.get(child)) {
                continue;
            }
            let is_hidden = is_hidden(self.get(child));
            let ItemEnum::Use(import) = inner else {
                exports.extend(name.as_deref().map(|name| Export { name, item: child, is_hidden }));
                continue;
            };

            let item = import.id.and_then(|id| self.definition(parent.sibling(id)));
            let item = item
                .ok_or_else(|| format!("The re-export of {} cannot be followed.", import.source))?;
            if import.is_glob {
                let inherit = |export: Export<'a>| Export {
                    is_hidden: is_hidden || export.is_hidden,
                    ..export
                };
                globbed.extend(self.exports(item)?.into_iter().map(inherit));
            } else {
                exports.push(Export { name: &import.name, item, is_hidden });
            }
        }

        globbed.retain(|glob| exports.iter().all(|named| named.name != glob.name));
        exports.extend(globbed);
        Ok(exports)
    }
}

pub fn is_hidden(item: &Item) -> bool {
    item.attrs
        .iter()
        .any(|attribute| matches!(attribute, Attribute::Other(text) if text == "#[doc(hidden)]"))
}

/// The members of enums and traits have the default visibility.
pub fn is_public(item: &Item) -> bool {
    matches!(item.visibility, Visibility::Public | Visibility::Default)
}
