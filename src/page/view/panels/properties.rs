//! The properties with their status and, if they are violated, the causes.

use crate::view::controls::icon;
use crate::view::memo::memo_of;
use crate::view::stage::verdict::sign;
use kernel::ids::RecordId;
use kernel::lists::PushNew;
use kernel::narrate::Line;
use kernel::order::by_key;
use kernel::prose;
use kernel::verdicts::ViolationEvent;
use page_core::command::Command;
use page_core::panels::command::PanelCommand;
use page_core::panels::tab::Tab;
use page_core::shared::ByAddress;
use page_core::snapshot::{Clients, Snapshot};
use run::assessment::{Assessment, PropertyResult, count};
use run::frame::PropertyStatus;
use run::requirements::is_required;
use std::sync::Arc;
use view::events::labelled;
use view::stage::verdict::Severity;
use view::{icons, text};
use yew::prelude::*;

/// Three dots, for properties that are pending.
const PENDING: &str = "M3.5 8h.01M8 8h.01M12.5 8h.01";
/// A dash, for properties that this run says nothing about.
const UNTESTED: &str = "M4.5 8h7";

pub fn properties(snapshot: &ByAddress<Snapshot>, run: &Callback<Command>) -> Html {
    let Snapshot { frame, assessments, remarks, blamed, misplaced, .. } = &**snapshot;
    let labels = Arc::clone(&frame.labels);
    let data = (assessments.clone(), remarks.clone(), labels, blamed.clone(), misplaced.clone());
    let data = (data, scenario::requirements::of(&snapshot.scenario).join(" "));
    let (snapshot, run) = (snapshot.clone(), run.clone());
    memo_of((data, snapshot.clients.clone(), snapshot.blockages.clone()), move || {
        let applies = |(_, it): &(usize, &Assessment)| {
            it.result != PropertyResult::NotApplicable
                || is_required(&snapshot.scenario.setup, it.property.id)
        };
        let properties = snapshot.assessments.iter().enumerate().filter(applies);
        html! {
            <>
                { remarks_of(&snapshot) }
                { clients(&snapshot.clients) }
                <p class="property-counts">{ counts(&snapshot.assessments) }</p>
                <ul class="properties">
                    { for properties.map(|(index, property)| item(index, property, &snapshot, &run)) }
                </ul>
            </>
        }
    })
}

/// What does not run as it is written: parameters, or parts of a design.
fn remarks_of(snapshot: &Snapshot) -> Html {
    let remark = |it: &String| html! { <p class="remark" role="note">{ format!("{it}.") }</p> };
    snapshot.remarks.iter().map(remark).collect()
}

/// What clients have seen, whatever the properties promise.
fn clients(Clients { findings, summary }: &Clients) -> Html {
    if findings.is_empty() && summary.is_none() {
        return Html::default();
    }
    let finding = |line: &String| html! { <p><strong>{ text::capital(line) }</strong></p> };
    html! {
        <div class="clients-saw" role="group" aria-label="What clients saw">
            { for findings.iter().map(finding) }
            { for summary.iter().map(|line| html! { <p>{ format!("Clients: {line}.") }</p> }) }
        </div>
    }
}

/// How many properties have each result, the gravest first: `1 violated · 4 hold`.
fn counts(assessments: &[Assessment]) -> String {
    let mut applicable: Vec<&Assessment> =
        assessments.iter().filter(|found| found.result != PropertyResult::NotApplicable).collect();
    by_key(&mut applicable, |found| !(found.result as u64));

    let mut parts: Vec<String> = Vec::new();
    for found in &applicable {
        let name = run::assessment::label(found);
        let number =
            applicable.iter().filter(|other| run::assessment::label(other) == name).count();
        let part = match found.result {
            PropertyResult::Holds if number > 1 => format!("{number} hold"),
            _ if found.result == PropertyResult::Limitation || found.is_weak_configuration => {
                prose::count(number, name)
            }
            _ => format!("{number} {name}"),
        };
        parts.push_new(part);
    }
    parts.join(" · ")
}

