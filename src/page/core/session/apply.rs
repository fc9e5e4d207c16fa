//! Applies an edit to a version: returns the changed scenario and the branch to show.
//!
//! These functions are pure and use no run.
//!
//! **An action in the past creates a branch.** If the user acts before the latest time that they
//! have watched, they ask “what if”. The watched branch stays, and a new branch that starts at the
//! cursor is shown instead. Two exceptions avoid useless branches. An action at exactly the time of
//! the last one in the same branch belongs to it, such as dragging a second node away. And a future
//! that was watched for less than [`GRACE`] is not worth keeping: stepping back over a few events
//! and acting is a correction. In both cases the branch itself changes. Removing an action or
//! setting a parameter never creates a branch either. Nor does any action in a design, which has questions for that.
//!
//! **A fault takes over a story.** Its later faults and repairs are removed, and traffic starts. Undo restores the story.

use crate::command::{Edit, Move};
use crate::session::{GRACE, Version};
use crate::traffic::schedule::{self, Schedule};
use kernel::action::{Action, Timed};
use kernel::time::Time;
use pattern::fault_model::FaultModel;
use review::guesses::apply_answer;
use run::faults::{episodes, is_request};
use scenario::places;
use scenario::traffic::{self, Change};
use scenario::{BranchId, Scenario, captions, sides};
use std::rc::Rc;

/// These are parameters so that the chunk `drag` need not contain the parsers that a full edit reaches.
type Act<'a> = &'a dyn Fn(&mut Version, Action) -> Result<(), String>;
type Prepare<'a> = &'a dyn Fn(&Version, &mut Scenario, &Timed) -> Result<(), String>;
type Editor = fn(&mut Scenario, BranchId, RunChange) -> Result<(), String>;
type RunChange<'a> = &'a dyn Fn(&mut Scenario) -> Result<(), String>;

const ANY_RUN: Editor = |document, branch, change| document.edit(branch, change);
const OF_PATTERN: Editor = |document, branch, change| document.edit_branch(branch, change);

