//! The dialog of the import: its files, what each part and arrow is taken for, and the remarks.

use crate::view::controls::{checked_of, icon, icon_button, maybe, option, value_of};
use crate::view::picture::fitted;
use crate::view::stage::request::sized;
use import::{ArrowKind, Connection, Kind, Part};
use kernel::prose;
use kernel::prose::with_full_stop;
use page_core::command::Command;
use page_core::importing::command::ImportCommand;
use page_core::importing::draft::{Change, Draft, Source};
use page_core::importing::{ADD, IMPORT_DIALOG, Importing, OPEN};
use page_core::shared::ByAddress;
use page_core::storage::command::StorageCommand;
use pattern::figure::sequence::Sequence;
use view::figure::sequence::draw;
use view::figure::waterfall::Strip;
use view::icons;
use web_sys::{Element, HtmlSelectElement};
use yew::prelude::*;

/// More remarks than this are folded.
const UNFOLDED_REMARKS: usize = 3;

/// The formats, and what is read of each.
const FORMATS: [(&str, &str); 4] = [
    ("Compose", "compose.yaml, with its overrides and .env"),
    ("Kubernetes", "manifests in YAML or JSON"),
    ("Mermaid", "diagrams, also inside Markdown"),
    ("Traces", "OpenTelemetry, Jaeger or Zipkin, as JSON"),
];

/// The dialog; empty while it is closed. `dragged` says whether files are being dragged over it.
pub fn dialog(importing: Option<&Importing>, dragged: bool, run: &Callback<Command>) -> Html {
    let act = run.reform(Command::Import);
    let change = act.reform(ImportCommand::Change);
    let cancel = act.reform(|_: MouseEvent| ImportCommand::Show(false));
    let add = run.reform(|_: MouseEvent| Command::Storage(StorageCommand::ChooseFile));
    let content = |Importing { draft, preview, .. }: &Importing| {
        let is_empty = draft.sources.is_empty();
        html! {
            <>
                <header>
                    <h2 id="import-title">{ "Import a system" }</h2>
                    { icon_button(icons::CLOSE, "Close", cancel.clone()) }
                </header>
                <div class="content">
                    if is_empty { { formats() } } else {
                        <ul class="sources" aria-label="Files">
                            { for draft.sources.iter().enumerate().map(|(index, it)| source(index, it, &change)) }
                        </ul>
                        { choices(draft, &change) }
                        { requests(draft, &preview.1) }
                        { remarks(&draft.report.remarks) }
                        { table(draft, &change) }
                        { arrows(draft, &change) }
                    }
                </div>
                <p class="refused" role="alert">{ draft.error.as_deref().or(draft.refusal.as_deref()).map(with_full_stop).unwrap_or_default() }</p>
                <footer>
                    <button type="button" id={ADD} class="button" onclick={add.clone()}>
                        { icon(icons::PLUS) }{ if is_empty { "Choose files…" } else { "Add files…" } }
                    </button>
                    <p id="import-summary" role="status">{ summary(draft) }</p>
                    <button type="button" class="button" onclick={cancel.clone()}>{ "Cancel" }</button>
                    <button type="button" id={OPEN} class="button primary" disabled={draft.scenario().is_none()}
                        aria-describedby="import-summary"
                        onclick={act.reform(|_: MouseEvent| ImportCommand::Open)}>{ "Open" }</button>
                </footer>
            </>
        }
    };
    html! {
        <dialog id={IMPORT_DIALOG} class={classes!("import", dragged.then_some("dragged"))} aria-labelledby="import-title"
            oncancel={act.reform(|_| ImportCommand::Show(false))} onkeydown={maybe(&act, press)}>
            { importing.map(content).unwrap_or_default() }
        </dialog>
    }
}

/// What the requests of a diagram do, beside its text.
fn requests(draft: &Draft, sequences: &[ByAddress<Sequence>]) -> Html {
    let mut texts = draft.sources.iter().filter_map(|source| source.text.as_deref().ok());
    let Some(text) = texts.next().filter(|_| !sequences.is_empty()) else { return html! {} };
    let diagram = |sequence: &ByAddress<Sequence>| {
        let (title, sequence) = (sequence.title(), sequence.clone());
        let strip = |strip: &Strip| html! { <li><span class="visually-hidden">{ &strip.description }</span>{ sized(strip, html! {}) }</li> };
        html! { <><h3>{ title }</h3>{ fitted(move |width| html! { <ol>{ for draw(&sequence, width).iter().map(strip) }</ol> }) }</> }
    };
    html! {
        <div class="preview">
            <pre tabindex="0" role="region" aria-label="Source">{ text }</pre>
            <div class="sequence" tabindex="0" role="region" aria-label="Resulting requests">{ for sequences.iter().map(diagram) }</div>
        </div>
    }
}

