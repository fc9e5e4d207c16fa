//! Writes the statements of a design in their canonical form.
//!
//! Blocks come first, in the order of their declaration, then edges that have a policy, then promises.
//! Defaults are left out.

use std::fmt::Write;

use crate::blueprint::{
    Act, Arrivals, Balance, Block, BlockKind, Blueprint, Keys, Mode, Order, Policy, Priority,
    Promise, Step, Target, Trip,
};
use crate::language::defaults;
use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::value::Value;
use pattern::view::join;

/// The statements of a design, each as a line.
pub fn statements(design: &Blueprint) -> Vec<String> {
    let mut lines = Vec::new();
    for block in &design.blocks {
        lines.push(declaration(design, block));
        let word = match block.kind {
            BlockKind::Load(_) => "do".to_string(),
            BlockKind::Service => "on ".to_string(),
            _ => continue,
        };
        for operation in &block.operations {
            let name = if block.is_load() { "" } else { &operation.name };
            let colon = if block.is_load() { "" } else { ":" };
            let steps = join(operation.steps.iter().map(|it| step(design, it)), "; ");
            lines.push(format!("  {word}{name}{colon} {steps}"));
        }
    }
    for edge in design.edges.iter().filter(|edge| edge.policy != Policy::PLAIN) {
        let name = |block: u8| &design.blocks[usize::from(block)].name;
        lines.push(format!("edge {}>{}{}", name(edge.from), name(edge.to), policy(&edge.policy)));
    }
    if design.recovery != defaults::RECOVERY {
        lines.push(format!("promise recovers within {}", design.recovery));
    }
    lines.extend(design.promises.iter().map(|it| format!("promise {}", promise(design, it))));
    lines
}

fn declaration(design: &Blueprint, block: &Block) -> String {
    let name = &block.name;
    let mut line = match &block.kind {
        BlockKind::Load(Arrivals::Open(rate)) => format!("load {name} open {rate}"),
        BlockKind::Load(Arrivals::Every(span)) => format!("load {name} every {span}"),
        BlockKind::Load(Arrivals::Closed(users, think)) => {
            format!("load {name} closed {users} think={think}")
        }
        BlockKind::Service => format!("service {name}"),
        BlockKind::External(latency, errors) => {
            let mut line = format!("external {name} latency={latency}");
            setting(&mut line, "errors", errors, &Ppm(0));
            line
        }
        BlockKind::Store(read, write, unique) => {
            let mut line = format!("store {name}");
            setting(&mut line, "read", read, &defaults::READ);
            setting(&mut line, "write", write, &defaults::WRITE);
            if *unique {
                line.push_str(" unique");
            }
            if let Some(Step { act: Act::Post(events), .. }) = block.operations[1].steps.last() {
                let event = events.iter().map(|event| call(design, *event));
                let _ = write!(line, " outbox={}", join(event, ""));
            }
            line
        }
        BlockKind::Cache { latency, lifetime, size, single_flight, early, sliding } => {
            let mut line = format!("cache {name} lifetime={lifetime}");
            setting(&mut line, "latency", latency, &defaults::READ);
            setting(&mut line, "size", size, &defaults::KEYS);
            setting(&mut line, "early", early, &Duration::ZERO);
            if *single_flight {
                line.push_str(" single-flight");
            }
            if *sliding {
                line.push_str(" sliding");
            }
            line
        }
        BlockKind::Broker(latency) => {
            let mut line = format!("broker {name}");
            setting(&mut line, "latency", latency, &defaults::READ);
            line
        }
    };
    if block.is_load() {
        setting(&mut line, "keys", &block.keys, &Keys::Uniform(1));
        setting(&mut line, "priority", &block.priority.word(), &Priority::High.word());
    }
    setting(&mut line, "replicas", &block.replicas, &1);
    setting(&mut line, "mode", &block.mode.word(), &Mode::Async.word());
    setting(&mut line, "lag", &block.lag, &defaults::LAG);
    setting(&mut line, "workers", &block.workers, &defaults::workers(&block.kind));
    setting(&mut line, "queue", &block.queue, &defaults::QUEUE);
    setting(&mut line, "order", &block.order.word(), &Order::Fifo.word());
    setting(&mut line, "slowdown", &block.slowdown, &Ppm(0));
    setting(&mut line, "warmup", &block.warmup, &Duration::ZERO);
    if let Some(silence) = block.leader {
        let _ = write!(line, " leader={silence}");
    }
    if block.fencing {
        line.push_str(" fencing");
    }
    if let Some(limit) = block.limit {
        let _ = write!(line, " limit={limit}");
    }
    if block.asynchronous {
        line.push_str(" async");
    }
    if let Some(measured) = block.measured {
        let _ = write!(line, " measured={measured}");
    }
    line
}

