//! Compares the steps with the diagram, and notes each difference for a remark.
//!
//! It follows every way that a request can take through the steps, and so learns which calls can precede each call.

use std::collections::BTreeSet;
use std::ptr::from_ref;

use kernel::action::Ppm;

use super::{Branch, Builder, Fragment, Frame, Item, LOOKAHEAD, Message, Node, Operator, Outcome};
use super::{Decision, located, messages, quoted, response};
use crate::graph::{Act, Step, Target};
use crate::kind::Kind;
use crate::mermaid::sequence::calls::{fork, is_detached, waiting};
use crate::mermaid::sequence::{outcomes::HAPPY_PATH, wording};

/// The deepest nesting of calls and steps that is followed, which bounds the stack.
const MAX_DEPTH: usize = 100;
const OWN_LOAD: &str = "Nothing drawn starts these, so they run under a load of their own";
const LEFT_OUT: &str = "The design does not send these messages as they are drawn";
const SOLID: &str = "Solid arrows back to a caller that waits are taken for responses";
const CALLED_BACK: &str = "Solid arrows back to a caller that waits are taken for calls";
const ACKNOWLEDGED: &str = "These messages to a broker are taken for acknowledgements";
const DISCARDED: &str = "These refusals drop the event, and publish no dead letter themselves";
const UNASKED: &str = "These statuses reach a service that waits for none, and are taken for calls";
const SECOND: &str = "These messages follow a response, and are taken for a part of it";
const OVERTAKING: &str = "These responses do not wait for the last call to their sender";
const FAILED: &str = "The design answers with an error in place of these responses";
const REJECTED: &str =
    "These errors are rejections in the design, which no caller retries and no promise counts";
const ENDED: &str =
    "These calls are drawn below an error branch, but a request that takes it ends before them";
const EARLY: &str = "These calls are made earlier than they are drawn";
const UNORDERED: &str = "These messages do not wait for background work that is drawn above them";
const PROMPTED: &str = "These requests follow a notification, so the client's inbox makes them, and no promise counts them";
const LATE: &str = "These calls are drawn after the response, but it waits for them";
const NARROWED: &str = "These calls are drawn after a choice, but follow only one branch";
const BOTH: &str = "These are drawn as alternatives, but one request can make calls of both";
const SERIAL: &str = "These calls are drawn in parallel, but wait for another branch";
const MERGED: &str = "These are drawn again with other steps, and share one operation";
const UNCONSUMED: &str = "These messages to a broker are events that no service consumes";
const RELAYED: &str =
    "The block that causes these messages sends them in place of their drawn sender";
const STACKED: &str = "These calls repeat an earlier one, on top of the retries of their edge";
const ONCE: &str = "These loops repeat nothing";
const UNDECIDED: &str = "Conditions left out, because no call that can fail leads to them";
const UNTESTED: &str = "These branches make no call, and no step tests their condition";

/// The frames that can have started in a request. It is empty where no request gets.
type Past = BTreeSet<usize>;
/// The messages that are accounted for.
type Known = BTreeSet<*const Message>;

/// The pasts with which some steps end early.
#[derive(Default)]
struct Ends {
    returned: Past,
    failed: Past,
}

impl<'a> Builder<'a> {
    pub(super) fn audit(&mut self, items: &[Item]) {
        let frames = self.frames;
        let mut known = BTreeSet::new();
        for (at, frame) in frames.iter().enumerate() {
            self.check_nodes(frame, &frame.nodes, false, &mut known);
            frame.overtaken_by.inspect(|response| self.note(OVERTAKING, self.cite(response)));
            let Some(root) = frame.caller.or(frame.message.and(Some(at))) else { continue };
            if frames[root].caller.is_none() && self.drafts[root].is_some() {
                if self.drafts.iter().any(Option::is_none) {
                    self.note_call(OWN_LOAD, at);
                }
                self.enter(root, Past::new(), 0, &mut Past::new());
            }
        }

        for (at, frame) in frames.iter().enumerate() {
            // Branches that make the same call share one step.
            let is_twin = |it: usize| {
                self.targets[it] == self.targets[at]
                    && fork(&frames[it].path, &frame.path).is_some()
            };
            let mut made = (0..frames.len()).filter(|it| self.drafts[*it].is_none());
            let is_made = made.any(|it| it == at || is_twin(it));
            known.extend(frame.message.filter(|_| is_made).map(from_ref));
        }
        for message in messages(items).filter(|it| !known.contains(&from_ref(*it))) {
            self.note(LEFT_OUT, self.cite(message));
        }
        self.check_fragments(items, &[]);
    }

    pub(super) fn note(&mut self, head: &'static str, item: String) {
        let items = self.notes.entry(head).or_default();
        items.extend((!items.contains(&item)).then_some(item));
    }

