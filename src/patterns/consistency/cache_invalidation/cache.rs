//! The cache: it holds the value, or a lease that says who may provide it.

use super::{CacheInvalidation, Message, THE_PRIMARY, Timer, Token, Version, Write};
use pattern::prelude::*;

type Context<'a, 'w> = common::context::Context<'a, 'w, CacheInvalidation, Token>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Cache {
    Empty,
    /// The lease, and the client for which it was granted.
    Leased(Token, NodeId),
    Cached(Version),
}

impl Cache {
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, c: &mut Context) {
        match message {
            Message::Get(request) => {
                let response = match *self {
                    Cache::Cached(version) => Message::Hit(request, version),
                    Cache::Leased(..) if c.rules.wait => Message::Wait(request),
                    Cache::Leased(token, _) => Message::Miss(request, Some(token)),
                    Cache::Empty => Message::Miss(request, self.grant(from, c)),
                };
                c.cx.send(from, response);
            }
            Message::Fill(lease, version) if self.accepts(lease) => self.store(version, c),
            Message::Fill(_, version) => {
                c.cx.note(format_args!("rejects {version}: its lease has ended"))
            }
            Message::Set(version) => {
                self.store(version, c);
                c.cx.send(from, Message::Ack(version));
            }
            Message::Delete(version) => {
                self.invalidate(version, c);
                c.cx.send(from, Message::Ack(version));
            }
            // The response of the database can be as late as the value of a reader, so it needs a lease too.
            Message::Write(write) => {
                let lease = self.grant(from, c);
                c.cx.send(THE_PRIMARY, Message::Write(Write { lease, ..write }));
            }
            Message::Committed(write, version) => {
                if self.accepts(write.lease) {
                    self.store(version, c);
                } else {
                    self.invalidate(version, c);
                }
                c.cx.send(write.client, message);
            }
            // It is meant for another role.
            _ => {}
        }
    }

    /// Replaces what it holds with a new lease, if there are leases.
    fn grant(&mut self, client: NodeId, c: &mut Context) -> Option<Token> {
        c.rules.leases.then(|| {
            *c.disk += 1;
            *self = Cache::Leased(*c.disk, client);
            c.cx.set_timer(Timer::Expiry, c.rules.lease);
            *c.disk
        })
    }

    pub(super) fn accepts(self, lease: Option<Token>) -> bool {
        lease.is_none_or(|token| matches!(self, Cache::Leased(current, _) if current == token))
    }

    fn store(&mut self, version: Version, c: &mut Context) {
        *self = Cache::Cached(version);
        c.cx.cancel_timer(Timer::Expiry);
        c.cx.set_every(Timer::Expiry, c.rules.ttl);
    }

    /// Drops an older value, or revokes the lease, whose holder may have read one.
    fn invalidate(&mut self, version: Version, c: &mut Context) {
        if !matches!(*self, Cache::Cached(cached) if cached >= version) {
            *self = Cache::Empty;
            c.cx.cancel_timer(Timer::Expiry);
        }
    }
}
