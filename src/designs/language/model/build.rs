//! Makes the model of a syntax tree: blocks, subscriptions, programs, edges, and the blocks that these imply.

use common::placement::ring;
use kernel::lists::distinct;
use kernel::time::Duration;
use pattern::diagnostic::{Located, Message};

use super::damage::Damage;
use super::scope::Scope;
use super::{
    Arrivals, Balance, BlockId, Election, Instruction, Kind, Mode, Model, Operation, Query,
    Scaling, Signal, balancer, claims, compile, placement, remarks, subscriptions,
};
use crate::assumptions::Aspects;
use crate::keys::{self, key_name::*};
use crate::limits;
use crate::origins::Origins;
use crate::promises::DEFAULT_RECOVERY;
use crate::quantity::Target;
use crate::text::tables::edge_prerequisite;
use crate::text::tree::{self, Name, Position, Tree};

/// The number of virtual nodes of a replica in consistent hashing.
const VIRTUAL_NODES: u16 = 100;
/// The timeout of the calls to an autoscaler or a key store.
const INTERNAL_TIMEOUT: Duration = Duration::secs(1);

/// The model, unless the design is too large to be checked further. It is only valid if there are no errors.
pub fn build(lines: &[&str], tree: &Tree, errors: &mut Vec<Located>) -> Option<Model> {
    let (blocks, edges, facts, remarks) = Default::default();
    let damage = Damage::of(lines, tree, errors);
    let swept = compile::swept(tree);
    let mut scope = Scope {
        tree,
        damage,
        blocks,
        edges,
        facts,
        swept,
        remarks,
        ignores_setting: false,
        errors,
    };
    tree.blocks.iter().try_for_each(|block| declare(&mut scope, block))?;
    for (id, block) in
        (0..).zip(&tree.blocks).filter(|(_, block)| block.kind == tree::Kind::Balancer)
    {
        balancer::connect(&mut scope, id, block);
    }
    for (from, block) in (0..).zip(&tree.blocks) {
        for (index, operation) in (0..).zip(&block.operations) {
            subscriptions::subscribe(&mut scope, (from, index), operation);
            let program = compile::operation(&mut scope, (from, index), operation);
            scope.at_mut(from).operations[usize::from(index)].program = program;
        }
        if let Some((broker, event)) = block.settings.optional(keys::OUTBOX) {
            compile::event(&mut scope, from, &broker, &event);
        }
    }
    // Steps with unknown names have made no edges either.
    scope.damage = Damage::of(lines, tree, scope.errors);
    tree.edges.iter().for_each(|edge| _ = check_edge(&mut scope, edge));
    check_cycles(&mut scope);
    let declared_edge_count = scope.edges.len();
    for (index, block) in (0..).zip(&tree.blocks) {
        complete(&mut scope, index, block)?;
    }
    add_rings(&mut scope);
    remarks::add(&mut scope);
    let (promises, recovery, unstated) = claims::resolve(&mut scope);
    let placement = placement::place(&mut scope);
    let blocks = || (0..).zip(&scope.blocks);
    let loads: Vec<BlockId> =
        blocks().filter(|(_, it)| matches!(it.kind, Kind::Load(_))).map(|(at, _)| at).collect();
    let node_blocks = blocks().flat_map(|(at, it)| it.ids().map(move |_| at)).collect();
    let has_load = !loads.is_empty() || !scope.errors.is_empty();
    let no_load = || "A design needs a load, like load users open 80/s".into();
    scope.require(has_load, Position::default(), no_load);
    let Scope { blocks, edges, facts, remarks, ignores_setting, .. } = scope;
    Some(Model {
        caveats: super::caveats::of(tree, &blocks, &edges[..declared_edge_count]),
        blocks,
        edges,
        declared_edge_count,
        loads,
        node_blocks,
        placement,
        facts,
        unstated,
        promises,
        recovery: recovery.unwrap_or(DEFAULT_RECOVERY),
        states_recovery: recovery.is_some(),
        remarks,
        ignores_setting,
        origins: Origins::of(tree),
        written: crate::written::WrittenKeys::of(tree),
        decisions: tree.decisions.iter().map(|line| line.decision.clone()).collect(),
    })
}

