//! The figure of a lock in Redis: whose key the server has, who believes it holds the lock, and the writes of
//! the counter.

use super::properties::{lock, worker};
use super::worker::Stage;
use super::{Fence, Message, Node, RedisLock, server};
use common::tenure::{Tenures, Terms, sentence, silence};
use pattern::figure::timeline::Shape;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Locks {
    tenures: Tenures,
    /// The number of accepted writes, and by how much the counter falls short of it.
    writes: (u32, u32),
    /// What has gone wrong since the last ordinary write.
    incident: Option<String>,
}

fn terms(it: &RedisLock) -> Terms {
    Terms { grant: "lock", holders: "holders", first_client: it.servers() + 1 }
}

impl Illustrator<RedisLock> for Locks {
    fn observe(&mut self, it: &RedisLock, cluster: &Cluster<RedisLock>, step: &Step<RedisLock>) {
        if step.node < it.storage() {
            self.observe_server(it, cluster, step);
        } else if step.node == it.storage() {
            self.observe_storage(it, cluster, step);
        } else {
            self.observe_worker(it, cluster, step);
        }
    }

    fn figure(&self, it: &RedisLock, cluster: &Cluster<RedisLock>) -> Figure {
        let nodes = cluster.ids().filter(|id| *id != it.storage()).chain([it.storage()]);
        let mut tenures = self.tenures.clone();
        // The fourth property is that a lock is freed.
        if !it.expires && cluster.is_stuck(3) {
            let servers = tenures
                .timeline
                .open
                .iter_mut()
                .filter(|bar| matches!(bar.shape, Shape::Bar(lane) if lane.0 < it.storage()));
            for bar in servers {
                let lock = bar.chip.text.split('|').next().unwrap_or_default();
                bar.chip = Chip::new(
                    format!("{lock}, never expires|never expires"),
                    Hue::Violation,
                    Fill::Solid,
                );
            }
        }

        let timeline = tenures.show(cluster, nodes, (it.work * 2).max((it.ttl * 3).min(secs(4))));
        Figure::new("The lock and the counter", timeline, self.sentence(it, cluster))
    }
}

impl Locks {
    fn observe_server(
        &mut self,
        it: &RedisLock,
        cluster: &Cluster<RedisLock>,
        step: &Step<RedisLock>,
    ) {
        let (here, lock) = ((step.node, cluster.now), lock(cluster, step.node));
        let holder = lock.map(|it| (it.holder.client, cluster.name(it.holder.client)));
        let due = lock.filter(|it| it.expires()).map(|it| cluster.when(step.node, it.until));
        // A server that is down keeps what it has written to disk.
        let stored = cluster.disk(step.node).server.data.lock;
        if cluster.node(step.node).is_none() && stored.is_some() {
            return;
        }
        let ended = self.tenures.grant(terms(it), here, holder, due);
        let is_deleted = step.sent().any(|it| matches!(it.1, Message::ReleaseResponse(_, true)));
        match (step.received(), ended) {
            (Some((by, _)), Some(owner)) if is_deleted && by != owner => {
                let text = "wrong lock deleted|wrong DEL";
                self.tenures.arrow((by, step.sent_at), here, text, Hue::Violation);
                let (by, owner) = (cluster.name(by), cluster.name(owner));
                self.incident = Some(format!("{by} released a lock that belonged to {owner}"));
            }
            _ if is_deleted => {}
            (None, Some(_)) if step.event.is_none() => {
                self.tenures.mark(here, "lock lost", Hue::Bad)
            }
            (Some((_, Message::Replicate(..))), _) => {}
            (_, Some(_)) => self.tenures.mark(here, "expired", Hue::Bad),
            (Some((by, Message::Renew(_))), _) if holder.is_some_and(|it| it.0 == by) => {
                self.tenures.arrow((by, step.sent_at), here, "renewed", Hue::Quiet);
            }
            _ if step.expired() == Some(super::Timer::Silence) => {
                self.tenures.mark(here, "takes over", Hue::Trying);
            }
            _ => {}
        }
    }

