//! The sentence of a headline. It states one thing, and only its numbers change while a run plays.

use kernel::ids::NodeId;
use kernel::prose::{self, agree, count, number};
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use pattern::clients::Breach;
use pattern::ledger::{Class, HANDOVER};
use pattern::statistics::{failing_operation, outcomes};
use run::faults;
use scenario::wording::{captures, fill};

use super::Writer;
use crate::outage::noun_of;
use crate::story::{Broken, Fact, Outcome, Purpose, Shown, Trigger};
use crate::{Harm, Kind, Service, Story};

impl Writer<'_> {
    pub(super) fn sentence(&self) -> String {
        match self.story.headline_result() {
            Some(result) => self.result(result),
            None if self.story.hides_backlog() => self.successes(),
            None => self.outcome(self.story.lead()),
        }
    }

    /// The pattern's own sentence for a result, in the tense that is true at the cursor.
    pub(super) fn result(&self, result: &Shown) -> String {
        let trigger = &result.declared.trigger;
        // A violation names its nodes as they were then.
        let has_crashed = |episode: &faults::Episode| {
            let is_named = |node: &NodeId| episode.target == faults::Target::Node(*node);
            episode.kind == faults::Kind::Down
                && episode.from > result.since
                && result.nodes.iter().any(is_named)
        };
        let is_outdated = trigger.is_property() && faults::of(self.sim).iter().any(has_crashed);
        let said = self.declared(result, result.is_current && !is_outdated);

        let is_over = self.story.broken.as_ref().is_some_and(Broken::is_past);
        match trigger {
            Trigger::Violated(_) if is_over => format!("{said} for {}", roughly(result.time)),
            _ => said,
        }
    }

    pub(super) fn declared(&self, result: &Shown, is_present: bool) -> String {
        let (sim, trigger) = (self.sim, &result.declared.trigger);
        let record = result.record.and_then(|id| sim.records().get(id.index()));
        let noted = match (trigger, record.map(|record| record.what)) {
            (Trigger::Noted(pattern), Some(EventKind::Noted(note))) => {
                captures(pattern, &sim.notes()[note as usize])
            }
            _ => None,
        };
        let labels = sim.labels();
        let name = |index: usize| Some(labels.nouns().of(*result.nodes.get(index)?).to_owned());

        let template = if is_present { &result.declared.present } else { &result.declared.past };
        let backlog = self.story.service.largest_backlog();
        let size = backlog.map_or(0, |it| it.furthest_replica.map_or(it.size, |(_, lag)| lag));
        let subjects =
            if *trigger == Trigger::Backlog { size as usize } else { result.nodes.len() };
        fill(template, subjects, &|field| match (field, trigger) {
            ("node", _) => name(0),
            ("other", _) => name(1),
            ("nodes", _) => {
                let named = sim.names().ids().filter(|id| result.nodes.contains(id));
                Some(labels.list(&Vec::from_iter(named)))
            }
            ("count", _) => Some(number(size)),
            ("time", trigger) if trigger.is_property() => Some(roughly(result.time)),
            ("time", _) => Some(prose::duration(result.time)),
            ("edge", Trigger::Breaker(edge)) => Some(self.story.parts[*edge].name.clone()),
            (_, Trigger::State(..)) => {
                let fields = result.nodes.iter().flat_map(|node| sim.node(*node).view.fields);
                let mut values: Vec<String> =
                    fields.filter(|known| known.name == field).map(|known| known.value).collect();
                values.dedup();
                (!values.is_empty()).then(|| prose::list(&values))
            }
            _ => noted
                .iter()
                .flatten()
                .find(|(name, _)| name == field)
                .map(|(_, value)| labels.phrase(value)),
        })
    }

    fn outcome(&self, outcome: &Outcome) -> String {
        let Story { service, parts, now, .. } = self.story;
        let size = outcome.size.unwrap_or(0);
        let name = |node| self.sim.labels().nouns().of(node);
        let were = agree(size, "was", "were");
        match &outcome.fact {
            Fact::Harmed(harmed) => {
                let at_least = if harmed.is_partial { "at least " } else { "" };
                let acknowledged = if harmed.harm == Harm::Lost { "acknowledged " } else { "" };
                let subjects = count(size, &format!("{acknowledged}{}", harmed.noun));
                format!("{at_least}{subjects} {were} {}", harmed.verb)
            }
            Fact::Lost(noun) => format!("{} {were} lost", count(size, noun)),
            Fact::Repeated(block, repeats) => {
                let often = if repeats.is_twice { "twice" } else { "more than once" };
                let requests = count(size, "request");
                match &repeats.fact {
                    Some(fact) => format!("{requests} {were} {fact} {often}"),
                    None => format!("{requests} took effect {often} in {}", parts[*block].name),
                }
            }
            Fact::HalfDone(_) => format!("{} {were} left half done", count(size, "request")),
            Fact::Misjudged(detection) => {
                let all = count(detection.running, &format!("running {}", detection.noun));
                format!("{} of {all} are {}", number(size), detection.verdict)
            }
            Fact::Broken => {
                self.story.broken.as_ref().map(|it| self.broken(it)).unwrap_or_default()
            }
            Fact::RivalLeaders(length) => format!("several nodes led for {}", time(length.0)),
            Fact::Late(load, limit) => {
                let (load, limit) = (&parts[*load], prose::exact_duration(*limit));
                let share = prose::share(size, load.requests);
                format!("about {share} of the requests from {} took longer than {limit}", load.name)
            }
            Fact::Failures => {
                let (part, verb) = self.failures()[0];
                let (part, all) = (number(part), count(service.requests, "request"));
                format!("{part} of {all} {verb}{}", self.only_operation().unwrap_or_default())
            }
            Fact::Outage(gap) if gap.is_ongoing => {
                format!("no {} has succeeded for {}", gap.noun(), time(now.since(Time(gap.from)).0))
            }
            Fact::Outage(gap) => {
                // A request that is declined or gets a fallback ends the gap too.
                let verb =
                    if service.served() > service.succeeded { "was served" } else { "succeeded" };
                format!("no {} {verb} for {}", gap.noun(), time(gap.duration))
            }
            Fact::Waiting { lone: Some(client) } => {
                let wait = time(service.longest_open_wait);
                format!("a request from {} has waited for {wait}", name(*client))
            }
            Fact::Waiting { lone: None } => {
                let waited = agree(size, "has waited for", "have waited for up to");
                let waiting = count(size, overdue_noun(service));
                format!("{waiting} {waited} {}", time(service.longest_open_wait))
            }
            Fact::Slow => {
                format!("the slowest {} took {}", slowest_noun(service), time(service.longest_wait))
            }
            Fact::Backlog(backlog, _) => match backlog.furthest_replica {
                Some((replica, lag)) => {
                    format!("{} lags by {}", name(replica), count(lag, "write"))
                }
                None => backlog.to_string(),
            },
            Fact::Lag(store) => {
                format!("a replica of {} lags by {}", parts[*store].name, count(size, "write"))
            }
            Fact::Silence { length, .. } => {
                let served = if outcome.is_ongoing() { "has been served" } else { "was served" };
                format!("nothing {served} for {}", time(length.0))
            }
            Fact::Vacancy { times, since } => match since.map(|since| now.since(since)) {
                Some(vacant) if times.none < vacant + HANDOVER || vacant >= HANDOVER => {
                    format!("there has been no leader for {}", time(vacant.0))
                }
                _ => format!("there was no leader for {}", time(times.none.0)),
            },
            Fact::DeadLetters => format!("{} went to a dead-letter queue", count(size, "event")),
            Fact::LostCalls => {
                format!("{} failed or got no response", count(size, "asynchronous call"))
            }
            Fact::FailingBlock(block) => {
                let (calls, block) = (count(parts[*block].requests, "call"), &parts[*block].name);
                format!("{} of {calls} to {block} failed", number(size))
            }
            Fact::Blocked(found) => {
                let length = time(now.since(found.blocked_since.unwrap_or(*now)).0);
                format!("progress has been blocked for {length}")
            }
            Fact::Leaderless => "there is no leader".into(),
            Fact::Stall { noun, length, .. } => {
                format!("{} piled up for {}", prose::plural(noun), time(length.0))
            }
            Fact::Served => self.successes(),
            Fact::InFlight => {
                format!("{} {} in flight", count(size, "request"), agree(size, "is", "are"))
            }
            Fact::Kept { purpose: Some(purpose), .. } => self.purpose(*purpose, outcome.kind),
            Fact::Kept { is_checked: false, .. } => "nothing to check yet".into(),
            Fact::Kept { .. } if outcome.kind == Kind::Well => "no guarantee broken".into(),
            Fact::Kept { .. } => "no guarantee broken so far".into(),
        }
    }

    /// A check's own message is no headline: it is about its first case, and in the present tense.
    pub(super) fn broken(&self, broken: &Broken) -> String {
        let name = broken.assessment.property.name;
        match (&broken.declared, &broken.breach) {
            _ if broken.assessment.broken_at() > Some(self.story.now) => {
                format!("“{name}” will be broken if the run goes on")
            }
            (Some(declared), _) => self.result(declared),
            (_, Some(Breach::Event(sentence))) => sentence.clone(),
            (_, Some(Breach::Cases { noun, fate })) if broken.times > 0 => {
                format!("{} {fate}", count(broken.times, noun))
            }
            _ => format!("“{name}” was broken"),
        }
    }

    fn successes(&self) -> String {
        match self.story.service {
            Service { succeeded: 0, declined: declined @ 1.., .. } => {
                format!(
                    "{} {} declined",
                    count(declined, "request"),
                    agree(declined, "was", "were")
                )
            }
            Service { succeeded, .. } => format!("{} succeeded", count(succeeded, "request")),
        }
    }

    /// How many requests got no proper response, each way with its verb. There is at least one if they are an outcome.
    pub(super) fn failures(&self) -> Vec<(u64, &'static str)> {
        let Service { failed, rejected, degraded, .. } = self.story.service;
        let verb = match (failed, rejected) {
            (_, 0) => "failed",
            (0, _) => agree(rejected, "was rejected", "were rejected"),
            _ => "failed or were rejected",
        };
        let ways = [(failed + rejected, verb), (degraded, "got a fallback")];
        ways.into_iter().filter(|(size, _)| *size > 0).collect()
    }

    /// The one operation that accounts for all failures: `, all of them at shop.order`.
    fn only_operation(&self) -> Option<String> {
        let Story { service, parts, .. } = self.story;
        let harmed = service.failed + service.rejected + service.degraded;
        let load =
            parts.iter().find(|part| part.kind == "load" && outcomes(part).failed == harmed)?;
        Some(format!("{} at {}", agree(harmed, ",", ", all of them"), failing_operation(load)?))
    }

    fn purpose(&self, purpose: Purpose, kind: Kind) -> String {
        match purpose {
            Purpose::Led(times) if times.one == times.total() => {
                format!("there was exactly one leader for {}", time(times.one.0))
            }
            Purpose::Led(times) => {
                let [part, whole] = prose::durations([times.one, times.total()]);
                format!("there was exactly one leader for {part} of {whole}")
            }
            Purpose::Watched(_, Some((node, took))) if kind == Kind::Well => {
                let node = self.sim.labels().nouns().of(node);
                format!("the crash of {node} was detected within {}", time(took.0))
            }
            Purpose::Watched(detection, _) if detection.running == 1 => {
                format!("the only running {} is not {}", detection.noun, detection.verdict)
            }
            Purpose::Watched(detection, _) => {
                let all = count(detection.running, &format!("running {}", detection.noun));
                format!("none of the {all} is {}", detection.verdict)
            }
        }
    }
}

pub(super) fn overdue_noun(service: &Service) -> &'static str {
    noun_of(service.overdue_class.unwrap_or(Class::Request))
}

/// Only the latencies of served requests are known, and one that failed may have taken longer.
pub(super) fn slowest_noun(service: &Service) -> &'static str {
    if service.failed + service.rejected > 0 { "success" } else { "request" }
}

pub(super) fn time(micros: u64) -> String {
    prose::duration(Duration(micros))
}

/// A duration that is known to within half a second.
fn roughly(length: Duration) -> String {
    match (length.0 + 500_000) / 1_000_000 {
        0 => "a moment".into(),
        seconds => format!("about {}", prose::duration(Duration::secs(seconds))),
    }
}
