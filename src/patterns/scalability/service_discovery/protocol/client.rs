//! A client: it makes one call at a time, through its proxy or by its own copy of the list. It does not retry, so a
//! call to an instance that is gone fails after the timeout.

use super::*;
use pattern::ledger::{self, Class, Outcome};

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

pub(super) fn boot(cx: &mut Context) -> Node {
    cx.set_staggered(Timer::Workload, cx.params().every);
    let has_proxy = cx.params().proxies() > 0;
    Node::Client(Calling::Idle, if has_proxy { Directory::default() } else { Directory::boot(cx) })
}

impl Calling {
    pub(super) fn on_workload(&mut self, directory: &mut Directory, cx: &mut Context) {
        directory.begin_event(cx);
        cx.set_timer(Timer::Workload, cx.params().every);
        if *self != Calling::Waiting {
            cx.workload("call");
            self.start_call(directory, cx);
        }
    }

    pub(super) fn on_input(&mut self, directory: &mut Directory, cx: &mut Context) {
        if *self == Calling::Waiting {
            directory.called = Unhashed::default();
            return cx.note("is still waiting for the response to its last call");
        }
        directory.begin_event(cx);
        self.start_call(directory, cx);
    }

    fn start_call(&mut self, directory: &mut Directory, cx: &mut Context) {
        cx.disk.number += 1;
        let call = Call { client: cx.me(), number: cx.disk.number };
        ledger::open(cx, call.number, Class::Request);
        *self = Calling::Waiting;
        cx.set_timer(Timer::Call, cx.params().call_timeout);
        match cx.params().proxy_of(cx.index()) {
            Some(proxy) => cx.send(proxy, Message::Request(call)),
            None => directory.call(call, cx),
        }
    }

    pub(super) fn on_message(
        &mut self,
        directory: &mut Directory,
        message: Message,
        cx: &mut Context,
    ) {
        directory.begin_event(cx);
        let number = cx.disk.number;
        match message {
            Message::Response(call) if call.number == number => self.end_call(true, cx),
            Message::Unavailable(call) if call.number == number => self.end_call(false, cx),
            Message::Instances { asked, revision, listed } => {
                for _unsent in directory.on_list(asked, revision, listed, cx) {
                    self.end_call(false, cx);
                }
            }
            // The response to an earlier call.
            _ => {}
        }
    }

    pub(super) fn on_timeout(&mut self, directory: &mut Directory, cx: &mut Context) {
        directory.begin_event(cx);
        directory.waiting.clear();
        self.end_call(false, cx);
    }

    fn end_call(&mut self, has_succeeded: bool, cx: &mut Context) {
        // The response may be a duplicate, or come after the timeout.
        if *self != Calling::Waiting {
            return;
        }
        *self = if has_succeeded { Calling::Idle } else { Calling::Failed };
        cx.cancel_timer(Timer::Call);

        let number = cx.disk.number;
        ledger::close(cx, number, if has_succeeded { Outcome::Succeeded } else { Outcome::Failed });
        cx.disk.successes.0 += u32::from(has_succeeded);
        cx.measure(if has_succeeded { Metric::Answered } else { Metric::Failed }, 1);
    }
}
