//! The timeline of a run: lanes of nodes or the charts of a design, faults, other branches, and markers.

use crate::session::Session;
use crate::stage::Stage;
use crate::timeline::branches;
use crate::timeline::lanes::{
    Lane, LaneSource, LaneStack, group_height, is_narrow, names_width, pitch,
};
use crate::timeline::marks::{MarkerText, SIZE, words};
use kernel::action::Timed;
use kernel::ids::Names;
use kernel::time::Time;
use view::drawing::Element;
use view::drawing::colours::Owners;
use view::geometry::{Point, Rect};
use view::narration::Narrator;
use view::stage::impairments::ImpairmentKind;
use view::stage::verdict::{Severity, term};
use view::timeline::branches::{BranchLane, branch_lanes};
use view::timeline::impaired::{ImpairedPeriod, ImpairedPeriods};
use view::timeline::markers::{MarkedEvent, MarkedKind, Marker};
use view::timeline::metrics::{self, Metrics, Subject};
use view::timeline::scale::{Scale, Tick};
use view::timeline::window::Window;
use view::timeline::{LinkFault, MomentKind, Timeline, markers};
use view::{text, timeline};

/// The part of a run that the timeline shows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum VisiblePart {
    /// The whole run.
    Whole,
    /// A time range.
    Range(Window),
    /// The steps of the whole run, on one line.
    Steps,
    /// The whole run without lanes, above a space-time diagram.
    Slim,
}

/// The timeline of a run, computed for a width.
#[derive(Debug)]
pub struct TimelineView {
    /// Converts between times and x coordinates.
    pub scale: Scale,
    /// The time at which the run diverges from the one in the other pane.
    pub divergence: Option<Time>,
    /// The lanes, from the top.
    pub lanes: Vec<Lane>,
    /// The states in the lanes.
    pub bars: Vec<Element>,
    /// The charts that a design has instead.
    pub metrics: Option<Metrics>,
    /// The time ranges with network faults.
    pub link_faults: Vec<LinkFault>,
    /// The impairments of nodes: the lane, the kind, and the x coordinates of start and end.
    pub impairments: Vec<(usize, ImpairmentKind, f64, f64)>,
    /// The other branches.
    pub branches: Vec<BranchLane>,
    /// The markers of actions, notes and violations, with descriptions.
    pub marks: Vec<(Marker, MarkerText)>,
    /// The times on the axis.
    pub ticks: Vec<Tick>,
    /// The height of a node's lane in pixels.
    pub pitch: f64,
    /// The scale of the overview above the lanes, if they show only a part of the run.
    pub overview: Option<Scale>,
    /// The y coordinate at which the lanes begin.
    pub top: f64,
    /// The y coordinate at which the lanes end.
    pub floor: f64,
    /// Whether there are no lanes.
    pub slim: bool,
}

/// The height above the lanes, for markers and the handle of the cursor.
pub const TOP: f64 = 24.0;

/// The height of the overview of the whole run, if the lanes show only a part of it.
pub const OVERVIEW: f64 = 14.0;

/// The height of a timeline without lanes.
pub const SLIM: f64 = 8.0;

/// The height of the folded timeline.
pub const TRACK: f64 = 44.0;

/// The height of the axis below the lanes.
pub const BOTTOM: f64 = 18.0;

/// The height of what the page has above and below the timeline besides the picture on the stage: the bar, the buttons
/// for time, and the lines around the picture.
const AROUND: f64 = 190.0;

/// The height that the lanes or the charts get in any case.
const LEAST: f64 = 112.0;

impl TimelineView {
    /// An empty timeline.
    pub fn empty() -> TimelineView {
        TimelineView {
            scale: Scale { from: Time::ZERO, to: Time::ZERO, left: 0.0, right: 1.0 },
            divergence: None,
            lanes: Vec::new(),
            bars: Vec::new(),
            metrics: None,
            link_faults: Vec::new(),
            impairments: Vec::new(),
            branches: Vec::new(),
            marks: Vec::new(),
            ticks: Vec::new(),
            pitch: 0.0,
            overview: None,
            top: TOP,
            floor: TOP,
            slim: false,
        }
    }

