//! Follows a request from its load through all calls and events.

use kernel::action::Ppm;
use kernel::lists::PushNew;

use super::shape::{Shape, call_of, is_vacant, take_comments};
use super::{address, wording};
use crate::editor::mix;
use crate::flow::{Flow, FlowStep, Handler, Hop, HopKind, OperationId, RequestId, StepId};
use crate::keys;
use crate::text::tree::{Act, Call, Kind, Name, Request, Row, Step, Tree};
use crate::text::walk::flatten;

pub fn flows(tree: &Tree) -> Vec<Flow> {
    let of_load = |load: String| {
        (0..).map_while(move |index| flow(tree, &RequestId { load: load.clone(), index }))
    };
    tree.blocks.iter().flat_map(|block| of_load(block.name.text.clone())).collect()
}

pub fn flow(tree: &Tree, id: &RequestId) -> Option<Flow> {
    let own = start(tree, id)?;
    let alternative = own.parent().and_then(|parent| address::step(tree, &parent).ok());
    let share = alternative.map_or(Ppm::ONE, |step| Ppm(mix::share(step)));
    let name = match naming_request(tree, id) {
        Some(Request::Operation(call)) => call.operation.text.clone(),
        Some(other) => wording::phrase(tree, other),
        None => "idle".into(),
    };

    let flow = Flow { id: id.clone(), name, share, handlers: Vec::new(), steps: Vec::new() };
    let mut reader = Reader { tree, own: own.clone(), flow, count: 0 };
    reader.handler(&own);
    Some(reader.flow)
}

/// The start of the steps that a load takes for this request alone.
fn start(tree: &Tree, id: &RequestId) -> Option<StepId> {
    let load = tree.block(&id.load).filter(|block| block.kind.is_load())?;
    let mix = mix::range(&load.operations.first()?.steps);
    let first = OperationId::of(load, 0).start();
    match mix {
        Some(mut mix) => Some(first.at(mix.nth(id.index)?).inside(false)),
        None => (id.index == 0).then_some(first),
    }
}

/// The first call of an operation that a load makes for a request, or else its first access.
pub fn naming_request<'a>(tree: &'a Tree, id: &RequestId) -> Option<&'a Request> {
    let steps = flatten(address::list(tree, &start(tree, id)?));
    let requests = steps.into_iter().flat_map(|step| step.act.requests());
    requests.min_by_key(|request| !matches!(request, Request::Operation(_)))
}

/// The first service of a request, or else its load.
pub fn first_service(tree: &Tree, id: &RequestId) -> Option<String> {
    let blocks = flow(tree, id)?.handlers.into_iter().map(|handler| handler.end.operation.block);
    blocks.min_by_key(|block| address::kind(tree, block) != Some(Kind::Service))
}

/// The first event that a request publishes to a broker.
pub fn event(tree: &Tree, id: &RequestId, broker: &str) -> Option<String> {
    let steps = flow(tree, id)?.steps.into_iter().flat_map(|step| address::step(tree, &step.id));
    let mut calls = steps.flat_map(|step| Shape::of(step).requests()).filter_map(call_of);
    calls.find(|call| call.block.text == broker).map(|call| call.operation.text.clone())
}

/// The last step of a request that writes to a store.
pub fn last_write(tree: &Tree, id: &RequestId, store: &str) -> Option<StepId> {
    flow(tree, id)?.steps.into_iter().map(|step| step.id).rfind(|id| {
        let requests = address::step(tree, id).map(|step| Shape::of(step).requests());
        matches!(requests, Ok([Request::Write(write)]) if write.row.block.text == store)
    })
}

struct Reader<'a> {
    tree: &'a Tree,
    /// The start of the request's own steps in its load.
    own: StepId,
    flow: Flow,
    /// The last number that a step has got.
    count: usize,
}

