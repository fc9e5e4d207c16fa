//! The last step: the repairs after a result, and what shows the system to work again.

use kernel::ids::RecordId;
use kernel::order::by_key;
use kernel::record::Record;
use kernel::time::{Duration, Time};
use pattern::ledger::{self, Class};
use pattern::statistics::Counted;
use run::monitor::{self, Sample};

use super::ancestors::Chain;
use super::{Step, StepKind};
use crate::story::outcomes::{OUTAGE_MIN, stall_of};
use crate::story::{Fact, Trigger, is_client};

/// What happens longer than this after a repair is not a part of the recovery.
const RECOVERY_SPAN: Duration = Duration::secs(5);

impl Chain<'_> {
    pub(super) fn recovery(&self, mut repairs: Vec<Step>, told: &[Step]) -> Option<Step> {
        // A system can stay down long after a repair, and break a promise meanwhile.
        if repairs.is_empty() {
            let repaired = self
                .story
                .faults()
                .iter()
                .map(|fault| fault.until)
                .collect::<Option<Vec<Time>>>()?;
            let served = self.service_after(repaired.into_iter().max()?)?;
            let is_last = told.iter().all(|step| step.at < served.at);
            return is_last.then(|| Step { at: served.at, kind: StepKind::Recovery(vec![served]) });
        }
        repairs.drain(..repairs.len().saturating_sub(2));
        let (at, repaired) = (repairs.first()?.at, repairs.last()?.at);
        let turning_point = self.turning_point_after(repaired, told);

        // A client's own turning point says that it is served again. Otherwise the end of an outage is told too.
        let is_of_client = |step: &Step| matches!(step.kind, StepKind::Change(id) if self.node_of(id).is_some_and(|node| is_client(self.sim, node)));
        let has_outage = self.story.has(|fact| matches!(fact, Fact::Outage(_)));
        let wants_service = turning_point
            .as_ref()
            .is_none_or(|step| has_outage && repairs.len() == 1 && !is_of_client(step));
        let served = self.service_after(repaired).or_else(|| self.service_after(at));
        repairs.extend(turning_point.into_iter().chain(served.filter(|_| wants_service)));
        by_key(&mut repairs, |step| step.at.0);
        Some(Step { at, kind: StepKind::Recovery(repairs) })
    }

    /// The last kind of turning point that a repair has brought about: one that was not reached before it.
    fn turning_point_after(&self, repaired: Time, told: &[Step]) -> Option<Step> {
        if let Some(Trigger::Breaker(edge)) = self.trigger() {
            return self.closing(*edge, repaired);
        }
        if self.sim.language().is_some() || self.story.is_unserved() {
            return None;
        }
        let rule = |record: &Record| Some(self.sentences.of_change(self.sim, record)?.rule);
        let start = self.past.index_at(repaired);
        let mut known: Vec<usize> =
            self.past.latest(0..start).filter_map(|(_, record)| rule(record)).collect();
        let is_told = |id: RecordId| {
            let mut kinds = told.iter().map(Step::event);
            kinds.any(|kind| matches!(kind, StepKind::Change(record) if *record == id))
        };

        let end = self.past.index_at(repaired + RECOVERY_SPAN).min(self.past.onwards(start).end);
        let is_vacant = self.story.has(|fact| matches!(fact, Fact::Vacancy { .. }));
        let mut last = None;
        for (id, record) in self.past.latest(start..end) {
            // A leader after a time without any is the recovery, however routine elections are.
            if is_vacant && self.leadership_change(record) == Some(true) {
                return Some(Step {
                    at: record.at,
                    kind: self.last_change(record.cause, record.node)?,
                });
            }
            if let Some(rule) = rule(record).filter(|rule| !known.contains(rule) && !is_told(id)) {
                known.push(rule);
                last = Some(Step { at: record.at, kind: StepKind::Change(id) });
            }
        }
        last
    }

    /// When the breaker of an edge, which was open at a repair, has closed. A caller that is down has none, so calls must succeed.
    fn closing(&self, edge: usize, repaired: Time) -> Option<Step> {
        let samples = self.sim.samples();
        let since = &samples[samples.partition_point(|sample| sample.to < repaired)..];
        let mut since = since.iter().take_while(|sample| sample.to <= self.story.now);
        since.find(|sample| is_breaker_open(sample, edge))?;
        let closed = since
            .find(|sample| !is_breaker_open(sample, edge) && sample.parts[edge].successes > 0)?;
        Some(Step { at: closed.to, kind: StepKind::BreakerCloses })
    }

    /// The end of an outage or of a stall that has lasted until a repair.
    fn service_after(&self, repaired: Time) -> Option<Step> {
        let ledger = self.ledger;
        let is_ended_by_repair = |from: Time, to: Time| {
            from < repaired && repaired <= to + Duration(to.since(from).0 / 4)
        };
        let gaps = Class::ALL.iter().filter_map(|class| ledger.gaps(*class).longest);
        let outages = gaps.filter(|gap| {
            (gap.has_failure || gap.length() > ledger.overdue_after())
                && is_ended_by_repair(gap.from, gap.to)
        });
        let last = ledger.series().slots().filter(|(_, slot)| slot.served + slot.failed > 0).last();
        let is_healthy = last.is_some_and(|(at, slot)| at >= repaired && slot.failed == 0);

        // A request that is declined or gets a fallback ends an outage too.
        let do_succeed = ledger.outcomes().served() == ledger.outcomes().succeeded;
        let served = outages.map(|gap| gap.to.max(repaired)).max().filter(|_| is_healthy);
        let served = served.map(|at| Step { at, kind: StepKind::ServedAgain { do_succeed } });
        let has_stall =
            self.story.has(|fact| matches!(fact, Fact::Stall { .. } | Fact::Backlog(..)));
        served.or_else(|| {
            let (backlog, to) = ledger.backlogs().iter().find_map(|backlog| {
                let (from, to) = stall_of(backlog);
                (has_stall && from < repaired && repaired <= to && to.since(from) >= OUTAGE_MIN)
                    .then_some((backlog, to))
            })?;
            let kind = if backlog.noun == ledger::REPLICA_UPDATE {
                StepKind::CaughtUp
            } else {
                StepKind::Drained
            };
            Some(Step { at: to, kind })
        })
    }
}

/// Whether any caller along an edge of a design has its circuit breaker open or half-open at the end of a sample.
fn is_breaker_open(sample: &Sample, edge: usize) -> bool {
    monitor::counters(sample, edge).iter().any(|counter| counter.subject == Counted::OpenBreakers)
}
