//! Everything that a user can do on the page, as data.
//!
//! Buttons, keys, menus, gestures and browser events produce a [`Command`]; [`crate::update`]
//! carries it out.

use crate::charts::command::ChartsCommand;
use crate::chunk::Chunk;
use crate::comparison::command::ComparisonCommand;
use crate::design::command::CanvasCommand;
use crate::docs::Docs;
use crate::editor::command::EditorCommand;
use crate::importing::command::ImportCommand;
use crate::notes::command::{NoteCommand, NoteEdit};
use crate::onboarding::command::TourCommand;
use crate::panels::command::PanelCommand;
use crate::panels::tab::Tab;
use crate::present::command::PresentCommand;
use crate::reruns::command::RerunsCommand;
use crate::review::command::ReviewCommand;
use crate::search::command::SearchCommand;
use crate::share::command::ShareCommand;
use crate::stage::command::StageCommand;
use crate::stage::pointer::PointerInput;
use crate::storage::command::StorageCommand;
use crate::tables::command::TablesCommand;
use crate::timeline::command::TimelineCommand;
use crate::traffic::command::TrafficChange;
use crate::whatif::command::WhatIfCommand;
use compare::Side;
use kernel::action::{Action, LinkSettings};
use kernel::ids::{MessageId, NodeId, RecordId};
use kernel::time::{Duration, Time};
use language::assumptions::Answer;
use pattern::editor::{Change, Part};
use scenario::places::Place;
use scenario::{BranchId, Scenario};
use std::rc::Rc;
use view::geometry::Point;
use view::layout::DragTarget;

