//! Finds out how long a caption is true.

use crate::narration::script::Beat;
use kernel::time::Time;
use run::Sim;
use scenario::facts::stands;

/// The number of events after a beat at which its facts are checked in advance.
const STEPS_AHEAD: usize = 400;

/// What is known about the truth of a beat.
pub struct Truth {
    /// The index of the beat.
    pub beat: usize,
    /// It holds before this time, and is gone by then unless the next beat is later.
    pub certain_until: Time,
    /// Its facts about the state. The others report events, which stay true.
    standing: Vec<String>,
    /// The earliest time at which it was found to be untrue.
    ended: Time,
}

impl Truth {
    /// Examines a beat in a copy of the run. The next one comes at `next`.
    pub fn of(index: usize, beat: &Beat, next: Time, sim: &dyn Sim) -> Truth {
        let mut truth =
            Truth { beat: index, certain_until: next, standing: Vec::new(), ended: Time::NEVER };
        if beat.facts.iter().all(|it| it == "setup") {
            return truth;
        }
        let mut copy = sim.fork();
        if copy.seek(beat.at).is_ok() {
            truth.standing = beat.facts.iter().filter(|it| stands(&*copy, it)).cloned().collect();
        }
        if !truth.standing.is_empty() {
            truth.look_ahead(&mut *copy);
        }
        truth
    }

    fn look_ahead(&mut self, copy: &mut dyn Sim) {
        for _ in 0..STEPS_AHEAD {
            if copy.next_at().is_none_or(|at| at >= self.certain_until) {
                return;
            }
            if !copy.step() || !self.holds(copy) {
                break;
            }
        }
        self.certain_until = copy.now();
    }

    /// Whether the beat holds at the cursor. Once it has left, it does not come back later in the run.
    pub fn holds(&mut self, sim: &dyn Sim) -> bool {
        if sim.now() < self.ended && !self.standing.iter().all(|it| stands(sim, it)) {
            self.ended = sim.now();
        }
        sim.now() < self.ended
    }
}
