//! "Same cut, worst moment": a worker tries the user's latest fault at its other moments ([`search::moments`]), and the
//! page moves the fault to the worst one.

pub mod command;
mod update;

use crate::workers::messages::{Request, Response, WorstMoment};
use crate::workers::pool::{JobState, WorkerPool};
use scenario::Scenario;
use std::rc::Rc;

/// A search in progress.
pub struct WorstMomentSearch {
    pool: WorkerPool,
    question: Question,
}

struct Question {
    scenario: Rc<Scenario>,
    /// The index of the fault among its actions.
    fault: usize,
    is_asked: bool,
    answer: Option<Result<WorstMoment, String>>,
}

impl JobState for Question {
    fn ask(&mut self, _: u32) -> Option<Request> {
        let is_due = !std::mem::replace(&mut self.is_asked, true);
        is_due.then(|| Request::Moments { fault: self.fault, text: self.scenario.to_text() })
    }

    fn receive(&mut self, _: u32, response: Response) -> bool {
        match response {
            Response::Moments(None) => return false,
            Response::Moments(Some(found)) => self.answer = Some(Ok(found)),
            Response::Refused(sentence) => self.answer = Some(Err(sentence)),
            _ => {}
        }
        true
    }

    fn lose(&mut self, _: u32, _: &str) {
        // The page itself takes the place of the worker.
        self.is_asked = false;
    }
}
