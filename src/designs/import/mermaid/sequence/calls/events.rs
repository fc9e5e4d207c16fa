//! What the messages to and from a broker are: publications, polls, deliveries, acknowledgements and dead letters.

use std::collections::BTreeSet;

use super::{Frame, Message, Node, Operator, Outcome, Walker, fork, wording};
use crate::complete::{is_dead_letter, operation_name};
use crate::gather::Gather;
use crate::graph::{Arrow, Meaning, Target};
use crate::kind::Kind;
use crate::words::has_word;

impl<'a> Walker<'a, '_> {
    /// Whether a message to a broker asks for events: by its words, or as the first of an idle service that then gets one.
    pub(super) fn is_poll(&self, message @ Message { from, to, text, .. }: &Message) -> bool {
        let is_idle = self.state.current[*from] == *from && self.frames[*from].nodes.is_empty();
        let is_answered =
            self.next_of(*from).is_some_and(|it| it.from == *to && !wording::is_receipt(&it.text));
        let acknowledges = |it: &Message| it.from == *from && wording::is_acknowledgement(&it.text);
        let has_events =
            self.state.published.contains_key(to) || self.exchange(message).any(acknowledges);
        wording::is_fetch(text)
            || is_idle && is_answered && has_events && !wording::is_publication(text)
    }

    /// Lets a service consume the events that a message names, or else those that were published last.
    pub(super) fn deliver(&mut self, broker: usize, consumer: usize, message: &'a Message) {
        let poll = self.polls.remove(&(broker, consumer)).unwrap_or_default();
        // The confirmation of a subscription names no event, and stands for a delivery only if none is drawn.
        let is_ack = |it: &Message| wording::confirms(&it.text, poll);
        if is_ack(message) && self.exchange(message).any(|it| it.from == broker && !is_ack(it)) {
            return self.frames[broker].nodes.push(Node::Heard(message));
        }
        let text = if is_ack(message) { "" } else { &message.text };
        let said = [text, poll].map(wording::event_words).concat();
        let last = self.state.published.get(&broker).cloned().unwrap_or_default();
        let publication = |event: &Target| self.publications.get(event).map(|at| &self.frames[*at]);
        let publisher = |event: &Target| publication(event)?.caller;
        let rank = |event: &Target| {
            let words = Vec::from_iter(self.graph[*event].name.split('-'));
            let is_said = |word: &str| said.iter().any(|own| wording::is_akin(own, word));
            let shared = words.iter().filter(|word| is_said(word)).count();
            // A service rarely consumes what it has published, except to try again, or what another branch has.
            // So that takes the whole name.
            let is_foreign =
                publisher(event).is_some_and(|at| self.frames[at].component != consumer);
            let is_likely = publication(event).is_some_and(|it| {
                let is_excluded =
                    fork(&it.path, &self.path).is_some_and(|(kind, ..)| kind == Operator::Choice);
                !is_excluded && (is_foreign || wording::is_retry(it.text))
            });
            let is_last = last.contains(event);
            let fits =
                is_likely || is_last && (is_foreign || said.is_empty()) || shared == words.len();
            // A word in common does not outweigh the order of the diagram.
            let named = if 2 * shared > words.len().min(said.len()) { shared } else { 0 };
            let is_recent = last.iter().any(|it| publisher(it) == publisher(event));
            (fits && (shared > 0 || is_last)).then_some((named, is_recent, shared, is_last))
        };
        let mut events: BTreeSet<Target> = self.graph.targets(broker).chain(last.clone()).gather();
        let best = events.iter().filter_map(rank).max();
        events.retain(|event| best.is_some() && rank(event) == best);
        let mut events = Vec::from_iter(events);
        if events.is_empty() {
            let name = wording::event_name(text).or_else(|| wording::event_name(poll));
            let event = self.graph.operation(broker, name.as_deref().unwrap_or("message"));
            self.graph[event].is_entry = !self.publications.contains_key(&event);
            events.push(event);
        }
        self.start(message, Frame { component: consumer, events, ..Frame::default() });
    }

    /// Whether a message to a broker is a consumer's response: an acknowledgement, or else a dotted phrase such as
    /// `already done` or a wish for a retry, which the broker passes on to no service.
    pub(super) fn ends_delivery(&self, message @ Message { from, to, text, .. }: &Message) -> bool {
        let events = &self.frames[self.state.current[*from]].events;
        let has_delivered = events.iter().any(|event| event.component == *to);
        if wording::is_acknowledgement(text) {
            let is_delivered = self.next_of(*to).is_some_and(|it| it.from == *to && it.to != *from);
            return has_delivered || !self.is_dead(message) && !is_delivered;
        }
        let is_phrase = message.is_dotted
            && !message.is_async
            && text.contains(' ')
            && !has_word(text, "event enqueue");
        has_delivered
            && (is_phrase || wording::asks_for_retry(text))
            && !has_word(text, "publish produce topic")
            && !self.is_dead(message)
            && self.next_of(*to).is_none_or(|next| next.to == *to || self.is_dead(next))
    }

    pub(super) fn is_dead(&self, Message { to, text, .. }: &Message) -> bool {
        self.graph.kind(*to) == Kind::Broker
            && (is_dead_letter(text) || is_dead_letter(&self.graph.components[*to].title()))
    }

    /// The last consumer of a broker, among those that have begun before the open error branch.
    pub(super) fn failed_consumer(&self, from: usize) -> Option<usize> {
        let branch = self.path.iter().rposition(|(_, own)| own.outcome != Outcome::Success);
        self.frames.iter().rposition(|Frame { events, path, .. }| {
            let is_around = path.iter().zip(&self.path).all(|(a, b)| a.1.id == b.1.id);
            let is_before = branch.is_none_or(|depth| is_around && path.len() <= depth);
            is_before && events.iter().any(|it| it.component == from)
        })
    }

    /// The event that a message to a broker publishes.
    pub(super) fn publish(&mut self, message: &Message, is_outbox: bool) -> Target {
        let Message { from, to, ref text, .. } = *message;
        let mut name = wording::event_name(text);
        if is_outbox {
            // The label of this arrow names the event of the outbox.
            let arrow = Arrow::new(from, to, Meaning::Unknown);
            self.graph.connect(Arrow { label: text.clone(), ..arrow });
            name = operation_name(text).or(Some("message".into()));
        }
        let earlier = self.graph.targets(to).count();
        let is_numbered = name.is_none() && earlier > 0;
        let name = name.unwrap_or_else(|| "message".into());
        // A consumer that passes its event on to another service makes a new one, or both would get the first.
        let is_own = |it: &Target| it.component == to && self.graph[*it].name.starts_with(&name);
        let is_stage = self.frames[self.state.current[from]].events.iter().any(is_own)
            && self.graph.targets(to).any(|it| self.graph[it].name == name)
            && self.ahead().any(|it| it.from == to && it.to != from);
        let name = if is_numbered || is_stage { format!("{name}-{}", earlier + 1) } else { name };
        let event = self.graph.operation(to, &name);
        self.publications.insert(event, self.frames.len());
        self.state.published.insert(to, vec![event]);
        event
    }
}
