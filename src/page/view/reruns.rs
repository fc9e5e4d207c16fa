//! What runs with other random numbers show: when a violation was decided, and which loads and faults a design
//! survives. Both are below the search for violations.

use page_core::command::Command;
use page_core::reruns::command::RerunsCommand;
use page_core::reruns::{FAULTS, LOADS, Question, RerunCell, Reruns, violated};
use page_core::snapshot::Snapshot;
use page_core::stage::Stage;
use search::recovery::Stability;
use view::text;
use yew::prelude::*;

/// Both questions, with the answer to the last one.
pub fn questions(reruns: Option<&Reruns>, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let broken = violated(&snapshot.frame.properties).is_some();
    let about = |question| reruns.filter(|it| it.question == question);
    let stage = Stage::of(snapshot.scenario.pattern);
    html! {
        <>
            { section("When did it become inevitable?", Question::When, "Reruns this scenario from earlier \
                moments with other seeds, and counts the reruns that violate the same property.", broken, about(Question::When), run, when) }
            if stage.is_design() {
                { section("What does it survive?", Question::Map, "Runs the design with lower and \
                    higher load, and with shorter and longer faults.", true, about(Question::Map), run, map) }
            }
        </>
    }
}

fn section(
    title: &'static str,
    question: Question,
    help: &'static str,
    possible: bool,
    reruns: Option<&Reruns>,
    run: &Callback<Command>,
    answer: fn(&Reruns, &Callback<Command>) -> Html,
) -> Html {
    let act =
        |command: RerunsCommand| run.reform(move |_: MouseEvent| Command::Reruns(command.clone()));
    let help = if possible { help } else { "Move to a time at which a property is violated." };
    let left = reruns.map_or(0, Reruns::left);
    html! {
        <section class="panel" aria-label={title} key={title}>
            <h2>{ title }</h2>
            if let Some(reruns) = reruns {
                if left > 0 {
                    <progress aria-label="Progress" max={reruns.cells.len().to_string()}
                        value={(reruns.cells.len() - left).to_string()} />
                }
                { answer(reruns, run) }
                if let Some(sentence) = reruns.failure() { <p class="error">{ sentence }</p> }
            } else {
                <p class="help">{ help }</p>
            }
            <p class="row">
                if left > 0 {
                    <button type="button" class="button" onclick={act(RerunsCommand::Stop)}>{ "Stop" }</button>
                } else {
                    <button type="button" class="button" disabled={!possible} onclick={act(RerunsCommand::Ask(question))}>{
                        if reruns.is_some() { "Find out again" } else { "Find out" }
                    }</button>
                }
            </p>
        </section>
    }
}

/// For each moment, the share of futures that end like the run.
fn when(reruns: &Reruns, run: &Callback<Command>) -> Html {
    let row = |cell: &RerunCell| {
        let at = cell.at;
        let seek = run.reform(move |_: MouseEvent| Command::Seek(at));
        let share = cell.runs().map(|runs| (runs.seeds - runs.unharmed) * 100 / runs.seeds.max(1));
        html! {
            <li key={at.micros().to_string()}>
                <button type="button" class="button plain mono" title="Go to this moment" onclick={seek}>{ text::clock(at) }</button>
                <meter min="0" max="100" low="34" high="67" optimum="0" value={share.unwrap_or(0).to_string()} aria-label="Share of reruns" />
                <span>{ share.map_or("…".into(), |share| format!("{share} %")) }</span>
            </li>
        }
    };
    let decided = match (reruns.left(), reruns.decided()) {
        (0, Some([from, to])) => {
            format!("It was decided between {} and {}.", text::clock(from), text::clock(to))
        }
        (0, None) => "The seed makes no difference: the scenario’s actions cause it.".into(),
        _ => String::new(),
    };
    html! {
        <>
            <p role="status">{ decided }</p>
            <ol class="shares" aria-label="Reruns that violate the property, by moment">{ for reruns.cells.iter().map(row) }</ol>
        </>
    }
}

/// A table of loads and lengths of faults. A cell opens its scenario.
fn map(reruns: &Reruns, run: &Callback<Command>) -> Html {
    let cell = |(index, cell): (usize, &RerunCell)| {
        let open = run.reform(move |_: MouseEvent| Command::Reruns(RerunsCommand::Open(index)));
        let Some(runs) = cell.runs() else { return html! { <td key={index}>{ "…" }</td> } };
        let stability = runs.stability();
        let words = match stability {
            Stability::Stable => "holds".into(),
            Stability::Vulnerable => format!("{} of {}", runs.unharmed, runs.seeds),
            Stability::Metastable => "stays down".into(),
        };
        html! {
            <td key={index} class={stability.word()}>
                <button type="button" title="Open this run as a branch" onclick={open}>{ words }</button>
            </td>
        }
    };
    let faults = if reruns.columns > 1 { &FAULTS[..] } else { &[] };
    let rows = reruns.cells.chunks(reruns.columns).zip(LOADS).enumerate();
    html! {
        <>
            <div class="scrolls" tabindex="0" role="region" aria-label="Loads and faults">
                <table class="map">
                    if !faults.is_empty() {
                        <thead><tr>
                            <td />
                            { for faults.iter().map(|it| html! { <th scope="col" key={*it}>{ format!("faults {it}\u{a0}%") }</th> }) }
                        </tr></thead>
                    }
                    <tbody>
                        { for rows.map(|(row, (cells, load))| html! {
                            <tr key={load}>
                                <th scope="row">{ format!("load {load}\u{a0}%") }</th>
                                { for cells.iter().enumerate().map(|(at, it)| cell((row * reruns.columns + at, it))) }
                            </tr>
                        }) }
                    </tbody>
                </table>
            </div>
            <p class="help">{ "Where every promise holds, in how many runs it does, and where the design stays down after the last fault." }</p>
        </>
    }
}