impl Reader<'_> {
    fn handler(&mut self, start: &StepId) {
        let known = || self.flow.handlers.iter().map(|handler| &handler.end.operation);
        if known().any(|operation| *operation == start.operation) {
            return;
        }

        let OperationId { block, name, .. } = &start.operation;
        let purpose = if name.is_empty() { &self.flow.name } else { name };
        let title = match name.is_empty() {
            true => format!("How {purpose} starts at {block}"),
            false => format!("What {block} does for {purpose}"),
        };
        let end = address::end(self.tree, start);
        self.flow.handlers.push(Handler { title, end, offers: Vec::new(), promise: None });
        self.list(&start.operation.start(), 0, None);
    }

    /// `inherited` is the kind of all hops in the `else` of a `try`.
    fn list(&mut self, start: &StepId, depth: usize, inherited: Option<HopKind>) {
        let steps = address::list(self.tree, start);
        let requests = mix::range(steps).filter(|_| *start == self.own.operation.start());

        for (index, step) in steps.iter().enumerate().filter(|_| !is_vacant(steps)) {
            let id = start.at(index);
            if !requests.as_ref().is_some_and(|requests| requests.contains(&index)) {
                self.step(&id, step, depth, inherited);
            } else if id.inside(false) == self.own {
                self.list(&id.inside(false), depth, inherited);
            }
        }
    }

    fn step(&mut self, id: &StepId, step: &Step, depth: usize, inherited: Option<HopKind>) {
        let tree = self.tree;
        let shape = Shape::of(step);
        let Path { hops, reached, .. } = Path::of(tree, &id.operation.block, shape, inherited);

        let is_implied = depth == 0
            && address::list(tree, id).len() == 1
            && match (address::kind(tree, &id.operation.block), &step.act) {
                (Some(Kind::External), Act::Fact(_)) => true,
                _ => *id == self.own && !reached.is_empty(),
            };
        let has_number = !is_implied && !shape.is_group();
        self.count += usize::from(has_number);

        let comments =
            if shape.is_group() { step.comments.clone() } else { take_comments(&mut step.clone()) };
        // A step that left the list of its request would run for all requests of the load.
        let stays = |to: &StepId| id.at(0) != self.own || to.within.len() >= id.within.len();
        self.flow.steps.push(FlowStep {
            id: id.clone(),
            number: has_number.then_some(self.count),
            depth,
            title: wording::title(tree, shape, id.within.last().is_some_and(|body| body.is_else)),
            comments: comments.above.into_iter().chain(comments.after).collect(),
            hops,
            earlier: neighbour(tree, id, false).filter(stays),
            later: neighbour(tree, id, true).filter(stays),
            controls: Vec::new(),
            promise: None,
        });

        reached.iter().for_each(|operation| self.handler(&operation.start()));
        if shape.is_group() {
            let after_failure = matches!(step.act, Act::Try(..)).then_some(HopKind::Fallback);
            self.list(&id.inside(false), depth + 1, inherited);
            self.list(&id.inside(true), depth + 1, after_failure.or(inherited));
        }
    }
}

/// The destination that is one place before or after a step.
fn neighbour(tree: &Tree, id: &StepId, is_later: bool) -> Option<StepId> {
    let steps = address::list(tree, id);
    let index = if is_later { id.index + 1 } else { id.index.wrapping_sub(1) };
    let enter = |list: StepId| if is_later { list } else { address::end(tree, &list) };
    let has_else = |group: &StepId| !address::list(tree, &group.inside(true)).is_empty();
    // The alternatives of a mix have to stay next to each other.
    let pass = |other: StepId| {
        let run = mix::around(address::list(tree, &other), other.index);
        other.at(if is_later { run.end } else { run.start })
    };

    let next = steps.get(index);
    if mix::is_alternative(&steps[id.index]) {
        return next.is_some_and(mix::is_alternative).then(|| id.at(index + usize::from(is_later)));
    }
    Some(match next {
        Some(next) if Shape::of(next).is_group() && !mix::is_alternative(next) => {
            let group = id.at(index);
            enter(group.inside(!is_later && has_else(&group)))
        }
        Some(_) => pass(id.at(index)),
        None => {
            let group = id.parent()?;
            let changes_branch = has_else(&group) && id.within.last()?.is_else != is_later;
            if changes_branch { enter(group.inside(is_later)) } else { pass(group) }
        }
    })
}

