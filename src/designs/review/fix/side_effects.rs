//! What a new review finds in a repaired design, and how much of that the change is to blame for.
//!
//! The repaired design gets all single faults of a review, because an edit reaches distant blocks through their timing.
//! Those of the edited blocks come first, since they reject most bad changes. The original only gets the faults that
//! break the repaired design, and those that could show a finding that looks new. Its runs serve all candidates.
//!
//! A fault gets one seed. It gets all seeds of a review where the versions differ, and where a node of an edited block
//! may lose data in a race. For a repair of the user's own design it always does, so that their next review holds no surprise.
//!
//! | the new review has | the change |
//! |---|---|
//! | the repaired finding | is no repair, unless that is about data and its remaining faults have another cause |
//! | a new finding that [outweighs](Harm::outweighs) the repaired one | is no repair |
//! | any other new finding | names it |
//! | a promise that breaks under a fault that it used to survive | names that as a trade-off |
//! | a promise that breaks under the same fault without the change | is not to blame |

use kernel::lists::distinct;
use kernel::order::by_key;
use language::decisions::FindingId;
use language::edit::{Edit, Effect, Target};
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::case::faults;
use super::hunt::Goal;
use crate::faults::{Cell, Fault, Lapse, Mode, OUTAGE, Options, Plan, Run, Scope, Table};
use crate::findings::cause::{Cause, CellSymptom};
use crate::findings::identity::of_symptom;
use crate::findings::{Harm, covers, settings};

/// A design, how it was reviewed, and the cell of the finding that is to be repaired.
pub struct Reviewed {
    pub design: Scenario,
    pub options: Options,
    pub cell: Cell,
}

/// The design without or with the edits.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Version {
    Original,
    Repaired,
}

impl Version {
    /// The edits of a candidate that this version has: all or none.
    pub fn select(self, edits: &[Edit]) -> &[Edit] {
        if self == Version::Repaired { edits } else { &[] }
    }
}

/// Under which of a review's seeds a fault runs.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Seeds {
    First,
    /// Those that a review gives it, which is only the first if that leaves nothing to chance.
    Usual,
    /// One version can stop after a seed that breaks another promise, and so miss what the other one shows later.
    All,
}

/// What a review's faults do to a repaired design.
#[derive(Clone, Debug, Default)]
pub struct SideEffects {
    /// How many faults were tried.
    pub faults: u64,
    /// Whether the violation was a finding of the review.
    pub was_finding: bool,
    /// Whether the repaired design still has that finding's id, with other faults.
    pub keeps_id: bool,
    /// The promise and the fault with which a review still lists that finding, as a clause. It may be another promise.
    pub still_listed: Option<String>,
    /// The findings that only the repaired design has: the id of each, and a fault that shows it.
    pub added: Vec<String>,
    /// Those that the original only hides, because it breaks their promise without any fault.
    pub uncovered: Vec<String>,
    /// The properties that a fault only breaks in the repaired design, in no new finding. Each has a clause.
    pub trade_offs: Vec<(usize, String)>,
    /// The faults of the findings about the repaired promise that both versions have.
    pub remaining: Vec<String>,
    /// The cause of the first, if that damages data.
    pub other_cause: Option<String>,
    /// The other blocks and edges that still have the repaired flaw. A review may list them in the same finding.
    pub other_places: Vec<String>,
}

/// The reviews of both versions, as far as they have run.
pub struct Comparison<'a> {
    /// The scenario that is to be repaired.
    pub original: &'a Scenario,
    pub reviewed: Option<&'a Reviewed>,
    pub goal: &'a Goal,
    pub before: &'a Table,
    pub after: &'a Table,
}

/// A broken cell of the repaired design that is not broken in the original.
struct Regression {
    cell: Cell,
    property: usize,
    /// False if the original was undecided, or has no such fault.
    has_held: bool,
    /// The harm of the cell's finding, unless the outage is expected or the original has such a finding too.
    new_harm: Option<Harm>,
}

