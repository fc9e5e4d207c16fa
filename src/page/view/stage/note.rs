//! Notes on the stage: bubbles that open the form. [`view::stage::bubble`] positions them.

use crate::view::memo::MemoView;
use crate::view::stage::cluster::layers;
use page_core::command::Command;
use page_core::notes::NoteShown;
use page_core::notes::command::NoteCommand;
use page_core::shared::ByAddress;
use page_core::stage::bubbles::bubbles;
use pattern::labels::Labels;
use run::frame::Frame;
use view::cluster;
use view::layout::Layout;
use view::stage::bubble::Bubble;
use yew::prelude::*;

/// The bubbles of the visible notes.
pub struct Bubbles {
    pub layout: ByAddress<Layout>,
    pub notes: Vec<NoteShown>,
    /// It has the labels of the nodes.
    pub frame: ByAddress<Frame>,
    pub run: Callback<Command>,
}

/// Finding space for the bubbles takes longer than rendering the rest of the stage, so of the frame only
/// the labels are compared.
impl PartialEq for Bubbles {
    fn eq(&self, other: &Bubbles) -> bool {
        self.layout == other.layout
            && self.notes == other.notes
            && self.frame.labels == other.frame.labels
            && self.run == other.run
    }
}

impl MemoView for Bubbles {
    fn view(&self) -> Html {
        let labels = &self.frame.labels;
        let bubbles = bubbles(&self.layout, &self.notes, labels);
        let pairs = self.notes.iter().zip(&bubbles);
        pairs.map(|(note, bubble)| drawn(note, bubble, labels, &self.run)).collect()
    }
}

/// The bubble of a note.
pub fn drawn(note: &NoteShown, bubble: &Bubble, labels: &Labels, run: &Callback<Command>) -> Html {
    let text = labels.substitute(&note.text);
    let label = match note.node {
        Some(id) => format!("Note on {}: {text}", labels.of(id)),
        None => format!("Note: {text}"),
    };
    let index = note.index;
    let open = move || Command::Notes(NoteCommand::Open(index));
    let (clicked, pressed) = (run.reform(move |_: MouseEvent| open()), run.clone());
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            pressed.emit(open());
        }
    });
    // A press on a bubble must not reach the background below it.
    let held = Callback::from(|event: PointerEvent| event.stop_propagation());
    html! {
        <g key={index} class={classes!("bubble", note.outdated.then_some("outdated"))} role="button" tabindex="0" aria-haspopup="dialog" aria-label={label}
            onclick={clicked} {onkeydown} onpointerdown={held}>
            { layers(&cluster::note(bubble, note.outdated)) }
        </g>
    }
}
