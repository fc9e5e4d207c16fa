//! The title: the headline as one short sentence, for large letters.
//!
//! It has the gravest harm with its size, and a second one if there is room. What comes and goes from one frame to the
//! next, such as the number of requests that wait, is left out, so that only its numbers change while a run plays. The
//! faults are named by the sentence below it.
//!
//! ```text
//! 4 of 16 requests failed, and no request has succeeded for 2.49 s
//! 13 requests succeeded, despite the partition
//! ```

use kernel::prose::{self, capital};
use pattern::labels::Labels;
use pattern::ledger;
use run::Sim;
use run::faults;

use super::data::Durability;
use super::{Clause, Kind, Tone, leaders, requests};

/// A second harm is added only up to this many words.
const WORDS_MAX: usize = 20;

/// What a reader takes in first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Title {
    /// Without a full stop.
    pub sentence: String,
    /// The verdict on a property that the sentence is about, such as `known limitation, at 6.062 s`. It may be empty.
    pub verdict: String,
}

impl Title {
    /// The title of these clauses, the gravest first. `is_withstood` says that the system works under the faults in force.
    pub(super) fn of(
        clauses: &[Clause],
        broken_promise: Option<&str>,
        durability: Durability,
        is_withstood: bool,
        sim: &dyn Sim,
        labels: &Labels,
    ) -> Title {
        let Some((first, others)) = clauses.split_first() else { return Title::default() };
        let Title { mut sentence, mut verdict } = first.title.clone();

        let words = |text: &str| text.split(' ').count();
        let fits = |next: &&Clause| {
            (next.kind <= Kind::Outage
                || first.kind == Kind::Guarantee && next.kind == Kind::Backlog)
                && next.title.verdict.is_empty()
                && words(&sentence) + 1 + words(&next.title.sentence) <= WORDS_MAX
        };
        let second = others.iter().find(fits);

        if let Some(promise) = broken_promise {
            let with_promise = |harm: &str| {
                let named = format!("{harm}, and the promise “{promise}” is broken");
                if words(&named) <= WORDS_MAX {
                    named
                } else {
                    format!("{harm}, and a promise is broken")
                }
            };
            match (first.kind, second) {
                // A promise about requests has a count of its own, and two counts would compete.
                (Kind::Guarantee, Some(Clause { kind: Kind::Failures, title, .. })) => {
                    return Title { sentence: with_promise(&title.sentence), verdict };
                }
                // “27 duplicates” does not say of what.
                (Kind::Data, _) => {
                    let verdict =
                        second.map(|next| next.title.sentence.clone()).unwrap_or_default();
                    return Title { sentence: with_promise(&sentence), verdict };
                }
                _ => {}
            }
        }

        // A message counts requests only up to its violation. Without the total, an outage would look small.
        let failures = others.iter().find(|clause| clause.kind == Kind::Failures);
        if let (Kind::Guarantee, None, Some(failures)) = (first.kind, second, failures) {
            verdict = format!("{verdict}; {}", failures.lead);
        }

        let testimony = sim.testimony();
        let ledger = ledger::of(&testimony);
        let succeeded = ledger.outcomes().succeeded;
        // What users got comes before a known limitation, and before work that they do not wait for.
        match (first.kind, first.tone, second) {
            (Kind::Guarantee, Tone::Warning, Some(next)) if next.kind == Kind::Failures => {
                let harm = capital(&next.title.sentence);
                let limitation = in_sentence_case(sentence, &verdict, sim);
                let sentence = labels.sentence(&limitation);
                return Title {
                    sentence: format!("{harm}. {sentence}"),
                    verdict: labels.substitute(&verdict),
                };
            }
            (Kind::Recovered, ..) if let Some(overlap) = leaders::overlap(sim, ledger) => {
                sentence = format!("{sentence}; {overlap}");
            }
            (Kind::Backlog, ..) if is_withstood && succeeded > 0 => {
                sentence =
                    format!("{} succeeded, but {sentence}", prose::count(succeeded, "request"));
            }
            _ => {}
        }

        let ending = match (first.kind, durability, second) {
            (Kind::Well, Durability::Unknown, _) => {
                Some(", but whether data was lost is unknown".into())
            }
            (Kind::Well, ..)
                if let Some(stall) = others.iter().find(|clause| clause.kind == Kind::Backlog) =>
            {
                Some(format!(", but {}", stall.title.sentence))
            }
            (Kind::Well, ..) if let Some(means) = requests::slowdown(sim, ledger) => {
                let [before, during] = means.map(prose::duration);
                Some(format!(", but mean latency rose from {before} to {during} during the fault"))
            }
            (Kind::Well, ..) => {
                withstood(sim, is_withstood).map(|faults| format!(", despite the {faults}"))
            }
            (.., Some(next)) if verdict.is_empty() => {
                Some(format!(", and {}", next.title.sentence))
            }
            // The message of a property has clauses of its own, which another one would blur.
            (.., Some(next)) => Some(format!(". {}", capital(&next.title.sentence))),
            (Kind::Outage, Durability::NothingLost, None) => Some(", but no data was lost".into()),
            (Kind::Waiting, Durability::NothingLost, None) => Some("; no data was lost".into()),
            _ => None,
        };
        sentence.extend(ending);

        let sentence = in_sentence_case(sentence, &verdict, sim);
        Title { sentence: labels.sentence(&sentence), verdict: labels.substitute(&verdict) }
    }
}

/// Names and values keep their case, and in a design the sentence of a promise may begin with any name.
fn in_sentence_case(sentence: String, verdict: &str, sim: &dyn Sim) -> String {
    let first_word = sentence.split([' ', '’', '\'', ',']).next().unwrap_or_default();
    let may_be_name = sim.names().find(first_word).is_some()
        || first_word.contains('=')
        || sim.language().is_some() && !verdict.is_empty();
    if may_be_name { sentence } else { capital(&sentence) }
}

/// One word for the faults in force, or else for those that are over.
fn withstood(sim: &dyn Sim, is_withstood: bool) -> Option<&'static str> {
    let mut episodes = faults::of(sim);
    if episodes.iter().any(|episode| episode.until.is_none()) {
        episodes.retain(|episode| is_withstood && episode.until.is_none());
    } else {
        // A system that nobody has asked during a fault has not withstood it.
        let testimony = sim.testimony();
        let ledger = ledger::of(&testimony);
        episodes.retain(|episode| {
            let mut slots = ledger.series().slots();
            let has_no_users = ledger.outcomes().requests == 0 && episode.lasts_at(episode.from);
            has_no_users || slots.any(|(at, slot)| episode.lasts_at(at) && slot.served > 0)
        });
    }

    let (first, last) = (episodes.first()?, episodes.last()?);
    Some(match first.kind {
        _ if first.action != last.action => "faults",
        faults::Kind::Partition { .. } => "partition",
        faults::Kind::Down if episodes.len() > 1 => "crashes",
        faults::Kind::Down => "crash",
        faults::Kind::Paused => "pause",
        faults::Kind::Slow => "slowdown",
        faults::Kind::Loss => "lossy network",
        _ => "fault",
    })
}
