//! Checks the evidence about calls, demand and processes.

use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::Phase;
use pattern::telemetry::{Activity, Change, Effect, OperationKind, Reason};

use super::log::Entry;
use super::{Auditor, Check, require, share, tally};
use crate::why::evidence::*;

pub fn is_work(activity: Activity) -> bool {
    matches!(activity, Activity::Working | Activity::Sleeping)
}

/// When a call ends, and whether it fails.
fn failure(call: &Entry) -> (Time, bool) {
    (call.end, call.error.is_some())
}

impl Auditor<'_> {
    /// Whether a node is in a state at a time.
    fn is(&self, node: NodeId, state: Impairment, at: Time) -> bool {
        let setup = &self.case.scenario.setup;
        let actions = |until| {
            setup.actions.iter().filter(move |timed| timed.at <= until).map(|timed| &timed.action)
        };
        let is_paused =
            |action: &Action| matches!(action, Action::Pause(nodes) if nodes.contains(&node));
        let is_slowed =
            |action: &Action| matches!(action, Action::Slow(nodes, _) if nodes.contains(&node));
        let spares_network = |action: &Action| {
            matches!(action, Action::Input(..) | Action::Crash(_) | Action::Restart(_))
        };
        let is_told = |word: &str| {
            self.log.status(node, None, at).faults.iter().any(|fault| fault.starts_with(word))
        };
        match state {
            Impairment::Down => self.log.is_down(node, at),
            Impairment::Dead => self.log.status(node, None, at).phase == Phase::Crashed,
            Impairment::Paused => actions(at).any(is_paused),
            Impairment::Slow => is_told("latency") || actions(at).any(is_slowed),
            Impairment::Failing => is_told("errors"),
            Impairment::Unreached => {
                setup.network.loss.0 > 0 || !actions(Time::NEVER).all(spares_network)
            }
        }
    }

    pub(super) fn calls(&self, calls: &Calls, at: Time) -> Check {
        let log = &self.log;
        match *calls {
            Calls::Many { edge, request, calls, pace } => {
                let own = || log.calls_along(edge, request);
                let are_alike = |call: &Entry, other: &Entry| {
                    other.parent == call.parent
                        && (pace != Pace::Parallel || other.start == call.start)
                };
                require!(
                    own().any(|call| own().filter(|other| are_alike(call, other)).count() == calls)
                );
            }
            Calls::TimedOut { edge, request, after, is_deadline } => {
                let error = Some(if is_deadline { Reason::Deadline } else { Reason::Timeout });
                let mut sends = log.calls_along(edge, request).flat_map(|call| &call.sends);
                require!(sends.any(|send| send.at + after == at
                    && (send.error == error || send.error == Some(Reason::Redirected))));
                require!(is_deadline || self.timeout(edge) == after);
            }
            Calls::Failed { edge, failed } => share(log.calls(edge).map(failure), failed)?,
            Calls::Errors { block, failed } => {
                share(
                    log.served(block).map(|entry| (entry.end, entry.error == Some(Reason::Error))),
                    failed,
                )?;
                require!(failed.part > 0);
            }
            Calls::Rejected { node, ref operation, reason, .. } => {
                require!(
                    log.at(node)
                        .any(|entry| entry.operation == *operation && entry.fails(at, reason))
                );
            }
            Calls::HeldBack { edge, reason } => {
                require!(log.all_calls(edge).any(|call| call.fails(at, reason)));
            }
            Calls::NoPrimary { edge } => {
                require!(log.sends(edge).any(|send| send.end == at
                    && matches!(send.error, Some(Reason::Unavailable | Reason::Redirected))));
            }
            Calls::Silent { edge, node, state, outage } => {
                let is_unanswered = |end: Time, error: Option<Reason>| {
                    end > self.case.symptom.at || error.is_some() || state == Impairment::Paused
                };
                require!(log.sends(edge).any(|send| send.to == node
                    && send.end >= at
                    && is_unanswered(send.end, send.error)));
                require!(self.is(node, state, at));
                match outage {
                    Outage::Whole(seen) => {
                        require!(log.nodes(edge.to).all(|other| !log.is_serving(other, seen)));
                    }
                    Outage::AwaitsFailover(seen) => {
                        let mut others = self.case.system.peers(node).filter(|peer| *peer != node);
                        let leads = |peer| log.status(peer, None, seen).leads;
                        require!(others.all(|peer| log.is_down(peer, seen) || !leads(peer)));
                    }
                    Outage::NoMajority { seen, up } => {
                        let peers = || self.case.system.peers(node);
                        let others =
                            peers().filter(|peer| *peer != node && !log.is_down(*peer, seen));
                        require!(others.count(), up);
                        require!(2 * up <= peers().count());
                    }
                    Outage::Partial => {}
                }
            }
            Calls::Routed { edge, node, state, share: stated } => {
                let sends = log.calls(edge).flat_map(|call| &call.sends);
                share(sends.map(|send| (send.at, send.to == node)), stated)?;
                require!(0 < stated.part && stated.part <= stated.whole);
                require!(self.is(node, state, at));
            }
            Calls::DownMidCall { node, .. } => {
                require!(log.changes_at(node, at, Change::Down));
                require!(log.at(node).any(|entry| entry.fails(at, Reason::Crashed)));
            }
            Calls::Network { edge, request, leg, .. } => {
                let calls = log.all_calls(edge).filter(|call| call.request.unwrap_or(0) == request);
                let mut pairs = calls.flat_map(|call| {
                    let sends = call.sends.iter().filter(|send| send.at == at);
                    sends.flat_map(move |send| log.children(call).map(move |served| (send, served)))
                });
                require!(pairs.any(|(send, served)| match leg {
                    Leg::Request(took) => send.at + took == served.start,
                    Leg::Response(took) => served.end + took == send.end,
                    Leg::NoResponse =>
                        served.end < send.end && (send.error.is_some() || send.end == Time::NEVER),
                }));
            }
            Calls::Replication { node, request, waited, is_open } => {
                let mut stints = log
                    .of_request(request)
                    .filter(|entry| entry.node == node)
                    .flat_map(|entry| &entry.stints);
                require!(stints.any(|stint| {
                    (stint.activity, stint.from) == (Activity::Replicating, at)
                        && self.lasts(at, stint.to, waited, is_open)
                }));
            }
            Calls::Work { node, request, ref operation, took, why } => {
                let work = |entry: &Entry| match entry.stints.is_empty() {
                    true => entry.end.min(self.horizon).since(entry.start),
                    false => entry.time(Time::ZERO, self.horizon, &is_work),
                };
                let mut own =
                    log.of_request(request).filter(|entry| (entry.node, entry.start) == (node, at));
                require!(own.any(|entry| entry.operation == *operation && work(entry) == took));
                if let Slowness::WarmUp(usual) | Slowness::Crowded(usual) = why {
                    let mut earlier =
                        log.served(log.block(node)).filter(|entry| entry.operation == *operation);
                    require!(usual < took && earlier.any(|entry| work(entry) == usual));
                }
            }
            Calls::WaitsFor { ref path, request } => {
                for &[from, to] in path.array_windows() {
                    let mut calls = log.calls_of(request).filter(|call| call.block == from);
                    require!(calls.any(|call| call.calls(to) && call.parent.is_some()));
                }
            }
            Calls::AwaitsOriginal { block, request, is_orphaned } => {
                let own = || log.served(block).filter(|entry| entry.request == Some(request));
                require!(own().any(|entry| entry.start == at));
                require!(match is_orphaned {
                    true => own().any(|entry| entry.start < at && entry.has_died()),
                    false => own().filter(|entry| entry.is_open(at)).count() > 1,
                });
            }
            Calls::AwaitsFill { cache, key } => {
                let lookups = || log.served(cache).filter(|entry| entry.key == Some(key));
                require!(
                    lookups().any(|entry| entry.start == at)
                        && lookups().any(|entry| entry.is_miss)
                );
            }
        }
        Ok(())
    }

    /// Whether a wait between two times has this length, as far as the run is traced.
    pub(super) fn lasts(&self, from: Time, to: Time, waited: Duration, is_open: bool) -> bool {
        if is_open { to > from + waited } else { to == from + waited }
    }

    pub(super) fn demand(&self, demand: &Demand, at: Time) -> Check {
        let log = &self.log;
        let sent = |call: &Entry| -> Vec<Time> {
            let attempts = call.sends.iter().filter(|send| send.error != Some(Reason::Redirected));
            attempts.map(|send| send.at).collect()
        };
        match *demand {
            Demand::Retries { edge, calls, attempts, .. } => {
                tally(log.calls(edge).filter_map(|call| sent(call).first().copied()), calls)?;
                tally(log.calls(edge).flat_map(sent), attempts)?;
                require!(
                    log.calls(edge).any(|call| sent(call).iter().skip(1).any(|again| *again == at))
                );
            }
            Demand::Redeliveries { edge, overdue, .. } => {
                let timeout = self.timeout(edge);
                let expiry = |job: &Entry| (job.start + timeout, job.end > job.start + timeout);
                share(self.consumed(edge).map(expiry), overdue)?;
            }
            Demand::Misses(ref misses) => {
                let lookups = || {
                    log.calls(Edge { from: misses.edge.from, to: misses.cache })
                        .filter(|call| call.is(OperationKind::Get))
                };
                let hit = |call: &Entry| (call.end, call.error.is_none() && !call.is_miss);
                for stated in [misses.hits].into_iter().chain(misses.usual) {
                    share(lookups().map(hit), stated)?;
                }
                share(lookups().map(failure), misses.failed_lookups)?;
                share(log.calls(misses.edge).map(failure), misses.failed_fills)?;
            }
            Demand::Stampede { edge, cache, seen, calls, keys } => {
                let open = log.calls(edge).filter(|call| call.is_open(seen));
                let missed = |call: &Entry| {
                    let own = log.of_request(call.request?).filter(|entry| {
                        let is_answered = entry.parent.is_some_and(|get| log.entries[get].is_miss);
                        entry.block == cache && is_answered && entry.end <= call.start
                    });
                    own.last()?.key
                };
                let mut found: Vec<u32> = open.filter_map(missed).collect();
                require!(found.len(), calls);
                found.sort_unstable();
                found.dedup();
                require!(found.len(), keys);
            }
            Demand::Conflicts { edge, conflicts, .. } => {
                let failed = log.calls(edge).filter(|call| call.error == Some(Reason::Conflict));
                tally(failed.map(|call| call.end), conflicts)?;
            }
            Demand::Surge { edge, now, before, .. } => {
                tally(log.served(edge.from).map(|request| request.start), now)?;
                tally(log.served(edge.from).map(|request| request.start), before)?;
            }
            Demand::HotKey {
                block,
                key,
                share: stated,
                spot: HotSpot::Partition { consumer, seen, idle },
                ..
            } => {
                let events = self.published(Edge { from: block, to: consumer });
                share(events.iter().map(|event| (event.at, event.key == key)), stated)?;
                let is_idle = |node: &NodeId| {
                    log.is_serving(*node, seen) && !log.at(*node).any(|entry| entry.is_open(seen))
                };
                require!(log.nodes(consumer).filter(is_idle).count(), idle);
            }
            Demand::HotKey { block, key, share: stated, spot, .. } => {
                let counts = |entry: &&Entry| match spot {
                    HotSpot::Row => entry.is(OperationKind::Write) || entry.is(OperationKind::Lock),
                    _ => !entry.is(OperationKind::Commit),
                };
                let counted = log.served(block).filter(counts);
                share(counted.map(|entry| (entry.start, entry.key == Some(key))), stated)?;
            }
            Demand::Uneven { node, share: stated, .. } => {
                let requests =
                    log.served(log.block(node)).filter(|entry| !entry.is(OperationKind::Commit));
                share(requests.map(|entry| (entry.start, entry.node == node)), stated)?;
            }
        }
        Ok(())
    }

    pub(super) fn processes(&self, processes: &Processes, at: Time) -> Check {
        let log = &self.log;
        let dies = |node| log.changes_at(node, at, Change::Process(Phase::Crashed));
        let refuses = |edge, node| {
            log.sends(edge).any(|send| {
                send.to == node
                    && send.end >= at
                    && matches!(send.error, Some(Reason::Refused | Reason::Reset))
            })
        };
        match *processes {
            Processes::StaleEndpoint { edge, node, is_early } => {
                require!(refuses(edge, node));
                let phase = log.status(node, None, at).phase;
                require!(phase == Phase::Starting || phase == Phase::Stopped && !is_early);
            }
            Processes::Refuses { edge, node } => {
                require!(refuses(edge, node) && dies(node));
            }
            Processes::CutShort { node } | Processes::SteppedDown { node } => {
                let mut sends = log.entries.iter().flat_map(|call| &call.sends);
                let is_reset = |end: Time, error| end >= at && error == Some(Reason::Reset);
                require!(
                    log.at(node).any(|entry| is_reset(entry.end, entry.error))
                        || sends.any(|send| send.to == node && is_reset(send.end, send.error))
                );
                require!(!dies(node) && !log.is_down(node, at));
            }
            Processes::Crashes { node, request, times, until, ref watchdog, .. } => {
                let has_failed = |(block, probe): &(usize, _)| {
                    log.of_request_at(request, *block)
                        .any(|call| call.operation == *probe && call.error.is_some())
                };
                require!(watchdog.iter().all(has_failed));
                let crashes = log.effects_of(request).filter(|(time, _, effect)| {
                    **effect == Effect::Crashed && (at..=until).contains(time)
                });
                require!(crashes.count() == times || request == 0);
                require!(dies(node));
            }
            Processes::Sent { load, request } => {
                require!(log.of_request_at(request, load).any(|entry| entry.start == at));
            }
            Processes::OutOfMemory { node } => {
                let memory =
                    self.case.system.model.block_of(node).supervision.memory.ok_or("no limit")?;
                let ended = log.at(node).filter(|entry| entry.end == at).count();
                require!(dies(node) && memory.is_exceeded_by(ended));
            }
            Processes::Liveness { node, probe } => {
                require!(dies(node));
                require!(
                    log.status(node, None, at - Duration(1)).phase == Phase::Starting,
                    probe == Probe::TooEarly
                );
            }
            Processes::Startup { node, ref operation, fails } => {
                require!(log.at(node).any(|entry| entry.operation == *operation
                    && entry.start == at
                    && (entry.error.is_some() || !fails)));
            }
            Processes::NoneReady { edge } => {
                require!(
                    log.all_calls(edge)
                        .any(|call| call.end >= at && call.error == Some(Reason::Unhealthy))
                );
                require!(log.changes_in(edge.to, at, Change::Announced(false)));
            }
            Processes::Ejected { edge, unhealthy, ready } => {
                let health = Change::Health { callee: edge.to as u8, unhealthy, ready };
                require!(log.changes_in(edge.from, at, health));
            }
            Processes::ScaledIn { from, to, load, .. } => {
                let mut decisions = log.changes.iter().filter_map(|seen| match seen.what {
                    Change::Scaled { from, to, load } => Some((seen.at, from, to, load)),
                    _ => None,
                });
                require!(
                    decisions
                        .clone()
                        .any(|(time, old, _, signal)| (time, old, signal) == (at, from, load))
                );
                require!(to < from && decisions.any(|(time, _, new, _)| time >= at && new == to));
            }
            Processes::NotScaledOut { block, seen, serving, .. } => {
                require!(
                    log.nodes(block).filter(|node| log.is_serving(*node, seen)).count(),
                    serving
                );
            }
            Processes::Missing { seen, ref nodes, left, .. } => {
                let is_silent = |node: &NodeId| {
                    !log.at(*node).any(|entry| {
                        entry.request.is_some() && at < entry.start && entry.start <= seen
                    })
                };
                require!(nodes.iter().all(is_silent));
                let is_used =
                    |node| log.at(node).any(|entry| entry.request.is_some() && entry.start <= seen);
                require!(nodes.iter().all(|node| is_used(*node) && !log.is_serving(*node, seen)));
                let is_up = |node| {
                    matches!(log.status(node, None, seen).phase, Phase::Ready | Phase::Draining)
                };
                let others = self.case.system.peers(nodes[0]).filter(|peer| !nodes.contains(peer));
                require!(others.filter(|peer| is_used(*peer) && is_up(*peer)).count(), left);
            }
        }
        Ok(())
    }
}
