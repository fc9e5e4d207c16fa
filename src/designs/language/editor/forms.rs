//! Lists the settings that make sense for a part, and sets them.

use pattern::editor::{Form, Part, Setting, SettingKind, SettingSpec};
use pattern::view::join;
use run::syntax::unknown_name_error;

use super::{Done, assumptions, calls, derived, find, graph, read};
use crate::keys::{self, key_name::*};
use crate::model::Election;
use crate::text::settings::{self, Settings, Spec, Syntax};
use crate::text::tables::{Mode, OF_DELIVERIES, Route, edge_prerequisite};
use crate::text::tree::{Arrivals, Block, Comments, Edge, Kind, Name, Position, Tree};
use crate::text::{print, values};

/// The keys that come first in a form. The others follow in the order of their table.
const MOST_USED: [&str; 15] = [
    TRAFFIC, TIMEOUT, RETRIES, BACKOFF, IDEMPOTENT, BREAKER, BUDGET, TTL, LATENCY, READ, WRITE,
    REPLICAS, WORKERS, QUEUE, AUTOSCALE,
];

/// When the requests of a load arrive.
static REQUESTS: SettingSpec = SettingSpec {
    key: derived::REQUESTS,
    default: derived::OPEN,
    kind: SettingKind::Choice(&[derived::OPEN, derived::EVERY, derived::CLOSED, derived::ONCE]),
    help: "At random times, at regular intervals, from users who wait for their responses, or once.",
};

/// For each choice of [`REQUESTS`]: what the value after the word is, and its first value.
static ARRIVALS: [(SettingSpec, &str); 4] = [
    (arrival(derived::OPEN, "1/s", "1000/s", "How many requests are sent."), "20/s"),
    (arrival(derived::EVERY, "1ms", "10s", "The time between two requests."), "50ms"),
    (arrival(derived::CLOSED, "1", "1000", "How many users wait for their responses."), "10"),
    (arrival(derived::ONCE, "100ms", "60s", "When the request is sent."), "1s"),
];

const fn arrival(
    key: &'static str,
    low: &'static str,
    high: &'static str,
    help: &'static str,
) -> SettingSpec {
    SettingSpec { key, default: "", kind: SettingKind::Number(low, high), help }
}

/// A part, by the index of its statement.
#[derive(Clone, Copy, PartialEq)]
enum Place {
    Block(usize),
    Edge(usize),
}

impl Place {
    /// Finds a part. To that end, each edge gets a statement.
    fn of(tree: &mut Tree, part: &Part) -> Done<Place> {
        let (from, to) = match part {
            Part::Block(name) => return find(tree, name).map(Place::Block),
            Part::Edge(from, to) => (from, to),
        };
        let stated = tree.edges.iter().map(|it| (it.from.text.clone(), it.to.text.clone()));
        let all = graph::distinct(stated.chain(graph::edges(tree)));
        for (from, to) in &all[tree.edges.len()..] {
            let (settings, comments) = (tree.edge_settings(from, to), Comments::default());
            tree.edges.push(Edge { from: Name::new(from), to: Name::new(to), settings, comments });
        }
        let found = all.iter().position(|it| (&it.0, &it.1) == (from, to));
        found.map(Place::Edge).ok_or_else(|| format!("{from} does not call {to}"))
    }

    fn settings(self, tree: &mut Tree) -> &mut Settings {
        match self {
            Place::Block(index) => &mut tree.blocks[index].settings,
            Place::Edge(index) => &mut tree.edges[index].settings,
        }
    }

    /// Whether a setting makes sense here.
    fn takes(self, tree: &Tree, key: &str) -> bool {
        match self {
            _ if matches!(key, ASSUMED | CONFIRMED | NOT_CALLED_BY) => false,
            _ if matches!(key, REGION | ZONE | ROUTE) && tree.regions.is_empty() => false,
            Place::Block(index) => block_takes(&tree.blocks[index], key),
            Place::Edge(index) => {
                let edge = &tree.edges[index];
                let [from, to] = [&edge.from, &edge.to]
                    .map(|it| find(tree, &it.text).map(|it| &tree.blocks[it]));
                from.and_then(|from| Ok(edge_takes(&edge.settings, from.kind, to?, key)))
                    .unwrap_or(false)
            }
        }
    }
}

/// The settings of a part, to be changed.
pub(super) fn settings_of<'a>(tree: &'a mut Tree, part: &Part) -> Done<&'a mut Settings> {
    Ok(Place::of(tree, part)?.settings(tree))
}

