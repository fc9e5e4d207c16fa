//! Each outcome of a story as a clause of the headline's line.

use kernel::prose::{self, agree, count, number};
use kernel::time::{Duration, Time};
use pattern::labels::Labels;
use pattern::ledger::{self, Class, LeaderTimes};
use pattern::statistics::outcomes;
use run::assessment::{Assessment, PropertyResult, label};
use run::{Sim, faults};

use crate::story::{Fact, Outcome, Purpose};
use crate::{Kind, Service, Story};

pub(super) struct Writer<'a> {
    pub story: &'a Story,
    pub sim: &'a dyn Sim,
    pub labels: &'a Labels,
    /// The faults in force, as a clause.
    pub faults: Option<String>,
}

impl<'a> Writer<'a> {
    pub fn new(story: &'a Story, sim: &'a dyn Sim, labels: &'a Labels) -> Writer<'a> {
        Writer {
            story,
            sim,
            labels,
            faults: faults::in_force(sim).map(|clause| labels.substitute(&clause)),
        }
    }

    /// What is emphasised if the outcome leads the line, and the rest from its punctuation on. It begins in lower case.
    pub fn clause(&self, outcome: &Outcome) -> (String, String) {
        (self.lead(outcome), self.detail(outcome).unwrap_or_default())
    }

    pub fn lead(&self, outcome: &Outcome) -> String {
        let Story { service, parts, now, .. } = self.story;
        let size = outcome.size.unwrap_or(0);
        match &outcome.fact {
            Fact::Harmed { count, .. } => count.phrase(),
            Fact::Damaged(damage) => {
                format!("{} {}", number(size), agree(size, damage.one, damage.many))
            }
            Fact::Misjudged(detection) => {
                let all = count(detection.running, &format!("running {}", detection.noun));
                format!("{} of {all} are {}", number(size), detection.verdict)
            }
            Fact::Broken => self.verdict(),
            Fact::Failures => {
                // The message of a promise counts requests only up to its violation.
                let is_total = self.sim.language().is_some() && self.story.broken.is_some();
                let counts = self.failures(false) + &self.hidden_load().unwrap_or_default();
                if is_total { format!("in all, {counts}") } else { counts }
            }
            Fact::Outage(gap) if gap.is_ongoing => {
                format!(
                    "no {} has succeeded for {}",
                    gap.noun(),
                    prose::duration(now.since(Time(gap.from)))
                )
            }
            Fact::Outage(gap) => {
                let (length, from) =
                    (prose::duration(Duration(gap.duration)), prose::time(Time(gap.from)));
                format!("no {} succeeded for {length} from {from}", gap.noun())
            }
            Fact::Waiting { .. } => {
                let noun = match service.overdue_class {
                    Some(Class::Read) => "read",
                    Some(Class::Write) => "write",
                    Some(Class::Request) | None => "request",
                };
                let wait = prose::duration(Duration(service.longest_open_wait));
                format!(
                    "{} {} {wait}",
                    count(size, noun),
                    agree(size, "has waited for", "have waited for up to")
                )
            }
            Fact::Slow { .. } => {
                let served = if service.degraded > 0 { "fallback or success" } else { "success" };
                format!(
                    "the slowest {served} took {}",
                    prose::duration(Duration(service.longest_wait))
                )
            }
            Fact::Backlog(backlog, _) => backlog.to_string(),
            Fact::Lag(store) => {
                format!("a replica of {} lags by {}", parts[*store].name, count(size, "write"))
            }
            Fact::Silence { from, length, .. } => {
                format!(
                    "nothing was served for {} from {}",
                    prose::duration(*length),
                    prose::time(*from)
                )
            }
            Fact::Vacancy { times, .. } => format!("no leader for {}", share(times.none, *times)),
            Fact::DeadLetters => format!("{} went to a dead-letter queue", count(size, "event")),
            Fact::LostCalls => {
                format!("{} failed or got no response", count(size, "asynchronous call"))
            }
            Fact::FailingBlock(block) => {
                let block = &parts[*block];
                format!(
                    "{} of {} to {} failed",
                    number(size),
                    count(block.requests, "call"),
                    block.name
                )
            }
            Fact::Blocked(found) => format!(
                "blocked for {}",
                prose::duration(now.since(found.blocked_since.unwrap_or(*now)))
            ),
            Fact::Leaderless => "there is no leader".into(),
            Fact::Stall { noun, length, .. } => {
                format!("{} waited for {}", prose::plural(noun), prose::duration(*length))
            }
            Fact::Served => successes(service),
            Fact::InFlight => format!("{} in flight", count(size, "request")),
            Fact::Kept { is_checked: false, .. } => "nothing to check yet".into(),
            Fact::Kept { .. } if outcome.kind == Kind::Well => "no guarantee broken".into(),
            Fact::Kept { .. } => "no guarantee broken so far".into(),
        }
    }

    fn detail(&self, outcome: &Outcome) -> Option<String> {
        let (sim, service) = (self.sim, &self.story.service);
        let faults_at =
            |at| faults::in_force_at(sim, at).map(|faults| self.labels.substitute(&faults));
        Some(match &outcome.fact {
            Fact::Harmed { count, is_allowed: true } => count.permission(),
            Fact::Broken => {
                let broken = self.story.broken.as_ref()?;
                let mut detail = self.reason(&broken.assessment);
                if broken.nodes.len() > broken.assessment.violation.as_ref()?.nodes.len() {
                    detail += &format!(
                        ", and in all {} do",
                        self.labels.substitute(&self.nodes(&broken.nodes))
                    );
                }
                detail
            }
            // The faults in force end the line, and must not be taken for the cause of earlier failures.
            Fact::Failures => {
                match faults_at(faults::failed_before_lasting(sim, ledger::of(&sim.testimony()))?) {
                    Some(faults) => format!(" earlier, first while {faults}"),
                    None => " earlier".into(),
                }
            }
            Fact::Slow { are_many: true } => {
                format!(
                    ", and about {} took longer than {}",
                    number(service.late),
                    prose::duration(service.allowance)
                )
            }
            Fact::Silence { servers, .. } => {
                let names: Vec<&str> = servers.iter().map(|node| self.labels.of(*node)).collect();
                let (one, several) =
                    if outcome.is_ongoing() { ("is", "are") } else { ("was", "were") };
                format!(
                    ", since {} {} down",
                    prose::list_at_most(&names, 3),
                    agree(names.len(), one, several)
                )
            }
            Fact::FailingBlock(_) => ", although no user got an error".into(),
            Fact::Blocked(found) => {
                self.faults.as_ref().map(|faults| format!(" while {faults}")).unwrap_or_default()
                    + &self.reason(found)
            }
            Fact::Stall { from, length, .. } => {
                format!(" while {}", faults_at(*from + Duration(length.0 / 2))?)
            }
            Fact::Kept { purpose, .. } => format!("; {}", purpose_in_words((*purpose)?)),
            _ => return None,
        })
    }

    /// The result of the broken property with its time: `known limitation, at 6.062 s`.
    pub fn verdict(&self) -> String {
        let Some(found) = self.story.broken.as_ref().map(|broken| &broken.assessment) else {
            return String::new();
        };
        let broken_at = found.broken_at().unwrap_or_default();
        // In milliseconds, as the page's clock shows it.
        let millis = broken_at.0 / 1_000;
        let ahead = if broken_at > self.story.now { " if the run goes on" } else { "" };
        let (result, at) =
            (label(found), format!("{}.{:03} s{ahead}", millis / 1_000, millis % 1_000));
        match found.result {
            PropertyResult::Violated => format!("{result} at {at}"),
            PropertyResult::Stuck => format!("{result} since {at}"),
            PropertyResult::Limitation if found.property.over => {
                format!("{result} at {at}, now over")
            }
            _ if found.is_stuck() => format!("{result}, stuck since {at}"),
            _ => format!("{result}, at {at}"),
        }
    }

    fn reason(&self, assessment: &Assessment) -> String {
        match &assessment.violation {
            Some(violation) => format!(": {}", self.labels.substitute(&violation.message)),
            None => format!(": {}", assessment.property.name),
        }
    }

    /// `7 of 80 requests failed and 3 were rejected`, or with those two counted together.
    pub fn failures(&self, is_brief: bool) -> String {
        let Service { requests, failed, rejected, degraded, .. } = self.story.service;
        let mut outcomes =
            vec![(failed, "failed"), (rejected, agree(rejected, "was rejected", "were rejected"))];
        if is_brief && failed > 0 && rejected > 0 {
            outcomes = vec![(failed + rejected, "failed or were rejected")];
        }
        outcomes.push((degraded, "got a fallback"));

        let occurred = outcomes.into_iter().filter(|(size, _)| *size > 0).enumerate();
        let parts = occurred.map(|(index, (size, verb))| match index {
            0 => format!("{} of {} {verb}", number(size), count(requests, "request")),
            _ => format!("{} {verb}", number(size)),
        });
        prose::list(&Vec::from_iter(parts))
    }

    /// The load most of whose requests have failed, if the traffic of others hides that: ` (3 of 3 from payroll)`.
    pub fn hidden_load(&self) -> Option<String> {
        let Story { service, parts, .. } = self.story;
        let load = parts
            .iter()
            .find(|part| part.kind == "load" && outcomes(part).failed * 2 > part.requests)?;
        let is_hidden = (service.failed + service.rejected) * 2 < service.requests;
        is_hidden.then(|| {
            format!(
                " ({} of {} from {})",
                number(outcomes(load).failed),
                number(load.requests),
                load.name
            )
        })
    }

    /// The names of some nodes, in the order of the cluster.
    pub fn nodes(&self, nodes: &[kernel::ids::NodeId]) -> String {
        let names = self.sim.names();
        prose::list_at_most(
            &Vec::from_iter(names.ids().filter(|id| nodes.contains(id)).map(|id| names.of(id))),
            4,
        )
    }
}

pub(super) fn successes(service: &Service) -> String {
    let Service { succeeded, declined, .. } = *service;
    let were = agree(declined, "was", "were");
    match (succeeded, declined) {
        (_, 0) => format!("{} succeeded", count(succeeded, "request")),
        (0, _) => format!("{} {were} declined", count(declined, "request")),
        _ => format!(
            "{} succeeded and {} {were} declined",
            count(succeeded, "request"),
            number(declined)
        ),
    }
}

pub(super) fn purpose_in_words(purpose: Purpose) -> String {
    match purpose {
        Purpose::Led(times) => format!("exactly one leader for {}", share(times.one, times)),
        Purpose::Watched(detection, _) if detection.running == 1 => {
            format!("the only running {} is not {}", detection.noun, detection.verdict)
        }
        Purpose::Watched(detection, _) => {
            let all = count(detection.running, &format!("running {}", detection.noun));
            format!("none of the {all} is {}", detection.verdict)
        }
    }
}

fn share(part: Duration, times: LeaderTimes) -> String {
    if part == times.total() {
        return prose::duration(part);
    }
    let [part, whole] = prose::durations([part, times.total()]);
    format!("{part} of {whole}")
}
