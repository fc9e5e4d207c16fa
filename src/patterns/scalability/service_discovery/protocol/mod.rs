//! Service discovery: clients find the instances of a service through a registry, which checks their health.
//!
//! After C. Richardson, *Microservices Patterns* (2018), section 3.2.4, with Consul's health checks, Kubernetes'
//! graceful shutdown, and DNS's time to live. `doc.md` says where this differs from its sources.
//!
//! # How it works
//!
//! An [`instance`] registers when it starts. The [`registry`] checks it at intervals, lists it while it responds, and
//! forgets it after a long silence. An instance that is no longer checked registers again. Before an instance stops, it
//! deregisters and then **drains**: it keeps serving until every copy of the list that has it must have expired.
//!
//! A [`client`] calls the listed instances in turn, by a cached copy of the list: a [`directory`]. The [`Mode`] says
//! who keeps that copy, and when it is refreshed:
//!
//! * client-side: each client polls the registry;
//! * server-side: a load balancer polls it, and forwards the calls of all clients;
//! * mesh: each client has a sidecar proxy, which polls it and also gets every change immediately;
//! * DNS: a client asks only when it has to call and has no copy, which it then keeps for a time to live.
//!
//! # What it rests on
//!
//! A copy is always somewhat stale, so calls to a crashed instance are lost for a while. The protocol bounds that time,
//! if clocks run at similar rates. The registry is a single server with a [`Disk`]. Safeguards can be switched off:
//!
//! * `health_check`: without checks, a crashed instance stays listed forever.
//! * `expiry`: without it, a caller that cannot reach the registry, or a DNS cache, uses an old copy forever.
//! * `own_id`, `drains`: an instance that deregisters under a wrong name, or does not drain, is called after it stops.
//! * `registers_again`: without it, an instance that was forgotten during a partition stays unlisted.
//! * `round_robin`: a random choice spreads the calls evenly only on average.

pub mod client;
pub mod directory;
pub mod instance;
pub mod registry;

use super::{Context, INSTANCE, Input, Metric, Mode, PROXY, REGISTRY};
use super::{ServiceDiscovery, THE_REGISTRY};
use common::lease::{Lease, watch};
use common::quorum::NodeSet;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use {client::Calling, directory::Directory, instance::Instance, registry::Registry};

/// A client's call, with its number among that client's calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    pub(super) client: NodeId,
    pub(super) number: u32,
}

/// Numbers an instance's requests to the registry, so that one that was overtaken can be ignored.
type RequestId = u32;

// Each message has its name, and its glyph and tone in the picture. A response returns the `Time` of its request.
messages! {
    /// A message.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// An instance starts, or was not checked for long, and wants to be listed.
        Register(RequestId), Diamond, Leading;
        /// An instance is about to stop, and gives the id that it has registered with; or no id, but the name of the
        /// service.
        Deregister(RequestId, Option<NodeId>), Diamond, Bad;
        /// Nobody is registered under the given name any more.
        Deregistered(RequestId), Ring, Quiet;
        /// The registry asks an instance whether it works, and says when it asks.
        Check(Time) = "GET /health", Dot, Quiet;
        /// The instance works.
        Healthy(Time) = "200 OK", Dot, Good;
        /// A client or a proxy asks for the list of instances, and says when it asked.
        Query(Time), Wedge, Trying;
        /// The registry sends the instances that have passed their last check.
        Instances { asked: Time, revision: u32, listed: NodeSet }, Dart, Leading;
        /// A client calls an instance, directly or through its proxy.
        Request(Call) = "Call", Square, Trying;
        /// The instance has done what it was called for.
        Response(Call) = "Answer", HollowSquare, Good;
        /// The proxy knows no instance that it could call.
        Unavailable(Call), BarredRing, Bad;
    }
}

timers! {
    pub enum Timer {
        /// The registry checks all instances.
        Round = "next checks";
        /// Health checks that got no response time out.
        Check = "check timeout", ring;
        /// An instance was not checked for long, or the registry has not deregistered it yet.
        Registration = "registration timeout";
        /// All copies of the list that had this instance have expired.
        Drain = "drain", ring;
        Refresh = "refresh";
        /// A copy of the list is too old to use.
        Expiry = "expiry of the list";
        Call = "call timeout", ring;
        /// A client's next automatic call is due.
        Workload = "next call";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Registry(Registry),
    Instance(Instance),
    /// A load balancer or a sidecar.
    Proxy(Directory),
    /// The directory of a client that has a proxy stays empty.
    Client(Calling, Directory),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At the registry: what it knows of each instance.
    pub(super) entries: Vec<registry::Entry>,
    /// At the registry: the list, which has the instances that have passed their last check.
    pub(super) listed: NodeSet,
    /// At the registry: how often the list has changed.
    revision: u32,
    /// At an instance: the id of its last request to the registry. At a client: the number of its last call.
    number: u32,
    /// At a client: how many calls have succeeded, for the checks.
    pub(super) successes: Unhashed<u32>,
}

impl ServiceDiscovery {
    /// For how long a copy of the list may be used after it was requested. Polling gets three attempts in that time.
    pub(super) fn staleness(&self) -> Duration {
        if self.mode == Mode::Dns { self.ttl } else { self.refresh * 3 }
    }

    /// An instance that has missed two checks assumes that the registry has forgotten it.
    pub(super) fn registration_period(&self) -> Duration {
        self.check_interval * 2 + self.check_timeout
    }
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            REGISTRY => Node::Registry(Registry::boot(cx)),
            INSTANCE => Node::Instance(Instance::boot(cx)),
            PROXY => Node::Proxy(Directory::boot(cx)),
            _ => client::boot(cx),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Registry(registry) => registry.on_message(from, message, cx),
            Node::Instance(instance) => instance.on_message(from, message, cx),
            Node::Proxy(directory) => directory.on_proxy_message(message, cx),
            Node::Client(state, directory) => state.on_message(directory, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Registry(registry), _) => registry.on_timer(timer, cx),
            (Node::Instance(instance), _) => instance.on_timer(timer, cx),
            (Node::Proxy(copy) | Node::Client(_, copy), Timer::Refresh) => copy.on_refresh(cx),
            (Node::Proxy(copy) | Node::Client(_, copy), Timer::Expiry) => copy.begin_event(cx),
            (Node::Client(state, directory), Timer::Call) => state.on_timeout(directory, cx),
            (Node::Client(state, directory), Timer::Workload) => state.on_workload(directory, cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match self {
            Node::Instance(instance) => instance.on_input(*input, cx),
            Node::Client(state, directory) => state.on_input(directory, cx),
            Node::Registry(_) | Node::Proxy(_) => {}
        }
    }
}
