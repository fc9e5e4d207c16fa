//! Which draft belongs to the shown document, and when it is stored.
//!
//! A kept draft follows its document through every edit. A document that is opened gets the draft of the same scenario,
//! or else that of another version of its watched file. The editor lists all others, so none is out of reach.

use crate::editor::kept::{KeptDraft, identity, new_key, written_ms};
use crate::editor::merge::merge;
use crate::editor::{Draft, Shown, Watched};
use crate::effect::Effect;
use crate::model::Model;
use crate::storage::entry::Saving;
use kernel::order::by_key;
use scenario::places::without;
use scenario::{Scenario, limits};
use std::rc::Rc;

impl Model {
    /// The draft of the shown document. It follows changes of the design, and keeps its own.
    pub(super) fn draft(&mut self) -> &mut Draft {
        let session = &self.panes.active().session;
        let document = session.document_id();
        let scenario = Rc::clone(session.scenario());

        let mut draft = match self.editor.draft.take().filter(|draft| draft.document == document) {
            Some(draft) if without(&draft.applied) == without(&scenario) => draft,
            Some(mut draft) if draft.shown.is_pending => {
                let [before, after] =
                    [&draft.applied, &scenario].map(|design| without(design).join("\n"));
                self.editor.revision += 1;
                draft.shown.revision = self.editor.revision;
                draft.shown.text = merge(&before, &draft.shown.text, &after).into();
                draft
            }
            Some(_) => self.running_draft(),
            None => self.resumed_draft(),
        };

        let contents =
            |of: &Scenario| (of.setup.clone(), of.notes.clone(), of.given_names.clone(), of.goal);
        if !Rc::ptr_eq(&draft.applied, &scenario) && contents(&draft.applied) != contents(&scenario)
        {
            (draft.base, draft.shown.removed) = (Rc::clone(&scenario), 0);
        }
        draft.applied = scenario;
        self.editor.draft.insert(draft)
    }

    /// A draft with the text of the design that runs.
    pub(super) fn running_draft(&mut self) -> Draft {
        let session = &self.panes.active().session;
        let scenario = session.scenario();
        let text = without(scenario).join("\n").into();
        self.editor.revision += 1;
        Draft {
            document: session.document_id(),
            shown: Shown { text, revision: self.editor.revision, ..Shown::default() },
            applied: Rc::clone(scenario),
            base: Rc::clone(scenario),
        }
    }

    /// The draft of a document that has just come into view, with its kept text if it has one.
    fn resumed_draft(&mut self) -> Draft {
        let mut draft = self.running_draft();
        let document = draft.document;
        let scenario = identity(self.panes.active().session.document());
        let (left, right) = self.documents();

        let editor = &mut self.editor;
        by_key(&mut editor.unread, |entry| written_ms(&entry.key));
        editor.kept.extend(editor.unread.drain(..).filter_map(KeptDraft::read));
        editor
            .kept
            .iter_mut()
            .for_each(|kept| kept.upgrade_for(self.panes.active().session.document()));

        let file = editor.file_of(document);
        let is_same =
            |kept: &KeptDraft| kept.scenario == scenario || kept.scenario == draft.shown.text;
        let is_free = |kept: &KeptDraft| {
            let is_shown = kept.document.is_some_and(|owner| owner == left || Some(owner) == right);
            !is_shown && (kept.file.is_empty() || file.is_none_or(|file| kept.file == file))
        };
        let latest = |fits: &dyn Fn(&KeptDraft) -> bool| editor.kept.iter().rposition(fits);
        let index = latest(&|kept| kept.document == Some(document))
            .or_else(|| latest(&|kept| is_free(kept) && is_same(kept)))
            .or_else(|| latest(&|kept| is_free(kept) && Some(kept.file.as_str()) == file));
        let Some(index) = index else { return draft };

        if file.is_none() {
            editor.watched.push(Watched { document, file: editor.kept[index].file.clone() });
        }
        let kept = &mut editor.kept[index];
        draft.shown.is_outdated = kept.document != Some(document) && !is_same(kept);
        draft.shown.is_pending = true;
        draft.shown.text = Rc::clone(&kept.text);
        kept.document = Some(document);
        draft
    }

    /// Stores the shown draft if it does not run and has changed, and removes it once it runs.
    pub(super) fn store_draft(&mut self) {
        let draft = self.draft();
        let document = draft.document;
        let text = draft.shown.is_pending.then(|| Rc::clone(&draft.shown.text));
        let index = self.editor.kept.iter().position(|kept| kept.document == Some(document));
        let before = index.map(|index| self.editor.kept.remove(index));
        let Some(text) = text else {
            return before.into_iter().for_each(|kept| self.remove_stored(kept.key));
        };

        let new_key = new_key(self.browser.now_ms(), (self.browser.random)());
        let mut kept = KeptDraft {
            key: before.as_ref().map_or(&new_key, |before| &before.key).clone(),
            text,
            scenario: identity(self.panes.active().session.document()),
            file: self.editor.file_of(document).unwrap_or_default().into(),
            document: Some(document),
        };

        // A text that no scenario can hold is kept for this visit only, so that it cannot fill the storage.
        if before.as_ref() != Some(&kept) && kept.text.len() <= limits::TEXT_BYTES {
            kept.key = new_key;
            let in_place_of = before.map(|before| before.key).filter(|key| *key != kept.key);
            self.emit(Effect::Save(Saving { in_place_of, ..Saving::work(kept.entry()) }));
        }
        self.editor.kept.push(kept);
    }
}
