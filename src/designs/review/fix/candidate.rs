//! A change that is tried: a cure in one of its sizes.

use language::edit::{Cure, Edit, Size};
use language::keys::key_name;

use super::job::Checked;
use super::price::Measurement;
use super::side_effects::SideEffects;

/// The default has no edits, and stands for the design as it is.
#[derive(Clone, Debug, Default)]
pub struct Candidate {
    pub cure: Cure,
    /// The index of the size.
    size: usize,
    pub results: Results,
}

/// What the runs of a candidate have shown so far.
#[derive(Clone, Debug, Default)]
pub struct Results {
    pub measurement: Measurement,
    /// Of the cases that the design or other candidates have failed.
    pub known: Checked,
    pub fresh: Checked,
    pub side_effects: SideEffects,
    /// Why it is no repair even if the promise holds, as a clause.
    pub objection: Option<String>,
}

impl Candidate {
    /// The first size of a cure.
    pub fn of(cure: Cure) -> Candidate {
        Candidate { cure, ..Candidate::default() }
    }

    pub fn size(&self) -> Option<&Size> {
        self.cure.sizes.get(self.size)
    }

    pub fn edits(&self) -> &[Edit] {
        self.size().map_or(&[], |size| &size.edits)
    }

    /// The next size of its cure.
    pub fn resized(&self) -> Option<Candidate> {
        let size = self.size + 1;
        (size < self.cure.sizes.len())
            .then(|| Candidate { size, ..Candidate::of(self.cure.clone()) })
    }

    /// Whether it changes how often a call is retried.
    pub fn changes_retries(&self) -> bool {
        self.edits()
            .iter()
            .filter_map(Edit::of_edge)
            .any(|(.., setting)| setting.key == key_name::RETRIES)
    }
}

impl Results {
    /// Those of all cases together.
    pub fn checked(&self) -> Checked {
        let mut all = self.known.clone();
        all.merge(self.fresh.clone());
        all
    }

    pub fn are_good(&self) -> bool {
        let checked = self.checked();
        checked.failure.is_none()
            && self.objection.is_none()
            && [&checked, &self.fresh].iter().all(|runs| runs.undecided <= runs.held())
    }
}
