//! What a change does to a design, as data, and in the sentences that the comment and the annotations
//! share. All texts here are plain, and contain the user's names.

use super::noise::{Shift, Tally, Trend};
use super::promises::Edit;
use super::seeds::Metrics;
use crate::problems::Problem;
use kernel::action::Ppm;
use kernel::prose::{count, duration, durations};
use kernel::time::Duration;
use pattern::macros::choices;
use review::findings::{Entry, Harm};
use serde::Serialize;

/// The most faults that a sentence names.
const FAULTS_NAMED: usize = 3;

/// The review of a design, or of one of its branches.
#[derive(Default, Serialize)]
#[serde(tag = "type", rename = "design")]
pub struct Design {
    /// Its path in the repository.
    pub file: String,
    /// The name of its block, in a document.
    pub block: Option<String>,
    /// `None` for the trunk.
    pub branch: Option<String>,
    /// `None` if it is deleted or ignored.
    pub line: Option<u32>,
    /// What the change did to it.
    pub status: Status,
    /// Whether it counts as new only because its earlier version does not run.
    #[serde(skip)]
    pub has_unusable_base: bool,
    /// Its earlier file and block, if it was moved or renamed.
    pub was: Option<String>,
    /// Opens both versions side by side.
    pub link: Option<String>,
    /// The promises of either version.
    pub promises: Vec<PromiseChange>,
    /// The results that differ under single faults, regressions first.
    pub faults: Vec<FaultChange>,
    /// The findings that are new or newly accepted.
    #[serde(rename = "findings")]
    pub finding_changes: Vec<FindingChange>,
    /// Why `check` newly fails its file although no promise is broken. That fails the review too.
    pub objections: Vec<String>,
    /// The titles of the base's findings that are gone.
    pub resolved: Vec<String>,
    /// A sentence for each decision that matches no finding.
    pub unmatched: Vec<String>,
    /// `None` if no faults were tried.
    pub single_faults: Option<SingleFaults>,
    /// Those of each load, with and without the scenario's faults.
    pub metrics: Vec<Metrics>,
    /// Why the promises break that have become worse.
    pub chains: Vec<Chain>,
    /// A repair, if a short search has found one.
    pub fix: Option<Fix>,
    /// If the design has guesses, a sentence that says so.
    pub caveat: Option<String>,
    /// Sentences about how it was compared.
    pub notes: Vec<String>,
    /// Why it cannot be reviewed.
    pub errors: Vec<Problem>,
}

/// A finding of the later version's own review.
#[derive(Serialize)]
pub struct FindingChange {
    pub trend: FindingTrend,
    pub title: String,
    pub ids: Vec<String>,
    /// Why it is accepted.
    pub reasons: Vec<String>,
    /// Whether it fails the review by itself: the settings newly put data at risk, which no promise has to state.
    pub regression: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum FindingTrend {
    New,
    Accepted,
}

impl FindingChange {
    pub(super) fn of(trend: FindingTrend, entry: &Entry) -> FindingChange {
        let ids = entry.ids.iter().map(ToString::to_string).collect();
        FindingChange {
            trend,
            title: entry.title.into(),
            ids,
            reasons: entry.ruling.reasons.clone(),
            regression: trend == FindingTrend::New
                && entry.finding.is_none()
                && entry.harm == Harm::Data
                && entry.basis.is_certain(),
        }
    }
}

/// What a change did to a design.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// Both versions exist, and may run differently.
    #[default]
    Changed,
    /// It has no earlier version that runs.
    New,
    /// It has no later version.
    Deleted,
    /// Its block has got the attribute `ignore`.
    Ignored,
    /// Its runs are the same as before.
    Equivalent,
}

/// A promise before and after the change. If only the earlier claim of an edited or removed one is a regression, its name
/// and its results are those of that claim.
#[derive(Serialize)]
pub struct PromiseChange {
    /// The id of the promise.
    pub property: &'static str,
    /// The promise in words.
    pub name: &'static str,
    /// The line of its statement, or else of its design.
    pub line: u32,
    /// What the change did to its statement.
    pub edit: Edit,
    /// Its statement before and after.
    pub claims: [Option<String>; 2],
    /// Its results in the scenario as it is written, before and after.
    pub runs: [Option<Tally>; 2],
    /// How those results differ.
    pub trend: Trend,
    /// Whether some run exercised it before, and none does now.
    pub no_longer_exercised: bool,
    /// Whether these are the results of a claim that the earlier version did not make.
    #[serde(skip)]
    pub is_new_claim: bool,
    /// Whether it is new, and no run of the scenario as written exercises it.
    #[serde(skip)]
    pub is_untested: bool,
    /// Whether the block expects it to break.
    pub expected: bool,
    /// Whether it newly breaks as written, and the design accepts that.
    pub accepted: bool,
    /// Whether it fails the review, as written or under a single fault.
    pub regression: bool,
}

