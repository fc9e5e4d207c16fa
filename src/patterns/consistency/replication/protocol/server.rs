//! A server. As the primary it orders writes and acknowledges them; as a replica it copies the log.
//!
//! Each server ships its log to its *followers*: the primary to all replicas, or in a chain each server to the next.
//! It resends until they have acknowledged all of it. A server that hears of a later epoch takes its role in that.

use super::*;

type Context<'a, 'w> = super::Context<'a, 'w, Disk>;

#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(crate) state: Serving,
    followers: Vec<Follower>,
    /// At the primary: the writes that wait for replicas, at most one of each client.
    pub(crate) waiting: Vec<Logged>,
}

#[derive(Clone, Debug, Hash)]
struct Follower {
    id: NodeId,
    /// How many entries it has acknowledged in this epoch; `None` until its first acknowledgement.
    acknowledged: Option<u32>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Disk {
    /// The latest configuration that the server knows.
    pub(crate) config: Config,
    pub(crate) log: Vec<Entry>,
    /// The epoch of the primary that the log was copied from. The log has at least what that primary began with.
    source: u32,
}

impl Follower {
    fn has(&self, length: u32) -> bool {
        self.acknowledged >= Some(length)
    }
}

impl Disk {
    pub(crate) fn position(&self) -> Position {
        Position { epoch: self.source, length: self.length() }
    }

    pub(crate) fn length(&self) -> u32 {
        self.log.len() as u32
    }
}

impl Server {
    pub(super) fn boot(cx: &mut Context) -> Server {
        if cx.disk.config.epoch == 0 {
            cx.disk.config = Config::initial(cx.params());
            cx.disk.source = 1;
        }
        Server::take_role(cx)
    }

    /// Starts afresh in the role that the configuration on disk gives this server.
    fn take_role(cx: &mut Context) -> Server {
        let members = &cx.disk.config.members;
        let place = members.iter().position(|id| *id == cx.me());
        let followers = match place {
            Some(place) if cx.params().mode == Mode::Chain => members.get(place + 1..place + 2),
            Some(0) => members.get(1..),
            _ => None,
        };
        let mut server = Server { state: Serving::Replica, followers: vec![], waiting: vec![] };
        for &id in followers.unwrap_or_default() {
            server.followers.push(Follower { id, acknowledged: None });
        }
        if place == Some(0) {
            // The primary's log is by definition that of its epoch.
            server.state = Serving::Primary;
            cx.disk.source = cx.disk.config.epoch;
        }
        // An empty suffix makes each follower say what it lacks.
        server.ship(cx.disk.length(), cx);
        server
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let current = cx.disk.config.epoch;
        match message {
            Message::Write(_) if self.state == Serving::Replica => cx.send(from, Message::ReadOnly),
            Message::Write(number) => self.on_write(cx.params().write(from, number), cx),
            // A read changes no log, so there is no lag to report.
            Message::Get(serial, key) => return self.on_get(from, serial, key, cx),
            // Without fencing, a deposed primary finds replicas, and acknowledges writes that its successor lacks.
            Message::Append(config, _) if config.epoch < current && cx.params().fencing => {
                cx.send(from, Message::Fenced(current));
            }
            Message::Append(config, suffix) => {
                let source = config.epoch;
                self.learn(config, cx);
                if self.state == Serving::Replica {
                    self.on_append(from, source, suffix, cx);
                }
            }
            Message::Ack(epoch, length) if epoch == current => self.on_ack(from, length, cx),
            Message::Missing(epoch, after) if epoch == current => send_suffix(from, after, cx),
            Message::Fenced(later) => self.learn(Config::pending(later), cx),
            Message::Probe(config) => {
                self.learn(config, cx);
                cx.send(from, Message::Status(cx.disk.config.epoch, cx.disk.position()));
            }
            // A response from another epoch.
            _ => {}
        }
        self.report_lag(cx);
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        if timer == Timer::Fallback {
            // The primary stops waiting until its replicas have caught up, so a failover can lose acknowledged writes.
            self.state = Serving::Degraded;
            self.acknowledge(cx);
        } else {
            // A follower has not acknowledged the whole log.
            self.ship(cx.disk.length(), cx);
        }
    }

