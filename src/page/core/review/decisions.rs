//! Records a decision about a finding in the design, which keeps its review.

use std::rc::Rc;

use crate::command::Edit;
use crate::model::Model;
use crate::notices::Notice;
use language::decisions::{Decision, DecisionEdit, DecisionKind, FindingId};
use review::findings::decide;
use review::report::date;

impl Model {
    /// The signature is part of the text, so it travels in every format and to earlier releases.
    pub(super) fn comment(&mut self, ids: Vec<FindingId>, text: &str, author: &str) {
        let today = date(self.browser.now_ms() / 1_000);
        let text = match (text.trim(), author.trim()) {
            // The design refuses an empty note.
            ("", _) => String::new(),
            (text, "") => format!("{text} — {today}"),
            (text, author) => format!("{text} — {author}, {today}"),
        };
        self.decide(&DecisionEdit::Add(Decision { kind: DecisionKind::Comment, ids, text }));
    }

    pub(super) fn decide(&mut self, edit: &DecisionEdit) {
        let confirmation = match edit {
            DecisionEdit::Add(Decision { kind: DecisionKind::Accept, .. }) => {
                "The design records the acceptance"
            }
            DecisionEdit::Add(_) => "The design records your note",
            DecisionEdit::Withdraw(_) => "Removed from the design",
        };

        let mut decided = self.panes.active().session.scenario().alone();
        match decide(&mut decided, edit) {
            Ok(()) => self.edit_from_review(Edit::Typed(Rc::new(decided)), confirmation),
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }
}
