//! Measures each entry of the tally in the ledger, the history, the properties and the metrics of a run.

use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::clients::{Breach, Detection};
use pattern::ledger::{HANDOVER, LeaderTimes, OVERDUE_MIN, REPLICA_UPDATE};
use pattern::statistics::{Counted, DamageClass, Phase, Statistics, counters, damaged, outcomes};
use pattern::telemetry::Reason;
use run::assessment::{Assessment, PropertyResult, count};
use run::faults::{self, Episode, Target};

use super::{Fact, Kind, MANY_MIN, OUTAGE_MIN, Outcome, Purpose, STALL_MIN, Tone, stall_of};
use crate::service::slower_than;
use crate::story::{Declared, Evidence, Trigger, has_ended};
use crate::{Count, Gap, Harm, Report};

impl Evidence<'_> {
    pub(super) fn harms(&self) -> Vec<Outcome> {
        let counted = self.report.into_iter().flat_map(Report::harms).map(|count| {
            let (kind, tone) = match count.harm {
                Harm::Lost | Harm::Duplicated => (Kind::Data, Tone::Harm),
                Harm::Reordered | Harm::Stale | Harm::Skipped | Harm::Invalid => {
                    (Kind::Anomaly, Tone::Warning)
                }
            };
            Fact::Harmed(count.clone()).is(kind, tone).about(count.count.into())
        });
        let mut harms: Vec<Outcome> = counted.collect();

        for counter in self.parts.iter().flat_map(counters).filter(|counter| counter.total > 0) {
            // Other damage can heal, so the promise that it has broken tells it.
            let Counted::Damage(_, damage) = counter.subject else { continue };
            let DamageClass::Lost(noun) = damage.class else { continue };
            match harms.iter_mut().find(|it| matches!(it.fact, Fact::Lost(other) if other == noun))
            {
                Some(known) => known.size = known.size.map(|size| size + counter.total),
                None => {
                    harms.push(Fact::Lost(noun).is(Kind::Data, Tone::Harm).about(counter.total))
                }
            }
        }
        for (block, part) in self.parts.iter().enumerate() {
            let Some(repeats) = part.repeats.clone() else { continue };
            let tone = if repeats.is_forbidden { Tone::Harm } else { Tone::Warning };
            let requests = repeats.requests;
            harms.push(Fact::Repeated(block, repeats).is(Kind::Data, tone).about(requests));
        }
        let halves = self.parts.iter().map(|part| damaged(part, |it| it == DamageClass::HalfDone));
        let (blocks, sizes): (Vec<usize>, Vec<u64>) =
            halves.enumerate().filter(|(_, size)| *size > 0).unzip();
        if !blocks.is_empty() {
            let size = sizes.iter().sum();
            // A few repeats that no promise forbids must not hide ten times as many unfinished requests.
            let is_minor = |other: &Outcome| {
                other.tone == Tone::Warning
                    && matches!(other.fact, Fact::Repeated(..))
                    && other.size.is_some_and(|repeats| repeats * 10 <= size)
            };
            let at = harms.iter().position(is_minor).unwrap_or(harms.len());
            harms.insert(at, Fact::HalfDone(blocks).is(Kind::Data, Tone::Warning).about(size));
        }
        harms
    }

    pub(super) fn guarantee(&self, declared: &[Declared]) -> Option<Outcome> {
        let broken = self.broken?;
        let found = &broken.assessment;
        let is_limitation = found.result == PropertyResult::Limitation;

        // A loss needs no second statement by the property that merely documents it.
        let documents = |count: &Count| count.allowed_by.is_some() && broken.denies(count);
        if is_limitation && self.report.into_iter().flat_map(Report::harms).any(documents) {
            return None;
        }

        let is_expected =
            |result: &Declared| result.trigger == Trigger::Expected(found.property.id.into());
        Some(match found.result {
            PropertyResult::Violated | PropertyResult::Stuck => {
                Fact::Broken.is(Kind::Guarantee, Tone::Harm)
            }
            _ if has_ended(found) => Fact::Broken.is(Kind::Recovered, Tone::Neutral),
            _ if is_limitation && declared.iter().any(is_expected) => {
                Fact::Broken.is(Kind::Guarantee, Tone::Neutral)
            }
            _ => Fact::Broken.is(Kind::Guarantee, Tone::Warning),
        })
    }

    /// All that went wrong with requests.
    pub(super) fn requests(&self, declared: &[Declared]) -> Vec<Outcome> {
        let service = self.service;
        let unserved = service.failed + service.rejected;
        let size = unserved + service.degraded;
        if self.is_only_limited(declared) {
            return vec![Fact::Failures.is(Kind::Failures, Tone::Neutral).about(size)];
        }
        let tone = if unserved > service.served() { Tone::Harm } else { Tone::Warning };
        let mut all =
            Vec::from_iter((size > 0).then(|| Fact::Failures.is(Kind::Failures, tone).about(size)));

        // If nothing has failed, an outage that lasts consists of the requests that wait, which say it better. But in a
        // closed loop their number is only that of the clients.
        let is_waiting = |gap: &Gap| {
            gap.is_ongoing && service.overdue > 0 && size == 0 && !self.ledger.is_closed_loop()
        };
        let shortest = if size > 0 || service.overdue > 0 { OUTAGE_MIN } else { OVERDUE_MIN };
        let gap = service.outage().filter(|gap| gap.duration >= shortest.0 && !is_waiting(gap));
        let tone = |gap: Gap| if gap.is_ongoing { Tone::Harm } else { Tone::Warning };
        all.extend(gap.map(|gap| Fact::Outage(gap).is(Kind::Outage, tone(gap))));

        // Long waits that have ended are left out if they are few, and an outage accounts for them.
        let are_many = service.late >= MANY_MIN.max(unserved);
        let is_told = gap.is_some_and(|gap| {
            gap.is_ongoing || gap.duration * 2 > service.longest_wait && !are_many
        });
        if service.overdue > 0 {
            all.push(
                Fact::Waiting { lone: self.lone_client() }
                    .is(Kind::Waiting, Tone::Warning)
                    .about(service.overdue),
            );
        }
        match self.late() {
            Some(late) => all.push(late),
            None if service.overdue == 0 && service.late > 0 && !is_told => {
                all.push(Fact::Slow.is(Kind::Waiting, Tone::Warning));
            }
            None => {}
        }
        all
    }

    fn late(&self) -> Option<Outcome> {
        let Some(Breach::Objective { load, within: Some(limit) }) = self.broken?.breach else {
            return None;
        };
        let size = slower_than(&self.parts[load].latency, limit);
        (size > 0).then(|| Fact::Late(load, limit).is(Kind::Waiting, Tone::Warning).about(size))
    }

    /// A short overlap is a known limitation of most elections, which then has its own sentence.
    pub(super) fn rival_leaders(&self) -> Option<Outcome> {
        let length = self.leader_times()?.several;
        let is_violated = self.broken?.assessment.result == PropertyResult::Violated;
        (is_violated && length >= HANDOVER)
            .then(|| Fact::RivalLeaders(length).is(Kind::Guarantee, Tone::Harm))
    }

    fn lone_client(&self) -> Option<NodeId> {
        // The client of a design is a whole load, whose name would single nothing out.
        if self.service.overdue > 1 || self.sim.language().is_some() {
            return None;
        }
        let oldest = self.ledger.waiting().min_by_key(|request| request.since)?;
        let overdue_at = oldest.since + self.ledger.overdue_after();
        self.ledger
            .series()
            .slots()
            .any(|(at, slot)| at > overdue_at && slot.served > 0)
            .then_some(oldest.client)
    }

    /// Whether all that requests have met in a healthy system is a rate limit, which is there to reject them.
    pub(in crate::story) fn is_only_limited(&self, declared: &[Declared]) -> bool {
        let loads = self.parts.iter().filter(|part| part.kind == "load");
        let mut errors = loads.flat_map(|load| &load.errors).peekable();
        let is_limiter = match self.sim.language() {
            Some(_) => {
                errors.peek().is_some()
                    && errors.all(|(reason, _)| *reason == Reason::RateLimited.word())
            }
            None => declared.iter().any(|result| result.trigger == Trigger::Limited),
        };
        let service = self.service;
        is_limiter
            && self.episodes.is_empty()
            && service.rejected > 0
            && service.failed + service.degraded + service.overdue == 0
    }

    pub(super) fn backlog(&self) -> Option<Outcome> {
        let backlog = self.service.largest_backlog()?;
        // A replica that will never get some writes only seems to lack all later ones.
        let has_gaps =
            self.report.into_iter().flat_map(Report::harms).any(|it| it.harm == Harm::Skipped);
        if has_gaps && backlog.furthest_replica.is_some() {
            return None;
        }
        let is_down = backlog
            .furthest_replica
            .is_some_and(|(replica, _)| self.sim.node(replica).status == Status::Down);
        Some(
            Fact::Backlog(backlog.clone(), is_down)
                .is(Kind::Backlog, Tone::Warning)
                .about(backlog.size),
        )
    }

    /// A store of a design whose replication lag is higher under a fault than ever before.
    pub(super) fn lag(&self) -> Option<Outcome> {
        let mut stores = self.parts.iter().enumerate().filter(|(_, part)| part.kind == "store");
        stores.find_map(|(index, store)| {
            // It is that of the furthest replica, so with one that is down it only repeats the fault.
            if store.nodes.iter().any(|node| node.phase == Phase::Stopped) {
                return None;
            }
            let lag = u64::from(store.nodes.iter().map(|node| node.gauges.lag).max()?);
            let is_growing = self.has_lasting_fault() && lag >= MANY_MIN.max(store.lag?.max);
            is_growing.then(|| Fact::Lag(index).is(Kind::Backlog, Tone::Warning).about(lag))
        })
    }

    /// The longest time in which all servers that make the requests of a closed loop were down.
    pub(super) fn silence(&self) -> Option<Outcome> {
        let (sim, now) = (self.sim, self.sim.now());
        let role = |node: NodeId| sim.roles()[node.index()];
        let askers: Vec<u8> = self.ledger.clients().map(role).collect();
        let are_servers = askers.iter().all(|role| sim.info().roles[usize::from(*role)].fails);
        if !self.ledger.is_closed_loop() || !are_servers {
            return None;
        }

        // Another node may take over, and then it is the one that asks.
        let servers: Vec<NodeId> =
            sim.names().ids().filter(|node| askers.contains(&role(*node))).collect();
        let downtimes =
            || self.episodes.iter().filter(|episode| episode.kind == faults::Kind::Down);
        let first_restart = |from: Time| {
            let ends = servers.iter().map(|node| {
                let own = downtimes().filter(|episode| {
                    episode.target == Target::Node(*node) && episode.from <= from
                });
                own.map(|episode| episode.until.unwrap_or(now)).max().unwrap_or(from)
            });
            ends.min().unwrap_or(from)
        };
        let stretches = downtimes()
            .map(|episode| (first_restart(episode.from).since(episode.from), episode.from));
        let (length, from) = stretches.max().filter(|(length, _)| *length >= OUTAGE_MIN)?;
        let tone = if from + length == now { Tone::Harm } else { Tone::Warning };
        Some(Fact::Silence { from, length }.is(Kind::Outage, tone))
    }

    /// The times of an election; `None` for a pattern with clients, and before the first leader.
    fn leader_times(&self) -> Option<LeaderTimes> {
        let is_election = self.sim.info().workload.is_empty() && self.service.requests == 0;
        let times = self.ledger.leadership().up_to(self.sim.now());
        (is_election && times.total() > Duration::ZERO).then_some(times)
    }

    pub(super) fn vacancy(&self) -> Option<Outcome> {
        let times = self.leader_times().filter(|times| times.none >= HANDOVER)?;
        let since = self.ledger.leadership().vacant_since();
        Some(Fact::Vacancy { times, since }.is(Kind::Outage, Tone::Warning))
    }

    /// The work that a design has given up after the response, which no user waits for.
    pub(super) fn abandoned_work(&self) -> impl Iterator<Item = Outcome> {
        let nodes = self.parts.iter().flat_map(|part| &part.nodes);
        let dead_letters: u64 = nodes.map(|node| u64::from(node.dead_letters)).sum();
        let all = self.parts.iter().flat_map(counters);
        let calls = all.filter(|counter| counter.subject == Counted::UnsuccessfulAsyncCalls);
        let kinds = [
            (Fact::DeadLetters, dead_letters),
            (Fact::LostCalls, calls.map(|counter| counter.total).sum()),
        ];
        let occurred = kinds.into_iter().filter(|(_, size)| *size > 0);
        occurred.map(|(fact, size)| fact.is(Kind::Failures, Tone::Warning).about(size))
    }

    /// For example, a consumer that commits first.
    pub(super) fn failing_block(&self) -> Option<Outcome> {
        let is_failing = |part: &Statistics| {
            !matches!(part.kind, "load" | "edge") && outcomes(part).failed * 2 > part.requests
        };
        let index = self.parts.iter().position(is_failing)?;
        Some(
            Fact::FailingBlock(index)
                .is(Kind::Failures, Tone::Warning)
                .about(outcomes(&self.parts[index]).failed),
        )
    }

    /// The property that a fault has blocked for the longest time.
    pub(super) fn blocked(&self) -> Option<Outcome> {
        let blocked = self.assessments.iter().filter(|found| found.blocked_since.is_some());
        let longest = blocked.min_by_key(|found| found.blocked_since)?;
        Some(Fact::Blocked(Box::new(longest.clone())).is(Kind::Blocked, Tone::Warning))
    }

    /// A lock that nobody wants has no holder either, so a property must wait, unless no candidate is left for it to wait for.
    pub(super) fn leaderless(&self) -> Option<Outcome> {
        let (sim, leading) = (self.sim, self.sim.info().leading);
        if leading.is_empty() || !self.has_lasting_fault() || self.service.requests > 0 {
            return None;
        }
        let can_lead =
            |id: &NodeId| leading.iter().any(|(role, _)| *role == sim.roles()[id.index()]);
        let candidates = sim.names().ids().filter(can_lead).map(|id| sim.node(id));
        let mut running = candidates.filter(|node| node.status != Status::Down).peekable();

        let is_wanted =
            running.peek().is_none() || count(self.assessments, PropertyResult::Pending) > 0;
        let has_leader = running.any(|node| leading.contains(&(node.role, node.state)));
        (is_wanted && !has_leader).then(|| Fact::Leaderless.is(Kind::Blocked, Tone::Warning))
    }

    pub(super) fn past_stall(&self, declared: &[Declared]) -> Option<Outcome> {
        // A replica that has caught up is news only where replication is the point.
        let is_point = declared.iter().any(|result| result.trigger == Trigger::Backlog);
        let stalls = self.ledger.backlogs().iter().filter_map(|backlog| {
            let (from, to) = if is_point { stall_of(backlog) } else { backlog.longest_stall };
            let length = to.since(from);
            let middle = from + Duration(length.0 / 2);
            let is_under_fault =
                self.episodes.iter().any(|it| it.lasts_at(from) || it.lasts_at(middle));
            (length >= STALL_MIN && is_under_fault).then_some((length, backlog.noun, from))
        });
        let (length, noun, from) = stalls.max()?;
        let tone = if is_point && noun == REPLICA_UPDATE { Tone::Neutral } else { Tone::Warning };
        Some(Fact::Stall { noun, from, length }.is(Kind::Backlog, tone))
    }

    /// The outcome of requests with which nothing is wrong, if there are any.
    pub(super) fn progress(&self) -> Option<Outcome> {
        let service = self.service;
        if service.succeeded + service.declined > 0 {
            return Some(Fact::Served.is(Kind::Well, Tone::Good).about(service.served()));
        }
        (service.waiting > 0)
            .then(|| Fact::InFlight.is(Kind::Undecided, Tone::Neutral).about(service.waiting))
    }

    pub(super) fn kept(&self, detection: Option<Detection>) -> Outcome {
        let watched =
            detection.filter(|detection| detection.running > 0 && detection.misjudged == 0);
        let watched =
            watched.map(|detection| Purpose::Watched(detection, self.detection_time(detection)));
        let purpose = self.leader_times().map(Purpose::Led).or(watched);

        // A leader that can do nothing is no good news, although its allowance has not run out.
        let is_awaited = |found: &&Assessment| {
            self.has_lasting_fault()
                && found.result == PropertyResult::Pending
                && found.violation.is_some()
        };
        let awaited = self.assessments.iter().rfind(is_awaited).cloned().map(Box::new);

        let has = |result| count(self.assessments, result) > 0;
        let is_checked = has(PropertyResult::Holds) || has(PropertyResult::Pending);
        let fact = Fact::Kept { is_checked, purpose, awaited };
        match is_checked && !has(PropertyResult::Pending) {
            true => fact.is(Kind::Well, Tone::Good),
            false => fact.is(Kind::Undecided, Tone::Neutral),
        }
    }

    fn detection_time(&self, detection: Detection) -> Option<(NodeId, Duration)> {
        let (node, detected_at) = detection.detected?;
        let is_its_crash = |fault: &&Episode| {
            (fault.kind, fault.target) == (faults::Kind::Down, Target::Node(node))
                && fault.from <= detected_at
        };
        Some((node, detected_at.since(self.episodes.iter().rfind(is_its_crash)?.from)))
    }
}
