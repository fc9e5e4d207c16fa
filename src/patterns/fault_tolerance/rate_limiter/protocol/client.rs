//! A client: sends each request to all limiters and to one of the gateways, so that all get the same arrivals. It does
//! not retry a rejected request.

use super::*;
use pattern::ledger::{self, Class, Outcome};

states! {
    pub enum State {
        Asking = "Sending": Quiet at (50, 50);
    }
    moves {}
}

/// How many copies of the client's requests were admitted and rejected.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    pub(crate) admitted: u32,
    pub(crate) rejected: u32,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().every);
        Client::default()
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Admitted(number) => {
                self.admitted += 1;
                ledger::close(cx, ledger_key(number, from), Outcome::Succeeded);
            }
            Message::Rejected(number) => {
                self.rejected += 1;
                ledger::close(cx, ledger_key(number, from), Outcome::Rejected);
            }
            _ => {}
        }
    }
}

pub(super) fn on_workload(cx: &mut Context) {
    cx.set_timer(Timer::Workload, cx.params().every);
    cx.workload("request");
    send_requests(1, cx);
}

/// Sends this many requests at the same moment.
pub(super) fn send_requests(requests: u16, cx: &mut Context) {
    // The ledger must not count a request as lost while the leaky bucket delays it, for as long as a burst takes.
    let params = cx.params();
    let delay = params.window * params.burst.div_ceil(params.limit).into();
    ledger::time_out(cx, delay + params.store_timeout + ledger::PATIENCE);

    let limiters = collect((0..GATEWAY).flat_map(|role| cx.nodes(role)));
    let gateways = collect(cx.nodes(GATEWAY));
    for _ in 0..requests {
        cx.disk.counter += 1;
        cx.measure(Metric::Arrivals, 1);
        let number = cx.disk.counter;
        let sent = cx.now();
        // The gateways take turns, and each client starts at another one.
        let turn = (number + u32::from(cx.index())) as usize % gateways.len().max(1);
        for &limiter in limiters.iter().chain(gateways.get(turn)) {
            ledger::open(cx, ledger_key(number, limiter), Class::Request);
            cx.send(limiter, Message::Request { number, sent });
        }
    }
}

/// The limiters are alternatives that decide independently, so each copy of a request has its own outcome.
fn ledger_key(number: u32, limiter: NodeId) -> u64 {
    u64::from(number) << u16::BITS | u64::from(limiter.0)
}
