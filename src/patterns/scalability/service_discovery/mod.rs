//! Service discovery: clients find the instances of a service in a registry, which checks their health.
//!
//! # How it works
//!
//! An **instance** registers when it starts. The **registry** checks it regularly, lists it while it answers, and
//! forgets it when it has not answered for long. An instance that is not checked any more registers again. Before
//! an instance stops, it deregisters, and goes on to answer calls until nobody can have an old list.
//!
//! Whoever sends a call to an instance has a **copy** of the list (`directory`). The mode says who that is, and
//! when the copy is renewed:
//!
//! * client-side: each client asks the registry regularly, and chooses an instance itself;
//! * server-side: a load balancer does that for all clients;
//! * mesh: each client has a sidecar, to which the registry also sends every change at once;
//! * dns: each client asks when its copy is older than its time to live.
//!
//! `doc.md` says what this rests on, and where it differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod directory;
mod figure;
mod instance;
mod options;
mod properties;
mod registry;

use common::client::Workload;
use common::quorum::NodeSet;
use common::unhashed::Unhashed;
use directory::Directory;
use instance::{Instance, Phase};
use kernel::action::Action;
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;
use registry::Registry;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<ServiceDiscovery>;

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

/// A call of a client, with its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    client: NodeId,
    number: u32,
}

/// The number of a request to the registry among those of its instance.
type RequestId = u32;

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
        /// Nobody has an old list with this instance any more.
        Drain = "drain", ring;
        /// The copy of the list has to be renewed.
        Refresh = "refresh";
        /// The copy of the list is too old.
        Expiry = "expiry of the list";
        /// A call has timed out.
        Call = "call timeout", ring;
        /// The next call is due.
        Workload = "next call";
    }
}

states! { enum Registering { Ready: Quiet at (50, 50); } moves {} }

states! {
    /// Whether a proxy can pass calls on.
    enum Proxying {
        /// Its list is empty or too old.
        NoInstances = "No instances": Bad at (20, 50);
        Ready: Quiet at (80, 50);
    }
    moves {
        NoInstances -> Ready: "list";
        Ready -> NoInstances: "list expired or empty";
    }
}

states! {
    /// How the last call of a client has ended, if it has.
    pub enum Calling {
        Idle: Quiet at (15, 50);
        Waiting: Trying at (50, 20);
        /// Its last call got no response.
        Failed: Bad at (85, 50);
    }
    moves {
        Idle -> Waiting: "call"; Waiting -> Idle: "response";
        Waiting -> Failed: "timeout"; Failed -> Waiting: "call";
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
    PROXY = Role {
        name: "proxy",
        prefix: "p",
        tier: 1,
        diagram: Proxying::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: Calling::DIAGRAM, ..Role::CLIENT };
}

/// There is one registry, and it comes first.
const THE_REGISTRY: NodeId = NodeId(0);

/// Clocks run at most this much too fast or too slowly, so one may be half as fast again as another.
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

/// The same if clients call through proxies.
const PROXIED: Info = Info {
    links: &[(CLIENT, PROXY), (PROXY, INSTANCE), (PROXY, REGISTRY), (INSTANCE, REGISTRY)],
    ..INFO
};

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The registry.
    Registry(Registry),
    /// An instance of the service.
    Instance(Instance),
    /// A load balancer or a sidecar.
    Proxy(Directory),
    /// A client: the state of its last call, and its own copy of the list, if it has no proxy.
    Client(Calling, Directory),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Registry: what it knows of each instance.
    entries: Vec<registry::Entry>,
    /// Registry: the instances that have passed their last check.
    listed: NodeSet,
    /// Registry: how often the list has changed.
    revision: u32,
    /// Instance: the number of its last request to the registry. Client: the number of its last call.
    number: RequestId,
    /// Client: how many calls have succeeded, for the checks.
    successes: Unhashed<u32>,
}

type Context<'a, 'w> = common::context::Context<'a, 'w, ServiceDiscovery>;

common::entry!(WithOptions);