    /// The primary stores a client's write, ships it, and acknowledges it when enough replicas have it.
    fn on_write(&mut self, write: Write, cx: &mut Context) {
        // A client numbers its writes in order, so its latest entry reveals duplicates, even after a failover.
        let log = &cx.disk.log;
        let latest = log.iter().rposition(|entry| entry.write.client == write.client);
        let index = match latest {
            Some(latest) if log[latest].write.number > write.number => return,
            // A retry is acknowledged again, but not stored again.
            Some(latest) if log[latest].write == write => latest as u32 + 1,
            _ => {
                cx.disk.log.push(Entry { epoch: cx.disk.config.epoch, write });
                self.ship(cx.disk.length() - 1, cx);
                cx.disk.length()
            }
        };

        let was_idle = self.waiting.is_empty();
        self.waiting.retain(|other| other.write.client != write.client);
        self.waiting.push(Logged { write, index });
        self.acknowledge(cx);
        if was_idle && !self.waiting.is_empty() {
            start_fallback_timer(cx);
        }
    }

    /// Sends the log after this many entries to the followers that lag.
    fn ship(&self, after: u32, cx: &mut Context) {
        // A server in a chain passes nothing on until it has the log of this epoch itself.
        let log = cx.disk.position();
        let lagging = collect(self.followers.iter().filter(|follower| !follower.has(log.length)));
        if lagging.is_empty() || log.epoch != cx.disk.config.epoch {
            return cx.cancel_timer(Timer::Resend);
        }
        for follower in lagging {
            send_suffix(follower.id, after, cx);
        }
        cx.set_timer(Timer::Resend, cx.params().heartbeat);
    }

    /// A replica copies the log of the primary of the epoch `source`.
    fn on_append(&mut self, from: NodeId, source: u32, suffix: Suffix, cx: &mut Context) {
        if let Some(after) = suffix.gap(&cx.disk.log) {
            return cx.send(from, Message::Missing(source, after));
        }

        // What a new primary lacks is discarded. A late message from the same primary must not shorten the log.
        let is_new_primary = cx.disk.source != source;
        if is_new_primary {
            cx.disk.source = source;
            cx.disk.log.truncate(suffix.after as usize);
        }
        let known = cx.disk.length();
        cx.disk.log.extend(suffix.entries.iter().skip((known - suffix.after) as usize));
        if is_new_primary || cx.disk.length() > known {
            self.ship(known, cx);
        }

        // The tail of a chain responds to the clients. They retry the writes of earlier epochs.
        if cx.params().mode == Mode::Chain && self.followers.is_empty() {
            for index in known + 1..=cx.disk.length() {
                let Entry { epoch, write } = cx.disk.log[index as usize - 1];
                if epoch == source {
                    respond(Logged { write, index }, cx);
                }
            }
        }
        if let Some(length) = self.replicated(cx) {
            cx.send(from, Message::Ack(source, length));
        }
    }

    fn on_ack(&mut self, from: NodeId, length: u32, cx: &mut Context) {
        let follower = self.followers.iter_mut().find(|follower| follower.id == from);
        let Some(follower) = follower.filter(|follower| !follower.has(length)) else { return };
        follower.acknowledged = Some(length);
        if self.followers.iter().all(|follower| follower.has(cx.disk.length())) {
            cx.cancel_timer(Timer::Resend);
        }

        // In a chain, the acknowledgement travels back to the head.
        let mut links = cx.disk.config.members.windows(2);
        if let Some(&[predecessor, _]) = links.find(|link| link[1] == cx.me()) {
            return cx.send(predecessor, Message::Ack(cx.disk.config.epoch, length));
        }

        // A degraded primary waits for its replicas again once they have caught up.
        if self.replicated(cx) >= Some(cx.disk.length()) {
            self.state = Serving::Primary;
        }
        if cx.params().mode == Mode::Chain {
            // The tail has responded to these already.
            self.waiting.retain(|logged| logged.index > length);
        }
        self.acknowledge(cx);
    }

