//! What a design survives, and the faults that break no promise but are not survived either.
//!
//! A fault is harmless if every promise has held in every run, no data is lost, and no load without a promise of its own has lost requests.
//! That says something only about blocks that have traffic and that a promise covers; the others are *not checked*. A design
//! *rides out* the brief faults that are harmless and fail no request, and *survives* a loss only if that is also harmless
//! when it is for good.

use kernel::prose::{agree, count, either, exact_duration, list_at_most};
use language::model::{Claim, Kind};

use super::cause::{is_loss, lost_blocks};
use super::words::{LISTED, LISTED_IN_FULL, faults};
use super::{Findings, Folded, Harm, coverage};
use crate::faults::{Cell, Fault, Impact, Length, Outcome, Plan, Scope, Size, Table};
use crate::guesses::words::proviso;
use crate::need;

/// The faults that break no promise, but fail requests that no promise covers.
fn lossy(table: &Table) -> impl DoubleEndedIterator<Item = (Cell, &Impact)> {
    let cells = (0..table.singles()).filter_map(|experiment| table.cell(Some(experiment), None));
    cells.filter(Cell::holds).filter_map(|cell| Some((cell, unpromised_loss(table, &cell)?)))
}

fn worst_unpromised(table: &Table) -> Option<(Cell, &Impact)> {
    lossy(table).rev().max_by_key(|(_, impact)| impact.requests)
}

fn unchecked(table: &Table, covered: &[usize]) -> Vec<String> {
    let plan = &table.plan;
    let mut uncovered: Vec<usize> = (0..plan.design.blocks.len()).collect();
    uncovered.retain(|block| {
        let declared = &plan.model.blocks[*block];
        let can_fail = !matches!(declared.kind, Kind::Load(_)) && !declared.is_invented();
        can_fail && plan.survey.parts[*block].onset.is_some() && !covered.contains(block)
    });
    // If its loss breaks a promise after all, the findings say more.
    for (index, fault) in plan.faults.iter().enumerate().filter(|(_, fault)| is_loss(fault.mode)) {
        let mut broken = table.runs(Some(index)).into_iter().flatten().flat_map(|run| &run.broken);
        if broken.any(|(property, _)| plan.claim(*property).is_some()) {
            uncovered.retain(|block| plan.targets[fault.target].blocks != [*block]);
        }
    }

    let mut sentences = Vec::new();
    if !uncovered.is_empty() {
        let names: Vec<&str> = uncovered.iter().map(|block| plan.block_name(*block)).collect();
        let names = list_at_most(&names, LISTED);
        sentences
            .push(format!("Not checked: the availability of {names}, which no promise covers."));
    }
    let idle = plan.survey.idle(&plan.design);
    // With guesses, the caveat of the review names them.
    if !idle.is_empty() && !plan.model.has_assumptions() {
        let (names, get) = (list_at_most(&idle, LISTED), agree(idle.len(), "gets", "get"));
        sentences.push(format!("Not checked: {names}, which {get} no request without a fault."));
    }
    sentences
}

/// The most requests that failed in a run of a cell, among the loads whose errors no promise counts.
fn unpromised_loss<'a>(table: &'a Table, cell: &Cell) -> Option<&'a Impact> {
    let model = &table.plan.model;
    // A load that surges has to expect rejections.
    let mut targets =
        table.faults(cell.experiment).iter().map(|fault| &table.plan.targets[fault.target]);
    let surging = targets.find(|target| target.scope == Scope::Load).map(|target| target.blocks[0]);
    let is_unpromised = |impact: &&Impact| {
        let covers = |claim: &Claim| matches!(claim, Claim::Objective(objective) if objective.counts_errors && objective.rto.is_none() && usize::from(objective.load) == impact.load);
        impact.limit.is_none()
            && surging != Some(impact.load)
            && matches!(&model.blocks[impact.load].kind, Kind::Load(load) if !load.is_sheddable)
            && !model.promises.iter().any(|promise| covers(&promise.claim))
    };
    let impacts = table.runs(cell.experiment)?.iter().flat_map(|run| &run.impacts);
    impacts.filter(is_unpromised).max_by_key(|impact| impact.requests)
}

/// Whether a request has failed in any run of an experiment.
fn fails_requests(table: &Table, experiment: usize) -> bool {
    let mut impacts =
        table.runs(Some(experiment)).into_iter().flatten().flat_map(|run| &run.impacts);
    impacts.any(|impact| impact.limit.is_none() && impact.requests > 0)
}

