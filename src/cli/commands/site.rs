//! The command `site`: writes the page as static files. The crate `site` lays them out.

use std::path::PathBuf;

use crate::context::{Context, Exit, Failure};
use open::Page;
use operations::address::{PROJECT_FILE, project_page};
use site::{Files, Release};

/// Writes the page into a folder that any static host can serve
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION)]
pub struct Args {
    /// A new folder, or one that this command has written before
    #[arg(value_name = "DIR")]
    folder: PathBuf,
}

const DESCRIPTION: &str = r#"
Writes the page that `faultline open` serves. Earlier releases in DIR stay, so that their links
can still show the runs that their authors saw. A version that is already there is not replaced.

Once the folder is hosted, put its address into a file faultline.toml at the top of your project.
All commands then use it for their links, and so does Share under `faultline open`:

    page = "https://example.org/faultline/""#;

pub fn site(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let address = project_page(".".as_ref())?;
    let page = Page::find(cx.err).map_err(|error| error.to_string())?;
    let files: Files =
        page.names().filter_map(|name| Some((name.into(), page.file(name)?.into()))).collect();

    let release =
        Release { version: env!("CARGO_PKG_VERSION").into(), engine: kernel::REVISION.into() };
    writeln!(cx.out, "{}", site::add(&args.folder, &release, &files)?)?;
    match address {
        Some(address) => writeln!(cx.out, "This project's links lead to {address}")?,
        None => writeln!(
            cx.out,
            "Host the folder, and put its address into {PROJECT_FILE}: page = \"https://…\""
        )?,
    }
    Ok(Exit::Passed)
}
