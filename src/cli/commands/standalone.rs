//! The standalone HTML file of `export`: a link, packed with the built page.

use super::link::{like_given, own_link};
use crate::context::{Context, Failure};
use crate::overrides::Overrides;
use crate::{flags, source};
use export::html::{Cover, Packer, SHELL};
use kernel::time::Time;
use open::Page;

/// The file for the scenario in an argument, which opens a branch at a time.
pub fn html(
    argument: &str,
    set: &Overrides,
    branch: Option<&str>,
    at: Option<Time>,
    cx: &mut Context,
) -> Result<String, Failure> {
    let patterns = cx.catalogue.entries();
    let own = own_link(&set.read(argument, cx)?, branch, at, cx)?;
    let given = source::link_in(argument)?.unwrap_or_default();
    let fragment = like_given(&own, &given, at.is_none()).map_err(|error| error.to_string())?;
    let fragment = operations::stamp::with_checkpoints(fragment, patterns);

    let page = Page::find(cx.err).map_err(|error| error.to_string())?;

    let _task = cx.progress.spinner("exporting");
    let cover = Cover::of_link(&fragment, flags::page(None, argument)?.as_deref(), None, patterns)?;
    Ok(pack(&page, |shell| Packer::new(&cover, shell))?)
}

/// Begins a file with the shell of a page, and adds the other files that it needs.
pub fn pack(
    page: &Page,
    begin: impl FnOnce(&[u8]) -> Result<Packer, String>,
) -> Result<String, String> {
    let read =
        |path: &str| page.file(path).ok_or(format!("The built page has no {path}: build it again"));
    let mut packer = begin(&read(SHELL)?)?;
    for path in packer.paths() {
        packer.add(&path, &read(&path)?);
    }
    Ok(packer.finish())
}
