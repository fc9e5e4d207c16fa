//! A design as a graph, with the metrics by which cures are sized.

use std::fmt::Display;

use kernel::ids::NodeId;
use kernel::time::Duration;
use language::edit::{self, Callee, Edit, Evidence, OperationPath, Rewrite, Target, setting};
use language::keys::{self, Key};
use pattern::statistics::{Phase, Statistics};

use crate::editor::graph;
use crate::model::{Model, Store};
use crate::quantity::Span;
use crate::runtime::failure::Reason;
use crate::text::settings::{FromValue, Settings};
use crate::text::tree::{Act, Block, Claim, Kind, Operation, Request, Step, Tree};

/// For a survey that is only about the structure of a design.
pub const NO_RUNS: Evidence = Evidence { property: 0, faulty: &[], failing: &[], healthy: &[] };

pub struct Survey<'a> {
    pub tree: &'a Tree,
    pub parts: Vec<Part<'a>>,
    pub links: Vec<Link<'a>>,
    /// The broken promise; `None` for recovery.
    pub claim: Option<&'a Claim>,
}

/// The metrics of a block or an edge, with the faults and without them.
#[derive(Clone, Copy)]
pub struct Metrics<'a> {
    pub failing: &'a Statistics,
    pub healthy: &'a Statistics,
}

/// A block.
#[derive(Clone, Copy)]
pub struct Part<'a> {
    pub block: &'a Block,
    pub metrics: Metrics<'a>,
    /// Whether an action has named one of its nodes.
    pub is_faulty: bool,
}

/// An edge, with or without a statement.
pub struct Link<'a> {
    pub from: Part<'a>,
    pub to: Part<'a>,
    pub settings: Settings,
    pub metrics: Metrics<'a>,
}

/// An operation with its block.
#[derive(Clone, Copy)]
pub struct Handler<'a> {
    pub part: Part<'a>,
    pub operation: &'a Operation,
}

