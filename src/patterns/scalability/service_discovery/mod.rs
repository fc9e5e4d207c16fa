//! Service discovery, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Call, Disk, Kind, Message, Node, Timer, client::Calling};

use kernel::action::Action;
use pattern::prelude::*;
use properties::Audit;
use protocol::instance::Phase;
use view::{Proxying, Registering};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, ServiceDiscovery>;
type Cluster<'a> = pattern::declare::Cluster<'a, ServiceDiscovery>;

params! {
    /// The parameters.
    pub struct ServiceDiscovery {
        /// Who keeps a copy of the registry's list: the clients, a load balancer, sidecars, or the DNS caches of the
        /// clients.
        mode: Mode = Mode::ClientSide, "Mode";
        /// How many instances the service has.
        instances: u16 = 3, "Instances", in 1..=8;
        /// How many clients call the service.
        clients: u16 = 2, "Clients", in 1..=4;
        /// How often the registry checks each instance.
        check_interval: Duration = secs(10), "Check interval", in ms(20)..=secs(60);
        /// How long the registry waits for the response to a health check.
        check_timeout: Duration = secs(5), "Check timeout", in ms(10)..=secs(60);
        /// How long an instance fails its checks before the registry forgets it.
        deregister_after: Duration = secs(30), "Deregister after", in ms(10)..=secs(600);
        /// How often copies of the list are refreshed, except in DNS caches. They expire after three times as long.
        refresh: Duration = secs(2), "Refresh interval", in ms(10)..=secs(60);
        /// How long a DNS cache keeps a response.
        ttl: Duration = secs(30), "DNS time to live (TTL)", in ms(10)..=secs(600);
        /// How long a client waits for the response to a call.
        call_timeout: Duration = ms(500), "Call timeout", in ms(5)..=secs(60);
        /// How often each client calls the service; with 0ms, only on request.
        every: Duration = secs(1), "Call interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A crashed instance cannot deregister, so it stays on the list forever.
        health_check = "health-check", "Health checks", breaks "dead-instance";
        /// Whoever cannot reach the registry calls the same instances forever, and so does a DNS cache that ignores
        /// the time to live.
        expiry = "expiry", "Copies of the list expire", breaks "old-list";
        /// An instance that deregisters under the name of its service stays on the list, and is called after it has stopped.
        own_id = "own-id", "Deregisters under its own id", breaks "stopped-instance";
        /// An instance that stops as soon as it is off the list is still called by those with older copies.
        drains = "drain", "Draining", breaks "stopped-instance";
        /// An instance that the registry has evicted stays off the list, although it works.
        registers_again = "register-again", "Registers again", breaks "all-listed";
        /// A “round robin” that picks an instance at random calls some of them repeatedly while others are idle.
        round_robin = "round-robin", "Instances are called in turn", breaks "in-turn";
    }
}

choices! {
    /// Who keeps a copy of the list.
    pub enum Mode {
        ClientSide = "client-side";
        ServerSide = "server-side";
        Mesh = "mesh";
        Dns = "dns";
    }
}

metrics! {
    enum Metric {
        Answered = "calls answered";
        Failed = "calls failed";
        Listed = "instances listed";
    }
}

roles! {
    REGISTRY = Role {
        name: "registry",
        prefix: "r",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Registering::DIAGRAM,
        ..Role::NODE
    };
    INSTANCE = Role { name: "instance", prefix: "i", tier: 2, diagram: Phase::DIAGRAM, ..Role::NODE };
    PROXY = Role { name: "proxy", prefix: "p", tier: 1, diagram: Proxying::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: Calling::DIAGRAM, ..Role::CLIENT };
}

/// Clocks run at most this much too fast or too slowly, so one may be 1.5 times as fast as another.
const MAX_DRIFT: Ppm = percent(20);

inputs! {
    pub enum Input {
        /// Lets an idle client call the service.
        Call = "call", for CLIENT;
        /// Lets the instance deregister, and stop when nobody calls it any more.
        Stop = "stop", for INSTANCE;
        /// Starts an instance that was stopped.
        Start = "start", for INSTANCE;
    }
}

