//! Holds the messages of clogged nodes, and delivers them when the clog ends.

use crate::flights::InFlight;
use crate::ids::{NodeId, RecordId};
use crate::queue::{Owner, Rank};
use crate::record::EventKind;
use crate::time::Duration;
use crate::world::{Env, NO_WORDS, World};

impl World {
    /// Holds a message that has arrived at a clogged node or comes from one; false if neither end
    /// is clogged.
    pub(crate) fn hold(&mut self, slot: u32) -> bool {
        let Some(InFlight { flight, .. }) = self.flights.get_mut(slot) else { return false };
        // Messages that will be lost anyway are not held.
        if flight.doom.is_some() || !self.clogs.between(flight.id.from, flight.id.to) {
            return false;
        }
        flight.held = true;
        self.clogs.hold(slot, flight.id.from, flight.id.to);
        true
    }

    /// Delivers the messages that no clog holds any more.
    pub(crate) fn release(&mut self, env: &mut Env) {
        for slot in self.clogs.release() {
            self.arrive(env, slot);
        }
    }

    pub(crate) fn clog(&mut self, env: &mut Env, id: NodeId, acted: RecordId) {
        if !self.clogs.set(id, true) {
            return self.miss(&mut env.scribe, id, acted, "already has its messages held");
        }
        self.record(&mut env.scribe, acted, id, EventKind::Clogged, NO_WORDS);
    }

    pub(crate) fn unclog(&mut self, env: &mut Env, id: NodeId, acted: RecordId) {
        if !self.clogs.set(id, false) {
            return self.miss(&mut env.scribe, id, acted, "has no messages held");
        }
        self.record(&mut env.scribe, acted, id, EventKind::Unclogged, NO_WORDS);
    }

    /// Ends all clogs and swizzles.
    pub(crate) fn flow(&mut self, env: &mut Env, acted: RecordId) {
        self.clogs.calm();
        let clogged: Vec<NodeId> = self.clogs.nodes().collect();
        for node in clogged {
            self.unclog(env, node, acted);
        }
        self.release(env);
    }

    pub(crate) fn swizzle(&mut self, acted: RecordId, nodes: &[NodeId], over: Duration) {
        for step in self.clogs.swizzle(nodes, (self.now, over), acted, self.rank) {
            self.queue.push(step.at, step.rank, Owner::Swizzle);
            self.rank += 1;
        }
    }

    /// Carries out the step of a swizzle with this rank. It has no effect if the node already is in
    /// the wanted state.
    #[cold]
    pub(crate) fn swizzle_on(&mut self, env: &mut Env, rank: Rank) {
        let Some(step) = self.clogs.take(rank) else { return };
        if self.clogs.set(step.node, step.clogs) {
            let what = if step.clogs { EventKind::Clogged } else { EventKind::Unclogged };
            self.record(&mut env.scribe, step.cause, step.node, what, NO_WORDS);
            if !step.clogs {
                self.release(env);
            }
        }
        self.disturbed();
    }
}
