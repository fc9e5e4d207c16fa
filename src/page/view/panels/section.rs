//! The frame of a panel: a heading that collapses it, adds it to Watch, and moves it there.

use crate::view::controls::{icon, icon_tool};
use crate::view::memo::{MemoView, memo};
use page_core::command::Command;
use page_core::panels::command::PanelCommand;
use page_core::panels::layout::{Panel, PanelLayout};
use page_core::panels::tab::Tab;
use view::icons;
use web_sys::PointerEvent;
use yew::prelude::*;

/// Where panels are rendered.
#[derive(Clone, Copy)]
pub struct SectionContext<'a> {
    pub layout: &'a PanelLayout,
    pub tab: Tab,
    pub run: &'a Callback<Command>,
}

/// A panel with its heading. The content of a collapsed panel is not rendered.
pub fn section(
    context: SectionContext<'_>,
    panel: Panel,
    title: impl Into<AttrValue>,
    body: impl FnOnce() -> Html,
) -> Html {
    let folded = context.layout.is_folded(panel);
    let id = panel.id();
    let label = if matches!(panel, Panel::Chart(_)) { None } else { Some(panel.name()) };
    let title = title.into();
    let body_id = format!("panel-{id}");
    let (layout, run) = (context.layout.clone(), context.run.clone());
    let head = Head { layout, tab: context.tab, panel, title: title.clone(), run };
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

impl MemoView for Head {
    fn view(&self) -> Html {
        let (context, panel) =
            (SectionContext { layout: &self.layout, tab: self.tab, run: &self.run }, self.panel);
        let fold = self.run.reform(move |event: MouseEvent| {
            Command::Panels(PanelCommand::Fold(panel, event.detail() > 0))
        });
        html! {
            <div class="panel-head">
                <h2>
                    <button type="button" class="fold" aria-expanded={(!self.layout.is_folded(panel)).to_string()}
                        aria-controls={format!("panel-{}", panel.id())} onclick={fold} onpointerdown={press(context, panel)}>
                        { icon(icons::MORE) }<span>{ self.title.clone() }</span>
                    </button>
                </h2>
                { tools(context, panel, &self.title) }
            </div>
        }
    }
}

/// The buttons of a heading: one adds the panel to Watch; in Watch, others move it.
fn tools(context: SectionContext<'_>, panel: Panel, title: &str) -> Html {
    let pinned = context.layout.is_pinned(panel);
    let button = |path: &'static str, label: String, enabled: bool, what: PanelCommand| {
        icon_tool(path, label.into(), !enabled, act(context, what))
    };
    let name = panel.name();
    let name = if name == "Chart" { title } else { name };
    let keep = if pinned { "Remove from Watch" } else { "Keep in Watch" };
    let at = context.layout.watch.iter().position(|it| *it == panel);
    let last = context.layout.watch.len().saturating_sub(1);
    html! {
        <span class="panel-tools">
            if let (Tab::Watch, Some(at)) = (context.tab, at) {
                { button(icons::UP, format!("Move {name} up"), at > 0, PanelCommand::Shift(panel, false)) }
                { button(icons::DOWN, format!("Move {name} down"), at < last, PanelCommand::Shift(panel, true)) }
            }
            <button type="button" class={classes!("button", "plain", "pin", pinned.then_some("kept"))}
                aria-pressed={pinned.to_string()} aria-label={format!("Keep {name} in Watch")} title={keep}
                onclick={act(context, PanelCommand::Pin(panel, !pinned))}>{ icon(icons::PIN) }</button>
        </span>
    }
}

fn act(context: SectionContext<'_>, act: PanelCommand) -> Callback<MouseEvent> {
    context.run.reform(move |_| Command::Panels(act.clone()))
}

/// In Watch, a heading can be dragged by a mouse or a pen; a finger scrolls.
fn press(context: SectionContext<'_>, panel: Panel) -> Callback<PointerEvent> {
    context.run.reform(move |event: PointerEvent| {
        let drags = event.button() == 0 && event.pointer_type() != "touch";
        Command::Panels(PanelCommand::Press(panel, event.client_y(), drags))
    })
}
