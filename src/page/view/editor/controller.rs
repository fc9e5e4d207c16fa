//! What the text editor does with keys, input and pauses.
//!
//! Changing the field sends `input` before it returns, so no borrow of the state may last across that.

use crate::dom::browser::{self, Listener};
use crate::dom::{focus, textarea};
use gloo_timers::callback::Timeout;
use page_core::command::Command;
use page_core::editor::command::EditorCommand;
use page_core::editor::typing::{self, Replacement};
use page_core::editor::{FIELD, Shown};
use pattern::assist::{Completion, Diagnostic};
use pattern::editor::Part;
use pattern::language::Language;
use scenario::limits::TEXT_BYTES;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlTextAreaElement, InputEvent, KeyboardEvent};
use yew::{Callback, NodeRef};

/// How long typing has to pause until the text is checked and runs, in milliseconds.
const PAUSE_MS: u32 = 500;

/// What changes with every key. The model only gets the text.
#[derive(Default)]
pub struct State {
    pub text: String,
    pub cursor: usize,
    pub diagnostics: Vec<Diagnostic>,
    /// The open list of completions.
    pub completions: Vec<Completion>,
    /// The one that Enter takes. Without one, Enter begins a line, and Tab takes the first.
    pub chosen: Option<usize>,
    /// Whether the text has changed since it was checked.
    pub is_typing: bool,
    /// Whether the cursor has to be scrolled into view.
    pub reveals: bool,
    /// The part that has the cursor.
    part: Option<Part>,
    /// Whether Tab indents. It does not in a field that was only reached with it, nor after Escape.
    takes_tab: bool,
    /// Whether the browser has a history of this text. Otherwise undo is the page's.
    has_history: bool,
    pause: Option<Timeout>,
}

/// Connects the field with the state, the language and the model.
pub struct Controller {
    pub state: RefCell<State>,
    pub field: NodeRef,
    pub language: &'static dyn Language,
    pub run: Callback<Command>,
    /// Renders the editor again.
    pub render: Callback<()>,
}

impl Controller {
    fn field(&self) -> Option<HtmlTextAreaElement> {
        self.field.cast()
    }

    fn emit(&self, command: EditorCommand) {
        self.run.emit(Command::Editor(command));
    }

    /// Starts to listen. Yew's listeners are not used, because `selectionchange` belongs to the document.
    pub fn listen(self: &Rc<Self>) -> Vec<Listener> {
        let (Some(field), Some(document)) =
            (self.field(), browser::window().and_then(|it| it.document()))
        else {
            return Vec::new();
        };
        let on = |target: &web_sys::EventTarget, kind, handle: fn(&Rc<Controller>, &Event)| {
            let this = Rc::clone(self);
            Listener::on(target, kind, move |event| handle(&this, &event))
        };
        vec![
            on(&field, "input", Controller::typed),
            on(&field, "keydown", |this, event| {
                let key = event.dyn_ref::<KeyboardEvent>();
                // Keys belong to an input method while it composes.
                if key.is_some_and(|it| !it.is_composing() && it.key_code() != 229 && this.key(it))
                {
                    event.prevent_default();
                }
            }),
            on(&field, "click", |this, _| {
                this.state.borrow_mut().takes_tab = true;
                this.point();
            }),
            on(&field, "blur", |this, _| {
                this.state.borrow_mut().takes_tab = false;
                this.close_list();
                this.flush();
            }),
            on(&document, "selectionchange", |this, _| this.moved()),
        ]
    }

    /// Shows a text that was not typed.
    pub fn load(&self, shown: &Shown) {
        let Some(field) = self.field() else { return };
        field.set_value(&shown.text);
        let text = field.value();
        let selected = shown.selected.as_ref().and_then(|it| self.language.position_of(&text, it));
        let cursor = selected.unwrap_or_else(|| typing::first_cursor(&text));
        textarea::select(&field, cursor..cursor);
        let (diagnostics, part) = (self.check(&text), self.language.part_at(&text, cursor));
        *self.state.borrow_mut() = State {
            text,
            cursor,
            diagnostics,
            part,
            reveals: selected.is_some(),
            is_typing: shown.is_pending,
            ..State::default()
        };
        self.flush();
        self.render.emit(());
    }

