//! What an edit means for the real system: its approach, its assumption, its price, and its name in a product.

use kernel::ids::NodeId;
use language::edit::{
    self, Appraisal, Approach, Edit, Effect, Hazard, Price, Rewrite, Setting, Target,
};
use language::profiles::{Profile, Scope};

use super::assumptions::{self, Direction, Meaning};
use super::capacity::longest;
use super::effects::nests_transactions;
use super::survey::pooled_connections;
use crate::editor::{forms::assign, graph};
use crate::model;
use crate::text::settings::{Settings, Value};
use crate::text::tree::{Act, Block, Kind, Operation, Request, Step, Tree};
use crate::text::walk::flatten;

/// The points for each doubling of a resource, where a replica has 4. What takes a larger database or moves data costs most.
const PRICES: [Resource; 7] = [
    Resource { key: "workers", noun: "workers", points: 4 },
    Resource { key: "cores", noun: "cores", points: 6 },
    Resource { key: "pool", noun: "connections", points: 6 },
    Resource { key: "max-connections", noun: "connections", points: 8 },
    Resource { key: "shards", noun: "shards", points: 8 },
    Resource { key: "partitions", noun: "partitions", points: 2 },
    Resource { key: "size", noun: "entries", points: 1 },
];

/// The points of a change to the clients, which a system can seldom choose.
const CLIENT_EFFORT: u64 = 6;
/// Those of running an operation in a workflow engine.
const SAGA_EFFORT: u64 = 10;
/// Those of rewriting a service with non-blocking calls.
const ASYNC_EFFORT: u64 = 20;

struct Resource {
    key: &'static str,
    noun: &'static str,
    points: u64,
}

/// An appraisal for each edit, against the design without any of them.
pub fn appraise(statements: &[&str], stopped: &[NodeId], edits: &[Edit]) -> Vec<Appraisal> {
    let Ok((tree, model)) = model::read(statements, &[]) else {
        return vec![Appraisal::default(); edits.len()];
    };
    let stopped: Vec<&str> =
        stopped.iter().map(|node| model.block_of(*node).name.as_str()).collect();
    let is_stopped = |name: &str| stopped.contains(&name);

    let appraise = |edit: &Edit| match edit.effect()? {
        Effect::Set(Target::Edge { from, to }, setting) => {
            Some(of_edge(&tree, tree.block(from)?, tree.block(to)?, is_stopped(to), setting))
        }
        Effect::Set(Target::Block(_, name), setting) => {
            Some(of_block(&tree, tree.block(name)?, is_stopped(name), setting))
        }
        Effect::Set(Target::Operation(path), setting) => {
            let (block, operation) = path.find(&tree)?;
            Some(of_operation(&tree, block, operation, setting))
        }
        Effect::Rewrite(path, rewrite) => {
            let (block, operation) = path.find(&tree)?;
            Some(of_steps(&tree, block, operation, rewrite))
        }
        Effect::Traffic { .. } | Effect::Alter { .. } => None,
    };
    edits.iter().map(|edit| appraise(edit).unwrap_or_default()).collect()
}

/// How an edit changes a setting.
struct Shift {
    direction: Direction,
    /// The amounts before and after, if both are some.
    amounts: Option<[u64; 2]>,
}

impl Shift {
    fn of(settings: &Settings, setting: &Setting) -> Shift {
        let mut changed = settings.clone();
        let is_assigned = assign(&mut changed, &setting.key, &setting.value).is_ok();
        let amounts = amount(settings, &setting.key).zip(amount(&changed, &setting.key));

        let direction = match amounts.filter(|_| is_assigned) {
            _ if setting.value.is_empty() => Direction::Off,
            Some((before, after)) if after > before => Direction::Up,
            Some(_) => Direction::Down,
            None => Direction::Set,
        };
        Shift { direction, amounts: amounts.map(Into::into) }
    }

