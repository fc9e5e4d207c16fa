//! Makes one finding of the broken cells with one root cause, and gives each id to one finding.

use kernel::lists::distinct;
use kernel::order::by_key;
use language::decisions::FindingId;

use super::cause::{Cause, CellSymptom};
use super::reason::Topic;
use super::{Finding, Harm, Reason, TestedCause, identity, ranking, words};
use crate::faults::{Cell, Length, Size, Table, Timer};
use crate::guesses::{self, Case, Question, Standing};
use crate::why::Mechanism;

/// Cells that look alike. Only the first is explained.
struct Sample<'a> {
    symptoms: Vec<CellSymptom<'a>>,
    standing: Standing,
    reason: Option<&'a Reason>,
}

impl Sample<'_> {
    fn tested(&self) -> Option<&TestedCause> {
        self.reason?.cause.as_ref()
    }

    fn topic(&self) -> Option<Topic> {
        match self.symptoms[0].cause {
            Cause::Unreplicated => Some(Topic::SingleNodes),
            Cause::Failover(_) | Cause::Follower(_) | Cause::BadReplica => {
                self.reason?.topic.filter(|topic| *topic == Topic::Gaps)
            }
            cause if matches!(cause.harm(), Harm::NoRecovery | Harm::Spreads | Harm::Story) => {
                self.reason?.topic.filter(|topic| *topic != Topic::Gaps)
            }
            _ => None,
        }
    }

    /// Whether it belongs to the finding of an earlier sample.
    fn joins(&self, host: &Sample) -> bool {
        let [own, other] = [self, host].map(|sample| sample.symptoms[0].cause);
        match self.tested().zip(host.tested()) {
            _ if self.standing.basis != host.standing.basis => false,
            None => own == other,
            _ if self.topic().or(host.topic()).is_some() => self.topic() == host.topic(),
            Some((tested, known)) if own == other => tested.is_like(known),
            Some((tested, known)) => {
                // One cause can do several kinds of harm to requests. The scenario's own actions are only one more fault.
                let are_outages = own.harm().min(other.harm()) > Harm::Story;
                tested.is_like(known)
                    && (&tested.block, &tested.edge) == (&known.block, &known.edge)
                    && (are_outages
                        || own.harm() == other.harm()
                        || [own, other].contains(&Cause::Story))
            }
        }
    }
}

pub(super) struct Grouped {
    pub findings: Vec<Finding>,
    pub questions: Vec<Question>,
    pub unlisted: Vec<FindingId>,
}

/// A finding for each cause and basis, in their ranks, and the questions about them. For the list that
/// readers see, `settings` is the number of findings for which the numbers leave room.
pub(super) fn group(
    table: &Table,
    symptoms: Vec<CellSymptom>,
    reasons: &[(Cell, Reason)],
    settings: Option<usize>,
) -> Grouped {
    let plan = &table.plan;
    let cases = Case::all(table, &symptoms);
    let standings: Vec<Standing> =
        cases.iter().map(|case| case.standing(plan, &table.outcomes)).collect();

    // An outage that outlasts a probe sets off restarts, so its cause may not be that of a brief one with the same symptom.
    let trips_probe = |found: &CellSymptom| {
        matches!(found.cause, Cause::Lingers(_))
            && found.faults.iter().any(|fault| fault.length == Length::Outlasting(Timer::Probe))
    };
    let sort = |found: &CellSymptom| (found.cause, found.block, found.callee, trips_probe(found));
    let sorted = gather(symptoms, |one, other| sort(one) == sort(other));
    let mut samples = Vec::from_iter(sorted.into_iter().map(|symptoms| {
        let case = cases.iter().position(|case| case.covers(&symptoms[0]));
        let standing = case.map(|index| standings[index].clone()).unwrap_or_default();
        let known = reasons.iter().find(|(cell, _)| *cell == symptoms[0].cell);
        // The loss of a zone strikes many blocks, so its first victims may be those of another finding.
        let is_own = |reason: &&Reason| {
            let mechanism = reason.cause.as_ref().map(|tested| tested.mechanism);
            symptoms[0].cause != Cause::OneZone || mechanism == Some(Mechanism::SinglePoint)
        };
        let reason = known.map(|(_, reason)| reason).filter(is_own);
        Sample { symptoms, standing, reason }
    }));
    let is_only_asked = |sample: &mut Sample| {
        settings.is_some()
            && !sample.standing.basis.is_certain()
            && sample.symptoms.iter().all(CellSymptom::is_invented)
    };
    let invented = samples.extract_if(.., is_only_asked).flat_map(|sample| sample.symptoms);
    let unlisted = invented.map(|found| identity::of_symptom(&found)).collect();

    // A sample without a confirmed cause stands for a finding only if no other can.
    by_key(&mut samples, |sample| sample.tested().is_none().into());

    let mut findings =
        Vec::from_iter(gather(samples, Sample::joins).iter().map(|own| finding(own)));
    ranking::sort(table, &mut findings);

    let main_ids = Vec::from_iter(findings.iter().map(|finding| finding.main_id(table).cloned()));
    let mut listed = 0;
    for index in 0..findings.len() {
        let finding = &findings[index];
        let next = listed + 1 + if finding.basis.is_certain() { 0 } else { settings.unwrap_or(0) };
        let is_folded = matches!(finding.topic, Some(Topic::SingleNodes | Topic::SlowStarts));
        // Nothing could be decided about one of two findings with the same id, so they share a number.
        let host = (0..index).find(|host| {
            is_folded && findings[*host].topic == finding.topic
                || main_ids[*host] == main_ids[index]
        });
        listed += usize::from(host.is_none());
        findings[index].number = host.map_or(next, |host| findings[host].number);
    }
    share_out_ids(&mut findings, &main_ids);

    let questions = guesses::ask(plan, &cases, &standings, &findings);
    Grouped { findings, questions, unlisted }
}

