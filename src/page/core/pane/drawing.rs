//! Prepares what a pane draws of its run, and decides whether anything has to be rendered again.

use crate::command::Measure;
use crate::pane::{Charted, Pane, Rendered, figure, log, looks};
use crate::shared::ByAddress;
use crate::stage::Stage;
use crate::timeline::chart::{self, TimelineView, VisiblePart};
use kernel::ids::NodeId;
use kernel::limits::WINDOW;
use kernel::narrate::Line;
use std::rc::Rc;
use view::charts::bands::Bands;
use view::charts::history::HistoryChart;
use view::charts::plot::RunCharts;
use view::charts::waterfall::Waterfall;
use view::timeline::{Timeline, metrics};

impl Pane {
    /// Whether rendering the stage and the timeline again would change nothing, apart from the figure.
    pub fn is_shown(&mut self) -> bool {
        let frame = self.session.frame();
        let same = Rc::ptr_eq(&self.shown.frame, frame)
            || !self.stage().is_design()
                && looks::looks_same(&self.shown.frame, frame, self.picture.shown());
        if same {
            // It need not be compared again.
            self.shown.frame = Rc::clone(frame);
        }
        same && self.steps.reached == self.steps.shown.reached(self.session.now())
            && self.shown.charted == self.charted
            && self.shown.notes_reached == self.notes_reached()
    }

    /// Remembers what is being rendered.
    pub fn remember(&mut self) {
        self.draw_figure();
        self.shown = Rendered {
            frame: Rc::clone(self.session.frame()),
            notes_reached: self.notes_reached(),
            charted: self.charted,
        };
    }

    /// Adapts the stage and the timeline to their sizes; true if a size has changed.
    pub fn measured(&mut self, measure: Measure) -> bool {
        let Some(size) = measure.stage else { return false };
        let charted = self.charted;
        self.width = measure.timeline;
        self.draw_chart();
        let drawn = self.draw_diagram();
        self.fit_stage(size) || drawn || charted != self.charted
    }

    /// Adapts the layout to the size of the scene; true if it has changed.
    pub fn fit_stage(&mut self, size: (f64, f64)) -> bool {
        let has_changed = self.scene.resize(size);
        self.fit_cluster();
        has_changed
    }

    /// Gives the cluster the share of the scene that it has in this run.
    pub(super) fn fit_cluster(&mut self) {
        self.scene.follow(&self.session);
        let size = self.scene.split.cluster;
        if size != self.picture.size() {
            self.picture.resize(&self.session, size);
            self.gestures.resize(size);
        }
    }

    /// Computes the timeline again if it would look different.
    pub fn draw_chart(&mut self) {
        self.read_timeline();
        // Taken from the last measurement, because asking the browser can cause it to lay out the
        // page.
        let size = (self.width, self.timeline_state.page_height);
        let (visible, subject) = (self.timeline_state.visible(), self.metrics_subject());
        let known = match self.stage() {
            Stage::Design => {
                let scale = chart::scale(&self.session, self.width, visible);
                let sim = self.session.sim();
                (
                    metrics::progress(sim.samples(), &scale),
                    self.timeline.violations() + sim.misses().len(),
                )
            }
            Stage::Cluster => (self.session.sim().records().len(), 0),
        };
        let shown = Some(Charted {
            edition: self.session.edition(),
            until: self.session.scenario().until,
            unrecorded: self.session.unrecorded_verdicts().map(|(_, at, _)| at).max(),
            chain: self.chain.as_ref().map(|it| Rc::as_ptr(it).addr()),
            known,
            size,
            visible,
            subject,
        });
        if self.charted == shown {
            return;
        }
        let owners = figure::owners(&self.session);
        let mut chart =
            TimelineView::of(&mut self.session, (&self.timeline, &owners), size, visible, subject);
        chart.divergence = self.divergence;
        self.annotate(&mut chart);
        self.chart = ByAddress::new(chart);
        self.charted = shown;
    }

