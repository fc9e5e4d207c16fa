//! Hints for new users, and the tour. This module uses no browser.

pub mod command;
pub mod update;

use crate::onboarding::command::OnboardingStep;

/// The steps, each with the letter under which it is stored.
const LETTERS: [(OnboardingStep, char); 6] = [
    (OnboardingStep::Partitioned, 'p'),
    (OnboardingStep::Healed, 'h'),
    (OnboardingStep::LookedAtProperties, 'l'),
    (OnboardingStep::WentBack, 'b'),
    (OnboardingStep::Searched, 's'),
    (OnboardingStep::Shared, 'u'),
];

/// A hint over the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The step that makes the hint disappear.
    pub step: OnboardingStep,
    /// The text of the hint.
    pub text: &'static str,
    /// The step of the tour that points at the place, if there is one.
    pub points_at: Option<usize>,
}

/// The hints, in their order.
const HINTS: [Hint; 4] = [
    Hint {
        step: OnboardingStep::Partitioned,
        text: "Drag a node away to partition the network.",
        points_at: None,
    },
    Hint {
        step: OnboardingStep::Healed,
        text: "Drag the nodes back together, or click the line between them, to heal the partition.",
        points_at: None,
    },
    Hint {
        step: OnboardingStep::LookedAtProperties,
        text: "Do all properties hold? Each one is checked after every event.",
        points_at: Some(1),
    },
    Hint {
        step: OnboardingStep::Shared,
        text: "Send someone a link: it opens this run at this moment.",
        points_at: Some(4),
    },
];

/// A place on the page that the tour points at.
pub struct TourStep {
    /// The step that the user should do there.
    pub step: OnboardingStep,
    /// A few words.
    pub title: &'static str,
    /// What to try, and why.
    pub text: &'static str,
    /// The text for users without a pointer, if it differs.
    pub keys: &'static str,
    /// Selectors of the place; the first one that is on the page counts.
    pub selectors: &'static [&'static str],
}

/// The id of the box with a step of the tour.
pub const TOUR: &str = "tour";

/// The steps of the tour.
pub const STEPS: [TourStep; 5] = [
    TourStep {
        step: OnboardingStep::Partitioned,
        title: "Pull the cluster apart",
        text: "Drag this node away from the others. This partitions the network, and messages across the line are lost.",
        keys: "By keyboard: Enter on the node, then Isolate.",
        selectors: &["#stage [data-state-name=\"Leader\"]", "#stage [data-node]", "#stage"],
    },
    TourStep {
        step: OnboardingStep::LookedAtProperties,
        title: "See which properties hold",
        text: "Each line is a property, checked after every event. If one is violated, the line says when and why.",
        keys: "",
        selectors: &["[aria-label=\"Properties\"]", "#tab-Watch"],
    },
    TourStep {
        step: OnboardingStep::WentBack,
        title: "Go back in time",
        text: "Drag along the timeline. The run is deterministic. If you change its past, the result becomes a new branch.",
        keys: "By keyboard: the comma steps back.",
        selectors: &["#timeline"],
    },
    TourStep {
        step: OnboardingStep::Searched,
        title: "Try to break it",
        text: "A search tries hundreds of runs with random faults, and shows the smallest one that violates a property.",
        keys: "",
        selectors: &["#tab-Test", "#faults-button"],
    },
    TourStep {
        step: OnboardingStep::Shared,
        title: "Share the moment",
        text: "The link contains the whole scenario: everyone who opens it sees this run at this moment.",
        keys: "By keyboard: S.",
        selectors: &["#share"],
    },
];

/// The steps that the user has done, as bits in the order of `LETTERS`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OnboardingSteps(u8);

impl OnboardingSteps {
    /// Reads the stored letters. Unknown letters are ignored.
    pub fn read(text: &str) -> OnboardingSteps {
        let mut steps = OnboardingSteps::default();
        for (step, letter) in LETTERS {
            if text.contains(letter) {
                steps.take(step);
            }
        }
        steps
    }

    /// The letters to be stored.
    pub fn write(self) -> String {
        LETTERS.iter().filter(|(step, _)| self.has(*step)).map(|(_, letter)| letter).collect()
    }

    /// Whether it was done.
    pub fn has(self, step: OnboardingStep) -> bool {
        self.0 & bit(step) != 0
    }

    /// Marks a step as done; false if it was done before.
    pub fn take(&mut self, step: OnboardingStep) -> bool {
        let known = self.has(step);
        self.0 |= bit(step);
        !known
    }

    /// The next hint, depending on whether the network is partitioned.
    pub fn hint(self, partitioned: bool) -> Option<Hint> {
        HINTS.into_iter().find(|hint| {
            // Healing is only suggested while there is a partition.
            !self.has(hint.step) && (hint.step != OnboardingStep::Healed || partitioned)
        })
    }
}

fn bit(step: OnboardingStep) -> u8 {
    1 << LETTERS.iter().position(|(it, _)| *it == step).unwrap_or(0)
}

/// The state of hints and the tour.
pub struct Onboarding {
    /// The steps that the user has done.
    done: OnboardingSteps,
    /// The index of the current step of the tour, and whether the tour continues after it.
    step: Option<(usize, bool)>,
}

impl Onboarding {
    /// The state from what was stored.
    pub fn read(stored: Option<&str>) -> Onboarding {
        let done = OnboardingSteps::read(stored.unwrap_or_default());
        Onboarding { done, step: None }
    }

    pub fn done(&self) -> OnboardingSteps {
        self.done
    }

    pub fn step(&self) -> Option<(usize, bool)> {
        self.step
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hints_appear_one_by_one_and_then_end() {
        let mut steps = OnboardingSteps::default();
        assert_eq!(steps.hint(false).map(|it| it.step), Some(OnboardingStep::Partitioned));
        steps.take(OnboardingStep::Partitioned);
        assert_eq!(steps.hint(true).map(|it| it.step), Some(OnboardingStep::Healed));
        assert_eq!(
            steps.hint(false).map(|it| it.step),
            Some(OnboardingStep::LookedAtProperties),
            "it was taken back"
        );
        steps.take(OnboardingStep::Healed);
        assert_eq!(steps.hint(true).map(|it| it.step), Some(OnboardingStep::LookedAtProperties));
        steps.take(OnboardingStep::LookedAtProperties);
        assert_eq!(steps.hint(true).map(|it| it.step), Some(OnboardingStep::Shared));
        steps.take(OnboardingStep::Shared);
        assert_eq!(steps.hint(true), None);
    }

    #[test]
    fn the_done_steps_are_stored_and_read() {
        let mut steps = OnboardingSteps::default();
        for (count, (step, _)) in LETTERS.into_iter().enumerate() {
            assert!(steps.take(step));
            assert!(!steps.take(step));
            assert_eq!(steps.write().len(), count + 1);
            assert_eq!(OnboardingSteps::read(&steps.write()), steps);
        }
        assert_eq!(OnboardingSteps::read("xyz"), OnboardingSteps::default());
    }

    #[test]
    fn every_hint_that_points_points_at_where_it_is_done() {
        for hint in HINTS {
            assert!(hint.points_at.is_none_or(|step| STEPS[step].step == hint.step));
        }
    }
}
