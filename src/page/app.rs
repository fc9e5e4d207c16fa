//! Ties the page together. An event becomes a command, the core updates the
//! model, the browser carries out the effects, and the view is rendered.
//!
//! The opening run is visible before the interactive chunk is loaded. Until then, most commands
//! and all effects wait.

use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::dom::browser::{self, Frames, Listener};
use crate::dom::screen::Screen;
use crate::dom::services::Services;
use crate::dom::{crash_guard, embed, history, pointer, scene, storage, theme};
use crate::view::props::{LazyChunks, NodeRefs, Page, Senders, View};
use compare::Side;
use page_core::command::{Command, Measure, Measures};
use page_core::model::{Browser, Model};
use page_core::shared::ByAddress;
use page_core::startup::first_drag::Handled;
use page_core::startup::first_visit;
use page_core::startup::update::StartupSources;

/// The size of the stage depends on that of the timeline, so it takes a few layouts to find it. After so many,
/// the stage is shown in any case.
const UNSEEN_LAYOUTS: u8 = 4;

/// The functions that are loaded once the run is visible: everything that changes a scenario, and the
/// views around the stage.
pub struct InteractiveChunk {
    /// Starts to listen, and carries out what had to wait.
    pub begin: fn(&mut App),
    /// Carries out a command; true if the page has to be rendered.
    pub run: fn(&mut App, Command) -> bool,
    /// Carries out the effects that have to wait until the page is rendered.
    pub rendered: fn(&mut App),
    /// Installs a lazy chunk.
    pub loaded: fn(&mut App, Loaded),
    /// Renders the page.
    pub view: View,
    /// The digest of a scenario's run up to its end, as 16 hexadecimal digits.
    pub digest: fn(&str) -> Result<String, String>,
    /// The fragment of a link to a scenario.
    pub link: fn(&str) -> Result<String, String>,
    /// The text of the scenario in the fragment of a link.
    pub unlink: fn(&str) -> Result<String, String>,
}

/// A message to the component.
pub enum Msg {
    Do(Command),
    /// The stage may have changed its size.
    Resized,
    /// The small chunk that lets the user drag is loaded.
    Drag(EarlyUpdate),
    /// The interactive chunk is loaded.
    Interactive(&'static InteractiveChunk),
    /// A lazy chunk is loaded.
    Loaded(Loaded),
    /// An animation frame has changed what is rendered.
    Changed,
}

/// What was loaded after the interactive chunk.
pub enum Loaded {
    /// A chunk with views.
    Chunk(LazyChunks),
    /// The code that the first command needs. The second command replaces it.
    For(Box<(Command, Command)>),
}

/// Carries out a command before the interactive chunk is loaded.
pub type EarlyUpdate = fn(&mut Model, Command) -> Handled;

/// Creates the model from a link, saved work or the opening scenario.
pub type Open = fn(&StartupSources, Browser) -> Model;

/// What the page has found to open, and the function that does it.
#[derive(Properties, PartialEq)]
pub struct Start {
    pub opened: ByAddress<(StartupSources, Open)>,
    /// The size of the empty stage, so that the first picture fits it.
    pub stage: (f64, f64),
    /// The width of the empty timeline, on which its height depends.
    pub timeline: f64,
    /// Loads the interactive chunk, and sends it to the page.
    pub load_interactive: Callback<Callback<Msg>>,
}

pub struct App {
    /// The state.
    pub model: Model,
    /// The interactive chunk, once it is loaded.
    interactive: Option<&'static InteractiveChunk>,
    /// What carries out commands until then.
    early_update: EarlyUpdate,
    /// The commands that wait for it.
    waiting: Vec<Command>,
    /// The chunks that were loaded after it.
    pub chunks: LazyChunks,
    /// The commands that wait for one of them, or for a pattern.
    pub awaited: Vec<Command>,
    /// How many more layouts the stage may stay hidden for; `None` once it is visible.
    unseen_layouts: Option<u8>,
    /// Receives messages.
    pub inbox: Callback<Msg>,
    /// Receives commands.
    pub send: Senders,
    /// The elements that the browser measures.
    pub refs: NodeRefs,
    /// The moving elements of each pane, the left one first.
    screens: [Screen; 2],
    /// Requests animation frames.
    pub frames: Frames,
    /// The stage of the left pane that the listeners and the moving elements belong to.
    stage: Option<Element>,
    /// The listeners of that stage.
    listeners: Vec<Listener>,
    /// The browser services that effects use.
    pub services: Services,
}

impl App {
    /// Opens the page.
    pub fn new(start: &Start, inbox: Callback<Msg>, frames: Frames) -> App {
        let browser = Browser {
            embedded: embed::is_on(),
            reduced_motion: theme::reduced_motion(),
            dark: theme::is_dark(),
            single_keys: storage::single_keys(),
            full_screen: browser::is_full_screen(),
            stage: start.stage,
            address: browser::address(),
            is_new_visit: history::visit().is_none(),
            clock: js_sys::Date::now,
            random: browser::random,
        };
        let (sources, open) = &*start.opened;
        start.load_interactive.emit(inbox.clone());
        crash_guard::working();
        let mut model = open(sources, browser);
        model.panes.active_mut().timeline.set_width(start.timeline);
        model.panes.active_mut().remember();
        // The empty page has the layout of the opening scenario with the default settings.
        let is_measured = sources.is_first_visit() && sources.stored.is_empty();
        if is_measured {
            browser::show_stage();
        }
        App {
            model,
            interactive: None,
            early_update: |model, command| {
                first_visit::update(model, &command).map_or(Handled::Waits(command), Handled::Done)
            },
            waiting: Vec::new(),
            chunks: LazyChunks::default(),
            awaited: Vec::new(),
            unseen_layouts: (!is_measured).then_some(UNSEEN_LAYOUTS),
            send: Senders::new(inbox.reform(Msg::Do)),
            inbox,
            refs: NodeRefs::default(),
            screens: Default::default(),
            frames,
            stage: None,
            listeners: Vec::new(),
            services: Services::default(),
        }
    }

