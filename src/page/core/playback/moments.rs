//! Finds the interesting moments next to the cursor, for the buttons that go there and for
//! automatic slow motion.

use crate::pane::Pane;
use kernel::time::Time;
use view::narration::Narrator;
use view::stage::verdict::Severity;
use view::timeline::{Moment, MomentKind};
use view::{summary, timeline};

/// The maximum number of moments of the timeline that are checked.
const MOST: usize = 400;

/// An interesting moment next to the cursor.
#[derive(PartialEq)]
pub struct Nearby {
    /// Its time.
    pub at: Time,
    /// Its description.
    pub words: String,
}

/// Why a moment is interesting.
#[derive(Clone, Copy)]
enum Reason {
    /// A note; its index.
    Note(usize),
    /// The lesson of a story.
    Lesson,
    /// An action; its index. The run may not have reached it.
    Action(usize),
    /// A property is broken since then, without a record; its index.
    Broken(usize, Severity),
    /// A node changed its state, or a property was violated.
    Happened(Moment),
}

impl Pane {
    /// The previous and the next interesting moment, with descriptions.
    pub fn nearby(&self) -> [Option<Nearby>; 2] {
        let labels = &self.session.frame().labels;
        self.steps().map(|found| {
            let (at, reason) = found?;
            Some(Nearby { at, words: labels.substitute(&self.describe(reason)) })
        })
    }

    /// The times before and after a time around which the playback slows down.
    pub fn interesting(&self, now: Time) -> [Option<Time>; 2] {
        self.reasons(now, &|_| false).map(|found| found.map(|(at, _)| at))
    }

    /// The buttons also stop at the state changes of other roles that can fail, such as the votes before a decision.
    fn steps(&self) -> [Option<(Time, Reason)>; 2] {
        let (nodes, roles) = (&self.session.frame().nodes, self.session.info().roles);
        self.reasons(self.session.now(), &|moment| {
            let node = nodes.get(moment.node.index()).filter(|_| !self.is_design());
            node.is_some_and(|node| roles[usize::from(node.role)].fails)
        })
    }

    fn reasons(&self, now: Time, is_step: &dyn Fn(&Moment) -> bool) -> [Option<(Time, Reason)>; 2] {
        let (frame, scenario) = (self.session.frame(), self.session.scenario());
        let tells = |moment: &&Moment| {
            !matches!(moment.kind, MomentKind::Acted(_))
                && (summary::is_announced(moment, frame) || is_step(moment))
        };
        let moments = self.timeline.moments();
        let past = moments.partition_point(|moment| moment.at < now);
        let ahead = past + moments[past..].partition_point(|moment| moment.at <= now);
        let before = moments[..past].iter().rev().take(MOST).find(tells);
        let after = moments[ahead..].iter().take(MOST).find(tells);
        let happened = before.into_iter().chain(after).map(|it| (it.at, Reason::Happened(*it)));
        let notes = scenario.notes.iter().enumerate();
        let actions = scenario.setup.actions.iter().enumerate();
        let broken = self.session.unrecorded_verdicts();
        let broken = broken.map(|(index, at, severity)| (at, Reason::Broken(index, severity)));
        let beats = self.narration.script.as_ref().map_or(&[][..], |it| it.trusted());
        let lesson = beats.last().filter(|it| it.note.is_none());
        let all = (notes.map(|(index, it)| (it.at, Reason::Note(index))))
            .chain(actions.map(|(index, it)| (it.at, Reason::Action(index))))
            .chain(lesson.map(|it| (it.at, Reason::Lesson)))
            .chain(broken)
            .chain(happened);
        let mut found: [Option<(Time, Reason)>; 2] = [None, None];
        for it in all.filter(|it| it.0 != now) {
            let later = it.0 > now;
            let nearest = &mut found[usize::from(later)];
            if nearest.is_none_or(|nearest| (it.0 < nearest.0) == later) {
                *nearest = Some(it);
            }
        }
        found
    }

    fn describe(&self, reason: Reason) -> String {
        let (frame, scenario) = (self.session.frame(), self.session.scenario());
        match reason {
            Reason::Note(index) => scenario.notes[index].text.clone(),
            Reason::Lesson => "the lesson of the story".into(),
            Reason::Action(index) => {
                Narrator::of(scenario, &self.names).action(&scenario.setup.actions[index].action)
            }
            Reason::Broken(index, severity) => {
                format!("{}: {}", severity.name(), frame.properties[index].name)
            }
            Reason::Happened(moment) => {
                let roles: Vec<u8> = frame.nodes.iter().map(|node| node.role).collect();
                let (info, actions) = (self.session.info(), &scenario.setup.actions);
                timeline::sentence(&moment, info, &roles, &self.names, actions, &frame.properties)
            }
        }
    }
}
