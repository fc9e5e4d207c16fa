//! A write-ahead log: a store appends each write to a log and syncs it before the acknowledgement, and replays
//! the log after a crash.
//!
//! After the PostgreSQL manual, chapter *Reliability and the Write-Ahead Log*, and its change *PANIC on fsync()
//! failure* (2018).
//!
//! # How it works
//!
//! The **store** keeps its table in memory. It appends each write to the **log**, which only puts it into the
//! page cache, and starts an **fsync**. Writes that arrive in the meantime share the next one (**group commit**).
//! When the fsync returns, the store applies them to the table and acknowledges them.
//!
//! A **checkpoint** writes the changed pages to the **data file**, syncs that, and discards the log up to there.
//! **Recovery** loads the data file and replays the rest of the log, up to the first record with a wrong
//! **checksum**.
//!
//! # What it rests on
//!
//! An fsync that succeeds has made its writes durable, provided that none has failed before. The disk is
//! `common::disk`. `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod store;

use common::client::{Requests, Workload, parse_call};
use common::context;
use common::disk::parse_stall;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key};
use pattern::prelude::*;
use properties::{Audit, PROPERTIES};
use store::{Files, Store};

params! {
    /// The parameters.
    pub struct WriteAheadLog {
        /// How many clients write to the store.
        clients: u16 = 2, "Clients", in 1..=8;
        /// How often each client writes by itself; with 0ms, only on request.
        every: Duration = ms(400), "Write interval", in Duration::ZERO..=secs(60);
        /// How long the disk takes for an fsync.
        fsync: Duration = ms(50), "Duration of an fsync", in ms(1)..=secs(10);
        /// The chance that an fsync fails with an I/O error.
        fsync_errors: Ppm = percent(0), "fsync errors";
        /// The chance that a power failure during an fsync tears the last record. Otherwise that record is missing.
        torn_writes: Ppm = percent(100), "Torn writes";
        /// The most log records that share one fsync; with 1, there is no group commit.
        group_commit: u16 = 16, "Records per fsync", in 1..=64;
        /// After how many log records the store takes a checkpoint.
        checkpoint_every: u16 = 8, "Records per checkpoint", in 1..=500;
        /// How often the log is synced in the background, if acknowledgements do not wait for an fsync.
        sync_every: Duration = secs(2), "Background sync interval", in ms(10)..=secs(600);
        /// How long a client waits for an acknowledgement before it retries.
        request_timeout: Duration = ms(500), "Request timeout", in ms(5)..=secs(60);
    }
    safeguards {
        /// A write is acknowledged while it is only in the page cache, and a power failure loses it.
        syncs_first = "fsync-before-ack", "fsync before the acknowledgement", breaks "durable";
        /// Recovery cannot tell a torn or corrupt record from an intact one, and replays garbage.
        checksums = "checksum", "Checksums on log records", breaks "no-garbage";
        /// The store retries a failed fsync. The retry succeeds, although the page cache has dropped the data.
        stops_on_error = "stop-on-fsync-error", "Stop after a failed fsync", breaks "durable";
    }
}

/// A write as the store has accepted it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    /// Its position among all writes, from 1. Unlike a position in the log, it is not used again after a crash.
    number: u32,
    key: Key,
    value: u32,
}

/// `x=1`.
impl std::fmt::Display for Write {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

messages! {
    /// A message between a client and the store. Each has the client's number of the request.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks the store to set a key, and retries until that is acknowledged.
        Put(u32, Key, u32) = "Put", Dart, Leading;
        /// The store tells the client that its write is durable.
        Ack(u32, Write) = "Ack", Ring, Good;
    }
}

timers! {
    pub enum Timer {
        /// The fsync of the log returns.
        LogFsync = "fsync of the log", ring;
        /// The fsync of a checkpoint returns.
        DataFsync = "fsync of the data file";
        /// The log is due to be synced in the background.
        Background = "background sync";
        /// The disk works again.
        Stall = "stall";
        /// The log has been replayed.
        Recovery = "recovery", ring;
        /// A request has timed out.
        Request = "request timeout";
        /// The client has a write to make.
        Workload = "next write";
    }
}