    /// Handles a message; true if the page has to be rendered.
    pub fn update(&mut self, msg: Msg) -> bool {
        crash_guard::working();
        let render = match msg {
            Msg::Do(command) => self.run(command),
            Msg::Resized => {
                let changed = self.run(Command::Measured(self.measure()));
                self.show_stage_unless(changed);
                changed
            }
            Msg::Drag(update) => {
                self.early_update = update;
                false
            }
            Msg::Interactive(interactive) => {
                self.interactive = Some(interactive);
                (interactive.begin)(self);
                let measured = Command::Measured(self.measure());
                let waiting = std::mem::take(&mut self.waiting);
                for command in std::iter::once(measured).chain(waiting) {
                    self.run(command);
                }
                true
            }
            Msg::Loaded(loaded) => {
                if let Some(interactive) = self.interactive {
                    (interactive.loaded)(self, loaded);
                }
                true
            }
            Msg::Changed => true,
        };
        if !render {
            self.draw(!self.model.playback.is_playing());
        }
        render
    }

    /// Finds the elements that were rendered, and draws what moves.
    pub fn rendered(&mut self, first: bool) {
        for (pane, canvas) in self.model.panes.iter().zip(&self.refs.stages) {
            scene::arrange(canvas, &pane.scene.split());
        }
        let stage = self.refs.stages[0].cast::<Element>();
        // The whole page has elements of its own. If a run takes long to draw, they are requested before
        // this is called for those of the opening page.
        if self.stage != stage {
            self.screens = Default::default();
            self.listeners.clear();
            if let Some(stage) = &stage {
                self.listeners.extend(pointer::keep_fingers(stage));
            }
            let measured = [scene::around(&self.refs.stages[0]), self.refs.timelines[0].cast()];
            for element in measured.iter().flatten() {
                let inbox = self.inbox.clone();
                self.listeners.extend(Listener::size(element, move || inbox.emit(Msg::Resized)));
            }
            self.stage = stage;
        }
        if first {
            self.fit_panels(self.model.panels.layout.width);
            self.frames.request();
        }
        if self.unseen_layouts.is_some() {
            self.inbox.emit(Msg::Resized);
        }
        if let Some(interactive) = self.interactive {
            (interactive.rendered)(self);
        }
        if let Some(root) = self.refs.root.cast::<Element>() {
            for (side, screen) in Side::BOTH.into_iter().zip(&mut self.screens) {
                match self.model.panes.on(side) {
                    Some(pane) => screen.attach(&root, pane, side == Side::B),
                    None => screen.release(),
                }
            }
        }
        self.draw(true);
    }

    /// Renders the page.
    pub fn view(&self) -> Html {
        let page = Page {
            model: &self.model,
            send: &self.send,
            refs: &self.refs,
            chunks: self.chunks,
            waits: !self.awaited.is_empty(),
        };
        self.interactive.map_or_else(|| page.first(), |interactive| (interactive.view)(&page))
    }

    /// Carries out a command; true if the page has to be rendered.
    pub fn run(&mut self, command: Command) -> bool {
        if let Some(interactive) = self.interactive {
            return (interactive.run)(self, command);
        }
        let changed = match (self.early_update)(&mut self.model, command) {
            Handled::Done(changed) => changed,
            Handled::Waits(command) => {
                self.waiting.push(command);
                false
            }
        };
        if first_visit::moves(&self.model) {
            self.frames.request();
        }
        changed
    }

    /// Makes the stage visible once it has its size: all parts around it are there, and a measurement has
    /// `changed` nothing.
    fn show_stage_unless(&mut self, changed: bool) {
        let model = &self.model;
        let is_complete = match self.interactive {
            None => first_visit::has_usual_layout(model),
            // The space-time diagram is one of the tools. If they cannot be loaded, a notice says so.
            Some(_) if model.panes.active().timeline.diagram => {
                self.chunks.tools.is_some() || !model.notices.is_empty()
            }
            Some(_) => true,
        };
        let Some(left) = self.unseen_layouts.filter(|_| is_complete) else { return };
        self.unseen_layouts = left.checked_sub(1).filter(|_| changed);
        if self.unseen_layouts.is_none() {
            browser::show_stage();
        }
    }

    /// Sets the width of the side panel in pixels; `None` is the default.
    pub fn fit_panels(&self, width: Option<u16>) {
        let Some(root) = self.refs.root.cast::<HtmlElement>() else { return };
        let style = root.style();
        let _ = match width {
            Some(width) => style.set_property("--side-width", &format!("{width}px")),
            None => style.remove_property("--side-width").map(drop),
        };
    }

    /// Measures the elements of the page.
    fn measure(&self) -> Measures {
        let width = |it: &Element| f64::from(it.client_width());
        let sides = Side::BOTH.map(|side| {
            let stage = scene::around(&self.refs.stages[side.index()]);
            let timeline = self.refs.timelines[side.index()].cast::<Element>();
            Measure {
                stage: stage.map(|it| (width(&it), f64::from(it.client_height()))),
                timeline: timeline.map_or(0.0, |it| width(&it)),
            }
        });
        Measures { page_height: browser::page_height(), sides }
    }

    /// Draws the moving elements. `show_time` says whether to update the attributes with the current
    /// time, for tests and screen readers.
    fn draw(&mut self, show_time: bool) {
        for (pane, screen) in self.model.panes.iter().zip(&mut self.screens) {
            screen.draw(pane, &self.model.playback, show_time);
        }
    }
}
