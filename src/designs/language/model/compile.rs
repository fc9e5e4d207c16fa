//! Compiles the steps of an operation to instructions.

mod sweep;

pub use sweep::swept;

use kernel::action::Ppm;
use pattern::diagnostic::Message;

use super::scope::Scope;
use super::{
    Address, BlockId, Call, Condition, EdgeId, Expression, FactId, Instruction, Isolation, Kind,
    Operand, Query, Request, Source, Write,
};
use crate::keys;
use crate::limits;
use crate::quantity::Delay;
use crate::text::tree::{self, Act, Name, Position, Step, Verb};

/// The instructions of an operation, which has this index in this block.
pub fn operation(
    scope: &mut Scope,
    (block, index): (BlockId, u8),
    it: &tree::Operation,
) -> Vec<Instruction> {
    let declared = &scope.tree.blocks[usize::from(block)];
    let mut program = Vec::new();
    if declared.kind == tree::Kind::External {
        program.push(Instruction::Work(declared.settings.get(keys::LATENCY)));
    }
    let latency = it.settings.optional(keys::LATENCY).filter(|it| *it != Delay::NONE);
    program.extend(latency.map(Instruction::Wait));
    let salt = u32::from(block) << 24 | u32::from(index) << 16;
    let (variables, entered, returns, unlocks, met) = Default::default();
    let mut compiler =
        Compiler { scope, block, salt, program, variables, entered, returns, unlocks, met };
    compiler.steps(&it.steps);
    std::mem::take(&mut compiler.returns).into_iter().for_each(|jump| compiler.land(jump));
    compiler.program
}

/// Resolves an event that a block publishes.
pub fn event(
    scope: &mut Scope,
    from: BlockId,
    broker: &Name,
    event: &Name,
) -> Option<(EdgeId, u8)> {
    let broker = scope.block_of(&["broker"], broker)?;
    Some((scope.edge(from, broker), scope.operation(broker, event)?))
}

/// All requests that instructions can make.
pub fn requests(program: &[Instruction]) -> impl Iterator<Item = &Request> {
    program.iter().flat_map(|instruction| match instruction {
        Instruction::Call(call) => call.requests.iter().chain(call.undo.as_ref()),
        Instruction::Send(request) => [].iter().chain(Some(&**request)),
        _ => [].iter().chain(None),
    })
}

struct Compiler<'a, 'b> {
    scope: &'a mut Scope<'b>,
    block: BlockId,
    /// What tells the shares of this operation from those of others.
    salt: u32,
    program: Vec<Instruction>,
    variables: Vec<String>,
    /// What the current step is inside of, the outermost first.
    entered: Vec<Inside>,
    /// The jumps to the end.
    returns: Vec<usize>,
    /// The steps `unlock` that release a lock.
    unlocks: Vec<Position>,
    /// The indexes of the [swept](Scope::swept) requests so far, in the operation or in its current sweep.
    met: Vec<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Inside {
    /// A transaction of all stores, or of one.
    Transaction(Option<BlockId>),
    Repetition(u16),
    Sweep,
    Other,
}

impl Compiler<'_, '_> {
    fn emit(&mut self, instruction: Instruction) -> usize {
        self.program.push(instruction);
        self.program.len() - 1
    }

    /// Lets an earlier jump lead to the next instruction.
    fn land(&mut self, jump: usize) {
        let next = self.program.len() as Address;
        if let Instruction::Unless(_, to)
        | Instruction::Jump(to)
        | Instruction::Try(to)
        | Instruction::Adopt(_, to)
        | Instruction::Begin(.., to) = &mut self.program[jump]
        {
            *to = next;
        }
    }

    fn steps(&mut self, mut steps: &[Step]) {
        while let Some(step) = steps.first() {
            let locked = locked_store(step).and_then(|store| self.scope.block(store));
            let length = match locked.filter(|store| !self.is_in_transaction(*store)) {
                Some(store) => {
                    let length = implied_transaction(steps, &mut self.unlocks);
                    self.transaction(None, Some(store), &steps[..length]);
                    length
                }
                None if matches!(step.act, Act::Alternative(..)) => self.mix(steps),
                None => {
                    self.guarded(step);
                    1
                }
            };
            steps = &steps[length..];
        }
    }

