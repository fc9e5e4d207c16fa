//! Lease: a lock that expires by itself, after a time that the lock server and the holder measure on their own clocks.
//!
//! After C. G. Gray and D. R. Cheriton, *Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache
//! Consistency* (SOSP 1989). Their leases protect cached files, and many readers can hold one; here one client does.
//!
//! # How it works
//!
//! Clients keep asking the **lock server** for the lease. The server grants it to one of them for its time to live
//! (**TTL**), and to no other before it has expired by the server's clock. The **holder** renews it with the same
//! request. If it cannot, it stops by its own clock, and no message is needed.
//!
//! The holder has to stop before the server grants the lease to another client. So it counts from the moment at which
//! it sent the request, which is before the server began to count. And it counts to less than the TTL, in case its
//! clock is slow and that of the server is fast.
//!
//! With **TrueTime**, a clock returns an interval that contains the true time, and the lease ends one TTL after the
//! time in the request. The holder stops when that end may have come, and the server waits until it has certainly come.
//!
//! # What it rests on
//!
//! Monotonic clocks drift by at most `max_drift`; with TrueTime, clocks are wrong by at most `uncertainty`. The server
//! keeps the lease on disk, and its clock runs on while it is down. A holder that is paused only notices the end of its
//! lease when it resumes.

use super::Clock;
use super::{Context, Lease, Metric, SERVER, THE_SERVER};
use common::lease::{Lease as Grant, watch};
use common::truetime::Interval;
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

/// The key of a client's request in the ledger, which only records outcomes. Until it ends, the next one is a retry.
const REQUEST: u32 = 0;

messages! {
    /// A message between a client and the lock server, with the time at which the client sent its
    /// request, by the client's clock.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks the lock server for the lease, or its holder asks for a renewal.
        Request(Time) = "Request", Wedge, Trying;
        /// The lock server grants the lease for one TTL from now. Other clients get no response.
        Granted(Time) = "Granted", Diamond, Good;
    }
}

timers! {
    pub enum Timer {
        /// The lease expires, by the clock of the server or of the holder.
        Lease = "lease", ring;
        /// The client's next request is due.
        Request = "next request";
    }
}

states! {
    /// The state of the lease at the lock server.
    pub enum Granting {
        Free: Quiet at (20, 50);
        Granted: Leading at (80, 50);
    }
    moves {
        Free -> Granted: "request";
        Granted -> Free: "expired";
    }
}

states! {
    /// The state of a client.
    pub enum Holding {
        /// Asks for the lease, or leaves it to the others for a while after its own has ended.
        Waiting: Trying at (20, 50);
        /// Has a lease that is valid by its own clock.
        Holder: Leading at (80, 50);
    }
    moves {
        Waiting -> Holder: "granted";
        Holder -> Waiting: "expired";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The lock server, whose lease is on its disk.
    Server(Granting),
    /// A client.
    Client(Client),
}

/// A client. Its times are those of its own clock.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    pub(super) state: Holding,
    /// When its lease began, and when it expires.
    since: Time,
    pub(super) until: Time,
}

/// What survives a crash: at the server, the holder and the end of its lease by the server's clock.
pub(super) type Disk = Option<Grant<NodeId>>;

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        if cx.role() == SERVER {
            return Node::Server(check_expiry(cx));
        }
        // The clients begin one after the other, so that the first one gets the lease first.
        cx.set_timer(Timer::Request, cx.params().request_every * cx.index().into());
        Node::Client(Client { state: Holding::Waiting, since: Time::ZERO, until: Time::ZERO })
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Server(state), Message::Request(sent)) => {
                on_request(from, sent, cx);
                *state = check_expiry(cx);
            }
            (Node::Client(client), Message::Granted(sent)) => client.on_granted(sent, cx),
            // These messages are for the other role.
            (Node::Server(_), Message::Granted(_)) | (Node::Client(_), Message::Request(_)) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            Node::Server(state) => *state = check_expiry(cx),
            Node::Client(client) => client.on_timer(timer, cx),
        }
    }
}

/// The server grants the lease if it is free, and renews it for its holder.
fn on_request(client: NodeId, sent: Time, cx: &mut Context) {
    let now = read_clock(cx).earliest;
    if cx.disk.is_some_and(|lease| lease.holder != client && !lease.is_over(now)) {
        // Silence is this protocol's "no", so the ledger must not count the client as waiting for a response.
        return ledger::close_for(cx, client, REQUEST, Outcome::Declined);
    }

    // Only with TrueTime does the client's time mean anything to the server.
    let start = if cx.params().has_truetime() { sent } else { now };
    // A request that was overtaken must not shorten the lease.
    let until = cx.disk.map_or(Time::ZERO, |lease| lease.until).max(start + cx.params().ttl);
    *cx.disk = Some(Grant { holder: client, until });
    cx.send(client, Message::Granted(sent));
}