/// Leaves each id to the finding whose own cell has it, or else to the first that lists it.
fn share_out_ids(findings: &mut [Finding], main_ids: &[Option<FindingId>]) {
    let mut owners: Vec<(FindingId, usize)> = Vec::new();
    for (finding, main_id) in findings.iter().zip(main_ids) {
        owners.extend(main_id.clone().map(|id| (id, finding.number)));
    }
    for Finding { ids, number, .. } in findings {
        owners.extend(ids.iter().map(|id| (id.clone(), *number)));
        ids.retain(|id| {
            owners.iter().find(|(known, _)| known == id).is_some_and(|(_, owner)| owner == number)
        });
    }
}

/// Adds each item to the first group with a member that it `joins`, or else to a new one.
pub(crate) fn gather<T>(items: Vec<T>, joins: impl Fn(&T, &T) -> bool) -> Vec<Vec<T>> {
    let mut groups: Vec<Vec<T>> = Vec::new();
    for item in items {
        match groups.iter_mut().find(|group| group.iter().any(|member| joins(&item, member))) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups
}

/// The finding of some samples. The first stands for them.
fn finding(samples: &[Sample]) -> Finding {
    let lead = &samples[0];
    let first @ CellSymptom { plan, .. } = &lead.symptoms[0];
    let all = || samples.iter().flat_map(|sample| &sample.symptoms);

    let mut others = Vec::from_iter(all().map(|found| found.cell));
    others.retain(|cell| cell.experiment != first.cell.experiment);
    by_key(&mut others, |cell| cell.experiment.unwrap_or_default() as u64);
    others.dedup_by_key(|cell| cell.experiment);

    // Only the title of a topic names all its places. The others speak of their first cell.
    let mut standing = lead.standing.clone();
    for other in samples.iter().filter(|sample| sample.topic().is_some()) {
        let guesses = distinct(standing.guesses.iter().chain(&other.standing.guesses).cloned());
        standing.is_joint |= other.standing.is_joint && guesses != standing.guesses;
        standing.guesses = guesses;
    }

    // The fault does not tell which pool spreads it, or which block of a zone is the weak one.
    let weak = lead.tested().and_then(|TestedCause { block, edge, .. }| {
        let name = match (first.cause, first.cause.harm()) {
            (Cause::Spreads, _) => block,
            (cause, Harm::SinglePoint) if !cause.is_lack_of_replicas() => {
                edge.as_ref().map_or(block, |[_, callee]| callee)
            }
            _ => return None,
        };
        plan.design.blocks.iter().position(|block| block.name == *name)
    });

    // Sizes are comparable only within one promise.
    let alike = all().filter(|found| found.property == first.property && found.faults.len() == 1);
    let clauses = standing.guesses.iter().map(|guess| guesses::words::clause(plan, *guess));
    let failures = lead.reason.and_then(|reason| reason.failures);
    let worst = alike.max_by_key(|found| found.victims()).unwrap_or(first);
    let ongoing = lead
        .reason
        .and_then(|reason| Size::up_to_end(plan, first.run, first.property, &reason.unserved));
    let size = ongoing.or(first.size.clone());
    let finding = Finding {
        number: 0,
        ids: identity::essential(Vec::from_iter(all().map(identity::of_symptom)).iter()),
        harm: first.cause.harm(),
        basis: standing.basis,
        guesses: clauses.collect(),
        reservation: guesses::words::reservation(plan, &standing),
        title: String::new(),
        size: size.clone(),
        extent: words::extent(first, size.as_ref(), worst)
            + &failures.map_or(String::new(), words::failures),
        why: lead.reason.and_then(|reason| words::why(reason, first.cause, standing.basis)),
        causes: distinct(samples.iter().filter_map(Sample::tested).cloned()),
        cell: first.cell,
        property: first.property,
        other_properties: distinct(all().map(|found| found.property)).split_off(1),
        others,
        blocks: distinct(weak.iter().chain(all().flat_map(|found| &found.block)).cloned()),
        folded: Vec::new(),
        cause: first.cause,
        samples: samples.iter().map(|sample| sample.symptoms[0].cell).collect(),
        topic: lead.topic(),
        is_explained: lead.reason.is_some(),
    };
    Finding { title: words::title(&finding, first, failures), ..finding }
}
