//! Load balancer: one address for several servers, and six ways to choose the server for a request.
//!
//! After T. Bourke, *Server Load Balancing* (2001), M. Mitzenmacher, *The Power of Two Choices in Randomized
//! Load Balancing* (2001), and V. Mirrokni et al., *Consistent Hashing with Bounded Loads* (2018).
//!
//! # How it works
//!
//! **Clients** send their requests to the **balancer**. It forwards each to one **server** and returns the response, or
//! an error if the server fails or times out. Nobody retries. The balancer chooses in turn, at random, in turn by
//! *weight*, by the fewest open requests, by the better of two random servers, or by a hash of the request's key, with
//! a *bound* on each server's load. A server has workers and a queue. Some servers are slow, and so is one that has
//! restarted, until its caches are warm.
//!
//! The balancer also sends **health checks**. A server that has not responded to one by the time of the next is
//! *ejected*: it gets no requests until it responds to a later check. Then it is readmitted with a *slow start*.
//!
//! `doc.md` says where this differs from its sources.

use super::{BALANCER, Balancing, Context, Input, LoadBalancer, Metric, SERVER};
use common::balance;
use common::placement::hash;
use common::pool::{Admission, Pool};
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

pub(super) const THE_BALANCER: NodeId = NodeId(0);

/// The number of different keys, of which one is hot.
const KEYS: u64 = 1_000;
const HOT_KEY: u16 = 0;

messages! {
    /// A message. The balancer numbers the requests that it forwards, and its rounds of health checks.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client sends a request with this key.
        Request(u16, Sent), Square, Leading;
        /// The balancer returns a server's response to the client.
        Response(Sent), HollowSquare, Good;
        /// The balancer returns an error, because the server has failed or timed out, or because
        /// every server is ejected.
        Error(Sent), BarredRing, Bad;
        /// The balancer forwards a request to the server that it has chosen.
        Forward(u32), Dart, Leading;
        /// The server has completed the request.
        Done(u32), Ring, Good;
        /// The server has an error, or its queue is full.
        Failed(u32), BarredRing, Bad;
        /// The balancer asks whether the server can take requests.
        HealthCheck(u32), Dot, Quiet;
        /// The server can take requests.
        Healthy(u32), Dot, Good;
    }
}

/// When a client has sent its request, by its own clock. The response repeats it, which identifies the request.
type Sent = Unhashed<Time>;

timers! {
    pub enum Timer {
        /// The balancer has had no response to this request.
        Answer(u32) = "request timeout";
        /// The next round of health checks is due.
        Check = "health check", ring;
        /// The slow start of this server is over.
        SlowStart(u16) = "slow start";
        /// This worker of a server has finished a request.
        Service(u16) = "service time";
        /// A server's caches are warm.
        WarmUp = "warm-up", ring;
        /// A client's next request is due.
        Workload = "next request";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Balancer(Balancer),
    Server(Server),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At the balancer: the last number of a request or a health check, so that a response from before a crash matches
    /// no later one. At a server: how often it has started.
    pub(super) counter: u32,
    /// At the balancer: the weights that an operator has set, by server.
    weights: VecMap<u16, u16>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            BALANCER => Node::Balancer(Balancer::boot(cx)),
            SERVER => Node::Server(Server::boot(cx)),
            _ => {
                cx.set_staggered(Timer::Workload, cx.params().every);
                Node::Client(Client::default())
            }
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Balancer(balancer), message) => balancer.on_message(from, message, cx),
            (Node::Server(server), Message::Forward(id)) => server.on_request(id, cx),
            (Node::Server(server), Message::HealthCheck(round)) if !server.is_failing => {
                cx.send(from, Message::Healthy(round));
            }
            (Node::Client(client), Message::Response(sent)) => client.on_response(sent, true, cx),
            (Node::Client(client), Message::Error(sent)) => client.on_response(sent, false, cx),
            // A failing server ignores health checks. All other messages are for the balancer.
            (Node::Server(_) | Node::Client(_), _) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Balancer(balancer), timer) => balancer.on_timer(timer, cx),
            (Node::Server(server), Timer::Service(worker)) => server.finish(worker, cx),
            (Node::Server(server), _warm_up) => server.is_cold = false,
            (Node::Client(_), _workload) => {
                cx.set_timer(Timer::Workload, cx.params().every);
                cx.workload("request");
                Client::send_request(cx);
            }
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, input) {
            (Node::Client(_), _request) => Client::send_request(cx),
            (Node::Server(server), Input::Fail) => server.fail(cx),
            (Node::Server(server), _recover) => server.is_failing = false,
            (Node::Balancer(balancer), &Input::Weight(server, weight)) => {
                balancer.set_weight(server, weight, cx)
            }
            (Node::Balancer(_), _) => {}
        }
    }
}

