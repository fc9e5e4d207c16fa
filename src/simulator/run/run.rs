//! A run: its records, a world at the cursor, and checkpoints of earlier worlds.
//!
//! The configuration determines every record, so the past never has to be stored as states. It is computed again from a
//! checkpoint. This file has the data, and answers the questions of [`Sim`] about the cursor. The work is in the modules:
//!
//! | module | what it does |
//! |---|---|
//! | `start`, `origin` | build a run, and begin it again |
//! | `seek` | moves the cursor, and keeps the checkpoints; read this one first |
//! | `future` | changes the actions, and keeps all checkpoints before the first difference |
//! | `lines` | turns records into text |
//! | `window` | keeps only the records around the cursor of a long run |
//! | `scrapes` | samples the metrics at intervals |
//! | `properties`, `excuses` | give the results of the properties |

mod excuses;
mod future;
mod lines;
mod origin;
mod properties;
mod scrapes;
mod seek;
mod start;
mod window;

use std::any::Any;
use std::cell::OnceCell;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use crate::Sim;
use crate::assessment::Assessment;
use crate::checkpoint::Checkpoint;
use crate::frame::{DETAILED, Frame, NodeFrame, PropertyFrame};
use crate::line_reader::LineReader;
use crate::monitor::Sample;
use kernel::action::Timed;
use kernel::config::Config;
use kernel::flights::Flight;
use kernel::history::{Operation, WorkloadRequest};
use kernel::ids::{MessageId, Names, NodeId, RecordId, Seed};
use kernel::limits::RECORDS_MAX;
use kernel::narrate::Line;
use kernel::order::by_key;
use kernel::record::Records;
use kernel::span::TraceSpan;
use kernel::time::{Duration, Time};
use kernel::trace::{NoOpAction, Trace};
use pattern::Pattern;
use pattern::declare::{Cluster, Edge, Info};
use pattern::dyn_pattern::DynPattern;
use pattern::fault_model::FaultModel;
use pattern::figure::Figure;
use pattern::instance::Instance;
use pattern::labels::Labels;
use pattern::language::Language;
use pattern::sides::Sides;
use pattern::statistics::Statistics;
use pattern::view::MessageView;

/// The configuration of a pattern's run, with actions in the syntax of scenarios.
pub fn config(pattern: &dyn DynPattern) -> Config {
    pattern::config::config(pattern, crate::syntax::write)
}

/// A run of a pattern with a cursor.
#[derive(Clone)]
pub struct Run {
    info: &'static Info,
    language: Option<&'static dyn Language>,
    config: Config,
    /// What the pattern calls single nodes, each after the name of the node.
    called: Vec<(String, String)>,
    fault_model: FaultModel,
    /// For each role, the transitions that the settings allow.
    transitions: Rc<Vec<Vec<&'static Edge>>>,
    origin: Rc<origin::Origin>,
    /// What all clocks show at the start.
    epoch: Duration,
    reseeds: Vec<future::Reseed>,
    controls: excuses::Controls,
    /// The names of the safeguards that are off.
    without: Vec<&'static str>,
    required: kernel::verdicts::PropertySet,
    /// A sentence for each parameter that was changed.
    pub(crate) remarks: Vec<String>,
    /// Those of them that are about a setting without effect.
    warnings: Vec<String>,
    /// Created when a frame needs them.
    labels: OnceCell<Arc<Labels>>,
    /// The state at the cursor.
    here: Checkpoint,
    trace: Trace,
    /// The time series of its metrics, if it is monitored.
    samples: Vec<Rc<Sample>>,
    /// The time of the cursor. It can be later than the last event of the world, but not later than
    /// the next one.
    cursor: Time,
    /// Earlier states in order; the first one is the start. Copies of the run share them.
    checkpoints: Vec<Rc<Checkpoint>>,
    /// Where the last look ahead ended, so that the next one can continue.
    ahead: Option<Checkpoint>,
    /// States shortly before the cursor, created while stepping back, so that the next steps back
    /// are fast.
    near: Vec<Checkpoint>,
    /// The minimum number of records between two checkpoints.
    spacing: u32,
    /// The lines of the initial boots, which are before the first checkpoint.
    boots: Vec<Line>,
    /// A cache of the latest lines, of consecutive records.
    cached_lines: Vec<Line>,
    /// Whether lines are computed while the cursor moves, because someone reads them.
    are_lines_read: bool,
}