    /// Compiles the alternatives at the start of these steps, and returns their number. Each is tested with its part of
    /// the requests that the earlier ones have left.
    fn mix(&mut self, steps: &[Step]) -> usize {
        let mut taken = 0;
        let mut exits = Vec::new();
        for step in steps {
            let Act::Alternative(share, body) = &step.act else { break };
            let left = Ppm::ONE.0.saturating_sub(taken).max(share.0).max(1);
            let part = u64::from(share.0) * u64::from(Ppm::ONE.0) / u64::from(left);
            taken += share.0;

            let skip = self.unless(&tree::Condition::Share(Ppm(part as u32)));
            self.steps(body);
            exits.push(self.emit(Instruction::Jump(0)));
            self.land(skip);
        }
        exits.iter().for_each(|exit| self.land(*exit));

        let is_whole = taken == Ppm::ONE.0 || self.scope.damage.may_lack_steps(self.block);
        let wrong_sum = || format!("The shares of this mix add up to {}, not 100%", Ppm(taken));
        self.scope.require(is_whole, steps[0].position, wrong_sum);
        exits.len()
    }

    fn inside(&mut self, what: Inside, steps: &[Step]) {
        self.entered.push(what);
        self.steps(steps);
        self.entered.pop();
    }

    fn transaction(&mut self, isolation: Option<Isolation>, only: Option<BlockId>, steps: &[Step]) {
        let begin = self.emit(Instruction::Begin(isolation, only, 0));
        self.inside(Inside::Transaction(only), steps);
        self.emit(Instruction::Leave);
        self.land(begin);
    }

    fn is_in_transaction(&self, store: BlockId) -> bool {
        let covers = [Inside::Transaction(None), Inside::Transaction(Some(store))];
        self.entered.iter().any(|it| covers.contains(it))
    }

    fn guarded(&mut self, step: &Step) {
        let skip = step.guard.as_ref().map(|guard| self.unless(guard));
        self.step(step);
        skip.into_iter().for_each(|jump| self.land(jump));
    }

    fn unless(&mut self, condition: &tree::Condition) -> usize {
        let condition = self.condition(condition);
        self.emit(Instruction::Unless(condition, 0))
    }

    fn condition(&mut self, condition: &tree::Condition) -> Condition {
        match condition {
            tree::Condition::Chance(share) => Condition::Chance(*share),
            tree::Condition::Share(share) => {
                Condition::Share(*share, self.salt | self.program.len() as u32)
            }
            tree::Condition::Compare(left, comparison, right) => {
                Condition::Compare(self.expression(left), *comparison, self.expression(right))
            }
            tree::Condition::AnyOf(alternatives) => {
                let all = |terms: &Vec<_>| terms.iter().map(|it| self.condition(it)).collect();
                Condition::AnyOf(alternatives.iter().map(all).collect())
            }
        }
    }

