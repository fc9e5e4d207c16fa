//! The figure of one saga, orchestrated or choreographed. It has three rows of boxes:
//!
//! ```text
//! [          orchestrator or event bus           ]
//! [book flight]   -> [book hotel]   -> [book car]     the steps
//! [cancel flight] <- [cancel hotel] <-----'           their compensations, if booking the car fails
//! ```
//!
//! A pattern records events in a `Past`, describes the present with `Leg`s and a `Driver`, and calls `Past::draw`.
//! In a label, `|` separates ever shorter forms for narrow screens.

use common::steps::{Picture, broken, idle, pending, settled};
use kernel::prose::list;
use pattern::figure::steps::{Place, Steps};
use pattern::figure::{Chip, Fill, Hue};
use pattern::prelude::*;

const DRIVER_ROW: u16 = 0;
const STEP_ROW: u16 = 1;
const COMPENSATION_ROW: u16 = 2;

/// What the figure remembers of a saga, because no disk has it. A `u8` is a set with one bit for each step.
#[derive(Clone, Default)]
pub(crate) struct Past {
    pub has_begun: bool,
    pub ended: Option<Outcome>,
    pub requested_steps: u8,
    pub requested_compensations: u8,
    /// The steps for which a duplicate request changed nothing.
    pub deduplicated: u8,
    /// The first client that saw the saga half done, and the steps that it saw.
    pub seen: Option<(NodeId, u8)>,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Outcome {
    Completed,
    Cancelled,
}

/// One service's part in a saga, drawn as a column.
pub(crate) struct Leg {
    pub node: NodeId,
    /// The name of the service.
    pub name: &'static str,
    pub step: Action,
    pub compensation: Action,
    /// Whether the service has refused the step.
    pub has_failed: bool,
    pub is_compensatable: bool,
    /// Why the step should not have been compensated, or not yet.
    pub mistake: Option<&'static str>,
}

/// A step or a compensation, drawn as a box.
pub(crate) struct Action {
    pub title: &'static str,
    /// How often it has taken effect. More than once is a violation.
    pub times: u8,
    pub is_running: bool,
    pub detail: String,
}

/// What drives a saga: its orchestrator, or its event bus.
pub(crate) struct Driver {
    pub node: NodeId,
    pub title: String,
    /// Has `Hue::Violation` if the driver has forgotten the saga.
    pub state: Chip,
    pub detail: String,
    /// Why the saga cannot continue, if that is so.
    pub obstacle: Option<String>,
}

/// Why the driver of a saga and a service cannot talk, if that is so: `the s1 service is down`.
pub(crate) fn obstacle<P: Pattern>(
    cluster: &Cluster<P>,
    driver: NodeId,
    to: NodeId,
) -> Option<String> {
    let reason = common::steps::obstacle(cluster, driver, to)?;
    let name = cluster.name(to);
    Some(if to == driver { reason } else { reason.replace(name, &format!("the {name} service")) })
}

fn contains(steps: u8, index: usize) -> bool {
    steps & (1 << index) != 0
}

impl Outcome {
    pub fn new(is_completed: bool) -> Outcome {
        if is_completed { Outcome::Completed } else { Outcome::Cancelled }
    }
}

impl Leg {
    /// Whether others can see the step's effect: it has committed and is not undone.
    pub fn is_visible(&self) -> bool {
        self.step.times > self.compensation.times
    }
}

impl Past {
    /// Records the steps that a client has seen, if they are some but not all of the saga's `length`.
    pub fn see(&mut self, client: NodeId, steps: u8, length: u32) {
        if (1..length).contains(&steps.count_ones()) {
            self.seen.get_or_insert((client, steps));
        }
    }

