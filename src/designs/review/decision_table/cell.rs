//! A cell of the table: its runs, the one that stands for them, and what it says.
//!
//! That is the median run. But damage to data is rare and permanent, so if any run has some, it is the worst.

use std::cmp::Reverse;
use std::sync::Arc;

use kernel::prose;
use kernel::time::{Duration, Time};
use observer::{Kind, Summary, Tone};
use pattern::statistics::Histogram;
use scenario::Scenario;
use scenario::pins::same_setup;
use search::whatif::{Counts, Ended, Repeats, SEEDS, seeded};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// With its first seed. The error says why the question does not apply to the option.
    pub run: Result<Arc<Scenario>, String>,
    is_faultless: bool,
    pub(super) outcomes: [Option<Result<Outcome, String>>; SEEDS],
}

/// What has come of a run. Times are in microseconds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    pub tally: Summary,
    /// The promises that the design states.
    pub promises: Vec<String>,
    /// Those that the run breaks, also implied ones.
    pub broken: Vec<String>,
    /// Of the requests of all loads.
    pub p99: Option<u64>,
    /// An early time at which the gravest harm has its final size.
    pub moment: u64,
}

/// What a cell says.
#[derive(Clone, Debug, PartialEq)]
pub struct Words {
    pub text: String,
    /// Such as the next harm.
    pub details: Vec<String>,
    /// What the other runs of the cell have shown.
    pub caveat: Option<String>,
    pub tone: Tone,
    pub is_broken: bool,
}

impl Words {
    fn neutral(text: &str, reason: &str) -> Words {
        Words {
            text: text.into(),
            details: vec![reason.into()],
            caveat: None,
            tone: Tone::Neutral,
            is_broken: false,
        }
    }

    /// Its first line, with the mark of a broken promise.
    pub fn marked(&self) -> String {
        format!("{}{}", if self.is_broken { "✗ " } else { "" }, self.text)
    }

    /// All of it in one line.
    pub fn line(&self) -> String {
        [vec![self.marked()], self.details.clone(), Vec::from_iter(self.caveat.clone())]
            .concat()
            .join(" · ")
    }
}

impl Cell {
    pub(super) fn new(run: Result<Arc<Scenario>, String>, is_faultless: bool) -> Cell {
        Cell { run, is_faultless, outcomes: Default::default() }
    }

    pub fn open_runs(&self) -> usize {
        if self.run.is_ok() { self.outcomes.iter().filter(|own| own.is_none()).count() } else { 0 }
    }

    pub(super) fn finished(&self) -> impl Iterator<Item = &Outcome> {
        self.outcomes.iter().flatten().flatten()
    }

    pub fn has_run_of(&self, other: &Cell) -> bool {
        match (&self.run, &other.run) {
            (Ok(own), Ok(other)) => {
                (own.until, &own.given_names) == (other.until, &other.given_names)
                    && same_setup(&own.setup, &other.setup)
            }
            (own, other) => own.is_err() && other.is_err(),
        }
    }

    /// The outcome that stands for all, with the index of its seed.
    pub fn shown(&self) -> Option<(usize, &Outcome)> {
        let outcomes = self.outcomes.iter().map(|outcome| outcome.as_ref()?.as_ref().ok());
        let mut all = Vec::from_iter(outcomes.collect::<Option<Vec<_>>>()?.into_iter().enumerate());
        all.sort_by_key(|(_, Outcome { tally, broken, p99, .. })| {
            let size = if tally.harms.is_empty() { p99.unwrap_or(0) } else { tally.size };
            (!tally.has_damaged_data, Reverse(broken.len()), tally.tone, tally.kind, Reverse(size))
        });
        Some(all[if all[0].1.tally.has_damaged_data { 0 } else { SEEDS / 2 }])
    }

    /// That run, and the moment of its harm.
    pub fn shown_run(&self) -> Option<(Scenario, Time)> {
        let (index, outcome) = self.shown()?;
        Some((seeded(self.run.as_ref().ok()?, index), Time(outcome.moment)))
    }

