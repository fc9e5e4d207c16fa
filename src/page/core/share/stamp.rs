//! Compares a run with the digests in a link or in saved work, and says from when it differs.

use crate::notices::Notice;
use crate::session::Session;
use crate::share::releases::ReleaseOffer;
use kernel::REVISION;
use kernel::time::Time;
use scenario::checkpoints::Fingerprint;

/// What a run should be like.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expected {
    /// The recorded digests.
    pub fingerprint: Fingerprint,
    /// The fragment of the link that has them; `None` for saved work and files.
    pub link: Option<String>,
    /// Whether this is the second run of a comparison.
    pub second: bool,
}

impl Expected {
    /// Compares the run of a session, and flags the notes that may no longer be true. `arrived` says
    /// whether the cursor is at the recorded time. Returns what the user has to know.
    pub fn verify(self, session: &mut Session, arrived: bool) -> Option<Notice> {
        let Expected { fingerprint, link, second } = self;
        let engine = fingerprint.engine;
        // With the same engine, saved work only differs if somebody has edited the file.
        if link.is_none() && engine == REVISION {
            return None;
        }
        let stamp = fingerprint.stamp.filter(|_| arrived);
        let stamp_matches = stamp.map(|(_, digest)| digest == session.settle());
        let agreement = fingerprint.compare(session.scenario(), stamp_matches);
        let has_later_notes = session.scenario().notes.iter().any(|it| !agreement.covers(it.at));
        let finding = match (agreement.difference(), agreement.same_until) {
            (Some(difference), _) => difference,
            (None, _) if fingerprint.is_unverifiable() => "may differ".into(),
            (None, _) if engine == REVISION || link.is_none() || !has_later_notes => return None,
            (None, Some(same)) => {
                format!("is the same until {same} and cannot be checked after that")
            }
            (None, None) => "could not be checked".into(),
        };
        session.flag_notes_from(agreement.same_until.map_or(Time::ZERO, |same| Time(same.0 + 1)));
        let cause = match link {
            None => format!(
                "This scenario was saved with engine {engine}, this page has engine {REVISION}, and \
                 the run comes out differently."
            ),
            Some(_) if engine == REVISION => "This run differs from the one that was shared: the \
                                              link was edited, or Faultline has a bug."
                .into(),
            Some(_) => {
                format!(
                    "This link was made with engine {engine}, and this page has engine {REVISION}."
                )
            }
        };
        let run = if second { "The second run" } else { "The run" };
        let notes = match (has_later_notes, agreement.same_until) {
            (false, _) => String::new(),
            (true, None) => ", so its notes may no longer be true".into(),
            (true, Some(same)) => format!(", so notes after {same} may no longer be true"),
        };
        let text = format!("{cause} {run} {finding}{notes}");
        let release = link.filter(|_| engine != REVISION).map(|it| ReleaseOffer::new(engine, &it));
        Some(Notice { alert: agreement.differs_by.is_some(), release, ..Notice::alert(text) })
    }
}

/// Compares a session that was just opened. Returns a notice if there is one; or what is still
/// expected, if its time has not been reached yet.
pub fn compare(
    expected: Option<Expected>,
    session: &mut Session,
) -> (Option<Notice>, Option<Expected>) {
    match session.goal() {
        Some(_) => (None, expected),
        None => (expected.and_then(|it| it.verify(session, true)), None),
    }
}