    /// Reads the new records into the history of the nodes' states. It begins again when the run's window of records has
    /// moved back, or so far on that the history would grow with the run.
    fn read_timeline(&mut self) {
        let (edition, start) = (self.session.edition(), self.session.sim().records().start());
        let grouped_roles = self.grouped_lanes();
        let same = grouped_roles.iter().eq(self.timeline.state_counts().iter().map(|it| &it.role));
        let is_valid = |(begun, first): (u32, usize)| {
            begun == edition && (first..first + WINDOW as usize).contains(&start)
        };
        if !same || !self.timeline_begun.is_some_and(is_valid) {
            // A node without a transition in the window is in the state that it has at the cursor.
            let now = self.session.frame().nodes.iter().map(|it| it.state).collect();
            let sim = self.session.sim();
            self.timeline = Timeline::of(sim.info(), sim.roles(), &grouped_roles);
            self.timeline.begin(if start == 0 { sim.first_states() } else { now });
            self.timeline_begun = Some((edition, start));
            self.charted = self.charted.filter(|_| same);
        }
        self.timeline.extend(self.session.sim().records());
    }

    /// The roles whose nodes share a lane: those that the stage groups.
    ///
    /// Grouping open lanes leaves the stage more room, in which it may draw the nodes individually again. The lanes do not
    /// follow it back during a run, or the two would alternate forever.
    fn grouped_lanes(&self) -> Vec<u8> {
        let on_stage = self.picture.grouped_roles();
        let current = self.timeline.state_counts();
        let is_same_run =
            self.timeline_begun.is_some_and(|(begun, _)| begun == self.session.edition());
        let is_open = self.timeline_state.visible() != VisiblePart::Steps;

        if is_same_run && is_open && on_stage.len() < current.len() {
            current.iter().map(|group| group.role).collect()
        } else {
            on_stage
        }
    }

    /// The pattern's charts. They are only brought up to date if `visible`, because they are copied
    /// for that. `bands` says where most of many runs are.
    pub fn plots(&mut self, visible: bool, bands: Option<Rc<Bands>>) -> Rc<RunCharts> {
        let (info, known) = (self.session.info(), self.session.known_until());
        let until = self.session.scenario().until;
        let plotted = Some((self.session.edition(), known, until));
        let address = |bands: &Option<Rc<Bands>>| bands.as_ref().map(Rc::as_ptr);
        let banded = address(&self.plots.bands) != address(&bands);
        if visible && (self.plotted != plotted || banded) {
            if self.plotted.is_none_or(|(edition, ..)| edition != self.session.edition()) {
                self.plots = Rc::new(RunCharts::new(info));
            }
            let plots = Rc::make_mut(&mut self.plots);
            (plots.bands, plots.known, plots.until) = (bands, known, until);
            let is_sampled = plots.gathered.is_sampled()
                || self.session.has_discarded()
                || self.session.is_dense();
            match self.session.architecture().cloned().filter(|_| is_sampled) {
                Some(design) => {
                    plots.gathered.extend_sampled((info, &design), self.session.sim().samples());
                }
                None => plots.gathered.extend(self.session.sim().records()),
            }
            self.plotted = plotted;
        }
        Rc::clone(&self.plots)
    }

    /// The selected trace, if there are spans.
    pub fn waterfall(&mut self) -> Option<Waterfall> {
        let (now, wanted) = (self.session.now(), self.trace);
        let sim = self.session.sim();
        let (spans, position) = (sim.spans(), sim.position());
        let shown = || Waterfall::of((spans, sim.records()), (position, now), wanted);
        (!spans.is_empty()).then(shown)
    }

    /// The texts of the records that violated properties refer to. Each is computed once.
    pub fn blamed(&mut self) -> Vec<Line> {
        let wanted = log::blamed(self.session.frame());
        wanted.into_iter().filter_map(|record| self.line(record)).collect()
    }

    /// The latest operations of clients; empty if `visible` is false, because no panel shows them.
    pub fn history(&mut self, visible: bool) -> HistoryChart {
        if !visible {
            return HistoryChart::default();
        }
        let frame = Rc::clone(self.session.frame());
        let sim = self.session.sim();
        let moment = (sim.position(), sim.now());
        HistoryChart::of(sim.history(), sim.records(), moment, &frame.properties)
    }

    /// The node that the panels describe.
    pub fn subject(&self) -> NodeId {
        let frame = self.session.frame();
        self.selection
            .node()
            .unwrap_or_else(|| log::foremost(frame, &self.session.verdicts(), self.session.info()))
    }
}
