//! What a search for repairs has found, as data and in words.

use kernel::prose::{count, duration, number};
use kernel::time::Time;
use language::edit::Edit;
use scenario::Scenario;

use super::candidate::{Candidate, State, distinct};
use super::case::faults;
use super::price::{Figures, Load};
use super::range::Limit;
use super::repair::Repair;

/// The most changes that are listed although they did not help.
const ATTEMPTS: usize = 6;
/// The most loads that a price names.
const LOADS: usize = 3;

/// The result of a search.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The violation that is to be repaired; `None` if none was found.
    pub broken: Option<Broken>,
    /// The repairs, the best first.
    pub repairs: Vec<Repair>,
    /// Changes that no edit can express, a few sentences each: a batch for a loop of queries, another partition key.
    pub advice: Vec<String>,
    /// Questions whose answer decides whether skipping some calls is a repair.
    pub questions: Vec<String>,
    /// Changes that are no repair: any that an earlier report has listed as one, and obvious ones. Without any repair,
    /// also those that came closest.
    pub unhelpful: Vec<Attempt>,
    /// The properties that were not checked under these faults, as sentences.
    pub unjudged: Vec<String>,
    /// The figures of the design as it is, without faults.
    pub calm: Figures,
    /// The same with the faults, if there are any.
    pub faulty: Option<Figures>,
    /// Why the search could not go on.
    pub error: Option<String>,
    /// Whether the search has ended.
    pub is_complete: bool,
    /// The runs of the scenario as it is written that broke nothing.
    pub seeds: u64,
    /// The same with random faults.
    pub schedules: u64,
    /// The changes that were tried.
    pub changes: u64,
    /// All runs.
    pub runs: u64,
    /// Their records, which the budget limits.
    pub records: u64,
}

/// A violation of the design as it is.
#[derive(Clone, Debug)]
pub struct Broken {
    /// The index of the property.
    pub property: usize,
    /// The property as a sentence.
    pub name: String,
    /// What is wrong.
    pub reason: String,
    /// When it is violated, or found to be stuck.
    pub at: Time,
    /// The counter-example.
    pub scenario: Scenario,
    /// Whether the scenario's own actions are enough. Otherwise a search has added faults.
    pub is_as_written: bool,
}

/// A change that is no repair.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// Its edits, one a line.
    pub lines: Vec<String>,
    /// Why it is none.
    pub reason: String,
}

/// Edits in a line for each block, edge or operation.
pub(super) fn lines(edits: &[Edit]) -> Vec<String> {
    let mut lines: Vec<(&str, String)> = Vec::new();
    for edit in edits {
        let pattern::tactics::Edit { subject, text, .. } = edit.printed();
        match lines.iter_mut().find(|it| it.0 == subject) {
            Some((_, line)) => {
                *line += &format!("{} {text}", if edit.changes_steps() { ";" } else { "" })
            }
            None => lines.push((subject, format!("{subject} {text}"))),
        }
    }
    lines.into_iter().map(|it| it.1).collect()
}

impl Figures {
    /// The success rate and p99 of each load. Of many, only those with the lowest success rates are named.
    pub fn sentence(&self) -> String {
        let mut loads: Vec<&Load> = self.loads.iter().filter(|it| it.requests > 0).collect();
        if loads.len() > LOADS {
            loads.sort_by_key(|it| it.success());
        }
        let named = loads.iter().take(LOADS);
        let mut parts: Vec<String> = named.map(|load| load.summary()).collect();
        if loads.len() > LOADS {
            parts.push(count(loads.len() - LOADS, "more load"));
        }
        parts.join(" · ")
    }
}

impl Report {
    /// The result in a sentence or two.
    pub fn summary(&self) -> String {
        let tried = format!("{} in {}", count(self.changes, "change"), count(self.runs, "run"));
        match (&self.error, &self.broken, self.repairs.len() as u64) {
            (Some(error), ..) => format!("{error}."),
            (_, None, _) => format!(
                "Nothing to repair: no promise broke in {} as written, or in {} with random faults, which test correctness and recovery.",
                count(self.seeds, "run"),
                number(self.schedules)
            ),
            (_, Some(broken), 0) if !broken.is_as_written => format!(
                "No repair found among {tried}. Random faults last up to half of the run, which can make a shorter deadline impossible to keep."
            ),
            (.., 0) => format!("No repair found among {tried}."),
            (.., found) => format!("{} found among {tried}.", count(found, "repair")),
        }
    }

