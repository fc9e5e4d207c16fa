//! A pane: a session, and everything that is computed from its run to be shown.
//!
//! The page has one pane, or two in a comparison. A pane knows nothing of the other one, of the
//! playback clock, or of panels and dialogs, which both panes share.

mod architecture;
pub mod drawing;
pub mod figure;
pub mod log;
pub mod looks;
pub mod lost;
mod machine;
pub mod scene;

use crate::account::Account;
use crate::architecture::Diagram;
use crate::command::Selection;
use crate::inspector::Inspector;
use crate::long_seek::LongSeek;
use crate::machine::MachineCard;
use crate::narration::Narration;
use crate::notes::outdated::Outdated;
use crate::pane::lost::LostMessages;
use crate::pane::scene::{Scene, SceneRoom};
use crate::received::Received;
use crate::sandbox::Sandbox;
use crate::session::Session;
use crate::session::Version;
use crate::share::stamp::Expected;
use crate::shared::ByAddress;
use crate::stage::Stage;
use crate::stage::arrows::Arrows;
use crate::stage::gestures::Gestures;
use crate::stage::picture::Picture;
use crate::startup::opening;
use crate::timeline::TimelineState;
use crate::timeline::chart::{TimelineView, VisiblePart};
use crate::timeline::steps::StepState;
use crate::traffic::Traffic;
use kernel::ids::{MessageId, Names};
use kernel::time::Time;
use run::entry::Entry;
use run::frame::Frame;
use scenario::Scenario;
use std::rc::Rc;
use std::sync::atomic::{AtomicU32, Ordering};
use view::charts::plot::RunCharts;
use view::drawing::colours::Owners;
use view::timeline::Timeline;
use view::timeline::metrics::Subject;

/// The number of panes that have been created.
static PANES: AtomicU32 = AtomicU32::new(0);

/// A session with its view state.
pub struct Pane {
    /// A unique number.
    pub id: u32,
    /// Counts how often the nodes were replaced by those of another scenario.
    pub generation: u32,
    /// The scenario and its run.
    pub session: Session,
    /// The layout of the stage, and what the pointer drags.
    pub picture: Picture,
    /// For a design, the diagram that the stage shows instead.
    pub diagram: Option<Diagram>,
    /// The figure beside the cluster, if the pattern has one.
    pub figure: Option<figure::DrawnFigure>,
    /// The owners that it shows, whose colours the nodes have.
    pub owners: Owners,
    /// What draws it, once all kinds are loaded.
    painter: Option<figure::Painter>,
    /// The state machine, if a role has one.
    pub machine: MachineCard,
    /// What draws it, once that code is loaded.
    machine_painter: Option<machine::Painter>,
    /// Where the cluster, the figure and the machine are.
    pub scene: Scene,
    /// The zoom of the stage, and the gesture in progress.
    pub gestures: Gestures,
    /// The state of a long move to a distant time.
    pub long_seek: LongSeek,
    /// What is selected.
    pub selection: Selection,
    /// The message under the pointer, and its content.
    pub hovered: Option<(MessageId, String)>,
    /// The selected trace; `None` is the latest.
    pub trace: Option<u32>,
    pub inspector: Inspector,
    /// The pattern whose names and stories the fields below have.
    pub pattern: &'static Entry,
    /// The stories of that pattern.
    pub stories: ByAddress<Vec<Rc<Scenario>>>,
    /// The headline above the stage.
    pub account: Account,
    /// The messages that mattered.
    pub arrows: Arrows,
    /// The caption line.
    pub narration: Narration,
    /// The sandbox, and the requests of the run.
    pub sandbox: Sandbox,
    /// The changes and the notes of a run that came as a link.
    pub received: Received,
    /// For each note, why it may no longer be true.
    pub outdated: Vec<Option<Outdated>>,
    /// Whether the title is that of a story whose run was changed.
    pub edited: bool,
    /// The edition for which these two were computed.
    checked: Option<u32>,
    /// The names of the nodes.
    pub names: ByAddress<Names>,
    /// The edition for which the names were computed.
    named: u32,
    /// Recently lost messages.
    pub lost_messages: LostMessages,
    /// The states of all nodes over time, up to the cursor.
    pub timeline: Timeline,
    /// The edition for which that was begun, and the first record that the run had kept then.
    timeline_begun: Option<(u32, usize)>,
    /// The steps of the run.
    pub steps: StepState,
    /// The timeline as it is drawn.
    pub chart: ByAddress<TimelineView>,
    /// The time at which the run diverges from the one in the other pane.
    pub divergence: Option<Time>,
    /// The inputs from which `chart` was computed.
    pub charted: Option<Charted>,
    /// The pattern's charts.
    plots: Rc<RunCharts>,
    /// What they show: the run's edition, the time up to which it was known, and its end.
    plotted: Option<(u32, Time, Time)>,
    /// The view state of the timeline: the visible range, the selection, and whether there is a
    /// diagram.
    pub timeline_state: TimelineState,
    /// The width of the timeline in pixels.
    pub width: f64,
    /// Why the run of a design breaks a promise, once a worker has found out. It is dropped when the run changes.
    pub chain: Option<Rc<review::why::Chain>>,
    /// What the review puts on the diagram.
    pub marks: view::architecture::marks::Marks,
    /// The request that is chosen on the canvas.
    pub flow: Option<Rc<language::flow::Flow>>,
    step_labels: view::architecture::request::StepLabels,
    /// The traffic bar of a design.
    pub traffic: Traffic,
    /// The path of the request that the panel Request shows, while that is visible.
    pub followed: Option<Rc<review::why::Path>>,
    /// The request whose calls are numbered: the followed one, or else the one that broke a promise.
    pub numbered: Option<Rc<review::why::waterfall::Waterfall>>,
    /// What was rendered last.
    pub shown: Rendered,
}

