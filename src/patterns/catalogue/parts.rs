//! In the page, the code of each pattern is a separate file, which is fetched when it is needed.
//!
//! The macro [`chunk!`](crate::chunk) marks where the program is split, and
//! `cargo xtask` splits it after compilation.

// The macro links the parts by functions that the compiler cannot check.
#![allow(unsafe_code)]

use std::cell::Cell;
use std::pin::Pin;

use crate::{CARDS, Card, LOADERS};
use run::entry::Entry;

/// The entries of a pattern and its variants.
pub type Loaded = Result<&'static [&'static Entry], crate::LoadError>;
pub type Loader = fn() -> Pin<Box<dyn Future<Output = Loaded>>>;

/// Declares the code of the patterns that `patterns!` lists.
macro_rules! entries {
    ($($(#[$only:meta])* $family:ident::$part:ident $([$($variant:ty),* $(,)?])?,)*) => {
        /// The ids in each file, and the function that fetches it.
        static LOADERS: &[(&[&str], loading::Loader)] = &[$(
            $(#[$only])* (
                &[<$family::$part::entry::Listed as Pattern>::INFO.id, $($(<$variant as pattern::Variant>::INFO.id,)*)?],
                || Box::pin(parts::$part()),
            ),
        )*];

        #[allow(unsafe_code)]
        mod parts {
            use super::*;
            $(
                $(#[$only])*
                chunk! {
                    pub fn $part() -> loading::Loaded {
                        static ENTRIES: &[&Entry] =
                            &[&$family::$part::entry::ENTRY, $($(&Entry::of_variant::<$variant>(),)*)?];
                        Ok(ENTRIES)
                    }
                }
            )*
        }
    };
}
pub(crate) use entries;

thread_local! {
    static LOADED: Cell<&'static [&'static Entry]> = const { Cell::new(&[]) };
}

/// The patterns that are loaded, in the order of the gallery.
pub fn loaded() -> &'static [&'static Entry] {
    LOADED.get()
}

/// Loads patterns; the error says why this failed.
pub async fn load(cards: Vec<&'static Card>) -> Result<(), String> {
    for (ids, loader) in LOADERS {
        let is_wanted = |card: &&&Card| ids.contains(&card.id) && card.entry().is_none();
        let Some(card) = cards.iter().find(is_wanted) else { continue };
        let entries = loader().await.map_err(|_| crate::not_loaded(card.name))?;
        // Somebody else may have waited for it as well.
        if card.entry().is_some() {
            continue;
        }
        let place = |entry: &&Entry| CARDS.iter().position(|card| card.id == entry.info.id);
        let mut all = loaded().to_vec();
        all.extend(entries);
        kernel::order::by_key(&mut all, |entry| place(entry).unwrap_or_default() as u64);
        // The list is leaked, because scenarios refer to patterns as long as the page exists. It
        // has a few hundred bytes.
        LOADED.set(all.leak());
    }
    Ok(())
}
