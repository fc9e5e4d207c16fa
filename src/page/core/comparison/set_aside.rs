//! Opening another scenario replaces both panes, but the history knows only the one that stays. The other pane is set
//! aside here, so that Undo and Redo return to a whole comparison.

use crate::comparison::{ClosedPane, SetAside};
use crate::model::Model;

impl Model {
    /// Keeps the pane that was beside a document, after the active pane has opened another one.
    pub(crate) fn set_aside(&mut self, hidden_document: u32, beside: Option<ClosedPane>) {
        let active = self.panes.active();
        let (pane, shown_document) = (active.id(), active.session.document_id());
        let aside = Box::new(SetAside { pane, shown_document, hidden_document, beside });
        if let Some(dropped) = self.comparison.aside.replace(aside).and_then(|old| old.beside) {
            self.history.forget(dropped.pane.id());
        }
    }

    /// Exchanges the second pane if Undo or Redo has crossed the opening.
    pub(crate) fn follow_opening(&mut self) {
        let Some(mut aside) = self.comparison.aside.take() else { return };
        let has_crossed = self.panes.iter().any(|pane| {
            pane.id() == aside.pane && pane.session.document_id() == aside.hidden_document
        });
        if has_crossed {
            if self.panes.active().id() != aside.pane {
                self.switch_pane();
            }
            std::mem::swap(&mut aside.shown_document, &mut aside.hidden_document);
            if let Some(closed) = std::mem::replace(&mut aside.beside, self.close_other_pane()) {
                self.reopen(closed);
            }
        }
        self.comparison.aside = Some(aside);
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Command, Edit};
    use crate::comparison::command::{CompareWith, ComparisonCommand};
    use crate::review::tests::Page;
    use crate::testing::link_to;

    fn titles(page: &Page) -> Vec<String> {
        page.model.panes.iter().map(|pane| pane.session.document().title.to_string()).collect()
    }

    #[test]
    fn undo_and_redo_cross_the_opening_of_a_scenario_with_both_panes() {
        let mut page = Page::with("faultline 3\ntitle Left\npattern raft\nuntil 1s\n");
        page.press(Command::Comparison(ComparisonCommand::Open(CompareWith::Copy)));
        page.model.switch_pane();
        page.press(Command::Edit(Edit::Title("Right".into())));
        page.model.follow_link(&link_to("faultline 3\ntitle Next\npattern bully\nuntil 1s\n"));
        assert_eq!(titles(&page), ["Next"]);

        for _ in 0..2 {
            page.press(Command::Undo);
            assert_eq!(titles(&page), ["Left", "Right"]);
            page.press(Command::Redo);
            assert_eq!(titles(&page), ["Next"]);
        }
    }
}
