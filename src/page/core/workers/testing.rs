//! Workers for tests of jobs.

use crate::workers::messages::{decode, encode};
use crate::workers::pool::JobState;
use crate::workers::task::Task;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt::Debug;

/// A message as the other end reads it, which has to be as it was sent.
pub fn transmit<T: Serialize + DeserializeOwned + PartialEq + Debug>(message: T) -> T {
    assert_eq!(decode(&encode(&message)).as_ref(), Some(&message));
    message
}

/// Lets so many workers take turns, each with the smallest portion of work, until the job has no more.
pub fn finish(job: &mut dyn JobState, workers: u32) {
    let begin = |request| Task::begin(transmit(request)).expect("a valid request");
    let mut tasks: Vec<Option<Task>> = (0..workers).map(|_| None).collect();
    let mut is_busy = true;
    while std::mem::take(&mut is_busy) {
        for (worker, slot) in (0..).zip(&mut tasks) {
            let Some(mut task) = slot.take().or_else(|| job.ask(worker).map(begin)) else {
                continue;
            };
            let is_idle = job.receive(worker, transmit(task.work(&|| true)));
            assert_eq!(is_idle, task.is_done());
            *slot = (!is_idle).then_some(task);
            is_busy = true;
        }
    }
}
