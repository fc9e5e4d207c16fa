//! Keeps the table up to date with the run, and opens its rows.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::pane::Pane;
use crate::share::command::Copied;
use crate::share::hosting::Audience;
use crate::whatif::command::WhatIfCommand;
use crate::whatif::{Advice, Answer, CARD, Question, Row, TOGGLE, is_same_run};
use crate::workers::pool::{Job, WorkerEvent, WorkerPool};
use kernel::action::Timed;
use kernel::time::{Duration, Time};
use run::faults::is_fault;
use scenario::Scenario;
use scenario::traffic::demand_of;
use std::rc::Rc;

/// Without an offer, the lesson comes when a fault has acted for this long.
const WATCHED: Duration = Duration::millis(1_500);
/// The run of an offer plays from this long before its first fault.
const LEAD_IN: Duration = Duration::millis(300);
/// It takes this wall time in seconds, which is enough to see the fault strike.
const REPLAY_S: f64 = 2.5;

/// What the page proposes after a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum NextStep {
    /// A tested change, with the command that runs it.
    Offer(String, Advice, Command),
    /// The user has followed an offer, or there is none.
    Done { can_undo: bool },
}

impl Pane {
    /// The faults before the cursor that are the user's own, and not those of a story.
    fn own_faults(&self) -> impl Iterator<Item = &Timed> {
        let changed_at = self.narration.script().map_or(Time::NEVER, |told| told.changed_at);
        let model = self.session.run().fault_model();
        self.past_actions().filter(move |timed| timed.at >= changed_at && is_fault(timed, &model))
    }

    /// When the user has first acted. Some live runs invite a request, such as a burst.
    fn first_act(&self) -> Option<Time> {
        let is_request = |timed: &&Timed| {
            self.is_live() && timed.at > Time::ZERO && demand_of(&timed.action).is_none()
        };
        let first = self.own_faults().next().or_else(|| self.past_actions().find(is_request));
        first.map(|timed| timed.at)
    }

    fn past_actions(&self) -> impl Iterator<Item = &Timed> {
        let actions = self.session.scenario().setup.actions.iter();
        actions.take_while(|timed| timed.at <= self.session.now())
    }
}

impl Model {
    /// Whether the page proposes what to do next.
    pub fn advises(&self) -> bool {
        !self.is_watched()
            && !self.is_reading()
            && self.view() == scenario::link::View::Break
            && !self.panes.are_two()
            && self.panes.active().first_act().is_some()
    }

    pub fn next_step(&self) -> Option<NextStep> {
        let Some(Answer::Ready(table)) = self.whatif.answer().filter(|_| self.advises()) else {
            return None;
        };
        let pane = self.panes.active();
        let is_followed = self.whatif.opened(pane.session.scenario()).is_some();
        let last_fault = pane.own_faults().last();
        let has_seen_fault =
            last_fault.is_some_and(|fault| pane.session.now() >= fault.at + WATCHED);
        match &table.offer {
            // The result comes before its lesson.
            _ if self.playback.stops_at().is_some() && is_followed => None,
            Some(offer) if !is_followed => {
                let follow = WhatIfCommand::Follow(table.rows[offer.row].scenario.clone());
                Some(NextStep::Offer(offer.sentence.clone(), offer.advice, Command::WhatIf(follow)))
            }
            None if !is_followed && !has_seen_fault => None,
            _ => Some(NextStep::Done { can_undo: is_followed }),
        }
    }