    /// How many runs support each repair, if that is the same for all.
    pub fn common_support(&self) -> Option<String> {
        let (first, others) = self.repairs.split_first()?;
        let is_common = others
            .iter()
            .all(|other| other.runs == first.runs && other.undecided == first.undecided);
        is_common.then(|| first.support_after(if others.is_empty() { "Held" } else { "Each held" }))
    }

    /// The changes that are no repair, in one sentence.
    pub fn did_not_help(&self) -> Option<String> {
        let all: Vec<String> = self.unhelpful.iter().map(|it| it.lines.join(" and ")).collect();
        (!all.is_empty()).then(|| format!("Tried and rejected: {}.", all.join("; ")))
    }
}

/// For each edge whose calls a change has skipped with success, whether they may be.
pub(super) fn questions(candidates: &[Candidate]) -> Vec<String> {
    let mut asked = Vec::new();
    let question = |candidate: &Candidate| {
        let (from, to, _) = candidate.skip()?.of_edge()?;
        let edge = format!("edge {from} -> {to}");
        (!asked.contains(&edge)).then(|| asked.push(edge.clone()))?;
        Some(format!(
            "Can {from} respond without {to}? If so, write “{edge} optional”: with “{}” the promises held in {}.",
            lines(&candidate.edits()).join("” and “"),
            count(candidate.passed - candidate.undecided, "run")
        ))
    };

    let mut skipping: Vec<&Candidate> =
        candidates.iter().filter(|candidate| matches!(candidate.state, State::Question)).collect();
    skipping.sort_by_key(|candidate| candidate.parts.len());
    skipping.into_iter().filter_map(question).collect()
}

/// Why a candidate is no repair; `None` if it is one, or is still open.
fn objection(candidate: &Candidate, broken: &Broken) -> Option<String> {
    let failure = match &candidate.state {
        State::Failed(failure) => failure,
        State::Refused(reason) => return Some(reason.clone()),
        _ => return candidate.dossier()?.range.as_ref()?.damage().map(Limit::clause),
    };
    let (delay, runs) = (failure.case.delay(), count(candidate.passed, "run"));
    let is_delayed = delay.0 > 0 && faults(&broken.scenario).next().is_some();
    let delay = duration(delay);
    Some(if failure.property != broken.property {
        format!("“{}” breaks", failure.name)
    } else if is_delayed && candidate.passed > 0 {
        format!("it holds in {runs}, and then breaks with another seed and the fault {delay} later")
    } else if is_delayed {
        format!("it breaks with another seed and the fault {delay} later")
    } else if candidate.passed > 0 {
        format!("it holds in {runs}, and then breaks")
    } else {
        "it still breaks".into()
    })
}

/// The changes that are no repair: those that were listed as one, with `closest` those that have passed the most runs, and
/// the obvious ones.
pub(super) fn attempts(candidates: &[Candidate], broken: &Broken, closest: bool) -> Vec<Attempt> {
    let nearness = |it: &Candidate| match &it.state {
        State::Failed(failure) => 2 * it.passed + u64::from(failure.keeps_aim),
        _ => 2 * it.passed,
    };
    let mut near: Vec<&Candidate> =
        candidates.iter().filter(|it| closest && !it.is_obvious && nearness(it) > 0).collect();
    near.sort_by_key(|it| std::cmp::Reverse(nearness(it)));
    near.truncate(ATTEMPTS / 2);
    let attempt = |candidate: &Candidate| {
        Some(Attempt { lines: lines(&candidate.edits()), reason: objection(candidate, broken)? })
    };
    let withdrawn = candidates.iter().filter(|candidate| candidate.was_listed);
    let obvious = candidates.iter().filter(|candidate| candidate.is_obvious);
    let all = withdrawn.chain(near).chain(obvious).filter(|candidate| candidate.skip().is_none());

    let mut attempts = distinct(all.filter_map(attempt));
    attempts.truncate(ATTEMPTS);
    attempts
}
