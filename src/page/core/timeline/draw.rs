//! Computes the lanes or the charts of a pane's timeline.

use crate::pane::{Pane, figure};
use crate::shared::ByAddress;
use crate::stage::Stage;
use crate::timeline::Charted;
use crate::timeline::chart::{self, TimelineView, VisiblePart};
use kernel::limits::WINDOW;
use kernel::time::Time;
use view::timeline::{Timeline, metrics};

impl Pane {
    /// Computes the timeline again if it would look different; true if it has.
    pub fn draw_chart(&mut self) -> bool {
        let grouped_roles = self.grouped_lanes();
        self.read_timeline(&grouped_roles);
        // Taken from the last measurement, because asking the browser can cause it to lay out the
        // page.
        let size = (self.timeline.width, self.timeline.page_height);
        let (visible, subject) = (self.timeline.visible(), self.metrics_subject());
        let known = match self.stage() {
            Stage::Design => {
                let scale = chart::scale(&self.session, self.timeline.width, visible);
                let sim = self.session.sim();
                (
                    metrics::progress(sim.samples(), &scale),
                    self.timeline.history.violations() + sim.misses().len(),
                )
            }
            Stage::Cluster => (self.session.sim().records().len(), 0),
        };
        let charted = Charted {
            edition: self.session.edition(),
            until: self.session.scenario().until,
            unrecorded: self.session.unrecorded_verdicts().map(|(_, at, _)| at).max(),
            divergence: self.timeline.divergence,
            scales_beside: self.timeline.scales_beside.clone(),
            grouped_roles,
            known,
            size,
            visible,
            subject,
        };
        if self.timeline.chart.is_for(&charted) {
            return false;
        }
        let owners = figure::owners(&self.session);
        let mut chart = TimelineView::of(
            &mut self.session,
            (&self.timeline.history, &owners),
            size,
            visible,
            subject,
        );
        chart.divergence = self.timeline.divergence;
        if let Some(metrics) = &mut chart.metrics {
            metrics.match_scales(&self.timeline.scales_beside);
        }
        self.timeline.chart.set(charted, ByAddress::new(chart));
        true
    }

    /// Reads the new records into the history of the nodes' states. It begins again when the run's window of records has
    /// moved back, or so far on that the history would grow with the run.
    fn read_timeline(&mut self, grouped_roles: &[u8]) {
        let (edition, start) = (self.session.edition(), self.session.sim().records().start());
        let same =
            grouped_roles.iter().eq(self.timeline.history.state_counts().iter().map(|it| &it.role));
        let is_valid = |(begun, first): (u32, usize)| {
            begun == edition && (first..first + WINDOW as usize).contains(&start)
        };
        if !same || !self.timeline.begun.is_some_and(is_valid) {
            // A node without a transition in the window is in the state that it has at the cursor.
            let now = self.session.frame().nodes.iter().map(|it| it.state).collect();
            let sim = self.session.sim();
            self.timeline.history = Timeline::of(sim.info(), sim.roles(), grouped_roles);
            self.timeline.history.begin(if start == 0 { sim.first_states() } else { now });
            self.timeline.begun = Some((edition, start));
        }
        self.timeline.history.extend(self.session.sim().records());
    }

    /// The roles whose nodes share a lane: those that the stage groups.
    ///
    /// Grouping open lanes leaves the stage more room, in which it may draw the nodes individually again. The lanes do not
    /// follow it back during a run, or the two would alternate forever.
    fn grouped_lanes(&self) -> Vec<u8> {
        let on_stage = self.picture.grouped_roles();
        let current = self.timeline.history.state_counts();
        let is_same_run =
            self.timeline.begun.is_some_and(|(begun, _)| begun == self.session.edition());
        let is_open = self.timeline.visible() != VisiblePart::Steps;

        if is_same_run && is_open && on_stage.len() < current.len() {
            current.iter().map(|group| group.role).collect()
        } else {
            on_stage
        }
    }

    /// Marks on the timeline where the run diverges from the one in the other pane.
    pub fn mark_divergence(&mut self, at: Option<Time>) {
        if self.timeline.divergence != at {
            self.timeline.state.divergence = at;
            self.draw_chart();
        }
    }
}
