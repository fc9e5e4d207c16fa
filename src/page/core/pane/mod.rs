//! A pane: a session, and everything that is computed from its run to be shown.
//!
//! The page has one pane, or two in a comparison. A pane knows nothing of the other one, of the
//! playback clock, or of panels and dialogs, which both panes share.

pub mod drawing;
pub mod figure;
pub mod log;
pub mod looks;
pub mod lost;
pub mod scene;

use crate::account::Account;
use crate::architecture::Diagram;
use crate::cached::Cached;
use crate::command::Selection;
use crate::design::ChosenFlow;
use crate::inspector::Inspector;
use crate::long_seek::LongSeek;
use crate::machine::MachineCard;
use crate::narration::Narration;
use crate::notes::outdated::NoteCheck;
use crate::pane::lost::LostMessages;
use crate::pane::scene::{Scene, SceneRoom};
use crate::received::Received;
use crate::request::Requests;
use crate::review::overlay::ReviewOverlay;
use crate::sandbox::Sandbox;
use crate::session::Session;
use crate::session::Version;
use crate::share::stamp::Expected;
use crate::shared::{ByAddress, Declared};
use crate::stage::Stage;
use crate::stage::arrows::Arrows;
use crate::stage::gestures::Gestures;
use crate::stage::picture::Picture;
use crate::startup::opening;
use crate::timeline::chart::TimelineView;
use crate::timeline::steps::StepState;
use crate::timeline::{PaneTimeline, TimelineState};
use crate::traffic::Traffic;
use kernel::ids::{MessageId, Names};
use run::entry::Entry;
use run::frame::Frame;
use scenario::Scenario;
use std::rc::Rc;
use std::sync::atomic::{AtomicU32, Ordering};
use view::charts::plot::RunCharts;
use view::drawing::colours::Owners;

/// The number of panes that have been created.
static PANES: AtomicU32 = AtomicU32::new(0);

/// A session with its view state.
///
/// Each public field is a feature whose own fields are private, like those of the [`Model`](crate::model::Model).
pub struct Pane {
    pub session: Session,
    pub picture: Picture,
    /// `None` unless the pane has a design.
    pub diagram: Option<Diagram>,
    pub machine: MachineCard,
    pub scene: Scene,
    pub gestures: Gestures,
    pub long_seek: LongSeek,
    pub inspector: Inspector,
    pub account: Account,
    pub arrows: Arrows,
    pub narration: Narration,
    pub sandbox: Sandbox,
    pub received: Received,
    pub overtaken: NoteCheck,
    pub lost_messages: LostMessages,
    pub timeline: PaneTimeline,
    pub steps: StepState,
    pub traffic: Traffic,
    pub review: ReviewOverlay,
    pub request: Requests,
    pub flow: ChosenFlow,
    id: u32,
    /// Counts how often the nodes were replaced by those of another scenario.
    generation: u32,
    selection: Selection,
    /// The message under the pointer, and its content.
    hovered: Option<(MessageId, String)>,
    /// The selected trace; `None` is the latest.
    trace: Option<u32>,
    /// The pattern that the nodes belong to.
    pattern: &'static Entry,
    stories: Cached<Declared<Entry>, ByAddress<Vec<Rc<Scenario>>>>,
    names: ByAddress<Names>,
    /// The edition for which the names were computed.
    named: u32,
    /// The figure beside the cluster, if the pattern has one.
    figure: Cached<figure::Painted, Option<figure::DrawnFigure>>,
    /// The owners that it shows, whose colours the nodes have.
    owners: Cached<figure::Moment, Owners>,
    /// What draws it, once all kinds are loaded.
    painter: Option<figure::Painter>,
    /// What draws the state machine, once that code is loaded.
    machine_painter: Option<fn(&mut Pane) -> bool>,
    /// The pattern's charts.
    plots: Cached<drawing::Plotted, Rc<RunCharts>>,
    shown: Rendered,
}

/// What was rendered last, to decide whether to render again.
struct Rendered {
    frame: Rc<Frame>,
    notes_reached: usize,
    chart: ByAddress<TimelineView>,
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
        let size = scene.split().cluster;
        let picture = Picture::new(&session, size).with_instant(instant);
        let mut gestures = Gestures::default();
        gestures.resize(size);
        let pattern = session.scenario().pattern;
        let timeline = PaneTimeline::new(timeline_state);
        let shown = Rendered {
            frame: Rc::clone(session.frame()),
            notes_reached: 0,
            chart: timeline.chart().clone(),
        };
        let mut lost_messages = LostMessages::default();
        lost_messages.follow(&mut session);
        Pane {
            id: PANES.fetch_add(1, Ordering::Relaxed),
            generation: 0,
            picture,
            diagram: None,
            figure: Cached::default(),
            owners: Cached::default(),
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
            stories: Cached::default(),
            account: Account::default(),
            arrows: Arrows::default(),
            narration: Narration::default(),
            sandbox: Sandbox::default(),
            received: Received::default(),
            overtaken: NoteCheck::default(),
            names: ByAddress::new(session.sim().names().clone()),
            named: session.edition(),
            lost_messages,
            timeline,
            steps: StepState::default(),
            plots: Cached::new(Rc::new(RunCharts::new(session.info()))),
            review: ReviewOverlay::default(),
            traffic: Traffic::default(),
            flow: ChosenFlow::default(),
            request: Requests::default(),
            shown,
            session,
        }
    }

    /// A number that no other pane has.
    pub fn id(&self) -> u32 {
        self.id
    }

    pub fn generation(&self) -> u32 {
        self.generation
    }

    pub fn names(&self) -> &ByAddress<Names> {
        &self.names
    }

    pub fn stories(&self) -> &ByAddress<Vec<Rc<Scenario>>> {
        &self.stories
    }

    pub fn selection(&self) -> Selection {
        self.selection
    }

    pub(crate) fn select(&mut self, selection: Selection) {
        self.selection = selection;
    }

    pub fn hovered(&self) -> Option<&(MessageId, String)> {
        self.hovered.as_ref()
    }

    pub(crate) fn choose_trace(&mut self, trace: Option<u32>) {
        self.trace = trace;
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
            self.fit_cluster();
        }
        self.find_outdated();
        self.follow_received();
        self.follow_stage();
        self.draw_chart();
        self.keep_in_sight();
    }

    /// Reads the stories of the pattern, unless that has been done.
    pub fn load_stories(&mut self) {
        let pattern = self.session.scenario().pattern;
        self.stories.get(Declared(pattern), || ByAddress::new(opening::stories(pattern)));
    }

    #[cfg(test)]
    pub(crate) fn replace_stories(&mut self, stories: Vec<Rc<Scenario>>) {
        self.stories.set(Declared(self.pattern), ByAddress::new(stories));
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

    /// Resets all view state, because the scenario has other nodes.
    fn reset_view(&mut self) {
        self.named = self.session.edition();
        self.names = ByAddress::new(self.session.sim().names().clone());
        let pattern = self.session.scenario().pattern;
        if !std::ptr::eq(self.pattern, pattern) {
            self.pattern = pattern;
            self.load_stories();
            self.selection = Selection::Nothing;
        }
        self.picture.reset(&self.session);
        self.fit_cluster();
        // A diagram sets its own zoom, and keeps it when a block is added.
        if !self.stage().is_design() {
            self.gestures.reset();
        }
        self.generation += 1;
    }
}
