//! Turns the branches of `alt`, `opt`, `break` and `critical` into steps.
//!
//! A branch about an error handles the failure of one call. Any other is taken by chance.
//!
//! ```text
//! Shop->>Bank: charge               try:
//! alt paid                            bank.charge
//!   Shop->>DB: save order           else:
//! else timeout                        stock.release
//!   Shop->>Stock: release             fail
//!   Shop-->>User: 504               write db
//! end
//! ```

use std::collections::{BTreeMap, BTreeSet};

use kernel::action::Ppm;
use language::assumptions::Aspect;

use super::{Builder, Frame, Scope, has_calls, located, one_of, quoted, response, targets_of};
use crate::graph::{Act, Graph, Step, Target, fails, raises, visit};
use crate::kind::Kind;
use crate::mermaid::sequence::calls::Node;
use crate::mermaid::sequence::wording::{self, Outcome, discards};
use crate::mermaid::sequence::{Branch, Fragment, Message, Operator, messages};
use crate::words::has_word;

/// The percentage of the requests that take an exceptional branch by chance.
const EXCEPTIONS: u32 = 5;
const BY_FAILURE: &str = "These branches follow any error of one call";
const BY_CHANCE: &str = "These branches are taken by chance, by each participant on its own";
const BY_VALUE: &str = "Each request takes one of these branches by chance, in all participants";
const SHARED: &str =
    "A design does not tell these failures of one call apart, and takes one by chance";
const SKIPPED: &str = "These calls are drawn before an error branch, but its error skips them";
const SAME_FAILURE: &str = "a design does not tell kinds of failure apart";

/// A frame's part of a branch.
#[derive(Clone, Copy)]
struct Lane<'a> {
    branch: &'a Branch,
    nodes: &'a [Node<'a>],
    outcome: Outcome,
}

/// What the frame that has decided a branch tells its caller.
#[derive(Clone, Copy, PartialEq)]
pub enum Decision {
    /// With the index of that frame, and whether it ends with `reject`.
    Raised(usize, bool),
    Hidden,
}

/// A `try` catches rejections too, so their guessed rate would look like an outage without any fault.
pub fn mute_caught_rejections(graph: &mut Graph) {
    let mut caught = Vec::new();
    let mute = |steps: &mut [Step], caught: &mut Vec<Target>| {
        visit(steps, &mut |step| {
            if (step.share != Ppm::ONE || step.is_run_out)
                && step.all().last().is_some_and(|last| matches!(last.act, Act::Reject))
            {
                step.share = Ppm(0);
                step.explain("never, since a caller's try would take it for a failure");
            } else if let Act::Call(calls) = &step.act {
                caught.extend(calls.iter().map(|call| call.target));
            }
        })
    };
    for operation in graph.components.iter_mut().flat_map(|component| &mut component.operations) {
        visit(&mut operation.steps, &mut |step| {
            if let Act::Try { body, .. } = &mut step.act {
                mute(body, &mut caught);
            }
        });
    }
    let mut seen = BTreeSet::new();
    while let Some(target) = caught.pop() {
        if seen.insert(target) {
            mute(&mut graph[target].steps, &mut caught);
        }
    }
    if seen.iter().flat_map(|it| &graph[*it].steps).flat_map(Step::all).any(|it| it.share.0 == 0) {
        graph.remark("A rejection that a try would take for an error has the rate 0%".into());
    }
}

fn exits(steps: &[Step]) -> bool {
    match steps.last().filter(|last| last.share == Ppm::ONE).map(|last| &last.act) {
        Some(Act::Choose(branches)) => branches.iter().all(|(_, steps)| exits(steps)),
        last => matches!(last, Some(Act::Return | Act::Reject | Act::Fail)),
    }
}

/// Whether a step is a loop that a response ends, as when it polls.
pub fn can_run_out(step: &Step) -> bool {
    step.times > 1 && step.all().iter().any(|it| matches!(it.act, Act::Return))
}

