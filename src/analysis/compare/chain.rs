//! Finds the cause of a difference between two runs: from the first difference at a node back to
//! something that only one run has.
//!
//! If only one run has a record, its cause is examined next. If both runs have the cause, there are
//! two possibilities. Either the node was in another state before, so its first difference is the
//! next step. Or this is the first difference: then the message arrived in one run only, because of
//! an action in the other.

use std::mem::discriminant;

use super::{Cause, Divergence, NodeDivergence, Side, content};
use kernel::ids::{MessageId, NodeId, RecordId};
use kernel::narrate::Line;
use kernel::order::by_key;
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use run::Sim;

/// Two runs, and the first difference of each node.
struct Pair<'a> {
    sims: [&'a mut dyn Sim; 2],
    nodes: &'a [String],
    divergences: Vec<Option<Divergence>>,
    alone: &'a [Vec<u32>; 2],
    /// The first lines of each run from the time of the first difference on.
    read: [Vec<Line>; 2],
    /// The chains of causes that were found so far, for nodes with earlier differences.
    chains: Vec<Option<Vec<Cause>>>,
}

/// A record of one of the runs.
type Location = (Side, RecordId);

/// The maximum length of a chain of causes.
const STEPS_MAX: usize = 32;

/// The nodes whose records differ, with the causes. The first difference comes first.
pub fn node_divergences<'a>(
    sims: [&'a mut dyn Sim; 2],
    nodes: &'a [String],
    divergences: Vec<Option<Divergence>>,
    alone: &'a [Vec<u32>; 2],
    read: [Vec<Line>; 2],
) -> Vec<NodeDivergence> {
    let numbered = divergences.iter().enumerate();
    let numbered = numbered.filter_map(|(index, divergence)| Some((index, divergence.clone()?)));
    let mut numbered: Vec<(usize, Divergence)> = numbered.collect();
    by_key(&mut numbered, |(_, divergence)| divergence.at.0);
    let chains = vec![None; nodes.len()];
    let mut pair = Pair { sims, nodes, divergences, alone, read, chains };
    numbered
        .into_iter()
        .map(|(index, divergence)| {
            let chain = pair.chain(index);
            pair.chains[index] = Some(chain.clone());
            NodeDivergence { node: nodes[index].clone(), divergence, chain }
        })
        .collect()
}

