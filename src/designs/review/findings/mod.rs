//! A review as a short list: the broken cells of a [`Table`], grouped by cause and ranked.
//!
//! `cause` sorts the broken cells by what was observed, and at which block. The clearest cell of each sort is a sample,
//! which [`explain`] gives to [`why`](crate::why). Samples with the same tested mechanism are one [`Finding`] if they were
//! sorted alike, or have the same place and harm. A title says what was observed, or what these tests have confirmed.
//! Outages that no design can avoid, as when all replicas of a needed block are down, fold into one line. `words` has the
//! sentences of findings, and `survival` those about the faults that did no harm.
//!
//! Say that `auth` has one node, and `tax` is called inside a transaction. The six faults of `auth` become “auth is a single
//! point of failure”. Those of `tax` are expected for the buyers, who need it, and a finding for the visitors, who do not.
//!
//! In a design with [`guesses`], the cells of a cause are split by their [`Basis`]. Those about single replicas or slow
//! starts are then [folded](Finding::folded) into the most certain of them. What rests on a node count or a promise that
//! the import has made up is no finding, and is only asked about.
//!
//! Only [`explain`] simulates anything; the rest takes a table at any stage. `grouping` makes the findings, and `ranking`
//! orders them.
//! A [`Weakness`] is a finding without a broken promise, such as the `damage` that none is about, and `entry` numbers both kinds. `identity` gives them ids, by which
//! `ruling` finds their decisions, and `since` compares two reviews.

pub(crate) mod cause;
pub(crate) mod coverage;
mod damage;
mod entry;
mod grouping;
pub(crate) mod identity;
#[cfg(test)]
mod outage_tests;
#[cfg(test)]
mod practice_tests;
mod ranking;
mod reason;
mod ruling;
pub(crate) mod settings;
mod since;
mod survival;
#[cfg(test)]
mod tests;
mod weakness;
pub(crate) mod words;

use std::ops::Range;

use kernel::order::by_key;
use language::decisions::{Decision, FindingId};
use serde::{Deserialize, Serialize};

use crate::capacity;
use crate::faults::{Cell, Flaw, Size, Table};
use crate::guesses::{self, Case, Question};
use cause::{Cause, CellSymptom};
pub use entry::Entry;
pub(crate) use grouping::gather;
use grouping::{Grouped, group};
pub use identity::{clearest_cell, covers};
use ranking::obscurity;
use reason::Topic;
pub use reason::{Reason, TestedCause, explain};
pub use ruling::{Ruling, decide, unmatched_sentence};
pub use since::{Changes, EarlierReview};
pub use weakness::Weakness;

/// What a review has found so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    /// The verdict in a sentence or two. It begins with any promise that breaks without a fault.
    pub headline: String,
    /// Whether no fault has met any request. Such a review does not pass.
    pub nothing_ran: bool,
    /// If the design has guesses, a sentence that belongs below the headline.
    pub caveat: Option<String>,
    /// The findings by their basis, and then the design's own flaws first.
    pub list: Vec<Finding>,
    /// What follows from the settings of a design with guesses, whose runs could not show it.
    pub settings: Vec<Weakness>,
    /// The same for a design with real figures. Harm would show in its runs, so these are no findings.
    pub remarks: Vec<Weakness>,
    /// The data that runs have lost without breaking a promise.
    pub losses: Vec<Weakness>,
    /// The effects that they have repeated without breaking one. These are remarks too.
    pub repeats: Vec<Weakness>,
    /// The findings that only show one of the settings in a run. They share its number.
    pub(crate) restated: Vec<Finding>,
    /// What the search for its capacity has found, once that is [added](Findings::add_capacity).
    pub capacity: Vec<Weakness>,
    /// The guesses that change the result most: at most five.
    pub questions: Vec<Question>,
    /// What the design can lose for good, in sentences. There are none if it is broken without a fault.
    pub survives: Vec<String>,
    /// The same for the faults that do no harm while they are brief.
    pub rides_out: Vec<String>,
    /// The blocks that no promise covers or no request reaches, in sentences.
    pub unchecked: Vec<String>,
    /// The faults that break a promise because they take away all of something that its requests need.
    pub expected: Option<Folded>,
    /// The faults that break no promise, but fail requests that no promise is about.
    pub unpromised: Option<Folded>,
    /// The faults that break no promise, but leave one undecided.
    pub undecided: Option<Folded>,
    /// The pairs that break a promise, if pairs were tried.
    pub pairs: Option<Folded>,
    /// The ids of what is only asked about, because an import has made up its premise. Decisions about them still match.
    unlisted: Vec<FindingId>,
    decisions: Vec<Decision>,
    /// Whether every single fault has run.
    has_all_faults: bool,
    has_capacity: bool,
    lacks_users: bool,
}

