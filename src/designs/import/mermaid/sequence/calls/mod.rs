//! Tells calls from responses, and notes what each activation of a participant sees of the diagram.
//!
//! A call starts a [`Frame`] of its receiver, which gets all that the receiver sends until its next call.

mod events;

use std::collections::{BTreeMap, BTreeSet};

use super::wording::{self, Outcome, is_consumption};
use super::{Branch, Fragment, Item, MAX_DEPTH, Message, Operator, messages};
use crate::graph::{Arrow, Graph, Meaning, Target};
use crate::kind::Kind;
use crate::names::one_line;
use crate::words::{self, has_word};

/// How many messages are searched for the response to one, or compared with it.
pub const LOOKAHEAD: usize = 200;
const AFTER_RESPONSE: &str = "it is drawn after the response, so nobody waits";

/// Nested branches, from the outside.
type Path<'a> = Vec<(&'a Fragment, &'a Branch)>;

/// An activation. The first ones have the indexes of their participants, and hold what those do uncalled.
#[derive(Default)]
pub struct Frame<'a> {
    pub component: usize,
    /// The message that starts it.
    pub message: Option<&'a Message>,
    pub text: &'a str,
    /// The events that start it.
    pub events: Vec<Target>,
    /// What it is, in a store, a cache or a broker.
    pub operation: Option<Target>,
    pub nodes: Vec<Node<'a>>,
    pub caller: Option<usize>,
    pub is_awaited: bool,
    /// The frame of the same participant that it interrupts, as a callback does.
    pub interrupted: Option<usize>,
    /// The branches in which it starts.
    pub path: Path<'a>,
    /// Whether its caller, or one that waits for that, has already responded.
    pub is_late: bool,
    /// Whether it holds what its participant does after a response, beginning with its message.
    pub is_background: bool,
    /// Whether it is a dead letter.
    pub is_dead: bool,
    /// Whether it is an event that the outbox of a store publishes.
    pub is_outbox: bool,
    /// A response of its participant to an earlier call, drawn while this one is open.
    pub overtaken_by: Option<&'a Message>,
}

/// What happens in a frame.
pub enum Node<'a> {
    Call {
        frame: usize,
        is_sent: bool,
        why: String,
    },
    /// A response that it gets. A broker also hears polls, and what a topic passes on.
    Heard(&'a Message),
    /// A response that it sends.
    Response(&'a Message),
    /// Its part of each branch.
    Fragment(&'a Fragment, Vec<Vec<Node<'a>>>),
}

/// What differs between the branches of a choice.
#[derive(Clone, Default)]
struct State {
    /// The latest frame of each participant.
    current: Vec<usize>,
    responded: BTreeSet<usize>,
    /// The events that each broker may have got last.
    published: BTreeMap<usize, Vec<Target>>,
}

struct Walker<'a, 'g> {
    graph: &'g mut Graph,
    frames: Vec<Frame<'a>>,
    state: State,
    path: Path<'a>,
    /// What follows each open fragment.
    later: Vec<&'a [Item]>,
    /// Who has called whom.
    called: BTreeSet<(usize, usize)>,
    /// The frame in which its broker has got each event last.
    publications: BTreeMap<Target, usize>,
    /// For a broker and a consumer, the text of a poll whose response is still to come.
    polls: BTreeMap<(usize, usize), &'a str>,
}

/// The frames of a diagram, each after its caller.
pub fn frames<'a>(graph: &mut Graph, items: &'a [Item]) -> Vec<Frame<'a>> {
    let participants = 0..graph.components.len();
    let entry = |component| Frame { component, ..Frame::default() };
    let mut walker = Walker {
        graph,
        frames: participants.clone().map(entry).collect(),
        state: State { current: participants.collect(), ..State::default() },
        path: Vec::new(),
        later: Vec::new(),
        called: BTreeSet::new(),
        publications: BTreeMap::new(),
        polls: BTreeMap::new(),
    };
    walker.walk(items);
    walker.frames
}