impl Pair<'_> {
    /// The steps from the first difference of a node back to its origin.
    fn chain(&mut self, node: usize) -> Vec<Cause> {
        let mut steps = Vec::new();
        let mut here = self.first(node);
        while let Some((side, id)) = here
            && steps.len() < STEPS_MAX
        {
            let record = *self.record((side, id));
            let cause = (side, record.cause);
            here = if record.cause == RecordId::NONE {
                None
            } else if self.is_alone(cause) {
                steps.push(self.step(cause));
                // A difference between actions has no further cause.
                let is_action = matches!(self.record(cause).what, EventKind::Acted(_));
                (!is_action).then_some(cause)
            } else {
                let numbered = self.node(side, record.node);
                match numbered.and_then(|node| Some((node, self.first(node)?))) {
                    Some((node, first)) if first != (side, id) => {
                        steps.push(self.step(first));
                        if let Some(known) = &self.chains[node] {
                            steps.extend(known.iter().cloned());
                            steps.truncate(STEPS_MAX);
                            return steps;
                        }
                        Some(first)
                    }
                    Some(_) | None => {
                        let delivery =
                            self.other_delivery((side, id)).map(|location| self.step(location));
                        steps.extend(delivery);
                        let origin =
                            self.interference(record.at).map(|location| self.step(location));
                        steps.extend(origin);
                        None
                    }
                }
            };
        }
        steps
    }

    /// The first record of a node that differs.
    fn first(&self, node: usize) -> Option<Location> {
        let divergence = self.divergences[node].as_ref()?;
        let on =
            |side: Side| divergence.lines[side.index()].as_ref().map(|line| (side, line.record));
        on(Side::B).or(on(Side::A))
    }

    /// Whether only one run has a record: the other one has none with the same time, node and text.
    /// Nodes with different states still do some things in the same way, such as waiting for a
    /// heartbeat.
    fn is_alone(&mut self, (side, id): Location) -> bool {
        // Both runs have all records before their first difference, and only such ones can have been discarded.
        let Some(&record) = self.sims[side.index()].records().get(id.index()) else { return false };
        if let EventKind::Acted(action) = record.what {
            return self.alone[side.index()].contains(&action);
        }
        if self.sims[side.index()].has_window()
            && self.read[side.index()].first().is_some_and(|it| id < it.record)
        {
            return false;
        }
        let other = side.other();
        let name = self.sims[side.index()].names().of(record.node);
        let Some(node) = self.sims[other.index()].names().find(name) else { return true };
        let records = self.sims[other.index()].records();
        let from = records.partition_point(|it| it.at < record.at);
        let then = records
            .range(from..records.len())
            .take_while(|it| it.at == record.at)
            .zip(from as u32..);
        let candidates = then.filter(|(it, _)| {
            it.node == node && discriminant(&it.what) == discriminant(&record.what)
        });
        let candidates: Vec<u32> = candidates.map(|(_, id)| id).collect();
        let wanted = self.line((side, id));
        !candidates
            .into_iter()
            .any(|id| content(&self.line((other, RecordId(id)))) == content(&wanted))
    }

    /// If the record is the arrival of a message, what happened to that message in the other run.
    fn other_delivery(&self, location: Location) -> Option<Location> {
        let record = self.record(location);
        let EventKind::Delivered { .. } = record.what else { return None };
        let (side, other) = (location.0, location.0.other());
        let wanted = self.on_other_side(side, record.message()?)?;
        // It was sent at the same time in both runs, so it cannot have ended before.
        let sent = self.sims[side.index()]
            .records()
            .get(record.cause.index())
            .map_or(Time::ZERO, |it| it.at);
        let records = self.sims[other.index()].records();
        let from = records.partition_point(|record| record.at < sent);
        let ended = records.range(from..records.len()).position(|record| {
            matches!(record.what, EventKind::Delivered { .. } | EventKind::Lost { .. })
                && record.message() == Some(wanted)
        })?;
        Some((other, RecordId((from + ended) as u32)))
    }

    /// The corresponding id of a message in the other run.
    fn on_other_side(&self, side: Side, id: MessageId) -> Option<MessageId> {
        let (ours, theirs) =
            (self.sims[side.index()].names(), self.sims[side.other().index()].names());
        let node = |id: NodeId| theirs.find(ours.of(id));
        Some(MessageId { from: node(id.from)?, to: node(id.to)?, ..id })
    }

    /// The last action up to a time that is in only one of the runs.
    fn interference(&self, until: Time) -> Option<Location> {
        let last = |side: Side| {
            let records = self.sims[side.index()].records();
            let end = records.partition_point(|record| record.at <= until);
            let index = records.range(0..end).rposition(|record| match record.what {
                EventKind::Acted(action) => self.alone[side.index()].contains(&action),
                // Only actions are searched.
                _ => false,
            })? + records.start();
            Some((records[index].at, (side, RecordId(index as u32))))
        };
        let [a, b] = Side::BOTH.map(last);
        let later = if b.map(|it| it.0) >= a.map(|it| it.0) { b } else { a };
        later.map(|(_, location)| location)
    }

    fn record(&self, (side, id): Location) -> &Record {
        &self.sims[side.index()].records()[id.index()]
    }

    /// The index of a node among all nodes of both runs.
    fn node(&self, side: Side, id: NodeId) -> Option<usize> {
        let name = self.sims[side.index()].names().of(id);
        self.nodes.iter().position(|node| node == name)
    }

    fn step(&mut self, location: Location) -> Cause {
        Cause { side: location.0, line: self.line(location) }
    }

    fn line(&mut self, (side, id): Location) -> Line {
        let read = &self.read[side.index()];
        match read.binary_search_by_key(&id, |it| it.record) {
            Ok(index) => read[index].clone(),
            Err(_) => self.sims[side.index()].lines(id.0..id.0 + 1).swap_remove(0),
        }
    }
}
