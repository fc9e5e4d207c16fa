//! The menu for rare commands: a button with three dots, and a list below it. To add an entry, add a
//! row to [`rows`].

use crate::dom::standalone;
use crate::view::bar::Bar;
use crate::view::bar::menu::{Menu, Row, menu};
use crate::view::controls::icon;
use page_core::command::Command;
use page_core::comparison::command::ComparisonCommand;
use page_core::design::command::CanvasCommand;
use page_core::importing::command::ImportCommand;
use page_core::onboarding::command::TourCommand;
use page_core::panels::command::PanelCommand;
use page_core::panels::tab::Tab;
use page_core::present::command::PresentCommand;
use page_core::storage::command::StorageCommand;
use page_core::views::View;
use view::icons;
use yew::prelude::*;

/// The entries, from top to bottom.
fn rows(bar: &Bar) -> Vec<Row> {
    let Bar { dark, has_legend, .. } = *bar;
    let row = Row::new;
    let (look, name) = if dark { (icons::SUN, "Light theme") } else { (icons::MOON, "Dark theme") };
    let mut rows = Vec::new();
    if bar.is_read_only {
        rows.push(row(icons::PEN, "Edit", Command::Panels(PanelCommand::Read(false))));
    }
    if let Some(design) = &bar.design {
        let panel = |name, tab| row(icons::ASIDE, name, Command::Panels(PanelCommand::Turn(tab)));
        rows.extend([
            panel("Capacity and search", Tab::Break),
            panel("Charts", Tab::Charts),
            panel("Inspector", Tab::Inspect),
            panel("Network and seed", Tab::Setup),
        ]);
        if design.view == View::Design {
            rows.push(row(
                icons::GRID,
                "Arrange automatically",
                Command::Canvas(CanvasCommand::UnpinAll),
            ));
        }
    }
    rows.extend([
        row(icons::BOOK, "About this pattern", Command::Panels(PanelCommand::Turn(Tab::About))),
        row(
            icons::BESIDE,
            if bar.design.is_some() { "Side by side" } else { "Compare" },
            Command::Comparison(ComparisonCommand::Choose(true)),
        ),
        row(icons::SCREEN, "Present", Command::Present(PresentCommand::Start)),
        row(
            icons::HELP,
            if has_legend { "Hide the legend" } else { "Legend" },
            Command::Panels(PanelCommand::Legend),
        ),
        Row { class: "for-reading", ..row(icons::LINK, "Share", Command::Share) },
        row(icons::PLUS, "New from a pattern…", Command::Gallery(true)).apart(),
        row(icons::PEN, "New design", Command::NewDesign(0)),
        row(icons::DELAY, "Recent…", Command::Storage(StorageCommand::Recent(true))),
        row(icons::INPUT, "Open file…", Command::Storage(StorageCommand::ChooseFile)),
    ]);
    if !standalone::is_on() {
        rows.push(row(icons::GRID, "Import a system…", Command::Import(ImportCommand::Show(true))));
    }
    rows.extend([
        row(icons::DOWNLOAD, "Download .faultline", Command::Storage(StorageCommand::Download)),
        row(look, name, Command::ToggleTheme).apart(),
        row(icons::FLAG, "Take the tour", Command::Tour(TourCommand::Start)),
    ]);
    if !standalone::is_on() {
        rows.push(row(icons::BOOK, "Manual", Command::OpenManual));
    }
    rows.push(row(icons::HELP, "Keys and gestures", Command::Help(true)));
    rows
}

pub fn more(bar: &Bar, run: &Callback<Command>) -> Html {
    // `static/boot.js` shows this once the page can be loaded without a network.
    let foot =
        html! { <p class="offline">{ icon(icons::CHECK) }<span>{ "Works offline" }</span></p> };
    let button = icon(icons::DOTS);
    menu(Menu { id: "more", name: "More".into(), button, rows: rows(bar), foot }, run)
}