/// The different branches of one fragment at which two paths part.
pub fn fork<'a>(a: &Path<'a>, b: &Path<'a>) -> Option<(Operator, &'a Branch, &'a Branch)> {
    let (a, b) = a.iter().zip(b).find(|(a, b)| a.1.id != b.1.id)?;
    std::ptr::eq(a.0, b.0).then_some((a.0.operator, a.1, b.1))
}

/// A frame, and those that wait for it.
pub fn waiting(frames: &[Frame], frame: usize) -> impl Iterator<Item = usize> {
    let next = |at: &usize| frames[*at].caller.filter(|_| frames[*at].is_awaited);
    std::iter::successors(Some(frame), next).take(MAX_DEPTH)
}

/// Whether a frame is part of work that a delivery or a `send` has started.
pub fn is_detached(frames: &[Frame], frame: usize) -> bool {
    waiting(frames, frame).last().is_some_and(|root| frames[root].message.is_some())
}

impl Frame<'_> {
    /// Its caller, and those that wait behind that.
    pub fn callers(&self, frames: &[Frame]) -> impl Iterator<Item = usize> {
        let most = if self.is_awaited { MAX_DEPTH } else { 1 };
        self.caller.into_iter().flat_map(|caller| waiting(frames, caller)).take(most)
    }
}

