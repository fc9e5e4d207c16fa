//! The options of a step. Each is a chip that says its value, and opens a field or choices below it.

use crate::dom::browser;
use crate::view::canvas::fields::{Fields, with_unit};
use crate::view::controls::{maybe, on_submit, set_text, value_of};
use page_core::command::Command;
use page_core::design::command::CanvasCommand;
use page_core::design::flow::{Choice, Control, FieldTarget, FlowEdit, StepField};
use page_core::design::key_name;
use page_core::design::requests::{CHIP_INPUT, ChipId};
use web_sys::Element;
use yew::prelude::*;

/// An option of a step, or a setting of its edge.
#[derive(Default)]
pub struct Chip {
    pub name: &'static str,
    /// `None` while the option is unused.
    pub summary: Option<String>,
    pub entry: Option<Entry>,
    pub picks: Vec<Pick>,
    pub note: Option<String>,
}

/// The value that is typed into a chip.
pub struct Entry {
    pub value: String,
    pub example: &'static str,
    /// Whether choices follow from the value, as promises do from an effect. Enter then leaves the chip open.
    pub leads_on: bool,
    pub set: Callback<String>,
}

/// A button in an open chip.
pub struct Pick {
    pub label: String,
    pub is_chosen: bool,
    pub press: Callback<MouseEvent>,
}

/// The command for a typed edit.
pub fn edit(edit: FlowEdit) -> Command {
    Command::Canvas(CanvasCommand::Edit(Box::new(edit)))
}

/// The command that opens a chip, or closes the open one.
pub fn open(chip: Option<ChipId>) -> Command {
    Command::Canvas(CanvasCommand::OpenChip(chip.map(Box::new)))
}

impl Pick {
    pub fn of(choice: &Choice, run: &Callback<Command>) -> Pick {
        let command = edit(choice.edit.clone());
        Pick::closing(&choice.label, choice.is_chosen, run.reform(move |()| command.clone()), run)
    }

    /// A button that acts, and then closes its chip.
    pub fn closing(
        label: &str,
        is_chosen: bool,
        act: Callback<()>,
        run: &Callback<Command>,
    ) -> Pick {
        let press = run.reform(move |_| {
            act.emit(());
            Command::Canvas(CanvasCommand::FinishChip)
        });
        Pick { label: label.into(), is_chosen, press }
    }

    pub fn view(&self, id: Option<&'static str>) -> Html {
        html! {
            <button type="button" class="button mode" {id} aria-pressed={self.is_chosen.then_some("true")}
                onclick={self.press.clone()}>{ &self.label }</button>
        }
    }
}

impl Chip {
    pub fn of(control: &Control, run: &Callback<Command>) -> Chip {
        let entry = control.field.clone().map(|field| Entry {
            value: field.value.clone(),
            example: field.example,
            leads_on: matches!(field.target, FieldTarget::Step(_, StepField::Effect)),
            set: run.reform(move |text: String| edit(field.edit(&text))),
        });
        let picks = control.choices.iter().map(|choice| Pick::of(choice, run)).collect();
        Chip { name: control.name, summary: control.summary.clone(), entry, picks, note: None }
    }

    /// The settings of an edge that decide what a failed call does.
    pub fn of_edge(edge: &Fields, from: &str, to: &str, has_default_timeout: bool) -> Vec<Chip> {
        let chip = |name, summary| {
            let note = Some(format!("For all calls from {from} to {to}."));
            Chip { name, summary, note, ..Chip::default() }
        };
        let typed = |key, example, unit, chip: Chip| {
            let set = edge.set(key).reform(move |text| with_unit(text, unit));
            Some(Chip {
                entry: Some(Entry {
                    value: edge.value(key)?.into(),
                    example,
                    leads_on: false,
                    set,
                }),
                ..chip
            })
        };
        let used = |key| edge.value(key).filter(|value| !matches!(*value, "" | "0" | "off"));

        let origin = if has_default_timeout { "default " } else { "" };
        let timeout = used(key_name::TIMEOUT).map(|time| format!("{origin}timeout {time}"));
        let breaker = used(key_name::BREAKER).map(|rule| format!("circuit breaker {rule}"));
        let retries = used(key_name::RETRIES).map(|count| match count {
            "1" => "1 retry".into(),
            _ => format!("{count} retries"),
        });

        let has_key = used(key_name::IDEMPOTENT).is_some();
        let label = |is_on| if is_on { "idempotency key" } else { "no idempotency key" };
        let pick = |is_on: bool| {
            let set = edge
                .set(key_name::IDEMPOTENT)
                .reform(move |()| if is_on { "on" } else { "" }.into());
            Pick::closing(label(is_on), is_on == has_key, set, edge.run)
        };
        // A missing key is worth a chip once calls are repeated.
        let key = (has_key || retries.is_some()).then(|| label(has_key).into());
        let key = Chip { picks: vec![pick(true), pick(false)], ..chip("Idempotency", key) };

        let chips = [
            typed(key_name::TIMEOUT, "300ms", "ms", chip("Timeout", timeout)),
            typed(key_name::RETRIES, "2", "", chip("Retries", retries)),
            edge.value(key_name::IDEMPOTENT).map(|_| key),
            typed(key_name::BREAKER, "50%/20/5s", "", chip("Circuit breaker", breaker)),
        ];
        chips.into_iter().flatten().collect()
    }

    /// The field and the choices of an open chip. Enter confirms, and Escape discards what was typed.
    pub fn editor(&self, refusal: Option<&String>, run: &Callback<Command>) -> Html {
        let leads_on = self.entry.as_ref().is_some_and(|entry| entry.leads_on);
        let onsubmit = on_submit(run, move |_| {
            (!leads_on).then_some(Command::Canvas(CanvasCommand::FinishChip))
        });
        let stated = self.entry.as_ref().map(|entry| entry.value.clone());
        let onkeydown = maybe(run, move |event: KeyboardEvent| {
            (event.key() == "Escape").then(|| {
                event.stop_propagation();
                if let (Some(field), Some(stated)) =
                    (browser::element::<Element>(CHIP_INPUT), &stated)
                {
                    set_text(&field, stated);
                }
                open(None)
            })
        });
        let picks = self.picks.iter().enumerate();
        let picks = picks.map(|(index, pick)| {
            pick.view((index == 0 && self.entry.is_none()).then_some(CHIP_INPUT))
        });

        html! {
            <form class="chip-editor" data-chip={self.name} key={self.name} {onsubmit} {onkeydown}>
                if let Some(Entry { value, example, set, .. }) = &self.entry {
                    <label for={CHIP_INPUT}>{ self.name }</label>
                    <input id={CHIP_INPUT} class="field" placeholder={format!("e.g. {example}")} spellcheck="false" autocomplete="off"
                        autocapitalize="off" enterkeyhint="done" ~defaultValue={value.clone()}
                        onchange={set.reform(|event: Event| value_of(&event))} />
                }
                <div class="picks">{ for picks }</div>
                if let Some(sentence) = refusal {
                    <p class="error" role="alert">{ sentence }</p>
                } else if let Some(note) = &self.note {
                    <p class="help">{ note }</p>
                }
            </form>
        }
    }
}
