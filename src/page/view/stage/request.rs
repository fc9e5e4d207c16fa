//! The card beside a design: one request as a sequence diagram, or the state machines. [`view::figure::sequence`] decides
//! what is drawn.

use crate::dom::browser;
use crate::view::controls::{option, side_id, value_of};
use crate::view::memo::{MemoView, memo};
use crate::view::picture::{fitted, group, picture};
use crate::view::props::Page;
use crate::view::stage::machine::machine;
use compare::Side;
use page_core::command::Command;
use page_core::pane::Pane;
use page_core::request::command::RequestCommand;
use page_core::review::command::ReviewCommand;
use page_core::shared::ByAddress;
use pattern::figure::sequence::{Offer, Row, Sequence};
use review::sequence::dangers::Danger;
use view::figure::sequence::{danger, draw};
use view::figure::waterfall::Strip;
use web_sys::Element;
use yew::prelude::*;

/// So many dangers are spelled out below the diagram.
const LISTED: usize = 2;
/// The pixels around a revealed row: enough for the row after it.
const REVEALED_AROUND: f64 = 28.0;

pub fn card(page: &Page, side: Side) -> Html {
    let Some(pane) = page.model.panes.on(side) else { return html! {} };
    let run = page.run_on(side);
    let act = run.reform(|command| Command::Review(ReviewCommand::Request(command)));
    let (requests, shows_machine) = (&pane.request, pane.shows_machine());
    let is_watched = page.model.is_watched();

    let diagram = |sequence: &ByAddress<Sequence>| {
        // A healthy request stands for all of its kind, whenever they are sent.
        let is_ahead = |row: &&Row| requests.kind().is_none() && row.at > pane.session.now();
        memo(Diagram {
            sequence: sequence.clone(),
            ahead: sequence.rows.iter().filter(is_ahead).count(),
            dangers: requests
                .dangers()
                .filter(|_| requests.kind().is_some() && !is_watched)
                .cloned(),
            pressed: requests.pressed(),
            is_watched,
            act: act.clone(),
        })
    };
    let body = match requests.shown() {
        _ if shows_machine => {
            let marked =
                if side == page.model.panes.side() { &page.model.panels.marked[..] } else { &[] };
            html! { <div class="mechanisms">{ machine(pane, marked, run) }</div> }
        }
        Some(sequence) => diagram(sequence),
        None if requests.is_busy() => html! {},
        None => html! { <p class="help">{ "No load has sent a request yet." }</p> },
    };
    html! {
        <div class="request" aria-busy={requests.is_busy().then_some("true")} data-tried={requests.dangers().map(|_| "")}>
            <header>
                { tabs(pane, side, &act) }
                if !shows_machine && !is_watched && requests.shown().is_some() {
                    <button type="button" class="action" onclick={act.reform(|_| RequestCommand::CopyMermaid)}>{ "Copy as Mermaid" }</button>
                }
            </header>
            { body }
        </div>
    }
}

/// The list of requests, which is the first tab, and the tab of the state machines.
fn tabs(pane: &Pane, side: Side, act: &Callback<RequestCommand>) -> Html {
    let (requests, shows_machine) = (&pane.request, pane.shows_machine());
    let affected = requests.affected().map(|sequence| (None, sequence));
    let healthy =
        requests.healthy().iter().enumerate().map(|(index, sequence)| (Some(index), sequence));
    let all = Vec::from_iter(affected.into_iter().chain(healthy));
    let entry = |(kind, sequence): &(Option<usize>, &ByAddress<Sequence>)| {
        option(
            &kind.map(|index| index.to_string()).unwrap_or_default(),
            &sequence.title(),
            *kind == requests.kind(),
        )
    };
    let tab = |title: String, is_machine: bool| {
        html! {
            <button type="button" class="tab" aria-pressed={(is_machine == shows_machine).to_string()}
                onclick={act.reform(move |_| RequestCommand::ShowMachine(is_machine))}>{ title }</button>
        }
    };
    // A list that was used ignores the attribute `selected`, so it is replaced when something else changes the request.
    let key = format!("{:?}", requests.affected().map(|sequence| sequence.request));
    let first = match requests.shown() {
        Some(_) if all.len() > 1 && !shows_machine => html! {
            <select {key} id={side_id("request", side == Side::B)} class="tab" aria-label="Request"
                onchange={act.reform(|event| RequestCommand::Choose(value_of(&event).parse().ok()))}>{ for all.iter().map(entry) }</select>
        },
        shown => tab(
            shown.filter(|_| !shows_machine).map_or("Request".into(), |sequence| sequence.title()),
            false,
        ),
    };
    html! {
        <>
            <div class="which">{ for [first] }</div>
            { for pane.machine.drawn().map(|_| tab("State machines".into(), true)) }
        </>
    }
}

#[derive(Clone, PartialEq)]
struct Diagram {
    sequence: ByAddress<Sequence>,
    /// How many of its rows lie after the cursor.
    ahead: usize,
    dangers: Option<ByAddress<Vec<Danger>>>,
    pressed: Option<usize>,
    is_watched: bool,
    act: Callback<RequestCommand>,
}

