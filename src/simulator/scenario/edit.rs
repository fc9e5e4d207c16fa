//! Changes to a scenario. Each results in a scenario that can be printed and parsed again.
//!
//! There is no undo here: scenarios are small, so callers keep the previous version.

use super::diagnostics::Errors;
use super::network::{Migration, rename_places};
use super::script::Context;
use super::timed::{Grammar, check_input};
use super::{Note, Scenario, VERSION, limits, line, notes, places, sides, statements};
use kernel::action::{Action, Link, Timed};
use kernel::ids::{MessageId, Names, NodeId};
use kernel::order::by_key;
use kernel::time::Time;
use pattern::editor::Change;
use run::condition::Condition;
use run::syntax;
use run::syntax::{SyntaxError, Tokens};

impl Scenario {
    /// Parses a typed action: `partition n0 n1 | n2 n3 n4`.
    pub fn read_action(&self, text: &str) -> Result<Action, SyntaxError> {
        let [action] = self.read_actions(text)?.try_into().map_err(|all: Vec<Action>| {
            let message =
                format!("This expands to {} actions, but only one is allowed here", all.len());
            SyntaxError { at: 0, message }
        })?;
        Ok(action)
    }

    /// The same for a text that may stand for several, such as an input to a group of nodes.
    pub fn read_actions(&self, text: &str) -> Result<Vec<Action>, SyntaxError> {
        let names = self.names().map_err(|message| SyntaxError { at: 0, message })?;
        let joined = self.pattern.language().map(|_| line::join_units(text));
        let mut words = Tokens::of(joined.as_deref().unwrap_or(text));
        Grammar::of(self, &names).parse(&mut words, self)
    }

    /// Writes actions as the text of the scenario does, each line with its time. A line that names a group can
    /// stand for several.
    pub fn write_actions(&self, actions: &[Timed]) -> Vec<(Time, String)> {
        Grammar::of(self, &self.names().unwrap_or_default()).write_for(self, actions)
    }

    /// Adds an action, after all others of the same time. If the run ended earlier, it is extended.
    pub fn act(&mut self, at: Time, action: Action) -> Result<(), String> {
        within_limits(at, self.listed().0, limits::ACTIONS, "actions")?;
        if matches!(action, Action::Partition(_)) {
            // It replaces any partition of this time, whose sides were others.
            sides::set_main(self, at, None);
        }
        let index = self.setup.actions.partition_point(|timed| timed.at <= at);
        self.setup.actions.insert(index, Timed { at, action });
        self.until = self.until.max(at);
        Ok(())
    }

    /// Moves an action, by its index, to another time, after all others of that time.
    pub fn retime(&mut self, index: usize, at: Time) -> Result<(), String> {
        limits::check_time(at)?;
        // Otherwise the list has changed since it was shown.
        if index < self.setup.actions.len() {
            let mut stored = places::stored(self);
            let Timed { action, at: from } = self.setup.actions.remove(index);
            if matches!(action, Action::Partition(_)) {
                stored.iter_mut().filter(|line| line.at == from).for_each(|line| line.at = at);
            }
            self.act(at, action)?;
            places::store(self, stored);
        }
        Ok(())
    }

    /// Adds a note, after all others of the same time.
    pub fn note(&mut self, at: Time, node: Option<NodeId>, text: &str) -> Result<(), String> {
        within_limits(at, self.listed().1, limits::NOTES, "notes")?;
        let text = notes::note_text(text)?;
        let index = self.notes.partition_point(|note| note.at <= at);
        self.notes.insert(index, Note { at, node, text });
        self.until = self.until.max(at);
        Ok(())
    }

    /// Sets or removes the title.
    pub fn retitle(&mut self, text: &str) -> Result<(), String> {
        self.title = syntax::plain(text, limits::TITLE_CHARS)?;
        Ok(())
    }

    /// Sets a parameter. If the nodes change, actions and notes keep the names of their nodes, and new nodes join a side
    /// of each partition.
    /// Returns how many actions were removed because their nodes no longer exist.
    pub fn set_param(&mut self, key: &str, value: &str) -> Result<usize, String> {
        let known = (self.pattern.params)();
        let param = known.iter().find(|param| param.key == key);
        let param = param.ok_or_else(|| format!("There is no parameter “{key}”"))?;
        let value = param.kind.parse(value)?;
        let mut changed = self.clone();
        let params = &mut changed.setup.params;
        params.retain(|(other, _)| *other != key);
        if value != param.default {
            params.push((param.key, value));
        }
        by_key(params, |(key, _)| declaration_index(&known, |param| param.key == *key));
        self.replace(changed)
    }

