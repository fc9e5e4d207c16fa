//! The state of the page and the effect of each command. Nothing here uses a browser.
//!
//! Events become a [`command::Command`]. [`update::update`] changes the [`model::Model`] and
//! returns the [`effect::Effect`]s that the browser has to carry out.
//!
//! Each feature has one folder: its state in `mod.rs`, its commands in `command.rs`, and their
//! handlers in `update.rs`. Imports never form a cycle: commands and state do not use the
//! [`model::Model`], which only handlers change.
//!
//! A feature's fields are private to its folder, so the others change it only through its methods. Where views need a
//! whole record, `shared::readable!` lends it to them. What is derived from a key is a [`cached::Cached`].
//!
//! # Design
//!
//! - **The page branches when an action would change what was already watched.** An action at the time of the previous
//!   one, or just after stepping back, counts as a correction. Notes never create branches, because they do not affect
//!   a run. A design does not branch: it has options and questions (`session::trial`).
//! - **Zoom and panel layout belong to the browser**, not to the scenario. Hidden panels are not computed. A comparison
//!   has two panes with one clock and one undo history.
//! - **The gallery's addresses name no scenario.** Its pages are entries in the browser's history over the open run.
//! - **The address bar follows the scenario** (`src/page/core/address.rs`). A short address is expanded to a link
//!   before anything else reads it (`scenario::address`). A reload continues from what the tab has stored, unless the
//!   address says more than that.
//! - **The page knows no foreign format** (`src/page/core/importing`). Whatever is not a scenario, a link or saved work
//!   goes to the import, so the page accepts and rejects the same files as the command line.

pub mod account;
pub mod address;
pub mod announcements;
pub mod architecture;
pub mod cached;
pub mod charts;
pub mod chunk;
pub mod command;
pub mod comparison;
pub mod decision_table;
pub mod design;
pub mod docs;
pub mod editor;
pub mod effect;
pub mod embed;
pub mod events;
pub mod gallery;
pub mod history;
pub mod importing;
pub mod inspector;
pub mod keys;
pub mod loading;
pub mod long_seek;
pub mod machine;
pub mod model;
pub mod narration;
pub mod notes;
pub mod notices;
pub mod onboarding;
pub mod pane;
pub mod panels;
pub mod panes;
pub mod playback;
pub mod present;
pub mod received;
pub mod request;
pub mod reruns;
pub mod review;
pub mod sandbox;
pub mod search;
pub mod session;
mod settle;
pub mod share;
pub mod shared;
pub mod snapshot;
pub mod stage;
pub mod startup;
pub mod storage;
pub mod tables;
#[cfg(test)]
mod testing;
pub mod timeline;
pub mod traffic;
pub mod until;
pub mod update;
pub mod views;
pub mod whatif;
pub mod workers;
