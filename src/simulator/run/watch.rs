//! Searches a run for the next time at which a condition becomes true, in portions.
//!
//! It first reads known records, and then moves the cursor to compute more. The caller can move the
//! cursor back.

use crate::Sim;
use crate::assessment::loss;
use crate::condition::Condition;
use crate::frame::Frame;
use kernel::history::Outcome;
use kernel::ids::{NodeId, RecordId};
use kernel::record::{EventKind, Record};
use kernel::time::Time;

/// How many records [`Watch::find`] may compute beyond a loss before it notices it.
const PORTION: u32 = 16_384;

/// A search in a run. The run must not be changed meanwhile.
#[derive(Clone, Debug)]
pub struct Watch {
    condition: Condition,
    /// The index of the next record to check.
    next: u32,
    /// The end of the search.
    limit: Time,
    /// The time of the last boot of a node, with the states of all nodes at its end.
    started: Option<(Time, Vec<u8>)>,
}

/// The result of a part of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WatchResult {
    /// The condition became true with this record, at this time.
    Met(RecordId, Time),
    /// The condition does not become true before the limit.
    Never,
    /// The search is not finished.
    Pending,
}

impl Watch {
    /// Searches from the start of the run.
    pub fn from_start(condition: Condition, limit: Time) -> Watch {
        Watch { condition, next: 0, limit, started: None }
    }

    /// Searches from the cursor.
    pub fn after_cursor(condition: Condition, limit: Time, sim: &dyn Sim) -> Watch {
        Watch { next: sim.position(), ..Watch::from_start(condition, limit) }
    }

    /// Continues the search by about `records` records. The error says why the run was stopped.
    pub fn look(&mut self, sim: &mut dyn Sim, records: u32) -> Result<WatchResult, String> {
        let first = self.next;
        let recorded = self.read_records(sim, records);
        self.first_loss(sim, first)?.map_or(recorded, Ok)
    }

    /// The first wanted [`loss`] among the records that were read from this index on. Only the properties show it.
    fn first_loss(&self, sim: &dyn Sim, first: u32) -> Result<Option<WatchResult>, String> {
        let Condition::Breaks(wanted) = self.condition else { return Ok(None) };
        let properties = match sim.records().get(self.next.saturating_sub(1) as usize) {
            // Known records were read without moving the cursor.
            Some(last) if sim.position() < self.next => {
                let mut copy = sim.fork();
                copy.seek(last.at)?;
                copy.properties()
            }
            _ => sim.properties(),
        };

        let earliest = properties
            .iter()
            .enumerate()
            .filter(|(index, _)| wanted.is_none_or(|wanted| usize::from(wanted) == *index))
            .filter_map(|(_, property)| loss(property))
            .filter(|loss| (first..self.next).contains(&loss.record.0))
            .min_by_key(|loss| loss.record);
        Ok(earliest.map(|loss| WatchResult::Met(loss.record, loss.at)))
    }

    fn read_records(&mut self, sim: &mut dyn Sim, records: u32) -> Result<WatchResult, String> {
        let last = self.next.saturating_add(records);
        while self.next < last {
            if let Some(record) = sim.records().get(self.next as usize).copied() {
                if record.at > self.limit {
                    return Ok(WatchResult::Never);
                }
                let id = RecordId(self.next);
                self.next += 1;
                if self.comes_true(&record, sim)? {
                    return Ok(WatchResult::Met(id, record.at));
                }
            } else if !self.go_on(sim)? {
                return Ok(WatchResult::Never);
            }
        }
        Ok(WatchResult::Pending)
    }

    /// Continues the search until it is finished.
    pub fn find(&mut self, sim: &mut dyn Sim) -> Result<WatchResult, String> {
        loop {
            let result = self.look(sim, PORTION)?;
            if result != WatchResult::Pending || self.next == u32::MAX {
                return Ok(result);
            }
        }
    }

    /// Computes more records; false if there are none before the limit.
    fn go_on(&self, sim: &mut dyn Sim) -> Result<bool, String> {
        if sim.position() < self.next
            && let Some(last) = sim.records().last().map(|record| record.at)
        {
            sim.seek(last)?;
        }
        match sim.next_at() {
            Some(next) if next <= self.limit => {
                // If a step is impossible, moving to its time returns the reason.
                let stepped = sim.step();
                if !stepped {
                    sim.seek(next)?;
                }
                Ok(stepped)
            }
            Some(_) | None => Ok(false),
        }
    }

    fn comes_true(&mut self, record: &Record, sim: &mut dyn Sim) -> Result<bool, String> {
        let here = |node: Option<NodeId>| node.is_none_or(|node| node == record.node);
        Ok(match (self.condition, record.what) {
            (Condition::Enters(node, state), EventKind::Moved { to, .. }) => {
                here(node) && state_name(sim, record.node, to) == Some(state)
            }
            (Condition::Enters(node, state), EventKind::Booted) if here(node) => {
                let started = self.state_after_start(record, sim)?;
                state_name(sim, record.node, started) == Some(state)
            }
            (Condition::Sends(node, wanted), EventKind::Sent { kind, copy: 0, .. })
            | (Condition::Gets(node, wanted), EventKind::Delivered { kind, .. }) => {
                here(node) && kind == wanted
            }
            (Condition::Breaks(wanted), EventKind::Violated(index)) => {
                wanted.is_none_or(|wanted| wanted == index)
            }
            (Condition::Answered(node), EventKind::Completed(index)) => {
                let operation = sim.history().get(index as usize);
                let answer = operation.and_then(|operation| operation.answer.as_ref());
                // A client that gave up has no answer.
                here(node) && answer.is_some_and(|(_, outcome)| *outcome != Outcome::Unknown)
            }
            // The condition is about other kinds of records.
            _ => false,
        })
    }

    /// The state of a node at the end of the time at which it boots. Records do not contain it, so
    /// the run is moved there, once for all nodes.
    fn state_after_start(&mut self, record: &Record, sim: &mut dyn Sim) -> Result<u8, String> {
        if self.started.as_ref().is_none_or(|(at, _)| *at != record.at) {
            sim.seek(record.at)?;
            let Frame { nodes, .. } = sim.frame();
            self.started = Some((record.at, nodes.iter().map(|node| node.state).collect()));
        }
        let states = self.started.as_ref().map_or(&[][..], |(_, states)| states);
        Ok(states.get(record.node.index()).copied().unwrap_or_default())
    }
}

fn state_name(sim: &dyn Sim, node: NodeId, state: u8) -> Option<&'static str> {
    let role = sim.info().roles.get(usize::from(*sim.roles().get(node.index())?))?;
    role.diagram.states.get(usize::from(state)).map(|state| state.name)
}

#[cfg(test)]
mod tests;
