//! What the figure says about the key that it shows: the gravest thing that has happened to it, and the cause.

use super::*;
use crate::quorum::ReadRepair;
use crate::quorum::testimony::reachable;
use common::logs::talk;
use common::steps::named;

/// The line below the replicas, and the caption.
type Conclusion = (Chip, String);

impl Overlap {
    pub(super) fn conclusion(&self, params: &Quorum, cluster: &Cluster, key: Key) -> Conclusion {
        let reach = Reach::worst(params, cluster, key);
        self.violation(params, cluster, key)
            .or_else(|| self.destroyed(params, cluster, key))
            .or_else(|| reach.no_quorum(params, cluster, key))
            .or_else(|| self.deleted(params, cluster, key))
            .unwrap_or_else(|| self.overlap(params, cluster, key, &reach))
    }

    /// A resurrected value, a stale read or a lost write.
    fn violation(&self, params: &Quorum, cluster: &Cluster, key: Key) -> Option<Conclusion> {
        if let Some(ValueAt { node, key, value }) = self.deletes.resurrected {
            let name = cluster.name(node);
            let text = format!("deleted {key}={value} is back");
            let caption = format!(
                "Resurrection: {key}={value} was deleted, but its tombstone is gone, and {name} has stored it again"
            );
            return Some((marked(text, Hue::Violation), caption));
        }

        if let Some((stale, _)) = self.shown_stale_read(key) {
            let StaleRead { id: (client, _), ref missed, was_acked } = *stale;
            let text = match self.intersection(key) {
                Some(nodes) if was_acked && nodes.is_empty() => "no overlap: stale read".into(),
                _ => format!("stale read: it misses {missed}|stale read"),
            };
            let what =
                if was_acked { "was already acknowledged" } else { "an earlier read returned" };
            let caption =
                format!("Stale read: {} missed {missed}, which {what}", cluster.name(client));
            return Some((marked(text, Hue::Violation), caption));
        }

        let (_, value) = self.lost_write(params, cluster, key)?;
        let caption = format!(
            "Last write wins: {key}={value} was acknowledged, but a later timestamp has replaced it"
        );
        Some((marked(format!("lost write: {key}={value}"), Hue::Violation), caption))
    }

    /// No disk has the last acknowledged value, or a newer one.
    fn destroyed(&self, params: &Quorum, cluster: &Cluster, key: Key) -> Option<Conclusion> {
        let version = self.last_write(key)?;
        let has_copy = |id| {
            !self.deletes.misses(params, key, stored(cluster, id, key), version)
                || cluster.disk(id).hints_of(key).any(|(_, hint)| hint.has(version, params))
        };
        if version.is_tombstone || params.ring(key).any(has_copy) {
            return None;
        }
        let write = version.of(key);
        let caption = format!("{write} was acknowledged, but no node has it any more");
        Some((marked(format!("no copy of {write}"), Hue::Bad), caption))
    }

    /// How far a delete has come, if that was the last write.
    fn deleted(&self, params: &Quorum, cluster: &Cluster, key: Key) -> Option<Conclusion> {
        self.last_write(key).filter(|version| version.is_tombstone)?;
        let has_tombstone = |id| stored(cluster, id, key).0.iter().any(|own| own.is_tombstone);
        let has_any = |id| !stored(cluster, id, key).0.is_empty();
        let is_kept = params.owners(key).any(has_tombstone);
        let straggler = params.owners(key).find(|id| has_any(*id) && !has_tombstone(*id));
        let (text, caption) = match (is_kept, straggler.map(|id| cluster.name(id))) {
            (true, Some(name)) => (
                "the tombstone is still needed",
                format!("{name} has missed the delete of {key}, so the others need its tombstone"),
            ),
            (true, None) => {
                ("deleted, with a tombstone", format!("A tombstone marks {key} as deleted"))
            }
            (false, Some(name)) => (
                "tombstone dropped too early",
                format!(
                    "{name} still has a value of {key}, and no tombstone is left to replace it"
                ),
            ),
            (false, None) => {
                ("deleted for good", format!("No replica has {key} or its tombstone any more"))
            }
        };
        Some((marked(text, Hue::Quiet), caption))
    }

    /// The normal case: whether quorums must overlap, and where the last two did.
    fn overlap(&self, params: &Quorum, cluster: &Cluster, key: Key, reach: &Reach) -> Conclusion {
        let Quorum { read_quorum: r, write_quorum: w, replicas: n, .. } = *params;
        let sign = if r + w > n { '>' } else { '≤' };
        let rule = format!("R + W {sign} N");
        let shared = self.intersection(key).filter(|nodes| !nodes.is_empty());
        let shared = shared.map(|nodes| join(nodes.iter().map(|id| cluster.name(id)), ", "));

        let result = match &shared {
            Some(nodes) => marked(format!("quorums overlap at {nodes}|quorums overlap"), Hue::Good),
            None => marked(format!("{rule}: {r} + {w} {sign} {n}"), Hue::Quiet),
        };
        let caption = if cluster.is_stuck(REACHES_REPLICAS) {
            "A replica has missed an acknowledged write, and nothing sends it again".into()
        } else if reach.replicas < n {
            format!("{}, which is still a quorum", reach.in_words)
        } else if r + w <= n {
            format!("{rule}: a read can miss the replicas that have the last write")
        } else if let Some(nodes) = shared {
            format!("{rule}: the read quorum overlaps the write quorum at {nodes}")
        } else if params.quorums == Quorums::Sloppy {
            format!("{rule}, but quorums with stand-ins need not overlap")
        } else {
            format!("{rule}: every read quorum of {r} overlaps every write quorum of {w}")
        };
        (result, caption)
    }

