//! The sentence that the caption line has while no caption of a story holds.

use crate::session::Session;
use kernel::time::Time;
use view::narration;

/// While the run plays, a sentence stays for this wall time in milliseconds, so that it can be read.
const STEADY_MS: f64 = 1_500.0;

/// After that, the state is looked at in this interval.
const POLL_MS: f64 = 200.0;

/// A sentence about the state of a run.
#[derive(Default)]
pub struct Live {
    text: String,
    /// The edition of the run, and the time and the number of records that the sentence is about.
    moment: Option<(u32, Time, u32)>,
    /// The timestamp until which it stays.
    steady_until_ms: f64,
}

impl Live {
    /// The sentence. `playing_ms` is the timestamp while the run plays; on pause the sentence is exact.
    pub fn sentence(&mut self, session: &mut Session, playing_ms: Option<f64>) -> &str {
        let moment = (session.edition(), session.now(), session.frame().records);
        let is_steady = self.moment.is_some_and(|it| it.0 == moment.0)
            && playing_ms.is_some_and(|it| it < self.steady_until_ms);
        if self.moment != Some(moment) && !is_steady {
            let text = describe(session);
            let stays_ms = if text == self.text { POLL_MS } else { STEADY_MS };
            let steady_until_ms = playing_ms.map_or(0.0, |it| it + stays_ms);
            *self = Live { text, moment: Some(moment), steady_until_ms };
        }
        &self.text
    }
}

/// Why the run is as it is, or else what the pattern is.
fn describe(session: &mut Session) -> String {
    let figure = session.figure();
    let design = session.architecture().map(|design| &**design);
    let results = session.assessments();
    let reason =
        narration::reason(session.scenario(), session.run(), results, figure.as_deref(), design);
    reason.unwrap_or_else(|| session.info().summary.into())
}
