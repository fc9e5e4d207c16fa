//! A repair, with its price, its evidence and its assumptions, as data and in words.

use kernel::prose::{self, count, duration, number};
use kernel::time::Duration;
use language::edit::Edit;
use language::keys::key_name;
use scenario::Scenario;

use super::candidate::{Candidate, Results};
use super::case::DELAY_MAX;
use super::price::{Figures, Measurement};
use super::range::{Limit, Range};
use super::report::{Broken, lines};
use super::side_effects::SideEffects;
use crate::restate::restate;

/// By how many percent three neighbouring quantiles of a latency have to rise, so that it is a price and not chance.
const SLOWER: u64 = 10;
/// From how many thousandths on it is mentioned that more requests fail: without the fault, and with it.
const CALM_LOSS: u64 = 5;
const FAULTY_LOSS: u64 = 50;
/// Of fewer requests, such as those of a cron job, one that is still in flight would make a loss.
const REQUESTS_MIN: u64 = 20;
/// The most terms in a list of faults.
const NAMED_FAULTS: usize = 3;

/// An edit with which the promise has held, and its cause is gone.
#[derive(Clone, Debug)]
pub struct Repair {
    /// What to do, in words and without a full stop.
    pub title: String,
    /// The story of the catalogue that teaches its cure, as `pattern/story`.
    pub story: Option<String>,
    /// What its cure gives up, as a sentence.
    pub trade_off: Option<String>,
    /// The other promises that break with and without it, as sentences.
    pub still_broken: Vec<String>,
    /// Whether its range and limits are known. Nothing else changes once it is listed.
    pub is_final: bool,
    /// The name of its cure.
    pub tactic: String,
    /// Its edits.
    pub edits: Vec<Edit>,
    /// The scenario with the change.
    pub scenario: Scenario,
    /// Its figures without faults.
    pub calm: Figures,
    /// The same with the faults, if there are any.
    pub faulty: Option<Figures>,
    /// The runs with fresh seeds. None of them broke the promise.
    pub runs: u64,
    /// Those that ended over an error budget, by too little to tell.
    pub undecided: u64,
    /// What has to be true of the real system, as a sentence.
    pub assumption: Option<String>,
    /// Its lines of configuration for the design's products.
    pub real_settings: Vec<String>,
    promise: String,
    added_latency: Option<String>,
    /// The replicas, workers, connections and shards that it adds, a phrase each.
    pub resources: Vec<String>,
    warnings: Vec<String>,
    pub(super) range: Range,
    side_effects: SideEffects,
    has_random_faults: bool,
}

impl Repair {
    /// The repair that a confirmed candidate is.
    pub(super) fn of(
        candidate: &Candidate,
        original: &Scenario,
        broken: &Broken,
        before: &Measurement,
    ) -> Option<Repair> {
        let Results { measurement: now, fresh, side_effects, .. } = &candidate.results;
        let (cure, size) = (&candidate.cure, candidate.size()?);
        let stated = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());

        let (checked, daily) = (candidate.results.checked(), now.newly_broken(before));
        let (mut still_broken, mut warnings) = (Vec::new(), losses(now, before));
        let properties = (original.pattern.properties)(&original.setup);
        for (property, (_, name)) in properties.into_iter().enumerate() {
            if checked.still_broken.contains(&property) {
                still_broken.push(name.into());
            } else if checked.traded.contains(&property) && !daily.contains_key(&property) {
                warnings.push(format!("“{name}” breaks, which it did not without the change"));
            }
        }
        warnings
            .extend(daily.values().map(|name| format!("“{name}” now breaks without any fault")));
        warnings.extend(hidden_costs(&size.edits, now.figures(), before.figures()));
        let under_faults =
            side_effects.trade_offs.iter().filter(|(property, _)| !daily.contains_key(property));
        warnings.extend(under_faults.map(|(_, clause)| clause.clone()));
        let added = &side_effects.added;
        warnings.extend((!added.is_empty()).then(|| {
            format!("a review of the edited design has a new finding: {}", prose::list(added))
        }));

