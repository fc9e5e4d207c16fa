//! The properties of a cache: reads are fresh, stale values go, a miss causes one query, and requests finish. With a
//! replica or with expiry alone, reads can be stale for a while.

use super::protocol::cache::Cache;
use super::protocol::client::{Completed, Stage};
use super::{
    CacheInvalidation as Params, Kind, Mode, Node, THE_CACHE, THE_PRIMARY, Timer, Version,
};
use common::unhashed::Unhashed;
use kernel::prose::exact_duration;
use pattern::prelude::*;

pub(super) type Cluster<'a> = pattern::prelude::Cluster<'a, Params>;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The finished write with the highest version.
    finished: FinishedWrite,
    /// The end of a write that began after `finished`, but got no higher version, as happens after the loss of a disk.
    replaced: Option<RecordId>,
    /// The latest request of each client, by node index.
    requests: Vec<Request>,
    /// Whether the cache's latest event was a Get that found no value. A series of those is one miss.
    is_missed: bool,
    /// The number of misses that no client has begun to load yet.
    misses: u32,
    /// The client that has last begun to load a miss.
    loader: Option<NodeId>,
    /// The request that the current event has finished.
    pub(super) result: Option<Completed>,
    /// That request, if it is a stale read.
    pub(super) stale: Option<StaleRead>,
    /// If the current event has begun a second query for one miss: the client of the first.
    pub(super) shares_miss_with: Option<NodeId>,
    is_leased: bool,
    /// Whether a lease has expired, and the cache has been neither filled nor invalidated since.
    has_expired: bool,
    /// If a timeout has made the current event repeat a query that is under way: the client of that query.
    repeats_query_of: Option<NodeId>,
    overwritten: Unhashed<Option<Overwritten>>,
    /// The first value that has outstayed its bound because of a fault.
    held_up: Unhashed<Option<Overwritten>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Hash)]
struct FinishedWrite {
    version: Version,
    /// The event that finished it; `None` for the initial value.
    record: Option<RecordId>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct StaleRead {
    read: Version,
    missed: FinishedWrite,
}

/// An overwritten value in the cache.
#[derive(Clone, Copy, Debug)]
struct Overwritten {
    version: Version,
    since: Time,
    /// The last time at which a fault could keep it from leaving.
    last_fault: Option<Time>,
    /// How long it may stay.
    bound: Duration,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Request {
    number: u32,
    /// `Audit::finished` and `Audit::replaced` when the request began. A read must see these writes.
    after: FinishedWrite,
    replaced: Option<RecordId>,
    /// The latest commit when it began to query the database.
    queried: Option<Version>,
    has_finished: bool,
}

impl Audit {
    /// Looks at a node after an event. `is_get` says whether that was the arrival of a Get.
    pub(super) fn observe(&mut self, cluster: &Cluster, id: NodeId, is_get: bool) {
        self.result = None;
        self.stale = None;
        self.shares_miss_with = None;
        self.repeats_query_of = None;
        if id == THE_CACHE {
            self.observe_cache(cluster, is_get);
        }

        let Some(stage) = stage(cluster, id) else { return };
        let disk = &cluster.disk(id).client;
        self.requests.resize(self.requests.len().max(id.index() + 1), Request::default());
        let request = &mut self.requests[id.index()];
        if request.number != disk.request {
            *request = Request {
                number: disk.request,
                after: self.finished,
                replaced: self.replaced,
                ..Request::default()
            };
        }

        if is_querying(stage) && request.queried.is_none() {
            request.queried = Some(latest(cluster));
            self.observe_query(cluster, id, stage);
        }
        let request = &mut self.requests[id.index()];
        if disk.result.is_some() && !request.has_finished {
            request.has_finished = true;
            self.result = disk.result;
            self.observe_result(cluster, id);
        }
    }

