//! The figure of a cache: the value in the databases above that in the cache, on one time axis with the requests
//! of the clients. A stale value that nothing will remove is marked.

use super::properties::{Audit, Cluster, cache, latest, stage, stale};
use super::protocol::cache::Cache;
use super::protocol::client::{Completed, Stage};
use super::{CacheInvalidation as Params, Message, Mode, THE_CACHE, THE_PRIMARY, Version};
use common::tenure::silence;
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Values {
    timeline: Timeline,
    audit: Audit,
    /// What the cache held before its latest event.
    held: Option<Cache>,
    /// Whether several clients are loading the same miss.
    is_stampede: bool,
    /// The value that the cache has rejected, until it is asked again.
    rejected: Option<Version>,
}

impl Illustrator<Params> for Values {
    fn observe(&mut self, params: &Params, cluster: &Cluster, step: &Step<Params>) {
        let id = step.node;
        let now = cluster.now;
        self.audit.observe(cluster, id, matches!(step.received(), Some((_, Message::Get(_)))));
        self.observe_message(params, cluster, step);

        // The ids are in this order: the cache, the primary, the replica if any, the clients. `source` is the last
        // database.
        if id == THE_CACHE {
            self.held = Some(cache(cluster));
        } else if id <= params.source() {
            let version = cluster.disk(id).database.version;
            self.timeline.hold(id.into(), now, Some(value_chip(version)), None);
        } else {
            self.timeline.hold(id.into(), now, stage(cluster, id).and_then(client_chip), None);
        }
        // An event at any node can make the cached value stale.
        self.timeline.hold(THE_CACHE.into(), now, cache_chip(params, cluster), None);

        // A stampede lasts until no client is loading.
        let is_loading = |id| matches!(stage(cluster, id), Some(Stage::Loading(_)));
        self.is_stampede |= self.audit.shares_miss_with.is_some();
        self.is_stampede &= cluster.ids().any(is_loading);
        self.timeline.band(now, self.is_stampede.then_some(("stampede", Hue::Violation)));
    }

    fn figure(&self, params: &Params, cluster: &Cluster) -> Figure {
        let databases = (THE_PRIMARY.0..=params.source().0).map(NodeId);
        let nodes = databases.chain([THE_CACHE]).chain(clients(params, cluster));
        let lanes = collect(nodes.map(|id| Lane::new(id, cluster.name(id))));

        // The time axis has room for several queries, lags and TTLs.
        let ttl = params.ttl.min(secs(10));
        let span = (params.query * 10).max(params.lag * 7).max(ttl * 2).max(secs(2));
        let timeline = self.timeline.show(lanes, span);
        Figure::new("Database, cache and requests", timeline, self.caption(params, cluster))
    }
}

impl Values {
    /// Draws an arrow for a message that carries or removes a value, and marks a finished read.
    fn observe_message(&mut self, params: &Params, cluster: &Cluster, step: &Step<Params>) {
        let Some((from, message)) = step.received() else { return };
        let id = step.node;
        let held = self.held.unwrap_or(Cache::Empty);
        let unlabelled = (String::new(), Hue::Quiet);
        // The first arm that fits wins. `held` is what the cache had before this message.
        let (text, hue) = match *message {
            Message::Fill(_, version) if held == Cache::Cached(version) => unlabelled,
            Message::Fill(lease, version) if !held.accepts(lease) => {
                self.rejected = Some(version);
                (format!("set {version} rejected|rejected"), Hue::Good)
            }
            Message::Fill(_, version) | Message::Set(version) if version < latest(cluster) => {
                let hue = if stays_forever(params, cluster) { Hue::Violation } else { Hue::Bad };
                (format!("stale set {version}"), hue)
            }
            Message::Fill(_, version) | Message::Set(version) => {
                (format!("set {version}"), Hue::Quiet)
            }
            // Of the two deletes after a write, one label is enough.
            Message::Delete(_) if from <= params.source() && params.lag == Duration::ZERO => {
                unlabelled
            }
            Message::Delete(_) => ("delete".into(), Hue::Quiet),
            Message::Write(_) | Message::Row(..) => unlabelled,
            Message::Committed(..) if id == THE_CACHE => unlabelled,
            Message::Get(_) => return self.rejected = None,
            Message::Hit(..) => return self.mark_read(params, cluster, id, "hit"),
            _ => return,
        };
        let label = Chip::new(text, hue, Fill::Solid);
        self.timeline.arrow((from.into(), step.sent_at), (id.into(), cluster.now), label);
        if matches!(message, Message::Row(..)) {
            self.mark_read(params, cluster, id, "read");
        }
    }