impl<'a> Walker<'a, '_> {
    fn walk(&mut self, items: &'a [Item]) {
        for (at, item) in items.iter().enumerate() {
            self.later.push(&items[at + 1..]);
            match item {
                Item::Message(message) => self.message(message),
                Item::Fragment(fragment) => self.fragment(fragment),
            }
            self.later.pop();
        }
    }

    /// Gives each earlier frame its part of the branches. A frame that starts in one sees no choice.
    fn fragment(&mut self, fragment: &'a Fragment) {
        let Fragment { operator, branches } = fragment;
        let is_choice = !matches!(operator, Operator::Loop | Operator::Parallel);
        // After the response, error branches need their call in their own frame, and a loop its whole body.
        let has_errors = branches[1..].iter().any(|branch| branch.outcome >= Outcome::Error);
        let polls = messages(&branches[0].items).any(|it| self.graph.kind(it.to) == Kind::Load);
        if let Some(first) = branches[0].first_message().filter(|it| !it.seems_response())
            && self.graph.kind(first.from).is_service()
            && self.state.responded.contains(&self.state.current[first.from])
            && (has_errors || *operator == Operator::Loop && !polls)
        {
            self.start_background(first, self.state.current[first.from]);
        }
        let lengths = Vec::from_iter(self.frames.iter().map(|frame| frame.nodes.len()));
        let before = self.state.clone();
        let mut parts: BTreeMap<usize, Vec<Vec<Node>>> = BTreeMap::new();
        let mut ends = Vec::new();
        for (nth, branch) in branches.iter().enumerate() {
            self.path.push((fragment, branch));
            self.walk(&branch.items);
            self.path.pop();
            // A participant that only works in an error branch still handles the error.
            let aside = branch
                .aside
                .as_ref()
                .filter(|_| branch.items.is_empty() && branch.outcome >= Outcome::Error);
            let worker = aside.map(|it| self.state.current[it.from]);
            if is_choice {
                ends.push(std::mem::replace(&mut self.state, before.clone()));
            }
            for (at, (frame, length)) in self.frames.iter_mut().zip(&lengths).enumerate() {
                if frame.nodes.len() > *length || worker == Some(at) {
                    let empty = || branches.iter().map(|_| Vec::new()).collect();
                    let part = parts.entry(at).or_insert_with(empty);
                    part[nth] = frame.nodes.split_off(*length);
                }
            }
        }
        for (at, part) in parts {
            self.frames[at].nodes.push(Node::Fragment(fragment, part));
        }

        // The diagram goes on from its usual branch.
        let usual = branches.iter().rposition(|branch| branch.outcome == Outcome::Success);
        if let Some(end) = usual.and_then(|nth| ends.get(nth))
            && *operator != Operator::Break
        {
            self.state = end.clone();
            let is_optional = ends.len() == 1 && *operator == Operator::Choice;
            self.state.responded.retain(|frame| {
                *frame >= lengths.len()
                    || before.responded.contains(frame)
                    || !is_optional && ends.iter().all(|end| end.responded.contains(frame))
            });
        }
        for (broker, events) in ends.iter().flat_map(|end| &end.published) {
            let known = self.state.published.entry(*broker).or_default();
            if before.published.get(broker) != Some(events) {
                known.extend(Vec::from_iter(events.iter().filter(|event| !known.contains(event))));
            }
        }
    }

    fn message(&mut self, message: &'a Message) {
        let Message { from, to, ref text, .. } = *message;
        let sender = self.graph.kind(from);
        let receiver = self.graph.kind(to);
        let arrow = |meaning| Arrow {
            label: text.clone(),
            why: format!("it stands for “{}”", one_line(text, 40)),
            ..Arrow::new(from, to, meaning)
        };
        if sender == Kind::Load {
            self.state.current[from] = self.prompt(from).unwrap_or(from);
        }
        let latest = self.state.current[from];
        let mut is_passed_on = false;
        // Others may have called the sender while the receiver was waiting for it.
        if let Some(&Node::Call { frame, is_sent: false, .. }) =
            self.frames[self.state.current[to]].nodes.last()
            && self.frames[frame].component == from
            && !self.state.responded.contains(&frame)
        {
            is_passed_on = self.passes_on(message, latest, frame);
            self.state.current[from] = frame;
            if is_passed_on || !self.is_response(message) {
                self.state.current[from] = latest;
            }
        }

        let is_prompt = self.go_between(to, from).is_some()
            && self.next_of(to).is_some_and(|next| (next.from, next.to) == (to, from));
        if is_prompt {
            self.frames[latest].nodes.push(Node::Response(message));
        } else if !is_passed_on && self.is_response(message) {
            let waited_for = self.state.current[from];
            self.respond(message);
            // A response to an earlier call does not end a later one, such as a webhook.
            let is_other = latest > waited_for && self.callers(latest).all(|at| at != waited_for);
            if is_other && !self.state.responded.contains(&latest) {
                self.state.current[from] = latest;
                self.frames[latest].overtaken_by.get_or_insert(message);
            }
        } else if sender == Kind::Broker && receiver.is_service() {
            self.deliver(from, to, message);
        } else if let Some(cause) = self.cause(message).or_else(|| self.go_between(from, to)) {
            self.call(message, cause);
        } else if sender == Kind::Broker && receiver == Kind::Broker && !self.is_dead(message) {
            // A topic and its queue become one block, so the events keep their names.
            let events = self.state.published.get(&from).cloned().unwrap_or_default();
            self.state.published.insert(to, events);
            self.frames[to].nodes.push(Node::Heard(message));
            self.graph.connect(arrow(Meaning::Unknown));
        } else if sender.is_passive() {
            self.called.insert((from, to));
            if receiver != Kind::Load {
                self.graph.connect(arrow(Meaning::Unknown));
            }
        } else if receiver == Kind::Broker && self.ends_delivery(message) {
            self.frames[self.state.current[from]].nodes.push(Node::Response(message));
        } else if receiver != Kind::Broker || !sender.is_service() || !self.is_poll(message) {
            self.call(message, self.state.current[from]);
        } else if self.next_of(from).is_some_and(|next| next.from == to) {
            // A poll and its response are one delivery.
            self.polls.insert((to, from), text);
            self.frames[to].nodes.push(Node::Heard(message));
        } else if self.state.published.contains_key(&to)
            || self.next_of(from).is_some()
            || wording::event_name(text).is_some()
        {
            self.deliver(to, from, message);
        } else {
            self.graph.connect(arrow(Meaning::Consumes));
        }
    }

    /// Whether a message passes on the latest call of its sender, and is no response to an earlier one.
    fn passes_on(&self, message: &Message, latest: usize, earlier: usize) -> bool {
        let likeness = |at: usize| wording::likeness(&message.text, self.frames[at].text);
        let kind = self.graph.kind(message.from);
        latest > earlier
            && !self.state.responded.contains(&latest)
            && self.callers(latest).all(|at| at != earlier)
            && !wording::is_response(&message.text)
            && (kind == Kind::Broker || kind.is_service() && likeness(latest) > likeness(earlier))
    }

    /// Whether a frame's message to a client is a notification, because the request is unrelated or has another response.
    fn notifies(&self, own: usize, client: usize) -> bool {
        let is_request = |at: &usize| self.frames[*at].message.is_some_and(|it| it.from == client);
        let is_answered = |at: usize| self.state.responded.contains(&at) || self.will_respond(at);
        let title = self.graph.title(self.frames[own].component);
        let is_messenger = has_word(&title, "notification notify email mail sms");
        waiting(&self.frames, own)
            .find(is_request)
            .is_none_or(|at| at != own && (is_answered(at) || is_messenger))
    }

    fn callers(&self, frame: usize) -> impl Iterator<Item = usize> {
        self.frames[frame].callers(&self.frames)
    }

    /// The later messages, without those in other branches of the open fragments.
    fn ahead(&self) -> impl Iterator<Item = &'a Message> {
        self.later.iter().rev().flat_map(|items| messages(items)).take(LOOKAHEAD)
    }

    /// The later messages between the ends of one.
    fn exchange(&self, message: &Message) -> impl Iterator<Item = &'a Message> {
        self.ahead().filter(move |other| other.has_ends_of(message))
    }

    /// The next message from or to a participant.
    fn next_of(&self, participant: usize) -> Option<&'a Message> {
        self.ahead().find(|it| [it.from, it.to].contains(&participant))
    }

    fn will_respond(&self, frame: usize) -> bool {
        let call = self.frames[frame].message.filter(|_| !self.state.responded.contains(&frame));
        call.is_some_and(|call| self.exchange(call).next().is_some_and(|it| it.from == call.to))
    }

    /// Whether a message sets a service to work again that has responded, and has had any response that it waited for.
    fn wakes(&self, from: usize, to: usize, is_caller: bool, is_open: bool) -> bool {
        let receiver = self.state.current[to];
        let is_heard = |node: &Node| matches!(node, Node::Heard(it) if it.from == from);
        self.state.responded.contains(&receiver)
            && (!is_caller || !is_open && self.frames[receiver].nodes.iter().any(is_heard))
            && self.next_of(to).is_some_and(|next| next.from == to && !next.seems_response())
    }

    fn is_response(&self, message: &Message) -> bool {
        let Message { from, to, ref text, is_dotted, is_async, is_lost, .. } = *message;
        let own = self.state.current[from];
        let distance = self.callers(own).position(|at| self.frames[at].component == to);
        let has_called = self.called.contains(&(to, from));
        let is_open = !self.state.responded.contains(&own);
        let is_awaited = self.frames[own].is_awaited;
        let is_worded = wording::is_response(text) || is_lost;
        let is_report = wording::begins_with(text, "report notify update delete set")
            && (distance > Some(0) || message.outcome() != Some(Outcome::Success) && !is_worded);
        match self.graph.kind(from) {
            Kind::Load => has_called && (is_dotted || wording::begins_with_status(text)),
            Kind::Broker if self.graph.kind(to) == Kind::Broker => has_called,
            Kind::Broker => {
                let is_delivery = is_consumption(text) || self.polls.contains_key(&(from, to));
                let is_receipt = is_dotted || is_worded || has_word(text, "queued enqueued");
                distance == Some(0) && is_open && is_receipt && !is_delivery
            }
            Kind::Store | Kind::Cache => has_called || is_dotted && distance.is_some(),
            _ if self.graph.kind(to) == Kind::Load => {
                !self.notifies(own, to)
                    || distance.is_some() && is_open && wording::begins_with_status(text)
            }
            _ if self.wakes(from, to, distance.is_some(), is_open) => false,
            _ if has_called && wording::begins_with_status(text) => true,
            _ if is_dotted && is_open && is_awaited && distance == Some(0) => true,
            _ if has_word(text, "webhook callback") || wording::is_request(text) => false,
            // Whatever its words, a solid arrow with a dotted answer is a call.
            _ if !is_dotted
                && self
                    .next_of(to)
                    .is_some_and(|it| it.is_dotted && (it.from, it.to) == (to, from)) =>
            {
                false
            }
            _ if !is_dotted && is_report => false,
            _ if is_worded || is_dotted && !is_async => {
                distance.is_some() || has_called && is_dotted
            }
            _ if distance.is_none() || !is_open => false,
            _ if is_dotted => true,
            _ if is_async && !is_awaited => false,
            // A solid arrow back is a call if its sender has more to say, or has made such calls already.
            _ => {
                !self.frames.iter().any(|it| it.caller == Some(own) && it.component == to)
                    && !self
                        .ahead()
                        .take_while(|it| self.graph.kind(it.from) != Kind::Load || it.is_dotted)
                        .find(|it| it.has_ends_of(message))
                        .is_some_and(|next| next.is_dotted || next.from == from)
            }
        }
    }

    fn respond(&mut self, message: &'a Message) {
        let Message { from, to, .. } = *message;
        let own = self.state.current[from];
        let waiting = self.callers(own).find(|at| self.frames[*at].component == to);
        let Some(waiting) = waiting else { return };

        // A user sees a spinner, and goes on waiting.
        let is_own = |later: &&Message| [later.from, later.to].contains(&to);
        let next = self.later.last().and_then(|items| messages(items).take(LOOKAHEAD).find(is_own));
        if self.graph.kind(to) == Kind::Load
            && message.outcome().is_none()
            && next.is_some_and(|next| next.from == from)
        {
            return;
        }

        // A store responds only to its caller, which then passes that on.
        let caller = self.frames[own]
            .caller
            .filter(|at| *at != waiting && self.graph.kind(from).is_passive());
        self.frames[caller.unwrap_or(own)].nodes.push(Node::Response(message));
        // A response that skips a gateway stands for those on its way, unless they are drawn later.
        let way = [own].into_iter().chain(self.callers(own)).take_while(|at| *at != waiting);
        self.state.responded.extend(Vec::from_iter(way.take_while(|at| !self.will_respond(*at))));
        if self.frames[own].caller == Some(waiting) {
            self.state.responded.insert(own);
            self.state.current[from] = self.frames[own].interrupted.unwrap_or(own);
            if let Some(Node::Call { frame, is_sent: is_sent @ true, why }) =
                self.frames[waiting].nodes.last_mut()
                && *frame == own
                && !self.state.responded.contains(&waiting)
            {
                *is_sent = false;
                *why = "the sender waits, since the response comes before its next step".into();
            }
            if !self.frames[self.state.current[to]].is_background {
                self.state.current[to] = waiting;
            }
            self.frames[waiting].nodes.push(Node::Heard(message));
        }
    }

    fn start(&mut self, message: &'a Message, mut frame: Frame<'a>) -> usize {
        // Only `prompt` moves a client out of its own flow.
        if self.graph.kind(frame.component) != Kind::Load {
            self.state.current[frame.component] = self.frames.len();
        }
        frame.message = Some(message);
        // `Retry payment` is the operation of the earlier call that it resembles most.
        let is_earlier = |it: &&Frame| {
            let has_sender = it.message.is_some_and(|it| it.from == message.from);
            it.component == frame.component
                && (has_sender || it.caller.is_some() && it.caller == frame.caller)
        };
        let mut text = &*message.text;
        if wording::is_repetition(text) {
            let earlier = self.frames.iter().filter(is_earlier).map(|it| it.text);
            text = earlier.max_by_key(|it| wording::likeness(text, it)).unwrap_or(text);
        }
        self.frames.push(Frame { text, path: self.path.clone(), ..frame });
        self.frames.len() - 1
    }

    /// The frame that sends a message in place of a store or a broker, which cannot call: the one whose call has led to it.
    fn cause(&self, message @ &Message { from, to, .. }: &Message) -> Option<usize> {
        match (self.graph.kind(from), self.graph.kind(to)) {
            (Kind::Broker, Kind::Broker) if self.is_dead(message) => self.failed_consumer(from),
            (Kind::Broker, Kind::Broker) | (Kind::Store, Kind::Store | Kind::Cache) => None,
            (Kind::Broker | Kind::Store, _) => {
                let caller = self.frames[self.state.current[from]].caller?;
                (self.frames[caller].component != to).then_some(caller)
            }
            _ => None,
        }
    }

    /// The frame through which a client talks to a service in the middle of its request, as a browser shows a login page.
    /// As a further request of the client, such a message would come after all that the first one does.
    fn go_between(&self, client: usize, service: usize) -> Option<usize> {
        let chain = Vec::from_iter(waiting(&self.frames, self.state.current[service]));
        let [_, caller, .., root] = chain[..] else { return None };
        let next = self.next_of(self.frames[caller].component)?;
        let is_open = chain.iter().all(|at| !self.state.responded.contains(at));
        let goes_on = next.from != client && !wording::is_webhook(&next.text);
        let is_client = root == client && self.graph.kind(client) == Kind::Load;
        let is_new = chain[1..].iter().all(|at| self.frames[*at].component != service);
        (is_client && is_new && is_open && goes_on).then_some(caller)
    }

    /// The last notification from background work to a client. Its load could not wait for that, so its inbox goes on.
    fn prompt(&self, client: usize) -> Option<usize> {
        self.frames.iter().rposition(|Frame { component, caller, path, .. }| {
            let is_around =
                |(_, branch): &(_, &Branch)| self.path.iter().any(|it| it.1.id == branch.id);
            *component == client
                && path.iter().all(is_around)
                && caller.is_some_and(|at| is_detached(&self.frames, at))
        })
    }

    /// Why the sender of a message does not wait, if it does not. A response can still show that it does.
    fn one_way(&self, message @ Message { from, to, text, .. }: &Message) -> Option<&'static str> {
        let sender = self.graph.kind(*from);
        let name = words::guess(&self.graph.components[*to].title());
        let is_monitor = name.is_some_and(|name| name.kind == Kind::Omitted);
        let is_webhook = sender == Kind::External && has_word(text, "webhook callback");
        // A client follows a redirect at once, and gets the answer itself.
        let is_answered = self.exchange(message).any(|later| later.from == *to)
            || has_word(text, "redirect 302 303");
        match self.graph.kind(*to) {
            Kind::Load => Some("nobody waits for a notification"),
            _ if sender.is_passive() && !self.is_dead(message) => Some("a trigger does not wait"),
            kind if kind.is_passive() => None,
            _ if message.is_async || has_word(text, "fire") && has_word(text, "forget") => Some(""),
            _ if message.is_dotted && !is_answered => Some("nobody waits for a dotted arrow"),
            _ if is_webhook => Some("nobody waits for a webhook"),
            _ => is_monitor.then_some("nobody waits for a monitoring product"),
        }
    }

    /// The frame that a late call back, such as a webhook, follows: the outermost caller that has gone on in the meantime.
    /// Within the frame of its sender, it would overtake the steps of those callers.
    fn forerunner(&self, message: &Message, own: usize) -> Option<usize> {
        let chain = Vec::from_iter(waiting(&self.frames, own));
        let is_back = self.graph.kind(message.to) != Kind::Load
            && self.callers(own).any(|at| self.frames[at].component == message.to);
        let has_gone_on = |at: &usize| {
            let is_step =
                |it: &Frame| it.caller == Some(*at) && fork(&it.path, &self.path).is_none();
            self.state.responded.contains(at) || self.frames[own + 1..].iter().any(is_step)
        };
        let is_late = chain.iter().any(|at| self.state.responded.contains(at));
        if !is_late || !is_back && !wording::is_webhook(&message.text) {
            return None;
        }
        chain[1..].iter().copied().rfind(has_gone_on)
    }

    /// Starts a frame for the steps after a response. Single `send` steps could not keep their order, or catch errors.
    fn start_background(&mut self, first: &'a Message, caller: usize) -> usize {
        let caller = self.forerunner(first, caller).unwrap_or(caller);
        let frame = Frame { component: first.from, caller: Some(caller), ..Frame::default() };
        let frame = self.start(first, Frame { is_background: true, ..frame });
        let why = AFTER_RESPONSE.into();
        self.frames[caller].nodes.push(Node::Call { frame, is_sent: true, why });
        frame
    }

    fn call(&mut self, message: &'a Message, caller: usize) {
        let Message { from, to, ref text, .. } = *message;
        let mut one_way = self.one_way(message);
        let is_late = waiting(&self.frames, caller).any(|at| self.state.responded.contains(&at));
        let mut needs_frame = self.forerunner(message, caller).is_some();
        if is_late && one_way.is_none() && !self.will_respond(caller) {
            one_way = Some(AFTER_RESPONSE);
            let mut inner = self.path.iter().skip(self.frames[caller].path.len());
            let is_in_loop = inner.any(|(fragment, _)| fragment.operator == Operator::Loop);
            let next = self.ahead().find(|it| it.from == from || it.to == from && it.from != to);
            needs_frame |= next.is_some_and(|next| next.from == from) && !is_in_loop;
        }
        if needs_frame && self.frames[caller].component == from {
            let background = self.start_background(message, caller);
            return self.call(message, background);
        }
        let is_sent = one_way.is_some();
        let mut why = String::from(one_way.unwrap_or_default());

        // A store has only one outbox.
        let is_outbox = (self.graph.kind(from), self.graph.kind(to)) == (Kind::Store, Kind::Broker)
            && self.graph.from(from).all(|arrow| self.graph.kind(arrow.to) != Kind::Broker);
        let operation = match self.graph.kind(to) {
            Kind::Store | Kind::Cache => {
                let said = wording::writes(text);
                // A read would have a response with data.
                let is_bare = |next: &Message| next.from != to || wording::is_receipt(&next.text);
                let writes = said.unwrap_or(self.next_of(to).is_none_or(is_bare));
                let verb = if writes { "write" } else { "read" };
                if said.is_none() && !is_sent {
                    why = format!("“{}” is a {verb}", one_line(text, 40));
                }
                Some(self.graph.operation(to, verb))
            }
            Kind::Broker => Some(self.publish(message, is_outbox)),
            _ => None,
        };

        let is_open = |at: &usize| !is_sent && !self.state.responded.contains(at);
        let waiting = [caller].into_iter().chain(self.callers(caller));
        let interrupted = waiting.filter(is_open).find(|at| self.frames[*at].component == to);
        self.called.insert((from, to));
        let frame = Frame {
            component: to,
            is_late,
            is_dead: self.is_dead(message),
            is_outbox,
            operation,
            caller: Some(caller),
            is_awaited: !is_sent,
            interrupted,
            ..Frame::default()
        };
        let frame = self.start(message, frame);
        self.frames[caller].nodes.push(Node::Call { frame, is_sent, why });
    }
}
