//! Converts frames of a run to shapes. All positions and sizes on the page are computed here.
//!
//! All functions are pure: they take frames, declarations and the size of the stage. Floats are
//! allowed, because no result is used by the simulation. The crate does not use Yew or the browser,
//! and only [`image`] has colours.
//!
//! * [`geometry`], [`shape`], [`glyphs`], [`icons`] and [`text`] are the basic elements of all
//!   pictures.
//! * [`layout`] positions nodes, groups and partition lines.
//! * [`stage`] computes what is drawn on a layout, and maps gestures to partitions and cuts.
//! * [`cluster`] draws nodes, links and messages there, for the page and for documents.
//! * [`arrows`] chooses and places the past messages that explain a moment.
//! * [`widgets`] draws the data of a node: logs, queues, tables and the like.
//! * [`timeline`] has a lane for each node; [`spacetime`] an arrow for each message.
//! * [`charts`] plots metrics, traces and histories; [`diagram`] draws the state machine of a role.
//! * [`events`] has the table of all events; [`summary`] describes a frame in sentences.
//! * [`image`] creates complete SVG documents: pictures, animations and thumbnails.
//!
//! # Design
//!
//! - **The colours of states and owners come from `view::drawing::colours`.** Owners are read from the figure's data,
//!   so patterns declare nothing more.
//! - **Cluster, figure and state machine share the scene by what they need at the start of a run**
//!   (`view::stage::split`), so nothing moves while it plays. A state machine's size is known without its layout, so
//!   its card is reserved before that code is loaded.
//! - **Topology and stage size alone decide which nodes are drawn as a group**, so a fault never changes the layout.
//!   Messages are sampled by their record, so the same ones stay visible.
//! - **The cluster's text never shrinks and is never cut.** A layout reserves the space of a role's longest state, and
//!   gives up widgets, badges, tiers and labels, in that order, until it fits (`view::layout::candidates`). A node's
//!   symbol follows from the name of its role (`view::symbol`).

pub mod architecture;
pub mod arrows;
pub mod capacity;
pub mod charts;
pub mod cluster;
pub mod diagram;
pub mod drawing;
pub mod events;
pub mod explanation;
pub mod figure;
pub mod geometry;
pub mod glyphs;
pub mod icons;
pub mod image;
pub mod layout;
pub mod narration;
pub mod shape;
pub mod spacetime;
pub mod stage;
pub mod steps;
pub mod summary;
pub mod symbol;
#[cfg(test)]
mod test_cluster;
pub mod text;
pub mod timeline;
pub mod widgets;