    fn observe_cache(&mut self, cluster: &Cluster, is_get: bool) {
        let is_missed = is_get && cached(cluster).is_none();
        if is_missed && !self.is_missed {
            self.misses += 1;
        }
        self.is_missed = is_missed;

        if self.is_leased && cluster.expired(Timer::Expiry) {
            self.has_expired = true;
        } else if cached(cluster).is_some() || cluster.received(Kind::Delete) {
            self.has_expired = false;
        }
        self.is_leased = matches!(cache(cluster), Cache::Leased(..));
    }

    /// A client has begun to query the database. Each miss justifies one query.
    fn observe_query(&mut self, cluster: &Cluster, id: NodeId, stage: Stage) {
        if stage != Stage::Bypassing {
            if self.misses > 0 {
                self.misses -= 1;
                self.loader = Some(id);
            } else {
                self.shares_miss_with = self.loader;
            }
        }
        if self.has_expired || stage == Stage::Bypassing {
            self.repeats_query_of = cluster.another(id, |other| self.awaits_latest(cluster, other));
        }
    }

    /// A client has finished a request: a read may be stale, and a write is what later reads must see.
    fn observe_result(&mut self, cluster: &Cluster, id: NodeId) {
        let Request { after, replaced, .. } = self.requests[id.index()];
        match self.result {
            Some(Completed::Read(read)) if read < after.version => {
                self.stale = Some(StaleRead { read, missed: after });
            }
            Some(Completed::Read(read)) if read == after.version && replaced.is_some() => {
                let missed = FinishedWrite { version: read, record: replaced };
                self.stale = Some(StaleRead { read, missed });
            }
            Some(Completed::Write(version)) if version > self.finished.version => {
                self.finished = FinishedWrite { version, record: Some(cluster.record) };
                self.replaced = None;
            }
            Some(Completed::Write(_)) if after == self.finished => {
                self.replaced = Some(cluster.record)
            }
            _ => {}
        }
    }

