//! Moves the cursor to the next time at which a node takes a transition, or else to the first.
//!
//! The rest of the run may have to be computed for that, so the search continues in animation frames.

use crate::machine::MoveSearch;
use crate::model::Model;
use crate::notices::Notice;
use crate::pane::Pane;
use crate::until::FRAME_MS;
use kernel::time::Time;
use view::diagram::moves::{Move, Transition, moves};
use view::diagram::roles::names;
use view::text::{clock, words};

/// The number of records that are computed in one portion: about a millisecond of work.
const PORTION: u32 = 2_048;

/// The result of a search.
enum Outcome {
    Found(Move),
    /// The transition is not taken up to this time, at which the run ends.
    Never(Transition, Time),
}

impl Model {
    /// Pauses the run, and begins to look for the next time at which a transition is taken.
    pub fn go_to_transition(&mut self, transition: Transition) {
        self.set_playing(false);
        self.cancel_seek();
        let pane = self.panes.active_mut();
        let begun = (pane.session.edition(), pane.session.now());
        let next = pane.session.run().position() as usize;
        // The moment that it leads to may be about another role.
        pane.choose_machine(transition.role);
        pane.machine.search = Some(MoveSearch { transition, begun, next, reached: None });
        self.continue_to_transition();
    }

    /// Whether that search is in progress.
    pub fn seeks_transition(&self) -> bool {
        self.panes.active().machine.search.is_some()
    }

    /// Continues it for a part of an animation frame; true if it has finished.
    pub fn continue_to_transition(&mut self) -> bool {
        if !self.seeks_transition() {
            return false;
        }
        let late = self.deadline_after(FRAME_MS);
        let outcome = loop {
            match self.panes.active_mut().search_portion() {
                Some(outcome) => break outcome,
                None if late() || !self.seeks_transition() => return false,
                None => {}
            }
        };

        let pane = self.panes.active_mut();
        pane.machine.search = None;
        match outcome {
            Outcome::Found(found) => {
                let edition = pane.session.edition();
                let is_again =
                    pane.machine.visited.replace((found, edition)) == Some((found, edition));
                if is_again && found.at == pane.session.now() {
                    let text = format!(
                        "{} at another time in this run",
                        pane.transition_in_words(found.transition)
                    );
                    self.notify(Notice::info(&text, None));
                }
                self.seek(found.at);
                self.after_command();
            }
            Outcome::Never(transition, end) => {
                let text = format!(
                    "{} in this run, which ends at {}",
                    pane.transition_in_words(transition),
                    clock(end)
                );
                self.notify(Notice::info(&text, None));
            }
        }
        true
    }
}

impl Pane {
    /// Reads the known records, or else computes more. Returns the result once there is one.
    fn search_portion(&mut self) -> Option<Outcome> {
        let now = (self.session.edition(), self.session.now());
        self.machine.search.take_if(|search| search.begun != now);
        let search = self.machine.search.as_mut()?;
        let (transition, end) = (search.transition, self.session.scenario().until);
        let sim = self.session.sim();
        let is_wanted = |found: &Move| found.transition == transition && found.at <= end;

        let known = sim.records().len();
        if let Some(found) = moves(sim, transition.role, search.next..known).find(is_wanted) {
            return Some(Outcome::Found(found));
        }
        search.next = known;

        // After a move back, computing ahead first passes the records that are known already.
        let reached = sim.look_ahead(end, PORTION);
        let has_stopped = reached >= end || search.reached.replace(reached) == Some(reached);
        if sim.records().len() > known || !has_stopped {
            return None;
        }
        let first = moves(sim, transition.role, 0..known).find(is_wanted);
        Some(first.map_or(Outcome::Never(transition, reached.min(end)), Outcome::Found))
    }

    /// The beginning of a sentence about a transition, such as `No server goes from “leader” to “follower”`.
    fn transition_in_words(&self, transition: Transition) -> String {
        let role = &self.session.info().roles[usize::from(transition.role)];
        let [from, to] = [transition.from, transition.to]
            .map(|state| words(role.diagram.states[usize::from(state)].name));
        let subject =
            match names(self.session.info(), self.session.run().roles(), transition.role)[..] {
                [only] => only,
                _ => "node",
            };
        format!("No {subject} goes from “{from}” to “{to}”")
    }
}
