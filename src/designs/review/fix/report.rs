//! What a search for repairs has found, as data and in words.

use kernel::prose::{count, number};
use kernel::time::Time;
use language::edit::{Cure, Edit};
use scenario::Scenario;

use super::candidate::Candidate;
use super::case::Faults;
use super::hunt::Goal;
use super::price::{Figures, Load, Measurement};
use super::range::Range;
use super::repair::Repair;
use crate::why::Shortfall;

/// The most loads that a price names.
const LOADS: usize = 3;

/// The result of a search.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The violation that is to be repaired; `None` if none was found.
    pub broken: Option<Broken>,
    /// Its cause, as a clause that can follow “because”.
    pub cause: Option<String>,
    /// The id and the name of each other promise that the design breaks under these faults.
    pub also_broken: Vec<(String, String)>,
    /// The cure for that cause: the one that has worked, or else the first that has not failed.
    pub cure: Option<Cure>,
    /// Whether the promise has held with an edit of that cure, or it has no edit to try.
    pub is_cure_named: bool,
    /// Questions whose answer decides whether skipping some calls is a cure.
    pub questions: Vec<String>,
    /// Whether all that is final, and the figures too.
    pub is_diagnosed: bool,
    /// The confirmed repairs, in the order of the table of cures. None is ever withdrawn.
    pub repairs: Vec<Repair>,
    /// Cures that are no repair, each in the size that came closest.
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
    /// All runs but those of `why`.
    pub runs: u64,
    /// Their records, which the budget limits.
    pub records: u64,
    /// The name of the promise that was asked for, if one was.
    pub(super) asked: Option<String>,
    /// Whether cures were left untried.
    pub(super) is_cut_short: bool,
    /// The first later cure that has no edit.
    pub(super) next_cure: Option<Cure>,
    /// The retries with which the promise has held in an experiment of `why`.
    pub(super) persistence: Option<String>,
    pub(super) shortfall: Option<Shortfall>,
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
    let mut lines: Vec<(String, String)> = Vec::new();
    for edit in edits {
        let (subject, text) = (edit.subject(), &edit.text);
        match lines.iter_mut().find(|it| it.0 == subject) {
            Some((_, line)) => {
                *line += &format!("{} {text}", if edit.changes_steps() { ";" } else { "" })
            }
            None => lines.push((subject.clone(), format!("{subject} {text}"))),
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
        let reason = match (&self.error, &self.broken, &self.cure) {
            (Some(error), ..) => return format!("{error}."),
            (_, None, _) => return self.nothing_to_repair(),
            _ if !self.repairs.is_empty() => {
                return format!("{} found.", count(self.repairs.len(), "repair"));
            }
            (_, _, None) if self.unhelpful.is_empty() => "no known cure fits the cause",
            (_, _, Some(Cure { obstacle: Some(obstacle), .. })) => {
                return format!("No edit is offered. {obstacle}");
            }
            (_, _, Some(cure)) if cure.sizes.is_empty() => {
                return "No edit is offered, so this advice was not simulated.".into();
            }
            _ if self.is_cut_short => "the search reached its limit before all cures were tried",
            (_, Some(Broken { is_as_written: false, .. }), _) => {
                "no small edit held under random faults. They last up to half of the run, which can make a shorter deadline impossible to keep"
            }
            _ => "no edit that was tried passed all checks",
        };
        format!("No repair found: {reason}.")
    }

    /// The cure to turn to once no edit of the standard one has held.
    pub fn next_cure(&self) -> Option<&Cure> {
        self.next_cure.as_ref().filter(|_| self.is_complete && self.repairs.is_empty())
    }

    /// What has worked in an experiment, if no edit has.
    pub fn experiment(&self) -> Option<String> {
        let retries =
            self.persistence.as_ref().filter(|_| self.is_complete && self.repairs.is_empty())?;
        Some(format!(
            "A run has shown that the promise holds {retries}. A crash of the caller would still end those retries."
        ))
    }

    /// The cures that no repair carries out, each with its trade-off.
    pub fn advice(&self) -> Vec<String> {
        let is_repair =
            |cure: &&Cure| self.repairs.iter().any(|repair| repair.tactic == cure.tactic);
        let cure = self.cure.iter().filter(|cure| !is_repair(cure)).map(Cure::advice);
        let next =
            self.next_cure().map(|cure| format!("{} This was not simulated.", cure.advice()));
        self.experiment().into_iter().chain(cure).chain(next).collect()
    }

    fn nothing_to_repair(&self) -> String {
        let verdict = match &self.asked {
            Some(name) => format!("“{name}” did not break"),
            None => "no promise broke".into(),
        };
        let random = match self.schedules {
            0 => String::new(),
            runs => format!(
                ", or in {} with random faults, which test correctness and recovery",
                number(runs)
            ),
        };
        format!("Nothing to repair: {verdict} in {} as written{random}.", count(self.seeds, "run"))
    }

    /// The changes that are no repair, in one sentence.
    pub fn did_not_help(&self) -> Option<String> {
        let attempt =
            |Attempt { lines, reason }: &Attempt| format!("“{}” ({reason})", lines.join("; "));
        let all = Vec::from_iter(self.unhelpful.iter().map(attempt));
        (!all.is_empty()).then(|| format!("Tried, and rejected: {}.", all.join("; ")))
    }

    /// Notes why a candidate is no repair. If it has not even helped, the `next` cure takes the place of its own.
    pub(super) fn reject(
        &mut self,
        candidate: &Candidate,
        next: Option<&Cure>,
        baseline: &Measurement,
        goal: &Goal,
    ) {
        let results = &candidate.results;
        let checked = results.checked();
        let still_breaks =
            checked.failure.as_ref().is_some_and(|failure| goal.is_aim(failure.property));
        let has_helped = checked.held() > 0 || results.measurement.relief(baseline, goal).is_some();
        if still_breaks
            && !has_helped
            && self.shortfall.is_none()
            && self.cure.as_ref() == Some(&candidate.cure)
        {
            self.cure = next.cloned().or_else(|| self.next_cure.take());
        }

        let reason = match (&results.objection, &checked.failure) {
            (Some(objection), _) => objection.clone(),
            (_, None) => "most runs end undecided".into(),
            (_, Some(other)) if !goal.is_aim(other.property) => {
                format!("in one run with this edit, another promise breaks: “{}”", other.name)
            }
            (_, Some(failure)) if failure.case.faults == Faults::Lasting => {
                "it only holds if what has failed comes back".into()
            }
            (_, Some(failure)) if Some(failure.case) == goal.longer_case(failure.case) => {
                "it does not hold if the fault lasts longer".into()
            }
            _ if checked.held() > 0 => {
                format!(
                    "the promise held in {}, and then broke in one",
                    count(checked.held(), "run")
                )
            }
            _ => match results.measurement.relief(baseline, goal) {
                Some(relief) => format!("{relief}, but that is not enough for the promise"),
                None if self.shortfall == Some(Shortfall::OtherBlocks) => {
                    "the promise still breaks, but the fault also strikes other blocks".into()
                }
                None => "the promise still breaks".into(),
            },
        };
        self.unhelpful.push(Attempt { lines: lines(candidate.edits()), reason });
    }

    pub(super) fn finish_repair(&mut self, range: Range) {
        if let Some(repair) = self.repairs.last_mut() {
            (repair.range, repair.is_final) = (range, true);
        }
    }
}