/// Faults that get one line together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Folded {
    /// That line.
    pub sentence: String,
    /// A cell of each fault.
    pub cells: Vec<Cell>,
}

/// The kinds of finding, the most harmful first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Harm {
    /// A promise breaks without any fault.
    WithoutFault,
    /// Data is lost, duplicated or wrong.
    Data,
    /// The scenario's own actions break a promise.
    Story,
    /// Requests still fail long after the fault is over.
    NoRecovery,
    /// The failure of one node, zone or region takes users down.
    SinglePoint,
    /// A deploy breaks a promise.
    Deploy,
    /// A failure spreads to requests that do not need the failed part.
    Spreads,
    /// The design cannot carry a load that it has to expect.
    Capacity,
}

/// What a finding rests on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Basis {
    /// The design has no guesses.
    #[default]
    Stated,
    /// It stays with the opposite of each guess that bears on it, and of all together.
    Follows,
    /// It goes away or changes with the opposite of a guess.
    Depends,
    /// Some guess that bears on it was not tried.
    Untested,
}

/// A weakness of a design, which one or more faults show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The number of its [`Entry`].
    pub number: usize,
    /// One for each of its places and harms.
    pub ids: Vec<FindingId>,
    /// Its kind.
    pub harm: Harm,
    /// Whether it rests on guesses.
    pub basis: Basis,
    /// The guesses that it depends on or was not tested against, as clauses.
    pub guesses: Vec<String>,
    /// A sentence that names the first of them.
    pub reservation: Option<String>,
    /// What happens, and when; without a full stop.
    pub title: String,
    /// The requests that suffer in the run of its cell, if they can be counted.
    pub size: Option<Size>,
    /// That size as a sentence, or else what the check of the promise has said.
    pub extent: String,
    /// One sentence of why the run of its cell breaks the promise. It is `None` unless an experiment has confirmed a cause.
    pub why: Option<String>,
    /// The tested cause of that run, and then the other places with the same mechanism. Empty if none was confirmed.
    pub causes: Vec<TestedCause>,
    /// The cell that shows it best. [`Table::example`] has its run, which is also where a repair starts.
    pub cell: Cell,
    /// The index of the property of that cell.
    pub property: usize,
    /// The other properties that its faults break.
    pub other_properties: Vec<usize>,
    /// A cell of each other fault that does the same harm.
    pub others: Vec<Cell>,
    /// The indices of the blocks that it is about, the most important first.
    pub blocks: Vec<usize>,
    /// The less certain findings with the same cause, which share its number.
    pub folded: Vec<Finding>,
    pub(crate) cause: Cause,
    /// The cell of each of its samples.
    pub(crate) samples: Vec<Cell>,
    topic: Option<Topic>,
    /// Whether the experiments of `why` have run.
    is_explained: bool,
}

impl Basis {
    /// Its name in JSON.
    pub fn name(self) -> &'static str {
        ["stated", "follows", "depends", "untested"][self as usize]
    }

    /// What stands above its findings.
    pub fn heading(self) -> Option<&'static str> {
        match self {
            Basis::Stated => None,
            Basis::Follows => Some("Follows from the files"),
            Basis::Depends => Some("Depends on a guess"),
            Basis::Untested => Some("Not tested against every guess"),
        }
    }

    /// Whether its findings can be stated as facts.
    pub fn is_certain(self) -> bool {
        matches!(self, Basis::Stated | Basis::Follows)
    }
}

impl Harm {
    /// Whether a new finding of this kind is too high a price for resolving one of another. `fix` and `--base` both ask this.
    pub fn outweighs(self, resolved: Harm) -> bool {
        self <= Harm::Data || self < resolved
    }

    /// Its name in JSON.
    pub fn name(self) -> &'static str {
        [
            "without-fault",
            "data",
            "story",
            "no-recovery",
            "single-point",
            "deploy",
            "spreads",
            "capacity",
        ][self as usize]
    }
}

impl Findings {
    /// The findings of the experiments that have results, before any is explained.
    pub fn of(table: &Table) -> Findings {
        Findings::explained(table, &[])
    }