/// A promise whose result under a single fault has changed.
#[derive(Serialize)]
pub struct FaultChange {
    /// `None` for the design without any fault.
    pub fault: Option<String>,
    /// The id of the promise.
    pub property: &'static str,
    /// The promise in words.
    pub name: &'static str,
    /// How its results differ.
    pub trend: Trend,
    /// Its results before and after.
    pub runs: [Option<Tally>; 2],
    /// Whether it fails the review.
    pub regression: bool,
    /// Whether it newly breaks, and the design accepts that.
    pub accepted: bool,
    /// Whether it newly breaks as the price of a finding that the change resolves.
    pub price: bool,
    /// Opens a run that breaks it.
    pub link: Option<String>,
}

/// How many single faults were tried, and how many broke a promise, before and after.
#[derive(Serialize)]
pub struct SingleFaults {
    /// `None` for a version that does not exist.
    pub tried: [Option<usize>; 2],
    /// Those that broke a promise that is counted.
    pub breaking: [Option<usize>; 2],
    /// The names of the promises that break without any fault in either version.
    pub not_counted: Vec<&'static str>,
}

/// Why a promise breaks.
#[derive(Serialize)]
pub struct Chain {
    /// The id of the promise.
    pub property: &'static str,
    /// The promise in words.
    pub name: &'static str,
    /// `None` for the scenario as it is written.
    pub fault: Option<String>,
    /// The violation as a clause.
    pub why: String,
    /// A clause that can follow “because”.
    pub cause: String,
    /// Whether that says no more than the name of the fault.
    #[serde(skip)]
    pub is_circular: bool,
    /// For a promise about a share of requests: their outcomes over the whole run, as a sentence.
    #[serde(skip)]
    pub totals: Option<String>,
    /// From the fault to the violation.
    pub steps: Vec<Step>,
    /// Opens both versions at the violation.
    pub link: Option<String>,
}

/// A step of a chain.
#[derive(Serialize)]
pub struct Step {
    /// When it began, in microseconds.
    pub at: u64,
    /// What happened.
    pub text: String,
    /// What made it possible.
    pub detail: String,
}

/// The best repair for the first chain.
#[derive(Serialize)]
pub struct Fix {
    /// The cure in words, with its price.
    pub headline: String,
    /// Its edits, in a line for each block, edge or operation.
    pub changes: Vec<String>,
    /// The statements that it removes and adds.
    pub diff: Vec<String>,
    /// What it makes worse.
    pub warning: Option<String>,
    /// What it achieves and costs.
    pub price: Vec<String>,
    /// The link to the story that teaches it.
    pub story: Option<String>,
}

/// How much a finding matters, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// It fails the review.
    Error,
    /// It needs a reviewer's decision.
    Warning,
    /// It is for information.
    Notice,
}

choices! {
    /// What a finding says about its promise, with the words that precede its sentence.
    pub enum Label {
        /// It held before, and that was binding.
        NewlyBroken = "Newly broken";
        /// It is new or stricter, and breaks in a way that fails the review.
        NewAndBroken = "New and broken";
        /// It has become worse, as its block expects.
        BrokenAsExpected = "Broken as expected";
        /// It has become worse, and the design accepts that finding.
        BrokenAsAccepted = "Broken as accepted";
        /// It newly breaks under a single fault, and the change resolves a finding that is at least as grave.
        Price = "Price of the cure";
        /// It is new or stricter, and only single faults break it, without damage to data.
        Vulnerable = "Vulnerable";
        /// A new scenario only implies it, and breaks it in a way that `check` allows.
        Broken = "Broken";
        /// It breaks when a new part fails.
        NewFailureMode = "New failure mode";
        /// It broke before, but in fewer runs.
        BreaksMoreOften = "Breaks more often";
        /// It has not broken, but runs end before it is decided.
        Undecided = "Undecided";
        /// No run tests it any more.
        NoLongerExercised = "No longer exercised";
        /// It is new, and no run tests it.
        NotExercised = "Not exercised";
        /// It breaks as it did before.
        StillBroken = "Still broken";
        /// It holds now, but claims less.
        HoldsAsReworded = "Holds as reworded";
        /// It holds now.
        Fixed = "Fixed";
        /// It breaks in fewer runs, or under fewer faults.
        Improved = "Improved";
        /// Its statement is new.
        Added = "Added";
        /// Its statement is gone.
        Removed = "Removed";
        /// It claims less.
        Weakened = "Weakened";
        /// It claims more.
        Tightened = "Tightened";
        /// One of its limits is weaker, and another stricter.
        Changed = "Changed";
    }
}