/// Adds a block with the names of its operations.
fn declare(scope: &mut Scope, block: &tree::Block) -> Option<()> {
    let Name { text: name, position } = &block.name;
    let is_new = scope.blocks.iter().all(|known| known.name != *name);
    scope.require(is_new, *position, || format!("There is a block “{name}” already"));
    if scope.blocks.len() >= limits::BLOCKS {
        return scope.error(*position, format!("A design has at most {} blocks", limits::BLOCKS));
    }
    let (kind, nodes) = Kind::of(block);
    let nodes_before = scope.blocks.last().map_or(0, |it| usize::from(it.nodes.end));
    if nodes_before + nodes > limits::NODES {
        let (sum, most) = (nodes_before + nodes, limits::NODES);
        let message = format!("With {name} this design has {sum} nodes, and {most} are allowed");
        return scope.error(*position, message);
    }
    check_settings(scope, block, &kind);
    let keyword = block.kind.keyword();
    let mut operations: Vec<Operation> = match kind {
        Kind::Store(_) => ["read", "write"].map(Operation::implied).into(),
        _ => Vec::new(),
    };
    for operation in &block.operations {
        let Name { text, position } = &operation.name;
        if operations.len() == limits::PARTS {
            let message = format!("A block has at most {} operations or events", limits::PARTS);
            return scope.error(*position, message);
        }
        let full =
            operation.broker.as_ref().map_or(text.clone(), |it| format!("{}.{text}", it.text));
        let is_new = operations.iter().all(|known| known.name != full);
        scope.require(is_new, *position, || format!("{name} has “on {full}” already"));
        if let Some(setting) = operation.settings.find(keys::STARTUP) {
            let is_first = operations.iter().all(|it| !it.is_startup);
            let fits = block.kind == tree::Kind::Service && operation.broker.is_none() && is_first;
            let misplaced =
                || "“startup” is for one operation of a service, which consumes no event".into();
            scope.require(fits, setting.position, misplaced);
        }
        check_liveness(scope, block, operation, &operations);
        operations.push(Operation::new(full, &operation.settings));
    }
    let id = scope.add(name.clone(), keyword, kind, nodes as u16);
    if block.kind.is_load() && operations.is_empty() && !scope.damage.may_lack_steps(id) {
        let advice = "write do and a call below it";
        scope.report(*position, Message::with_advice(format!("{name} does nothing"), advice));
    }
    scope.at_mut(id).product = crate::profiles::brand_of(block);
    scope.at_mut(id).operations = operations;
    scope.at_mut(id).assumed = Aspects::of(&block.settings, ASSUMED);
    scope.at_mut(id).confirmed = Aspects::of(&block.settings, CONFIRMED);
    scope.at_mut(id).pins = block.settings.optional(keys::PIN).unwrap_or_default();
    scope.at_mut(id).supervision = super::Supervision::of(&block.settings);
    scope.at_mut(id).label = block.settings.optional(keys::LABEL);
    scope.at_mut(id).group = block.settings.optional(keys::GROUP).map(|name| name.text);
    Some(())
}

/// Reports a misplaced liveness probe, and settings of one on another operation.
fn check_liveness(
    scope: &mut Scope,
    block: &tree::Block,
    operation: &tree::Operation,
    earlier: &[Operation],
) {
    let settings = &operation.settings;
    if let Some(flag) = settings.find(keys::LIVENESS) {
        let fits = block.kind == tree::Kind::Service
            && operation.broker.is_none()
            && !settings.flag(keys::STARTUP)
            && earlier.iter().all(|other| other.liveness.is_none());
        let misplaced =
            "“liveness” is for one operation of a service, without an event or “startup”";
        return scope.require(fits, flag.position, || misplaced.into());
    }

    for key in [PROBE_PERIOD, PROBE_TIMEOUT, PROBE_FAILURES, PROBE_DELAY] {
        let Some(setting) = settings.chosen(key) else { continue };
        let is_excused = scope.damage.may_lack_settings(setting.position);
        scope.require(is_excused, setting.position, || format!("“{key}” needs “liveness”"));
    }
}

