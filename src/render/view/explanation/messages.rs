//! Makes events of messages and turning points. A broadcast is one event, and so are the equal responses to it.

use super::texts::Texts;
use super::{Arrow, Event, Kind, Place};
use kernel::ids::{NodeId, RecordId};
use kernel::order::by_key;
use kernel::prose::{agree, duration};
use kernel::record::Loss;
use kernel::time::{Duration, Time};
use observer::story::past::{Message, Past};
use observer::story::sentences::{Clause, Sentences};
use observer::story::{Step, StepKind};
use run::Sim;
use run::faults::injected::Fault;

/// Nodes that change alike within this time do so together. It covers the jitter of a broadcast in the default network.
const TOGETHER: Duration = Duration::millis(30);

/// Responses to one broadcast are one event only if they are sent within this time.
const RESPONSES_SPAN: Duration = Duration::millis(150);

/// A message with the rest of its broadcast, or else with the other responses to the broadcast that it answers.
fn companions(past: Past, message: Message) -> Vec<Message> {
    // What is said of a paused receiver is not true of the others.
    if past.sending(message) == Some(message.end) {
        return vec![message];
    }
    let broadcast = |member: Message| {
        let mut all = past.handler_of(member).map_or(Vec::new(), |event| past.sent_by(event));
        all.retain(|other| other.course.kind == member.course.kind);
        all
    };
    let mut alike = broadcast(message);
    let request = past.handler_of(message).and_then(|event| Message::of(event, past.get(event)?));
    if let Some(request) = request.filter(|_| alike.len() == 1) {
        alike = broadcast(request).into_iter().flat_map(|sent| past.sent_by(sent.end)).collect();
        alike.retain(|other| other.course.to == message.course.to);
    }

    alike.retain(|other| {
        (other.course.kind, other.course.loss) == (message.course.kind, message.course.loss)
    });
    // A paused node responds to the same broadcast much later.
    let sent_at = |message: Message| Some(past.get(past.sending(message)?)?.at);
    alike.retain(|other| {
        let times = sent_at(*other).zip(sent_at(message));
        other.course != message.course
            && times.is_some_and(|(a, b)| a.max(b).since(a.min(b)) <= RESPONSES_SPAN)
    });
    alike.push(message);
    by_key(&mut alike, |other| u64::from(other.course.from.0) << 16 | u64::from(other.course.to.0));
    alike.dedup_by_key(|other| other.course);
    alike
}

pub(super) struct Wording<'a> {
    pub sim: &'a dyn Sim,
    pub past: Past<'a>,
    sentences: &'a Sentences,
    texts: &'a Texts,
}

