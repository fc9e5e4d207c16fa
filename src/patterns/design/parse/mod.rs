//! Reads the statements of a design.
//!
//! ```text
//! load users open 80/s
//!   do api.checkout
//! service api replicas=2 workers=32 queue=64
//!   on checkout: work 2..5ms; pay.charge undo pay.refund; write orders; fact placed
//! service pay
//!   on charge: bank.transfer; fact charged
//!   on refund: bank.transfer; fact refunded
//! external bank latency=80ms~ errors=0.1%
//! store orders write=8ms~
//! edge api>pay timeout=800ms retry=2 budget=10% breaker=50%/20/5s
//! promise charged at most once
//! promise users answered within 2s for 99%
//! ```
//!
//! Blocks can be used before they are declared. So the statements are read three times: for the
//! blocks and the names of their operations, for the steps, and for what is said about these.

mod relations;
mod values;

use crate::blueprint::{
    Act, Arrivals, Block, BlockKind, Blueprint, Edge, Mode, Operation, Order, Policy, Priority,
    Step, Target, UNLOCK, WRITE,
};
use crate::delay::Delay;
use crate::language::{STATEMENTS, defaults, limits};
use crate::settings;
use kernel::action::Ppm;
use pattern::declare::StatementError;
use run::syntax::{SyntaxError, Token, Tokens, unknown, unknown_name_error};
use values::{
    is_on, pieces, read_arrivals, read_choice, read_count, read_keys, read_share, read_span,
    read_times, valid_name, within,
};

/// The keywords that declare blocks.
const KINDS: [&str; 6] = ["load", "service", "external", "store", "cache", "broker"];

type Read<T> = Result<T, SyntaxError>;

/// Reads a design.
pub fn parse(lines: &[&str]) -> Result<Blueprint, StatementError> {
    let mut reader = Reader::default();
    reader.design.recovery = defaults::RECOVERY;
    each(lines, |_, line| reader.declare(line))?;
    reader.block = None;
    each(lines, |nth, line| reader.define(nth, line))?;
    each(lines, |_, line| reader.relate(line))?;
    reader.check().map_err(|(statement, message)| StatementError { statement, at: 0, message })?;
    Ok(reader.design)
}

fn each(
    lines: &[&str],
    mut read: impl FnMut(usize, &str) -> Read<()>,
) -> Result<(), StatementError> {
    for (statement, line) in lines.iter().enumerate() {
        read(statement, line).map_err(|SyntaxError { at, message }| StatementError {
            statement,
            at,
            message,
        })?;
    }
    Ok(())
}

#[derive(Default)]
struct Reader {
    design: Blueprint,
    /// The block of the last statement that declared one.
    block: Option<usize>,
    /// The statement of each operation, in the order of the blocks and operations.
    operations: Vec<(u8, u8, usize)>,
}

impl Reader {
    /// Reads blocks, and the names of operations.
    fn declare(&mut self, line: &str) -> Read<()> {
        let mut words = Tokens::of(line);
        let keyword = words.word("a statement")?;
        match keyword.text {
            word if KINDS.contains(&word) => {
                let block = self.read_block(keyword, &mut words)?;
                self.design.blocks.push(block);
            }
            "do" | "on" => {
                let name = match keyword.text {
                    "on" => Some(words.word("the name of an operation")?),
                    _ => None,
                };
                let block = self.design.blocks.last_mut();
                let wanted = if name.is_some() { "service" } else { "load" };
                let fits = |block: &&mut Block| match block.kind {
                    BlockKind::Load(_) => name.is_none(),
                    BlockKind::Service => name.is_some(),
                    _ => false,
                };
                let block = block.filter(fits).ok_or_else(|| {
                    keyword.mistake(format!("“{}” belongs below a {wanted}", keyword.text))
                })?;
                let name = match name {
                    None if !block.operations.is_empty() => {
                        return Err(keyword.mistake(format!("{} has a “do” already", block.name)));
                    }
                    None => String::new(),
                    Some(word) => {
                        let word = Token { text: word.text.trim_end_matches(':'), ..word };
                        match word.split('.') {
                            Some((broker, event)) => {
                                format!("{}.{}", valid_name(broker)?, valid_name(event)?)
                            }
                            None => valid_name(word)?,
                        }
                    }
                };
                if block.operations.iter().any(|it| it.name == name) {
                    return Err(keyword.mistake(format!("{} has “{name}” already", block.name)));
                }
                within(block.operations.len(), "operations", keyword)?;
                block.operations.push(Operation { name, steps: Vec::new() });
            }
            "edge" | "promise" => {}
            _ => return Err(unknown(keyword, "statement", STATEMENTS.iter().map(|it| it.word()))),
        }
        Ok(())
    }

