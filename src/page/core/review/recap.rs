//! The findings of an earlier review, which the panel lists until the page's own review has ended.
//!
//! They come with the link of a review's document, or else from the browser's storage, which has the last review.

use export::report::recap::Recap;
use review::findings::Ruling;
use review::report::{Recalled, date};

use crate::effect::Effect;
use crate::model::Model;
use crate::review::crew::Status;
use crate::review::findings::{FindingCard, FindingList, FirstFix};
use crate::storage::settings;

impl Model {
    /// Stores the findings of a review that has just ended.
    pub(super) fn store_recap(&mut self) {
        self.review.recap = None;
        let Some(study) = &self.review.study else { return };
        let Some(findings) = study.findings() else { return };
        let recalled = findings.entries().iter().map(Recalled::of).collect();
        let recap = Recap::new(&study.scenario, date(self.browser.now_ms() / 1_000), recalled);
        self.effects.extend(recap.pack().map(|packed| Effect::Store(settings::RECAP, packed)));
    }

    /// The earlier findings of the open document, while its review is under way. Their headline says how old they are.
    pub(super) fn recalled_findings(&mut self) -> Option<FindingList> {
        let study = self.review.study.as_ref()?;
        let status = study.faults.as_ref().map(|faults| &faults.crew.status);
        let is_awaited = matches!(status, None | Some(Status::Running | Status::Waiting));
        let packed = self.review.recap.as_mut().filter(|_| is_awaited)?;
        let recap = Recap::unpack(&packed.text).filter(|recap| !recap.findings.is_empty())?;

        let document = self.panes.active().session.document_id();
        let is_same_design = recap.is_of(&study.scenario);
        if is_same_design {
            packed.document.get_or_insert(document);
        }
        if packed.document != Some(document) {
            return None;
        }

        let card = |(found, number): (&Recalled, usize)| FindingCard {
            number,
            ids: found.ids(),
            ruling: Ruling::of(&found.ids(), &study.decisions),
            is_final: is_same_design,
            is_new: false,
            harm: found.harm,
            basis: found.basis,
            title: found.title.clone(),
            summary: found.summary.clone(),
            fix: FirstFix::Unsought,
            cell: None,
            is_kept: None,
        };
        let date = &recap.date;
        let headline = match (is_same_design, recap.is_of_this_release()) {
            (true, true) => format!(
                "These findings are from the review of {date}. Their runs open once it has been repeated."
            ),
            (true, false) => format!(
                "These findings may be out of date: another version of Faultline found them on {date}."
            ),
            (false, _) => format!(
                "These findings are out of date: the design has changed since the review of {date}."
            ),
        };
        let cards = recap.findings.iter().zip(1..).map(card).collect();
        Some(FindingList { headline, cards, ..FindingList::default() })
    }
}
