//! The sentence that the caption line has while no caption of a story holds.

use crate::session::Session;
use kernel::time::Time;
use observer::Story;
use view::narration;

/// While the run plays, the sentence of a figure stays for this wall time in milliseconds, so that it can be read.
const STEADY_MS: f64 = 1_500.0;

/// Otherwise the state is looked at in this interval.
const POLL_MS: f64 = 200.0;

/// A sentence about the state of a run.
#[derive(Default)]
pub struct Live {
    text: String,
    /// The edition of the run, and the time and the number of records that the sentence is about.
    moment: Option<(u32, Time, u32)>,
    /// The timestamp until which it stays.
    steady_until_ms: f64,
    /// Whether it was made at rest, when the story is exact.
    is_exact: bool,
}

impl Live {
    /// The sentence. `playing_ms` is the timestamp while the run plays; on pause the sentence is exact.
    pub fn sentence(
        &mut self,
        session: &mut Session,
        story: Option<&Story>,
        playing_ms: Option<f64>,
    ) -> &str {
        let moment = (session.edition(), session.now(), session.frame().records);
        let is_steady = self.moment.is_some_and(|it| it.0 == moment.0)
            && playing_ms.is_some_and(|it| it < self.steady_until_ms);
        let is_outdated = self.moment != Some(moment) || playing_ms.is_none() && !self.is_exact;
        if is_outdated && !is_steady {
            let figure = session.figure();
            let reason =
                story.and_then(|story| narration::reason(story, session.run(), figure.as_deref()));
            let has_faults = story.is_some_and(|story| !story.attribution.faults.is_empty());
            // A user's own design needs no introduction.
            let is_own = session.info().id == crate::design::DESIGN;
            let summary = if has_faults || is_own { "" } else { session.info().summary };
            let text = reason.unwrap_or_else(|| summary.into());

            // A cause must not lag behind its headline.
            let stays_ms = if text == self.text || has_faults { POLL_MS } else { STEADY_MS };
            self.steady_until_ms = playing_ms.map_or(0.0, |now_ms| now_ms + stays_ms);
            (self.text, self.moment) = (text, Some(moment));
            self.is_exact = playing_ms.is_none();
        }
        &self.text
    }
}
