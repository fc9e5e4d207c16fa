//! The figure at a session's cursor. The stage, the caption, the timeline and the panels share it, so it is derived once.

use super::Session;
use kernel::time::Time;
use observer::Story;
use pattern::figure::Figure;
use std::rc::Rc;
use view::figure::scales;

/// All on which a figure depends.
#[derive(PartialEq)]
pub(super) struct Moment {
    edition: u32,
    records: u32,
    now: Time,
    end: Time,
    subject: Option<Time>,
}

impl Session {
    /// Makes the figure show the request that a story follows.
    pub(crate) fn follow_subject_of(&mut self, story: &Story) {
        self.figure_subject = story.figure_subject(&*self.sim);
    }

    /// The figure at the cursor, if the pattern has one. The `Rc` stays the same until the cursor moves or the run changes.
    pub fn figure(&self) -> Option<Rc<Figure>> {
        // A run is extended as soon as it reaches its end, which must not rescale the last picture of a story.
        let (now, planned) = (self.now(), self.opened().until.min(self.shown.until));
        let end = if now <= planned { planned } else { self.shown.until };
        let subject = self.figure_subject;
        let moment =
            Moment { edition: self.edition, records: self.sim.position(), now, end, subject };

        let derive = || {
            let mut figure = self.sim.figure_about(subject)?;
            scales::end_at(&mut figure, end);
            Some(Rc::new(figure))
        };
        self.figure.borrow_mut().get(moment, derive).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::session_at;
    use kernel::action::Action;
    use kernel::ids::NodeId;

    #[test]
    fn a_figure_is_derived_once_for_each_moment() {
        let mut session = session_at("faultline 1\npattern raft\nuntil 2s", Time::ZERO);
        let first = session.figure().unwrap();
        assert!(Rc::ptr_eq(&first, &session.figure().unwrap()));

        session.seek(Time(1_000_000)).unwrap();
        let later = session.figure().unwrap();
        assert!(!Rc::ptr_eq(&first, &later));

        session.gesture(Action::Crash(vec![NodeId(0)]).into()).unwrap();
        assert!(!Rc::ptr_eq(&later, &session.figure().unwrap()));
    }
}
