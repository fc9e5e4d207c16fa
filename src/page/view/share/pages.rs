//! The tabs of the dialog that offer files: a picture, an animated picture, an export.

use crate::view::controls::{icon, typed, value_of};
use export::{FORMATS, Format, Subject, embedded};
use page_core::share::command::{CopyTarget, ShareCommand};
use page_core::share::export_file::ExportFile;
use page_core::share::time_range::OFFERS;
use page_core::share::{ShareContent, Sharing};
use view::text::short;
use view::{icons, text};
use yew::prelude::*;

/// The maximum number of characters in the preview of a text.
const PREVIEW_CHARS: usize = 6_000;

pub fn picture(sharing: &Sharing, shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    let pixels = export_file(shared).and_then(|export_file| export_file.pixels.clone());
    let done = sharing.copied() == Some((CopyTarget::Picture, true));
    let save = pixels.clone().zip(export_file(shared)).map(|(url, export_file)| {
        let name = export_file.name.replace(".svg", ".png");
        html! { <a class="button" href={url.clone()} download={name}>{ "Save PNG" }</a> }
    });
    let reopening = match export_file(shared).and_then(|file| embedded::link_in(&file.text())) {
        Some(Ok(_)) => "It contains the scenario: drop it on the page to open this moment.",
        Some(Err(_)) | None => "",
    };
    html! {
        <>
            { colours(shared, act) }
            { preview_picture(shared, "The moment as a picture") }
            { for omitted(shared) }
            <div class="row">
                <button type="button" class="button primary" disabled={pixels.is_none()}
                    onclick={act.reform(|_| ShareCommand::Copy(CopyTarget::Picture))}>
                    { icon(if done { icons::CHECK } else { icons::COPY }) }{ "Copy as PNG" }
                </button>
                { for save }
                { for saved(shared, "Save SVG") }
                <span class="quiet">{ size(shared) }</span>
            </div>
            <p class="quiet">{ "The SVG needs no other files or fonts. " }{ reopening }</p>
        </>
    }
}

pub fn animation(shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    html! {
        <>
            { time_range(shared, act) }
            { colours(shared, act) }
            { preview_picture(shared, "The time range as an animated picture") }
            { for omitted(shared) }
            <div class="row">
                { for saved(shared, "Save animated SVG") }
                <span class="quiet">{ size(shared) }</span>
            </div>
            <p class="quiet">{ "It plays in a loop wherever images are shown, and needs no script. Users who prefer reduced motion see its last moment." }</p>
        </>
    }
}

pub fn export(sharing: &Sharing, shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    let chosen = sharing.format();
    let formats = FORMATS.iter().enumerate().filter(|(_, it)| is_listed(it));
    let formats = formats.map(|(index, format)| {
        html! {
            <label key={format.id}><input type="radio" name="format" value={format.id}
                checked={chosen == Some(index)} onchange={act.reform(move |_| ShareCommand::Format(index))} />
                <span>{ format.name }</span></label>
        }
    });
    let format = chosen.and_then(|index| FORMATS.get(index));
    let description = format.map_or("", |format| format.summary);
    let perfetto = format.filter(|it| it.id == "perfetto").map(|_| {
        html! {
            <button type="button" class="button" title="Opens ui.perfetto.dev in a new tab"
                disabled={export_file(shared).is_none()} onclick={act.reform(|_| ShareCommand::OpenPerfetto)}>
                { "Open in Perfetto" }</button>
        }
    });
    let schema = format.filter(|it| it.id == "jsonl" && !sharing.hosting().standalone).map(|_| {
        html! { <a href="trace.schema.json" target="_blank" rel="noopener">{ "JSON schema" }</a> }
    });
    let done = sharing.copied() == Some((CopyTarget::Text, true));
    html! {
        <>
            <div class="formats" role="radiogroup" aria-label="Format">{ for formats }</div>
            { time_range(shared, act) }
            <p class="quiet">{ text::capital(description) }{ ". " }
                { for schema }</p>
            { preview(shared, format) }
            { for omitted(shared) }
            <div class="row">
                <button type="button" class="button primary" disabled={export_file(shared).is_none()}
                    onclick={act.reform(|_| ShareCommand::Copy(CopyTarget::Text))}>
                    { icon(if done { icons::CHECK } else { icons::COPY }) }{ "Copy" }
                </button>
                { for saved(shared, "Save file") }
                { for perfetto }
                <span class="quiet">{ size(shared) }</span>
            </div>
        </>
    }
}

