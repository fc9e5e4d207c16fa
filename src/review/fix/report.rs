//! What a search for repairs has found, as data and in words.

use kernel::time::Time;
use language::edit::{Target, changes_steps};
use pattern::architecture::Architecture;
use pattern::tactics::Edit;
use scenario::Scenario;

use super::candidates::{Candidate, State};
use super::price::{FALLBACK, Figures, Load, Measurement, percent};
use super::restate::restate;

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
    /// Obvious changes that are no repair. Without any repair, those that came closest are first.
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
    warnings: Vec<String>,
    has_random_faults: bool,
}

/// A change that is no repair.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// Its edits, one a line.
    pub lines: Vec<String>,
    /// Why it is none.
    pub reason: String,
}

fn lines(edits: &[Edit]) -> Vec<String> {
    let mut lines: Vec<(&str, String)> = Vec::new();
    for edit @ Edit { subject, text, .. } in edits {
        match lines.iter_mut().find(|it| it.0 == subject) {
            Some((_, line)) => {
                *line += &format!("{} {text}", if changes_steps(edit) { ";" } else { "" })
            }
            None => lines.push((subject, format!("{subject} {text}"))),
        }
    }
    lines.into_iter().map(|it| it.1).collect()
}

/// A number with its noun: `2,000 runs`.
pub fn counted(count: u64, noun: &str) -> String {
    format!("{} {noun}{}", grouped(count), if count == 1 { "" } else { "s" })
}

fn grouped(count: u64) -> String {
    if count < 1_000 {
        count.to_string()
    } else {
        format!("{},{:03}", grouped(count / 1_000), count % 1_000)
    }
}

impl Figures {
    /// The success rate and p99 of each load. Of many, only those with the lowest success rates are named.
    pub fn sentence(&self) -> String {
        let mut loads: Vec<&Load> = self.loads.iter().filter(|it| it.requests > 0).collect();
        if loads.len() > LOADS {
            loads.sort_by_key(|it| it.success());
        }
        let named = loads.iter().take(LOADS);
        let mut parts: Vec<String> = named
            .map(|it| format!("{} {}, p99 {}", it.name, it.success_rate(), it.latency()))
            .collect();
        if loads.len() > LOADS {
            parts.push(counted((loads.len() - LOADS) as u64, "more load"));
        }
        parts.join(" · ")
    }
}

impl Repair {
    /// Its edits, in a line for each block, edge or operation.
    pub fn lines(&self) -> Vec<String> {
        lines(&self.edits)
    }

    /// What users get with the faults, and the replicas that it takes.
    pub fn price(&self) -> String {
        let figures = self.faulty.as_ref().unwrap_or(&self.calm).sentence();
        match self.more_replicas {
            0 => figures,
            more => format!("{figures} · {}", counted(more, "more replica")),
        }
    }

    /// What it makes worse, above all without the faults.
    pub fn warning(&self) -> Option<String> {
        let rewritten =
            self.rewritten_action.iter().map(|(old, new)| format!("“{old}” becomes “{new}”"));
        let all: Vec<String> = self.warnings.iter().cloned().chain(rewritten).collect();
        (!all.is_empty()).then(|| all.join(" · "))
    }

    /// How many runs support it.
    pub fn support(&self) -> String {
        self.support_after("Held")
    }

    fn support_after(&self, opening: &str) -> String {
        let kind = match self.faulty {
            Some(_) if self.has_random_faults => "random faults",
            Some(_) => "this fault",
            None => "fresh seeds",
        };
        let held = format!(
            "{opening} in {} of {} with {kind}",
            grouped(self.runs - self.undecided),
            counted(self.runs, "run")
        );
        match self.undecided {
            0 => format!("{held}."),
            undecided => format!("{held}; {} ended undecided.", grouped(undecided)),
        }
    }
}

