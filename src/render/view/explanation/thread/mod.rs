//! Follows one thread of a run, and ranks its messages and turning points by their distance from what it is about.
//!
//! | the run has | the thread |
//! |---|---|
//! | a violation | its causes, and those of the records that it blames |
//! | a fault, and then a new leader | that election, back to the heartbeat that was missed |
//! | another fault | the first request that it has hit: what led to it, and what became of it |
//! | neither | the latest request that was entered, or else the first election or request |

mod walks;

use std::ops::Range;

use super::past::{Message, Past};
use super::sentences::{Clause, Sentences};
use super::subject::{gravest, latest_incident, main_fault};
use super::{Event, Kind, Place};
use crate::stage::verdict::Severity;
use kernel::ids::{NodeId, RecordId};
use kernel::order::by_key;
use kernel::record::{EventKind, Record};
use kernel::time::{Duration, Time};
use kernel::verdicts::ViolationEvent;
use pattern::declare::{Outline, Tone};
use pattern::ledger::{InputRequests, Ledger};
use run::Sim;
use run::assessment::Assessment;
use run::faults::{self, Episode, Target};

/// The distance of an item from the subject. The weights were chosen by reading the lists of the gallery's drags.
type Rank = u32;
const SUBJECT: Rank = 0;
/// A loss, and the two ends of a request, rank right below what they explain.
const CLOSE: Rank = 1;
/// What a thread pays for passing a message.
const MESSAGE: Rank = 2;
/// What only fills a short list.
const BACKGROUND: Rank = 5;
/// Threads end here.
const RANK_MAX: Rank = 12;

/// The most records in a chain of causes. A periodic timer makes long ones.
const CAUSES_MAX: usize = 256;
/// The most records of a violation's blame that are followed.
const BLAMED_MAX: usize = 3;
/// A turning point that was reached this often before a fault is routine, such as taking a lock.
const ROUTINE: usize = 4;
/// How long before a fault the request that it hits may have begun.
const REQUEST_SPAN: Duration = Duration::millis(250);
/// What happens longer than this after a repair is not a part of the recovery.
const RECOVERY_SPAN: Duration = Duration::secs(5);

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Item {
    Message(Message),
    /// The record of a change of state or a note, for which the pattern has a sentence.
    Change(RecordId),
}

pub(super) struct Thread<'a> {
    sim: &'a dyn Sim,
    past: Past<'a>,
    sentences: &'a Sentences,
    ranked: Vec<(Rank, Item)>,
    /// The event after which the subject was violated, if that is a violation.
    violated_in: Option<RecordId>,
    /// Whether it is an election, or the violation of a property that should hold.
    is_self_contained: bool,
    /// The first records of the latest faults that overlap, and of the time after them.
    incident: Option<(u32, Option<u32>)>,
}

/// The first record at which a rule of the pattern applies.
struct TurningPoint {
    record: RecordId,
    node: NodeId,
    clause: Clause,
    is_promotion: bool,
    is_demotion: bool,
}

impl<'a> Thread<'a> {
    pub fn follow(
        sim: &'a dyn Sim,
        ledger: &Ledger,
        sentences: &'a Sentences,
        results: &[Assessment],
        episodes: &[Episode],
    ) -> Thread<'a> {
        let past = Past::of(sim);
        let faults = latest_incident(episodes);
        let repaired =
            faults.iter().try_fold(Time::ZERO, |last, fault| Some(last.max(fault.until?)));
        let incident = faults
            .first()
            .map(|first| (past.index_at(first.from), repaired.map(|at| past.index_at(at))));
        let mut thread = Thread {
            sim,
            past,
            sentences,
            ranked: Vec::new(),
            violated_in: None,
            is_self_contained: false,
            incident,
        };