impl Run {
    /// A run without checkpoints, for searches that only move forward.
    pub fn forward_only(mut self) -> Run {
        self.checkpoint_every(u32::MAX);
        self
    }

    /// Sets the minimum number of records between checkpoints.
    pub fn checkpoint_every(&mut self, records: u32) {
        self.spacing = records;
    }

    /// Sets the maximum number of records, instead of [`RECORDS_MAX`].
    pub fn limited_to(mut self, records: u32) -> Run {
        self.config.limit = records;
        self
    }

    /// The nodes at the cursor, if the run is one of this pattern.
    pub fn cluster<P: Pattern>(&self) -> Option<Cluster<'_, P>> {
        let protocol: &dyn Any = self.here.protocol.as_ref();
        let instance: &Instance<P> = protocol.downcast_ref()?;
        Some(instance.cluster(RecordId(self.here.world.records), self.cursor))
    }

    fn node_frame(&self, id: NodeId, detailed: bool) -> NodeFrame {
        let mut node = self.here.node(&self.config, self.cursor, id, detailed);
        let is_client = !self.info().roles[usize::from(node.role)].fails;
        if detailed && is_client && node.view.badges.is_empty() {
            crate::last_operation::show(&self.trace.history, self.here.records(), &mut node);
        }
        node
    }

    fn node_frames(&self) -> Vec<NodeFrame> {
        let roles = self.config.ranges.iter();
        let nodes = roles.flat_map(|range| {
            let detailed = range.len() <= DETAILED;
            range.clone().map(move |id| self.node_frame(NodeId(id), detailed))
        });
        nodes.collect()
    }
}

