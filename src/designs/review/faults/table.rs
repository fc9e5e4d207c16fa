//! The results of a review: for each fault and promise, in how many seeds the promise broke.

use kernel::order::by_key;
use kernel::prose::{agree, count, number};
use kernel::time::Time;
use scenario::{Scenario, drain};

use super::fault::{Fault, Mode, Scope};
use super::plan::Plan;
use super::run::Run;
use super::size::Size;
use crate::guesses;

/// The experiments of a review and their results. An experiment is a single fault or a pair.
#[derive(Clone)]
pub struct Table {
    /// The design and its faults.
    pub plan: Plan,
    /// The single faults in the order of the plan, then the pairs.
    experiments: Vec<(Vec<Fault>, Option<Vec<Run>>)>,
    /// How many pairs there are, including those that are not tried; `None` until they are asked for.
    pub possible_pairs: Option<usize>,
    /// What its experiments do with other guesses.
    pub(crate) outcomes: Vec<guesses::Outcome>,
}

/// The result of an experiment or of the baseline, for one promise or for any.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The index of the experiment; `None` for the baseline.
    pub experiment: Option<usize>,
    /// The index of the property; `None` for any.
    pub property: Option<usize>,
    /// The number of runs.
    pub runs: usize,
    /// In how many it broke.
    pub broken: usize,
    /// In how many others it was undecided at the end.
    pub undecided: usize,
}

/// The basic faults of a target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// The index of the target.
    pub target: usize,
    /// For each [`Mode`], the result; `None` if the target cannot fail so, or has not been run.
    pub cells: [Option<Cell>; Mode::ALL.len()],
}

/// What the runs of a cell amount to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It held in all.
    Held,
    /// It never broke, but was undecided in some.
    Undecided,
    /// It broke in some.
    SometimesBroken,
    /// It broke in all.
    AlwaysBroken,
}

impl Cell {
    /// What its runs amount to.
    pub fn outcome(&self) -> Outcome {
        match (self.broken, self.undecided) {
            (0, 0) => Outcome::Held,
            (0, _) => Outcome::Undecided,
            (broken, _) if broken < self.runs => Outcome::SometimesBroken,
            _ => Outcome::AlwaysBroken,
        }
    }

    /// Whether nothing broke, and nothing was undecided.
    pub fn holds(&self) -> bool {
        self.outcome() == Outcome::Held
    }

    /// What a table says: `2/3` if it broke, `?` if it was undecided, and else `·`.
    pub fn label(&self) -> String {
        match self.outcome() {
            Outcome::Held => "·".into(),
            Outcome::Undecided => "?".into(),
            Outcome::SometimesBroken | Outcome::AlwaysBroken => {
                format!("{}/{}", self.broken, self.runs)
            }
        }
    }
}

impl Row {
    /// Whether every fault of the target was harmless.
    pub fn holds(&self) -> bool {
        self.cells.iter().flatten().all(Cell::holds)
    }
}

impl Table {
    /// A table without results. If every promise is broken anyway, it has no experiments.
    pub fn new(plan: Plan) -> Table {
        let has_promises = (0..plan.properties.len()).any(|it| plan.counts(it));
        let singles = plan.faults.iter().filter(|_| has_promises).map(|it| (vec![*it], None));
        Table { experiments: singles.collect(), plan, possible_pairs: None, outcomes: Vec::new() }
    }

    /// The number of experiments.
    pub fn size(&self) -> usize {
        self.experiments.len()
    }

    /// The number of experiments with a single fault, which come first.
    pub fn singles(&self) -> usize {
        self.plan.faults.len().min(self.size())
    }

    /// The baseline, and then each experiment.
    pub(crate) fn experiments(&self) -> impl Iterator<Item = Option<usize>> + use<> {
        [None].into_iter().chain((0..self.size()).map(Some))
    }

    /// The faults of an experiment in words, as in [`Plan::describe`].
    pub(crate) fn describe(&self, experiment: Option<usize>) -> String {
        match self.faults(experiment) {
            [] => "no fault".into(),
            faults => self.plan.describe(faults),
        }
    }

    /// The faults of an experiment; none for the baseline.
    pub fn faults(&self, experiment: Option<usize>) -> &[Fault] {
        experiment.map_or(&[], |it| &self.experiments[it].0)
    }

    /// Sets or removes the result of an experiment.
    pub fn set(&mut self, experiment: usize, runs: Option<Vec<Run>>) {
        self.experiments[experiment].1 = runs;
    }