states! {
    /// What the store is doing.
    pub enum State {
        /// Accepts writes.
        Serving: Good at (14, 50);
        /// Replays the log, and accepts no writes.
        Recovering: Trying at (70, 16);
        /// Has found a damaged record before intact ones, and refuses to start.
        Corrupt: Bad at (86, 84);
    }
    moves {
        Serving -> Recovering: "fsync failed";
        Recovering -> Serving: "log replayed";
        Recovering -> Corrupt: "damage within the log";
    }
}

states! {
    /// What a client is doing.
    enum Calling {
        Idle: Quiet at (20, 50);
        /// Waits for the acknowledgement of a write.
        Waiting: Trying at (80, 50);
    }
    moves {
        Idle -> Waiting: "put";
        Waiting -> Idle: "acknowledged";
    }
}

metrics! {
    enum Metric {
        /// From the first attempt of a write to its acknowledgement.
        Latency = "latency", "ms";
        /// One for each fsync of the log that has returned.
        Fsyncs = "fsyncs";
    }
}

roles! {
    STORE = Role {
        name: "store",
        prefix: "s",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: Calling::DIAGRAM, ..Role::CLIENT };
}

/// There is one store, and it comes first.
const THE_STORE: NodeId = NodeId(0);

inputs! {
    pub enum Input {
        /// Sets a key, and retries until the store acknowledges it.
        Put(Key, u32) = "put x=1", for CLIENT;
        /// Takes a checkpoint now, if the log has synced records.
        Checkpoint = "checkpoint", for STORE;
        /// Stalls the disk: no fsync returns for this long.
        Stall(Duration) = "stall 500ms", for STORE;
        /// Makes the next fsync fail with an I/O error. The page cache drops what it could not write.
        FailFsync = "fail-fsync", for STORE;
        /// Flips a bit in the oldest record of the log on disk.
        Flip = "flip", for STORE;
    }
}

const INFO: Info = Info {
    id: "write-ahead-log",
    name: "Write-ahead log",
    family: "Consistency and replication",
    summary: "A store syncs each write to a log before it acknowledges it, and replays the log after a crash.",
    question: "Does a write survive a power failure?",
    terms: "WAL, redo log, journal, durability, fsync, fsyncgate, page cache, group commit, checkpoint, crash \
            recovery, checksum, CRC, torn write, bit rot, corruption, disk stall, power loss, PostgreSQL, RocksDB",
    doc: pattern::doc!("doc.md"),
    trial: "pattern write-ahead-log every=200ms",
    workload: "every=0ms",
    miniature: "pattern write-ahead-log clients=1 every=0ms\n\
                at 1s input c0 put x=1\nat 1s input s0 fail-fsync",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// What does durability cost? Every write waits for an fsync, and for the one that is running.
        "Write latency, in ms": Lines, every ms(250) => {
            "median", Quiet, quantile Metric::Latency, 500;
            "p99", Bad, quantile Metric::Latency, 990;
        }
        /// How many writes share an fsync? With group commit, there are more writes than fsyncs.
        "Writes and fsyncs per 500 ms": Lines, every ms(500) => {
            "acknowledged writes", Good, sent Kind::Ack;
            "fsyncs", Trying, count Metric::Fsyncs;
        }
    },
    arrangement: Arrangement::Tiers,
    ..Info::EMPTY
};

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The store.
    Store(Store),
    /// A client, with its writes.
    Client(Client),
}

/// A write that waits for its acknowledgement.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Pending {
    key: Key,
    value: u32,
    since: Unhashed<Time>,
}

/// What the kernel keeps across a crash. The store then discards what a power failure would have lost.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The store's files.
    files: Files,
    /// A client's number of its last request.
    serial: u32,
}

type Context<'a, 'w> = context::Context<'a, 'w, WriteAheadLog, Files>;
type Client = Requests<(Key, u32), Pending>;

common::entry!(WriteAheadLog);

