//! Turns frames into operations, and their fragments into steps.
//!
//! Callees come first. So the innermost frame decides a branch, and its callers learn of that as they do in a real
//! system: by the failure of their call.

mod audit;
mod choices;
mod sharing;

use std::collections::BTreeMap;

use kernel::action::Ppm;
use language::assumptions::Aspect;
use language::keys;
use language::limits::{DEPTH, PARTS, REPETITIONS};

use super::calls::{Frame, LOOKAHEAD, Node};
use super::wording::{self, Outcome};
use super::{Branch, DrawnTime, Fragment, Item, Message, Operator, messages};
use crate::complete::work;
use crate::graph::{Act, Arrow, Call, Graph, Meaning, Operation, Policy, Setting};
use crate::graph::{Step, Target, fails, visit};
use crate::kind::{Guess, Kind};
use crate::mermaid::labels;
use crate::names::one_line;
use crate::words::has_word;
use choices::{Decision, can_run_out, catch, mute_caught_rejections};
use sharing::SharedChoices;

/// How often a loop runs, unless the diagram says so.
const TIMES: u16 = 3;
const RETRIED: &str = "Retries of the call that fails replace these branches and their messages";
const CAPPED: &str = "The design has fewer retries than are drawn";
const UNUSED: &str = "The design does not use these timeouts and periods";
const POLLED: &str =
    "These loops can run out without their response, and then go on with what follows";
const HANDLED: &str = "These tell of a failure, so what follows runs only if a call fails";
const ADDED: &str = "These blocks are added";

/// Where in its frame a list of nodes is.
#[derive(Clone, Copy)]
struct Scope<'a> {
    frame: &'a Frame<'a>,
    /// Whether no step follows.
    is_last: bool,
    /// Whether it runs only after a failure.
    is_handler: bool,
    /// The response that follows.
    response: Option<&'a Message>,
    /// How often the loops around it run.
    times: u16,
    depth: usize,
}

struct Builder<'a> {
    graph: &'a mut Graph,
    frames: &'a [Frame<'a>],
    /// The operation of each frame.
    targets: Vec<Option<Target>>,
    /// The operations for each receiver and message.
    known: BTreeMap<(usize, Vec<String>), Vec<Target>>,
    shared: SharedChoices<'a>,
    /// By the ids of the branches and loops.
    decisions: BTreeMap<usize, Decision>,
    /// The steps of each frame before those of one operation are merged, until the audit has followed them.
    drafts: Vec<Option<Vec<Step>>>,
    /// The frames that retry their calls, each with the callee.
    retried: Vec<(Option<usize>, usize)>,
    /// The items of each remark.
    notes: BTreeMap<&'static str, Vec<String>>,
}

/// Adds the operations of some frames.
pub fn add<'a>(
    graph: &'a mut Graph,
    frames: &'a [Frame<'a>],
    items: &[Item],
    attempts: &[Branch],
    times: &[DrawnTime],
) {
    let mut builder = Builder {
        graph,
        frames,
        targets: frames.iter().map(|frame| frame.operation).collect(),
        known: BTreeMap::new(),
        shared: SharedChoices::find(frames),
        decisions: BTreeMap::new(),
        drafts: vec![Some(Vec::new()); frames.len()],
        retried: Vec::new(),
        notes: BTreeMap::new(),
    };
    for at in (0..frames.len()).rev() {
        builder.frame(at);
    }

    times.iter().take(LOOKAHEAD).for_each(|time| builder.place_timeout(time));
    builder.audit(items);
    for Branch { label, line, items, .. } in attempts {
        builder.note(RETRIED, located(label, *line));
        messages(items).for_each(|message| builder.note(RETRIED, builder.cite(message)));
    }
    let graph = builder.graph;
    builder.notes.into_iter().for_each(|(head, items)| graph.list(head, items));

    // Back to the order of the diagram.
    let mut counts = BTreeMap::new();
    for (at, component) in graph.components.iter_mut().enumerate() {
        if !component.guess.kind.is_passive() {
            component.operations.reverse();
            for operation in &mut component.operations {
                operation.retain_calls(|call| call.frame.is_none_or(|at| !frames[at].is_outbox));
            }
            counts.insert(at, component.operations.len());
        }
    }
    let reversed = |target: Target| match counts.get(&target.component) {
        Some(count) => Target { operation: count - 1 - target.operation, ..target },
        None => target,
    };
    graph.redirect(reversed, |cache| cache);
    mute_caught_rejections(graph);
}

