//! The title: the headline as one short sentence, for large letters.
//!
//! It has the gravest harm with its size, and a second one if there is room. What comes and goes from one frame to the
//! next, such as the number of requests that wait, is left out, so that only its numbers change while a run plays. The
//! faults are named by the sentence below it.
//!
//! ```text
//! 4 of 16 requests failed, and no request has succeeded for 2.49 s
//! 13 requests succeeded, despite the partition
//! ```

use kernel::prose::{self, capital};
use kernel::time::Duration;
use pattern::labels::Labels;
use pattern::ledger::Ledger;
use pattern::statistics::DamageClass;
use run::Sim;
use run::faults;

use super::data::{Durability, GravestDamage};
use super::{Clause, Kind, Tone, leaders, requests};

/// A second harm is added only up to this many words.
const WORDS_MAX: usize = 20;

/// A request that has waited for this long has no deadline that would count it as failed soon.
const STUCK: Duration = Duration::secs(3);

/// What a reader takes in first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Title {
    /// Without a full stop.
    pub sentence: String,
    /// The verdict on a property that the sentence is about, such as `known limitation, at 6.062 s`. It may be empty.
    pub verdict: String,
}

/// What a title needs to know beside its clauses.
pub(super) struct Situation<'a> {
    pub sim: &'a dyn Sim,
    pub ledger: &'a Ledger,
    pub labels: &'a Labels,
    /// The sentence of the gravest broken promise of a design.
    pub broken_promise: Option<&'a str>,
    pub damage: Option<GravestDamage>,
    pub durability: Durability,
    /// The latency of the slowest request that was served.
    pub longest_wait: Duration,
    /// Whether the system works under the faults in force.
    pub is_withstood: bool,
    /// Whether the replica that lags most is down, so that its lag only repeats the fault.
    pub is_laggard_down: bool,
    /// Whether the gravest violation is the first failure of a request, so that its message is only an example of those.
    pub is_failure_a_violation: bool,
    /// For how long that violation has lasted, if it is over.
    pub lasted: Option<Duration>,
    /// How long a failure detector took for the latest crash, as a clause.
    pub detection_time: Option<String>,
}

impl Title {
    /// The title of these clauses, the gravest first.
    pub(super) fn of(clauses: &[Clause], run: &Situation) -> Title {
        let Some((first, others)) = clauses.split_first() else { return Title::default() };
        let of_promise = run.broken_promise.and_then(|name| of_promise(name, clauses, run));
        let special = of_promise
            .or_else(|| of_limitation(first, others, run))
            .or_else(|| of_stuck_clients(clauses, run));
        special.unwrap_or_else(|| {
            let second = second_harm(first, others);
            let mut title = opening(first, run);
            title.sentence.extend(ending(first, second, others, run));
            // A message counts requests only up to its violation. Without the total, an outage would look small.
            let failures = others.iter().find(|clause| clause.kind == Kind::Failures);
            if let (Kind::Guarantee, None, Some(failures)) = (first.kind, second, failures) {
                title.verdict += &format!("; {}", failures.lead);
            }
            title.finished(run)
        })
    }

    fn finished(self, run: &Situation) -> Title {
        let sentence = prose::sentence_case(&self.sentence, run.sim.names());
        Title {
            sentence: run.labels.sentence(&sentence),
            verdict: run.labels.substitute(&self.verdict),
        }
    }
}

fn words(text: &str) -> usize {
    text.split(' ').count()
}

/// The next clause that is grave enough to be in a title, and short enough.
fn second_harm<'a>(first: &Clause, others: &'a [Clause]) -> Option<&'a Clause> {
    others.iter().find(|next| {
        let is_grave = next.kind <= Kind::Outage
            || first.kind == Kind::Guarantee && next.kind == Kind::Backlog;
        is_grave
            && next.title.verdict.is_empty()
            && words(&first.title.sentence) + 1 + words(&next.title.sentence) <= WORDS_MAX
    })
}

/// The failures and the outage among some clauses, as one.
fn harm_to_users(clauses: &[Clause]) -> Option<String> {
    let harms = [Kind::Failures, Kind::Outage].into_iter().filter_map(|kind| {
        Some(clauses.iter().find(|clause| clause.kind == kind)?.title.sentence.as_str())
    });
    Some(Vec::from_iter(harms).join(", and ")).filter(|harm| !harm.is_empty())
}

