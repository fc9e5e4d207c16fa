//! The tabs of a scene that has room for one picture only, as on a phone.
//!
//! They are radio buttons, so the browser keeps the choice and handles the keys. `styles/figure.css` shows the chosen picture.

use crate::view::controls::side_id;
use crate::view::memo::{MemoView, keyed};
use page_core::pane::Pane;
use page_core::stage::Stage;
use yew::prelude::*;

pub fn tabs(pane: &Pane, is_second: bool) -> Html {
    let tabs = Tabs {
        has_figure: pane.figure().is_some(),
        has_machine: pane.scene.split().machine.is_some(),
        stage: pane.stage(),
        is_second,
    };
    // Rendering chooses the cluster again, so it happens only for another pattern or other tabs.
    keyed(pane.session.info().id, tabs)
}

#[derive(PartialEq)]
struct Tabs {
    has_figure: bool,
    has_machine: bool,
    stage: Stage,
    is_second: bool,
}

impl MemoView for Tabs {
    fn view(&self) -> Html {
        let tab = |value: &'static str, title: &'static str, checked: bool| {
            let name = side_id("picture", self.is_second);
            html! { <label><input type="radio" {name} {value} {checked} />{ title }</label> }
        };
        html! {
            <div class="picture-tabs" role="radiogroup" aria-label="Picture">
                { tab("cluster", if self.stage.is_design() { "Diagram" } else { "Cluster" }, true) }
                { for self.has_figure.then(|| tab("figure", "Figure", false)) }
                { for self.has_machine.then(|| tab("machine", if self.stage.is_design() { "Request" } else { "State machine" }, false)) }
            </div>
        }
    }
}