    /// What it costs, if it adds a resource.
    fn price(&self, key: &str, place: &str) -> Option<Price> {
        let resource = PRICES.iter().find(|resource| resource.key == key)?;
        let [before, after] = self.amounts.filter(|_| self.direction == Direction::Up)?;
        let doublings = after.div_ceil(before.max(1)).next_power_of_two().ilog2();
        Some(Price {
            text: format!("{after} {} instead of {before} {place}", resource.noun),
            points: resource.points * u64::from(doublings),
        })
    }
}

fn amount(settings: &Settings, key: &str) -> Option<u64> {
    let default = || settings.table.iter().find(|spec| spec.about.key == key)?.default_value();
    match settings.stated(key).map(|setting| setting.value.clone()).or_else(default)? {
        Value::Number(number) => number.try_into().ok(),
        Value::Span(time) => Some(time.0),
        Value::Delay(delay) => Some(longest(delay).0),
        Value::Rate(rate) => Some(rate.0),
        _ => None,
    }
}

fn spelled_out((approach, assumption): Meaning, from: &Block, to: &Block) -> Appraisal {
    let assumption = assumption.replace("{from}", &from.name.text).replace("{to}", &to.name.text);
    Appraisal { approach, assumption, ..Appraisal::default() }
}

fn of_edge(
    tree: &Tree,
    from: &Block,
    to: &Block,
    is_stopped: bool,
    setting: &Setting,
) -> Appraisal {
    let (caller, callee) = (&from.name.text, &to.name.text);
    let (settings, key) = (tree.edge_settings(caller, callee), setting.key.as_str());
    let shift = Shift::of(&settings, setting);
    let is_delivery = matches!(from.kind, Kind::Broker | Kind::Store);

    let meaning = match (key, shift.direction) {
        _ if is_delivery => assumptions::of_delivery(key, shift.direction, &setting.value),
        ("pool", Direction::Up) if nests_transactions(from) => {
            (Approach::Cure, "No request of {from} needs more than two connections at a time.")
        }
        ("timeout", Direction::Up) if is_watchdog(from, to) => {
            (Approach::Cure, assumptions::TOLERANT_PROBE)
        }
        _ => assumptions::of_call(key, shift.direction, &setting.value),
    };
    let mut appraisal = spelled_out(meaning, from, to);
    if key == "fallback" && !settings.flag("optional") {
        appraisal.approach = Approach::Skip;
    }

    let products =
        [(&settings, Scope::Edge), (&from.settings, Scope::EdgeOut), (&to.settings, Scope::EdgeIn)];
    let repeats = matches!(
        (key, shift.direction),
        ("retries", Direction::Up) | ("hedge" | "retry-on", Direction::Set)
    );
    let is_bounded = key == "timeout" && shift.direction == Direction::Down;
    let meets_dead_replica =
        is_stopped && to.settings.count("replicas") > Some(1) && is_unchecked(to, &settings);
    let risks = [
        (Hazard::Repetition, repeats),
        (Hazard::DeadReplica, (repeats || is_bounded) && meets_dead_replica),
    ];

    Appraisal {
        real_setting: products
            .into_iter()
            .find_map(|(of, scope)| real_setting(of, scope, setting, key)),
        price: shift.price(key, &format!("from each node of {caller} to {callee}")),
        effort: if from.kind == Kind::Load { CLIENT_EFFORT } else { 0 },
        risks: if is_delivery { Vec::new() } else { those_that_apply(risks) },
        guards_against: match key {
            "idempotent" => Some(Hazard::Repetition),
            "check" | "eject" => Some(Hazard::DeadReplica),
            "timeout" if is_bounded => Some(Hazard::Hanging),
            "budget" => Some(Hazard::RetryStorm),
            "retries" if is_delivery => Some(Hazard::Poison),
            _ => None,
        },
        ..appraisal
    }
}