/// Enter opens the design, unless it presses something else.
fn press(event: KeyboardEvent) -> Option<ImportCommand> {
    // The shortcuts of the page do not apply here.
    event.stop_propagation();
    let target = event.target_dyn_into::<Element>()?;
    let opens = event.key() == "Enter" && target.matches("button, summary") == Ok(false);
    opens.then(|| {
        event.prevent_default();
        ImportCommand::Open
    })
}

fn formats() -> Html {
    html! {
        <div class="formats">
            <p>{ "Drop files here, or paste their text. They become a design that you can run and break." }</p>
            <dl>{ for FORMATS.map(|(name, what)| html! { <><dt>{ name }</dt><dd>{ what }</dd></> }) }</dl>
            <p class="sub">{ "Several files merge into one design: manifests give the structure, and a trace \
                gives the times. Nothing leaves your browser." }</p>
        </div>
    }
}

fn source(index: usize, source: &Source, change: &Callback<Change>) -> Html {
    let name = if source.name.is_empty() { "Pasted text" } else { &source.name };
    html! {
        <li>
            <span title={name.to_string()}>{ name }</span>
            <button type="button" class="button plain" aria-label={format!("Remove {name}")} title="Remove"
                onclick={change.reform(move |_: MouseEvent| Change::Remove(index))}>{ icon(icons::CLOSE) }</button>
        </li>
    }
}

/// The choice of a diagram and of profiles, if the files have any.
fn choices(draft: &Draft, change: &Callback<Change>) -> Html {
    let Draft { report, options, .. } = draft;
    let chosen = options.diagram.or(report.diagram);
    let diagram =
        |(index, title): (usize, &String)| option(&index.to_string(), title, chosen == Some(index));
    let choose = maybe(change, |event| value_of(&event).parse().ok().map(Change::Diagram));
    let profile = |name: &String| {
        let profile = name.clone();
        let onchange =
            change.reform(move |event| Change::Profile(profile.clone(), checked_of(&event)));
        html! { <label><input type="checkbox" checked={options.profiles.contains(name)} {onchange} />{ name }</label> }
    };
    html! {
        <>
            if let Some(open) = &draft.open_design {
                <label class="update">
                    <input type="checkbox" checked={draft.is_update}
                        onchange={change.reform(|event| Change::Update(checked_of(&event)))} />
                    { format!("Update “{}”, and keep my edits", open.scenario.title) }
                </label>
            }
            if report.diagrams.len() > 1 {
                <div class="choice">
                    <label for="import-diagram">{ "Diagram" }</label>
                    <select id="import-diagram" class="field" onchange={choose}>
                        { for report.diagrams.iter().enumerate().map(diagram) }
                    </select>
                </div>
            }
            if !report.profiles.is_empty() {
                <div class="choice">
                    <span id="import-profiles">{ "Profiles" }</span>
                    <div role="group" aria-labelledby="import-profiles">{ for report.profiles.iter().map(profile) }</div>
                </div>
            }
        </>
    }
}

fn remarks(remarks: &[String]) -> Html {
    html! {
        if !remarks.is_empty() {
            <details class="remarks" open={remarks.len() <= UNFOLDED_REMARKS}>
                <summary>{ format!("{} on what was left out or changed", prose::count(remarks.len(), "remark")) }</summary>
                <ul>{ for remarks.iter().map(|it| html! { <li>{ with_full_stop(it) }</li> }) }</ul>
            </details>
        }
    }
}

fn table(draft: &Draft, change: &Callback<Change>) -> Html {
    html! {
        if !draft.report.parts.is_empty() {
            <table>
                <caption>{ "Check what each part is taken for, and correct any wrong guess." }</caption>
                <thead>
                    <tr><th scope="col">{ "Name" }</th><th scope="col">{ "Kind" }</th><th scope="col">{ "Why" }</th></tr>
                </thead>
                <tbody>{ for draft.report.parts.iter().enumerate().map(|(index, it)| row(index, it, draft, change)) }</tbody>
            </table>
        }
    }
}