    /// How many entries are on as many followers as the mode requires; `None` if too few have acknowledged anything.
    fn replicated(&self, cx: &Context) -> Option<u32> {
        let needed = match cx.params().mode {
            Mode::Async => 0,
            Mode::SemiSync => self.followers.len().min(cx.params().acks.into()),
            Mode::Sync | Mode::Chain => self.followers.len(),
        };
        let copies = |length| self.followers.iter().filter(|follower| follower.has(length)).count();
        let lengths = self.followers.iter().filter_map(|follower| follower.acknowledged);
        lengths.chain([cx.disk.length()]).filter(|length| copies(*length) >= needed).max()
    }

    /// Responds to the clients whose writes need not wait any longer.
    fn acknowledge(&mut self, cx: &mut Context) {
        // A primary that does not wait may fail with the only copy of an acknowledged write.
        let waits = cx.params().wait_for_replica && self.state != Serving::Degraded;
        let done = if waits { self.replicated(cx).unwrap_or(0) } else { cx.disk.length() };
        let waited = self.waiting.len();
        for logged in self.waiting.extract_if(.., |logged| logged.index <= done) {
            respond(logged, cx);
        }

        if self.waiting.is_empty() {
            cx.cancel_timer(Timer::Fallback);
        } else if self.waiting.len() < waited {
            start_fallback_timer(cx);
        }
    }

    /// Responds from its own log, which is stale if the server lags, or was deposed without knowing it.
    fn on_get(&self, client: NodeId, serial: u32, key: Key, cx: &mut Context) {
        if self.state == Serving::Replica && cx.params().read_from == ReadFrom::Primary {
            return cx.send(client, Message::ReadOnly);
        }
        let entries = cx.disk.log.iter().filter(|entry| entry.write.letter() == key.0);
        let numbers = collect(entries.map(|entry| entry.write.number));
        cx.send(client, Message::Value(serial, Outcome::Listed(numbers)));
    }

    /// Adopts a configuration of a later epoch, or the members of the current one. An old primary steps down here.
    fn learn(&mut self, config: Config, cx: &mut Context) {
        let recency = |config: &Config| (config.epoch, config.primary().is_some());
        if recency(&config) > recency(&cx.disk.config) {
            cx.disk.config = config;
            cx.cancel_timer(Timer::Fallback);
            *self = Server::take_role(cx);
        }
    }

    /// For the statistics of lag: how many entries this server has and, at the primary, how many each member should.
    fn report_lag(&self, cx: &mut Context) {
        let params = cx.params();
        let Context { disk, cx, .. } = cx;
        let length = u64::from(disk.length());
        ledger::processed(cx, ledger::REPLICA_UPDATE, cx.me().0.into(), length);
        if self.state != Serving::Replica {
            for id in params.servers() {
                let expected = if disk.config.members.contains(&id) { length } else { 0 };
                ledger::accepted(cx, ledger::REPLICA_UPDATE, id.0.into(), expected);
            }
        }
    }
}

fn send_suffix(follower: NodeId, after: u32, cx: &mut Context) {
    cx.send(follower, Message::Append(cx.disk.config.clone(), Suffix::of(&cx.disk.log, after)));
}

fn respond(Logged { write, index }: Logged, cx: &mut Context) {
    cx.send(cx.params().writer(write), Message::Written(write.number, index));
}

/// `fallback` is how long a semi-synchronous primary waits without progress. With zero, no timer is set.
fn start_fallback_timer(cx: &mut Context) {
    cx.set_every(Timer::Fallback, cx.params().fallback);
}
