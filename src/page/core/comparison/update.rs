//! Opens and closes the second pane of a comparison, and switches between the panes.

use crate::panels::COMPARED;
use crate::share::stamp::Expected;
use std::rc::Rc;

use crate::command::{Command, Selection};
use crate::comparison::command::{CompareWith, ComparisonCommand};
use crate::comparison::{ClosedPane, Pair, SecondPane, choose, names, table};
use crate::effect::Effect;
use crate::model::Model;
use crate::narration::script::Remedy;
use crate::notices::Notice;
use crate::pane::Pane;
use crate::panels::tab::Tab;
use crate::session::Session;
use crate::stage::pointer::PointerInput;
use compare::Side;
use kernel::time::Time;
use scenario::{BranchId, Scenario};

impl Model {
    /// Carries out a command for comparisons; true if the page has to be rendered.
    pub fn execute_comparison(&mut self, command: ComparisonCommand) -> bool {
        match command {
            ComparisonCommand::Choose(open) => self.comparison.chooser = open.then_some(None),
            ComparisonCommand::Open(with) => self.open_beside(&with),
            ComparisonCommand::Contrast(story) => self.contrast(story),
            ComparisonCommand::Remedy => self.run_remedy(),
            ComparisonCommand::Both(both) => {
                self.comparison.pair.iter_mut().for_each(|pair| pair.both = both);
            }
            ComparisonCommand::ToDivergence => {
                let at = self.comparison.pair.as_ref().and_then(|it| it.divergence.as_ref()?.at());
                if let Some(at) = at {
                    return self.execute(Command::Seek(at));
                }
            }
            ComparisonCommand::DropDivergence => self.drop_before(),
            ComparisonCommand::Keep(side) => self.keep_only(side),
            ComparisonCommand::End => self.keep_only(self.panes.side()),
            ComparisonCommand::Return => self.return_to_both(),
        }
        true
    }

    /// Carries out a command in the pane on this side, and makes that pane active. Moving the
    /// cursor and hovering do not change the active pane.
    pub fn execute_on(&mut self, side: Side, command: Command) -> bool {
        if side != self.panes.side() {
            match command {
                Command::Hover(id) => {
                    self.panes.on_mut(side).into_iter().for_each(|pane| pane.hover(id));
                    return false;
                }
                Command::Timeline(command) if command.is_hover() => {
                    return self.pass_over_timeline(command);
                }
                Command::Mark(_) => return false,
                Command::Pointer(
                    PointerInput::Move(..) | PointerInput::Up(..) | PointerInput::Cancel(_),
                ) => return false,
                Command::Seek(_)
                | Command::SeekBy(..)
                | Command::SeekEnd
                | Command::Step
                | Command::StepBack => {}
                Command::Pointer(_) => {
                    self.switch_pane();
                    self.execute(command);
                    return true;
                }
                _ => self.switch_pane(),
            }
        }
        self.execute(command)
    }

    /// Makes the other pane active.
    pub fn switch_pane(&mut self) {
        self.panes.turn();
        let Some((active, other)) = self.panes.active_and_other() else { return };
        if active.timeline.take_diagram(&mut other.timeline) {
            active.follow();
        }
        self.close_menu();
        self.panels.forget_pane();
        self.comparison.of_branches = None;
    }