fn block_takes(Block { arrivals, settings, .. }: &Block, key: &str) -> bool {
    let has = |key| settings.find(key).is_some();
    let has_primary = || settings.choice(keys::MODE) != Mode::Quorum;
    match key {
        THINK => matches!(arrivals, Some(Arrivals::Closed(_))),
        RAMP | BURST | DAILY => matches!(arrivals, Some(Arrivals::Open(_))),
        NO_OVERLAP => matches!(arrivals, Some(Arrivals::Every(_))),
        SIGNAL | PERIOD | SCALING | COOLDOWN => has(AUTOSCALE),
        SCALE_UP | SCALE_UP_MIN | SCALE_UP_TO | SCALE_DOWN => has(AUTOSCALE) && !has(SCALING),
        CPU_REQUEST => has(AUTOSCALE) && !has(SIGNAL),
        UNAVAILABLE => (has(REPLICAS) || has(AUTOSCALE)) && !has(ROLLOUT),
        REQUEST_MEMORY => has(MEMORY),
        MAX_REPLICAS => !has(AUTOSCALE),
        FAILS => has(ERRORS),
        LEADER | MODE => has(REPLICAS),
        BATCH => has(REPLICAS) || has(AUTOSCALE),
        LAG | READS | FAILOVER | PROMOTE | ELECTION | ELECTION_TIME | REPLICATION => {
            has(REPLICAS) && has_primary()
        }
        ARBITER => settings.choice(keys::ELECTION) == Election::Arbiter,
        SYNC_TIMEOUT => {
            settings.choice(keys::MODE) == Mode::Sync
                && settings.choice(keys::ELECTION) == Election::Arbiter
        }
        UNIQUE | SERIALIZABLE | WRITE_CONFLICT | WRITE_LOCK | DEADLOCK_TIMEOUT => has_primary(),
        RETAIN | REBALANCE | EAGER_REBALANCE | POLL | POLL_TIMEOUT_BY | COMMIT_INTERVAL
        | MEMBERSHIP => has(PARTITIONS),
        SESSION_TIMEOUT => has(PARTITIONS) || has(PUSH),
        PUSH | REDELIVERY | DUPLICATES | REORDERS | MAX_LENGTH => !has(PARTITIONS) && !has(RETAIN),
        RESERVED_CONNECTIONS => has(MAX_CONNECTIONS),
        LOCK_TIMEOUT_FOR => has(LOCK_TIMEOUT),
        OVERFLOW => has(MAX_LENGTH),
        ACKS => has(REPLICAS),
        TRAFFIC => settings.optional(keys::TO).is_some_and(|backends| backends.len() > 1),
        PIN => false,
        _ => true,
    }
}

fn edge_takes(settings: &Settings, from: Kind, to: &Block, key: &str) -> bool {
    let has = |key| settings.find(key).is_some();
    let has_choice =
        [REPLICAS, AUTOSCALE, MAX_REPLICAS, REGION].iter().any(|it| to.settings.find(it).is_some());
    match key {
        _ if matches!(from, Kind::Broker | Kind::Store) => OF_DELIVERIES.contains(&key),
        TIMEOUT_FOR => has(RETRIES),
        REJECTIONS => has(RETRIES) || has(BREAKER),
        BALANCE | HEDGE | SLOW_START | ROUTE => has_choice,
        NO_FAILBACK => settings.choice(keys::ROUTE) == Route::ActivePassive,
        LATE | RETRY_ON | BACKOFF_FOR | CONCURRENT_RETRIES => has(RETRIES),
        RETRY_TO => (has(RETRIES) || has(HEDGE)) && has_choice,
        NO_DISCOVERY | RECONNECT => has_choice,
        PROBE | CHECK_WORKER => {
            has(CHECK) && matches!(to.kind, Kind::Service | Kind::External | Kind::Balancer)
        }
        IDEMPOTENT => to.kind != Kind::Balancer,
        ALL_UNHEALTHY | PANIC => has(CHECK) || has(EJECT),
        _ => edge_prerequisite(key).is_none_or(has),
    }
}

