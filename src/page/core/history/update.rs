//! Edits one pane or both, with undo and redo.

use crate::command::{Edit, Move};
use crate::model::Model;
use crate::notices::Notice;
use crate::pane::Pane;
use crate::session::{Session, Version};
use kernel::action::{Action, Timed};
use kernel::ids::MessageId;
use scenario::sides::says_isolate;
use scenario::{Counterparts, Scenario, Transferred};
use std::rc::Rc;

impl Model {
    /// What undo and redo would do to the open panes: return to another scenario, or take back an
    /// edit. `None` if there is nothing to do.
    pub fn undo_redo(&self) -> [Option<String>; 2] {
        let panes: Vec<u32> = self.panes.iter().map(|pane| pane.id()).collect();
        self.history.next(&panes).map(|change| {
            let opened = change?.iter().find_map(|(id, version)| {
                self.panes.iter().find(|pane| pane.id() == *id)?.session.opens(version)
            });
            Some(opened.map_or("the last edit".into(), |title| format!("open “{title}” again")))
        })
    }

    /// Undoes or redoes the last change, in all panes that it affected.
    pub fn step_history(&mut self, redo: bool) {
        let mut sessions: Vec<(u32, &mut Session)> =
            self.panes.iter_mut().map(|pane| (pane.id(), &mut pane.session)).collect();
        let result = self.history.step(redo, &mut sessions);
        self.follow_opening();
        self.panes.iter_mut().for_each(Pane::follow);
        self.finish_change(result);
    }

    /// Changes the scenario of the active pane, and that of the other one too if faults are applied
    /// to both.
    pub fn change(&mut self, edit: Edit) -> Result<(), String> {
        if matches!(edit, Edit::Replace(_)) {
            self.search_panel().drop_results();
        }
        let both = self.comparison.pair().is_some_and(|pair| pair.both);
        let setting = edit.setting().map(|(part, key)| (part.clone(), key.to_string()));
        let changes_past = edit.changes_past();
        if edit.acts() {
            self.views.turn_to(scenario::link::View::Break);
        }
        let pane = self.panes.active_mut();
        let mirrored = both.then(|| Mirrored::of(pane.session.scenario(), &edit)).flatten();
        let before = pane.session.edit(edit)?;
        let mut change: Vec<_> = before.map(|it| (pane.id(), it)).into_iter().collect();
        if let Some(mirrored) = mirrored {
            self.follow_clock();
            let from = Rc::clone(self.panes.active().session.scenario());
            if let Some(other) = self.panes.other_mut() {
                let (before, outcome) = mirrored.do_to(&from, other);
                other.follow();
                change.extend(before.map(|it| (other.id(), it)));
                outcome.into_iter().for_each(|sentence| self.notify(Notice::info(&sentence, None)));
            }
        }
        let changed = !change.is_empty();
        self.history.record_setting(setting, change);
        if changed && changes_past {
            self.begin_comparing_with_before();
        }
        Ok(())
    }

    /// Changes the scenario of the active pane only.
    pub fn change_here(&mut self, edit: Edit) -> Result<(), String> {
        let pane = self.panes.active_mut();
        let before = pane.session.edit(edit)?;
        self.history.record(before.map(|it| (pane.id(), it)).into_iter().collect());
        Ok(())
    }
}

/// The corresponding edit for the other pane.
enum Mirrored {
    /// The same edit: it does not refer to nodes, or the other scenario reads its text by itself.
    Same(Edit),
    /// An action, to be translated to the other scenario's nodes.
    Act(Action),
    /// The same for a partition, with the index of the side that was moved.
    Move(Action, usize),
    /// Remove the counterpart of this action.
    Remove(Timed),
}

