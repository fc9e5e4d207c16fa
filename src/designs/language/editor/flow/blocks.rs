//! The options of a block that take several settings: its regions and its hit rate. Also its rate limit.

use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::editor::Part;

use super::{fields, reading};
use crate::editor::{Done, find, forms, graph, mix, read, valid_name, zones};
use crate::flow::{Choice, Control, Field, FieldTarget, FlowEdit};
use crate::keys::{self, key_name};
use crate::quantity::{Delay, Keys, Rate};
use crate::text::print;
use crate::text::tree::{Arrivals, Block, Kind, Name, Request, Tree};

const ONE: u64 = Ppm::ONE.0 as u64;

/// A TTL of this many times an entry's mean stay in the cache costs about one point of the hit rate at most.
const STAYS_PER_TTL: u64 = 10;

/// In seconds.
const LONGEST_TTL: u64 = Delay::LONGEST.0 / Duration::secs(1).0;

pub fn controls(tree: &Tree, block: &Block) -> Vec<Control> {
    let name = &block.name.text;
    let control = |name, summary, value: Option<String>, example, target| {
        let field = Some(Field { value: value.unwrap_or_default(), example, target });
        Control { name, summary, field, choices: Vec::new() }
    };
    let mut controls = Vec::new();

    if block.kind == Kind::Cache {
        let rate = Demand::on(tree, name)
            .ok()
            .and_then(|demand| demand.hit_rate(block))
            .map(|rate| rate.to_string());
        let summary = rate.as_ref().map(|rate| sizing(tree, block, rate));
        controls.push(control(
            "Hit rate",
            summary,
            rate,
            "95%",
            FieldTarget::HitRate(name.clone()),
        ));
    }
    if has_setting(block, key_name::LIMIT) {
        let limit = block.settings.optional(keys::LIMIT).map(|rate| rate.to_string());
        let summary = limit.as_ref().map(|limit| format!("at most {limit} per replica"));
        controls.push(control(
            "Rate limit",
            summary,
            limit,
            "50/s",
            FieldTarget::RateLimit(name.clone()),
        ));
    }

    let own = graph::distinct(regions(tree, block));
    let target = FieldTarget::Region(name.clone());
    let choices = tree.regions.iter().map(|region| {
        let label = region.name.text.clone();
        let is_chosen = own.contains(&label);
        let edit = match is_chosen {
            true => FlowEdit::LeaveRegion { block: name.clone(), region: label.clone() },
            false => FlowEdit::Enter(target.clone(), label.clone()),
        };
        Choice { label, is_chosen, edit }
    });
    let summary = (tree.regions.len() > 1).then(|| format!("in {}", own.join(", ")));
    controls.push(Control {
        choices: choices.collect(),
        ..control("Regions", summary, None, "us-east", target)
    });
    controls
}

fn has_setting(block: &Block, key: &str) -> bool {
    block.settings.table.iter().any(|spec| spec.about.key == key)
}

fn set(tree: &mut Tree, block: &str, key: &str, value: &str) -> Done {
    forms::set(tree, &Part::Block(block.into()), key, value, false)
}

/// The regions that the replicas of a block take in turn.
fn regions(tree: &Tree, block: &Block) -> Vec<String> {
    let first = || tree.regions.iter().take(1).map(|region| region.name.clone()).collect();
    let names: Vec<Name> = block.settings.optional(keys::REGION).unwrap_or_else(first);
    names.into_iter().map(|name| name.text).collect()
}

/// Gives a block at least one replica in another region. A block that cannot have replicas moves there.
pub fn join_region(tree: &mut Tree, name: &str, region: &str) -> Done {
    let region = valid_name(region)?;
    if tree.regions.is_empty() {
        zones::create(tree, "1")?;
    }
    if tree.regions.iter().all(|known| known.name.text != region) {
        let zones = tree.regions[0].settings.optional(keys::ZONES).unwrap_or(1);
        tree.regions.extend(read(&[&format!("region {region} zones={zones}")])?.regions);
    }

    let block = &tree.blocks[find(tree, name)?];
    let mut own = regions(tree, block);
    if own.contains(&region) {
        return Ok(());
    }
    own.retain(|_| has_setting(block, key_name::REPLICAS));
    own.push(region);
    if usize::from(block.settings.optional(keys::REPLICAS).unwrap_or(1)) < own.len() {
        let least = block.settings.optional(keys::AUTOSCALE).map_or(0, |scale| scale.least);
        set(tree, name, key_name::REPLICAS, &own.len().max(least.into()).to_string())?;
    }
    set_regions(tree, name, &own)
}

pub fn leave_region(tree: &mut Tree, name: &str, region: &str) -> Done {
    let mut own = regions(tree, &tree.blocks[find(tree, name)?]);
    own.retain(|known| known != region);
    set_regions(tree, name, &own)
}

fn set_regions(tree: &mut Tree, name: &str, regions: &[String]) -> Done {
    // Zones override regions.
    if tree.blocks[find(tree, name)?].settings.find(keys::ZONE).is_some() {
        return Err(format!("{name} is limited to some zones: choose all of them first"));
    }
    match regions {
        [] => Err(format!("{name} needs at least one region")),
        [only] if tree.regions.first().is_some_and(|first| first.name.text == *only) => {
            set(tree, name, key_name::REGION, "")
        }
        _ => set(tree, name, key_name::REGION, &regions.join(",")),
    }
}

