//! Renders the stages and timelines of one or two panes.

pub mod choose;
pub mod heads;
pub mod table;
use crate::view::memo::memo;
use crate::view::notices;
use crate::view::props::Page;
use crate::view::timeline::chart::Lanes;
use crate::view::timeline::marks::MarksView;
use crate::view::timeline::metrics::Readings;
use crate::view::timeline::track::StepTrack;
use compare::Side;
use page_core::comparison::names;
use page_core::shared::ByAddress;
use page_core::timeline::chart::VisiblePart;
use yew::prelude::*;

impl Page<'_> {
    /// The stage, or two next to each other.
    pub fn stages(&self, notices: Html) -> Html {
        let pair = self.model.comparison.pair();
        let describe = self.model.panes.both().map(names::settings);
        let half = |side: Side, notices: Html| {
            let head = pair.and(self.model.panes.both()).zip(describe.as_ref());
            let key = page_core::comparison::divergence::word(side);
            html! {
                <div class={classes!("half", (side == self.model.panes.side()).then_some("here"))} {key}>
                    <div>
                        if let Some((panes, describe)) = head {
                            { heads::head(panes, side, side == self.model.panes.side(), describe, &self.send.run) }
                        }
                    </div>
                    { self.whole_stage(side, notices) }
                </div>
            }
        };
        match pair {
            None => html! {
                <div class="stages">
                    { half(Side::A, notices) }
                </div>
            },
            Some(pair) => html! {
                <div class="stages two">
                    { heads::summary(pair, self.openers(), notices, &self.send.run) }
                    { half(Side::A, notices::notices(&[], &self.send.run)) }
                    { half(Side::B, notices::notices(&[], &self.send.run)) }
                </div>
            },
        }
    }

    /// The timelines of the panes.
    pub fn charts(&self) -> Html {
        let pair = self.model.comparison.pair();
        // A space-time diagram takes the whole width, and so does the timeline above it.
        let whole = self.pane().timeline.diagram;
        let chart = |side: Side| {
            let pane =
                self.model.panes.on(side).filter(|_| !whole || side == self.model.panes.side())?;
            let run = self.run_on(side).clone();
            Some(html! {
                <div class="lanes" ref={self.refs.timelines[side.index()].clone()} key={page_core::comparison::divergence::word(side)}>
                    if pane.timeline.visible() == VisiblePart::Steps {
                        { memo(StepTrack { steps: pane.steps.shown().clone(), reached: pane.steps.reached(), width: pane.timeline.width,
                            requests: pane.account.requests.clone(), divergence: pane.timeline.divergence, second: side == Side::B, run }) }
                    } else {
                        { memo(MarksView { chart: pane.timeline.chart().clone(), dragged: pane.timeline.dragged, run: run.clone() }) }
                        { memo(Lanes { chart: ByAddress::clone(pane.timeline.chart()), second: side == Side::B, run }) }
                    }
                    if let Some(metrics) = &pane.timeline.chart().metrics {
                        { memo(Readings { chart: pane.timeline.chart().clone(), values: view::timeline::metrics::values_now(metrics, pane.session.run()) }) }
                    }
                </div>
            })
        };
        let charts = Side::BOTH.into_iter().filter_map(chart);
        html! { <div class={classes!("charts", pair.filter(|_| !whole).map(|_| "two"))}>{ for charts }</div> }
    }
}
