//! Checks the evidence about pools and locks.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::telemetry::{Activity, OperationKind, Pool, Reason, Source};

use super::load::is_work;
use super::log::Entry;
use super::{Auditor, Check, require, share, tally};
use crate::why::evidence::*;

fn is_lock(activity: Activity) -> bool {
    matches!(activity, Activity::Locked { .. })
}

impl Auditor<'_> {
    /// How many wait for a pool of a node.
    fn waiting(&self, node: NodeId, pool: Pool, at: Time) -> usize {
        let own = self.log.entries.iter().filter(|entry| entry.node == node);
        let open =
            own.flat_map(|entry| &entry.stints).filter(|stint| stint.from <= at && at < stint.to);
        open.filter(|stint| stint.activity == Activity::Queued(pool)).count()
    }

    pub(super) fn pools(&self, pools: &Pools, at: Time) -> Check {
        let log = &self.log;
        match *pools {
            Pools::Full(ref full) => {
                self.levels(full, at)?;
                self.flow(full)?;
                self.holders(full)?;
            }
            Pools::Neighbour { members, ref occupant, percent, window } => {
                let is_its = |entry: &Entry| match occupant {
                    Occupant::Load(load) => log
                        .of_request(entry.request.unwrap_or(0))
                        .next()
                        .is_some_and(|root| root.block == *load),
                    Occupant::Operation(operation) => {
                        entry.operation == *operation
                            || log.parent(entry).is_some_and(|user| user.operation == *operation)
                    }
                };
                let holders: Vec<&Entry> = self.takers(members, window).collect();
                require!(holders.iter().any(|entry| is_its(entry)));
                if self.is_thread(members) {
                    let time = |entry: &&Entry| {
                        entry.end.min(window.to).since(entry.took[0].0.max(window.from)).0
                    };
                    let its: u64 = holders.iter().filter(|entry| is_its(entry)).map(time).sum();
                    require!(
                        (its * 100 / holders.iter().map(time).sum::<u64>()).abs_diff(percent) <= 1
                    );
                }
            }
            Pools::Bystander { ref operation, callee, .. } => {
                let calls = log.entries.iter().filter(|call| call.calls(callee));
                let mut users = calls.filter_map(|call| log.parent(call));
                require!(users.all(|user| user.operation != *operation));
            }
        }
        Ok(())
    }

    fn is_thread(&self, members: Members) -> bool {
        members.pool == Pool::Workers
            && self.case.system.service(self.log.block(members.node)).is_some()
    }

    /// What has got a member of a node's pool by the end of a window. That of a thread is still open at its start.
    fn takers(&self, members: Members, window: Window) -> impl Iterator<Item = &Entry> {
        self.log.entries.iter().filter(move |entry| {
            entry.node == members.node
                && entry.took.iter().any(|(at, pool)| *pool == members.pool && *at < window.to)
                && (entry.end > window.from || !self.is_thread(members))
        })
    }

    /// The counters agree that so many members are busy and so many requests wait, and the queue has lasted since a time.
    fn levels(&self, full: &FullPool, since: Time) -> Check {
        let (log, Members { node, pool, count, is_whole_block }) = (&self.log, full.members);
        require!(self.waiting(node, pool, full.seen), full.waiting);
        require!(
            since == full.seen || self.waiting(node, pool, Time(since.0.midpoint(full.seen.0))) > 0
        );

        let callee = if let Pool::Connections(to) = pool { Some(usize::from(to)) } else { None };
        let has_counters = callee.is_some() || pool == self.case.system.main_pool(node);
        if has_counters {
            let nodes = log.nodes(log.block(node)).filter(|other| is_whole_block || *other == node);
            let levels: Vec<_> =
                nodes.map(|other| log.status(other, callee, full.seen).gauges).collect();
            require!(levels.iter().map(|gauges| gauges.busy as usize).sum::<usize>(), count);
            require!(levels.iter().map(|gauges| gauges.capacity as usize).sum::<usize>(), count);

            // The gauge also counts the health checks that wait for a worker, which are not requests.
            let queued = log.status(node, callee, full.seen).gauges.queue as usize;
            if pool == Pool::Workers && self.queues_health_checks(log.block(node)) {
                require!(queued >= full.waiting);
            } else {
                require!(queued, full.waiting);
            }
        }
        Ok(())
    }

    fn queues_health_checks(&self, block: usize) -> bool {
        let model = &self.case.system.model;
        let callers = model.blocks[block].callers.iter();
        callers.filter_map(|edge| model.edge(*edge).policy.check).any(|checks| checks.needs_worker)
    }

    fn flow(&self, full: &FullPool) -> Check {
        let (log, Members { node, pool, is_whole_block, .. }) = (&self.log, full.members);
        let entries = || {
            let block = log.block(node);
            let all: Vec<&Entry> = match pool {
                Pool::Connections(to) => log.calls(Edge { from: block, to: to.into() }).collect(),
                _ => log.served(block).collect(),
            };
            all.into_iter().filter(|entry| is_whole_block || entry.node == node)
        };
        let is_done = |entry: &&Entry| {
            !entry.has_died() && (entry.error.is_none() || entry.got(pool).is_some())
        };
        tally(entries().map(|entry| entry.start), full.flow.arrived)?;
        tally(entries().filter(is_done).map(|entry| entry.end), full.flow.completed)?;

        let is_late = |entry: &Entry| {
            let Some(Source::Call { attempt, .. }) = entry.source else { return false };
            let mut sends = log.parent(entry).into_iter().flat_map(|call| &call.sends);
            sends.any(|send| {
                send.number == attempt
                    && send.error.is_some_and(Reason::is_timeout)
                    && send.end < entry.end
            })
        };
        share(entries().filter(is_done).map(|entry| (entry.end, is_late(entry))), full.wasted)?;

        let done = entries()
            .filter(is_done)
            .filter(|entry| full.flow.completed.window.contains(entry.end));
        let holds: Vec<u64> =
            done.filter_map(|entry| Some(entry.end.since(entry.got(pool)?).0)).collect();
        require!(
            full.hold.is_none_or(|hold| hold.0 == holds.iter().sum::<u64>() / holds.len() as u64)
        );
        Ok(())
    }

    /// The share of time is recounted for threads, and only bounded for connections, which pass between spans.
    fn holders(&self, full: &FullPool) -> Check {
        let (log, Holders { block, wait, percent, window }) = (&self.log, full.holders);
        let is_such = |activity: Activity| match wait {
            Wait::Queue(pool) => activity == Activity::Queued(pool),
            Wait::Lock => is_lock(activity),
            Wait::Work => is_work(activity),
            Wait::Call(_) => matches!(activity, Activity::Calling | Activity::BackingOff),
            Wait::Backoff => activity == Activity::BackingOff,
            Wait::Replication => activity == Activity::Replicating,
        };
        let is_its = |entry: &&Entry| match wait {
            Wait::Call(to) | Wait::Queue(Pool::Connections(to)) => entry.calls(to.into()),
            _ => !entry.is_call(),
        };
        let own = log.entries.iter().filter(|entry| entry.block == block);
        let candidates = own.filter(|entry| entry.overlap(window) > 0).filter(is_its);
        let time = |entry: &Entry| entry.time(window.from, window.to, &is_such).0;
        let is_held = |entry: &&Entry| {
            let holder = if entry.is_call() { log.parent(entry) } else { Some(*entry) };
            let has_thread = |holder: &Entry| {
                holder.node == full.members.node && holder.got(Pool::Workers).is_some()
            };
            !self.is_thread(full.members) || holder.is_some_and(has_thread)
        };
        let held: Vec<&Entry> = candidates.filter(is_held).collect();

        let size =
            self.case.system.pool_size(log.block(full.members.node), full.members.pool) as u64;
        // The connections of nested transactions all wait for the same call.
        let connections = |entry: &Entry| {
            log.siblings(entry).filter(|call| call.got(full.members.pool).is_some()).count().max(1)
                as u64
        };
        let weight = |entry: &Entry| {
            if matches!(full.members.pool, Pool::Connections(_)) { connections(entry) } else { 1 }
        };
        let found = held.iter().map(|entry| time(entry) * weight(entry)).sum::<u64>() * 100
            / (size * window.length().0);
        // Of calls that are made together, only the one that ends last is waited for.
        let has_twin = |call: &&Entry| {
            call.is_call()
                && log.siblings(call).filter(|other| other.start == call.start).count() > 1
        };
        let is_parallel = held.iter().any(has_twin);
        if self.is_thread(full.members) && !is_parallel {
            require!(found.abs_diff(percent).max(2), 2);
        } else {
            require!(found.min(percent * 9 / 10), percent * 9 / 10);
        }
        Ok(())
    }

    pub(super) fn locks(&self, locks: &Locks, at: Time) -> Check {
        let log = &self.log;
        let statements = |edge: Edge, request: u32| {
            log.of_request_at(request, edge.to)
                .filter(move |entry| log.parent(entry).is_some_and(|call| call.block == edge.from))
        };
        match *locks {
            Locks::Waits { edge, wait, holder: other }
            | Locks::Behind { edge, wait, ahead: other } => {
                let mut stints = statements(edge, wait.request).flat_map(|entry| &entry.stints);
                let stint = stints
                    .find(|stint| stint.from == at && stint.to > at && is_lock(stint.activity))
                    .ok_or("no such wait")?;
                let Activity::Locked { behind, is_table, is_exclusive } = stint.activity else {
                    unreachable!()
                };
                require!((is_table, is_exclusive), (wait.is_table, wait.is_exclusive));
                require!(self.lasts(at, stint.to, wait.waited, wait.is_open));
                let mut ahead =
                    statements(Edge { from: other, to: edge.to }, behind.ok_or("nobody is ahead")?);
                let waits = |entry: &Entry| entry.time(at, at + Duration(1), &is_lock).0 > 0;
                require!(ahead.any(|entry| matches!(locks, Locks::Waits { .. }) || waits(entry)));
            }
            Locks::Held { edge, request, holding } => {
                let mut all = log.served(edge.to).flat_map(|entry| &entry.stints);
                require!(all.any(|stint| matches!(stint.activity, Activity::Locked { behind, .. } if behind == Some(request))));
                let mut granted = statements(edge, request).flat_map(|entry| &entry.stints);
                require!(granted.any(|stint| stint.activity == Activity::Working
                    && (stint.from <= at || matches!(holding, Holding::Orphaned { .. }))));
                let mut own = log.of_request_at(request, edge.from);
                require!(match holding {
                    Holding::Write(length) => statements(edge, request)
                        .any(|entry| entry.is(OperationKind::Write) && entry.end == at + length),
                    Holding::Calling(callee) =>
                        own.any(|call| call.calls(callee) && call.is_open(at)),
                    Holding::Transaction(length) => own.any(|entry| !entry.is_call()
                        && entry.start <= at
                        && entry.end >= at + length),
                    Holding::Orphaned { is_prepared } =>
                        own.any(|entry| !entry.is_call() && entry.end == at)
                            && is_prepared
                                == statements(edge, request)
                                    .any(|vote| vote.is(OperationKind::Prepare)
                                        && vote.error.is_none()),
                });
            }
            Locks::Deadlock { request, detection: Detection::Never, .. } => {
                let ahead = |request: &u32| {
                    let mut stints = log.of_request(*request).flat_map(|entry| &entry.stints);
                    stints.find_map(|stint| match stint.activity {
                        Activity::Locked { behind, .. } if stint.from <= at && at < stint.to => {
                            behind
                        }
                        _ => None,
                    })
                };
                require!(
                    std::iter::successors(ahead(&request), ahead)
                        .take(1_000)
                        .any(|other| other == request)
                );
            }
            Locks::Deadlock { store, request, .. } => {
                require!(
                    log.of_request_at(request, store)
                        .any(|entry| entry.error == Some(Reason::Deadlock) && entry.end >= at)
                );
            }
            Locks::Leased { edge, request, is_gone } => {
                require!(statements(edge, request).any(|entry| entry.acquires(at)));
                require!(!is_gone || log.of_request_at(request, edge.from).any(Entry::has_died));
            }
        }
        Ok(())
    }
}
