//! Explains why replicas do not serve: they stop, die, are ejected, or are scaled in.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::input::Input;
use language::model::{Arrivals, Rollout};
use pattern::architecture::Kind as Block;
use pattern::statistics::Phase;
use pattern::telemetry::{Change, Effect, Reason};

use super::calls::routed;
use super::failures::last_failure;
use crate::why::evidence::{BlockId, Edge, Finding, Probe, Processes};
use crate::why::graph::{Answer, Question};
use crate::why::recording::{MarkRef, Run};
use crate::why::traces::{Kind, SpanRef, Trace};

/// A replica that drains is out of use after this long without a request.
const QUIET: Duration = Duration::millis(250);

/// A process refuses a call or resets a request, because it has stopped, has died, or is not ready.
pub fn stopped<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Stopped { node, at, call } = question else { return None };
    let block = run.system.block_of(node);
    // The process may have become ready while the refusal was on its way.
    let sent = call.map_or(at, |call| call.start);
    let phases =
        run.phases(node, at).skip_while(|(since, phase)| *phase == Phase::Ready && *since >= sent);
    let phases: Vec<(Time, Phase)> = phases.collect();
    let out =
        phases.iter().take_while(|(_, phase)| !matches!(phase, Phase::Ready | Phase::Draining));
    let out: Vec<(Time, Phase)> = out.copied().collect();

    let Some(&(since, phase)) = out.last() else {
        return match run.system.kind(block) {
            Block::Store | Block::Broker if run.system.has_leader(block) => {
                Some(Processes::SteppedDown { node }.at(at).into())
            }
            // Its successor in a deploy serves already.
            Block::Service if call.is_none() => Some(Processes::CutShort { node }.at(at).into()),
            _ => None,
        };
    };

    if phase == Phase::Crashed {
        let refusal = call.map(|call| {
            let refuses = || Processes::Refuses { edge: run.edge_of(call), node }.at(since);
            routed(run, call, node, at).unwrap_or_else(refuses)
        });
        // Of several deaths in a row, the last has the reason that still holds.
        let (died, _) = *out.iter().find(|(_, phase)| *phase == Phase::Crashed)?;
        let reasons = [Question::Death { node, at: died }, Question::Startup { node, at }];
        return Some(Answer::new().shows(refusal).asks(reasons));
    }

    run.system.service(block)?;
    let finding = match call {
        None => Processes::CutShort { node }.at(since),
        Some(call) => {
            let has_drained =
                phases.get(out.len()).is_some_and(|(_, phase)| *phase == Phase::Draining);
            let mut changes = run.changes(node, at).take_while(|(time, _)| *time >= since);
            let told = changes.find(|(_, change)| matches!(change, Change::Announced(_)));
            let announced = told.filter(|(_, change)| *change == Change::Announced(true));
            let is_early = out[0].1 == Phase::Starting && (announced.is_some() || !has_drained);
            let since = if is_early { announced.map_or(out[0].0, |(time, _)| time) } else { since };
            Processes::StaleEndpoint { edge: run.edge_of(call), node, is_early }.at(since)
        }
    };
    let answer = Answer::from(finding).shows(scaled_in(run, block, at, false));
    Some(answer.asks(death(run, node, at)).asks([Question::Startup { node, at }]))
}

/// Asks about the last death of a process that has not been ready since.
fn death<'a>(run: &Run, node: NodeId, at: Time) -> Option<Question<'a>> {
    let (at, _) = run.downtime(node, at).find(|(_, phase)| *phase == Phase::Crashed)?;
    Some(Question::Death { node, at })
}

/// A kill needs no explanation, since it is among the faults.
pub fn killed<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Death { node, at } = question else { return None };
    run.is_killed_at(node, at).then(Answer::new)
}

/// That a load which sends only one request has sent this one.
pub fn one_off(run: &Run, trace: &Trace) -> Option<Finding> {
    let (load, root) = (run.load_of(trace)?, trace.root()?);
    let is_once = matches!(run.system.load(load)?.arrivals, Arrivals::Once(_));
    (is_once && run.symptom.load != Some(load))
        .then(|| Processes::Sent { load, request: root.request() }.at(root.start))
}

