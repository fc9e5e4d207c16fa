//! Carries out commands and animation frames, in two steps.
//!
//! [`Model::execute`] passes a command to the module that it belongs to, which changes only its own part of the model.
//! [`settle`] then brings all that depends on it up to date. So the drop of a node only has to add a partition to the
//! scenario: the headline, the arrows and the review follow by themselves.

use crate::command::{Command, Edit, Selection};
use crate::comparison::command::ComparisonCommand;
use crate::effect::Effect;
use crate::embed;
use crate::importing::ImportDialog;
use crate::importing::command::ImportCommand;
use crate::model::Model;
use crate::notices::{Notice, Notices, Topic};
use crate::panels::tab::Tab;
use crate::session::{LONGEST, Session};
pub use crate::settle::settle;
use crate::share::command::ShareCommand;
use crate::stage::pointer::Pointer;
use crate::startup::Startup;
use crate::storage::settings;
use crate::until::FIELD;

use kernel::action::Action;
use kernel::ids::Seed;
use kernel::time::Time;
use scenario::Scenario;
use scenario::link::View;
use scenario::sandbox::Mode;
use std::rc::Rc;

/// Carries out a command, and returns the effects for the browser.
pub fn update(model: &mut Model, command: Command) -> Vec<Effect> {
    let is_frame = matches!(command, Command::Frame(_));
    let changed = model.execute(command);
    settle(model, changed, is_frame)
}

