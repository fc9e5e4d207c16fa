//! Says what an injected fault does.

use kernel::action::{Action, LinkChange};
use kernel::dist::Latency;
use kernel::ids::NodeId;
use kernel::prose::{count, duration};
use kernel::time::Duration;
use language::input::{self, Input};
use language::model::Arrivals;
use language::quantity::Delay;
use language::step_fault::{Mishap, StepFault};
use pattern::architecture::Kind as Block;
use scenario::Scenario;

use super::clause::{Clause, clause};
use super::figures::{delay, list};
use super::{Phrase, Writer};
use crate::why::faults::Fault;

impl Writer<'_> {
    /// The text of a fault says how long it lasts, and its cause does not.
    pub fn fault(&self, fault: &Fault, scenario: &Scenario) -> Phrase {
        let (system, action) = (self.system, fault.action());
        let (nodes, senders) = fault.sides();
        let (who, is_plural) = match senders.is_empty() {
            true => self.group(&nodes),
            false => {
                let is_both = matches!(action, Action::Shape(link, _) if link.both)
                    || matches!(action, Action::Cut(links) if links.iter().all(|link| link.both));
                let (a, b) = (self.group(&senders).0, self.group(&nodes).0);
                (
                    if is_both {
                        clause!("between {a} and {b}")
                    } else {
                        clause!("from {a} to {b}")
                    },
                    false,
                )
            }
        };
        let block = nodes.first().map_or(0, |node| system.block_of(*node));
        let is_one_block = nodes.iter().all(|node| system.block_of(*node) == block);

        let verb =
            |one: &str, many: &str| clause!(who => " {}", if is_plural { many } else { one });
        let written = || {
            let lines = scenario.write_actions(&fault.actions);
            clause!("the action “{}” is carried out", lines.first().map_or("", |(_, line)| line))
        };
        let text = match action {
            Action::Crash(_) => verb("crashes", "crash"),
            Action::Pause(_) => verb("pauses", "pause"),
            Action::Wipe(_) => verb("loses its disk", "lose their disks"),
            Action::Slow(_, by) => {
                clause!(verb("needs", "need") => " {} more for each event", duration(*by))
            }
            Action::Partition(_) => {
                // A block, a zone and a region can have the same nodes, and the scenario knows which was meant.
                let groups = scenario::sides::of(scenario).groups;
                match groups.iter().find(|group| group.nodes == nodes) {
                    Some(group) if group.kind.is_empty() => {
                        clause!("a partition cuts off {}", system.block(block))
                    }
                    Some(place) => {
                        clause!("a partition cuts off the {} {}", place.kind, place.name)
                    }
                    None => clause!("a partition cuts off {who}"),
                }
            }
            Action::Cut(_) => clause!("the network loses all messages {who}"),
            Action::Shape(_, LinkChange { latency: Some(it), loss: None, .. }) => {
                clause!("each message {who} takes {}", delay(Delay::Latency(*it)))
            }
            Action::Shape(_, LinkChange { loss: Some(share), latency: None, .. }) => {
                clause!("the network loses {share} of the messages {who}")
            }
            Action::Drop(_) => clause!("a message {who} is lost"),
            Action::Delay(_, by) => clause!("a message {who} is delayed by {}", duration(*by)),
            Action::Duplicate(_) => clause!("a message {who} is duplicated"),
            Action::Clog(_) | Action::Swizzle(..) => {
                clause!("the network holds the messages of {who}")
            }
            _ => {
                let input = fault.input.as_ref();
                input
                    .and_then(|input| self.input(input, (block, is_one_block), &verb))
                    .unwrap_or_else(written)
            }
        };

        let is_killed = fault.input == Some(Input::Kill);
        let lasting = fault.lengths().map(|lengths| {
            let [shortest, longest] = lengths.map(duration);
            let length = if shortest == longest { longest } else { format!("up to {longest}") };
            match action {
                _ if is_killed || matches!(action, Action::Crash(_)) => {
                    clause!(text => ", and {} down for {length}", if is_plural { "stay" } else { "stays" })
                }
                Action::Pause(_) | Action::Partition(_) | Action::Cut(_) | Action::Clog(_) => {
                    clause!(text => " for {length}")
                }
                _ => clause!("for {length}, {text}"),
            }
        });
        Phrase::from(lasting.unwrap_or_else(|| text.clone())).cause(text)
    }

    fn input(
        &self,
        input: &Input,
        (block, is_one_block): (usize, bool),
        verb: &dyn Fn(&str, &str) -> Clause,
    ) -> Option<Clause> {
        let (system, name) = (self.system, self.system.block(block));
        let of = match input {
            Input::Fault(_, Some(operation)) => format!(" for {operation}"),
            _ => String::new(),
        };
        Some(match input {
            Input::Fault(input::Fault::Latency(latency), operation) => {
                let (time, who) = (delay(*latency), verb("", ""));
                let responds = verb("responds", "respond");
                match (self.usual_latency(block), operation.as_deref(), system.kind(block)) {
                    _ if !is_one_block => clause!("each step of work at {who}takes {time}"),
                    (Some(usual), None, _) => clause!(responds => " in {time} instead of {usual}"),
                    (_, operation, Block::Store) => {
                        clause!("each {} at {who}takes {time}", operation.unwrap_or("statement"))
                    }
                    (_, None, Block::Cache | Block::Broker | Block::External) => {
                        clause!(responds => " in {time}")
                    }
                    (_, Some(operation), _) => {
                        clause!("each step of work in {operation} at {who}takes {time}")
                    }
                    (_, None, _) => clause!("each step of work at {who}takes {time}"),
                }
            }
            Input::Fault(input::Fault::Errors(share, _), _) => {
                clause!(verb("fails", "fail") => " {share} of the requests{of}")
            }
            Input::Fault(input::Fault::Limit(rate), _) => {
                clause!(verb("admits", "admit") => " only {rate}{of}")
            }
            Input::Rate(rate) => {
                let Arrivals::Open(usual) = system.load(block)?.arrivals else { return None };
                clause!("requests from {name} arrive at {rate} instead of {usual}")
            }
            Input::Traffic(multiplier) => {
                clause!("traffic from {name} is multiplied by {}", multiplier.number())
            }
            Input::Step(StepFault { mishap, step }) => {
                let step = format!("{}.{}", step.peer, step.operation);
                match mishap {
                    Mishap::LoseRequest => clause!("one request of {name} for {step} is lost"),
                    Mishap::LoseResponse => clause!("one response for {step} at {name} is lost"),
                    Mishap::Delay(time) => {
                        clause!("one {step} at {name} is delayed by {}", duration(*time))
                    }
                    Mishap::Crash => clause!("{name} crashes once, just after {step}"),
                }
            }
            Input::ReadOnly => verb("turns read-only", "turn read-only"),
            Input::Flush => verb("loses all its entries", "lose all their entries"),
            Input::Deploy => clause!("a rolling deploy of {name} begins"),
            Input::Scale(replicas) => {
                clause!("{name} is scaled to {}", count(*replicas, "replica"))
            }
            Input::Promote => verb("is promoted to primary", "are promoted to primary"),
            Input::Rebuild => clause!("{name} is emptied, to be rebuilt from its log"),
            Input::Kill => verb("is killed", "are killed"),
            Input::Request | Input::Stop | Input::Warm | Input::Reset | Input::Start => {
                return None;
            }
        })
    }

    /// The latency that an external dependency declares. Other blocks take as long as their steps do.
    fn usual_latency(&self, block: usize) -> Option<String> {
        match self.system.model.blocks[block].latency()? {
            _ if self.system.kind(block) != Block::External => None,
            Delay::Latency(Latency::Fixed(Duration::ZERO)) => None,
            Delay::Latency(Latency::LongTail(median)) => Some(duration(median)),
            latency => Some(delay(latency)),
        }
    }

    /// What some nodes are called together, and whether that is a plural.
    fn group(&self, nodes: &[NodeId]) -> (Clause, bool) {
        let (system, mut nodes) = (self.system, nodes.to_vec());
        kernel::order::by_key(&mut nodes, |it| it.0.into());
        nodes.dedup();
        if let Some(place) = self.location(&nodes) {
            return (place, false);
        }
        let is_whole =
            |block: usize| system.architecture.blocks[block].ids().all(|it| nodes.contains(&it));
        let mut parts: Vec<(usize, Option<NodeId>)> = Vec::new();
        for &node in &nodes {
            let block = system.block_of(node);
            parts.push((block, (!is_whole(block)).then_some(node)));
        }
        parts.dedup();

        let names = parts
            .iter()
            .map(|(block, node)| node.map_or(system.block(*block), |node| system.node(node)));
        let names: Vec<&str> = names.collect();
        (clause!("{}", list(&names)), names.len() > 1)
    }

    /// The region or zone that consists of several nodes.
    fn location(&self, nodes: &[NodeId]) -> Option<Clause> {
        let regions = self.system.architecture.regions.iter();
        let mut places = regions.flat_map(|it| [&it.whole].into_iter().chain(&it.zones));
        let place = places.find(|it| it.nodes == nodes && nodes.len() > 1)?;
        Some(clause!("the {} {}", place.kind, place.name))
    }
}