/// Something that a reviewer should know about a promise.
pub struct Finding {
    /// How much it matters.
    pub level: Level,
    /// Its kind.
    pub label: Label,
    /// The promise, and where this happens to it.
    pub sentence: String,
    /// The line of the promise.
    pub line: u32,
    /// The id of the promise.
    pub property: &'static str,
}

impl Design {
    /// Its file, block and branch.
    pub fn name(&self) -> String {
        let branch = self.branch.as_ref().map(|it| format!(" ({it})")).unwrap_or_default();
        place(&self.file, self.block.as_deref()) + &branch
    }

    pub(super) fn is_new_branch(&self) -> bool {
        self.status == Status::New && self.branch.is_some()
    }

    /// The number of its promises and findings that fail the review.
    pub fn regressions(&self) -> usize {
        let findings = self.finding_changes.iter().filter(|finding| finding.regression);
        let promises = self.promises.iter().filter(|promise| promise.regression);
        promises.count() + findings.count() + usize::from(!self.objections.is_empty())
    }

    /// The findings about its promises, the gravest first.
    pub fn findings(&self) -> Vec<Finding> {
        let mut findings = Vec::new();
        for promise in &self.promises {
            let (line, property) = (promise.line, promise.property);
            let edit = promise.describe_edit().filter(|_| self.status == Status::Changed);
            let all = self.describe_results(promise).into_iter().chain(edit);
            findings.extend(all.map(|(level, label, sentence)| Finding {
                level,
                label,
                sentence,
                line,
                property,
            }));
        }
        findings.sort_by_key(|it| it.level);
        findings
    }

    fn describe_results(&self, promise: &PromiseChange) -> Vec<(Level, Label, String)> {
        let PromiseChange { name, trend, runs: [before, Some(after)], .. } = *promise else {
            return Vec::new();
        };
        let faults = |fits: &dyn Fn(&FaultChange) -> bool| -> Vec<&FaultChange> {
            self.faults.iter().filter(|it| it.property == promise.property && fits(it)).collect()
        };
        let sentence = |verb: &str, is_as_written: bool, faults: Vec<&FaultChange>| {
            let earlier = before.map(|it| format!(", {} before", share(it))).unwrap_or_default();
            let written =
                format!("in the scenario as written (broken in {} runs{earlier})", share(after));
            let places: Vec<String> =
                is_as_written.then_some(written).into_iter().chain(under(&faults)).collect();
            let proviso = if self.caveat.is_some() { ", if the guesses are right" } else { "" };
            (!places.is_empty())
                .then(|| format!("“{name}” {verb} {}{proviso}.", places.join(", and ")))
        };
        let is_worse = |it| matches!(it, Trend::Broke | Trend::Worse);
        let is_only_untried =
            !is_worse(trend) && faults(&|it| is_worse(it.trend) && it.runs[0].is_some()).is_empty();
        let breaks_as_written = is_worse(trend) && !promise.accepted;
        let (level, label) = match promise.edit {
            _ if promise.regression && promise.is_new_claim => (Level::Error, Label::NewAndBroken),
            _ if promise.regression => (Level::Error, Label::NewlyBroken),
            _ if promise.expected => (Level::Notice, Label::BrokenAsExpected),
            _ if promise.is_new_claim && breaks_as_written => (Level::Warning, Label::Broken),
            Edit::Added => (Level::Notice, Label::Vulnerable),
            Edit::Tightened | Edit::Changed => (Level::Warning, Label::Vulnerable),
            _ if is_only_untried => (Level::Notice, Label::NewFailureMode),
            _ => (Level::Warning, Label::BreaksMoreOften),
        };
        let is_blamed = |it: &FaultChange| {
            is_worse(it.trend) && it.regression == promise.regression && !it.accepted && !it.price
        };
        let worse = sentence("breaks", breaks_as_written, faults(&is_blamed));
        let accepted = sentence("breaks", promise.accepted, faults(&|change| change.accepted));
        let fixed =
            sentence("now holds", trend == Trend::Fixed, faults(&|it| it.trend == Trend::Fixed));
        let better = sentence(
            "breaks less often",
            trend == Trend::Better,
            faults(&|it| it.trend == Trend::Better),
        );
        let is_still_broken = trend == Trend::Same && after.broken > 0 && !promise.expected;
        let still = sentence("breaks", is_still_broken, Vec::new());
        let idle = promise.no_longer_exercised.then(|| format!("No run tests “{name}” any more."));
        let untested =
            promise.is_untested.then(|| format!("The scenario as written never tests “{name}”."));
        let open_as_written = (after.broken == 0 && !after.holds()).then(|| {
            format!("in the scenario as written ({} of {} runs)", after.undecided, after.runs)
        });
        let undecided = open_as_written
            .or_else(|| under(&faults(&|change| change.trend == Trend::Undecided)))
            .filter(|_| worse.is_none())
            .map(|place| format!("“{name}” is neither kept nor broken {place}."));
        let was_weakened = matches!(promise.edit, Edit::Weakened | Edit::Changed);
        let mended = match after.broken {
            _ if was_weakened => Label::HoldsAsReworded,
            0 => Label::Fixed,
            _ => Label::Improved,
        };
        let all = [
            (level, label, worse),
            (Level::Warning, Label::BrokenAsAccepted, accepted),
            (
                Level::Warning,
                Label::Price,
                sentence("breaks", false, faults(&|change| change.price)),
            ),
            (Level::Warning, Label::Undecided, undecided),
            (Level::Warning, Label::NoLongerExercised, idle),
            (Level::Warning, Label::NotExercised, untested),
            (Level::Notice, Label::StillBroken, still),
            (Level::Notice, mended, fixed),
            (Level::Notice, Label::Improved, better),
        ];
        all.into_iter().filter_map(|(level, label, it)| Some((level, label, it?))).collect()
    }
}

