//! The released names of the crate `catalogue`.

pub use ::catalogue::{
    ALL, CARDS, Card, Catalogue, FAMILIES, GalleryText, explorer, load, loaded, missing,
    missing_pattern, not_loaded,
};