/// Pictures have their own tabs, except for drawings of a time range.
fn is_listed(format: &Format) -> bool {
    matches!(format.subject, Subject::Records | Subject::Operations | Subject::Traces)
}

fn export_file(shared: &ShareContent) -> Option<&ExportFile> {
    shared.export_file.as_ref()?.as_ref().ok()
}

/// The fields for the start and the end.
fn time_range(shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    let field = |end: usize, name: &'static str| {
        let id = ["stretch-from", "stretch-to"][end];
        let text = shared.time_range[end].clone();
        let onchange = act.reform(move |it: Event| ShareCommand::TimeRange(end, value_of(&it)));
        html! {
            <>
                <label for={id}>{ name }</label>
                <input {id} class="field mono" maxlength="16" spellcheck="false" autocomplete="off"
                    value={typed(id, text)} {onchange} />
            </>
        }
    };
    let offers = OFFERS.iter().map(|(offer, name)| {
        let offer = *offer;
        html! {
            <button key={*name} type="button" class="button plain"
                onclick={act.reform(move |_| ShareCommand::Offered(offer))}>{ *name }</button>
        }
    });
    html! {
        <div class="stretch" role="group" aria-label="Time range">
            <span>{ field(0, "From") }{ field(1, "to") }</span>
            <span>{ for offers }</span>
        </div>
    }
}

fn colours(shared: &ShareContent, act: &Callback<ShareCommand>) -> Html {
    let choice = |dark: bool, name: &'static str| {
        html! {
            <label><input type="radio" name="colours" checked={shared.dark == dark}
                onchange={act.reform(move |_| ShareCommand::Dark(dark))} />{ name }</label>
        }
    };
    html! {
        <div class="choice" role="radiogroup" aria-label="Colours">
            { choice(false, "Light") }{ choice(true, "Dark") }
        </div>
    }
}

fn preview_picture(shared: &ShareContent, alt: &'static str) -> Html {
    match &shared.export_file {
        Some(Ok(export_file)) => html! {
            <div class="shown"><img key={export_file.url.to_string()} src={export_file.url.clone()} {alt} /></div>
        },
        Some(Err(sentence)) => refusal(sentence),
        None => html! {},
    }
}

fn preview(shared: &ShareContent, format: Option<&Format>) -> Html {
    match &shared.export_file {
        // A drawing is shown as a picture.
        Some(Ok(_)) if format.is_some_and(|it| it.extension == "svg") => {
            preview_picture(shared, "The time range as a drawing")
        }
        Some(Ok(export_file)) => {
            // A file can have megabytes, so only its beginning is decoded.
            let some = &export_file.bytes[..export_file.bytes.len().min(4 * PREVIEW_CHARS)];
            let text = String::from_utf8_lossy(some);
            let mut shown: String = text.chars().take(PREVIEW_CHARS).collect();
            if shown.len() < export_file.bytes.len() {
                shown.push('…');
            }
            html! { <pre class="shown mono" tabindex="0" role="region" aria-label="Preview">{ shown }</pre> }
        }
        Some(Err(sentence)) => refusal(sentence),
        None => html! {},
    }
}

fn omitted(shared: &ShareContent) -> Option<Html> {
    let sentences = export_file(shared)?.omitted.as_deref()?;
    Some(html! { <p role="status">{ sentences }</p> })
}

fn refusal(sentence: &str) -> Html {
    html! { <p class="shown refusal" role="alert">{ sentence }{ "." }</p> }
}

fn saved(shared: &ShareContent, name: &'static str) -> Option<Html> {
    let export_file = export_file(shared)?;
    Some(html! {
        <a class="button" href={export_file.url.clone()} download={export_file.name.clone()}>{ name }</a>
    })
}

fn size(shared: &ShareContent) -> String {
    export_file(shared).map(|file| file_size(file.bytes.len())).unwrap_or_default()
}

pub fn file_size(bytes: usize) -> String {
    match bytes {
        0..1_000 => format!("{bytes} bytes"),
        1_000..1_000_000 => format!("{} kB", short(bytes as f64 / 1e3, 1)),
        _ => format!("{} MB", short(bytes as f64 / 1e6, 1)),
    }
}
