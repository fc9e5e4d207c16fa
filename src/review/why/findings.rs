//! What an inquiry knows of a run, what it finds there, and which findings make the chain.

use std::rc::Rc;

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use language::input::Input;
use pattern::telemetry::Reason;
use pattern::tracing::{Change, Pool};
use run::monitor::{Sample, Window};

use super::causes::Fault;
use super::clause::Clause;
use super::system::System;
use super::traces::Traces;
use super::{Mechanism, Step};

/// The time before the first fault whose metrics count as usual: at least, and at most.
const USUAL: (Duration, Duration) = (Duration::millis(500), Duration::secs(5));
/// The most findings of one inquiry. Requests can wait for each other in a circle.
const FINDINGS: usize = 24;

/// What is known of a run.
pub struct Evidence {
    pub system: System,
    pub traces: Traces,
    pub samples: Vec<Rc<Sample>>,
    /// The faults without which the promise does not break as it does.
    pub causes: Vec<Fault>,
    /// Up to when the run was traced, which is a little beyond the violation.
    pub horizon: Time,
}

/// Follows a violation back to its causes. The modules beside this one have its methods, by mechanism.
pub struct Inquiry<'a> {
    pub run: &'a Evidence,
    pub system: &'a System,
    pub traces: &'a Traces,
    /// What it has found, the nearest to the violation first.
    pub findings: Vec<Finding>,
    /// The last block that it has followed a call to.
    pub deepest: Option<usize>,
    /// What the last step of the chain adds to the violation, as a clause.
    pub remark: Option<Clause>,
    /// How many calls it has followed.
    pub depth: usize,
}

/// A step that a chain may have.
#[derive(Clone, Debug)]
pub struct Finding {
    pub mechanism: Mechanism,
    pub at: Time,
    pub block: usize,
    /// The caller and the callee of its edge.
    pub edge: Option<(usize, usize)>,
    pub text: Clause,
    pub detail: Clause,
    /// The clause for the banner, if not the text.
    pub cause: Option<Clause>,
    /// Whether that clause says no more than that the injected fault has happened.
    pub restates_fault: bool,
    /// How much it explains: the heaviest finding is the cause, and the lightest ones are left out first.
    pub weight: u8,
    /// Whether it is a state that lasts until the finding before it, and so also holds when its own cause begins.
    pub lasts: bool,
    /// The load whose request has set it off.
    pub trigger: Option<usize>,
    /// What it finds exhausted at its block.
    pub members: Option<Members>,
}

/// The workers, cores or connections of a pool, none of which is free.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Members {
    pub pool: Pool,
    pub count: usize,
    /// Their node, unless they are those of all replicas.
    pub node: Option<NodeId>,
}

impl Finding {
    pub fn edge(&mut self, from: usize, to: usize) -> &mut Finding {
        self.edge = Some((from, to));
        self
    }

    pub fn detail(&mut self, detail: impl Into<Option<Clause>>) -> &mut Finding {
        self.detail = detail.into().unwrap_or_default();
        self
    }

    pub fn cause(&mut self, cause: Clause) -> &mut Finding {
        self.cause = Some(cause);
        self
    }

    pub fn weight(&mut self, weight: u8) -> &mut Finding {
        self.weight = weight;
        self
    }

    pub fn lasting(&mut self) -> &mut Finding {
        self.lasts = true;
        self
    }

    pub fn step(&self, system: &System) -> Step {
        Step {
            at: self.at,
            block: self.block,
            edge: self.edge.and_then(|(from, to)| system.architecture.edge_between(from, to)),
            text: self.text.sentence(),
            detail: self.detail.sentence(),
        }
    }
}

impl Mechanism {
    /// The usual weight of its findings.
    fn weight(self) -> u8 {
        use Mechanism::*;
        match self {
            Timeout => 1,
            Fault | Violation | Effect | Surge | Network | Errors | Rejection | FanOut => 2,
            Overload | Backlog | Unreachable | Replication | Failover => 3,
            Retries | FullPool | Redelivery | Interruption | SlowWork => 4,
            Race | StaleRead | Abandonment | LostWrites | OldLeader | Repetition | Reordering => 6,
            ColdCache | Conflicts | ScaleIn | Ejection | StaleEndpoint | LockQueue => 7,
            Deadlock | CrashLoop | PollTimeout | LateTimeout => 8,
        }
    }
}

