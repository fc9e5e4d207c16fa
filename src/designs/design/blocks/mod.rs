//! The kinds of block, each with its own state, and the dispatch of events to them.

pub mod autoscaler;
pub mod broker;
pub mod cache;
mod dead;
mod key_store;
pub mod load;
pub mod service;
pub mod store;
mod terms;

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::statistics::NodeStatus;
use pattern::view::NodeView;

use crate::input::Input;
use crate::model::{Block, Kind, Model, Storage};
use crate::runtime::calls::Calls;
use crate::runtime::context::{Common, Context};
use crate::runtime::keys::KeyTable;
use crate::runtime::message::{Body, Message, Reply};
use crate::runtime::meter::Meters;
use crate::runtime::observation::{Deed, Observation};
use crate::runtime::runner::Journal;
use crate::runtime::supervisor::{Death, Supervisor};
use crate::runtime::timers::Timer;
use crate::runtime::workers::ServerState;

/// A running node.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    pub(crate) state: State,
    pub(crate) common: Common,
    /// What its last event has done, for the promises.
    pub(crate) observations: Unhashed<Vec<Observation>>,
    pub(crate) deeds: Unhashed<Vec<Deed>>,
    pub(crate) block: u8,
    pub(crate) id: NodeId,
}

#[derive(Clone, Debug, Hash)]
pub enum State {
    Dead(Box<dead::Dead>),
    Load(Box<load::Load>),
    Service(Box<service::Service>),
    Store(Box<store::Store>),
    Cache(Box<cache::Cache>),
    Broker(Box<broker::Broker>),
    Autoscaler(autoscaler::Autoscaler),
    KeyStore,
    Arbiter(store::Arbiter),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(crate) boots: u32,
    pub(crate) serial: u32,
    pub(crate) meters: Unhashed<Meters>,
    pub(crate) kept: Kept,
}

/// What each kind of block keeps on its disk. The parts of the other kinds stay empty.
#[derive(Clone, Debug, Default, Hash)]
pub struct Kept {
    /// How many requests a load has sent.
    pub sent: u32,
    /// The sagas and commit decisions of a load or a service.
    pub journal: Journal,
    /// The idempotency keys of a service or a key store.
    pub keys: KeyTable,
    /// The last term that a replica of a service or a store knows.
    pub term: u32,
    pub process: service::Standing,
    /// That of any block but a service, whose process has its own.
    pub supervisor: Supervisor,
    pub data: store::Data,
    /// Whether a restart has ever emptied that.
    pub has_lost_data: bool,
    pub rulings: store::Rulings,
    pub topics: broker::Topics,
}

/// Something that happens to a node. Blocks only borrow it: a message is large, and each move would copy it.
pub enum Event<'a> {
    Message(NodeId, Message),
    Timer(Timer),
    Input(&'a Input),
    /// The fault of a step ends its process.
    Crash,
}

/// What is new when a node boots.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Boot {
    /// Everything, at the start of the run or after a wipe.
    Disk,
    Machine,
    Process,
}

impl Boot {
    /// Whether a restart loses data that is kept there.
    fn empties(self, storage: Storage) -> bool {
        matches!(
            (storage, self),
            (Storage::Ephemeral, Boot::Machine) | (Storage::Memory, Boot::Machine | Boot::Process)
        )
    }
}

impl State {
    /// `has_loads` says whether loads send requests by themselves.
    pub fn boot(kept: &mut Kept, has_loads: bool, boot: Boot, cx: &mut Context) -> State {
        let block = cx.block;
        match &block.kind {
            Kind::Load(it) => State::Load(Box::new(load::Load::boot(it, kept, has_loads, cx))),
            Kind::Service(it) => {
                State::Service(Box::new(service::Service::boot(it, kept, boot == Boot::Disk, cx)))
            }
            Kind::Store(it) => State::Store(Box::new(store::Store::boot(it, kept, boot, cx))),
            Kind::Cache(it) => State::Cache(Box::new(cache::Cache::boot(it, boot, cx))),
            Kind::Broker(it) => {
                if boot.empties(it.storage) {
                    kept.topics = broker::Topics::default();
                }
                State::Broker(Box::new(broker::Broker::boot(it, &mut kept.topics, cx)))
            }
            Kind::Autoscaler(_, it) => State::Autoscaler(autoscaler::Autoscaler::boot(it, cx)),
            Kind::KeyStore => State::KeyStore,
            Kind::Arbiter(_) => State::Arbiter(store::Arbiter::boot(cx)),
        }
    }