    /// Marks the read of a client, if it has just finished.
    fn mark_read(&mut self, params: &Params, cluster: &Cluster, id: NodeId, word: &str) {
        let Some(Completed::Read(version)) = self.audit.result else { return };
        let (text, hue) = match self.audit.stale {
            None => (format!("{word} {version}|{version}"), Hue::Series(version.number)),
            Some(_) => {
                let hue = if params.promises_fresh_reads() { Hue::Violation } else { Hue::Bad };
                (format!("stale read {version}|stale"), hue)
            }
        };
        self.timeline.mark(id.into(), cluster.now, Chip::new(text, hue, Fill::Solid));
    }

    /// Describes the gravest of a stale value, a stampede and a fault, or else what the cache holds.
    fn caption(&self, params: &Params, cluster: &Cluster) -> String {
        if let Some(version) = stale(cluster) {
            return stale_caption(params, cluster, version);
        }
        if self.is_stampede {
            return "Stampede: one miss has sent several readers to the database".into();
        }
        if let Some(caption) = fault_caption(params, cluster) {
            return caption;
        }
        let latest = latest(cluster);
        if cluster.disk(params.source()).database.version < latest {
            return format!(
                "The replica has not applied {latest} yet, so a miss loads a stale value"
            );
        }
        match (self.rejected, cache(cluster)) {
            (Some(version), _) => format!(
                "The cache rejected {version}, because its lease was revoked or had expired"
            ),
            (None, Cache::Empty) => {
                "The cache is empty, so the next read goes to the database".into()
            }
            (None, Cache::Cached(version)) => format!(
                "The cache has the latest value, {version}, so reads do not reach the database"
            ),
            (None, Cache::Leased(_, holder)) => {
                let others = if params.wait { "wait for it" } else { "query the database too" };
                format!("{} holds the lease, and other readers {others}", cluster.name(holder))
            }
        }
    }
}

/// Says whether clients can read a stale value, and what will remove it.
fn stale_caption(params: &Params, cluster: &Cluster, version: Version) -> String {
    if let Some(obstacle) = why_unread(params, cluster) {
        let cache = cluster.name(THE_CACHE);
        return format!(
            "{cache} still holds the overwritten {version}, but {obstacle}, so it serves no stale reads"
        );
    }
    let end = if stays_forever(params, cluster) {
        "only another write will remove it".into()
    } else if !is_invalidation_due(params, cluster) {
        "it stays until its TTL ends".into()
    } else if let Some(why) = silence(cluster, params.source(), THE_CACHE) {
        format!("{} {why}", cluster.name(params.source()))
    } else {
        "the invalidation has not arrived yet".into()
    };
    let latest = latest(cluster);
    format!("The cache serves stale {version} although {latest} is committed, and {end}")
}

