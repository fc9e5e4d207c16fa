//! Everything that uses the browser: carries out effects, and turns events into commands. It does
//! not use the views.

pub mod browser;
pub mod clipboard;
pub mod crash_guard;
pub mod decoder;
pub mod docs;
pub mod embed;
pub mod files;
pub mod focus;
pub mod hint;
pub mod history;
pub mod html_file;
pub mod listen;
pub mod motion;
pub mod perfetto;
pub mod platform;
pub mod pointer;
pub mod scene;
pub mod screen;
pub mod services;
pub mod slide;
pub mod standalone;
pub mod storage;
pub mod table;
pub mod textarea;
pub mod theme;
pub mod transfer;
pub mod transform;
pub mod workers;