impl<'a> Survey<'a> {
    /// `idle` stands for the metrics of a part that has none.
    pub fn new(
        tree: &'a Tree,
        model: &Model,
        claim: Option<&'a Claim>,
        evidence: &Evidence<'a>,
        idle: &'a Statistics,
    ) -> Survey<'a> {
        let metrics = |name: &str| {
            let [failing, healthy] = [evidence.failing, evidence.healthy]
                .map(|all| all.iter().find(|it| it.name == name).unwrap_or(idle));
            Metrics { failing, healthy }
        };
        let part = |block: &'a Block| {
            let is_own = |node: &NodeId| model.block_of(*node).name == block.name.text;
            let is_faulty = evidence.faulty.iter().any(is_own);
            Part { block, metrics: metrics(&block.name.text), is_faulty }
        };
        let parts: Vec<Part> = tree.blocks.iter().map(part).collect();
        let link = |(from, to): (String, String)| {
            let settings = tree.edge_settings(&from, &to);
            let metrics = metrics(&format!("{from} -> {to}"));
            let [from, to] = [from, to].map(|name| parts.iter().find(|it| it.name() == name));
            Some(Link { from: *from?, to: *to?, settings, metrics })
        };
        let links = graph::edges(tree).into_iter().filter_map(link).collect();
        Survey { tree, parts, links, claim }
    }

    pub fn part(&self, name: &str) -> Option<Part<'a>> {
        self.parts.iter().find(|it| it.name() == name).copied()
    }

    /// Whether the block with a name is of this kind.
    pub fn is(&self, name: &str, kind: Kind) -> bool {
        self.part(name).is_some_and(|part| part.is(kind))
    }

    pub fn link(&self, from: &str, to: &str) -> Option<&Link<'a>> {
        self.links.iter().find(|it| it.from.name() == from && it.to.name() == to)
    }

    /// The edges to a block.
    pub fn callers(&self, name: &str) -> Vec<&Link<'a>> {
        self.links.iter().filter(|it| it.to.name() == name).collect()
    }

    /// The edges from a block.
    pub fn callees(&self, name: &str) -> Vec<&Link<'a>> {
        self.links.iter().filter(|it| it.from.name() == name).collect()
    }

    /// The edges on the paths to a block, the nearest first.
    pub fn upstream(&self, name: &'a str) -> Vec<&Link<'a>> {
        self.walk(name, Survey::callers, |it| it.from)
    }

    /// The edges on the paths from a block, the nearest first.
    pub fn downstream(&self, name: &'a str) -> Vec<&Link<'a>> {
        self.walk(name, Survey::callees, |it| it.to)
    }

    /// Whether the calls of an edge go to a block that has no room for more, or lead to one. Sending them again, or to
    /// fewer replicas, then only moves the failures and adds to the load.
    pub fn meets_exhaustion(&self, link: &Link<'a>) -> bool {
        fn calls<'s, 'a>(survey: &'s Survey<'a>, name: &str) -> Vec<&'s Link<'a>> {
            survey.callees(name).into_iter().filter(|link| !link.is_delivery()).collect()
        }
        let further = self.walk(link.to.name(), calls, |link| link.to);
        let is_exhausted = |link: &Link| {
            link.to.is_exhausted()
                || link.metrics.errors(&[Reason::PoolTimeout, Reason::RateLimited]) > 0
        };
        is_exhausted(link) || further.into_iter().any(is_exhausted)
    }

    fn walk<'s>(
        &'s self,
        name: &'a str,
        links: fn(&'s Self, &str) -> Vec<&'s Link<'a>>,
        end: fn(&Link<'a>) -> Part<'a>,
    ) -> Vec<&'s Link<'a>> {
        let (mut names, mut found, mut next) = (vec![name], Vec::new(), 0);
        while let Some(name) = names.get(next) {
            for link in links(self, name) {
                names.extend(Some(end(link).name()).filter(|it| !names.contains(it)));
                found.push(link);
            }
            next += 1;
        }
        found
    }

    /// The most connections that the services of the design can open to a node of a store.
    pub fn connections(&self, store: Part) -> u64 {
        let callers =
            self.callers(store.name()).into_iter().filter(|link| link.from.is(Kind::Service));
        // Without a pool, each worker has a connection of its own.
        let of_node = |link: &Link| link.pool().unwrap_or(link.from.count(keys::WORKERS));
        callers.map(|link| of_node(link) * link.from.most_replicas()).sum()
    }

    /// All operations.
    pub fn handlers(&self) -> impl Iterator<Item = Handler<'a>> {
        self.parts.iter().flat_map(|part| part.handlers())
    }

    /// The caches through which a block is asked.
    pub fn caches(&self, source: &str) -> Vec<Part<'a>> {
        let names = self.tree.all_steps().filter_map(|step| match &step.act {
            Act::Call { via: Some(cache), requests, .. } => {
                requests.iter().any(|request| request.block().text == source).then_some(&cache.text)
            }
            _ => None,
        });
        graph::distinct(names).into_iter().filter_map(|name| self.part(name)).collect()
    }

    /// The blocks that the broken promise names.
    pub fn promised(&self) -> Vec<Part<'a>> {
        let mut named = Vec::new();
        if let Some(mut claim) = self.claim.cloned() {
            claim.references(&mut |name, _| named.extend(self.part(&name.text)));
        }
        named
    }
}

impl Metrics<'_> {
    /// How many requests have failed for one of these reasons.
    pub fn errors(self, reasons: &[Reason]) -> u64 {
        let counts = |word: &str| reasons.iter().any(|it| it.word() == word);
        self.failing.errors.iter().filter(|it| counts(it.0)).map(|it| it.1).sum()
    }

    /// How many attempts have repeated a call.
    pub fn retries(self) -> u64 {
        self.failing.attempts.unwrap_or(0).saturating_sub(self.failing.requests)
    }

    /// How many requests are usually in progress (Little's law), rounded up.
    pub fn concurrency(self) -> u64 {
        self.healthy.latency.sum().0.div_ceil(self.healthy.time.0.max(1))
    }

    /// The usual latency that so many thousandths do not exceed.
    pub fn usual(self, thousandths: u64) -> Duration {
        self.healthy.latency.quantile(thousandths).unwrap_or(Duration::millis(100))
    }

    /// Whether requests pile up, or take much longer than usual.
    pub fn is_slow(self) -> bool {
        u64::from(self.failing.gauges().in_flight) > 2 * self.concurrency() + 2
            || self.failing.latency.max().0 > 3 * self.healthy.latency.max().0
            || self.errors(&[Reason::Timeout, Reason::Deadline]) > 0
    }

    /// Whether many more requests than usual have not ended. No latency shows them, nor a gauge once their process has died.
    pub fn hangs(self) -> bool {
        let ended = self.failing.successes + self.errors(Reason::ALL);
        self.failing.requests.saturating_sub(ended) > 2 * self.concurrency() + 2
    }

    /// Whether requests have had to wait for workers or connections, more than briefly.
    pub fn is_saturated(self) -> bool {
        let Statistics { queue, time, .. } = self.failing;
        queue.is_some_and(|it| it.max >= 5 || it.integral > time.0 / 2)
            || self.errors(&[Reason::QueueFull, Reason::TooManyConnections]) > 0
    }
}