fn has_calls(nodes: &[Node]) -> bool {
    nodes.iter().any(|node| match node {
        Node::Fragment(_, lanes) => lanes.iter().any(|lane| has_calls(lane)),
        node => matches!(node, Node::Call { .. }),
    })
}

fn response<'a>(nodes: &[Node<'a>]) -> Option<&'a Message> {
    let mut last_first = nodes.iter().rev();
    last_first.find_map(|it| if let Node::Response(message) = it { Some(*message) } else { None })
}

fn targets_of(steps: &[Step]) -> Vec<Target> {
    steps.iter().flat_map(Step::calls).map(|call| call.target).collect()
}

fn quoted(text: &str) -> String {
    format!("“{}”", one_line(if text.is_empty() { "else" } else { text }, 40))
}

fn located(text: &str, line: usize) -> String {
    format!("{} in line {line}", quoted(text))
}

/// One of some lists of steps, where nothing says which.
fn one_of(mut lists: Vec<Vec<Step>>, why: &str) -> Vec<Step> {
    lists.dedup_by(|a, b| targets_of(a) == targets_of(b) && fails(a) == fails(b));
    if lists.len() == 1 {
        return lists.remove(0);
    }
    // A choice that grows stays flat.
    let branches = lists.into_iter().flat_map(|steps| match &steps[..] {
        [Step { act: Act::Choose(inner), share: Ppm::ONE, times: 1, .. }]
            if inner.iter().all(|(weight, _)| *weight == 1) =>
        {
            inner.clone()
        }
        _ => vec![(1, steps)],
    });
    vec![Step { why: why.into(), ..Act::Choose(branches.collect()).into() }]
}

impl<'a> Builder<'a> {
    fn frame(&mut self, at: usize) {
        let frame = &self.frames[at];
        let component = self.block(frame);
        let kind = self.graph.kind(component);
        let is_entry = at == frame.component;
        if kind.is_passive() || is_entry && !has_calls(&frame.nodes) {
            return;
        }

        let mut nodes = &frame.nodes[..];
        if let [Node::Fragment(Fragment { operator: Operator::Loop, branches }, lanes)] = nodes
            && let Some(period) = labels::period(&branches[0].label).filter(|_| is_entry)
        {
            self.graph.components[component].period = Some(period);
            self.graph.components[component].stated.set(Aspect::Rate, true);
            self.decisions.insert(branches[0].id, Decision::Hidden);
            nodes = &lanes[0];
        }
        let mut steps = Vec::from_iter(work(kind));
        steps.extend(self.shared.draw(at));
        let scope =
            Scope { frame, is_last: true, is_handler: false, response: None, times: 1, depth: 0 };
        self.extend(&mut steps, nodes, scope);
        visit(&mut steps, &mut |step| self.fold_repetitions(step, scope));
        self.drafts[at] = Some(steps.clone());

        for event in &frame.events {
            let consumer = self.graph.consumer(component, *event);
            let later = std::mem::take(&mut self.graph[consumer].steps);
            let [own, others] = [&steps, &later].map(|steps| targets_of(steps));
            self.targets[at] = Some(consumer);
            self.graph[consumer].steps = if own.starts_with(&others) {
                steps.clone()
            } else if others.starts_with(&own) {
                later
            } else {
                one_of(vec![steps.clone(), later], "the event is drawn with several reactions")
            };
        }
        if frame.events.is_empty() {
            self.targets[at] = Some(self.operation(frame, steps, is_entry));
        }
    }

    fn is_shared(&self, branch: &Branch) -> bool {
        !self.shared.cases(branch).is_empty()
    }

    /// The block that takes the steps of a frame. A load cannot be called, and an operation ends with its response.
    fn block(&mut self, frame: &Frame) -> usize {
        let own = frame.component;
        if self.graph.kind(own) == Kind::Load && frame.caller.is_some() {
            self.annex(own, "inbox", Kind::External, "the notifications that it gets")
        } else if frame.is_background {
            self.annex(own, "background", Kind::Service, "its steps after the response")
        } else {
            own
        }
    }

