//! A repair, with its price, its evidence and its assumptions, as data and in words.

use kernel::prose::{self, count, duration, number};
use language::edit::Edit;
use scenario::Scenario;

use super::candidate::{Candidate, Dossier, distinct};
use super::case::DELAY_MAX;
use super::price::{Figures, Load, Measurement};
use super::range::{Limit, Range};
use super::report::{Broken, lines};
use super::restate::restate;
use super::side_effects::{NewFinding, SideEffects};

/// From how many thousandths on it is mentioned that more requests fail: without the fault, and with it.
const CALM_LOSS: u64 = 5;
const FAULTY_LOSS: u64 = 50;

/// A change with which the promises have held.
#[derive(Clone, Debug)]
pub struct Repair {
    /// The names of its tactics.
    pub tactics: Vec<String>,
    /// Its edits.
    pub edits: Vec<Edit>,
    /// The scenario with the change.
    pub scenario: Scenario,
    /// The counter-example with the change.
    pub example: Scenario,
    /// Its figures without faults.
    pub calm: Figures,
    /// The same with the faults, if there are any.
    pub faulty: Option<Figures>,
    /// The runs with fresh seeds. None of them broke a promise.
    pub runs: u64,
    /// Those that ended over an error budget, by too little to tell.
    pub undecided: u64,
    /// How many more nodes run without faults.
    pub more_replicas: u64,
    /// The first action that it rewrites, before and after: a block's only node gets another name with replicas.
    pub rewritten_action: Option<(String, String)>,
    /// What has to be true of the real system, a sentence each.
    pub assumptions: Vec<String>,
    /// What the products of the design's profiles call its edits, a sentence each.
    pub real_settings: Vec<String>,
    prices: Vec<String>,
    warnings: Vec<String>,
    range: Range,
    side_effects: SideEffects,
    has_random_faults: bool,
}

impl Repair {
    /// The repair that a candidate is, if it has passed its review.
    pub(super) fn of(
        candidate: &Candidate,
        original: &Scenario,
        broken: &Broken,
        before: &Measurement,
    ) -> Option<Repair> {
        let Dossier { measurement: now, range, side_effects, .. } = candidate.dossier()?;
        let edits = candidate.edits();
        let scenario = restate(original, &edits).ok()?;
        let mut example = restate(&broken.scenario, &edits).ok()?;
        // They tell of the violation.
        example.notes.clear();
        example.title.clone_from(&original.title);

        let actions = |scenario: &Scenario| scenario.write_actions(&scenario.setup.actions);
        let moved =
            actions(original).into_iter().zip(actions(&scenario)).find(|(old, new)| old != new);
        let appraisals = || candidate.parts.iter().map(|part| &part.appraisal);
        let assumptions = appraisals().map(|it| it.assumption.clone()).filter(|it| !it.is_empty());

        Some(Repair {
            tactics: candidate.tactics().into_iter().map(String::from).collect(),
            edits,
            scenario,
            example,
            calm: now.calm.clone(),
            faulty: now.faulty.clone(),
            runs: candidate.passed,
            undecided: candidate.undecided,
            more_replicas: now.calm.replicas.saturating_sub(before.calm.replicas),
            rewritten_action: moved.map(|((_, old), (_, new))| (old, new)),
            assumptions: distinct(assumptions),
            real_settings: distinct(appraisals().filter_map(|it| it.real_setting.clone())),
            prices: appraisals().filter_map(|it| Some(it.price.as_ref()?.text.clone())).collect(),
            warnings: [losses(now, before), hidden_costs(candidate, now, before)].concat(),
            range: range.clone()?,
            side_effects: side_effects.clone()?,
            has_random_faults: !broken.is_as_written,
        })
    }

    /// Its edits, in a line for each block, edge or operation.
    pub fn lines(&self) -> Vec<String> {
        lines(&self.edits)
    }

    /// The replicas, workers, connections and shards that it adds, a phrase each.
    pub fn resources(&self) -> Vec<String> {
        let replicas = (self.more_replicas > 0).then(|| count(self.more_replicas, "more replica"));
        replicas.into_iter().chain(self.prices.iter().cloned()).collect()
    }

