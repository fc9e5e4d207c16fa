//! Ranks messages by their causal distance from what a picture is about.
//!
//! A thread begins at a record, such as a violation, and follows its causes or its effects. Each message on the way ranks
//! below the one before it. So with several threads, the beginnings of all are shown before the end of any.

use std::cmp::Reverse;
use std::ops::Range;

use super::past::{Course, Message, Past};
use crate::stage::verdict::Severity;
use kernel::action::Action;
use kernel::ids::{MessageId, RecordId};
use kernel::order::by_key;
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use kernel::verdicts::ViolationEvent;
use pattern::ledger::{self, Class, Ledger};
use run::Sim;
use run::assessment::Assessment;
use run::faults::Episode;
use run::frame::PropertyStatus;

/// The distance of a message from the subject. The weights were chosen by reading the arrows of the stories.
type Rank = u32;
/// The first rank of a thread about the subject, about what accompanies it, and about its background.
const SUBJECT: Rank = 0;
const CONTEXT: Rank = 3;
const BACKGROUND: Rank = 7;
/// What a thread pays for passing a message or a timer, and for turning aside to a response.
const MESSAGE: Rank = 2;
const TIMER: Rank = 1;
const RESPONSE: Rank = 3;
/// Threads end here, after five messages at most.
const RANK_MAX: Rank = 9;

/// The most records in a chain of causes. A periodic timer makes long ones.
const CAUSES_MAX: usize = 256;
/// The most events whose effects one thread follows.
const EFFECTS_MAX: usize = 8;
/// The most threads from the blame of a violation, and from faults of single messages.
const THREADS_MAX: usize = 4;
/// A change that each node of a role has made this often is routine.
const ROUTINE: u32 = 3;

/// The messages that may become arrows.
pub(super) struct Candidates {
    /// The most important first.
    pub messages: Vec<Message>,
    /// The records in which losses are counted: from the fault until the harm or the cursor.
    pub period: Range<u32>,
}

pub(super) fn candidates(
    sim: &dyn Sim,
    results: &[Assessment],
    episodes: &[Episode],
) -> Candidates {
    let past = Past::of(sim);
    let mut threads = Threads { sim, past, ranked: Vec::new() };
    let testimony = sim.testimony();
    let ledger = ledger::of(&testimony);
    let past_actions =
        &sim.actions()[..sim.actions().partition_point(|timed| timed.at <= sim.now())];
    let acted_at = past_actions.last().map_or(Time::ZERO, |timed| timed.at);
    let asked_at = ledger.inputs().last().map_or(Time::ZERO, |input| input.handled.at);

    let harm = gravest(results);
    let (moment, end) = harm.map_or((sim.now(), past.end), |(_, harm)| (harm.at, harm.record.0));
    let fault = relevant_fault(episodes, moment);
    let period = fault.map_or(0, |fault| past.index_at(fault.from))..end;

    // A violation remains the subject. After a mere limitation, the run often goes on to its real point.
    let step_rank = match harm {
        None => Some(SUBJECT),
        Some((_, harm)) if asked_at > harm.at => Some(CONTEXT),
        Some((severity, harm)) if severity < Severity::Violated && sim.now() > harm.at => {
            Some(CONTEXT)
        }
        Some((_, harm)) => (acted_at > harm.at).then_some(BACKGROUND),
    };
    if let Some((_, violation)) = harm {
        threads.violation(violation);
    }
    threads.tampered(episodes);
    if let Some(rank) = step_rank {
        let is_unserved = threads.unserved_request(ledger, rank);
        let rank = if is_unserved { rank + CONTEXT } else { rank };
        threads.latest_step(ledger, acted_at, rank);
    }
    // A request after the repair begins a new chapter.
    if fault
        .is_some_and(|fault| harm.is_some() || fault.until.is_none_or(|until| until >= asked_at))
    {
        threads.losses(period.clone());
    }
    if let Some(later) =
        episodes.iter().find(|episode| episode.from > moment && episode.until.is_none())
    {
        threads.losses(past.index_at(later.from)..past.end);
    }
    threads.duplicate(period.clone());
    if threads.ranked.is_empty()
        && let Some(latest) =
            past.messages(0..end).rfind(|message| !message.is_heartbeat(sim.info()))
    {
        threads.causes(latest.end, SUBJECT);
    }

    by_key(&mut threads.ranked, |(rank, _)| u64::from(*rank));
    Candidates { messages: threads.ranked.iter().map(|(_, message)| *message).collect(), period }
}

/// The first of the gravest violations that are not over.
fn gravest(results: &[Assessment]) -> Option<(Severity, &ViolationEvent)> {
    let violations = results.iter().filter_map(|assessment| match &assessment.property.status {
        PropertyStatus::Violated(violation) => Some((Severity::of(assessment)?, violation)),
        _ => None,
    });
    let current = violations.filter(|(severity, _)| *severity != Severity::Over);
    current.min_by_key(|(severity, violation)| (Reverse(*severity), violation.record.0))
}

