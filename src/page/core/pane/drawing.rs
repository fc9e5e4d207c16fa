//! Prepares what a pane draws of its run, and decides whether anything has to be rendered again.

use crate::command::Measure;
use crate::pane::{Pane, Rendered, log, looks};
use crate::shared::ByAddress;
use kernel::ids::NodeId;
use kernel::narrate::Line;
use kernel::time::Time;
use std::rc::Rc;
use view::charts::bands::Bands;
use view::charts::history::HistoryChart;
use view::charts::plot::RunCharts;
use view::charts::waterfall::Waterfall;

/// What the pattern's charts show: the run's edition, the time up to which it is known, its end, and the bands.
pub(super) type Plotted = (u32, Time, Time, Option<ByAddress<Bands>>);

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
        same && self.steps.reached() == self.steps.shown().reached(self.session.now())
            && self.shown.chart == *self.timeline.chart()
            && self.shown.notes_reached == self.notes_reached()
    }

    /// Draws what the first picture has gone without, and remembers what is being rendered.
    pub(crate) fn prepare_render(&mut self) {
        self.allow_all_figures();
        // Only this line names the painter, which keeps it out of the page's main file.
        self.machine_painter = Some(Pane::paint_machine);
        self.follow_steps();
        self.remember();
    }

    /// Remembers what is being rendered.
    pub fn remember(&mut self) {
        self.draw_figure();
        self.shown = Rendered {
            frame: Rc::clone(self.session.frame()),
            notes_reached: self.notes_reached(),
            chart: self.timeline.chart().clone(),
        };
    }

    /// Adapts the stage and the timeline to their sizes; true if a size has changed.
    pub fn measured(&mut self, measure: Measure) -> bool {
        let Some(size) = measure.stage else { return false };
        self.timeline.set_width(measure.timeline);
        let charted = self.draw_chart();
        let drawn = self.draw_diagram();
        self.fit_stage(size) || drawn || charted
    }

    /// Adapts the layout to the size of the scene; true if it has changed.
    pub fn fit_stage(&mut self, size: (f64, f64)) -> bool {
        let has_changed = self.scene.resize(size);
        self.fit_cluster();
        has_changed
    }

    /// Gives the cluster the share of the scene that it has in this run.
    pub(crate) fn fit_cluster(&mut self) {
        self.scene.follow(&self.session);
        let size = self.scene.split().cluster;
        if size != self.picture.size() {
            self.picture.resize(&self.session, size);
            self.gestures.resize(size);
        }
    }

    /// The pattern's charts. They are only brought up to date if `visible`, because they are copied
    /// for that. `bands` says where most of many runs are.
    pub fn plots(&mut self, visible: bool, bands: Option<Rc<Bands>>) -> Rc<RunCharts> {
        let (info, known) = (self.session.info(), self.session.known_until());
        let until = self.session.scenario().until;
        let edition = self.session.edition();
        let is_same_run = self.plots.key().is_some_and(|(plotted, ..)| *plotted == edition);
        if visible
            && let Some(plots) =
                self.plots.renew((edition, known, until, bands.clone().map(ByAddress)))
        {
            if !is_same_run {
                *plots = Rc::new(RunCharts::new(info));
            }
            let plots = Rc::make_mut(plots);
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
