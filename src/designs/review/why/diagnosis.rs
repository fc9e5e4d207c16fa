//! Finds the evidence for a violation, and tests which of it is the cause.
//!
//! | without the suspect | the headline |
//! |---|---|
//! | the promise holds | names it |
//! | the promise breaks, but at most half as many requests miss it | names it, unless the promise holds without another |
//! | the load recovers too late, where it was stuck | names it, if it is a cause of more demand, such as retries |
//! | the promise breaks as before | names the next suspect; after the last, the fault, or that no cause was confirmed |
//!
//! Every experiment keeps the fault. A suspect without an experiment, such as a step that the design lacks, is never in the
//! headline. A lost, repeated or stale effect stays there if its experiment breaks the promise in another way, since the
//! trace of the request proves it; but not if the same violation comes all the same.

use kernel::order::by_key;
use kernel::time::Time;

use super::case::Case;
use super::evidence::{BlockId, Evidence, Finding};
use super::experiments::{Laboratory, Outcome};
use super::graph::{Graph, Question};
use super::ranking::{Rank, Ranking, is_conjecture};
use super::recording::{Recording, Run};
use super::removal::{Removal, removals};
use super::traces::{SpanRef, Trace};
use super::{Shortfall, Support, Suspect, flaws};

/// How many of the last bad requests are followed, to find the most common cause.
const FOLLOWED: usize = 7;
/// From how many they are chosen.
const RECENT: usize = 50;
/// The most runs without something that the trace shows, and the most without a flaw of the design.
const EXPERIMENTS: usize = 3;

/// Why a promise breaks, before it is put into words.
pub struct Diagnosis {
    /// The nearest to the violation first.
    pub findings: Vec<Finding>,
    /// The request that shows it.
    pub request: Option<u32>,
    /// Whether the violation blames a request.
    pub has_witness: bool,
    pub cause: Cause,
    pub experiments: Vec<Experiment>,
}

/// What the headline blames. A number is the index of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    Finding(usize),
    /// The first fault. The chain also shows what that leads to, although the promise breaks without it too.
    Fault(Option<usize>),
    /// No fault is needed, and the best suspect cannot be taken away, or the promise breaks without it too.
    Unconfirmed(usize),
    Unknown,
}

/// A run without what a finding shows.
pub struct Experiment {
    pub finding: usize,
    pub removal: Removal,
    pub outcome: Outcome,
    /// The block to which the fault was confined, if it was.
    pub only: Option<BlockId>,
}

/// The evidence along the critical path of one request.
struct Path {
    findings: Vec<Finding>,
    request: Option<u32>,
}

impl Cause {
    pub fn finding(self) -> Option<usize> {
        match self {
            Cause::Finding(index) | Cause::Unconfirmed(index) => Some(index),
            Cause::Fault(index) => index,
            Cause::Unknown => None,
        }
    }
}

impl Diagnosis {
    pub fn of(case: &Case) -> Result<Diagnosis, String> {
        let recording = Recording::of(case)?;
        let run = Run::new(case, &recording);
        let Path { mut findings, request } = match run.symptom.load {
            Some(load) => most_common_path(&run, load),
            None => Path::of(&run, Question::Violation, run.symptom.witness.request),
        };
        findings.extend(flaws::along(&run, &findings, request).into_iter().rev());
        let outages = flaws::lasting_outages(&run, &findings);
        let has_witness = recording.symptom.witness.request.is_some();
        drop(run);
        drop(recording);

        let mut experiments = Vec::new();
        let mut cause = find_cause(case, &findings, request, &mut experiments)?;
        // Replicas make a lost effect only rarer, so their lack is suspected once nothing else has made a difference.
        if matches!(cause, Cause::Fault(_)) && !outages.is_empty() {
            findings.extend(outages);
            cause = find_cause(case, &findings, request, &mut experiments)?;
        }
        Ok(Diagnosis { findings, request, has_witness, cause, experiments })
    }