impl Pattern for ServiceDiscovery {
    const INFO: &'static Info = common::without_options!(INFO);
    const PARAMS: &'static [ParamSpec<ServiceDiscovery>] = ServiceDiscovery::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<ServiceDiscovery>] = ServiceDiscovery::SAFEGUARDS;
    const UNUSED: &'static [Unused] = &[
        Unused::unless("mode", &["dns"]).params(&["ttl"]),
        Unused::with("mode", &["dns"]).params(&["refresh"]),
    ];
    const PROPERTIES: &'static [Property<ServiceDiscovery>] = properties::PROPERTIES;
    const SCOPES: &'static [Scope<ServiceDiscovery>] = ServiceDiscovery::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<ServiceDiscovery>> = Illustration::by::<figure::Lists>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

    fn info(&self) -> &'static Info {
        if self.proxies() > 0 { &PROXIED } else { &INFO }
    }

    fn validate(&self) -> Result<(), String> {
        let ServiceDiscovery { check_interval, check_timeout, .. } = self;
        let fits = check_timeout <= check_interval;
        fits.then_some(()).ok_or(format!(
            "check_timeout={check_timeout} is longer than check_interval={check_interval}"
        ))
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

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<ServiceDiscovery>) -> Node {
        let ctx = &mut Context::new(self, disk, cx);
        match ctx.cx.role() {
            REGISTRY => Node::Registry(Registry::boot(ctx)),
            INSTANCE => Node::Instance(Instance::boot(ctx)),
            PROXY => Node::Proxy(Directory::boot(ctx)),
            _ => {
                self.workload().start(ctx.cx);
                let own = self.proxies() == 0;
                Node::Client(
                    Calling::Idle,
                    if own { Directory::boot(ctx) } else { Directory::default() },
                )
            }
        }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<ServiceDiscovery>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, message) {
            (Node::Registry(registry), message) => registry.on_message(ctx, from, message),
            (Node::Instance(instance), message) => instance.on_message(ctx, from, message),
            (Node::Proxy(it), message) => {
                it.expire_cache(ctx);
                match message {
                    Message::Request(call) => it.call(ctx, call),
                    Message::Response(call) => ctx.cx.send(call.client, message),
                    Message::Instances { asked, revision, listed } => {
                        for call in it.learn(ctx, asked, revision, listed) {
                            ctx.cx.send(call.client, Message::Unavailable(call));
                        }
                    }
                    // These messages are for other roles.
                    _ => {}
                }
            }
            (Node::Client(state, it), message) => {
                it.expire_cache(ctx);
                let open = |call: Call| call.number == ctx.disk.number;
                match message {
                    Message::Response(call) if open(call) => end(state, ctx, Calling::Idle),
                    Message::Unavailable(call) if open(call) => end(state, ctx, Calling::Failed),
                    Message::Instances { asked, revision, listed } => {
                        for _call in it.learn(ctx, asked, revision, listed) {
                            end(state, ctx, Calling::Failed);
                        }
                    }
                    // Late answers, and messages for other roles.
                    _ => {}
                }
            }
        }
    }

    fn on_timer(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        timer: Timer,
        cx: &mut Cx<ServiceDiscovery>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match node {
            Node::Registry(registry) => registry.on_timer(ctx, timer),
            Node::Instance(instance) => instance.on_timer(ctx, timer),
            Node::Proxy(it) | Node::Client(_, it)
                if matches!(timer, Timer::Refresh | Timer::Expiry) =>
            {
                it.expire_cache(ctx);
                if timer == Timer::Refresh {
                    it.on_refresh_due(ctx);
                }
            }
            Node::Client(state, it) => {
                it.expire_cache(ctx);
                match timer {
                    Timer::Call => {
                        it.forget_calls();
                        end(state, ctx, Calling::Failed);
                    }
                    Timer::Workload => {
                        self.workload().due(ctx.cx);
                        if *state != Calling::Waiting {
                            ctx.cx.workload("call");
                            begin(state, it, ctx);
                        }
                    }
                    _ => ctx.cx.bug("a timer of another role expired"),
                }
            }
            Node::Proxy(_) => ctx.cx.bug("a timer of another role expired"),
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }

    fn on_input(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        input: &Input,
        cx: &mut Cx<ServiceDiscovery>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match node {
            Node::Instance(instance) => instance.on_input(ctx, *input),
            Node::Client(Calling::Waiting, it) => {
                it.called = Default::default();
                ctx.cx.note("is still waiting for the response to its last call");
            }
            Node::Client(state, it) => {
                it.expire_cache(ctx);
                begin(state, it, ctx);
            }
            // The other roles have no inputs.
            Node::Registry(_) | Node::Proxy(_) => {}
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Registry(_) => Registering::Ready as u8,
            Node::Instance(instance) => instance.state as u8,
            Node::Proxy(it) if it.listed().is_empty() => Proxying::NoInstances as u8,
            Node::Proxy(_) => Proxying::Ready as u8,
            Node::Client(state, _) => *state as u8,
        }
    }

    fn observe(&self, audit: &mut Self::Audit, cluster: &Cluster<Self>, node: NodeId) {
        audit.observe(self, cluster, node);
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        match node {
            Node::Registry(_) => common::facts::or(self.view_disk(disk), "lists nobody"),
            Node::Instance(instance) => instance.view(),
            Node::Client(..) if self.proxies() > 0 => {
                common::facts::or(NodeView::default(), &format!("{} served", disk.successes.0))
            }
            Node::Proxy(it) | Node::Client(_, it) => it.view(self),
        }
    }

    /// Of the others, nothing on their disks is worth showing.
    fn view_disk(&self, disk: &Disk) -> NodeView {
        disk.view(self)
    }

    fn describe(&self, message: &Message) -> MessageView {
        match message {
            Message::Deregister(_, Some(id)) => MessageView::labelled(self.name(*id)),
            Message::Deregister(_, None) => MessageView::labelled("the service"),
            Message::Instances { listed, .. } => {
                let names = join(listed.iter().map(|it| self.name(it)), ", ");
                MessageView::labelled(if names.is_empty() { "none" } else { &names })
            }
            Message::Request(call) | Message::Response(call) | Message::Unavailable(call) => {
                MessageView::labelled(format_args!("{} of {}", call.number, self.name(call.client)))
            }
            _ => MessageView::default(),
        }
    }
}

