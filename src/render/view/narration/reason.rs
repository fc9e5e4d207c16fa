//! What stands below a headline: its faults as a list, and one sentence of how it came about.

use kernel::prose;
use kernel::time::Time;
use observer::Story;
use observer::story::Mark;
use pattern::figure::Figure;
use run::Sim;
use run::faults::Kind;
use run::faults::injected::{describe, name};

/// Of more faults than this, the latest are listed.
const LISTED_MAX: usize = 6;

/// An item of that list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chip {
    /// Its index among the story's faults.
    pub fault: usize,
    /// With the labels of nodes: `Bank slow, 2 s to 5 s`.
    pub text: String,
    /// How that begins, without the times: `Bank slow`.
    pub name: String,
    pub mark: Option<Mark>,
    /// Whether it lasts until it is repaired, unlike the loss of one message.
    pub has_length: bool,
}

pub fn chips(story: &Story, sim: &dyn Sim) -> Vec<Chip> {
    let faults = &story.attribution.faults;
    let chip = |fault: usize| Chip {
        fault,
        text: sim.labels().capital(&describe(sim, &faults[fault])),
        name: sim.labels().capital(&name(sim, &faults[fault])),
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
    let labels = sim.labels();
    let cause = figure.and_then(|figure| figure.cause.as_deref());
    let shown = if story.attribution.faults.is_empty() {
        cause.or(figure.map(|figure| &*figure.sentence))
    } else {
        let is_lasting = story.faults().iter().all(|fault| fault.until.is_none());
        if story.violated().is_some_and(|broken| !broken.is_past()) && cause.is_some() {
            cause
        } else if story.is_unserved() && is_lasting {
            story.obstacle
        } else {
            None
        }
    };
    let deposed = story.result.as_ref().and_then(|result| result.deposed);
    let belief = |node| format!("{} still believes it is the leader", labels.nouns().of(node));

    let said = story.mechanism(sim).or(shown.map(|it| labels.phrase(it))).or(deposed.map(belief))?;
    (!said.is_empty()).then(|| labels.capital(&said))
}

/// The cause that a review's experiments have confirmed. It is in the present tense, and only about the violation at a time.
pub fn tested_reason(cause: &str, at: Time) -> String {
    format!("Why it broke at {}: {cause}", prose::clock(at))
}
