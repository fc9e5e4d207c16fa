//! Adds blocks, and calls between them.
//!
//! An arrow says little, so each pair of kinds has a usual meaning, which [`super::uses`] can then correct:
//!
//! | from | to | meaning |
//! |---|---|---|
//! | load | service, balancer | a mix of its operations |
//! | service | service, balancer | each operation calls the one of the same name, or else the first, unless that closes a cycle |
//! | service | store | the operations that change something write, and the others read |
//! | service | broker, external | the operations that change something publish, or call |
//! | balancer | service | a backend, which gets a share of the requests |
//! | cache | store, external | its callers ask the cache first |
//! | store | broker | an outbox |
//! | broker | service | a consumer |
//! | broker | anything else | a new consumer that calls it |
//!
//! An arrow that only has a meaning in the other direction is turned around.

use kernel::dist::Latency;
use kernel::time::Duration;

use super::operations::{append, new_operation};
use super::{Done, balancers, caches, find, forms, graph, mix, read, uses};
use crate::quantity::Delay;
use crate::text::tree::{Act, Block, Call, Kind, Name, Operation, Request, Step, Tree};

/// Adds a block, and connects it to another one if that has a meaning. Its keyword can be followed by a name and by
/// settings: `store db like=postgres`. Loads and balancers always get something to call.
pub fn add(tree: &mut Tree, statement: &str, beside: Option<&str>) -> Done {
    let beside = beside.map(|name| find(tree, name)).transpose()?;
    let new = declare(tree, statement)?;

    match tree.blocks[new].kind {
        Kind::Balancer => {
            let service = entrance(tree, beside, &[Kind::Service])?;
            called_operation(tree, service);
            balancers::put_in_front(tree, new, service)
        }
        Kind::Load | Kind::Cron => {
            let called = entrance(tree, beside, &[Kind::Balancer, Kind::Service])?;
            connect(tree, new, called)
        }
        kind => {
            // Beside a database, a second one is meant for the same service.
            let callers = beside.map(|block| graph::callers(tree, block)).unwrap_or_default();
            let connected = beside.into_iter().chain(callers).find_map(|from| {
                let mut tried = tree.clone();
                connect(&mut tried, from, new).is_ok().then_some(tried)
            });
            match connected {
                Some(connected) => *tree = connected,
                None if kind == Kind::Service => drop(called_operation(tree, new)),
                None => {}
            }
            Ok(())
        }
    }
}

/// The block of one of these kinds that takes new requests: the chosen one, the first, or else a new service.
fn entrance(tree: &mut Tree, chosen: Option<usize>, kinds: &[Kind]) -> Done<usize> {
    let takes_calls =
        |block: &Block| block.operations.is_empty() || block.callable_operations().next().is_some();
    let first = |kind: &Kind| {
        tree.blocks.iter().position(|block| block.kind == *kind && takes_calls(block))
    };
    let chosen = chosen.filter(|index| {
        kinds.contains(&tree.blocks[*index].kind) && takes_calls(&tree.blocks[*index])
    });

    match chosen.or_else(|| kinds.iter().find_map(first)) {
        Some(found) => Ok(found),
        None => declare(tree, "service api"),
    }
}

/// Adds a block under a name that is free, and returns its index.
fn declare(tree: &mut Tree, statement: &str) -> Done<usize> {
    let mut words = statement.splitn(3, ' ');
    let keyword = words.next().unwrap_or_default();
    let kind = Kind::of(keyword).ok_or_else(|| format!("There is no kind of block “{keyword}”"))?;
    let (name, rest) = match kind {
        Kind::Load => ("users", "open 20/s"),
        Kind::Cron => ("job", "every 5s"),
        Kind::Broker => ("events", ""),
        Kind::External => ("partner", "latency=50ms~"),
        _ => (kind.keyword(), ""),
    };
    let name = words.next().unwrap_or(name);
    let rest = words.next().unwrap_or(rest);

    let pairs = ('a'..='z').flat_map(|a| ('a'..='z').map(move |b| format!("{name}-{a}{b}")));
    let mut names =
        [name.into()].into_iter().chain(('b'..='z').map(|it| format!("{name}-{it}"))).chain(pairs);
    let name =
        names.find(|it| find(tree, it).is_err()).ok_or("There are too many blocks of this kind")?;

    tree.blocks.extend(read(&[&format!("{keyword} {name} {rest}")])?.blocks);
    find(tree, &name)
}

/// Why one block cannot call another, judged by their kinds.
fn refusal(from: &Block, to: &Block) -> Option<String> {
    let (caller, called) = (&from.name.text, &to.name.text);
    match (from.kind, to.kind) {
        _ if caller == called => Some(format!("{caller} cannot call itself")),
        (_, Kind::Load | Kind::Cron) => Some(format!("{called} is a load, and takes no calls")),
        (Kind::Load | Kind::Cron | Kind::Service, _)
        | (Kind::Broker, Kind::Service)
        | (Kind::Balancer, Kind::Service | Kind::External | Kind::Balancer)
        | (Kind::Store, Kind::Broker) => None,
        (Kind::Store, Kind::Store) => Some(format!(
            "{caller} does not call {called}: for a standby, give it a second replica"
        )),
        (Kind::Balancer, _) => {
            Some(format!("{caller} passes requests on to services, and {called} is none"))
        }
        _ => Some(format!("{caller} does not call {called}: only services and loads make calls")),
    }
}

