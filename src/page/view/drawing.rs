//! The paths and texts of diagrams and figures. They need an ancestor with the class `drawing`.

use page_core::shared::px;
use view::drawing::{Colour, Element};
use view::shape::Anchor;
use yew::prelude::*;

/// A path or a text. Its classes name its colours.
pub fn element(element: &Element) -> Html {
    let class =
        |role: &str, colour: Option<Colour>| colour.map(|it| format!("{role}-{}", it.name()));
    match element {
        Element::Path(path) => html! {
            <path class={classes!(class("fill", path.fill), class("stroke", path.stroke.map(|it| it.0)), path.is_tinted.then_some("tint"))} d={path.data.clone()}
                stroke-width={path.stroke.map(|it| px(it.1))} stroke-dasharray={path.dashes} />
        },
        Element::Text(text) => {
            let anchor = match text.anchor {
                Anchor::Start => None,
                Anchor::Middle => Some("middle"),
                Anchor::End => Some("end"),
            };
            let class = classes!(
                class("fill", Some(text.colour)),
                text.font.is_bold.then_some("bold"),
                text.font.is_mono.then_some("mono"),
                text.has_halo.then_some("halo")
            );
            html! {
                <text {class} x={px(text.at.x)} y={px(text.at.y)} font-size={px(text.font.size)} text-anchor={anchor}>{ &text.text }</text>
            }
        }
    }
}
