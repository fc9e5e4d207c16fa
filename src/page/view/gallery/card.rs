//! The cards of the gallery. That of a pattern has its figure and three stories: the main ones, or those that the
//! search has found. Its picture is made when it comes into sight.

use crate::dom::browser;
use crate::view::controls::{help_text, icon};
use crate::view::memo::MemoView;
use crate::view::props::CardsInSight;
use catalogue::{CARDS, Card};
use compare::measured::TABLES;
use kernel::prose::count;
use page_core::command::Command;
use page_core::gallery::GALLERY;
use page_core::gallery::advice;
use page_core::gallery::find::{SearchHit, open_card};
use page_core::gallery::listing::{main_stories, stories_of};
use scenario::stories::StoryRole;
use view::geometry::Rect;
use view::icons;
use web_sys::Element;
use yew::prelude::*;

#[derive(PartialEq)]
pub struct PatternCard {
    pub card: &'static Card,
    /// The numbers of the stories that the search has found.
    pub found: Vec<usize>,
    /// The text that it has found.
    pub quotation: Option<&'static str>,
    pub is_loaded: bool,
    pub is_current: bool,
    pub picture: Option<AttrValue>,
    pub run: Callback<Command>,
}

impl MemoView for PatternCard {
    fn view(&self) -> Html {
        let (card, stories) = (self.card, stories_of(self.card));
        let open = |index: usize| {
            self.run.reform(move |_: MouseEvent| Command::OpenPattern(card.id, index))
        };
        let row = |index: usize| {
            let (class, role) = match stories[index].role {
                Some(StoryRole::Works) => ("works", "Works".into()),
                Some(StoryRole::Breaks) => ("breaks", "Breaks".into()),
                Some(StoryRole::Fixed) => ("fixed", "Fixed".into()),
                None => ("other", icon(icons::PLAY)),
            };
            html! {
                <li><button type="button" onclick={open(index)}>
                    <span class={classes!("kind", class)}>{ role }</span>{ " " }
                    <span class="story">{ stories[index].title.as_str() }</span>
                </button></li>
            }
        };
        let main = if self.found.is_empty() { main_stories(stories) } else { self.found.clone() };
        let others: Vec<usize> = (0..stories.len()).filter(|it| !main.contains(it)).collect();
        let opening = open_card(card, &self.found);
        let summary = card.entry().map(|it| it.info.summary);
        html! {
            <li class="card">
                <button type="button" id={card_id(card.id)} data-pattern={card.id} title={summary}
                    aria-current={self.is_current.then_some("true")} onclick={self.run.reform(move |_: MouseEvent| opening.clone())}>
                    <span class="still" aria-hidden="true">
                        if let Some(src) = self.picture.clone() {
                            <img alt="" {src} />
                        } else {
                            <svg viewBox="0 0 72 40"><path d="M12 32L36 8L60 32Z" />
                                <circle cx="12" cy="32" r="7" /><circle cx="36" cy="8" r="7" /><circle cx="60" cy="32" r="7" />
                            </svg>
                            { summary.unwrap_or("Loading …") }
                        }
                    </span>
                    <span class="name">{ card.name }</span>
                    <span class="question">{ card.text().question }</span>
                    if let Some(quotation) = self.quotation { <span class="why">{ help_text(quotation) }</span> }
                </button>
                <ol class={classes!((!self.is_loaded).then_some("awaited"))} aria-label={format!("Stories of {}", card.name)}>
                    { for main.iter().copied().map(row) }
                </ol>
                if !others.is_empty() {
                    <details>
                        <summary>{ count(others.len(), "more story") }</summary>
                        <ol aria-label={format!("More about {}", card.name)}>{ for others.iter().copied().map(row) }</ol>
                    </details>
                }
            </li>
        }
    }
}

/// The card of a table or a guide that the search has found.
pub fn page(index: usize, run: &Callback<Command>) -> Html {
    let (name, summary) = advice::pages().nth(index).unwrap_or_default();
    html! {
        <li key={name} class="card page">
            <button type="button" id={card_id(&index.to_string())}
                onclick={run.reform(move |_: MouseEvent| SearchHit::Page(index).command())}>
                <span class="kind">{ if index < TABLES.len() { "Measured comparison" } else { "Guide" } }</span>
                <span class="name">{ name }</span>
                <span class="question">{ summary }</span>
            </button>
        </li>
    }
}

/// The main buttons of the cards, in their order, with their areas.
pub fn buttons() -> Vec<(Element, Rect)> {
    let Some(gallery) = browser::element(GALLERY) else { return Vec::new() };
    let buttons = browser::all_within(&gallery, ".card > button");
    buttons.iter().map(|button| (button.clone(), browser::area_of(button))).collect()
}

/// The patterns whose cards are visible, and then those up to a screen further down. `None` if there are no cards.
pub fn in_sight() -> Option<CardsInSight> {
    let (buttons, height) = (buttons(), browser::page_height());
    let near = buttons.iter().filter(|(_, area)| area.bottom > 0.0 && area.top < 2.0 * height);
    let id = |(button, _): &(Element, Rect)| {
        let id = button.get_attribute("data-pattern")?;
        CARDS.iter().map(|card| card.id).find(|it| *it == id)
    };
    Some((near.filter_map(id).collect(), buttons.first()?.1.width().floor()))
}

fn card_id(id: &str) -> String {
    format!("card-{id}")
}
