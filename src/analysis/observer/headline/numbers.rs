//! What the sentence of a headline leaves out, as numbers with labels.

use std::fmt;

use kernel::prose::{self, noun, number};
use kernel::time::Time;
use pattern::statistics::{Counted, counters, outcomes};
use run::assessment::{PropertyResult, label};

use super::Writer;
use super::sentence::{overdue_noun, slowest_noun, time};
use crate::story::{Broken, Durability, Fact, MANY_MIN, Outcome, Price, Purpose};
use crate::{Kind, Story, Tone};

/// `7 of 80` `requests failed`. The verdict on a property has only a label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Number {
    pub value: String,
    pub label: String,
    pub tone: Tone,
}

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{}", format!("{} {}", self.value, self.label).trim_start())
    }
}

/// A value and its label.
type Labelled = (String, String);

fn counted(size: u64, singular: &str, rest: &str) -> Labelled {
    (number(size), format!("{} {rest}", noun(size, singular)))
}

impl Writer<'_> {
    pub(super) fn numbers(&self) -> Vec<Number> {
        let story = self.story;
        let mut all = Vec::new();
        let mut add = |tone: Tone, found: Vec<Labelled>| {
            all.extend(found.into_iter().map(|(value, label)| Number { value, label, tone }));
        };

        let result = story.headline_result();
        let lead = story.lead();
        for outcome in &story.outcomes {
            let is_lead = std::ptr::eq(outcome, lead);
            let is_said = match (result, &outcome.fact) {
                (_, Fact::Broken | Fact::Kept { .. }) => false,
                (Some(result), _) => result.repeats(outcome),
                (None, _) => is_lead && !story.hides_backlog(),
            };
            // The sentence has the first number of its outcome.
            add(outcome.tone, self.of(outcome).into_iter().skip(is_said.into()).collect());
        }

        // A result of the pattern's own does not say what the users got.
        let is_of_users =
            |it: &Outcome| matches!(it.kind, Kind::Failures | Kind::Outage | Kind::Well);
        let is_own = result.is_some_and(|result| !result.declared.trigger.is_property());
        let is_quiet = is_own || story.kind() == Kind::Backlog && !story.hides_backlog();
        if is_quiet && story.is_withstood && !story.outcomes.iter().any(is_of_users) {
            add(Tone::Neutral, self.served());
        }
        if story.kind() == Kind::Well || story.hides_backlog() {
            add(Tone::Neutral, Vec::from_iter(self.price()));
        }
        match (story.kind(), story.durability) {
            (Kind::Outage | Kind::Waiting, Durability::NothingLost) => {
                add(Tone::Good, vec![("no".into(), "data lost".into())]);
            }
            (Kind::Well, Durability::Unknown) => {
                add(Tone::Neutral, vec![("unknown".into(), "whether data was lost".into())]);
            }
            _ => {}
        }
        all
    }

    pub(super) fn of(&self, outcome: &Outcome) -> Vec<Labelled> {
        let Story { service, parts, now, .. } = self.story;
        let size = outcome.size.unwrap_or(0);
        let so_far = if outcome.is_ongoing() { " so far" } else { "" };
        vec![match &outcome.fact {
            Fact::Harmed(count) if count.is_partial => {
                (format!("at least {}", number(size)), count.label())
            }
            Fact::Harmed(count) => (number(size), count.label()),
            Fact::Lost(singular) => counted(size, singular, "lost"),
            Fact::Repeated(block, repeats) => {
                let often = if repeats.is_twice { "twice" } else { "more than once" };
                let in_block = || format!("applied in {}", parts[*block].name);
                let fact = repeats.fact.clone().unwrap_or_else(in_block);
                counted(size, "request", &format!("{fact} {often}"))
            }
            Fact::HalfDone(_) => counted(size, "request", "left half done"),
            Fact::Misjudged(detection) => {
                counted(size, &format!("running {}", detection.noun), detection.verdict)
            }
            Fact::Broken => {
                let verdict = self.story.broken.as_ref().and_then(|broken| self.verdict(broken));
                return Vec::from_iter(verdict.map(|verdict| (String::new(), verdict)));
            }
            Fact::Failures => return self.unserved(),
            Fact::Outage(gap) => {
                let length =
                    if gap.is_ongoing { now.since(Time(gap.from)).0 } else { gap.duration };
                let class = if gap.is_of_all_requests() {
                    String::new()
                } else {
                    format!("{} ", gap.noun())
                };
                match gap.has_rivals && !gap.is_ongoing {
                    true => (time(length), format!("for the longest {class}outage")),
                    false => (time(length), format!("{class}outage{so_far}")),
                }
            }
            Fact::Waiting { .. } => {
                let up_to = prose::agree(size, "", "up to ");
                let wait = format!("hanging for {up_to}{}", time(service.longest_open_wait));
                counted(size, overdue_noun(service), &wait)
            }
            Fact::Late(_, limit) => {
                let limit = prose::exact_duration(*limit);
                let label = format!("{} took over {limit}", noun(size, "request"));
                (format!("about {}", number(size)), label)
            }
            Fact::RivalLeaders(length) => (time(length.0), "with more than one leader".into()),
            Fact::Slow => return self.slow(),
            // The lag of a replica that is down only repeats the fault.
            Fact::Backlog(_, true) if self.story.is_withstood => return Vec::new(),
            Fact::Backlog(backlog, _) => match backlog.furthest_replica {
                Some((replica, lag)) => counted(
                    lag,
                    "write",
                    &format!("missing at {}", self.sim.labels().nouns().of(replica)),
                ),
                None => (number(size), noun(size, backlog.noun)),
            },
            Fact::Lag(store) => {
                counted(size, "write", &format!("not replicated in {}", parts[*store].name))
            }
            Fact::Silence { length, .. } => {
                (time(length.0), format!("with nothing served{so_far}"))
            }
            Fact::Vacancy { times, .. } => {
                (time(times.none.0), format!("without a leader{so_far}"))
            }
            Fact::DeadLetters => (number(size), noun(size, "dead letter")),
            Fact::LostCalls => counted(size, "asynchronous call", "failed"),
            Fact::FailingBlock(block) => {
                counted(size, "call", &format!("to {} failed", parts[*block].name))
            }
            // What waits for a node that is out only repeats the fault too.
            Fact::Blocked(_) if self.story.is_withstood && self.story.result.is_some() => {
                return Vec::new();
            }
            Fact::Blocked(found) => {
                (time(now.since(found.blocked_since.unwrap_or(*now)).0), "blocked".into())
            }
            Fact::Leaderless => ("no".into(), "leader".into()),
            Fact::Stall { noun, length, .. } => {
                // Single events can have waited far longer, for a redelivery.
                let all = parts.iter().flat_map(counters);
                let slowest = all.filter(|it| it.subject == Counted::SlowestDelivery);
                let longest = slowest.map(|counter| counter.total).fold(length.0, u64::max);
                (time(longest), format!("wait for {}", prose::plural(noun)))
            }
            Fact::Served => return self.served(),
            Fact::InFlight => counted(size, "request", "in flight"),
            Fact::Kept { purpose: Some(Purpose::Watched(_, Some(_))), .. } => {
                ("no".into(), "false positives".into())
            }
            Fact::Kept { .. } => return Vec::new(),
        }]
    }

    pub(super) fn served(&self) -> Vec<Labelled> {
        let service = &self.story.service;
        let ways = [(service.succeeded, "succeeded"), (service.declined, "declined")];
        ways.into_iter()
            .filter(|way| way.0 > 0)
            .map(|way| counted(way.0, "request", way.1))
            .collect()
    }

    fn slow(&self) -> Vec<Labelled> {
        let service = &self.story.service;
        let (longest, late) =
            (time(service.longest_wait), format!("about {}", number(service.late)));
        let slowest = (longest.clone(), format!("for the slowest {}", slowest_noun(service)));
        match self.story.lead().fact {
            _ if service.late < MANY_MIN => vec![slowest],
            Fact::Slow => vec![slowest, (late, "requests were slow".into())],
            _ => vec![(late, format!("requests took up to {longest}"))],
        }
    }

    fn unserved(&self) -> Vec<Labelled> {
        let Story { service, parts, .. } = self.story;
        let share = |part: u64, all: u64, verb: &str| {
            (
                format!("{} of {}", number(part), number(all)),
                format!("{} {verb}", noun(all, "request")),
            )
        };
        let ways = self.failures().into_iter();
        let mut all = Vec::from_iter(ways.map(|(part, verb)| share(part, service.requests, verb)));

        // The traffic of others can hide that most requests of one load have failed.
        let is_hidden = (service.failed + service.rejected) * 2 < service.requests;
        let mut loads = parts.iter().filter(|part| part.kind == "load" && is_hidden);
        all.extend(loads.find(|load| outcomes(load).failed * 2 > load.requests).map(|load| {
            let share = prose::share(outcomes(load).failed, load.requests);
            (share, format!("of the requests from {} failed", load.name))
        }));
        all
    }

    /// What the faults have cost a run in which no request failed.
    pub(super) fn price(&self) -> Option<Labelled> {
        Some(match self.story.price? {
            Price::Pause(length) => (time(length.0), "without a success".into()),
            Price::Slower([before, during]) => (
                time(during.0),
                format!("mean latency under the fault, up from {}", time(before.0)),
            ),
            Price::Tail => {
                (time(self.story.service.longest_wait), "for the slowest request".into())
            }
        })
    }

    /// The result of the broken property.
    fn verdict(&self, broken: &Broken) -> Option<String> {
        let (story, found) = (self.story, &broken.assessment);
        let is_told = story.result.as_ref().is_some_and(|it| it.declared.trigger.is_property());
        let is_headline = match story.headline_result() {
            Some(_) => is_told,
            None => matches!(story.lead().fact, Fact::Broken),
        };

        let broken_at = found.broken_at().unwrap_or_default();
        let is_ahead = broken_at > story.now;
        let at = prose::clock(broken_at);
        let result = match (found.result, &broken.breach) {
            (PropertyResult::Limitation, _) if is_headline => label(found).into(),
            // Beside a sentence about something else, a bare “known limitation” would be taken for that.
            (PropertyResult::Limitation, _) => {
                let told = format!("{}: {}", label(found), self.broken(broken));
                return (!is_told).then_some(told);
            }
            _ if is_ahead && is_headline => return None,
            _ if is_ahead => "broken if the run goes on".into(),
            (PropertyResult::Stuck, _) => format!("stuck since {at}"),
            (PropertyResult::Violated, Some(_)) => format!("broken at {at}"),
            (PropertyResult::Violated, None) => format!("violated at {at}"),
            _ if is_headline => label(found).into(),
            _ => format!("broken ({})", label(found)),
        };

        let subject = match &broken.breach {
            Some(_) if found.is_stuck() => "recovery".into(),
            Some(_) => "promise".into(),
            None if is_headline && found.result != PropertyResult::Violated => {
                return Some(result);
            }
            None => found.term().map_or("guarantee".into(), |term| format!("“{term}”")),
        };
        Some(format!("{subject} {result}"))
    }
}