impl Sim for Run {
    fn info(&self) -> &'static Info {
        self.info
    }

    fn language(&self) -> Option<&'static dyn Language> {
        self.language
    }

    fn names(&self) -> &Names {
        &self.config.names
    }

    fn labels(&self) -> &Arc<Labels> {
        let label = || Arc::new(Labels::new(self.info.roles, &self.config.names, &self.called));
        self.labels.get_or_init(label)
    }

    fn set_labels(&mut self, given: &[(String, String)], sides: Sides) {
        let all = [&self.called, given].concat();
        let mut labels = Labels::new(self.info.roles, &self.config.names, &all);
        labels.sides = sides;
        self.labels = Arc::new(labels).into();
    }

    fn roles(&self) -> &[u8] {
        &self.config.roles
    }

    fn first_states(&self) -> Vec<u8> {
        self.checkpoints[0].world.hosts.iter().map(|host| host.state).collect()
    }

    fn actions(&self) -> &[Timed] {
        &self.config.actions
    }

    fn now(&self) -> Time {
        self.cursor
    }

    fn position(&self) -> u32 {
        self.here.world.records
    }

    fn next_at(&self) -> Option<Time> {
        self.here.world.next_at(&self.config)
    }

    fn step(&mut self) -> bool {
        self.step_forward()
    }

    fn step_back(&mut self) -> bool {
        self.step_backward()
    }

    fn seek_bounded(&mut self, to: Time, records: u32) -> Result<bool, String> {
        self.move_to(to, records)
    }

    fn limit(&mut self, records: u32) {
        self.config.limit = records;
    }

    fn forget(&mut self) {
        (self.config.forgets, self.config.limit) = (true, self.here.world.forgotten_max());
    }

    fn keep_window(&mut self) {
        self.begin_window();
    }

    fn has_window(&self) -> bool {
        self.here.world.has_window()
    }

    fn refusal(&self, until: Time) -> Option<String> {
        self.exceeds_limit(until)
    }

    fn check_only(&mut self) {
        (self.config.forgets, self.config.limit) = (true, RECORDS_MAX);
        self.config.is_only_judged = true;
        self.checkpoint_every(u32::MAX);
    }

    fn look_ahead(&mut self, to: Time, records: u32) -> Time {
        let (steps, cursor) = (self.here.world.steps, self.cursor);
        let ahead = self.ahead.take().filter(|ahead| ahead.world.steps >= steps);
        let ahead = ahead.unwrap_or_else(|| self.here.clone());
        let here = std::mem::replace(&mut self.here, ahead);
        // If the run exceeds its limit, it is known up to there.
        let _ = self.advance_to(to, records);
        let known = self.cursor;
        self.ahead = Some(std::mem::replace(&mut self.here, here));
        self.cursor = cursor;
        known
    }

    fn set_actions(&mut self, actions: Vec<Timed>) -> Result<(), String> {
        self.replace_actions(actions)
    }

    fn frame(&self) -> Frame {
        let (groups, since) = self.here.world.cuts.groups();
        let flights = self.here.world.flights.iter();
        let mut flights: Vec<Flight> = flights.map(|(_, it)| it.flight).collect();
        by_key(&mut flights, |flight| u64::from(flight.record.0));
        Frame {
            now: self.cursor,
            records: self.here.world.records,
            digest: self.here.world.digest(),
            labels: Arc::clone(self.labels()),
            nodes: self.node_frames(),
            flights,
            partition: groups.to_vec(),
            partitioned_at: since,
            cuts: self.here.world.cuts.links().collect(),
            healed: self.here.world.cuts.healed().collect(),
            clogged: self.here.world.clogs.nodes().collect(),
            links: self.here.world.links.shaped().collect(),
            properties: self.properties(),
        }
    }

    fn properties(&self) -> Vec<PropertyFrame> {
        self.results().map(|it| it.property).collect()
    }

    fn assess(&self) -> Vec<Assessment> {
        self.explained_results()
    }

    fn outstanding(&self, property: usize) -> Vec<u64> {
        self.here.protocol.outstanding(&self.here.world, self.cursor, property)
    }

    fn statistics(&self) -> Vec<Statistics> {
        self.here.protocol.statistics(&self.here.world, self.cursor)
    }

    fn monitor(&mut self) -> Result<(), String> {
        self.restart_if(|start| start.scraped.replace(Rc::default()).is_none())
    }

    fn illustrate(&mut self) -> Result<(), String> {
        self.restart_if(|start| start.protocol.illustrate(&start.world))
    }

    fn figure_about(&self, subject: Option<Time>) -> Option<Figure> {
        self.here.protocol.figure(&self.here.world, self.cursor, subject)
    }

    fn samples(&self) -> &[Rc<Sample>] {
        &self.samples
    }

    fn remarks(&self) -> &[String] {
        &self.remarks
    }

    fn transitions(&self, role: u8) -> Vec<&'static Edge> {
        self.transitions[usize::from(role)].clone()
    }

    fn warnings(&self) -> &[String] {
        &self.warnings
    }

    fn fault_model(&self) -> FaultModel {
        self.fault_model.clone().in_network(self.here.world.links.usual())
    }

    fn node(&self, id: NodeId) -> NodeFrame {
        self.node_frame(id, true)
    }

    fn node_before(&self, id: NodeId, record: RecordId) -> NodeFrame {
        let mut walk = self.read_from(record.0);
        walk.read(record.0, u32::MAX);
        walk.moment().node(&self.config, walk.moment().world.now, id, true)
    }

    fn digest(&self) -> u64 {
        self.here.world.digest()
    }

    fn records(&self) -> &Records {
        &self.trace.records
    }

    fn lines(&mut self, range: Range<u32>) -> Vec<Line> {
        self.read_lines(range)
    }

    fn line_reader(&self, from: u32) -> LineReader {
        self.read_from(from)
    }

    fn replay(&self, before: Time) -> Option<crate::replay::Replay> {
        let moment = self.checkpoints.iter().rev().find(|it| it.world.now < before);
        let moment = Checkpoint::clone(moment.unwrap_or(&self.checkpoints[0]));
        crate::replay::Replay::new(moment, self.config.clone())
    }

    fn set_tracer(&mut self, tracer: pattern::telemetry::Tracer) {
        self.here.protocol.trace(tracer);
    }

    fn message(&self, id: MessageId) -> Option<MessageView> {
        let (_, flight) = self.here.world.flights.find(id)?;
        Some(self.here.protocol.describe(flight.parcel))
    }

    fn notes(&self) -> &[String] {
        &self.trace.notes
    }

    fn misses(&self) -> &[NoOpAction] {
        &self.trace.misses
    }

    fn workload(&self) -> &[WorkloadRequest] {
        &self.trace.workload
    }

    fn history(&self) -> &[Operation] {
        &self.trace.history
    }

    fn testimony(&self) -> pattern::clients::Testimony {
        self.here.protocol.testimony(&self.here.world, self.cursor)
    }

    fn spans(&self) -> &[TraceSpan] {
        &self.trace.spans
    }

    fn fork(&self) -> Box<dyn Sim> {
        Box::new(Run { near: Vec::new(), ahead: None, ..self.clone() })
    }

    fn fork_with_seed(&self, seed: Seed) -> Box<dyn Sim> {
        Box::new(self.another_future(seed))
    }
}
