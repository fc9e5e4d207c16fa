//! The parameter of a link to the run of a finding.
//!
//! The link has the finding's run as a trial. `&finding=2` adds the index of the property, since one run can show
//! several findings. With `&play=1` the run also plays.
//!
//! The link of a review's document has `&reviewed=` instead, with its findings in words.

use crate::model::Model;
use crate::review::Packed;
use crate::views::View;

const KEY: &str = "finding=";

impl Model {
    /// A fragment with the finding that is shown, if there is one.
    pub(crate) fn with_finding(&self, fragment: String) -> String {
        match self.panes.active().session.finding() {
            Some(property) => format!("{fragment}&{KEY}{property}"),
            None => fragment,
        }
    }

    /// Opens the review if the opened link has the findings of one.
    pub(crate) fn show_linked_recap(&mut self, fragment: &str) {
        let text = fragment.trim().split('&').find_map(|part| part.strip_prefix("reviewed="));
        let pane = self.panes.active();
        if let Some(text) = text.filter(|_| pane.stage().is_design() && !self.browser.embedded) {
            let document = Some(pane.session.document_id());
            self.review.recap = Some(Packed { text: text.into(), document });
            self.review.is_unfolded = Some(true);
            self.views.turn_to(View::Compare);
        }
    }

    /// Takes the run of the opened link for that of a finding, if it names one.
    pub(crate) fn show_linked_finding(&mut self, fragment: &str) {
        let property = fragment.split('&').find_map(|part| part.strip_prefix(KEY)?.parse().ok());
        let pane = self.panes.active_mut();
        if !self.browser.embedded
            && pane.stage().is_design()
            && property.is_some_and(|property| {
                pane.session.revise(false, &|version| version.regard_as_finding(property)).is_ok()
            })
        {
            pane.follow();
            self.views.turn_to(View::Break);
            if fragment.split('&').any(|part| part == "play=1") {
                self.set_playing(true);
            }
        }
    }
}