impl Pattern for WriteAheadLog {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Self>] = WriteAheadLog::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Self>] = WriteAheadLog::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const SCOPES: &'static [Scope<Self>] = WriteAheadLog::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const CHECKS_MESSAGES: bool = true;
    const FIGURE: Option<Illustration<Self>> = Illustration::by::<figure::Layers>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = Audit;

    fn topology(&self) -> Vec<u16> {
        vec![1, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        match (parse_call(text), text) {
            (Some(Call::Write(key, value)), _) => Ok(Input::Put(key, value)),
            (_, "checkpoint") => Ok(Input::Checkpoint),
            (_, "fail-fsync") => Ok(Input::FailFsync),
            (_, "flip") => Ok(Input::Flip),
            _ => parse_stall(text).ok_or_else(|| Input::unknown(text))?.map(Input::Stall),
        }
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Self>) -> Node {
        if cx.role() == STORE {
            return Node::Store(Store::boot(&mut Context::new(self, &mut disk.files, cx)));
        }
        self.workload().start(cx);
        Node::Client(Client::default())
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Self>,
    ) {
        match (node, message) {
            (Node::Store(store), Message::Put(serial, key, value)) => {
                let ctx = &mut Context::new(self, &mut disk.files, cx);
                store.on_put(ctx, (from, serial), key, value);
            }
            (Node::Client(client), Message::Ack(serial, _)) => {
                if let Some(done) = client.end_if(|_| serial == disk.serial) {
                    cx.measure_since(Metric::Latency, done.since.0);
                    cx.cancel_timer(Timer::Request);
                    self.start_next(client, disk, cx);
                }
            }
            // These messages are for the other role.
            (Node::Store(_), Message::Ack(..)) | (Node::Client(_), Message::Put(..)) => {}
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Self>) {
        match (node, timer) {
            (Node::Store(store), _) => {
                store.on_timer(&mut Context::new(self, &mut disk.files, cx), timer);
            }
            (Node::Client(client), Timer::Workload) => {
                self.workload().due(cx);
                if client.is_idle() {
                    let key = Key(b'a' + cx.rng().below(6) as u8);
                    let value = disk.serial + 1;
                    cx.workload(format!("put {key}={value}"));
                    client.push((key, value));
                    self.start_next(client, disk, cx);
                }
            }
            (Node::Client(client), Timer::Request) => self.send(client, disk, cx),
            (Node::Client(_), _) => cx.bug("a timer of another role expired"),
        }
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Self>) {
        match (node, *input) {
            (Node::Store(store), input) => {
                store.on_input(&mut Context::new(self, &mut disk.files, cx), input);
            }
            (Node::Client(client), Input::Put(key, value)) => {
                client.push((key, value));
                self.start_next(client, disk, cx);
            }
            (Node::Client(_), _) => cx.bug("the input is for another role"),
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Store(store) => store.state as u8,
            Node::Client(client) if client.is_idle() => Calling::Idle as u8,
            Node::Client(_) => Calling::Waiting as u8,
        }
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<Self>, id: NodeId) {
        audit.observe(cluster, id);
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Store(store) => store.show(&disk.files, &mut view),
            Node::Client(client) => {
                if let Some(Pending { key, value, .. }) = client.waiting() {
                    view.field("unacknowledged", format_args!("{key}={value}"));
                }
                view.field("requests", disk.serial);
            }
        }
        view
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match disk.serial {
            0 => disk.files.after_power_failure().show(&mut view),
            serial => view.field("requests", serial),
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        let (Message::Put(serial, key, value) | Message::Ack(serial, Write { key, value, .. })) =
            message;
        MessageView::new(format_args!("{key}={value}"), &[("request", serial)])
    }
}

impl WriteAheadLog {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.every }
    }

    /// Client: sends its next write, unless one is still unacknowledged.
    fn start_next(&self, client: &mut Client, disk: &mut Disk, cx: &mut Cx<Self>) {
        let Some((key, value)) = client.start_next() else { return };
        disk.serial += 1;
        client.wait(Pending { key, value, since: Unhashed(cx.now()) });
        self.send(client, disk, cx);
    }

    /// Client: sends the unacknowledged write, for the first time or again.
    fn send(&self, client: &Client, disk: &Disk, cx: &mut Cx<Self>) {
        let Some(it) = client.waiting() else { return cx.bug("no write is unacknowledged") };
        cx.send(THE_STORE, Message::Put(disk.serial, it.key, it.value));
        cx.set_timer(Timer::Request, self.request_timeout);
    }
}
