//! Finds the release that made a link.
//!
//! A site has the newest page at its root, each release under `v/<version>/`, and the newest release
//! of each engine under `engine/<number>/`. `releases.json` at the root lists them, the newest first:
//! `[{"version":"0.2.0","engine":3}]`.

use serde::Deserialize;

/// The offer to open a link in the release that made it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReleaseOffer {
    /// It is not known yet whether the site has such a release.
    Pending {
        /// The engine that made the link.
        engine: u32,
        /// The link's fragment, with its `#`.
        fragment: String,
        /// Whether the list of releases is being fetched.
        requested: bool,
    },
    /// The site has one.
    Available {
        /// Its version.
        version: String,
        /// The address of the link in it.
        address: String,
    },
}

#[derive(Deserialize)]
struct Release {
    version: String,
    engine: u32,
}

impl ReleaseOffer {
    /// A pending offer for a link that an engine has made.
    pub fn new(engine: u32, fragment: &str) -> ReleaseOffer {
        let fragment = format!("#{}", fragment.strip_prefix('#').unwrap_or(fragment));
        ReleaseOffer::Pending { engine, fragment, requested: false }
    }

    /// Marks the list of releases as requested; true if it has to be fetched now.
    pub fn request(&mut self) -> bool {
        match self {
            ReleaseOffer::Pending { requested, .. } => !std::mem::replace(requested, true),
            ReleaseOffer::Available { .. } => false,
        }
    }

    /// The offer, given the text of the list and the page's address; `None` if the list is missing,
    /// damaged or without that engine.
    pub fn resolve(self, list: Option<&str>, page: &str) -> Option<ReleaseOffer> {
        let ReleaseOffer::Pending { engine, fragment, .. } = self else { return Some(self) };
        let releases: Vec<Release> = serde_json::from_str(list?).ok()?;
        let Release { version, .. } = releases.into_iter().find(|it| it.engine == engine)?;
        let address = format!("{}engine/{engine}/{fragment}", site_root(page));
        Some(ReleaseOffer::Available { version, address })
    }
}

/// The address of the list of releases, for the page at an address.
pub fn list_address(page: &str) -> String {
    format!("{}releases.json", site_root(page))
}

/// The root of the site, with a final `/`.
fn site_root(page: &str) -> String {
    let path = page.split('?').next().unwrap_or(page);
    let mut segments: Vec<&str> = path.split('/').collect();
    // The name of the file, which is usually empty.
    segments.pop();
    // An address begins with three segments: `https:`, an empty one, and the host.
    if let [_, _, _, .., "v" | "engine", name] = segments[..]
        && name.starts_with(|c: char| c.is_ascii_digit())
    {
        segments.truncate(segments.len() - 2);
    }
    segments.join("/") + "/"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_release_finds_the_root_of_its_site() {
        for root in ["https://here/", "http://here:8080/v/tools/", "https://v/1/"] {
            for below in ["", "index.html", "?from=a/b", "v/0.2.0/", "engine/3/index.html?x"] {
                assert_eq!(site_root(&format!("{root}{below}")), root, "{below}");
            }
        }
    }
}
