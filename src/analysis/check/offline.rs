//! Applies a check of complete histories to a run, by repeating it after every response. This is
//! for guarantees that have no incremental checker.
//!
//! The total time is at least quadratic in the length of the history, which is acceptable for short
//! runs. [`super::online`] is for long histories.

use std::fmt;

use super::history::Operation;
use super::unique_writes::Anomaly;
use kernel::history as simulated;
use kernel::history::HistoryChecker;
use kernel::ids::{OpId, RecordId};
use kernel::verdicts::CheckFailure;

/// A check of a complete history.
pub type OfflineCheck = fn(&[Operation]) -> Result<(), Anomaly>;

/// A checker that stores the history of a run, and checks all of it after every response.
#[derive(Clone)]
pub struct OfflineChecker {
    check: OfflineCheck,
    operations: Vec<simulated::Operation>,
}

impl OfflineChecker {
    /// Creates a checker for a new run.
    pub fn new(check: OfflineCheck) -> OfflineChecker {
        OfflineChecker { check, operations: Vec::new() }
    }
}

impl HistoryChecker for OfflineChecker {
    fn invoke(&mut self, _: OpId, operation: &simulated::Operation) {
        self.operations.push(operation.clone());
    }

    fn complete(&mut self, _: OpId, operation: &simulated::Operation) -> Result<(), CheckFailure> {
        let asked = self.operations.iter_mut().rev().find(|it| it.invoked == operation.invoked);
        if let Some(asked) = asked {
            asked.answer = operation.answer.clone();
        }
        let history = super::history::of_run(&self.operations);
        (self.check)(&history).map_err(|anomaly| CheckFailure {
            why: anomaly.sentence(&history, |process| format!("client {process}")),
            blame: anomaly.blame.iter().map(|index| RecordId(history[*index].invoked)).collect(),
        })
    }

    fn another(&self) -> Box<dyn HistoryChecker> {
        Box::new(self.clone())
    }
}

impl fmt::Debug for OfflineChecker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Whole").field("heard", &self.operations).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session;
    use crate::session::Guarantee;
    use crate::unique_writes::UniqueWrites;
    use kernel::history::{Call, Key, Outcome};
    use kernel::ids::NodeId;

    fn read_your_writes(history: &[Operation]) -> Result<(), Anomaly> {
        // A history without unique writes cannot be checked, and passes.
        let Ok(history) = UniqueWrites::of(history) else { return Ok(()) };
        let older = |a, b| history.answered_before(a, b);
        session::check_history(Guarantee::ReadYourWrites, &history, older)
    }

    #[test]
    fn a_response_is_checked_when_it_arrives_and_the_records_are_blamed() {
        let mut checker = OfflineChecker::new(read_your_writes);
        let ask = |call, invoked| simulated::Operation {
            client: NodeId(5),
            call,
            invoked: RecordId(invoked),
            answer: None,
        };
        let mut tell = |asked: simulated::Operation, seen| {
            checker.invoke(OpId(0), &asked);
            let answer = Some((RecordId(asked.invoked.0 + 2), Outcome::Done(seen)));
            checker.complete(OpId(0), &simulated::Operation { answer, ..asked })
        };
        assert_eq!(tell(ask(Call::Write(Key(b'x'), 1), 10), None), Ok(()));
        assert_eq!(tell(ask(Call::Read(Key(b'x')), 20), Some(1)), Ok(()));
        let reason =
            "write 1 of x by client 5 is missing from read nil of x by client 5".to_string();
        let suspicion = CheckFailure { why: reason, blame: vec![RecordId(10), RecordId(30)] };
        assert_eq!(tell(ask(Call::Read(Key(b'x')), 30), None), Err(suspicion));
    }
}