    pub(crate) fn compare_branch(&mut self, other: BranchId) {
        match self.panes.active_mut().session.compare(other) {
            Ok(compared) => {
                self.comparison.of_branches = Some(Rc::new(compared));
                self.emit(Effect::Focus(COMPARED.into()));
            }
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }

    /// Opens a second pane on the right.
    fn open_beside(&mut self, with: &CompareWith) {
        let session = &self.panes.active().session;
        let second = choose::make(session, with);
        let opened = second.and_then(|second| {
            let opened = Session::open_branch(second.scenario, second.branch, session.now())?;
            Ok((opened, second.left_out))
        });
        match opened {
            Ok((session, left_out)) => {
                self.comparison.chooser = None;
                self.set_playing(false);
                self.put_beside(session, *with != CompareWith::Copy, None);
                self.mark_user_created();
                if !left_out.is_empty() {
                    self.notify(Notice::info(&left_out.join("; "), None));
                }
            }
            Err(sentence) => self.comparison.chooser = Some(Some(Notice::alert(sentence).text)),
        }
    }

    /// Compares a story that lacks a safeguard with the same story with all safeguards.
    fn contrast(&mut self, story: Rc<Scenario>) {
        let whole = choose::with_safeguards(&story);
        self.open_story(story);
        self.play_beside(whole);
    }

    /// Compares a story that has broken with its remedy.
    fn run_remedy(&mut self) {
        let pane = self.panes.active_mut();
        let shown = pane.session.scenario();
        let remedy = match pane.narration.script().and_then(|it| it.remedy.as_ref()) {
            Some(Remedy::Safeguards) => choose::with_safeguards(shown),
            Some(Remedy::Story(story)) => choose::with_names_of(story, shown),
            None => return,
        };
        pane.narration.mark_read(pane.session.document_id());
        self.play_beside(remedy);
        // The button is gone. On a phone, anything below the pictures would scroll them out of sight.
        self.emit(Effect::Focus("scene".into()));
    }

    /// Opens a scenario on the right, and plays both from the start.
    fn play_beside(&mut self, scenario: Scenario) {
        match Session::open(scenario, Time::ZERO) {
            Ok(session) => {
                self.seek(Time::ZERO);
                self.put_beside(session, true, None);
                self.mark_user_created();
                self.play_from_start();
            }
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }

    /// Marks the comparison as created by the user, so that it is saved.
    fn mark_user_created(&mut self) {
        self.comparison.pair.iter_mut().for_each(|pair| pair.user_created = true);
        self.changed();
    }

    /// Adds the second pane of an opened comparison.
    pub fn add_second_pane(&mut self, placed: SecondPane) {
        self.put_beside(placed.session, placed.both, placed.stamp);
        if placed.here == Side::B {
            self.switch_pane();
        }
    }

    /// Adds a second pane, and replaces the old one if there is one.
    pub(crate) fn put_beside(&mut self, session: Session, both: bool, stamp: Option<Expected>) {
        self.close_menu();
        self.discard_closed();
        if let Some(other) = self.panes.close_other() {
            self.history.forget(other.id());
        }
        let pane = self.panes.active();
        let timeline_state = pane.timeline.again();
        let cut_tool = pane.picture.is_cutting();
        let reduced_motion = self.browser.reduced_motion;
        let mut other = Pane::new(
            session,
            Selection::Nothing,
            stamp,
            reduced_motion,
            self.browser.scene(),
            timeline_state,
        );
        other.picture.set_cutting(cut_tool);
        self.panes.open_beside(other, Side::A);
        self.comparison.pair = Some(Pair {
            both,
            user_created: false,
            divergence: None,
            statistics: Default::default(),
        });
        self.panels.turn_to(Tab::Compare);
        self.align_ends();
        self.emit(Effect::Frame);
    }

    /// Keeps one pane and closes the other, which can be reopened.
    fn keep_only(&mut self, side: Side) {
        if side != self.panes.side() {
            self.switch_pane();
        }
        self.discard_closed();
        self.comparison.closed = self.close_other_pane().map(Box::new);
        if self.comparison.closed.is_none() {
            return;
        }
        self.changed();
        self.notices.withdraw(|notice| notice.offers(&back()));
        self.notify(Notice::info("The other scenario was closed", Some(("Back to both", back()))));
    }

    /// Keeps the active pane only, and returns the closed one.
    pub fn close_other_pane(&mut self) -> Option<ClosedPane> {
        self.close_menu();
        let side = self.panes.side();
        let mut pair = self.comparison.pair.take()?;
        let pane = self.panes.close_other()?;
        pair.divergence = None;
        self.panes.active_mut().mark_divergence(None);
        if self.panels.tab == Tab::Compare {
            self.panels.turn_to(Tab::Watch);
        }
        Some(ClosedPane { pane, side, pair })
    }

    /// Discards the closed pane.
    fn discard_closed(&mut self) {
        if let Some(closed) = self.comparison.closed.take() {
            self.history.forget(closed.pane.id());
        }
    }

    fn return_to_both(&mut self) {
        self.notices.withdraw(|notice| notice.offers(&back()));
        let Some(closed) = self.comparison.closed.take() else { return };
        self.reopen(*closed);
        self.save_work();
        self.show_address();
    }

    /// Reopens a closed pane on its side.
    pub(super) fn reopen(&mut self, closed: ClosedPane) {
        self.panes.open_beside(closed.pane, closed.side);
        self.comparison.pair = Some(closed.pair);
        self.panels.turn_to(Tab::Compare);
        self.follow_clock();
        self.align_ends();
        self.emit(Effect::Frame);
    }

    /// Extends the shorter run to the end of the longer one, so that both timelines have the same
    /// scale.
    pub fn align_ends(&mut self) {
        let Some([left, right]) = self.panes.both_mut() else { return };
        let ends = [&left, &right].map(|pane| pane.session.scenario().until);
        left.session.last_until(ends[1]);
        right.session.last_until(ends[0]);
        left.follow();
        right.follow();
    }

    /// The content of the tab Compare, the left pane first.
    pub fn comparison_shown(&mut self) -> Option<Rc<table::ComparisonTable>> {
        let settings = names::settings(self.panes.both()?);
        let pair = self.comparison.pair.as_mut()?;
        let [left, right] = self.panes.both_mut()?;
        let [one, two] = &mut pair.statistics;
        table::count(one, left);
        table::count(two, right);
        let names =
            [&left, &right].map(|pane| names::name(&pane.session, pane.overtaken.is_edited));
        let metrics = table::counted([(left, one), (right, two)]);
        let divergence = pair.divergence.clone();
        Some(Rc::new(table::ComparisonTable { names, settings, metrics, divergence }))
    }
}

/// The command that reopens the closed pane.
fn back() -> Command {
    Command::Comparison(ComparisonCommand::Return)
}