/// Carries out an arrow from one block to another.
pub fn connect(tree: &mut Tree, from: usize, to: usize) -> Done {
    let (source, target) = (&tree.blocks[from], &tree.blocks[to]);
    let Some(reason) = refusal(source, target) else { return add_call(tree, from, to) };

    match (source.kind, target.kind) {
        _ if from == to => Err(reason),
        (Kind::Cache, Kind::Store | Kind::External) => caches::put_in_front(tree, from, to),
        (Kind::Store | Kind::External, Kind::Cache) => caches::put_in_front(tree, to, from),
        (Kind::Broker, kind) if !kind.is_load() => {
            let worker = declare(tree, "service worker")?;
            add_call(tree, from, worker)?;
            add_call(tree, worker, to)
        }
        (Kind::Balancer, kind) if !kind.is_load() => {
            let mut behind = tree.with_backends(&source.name.text).into_iter();
            let service = behind.find(|block| block.kind == Kind::Service).ok_or(reason)?;
            let service = find(tree, &service.name.text)?;
            add_call(tree, service, to)
        }
        _ if refusal(target, source).is_some() => Err(reason),
        _ if graph::callers(tree, from).contains(&to) => {
            Err(format!("{} already calls {}", target.name.text, source.name.text))
        }
        _ => add_call(tree, to, from),
    }
}

/// Adds an edge that the kinds of its ends allow.
fn add_call(tree: &mut Tree, from: usize, to: usize) -> Done {
    let called = tree.blocks[to].name.clone();
    if balancers::route_through(tree, from, to) {
        return Ok(());
    }

    match (tree.blocks[from].kind, tree.blocks[to].kind) {
        (Kind::Broker, _) => subscribe(tree, from, to),
        (Kind::Balancer, _) => return balancers::connect(tree, from, to),
        (Kind::Store, _) => {
            let event = format!("{}.{}", called.text, called_operation(tree, to));
            return forms::assign(&mut tree.blocks[from].settings, "outbox", &event);
        }
        (_, Kind::Cache) => caches::use_cache(tree, from, &called),
        (Kind::Load, Kind::Service | Kind::Balancer) => return mix::connect(tree, from, to),
        _ => {
            append(tree, from, Vec::new());
            uses::connect(tree, from, to);
        }
    }
    Ok(())
}

/// Makes a service consume the events of a broker. What it was drawn to do, and nothing calls, is done for each event.
fn subscribe(tree: &mut Tree, broker: usize, service: usize) {
    let event = called_operation(tree, broker);
    let broker = Some(tree.blocks[broker].name.clone());

    match unused_operation(tree, service) {
        Some(operation) => (operation.broker, operation.name) = (broker, Name::new(&event)),
        None => tree.blocks[service].operations.push(new_operation(broker, &event, vec![work(5)])),
    }
}

/// The only operation of a service that nothing calls yet.
pub fn unused_operation(tree: &mut Tree, service: usize) -> Option<&mut Operation> {
    let is_unused =
        tree.blocks[service].kind == Kind::Service && graph::callers(tree, service).is_empty();
    match &mut tree.blocks[service].operations[..] {
        [only] if is_unused && uses::serves_requests(only) => Some(only),
        _ => None,
    }
}

/// A step that calls an operation, or publishes an event.
pub fn call_operation(block: &Name, operation: &str) -> Step {
    let called = Call { block: block.clone(), operation: Name::new(operation), with: None };
    call(Request::Operation(called), None)
}

/// A step of work for so many milliseconds.
pub fn work(millis: u64) -> Step {
    let time = Latency::Fixed(Duration::millis(millis));
    Step::new(Act::Work(Delay::Latency(time)))
}

pub fn call(request: Request, via: Option<Name>) -> Step {
    Step::new(Act::Call { into: None, requests: vec![request], via, undo: None })
}

/// The name of the first operation or event of a block, or that of a new one.
pub fn first_operation(tree: &mut Tree, block: usize) -> String {
    let known = graph::operations(tree).remove(&tree.blocks[block].name.text);
    let new = if tree.blocks[block].kind == Kind::Broker { "sent" } else { "ask" };
    known.into_iter().flatten().next().unwrap_or(new.into())
}

/// The same, and a service that lacks it gets it.
pub fn called_operation(tree: &mut Tree, block: usize) -> String {
    let name = first_operation(tree, block);
    let Block { kind, operations, .. } = &mut tree.blocks[block];
    if *kind == Kind::Service && operations.iter().all(|it| it.broker.is_some()) {
        operations.push(new_operation(None, &name, vec![work(5)]));
    }
    name
}

/// The blocks that a block could call, without a cycle or a second subscription.
pub fn callable(tree: &mut Tree, name: &str) -> Vec<String> {
    let Ok(index) = find(tree, name) else { return Vec::new() };
    let (offered, event) = (graph::operations(tree), first_operation(tree, index));
    let from = &tree.blocks[index];
    let first = from.operations.first().filter(|it| it.broker.is_none());
    let waiting =
        first.map(|it| graph::waiting_for(tree, (name, &it.name.text))).unwrap_or_default();
    let is_possible = |to: &&Block| match (from.kind, to.kind) {
        (Kind::Balancer, _) => from.backends().iter().all(|backend| backend.text != to.name.text),
        (Kind::Broker, _) => !to.operations.iter().any(|it| {
            it.name.text == event && it.broker.as_ref().is_some_and(|it| it.text == name)
        }),
        _ => {
            let called = offered.get(&to.name.text).and_then(|it| it.first());
            called.is_none_or(|it| !waiting.contains(&(to.name.text.as_str(), it.as_str())))
        }
    };
    let blocks = tree.blocks.iter().filter(|to| refusal(from, to).is_none());
    blocks.filter(is_possible).map(|it| it.name.text.clone()).collect()
}