    /// Replaces the pattern's own statements by a text. Actions and notes keep their nodes as in
    /// [`Scenario::set_param`]. The error names the line.
    pub fn set_statements(&mut self, text: &str) -> Result<usize, String> {
        let mut lines = line::split(text).map_err(|error| error.to_string())?;
        let mut changed = self.clone();
        changed.setup.statements = if self.pattern.language().is_some() {
            let mut errors = Errors::default();
            let context = Context { version: VERSION, actions: &[], catalog: &[] };
            let canonical = statements::read(self.pattern, &lines, context, &[], &mut errors);
            errors.finish().map_err(|errors| errors.to_string())?;
            canonical.unwrap_or_default()
        } else {
            lines.retain(|line| !line.is_comment());
            (self.pattern.read)(&line::texts(&lines)).map_err(|mistake| {
                let number = lines.get(mistake.statement).map_or(1, |it| it.line);
                format!("Line {number}: {}", mistake.message)
            })?
        };
        places::store(&mut changed, places::stored(self));
        self.replace(changed)
    }

    /// Applies a change from the design editor to these statements.
    pub fn change_design(&mut self, change: &Change) -> Result<(), String> {
        let editor = self.pattern.editor.ok_or("This pattern has no design to edit")?;
        let lines: Vec<&str> = places::without(self).iter().map(String::as_str).collect();
        let statements = (editor.change)(&lines, change)?;
        let before = self.names()?;
        let mut changed = self.clone();
        changed.setup.statements = statements;
        places::store(&mut changed, places::stored(self));
        if matches!(change, Change::Rename(..)) {
            // The nodes are the same, in the same order.
            let after = changed.names()?;
            for (node, _) in &mut changed.given_names {
                let id = before.find(node);
                id.into_iter().for_each(|id| *node = after.of(id).into());
            }
            crate::proposal::rename_steps(self, &mut changed);
            rename_places(&mut changed, &|name| Some(after.of(before.find(name)?).into()));
            *self = changed;
            return Ok(());
        }
        if matches!(change, Change::Remove(_)) && changed.names()?.0 == before.0 {
            return self.regroup(changed);
        }
        self.replace(changed).map(|_| ())
    }

    /// Replaces the scenario by one with the same nodes in other groups. Actions keep the names of their groups,
    /// and are removed with them.
    fn regroup(&mut self, mut changed: Scenario) -> Result<(), String> {
        changed.setup.actions.clear();
        for (at, text) in self.write_actions(&self.setup.actions) {
            for action in changed.read_actions(&text).unwrap_or_default() {
                changed.act(at, action)?;
            }
        }
        changed.until = self.until;
        places::store(&mut changed, places::stored(self));
        *self = changed;
        Ok(())
    }

    /// Replaces the scenario by one that may have other nodes. Returns how many actions were removed.
    pub(super) fn replace(&mut self, mut changed: Scenario) -> Result<usize, String> {
        let (before, after) = (self.names()?, changed.names()?);
        let mut migration = Migration::between((self, &before), (&changed, &after));
        let gone = changed.follow(&before, &after, migration.as_mut());
        migration.into_iter().for_each(|migration| migration.finish(&mut changed));
        crate::carry_over::demands(self, &mut changed);
        *self = changed;
        Ok(gone)
    }

    /// Switches a safeguard on or off.
    pub fn set_safeguard(&mut self, id: &str, on: bool) -> Result<(), String> {
        let known = (self.pattern.safeguards)();
        let guard = known.iter().find(|guard| guard.id == id);
        let guard = guard.ok_or_else(|| format!("There is no safeguard “{id}”"))?;
        let mut setup = self.setup.clone();
        setup.without.retain(|other| *other != id);
        if !on {
            setup.without.push(guard.id);
        }
        by_key(&mut setup.without, |id| declaration_index(&known, |guard| guard.id == *id));
        // Without its outbox, a service has no relay.
        if (self.pattern.names)(&setup)?.0 != self.names()?.0 {
            return self.replace(Scenario { setup, ..self.clone() }).map(drop);
        }
        self.setup = setup;
        Ok(())
    }

