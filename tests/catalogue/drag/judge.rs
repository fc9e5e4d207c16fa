//! Compares a headline with the oracle: it states every harm, each size in it is true, and it raises no false alarm.

use std::ops::RangeInclusive;

use kernel::time::{Duration, Time};
use observer::{Headline, Kind, Tone};

use super::claims::Claims;
use super::oracle::{Experience, State};
use super::responses::Ending;

const SERVED: State = State::Ended(Ending::Served);
const UNSERVED: State = State::Ended(Ending::Unserved);
const DEBATABLE: State = State::Ended(Ending::Debatable);

/// A sentence rounds durations to three digits.
const ROUNDING: Duration = Duration::millis(60);
/// A backlog may also count a batch that was delivered and not committed, or stored and not acknowledged.
const BATCH: u64 = 5;

/// The harm that a headline has to state.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Harm {
    unserved: u64,
    overdue: u64,
    longest_wait: Option<Duration>,
    slowest_success: Option<Duration>,
    outage: Option<Duration>,
    undelivered: u64,
    has_starved_consumers: bool,
    is_leaderless: bool,
}

impl Harm {
    /// A wait beyond `patience` is harm. A headline is free to mention a shorter one under a fault.
    pub fn of(experience: &Experience, patience: Duration) -> Harm {
        let overdue =
            experience.in_state(State::Waiting).filter(|request| request.wait() > patience);
        let if_long = |wait: Duration| (wait > patience).then_some(wait);
        Harm {
            unserved: experience.count(UNSERVED),
            overdue: overdue.count() as u64,
            longest_wait: if_long(experience.longest_wait(State::Waiting)),
            slowest_success: if_long(experience.longest_wait(SERVED)),
            outage: if_long(experience.final_outage()),
            undelivered: experience
                .undelivered
                .filter(|items| items.overdue > 0)
                .map_or(0, |items| items.all),
            has_starved_consumers: experience.has_starved_consumers,
            is_leaderless: experience.is_leaderless,
        }
    }

    pub fn is_none(&self) -> bool {
        *self == Harm::default()
    }
}

/// All that is wrong with a headline.
pub fn objections(
    headline: &Headline,
    experience: &Experience,
    harm: &Harm,
    outage_from: Option<Time>,
    (has_fault, is_limited): (bool, bool),
) -> Vec<String> {
    let claims = Claims::of(&headline.to_string(), outage_from, experience.end);
    let mut judge = Judge { claims: &claims, experience, harm, objections: Vec::new() };

    let is_alarm = headline.tone <= Tone::Warning;
    judge.require(is_alarm || harm.is_none() || is_limited, "it raises no alarm");
    judge.require(claims.lost == 0 || headline.kind == Kind::Data, "a loss does not lead");
    if !has_fault && harm.is_none() && experience.count(DEBATABLE) == 0 {
        // Some protocols have stale reads or a known limitation without any fault, which the oracle cannot see.
        let is_inherent = matches!(headline.kind, Kind::Guarantee | Kind::Anomaly);
        judge.require(!is_alarm || is_inherent, "a healthy run raises an alarm");
    }

    if experience.is_counted {
        judge.counts();
        judge.waits();
    } else {
        judge.require(
            harm.overdue == 0 || claims.unserved + claims.waiting > 0,
            "it omits the users who are not served",
        );
    }
    judge.outage();
    judge.data();
    judge.objections
}

struct Judge<'a> {
    claims: &'a Claims,
    experience: &'a Experience,
    harm: &'a Harm,
    objections: Vec<String>,
}

impl Judge<'_> {
    fn require(&mut self, holds: bool, objection: &str) {
        if !holds {
            self.objections.push(objection.into());
        }
    }

    fn compare(&mut self, subject: &str, stated: u64, actual: RangeInclusive<u64>) {
        self.require(
            actual.contains(&stated),
            &format!("{subject}: it says {stated}, the records {actual:?}"),
        );
    }

    fn compare_wait(&mut self, subject: &str, stated: Duration, least: Duration, most: Duration) {
        let is_right = least <= stated + ROUNDING && stated <= most + ROUNDING;
        self.require(
            is_right,
            &format!("{subject}: it says {stated}, the records {least} to {most}"),
        );
    }

    fn counts(&mut self) {
        let Judge { claims, experience, harm, .. } = *self;
        let [served, debatable, waiting, orphaned] =
            [SERVED, DEBATABLE, State::Waiting, State::Orphaned]
                .map(|state| experience.count(state));
        let all = experience.requests.len() as u64;

        self.compare("requests", claims.requests.unwrap_or(all), all..=all);
        self.compare("served", claims.served.unwrap_or(served), served..=served + debatable);
        self.compare(
            "unserved",
            claims.unserved,
            harm.unserved..=harm.unserved + debatable + orphaned,
        );
        self.compare("waiting", claims.waiting, harm.overdue..=waiting + orphaned);
    }

    fn waits(&mut self) {
        let Judge { claims, experience, .. } = *self;
        let longest = |state| experience.longest_wait(state);

        if claims.waiting > 0 {
            let wait = longest(State::Waiting);
            self.compare_wait(
                "longest wait",
                claims.longest_wait,
                wait,
                wait.max(longest(State::Orphaned)),
            );
        }
        if let Some(stated) = claims.slowest_success {
            // The oracle pairs requests and responses in order, and fallbacks overtake the slow ones.
            let most = match claims.has_fallbacks {
                true => experience.end.since(Time::ZERO),
                false => longest(SERVED).max(longest(DEBATABLE)),
            };
            self.compare_wait("slowest success", stated, longest(SERVED), most);
        }
    }

    fn outage(&mut self) {
        let Judge { claims, experience, harm, .. } = *self;

        if let Some(actual) = harm.outage {
            let stated = claims
                .outage
                .map(|outage| outage.length)
                .unwrap_or_default()
                .max(claims.longest_wait);
            // Reads and writes are measured separately, and the first of a class may come a little later.
            self.require(
                stated * 10 >= actual * 9,
                &format!("it omits or shortens an outage of {actual}"),
            );
        }
        if let Some(outage) = claims.outage {
            let successes = experience.in_state(SERVED).filter(|request| {
                (outage.is_read.is_none() || outage.is_read == request.is_read)
                    && outage.from + ROUNDING < request.until
                    && request.until + ROUNDING < outage.from + outage.length
            });
            let count = successes.count();
            self.require(count == 0, &format!("{count} requests succeeded during its outage"));
        }
    }

    fn data(&mut self) {
        let Judge { claims, experience, harm, .. } = *self;
        let stated = claims.lost + claims.backlog;

        self.require(
            stated > 0 || !harm.has_starved_consumers,
            "it omits that consumers get no events",
        );
        if let Some(items) = experience.undelivered {
            let least = if items.overdue > 0 {
                items.overdue.max(items.all.saturating_sub(BATCH))
            } else {
                0
            };
            self.compare("lost or in a backlog", stated, least..=items.all + BATCH);
        }
    }
}
