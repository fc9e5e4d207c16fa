//! The fields of a form that are no settings of the language: they are read from several settings, or from other words.
//!
//! A list has entries such as `eu-a=on,eu-b=off`. One entry is set through the key and its index: `in-zones.1`.

use pattern::editor::{Part, Setting, SettingKind, SettingSpec};

use super::{Done, assumptions, find, forms, zones};
use crate::keys::{self, key_name};
use crate::text::settings::Settings;
use crate::text::tables::{Election, Mode, Promote};
use crate::text::tree::{Kind, Tree};

/// The list of the zones that a block can be in, each `on` or `off`. In a design without regions it is empty, and is set to
/// the number of zones.
pub const IN_ZONES: &str = "in-zones";
/// Whether a replica of a store takes over by itself.
pub const AUTO_FAILOVER: &str = "auto-failover";
/// Whether the calls of an edge are required, optional or asynchronous.
pub const CALL: &str = "call";
/// How the requests of a load arrive. Its value is one of the four keys below, whose own value is the rate, time or count.
pub const REQUESTS: &str = "requests";
pub const OPEN: &str = "open";
pub const EVERY: &str = "every";
pub const CLOSED: &str = "closed";
pub const ONCE: &str = "once";

static SPECS: [SettingSpec; 2] = [
    spec(IN_ZONES, SettingKind::Text, "The zones over which its replicas are spread."),
    spec(AUTO_FAILOVER, SettingKind::Flag, "A standby is promoted when the primary fails."),
];

const fn spec(key: &'static str, kind: SettingKind, help: &'static str) -> SettingSpec {
    SettingSpec { key, default: "", kind, help }
}

/// Whether a key is one of these.
pub fn has(key: &str) -> bool {
    let name = key.split('.').next().unwrap_or(key);
    SPECS.iter().any(|spec| spec.key == name)
}

/// Those that a part has.
pub(super) fn settings(tree: &Tree, part: &Part) -> Vec<Setting> {
    let value = |key: &str| match (part, key) {
        (Part::Block(name), IN_ZONES) => Some(zones::entries(tree, tree.block(name)?)?.join(",")),
        (Part::Block(name), AUTO_FAILOVER) => {
            let store = tree.block(name).filter(|block| block.kind == Kind::Store)?;
            Some(if fails_over(&store.settings)? { "on" } else { "" }.into())
        }
        _ => None,
    };
    SPECS.iter().filter_map(|spec| Some(Setting { spec, value: value(spec.key)? })).collect()
}

pub(super) fn set(tree: &mut Tree, part: &Part, key: &str, value: &str) -> Done {
    let (name, index) = key.split_once('.').unwrap_or((key, ""));
    let (Part::Block(block) | Part::Edge(block, _)) = part;
    let block = find(tree, block)?;

    let current = settings(tree, part).into_iter().find(|setting| setting.spec.key == name);
    let current = current.ok_or_else(|| format!("“{name}” cannot be set here"))?;

    match (name, index.parse().ok()) {
        (AUTO_FAILOVER, ..) => set_failover(&mut tree.blocks[block].settings, value == "on"),
        (IN_ZONES, Some(index)) => zones::set(tree, block, index, value == "on"),
        _ if value.is_empty() || value == current.value => Ok(()),
        (IN_ZONES, None) if tree.regions.is_empty() => zones::create(tree, value),
        _ => Err(format!("“{name}” is a list: set one entry, such as “{name}.0”")),
    }
}

/// Whether a store fails over by itself; `None` if it has no standby.
fn fails_over(store: &Settings) -> Option<bool> {
    let has_standby =
        store.optional(keys::REPLICAS) > Some(1) && store.choice(keys::MODE) != Mode::Quorum;
    let is_manual = store.choice(keys::PROMOTE) == Promote::Manual;
    has_standby.then(|| !is_manual && !lacks_majority(store))
}

/// Whether the one replica that survives cannot elect itself.
fn lacks_majority(store: &Settings) -> bool {
    store.optional(keys::REPLICAS) == Some(2) && store.choice(keys::ELECTION) == Election::Majority
}

fn set_failover(store: &mut Settings, is_automatic: bool) -> Done {
    if is_automatic && lacks_majority(store) {
        forms::assign(store, key_name::ELECTION, "arbiter")?;
    }
    assumptions::settle(store, key_name::PROMOTE)?;
    forms::assign(store, key_name::PROMOTE, if is_automatic { "any" } else { "manual" })
}
