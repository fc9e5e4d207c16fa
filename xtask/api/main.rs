//! Guards the public API of the crate `faultline`; `cargo xtask api` runs it.
//!
//! It reads rustdoc's JSON of all crates (`crates`), follows the re-exports from `faultline` and the types in
//! signatures (`surface`), and states what a program can rely on as facts about paths (`facts`):
//!
//! ```text
//! kernel::ids::NodeId
//!   exhaustive (0)
//!   field 0: u16
//!   is Clone + Copy + Debug + Send + Sync
//! ```
//!
//! A compatible change only adds facts. A new field changes the fact `exhaustive`, so it is a break like a removal.
//! Facts name types by their public paths, so an item can move between crates. cargo-semver-checks and cargo-public-api
//! look at one crate at a time, and cannot tell that from a removal.
//!
//! It also requires a comment on everything that the library's documentation shows (`documentation`).

mod crates;
mod documentation;
mod facts;
mod listing;
mod signature;
mod surface;
#[cfg(test)]
mod tests;

use std::fs;
use std::path::Path;
use std::process::ExitCode;

use crates::Crates;
use listing::{Listing, UNNAMED};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// The listing of what was added since the last release. Each other file beside it has what one release added.
const UNRELEASED: &str = "unreleased.txt";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let outcome = match &args[..] {
        [json, listings] => check(json.as_ref(), listings.as_ref()),
        [json, listings, flag] if flag == "--record" => record(json.as_ref(), listings.as_ref()),
        _ => Err("Usage: api JSON-FOLDER LISTINGS-FOLDER [--record]".into()),
    };

    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

/// Fails on a break, on an undocumented item, and if the listing of the additions is outdated.
fn check(json: &Path, listings: &Path) -> Result<()> {
    let crates = Crates::read(json)?;
    let added = additions(&crates, listings)?;

    let undocumented = documentation::undocumented(&crates)?;
    if !undocumented.is_empty() {
        let paths = undocumented.join("\n");
        return Err(format!("The documentation shows these without a comment:\n{paths}").into());
    }

    let listed = Listing::parse(&fs::read_to_string(listings.join(UNRELEASED)).unwrap_or_default());
    if added == listed {
        return Ok(());
    }

    let (unlisted, stale) = (added.without(&listed), listed.without(&added));
    Err(format!(
        "Public, but not in {UNRELEASED}:\n{unlisted}\nIn {UNRELEASED}, but not public:\n{stale}\n\
         Make private what users do not need, then run `cargo xtask api --record`."
    )
    .into())
}

/// Lists the additions. A break cannot be recorded, nor can a new type without a path.
fn record(json: &Path, listings: &Path) -> Result<()> {
    let added = additions(&Crates::read(json)?, listings)?;
    Ok(fs::write(listings.join(UNRELEASED), added.to_string())?)
}

/// What the API has gained since the last release; an error if it has lost anything, or gained a type without a path.
fn additions(crates: &Crates, listings: &Path) -> Result<Listing> {
    let mut released = String::new();
    for file in fs::read_dir(listings)? {
        let path = file?.path();
        if !path.ends_with(UNRELEASED) {
            released += &fs::read_to_string(path)?;
        }
    }
    let released = Listing::parse(&released);

    let current = surface::list(crates, &released)?;
    let broken = released.broken_in(&current);
    if broken != Listing::default() {
        return Err(format!("This was released, and is removed or changed:\n{broken}").into());
    }

    let added = current.without(&released);
    let is_new_and_unnamed = |path: &&str| path.contains(UNNAMED) && !released.describes(path);
    let unnamed: Vec<&str> = added.paths().filter(is_new_and_unnamed).collect();
    if !unnamed.is_empty() {
        return Err(format!(
            "A release would freeze {}, which programs cannot name: keep such a type out of public signatures, or export it.",
            unnamed.join(", ")
        )
        .into());
    }
    Ok(added)
}