    fn step(&mut self, step: &Step) -> Option<()> {
        let instruction = match &step.act {
            Act::Work(delay) => Instruction::Work(*delay),
            Act::Wait(delay) => Instruction::Wait(*delay),
            Act::Call { into, requests, via, undo } => {
                let requests: Vec<_> = requests.iter().map(|it| self.request(it)).collect();
                let via = via.as_ref().and_then(|cache| self.edge_to(&["cache"], cache));
                let into = into.as_ref().map(|name| self.assign(name));
                let undo = undo.as_ref().and_then(|it| self.request(it));
                let call = Call {
                    requests: requests.into_iter().collect::<Option<_>>()?,
                    into,
                    via,
                    undo,
                };
                self.check_call(&call, step.position);
                Instruction::Call(Box::new(call))
            }
            Act::Send(request) => Instruction::Send(Box::new(self.request(request)?)),
            Act::Assign(name, value) => {
                let value = self.expression(value);
                Instruction::Assign(self.assign(name), value)
            }
            Act::Fact(fact) => {
                let (fact, amount) = self.fact(fact);
                Instruction::Fact(fact, amount)
            }
            Act::If(condition, then, otherwise) => {
                let skip = self.unless(condition);
                self.steps(then);
                return self.otherwise(skip, otherwise);
            }
            Act::Try(steps, otherwise) => {
                let handler = self.emit(Instruction::Try(0));
                self.inside(Inside::Other, steps);
                self.emit(Instruction::Leave);
                return self.otherwise(handler, otherwise);
            }
            Act::Repeat(times, steps) => {
                let outer = self
                    .entered
                    .iter()
                    .map(|it| if let Inside::Repetition(n) = it { *n } else { 1 });
                let all = outer.fold(u32::from(*times), |all, n| all.saturating_mul(n.into()));
                let most =
                    || format!("A step is repeated at most {} times in all", limits::ITERATIONS);
                self.scope.require(all <= limits::ITERATIONS, step.position, most);
                let first = self.emit(Instruction::Repeat(*times)) + 1;
                self.inside(Inside::Repetition(*times), steps);
                self.emit(Instruction::Again(first as Address));
                Instruction::Leave
            }
            Act::Transaction(isolation, steps) => {
                self.transaction(*isolation, None, steps);
                return Some(());
            }
            Act::Lease(row, length, steps) => {
                let (edge, key) = (self.edge_to(&["store"], &row.block), self.key(row));
                edge.inspect(|edge| self.needs_primary(*edge, row.block.position, "A lease"));
                self.emit(Instruction::Acquire(edge.unwrap_or_default(), key, *length));
                self.inside(Inside::Other, steps);
                Instruction::Leave
            }
            Act::Sweep(sweep, steps) => return self.sweep(sweep, steps),
            Act::Return(value) => {
                let value = value.as_ref().map(|it| self.expression(it));
                self.program.extend(value.map(Instruction::Result));
                self.program.extend(self.entered.iter().map(|_| Instruction::Leave));
                self.returns.push(self.program.len());
                Instruction::Jump(0)
            }
            Act::Unlock(store) => {
                self.edge_to(&["store"], store)?;
                if !self.unlocks.contains(&step.position) {
                    self.scope.remark(store.position, format!(
                        "“unlock {store}” has no effect: it needs no condition, and a “lock {store}” before it that is outside a transaction"
                    ));
                }
                return Some(());
            }
            Act::Fail => Instruction::Fail,
            Act::Reject => Instruction::Reject,
            Act::Crash if matches!(self.scope.at(self.block).kind, Kind::Load(_)) => {
                return self
                    .scope
                    .error(step.position, "Only a service has a process that can crash");
            }
            Act::Crash => Instruction::Crash,
            // Alternatives are compiled together, as a mix.
            Act::Skip | Act::Alternative(..) => return Some(()),
        };
        self.emit(instruction);
        Some(())
    }

    /// Compiles the steps that a jump leads to, and that the steps before them jump over.
    fn otherwise(&mut self, jump: usize, steps: &[Step]) -> Option<()> {
        let over = self.emit(Instruction::Jump(0));
        self.land(jump);
        self.steps(steps);
        self.land(over);
        Some(())
    }

    fn check_call(&mut self, call: &Call, position: Position) {
        let has_value = |it: &Request| {
            !matches!(
                it.query,
                Query::Broadcast(..)
                    | Query::Publish(..)
                    | Query::Scan(_)
                    | Query::LockTable
                    | Query::Invalidate
            )
        };
        let is_one_value = matches!(&call.requests[..], [only] if has_value(only));
        let no_value = || "A variable takes the result of one call, read, lock or write".into();
        self.scope.require(call.into.is_none() || is_one_value, position, no_value);
    }

