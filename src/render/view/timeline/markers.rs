//! The markers above the timeline: actions, notes and verdicts at their times. Markers that would
//! overlap are combined.

use super::scale::Scale;
use crate::stage::verdict::Severity;
use kernel::order::by_key;
use kernel::time::Time;

/// What a marker stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkedKind {
    /// A note, by its index in the scenario.
    Note(usize),
    /// An action, by its index in the scenario.
    Action(usize),
    /// A property that does not hold, by its index.
    Verdict(Severity, u8),
}

/// Something to be marked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MarkedEvent {
    /// Its time.
    pub at: Time,
    /// What the marker shows.
    pub what: MarkedKind,
}

/// A marker for one thing, or for several that are close to each other.
#[derive(Clone, Debug, PartialEq)]
pub struct Marker {
    /// Its x coordinate.
    pub x: f64,
    /// What it stands for, in order of time.
    pub spots: Vec<MarkedEvent>,
}

impl Marker {
    /// The most important thing: verdicts before actions, and actions before notes.
    pub fn most_important(&self) -> MarkedEvent {
        let weight = |spot: &&MarkedEvent| match spot.what {
            MarkedKind::Verdict(severity, _) => 2 + severity as u8,
            MarkedKind::Action(_) => 1,
            MarkedKind::Note(_) => 0,
        };
        // This default is never used, because a marker stands for at least one thing.
        let first = MarkedEvent { at: Time::ZERO, what: MarkedKind::Note(0) };
        self.spots.iter().rev().max_by_key(weight).copied().unwrap_or(first)
    }

    /// The time to which a click moves the cursor: the first one after the cursor, or else the
    /// first one. A marker that looks like a verdict leads to no time before that verdict.
    pub fn goal(&self, now: Time) -> Time {
        let shown = self.most_important();
        let from =
            if matches!(shown.what, MarkedKind::Verdict(..)) { shown.at } else { Time::ZERO };
        let mut times = self.spots.iter().map(|it| it.at).filter(|at| *at >= from);
        times.clone().find(|at| *at > now).or(times.next()).unwrap_or(now)
    }
}

/// The visible markers, at least `apart` pixels from each other.
pub fn markers(mut spots: Vec<MarkedEvent>, scale: &Scale, apart: f64) -> Vec<Marker> {
    let seen = |spot: &MarkedEvent| scale.from <= spot.at && spot.at <= scale.to;
    spots.retain(seen);
    by_key(&mut spots, |spot| spot.at.0);
    let mut marks: Vec<Marker> = Vec::new();
    for spot in spots {
        let x = scale.x(spot.at);
        match marks.last_mut() {
            Some(last) if x - last.x < apart => last.spots.push(spot),
            Some(_) | None => marks.push(Marker { x, spots: vec![spot] }),
        }
    }
    marks
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(ms: u64, what: MarkedKind) -> MarkedEvent {
        MarkedEvent { at: Time(ms * 1_000), what }
    }

    #[test]
    fn marks_never_lie_upon_each_other() {
        let scale = Scale { from: Time(0), to: Time(1_000_000), left: 0.0, right: 1_000.0 };
        let actions = (0..300).map(|it| event(it * 3, MarkedKind::Action(it as usize)));
        let events = actions.chain([event(450, MarkedKind::Note(0))]).collect();
        let marks = markers(events, &scale, 24.0);
        assert!(marks.windows(2).all(|it| it[1].x - it[0].x >= 24.0));
        assert_eq!(marks.iter().map(|it| it.spots.len()).sum::<usize>(), 301);
    }

    #[test]
    fn a_mark_of_several_leads_to_one_after_the_other_and_looks_like_the_weightiest() {
        let scale = Scale { from: Time(0), to: Time(10_000_000), left: 0.0, right: 1_000.0 };
        let events = vec![
            event(100, MarkedKind::Action(0)),
            event(150, MarkedKind::Verdict(Severity::Violated, 3)),
            event(200, MarkedKind::Verdict(Severity::Limitation, 1)),
            event(50, MarkedKind::Note(0)),
        ];
        let marks = markers(events, &scale, 24.0);
        assert_eq!(marks.len(), 1);
        let ms = |at: Time| at.0 / 1_000;
        let goals = [0, 120, 150, 500].map(|now| ms(marks[0].goal(Time(now * 1_000))));
        assert_eq!(goals, [150, 150, 200, 150], "the property still holds before 150");
        let harmless = Marker { x: 0.0, spots: marks[0].spots[..2].to_vec() };
        assert_eq!([0, 60, 120].map(|now| ms(harmless.goal(Time(now * 1_000)))), [50, 100, 50]);
        assert_eq!(marks[0].most_important().what, MarkedKind::Verdict(Severity::Violated, 3));
    }

    #[test]
    fn invisible_things_are_not_marked() {
        let scale = Scale { from: Time(100_000), to: Time(200_000), left: 0.0, right: 1_000.0 };
        let events = [50, 90, 150, 250].map(|ms| event(ms, MarkedKind::Action(0)));
        assert_eq!(markers(events.to_vec(), &scale, 24.0).len(), 1);
    }
}