    fn observe_storage(
        &mut self,
        it: &RedisLock,
        cluster: &Cluster<RedisLock>,
        step: &Step<RedisLock>,
    ) {
        let Some((by, &(Message::Read(_, token) | Message::Write(_, token, _)))) = step.received()
        else {
            return;
        };
        let (disk, name) = (&cluster.disk(step.node).storage, cluster.name(by));
        let writes = (disk.writes.count, disk.writes.count.saturating_sub(disk.counter));
        let before = std::mem::replace(&mut self.writes, writes);
        let is_rejected = step.sent().any(|it| {
            matches!(it.1, Message::ReadResponse(_, None) | Message::WriteResponse(_, false))
        });
        let (counter, newest) = (disk.counter, disk.writes.newest);
        let (text, hue, incident) = if is_rejected {
            let why = format!(
                "The storage rejected token {token} of {name}, because it has seen token {newest}"
            );
            (format!("token {token} rejected|{token} rejected"), Hue::Bad, Some(why))
        } else if writes.1 > before.1 {
            let why = format!(
                "Lost update: {} increments were accepted, but the counter is {counter}",
                writes.0
            );
            (format!("writes {counter} again: lost update|lost update"), Hue::Violation, Some(why))
        } else if writes.0 != before.0 {
            (format!("writes {counter}|{counter}"), terms(it).chip(by, "").hue, None)
        } else {
            return;
        };
        self.incident = incident;
        self.tenures.arrow((by, step.sent_at), (step.node, cluster.now), &text, hue);
    }

    fn observe_worker(
        &mut self,
        it: &RedisLock,
        cluster: &Cluster<RedisLock>,
        step: &Step<RedisLock>,
    ) {
        let (here, worker) = ((step.node, cluster.now), worker(cluster, step.node));
        let text = |token: Fence| format!("token {token}|#{token}");
        let text = worker.and_then(|it| match it.stage {
            Stage::Reading(token) | Stage::Working(token, _) | Stage::Writing(token, _) => {
                Some(text(token))
            }
            Stage::Resting | Stage::Acquiring | Stage::Releasing => None,
        });
        let is_denied =
            text.is_none() && matches!(step.received(), Some((_, Message::SetResponse(_, None))));
        self.tenures.believe(terms(it), here, text, None);
        match worker.filter(|_| is_denied).map(|it| it.waits) {
            Some(Some(_)) => self.tenures.mark(here, "waits", Hue::Quiet),
            Some(None) => self.tenures.mark(here, "gives up", Hue::Bad),
            None => {}
        }
    }

    fn sentence(&self, it: &RedisLock, cluster: &Cluster<RedisLock>) -> String {
        let is_master = |id: &NodeId| match cluster.node(*id) {
            Some(Node::Server(it)) => it.state != server::State::Replica,
            _ => false,
        };
        let masters = collect(cluster.ids().filter(is_master));
        let master = masters.last().copied().unwrap_or(NodeId(0));
        let owner = lock(cluster, master).map(|it| it.holder.client);
        let writer = owner.filter(|it| self.tenures.holders == [*it] && !cluster.is_paused(*it));
        let is_abandoned = |owner| match self.tenures.holders[..] {
            [] => true,
            [holder] => holder == owner && silence(cluster, owner, master).is_some(),
            _ => false,
        };
        if let Some(incident) = &self.incident {
            incident.clone()
        } else if masters.len() > 1 {
            "Both servers believe they are the master, and each can grant the lock".into()
        } else if let Some(why) = writer.and_then(|id| silence(cluster, it.storage(), id)) {
            format!("The storage {why}, so the lock's holder cannot finish its work")
        } else if let Some(owner) = owner.filter(|owner| !it.expires && is_abandoned(*owner)) {
            format!(
                "The lock of {} has no TTL, so it stays until it is released",
                cluster.name(owner)
            )
        } else {
            sentence(&self.tenures, cluster, (master, owner), "lock")
        }
    }
}