    /// Drops a table that is about another run, and begins one that is wanted; true if the page has to be rendered.
    pub(crate) fn follow_whatif(&mut self) -> bool {
        let pane = self.panes.active();
        let (shown, edition) = (pane.session.scenario(), Some((pane.id(), pane.session.edition())));
        let is_outdated = std::mem::replace(&mut self.whatif.seen, edition) != edition
            && self.whatif.question.as_ref().is_some_and(|question| {
                !is_same_run(&question.scenario, shown) && self.whatif.opened(shown).is_none()
            });
        if is_outdated && self.whatif.question.take().is_some_and(|old| old.is_awaited()) {
            self.emit(Effect::DismissWorkers(Job::WhatIf));
        }
        // The user has not paused it, and wants to see what comes of their next act.
        if is_outdated && self.whatif.held.is_some_and(|held| held == self.moment()) {
            self.set_playing(true);
        }
        let has_paused = self.pause_at_point();

        self.whatif.is_open &= !self.panes.are_two() && !self.is_watched();
        if self.whatif.question.is_none() && (self.whatif.is_open || self.advises()) {
            self.ask_what_if();
            return true;
        }
        is_outdated || has_paused
    }

    /// Where a live run pauses once: when the result of the user's act has happened. The headline counts the same
    /// harms from there to the end of the measured run, so a table that comes late pauses it at once.
    pub(crate) fn point(&self) -> Option<Time> {
        let pane = self.panes.active();
        let Some(Answer::Ready(table)) = self.whatif.answer() else { return None };
        let is_new = self.whatif.held.is_none_or(|(document, _)| document != self.moment().0);
        let is_own = self.whatif.opened(pane.session.scenario()).is_none();
        let (now, end) = (pane.session.now(), Time(table.rows.first()?.until));
        let point = table.offer.as_ref().map_or(end, |offer| Time(offer.own_point).min(end));
        (is_new && is_own && pane.is_live() && self.advises() && now <= end)
            .then_some(point.max(now))
    }

    fn pause_at_point(&mut self) -> bool {
        let is_there = self.playback.is_playing() && self.point() == Some(self.moment().1);
        if is_there {
            self.whatif.held = Some(self.moment());
            self.set_playing(false);
            self.narrate();
        }
        is_there
    }

    /// The document of the active pane, and its cursor.
    fn moment(&self) -> (u32, Time) {
        let session = &self.panes.active().session;
        (session.document_id(), session.now())
    }

    fn ask_what_if(&mut self) {
        self.whatif.question = Some(Question {
            scenario: Rc::clone(self.panes.active().session.scenario()),
            // A saved HTML file has only its own pattern.
            has_rivals: !self.sharing.hosting().standalone,
            is_asked: false,
            answer: Answer::Awaited(0, 0),
            opened: Vec::new(),
        });
        self.whatif.pool = WorkerPool::default();
        self.emit(Effect::StartWorkers(Job::WhatIf, 1));
    }

    /// Carries out a command of the table; true if the page has to be rendered.
    pub(crate) fn execute_whatif(&mut self, command: WhatIfCommand) -> bool {
        match command {
            WhatIfCommand::Show(is_open) => self.show_whatif(is_open),
            WhatIfCommand::Open(text) => self.open_row(text, false),
            WhatIfCommand::Follow(text) => self.open_row(text, true),
            WhatIfCommand::Back => {
                let is_row = |model: &Model| {
                    model.whatif.opened(model.panes.active().session.scenario()).is_some()
                };
                for _ in 0..self.whatif.question.as_ref().map_or(0, |asked| asked.opened.len()) {
                    if is_row(self) {
                        self.execute(Command::Undo);
                    }
                }
            }
            WhatIfCommand::Stop => {
                self.whatif.question.iter_mut().for_each(|asked| asked.answer = Answer::Stopped);
                self.emit(Effect::DismissWorkers(Job::WhatIf));
            }
            WhatIfCommand::Retry => self.ask_what_if(),
            WhatIfCommand::Copy => {
                let Some(Answer::Ready(table)) = self.whatif.answer() else { return false };
                let table = export::whatif::table(table, self.page_of_table_links());
                self.emit(Effect::Copy(table.to_markdown(), Copied::WhatIf));
            }
            WhatIfCommand::Copied(is_taken) => self.report_copied_table(is_taken),
            WhatIfCommand::Workers(event) => return self.on_whatif_worker(event),
        }
        true
    }

