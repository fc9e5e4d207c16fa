//! Rewrites the generated parts of the manual, by running the tests that check them in update mode.

use crate::sh::{self, Result};
use crate::{browser, page};

/// The arguments of `cargo test` for the settings, the cures, the experiments on real servers, and the outputs of commands.
const GENERATORS: [&str; 2] = [
    "--lib -- text::tests::reference:: tactics::tests:: tests::fidelity::",
    "--test golden -- --include-ignored manual:: command_line::help command_line::example",
];

pub fn regenerate() -> Result<()> {
    for arguments in GENERATORS {
        let mut tests = sh::cargo();
        tests.arg("test").args(arguments.split(' '));
        sh::run(tests.env("UPDATE_GOLDEN", "1"))?;
    }

    page::build(page::Build::Quick)?;
    let mut screenshots = browser::playwright()?;
    sh::run(screenshots.args(["--project=chromium", "manual.spec"]).env("UPDATE_GOLDEN", "1"))
}