impl PromiseChange {
    fn describe_edit(&self) -> Option<(Level, Label, String)> {
        let (level, label) = match self.edit {
            Edit::Unchanged => return None,
            Edit::Added => (Level::Notice, Label::Added),
            Edit::Removed => (Level::Warning, Label::Removed),
            Edit::Weakened => (Level::Warning, Label::Weakened),
            Edit::Tightened => (Level::Notice, Label::Tightened),
            Edit::Changed => (Level::Warning, Label::Changed),
        };
        let sentence = match &self.claims {
            [Some(before), Some(after)] => format!("“{before}” is now “{after}”."),
            _ => format!("“{}”.", self.name),
        };
        Some((level, label, sentence))
    }
}

/// Under which faults something happens.
fn under(changes: &[&FaultChange]) -> Option<String> {
    let names: Vec<&str> = changes.iter().filter_map(|it| it.fault.as_deref()).collect();
    if names.len() < changes.len() {
        return Some("without any fault".into());
    }
    let listed = match names.split_at_checked(FAULTS_NAMED) {
        Some((first, rest @ [_, _, ..])) => format!("{} and {} more", first.join(", "), rest.len()),
        _ => names.join(", "),
    };
    (!names.is_empty()).then(|| format!("under {}: {listed}", count(names.len(), "single fault")))
}

/// A file, or a block as `FILE#NAME`.
pub(super) fn place(file: &str, block: Option<&str>) -> String {
    block.map_or(file.into(), |it| format!("{file}#{it}"))
}

/// The broken runs in words: `2 of 5`.
pub fn share(tally: Tally) -> String {
    format!("{} of {}", tally.broken, tally.runs)
}

impl Metrics {
    /// Under which faults they were measured, in words.
    pub fn condition(&self) -> &'static str {
        if self.faults { "with the scenario's faults" } else { "without faults" }
    }

    /// The name of each metric, its shift, and its values before and after in words.
    pub fn shifts(&self) -> [(&'static str, Shift, [String; 2]); 2] {
        // Hundredths of a percent are rounded down, so that a few failures do not show as 100%.
        let percent = |share: f64| match (share * 1e6 + 1e-4) as u32 {
            few @ 0..100 => Ppm(few).to_string(),
            ppm => Ppm(ppm / 100 * 100).to_string(),
        };
        let (success, p99) = (self.success, self.p99);
        let latencies = [p99.before, p99.after].map(|micros| Duration(micros as u64));
        [
            ("success rate", success, [success.before, success.after].map(percent)),
            ("p99", p99, if p99.moved { durations(latencies) } else { latencies.map(duration) }),
        ]
    }
}