/// Adds a setting unless it has its default.
fn setting<T: PartialEq + std::fmt::Display>(line: &mut String, key: &str, value: &T, default: &T) {
    if value != default {
        // Writing to a string cannot fail.
        let _ = write!(line, " {key}={value}");
    }
}

fn step(design: &Blueprint, step: &Step) -> String {
    let mut line = match &step.act {
        Act::Work(delay) => format!("work {delay}"),
        Act::Call(targets) => join(targets.iter().map(|it| call(design, *it)), " & "),
        Act::Fact(fact, 1) => format!("fact {}", design.facts[usize::from(*fact)]),
        Act::Fact(fact, amount) => format!("fact {} {amount}", design.facts[usize::from(*fact)]),
        Act::Fail => "fail".into(),
        // Only built-in operations have these, which are not written.
        Act::Insert
        | Act::Fence
        | Act::Replicate(_)
        | Act::Lock
        | Act::Hold
        | Act::Unlock
        | Act::Post(_)
        | Act::Lookup
        | Act::Fill => String::new(),
    };
    if let Some((cache, _)) = step.cache {
        let _ = write!(line, " via {}", design.blocks[usize::from(cache.block)].name);
    }
    // What undoes a lock goes without saying.
    if let Some(undo) = step.undo.filter(|_| !line.starts_with("lock ")) {
        let _ = write!(line, " undo {}", call(design, undo));
    }
    if step.share != Ppm::ONE {
        let _ = write!(line, " {} {}", if step.steady { "for" } else { "if" }, step.share);
    }
    line
}

/// A call: `pay.charge`, or `write orders` for a store.
pub fn call(design: &Blueprint, target: Target) -> String {
    let block = &design.blocks[usize::from(target.block)];
    let operation = &block.operations[usize::from(target.operation)].name;
    match block.kind {
        BlockKind::Store(..) => format!("{operation} {}", block.name),
        // An event that the block receives.
        _ if operation.contains('.') => operation.clone(),
        _ => format!("{}.{operation}", block.name),
    }
}

fn policy(policy: &Policy) -> String {
    let mut line = String::new();
    setting(&mut line, "timeout", &policy.timeout, &Policy::PLAIN.timeout);
    setting(&mut line, "retry", &policy.retries, &0);
    if policy.backoff != Policy::BACKOFF {
        let backoff = policy.backoff;
        let _ = write!(
            line,
            " backoff={}({})",
            backoff.strategy.word(),
            Value::Range(backoff.base, backoff.cap)
        );
    }
    if let Some(budget) = policy.budget {
        let _ = write!(line, " budget={budget}");
    }
    if let Some(Trip { failures, calls, reset }) = policy.breaker {
        let _ = write!(line, " breaker={failures}/{calls}/{reset}");
    }
    if let Some(hedge) = policy.hedge {
        let _ = write!(line, " hedge={hedge}");
    }
    setting(&mut line, "balance", &policy.balance.word(), &Balance::RoundRobin.word());
    if let Some(check) = policy.check {
        let _ = write!(line, " check={check}");
    }
    if let Some(time) = policy.slow_start {
        let _ = write!(line, " slow-start={time}");
    }
    if let Some(throttle) = policy.throttle {
        let _ = write!(line, " throttle={throttle}");
    }
    if policy.idempotent {
        line.push_str(" idempotent");
    }
    line
}

fn promise(design: &Blueprint, promise: &Promise) -> String {
    let fact = |fact: &u8| &design.facts[usize::from(*fact)];
    match promise {
        Promise::Once(it) => format!("{} at most once", fact(it)),
        Promise::Leads(a, b, within) => format!("{} => {} within {within}", fact(a), fact(b)),
        Promise::Equal(a, b, within) => format!("{} = {} within {within}", fact(a), fact(b)),
        Promise::Never(a, b) => format!("never {} and {}", fact(a), fact(b)),
        Promise::Answered(load, within, share) => {
            let load = &design.blocks[usize::from(*load)].name;
            format!("{load} answered within {within} for {share}")
        }
        Promise::OwnWrites(store) => {
            format!("own writes are read from {}", design.blocks[usize::from(*store)].name)
        }
        Promise::NoOldLeader(store) => {
            format!("no old leader overwrites {}", design.blocks[usize::from(*store)].name)
        }
    }
}