    /// The picture of a saga. `viewer` is the name of the client in `seen`.
    pub fn draw(&self, saga: &str, legs: &[Leg], driver: &Driver, viewer: &str) -> Picture {
        let (remark, sentence) = match self.violation(saga, legs, driver, viewer) {
            _ if !self.has_begun => {
                (idle("Others see nothing yet"), "No saga has begun yet".into())
            }
            Some((remark, sentence)) => (broken(&remark), sentence),
            None => self.progress(saga, legs, driver),
        };
        let mut boxes = Steps::new(&[""; 3], legs.len() as u16, remark);
        let top = (DRIVER_ROW, None);
        boxes.add(top, driver.node, &driver.title, driver.state.clone(), &driver.detail);

        for (index, leg) in legs.iter().enumerate() {
            self.draw_compensation(&mut boxes, legs, index);

            let here = place(STEP_ROW, index);
            let mut detail = leg.step.detail.clone();
            if contains(self.deduplicated, index) {
                detail.insert_str(0, "duplicate ignored|deduplicated\n");
            }
            boxes.add(here, leg.node, leg.step.title, self.step_state(index, leg), &detail);
            if index > 0 {
                boxes.link(place(STEP_ROW, index - 1), here, contains(self.requested_steps, index));
            }
            if leg.step.is_running {
                boxes.link(top, here, true);
            }
        }
        Picture { steps: boxes, sentence, is_open: self.has_begun && self.ended.is_none() }
    }

    /// Adds the box of one compensation and the arrow that leads to it, if the saga can need that compensation.
    fn draw_compensation(&self, boxes: &mut Steps, legs: &[Leg], index: usize) {
        let is_started = |index: usize| {
            contains(self.requested_compensations, index) || legs[index].compensation.times > 0
        };
        let is_aborted = (0..legs.len()).any(is_started) || self.ended == Some(Outcome::Cancelled);
        // An aborted saga turns back at the last step that it requested. Any other is drawn as if its last step failed.
        let turn = match (0..legs.len()).rfind(|index| contains(self.requested_steps, *index)) {
            Some(reached) if is_aborted => reached,
            _ => legs.len() - 1,
        };
        // The step at the turn needs no compensation, unless it may have taken effect.
        let is_drawn = |index: usize| {
            let is_due = is_aborted && legs[index].step.times > 0;
            is_started(index) || is_due || (index < turn && legs[index].is_compensatable)
        };
        if !is_drawn(index) {
            return;
        }

        let leg = &legs[index];
        let here = place(COMPENSATION_ROW, index);
        let state = self.compensation_state(index, leg);
        boxes.add(here, leg.node, leg.compensation.title, state, &leg.compensation.detail);

        // Compensations run in reverse order, so the arrow from the right is taken only once that step is undone.
        let next = index + 1;
        if next < legs.len() && is_drawn(next) {
            let is_taken = is_started(index) && !legs[next].is_visible();
            boxes.link(place(COMPENSATION_ROW, next), here, is_taken);
        } else {
            let cause = if next == turn { turn } else { index };
            boxes.link(place(STEP_ROW, cause), here, is_started(index));
        }
    }

    fn step_state(&self, index: usize, leg: &Leg) -> Chip {
        let is_given_up = contains(self.requested_compensations, index) || self.ended.is_some();
        match leg.step.times {
            2.. => broken("done twice|twice"),
            _ if leg.step.is_running => pending("running"),
            _ if self.ended == Some(Outcome::Completed) && !leg.is_visible() => broken("missing"),
            1 if leg.is_visible() => settled("done", Hue::Good),
            1 => Chip::new("undone", Hue::Quiet, Fill::Dashed),
            0 if leg.has_failed => settled("failed", Hue::Bad),
            0 if !contains(self.requested_steps, index) => idle("not started|not yet"),
            0 if is_given_up => settled("no response|no reply", Hue::Bad),
            0 => pending("requested|asked"),
        }
    }

    fn compensation_state(&self, index: usize, leg: &Leg) -> Chip {
        if let Some(mistake) = leg.mistake {
            return broken(mistake);
        }
        let is_requested = contains(self.requested_compensations, index);
        let is_left_behind = self.ended == Some(Outcome::Cancelled) && leg.is_visible();
        match leg.compensation.times {
            2.. => broken("done twice|twice"),
            _ if leg.compensation.is_running => pending("running"),
            _ if is_left_behind && is_requested => broken("ran too early|early"),
            _ if is_left_behind => broken("never ran|missing"),
            1 => settled("done", Hue::Good),
            0 if !is_requested => idle("not run"),
            0 if leg.is_visible() => pending("requested|asked"),
            0 => idle("nothing to undo|no-op"),
        }
    }

