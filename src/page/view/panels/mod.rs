//! The side panel. Each panel renders a part of a snapshot; none has state of its own.
//!
//! A panel appears in its own view, and in Watch if the user has added it there.

pub mod about;
pub mod branches;
pub mod charts;
pub mod compared;
pub mod diagram;
pub mod edge;
pub mod events;
pub mod faults;
pub mod history;
pub mod inspector;
pub mod many_runs;
mod openers;
pub mod properties;
pub mod section;
pub mod services;
pub mod setup;
pub mod situation;
pub mod tabs;
pub mod trace;
pub mod waterfall;
use crate::dom::browser;
use crate::view::canvas::steps::steps;
use crate::view::comparison::table;
use crate::view::controls::{maybe, open_list, value_of};
use crate::view::memo::{MemoView, keyed, memo};
use crate::view::notes::list::list as notes;
use crate::view::panels::about::About;
use crate::view::panels::diagram::StateMachine;
use crate::view::panels::section::{SectionContext, section};
use crate::view::panels::setup::Setup;
use crate::view::search;
use page_core::command::Command;
use page_core::design::requests::StepList;
use page_core::docs::Docs;
use page_core::editor::Shown;
use page_core::panels;
use page_core::panels::SIDE;
use page_core::panels::command::PanelCommand;
use page_core::panels::layout::{Panel, PanelLayout};
use page_core::panels::tab::Tab;
use page_core::review::shown::ReviewPanel;
use page_core::search::panel::SearchPanel;
use page_core::shared::{ByAddress, Declared};
use page_core::snapshot::Snapshot;
use pattern::declare::Info;
use pattern::language::Language;
use view::text;
use web_sys::Element;
use web_sys::PointerEvent;
use yew::prelude::*;

/// The side panel: tabs, and the panels of the open one.
#[derive(PartialEq)]
pub struct Side {
    pub info: Declared<Info>,
    pub snapshot: ByAddress<Snapshot>,
    /// The view that each of the four tabs opens.
    pub targets: [Tab; 4],
    /// The views that the open tab has in this run.
    pub views: Vec<Tab>,
    /// The open one.
    pub tab: Tab,
    pub layout: PanelLayout,
    pub search: ByAddress<SearchPanel>,
    pub review: Option<ByAddress<ReviewPanel>>,
    pub steps: Option<StepList>,
    pub docs: Docs,
    /// `None` until they are loaded.
    pub details: Option<Declared<Details>>,
    /// `None` until it is loaded.
    pub editor: Option<Declared<EditorView>>,
    pub run: Callback<Command>,
}

/// The content of tabs and panels that is loaded later: all but what Watch shows by itself, so that nothing moves there.
pub struct Details {
    tab: fn(&Side, SectionContext) -> Html,
    panel: fn(&Side, Panel) -> Html,
    search: fn(&Side, bool) -> Html,
}

