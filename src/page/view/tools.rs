//! The views that are not needed to watch a run or inject faults. They are a chunk that is loaded
//! after the others, so nothing but this table may call them.

use crate::view::canvas::{palette, popover, promises, strip};
use crate::view::comparison::choose;
use crate::view::memo::memo_of;
use crate::view::props::{Page, Tools};
use crate::view::timeline::spacetime;
use crate::view::{gallery, guide, help, importing, panels, recent, sandbox, traffic, whatif};
use yew::prelude::*;

pub static TOOLS: Tools = Tools {
    dialogs,
    palette: palette::palette,
    starts: palette::starts,
    canvas_strip: strip::strip,
    promises: promises::promises,
    compare: crate::view::compare::compare,
    popover: popover::popover,
    tour: |page| guide::guide(&page.model.guide, &page.send.run),
    spacetime: |page| spacetime::spacetime(&page.pane().timeline, &page.send.run),
    offer: whatif::offer::offer,
    changes: whatif::table::table,
    sandbox_controls: sandbox::controls::controls,
    consoles: sandbox::consoles::consoles,
    traffic: traffic::traffic,
    request: crate::view::stage::request::card,
    panels: &panels::DETAILS,
    reviewer: &page_core::review::update::REVIEWER,
    best_match: |query, docs| {
        page_core::gallery::find::find(query, docs).hits.first().map(|hit| hit.command())
    },
    cards_in_sight: gallery::card::in_sight,
};

fn dialogs(page: &Page) -> Html {
    let (model, run) = (page.model, &page.send.run);
    let help = {
        let (single_keys, run) = (model.browser.single_keys, run.clone());
        memo_of(single_keys, move || help::help(single_keys, &run))
    };
    html! {
        <>
            { help }
            { choose::chooser(page) }
            { gallery::gallery(page) }
            { recent::recent(model, run) }
            { importing::dialog(model.importing.as_ref(), model.saved.is_dragged_over(), run) }
        </>
    }
}