impl<'a> Part<'a> {
    pub fn name(self) -> &'a str {
        &self.block.name.text
    }

    pub fn is(self, kind: Kind) -> bool {
        self.block.kind == kind
    }

    pub fn has(self, key: impl AsRef<str>) -> bool {
        self.block.settings.find(key).is_some()
    }

    /// The value of a count; 1 if it has none.
    pub fn count(self, key: Key<u16>) -> u64 {
        self.block.settings.optional(key).map_or(1, u64::from)
    }

    /// How many connections the callers of each of its nodes can have.
    pub fn connection_limit(self) -> u64 {
        Store::connection_limit(&self.block.settings).map_or(u64::MAX, u64::from)
    }

    /// Lets a broker acknowledge only replicated events, in its product's way if it has one.
    pub fn await_followers(self) -> Option<Edit> {
        let has_own_way = self.block.settings.of_profile(keys::ACKS).is_some();
        self.set(keys::ACKS, if has_own_way { "in-sync" } else { "majority" })
    }

    /// Whether its callers can choose among several nodes.
    pub fn is_replicated(self) -> bool {
        self.count(keys::REPLICAS) > 1 || self.has(keys::AUTOSCALE)
    }

    /// Whether it refuses connections, or requests queue there and not only at a replica that a fault has hit.
    pub fn is_exhausted(self) -> bool {
        let serving = self.metrics.failing.nodes.iter().filter(|node| node.phase == Phase::Ready);
        let queues: Vec<u32> = serving.map(|node| node.gauges.queue).collect();
        let is_behind = match self.is_faulty {
            true => queues.iter().min().is_some_and(|shortest| *shortest > 0),
            false => {
                queues.iter().any(|queue| *queue > 0)
                    || self.metrics.errors(&[Reason::QueueFull]) > 0
            }
        };
        self.metrics.errors(&[Reason::TooManyConnections]) > 0
            || self.metrics.is_saturated() && is_behind
    }

    /// How many requests fit into the memory of a node, if that is limited.
    pub fn requests_in_memory(self) -> Option<u64> {
        let settings = &self.block.settings;
        settings.find(keys::MEMORY)?;
        Some(settings.optional(keys::MEMORY)?.0 / settings.get(keys::REQUEST_MEMORY).0.max(1))
    }

    /// How many requests a node can have in progress.
    pub fn most_requests(self) -> u64 {
        if self.is(Kind::Service) && !self.has(keys::ASYNC) {
            self.count(keys::WORKERS)
        } else {
            u64::MAX
        }
    }

    /// The most nodes that it can have running.
    pub fn most_replicas(self) -> u64 {
        let scale = self.block.settings.optional(keys::AUTOSCALE);
        scale
            .map_or(self.count(keys::REPLICAS), |scale| scale.most.into())
            .max(self.count(keys::MAX_REPLICAS))
    }

    pub fn handlers(self) -> impl Iterator<Item = Handler<'a>> {
        self.block.operations.iter().map(move |operation| Handler { part: self, operation })
    }

    /// The steps of all its operations.
    pub fn steps(self) -> impl Iterator<Item = &'a Step> {
        self.block.operations.iter().flat_map(Operation::all_steps)
    }

    /// The edit of a setting. An empty value restores the default.
    pub fn set(self, key: impl AsRef<str>, value: impl Display) -> Option<Edit> {
        let target = Target::Block(self.block.kind, self.name().into());
        setting(target, &self.block.settings, key.as_ref(), &value.to_string())
    }

    /// The edit that raises a count to this, if it is lower.
    pub fn raise(self, key: Key<u16>, least: u64) -> Option<Edit> {
        self.set(key, least).filter(|_| self.count(key) < least)
    }

    /// Whether a setting has one of its choices, be it by default.
    pub fn is_set_to<T: FromValue + PartialEq>(self, key: Key<T>, choice: T) -> bool {
        self.block.settings.optional(key) == Some(choice)
    }
}