    /// The address that the links of a copied table begin with. A saved HTML file has none that others could open.
    pub(crate) fn page_of_table_links(&self) -> Option<&str> {
        (self.link_audience() != Audience::ThisFile).then(|| self.link_base())
    }

    fn link_audience(&self) -> Audience {
        self.sharing.hosting().audience(self.link_base())
    }

    fn report_copied_table(&mut self, is_taken: bool) {
        let links = match self.link_audience() {
            Audience::Everyone => "It opens by its link",
            Audience::ThisComputer => "Its link opens only on this computer",
            Audience::ThisFile => "It has no link, because this page is a file",
        };
        self.notify(match is_taken {
            true => Notice::info(&format!("The table is copied. {links}"), None),
            false => Notice::alert("The browser refused to copy the table"),
        });
    }

    pub(crate) fn show_whatif(&mut self, is_open: bool) {
        self.comparison.close_chooser();
        if is_open && self.panes.are_two() {
            self.execute_comparison(crate::comparison::command::ComparisonCommand::End);
        }
        self.whatif.is_open = is_open;
        let opener = if self.advises() { TOGGLE } else { "scene" };
        self.emit(Effect::Focus(if is_open { CARD } else { opener }.into()));
    }

    fn on_whatif_worker(&mut self, event: WorkerEvent) -> bool {
        let Some(question) = self.whatif.question.as_mut().filter(|asked| asked.is_awaited())
        else {
            return false;
        };
        self.effects.append(&mut self.whatif.pool.drive(Job::WhatIf, question, event));
        if question.is_awaited() {
            return self.whatif.is_open;
        }
        self.emit(Effect::DismissWorkers(Job::WhatIf));
        true
    }

    fn open_row(&mut self, text: String, plays: bool) {
        let row = match Scenario::parse(&text, catalogue::loaded()) {
            Ok(row) => row,
            Err(mistake) => return self.notify(Notice::alert(mistake.to_string())),
        };
        let Some(Answer::Ready(table)) = self.whatif.answer() else { return };
        let point = table.offer.as_ref().filter(|_| plays).map(|offer| Time(offer.point));
        let until = point.map_or(row.until, |point| point.min(row.until));
        let mut rows = table.rows.iter().chain(&table.others);
        let Some(Row { label, is_moment, .. }) = rows.find(|row| row.scenario == text).cloned()
        else {
            return;
        };
        if !self.show_row(label, row) {
            return;
        }

        // An offer that moves the fault asks a new question, which gets its own table.
        let scenario = Rc::clone(self.panes.active().session.scenario());
        if let Some(question) = &mut self.whatif.question
            && !is_same_run(&question.scenario, &scenario)
            && !(is_moment && plays)
        {
            question.opened.push((text, scenario));
        }

        self.seek(until);
        if plays {
            // The button is about to go.
            self.emit(Effect::Focus("scene".into()));
            self.narrate();
            self.replay_faults(until);
        }
    }

    fn show_row(&mut self, label: String, row: Scenario) -> bool {
        let pane = self.panes.active();
        let shown = pane.session.scenario();
        if row.pattern.info.id != shown.pattern.info.id {
            self.open_story(Rc::new(row));
            return true;
        }

        // What was watched beyond the row's end was another run, so the next fault must not branch off it.
        let now = row.until.min(pane.session.now());
        // Trying a change must not alter a user's own design.
        let edit = match pane.stage().is_design() && !pane.is_live() {
            true => Edit::Adopt(label, Rc::new(row)),
            false => Edit::Typed(Rc::new(Scenario { notes: shown.notes.clone(), ..row })),
        };
        self.seek(now);
        self.edit(edit)
    }

    fn replay_faults(&mut self, until: Time) {
        let first = self.panes.active().first_act();
        let Some(first) = first.filter(|_| !self.browser.reduced_motion) else { return };
        let from = first - LEAD_IN;
        self.seek(from);
        self.play_until(until, until.since(from).0 as f64 / 1e6 / REPLAY_S);
    }
}
