//! The settings of the scenario: parameters, safeguards and the network.
//!
//! A change restarts the run with the same faults. The cursor stays at its time.

use crate::view::controls::{checked_of, help_text, icon_button, option, order, typed, value_of};
use crate::view::memo::MemoView;
use kernel::action::LinkSettings;
use kernel::dist::Latency;
use kernel::quantity::parse_share;
use kernel::time::Duration;
use page_core::command::{Command, Edit};
use page_core::panels::layout::Panel;
use page_core::shared::ByAddress;
use pattern::value::{ParamKind, Value};
use run::entry::{ParamInfo, SafeguardInfo};
use scenario::Scenario;
use view::icons;
use yew::prelude::*;

#[derive(PartialEq)]
pub struct Setup {
    /// The panel that contains the form.
    pub of: Panel,
    pub scenario: ByAddress<Scenario>,
    pub run: Callback<Command>,
}

impl MemoView for Setup {
    fn view(&self) -> Html {
        let Setup { of, scenario, run } = self;
        match of {
            Panel::Network => network(scenario.setup.network, run),
            Panel::Safeguards => safeguards(scenario, run),
            _ => parameters(scenario, run),
        }
    }
}

fn parameters(scenario: &Scenario, run: &Callback<Command>) -> Html {
    let params = (scenario.pattern.params)();
    let set = |param: &ParamInfo| {
        let known = scenario.setup.params.iter().find(|(key, _)| *key == param.key);
        known.map_or(param.default, |(_, value)| *value)
    };
    html! {
        <>
            { for params.iter().map(|param| parameter("param", *param, set(param), run)) }
            { seed(scenario.setup.seed.to_string(), run) }
        </>
    }
}

fn seed(seed: String, run: &Callback<Command>) -> Html {
    let onchange = run.reform(|event: Event| Command::Edit(Edit::Seed(value_of(&event))));
    html! {
        <div class="setting" key="seed">
            <label for="seed">{ "Seed" }</label>
            <div class="stepper">
                <input id="seed" class="field mono" maxlength="13" spellcheck="false" autocomplete="off"
                    value={typed("seed", seed)} {onchange} />
                { icon_button(icons::DIE, "Another seed", run.reform(|_| Command::Reroll)) }
            </div>
            <p class="help">{ "The seed determines every random choice: a different seed gives a different run." }</p>
        </div>
    }
}

fn safeguards(scenario: &Scenario, run: &Callback<Command>) -> Html {
    let guards = (scenario.pattern.safeguards)();
    let on = |guard: &SafeguardInfo| !scenario.setup.without.contains(&guard.id);
    let help = match guards.as_slice() {
        [] => "This pattern has none.",
        _ => "Switch one off to see what it is for.",
    };
    html! {
        <>
            <p class="help">{ help }</p>
            { for guards.iter().map(|guard| safeguard("guard", guard, on(guard), run)) }
        </>
    }
}

/// The control of a parameter. Its id begins with that of its place, since it can be in several.
pub fn parameter(place: &str, param: ParamInfo, value: Value, run: &Callback<Command>) -> Html {
    let id = format!("{place}-{}", param.key);
    html! {
        <div class="setting" key={param.key}>
            <label for={id.clone()}>{ param.label }</label>
            { control(id, param, value, run) }
            <p class="help">{ help_text(param.help) }</p>
        </div>
    }
}

fn control(id: String, param: ParamInfo, value: Value, run: &Callback<Command>) -> Html {
    let key = param.key;
    // An interval of zero switches off whatever it repeats.
    let is_interval = matches!(param.kind, ParamKind::Span(..)) && key.ends_with("every");
    let onchange = run.reform(move |event: Event| {
        let text = value_of(&event);
        let is_off = is_interval && text.trim() == OFF;
        Command::Edit(Edit::Param(key, if is_off { "0ms".into() } else { seconds(text) }))
    });
    match param.kind {
        // A slider is easier for a short range, and cannot leave it.
        ParamKind::Count(low, high) if high - low <= 20 => html! {
            <div class="stepper">
                <input {id} type="range" min={low.to_string()} max={high.to_string()} step="1"
                    value={value.to_string()} {onchange} />
                <output class="mono">{ value.to_string() }</output>
            </div>
        },
        ParamKind::Choice(words) => html! {
            <select {id} class="field" {onchange}>
                { for words.iter().map(|word| option(word, word, value == Value::Choice(word))) }
            </select>
        },
        ParamKind::Count(..) | ParamKind::Span(..) | ParamKind::Range(..) | ParamKind::Share => {
            let is_off = is_interval && matches!(value, Value::Span(Duration(0)));
            let value = typed(&id, if is_off { OFF.to_string() } else { hours(value) });
            html! { <input {id} class="field mono" {value} {onchange} /> }
        }
    }
}