    /// What it says, unless some runs are still to be made.
    pub fn words(&self) -> Option<Words> {
        if let Err(reason) = &self.run {
            return Some(Words::neutral("Does not apply", reason));
        }
        let outcomes = || self.outcomes.iter().flatten();
        if let Some(reason) = outcomes().find_map(|outcome| outcome.as_ref().err()) {
            return Some(Words::neutral("No result", reason));
        }

        let (_, Outcome { tally, broken, p99, .. }) = self.shown()?;
        let p99 = p99.filter(|_| self.is_faultless).map(|p99| prose::duration(Duration(p99)));
        let is_harmed = tally.tone <= Tone::Warning;
        let (entries, tone) = match (&tally.harms[..], p99) {
            // A design that fails by itself may well be fast.
            ([harm, ..], Some(p99)) if is_harmed => (vec![harm.clone(), p99], tally.tone),
            (_, Some(p99)) => (vec![p99], Tone::Neutral),
            ([], None) if tally.kind == Kind::Undecided => {
                (vec!["Nothing served".into()], tally.tone)
            }
            ([], None) => {
                let verdict = if tally.tone == Tone::Good { "No harm" } else { "Nothing failed" };
                ([verdict.into()].into_iter().chain(tally.remark.clone()).collect(), tally.tone)
            }
            (harms, None) => {
                // Two kinds of damage to a few requests must not hide that thousands have failed.
                let is_shown =
                    |(index, _): &(usize, _)| *index < 2 || tally.disruption == Some(*index);
                let shown = harms.iter().enumerate().filter(is_shown).map(|(_, harm)| harm.clone());
                (shown.collect(), tally.tone.min(Tone::Neutral))
            }
        };

        let mut words = Words {
            text: prose::capital(&entries[0]),
            details: entries[1..].to_vec(),
            caveat: None,
            tone,
            is_broken: !broken.is_empty(),
        };
        // The median must not hide what the other runs have shown.
        let count = |has: fn(&Outcome) -> bool| self.finished().filter(|own| has(own)).count();
        let breaking = count(|own| !own.broken.is_empty());
        let harmed = count(|own| own.tally.tone <= Tone::Warning);
        if tally.has_damaged_data {
            let damaged = count(|own| own.tally.has_damaged_data);
            words.caveat = Some(format!("data damaged in {damaged} of {SEEDS} runs"));
        } else if broken.is_empty() && breaking > 0 {
            words.caveat = Some(format!("a promise broke in {breaking} of {SEEDS} runs"));
            words.tone = tone.min(Tone::Warning);
        } else if !is_harmed && harmed > 0 {
            words.caveat = Some(format!("harm in {harmed} of {SEEDS} runs"));
            words.tone = tone.min(Tone::Neutral);
        }
        Some(words)
    }
}

impl Outcome {
    /// The outcome of a cell's run under the seed with this index.
    pub(super) fn of(scenario: &Scenario, index: usize) -> Result<Outcome, String> {
        let has_same_lead = |early: &Counts, end: &Counts| {
            (early.tally.kind, early.tally.size) == (end.tally.kind, end.tally.size)
        };
        let (Ended { sim, counts }, moment) =
            Repeats::whole(scenario).watch(index, has_same_lead)?;
        let Counts { results, tally, .. } = counts;

        let lines = crate::restate::lines(scenario);
        let (mut promises, mut broken) = (Vec::new(), Vec::new());
        for (index, found) in results.iter().enumerate() {
            if sim.language().is_some_and(|language| language.states(&lines, index)) {
                promises.push(found.property.name.to_string());
            }
            if found.result.is_broken() {
                broken.push(found.property.name.to_string());
            }
        }

        let mut latency = Histogram::default();
        for load in sim.statistics().iter().filter(|part| part.kind == "load") {
            latency.merge(&load.latency);
        }
        let p99 = latency.quantile(990).map(|p99| p99.0);
        Ok(Outcome { moment: moment.0, p99, tally, promises, broken })
    }
}
