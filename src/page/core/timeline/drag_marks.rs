//! Dragging the markers of the timeline.

use crate::command::{Command, Edit};
use crate::notes::command::NoteEdit;
use crate::pane::Pane;
use crate::session::LONGEST;
use crate::timeline::marks::Dragged;
use kernel::time::{Duration, Time};
use scenario::Note;
use view::geometry::clamp;
use view::timeline::markers::MarkedKind;

/// A pointer that moves further than this, in pixels, drags.
const SLACK: f64 = 4.0;

impl Pane {
    /// Begins to press a marker at an x coordinate.
    pub fn grab_mark(&mut self, mark: usize, from: f64) {
        self.timeline.state.dragged = Some(Dragged { mark, from, by: 0.0, moved: false });
    }

    /// Drags the pressed marker, if it stands for a single action or note; false if nothing is
    /// dragged.
    pub fn pull_mark(&mut self, to: f64) -> bool {
        let chart = self.timeline.chart.clone();
        let Some(dragged) = &mut self.timeline.state.dragged else { return false };
        let Some((mark, _)) = chart.marks.get(dragged.mark) else { return false };
        let movable =
            mark.spots.len() == 1 && !matches!(mark.spots[0].what, MarkedKind::Verdict(..));
        let by = clamp(to - dragged.from, chart.scale.left - mark.x, chart.scale.right - mark.x);
        dragged.moved |= movable && by.abs() > SLACK;
        dragged.by = by;
        dragged.moved
    }

    /// Releases the marker. Returns the command of a click or of a finished drag.
    pub fn put_mark(&mut self, to: f64) -> Option<Command> {
        self.pull_mark(to);
        let Dragged { mark, by, moved, .. } = self.timeline.state.dragged.take()?;
        match moved {
            true => self.shift_mark(mark, self.timeline.chart.marks.get(mark)?.0.x + by),
            false => self.visit_mark(mark),
        }
    }

    /// The command that moves the cursor to a marker's time.
    pub fn visit_mark(&self, mark: usize) -> Option<Command> {
        let (mark, _) = self.timeline.chart.marks.get(mark)?;
        Some(Command::Seek(mark.goal(self.session.now())))
    }

    /// The edit that moves a marker's action or note to an x coordinate.
    pub fn shift_mark(&self, mark: usize, x: f64) -> Option<Command> {
        let (mark, _) = self.timeline.chart.marks.get(mark)?;
        let [spot] = mark.spots.as_slice() else { return None };
        let at = self.round(x).min(LONGEST);
        match spot.what {
            MarkedKind::Action(index) => Some(Command::Edit(Edit::Retime(index, at))),
            MarkedKind::Note(index) => {
                let note = self.session.scenario().notes.get(index)?.clone();
                Some(Command::Edit(Edit::Note(NoteEdit::Rewrite(index, Note { at, ..note }))))
            }
            MarkedKind::Verdict(..) => None,
        }
    }

    /// The time at an x coordinate, rounded to what a pixel can show.
    fn round(&self, x: f64) -> Time {
        let scale = &self.timeline.chart.scale;
        let pixel = scale.to.since(scale.from).0 as f64 / (scale.right - scale.left).max(1.0);
        let steps = [100, 1_000, 5_000, 10_000, 50_000, 100_000];
        let step =
            steps.into_iter().rev().find(|it| (*it as f64) <= pixel.max(100.0)).unwrap_or(100);
        let half = Duration(step / 2);
        let at = scale.at(x.max(scale.left)) + half;
        Time(at.0 / step * step)
    }
}
