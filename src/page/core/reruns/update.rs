//! Starts and stops reruns in workers, and opens their results.

use crate::command::Edit;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::reruns::command::RerunsCommand;
use crate::reruns::{Question, Reruns, violated};
use crate::workers::pool::{Job, WorkerEvent, WorkerPool};
use std::rc::Rc;

impl Model {
    /// Drops the answer if the open scenario is no longer one that it is about.
    pub fn drop_outdated_reruns(&mut self) {
        let open = self.panes.active().session.scenario();
        if self.search.reruns.as_ref().is_some_and(|reruns| !reruns.is_about(open)) {
            self.execute_reruns(RerunsCommand::Stop);
        }
    }

    /// Carries out a command about repeated runs; true if the page has to be rendered.
    pub fn execute_reruns(&mut self, command: RerunsCommand) -> bool {
        match command {
            RerunsCommand::Ask(question) => {
                let session = &self.panes.active().session;
                let scenario = session.scenario();
                let reruns = match question {
                    Question::Map => Reruns::map(scenario),
                    Question::When => match violated(&session.frame().properties) {
                        Some((property, at)) => Ok(Reruns::when(scenario, property.id, at)),
                        None => Err("No property is violated at this time".into()),
                    },
                };
                match reruns {
                    Ok(reruns) => {
                        self.emit(Effect::StartWorkers(Job::Reruns, reruns.left()));
                        self.search_panel().reruns = Some(reruns);
                    }
                    Err(sentence) => self.notify(Notice::alert(sentence)),
                }
            }
            RerunsCommand::Stop => {
                self.search_panel().reruns = None;
                self.emit(Effect::DismissWorkers(Job::Reruns));
            }
            RerunsCommand::Open(index) => {
                let reruns = self.search.reruns.as_ref();
                let cell = reruns.and_then(|it| it.cells.get(index));
                if let Some(scenario) = cell.map(|it| Rc::clone(&it.scenario)) {
                    self.edit(Edit::Adopt("Another load".into(), scenario));
                }
            }
            RerunsCommand::Workers(event) => {
                let Some(reruns) = &mut self.search_panel().reruns else { return false };
                if let WorkerEvent::Started(ids) = event {
                    reruns.pool = Some(WorkerPool::starting(ids));
                    return false;
                }
                let Some(mut pool) = reruns.pool.take() else { return false };
                let mut effects = pool.drive(Job::Reruns, reruns, event);
                if reruns.left() == 0 {
                    effects.push(Effect::DismissWorkers(Job::Reruns));
                } else {
                    reruns.pool = Some(pool);
                }
                self.effects.append(&mut effects);
            }
        }
        true
    }
}
