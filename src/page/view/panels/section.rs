//! The frame of a panel: a heading that collapses it, adds it to Watch, and moves it there.

use crate::view::controls::icon;
use crate::view::memo::{Part, memo};
use page_core::command::Command;
use page_core::panels::command::PanelCommand;
use page_core::panels::layout::{Panel, PanelLayout};
use page_core::panels::tab::Tab;
use view::icons;
use web_sys::PointerEvent;
use yew::prelude::*;

/// Where panels are rendered.
#[derive(Clone, Copy)]
pub struct Place<'a> {
    pub layout: &'a PanelLayout,
    pub tab: Tab,
    pub run: &'a Callback<Command>,
}

/// A panel with its heading. The content of a collapsed panel is not rendered.
pub fn section(
    place: Place<'_>,
    panel: Panel,
    title: impl Into<AttrValue>,
    body: impl FnOnce() -> Html,
) -> Html {
    let folded = place.layout.is_folded(panel);
    let id = panel.id();
    let label = if matches!(panel, Panel::Chart(_)) { None } else { Some(panel.name()) };
    let title = title.into();
    let body_id = format!("panel-{id}");
    let (layout, run) = (place.layout.clone(), place.run.clone());
    let head = Head { layout, tab: place.tab, panel, title: title.clone(), run };
    html! {
        <section class="panel" key={id.clone()} data-panel={id}
            aria-label={label.map_or(title.clone(), AttrValue::from)}>
            { memo(head) }
            <div class="panel-body" id={body_id} hidden={folded}>
                if !folded { { body() } }
            </div>
        </section>
    }
}

/// The heading of a panel.
#[derive(PartialEq)]
struct Head {
    layout: PanelLayout,
    tab: Tab,
    panel: Panel,
    title: AttrValue,
    run: Callback<Command>,
}

impl Part for Head {
    fn view(&self) -> Html {
        let (place, panel) =
            (Place { layout: &self.layout, tab: self.tab, run: &self.run }, self.panel);
        let fold = self.run.reform(move |event: MouseEvent| {
            Command::Panels(PanelCommand::Fold(panel, event.detail() > 0))
        });
        html! {
            <div class="panel-head">
                <h2>
                    <button type="button" class="fold" aria-expanded={(!self.layout.is_folded(panel)).to_string()}
                        aria-controls={format!("panel-{}", panel.id())} onclick={fold} onpointerdown={press(place, panel)}>
                        { icon(icons::MORE) }<span>{ self.title.clone() }</span>
                    </button>
                </h2>
                { tools(place, panel, &self.title) }
            </div>
        }
    }
}

/// The buttons of a heading: one adds the panel to Watch; in Watch, others move it.
fn tools(place: Place<'_>, panel: Panel, title: &str) -> Html {
    let kept = place.layout.keeps(panel);
    let button = |path: &'static str, label: String, enabled: bool, what: PanelCommand| {
        html! {
            <button type="button" class="button plain" aria-label={label.clone()} title={label}
                disabled={!enabled} onclick={act(place, what)}>{ icon(path) }</button>
        }
    };
    let name = panel.name();
    let name = if name == "Chart" { title } else { name };
    let keep = if kept { "Take out of Watch" } else { "Keep in Watch" };
    let at = place.layout.watch.iter().position(|it| *it == panel);
    let last = place.layout.watch.len().saturating_sub(1);
    html! {
        <span class="panel-tools">
            if let (Tab::Watch, Some(at)) = (place.tab, at) {
                { button(icons::UP, format!("Move {name} up"), at > 0, PanelCommand::Shift(panel, false)) }
                { button(icons::DOWN, format!("Move {name} down"), at < last, PanelCommand::Shift(panel, true)) }
            }
            <button type="button" class={classes!("button", "plain", "pin", kept.then_some("kept"))}
                aria-pressed={kept.to_string()} aria-label={format!("Keep {name} in Watch")} title={keep}
                onclick={act(place, PanelCommand::Keep(panel, !kept))}>{ icon(icons::PIN) }</button>
        </span>
    }
}

fn act(place: Place<'_>, act: PanelCommand) -> Callback<MouseEvent> {
    place.run.reform(move |_| Command::Panels(act.clone()))
}

/// In Watch, a heading can be dragged by a mouse or a pen; a finger scrolls.
fn press(place: Place<'_>, panel: Panel) -> Callback<PointerEvent> {
    place.run.reform(move |event: PointerEvent| {
        let drags = event.button() == 0 && event.pointer_type() != "touch";
        Command::Panels(PanelCommand::Press(panel, event.client_y(), drags))
    })
}