    /// What users get with the faults, and the resources that it takes.
    pub fn price(&self) -> String {
        let figures = self.faulty.as_ref().unwrap_or(&self.calm).sentence();
        [vec![figures], self.resources()].concat().join(" · ")
    }

    /// What it makes worse: without the faults, with them, or under others.
    pub fn warning(&self) -> Option<String> {
        let findings = self.side_effects.findings.iter().map(NewFinding::clause);
        let rewritten =
            self.rewritten_action.iter().map(|(old, new)| format!("“{old}” becomes “{new}”"));
        let all: Vec<String> =
            self.warnings.iter().cloned().chain(findings).chain(rewritten).collect();
        (!all.is_empty()).then(|| all.join(" · "))
    }

    /// How many runs support it.
    pub fn support(&self) -> String {
        self.support_after("Held")
    }

    pub(super) fn support_after(&self, opening: &str) -> String {
        let kind = match self.faulty {
            Some(_) if self.has_random_faults => "random faults".into(),
            Some(_) => format!("fresh seeds and the fault up to {} later", duration(DELAY_MAX)),
            None => "fresh seeds".into(),
        };
        let (held, runs) = (number(self.runs - self.undecided), count(self.runs, "run"));
        match self.undecided {
            0 => format!("{opening} in {held} of {runs} with {kind}."),
            undecided => {
                format!(
                    "{opening} in {held} of {runs} with {kind}; {} ended undecided.",
                    number(undecided)
                )
            }
        }
    }

    /// The lengths and strengths of the fault and the load with which it has held too, as a sentence.
    pub fn range(&self) -> Option<String> {
        self.range.sentence()
    }

    /// The nearest variations with which it has not held, a clause each.
    pub fn limits(&self) -> Vec<String> {
        self.range.limits.iter().map(Limit::clause).collect()
    }

    /// Under how many other faults it was compared with the design as it is.
    pub fn other_faults_tried(&self) -> u64 {
        self.side_effects.faults
    }

    /// That these faults have shown nothing new, as a sentence. What they do show is in the [warning](Repair::warning).
    pub fn other_faults(&self) -> Option<String> {
        let SideEffects { faults, findings, .. } = &self.side_effects;
        (*faults > 0 && findings.is_empty()).then(|| {
            format!(
                "Broke nothing new under {} of the parts that it changes.",
                count(*faults, "single fault")
            )
        })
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
        if now.success() + FAULTY_LOSS <= before.success() {
            let (old, new) = (before.success_rate(), now.success_rate());
            all.push(format!("with the fault, {new} of {} succeed instead of {old}", now.name));
        }
    }
    all
}

/// What the success rates do not show: skipped calls, locks that are held during calls, and events that are given up.
fn hidden_costs(candidate: &Candidate, now: &Measurement, before: &Measurement) -> Vec<String> {
    fn edge<'a>(figures: &'a Figures, name: &str) -> Option<&'a Load> {
        figures.edges.iter().find(|edge| edge.name == name)
    }
    let [faulty, faulty_before] = [now, before].map(|it| it.faulty.as_ref().unwrap_or(&it.calm));
    let mut all = Vec::new();

    for part in &candidate.parts {
        if let Some((from, to, setting)) = part.edit.of_edge()
            && setting.key == "fallback"
            && let Some(calls) = edge(faulty, &format!("{from} -> {to}"))
        {
            let share = calls.failure_rate();
            all.push(format!("{share} of the calls {} are skipped", prose::edge(&calls.name)));
        }
        if let Some(calls) =
            part.appraisal.locks_across.as_ref().and_then(|name| edge(&now.calm, name))
        {
            let each_minute = 60_000_000 / calls.p99.unwrap_or_default().max(1);
            let rate = match each_minute {
                ..90 => format!("{} a minute", count(each_minute, "request")),
                _ => format!("{} a second", count((each_minute + 30) / 60, "request")),
            };
            all.push(format!(
                "it holds row locks during the calls {}, and at their p99 of {} a row serves about {rate}",
                prose::edge(&calls.name),
                calls.latency()
            ));
        }
    }
    if faulty.dead_letters > faulty_before.dead_letters {
        all.push(format!("{} in a run", count(faulty.dead_letters, "dead letter")));
    }
    all
}