    fn read_block(&self, keyword: Token, words: &mut Tokens) -> Read<Block> {
        let word = words.word("a name")?;
        let name = valid_name(word)?;
        if self.design.blocks.iter().any(|block| block.name == name) {
            return Err(word.mistake(format!("There is a block {} already", word.quoted())));
        }
        if self.design.blocks.len() >= limits::BLOCKS {
            return Err(word.mistake(format!("A design has at most {} blocks", limits::BLOCKS)));
        }
        let kind = match keyword.text {
            "load" => BlockKind::Load(read_arrivals(words)?),
            "service" => BlockKind::Service,
            "external" => BlockKind::External(Delay::NONE, Ppm(0)),
            "broker" => BlockKind::Broker(defaults::READ),
            "cache" => BlockKind::CACHE,
            _ => BlockKind::Store(defaults::READ, defaults::WRITE, false),
        };
        let mut block = Block::new(name, kind);
        while !words.is_empty() {
            let word = words.word("a setting")?;
            let (key, value) = word.split('=').unwrap_or((word, Token { text: "", ..word }));
            match (key.text, &mut block.kind) {
                ("think", BlockKind::Load(Arrivals::Closed(_, think))) => *think = value.parse()?,
                ("latency", BlockKind::External(latency, _)) => *latency = value.parse()?,
                ("errors", BlockKind::External(_, errors)) => *errors = read_share(value)?,
                ("read", BlockKind::Store(read, ..)) => *read = value.parse()?,
                ("write", BlockKind::Store(_, write, _)) => *write = value.parse()?,
                ("unique", BlockKind::Store(.., unique)) => *unique = is_on(value),
                ("keys", BlockKind::Load(_)) => block.keys = read_keys(value)?,
                ("priority", BlockKind::Load(_)) => {
                    block.priority =
                        read_choice(value, "priority", Priority::ALL, Priority::WORDS)?;
                }
                ("slowdown", BlockKind::Service) => block.slowdown = read_share(value)?,
                ("warmup", BlockKind::Service) => block.warmup = read_span(value)?,
                ("leader", BlockKind::Service) => block.leader = Some(read_span(value)?),
                ("fencing", BlockKind::Store(..)) => block.fencing = is_on(value),
                ("mode", BlockKind::Store(..)) => {
                    block.mode = read_choice(value, "mode", Mode::ALL, Mode::WORDS)?;
                }
                ("lag", BlockKind::Store(..)) => block.lag = read_span(value)?,
                ("limit", BlockKind::Service) => block.limit = Some(value.parse()?),
                ("async", BlockKind::Service) => block.asynchronous = is_on(value),
                ("measured", BlockKind::Service) => block.measured = Some(read_times(value)?),
                // The broker may be declared below, so the event is read with the steps.
                ("outbox", BlockKind::Store(..)) => {}
                ("latency", BlockKind::Broker(latency) | BlockKind::Cache { latency, .. }) => {
                    *latency = value.parse()?;
                }
                ("lifetime", BlockKind::Cache { lifetime, .. }) => *lifetime = value.parse()?,
                ("size", BlockKind::Cache { size, .. }) => {
                    *size = read_count(value, 1..=limits::COUNT)?
                }
                ("early", BlockKind::Cache { early, .. }) => *early = read_span(value)?,
                ("single-flight", BlockKind::Cache { single_flight, .. }) => {
                    *single_flight = is_on(value)
                }
                ("sliding", BlockKind::Cache { sliding, .. }) => *sliding = is_on(value),
                ("replicas", BlockKind::Store(..)) => {
                    block.replicas = read_count(value, 1..=limits::REPLICAS)?;
                }
                ("replicas", BlockKind::Service | BlockKind::External(..)) => {
                    block.replicas = read_count(value, 1..=200)?;
                }
                ("workers", BlockKind::Service | BlockKind::Store(..)) => {
                    block.workers = read_count(value, 1..=limits::COUNT)?;
                }
                ("queue", BlockKind::Service | BlockKind::Store(..)) => {
                    block.queue = read_count(value, 0..=limits::COUNT)?;
                }
                ("order", BlockKind::Service | BlockKind::Store(..)) => {
                    block.order = read_choice(value, "order", Order::ALL, Order::WORDS)?;
                }
                _ => {
                    let think = matches!(block.kind, BlockKind::Load(Arrivals::Closed(..)));
                    let known = settings::keys(keyword.text).filter(|key| think || *key != "think");
                    return Err(unknown(key, "setting", known));
                }
            }
        }
        if matches!(block.kind, BlockKind::Store(.., true)) && block.mode == Mode::Quorum {
            let wrong = "Rows can only be unique if there is a primary: write mode=sync";
            return Err(word.mistake(wrong));
        }
        if block.fencing && block.replicas > 1 {
            return Err(word.mistake("Only a store without replicas can refuse old leaders"));
        }
        block.operations = match block.kind {
            BlockKind::Store(read, write, unique) => {
                let copied = |writes| (block.replicas > 1).then_some(Act::Replicate(writes));
                let insert = unique.then_some(Act::Insert);
                let lock = [Act::Lock, Act::Work(read), Act::Hold, Act::Unlock];
                let writes = [Act::Fence].into_iter().chain(insert).chain([Act::Unlock]);
                let writes = writes.chain(copied(true));
                vec![
                    work("read", read, copied(false)),
                    work("write", write, writes),
                    Operation { name: "lock".into(), steps: lock.map(always).into() },
                    Operation { name: "unlock".into(), steps: vec![always(Act::Unlock)] },
                ]
            }
            BlockKind::Cache { latency, .. } => {
                vec![work("get", latency, Some(Act::Lookup)), work("put", latency, Some(Act::Fill))]
            }
            _ => Vec::new(),
        };
        Ok(block)
    }

