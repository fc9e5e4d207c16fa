//! Compares two runs: the first difference, the first difference of each node, and the causes.
//!
//! The common beginning is skipped by comparing digests. The rest is compared by its text, so that
//! messages with different content are different. Record numbers are ignored, because they may be
//! shifted. Different settings, such as seeds or safeguards, have to be compared by the caller.
//!
//! **Each cell of a measured table keeps its scenario** (`compare::measured`), so users can open the run behind a
//! number.

#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

mod chain;
mod leaders;
pub mod long_run;
pub mod measured;
mod reader;
mod results;
pub mod services;
pub mod spread;
pub mod statistics;
mod visible;

pub use results::{AnswerDifference, answer_differences, result_differences};
pub use visible::{VisibleDifference, visible_difference};

use kernel::ids::Names;
use kernel::narrate::Line;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use reader::Reader;
use run::Sim;
use run::syntax;

/// The number of records after the first difference whose texts are kept for finding causes.
const AFTERWARDS: u32 = 40_000;

/// One of two runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The first.
    A,
    /// The second.
    B,
}

/// The result of comparing two runs.
#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    /// The first difference; `None` if the runs are the same.
    pub first: Option<Divergence>,
    /// The actions that only one run has, with their time and text.
    pub actions: Vec<(Side, Time, String)>,
    /// The nodes whose records differ, in the order of their first difference.
    pub nodes: Vec<NodeDivergence>,
}

/// A time at which two runs differ, with a line of each.
#[derive(Clone, Debug, PartialEq)]
pub struct Divergence {
    /// The moment.
    pub at: Time,
    /// The first different line of that time; `None` if a run has no more lines then.
    pub lines: [Option<Line>; 2],
}

/// The first difference of a node, with its causes.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeDivergence {
    /// The node's name.
    pub node: String,
    /// The first difference among the events that the node can notice.
    pub divergence: Divergence,
    /// The causes, step by step back to something that only one run has.
    pub chain: Vec<Cause>,
}

/// A cause of a difference: something that happened in one run only.
#[derive(Clone, Debug, PartialEq)]
pub struct Cause {
    /// The run in which it happened.
    pub side: Side,
    /// What happened.
    pub line: Line,
}

impl Side {
    /// Both sides in order.
    pub const BOTH: [Side; 2] = [Side::A, Side::B];

    /// The other one.
    pub fn other(self) -> Side {
        match self {
            Side::A => Side::B,
            Side::B => Side::A,
        }
    }

    /// Its index: 0 or 1.
    pub fn index(self) -> usize {
        self as usize
    }
}

/// Compares two runs up to a time, to which their cursors move. The error says why one of them was
/// stopped earlier. Runs that keep only a window of records are compared until soon after their first difference.
pub fn compare(a: &mut dyn Sim, b: &mut dyn Sim, until: Time) -> Result<Comparison, String> {
    let nodes = union(a.names(), b.names());
    let alone = alone([a, b]);
    let actions = own_actions(&alone, [a, b]);
    let acted = actions.first().map(|(_, at, _)| *at).filter(|at| *at <= until);
    let first_difference_time = first_difference_time(a, b, acted, until)?;
    let mut until = until;
    if let Some(first) = first_difference_time.filter(|_| a.has_window() && b.has_window()) {
        a.seek(first - Duration(1))?;
        b.seek(first - Duration(1))?;
        until = until.min(a.look_ahead(until, AFTERWARDS)).min(b.look_ahead(until, AFTERWARDS));
    }
    a.seek(until)?;
    b.seek(until)?;
    let Some(first_difference_time) = first_difference_time else {
        return Ok(Comparison { first: None, actions, nodes: Vec::new() });
    };
    let mut readers = [
        Reader::new(a, first_difference_time, until),
        Reader::new(b, first_difference_time, until),
    ];
    let (mut first, mut read) = (None, [Vec::new(), Vec::new()]);
    let mut divergences: Vec<Option<Divergence>> = vec![None; nodes.len()];
    while let Some(at) = readers.iter().filter_map(Reader::next_at).min() {
        let lines = readers.each_mut().map(|reader| reader.instant(at));
        for (read, lines) in read.iter_mut().zip(&lines) {
            read.extend(
                lines.iter().take((AFTERWARDS as usize).saturating_sub(read.len())).cloned(),
            );
        }
        if lines[0].iter().map(content).eq(lines[1].iter().map(content)) {
            continue;
        }
        if first.is_none() {
            first = difference(at, &lines[0], &lines[1]);
        }
        for (node, divergence) in nodes.iter().zip(&mut divergences) {
            if divergence.is_none() {
                let [a, b] = [0, 1].map(|side| readers[side].noticed(node, &lines[side]));
                *divergence = difference(at, &a, &b);
            }
        }
        if divergences.iter().all(Option::is_some) {
            break;
        }
    }
    Ok(Comparison {
        first,
        actions,
        nodes: chain::node_divergences([a, b], &nodes, divergences, &alone, read),
    })
}

