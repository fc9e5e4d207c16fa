//! Hints for new users, and the tour.

pub mod callout;
use crate::view::guide::callout::Callout;
use page_core::command::Command;
use page_core::onboarding::command::TourCommand;
use page_core::onboarding::{Onboarding, OnboardingSteps};
use yew::prelude::*;

/// The next hint. `partitioned` says whether the network is partitioned. Users who opened a link are not
/// offered the tour.
pub fn hint(guide: &Onboarding, partitioned: bool, linked: bool, run: &Callback<Command>) -> Html {
    let Some(hint) = guide.done().hint(partitioned).filter(|_| guide.step().is_none()) else {
        return html! {};
    };
    let act = |act: TourCommand| run.reform(move |_: MouseEvent| Command::Tour(act.clone()));
    let fresh = guide.done() == OnboardingSteps::default() && !linked;
    html! {
        <>
            { hint.text }
            if let Some(step) = hint.points_at {
                { " " }<button type="button" class="inline" title="Point at it"
                    onclick={act(TourCommand::Point(step))}>{ "Show me" }</button>
            }
            if fresh {
                { " " }<button type="button" class="inline" title="Five things to try on this page"
                    onclick={act(TourCommand::Start)}>{ "Take the tour" }</button>
            }
        </>
    }
}

/// The current step of the tour.
pub fn guide(guide: &Onboarding, run: &Callback<Command>) -> Html {
    let Some((at, all)) = guide.step() else { return html! {} };
    html! { <Callout key="tour" {at} {all} run={run.clone()} /> }
}