    /// Reads the steps of operations.
    fn define(&mut self, nth: usize, line: &str) -> Read<()> {
        let mut words = Tokens::of(line);
        let keyword = words.word("a statement")?;
        if KINDS.contains(&keyword.text) {
            self.block = Some(self.block.map_or(0, |block| block + 1));
            while !words.is_empty() {
                let word = words.word("a setting")?;
                if let Some((Token { text: "outbox", .. }, event)) = word.split('=') {
                    let store = self.block.unwrap_or_default();
                    let event = self.read_call(store, &[event], word)?;
                    if !matches!(
                        self.design.blocks[usize::from(event.block)].kind,
                        BlockKind::Broker(_)
                    ) {
                        return Err(word.mistake(
                            "An outbox needs a broker and an event: outbox=events.placed",
                        ));
                    }
                    self.design.blocks[store].operations[usize::from(WRITE)]
                        .steps
                        .push(always(Act::Post(vec![event])));
                }
            }
        }
        if !matches!(keyword.text, "do" | "on") {
            return Ok(());
        }
        let from = self.block.unwrap_or_default();
        let last = match keyword.text {
            "on" => words.word("the name of an operation")?,
            _ => keyword,
        };
        let name = if keyword.text == "on" { last.text.trim_end_matches(':') } else { "" };
        let start = last.at + last.text.len();
        // What is locked, and the call that ends the transaction.
        let mut locked: Vec<(Token, Target)> = Vec::new();
        let mut steps = Vec::new();
        for piece in pieces(Token { text: &line[start..], at: start }, ';') {
            within(steps.len(), "steps", piece)?;
            let step = self.read_step(from, piece)?;
            if let (Act::Call(targets), Ppm::ONE) = (&step.act, step.share) {
                locked.retain(|(_, write)| !targets.contains(write));
            }
            if let Some(unlock) = step.undo.filter(|_| piece.text.starts_with("lock ")) {
                locked.push((piece, Target { operation: WRITE, ..unlock }));
            }
            steps.push(step);
        }
        if let Some((lock, _)) = locked.first() {
            return Err(lock
                .mistake("The row stays locked until it is written: add a write behind the lock"));
        }
        let block = &mut self.design.blocks[from];
        let index = block.operations.iter().position(|it| it.name == name).unwrap_or_default();
        block.operations[index].steps = steps;
        self.operations.push((from as u8, index as u8, nth));
        match (Token { text: name, ..last }).split('.') {
            Some((broker, event)) => self.subscribe(broker, event, (from, index)),
            None => Ok(()),
        }
    }

