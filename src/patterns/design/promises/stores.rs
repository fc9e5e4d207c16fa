//! Promises about stores: requests read their own writes, and no old leader overwrites a newer one.

use super::last_event;
use crate::Design;
use crate::node::{Access, CacheEntry};
use kernel::ids::{NodeId, RecordId};
use kernel::vec_map::VecMap;
use kernel::verdicts::Verdict;
use pattern::declare::Cluster;

/// The memory of `own writes are read from`. Records stand for times.
#[derive(Clone, Debug, Default, Hash)]
pub struct OwnWrites {
    store: u8,
    /// When the store first confirmed a write of each request.
    written: VecMap<u32, RecordId>,
    /// For each request that has missed a cache and not filled it yet: when it read from the store, if it did.
    filling: VecMap<u32, Option<RecordId>>,
    /// When the newest value of each cache entry was read from the store.
    cached: VecMap<CacheEntry, RecordId>,
    /// When a store without replicas last lost its disk.
    wiped: Option<RecordId>,
    pub is_exercised: bool,
}

impl OwnWrites {
    pub fn new(store: u8) -> OwnWrites {
        OwnWrites { store, ..OwnWrites::default() }
    }

    pub fn check(&mut self, design: &Design, cluster: &Cluster<Design>, id: NodeId) -> Verdict {
        let is_store = design.block_index(id) == self.store;
        let Some(last_event) = last_event(cluster, id) else {
            if is_store && design.block(id).replicas == 1 && cluster.disk(id).boots == 0 {
                self.wiped = Some(cluster.record);
            }
            return Ok(());
        };
        for &(request, access) in &last_event.accesses {
            let written = self.written.get(&request).copied();
            match access {
                Access::Write if is_store => {
                    self.written.get_or_insert_with(request, || cluster.record);
                }
                Access::Read if is_store => {
                    if let Some(read) = self.filling.get_mut(&request) {
                        *read = Some(cluster.record);
                    }
                    self.is_exercised |= written.is_some();
                    let is_missing =
                        last_event.rows.contains(&(request, false)) || written < self.wiped;
                    if written.is_some() && is_missing {
                        let node = cluster.name(id);
                        let reason =
                            format!("request {request} did not find its own write at {node}");
                        return cluster.violation_since(reason, written);
                    }
                }
                Access::Read | Access::Write => {}
                Access::Miss => {
                    self.filling.insert(request, None);
                }
                Access::Fill(entry) => {
                    if let Some(read) = self.filling.remove(&request).flatten() {
                        let newest = self.cached.get_or_insert_with(entry, || read);
                        *newest = read.max(*newest);
                    }
                }
                Access::Hit(entry) => {
                    let Some((read, written)) = self.cached.get(&entry).zip(written) else {
                        continue;
                    };
                    self.is_exercised = true;
                    if *read < written {
                        cluster.blame(id);
                        let reason = format!(
                            "stale read: request {request} got an entry from {} that is older than its own write",
                            cluster.name(design.first_node(entry.cache))
                        );
                        return cluster.violation_since(reason, Some(written));
                    }
                }
            }
        }
        Ok(())
    }
}

/// The memory of `no old leader overwrites`.
#[derive(Clone, Debug, Default, Hash)]
pub struct Leaders {
    store: u8,
    /// The newest leader of each service that has written, with its last write.
    newest: VecMap<u8, (u32, RecordId)>,
    /// Whether two leaders of one service have written.
    pub is_exercised: bool,
}

impl Leaders {
    pub fn new(store: u8) -> Leaders {
        Leaders { store, ..Leaders::default() }
    }

    pub fn check(&mut self, design: &Design, cluster: &Cluster<Design>, id: NodeId) -> Verdict {
        let last_event = last_event(cluster, id).filter(|_| design.block_index(id) == self.store);
        for &(block, term) in last_event.into_iter().flat_map(|it| &it.leaders) {
            let Some((newest, record)) = self.newest.insert(block, (term, cluster.record)) else {
                continue;
            };
            self.is_exercised |= newest != term;
            if newest > term {
                let service = &design.blueprint.blocks[usize::from(block)].name;
                let store = cluster.name(id);
                let reason = format!(
                    "leader {term} of {service} has written to {store} after leader {newest}"
                );
                return cluster.violation_since(reason, Some(record));
            }
        }
        Ok(())
    }
}
