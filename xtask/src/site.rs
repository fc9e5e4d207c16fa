//! `cargo xtask site DIR [CHECKOUT]`: `faultline site` for the page in a checkout, which may be of a release without
//! that command.

use std::path::Path;

use site::Release;

use crate::release;
use crate::sh::{self, Result};

/// Adds the page in `dist` of a checkout to the site.
pub fn run(folder: &Path, checkout: &Path) -> Result<()> {
    let release = release_of(checkout)?;
    let dist = checkout.join("dist");
    let page = site::read(&dist).map_err(|error| {
        format!("{} cannot be read ({error}): run `cargo xtask build`.", dist.display())
    })?;
    println!("{}", site::add(folder, &release, &page).map_err(|sentence| sentence + ".")?);
    Ok(())
}

/// The release whose sources are in a checkout.
fn release_of(checkout: &Path) -> Result<Release> {
    let manifest = sh::read(&checkout.join("Cargo.toml"))?;
    let version = manifest[release::version_span(&manifest)?].to_string();
    // The checkout may be an older release: up to 0.4.0, the kernel was directly in `src`.
    let [file, older] = ["src/simulator/kernel/lib.rs", "src/kernel/lib.rs"];
    let file = checkout.join(if checkout.join(older).is_file() { older } else { file });
    let kernel = sh::read(&file)?;
    let engine = kernel.split_once("pub const REVISION: u32 = ");
    let engine = engine.and_then(|(_, rest)| rest.split(';').next()?.parse().ok());
    let engine = engine.ok_or_else(|| format!("{} has no REVISION.", file.display()))?;
    Ok(Release { version, engine })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_release_of_this_checkout_is_found() {
        let release = release_of(&sh::root()).unwrap();
        assert_eq!(release.version, env!("CARGO_PKG_VERSION"));
        assert!(release.engine >= 3);
    }
}
