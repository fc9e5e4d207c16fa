//! The numbered list: the steps of a [`Story`] as sentences. The page, pictures, slides and `faultline run` all show it
//! for a pattern. A design shows one request instead, and these steps only frame that in a terminal and in Present.
//!
//! A two-phase commit whose coordinator is cut off at the worst moment gives:
//!
//! ```text
//! 1 The coordinator is cut off.
//! 2 The coordinator tells stock and payments to commit T7, but the messages are lost.
//! 3 Stock and payments are blocked because they cannot decide alone.
//! 4 The network heals, and then requests succeed again.
//! ```
//!
//! Nothing here knows any geometry: [`crate::arrows`] puts the numbers on the stage.

mod messages;
mod steps;
mod texts;

use crate::cluster::state;
use crate::drawing::Colour;
use crate::narration::Narrator;
use kernel::ids::{MessageId, NodeId, RecordId};
use kernel::record::Loss;
use kernel::time::Time;
use messages::Wording;
use observer::Story;
use observer::story::sentences::Sentences;
use pattern::declare::Tone;
use run::Sim;
use scenario::Scenario;
use steps::Teller;
use texts::Texts;

/// The most events in a list.
pub const EVENTS_MAX: usize = observer::story::STEPS_MAX;

/// A larger cluster is drawn as groups, which never recede.
const RECEDING_NODES_MAX: usize = 32;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Explanation {
    /// In order of time. The first has the number 1.
    pub events: Vec<Event>,
    /// The nodes that had no part in it.
    pub bystanders: Vec<NodeId>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    pub at: Time,
    pub kind: Kind,
    /// With the labels of nodes, a capital and a full stop.
    pub sentence: String,
    pub place: Place,
    /// Whether the faults have been repaired since, so that its marks fade.
    pub is_past: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Fault,
    Repair,
    /// A message is lost, or calls fail.
    Failure,
    /// A property is broken.
    Harm,
    /// Anything else that nodes do.
    Protocol,
}

/// Where the number of an event belongs on a cluster. A design's diagram has the numbers of its request instead.
#[derive(Clone, Debug, PartialEq)]
pub enum Place {
    /// A message, a broadcast, or the responses to one. There is at least one.
    Arrows(Vec<Arrow>),
    Nodes(Vec<NodeId>),
    /// The partition that is still in force.
    Partition,
    Nowhere,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Arrow {
    pub id: MessageId,
    pub kind: &'static str,
    pub loss: Option<Loss>,
    /// The record of its delivery or loss, or of its sending if a paused node has not received it.
    pub end: RecordId,
}

/// What is expensive to find again. It must be new, or come from the same run.
#[derive(Default)]
pub struct Cache {
    sentences: Option<Sentences>,
    texts: Texts,
}

impl Event {
    pub fn new(at: Time, kind: Kind, sentence: String, place: Place) -> Event {
        Event { at, kind, sentence, place, is_past: false }
    }

    /// Nothing is green, because a successful response is often the very harm.
    pub fn colour(&self) -> Colour {
        match self.kind {
            Kind::Harm => Colour::Violation,
            _ if self.is_past => Colour::Quiet,
            Kind::Fault | Kind::Failure => Colour::Fault,
            Kind::Repair => Colour::Quiet,
            Kind::Protocol => Colour::Busy,
        }
    }

    pub fn arrows(&self) -> &[Arrow] {
        match &self.place {
            Place::Arrows(arrows) => arrows,
            _ => &[],
        }
    }

    fn involves(&self, node: NodeId) -> bool {
        matches!(&self.place, Place::Nodes(nodes) if nodes.contains(&node))
            || self.arrows().iter().any(|arrow| arrow.id.from == node || arrow.id.to == node)
    }
}

/// The list of a pattern's or a design's story.
pub fn explain(
    scenario: &Scenario,
    sim: &dyn Sim,
    story: &Story,
    cache: &mut Cache,
) -> Explanation {
    if sim.language().is_none() {
        return of_pattern(sim, story, cache);
    }
    let events = told(sim, story, Narrator::of(scenario, sim.labels().nouns()), cache);
    Explanation { events: finished(sim, story, events), bystanders: Vec::new() }
}

pub(crate) fn of_pattern(sim: &dyn Sim, story: &Story, cache: &mut Cache) -> Explanation {
    let mut events = told(sim, story, Narrator::of_pattern(sim), cache);

    // The message that the user has dropped tells that fault better than the action does.
    if events.iter().flat_map(Event::arrows).any(|arrow| arrow.loss == Some(Loss::Dropped)) {
        let is_drop = |at| {
            sim.actions().iter().all(|timed| {
                timed.at != at || matches!(timed.action, kernel::action::Action::Drop(_))
            })
        };
        events.retain(|event| event.kind != Kind::Fault || !is_drop(event.at));
    }
    let events = finished(sim, story, events);
    Explanation { bystanders: bystanders(sim, &events, story), events }
}

fn told(sim: &dyn Sim, story: &Story, narrator: Narrator, cache: &mut Cache) -> Vec<Event> {
    let sentences = cache.sentences.get_or_insert_with(|| Sentences::of(sim.info()));
    let steps = story.steps(sim, sentences);
    let teller =
        Teller { story, narrator, wording: Wording::new(sim, sentences, &steps, &mut cache.texts) };

    // The equal responses to a broadcast are several steps, but one event.
    let mut events: Vec<Event> = Vec::new();
    for event in steps.iter().filter_map(|step| teller.event(step)) {
        let is_told =
            |known: &Event| event.arrows().iter().any(|arrow| known.arrows().contains(arrow));
        if !events.iter().any(is_told) {
            events.push(event);
        }
    }
    events
}

/// Makes sentences of clauses.
fn finished(sim: &dyn Sim, story: &Story, mut events: Vec<Event>) -> Vec<Event> {
    for event in &mut events {
        event.sentence = sim.labels().capital(&event.sentence) + ".";
        event.is_past = story.is_over();
    }
    events
}

/// A node has a part without an event too: by its state, by being cut off, or by a broken property.
fn bystanders(sim: &dyn Sim, events: &[Event], story: &Story) -> Vec<NodeId> {
    let has_trouble = story.broken.is_some() || !story.faults().is_empty();
    let has_arrows = events.iter().any(|event| !event.arrows().is_empty());
    if !has_trouble || story.is_over() || !has_arrows || sim.roles().len() > RECEDING_NODES_MAX {
        return Vec::new();
    }

    let frame = sim.frame();
    let is_bystander = |id: &NodeId| {
        let node = sim.node(*id);
        let tone = state::tone(&sim.info().roles[usize::from(node.role)], &node);
        matches!(tone, Tone::Quiet | Tone::Good)
            && !run::frame::is_cut_off(&frame, *id)
            && !events.iter().any(|event| event.involves(*id))
            && story.broken.as_ref().is_none_or(|broken| !broken.nodes.contains(id))
    };
    sim.names().ids().filter(is_bystander).collect()
}