/// The form of a part. A setting that it has is listed in any case, so that it can be cleared.
pub fn form(tree: &mut Tree, part: &Part) -> Option<Form> {
    let place = Place::of(tree, part).ok()?;
    let own = place.settings(tree).clone();
    let setting = |spec: &'static Spec| {
        let key = spec.about.key;
        let stated = own.stated(key).map(settings::Setting::printed);
        let value = stated.unwrap_or_else(|| spec.about.default.into());
        (own.written(key).is_some() || place.takes(tree, key))
            .then_some(Setting { spec: &spec.about, value })
    };
    let mut settings: Vec<Setting> = own.table.iter().filter_map(setting).collect();
    settings.sort_by_key(|it| {
        MOST_USED.iter().position(|key| *key == it.spec.key).unwrap_or(usize::MAX)
    });
    settings.retain(|setting| !matches!(setting.spec.key, CONFIRMED | NOT_CALLED_BY));
    if let Part::Edge(from, to) = part
        && let Some(mode) = calls::mode(tree, from, to)
    {
        settings.insert(0, Setting { spec: &calls::CALL, value: mode.word().into() });
    }
    let Place::Block(index) = place else {
        return Some(Form { kind: "edge", settings, operations: None });
    };
    let block = &tree.blocks[index];
    if let Some((word, value)) = block.arrivals.map(print::arrivals) {
        let spec = &ARRIVALS.iter().find(|it| it.0.key == word)?.0;
        settings.splice(
            0..0,
            [Setting { spec: &REQUESTS, value: word.into() }, Setting { spec, value }],
        );
    }
    let operations = (block.kind == Kind::Service || !block.operations.is_empty()).then(|| {
        let lines = print::operations(tree, block);
        join(lines.iter().map(|line| line.strip_prefix("  ").unwrap_or(line)), "\n")
    });
    let kind = block.kind.keyword();
    Some(Form { kind, settings, operations })
}

/// Sets a value in one part, and perhaps in all of its kind for which it makes sense. Settings that thereby stop
/// making sense are removed.
pub fn set(tree: &mut Tree, part: &Part, key: &str, value: &str, everywhere: bool) -> Done {
    let own = Place::of(tree, part)?;
    let places: Vec<Place> = match own {
        _ if !everywhere => vec![own],
        Place::Edge(_) => (0..tree.edges.len()).map(Place::Edge).collect(),
        Place::Block(index) => {
            let alike = |other: &usize| tree.blocks[*other].kind == tree.blocks[index].kind;
            (0..tree.blocks.len()).filter(alike).map(Place::Block).collect()
        }
    };
    let key = values::lookup(own.settings(tree).table, key).map_or(key, |it| it.about.key);
    for place in places {
        if place != own && !value.is_empty() && !place.takes(tree, key) {
            continue;
        }
        let mut sensible: Vec<&str> =
            place.settings(tree).given.iter().map(|it| it.spec.about.key).collect();
        sensible.retain(|key| place.takes(tree, key));
        let is_arrival = key == REQUESTS.key || ARRIVALS.iter().any(|it| it.0.key == key);
        match place {
            Place::Block(index) if is_arrival && tree.blocks[index].kind.is_load() => {
                set_arrivals(&mut tree.blocks[index], key, value)?;
            }
            Place::Edge(index) if key == calls::CALL.key => {
                let Edge { from, to, .. } = tree.edges[index].clone();
                if place == own || place.takes(tree, key) {
                    calls::set(tree, &from.text, &to.text, calls::parse(value)?)?;
                }
            }
            _ => assign(place.settings(tree), key, value)?,
        }
        assumptions::settle(place.settings(tree), key)?;
        sensible.retain(|key| !place.takes(tree, key));
        sensible.iter().for_each(|key| place.settings(tree).remove(key));
    }
    Ok(())
}

/// Changes the kind of a load's arrivals, or their value if they are of the key's kind.
fn set_arrivals(block: &mut Block, key: &str, value: &str) -> Done {
    let current = block.arrivals.map_or("", |it| print::arrivals(it).0);
    let (word, value) = match if value.is_empty() { REQUESTS.default } else { value } {
        word if key == REQUESTS.key && word != current => {
            (word, ARRIVALS.iter().find(|it| it.0.key == word).map_or("", |it| it.1))
        }
        _ if key == current => (key, value),
        _ => return Ok(()),
    };
    let at = if word == derived::ONCE { "at" } else { "" };
    block.arrivals =
        read(&[&format!("load new {word} {at} {value}")])?.blocks.pop().and_then(|it| it.arrivals);
    Ok(())
}

/// Sets a key to the value of a text. An empty text restores the default, or switches off what has none.
pub fn assign(settings: &mut Settings, key: &str, text: &str) -> Done {
    let keys = settings.table.iter().map(|it| it.about.key);
    let spec = values::lookup(settings.table, key)
        .ok_or_else(|| unknown_name_error("setting", key, keys))?;
    settings.remove(spec.about.key);
    let text = if text.is_empty() && spec.can_be_off() { "off" } else { text };
    if text.is_empty() {
        return Ok(());
    }
    let is_quoted = text.starts_with(|c| crate::text::closing_marks(c).is_some());
    let needs_quotes = spec.syntax == Syntax::Label && !is_quoted;
    let text = if needs_quotes { format!("\"{text}\"") } else { text.into() };
    let value = spec.parse(&text).map_err(|error| error.message.to_string())?;
    let setting = settings::Setting { spec, value, position: Position::default() };
    if !settings.is_redundant(&setting) {
        settings.given.push(setting);
    }
    Ok(())
}
