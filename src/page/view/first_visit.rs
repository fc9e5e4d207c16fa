//! The first view of the page: the stage of the opening run. Meanwhile the interactive chunk is
//! loaded, which then renders the whole page.

use crate::view::bar::welcome;
use crate::view::props::Page;
use crate::view::stage;
use crate::view::stage::StageSlots;
use compare::Side;
use kernel::ids::NodeId;
use page_core::startup::first_visit;
use page_core::startup::opening;
use page_core::timeline::chart::expected_height;
use yew::prelude::*;

impl Page<'_> {
    /// The page before the interactive chunk is loaded.
    pub fn first(&self) -> Html {
        let embedded = self.model.browser.embedded;
        let pane = self.pane();
        // The row of controls has its height already, so that the stage keeps its size.
        let has_controls = !embedded && (!pane.stage().is_design() || pane.is_live());
        let row = classes!("sandbox", pane.is_live().then_some("of-live-run"));
        let notices = html! { <><div class="banners" />if has_controls { <div class={row} /> }</> };
        let size = (pane.timeline.width, pane.timeline.page_height);
        let state = &pane.timeline;
        let height =
            expected_height(&pane.session, &pane.picture.grouped_roles(), size, state.visible())
                as u32;
        // An embedded page whose link cannot be opened shows no other run.
        let verdicts = pane.session.verdicts();
        let stage = (!embedded || self.model.sharing.is_linked()).then(|| {
            let caption = if embedded {
                html! {}
            } else {
                self.first_caption()
            };
            let notes = stage::note::notes(pane, &self.send.run);
            self.stage_view(
                Side::A,
                StageSlots { notices, verdicts, caption, notes, ..StageSlots::default() },
            )
        });
        html! {
            <div class={classes!(self.layout_classes(), embedded.then_some("embed"))} aria-busy="true" ref={self.refs.root.clone()}>
                <header class="bar">
                    <svg class="logo" viewBox="0 0 18 24" aria-hidden="true"><path d="M5 2l7 9-5 3 8 8" /></svg>
                    <h1>{ "Faultline" }</h1>
                    if !self.model.news().is_empty() {
                        <div class="received" />
                    } else if first_visit::welcomes(self.model) {
                        { welcome::line(html! {}) }
                    }
                </header>
                // A pane has a row for its name, which is empty here.
                <div class="stages"><div class="half"><div />{ for stage }</div></div>
                if embedded { <div class="narrations">{ self.first_caption() }</div> }
                <aside class="side" />
                // This has the final height, so that the stage does not change its size.
                <footer class={classes!("time", state.is_line().then_some("folded"))}>
                    <div class="transport" />
                    <svg class="timeline" height={height.to_string()} ref={self.refs.timelines[0].clone()} />
                </footer>
            </div>
        }
    }

    /// The classes that say whether the tools, the side panel and the legend take room from the stage.
    pub fn layout_classes(&self) -> Classes {
        let panels = &self.model.panels;
        // The tour points at the tools.
        let is_reading = panels.is_reading == Some(true) && self.model.guide.step().is_none();
        classes!(
            "app",
            is_reading.then_some("reading-only"),
            self.pane().stage().is_design().then_some("of-design"),
            self.model.replies().then_some("replying"),
            (self.model.is_reading() && self.model.guide.step().is_none()).then_some("reading"),
            self.model.has_views().then_some("with-views"),
            ["in-design", "in-break", "in-compare"][self.model.view() as usize],
            panels.layout.hidden.then_some("wide"),
            panels.has_legend.then_some("with-legend")
        )
    }

    /// The caption line with its final height. Only the opening scenario is known to be a story so early.
    fn first_caption(&self) -> Html {
        let text = opening::caption(&self.pane().session);
        html! { <div class="narration"><div class="line"><p class="told">{ text }</p></div></div> }
    }

    /// The nodes that a slide is about, that the row under the pointer mentions, or that the caption is about.
    pub fn marked(&self, side: Side) -> &[NodeId] {
        match self.model.present.as_ref() {
            Some(presentation) => presentation.about(side),
            None if side == self.model.panes.side() && !self.model.panels.marked.is_empty() => {
                &self.model.panels.marked
            }
            None => {
                self.model.panes.on(side).map_or(&[], |it| it.narration.caption().node.as_slice())
            }
        }
    }
}