    /// The same with the reasons of some [cells](Finding::to_explain).
    pub(crate) fn explained(table: &Table, reasons: &[(Cell, Reason)]) -> Findings {
        let (mut symptoms, expected) = classify(table, table.experiments());
        let mut settings = settings::weaknesses(&table.plan.model);
        let mut remarks = Vec::new();
        // With real figures, a run tells more than a rule does, and it can be repaired.
        if !table.plan.model.has_assumptions() {
            remarks = std::mem::take(&mut settings);
            remarks.retain(|weakness| {
                !symptoms.iter().any(|found| settings::is_shown(weakness, found))
            });
        }
        let explained = Vec::from_iter(settings.iter().map(|weakness| {
            Vec::from_iter(symptoms.extract_if(.., |found| settings::explains(weakness, found)))
        }));
        let Grouped { findings: list, questions, unlisted } =
            group(table, symptoms, reasons, Some(settings.len()));
        let numbered = gather(list, |one, other| one.number == other.number).into_iter();
        let list = Vec::from_iter(
            numbered.map(|mut own| Finding { folded: own.split_off(1), ..own.remove(0) }),
        );

        let mut restated = Vec::new();
        let first = 1 + list.iter().filter(|finding| finding.basis.is_certain()).count();
        for ((weakness, symptoms), number) in settings.iter_mut().zip(explained).zip(first..) {
            if !symptoms.is_empty() {
                let found = group(table, symptoms, reasons, None).findings;
                weakness.sentences.push(words::restated(table, &found[0]));
                restated.extend(found.into_iter().map(|finding| Finding {
                    number,
                    ids: weakness.ids.clone(),
                    ..finding
                }));
            }
        }

        let mut losses = damage::unpromised(table, Flaw::Lost);
        losses.retain(|loss| !settings.iter().any(|it| settings::predicts(it, loss)));
        // A remark that has come true is the finding, because it names the cause.
        let predicted = remarks.extract_if(.., |it| {
            losses.extract_if(.., |loss| settings::predicts(it, loss)).count() > 0
        });
        let predicted = Vec::from_iter(predicted);
        losses.extend(predicted);
        let mut findings = Findings {
            nothing_ran: table.plan.nothing_ran().is_some(),
            caveat: guesses::words::caveat_of_review(&table.plan),
            questions,
            expected: words::expected(table, expected),
            pairs: words::pairs(table),
            list,
            restated,
            unlisted,
            settings,
            remarks,
            losses,
            repeats: [Flaw::Repeated, Flaw::HalfDone]
                .into_iter()
                .flat_map(|flaw| damage::unpromised(table, flaw))
                .collect(),
            decisions: table.plan.model.decisions.clone(),
            has_all_faults: (0..table.singles()).all(|index| table.runs(Some(index)).is_some()),
            lacks_users: !guesses::users::unreached(&table.plan.model).is_empty(),
            ..Findings::default()
        };
        findings.add_survival(table);
        Findings { headline: words::headline(table, &findings), ..findings }
    }

    /// Takes in the result of a search for the design's capacity.
    pub fn add_capacity(&mut self, table: &Table, report: &capacity::Report) {
        self.capacity = report.weaknesses(table, &self.list);
        self.has_capacity = true;
        self.headline = words::headline(table, self);
        // Its runs are longer than those of the faults, and at the peak of the load, so they overrule them.
        if self.capacity.iter().any(|found| found.harm != Harm::NoRecovery) {
            self.survives.clear();
        }
    }

    /// The list with the folded findings, and those that restate a setting, in the place of their basis.
    pub fn unfolded(&self) -> Vec<&Finding> {
        let folded = self.list.iter().flat_map(|finding| &finding.folded).chain(&self.restated);
        let mut all: Vec<&Finding> = self.list.iter().chain(folded).collect();
        by_key(&mut all, |finding| (finding.basis as u64) << 32 | finding.number as u64);
        all
    }

    /// Its sentences after the list: the remarks, what the design survives, and then each folded line.
    pub fn lines(&self) -> Vec<String> {
        let folded =
            [&self.expected, &self.unpromised, &self.undecided, &self.pairs].into_iter().flatten();
        let harmless = self.survives.iter().chain(&self.rides_out).chain(&self.unchecked);
        let lines = harmless.chain(folded.map(|folded| &folded.sentence)).cloned();
        self.open_remarks().into_iter().chain(lines).collect()
    }