const INFO: Info = Info {
    id: "service-discovery",
    name: "Service discovery",
    family: "Scalability and discovery",
    summary: "Clients find the running instances of a service in a registry, and cache its list.",
    question: "Who still calls a dead instance?",
    terms: "registry, health check, Consul, Eureka, Kubernetes, DNS, TTL, sidecar, service mesh, Envoy, load balancer, graceful shutdown, connection draining, stale endpoints, rolling deployment, 502 during deploy",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern service-discovery check_interval=200ms check_timeout=100ms deregister_after=500ms refresh=50ms call_timeout=50ms every=50ms
at 1s input i0 stop
at 3s input i0 start",
    // The registry must find out later than the instance stops.
    trials: &[(
        "own-id",
        "\
pattern service-discovery check_interval=2s check_timeout=1s refresh=50ms call_timeout=50ms every=50ms
at 1s input i0 stop",
    )],
    workload: "every=0ms",
    miniature: "\
pattern service-discovery instances=1 clients=1 every=0ms
at 1s input c0 call
at 1s input i0 stop",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// How many calls fail? Their clients do not know yet which instances run.
        "Calls per second": Bars, every secs(1) => {
            "succeeded", Good, count Metric::Answered;
            "failed", Bad, count Metric::Failed;
        }
        /// How long is a crashed instance on the list? The registry has to wait for the next check.
        "Instances on the list": Lines, every ms(500) => {
            "listed", Leading, level Metric::Listed;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, INSTANCE), (CLIENT, REGISTRY), (INSTANCE, REGISTRY)],
    ..Info::EMPTY
};

/// If clients call through proxies, the picture has other links.
const PROXIED: Info = Info {
    links: &[(CLIENT, PROXY), (PROXY, INSTANCE), (PROXY, REGISTRY), (INSTANCE, REGISTRY)],
    ..INFO
};

common::entry!(ServiceDiscovery);

impl Pattern for ServiceDiscovery {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Lists,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::unless("mode", &["dns"]).params(&["ttl"]),
        Unused::with("mode", &["dns"]).params(&["refresh"]),
    ];

    fn info(&self) -> &'static Info {
        if self.proxies() > 0 { &PROXIED } else { &INFO }
    }

    fn validate(&self) -> Result<(), String> {
        let ServiceDiscovery { check_interval, check_timeout, .. } = self;
        if check_timeout <= check_interval {
            return Ok(());
        }
        Err(format!("check_timeout={check_timeout} is longer than check_interval={check_interval}"))
    }

    fn excludes(&self, fault: &Action) -> Option<String> {
        let Action::Clock(_, change) = fault else { return None };
        let drift = Ppm(change.drift?.0.unsigned_abs());
        (drift > MAX_DRIFT).then(|| {
            format!("a drift of {drift} is above the {MAX_DRIFT} that draining allows for")
        })
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Call => InputKind::REQUEST,
            Input::Stop => InputKind::lasting_fault("out of service"),
            Input::Start => InputKind::repair(&["out of service"]),
        }
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        (*input == Input::Stop).then(|| "start".into())
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, self.instances, self.proxies(), self.clients]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        let index = usize::from(node.0.checked_sub(1 + self.instances)?);
        match self.mode {
            Mode::ServerSide if index == 0 => Some("load balancer"),
            Mode::Mesh => SIDECARS[..usize::from(self.clients)].get(index).copied(),
            _ => None,
        }
    }
}

/// What pictures call the proxies in a mesh.
const SIDECARS: [&str; 4] = ["sidecar 0", "sidecar 1", "sidecar 2", "sidecar 3"];

/// Nodes are numbered in the order of the topology, so the registry is the first.
const THE_REGISTRY: NodeId = NodeId(0);

impl ServiceDiscovery {
    fn instance_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.instances).map(NodeId)
    }

    fn is_instance(&self, id: NodeId) -> bool {
        (1..=self.instances).contains(&id.0)
    }

    fn proxies(&self) -> u16 {
        match self.mode {
            Mode::ClientSide | Mode::Dns => 0,
            Mode::ServerSide => 1,
            Mode::Mesh => self.clients,
        }
    }

    /// The proxy of the client with this index: the load balancer that all share, or its own sidecar.
    fn proxy_of(&self, client: u16) -> Option<NodeId> {
        Some(NodeId(1 + self.instances + client.min(self.proxies().checked_sub(1)?)))
    }
}
