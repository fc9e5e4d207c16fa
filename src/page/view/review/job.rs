//! The progress of a job of the review, with the button that stops it or starts it again.

use page_core::review::command::ReviewCommand;
use page_core::review::crew::Status;
use page_core::workers::pool::Job;
use yew::prelude::*;

/// Where a job stands in one word, for scripts.
pub fn word(status: &Status) -> &'static str {
    match status {
        Status::Done => "done",
        Status::Running => "running",
        Status::Waiting => "waiting",
        Status::Stopped => "stopped",
        Status::Failed(_) => "failed",
    }
}

/// The bar and the button of a job that is not done. `progress` is a part and the whole, if they are known.
pub fn job(
    job: Job,
    status: &Status,
    progress: Option<(usize, usize)>,
    act: &Callback<ReviewCommand>,
) -> Html {
    let (label, command) = match status {
        Status::Done | Status::Waiting => return html! {},
        Status::Running => ("Stop", ReviewCommand::Stop(job)),
        Status::Stopped => ("Continue", ReviewCommand::Start(job)),
        Status::Failed(_) => ("Try again", ReviewCommand::Start(job)),
    };
    let progress = progress.or((*status != Status::Running).then_some((0, 1)));
    let (value, max) = progress.map(|(part, whole)| (part.to_string(), whole.to_string())).unzip();
    html! {
        <div class="job">
            if let Status::Failed(sentence) = status {
                <p class="error" role="alert">{ sentence }</p>
            } else {
                <progress aria-label="Progress" {value} {max} />
            }
            <button type="button" class="action" onclick={act.reform(move |_| command.clone())}>{ label }</button>
        </div>
    }
}