    /// An operation receives the events of a broker.
    fn subscribe(
        &mut self,
        broker: Token,
        event: Token,
        (block, operation): (usize, usize),
    ) -> Read<()> {
        let from = self.find_block(broker)?;
        let BlockKind::Broker(latency) = self.design.blocks[from].kind else {
            return Err(
                broker.mistake(format!("{} is no broker, and sends no events", broker.text))
            );
        };
        let topic = self.topic(from, event, latency)?;
        let edge = self.edge(from, block);
        let target = Target { block: block as u8, operation: operation as u8, edge };
        let steps = &mut self.design.blocks[from].operations[topic].steps;
        if let Some(Step { act: Act::Post(targets), .. }) = steps.last_mut() {
            targets.push(target);
        }
        Ok(())
    }

    /// The index of an event of a broker, which exists from its first use on.
    fn topic(&mut self, broker: usize, event: Token, latency: Delay) -> Read<usize> {
        let operations = &mut self.design.blocks[broker].operations;
        if let Some(known) = operations.iter().position(|it| it.name == event.text) {
            return Ok(known);
        }
        within(operations.len(), "events", event)?;
        operations.push(work(&valid_name(event)?, latency, Some(Act::Post(Vec::new()))));
        Ok(operations.len() - 1)
    }

    /// The index of the edge between two blocks.
    fn edge(&mut self, from: usize, to: usize) -> u8 {
        let (from, to) = (from as u8, to as u8);
        let edges = &mut self.design.edges;
        let known = edges.iter().position(|edge| (edge.from, edge.to) == (from, to));
        let edge = known.unwrap_or_else(|| {
            edges.push(Edge { from, to, policy: Policy::PLAIN });
            edges.len() - 1
        });
        edge as u8
    }