impl<'a> Inquiry<'a> {
    pub fn new(run: &'a Evidence) -> Inquiry<'a> {
        let (findings, deepest, remark, depth) = Default::default();
        Inquiry { run, system: &run.system, traces: &run.traces, findings, deepest, remark, depth }
    }

    pub fn find(
        &mut self,
        mechanism: Mechanism,
        at: Time,
        block: usize,
        text: Clause,
    ) -> &mut Finding {
        let (edge, detail, cause, lasts, trigger, members) = Default::default();
        let (weight, index) = (mechanism.weight(), self.findings.len());
        let finding = Finding {
            mechanism,
            at,
            block,
            edge,
            text,
            detail,
            cause,
            restates_fault: mechanism == Mechanism::Fault,
            weight,
            lasts,
            trigger,
            members,
        };
        self.findings.push(finding);
        &mut self.findings[index]
    }

    /// Whether it has found a mechanism at a block.
    pub fn has_found(&self, mechanism: Mechanism, block: usize) -> bool {
        self.findings.iter().any(|it| (it.mechanism, it.block) == (mechanism, block))
    }

    /// Counts a step of the walk, and returns whether it has to end.
    pub fn is_exhausted(&mut self) -> bool {
        self.depth += 1;
        self.findings.len() >= FINDINGS || self.depth > 40 * FINDINGS
    }

    /// Whether one of the causes is such an input to a block, and so says it already.
    pub fn is_injected(&self, block: usize, is_such: fn(&Input) -> bool) -> bool {
        self.run.causes.iter().filter_map(|cause| cause.input_to(block, self.system)).any(is_such)
    }

    /// What a block or an edge did between two times, widened to whole samples.
    pub fn window(&self, part: usize, from: Time, to: Time) -> Window {
        let samples = &self.run.samples;
        let last = samples.get(samples.partition_point(|it| it.to < to));
        Window::of(samples, part, from, last.map_or(to, |it| it.to))
    }

    /// What it did before the first cause, or without one before a time, if that is long enough to tell.
    pub fn usual(&self, part: usize, before: Time) -> Option<Window> {
        let end = self.calm(before);
        Some(Window::of(&self.run.samples, part, end - USUAL.1, end))
            .filter(|it| it.span >= USUAL.0)
    }

    /// The time of the first cause, or else this one.
    pub fn calm(&self, otherwise: Time) -> Time {
        self.run.causes.first().map_or(otherwise, |it| it.at)
    }

    /// The part of the metrics for the edge between two blocks.
    pub fn part(&self, from: usize, to: usize) -> Option<usize> {
        let architecture = &self.system.architecture;
        architecture.edge_between(from, to).map(|it| architecture.part_of_edge(it))
    }

    /// The changes of a node up to a time, the last one first.
    pub fn changes(
        &self,
        node: NodeId,
        until: Time,
    ) -> impl Iterator<Item = (Time, Change)> + use<'a> {
        let all = self.traces.changes.iter().rev();
        all.filter(move |it| it.1 == node && it.0 <= until).map(|it| (it.0, it.2))
    }
}

/// How many requests or calls have failed for a reason. Metrics have the reason's word as their key.
pub fn errors(window: &Window, reason: Reason) -> u32 {
    window.errors.iter().find(|(key, _)| *key == reason.word()).map_or(0, |(_, count)| *count)
}

/// The heaviest findings from cause to effect, at most so many, with their times between two bounds.
pub fn select(
    mut findings: Vec<Finding>,
    room: usize,
    (first, last): (Time, Time),
) -> Vec<Finding> {
    let mut seen = Vec::new();
    findings.retain(|it| {
        let identity = (it.mechanism, it.block, it.text.clone());
        !seen.contains(&identity) && {
            seen.push(identity);
            true
        }
    });
    // A timeout is only worth a step if little else is known.
    let is_known = findings.iter().any(|it| it.weight > 2);
    findings.retain(|it| it.weight > 1 || !is_known);
    // The chain begins with the fault.
    findings.retain(|it| it.mechanism != Mechanism::Effect || it.at >= first);
    while findings.len() > room {
        // Of equal ones, those in the middle go first: the ends of a long path say most.
        let middle = findings.len() / 2;
        let lightest = findings.iter().enumerate();
        let lightest = lightest.min_by_key(|(index, it)| (it.weight, index.abs_diff(middle)));
        findings.remove(lightest.map_or(0, |it| it.0));
    }
    findings.reverse();
    let (mut latest, mut earliest) = (first, last);
    for finding in findings.iter_mut().filter(|it| it.lasts && it.weight > 2) {
        latest = latest.max(finding.at);
        finding.at = latest;
    }
    // What one request shows of a usual state is also so when the effects of that state begin.
    for finding in findings.iter_mut().rev().filter(|it| it.lasts) {
        earliest = earliest.min(finding.at);
        finding.at = earliest;
    }
    findings.iter_mut().for_each(|it| it.at = it.at.min(last).max(first));
    by_key(&mut findings, |it| it.at.0);
    findings
}
