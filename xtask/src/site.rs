//! `cargo xtask site DIR [CHECKOUT]`: adds a built page to the folder of the published site.
//!
//! | path | content |
//! |---|---|
//! | `v/<version>/` | each release, never changed once it is there |
//! | `engine/<revision>/` | the newest release with that engine, for links that it made |
//! | the root | the newest release |
//! | `releases.json` | versions and engines, newest first |
//!
//! Nothing is deleted, so an open tab can still fetch the chunks of the release that it started with.

use std::cmp::Reverse;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use serde_json::{Value, json};

use crate::release;
use crate::sh::{self, Result};

const INDEX: &str = "releases.json";

/// A release on the site.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Release {
    version: String,
    engine: u64,
}

impl Release {
    /// The release whose sources are in a checkout.
    fn of_checkout(checkout: &Path) -> Result<Release> {
        let manifest = sh::read(&checkout.join("Cargo.toml"))?;
        let version = manifest[release::version_span(&manifest)?].to_string();
        let file = checkout.join("src/kernel/lib.rs");
        let kernel = sh::read(&file)?;
        let engine = kernel.split_once("pub const REVISION: u32 = ");
        let engine = engine.and_then(|(_, rest)| rest.split(';').next()?.parse().ok());
        let engine = engine.ok_or_else(|| format!("{} has no REVISION.", file.display()))?;
        Ok(Release { version, engine })
    }

    fn from_json(entry: &Value) -> Option<Release> {
        let version = entry["version"].as_str().filter(|it| release::numbers(it).is_some())?;
        Some(Release { version: version.into(), engine: entry["engine"].as_u64()? })
    }
}

/// Adds the page in `dist` of a checkout to the site.
pub fn run(site: &Path, checkout: &Path) -> Result<()> {
    let release = Release::of_checkout(checkout)?;
    let Release { version, engine } = &release;
    if add(site, &checkout.join("dist"), &release)? {
        println!("Version {version}, engine {engine}, is added to {}.", site.display());
    } else {
        println!("{} has version {version} already, which stays as it is.", site.display());
    }
    Ok(())
}

/// Adds a page; false if the site has that version already. A run that was interrupted can be
/// repeated.
fn add(site: &Path, page: &Path, release: &Release) -> Result<bool> {
    let Release { version, engine } = release;
    if release::numbers(version).is_none() {
        return Err(format!("“{version}” is not a version of three numbers."));
    }
    let mut releases = read_index(site)?;
    match releases.iter().find(|it| it.version == *version) {
        Some(known) if known.engine != *engine => {
            return Err(format!(
                "The site has version {version} with engine {}, so engine {engine} needs a new \
                 version.",
                known.engine
            ));
        }
        Some(_) => {}
        None => releases.push(release.clone()),
    }
    releases.sort_by_key(|it| Reverse(release::numbers(&it.version)));

    let unwritable = |error| format!("{}: {error}.", site.display());
    let folder_of = |release: &Release| site.join("v").join(&release.version);
    let is_new = !folder_of(release).exists();
    if is_new {
        if !page.join("index.html").is_file() {
            return Err(format!("{} has no page: run `cargo xtask build`.", page.display()));
        }
        // The rename makes sure that a release on the site is complete.
        let staged = site.join("v/.new");
        let _ = fs::remove_dir_all(&staged);
        sh::copy(page, &staged).map_err(unwritable)?;
        fs::rename(&staged, folder_of(release)).map_err(unwritable)?;
    }
    if releases.iter().find(|it| it.engine == *engine) == Some(release) {
        sh::copy(&folder_of(release), &site.join(format!("engine/{engine}")))
            .map_err(unwritable)?;
    }
    if releases.first() == Some(release) {
        sh::copy(&folder_of(release), site).map_err(unwritable)?;
    }
    let index = releases.iter().map(|it| json!({ "version": it.version, "engine": it.engine }));
    fs::write(site.join(INDEX), format!("{}\n", Value::from_iter(index))).map_err(unwritable)?;
    Ok(is_new)
}

