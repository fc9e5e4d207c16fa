//! Collects what the page can open: a link, what this tab showed before, and saved scenarios.

use crate::app::{Msg, Open, Start};
use crate::chunks;
use crate::dom::{browser, crash_guard, history, storage};
use page_core::shared::ByAddress;
use page_core::stage::picture::USUAL_SIZE;
use page_core::startup::first_visit;
use page_core::startup::opening;
use page_core::startup::update::StartupSources;
use wasm_bindgen_futures::spawn_local;
use web_sys::Element;
use yew::Callback;

/// The time in which the browser can draw the first picture, with nothing else to do.
const FIRST_PICTURE_MS: u32 = 50;

/// Finds everything that the page can open, and loads what is needed for it: at the first visit, only
/// the pattern of the opening scenario.
pub async fn find() -> Result<Start, String> {
    history::follow_redirect();
    let sources = StartupSources {
        fragment: browser::fragment(),
        stored: storage::all(),
        tab: storage::of_tab(),
    };
    if sources.is_first_visit() {
        catalogue::load(opening::missing()).await?;
        return Ok(start(sources, first_visit::open));
    }
    let opener = chunks::opener().await.map_err(|_| catalogue::not_loaded("Your scenario"))?;
    loop {
        match (opener.missing)(&sources) {
            missing if missing.is_empty() => {
                if let Some(file) = (opener.file)(&sources) {
                    crash_guard::trying(&file);
                    // Firefox only stores at the end of a task, and the next one may never end.
                    gloo_timers::future::TimeoutFuture::new(0).await;
                }
                return Ok(start(sources, opener.open));
            }
            missing => catalogue::load(missing).await?,
        }
    }
}

/// Measures the empty page, before it is replaced.
fn start(sources: StartupSources, open: Open) -> Start {
    let size = |id| {
        let element = browser::element::<Element>(id)?;
        let (width, height) = (element.client_width(), element.client_height());
        (width.min(height) > 0).then(|| (f64::from(width), f64::from(height)))
    };
    Start {
        opened: ByAddress::new((sources, open)),
        load_interactive: Callback::from(|inbox| spawn_local(load_interactive(inbox))),
        stage: size("empty-stage").unwrap_or(USUAL_SIZE),
        timeline: size("empty-timeline").map_or(0.0, |(width, _)| width),
    }
}

/// Loads the chunks `drag` and `rest`, which make the page interactive, while the run is visible already.
async fn load_interactive(inbox: Callback<Msg>) {
    gloo_timers::future::TimeoutFuture::new(FIRST_PICTURE_MS).await;

    // `drag` arrives first. Its failure is ignored here, because `rest` needs it too and reports that.
    let early = inbox.clone();
    spawn_local(async move {
        chunks::drag().await.into_iter().for_each(|update| early.emit(Msg::Drag(update)));
    });
    match chunks::rest().await {
        Ok(interactive) => inbox.emit(Msg::Interactive(interactive)),
        Err(_) => browser::replace_notice(
            "The run plays, but the rest of the page could not be loaded: please check the connection and reload",
        ),
    }
}