/// Whether a block crashes the process of another when a call fails, as a liveness probe does.
fn is_watchdog(from: &Block, to: &Block) -> bool {
    let crashes = |request: &Request| {
        let Request::Operation(call) = request else { return false };
        let called =
            to.operations.iter().filter(|operation| operation.name.text == call.operation.text);
        call.block.text == to.name.text
            && called.flat_map(Operation::all_steps).any(|step| matches!(step.act, Act::Crash))
    };
    from.operations.iter().flat_map(Operation::all_steps).any(|step| {
        let Act::Try(_, otherwise) = &step.act else { return false };
        flatten(otherwise).into_iter().flat_map(|step| step.act.requests()).any(crashes)
    })
}

fn those_that_apply<const N: usize>(hazards: [(Hazard, bool); N]) -> Vec<Hazard> {
    hazards.into_iter().filter(|(_, applies)| *applies).map(|(hazard, _)| hazard).collect()
}

/// Whether an edge with these settings keeps calling a dead replica of a block.
fn is_unchecked(to: &Block, settings: &Settings) -> bool {
    matches!(to.kind, Kind::Service | Kind::Balancer)
        && ["check", "eject"].iter().all(|key| settings.find(key).is_none())
}

/// Whether calls that lead to a block are retried without a budget.
fn is_retried_freely(tree: &Tree, name: &str) -> bool {
    let mut edges = graph::edges(tree);
    edges.retain(|(from, _)| tree.block(from).is_some_and(|from| from.kind != Kind::Broker));

    let mut reached = vec![name.to_string()];
    while let Some(index) = edges.iter().position(|(_, to)| reached.contains(to)) {
        let (from, to) = edges.remove(index);
        let settings = tree.edge_settings(&from, &to);
        if settings.count("retries") > Some(0) && settings.find("budget").is_none() {
            return true;
        }
        reached.push(from);
    }
    false
}

fn of_block(tree: &Tree, block: &Block, is_stopped: bool, setting: &Setting) -> Appraisal {
    let (key, name) = (setting.key.as_str(), &block.name.text);
    let shift = Shift::of(&block.settings, setting);
    let meaning = assumptions::of_block(block.kind, key, shift.direction, &setting.value);
    let mut appraisal = spelled_out(meaning, block, block);

    // Up to the number that survives the loss of one, replicas remove a single point of failure.
    let redundant = if matches!(block.kind, Kind::Store | Kind::Broker) { 3 } else { 2 };
    if key == "replicas"
        && is_stopped
        && shift.amounts.is_some_and(|[before, _]| before < redundant)
    {
        appraisal.approach = Approach::Cure;
    }

    // A store that accepts all that its callers' pools can open never refuses a connection.
    let limit = shift.amounts.filter(|_| key == "max-connections").map(|[_, after]| after);
    if limit
        .is_some_and(|limit| pooled_connections(tree, name).is_some_and(|pooled| pooled <= limit))
    {
        appraisal.approach = Approach::Cure;
    }

    let adds_spare = key == "replicas" && shift.amounts.is_some_and(|[before, _]| before == 1);
    let mut callers = graph::edges(tree).into_iter().filter(|(from, to)| {
        to == name && tree.block(from).is_some_and(|from| from.kind != Kind::Broker)
    });
    let is_checked =
        !callers.any(|(from, to)| is_unchecked(block, &tree.edge_settings(&from, &to)));
    let automates_failover = key == "promote" && setting.value == "any" || key == "election";
    let sheds = key == "queue" && shift.direction == Direction::Down
        || key == "order" && setting.value != "priority";
    appraisal.risks = those_that_apply([
        (Hazard::LostWrites, block.kind == Kind::Store && (adds_spare || automates_failover)),
        (Hazard::DeadReplica, adds_spare && is_stopped && !is_checked),
        (Hazard::Hanging, adds_spare && is_stopped),
        (Hazard::RetryStorm, sheds && is_retried_freely(tree, name)),
    ]);
    appraisal.effort = if key == "async" { ASYNC_EFFORT } else { 0 };
    appraisal.guards_against = (key == "mode").then_some(Hazard::LostWrites);

    let is_per_node = !matches!(key, "shards" | "partitions");
    let place = format!("for {}{name}", if is_per_node { "each node of " } else { "" });
    let mut price = shift.price(key, &place);
    // The workers of a store are those of a larger machine.
    if let Some(price) = price.as_mut().filter(|_| block.kind == Kind::Store && key == "workers") {
        price.points *= 3;
    }
    let real_setting = real_setting(&block.settings, Scope::Block(block.kind), setting, key);
    Appraisal { real_setting, price, ..appraisal }
}