    /// Moves the cursor to what was selected on the stage, unless it is there, and scrolls to it.
    pub fn follow(&self, selected: &Part) {
        let state = self.state.borrow();
        let reversed = match selected {
            Part::Edge(from, to) => Some(Part::Edge(to.clone(), from.clone())),
            Part::Block(_) => None,
        };
        let mut candidates = std::iter::once(selected).chain(&reversed);
        let at = candidates.find_map(|it| self.language.position_of(&state.text, it));
        let at = at.map(|it| if state.part.as_ref() == Some(selected) { state.cursor } else { it });
        drop(state);
        // While the field has the focus, the selection only echoes its cursor.
        at.into_iter().filter(|_| !self.has_focus()).for_each(|at| self.go_to(at));
    }

    fn has_focus(&self) -> bool {
        focus::focused().is_some_and(|it| it.id() == FIELD)
    }

    /// Moves the cursor, and scrolls to it.
    pub fn go_to(&self, at: usize) {
        self.field().into_iter().for_each(|field| textarea::select(&field, at..at));
        let mut state = self.state.borrow_mut();
        (state.cursor, state.reveals) = (at, true);
        state.part = self.language.part_at(&state.text, at);
        drop(state);
        self.render.emit(());
    }

    /// Focuses the field.
    pub fn focus(&self) {
        self.field().into_iter().for_each(|field| focus::give_focus(&field));
        self.state.borrow_mut().reveals = true;
        self.point();
    }

    /// Selects the cursor's part on the stage.
    fn point(&self) {
        self.read_cursor();
        let part = self.state.borrow().part.clone();
        self.emit(EditorCommand::Point(part));
        self.render.emit(());
    }

    fn read_cursor(&self) {
        let Some(field) = self.field() else { return };
        let mut state = self.state.borrow_mut();
        state.cursor = textarea::selection(&field, &state.text).1;
        state.part = self.language.part_at(&state.text, state.cursor);
    }

    fn moved(&self) {
        let before = self.state.borrow().cursor;
        if self.has_focus() {
            self.read_cursor();
        }
        if self.state.borrow().cursor != before {
            self.close_list();
            self.point();
        }
    }

    fn typed(self: &Rc<Self>, event: &Event) {
        let Some(text) = self.field().map(|it| it.value()) else { return };
        let (this, mut guard) = (Rc::downgrade(self), self.state.borrow_mut());
        let state = &mut *guard;
        let was_open = !state.completions.is_empty();
        typing::follow(&mut state.diagnostics, &state.text, &text);
        state.text.clone_from(&text);
        (state.is_typing, state.takes_tab, state.has_history) = (true, true, true);
        state.pause = Some(Timeout::new(PAUSE_MS, move || {
            this.upgrade().into_iter().for_each(|it| it.flush())
        }));
        drop(guard);
        self.read_cursor();
        let kind = event.dyn_ref::<InputEvent>().map(InputEvent::input_type).unwrap_or_default();
        let is_typed = matches!(&*kind, "insertText" | "insertCompositionText")
            || (was_open && kind.starts_with("delete"));
        let cursor = self.state.borrow().cursor;
        match is_typed && typing::invites_completion(self.language, &text, cursor) {
            true => self.open_list(false),
            false => self.close_list(),
        }
        self.emit(EditorCommand::Typed(text));
    }

    fn check(&self, text: &str) -> Vec<Diagnostic> {
        // The scenario refuses a longer text without reading it.
        if text.len() > TEXT_BYTES { Vec::new() } else { self.language.diagnostics(text) }
    }

    /// Checks the text if it has changed, and runs it if it is valid.
    fn flush(&self) {
        let mut state = self.state.borrow_mut();
        if std::mem::take(&mut state.is_typing) {
            state.diagnostics = self.check(&state.text);
            let (is_valid, part) =
                (state.diagnostics.iter().all(|it| !it.is_error), state.part.clone());
            drop(state);
            self.emit(EditorCommand::Paused { is_valid, part });
            self.render.emit(());
        }
    }