/// What was rendered last, to decide whether to render again.
pub struct Rendered {
    /// The frame.
    pub frame: Rc<Frame>,
    pub notes_reached: usize,
    /// The inputs of the timeline.
    pub charted: Option<Charted>,
}

/// The inputs of a timeline.
#[derive(Clone, Copy, PartialEq)]
pub struct Charted {
    edition: u32,
    /// How far the run is known: the number of records, or for a design that of its charts' columns and violations.
    known: (usize, usize),
    until: Time,
    /// The width of the timeline, and the height of the window.
    size: (f64, f64),
    visible: VisiblePart,
    /// The time of the latest verdict that has no record.
    unrecorded: Option<Time>,
    subject: Subject,
    /// The address of the chain of causes.
    chain: Option<usize>,
}

impl Pane {
    /// A pane for a session. `instant` disables animations. `stamp` is the
    /// digest from the link, if its time is still being computed.
    pub fn new(
        mut session: Session,
        selection: Selection,
        stamp: Option<Expected>,
        instant: bool,
        room: SceneRoom,
        timeline_state: TimelineState,
    ) -> Pane {
        let scene = Scene::new(&session, room);
        let size = scene.split.cluster;
        let mut picture = Picture::new(&session, size);
        picture.instant = instant;
        let mut gestures = Gestures::default();
        gestures.resize(size);
        let pattern = session.scenario().pattern;
        let frame = Rc::clone(session.frame());
        let mut lost_messages = LostMessages::default();
        lost_messages.follow(&mut session);
        Pane {
            id: PANES.fetch_add(1, Ordering::Relaxed),
            generation: 0,
            picture,
            diagram: None,
            figure: None,
            owners: Owners::default(),
            painter: None,
            machine: MachineCard::default(),
            machine_painter: None,
            scene,
            gestures,
            long_seek: LongSeek::to(session.goal(), session.edition(), stamp),
            selection,
            hovered: None,
            trace: None,
            inspector: Inspector::default(),
            pattern,
            stories: ByAddress::new(Vec::new()),
            account: Account::default(),
            arrows: Arrows::default(),
            narration: Narration::default(),
            sandbox: Sandbox::default(),
            received: Received::default(),
            outdated: Vec::new(),
            edited: false,
            checked: None,
            names: ByAddress::new(session.sim().names().clone()),
            named: session.edition(),
            lost_messages,
            timeline: Timeline::new(0),
            timeline_begun: None,
            steps: StepState::default(),
            chart: ByAddress::new(TimelineView::empty()),
            divergence: None,
            charted: None,
            plots: Rc::new(RunCharts::new(session.info())),
            plotted: None,
            timeline_state,
            width: 0.0,
            chain: None,
            marks: Default::default(),
            step_labels: Default::default(),
            traffic: Traffic::default(),
            flow: None,
            followed: None,
            numbered: None,
            shown: Rendered { frame, notes_reached: 0, charted: None },
            session,
        }
    }

