//! A design as an architecture diagram.
//!
//! [`plan`] places its cards, routes and frames. [`scene`] draws a moment of its run on a plan, from the [`readings`] of
//! that moment, with the elements of [`crate::drawing`]. The page renders these, and [`svg`] writes them for documents.

mod card;
mod facts;
pub mod gesture;
pub mod notes;
pub mod plan;
pub mod readings;
mod route;
pub mod scene;
pub mod svg;
