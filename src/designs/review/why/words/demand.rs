//! Says why a block gets so many requests.

use kernel::prose::{agree, count, time, times};

use super::clause::{Clause, clause};
use super::figures::{delay, during, rate};
use super::{Phrase, Writer, say};
use crate::why::evidence::{BlockId, Demand, HotSpot, Misses, Repeats, Share};

impl Writer<'_> {
    pub(super) fn demand(&self, demand: &Demand) -> Phrase {
        match *demand {
            Demand::Retries { edge, loaded, calls, attempts } => {
                let ((caller, callee), policy) = (self.ends(edge), self.system.policy(edge));
                let noun =
                    Clause::from(match policy.map(|policy| (policy.retries, policy.hedge)) {
                        Some((0, _)) => "hedged requests",
                        Some((_, Some(_))) => "retries and hedged requests",
                        _ => "retries",
                    });
                let policy = policy.filter(|policy| policy.retries > 0);
                let limit = policy.zip(self.retry_limit(edge)).map(|(policy, limit)| {
                    let lacks = match (policy.retries_immediately(), policy.budget) {
                        (true, None) => ", without back-off or a retry budget",
                        (true, Some(_)) => ", without back-off",
                        (false, None) => ", without a retry budget",
                        (false, Some(_)) => "",
                    };
                    clause!(limit => "{lacks}")
                });
                say!(noun => " from {caller} raise the load on {callee} from {} to {}", rate(calls), rate(attempts))
                    .note(clause!("these are the rates {}", during(calls.window)))
                    .note(limit)
                    .cause(clause!(noun => " from {caller} keep {} overloaded", self.block(loaded)))
            }
            Demand::Redeliveries { edge, loaded, overdue } => {
                let (queue, name) = self.ends(edge);
                let outlast = format!("outlast the visibility timeout of {}", self.patience(edge));
                say!("jobs of {name} {outlast}, so {queue} delivers their events again")
                    .note(clause!(
                        "that happens to {} of {} deliveries until {}",
                        overdue.part,
                        overdue.whole,
                        time(overdue.window.to)
                    ))
                    .cause(clause!(
                        "jobs of {name} {outlast}, and their redeliveries from {queue} overload {}",
                        self.block(loaded)
                    ))
            }
            Demand::Misses(ref misses) => self.misses(misses),
            Demand::Stampede { edge, cache, calls, keys, .. } => {
                let ((caller, source), name) = (self.ends(edge), self.block(cache));
                let keys =
                    if keys == 1 { "the same key".into() } else { format!("only {keys} keys") };
                let settings = self.system.cache(cache).filter(|cache| !cache.is_single_flight);
                let missing = settings.map(|cache| {
                    clause!(
                        "{name} has no single-flight, and its entries live for {}",
                        delay(cache.ttl)
                    )
                });
                say!("{caller} has {calls} calls to {source} open at once for {keys}, each after a miss in {name}")
                    .note(missing)
                    .cause(clause!("concurrent misses of the same entry in {name} stampede to {source}"))
            }
            Demand::Conflicts { edge, conflicts, repeats } => {
                let (caller, store) = self.ends(edge);
                let text = clause!(
                    "writes to {store} conflict {} {}",
                    times(conflicts.count),
                    during(conflicts.window)
                );
                let phrase = match repeats {
                    None => {
                        Phrase::from(text).cause(clause!("concurrent writes to {store} conflict"))
                    }
                    Some(repeats) => {
                        let how = if repeats == Repeats::Immediately {
                            " immediately, without back-off"
                        } else {
                            ""
                        };
                        say!(text => ", and {caller} retries them{how}").cause(clause!(
                            "{caller} retries conflicting writes to {store}, which conflict again"
                        ))
                    }
                };
                phrase.note(clause!(
                    "another request commits a change between the read and the write"
                ))
            }
            Demand::Surge { edge, loaded, now, before } => {
                let load = self.block(edge.from);
                let text =
                    clause!("the load from {load} rises from {} to {}", rate(before), rate(now));
                let [earlier, later] = [before.window, now.window].map(during);
                let when = clause!("these are the rates {earlier} and {later}");
                Phrase::from(text.clone())
                    .note(when)
                    .cause(clause!(text => ", more than {} can take", self.block(loaded)))
            }
            Demand::HotKey { block, key, share, spot, .. } => self.hot_key(block, key, share, spot),
            Demand::Uneven { node, nodes, share } => {
                let (name, block) = (self.node(node), self.owner(node));
                say!("{name} gets {}% of the requests to {block} until {}, although {nodes} nodes could share them", share.percent(), time(share.window.to))
                    .cause(clause!("the load on {block} is uneven, and too much of it goes to {name}"))
            }
        }
    }

    fn misses(&self, misses: &Misses) -> Phrase {
        let (name, source) = (self.block(misses.cache), self.block(misses.edge.to));
        let (now, failed) = (misses.hits.percent(), misses.failed_lookups.percent());
        let is_failing = misses.failed_lookups.part * 2 > misses.hits.whole - misses.hits.part;
        let (phrase, what) = match misses.usual {
            _ if is_failing => (
                say!("{failed}% of the lookups in {name} fail, and count as misses"),
                "failed lookups in",
            ),
            Some(usual) => (
                say!("the hit rate of {name} falls from {}% to {now}%", usual.percent()),
                "misses of the cold cache",
            ),
            None => (say!("{name} hits only {now}% of its lookups"), "misses of the cache"),
        };

        let each = match self.system.architecture.blocks[misses.edge.to].shards {
            shards @ 2.. if misses.is_scan => {
                clause!("each miss goes to all {shards} shards of {source}")
            }
            _ => clause!("each miss goes to {source}"),
        };
        let each = match misses.failed_fills.percent() {
            share @ 50.. => {
                clause!(each => ", where {share}% of the calls fail and refill nothing")
            }
            _ => each,
        };
        phrase.note(clause!("that is measured {}", during(misses.hits.window))).note(each).cause(
            match misses.loaded {
                Some(loaded) => {
                    clause!(Clause::from(what) => " {name} overload {}", self.block(loaded))
                }
                None => clause!(Clause::from(what) => " {name} make requests wait for {source}"),
            },
        )
    }

    fn hot_key(&self, block: BlockId, key: u32, share: Share, spot: HotSpot) -> Phrase {
        let (name, until, share) = (self.block(block), time(share.window.to), share.percent());
        match spot {
            HotSpot::Partition { consumer, idle, seen } => {
                let (partitions, consumer) = (self.system.partitions(block).unwrap_or(1), self.block(consumer));
                let verb = agree(idle, "is", "are");
                let idle = (idle > 0).then(|| clause!("at {}, {} of {consumer} {verb} idle", time(seen), count(idle, "replica")));
                say!("key {key} has {share}% of the events in {name} until {until}, and all of those go to one of its {partitions} partitions")
                    .note(clause!("a partition is processed one event at a time"))
                    .note(idle)
                    .cause(clause!("the hot key {key} overloads one partition of {name}"))
            }
            HotSpot::Node { node, nodes } => {
                let kind = if self.system.store(block).is_some() { "shards" } else { "replicas" };
                say!("key {key} has {share}% of the requests to {name} until {until}, and sends them to {}, one of {nodes} {kind}", self.node(node))
                    .cause(clause!("the hot key {key} overloads {}", self.node(node)))
            }
            HotSpot::Row => say!("key {key} has {share}% of the statements that lock or write a row of {name} until {until}")
                .cause(clause!("requests contend for the row of the hot key {key} in {name}")),
        }
    }
}