impl Version {
    /// The version after an edit at a time; the error says why the edit is impossible.
    pub fn after(&self, edit: Edit, now: Time, faults: &FaultModel) -> Result<Version, String> {
        let mut next = self.clone();
        match edit.clone() {
            Edit::Act(action) => next.act(action, now, faults)?,
            Edit::Drop(moved) => {
                next.gesture(moved, now, ANY_RUN, &|it, action| it.act(action, now, faults))?
            }
            Edit::ActFromText(text) => {
                for action in self.shown().read_actions(&text).map_err(|it| it.message)? {
                    next.act(action, now, faults)?;
                }
                next.change_shown(ANY_RUN, &|shown| sides::note_text(shown, now, &text))?;
            }
            Edit::Schedule(steps) => {
                for (at, text) in steps {
                    let action = self.shown().read_action(&text).map_err(|error| error.message)?;
                    next.act(action, at, faults)?;
                }
            }
            Edit::Traffic(change) => {
                let inputs = Schedule::of(self.shown()).inputs_for(change, now);
                let first = inputs.first().ok_or("This scenario has no load to multiply")?;
                // Like any action, it may begin a branch.
                next.act(first.action.clone(), now, faults)?;
                next.set(now, |shown| schedule::replace_from(shown, now, inputs))?;
            }
            Edit::Demand(change) => next.change_traffic(change, now, faults)?,
            Edit::Replace(document) => next = Version::new(document, BranchId::Trunk),
            Edit::Note(edit) => {
                let branch = next.branch;
                next.change(|it| edit.make(it, branch))?;
                if next.set_aside(captions::remove_overtaken) {
                    return Err(
                        "The story says exactly this about another run: use other words".into()
                    );
                }
            }
            Edit::Title(title) => next.change(|it| it.retitle(title.trim()))?,
            Edit::NameNode(id, name) => {
                let (branch, names) = (next.branch, self.shown().names()?);
                next.change(|it| it.name_node(branch, names.of(id), &name))?;
            }
            Edit::RenameBranch(index, name) => {
                next.change(|it| it.rename_branch(index, name.trim()))?;
            }
            Edit::RemoveBranch(index) => next.remove(index)?,
            Edit::Promote(index) => next.promote(index)?,
            Edit::Adopt(name, scenario) if self.can_try(&scenario) => {
                next.try_found(&name, &scenario)?;
            }
            Edit::Adopt(name, scenario) => next.adopt(&name, &scenario)?,
            Edit::Remove(index) => next.set(now, |it| {
                // Otherwise the list has changed since the button was rendered.
                if index < it.setup.actions.len() {
                    it.setup.actions.remove(index);
                }
                Ok(())
            })?,
            Edit::Retime(index, at) => next.set(now.min(at), |it| it.retime(index, at))?,
            Edit::Actions(actions) => next.set(now, |it| {
                it.until = actions.iter().map(|timed| timed.at).fold(it.until, Ord::max);
                it.setup.actions = actions;
                Ok(())
            })?,
            Edit::Seed(seed) => next.set(now, |it| {
                it.setup.seed = seed.trim().parse()?;
                Ok(())
            })?,
            Edit::Network(settings) => next.set(now, |it| {
                it.setup.network = settings;
                Ok(())
            })?,
            Edit::Param(key, value) => {
                next.set(now, |shown| shown.set_param(key, value.trim()).map(drop))?;
            }
            Edit::Typed(typed) => next.set(now, |it| {
                let Scenario { setup, notes, given_names, goal, .. } = Scenario::clone(&typed);
                (it.setup, it.notes, it.given_names, it.goal) = (setup, notes, given_names, goal);
                Ok(())
            })?,
            Edit::Design(change) => next.set(now, |it| it.change_design(&change))?,
            Edit::Answer(answer) => next.set(now, |it| apply_answer(it, &answer))?,
            Edit::Safeguard(id, on) => next.set(now, |it| it.set_safeguard(id, on))?,
            Edit::Require(id, is_wanted) => next.change(|document| {
                document
                    .edit(self.branch, |shown| scenario::requirements::set(shown, id, is_wanted))
            })?,
        }
        let has_other_faults =
            edit.acts() || matches!(edit, Edit::Remove(_) | Edit::Retime(..) | Edit::Actions(_));
        if has_other_faults {
            next.unname_trial();
        }
        next.follow_written(self, &edit);
        Ok(self.with_true_captions(next, captions::remove_overtaken))
    }

    /// The version after a gesture on the stage, unless that would need to read the pattern's stories.
    ///
    /// The opening has no faults and has traffic, so unlike those it needs no [`Version::take_over`].
    pub(super) fn after_gesture(&self, moved: Move, now: Time) -> Result<Version, String> {
        if ![&self.opened, &self.document].iter().all(|it| captions::are_of_opening(it)) {
            return Err("The stories are not loaded yet.".into());
        }
        let mut next = self.clone();
        let act =
            |version: &mut Version, action| version.add(action, now, OF_PATTERN, &|_, _, _| Ok(()));
        next.gesture(moved, now, OF_PATTERN, &act)?;
        Ok(self.with_true_captions(next, captions::remove_overtaken_of_opening))
    }

    fn gesture(&mut self, moved: Move, now: Time, edit: Editor, act: Act) -> Result<(), String> {
        let main = match &moved.action {
            Some(Action::Partition(all)) if !moved.nodes.is_empty() => {
                sides::after_moving(self.shown(), now, &moved.nodes, all)
            }
            _ => None,
        };
        if let Some(action) = moved.action {
            act(self, action)?;
        }
        if main.is_some() {
            self.change_shown(edit, &|shown| sides::set_main(shown, now, main))?;
        }
        let Some(place) = moved.place else { return Ok(()) };
        let branch = self.branch;
        self.change(|document| edit(document, branch, &|shown| places::set(shown, now, place)))
    }