    /// The timeline of the computed part of a session's run, in a window of this width and height. The charts of a design
    /// are about `subject`.
    pub fn of(
        session: &mut Session,
        (timeline, owners): (&Timeline, &Owners),
        (width, page_height): (f64, f64),
        visible: VisiblePart,
        subject: Subject,
    ) -> TimelineView {
        let narrow = is_narrow(width);
        let scale = scale(session, width, visible);
        if visible == VisiblePart::Steps {
            return TimelineView { scale, ..TimelineView::empty() };
        }
        let until = session.scenario().until;
        let whole = Scale { from: Time::ZERO, to: until, ..scale };
        let slim = visible == VisiblePart::Slim;
        let overview = matches!(visible, VisiblePart::Range(_)).then_some(whole);
        let top = TOP + if overview.is_some() { OVERVIEW } else { 0.0 };
        let room = room(session, page_height);
        let design = session.architecture().cloned().filter(|_| !slim);
        let has_lanes = !slim && design.is_none();
        let metrics = design.map(|design| {
            let area =
                Rect { left: 0.0, top, right: width, bottom: top + room.min(metrics::HEIGHT) };
            Metrics::of(&design, session.sim().samples(), subject, scale, area)
        });
        let end = session.known_until();
        let mut stack = LaneStack::below(top);
        if has_lanes {
            let source = LaneSource {
                frame: session.frame(),
                info: session.info(),
                timeline,
                owners,
                scale,
                end,
            };
            stack.fill(&source, narrow, room);
        }
        let LaneStack { lanes, bars, pitch, floor } = stack;
        let floor =
            if slim { top + SLIM } else { metrics.as_ref().map_or(floor, |it| it.area.bottom) };
        let clocks = ImpairedPeriods::of_clocks(actions(session));
        let impairment = |it: &ImpairedPeriod| {
            let to = it.to.map_or(scale.x(end.min(until)), |to| scale.x(to));
            let own = |lane: &Lane| lane.node == Some(it.node);
            let (from, to) = (scale.x(it.from).max(scale.left), to.min(scale.right));
            (from <= to).then_some(())?;
            Some((lanes.iter().position(own)?, it.kind, from, to))
        };
        let impairments =
            timeline.impairments().iter().chain(clocks.all()).filter_map(impairment).collect();
        TimelineView {
            marks: marks(session, timeline, &scale),
            link_faults: timeline::link_faults(actions(session)),
            branches: branch_lanes(session.document(), session.branch()),
            ticks: scale.ticks(if narrow { 70.0 } else { 110.0 }),
            impairments,
            lanes,
            bars,
            metrics,
            pitch,
            scale,
            overview,
            floor,
            slim,
            top,
            divergence: None,
        }
    }

    /// The time at which the run diverges from the one in the other pane, if it is visible.
    pub fn visible_divergence(&self) -> Option<Time> {
        self.divergence.filter(|at| *at >= self.scale.from && *at <= self.scale.to)
    }

    /// The y coordinates at which the lanes begin and end.
    pub fn between(&self) -> (f64, f64) {
        (self.top - 2.0, self.floor + 3.0)
    }

    /// The y coordinate for a line of text about the lane at `y`.
    pub fn above(&self, y: f64) -> f64 {
        if let Some(chart) = self.metrics.as_ref().and_then(|it| it.chart_at(y)) {
            return chart.area.top - 21.0;
        }
        let top = self.lanes.iter().find(|it| y < it.top + it.height).map_or(self.top, |it| it.top);
        if top < self.top + 20.0 { top + self.pitch + 3.0 } else { top - 21.0 }
    }

    /// Describes the time at a point, and the state of the node or the value of the chart that is there.
    pub fn describe_at(&self, at: Point) -> Option<String> {
        if at.x < self.scale.left - 2.0 || at.x > self.scale.right + 2.0 || at.y < self.top - 2.0 {
            return None;
        }
        let clock = text::clock(self.scale.at(at.x));
        if let Some(chart) = self.metrics.as_ref().and_then(|it| it.chart_at(at.y))
            && let Some(value) = chart.text_at(self.scale.at(at.x))
        {
            return Some(format!("{clock}  {} {value}", chart.name));
        }
        let lane = self.lanes.iter().find(|it| it.top <= at.y && at.y < it.top + it.height);
        let Some(Lane { name, periods, .. }) = lane else { return Some(clock) };
        let there = periods.iter().find(|period| period.from <= at.x && at.x <= period.to);
        let Some(period) = there else { return Some(clock) };
        Some(format!("{clock}  {name} {}", text::words(period.name)))
    }

    /// The total height in pixels.
    pub fn height(&self) -> f64 {
        self.floor + branches::height(self.branches.len()) + BOTTOM
    }
}

/// The total height that the timeline of a session will have, with these roles as node groups.
pub fn expected_height(
    session: &Session,
    grouped_roles: &[u8],
    (width, page_height): (f64, f64),
    visible: VisiblePart,
) -> f64 {
    if visible == VisiblePart::Steps {
        return TRACK;
    }
    let nodes = session.frame().nodes.iter();
    let alone = nodes.filter(|node| !grouped_roles.contains(&node.role)).count();
    let room = room(session, page_height);
    let pitch = pitch((alone, grouped_roles.len()), is_narrow(width), room);
    let lanes = match session.stage() {
        Stage::Design => room.min(metrics::HEIGHT),
        Stage::Cluster => alone as f64 * pitch + grouped_roles.len() as f64 * group_height(pitch),
    };
    TOP + lanes + branches::height(session.document().branches.len()) + BOTTOM
}