/// Gives a step a handler. The steps after it then run only if it succeeds.
pub fn catch(steps: &mut Vec<Step>, at: usize, mut handler: Vec<Step>, why: &str, is_last: bool) {
    let mut on_success = steps.split_off(at + 1);
    let mut subject = steps.remove(at);
    let blamed = subject.calls().first().map(|call| call.frame);
    visit(std::slice::from_mut(&mut subject), &mut |step| {
        if let Act::Send(call) = step.act
            && Some(call.frame) == blamed
        {
            step.act = Act::Call(vec![call]);
            step.why = "the sender waits, since it handles a failure".into();
        }
    });
    if on_success.is_empty() && can_run_out(&subject) && raises(&handler) {
        // Nothing has failed, so callers must not retry.
        let steps = [&handler[..handler.len() - 1], &[Act::Reject.into()]].concat();
        let why = "the loop has run out".into();
        on_success.push(Step { why, is_run_out: true, ..Step::group(steps) });
    }
    let body = match subject.act {
        Act::Try { body, handler: earlier, on_success: first } if subject.times == 1 => {
            on_success.splice(..0, first);
            if exits(&earlier) {
                handler = one_of(vec![earlier, handler], SAME_FAILURE);
            } else if targets_of(&earlier) != targets_of(&handler) {
                handler.splice(..0, earlier);
            }
            body
        }
        _ => vec![subject],
    };

    if is_last && on_success.is_empty() {
        handler.pop_if(|last| matches!(last.act, Act::Return) && last.share == Ppm::ONE);
    } else if is_last && !exits(&handler) {
        handler.push(Act::Return.into());
    }
    let after = if exits(&handler) { std::mem::take(&mut on_success) } else { Vec::new() };
    steps.push(Step {
        why: why.into(),
        stated: Aspect::Call.into(),
        ..Act::Try { body, handler, on_success }.into()
    });
    steps.extend(after);
}

impl<'a> Builder<'a> {
    pub(super) fn undoes(&self, nodes: &[Node]) -> bool {
        // A caller that is told of the failure by a call gets no error.
        self.callees(nodes).any(|it| wording::undoes(it.text) && it.interrupted.is_none())
    }

    /// The step for a response that tells of a failure. A broker delivers again only after `fail`.
    fn refusal(&self, response: Option<&Message>, is_error: bool) -> Act {
        let to_broker = response.filter(|it| self.graph.kind(it.to) == Kind::Broker);
        let nack = to_broker.map_or("", |message| &message.text);
        let is_refused =
            response.is_some_and(|it| wording::status(&it.text) == Some(Outcome::Rejection));
        let is_failure =
            !discards(nack) && (is_error && !is_refused || wording::asks_for_retry(nack));
        if is_failure { Act::Fail } else { Act::Reject }
    }

    /// Whether a caller of a frame makes calls in a branch. It then decides a refusal, which a `try` would take for an error.
    fn is_reacted_to(&self, branch: &Branch, frame: &Frame) -> bool {
        let inside =
            self.frames.iter().filter(|it| it.path.iter().any(|own| own.1.id == branch.id));
        inside.filter_map(|it| it.caller).any(|at| frame.callers(self.frames).any(|own| own == at))
    }

