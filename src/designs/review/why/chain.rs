//! Puts a chain together: the faults, the chosen findings and the violation, each with what the experiments say of it.

use kernel::order::by_key;
use kernel::time::Time;

use super::case::Case;
use super::diagnosis::{Cause, Diagnosis, Experiment, victim};
use super::evidence::{Calls, Edge, Evidence, Finding, Processes, Site};
use super::experiments::{self, Outcome};
use super::faults::Fault;
use super::ranking::{Rank, is_remark};
use super::removal::Removal;
use super::words::{Aftermath, Left, Origin, Phrase, Writer};
use super::{CauseTest, Chain, Explanation, Mechanism, Step, Test};

/// The most steps of a chain, as in any numbered list.
const STEPS: usize = 5;
/// The most faults among them.
const FAULTS: usize = 2;

/// A step before it is printed.
struct Draft {
    at: Time,
    site: Site,
    phrase: Phrase,
    is_cause: bool,
}

/// The load of one request with which the trouble begins, if no fault is needed.
fn one_off(case: &Case, diagnosis: &Diagnosis) -> Option<usize> {
    let sent = diagnosis.findings.iter().filter_map(|finding| match finding.evidence {
        Evidence::Processes(Processes::Sent { load, .. }) => Some((finding.at, load)),
        _ => None,
    });
    sent.min().map(|(_, load)| load).filter(|_| case.causes.is_empty())
}

/// Runs under several seeds without what the chain begins with, unless that is the load alone.
pub fn test_origin(case: &Case, diagnosis: &Diagnosis) -> Result<Option<Test>, String> {
    let (faults, later) = case.split_faults();
    let (left, removed, load): (Left, Vec<&Fault>, _) =
        match (case.causes.first(), one_off(case, diagnosis)) {
            (Some(first), _) => (
                Left::Fault { with_later: !later.is_empty() },
                later.iter().chain([first]).collect(),
                None,
            ),
            (None, Some(load)) => (Left::Load(load), Vec::new(), Some(Removal::Load(load))),
            (None, None) if faults.is_empty() => return Ok(None),
            (None, None) => (Left::AllFaults, case.faults.iter().collect(), None),
        };

    let broken = experiments::across_seeds(case, &removed, load.as_ref())?;
    Ok(Some(Test { without: Writer { system: &case.system }.left_out(left), broken }))
}

pub fn explanation(case: &Case, diagnosis: &Diagnosis, test: Option<Test>) -> Explanation {
    let writer = Writer { system: &case.system };
    let aftermath = aftermath(case, diagnosis);
    let mut drafts = faults(case, diagnosis);
    drafts.extend(findings(case, diagnosis, STEPS - 1 - drafts.len(), aftermath));
    by_key(&mut drafts, |draft| draft.at.0);
    drafts.push(violation(case, diagnosis));

    let origin = Origin {
        needed: case.causes.len(),
        injected: case.split_faults().0.len(),
        has_one_off: one_off(case, diagnosis).is_some(),
        is_trigger: aftermath.is_some_and(|aftermath| aftermath.is_sustained),
    };
    let first =
        drafts.iter().position(|draft| draft.site.mechanism == Mechanism::Fault).unwrap_or(0);
    drafts[first].phrase.notes.extend(writer.origin(origin, test.as_ref()));

    let mut said: Vec<String> = drafts.iter().map(|draft| draft.phrase.text()).collect();
    for Draft { phrase, .. } in &mut drafts {
        phrase.notes.retain(|note| !said.contains(&note.sentence()));
        said.extend(phrase.notes.iter().map(|note| note.sentence()));
    }

    let steps = drafts.iter().map(|Draft { at, site, phrase, .. }| Step {
        at: *at,
        block: site.block,
        edge: site.edge.and_then(|edge| case.system.architecture.edge_between(edge.from, edge.to)),
        text: phrase.text(),
        detail: phrase.details(),
    });
    let cause_test = |run @ Experiment { finding, outcome, .. }: &Experiment| {
        let Site { mechanism, block, .. } =
            diagnosis.findings[*finding].evidence.site(&case.system);
        let broken = match *outcome {
            Outcome::Holds => None,
            Outcome::Eased { at, .. }
            | Outcome::RecoversLate { at, .. }
            | Outcome::OnlyLate(at)
            | Outcome::Breaks(at) => Some(at),
        };
        CauseTest { mechanism, block, change: writer.change(run).to_string(), broken }
    };
    let written = case.causes.iter().flat_map(|fault| case.scenario.write_actions(&fault.actions));

    Explanation {
        scenario: case.scenario.clone(),
        chain: Chain {
            property: case.symptom.property,
            steps: steps.collect(),
            cause: writer.headline(case, diagnosis),
        },
        restates_fault: matches!(diagnosis.cause, Cause::Fault(_)),
        mechanisms: drafts.iter().map(|draft| draft.site.mechanism).collect(),
        broken: case.name.into(),
        at: case.broken_at,
        symptom: case.symptom.message.clone(),
        request: diagnosis.request,
        faults: written.map(|(at, text)| format!("at {at} {text}")).collect(),
        test,
        cause_step: drafts.iter().position(|draft| draft.is_cause),
        cause_tests: diagnosis.experiments.iter().map(cause_test).collect(),
        is_sustained: origin.is_trigger,
    }
}

