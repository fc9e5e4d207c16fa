//! Checkpoint digests: short digests of a run at regular times, with which a link can say from when
//! its run differs under another engine.
//!
//! They follow the hash of the text as `&k=3-0.2s-1f0c9a77…z`: the engine, the interval, four
//! hexadecimal digits for each multiple of the interval, and a `z` that shows that nothing is cut
//! off. `&wk=` has the same for the second scenario of a comparison. They reach to the link's time or
//! to the last note, whichever is later; without either, to the end of the run. Versions that do not
//! know these parameters ignore them. Without digits, as in `&k=3-1s-z`, it only names the engine.

use crate::link::{self, ComparedScenario, LINK_CHARS, Link, Stamp};
use crate::{BranchId, Scenario, limits};
use kernel::REVISION;
use kernel::time::Time;
use run::entry::Entry;

/// The maximum number of checkpoints of a run.
const COUNT_MAX: u64 = 16;

/// There are no checkpoints beyond this many records, because the page computes them at once.
const RECORDS_MAX: u32 = 100_000;

/// There are no checkpoints after the end of the longest run.
const LATEST: Time = limits::UNTIL;

/// Adds the checkpoint digests of its runs to the fragment of a link. The fragment stays as it is if
/// it would become too long.
pub fn add(fragment: &str, patterns: &'static [&'static Entry]) -> String {
    let Ok(Link { text, moment }) = Link::decode(fragment) else { return fragment.into() };
    let (at, branch) = moment.map(|it| (it.at, it.branch)).unwrap_or_default();
    let run = |text: &str, branch: Option<&str>| {
        let document = Scenario::parse(text, patterns).ok()?;
        let branch = branch.map_or(Ok(BranchId::Trunk), |word| document.find(word)).ok()?;
        document.branch(branch).cloned()
    };
    let first = run(&text, branch.as_deref());
    let second = ComparedScenario::read(fragment).ok().flatten();
    let second = second.and_then(|it| run(&it.text, it.branch.as_deref()));
    add_of(fragment, at, first.as_ref(), second.as_ref())
}

/// The same as [`add`], for a caller that has the link's time and scenarios.
pub fn add_of(
    fragment: &str,
    at: Time,
    first: Option<&Scenario>,
    second: Option<&Scenario>,
) -> String {
    let parameter = |key: &str, scenario: Option<&Scenario>| {
        let value = scenario.and_then(|scenario| encode(scenario, at));
        value.map(|value| format!("&{key}={value}")).unwrap_or_default()
    };
    insert(fragment, &(parameter("k", first) + &parameter("wk", second)))
}

/// Adds only the engine, for a link that changes too often to compute its run each time.
pub fn name_engine(fragment: &str) -> String {
    insert(fragment, &format!("&k={REVISION}-1s-z"))
}

fn insert(fragment: &str, parameters: &str) -> String {
    // The moment stays at the end, where programs may look for its digest.
    let after_hash =
        fragment.find("&c=").and_then(|at| Some(at + 1 + fragment[at + 1..].find('&')?));
    let (head, tail) = fragment.split_at(after_hash.unwrap_or(fragment.len()));
    let whole = format!("{head}{parameters}{tail}");
    if whole.len() <= LINK_CHARS { whole } else { fragment.into() }
}

/// The value of the parameter for a run that is shared at a time.
fn encode(scenario: &Scenario, at: Time) -> Option<String> {
    let told = scenario.notes.iter().map(|note| note.at).fold(at, Time::max);
    let end = if told == Time::ZERO { scenario.until } else { told };

    // A busy run can pass `RECORDS_MAX` before its first checkpoint. Then a shorter part of it is covered.
    let shorter = |end: &u64| (*end >= 1_000).then_some(end / 100);
    let mut ends = std::iter::successors(Some(end.0.clamp(1, LATEST.0)), shorter);
    ends.find_map(|end| encode_until(scenario, end))
}

/// The value of the parameter with checkpoints up to `end`, in microseconds.
fn encode_until(scenario: &Scenario, end: u64) -> Option<String> {
    let mut round = (3..9).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
    let interval = round.find(|interval| interval * COUNT_MAX >= end)?;
    let times = (1..=end.div_ceil(interval)).map(|nth| Time(nth * interval));
    let digits: String = digests(scenario, times).iter().map(|it| format!("{it:04x}")).collect();
    (!digits.is_empty()).then(|| format!("{REVISION}-{}-{digits}z", Time(interval)))
}

