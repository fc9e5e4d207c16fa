//! The parts of the picture: the virtual nodes of the ring, the keys, and the bar charts.
//! Sets of keys are bit sets, in which 0 means no keys. Of a text `long|short`, the first form that fits is drawn.

use super::*;

impl Scene<'_> {
    /// The virtual nodes, and the positions of those that the last change has removed.
    pub(super) fn points(&self) -> Vec<VirtualNode> {
        let [old, new] =
            [&self.run.old_map, &self.run.map].map(|map| map.virtual_nodes(self.params));
        let gone = old.iter().filter(|(_, shard)| !self.run.map.members.contains(shard));
        let mut points = collect(new.iter().chain(gone).map(|&(at, shard)| {
            // A position belongs to the next virtual node clockwise, which is another shard's if this one is gone.
            let owner = successor(&new, at).unwrap_or(shard);
            let has_moved = successor(&old, at) != Some(owner);
            VirtualNode { at, owner: owner.into(), has_moved, is_gone: owner != shard }
        }));
        by_key(&mut points, |point| point.at.into());
        points
    }

    /// A key is drawn at each shard that stores it, and a lost key at its owner.
    pub(super) fn keys(&self) -> Vec<Key> {
        let mut keys = Vec::new();
        for key in 0..self.params.keys as KeyId {
            let at = position(map::hash(key, 0, self.params));
            let mut shards = collect(self.shards().filter(|id| contains(self.stored_at(*id), key)));
            if contains(self.lost, key) {
                shards.extend(owner(&self.after, key));
            }
            for shard in shards {
                keys.push(Key { at, owner: shard.into(), chip: self.key_chip(key, shard) });
            }
        }
        keys
    }

    fn key_chip(&self, key: KeyId, shard: ShardId) -> Chip {
        let (remark, hue, fill) = if contains(self.lost, key) {
            (" (lost)", Hue::Violation, Fill::Dashed)
        } else if contains(self.served_twice, key) {
            (" (two owners)", Hue::Violation, Fill::Solid)
        } else if self.run.overwritten.is_some_and(|overwrite| overwrite.key == key) {
            (" (overwritten)", Hue::Violation, Fill::Solid)
        } else if contains(self.leaving, key) && owner(&self.after, key) != Some(shard) {
            (" (leaving)", Hue::Trying, Fill::Dashed)
        } else if contains(self.needless, key) {
            (" (moved needlessly)", Hue::Violation, Fill::Solid)
        } else if contains(self.moved, key) {
            (" (moved)", hue(shard), Fill::Solid)
        } else {
            ("", hue(shard), Fill::Light)
        };
        Chip::new(format!("{0}{remark}|{0}", letter(key)), hue, fill)
    }

    /// At most two bar charts. The moved keys come first, unless a shard is hot.
    pub(super) fn bars(&self) -> Vec<(String, Vec<Bar>)> {
        let hot = self.run.hot_shard();
        let mut charts = Vec::new();
        if self.run.knows_load() {
            let load = self.shards().map(|shard| {
                let hue = if hot == Some(shard) { Hue::Bad } else { hue(shard) };
                Bar { label: name(shard), percent: self.run.load(shard), hue }
            });
            charts.push(("Share of requests|Requests".into(), collect(load)));
        }
        if self.moved != 0 {
            let index = if hot.is_some() { 1 } else { 0 };
            charts.insert(index, ("Keys moved".into(), self.moved_bars()));
        }
        if charts.len() < 2 {
            let bar = |shard| self.bar(&name(shard), self.stored_at(shard), hue(shard));
            charts.push(("Share of keys".into(), collect(self.shards().map(bar))));
        }
        charts
    }

    /// The keys that the last change has moved, and those that each other strategy would have moved.
    fn moved_bars(&self) -> Vec<Bar> {
        let label = |strategy: Strategy| match strategy {
            Strategy::Modulo => "hash mod N|mod N|mod",
            Strategy::Directory => "directory|dir.",
            Strategy::Ring | Strategy::Jump | Strategy::Range => strategy.word(),
        };
        let hue = if self.needless == 0 { Hue::Leading } else { Hue::Violation };
        let mut bars = vec![self.bar(label(self.params.strategy), self.moved, hue)];
        for &strategy in Strategy::ALL.iter().filter(|other| **other != self.params.strategy) {
            bars.extend(
                self.moved_by(strategy).map(|keys| self.bar(label(strategy), keys, Hue::Quiet)),
            );
        }
        bars
    }

    /// The keys that another strategy would have moved when the last shard joined or left, if that can be known.
    fn moved_by(&self, strategy: Strategy) -> Option<KeySet> {
        let change = self.run.change()?;
        let params = Sharding { strategy, ..*self.params };
        let owned = |map: &Map| Layout::of(map, &params).owned;
        if let Strategy::Ring | Strategy::Modulo | Strategy::Jump = strategy {
            return Some(moved(&owned(&self.run.old_map), &owned(&self.run.map)));
        }
        // Ranges and directories depend on all earlier changes, so only the first change can be compared.
        let first = Map::first(&params);
        let next = first.changed(&params, change).ok()?;
        (self.run.old_map.epoch == 1).then(|| moved(&owned(&first), &owned(&next)))
    }

    /// A bar for the share of all keys, rounded to the nearest percent.
    fn bar(&self, label: &str, keys: KeySet, hue: Hue) -> Bar {
        let half_percents = keys.count_ones() * 200 / u32::from(self.params.keys);
        let percent = half_percents.div_ceil(2);
        Bar { label: label.into(), percent, hue }
    }
}
