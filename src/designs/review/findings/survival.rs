//! What a design survives, and the faults that break no promise but are not survived either.
//!
//! A fault is survived if every promise has held in every run, and no load without a promise of its own has lost requests.

use kernel::prose::{count, either};
use language::model::{Claim, Kind};

use super::Folded;
use super::words::{LISTED, faults};
use crate::faults::{Cell, Impact, Mode, Outcome, Plan, Row, Scope, Size, Table};
use crate::guesses::words::proviso;

pub struct Survival {
    pub sentences: Vec<String>,
    pub unpromised: Option<Folded>,
    pub undecided: Option<Folded>,
}

/// The modes in which nodes are gone, and not just unwell.
const LOSS: [Mode; 4] = [Mode::Down, Mode::CutOff, Mode::Restarted, Mode::Killed];

pub fn of(table: &Table) -> Survival {
    let plan = &table.plan;
    let cells = || (0..table.singles()).filter_map(|experiment| table.cell(Some(experiment), None));

    let undecided: Vec<Cell> =
        cells().filter(|cell| cell.outcome() == Outcome::Undecided).collect();
    let undecided = (!undecided.is_empty()).then(|| Folded {
        sentence: format!("A promise stays undecided with {}.", faults(table, &undecided)),
        cells: undecided,
    });

    let lossy = || {
        cells().filter(Cell::holds).filter_map(|cell| Some((cell, unpromised_loss(table, &cell)?)))
    };
    let unpromised =
        lossy().rev().max_by_key(|(_, impact)| impact.requests).map(|(worst, impact)| {
            let cells: Vec<Cell> = lossy().map(|(cell, _)| cell).collect();
            let sentence = format!(
                "Requests that no promise covers fail under {}{}. With {}, {}.",
                count(cells.len(), "other fault"),
                proviso(plan),
                faults(table, &[worst]),
                Size::of_impact(&plan.model, impact),
            );
            Folded { sentence, cells }
        });

    // Faults were not tried against a promise that is broken anyway.
    let is_sound = (0..plan.properties.len()).all(|property| plan.counts(property));
    Survival {
        sentences: if is_sound && plan.nothing_ran().is_none() {
            sentences(table)
        } else {
            Vec::new()
        },
        unpromised,
        undecided,
    }
}

/// The most requests that failed in a run of a cell, among the loads whose errors no promise counts.
fn unpromised_loss<'a>(table: &'a Table, cell: &Cell) -> Option<&'a Impact> {
    let model = &table.plan.model;
    let is_unpromised = |impact: &&Impact| {
        let covers = |claim: &Claim| matches!(claim, Claim::Objective(objective) if objective.counts_errors && usize::from(objective.load) == impact.load);
        impact.limit.is_none()
            && matches!(&model.blocks[impact.load].kind, Kind::Load(load) if !load.is_sheddable)
            && !model.promises.iter().any(|promise| covers(&promise.claim))
    };
    let impacts = table.runs(cell.experiment)?.iter().flat_map(|run| &run.impacts);
    impacts.filter(is_unpromised).max_by_key(|impact| impact.requests)
}

fn sentences(table: &Table) -> Vec<String> {
    let plan = &table.plan;
    let rows = table.rows(None);
    let survives = |target: usize, modes: &[Mode]| {
        let row = rows.iter().find(|row| row.target == target);
        let mut planned = plan
            .faults
            .iter()
            .filter(|fault| fault.target == target && modes.contains(&fault.mode));
        let is_survived = |row: &Row, mode: Mode| {
            row.cells[mode as usize]
                .is_some_and(|cell| cell.holds() && unpromised_loss(table, &cell).is_none())
        };
        row.is_some_and(|row| planned.all(|fault| is_survived(row, fault.mode)))
    };

    let subjects = subjects(plan);
    let names = |kind: Extent, is_listed: &dyn Fn(&[usize]) -> bool| -> Vec<&str> {
        let listed =
            subjects.iter().filter(|subject| subject.extent == kind && is_listed(&subject.targets));
        listed.map(|subject| subject.name).collect()
    };
    let fully = |targets: &[usize]| targets.iter().all(|target| survives(*target, &Mode::ALL));
    let only_loss = |targets: &[usize]| {
        !fully(targets) && targets.iter().all(|target| survives(*target, &LOSS))
    };

    let clauses = |is_listed: &dyn Fn(&[usize]) -> bool| -> Vec<String> {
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
                Extent::OneNode => format!("one node of {}", either(&listed, LISTED)),
                Extent::Whole => format!("{} as a whole", either(&listed, LISTED)),
                Extent::Zone | Extent::Region => either(&listed, LISTED),
            })
        };
        [Extent::OneNode, Extent::Zone, Extent::Region, Extent::Whole]
            .into_iter()
            .filter_map(clause)
            .collect()
    };
    let verb = if plan.model.has_assumptions() {
        "If the guesses are right, it survives"
    } else {
        "Survives"
    };
    let sentence = |what: &str, clauses: Vec<String>| {
        (!clauses.is_empty()).then(|| format!("{verb} {what} of {}.", clauses.join("; of ")))
    };
    let sentences =
        [sentence("every fault", clauses(&fully)), sentence("the loss", clauses(&only_loss))];
    sentences.into_iter().flatten().collect()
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
            Scope::Edge => continue,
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
