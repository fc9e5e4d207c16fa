//! A client: it makes one request at a time, and retries it until it has a response. After a rejection or a timeout it
//! asks the manager for the primary.

use super::*;
use crate::shared::reads::is_read;
use common::client::Requests;
use common::unhashed::Unhashed;
use kernel::history::Call;
use kernel::ids::OpId;
use pattern::ledger::Class;

type Context<'a, 'w> = super::Context<'a, 'w, Disk>;

#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    pub(crate) requests: Requests<Input, Pending>,
}

/// A request without a response.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Pending {
    /// The key, if it is a read.
    pub(crate) read: Option<Key>,
    operation: Unhashed<OpId>,
    began: Unhashed<Time>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Disk {
    /// The number of its latest write. The primary would take a reused number for a retry.
    pub(crate) writes: u32,
    pub(crate) primary: Option<KnownPrimary>,
    /// Its latest acknowledged write.
    pub(crate) acknowledged: Option<Logged>,
    /// The number of its latest read.
    pub(crate) reads: u32,
    /// For the checks: the number of its last finished read, and the numbers that this returned.
    pub(crate) finished_read: u32,
    pub(crate) seen: Vec<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, PartialOrd, Hash)]
pub(crate) struct KnownPrimary {
    epoch: u32,
    pub(crate) id: NodeId,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.disk.primary.get_or_insert(KnownPrimary { epoch: 1, id: FIRST_PRIMARY });
        cx.set_staggered(Timer::Workload, cx.params().every);
        Client::default()
    }

    pub(super) fn enqueue(&mut self, request: Input, cx: &mut Context) {
        let is_read = matches!(request, Input::Get(_));
        ledger::enqueue(cx, if is_read { Class::Read } else { Class::Write });
        self.requests.push(request);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let params = cx.params();
        let (call, read) = match self.requests.start_next() {
            None => return,
            Some(Input::Get(key)) => {
                cx.disk.reads += 1;
                (Call::Read(key), Some(key))
            }
            // A write appends the client's next number to its own key: `a` for the first client, `b` for the second.
            Some(Input::Write) => {
                cx.disk.writes += 1;
                let write = params.write(cx.me(), cx.disk.writes);
                (Call::Append(Key(write.letter()), write.number), None)
            }
        };
        let operation = Unhashed(cx.invoke(call));
        self.requests.wait(Pending { read, operation, began: Unhashed(cx.now()) });

        if read.is_some() && params.read_from == ReadFrom::Replica {
            // The replicas take turns.
            let turn = (cx.disk.reads - 1) % u32::from(params.replicas);
            let replica = params.servers().filter(|id| Some(*id) != primary(cx)).nth(turn as usize);
            self.send(replica, cx);
        } else {
            self.send(primary(cx), cx);
        }
    }

    /// Sends the pending request, if there is one.
    fn send(&self, server: Option<NodeId>, cx: &mut Context) {
        let Some((server, pending)) = server.zip(self.requests.waiting()) else { return };
        match pending.read {
            Some(key) => cx.send(server, Message::Get(cx.disk.reads, key)),
            None => cx.send(server, Message::Write(cx.disk.writes)),
        }
        cx.set_timer(Timer::Request, cx.params().request_timeout);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        match message {
            Message::Written(number, index) if number == cx.disk.writes => {
                self.on_written(index, cx)
            }
            Message::Value(serial, Outcome::Listed(numbers)) if serial == cx.disk.reads => {
                self.on_value(numbers, cx)
            }
            Message::ReadOnly => cx.send(THE_MANAGER, Message::Locate),
            Message::Primary(epoch, id) => {
                let announced = Some(KnownPrimary { epoch, id });
                if announced > cx.disk.primary {
                    cx.disk.primary = announced;
                    self.send(Some(id), cx);
                }
            }
            // A late or duplicated response.
            _ => {}
        }
    }

    fn on_written(&mut self, index: u32, cx: &mut Context) {
        let Some(done) = self.requests.end_if(|pending| pending.read.is_none()) else { return };
        let write = cx.params().write(cx.me(), cx.disk.writes);
        cx.disk.acknowledged = Some(Logged { write, index });
        cx.complete(done.operation.0, Outcome::Done(None));
        cx.measure_since(Metric::Latency, done.began.0);
        cx.cancel_timer(Timer::Request);
        self.start_next(cx);
    }

    fn on_value(&mut self, numbers: Vec<u32>, cx: &mut Context) {
        let Some(done) = self.requests.end_if(|pending| pending.read.is_some()) else { return };
        cx.complete(done.operation.0, Outcome::Listed(numbers.clone()));
        cx.disk.finished_read = cx.disk.reads;
        cx.disk.seen = numbers;
        cx.cancel_timer(Timer::Request);
        self.start_next(cx);
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        if timer == Timer::Request {
            // The client cannot tell a lost message from a failed primary, so it allows for both.
            cx.send(THE_MANAGER, Message::Locate);
            return self.send(primary(cx), cx);
        }

        // The next automatic request is due. A busy client skips it.
        let params = cx.params();
        cx.set_timer(Timer::Workload, cx.params().every);
        if !self.requests.is_idle() {
            return;
        }
        if is_read(params.reads, cx.rng()) {
            let key = Key(b'a' + cx.rng().below(params.clients.into()) as u8);
            cx.workload(format!("get {key}"));
            self.enqueue(Input::Get(key), cx);
        } else {
            cx.workload("write");
            self.enqueue(Input::Write, cx);
        }
    }
}

fn primary(cx: &Context) -> Option<NodeId> {
    cx.disk.primary.map(|primary| primary.id)
}
