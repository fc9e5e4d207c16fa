//! Notes: texts that are pinned to a time of the run, and to a node if wanted.

pub mod command;
mod find_outdated;
pub mod form;
pub mod outdated;
pub mod update;

use crate::notes::form::Form;
use crate::notes::outdated::Outdated;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use scenario::{Note, Scenario};

/// The minimum virtual time that a note stays visible, so that it can be read while the user steps
/// through events.
const LEAST: Duration = Duration::millis(600);

/// While the run plays, a note stays visible for this wall time plus a time for each character.
const READ_MS: f64 = 2_500.0;

const CHARACTER_MS: f64 = 45.0;

/// The maximum number of notes on the stage; the latest are shown.
const AT_A_TIME: usize = 4;

/// A visible note.
#[derive(Clone, Debug, PartialEq)]
pub struct NoteShown {
    /// Its index in the list.
    pub index: usize,
    /// Its node.
    pub node: Option<NodeId>,
    /// The words.
    pub text: String,
    /// Whether it was written for another run.
    pub outdated: bool,
}

/// The state of notes apart from the scenario.
#[derive(Default)]
pub struct Notes {
    /// The form, while it is open.
    pub form: Option<Form>,
    /// The name with which the user signs notes; it may be empty.
    pub author: String,
}

/// The notes that are visible at a time, while the run plays at a rate in virtual seconds per
/// second. For each node, and for notes without a node, only the latest is shown. The latest comes
/// first, because bubbles are placed in this order. `outdated` says which notes are, and
/// `is_bubble` leaves out those that are captions.
pub fn shown(
    scenario: &Scenario,
    outdated: &[Option<Outdated>],
    is_bubble: &dyn Fn(usize) -> bool,
    now: Time,
    rate: f64,
) -> Vec<NoteShown> {
    let mut shown: Vec<NoteShown> = Vec::new();
    let behind = scenario.notes.iter().enumerate().rev().filter(|(_, note)| note.at <= now);
    for (index, note) in behind.filter(|it| is_bubble(it.0)) {
        let lasts = now.since(note.at) <= stays(note, rate);
        if lasts && !shown.iter().any(|other| other.node == note.node) {
            let outdated = outdated.get(index).copied().flatten();
            let text = outdated::words(&note.text, outdated);
            shown.push(NoteShown { index, node: note.node, text, outdated: outdated.is_some() });
        }
        if shown.len() == AT_A_TIME {
            break;
        }
    }
    shown
}

fn stays(note: &Note, rate: f64) -> Duration {
    let ms = READ_MS + CHARACTER_MS * note.text.chars().count() as f64;
    LEAST.max(Duration((ms * 1_000.0 * rate) as u64))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown_at(ms: u64, rate: f64) -> Vec<usize> {
        let text = "faultline 1\npattern raft\nseed 1\nat 1s note n0 First\nat 1.2s note n1 Other\n\
                    at 1.4s note n0 Second\nat 1.4s note - Of the moment\nuntil 3s\n";
        let scenario = Scenario::parse(text, catalogue::loaded()).expect("a scenario");
        shown(&scenario, &[], &|_| true, Time(ms * 1_000), rate).iter().map(|it| it.index).collect()
    }

    #[test]
    fn a_note_stays_for_a_while_or_until_the_next_of_its_node() {
        assert!(shown_at(999, 0.1).is_empty());
        assert_eq!(shown_at(1_000, 0.1), [0]);
        assert_eq!(shown_at(1_300, 0.1), [1, 0]);
        assert_eq!(shown_at(1_500, 0.1), [3, 2, 1]);
        assert!(shown_at(2_900, 0.1).is_empty());
    }

    #[test]
    fn a_fast_run_leaves_time_to_read() {
        assert_eq!(shown_at(2_900, 1.0), [3, 2, 1]);
    }
}
