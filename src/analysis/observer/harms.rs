//! The harms of a run as numbers, so that runs can be compared.
//!
//! A [`Story`] states only what has happened. A comparison also needs what was looked for and has not happened, so a
//! [`Reading`] can be 0. A metric that a run cannot measure has no reading, which proves nothing.

use kernel::prose::{self, agree, count, number};
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use pattern::ledger::{self, Slot};
use run::Sim;
use run::assessment::{Assessment, PropertyResult};

use crate::story::Fact;
use crate::{Count, Harm, Report, Story};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Metric {
    /// Operations that have suffered a harm.
    Harmed(Harm),
    /// Requests that have had only some of their effects.
    HalfDone,
    /// 1 if the property with this id is broken.
    Property(&'static str),
    /// Running nodes that a failure detector takes for dead.
    FalsePositives,
    /// Requests that have failed, were rejected, or are overdue.
    Unserved,
    /// The time with more than one leader. This and the other times are in microseconds.
    RivalLeaders,
    Outage,
    Leaderless,
    Fallbacks,
    Backlog,
    SlowestRequest,
    /// The mean latency without faults.
    Latency,
    /// Messages per second without faults, which is the price of a protocol without requests.
    Messages,
}

/// The gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gravity {
    Data,
    Violation,
    Anomaly,
    Limitation,
    Availability,
    Delay,
    Price,
}

#[derive(Clone, Debug)]
pub struct Reading {
    pub metric: Metric,
    pub gravity: Gravity,
    pub value: u64,
    /// The head of its column: `writes lost`.
    pub heading: String,
    /// The value in the present tense: `no acknowledged write is lost`.
    pub clause: String,
    /// Whether it is a violation with a sentence that says more than a number of failed requests would.
    pub is_telling: bool,
}

/// The readings of one run.
#[derive(Clone, Debug, Default)]
pub struct Harms {
    pub readings: Vec<Reading>,
    pub served: u64,
}

impl Metric {
    pub fn is_time(self) -> bool {
        matches!(
            self,
            Self::RivalLeaders
                | Self::Outage
                | Self::Leaderless
                | Self::SlowestRequest
                | Self::Latency
        )
    }

    pub fn is_of_requests(self) -> bool {
        matches!(self, Self::Unserved | Self::Outage | Self::Fallbacks | Self::SlowestRequest)
    }
}

impl Harms {
    /// The harms of a run up to its cursor, with what its story was made of.
    pub fn of(
        sim: &dyn Sim,
        story: &Story,
        assessments: &[Assessment],
        report: Option<&Report>,
    ) -> Harms {
        let mut harms = Harms { readings: Vec::new(), served: story.service.served() };
        for found in report.iter().flat_map(|report| &report.counts) {
            harms.add_count(found);
        }
        harms.add_outcomes(sim, story);
        for assessment in assessments {
            harms.add_property(sim, story, assessment);
        }
        harms.add_service(sim, story);
        harms
    }

    /// Adds what the protocol costs in a run without faults. The first quarter is left out, because it has the first election.
    /// `correction` is added to the latency, in microseconds.
    pub fn add_price(&mut self, healthy: &dyn Sim, correction: i64) {
        let from = Time(healthy.now().0 / 4);
        let testimony = healthy.testimony();
        let mean_since = |from: Time| {
            let slots = ledger::of(&testimony).series().slots().filter(|(at, _)| *at >= from);
            let sum = slots.fold(Slot::default(), |sum, (_, slot)| sum.plus(slot));
            sum.latency.0.checked_div(sum.served.into())
        };
        // A story may make all its requests at the start.
        if let Some(mean) = mean_since(from).or_else(|| mean_since(Time::ZERO)) {
            let mean = mean.saturating_add_signed(correction);
            let clause = format!("a request takes {}", prose::duration(Duration(mean)));
            self.add(Metric::Latency, Gravity::Price, mean, "healthy latency", clause);
        }
        if ledger::of(&testimony).outcomes().requests > 0 {
            return;
        }

        let records = healthy.records().entries(0).map(|(_, record)| record);
        let sent = records
            .filter(|record| record.at >= from && matches!(record.what, EventKind::Sent { .. }));
        let rate = sent.count() as u64 * 1_000_000 / healthy.now().since(from).0.max(1);
        let clause = format!("the nodes send {} a second", count(rate, "message"));
        self.add(Metric::Messages, Gravity::Price, rate, "messages a second", clause);
    }

    pub fn get(&self, metric: Metric) -> Option<&Reading> {
        self.readings.iter().find(|reading| reading.metric == metric)
    }

    /// Of two readings of one metric, the greater stays.
    fn add(&mut self, metric: Metric, gravity: Gravity, value: u64, heading: &str, clause: String) {
        if self.get(metric).is_none_or(|known| known.value < value) {
            self.readings.retain(|known| known.metric != metric);
            let heading = heading.into();
            self.readings.push(Reading {
                metric,
                gravity,
                value,
                heading,
                clause,
                is_telling: false,
            });
        }
    }

    fn add_count(&mut self, found: &Count) {
        let Count { harm, noun, verb, .. } = found;
        if found.count == 0 && found.is_partial {
            return;
        }
        let gravity = match harm {
            Harm::Lost | Harm::Duplicated => Gravity::Data,
            Harm::Reordered | Harm::Stale | Harm::Skipped | Harm::Invalid => Gravity::Anomaly,
        };
        let (heading, subject) = match harm {
            Harm::Stale => (format!("{verb} {}", prose::plural(noun)), noun.clone()),
            Harm::Lost => {
                (format!("{} {verb}", prose::plural(noun)), format!("acknowledged {noun}"))
            }
            _ => (format!("{} {verb}", prose::plural(noun)), noun.clone()),
        };
        let value = found.count.into();
        let at_least = if found.is_partial { "at least " } else { "" };
        let clause = match verb.strip_prefix("with ") {
            Some(flaw) => format!("{at_least}{} {flaw}", counted(value, &subject, "has", "have")),
            None => format!("{at_least}{} {verb}", counted(value, &subject, "is", "are")),
        };
        self.add(Metric::Harmed(*harm), gravity, value, &heading, clause);
    }