    pub fn ranking(&self, case: &Case) -> Ranking<'_> {
        Ranking::new(&self.findings, case)
    }

    /// All evidence: the cause, and then the rest by its support and its rank.
    pub fn suspects(&self, case: &Case) -> Vec<Suspect> {
        let is_cause = |index| self.cause == Cause::Finding(index);
        let support = |index| match self.experiment(index).map(|run| run.outcome) {
            None => Support::Untested,
            Some(Outcome::Breaks(_)) if !is_cause(index) => Support::Refuted,
            Some(_) => Support::Confirmed,
        };
        let ranking = self.ranking(case);
        // What the trace proves is worth a cure, even if no experiment could take it away.
        let leads = |index: usize| {
            is_cause(index)
                || self.cause == Cause::Fault(Some(index))
                    && ranking.is_proof(&self.findings[index].evidence)
        };
        let mut order = ranking.order();
        by_key(&mut order, |index| if leads(*index) { 0 } else { 1 + support(*index) as u64 });
        let suspect = |index: usize| Suspect {
            evidence: self.findings[index].evidence.clone(),
            support: support(index),
        };
        order.into_iter().map(suspect).collect()
    }

    pub fn shortfall(&self) -> Option<Shortfall> {
        if self.experiments.iter().any(|run| matches!(run.outcome, Outcome::OnlyLate(_))) {
            return Some(Shortfall::DeadlineLost);
        }
        let mut confined = self.experiments.iter().filter(|run| run.only.is_some());
        confined
            .any(|run| self.cause == Cause::Finding(run.finding))
            .then_some(Shortfall::OtherBlocks)
    }

    /// The run without a finding that has said most for it.
    pub fn experiment(&self, finding: usize) -> Option<&Experiment> {
        let its = self.experiments.iter().rev().filter(|experiment| experiment.finding == finding);
        its.max_by_key(|experiment| match experiment.outcome {
            Outcome::Holds => 2,
            Outcome::Eased { .. } | Outcome::RecoversLate { .. } | Outcome::OnlyLate(_) => 1,
            Outcome::Breaks(_) => 0,
        })
    }
}

/// The block at which a promise is broken.
pub fn victim(case: &Case) -> BlockId {
    use pattern::language::Subject;

    let found_at = case.symptom.node.map(|node| case.system.block_of(node));
    match case.symptom.subject {
        Subject::Level(block) | Subject::Projection { view: block, .. } => block,
        _ => case.symptom.load.or(found_at).unwrap_or(0),
    }
}

impl Path {
    fn of<'a>(run: &Run<'a>, root: Question<'a>, request: Option<u32>) -> Path {
        let graph = Graph::grow(run, root);
        let mut findings: Vec<Finding> = Vec::new();
        for finding in graph.findings {
            // Of the same evidence about the same place, the first is the nearest to the violation.
            let is_known = |known: &Finding| known.evidence.repeats(&finding.evidence, run.system);
            if finding.at <= run.symptom.at && !findings.iter().any(is_known) {
                findings.push(finding);
            }
        }

        let ranking = Ranking::new(&findings, run.case);
        let best = findings.iter().map(|finding| ranking.rank(&finding.evidence)).max();
        let dead_end = graph.dead_end.map(|question| question.block(run));
        if best < Some(Rank::Symptom) && (dead_end.is_some() || !run.has_causes()) {
            let block = dead_end.flatten().unwrap_or_else(|| victim(run.case));
            findings.insert(0, Finding { at: run.symptom.at, evidence: Evidence::Unknown(block) });
        }
        Path { findings, request: graph.request.or(request) }
    }
}

