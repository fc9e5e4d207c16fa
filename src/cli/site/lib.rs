//! Adds a built page to the folder of a static site, for `faultline site` and `cargo xtask site`.
//!
//! | path | content |
//! |---|---|
//! | `v/<version>/` | each release, never changed once it is there |
//! | `engine/<revision>/` | the newest release with that engine, for links that it made |
//! | the root | the newest release |
//! | `releases.json` | versions and engines, newest first |
//!
//! The folder may be served while it is written: each file appears whole, and `index.html` last. Old chunks stay, so an
//! open tab can still fetch those of the release that it started with. A run that was interrupted can be repeated.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::{fmt, fs};

use serde_json::{Value, json};

const INDEX: &str = "releases.json";
const ENTRY: &str = "index.html";

/// The name of a file or folder until it is complete.
const STAGED: &str = ".faultline-new";

/// The files of a page, by their paths with `/` as the separator.
pub type Files = BTreeMap<String, Vec<u8>>;

/// A release on the site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release {
    /// Three numbers, such as `0.3.0`.
    pub version: String,
    /// The revision of its simulator.
    pub engine: u64,
}

/// What [`add`] has done. It is displayed as sentences.
#[derive(Debug)]
pub struct Report<'a> {
    site: &'a Path,
    release: &'a Release,
    outcome: Outcome,
    /// All releases on the site, newest first.
    releases: Vec<Release>,
}

#[derive(Debug, PartialEq, Eq)]
enum Outcome {
    Added,
    HadSameBuild,
    HadOtherBuild,
}

/// Adds the page of a release, unless the site has that version. The error is a sentence.
pub fn add<'a>(site: &'a Path, release: &'a Release, page: &Files) -> Result<Report<'a>, String> {
    if !page.contains_key(ENTRY) {
        return Err(format!("The page has no {ENTRY}"));
    }
    let known = read_index(site)?;
    if known.is_empty()
        && let Some(name) = page.keys().find(|name| site.join(name).exists())
    {
        return Err(format!(
            "{} has a file {name} that would be overwritten, and no releases in {INDEX}: choose a new folder",
            site.display()
        ));
    }

    let releases = including(known, release)?;
    let outcome = publish(site, release, page, &releases)
        .map_err(|error| format!("{} cannot be written: {error}", site.display()))?;
    Ok(Report { site, release, outcome, releases })
}

/// The three numbers of a version.
pub fn version_numbers(version: &str) -> Option<[u32; 3]> {
    let is_plain = |part: &str| part == "0" || !part.starts_with(['0', '+']);
    let parts: Option<Vec<u32>> =
        version.split('.').map(|part| part.parse().ok().filter(|_| is_plain(part))).collect();
    parts?.try_into().ok()
}

/// Reads all files below a folder.
pub fn read(folder: &Path) -> io::Result<Files> {
    let mut files = Files::new();
    for entry in folder.read_dir()? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type()?.is_dir() {
            let below = read(&entry.path())?.into_iter();
            files.extend(below.map(|(rest, bytes)| (format!("{name}/{rest}"), bytes)));
        } else {
            files.insert(name, fs::read(entry.path())?);
        }
    }
    Ok(files)
}

/// The releases on the site; none if it is new.
fn read_index(site: &Path) -> Result<Vec<Release>, String> {
    let file = site.join(INDEX);
    let bytes = match fs::read(&file) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(_) if site.is_file() => return Err(format!("{} is not a folder", site.display())),
        other => other.map_err(|error| format!("{} cannot be read: {error}", file.display()))?,
    };

    let release = |entry: &Value| {
        let version = entry["version"].as_str().filter(|text| version_numbers(text).is_some())?;
        Some(Release { version: version.into(), engine: entry["engine"].as_u64()? })
    };
    let entries: Option<Vec<Value>> = serde_json::from_slice(&bytes).ok();
    let releases = entries.and_then(|entries| entries.iter().map(release).collect());
    releases.ok_or_else(|| format!("{} is not a list of versions and engines", file.display()))
}

/// The releases with one more, newest first.
fn including(mut releases: Vec<Release>, release: &Release) -> Result<Vec<Release>, String> {
    let Release { version, engine } = release;
    if version_numbers(version).is_none() {
        return Err(format!("“{version}” is not a version of three numbers"));
    }
    match releases.iter().find(|known| known.version == *version) {
        Some(known) if known.engine != *engine => {
            return Err(format!(
                "The site has version {version} with engine {}, so engine {engine} needs a new version",
                known.engine
            ));
        }
        Some(_) => {}
        None => releases.push(release.clone()),
    }
    releases.sort_by_key(|known| Reverse(version_numbers(&known.version)));
    Ok(releases)
}

/// Writes a release to each path that it has among `releases`.
fn publish(
    site: &Path,
    release: &Release,
    page: &Files,
    releases: &[Release],
) -> io::Result<Outcome> {
    let own = site.join("v").join(&release.version);
    let is_new = !own.exists();
    if is_new {
        let staged = own.with_file_name(STAGED);
        let _ = fs::remove_dir_all(&staged);
        write_page(&staged, page)?;
        fs::rename(&staged, &own)?;
    }

    let published = read(&own)?;
    if releases.iter().find(|known| known.engine == release.engine) == Some(release) {
        write_page(&site.join(format!("engine/{}", release.engine)), &published)?;
    }

    // The index comes before the root, whose files would otherwise look like somebody else's after an interruption.
    let index =
        releases.iter().map(|known| json!({ "engine": known.engine, "version": known.version }));
    write_file(&site.join(INDEX), format!("{}\n", Value::from_iter(index)).as_bytes())?;
    if releases.first() == Some(release) {
        write_page(site, &published)?;
    }

    Ok(if is_new {
        Outcome::Added
    } else if page.iter().all(|(name, bytes)| published.get(name) == Some(bytes)) {
        Outcome::HadSameBuild
    } else {
        Outcome::HadOtherBuild
    })
}

/// Writes a page over the one in a folder.
fn write_page(folder: &Path, page: &Files) -> io::Result<()> {
    let mut files = Vec::from_iter(page);
    files.sort_by_key(|(name, _)| name.starts_with(ENTRY));
    for (name, bytes) in files {
        let path = folder.join(name);
        if fs::read(&path).is_ok_and(|before| before == *bytes) {
            continue;
        }

        // A host would go on sending compressed copies of the old content. New copies sort after their original.
        let copies = ["br", "gz"].map(|extension| folder.join(format!("{name}.{extension}")));
        copies.iter().filter(|copy| copy.exists()).try_for_each(fs::remove_file)?;
        write_file(&path, bytes)?;
    }
    Ok(())
}

fn write_file(path: &Path, bytes: &[u8]) -> io::Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    let staged = path.with_file_name(STAGED);
    fs::write(&staged, bytes)?;
    fs::rename(staged, path)
}

impl fmt::Display for Report<'_> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let Release { version, engine } = self.release;
        let site = self.site.display();
        match self.outcome {
            Outcome::Added => write!(f, "Added version {version} (engine {engine}) to {site}.")?,
            Outcome::HadSameBuild => write!(f, "{site} already has version {version}.")?,
            Outcome::HadOtherBuild => write!(
                f,
                "{site} keeps another build of version {version}. To replace it, delete v/{version} there first."
            )?,
        }

        let versions = Vec::from_iter(self.releases.iter().map(|known| known.version.as_str()));
        match versions.split_first() {
            Some((newest, earlier)) if !earlier.is_empty() => {
                write!(f, " The site opens with {newest}, and keeps {}.", earlier.join(", "))
            }
            _ => Ok(()),
        }
    }
}