    /// A step for a participant's own work, since a `try` needs a call.
    fn own_work(&mut self, participant: usize) -> Step {
        let block = self.annex(participant, "work", Kind::Service, "its own work, which can fail");
        let target = self.graph.operation(block, "process");
        self.graph[target].steps = Vec::from_iter(work(Kind::Service));
        Call::from(target).into()
    }

    /// A further block for a participant, which is added on first use.
    fn annex(&mut self, participant: usize, word: &str, kind: Kind, purpose: &str) -> usize {
        let label = format!("{} {word}", self.graph.components[participant].title());
        self.note(ADDED, format!("{label} for {purpose}"));
        let at = self.graph.component(&format!("{participant}: {word}"));
        self.graph.components[at].label = label;
        self.graph.components[at].guess = Guess::stated(kind, format!("added for {purpose}"));
        self.graph.components[at].settings = self.graph.components[participant].settings.clone();
        at
    }

    /// The same message is the same operation, unless it leads to other calls. One that is drawn again is often cut short.
    fn operation(&mut self, frame: &Frame, steps: Vec<Step>, is_entry: bool) -> Target {
        let component = self.block(frame);
        let namesakes = self.known.entry((component, wording::essence(frame.text))).or_default();
        let calls = targets_of(&steps);
        for &target in namesakes.iter().filter(|_| !is_entry) {
            let others = targets_of(&self.graph[target].steps);
            if calls.starts_with(&others) {
                self.graph[target].steps = steps;
                return target;
            } else if others.starts_with(&calls) {
                return target;
            }
        }

        let operations = &mut self.graph.components[component].operations;
        let target = Target { component, operation: operations.len() };
        let name = wording::operation_name(frame.text, "handle");
        operations.push(Operation { name, steps, is_entry, ..Operation::default() });
        namesakes.push(target);
        target
    }