/// Reports the settings that contradict the others, or would have no effect with them.
fn check_settings(scope: &mut Scope, block: &tree::Block, kind: &Kind) {
    let settings = &block.settings;
    let mut needs = |keys: &[&str], is_so: bool, what: &str, advice: Option<&str>| {
        if is_so || scope.damage.may_lack_settings(block.name.position) {
            return;
        }
        for (key, setting) in keys.iter().filter_map(|key| Some((key, settings.chosen(key)?))) {
            let problem = format!("“{key}” needs {what}");
            let message = match advice {
                Some(advice) => Message::with_advice(problem, advice),
                None => problem.into(),
            };
            scope.report(setting.position, message);
        }
    };
    let has_limit = settings.find(keys::MEMORY).is_some();
    needs(&[REQUEST_MEMORY], has_limit, "a limit, like memory=512MB", None);
    match kind {
        Kind::Load(load) => {
            needs(&[THINK], matches!(load.arrivals, Arrivals::Closed(_)), "a closed load", None);
            let is_open = matches!(load.arrivals, Arrivals::Open(_));
            needs(&[RAMP, BURST, DAILY], is_open, "an open load", None);
        }
        Kind::Service(service) => {
            let scaling = Scaling::of(settings);
            let of_scaling = [SIGNAL, PERIOD, SCALING, COOLDOWN];
            needs(&of_scaling, scaling.is_some(), "autoscale=3..12 at 70%", None);
            let is_stabilized =
                scaling.as_ref().is_some_and(|scaling| scaling.pace == super::Pace::Stabilized);
            let rate_limits = [SCALE_UP, SCALE_UP_MIN, SCALE_UP_TO, SCALE_DOWN];
            needs(&rate_limits, is_stabilized, "an autoscaler with scaling=stabilized", None);
            let watches_cpu = scaling.as_ref().is_some_and(|scaling| scaling.signal == Signal::Cpu);
            needs(&[CPU_REQUEST], watches_cpu, "an autoscaler with signal=cpu", None);
            let surges = service.lifecycle.rollout == super::Rollout::Surge;
            needs(&[UNAVAILABLE], surges, "rollout=surge", None);
            let is_fixed = scaling.is_none() && settings.find(keys::MAX_REPLICAS).is_none();
            needs(&[LEADER], is_fixed, "a fixed number of replicas", None);
            let is_enough =
                settings.optional(keys::MAX_REPLICAS) >= settings.optional(keys::REPLICAS);
            needs(&[MAX_REPLICAS], is_enough, "at least as many as replicas=", None);
            match scaling.map(|it| (it.signal, it.bounds.target)) {
                Some((Signal::Cpu | Signal::Workers, Target::Count(_))) => {
                    let target = "a target like at 70%, or signal=queue or lag";
                    needs(&[AUTOSCALE], false, target, None);
                }
                Some((Signal::Queue | Signal::Lag, Target::Share(_))) => {
                    needs(&[AUTOSCALE], false, "a target like at 100 for a queue or lag", None);
                }
                _ => {}
            }
        }
        Kind::Store(store) => {
            let keys = [
                UNIQUE,
                FENCING,
                ISOLATION,
                LOCK_TIMEOUT,
                FAILOVER,
                PROMOTE,
                ELECTION,
                ELECTION_TIME,
                LOCK_TIMEOUT_FOR,
            ];
            needs(&keys, !store.is_leaderless(), "a primary", Some("write mode=majority"));
            let limits_connections = store.max_connections.is_some();
            needs(&[RESERVED_CONNECTIONS], limits_connections, "max-connections=", None);
            let has_arbiter = store.election == Election::Arbiter;
            let has_votes = store.mode == Mode::Majority;
            needs(&[ARBITER], has_arbiter, "election=arbiter", None);
            let decides_alone = !(has_arbiter && has_votes);
            needs(&[ELECTION], decides_alone, "mode=async or mode=sync for an arbiter", None);
            let can_drop_standby = has_arbiter && store.mode == Mode::Sync;
            needs(&[SYNC_TIMEOUT], can_drop_standby, "mode=sync and election=arbiter", None);
        }
        Kind::Broker(broker) => {
            let is_log = broker.partitions.is_some();
            let of_logs =
                [REBALANCE, EAGER_REBALANCE, POLL, POLL_TIMEOUT_BY, COMMIT_INTERVAL, MEMBERSHIP];
            needs(&[SESSION_TIMEOUT], broker.has_sessions(), "a log", Some("write partitions="));
            needs(&of_logs, is_log, "a log", Some("write partitions="));
            let of_queues = [PUSH, REDELIVERY, DUPLICATES, REORDERS, MAX_LENGTH];
            needs(&of_queues, !is_log, "a queue, not a log", None);
            needs(&[OVERFLOW], broker.max_length.is_some(), "max-length=", None);
        }
        Kind::Cache(_) | Kind::Autoscaler(..) | Kind::KeyStore | Kind::Arbiter(_) => {}
    }
}

