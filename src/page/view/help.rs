//! The dialog with all keyboard shortcuts and gestures.

use crate::dom::platform;
use crate::view::controls::checked_of;
use page_core::command::Command;
use page_core::keys::{GROUPS, KEYS, Key};
use page_core::onboarding::command::TourCommand;
use page_core::panels::HELP;
use yew::prelude::*;

/// Gestures and keys that are not in the table of shortcuts, grouped by device. `Mod` is Ctrl or ⌘.
const GESTURES: [(&str, &[(&str, &str)]); 6] = [
    (
        "Mouse",
        &[
            ("Drag a node", "Partition it from the others, or move it to another partition"),
            ("Draw across links", "Cut them; with Shift, one way"),
            ("Click", "Open the menu of a node, a message or a link; edit a note"),
            ("Double-click a name", "Rename the node to match your system"),
            ("Click a partition line", "Heal it"),
            ("Mod + scroll", "Zoom in at the pointer"),
            ("Drag with Space held", "Scroll the stage; or use the middle button"),
            ("Drag on the timeline", "Move through time"),
        ],
    ),
    (
        "Touch",
        &[
            ("Drag a node", "Partition it, or reconnect it"),
            ("Tap", "Open the menu of a node, a message or a link; edit a note"),
            ("Long press", "The same, without releasing"),
            ("Pinch", "Zoom in; then drag the background to scroll"),
            ("Drag on the timeline", "Move through time; pinch the space-time diagram to zoom"),
            ("Swipe, on slides", "Next or previous slide"),
        ],
    ),
    (
        "Keyboard",
        &[
            ("Tab", "From node to node, and through everything else"),
            ("Enter", "Open a node's menu: faults, isolate, notes"),
            ("F2 on a node", "Rename it to match your system"),
            ("Arrows on a node", "To the next one; on a message, to the next message"),
            ("X, arrows on a node", "Select one of its links; Enter cuts it, with Shift one way"),
            ("Shift → ← on a node", "Move it to the next partition, or to one of its own"),
            ("→ ← on the timeline", "Step by step; in the lanes, event by event"),
            ("Mod Z", "Undo; with Shift: redo"),
            ("Esc", "Close what is open, one thing at a time"),
        ],
    ),
    (
        "In a design",
        &[
            ("Drag from a card's ○", "Add a call; or choose “Connect to” in its settings"),
            ("Click, or Enter", "Open the settings of a card or an edge; in Break, its faults"),
            ("Drag a card", "Move it; in Break, partition it"),
            (
                "Drag a replica's chip",
                "In Break, partition that replica alone; drop it on its card to heal",
            ),
            ("Drag on the background", "Select several cards"),
            ("Shift + click or Enter", "Add a card to the selection, or take it out"),
            ("Shift + arrows", "Move the selected cards, or the one in focus"),
            ("Mod A, D, C, X, V", "Select all, duplicate, copy, cut, paste"),
        ],
    ),
    (
        "In the text of a design",
        &[
            // On a Mac too, where ⌘ Space opens Spotlight.
            ("Ctrl Space", "Show completions"),
            ("Tab", "Accept a completion, or indent; with Shift, outdent"),
            ("Mod /", "Comment or uncomment the lines"),
            ("Mod Enter", "Run the text now"),
            ("Esc, then Tab", "Leave the text"),
        ],
    ),
    (
        "Presenting",
        &[
            ("→  Space  Page down", "The next slide; press again to skip the playback"),
            ("←  Page up", "The previous slide"),
            ("O", "All slides"),
            ("P", "Play or pause the run"),
            ("F", "Full screen"),
            ("Esc", "Back to the slide, or end the presentation"),
        ],
    ),
];

/// The dialog. `single_keys` says whether single-key shortcuts are switched on.
pub fn help(single_keys: bool, run: &Callback<Command>) -> Html {
    let close = run.reform(|_: MouseEvent| Command::Help(false));
    let switch = run.reform(|event: Event| Command::ShortcutKeys(checked_of(&event)));
    let (closing, starting) = (run.clone(), run.clone());
    let tour = Callback::from(move |_: MouseEvent| {
        closing.emit(Command::Help(false));
        starting.emit(Command::Tour(TourCommand::Start));
    });
    let grouped = |key: &&Key| GROUPS.iter().any(|(_, names)| names.contains(&key.name));
    let listed = |names: &[&str]| -> Vec<(&'static str, &'static str)> {
        let keys = KEYS.iter().filter(|key| names.contains(&key.name));
        keys.map(|key| (key.name, key.help)).collect()
    };
    let others = KEYS.iter().filter(|key| !grouped(key)).map(|key| (key.name, key.help));
    let others: Vec<(&str, &str)> = others.collect();
    html! {
        <dialog id={HELP} class="help" aria-labelledby="help-title" oncancel={run.reform(|_| Command::Help(false))}>
            <h2 id="help-title" tabindex="-1" autofocus=true>{ "Keys and gestures" }</h2>
            <div class="groups">
                { for GROUPS.iter().map(|(title, names)| group(title, &listed(names), "")) }
                { group("Page", &others, "") }
                { for GESTURES.iter().map(|(title, rows)| group(title, rows, "gestures")) }
            </div>
            <p>{ "Anything you can do by dragging can also be typed in the Edit tab, under Faults." }</p>
            <div class="row">
                <label><input type="checkbox" checked={single_keys} onchange={switch} />
                    { " Single keys" }</label>
                <span class="row">
                    <button type="button" class="button" onclick={tour}>{ "Take the tour" }</button>
                    <button type="button" class="button" onclick={close}>{ "Close" }</button>
                </span>
            </div>
        </dialog>
    }
}

fn group(title: &str, rows: &[(&'static str, &'static str)], class: &'static str) -> Html {
    html! {
        <section key={title.to_string()} {class}>
            <h3>{ title.to_string() }</h3>
            <dl>
                { for rows.iter().map(|(name, help)| html! {
                    <><dt><kbd>{ name.replace("Mod", platform::command_key()) }</kbd></dt><dd>{ *help }</dd></>
                }) }
            </dl>
        </section>
    }
}
