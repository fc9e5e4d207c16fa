//! The fields of a form that are no settings of the language: they are read from steps or from several settings.
//!
//! A list has entries such as `read=90%,write=10%`. One entry is set through the key and its index: `mix.1`.

use pattern::editor::{Part, Setting, SettingKind, SettingSpec};

use super::{Done, assumptions, find, forms, mix, uses, zones};
use crate::text::settings::Settings;
use crate::text::tables::{Election, Mode, Promote};
use crate::text::tree::{Kind, Tree};

/// The list of a load's kinds of request, with their shares.
pub const MIX: &str = "mix";
/// Renames an entry of the mix, or adds one after the last. No form lists it.
pub const REQUEST: &str = "request-name";
/// The list of a caller's operations, each with `none` or `call`; for a store, `none`, `read`, `write` or `both`.
pub const USED_BY: &str = "used-by";
/// The list of the zones that a block can be in, each `on` or `off`. In a design without regions it is empty, and is set to
/// the number of zones.
pub const IN_ZONES: &str = "in-zones";
/// Whether a replica of a store takes over by itself.
pub const AUTO_FAILOVER: &str = "auto-failover";

static SPECS: [SettingSpec; 4] = [
    spec(MIX, SettingKind::Text, "The share of each kind of request."),
    spec(USED_BY, SettingKind::Text, "Which operations of the caller make this call."),
    spec(IN_ZONES, SettingKind::Text, "The zones over which its replicas are spread."),
    spec(AUTO_FAILOVER, SettingKind::Flag, "A standby is promoted when the primary fails."),
];

const fn spec(key: &'static str, kind: SettingKind, help: &'static str) -> SettingSpec {
    SettingSpec { key, default: "", kind, help }
}

/// Whether a key is one of these.
pub fn has(key: &str) -> bool {
    let name = key.split('.').next().unwrap_or(key);
    name == REQUEST || SPECS.iter().any(|spec| spec.key == name)
}

/// Those that a part has.
pub(super) fn settings(tree: &Tree, part: &Part) -> Vec<Setting> {
    let value = |key: &str| {
        let entries = match (part, key) {
            (Part::Block(name), MIX) => mix::entries(tree.block(name)?)?,
            (Part::Block(name), IN_ZONES) => zones::entries(tree, tree.block(name)?)?,
            (Part::Block(name), AUTO_FAILOVER) => {
                let store = tree.block(name).filter(|block| block.kind == Kind::Store)?;
                return Some(if fails_over(&store.settings)? { "on" } else { "" }.into());
            }
            (Part::Edge(from, to), USED_BY) => uses::entries(tree.block(from)?, tree.block(to)?)?,
            _ => return None,
        };
        Some(entries.join(","))
    };
    SPECS.iter().filter_map(|spec| Some(Setting { spec, value: value(spec.key)? })).collect()
}

pub(super) fn set(tree: &mut Tree, part: &Part, key: &str, value: &str) -> Done {
    let (name, index) = key.split_once('.').unwrap_or((key, ""));
    let (Part::Block(block) | Part::Edge(block, _)) = part;
    let block = find(tree, block)?;

    let listed = if name == REQUEST { MIX } else { name };
    let current = settings(tree, part).into_iter().find(|setting| setting.spec.key == listed);
    let current = current.ok_or_else(|| format!("“{name}” cannot be set here"))?;

    match (name, index.parse().ok(), part) {
        (AUTO_FAILOVER, ..) => set_failover(&mut tree.blocks[block].settings, value == "on"),
        (MIX, Some(index), _) => mix::set_share(tree, block, index, value),
        (REQUEST, Some(index), _) => mix::name(tree, block, index, value),
        (USED_BY, Some(index), Part::Edge(_, to)) => {
            uses::set(tree, block, index, find(tree, to)?, value)
        }
        (IN_ZONES, Some(index), _) => zones::set(tree, block, index, value == "on"),
        _ if value.is_empty() || value == current.value => Ok(()),
        (IN_ZONES, None, _) if tree.regions.is_empty() => zones::create(tree, value),
        _ => Err(format!("“{name}” is a list: set one entry, such as “{name}.0”")),
    }
}

/// Whether a store fails over by itself; `None` if it has no standby.
fn fails_over(store: &Settings) -> Option<bool> {
    let has_standby =
        store.count("replicas") > Some(1) && store.choice("mode", Mode::ALL) != Mode::Quorum;
    let is_manual = store.choice("promote", Promote::ALL) == Promote::Manual;
    has_standby.then(|| !is_manual && !lacks_majority(store))
}

/// Whether the one replica that survives cannot elect itself.
fn lacks_majority(store: &Settings) -> bool {
    store.count("replicas") == Some(2)
        && store.choice("election", Election::ALL) == Election::Majority
}

fn set_failover(store: &mut Settings, is_automatic: bool) -> Done {
    if is_automatic && lacks_majority(store) {
        forms::assign(store, "election", "arbiter")?;
    }
    assumptions::settle(store, "promote")?;
    forms::assign(store, "promote", if is_automatic { "any" } else { "manual" })
}
