//! Builds small parts of a tree, and visits its steps, requests and names.

use std::fmt;

use super::settings::{Settings, Value};
use super::tree::{
    Act, Block, Claim, Comments, Edge, Expression, Name, Operation, Position, Promise, Request,
    Row, Step, Sweep, Tree, Verb, Write,
};
use crate::decisions::FindingId;
use crate::keys::key_name;

impl Name {
    /// A name that has no place in a text.
    pub fn new(text: &str) -> Name {
        Name { text: text.into(), position: Position::default() }
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl Expression {
    /// A number alone.
    pub fn number(constant: i64) -> Expression {
        Expression { variables: Vec::new(), constant }
    }
}

impl Write {
    /// A change without its optional parts.
    pub fn new(verb: Verb, row: Row) -> Write {
        Write {
            verb,
            row,
            value: None,
            if_unchanged: false,
            through: None,
            fact: None,
            publish: None,
        }
    }
}

impl Settings {
    /// Removes the setting with this key.
    pub fn remove(&mut self, key: &str) {
        self.given.retain(|it| it.spec.about.key != key);
    }

    /// The value of the setting with this key, if it was written.
    pub fn value_mut(&mut self, key: &str) -> Option<&mut Value> {
        self.given.iter_mut().find(|it| it.spec.about.key == key).map(|it| &mut it.value)
    }
}

impl Request {
    /// The block that it goes to.
    pub fn block(&self) -> &Name {
        match self {
            Request::Operation(call) | Request::Broadcast(call) => &call.block,
            Request::Read(row, _) | Request::Lock { row, .. } | Request::Invalidate(row) => {
                &row.block
            }
            Request::Scan(block, _) | Request::LockTable(block) => block,
            Request::Write(write) => &write.row.block,
        }
    }

    /// The row that it is about, if it is about one.
    pub fn row(&self) -> Option<&Row> {
        match self {
            Request::Read(row, _) | Request::Lock { row, .. } | Request::Invalidate(row) => {
                Some(row)
            }
            Request::Write(write) => Some(&write.row),
            _ => None,
        }
    }

    /// Whether it locks a row or a table.
    pub fn is_lock(&self) -> bool {
        matches!(self, Request::Lock { .. } | Request::LockTable(_))
    }

    fn references(&mut self, visit: &mut Visit) {
        match self {
            Request::Operation(call) | Request::Broadcast(call) => {
                visit(&mut call.block, Some(&mut call.operation))
            }
            Request::Read(row, _) | Request::Lock { row, .. } | Request::Invalidate(row) => {
                visit(&mut row.block, None)
            }
            Request::Scan(block, _) | Request::LockTable(block) => visit(block, None),
            Request::Write(write) => {
                visit(&mut write.row.block, None);
                write.through.iter_mut().for_each(|cache| visit(cache, None));
                write
                    .publish
                    .iter_mut()
                    .for_each(|it| visit(&mut it.block, Some(&mut it.operation)));
            }
        }
    }
}

impl Act {
    /// The lists of steps inside it.
    pub fn bodies(&self) -> Vec<&Vec<Step>> {
        match self {
            Act::If(_, body, otherwise) | Act::Try(body, otherwise) => vec![body, otherwise],
            Act::Alternative(_, body)
            | Act::Repeat(_, body)
            | Act::Transaction(_, body)
            | Act::Sweep(_, body)
            | Act::Lease(_, _, body) => vec![body],
            _ => Vec::new(),
        }
    }

    /// The same, to be changed.
    pub fn bodies_mut(&mut self) -> Vec<&mut Vec<Step>> {
        match self {
            Act::If(_, body, otherwise) | Act::Try(body, otherwise) => vec![body, otherwise],
            Act::Alternative(_, body)
            | Act::Repeat(_, body)
            | Act::Transaction(_, body)
            | Act::Sweep(_, body)
            | Act::Lease(_, _, body) => vec![body],
            _ => Vec::new(),
        }
    }

    /// Its own requests, with the compensation.
    pub fn requests(&self) -> Vec<&Request> {
        match self {
            Act::Call { requests, undo, .. } => requests.iter().chain(undo.as_deref()).collect(),
            Act::Send(request) => vec![request],
            _ => Vec::new(),
        }
    }

    /// The same, to be changed.
    pub fn requests_mut(&mut self) -> Vec<&mut Request> {
        match self {
            Act::Call { requests, undo, .. } => {
                requests.iter_mut().chain(undo.as_deref_mut()).collect()
            }
            Act::Send(request) => vec![request],
            _ => Vec::new(),
        }
    }

    /// Its own changes of rows.
    pub fn writes(&self) -> impl Iterator<Item = &Write> {
        self.requests()
            .into_iter()
            .filter_map(|it| if let Request::Write(it) = it { Some(it) } else { None })
    }
}

impl Step {
    /// A step that always happens, and has no place in a text.
    pub fn new(act: Act) -> Step {
        Step { position: Position::default(), act, guard: None, comments: Comments::default() }
    }

    /// Whether no step runs after it.
    pub fn ends_operation(&self) -> bool {
        self.guard.is_none()
            && matches!(self.act, Act::Fail | Act::Reject | Act::Return(_) | Act::Crash)
    }

    /// The names of its own facts.
    pub fn facts(&self) -> impl Iterator<Item = &Name> {
        let own = if let Act::Fact(fact) = &self.act { Some(fact) } else { None };
        own.into_iter()
            .chain(self.act.writes().filter_map(|it| it.fact.as_ref()))
            .map(|it| &it.name)
    }
}

/// These steps and all inside them, in the order of the text.
pub fn flatten(steps: &[Step]) -> Vec<&Step> {
    let mut all = Vec::new();
    for step in steps {
        all.push(step);
        step.act.bodies().into_iter().for_each(|body| all.extend(flatten(body)));
    }
    all
}

/// The facts that the writes of some steps commit to a store, with repetitions.
pub fn committed<'a>(steps: impl IntoIterator<Item = &'a Step>, store: &str) -> Vec<&'a str> {
    let writes = steps.into_iter().flat_map(|step| step.act.writes());
    let own = writes.filter(|write| write.row.block.text == store);
    own.filter_map(|write| Some(write.fact.as_ref()?.name.text.as_str())).collect()
}

