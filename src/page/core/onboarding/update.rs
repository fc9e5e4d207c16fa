//! Guides new users: hints for what to try, and a tour of the page.
//!
//! A hint is shown over the stage until the user has done what it suggests; then comes the next
//! one. After the last, there are no more hints. The tour points at five places of the page. A step
//! ends when the user has done it or skips it. Neither blocks the rest of the page.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::onboarding::command::{GuideCommand, OnboardingStep};
use crate::onboarding::{STEPS, TOUR};
use crate::panels::tab::Tab;
use crate::storage::settings;
use kernel::action::Action;

impl Model {
    /// Carries out a command for the tour.
    pub fn guide(&mut self, act: GuideCommand) {
        match act {
            GuideCommand::Start => self.point_at_step(0, true),
            GuideCommand::Point(step) => self.point_at_step(step, false),
            GuideCommand::Next => match self.guide.step {
                Some((at, true)) if at + 1 < STEPS.len() => self.point_at_step(at + 1, true),
                Some(_) | None => self.guide.step = None,
            },
            GuideCommand::Leave => self.guide.step = None,
            GuideCommand::Done(step) => self.did(step),
        }
    }

    /// Leaves the tour; false if it is not open.
    pub fn leave_tour(&mut self) -> bool {
        self.guide.step.take().is_some()
    }

    /// Checks whether a command is something that the page suggests.
    pub fn watch_steps(&mut self, command: &Command) {
        let now = self.panes.active().session.now();
        let step = match command {
            Command::Edit(Edit::Act(Action::Partition(_) | Action::Cut(_))) => {
                OnboardingStep::Partitioned
            }
            Command::Edit(Edit::Act(Action::Heal(_))) | Command::Heal => OnboardingStep::Healed,
            Command::StepBack | Command::PreviousMoment | Command::SeekBy(_, false) => {
                OnboardingStep::WentBack
            }
            Command::Seek(to) if *to < now => OnboardingStep::WentBack,
            Command::Show(_) | Command::Tab(Tab::Watch) => OnboardingStep::LookedAtProperties,
            Command::Share => OnboardingStep::Shared,
            _ => return,
        };
        self.did(step);
    }

    fn did(&mut self, step: OnboardingStep) {
        if self.guide.done.take(step) {
            self.ask(Effect::Store(settings::GUIDE, self.guide.done.write()));
        }
        // Doing what a step of the tour suggests completes it.
        if let Some((at, _)) = self.guide.step
            && STEPS[at].step == step
        {
            self.guide(GuideCommand::Next);
        }
    }

    fn point_at_step(&mut self, at: usize, all: bool) {
        // Opens the tab, so that the tour can point at the properties.
        if STEPS[at].step == OnboardingStep::LookedAtProperties {
            self.did(OnboardingStep::LookedAtProperties);
            self.tab = Tab::Watch;
        }
        if self.guide.step.replace((at, all)).is_none() {
            self.ask(Effect::Focus(TOUR.into()));
        }
    }
}