impl Model {
    /// Carries out a command; true if the page has to be rendered, as it has after each arm that does not return.
    pub fn execute(&mut self, command: Command) -> bool {
        if self.browser.embedded && !embed::allows(&command) {
            return false;
        }
        self.track_onboarding(&command);
        if let Some(done) = self.intercept_while_presenting(&command) {
            return done;
        }
        if let Some(done) = self.intercept_on_diagram(&command) {
            return done;
        }
        match command {
            Command::Comparison(command) => return self.execute_comparison(command),
            Command::On(side, command) => return self.execute_on(side, *command),
            // A gesture that is complete comes back here as another command.
            Command::Pointer(input) => return self.point_at(input),
            Command::Frame(stamp_ms) => return self.frame(stamp_ms),
            Command::Measured(measures) => return self.measured(&measures),
            Command::Docs(docs) => {
                self.docs.receive(docs);
                self.narrate();
                self.renew_slides();
            }
            Command::Releases(list) => {
                self.notices.offer_releases(list.as_deref(), &self.browser.address)
            }
            Command::FragmentChanged(fragment) => self.follow_address(&fragment),
            Command::Step if self.panes.are_two() => self.step_both(),
            Command::StepBack if self.panes.are_two() => self.step_both_back(),
            Command::TogglePlay => self.set_playing(!self.playback.is_playing()),
            Command::Step => self.pause_and(|session| {
                session.step();
            }),
            Command::StepBack => self.pause_and(|session| {
                session.step_back();
            }),
            Command::NextMoment => self.go_to_moment(true),
            Command::PreviousMoment => self.go_to_moment(false),
            Command::Seek(to) => self.seek(to),
            Command::SeekBy(by, true) => self.seek(self.panes.active().session.now() + by),
            Command::SeekBy(by, false) => self.seek(self.panes.active().session.now() - by),
            Command::CancelSeek => self.cancel_seek(),
            Command::SeekEnd => self.seek(self.panes.active().session.scenario().until),
            Command::OpenUntil(open) => self.open_until(open),
            Command::ChooseUntil(words) => {
                // The field has the focus, so rendering would not change its text.
                self.emit(Effect::SetField(FIELD, words.clone()));
                self.until.choose(words);
            }
            Command::RunUntil(text) => self.run_until(text),
            Command::CancelUntil => self.until.stop(),
            Command::Show(record) => {
                let record =
                    self.panes.active_mut().session.sim().records().get(record.index()).copied();
                if let Some(record) = record {
                    self.seek(record.at);
                    self.panes.active_mut().select(Selection::Node(record.node));
                }
            }
            Command::Timeline(command) => return self.timeline_command(command),
            Command::Faster(faster) => {
                self.playback.shift_speed(faster);
                self.remember_speed();
            }
            Command::Auto(auto) => self.set_auto(auto),
            Command::Speed(index) => {
                self.playback.choose_speed(index);
                self.remember_speed();
            }
            Command::Edit(edit) => self.edit_and_play(edit, Model::edit),
            Command::Design(change) => self.change_design(change),
            Command::Editor(command) => return self.execute_editor(command),
            Command::Canvas(command) => self.execute_canvas(command),
            Command::View(view) => self.show_view(view),
            Command::TurnView(view) => {
                self.show_view(view);
                self.emit(Effect::Focus(crate::views::tab_id(view).into()));
            }
            Command::NewDesign(start) => self.new_design(start),
            Command::ActFromText(text) => {
                self.edit_and_play(Edit::ActFromText(text), Model::act_from_text)
            }
            Command::Inject(script) => self.inject(&script),
            Command::FindMember(name) => self.menu.find_member(&name),
            Command::Isolate(grip) => {
                self.close_menu();
                if let Some(command) = self.panes.active_mut().picture.isolate(grip) {
                    self.execute(command);
                }
            }
            Command::Heal => self.heal(),
            Command::ChangeFault(index, change) => self.change_fault(index, change),
            Command::ReportError(sentence) => self.report_error(sentence, None),
            Command::NotLoaded(chunk) => {
                self.report_error(chunk.not_loaded(), Some(Topic::NotLoaded(chunk)));
            }
            Command::ShowBranch(branch) => {
                let result = self.panes.active_mut().session.show(branch);
                self.finish_change(result);
            }
            Command::Compare(branch) => self.compare_branch(branch),
            Command::Undo => self.step_history(false),
            Command::Redo => self.step_history(true),
            Command::Reroll => {
                let seed = Seed((self.browser.random)()).to_string();
                self.edit(Edit::Seed(seed));
            }
            Command::OpenStory(story) => self.open_story(story),
            Command::Visit(place) => self.visit(place),
            Command::Gallery(open) => self.show_gallery(open),
            Command::FindPattern(words) => self.find_pattern(words),
            Command::GalleryScrolled(top) => {
                self.scroll_gallery(top);
                return false;
            }
            Command::PatternLoaded => return self.gallery.is_some(),
            Command::PictureCard(id) => {
                self.picture_card(id);
                return false;
            }
            Command::OpenPattern(id, index) => self.open_pattern(id, index),
            Command::OpenStoryById(pattern, story) => self.open_story_by_id(pattern, story),
            Command::OpenFirstStep(index) => self.open_first_step(index),
            Command::OpenBestMatch(query) => self.emit(Effect::OpenBestMatch(query)),
            Command::Search(command) => return self.execute_search(command),
            Command::Reruns(command) => return self.execute_reruns(command),
            Command::WhatIf(command) => return self.execute_whatif(command),
            Command::Review(command) => {
                return self.reviewer.is_some_and(|it| (it.execute)(self, command));
            }
            Command::Charts(command) => return self.execute_charts(command),
            Command::Tables(command) => return self.execute_tables(command),
            Command::Select(selection) => {
                // It would act on what was selected before.
                if self.menu.target().is_some_and(|(of, _)| of != selection) {
                    self.close_menu();
                }
                self.panes.active_mut().select(selection);
            }
            Command::Open(selection, at) => self.open_menu(selection, at),
            Command::CloseMenu => self.close_menu(),
            Command::Unselect => {
                self.close_menu();
                self.panes.active_mut().select(Selection::Nothing);
            }
            Command::Mark(nodes) => return self.panels.mark(nodes),
            Command::Hover(id) => {
                self.panes.active_mut().hover(id);
                return false;
            }
            Command::Stage(command) => return self.execute_stage(command),
            Command::ToggleCutTool => {
                let picture = &mut self.panes.active_mut().picture;
                picture.lose_aim();
                picture.set_cutting(!picture.is_cutting());
            }
            Command::Tab(tab) => self.choose_tab(tab),
            Command::Panels(command) => return self.execute_panels(command),
            Command::Trace(trace) => self.panes.active_mut().choose_trace(trace),
            Command::OpenManual => self.emit(Effect::OpenTab("manual/index.html".into())),
            Command::ToggleTheme => {
                self.browser.set_dark(!self.browser.dark);
                self.emit(Effect::Theme(self.browser.dark));
            }
            Command::Help(open) => self.panels.show_help(open),
            Command::ShortcutKeys(on) => {
                self.browser.set_single_keys(on);
                self.emit(Effect::Store(settings::KEYS, if on { "on" } else { "off" }.into()));
            }
            Command::Share => self.share(),
            Command::Sharing(command) => return self.execute_share(command),
            Command::Dismiss(index) => self.notices.dismiss(index),
            Command::Storage(command) => return self.execute_storage(command),
            Command::Import(command) => self.execute_import(command),
            Command::Notes(command) => return self.execute_notes(command),
            Command::Present(command) => self.execute_present(command),
            Command::Tour(command) => self.execute_tour(command),
            Command::Escape => return self.escape(),
        }
        true
    }