/// The balancer knows its servers by their indexes, from 0.
#[derive(Clone, Debug, Hash)]
pub struct Balancer {
    pub(super) backends: Vec<Backend>,
    /// The requests that wait for a server's response, by their numbers.
    pub(super) open: VecMap<u32, OpenRequest>,
    /// The server whose turn is next.
    next: u16,
    /// The number of the latest round of health checks.
    round: u32,
    pub(super) last_event: Unhashed<LastEvent>,
}

/// What the balancer knows of a server.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Backend {
    /// How many requests are open there.
    pub open: u32,
    /// False while the server is ejected.
    pub is_admitted: bool,
    /// Whether it has responded to the latest health check.
    has_passed: bool,
    pub in_slow_start: bool,
    /// For weighted round robin: how far the server is behind its share.
    credit: i64,
}

#[derive(Clone, Debug, Hash)]
pub(super) struct OpenRequest {
    client: NodeId,
    sent: Sent,
    server: u16,
}

/// What the balancer did in its latest event. Only the properties read this.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LastEvent {
    /// The server that got a request.
    pub chosen: Option<u16>,
    pub has_sent_checks: bool,
    /// The server that has responded to a health check.
    pub passed: Option<u16>,
    pub has_set_weight: bool,
}

impl Balancer {
    /// All servers count as healthy until they miss their first health check.
    fn boot(cx: &mut Context) -> Balancer {
        let backend = Backend { is_admitted: true, has_passed: true, ..Backend::default() };
        let backends = vec![backend; cx.params().servers.into()];
        let (open, last_event) = Default::default();
        let mut balancer = Balancer { backends, open, next: 0, round: 0, last_event };
        balancer.check_health(cx);
        balancer
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.last_event = Unhashed::default();
        match message {
            Message::Request(key, sent) => self.forward(from, key, sent, cx),
            Message::Done(id) => self.respond(id, Message::Response, cx),
            Message::Failed(id) => self.respond(id, Message::Error, cx),
            Message::Healthy(round) if round == self.round => self.on_healthy(from.0 - 1, cx),
            // A response to an earlier round says only how the server was then.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.last_event = Unhashed::default();
        match timer {
            Timer::Answer(id) => self.respond(id, Message::Error, cx),
            Timer::SlowStart(server) => self.backends[usize::from(server)].in_slow_start = false,
            _check => self.check_health(cx),
        }
    }

    /// Forwards a request to a server, or returns an error if all are ejected.
    fn forward(&mut self, client: NodeId, key: u16, sent: Sent, cx: &mut Context) {
        let Some(server) = self.choose(key, cx) else {
            return cx.send(client, Message::Error(sent));
        };
        self.backends[usize::from(server)].open += 1;
        self.next = server + 1;
        self.last_event.0.chosen = Some(server);

        cx.disk.counter += 1;
        let id = cx.disk.counter;
        self.open.insert(id, OpenRequest { client, sent, server });
        cx.add_timer(Timer::Answer(id), cx.params().timeout);
        cx.send(server_id(server.into()), Message::Forward(id));
    }

    fn respond(&mut self, id: u32, response: fn(Sent) -> Message, cx: &mut Context) {
        // A duplicate response, or one that comes after the timeout, finds no open request.
        let Some(OpenRequest { client, sent, server }) = self.open.remove(&id) else { return };
        self.backends[usize::from(server)].open -= 1;
        cx.cancel_timer(Timer::Answer(id));
        cx.send(client, response(sent));
    }

    /// The servers that may get the next request.
    fn candidates(&self, params: &LoadBalancer) -> Vec<u16> {
        let backend = |server: &u16| &self.backends[usize::from(*server)];
        let mut servers = collect((0..params.servers).filter(|id| backend(id).is_admitted));

        // A readmitted server has no open requests, so it would get all new ones while its caches are cold. In its
        // slow start it gets one at a time, unless there is no other server.
        let goes_by_load = matches!(params.balancing, Balancing::Least | Balancing::TwoChoices);
        let is_ready = |server: &u16| !backend(server).in_slow_start || backend(server).open == 0;
        if params.slow_start && goes_by_load && servers.iter().any(is_ready) {
            servers.retain(is_ready);
        }
        servers
    }

    fn choose(&mut self, key: u16, cx: &mut Context) -> Option<u16> {
        let params = cx.params();
        let servers = self.candidates(params);
        let count = servers.len();
        let in_turn = servers.iter().position(|server| *server >= self.next).unwrap_or(0);
        let open = |index: usize| self.backends[usize::from(servers[index])].open;
        let index = match params.balancing {
            _ if count < 2 => 0,
            Balancing::RoundRobin => in_turn,
            Balancing::Random => cx.rng().below(count as u64) as usize,
            Balancing::Weighted => return self.weighted_round_robin(&servers, cx),
            // Servers with equally few open requests take turns.
            Balancing::Least => balance::least(count, in_turn, open),
            Balancing::TwoChoices => {
                let open = |index| open(index).try_into().unwrap_or(u16::MAX);
                balance::two_choices(count, cx.rng(), open)
            }
            // Each key ranks the servers by a hash of both, and takes the best one with room. Without the bound, a hot
            // key overloads its server.
            Balancing::Hashing => {
                let bound = load_bound((0..count).map(open).sum(), count, params.excess);
                let has_room = |index: &usize| !params.bounded || open(*index) < bound;
                let rank = |index: &usize| hash(u64::from(key) << 16 | u64::from(servers[*index]));
                (0..count).filter(has_room).max_by_key(rank).unwrap_or(in_turn)
            }
        };
        servers.get(index).copied()
    }

    /// Smooth weighted round robin: each server gains its weight as credit, and the first one with the most is chosen
    /// and pays the total. Without weights, a slow server gets as many requests as a fast one.
    fn weighted_round_robin(&mut self, servers: &[u16], cx: &Context) -> Option<u16> {
        let params = cx.params();
        let mut total = 0;
        for &id in servers {
            let weight = if params.weights { params.weight_of(cx.disk, id) } else { 1 };
            self.backends[usize::from(id)].credit += weight;
            total += weight;
        }
        let credit = |server: &u16| self.backends[usize::from(*server)].credit;
        let chosen = servers.iter().copied().rev().max_by_key(credit)?;
        self.backends[usize::from(chosen)].credit -= total;
        Some(chosen)
    }

    fn set_weight(&mut self, server: u16, weight: u16, cx: &mut Context) {
        self.last_event.0 = LastEvent { has_set_weight: true, ..LastEvent::default() };
        cx.disk.weights.insert(server, weight);
        self.reset_credits();
    }

    /// Restarts the weighted round robin, because the servers or their weights have changed.
    fn reset_credits(&mut self) {
        self.backends.iter_mut().for_each(|backend| backend.credit = 0);
    }

    /// Ejects the servers that have not responded to the last round of health checks, and sends the next.
    fn check_health(&mut self, cx: &mut Context) {
        for server in 0..self.backends.len() {
            let backend = &mut self.backends[server];
            let has_passed = std::mem::take(&mut backend.has_passed);
            // Without the safeguard, a dead server keeps getting requests.
            if backend.is_admitted && !has_passed && cx.params().health_check {
                backend.is_admitted = false;
                self.reset_credits();
            }
        }
        cx.disk.counter += 1;
        self.round = cx.disk.counter;
        self.last_event.0.has_sent_checks = true;
        for server in cx.nodes(SERVER) {
            cx.send(server, Message::HealthCheck(self.round));
        }
        cx.set_timer(Timer::Check, cx.params().check);
    }

    /// An ejected server is readmitted. It may have restarted, so its slow start lasts as long as a warm-up.
    fn on_healthy(&mut self, server: u16, cx: &mut Context) {
        self.last_event.0.passed = Some(server);
        let backend = &mut self.backends[usize::from(server)];
        backend.has_passed = true;
        if !backend.is_admitted {
            backend.is_admitted = true;
            backend.in_slow_start = true;
            cx.set_timer(Timer::SlowStart(server), cx.params().warm_up);
            self.reset_credits();
        }
    }
}

/// The most open requests for one server: the average with a new request, plus the allowed excess, rounded up.
fn load_bound(open: u32, servers: usize, excess: Ppm) -> u32 {
    let total = u64::from(open + 1) * u64::from(Ppm::ONE.0 + excess.0);
    total.div_ceil(servers as u64 * u64::from(Ppm::ONE.0)) as u32
}

/// The servers follow the balancer.
pub(super) fn server_id(index: usize) -> NodeId {
    NodeId(1 + index as u16)
}

impl LoadBalancer {
    /// The last `slow` servers are slow.
    pub(super) fn is_slow(&self, server: u16) -> bool {
        server >= self.servers - self.slow
    }