/// What keeps a load from recovering after its faults are over.
fn aftermath(case: &Case, diagnosis: &Diagnosis) -> Option<Aftermath> {
    let ended = case.causes_ended(case.symptom.at).filter(|_| case.symptom.is_recovery())?;
    let Cause::Finding(cause) = diagnosis.cause else { return None };
    let rank = diagnosis.ranking(case).rank(&diagnosis.findings[cause].evidence);
    let is_needed = diagnosis
        .experiment(cause)
        .is_some_and(|run| matches!(run.outcome, Outcome::Holds | Outcome::RecoversLate { .. }));
    let is_lasting = diagnosis.findings[cause].evidence.seen().is_some_and(|seen| seen > ended);
    let is_mechanism = rank >= Rank::Amplifier
        || matches!(diagnosis.findings[cause].evidence, Evidence::Calls(Calls::HeldBack { .. }));
    (is_mechanism && (is_needed || is_lasting))
        .then_some(Aftermath { ended, is_sustained: is_needed })
}

fn faults(case: &Case, diagnosis: &Diagnosis) -> Vec<Draft> {
    let (system, writer) = (&case.system, Writer { system: &case.system });
    let draft = |(index, fault): (usize, &Fault)| {
        let (nodes, senders) = fault.sides();
        let blocks: Vec<usize> = nodes.iter().map(|node| system.block_of(*node)).collect();
        // Of the blocks of a zone, the step is at the one that the findings lead to.
        let sites = diagnosis.findings.iter().rev().map(|finding| finding.evidence.site(system));
        let mut named = sites.flat_map(|site| [site.target(), site.block]);
        let block =
            named.find(|block| blocks.contains(block)).or(blocks.first().copied()).unwrap_or(0);
        let edge = senders.first().zip(blocks.first()).map(|(sender, &to)| {
            let from = system.block_of(*sender);
            let is_forward = system.architecture.edge_between(from, to).is_some();
            if is_forward { Edge { from, to } } else { Edge { from: to, to: from } }
        });

        let mut phrase = writer.fault(fault, &case.scenario);
        phrase.notes.extend((index > 0).then(|| writer.also_needed(case.causes.len() - FAULTS)));
        let is_cause = index == 0 && matches!(diagnosis.cause, Cause::Fault(_));
        Draft {
            at: fault.at,
            site: Site { mechanism: Mechanism::Fault, block, edge, node: None },
            phrase,
            is_cause,
        }
    };
    case.causes.iter().take(FAULTS).enumerate().map(draft).collect()
}

fn findings(
    case: &Case,
    diagnosis: &Diagnosis,
    room: usize,
    aftermath: Option<Aftermath>,
) -> Vec<Draft> {
    let (writer, ranking) = (Writer { system: &case.system }, diagnosis.ranking(case));
    let calm = case.causes.first().map_or(Time::ZERO, |fault| fault.at);
    let cause = diagnosis.cause.finding();

    let draft = |index: usize| {
        let Finding { at, evidence } = &diagnosis.findings[index];
        let mut phrase = writer.evidence(evidence);
        let is_cause = diagnosis.cause == Cause::Finding(index);
        phrase
            .notes
            .extend(aftermath.filter(|_| is_cause).map(|aftermath| writer.aftermath(aftermath)));
        // The runs without a load have the same result as the test of the origin.
        let experiment = diagnosis.experiment(index).filter(|run| {
            one_off(case, diagnosis).map(Removal::Load).as_ref() != Some(&run.removal)
        });
        phrase
            .notes
            .extend(experiment.map(|run| writer.experiment(run, case.symptom.is_recovery())));
        let is_untested =
            diagnosis.cause == Cause::Unconfirmed(index) && diagnosis.experiment(index).is_none();
        phrase.notes.extend(is_untested.then(|| writer.untested()));

        // The chain begins with the fault, unless something before that is needed to understand it.
        let at = if evidence.lasts() { (*at).max(calm) } else { *at };
        let is_needed = at >= calm || ranking.rank(evidence) > Rank::Symptom;
        is_needed.then(|| Draft { at, site: evidence.site(&case.system), phrase, is_cause })
    };
    ranking.select(room, cause).into_iter().filter_map(draft).collect()
}

fn violation(case: &Case, diagnosis: &Diagnosis) -> Draft {
    let writer = Writer { system: &case.system };
    let remark = diagnosis
        .findings
        .iter()
        .map(|finding| &finding.evidence)
        .find(|evidence| is_remark(evidence));
    let block = victim(case);
    Draft {
        at: case.symptom.at,
        site: Site { mechanism: Mechanism::Violation, block, edge: None, node: None },
        phrase: writer.violation(case, diagnosis.has_witness, remark),
        is_cause: false,
    }
}