/// What users got comes before a known limitation, which moves to the verdict if there is no room for it.
fn of_limitation(first: &Clause, others: &[Clause], run: &Situation) -> Option<Title> {
    let is_limitation = (first.kind, first.tone) == (Kind::Guarantee, Tone::Warning);
    let harm = capital(&harm_to_users(others).filter(|_| is_limitation)?);
    let Title { sentence, verdict } = first.title.clone().finished(run);
    Some(if run.is_failure_a_violation {
        Title { sentence: harm, verdict }
    } else if words(&harm) + words(&sentence) <= WORDS_MAX {
        Title { sentence: format!("{harm}. {sentence}"), verdict }
    } else {
        let example = run.labels.substitute(&first.title.sentence);
        Title { sentence: harm, verdict: format!("{verdict}: {example}") }
    })
}

/// Clients that are stuck make no further requests, so their few failures would belittle a lasting outage.
fn of_stuck_clients(clauses: &[Clause], run: &Situation) -> Option<Title> {
    let [failures, outage, ..] = clauses else { return None };
    let is_stuck = (failures.kind, outage.kind, outage.tone)
        == (Kind::Failures, Kind::Outage, Tone::Harm)
        && failures.size <= Some(run.ledger.clients().count() as u64)
        && run.ledger.waiting().any(|request| run.sim.now().since(request.since) >= STUCK);
    is_stuck.then(|| {
        let [sentence, verdict] = [outage, failures].map(|clause| clause.title.sentence.clone());
        Title { sentence, verdict }.finished(run)
    })
}

/// The title of a design with a broken promise, where the promise's message alone would lack a size or compete with one.
fn of_promise(promise: &str, clauses: &[Clause], run: &Situation) -> Option<Title> {
    let broken = clauses.iter().find(|clause| clause.kind == Kind::Guarantee)?;
    let Title { sentence: message, verdict } = &broken.title;
    let failures = clauses.iter().find(|clause| clause.kind == Kind::Failures);

    let Some(GravestDamage { class, total, phrase: damage }) = &run.damage else {
        // A promise about requests counts them only up to its violation.
        let mut sentence = harm_to_users(clauses).filter(|_| failures.is_some())?;
        // Callers that retry forever have no failure to count.
        let are_more = |clause: &&Clause| {
            clause.kind == Kind::Waiting && clause.size > failures.and_then(|clause| clause.size)
        };
        if let Some(waiting) = clauses.iter().find(are_more) {
            sentence = format!("{}, and {}", waiting.title.sentence, failures?.title.sentence);
        }
        return Some(Title { sentence, verdict: format!("“{promise}” {verdict}") });
    };
    // A loss says what was lost, and needs no example.
    if *class == DamageClass::Lost {
        let failures = failures.map(|failures| format!(", and {}", failures.title.sentence));
        let sentence = format!("{damage}{}", failures.unwrap_or_default());
        return Some(Title { sentence, verdict: format!("“{promise}” {verdict}") });
    }
    // “27 duplicates” does not say of what, and one example does not say how many.
    let sentence = if *total == 1 { message.clone() } else { format!("{damage}: {message}") };
    let verdict = match failures {
        Some(failures) => format!("{verdict}; {}", failures.title.sentence),
        None if *total == 1 => {
            format!(
                "{verdict}; once in {}",
                prose::count(run.ledger.outcomes().requests, "request")
            )
        }
        None => verdict.clone(),
    };
    Some(Title { sentence, verdict }.finished(run))
}

/// The gravest clause, with what gives it a size.
fn opening(first: &Clause, run: &Situation) -> Title {
    let Title { sentence, verdict } = first.title.clone();
    let succeeded = run.ledger.outcomes().succeeded;
    let sentence = match first.kind {
        Kind::Recovered => match leaders::overlap(run.sim, run.ledger) {
            Some(overlap) => format!("{overlap}: {sentence}"),
            None => format!("for {}, {sentence}", roughly(run.lasted)),
        },
        // What users got comes before work that they do not wait for.
        Kind::Backlog if run.is_withstood && succeeded > 0 => {
            let price = match run.is_laggard_down {
                true => price_of_success(&[], run).unwrap_or_default(),
                false => format!(", but {sentence}"),
            };
            format!("{} succeeded{price}", prose::count(succeeded, "request"))
        }
        Kind::Waiting if first.size == Some(1) => lone_wait(run).unwrap_or(sentence),
        // An earlier false positive would have broken a property, and a current one leaves no detection time.
        Kind::Well => match &run.detection_time {
            Some(detection_time) => format!("{detection_time}, with no false positives"),
            None => sentence,
        },
        _ => sentence,
    };
    Title { sentence, verdict }
}

