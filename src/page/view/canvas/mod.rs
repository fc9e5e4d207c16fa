//! The canvas on which a design is drawn: the palette, the promises, the popover of a card or an edge, and the steps
//! of a request. What they contain is in the chunk `tools`.

mod advanced;
mod chips;
mod fields;
pub mod palette;
pub mod popover;
pub mod promises;
mod settings;
pub mod steps;
pub mod strip;

use crate::view::props::Page;
use yew::prelude::*;

impl Page<'_> {
    /// The column of the palette, which has its width before its buttons are loaded.
    pub fn palette(&self) -> Html {
        html! {
            if self.model.designs() {
                <div class="palette" role="group" aria-label="Palette">{ self.tool(|tools| tools.palette) }</div>
            }
        }
    }

    /// Whether the form has a column of its own. A larger design needs that room to stay legible, so there the form floats.
    pub fn has_form_column(&self) -> bool {
        const BLOCKS_MAX: usize = 7;
        let design = self.pane().session.architecture();
        self.model.designs() && design.is_some_and(|design| design.blocks.len() <= BLOCKS_MAX)
    }

    /// The row above the canvas.
    pub fn canvas_strip(&self) -> Html {
        html! { <>{ self.tool(|tools| tools.canvas_strip) }{ self.finder() }</> }
    }

    /// The row below it.
    pub fn promises(&self) -> Html {
        html! {
            <div class="promises" role="group" aria-label="Promises">
                if self.model.view() == page_core::views::View::Design { { self.tool(|tools| tools.promises) } }
            </div>
        }
    }
}
