//! Carries out commands for the timeline of a pane.

use crate::command::Command;
use crate::effect::Effect;
use crate::model::Model;
use crate::pane::Pane;
use crate::storage::settings;
use crate::timeline::SHARE;
use crate::timeline::USUAL;
use crate::timeline::command::TimelineCommand;
use kernel::ids::RecordId;
use kernel::time::{Duration, Time};
use view::geometry::{Point, clamp};
use view::spacetime::Direction;
use view::timeline::window::Window;

/// The maximum time range of the diagram. Beyond it, arrows would cover everything.
pub const LONGEST: Duration = Duration::secs(10);

/// A pointer that moves further than this, in pixels, drags.
const SLACK: f64 = 4.0;

/// The maximum distance in pixels at which the pointer hits an event.
const REACH: f64 = 14.0;

/// The height of the window from which the slides of a design have its charts, in pixels.
const CHARTS_PAGE_HEIGHT: f64 = 700.0;

impl Model {
    /// Carries out a command for the timeline; true if the page has to be rendered.
    pub(crate) fn timeline_command(&mut self, command: TimelineCommand) -> bool {
        if let TimelineCommand::Hint(at) = command {
            self.emit(Effect::TimelineHint { active: true, at });
        }
        let pane = self.panes.active_mut();
        let (rendered, next) = pane.execute_timeline(command);
        if std::mem::take(&mut pane.timeline.state.unsaved) {
            let text = pane.timeline.write();
            self.emit(Effect::Store(settings::TIMELINE, text));
        }
        next.map_or(rendered, |command| self.execute(command))
    }

    /// A pointer hovers over the timeline of the pane that is not active.
    pub fn pass_over_timeline(&mut self, command: TimelineCommand) -> bool {
        if let TimelineCommand::Hint(at) = command {
            self.emit(Effect::TimelineHint { active: false, at });
        }
        self.panes.other_mut().is_some_and(|pane| pane.execute_timeline(command).0)
    }

    /// Gives slides a timeline without lanes. The charts of a design stay if there is room for them.
    pub fn fit_timelines(&mut self) {
        let is_presenting = self.present.is_some();
        for pane in self.panes.iter_mut() {
            let has_room = pane.timeline.page_height >= CHARTS_PAGE_HEIGHT;
            let is_slim = is_presenting && !(pane.stage().is_design() && has_room);
            let state = &mut pane.timeline.state;
            if (state.is_slim, state.is_in_slides) != (is_slim, is_presenting) {
                (state.is_slim, state.is_in_slides) = (is_slim, is_presenting);
                pane.draw_chart();
            }
        }
    }
}

impl Pane {
    /// Carries out a command. Returns whether to render, and a command that follows from it.
    pub fn execute_timeline(&mut self, command: TimelineCommand) -> (bool, Option<Command>) {
        let mut next = None;
        match command {
            // The browser layer shows tooltips.
            TimelineCommand::Hint(_) => return (false, None),
            TimelineCommand::Grab(mark, x) => {
                self.grab_mark(mark, x);
                return (false, None);
            }
            TimelineCommand::Pull(_, x) => return (self.pull_mark(x), None),
            TimelineCommand::Put(_, x) => next = self.put_mark(x),
            TimelineCommand::PutBack => self.timeline.state.dragged = None,
            TimelineCommand::Visit(mark) => next = self.visit_mark(mark),
            TimelineCommand::Shift(mark, x) => next = self.shift_mark(mark, x),
            TimelineCommand::Fold(is_folded) => self.fold_timeline(is_folded),
            TimelineCommand::Show(diagram) => self.show_diagram(diagram),
            TimelineCommand::Toggle => self.show_diagram(!self.timeline.diagram),
            TimelineCommand::Zoom(times, at) => self.zoom(times, at),
            TimelineCommand::Pan(lengths) => self.pan(lengths),
            TimelineCommand::Fit => self.fit(),
            TimelineCommand::Centre(at) => self.centre(at),
            TimelineCommand::Press(id, at) => self.press(id, at),
            TimelineCommand::Move(id, at) => self.pinch_or_drag(id, at),
            TimelineCommand::Release(id, at) => {
                if !self.lift(id) {
                    next = self.release(at);
                }
            }
            TimelineCommand::Leave(id) => {
                if !self.lift(id) {
                    (self.timeline.state.hovered, self.timeline.state.held) = (None, None);
                }
            }
            TimelineCommand::Walk(way) => self.walk(way),
            TimelineCommand::Take => {
                next = self.timeline.chosen.map(|(record, _)| Command::Show(RecordId(record)));
            }
            TimelineCommand::Height(height) => {
                let share = height / self.timeline.page_height.max(1.0);
                self.timeline.state.is_borrowed = false;
                self.timeline.state.share = clamp(share, SHARE.0, SHARE.2);
                self.timeline.state.unsaved = true;
            }
        }
        self.draw_chart();
        let drawn = self.draw_diagram();
        // Hovering without a new highlight changes nothing, and scrolling only changes transforms.
        let rendered = drawn
            || !matches!(
                command,
                TimelineCommand::Move(..) | TimelineCommand::Leave(_) | TimelineCommand::Press(..)
            );
        (rendered, next)
    }

