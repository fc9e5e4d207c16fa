//! The tab Compare: statistics up to the cursor, different settings, the first difference, and when
//! it reaches which nodes.

use compare::statistics::{Statistic, Unit};
use compare::{Comparison, Side};
use kernel::time::{Duration, Time};
use page_core::command::Command;
use page_core::comparison::divergence::{DivergenceKind, describe, word};
use page_core::comparison::table::ComparisonTable;
use view::text;
use yew::prelude::*;

/// The statistics of both runs.
pub fn metrics(shown: &ComparisonTable) -> Html {
    let head = Side::BOTH.map(|side| {
        html! { <th scope="col" title={shown.names[side.index()].clone()}>{ word(side) }</th> }
    });
    let rows = shown.metrics.iter().map(|metric| {
        let [left, right] =
            metric.sides.map(|it| it.map_or("–".into(), |it| value(it, metric.unit)));
        let (difference, class) = difference(metric);
        html! {
            <tr key={metric.name.key.clone()}>
                <th scope="row">{ &metric.name.title }</th>
                <td>{ left }</td><td>{ right }</td><td {class}>{ difference }</td>
            </tr>
        }
    });
    html! {
        <table class="figures" id="figures">
            <thead><tr><th scope="col">{ "Up to here" }</th>{ for head }<th scope="col">{ "difference" }</th></tr></thead>
            <tbody>{ for rows }</tbody>
        </table>
    }
}

/// The right value minus the left one, as text and class.
fn difference(metric: &Statistic) -> (String, &'static str) {
    let [Some(left), Some(right)] = metric.sides else { return (String::new(), "none") };
    let size = value(left.abs_diff(right), metric.unit);
    match left.cmp(&right) {
        std::cmp::Ordering::Equal => ("=".into(), "none"),
        std::cmp::Ordering::Less => (format!("+{size}"), "some"),
        std::cmp::Ordering::Greater => (format!("−{size}"), "some"),
    }
}

fn value(value: u64, unit: Unit) -> String {
    match unit {
        Unit::Count => text::count(value),
        Unit::Time => text::span(Duration(value)),
        Unit::Own("$") => format!("${}", text::count(value)),
        Unit::Own(unit) => format!("{} {unit}", text::count(value)),
    }
}

/// The first difference, and the different settings.
pub fn divergence(shown: &ComparisonTable, run: &Callback<Command>) -> Html {
    let Some(divergence) = &shown.divergence else { return html! { <p>{ "Comparing …" }</p> } };
    let go = |at: Time| {
        let onclick = run.reform(move |_: MouseEvent| Command::Seek(at));
        html! { <button type="button" class="go" {onclick}>{ text::clock(at) }</button> }
    };
    let first = match (&divergence.found, divergence.at()) {
        (DivergenceKind::Alike(comparison), Some(at)) => alike(comparison, at, &go),
        (_, Some(at)) => html! {
            <div class="compared"><p>{ "At " }{ go(at) }{ ": " }{ divergence.sentence() }{ "." }</p></div>
        },
        (_, None) => html! { <p>{ format!("{}.", divergence.sentence()) }</p> },
    };
    let headline = divergence.at().map(|_| divergence.headline()).into_iter().flatten();
    html! { <>{ for headline.map(|line| html! { <p>{ line }</p> }) }{ first }{ settings(shown) }</> }
}

/// The first difference between runs of one pattern, its causes, and the affected nodes.
fn alike(found: &Comparison, at: Time, go: &dyn Fn(Time) -> Html) -> Html {
    let lines = found.first.as_ref().map(|first| first.lines.clone()).unwrap_or_default();
    let [left, right] = lines.each_ref().map(|line| describe(line.as_ref()));
    let steps = found.nodes.first().map_or(&[][..], |diverged| &diverged.chain);
    let causes = steps.iter().rev().map(|it| {
        html! { <li>{ format!("{}, only {}, at {}", describe(Some(&it.line)), word(it.side), text::clock(it.line.at)) }</li> }
    });
    html! {
        <div class="compared">
            <p>{ "They diverge at " }{ go(at) }{ ":" }</p>
            <dl class="fields"><dt>{ "left" }</dt><dd>{ left }</dd><dt>{ "right" }</dt><dd>{ right }</dd></dl>
            if steps.is_empty() {
                <p>{ "The cause is their different settings." }</p>
            } else {
                <p>{ "Because:" }</p>
                <ol class="causes">{ for causes }</ol>
            }
            if !found.nodes.is_empty() {
                <p>{ "The affected nodes, and when:" }</p>
                <ul class="flights">
                    { for found.nodes.iter().map(|diverged| html! {
                        <li key={diverged.node.clone()}>{ &diverged.node }{ " " }{ go(diverged.divergence.at) }</li>
                    }) }
                </ul>
            }
        </div>
    }
}

fn settings(shown: &ComparisonTable) -> Html {
    if shown.settings.is_empty() {
        return html! { <p class="help">{ "Both have the same parameters, safeguards, network and seed." }</p> };
    }
    let rows = shown.settings.iter().map(|it| {
        let [left, right] = &it.sides;
        html! { <tr key={it.what.clone()}><th scope="row">{ &it.what }</th><td>{ left }</td><td>{ right }</td></tr> }
    });
    html! {
        <table class="figures">
            <thead><tr><th scope="col">{ "Settings" }</th><th scope="col">{ "left" }</th><th scope="col">{ "right" }</th></tr></thead>
            <tbody>{ for rows }</tbody>
        </table>
    }
}