        let more_replicas = now.calm.replicas.saturating_sub(before.calm.replicas);
        let replicas = (more_replicas > 0).then(|| count(more_replicas, "more replica"));
        Some(Repair {
            title: cure.words.clone(),
            story: stated(&cure.story),
            trade_off: stated(&cure.trade_off),
            still_broken,
            is_final: false,
            tactic: cure.tactic.clone(),
            edits: size.edits.clone(),
            scenario: restate(original, &size.edits).ok()?,
            calm: now.calm.clone(),
            faulty: now.faulty.clone(),
            runs: fresh.passed,
            undecided: fresh.undecided,
            assumption: stated(&cure.assumes),
            real_settings: size.real_settings.clone(),
            promise: broken.name.clone(),
            added_latency: added_latency(&now.calm, &before.calm),
            resources: replicas.into_iter().chain(size.resources.iter().cloned()).collect(),
            warnings,
            range: Range::default(),
            side_effects: side_effects.clone(),
            has_random_faults: !broken.is_as_written,
        })
    }

    /// What it costs on a day without faults: `+2 ms a request from buyers, 1 more replica`.
    pub fn cost(&self) -> Option<String> {
        let all: Vec<String> = self.added_latency.iter().chain(&self.resources).cloned().collect();
        (!all.is_empty()).then(|| all.join(", "))
    }

    /// Its title with its cost.
    pub fn headline(&self) -> String {
        self.cost().map_or(self.title.clone(), |cost| format!("{}: {cost}", self.title))
    }

    /// Its edits, in a line for each block, edge or operation.
    pub fn lines(&self) -> Vec<String> {
        lines(&self.edits)
    }

    /// What it makes worse: without the faults, with them, or under others.
    pub fn warning(&self) -> Option<String> {
        (!self.warnings.is_empty()).then(|| self.warnings.join(" · "))
    }

    /// The same, a sentence each.
    pub fn drawbacks(&self) -> impl Iterator<Item = String> {
        self.warnings.iter().map(|clause| format!("But {clause}."))
    }

    /// How many runs support it.
    pub fn support(&self) -> String {
        let kind = match self.faulty {
            Some(_) if self.has_random_faults => "random faults".into(),
            Some(_) => format!(
                "this edit, other seeds, and the fault starting up to {} later",
                duration(DELAY_MAX)
            ),
            None => "fresh seeds".into(),
        };
        let (held, runs) = (number(self.runs - self.undecided), count(self.runs, "run"));
        let rest = match self.undecided {
            0 => String::new(),
            undecided => format!("; {} ended undecided", number(undecided)),
        };
        format!("The promise held in {held} of {runs} with {kind}{rest}.")
    }

    /// The lengths and strengths of the fault and the load with which it has held too, as a sentence.
    pub fn range(&self) -> Option<String> {
        self.range.sentence()
    }

    /// The nearest variations with which it has not held, and the other findings about its promise, a clause each.
    pub fn limits(&self) -> Vec<String> {
        let others = self.uncovered().into_iter().chain(self.other_findings());
        self.range.limits.iter().map(Limit::clause).chain(others).collect()
    }

    /// The one of these limits that a reader could take for a failure of the repair, or has not seen in a review.
    pub fn main_limit(&self) -> Option<String> {
        self.uncovered()
            .or(self.other_findings().filter(|_| self.side_effects.other_cause.is_some()))
    }

    fn uncovered(&self) -> Option<String> {
        let findings = &self.side_effects.uncovered;
        (!findings.is_empty()).then(|| {
            format!(
                "the promise now holds without faults, so a review can test it with faults, and finds {}",
                prose::list(findings)
            )
        })
    }

    /// The faults under which its promise still breaks, as a clause.
    fn other_findings(&self) -> Option<String> {
        let SideEffects { remaining, other_cause, .. } = &self.side_effects;
        let first = remaining.first()?;
        // Expected outages break it too, so a count of the rest would be too low.
        let faults = prose::list(&remaining[..remaining.len().min(NAMED_FAULTS)]);
        let rest = if remaining.len() > NAMED_FAULTS { ", among other faults" } else { "" };
        let breaks = format!("“{}” can still break with {faults}{rest}", self.promise);
        Some(match other_cause {
            None => breaks,
            Some(cause) if remaining.len() == 1 => format!("{breaks}, because {cause}"),
            Some(cause) => format!("{breaks}; with {first}, because {cause}"),
        })
    }

    /// How many single faults its review has tried.
    pub fn other_faults_tried(&self) -> u64 {
        self.side_effects.faults
    }

    /// What these faults say for it. What they say against it is in the [warning](Repair::warning) and the
    /// [limits](Repair::limits).
    pub fn other_faults(&self) -> Option<String> {
        let SideEffects {
            faults, was_finding, still_listed, added, uncovered, other_places, ..
        } = &self.side_effects;
        let review = format!("a review of {}", count(*faults, "single fault"));
        match (was_finding, &other_places[..]) {
            _ if *faults == 0 => None,
            _ if let Some(clause) = still_listed => Some(format!(
                "This repairs only a part: {review} still has the finding, since {clause}."
            )),
            (true, []) => Some(format!("With this edit, {review} no longer has the finding.")),
            (true, places) => Some(format!(
                "This repairs one place: {review} still finds the same flaw at {}.",
                prose::list(places)
            )),
            (false, _) => (added.is_empty() && uncovered.is_empty())
                .then(|| format!("It adds no finding to {review}.")),
        }
    }
}