    /// Changes the shown branch in a way that changes no run.
    fn change_shown(&mut self, edit: Editor, change: &dyn Fn(&mut Scenario)) -> Result<(), String> {
        let branch = self.branch;
        self.change(|document| {
            edit(document, branch, &|shown| {
                change(shown);
                Ok(())
            })
        })
    }

    fn with_true_captions(
        &self,
        mut next: Version,
        remove: fn(&mut Scenario) -> Vec<captions::Caption>,
    ) -> Version {
        next.set_aside(remove);
        if next.branch == self.branch {
            next.restore_captions(self.shown());
        }
        next
    }

    /// Records that the shown branch was watched up to a time.
    pub fn watch(&mut self, now: Time) {
        let index = self.index();
        if self.watched.len() <= index {
            self.watched.resize(index + 1, Time::ZERO);
        }
        self.watched[index] = self.watched[index].max(now);
    }

    fn act(&mut self, action: Action, now: Time, faults: &FaultModel) -> Result<(), String> {
        self.add(action, now, ANY_RUN, &|it, branch, timed| it.take_over(branch, timed, faults))
    }

    /// Adds an action at a time: to the shown branch, or to a new branch that starts then.
    fn add(
        &mut self,
        action: Action,
        now: Time,
        edit: Editor,
        prepare: Prepare,
    ) -> Result<(), String> {
        let mut document = Scenario::clone(&self.document);
        if self.is_what_if(now) {
            // In milliseconds, like the page's clock.
            let time = Time(now.0 / 1_000 * 1_000);
            let name = document.what_if(self.branch, time, &action);
            let added = document.fork(now, self.branch, &name)?;
            self.branch = BranchId::Branch(added);
        }
        let timed = Timed { at: now, action };
        edit(&mut document, self.branch, &|branch| {
            prepare(self, branch, &timed)?;
            act(branch, now, timed.action.clone())
        })?;
        self.document = Rc::new(document);
        self.acted = Some((self.branch, now));
        self.forget_after(now);
        Ok(())
    }

    /// Lets the user's fault take over a story. Its later faults and repairs go, because they would hide what that fault
    /// does, and traffic begins, so that a lasting fault has something to harm. A scenario that somebody has written or
    /// changed stays as it is.
    fn take_over(
        &self,
        branch: &mut Scenario,
        own: &Timed,
        faults: &FaultModel,
    ) -> Result<(), String> {
        let begun = episodes(std::slice::from_ref(own), faults, own.at);
        if begun.is_empty() || captions::own_run_from(&self.opened) != Time::NEVER {
            return Ok(());
        }
        branch.setup.actions.retain(|timed| {
            timed.at <= own.at
                || is_request(&timed.action, faults)
                || !self.opened.setup.actions.contains(timed)
        });
        let lasts = begun.iter().any(|episode| episode.until.is_none());
        if lasts { traffic::ensure(branch, own.at) } else { Ok(()) }
    }

    /// Changes a demand from the cursor on. A pattern's own workload is a parameter, so it changes for the whole run.
    fn change_traffic(
        &mut self,
        change: Change,
        now: Time,
        faults: &FaultModel,
    ) -> Result<(), String> {
        let actions = traffic::actions_for(self.shown(), now, change);
        if actions.is_empty() {
            return self.set(now, |shown| traffic::switch_workload(shown, change != Change::Stop));
        }
        actions.into_iter().try_for_each(|action| self.act(action, now, faults))
    }

    /// Whether an action at this time would replace a future that is worth keeping.
    fn is_what_if(&self, now: Time) -> bool {
        let watched = self.watched.get(self.index()).copied().unwrap_or_default();
        let may_fork = self.is_presented || self.document.pattern.language().is_none();
        may_fork && watched > now + GRACE && self.acted != Some((self.branch, now))
    }

    /// Records that the shown branch is no longer known beyond a time, because its future has
    /// changed.
    pub(super) fn forget_after(&mut self, now: Time) {
        let index = self.index();
        if let Some(watched) = self.watched.get_mut(index) {
            *watched = now.min(*watched);
        }
    }

