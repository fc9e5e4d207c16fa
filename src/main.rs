//! The native program: the command line with Faultline's own patterns.

use std::process::ExitCode;

use catalogue::Catalogue;

fn main() -> ExitCode {
    cli::run(&Catalogue::builtin())
}
