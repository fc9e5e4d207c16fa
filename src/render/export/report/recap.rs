//! The findings of a finished review as a link parameter, so that the page can list them while it reviews again.
//!
//! A recap has only words, and no index or run. So one that is damaged or forged can say what it likes until the page's
//! own review replaces it, but cannot break that review.

use std::hash::{Hash, Hasher};

use kernel::digest::Digest;
use review::report::Recalled;
use scenario::link::Link;
use scenario::{Scenario, pins};
use serde::{Deserialize, Serialize};

/// The number of this format. A recap with another one is ignored.
const FORMAT: u32 = 1;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Recap {
    format: u32,
    release: String,
    /// A digest of the design without its pins and decisions.
    design: u64,
    /// The day of the review: `1 Jan 2027`.
    pub date: String,
    pub findings: Vec<Recalled>,
}

fn digest(statements: &[String]) -> u64 {
    let mut digest = Digest::EMPTY;
    pins::unpinned(statements).hash(&mut digest);
    digest.finish()
}

/// The digest of a design as it is in a link.
fn shared_digest(design: &Scenario) -> u64 {
    let mut statements = design.setup.statements.clone();
    statements.retain(|line| !scenario::import_base::is_line(line));
    digest(&statements)
}

impl Recap {
    pub fn new(design: &Scenario, date: String, findings: Vec<Recalled>) -> Recap {
        let release = env!("CARGO_PKG_VERSION").into();
        Recap { format: FORMAT, release, design: shared_digest(design), date, findings }
    }

    /// Whether it is of this design, whatever has been decided or moved since.
    pub fn is_of(&self, design: &Scenario) -> bool {
        // Up to 0.7.0, links and digests included the base of an import.
        self.design == shared_digest(design) || self.design == digest(&design.setup.statements)
    }

    /// Whether this release has made it.
    pub fn is_of_this_release(&self) -> bool {
        self.release == env!("CARGO_PKG_VERSION")
    }

    /// It as one word, packed as the text of a link is. `None` if it is too long for that.
    pub fn pack(&self) -> Option<String> {
        let link = Link { text: serde_json::to_string(self).ok()?, moment: None }.encode().ok()?;
        Some(link.strip_prefix('#')?.into())
    }

    pub fn unpack(packed: &str) -> Option<Recap> {
        let recap: Recap =
            serde_json::from_str(&Link::decode(&format!("#{packed}")).ok()?.text).ok()?;
        (recap.format == FORMAT).then_some(recap)
    }
}