impl Mirrored {
    /// The edit that corresponds to an edit of the active pane. There is none for titles, branches,
    /// parameters and safeguards, because the two scenarios may differ in them.
    fn of(scenario: &Scenario, edit: &Edit) -> Option<Mirrored> {
        match edit {
            Edit::Act(action) => Some(Mirrored::Act(action.clone())),
            Edit::Drop(Move { action: Some(action), nodes, .. }) => Some(match action {
                Action::Partition(sides) => {
                    let is_moved = |side: &Vec<_>| nodes.iter().any(|node| side.contains(node));
                    Mirrored::Move(action.clone(), sides.iter().position(is_moved)?)
                }
                _ => Mirrored::Act(action.clone()),
            }),
            Edit::ActFromText(text) => match &scenario.read_actions(text).ok()?[..] {
                [action] if says_isolate(text) => Some(Mirrored::Move(action.clone(), 1)),
                [action] => Some(Mirrored::Act(action.clone())),
                // It stands for several actions, such as a deploy.
                _ => Some(Mirrored::Same(edit.clone())),
            },
            Edit::Remove(index) => {
                scenario.setup.actions.get(*index).cloned().map(Mirrored::Remove)
            }
            Edit::Network(_)
            | Edit::Seed(_)
            | Edit::Traffic(_)
            | Edit::Demand(_)
            | Edit::Schedule(_) => Some(Mirrored::Same(edit.clone())),
            // The two scenarios may differ in these.
            _ => None,
        }
    }

    /// Applies the edit. Returns the previous version of the other pane if it was changed, and what
    /// could not be translated.
    fn do_to(self, from: &Scenario, other: &mut Pane) -> (Option<Version>, Option<String>) {
        match self.edit(from, other) {
            Err(outcome) => (None, outcome),
            Ok((edit, lacks)) => match other.session.edit(edit) {
                Ok(before) => (before, lacks),
                Err(sentence) => (None, Some(sentence)),
            },
        }
    }

    /// Translates the edit for the other pane, and lists what could not be translated. The error
    /// has a reason if the user should see it.
    fn edit(self, from: &Scenario, other: &Pane) -> Result<(Edit, Option<String>), Option<String>> {
        let to = Rc::clone(other.session.scenario());
        let counterparts = Counterparts::between(from, &to).map_err(Some)?;
        match self {
            Mirrored::Same(edit) => Ok((edit, None)),
            Mirrored::Act(Action::Heal(links)) if links.is_empty() => {
                let heals = other.session.frame().can_heal();
                heals.then_some((Edit::Act(Action::Heal(links)), None)).ok_or(None)
            }
            Mirrored::Act(action) => {
                let Transferred { action, lacks } =
                    counterparts.transfer(&action, from, &to).map_err(Some)?;
                if message(&action).is_some_and(|id| !is_in_flight(other, id)) {
                    let outcome = "The other run has no such message in flight";
                    return Err(Some(outcome.into()));
                }
                Ok((Edit::Act(action), lacks))
            }
            Mirrored::Move(action, side) => {
                let Transferred { action, lacks } =
                    counterparts.transfer(&action, from, &to).map_err(Some)?;
                let nodes = match &action {
                    Action::Partition(sides) => sides.get(side).cloned().unwrap_or_default(),
                    _ => Vec::new(),
                };
                Ok((Edit::Drop(Move { nodes, ..action.into() }), lacks))
            }
            Mirrored::Remove(timed) => {
                let transferred =
                    counterparts.transfer(&timed.action, from, &to).map_err(|_| None)?;
                let like = Timed { action: transferred.action, ..timed };
                let index = to.setup.actions.iter().position(|it| *it == like).ok_or(None)?;
                Ok((Edit::Remove(index), None))
            }
        }
    }
}

/// The message that an action refers to, if it does.
fn message(action: &Action) -> Option<MessageId> {
    match action {
        Action::Drop(id) | Action::Delay(id, _) | Action::Duplicate(id) | Action::Deliver(id) => {
            Some(*id)
        }
        _ => None,
    }
}

fn is_in_flight(pane: &Pane, id: MessageId) -> bool {
    pane.session.frame().flights.iter().any(|flight| flight.id == id)
}
