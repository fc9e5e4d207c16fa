//! The controls and consoles below the picture. What they contain is in the chunk `tools`.

pub mod consoles;
pub mod controls;
mod sheet;
mod traffic;

use crate::view::props::Page;
use compare::Side;
use yew::prelude::*;

impl Page<'_> {
    /// The requests, faults, traffic and settings of a pane.
    pub fn sandbox_controls(&self, side: Side) -> Html {
        let pane = self.model.panes.on(side).filter(|_| !self.model.is_watched());
        let Some(pane) = pane.filter(|pane| pane.sandbox.declaration().is_some()) else {
            return html! {};
        };
        let controls = self.chunks.tools.map(|tools| (tools.sandbox_controls)(self, side));
        html! {
            <div class={classes!("sandbox", pane.is_live().then_some("of-live-run"))} role="group" aria-label="Requests and settings">{ for controls }</div>
        }
    }

    /// The consoles of a pane whose clients have one.
    pub fn consoles(&self, side: Side) -> Html {
        let has_consoles = self.model.panes.on(side).is_some_and(|pane| pane.has_consoles());
        if self.model.is_watched() || !has_consoles {
            return html! {};
        }
        let consoles = self.chunks.tools.map(|tools| (tools.consoles)(self, side));
        html! { <section class="consoles" aria-label="Consoles">{ for consoles }</section> }
    }
}
