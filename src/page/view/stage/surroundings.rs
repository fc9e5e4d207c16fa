//! The rows above the stage: the headline, a hint and the tools, and on request the legend with the buttons
//! for zooming. This is loaded with the interactive chunk.

use crate::dom::platform;
use crate::view::bar::menu::{Menu, Row, menu};
use crate::view::controls::icon;
use crate::view::memo::{MemoView, memo, memo_of};
use crate::view::props::Page;
use crate::view::stage::architecture::selection;
use crate::view::stage::architecture::tools::{self, Finder};
use crate::view::stage::verdict;
use compare::Side;
use page_core::command::Command;
use page_core::command::Selection;
use page_core::decision_table::command::DecisionCommand;
use page_core::pane::Pane;
use page_core::panels::command::PanelCommand;
use page_core::panels::tab::Tab;
use page_core::review::command::ReviewCommand;
use page_core::sandbox::faults;
use page_core::shared::{Declared, tone_class};
use page_core::stage::Stage;
use page_core::stage::command::StageCommand;
use pattern::declare::Info;
use view::geometry::Point;
use view::stage::zoom::Zoom;
use view::timeline::message_kinds::MessageKinds;
use view::{glyphs, icons};
use yew::prelude::*;

impl Page<'_> {
    /// The buttons that float over a diagram: for its selection, and for zooming if it is too large or zoomed.
    pub fn diagram_tools(&self, pane: &Pane, run: &Callback<Command>) -> Html {
        let Some(diagram) = pane.diagram.as_ref() else { return html! {} };
        let fits = pane.gestures.zoom() == Zoom::FIT;
        let zooms = (!fits || diagram.legible_zoom() > 1.0) && !self.model.panels.has_legend;
        html! {
            <>
                <div>{ selection::buttons(self.model, run) }</div>
                <div>if zooms { { zoom_buttons(fits, run) } }</div>
            </>
        }
    }

    /// The field that finds the blocks of the active pane.
    pub fn finder(&self) -> Html {
        let finder = |diagram| memo(Finder::of(diagram, true, &self.send.run));
        self.pane().diagram.as_ref().map(finder).unwrap_or_default()
    }

    /// The row above a pane's stage.
    pub fn strip(&self, side: Side, hint: Html) -> Html {
        let Some(pane) = self.model.panes.on(side) else { return html! {} };
        let is_compared = self.model.comparison.pair().is_some();
        let run = self.run_on(side);
        let finder = |diagram| memo(Finder::of(diagram, side == self.model.panes.side(), run));

        html! {
            <>
                { verdict::headline(pane.account.headline.as_ref(), run) }
                // The caption of a live run invites the user already.
                <p class="hint">if !pane.is_live() { { hint } }</p>
                { for pane.diagram.as_ref().map(finder) }
                { memo(Tools {
                    heals: pane.session.frame().can_heal(),
                    cutting: pane.picture.is_cutting(),
                    scripted: match pane.sandbox.declaration().filter(|_| pane.is_live()) {
                        Some(declaration) => faults::labels(declaration),
                        None => Vec::new(),
                    },
                    stage: pane.stage(),
                    blocks: pane.diagram.iter().flat_map(|diagram| &diagram.plan.cards).map(|card| card.title.clone()).collect(),
                    is_second: side == Side::B,
                    offers_fit: pane.gestures.zoom() != Zoom::FIT && !self.model.panels.has_legend && !pane.stage().is_design(),
                    run: run.clone(),
                }) }
                if self.model.can_keep_question() {
                    <button type="button" class="button keep" title="Add these faults to the table in Compare"
                        onclick={run.reform(|_| Command::Review(ReviewCommand::Decision(DecisionCommand::KeepQuestion)))}>{ "Keep as a question" }</button>
                }
                if !is_compared && !self.model.has_views() { { self.openers() } }
            </>
        }
    }
}

/// The row with the legend.
pub fn foot(pane: &Pane, run: &Callback<Command>) -> Html {
    let info = Declared(pane.session.info());
    html! {
        <>
            <div class="legend-place">
                if pane.stage().is_design() {
                    { tools::legend() }
                } else {
                    { legend(info, pane.timeline.history().kinds()) }
                }
            </div>
            { zoom_buttons(pane.gestures.zoom() == Zoom::FIT, run) }
        </>
    }
}