        // A limitation that is over gives way to a later fault.
        let is_current = |(severity, violation): &(Severity, &ViolationEvent)| {
            *severity != Severity::Over
                || faults.first().is_none_or(|first| first.from <= violation.at)
        };
        let fault = main_fault(faults, ledger, sim.now());
        let entered = ledger.inputs().iter().rfind(|input| input.outcomes.requests > 0);
        match (gravest(results).filter(is_current), fault, entered) {
            (Some((severity, violation)), ..) => {
                thread.is_self_contained = severity > Severity::Limitation;
                thread.violation(violation, episodes);
            }
            (None, Some(fault), Some(request)) if request.handled.at >= fault.from => {
                thread.request(request);
                thread.fault(fault, BACKGROUND);
            }
            (None, Some(fault), _) => thread.fault(fault, SUBJECT),
            (None, None, Some(request)) => thread.request(request),
            (None, None, None) => thread.beginning(),
        }
        if !thread.is_self_contained {
            thread.takeover(ledger.leadership().vacant_since());
        }
        thread
    }

    /// Adds the first new leader under the latest faults, which a thread about a request or a later fault does not pass,
    /// and the last leader's stepping down if none has followed.
    fn takeover(&mut self, vacant_since: Option<Time>) {
        let Some((begun, repaired)) = self.incident else { return };
        let points = self.turning_points(begun..repaired.unwrap_or(u32::MAX), begun);
        let promotion = points.iter().find(|point| point.is_promotion);
        let demotion = points.iter().find(|point| {
            point.is_demotion && self.past.get(point.record).map(|made| made.at) == vacant_since
        });
        for point in promotion.into_iter().chain(demotion) {
            self.add(Item::Change(point.record), SUBJECT);
        }
    }

    /// The items, the most important first.
    pub fn ranked(&self) -> Vec<Item> {
        let mut ranked = self.ranked.clone();
        by_key(&mut ranked, |(rank, _)| u64::from(*rank));
        let is_loss = |item: &Item| matches!(item, Item::Message(message) if message.is_lost());
        let mut items: Vec<Item> = Vec::new();
        let mut further_losses = Vec::new();
        for (_, item) in ranked {
            // One message of each kind is enough, except that a violation can be a race between two.
            if !self.is_violation() && items.iter().any(|known| self.is_repeat(*known, item)) {
                continue;
            }
            // One loss shows that the fault has struck, so its consequences come before a second one.
            match item {
                Item::Message(message) if message.is_lost() && items.iter().any(is_loss) => {
                    further_losses.extend((!message.is_heartbeat(self.sim.info())).then_some(item));
                }
                _ => items.push(item),
            }
        }
        [items, further_losses].concat()
    }

    /// After the last repair: the last new leader, or else the last turning point that was not reached under the faults too.
    pub fn recovery(&self) -> Option<Event> {
        let (begun, Some(repaired)) = self.incident? else { return None };
        let earlier = self.turning_points(self.past.onwards(begun).start..repaired, begun);
        let is_new = |point: &TurningPoint| {
            let is_repeat = earlier.iter().any(|known| known.clause.rule == point.clause.rule);
            let is_new_leader = point.is_promotion && !self.sim.info().leading.is_empty();
            (is_new_leader || !is_repeat)
                && !self.sentences.is_giving_up(&point.clause)
                && self.ranked.iter().all(|(_, item)| *item != Item::Change(point.record))
        };
        let settled = self.past.index_at(self.past.get(RecordId(repaired))?.at + RECOVERY_SPAN);
        let points = self.turning_points(repaired..settled, begun).into_iter().filter(is_new);
        let point = points.max_by_key(|point| point.is_promotion)?;
        Some(Event {
            at: self.past.get(point.record)?.at,
            kind: Kind::Protocol,
            sentence: self.sentences.say(&point.clause, self.sim, &[point.node], &[]),
            place: Place::Nodes(vec![point.node]),
        })
    }

    pub fn is_violation(&self) -> bool {
        self.violated_in.is_some()
    }

    pub fn is_self_contained(&self) -> bool {
        self.is_self_contained
    }

    fn is_repeat(&self, known: Item, item: Item) -> bool {
        let role = |message: Message| self.sim.roles()[message.course.from.index()];
        let rule = |id| Some(self.sentences.of_change(self.sim, self.past.get(id)?)?.rule);
        match (known, item) {
            (Item::Message(a), Item::Message(b)) => {
                (a.course.kind, role(a), a.is_lost()) == (b.course.kind, role(b), b.is_lost())
            }
            (Item::Change(a), Item::Change(b)) => rule(a) == rule(b),
            _ => false,
        }
    }

    fn add(&mut self, item: Item, rank: Rank) {
        match self.ranked.iter_mut().find(|(_, known)| *known == item) {
            Some((best, _)) => *best = rank.min(*best),
            None if rank <= RANK_MAX => self.ranked.push((rank, item)),
            None => {}
        }
    }

    fn messages(&self) -> impl Iterator<Item = Message> {
        self.ranked.iter().filter_map(|(_, item)| match item {
            Item::Message(message) => Some(*message),
            Item::Change(_) => None,
        })
    }

    fn is_client(&self, node: NodeId) -> bool {
        let role = self.sim.roles()[node.index()];
        self.sim.info().roles[usize::from(role)].outline == Outline::Square
    }

    fn violation(&mut self, violation: &ViolationEvent, episodes: &[Episode]) {
        self.violated_in =
            Some(self.past.get(violation.record).map_or(violation.record, |record| record.cause));
        for blamed in violation.blame.iter().rev().take(BLAMED_MAX) {
            // A history checker blames the beginning of an operation, whose messages come later.
            let Some(Record { what: EventKind::Invoked(operation), cause, .. }) =
                self.past.get(*blamed)
            else {
                self.causes(*blamed, SUBJECT);
                continue;
            };
            let operation = self.sim.history().get(*operation as usize);
            match operation.and_then(|operation| operation.answer.as_ref()) {
                Some((answer, _)) if answer.0 < violation.record.0 => self.causes(*answer, SUBJECT),
                _ => self.effects(*cause, CLOSE),
            }
        }

        self.causes(violation.record, SUBJECT);

        let earlier = &episodes[..episodes.partition_point(|fault| fault.from <= violation.at)];
        let Some(fault) = latest_incident(earlier).first() else { return self.rivals() };
        let period = self.past.index_at(fault.from)..violation.record.0;
        for point in self.turning_points(period.clone(), period.start) {
            self.add(
                Item::Change(point.record),
                if point.is_promotion { CLOSE } else { BACKGROUND },
            );
        }
        // However far down a chain it is, a lost request is what ties the violation to the fault.
        // What a timer sends, such as a retry, only follows an earlier loss.
        let is_retry = |message: Message| {
            let sender = self.past.handler_of(message).and_then(|event| self.past.get(event));
            sender.is_some_and(|record| matches!(record.what, EventKind::Expired { .. }))
        };
        let on_thread = self.messages().find(|message| {
            message.is_lost() && !message.is_heartbeat(self.sim.info()) && !is_retry(*message)
        });
        let held = || self.held(fault, period.end).filter(|held| !self.is_client(held.course.to));
        match on_thread.or_else(|| self.first_loss(period.clone())).or_else(held) {
            Some(lost) => {
                let rank = if lost.is_heartbeat(self.sim.info()) { CLOSE } else { SUBJECT };
                self.add(Item::Message(lost), rank);
                self.past
                    .handler_of(lost)
                    .into_iter()
                    .for_each(|sender| self.asides(sender, CLOSE));
            }
            None => self.rivals(),
        }
    }

    fn fault(&mut self, fault: &Episode, rank: Rank) {
        let mut period = self.past.onwards(self.past.index_at(fault.from));
        let points_until =
            fault.until.filter(|until| *until > fault.from).map(|until| self.past.index_at(until));
        let mut points = self.turning_points(
            period.start..points_until.unwrap_or(u32::MAX).min(period.end),
            period.start,
        );
        by_key(&mut points, |point| {
            u64::from(self.sentences.is_giving_up(&point.clause)) << 1
                | u64::from(!point.is_promotion)
        });

        let main = points.first().filter(|point| !self.sentences.is_giving_up(&point.clause));
        if let Some(main) = main {
            // Causes that lead to neither an election nor a loss are other requests, which only happened to trigger it.
            let known = self.ranked.len();
            self.causes(main.record, rank);
            if !main.is_promotion && !self.messages().any(|message| message.is_lost()) {
                self.ranked.truncate(known);
            }
            self.add(Item::Change(main.record), rank);
            self.is_self_contained = main.is_promotion;
            // A decision that cannot be delivered, such as an abort, is why a request stays open.
            let sent = self.past.get(main.record).map(|made| self.past.sent_by(made.cause));
            let undelivered = sent.into_iter().flatten().find(Message::is_lost);
            if let Some(lost) = undelivered.filter(|_| !main.is_promotion) {
                self.add(Item::Message(lost), rank + MESSAGE);
            }
        }
        let has_own_giving_up = points
            .iter()
            .any(|point| self.is_client(point.node) && !self.sentences.is_giving_up(&point.clause));
        // An old leader that gives up first, as at the end of a lease, is half of an election.
        let distance = |point: &TurningPoint| match main.filter(|main| main.is_promotion) {
            Some(main) if point.is_demotion && point.record.0 < main.record.0 => MESSAGE,
            Some(_) => BACKGROUND,
            None => MESSAGE + CLOSE,
        };
        let earlier = self
            .incident
            .map_or(Vec::new(), |(begun, _)| self.turning_points(begun..period.start, begun));
        for point in points.iter().chain(&earlier) {
            if !(has_own_giving_up && self.sentences.is_giving_up(&point.clause)) {
                self.add(Item::Change(point.record), rank + distance(point));
            }
        }

        // An election is told by itself, without the requests that have waited for it.
        let own_loss =
            self.messages().find(|message| message.is_lost() && message.end.0 >= period.start);
        if main.is_some_and(|main| main.is_promotion) && own_loss.is_some() {
            return;
        }
        if let Some(repaired) = points_until {
            period.end = period.end.min(repaired + 1);
        }
        // A lost heartbeat shows how the fault was noticed, but not what it has done to a request.
        let is_request = |message: &Message| !message.is_heartbeat(self.sim.info());
        let is_call = |message: &Message| {
            fault.target == Target::Node(message.course.to) && is_request(message)
        };
        let first_call = self.past.messages(period.clone()).find(is_call);
        let victim = points.iter().find(|point| self.sentences.is_giving_up(&point.clause));
        let first_loss = victim
            .and_then(|victim| self.loss_of(victim.node, period.start..victim.record.0))
            .or_else(|| self.first_loss(period.clone()));
        // A slow node loses nothing, so a loss is another fault's doing.
        let delayed = first_call.filter(|_| fault.kind == faults::Kind::Slow);
        let hit = (own_loss.filter(is_request).or(self.held(fault, period.end)).or(delayed))
            .or(first_loss.filter(is_request))
            .or(own_loss)
            .or(first_loss)
            .or(first_call);
        let Some(hit) = hit else { return };
        self.add(Item::Message(hit), rank + CLOSE);
        let Some(sender) = self.past.handler_of(hit) else { return };
        self.causes(sender, rank + CLOSE);
        if !hit.is_heartbeat(self.sim.info()) {
            self.effects(sender, rank + MESSAGE);
        }

        // What got through well before the fault is routine, and not a part of the request that it has hit.
        let attempt = self.attempt_of(sender).map_or(0, |begun| begun.0.min(period.start));
        let recent = self.past.index_at(fault.from - REQUEST_SPAN).max(attempt);
        let is_routine = |message: &Message| {
            message.end.0
                < if message.is_heartbeat(self.sim.info()) { period.start } else { recent }
        };
        let routine: Vec<Item> = self.messages().filter(is_routine).map(Item::Message).collect();
        self.ranked.retain(|(_, item)| !routine.contains(item));
    }

    /// The first request that waits for a paused node, up to a record.
    fn held(&self, fault: &Episode, until: u32) -> Option<Message> {
        let (faults::Kind::Paused, Target::Node(node)) = (fault.kind, fault.target) else {
            return None;
        };
        let resumed = fault.until.map_or(until, |at| self.past.index_at(at).min(until));
        let mut sent = self.past.sent_to(node, self.past.action_at(fault.from).0..resumed);
        sent.find(|message| !message.is_heartbeat(self.sim.info()))
    }

    /// The timer of a client with which the attempt began that has led to an event.
    fn attempt_of(&self, event: RecordId) -> Option<RecordId> {
        let causes = std::iter::successors(Some(event), |id| Some(self.past.get(*id)?.cause));
        causes.take(CAUSES_MAX).find(|id| {
            self.past.get(*id).is_some_and(|record| {
                matches!(record.what, EventKind::Expired { .. }) && self.is_client(record.node)
            })
        })
    }

    fn request(&mut self, request: &InputRequests) {
        self.effects(request.begun.unwrap_or(request.handled).record, SUBJECT);
        if let Some(ended) = request.ended.filter(|ended| ended.at > request.handled.at) {
            self.causes(ended.record, CLOSE);
        }
    }

    /// The first election of a run, or else its first request.
    fn beginning(&mut self) {
        let period = self.past.onwards(0);
        let points = self.turning_points(period.clone(), 0);
        if let Some(point) = points.iter().find(|point| point.is_promotion) {
            return self.causes(point.record, SUBJECT);
        }
        let info = self.sim.info();
        let all = || self.past.messages(period.clone());
        let news = || all().filter(|message| !message.is_heartbeat(info));
        let first = news()
            .find(|message| self.is_client(message.course.from))
            .or(news().next())
            .or(all().next());
        if let Some(sender) = first.and_then(|message| self.past.handler_of(message)) {
            self.effects(sender, SUBJECT);
        }
    }

    /// The turning points in a range, without those that were routine before the record `calm_until`.
    fn turning_points(&self, range: Range<u32>, calm_until: u32) -> Vec<TurningPoint> {
        let clause = |record| self.sentences.of_change(self.sim, record);
        let before: Vec<usize> = self
            .past
            .latest(0..calm_until)
            .filter_map(|(_, record)| Some(clause(record)?.rule))
            .collect();

        let mut points: Vec<TurningPoint> = Vec::new();
        for (id, record) in
            self.past.latest(range.start..range.end.min(self.past.onwards(range.start).end))
        {
            let Some(clause) = clause(record) else { continue };
            let is_routine = before.iter().filter(|rule| **rule == clause.rule).count() >= ROUTINE;
            if is_routine || points.iter().any(|known| known.clause.rule == clause.rule) {
                continue;
            }

            // A pattern may prefer the note of a new leader to its change of state.
            let role = self.sim.roles()[record.node.index()];
            let leads = |state: u8| {
                let declared =
                    self.sim.info().roles[usize::from(role)].diagram.states.get(usize::from(state));
                self.sim.info().leading.contains(&(role, state))
                    || !self.is_client(record.node)
                        && declared.is_some_and(|state| state.tone == Tone::Leading)
            };
            let moves = || {
                self.past.made_by(record.cause).filter_map(|(_, made)| match made.what {
                    EventKind::Moved { from, to } => Some((leads(from), leads(to))),
                    _ => None,
                })
            };
            points.push(TurningPoint {
                record: id,
                node: record.node,
                clause,
                is_promotion: moves().any(|(_, leads)| leads),
                is_demotion: moves().any(|(has_led, leads)| has_led && !leads),
            });
        }
        points
    }

    /// The first lost message of a range, and a heartbeat only if nothing else is lost.
    fn first_loss(&self, range: Range<u32>) -> Option<Message> {
        let range = range.start..range.end.min(self.past.onwards(range.start).end);
        let lost = self.past.messages(range).filter(Message::is_lost);
        lost.min_by_key(|message| message.is_heartbeat(self.sim.info()))
    }

    /// The first request of a client that is lost in a range. Other clients may lose messages that they can do without.
    fn loss_of(&self, client: NodeId, range: Range<u32>) -> Option<Message> {
        self.past.messages(range).find(|message| {
            message.is_lost()
                && message.course.from == client
                && !message.is_heartbeat(self.sim.info())
        })
    }
}