/// Follows some of the last bad requests of a load, and keeps the path whose outline most of them share.
fn most_common_path(run: &Run, load: BlockId) -> Path {
    let roots = run.traces.all().filter_map(Trace::root).filter(|root| run.block_of(*root) == load);
    let mut bad: Vec<(Time, SpanRef)> = roots
        .filter_map(|root| Some((run.symptom.missed(root.start, root.end, root.error)?, root)))
        .collect();
    // Requests that are overdue count from the violation on, and of those the latest show the present state.
    by_key(&mut bad, |(_, root)| u64::MAX - root.start.0);
    by_key(&mut bad, |(at, _)| u64::MAX - at.0);
    bad.truncate(bad.iter().take(RECENT).filter(|(at, _)| *at >= run.calm()).count().max(1));

    let chosen = bad.iter().step_by(bad.len().div_ceil(FOLLOWED).max(1));
    let mut paths: Vec<Path> = chosen
        .map(|&(at, root)| Path::of(run, Question::trouble(root, at), root.trace.request))
        .collect();
    let outline = |path: &Path| -> Vec<_> {
        let ranking = Ranking::new(&path.findings, run.case);
        let evidence = path.findings.iter().map(|finding| &finding.evidence);
        let telling = evidence.filter(|evidence| ranking.rank(evidence) >= Rank::Consequence);
        telling.map(|evidence| evidence.site(run.system)).collect()
    };
    let outlines: Vec<Vec<_>> = paths.iter().map(outline).collect();

    // A path gets a vote from each whose evidence it has as well, so that a fuller account wins over its parts.
    let votes = |index: &usize| {
        let is_part = |other: &&Vec<_>| other.iter().all(|site| outlines[*index].contains(site));
        let same = outlines.iter().filter(|other| **other == outlines[*index]).count();
        same + outlines.iter().filter(is_part).count()
    };
    match (0..paths.len()).rev().max_by_key(votes) {
        Some(index) => paths.swap_remove(index),
        None => Path::of(run, Question::Violation, None),
    }
}

/// Tests the suspects in turn, until the promise holds without one.
fn find_cause(
    case: &Case,
    findings: &[Finding],
    request: Option<u32>,
    experiments: &mut Vec<Experiment>,
) -> Result<Cause, String> {
    let ranking = Ranking::new(findings, case);
    let suspects = ranking.suspects();
    let is_flaw = |index: usize| is_conjecture(&findings[index].evidence);

    let mut whole = Laboratory::new(case);
    let (mut eased, mut proven) = (None, None);
    for &finding in &suspects {
        let evidence = &findings[finding].evidence;
        let rank = ranking.rank(evidence);
        // Doing without the failed block always helps, so it says least. Only a flaw or another proof overrules a proof.
        let may_overrule = is_flaw(finding) || ranking.is_proof(evidence);
        if rank == Rank::Exposure && eased.is_some() || proven.is_some() && !may_overrule {
            continue;
        }

        for removal in removals(evidence, findings, case) {
            let spent = experiments.iter().filter(|run| is_flaw(run.finding) == is_flaw(finding));
            if spent.count() >= EXPERIMENTS || experiments.iter().any(|run| run.removal == removal)
            {
                continue;
            }
            let mut focused = Laboratory::focused(case, evidence.site(&case.system).target())?;
            let laboratory = focused.as_mut().unwrap_or(&mut whole);
            let Some(outcome) = laboratory.test(evidence, &removal, request)? else { continue };
            experiments.push(Experiment { finding, removal, outcome, only: laboratory.only });

            match outcome {
                Outcome::Eased { misses: 1.., .. } if rank < Rank::Trap && !is_flaw(finding) => {
                    eased = eased.or(Some(finding))
                }
                Outcome::Eased { misses: 1.., .. } => {
                    return Ok(Cause::Finding(eased.unwrap_or(finding)));
                }
                Outcome::Holds
                | Outcome::Eased { .. }
                | Outcome::RecoversLate { .. }
                | Outcome::OnlyLate(_) => {
                    return Ok(Cause::Finding(finding));
                }
                Outcome::Breaks(_) if case.symptom.is_statistical() || is_flaw(finding) => {}
                Outcome::Breaks(at) if case.is_same_violation(at) => {}
                Outcome::Breaks(_) => {
                    proven = proven.or(ranking.is_proof(evidence).then_some(finding))
                }
            }
        }
    }

    // More demand only counts if a run says so, whereas a request has demonstrably waited for a pool.
    let mut refuted = experiments.iter().map(|run| run.finding).filter(|index| !is_flaw(*index));
    let on_path =
        refuted.clone().find(|index| !matches!(findings[*index].evidence, Evidence::Demand(_)));
    let best = on_path.or(refuted.next()).or(suspects.into_iter().find(|index| !is_flaw(*index)));
    Ok(match proven.or(eased) {
        Some(finding) => Cause::Finding(finding),
        None if ranking.has_fault => Cause::Fault(on_path),
        None => best.map_or(Cause::Unknown, Cause::Unconfirmed),
    })
}
