//! What stands below a headline: its faults as a list, and one sentence of how it came about.

use kernel::prose;
use observer::Story;
use observer::story::Mark;
use pattern::figure::Figure;
use run::Sim;
use run::faults::Kind;
use run::faults::injected::describe;

/// Of more faults than this, the latest are listed.
const LISTED_MAX: usize = 6;

/// An item of that list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chip {
    /// Its index among the story's faults.
    pub fault: usize,
    /// With the labels of nodes: `Bank was slow, 2 s to 5 s`.
    pub text: String,
    pub mark: Option<Mark>,
    /// Whether it lasts until it is repaired, unlike the loss of one message.
    pub has_length: bool,
}

pub fn chips(story: &Story, sim: &dyn Sim) -> Vec<Chip> {
    let faults = &story.attribution.faults;
    let chip = |fault: usize| Chip {
        fault,
        text: sentence(&describe(sim, &faults[fault]), sim),
        mark: story.attribution.marks[fault],
        has_length: faults[fault].episodes.iter().all(|it| it.kind != Kind::Momentary),
    };
    (faults.len().saturating_sub(LISTED_MAX)..faults.len()).map(chip).collect()
}

/// The chips as one line of text; `None` without faults.
pub fn faults(story: &Story, sim: &dyn Sim) -> Option<String> {
    Some(fault_lines(story, sim).join(" · ")).filter(|line| !line.is_empty())
}

/// The chips as a line each.
pub fn fault_lines(story: &Story, sim: &dyn Sim) -> Vec<String> {
    let chips = chips(story, sim);
    let earlier = chips.first().map(|chip| chip.fault).filter(|count| *count > 0);
    let earlier = earlier.map(|count| prose::count(count, "earlier fault"));
    let marked = chips.into_iter().map(|Chip { text, mark, .. }| match mark {
        Some(mark) => format!("{text} ({})", mark.word()),
        None => text,
    });
    earlier.into_iter().chain(marked).collect()
}

/// The sentence, with the labels of nodes and without its full stop. A run without faults gets that of its figure.
pub fn reason(story: &Story, sim: &dyn Sim, figure: Option<&Figure>) -> Option<String> {
    let cause = figure.and_then(|figure| figure.cause.clone());
    let said = if story.attribution.faults.is_empty() {
        let shown = || cause.or_else(|| Some(figure?.sentence.clone()));
        story.mechanism(sim).or_else(shown)
    } else {
        let is_lasting = story.faults().iter().all(|fault| fault.until.is_none());
        let obstacle = story.obstacle.filter(|_| story.is_unserved() && is_lasting);
        let is_violated = story.violated().is_some_and(|broken| !broken.is_past());
        let deposed = story.result.as_ref().and_then(|result| result.deposed);
        story
            .mechanism(sim)
            .or(cause.filter(|_| is_violated))
            .or(obstacle.map(String::from))
            .or(deposed
                .map(|node| format!("{} still believes it is the leader", sim.names().of(node))))
    };
    let said = said.or(story.example().map(String::from)).filter(|said| !said.is_empty())?;
    Some(sentence(&said, sim))
}

/// The sentence for a cause that a review's experiments have confirmed.
pub fn tested_reason(cause: &str) -> String {
    format!("This is because {cause}")
}

fn sentence(clause: &str, sim: &dyn Sim) -> String {
    sim.labels().sentence(&prose::sentence_case(clause, sim.names()))
}