impl Comparison<'_> {
    /// The faults to run next; `None` once the side effects are known, or rule the edits out.
    pub fn open_faults(&self, edits: &[Edit]) -> Option<(Version, Seeds, Vec<Fault>)> {
        use {Seeds::*, Version::*};
        let Comparison { goal, before, after, .. } = self;
        let all = |table: &Table| table.plan.faults[..table.singles()].to_vec();
        let open = |version, seeds, mut faults: Vec<Fault>| {
            faults.retain(|fault| !has_run([before, after][version as usize], *fault, seeds));
            (!faults.is_empty()).then(|| (version, seeds, distinct(faults)))
        };
        let first_pass = if self.reviewed.is_some() { Usual } else { First };

        let mut nearby = all(after);
        nearby.retain(|fault| edits.iter().any(|edit| is_near(&after.plan, fault, edit)));
        let mut races = nearby.clone();
        races.retain(|fault| {
            goal.harms.contains(&Harm::Data)
                && after.plan.targets[fault.target].scope == Scope::Node
                && after.plan.may_race(fault)
        });

        let regressions = self.regressions();
        let differing = || regressions.iter().map(|regression| regression.cell);
        let counterpart = |cell| self.counterpart(cell);
        let added = self.added();
        let mut rivals = all(before);
        rivals.retain(|fault| added.iter().any(|new| could_show(&before.plan, fault, new)));

        open(Repaired, first_pass, nearby)
            .or_else(|| open(Original, Usual, Vec::from_iter(self.own_fault())))
            .or_else(|| open(Original, First, after.broken().filter_map(counterpart).collect()))
            .or_else(|| open(Original, All, differing().filter_map(counterpart).collect()))
            .or_else(|| open(Original, First, rivals.clone()))
            .or_else(|| open(Original, Usual, rivals))
            .or_else(|| {
                let differing = differing().flat_map(|cell| after.faults(cell.experiment));
                open(Repaired, first_pass, all(after))
                    .or_else(|| open(Repaired, Usual, differing.copied().chain(races).collect()))
                    .filter(|_| self.objection().is_none())
            })
    }

    /// Why the new review rules the change out, as a clause.
    pub fn objection(&self) -> Option<String> {
        let Comparison { goal, before, .. } = self;
        let own = self.own_finding();
        // Two causes can do the same damage, as a dual write and a lossy failover do. A second diagnosis tells them apart.
        if let Some(same) =
            self.successor(FindingId::eq).filter(|_| self.remaining_damage().is_none())
        {
            return Some(format!(
                "a review still has the finding, with {}",
                self.describe(same.cell)
            ));
        }

        // The same fault may have lost the data before, but duplicates are no improvement on that. If it has repeated
        // effects before, only the id is new.
        let repeats =
            |found: &CellSymptom| matches!(found.cause, Cause::Data(_, Some(Lapse::Repeated(_))));
        let newly_repeats = |found: &CellSymptom| {
            let earlier = || CellSymptom::of(before, self.earlier(found.cell)?);
            repeats(found)
                && before.plan.counts(found.property)
                && !earlier().as_ref().is_some_and(repeats)
        };
        if let Some(found) = self.added().into_iter().find(newly_repeats) {
            return Some(self.clause(found.cell, found.property, false));
        }

        // `--base` fails on any promise that newly breaks without a fault. A repair may name that as its trade-off, but
        // only for correct data, or for ending another daily harm.
        let allows_daily_cost =
            goal.is_about_data() || goal.aim.is_some_and(|aim| !before.plan.counts(aim));
        let resolved = own.map_or(goal.harm(), |own| own.cause.harm());
        let is_worse = |&&Regression { property, new_harm, .. }: &&Regression| match new_harm {
            Some(Harm::WithoutFault) if allows_daily_cost => {
                !goal.is_aim(property) && goal.is_worse(property)
            }
            new => new.is_some_and(|new| new.outweighs(resolved)),
        };
        let regressions = self.regressions();
        let worse = regressions.iter().filter(is_worse).min_by_key(|worse| worse.new_harm)?;
        Some(self.clause(worse.cell, worse.property, worse.has_held))
    }

    pub fn side_effects(&self) -> SideEffects {
        let Comparison { goal, before, after, .. } = self;
        let (own, added) = (self.own_finding(), self.added());

        // A known finding that gains a fault under a few seeds is near its threshold in both versions.
        let is_clear = |Regression { cell, has_held, .. }: &&Regression| {
            *has_held && 2 * cell.broken > cell.runs
        };
        let regressions = self.regressions();
        let unnamed = (0..goal.harms.len())
            .filter(|property| added.iter().all(|new| new.property != *property));
        let trade_offs = unnamed.filter_map(|property| {
            let traded =
                regressions.iter().filter(is_clear).find(|clear| clear.property == property)?;
            Some((property, self.clause(traded.cell, property, true)))
        });

        let outage = own.as_ref().filter(|own| own.cause.harm() > Harm::Story);
        let elsewhere = findings(after).filter(|found| {
            outage.is_some_and(|own| own.cause == found.cause && place(own) != place(found))
        });
        let other_places = elsewhere.filter_map(|found| {
            let ends = [found.block?].into_iter().chain(found.callee);
            Some(Vec::from_iter(ends.map(|block| after.plan.block_name(block))).join(" -> "))
        });

        let of_settings = |table: &Table| {
            settings::weaknesses(&table.plan.model).into_iter().flat_map(|found| found.ids)
        };
        let known = Vec::from_iter(of_settings(before));
        let from_settings =
            of_settings(after).filter(|id| !known.contains(id)).map(|id| id.to_string());
        let name = |new: &&CellSymptom| {
            let was_broken = before.plan.counts(new.property)
                && self.earlier(new.cell).is_some_and(|earlier| earlier.broken > 0);
            let excuse =
                if was_broken { ", which breaks that promise without the edit too" } else { "" };
            format!("{} (with {}{excuse})", of_symptom(new), self.describe(new.cell))
        };
        let (caused, uncovered): (Vec<_>, Vec<_>) =
            added.iter().partition(|new| before.plan.counts(new.property));

        let singles = &after.plan.faults[..after.singles()];
        SideEffects {
            faults: singles.iter().filter(|fault| self.is_in_next_review(fault)).count() as u64,
            was_finding: own.is_some(),
            keeps_id: self.successor(FindingId::eq).is_some(),
            still_listed: self.still_listed(),
            added: caused.iter().map(name).chain(from_settings).collect(),
            uncovered: uncovered.iter().map(name).collect(),
            trade_offs: trade_offs.collect(),
            remaining: self.remaining().iter().map(|found| self.describe(found.cell)).collect(),
            other_cause: None,
            other_places: distinct(other_places),
        }
    }

    /// A run and a property in which the repaired design still damages the data that it was to protect.
    pub fn remaining_damage(&self) -> Option<(Scenario, usize)> {
        let damage =
            self.remaining().into_iter().next().filter(|found| found.cause.harm() == Harm::Data)?;
        // Damage without any fault is gone once the runs without one hold.
        self.before.plan.counts(damage.property).then_some(())?;
        Some((self.after.example(&damage.cell)?.0, damage.property))
    }

    /// A cell of the new review whose id stands in a relation to that of the finding that is being repaired.
    fn successor(&self, is_related: fn(&FindingId, &FindingId) -> bool) -> Option<CellSymptom<'_>> {
        let own = of_symptom(&self.own_finding()?);
        findings(self.after).find(|found| is_related(&of_symptom(found), &own))
    }

    /// A finding about failed requests also lists the slow ones, so it outlives a repair of their latency alone.
    fn still_listed(&self) -> Option<String> {
        let found = self.successor(covers)?;
        let (_, promise) = self.after.plan.properties[found.property];
        Some(format!("“{promise}” breaks with {}", self.describe(found.cell)))
    }

    /// The findings about the repaired promise that the new review has. The likeliest to be the repaired one come first.
    fn remaining(&self) -> Vec<CellSymptom<'_>> {
        let own = self.own_finding().map(|own| own.cause);
        let mut all =
            Vec::from_iter(findings(self.after).filter(|found| self.goal.is_aim(found.property)));
        by_key(&mut all, |found| {
            u64::from(Some(found.cause) != own) + u64::from(found.cause.harm() != Harm::Data)
        });
        all
    }

    /// The first cell of each id that only the new review has.
    fn added(&self) -> Vec<CellSymptom<'_>> {
        // The faults that were run for comparison alone are in no review of the original.
        let is_planned = |found: &CellSymptom| {
            found.cell.experiment.is_none_or(|index| index < self.before.singles())
        };
        let mut known: Vec<FindingId> =
            findings(self.before).filter(is_planned).map(|found| of_symptom(&found)).collect();

        let mut added = Vec::from_iter(findings(self.after));
        added.retain(|found| found.faults.iter().all(|fault| self.is_in_next_review(fault)));
        added.retain(|found| {
            let id = of_symptom(found);
            let is_new = !known.iter().any(|old| covers(old, &id));
            known.push(id);
            is_new
        });
        added
    }

    /// The actions of a finding's run are not in the user's design, so their next review has no fault like them.
    fn is_in_next_review(&self, fault: &Fault) -> bool {
        fault.mode != Mode::Story || self.reviewed.is_some() || self.own_fault().is_none()
    }

    /// The fault of the original's review that the scenario has, as the run of a finding does.
    fn own_fault(&self) -> Option<Fault> {
        let (plan, Scenario { setup, until, .. }) = (&self.before.plan, self.original);
        let run = Run { seed: setup.seed.0, end: until.0, ..Run::default() };
        plan.faults.iter().copied().find(|fault| {
            fault.mode != Mode::Story
                && faults(&plan.scenario(&[*fault], &run)).eq(faults(self.original))
        })
    }

    /// The finding that is being repaired, unless only the scenario's own actions show it.
    fn own_finding(&self) -> Option<CellSymptom<'_>> {
        if let Some(reviewed) = self.reviewed {
            return CellSymptom::of(self.before, reviewed.cell);
        }
        let own = Vec::from_iter(self.own_fault());
        let is_of_review = !own.is_empty() || faults(self.original).next().is_none();
        findings(self.before)
            .find(|found| is_of_review && self.goal.is_aim(found.property) && found.faults == own)
    }

    /// The fault of a cell in the original, if that has the part and is expected to keep the promise under it.
    fn counterpart(&self, cell: Cell) -> Option<Fault> {
        let (plan, fault) = (&self.before.plan, self.after.faults(cell.experiment).first()?);
        let same = plan.counterpart(&self.after.plan, *fault)?;
        // A partition with another companion cuts other links.
        let is_alike = plan.companion(&same) == self.after.plan.companion(fault);
        (is_alike && plan.judges(&[same], cell.property?)).then_some(same)
    }

    /// The cell of the original with the same fault and property.
    fn earlier(&self, cell: Cell) -> Option<Cell> {
        let same = experiment(self.before, self.counterpart(cell)?)?;
        self.before.cell(Some(same), cell.property)
    }

    fn regressions(&self) -> Vec<Regression> {
        let Comparison { before, after, .. } = self;
        let known = Vec::from_iter(findings(before));
        // Damage to data is new at each place. Another harm that only moves is named, and rules nothing out.
        let is_new = |found: &CellSymptom| {
            !known.iter().any(|old| match found.cause.harm() {
                Harm::Data => covers(&of_symptom(old), &of_symptom(found)),
                harm => (old.property, old.cause.harm()) == (found.property, harm),
            })
        };
        let regression = |cell: Cell| {
            let property = cell.property.filter(|property| before.plan.counts(*property))?;
            let earlier = match after.faults(cell.experiment) {
                [] => before.cell(None, cell.property),
                // The fresh seeds have compared these more thoroughly.
                [Fault { mode: Mode::Story, .. }] if self.reviewed.is_none() => return None,
                _ => self.earlier(cell),
            };
            let new = CellSymptom::of(after, cell).filter(is_new);
            earlier.is_none_or(|earlier| earlier.broken == 0).then(|| Regression {
                cell,
                property,
                has_held: earlier.is_some_and(|earlier| earlier.holds()),
                new_harm: new.map(|found| found.cause.harm()),
            })
        };
        after.broken().filter_map(regression).collect()
    }

    fn describe(&self, cell: Cell) -> String {
        self.after.describe(cell.experiment)
    }

    fn clause(&self, cell: Cell, property: usize, has_held: bool) -> String {
        let (_, name) = self.after.plan.properties[property];
        let contrast = if has_held { "it did not without the change" } else { "is a new finding" };
        format!("with {}, “{name}” breaks, which {contrast}", self.describe(cell))
    }
}