/// A hit rate is a result of a run. With uniform keys it is the share of them that a warm cache holds, so this sets the size.
pub fn set_hit_rate(tree: &mut Tree, name: &str, text: &str) -> Done {
    let wanted = fields::share(text)?;
    let demand = Demand::on(tree, name)?;
    let cache = &tree.blocks[find(tree, name)?];

    if wanted.0 > demand.ceiling().0 {
        return Err(format!(
            "{name} gets too few requests for more than {} hits among {} keys: give the load fewer keys",
            demand.ceiling(),
            demand.keys
        ));
    }

    let size = (demand.keys * u64::from(wanted.0) / ONE).div_ceil(shards(cache)).max(1);
    let needed = demand.ttl_for(size * shards(cache));
    if ttl(cache) < needed {
        set(tree, name, key_name::TTL, &format!("{needed}s"))?;
    }
    set(tree, name, key_name::SIZE, &size.to_string())?;
    let warm = if can_start_warm(tree, name) { "on" } else { "" };
    set(tree, name, key_name::WARM, warm)
}

fn can_start_warm(tree: &Tree, cache: &str) -> bool {
    let lines = print(tree);
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    crate::read(&lines, &[]).is_ok_and(|crate::Reading { model, .. }| {
        model.blocks.iter().any(|block| block.name == cache && model.can_start_warm(block))
    })
}

/// The settings behind a hit rate, and what keeps a run below it.
fn sizing(tree: &Tree, cache: &Block, rate: &str) -> String {
    let name = &cache.name.text;
    let (size, ttl) = (cache.settings.get(keys::SIZE), cache.settings.get(keys::TTL));
    let is_warm = cache.settings.flag(keys::WARM) && can_start_warm(tree, name);
    let start = if is_warm { "warm" } else { "empty" };

    let mut requests = tree.all_steps().flat_map(|step| step.act.requests());
    let is_invalidated = requests
        .any(|request| matches!(request, Request::Invalidate(row) if row.block.text == *name));
    let caveat = if is_invalidated { " before invalidations" } else { "" };
    format!("sized for {rate} hits{caveat}: size {size}, TTL {ttl}, starts {start}")
}

fn shards(cache: &Block) -> u64 {
    cache.settings.optional(keys::SHARDS).unwrap_or(1).into()
}

/// The TTL in seconds.
fn ttl(cache: &Block) -> u64 {
    cache.settings.get(keys::TTL).allowance().0 / Duration::secs(1).0
}

/// The requests that reach a cache.
struct Demand {
    keys: u64,
    /// Of the open loads. Others only make entries leave sooner.
    rate: Rate,
}

impl Demand {
    fn on(tree: &Tree, cache: &str) -> Done<Demand> {
        let mut demand = Demand { keys: 0, rate: Rate(0) };
        for flow in reading::flows(tree).iter().filter(|flow| flow.reaches(cache)) {
            let load = &tree.blocks[find(tree, &flow.id.load)?];
            let (Keys::Uniform(keys), None) =
                (load.settings.get(keys::KEYS), load.settings.find(keys::HOT))
            else {
                return Err(format!(
                    "The keys of {} are skewed: set the size and the TTL of {cache}, and read the hit rate on its card",
                    flow.id.load
                ));
            };
            demand.keys = demand.keys.max(keys.into());
            if let Some(Arrivals::Open(rate)) = load.arrivals {
                demand.rate.0 += rate.0 * u64::from(flow.share.0) / ONE;
            }
        }
        (demand.keys > 0)
            .then_some(demand)
            .ok_or_else(|| format!("No request reaches {cache}: connect it first"))
    }

    /// The TTL in seconds at which expiry adds few misses to those of a cache with this many entries.
    fn ttl_for(&self, entries: u64) -> u64 {
        // By Little's law, an entry stays for the entries divided by the misses per second. A rate counts thousandths.
        let misses = self.rate.0 * self.keys.saturating_sub(entries) / self.keys;
        (STAYS_PER_TTL * entries * 1_000)
            .checked_div(misses)
            .unwrap_or(LONGEST_TTL)
            .min(LONGEST_TTL)
    }

    /// The hit rate of a cache that holds all keys for the longest TTL, rounded up to a whole per cent.
    fn ceiling(&self) -> Ppm {
        // Each key misses once, and then hits for one TTL.
        let hits = self.rate.0 * LONGEST_TTL / 1_000;
        if hits == 0 {
            Ppm::ONE
        } else {
            Ppm((100 * hits).div_ceil(hits + self.keys) as u32 * mix::PER_CENT)
        }
    }

    /// The hit rate that the size of a cache allows; `None` if its TTL decides.
    fn hit_rate(&self, cache: &Block) -> Option<Ppm> {
        let entries = (cache.settings.get(keys::SIZE) as u64 * shards(cache)).min(self.keys);
        let held = Ppm((entries * ONE / self.keys) as u32);
        (ttl(cache) >= self.ttl_for(entries) && held.0 <= self.ceiling().0).then_some(held)
    }
}
