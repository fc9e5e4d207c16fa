//! Finds the first difference between the runs of two panes, or between a run and the one before the last edit.

use std::rc::Rc;

use crate::comparison::before::Before;
use crate::comparison::divergence::{Divergence, DivergenceKind, effects};
use crate::model::Model;
use crate::pane::Pane;
use crate::session::compared::labelled;
use compare::{VisibleDifference, compare, visible_difference};
use kernel::time::{Duration, Time};

/// The time up to which runs are compared at first. The rest is compared when the cursor gets
/// there.
const FIRST: Time = Time(30_000_000);
/// How much further they are compared then.
const AHEAD: Duration = Duration::secs(30);
/// Runs of designs are compared only so many records ahead, and dense ones not at all.
const RECORDS_AHEAD: u32 = 150_000;
/// These are compared again when the cursor is so far beyond.
const BEHIND: Duration = Duration::secs(1);

impl Model {
    /// The active pane was edited. If it is alone, its run will be compared with the one to which undo returns.
    pub fn begin_comparing_with_before(&mut self) {
        let pane = self.panes.active();
        let [undo, _] = self.history.next(&[pane.id()]);
        let version = undo.and_then(|it| it.iter().find(|(id, _)| *id == pane.id()));
        self.comparison.before = version.map(|(_, version)| {
            let now_ms = (self.browser.clock)();
            Box::new(Before::new(version.shown().clone(), &pane.session, now_ms))
        });
    }

    /// Forgets the run before the last edit if there was another edit, and removes its mark.
    pub fn drop_outdated_before(&mut self) {
        let Some(before) = &self.comparison.before else { return };
        if self.panes.are_two() {
            self.comparison.before = None;
        } else if before.is_outdated(&self.panes.active().session) {
            self.drop_before();
        } else if before.at.is_none() {
            // Removes the mark that the previous edit left.
            self.panes.active_mut().mark_divergence(None);
        }
    }

    /// Forgets the run before the last edit, and removes its mark.
    pub fn drop_before(&mut self) {
        self.comparison.before = None;
        self.panes.active_mut().mark_divergence(None);
    }

    /// Whether the run before the last edit has to be compared.
    pub fn is_comparing_with_before(&self) -> bool {
        let session = &self.panes.active().session;
        self.comparison.before.as_ref().is_some_and(|it| it.is_behind(session))
    }

    /// Compares a portion of it; true if the first difference was found.
    pub fn compare_with_before(&mut self) -> bool {
        let Some(before) = &mut self.comparison.before else { return false };
        let pane = self.panes.active_mut();
        match before.resume(&mut pane.session, (self.browser.clock)()) {
            Ok(true) => pane.mark_divergence(before.at),
            Ok(false) => return false,
            // The run before the edit was stopped, so there is nothing to compare.
            Err(_) => self.comparison.before = None,
        }
        true
    }

    /// Whether a run has changed since the comparison; or the cursor has moved beyond the compared part.
    pub fn divergence_is_outdated(&self) -> bool {
        let (Some(both), Some(pair)) = (self.panes.both(), &self.comparison.pair) else {
            return false;
        };
        let editions = both.map(|pane| pane.session.edition());
        let now = self.panes.active().session.now();
        let known = pair.divergence.as_ref().filter(|it| it.editions == editions);
        let behind =
            if both.iter().any(|it| it.session.is_dense()) { BEHIND } else { Duration::ZERO };
        known.is_none_or(|known| known.until + known.at().map_or(behind, |_| BEHIND) < now)
    }

    /// Compares the runs if necessary; true if it did.
    pub fn find_divergence(&mut self) -> bool {
        if !self.divergence_is_outdated() {
            return false;
        }
        let now = self.panes.active().session.now();
        let Some(mut both) = self.panes.both_mut() else { return false };
        let editions = both.each_ref().map(|pane| pane.session.edition());
        let known = self.comparison.pair.as_mut().and_then(|pair| pair.divergence.as_mut());
        if let Some(known) =
            known.filter(|known| known.editions == editions && known.at().is_some())
        {
            // The first difference stays, and only the effect grows.
            known.effects = effects(both.each_ref().map(|pane| pane.session.run()));
            known.until = now;
            return true;
        }

        let ends = both.each_ref().map(|pane| pane.session.scenario().until);
        let mut until = FIRST.max(now + AHEAD).min(ends[0]).min(ends[1]);
        for Pane { session, .. } in both.iter().map(|it| &**it) {
            let Some(ahead) = session.time_for(RECORDS_AHEAD) else { continue };
            if session.goal().is_some() {
                // The comparison would compute the whole way at once.
                return false;
            }
            until = until.min(if session.is_dense() { now } else { now + ahead });
        }
        let [mut left, mut right] = both.each_mut().map(|pane| pane.session.sim().fork());
        let one_pattern = std::ptr::eq(left.info(), right.info());
        let found = if one_pattern {
            let found = compare(&mut *left, &mut *right, until);
            found.map(|it| DivergenceKind::Alike(Rc::new(labelled(it, [&*left, &*right]))))
        } else {
            let query = left.seek(until).and_then(|()| right.seek(until));
            query.map(|()| {
                let mut found = visible_difference(&*left, &*right);
                if let Some(VisibleDifference::Answered { client, .. }) = &mut found {
                    *client = left.labels().of_name(client).into();
                }
                DivergenceKind::Apart(found)
            })
        };

        // Designs are compared only until soon after their first difference.
        let has_ended = left.seek(until).and_then(|()| right.seek(until));
        let scenarios = both.each_ref().map(|pane| &**pane.session.scenario());
        let divergence = Divergence {
            editions,
            until,
            found: has_ended.and(found).unwrap_or_else(DivergenceKind::Failed),
            changes: export::contrast::changes(scenarios, [&*left, &*right]),
            effects: effects([&*left, &*right]),
        };
        let at = divergence.at();
        both.into_iter().for_each(|pane| pane.mark_divergence(at));
        self.comparison.pair.iter_mut().for_each(|pair| pair.divergence = Some(divergence.clone()));
        true
    }
}
