//! The tally of a run: what its users got, from its data, its guarantees and its requests.
//!
//! The gravest comes first: lost data, repeated or half-done effects, a broken guarantee, abandoned work, failures and outages, slowness,
//! and last what the design has chosen, such as a known limitation or the stale reads that a setting allows.

use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::clients::Detection;
use pattern::ledger::{HANDOVER, LeaderTimes, OVERDUE_MIN, REPLICA_UPDATE};
use pattern::statistics::{
    Counted, DamageClass, Phase, Repeats, Statistics, counters, damaged, outcomes,
};
use pattern::telemetry::Reason;
use run::assessment::{Assessment, PropertyResult, count};
use run::faults::{self, Episode, Target};
use serde::Serialize;

use super::{Declared, Evidence, Trigger, has_ended};
use crate::service::Backlog;
use crate::{Count, Gap, Harm, Report};

/// Amid failures or waits, short gaps between successes occur by chance.
pub(super) const OUTAGE_MIN: Duration = Duration::secs(1);
/// Work that stood still for less than this may only have waited for a poll or a retry.
pub(super) const STALL_MIN: Duration = Duration::secs(2);
/// Fewer late requests or unreplicated writes than this occur in any busy system.
pub(crate) const MANY_MIN: u64 = 10;

/// What a headline leads with, the gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// Data was lost, or effects were repeated or left half done.
    Data,
    /// A property is broken, with or without an excuse.
    Guarantee,
    /// Reads were stale, or work was reordered or skipped.
    Anomaly,
    /// Requests failed, were rejected, or got a fallback.
    Failures,
    Outage,
    /// Requests are or were overdue.
    Waiting,
    Backlog,
    /// A fault keeps a property pending.
    Blocked,
    /// A known limitation has shown, and is over.
    Recovered,
    /// Nothing is wrong, and nothing has succeeded yet.
    Undecided,
    Well,
}

/// How a headline is coloured, the gravest first. Only [`Tone::Good`] gets a tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Tone {
    Harm,
    Warning,
    Neutral,
    Good,
}

#[derive(Clone)]
pub(crate) struct Outcome {
    pub fact: Fact,
    pub kind: Kind,
    pub tone: Tone,
    /// How many operations or requests it is about, if it counts any.
    pub size: Option<u64>,
}

/// A fact without numbers of its own has those of the story's `service`.
#[derive(Clone)]
pub(crate) enum Fact {
    /// What the observer has counted in the history of a pattern, and whether a setting is to blame.
    Harmed {
        count: Count,
        is_allowed: bool,
    },
    /// What a design has lost, as a noun.
    Lost(&'static str),
    /// The effects that the block with this index has repeated.
    Repeated(usize, Repeats),
    /// Requests lack their effect in the blocks with these indices.
    HalfDone(Vec<usize>),
    /// A failure detector takes several running nodes for dead.
    Misjudged(Detection),
    /// The story's broken property.
    Broken,
    Failures,
    Outage(Gap),
    /// With the client of the only overdue request, if others are served meanwhile.
    Waiting {
        lone: Option<NodeId>,
    },
    /// Long waits that have ended.
    Slow,
    /// With whether it is only the lag of a replica that is down, which repeats the fault.
    Backlog(Backlog, bool),
    /// A replica of the store with this index among the parts falls behind.
    Lag(usize),
    /// The servers that make the requests were all down, so the ledger has no request of that time.
    Silence {
        from: Time,
        length: Duration,
    },
    /// An election has had no leader for longer than a handover takes, and maybe has none `since` some time.
    Vacancy {
        times: LeaderTimes,
        since: Option<Time>,
    },
    DeadLetters,
    /// Asynchronous calls have failed, which no user sees.
    LostCalls,
    /// The block with this index fails most of its calls, although no user gets an error.
    FailingBlock(usize),
    Blocked(Box<Assessment>),
    Leaderless,
    /// Accepted work stood still under a fault, and has moved again.
    Stall {
        noun: &'static str,
        from: Time,
        length: Duration,
    },
    Served,
    InFlight,
    /// Nothing is broken in a run without requests. `awaited` is a property that a fault keeps pending.
    Kept {
        is_checked: bool,
        purpose: Option<Purpose>,
        awaited: Option<Box<Assessment>>,
    },
}

/// What a pattern without requests has done.
#[derive(Clone, Copy)]
pub(crate) enum Purpose {
    Led(LeaderTimes),
    /// With the latest crash, if that was detected, and how long that took.
    Watched(Detection, Option<(NodeId, Duration)>),
}

impl Fact {
    fn is(self, kind: Kind, tone: Tone) -> Outcome {
        Outcome { fact: self, kind, tone, size: None }
    }
}

impl Outcome {
    fn about(self, size: u64) -> Outcome {
        Outcome { size: Some(size), ..self }
    }

