//! The views: they render the model and send commands.

pub mod bar;
pub mod comparison;
pub mod controls;
pub mod embed;
pub mod files;
pub mod first_visit;
pub mod gallery;
pub mod guide;
pub mod help;
pub mod memo;
pub mod notes;
pub mod notices;
pub mod page;
pub mod panels;
pub mod present;
pub mod props;
pub mod recent;
pub mod reruns;
pub mod search;
pub mod shapes;
pub mod share;
pub mod stage;
pub mod tables;
pub mod timeline;
pub mod tools;
pub mod until;
