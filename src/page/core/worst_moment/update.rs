//! Offers the search, starts it, and shows its result.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::pane::Pane;
use crate::workers::messages::WorstMoment;
use crate::workers::pool::{Job, WorkerPool};
use crate::worst_moment::command::WorstMomentCommand;
use crate::worst_moment::{Question, WorstMomentSearch};
use kernel::action::{Action, Timed};
use kernel::time::Time;
use run::faults::is_fault;
use std::rc::Rc;

impl Pane {
    /// The latest fault before the cursor with its index, if it is the user's own and can be moved by itself.
    pub fn movable_fault(&self) -> Option<(usize, &Action)> {
        let actions = &self.session.scenario().setup.actions;
        let past = &actions[..actions.partition_point(|timed| timed.at <= self.session.now())];
        let model = self.session.run().fault_model();
        let index = past.iter().rposition(|timed| is_fault(timed, &model))?;
        let Timed { at, action } = &past[index];

        let is_own = self.narration.script.as_ref().is_some_and(|script| script.changed_at <= *at);
        let is_alone =
            !past[..index].iter().any(|timed| timed.at == *at && is_fault(timed, &model));
        // The fault of one message or timer has no other moment.
        let is_tied = matches!(
            action,
            Action::Drop(_)
                | Action::Delay(..)
                | Action::Duplicate(_)
                | Action::Deliver(_)
                | Action::Fire(..)
        );
        (is_own && is_alone && !is_tied).then_some((index, action))
    }

    /// The label of the button, if there is such a fault.
    pub fn worst_moment_label(&self) -> Option<String> {
        let (_, fault) = self.movable_fault()?;
        Some(format!("Same {}, worst moment", search::moments::noun(fault)))
    }
}

impl Model {
    /// Carries out a command of the search; true if the page has to be rendered.
    pub(crate) fn execute_worst_moment(&mut self, command: WorstMomentCommand) -> bool {
        let WorstMomentCommand::Workers(event) = command else {
            let pane = self.panes.active();
            let Some((fault, _)) = pane.movable_fault() else { return false };
            let scenario = Rc::clone(pane.session.scenario());
            let question = Question { scenario, fault, is_asked: false, answer: None };
            self.worst_moment = Some(WorstMomentSearch { pool: WorkerPool::default(), question });
            self.emit(Effect::StartWorkers(Job::Moments, 1));
            return true;
        };

        let Some(WorstMomentSearch { pool, question }) = &mut self.worst_moment else {
            return false;
        };
        self.effects.append(&mut pool.drive(Job::Moments, question, event));
        let Some(answer) = question.answer.take() else { return false };

        // The user may have changed the run or left it meanwhile.
        let (asked, shown) = (&question.scenario, self.panes.active().session.scenario());
        let is_current =
            asked.pattern.info.id == shown.pattern.info.id && asked.setup == shown.setup;
        let fault = question.fault;
        self.worst_moment = None;
        self.emit(Effect::DismissWorkers(Job::Moments));
        match answer {
            Ok(found) if is_current => self.show_worst_moment(fault, &found),
            Ok(_) => {}
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
        true
    }

    fn show_worst_moment(&mut self, fault: usize, found: &WorstMoment) {
        let Some((moment, judged_at)) = found.times else {
            return self.notify(Notice::info(&found.sentence, None));
        };
        if !self.edit(Edit::Retime(fault, Time(moment))) {
            return;
        }

        // The sentence is about the harm at this time, which an earlier frame would not show yet.
        if self.panes.active().session.now() < Time(judged_at) {
            let was_playing = self.playback.playing;
            self.seek(Time(judged_at));
            self.set_playing(was_playing);
        }
        self.notify(Notice::info(&found.sentence, Some(("Undo", Command::Undo))));
    }
}