    pub(crate) fn is_unserved(&self) -> bool {
        matches!(self.fact, Fact::Waiting { .. } | Fact::Outage(_)) && self.is_ongoing()
    }

    /// Whether it is a harm that has not ended.
    pub(crate) fn is_ongoing(&self) -> bool {
        match &self.fact {
            Fact::Outage(gap) => gap.is_ongoing,
            Fact::Vacancy { since, .. } => since.is_some(),
            Fact::Silence { .. } => self.tone == Tone::Harm,
            Fact::Misjudged(_) | Fact::Waiting { .. } | Fact::Backlog(..) | Fact::Lag(_) => true,
            Fact::Blocked(_) | Fact::Leaderless => true,
            _ => false,
        }
    }
}

/// The outcomes, the gravest first.
pub(super) fn of(
    run: &Evidence,
    detection: Option<Detection>,
    declared: &[Declared],
) -> Vec<Outcome> {
    let mut all = run.harms();
    all.extend(detection.filter(|detection| detection.misjudged > 1).map(|detection| {
        Fact::Misjudged(detection)
            .is(Kind::Guarantee, Tone::Warning)
            .about(detection.misjudged as u64)
    }));
    all.extend(run.guarantee(declared));
    all.extend(run.requests(declared));
    all.extend(run.backlog().or_else(|| run.lag()));
    all.extend(run.silence());
    all.extend(run.vacancy());
    all.extend(run.abandoned_work());
    if all.is_empty() {
        all.extend(run.failing_block());
    }
    if all.iter().all(|outcome| outcome.kind > Kind::Blocked) {
        all.extend(run.blocked().or_else(|| run.leaderless()));
    }
    let result = run.broken.map(|broken| broken.assessment.result);
    rank(&mut all, result == Some(PropertyResult::Limitation));

    // A replica that lags is no alarm while users are served: that is what the others are for.
    let is_tolerated =
        |first: &Outcome| first.kind == Kind::Blocked && run.is_served_under_faults();
    if all.first().is_none_or(is_tolerated) {
        all.iter_mut().for_each(|outcome| outcome.tone = Tone::Neutral);
        all.insert(0, run.progress().unwrap_or_else(|| run.kept(detection)));
    }
    // A queue that has bridged an outage is a success with a price, so the stall comes second.
    if all[0].kind > Kind::Backlog {
        all.extend(run.past_stall(declared));
    }
    all
}

/// The longest time for which work has waited. Replication to the other replicas goes on while one is cut off, so that
/// backlog does not stand still, but it is never empty.
pub(super) fn stall_of(backlog: &pattern::ledger::Backlog) -> (Time, Time) {
    if backlog.noun == REPLICA_UPDATE { backlog.longest_spell } else { backlog.longest_stall }
}

/// An outage outranks an anomaly, and a broken property that has an excuse.
fn rank(all: &mut [Outcome], is_limitation: bool) {
    let has = |kind: Kind| all.iter().any(|outcome| outcome.kind == kind);
    let is_outage = |outcome: &Outcome| {
        matches!(outcome.kind, Kind::Failures | Kind::Outage) && outcome.tone == Tone::Harm
    };
    let has_outage = all.iter().any(is_outage);
    let has_had_outage = has(Kind::Failures) && has(Kind::Outage);

    // Each kind has a place before it and one after it.
    let place = |kind: Kind| 3 * kind as u64 + 1;
    by_key(all, |outcome| match (&outcome.fact, outcome.kind, outcome.tone) {
        (Fact::Lost(_) | Fact::Harmed { count: Count { harm: Harm::Lost, .. }, .. }, ..) => 0,
        (Fact::Repeated(..) | Fact::HalfDone(_), _, Tone::Warning) => place(Kind::Data) + 1,
        (Fact::DeadLetters | Fact::LostCalls, ..) => place(Kind::Failures) - 1,
        (_, Kind::Guarantee, Tone::Neutral) => place(Kind::Recovered),
        (Fact::Broken, Kind::Guarantee, _) if is_limitation => place(Kind::Waiting) + 1,
        (Fact::Harmed { count, .. }, Kind::Anomaly, _) if count.allowed_by.is_some() => {
            place(Kind::Waiting) + 1
        }
        (_, Kind::Anomaly, _) if has_outage => place(Kind::Outage) + 1,
        (_, Kind::Guarantee, Tone::Warning) if has_outage || has_had_outage => {
            place(Kind::Outage) + 1
        }
        (_, kind, _) => place(kind),
    });
}

impl Evidence<'_> {
    fn harms(&self) -> Vec<Outcome> {
        // After a wipe, the setting that allows a harm need not be its cause. Otherwise it is named once.
        let mut named = None;
        let counted = self.report.into_iter().flat_map(Report::harms).map(|count| {
            let (kind, tone) = match count.harm {
                Harm::Lost | Harm::Duplicated => (Kind::Data, Tone::Harm),
                Harm::Reordered | Harm::Stale | Harm::Skipped => (Kind::Anomaly, Tone::Warning),
            };
            let is_new = named.replace(&count.allowed_by) != Some(&count.allowed_by);
            let is_allowed = is_new && !self.has_wipe();
            Fact::Harmed { count: count.clone(), is_allowed }
                .is(kind, tone)
                .about(count.count.into())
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
            harms.push(Fact::HalfDone(blocks).is(Kind::Data, Tone::Warning).about(size));
        }
        harms
    }

    fn guarantee(&self, declared: &[Declared]) -> Option<Outcome> {
        let found = &self.broken?.assessment;
        let is_limitation = found.result == PropertyResult::Limitation;

        // A loss needs no second statement by the property that merely documents it.
        let documents = |count: &Count| {
            count.allowed_by.is_some() && count.properties.contains(&found.property.id)
        };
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
    fn requests(&self, declared: &[Declared]) -> Vec<Outcome> {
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
        } else if service.late > 0 && !is_told {
            all.push(Fact::Slow.is(Kind::Waiting, Tone::Warning));
        }
        all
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
    pub(super) fn is_only_limited(&self, declared: &[Declared]) -> bool {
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

    fn backlog(&self) -> Option<Outcome> {
        let backlog = self.service.largest_backlog()?;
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
    fn lag(&self) -> Option<Outcome> {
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
    fn silence(&self) -> Option<Outcome> {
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

    fn vacancy(&self) -> Option<Outcome> {
        let times = self.leader_times().filter(|times| times.none >= HANDOVER)?;
        let since = self.ledger.leadership().vacant_since();
        Some(Fact::Vacancy { times, since }.is(Kind::Outage, Tone::Warning))
    }

    /// The work that a design has given up after the response, which no user waits for.
    fn abandoned_work(&self) -> impl Iterator<Item = Outcome> {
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
    fn failing_block(&self) -> Option<Outcome> {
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
    fn blocked(&self) -> Option<Outcome> {
        let blocked = self.assessments.iter().filter(|found| found.blocked_since.is_some());
        let longest = blocked.min_by_key(|found| found.blocked_since)?;
        Some(Fact::Blocked(Box::new(longest.clone())).is(Kind::Blocked, Tone::Warning))
    }

    /// A lock that nobody wants has no holder either, so a property must wait, unless no candidate is left for it to wait for.
    fn leaderless(&self) -> Option<Outcome> {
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

    fn past_stall(&self, declared: &[Declared]) -> Option<Outcome> {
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
    fn progress(&self) -> Option<Outcome> {
        let service = self.service;
        if service.succeeded + service.declined > 0 {
            return Some(Fact::Served.is(Kind::Well, Tone::Good).about(service.served()));
        }
        (service.waiting > 0)
            .then(|| Fact::InFlight.is(Kind::Undecided, Tone::Neutral).about(service.waiting))
    }

    fn kept(&self, detection: Option<Detection>) -> Outcome {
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
