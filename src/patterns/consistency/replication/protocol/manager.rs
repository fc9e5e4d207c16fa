//! The failover manager: it probes the servers, and chooses the primary and the replicas of each epoch.
//!
//! A failover has two steps. First the probes announce a new epoch without members, which fences the old primary, and
//! the servers report their logs. Then the manager promotes one of them, and the probes carry the new configuration.

use super::*;
use common::quorum::NodeSet;

type Context<'a, 'w> = super::Context<'a, 'w, Disk>;

#[derive(Clone, Debug, Hash)]
pub struct Manager {
    pub(crate) state: Managing,
    /// For each node, the number of probes since its last response.
    missed: Vec<u16>,
    /// The servers that have seen the new epoch, and their logs.
    pub(crate) reports: Vec<(NodeId, Position)>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Disk {
    /// The latest epoch that it has announced. During a failover, this is later than that of the configuration.
    pub(crate) epoch: u32,
    /// The latest configuration with a primary.
    pub(crate) config: Config,
    /// The members that had all acknowledged writes when that configuration began.
    complete: NodeSet,
}

impl Disk {
    /// Whether a server with this log has all acknowledged writes, if each write needs all members. A member that was
    /// not complete when it joined is so once it has copied the log of this configuration's primary.
    pub(crate) fn is_complete(&self, id: NodeId, log: Position) -> bool {
        self.complete.contains(id) || log.epoch >= self.config.epoch
    }
}

impl Manager {
    pub(super) fn boot(cx: &mut Context) -> Manager {
        let params = cx.params();
        if cx.disk.epoch == 0 {
            *cx.disk = Disk { epoch: 1, config: Config::initial(params), ..Disk::default() };
        }
        cx.set_timer(Timer::Heartbeat, params.heartbeat);

        // A failover that a crash has interrupted must be finished, because servers may have seen its epoch.
        let is_settled = cx.disk.epoch == cx.disk.config.epoch;
        Manager {
            state: if is_settled { Managing::Monitoring } else { Managing::Reconfiguring },
            missed: vec![0; 1 + params.servers().count()],
            reports: Vec::new(),
        }
    }

    pub(super) fn on_heartbeat(&mut self, cx: &mut Context) {
        if self.state == Managing::Reconfiguring {
            // A server whose report is missing may count as failed by now.
            self.try_promote(cx);
        } else if self.needs_new_config(cx) {
            self.begin_epoch(cx.disk.epoch + 1, cx);
        }
        for missed in &mut self.missed {
            *missed = cx.params().misses.min(*missed + 1);
        }
        self.probe(cx);
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            // During a failover there is no primary to name, and the client will ask again.
            Message::Locate if self.state == Managing::Monitoring => {
                cx.send(from, Message::Primary(cx.disk.epoch, cx.disk.config.members[0]));
            }
            Message::Status(epoch, log) => self.on_status(from, epoch, log, cx),
            _ => {}
        }
    }

    fn on_status(&mut self, server: NodeId, epoch: u32, log: Position, cx: &mut Context) {
        self.missed[server.index()] = 0;
        if epoch > cx.disk.epoch {
            // Only a manager that has lost its disk can be behind a server.
            self.begin_epoch(epoch + 1, cx);
            self.probe(cx);
        } else if self.state == Managing::Reconfiguring && epoch == cx.disk.epoch {
            // Only a report from the new epoch is final: before that, the old primary could still extend the log.
            self.reports.retain(|(id, _)| *id != server);
            self.reports.push((server, log));
            self.try_promote(cx);
            if self.state == Managing::Monitoring {
                self.probe(cx);
            }
        }
    }

    fn probe(&self, cx: &mut Context) {
        let config = match self.state {
            Managing::Monitoring => cx.disk.config.clone(),
            Managing::Reconfiguring => Config::pending(cx.disk.epoch),
        };
        for server in cx.params().servers() {
            cx.send(server, Message::Probe(config.clone()));
        }
    }

    fn is_alive(&self, server: NodeId, cx: &Context) -> bool {
        self.missed[server.index()] < cx.params().misses
    }

    /// Whether the primary or a link of the chain has failed, or a server that was left out has returned.
    fn needs_new_config(&self, cx: &Context) -> bool {
        let config = &cx.disk.config;
        cx.params().servers().any(|id| {
            if !config.members.contains(&id) {
                return self.missed[id.index()] == 0;
            }
            let is_essential = config.primary() == Some(id) || cx.params().mode == Mode::Chain;
            is_essential && !self.is_alive(id, cx)
        })
    }

    fn begin_epoch(&mut self, epoch: u32, cx: &mut Context) {
        cx.disk.epoch = epoch;
        self.state = Managing::Reconfiguring;
        self.reports.clear();
    }

    /// Whether one of the reports must come from a server that has all acknowledged writes.
    fn has_quorum(&self, cx: &Context) -> bool {
        let params = cx.params();
        match params.mode {
            // Only the old primary is sure to have them, so waiting for more reports guarantees nothing.
            Mode::Async => !self.reports.is_empty(),
            // The primary and `acks` replicas have each write, so at most `replicas - acks` servers lack it.
            Mode::SemiSync => self.reports.len() > usize::from(params.replicas - params.acks),
            Mode::Sync | Mode::Chain => {
                self.reports.iter().any(|&(id, log)| cx.disk.is_complete(id, log))
            }
        }
    }

    /// Chooses the new configuration, if a quorum and all live servers have reported.
    fn try_promote(&mut self, cx: &mut Context) {
        let params = cx.params();
        let report =
            |server| self.reports.iter().find(|(id, _)| *id == server).map(|(_, log)| *log);
        let is_awaited = |id| report(id).is_none() && self.is_alive(id, cx);
        if !self.has_quorum(cx) || params.servers().any(is_awaited) {
            return;
        }

        // Members keep their order, and servers that have returned come last. Where a write needs all members, a failed
        // one would block it.
        let mut members = cx.disk.config.members.clone();
        members.extend(params.servers().filter(|id| !cx.disk.config.members.contains(id)));
        if params.needs_all() {
            members.retain(|id| report(*id).is_some());
        }

        // The new primary moves to the front. Without the safeguard `most_recent` it is the first that has reported,
        // even if it lags.
        let latest = self.reports.iter().map(|(_, log)| *log).max();
        let is_eligible =
            |id| if params.most_recent { report(id) == latest } else { report(id).is_some() };
        let Some(primary) = members.iter().position(|id| is_eligible(*id)) else { return };
        members[..=primary].rotate_right(1);

        let complete = self.reports.iter().filter(|&&(id, log)| cx.disk.is_complete(id, log));
        cx.disk.complete = complete.map(|(id, _)| *id).collect();
        cx.disk.config = Config { epoch: cx.disk.epoch, members };
        self.state = Managing::Monitoring;
    }
}
