//! Computes the space-time diagram. It is computed again only when the visible range leaves the
//! computed one, or when the run, the size or the lanes change.

use crate::pane::{Pane, figure};
use crate::session::Session;
use crate::shared::ByAddress;
use crate::timeline::highlighted;
use crate::timeline::lanes::{lane_name, names_width};
use crate::timeline::scene::{Highlight, Scene, SceneKey};
use kernel::ids::{Names, NodeId};
use kernel::prose;
use kernel::record::EventKind;
use kernel::time::Time;
use run::Sim;
use std::rc::Rc;
use view::spacetime::cone::{Cone, event_of};
use view::spacetime::{BOTTOM, Diagram, Extent, Label, Source, TOP, picture};
use view::text;
use view::timeline::lane::Periods;
use view::timeline::window::Window;

/// The range that is computed on either side of the visible one, as a share of its length.
const BESIDE: f64 = 0.6;

/// In runs with more records than this, hovering does not show the text of an event, because
/// computing it repeats a part of the run.
const MANY: usize = 200_000;

/// The content of a message is no label if it has more characters than these.
const LONGEST_LABEL: usize = 36;

/// The height of a lane in the diagram of a race, which has room for two labels above each other.
const RACE_LANE: f64 = 38.0;

impl Pane {
    /// Computes the diagram again if that is necessary; true if it has changed.
    pub fn draw_diagram(&mut self) -> bool {
        if !self.timeline.diagram {
            self.timeline.state.highlight = Default::default();
            return std::mem::take(&mut self.timeline.state.scene).is_some();
        }
        let close = self.timeline.close;
        let left = names_width(self.session.frame(), self.timeline.width);
        let right = if self.timeline.width < 700.0 { 16.0 } else { 26.0 };
        let width = self.timeline.width - left - right;
        if width < 40.0 {
            return false;
        }
        let time_range = match &*self.timeline.scene {
            Some(scene) if scene.time_range.covers(&close) => scene.time_range,
            _ => close.widened(BESIDE),
        };
        let is_known = self.session.known_until() > time_range.to;
        let has_discarded = self.session.has_discarded();
        let records = self.session.sim().records();
        let records = match has_discarded {
            true => {
                records.partition_point(|it| it.at <= time_range.to)
                    - records.partition_point(|it| it.at < time_range.from)
            }
            false if is_known => 0,
            false => records.len(),
        };
        let scene_key = SceneKey {
            edition: self.session.edition(),
            visible: close.span().0,
            height: self.diagram_height(),
            wanted: self.wanted_lane(),
            records,
            width,
        };
        let stands = self.timeline.scene.as_ref().is_some_and(|it| it.time_range == time_range);
        let fresh = !stands || !self.timeline.scene.is_for(&scene_key);
        if fresh {
            // A change of the length needs a new layout anyway, so the computed range is centred
            // again.
            let time_range = close.widened(BESIDE);
            let cone = self.cone(&time_range);
            let scene = scene(self, (time_range, scene_key), left, cone.as_ref());
            self.timeline.state.scene.set(scene_key, Some(ByAddress::new(scene)));
        }
        self.light(scene_key) || fresh
    }

    /// A diagram that a story has opened takes no more of the stage than its lanes need.
    fn diagram_height(&self) -> f64 {
        let usual = self.timeline.height(self.timeline.width);
        let needed = (self.names().0.0.len() + 1) as f64 * RACE_LANE + TOP + BOTTOM;
        if self.timeline.is_borrowed { usual.min(needed) } else { usual }
    }

    /// The selected node, which must have a lane if there are more nodes than lanes.
    fn wanted_lane(&self) -> Option<NodeId> {
        let hidden = self.timeline.scene.as_ref().is_none_or(|scene| scene.diagram.hidden > 0);
        self.selection().node().filter(|_| hidden)
    }

