//! Exports: golden files of a small run in every format, and rules for all exports.

mod animated;
mod cli;
mod clocks;
mod files;
mod hostile;
mod omissions;
mod played;
mod readers;
mod round_trip;
mod traces;