/// Which loads fail more often or take longer.
fn losses(now: &Measurement, before: &Measurement) -> Vec<String> {
    let when = if now.faulty.is_some() { " without the fault" } else { "" };
    let mut all = Vec::new();
    for (now, before) in now.calm.loads.iter().zip(&before.calm.loads) {
        if now.success_of_ended() + CALM_LOSS <= before.success_of_ended() {
            all.push(format!("{} of {} fail{when}", now.failure_rate(), now.name));
        }
        if now.p99.zip(before.p99).is_some_and(|(now, before)| now > 2 * before + 1_000) {
            let (old, new) = (before.latency(), now.latency());
            all.push(format!("p99 of {} rises from {old} to {new}{when}", now.name));
        }
    }

    let faulty = now.faulty.iter().zip(&before.faulty);
    for (now, before) in faulty.flat_map(|(now, before)| now.loads.iter().zip(&before.loads)) {
        if now.success() + FAULTY_LOSS <= before.success() && now.total() >= REQUESTS_MIN {
            let (old, new) = (before.success_rate(), now.success_rate());
            all.push(format!("with the fault, {new} of {} succeed instead of {old}", now.name));
        }
    }
    all
}

/// The most that a load's median latency has risen, or else its p99, as when few of its requests write.
fn added_latency(now: &Figures, before: &Figures) -> Option<String> {
    [(1, "a request from"), (4, "at the p99 of")].into_iter().find_map(|(middle, words)| {
        let loads = now.loads.iter().zip(now.quantiles.iter().zip(&before.quantiles));
        let slower = loads.filter(|(_, (now, before))| {
            (middle - 1..=middle + 1)
                .all(|rank: usize| 100 * now[rank] > (100 + SLOWER) * before[rank])
        });
        let rises = slower.map(|(load, (now, before))| (now[middle] - before[middle], &load.name));
        let (added, name) = rises.max()?;
        Some(format!("+{} {words} {name}", duration(Duration(added))))
    })
}

/// What the success rates do not show: skipped calls, and events that are given up.
fn hidden_costs(edits: &[Edit], now: &Figures, before: &Figures) -> Vec<String> {
    let mut all = Vec::new();
    for (from, to, setting) in edits.iter().filter_map(Edit::of_edge) {
        let calls = now.edges.iter().find(|edge| edge.name == format!("{from} -> {to}"));
        if let Some(calls) = calls.filter(|_| setting.key == key_name::FALLBACK) {
            let share = calls.failure_rate();
            all.push(format!(
                "over the whole test run, {share} of the calls {} are skipped",
                prose::edge(&calls.name)
            ));
        }
    }
    if now.dead_letters > before.dead_letters {
        all.push(format!("a run leaves {}", count(now.dead_letters, "dead letter")));
    }
    all
}