    fn cone(&mut self, time_range: &Window) -> Option<Cone> {
        let record = highlighted(&self.timeline.state, self.session.edition())?;
        let sim = self.session.sim();
        let records = sim.records();
        let first = records.partition_point(|record| record.at < time_range.from) as u32;
        let last = records.partition_point(|record| record.at <= time_range.to) as u32;
        (records.start()..records.len())
            .contains(&(record as usize))
            .then(|| Cone::of(records, event_of(records, record), first..last, sim.roles().len()))
    }

    /// Highlights the causes and effects of an event; true if the highlight has changed.
    fn light(&mut self, scene_key: SceneKey) -> bool {
        let edition = self.session.edition();
        let Some(scene) = self.timeline.scene.clone() else { return false };
        let Some(record) = highlighted(&self.timeline.state, edition) else {
            return std::mem::take(&mut self.timeline.state.highlight).is_some();
        };
        let key = (record, scene_key, scene.time_range);
        if self.timeline.highlight.is_for(&key) {
            return false;
        }
        let Some(cone) = self.cone(&scene.time_range) else {
            return std::mem::take(&mut self.timeline.state.highlight).is_some();
        };
        let layers =
            picture::cone(&scene.diagram, source(self.session.sim(), None), &cone, &scene.labels);
        let names = self.names().clone();
        let (place, text) = describe(&mut self.session, &names, &cone);
        let before = before(&mut self.session, &names, &cone);
        let [place, text, before] =
            [place, text, before].map(|it| self.session.frame().labels.substitute(&it));
        let after = match cone.after {
            0 => "no events follow here".to_string(),
            1 => "1 event follows".to_string(),
            n => format!("{} events follow", text::count(n as u64)),
        };
        let highlight = Highlight { layers, place, text, before, after };
        self.timeline.state.highlight.set(key, Some(ByAddress::new(highlight)));
        true
    }
}

fn scene(
    pane: &mut Pane,
    (time_range, scene_key): (Window, SceneKey),
    left: f64,
    cone: Option<&Cone>,
) -> Scene {
    let SceneKey { visible, width, height, wanted, .. } = scene_key;
    let sim = pane.session.sim();
    let room = Extent { time_range, visible, width, height };
    let diagram = Diagram::of(source(sim, wanted), room, cone).with_requests(sim);

    let (labels, known) = (labels(pane, &diagram), pane.session.known_until());
    let frame = Rc::clone(pane.session.frame());
    let name_of = |node| match node {
        Some(node) => lane_name(&frame, node, left),
        None if width < 600.0 => "acts".to_string(),
        None => "actions".to_string(),
    };
    let text = lacking_events(&pane.session, time_range);
    let sim = pane.session.run();
    let owners = figure::owners(&pane.session);
    Scene {
        names: picture::names(&diagram, 4.0, &name_of),
        ground: picture::ground(&diagram, &pane.session.scenario().setup.actions),
        run: picture::run(
            &diagram,
            (&Periods::of(&pane.timeline.history, sim.info(), sim.roles(), &owners), known),
            &labels,
        ),
        text: text.unwrap_or_else(|| {
            picture::omissions(&diagram, "the busiest here, and the selected one")
        }),
        labels,
        width,
        height,
        time_range,
        diagram,
        left,
    }
}

fn source(sim: &dyn Sim, wanted: Option<NodeId>) -> Source<'_> {
    Source { records: sim.records(), info: sim.info(), roles: sim.roles(), wanted }
}

/// The labels of the arrows: the kinds of their messages, and in a race their contents where there is room.
fn labels(pane: &mut Pane, diagram: &Diagram) -> Vec<Label> {
    let (kinds, frame) = (pane.session.info().messages, Rc::clone(pane.session.frame()));
    let range = if pane.timeline.race.is_some() { diagram.range.clone() } else { 0..0 };
    let mut lines = None;
    // A race does not scroll, so its labels must not reach beyond what is visible.
    let computed = Window { from: diagram.scale.from, to: diagram.scale.to };
    let state = &pane.timeline.state;
    let within = if state.is_fitted() { state.close } else { computed };
    diagram.labels(within, |arrow| {
        let lines = lines.get_or_insert_with(|| pane.session.sim().lines(range.clone()));
        let line = lines.iter().find(|it| it.record.0 == arrow.sent);
        let content = line.map(|it| frame.labels.substitute(&it.text));
        let kind = kinds.get(usize::from(arrow.kind)).map(|it| it.name.to_string());
        content.filter(|it| it.chars().count() <= LONGEST_LABEL).into_iter().chain(kind).collect()
    })
}