impl Report {
    /// The result in a sentence or two.
    pub fn summary(&self) -> String {
        let tried = format!("{} in {}", counted(self.changes, "change"), counted(self.runs, "run"));
        match (&self.error, &self.broken, self.repairs.len() as u64) {
            (Some(error), ..) => format!("{error}."),
            (_, None, _) => format!(
                "Nothing to repair: no promise broke in {} as written, or in {} with random faults, which test correctness and recovery.",
                counted(self.seeds, "run"),
                grouped(self.schedules)
            ),
            (_, Some(broken), 0) if !broken.is_as_written => format!(
                "No repair found among {tried}. Random faults last up to half of the run, which can make a shorter deadline impossible to keep."
            ),
            (.., 0) => format!("No repair found among {tried}."),
            (.., found) => format!("{} found among {tried}.", counted(found, "repair")),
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

    /// The changes that did not help, in one sentence.
    pub fn did_not_help(&self) -> Option<String> {
        let all: Vec<String> = self.unhelpful.iter().map(|it| it.lines.join(" and ")).collect();
        (!all.is_empty()).then(|| format!("Did not help: {}.", all.join("; ")))
    }
}

/// The repair that a candidate is.
pub(super) fn repair(
    it: &Candidate,
    original: &Scenario,
    broken: &Broken,
    before: &Measurement,
) -> Option<Repair> {
    let State::Holds(now, _) = &it.state else { return None };
    let edits = it.changes();
    let (scenario, mut example) =
        (restate(original, &edits).ok()?, restate(&broken.scenario, &edits).ok()?);
    // They tell of the violation.
    example.notes.clear();
    example.title.clone_from(&original.title);
    let warnings = warnings(now, before, &edits, &scenario.architecture()?);
    let actions = |it: &Scenario| it.write_actions(&it.setup.actions);
    let moved = actions(original).into_iter().zip(actions(&scenario)).find(|(old, new)| old != new);
    Some(Repair {
        tactics: it.tactics().into_iter().map(String::from).collect(),
        edits,
        scenario,
        example,
        calm: now.calm.clone(),
        faulty: now.faulty.clone(),
        runs: it.passed,
        undecided: it.undecided,
        more_replicas: now.calm.replicas.saturating_sub(before.calm.replicas),
        rewritten_action: moved.map(|(old, new)| (old.1, new.1)),
        warnings,
        has_random_faults: !broken.is_as_written,
    })
}

/// What a change makes worse, or hides from the success rates.
fn warnings(
    now: &Measurement,
    before: &Measurement,
    edits: &[Edit],
    design: &Architecture,
) -> Vec<String> {
    let when = if now.faulty.is_some() { " without the fault" } else { "" };
    let mut all = Vec::new();
    for (now, before) in now.calm.loads.iter().zip(&before.calm.loads) {
        if now.success() + 5 <= before.success() {
            all.push(format!("{} of {} fail{when}", percent(1_000 - now.success()), now.name));
        }
        if now.p99.zip(before.p99).is_some_and(|(now, before)| now > 2 * before + 1_000) {
            all.push(format!(
                "p99 of {} rises from {} to {}{when}",
                now.name,
                before.latency(),
                now.latency()
            ));
        }
    }
    let [now, before] = [now, before].map(|it| it.faulty.as_ref().unwrap_or(&it.calm));
    for edit in edits.iter().filter(|it| it.key == FALLBACK) {
        let edge = edge_of(edit, design).and_then(|index| now.edges.get(index));
        all.extend(edge.map(|it| {
            format!("{} of the calls {} are skipped", percent(1_000 - it.success()), it.name)
        }));
    }
    if now.dead_letters > before.dead_letters {
        all.push(format!("{} in a run", counted(now.dead_letters, "dead letter")));
    }
    all
}

/// The index of the edge that an edit changes.
fn edge_of(edit: &Edit, design: &Architecture) -> Option<usize> {
    let Target::Edge { from, to } = Target::decode(edit)? else { return None };
    let index = |name: &str| design.blocks.iter().position(|block| block.name == name);
    design.edge_between(index(from)?, index(to)?)
}

/// The obvious changes that are no repair; with `closest`, after those that have passed the most runs.
pub(super) fn attempts(candidates: &[Candidate], broken: &Broken, closest: bool) -> Vec<Attempt> {
    let nearness = |it: &Candidate| match &it.state {
        State::Failed(failure) => 2 * it.passed + u64::from(failure.keeps_aim),
        _ => 2 * it.passed,
    };
    let mut near: Vec<&Candidate> =
        candidates.iter().filter(|it| closest && !it.is_obvious && nearness(it) > 0).collect();
    near.sort_by_key(|it| std::cmp::Reverse(nearness(it)));
    near.truncate(ATTEMPTS / 2);
    let attempt = |it: &Candidate| {
        let reason = match &it.state {
            State::Failed(failure) if failure.property != broken.property => {
                format!("“{}” breaks", failure.name)
            }
            State::Failed(_) if it.passed > 0 => {
                format!("it holds in {}, and then breaks", counted(it.passed, "run"))
            }
            State::Failed(_) => "it still breaks".into(),
            State::Refused(reason) => reason.clone(),
            _ => return None,
        };
        Some(Attempt { lines: lines(&it.changes()), reason })
    };
    near.into_iter()
        .chain(candidates.iter().filter(|it| it.is_obvious))
        .filter_map(attempt)
        .take(ATTEMPTS)
        .collect()
}
