//! The whole page.

use crate::view::bar::Bar;
use crate::view::bar::design::DesignBar;
use crate::view::files::files;
use crate::view::memo::{closable, memo};
use crate::view::panels::Side as SidePanel;
use crate::view::props::{Page, View};
use crate::view::stage::menu;
use crate::view::stage::{StageSlots, architecture, arrows, machine, naming, note, surroundings};
use crate::view::timeline::tools;
use crate::view::timeline::transport::{self, Transport};
use crate::view::{guide, notices, until};
use compare::Side;
use page_core::notices::Notice;
use page_core::panels::tab::MainTab;
use page_core::shared::{ByAddress, Declared};
use page_core::startup::first_visit;
use page_core::views;
use scenario::sandbox::Mode;
use std::rc::Rc;
use yew::prelude::*;

impl Page<'_> {
    /// Renders the whole page.
    pub fn view(&self) -> Html {
        if self.model.browser.embedded {
            return self.embedded();
        }
        let scenario = self.pane().session.document();
        let info = Declared(self.pane().session.info());
        let [undo, redo] = self.model.undo_redo();
        let bar = Bar {
            pattern: info.0.name,
            title: scenario.title.clone().into(),
            question: (scenario.title == Mode::Live.title()).then(|| match self.model.replies() {
                true => self.pane().title().into(),
                false => info.0.question.into(),
            }),
            edited: self.pane().overtaken.is_edited,
            has_unsaved_work: self.model.has_unsaved_work(),
            undo,
            redo,
            dark: self.model.browser.dark,
            welcomes: first_visit::welcomes(self.model),
            has_legend: self.model.panels.has_legend,
            received: self.model.received().cloned(),
            replies: self.model.replies(),
            news: self.model.news().to_vec(),
            is_reading: self.model.panels.is_reading,
            is_read_only: self.model.is_reading(),
            design: DesignBar::of(self.model),
            stories: self.pane().stories().clone(),
            run: self.send.run.clone(),
        };
        let side = SidePanel {
            info,
            snapshot: self.model.snapshot.clone(),
            targets: MainTab::ALL.map(|it| self.model.target_of(it)),
            views: self.model.views(self.model.open_tab().main()).collect(),
            tab: self.model.open_tab(),
            layout: self.model.panels.layout.clone(),
            search: self.model.search.clone(),
            review: self.model.review.panel().cloned(),
            steps: self.model.step_list(),
            details: self.chunks.tools.map(|it| Declared(it.panels)),
            editor: self.chunks.editor.map(Declared),
            docs: self.model.docs.clone(),
            run: self.send.run.clone(),
        };
        let notices = |shown: &[Notice]| notices::notices(shown, &self.send.run);
        let (beside_stage, above_table) = match self.model.view() {
            views::View::Compare => (notices(&[]), notices(&self.model.notices)),
            _ => (notices(&self.model.notices), html! {}),
        };
        html! {
            <div class={classes!(self.layout_classes(), self.waits.then_some("waiting"), self.model.presenting(),
                    self.model.designs().then_some("on-canvas"), self.has_form_column().then_some("with-form"))} ref={self.refs.root.clone()}
                ondblclick={naming::pressed_twice(&self.send.run)} onkeydown={naming::key_pressed(&self.send.run)}>
                { memo(bar) }
                { self.stages(beside_stage) }
                <div class="page-view">{ above_table }{ self.tool(|tools| tools.compare) }</div>
                { self.promises() }
                { self.deck() }
                { self.tool(|it| it.tour) }
                { memo(side) }
                { self.timing(html! {
                    <>
                        { closable(self.model.until.is_open(), until::until(self)) }
                        { tools::before(self.model.comparison.before(), &self.send.run) }
                    </>
                }) }
                { self.overlays() }
                <p class="visually-hidden" aria-live="polite">{ self.model.announcement() }</p>
            </div>
        }
    }

    /// What can cover the page: dialogs, and the target for a file that is dragged over it.
    fn overlays(&self) -> Html {
        let (model, chunks) = (self.model, self.chunks);
        let open = model.dialogs().iter().any(|(_, open)| *open);
        let closable_view = |view: View| closable(open, view(self));
        html! {
            <>
                { chunks.share.map(|it| closable_view(it.dialog)).unwrap_or_default() }
                { chunks.tools.map(|it| closable_view(it.dialogs)).unwrap_or_default() }
                { closable(model.saved.is_dragged_over(), files(model.saved.is_dragged_over() && model.importing.is_none(), &self.send.run)) }
            </>
        }
    }

    /// The stage of a pane, with its notices, and the menu or form that is open over it.
    pub fn whole_stage(&self, side: Side, notices: Html) -> Html {
        let Some(pane) = self.model.panes.on(side) else { return html! {} };
        let is_drawing = self.model.view() == views::View::Design;
        let hint = if pane.stage().is_design() {
            html! { "Press a block or an edge to break it. Drag a block away to partition it." }
        } else {
            guide::hint(
                &self.model.guide,
                !pane.session.frame().partition.is_empty(),
                self.model.sharing.is_linked(),
                &self.send.run,
            )
        };
        let here = side == self.model.panes.side();
        let form = || self.note_form().or_else(|| self.name_field());
        let over = here.then(form).flatten().or_else(|| menu::menu(self, side));
        let run = self.run_on(side);
        let verdicts = pane.session.verdicts();
        let strip = if is_drawing { self.canvas_strip() } else { self.strip(side, hint) };
        let foot = surroundings::foot(pane, run);
        // The stage of an embedded page is inert, so its captions are below it.
        let caption = if self.model.browser.embedded || is_drawing {
            html! {}
        } else {
            self.caption(side)
        };
        let notices = html! { <>{ notices }{ self.consoles(side) }{ self.traffic(side) }{ self.sandbox_controls(side) }</> };
        let over = html! { <><div>{ self.tool(|tools| tools.starts) }</div><div>{ self.diagram_tools(pane, run) }</div><div>{ for over }</div></> };
        let diagram = architecture::diagram(pane, self.marked(side), self.model.designs(), run);
        let machine = match pane.stage().is_design() {
            true => self.chunks.tools.map(|tools| (tools.request)(self, side)).unwrap_or_default(),
            false => {
                machine::machine(pane, if here { &self.model.panels.marked } else { &[] }, run)
            }
        };
        self.stage_view(
            side,
            StageSlots {
                notices,
                verdicts,
                palette: self.palette(),
                strip,
                caption,
                foot,
                notes: if is_drawing {
                    html! {}
                } else {
                    note::notes(pane, run)
                },
                list: arrows::list(pane, run),
                arrows: arrows::arrows(pane),
                diagram,
                machine,
                changes: self.tool(|tools| tools.changes),
                over,
            },
        )
    }

    /// The traffic bar of a design. It has its height before its controls are loaded.
    fn traffic(&self, side: Side) -> Html {
        let is_watched = self.model.is_watched();
        // The picture keeps the room until a tab is opened.
        let has_room = self.model.view() == views::View::Break && !self.model.panels.layout.hidden;
        html! {
            if has_room && !is_watched && self.model.panes.on(side).is_some_and(|pane| pane.stage().is_design()) {
                <div class="traffic-bar">{ for self.chunks.tools.map(|tools| (tools.traffic)(self, side)) }</div>
            }
        }
    }

    /// The timeline with its buttons. `until` is the button “Run until”.
    pub fn timing(&self, until: Html) -> Html {
        let pane = self.pane();
        let (steps, now) = (pane.steps.shown(), pane.session.now());
        let next_note = steps.notes.iter().find(|at| **at > now).or(steps.notes.first());
        let transport = Transport {
            playing: self.model.playback.is_playing(),
            speed: self.model.playback.speed(),
            auto: self.model.playback.is_auto(),
            pace: self.model.playback.auto_pace(),
            moments: steps.nearby(now).map(Option::<&_>::cloned),
            notes: next_note.map(|at| (steps.notes.len(), *at)),
            document: ByAddress(Rc::clone(pane.session.document())),
            branch: pane.session.branch(),
            scenario: ByAddress(Rc::clone(pane.session.scenario())),
            diagram: pane.timeline.diagram,
            here: self.model.panes.are_two().then(|| self.model.panes.side()),
            run: self.send.run.clone(),
        };
        transport::timing(self, transport, until)
    }
}
