//! The gallery: a dialog with ways in for newcomers, all patterns by family, and a search that ranks them.
//!
//! [`page_core::gallery`] has the guides, the search and the navigation by arrow keys.

pub mod card;
mod entrance;
mod guides;
mod keys;
mod listings;

use crate::dom::{standalone, theme};
use crate::view::controls::{icon, typed, value_of};
use crate::view::gallery::card::PatternCard;
use crate::view::memo::{keyed, memo_of};
use crate::view::props::Page;
use crate::view::tables;
use catalogue::{CARDS, FAMILIES};
use compare::measured::TABLES;
use page_core::command::Command;
use page_core::gallery::advice::{self, GUIDES};
use page_core::gallery::find::{SearchHit, SearchResults, find};
use page_core::gallery::{FIELD, GALLERY, LIST};
use page_core::importing::command::ImportCommand;
use view::icons;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// The dialog; empty while it is closed.
pub fn gallery(page: &Page) -> Html {
    let (model, run) = (page.model, &page.send.run);
    let table = model.gallery.as_ref().and_then(|it| model.tables.get(it.table?));
    let guide =
        model.gallery.as_ref().and_then(|it| GUIDES.get(it.table?.checked_sub(TABLES.len())?));
    let open = model.gallery.as_ref().map(|gallery| {
        if standalone::is_on() {
            return of_file(page);
        }
        if let Some(table) = table {
            return tables::page(table, run);
        }
        if let Some(guide) = guide {
            return guides::guide(guide, model.tables.needs(), run);
        }
        let query = gallery.query.trim();
        html! {
            <>
                { header(&gallery.query, run) }
                // Another key makes another element, which is scrolled to its top.
                <>
                    <div key={if query.is_empty() { "all" } else { "found" }} class="families" id={LIST}
                        onscroll={run.reform(|event: Event| Command::GalleryScrolled(event.target_dyn_into::<Element>().map_or(0, |list| list.scroll_top())))}>
                        { if query.is_empty() { families(page) } else { results(query, page) } }
                    </div>
                </>
            </>
        }
    });
    let (pressed, has_cards) = (run.clone(), table.is_none() && guide.is_none());
    html! {
        <dialog id={GALLERY} class="gallery" aria-labelledby="gallery-title"
            oncancel={run.reform(|_| Command::Gallery(false))}
            onkeydown={Callback::from(move |event: KeyboardEvent| {
                // The shortcuts of the page do not apply here.
                event.stop_propagation();
                if has_cards {
                    keys::press(&event, &pressed);
                }
            })}>
            { open.unwrap_or_default() }
        </dialog>
    }
}

/// The gallery of a standalone file.
fn of_file(page: &Page) -> Html {
    let own = CARDS.iter().filter(|card| standalone::has_pattern(card.id));
    html! {
        <>
            <header>{ heading(&page.send.run) }</header>
            <div class="families">
                <p class="status">{ "This file has only the patterns of its scenario. The full Faultline page has all, and opens this file too." }</p>
                <ul class="cards">{ for own.map(|pattern| card(SearchHit::of(pattern), page)) }</ul>
            </div>
        </>
    }
}

fn heading(run: &Callback<Command>) -> Html {
    html! {
        <>
            <button type="button" class="button" onclick={run.reform(|_: MouseEvent| Command::Gallery(false))}>
                { icon(icons::BACK) }<span>{ "Back" }<span class="long">{ " to the run" }</span></span>
            </button>
            <h2 id="gallery-title">{ "Patterns" }</h2>
        </>
    }
}

fn header(query: &str, run: &Callback<Command>) -> Html {
    let oninput = run.reform(|event: InputEvent| Command::FindPattern(value_of(&event)));
    html! {
        <header>
            { heading(run) }
            // On a touch screen, the keyboard would cover half of the gallery.
            <input id={FIELD} class="field" type="text" spellcheck="false" aria-label="Search patterns" title="Search patterns, stories and guides"
                placeholder="Search, or ask: why did we charge twice?" autocomplete="off" maxlength="200"
                autofocus={!theme::is_touched()} value={typed(FIELD, query.to_string())} {oninput} />
            <button type="button" class="button" title="Draw your own design, and break it" aria-label="Draw your own"
                onclick={run.reform(|_: MouseEvent| Command::NewDesign(0))}>
                { icon(icons::PEN) }<span class="long">{ "Draw your own" }</span>
            </button>
            <button type="button" class="button" aria-label="Import your own"
                title="Import Compose files, Kubernetes manifests, Mermaid diagrams or traces"
                onclick={run.reform(|_: MouseEvent| Command::Import(ImportCommand::Show(true)))}>
                { icon(icons::INPUT) }<span>{ "Import " }<span class="long">{ "your own" }</span></span>
            </button>
        </header>
    }
}

fn families(page: &Page) -> Html {
    let family = |family: &'static str| {
        let cards = CARDS.iter().filter(|it| it.text().family == family);
        html! {
            <section class="family" aria-label={family}>
                <h3 id={entrance::heading_id(family)} tabindex="-1">{ family }</h3>
                <p>{ advice::family_summary(family) }</p>
                <ul class="cards">{ for cards.map(|it| card(SearchHit::of(it), page)) }</ul>
            </section>
        }
    };
    let (run, opens, docs) =
        (page.send.run.clone(), page.send.run.clone(), page.model.docs.clone());
    html! {
        <>
            { memo_of((), move || entrance::entrance(&run)) }
            { for FAMILIES.iter().copied().map(family) }
            { memo_of((catalogue::loaded().len(), docs.clone()), move || listings::section(&docs, &opens)) }
        </>
    }
}

fn results(query: &str, page: &Page) -> Html {
    let SearchResults { hits, is_close } = find(query, &page.model.docs);
    let status = match hits.len() {
        0 if CARDS.iter().any(|it| it.entry().is_none()) => {
            format!("Nothing matches “{query}” in the patterns that have loaded so far.")
        }
        0 => format!("Nothing matches “{query}”."),
        _ if !is_close => format!("No close match for “{query}”. Enter opens the nearest one."),
        1 => "1 result. Enter opens it.".into(),
        count => format!("{count} results, the best first. Enter opens the first one."),
    };
    html! {
        <>
            <p class="status" role="status">{ status }</p>
            if hits.is_empty() {
                { entrance::problems(&page.send.run) }
            } else {
                <ul class="cards" aria-label="Results">{ for hits.into_iter().map(|it| card(it, page)) }</ul>
            }
        </>
    }
}

fn card(hit: SearchHit, page: &Page) -> Html {
    let run = page.send.run.clone();
    match hit {
        SearchHit::Page(index) => card::page(index, &run),
        SearchHit::Pattern { card, stories, quotation } => keyed(
            card.id,
            PatternCard {
                card,
                found: stories,
                quotation,
                is_loaded: card.entry().is_some(),
                is_current: page.pane().session.info().id == card.id,
                picture: page.model.thumbnails.of(card.id).cloned(),
                run,
            },
        ),
    }
}