/// One thing that a user does.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// Starts or stops the playback.
    TogglePlay,
    /// Moves past the next event.
    Step,
    /// Moves to just before the previous event.
    StepBack,
    /// Moves to the next interesting moment.
    NextMoment,
    /// Moves to the previous interesting moment.
    PreviousMoment,
    /// Moves to a time.
    Seek(Time),
    /// Moves forward (`true`) or back by a span.
    SeekBy(Duration, bool),
    /// Moves to the end of the scenario.
    SeekEnd,
    /// Stops moving to a distant time, and stays where the cursor is.
    CancelSeek,
    /// Opens or closes the form “Run until”.
    OpenUntil(bool),
    /// Puts a condition into that form.
    ChooseUntil(String),
    /// Moves to the time at which a typed condition becomes true.
    RunUntil(String),
    /// Cancels the search for that time.
    CancelUntil,
    /// Moves to a record's time and highlights its nodes.
    Show(RecordId),
    /// Does something with the timeline.
    Timeline(TimelineCommand),
    /// Takes the next faster (`true`) or slower speed.
    Faster(bool),
    /// Whether time slows down around interesting moments.
    Auto(bool),
    /// Sets the speed, as an index into the list of speeds.
    Speed(usize),
    /// Changes the scenario.
    Edit(Edit),
    /// Changes the design that the scenario declares.
    Design(Change),
    /// Does something in its text editor.
    Editor(EditorCommand),
    /// Does something on its canvas.
    Canvas(CanvasCommand),
    /// Shows a view of a design.
    View(scenario::link::View),
    /// The same, and focuses its tab.
    TurnView(scenario::link::View),
    /// Opens a design to start from, by its index.
    NewDesign(usize),
    /// Adds an action, typed into the list of faults.
    ActFromText(String),
    /// Carries out the script of a [button for a fault](crate::sandbox::faults).
    Inject(String),
    /// Partitions a node or a node group from all others.
    Isolate(DragTarget),
    /// Finds members of the node group whose menu is open, by the beginning of their names.
    FindMember(String),
    /// Heals all partitions and cut links.
    Heal,
    /// Changes a fault of the story, by its index.
    ChangeFault(usize, crate::account::FaultChange),
    /// Reports why an input is invalid.
    ReportError(String),
    /// Reports that a chunk could not be fetched.
    NotLoaded(Chunk),
    /// Shows another branch of the scenario.
    ShowBranch(BranchId),
    /// Compares the shown branch with another.
    Compare(BranchId),
    /// Does something with a comparison.
    Comparison(ComparisonCommand),
    /// Carries out a command in the pane on this side.
    On(Side, Box<Command>),
    /// A pointer event on the stage.
    Pointer(PointerInput),
    /// An animation frame, with its timestamp in milliseconds.
    Frame(f64),
    /// Elements of the page have changed their size.
    Measured(Measures),
    /// The address bar has a new fragment.
    FragmentChanged(String),
    /// The documentation has been loaded, or could not be.
    Docs(Docs),
    /// The text of the site's list of releases; `None` if it could not be fetched.
    Releases(Option<String>),
    /// Undoes the last change.
    Undo,
    /// Redoes the change that was undone last.
    Redo,
    /// Selects something on the stage.
    Select(Selection),
    /// Selects something and opens its menu at a point of the stage.
    Open(Selection, Point),
    /// Closes the menu.
    CloseMenu,
    /// Highlights nodes on the stage while the pointer is over a row that mentions them.
    Mark(Vec<NodeId>),
    /// Shows the content of the message under the pointer.
    Hover(Option<MessageId>),
    /// Zooms or scrolls the stage, or moves things on it by keyboard.
    Stage(StageCommand),
    /// Switches the cut tool on or off.
    ToggleCutTool,
    /// Shows one of the traces, or the latest.
    Trace(Option<u32>),
    /// Shows a tab of the side panel.
    Tab(Tab),
    /// Does something with the side panel itself.
    Panels(PanelCommand),
    /// Switches between light and dark.
    ToggleTheme,
    /// Opens the manual in a new tab.
    OpenManual,
    /// Opens or closes the list of keyboard shortcuts.
    Help(bool),
    /// Switches the single-key shortcuts on or off.
    ShortcutKeys(bool),
    /// Copies a link to the current moment, and opens the dialog for sharing.
    Share,
    /// Does something in that dialog.
    Sharing(ShareCommand),
    /// Closes a notice, by its index.
    Dismiss(usize),
    /// Does something with saved scenarios or files.
    Storage(StorageCommand),
    /// Does something in the dialog of the import.
    Import(ImportCommand),
    /// Does something with the search for violations.
    Search(SearchCommand),
    /// Reruns the scenario with other seeds.
    Reruns(RerunsCommand),
    /// A command for the table of the same faults with one change.
    WhatIf(WhatIfCommand),
    /// A command for the review of a design.
    Review(ReviewCommand),
    /// Runs the scenario under many seeds for its charts.
    Charts(ChartsCommand),
    /// A command for a table that compares patterns.
    Tables(TablesCommand),
    /// Opens a story.
    OpenStory(Rc<Scenario>),
    /// Shows where a change or a note of a received run is.
    Visit(crate::received::Place),
    /// Opens or closes the gallery of patterns.
    Gallery(bool),
    /// Filters the gallery by words.
    FindPattern(String),
    /// Other cards of the gallery may be visible.
    GalleryScrolled(i32),
    /// A pattern was loaded, whose stories an open gallery can show now.
    PatternLoaded,
    /// Begins the picture of a card in the gallery, by the id of its pattern.
    PictureCard(&'static str),
    /// Opens a story of a pattern, by the pattern's id and the story's number.
    OpenPattern(&'static str, usize),
    /// Opens a story by the ids of its pattern and of itself.
    OpenStoryById(&'static str, &'static str),
    /// Opens a story of the path for beginners, by its index.
    OpenFirstStep(usize),
    /// Opens what the gallery's search finds first for a query.
    OpenBestMatch(String),
    /// Draws a new random seed.
    Reroll,
    /// Writes, opens or removes notes.
    Notes(NoteCommand),
    /// Does something with the tour.
    Tour(TourCommand),
    /// Does something with the presentation.
    Present(PresentCommand),
    /// Clears the selection and closes the menu.
    Unselect,
    /// Closes one thing that is open, switches the cut tool off, or clears the selection.
    Escape,
}

/// What a drag has done, or a key that stands for one.
#[derive(Clone, Debug, PartialEq)]
pub struct Move {
    /// The partition that it makes or heals, if it does.
    pub action: Option<Action>,
    /// What was moved. In a partition, it is cut off from what was left behind.
    pub nodes: Vec<NodeId>,
    /// Where it stays.
    pub place: Option<Place>,
}

impl From<Action> for Move {
    /// An action by which nothing was picked up, such as the cut of a stroke.
    fn from(action: Action) -> Move {
        Move { action: Some(action), nodes: Vec::new(), place: None }
    }
}

/// A change of the scenario. Each one can be undone.
#[derive(Clone, Debug, PartialEq)]
pub enum Edit {
    /// Adds an action at the cursor.
    Act(Action),
    /// Moves nodes at the cursor.
    Drop(Move),
    /// Adds an action at the cursor, as typed.
    ActFromText(String),
    /// Adds such actions at their times, from the cursor on.
    Schedule(Vec<(Time, String)>),
    /// Changes the traffic of a design at the cursor.
    Traffic(TrafficChange),
    /// The same for a pattern.
    Demand(scenario::traffic::Change),
    /// Removes an action, by its index in the list.
    Remove(usize),
    /// Moves an action to another time.
    Retime(usize, Time),
    /// Replaces all actions.
    Actions(Vec<kernel::action::Timed>),
    /// Writes or changes a note.
    Note(NoteEdit),
    /// Sets the scenario's title.
    Title(String),
    /// Names a node of the shown branch, or takes its name away if the text is empty.
    NameNode(NodeId, String),
    /// Sets the seed, as typed.
    Seed(String),
    /// Sets a parameter of the pattern, as typed.
    Param(&'static str, String),
    /// Takes the statements of a scenario, with the actions and notes that refer to their nodes.
    Typed(Rc<Scenario>),
    /// Changes them as an editor does.
    Design(Change),
    /// Settles a guess of the design.
    Answer(Answer),
    /// Switches a safeguard of the pattern on or off.
    Safeguard(&'static str, bool),
    /// Requires a property, or stops requiring it.
    Require(&'static str, bool),
    /// Sets the delay and loss of all links.
    Network(LinkSettings),
    /// Replaces the scenario by another one.
    Replace(Rc<Scenario>),
    /// Renames a branch, by its index.
    RenameBranch(usize, String),
    /// Removes a branch.
    RemoveBranch(usize),
    /// Swaps a branch with the trunk.
    Promote(usize),
    /// Shows a scenario under this name: in a design as a trial, with an option for another design; else as a branch.
    Adopt(String, Rc<Scenario>),
}

impl Edit {
    /// The setting that it changes, if a slider can change it many times in a row.
    pub fn setting(&self) -> Option<(&Part, &str)> {
        match self {
            Edit::Design(Change::Set { part, key, .. }) => Some((part, key)),
            _ => None,
        }
    }

    /// Whether it adds actions at the cursor.
    pub fn acts(&self) -> bool {
        matches!(
            self,
            Edit::Act(_)
                | Edit::Drop(..)
                | Edit::ActFromText(_)
                | Edit::Schedule(_)
                | Edit::Traffic(_)
                | Edit::Demand(_)
        )
    }

    /// Whether it changes what happened before the cursor, in another way than by other random numbers.
    pub fn changes_past(&self) -> bool {
        matches!(
            self,
            Edit::Remove(_)
                | Edit::Retime(..)
                | Edit::Actions(_)
                | Edit::Network(_)
                | Edit::Param(..)
                | Edit::Typed(_)
                | Edit::Design(_)
                | Edit::Answer(_)
                | Edit::Safeguard(..)
        )
    }
}

/// What is selected on the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// Nothing.
    #[default]
    Nothing,
    /// A node.
    Node(NodeId),
    /// A message in flight.
    Message(MessageId),
    /// A link between two nodes.
    Link(NodeId, NodeId),
    /// A node group, by its index among those on the stage.
    NodeGroup(usize),
}

impl Selection {
    /// The selected node, if a single node is selected.
    pub fn node(self) -> Option<NodeId> {
        match self {
            Selection::Node(id) => Some(id),
            Selection::Message(id) => Some(id.to),
            // These are not a single node.
            Selection::Link(..) | Selection::NodeGroup(_) | Selection::Nothing => None,
        }
    }
}

/// The sizes of what is on the page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Measures {
    /// The height of the browser's window.
    pub page_height: f64,
    /// The sizes of the panes, the left one first.
    pub sides: [Measure; 2],
}

/// The sizes of the elements of a pane, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Measure {
    /// The width and height of the scene, which the cluster shares with its cards; `None` if it is hidden.
    pub stage: Option<(f64, f64)>,
    /// The timeline's width.
    pub timeline: f64,
}