    fn read_step(&mut self, from: usize, piece: Token) -> Read<Step> {
        let mut words: Vec<Token> = pieces(piece, ' ');
        words.retain(|word| !word.text.is_empty());
        let Some(first) = words.first().copied() else {
            return Err(piece.mistake("Expected a step here, like work 5ms"));
        };
        let (mut share, mut steady) = (Ppm::ONE, false);
        if let [.., keyword, value] = words[..]
            && matches!(keyword.text, "if" | "for")
        {
            (share, steady) = (read_share(value)?, keyword.text == "for");
            words.truncate(words.len() - 2);
        }
        let cache = match words.iter().position(|word| word.text == "via") {
            None => None,
            Some(index) => {
                let name = words.get(index + 1).copied();
                let name =
                    name.ok_or_else(|| words[index].mistake("Expected a cache after via"))?;
                let cache = self.find_block(name)?;
                if !matches!(self.design.blocks[cache].kind, BlockKind::Cache { .. }) {
                    return Err(name.mistake(format!("{} is no cache", name.text)));
                }
                let (block, edge) = (cache as u8, self.edge(from, cache));
                let get = Target { block, operation: 0, edge };
                words.drain(index..index + 2);
                Some((get, Target { operation: 1, ..get }))
            }
        };
        let mut undo = match words.iter().position(|word| word.text == "undo") {
            None => None,
            Some(index) => {
                let undo = self.read_call(from, &words[index + 1..], words[index])?;
                words.truncate(index);
                Some(undo)
            }
        };
        let act = match (first.text, &words[..]) {
            ("work", [_, delay]) => Act::Work(delay.parse()?),
            ("fail", [_]) => Act::Fail,
            ("fact", [_, name]) => Act::Fact(self.fact(*name)?, 1),
            ("fact", [_, name, amount]) => {
                let value =
                    amount.text.parse().ok().filter(|it| (-1_000_000..=1_000_000).contains(it));
                let wrong = || amount.mistake("An amount is a whole number up to 1000000");
                Act::Fact(self.fact(*name)?, value.ok_or_else(wrong)?)
            }
            ("lock", [_, store]) if undo.is_none() && cache.is_none() => {
                let lock = self.read_call(from, &words, first)?;
                if self.design.blocks[usize::from(lock.block)].replicas > 1 {
                    return Err(
                        store.mistake("A row can only be locked in a store without replicas")
                    );
                }
                undo = Some(Target { operation: UNLOCK, ..lock });
                Act::Call(vec![lock])
            }
            ("work" | "fail" | "fact" | "lock", _) => {
                return Err(first.mistake(
                    "Write a step like work 5ms, fact paid, fact paid 100, lock orders, or fail",
                ));
            }
            _ => {
                let mut targets = Vec::new();
                for call in words.split(|word| word.text == "&") {
                    within(targets.len(), "calls at the same time", first)?;
                    targets.push(self.read_call(from, call, first)?);
                }
                Act::Call(targets)
            }
        };
        if (undo.is_some() || cache.is_some()) && !matches!(act, Act::Call(_)) {
            return Err(first.mistake("Only a call can be undone, or go via a cache"));
        }
        Ok(Step { act, cache, undo, share, steady })
    }

    /// Reads `pay.charge`, `read orders` or `write orders`.
    fn read_call(&mut self, from: usize, words: &[Token], before: Token) -> Read<Target> {
        let (block, operation) = match words {
            [call] => call.split('.').ok_or_else(|| {
                call.mistake(format!(
                    "Expected a step like work 5ms or pay.charge, not {}",
                    call.quoted()
                ))
            })?,
            [verb, store] if matches!(verb.text, "read" | "write") => (*store, *verb),
            // Only as a step of its own.
            [verb, store] if verb.text == "lock" && verb.at == before.at => (*store, *verb),
            [] => return Err(before.mistake("Expected a call here, like pay.charge")),
            [first, ..] => return Err(first.mistake("Expected one call here, like pay.charge")),
        };
        let to = self.find_block(block)?;
        let called = &mut self.design.blocks[to];
        let known = called.operations.iter().position(|it| it.name == operation.text);
        let index = match (known, called.kind) {
            (_, BlockKind::Load(_)) => {
                return Err(block.mistake(format!("{} is a load, and takes no calls", called.name)));
            }
            (Some(index), _) => index,
            (None, BlockKind::Broker(latency)) => self.topic(to, operation, latency)?,
            // The operations of an external service are not declared.
            (None, BlockKind::External(latency, _)) => {
                within(called.operations.len(), "operations", operation)?;
                let name = valid_name(operation)?;
                called.operations.push(work(&name, latency, None));
                called.operations.len() - 1
            }
            (None, _) => {
                let known = called.operations.iter().map(|it| it.name.as_str());
                let what = format!("operation of {}", called.name);
                return Err(operation.mistake(unknown_name_error(&what, operation.text, known)));
            }
        };
        if to == from {
            return Err(block.mistake(format!("{} cannot call itself", block.text)));
        }
        Ok(Target { block: to as u8, operation: index as u8, edge: self.edge(from, to) })
    }