/// Visits these steps and all inside them, in the order of the text.
pub fn each_step(steps: &mut [Step], visit: &mut dyn FnMut(&mut Step)) {
    for step in steps {
        visit(step);
        step.act.bodies_mut().into_iter().for_each(|body| each_step(body, visit));
    }
}

impl Operation {
    /// Its steps at all depths, in the order of the text.
    pub fn all_steps(&self) -> Vec<&Step> {
        flatten(&self.steps)
    }
}

/// Gets the name of a block, and that of its operation or event if one is named.
pub type Visit<'a> = dyn FnMut(&mut Name, Option<&mut Name>) + 'a;

impl Claim {
    /// The facts that it is about.
    pub fn facts(&self) -> Vec<&Name> {
        match self {
            Claim::AtMostOnce(fact) | Claim::InOrder(fact) => vec![fact],
            Claim::ExactlyOnce { after, fact, .. } => after.iter().chain([fact]).collect(),
            Claim::LeadsTo(a, b, _) | Claim::Equal(a, b, _) | Claim::Never(a, b) => vec![a, b],
            _ => Vec::new(),
        }
    }

    /// The same, to be changed.
    pub fn facts_mut(&mut self) -> Vec<&mut Name> {
        match self {
            Claim::AtMostOnce(fact) | Claim::InOrder(fact) => vec![fact],
            Claim::ExactlyOnce { after, fact, .. } => after.iter_mut().chain([fact]).collect(),
            Claim::LeadsTo(a, b, _) | Claim::Equal(a, b, _) | Claim::Never(a, b) => vec![a, b],
            _ => Vec::new(),
        }
    }

    /// Visits the blocks that it is about.
    pub fn references(&mut self, visit: &mut Visit) {
        match self {
            Claim::Answered { load: block, .. }
            | Claim::Succeeds { load: block, .. }
            | Claim::Percentile { load: block, .. }
            | Claim::Rto(block, _)
            | Claim::OwnWrites(block)
            | Claim::NoOldLeader(block)
            | Claim::NoLostUpdate(block)
            | Claim::WritesStay(block)
            | Claim::Bound(block, ..)
            | Claim::Staleness(block, _)
            | Claim::LagBelow(block, _)
            | Claim::AgeBelow(block, _)
            | Claim::QueueBelow(block, _) => visit(block, None),
            Claim::ConstantSum(stores, _) => stores.iter_mut().for_each(|it| visit(it, None)),
            Claim::Follows { view, source, event, .. } => {
                visit(view, None);
                visit(source, event.as_mut());
            }
            Claim::Recovers(_)
            | Claim::AtMostOnce(_)
            | Claim::ExactlyOnce { .. }
            | Claim::LeadsTo(..)
            | Claim::Equal(..)
            | Claim::Never(..)
            | Claim::InOrder(_) => {}
        }
    }
}

