//! The dialog for sharing: its frame, its tabs, and the tab for links.

use crate::view::controls::{checked_of, icon};
use crate::view::share::pages;
use page_core::command::Command;
use page_core::session::Session;
use page_core::share::command::{CopyTarget, ShareCommand, ShareTab};
use page_core::share::{SHARE_DIALOG, SHARE_LINK, ShareContent, Sharing, TABS, link, title};
use view::{icons, text};
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// The dialog; empty while it is closed.
pub fn dialog(sharing: &Sharing, session: &Session, run: &Callback<Command>) -> Html {
    let act = run.reform(Command::Sharing);
    let oncancel = act.reform(|_| ShareCommand::Close);
    // The shortcuts of the page do not apply here.
    let onkeydown = Callback::from(|event: KeyboardEvent| {
        if event.key() != "Escape" {
            event.stop_propagation();
        }
    });
    // A click outside the content hits the dialog element itself.
    let beside = |event: &MouseEvent| {
        event.target_dyn_into::<Element>().is_some_and(|target| target.id() == SHARE_DIALOG)
    };
    let close = act.reform(|_: MouseEvent| ShareCommand::Close);
    let onclick = Callback::from(move |event: MouseEvent| {
        if beside(&event) {
            close.emit(event);
        }
    });
    let body = sharing.shared.as_ref().map(|shared| body(sharing, shared, session, &act));
    html! {
        <dialog id={SHARE_DIALOG} class="share" aria-labelledby="share-title" {oncancel} {onkeydown} {onclick}>
            { body.unwrap_or_default() }
        </dialog>
    }
}

fn body(
    sharing: &Sharing,
    shared: &ShareContent,
    session: &Session,
    act: &Callback<ShareCommand>,
) -> Html {
    let page = sharing.page;
    let tabs = TABS.iter().map(|(it, name)| {
        let (it, selected) = (*it, *it == page);
        html! {
            <button key={*name} type="button" role="tab" id={format!("share-{name}")}
                aria-selected={selected.to_string()} aria-controls="share-page"
                tabindex={if selected { "0" } else { "-1" }}
                onclick={act.reform(move |_| ShareCommand::Turn(it))}>{ *name }</button>
        }
    });
    let name = TABS.iter().find(|it| it.0 == page).map_or("", |it| it.1);
    let shown = match page {
        ShareTab::Link => links(sharing, shared, session, act),
        ShareTab::Picture => pages::picture(sharing, shared, act),
        ShareTab::Animation => pages::animation(shared, act),
        ShareTab::Export => pages::export(sharing, shared, act),
    };
    html! {
        <>
            <header>
                <h2 id="share-title">{ "Share" }</h2>
                <p role="status" id="share-told">{ result(sharing) }</p>
                <button type="button" class="button plain" aria-label="Close" title="Close (Esc)"
                    onclick={act.reform(|_| ShareCommand::Close)}>{ icon(icons::CLOSE) }</button>
            </header>
            <div class="tabs" role="tablist" aria-label="What to share" onkeydown={walk(page, act)}>
                { for tabs }
            </div>
            <div id="share-page" role="tabpanel" aria-labelledby={format!("share-{name}")} key={name}>
                { shown }
            </div>
        </>
    }
}

/// Arrow keys move between the tabs.
fn walk(page: ShareTab, act: &Callback<ShareCommand>) -> Callback<KeyboardEvent> {
    let at = TABS.iter().position(|it| it.0 == page).unwrap_or(0);
    let (act, last) = (act.clone(), TABS.len() - 1);
    Callback::from(move |event: KeyboardEvent| {
        let to = match event.key().as_str() {
            "ArrowRight" => (at + 1) % TABS.len(),
            "ArrowLeft" => at.checked_sub(1).unwrap_or(last),
            "Home" => 0,
            "End" => last,
            _ => return,
        };
        event.prevent_default();
        act.emit(ShareCommand::Turn(TABS[to].0));
        crate::dom::browser::select(&format!("share-{}", TABS[to].1));
    })
}

/// The result of copying.
fn result(sharing: &Sharing) -> &'static str {
    match sharing.copied {
        Some((CopyTarget::Trace, false)) => {
            "Perfetto did not respond: save the file, and open it there"
        }
        Some((_, false)) => "The browser blocked copying",
        Some((CopyTarget::Link, true)) => "Link copied",
        Some((CopyTarget::Picture, true)) => "Picture copied",
        Some((CopyTarget::Markdown | CopyTarget::Frame | CopyTarget::Text, true)) => "Copied",
        Some((CopyTarget::Trace, true)) | None => "",
    }
}

fn links(
    sharing: &Sharing,
    shared: &ShareContent,
    session: &Session,
    act: &Callback<ShareCommand>,
) -> Html {
    let title = title(session);
    let address = shared.address();
    let choice = |from_start: bool, name: String| {
        html! {
            <label><input type="radio" name="link-to" checked={shared.from_start == from_start}
                onchange={act.reform(move |_| ShareCommand::FromStart(from_start))} />{ name }</label>
        }
    };
    let slides = act.reform(|event: Event| ShareCommand::Slides(checked_of(&event)));
    let stamp = format!(
        "It contains the simulator’s version, {}, and the digest {:016x}: the page warns if it computes another run.",
        kernel::REVISION,
        shared.digest
    );
    html! {
        <>
            <div class="choice" role="radiogroup" aria-label="The link opens at">
                { choice(false, format!("This moment, {}", text::clock(shared.at))) }
                { choice(true, "The start of the run".into()) }
            </div>
            if shared.noted {
                <label class="switch slides" title="The link shows the notes one by one">
                    <input type="checkbox" role="switch" checked={shared.slides} onchange={slides} />
                    { "Opens as slides" }
                </label>
            }
            { copied(sharing, CopyTarget::Link, "Link", &address, act) }
            <p class="quiet">{ link::reach(&address) }</p>
            <p>{ "Everyone who opens it sees this run. The scenario is in the link itself: browsers do not send it to a server. " }
                if !shared.from_start { { stamp } }
            </p>
            <h3>{ "For documents" }</h3>
            { copied(sharing, CopyTarget::Markdown, "Markdown", &link::markdown(&title, &address), act) }
            { copied(sharing, CopyTarget::Frame, "Embed (iframe)", &link::frame(&title, &address), act) }
            <div class="row">
                <button type="button" class="button" onclick={act.reform(|_| ShareCommand::Scenario)}>
                    { icon(icons::DOWNLOAD) }{ "Save .faultline" }
                </button>
                <span class="quiet">{ "The scenario as text, for a repository." }</span>
            </div>
        </>
    }
}

/// A text with a button that copies it.
fn copied(
    sharing: &Sharing,
    what: CopyTarget,
    name: &'static str,
    text: &str,
    act: &Callback<ShareCommand>,
) -> Html {
    let (id, primary) = match what {
        CopyTarget::Link => (SHARE_LINK, Some("primary")),
        CopyTarget::Markdown => ("link-markdown", None),
        CopyTarget::Frame | CopyTarget::Picture | CopyTarget::Text | CopyTarget::Trace => {
            ("link-frame", None)
        }
    };
    let done = sharing.copied == Some((what, true));
    html! {
        <div class="copied">
            <label for={id}>{ name }</label>
            <input {id} class="field mono" readonly=true value={text.to_string()} />
            <button type="button" class={classes!("button", primary)} aria-label={format!("Copy {name}")}
                onclick={act.reform(move |_| ShareCommand::Copy(what))}>
                { icon(if done { icons::CHECK } else { icons::COPY }) }{ "Copy" }
            </button>
        </div>
    }
}