/// Says so if a run has computed events of a time range and no longer keeps them.
fn lacking_events(session: &Session, time_range: Window) -> Option<String> {
    let (first, last) = session.kept_events()?;
    let lacks_later = last < time_range.from && time_range.from < session.known_until();
    (time_range.from < first && first > Time::ZERO || lacks_later).then(|| {
        let (first, last) = (text::clock(first), text::clock(last));
        format!(
            "Only the events from {first} to {last} are in memory: move the cursor to see others."
        )
    })
}

/// Describes an event: its place, its time, what triggered it, and its most important effect.
fn describe(session: &mut Session, names: &Names, cone: &Cone) -> (String, String) {
    let event = cone.event.clone();
    let records = session.sim().records();
    let record = records[event.start as usize];
    let all = records.range(event.start as usize..event.end as usize);
    let sent = all.filter(|it| matches!(it.what, EventKind::Sent { .. })).count();
    let weighty = |record: &kernel::record::Record| {
        matches!(
            record.what,
            EventKind::Moved { .. }
                | EventKind::Violated(_)
                | EventKind::Completed(_)
                | EventKind::Crashed
        )
    };
    let rest: Vec<u32> = (event.start + 1..event.end)
        .filter(|id| records.get(*id as usize).is_some_and(weighty))
        .take(3)
        .collect();
    let many = records.len() > MANY;
    let who = match record.what {
        EventKind::Acted(_) => "action",
        _ => names.of(record.node),
    };
    let place = format!("{who}, {}", text::clock(record.at));
    if many {
        return (place, String::new());
    }
    let lines = session.sim().lines(event.start..event.end.min(event.start + 64));
    let line = |id: u32| lines.get((id - event.start) as usize).cloned();
    let mut text = match (line(event.start), record.what) {
        (Some(line), EventKind::Sent { .. } | EventKind::Delivered { .. }) => {
            format!("{}: {}", line.place, line.text)
        }
        (Some(line), _) => line.text,
        (None, _) => String::new(),
    };
    for line in rest.into_iter().filter_map(line) {
        text = format!("{text}; {}", line.text);
    }
    match sent {
        0 => {}
        1 if matches!(record.what, EventKind::Sent { .. }) => {}
        1 => text.push_str("; sends a message"),
        n => text = format!("{text}; sends {n} messages"),
    }
    (place, text)
}

/// Describes the causes of an event: how many there are, and the first one.
fn before(session: &mut Session, names: &Names, cone: &Cone) -> String {
    let more = if cone.reaches_back { " and more before" } else { "" };
    let led = match cone.before {
        0 if cone.reaches_back => "its causes are earlier".to_string(),
        0 => "nothing led here".to_string(),
        n => format!("{} led here{more}", prose::count(n, "event")),
    };
    let timers = session.info().timers;
    let records = session.sim().records();
    let own = records.get(cone.event.start as usize);
    if own.is_some_and(|record| sets_off(record.what)) {
        return led;
    }
    let line = cone.line().iter().rev().filter_map(|id| records.get(*id as usize));
    let Some(origin) = line.clone().find(|record| sets_off(record.what)) else { return led };
    let by = match origin.what {
        EventKind::Expired { kind } => {
            let timer = timers.get(usize::from(kind)).map_or("a timer", |it| it.name);
            format!("{timer} of {}", names.of(origin.node))
        }
        EventKind::Invoked(_) => format!("a request of {}", names.of(origin.node)),
        _ => "an action on the cluster".to_string(),
    };
    format!("{led}, triggered by {by} at {}", text::clock(origin.at))
}

/// Whether an event starts a chain of causes: an action or a timer, for example.
fn sets_off(what: EventKind) -> bool {
    matches!(what, EventKind::Expired { .. } | EventKind::Acted(_) | EventKind::Invoked(_))
}
