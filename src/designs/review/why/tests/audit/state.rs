//! Checks the evidence about events, effects and data.

use kernel::time::Time;
use pattern::statistics::Phase;
use pattern::telemetry::{Activity, Change, DataFlow, Effect, OperationKind, Reason, Source};

use super::log::Entry;
use super::{Auditor, Check, require, tally};
use crate::why::evidence::*;

/// An event that a broker has stored.
pub struct Published {
    pub at: Time,
    pub request: u32,
    pub key: u32,
    event: u8,
}

fn is_processed(entry: &Entry) -> bool {
    matches!(entry.error, None | Some(Reason::Rejected | Reason::Duplicate))
}

impl Auditor<'_> {
    /// The events of a broker that a block consumes.
    pub(super) fn published(&self, edge: Edge) -> Vec<Published> {
        let system = &self.case.system;
        let published =
            self.log.effects.iter().filter(|seen| seen.block == edge.from).filter_map(|seen| {
                let (request, Effect::Published { topic, key }) = &seen.what else { return None };
                let event = system.model.blocks[edge.from].operation(topic)?;
                Some(Published { at: seen.at, request: *request, key: *key, event })
            });
        published.filter(|published| system.consumes(edge.to, edge.from, published.event)).collect()
    }

    pub(super) fn consumed(&self, edge: Edge) -> impl Iterator<Item = &Entry> {
        self.log
            .served(edge.to)
            .filter(move |entry| entry.source == Some(Source::Broker(edge.from as u8)))
    }

    /// When a broker has committed the event of a request, and whether as a dead letter.
    fn commits(&self, edge: Edge, request: u32) -> impl Iterator<Item = (Time, bool)> {
        self.log.effects_of(request).filter_map(move |(at, node, effect)| match effect {
            Effect::Committed { consumer, error }
                if usize::from(*consumer) == edge.to && self.log.block(node) == edge.from =>
            {
                Some((at, error.is_some()))
            }
            _ => None,
        })
    }

    pub(super) fn events(&self, events: &Events, at: Time) -> Check {
        let log = &self.log;
        let tries = |edge, request: u32| {
            self.consumed(edge).filter(move |entry| entry.request == Some(request))
        };
        match *events {
            Events::Backlog { edge, request, waited, backlog, flow } => {
                let (all, seen) = (self.published(edge), at + waited);
                let begun: std::collections::BTreeSet<_> = self
                    .consumed(edge)
                    .filter(|entry| entry.start < seen)
                    .filter_map(|entry| match entry.operation.kind() {
                        OperationKind::Event(event) => Some((entry.request?, event)),
                        _ => None,
                    })
                    .collect();
                let waits = |event: &&Published| {
                    event.at <= seen
                        && !begun.contains(&(event.request, event.event))
                        && !self
                            .commits(edge, event.request)
                            .any(|(time, _)| (event.at..=seen).contains(&time))
                };
                require!(
                    all.iter()
                        .filter(waits)
                        .any(|event| (event.request, event.at) == (request, at))
                );
                require!(all.iter().filter(waits).count(), backlog);
                tally(all.iter().map(|event| event.at), flow.arrived)?;
                tally(
                    self.consumed(edge).filter(|entry| is_processed(entry)).map(|entry| entry.end),
                    flow.completed,
                )?;
            }
            Events::Consumers(ref consumers) => {
                let Consumers { edge, callee, request, took, seen, concurrent, .. } = **consumers;
                require!(
                    self.consumed(edge).filter(|entry| entry.is_open(seen)).count(),
                    concurrent
                );
                let is_it = |entry: &Entry| {
                    entry.request == Some(request) && entry.start + took == entry.end
                };
                require!(match callee {
                    Some(to) => log.calls(Edge { from: edge.to, to }).any(is_it),
                    None => self.consumed(edge).any(is_it),
                });
            }
            Events::Crowded(ref crowding) => {
                let Crowding { edge, ref operation, percent, window, .. } = **crowding;
                let time = |job: &Entry| job.overlap(window);
                let bulk = self.consumed(edge).filter(|job| job.operation == *operation);
                let all: u64 = self.consumed(edge).map(time).sum();
                require!((bulk.map(time).sum::<u64>() * 100 / all).abs_diff(percent) <= 1);
            }
            Events::Full { broker, rejects: true } => {
                require!(log.served(broker).any(|entry| entry.fails(at, Reason::QueueFull)));
            }
            Events::Full { broker, rejects: false } => {
                require!(log.nodes(broker).any(|node| log.status(node, None, at).gauges.queue > 0));
            }
            Events::PollTimeout { edge, member, batch } => {
                require!(log.changes_in(edge.from, at, Change::Evicted { member, is_slow: true }));
                let polled = at - self.timeout(edge);
                require!(log.effects.iter().filter(|seen| seen.at == polled && seen.what.1 == Effect::Delivered(member)).count(), batch);
                require!(batch > 0);
            }
            Events::Rebalanced { edge, times, until } => {
                let evictions = log.changes.iter().filter(|seen| {
                    seen.block == edge.from && matches!(seen.what, Change::Evicted { member, is_slow: true } if log.block(member) == edge.to)
                });
                require!(evictions.filter(|seen| seen.at <= until).count(), times);
            }
            Events::Redelivered { edge, request, times, until, after: Delivery { node, fate } } => {
                let again = tries(edge, request)
                    .find(|entry| entry.start == at)
                    .ok_or("no delivery then")?;
                let alike =
                    || tries(edge, request).filter(|entry| entry.operation == again.operation);
                require!(
                    alike().filter(|entry| (at..=until).contains(&entry.start)).count(),
                    times
                );
                let changed = |first: &Entry, change| {
                    log.changes.iter().any(|seen| {
                        seen.node == node
                            && seen.what == change
                            && (first.start..=at).contains(&seen.at)
                    })
                };
                require!(alike().filter(|first| first.node == node && first.start <= at).any(
                    |first| match fate {
                        Fate::Crashed => changed(first, Change::Down),
                        Fate::Stopped =>
                            changed(first, Change::Process(Phase::Crashed))
                                || changed(first, Change::Process(Phase::Stopped)),
                        Fate::Failed(reason) => first.error == Some(reason),
                        Fate::Overdue => first.end > first.start.min(at - self.timeout(edge)),
                        Fate::FailedOver =>
                            log.takeovers().any(|seen| seen.block == edge.from && seen.at <= at),
                        Fate::Duplicated =>
                            self.case.system.broker(edge.from).unwrap().duplicates.0 > 0,
                        Fate::Uncommitted =>
                            self.commits(edge, request).all(|(time, _)| time > first.start),
                    }
                ));
            }
            Events::Stranded { request, member, .. } => {
                require!(log.effects_of(request).any(|(time, _, effect)| time <= at && *effect == Effect::Delivered(member)));
                require!(!log.is_serving(member, at));
            }
            Events::DeadLetter { edge, request, deliveries } => {
                require!(self.commits(edge, request).any(|commit| commit == (at, true)));
                let is_delivery = |effect: &Effect| matches!(effect, Effect::Delivered(to) if log.block(*to) == edge.to);
                let sent = log.effects_of(request).filter(|(time, node, effect)| {
                    *time <= at && log.block(*node) == edge.from && is_delivery(effect)
                });
                require!(sent.count(), deliveries);
            }
            Events::CommittedEarly { edge, request } => {
                require!(self.commits(edge, request).any(|commit| commit == (at, false)));
                require!(!tries(edge, request).any(|entry| entry.end <= at && is_processed(entry)));
            }
            Events::Discarded { edge, request } => {
                require!(
                    tries(edge, request)
                        .any(|entry| entry.end == at && entry.error.is_some_and(Reason::is_final))
                );
            }
            Events::LostInFailover { edge, request, leader } => {
                require!(
                    log.changes_at(leader, at, Change::Promoted)
                        && tries(edge, request).next().is_none()
                );
            }
        }
        Ok(())
    }

    /// Whether a request has reached a goal by the violation. One of two equal amounts can be reached and still differ.
    fn has_reached(&self, request: u32, goal: &Goal) -> bool {
        let until = self.log.effects_of(request).filter(|(at, ..)| *at <= self.case.symptom.at);
        let amounts = until.map(|(_, node, effect)| match (goal, effect) {
            (Goal::Fact(wanted), Effect::Fact { name, amount }) if name == wanted => *amount,
            (Goal::Write(store), Effect::Wrote { .. }) => (self.log.block(node) == *store).into(),
            _ => 0,
        });
        amounts.sum::<i64>() != 0
    }

    pub(super) fn effects(&self, effects: &Effects, at: Time) -> Check {
        let log = &self.log;
        match *effects {
            Effects::Done { node, request, ref effect } => {
                require!(log.effects_of(request).any(|done| done == (at, node, effect)));
            }
            Effects::Unmatched { node, request, ref effect } => {
                require!(log.effects_of(request).any(|done| done == (at, node, effect)));
                let Effect::Fact { name: undone, .. } = effect else {
                    return Err("no fact".into());
                };
                let is_done = |effect: &Effect| matches!(effect, Effect::Fact { name, amount: 1.. } if name == undone);
                require!(
                    !log.effects_of(request).any(|(time, _, effect)| time <= at && is_done(effect))
                );
            }
            Effects::Repeated { edge, request, ref how } => {
                let mut sends = log.calls_along(edge, request).flat_map(|call| &call.sends);
                let served = || log.of_request(request).filter(|entry| !entry.is_call());
                require!(match how {
                    Repetition::Retry => sends.any(|send| send.at == at && send.number > 1),
                    Repetition::Hedge => sends.any(|send| send.at == at && send.is_hedged),
                    Repetition::Duplicate => served().any(|a| a.start == at
                        && served().filter(|b| (a.source, a.node) == (b.source, b.node)).count()
                            > 1),
                    Repetition::Saga(node) => {
                        served().any(|entry| (entry.node, entry.start) == (*node, at))
                            && served().any(|entry| entry.node == *node && entry.has_died())
                    }
                    Repetition::Broadcast(operation) => {
                        let calls = log.calls_of(request).filter(|call| call.start == at);
                        calls.filter(|call| call.operation == *operation).count() > 1
                    }
                    Repetition::Calls(one, other) => {
                        let mut own = log.calls_of(request).filter(|call| call.block == edge.from);
                        own.any(|call| call.operation == *one)
                            && own.any(|call| call.operation == *other && call.start == at)
                    }
                    Repetition::Transaction => served()
                        .flat_map(|entry| &entry.stints)
                        .any(|stint| stint.activity == Activity::BackingOff && stint.from <= at),
                    Repetition::Publish =>
                        self.log
                            .effects_of(request)
                            .filter(|(.., effect)| matches!(effect, Effect::Published { .. }))
                            .count()
                            > 1,
                    Repetition::Steps(operation) =>
                        served().any(|entry| entry.operation == *operation),
                });
            }
            Effects::InDoubt(ref doubt) => {
                let is_it = |call: &&Entry| {
                    call.sends.iter().any(|send| {
                        (send.number, send.end, send.error)
                            == (doubt.attempt, at, Some(doubt.reason))
                    })
                };
                let call = log
                    .calls_along(doubt.edge, doubt.request)
                    .find(is_it)
                    .ok_or("no such attempt")?;
                let first = call.sends.iter().find(|send| send.number == doubt.attempt);
                require!(first.map(|send| send.at + doubt.after), Some(at));
                require!(
                    log.effects_of(doubt.request)
                        .any(|(time, ..)| time >= call.start && (time > at) == doubt.is_later)
                );
                let is_followed = call.sends.iter().any(|send| send.number > doubt.attempt);
                let is_repeated = log.calls_of(doubt.request).any(|other| other.start >= at);
                require!(!doubt.is_retried || is_followed || is_repeated);
                // A caller whose attempts all fail gives up too.
                require!(doubt.is_retried || !is_followed || call.error.is_some());
            }
            Effects::Unfinished { node, request, ref operation, ref goal, after } => {
                let mut own = log
                    .of_request(request)
                    .filter(|entry| entry.node == node && entry.operation == *operation);
                require!(own.any(|entry| entry.start + after == at && entry.end > at));
                require!(!self.has_reached(request, goal));
            }
            Effects::Interrupted { node, request, ref operation, ref goal, ref by } => {
                let mut own = log.of_request(request).filter(|entry| {
                    entry.node == node && entry.operation == *operation && !entry.is_call()
                });
                let entry = own
                    .find(|entry| entry.end == at && entry.error.is_some())
                    .ok_or("no such failure")?;
                require!(!self.has_reached(request, goal));
                match by {
                    Interruption::Death => {
                        require!(entry.has_died() && !log.is_serving(node, at));
                    }
                    Interruption::Call { operation, reason, goes_on, .. } => {
                        let is_it = |call: &&Entry| {
                            call.operation == *operation && call.error == Some(*reason)
                        };
                        let failed =
                            log.children(entry).filter(is_it).last().ok_or("no such call")?;
                        let is_later =
                            |call: &Entry| call.start >= failed.end && !std::ptr::eq(call, failed);
                        require!(*goes_on || !log.children(entry).any(is_later));
                    }
                    Interruption::Failure => {}
                }
            }
            Effects::Dropped { request, ref operation, reason, is_awaited, .. } => {
                let mut own = log.calls_of(request).filter(|call| call.operation == *operation);
                require!(
                    own.any(|call| call.fails(at, reason) && call.parent.is_some() == is_awaited)
                );
            }
            Effects::Skipped { request, ref goal, .. } => {
                require!(
                    log.of_request(request)
                        .all(|entry| entry.error.is_none() || entry.start > self.case.symptom.at)
                );
                require!(!self.has_reached(request, goal));
            }
            Effects::StuckOutbox { edge, request, .. } => {
                let is_published = |effect: &Effect| matches!(effect, Effect::Published { .. });
                require!(
                    !log.effects_of(request)
                        .any(|(time, node, effect)| time <= self.case.symptom.at
                            && log.block(node) == edge.to
                            && is_published(effect))
                );
            }
            Effects::Recurs { ref facts, others, until, .. } => {
                let mut requests = std::collections::BTreeMap::<u32, (Time, i64, bool)>::new();
                for seen in &log.effects {
                    let (request, Effect::Fact { name, amount }) = &seen.what else { continue };
                    let (first, sum, is_followed) =
                        requests.entry(*request).or_insert((Time::NEVER, 0, false));
                    if *name == facts[0] {
                        (*first, *sum) = ((*first).min(seen.at), *sum + amount);
                    }
                    *is_followed |= *name == facts[1];
                }
                let lacking = requests
                    .values()
                    .filter(|(first, sum, is_followed)| {
                        *first <= until && *sum != 0 && !is_followed
                    })
                    .count();
                // The request of the violation is no other one, and may get its fact later.
                require!(lacking == others || lacking == others + 1);
            }
        }
        Ok(())
    }

    /// The acknowledged writes of a key, each with its time and its request.
    fn writes(&self, store: usize, wanted: Option<u32>) -> Vec<(Time, u32)> {
        let writes = self.log.effects.iter().filter(|seen| {
            seen.block == store && matches!(seen.what.1, Effect::Wrote { key, .. } if wanted.is_none_or(|wanted| wanted == key))
        });
        writes.map(|seen| (seen.at, seen.what.0)).collect()
    }

    pub(super) fn data(&self, data: &Data, at: Time) -> Check {
        let log = &self.log;
        let reads = |request: u32, key: u32| {
            let is_read = |entry: &&Entry| {
                entry.is(OperationKind::Read)
                    || entry.is(OperationKind::Lock)
                    || entry.is(OperationKind::Get)
            };
            log.of_request(request).filter(is_read).filter(move |entry| entry.key == Some(key))
        };
        let updates = |request: u32, cache: usize| {
            log.of_request(request)
                .filter(move |call| call.calls(cache) && !call.is(OperationKind::Get))
        };
        let takes_over = |node, at| log.takeovers().any(|seen| (seen.node, seen.at) == (node, at));
        match *data {
            Data::Read { node, request, key, .. } => {
                require!(reads(request, key).any(|read| (read.node, read.end) == (node, at)));
            }
            Data::Overwrite(ref write) => {
                let writes = self.writes(write.edge.to, Some(write.key));
                require!(writes.contains(&(at, write.request)));
                let read = reads(write.request, write.key)
                    .find(|read| read.end + write.gap == at)
                    .ok_or("no such read")?;
                let mut rivals = writes.iter().filter(|(_, request)| *request != write.request);
                require!(rivals.any(|(time, _)| *time <= at
                    && (write.stale_source.is_some()
                        || write.is_transaction
                        || *time >= read.end)));
                require!(write.stale_source.is_none_or(|node| node == read.node));
            }
            Data::Blind { edge, request, key } => {
                require!(self.writes(edge.to, Some(key)).contains(&(at, request)));
                require!(!reads(request, key).any(|read| read.block == edge.to && read.end < at));
            }
            Data::Lagging { edge, node, request, key, age } => {
                require!(
                    reads(request, key)
                        .any(|read| read.node == node && read.start <= at && at <= read.end)
                );
                require!(self.writes(edge.to, Some(key)).iter().any(|(time, _)| *time + age == at));
            }
            Data::StaleEntry { node, key, writer, why } => {
                let mut updates = updates(writer, log.block(node));
                let violation = self.case.symptom.at;
                require!(match why {
                    Staleness::Refilled(request) | Staleness::Lagging { request, .. } =>
                        log.of_request(request).any(|put| put.is(OperationKind::Put)
                            && (put.node, put.key, put.end) == (node, Some(key), at)),
                    Staleness::UpdateFails =>
                        updates.any(|call| call.error.is_some() || call.end > violation),
                    Staleness::UpdateMisses => updates.any(|call| call.error.is_none()),
                    Staleness::UpdatePending => updates.all(|call| call.start > violation),
                    Staleness::NeverUpdated => updates.next().is_none(),
                });
            }
            Data::EarlyInvalidation { edge, store, request, key, gap } => {
                let last =
                    updates(request, edge.to).max_by_key(|call| call.start).ok_or("no update")?;
                require!(
                    last.is(OperationKind::Invalidate) && (last.block, last.end) == (edge.from, at)
                );
                require!(self.writes(store, Some(key)).contains(&(at + gap, request)));
            }
            Data::Expired { edge, request } => {
                let mut calls = log.calls_of(request).filter(|call| call.block == edge.from);
                require!(calls.any(|call| call.error.is_some() && call.end == at));
            }
            Data::Branch(ref branch) => self.branch(branch, at)?,
            Data::TakesOver { node, .. } => {
                require!(takes_over(node, at));
            }
            Data::Lost { old, new, writes, until } => {
                let mut leads =
                    log.changes.iter().rev().filter(|seen| seen.node == new && seen.at <= until);
                let kept = leads.find_map(|seen| match seen.what {
                    Change::Leads { version } => Some((seen.at, version)),
                    _ => None,
                });
                let (since, kept) = kept.ok_or("it does not lead")?;
                let end = if old == new { since } else { until };
                let lost = log.effects.iter().filter(|seen| {
                    seen.node == old
                        && seen.at <= end
                        && matches!(seen.what.1, Effect::Wrote { version, .. } if version > kept)
                });
                require!(lost.count(), writes);
            }
            Data::LeaseExpired { store, request } => {
                require!(log.of_request_at(request, store).any(|entry| entry.acquires(at)));
            }
            Data::OldLeader { node, store, after, successor } => {
                let writes = self.writes(store, None);
                let (_, request) =
                    writes.iter().rfind(|(time, _)| *time == at).ok_or("no write then")?;
                require!(log.of_request(*request).any(|entry| entry.node == node));
                require!(match successor {
                    Some(new) => takes_over(new, at - after),
                    None => log
                        .of_request(*request)
                        .any(|entry| entry.is(OperationKind::Acquire) && entry.end + after == at),
                });
            }
            Data::Overtakes { early, late, .. } => {
                let has_fact = |request, at| {
                    log.effects_of(request).any(|(time, _, effect)| {
                        time == at && matches!(effect, Effect::Fact { .. })
                    })
                };
                require!(has_fact(early, at));
                require!(has_fact(late, self.case.symptom.at));
            }
            Data::LateWrite { store, older, newer, gap } => {
                let writes = self.writes(store, None);
                require!(writes.contains(&(at, older)) && writes.contains(&(at - gap, newer)));
            }
            Data::SeparateCommits { edge, request, next } => {
                require!(self.writes(edge.to, None).contains(&(at, request)));
                require!(next.is_none_or(|(store, gap)| {
                    self.writes(store, None).contains(&(at + gap, request))
                }));
            }
        }
        Ok(())
    }

    fn branch(&self, branch: &Branch, at: Time) -> Check {
        let log = &self.log;
        require!(
            log.of_request(branch.request).any(
                |read| (read.node, read.key, read.end) == (branch.source, Some(branch.key), at)
            )
        );

        let own = log.flows.iter().filter(|seen| seen.at >= at && seen.block == branch.edge.from);
        let mut own = own.filter(|seen| {
            seen.what.1.is_some_and(|entry| log.entries[entry].request == Some(branch.request))
        });
        let loaded = own.find_map(|seen| match seen.what.0 {
            DataFlow::Loaded { variable, value, row, .. } if value == branch.value => {
                Some((variable, row))
            }
            _ => None,
        });
        let (variable, row) = loaded.ok_or("no such value")?;
        require!(own.any(|seen| matches!(seen.what.0, DataFlow::Branched { variables, .. } if variables >> variable & 1 == 1)));

        let writes = || {
            log.of_request_at(branch.writer, branch.edge.to)
                .filter(|entry| entry.key == Some(branch.key))
        };
        require!(match row {
            Some(row) => log.flows.iter().any(|seen| {
                let is_it = |request, key, version| (request, key) == (branch.writer, branch.key) && version > row.version;
                seen.at == branch.written && matches!(seen.what.0, DataFlow::Stored { request, key, version } if is_it(request, key, version))
            }),
            None => writes().any(|put| put.is(OperationKind::Put) && put.end == branch.written),
        });
        require!(match branch.why {
            Missed::Stale | Missed::Forgotten => branch.written < at,
            Missed::Uncommitted =>
                branch.written >= at
                    && writes().any(|write| write.is(OperationKind::Write) && write.end <= at),
            Missed::Early => branch.written >= at,
        });
        Ok(())
    }
}