    pub(super) fn note_call(&mut self, head: &'static str, frame: usize) {
        self.frames[frame].message.inspect(|message| self.note(head, self.cite(message)));
    }

    pub(super) fn cite(&self, Message { line, from, to, text, .. }: &Message) -> String {
        let [from, to] = [from, to].map(|at| self.graph.components[*at].title());
        let text = quoted(if text.is_empty() { "…" } else { text });
        format!("{text} ({from} → {to}) in line {line}")
    }

    /// Follows some steps, and returns the past after the last.
    fn run(&mut self, steps: &[Step], mut past: Past, depth: usize, ends: &mut Ends) -> Past {
        for step in steps {
            if past.is_empty() || depth > MAX_DEPTH {
                break;
            }
            let mut next = if step.share == Ppm::ONE { Past::new() } else { past.clone() };
            let called = step.own_calls().iter().filter_map(|call| call.frame);
            match &step.act {
                Act::Work(_) | Act::Assign(_) => next = past,
                // The call of a participant's own work starts no frame.
                Act::Call(calls) if calls.iter().all(|call| call.frame.is_none()) => next = past,
                Act::Return => ends.returned.extend(past),
                Act::Reject | Act::Fail => ends.failed.extend(past),
                Act::Call(_) => called.for_each(|at| {
                    if self.frames[at].is_late {
                        self.note_call(LATE, at);
                    }
                    next.extend(self.enter(at, past.clone(), depth + 1, &mut ends.failed))
                }),
                Act::Send(_) => called.for_each(|at| {
                    self.enter(at, past.clone(), depth + 1, &mut Past::new());
                    next.extend(past.iter().chain([&at]));
                }),
                Act::Choose(branches) => branches.iter().for_each(|(_, steps)| {
                    next.extend(self.run(steps, past.clone(), depth + 1, ends))
                }),
                Act::Try { body, handler, on_success } => {
                    let mut caught = Ends::default();
                    let success = self.run(body, past.clone(), depth + 1, &mut caught);
                    ends.returned.extend(caught.returned);
                    next.extend(self.run(on_success, success, depth + 1, ends));
                    next.extend(self.run(handler, &past | &caught.failed, depth + 1, ends));
                }
            }
            past = next;
        }
        past
    }

    /// Follows a call or a delivery, and returns the past after its success.
    fn enter(&mut self, at: usize, mut past: Past, depth: usize, failed: &mut Past) -> Past {
        let Some(steps) = self.drafts[at].take() else { return past };
        let frames = self.frames;
        self.check_place(at, &past);
        past.insert(at);

        let size = |steps: &[Step]| steps.iter().flat_map(Step::all).count();
        let own = size(&steps);
        let differs = self.targets[at].is_some_and(|it| size(&self.graph[it].steps) != own);
        if differs && (frames[at].caller.is_some() || own > 1) {
            self.note_call(MERGED, at);
        }
        let call = frames[at].caller.zip(frames[at].message).filter(|_| !frames[at].is_background);
        let is_relayed = call.is_some_and(|(caller, it)| frames[caller].component != it.from);
        if is_relayed && !frames[at].is_outbox {
            self.note_call(RELAYED, at);
        }
        let sender = call.map(|(caller, _)| &frames[caller]).filter(|it| it.caller.is_some());
        if sender.is_some_and(|it| self.graph.kind(it.component) == Kind::Load) {
            self.note_call(PROMPTED, at);
        }
        if call.is_some_and(|(_, it)| wording::begins_with_status(&it.text))
            && self.graph.kind(frames[at].component).is_service()
        {
            self.note_call(UNASKED, at);
        }
        if let Some((caller, message)) = call
            && frames[at].interrupted.is_some_and(|it| frames[caller].caller == Some(it))
            && response(&frames[at].nodes).is_none()
            && !wording::is_request(&message.text)
        {
            self.note_call(CALLED_BACK, at);
        }
        let is_event = |target: &Target| self.graph.kind(target.component) == Kind::Broker;
        if let Some(event) = frames[at].operation.filter(is_event) {
            if !frames.iter().any(|frame| frame.events.contains(&event)) {
                self.note_call(UNCONSUMED, at);
            }
            let later = (at + 1..).zip(&frames[at + 1..]);
            let later = later.take_while(|(_, frame)| frame.operation != Some(event));
            for (consumer, _) in later.filter(|(_, frame)| frame.events.contains(&event)) {
                self.enter(consumer, past.clone(), depth + 1, &mut Past::new());
            }
        }

        let mut ends = Ends::default();
        let end = self.run(&steps, past, depth, &mut ends);
        failed.extend(ends.failed);
        &end | &ends.returned
    }

