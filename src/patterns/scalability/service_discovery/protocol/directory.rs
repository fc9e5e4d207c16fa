//! A cached copy of the registry's list, by which a client or a proxy sends calls to the instances in turn.
//!
//! The copy is a lease: it expires unless it is refreshed. That bounds how long an instance is still called after it
//! has left the list, but it also makes calls fail while the registry is unreachable.

use super::*;

#[derive(Clone, Debug, Default, Hash)]
pub struct Directory {
    pub(crate) copy: Option<Lease<List>>,
    /// The calls that wait for a list, at most one for each client.
    pub(super) waiting: Vec<Call>,
    /// The counter of the round robin.
    pub(crate) sent: u32,
    /// For the checks: how many calls each instance of the list has had since the list changed.
    pub(crate) calls: Unhashed<VecMap<NodeId, u32>>,
    /// For the checks: the instances that were called in the latest event.
    pub(crate) called: Unhashed<NodeSet>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct List {
    revision: u32,
    listed: NodeSet,
}

impl Directory {
    pub(super) fn boot(cx: &mut Context) -> Directory {
        // A DNS cache asks only when it has a call to send.
        if cx.params().mode != Mode::Dns {
            query(cx);
        }
        // Each caller begins its round robin at another instance.
        Directory { sent: cx.index().into(), ..Directory::default() }
    }

    pub(crate) fn listed(&self) -> NodeSet {
        self.copy.map(|copy| copy.holder.listed).unwrap_or_default()
    }

    /// Drops an expired copy before a handler can use it, without relying on the expiry timer having fired.
    pub(super) fn begin_event(&mut self, cx: &mut Context) {
        self.called = Unhashed::default();
        watch(&mut self.copy, cx.monotonic(), Timer::Expiry, cx);
    }

    /// A proxy forwards calls and their responses, and rejects the calls for which there is no instance.
    pub(super) fn on_proxy_message(&mut self, message: Message, cx: &mut Context) {
        self.begin_event(cx);
        match message {
            Message::Request(call) => self.call(call, cx),
            Message::Response(call) => cx.send(call.client, message),
            Message::Instances { asked, revision, listed } => {
                for call in self.on_list(asked, revision, listed, cx) {
                    cx.send(call.client, Message::Unavailable(call));
                }
            }
            // These messages are for other roles.
            _ => {}
        }
    }

    /// Sends a call to an instance. If it knows none, the call waits for a fresh list.
    pub(super) fn call(&mut self, call: Call, cx: &mut Context) {
        if !self.try_send(call, cx) {
            self.waiting.retain(|other| other.client != call.client);
            self.waiting.push(call);
            query(cx);
        }
    }

    /// Stores a list, and sends the calls that have waited for it. Returns those for which it has no instance.
    pub(super) fn on_list(
        &mut self,
        asked: Time,
        revision: u32,
        listed: NodeSet,
        cx: &mut Context,
    ) -> Vec<Call> {
        // The lease counts from the query, because the response may have been delayed. Without `expiry` it never ends.
        let length = cx.params().expiry.then(|| cx.params().staleness());
        let mut copy = Lease::new(List { revision, listed }, asked, length);
        if let Some(old) = self.copy {
            // A newer list has overtaken this one.
            if old.holder.revision > revision {
                return Vec::new();
            }
            copy.until = copy.until.max(old.until);
        }
        self.copy = Some(copy);
        watch(&mut self.copy, cx.monotonic(), Timer::Expiry, cx);

        let waiting = std::mem::take(&mut self.waiting);
        waiting.into_iter().filter(|call| !self.try_send(*call, cx)).collect()
    }

    /// Polls the registry, and gives up the calls that still wait: a proxy rejects them, and a client's own times out.
    pub(super) fn on_refresh(&mut self, cx: &mut Context) {
        self.begin_event(cx);
        for call in std::mem::take(&mut self.waiting) {
            if call.client != cx.me() {
                cx.send(call.client, Message::Unavailable(call));
            }
        }
        query(cx);
    }

    /// Sends a call to the next instance, or without the safeguard to a random one. Returns whether there is any.
    fn try_send(&mut self, call: Call, cx: &mut Context) -> bool {
        let count = u32::from(self.listed().len()).max(1);
        let index = if cx.params().round_robin {
            self.sent % count
        } else {
            cx.rng().below(count.into()) as u32
        };
        let Some(instance) = self.listed().iter().nth(index as usize) else { return false };
        self.sent += 1;
        self.record_call(instance);
        cx.send(instance, Message::Request(call));
        true
    }

    fn record_call(&mut self, instance: NodeId) {
        self.called.0.insert(instance);
        if !self.calls.0.iter().map(|(id, _)| *id).eq(self.listed().iter()) {
            self.calls.0 = VecMap::default();
        }
        for id in self.listed().iter() {
            *self.calls.0.get_or_insert_with(id, || 0) += u32::from(id == instance);
        }
    }
}

/// Asks the registry for its list. Except in a DNS cache, the timer repeats this.
fn query(cx: &mut Context) {
    cx.send(THE_REGISTRY, Message::Query(cx.monotonic()));
    if cx.params().mode != Mode::Dns {
        cx.set_timer(Timer::Refresh, cx.params().refresh);
    }
}