    /// Lists the completions. Unless they are `wanted`, a word that is complete has none.
    fn open_list(&self, wanted: bool) {
        let mut guard = self.state.borrow_mut();
        let State { text, cursor, completions, chosen, .. } = &mut *guard;
        *completions = if text.len() > TEXT_BYTES {
            Vec::new()
        } else {
            self.language.completions(text, *cursor)
        };
        if !wanted
            && completions.first().is_some_and(|it| text.get(it.range.clone()) == Some(&it.text))
        {
            completions.clear();
        }
        *chosen = completions
            .first()
            .filter(|it| wanted || typing::finishes_word(it, text, *cursor))
            .map(|_| 0);
        drop(guard);
        self.render.emit(());
    }

    fn close_list(&self) {
        self.state.borrow_mut().completions.clear();
        self.render.emit(());
    }

    /// Writes a completion of the list.
    pub fn accept(&self, index: usize) {
        let found = self.state.borrow().completions.get(index).cloned();
        let Some(Completion { range, text, selection, continues, .. }) = found else { return };
        self.replace(Replacement { range, text, selection });
        if continues {
            self.open_list(false);
        }
    }

    fn replace(&self, replacement: Replacement) {
        self.field().into_iter().for_each(|field| textarea::replace(&field, replacement.clone()));
        self.read_cursor();
        self.state.borrow_mut().reveals = true;
        self.close_list();
    }

    /// Handles a key of the open list; false if it has no meaning there.
    fn list_key(&self, key: &str) -> bool {
        let mut state = self.state.borrow_mut();
        let (count, chosen) = (state.completions.len(), state.chosen);
        match key {
            _ if count == 0 => return false,
            "ArrowDown" => state.chosen = Some(chosen.map_or(0, |it| (it + 1) % count)),
            "ArrowUp" => state.chosen = Some((chosen.unwrap_or(0) + count - 1) % count),
            "Escape" => state.completions.clear(),
            "Enter" if chosen.is_none() => return false,
            "Enter" | "Tab" => {
                drop(state);
                self.accept(chosen.unwrap_or(0));
                return true;
            }
            _ => return false,
        }
        drop(state);
        self.render.emit(());
        true
    }

    /// Handles a key; false if the browser has to.
    fn key(&self, event: &KeyboardEvent) -> bool {
        let (key, shift) = (event.key(), event.shift_key());
        let control = event.ctrl_key() || event.meta_key();
        let Some(field) = self.field().filter(|_| !event.alt_key()) else { return false };
        // The browser reports a move of the cursor later than the next key.
        self.moved();
        if !control && !shift && self.list_key(&key) {
            return true;
        }
        let text = field.value();
        let (selection, at) = textarea::selection(&field, &text);
        let (takes_tab, has_history) =
            (self.state.borrow().takes_tab, self.state.borrow().has_history);
        let in_indentation = selection.is_empty() && typing::is_in_indentation(&text, at);
        let replacement = match (control, key.as_str()) {
            (false, "Escape") => return std::mem::take(&mut self.state.borrow_mut().takes_tab),
            (false, "Enter") => typing::new_line(self.language, &text, selection),
            (false, "Tab")
                if takes_tab && (in_indentation || text[selection.clone()].contains('\n')) =>
            {
                typing::shift(&text, selection, !shift)
            }
            (false, "Backspace") if in_indentation && text[..at].ends_with("  ") => {
                typing::shift(&text, selection, false)
            }
            (false, " ") if selection.is_empty() => {
                typing::reindent(self.language, &text, at)
                    .into_iter()
                    .for_each(|it| self.replace(it));
                return false;
            }
            (true, "]" | "[") if event.ctrl_key() => typing::shift(&text, selection, key == "]"),
            (true, "/") => typing::toggle_comments(&text, selection),
            (true, " " | "Enter") => {
                if key == " " {
                    self.open_list(true)
                } else {
                    self.flush()
                }
                return true;
            }
            (true, "z" | "Z" | "y") if !has_history => {
                self.run.emit(if shift || key == "y" { Command::Redo } else { Command::Undo });
                return true;
            }
            _ => return false,
        };
        self.replace(replacement);
        true
    }
}