/// What a fault means for clients. `silence` says why one node does not talk to another, or why it is stopped.
fn fault_caption(params: &Params, cluster: &Cluster) -> Option<String> {
    let source = params.source();
    let database = cluster.name(source);
    if let Some(why) = silence(cluster, THE_CACHE, THE_CACHE) {
        return Some(match silence(cluster, source, source) {
            Some(state) => format!("The cache {why} and {database} {state}, so no read succeeds"),
            None => format!("The cache {why}, so every read times out and goes to the database"),
        });
    }

    let consequences = [
        (THE_CACHE, "its reads bypass the cache"),
        (source, "only cache hits succeed"),
        (THE_PRIMARY, "it cannot write"),
    ];
    for (server, consequence) in consequences {
        let mut running = clients(params, cluster).filter(|id| cluster.node(*id).is_some());
        if let Some(client) = running.find(|id| silence(cluster, server, *id).is_some()) {
            // A client without the database either gains nothing by bypassing the cache.
            if server == THE_CACHE && silence(cluster, source, client).is_some() {
                let client = cluster.name(client);
                return Some(format!("{client} gets no response from the cache or {database}"));
            }
            let server = if server == THE_CACHE { "the cache" } else { cluster.name(server) };
            let client = cluster.name(client);
            return Some(format!("{client} gets no response from {server}, so {consequence}"));
        }
    }

    if params.invalidates_from_log()
        && let Some(why) = silence(cluster, source, THE_CACHE)
    {
        return Some(format!("{database} {why}, so only clients can invalidate the cache"));
    }
    let why = silence(cluster, source, THE_PRIMARY)?;
    Some(format!("{database} {why}, so misses load values that can be stale"))
}

/// Why no client can read from the cache, if none can.
fn why_unread(params: &Params, cluster: &Cluster) -> Option<String> {
    if let Some(state) = silence(cluster, THE_CACHE, THE_CACHE) {
        return Some(format!("it {state}"));
    }
    let is_silent = |client| silence(cluster, client, THE_CACHE).is_some();
    clients(params, cluster).all(is_silent).then(|| "no client reaches it".into())
}

fn clients(params: &Params, cluster: &Cluster) -> impl Iterator<Item = NodeId> {
    cluster.ids().filter(|id| *id > params.source())
}

// In the text of a chip, `|` separates ever shorter forms, for narrow places.
fn value_chip(version: Version) -> Chip {
    Chip::new(format!("{version}|"), Hue::Series(version.number), Fill::Solid)
}

fn client_chip(stage: Stage) -> Option<Chip> {
    let (text, hue, fill) = match stage {
        Stage::Idle | Stage::Reading => return None,
        Stage::Waiting => ("waiting|", Hue::Quiet, Fill::Outline),
        Stage::Loading(_) | Stage::Bypassing => ("query|", Hue::Trying, Fill::Light),
        Stage::Writing | Stage::Invalidating(_) => ("write|", Hue::Leading, Fill::Light),
    };
    Some(Chip::new(text, hue, fill))
}

fn cache_chip(params: &Params, cluster: &Cluster) -> Option<Chip> {
    Some(match cache(cluster) {
        Cache::Empty => return None,
        Cache::Leased(..) => Chip::new("lease|", Hue::Trying, Fill::Dashed),
        Cache::Cached(version) if version == latest(cluster) => value_chip(version),
        Cache::Cached(version) if stays_forever(params, cluster) => {
            let text = format!("stale {version} forever|stale {version}|{version}");
            Chip::new(text, Hue::Violation, Fill::Solid)
        }
        Cache::Cached(version) if is_about_to_go(params, cluster) => value_chip(version),
        Cache::Cached(version) => Chip::new(format!("stale {version}|"), Hue::Bad, Fill::Light),
    })
}

/// Whether a database or a writer has yet to tell the cache of a commit.
fn is_invalidation_due(params: &Params, cluster: &Cluster) -> bool {
    let is_writing =
        |id| matches!(stage(cluster, id), Some(Stage::Writing | Stage::Invalidating(_)));
    let acknowledged = cluster.disk(params.source()).database.acknowledged;
    (params.invalidates_from_log() && acknowledged < latest(cluster))
        || (params.mode != Mode::Ttl && cluster.ids().any(is_writing))
}

/// Whether a stale value only lasts while a delete is in flight, as it does after every write.
fn is_about_to_go(params: &Params, cluster: &Cluster) -> bool {
    params.promises_fresh_reads()
        && is_invalidation_due(params, cluster)
        && cluster.are_connected(THE_PRIMARY, THE_CACHE)
}

/// Whether nothing that has begun will remove the cached value.
fn stays_forever(params: &Params, cluster: &Cluster) -> bool {
    params.ttl == Duration::ZERO && !is_invalidation_due(params, cluster)
}