/// Whether the loss of a node damages data at the moment when it holds something. A brief fault would then do that too.
fn has_fatal_moment(table: &Table, target: usize) -> bool {
    let plan = &table.plan;
    let is_for_good = |fault: &Fault| fault.length == Length::ForGood;
    let losses = experiments(plan, target, &is_for_good);
    let mut broken = losses.flat_map(|index| table.broken_by(Some(index)));
    plan.is_aimed_at(plan.representative(target))
        && broken.any(|cell| Findings::harm_of_cell(table, cell) == Some(Harm::Data))
}

/// The experiments with some faults of a target, or of the one that represents it.
fn experiments(
    plan: &Plan,
    target: usize,
    is_meant: &dyn Fn(&Fault) -> bool,
) -> impl Iterator<Item = usize> {
    let target = plan.representative(target);
    let faults = plan.faults.iter().enumerate();
    faults
        .filter(move |(_, fault)| fault.target == target && is_meant(fault))
        .map(|(index, _)| index)
}

impl Findings {
    /// Adds the sentences about the faults that break no promise.
    pub(super) fn add_survival(&mut self, table: &Table) {
        let plan = &table.plan;
        let cells =
            || (0..table.singles()).filter_map(|experiment| table.cell(Some(experiment), None));

        let undecided: Vec<Cell> =
            cells().filter(|cell| cell.outcome() == Outcome::Undecided).collect();
        self.undecided = (!undecided.is_empty()).then(|| Folded {
            sentence: format!(
                "With {}, the runs do not show whether every promise holds.",
                faults(table, &undecided)
            ),
            cells: undecided,
        });

        self.unpromised = worst_unpromised(table).map(|(worst, impact)| {
            let cells: Vec<Cell> = lossy(table).map(|(cell, _)| cell).collect();
            let sentence = format!(
                "Requests that no promise covers fail under {}{}. With {}, {}.",
                count(cells.len(), "other fault"),
                proviso(plan),
                faults(table, &[worst]),
                Size::of_impact(&plan.model, impact),
            );
            Folded { sentence, cells }
        });

        if plan.nothing_ran().is_some() {
            return;
        }

        let exercised =
            (0..plan.properties.len()).filter(|property| plan.survey.exercised.contains(property));
        let covered: Vec<usize> =
            exercised.flat_map(|property| coverage::of(plan, property)).collect();
        self.unchecked = unchecked(table, &covered);
        // Faults were not tried against a promise that is broken anyway.
        if (0..plan.properties.len()).all(|property| plan.counts(property)) {
            self.add_harmless(table, &covered);
        }
    }

    fn add_harmless(&mut self, table: &Table, covered: &[usize]) {
        let plan = &table.plan;
        let is_harmless = |target: usize, is_meant: &dyn Fn(&Fault) -> bool| {
            let mut meant = experiments(plan, target, is_meant).peekable();
            let target = &plan.targets[plan.representative(target)];
            target.blocks.iter().any(|block| covered.contains(block))
                && lost_blocks(plan, target).iter().all(|block| covered.contains(block))
                && meant.peek().is_some()
                && meant.all(|index| {
                    let cell = table.cell(Some(index), None);
                    let mut damage =
                        table.runs(Some(index)).into_iter().flatten().flat_map(|run| &run.damage);
                    cell.is_some_and(|cell| cell.holds() && unpromised_loss(table, &cell).is_none())
                        && !damage.any(|found| found.flaw == crate::faults::Flaw::Lost)
                })
        };
        let survives = |target: &usize| {
            let lost = lost_blocks(plan, &plan.targets[*target]);
            // A promise that was not judged has not held, unless all that is gone is a block that nothing needs.
            let is_judged = |fault: &Fault| {
                plan.targets[*target].blocks.len() == 1 && !lost.is_empty()
                    || (1..plan.properties.len()).all(|promise| plan.judges(&[*fault], promise))
            };
            is_harmless(*target, &|fault| fault.length == Length::ForGood && is_judged(fault))
                && is_harmless(*target, &|fault| is_loss(fault.mode))
                // A cache or a queue can hide a loss for longer than any run.
                && !need::is_indispensable(&plan.model, &lost)
        };
        // A promise with an error budget can hold in a few runs, and break in the next.
        let bears = |target: &usize, is_meant: &dyn Fn(&Fault) -> bool| {
            let is_brief = |fault: &Fault| fault.length == Length::Brief && is_meant(fault);
            is_harmless(*target, &is_brief)
                && !has_fatal_moment(table, *target)
                && !experiments(plan, *target, &is_brief).any(|index| fails_requests(table, index))
        };
        let bears_any = |target: &usize| bears(target, &|_| true);
        let bears_loss = |target: &usize| bears(target, &|fault| is_loss(fault.mode));

        let sentence = |verb: &str, what: &str, is_listed: &dyn Fn(&[usize]) -> bool| {
            let verb = match plan.model.has_assumptions() {
                true => format!("If the guesses are right, it {}", verb.to_ascii_lowercase()),
                false => verb.into(),
            };
            let clauses = clauses(plan, is_listed);
            (!clauses.is_empty()).then(|| format!("{verb} {what} of {}.", clauses.join("; or of ")))
        };
        let rides_out = format!("Rides out {} of", exact_duration(plan.outage()));
        self.survives.extend(sentence("Survives", "the permanent loss", &|targets| {
            targets.iter().all(survives)
        }));
        self.rides_out
            .extend(sentence(&rides_out, "any fault", &|targets| targets.iter().all(bears_any)));
        self.rides_out.extend(sentence(&rides_out, "downtime", &|targets| {
            targets.iter().all(bears_loss)
                && !targets.iter().all(bears_any)
                && !targets.iter().all(survives)
        }));
    }
}