/// `client 0's request has waited for 12.7 s, while other requests were served`, if any were.
fn lone_wait(run: &Situation) -> Option<String> {
    let Situation { sim, ledger, .. } = *run;
    let oldest = ledger.waiting().min_by_key(|request| request.since)?;
    let overdue_at = oldest.since + ledger.overdue_after();
    let are_others_served =
        ledger.series().slots().any(|(at, slot)| at > overdue_at && slot.served > 0);
    // The client of a design is a whole load, whose name would single nothing out.
    if sim.language().is_some() || !are_others_served {
        return None;
    }

    let (client, wait) = (sim.names().of(oldest.client), sim.now().since(oldest.since));
    let wait = prose::duration(wait);
    Some(format!("{client}'s request has waited for {wait}, while other requests were served"))
}

/// A duration that is known to within half a second.
fn roughly(length: Option<Duration>) -> String {
    match length.map(|length| (length.0 + 500_000) / 1_000_000) {
        None => "a while".into(),
        Some(0) => "a moment".into(),
        Some(seconds) => format!("about {}", prose::duration(Duration::secs(seconds))),
    }
}

/// What follows the gravest clause, with its punctuation.
fn ending(
    first: &Clause,
    second: Option<&Clause>,
    others: &[Clause],
    run: &Situation,
) -> Option<String> {
    Some(match (first.kind, run.durability, second) {
        (Kind::Well, ..) if run.detection_time.is_some() => return None,
        (Kind::Well, ..) => return price_of_success(others, run),
        (.., Some(next)) if first.title.verdict.is_empty() => {
            let has_conjunction = first.title.sentence.contains(" and ");
            format!("{} {}", if has_conjunction { ";" } else { ", and" }, next.title.sentence)
        }
        // The message of a property has clauses of its own, which another one would blur.
        (.., Some(next)) => format!(". {}", capital(&next.title.sentence)),
        (Kind::Failures, _, None) => format!(", and {}", leaders::takeover(run.sim, run.ledger)?),
        (Kind::Outage, Durability::NothingLost, None) => ", but no data was lost".into(),
        (Kind::Waiting, Durability::NothingLost, None) => "; no data was lost".into(),
        _ => return None,
    })
}

/// What a run in which all went well has cost, or else what it has withstood.
fn price_of_success(others: &[Clause], run: &Situation) -> Option<String> {
    if run.durability == Durability::Unknown {
        return Some(", but whether data was lost is unknown".into());
    }
    if let Some(stall) = others.iter().find(|clause| clause.kind == Kind::Backlog) {
        return Some(format!(", but {}", stall.title.sentence));
    }
    if let Some(pause) = requests::pause(run.sim, run.ledger) {
        return Some(format!(", but none for {} during the fault", prose::duration(pause)));
    }
    if let Some(slowdown) = requests::slowdown(run.sim, run.ledger) {
        let [before, during] = slowdown.means.map(prose::duration);
        // A mean would spread a few long waits, such as those of a failover, over all requests.
        return Some(match slowdown.is_widespread {
            true => format!(", but mean latency rose from {before} to {during} during the fault"),
            false => format!(", but the slowest took {}", prose::duration(run.longest_wait)),
        });
    }
    withstood(run).map(|faults| format!(", despite the {faults}"))
}

/// One word for the faults in force, or else for those that are over.
fn withstood(run: &Situation) -> Option<&'static str> {
    let Situation { sim, ledger, is_withstood, .. } = *run;
    let mut episodes = faults::of(sim);
    if episodes.iter().any(|episode| episode.until.is_none()) {
        episodes.retain(|episode| is_withstood && episode.until.is_none());
    } else {
        // A system that nobody has asked during a fault has not withstood it.
        episodes.retain(|episode| {
            let mut slots = ledger.series().slots();
            let has_no_users = ledger.outcomes().requests == 0 && episode.lasts_at(episode.from);
            has_no_users || slots.any(|(at, slot)| episode.lasts_at(at) && slot.served > 0)
        });
    }

    let (first, last) = (episodes.first()?, episodes.last()?);
    Some(match first.kind {
        _ if first.action != last.action => "faults",
        faults::Kind::Down if episodes.len() > 1 => "crashes",
        kind => kind.noun().unwrap_or("fault"),
    })
}