    /// Clears the selected event; false if none was selected. Escape does this first.
    pub fn drop_choice(&mut self) -> bool {
        let had = self.timeline.state.chosen.take().is_some();
        if had {
            self.draw_diagram();
        }
        had
    }

    /// Scrolls to keep the cursor visible while the run plays; true if something has to be
    /// rendered.
    pub fn follow_cursor(&mut self, playing: bool) -> bool {
        if playing && !self.timeline.played {
            self.timeline.state.loose = false;
        }
        self.timeline.state.played = playing;
        if !playing || self.timeline.loose || self.timeline.held.is_some() {
            return false;
        }
        let now = self.session.now();
        if self.timeline.diagram {
            self.timeline.state.scroll_to(now, Window::following);
            return self.draw_diagram();
        }
        let Some(part) = self.timeline.part else { return false };
        if part.has(now) {
            return false;
        }
        // Lanes scroll by a whole page at a time, because rendering them again for each frame would
        // be too expensive.
        self.timeline.state.part = Some(Window { from: now, to: now + part.span() });
        self.draw_chart();
        true
    }

    /// Scrolls to the cursor after it has been moved.
    pub fn keep_in_sight(&mut self) {
        let now = self.session.now();
        if self.timeline.held.is_none() && !self.timeline.played {
            self.timeline.state.scroll_to(now, Window::showing);
            self.timeline.state.part = self.timeline.part.map(|part| part.showing(now));
        }
        self.draw_diagram();
    }

    /// A story about a race unfolds into its diagram.
    fn fold_timeline(&mut self, is_folded: bool) {
        let state = &mut self.timeline.state;
        (state.is_folded, state.diagram, state.unsaved) = (is_folded, false, true);
        self.timeline.show_race(self.timeline.race);
    }

    fn show_diagram(&mut self, diagram: bool) {
        self.timeline.state.is_folded = false;
        self.timeline.state.diagram = diagram;
        self.timeline.state.is_borrowed = false;
        self.timeline.state.scroll_to(self.session.now(), Window::showing);
        self.timeline.state.unsaved = true;
    }

    fn zoom(&mut self, times: f64, at: Option<f64>) {
        let now = self.session.now();
        self.timeline.state.loose = true;
        if self.timeline.diagram {
            let about = at.map_or(now, |x| self.time_at(x));
            self.timeline.state.close = self.timeline.close.zoomed(about, times, LONGEST);
            return;
        }
        let until = self.session.scenario().until;
        let whole = Window { from: Time::ZERO, to: until };
        let part = self.timeline.part.unwrap_or(whole);
        let about = at.map_or(now, |x| self.timeline.chart.scale.at(x));
        let part = part.zoomed(about, times, until.since(Time::ZERO)).until(until);
        self.timeline.state.part = (part != whole).then_some(part);
    }

    fn pan(&mut self, lengths: f64) {
        self.timeline.state.loose = true;
        let until = self.session.scenario().until;
        self.timeline.state.close = self.timeline.close.panned(lengths).until(self.farthest());
        self.timeline.state.part = self.timeline.part.map(|part| part.panned(lengths).until(until));
    }

