//! Faultline's command line with one more pattern: `cargo run -- search token-ring`.

#[cfg(test)]
mod conformance;
mod pattern;

use std::process::ExitCode;

use faultline::Catalogue;

fn main() -> ExitCode {
    faultline::command_line(&Catalogue::builtin().with::<pattern::TokenRing>())
}