    /// An animation frame: moves the cursor while the run plays.
    pub fn advance(&mut self, stamp_ms: f64) {
        let from = self.panes.active().session.now();
        let to = self.playback.tick(stamp_ms, from);
        let stop = self.playback.stops_at().or_else(|| self.point());
        let to = self.held_at_slide(to).min(stop.unwrap_or(to));
        if to == from {
            return;
        }
        let may_wait = self.browser.reduced_motion && Some(to) != stop;
        if may_wait && self.next_event().is_none_or(|next| next > to) {
            // With reduced motion the cursor moves from event to event, and waits in between.
            self.playback.give_back(from, to);
            return;
        }
        let to = self.held_for_reading((from, to), stamp_ms);
        let session = &mut self.panes.active_mut().session;
        let result = session.pass_to(to);
        // If the run cannot be computed fast enough, the next frame continues from here.
        session.cancel_seek();
        if self.panes.active().session.now() >= LONGEST {
            self.stop_with("This run has reached an hour of virtual time, and stops here");
        } else if let Err(sentence) = result {
            self.stop_with(&sentence);
        }
    }

    /// Starts or pauses the playback.
    pub fn set_playing(&mut self, playing: bool) {
        if playing {
            self.cancel_seek();
        }
        self.playback.set_playing(playing);
        self.menu.release_playback();
    }

    /// Pauses the playback and moves the cursor.
    fn pause_and(&mut self, mut act: impl FnMut(&mut Session)) {
        self.set_playing(false);
        act(&mut self.panes.active_mut().session);
        self.panes.active_mut().follow();
    }

    /// Pauses the playback and moves the cursor to a time.
    pub fn seek(&mut self, to: Time) {
        self.set_playing(false);
        if let Err(sentence) = self.panes.active_mut().session.seek(to) {
            self.notify(Notice::alert(sentence));
        }
        self.panes.active_mut().follow();
    }

    /// Pauses the playback, and shows an error.
    pub fn stop_with(&mut self, sentence: &str) {
        // This function is in the page's main file, into which `Model::set_playing` would pull the parser and the timeline.
        self.playback.set_playing(false);
        self.menu.release_playback();
        self.notify(Notice::alert(sentence));
    }

    pub fn notify(&mut self, notice: Notice) {
        self.notices.show(notice);
    }

    fn report_error(&mut self, sentence: String, topic: Option<Topic>) {
        // The dialog would hide the notice.
        self.execute_import(ImportCommand::Show(false));
        self.show_gallery(false);
        self.saved.close_recent();
        self.comparison.close_chooser();
        self.notify(Notice { topic, ..Notice::alert(sentence) });
    }

