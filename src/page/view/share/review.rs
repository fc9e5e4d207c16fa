//! The tab of the dialog that offers the review of a design as one document.

use crate::view::controls::icon;
use crate::view::share::link::file_status;
use page_core::share::command::{CopyTarget, ReviewDraft, ReviewWork, ShareCommand};
use page_core::share::{ShareContent, Sharing};
use view::icons;
use yew::prelude::*;

pub fn tab(sharing: &Sharing, shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    let ReviewDraft { report, work } = &shared.review;
    let progress = match work {
        ReviewWork::Faults => "Trying faults…",
        ReviewWork::Capacity => {
            "Measuring capacity… If you save now, the document says what is missing."
        }
        ReviewWork::Repairs => {
            "Searching for repairs… If you save now, the document says what is missing."
        }
        ReviewWork::Halted => "The review has stopped before its end. Continue it in Compare.",
        ReviewWork::Done => "The review is ready.",
    };
    let summary = report.iter().flat_map(|report| &report.summary);
    let is_copied = sharing.copied() == Some((CopyTarget::Review, true));
    html! {
        <>
            <p>{ "One document with the diagram, the promises, each finding with its repair and decision, and the capacity." }</p>
            <div class="file">
                <button type="button" class="button primary" disabled={report.is_none()}
                    onclick={act.reform(|_| ShareCommand::SaveHtml)}>
                    { icon(icons::DOWNLOAD) }{ "Save review" }
                </button>
                { file_status(shared, "An HTML file that prints, plays its runs offline, and opens here again.") }
            </div>
            <div class="file">
                <button type="button" class="button" disabled={report.is_none()}
                    onclick={act.reform(|_| ShareCommand::Copy(CopyTarget::Review))}>
                    { icon(if is_copied { icons::CHECK } else { icons::COPY }) }{ "Copy as Markdown" }
                </button>
                <p class="quiet">{ "Fits a comment on GitHub." }</p>
            </div>
            <p aria-live="polite"><strong>{ progress }</strong></p>
            { for summary.map(|line| html! { <p>{ line.clone() }</p> }) }
        </>
    }
}