    fn callees(&self, nodes: &[Node]) -> impl Iterator<Item = &Frame<'a>> {
        nodes.iter().filter_map(|node| match node {
            Node::Call { frame, .. } => Some(&self.frames[*frame]),
            _ => None,
        })
    }

    /// The steps after a failure. Without a clear response, they make up for it if they do something and undo nothing.
    pub(super) fn handler(
        &mut self,
        nodes: &'a [Node<'a>],
        aside: Option<&Message>,
        scope: Scope<'a>,
    ) -> Vec<Step> {
        let own = response(nodes);
        let ends = own.is_some() || scope.is_last;
        let mut steps = self.steps(nodes, Scope { is_handler: true, is_last: ends, ..scope });
        let is_consumer = !scope.frame.events.is_empty();
        let is_plain = |response: &Message| wording::outcome(&response.text).is_none();
        let outer = scope.frame.caller.map_or(&[][..], |caller| &self.frames[caller].nodes);
        let is_final = scope.depth == 0 && !outer.iter().any(|it| matches!(it, Node::Fragment(..)));
        let has_failed = match own.or(scope.response).and_then(Message::outcome) {
            // A consumer that fails gets its event again.
            _ if is_consumer && self.callees(nodes).any(|it| it.is_dead) => false,
            Some(outcome) => outcome != Outcome::Success,
            None if is_consumer => own.is_some_and(|it| wording::asks_for_retry(&it.text)),
            // Each branch reaches a response that is drawn after them all.
            None if own.is_none() && scope.response.is_some_and(is_plain) && is_final => false,
            None => {
                self.undoes(nodes)
                    || steps.is_empty() && aside.is_none_or(|it| wording::undoes(&it.text))
            }
        };
        // A call that is tried again has its own outcome.
        let is_nested = matches!(nodes.last(), Some(Node::Fragment(..))) && own.is_none();
        if ends && has_failed && !is_nested && !exits(&steps) {
            steps.push(self.refusal(own.or(scope.response), true).into());
        } else if own.is_some() && !exits(&steps) {
            steps.push(Act::Return.into());
        }
        steps
    }

    /// The participant that responds at the start of a lane, or whose failure the lane begins with.
    fn culprit(&self, lane: &mut Lane<'a>, called: &[usize]) -> Option<usize> {
        // A call that is only refused is not the one that is down.
        let least =
            if lane.outcome == Outcome::Outage { Outcome::Rejection } else { Outcome::Success };
        match lane.nodes {
            [Node::Heard(message), ..] => Some(message.from),
            [Node::Call { .. }, Node::Heard(message), rest @ ..]
                if message.outcome() > Some(least) && called.contains(&message.from) =>
            {
                lane.nodes = rest;
                Some(message.from)
            }
            _ => None,
        }
    }

    /// The step whose failure a lane is about. Those from `start` on are drawn in the usual branch.
    fn subject(
        &self,
        steps: &[Step],
        start: usize,
        lane: Lane,
        culprit: Option<usize>,
    ) -> Option<usize> {
        let mut candidates = Vec::from_iter((0..start).rev().chain(start..steps.len()));
        candidates.retain(|at| steps[*at].share == Ppm::ONE && !steps[*at].calls().is_empty());
        // Nobody learns whether a message of the usual branch, such as a webhook, has arrived.
        let is_sent = |at: usize| at >= start && matches!(steps[at].act, Act::Send(_));
        // A report to a caller that waits tells of the work, and is not the work.
        let is_report = |at: usize| {
            let mut callees = steps[at].own_calls().iter().filter_map(|call| call.frame);
            callees.any(|callee| self.frames[callee].interrupted.is_some())
        };
        candidates.retain(|at| culprit.is_some() || !is_sent(*at));
        let tried = |at: usize| match &steps[at].act {
            Act::Try { body, .. } => targets_of(body),
            _ => targets_of(&steps[at..=at]),
        };
        if let Some(culprit) = culprit {
            let is_culprit = |target: &Target| target.component == culprit;
            return candidates.into_iter().find(|at| tried(*at).iter().any(is_culprit));
        }

        let likeness = |at: &usize| {
            let title = |target: &Target| self.graph.components[target.component].title();
            let text = |target: &Target| format!("{} {}", title(target), self.graph[*target].name);
            // An event such as `payment-completed` tells of the success, and is not what fails.
            let tells = |target: &&Target| {
                *at < start
                    || !self.graph.kind(target.component).is_passive()
                    || lane.outcome == Outcome::Outage
            };
            let score = |target: &Target| wording::likeness(&lane.branch.label, &text(target));
            tried(*at).iter().filter(tells).map(score).max().unwrap_or(0)
        };
        let named =
            candidates.iter().copied().rev().filter(|at| likeness(at) > 0).max_by_key(likeness);
        // A branch that retries, and then asks a service again in other words, is about the first request.
        let again = self.callees(lane.nodes).next().filter(|it| {
            lane.branch.retry.is_some() && it.operation.is_none() && !wording::undoes(it.text)
        });
        let is_like = |first: &Frame, again: &Frame| {
            first.component == again.component && wording::likeness(again.text, first.text) > 0
        };
        let callee = |at: &usize| Some(&self.frames[steps[*at].own_calls().first()?.frame?]);
        let is_repeated = |at: &usize| callee(at).zip(again).is_some_and(|(a, b)| is_like(a, b));
        let repeated = candidates.iter().copied().find(is_repeated);
        named.or(repeated).or(candidates.into_iter().find(|at| {
            // A store that the error branch also calls only records the outcome.
            let can_fail = |&Target { component, .. }: &Target| match self.graph.kind(component) {
                Kind::Store => self.callees(lane.nodes).all(|it| it.component != component),
                kind => !kind.is_passive(),
            };
            !matches!(steps[*at].act, Act::Send(_))
                && !is_report(*at)
                && (*at < start
                    || lane.outcome == Outcome::Outage
                    || tried(*at).iter().any(can_fail))
        }))
    }

    pub(super) fn choice(
        &mut self,
        steps: &mut Vec<Step>,
        fragment: &'a Fragment,
        parts: &'a [Vec<Node<'a>>],
        scope: Scope<'a>,
    ) {
        let lane = |branch: &'a Branch, nodes| Lane { branch, nodes, outcome: branch.outcome };
        let pairs = fragment.branches.iter().zip(parts);
        let mut lanes = Vec::from_iter(pairs.map(|(branch, nodes)| lane(branch, nodes)));
        let is_critical = fragment.operator == Operator::Critical;
        if is_critical {
            lanes[0].outcome = Outcome::Success;
            lanes[1..].iter_mut().for_each(|lane| lane.outcome = Outcome::Outage);
        }
        let is_optional = lanes.len() == 1 && !is_critical
            || !scope.is_handler && lanes.iter().all(|lane| lane.outcome != Outcome::Success);
        let has_errors = lanes.iter().any(|lane| lane.outcome >= Outcome::Error);
        let is_idle = !parts.iter().any(|nodes| has_calls(nodes)) && scope.frame.caller.is_some();
        let is_leaf = is_idle && targets_of(steps).is_empty() && !scope.is_handler;
        let only_answers = is_idle && scope.is_last;
        // Some errors are no failure of this frame: they tell kinds of an earlier one apart, or start an uncalled job.
        let usual = Vec::from_iter(lanes.iter().filter(|lane| lane.outcome == Outcome::Success));
        let can_blame = !targets_of(steps).is_empty() || usual.iter().any(|it| has_calls(it.nodes));
        let is_foreign = (scope.is_handler || scope.frame.message.is_none()) && !can_blame
            || scope.is_handler && usual.is_empty() && lanes.len() > 1;
        let in_usual = usual.iter().flat_map(|lane| self.callees(lane.nodes));
        let mut called = Vec::from_iter(in_usual.map(|callee| callee.component));
        called.extend(targets_of(steps).iter().map(|target| target.component));

        let mut by_chance = Vec::new();
        let mut by_failure = Vec::new();
        for mut lane in lanes {
            let decision = self.decisions.get(&lane.branch.id).copied();
            let is_raised = matches!(decision, Some(Decision::Raised(..)));
            let own = response(lane.nodes);
            let recovers = own.and_then(Message::outcome) == Some(Outcome::Success)
                || own.is_some_and(|it| discards(&it.text));
            let is_relay = !has_calls(lane.nodes) && !(recovers && is_raised);
            // Such a lane sends a bad request, and does not react to one.
            let is_provoked = matches!(lane.nodes, [Node::Call { .. }, Node::Heard(message), ..] if message.outcome() == Some(Outcome::Rejection));
            let is_provoked = is_provoked && lane.outcome != Outcome::Outage;
            let is_error = lane.outcome >= Outcome::Error;
            let mut responses = messages(&lane.branch.items).filter(|it| it.seems_response());
            let is_silent = is_error && lane.nodes.is_empty() && !lane.branch.items.is_empty();
            let is_unheard = responses.all(|it| it.to != scope.frame.component);
            let is_elsewhere = is_silent && scope.frame.is_awaited && is_unheard;
            if lane.outcome == Outcome::Success || is_provoked && decision.is_none() {
                by_chance.push(lane);
            } else if is_relay && (decision.is_some() || is_leaf && has_errors)
                || is_elsewhere
                || only_answers
                    && lane.outcome == Outcome::Rejection
                    && self.is_reacted_to(lane.branch, scope.frame)
            {
                // Its caller or its callee decides.
            } else if !is_foreign && (is_raised || is_error && decision.is_none()) {
                by_failure.push((self.culprit(&mut lane, &called), lane));
            } else {
                by_chance.push(lane);
            }
        }

        let start = steps.len();
        let mut branches = self.branches(&by_chance, fragment, is_optional, scope);
        let guards = Vec::from_iter(branches.extract_if(.., |branch| branch.is_guard));
        steps.extend(guards.into_iter().map(Alternative::into_guard));
        match &branches[..] {
            // Its own choices may be about the calls before this one.
            [Alternative { inline: Some(nodes), .. }] => self.extend(steps, nodes, scope),
            _ if self.is_shared(&fragment.branches[0]) => steps.extend(cases(branches)),
            _ => steps.extend(choose(branches)),
        }

        let start = start.min(steps.len());
        let skipped = if is_critical { start } else { 0 };
        // By the place of a step, and whether it is drawn, or else the frame's own work that is to be put there.
        let mut handlers: BTreeMap<(usize, bool), Vec<Lane>> = BTreeMap::new();
        for (culprit, lane) in by_failure {
            let is_relay = !has_calls(lane.nodes) && scope.frame.caller.is_some();
            match self.subject(&steps[skipped..], start - skipped, lane, culprit) {
                Some(at) => handlers.entry((skipped + at, true)).or_default().push(lane),
                // The caller can still handle it.
                None if is_relay && !scope.is_handler => {}
                None => handlers.entry((start, false)).or_default().push(lane),
            }
        }
        while let Some(((mut at, is_drawn), lanes)) = handlers.pop_last() {
            if !is_drawn {
                steps.insert(at, self.own_work(scope.frame.component));
            }
            // An error that is about no call in particular can come from any in the usual branch.
            let is_vague = |lane: &Lane| {
                wording::is_vague(&lane.branch.label) && !matches!(lane.nodes, [Node::Heard(_), ..])
            };
            if is_drawn && at >= start && handlers.is_empty() && lanes.iter().all(is_vague) {
                let usual = Step::group(steps.split_off(start));
                steps.push(usual);
                at = start;
            }
            let call = steps[at].calls()[0];
            let callee = call.target.component;
            let cited = call.frame.and_then(|at| self.frames[at].message);
            let place = cited.map_or(self.graph.title(callee), |it| self.cite(it));
            let mut lists = Vec::new();
            for lane in &lanes {
                let mut handler = self.handler(lane.nodes, lane.branch.aside.as_ref(), scope);
                if fragment.operator == Operator::Break && !exits(&handler) {
                    handler.push(Act::Return.into());
                }
                let label = quoted(&lane.branch.label);
                let ending = match handler.last().filter(|_| raises(&handler)).map(|it| &it.act) {
                    Some(Act::Fail) => " and then fails",
                    Some(_) => " and then rejects",
                    None => "",
                };
                self.note(BY_FAILURE, format!("{label} after {place}{ending}"));
                // Callers can have a part of the branch too, but its timeout and its retries are not theirs.
                let is_first = !self.decisions.contains_key(&lane.branch.id);
                if is_first {
                    self.set_timeout(scope.frame, callee, &lane.branch.label);
                }
                self.decide(lane, scope, &handler);
                if let Some(text) = self.retry(lane, scope.frame, is_first) {
                    self.set_retries(scope, call.target, text);
                }
                lists.push(handler);
            }
            let labels =
                Vec::from_iter(lanes.iter().map(|it| located(&it.branch.label, it.branch.line)));
            let effects = |list: &[Step]| (targets_of(list), fails(list));
            if lists.iter().any(|list| effects(list) != effects(&lists[0])) {
                self.note(SHARED, labels.join(" and "));
            }
            let why = format!("{} means that this fails", labels.join(" or "));
            let between = steps.iter().take(start).skip(at + 1).map(Step::calls);
            between.filter_map(|it| it.first()?.frame).for_each(|it| self.note_call(SKIPPED, it));

            // If the callee is down, the first of several calls in a row already fails.
            let is_down = self.graph.kind(callee) == Kind::Store
                || lanes.iter().any(|lane| lane.outcome == Outcome::Outage);
            let is_alike = |step: &Step| matches!(step.act, Act::Call(_)) && step.uses(callee);
            let free = handlers.last_key_value().map_or(0, |((place, _), _)| place + 1).min(at);
            let alike = steps[free..=at].iter().rev().take_while(|step| is_alike(step)).count();
            if is_down && alike > 1 {
                let subject = Step::group(steps.drain(at + 1 - alike..=at).collect());
                at -= alike - 1;
                steps.insert(at, subject);
            }
            catch(steps, at, one_of(lists, SAME_FAILURE), &why, scope.is_last);
        }
    }

    /// The text that gives a frame retries in a lane. They are the retrier's, or else those of the first frame to decide.
    fn retry(&self, lane: &Lane<'a>, frame: &Frame, is_first: bool) -> Option<&'a String> {
        let Branch { retry, retrier, label, .. } = lane.branch;
        let is_retrier = |frame: &Frame| *retrier == Some(frame.component);
        let is_own = is_retrier(frame)
            || is_first && !frame.callers(self.frames).any(|at| is_retrier(&self.frames[at]));
        // A retry after a response such as `202 queued` is not one that the caller waits for.
        let status = response(lane.nodes).and_then(|it| wording::status(&it.text));
        let is_deferred =
            status == Some(Outcome::Success) && retrier.is_some() && !has_calls(lane.nodes);
        // A nack that names retries and a dead-letter queue gives up only after those.
        let nack = response(lane.nodes).map(|it| &it.text).filter(|it| discards(it));
        let nack = nack.filter(|it| wording::is_retry(it) && !has_word(it, "no not t without"));
        let text = retry.as_ref().or(wording::asks_for_retry(label).then_some(label)).or(nack);
        text.filter(|_| is_own && !is_deferred)
    }

    fn decide(&mut self, lane: &Lane, scope: Scope, steps: &[Step]) {
        let decision = match self.frames.element_offset(scope.frame) {
            Some(raiser) if raises(steps) => Decision::Raised(raiser, !fails(steps)),
            _ => Decision::Hidden,
        };
        self.decisions.insert(lane.branch.id, decision);
    }

    /// The steps of the lanes that are taken by chance. If they are optional, an empty alternative comes last.
    fn branches(
        &mut self,
        lanes: &[Lane<'a>],
        fragment: &Fragment,
        is_optional: bool,
        scope: Scope<'a>,
    ) -> Vec<Alternative<'a>> {
        let is_break = fragment.operator == Operator::Break;
        let is_usual = |lane: &Lane| {
            lane.outcome == Outcome::Success && !is_break
                || scope.is_handler && lane.outcome >= Outcome::Error
        };
        let usual = lanes.iter().filter(|lane| is_usual(lane)).count() + usize::from(is_optional);
        let all_respond = !is_optional && lanes.iter().all(|lane| response(lane.nodes).is_some());
        let is_acknowledged = |message: &Message| {
            let is_to_broker = scope.frame.events.iter().any(|event| event.component == message.to);
            is_to_broker
                && message.outcome() < Some(Outcome::Error)
                && !has_word(&message.text, "reject")
        };
        let exit = |this: &Self, lane: &Lane| match response(lane.nodes) {
            Some(message)
                if lane.outcome != Outcome::Success
                    && message.outcome() != Some(Outcome::Success)
                    && !is_acknowledged(message) =>
            {
                let is_error = scope.is_handler && lane.outcome >= Outcome::Error;
                Some(this.refusal(Some(message), is_error))
            }
            Some(_) if !is_usual(lane) || !all_respond && !scope.is_last && usual > 1 => {
                Some(Act::Return)
            }
            _ => is_break.then_some(Act::Return),
        };
        let is_rare = |lane: &&Lane| !is_usual(lane) && exit(self, lane).is_none();
        let rare = lanes.iter().filter(is_rare).count() as u32;
        let weight = (100_u32.saturating_sub(rare * EXCEPTIONS) / usual.max(1) as u32).max(1);

        let mut branches = Vec::new();
        for lane in lanes {
            let label = quoted(&lane.branch.label);
            let exit = exit(self, lane);
            let is_guard = !is_usual(lane) && exit.is_some();
            let cases = self.shared.cases(lane.branch);
            let mut branch = Alternative { cases, label, is_guard, ..Alternative::default() };
            branch.weight = if is_usual(lane) { weight } else { EXCEPTIONS };
            if is_usual(lane) && usual == 1 && rare == 0 && lane.outcome == Outcome::Success {
                branch.inline = Some(lane.nodes);
            } else {
                let is_last = scope.is_last || exit.is_some();
                branch.steps = self.steps(lane.nodes, Scope { is_last, ..scope });
                branch.steps.extend(exit.filter(|_| !exits(&branch.steps)).map(Step::from));
                if !branch.steps.is_empty() {
                    let title = self.graph.components[scope.frame.component].title();
                    let head = if self.is_shared(lane.branch) { BY_VALUE } else { BY_CHANCE };
                    self.note(head, format!("{} in {title}", branch.label));
                    self.decide(lane, scope, &branch.steps);
                }
            }
            branches.push(branch);
        }
        branches.extend(is_optional.then(|| Alternative { weight, ..Alternative::default() }));
        branches
    }
}