/// The oldest fault that lasts at a moment, or else the latest one before it.
fn relevant_fault(episodes: &[Episode], moment: Time) -> Option<&Episode> {
    let begun = &episodes[..episodes.partition_point(|episode| episode.from <= moment)];
    let lasting = begun.iter().find(|episode| episode.until.is_none_or(|until| until > moment));
    lasting.or(begun.last())
}

struct Threads<'a> {
    sim: &'a dyn Sim,
    past: Past<'a>,
    ranked: Vec<(Rank, Message)>,
}

impl Threads<'_> {
    fn add(&mut self, message: Message, rank: Rank) {
        match self.ranked.iter_mut().find(|(_, known)| *known == message) {
            Some((best, _)) => *best = rank.min(*best),
            None if rank <= RANK_MAX => self.ranked.push((rank, message)),
            None => {}
        }
    }

    fn violation(&mut self, violation: &ViolationEvent) {
        self.causes(violation.record, SUBJECT);
        for blamed in violation.blame.iter().rev().take(THREADS_MAX) {
            // A history checker blames the beginning of an operation, whose messages come later.
            let Some(Record { what: EventKind::Invoked(operation), cause, .. }) =
                self.past.get(*blamed)
            else {
                self.causes(*blamed, SUBJECT);
                continue;
            };
            let operation = self.sim.history().get(*operation as usize);
            match operation.and_then(|operation| operation.answer.as_ref()) {
                Some((answer, _)) if answer.0 < violation.record.0 => {
                    self.exchange(*answer, SUBJECT)
                }
                _ => self.effects(*cause, SUBJECT),
            }
        }
    }

    /// The response that has ended a request, and the client's last message to the responder. What the servers have
    /// done in between matters less.
    fn exchange(&mut self, end: RecordId, rank: Rank) {
        let past = self.past;
        let Some(ended) = past.get(end) else { return };
        let response =
            Message::of(end, ended).or_else(|| Message::of(ended.cause, past.get(ended.cause)?));
        let Some(response) = response else { return self.causes(end, rank) };

        let is_request = |message: &Message| {
            (message.course.from, message.course.to) == (response.course.to, response.course.from)
        };
        if let Some(request) = past.messages(0..response.end.0).rfind(is_request) {
            self.add(request, rank);
        }
        self.add(response, rank);
        self.causes(end, rank + TIMER);
    }

    /// The messages that the user has dropped, delayed or duplicated.
    fn tampered(&mut self, episodes: &[Episode]) {
        let past = self.past;
        for episode in episodes.iter().rev().take(THREADS_MAX) {
            let (Action::Drop(target) | Action::Delay(target, _) | Action::Duplicate(target)) =
                self.sim.actions()[episode.action].action
            else {
                continue;
            };
            for (id, record) in past.latest(past.onwards(past.index_at(episode.from))) {
                if record
                    .message()
                    .is_some_and(|any| MessageId { copy: target.copy, ..any } == target)
                    && let Some(message) = Message::of(id, record)
                {
                    self.add(message, SUBJECT);
                    self.causes(id, CONTEXT);
                }
            }
        }
    }

    /// Both deliveries of the first message that the network has duplicated.
    fn duplicate(&mut self, period: Range<u32>) {
        let past = self.past;
        let id_of = |message: Message| past.get(message.end)?.message();
        let delivered = || past.messages(period.clone()).filter(|message| !message.is_lost());
        let Some(copy) = delivered().filter_map(id_of).find(|id| id.copy > 0) else { return };
        for message in delivered() {
            if id_of(message).is_some_and(|id| MessageId { copy: copy.copy, ..id } == copy) {
                self.add(message, CONTEXT);
            }
        }
    }

    /// What became of the oldest overdue request, or else of the first one in an outage. False if there is none.
    fn unserved_request(&mut self, ledger: &Ledger, rank: Rank) -> bool {
        let past = self.past;
        let is_overdue = |since: Time| self.sim.now().since(since) > ledger.overdue_after();
        let oldest = ledger.waiting().min_by_key(|request| request.since);
        let oldest = oldest.filter(|request| is_overdue(request.since));
        let outage =
            Class::ALL.iter().filter_map(|class| ledger.gaps(*class).unserved_since()).min();
        let since =
            oldest.map(|request| request.since).or(outage.filter(|since| is_overdue(*since)));
        let Some(since) = since else { return false };

        let clients =
            oldest.map_or_else(|| ledger.clients().collect(), |request| vec![request.client]);
        let sending = past.latest(past.onwards(past.index_at(since))).find(|(_, record)| {
            matches!(record.what, EventKind::Sent { .. })
                && clients.binary_search(&record.node).is_ok()
        });
        sending.map(|(_, record)| self.effects(record.cause, rank)).is_some()
    }

    /// What has happened since the last action, which was at `acted_at`.
    fn latest_step(&mut self, ledger: &Ledger, acted_at: Time, rank: Rank) {
        if let Some(input) = ledger.inputs().last() {
            let rank = if input.handled.at >= acted_at { rank } else { rank + CONTEXT };
            match input.ended.filter(|ended| ended.at > input.handled.at) {
                Some(ended) => self.exchange(ended.record, rank),
                None => self.effects(input.begun.unwrap_or(input.handled).record, rank),
            }
        }
        if let Some(change) = self.rarest_change(acted_at) {
            self.causes(change, rank + TIMER);
        }
    }

    /// The latest of the least frequent changes since a time, or a new leader. Under traffic, the very latest is routine.
    fn rarest_change(&self, since: Time) -> Option<RecordId> {
        struct Tally {
            /// The role, and its transition; none for a note in the log.
            change: (u8, Option<(u8, u8)>),
            count: u32,
            latest: RecordId,
        }
        let mut tallies: Vec<Tally> = Vec::new();
        for (id, record) in self.past.latest(self.past.index_at(since)..self.past.end) {
            let transition = match record.what {
                EventKind::Moved { from, to } => Some((from, to)),
                EventKind::Noted(_) => None,
                _ => continue,
            };
            let change = (self.sim.roles()[record.node.index()], transition);
            match tallies.iter_mut().find(|tally| tally.change == change) {
                Some(tally) => *tally = Tally { change, count: tally.count + 1, latest: id },
                None => tallies.push(Tally { change, count: 1, latest: id }),
            }
        }
        // What each node of a role does once is as rare as what a single node does once.
        let per_node = |Tally { change: (role, _), count, .. }: &Tally| {
            count.div_ceil(self.sim.roles().iter().filter(|other| *other == role).count() as u32)
        };
        let is_promotion = |Tally { change: (role, transition), .. }: &Tally| {
            transition.is_some_and(|(_, to)| self.sim.info().leading.contains(&(*role, to)))
        };
        let rare = tallies.iter().filter(|tally| per_node(tally) < ROUTINE);
        let rarest = rare
            .min_by_key(|tally| (per_node(tally), !is_promotion(tally), Reverse(tally.latest.0)));
        rarest.map(|tally| tally.latest)
    }

    /// The first loss under a fault, preferably between nodes that have arrows anyway.
    fn losses(&mut self, period: Range<u32>) {
        let mut is_involved = vec![false; self.sim.roles().len()];
        for (_, Message { course, .. }) in &self.ranked {
            is_involved[course.from.index()] = true;
            is_involved[course.to.index()] = true;
        }
        let strangers = |Message { course, .. }: &Message| {
            [course.from, course.to].iter().filter(|node| !is_involved[node.index()]).count()
        };
        let lost = self.past.messages(period).filter(Message::is_lost);
        if let Some(first) = lost.min_by_key(strangers) {
            self.add(first, SUBJECT);
            if !first.is_heartbeat(self.sim.info()) {
                self.causes(first.end, CONTEXT + MESSAGE);
            }
        }
    }

    /// Follows the causes of a record until they repeat themselves, as those of a client in a closed loop do.
    fn causes(&mut self, mut id: RecordId, mut rank: Rank) {
        let past = self.past;
        let mut passed: Vec<Course> = Vec::new();
        let mut last_timer = None;
        for _ in 0..CAUSES_MAX {
            let Some(record) = past.get(id).filter(|_| rank <= RANK_MAX) else { return };
            if let Some(message) = Message::of(id, record) {
                if passed.contains(&message.course) {
                    return;
                }
                passed.push(message.course);
                self.add(message, rank);
                self.asides(id, Some(message.course), rank);
                rank += MESSAGE;
            } else if let EventKind::Expired { kind } = record.what
                && last_timer.replace((record.node, kind)) != Some((record.node, kind))
            {
                // A timeout is caused by what did not arrive, and not by the last such message that did.
                let is_missed =
                    |message: &Message| message.is_lost() && message.course.to == record.node;
                if let Some(missed) = past.messages(record.cause.0..id.0).find(is_missed) {
                    self.add(missed, rank);
                    passed.push(Course { loss: None, ..missed.course });
                }
                self.asides(id, None, rank);
                rank += TIMER;
            } else if let EventKind::Acted(_) = record.what {
                self.asides(id, None, rank);
            }
            id = record.cause;
        }
    }

    /// What else the handler of an event has sent: lost messages, and the response to the message that it handled.
    fn asides(&mut self, event: RecordId, handled: Option<Course>, rank: Rank) {
        for sent in self.past.sent_by(event) {
            if sent.is_lost() {
                self.add(sent, rank + TIMER);
            } else if handled.is_some_and(|request| request.from == sent.course.to)
                && !sent.is_heartbeat(self.sim.info())
            {
                self.add(sent, rank + RESPONSE);
            }
        }
    }

    /// Follows the effects of an event, breadth first. Of a broadcast it takes one delivery and one loss.
    fn effects(&mut self, event: RecordId, rank: Rank) {
        let mut events = vec![(event, rank)];
        for index in 0..EFFECTS_MAX {
            let Some(&(event, distance)) = events.get(index) else { return };
            let mut taken = Vec::new();
            for sent in self.past.sent_by(event) {
                if taken.contains(&(sent.course.kind, sent.is_lost())) {
                    continue;
                }
                taken.push((sent.course.kind, sent.is_lost()));
                if sent.is_lost() {
                    self.add(sent, rank);
                } else {
                    self.add(sent, distance);
                    events.push((sent.end, distance + MESSAGE));
                }
            }
        }
    }
}
