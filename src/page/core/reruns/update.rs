//! Has runs repeated by workers, and opens what they find.

use crate::command::Edit;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::reruns::command::RepeatsCommand;
use crate::reruns::{Question, Repeats, violated};
use crate::workers::pool::{Job, WorkerNews, WorkerPool};
use crate::workers::update::drive;
use std::rc::Rc;

impl Model {
    /// Carries out a command about repeated runs; true if the page has to be rendered.
    pub fn repeat(&mut self, command: RepeatsCommand) -> bool {
        match command {
            RepeatsCommand::Ask(question) => {
                let session = &self.panes.active().session;
                let scenario = session.scenario();
                let repeats = match question {
                    Question::Map => Repeats::map(scenario),
                    Question::When => match violated(&session.frame().properties) {
                        Some((property, at)) => Ok(Repeats::when(scenario, property.id, at)),
                        None => Err("No property is violated at this time".into()),
                    },
                };
                match repeats {
                    Ok(repeats) => {
                        self.ask(Effect::StartWorkers(Job::Repeats, repeats.left()));
                        self.search_panel().repeats = Some(repeats);
                    }
                    Err(sentence) => self.say(Notice::alert(sentence)),
                }
            }
            RepeatsCommand::Stop => {
                self.search_panel().repeats = None;
                self.ask(Effect::DismissWorkers(Job::Repeats));
            }
            RepeatsCommand::Open(index) => {
                let repeats = self.search.repeats.as_ref();
                let cell = repeats.and_then(|it| it.cells.get(index));
                if let Some(scenario) = cell.map(|it| Rc::clone(&it.scenario)) {
                    self.edit(Edit::Adopt("Another load".into(), scenario));
                }
            }
            RepeatsCommand::Workers(news) => {
                let Some(repeats) = &mut self.search_panel().repeats else { return false };
                if let WorkerNews::Started(numbers) = news {
                    repeats.pool = Some(WorkerPool::starting(numbers));
                    return false;
                }
                let Some(mut pool) = repeats.pool.take() else { return false };
                let mut effects = drive(&mut pool, Job::Repeats, repeats, news);
                if repeats.left() == 0 {
                    effects.push(Effect::DismissWorkers(Job::Repeats));
                } else {
                    repeats.pool = Some(pool);
                }
                self.effects.append(&mut effects);
            }
        }
        true
    }
}