/// A branch that is taken by chance.
#[derive(Default)]
struct Alternative<'a> {
    /// The values that take it, if its choice is shared.
    cases: Vec<usize>,
    weight: u32,
    label: String,
    steps: Vec<Step>,
    /// Whether it is rare and ends the operation, so that the others need no `else`.
    is_guard: bool,
    /// Its nodes in place of its steps, if only guards compete with it.
    inline: Option<&'a [Node<'a>]>,
}

impl Alternative<'_> {
    fn into_guard(self) -> Step {
        let mut step = Step { share: Ppm(EXCEPTIONS * 10_000), ..Step::group(self.steps) };
        step.explain(&format!("how often {} applies", self.label));
        step
    }
}

/// A step for each alternative of a shared choice.
fn cases(branches: Vec<Alternative>) -> impl Iterator<Item = Step> {
    let share = Ppm(Ppm::ONE.0 / branches.len() as u32);
    let used = branches.into_iter().filter(|branch| !branch.steps.is_empty());
    used.map(move |branch| Step { share, cases: branch.cases, ..Step::group(branch.steps) })
}

/// The step that takes exactly one of some alternatives, unless all are empty.
fn choose(mut branches: Vec<Alternative>) -> Option<Step> {
    let total: u32 = branches.iter().map(|branch| branch.weight).sum();
    branches.retain(|branch| !branch.steps.is_empty());
    let mut labels = Vec::from_iter(branches.iter().map(|branch| &*branch.label));
    labels.retain(|label| !label.is_empty());
    let why = format!("how often {} applies", labels.join(" or "));
    let idle = total - branches.iter().map(|branch| branch.weight).sum::<u32>();

    let mut step = if branches.len() > 1 {
        let branches = branches.into_iter().map(|branch| (branch.weight, branch.steps));
        Act::Choose(branches.chain((idle > 0).then(|| (idle, Vec::new()))).collect()).into()
    } else {
        let only = branches.pop()?;
        Step { share: Ppm((only.weight * 100 / total).max(1) * 10_000), ..Step::group(only.steps) }
    };
    step.explain(&why);
    Some(step)
}
