//! The requests of a demand's users. Each is entered when its user arrives, and handed to the handler that begins it.

use kernel::ids::NodeId;
use kernel::time::Time;
use kernel::users::RequestLedger;

use super::{Class, Event, Ledger, Outcome};

impl RequestLedger for Ledger {
    fn unfinished(&self, node: NodeId) -> u32 {
        self.clients.get(node.index()).map_or(0, |client| client.unfinished)
    }

    fn arrive(&mut self, node: NodeId, now: Time) {
        self.begin_event(Event { node, at: now, ..self.event });
        let request = self.count(Class::Request);
        let client = self.client();
        client.has_asked = true;
        client.attended.get_or_insert_default();
        if client.arrived.is_empty() {
            client.queue_since = now;
        }
        client.arrived.push_back(request);
    }

    fn begin_turn(&mut self) {
        self.is_turn = true;
    }

    fn has_entered_request(&self) -> bool {
        !self.is_turn
    }

    fn end_turn(&mut self, node: NodeId, has_effect: bool) -> bool {
        let has_begun = !std::mem::take(&mut self.is_turn);
        // An input that makes no request, such as a checkpoint, is done once it has been handled.
        if !has_begun
            && has_effect
            && let Some(request) = self.clients[node.index()].arrived.pop_front()
        {
            self.settle(request, Outcome::Succeeded);
        }
        has_begun || has_effect
    }

    fn give_up(&mut self, node: NodeId, arrived: Time, now: Time) -> bool {
        self.begin_event(Event { node, at: now, ..self.event });
        let client = &mut self.clients[node.index()];
        if let Some(request) = client.arrived.pop_front_if(|request| request.since == arrived) {
            self.settle(request, Outcome::Failed);
            return true;
        }

        // The node goes on with these, so they stay in its lists until it finishes them.
        let mut has_waited = false;
        while let Some(request) =
            self.client().attended.as_mut().and_then(|list| list.remove_wanted_at(arrived))
        {
            self.settle(request, Outcome::Failed);
            has_waited = true;
        }
        has_waited
    }
}