    /// The remark below the boxes and the caption for the first thing that is wrong with the saga, if anything is.
    fn violation(
        &self,
        saga: &str,
        legs: &[Leg],
        driver: &Driver,
        viewer: &str,
    ) -> Option<(String, String)> {
        let twice = names(legs, &|_, leg| leg.step.times > 1 || leg.compensation.times > 1);
        let visible = names(legs, &|_, leg| leg.is_visible());
        let missing = names(legs, &|_, leg| !leg.is_visible());

        if !twice.is_empty() {
            Some((
                format!("Executed twice: {twice}|Executed twice"),
                format!(
                    "A duplicate of {saga} was not recognised, and took effect again at {twice}"
                ),
            ))
        } else if self.ended == Some(Outcome::Cancelled) && !visible.is_empty() {
            Some((
                format!("Cancelled, but never undone: {visible}|Not undone: {visible}|Not undone"),
                format!(
                    "{saga} has ended as cancelled, but nothing will ever undo its effect at {visible}"
                ),
            ))
        } else if let Some((name, forms)) =
            legs.iter().find_map(|leg| Some((leg.name, leg.mistake?)))
        {
            let mistake = forms.split('|').next()?;
            Some((
                format!("Compensated {mistake}"),
                format!("The {name} step of {saga} was compensated {mistake}"),
            ))
        } else if self.ended == Some(Outcome::Completed) && !missing.is_empty() {
            Some((
                format!("Saga completed without {missing}|Completed with a step missing"),
                format!("{saga} has ended as completed, but has no effect at {missing}"),
            ))
        } else if driver.state.hue == Hue::Violation {
            Some((
                "Half done forever: nobody finishes or undoes it|Half done forever".into(),
                format!("{saga} is forgotten, so it will be neither completed nor compensated"),
            ))
        } else if let Some((_, steps)) = self.seen {
            let seen = names(legs, &|index, _| contains(steps, index));
            Some((
                format!("No isolation: {viewer} saw only {seen}|{viewer} saw a partial saga"),
                format!("{viewer} saw {saga} half done, with only {seen}: a saga has no isolation"),
            ))
        } else {
            None
        }
    }

    /// The remark and the caption for a saga without a violation.
    fn progress(&self, saga: &str, legs: &[Leg], driver: &Driver) -> (Chip, String) {
        match self.ended {
            Some(Outcome::Completed) => (
                settled("Completed: every step is visible", Hue::Good),
                format!("{saga} is complete: every step has committed"),
            ),
            Some(Outcome::Cancelled) => (
                settled("Compensated: no effect remains", Hue::Good),
                format!("{saga} has failed, and every step that it took was compensated"),
            ),
            None => {
                let visible = names(legs, &|_, leg| leg.is_visible());
                let sentence = match &driver.obstacle {
                    Some(why) if visible.is_empty() => format!("{saga} is stalled because {why}"),
                    Some(why) => format!(
                        "{saga} is stalled because {why}; its committed steps ({visible}) are already visible"
                    ),
                    None if self.requested_compensations == 0 => {
                        format!("{saga} is under way; each step is visible as soon as it commits")
                    }
                    None => format!(
                        "A step of {saga} has failed, so the earlier ones are being compensated"
                    ),
                };
                let seen = if visible.is_empty() { "nothing" } else { &visible };
                (pending(&format!("Others see now: {seen}|Others see a partial saga")), sentence)
            }
        }
    }
}

fn place(row: u16, column: usize) -> Place {
    (row, Some(column as u16))
}

/// The services whose legs meet a condition, as a list in words.
fn names(legs: &[Leg], is_listed: &dyn Fn(usize, &Leg) -> bool) -> String {
    let listed = legs.iter().enumerate().filter(|(index, leg)| is_listed(*index, leg));
    list(&collect(listed.map(|(_, leg)| leg.name)))
}