    fn request(&mut self, request: &tree::Request) -> Option<Request> {
        use tree::Request as Asked;
        let block = request.block();
        let keywords: &[&str] = match request {
            Asked::Operation(_) => &["service", "broker", "external", "balancer"],
            Asked::Broadcast(_) => &["service", "external"],
            Asked::Read(..) | Asked::Write(_) => &["store", "cache"],
            Asked::Scan(..) | Asked::LockTable(_) | Asked::Lock { .. } => &["store"],
            Asked::Invalidate(_) => &["cache"],
        };
        let key = request.row().map_or(Expression::of(Operand::Key), |row| self.key(row));
        let edge = self.edge_to(keywords, block)?;
        let to = self.scope.edges[usize::from(edge)].to;
        let (reads, is_broker) = match &self.scope.at(to).kind {
            Kind::Store(store) => (Some(store.reads), false),
            kind => (None, matches!(kind, Kind::Broker(_))),
        };
        let is_in_transaction = reads.is_some() && self.is_in_transaction(to);
        if is_in_transaction {
            self.needs_primary(edge, block.position, "A transaction or a lock");
        }
        let source = |named: &Option<Source>| {
            named.or(reads.filter(|_| !is_in_transaction)).unwrap_or(Source::Primary)
        };
        let query = match request {
            Asked::Operation(call) | Asked::Broadcast(call) => {
                let (value, operation) =
                    (self.argument(call), self.scope.operation(to, &call.operation)?);
                match request {
                    _ if is_broker => Query::Publish(operation, value),
                    Asked::Broadcast(_) => Query::Broadcast(operation, value),
                    _ => Query::Operation(operation, value),
                }
            }
            Asked::Read(_, Some(_)) if reads.is_none() => {
                return self.scope.error(block.position, "A cache has no primary and no replicas");
            }
            Asked::Read(..) if reads.is_none() => Query::Get,
            Asked::Read(_, named) => Query::Read(source(named)),
            Asked::Scan(_, named) => Query::Scan(source(named)),
            Asked::Lock { shared, .. } => Query::Lock { is_shared: *shared },
            Asked::LockTable(_) => Query::LockTable,
            Asked::Write(write) if reads.is_none() => self.set(write)?,
            Asked::Write(write) => Query::Write(self.write(edge, write)),
            Asked::Invalidate(_) => Query::Invalidate,
        };
        Some(Request { edge, key, query, shared: self.shared(request) })
    }

    fn write(&mut self, edge: EdgeId, write: &tree::Write) -> Write {
        if write.if_unchanged || matches!(write.verb, Verb::Add | Verb::Insert) {
            self.needs_primary(edge, write.row.block.position, "A write that depends on the row");
        }
        let store = self.scope.edges[usize::from(edge)].to;
        let outbox = self.scope.tree.blocks[usize::from(store)].settings.optional(keys::OUTBOX);
        let outbox = outbox.map(|(block, operation)| tree::Call { block, operation, with: None });
        let mut events = Vec::new();
        for call in outbox.iter().chain(&write.publish) {
            let (value, event) =
                (self.argument(call), event(self.scope, store, &call.block, &call.operation));
            events.extend(event.map(|(edge, event)| (edge, event, value)));
        }
        let fact = write.fact.as_ref().map(|fact| self.fact(fact));
        let is_swept = fact.is_some()
            && self.scope.tree.sweeps().any(|(sweep, _)| sweep.store.text == write.row.block.text);
        self.scope.at_mut(store).facts.extend(fact.as_ref().map(|(fact, _)| *fact));
        Write {
            verb: write.verb,
            value: write.value.as_ref().map(|it| self.expression(it)),
            if_unchanged: write.if_unchanged,
            through: write.through.as_ref().and_then(|cache| self.edge_to(&["cache"], cache)),
            fact,
            is_swept,
            events,
        }
    }

    /// A change of a cache's own value.
    fn set(&mut self, write: &tree::Write) -> Option<Query> {
        if write.if_unchanged
            || write.through.is_some()
            || write.fact.is_some()
            || write.publish.is_some()
        {
            let message = "Only a write to a store can have if unchanged, through, fact or publish";
            return self.scope.error(write.row.block.position, message);
        }
        let value = write.value.as_ref().map(|it| self.expression(it));
        Some(Query::Set(write.verb, value.unwrap_or_default()))
    }

    fn needs_primary(&mut self, edge: EdgeId, position: Position, what: &str) {
        let store = self.scope.at(self.scope.edges[usize::from(edge)].to);
        if matches!(&store.kind, Kind::Store(it) if it.is_leaderless()) {
            let problem = format!("{what} needs a primary, and {} has none", store.name);
            self.scope.report(position, Message::with_advice(problem, "write mode=majority"));
        }
    }