/// What pictures call the proxies in a mesh.
const SIDECARS: [&str; 4] = ["sidecar 0", "sidecar 1", "sidecar 2", "sidecar 3"];

impl ServiceDiscovery {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.every }
    }

    fn proxies(&self) -> u16 {
        match self.mode {
            Mode::ClientSide | Mode::Dns => 0,
            Mode::ServerSide => 1,
            Mode::Mesh => self.clients,
        }
    }

    /// For how long a copy of the list is used, after it was asked for.
    fn staleness(&self) -> Duration {
        if self.mode == Mode::Dns { self.ttl } else { self.refresh * 3 }
    }
}

/// A client calls the service: through its proxy, if it has one.
fn begin(state: &mut Calling, directory: &mut Directory, ctx: &mut Context) {
    ctx.disk.number += 1;
    ledger::open(ctx.cx, ctx.disk.number, Class::Request);
    *state = Calling::Waiting;
    ctx.cx.set_timer(Timer::Call, ctx.rules.call_timeout);
    let call = Call { client: ctx.cx.me(), number: ctx.disk.number };
    // One load balancer is for all clients, and each sidecar for one.
    match ctx.cx.nodes(PROXY).take(usize::from(ctx.cx.index()) + 1).last() {
        Some(proxy) => ctx.cx.send(proxy, Message::Request(call)),
        None => directory.call(ctx, call),
    }
}

/// The call of a client ends, if it has not ended before.
fn end(state: &mut Calling, ctx: &mut Context, how: Calling) {
    if *state == Calling::Waiting {
        *state = how;
        ctx.cx.cancel_timer(Timer::Call);
        let failed = how == Calling::Failed;
        let outcome = if failed { Outcome::Failed } else { Outcome::Succeeded };
        ledger::close(ctx.cx, ctx.disk.number, outcome);
        ctx.disk.successes.0 += u32::from(!failed);
        ctx.cx.measure(if failed { Metric::Failed } else { Metric::Answered }, 1);
    }
}