/// A step `crash` ends the process.
pub fn crash_step<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Death { node, at } = question else { return None };
    let is_crash = |effect: &MarkRef| effect.mark.effect == Effect::Crashed;
    let mut crashes = run.traces.all().flat_map(MarkRef::all).filter(is_crash);
    let span = crashes.find(|crash| crash.mark.node == node && crash.mark.at == at)?.span()?;

    let all: Vec<MarkRef> = MarkRef::all(span.trace).filter(is_crash).collect();
    let (first, until) = (all[0].mark, all[all.len() - 1].mark.at);

    // A watchdog sends such a request after another call has failed.
    let reason = span.parent().filter(|call| call.callee().is_some()).and_then(|call| {
        call.parent()?
            .children()
            .rfind(|other| other.has_failed(call.start) && other.index < call.index)
    });
    let watchdog = reason.map(|call| (run.block_of(call), call.operation.clone()));
    let crashes = Processes::Crashes {
        node: first.node,
        request: span.request(),
        broker: run.broker_of(span),
        times: all.len(),
        until,
        watchdog,
    };
    let answer = Answer::from(crashes.at(first.at)).shows(one_off(run, span.trace));
    Some(answer.asks(reason.map(Question::FailedCall)))
}

/// A process dies before it is ready: its start-up operation fails, or the liveness probe does not wait for it.
pub fn death_at_start<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Death { node, at } = question else { return None };
    let declared = run.system.model.block_of(node);
    let before = run.phases(node, at).find(|(since, _)| *since < at).map(|(_, phase)| phase);
    let has_limits = declared.liveness().is_some() || declared.supervision.memory.is_some();
    if before != Some(Phase::Starting) && has_limits {
        return None;
    }

    let operation = starting(run, node, at);
    let has_failed =
        operation.is_some_and(|span| span.end == at && span.error != Some(Reason::Reset));
    let is_probed = declared.liveness().is_some_and(|(_, probe)| probe.delay.is_some());
    let probe = (is_probed && !has_failed)
        .then(|| Processes::Liveness { node, probe: Probe::TooEarly }.at(at));
    (probe.is_some() || operation.is_some())
        .then(|| Answer::from(Question::Startup { node, at }).shows(probe))
}

/// The start-up operation that a process runs at a time.
fn starting<'a>(run: &Run<'a>, node: NodeId, at: Time) -> Option<SpanRef<'a>> {
    run.at_node(node).find(|span| {
        let declared = || run.system.declared(run.block_of(*span), &span.operation);
        span.kind == Kind::Request
            && (span.start..=span.end).contains(&at)
            && declared().is_some_and(|declared| declared.is_startup)
    })
}

/// A replica is in a crash loop because its start-up operation fails, or this one is still running that.
pub fn startup<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Startup { node, at } = question else { return None };
    let failed = run.system.peers(node).find_map(|peer| {
        let mut starts = run.downtime(peer, at).filter_map(|(since, _)| starting(run, peer, since));
        starts.find(|span| span.has_failed(at) && span.error != Some(Reason::Reset))
    });
    let span = failed.or_else(|| starting(run, node, at))?;
    let (node, fails) = (span.node, failed.is_some());
    let finding =
        Processes::Startup { node, operation: span.operation.clone(), fails }.at(span.start);
    let next = if fails { Question::Failure(span) } else { Question::delay(span, span.start, at) };
    Some(Answer::from(finding).asks([next]))
}

/// The last liveness probe fails or times out just when the process dies.
pub fn failed_probe<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Death { node, at } = question else { return None };
    let (_, settings) = run.system.model.block_of(node).liveness()?;
    let mut probes =
        run.at_node(node).rev().filter(|span| span.end == at && run.is_liveness_probe(*span));

    let (probe, next) = probes.find_map(|span| match span.error {
        _ if span.start + settings.timeout == at => {
            Some((Probe::TimesOut, Question::delay(span, span.start, at)))
        }
        Some(Reason::Reset) | None => None,
        Some(_) => Some((Probe::Fails, Question::Failure(span))),
    })?;
    Some(Answer::from(Processes::Liveness { node, probe }.at(at)).asks([next]))
}

/// The requests that die with a process have needed more than its memory.
pub fn out_of_memory<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Death { node, at } = question else { return None };
    let memory = run.system.model.block_of(node).supervision.memory?;
    let open = || run.at_node(node).filter(|span| span.end == at && span.callee().is_none());

    let oldest = open().next().filter(|_| memory.is_exceeded_by(open().count()))?;
    let waiter = open().nth(open().count() / 2).filter(|span| span.start < at).unwrap_or(oldest);
    let finding = Processes::OutOfMemory { node }.at(at);
    Some(Answer::from(finding).asks([Question::delay(waiter, waiter.start, at)]))
}

/// A caller takes all replicas for unhealthy, or knows of none that is ready.
pub fn no_replica<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::FailedCall(call) = question else { return None };
    if call.error != Some(Reason::Unhealthy) {
        return None;
    }
    let (edge, at) = (run.edge_of(call), call.end);
    if let Some(finding) = ejected(run, call.node, edge.to, at) {
        return Some(Answer::from(finding).asks(last_failure(run, call, at)));
    }

    let mut changes = run.changes_in(edge.to, at);
    let (since, node, _) = changes.find(|(_, _, change)| *change == Change::Announced(false))?;
    let answer = Answer::from(Processes::NoneReady { edge }.at(since));
    Some(answer.asks(death(run, node, at)).asks([Question::Startup { node, at }]))
}

