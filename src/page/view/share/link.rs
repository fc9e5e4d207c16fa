//! The first tab of the dialog for sharing: the link, and the HTML file that opens the same run.

use crate::view::controls::{checked_of, icon, typed, value_of};
use crate::view::share::pages::file_size;
use page_core::share::command::{CopyTarget, HtmlStatus, ShareCommand};
use page_core::share::hosting::Audience;
use page_core::share::{SAVE_HTML, SHARE_LINK, ShareContent, Sharing, link};
use scenario::limits::NOTE_CHARS;
use view::{icons, text};
use yew::prelude::*;

pub fn tab(
    sharing: &Sharing,
    shared: &ShareContent,
    title: &str,
    act: &Callback<ShareCommand>,
) -> Html {
    let address = shared.address();
    let has_link = shared.audience != Audience::ThisFile;
    html! {
        <>
            { options(shared, act) }
            if has_link {
                { copied(sharing, CopyTarget::Link, "Link", &address, act) }
            }
            { audience(shared, &address) }
            { html_file(shared, act) }
            if has_link {
                <h3>{ "For documents" }</h3>
                { copied(sharing, CopyTarget::Markdown, "Markdown", &link::markdown(title, &address), act) }
                { copied(sharing, CopyTarget::Frame, "Embed (iframe)", &link::frame(title, &address), act) }
            }
            <div class="file">
                <button type="button" class="button" onclick={act.reform(|_| ShareCommand::Scenario)}>
                    { icon(icons::DOWNLOAD) }{ "Save .faultline" }
                </button>
                <p class="quiet">{ "The scenario as text, for a repository." }</p>
            </div>
        </>
    }
}

/// What the recipient sees first.
fn options(shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    let choice = |from_start: bool, name: String| {
        html! {
            <label><input type="radio" name="link-to" checked={shared.from_start == from_start}
                onchange={act.reform(move |_| ShareCommand::FromStart(from_start))} />{ name }</label>
        }
    };
    let refused = shared.refused_note.as_ref();
    let written = shared.note.as_ref().map(|(_, text)| text);
    let note = refused.map(|refused| &refused.text).or(written).cloned().unwrap_or_default();
    let slides = act.reform(|event: Event| ShareCommand::Slides(checked_of(&event)));
    html! {
        <>
            <div class="choice" role="radiogroup" aria-label="Opens at">
                { choice(false, format!("This moment, {}", text::clock(shared.at))) }
                { choice(true, "The start of the run".into()) }
            </div>
            <div class="copied">
                <label for="share-note">{ "Note" }</label>
                <input id="share-note" class="field" maxlength={NOTE_CHARS.to_string()} placeholder={if shared.is_reply { "Your reply" } else { "What should the recipient look at?" }}
                    value={typed("share-note", note)}
                    onchange={act.reform(|event: Event| ShareCommand::Note(value_of(&event)))} />
            </div>
            if let Some(refused) = refused {
                <p class="failed" role="alert">{ format!("{}.", refused.reason) }</p>
            }
            if shared.noted {
                <label class="switch slides" title="Shows the notes one by one">
                    <input type="checkbox" role="switch" checked={shared.slides} onchange={slides} />
                    { "Opens as slides" }
                </label>
            }
        </>
    }
}

/// Who can open the link.
fn audience(shared: &ShareContent, address: &str) -> Html {
    match shared.audience {
        Audience::Everyone => html! {
            <>
                <p class="quiet">{ link::reach(address) }</p>
                <p>{ "Everyone who can reach its host sees this run. The scenario is in the link itself: browsers do not send it to a server." }</p>
            </>
        },
        Audience::ThisComputer => html! {
            <>
                <p class="quiet">{ link::reach(address) }</p>
                <p class="local">
                    <strong>{ "This link works only on this computer." }</strong>
                    { " Send others the HTML file, or host the page for your team with " }
                    <code>{ "faultline site" }</code>{ "." }
                </p>
            </>
        },
        Audience::ThisFile => html! {
            <p>{ "The file that you opened does not change. To send back this run with your notes, save a new one." }</p>
        },
    }
}

/// What became of the standalone file, or else its description.
pub fn file_status(shared: &ShareContent, description: &str) -> Html {
    let status = match &shared.html {
        None => description.into(),
        Some(HtmlStatus::Packing) => "Writing the file…".into(),
        Some(HtmlStatus::Ready { name, bytes }) => format!("{name}, {}", file_size(*bytes)),
        Some(HtmlStatus::Failed(sentence)) => format!("{sentence}."),
    };
    let has_failed = matches!(shared.html, Some(HtmlStatus::Failed(_)));
    html! { <p class={if has_failed { "failed" } else { "quiet" }} aria-live="polite">{ status }</p> }
}

/// The button for the standalone file, and what became of it.
fn html_file(shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    let is_ready = matches!(shared.html, Some(HtmlStatus::Ready { .. }));
    let primary = (shared.audience != Audience::Everyone).then_some("primary");
    html! {
        <div class="file">
            <button type="button" id={SAVE_HTML} class={classes!("button", primary)}
                onclick={act.reform(|_| ShareCommand::SaveHtml)}>
                { icon(if is_ready { icons::CHECK } else { icons::DOWNLOAD }) }{ "Save HTML file" }
            </button>
            { file_status(shared, "Opens this run in a browser, offline and with nothing installed.") }
        </div>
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
    let is_public = sharing.shared().is_some_and(|shared| shared.audience == Audience::Everyone);
    let (id, primary) = match what {
        CopyTarget::Link => (SHARE_LINK, is_public.then_some("primary")),
        CopyTarget::Markdown => ("link-markdown", None),
        CopyTarget::Frame
        | CopyTarget::Picture
        | CopyTarget::Text
        | CopyTarget::Trace
        | CopyTarget::Review => ("link-frame", None),
    };
    let done = sharing.copied() == Some((what, true));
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
