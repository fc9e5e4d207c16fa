//! Finds the record that decides each kind of result, and the step that states it.

use kernel::ids::{NodeId, RecordId};
use kernel::record::{EventKind, Record};
use kernel::time::{Duration, Time};
use kernel::verdicts::ViolationEvent;
use pattern::ledger::{self, Waiting};
use run::frame::PropertyStatus;

use super::ancestors::{Ancestor, Chain, HOP, strikes};
use super::{CHAIN_MAX, Step, StepKind};
use crate::story::outcomes::{OUTAGE_MIN, STALL_MIN, stall_of};
use crate::story::past::{Course, Message};
use crate::story::{Fact, Price, Trigger, declared_safeguards, is_client};

/// The most records of a violation's blame that are followed.
const BLAMED_MAX: usize = 3;
/// The number of deliveries among which the other party of a race is looked for.
const RECENT: usize = 48;
/// What a safeguard does longer than this after the result is about another request.
const SAFEGUARD_SPAN: Duration = Duration::secs(2);

impl Chain<'_> {
    /// Collects the ancestors of the deciding record, and returns the step of the result.
    pub(super) fn follow(&mut self) -> Option<Step> {
        let violation =
            self.story.violated().and_then(|broken| match &broken.assessment.property.status {
                PropertyStatus::Violated(violation) => Some(violation),
                _ => None,
            });
        if let Some(violation) = violation {
            self.violation(violation);
            self.ensure_loss(violation.record.0);
            // A violation that is an event is often the very turning point that its handler has reached.
            let is_event = matches!(self.trigger(), Some(Trigger::Violated(_)));
            let handler = self.past.get(violation.record).map(|record| record.cause);
            let same = handler
                .filter(|_| is_event)
                .and_then(|handler| self.last_change(handler, violation.node));
            return Some(Step { at: violation.at, kind: same.unwrap_or(StepKind::Violation) });
        }

        // A property that is stuck has no record. What it waits for is stated after whatever else has happened.
        if let Some(since) = self.story.violated().and_then(|broken| broken.assessment.broken_at())
        {
            match self.onset {
                Some(_) => self.ensure_loss(self.past.end),
                None => self.routine(),
            }
            let ends = self
                .messages()
                .filter_map(|message| self.past.get(message.end))
                .map(|record| record.at);
            let at = ends
                .chain(self.story.faults().iter().map(|fault| fault.from()))
                .fold(since, Time::max);
            return Some(Step { at: at.min(self.story.now), kind: StepKind::Violation });
        }

        if let Some(id) = self.story.result.as_ref().and_then(|result| result.record) {
            let record = self.past.get(id)?;
            self.walk(record.cause, 0, self.onset.unwrap_or_default());
            self.ensure_loss(id.0);
            let has_sentence = self.sentences.of_change(self.sim, record).is_some();
            let kind = has_sentence
                .then_some(StepKind::Change(id))
                .or_else(|| self.last_change(record.cause, record.node));
            return Some(Step { at: record.at, kind: kind.unwrap_or(StepKind::Result(id)) });
        }

        let onset = self.onset.unwrap_or_default();
        // Requests that time out only after the repair have been a part of the outage before it.
        let has_outage = self.story.has(|fact| matches!(fact, Fact::Outage(_)));
        let is_late = |at: Time| {
            let faults = self.story.faults();
            has_outage
                && !faults.is_empty()
                && faults
                    .iter()
                    .all(|fault| fault.until.is_some_and(|until| until + OUTAGE_MIN < at))
        };
        if let Some(failures) = self.ledger.failures().filter(|failures| {
            failures.first_event.at >= onset && !is_late(failures.first_event.at)
        }) {
            let kind =
                self.request(failures.first_client, failures.first_wanted, failures.first_event);
            return Some(Step {
                at: failures.first_event.at,
                kind: kind.unwrap_or(StepKind::FirstFailure(failures)),
            });
        }
        if self.onset.is_none() {
            self.routine();
            return None;
        }
        let ending = self.lasting_effect(onset);
        self.ensure_loss(ending.as_ref().map_or(self.past.end, |step| self.past.index_at(step.at)));
        ending
    }

    fn violation(&mut self, violation: &ViolationEvent) {
        for blamed in violation.blame.iter().rev().take(BLAMED_MAX) {
            // A history checker blames the beginning of an operation, whose messages come later.
            let answer = match self.past.get(*blamed).map(|record| record.what) {
                Some(EventKind::Invoked(operation)) => self
                    .sim
                    .history()
                    .get(operation as usize)
                    .and_then(|operation| operation.answer.as_ref()),
                _ => None,
            };
            let answer =
                answer.map(|(record, _)| *record).filter(|record| record.0 < violation.record.0);
            self.walk(answer.unwrap_or(*blamed), 0, Time::ZERO);
        }
        self.walk(violation.record, 0, Time::ZERO);
        if self.onset.is_none() {
            self.rivals();
        }
    }

    /// The other party of a race acts through a server's state, which causes do not follow. So this adds what the
    /// server nearest to the harm handled before: the same from another sender, and the last message of another kind.
    fn rivals(&mut self) {
        let Some(own) = self.messages().find(|message| !is_client(self.sim, message.course.to))
        else {
            return;
        };
        let earlier = self.past.messages(0..own.end.0).rev().take(RECENT);
        let is_handled = |other: &Message| {
            other.course.to == own.course.to
                && !other.is_lost()
                && !other.is_heartbeat(self.sim.info())
        };
        let handled: Vec<Message> = earlier.filter(is_handled).collect();
        let twin = handled.iter().find(|other| {
            other.course.kind == own.course.kind && other.course.from != own.course.from
        });
        let last = handled.iter().find(|other| other.course.kind != own.course.kind);
        twin.into_iter().chain(last).for_each(|rival| self.add(Ancestor::Message(*rival), HOP));
    }

    /// Follows a request that was wanted at some time, and has failed in an event. Returns the client's own word for that.
    fn request(&mut self, client: NodeId, wanted: Time, failed: ledger::Event) -> Option<StepKind> {
        // The deadline of a user is no event of the node.
        let is_event = |record: &Record| record.at == failed.at && record.node == failed.node;
        let event = Some(failed.record).filter(|event| self.past.get(*event).is_some_and(is_event));
        event.into_iter().for_each(|event| self.walk(event, 0, wanted));
        self.reach(client, self.past.index_at(failed.at));
        if !self.has_loss() && self.sim.language().is_none() {
            let period = self.past.index_at(wanted)..self.past.index_at(failed.at + Duration(1));
            let is_own = |record: &Record| record.node == client && record.at >= wanted;
            let lost = self.hits(period).find(|lost| self.descends(*lost, &is_own));
            lost.into_iter().for_each(|lost| self.add(Ancestor::Message(lost), 0));
        }
        self.ensure_loss(self.past.index_at(failed.at));
        self.last_change(event?, client)
    }

    /// A run without faults or harm shows the latest request that was entered, or else its first request or election.
    fn routine(&mut self) {
        if let Some(request) =
            self.ledger.inputs().iter().rfind(|input| input.outcomes.requests > 0)
        {
            let begun = request.begun.unwrap_or(request.handled);
            let ended = request.ended.filter(|ended| ended.at > begun.at).map(|ended| ended.record);
            let latest = ended.or_else(|| self.latest_effect(begun.record));
            return latest.into_iter().for_each(|record| self.walk(record, 0, begun.at));
        }

        let leads = |record: &Record| self.leadership_change(record) == Some(true);
        let election = self.past.latest(self.past.onwards(0)).find(|(_, record)| leads(record));
        let success = self.ledger.first_success().map(|event| event.record);
        let first_message = || {
            let first = self.past.messages(self.past.onwards(0)).next()?;
            self.latest_effect(self.past.handler_of(first)?)
        };
        let first = election.map(|(_, record)| record.cause).or(success);
        let has_message = |record: &RecordId| {
            self.past.get(*record).is_some_and(|record| record.message().is_some())
        };
        let deciding =
            first.filter(|record| election.is_some() || has_message(record)).or_else(first_message);
        deciding.into_iter().for_each(|record| self.walk(record, 0, Time::ZERO));
    }

    /// The end of the longest line of messages from an event, as far as none repeats an earlier one.
    fn latest_effect(&self, mut event: RecordId) -> Option<RecordId> {
        let mut passed: Vec<Course> = Vec::new();
        while passed.len() < CHAIN_MAX {
            let mut sent = self.past.sent_by(event).into_iter();
            let Some(next) = sent.find(|message| !passed.contains(&message.course)) else { break };
            passed.push(next.course);
            event = next.end;
        }
        (!passed.is_empty()).then_some(event)
    }

    /// The first act of a safeguard after the result, such as a zombie's rejection of a read after the takeover.
    pub(super) fn safeguard(&self, decided: Time) -> Option<Step> {
        let repairs = self.story.faults().iter().filter_map(|fault| fault.until);
        let recovery = repairs.filter(|repair| *repair > decided).min();
        let until = recovery.unwrap_or(decided + SAFEGUARD_SPAN);

        let triggers = declared_safeguards(self.sim.info());
        let acts = triggers.iter().flat_map(|trigger| trigger.records(self.sim, &[decided]));
        let (id, record) = acts
            .filter(|(_, record)| self.onset.is_some() && decided < record.at && record.at < until)
            .min_by_key(|(id, _)| id.0)?;
        let kind = match record.what {
            EventKind::Sent { .. } => {
                let mut sent = self.past.sent_by(record.cause).into_iter();
                StepKind::Message(sent.find(|message| self.past.sending(*message) == Some(id))?)
            }
            _ => StepKind::Change(id),
        };
        let at = record.at;
        Some(Step { at, kind: StepKind::Safeguard(Box::new(Step { at, kind })) })
    }

    /// What a fault has added after the result: an outage, or else the first message that it has hit.
    pub(super) fn sequel(&self, onset: Time) -> Option<Step> {
        let overdue_after = self.ledger.overdue_after().min(OUTAGE_MIN);
        let outage = self.story.outcomes.iter().find_map(|outcome| match outcome.fact {
            Fact::Outage(gap) if gap.from + gap.duration > (onset + overdue_after).0 => {
                Some(Time(gap.from))
            }
            _ => None,
        });
        let unserved = outage
            .map(|from| Step { at: from.max(onset) + overdue_after, kind: StepKind::Unserved });
        unserved.filter(|step| step.at <= self.story.now).or_else(|| {
            let is_own = |message: &Message| {
                self.story.faults().last().is_some_and(|fault| strikes(fault, self.sim, *message))
            };
            let hits = self.hits(self.past.index_at(onset)..self.past.end).filter(is_own);
            let first = hits.min_by_key(|message| message.is_heartbeat(self.sim.info()))?;
            let at = self.past.get(first.end)?.at;
            self.sim.language().is_none().then_some(Step { at, kind: StepKind::Message(first) })
        })
    }

    /// The step at which the last leader stopped leading, or from which on none has been elected.
    fn vacancy(&mut self, onset: Time) -> Option<Step> {
        let records = self.past.latest(self.past.onwards(self.past.index_at(onset)));
        let mut resignations =
            records.filter(|(_, record)| self.leadership_change(record) == Some(false));
        let resignation = resignations.next().and_then(|(_, record)| {
            self.walk(record.cause, 0, onset);
            Some(Step { at: record.at, kind: self.last_change(record.cause, record.node)? })
        });
        let at = onset + ledger::HANDOVER;
        resignation.or((at <= self.story.now).then_some(Step { at, kind: StepKind::Leaderless }))
    }

    /// The result of faults that have failed no request: one hangs, work piles up, or all is well.
    fn lasting_effect(&mut self, onset: Time) -> Option<Step> {
        let now = self.story.now;
        let step = |at: Time, kind| (at <= now).then_some(Step { at, kind });
        let overdue_after = self.ledger.overdue_after().min(OUTAGE_MIN);
        // Among equal replicas, the one that a fault has struck is the one that falls behind.
        let struck = self.story.struck(self.sim);
        let are_equal = self.sim.roles().iter().all(|role| *role == self.sim.roles()[0]);
        let stalled = |noun| match struck[..] {
            [replica] if noun == ledger::REPLICA_UPDATE && are_equal => StepKind::Lagging(replica),
            _ => StepKind::Stalled(noun),
        };
        // A request that hangs keeps its step when it has been served at last.
        let hanging = |request: Waiting, until: Time| {
            let at = request.since.max(onset) + overdue_after;
            (at <= until).then_some(Step { at, kind: StepKind::Hanging(request.client) })
        };
        let has_hung =
            self.ledger.oldest_slow().and_then(|(request, served)| hanging(request, served));

        let mut facts = self.story.outcomes.iter().map(|outcome| &outcome.fact);
        let has_failures = self.ledger.failures().is_some();
        match facts.find(|fact| !matches!(fact, Fact::Served | Fact::Broken | Fact::Failures)) {
            Some(Fact::Waiting { .. }) => {
                hanging(*self.ledger.waiting().min_by_key(|request| request.since)?, now)
            }
            Some(Fact::Slow) => has_hung,
            // While such an outage lasted, it was told by its waiting requests.
            Some(Fact::Outage(gap))
                if !gap.is_ongoing
                    && !self.ledger.is_closed_loop()
                    && has_hung.is_some()
                    && !has_failures =>
            {
                has_hung
            }
            Some(Fact::Backlog(backlog, _)) => step(onset + overdue_after, stalled(backlog.noun)),
            Some(Fact::Outage(gap)) => {
                step(onset.max(Time(gap.from)) + overdue_after, StepKind::Unserved)
            }
            Some(Fact::Silence { from, .. }) => {
                step(onset.max(*from) + overdue_after, StepKind::Unserved)
            }
            Some(Fact::Vacancy { .. } | Fact::Leaderless) => self.vacancy(onset),
            Some(Fact::Lag(_)) => {
                step(onset + overdue_after, StepKind::Stalled("unreplicated write"))
            }
            Some(Fact::Stall { noun, from, .. }) => {
                step(onset.max(*from) + overdue_after, stalled(noun))
            }
            None | Some(Fact::Blocked(_) | Fact::LostCalls) if !has_failures => {
                // A replica that has caught up is no longer an outcome, but it keeps its step.
                let repaired = self.story.faults().last()?.until;
                let has_lagged = self.ledger.backlogs().iter().any(|backlog| {
                    let (from, to) = stall_of(backlog);
                    let spans = |repair: Time| from + STALL_MIN <= repair && repair <= to;
                    backlog.noun == ledger::REPLICA_UPDATE && repaired.is_some_and(spans)
                });
                if has_lagged {
                    return step(onset + overdue_after, stalled(ledger::REPLICA_UPDATE));
                }
                if matches!(self.story.price, Some(Price::Pause(_))) {
                    return None;
                }

                // That the system has worked says something only after a fault has hit a message.
                self.ensure_loss(self.past.end);
                let hit = self
                    .messages()
                    .filter_map(|message| self.past.get(message.end))
                    .map(|record| record.at)
                    .max();
                let latest = self.story.faults().last()?;
                // What has saved the system, such as the fencing of a broker, comes before that too.
                let until = repaired.map_or(self.past.end, |until| self.past.index_at(until));
                let saving =
                    self.developments(until).into_iter().filter_map(|id| self.past.get(id));
                let after =
                    saving.map(|record| record.at).chain(hit).fold(latest.from(), Time::max);
                let (at, _) = self
                    .ledger
                    .series()
                    .slots()
                    .find(|(at, slot)| *at > after && slot.served > 0)?;
                step(at, StepKind::Served).filter(|_| repaired.is_none_or(|until| at < until))
            }
            _ => None,
        }
    }
}