    /// Each remark that is not accepted, in one line.
    pub fn open_remarks(&self) -> Vec<String> {
        let settings = self.remarks.iter().map(|it| ("Remark, from the settings alone", it));
        let all = self.repeats.iter().map(|it| ("Remark", it)).chain(settings);
        let open = all.filter(|(_, remark)| !self.ruling(&remark.ids).is_accepted);
        open.map(|(opening, remark)| words::remark(opening, remark)).collect()
    }

    /// The findings and remarks that have no cell.
    pub fn weaknesses(&self) -> impl Iterator<Item = &Weakness> {
        let Findings { settings, losses, remarks, repeats, capacity, .. } = self;
        [settings, losses, remarks, repeats, capacity].into_iter().flatten()
    }

    /// The names of the single nodes and zones whose failure breaks a promise, is no expected outage, and rests on no guess.
    pub fn single_points_of_failure<'a>(&self, table: &'a Table) -> Vec<&'a str> {
        let certain = self.unfolded().into_iter().filter(|finding| finding.basis.is_certain());
        let cells = certain.flat_map(|finding| finding.others.iter().chain([&finding.cell]));
        let singles =
            cells.map(|cell| table.faults(cell.experiment)).filter(|faults| faults.len() == 1);
        let blamed: Vec<&str> =
            singles.map(|faults| table.plan.targets[faults[0].target].name.as_str()).collect();

        let mut points = table.single_points_of_failure();
        points.retain(|name| blamed.contains(name));
        points
    }

    /// The findings of some experiments alone, or of the runs without faults. This is cheaper than all of them.
    pub fn among(table: &Table, experiments: Option<Range<usize>>) -> Vec<Finding> {
        let experiments: Vec<Option<usize>> =
            experiments.map_or(vec![None], |range| range.map(Some).collect());
        let (symptoms, _) = classify(table, experiments.into_iter());
        group(table, symptoms, &[], None).findings
    }
}

impl Finding {
    /// Whether another one is the same finding, perhaps at an earlier stage of the review.
    pub fn has_cause_of(&self, other: &Finding) -> bool {
        self.cause == other.cause
    }

    /// The cells that need a [`Reason`]. The loss of a single node is itself the test that it is a single point of failure.
    pub(crate) fn to_explain(&self) -> &[Cell] {
        if self.topic == Some(Topic::SingleNodes) { &self.samples[..1] } else { &self.samples }
    }

    /// Its sentences below the title: its guesses, its extent, why, and the findings that are folded into it.
    pub fn summary(&self) -> Vec<String> {
        let own = self.reservation.iter().chain([&self.extent]).chain(&self.why).cloned();
        own.chain(self.unknown_cause()).chain(self.folded.iter().map(words::folded)).collect()
    }

    /// What stands in the place of its cause if the experiments have found none.
    pub(crate) fn unknown_cause(&self) -> Option<String> {
        (self.is_explained && self.why.is_none())
            .then(|| "The cause is unknown: no experiment has confirmed one.".into())
    }

    /// Which promise broke how often, and the other faults.
    pub fn evidence(&self, table: &Table) -> Vec<String> {
        [words::evidence(table, self)]
            .into_iter()
            .chain(words::other_places(self))
            .chain(words::also(table, &self.others))
            .chain(words::sources(&table.plan, self))
            .collect()
    }
}

/// The results of a table that are tested against its guesses.
pub(crate) fn cases(table: &Table) -> Vec<Case> {
    let (symptoms, _) = classify(table, table.experiments());
    Case::all(table, &symptoms)
}

/// The broken cells of these experiments that have a cause, the clearest first, and one cell of each fault whose outage is expected.
fn classify(
    table: &Table,
    experiments: impl Iterator<Item = Option<usize>>,
) -> (Vec<CellSymptom<'_>>, Vec<Cell>) {
    let (mut symptoms, mut expected) = (Vec::new(), Vec::new());
    for experiment in experiments {
        let known = symptoms.len();
        let cells = table.broken_by(experiment);
        symptoms.extend(cells.iter().filter_map(|cell| CellSymptom::of(table, *cell)));

        // Pairs have a line of their own.
        if symptoms.len() == known && table.faults(experiment).len() == 1 {
            expected.extend(cells.first());
        }
    }
    by_key(&mut symptoms, |symptom| obscurity(table, symptom));
    ranking::promote_worst(&mut symptoms);
    (symptoms, expected)
}