/// The legend of the message kinds that occur in the run.
fn legend(info: Declared<Info>, kinds: MessageKinds) -> Html {
    memo_of((info, kinds), move || {
        let declared = info.0.messages.iter().enumerate();
        let occurring = declared.filter(|(index, _)| kinds.has(*index)).map(|(_, kind)| {
            let look = glyphs::glyph(kind.glyph);
            let class = classes!("glyph", tone_class(kind.tone));
            html! {
                <li key={kind.name} title={kind.help}>
                    <svg viewBox="-12 -8 24 16" aria-hidden="true">
                        <g {class}><path class={if look.filled { "fill" } else { "open" }} d={look.path} /></g>
                    </svg>
                    { kind.name }
                </li>
            }
        });
        html! {
            <ul class="legend" aria-label="Kinds of messages">
                { for occurring }
                if kinds.any_lost() {
                    <li key="lost">
                        <svg viewBox="-12 -8 24 16" aria-hidden="true">
                            <path class="cross-mark" d="M-5 -5L5 5M5 -5L-5 5" />
                        </svg>
                        { "lost" }
                    </li>
                }
            </ul>
        }
    })
}

/// The buttons for zooming. `fits` says whether the whole stage is shown.
fn zoom_buttons(fits: bool, run: &Callback<Command>) -> Html {
    let run = run.clone();
    memo_of((fits, run.clone()), move || {
        let look = |act: StageCommand| run.reform(move |_: MouseEvent| Command::Stage(act.clone()));
        html! {
            <div class="looks" role="group" aria-label="Zoom">
                <button type="button" class="button plain" aria-label="Zoom out" title="Zoom out (−)"
                    onclick={look(StageCommand::ZoomIn(false))}>{ icon(icons::MINUS) }</button>
                <button type="button" class="button plain" aria-label="Fit" disabled={fits}
                    title="Show the whole stage (0)"
                    onclick={look(StageCommand::Fit)}>{ icon(icons::FULL) }</button>
                <button type="button" class="button plain" aria-label="Zoom in" title={format!("Zoom in (+), or {} + scroll", platform::command_key())}
                    onclick={look(StageCommand::ZoomIn(true))}>{ icon(icons::PLUS) }</button>
            </div>
        }
    })
}

/// The button that heals, and the menu of faults.
#[derive(PartialEq)]
struct Tools {
    /// Whether there is something to heal.
    heals: bool,
    /// Whether the cut tool is on.
    cutting: bool,
    /// The label and the script of each fault that the pattern declares.
    scripted: Vec<(String, String)>,
    stage: Stage,
    /// The titles of a design's cards.
    blocks: Vec<String>,
    is_second: bool,
    /// Whether the stage is zoomed in, and no other button ends that.
    offers_fit: bool,
    run: Callback<Command>,
}

impl MemoView for Tools {
    fn view(&self) -> Html {
        let run = &self.run;
        html! {
            <div class="network-tools">
                if self.offers_fit {
                    <button type="button" class="button" aria-label="Fit" title="Show the whole stage (0)"
                        onclick={run.reform(|_| Command::Stage(StageCommand::Fit))}>{ icon(icons::FULL) }</button>
                }
                <button type="button" class="button heal" disabled={!self.heals} aria-label="Heal" title="Heal all (H)"
                    onclick={run.reform(|_| Command::Heal)}>
                    { icon(icons::HEAL) }<span>{ "Heal" }</span>
                </button>
                if self.cutting {
                    <button type="button" class="button on" title="Drag nodes again (X)" onclick={run.reform(|_| Command::ToggleCutTool)}>
                        { icon(icons::CUT) }{ "Stop cutting" }
                    </button>
                }
                { self.faults() }
            </div>
        }
    }
}

impl Tools {
    fn faults(&self) -> Html {
        let scripted = self
            .scripted
            .iter()
            .map(|(label, script)| Row::new(icons::FLAG, label, Command::Inject(script.clone())));
        let blocks = self.blocks.iter().enumerate().map(|(card, title)| {
            let open = Command::Open(Selection::NodeGroup(card), Point::default());
            Row::new(icons::FLAG, &format!("{title}…"), open)
        });
        let (search, opened) = match self.stage.is_design() {
            true => {
                ("Let the review suggest faults…", Command::View(page_core::views::View::Compare))
            }
            false => {
                ("Search with random faults…", Command::Panels(PanelCommand::TurnMain(Tab::Break)))
            }
        };
        let tools = [
            Row::new(icons::CUT, "Draw across links to cut them", Command::ToggleCutTool),
            Row::new(icons::DIE, search, opened),
        ];
        let subject = if self.stage.is_design() {
            "a block or an edge"
        } else {
            "a node, a link or a message"
        };
        let faults = Menu {
            id: if self.is_second { "faults-2" } else { "faults" },
            name: "Faults".into(),
            button: html! { <>{ "Faults" }{ icon(icons::MORE) }</> },
            rows: scripted.chain(blocks).chain(tools).collect(),
            foot: html! { <p class="help">{ format!("Press {subject} for its own faults.") }</p> },
        };
        menu(faults, &self.run)
    }
}
