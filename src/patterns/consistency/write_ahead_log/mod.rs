//! The write-ahead log, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, Node, Pending, State, Timer, Write};

use common::client::parse_call;
use common::disk::parse_stall;
use kernel::history::{Call, Key};
use pattern::prelude::*;
use properties::Audit;
use protocol::Calling;

type Context<'a, 'w, D = Disk> = pattern::context::Context<'a, 'w, WriteAheadLog, D>;
type Cluster<'a> = pattern::declare::Cluster<'a, WriteAheadLog>;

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
        group_commit: u16 = 16, "Records per fsync", in 1..=10_000;
        /// After how many log records the store takes a checkpoint.
        checkpoint_every: u16 = 8, "Records per checkpoint", in 1..=10_000;
        /// How often the log is synced in the background, if acknowledgements do not wait for an fsync.
        sync_every: Duration = secs(2), "Background sync interval", in ms(10)..=secs(600);
        /// How long a client waits for an acknowledgement before it retries.
        request_timeout: Duration = ms(500), "Request timeout", in ms(5)..=secs(60);
        /// The share of a client's automatic requests that are reads.
        reads: Ppm = percent(0), "Reads";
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
        room: Room::row(4),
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
        /// Reads a key, and retries until the store responds.
        Get(Key) = "get x", for CLIENT;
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
        "Latency of completed writes, in ms": Lines, every ms(250) => {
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

common::entry!(WriteAheadLog);

impl Pattern for WriteAheadLog {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Layers,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] = &[
        Unused::ALWAYS.while_on("fsync-before-ack").params(&["sync_every"]),
        Unused::with_zero("every").params(&["reads"]),
    ];
    const CHECKS_MESSAGES: bool = true;

    fn topology(&self) -> Vec<u16> {
        vec![1, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        match (parse_call(text), text) {
            (Some(Call::Read(key)), _) => Ok(Input::Get(key)),
            (Some(Call::Write(key, value)), _) => Ok(Input::Put(key, value)),
            (_, "checkpoint") => Ok(Input::Checkpoint),
            (_, "fail-fsync") => Ok(Input::FailFsync),
            (_, "flip") => Ok(Input::Flip),
            _ => parse_stall(text).ok_or_else(|| Input::unknown(text))?.map(Input::Stall),
        }
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Stall(length) => InputKind::lasting_fault("stalled").ending_after(*length),
            Input::FailFsync | Input::Flip => InputKind::MOMENTARY_FAULT,
            Input::Put(..) | Input::Checkpoint | Input::Get(_) => InputKind::REQUEST,
        }
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; STORE in State {
            Serving -> Recovering: self.stops_on_error;
            Corrupt: self.checksums;
        })
    }
}