impl Tree {
    /// The block with this name.
    pub fn block(&self, name: &str) -> Option<&Block> {
        self.blocks.iter().find(|block| block.name.text == name)
    }

    /// The statement of the edge between two blocks, if it has one.
    pub fn edge(&self, from: &str, to: &str) -> Option<&Edge> {
        self.edges.iter().find(|edge| edge.from.text == from && edge.to.text == to)
    }

    /// Adds a promise after the others.
    pub fn add_promise(&mut self, claim: Claim) {
        let (position, comments) = Default::default();
        self.promises.push(Promise { position, claim, comments });
    }

    /// The steps of all operations, at all depths.
    pub fn all_steps(&self) -> impl Iterator<Item = &Step> {
        self.blocks.iter().flat_map(|it| &it.operations).flat_map(Operation::all_steps)
    }

    /// Each sweep, with its steps.
    pub fn sweeps(&self) -> impl Iterator<Item = (&Sweep, &[Step])> {
        self.all_steps().filter_map(|step| match &step.act {
            Act::Sweep(sweep, body) => Some((sweep, &body[..])),
            _ => None,
        })
    }

    /// Visits the steps of all operations, at all depths.
    pub fn each_step(&mut self, visit: &mut dyn FnMut(&mut Step)) {
        let operations = self.blocks.iter_mut().flat_map(|it| &mut it.operations);
        operations.for_each(|it| each_step(&mut it.steps, visit));
    }

    /// Visits the name of each fact in steps, promises and decisions.
    pub fn each_fact(&mut self, visit: &mut dyn FnMut(&mut Name)) {
        self.each_step(&mut |step| {
            if let Act::Fact(fact) = &mut step.act {
                visit(&mut fact.name);
            }
            if let Act::Sweep(Sweep { begun, finished, .. }, _) = &mut step.act {
                finished.iter_mut().chain([begun]).for_each(&mut *visit);
            }
            for request in step.act.requests_mut() {
                if let Request::Write(Write { fact: Some(fact), .. }) = request {
                    visit(&mut fact.name);
                }
            }
        });
        self.each_decided(|id| &mut id.facts, visit);
        self.promises.iter_mut().flat_map(|promise| promise.claim.facts_mut()).for_each(visit);
    }

    /// Visits each use of a block's name, other than its declaration.
    pub fn references(&mut self, visit: &mut Visit) {
        self.each_step(&mut |step| {
            step.act.requests_mut().into_iter().for_each(|it| it.references(visit));
            if let Act::Call { via: Some(block), .. }
            | Act::Lease(Row { block, .. }, ..)
            | Act::Sweep(Sweep { store: block, .. }, _)
            | Act::Unlock(block) = &mut step.act
            {
                visit(block, None);
            }
        });
        for block in &mut self.blocks {
            if let Some(Value::Event((broker, event))) = block.settings.value_mut(key_name::OUTBOX)
            {
                visit(broker, Some(event));
            }
            if let Some(Value::Names(backends)) = block.settings.value_mut(key_name::TO) {
                backends.iter_mut().for_each(|backend| visit(backend, None));
            }
            if let Some(Value::Names(events)) = block.settings.value_mut(key_name::SHARED_QUEUE) {
                // The broker's name is its declaration here, which visitors must not change.
                events.iter_mut().for_each(|event| visit(&mut block.name.clone(), Some(event)));
            }
            for Operation { broker, name, .. } in &mut block.operations {
                broker.iter_mut().for_each(|broker| visit(broker, Some(name)));
            }
        }
        for edge in &mut self.edges {
            let probe = edge.settings.value_mut(key_name::PROBE);
            visit(&mut edge.from, None);
            visit(
                &mut edge.to,
                if let Some(Value::Name(operation)) = probe { Some(operation) } else { None },
            );
        }
        self.promises.iter_mut().for_each(|it| it.claim.references(visit));
        self.each_decided(|id| &mut id.blocks, &mut |block| visit(block, None));
    }

    /// Visits some names of each id in the decisions. They have no position.
    fn each_decided(
        &mut self,
        names: fn(&mut FindingId) -> &mut Vec<String>,
        visit: &mut dyn FnMut(&mut Name),
    ) {
        let ids = self.decisions.iter_mut().flat_map(|line| &mut line.decision.ids);
        for text in ids.flat_map(names) {
            let mut name = Name::new(text);
            visit(&mut name);
            *text = name.text;
        }
    }
}
