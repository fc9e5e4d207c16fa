//! A client, such as a web server, that reads through the cache and writes to the database.
//!
//! It makes one request at a time, and abandons that request in a crash.

use super::*;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;

/// How often a reader asks again while another one holds the lease.
const POLL: Duration = ms(50);

/// The name of the only key in the history of operations.
pub(crate) const KEY: Key = Key(b'x');

/// The progress of a client's request, which is all that the client has in memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    Idle,
    /// It has asked the cache.
    Reading,
    /// It polls the cache, because another reader holds the lease.
    Waiting,
    /// It queries the database after a miss, and will fill the cache.
    Loading(Option<Token>),
    /// It queries the database after a timeout. It has no lease, so it leaves the cache alone.
    Bypassing,
    /// It waits for its write to be committed.
    Writing,
    /// It waits for the cache to acknowledge the delete for this committed version.
    Invalidating(Version),
}

/// The client's latest request. Its number is durable, so that late responses never match a later request.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Disk {
    pub(crate) request: u32,
    operation: Unhashed<Option<OpId>>,
    began: Unhashed<Time>,
    pub(crate) result: Option<Completed>,
}

/// A finished request, with the version that it has read or written.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) enum Completed {
    Read(Version),
    Write(Version),
}

impl Stage {
    pub(super) fn boot(cx: &mut Context) -> Stage {
        cx.set_staggered(Timer::Workload, cx.params().every);
        Stage::Idle
    }

    pub(super) fn begin(&mut self, input: Input, cx: &mut Context) {
        if *self != Stage::Idle {
            return;
        }
        let request = cx.disk.client.request + 1;
        let write = Write { client: cx.me(), request, lease: None };
        let (stage, call) = match input {
            Input::Read => (Stage::Reading, Call::Read(KEY)),
            Input::Write => (Stage::Writing, Call::Write(KEY, write.content())),
        };
        let operation = Unhashed(Some(cx.invoke(call)));
        cx.disk.client = Disk { request, operation, began: Unhashed(cx.now()), result: None };
        self.enter(stage, cx);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        use Stage::*;

        let current = cx.disk.client.request;
        match (*self, message) {
            (Reading | Waiting, Message::Hit(request, version)) if request == current => {
                self.finish(Completed::Read(version), cx);
            }
            (Reading | Waiting, Message::Miss(request, lease)) if request == current => {
                self.enter(Loading(lease), cx);
            }
            (Reading, Message::Wait(request)) if request == current => {
                *self = Waiting;
                cx.set_timer(Timer::Poll, POLL);
                // Two leases leave time for a second holder, if the first one has failed.
                cx.set_timer(Timer::Request, cx.params().lease * 2);
            }
            (Loading(_) | Bypassing, Message::Row(request, version)) if request == current => {
                if let Loading(lease) = *self {
                    cx.send(THE_CACHE, Message::Fill(lease, version));
                }
                self.finish(Completed::Read(version), cx);
            }
            (Writing, Message::Committed(write, version)) if write.request == current => {
                match cx.params().mode {
                    // The write only finishes after the delete, so that no later read can hit the old value.
                    Mode::CacheAside => self.enter(Invalidating(version), cx),
                    Mode::WriteThrough | Mode::Ttl => self.finish(Completed::Write(version), cx),
                }
            }
            (Invalidating(own), Message::Ack(version)) if version == own => {
                self.finish(Completed::Write(version), cx);
            }
            // A late or duplicated response.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (timer, *self) {
            (Timer::Workload, stage) => {
                cx.set_timer(Timer::Workload, cx.params().every);
                let writes = cx.params().writes;
                let is_write = cx.rng().chance(writes);
                if stage == Stage::Idle {
                    cx.workload(if is_write { "write" } else { "read" });
                    self.begin(if is_write { Input::Write } else { Input::Read }, cx);
                }
            }
            (Timer::Poll, _) => {
                cx.send(THE_CACHE, Message::Get(cx.disk.client.request));
                cx.set_timer(Timer::Poll, POLL);
            }
            // The request has timed out. A reader can do without the cache; all other stages retry.
            (_, Stage::Reading | Stage::Waiting) => self.enter(Stage::Bypassing, cx),
            (_, stage) => self.enter(stage, cx),
        }
    }

    /// Sends the request of a stage, for the first time or again.
    fn enter(&mut self, stage: Stage, cx: &mut Context) {
        *self = stage;
        cx.cancel_timer(Timer::Poll);

        let params = cx.params();
        let request = cx.disk.client.request;
        let write = Message::Write(Write { client: cx.me(), request, lease: None });
        let (to, message) = match stage {
            Stage::Idle => return cx.cancel_timer(Timer::Request),
            Stage::Reading | Stage::Waiting => (THE_CACHE, Message::Get(request)),
            Stage::Loading(_) | Stage::Bypassing => (params.source(), Message::Query(request)),
            Stage::Writing if params.mode == Mode::WriteThrough => (THE_CACHE, write),
            Stage::Writing => (THE_PRIMARY, write),
            Stage::Invalidating(version) if params.delete => (THE_CACHE, Message::Delete(version)),
            // Without the safeguard `delete`, this set can arrive after that of a later write, and replace its value.
            Stage::Invalidating(version) => (THE_CACHE, Message::Set(version)),
        };
        cx.send(to, message);
        cx.set_timer(Timer::Request, params.request_timeout);
    }

    fn finish(&mut self, result: Completed, cx: &mut Context) {
        cx.disk.client.result = Some(result);
        let read = if let Completed::Read(version) = result { Some(version) } else { None };
        if let Some(operation) = cx.disk.client.operation.0 {
            cx.complete(operation, Outcome::Done(read.and_then(|version| version.content)));
        }
        if read.is_some() {
            cx.measure_since(Metric::Latency, cx.disk.client.began.0);
        }
        self.enter(Stage::Idle, cx);
    }
}
