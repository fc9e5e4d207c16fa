//! Stores how each state was reached: its predecessor, and the index of the step. States are
//! numbered in the order of their discovery.

use super::model::Model;

/// The predecessors of all states, with six bytes for each. Steps are not stored; they are computed
/// again for a counter-example.
#[derive(Default)]
pub struct Predecessors {
    /// For each state the number of its predecessor; for an initial state its own number.
    before: Vec<u32>,
    /// Its index among the successors of its predecessor, or among the initial states.
    choice: Vec<u16>,
}

impl Predecessors {
    /// The number of states.
    pub fn len(&self) -> usize {
        self.before.len()
    }

    /// Adds an initial state.
    pub fn begin(&mut self, choice: u16) {
        self.add(self.before.len() as u32, choice);
    }

    /// Adds a state that was reached from another.
    pub fn add(&mut self, before: u32, choice: u16) {
        self.before.push(before);
        self.choice.push(choice);
    }

    /// The memory in bytes.
    pub fn bytes(&self) -> u64 {
        (self.before.capacity() * size_of::<u32>() + self.choice.capacity() * size_of::<u16>())
            as u64
    }

    /// The steps that lead to a state, and the state.
    pub fn path_to<M: Model>(&self, model: &M, id: usize) -> (Vec<M::Step>, M::State) {
        let mut choices = Vec::new();
        let mut at = id;
        loop {
            choices.push(self.choice[at]);
            let before = self.before[at] as usize;
            if before == at {
                break;
            }
            at = before;
        }
        let first = choices.pop().map_or(0, usize::from);
        let mut state = model.initial().swap_remove(first);
        let mut steps = Vec::new();
        for choice in choices.into_iter().rev() {
            let mut index = 0;
            let mut taken = None;
            model.successors(&state, |step, next| {
                if index == choice {
                    taken = Some((step, next));
                }
                index += 1;
            });
            let (step, next) = taken.expect("a model takes the same steps every time");
            steps.push(step);
            state = next;
        }
        (steps, state)
    }
}
