//! The dialog for sharing: its frame and its tabs.

use crate::dom::focus;
use crate::view::controls::{icon, maybe};
use crate::view::share::{link, pages, review};
use page_core::command::Command;
use page_core::share::command::{CopyTarget, ShareCommand, ShareTab};
use page_core::share::hosting::Audience;
use page_core::share::{SHARE_DIALOG, ShareContent, Sharing};
use view::icons;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// The dialog; empty while it is closed.
pub fn dialog(sharing: &Sharing, title: &str, run: &Callback<Command>) -> Html {
    let act = run.reform(Command::Sharing);
    let oncancel = act.reform(|_| close());
    // The shortcuts of the page do not apply here.
    let onkeydown = Callback::from(|event: KeyboardEvent| {
        if event.key() == "Escape" {
            focus::leave_field();
        } else {
            event.stop_propagation();
        }
    });
    // A click outside the content hits the dialog element itself.
    let beside = |event: &MouseEvent| {
        event.target_dyn_into::<Element>().is_some_and(|target| target.id() == SHARE_DIALOG)
    };
    let onclick = maybe(&act, move |event| beside(&event).then(close));
    let body = sharing.shared().map(|shared| body(sharing, shared, title, &act));
    html! {
        <dialog id={SHARE_DIALOG} class="share" aria-labelledby="share-title" {oncancel} {onkeydown} {onclick}>
            { body.unwrap_or_default() }
        </dialog>
    }
}

/// The command that closes the dialog, after a note that is still being typed has been sent.
fn close() -> ShareCommand {
    focus::leave_field();
    ShareCommand::Close
}

fn body(
    sharing: &Sharing,
    shared: &ShareContent,
    title: &str,
    act: &Callback<ShareCommand>,
) -> Html {
    let page = sharing.page();
    let offered = shared.tabs();
    let tabs = offered.iter().map(|(it, name)| {
        let (it, selected) = (*it, *it == page);
        let is_file = it == ShareTab::Link && shared.audience == Audience::ThisFile;
        html! {
            <button key={*name} type="button" role="tab" id={format!("share-{name}")}
                aria-selected={selected.to_string()} aria-controls="share-page"
                tabindex={if selected { "0" } else { "-1" }}
                onclick={act.reform(move |_| ShareCommand::Turn(it))}>{ if is_file { "File" } else { *name } }</button>
        }
    });
    let name = offered.iter().find(|it| it.0 == page).map_or("", |it| it.1);
    let shown = match page {
        ShareTab::Link => link::tab(sharing, shared, title, act),
        ShareTab::Review => review::tab(sharing, shared, act),
        ShareTab::Picture => pages::picture(sharing, shared, act),
        ShareTab::Animation => pages::animation(shared, act),
        ShareTab::Export => pages::export(sharing, shared, act),
    };
    html! {
        <>
            <header>
                <h2 id="share-title">{ if shared.is_reply { "Reply" } else { "Share" } }</h2>
                <p role="status" id="share-told">{ result(sharing) }</p>
                <button type="button" class="button plain" aria-label="Close" title="Close (Esc)"
                    onclick={act.reform(|_| close())}>{ icon(icons::CLOSE) }</button>
            </header>
            <div class="tabs" role="tablist" aria-label="What to share" onkeydown={walk(shared.tabs(), page, act)}>
                { for tabs }
            </div>
            <div id="share-page" role="tabpanel" aria-labelledby={format!("share-{name}")} key={name}>
                { shown }
            </div>
        </>
    }
}

/// Arrow keys move between the tabs.
fn walk(
    tabs: Vec<(ShareTab, &'static str)>,
    page: ShareTab,
    act: &Callback<ShareCommand>,
) -> Callback<KeyboardEvent> {
    let at = tabs.iter().position(|it| it.0 == page).unwrap_or(0);
    let (act, last) = (act.clone(), tabs.len() - 1);
    Callback::from(move |event: KeyboardEvent| {
        let to = match event.key().as_str() {
            "ArrowRight" => (at + 1) % tabs.len(),
            "ArrowLeft" => at.checked_sub(1).unwrap_or(last),
            "Home" => 0,
            "End" => last,
            _ => return,
        };
        event.prevent_default();
        act.emit(ShareCommand::Turn(tabs[to].0));
        crate::dom::browser::select(&format!("share-{}", tabs[to].1));
    })
}

/// The result of copying.
fn result(sharing: &Sharing) -> &'static str {
    match sharing.copied() {
        Some((CopyTarget::Trace, false)) => {
            "Perfetto did not respond: save the file, and open it there"
        }
        Some((_, false)) => "The browser blocked copying",
        Some((CopyTarget::Link, true)) => "Link copied",
        Some((CopyTarget::Picture, true)) => "Picture copied",
        Some((
            CopyTarget::Markdown | CopyTarget::Frame | CopyTarget::Text | CopyTarget::Review,
            true,
        )) => "Copied",
        Some((CopyTarget::Trace, true)) | None => "",
    }
}