/// That a caller takes replicas of a block for unhealthy at a time.
fn ejected(run: &Run, caller: NodeId, to: BlockId, at: Time) -> Option<Finding> {
    let edge = Edge { from: run.system.block_of(caller), to };
    let (since, unhealthy, ready) =
        run.changes(caller, at).find_map(|(since, change)| match change {
            Change::Health { callee, unhealthy, ready } if usize::from(callee) == to => {
                Some((since, unhealthy, ready))
            }
            _ => None,
        })?;
    (unhealthy > 0).then(|| Processes::Ejected { edge, unhealthy, ready }.at(since))
}

/// A block that is short of workers has lost replicas, or has not got more in time.
pub fn supply<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Supply { node, at, is_overloaded } = question else { return None };
    let block = run.system.block_of(node);
    if let Some(finding) = scaled_in(run, block, at, !is_overloaded) {
        return Some(finding.into());
    }

    let has_served = |peer: &NodeId| {
        run.at_node(*peer).any(|span| span.trace.request.is_some() && span.start <= at)
    };
    let (left, gone): (Vec<NodeId>, Vec<NodeId>) = run
        .system
        .peers(node)
        .filter(|peer| has_served(peer))
        .partition(|peer| run.is_serving(*peer, at) || still_takes_requests(run, *peer, at));
    let death = gone.iter().find_map(|&node| death(run, node, at));
    let went = |peer: &NodeId| {
        let out = run.downtime(*peer, at);
        let since = run.down_since(*peer, at).or(out.last().map(|(since, _)| since))?;
        Some(last_request(run, *peer, at).map_or(since, |last| last.max(since)))
    };

    let lost = match gone.iter().filter_map(went).max() {
        Some(since) => {
            let is_known =
                !left.is_empty() || run.system.peers(node).all(|peer| !run.is_serving(peer, at));
            (is_overloaded && is_known).then(|| {
                Processes::Missing { block, seen: at, nodes: gone, left: left.len() }.at(since)
            })
        }
        None => sound_but_ejected(run, block, at),
    };
    let late = not_scaled_out(run, block, at, !is_overloaded);
    Some(Answer::new().shows(lost).shows(late).asks(death))
}

/// When a node has last taken a request until a time.
fn last_request(run: &Run, node: NodeId, until: Time) -> Option<Time> {
    let taken =
        run.at_node(node).filter(|span| span.callee().is_none() && span.trace.request.is_some());
    taken.map(|span| span.start).rfind(|start| *start <= until)
}

/// Whether a node drains at a time, and gets requests all the same: callers do not know yet, or it has a successor.
fn still_takes_requests(run: &Run, node: NodeId, at: Time) -> bool {
    let Some(service) = run.system.service(run.system.block_of(node)) else { return false };
    let is_deployed = run.case.faults.iter().any(|fault| fault.input == Some(Input::Deploy));
    let has_successor = is_deployed && service.lifecycle.rollout == Rollout::Surge;
    run.down_since(node, at).is_none()
        && run.phase(node, at) == Phase::Draining
        && (has_successor || last_request(run, node, at).is_some_and(|last| last + QUIET > at))
}

/// What the caller that has last changed its mind about the replicas of a block thinks of them.
fn sound_but_ejected(run: &Run, block: BlockId, at: Time) -> Option<Finding> {
    let (_, caller, _) = run.traces.changes.iter().rfind(|(time, _, change)| {
        *time <= at
            && matches!(change, Change::Health { callee, .. } if usize::from(*callee) == block)
    })?;
    ejected(run, *caller, block, at)
}

/// That the last decisions of a block's autoscaler have removed replicas.
fn scaled_in(run: &Run, block: BlockId, at: Time, workers_wait: bool) -> Option<Finding> {
    let decisions = run.changes_in(block, at).filter_map(|(since, _, change)| match change {
        Change::Scaled { from, to, load } => Some((since, from, to, load)),
        _ => None,
    });
    let removals: Vec<_> =
        decisions.take_while(|(since, from, to, _)| to < from && *since >= run.calm()).collect();
    let (&(_, _, to, _), &(since, from, _, load)) = (removals.first()?, removals.last()?);
    Some(Processes::ScaledIn { block, from, to, load, workers_wait }.at(since))
}

/// That a block with an autoscaler has only so many replicas.
fn not_scaled_out(run: &Run, block: BlockId, seen: Time, workers_wait: bool) -> Option<Finding> {
    run.system.scaling(block)?;
    let serving = run.system.nodes(block).filter(|node| run.is_serving(*node, seen)).count();
    Some(Processes::NotScaledOut { block, seen, serving, workers_wait }.at(seen))
}