    pub fn handle(&mut self, event: &Event, kept: &mut Kept, cx: &mut Context) {
        let block = cx.block;
        match (&mut *self, &block.kind, event) {
            (_, _, Event::Timer(Timer::Sample)) => cx.sample(),
            (State::Service(it), Kind::Service(declared), event) => {
                it.handle(event, declared, kept, cx)
            }
            (State::Dead(_), _, event) => self.handle_dead(event, kept, cx),
            (_, _, Event::Input(Input::Kill)) => self.die(Death::Killed, kept, cx),
            (_, _, Event::Crash) => self.die(Death::Crashed, kept, cx),
            (_, _, Event::Input(Input::Start)) => {}
            (_, _, Event::Message(from, Message::Request(it))) if matches!(it.body, Body::Ping) => {
                cx.respond(it.caller(*from), Ok(Reply::default()));
            }
            (State::Load(it), Kind::Load(declared), event) => it.handle(event, declared, kept, cx),
            (State::Store(it), Kind::Store(declared), event) => {
                it.handle(event, declared, kept, cx);
                if block
                    .supervision
                    .memory
                    .is_some_and(|memory| memory.is_exceeded_by(it.requests()))
                {
                    self.die(Death::OutOfMemory, kept, cx);
                }
            }
            (State::Cache(it), Kind::Cache(declared), event) => it.handle(event, declared, cx),
            (State::Broker(it), Kind::Broker(declared), event) => {
                it.handle(event, declared, &mut kept.topics, cx)
            }
            (State::Autoscaler(it), Kind::Autoscaler(service, declared), event) => {
                it.handle(event, *service, declared, cx)
            }
            (State::Arbiter(arbiter), Kind::Arbiter(store), event) => {
                arbiter.handle(event, *store, &mut kept.rulings, cx)
            }
            (State::KeyStore, _, event) => key_store::handle(event, &mut kept.keys, cx),
            _ => cx.kernel.bug("the state of a node is not that of its block"),
        }
    }

    /// Its index in the state diagram of its block.
    pub fn index(&self) -> u8 {
        match self {
            State::Load(it) => it.state() as u8,
            State::Service(it) => it.state() as u8,
            State::Store(it) => it.state() as u8,
            State::Dead(_) => ServerState::Stopped as u8,
            _ => ServerState::Steady as u8,
        }
    }

    pub fn view(&self, model: &Model, block: &Block, disk: &Disk, view: &mut NodeView) {
        let (kept, now): (_, Time) = (&disk.kept, disk.meters.0.last);
        match self {
            State::Dead(_) => kept.supervisor.view(view),
            State::Load(it) => it.view(model, block, now, view),
            State::Service(it) => it.view(model, block, now, view),
            State::Store(it) => it.view(model, block, kept, view),
            State::Cache(it) => it.view(disk.meters.0.hits, now, view),
            State::Broker(it) => it.view(block, &kept.topics, view),
            State::Autoscaler(it) => it.view(view),
            State::KeyStore | State::Arbiter(_) => {}
        }
    }

    /// The calls of a load or a service.
    pub fn calls(&self) -> Option<&Calls> {
        match self {
            State::Load(load) => Some(&load.runner.calls),
            State::Service(service) => Some(&service.runner.calls),
            _ => None,
        }
    }

    /// Whether it believes it is the primary or the leader; `None` if its process is dead, or its kind has no such role.
    pub fn leads(&self) -> Option<bool> {
        match self {
            State::Service(service) => Some(service.leads()),
            State::Store(store) => Some(store.leads()),
            State::Broker(broker) => Some(broker.leads()),
            _ => None,
        }
    }

    pub fn term(&self, kept: &Kept) -> u32 {
        if matches!(self, State::Broker(_)) { kept.topics.version().term } else { kept.term }
    }

    /// Reports what its meters do not have.
    pub fn status(&self, block: &Block, kept: &Kept, status: &mut NodeStatus) {
        match self {
            State::Dead(dead) => dead.status(block, status),
            State::Service(it) => it.status(block, status),
            State::Store(it) => it.status(block, status),
            State::Cache(it) => it.faults.report(block, status),
            State::Broker(it) => it.status(block, &kept.topics, status),
            State::Load(_) | State::Autoscaler(_) | State::KeyStore | State::Arbiter(_) => {}
        }
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        match self {
            State::Dead(_) => 0,
            State::Load(it) => it.size(),
            State::Service(it) => it.size(),
            State::Store(it) => it.size(),
            State::Cache(it) => it.size(),
            State::Broker(it) => it.size(),
            State::Autoscaler(_) | State::KeyStore | State::Arbiter(_) => 0,
        }
    }
}

impl Disk {
    /// Shows what every node has, also while it is down.
    pub fn view(&self, view: &mut NodeView) {
        let (own, kept) = (&self.meters.0.own, &self.kept);
        kept.journal.view(view);
        if kept.keys.keys.len() > 0 {
            view.field("idempotency keys", kept.keys.keys.len());
        }
        if own.requests > 0 {
            view.field("succeeded", own.successes);
        }
        view.list(
            "errors",
            own.errors.iter().map(|(reason, count)| format!("{} {count}", reason.word())),
        );
        if let Some((median, p99)) = own.latency.quantile(500).zip(own.latency.quantile(990)) {
            view.field("latency", format_args!("p50 {median}, p99 {p99}"));
        }
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        let Kept { journal, keys, data, topics, .. } = &self.kept;
        1_500 + self.meters.0.size() + journal.size() + keys.size() + data.size() + topics.size()
    }
}
