//! A client in the outbox pattern: it sends one command at a time to the service, and retries until it has a response.
//! Retries are safe, because the database makes each change only once.

use super::*;

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "command";
        Waiting -> Idle: "response";
    }
}

/// The volatile state of a client.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The queued changes, and the command that waits for its response.
    pub(crate) requests: Requests<Change, Command>,
    /// The last change that the service has confirmed.
    pub(crate) confirmed: Option<Change>,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        Client::default()
    }

    /// Sends a command automatically, unless one is still waiting.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        let Some(change) = automatic_change(cx.params(), cx.index(), cx.disk.automatic) else {
            return cx.note("stops ordering: it has used all its order numbers");
        };
        cx.set_timer(Timer::Workload, cx.params().request_every);
        if self.requests.is_idle() {
            cx.disk.automatic += 1;
            cx.workload(change.command());
            self.enqueue(change, cx);
        }
    }

    pub(super) fn enqueue(&mut self, change: Change, cx: &mut Context) {
        ledger::enqueue(cx, ledger::Class::Write);
        self.requests.push(change);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(change) = self.requests.start_next() else { return };
        // The counter is on disk, or after a restart an old response could be taken for that to a new command.
        cx.disk.serial += 1;
        let op = cx.invoke(Call::Add(change.key(), change.order.into()));
        let span = SpanContext::begin(cx, change.order.into(), change.command());
        self.requests.wait(Command { serial: cx.disk.serial, change, op, span });
        self.send_command(cx);
    }

    /// The timer calls this again until there is a response.
    pub(super) fn send_command(&self, cx: &mut Context) {
        let Some(command) = self.requests.waiting() else {
            return cx.bug("no request is in flight");
        };
        cx.send(cx.params().service(), Message::Command(*command));
        cx.set_timer(Timer::Request, cx.params().request_timeout);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let Message::CommandResponse { serial, accepted } = message else { return };
        // A command that was retried can get several responses.
        let Some(command) = self.requests.end_if(|awaited| awaited.serial == serial) else {
            return;
        };
        cx.cancel_timer(Timer::Request);
        if accepted {
            self.confirmed = Some(command.change);
            cx.complete(command.op, history::Outcome::Done(None));
        } else {
            cx.complete(command.op, history::Outcome::Refused);
        }
        command.span.close(cx, if accepted { Tone::Good } else { Tone::Bad });
        self.start_next(cx);
    }
}

/// A client's automatic commands take one order after another through all steps. Each client has its own orders.
fn automatic_change(params: &Outbox, client: u16, serial: u32) -> Option<Change> {
    let steps = Step::ALL.len() as u32;
    let order = serial / steps * u32::from(params.clients) + u32::from(client) + 1;
    Some(Change { order: order.try_into().ok()?, step: Step::ALL[(serial % steps) as usize] })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_take_orders_of_their_own_through_all_steps() {
        let outbox = Outbox { clients: 2, ..Outbox::default() };
        let command =
            |index, serial| automatic_change(&outbox, index, serial).expect("a number is left");
        let words = |index| [0, 1, 2, 3].map(|serial| command(index, serial).command());
        assert_eq!(words(0), ["place 1", "pay 1", "ship 1", "place 3"]);
        assert_eq!(words(1), ["place 2", "pay 2", "ship 2", "place 4"]);
    }
}
