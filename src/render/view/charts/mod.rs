//! Charts of a run over time: metrics, traces, and the histories of clients.
//!
//! Every chart of the page and of documents, also in a figure or a timeline, is made of three shared parts: a `plane` that
//! scales values and draws curves and columns, an `axis` below it, and a `legend`. They produce the elements of
//! [`crate::drawing`], at the size at which they are shown.

pub(crate) mod axis;
pub mod bands;
mod columns;
pub mod history;
pub(crate) mod legend;
pub(crate) mod plane;
pub mod plot;
mod sampled;
pub mod series;
pub mod waterfall;
