//! The observer: what the clients of a run have suffered, whatever the protocol promises.
//!
//! Properties reason in a protocol's own terms, and apply only with some settings. The observer compares the clients'
//! history with what the system holds (`pattern::clients`), by the same rules for all patterns. If m1, m2 and m3 were
//! acknowledged, and the log is m3 m1 m3, then m2 is lost, m3 is duplicated and m1 is reordered.
//!
//! What became of the requests comes from the ledger (`pattern::ledger`). The [`Story`] puts both together with the
//! results of the properties, and every surface prints it, beginning with its [`Headline`].
//!
//! Every count is a lower bound: an operation without a response may take effect at any time or never, and of equal
//! values the most harmless one is assumed. A count of zero is reported only if a harm could have been seen.
//!
//! In `cap`, `clocks` and `quorum`, a write is lost if a replica drops it for one that was acknowledged before it
//! began, or if only such older values are left at the end. In `isolation` and `strong`, an update is lost if two
//! committed transactions have read and replaced the same value. A distributed commit is lost if a participant has
//! aborted it.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod harms;
mod headline;
mod history;
mod items;
mod outage;
mod registers;
mod report;
mod service;
pub mod story;
#[cfg(test)]
mod tests;
mod totals;
mod updates;

use history::History;
use pattern::clients::{Measure, Rule};
use pattern::ledger;
use run::Sim;
use run::assessment::Assessment;

pub use headline::{Headline, Number, Summary};
pub use outage::Gap;
pub use report::{Count, Harm, Report};
pub use service::Service;
pub use story::{Kind, Reruns, Story, Tone};
pub use totals::Totals;

/// What clients have seen up to the cursor; `None` if there is nothing to say. It reads the whole history.
pub fn observe(sim: &dyn Sim) -> Option<Report> {
    let testimony = sim.testimony();
    let history = History::new(&testimony, sim.history());

    // What the system holds now cannot be compared with a part of the history.
    let last = testimony.journal.entries().last();
    let stopped_at = last.filter(|_| testimony.journal.is_full()).map(|entry| entry.at);
    let measures = testimony.measures.iter().filter(|_| stopped_at.is_none());
    let mut counts: Vec<Count> = measures.filter_map(|measure| count(measure, &history)).collect();
    let service = Service::of(sim, ledger::of(&testimony));
    if service.requests == 0 && service.backlogs.is_empty() && counts.is_empty() {
        return None;
    }

    // A property sees every state, so it can find a harm that has left no trace in the history.
    for found in sim.properties().into_iter().map(Assessment::from) {
        let refutes =
            |count: &Count| count.is_none_seen() && count.properties.contains(&found.property.id);
        counts.retain(|count| !(found.result.is_broken() && refutes(count)));
    }

    // “No updates lost” must not stand beside the loss of the commits that made them.
    let is_loss = |count: &Count| count.harm == Harm::Lost;
    if counts.iter().any(|count| is_loss(count) && !count.is_none_seen()) {
        counts.retain(|count| !(is_loss(count) && count.is_none_seen()));
    }

    Some(Report { service, counts, stopped_at: stopped_at.map(|at| at.0) })
}

/// What has become of the requests up to the cursor. Unlike [`observe`], this reads only the ledger.
pub fn service(sim: &dyn Sim) -> Service {
    Service::of(sim, ledger::of(&sim.testimony()))
}

/// The result of a rule.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Tally {
    /// How many operations or items were looked at.
    judged: u32,
    /// How many of them were harmed.
    harmed: u32,
    /// Whether more may have been harmed.
    is_partial: bool,
}

impl Tally {
    fn add(&mut self, is_harmed: bool) {
        self.judged += 1;
        self.harmed += u32::from(is_harmed);
    }
}

/// Counts a harm, unless nothing has happened that could have suffered it.
fn count(measure: &Measure, history: &History) -> Option<Count> {
    let (harm, tally) = match &measure.rule {
        Rule::LostItems(held) => (Harm::Lost, items::lost(history, held.as_deref())),
        Rule::LostWrites(held) => (Harm::Lost, registers::lost(history, held)),
        Rule::LostUpdates => (Harm::Lost, updates::lost(history)),
        Rule::LostIncrements(counter) => {
            let outcomes = ledger::of(history.testimony).outcomes();
            let harmed = (outcomes.succeeded as u32).saturating_sub(*counter);
            // A failed increment may have taken effect, and so hide the loss of an acknowledged one.
            let is_partial = harmed > 0 && outcomes.failed > 0;
            (Harm::Lost, Tally { judged: outcomes.succeeded as u32, harmed, is_partial })
        }
        Rule::Duplicated(lists) => (Harm::Duplicated, items::duplicated(history, lists)),
        Rule::DuplicatedInReads => (Harm::Duplicated, items::duplicated_in_reads(history)),
        Rule::Reordered(lists) => (Harm::Reordered, items::reordered(history, lists)),
        Rule::StaleValues { tombstone } => (Harm::Stale, registers::stale(history, *tombstone)),
        Rule::StaleLists => (Harm::Stale, items::stale(history)),
        Rule::Skipped { due, done } => {
            let harm = if measure.is_loss { Harm::Lost } else { Harm::Skipped };
            (harm, items::skipped(due, done))
        }
        Rule::Invalid(count) => {
            (Harm::Invalid, Tally { judged: *count, harmed: *count, is_partial: false })
        }
    };

    (tally.judged > 0).then(|| Count {
        harm,
        count: tally.harmed,
        is_partial: tally.is_partial,
        noun: measure.noun.into(),
        verb: measure.verb.unwrap_or(harm.name()).into(),
        allowed_by: measure.allowed_by.map(String::from),
        properties: measure.properties,
    })
}