    fn centre(&mut self, at: Time) {
        self.timeline.state.loose = true;
        let until = self.session.scenario().until;
        let about = |it: Window| {
            let from = at - Duration(it.span().0 / 2);
            Window { from, to: from + it.span() }
        };
        self.timeline.state.part = self.timeline.part.map(|part| about(part).until(until));
    }

    /// Shows only the part of the run in which something happens, if it is much shorter.
    pub fn fit_axis(&mut self) {
        let scenario = self.session.scenario();
        let planned = scenario.notes.iter().map(|it| it.at);
        let planned = planned.chain(scenario.setup.actions.iter().map(|it| it.at));
        let happened = self.timeline.moments().iter().map(|it| it.at);
        let last = planned.chain(happened).max().unwrap_or_default();
        let to = last + Duration(last.0 / 4);
        let short = last > Time::ZERO && to.0 < scenario.until.0 / 3 * 2;
        self.timeline.state.part = short.then_some(Window { from: Time::ZERO, to });
        self.draw_chart();
    }

    fn fit(&mut self) {
        self.timeline.state.loose = false;
        self.timeline.state.part = None;
        let usual = Window::about(self.session.now(), USUAL);
        self.timeline.state.close = self.timeline.race.unwrap_or(usual);
    }

    /// The latest time that can be visible: the scenario's end, or the end of the visible range if
    /// the run went on beyond it.
    pub fn farthest(&mut self) -> Time {
        self.session.scenario().until.max(self.session.known_until())
    }

    /// The time at an x coordinate of the diagram.
    pub fn time_at(&self, x: f64) -> Time {
        let Some(scene) = &*self.timeline.scene else { return self.session.now() };
        let share = clamp((x - scene.left) / scene.width.max(1.0), 0.0, 1.0);
        let close = self.timeline.close;
        close.from + Duration((close.span().0 as f64 * share) as u64)
    }

    /// A pointer moves: it scrolls the diagram, or hovers over an event.
    pub fn drag_or_hover(&mut self, at: Point) {
        let Some(scene) = self.timeline.scene.clone() else { return };
        match &mut self.timeline.state.held {
            Some((start, visible, dragging)) => {
                *dragging |= (at.x - start.x).abs() > SLACK;
                if *dragging {
                    let lengths = (start.x - at.x) / scene.width.max(1.0);
                    let visible = *visible;
                    let end = self.farthest();
                    self.timeline.state.close = visible.panned(lengths).until(end);
                    self.timeline.state.loose = true;
                }
            }
            None => {
                let place = scene.place(at, &self.timeline.close);
                let near = scene.diagram.nearest(place, REACH);
                self.timeline.state.hovered = near.map(|it| scene.diagram.events[it].records.start);
            }
        }
    }

    /// A click goes to the time of the event under the pointer, or to the time at that position.
    fn release(&mut self, at: Point) -> Option<Command> {
        let (_, _, dragged) = self.timeline.state.held.take()?;
        let scene = self.timeline.scene.clone().filter(|_| !dragged)?;
        let near = scene.diagram.nearest(scene.place(at, &self.timeline.close), REACH);
        let event = near.map(|it| &scene.diagram.events[it]);
        self.timeline.state.choose(event.map(|it| it.records.start), self.session.edition());
        let to = event.map_or_else(|| self.time_at(at.x), |it| it.at);
        Some(Command::Seek(to))
    }

    /// Selects the next event in a direction, starting from the selected one or the last one before
    /// the cursor, and scrolls to it.
    fn walk(&mut self, way: Direction) {
        let Some(scene) = self.timeline.scene.clone() else { return };
        let diagram = &scene.diagram;
        let here = self.timeline.chosen.and_then(|(record, _)| diagram.find(record));
        let there = match here {
            Some(here) => diagram.step(here, way),
            None => diagram.start(self.session.now()),
        };
        let Some(event) = there.map(|it| &diagram.events[it]) else { return };
        self.timeline.state.choose(Some(event.records.start), self.session.edition());
        self.timeline.state.close = self.timeline.close.showing(event.at);
        self.timeline.state.loose = true;
    }
}