    /// Whether a client is running, and waits for a query that no write has made obsolete.
    fn awaits_latest(&self, cluster: &Cluster, id: NodeId) -> bool {
        let queried = self.requests.get(id.index()).and_then(|request| request.queried);
        stage(cluster, id).is_some_and(is_querying)
            && !cluster.is_paused(id)
            && queried == Some(latest(cluster))
    }
}

properties! {
    pub const PROPERTIES: [Property<Params>];

    /// No stale reads: a read sees every write that finished before it began
    "fresh-reads" from "Nishtala et al. 2013, section 3.2.1: stale sets": always(is_fresh)
        .only_if("only without a replica, and not with mode=ttl", |params| params.promises_fresh_reads())
        .exercised_when(reads_after_write).until_then("no read has followed a write");

    /// Bounded staleness: an overwritten value leaves the cache in time
    "bounded-staleness" from "Nishtala et al. 2013, sections 4.1 and 5": always(leaves_in_time)
        .exercised_when(|_, audit, cluster, _| {
            audit.loader.is_some() && latest(cluster) > Version::default()
        })
        .until_then("nothing was written while the cache was in use")
        .undecided(staleness_doubt);

    /// No stampede while a lease lasts: only its holder queries the database after a miss
    "no-stampede" from "Nishtala et al. 2013, section 3.2.1: thundering herds": always(has_one_loader)
        .only_if("only with several clients", |params| params.clients > 1)
        .exercised_when(|_, audit, cluster, id| {
            audit.shares_miss_with.is_some() || stage(cluster, id) == Some(Stage::Waiting)
        })
        .until_then("no two readers have missed together");

    /// Every request finishes
    "requests-finish" from "Nishtala et al. 2013, section 2":
        each(outstanding: unfinished, sentence: not_finished, within: within)
        .also_under_faults_if(|params, _, cluster| {
            let is_served = |id| servers(params).all(|server| cluster.are_connected(id, server));
            let mut running = cluster.ids().filter(|id| stage(cluster, *id).is_some());
            has_working_servers(params, cluster) && running.all(is_served)
        });

    /// No stale reads while an invalidation or an expiry is due
    "fresh-meanwhile" from "Nishtala et al. 2013, section 5": always(is_fresh)
        .only_if("only with a replica or mode=ttl", |params| !params.promises_fresh_reads())
        .exercised_when(reads_after_write).until_then("no read has followed a write"),
        limitation "a write finishes without waiting for the replica or for the TTL";

    /// No stampede after a timeout: no reader repeats a query that is still under way
    "timeout-stampede" from "Nishtala et al. 2013, section 3.2.1: thundering herds": always(repeats_no_query)
        .only_if("only with several clients", |params| params.clients > 1)
        .exercised_when(|_, audit, cluster, id| {
            audit.repeats_query_of.is_some() || stage(cluster, id) == Some(Stage::Waiting)
        })
        .until_then("no reader has waited for another"),
        limitation "readers stop waiting when a query takes longer than the lease, or the cache does not respond";

    /// Staleness stays bounded during a fault of the cache, a database or their links
    "staleness-under-faults" from "Nishtala et al. 2013, section 4.1": always(leaves_despite_faults)
        .exercised_when(|_, audit, _, _| {
            audit.overwritten.0.is_some_and(|value| value.last_fault.is_some())
        })
        .until_then("no fault has met an overwritten value in the cache"),
        limitation "a cache cannot tell that it misses invalidations";
}

fn is_querying(stage: Stage) -> bool {
    matches!(stage, Stage::Loading(_) | Stage::Bypassing)
}

/// `None` unless the node is a running client.
pub(super) fn stage(cluster: &Cluster, id: NodeId) -> Option<Stage> {
    let Node::Client(stage) = cluster.node(id)? else { return None };
    Some(*stage)
}

pub(super) fn cache(cluster: &Cluster) -> Cache {
    match cluster.node(THE_CACHE) {
        Some(Node::Cache(cache)) => *cache,
        _ => Cache::Empty,
    }
}

fn cached(cluster: &Cluster) -> Option<Version> {
    if let Cache::Cached(version) = cache(cluster) { Some(version) } else { None }
}

/// The latest commit.
pub(super) fn latest(cluster: &Cluster) -> Version {
    cluster.disk(THE_PRIMARY).database.version
}

/// The cached value, if it has been overwritten.
pub(super) fn stale(cluster: &Cluster) -> Option<Version> {
    cached(cluster).filter(|version| *version < latest(cluster))
}

/// The cache and the databases, which have the first ids.
fn servers(params: &Params) -> impl Iterator<Item = NodeId> + use<> {
    (0..=params.source().0).map(NodeId)
}

fn has_working_servers(params: &Params, cluster: &Cluster) -> bool {
    servers(params).all(|a| servers(params).all(|b| a == b || cluster.are_connected(a, b)))
}

fn reads_after_write(_: &Params, audit: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.disk(id).client.result, Some(Completed::Read(_)))
        && audit.requests.get(id.index()).is_some_and(|request| request.after.record.is_some())
}

fn is_fresh(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(StaleRead { read, missed }) = audit.stale else { return Ok(()) };
    let FinishedWrite { version: written, record } = missed;
    let write =
        if read == written { "a later write".into() } else { format!("the write of {written}") };
    blame_sender(cluster);
    let reason = format!("stale read: {} got {read} after {write} had finished", cluster.name(id));
    cluster.violation_since(reason, record)
}

fn has_one_loader(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(audit.shares_miss_with, |first| {
        let [first, second] = [first, id].map(|id| cluster.name(id));
        format!("{first} and {second} both query the database for the same miss")
    })
}

fn repeats_no_query(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(audit.repeats_query_of, |first| {
        let [first, second] = [first, id].map(|id| cluster.name(id));
        format!("{second} queries the database while {first} still waits for the same value")
    })
}

/// Updates the record of the overwritten value in the cache, if any. Faults are not events, so this also polls.
fn track_overwritten(params: &Params, audit: &mut Audit, cluster: &Cluster) -> Option<Overwritten> {
    const POLL: Duration = ms(50);
    /// More message loss than this counts as a fault.
    const LOSS_MAX: Ppm = percent(20);

    let before = audit.overwritten.0.take();
    let version = stale(cluster)?;
    let now = cluster.now;
    let network = cluster.network();
    cluster.check_at(now + POLL);

    let new = Overwritten { version, since: now, last_fault: None, bound: Duration::ZERO };
    let mut value = before.filter(|value| value.version == version).unwrap_or(new);
    value.bound = value.bound.max(staleness_bound(params, network));
    if !has_working_servers(params, cluster) || network.settings().loss > LOSS_MAX {
        value.last_fault = Some(now);
    }
    if value.last_fault.is_some() && now.since(value.since) > value.bound {
        audit.held_up.0.get_or_insert(value);
    }
    Some(*audit.overwritten.0.insert(value))
}

/// The bound counts from the overwrite, or from the latest fault of the servers or of their links.
fn leaves_in_time(params: &Params, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let overdue = track_overwritten(params, audit, cluster).filter(|value| {
        cluster.is_deadline()
            && cluster.now.since(value.last_fault.unwrap_or(value.since)) > value.bound
    });
    cluster.violation_if(overdue, |value| {
        let bound = exact_duration(value.bound);
        format!("{}, for more than {bound}", still_cached(cluster, value.version))
    })
}

fn leaves_despite_faults(
    params: &Params,
    audit: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    track_overwritten(params, audit, cluster);
    cluster.violation_if(audit.held_up.0, |value| held_up(cluster, value))
}

/// The property stays undecided while a stale value is cached, and after a fault has excused an exceeded bound.
fn staleness_doubt(_: &Params, audit: &Audit, cluster: &Cluster) -> Option<String> {
    let current = stale(cluster).map(|version| still_cached(cluster, version));
    current.or_else(|| audit.held_up.0.map(|value| held_up(cluster, value)))
}

fn held_up(cluster: &Cluster, Overwritten { version, bound, .. }: Overwritten) -> String {
    let cache = cluster.name(THE_CACHE);
    let bound = exact_duration(bound);
    format!("{cache} has kept the overwritten {version} for more than {bound}, during a fault")
}

fn still_cached(cluster: &Cluster, version: Version) -> String {
    format!("{} keeps {version}, which has been overwritten", cluster.name(THE_CACHE))
}

/// How long an overwritten value may stay cached: the lag, and the time for a delete with its retries. Where only the
/// TTL removes it, a reader has a whole lease to fill the cache with a value that then has a whole TTL.
fn staleness_bound(params: &Params, network: Network) -> Duration {
    let relies_on_ttl =
        params.mode == Mode::Ttl || (!params.from_log && params.ttl > Duration::ZERO);
    let expiry = if relies_on_ttl { params.lease + params.ttl } else { Duration::ZERO };
    let attempts = 3 + network.retries(2);
    let delete = params.request_timeout * attempts + network.round_trip() * 2;
    params.lag + expiry + delete + ms(300)
}

/// Each busy client, with the number of its request.
fn unfinished(_: &Params, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    let busy =
        cluster.ids().filter(|id| stage(cluster, *id).is_some_and(|stage| stage != Stage::Idle));
    collect(busy.map(|id| (id, cluster.disk(id).client.request)))
}

fn not_finished(_: &Params, cluster: &Cluster, (id, request): (NodeId, u32)) -> String {
    format!("request {request} of {} does not finish", cluster.name(id))
}

/// A reader may wait for two leases, and then for the queries of all clients.
fn within(params: &Params) -> Duration {
    params.lease * 2
        + (params.query * params.clients.into() + params.request_timeout * 2) * 2
        + secs(1)
}
