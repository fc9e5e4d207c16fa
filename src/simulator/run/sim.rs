//! The interface of a run without the types of its pattern, for the page, the command line and the
//! search.

use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use crate::assessment::Assessment;
use crate::frame::{Frame, NodeFrame, PropertyFrame};
use crate::line_reader::LineReader;
use crate::monitor::Sample;
use kernel::action::Timed;
use kernel::history::{Operation, WorkloadRequest};
use kernel::ids::{MessageId, Names, NodeId, RecordId, Seed};
use kernel::narrate::Line;
use kernel::record::Records;
use kernel::span::TraceSpan;
use kernel::time::Time;
use kernel::trace::NoOpAction;
use pattern::clients::Testimony;
use pattern::declare::{Edge, Info};
use pattern::fault_model::FaultModel;
use pattern::figure::Figure;
use pattern::labels::Labels;
use pattern::language::Language;
use pattern::sides::Sides;
use pattern::statistics::Statistics;
use pattern::view::MessageView;

/// A run of a pattern, with a cursor that can move to any time.
///
/// The setup determines the run completely. Moving the cursor only computes more of it.
pub trait Sim {
    /// The declaration of the pattern.
    fn info(&self) -> &'static Info;
    /// The language of the pattern's statements, if it is a design.
    fn language(&self) -> Option<&'static dyn Language>;
    /// The names of the nodes.
    fn names(&self) -> &Names;
    /// The labels of the nodes: what pictures and sentences call them.
    fn labels(&self) -> &Arc<Labels>;
    /// Sets the names that the user gave, each after the name of the node, and what the scenario says about the sides of
    /// its partitions. This changes only labels.
    fn set_labels(&mut self, given: &[(String, String)], sides: Sides);
    /// The role of each node, by id.
    fn roles(&self) -> &[u8];
    /// The state of each node after it has booted. Records only contain later changes.
    fn first_states(&self) -> Vec<u8>;
    /// The transitions of a role that the settings allow: see [`pattern::Pattern::allows`].
    fn transitions(&self, role: u8) -> Vec<&'static Edge>;
    /// The actions, in order of time.
    fn actions(&self) -> &[Timed];

    /// The time of the cursor.
    fn now(&self) -> Time;
    /// The number of records before the cursor.
    fn position(&self) -> u32;
    /// The time of the next event or action, if there is one.
    fn next_at(&self) -> Option<Time>;
    /// Moves the cursor past the next event or action; false if there is none, or if the run has
    /// reached its maximum number of records.
    fn step(&mut self) -> bool;
    /// Moves the cursor to before the last event or action; false at the start.
    fn step_back(&mut self) -> bool;
    /// Moves the cursor to a time, past all events and actions of that time. If the run reaches its
    /// maximum number of records, the cursor stops there, and the error says so.
    fn seek(&mut self, to: Time) -> Result<(), String> {
        self.seek_bounded(to, u32::MAX).map(|_| ())
    }
    /// Moves the cursor towards a time like [`Sim::seek`], by about `records` records at most.
    /// False if it has not arrived; then it is somewhere in between.
    fn seek_bounded(&mut self, to: Time, records: u32) -> Result<bool, String>;
    /// Sets the maximum number of records, instead of [`kernel::limits::RECORDS_MAX`].
    fn limit(&mut self, records: u32);
    /// Keeps no records from now on, so that the run can be much longer: it may have
    /// [`pattern::Pattern::RECORDS_MAX`] records. It can still be read line by line. To be called at the start.
    fn forget(&mut self);
    /// Has the limits of [`Sim::forget`], but keeps the [`kernel::limits::WINDOW`] records before the cursor, and rare
    /// ones of the rest. After a move back, the window begins at the checkpoint before it. To be called at the start.
    fn keep_window(&mut self);
    /// Whether it keeps only such a window.
    fn has_window(&self) -> bool;
    /// The reason if the run is certain to exceed its maximum number of records before a time.
    fn refusal(&self, until: Time) -> Option<String>;
    /// From now on computes only what the properties need: no records, no checkpoints, and no valid digest.
    /// The run may be as long as one that keeps its records.
    fn check_only(&mut self);
    /// Computes the run after the cursor, up to a time or by this many records, without moving the
    /// cursor. Returns the time up to which it is known.
    fn look_ahead(&mut self, to: Time, records: u32) -> Time;
    /// Replaces the actions. The cursor stays at its time, and everything after the first
    /// difference is computed again. The error says which action is invalid.
    fn set_actions(&mut self, actions: Vec<Timed>) -> Result<(), String>;

