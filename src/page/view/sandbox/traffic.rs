//! The button for a pattern's traffic, and its sheet: a switch, and the pace of the users.

use super::sheet::{opener, sheet};
use crate::view::controls::{checked_of, option, side_id, value_of};
use crate::view::panels::setup;
use kernel::prose;
use kernel::time::Duration;
use page_core::command::{Command, Edit};
use scenario::traffic::{self, Change, Pace};
use scenario::{Scenario, sandbox};
use yew::prelude::*;

/// The times to choose from, in milliseconds, besides the present one.
const INTERVALS: [u64; 6] = [20, 50, 100, 250, 500, 1_000];
const DEADLINES: [u64; 6] = [250, 500, 1_000, 2_000, 5_000, 30_000];

/// `pace` is that of the demand at the cursor. A pattern without requests has no button.
pub fn traffic(
    scenario: &Scenario,
    pace: Option<Pace>,
    is_second: bool,
    run: &Callback<Command>,
) -> Html {
    let has_workload = traffic::has_workload(scenario);
    if has_workload.is_none() && pace.is_none() && traffic::declared(scenario).is_empty() {
        return html! {};
    }
    let is_on = pace.is_some() || has_workload == Some(true);
    let (id, switch) =
        (side_id("sandbox-traffic", is_second), side_id("traffic-switch", is_second));
    let onchange = run.reform(|event: Event| {
        Command::Edit(Edit::Demand(if checked_of(&event) { Change::Start } else { Change::Stop }))
    });

    let workload =
        scenario.pattern.info.workload.split_once('=').filter(|_| has_workload == Some(true));
    let details = match (pace, workload.and_then(|(key, _)| sandbox::param(scenario, key))) {
        (Some(pace), _) => pace_settings(pace, run),
        (None, Some((param, value))) => setup::parameter(&id, param, value, run),
        (None, None) => html! {},
    };
    let content = html! {
        <>
            <div class="switch">
                <input id={switch.clone()} type="checkbox" role="switch" checked={is_on} {onchange} />
                <label for={switch}>{ "Steady traffic" }</label>
            </div>
            <div>{ details }</div>
        </>
    };
    let label = if is_on { "Traffic: on" } else { "Traffic: off" };
    html! { <>{ opener(id.clone(), label.into(), None) }{ sheet(id, "Traffic", content) }</> }
}

fn pace_settings(pace: Pace, run: &Callback<Command>) -> Html {
    let list = |label: &'static str,
                offered: [u64; 6],
                value: Duration,
                set: fn(Pace, Duration) -> Pace| {
        let mut times = offered.map(Duration::millis).to_vec();
        if let Err(index) = times.binary_search(&value) {
            times.insert(index, value);
        }
        let onchange = run.reform(move |event: Event| {
            Command::Edit(Edit::Demand(Change::Pace(set(
                pace,
                value_of(&event).parse().unwrap_or(value),
            ))))
        });
        // A list that the user has changed ignores the attribute, except on a new option.
        let options = times
            .iter()
            .map(|time| option(&time.to_string(), &prose::duration(*time), *time == value));
        html! {
            <label class="choice"><span>{ label }</span><select class="field" aria-label={label} {onchange}>{ for options }</select></label>
        }
    };
    html! {
        <>
            { list("Interval between requests", INTERVALS, pace.every, |pace, every| Pace { every, ..pace }) }
            { list("Deadline", DEADLINES, pace.deadline, |pace, deadline| Pace { deadline, ..pace }) }
            <p class="help">{ "Users keep arriving during a fault. A request fails if it has no response by the deadline." }</p>
        </>
    }
}
