//! “Capacity”: up to which load the promises hold, with a plot of goodput and p99.

use page_core::review::capacity::CapacityCard;
use page_core::review::command::ReviewCommand;
use page_core::workers::pool::Job;
use view::capacity::Plot;
use view::geometry::Rect;
use yew::prelude::*;

use crate::view::picture::{fitted, group, picture};
use crate::view::review::job::{job, word};
use crate::view::review::typeset;

const TITLE: &str = "Capacity";

/// The section, with the results so far.
pub fn section(card: Option<&CapacityCard>, act: &Callback<ReviewCommand>) -> Html {
    let begin = act.reform(|_| ReviewCommand::Start(Job::Capacity));
    let headline = card.and_then(|card| card.headline.as_deref()).unwrap_or(TITLE);
    let class = card.is_some_and(|card| card.is_exceeded).then_some("exceeded");

    html! {
        <section class="panel capacity" aria-label={TITLE} data-status={card.map_or("waiting", |card| word(&card.status))}>
            <h2 {class}>{ headline }</h2>
            if let Some(card) = card {
                <p>{ for card.limited_by.as_deref().map(typeset) }</p>
                <div>{ job(Job::Capacity, &card.status, None, act) }</div>
                <div>{ for card.plot.as_ref().map(plot) }</div>
                <div>{ for card.sentences.iter().map(|sentence| html! { <p>{ typeset(sentence) }</p> }) }</div>
                <p class="help">{ typeset(&card.remarks.join(" ")) }</p>
            } else {
                <p class="help">{ "The load rises until a promise breaks." }</p>
                <p class="further"><button type="button" class="action" onclick={begin}>{ "Find the capacity" }</button></p>
            }
        </section>
    }
}

fn plot(plot: &Plot) -> Html {
    let plot = plot.clone();
    fitted(move |width| {
        let drawing = plot.draw(width);
        let area = Rect { left: 0.0, top: 0.0, right: width, bottom: drawing.size.1 };
        picture(area, Some("Goodput and p99 against load".into()), group("", &drawing.elements))
    })
}