    /// The state at the cursor.
    fn frame(&self) -> Frame;
    /// The properties at the cursor, which frames have too.
    fn properties(&self) -> Vec<PropertyFrame>;
    /// The same with their results: whether they were exercised, the nodes that a violation concerns, and
    /// why one is excused.
    fn assess(&self) -> Vec<Assessment>;
    /// The keys of all that the declared property with this index waits for, also of work that has only just begun.
    fn outstanding(&self, property: usize) -> Vec<u64>;
    /// The metrics of each part of the system from the start to the cursor, if the pattern counts them.
    fn statistics(&self) -> Vec<Statistics>;
    /// Scrapes these metrics at fixed times. What is before the cursor is computed again, so it is best called at the
    /// start.
    fn monitor(&mut self) -> Result<(), String>;
    /// The time series of a monitored run, as far as it is computed.
    fn samples(&self) -> &[Rc<Sample>];
    /// Derives the pattern's figure from now on. What is before the cursor is computed again, so it is best called at
    /// the start.
    fn illustrate(&mut self) -> Result<(), String>;
    /// The figure at the cursor, if the pattern has one and the run is illustrated.
    fn figure(&self) -> Option<Figure> {
        self.figure_about(None)
    }
    /// The same, but a figure of one request at a time shows the one that was open at `subject`.
    fn figure_about(&self, subject: Option<Time>) -> Option<Figure>;
    /// A sentence for each parameter that does not run as it is written.
    fn remarks(&self) -> &[String];
    /// Those of the remarks that are about a setting without effect in this mode.
    fn warnings(&self) -> &[String];
    /// The fault model of the pattern with its parameters.
    fn fault_model(&self) -> FaultModel;
    /// All details of a node at the cursor, even if frames leave them out.
    fn node(&self, id: NodeId) -> NodeFrame;
    /// All details of a node before the event that begins with a record.
    fn node_before(&self, id: NodeId, record: RecordId) -> NodeFrame;
    /// The digest of all records before the cursor.
    fn digest(&self) -> u64;
    /// All computed records, including those after the cursor.
    fn records(&self) -> &Records;
    /// The texts of a range of records.
    fn lines(&mut self, range: Range<u32>) -> Vec<Line>;
    /// A reader that computes texts in portions from a record on, without changing the run.
    fn line_reader(&self, from: u32) -> LineReader;
    /// A replay with a tracer that begins before a time, if the pattern can be traced. It does not change the run.
    fn replay(&self, before: Time) -> Option<crate::replay::Replay>;
    /// Replaces the tracer of the state at the cursor, if the pattern can be traced. Earlier states keep theirs.
    fn set_tracer(&mut self, tracer: pattern::telemetry::Tracer);
    /// The content of a message in flight.
    fn message(&self, id: MessageId) -> Option<MessageView>;
    /// The log messages of nodes, by the number in [`kernel::record::EventKind::Noted`].
    fn notes(&self) -> &[String];
    /// What the computed actions did not find; [`crate::idle`] tells it.
    fn misses(&self) -> &[NoOpAction];
    /// The computed requests of the automatic workload.
    fn workload(&self) -> &[WorkloadRequest];
    /// The computed operations of clients.
    fn history(&self) -> &[Operation];
    /// What the observer needs besides these, at the cursor.
    fn testimony(&self) -> Testimony;
    /// The computed spans, by id.
    fn spans(&self) -> &[TraceSpan];
    /// An independent copy of the run.
    fn fork(&self) -> Box<dyn Sim>;
    /// An independent copy whose random numbers after the cursor are those of another seed. Its cursor can
    /// only move forward.
    fn fork_with_seed(&self, seed: Seed) -> Box<dyn Sim>;
}
