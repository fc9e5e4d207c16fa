//! What the charts of a design's timeline depend on besides its run: the selection, and the charts in the other pane.

use crate::command::Selection;
use crate::model::Model;
use crate::pane::Pane;
use view::timeline::metrics::Subject;

/// The time for computing the future within one frame, in milliseconds.
const FRAME_MS: f64 = 5.0;

impl Pane {
    /// The selected block or edge of a design, or else the whole system.
    pub fn metrics_subject(&self) -> Subject {
        let subject = self.session.architecture().and_then(|design| match self.selection() {
            Selection::Node(node) => design.block_of(node).map(Subject::Block),
            Selection::Link(a, b) => {
                let (a, b) = (design.block_of(a)?, design.block_of(b)?);
                let edge = design.edge_between(a, b).or_else(|| design.edge_between(b, a));
                edge.map(Subject::Edge).or((a == b).then_some(Subject::Block(a)))
            }
            _ => None,
        });
        subject.unwrap_or_default()
    }
}

impl Model {
    /// Gives the timelines and charts of both panes the same scales; true if one has changed.
    pub fn match_chart_scales(&mut self) -> bool {
        let scales = |pane: &Pane| pane.timeline.chart.metrics.as_ref().map(|it| it.scales());
        let mut all: Vec<_> = self.panes.iter().map(|it| scales(it).unwrap_or_default()).collect();
        all.resize(2, Vec::new());
        let mut horizons = Vec::from_iter(self.panes.iter_mut().map(Pane::follow_horizon));
        horizons.resize(2, None);
        let mut changed = false;
        for (pane, beside) in self.panes.iter_mut().zip(horizons.into_iter().rev()) {
            changed |= std::mem::replace(&mut pane.steps.horizon_beside, beside) != beside;
        }
        for (pane, beside) in self.panes.iter_mut().zip(all.into_iter().rev()) {
            if pane.timeline.scales_beside != beside {
                (pane.timeline.state.scales_beside, changed) = (beside, true);
                pane.draw_chart();
            }
        }
        changed
    }

    /// Whether there is time to compute more of the future of a pane's design.
    pub fn lacks_future(&self) -> bool {
        self.panes.iter().any(|it| wants_future(it, self.playback.is_playing()))
    }

    /// Computes some of it; true if the charts of a pane are complete now.
    pub fn compute_future(&mut self) -> bool {
        let (late, playing) = (self.deadline_after(FRAME_MS), self.playback.is_playing());
        let Some(pane) = self.panes.iter_mut().find(|it| wants_future(it, playing)) else {
            return false;
        };
        pane.session.compute_future();
        while pane.session.lacks_future() && !late() {
            pane.session.compute_future();
        }
        // While the run plays, the charts are drawn with the next frame of it.
        if !playing {
            pane.draw_chart();
            pane.draw_diagram();
        }
        !playing && !pane.session.lacks_future()
    }
}

fn wants_future(pane: &Pane, playing: bool) -> bool {
    pane.session.lacks_future() && !(playing && pane.session.is_dense())
}