/// Takes in the runs of a fault, which may be one that only the other version has planned.
pub fn record(table: &mut Table, fault: Fault, runs: Vec<Run>) {
    match experiment(table, fault) {
        Some(index) => table.set(index, Some(runs)),
        None => _ = table.push(vec![fault], runs),
    }
}

/// The single faults of a review as those of a scenario, if that has the same design and workload.
pub fn adopt(review: &Table, scenario: &Scenario) -> Option<Table> {
    let mut table = Table::new(Plan::from_survey(scenario, review.plan.survey.clone()).ok()?);
    for (index, fault) in review.plan.faults[..review.singles()].iter().enumerate() {
        if let Some(runs) = review.runs(Some(index)).filter(|_| fault.mode != Mode::Story) {
            record(&mut table, *fault, runs.into());
        }
    }
    (table.plan.base.setup == review.plan.base.setup && review.plan.outage() == OUTAGE)
        .then_some(table)
}

/// Whether a fault hits a block that an edit changes, or one of its edges.
fn is_near(plan: &Plan, fault: &Fault, edit: &Edit) -> bool {
    let mut names = plan.targets[fault.target].blocks.iter().map(|block| plan.block_name(*block));
    names.any(|name| match &edit.effect {
        Effect::Set(Target::Edge { from, to }, _) => name == from || name == to,
        Effect::Set(Target::Block(_, block), _) => name == block,
        Effect::Set(Target::Operation(path), _) | Effect::Rewrite(path, _) => name == path.block,
        _ => true,
    })
}