/// The maximum height of the lanes or the charts, so that the picture on the stage keeps half of the window.
fn room(session: &Session, page_height: f64) -> f64 {
    let branches = branches::height(session.document().branches.len());
    (page_height / 2.0 - AROUND - TOP - branches - BOTTOM).floor().max(LEAST)
}

/// The time axis of a timeline.
pub fn scale(session: &Session, width: f64, visible: VisiblePart) -> Scale {
    let has_charts = session.stage().is_design() && visible != VisiblePart::Slim;
    let left = match has_charts {
        true if width < 3.0 * metrics::LABELS => 8.0,
        true => metrics::LABELS,
        false => names_width(session.frame(), width),
    };
    let right = (width - if is_narrow(width) { 16.0 } else { 26.0 }).max(left + 1.0);
    match visible {
        VisiblePart::Range(part) => Scale { from: part.from, to: part.to, left, right },
        VisiblePart::Whole | VisiblePart::Steps | VisiblePart::Slim => {
            Scale { from: Time::ZERO, to: session.scenario().until, left, right }
        }
    }
}

/// The markers of actions, notes and verdicts, with descriptions.
fn marks(session: &Session, timeline: &Timeline, scale: &Scale) -> Vec<(Marker, MarkerText)> {
    let (scenario, frame) = (session.scenario(), session.frame());
    let names = Names(frame.nodes.iter().map(|node| node.name.clone()).collect());
    let idle = session.idle();
    let narrator = Narrator::of(scenario, &names);
    let describe = |what: MarkedKind| match what {
        MarkedKind::Note(index) => {
            scenario.notes.get(index).map_or(String::new(), |it| it.text.clone())
        }
        MarkedKind::Action(index) => {
            let action = actions(session).get(index);
            let text = action.map_or(String::new(), |timed| narrator.action(timed));
            match idle.iter().find(|it| it.index == index) {
                Some(idle) => format!("{text} (no effect: {})", idle.why),
                None => text,
            }
        }
        MarkedKind::Verdict(severity, index) => {
            let result = session.assessments().get(usize::from(index));
            let name = result.map_or("the state diagram", |result| result.property.name);
            let is_weak = result.is_some_and(|result| result.is_weak_configuration);
            format!("{}: {name}", term(severity, is_weak))
        }
    };
    let notes = scenario.notes.iter().enumerate();
    let notes = notes.map(|(index, it)| MarkedEvent { at: it.at, what: MarkedKind::Note(index) });
    // Also those that the run has not reached, so that a link shows what is coming.
    let acted = actions(session).iter().enumerate();
    let acted = acted.map(|(index, it)| MarkedEvent { at: it.at, what: MarkedKind::Action(index) });
    let happened = timeline.moments().iter().filter_map(|it| {
        let what = match it.kind {
            MomentKind::Violated(index) => {
                let property = frame.properties.get(usize::from(index));
                let severity = property.map_or(Severity::Violated, Severity::of_violation);
                MarkedKind::Verdict(severity, index)
            }
            // The lanes show state changes, and all actions are marked below.
            MomentKind::Moved(..) | MomentKind::Acted(_) => return None,
        };
        Some(MarkedEvent { at: it.at, what })
    });
    let broken = session.unrecorded_verdicts().map(|(index, at, severity)| {
        let what = MarkedKind::Verdict(severity, index as u8);
        MarkedEvent { at, what }
    });
    let marks =
        markers::markers(notes.chain(acted).chain(happened).chain(broken).collect(), scale, SIZE);
    let fault_model = session.run().fault_model();
    let is_fault = |spot: &MarkedEvent| match spot.what {
        MarkedKind::Action(index) => {
            !run::faults::is_request(&actions(session)[index].action, &fault_model)
        }
        MarkedKind::Note(_) | MarkedKind::Verdict(..) => false,
    };
    let described = |it: Marker| {
        let label =
            MarkerText { words: words(&it, describe), has_fault: it.spots.iter().any(is_fault) };
        (it, label)
    };
    marks.into_iter().map(described).collect()
}

fn actions(session: &Session) -> &[Timed] {
    &session.scenario().setup.actions
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::session_at;

    #[test]
    fn the_marker_of_an_action_without_effect_says_so() {
        let text = "faultline 1\npattern raft clients=0\nseed 1\nat 0.5s crash n1\nat 1s crash n1\nuntil 2s\n";
        let mut session = session_at(text, Time(2_000_000));
        let mut timeline = Timeline::new(5);
        timeline.extend(session.sim().records());
        let view = TimelineView::of(
            &mut session,
            (&timeline, &Owners::default()),
            (1_000.0, 800.0),
            VisiblePart::Whole,
            Subject::System,
        );
        let told: Vec<&str> = view.marks.iter().map(|(_, it)| it.words.as_str()).collect();
        let idle = "1.000 s: n1 crashes (no effect: n1 is already down)";
        assert_eq!(told, ["0.500 s: n1 crashes", idle]);
    }
}
