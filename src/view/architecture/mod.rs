//! A design as an architecture diagram. [`plan`] places its cards, edges and frames.

pub mod plan;
