//! What an edit has done to the findings of a design, by their ids.
//!
//! A finding that is gone counts as resolved only if it was tried again: against the same promise, which holds without
//! faults and is decided under the finding's fault. If that fault still breaks the promise, the finding has only changed.

use language::decisions::{FindingId, spell};

use super::identity::{self, covers};
use super::ruling::is_about_capacity;
use super::{Entry, Findings, Harm};
use crate::faults::{Cell, Correspondence, Fault, Length, Mode, Outcome, Table};

/// The review before an edit.
pub struct EarlierReview {
    pub table: Table,
    pub findings: Findings,
}

/// The difference between two reviews.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Changes {
    /// The earlier titles, with their resolved ids if others remain.
    pub resolved: Vec<String>,
    /// The gravest kind among those.
    pub gravest_resolved: Option<Harm>,
    /// The same for what is gone although its fault still breaks its promise.
    pub changed: Vec<String>,
    /// The same for what is gone without evidence, as when its promise was removed.
    pub unconfirmed: Vec<String>,
    /// The numbers of the entries that have a new id.
    pub new: Vec<usize>,
}

impl EarlierReview {
    /// What has changed, as far as the later review has got.
    pub fn changes(&self, table: &Table, later: &Findings) -> Changes {
        let versions = Correspondence::with_renames(&self.table.plan, &table.plan);
        let mut earlier = self.findings.entries_and_remarks();
        earlier.iter_mut().flat_map(|entry| &mut entry.ids).for_each(|id| versions.rename(id));
        let entries = later.entries_and_remarks();

        let known = earlier.iter().flat_map(|entry| &entry.ids);
        let is_new = |id: &FindingId| {
            self.findings.has_tried(id) && !known.clone().any(|old| covers(old, id))
        };
        let new = entries.iter().filter(|entry| entry.ids.iter().any(is_new));
        let mut changes =
            Changes { new: new.map(|entry| entry.number).collect(), ..Changes::default() };

        let found = entries.iter().flat_map(|entry| &entry.ids);
        for entry in &earlier {
            let mut gone = entry.ids.clone();
            gone.retain(|old| {
                later.has_tried(old) && !found.clone().any(|id| covers(old, id) || covers(id, old))
            });
            let title = match gone.len() {
                0 => continue,
                all if all == entry.ids.len() => entry.title.into(),
                _ => format!("{} (only {})", entry.title, spell(&gone)),
            };
            // The search for the capacity leaves out what an overload or a fault shows already.
            let may_be_hidden = gone.iter().any(is_about_capacity) && !changes.new.is_empty();
            if self.still_breaks(entry, &gone, table, &versions) {
                changes.changed.push(title);
            } else if !may_be_hidden && self.is_retried(entry, table, &versions) {
                changes.resolved.push(title);
                changes.gravest_resolved =
                    changes.gravest_resolved.into_iter().chain([entry.harm]).min();
            } else {
                changes.unconfirmed.push(title);
            }
        }
        changes
    }

    /// Whether the fault that showed one of these ids breaks the same promise in a later table.
    fn still_breaks(
        &self,
        entry: &Entry,
        ids: &[FindingId],
        table: &Table,
        versions: &Correspondence,
    ) -> bool {
        let Some(finding) = entry.finding else { return false };
        let has_id = |cell: &&Cell| {
            identity::of_cell(&self.table, **cell).is_some_and(|mut id| {
                versions.rename(&mut id);
                ids.iter().any(|own| covers(own, &id))
            })
        };
        let is_same_fault = |cell: &Cell, later: &Cell| {
            are_same_faults(
                versions,
                self.table.faults(cell.experiment),
                table.faults(later.experiment),
            )
        };

        let samples = finding.folded.iter().chain([finding]).flat_map(|own| &own.samples);
        samples.filter(has_id).any(|cell| {
            let property = cell.property.and_then(|own| versions.property(own));
            table.broken().any(|later| later.property == property && is_same_fault(cell, &later))
        })
    }

    /// Whether a later table could have shown an earlier entry.
    fn is_retried(&self, entry: &Entry, table: &Table, versions: &Correspondence) -> bool {
        let (old, new) = (&self.table.plan, &table.plan);
        let successor = |property| versions.property(property);
        let Some(finding) = entry.finding else {
            return !entry.ids.iter().any(is_about_capacity)
                || (0..old.properties.len()).all(|property| successor(property).is_some());
        };

        let faults = self.table.faults(finding.cell.experiment);
        let same = table
            .experiments()
            .find(|later| are_same_faults(versions, faults, table.faults(*later)));
        // A single fault can go with its block or its hazard. A pair or a story that is missing was just not tried.
        let may_go = matches!(faults, [fault] if fault.mode != Mode::Story);
        let is_decided = |property| {
            let cell = same.and_then(|experiment| table.cell(experiment, Some(property)));
            cell.map_or(may_go, |cell| match cell.outcome() {
                Outcome::Undecided => false,
                Outcome::Held => true,
                // The loss of all replicas stands for the loss of the only one.
                _ => finding.harm == Harm::SinglePoint || entry.ids.len() > 1,
            })
        };
        let mut properties = finding.other_properties.iter().chain([&finding.property]);
        properties.all(|property| successor(*property).is_some_and(|later| new.counts(later)))
            && successor(finding.property).is_some_and(is_decided)
    }
}

/// Whether the same parts fail in the same way in an earlier and a later plan.
fn are_same_faults(versions: &Correspondence, was: &[Fault], now: &[Fault]) -> bool {
    let manner = |fault: &Fault| {
        // A longer or shorter wait for a timer is another test. Other durations only say how long a run is watched.
        let wait = matches!(fault.length, Length::Outlasting(_)).then_some(fault.micros);
        (fault.mode, fault.traffic, fault.length == Length::ForGood, wait)
    };
    let is_same = |(was, now): (&Fault, &Fault)| {
        manner(was) == manner(now)
            && versions.faults(was).iter().any(|same| same.target == now.target)
    };
    was.len() == now.len() && was.iter().zip(now).all(is_same)
}