    /// Changes the scenario. On failure shows the error and returns false.
    pub(crate) fn edit(&mut self, edit: Edit) -> bool {
        let closes = matches!(edit, Edit::Act(_) | Edit::Drop(..) | Edit::ActFromText(_));
        match self.change(edit) {
            Ok(()) => {
                if closes {
                    self.close_menu();
                }
                self.changed();
                return true;
            }
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
        false
    }

    fn heal(&mut self) {
        if self.panes.active().session.frame().can_heal() {
            self.edit(Edit::Act(Action::Heal(Vec::new())));
        }
    }

    /// Saves the scenario after a change, or shows why the change was refused.
    pub(crate) fn finish_change(&mut self, result: Result<(), String>) {
        match result {
            Ok(()) => self.changed(),
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }

    /// Saves the scenario after a change, and updates the address bar.
    pub fn changed(&mut self) {
        self.panes.active_mut().follow();
        // An offer to undo was about the change before this one.
        let undoes = |it: &Notice| matches!(it.action, Some((_, Command::Undo)));
        self.notices.withdraw(|notice| notice.alert || undoes(notice));
        self.sharing.reset();
        self.emit(Effect::WithdrawFile);
        self.save_work();
        self.show_address();
        let known = self
            .panes
            .active_mut()
            .selection()
            .node()
            .is_none_or(|id| id.index() < self.panes.active_mut().names().0.0.len());
        if !known {
            self.panes.active_mut().select(Selection::Nothing);
        }
    }

    /// Opens a story. This can be undone.
    pub fn open_story(&mut self, story: Rc<Scenario>) {
        self.leave();
        self.panels.forget_views();
        self.push_history();
        self.close_menu();
        self.notices.withdraw(|_| true);
        self.edit(Edit::Replace(story));
        self.views.turn_to(View::Break);
        self.begin_story();
    }

    /// Plays the open story from its start.
    pub fn begin_story(&mut self) {
        match Mode::with_title(&self.panes.active().session.scenario().title) {
            Some(Mode::Quiet) => self.begin_sandbox(),
            Some(Mode::Live) => {
                self.play_from_start();
                self.panes.active_mut().timeline.show_part(None);
            }
            None => {
                self.play_from_start();
                self.panes.active_mut().fit_axis();
            }
        }
    }

    /// Opens a counter-example, at one of its times.
    pub fn open_counter_example(&mut self, scenario: Rc<Scenario>, at: Time) {
        self.close_menu();
        if self.edit(Edit::Adopt("Counter-example".into(), scenario)) {
            self.seek(at);
            self.panels.turn_to(Tab::Watch);
            self.emit(Effect::Focus(Tab::Watch.main().id().into()));
        }
    }

    /// Opens another scenario. The previous one stays saved.
    pub fn replace_scenario(&mut self, startup: Startup) {
        let opened = startup.opened;
        self.leave();
        self.panels.forget_views();
        let closed = self.close_other_pane();
        let pane = self.panes.active_mut();
        let left_document = pane.session.document_id();
        let before = pane.take(opened.session, opened.selection, opened.stamp);
        let change = before.map(|it| (pane.id(), it)).into_iter().collect();
        self.history.record(change);
        if closed.is_some() || opened.beside.is_some() {
            self.set_aside(left_document, closed);
        }
        opened.beside.into_iter().for_each(|it| self.add_second_pane(it));
        self.notices = Notices::new(opened.warnings);
        self.sharing.set_linked(startup.linked);
        self.resume(opened.context);
        self.menu.retarget(None);
        self.sharing.reset();
        self.emit(Effect::WithdrawFile);
        self.leave_gallery();
        self.importing = ImportDialog::default();
        self.set_playing(startup.playing);
        self.panes.active_mut().follow();
        self.suit_speed();
        if let Some(entry) = startup.entry {
            self.saved.know(self.documents(), entry);
        }
        if self.sharing.is_linked() {
            self.show_title()
        } else {
            self.show_address()
        }
        self.remember_tab();
    }

    /// Handles Escape: closes one thing that is open.
    fn escape(&mut self) -> bool {
        if self.importing.is_some() {
            self.execute_import(ImportCommand::Show(false));
        } else if self.comparison.chooser().is_some() {
            self.comparison.close_chooser();
        } else if self.gallery.is_some() {
            self.show_gallery(false);
        } else if self.saved.close_recent() || self.close_note() {
            // The list or the form was open and is closed now.
        } else if self.panes.active().picture.is_busy() {
            self.panes.active_mut().picture.point(Pointer::Cancel);
        } else if self.panes.active().session.goal().is_some() {
            self.cancel_seek();
        } else if self.sharing.is_open() {
            return self.execute_share(ShareCommand::Close);
        } else if self.menu.target().is_some() {
            self.close_menu();
        } else if self.whatif.is_open() {
            self.show_whatif(false);
        } else if self.until.is_open() {
            self.open_until(false);
        } else if self.panes.active_mut().picture.is_cutting() {
            self.panes.active_mut().picture.set_cutting(false);
        } else if self.panes.active_mut().drop_choice()
            || self.escape_diagram()
            || self.escape_presenting()
            || self.leave_tour()
        {
        } else if self.panes.active_mut().selection() != Selection::Nothing {
            self.panes.active_mut().select(Selection::Nothing);
        } else if self.panes.are_two() && !self.browser.embedded {
            return self.execute_comparison(ComparisonCommand::End);
        } else {
            return false;
        }
        true
    }
}
