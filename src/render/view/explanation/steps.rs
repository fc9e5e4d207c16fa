//! Each step of a story as an event: a clause, and the place of its number.

use super::messages::Wording;
use super::{Event, Kind, Place};
use crate::narration::Narrator;
use crate::text::mentions;
use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::prose;
use kernel::record::EventKind;
use kernel::time::Duration;
use observer::Story;
use observer::story::{Step, StepKind, is_client};
use pattern::ledger::{Failures, Outcome};
use run::faults::{self, Episode, Target};

/// A recovery within this time is told with “then”, and a later one with its delay.
const PROMPT: Duration = Duration::millis(500);

pub(super) struct Teller<'a> {
    pub story: &'a Story,
    pub narrator: Narrator<'a>,
    pub wording: Wording<'a>,
}

impl Teller<'_> {
    pub fn event(&self, step: &Step) -> Option<Event> {
        let (story, sim) = (self.story, self.wording.sim);
        let event =
            |kind, sentence: String, place| Some(Event::new(step.at, kind, sentence, place));
        let unplaced = |kind, sentence: &str| event(kind, sentence.into(), Place::Nowhere);
        let at_node = |node: NodeId| Place::Nodes(vec![node]);
        match &step.kind {
            StepKind::Faults(begun, length) => {
                let nodes = Vec::from_iter(begun.iter().flat_map(|episode| episode.struck(sim)));
                let sentence = match length.map(prose::duration) {
                    None => self.actions(step, begun),
                    Some(length)
                        if begun.iter().all(|episode| episode.kind == faults::Kind::Down) =>
                    {
                        format!("{} down for {length}", self.narrator.are(&nodes))
                    }
                    Some(length) => format!("{} for {length}", self.actions(step, begun)),
                };
                event(Kind::Fault, sentence, self.place(begun))
            }
            StepKind::Repairs(ended) => {
                // “The network heals” names no node.
                let place = if ended[0].target == Target::Network {
                    Place::Nowhere
                } else {
                    self.place(ended)
                };
                event(Kind::Repair, self.actions(step, ended), place)
            }
            StepKind::Message(message) => self.wording.message(*message, step.at, story.faults()),
            StepKind::Change(record) => self.wording.change(*record, None),
            StepKind::Timeout(record) => {
                let expiry = self.wording.past.get(*record)?;
                let EventKind::Expired { kind } = expiry.what else { return None };
                let timer = sim.info().timers[usize::from(kind)].name;
                let noun = if timer.ends_with("timeout") { "" } else { " timer" };
                let sentence = format!(
                    "the {timer}{noun} expires at {}",
                    sim.labels().nouns().of(expiry.node)
                );
                event(Kind::Protocol, sentence, at_node(expiry.node))
            }
            StepKind::Result(record) => event(
                Kind::Protocol,
                story.result_step(sim),
                at_node(self.wording.past.get(*record)?.node),
            ),
            StepKind::Safeguard(act) => self.event(act),
            StepKind::Violation => {
                let broken = story.violated()?;
                let sentence = story.result_step(sim);
                // A check that names no node only gives the one at which it has run.
                let mut nodes = broken.nodes.clone();
                nodes.retain(|node| mentions(&sentence, sim.labels().of(*node)));
                let place = if nodes.is_empty() { Place::Nowhere } else { Place::Nodes(nodes) };
                event(Kind::Harm, sentence, place)
            }
            StepKind::FirstFailure(Failures {
                first_client,
                first_outcome,
                first_wanted,
                first_event,
                ..
            }) => {
                let ending = match first_outcome {
                    Outcome::Rejected => "is rejected".into(),
                    Outcome::Degraded => "gets a fallback".into(),
                    _ if first_event.at == *first_wanted => "fails".into(),
                    _ => format!(
                        "fails after {}",
                        prose::duration(first_event.at.since(*first_wanted))
                    ),
                };
                event(
                    Kind::Failure,
                    format!("{} {ending}", self.request(*first_client)),
                    at_node(*first_client),
                )
            }
            StepKind::Hanging(client) => event(
                Kind::Failure,
                format!("{} is overdue", self.request(*client)),
                at_node(*client),
            ),
            StepKind::Unserved => unplaced(Kind::Failure, "requests wait, and none succeeds"),
            StepKind::Leaderless => unplaced(Kind::Failure, "there is no leader"),
            StepKind::Stalled(noun) => {
                unplaced(Kind::Failure, &format!("{} pile up", prose::plural(noun)))
            }
            StepKind::Lagging(replica) => event(
                Kind::Failure,
                format!("{} falls behind", sim.labels().nouns().of(*replica)),
                at_node(*replica),
            ),
            StepKind::Served => unplaced(Kind::Protocol, "requests still succeed"),
            StepKind::ServedAgain { do_succeed } => {
                let verb = if *do_succeed { "succeed" } else { "are served" };
                unplaced(Kind::Repair, &format!("requests {verb} again"))
            }
            StepKind::BreakerCloses => unplaced(Kind::Repair, "the circuit breaker closes"),
            StepKind::Drained => unplaced(Kind::Repair, "the backlog begins to shrink"),
            StepKind::CaughtUp => unplaced(Kind::Repair, "all replicas have caught up"),
            StepKind::Recovery(parts) => self.recovery(parts),
        }
    }

    /// A server that makes requests does so for users, who have no node.
    fn request(&self, client: NodeId) -> String {
        let sim = self.wording.sim;
        let is_server = !is_client(sim, client) && sim.language().is_none();
        format!(
            "a request {} {}",
            if is_server { "at" } else { "from" },
            sim.labels().nouns().of(client)
        )
    }

    /// `n0 restarts, and 2 s later requests succeed again`.
    fn recovery(&self, parts: &[Step]) -> Option<Event> {
        let mut whole = self.event(&parts[0])?;
        let named = match (&whole.place, parts) {
            (Place::Nodes(nodes), [_, Step { kind: StepKind::Change(_), .. }, ..])
                if nodes.len() == 1 =>
            {
                Some(nodes[0])
            }
            _ => None,
        };
        let events = parts[1..].iter().filter_map(|part| match part.kind {
            StepKind::Change(record) => self.wording.change(record, named),
            _ => self.event(part),
        });
        let mut previous = whole.at;
        for (later, is_last) in events.zip((2..).map(|count| count == parts.len())) {
            let pause = later.at.since(std::mem::replace(&mut previous, later.at));
            let when = if pause < PROMPT {
                "then".into()
            } else {
                format!("{} later", prose::duration(pause))
            };
            whole.sentence +=
                &format!(", {}{when} {}", if is_last { "and " } else { "" }, later.sentence);
            if whole.place == Place::Nowhere {
                whole.place = later.place;
            }
        }
        Some(whole)
    }

    /// The actions with which some episodes begin or end at the time of a step.
    fn actions(&self, step: &Step, episodes: &[Episode]) -> String {
        let sim = self.wording.sim;
        let do_begin = episodes[0].from == step.at;

        // The state that an input causes says more than the word of the input.
        if let faults::Kind::Condition(state) = episodes[0].kind
            && episodes.iter().all(|episode| episode.kind == episodes[0].kind)
            && sim.language().is_none()
        {
            let nodes: Vec<NodeId> =
                episodes.iter().flat_map(|episode| episode.struck(sim)).collect();
            let when = if do_begin { "now" } else { "no longer" };
            return format!(
                "{} {} {when} {state}",
                sim.labels().list(&nodes),
                prose::agree(nodes.len(), "is", "are")
            );
        }

        // A partition that replaces another one is told by the nodes that it adds, or that it takes back.
        let is_partition =
            |timed: &Timed| timed.at == step.at && matches!(timed.action, Action::Partition(_));
        let fault = self
            .story
            .faults()
            .iter()
            .find(|fault| fault.episodes == episodes && !fault.cut_off.is_empty());
        match fault {
            Some(fault) if do_begin && fault.cut_off != episodes[0].cut_off(sim) => {
                return format!("{} cut off too", self.narrator.are(&fault.cut_off));
            }
            Some(fault) if !do_begin && sim.actions().iter().any(is_partition) => {
                return format!("{} back with the others", self.narrator.are(&fault.cut_off));
            }
            _ => {}
        }

        let model = sim.fault_model();
        let is_meant = |(index, timed): &(usize, &Timed)| match do_begin {
            true => episodes.iter().any(|episode| episode.action == *index),
            // A link that gets its usual latency back has only been given another one.
            false => {
                let is_repair =
                    !faults::is_fault(timed, &model) || matches!(timed.action, Action::Shape(..));
                timed.at == step.at && is_repair && !faults::is_request(&timed.action, &model)
            }
        };
        let mut actions: Vec<Timed> = sim
            .actions()
            .iter()
            .enumerate()
            .filter(is_meant)
            .map(|(_, timed)| timed.clone())
            .collect();
        actions.dedup_by(|later, earlier| absorb(&mut earlier.action, &later.action));
        match &actions[..] {
            [] => "the fault ends".into(),
            _ => prose::list_at_most(&self.narrator.clauses(&actions), 3),
        }
    }

    fn place(&self, episodes: &[Episode]) -> Place {
        let sim = self.wording.sim;
        match (episodes[0].target, episodes[0].until) {
            (Target::Network, None) => Place::Partition,
            (Target::Link(..), _) => Place::Nowhere,
            (Target::Network, _) => {
                let fault = self.story.faults().iter().find(|fault| fault.episodes == episodes);
                Place::Nodes(
                    fault.map_or_else(|| episodes[0].cut_off(sim), |fault| fault.cut_off.clone()),
                )
            }
            _ => Place::Nodes(episodes.iter().flat_map(|episode| episode.struck(sim)).collect()),
        }
    }
}

/// Adds the nodes of an action to an earlier one that does the same, so that they share a verb.
fn absorb(earlier: &mut Action, later: &Action) -> bool {
    match (earlier, later) {
        (Action::Crash(nodes), Action::Crash(more))
        | (Action::Restart(nodes), Action::Restart(more))
        | (Action::Pause(nodes), Action::Pause(more))
        | (Action::Resume(nodes), Action::Resume(more)) => nodes.extend(more),
        _ => return false,
    }
    true
}
