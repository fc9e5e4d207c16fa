//! The state of a long move: the cursor approaches a time whose state takes long to compute.

pub mod update;
pub mod verify;

use crate::share::stamp::Expected;
use kernel::time::Time;

/// The state of a long move.
#[derive(Clone, Debug, Default)]
pub struct LongSeek {
    /// The timestamp of its first animation frame.
    began_ms: Option<f64>,
    /// The digest that was recorded for the target time, and the edition of the run that it
    /// applies to.
    promised: Option<(u32, Time, Expected)>,
}

impl LongSeek {
    /// A move to a time. Its end is compared with the link's digest, if there is one.
    pub fn to(goal: Option<Time>, edition: u32, stamp: Option<Expected>) -> LongSeek {
        let promised = goal.zip(stamp).map(|(goal, stamp)| (edition, goal, stamp));
        LongSeek { began_ms: None, promised }
    }
}