    /// Adds an experiment that has run, and returns its index.
    pub(crate) fn push(&mut self, faults: Vec<Fault>, runs: Vec<Run>) -> usize {
        self.experiments.push((faults, Some(runs)));
        self.size() - 1
    }

    /// Takes in the outcome of one of its [trials](guesses::trials).
    pub fn record(&mut self, outcome: guesses::Outcome) {
        self.outcomes.push(outcome);
    }

    /// Adds the pairs of faults that are harmless alone. To be called once all single faults have their results.
    pub fn add_pairs(&mut self) {
        let is_harmless = |it: &usize| self.cell(Some(*it), None).is_some_and(|it| it.holds());
        let harmless = (0..self.singles()).filter(is_harmless).map(|it| self.plan.faults[it]);
        let harmless = harmless.filter(Fault::is_basic);
        let (pairs, possible) = self.plan.pairs(&harmless.collect::<Vec<_>>());
        self.experiments.truncate(self.singles());
        self.experiments.extend(pairs.iter().map(|it| (it.to_vec(), None)));
        self.possible_pairs = Some(possible);
    }

    /// The runs of an experiment, or of the baseline, once there are any.
    pub fn runs(&self, experiment: Option<usize>) -> Option<&[Run]> {
        match experiment {
            Some(index) => self.experiments.get(index)?.1.as_deref(),
            None => Some(self.plan.baseline()),
        }
    }

    /// The result of an experiment for a property, once it has run.
    pub fn cell(&self, experiment: Option<usize>, property: Option<usize>) -> Option<Cell> {
        let runs = self.runs(experiment)?;
        let broken = runs.iter().filter(|run| broke(run, property).is_some()).count();
        let undecided = runs.iter().filter(|run| is_undecided(run, property)).count();
        Some(Cell { experiment, property, runs: runs.len(), broken, undecided })
    }

    /// The results of an experiment for the properties that it broke.
    pub fn broken_by(&self, experiment: Option<usize>) -> Vec<Cell> {
        let cells =
            (0..self.plan.properties.len()).filter_map(|it| self.cell(experiment, Some(it)));
        cells.filter(|it| it.broken > 0).collect()
    }

    /// The same for the baseline and all experiments.
    pub(crate) fn broken(&self) -> impl Iterator<Item = Cell> {
        self.experiments().flat_map(|experiment| self.broken_by(experiment))
    }

    /// The run that stands for a cell: that of the first seed that broke it, or else was undecided.
    pub(crate) fn run_of(&self, cell: &Cell) -> Option<&Run> {
        let (runs, property) = (self.runs(cell.experiment)?, cell.property);
        let broken = runs.iter().find(|run| broke(run, property).is_some());
        broken.or(runs.iter().find(|run| is_undecided(run, property))).or(runs.first())
    }

    /// The scenario of that run, and when it shows what the cell says.
    pub fn example(&self, cell: &Cell) -> Option<(Scenario, Time)> {
        let (run, faults) = (self.run_of(cell)?, self.faults(cell.experiment));
        let scenario = match cell.property.or(first_broken(run)) {
            Some(property) => self.plan.scenario_for(faults, run, property),
            None => self.plan.scenario(faults, run),
        };
        let at = broke(run, cell.property).unwrap_or(Time(run.end));
        Some((drain::spelled_out(&scenario, at), at))
    }

    /// How many requests suffer in that run, if it breaks a promise and they were counted. A cell for any promise has
    /// the size of the one that most requests break.
    pub fn size_of(&self, cell: &Cell) -> Option<Size> {
        let run = self.run_of(cell)?;
        let broken = run.broken.iter().map(|&(property, _)| property);
        let own = broken.filter(|property| cell.property.is_none_or(|own| own == *property));
        let sizes = own.filter_map(|property| Size::of(&self.plan, run, property));
        sizes.max_by_key(|size| size.requests)
    }

    /// A row for each target that has results. Those that break something come first: single nodes, then zones,
    /// blocks, edges and regions, and among these the ones that break most.
    pub fn rows(&self, property: Option<usize>) -> Vec<Row> {
        let targets = &self.plan.targets;
        let mut rows: Vec<Row> = (0..targets.len())
            .map(|target| Row { target, cells: [None; Mode::ALL.len()] })
            .collect();
        for (index, fault) in
            self.plan.faults.iter().enumerate().filter(|(_, fault)| fault.is_basic())
        {
            rows[fault.target].cells[fault.mode as usize] = self.cell(Some(index), property);
        }
        rows.retain(|row| row.cells.iter().any(Option::is_some));
        by_key(&mut rows, |row| {
            let broken: usize = row.cells.iter().flatten().map(|it| it.broken).sum();
            let class = u64::from(broken == 0) + u64::from(row.holds());
            class << 40 | (targets[row.target].scope as u64) << 32 | u64::from(!(broken as u32))
        });
        rows
    }