/// Checks that a declared edge has calls, and resolves its probe.
fn check_edge(scope: &mut Scope, edge: &tree::Edge) -> Option<()> {
    let (from, to) = (scope.block(&edge.from), scope.block(&edge.to));
    let (from, to) = (from?, to?);
    let Some(id) = scope.edges.iter().position(|it| (it.from, it.to) == (from, to)) else {
        let message = || format!("{} does not call {}", edge.from.text, edge.to.text);
        scope.require(scope.damage.may_lack_steps(from), edge.from.position, message);
        return None;
    };
    for setting in edge.settings.given.iter().filter(|setting| !setting.is_default()) {
        let key = setting.spec.about.key;
        if let Some(other) = edge_prerequisite(key)
            && edge.settings.find(other).is_none()
            && !scope.damage.may_lack_settings(setting.position)
        {
            scope.report(setting.position, format!("“{key}” needs “{other}” on the same edge"));
        }
    }
    let probe: Name = edge.settings.optional(keys::PROBE)?;
    let to = scope.block_of(
        &["service", "external", "balancer"],
        &Name { position: probe.position, ..edge.to.clone() },
    )?;
    scope.edges[id].policy.probe = scope.operation(to, &probe);
    Some(())
}

/// The operations that an operation calls.
fn callees(scope: &Scope, (block, operation): (usize, usize)) -> Vec<(usize, usize)> {
    let requests = compile::requests(&scope.blocks[block].operations[operation].program);
    let callee = |request: &super::Request| match request.query {
        Query::Operation(operation, _) | Query::Broadcast(operation, _) => {
            Some((usize::from(scope.edges[usize::from(request.edge)].to), usize::from(operation)))
        }
        _ => None,
    };
    requests.filter_map(callee).collect()
}

/// Reports operations that call each other in a cycle. The search keeps its own stack, because a chain of calls can
/// be as long as the design.
fn check_cycles(scope: &mut Scope) {
    let mut is_done: Vec<_> =
        scope.blocks.iter().map(|it| vec![false; it.operations.len()]).collect();
    let blocks = scope.tree.blocks.iter().enumerate();
    for first in blocks.flat_map(|(at, it)| (0..it.operations.len()).map(move |nth| (at, nth))) {
        let mut path = vec![(first, callees(scope, first))];
        while let Some((at, left)) = path.last_mut() {
            let Some(next) = left.pop() else {
                is_done[at.0][at.1] = true;
                path.pop();
                continue;
            };
            if is_done[next.0][next.1] {
                continue;
            }
            let Some(start) = path.iter().position(|(at, _)| *at == next) else {
                path.push((next, callees(scope, next)));
                continue;
            };
            let name = |(block, operation): (usize, usize)| {
                let block = &scope.blocks[block];
                format!("{}.{}", block.name, block.operations[operation].name)
            };
            let cycle: Vec<String> =
                path[start..].iter().map(|it| it.0).chain([next]).map(name).collect();
            let block = &scope.tree.blocks[next.0];
            let position = block
                .operations
                .get(next.1)
                .map_or(&block.name, |declared| &declared.name)
                .position;
            let cycle = cycle.join(" → ");
            let message = format!("These calls never end, because each makes the next: {cycle}");
            return scope.report(position, message);
        }
    }
}

