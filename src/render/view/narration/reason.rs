//! The line below a headline, which says what reruns have shown of a story's faults.
//!
//! ```text
//! Because the router is down. It made no difference to this that the controller was paused for 2 s
//! ```
//!
//! Until the reruns are in, it only states the faults. A run without any gets the sentence of its figure.

use kernel::prose;
use kernel::time::Time;
use observer::Story;
use observer::story::{Attribution, Cause};
use pattern::figure::Figure;
use run::Sim;
use run::faults::injected::{Fault, describe};

/// A phone has three lines for this many words.
const WORDS_MAX: usize = 26;

/// The line, with the labels of nodes and without its last full stop. `None` if nothing is known.
pub fn reason(story: &Story, sim: &dyn Sim, figure: Option<&Figure>) -> Option<String> {
    let sentences = match &story.attribution.faults[..] {
        [] => {
            vec![figure.map(|figure| figure.cause.as_ref().unwrap_or(&figure.sentence))?.to_owned()]
        }
        _ => of_faults(story, sim, figure),
    };
    let sentences = sentences
        .iter()
        .map(|sentence| sim.labels().sentence(&prose::sentence_case(sentence, sim.names())));
    Some(Vec::from_iter(sentences).join(". ")).filter(|line| !line.is_empty())
}

/// The line for a cause that a review's experiments have confirmed, after the one fault that it needs. `steps` are the times of
/// the chain of causes, which begins with the needed faults.
pub fn tested_reason(story: &Story, sim: &dyn Sim, cause: &str, steps: &[Time]) -> String {
    let mut needed = story.attribution.faults.clone();
    needed.retain(|fault| {
        steps.split_last().is_some_and(|(_, before)| before.contains(&fault.from()))
    });
    let with_fault = format!("{}; {cause}", describe(sim, &needed, &|_| false));
    if needed.len() == 1 && is_short(&with_fault) {
        with_fault
    } else {
        format!("This is because {cause}")
    }
}

fn is_short(line: &str) -> bool {
    line.split(' ').count() <= WORDS_MAX
}

/// Our own first words have their capitals here: later, “it” could be taken for a block of that name.
fn of_faults(story: &Story, sim: &dyn Sim, figure: Option<&Figure>) -> Vec<String> {
    let Attribution { faults, cause, harmless, is_exact, masked } = &story.attribution;
    // “n0 was down” cannot be both the cause and harmless, so faults that look alike get their times.
    let clause = |some: &[Fault]| {
        let others = || faults.iter().filter(|other| !some.contains(other));
        describe(sim, some, &|fault| others().any(|other| other.resembles(fault)))
    };

    let blamed = story.faults();
    let obstacle = story
        .obstacle
        .filter(|_| story.is_unserved() && blamed.iter().all(|fault| fault.until.is_none()));
    let mut sentences = vec![match (cause, blamed.len()) {
        (Cause::Unknown, _) => clause(faults),
        (Cause::NoFault, _) => {
            format!("This happens without the {} too", prose::noun(faults.len(), "fault"))
        }
        (Cause::AnyOf(_), 2) => format!("{}; either alone is enough", clause(blamed)),
        (Cause::AnyOf(_), count @ 3..) => {
            format!("{}; any of the {count} is enough", clause(blamed))
        }
        _ => format!(
            "Because {}{}",
            clause(blamed),
            obstacle.map(|obstacle| format!(", {obstacle}")).unwrap_or_default()
        ),
    }];
    if !masked.is_empty() {
        sentences
            .push(format!("Without that, there would still be harm because {}", clause(masked)));
    }

    let fits = |sentences: &[String], next: &str| {
        is_short(&sim.labels().sentence(&format!("{} {next}", sentences.join(" "))))
    };
    if !harmless.is_empty() && *cause != Cause::NoFault {
        let lasts = harmless.iter().any(|fault| fault.until.is_none());
        let makes = if lasts { "makes" } else { "made" };
        let amount = if *is_exact { "no" } else { "little" };
        let named = format!("It {makes} {amount} difference to this that {}", clause(harmless));
        let are_all_others = blamed.len() + masked.len() + harmless.len() == faults.len();
        sentences.push(match fits(&sentences, &named) || !are_all_others {
            true => named,
            false => format!(
                "The other {} made {amount} difference to this",
                prose::noun(harmless.len(), "fault")
            ),
        });
    }

    // A fault that is neither needed nor harmless has changed something else.
    let mut rest = faults.clone();
    rest.retain(|fault| ![blamed, masked, harmless].iter().any(|told| told.contains(fault)));
    if !rest.is_empty() && *cause != Cause::NoFault {
        sentences.push(format!("Meanwhile {}, but that is not the cause", clause(&rest)));
    }

    // What the state of the run adds: how its violation came about, or that a leader does not know that it was replaced.
    let mechanism = figure
        .and_then(|figure| figure.cause.as_deref())
        .filter(|_| story.violated().is_some_and(|broken| !broken.is_past()));
    let deposed = story.result.as_ref().and_then(|result| result.deposed);
    let deposed =
        deposed.map(|node| format!("{} still believes it is the leader", sim.names().of(node)));
    sentences.extend(mechanism.map(String::from).or(deposed).filter(|next| fits(&sentences, next)));
    sentences
}