/// The subjects whose targets are listed, in a clause for each extent.
fn clauses(plan: &Plan, is_listed: &dyn Fn(&[usize]) -> bool) -> Vec<String> {
    let subjects = subjects(plan);
    let names = |kind: Extent, is_listed: &dyn Fn(&[usize]) -> bool| -> Vec<&str> {
        let listed =
            subjects.iter().filter(|subject| subject.extent == kind && is_listed(&subject.targets));
        listed.map(|subject| subject.name).collect()
    };
    let clause = |extent: Extent| {
        let mut listed = names(extent, is_listed);
        if extent == Extent::OneNode {
            let whole = names(Extent::Whole, is_listed);
            listed.retain(|name| !whole.contains(name));
        }
        let is_all = listed.len() > 1 && listed.len() == names(extent, &|_| true).len();
        (!listed.is_empty()).then(|| match extent {
            Extent::Region if is_all => "any one region".into(),
            Extent::Zone if is_all => "any one zone".into(),
            Extent::OneNode => format!("one node of {}", either(&listed, LISTED_IN_FULL)),
            Extent::Whole => format!("{} as a whole", either(&listed, LISTED_IN_FULL)),
            Extent::Zone | Extent::Region => either(&listed, LISTED_IN_FULL),
        })
    };
    [Extent::OneNode, Extent::Zone, Extent::Region, Extent::Whole]
        .into_iter()
        .filter_map(clause)
        .collect()
}

/// How much of the design a subject is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    OneNode,
    Zone,
    Region,
    Whole,
}

/// Something that a design can survive, and the targets that stand for it: a primary and a replica, for one node of a store.
struct Subject<'a> {
    extent: Extent,
    name: &'a str,
    targets: Vec<usize>,
}

/// Links are left out, since one that is survived nearly always leads to a block that is. So are blocks that never get a
/// request, whose loss proves nothing.
fn subjects(plan: &Plan) -> Vec<Subject<'_>> {
    let mut subjects: Vec<Subject> = Vec::new();
    for (index, target) in plan.targets.iter().enumerate() {
        let block = target.blocks[0];
        let (part, block_name) = (&plan.survey.parts[block], &plan.design.blocks[block].name);
        let (extent, name) = match target.scope {
            Scope::Edge | Scope::Load | Scope::Story => continue,
            Scope::Zone => (Extent::Zone, &target.name),
            Scope::Region => (Extent::Region, &target.name),
            _ if part.onset.is_none() => continue,
            Scope::Node if part.running.len() > 1 => (Extent::OneNode, block_name),
            Scope::Node | Scope::Block => (Extent::Whole, block_name),
        };
        match subjects.iter_mut().find(|subject| subject.extent == extent && subject.name == name) {
            Some(subject) => subject.targets.push(index),
            None => subjects.push(Subject { extent, name, targets: vec![index] }),
        }
    }
    subjects
}
