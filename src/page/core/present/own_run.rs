//! The slides of a run that no story tells: its numbered list, and then the sentence that says how it has ended.

use export::list::Account;
use kernel::time::{Duration, Time};
use observer::Story;
use review::why::Chain;
use run::Sim;
use scenario::{Note, Scenario};
use view::explanation::Explanation;

/// The most records that are computed beyond the cursor, because that blocks the page.
const RECORDS: u32 = 262_144;

/// What the slides say from a time on.
pub fn sentences(
    scenario: &Scenario,
    from: Time,
    sim: &dyn Sim,
    chain: Option<&Chain>,
) -> Vec<Note> {
    let (explanation, last) = ending(scenario, sim, chain);
    let numbered = (1..).zip(explanation.events).filter(|(_, event)| event.at >= from);
    let slide = |(number, event): (usize, view::explanation::Event)| {
        // The numbers on a design are those of its request.
        let number = if sim.language().is_some() { String::new() } else { format!("{number}. ") };
        let text = number + event.sentence.trim_end_matches('.');
        Note { at: event.at, node: None, text }
    };
    numbered.map(slide).chain(last).collect()
}

/// The list at the end of a run, and the line below its headline there.
pub(crate) fn ending(
    scenario: &Scenario,
    sim: &dyn Sim,
    chain: Option<&Chain>,
) -> (Explanation, Option<Note>) {
    // A cursor that reaches the very end makes the run longer. A copy that reaches a limit is valid up to there.
    let mut copy = sim.fork();
    let _ = copy.seek_bounded(scenario.until - Duration::millis(1), RECORDS);

    let story = Story::tested(&*copy, &copy.assess());
    let Account { list, reason, .. } = export::list::with_chain(scenario, &*copy, &story, chain);
    (list, reason.map(|text| Note { at: copy.now(), node: None, text }))
}