fn row(index: usize, part: &Part, draft: &Draft, change: &Callback<Change>) -> Html {
    let correction = draft.correction(part);
    let kind = correction.unwrap_or(part.kind);
    let name = part.name.clone();
    let onchange = maybe(change, move |event| {
        let kind = Kind::ALL.get(value_of(&event).parse::<usize>().ok()?)?;
        Some(Change::Kind(name.clone(), *kind))
    });
    let why = format!("import-why-{index}");
    let class =
        classes!(correction.map(|_| "corrected"), (kind == Kind::Omitted).then_some("omitted"));
    html! {
        <tr {class}>
            <th scope="row">
                { &part.name }
                if !part.label.eq_ignore_ascii_case(&part.name) { <small>{ " " }{ &part.label }</small> }
            </th>
            <td>
                <select class="field" aria-label={format!("Kind of {}", part.name)} aria-describedby={why.clone()} {onchange}>
                    { for Kind::ALL.iter().enumerate().map(|(index, it)| option(&index.to_string(), it.word(), *it == kind)) }
                </select>
            </td>
            <td id={why}>{ if correction.is_some() { "you chose it" } else { &part.why } }</td>
        </tr>
    }
}

fn arrows(draft: &Draft, change: &Callback<Change>) -> Html {
    let row = |(index, arrow)| arrow_row(index, arrow, draft, change);
    html! {
        if draft.scenario().is_some() {
            <table class="arrows">
                <caption>{ "Check the arrows. A request fails with a required call, and not with an optional or async one." }</caption>
                <thead>
                    <tr><th scope="col">{ "Arrow" }</th><th scope="col">{ "Kind" }</th><th scope="col">{ "Why" }</th></tr>
                </thead>
                <tbody>{ for draft.report.arrows.iter().enumerate().map(row) }</tbody>
            </table>
            { new_arrow(&draft.report.parts, change) }
        }
    }
}

fn arrow_row(index: usize, arrow: &Connection, draft: &Draft, change: &Callback<Change>) -> Html {
    let is_corrected = draft.has_corrected(arrow);
    let shown = arrow.clone();
    let onchange = maybe(change, move |event| {
        let kind = shown.choices.get(value_of(&event).parse::<usize>().ok()?)?;
        Some(Change::Arrow(shown.clone(), *kind))
    });
    let why = format!("import-arrow-{index}");
    let class = classes!(
        is_corrected.then_some("corrected"),
        (arrow.kind == ArrowKind::Omitted).then_some("omitted")
    );
    // After a refusal the entries are created anew, so that the list shows the kind that has stayed.
    let entries = arrow.choices.iter().enumerate().map(|(index, kind)| {
        let selected = *kind == arrow.kind;
        html! { <option key={format!("{index} {selected} {}", draft.changes)} value={index.to_string()} {selected}>{ kind.word() }</option> }
    });

    html! {
        <tr {class}>
            <th scope="row">{ format!("{} → {}", arrow.from, arrow.to) }</th>
            <td>
                <select class="field" aria-label={format!("Arrow from {} to {}", arrow.from, arrow.to)}
                    aria-describedby={why.clone()} {onchange}>{ for entries }</select>
            </td>
            <td id={why}>{ if is_corrected { "you chose it" } else { &arrow.why } }</td>
        </tr>
    }
}

/// The choice of two parts, for an arrow that no file has.
fn new_arrow(parts: &[Part], change: &Callback<Change>) -> Html {
    let ends = [NodeRef::default(), NodeRef::default()];
    let list = |label: &'static str, end: &NodeRef| {
        let kept = parts.iter().filter(|part| part.kind != Kind::Omitted);
        html! {
            <select class="field" aria-label={label} ref={end.clone()}>
                <option value="" selected=true>{ label }</option>
                { for kept.map(|part| html! { <option key={part.name.clone()}>{ &part.name }</option> }) }
            </select>
        }
    };
    let lists = html! { <>{ list("Caller", &ends[0]) }{ "→" }{ list("Callee", &ends[1]) }</> };
    let onclick = maybe(change, move |_: MouseEvent| {
        let name = |end: &NodeRef| {
            let list = end.cast::<HtmlSelectElement>()?;
            let name = list.value();
            if name.is_empty() {
                _ = list.focus();
            }
            (!name.is_empty()).then_some(name)
        };
        Some(Change::Connect(name(&ends[0])?, name(&ends[1])?))
    });

    html! {
        <div class="new-arrow" role="group" aria-label="A missing arrow">
            { lists }<button type="button" class="button" {onclick}>{ "Add arrow" }</button>
        </div>
    }
}

/// The result in a few words, which screen readers announce when it changes.
fn summary(draft: &Draft) -> String {
    let parts = &draft.report.parts;
    match parts.iter().filter(|it| it.kind == Kind::Omitted).count() {
        _ if draft.scenario().is_none() => String::new(),
        0 => prose::count(parts.len(), "part"),
        omitted => format!("{}, {omitted} omitted", prose::count(parts.len(), "part")),
    }
}