    fn steps(&mut self, nodes: &'a [Node<'a>], scope: Scope<'a>) -> Vec<Step> {
        let mut steps = Vec::new();
        self.extend(&mut steps, nodes, Scope { depth: scope.depth + 1, ..scope });
        steps
    }

    fn extend(&mut self, steps: &mut Vec<Step>, nodes: &'a [Node<'a>], scope: Scope<'a>) {
        for (at, node) in nodes.iter().enumerate() {
            let rest = &nodes[at + 1..];
            if let Some(sign) = self.sign_of_failure(nodes, at, scope) {
                if !matches!(steps.last(), Some(Step { act: Act::Call(_) | Act::Send(_), .. })) {
                    steps.push(self.own_work(scope.frame.component));
                }
                let loops = scope.frame.path.iter().map(|(_, branch)| &branch.label);
                let texts = response(nodes).into_iter().chain([sign]).map(|it| &it.text);
                let mut retries = texts.chain(loops).filter(|text| wording::is_retry(text));
                if let Some(text) = retries.find(|text| labels::retries(text).is_some()) {
                    self.set_retries(scope, targets_of(&steps[steps.len() - 1..])[0], text);
                }
                let handler = self.handler(&nodes[at..], None, scope);
                self.note(HANDLED, self.cite(sign));
                let why = format!("{} means that this fails", quoted(&sign.text));
                return catch(steps, steps.len() - 1, handler, &why, scope.is_last);
            }
            match node {
                Node::Call { frame, is_sent, why } => {
                    let Some(target) = self.targets[*frame] else { continue };
                    let call = Call { frame: Some(*frame), ..target.into() };
                    let act = if *is_sent { Act::Send(call) } else { Act::Call(vec![call]) };
                    steps.push(Step { why: why.clone(), ..act.into() });
                }
                Node::Heard(_) | Node::Response(_) => {}
                Node::Fragment(fragment, lanes) => {
                    let is_step = |it: &Node| matches!(it, Node::Call { .. } | Node::Fragment(..));
                    let is_last = scope.is_last && !rest.iter().any(is_step);
                    let scope =
                        Scope { is_last, response: response(rest).or(scope.response), ..scope };
                    match fragment.operator {
                        Operator::Loop => {
                            self.repeat(steps, &fragment.branches[0], &lanes[0], scope)
                        }
                        Operator::Parallel => self.parallel(steps, lanes, scope),
                        _ => self.choice(steps, fragment, lanes, scope),
                    }
                }
            }
        }
    }

    /// A diagram without a choice can show just the failure: as an error that steps follow, or as a dead letter.
    fn sign_of_failure(&self, nodes: &[Node<'a>], at: usize, scope: Scope) -> Option<&'a Message> {
        let rest = &nodes[at + 1..];
        match nodes[at] {
            Node::Heard(message) => {
                let least = if self.undoes(rest) { Outcome::Rejection } else { Outcome::Error };
                let is_sign = message.outcome() >= Some(least)
                    && matches!(nodes[..at].last(), Some(Node::Call { .. }))
                    && (has_calls(rest) || response(rest).is_some())
                    && self.graph.kind(scope.frame.component) != Kind::Load;
                (is_sign && scope.depth < DEPTH).then_some(message)
            }
            _ if scope.depth > 0 || scope.frame.events.is_empty() => None,
            Node::Call { frame, .. } if self.frames[frame].is_dead => self.frames[frame].message,
            Node::Response(message) if wording::discards(&message.text) => Some(message),
            _ => None,
        }
    }

    /// The settings of the calls of a component, which an arrow holds.
    fn policy(&mut self, caller: &Frame, to: usize) -> &mut Policy {
        let from = self.block(caller);
        let arrows = &mut self.graph.arrows;
        let is_own = |it: &Arrow| (it.from, it.to, it.meaning) == (from, to, Meaning::Uses);
        match arrows.iter().position(is_own) {
            Some(known) => &mut arrows[known].policy,
            None => &mut arrows.push_mut(Arrow::new(from, to, Meaning::Uses)).policy,
        }
    }

    /// Gives a timeout to the nearest call between its participants: the last one, or the next if it is just set.
    fn place_timeout(&mut self, DrawnTime { line, ends, text }: &DrawnTime) {
        let frames = self.frames;
        let ends = Vec::from_iter(ends.iter().filter_map(|id| self.graph.find(id)));
        let calls = frames.iter().filter_map(|it| Some((it.message?, &frames[it.caller?])));
        let is_between = |call: &Message| ends.iter().all(|end| [call.from, call.to].contains(end));
        let is_ahead = has_word(text, "set setup start");
        let nearest = calls.rev().filter(|(call, _)| is_between(call)).min_by_key(|(call, _)| {
            let is_other_side = call.line != *line && (call.line > *line) != is_ahead;
            (!ends.contains(&call.from), is_other_side, call.line.abs_diff(*line))
        });

        let timeout = wording::timeout(text);
        let is_used =
            timeout.is_some() && self.graph.arrows.iter().any(|it| it.policy.timeout == timeout);
        match nearest.filter(|_| timeout.is_some() && !ends.is_empty()) {
            // An error that is passed on repeats the timeout of an inner call.
            Some((call, _)) if is_used && ends == [call.to, call.from] => {}
            Some((call, caller)) => self.set_timeout(caller, call.to, text),
            None if is_used => {}
            None => self.note(UNUSED, located(text, *line)),
        }
    }

    fn set_timeout(&mut self, caller: &Frame, callee: usize, text: &str) {
        if let Some(timeout) = wording::timeout(text) {
            let policy = self.policy(caller, callee);
            policy.timeout = Some(timeout);
            policy.explain(&format!("the diagram says {}", quoted(text)));
        }
    }

    fn set_retries(&mut self, scope: Scope, callee: Target, text: &str) {
        let stated = labels::retries(text);
        let retries = stated.unwrap_or(labels::RETRIES).min(labels::MAX_RETRIES);
        if stated > Some(retries) {
            self.note(CAPPED, format!("{retries} for {}", quoted(text)));
        }
        self.retried.push((self.frames.element_offset(scope.frame), callee.component));
        let policy = self.policy(scope.frame, callee.component);
        policy.settings.retain(|setting| stated.is_none() || !setting.is(keys::RETRIES));
        policy.settings.push(Setting::new(keys::RETRIES, retries));
        policy.states_retries |= stated.is_some();
        policy.explain(&format!("the diagram says {}", quoted(text)));
    }

    /// Whether a call or a delivery repeats an earlier call, although the edge of that has retries.
    fn is_stacked(&self, at: usize, earlier: usize) -> bool {
        let [again, first] = [at, earlier].map(|at| &self.frames[at]);
        let is_same = || wording::essence(again.text) == wording::essence(first.text);
        again.component == first.component
            && self.retried.contains(&(first.caller, first.component))
            && (again.caller == first.caller && is_same() || wording::is_repetition(again.text))
    }

    /// Lets the retries of an edge replace those that the handler of a `try` draws as calls.
    fn fold_repetitions(&mut self, step: &mut Step, scope: Scope) {
        let Act::Try { body, handler, .. } = &mut step.act else { return };
        let [Call { frame: Some(tried), target, .. }] = *body[0].own_calls() else { return };
        let repeated = |step: &Step| match step.own_calls() {
            [call] => call.frame.filter(|at| self.is_stacked(*at, tried)),
            _ => None,
        };
        // Unless the branch tells of exhaustion, its other steps may follow a retry that succeeds.
        let frames = self.frames;
        let is_bare = handler.iter().all(|step| repeated(step).is_some());
        let is_exhausted = |at: usize| frames[at].path.iter().any(|(_, own)| own.retry.is_some());
        let is_safe = |at: usize| is_bare || is_exhausted(at);
        let drawn = handler.extract_if(.., |step| repeated(step).is_some_and(is_safe)).count();
        if drawn > 0 && handler.is_empty() {
            handler.push(Act::Fail.into());
        }
        if drawn > 0 && !self.policy(scope.frame, target.component).states_retries {
            self.set_retries(scope, target, &format!("{drawn} retries"));
        }
    }

    fn repeat(
        &mut self,
        steps: &mut Vec<Step>,
        branch: &Branch,
        nodes: &'a [Node<'a>],
        scope: Scope<'a>,
    ) {
        let label = &branch.label;
        self.decisions.extend(has_calls(nodes).then_some((branch.id, Decision::Hidden)));
        let stated = labels::count(label).map(|(count, _)| count).filter(|count| *count > 0);
        if wording::is_retry(label) {
            let body = self.steps(nodes, scope);
            let is_tried = |step: &Step| matches!(step.act, Act::Try { .. });
            let tried = body.iter().position(is_tried).unwrap_or(0);
            if let Some(first) = targets_of(&body[tried..]).first() {
                self.set_retries(scope, *first, label);
            }
            return steps.extend(body);
        }

        let times = stated.unwrap_or(TIMES).min(REPETITIONS / scope.times);
        let body = self.steps(nodes, Scope { is_last: false, times: scope.times * times, ..scope });
        if !body.is_empty() {
            let mut step = Step { times, ..Step::group(body) };
            if stated != Some(times) {
                step.explain(&format!("the loop {} runs {times} times", quoted(label)));
            }
            if can_run_out(&step) {
                self.note(POLLED, quoted(label));
            }
            steps.push(step);
        }
    }

    /// The language runs only single calls in parallel, so the rest of each branch follows them.
    fn parallel(&mut self, steps: &mut Vec<Step>, lanes: &'a [Vec<Node<'a>>], scope: Scope<'a>) {
        let mut fork = Step::from(Act::Call(Vec::new()));
        let mut rest = Vec::new();
        // In a single branch, the calls to different participants are what runs in parallel.
        let callee = |node: &Node| match node {
            Node::Call { frame, .. } => Some(self.frames[*frame].component),
            _ => None,
        };
        let is_same = |a: &Node, b: &Node| {
            lanes.len() > 1 || callee(a).zip(callee(b)).is_none_or(|(a, b)| a == b)
        };
        for lane in Vec::from_iter(lanes.iter().flat_map(|lane| lane.chunk_by(is_same))) {
            let mut own = self.steps(lane, Scope { is_last: false, ..scope });
            if let Act::Call(calls) = &mut fork.act
                && let [Step { act: Act::Call(first), share: Ppm::ONE, times: 1, .. }, ..] = &*own
                && self.graph.kind(first[0].target.component) != Kind::Broker
                && calls.len() + first.len() <= PARTS
            {
                calls.extend(first);
                fork.explain(&own.remove(0).why);
            }
            rest.extend(own);
        }
        steps.extend((!fork.own_calls().is_empty()).then_some(fork).into_iter().chain(rest));
    }
}