    /// Why the violation that is shown has happened, if there is one.
    pub(super) fn cause(&self, params: &Quorum, cluster: &Cluster, key: Key) -> Option<String> {
        let Quorum { read_quorum: r, write_quorum: w, replicas: n, .. } = *params;
        if let Some(ValueAt { key, value, .. }) = self.deletes.resurrected {
            return Some(format!(
                "the tombstone of {key} was dropped while a node still had {key}={value}"
            ));
        }

        if let Some((StaleRead { missed, was_acked, .. }, heard)) = self.shown_stale_read(key) {
            let reason = if !was_acked {
                "no quorum had it yet".into()
            } else if r + w <= n {
                format!("R + W ≤ N ({r} + {w} ≤ {n})")
            } else if params.quorums == Quorums::Sloppy {
                "sloppy quorums need not overlap".into()
            } else {
                "a replica has lost its copy".into()
            };
            let heard = named(cluster, heard.iter());
            return Some(format!(
                "the read heard only from {heard}, which lacked {missed}: {reason}"
            ));
        }

        if let Some((_, value)) = self.lost_write(params, cluster, key) {
            return Some(format!(
                "{key}={value} had a concurrent write, and without version vectors only the later timestamp stays"
            ));
        }

        (cluster.is_stuck(REACHES_REPLICAS) && !params.hands_off).then(|| {
            "a replica has missed a write, and without hinted handoff nobody sends it again".into()
        })
    }

    fn last_write(&self, key: Key) -> Option<&Version> {
        self.seen.get(&key)?.written[0].as_ref().map(|(_, version)| version)
    }

    /// The read that is shown for a key, if it was stale, and the nodes that it heard from.
    fn shown_stale_read(&self, key: Key) -> Option<(&StaleRead, NodeSet)> {
        let [_, read] = self.accesses.latest(key);
        let (read, stale) = read.zip(self.stale_read.as_ref())?;
        (read.id == stale.id).then_some((stale, read.nodes))
    }

    /// The nodes that have answered both the last write and the last read since.
    fn intersection(&self, key: Key) -> Option<NodeSet> {
        let [write, read] = self.accesses.latest(key);
        Some(write?.nodes.and(read?.nodes))
    }
}

/// How many replicas of a key a client reaches through its best coordinator.
struct Reach {
    client: NodeId,
    replicas: u16,
    in_words: String,
}

impl Reach {
    /// That of the running client that reaches the fewest.
    fn worst(params: &Quorum, cluster: &Cluster, key: Key) -> Reach {
        let n = params.replicas;
        // The clients come after the nodes. One runs if nothing keeps it from talking to itself.
        let clients = cluster.ids().skip(params.nodes.into());
        let running = clients.filter(|id| talk(cluster, *id, *id));
        let worst = running.map(|id| (reachable(params, cluster, id, key), id)).min();
        let (replicas, client) = worst.unwrap_or((n, NodeId(0)));

        // A client may reach replicas that its coordinator does not.
        let name = cluster.name(client);
        let in_words = match replicas {
            0 => format!("{name} reaches 0 of the {n} replicas of {key}"),
            _ => format!(
                "Any coordinator for {name} reaches at most {replicas} of the {n} replicas of {key}"
            ),
        };
        Reach { client, replicas, in_words }
    }

    fn no_quorum(&self, params: &Quorum, cluster: &Cluster, key: Key) -> Option<Conclusion> {
        let can_read = self.replicas >= params.read_quorum;
        let can_write = self.replicas >= params.write_quorum;
        if can_read && can_write {
            return None;
        }
        let is_reachable = |id| talk(cluster, self.client, id);
        if params.quorums == Quorums::Sloppy && params.ring(key).any(is_reachable) {
            let caption = format!("{}, so other nodes have to stand in", self.in_words);
            return Some((marked("sloppy quorum: others stand in", Hue::Trying), caption));
        }

        // With blocking read repair, a read needs a write quorum too.
        let blocks = params.read_repair == ReadRepair::Blocking;
        let what = match (can_read && !blocks, can_write) {
            (true, _) => "writes",
            (false, true) => "reads",
            (false, false) => "reads and writes",
        };
        let caption = format!("{}: too few for a quorum, so its {what} wait", self.in_words);
        Some((marked(format!("no quorum for {}", cluster.name(self.client)), Hue::Bad), caption))
    }
}
