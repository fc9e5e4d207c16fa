//! The registry: it checks the registered instances, and serves the list of those that have passed their last check.
//!
//! A passed check counts until the next one would time out. An instance whose check has run out is unlisted but still
//! checked, and after `deregister_after` it is forgotten. All of that is on disk.

use super::*;

#[derive(Clone, Debug, Default, Hash)]
pub struct Registry {
    /// In a mesh: the sidecars that get every change of the list, each with the time of its last query.
    subscribers: VecMap<NodeId, Time>,
}

/// What the registry knows of an instance.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Entry {
    /// A request with a lower id was overtaken, and must not undo this one.
    last_request: RequestId,
    /// Until when the instance counts as healthy; `None` if it is not registered.
    pub(crate) healthy_until: Option<Time>,
}

impl Registry {
    pub(super) fn boot(cx: &mut Context) -> Registry {
        cx.disk.entries.resize(cx.params().instances.into(), Entry::default());
        let registry = Registry::default();
        registry.on_timer(Timer::Round, cx);
        registry
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        // The list is updated before the message, so that no response is stale, and after it, to publish its effect.
        self.update_list(cx);
        let params = cx.params();
        match message {
            Message::Register(request) => on_register(from, request, cx),
            Message::Deregister(request, id) => {
                if let Some(id) = id
                    && request > entry(id, cx.disk).last_request
                {
                    *entry(id, cx.disk) = Entry { last_request: request, healthy_until: None };
                }
                // An unknown name is confirmed too, so its sender does not notice the mistake.
                cx.send(from, Message::Deregistered(request));
            }
            // The time counts from the check, because the response may have been delayed.
            Message::Healthy(asked) => {
                if let Some(until) = &mut entry(from, cx.disk).healthy_until {
                    *until = (asked + params.check_interval + params.check_timeout).max(*until);
                }
            }
            Message::Query(asked) => {
                if params.mode == Mode::Mesh {
                    self.subscribers.insert(from, asked);
                }
                send_list(from, asked, cx);
            }
            // These messages are for other roles.
            _ => {}
        }
        self.update_list(cx);
    }

    /// `Round` checks all registered instances. `Check` only updates the list, when those checks time out.
    pub(super) fn on_timer(&self, timer: Timer, cx: &mut Context) {
        let params = cx.params();
        self.update_list(cx);
        if timer != Timer::Round {
            return;
        }
        cx.set_timer(Timer::Round, params.check_interval);
        cx.set_timer(Timer::Check, params.check_timeout);
        for instance in cx.nodes(INSTANCE) {
            if params.health_check && entry(instance, cx.disk).healthy_until.is_some() {
                cx.send(instance, Message::Check(cx.monotonic()));
            }
        }
    }

    /// Lists the healthy instances, and forgets those that have failed their checks for too long.
    fn update_list(&self, cx: &mut Context) {
        let params = cx.params();
        let now = cx.monotonic();
        let mut listed = NodeSet::default();
        for instance in cx.nodes(INSTANCE) {
            let Entry { healthy_until, .. } = entry(instance, cx.disk);
            healthy_until.take_if(|until| now >= *until + params.deregister_after);
            if healthy_until.is_some_and(|until| now < until) {
                listed.insert(instance);
            }
        }

        if listed != cx.disk.listed {
            cx.disk.listed = listed;
            cx.disk.revision += 1;
            cx.measure(Metric::Listed, listed.len().into());
            for (subscriber, asked) in self.subscribers.iter() {
                send_list(*subscriber, *asked, cx);
            }
        }
    }
}

/// A new instance is listed once it has passed its first check. Without health checks it counts as healthy forever.
fn on_register(instance: NodeId, request: RequestId, cx: &mut Context) {
    let is_checked = cx.params().health_check;
    let now = cx.monotonic();
    let entry = entry(instance, cx.disk);
    if request <= entry.last_request {
        return;
    }
    entry.last_request = request;
    entry.healthy_until.get_or_insert(if is_checked { now } else { Time::NEVER });
    if is_checked {
        cx.send(instance, Message::Check(now));
    }
}

/// The recipient's copy expires relative to `asked`, which is a time on its own clock.
fn send_list(to: NodeId, asked: Time, cx: &mut Context) {
    let Disk { revision, listed, .. } = *cx.disk;
    cx.send(to, Message::Instances { asked, revision, listed });
}

/// The instances are the nodes after the registry.
fn entry(instance: NodeId, disk: &mut Disk) -> &mut Entry {
    &mut disk.entries[instance.index() - 1]
}