    pub fn stage(&self) -> Stage {
        self.session.stage()
    }

    /// Replaces the session.
    pub fn take(
        &mut self,
        session: Session,
        selection: Selection,
        stamp: Option<Expected>,
    ) -> Option<Version> {
        let before = self.session.replace_with(session);
        self.long_seek = LongSeek::to(self.session.goal(), self.session.edition(), stamp);
        self.selection = selection;
        self.reset_view();
        before
    }

    /// Updates everything that depends on the cursor.
    pub fn follow(&mut self) {
        if self.named != self.session.edition() {
            self.named = self.session.edition();
            let known = std::ptr::eq(self.pattern, self.session.scenario().pattern);
            if !known || self.names.0.0 != self.session.sim().names().0 {
                self.reset_view();
            }
        }
        self.load_stories();
        if self.checked != Some(self.session.edition()) {
            self.checked = Some(self.session.edition());
            self.find_outdated();
            self.follow_received();
            self.fit_cluster();
        }
        self.follow_stage();
        self.draw_chart();
        self.keep_in_sight();
    }

    /// Reads the stories of the pattern, unless that has been done.
    pub fn load_stories(&mut self) {
        if self.stories.is_empty() {
            self.stories = ByAddress::new(opening::stories(self.pattern));
        }
    }

    /// Makes a frame for the cursor if there is none yet: see [`Session::pass_to`].
    pub fn catch_up(&mut self) {
        if self.session.refresh() {
            self.follow();
        }
    }

    /// Updates what moves on the stage. The nodes must be the same as before.
    pub fn follow_stage(&mut self) {
        self.picture.follow(&self.session);
        self.session.detail(self.picture.examples());
        self.lost_messages.follow(&mut self.session);
    }

    /// Makes sure that the selected node is drawn, even if it belongs to a node group.
    pub fn show_selected(&mut self) {
        self.picture.select(&self.session, self.selection.node());
        self.session.detail(self.picture.examples());
    }

    /// Finds the content of the message under the pointer.
    pub fn hover(&mut self, id: Option<MessageId>) {
        let known = self.hovered.as_ref().map(|(id, _)| *id);
        if known == id {
            return;
        }
        self.hovered = id.and_then(|id| {
            let kinds = self.session.info().messages;
            let flight = self.session.frame().flights.iter().find(|it| it.id == id)?;
            let kind = kinds.get(usize::from(flight.kind))?.name;
            let view = self.session.sim().message(id)?;
            Some((id, format!("{kind} {}", view.label)))
        });
    }

    /// Marks on the timeline where the run diverges from the one in the other pane.
    pub fn mark_divergence(&mut self, at: Option<Time>) {
        if self.divergence != at {
            self.divergence = at;
            self.charted = None;
            self.draw_chart();
        }
    }

    /// Resets all view state, because the scenario has other nodes.
    fn reset_view(&mut self) {
        self.named = self.session.edition();
        self.names = ByAddress::new(self.session.sim().names().clone());
        let pattern = self.session.scenario().pattern;
        if !std::ptr::eq(self.pattern, pattern) {
            self.pattern = pattern;
            self.stories = ByAddress::new(opening::stories(pattern));
            self.selection = Selection::Nothing;
        }
        let Picture { cut_tool, instant, .. } = self.picture;
        let size = self.picture.size();
        self.picture = Picture::new(&self.session, size);
        (self.picture.cut_tool, self.picture.instant) = (cut_tool, instant);
        self.fit_cluster();
        // A diagram sets its own zoom, and keeps it when a block is added.
        if !self.stage().is_design() {
            self.gestures.reset();
        }
        self.generation += 1;
    }
}
