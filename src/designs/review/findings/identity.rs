//! The ids of findings: the mechanism, its place, and what the broken promise is about.
//!
//! `single-node/db/users` says that `db` has one node, and that `users` suffer from its loss. Each broken cell has an id, and
//! a finding has those of its cells, so a further block, load or harm is a further id. Ids come from the [`Cause`] and not
//! from the experiments of `why`, which may confirm nothing, and which split and merge findings.

use kernel::lists::distinct;
use language::decisions::FindingId;
use language::model::{Claim, FactId, Facts, Model};

use super::cause::{Cause, CellSymptom, subject};
use super::{Finding, classify};
use crate::faults::{Cell, Lapse, Scope, Table};

/// Ends the mechanism if the promise is a percentile. Accepting slow requests does not accept failed ones.
const LATENCY: &str = "-latency";

/// The id of a broken cell; `None` if its outage is expected.
pub(super) fn of_cell(table: &Table, cell: Cell) -> Option<FindingId> {
    CellSymptom::of(table, cell).as_ref().map(of_symptom)
}

/// The broken cell that shows the finding with an id best, among those of one property or of all.
pub fn clearest_cell(table: &Table, id: &str, property: Option<usize>) -> Option<Cell> {
    let (symptoms, _) = classify(table, table.experiments());
    let is_meant = |found: &&CellSymptom| {
        of_symptom(found).to_string() == id
            && property.is_none_or(|property| property == found.property)
    };
    symptoms.iter().find(is_meant).map(|found| found.cell)
}

impl Finding {
    /// The one of its ids that stands for its own cell.
    pub fn main_id(&self, table: &Table) -> Option<&FindingId> {
        let own = of_cell(table, self.cell)?;
        self.ids.iter().find(|id| covers(id, &own))
    }
}

/// Whether a decision about one id is also about another: the same, or the same with less harm or no known place.
pub fn covers(decided: &FindingId, found: &FindingId) -> bool {
    matches!(found.mechanism.strip_prefix(&decided.mechanism), Some("" | LATENCY))
        && (found.blocks.is_empty() || found.blocks == decided.blocks)
        && found.facts == decided.facts
}

/// These ids without those that another one covers.
pub(super) fn essential<'a>(ids: impl Iterator<Item = &'a FindingId>) -> Vec<FindingId> {
    let all = distinct(ids.cloned());
    let is_covered = |id: &FindingId| all.iter().any(|other| other != id && covers(other, id));
    all.iter().filter(|id| !is_covered(id)).cloned().collect()
}

/// The id of a mechanism at some blocks, which harms what a claim is about.
pub(crate) fn id(
    model: &Model,
    mechanism: &str,
    place: &[usize],
    claim: Option<&Claim>,
) -> FindingId {
    let blocks = distinct(place.iter().chain(&subject(claim)).cloned());
    let is_latency = matches!(claim, Some(Claim::Objective(objective)) if !objective.counts_errors);
    let fact_name = |fact: &FactId| model.facts[usize::from(*fact)].clone();
    FindingId {
        mechanism: format!("{mechanism}{}", if is_latency { LATENCY } else { "" }),
        blocks: blocks.iter().map(|block| model.blocks[*block].name.clone()).collect(),
        facts: distinct(facts(claim).iter()).into_iter().map(fact_name).collect(),
    }
}

pub(crate) fn of_symptom(symptom: &CellSymptom) -> FindingId {
    let CellSymptom { plan, property, run, faults, cause, block, callee, .. } = *symptom;
    let claim = plan.claim(property);
    let manner = manner(claim, run.toll(property).map(|toll| toll.lapse));
    let mechanism = match cause {
        Cause::Baseline(_) => &format!("{manner}-without-fault"),
        Cause::Data(..) => manner,
        Cause::Hang => "hang",
        Cause::Lingers(_) => "no-recovery",
        Cause::Unreplicated => "single-node",
        Cause::OneZone => "single-zone",
        Cause::LoneShard => "single-node-shard",
        Cause::Failover(_) => "failover",
        Cause::Follower(_) | Cause::NoHeadroom(_) | Cause::BadReplica => "replica-failure",
        Cause::Backlog(_) => "backlog",
        Cause::OptionalWait(_) | Cause::Spreads => "spreads",
        Cause::Deploy => "deploy",
        Cause::Traffic(_) => "surge",
        Cause::Story => "scenario",
    };

    // These faults hit many blocks, and which of them stands for the others changes with any new one.
    let is_diffuse = faults.iter().any(|fault| {
        matches!(plan.targets[fault.target].scope, Scope::Zone | Scope::Region | Scope::Story)
    });
    let place = match cause {
        Cause::Data(_, Some(Lapse::Repeated(Some((from, to))))) => vec![from.into(), to.into()],
        Cause::Data(..) | Cause::Lingers(None) if is_diffuse => Vec::new(),
        _ => block.into_iter().chain(callee).collect(),
    };
    id(&plan.model, mechanism, &place, claim)
}

/// How a claim is broken.
pub(crate) fn manner(claim: Option<&Claim>, lapse: Option<Lapse>) -> &'static str {
    let Some(claim) = claim else { return "no-recovery" };
    match (claim, lapse) {
        (Claim::Facts(Facts::Never(..)), _) => "forbidden",
        (Claim::Facts(Facts::AtMostOnce(_)), _) | (Claim::Facts(_), Some(Lapse::Repeated(_))) => {
            "duplicate"
        }
        (Claim::Facts(_), Some(Lapse::Late)) => "late",
        (Claim::Facts(Facts::Equal(..)), _) => "unequal",
        (Claim::Facts(_), Some(Lapse::Missing { was_published: true })) => "undelivered",
        (Claim::Facts(_), _) => "missing",
        (Claim::InOrder(_), _) => "reordered",
        (Claim::Objective(_), _) => "objective",
        (Claim::OwnWrites(_), _) => "unseen-write",
        (Claim::NoOldLeader(_), _) => "old-leader",
        (Claim::NoLostUpdate(_), _) => "lost-update",
        (Claim::WritesStay(_), _) => "lost-write",
        (Claim::Bound(..), _) => "out-of-bounds",
        (Claim::ConstantSum(..), _) => "wrong-sum",
        (Claim::Staleness(..), _) => "stale-read",
        (Claim::Follows(_), _) => "stale-view",
        (Claim::LevelBelow(..) | Claim::AgeBelow(..), _) => "backlog",
    }
}

fn facts(claim: Option<&Claim>) -> Vec<FactId> {
    use Facts::*;
    match claim {
        Some(
            Claim::InOrder(fact)
            | Claim::Facts(AtMostOnce(fact) | ExactlyOnce(_, fact, _) | LeadsTo(_, fact, _)),
        ) => vec![*fact],
        Some(Claim::Facts(Equal(first, second, _) | Never(first, second))) => vec![*first, *second],
        _ => Vec::new(),
    }
}