/// Whether a fault of one version could have the id of a finding in the other.
fn could_show(plan: &Plan, fault: &Fault, found: &CellSymptom) -> bool {
    let Some(block) = found.block.filter(|_| found.cause.is_at_struck_block()) else { return true };
    let struck = &plan.targets[fault.target].blocks;
    struck.iter().any(|struck| plan.block_name(*struck) == found.plan.block_name(block))
}

fn has_run(table: &Table, fault: Fault, seeds: Seeds) -> bool {
    experiment(table, fault).and_then(|index| table.runs(Some(index))).is_some_and(|runs| {
        seeds == Seeds::First
            || runs.len() >= table.plan.baseline().len()
            || seeds == Seeds::Usual && table.plan.has_enough(&[fault], runs)
    })
}

fn experiment(table: &Table, fault: Fault) -> Option<usize> {
    (0..table.size()).find(|index| table.faults(Some(*index)) == [fault])
}

fn findings(table: &Table) -> impl Iterator<Item = CellSymptom<'_>> {
    table.broken().filter_map(|cell| CellSymptom::of(table, cell))
}

/// The name of a finding's block. Its index may differ between the versions.
fn place<'a>(found: &CellSymptom<'a>) -> Option<&'a str> {
    found.callee.or(found.block).map(|block| found.plan.block_name(block))
}
