//! Saved scenarios: their format, files, stored values, and reading text from the user. Nothing
//! here uses a browser.
//!
//! - [`saved`]: what is saved. [`mod@format`]: its versioned format. [`mod@file`]: the same as a
//!   `.faultline` file.
//! - [`entry`]: stored values under their keys. [`convert`]: from sessions to what is saved, and
//!   back.
//! - [`import`]: reads text that the user gives to the page.
//! - [`crashed`]: scenarios on which the page has panicked or hung.
//! - [`settings`]: the keys of preferences.
//! - [`known`]: what the page knows of its saved scenarios. [`recent`]: the list of them.
//! - `unsaved`: work that the browser has refused. `download`: files and archives of work.
//!
//! # Rules
//!
//! - **Saved work is versioned JSON** (`src/page/core/storage`), one storage key per scenario and no index. A tab
//!   overwrites a key only if it holds what that tab last read or wrote. Older formats are converted; damaged or newer
//!   ones are listed and never removed.
//! - **Work is saved before it runs.** `static/boot.js` marks the running scenario under `faultline.busy.*`. After a
//!   panic, or if the mark is unchanged for five seconds, that scenario only opens on request.

pub mod command;
pub mod convert;
pub mod crashed;
mod download;
pub mod entry;
pub mod file;
pub mod format;
pub mod import;
pub mod known;
pub mod recent;
pub mod saved;
pub mod settings;
#[cfg(test)]
mod tests;
mod unsaved;
pub mod update;
mod zip;