    /// Compares what can precede a call with what is drawn before it.
    fn check_place(&mut self, at: usize, past: &Past) {
        let frames = self.frames;
        for &other in past.iter().rev().take(LOOKAHEAD) {
            let Frame { caller, is_awaited, .. } = frames[other];
            match fork(&frames[other.min(at)].path, &frames[other.max(at)].path) {
                Some((Operator::Choice, a, b)) if !self.is_shared(a) => {
                    self.note(BOTH, format!("{} and {}", quoted(&a.label), quoted(&b.label)))
                }
                Some((Operator::Parallel, ..)) if is_awaited => self.note_call(SERIAL, at),
                // What a call leads to moves with it.
                None if other > at && caller < Some(at) => self.note_call(EARLY, other),
                _ => {}
            }
        }

        let is_before = |other: &usize| fork(&frames[*other].path, &frames[at].path).is_none();
        if let Some(message) = frames[at].message.filter(|_| !frames[at].is_background)
            && let Some(cause) = (0..at).rev().filter(is_before).find(|it| self.leads_to(*it, at))
            && let Some(above) = frames[cause].message
            && !past.contains(&cause)
            && is_detached(frames, cause)
        {
            let [later, above] = [message, above].map(|it| self.cite(it));
            self.note(UNORDERED, format!("{later} can run before {above}"));
        }
        if (0..at).rev().take(LOOKAHEAD).filter(is_before).any(|other| self.is_stacked(at, other)) {
            self.note_call(STACKED, at);
        }

        let is_in = |branch: &Branch| frames[at].path.iter().any(|own| own.1.id == branch.id);
        let mut around = frames[at].caller.iter().flat_map(|caller| &frames[*caller].path);
        if around.any(|(fragment, it)| fragment.operator == Operator::Choice && !is_in(it)) {
            self.note_call(NARROWED, at);
        }
    }

    /// Whether a reader takes an earlier message for what leads to a later one, if nothing closer does.
    /// A service acts on what it gets. Whatever is above leads to a client's request, to a further request to one
    /// service, and to a delivery that does not name its event. One that does may still be the next stage of a pipeline.
    fn leads_to(&self, earlier: usize, later: usize) -> bool {
        let Frame { message, events, text, component, caller, .. } = &self.frames[later];
        let Some(message) = message else { return false };
        let is_further = self.graph.kind(*component).is_service()
            && self.frames[..earlier]
                .iter()
                .any(|it| (it.component, it.caller) == (*component, *caller));
        let said = wording::event_words(text);
        let is_named = |event: &Target| {
            let words = Vec::from_iter(self.graph[*event].name.split('-'));
            let shared = words.iter().filter(|it| said.iter().any(|own| wording::is_akin(own, it)));
            said.is_empty() || 2 * shared.count() > words.len().min(said.len())
        };
        let Frame { component: receiver, caller: publisher, .. } = self.frames[earlier];
        let is_stage = publisher.is_some_and(|at| self.frames[at].events == *events);
        match &events[..] {
            [] if is_further || self.graph.kind(message.from) == Kind::Load => true,
            [] => receiver == message.from,
            events => is_stage && receiver == message.from || !events.iter().any(is_named),
        }
    }

    fn check_nodes(&mut self, frame: &Frame, nodes: &[Node], mut is_late: bool, known: &mut Known) {
        for (at, node) in nodes.iter().enumerate() {
            if let Node::Fragment(_, lanes) = node {
                lanes.iter().for_each(|lane| self.check_nodes(frame, lane, is_late, known));
            } else if let Node::Call { frame: callee, is_sent: false, .. } = node {
                // A consumer acknowledges only after its last step.
                if is_late && !frame.events.is_empty() && !self.frames[*callee].is_dead {
                    self.note_call(LATE, *callee);
                }
            } else if let Node::Heard(message) = node {
                // The design has no call that ends after the response of its caller.
                if matches!(nodes[..at].last(), Some(Node::Response(it)) if it.to != message.from) {
                    self.note(LEFT_OUT, self.cite(message));
                }
                known.insert(*message);
            } else if let Node::Response(message) = node {
                let [from, to] = [message.from, message.to].map(|at| self.graph.kind(at));
                // Only a delivery can be acknowledged.
                if to == Kind::Broker && frame.events.iter().all(|it| it.component != message.to) {
                    continue;
                }
                known.insert(*message);
                // Words such as `report success` also begin calls, so only the caller itself is surely answered.
                let is_direct = frame.message.is_some_and(|call| call.from == message.to);
                let is_plain = message.is_dotted
                    || to == Kind::Broker
                    || to == Kind::Load && (is_direct || message.seems_response())
                    || is_direct && (message.seems_response() || from.is_passive());
                if from != Kind::Load && (is_late || !is_plain) {
                    self.note(if is_late { SECOND } else { SOLID }, self.cite(message));
                }
                if to == Kind::Broker && wording::discards(&message.text) {
                    self.note(DISCARDED, self.cite(message));
                } else if to == Kind::Broker && !wording::is_acknowledgement(&message.text) {
                    self.note(ACKNOWLEDGED, self.cite(message));
                }
                is_late = true;
            }
        }
    }

