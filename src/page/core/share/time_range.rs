//! Chooses the time range to export.

use crate::session::Session;
use crate::share::command::Offer;
use kernel::time::{Duration, Time};
use view::timeline::Moment;

/// The predefined time ranges, with their names.
pub const OFFERS: [(Offer, &str); 3] =
    [(Offer::Here, "Around here"), (Offer::UpToHere, "Up to here"), (Offer::Whole, "Whole run")];

/// Interesting moments that follow each other within this span belong together.
const STORY: Duration = Duration::millis(200);

/// The maximum length before the cursor.
const FURTHEST: Duration = Duration::millis(1_000);

/// The minimum length of a time range.
const SHORTEST: Duration = Duration::millis(200);

/// How much is exported from before the first of these moments.
const BEFORE: Duration = Duration::millis(30);

impl Offer {
    /// The start and end of this time range.
    pub fn time_range(self, session: &mut Session, moments: &[Moment]) -> [Time; 2] {
        let now = session.now();
        match self {
            Offer::Here => around(session, moments),
            Offer::UpToHere => [Time::ZERO, now],
            Offer::Whole => [Time::ZERO, known(session)],
        }
    }
}

/// The time up to which the run has been computed, but no later than the scenario's end.
fn known(session: &Session) -> Time {
    session.known_until().min(session.scenario().until).max(session.now())
}

/// The range that the user most likely wants to show: the last group of interesting moments before
/// the cursor.
pub fn around(session: &mut Session, moments: &[Moment]) -> [Time; 2] {
    story(moments, session.now(), known(session))
}

fn story(moments: &[Moment], now: Time, known: Time) -> [Time; 2] {
    let earliest = now - FURTHEST;
    let behind = moments.iter().rev().map(|it| it.at).filter(|at| *at <= now);
    let mut from = now;
    for at in behind {
        // The distance between the cursor and the last moment may be longer.
        let near = from == now || from.since(at) <= STORY;
        if at < earliest || !near {
            break;
        }
        from = at;
    }
    let from = Time((from - BEFORE).0 / 10_000 * 10_000);
    let from = if now.since(from) < SHORTEST { now - SHORTEST } else { from };
    [from, now.max(from + SHORTEST).min(known.max(now))]
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::NodeId;
    use view::timeline::MomentKind;

    fn moments(ms: &[u64]) -> Vec<Moment> {
        let moment = |at: &u64| Moment {
            record: 0,
            at: Time(at * 1_000),
            node: NodeId(0),
            kind: MomentKind::Acted(0),
        };
        ms.iter().map(moment).collect()
    }

    #[track_caller]
    fn range_of(ms: &[u64], now: u64) -> (u64, u64) {
        let [from, to] = story(&moments(ms), Time(now * 1_000), Time(9_000_000));
        (from.0 / 1_000, to.0 / 1_000)
    }

    #[test]
    fn the_story_begins_where_things_began_to_happen() {
        assert_eq!(range_of(&[100, 1_200, 1_300, 1_450, 9_000], 1_600), (1_170, 1_600));
        // A long pause before the cursor is included, up to a limit.
        assert_eq!(range_of(&[100, 800], 1_600), (770, 1_600));
        assert_eq!(range_of(&[100], 1_600), (1_400, 1_600));
    }

    #[test]
    fn a_story_has_a_length_even_at_the_start() {
        assert_eq!(range_of(&[], 0), (0, 200));
        assert_eq!(range_of(&[50], 60), (0, 200));
    }
}
