//! Tells when a store has lost an acknowledged write. The promise that writes stay and `integrity` both count with this.

use std::collections::BTreeMap;

use common::unhashed::Unhashed;
use kernel::ids::{NodeId, RecordId};
use pattern::declare::Cluster;

use crate::Design;
use crate::model::{Block, Key, Kind};
use crate::runtime::observation::Observation;
use crate::runtime::statement::Version;

/// The last commit that was heard of, for each log and term.
#[derive(Clone, Debug, Default, Hash)]
pub struct Heard(BTreeMap<(NodeId, u32), u64>);

impl Heard {
    /// Whether this is told for the first time. A new primary or leader may repeat what the last one has told.
    pub fn is_new(&mut self, news: &Observation) -> bool {
        let (log, index) = match *news {
            Observation::Committed { log, version, .. } => ((log, version.term()), version.index()),
            Observation::Replicated { leader, term, index, .. } => ((leader, term), index),
            // A primary that has lost its disk numbers its commits anew.
            Observation::Promoted { log, term, last, .. } => {
                self.0.entry((log, term)).and_modify(|heard| *heard = last.index().min(*heard));
                return true;
            }
            _ => return true,
        };
        let heard = self.0.entry(log).or_default();
        std::mem::replace(heard, index.max(*heard)) < index
    }
}

/// What one store has acknowledged.
#[derive(Clone, Debug, Default, Hash)]
pub struct Losses {
    logs: BTreeMap<NodeId, (History, Unhashed<Acknowledged>)>,
    /// Without a primary: the latest acknowledged version of each row.
    rows: BTreeMap<Key, Version>,
}

/// The writes that one piece of news shows to be lost.
#[derive(Default)]
pub struct Loss {
    pub count: u64,
    /// The request of the last one, and the record of its commit.
    pub example: Option<(u32, RecordId)>,
}

impl Losses {
    pub fn observe(&mut self, news: &Observation, store: &Block, record: RecordId) -> Loss {
        let Some(log) = log_of(news) else { return Loss::default() };
        if matches!(&store.kind, Kind::Store(it) if it.is_leaderless()) {
            if let Observation::Committed { commit, .. } = news
                && let Some(version) = commit.timestamp
            {
                for write in &commit.writes {
                    let latest = self.rows.entry(write.key).or_default();
                    *latest = version.max(*latest);
                }
            }
            return Loss::default();
        }

        let (history, Unhashed(acknowledged)) = self.logs.entry(log).or_default();
        let example = history.loses(news, record);
        let count = match *news {
            Observation::Committed { .. } if example.is_some() => 1,
            Observation::Committed { version, .. } => {
                acknowledged.add(version);
                0
            }
            Observation::Promoted { term, last, .. } if term == history.latest.0 => {
                acknowledged.truncate(last)
            }
            _ => 0,
        };
        Loss { count, example }
    }

    /// Without a primary, a write is lost with the last disk that has it. These are the keys of such writes, after an event
    /// of one of the store's nodes.
    pub fn wiped_keys(&self, store: &Block, cluster: &Cluster<Design>, node: NodeId) -> Vec<Key> {
        let disk = cluster.disk(node);
        let is_wiped =
            disk.boots == 0 || disk.kept.has_lost_data && disk.kept.data.row_count() == 0;
        if !is_wiped {
            return Vec::new();
        }
        let is_lost = |(key, version): &(&Key, &Version)| {
            store.ids().all(|node| cluster.disk(node).kept.data.row(**key, 0).version < **version)
        };
        self.rows.iter().filter(is_lost).map(|(key, _)| *key).collect()
    }

    /// Forgets those keys, and returns their number.
    pub fn forget_wiped(&mut self, store: &Block, cluster: &Cluster<Design>, node: NodeId) -> u64 {
        let keys = self.wiped_keys(store, cluster, node);
        keys.iter().for_each(|key| _ = self.rows.remove(key));
        keys.len() as u64
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        24 * self.rows.len() as u64 + self.logs.values().map(|log| log.1.0.size()).sum::<u64>()
    }
}

/// Follows the primaries of a shard, to tell when an acknowledged commit is not in the log of the latest one.
#[derive(Clone, Debug, Default, Hash)]
pub struct History {
    /// The last commit that was acknowledged, with its request.
    acknowledged: Option<(Version, u32, Unhashed<RecordId>)>,
    /// The latest term, and the last entry that its primary had when it took over.
    latest: (u32, Version),
}

impl History {
    /// The request whose acknowledged commit is lost by this news, and the record of that commit.
    pub fn loses(&mut self, news: &Observation, record: RecordId) -> Option<(u32, RecordId)> {
        match news {
            Observation::Committed { version, commit, .. }
                if version.term() < self.latest.0 && *version > self.latest.1 =>
            {
                return Some((commit.request, record));
            }
            Observation::Committed { version, commit, .. }
                if self.acknowledged.is_none_or(|it| it.0 < *version) =>
            {
                self.acknowledged = Some((*version, commit.request, Unhashed(record)));
            }
            Observation::Promoted { term, last, .. } if *term >= self.latest.0 => {
                if *term > self.latest.0 {
                    self.latest = (*term, *last);
                }
                return self
                    .acknowledged
                    .take_if(|it| it.0 > *last)
                    .map(|(_, request, record)| (request, record.0));
            }
            _ => {}
        }
        None
    }
}

/// The log that news are about.
pub fn log_of(news: &Observation) -> Option<NodeId> {
    match news {
        Observation::Committed { log, .. } | Observation::Promoted { log, .. } => Some(*log),
        _ => None,
    }
}

/// The commits of a log that were acknowledged, as runs of consecutive versions.
#[derive(Clone, Debug, Default)]
struct Acknowledged(Vec<Run>);

#[derive(Clone, Copy, Debug)]
struct Run {
    last: Version,
    length: u64,
}

impl Acknowledged {
    fn add(&mut self, version: Version) {
        match self.0.last_mut() {
            Some(run) if Version::new(run.last.term(), run.last.index() + 1) == version => {
                *run = Run { last: version, length: run.length + 1 };
            }
            _ => self.0.push(Run { last: version, length: 1 }),
        }
    }

    /// Forgets those after the last entry of a new primary, and returns their number.
    fn truncate(&mut self, kept: Version) -> u64 {
        let mut lost = 0;
        for run in self.0.iter_mut().filter(|run| run.last > kept) {
            let beyond = match run.last.term() == kept.term() {
                true => run.length.min(run.last.index() - kept.index()),
                false => run.length,
            };
            *run = Run { last: kept, length: run.length - beyond };
            lost += beyond;
        }
        self.0.retain(|run| run.length > 0);
        lost
    }

    fn size(&self) -> u64 {
        16 * self.0.len() as u64
    }
}
