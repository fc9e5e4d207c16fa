//! Undo and redo: one stack of changes for all panes.

pub mod update;

use crate::session::{Session, Version};
use pattern::editor::Part;

/// A change: the affected panes, each with its version before the change; or after it, if the
/// change was undone.
type Change = Vec<(u32, Version)>;

/// The changes that can be undone and redone.
#[derive(Default)]
pub struct History {
    done: Vec<Change>,
    undone: Vec<Change>,
    /// The setting that the last change was about.
    setting: Option<(Part, String)>,
}

impl History {
    /// Records a change by each pane's version before it.
    pub fn record(&mut self, change: Vec<(u32, Version)>) {
        if !change.is_empty() {
            self.done.push(change);
            self.undone.clear();
            self.setting = None;
        }
    }

    /// Records a change of a setting, if it is about one. A slider makes many of them, which are undone together.
    pub fn record_setting(&mut self, setting: Option<(Part, String)>, change: Vec<(u32, Version)>) {
        if change.is_empty() {
            return;
        }
        if setting.is_none() || setting != self.setting {
            self.record(change);
        }
        self.setting = setting;
    }

    /// The versions to which undo and redo return these panes.
    pub fn next(&self, panes: &[u32]) -> [Option<&[(u32, Version)]>; 2] {
        [&self.done, &self.undone].map(|it| last(it, panes).map(|index| it[index].as_slice()))
    }

    /// Removes a closed pane from all changes.
    pub fn forget(&mut self, pane: u32) {
        for changes in [&mut self.done, &mut self.undone] {
            changes.iter_mut().for_each(|change| change.retain(|part| part.0 != pane));
            changes.retain(|change| !change.is_empty());
        }
    }

    /// Undoes or redoes the last change of these panes. Panes that are not open are skipped. On
    /// failure nothing changes.
    pub fn step(&mut self, redo: bool, panes: &mut [(u32, &mut Session)]) -> Result<(), String> {
        let ids: Vec<u32> = panes.iter().map(|pane| pane.0).collect();
        let (from, to) = match redo {
            false => (&mut self.done, &mut self.undone),
            true => (&mut self.undone, &mut self.done),
        };
        let Some(at) = last(from, &ids) else { return Ok(()) };
        self.setting = None;
        let mut left: Change = Vec::new();
        for (id, session) in panes.iter_mut() {
            let Some((_, version)) = from[at].iter().find(|part| part.0 == *id) else { continue };
            match session.restore(version) {
                Ok(version) => left.push((*id, version)),
                Err(sentence) => {
                    for (id, session) in panes.iter_mut() {
                        if let Some((_, version)) = left.iter().find(|part| part.0 == *id) {
                            // This cannot fail: the version was shown before.
                            let _ = session.restore(version);
                        }
                    }
                    return Err(sentence);
                }
            }
        }
        from[at].retain(|part| !ids.contains(&part.0));
        if from[at].is_empty() {
            from.remove(at);
        }
        to.push(left);
        Ok(())
    }
}

/// The index of the last change of any of the panes.
fn last(changes: &[Change], panes: &[u32]) -> Option<usize> {
    changes.iter().rposition(|change| change.iter().any(|part| panes.contains(&part.0)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Edit;
    use crate::testing::session_at;

    use kernel::time::Time;

    fn open() -> Session {
        let text = "faultline 1\npattern raft\nseed 1\nuntil 3s\n";
        session_at(text, Time(1_000_000))
    }

    fn edit(history: &mut History, panes: &mut [(u32, &mut Session)], seed: &str) {
        let before = panes.iter_mut().filter_map(|(id, session)| {
            Some((*id, session.edit(Edit::Seed(seed.into())).expect("a seed")?))
        });
        let change = before.collect();
        history.record(change);
    }

    #[test]
    fn a_change_of_two_panes_is_undone_and_redone_in_both() {
        let (mut left, mut right, mut history) = (open(), open(), History::default());
        edit(&mut history, &mut [(1, &mut left), (2, &mut right)], "2");
        edit(&mut history, &mut [(2, &mut right)], "3");
        let seeds = |left: &Session, right: &Session| {
            [left, right].map(|it| it.scenario().setup.seed.to_string())
        };
        let changed = seeds(&left, &right);
        for expected in [["2", "2"], ["1", "1"]] {
            history.step(false, &mut [(1, &mut left), (2, &mut right)]).expect("undone");
            assert_eq!(seeds(&left, &right), expected);
        }
        assert_eq!(history.next(&[1, 2]).map(|it| it.is_some()), [false, true]);
        for _ in 0..2 {
            history.step(true, &mut [(1, &mut left), (2, &mut right)]).expect("made again");
        }
        assert_eq!(seeds(&left, &right), changed);
    }

    #[test]
    fn an_undo_that_fails_loses_nothing() {
        let (mut left, mut right, mut history) = (open(), open(), History::default());
        edit(&mut history, &mut [(1, &mut left), (2, &mut right)], "2");
        let good = history.done[0][1].1.clone();
        history.done[0][1].1 = good.on_missing_branch();
        let digests = [left.settle(), right.settle()];
        assert!(history.step(false, &mut [(1, &mut left), (2, &mut right)]).is_err());
        assert_eq!([left.settle(), right.settle()], digests);
        history.done[0][1].1 = good;
        history.step(false, &mut [(1, &mut left), (2, &mut right)]).expect("undone");
        assert_eq!(left.scenario().setup.seed.to_string(), "1");
        assert_eq!(right.scenario().setup.seed.to_string(), "1");
    }

    #[test]
    fn hidden_panes_are_updated_too() {
        let (mut left, mut right, mut history) = (open(), open(), History::default());
        edit(&mut history, &mut [(1, &mut left), (2, &mut right)], "2");
        history.step(false, &mut [(1, &mut left)]).expect("undone");
        assert_eq!(history.next(&[1]).map(|it| it.is_some()), [false, true]);
        assert_eq!(history.next(&[2]).map(|it| it.is_some()), [true, false]);
        history.step(false, &mut [(2, &mut right)]).expect("undone");
        assert_eq!(right.scenario().setup.seed.to_string(), "1");
        history.forget(2);
        assert_eq!(history.next(&[1, 2]).map(|it| it.is_some()), [false, true]);
    }
}
