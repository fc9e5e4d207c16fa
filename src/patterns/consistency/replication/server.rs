//! A server. As the primary it orders writes and acknowledges them; as a replica it copies the log.
//!
//! Each server ships its log to its *followers*: the primary to all replicas, or in a chain each to the next.

use super::log::{Config, Entry, Position, Suffix, Write};
use super::{Edition, Message, Mode, Packet, Post, ReadFrom, Serving, Timer};
use kernel::history::{Key, Outcome};
use pattern::ledger;
use pattern::prelude::*;

type Context<'a, 'w, P> = super::Context<'a, 'w, P, Disk>;

#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(super) state: Serving,
    /// Its followers, and how many entries each has acknowledged in this epoch.
    pub(super) followers: Vec<(NodeId, Option<u32>)>,
    /// The writes that wait for replicas, each with its index.
    pub(super) waiting: Vec<(Write, u32)>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Disk {
    /// The latest configuration that it knows.
    pub(super) config: Config,
    pub(super) log: Vec<Entry>,
    /// The epoch of the primary that the log was copied from. It has at least what that primary began with.
    source: u32,
}

impl Disk {
    pub(super) fn position(&self) -> Position {
        Position { epoch: self.source, length: self.length() }
    }

    pub(super) fn length(&self) -> u32 {
        self.log.len() as u32
    }
}

impl Server {
    pub(super) fn boot(c: &mut Context<impl Edition>) -> Server {
        if c.disk.config.epoch == 0 {
            (c.disk.config, c.disk.source) = (c.rules.first_config(), 1);
        }
        let Config { epoch, members } = &c.disk.config;
        let followers = match members.iter().position(|id| *id == c.cx.me()) {
            Some(place) if c.rules.mode == Mode::Chain => members.get(place + 1..place + 2),
            Some(0) => members.get(1..),
            _ => None,
        };
        let followers = collect(followers.into_iter().flatten().map(|id| (*id, None)));
        let mut server = Server { state: Serving::Replica, followers, waiting: Vec::new() };
        if c.disk.config.primary() == Some(c.cx.me()) {
            (server.state, c.disk.source) = (Serving::Primary, *epoch);
        }
        server.ship(c.disk.length(), c);
        server
    }

    pub(super) fn on_message(
        &mut self,
        from: NodeId,
        message: Message,
        c: &mut Context<impl Edition>,
    ) {
        let epoch = c.disk.config.epoch;
        match message {
            Message::Write(_) if self.state == Serving::Replica => {
                c.cx.post(from, Message::ReadOnly)
            }
            Message::Write(number) => self.on_write(c.rules.write(from, number), c),
            Message::Append(config, _) if config.epoch < epoch && c.rules.fencing => {
                c.cx.post(from, Message::Fenced(epoch));
            }
            Message::Append(config, suffix) => {
                let source = config.epoch;
                self.learn(config, c);
                if self.state == Serving::Replica {
                    self.on_append(from, source, suffix, c);
                }
            }
            Message::Ack(of, length) if of == epoch => self.on_ack(from, length, c),
            Message::Missing(of, after) if of == epoch => append(from, after, c),
            Message::Fenced(later) => self.learn(Config::pending(later), c),
            Message::Probe(config) => {
                self.learn(config, c);
                c.cx.post(from, Message::Status(c.disk.config.epoch, c.disk.position()));
            }
            // A response from an earlier epoch.
            _ => {}
        }
        self.report_lag(c);
    }

    /// Tells the ledger how many entries it has and, as the primary, how many each member should have.
    fn report_lag(&self, c: &mut Context<impl Edition>) {
        let (me, length) = (c.cx.me(), u64::from(c.disk.length()));
        ledger::processed(c.cx, ledger::REPLICA_UPDATE, me.0.into(), length);
        if self.state != Serving::Replica {
            for id in c.rules.servers() {
                let expected = if c.disk.config.members.contains(&id) { length } else { 0 };
                ledger::accepted(c.cx, ledger::REPLICA_UPDATE, id.0.into(), expected);
            }
        }
    }

    /// Responds from its own log, without asking whether it is still the primary.
    pub(super) fn on_get(
        &self,
        from: NodeId,
        serial: u32,
        key: Key,
        c: &mut Context<impl Edition>,
    ) {
        if self.state == Serving::Replica && c.options.read_from == ReadFrom::Primary {
            return c.cx.post(from, Message::ReadOnly);
        }
        let entries = c.disk.log.iter().filter(|entry| entry.write.letter() == key.0);
        let numbers = collect(entries.map(|entry| entry.write.number));
        c.cx.post(from, Packet::Value(serial, Outcome::Listed(numbers)));
    }

    pub(super) fn on_timer(&mut self, timer: Timer, c: &mut Context<impl Edition>) {
        if timer == Timer::Fallback {
            self.state = Serving::Degraded;
            self.acknowledge(c);
        } else {
            self.ship(c.disk.length(), c);
        }
    }

    /// Takes up its part in a configuration, if that is news.
    fn learn(&mut self, config: Config, c: &mut Context<impl Edition>) {
        let age = |it: &Config| (it.epoch, it.primary().is_some());
        if age(&config) > age(&c.disk.config) {
            c.disk.config = config;
            c.cx.cancel_timer(Timer::Fallback);
            *self = Server::boot(c);
        }
    }