    /// Changes settings that affect the whole run of the shown branch.
    fn set(
        &mut self,
        now: Time,
        change: impl FnOnce(&mut Scenario) -> Result<(), String>,
    ) -> Result<(), String> {
        let branch = self.branch;
        let before = self.clone();
        self.change(|it| it.edit(branch, change))?;
        // Options share the pins of their design by themselves.
        let moved = match branch {
            BranchId::Trial(_) => None,
            _ => scenario::pins::moved_everywhere(&before.document, before.shown(), self.shown()),
        };
        match moved {
            Some(document) => self.document = Rc::new(document),
            None => self.forget_after(now),
        }
        Ok(())
    }

    /// Whether a scenario is a run of this design, or of what could be one of its options.
    fn can_try(&self, scenario: &Scenario) -> bool {
        let (own, other) = (&self.document.setup, &scenario.setup);
        scenario.pattern.language().is_some()
            && std::ptr::eq(scenario.pattern, self.document.pattern)
            && (&own.params, &own.without) == (&other.params, &other.without)
    }

    /// Adds a scenario as a branch and shows it.
    fn adopt(&mut self, name: &str, scenario: &Scenario) -> Result<(), String> {
        let mut document = Scenario::clone(&self.document);
        let added = document.adopt(&self.document.free_name(name), scenario.clone())?;
        self.document = Rc::new(document);
        self.branch = BranchId::Branch(added);
        Ok(())
    }

    pub(super) fn remove(&mut self, index: usize) -> Result<(), String> {
        self.change(|it| it.remove_branch(index))?;
        let gone = BranchId::Branch(index);
        if self.watched.len() > watched_index(gone) {
            self.watched.remove(watched_index(gone));
        }
        let moved = |branch| match branch {
            BranchId::Branch(other) if other > index => Some(BranchId::Branch(other - 1)),
            branch if branch == gone => None,
            branch => Some(branch),
        };
        self.acted = self.acted.and_then(|(branch, at)| Some((moved(branch)?, at)));
        self.branch = moved(self.branch).unwrap_or_default();
        Ok(())
    }

    fn promote(&mut self, index: usize) -> Result<(), String> {
        self.change(|it| it.promote(index))?;
        let promoted = BranchId::Branch(index);
        let swapped = |branch| match branch {
            BranchId::Trunk => promoted,
            branch if branch == promoted => BranchId::Trunk,
            branch => branch,
        };
        let length = self.watched.len().max(watched_index(promoted) + 1);
        self.watched.resize(length, Time::ZERO);
        self.watched.swap(watched_index(BranchId::Trunk), watched_index(promoted));
        self.acted = self.acted.map(|(branch, at)| (swapped(branch), at));
        self.branch = swapped(self.branch);
        Ok(())
    }

    pub(super) fn change(
        &mut self,
        change: impl FnOnce(&mut Scenario) -> Result<(), String>,
    ) -> Result<(), String> {
        let mut document = Scenario::clone(&self.document);
        change(&mut document)?;
        self.document = Rc::new(document);
        Ok(())
    }

    /// The scenario of the shown branch.
    pub fn shown(&self) -> &Scenario {
        self.document.branch(self.branch).unwrap_or(&self.document)
    }

    fn index(&self) -> usize {
        watched_index(self.branch)
    }
}

/// The index of a branch in the list of watched times.
fn watched_index(branch: BranchId) -> usize {
    match branch {
        BranchId::Branch(index) => index + 1,
        _ => 0,
    }
}

/// Adds an action at the cursor. A partition replaces another one of the same time, because
/// dragging a second node away belongs to the same fault.
fn act(scenario: &mut Scenario, now: Time, action: Action) -> Result<(), String> {
    let actions = &mut scenario.setup.actions;
    let before = actions.partition_point(|timed| timed.at <= now);
    if let (Some(last), Action::Partition(_)) = (actions[..before].last(), &action)
        && last.at == now
        && matches!(last.action, Action::Partition(_))
    {
        actions.remove(before - 1);
    }
    scenario.act(now, action)
}