impl<'a> Wording<'a> {
    /// Reads the texts of the messages among some steps.
    pub fn new(
        sim: &'a dyn Sim,
        sentences: &'a Sentences,
        steps: &[Step],
        texts: &'a mut Texts,
    ) -> Wording<'a> {
        let past = Past::of(sim);
        let messages = steps.iter().flat_map(|step| match *step.event() {
            StepKind::Message(message) => companions(past, message),
            _ => Vec::new(),
        });
        texts.read(sim, messages.map(|message| message.end).collect());
        Wording { sim, past, sentences, texts }
    }

    fn clause(&self, message: Message) -> Option<Clause> {
        self.sentences
            .of_message(self.sim.names().of(message.course.from), self.texts.get(message.end)?)
    }

    /// The event of a message and of the companions that say the same.
    pub fn message(&self, message: Message, at: Time, faults: &[Fault]) -> Option<Event> {
        let mut all = companions(self.past, message);
        let clause = self.clause(message);
        let has_plural = clause.as_ref().is_some_and(|clause| self.sentences.has_plural(clause));
        all.retain(|other| {
            self.clause(*other) == clause
                && (has_plural || other.course.from == message.course.from)
        });
        let ends = |end: fn(&Message) -> NodeId| {
            let mut nodes: Vec<NodeId> = all.iter().map(end).collect();
            nodes.dedup();
            nodes
        };
        let senders = ends(|other| other.course.from);
        let receivers = ends(|other| other.course.to);

        let kind = self.sim.info().messages[usize::from(message.course.kind)].name;
        let to = self.sim.labels().list(&receivers);
        let mut sentence = match &clause {
            Some(clause) => self.sentences.say(
                self.sim,
                clause,
                (&self.sim.labels().list(&senders), senders.len()),
                &to,
            ),
            None => format!("{} sends {kind} to {to}", self.sim.labels().list(&senders)),
        };
        let names_receivers =
            clause.as_ref().is_none_or(|clause| self.sentences.names_receivers(clause));
        let (sending, end) = (self.past.sending(message)?.0, message.end.0);
        let is_overtaken = faults
            .iter()
            .any(|fault| (sending..end).contains(&self.past.action_at(fault.from()).0));
        let messages = agree(all.len(), "the message is", "the messages are");
        sentence += &match message.course.loss {
            None if self.past.sending(message) == Some(message.end) => {
                format!(", but {to} is paused")
            }
            None => match self.past.delay(message, faults) {
                Some(delay) if all.len() == 1 => {
                    format!(", and the message takes {}", duration(delay))
                }
                Some(delay) => {
                    let [from, to] = [message.course.from, message.course.to]
                        .map(|node| self.sim.labels().nouns().of(node));
                    format!(", and the message from {from} to {to} takes {}", duration(delay))
                }
                None => String::new(),
            },
            // The fault that will lose it comes later in the list.
            Some(Loss::Down | Loss::Cut) if is_overtaken => format!(
                ", but {}",
                agree(all.len(), "the message never arrives", "the messages never arrive")
            ),
            Some(Loss::Down) if receivers.len() == 1 => format!(", but {to} is down"),
            Some(Loss::Down) if names_receivers => ", but they are down".into(),
            Some(Loss::Down) => format!(", but {to} are down"),
            Some(Loss::Dropped) => format!(", but {messages} dropped"),
            Some(Loss::Chance | Loss::Cut) => format!(", but {messages} lost"),
        };

        let arrow = |other: &Message| {
            let id = self.past.get(other.end)?.message()?;
            Some(Arrow { id, kind, loss: other.course.loss, end: other.end })
        };
        let has_arrived = !message.is_lost() && self.past.sending(message) != Some(message.end);
        let kind = if has_arrived { Kind::Protocol } else { Kind::Failure };
        Some(Event::new(at, kind, sentence, Place::Arrows(all.iter().filter_map(arrow).collect())))
    }

    /// The event of a turning point, with the nodes that reach the same one at about the same time. A node that has just
    /// been `named` is “it”.
    pub fn change(&self, id: RecordId, named: Option<NodeId>) -> Option<Event> {
        let record = self.past.get(id)?;
        let clause = self.sentences.of_change(self.sim, record)?;
        let mut nodes = vec![record.node];
        if self.sentences.has_plural(&clause) {
            let nearby =
                self.past.index_at(record.at - TOGETHER)..self.past.index_at(record.at + TOGETHER);
            let is_alike =
                |other| self.sentences.of_change(self.sim, other).as_ref() == Some(&clause);
            nodes.extend(
                self.past
                    .latest(nearby)
                    .filter(|(_, other)| is_alike(other))
                    .map(|(_, other)| other.node),
            );
            by_key(&mut nodes, |node| u64::from(node.0));
            nodes.dedup();
        }

        let subject = if named.is_some_and(|named| nodes == [named]) {
            "it".into()
        } else {
            self.sim.labels().list(&nodes)
        };
        let sentence = self.sentences.say(self.sim, &clause, (&subject, nodes.len()), "");
        Some(Event::new(record.at, Kind::Protocol, sentence, Place::Nodes(nodes)))
    }
}
