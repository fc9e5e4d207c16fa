//! Finds everything that a program can reach through the library, and gives each item one name.
//!
//! A type without a public path can still be reached through a signature or an associated type. It is named
//! `module::~Type`, after the module of the first item that mentions it.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};

use rustdoc_types::{Id, ItemEnum};

use crate::Result;
use crate::crates::{Crates, Export, ItemId};
use crate::facts;
use crate::listing::{ALIAS, Listing, UNNAMED};
use crate::signature::Printer;

/// The present API. An item with several paths keeps the name that it has in `released`.
pub fn list(crates: &Crates, released: &Listing) -> Result<Listing> {
    let mut listing = Listing::default();
    let mut names = BTreeMap::new();
    for (item, mut paths) in public_paths(crates, &mut listing)? {
        let defined_at = crates.path(item).join("::");
        paths.sort_by_key(|path| {
            (
                !released.describes(path),
                defined_at != format!("faultline_{path}"),
                path.len(),
                path.clone(),
            )
        });

        let name = paths.remove(0);
        for alias in paths {
            listing.add(&alias, [format!("{ALIAS}{name}")]);
        }
        names.insert(item, name);
    }

    // Released items come first, so that an addition does not rename a type without a path.
    let mut items: Vec<ItemId> = names.keys().copied().collect();
    items.sort_by_key(|item| (!released.describes(&names[item]), &names[item]));

    let surface = Surface { crates, names: names.into(), pending: RefCell::new(items.into()) };
    surface.describe_all(&mut listing);
    Ok(listing)
}

/// All paths of each public item. Modules are only added to the listing, since they have no identity that matters.
fn public_paths(crates: &Crates, listing: &mut Listing) -> Result<BTreeMap<ItemId, Vec<String>>> {
    let mut paths: BTreeMap<ItemId, Vec<String>> = BTreeMap::new();
    let mut modules = vec![(crates.root()?, String::new())];
    while let Some((module, prefix)) = modules.pop() {
        for Export { name, item, .. } in crates.exports(module)? {
            let path = format!("{prefix}{name}");
            match crates.get(item).inner {
                ItemEnum::Module(_) => {
                    listing.add(&path, ["mod".into()]);
                    modules.push((item, format!("{path}::")));
                }
                ItemEnum::Macro(_) => paths.entry(item).or_default().push(format!("{path}!")),
                _ => paths.entry(item).or_default().push(path),
            }
        }
    }
    Ok(paths)
}

/// The items that have been reached so far.
struct Surface<'a> {
    crates: &'a Crates,
    names: RefCell<BTreeMap<ItemId, String>>,
    /// Those that are not in the listing yet.
    pending: RefCell<VecDeque<ItemId>>,
}

impl Surface<'_> {
    /// Lists the pending items, and whatever they lead to.
    fn describe_all(&self, listing: &mut Listing) {
        let mut impls: BTreeMap<ItemId, Vec<ItemId>> = BTreeMap::new();
        for block in self.crates.impls() {
            for item in self.in_header(block) {
                impls.entry(item).or_default().push(block);
            }
        }

        let next = || self.pending.borrow_mut().pop_front();
        while let Some(item) = next() {
            self.describe(item, item, listing);

            // An `impl` counts once all types and traits in its header can be reached.
            for &block in impls.get(&item).into_iter().flatten() {
                let mentioned = self.in_header(block);
                if mentioned.iter().all(|other| self.names.borrow().contains_key(other)) {
                    self.describe(block, mentioned[0], listing);
                }
            }
        }
    }

    /// The project's items in the type and the trait of an `impl`, in that order.
    fn in_header(&self, block: ItemId) -> Vec<ItemId> {
        let mentioned = RefCell::new(Vec::new());
        let name = |id: Id| {
            mentioned.borrow_mut().extend(self.crates.definition(block.sibling(id)));
            String::new()
        };

        if let ItemEnum::Impl(header) = &self.crates.get(block).inner {
            let printer = Printer { name: &name };
            printer.ty(&header.for_);
            if let Some(implemented) = &header.trait_ {
                printer.path(implemented);
            }
        }
        mentioned.into_inner()
    }

    /// Lists the facts of an item under the name of `owner`.
    fn describe(&self, item: ItemId, owner: ItemId, listing: &mut Listing) {
        let path = self.names.borrow()[&owner].clone();
        let name = |id: Id| {
            let name = self.name(item.sibling(id), &path);
            if name == path { "Self".into() } else { name }
        };
        listing.add(&path, facts::of(self.crates, item, &Printer { name: &name }));
    }

    /// The name of an item that a signature below the path `user` mentions.
    fn name(&self, item: ItemId, user: &str) -> String {
        let Some(item) = self.crates.definition(item) else {
            return foreign_name(self.crates.path(item));
        };
        let mut names = self.names.borrow_mut();
        if let Some(name) = names.get(&item) {
            return name.clone();
        }

        let module = user.trim_end_matches(|c| c != ':');
        let mut name = format!(
            "{module}{UNNAMED}{}",
            self.crates.get(item).name.as_deref().unwrap_or_default()
        );
        while names.values().any(|taken| *taken == name) {
            name.push('\'');
        }
        names.insert(item, name.clone());
        self.pending.borrow_mut().push_back(item);
        name
    }
}

/// The name of another project's item, without the private modules in its path, which change between versions.
fn foreign_name(path: &[String]) -> String {
    let path: Vec<&str> = path.iter().map(String::as_str).collect();
    match path[..] {
        [
            "core" | "alloc" | "std",
            module @ ("fmt" | "io"),
            ..,
            name @ ("Error" | "Result" | "Write"),
        ] => format!("{module}::{name}"),
        ["core" | "alloc" | "std", .., name] => name.into(),
        [krate, .., name] => format!("{krate}::{name}"),
        _ => path.concat(),
    }
}
