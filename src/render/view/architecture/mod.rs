//! A design as an architecture diagram.
//!
//! [`plan`] places its cards, routes and frames. [`scene`] draws a moment of its run on a plan, from the [`readings`] of
//! that moment, the [`details`] of the design and the [`marks`] of its review, with the elements of [`crate::drawing`].
//! It can light the path of a [`request`]. The page renders these, and [`svg`] writes them for documents.

pub mod calls;
mod card;
mod chips;
pub mod details;
mod facts;
mod flows;
pub mod gesture;
mod line;
pub mod marks;
mod messages;
pub(crate) mod name;
pub mod plan;
pub mod readings;
pub mod replicas;
pub mod request;
mod route;
pub mod scene;
mod signs;
mod size;
pub mod svg;
#[cfg(test)]
mod tests;
