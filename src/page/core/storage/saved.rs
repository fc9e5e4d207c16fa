//! What is saved of a scenario or a comparison. [`super::format`] and [`super::file`] write it.

use crate::received::Context;
use scenario::link::Stamp;
use serde::{Deserialize, Serialize};

/// The newest version of the format.
pub const VERSION: u64 = 4;
/// The version in which a value without a context is written.
pub const WITHOUT_CONTEXT: u64 = 3;
/// The version in which a value without a story is written, so that older pages read it too.
pub const WITHOUT_STORY: u64 = 2;

/// One scenario, or two that are compared.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedScenario {
    #[serde(rename = "faultline_saved")]
    pub(super) version: u64,
    /// The time of the last change in milliseconds since 1970; 0 if unknown.
    pub edited_ms: u64,
    /// The cursor in virtual microseconds.
    pub at_us: u64,
    /// The left pane and, in a comparison, the right one.
    pub panes: Vec<SavedPane>,
    /// The index of the active pane.
    pub active: u64,
    /// Whether faults are applied to both panes.
    pub faults_to_both: bool,
    /// Whether the page has panicked or hung on it: see [`super::crashed`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub crashed: bool,
    #[serde(default, skip_serializing_if = "is_empty")]
    pub context: Context,
}

fn is_empty(context: &Context) -> bool {
    *context == Context::default()
}

/// What one pane shows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedPane {
    /// The text of the scenario, with all its branches.
    pub scenario: String,
    /// The shown branch: its name, its number from 1, or `trunk`.
    pub branch: String,
    /// What its run was up to the cursor; `None` if that is unknown, as in format 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stamp: Option<SavedStamp>,
    /// The trunk of a design without the faults and the traffic that were added while it played, if there are any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub story: Option<String>,
}

/// The digest of a run, as in a link.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedStamp {
    /// The revision of the simulator.
    pub engine: u32,
    /// The digest of the records up to the cursor.
    pub digest: u64,
}

impl From<SavedStamp> for Stamp {
    fn from(SavedStamp { engine, digest }: SavedStamp) -> Stamp {
        Stamp { engine, digest }
    }
}

impl SavedScenario {
    /// A single pane, at the start of its run.
    pub fn new(pane: SavedPane) -> SavedScenario {
        SavedScenario {
            version: VERSION,
            edited_ms: 0,
            at_us: 0,
            panes: vec![pane],
            active: 0,
            faults_to_both: true,
            crashed: false,
            context: Context::default(),
        }
    }

    /// Whether both have the same scenarios. The end of a run is ignored, because it moves while
    /// the run is watched.
    pub fn is_same_work(&self, other: &SavedScenario) -> bool {
        self.panes.len() == other.panes.len()
            && self.panes.iter().zip(&other.panes).all(|(one, other)| one.lines().eq(other.lines()))
    }

    /// Whether it has all scenarios of the other, in any pane and with any comments.
    pub fn contains(&self, other: &SavedScenario) -> bool {
        other.panes.iter().all(|other| self.panes.iter().any(|own| own.code().eq(other.code())))
    }
}

impl SavedPane {
    /// A branch of a scenario whose run is unknown.
    pub fn new(scenario: impl Into<String>, branch: &str) -> SavedPane {
        SavedPane { scenario: scenario.into(), branch: branch.into(), stamp: None, story: None }
    }

    /// The lines that are compared.
    fn lines(&self) -> impl Iterator<Item = &str> {
        self.scenario.lines().filter(|line| !line.trim_start().starts_with("until "))
    }

    fn code(&self) -> impl Iterator<Item = &str> {
        self.lines().filter(|line| !line.starts_with('#'))
    }
}
