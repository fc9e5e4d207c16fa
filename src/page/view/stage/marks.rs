//! The impairments of a node: labels with a shape and a few characters, and the border of a clogged
//! node.

use page_core::shared::px;
use view::geometry::point;
use view::layout::Clearance;
use view::layout::formation::{Measures, NodeShape};
use view::stage::impairments::{Impairment, ImpairmentKind};
use yew::prelude::*;

/// The impairments of a node whose centre is the origin.
pub fn marks(marks: &[Impairment], measures: Measures, build: NodeShape, free: Clearance) -> Html {
    let clogged = marks.iter().any(|mark| mark.kind == ImpairmentKind::Clogged);
    html! {
        <>
            if clogged {
                <circle class="barrier" r={px(measures.ring(build) + 5.0)} />
            }
            { for marks.iter().map(|it| pill(it, measures, build, free)) }
        </>
    }
}

fn pill(mark: &Impairment, measures: Measures, build: NodeShape, free: Clearance) -> Html {
    let (rect, letters, text) = measures.mark_within(free, build, mark);
    let scale = (rect.height() - 4.0) / 10.0;
    let corner = point(rect.left + 3.0, rect.top + 2.0);
    html! {
        <g key={mark.meaning.clone()} class="mark">
            <title>{ &mark.meaning }</title>
            <rect x={px(rect.left)} y={px(rect.top)} width={px(rect.width())}
                height={px(rect.height())} rx="3" />
            <path d={mark.kind.glyph()} transform={format!("translate({corner}) scale({})", px(scale))} />
            <text x={px(rect.left + rect.height())} y={px(rect.centre().y + letters * 0.35)}
                font-size={px(letters)}>{ text }</text>
        </g>
    }
}