/// The time before which two runs are the same, by their digests; `None` if they are the same up to
/// the end. `acted` is the time of the first action that only one run has.
fn first_difference_time(
    a: &mut dyn Sim,
    b: &mut dyn Sim,
    acted: Option<Time>,
    until: Time,
) -> Result<Option<Time>, String> {
    let mut differ = |at: Time| -> Result<bool, String> {
        a.seek(at)?;
        b.seek(at)?;
        Ok(a.position() != b.position() || a.digest() != b.digest())
    };
    // Branches of one scenario are the same up to their first different action.
    let known = acted.unwrap_or(until);
    if acted.is_some() && (known == Time::ZERO || !differ(known - Duration(1))?) {
        return Ok(acted);
    }
    if !differ(known)? {
        return Ok(None);
    }
    if differ(Time::ZERO)? {
        return Ok(Some(Time::ZERO));
    }
    let (mut same, mut different) = (Time::ZERO, known);
    while different.since(same) > Duration(1) {
        let middle = same + Duration(different.since(same).0 / 2);
        match differ(middle)? {
            true => different = middle,
            false => same = middle,
        }
    }
    Ok(Some(different))
}

/// The content of a line without its record number.
fn content(line: &Line) -> (&str, &str) {
    (&line.place, &line.text)
}

/// The first difference between the lines of one time.
fn difference(at: Time, a: &[Line], b: &[Line]) -> Option<Divergence> {
    let same = a.iter().zip(b).take_while(|(a, b)| content(a) == content(b)).count();
    let lines = [a.get(same).cloned(), b.get(same).cloned()];
    lines.iter().any(Option::is_some).then_some(Divergence { at, lines })
}

/// The names of all nodes: those of the first run, then those that only the second one has.
fn union(a: &Names, b: &Names) -> Vec<String> {
    let besides = b.0.iter().filter(|name| !a.0.contains(name));
    a.0.iter().chain(besides).map(|name| name.to_string()).collect()
}

/// For each run, the indexes of the actions that the other one does not have.
fn alone(sims: [&dyn Sim; 2]) -> [Vec<u32>; 2] {
    let written = sims.map(|sim| {
        let actions = sim.actions().iter();
        actions.map(|it| (it.at, syntax::write(&it.action, sim.names()))).collect::<Vec<_>>()
    });
    Side::BOTH.map(|side| {
        let [ours, others] = [side, side.other()].map(|side| &written[side.index()]);
        let mut taken = vec![false; others.len()];
        let mut is_alone = |wanted: &(Time, String)| {
            let from = others.partition_point(|(at, _)| *at < wanted.0);
            let then = from..others.partition_point(|(at, _)| *at <= wanted.0);
            let same = then.into_iter().find(|index| !taken[*index] && others[*index] == *wanted);
            same.map(|index| taken[index] = true).is_none()
        };
        (0..).zip(ours).filter(|(_, it)| is_alone(it)).map(|(index, _)| index).collect()
    })
}

/// The actions that only one run has, as text and in order of time.
fn own_actions(alone: &[Vec<u32>; 2], sims: [&dyn Sim; 2]) -> Vec<(Side, Time, String)> {
    let mut chains = Vec::new();
    for side in Side::BOTH {
        let sim = sims[side.index()];
        chains.extend(alone[side.index()].iter().map(|index| {
            let timed = &sim.actions()[*index as usize];
            (side, timed.at, syntax::write(&timed.action, sim.names()))
        }));
    }
    by_key(&mut chains, |(_, at, _)| at.0);
    chains
}

#[cfg(test)]
mod tests;