impl MemoView for Diagram {
    fn view(&self) -> Html {
        let own = self.clone();
        let escape = self.act.clone();
        let is_open = self.pressed.is_some();
        let onkeydown = move |event: KeyboardEvent| {
            if event.key() == "Escape" && is_open {
                event.stop_propagation();
                escape.emit(RequestCommand::Press(None));
            }
        };
        html! {
            <>
                <div class="sequence" {onkeydown}>{ fitted(move |width| own.strips(width)) }</div>
                { self.gravest() }
            </>
        }
    }
}

impl Diagram {
    fn strips(&self, width: f64) -> Html {
        let strips = draw(&self.sequence, width);
        let rows = strips[1..].iter().zip(&self.sequence.rows).enumerate();
        let point = self
            .sequence
            .point()
            .map(|row| html! { <Reveal request={self.sequence.request} {row} {width} /> });
        html! {
            <>
                <div class="heads">{ sized(&strips[0], html! {}) }</div>
                <ol aria-label="Sequence of the request">{ for rows.map(|(index, (strip, row))| self.row(index, strip, row)) }</ol>
                { for point }
            </>
        }
    }

    fn row(&self, index: usize, strip: &Strip, row: &Row) -> Html {
        let gravest = self
            .found()
            .find(|found| row.faults.iter().any(|offer| offer.action() == found.action));
        let mark = gravest.map(|found| group("danger", &danger(strip, found.is_grave)));
        let has_menu = !row.faults.is_empty() && !self.is_watched;
        let is_open = has_menu && self.pressed == Some(index);
        let press = RequestCommand::Press((!is_open).then_some(index));
        let warning =
            gravest.map(|found| format!(". A fault here: {}", found.harm)).unwrap_or_default();
        let is_ahead = index + self.ahead >= self.sequence.rows.len();
        html! {
            <li class={classes!(is_ahead.then_some("upcoming"))}>
                <button type="button" title={if has_menu { "Go here, or break this step" } else { "Go here" }}
                    aria-expanded={has_menu.then(|| is_open.to_string())} onclick={self.act.reform(move |_| press.clone())}>
                    <span class="visually-hidden">{ &strip.description }{ warning }</span>
                    { sized(strip, mark.unwrap_or_default()) }
                </button>
                if is_open {
                    <div class="faults" role="group" aria-label="Break this step">{ for row.faults.iter().map(|offer| self.offer(offer, "")) }</div>
                }
            </li>
        }
    }

    fn found(&self) -> impl Iterator<Item = &Danger> {
        self.dangers.iter().flat_map(|dangers| dangers.iter())
    }

    /// The button of a fault, with the damage that it does.
    fn offer(&self, offer: &Offer, prefix: &str) -> Html {
        let action = offer.action();
        let found = self.found().find(|found| found.action == action);
        let class = found.map(|found| if found.is_grave { "grave" } else { "harmful" });
        html! {
            <button type="button" {class} onclick={self.act.reform(move |_| RequestCommand::Break(action.clone()))}>
                { prefix }{ &offer.label }{ for found.map(|found| html! { <>{ ": " }<b>{ &found.harm }</b></> }) }
            </button>
        }
    }

    /// The gravest dangers of this request, each with another harm.
    fn gravest(&self) -> Html {
        let (mut harms, mut listed) = (Vec::new(), Vec::new());
        for found in self.found() {
            let mut rows = self.sequence.numbered();
            let own = rows.find_map(|(number, row)| {
                Some((number?, row.faults.iter().find(|offer| offer.action() == found.action)?))
            });
            if let Some((number, offer)) =
                own.filter(|_| harms.len() < LISTED && !harms.contains(&&found.harm))
            {
                harms.push(&found.harm);
                listed.push(self.offer(offer, &format!("{number}. ")));
            }
        }
        html! { if !listed.is_empty() { <div class="dangers" role="group" aria-label="Dangerous steps">{ for listed }</div> } }
    }
}

#[derive(Clone, PartialEq, Properties)]
struct Point {
    request: u32,
    row: usize,
    width: f64,
}

/// Scrolls to a row of the list above it, once. In a low window, the harm would lie below the card.
#[component]
fn Reveal(point: &Point) -> Html {
    let anchor = use_node_ref();
    let end = anchor.clone();
    use_effect_with(point.clone(), move |point| {
        if let Some(scroller) = end.cast::<Element>().and_then(|end| end.parent_element())
            && let Some(row) = browser::all_within(&scroller, "li").get(point.row)
        {
            browser::reveal(&scroller, row, REVEALED_AROUND);
        }
    });
    html! { <div ref={anchor} /> }
}

/// A strip in its own width, which a narrow card scrolls.
pub fn sized(strip: &Strip, above: Html) -> Html {
    picture(strip.area, None, html! { <>{ group("", &strip.elements) }{ above }</> })
}
