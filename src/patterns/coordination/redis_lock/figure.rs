//! The figure: a timeline of whose key each server has, who believes it holds the lock, and the writes of the counter.
//! In a label, `|` separates a long and a short form.

use super::properties::{LOCK_FREED, lock, master, worker};
use super::{Cluster, Message, RedisLock, Timer};
use common::tenure::{Tenures, Terms, sentence, silence};
use pattern::figure::timeline::Shape;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator};
use pattern::prelude::*;

type Step<'a> = pattern::figure::Step<'a, RedisLock>;

#[derive(Clone, Default)]
pub(super) struct Locks {
    tenures: Tenures,
    /// The number of accepted writes, and by how much the counter falls short of it.
    accepted: u32,
    lost: u32,
    /// The caption, if something has gone wrong since the last ordinary write.
    incident: Option<String>,
}

impl Illustrator<RedisLock> for Locks {
    fn observe(&mut self, params: &RedisLock, cluster: &Cluster, step: &Step) {
        // The ids are in this order: the lock servers, the storage, the workers.
        if step.node < params.storage() {
            self.observe_server(params, cluster, step);
        } else if step.node == params.storage() {
            self.observe_storage(params, cluster, step);
        } else {
            self.observe_worker(params, cluster, step);
        }
    }

    fn figure(&self, params: &RedisLock, cluster: &Cluster) -> Figure {
        let storage = params.storage();
        let mut tenures = self.tenures.clone();
        // A lock without a TTL that is overdue is redrawn as a violation.
        if !params.expires && cluster.is_stuck(LOCK_FREED) {
            for bar in &mut tenures.timeline.open {
                let is_servers_bar = matches!(bar.shape, Shape::Bar(lane) if lane.0 < storage);
                if is_servers_bar {
                    let long_form = bar.chip.text.split('|').next().unwrap_or_default();
                    let text = format!("{long_form}, never expires|never expires");
                    bar.chip = Chip::new(text, Hue::Violation, Fill::Solid);
                }
            }
        }

        let lanes = cluster.ids().filter(|id| *id != storage).chain([storage]);
        let span = (params.ttl * 3).min(secs(4)).max(params.work * 2);
        let timeline = tenures.show(cluster, lanes, span);
        Figure::new("The lock and the counter", timeline, self.caption(params, cluster))
    }
}

impl Locks {
    /// A server's lane has a bar for its lock, and a mark that says why the lock ended, unless its holder released it.
    fn observe_server(&mut self, params: &RedisLock, cluster: &Cluster, step: &Step) {
        let server = step.node;
        // A server that is down keeps what it has written to disk.
        if cluster.node(server).is_none() && cluster.disk(server).server.data.lock.is_some() {
            return;
        }
        let here = (server, cluster.now);
        let lock = lock(cluster, server);
        let holder = lock.map(|lock| lock.holder.client);
        let expiry =
            lock.filter(|lock| lock.expires()).map(|lock| cluster.when(server, lock.until));
        let named = holder.map(|id| (id, cluster.name(id)));
        let former_holder = self.tenures.grant(terms(params), here, named, expiry);

        let is_deleted =
            step.sent().any(|(_, sent)| matches!(sent, Message::ReleaseResponse(_, true)));
        // `former_holder` is the worker whose lock has ended in this step. The first arm that fits wins.
        match (step.received(), former_holder) {
            (Some((by, _)), Some(owner)) if is_deleted && by != owner => {
                let text = "wrong lock deleted|wrong DEL";
                self.tenures.arrow((by, step.sent_at), here, text, Hue::Violation);
                let (by, owner) = (cluster.name(by), cluster.name(owner));
                self.incident = Some(format!("{by} released a lock that belonged to {owner}"));
            }
            _ if is_deleted => {}
            (Some((_, Message::Replicate(..))), _) => {}
            // A step without an event is a fault.
            (_, Some(_)) if step.event.is_none() => self.tenures.mark(here, "lock lost", Hue::Bad),
            (_, Some(_)) => self.tenures.mark(here, "expired", Hue::Bad),
            (Some((by, Message::Renew(_))), None) if holder == Some(by) => {
                self.tenures.arrow((by, step.sent_at), here, "renewed", Hue::Quiet);
            }
            _ if step.expired() == Some(Timer::Silence) => {
                self.tenures.mark(here, "takes over", Hue::Trying);
            }
            _ => {}
        }
    }