/// How an interval of zero is shown and typed.
const OFF: &str = "off";

/// One hour in microseconds.
const HOUR: u64 = 3_600_000_000;

/// A value as scenarios have it, but long times in hours: `24h` instead of `86400s`.
fn hours(value: Value) -> String {
    match value {
        Value::Span(Duration(us)) if us > 0 && us.is_multiple_of(HOUR) => format!("{}h", us / HOUR),
        value => value.to_string(),
    }
}

/// The reverse: scenarios have no unit above seconds.
fn seconds(text: String) -> String {
    let hours = text.trim().strip_suffix('h').and_then(|it| it.parse::<u64>().ok());
    hours.map_or(text, |hours| format!("{}s", hours.saturating_mul(3_600)))
}

fn network(settings: LinkSettings, run: &Callback<Command>) -> Html {
    let field =
        |id: &'static str, label: &'static str, value: String, onchange: Callback<Event>| {
            html! {
                <div class="setting" key={id}>
                    <label for={id}>{ label }</label>
                    <input {id} class="field mono" value={typed(id, value)} {onchange} />
                </div>
            }
        };
    let latency =
        run.reform(move |event: Event| match value_of(&event).trim().parse::<Latency>() {
            Ok(latency) => Command::Edit(Edit::Network(LinkSettings { latency, ..settings })),
            Err(error) => Command::ReportError(format!("Latency: {error}.")),
        });
    let loss = run.reform(move |event: Event| match parse_share(value_of(&event).trim()) {
        Ok(loss) => Command::Edit(Edit::Network(LinkSettings { loss, ..settings })),
        Err(error) => Command::ReportError(format!("Loss: {error}.")),
    });
    let duplication = run.reform(move |event: Event| match parse_share(value_of(&event).trim()) {
        Ok(share) => Command::Edit(Edit::Network(LinkSettings { duplication: share, ..settings })),
        Err(error) => Command::ReportError(format!("Duplication: {error}.")),
    });
    let ordered = run.reform(move |event: Event| {
        let order = value_of(&event).parse().unwrap_or_default();
        Command::Edit(Edit::Network(LinkSettings { order, ..settings }))
    });
    html! {
        <div>
            { field("latency", "Latency", settings.latency.to_string(), latency) }
            { field("loss", "Loss", settings.loss.to_string(), loss) }
            { field("duplication", "Duplication", settings.duplication.to_string(), duplication) }
            <div class="setting" key="order">
                <label for="order">{ "Order" }</label>
                { order("order".into(), settings.order.to_string(), ordered) }
            </div>
        </div>
    }
}

/// The switch of a safeguard. Its id begins with `place`. A safeguard's text says what happens without it.
pub fn safeguard(place: &str, guard: &SafeguardInfo, on: bool, run: &Callback<Command>) -> Html {
    let (key, id) = (guard.id, format!("{place}-{}", guard.id));
    let onchange =
        run.reform(move |event: Event| Command::Edit(Edit::Safeguard(key, checked_of(&event))));
    html! {
        <div class="switch guard" {key}>
            <input id={id.clone()} type="checkbox" role="switch" checked={on} {onchange}
                aria-describedby={format!("{id}-help")} />
            <label for={id.clone()}>{ guard.name }</label>
            <p class="help" id={format!("{id}-help")}><b>{ "If off: " }</b>{ help_text(guard.lesson) }</p>
        </div>
    }
}
