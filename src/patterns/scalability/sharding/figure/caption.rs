//! The words of the figure: the gravest *finding*, which is a label below the keys and a caption, and its cause.
//! Violations come first, then trouble, then ordinary events. Sets of keys are bit sets, in which 0 means no keys.

use super::*;

impl Scene<'_> {
    /// The gravest finding, or else a caption about the strategy.
    pub(super) fn conclusion(&self) -> (Option<Chip>, String) {
        let finding = self.violation().or_else(|| self.trouble()).or_else(|| self.event());
        let usual = match self.params.strategy {
            Strategy::Ring => "Each key belongs to the next virtual node clockwise",
            _ => "Each key belongs to one shard, and routers look it up in their copy of the map",
        };
        finding.map_or((None, usual.into()), |(label, caption)| (Some(label), caption))
    }

    fn violation(&self) -> Option<(Chip, String)> {
        let (label, caption);
        if self.served_twice != 0 {
            let keys = list(self.served_twice);
            label = format!("two owners: {keys}");
            caption = format!("Two shards serve {keys}, so a write to one is missing on the other");
        } else if let Some(key) = self.ownerless().map(letter) {
            label = format!("{key} has no shard: negative index|{key} has no shard");
            caption = format!(
                "The absolute value of the hash of {key} is negative, so every request for it fails"
            );
        } else if self.lost != 0 {
            label = format!("lost: {}", list(self.lost));
            caption = format!("Data loss: no shard has {} on disk", list(self.lost));
        } else {
            let Overwrite { key, retried, newer } = self.run.overwritten?;
            let key = letter(key);
            label = format!("a retry overwrote {key}={newer}");
            caption = format!(
                "A retry of {key}={retried} was executed again, and overwrote {key}={newer}"
            );
        }
        Some((marked(label, Hue::Violation), caption))
    }

    /// Keys that are in transit, unavailable or hot.
    fn trouble(&self) -> Option<(Chip, String)> {
        if self.leaving != 0 {
            let keys = list(self.leaving);
            let members = || self.run.map.members.iter().map(|id| self.params.shard_node(*id));
            let mut senders = members().chain([THE_CONTROLLER]);
            let fault =
                senders.find_map(|from| members().find_map(|to| obstacle(self.cluster, from, to)));
            let fault = fault.map_or(String::new(), |fault| format!(", and {fault}"));
            let caption = format!(
                "The old owner keeps {keys} until the new one acknowledges the transfer{fault}"
            );
            return Some((marked(format!("handing over {keys}"), Hue::Trying), caption));
        }
        for &shard in &self.run.map.members {
            let Some(client) = self.cut_off_from(shard) else { continue };
            let shard = name(shard);
            let caption =
                format!("{shard} is unavailable to {client}, and no other shard has its keys");
            return Some((marked(format!("keys of {shard} unavailable"), Hue::Bad), caption));
        }
        let hot = self.run.hot_shard()?;
        let (shard, load) = (name(hot), self.run.load(hot));
        let caption = format!("{shard} is a hot shard: it serves {load} % of the requests");
        Some((marked(format!("{shard} is hot: {load} % of requests"), Hue::Bad), caption))
    }

    /// The last change of the map. A slow request comes first, but only in a story without an automatic workload.
    fn event(&self) -> Option<(Chip, String)> {
        if self.needless == 0
            && self.params.request_every == Duration::ZERO
            && let Some(finding) = self.slow_request()
        {
            return Some(finding);
        }
        if self.moved == 0 {
            return None;
        }
        let change = match self.run.change() {
            Some(Change::Add(shard)) => format!("{} added: ", name(shard)),
            Some(Change::Remove(shard)) => format!("{} removed: ", name(shard)),
            _ => String::new(),
        };
        let (count, of) = (self.moved.count_ones(), self.params.keys);
        let label = format!("{change}{count} of {of} keys moved|{count} of {of} keys moved");
        let needless = self.needless.count_ones();
        if needless > 0 {
            let caption = format!(
                "{count} of {of} keys moved, {needless} of them between shards that stayed"
            );
            return Some((marked(label, Hue::Violation), caption));
        }
        let caption = format!(
            "The last change moved {count} of {of} keys; all others stayed where they were"
        );
        Some((marked(label, Hue::Good), caption))
    }

    /// A request that was redirected, or a scan that waits for its last shard.
    fn slow_request(&self) -> Option<(Chip, String)> {
        if let Some(Redirect { shard, router, op }) = self.run.redirect {
            let (shard, router) = (self.cluster.name(shard), self.cluster.name(router));
            let caption = format!("{router} had a stale map, so {shard} sent “{op}” back to it");
            let label = format!("stale map: {shard} redirected {op}");
            return Some((marked(label, Hue::Trying), caption));
        }
        let scan = self.cluster.ids().find_map(|id| match self.cluster.node(id)? {
            Node::Router(router) => router.scans.iter().find(|scan| scan.missing.len() == 1),
            _ => None,
        })?;
        let shard = names(&scan.missing);
        let caption = format!("A scan is as slow as its slowest shard, which is {shard}");
        Some((marked(format!("the scan waits for {shard}"), Hue::Trying), caption))
    }

    /// Names the running clients that reach a shard through no router: the first of them, or all.
    fn cut_off_from(&self, shard: ShardId) -> Option<&str> {
        let Scene { params, cluster, .. } = self;
        let linked = |from, to| obstacle(cluster, from, to).is_none();
        let reaches = |client| {
            let mut routers = (0..params.routers).map(|index| params.router_node(index));
            routers.any(|router| linked(client, router) && linked(router, params.shard_node(shard)))
        };
        // The clients' ids follow those of the controller, the routers and the shards.
        let clients = cluster.ids().skip((1 + params.routers + params.all_shards()).into());
        // A node is linked with itself unless it is stopped.
        let running = collect(clients.filter(|id| linked(*id, *id)));
        let first = running.iter().copied().find(|id| !reaches(*id))?;
        Some(if running.into_iter().any(reaches) { cluster.name(first) } else { "every client" })
    }

    /// The safeguard or the parameter that is to blame for the finding.
    pub(super) fn cause(&self) -> Option<String> {
        let Scene { run, params, cluster, .. } = self;
        // The old owner, the new owner and the name of the first of these keys that has moved.
        let handover = |keys: KeySet| {
            let key = each(keys & self.moved).next()?;
            Some((name(owner(&self.before, key)?), name(owner(&self.after, key)?), letter(key)))
        };

        if let Some(key) = each(self.served_twice).next() {
            if !params.ownership_check
                && let Some((from, to, key)) = handover(self.served_twice)
            {
                return Some(format!(
                    "{from} has handed {key} over to {to}, but does not check what it still owns"
                ));
            }
            let holders = self.shards().filter(|shard| contains(self.stored_at(*shard), key));
            let holders = named(cluster, holders.map(|shard| params.shard_node(shard)));
            let cause = format!(
                "each process seeds its hash differently, so {holders} each claim {}",
                letter(key)
            );
            (!params.same_hash).then_some(cause)
        } else if let Some(key) = self.ownerless().map(letter) {
            Some(format!(
                "the hash of {key} is the minimum integer, whose absolute value overflows"
            ))
        } else if self.lost != 0 {
            let (from, to, key) = handover(self.lost)?;
            let cause =
                format!("{from} deleted key {key} on sending it, before {to} acknowledged it");
            (!params.handover_ack).then_some(cause)
        } else if let Some(overwrite) = run.overwritten {
            let (from, to, key) = handover(map::set([overwrite.key]))?;
            let cause =
                format!("{key} moved from {from} to {to} without the record of executed writes");
            (!params.puts_move).then_some(cause)
        } else if run.hot_shard().is_some() {
            let skew = params.skew;
            (skew > Ppm(0)).then(|| format!("{skew} of the requests are for the same few keys"))
        } else {
            let (old, new) = (run.old_map.members.len(), run.map.members.len());
            let cause = format!(
                "hash mod {old} became hash mod {new}, which gives most keys another shard"
            );
            (self.needless != 0 && params.strategy == Strategy::Modulo).then_some(cause)
        }
    }

    fn ownerless(&self) -> Option<KeyId> {
        (0..self.params.keys as KeyId).find(|key| owner(&self.after, *key).is_none())
    }
}

fn list(keys: KeySet) -> String {
    match keys.count_ones() {
        ..=4 => join(each(keys).map(letter), ", "),
        count => format!("{count} keys"),
    }
}