    /// Updates the nodes of all actions and notes. An action goes with its nodes; a note stays at its time.
    fn follow(
        &mut self,
        before: &Names,
        after: &Names,
        mut network: Option<&mut Migration>,
    ) -> usize {
        let to = |id: NodeId| after.find(before.of(id));
        let count = self.setup.actions.len();
        let setup = self.setup.clone();
        let takes = |action: &Action| match action {
            Action::Input(node, text) => {
                check_input(self.pattern, &setup, (*node, after.of(*node)), text).is_ok()
            }
            _ => true,
        };
        let mut carry = |timed: &Timed| match &mut network {
            Some(migration) if Migration::covers(&timed.action) => migration.carry(timed),
            _ => renamed(&timed.action, &to),
        };
        self.setup.actions.retain_mut(|timed| match carry(timed) {
            Some(action) if takes(&action) => {
                timed.action = action;
                true
            }
            _ => false,
        });
        for note in &mut self.notes {
            note.node = note.node.and_then(to);
        }
        self.goal = self.goal.and_then(|goal| renamed_goal(goal, &to));
        self.given_names.retain(|(node, _)| after.find(node).is_some());
        count - self.setup.actions.len()
    }
}

fn within_limits(at: Time, count: usize, limit: usize, what: &str) -> Result<(), String> {
    limits::check_time(at)?;
    if count >= limit {
        return Err(format!("A scenario has at most {limit} {what}"));
    }
    Ok(())
}

/// Updates the node of a condition; `None` if it no longer exists.
fn renamed_goal(goal: Condition, to: &dyn Fn(NodeId) -> Option<NodeId>) -> Option<Condition> {
    let node = |id: Option<NodeId>| match id {
        None => Some(None),
        Some(id) => to(id).map(Some),
    };
    Some(match goal {
        Condition::Enters(id, state) => Condition::Enters(node(id)?, state),
        Condition::Sends(id, kind) => Condition::Sends(node(id)?, kind),
        Condition::Gets(id, kind) => Condition::Gets(node(id)?, kind),
        Condition::Answered(id) => Condition::Answered(node(id)?),
        Condition::Breaks(property) => Condition::Breaks(property),
    })
}

/// Updates the nodes of an action; `None` if none is left.
pub fn renamed(action: &Action, to: &dyn Fn(NodeId) -> Option<NodeId>) -> Option<Action> {
    let nodes = |nodes: &[NodeId]| -> Option<Vec<NodeId>> {
        let kept: Vec<NodeId> = nodes.iter().filter_map(|id| to(*id)).collect();
        (!kept.is_empty()).then_some(kept)
    };
    let link = |it: &mut Link| -> Option<()> {
        *it = Link { from: to(it.from)?, to: to(it.to)?, ..*it };
        Some(())
    };
    let mut action = action.clone();
    if let Some(list) = action.nodes_mut() {
        *list = nodes(list)?;
        return Some(action);
    }
    match &mut action {
        Action::Partition(groups) => {
            *groups = groups.iter().filter_map(|group| nodes(group)).collect();
            (groups.len() > 1).then_some(())?;
        }
        // This heals everything, whatever nodes exist.
        Action::Heal(links) if links.is_empty() => {}
        Action::Cut(links) | Action::Heal(links) => {
            links.retain_mut(|it| link(it).is_some());
            (!links.is_empty()).then_some(())?;
        }
        Action::Shape(it, _) => link(it)?,
        Action::Drop(id) | Action::Delay(id, _) | Action::Duplicate(id) | Action::Deliver(id) => {
            *id = MessageId { from: to(id.from)?, to: to(id.to)?, ..*id };
        }
        Action::Input(node, _) | Action::Clock(node, _) | Action::Fire(node, _) => {
            *node = to(*node)?;
        }
        // Their lists of nodes were updated above.
        Action::Crash(_)
        | Action::Restart(_)
        | Action::Pause(_)
        | Action::Resume(_)
        | Action::Slow(..)
        | Action::Wipe(_)
        | Action::Clog(_)
        | Action::Unclog(_)
        | Action::Swizzle(..) => {}
    }
    Some(action)
}

/// The index of a declaration, for sorting.
fn declaration_index<T>(known: &[T], is: impl Fn(&T) -> bool) -> u64 {
    known.iter().position(is).unwrap_or(known.len()) as u64
}
