//! In native programs, all patterns are always loaded.

use crate::{ALL, Card};
use run::entry::Entry;

/// Declares the code of the patterns that `patterns!` lists.
macro_rules! entries {
    ($($(#[$only:meta])* $family:ident::$part:ident $([$($variant:ty),* $(,)?])?,)*) => {
        /// Every pattern, in the order of the gallery.
        pub static ALL: &[&Entry] = &[$(
            $(#[$only])* &$family::$part::entry::ENTRY,
            $($(&Entry::of_variant::<$variant>(),)*)?
        )*];

        /// The exploration of the pattern with this id, which also says what it has left out.
        pub fn explorer(id: &str) -> Option<explore::coverage::Explorer> {
            let all: &[explore::coverage::Explorer] = &[$(
                $(#[$only])* $family::$part::entry::EXPLORER,
                $($(explore::explore::<<$variant as pattern::Variant>::Pattern>,)*)?
            )*];
            CARDS.iter().position(|card| card.id == id).map(|index| all[index])
        }
    };
}
pub(crate) use entries;

/// The patterns that are loaded, in the order of the gallery.
pub fn loaded() -> &'static [&'static Entry] {
    ALL
}

/// Does nothing, because all patterns are loaded.
pub async fn load(_: Vec<&'static Card>) -> Result<(), String> {
    Ok(())
}
