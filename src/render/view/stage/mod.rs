//! Computes what is drawn on a layout, and what gestures on it mean.

pub mod captions;
pub mod culprits;
pub mod flight;
pub mod gesture;
pub mod impairments;
pub mod links;
pub mod sampling;
pub mod split;
pub mod verdict;
pub mod zoom;