/// The server forgets a lease that has expired, or sets the timer for its end.
fn check_expiry(cx: &mut Context) -> Granting {
    let now = read_clock(cx).earliest;
    let Context { disk, cx, .. } = cx;
    watch(disk, now, Timer::Lease, cx);
    if disk.is_some() { Granting::Granted } else { Granting::Free }
}

impl Client {
    fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        let has_stopped = self.stop_if_expired(cx);
        let now = read_clock(cx).latest;
        if timer == Timer::Request && !has_stopped {
            self.request(now, cx);
        } else if self.state == Holding::Holder && cx.params().has_truetime() {
            // The lease timer has expired but the lease has not, so the clock was set back.
            cx.set_timer(Timer::Lease, self.until.since(now));
        }
    }

    /// Asks for the lease or its renewal. After the time `hold`, a holder lets its lease run out.
    fn request(&self, now: Time, cx: &mut Context) {
        let params = cx.params();
        cx.set_timer(Timer::Request, params.request_every);
        if self.state == Holding::Waiting || now < self.since + params.hold {
            ledger::time_out(cx, params.ttl + ledger::PATIENCE);
            ledger::open(cx, REQUEST, Class::Request);
            cx.send(THE_SERVER, Message::Request(now));
        }
    }

    /// The server has granted the request that was sent at this time.
    fn on_granted(&mut self, sent: Time, cx: &mut Context) {
        self.stop_if_expired(cx);
        let now = read_clock(cx).latest;
        // Without the safeguard, a delayed grant lasts beyond the end of the server's lease.
        let start = if cx.params().counts_from_request { sent } else { now };
        let until = start + cx.params().usable_term();
        // The grant has come too late to be used, or after that of a later request.
        if until <= now.max(self.until) {
            return;
        }

        if self.state == Holding::Waiting {
            self.state = Holding::Holder;
            self.since = now;
            cx.measure(Metric::Holders, 1);
        }
        ledger::close(cx, REQUEST, Outcome::Succeeded);
        self.until = until;
        cx.set_timer(Timer::Lease, until.since(now));
    }

    /// Runs first in every event, because the client may have been paused. Returns whether the lease has just ended.
    fn stop_if_expired(&mut self, cx: &mut Context) -> bool {
        let has_expired = self.state == Holding::Holder && self.until <= read_clock(cx).latest;
        if has_expired {
            // A renewal that is still open has come too late.
            ledger::close(cx, REQUEST, Outcome::Failed);
            self.state = Holding::Waiting;
            // The client does not ask again before the lease has ended at the server too, so that another gets a turn.
            cx.set_timer(Timer::Request, cx.params().ttl + cx.params().longest_gap());
            cx.measure(Metric::Holders, 0);
        }
        has_expired
    }
}

impl Lease {
    /// How long a holder may use its lease: even on the slowest clock, this passes before the fastest has shown a TTL.
    /// The paper subtracts a fixed margin instead.
    pub(super) fn usable_term(&self) -> Duration {
        // Without the safeguard, a slow holder outlasts its lease. TrueTime has its margin in the interval.
        if !self.drift_margin || self.has_truetime() {
            return self.ttl;
        }
        let one = u64::from(Ppm::ONE.0);
        let drift = u64::from(self.max_drift.0);
        Duration(self.ttl.0 * (one - drift) / (one + drift))
    }

    pub(super) fn has_truetime(&self) -> bool {
        self.clock == Clock::TrueTime
    }

    /// What a node knows of the time. Without TrueTime, the interval is a single point.
    pub(super) fn interval(&self, monotonic: Time, time_of_day: impl FnOnce() -> Time) -> Interval {
        match self.clock {
            Clock::Monotonic => Interval::around(monotonic, Duration::ZERO),
            Clock::TrueTime if self.uses_interval => {
                Interval::around(time_of_day(), self.uncertainty)
            }
            // Without the safeguard, a server whose clock is ahead ends the lease before its holder does.
            Clock::TrueTime => Interval::around(time_of_day(), Duration::ZERO),
        }
    }

    /// By how much the server can outwait the holder: the widths of both their intervals.
    pub(super) fn longest_gap(&self) -> Duration {
        if self.has_truetime() { self.uncertainty * 4 } else { Duration::ZERO }
    }
}

/// The holder goes by the latest possible time and the server by the earliest, so that the holder stops first.
fn read_clock(cx: &Context) -> Interval {
    cx.params().interval(cx.monotonic(), || cx.now())
}