    fn add_outcomes(&mut self, sim: &dyn Sim, story: &Story) {
        let (mut lost, mut duplicated, mut halves, mut backlog) = (0, 0, 0, 0);
        let mut subject = "";
        for outcome in &story.outcomes {
            let size = outcome.size.unwrap_or(0);
            match &outcome.fact {
                Fact::Lost(noun) => {
                    (subject, lost) = (if lost == 0 { *noun } else { "record" }, lost + size);
                }
                Fact::Repeated(..) => duplicated += size,
                Fact::HalfDone(_) => halves += size,
                Fact::Backlog(_, false) | Fact::Lag(_) => backlog += size,
                Fact::RivalLeaders(length) => {
                    let clause =
                        format!("there is more than one leader for {}", prose::duration(*length));
                    let heading = "time with several leaders";
                    self.add(Metric::RivalLeaders, Gravity::Anomaly, length.0, heading, clause);
                }
                _ => {}
            }
        }
        let clause = match backlog {
            0 => "no backlog builds up".into(),
            size => format!("the backlog grows to {}", number(size)),
        };
        self.add(Metric::Backlog, Gravity::Delay, backlog, "backlog", clause);

        if sim.language().is_some() {
            let clause = match lost {
                0 => "no data is lost".into(),
                _ => counted(lost, subject, "is lost", "are lost"),
            };
            self.add(Metric::Harmed(Harm::Lost), Gravity::Data, lost, "data lost", clause);
            let clause =
                counted(duplicated, "request", "takes effect", "take effect") + " more than once";
            let metric = Metric::Harmed(Harm::Duplicated);
            self.add(metric, Gravity::Data, duplicated, "duplicates", clause);
            let clause = counted(halves, "request", "is left half done", "are left half done");
            self.add(Metric::HalfDone, Gravity::Data, halves, "half done", clause);
        }
        if let Some(detection) = sim.testimony().detection {
            let value = detection.misjudged as u64;
            let nodes = counted(value, &format!("running {}", detection.noun), "is", "are");
            let clause = format!("{nodes} {}", detection.verdict);
            self.add(Metric::FalsePositives, Gravity::Limitation, value, "false positives", clause);
        }
    }

    fn add_property(&mut self, sim: &dyn Sim, story: &Story, found: &Assessment) {
        let is_limitation = found.property.limit.is_some();
        // A guarantee that no longer applies has not been kept, but a limitation of another mode is gone.
        if found.result == PropertyResult::NotApplicable && !is_limitation {
            return;
        }

        let name = found.term().unwrap_or(found.property.name);
        let declared = story.property_clause(sim, found);
        let is_telling = declared.is_some() && !found.is_stuck();
        let clause = match declared {
            Some(declared) => declared,
            _ if found.result == PropertyResult::Holds => format!("“{name}” holds"),
            _ if !found.result.is_broken() => format!("“{name}” is not broken"),
            _ => format!("“{name}” is broken"),
        };
        let gravity = if is_limitation { Gravity::Limitation } else { Gravity::Violation };
        let value = found.result.is_broken().into();
        let (metric, heading) = (Metric::Property(found.property.id), "broken properties".into());
        self.readings.push(Reading { metric, gravity, value, heading, clause, is_telling });
    }

    fn add_service(&mut self, sim: &dyn Sim, story: &Story) {
        let service = &story.service;
        let time = |micros| prose::duration(Duration(micros));
        if service.requests == 0 {
            let times = ledger::of(&sim.testimony()).leadership().up_to(sim.now());
            if times.total() > Duration::ZERO {
                let clause = match times.none.0 {
                    0 => "there is always a leader".into(),
                    length => format!("there is no leader for {}", time(length)),
                };
                let heading = "time without a leader";
                self.add(Metric::Leaderless, Gravity::Availability, times.none.0, heading, clause);
            }
            return;
        }

        let unserved = service.failed + service.rejected + service.overdue;
        let clause = match unserved {
            _ if unserved == service.failed => counted(unserved, "request", "fails", "fail"),
            _ if unserved == service.overdue => counted(unserved, "request", "hangs", "hang"),
            _ => counted(unserved, "request", "is not served", "are not served"),
        };
        self.add(Metric::Unserved, Gravity::Availability, unserved, "requests not served", clause);

        let outage = service.outage().map_or(0, |gap| gap.duration);
        let clause = match service.outage() {
            None => "there is no outage".into(),
            Some(gap) => format!("no {} succeeds for {}", gap.noun(), time(outage)),
        };
        self.add(Metric::Outage, Gravity::Availability, outage, "longest outage", clause);

        let clause = counted(service.degraded, "request", "gets a fallback", "get a fallback");
        self.add(Metric::Fallbacks, Gravity::Delay, service.degraded, "fallbacks", clause);
        let slowest = service.longest_wait;
        let clause = format!("the slowest success takes {}", time(slowest));
        self.add(Metric::SlowestRequest, Gravity::Delay, slowest, "slowest success", clause);
    }
}

/// `no request fails`, `1 request fails` or `4 requests fail`.
fn counted(value: u64, noun: &str, singular: &str, plural: &str) -> String {
    match value {
        0 => format!("no {noun} {singular}"),
        _ => format!("{} {}", count(value, noun), agree(value, singular, plural)),
    }
}