/// Renders the text editor for designs, which is loaded when it is opened.
pub struct EditorView(pub fn(&Shown, &'static dyn Language, &Callback<Command>) -> Html);

pub static DETAILS: Details = Details {
    tab: Side::other_tab,
    panel: Side::other_panel,
    search: |side, open| {
        search::panel(&side.search, side.review.as_ref(), &side.snapshot, open, &side.run)
    },
};

impl MemoView for Side {
    fn view(&self) -> Html {
        let Side { snapshot, targets, views, tab, layout, run, .. } = self;
        let tab = *tab;
        let searching = tab == Tab::Break && !layout.hidden && self.details.is_some();
        html! {
            <aside class="side" id={panels::SIDE} aria-label="Details" aria-busy={self.details.is_none().then_some("true")}>
                if !layout.hidden {
                    { keyed("top", Top { layout: layout.clone(), targets: *targets, views: views.clone(), tab, run: run.clone() }) }
                    <div class="tab-body" id="tab-body" role="tabpanel" tabindex="0" hidden={searching}
                        aria-labelledby={tab.main().id()} key={tab.id()} data-tab={tab.id()}
                        onpointermove={dragging(run)} onpointerup={run.reform(|_| Command::Panels(PanelCommand::Drop))}>
                        { self.body(tab) }
                    </div>
                }
                if layout.hidden || !layout.shows(self.info.0, tab, Panel::Situation) {
                    { situation::announcements(snapshot) }
                }
                { self.details.map(|it| (it.0.search)(self, searching)).unwrap_or_default() }
            </aside>
        }
    }
}

impl Side {
    /// The panels of a tab.
    fn body(&self, tab: Tab) -> Html {
        let context = SectionContext { layout: &self.layout, tab, run: &self.run };
        match tab {
            Tab::Watch => html! {
                <>
                    { for self.layout.watched(self.info.0).into_iter().map(|it| self.panel(context, it)) }
                    { self.foot() }
                </>
            },
            _ => self.detail(|it| (it.tab)(self, context)),
        }
    }

    /// Renders something of the details, if they are loaded.
    fn detail(&self, view: impl FnOnce(&Details) -> Html) -> Html {
        self.details.map_or_else(
            || html! { <p class="help loading">{ "Not loaded yet" }</p> },
            |it| view(it.0),
        )
    }

    fn other_tab(&self, context: SectionContext<'_>) -> Html {
        match context.tab {
            Tab::About => {
                memo(About { info: self.info, docs: self.docs.clone(), run: self.run.clone() })
            }
            Tab::Inspect => html! {
                <>
                    { inspector::pick(&self.snapshot, &self.run) }
                    { self.panels(context) }
                </>
            },
            Tab::Steps => self.other_panel(Panel::Blocks),
            // The search panel is rendered separately, because it always exists.
            Tab::Break => html! {},
            _ => self.panels(context),
        }
    }

    fn panels(&self, context: SectionContext<'_>) -> Html {
        let own = Panel::all().filter(|panel| panel.home() == context.tab);
        own.map(|panel| self.panel(context, panel)).collect()
    }

    fn panel(&self, context: SectionContext<'_>, panel: Panel) -> Html {
        if !self.snapshot.has_content(self.info.0, panel) {
            return html! {};
        }
        let Side { info, snapshot, run, .. } = self;
        let title = self.title(panel);
        section(context, panel, title, || match panel {
            Panel::Properties => properties::properties(snapshot, run),
            Panel::StateMachine => html! {
                if let Some(graph) = snapshot.graph.clone() {
                    <StateMachine info={*info} {graph} frame={snapshot.frame.clone()} owners={snapshot.owners.clone()} node={snapshot.node} />
                }
            },
            Panel::Events => events::events(info.0, snapshot, run),
            Panel::History => history::history(snapshot, run),
            Panel::Services => services::services(snapshot, run),
            Panel::Chart(index) => html! {
                <charts::Plotted info={*info} index={usize::from(index)} plots={snapshot.plots.clone()} now={snapshot.now} run={run.clone()} />
            },
            Panel::Trace => trace::trace(snapshot, run),
            Panel::Metrics => snapshot.beside.as_deref().map(table::metrics).unwrap_or_default(),
            Panel::Divergence => {
                snapshot.beside.as_deref().map(|it| table::divergence(it, run)).unwrap_or_default()
            }
            _ => self.detail(|it| (it.panel)(self, panel)),
        })
    }

    fn other_panel(&self, panel: Panel) -> Html {
        let Side { info, snapshot, run, .. } = self;
        match panel {
            // These do not wait for the details.
            Panel::Properties
            | Panel::StateMachine
            | Panel::Events
            | Panel::History
            | Panel::Services
            | Panel::Chart(_)
            | Panel::Trace
            | Panel::Metrics
            | Panel::Divergence => html! {},
            Panel::Situation => situation::situation(snapshot, self.layout.silent, run),
            Panel::Blocks => steps(self.steps.as_ref(), run),
            Panel::Statements => {
                match (self.editor, &snapshot.editor, snapshot.scenario.pattern.language()) {
                    (Some(view), Some(shown), Some(language)) => (view.0.0)(shown, language, run),
                    _ => html! { <p class="help loading">{ "Not loaded yet" }</p> },
                }
            }
            Panel::Message => inspector::message(info.0, snapshot, run),
            Panel::Flights => inspector::flights(info.0, snapshot, run),
            Panel::Variables => inspector::variables(info.0, snapshot, run),
            Panel::Timers => inspector::timers(info.0, snapshot),
            Panel::NewAction => faults::new_action(snapshot, run),
            Panel::Notes => notes(snapshot, run),
            Panel::Branches => branches::branches(snapshot, run),
            Panel::Actions => faults::actions(snapshot, run),
            Panel::Parameters | Panel::Network | Panel::Safeguards => {
                memo(Setup { of: panel, scenario: snapshot.scenario.clone(), run: run.clone() })
            }
            Panel::ManyRuns => many_runs::panel(self.search.charts.as_ref(), snapshot, run),
        }
    }

    /// The heading of a panel: its name, or a summary.
    fn title(&self, panel: Panel) -> AttrValue {
        let Side { info, snapshot, .. } = self;
        let node = snapshot.frame.nodes.get(snapshot.node.index());
        let label = snapshot.frame.labels.of(snapshot.node);
        let title = match (panel, node) {
            (Panel::StateMachine, _) => format!("State machine of {label}"),
            (Panel::Variables, Some(node)) => {
                format!("{} {}", info.0.roles[usize::from(node.role)].name, node.name)
            }
            (Panel::Timers, _) => format!("Timers of {label}"),
            (Panel::Message, _) => inspector::message_title(info.0, snapshot),
            (Panel::Properties, _) => properties::title(&snapshot.assessments),
            (Panel::NewAction, _) => format!("Do at {}", text::clock(snapshot.now)),
            (Panel::ManyRuns, _) => return "Is this run typical?".into(),
            (Panel::Actions, _) => return "Actions on the cluster".into(),
            (Panel::Chart(index), _) => {
                let chart = info.0.charts.get(usize::from(index));
                return chart.map_or("Chart", |it| it.title).into();
            }
            _ => return panel.name().into(),
        };
        title.into()
    }

    /// The end of Watch.
    fn foot(&self) -> Html {
        let shown = self.layout.watched(self.info.0);
        let others = Panel::all()
            .filter(|it| !shown.contains(it) && self.snapshot.has_content(self.info.0, *it));
        let named = |panel: Panel| match panel {
            Panel::Chart(_) => (panel, self.title(panel)),
            // Titles change with the run.
            _ => (panel, panel.name().into()),
        };
        let others = others.map(named).collect();
        keyed("foot", Foot { others, layout: self.layout.clone(), run: self.run.clone() })
    }
}

/// The edge that resizes the side panel, and its tabs.
#[derive(PartialEq)]
struct Top {
    layout: PanelLayout,
    targets: [Tab; 4],
    views: Vec<Tab>,
    tab: Tab,
    run: Callback<Command>,
}

impl MemoView for Top {
    fn view(&self) -> Html {
        let Top { layout, targets, views, tab, run } = self;
        html! { <>{ edge::edge(layout, run) }{ tabs::tabs(*targets, *tab, run) }{ tabs::views(views, *tab, run) }</> }
    }
}

/// The list of panels that can be added to Watch, and the button that restores the default layout.
#[derive(PartialEq)]
struct Foot {
    others: Vec<(Panel, AttrValue)>,
    layout: PanelLayout,
    run: Callback<Command>,
}

impl MemoView for Foot {
    fn view(&self) -> Html {
        let options = self.others.iter().map(|(panel, name)| {
            html! { <option key={panel.id()} value={panel.id()}>{ name.clone() }</option> }
        });
        let onchange = self.run.reform(|event: Event| {
            let panel = Panel::of(&value_of(&event));
            Command::Panels(panel.map_or(PanelCommand::Drop, |it| PanelCommand::Pin(it, true)))
        });
        let reset = self.run.reform(|_: MouseEvent| Command::Panels(PanelCommand::Reset));
        html! {
            <p class="watch-foot">
                <select class="quiet-field" aria-label="Add a panel to Watch" title="Add a panel to Watch" {onchange}
                    onkeydown={Callback::from(open_list)}
                    key={self.layout.watch.len()}>
                    <option key="" value="" selected=true disabled=true>{ "Add a panel" }</option>
                    { for options }
                </select>
                if self.layout.is_arranged() {
                    <button type="button" class="button plain" onclick={reset}>
                        { "Reset the layout" }
                    </button>
                }
            </p>
        }
    }
}

/// Drags the pressed panel.
fn dragging(run: &Callback<Command>) -> Callback<PointerEvent> {
    maybe(run, |event: PointerEvent| {
        (event.buttons() == 1)
            .then(|| Command::Panels(PanelCommand::Drag(event.client_y(), drawn())))
    })
}

/// The visible panels from the top, with the y coordinates of their centres.
fn drawn() -> Vec<(Panel, f64)> {
    let Some(side) = browser::element::<Element>(SIDE) else { return Vec::new() };
    let known = |element: Element| {
        let panel = Panel::of(&element.get_attribute("data-panel")?)?;
        let bounds = element.get_bounding_client_rect();
        Some((panel, bounds.top() + bounds.height() / 2.0))
    };
    browser::all_within(&side, "#tab-body > [data-panel]").into_iter().filter_map(known).collect()
}
