//! The data that the views need: the model, the senders of commands, and the elements that the
//! browser measures.

use yew::prelude::*;

use crate::view::panels::{Details, EditorView};
use compare::Side;
use page_core::command::Command;
use page_core::docs::Docs;
use page_core::model::{Model, Reviewer};
use page_core::pane::Pane;
use page_core::share::command::{HtmlRequest, HtmlStatus};
use page_core::share::export_file::Exporter;
use pattern::editor::Part;

#[derive(Clone, Copy)]
pub struct Page<'a> {
    pub model: &'a Model,
    pub send: &'a Senders,
    pub refs: &'a NodeRefs,
    pub chunks: LazyChunks,
    /// Whether the user has asked for a chunk that is still loading.
    pub waits: bool,
}

/// A function that renders a part of the page.
pub type View = for<'a> fn(&Page<'a>) -> Html;

/// The chunks that are loaded last; `None` until they have arrived.
#[derive(Clone, Copy, Default)]
pub struct LazyChunks {
    pub tools: Option<&'static Tools>,
    pub share: Option<&'static Share>,
    pub editor: Option<&'static EditorView>,
}

/// The views that open when the user asks for them.
pub struct Tools {
    /// The gallery, the help, recent scenarios, the import, and the choice of a comparison.
    pub dialogs: View,
    pub palette: View,
    pub starts: View,
    pub canvas_strip: View,
    pub promises: View,
    pub compare: View,
    pub popover: for<'a> fn(&Page<'a>, Part) -> Html,
    pub tour: View,
    pub spacetime: View,
    pub offer: View,
    pub changes: View,
    pub sandbox_controls: for<'a> fn(&Page<'a>, Side) -> Html,
    pub consoles: for<'a> fn(&Page<'a>, Side) -> Html,
    pub traffic: for<'a> fn(&Page<'a>, Side) -> Html,
    pub request: for<'a> fn(&Page<'a>, Side) -> Html,
    pub panels: &'static Details,
    pub reviewer: &'static Reviewer,
    /// The command that opens what the gallery's search finds first.
    pub best_match: fn(&str, &Docs) -> Option<Command>,
    pub cards_in_sight: fn() -> Option<CardsInSight>,
}

/// The patterns whose cards need a picture, the most urgent first, and the width of the pictures.
pub type CardsInSight = (Vec<&'static str>, f64);

/// The dialog for sharing, and the formats that it exports.
pub struct Share {
    pub dialog: View,
    pub exporter: &'static Exporter,
    pub save_html: fn(HtmlRequest, Callback<HtmlStatus>),
}

impl Page<'_> {
    pub fn pane(&self) -> &Pane {
        self.model.panes.active()
    }

    /// The callback for the commands of a pane.
    pub fn run_on(&self, side: Side) -> &Callback<Command> {
        let is_compared = self.model.comparison.pair().is_some();
        if is_compared { &self.send.runs[side.index()] } else { &self.send.run }
    }

    /// Renders one of the tools, if they are loaded.
    pub fn tool(&self, view: fn(&Tools) -> View) -> Html {
        self.chunks.tools.map(|tools| view(tools)(self)).unwrap_or_default()
    }
}

/// References to the elements that the browser measures and moves.
#[derive(Default)]
pub struct NodeRefs {
    pub root: NodeRef,
    /// The stages, the left one first.
    pub stages: [NodeRef; 2],
    /// The timelines, the left one first.
    pub timelines: [NodeRef; 2],
}

/// The callbacks for commands. They are created once, because a new callback would render unchanged
/// parts again.
pub struct Senders {
    pub run: Callback<Command>,
    /// The callbacks of the two panes of a comparison, the left one first.
    runs: [Callback<Command>; 2],
}

impl Senders {
    pub fn new(run: Callback<Command>) -> Senders {
        let on = |side: Side| run.reform(move |it: Command| Command::On(side, Box::new(it)));
        Senders { runs: Side::BOTH.map(on), run }
    }
}
