//! The title: the result of a story and then its count, as one short sentence for large letters.
//!
//! Only its numbers change while a run plays. The faults are named by the line below it.
//!
//! ```text
//! Stock and payments are blocked, and 4 of 16 requests failed
//! n2 took over after 456 ms, and 27 requests succeeded
//! 13 requests succeeded, despite the partition
//! ```

use kernel::prose::{self, agree, count, number};
use kernel::record::EventKind;
use kernel::time::Duration;
use pattern::ledger::HANDOVER;
use pattern::statistics::{Counted, DamageClass, counters, failing_operation, outcomes};
use run::assessment::Assessment;
use run::faults;
use scenario::wording::{captures, fill};

use super::clauses::{Writer, purpose_in_words, successes};
use crate::story::{Broken, Declared, Durability, Fact, Outcome, Price, Purpose, Shown, Trigger};
use crate::{Harm, Kind, Story, Tone};

/// What a reader takes in first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Title {
    /// Without a full stop.
    pub sentence: String,
    /// The verdict on a broken property, such as `known limitation, at 6.062 s`. It may be empty.
    pub verdict: String,
    /// A harm that the sentence has no room for. The verdict ends with it.
    pub aside: Option<String>,
}

impl Writer<'_> {
    pub(super) fn title(&self) -> Title {
        let story = self.story;
        let stated = story.stated();
        let mut verdict = self.verdict();
        let mut aside = story.unstated();
        let sentence = match (&story.result, &stated[..]) {
            (Some(result), _) => {
                let mut said = self.declared(result, result.is_current);
                if matches!(result.declared.trigger, Trigger::Violated(_))
                    && story.broken.as_ref().is_some_and(Broken::is_past)
                {
                    said += &format!(" for {}", roughly(result.time));
                }
                let is_served = story.is_withstood && story.service.served() > 0;
                match stated.first() {
                    Some(size) if matches!(size.kind, Kind::Outage | Kind::Well) => {
                        format!("{said}; {}", self.brief(size))
                    }
                    Some(size) => format!("{said}, and {}", self.brief(size)),
                    None if is_served => format!("{said}; {}", successes(&story.service)),
                    None => said,
                }
            }
            // The message of a property has clauses of its own, which another one would blur.
            (None, [first, second]) if self.is_message(first) => {
                aside = Some(second);
                self.brief(first)
            }
            // A promise about requests counts them only up to its violation, so their total takes its place.
            (None, [first, second])
                if matches!(first.fact, Fact::Broken) && self.times_broken() == 0 =>
            {
                self.brief(second)
                    + &aside
                        .take()
                        .map(|next| format!(", and {}", self.brief(next)))
                        .unwrap_or_default()
            }
            (None, [first, second]) if first.kind != Kind::Well => {
                format!("{}, and {}", self.brief(first), self.brief(second))
            }
            (None, _) => self.alone(stated[0]),
        };

        // A broken property that the sentence does not quote is named beside its verdict.
        if let Some(broken) = &story.broken {
            let is_quoted =
                story.result.as_ref().is_some_and(|result| result.declared.trigger.is_property())
                    || story.result.is_none() && self.is_message(stated[0]);
            let is_alarm = |outcome: &Outcome| {
                matches!(outcome.fact, Fact::Broken)
                    && (outcome.tone <= Tone::Warning || broken.is_past())
            };
            verdict = match () {
                _ if is_quoted => verdict,
                _ if !story.outcomes.iter().any(is_alarm) => String::new(),
                _ if broken.times > 1 => format!("{verdict}: {}", message(&broken.assessment)),
                _ => format!("“{}” {verdict}", broken.assessment.property.name),
            };
        }
        let aside = aside.map(|outcome| self.brief(outcome));
        if let Some(aside) = aside.clone() {
            verdict += &if verdict.is_empty() { aside } else { format!("; {aside}") };
        }
        let sentence = self.labels.sentence(&prose::sentence_case(&sentence, self.sim.names()));
        let aside = aside.map(|aside| self.labels.substitute(&aside));
        Title { sentence, verdict: self.labels.substitute(&verdict), aside }
    }

    pub(super) fn result_step(&self) -> String {
        match (&self.story.result, &self.story.broken) {
            // The headline has the declared sentence, so the list gives the example.
            (
                Some(Shown {
                    declared: Declared { trigger: Trigger::Violated(_) | Trigger::Expected(_), .. },
                    ..
                })
                | None,
                Some(broken),
            ) => message(&broken.assessment).into(),
            (Some(result), _) => self.declared(result, true),
            (None, None) => String::new(),
        }
    }

    fn times_broken(&self) -> u64 {
        self.story.broken.as_ref().map_or(0, |broken| broken.times)
    }

    /// Whether the title says an outcome with the message of its violation.
    fn is_message(&self, outcome: &Outcome) -> bool {
        let has_failures =
            self.story.outcomes.iter().any(|other| matches!(other.fact, Fact::Failures));
        let is_counted = self.sim.language().is_some()
            && (self.times_broken() > 1 || self.times_broken() == 0 && has_failures);
        match outcome.fact {
            Fact::Broken => !is_counted,
            Fact::Damaged(damage) => damage.class == DamageClass::Duplicated,
            _ => false,
        }
    }

    /// The pattern's own sentence for a result.
    pub(super) fn declared(&self, result: &Shown, is_present: bool) -> String {
        let sim = self.sim;
        let noted = match (
            &result.declared.trigger,
            result.record.and_then(|id| sim.records().get(id.index())),
        ) {
            (Trigger::Noted(pattern), Some(record)) => match record.what {
                EventKind::Noted(note) => captures(pattern, &sim.notes()[note as usize]),
                _ => None,
            },
            _ => None,
        };
        let backlog = self.story.service.largest_backlog();
        let name =
            |index: usize| result.nodes.get(index).map(|node| sim.names().of(*node).to_owned());

        let template = if is_present { &result.declared.present } else { &result.declared.past };
        let size = backlog
            .map_or(0, |backlog| backlog.furthest_replica.map_or(backlog.size, |(_, lag)| lag));
        let subjects = if result.declared.trigger == Trigger::Backlog {
            size
        } else {
            result.nodes.len() as u64
        };
        fill(template, subjects as usize, &|field| match (field, &result.declared.trigger) {
            ("node", _) => name(0),
            ("other", _) => name(1),
            ("nodes", _) => Some(self.nodes(&result.nodes)),
            ("count", _) => Some(number(size)),
            ("time", trigger) if trigger.is_property() => Some(roughly(result.time)),
            ("time", _) => Some(prose::duration(result.time)),
            ("edge", Trigger::Breaker(edge)) => Some(prose::edge(&self.story.parts[*edge].name)),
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
                .map(|(_, value)| value.clone()),
        })
    }

    /// An outcome as a whole clause, without the details that come and go.
    fn brief(&self, outcome: &Outcome) -> String {
        let Story { service, parts, now, .. } = self.story;
        let size = outcome.size.unwrap_or(0);
        match &outcome.fact {
            Fact::Harmed { count: harmed, is_allowed } => {
                let at_least = if harmed.is_partial { "at least " } else { "" };
                let acknowledged = if harmed.harm == Harm::Lost { "acknowledged " } else { "" };
                let subjects = count(size, &format!("{acknowledged}{}", harmed.noun));
                let permission = if *is_allowed { harmed.permission() } else { String::new() };
                format!(
                    "{at_least}{subjects} {} {}{permission}",
                    agree(size, "was", "were"),
                    harmed.verb
                )
            }
            Fact::Damaged(damage) if damage.class == DamageClass::Lost => {
                format!("{} {} lost", count(size, "acknowledged write"), agree(size, "was", "were"))
            }
            // “27 duplicates” does not say of what, and one example does not say how many.
            Fact::Damaged(_) => {
                match self.story.broken.as_ref().map(|broken| message(&broken.assessment)) {
                    Some(example) if size == 1 => example.into(),
                    Some(example) => format!("{}: {example}", self.lead(outcome)),
                    None => self.lead(outcome),
                }
            }
            Fact::Broken => match self.story.broken.as_ref() {
                Some(broken) if broken.times > 1 => {
                    format!(
                        "“{}” was broken {}",
                        broken.assessment.property.name,
                        prose::times(broken.times)
                    )
                }
                // A message is in the present tense, which would be untrue of what is over.
                Some(broken) if outcome.kind == Kind::Recovered => {
                    let lasted = roughly(broken.assessment.lasted.unwrap_or_default());
                    format!("“{}” did not hold for {lasted}", broken.assessment.property.name)
                }
                broken => broken.map_or("", |broken| message(&broken.assessment)).into(),
            },
            Fact::Failures => {
                self.failures(true)
                    + &self.hidden_load().or_else(|| self.only_operation()).unwrap_or_default()
            }
            Fact::Outage(gap) if !gap.is_ongoing => {
                // A request that is declined or gets a fallback ends the gap too.
                let verb =
                    if service.served() > service.succeeded { "was served" } else { "succeeded" };
                format!("no {} {verb} for {}", gap.noun(), prose::duration(Duration(gap.duration)))
            }
            Fact::Slow { .. } => format!(
                "the slowest request took {}",
                prose::duration(Duration(service.longest_wait))
            ),
            Fact::Backlog(backlog, _) => match backlog.furthest_replica {
                Some((replica, lag)) => {
                    format!("{} lags by {}", self.sim.names().of(replica), count(lag, "write"))
                }
                None => backlog.to_string(),
            },
            Fact::Silence { length, .. } => {
                let served = if outcome.is_ongoing() { "has been served" } else { "was served" };
                format!("nothing {served} for {}", prose::duration(*length))
            }
            Fact::Vacancy { times, since: Some(since) }
                if times.none < now.since(*since) + HANDOVER =>
            {
                format!("there has been no leader for {}", prose::duration(now.since(*since)))
            }
            Fact::Vacancy { times, since } => {
                let still = if since.is_some() { ", and there is none now" } else { "" };
                format!("there was no leader for {}{still}", prose::duration(times.none))
            }
            Fact::FailingBlock(_) => {
                format!("{}, although no user got an error", self.lead(outcome))
            }
            Fact::Blocked(found) => message(found).into(),
            Fact::Stall { noun, length, .. } => {
                // Single events can have waited far longer, for a redelivery.
                let all = parts
                    .iter()
                    .flat_map(counters)
                    .filter(|counter| counter.subject == Counted::SlowestDelivery);
                match all
                    .map(|counter| Duration(counter.total))
                    .max()
                    .filter(|slowest| slowest >= length)
                {
                    Some(slowest) => {
                        format!("events took up to {} to be processed", prose::duration(slowest))
                    }
                    None => {
                        format!("{} piled up for {}", prose::plural(noun), prose::duration(*length))
                    }
                }
            }
            Fact::Kept { purpose: Some(Purpose::Watched(_, Some((node, time)))), .. }
                if outcome.kind == Kind::Well =>
            {
                let (node, time) = (self.sim.names().of(*node), prose::duration(*time));
                format!("the crash of {node} was detected within {time}, with no false positives")
            }
            Fact::Kept { purpose: Some(purpose), awaited, .. } => {
                purpose_in_words(*purpose)
                    + &awaited
                        .as_ref()
                        .map(|found| format!(", but {}", message(found)))
                        .unwrap_or_default()
            }
            _ => self.lead(outcome),
        }
    }

    /// The only outcome that the title states, with what the run has cost or has not.
    fn alone(&self, outcome: &Outcome) -> String {
        let story = self.story;
        let brief = self.brief(outcome);

        match (&outcome.fact, story.durability) {
            // What users got comes before work that they do not wait for. The lag of a dead replica only repeats the fault.
            _ if story.hides_backlog() => {
                successes(&story.service) + &self.price().unwrap_or_default()
            }
            (Fact::Backlog(..) | Fact::Lag(_), _)
                if story.is_withstood && story.service.served() > 0 =>
            {
                format!("{}, but {brief}", successes(&story.service))
            }
            (Fact::Waiting { lone: Some(client) }, _) => {
                let wait = prose::duration(Duration(story.service.longest_open_wait));
                format!(
                    "{}'s request has waited for {wait}, while other requests were served",
                    self.sim.names().of(*client)
                )
            }
            (Fact::Slow { .. }, _) => format!(
                "no request failed, but the slowest took {}",
                prose::duration(Duration(story.service.longest_wait))
            ),
            (Fact::Outage(_) | Fact::Waiting { .. }, Durability::NothingLost) => {
                format!("{brief}, but no data was lost")
            }
            (Fact::Kept { purpose: Some(Purpose::Watched(_, Some(_))), .. }, _) => brief,
            _ if outcome.kind == Kind::Well => brief + &self.price().unwrap_or_default(),
            _ => brief,
        }
    }

    /// What a run in which all went well has cost, or else what it has withstood, with its punctuation.
    fn price(&self) -> Option<String> {
        let story = self.story;
        if story.durability == Durability::Unknown {
            return Some(", but whether data was lost is unknown".into());
        }
        if let Some(stall) =
            story.outcomes.iter().find(|outcome| matches!(outcome.fact, Fact::Stall { .. }))
        {
            return Some(format!(", but {}", self.brief(stall)));
        }
        Some(match story.price? {
            Price::Pause(length) => {
                format!(", but none for {} during the fault", prose::duration(length))
            }
            Price::Slower(means) => {
                let [before, during] = means.map(prose::duration);
                format!(", but mean latency rose from {before} to {during} during the fault")
            }
            Price::Tail => format!(
                ", but the slowest took {}",
                prose::duration(Duration(story.service.longest_wait))
            ),
            Price::Nothing(None, _) => ", despite the faults".into(),
            Price::Nothing(Some(faults::Kind::Down), 2..) => ", despite the crashes".into(),
            Price::Nothing(Some(kind), _) => {
                format!(", despite the {}", kind.noun().unwrap_or("fault"))
            }
        })
    }

    /// The one operation that accounts for all failures: `, all of them at shop.order`.
    fn only_operation(&self) -> Option<String> {
        let Story { service, parts, .. } = self.story;
        let harmed = service.failed + service.rejected + service.degraded;
        let load =
            parts.iter().find(|part| part.kind == "load" && outcomes(part).failed == harmed)?;
        Some(format!("{} at {}", agree(harmed, ",", ", all of them"), failing_operation(load)?))
    }
}

fn message(assessment: &Assessment) -> &str {
    let message = assessment
        .violation
        .as_ref()
        .map_or(assessment.property.name, |violation| &violation.message);
    message.trim_end_matches('.')
}

/// A duration that is known to within half a second.
fn roughly(length: Duration) -> String {
    match (length.0 + 500_000) / 1_000_000 {
        0 => "a moment".into(),
        seconds => format!("about {}", prose::duration(Duration::secs(seconds))),
    }
}
