//! The patterns that have a leader, with settings that make them comparable, and how their writes
//! are accepted.
//!
//! Three nodes can lead, and a lock service that is replicated has three servers. A leader is suspected after 3 s,
//! and heartbeats, renewals and polls come each second. Timeouts that have to be random are 3 s on average. Only
//! the servers of a lock service exchange heartbeats more often, because they must fail over within a session.

use kernel::ids::Seed;
use run::entry::Entry;
use scenario::Scenario;

/// A pattern with a leader.
pub struct Contender {
    id: &'static str,
    settings: &'static str,
    pub writes: Writes,
}

/// Who accepts the write of a leader, and which messages show that. With three replicas, the leader
/// and one other are a majority.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Writes {
    /// Nobody: the pattern only names a leader, so every write that the leader sends counts.
    Unchecked,
    /// A storage node. It responds to the first kind of message with the second if it accepts the
    /// write.
    Stored(&'static str, &'static str),
    /// The other replicas, which acknowledge with one of these kinds of message.
    Replicated(&'static [&'static str]),
    /// The other replicas, which fetch from the leader. A fetch in the leader's epoch is an
    /// acknowledgement, and gets this kind of response.
    Fetched(&'static str),
}

const fn contender(id: &'static str, writes: Writes, settings: &'static str) -> Contender {
    Contender { id, settings, writes }
}

const ALL: &[Contender] = &[
    contender("bully", Writes::Unchecked, "nodes=3 leader_timeout=3s heartbeat=1s"),
    contender(
        "redis-lock",
        Writes::Stored("Write", "Response"),
        "workers=3 ttl=3s retry=1s work=400ms",
    ),
    contender(
        "redlock",
        Writes::Unchecked,
        "clients=3 masters=3 ttl=3s retry=900..1100ms work=400ms every=1s",
    ),
    contender("split-brain", Writes::Replicated(&["Stored"]), "nodes=3 timeout=3s beat=1s"),
    contender(
        "fencing",
        Writes::Stored("Write", "Accepted"),
        "workers=3 lease=3s writes=1 work=400ms every=1s",
    ),
    contender("lease", Writes::Unchecked, "clients=3 ttl=3s request_every=1s hold=60s"),
    contender(
        "db-lock-election",
        Writes::Stored("Job result", "Stored"),
        "instances=3 lease=3s renew=1s job_every=1s job_time=400ms",
    ),
    contender(
        "zookeeper-election",
        Writes::Unchecked,
        "candidates=3 servers=3 session_timeout=3s tick=300ms",
    ),
    contender("etcd-election", Writes::Unchecked, "candidates=3 servers=3 ttl=3s heartbeat=300ms"),
    contender(
        "raft",
        Writes::Replicated(&["EntriesMatched", "HeartbeatResponse"]),
        "nodes=3 clients=1 election_timeout=2500..3500ms heartbeat=1s",
    ),
    contender(
        "multi-paxos",
        Writes::Replicated(&["Accepted"]),
        "servers=3 clients=1 leader_timeout=2500..3500ms heartbeat=1s",
    ),
    contender(
        "kraft",
        Writes::Fetched("FetchResponse"),
        "controllers=3 brokers=1 session_timeout=9s fetch_timeout=2500..3500ms fetch_every=1s",
    ),
];

impl Contender {
    /// The row of a pattern.
    pub fn of(pattern: &Entry) -> Result<&'static Contender, String> {
        let found = ALL.iter().find(|it| it.id == pattern.info.id);
        found.ok_or_else(|| format!("{} has no row in this table", pattern.info.name))
    }

    /// A run of a pattern with these settings, and without faults.
    pub fn scenario(pattern: &'static Entry, seed: Seed) -> Result<Scenario, String> {
        super::configured(pattern, seed, Contender::of(pattern)?.settings)
    }
}
