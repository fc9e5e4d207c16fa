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
        let needs = |pane: &mut Pane| {
            let scales = pane.timeline.chart.metrics.as_ref().map(|it| it.scales());
            (scales.unwrap_or_default(), pane.session.scenario().until, pane.follow_horizon())
        };
        let mut all = Vec::from_iter(self.panes.iter_mut().map(needs));
        all.resize(2, Default::default());
        let mut changed = false;
        for (pane, (scales, end, horizon)) in self.panes.iter_mut().zip(all.into_iter().rev()) {
            changed |= std::mem::replace(&mut pane.steps.horizon_beside, horizon) != horizon;
            let state = &mut pane.timeline.state;
            if (&state.scales_beside, state.end_beside) != (&scales, end) {
                (state.scales_beside, state.end_beside, changed) = (scales, end, true);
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
