//! Checks the evidence about calls, demand and processes.

use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::Phase;
use pattern::telemetry::{Activity, Change, Effect, OperationKind, Reason};

use super::log::Entry;
use super::state::has_died;
use super::{Auditor, Check, require, share, tally};
use crate::why::evidence::*;

pub fn is_work(activity: Activity) -> bool {
    matches!(activity, Activity::Working | Activity::Sleeping)
}

impl Auditor<'_> {
    /// Whether a node is in a state at a time.
    fn is(&self, node: NodeId, state: Impairment, at: Time) -> bool {
        let actions = || {
            self.case
                .scenario
                .setup
                .actions
                .iter()
                .filter(|timed| timed.at <= at)
                .map(|timed| &timed.action)
        };
        let is_told = |word: &str| {
            self.log.status(node, None, at).faults.iter().any(|fault| fault.starts_with(word))
        };
        match state {
            Impairment::Down => self.log.is_down(node, at),
            Impairment::Dead => self.log.status(node, None, at).phase == Phase::Crashed,
            Impairment::Paused => actions()
                .any(|action| matches!(action, Action::Pause(nodes) if nodes.contains(&node))),
            Impairment::Slow => {
                is_told("latency")
                    || actions().any(
                        |action| matches!(action, Action::Slow(nodes, _) if nodes.contains(&node)),
                    )
            }
            Impairment::Failing => is_told("errors"),
            Impairment::Unreached => {
                self.case.scenario.setup.network.loss.0 > 0
                    || self.case.scenario.setup.actions.iter().any(|timed| {
                        !matches!(
                            timed.action,
                            Action::Input(..) | Action::Crash(_) | Action::Restart(_)
                        )
                    })
            }
        }
    }

    pub(super) fn calls(&self, calls: &Calls, at: Time) -> Check {
        let log = &self.log;
        match *calls {
            Calls::Many { edge, request, calls, pace } => {
                let own = || log.calls(edge).filter(|call| call.request == Some(request));
                let like = |call: &Entry| {
                    own()
                        .filter(|other| {
                            other.parent == call.parent
                                && (pace != Pace::Parallel || other.start == call.start)
                        })
                        .count()
                };
                require!(own().any(|call| like(call) == calls));
            }
            Calls::TimedOut { edge, request, after, is_deadline } => {
                let error = Some(if is_deadline { Reason::Deadline } else { Reason::Timeout });
                let mut sends = log
                    .calls(edge)
                    .filter(|call| call.request == Some(request))
                    .flat_map(|call| &call.sends);
                require!(sends.any(|send| send.at + after == at
                    && (send.error == error || send.error == Some(Reason::Redirected))));
                require!(is_deadline || self.case.system.policy(edge).unwrap().timeout == after);
            }
            Calls::Failed { edge, failed } => {
                share(log.calls(edge).map(|call| (call.end, call.error.is_some())), failed)?
            }
            Calls::Errors { block, failed } => {
                share(
                    log.served(block).map(|entry| (entry.end, entry.error == Some(Reason::Error))),
                    failed,
                )?;
                require!(failed.part > 0);
            }
            Calls::Rejected { node, ref operation, reason, .. } => {
                require!(log.at(node).any(|entry| entry.operation == *operation
                    && (entry.end, entry.error) == (at, Some(reason))));
            }
            Calls::HeldBack { edge, reason } => {
                require!(
                    log.all_calls(edge).any(|call| (call.end, call.error) == (at, Some(reason)))
                );
            }
            Calls::NoPrimary { edge } => {
                let mut sends = log.all_calls(edge).flat_map(|call| &call.sends);
                require!(sends.any(|send| send.end == at
                    && matches!(send.error, Some(Reason::Unavailable | Reason::Redirected))));
            }
            Calls::Silent { edge, node, state, outage } => {
                let mut sends = log.all_calls(edge).flat_map(|call| &call.sends);
                let is_unanswered = |end: Time, error: Option<Reason>| {
                    end > self.case.symptom.at || error.is_some() || state == Impairment::Paused
                };
                require!(sends.any(|send| send.to == node
                    && send.end >= at
                    && is_unanswered(send.end, send.error)));
                require!(self.is(node, state, at));
                match outage {
                    Outage::Whole(seen) => {
                        require!(log.nodes(edge.to).all(|other| !log.is_serving(other, seen)));
                    }
                    Outage::AwaitsFailover(seen) => {
                        let peers = self.case.system.peers(node).filter(|peer| *peer != node);
                        require!(
                            peers.into_iter().all(|peer| log.is_down(peer, seen)
                                || !log.status(peer, None, seen).leads)
                        );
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
                share(
                    log.calls(edge)
                        .flat_map(|call| &call.sends)
                        .map(|send| (send.at, send.to == node)),
                    stated,
                )?;
                require!(0 < stated.part && stated.part <= stated.whole);
                require!(self.is(node, state, at));
            }
            Calls::DownMidCall { node, .. } => {
                require!(log.changes_at(node, at, Change::Down));
                require!(
                    log.at(node)
                        .any(|entry| (entry.end, entry.error) == (at, Some(Reason::Crashed)))
                );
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
                for pair in path.windows(2) {
                    let edge = Edge { from: pair[0], to: pair[1] };
                    require!(
                        log.all_calls(edge)
                            .any(|call| call.request.unwrap_or(0) == request
                                && call.parent.is_some())
                    );
                }
            }
            Calls::AwaitsOriginal { block, request, is_orphaned } => {
                let own = || log.served(block).filter(|entry| entry.request == Some(request));
                require!(own().any(|entry| entry.start == at));
                require!(match is_orphaned {
                    true => own().any(|entry| entry.start < at && has_died(entry)),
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
            call.sends
                .iter()
                .filter(|send| send.error != Some(Reason::Redirected))
                .map(|send| send.at)
                .collect()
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
                let timeout = self.case.system.policy(edge).unwrap().timeout;
                let jobs = self.consumed(edge);
                share(
                    jobs.map(|job| (job.start + timeout, job.end > job.start + timeout)),
                    overdue,
                )?;
            }
            Demand::Misses(ref misses) => {
                let lookups = || {
                    log.calls(Edge { from: misses.edge.from, to: misses.cache })
                        .filter(|call| call.is(OperationKind::Get))
                };
                for stated in [misses.hits].into_iter().chain(misses.usual) {
                    share(
                        lookups().map(|call| (call.end, call.error.is_none() && !call.is_miss)),
                        stated,
                    )?;
                }
                share(
                    lookups().map(|call| (call.end, call.error.is_some())),
                    misses.failed_lookups,
                )?;
                share(
                    log.calls(misses.edge).map(|call| (call.end, call.error.is_some())),
                    misses.failed_fills,
                )?;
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
                tally(
                    log.calls(edge)
                        .filter(|call| call.error == Some(Reason::Conflict))
                        .map(|call| call.end),
                    conflicts,
                )?;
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
                share(
                    log.served(block)
                        .filter(counts)
                        .map(|entry| (entry.start, entry.key == Some(key))),
                    stated,
                )?;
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
            let mut sends = log.all_calls(edge).flat_map(|call| &call.sends);
            sends.any(|send| {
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
                    log.of_request(request).any(|call| {
                        call.block == *block && call.operation == *probe && call.error.is_some()
                    })
                };
                require!(watchdog.iter().all(has_failed));
                let crashes: Vec<_> = log
                    .effects_of(request)
                    .filter(|(.., effect)| **effect == Effect::Crashed)
                    .collect();
                require!(
                    crashes.iter().filter(|(time, ..)| (at..=until).contains(time)).count()
                        == times
                        || request == 0
                );
                require!(dies(node));
            }
            Processes::Sent { load, request } => {
                require!(
                    log.of_request(request).any(|entry| (entry.block, entry.start) == (load, at))
                );
            }
            Processes::OutOfMemory { node } => {
                let memory =
                    self.case.system.model.block_of(node).supervision.memory.ok_or("no limit")?;
                require!(
                    dies(node)
                        && memory
                            .is_exceeded_by(log.at(node).filter(|entry| entry.end == at).count())
                );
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
                require!(log.nodes(edge.to).any(|node| log.changes_at(
                    node,
                    at,
                    Change::Announced(false)
                )));
            }
            Processes::Ejected { edge, unhealthy, ready } => {
                let health = Change::Health { callee: edge.to as u8, unhealthy, ready };
                require!(log.nodes(edge.from).any(|node| log.changes_at(node, at, health)));
            }
            Processes::ScaledIn { from, to, load, .. } => {
                let mut decisions = log
                    .changes
                    .iter()
                    .filter(|seen| seen.at >= at)
                    .map(|seen| (seen.at, seen.what));
                require!(decisions.clone().any(|(time, change)| time == at && matches!(change, Change::Scaled { from: old, load: signal, .. } if (old, signal) == (from, load))));
                require!(to < from && decisions.any(|(_, change)| matches!(change, Change::Scaled { to: new, .. } if new == to)));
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
                require!(
                    self.case
                        .system
                        .peers(nodes[0])
                        .filter(|peer| is_used(*peer)
                            && !nodes.contains(peer)
                            && matches!(
                                log.status(*peer, None, seen).phase,
                                Phase::Ready | Phase::Draining
                            ))
                        .count(),
                    left
                );
            }
        }
        Ok(())
    }
}