    /// The weight that an operator has set. Otherwise a slow server has 1, and a normal one its relative speed.
    pub(super) fn weight_of(&self, balancer: &Disk, server: u16) -> i64 {
        let normal = if self.weight == 0 { self.factor } else { self.weight };
        let default = if self.is_slow(server) { 1 } else { normal };
        balancer.weights.get(&server).copied().unwrap_or(default).into()
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Server {
    /// The workers and the queue, with the numbers of their requests.
    pub(super) pool: Pool<u32>,
    pub(super) is_failing: bool,
    /// Whether its caches are empty, because it was restarted.
    pub(super) is_cold: bool,
}

impl Server {
    fn boot(cx: &mut Context) -> Server {
        let params = cx.params();
        cx.disk.counter += 1;
        let is_cold = cx.disk.counter > 1;
        if is_cold {
            cx.set_timer(Timer::WarmUp, params.warm_up);
        }
        Server { pool: Pool::new(params.workers, params.queue), is_failing: false, is_cold }
    }

    fn on_request(&mut self, id: u32, cx: &mut Context) {
        if self.is_failing {
            return cx.send(THE_BALANCER, Message::Failed(id));
        }
        match self.pool.admit(id) {
            Admission::Free(worker, id) => self.start(worker, id, cx),
            Admission::Queued => {}
            Admission::Full(id) => cx.send(THE_BALANCER, Message::Failed(id)),
        }
    }

    fn start(&mut self, worker: u16, id: u32, cx: &mut Context) {
        let params = cx.params();
        let (shortest, longest) = params.service;
        let usual = cx.rng().between(shortest, longest);
        let slowdown = if self.is_cold || params.is_slow(cx.index()) { params.factor } else { 1 };
        self.pool.start(worker, id);
        cx.set_timer(Timer::Service(worker), usual * slowdown.into());
    }

    fn finish(&mut self, worker: u16, cx: &mut Context) {
        if let Some(id) = self.pool.finish(worker) {
            cx.send(THE_BALANCER, Message::Done(id));
        }
        if let Some(id) = self.pool.dequeue() {
            self.start(worker, id, cx);
        }
    }

    /// All its requests fail, and so will new ones.
    fn fail(&mut self, cx: &mut Context) {
        for id in self.pool.jobs_mut() {
            cx.send(THE_BALANCER, Message::Failed(*id));
        }
        self.pool = Pool::new(cx.params().workers, cx.params().queue);
        self.is_failing = true;
    }
}

/// A client only counts its responses. It has no timeout of its own.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    pub(super) served: u32,
    pub(super) failed: u32,
    /// Whether the last response was an error.
    pub(super) is_failing: bool,
}

impl Client {
    fn send_request(cx: &mut Context) {
        let params = cx.params();
        let is_hot = cx.rng().chance(params.popular);
        let key = if is_hot { HOT_KEY } else { cx.rng().below(KEYS) as u16 };
        let now = cx.now();
        ledger::time_out(cx, params.timeout + ledger::PATIENCE);
        ledger::open_another(cx, now.0, Class::Request);
        cx.send(THE_BALANCER, Message::Request(key, Unhashed(now)));
    }

    fn on_response(&mut self, Unhashed(sent): Sent, is_served: bool, cx: &mut Context) {
        self.is_failing = !is_served;
        self.served += u32::from(is_served);
        self.failed += u32::from(!is_served);
        ledger::close(cx, sent.0, if is_served { Outcome::Succeeded } else { Outcome::Failed });
        cx.measure(if is_served { Metric::Served } else { Metric::Refused }, 1);
        cx.measure_since(Metric::Took, sent);
    }
}