    fn edge_to(&mut self, keywords: &[&str], name: &Name) -> Option<EdgeId> {
        let to = self.scope.block_of(keywords, name)?;
        if to == self.block {
            return self.scope.error(name.position, format!("{name} cannot call itself"));
        }
        Some(self.scope.edge(self.block, to))
    }

    fn key(&mut self, row: &tree::Row) -> Expression {
        row.key.as_ref().map_or(Expression::of(Operand::Key), |key| self.expression(key))
    }

    /// The value that a call passes: its own, or else that which the operation has got.
    fn argument(&mut self, call: &tree::Call) -> Expression {
        call.with.as_ref().map_or(Expression::of(Operand::Value), |it| self.expression(it))
    }

    fn fact(&mut self, fact: &tree::Fact) -> (FactId, Expression) {
        let amount = fact.amount.as_ref().map_or(Expression::constant(1), |it| self.expression(it));
        (self.scope.fact(&fact.name), amount)
    }

    fn assign(&mut self, name: &Name) -> u8 {
        let known = self.variables.iter().position(|it| *it == name.text);
        known.unwrap_or_else(|| {
            self.variables.push(name.text.clone());
            self.variables.len() - 1
        }) as u8
    }

    fn expression(&mut self, expression: &tree::Expression) -> Expression {
        let operand =
            |(is_negative, name): &(bool, Name)| Some((*is_negative, self.operand(name)?));
        let operands = expression.variables.iter().filter_map(operand).collect();
        Expression { operands, constant: expression.constant }
    }

    fn operand(&mut self, name: &Name) -> Option<Operand> {
        let own = self.variables.iter().position(|it| *it == name.text);
        let built_in = Operand::BUILT_IN.iter().find(|(known, _)| *known == name.text);
        let operand = own.map(|it| Operand::Variable(it as u8)).or(built_in.map(|it| it.1));
        operand.or_else(|| {
            let known =
                self.variables.iter().map(String::as_str).chain(Operand::BUILT_IN.map(|it| it.0));
            let message = Message::unknown("variable", &name.text, known);
            self.scope.error(name.position, message)
        })
    }
}

/// The requests that a step sends and awaits.
fn awaited(step: &Step) -> &[tree::Request] {
    if let Act::Call { requests, .. } = &step.act { requests } else { &[] }
}

/// The store in which a step takes a lock.
fn locked_store(step: &Step) -> Option<&Name> {
    awaited(step).iter().find(|request| request.is_lock()).map(tree::Request::block)
}

/// How many of these steps, from the first, form the transaction of a bare `lock`; 0 if the first takes no lock.
pub fn steps_under_lock(steps: &[Step]) -> usize {
    steps.first().and_then(locked_store).map_or(0, |_| implied_transaction(steps, &mut Vec::new()))
}

/// A lock outside a transaction begins one, which lasts until each locked row has its write or its `unlock`, or else
/// until the last of these steps. Returns the number of steps in it, and adds to the unlocks that count.
fn implied_transaction(steps: &[Step], unlocks: &mut Vec<Position>) -> usize {
    // Each store, and whether the lock is on the row of the request's key.
    let mut locked: Vec<(&str, bool)> = Vec::new();
    let is_own =
        |it: &tree::Request| matches!(it, tree::Request::Lock { row, .. } if row.key.is_none());
    for (index, step) in steps.iter().enumerate() {
        let lock = locked_store(step).map(|it| (&*it.text, awaited(step).iter().any(is_own)));
        locked.extend(lock.filter(|it| !(it.1 && locked.contains(it))));
        if let (Act::Unlock(store), None) = (&step.act, &step.guard)
            && locked.iter().any(|it| it.0 == store.text)
        {
            locked.retain(|it| it.0 != store.text);
            unlocks.push(step.position);
        }
        for request in awaited(step).iter().filter(|_| step.guard.is_none()) {
            if let tree::Request::Write(write) = request
                && let Some(lock) = locked.iter().position(|it| it.0 == write.row.block.text)
            {
                locked.remove(lock);
            }
        }
        if locked.is_empty() {
            return index + 1;
        }
    }
    steps.len()
}