    /// Some frame must decide each loop and each branch, except the one that remains.
    fn check_fragments(&mut self, items: &[Item], later: &[&Message]) {
        for (at, item) in items.iter().enumerate() {
            let Item::Fragment(Fragment { operator, branches }) = item else { continue };
            let later = messages(&items[at + 1..]).chain(later.iter().copied());
            let later = Vec::from_iter(later.take(LOOKAHEAD));
            for branch in branches {
                if let Some(head) = self.omission(branch, branches)
                    && *operator != Operator::Parallel
                {
                    let head = if *operator == Operator::Loop { ONCE } else { head };
                    self.note(head, located(&branch.label, branch.line));
                }
                let later = if *operator == Operator::Break { &[] } else { &later[..] };
                self.check_failure(branch, later);
                self.check_fragments(&branch.items, later);
            }
        }
    }

    /// The remark for a branch that the steps lack. `branches` are those of its fragment.
    fn omission(&self, branch: &Branch, branches: &[Branch]) -> Option<&'static str> {
        let is_bad = |branch: &Branch| branch.outcome != Outcome::Success;
        let is_decided = |branch: &Branch| self.decisions.contains_key(&branch.id);
        let mut others = branches.iter().filter(|other| other.id != branch.id);
        let mut with_calls = self.frames.iter().flat_map(|frame| &frame.path);
        // Without steps, a branch is still the rest of a share, or the success beside errors.
        let is_rest = others.clone().any(|other| is_decided(other) && !is_bad(other));
        if is_decided(branch) || branch.label == HAPPY_PATH {
            None
        } else if is_bad(branch) {
            let is_bare = branch.outcome == Outcome::Rejection
                && branch.items.is_empty()
                && branch.retry.is_none();
            (!is_bare || !is_rest).then_some(UNDECIDED)
        } else if with_calls.any(|(_, own)| own.id == branch.id) {
            others.all(|other| !is_decided(other) && !is_bad(other)).then_some(UNDECIDED)
        } else {
            let is_usual = branch.label.is_empty() || wording::outcome(&branch.label).is_some();
            let is_success = is_usual && branches.len() > 1 && others.all(is_decided);
            (!is_rest && !is_success).then_some(UNTESTED)
        }
    }

    /// The outermost caller that gets the error of a branch must not be drawn with a success.
    fn check_failure(&mut self, branch: &Branch, later: &[&Message]) -> Option<()> {
        let Decision::Raised(raiser, rejects) = *self.decisions.get(&branch.id)? else {
            return None;
        };
        let chain = Vec::from_iter(waiting(self.frames, raiser));
        let passes_on = |[callee, caller]: &&[usize; 2]| {
            let recovers = |step: &Step| step.recovers_from(self.frames[*callee].component);
            self.targets[*caller].is_some_and(|it| !self.graph[it].steps.iter().any(recovers))
        };
        let failing = &chain[..=chain.array_windows().take_while(passes_on).count()];
        let has_failed =
            |sender: usize| failing.iter().any(|at| self.frames[*at].component == sender);
        let skipped = later.iter().find(|it| has_failed(it.from) && !it.seems_response());
        if let Some(call) = skipped.filter(|_| branch.outcome >= Outcome::Error) {
            self.note(ENDED, format!("{} after {}", self.cite(call), quoted(&branch.label)));
        }
        let answer = |asker: usize| {
            let is_answer = |message: &&Message| {
                let answers = |at: &usize| message.from == self.frames[*at].component;
                message.to == self.frames[asker].component && failing.iter().any(answers)
            };
            let own = messages(&branch.items).filter(is_answer).last();
            Some((own.or(later.iter().copied().find(is_answer))?, own.is_none()))
        };
        let (response, is_later) =
            chain[1..].iter().take(failing.len()).rev().find_map(|at| answer(*at))?;
        // Within the branch, a response that says nothing stands for the error.
        let is_lost = response.outcome().map_or(is_later, |it| it == Outcome::Success);
        let head = match wording::status(&response.text) {
            Some(Outcome::Outage) if rejects => REJECTED,
            Some(Outcome::Rejection) if !rejects => FAILED,
            _ => is_lost.then_some(FAILED)?,
        };
        self.note(head, format!("{} after {}", self.cite(response), quoted(&branch.label)));
        Some(())
    }
}