/// The releases on the site; none if it is new.
fn read_index(site: &Path) -> Result<Vec<Release>> {
    let file = site.join(INDEX);
    let text = match fs::read_to_string(&file) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        other => other.map_err(|error| format!("{}: {error}.", file.display()))?,
    };
    let entries: Option<Vec<Value>> = serde_json::from_str(&text).ok();
    let releases = entries.and_then(|it| it.iter().map(Release::from_json).collect());
    releases.ok_or_else(|| format!("{} is not a list of versions and engines.", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use tempfile::TempDir;

    /// Adds a page whose `index.html` is `text`, and which has a chunk of that name.
    fn deploy(site: &TempDir, version: &str, engine: u64, text: &str) -> Result<bool> {
        let page = TempDir::new().unwrap();
        fs::create_dir(page.path().join("parts")).unwrap();
        fs::write(page.path().join("parts").join(text), "").unwrap();
        fs::write(page.path().join("index.html"), text).unwrap();
        add(site.path(), page.path(), &Release { version: version.into(), engine })
    }

    fn page_at(site: &TempDir, path: &str) -> String {
        sh::read(&site.path().join(path).join("index.html")).unwrap()
    }

    #[test]
    fn the_root_and_each_engine_have_their_newest_release_in_any_order_of_deployment() {
        let releases = [("0.1.0", 2), ("0.9.0", 3), ("0.9.1", 3), ("0.10.0", 4)];
        for order in [[0, 1, 2, 3], [3, 2, 1, 0], [1, 3, 0, 2]] {
            let site = TempDir::new().unwrap();
            for (version, engine) in order.map(|index| releases[index]) {
                assert_eq!(deploy(&site, version, engine, version), Ok(true));
            }
            let pages = ["", "engine/2", "engine/3", "engine/4"].map(|it| page_at(&site, it));
            assert_eq!(pages, ["0.10.0", "0.1.0", "0.9.1", "0.10.0"]);
            for (version, _) in releases {
                assert_eq!(page_at(&site, &format!("v/{version}")), version);
            }
            let index: Value =
                serde_json::from_str(&sh::read(&site.path().join(INDEX)).unwrap()).unwrap();
            let newest_first = releases.iter().rev();
            let expected = newest_first.map(|it| json!({ "version": it.0, "engine": it.1 }));
            assert_eq!(index, Value::from_iter(expected));
        }
    }

    #[test]
    fn a_published_version_never_changes() {
        let site = TempDir::new().unwrap();
        assert_eq!(deploy(&site, "0.2.0", 3, "first"), Ok(true));
        assert_eq!(deploy(&site, "0.2.0", 3, "second"), Ok(false));
        assert!(deploy(&site, "0.2.0", 4, "third").is_err_and(|it| it.contains("new version")));
        assert_eq!(["", "engine/3", "v/0.2.0"].map(|it| page_at(&site, it)), ["first"; 3]);
        assert_eq!(read_index(site.path()).unwrap().len(), 1);
    }

    #[test]
    fn open_tabs_still_find_the_chunks_of_the_previous_release() {
        let site = TempDir::new().unwrap();
        deploy(&site, "0.2.0", 3, "old").unwrap();
        deploy(&site, "0.2.1", 3, "new").unwrap();
        assert!(site.path().join("parts/old").is_file());
        assert!(!site.path().join("v/0.2.1/parts/old").exists());
    }

    #[test]
    fn a_missing_page_and_a_damaged_index_change_nothing() {
        let site = TempDir::new().unwrap();
        let release = Release { version: "0.2.0".into(), engine: 3 };
        let missing = add(site.path(), &site.path().join("none"), &release);
        assert!(missing.is_err_and(|it| it.contains("has no page")));
        fs::write(site.path().join(INDEX), r#"[{"version":"next"}]"#).unwrap();
        assert!(deploy(&site, "0.2.0", 3, "page").is_err_and(|it| it.contains("not a list")));
        assert_eq!(fs::read_dir(site.path()).unwrap().count(), 1);
    }

    #[test]
    fn the_release_of_this_checkout_is_found() {
        let release = Release::of_checkout(&sh::root()).unwrap();
        assert_eq!(release.version, env!("CARGO_PKG_VERSION"));
        assert!(release.engine >= 3);
    }
}