impl Link<'_> {
    pub fn has(&self, key: impl AsRef<str>) -> bool {
        self.settings.find(key).is_some()
    }

    /// Whether it delivers events: from a broker, or from the outbox of a store.
    pub fn is_delivery(&self) -> bool {
        self.from.is(Kind::Broker) || self.from.is(Kind::Store)
    }

    pub fn timeout(&self) -> Duration {
        self.settings.get(keys::TIMEOUT)
    }

    pub fn retries(&self) -> u64 {
        self.settings.optional(keys::RETRIES).map_or(0, u64::from)
    }

    pub fn pool(&self) -> Option<u64> {
        self.settings.optional(keys::POOL).map(u64::from)
    }

    /// Whether a setting has one of its choices, be it by default.
    pub fn is_set_to<T: FromValue + PartialEq>(&self, key: Key<T>, choice: T) -> bool {
        self.settings.optional(key) == Some(choice)
    }

    /// The edit of a setting. An empty value restores the default.
    pub fn set(&self, key: impl AsRef<str>, value: impl Display) -> Option<Edit> {
        let target = Target::Edge { from: self.from.name().into(), to: self.to.name().into() };
        setting(target, &self.settings, key.as_ref(), &value.to_string())
    }

    /// The edit that lowers the timeout to about this time.
    pub fn time_out_after(&self, time: Duration) -> Option<Edit> {
        self.set(keys::TIMEOUT, round(time)).filter(|_| round(time).0 < self.timeout())
    }

    /// The edit of a setting that the design has left at its default.
    pub fn add(&self, key: impl AsRef<str> + Copy, value: impl Display) -> Option<Edit> {
        self.set(key, value).filter(|_| !self.has(key))
    }

    /// The edit that allows at least this many retries.
    pub fn retry(&self, least: u64) -> Option<Edit> {
        self.set(keys::RETRIES, self.retries().max(least))
    }
}

impl<'a> Handler<'a> {
    /// The names of its block and its operation.
    pub fn names(self) -> (&'a str, &'a str) {
        (self.part.name(), &self.operation.name.text)
    }

    pub fn requests(self) -> impl Iterator<Item = &'a Request> {
        self.operation.all_steps().into_iter().flat_map(|step| step.act.requests())
    }

    /// Its calls and publications.
    pub fn calls(self) -> impl Iterator<Item = Callee> {
        self.requests().filter_map(|request| match request {
            Request::Operation(call) => Some(Callee::of(call)),
            _ => None,
        })
    }

    pub fn writes(self, store: &str) -> bool {
        self.requests().any(
            |request| matches!(request, Request::Write(write) if write.row.block.text == store),
        )
    }

    /// The edit of a setting.
    pub fn set(self, key: impl AsRef<str>, value: impl Display) -> Option<Edit> {
        let target = Target::Operation(OperationPath::of(self.part.block, self.operation));
        setting(target, &self.operation.settings, key.as_ref(), &value.to_string())
    }

    /// The edit of its steps, if the rewrite finds something to change.
    pub fn rewrite(self, rewrite: &Rewrite) -> Option<Edit> {
        edit::rewrite(self.part.block, self.operation, rewrite)
    }

    /// Whether one of its steps asks this block.
    pub fn uses(self, name: &str) -> bool {
        self.requests().any(|request| request.block().text == name)
    }
}

/// The next time that a person would write: 10ms, 15ms, 20ms, 30ms, 50ms, 80ms, 100ms and so on.
pub fn round(time: Duration) -> Span {
    let decades = [1_000, 10_000, 100_000, 1_000_000, 10_000_000].into_iter();
    let mut times = decades.flat_map(|unit| [10, 15, 20, 30, 50, 80].map(|it| Duration(it * unit)));
    Span(times.find(|it| *it >= time).unwrap_or(time))
}
