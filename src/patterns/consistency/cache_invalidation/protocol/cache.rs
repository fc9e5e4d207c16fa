//! The cache: it holds the value of the key, or a lease that says who may provide that value.

use super::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Cache {
    Empty,
    /// The lease, and the client for which it was granted.
    Leased(Token, NodeId),
    Cached(Version),
}

impl Cache {
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Get(request) => {
                let response = match *self {
                    Cache::Cached(version) => Message::Hit(request, version),
                    Cache::Empty => Message::Miss(request, self.grant_lease(from, cx)),
                    Cache::Leased(..) if cx.params().wait => Message::Wait(request),
                    // Without the safeguard `wait`, all readers share the lease, and stampede the database.
                    Cache::Leased(token, _) => Message::Miss(request, Some(token)),
                };
                cx.send(from, response);
            }
            Message::Fill(lease, version) if self.accepts(lease) => self.store(version, cx),
            // A write may have overwritten this value since the reader loaded it.
            Message::Fill(_, version) => {
                cx.note(format_args!("rejects {version}: its lease has ended"))
            }

            // Cache-aside: a write is committed. Writers only send Set if the safeguard `delete` is off.
            Message::Delete(version) => {
                self.invalidate(version, cx);
                cx.send(from, Message::Ack(version));
            }
            Message::Set(version) => {
                self.store(version, cx);
                cx.send(from, Message::Ack(version));
            }

            // Write-through: the database's response can be as late as a reader's fill, so it needs a lease too.
            Message::Write(write) => {
                let lease = self.grant_lease(from, cx);
                cx.send(THE_PRIMARY, Message::Write(Write { lease, ..write }));
            }
            Message::Committed(write, version) => {
                if self.accepts(write.lease) {
                    self.store(version, cx);
                } else {
                    self.invalidate(version, cx);
                }
                cx.send(write.client, message);
            }
            // The other messages are for other roles.
            _ => {}
        }
    }

    /// Replaces what the cache holds with a new lease. The lease expires, because its holder may fail.
    fn grant_lease(&mut self, client: NodeId, cx: &mut Context) -> Option<Token> {
        if !cx.params().leases {
            return None;
        }
        cx.disk.token += 1;
        *self = Cache::Leased(cx.disk.token, client);
        cx.set_timer(Timer::Expiry, cx.params().lease);
        Some(cx.disk.token)
    }

    /// Whether a value with this lease may be stored. Without the safeguard `leases`, there is none, and any value may.
    pub(crate) fn accepts(self, lease: Option<Token>) -> bool {
        lease.is_none_or(|token| matches!(self, Cache::Leased(current, _) if current == token))
    }

    /// Keeps a value until its TTL ends, or indefinitely if the TTL is zero.
    fn store(&mut self, version: Version, cx: &mut Context) {
        *self = Cache::Cached(version);
        cx.cancel_timer(Timer::Expiry);
        cx.set_every(Timer::Expiry, cx.params().ttl);
    }

    /// Drops a value that is older than `version`, or revokes the lease, whose holder may have read such a value.
    fn invalidate(&mut self, version: Version, cx: &mut Context) {
        if !matches!(*self, Cache::Cached(cached) if cached >= version) {
            *self = Cache::Empty;
            cx.cancel_timer(Timer::Expiry);
        }
    }
}