    /// A write that is stored, or a request that is rejected, is an arrow from its worker to the storage.
    fn observe_storage(&mut self, params: &RedisLock, cluster: &Cluster, step: &Step) {
        let Some((by, &(Message::Read(_, token) | Message::Write(_, token, _)))) = step.received()
        else {
            return;
        };
        let disk = &cluster.disk(step.node).storage;
        let counter = disk.counter;
        let accepted = disk.writes.count;
        let lost = accepted.saturating_sub(counter);
        let is_stored = std::mem::replace(&mut self.accepted, accepted) != accepted;
        let is_lost = std::mem::replace(&mut self.lost, lost) < lost;
        let is_rejected = step.sent().any(|(_, sent)| {
            matches!(sent, Message::ReadResponse(_, None) | Message::WriteResponse(_, false))
        });

        let (text, hue) = if is_rejected {
            self.incident = Some(format!(
                "The storage rejected token {token} of {}, because it has seen token {}",
                cluster.name(by),
                disk.writes.newest
            ));
            (format!("token {token} rejected|{token} rejected"), Hue::Bad)
        } else if is_lost {
            self.incident = Some(format!(
                "Lost update: {accepted} increments were accepted, but the counter is {counter}"
            ));
            (format!("writes {counter} again: lost update|lost update"), Hue::Violation)
        } else if is_stored {
            self.incident = None;
            (format!("writes {counter}|{counter}"), terms(params).chip(by, "").hue)
        } else {
            return;
        };
        self.tenures.arrow((by, step.sent_at), (step.node, cluster.now), &text, hue);
    }

    fn observe_worker(&mut self, params: &RedisLock, cluster: &Cluster, step: &Step) {
        let here = (step.node, cluster.now);
        let worker = worker(cluster, step.node);
        let token = worker.and_then(|worker| worker.stage.fence());
        let text = token.map(|token| format!("token {token}|#{token}"));
        self.tenures.believe(terms(params), here, text, None);

        let is_refused = matches!(step.received(), Some((_, Message::SetResponse(_, None))));
        if let Some(worker) = worker
            && is_refused
            && token.is_none()
        {
            match worker.waiting_since {
                Some(_) => self.tenures.mark(here, "waits", Hue::Quiet),
                None => self.tenures.mark(here, "gives up", Hue::Bad),
            }
        }
    }

    fn caption(&self, params: &RedisLock, cluster: &Cluster) -> String {
        if let Some(incident) = &self.incident {
            return incident.clone();
        }
        let masters = collect(cluster.ids().filter(|id| master(cluster, *id).is_some()));
        if masters.len() > 1 {
            return "Both servers believe they are the master, and each can grant the lock".into();
        }

        let master = masters.first().copied().unwrap_or(NodeId(0));
        let owner = lock(cluster, master).map(|lock| lock.holder.client);
        if let Some(owner) = owner {
            let is_sole_holder = self.tenures.holders == [owner];
            if is_sole_holder
                && !cluster.is_paused(owner)
                && let Some(fault) = silence(cluster, params.storage(), owner)
            {
                return format!("The storage {fault}, so the lock's holder cannot finish its work");
            }
            let is_silent = is_sole_holder && silence(cluster, owner, master).is_some();
            if !params.expires && (is_silent || self.tenures.holders.is_empty()) {
                let name = cluster.name(owner);
                return format!("The lock of {name} has no TTL, so it stays until it is released");
            }
        }
        sentence(&self.tenures, cluster, (master, owner), "lock")
    }
}

fn terms(params: &RedisLock) -> Terms {
    Terms { grant: "lock", holders: "holders", first_client: params.servers() + 1 }
}