/// The settings of the blocks whose product can name an edit of an operation: its own block, its broker, and the stores that
/// it uses. If the edit is about some of those stores, the others are left out.
fn products<'a>(
    tree: &'a Tree,
    block: &'a Block,
    operation: &Operation,
    about: &[String],
) -> Vec<&'a Settings> {
    let requests = operation.all_steps().into_iter().flat_map(|step| step.act.requests());
    let used = requests.filter_map(|request| tree.block(&request.block().text));
    let is_named = |store: &Block| about.contains(&store.name.text);
    let mut stores: Vec<&Block> = used.filter(|used| used.kind == Kind::Store).collect();
    if stores.iter().any(|store| is_named(store)) {
        stores.retain(|store| is_named(store));
    }

    let broker = operation.broker.as_ref().and_then(|broker| tree.block(&broker.text));
    [block].into_iter().chain(broker).chain(stores).map(|of| &of.settings).collect()
}

fn of_operation(tree: &Tree, block: &Block, operation: &Operation, setting: &Setting) -> Appraisal {
    let key = setting.key.as_str();
    let meaning = assumptions::of_operation(key, Shift::of(&operation.settings, setting).direction);
    let mut products = products(tree, block, operation, &[]).into_iter();
    Appraisal {
        real_setting: products.find_map(|of| real_setting(of, Scope::Operation, setting, key)),
        effort: if key == "saga" { SAGA_EFFORT } else { 0 },
        risks: those_that_apply([(Hazard::Repetition, matches!(key, "saga" | "commit"))]),
        ..spelled_out(meaning, block, block)
    }
}

fn of_steps(tree: &Tree, block: &Block, operation: &Operation, rewrite: &Rewrite) -> Appraisal {
    let mut appraisal = spelled_out(assumptions::of_rewrite(rewrite), block, block);

    // Profiles list a rewrite among the settings of operations.
    let (key, value) = rewrite.words();
    let listed = Setting { key: key.into(), value };
    let mut products = products(tree, block, operation, rewrite.stores()).into_iter();
    appraisal.real_setting =
        products.find_map(|of| real_setting(of, Scope::Operation, &listed, "this"));

    if let (Rewrite::Catch, Some(broker)) = (rewrite, &operation.broker) {
        let delivery = tree.edge_settings(&broker.text, &block.name.text);
        appraisal.risks = those_that_apply([(Hazard::Poison, delivery.find("retries").is_none())]);
    }

    let callees_under_lock = |steps: &[Step]| -> Vec<String> {
        let callees = edit::calls_under_lock(steps).into_iter().map(|call| call.block.text.clone());
        callees.filter(|name| tree.block(name).is_some_and(|to| to.kind != Kind::Broker)).collect()
    };
    let before = callees_under_lock(&operation.steps);
    let after = callees_under_lock(&edit::rewritten(operation, rewrite).unwrap_or_default());
    if let Some(callee) = after.into_iter().find(|callee| !before.contains(callee)) {
        appraisal.approach = appraisal.approach.max(Approach::Contain);
        appraisal.locks_across = Some(format!("{} -> {callee}", block.name.text));
    }
    appraisal
}

/// What the products of a statement call a setting, in a sentence about `what`. Of two products, the later one wins.
fn real_setting(
    settings: &Settings,
    scope: Scope,
    setting: &Setting,
    what: &str,
) -> Option<String> {
    let Value::Products(products) = &settings.written("like")?.value else { return None };
    let named = |profile: &&Profile| {
        let name = profile.real_name(scope, &setting.key, &setting.value)?;
        Some(format!("In {}, {what} is {name}.", profile.product))
    };
    products.iter().rev().find_map(named)
}