/// Adds what a block needs once all calls are known.
fn complete(scope: &mut Scope, id: BlockId, declared: &tree::Block) -> Option<()> {
    if let Some(latency) =
        declared.settings.optional(keys::LATENCY).filter(|_| declared.kind == tree::Kind::External)
    {
        let implied = &mut scope.at_mut(id).operations[declared.operations.len()..];
        implied.iter_mut().for_each(|it| it.program = vec![Instruction::Work(latency)]);
    }
    if matches!(scope.at(id).kind, Kind::Store(_)) {
        add_projections(scope, id);
    }
    subscriptions::assign_topics(scope, id);
    let block = scope.at(id);
    let has_arbiter = matches!(&block.kind, Kind::Store(store)
        if store.election == Election::Arbiter && store.has_backups() && store.mode != Mode::Majority);
    let has_keys =
        block.callers.iter().any(|it| scope.edges[usize::from(*it)].policy.key_ttl.is_some());
    let shares_keys = matches!(block.kind, Kind::Service(_)) && has_keys && block.node_count() > 1;
    let scaling = Scaling::of(&declared.settings);
    let period = scaling.as_ref().map(|it| it.period);
    let mut imply = |suffix: &str, keyword: &'static str, kind: Kind| {
        let mut name = format!("{}-{suffix}", declared.name.text);
        while scope.blocks.iter().any(|block| block.name == name) {
            name.push('_');
        }
        // Each block is a role, and has a metric; both are numbered in a byte.
        if scope.blocks.len() >= limits::ROLES {
            let most = limits::ROLES;
            let message = format!(
                "A design has at most {most} blocks with their autoscalers, key stores and arbiters"
            );
            return scope.error(declared.name.position, message);
        }
        let implied = scope.add(name, keyword, kind, 1);
        let edge = scope.edge(id, implied);
        let policy = &mut scope.edges[usize::from(edge)].policy;
        (policy.timeout, policy.drops_late) = (INTERNAL_TIMEOUT, false);
        Some(edge)
    };
    let key_store =
        if shares_keys { Some(imply("keys", "key store", Kind::KeyStore)?) } else { None };
    let autoscaler = match scaling {
        Some(scaling) => Some(imply("autoscaler", "autoscaler", Kind::Autoscaler(id, scaling))?),
        None => None,
    };
    let arbiter =
        if has_arbiter { Some(imply("arbiter", "arbiter", Kind::Arbiter(id))?) } else { None };
    if let Some(edge) = arbiter {
        let implied = scope.edges[usize::from(edge)].to;
        scope.at_mut(implied).label = declared.settings.optional(keys::ARBITER);
    }
    if let Kind::Store(store) = &mut scope.at_mut(id).kind {
        store.arbiter = arbiter;
    }
    if let Kind::Service(service) = &mut scope.at_mut(id).kind {
        (service.key_store, service.autoscaler) = (key_store, autoscaler.zip(period));
    }
    Some(())
}

/// Finds the consumers of retained logs that write to a store, so that it can be rebuilt from these.
fn add_projections(scope: &mut Scope, store: BlockId) {
    let consumers = scope.writers(store).filter_map(|it| it.consumer);
    let sources = consumers.map(|it| (scope.edges[usize::from(it.edge)].from, it.subscription));
    let retains =
        |(broker, _): &_| matches!(&scope.at(*broker).kind, Kind::Broker(it) if it.retains);
    let sources: Vec<(BlockId, u16)> = sources.filter(retains).collect();
    // Several operations may read one subscription, which must be replayed only once.
    let projections = distinct(
        sources.into_iter().map(|(broker, subscription)| (scope.edge(store, broker), subscription)),
    );
    if let Kind::Store(store) = &mut scope.at_mut(store).kind {
        store.projections = projections;
    }
}

/// Computes the rings for consistent hashing. The keys of a cache are always hashed.
fn add_rings(scope: &mut Scope) {
    for edge in &mut scope.edges {
        let (called, policy) = (&scope.blocks[usize::from(edge.to)], &mut edge.policy);
        if matches!(called.kind, Kind::Cache(_)) && policy.balance != Balance::Modulo {
            policy.balance = Balance::Hash;
        }
        if policy.balance == Balance::Hash && called.replicas() > 1 {
            policy.ring = ring(&(0..called.replicas()).collect::<Vec<u16>>(), VIRTUAL_NODES);
        }
    }
}