/// The engine and the checkpoints in the value of a parameter; `None` if it has another form.
fn decode(value: &str) -> Option<(u32, Vec<(Time, u16)>)> {
    let (engine, rest) = value.strip_suffix('z')?.split_once('-')?;
    let (interval, digits) = rest.split_once('-')?;
    let interval = interval.parse::<Time>().ok().filter(|it| *it > Time::ZERO && *it <= LATEST)?;
    let times = (1..=COUNT_MAX).map(|nth| Time(nth * interval.0)).take_while(|at| *at <= LATEST);
    let checkpoints = times.zip((0..digits.len()).step_by(4)).map(|(at, start)| {
        Some((at, u16::from_str_radix(digits.get(start..start + 4)?, 16).ok()?))
    });
    Some((engine.parse().ok()?, checkpoints.collect::<Option<_>>()?))
}

/// The short digests of a run at increasing times, as far as it gets within [`RECORDS_MAX`].
fn digests(scenario: &Scenario, times: impl Iterator<Item = Time>) -> Vec<u16> {
    let mut times = times.peekable();
    let Some(Ok(mut sim)) = times.peek().map(|_| scenario.start()) else { return Vec::new() };
    sim.forget();
    let digest = |at| {
        let left = RECORDS_MAX.checked_sub(sim.position())?;
        sim.seek_bounded(at, left).ok()?.then(|| sim.digest() as u16)
    };
    times.map_while(digest).collect()
}

/// What a link, or saved work, has recorded of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fingerprint {
    /// The engine that computed the run.
    pub engine: u32,
    /// The time at which it was shared, and its full digest then.
    pub stamp: Option<(Time, u64)>,
    checkpoints: Vec<(Time, u16)>,
}

/// How far a run agrees with a [`Fingerprint`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Agreement {
    /// The latest time up to which it is known to be the same.
    pub same_until: Option<Time>,
    /// The earliest time at which it is known to differ.
    pub differs_by: Option<Time>,
}

impl Fingerprint {
    /// A single digest.
    pub fn of_stamp(at: Time, Stamp { engine, digest }: Stamp) -> Fingerprint {
        Fingerprint { engine, stamp: Some((at, digest)), checkpoints: Vec::new() }
    }

    /// What a fragment records of its own run, if anything.
    pub fn of_first(fragment: &str) -> Option<Fingerprint> {
        Fingerprint::read(fragment, "k", |stamp| Some(stamp.digest))
    }

    /// What a fragment records of the second run of a comparison, if anything.
    pub fn of_second(fragment: &str) -> Option<Fingerprint> {
        let second = ComparedScenario::read(fragment).ok()??;
        Fingerprint::read(fragment, "wk", |_| second.digest)
    }

    fn read(
        fragment: &str,
        key: &str,
        digest: impl Fn(Stamp) -> Option<u64>,
    ) -> Option<Fingerprint> {
        let moment = Link::decode(fragment).ok()?.moment;
        let stamped = moment.and_then(|it| Some((it.stamp?.engine, (it.at, digest(it.stamp?)?))));
        let (engine, checkpoints) =
            link::parameter(fragment, key).and_then(|it| decode(&it)).unzip();
        Some(Fingerprint {
            engine: stamped.map(|it| it.0).or(engine)?,
            stamp: stamped.map(|it| it.1),
            checkpoints: checkpoints.unwrap_or_default(),
        })
    }

    /// Whether it names another engine, and has no digest by which to compare the run.
    pub fn is_unverifiable(&self) -> bool {
        self.engine != REVISION && self.stamp.is_none() && self.checkpoints.is_empty()
    }

    /// Compares the run of a scenario. The caller computes that run up to the stamp anyway, and says
    /// whether it has the stamp's digest; `None` if it has not got there. The checkpoints are only
    /// computed if there is a reason: another engine, or another digest.
    pub fn compare(&self, scenario: &Scenario, stamp_matches: Option<bool>) -> Agreement {
        let mut known = Vec::from_iter(self.stamp.map(|it| it.0).zip(stamp_matches));
        if self.engine != REVISION || stamp_matches == Some(false) {
            let ours = digests(scenario, self.checkpoints.iter().map(|it| it.0));
            known.extend(self.checkpoints.iter().zip(ours).map(|(it, ours)| (it.0, it.1 == ours)));
        }
        let differs_by = known.iter().filter(|(_, same)| !same).map(|it| it.0).min();
        let before =
            known.iter().map(|it| it.0).filter(|at| differs_by.is_none_or(|end| *at < end));
        Agreement { same_until: before.max(), differs_by }
    }
}

impl Agreement {
    /// Says from when the run differs, as the predicate of a sentence; `None` if no difference is
    /// known.
    pub fn difference(&self) -> Option<String> {
        Some(match (self.same_until, self.differs_by?) {
            (Some(same), differs) => format!("is the same until {same} and diverges by {differs}"),
            (None, Time::ZERO) => "differs from the start".into(),
            (None, differs) => format!("diverges at some point in the first {differs}"),
        })
    }

    /// Whether the run is known to be the same up to a time.
    pub fn covers(&self, at: Time) -> bool {
        self.same_until.is_some_and(|same| at <= same)
    }
}
