//! The parts of a design's timeline besides its curves: labels, the steps of the chain of causes, the values at the
//! cursor, and the same in words.

use crate::view::memo::MemoView;
use crate::view::shapes::shapes;
use page_core::shared::{ByAddress, px};
use page_core::timeline::chart::Step;
use page_core::timeline::chart::TimelineView;
use view::geometry::point;
use view::timeline::metrics::BADGE;
use yew::prelude::*;

/// A numbered step with its dotted line.
pub fn step(step: &Step) -> Html {
    let (at, number) = (step.mark.badge, step.mark.index + 1);
    html! {
        <g key={number} class={classes!("chain-step", step.is_last.then_some("last"))}>
            <title>{ &step.words }</title>
            <path d={step.mark.path.clone()} />
            <circle cx={px(at.x)} cy={px(at.y)} r={px(BADGE)} />
            <text x={px(at.x)} y={px(at.y + 4.0)}>{ number }</text>
        </g>
    }
}

/// The values at the cursor. They lie over the timeline, so that its curves are not rendered again for them.
#[derive(PartialEq)]
pub struct Readings {
    pub chart: ByAddress<TimelineView>,
    /// The value of each chart.
    pub values: Vec<String>,
}

impl MemoView for Readings {
    fn view(&self) -> Html {
        let Some(metrics) = &self.chart.metrics else { return html! {} };
        let size = point(self.chart.scale.right + 26.0, self.chart.height());
        let subject = if metrics.title.is_empty() { "the design" } else { &metrics.title };
        html! {
            <>
                <svg class="readings drawn" aria-hidden="true" width="100%" height={px(size.y)}
                    viewBox={format!("0 0 {size}")} preserveAspectRatio="xMinYMin">
                    { shapes(&metrics.readings(&self.values)) }
                </svg>
                <ul class="visually-hidden" aria-label={format!("Charts of {subject}")}>
                    { for metrics.charts.iter().zip(&self.values).map(|(it, value)| html! { <li>{ it.describe(value) }</li> }) }
                    { for self.chart.steps.iter().map(|it| html! { <li>{ &it.words }</li> }) }
                </ul>
            </>
        }
    }
}
