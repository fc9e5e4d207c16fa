//! In the page, the code of each pattern is a separate file, which is fetched when it is needed.
//!
//! The macro [`wasm_split`](wasm_split_helpers::wasm_split) marks where the program is split, and
//! `cargo xtask` splits it after compilation.

// The macro links the parts by functions that the compiler cannot check.
#![allow(unsafe_code)]

use std::cell::Cell;
use std::pin::Pin;

use crate::{CARDS, Card, LOADERS};
use run::entry::Entry;

pub type Loaded = Result<&'static Entry, wasm_split_helpers::SplitLoaderError>;
pub type Loader = fn() -> Pin<Box<dyn Future<Output = Loaded>>>;

/// Lists the patterns: the module and the type of each.
macro_rules! patterns {
    ($($(#[$only:meta])* $part:ident: $pattern:ty,)*) => {
        /// The cards of all patterns, in the order of the gallery.
        pub static CARDS: &[Card] = &[$($(#[$only])* Card::of(<$pattern as Pattern>::INFO)),*];

        /// What the gallery shows of them, in the same order.
        static TEXTS: &[GalleryText] = &[$($(#[$only])* GalleryText::of(<$pattern as Pattern>::INFO)),*];

        /// The functions that fetch the patterns, in the same order.
        static LOADERS: &[loading::Loader] = &[$($(#[$only])* || Box::pin(parts::$part())),*];

        #[allow(unsafe_code)]
        mod parts {
            use super::*;
            $(
                $(#[$only])*
                #[wasm_split_helpers::wasm_split($part, fallible)]
                pub fn $part() -> loading::Loaded {
                    static ENTRY: Entry = of::<$pattern>();
                    Ok(&ENTRY)
                }
            )*
        }
    };
}
pub(crate) use patterns;

thread_local! {
    static LOADED: Cell<&'static [&'static Entry]> = const { Cell::new(&[]) };
}

/// The patterns that are loaded, in the order of the gallery.
pub fn loaded() -> &'static [&'static Entry] {
    LOADED.get()
}

/// Loads patterns; the error says why this failed.
pub async fn load(cards: Vec<&'static Card>) -> Result<(), String> {
    for (card, loader) in CARDS.iter().zip(LOADERS) {
        if !cards.contains(&card) || card.entry().is_some() {
            continue;
        }
        let entry = loader().await.map_err(|_| crate::not_loaded(card.name))?;
        // Somebody else may have waited for it as well.
        if card.entry().is_some() {
            continue;
        }
        let place = |entry: &&Entry| CARDS.iter().position(|card| card.id == entry.info.id);
        let mut all = loaded().to_vec();
        all.push(entry);
        kernel::order::by_key(&mut all, |entry| place(entry).unwrap_or_default() as u64);
        // The list is leaked, because scenarios refer to patterns as long as the page exists. It
        // has a few hundred bytes.
        LOADED.set(all.leak());
    }
    Ok(())
}
