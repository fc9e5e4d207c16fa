//! The foot of a finding's card: its acceptance, its notes, and the field in which either is written.
//!
//! Only *Save* and Enter accept a finding. Text that is left in the field in any other way is kept as a note.

use crate::dom::focus::focused;
use page_core::review::command::ReviewCommand;
use page_core::review::findings::{Decision, DecisionEdit, DecisionKind, FindingId, MAX_REASON};
use review::findings::Ruling;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement, Node};
use yew::prelude::*;

/// The most characters of a name.
const MAX_AUTHOR: usize = 40;
/// The characters that a name, a date and their punctuation add to a note.
const SIGNATURE: usize = MAX_AUTHOR + " — , 31 Dec 2000".len();

#[derive(PartialEq, Properties)]
pub struct DecisionsProps {
    pub title: String,
    pub ids: Vec<FindingId>,
    pub ruling: Ruling,
    pub act: Callback<ReviewCommand>,
}

#[function_component]
pub fn Decisions(props: &DecisionsProps) -> Html {
    let DecisionsProps { title, ruling, act, .. } = props;
    let writing = use_state(|| None::<DecisionKind>);
    let field = use_node_ref();
    let note_button = use_node_ref();
    let accept_button = use_node_ref();
    use_effect_with((*writing, field.clone()), |(_, field)| focus(field));

    let button_of = |kind| match kind {
        DecisionKind::Accept => accept_button.clone(),
        DecisionKind::Comment => note_button.clone(),
    };
    let toggle = |name: &'static str, kind| {
        let is_open = *writing == Some(kind);
        let writing = writing.clone();
        html! {
            <button type="button" class="action" ref={button_of(kind)} aria-label={format!("{name}: {title}")}
                aria-expanded={is_open.to_string()} onclick={move |_| writing.set((!is_open).then_some(kind))}>{ name }</button>
        }
    };
    let form = writing.map(|kind| {
        let writing = writing.clone();
        form(kind, props, &field, button_of(kind), Callback::from(move |()| writing.set(None)))
    });

    let of_kind = |kind| ruling.decisions.iter().filter(move |decision| decision.kind == kind);
    let note = |note: &Decision| {
        html! { <p class="last-line"><span>{ format!("Note: {}", note.text) }</span>{ withdraw("Remove", &note.text, vec![note.clone()], act) }</p> }
    };
    html! {
        <div class="decisions">
            if let Some(sentence) = ruling.sentence() {
                <p class="last-line">
                    <span>{ sentence }</span>
                    { withdraw("Reopen", title, of_kind(DecisionKind::Accept).cloned().collect(), act) }
                </p>
            }
            <div>{ for of_kind(DecisionKind::Comment).map(note) }</div>
            <p class="decide">
                if !ruling.is_accepted { { toggle("Accept", DecisionKind::Accept) } }
                { toggle("Add a note", DecisionKind::Comment) }
            </p>
            <div>{ for form }</div>
        </div>
    }
}

/// The form. `button` is the one that has opened it.
fn form(
    kind: DecisionKind,
    props: &DecisionsProps,
    field: &NodeRef,
    button: NodeRef,
    close: Callback<()>,
) -> Html {
    let (label, placeholder) = match kind {
        DecisionKind::Accept => ("Reason", "Why is this acceptable?"),
        DecisionKind::Comment => ("Note", "Note"),
    };
    let finish = {
        let (act, field) = (props.act.clone(), field.clone());
        let (ids, open) = (props.ids.clone(), props.ruling.open.clone());
        Callback::from(move |kind: DecisionKind| {
            let Some(field) = field.cast::<HtmlInputElement>() else { return };
            let text = field.value().trim().to_string();
            let author = field
                .next_element_sibling()
                .and_then(|next| next.dyn_into::<HtmlInputElement>().ok());
            let author = author.map(|author| author.value()).unwrap_or_default();
            // Closing makes the field lose the focus, which must not save its text again.
            field.set_value("");
            close.emit(());
            if text.is_empty() {
                return;
            }
            act.emit(match kind {
                DecisionKind::Accept => ReviewCommand::Decide(DecisionEdit::Add(Decision {
                    kind,
                    ids: open.clone(),
                    text,
                })),
                DecisionKind::Comment => ReviewCommand::Comment { ids: ids.clone(), text, author },
            });
        })
    };
    let onsubmit = {
        let (finish, button) = (finish.clone(), button.clone());
        move |event: SubmitEvent| {
            event.prevent_default();
            finish.emit(kind);
            focus(&button);
        }
    };
    let onkeydown = {
        let finish = finish.clone();
        move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                event.stop_propagation();
                finish.emit(DecisionKind::Comment);
                focus(&button);
            }
        }
    };
    let onblur = Callback::from({
        let field = field.clone();
        move |event: FocusEvent| {
            let Some(field) = field.cast::<HtmlInputElement>() else { return };
            let next = event.related_target().and_then(|next| next.dyn_into::<Node>().ok());
            // If only the window loses the focus, the field stays the focused element.
            let next = next.or_else(|| focused().map(Node::from));
            let stays = field.parent_element().is_some_and(|form| form.contains(next.as_ref()));
            if !stays && !field.value().is_empty() {
                finish.emit(DecisionKind::Comment);
            }
        }
    });
    html! {
        <form {onsubmit} {onkeydown}>
            <input class="field" ref={field} aria-label={label} {placeholder} required=true
                maxlength={(MAX_REASON - SIGNATURE).to_string()} autocomplete="off" onblur={&onblur} />
            if kind == DecisionKind::Comment {
                <input class="field author" aria-label="Your name" placeholder="Your name, if you like"
                    maxlength={MAX_AUTHOR.to_string()} autocomplete="name" onblur={&onblur} />
            }
            // Safari does not focus a pressed button, so the press would look like one outside the form.
            <button type="submit" class="button" {onblur} onmousedown={|event: MouseEvent| event.prevent_default()}>{ "Save" }</button>
        </form>
    }
}

/// A button that takes decisions out of the design.
pub fn withdraw(
    name: &'static str,
    subject: &str,
    decisions: Vec<Decision>,
    act: &Callback<ReviewCommand>,
) -> Html {
    let onclick =
        act.reform(move |_| ReviewCommand::Decide(DecisionEdit::Withdraw(decisions.clone())));
    html! { <button type="button" class="action" aria-label={format!("{name}: {subject}")} {onclick}>{ name }</button> }
}

fn focus(node: &NodeRef) {
    if let Some(element) = node.cast::<HtmlElement>() {
        element.focus().ok();
    }
}