    /// The results of the single faults that are in no row, and under which a property is judged.
    pub fn derived(&self, property: Option<usize>) -> Vec<Cell> {
        let faults = self.plan.faults.iter().enumerate().filter(|(_, fault)| {
            !fault.is_basic()
                && property.is_none_or(|property| self.plan.judges(&[**fault], property))
        });
        faults.filter_map(|(index, _)| self.cell(Some(index), property)).collect()
    }

    /// The names of the single nodes and zones whose failure breaks a promise.
    pub fn single_points_of_failure(&self) -> Vec<&str> {
        let broken = self.derived(None).into_iter().filter(|cell| cell.broken > 0);
        let faults = broken.flat_map(|cell| self.faults(cell.experiment));
        let lost: Vec<usize> =
            faults.filter(|fault| fault.mode == Mode::Down).map(|fault| fault.target).collect();

        let broken = self.rows(None).into_iter().filter(|row| {
            lost.contains(&row.target) || row.cells.iter().flatten().any(|cell| cell.broken > 0)
        });
        let targets = broken.map(|row| &self.plan.targets[row.target]);
        let single = targets.filter(|it| matches!(it.scope, Scope::Node | Scope::Zone));
        single.map(|it| it.name.as_str()).collect()
    }

    /// The pairs that break a property, those that do so most often first.
    pub fn breaking_pairs(&self, property: Option<usize>) -> Vec<Cell> {
        let cells = (self.singles()..self.size()).filter_map(|it| self.cell(Some(it), property));
        let mut cells: Vec<Cell> = cells.filter(|it| it.broken > 0).collect();
        by_key(&mut cells, |it| (it.runs - it.broken) as u64);
        cells
    }

    /// How many single faults break a promise, as a sentence.
    pub fn summary(&self) -> String {
        let result = match self.size() {
            _ if self.plan.faults.is_empty() => "The design has no part that could fail".into(),
            0 => "Every promise is broken without any fault".into(),
            _ => self.share(0..self.singles(), "single fault"),
        };
        self.plan
            .nothing_ran()
            .unwrap_or(format!("{result}{}.", guesses::words::proviso(&self.plan)))
    }

    /// The same for the pairs, if they were asked for.
    pub fn summary_of_pairs(&self) -> Option<String> {
        let (possible, planned) = (self.possible_pairs?, self.size() - self.singles());
        if possible == 0 {
            return Some("There is no pair of faults that are harmless alone.".into());
        }
        let mut sentence = self.share(self.singles()..self.size(), "pair")
            + guesses::words::proviso(&self.plan)
            + ". Each fault of a pair is harmless alone.";
        if possible > planned {
            sentence += &format!(" Of {possible} such pairs, the {planned} closest are tried.");
        }
        Some(sentence)
    }

    /// How many of these experiments broke something, and how many others left something undecided, as a clause.
    fn share(&self, experiments: std::ops::Range<usize>, noun: &str) -> String {
        let cells: Vec<Cell> =
            experiments.filter_map(|index| self.cell(Some(index), None)).collect();
        let broken = cells.iter().filter(|cell| cell.broken > 0).count();

        let verb = agree(broken, "breaks", "break");
        let clause = format!("{} of {} {verb} a promise", number(broken), count(cells.len(), noun));
        match cells.iter().filter(|cell| cell.outcome() == Outcome::Undecided).count() {
            0 => clause,
            1 => format!("{clause}, and 1 leaves one undecided"),
            undecided => format!("{clause}, and {undecided} leave one undecided"),
        }
    }
}

/// When a run broke a property, or the first of any.
fn broke(run: &Run, property: Option<usize>) -> Option<Time> {
    run.broke(property.or(first_broken(run))?)
}

fn first_broken(run: &Run) -> Option<usize> {
    run.broken.first().map(|&(property, _)| property)
}

fn is_undecided(run: &Run, property: Option<usize>) -> bool {
    broke(run, property).is_none()
        && run.undecided.iter().any(|it| property.is_none_or(|p| p == *it))
}