fn item(index: usize, it: &Assessment, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let (property, labels) = (&it.property, &snapshot.frame.labels);
    let severity = Severity::of(it).map(|it| it.max(Severity::Limitation));
    let (class, sign) = match (severity, it.result) {
        (Some(severity), _) => (severity.class(), sign(severity)),
        (None, PropertyResult::Holds) => ("holds", icon(icons::CHECK)),
        (None, PropertyResult::Pending) => ("pending", icon(PENDING)),
        (None, _) => ("unexercised", icon(UNTESTED)),
    };
    let required = is_required(&snapshot.scenario.setup, property.id).then_some(" (required)");
    let heading = html! {
        <>{ sign }<span>{ property.name }{ for required }</span><span class="standing">{ standing(it) }</span></>
    };
    let reason = it.reason.as_ref().map(|reason| text::capital(&labels.substitute(reason)));
    let (breach, title) = match &property.status {
        PropertyStatus::Violated(breach) => (Some(breach), property.source.into()),
        PropertyStatus::Holds => (None, reason.clone().unwrap_or_else(|| property.source.into())),
        PropertyStatus::Pending(_) | PropertyStatus::Stuck { .. } => (None, property.source.into()),
    };
    let history = run.reform(|_: MouseEvent| Command::Panels(PanelCommand::Turn(Tab::History)));
    html! {
        <li key={property.name} {class} data-standing={class}>
            if let Some(breach) = breach {
                <button type="button" class="property" {title} onclick={show(breach.record, run)}>
                    { heading }
                </button>
            } else {
                <div class="property" {title}>{ heading }</div>
            }
            if let Some(Some(blockage)) = snapshot.blockages.get(index) {
                <p class="blockage">{ format!("Blocked {}", labels.substitute(blockage)) }</p>
            }
            if let Some(violation) = &it.violation {
                <div class="why">
                    <p>{ labels.substitute(&violation.message) }</p>
                    { for breach.map(|breach| causes(breach, snapshot, run)) }
                    { for reason.map(|reason| html! { <p>{ reason }</p> }) }
                    if snapshot.misplaced.contains(&property.name) {
                        <button type="button" class="go" onclick={history}>
                            { "See it in the client history" }
                        </button>
                    }
                </div>
            }
        </li>
    }
}

/// The result of a property in a few words, with its time.
fn standing(it: &Assessment) -> String {
    let name = run::assessment::label(it);
    match (it.broken_at().map(text::clock), it.result) {
        (None, _) => name.into(),
        (Some(since), PropertyResult::Stuck) => format!("{name} since {since}"),
        (Some(at), PropertyResult::Violated) => format!("{name} at {at}"),
        (Some(since), _) if it.is_stuck() => format!("{name}, since {since}"),
        (Some(at), _) => format!("{name}, at {at}"),
    }
}

pub(super) fn show(record: RecordId, run: &Callback<Command>) -> Callback<MouseEvent> {
    run.reform(move |_| Command::Show(record))
}

/// The records that caused a violation.
fn causes(breach: &ViolationEvent, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let lines = snapshot.blamed.iter().filter(|line| breach.blame.contains(&line.record));
    let causes = lines.map(|line| cause(&labelled(line, &snapshot.frame.labels), run));
    html! { <ul class="blames" aria-label="Causes">{ for causes }</ul> }
}

/// An entry of a list of causes, which goes to its record.
pub(super) fn cause(line: &Line, run: &Callback<Command>) -> Html {
    html! {
        <li key={line.record.0}>
            <button type="button" class="go" onclick={show(line.record, run)}>
                { format!("{} {} {}", text::clock(line.at), line.place, line.text) }
            </button>
        </li>
    }
}

/// The heading of the list: the number of broken properties, which is visible even if the panel
/// is collapsed.
pub fn title(assessments: &[Assessment]) -> String {
    let count = |result| count(assessments, result);
    let violated = count(PropertyResult::Violated) + count(PropertyResult::Stuck);
    match (violated, count(PropertyResult::OutsideFaultModel)) {
        (0, 0) => "Properties".into(),
        (0, outside) => format!("Properties: {outside} broken"),
        _ => format!("Properties: {violated} violated"),
    }
}
