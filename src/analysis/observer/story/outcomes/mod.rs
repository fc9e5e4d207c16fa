//! The tally of a run: what its users got, from its data, its guarantees and its requests.
//!
//! The gravest comes first: lost data, repeated or half-done effects, a broken guarantee, abandoned work, failures and outages, slowness,
//! and last what the design has chosen, such as a known limitation or the stale reads that a setting allows.

mod measure;

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::clients::Detection;
use pattern::ledger::{LeaderTimes, REPLICA_UPDATE};
use pattern::statistics::Repeats;
use run::assessment::{Assessment, PropertyResult};
use serde::Serialize;

use super::{Declared, Evidence};
use crate::service::Backlog;
use crate::{Count, Gap, Harm};

/// Amid failures or waits, short gaps between successes occur by chance.
pub(super) const OUTAGE_MIN: Duration = Duration::secs(1);
/// Work that stood still for less than this may only have waited for a poll or a retry.
pub(super) const STALL_MIN: Duration = Duration::secs(2);
/// Fewer late requests or unreplicated writes than this occur in any busy system.
pub(crate) const MANY_MIN: u64 = 10;

/// What a headline leads with, the gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, serde::Deserialize)]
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
    /// What the observer has counted in the history of a pattern.
    Harmed(Count),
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
    /// Requests of the load with this index among the parts took longer than a broken promise allows.
    Late(usize, Duration),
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
    /// Several nodes have led for this long, although that was ruled out.
    RivalLeaders(Duration),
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
    all.extend(run.rival_leaders());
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
        (Fact::Lost(_) | Fact::Harmed(Count { harm: Harm::Lost, .. }), ..) => 0,
        (Fact::Repeated(..) | Fact::HalfDone(_), _, Tone::Warning) => place(Kind::Data) + 1,
        (Fact::DeadLetters | Fact::LostCalls, ..) => place(Kind::Failures) - 1,
        (_, Kind::Guarantee, Tone::Neutral) => place(Kind::Recovered),
        (Fact::Broken, Kind::Guarantee, _) if is_limitation => place(Kind::Waiting) + 1,
        (Fact::Harmed(count), Kind::Anomaly, _) if count.allowed_by.is_some() => {
            place(Kind::Waiting) + 1
        }
        (_, Kind::Anomaly, _) if has_outage => place(Kind::Outage) + 1,
        (_, Kind::Guarantee, Tone::Warning) if has_outage || has_had_outage => {
            place(Kind::Outage) + 1
        }
        (_, kind, _) => place(kind),
    });
}