    fn on_write(&mut self, write: Write, c: &mut Context<impl Edition>) {
        let latest = c.disk.log.iter().rposition(|it| it.write.client == write.client);
        let index = match latest.map(|at| (c.disk.log[at].write.number, at as u32 + 1)) {
            Some((number, _)) if number > write.number => return,
            // A retry is acknowledged again, and not stored again.
            Some((number, index)) if number == write.number => index,
            _ => {
                c.disk.log.push(Entry { epoch: c.disk.config.epoch, write });
                self.ship(c.disk.length() - 1, c);
                c.disk.length()
            }
        };
        let was_idle = self.waiting.is_empty();
        self.waiting.retain(|it| it.0.client != write.client);
        self.waiting.push((write, index));
        self.acknowledge(c);
        if was_idle && !self.waiting.is_empty() {
            c.cx.set_every(Timer::Fallback, c.rules.fallback);
        }
    }

    fn on_append(
        &mut self,
        from: NodeId,
        source: u32,
        suffix: Suffix,
        c: &mut Context<impl Edition>,
    ) {
        if let Some(after) = suffix.gap(&c.disk.log) {
            return c.cx.post(from, Message::Missing(source, after));
        }
        // What the new primary lacks is discarded. A late message from the same primary must not shorten the log.
        let is_new = std::mem::replace(&mut c.disk.source, source) != source;
        if is_new {
            c.disk.log.truncate(suffix.after as usize);
        }
        let known = c.disk.length();
        c.disk.log.extend(suffix.entries.iter().skip((known - suffix.after) as usize));
        if is_new || c.disk.length() > known {
            self.ship(known, c);
        }
        if c.rules.mode == Mode::Chain && self.followers.is_empty() {
            // The tail responds to clients. They retry the writes of earlier epochs.
            let new = (known + 1..).zip(&c.disk.log[known as usize..]);
            for (index, entry) in new.filter(|it| it.1.epoch == source) {
                c.cx.post(c.rules.writer(entry.write), Message::Written(entry.write.number, index));
            }
        }
        if let Some(length) = self.replicated(c) {
            c.cx.post(from, Message::Ack(source, length));
        }
    }

    fn on_ack(&mut self, from: NodeId, length: u32, c: &mut Context<impl Edition>) {
        let follower = self.followers.iter_mut().find(|it| it.0 == from && it.1 < Some(length));
        let Some((_, acknowledged)) = follower else { return };
        *acknowledged = Some(length);
        if self.followers.iter().all(|it| it.1 >= Some(c.disk.length())) {
            c.cx.cancel_timer(Timer::Resend);
        }
        let Config { epoch, members } = &c.disk.config;
        if let Some(pair) = members.windows(2).find(|pair| pair[1] == c.cx.me()) {
            return c.cx.post(pair[0], Message::Ack(*epoch, length));
        }
        if self.replicated(c) >= Some(c.disk.length()) {
            self.state = Serving::Primary;
        }
        if c.rules.mode == Mode::Chain {
            // The tail has responded.
            self.waiting.retain(|it| it.1 > length);
        }
        self.acknowledge(c);
    }

    /// How many entries enough of its followers have stored.
    fn replicated(&self, c: &Context<impl Edition>) -> Option<u32> {
        let needed = match c.rules.mode {
            Mode::Async => 0,
            Mode::SemiSync => self.followers.len().min(c.rules.acks.into()),
            Mode::Sync | Mode::Chain => self.followers.len(),
        };
        let copies = |length| self.followers.iter().filter(|it| it.1 >= Some(length)).count();
        let lengths = self.followers.iter().filter_map(|it| it.1).chain([c.disk.length()]);
        lengths.filter(|length| copies(*length) >= needed).max()
    }

    /// Responds to the clients whose writes need not wait any longer.
    fn acknowledge(&mut self, c: &mut Context<impl Edition>) {
        let waits = c.rules.wait_for_replica && self.state != Serving::Degraded;
        let done = if waits { self.replicated(c).unwrap_or(0) } else { c.disk.length() };
        let before = self.waiting.len();
        for (write, index) in self.waiting.extract_if(.., |it| it.1 <= done) {
            c.cx.post(c.rules.writer(write), Message::Written(write.number, index));
        }
        if self.waiting.is_empty() {
            c.cx.cancel_timer(Timer::Fallback);
        } else if self.waiting.len() < before {
            c.cx.set_every(Timer::Fallback, c.rules.fallback);
        }
    }

    /// Sends the log after so many entries to the followers that lag, once it has the log of this epoch itself.
    fn ship(&self, after: u32, c: &mut Context<impl Edition>) {
        let Position { epoch, length } = c.disk.position();
        let is_current = epoch == c.disk.config.epoch;
        let lagging = collect(self.followers.iter().filter(|it| is_current && it.1 < Some(length)));
        if lagging.is_empty() {
            return c.cx.cancel_timer(Timer::Resend);
        }
        lagging.iter().for_each(|it| append(it.0, after, c));
        c.cx.set_timer(Timer::Resend, c.rules.heartbeat);
    }
}

fn append(to: NodeId, after: u32, c: &mut Context<impl Edition>) {
    c.cx.post(to, Message::Append(c.disk.config.clone(), Suffix::of(&c.disk.log, after)));
}
