//! The injected faults of a scenario: which actions belong together, whom they hit, and when they end.
//!
//! Up to 24 runs with fewer faults find those without which the promise does not break by about the same time; the
//! chain names two of them, and the JSON all. Then the scenario runs without the first, under its own seed and four
//! others (fewer if the run is long), and the step says how many of these runs break the promise. Faults after the
//! violation are left out of all these runs. If no fault is needed, the chain says so; if it then begins with the
//! request of another load, such as a migration, it is tested without that load.

use std::mem::discriminant;

use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::input::{self, Input};
use language::step_fault::Mishap;
use pattern::fault_model::FaultModel;
use pattern::sides::Sides;
use run::faults::{Episode, Kind, episodes, injected};
use scenario::Scenario;

use super::evidence::{BlockId, Impairment, Window};
use super::system::System;
use crate::faults::input_of;

/// Alike actions on one block that follow each other so closely are one fault.
const TOGETHER: Duration = Duration::millis(500);

/// Actions that a reader takes for one: a line of the scenario, or the same for each replica.
#[derive(Clone, Debug)]
pub struct Fault {
    pub at: Time,
    pub actions: Vec<Timed>,
    /// What they tell their nodes, if they are inputs.
    pub input: Option<Input>,
    /// The same faults as the chips of a run, which are left out in the same way.
    pub parts: Vec<injected::Fault>,
    /// The nodes that its actions name.
    pub nodes: Vec<NodeId>,
}

/// The nodes that an action names. Of a partition, these are those that it cuts off.
fn nodes_of(Timed { at, action }: &Timed, sides: &Sides) -> Vec<NodeId> {
    match action {
        Action::Partition(groups) => sides.cut_off(*at, groups),
        Action::Cut(links) | Action::Heal(links) => {
            links.iter().flat_map(|it| [it.to, it.from]).collect()
        }
        Action::Shape(link, _) => vec![link.to, link.from],
        Action::Drop(it) | Action::Delay(it, _) | Action::Duplicate(it) | Action::Deliver(it) => {
            vec![it.to, it.from]
        }
        Action::Input(node, _) | Action::Clock(node, _) | Action::Fire(node, _) => vec![*node],
        _ => action.clone().nodes_mut().cloned().unwrap_or_default(),
    }
}

impl Fault {
    /// The faults of a scenario. Single requests are its workload.
    pub fn all(scenario: &Scenario, system: &System, model: &FaultModel) -> Vec<Fault> {
        let actions = &scenario.setup.actions;
        let sides = scenario::sides::of(scenario);
        let all = episodes(actions, model, Time::NEVER);
        let mut faults: Vec<Fault> = Vec::new();
        for part in injected::of_episodes(&all, actions, &sides) {
            let mut own = Vec::from_iter(part.episodes.iter().map(|it| actions[it.action].clone()));
            own.dedup();
            let nodes = match own[0].action {
                Action::Partition(_) => part.cut_off.clone(),
                _ => own.iter().flat_map(|timed| nodes_of(timed, &sides)).collect(),
            };

            match faults.last_mut().filter(|fault| fault.takes(&own[0], system, &sides)) {
                Some(fault) => {
                    fault.actions.extend(own);
                    fault.parts.push(part);
                    fault.nodes.extend(nodes);
                }
                None => {
                    let (at, input) = (part.from(), input_of(&own[0].action, scenario));
                    faults.push(Fault { at, actions: own, input, parts: vec![part], nodes });
                }
            }
        }
        faults
    }

    fn episodes(&self) -> impl Iterator<Item = &Episode> + Clone {
        self.parts.iter().flat_map(|part| &part.episodes)
    }

    /// When the last of its nodes or links is repaired. `None` if one never is, or if no repair undoes it.
    pub fn until(&self) -> Option<Time> {
        self.episodes().try_fold(self.at, |latest, episode| {
            Some(latest.max(episode.until.filter(|_| episode.kind != Kind::Momentary)?))
        })
    }

    /// The shortest and the longest time for which it affects a node or a link, if all are repaired.
    pub fn lengths(&self) -> Option<[Duration; 2]> {
        self.until()?;
        let lengths =
            self.episodes().filter_map(|episode| Some(episode.until?.since(episode.from)));
        Some([lengths.clone().min()?, lengths.max()?])
    }

    fn takes(&self, next: &Timed, system: &System, sides: &Sides) -> bool {
        let last = &self.actions[self.actions.len() - 1];
        let block = |timed| nodes_of(timed, sides).first().map(|node| system.block_of(*node));
        let is_alike = match (&last.action, &next.action) {
            (Action::Input(_, a), Action::Input(_, b)) => a == b,
            (Action::Crash(_) | Action::Pause(_) | Action::Wipe(_), other) => {
                discriminant(&last.action) == discriminant(other)
            }
            _ => false,
        };
        let is_new = !self.actions.iter().any(|it| it.action == next.action);
        is_alike && is_new && block(last) == block(next) && next.at <= last.at + TOGETHER
    }

    /// Its first action, which the others are like.
    pub fn action(&self) -> &Action {
        &self.actions[0].action
    }

    /// The nodes that it hits, and for a fault of links or messages those that send to them.
    pub fn sides(&self) -> (Vec<NodeId>, Vec<NodeId>) {
        let side = |first: usize| self.nodes.iter().skip(first).step_by(2).copied().collect();
        match self.action() {
            Action::Cut(_)
            | Action::Shape(..)
            | Action::Drop(_)
            | Action::Delay(..)
            | Action::Duplicate(_) => (side(0), side(1)),
            _ => (self.nodes.clone(), Vec::new()),
        }
    }

    /// Whether it names a node of a block.
    pub fn touches(&self, block: BlockId, system: &System) -> bool {
        self.nodes.iter().any(|node| system.block_of(*node) == block)
    }

    /// Whether the nodes that it names serve nobody.
    pub fn is_loss(&self) -> bool {
        use Action::{Crash, Partition, Pause, Wipe};
        matches!(self.action(), Crash(_) | Pause(_) | Wipe(_) | Partition(_))
            || self.input == Some(Input::Kill)
    }

    /// Whether it is in force at some time of a window.
    pub fn overlaps(&self, window: Window) -> bool {
        self.at <= window.to && self.until().is_none_or(|until| until >= window.from)
    }

    /// From when on it does nothing more, if that is known. What it has caused can last.
    pub fn end(&self) -> Option<Time> {
        let is_instant = matches!(self.input, Some(Input::Flush | Input::Promote | Input::Rebuild))
            || matches!(self.action(), Action::Drop(_) | Action::Duplicate(_));
        if is_instant { Some(self.at) } else { self.until() }
    }

    /// What it does to the nodes that it names, as far as a trace does not show that.
    pub fn impairment(&self) -> Option<Impairment> {
        Some(match (self.action(), &self.input) {
            (Action::Pause(_), _) => Impairment::Paused,
            (Action::Slow(..), _) | (_, Some(Input::Fault(input::Fault::Latency(_), _))) => {
                Impairment::Slow
            }
            (_, Some(Input::Step(fault))) if fault.mishap != Mishap::Crash => Impairment::Unreached,
            (_, Some(Input::Fault(input::Fault::Errors(share, _), _))) if share.0 > 0 => {
                Impairment::Failing
            }
            (
                Action::Partition(_)
                | Action::Cut(_)
                | Action::Shape(..)
                | Action::Drop(_)
                | Action::Delay(..)
                | Action::Clog(_)
                | Action::Swizzle(..),
                _,
            ) => Impairment::Unreached,
            _ => return None,
        })
    }
}