/// The edges that one step takes, and the operations that it sets off.
struct Path<'a> {
    tree: &'a Tree,
    hops: Vec<Hop>,
    reached: Vec<OperationId>,
}

impl<'a> Path<'a> {
    fn of(tree: &'a Tree, from: &str, shape: Shape, inherited: Option<HopKind>) -> Path<'a> {
        let mut path = Path { tree, hops: Vec::new(), reached: Vec::new() };
        path.step(from, shape.core, inherited.unwrap_or(HopKind::Call), None);
        if let Some(fallback) = shape.fallback() {
            let label = format!("if {} fails", shape.requests()[0].block().text);
            path.step(from, fallback, HopKind::Fallback, Some(&label));
        }
        path
    }

    fn step(&mut self, from: &str, step: &Step, kind: HopKind, label: Option<&str>) {
        match &step.act {
            Act::Call { requests, via, undo, .. } => {
                requests.iter().for_each(|request| self.request(from, request, kind, label));
                via.iter().for_each(|cache| self.hop(from, cache, "look up", kind));
                undo.iter().for_each(|undo| self.request(from, undo, HopKind::Fallback, None));
            }
            Act::Send(request) => self.request(from, request, HopKind::Async, label),
            Act::Lease(Row { block, .. }, ..) => self.hop(from, block, "lease", kind),
            Act::Sweep(sweep, _) => self.hop(from, &sweep.store, "sweep", kind),
            Act::Unlock(store) => self.hop(from, store, "unlock", kind),
            _ => {}
        }
    }

    fn request(&mut self, from: &str, request: &Request, kind: HopKind, label: Option<&str>) {
        let tree = self.tree;
        let Some(target) = tree.block(&request.block().text) else { return };
        let is_event = target.kind == Kind::Broker;
        let kind = if is_event && kind == HopKind::Call { HopKind::Async } else { kind };
        self.hop(from, &target.name, label.unwrap_or(&wording::label(tree, request)), kind);

        match request {
            Request::Operation(call) if is_event => self.deliver(call),
            Request::Operation(call) | Request::Broadcast(call) => {
                for pair in address::route(tree, call).windows(2) {
                    self.hop(&pair[0].name.text, &pair[1].name, &call.operation.text, kind);
                }
                self.reached.extend(address::callee(tree, call));
            }
            Request::Write(write) => {
                write.through.iter().for_each(|cache| self.hop(from, cache, "write", kind));
                let outbox = target.settings.optional(keys::OUTBOX);
                let outbox = outbox.map(|(block, operation)| Call { block, operation, with: None });
                for event in write.publish.iter().cloned().chain(outbox) {
                    self.request(
                        &target.name.text,
                        &Request::Operation(event),
                        HopKind::Async,
                        None,
                    );
                }
            }
            _ => {}
        }
    }

    fn deliver(&mut self, event: &Call) {
        // Any event of the broker can become a dead letter.
        for (name, kind) in [(&*event.operation.text, HopKind::Async), ("dead", HopKind::Fallback)]
        {
            for block in &self.tree.blocks {
                for (index, operation) in block.operations.iter().enumerate() {
                    let broker = operation.broker.as_ref().map(|broker| &broker.text);
                    if broker == Some(&event.block.text) && operation.name.text == name {
                        self.hop(&event.block.text, &block.name, name, kind);
                        self.reached.push(OperationId::of(block, index));
                    }
                }
            }
        }
    }

    fn hop(&mut self, from: &str, to: &Name, label: &str, kind: HopKind) {
        let hop = Hop { from: from.into(), to: to.text.clone(), label: label.into(), kind };
        self.hops.push_new(hop);
    }
}