    fn find_block(&self, word: Token) -> Read<usize> {
        let blocks = &self.design.blocks;
        let found = blocks.iter().position(|block| block.name == word.text);
        found.ok_or_else(|| unknown(word, "block", blocks.iter().map(|block| block.name.as_str())))
    }

    /// The index of a fact, which exists from its first step on.
    fn fact(&mut self, word: Token) -> Read<u8> {
        let facts = &mut self.design.facts;
        let known = facts.iter().position(|fact| fact == word.text);
        if known.is_none() {
            within(facts.len(), "facts", word)?;
            facts.push(valid_name(word)?);
        }
        Ok(known.unwrap_or(facts.len() - 1) as u8)
    }

    /// Checks the design as a whole. The error has the statement that it is about.
    fn check(&self) -> Result<(), (usize, String)> {
        let Blueprint { blocks, .. } = &self.design;
        let mut seen = Vec::new();
        for (block, operation, statement) in &self.operations {
            let Some(circle) = self.circle((*block, *operation), &mut Vec::new(), &mut seen) else {
                continue;
            };
            let name = |(block, operation): &(u8, u8)| {
                let block = &self.design.blocks[usize::from(*block)];
                format!("{}.{}", block.name, block.operations[usize::from(*operation)].name)
            };
            let names: Vec<String> = circle.iter().chain(circle.first()).map(name).collect();
            let on = self.operations.iter().find(|it| (it.0, it.1) == circle[0]);
            let circle = names.join(" → ");
            let message =
                format!("These calls never end, because each waits for the next: {circle}");
            return Err((on.map_or(*statement, |it| it.2), message));
        }
        if self.design.edges.len() > limits::EDGES {
            return Err((
                0,
                format!("At most {} pairs of blocks can call each other", limits::EDGES),
            ));
        }
        if let Some(idle) = blocks.iter().find(|it| it.is_load() && it.operations.is_empty()) {
            return Err((0, format!("{} does nothing: write do and a call below it", idle.name)));
        }
        if !blocks.iter().any(Block::is_load) {
            return Err((0, "A design needs a load, like load users open 80/s".into()));
        }
        let nodes: u32 = blocks.iter().map(|block| u32::from(block.replicas)).sum();
        if nodes > limits::NODES {
            return Err((
                0,
                format!("This design has {nodes} nodes, {} are allowed", limits::NODES),
            ));
        }
        Ok(())
    }

    /// The operations that call each other in a circle, if one of them is reached from an operation. Those that
    /// were seen before lead to none.
    fn circle(
        &self,
        at: (u8, u8),
        path: &mut Vec<(u8, u8)>,
        seen: &mut Vec<(u8, u8)>,
    ) -> Option<Vec<(u8, u8)>> {
        if let Some(start) = path.iter().position(|it| *it == at) {
            return Some(path[start..].to_vec());
        }
        if seen.contains(&at) {
            return None;
        }
        seen.push(at);
        path.push(at);
        let target = Target { block: at.0, operation: at.1, edge: 0 };
        let calls = self.design.steps(target).iter().flat_map(|step| {
            let called: &[Target] = if let Act::Call(targets) = &step.act { targets } else { &[] };
            called.iter().chain(&step.undo)
        });
        let circle =
            calls.into_iter().find_map(|it| self.circle((it.block, it.operation), path, seen));
        path.pop();
        circle
    }
}

/// A step that happens for every request.
pub fn always(act: Act) -> Step {
    Step { act, cache: None, undo: None, share: Ppm::ONE, steady: false }
}

/// An operation of a built-in block: some work, and what follows it.
pub fn work(name: &str, delay: Delay, after: impl IntoIterator<Item = Act>) -> Operation {
    let steps = [Act::Work(delay)].into_iter().chain(after).map(always).collect();
    Operation { name: name.into(), steps }
}
