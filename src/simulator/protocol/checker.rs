//! Checks the properties of a pattern in a world: after events, at deadlines, and in polls.
//!
//! Safety properties are checked after every event. Liveness properties are polled sixteen times in their
//! allowance. A condition that a poll finds unmet is then checked after every event until it is met, so
//! it is stuck only if it was unmet all the time. Work is known by its key from one poll to the next.
//! Work that is lost for good is not waited for: see [`crate::loss`].

use kernel::ids::{NodeId, RecordId};
use kernel::liveness::{self, Wait};
use kernel::time::{Duration, Time};
use kernel::trace::Recorder;
use kernel::verdicts::{CheckFailure, PropertySet, Violation, only};
use kernel::world::World;

use crate::Pattern;
use crate::cluster::{Cluster, Trigger};
use crate::declare::Check;
use crate::extension::Options;
use crate::instance::Members;
use crate::scope::{Network, Scope};
use crate::survivors::{self, SurvivorWaits, Survivors};

/// How often a liveness property is polled within its allowance.
const POLLS: u64 = 16;
/// The shortest time between two polls.
const POLL_MIN: Duration = Duration::millis(10);
/// Work is reported as pending when it has used up one in so many parts of its allowance.
const PENDING_AFTER: u64 = 8;
/// The key under which a condition is waited for.
const CONDITION: u64 = 0;

/// What the checker knows of a property that is not violated.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Progress {
    /// It does not apply with these parameters, for this reason.
    NotApplicable(&'static str),
    /// Its subject has not occurred; the text says what that is.
    NotExercised(&'static str),
    /// It was exercised, and waits for nothing.
    Holds,
    /// It waits for something, and a poll has found that unless it is new.
    Waits(Violation, Option<Wait>),
    /// It is a safety property that the run neither keeps nor violates so far.
    Undecided(Violation),
    /// It waits for something that it would also have to achieve if the nodes that are cut off had crashed.
    SurvivorsWait(Violation, Wait),
    /// It is a safety property with an obligation that has been open since this time.
    Owes(Violation, Time),
    /// It has waited for a whole allowance under faults that the protocol does not overcome, for this reason.
    Limited(Violation, Wait, &'static str),
}

/// The properties of a pattern, with the memory of their checks.
#[derive(Clone)]
pub(crate) struct Checker<P: Pattern> {
    pub(crate) audit: P::Audit,
    pub(crate) survivors: SurvivorWaits,
}

/// An event to check.
#[derive(Clone, Copy)]
pub(crate) struct Occasion {
    pub(crate) id: NodeId,
    pub(crate) record: RecordId,
    pub(crate) trigger: Trigger,
}

/// What a check wants of the world, which cannot change while checks look at it.
enum Change {
    Violate(Violation),
    CheckAt(Time),
    Meet,
    /// The first work of a property is outstanding.
    Begin(Vec<u64>, Duration),
    Exercise,
}

/// The 64 properties of a set from `first` on. Checks go through sets in such words, so that the usual
/// pattern, which has one word, needs no wider arithmetic.
#[inline(always)]
fn word(set: PropertySet, first: usize) -> u64 {
    (set >> first) as u64
}

/// The indexes of the properties in the word that begins with `first`.
fn numbers(mut bits: u64, first: usize) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let index = (bits != 0).then(|| first + bits.trailing_zeros() as usize);
        bits &= bits.wrapping_sub(1);
        index
    })
}

/// The properties for which a constant expression is true, as bits.
macro_rules! those {
    (|$check:pat_param, $scope:pat_param| $is:expr) => {{
        let (mut bits, mut number) = (0, 0);
        while number < P::PROPERTIES.len() {
            let $check = &P::PROPERTIES[number].check;
            let $scope = if number < P::SCOPES.len() { &P::SCOPES[number] } else { &Scope::ALL };
            bits |= ($is as PropertySet) << number;
            number += 1;
        }
        bits
    }};
}

impl<P: Pattern> Checker<P> {
    pub(crate) const SAFETY: PropertySet = those!(|check, _| matches!(check, Check::Always(_)));
    pub(crate) const AFTER_CRASHES: PropertySet = those!(|_, scope| scope.after_crashes);
    const LIVENESS: PropertySet = those!(|check, _| matches!(check, Check::Eventually { .. }));
    const WORK: PropertySet = those!(|_, scope| scope.work.is_some());
    const SUBJECTS: PropertySet = those!(|_, scope| scope.subject.is_some());
    const LOSSES: PropertySet = those!(|_, scope| scope.lost_if.is_some());
    /// The number of words that its sets of properties have.
    const WORDS: usize = P::PROPERTIES.len().div_ceil(64);

    /// Tells the world which properties apply, and whose assumptions are not met.
    pub(crate) fn prepare(pattern: &P, world: &mut World) {
        let (mut applicable, mut excused) = (0, 0);
        for index in 0..P::PROPERTIES.len() {
            let unmet = Self::unmet_assumption(pattern, world.links.usual().into(), index);
            let applies = Scope::of(index).inapplicable(pattern).is_none();
            applicable |= if applies { only(index) } else { 0 };
            excused |= if unmet.is_some() { only(index) } else { 0 };
        }
        world.verdicts.restrict(applicable, excused);
    }

    /// What a property assumes of the parameters or the network, if that is not so.
    pub(crate) fn unmet_assumption(pattern: &P, network: Network, index: usize) -> Option<String> {
        let own = Scope::of(index).assumed(pattern, Options::DEFAULT, network).err();
        own.or_else(|| network.delivers().err().filter(|_| Self::LIVENESS & only(index) != 0))
    }

    /// Checks these safety properties. After an event of a node, also looks for conditions that are met,
    /// and for subjects that occur.
    #[inline]
    pub(crate) fn check(
        &mut self,
        (pattern, members): (&P, &Members<P>),
        (world, recorder): (&mut World, &mut Recorder),
        occasion: Occasion,
        safety: PropertySet,
    ) {
        let Occasion { id, record, trigger } = occasion;
        if trigger != Trigger::Deadline {
            let cluster = Cluster::new(members, id, record, world.now).within(world, trigger);
            pattern.observe(&mut self.audit, &cluster, id);
        }
        for first in (0..Self::WORDS).map(|nth| 64 * nth) {
            let safety = word(safety, first);
            self.check_word((pattern, members), (world, recorder), occasion, (safety, first));
        }
        if world.verdicts.open_set() & Self::LOSSES != 0 && trigger != Trigger::Deadline {
            self.check_losses((pattern, members), (world, recorder), occasion);
        }
    }

    /// Violates the properties whose work or data is lost for good.
    fn check_losses(
        &mut self,
        (pattern, members): (&P, &Members<P>),
        (world, recorder): (&mut World, &Recorder),
        Occasion { id, record, trigger }: Occasion,
    ) {
        for first in (0..Self::WORDS).map(|nth| 64 * nth) {
            for index in numbers(word(world.verdicts.open_set() & Self::LOSSES, first), first) {
                let is_intact = world.verdicts.breach(index).is_none();
                let Some(check) = Scope::<P>::of(index).lost_if.filter(|_| is_intact) else {
                    continue;
                };
                let cluster = Cluster::new(members, id, record, world.now).within(world, trigger);
                if let Err(failure) = check(pattern, &mut self.audit, &cluster, id) {
                    let loss = Violation::new(failure, cluster.requests.named.take());
                    liveness::lose(world, recorder.plan, id, record, index, loss);
                }
            }
        }
    }

    /// [`Checker::check`] for the word of properties that begins with `first`.
    #[inline(always)]
    fn check_word(
        &mut self,
        (pattern, members): (&P, &Members<P>),
        (world, recorder): (&mut World, &mut Recorder),
        occasion: Occasion,
        (safety, first): (u64, usize),
    ) {
        let (Occasion { id, record, trigger }, verdicts) = (occasion, &world.verdicts);
        let (open, awaited) =
            (word(verdicts.open_set(), first), word(verdicts.awaited_set(), first));
        let work = word(Self::WORK, first);
        let is_event = trigger != Trigger::Deadline && members.runs(id);
        let others = if is_event { open } else { 0 };
        let unexercised = others & !word(verdicts.exercised(), first);
        let (safety, conditions) = (open & safety, others & awaited & !work);
        let subjects = unexercised & (word(Self::SUBJECTS, first) | work & !awaited);
        if safety | conditions | subjects == 0 {
            return;
        }
        let mut cluster = Cluster::new(members, id, record, world.now).within(world, trigger);
        let mut changes = Vec::new();
        for index in numbers(safety, first) {
            let Check::Always(check) = P::PROPERTIES[index].check else { continue };
            let verdict = check(pattern, &mut self.audit, &cluster, id);
            let requests = &mut cluster.requests;
            if let Err(failure) = verdict {
                let violation = Violation::new(failure, requests.named.take());
                changes.push((index, Change::Violate(violation)));
            }
            requests.named.get_mut().clear();
            if let Some(deadline) = requests.deadline.take() {
                changes.push((index, Change::CheckAt(deadline)));
            }
        }
        for index in numbers(conditions | subjects, first) {
            let bit = 1 << (index - first);
            let (scope, is_sought) = (Scope::<P>::of(index), subjects & bit != 0);
            if conditions & bit != 0 && self.outstanding(pattern, &cluster, index).is_empty() {
                changes.push((index, Change::Meet));
            }
            match scope.subject {
                _ if !is_sought => {}
                Some((_, occurs)) if occurs(pattern, &self.audit, &cluster, id) => {
                    changes.push((index, Change::Exercise));
                }
                Some(_) => {}
                // Polls could miss all work if it is short.
                None => {
                    let keys = self.outstanding(pattern, &cluster, index);
                    if !keys.is_empty() {
                        let allowance = Self::allowance(pattern, &cluster, index);
                        changes.push((index, Change::Begin(keys, allowance)));
                    }
                }
            }
        }
        if !changes.is_empty() {
            apply(world, recorder, occasion, changes);
        }
    }

    /// Tells the world what the liveness properties wait for, and returns the time until the next poll. If
    /// only violations are wanted, conditions that the faults excuse are left out. Work is not, since its age counts.
    pub(crate) fn poll(
        &mut self,
        (pattern, members): (&P, &Members<P>),
        world: &mut World,
        only_violations: bool,
    ) -> Option<Duration> {
        let open = world.verdicts.open_set() & Self::LIVENESS;
        let is_whole = open != 0 && world.is_whole();
        let cut_off = survivors::cut_off(world);
        let mut poll = |index: usize| {
            let (scope, cluster) = (Scope::<P>::of(index), members.at(world, world.now));
            let judged =
                is_whole || scope.despite.is_some_and(|it| it(pattern, &self.audit, &cluster));
            let allowance = Self::allowance(pattern, &cluster, index);
            let among_survivors = match judged {
                true => Vec::new(),
                false => self.outstanding_among(
                    pattern,
                    &Survivors { members, cut_off: &cut_off },
                    world,
                    index,
                ),
            };
            self.survivors.update(index, &among_survivors, world.now, allowance);

            let is_wanted =
                judged || !only_violations || scope.work.is_some() || !among_survivors.is_empty();
            let keys = match is_wanted {
                true => self.outstanding(pattern, &cluster, index),
                false => Vec::new(),
            };
            if is_wanted && Self::has_completed_work(world, index, &keys) {
                world.verdicts.exercise(index);
            }
            world.verdicts.set_judged(index, judged);
            world.verdicts.wait_for(index, &keys, allowance);
            Duration(allowance.0 / POLLS).max(POLL_MIN)
        };
        let mut period = None;
        for first in (0..Self::WORDS).map(|nth| 64 * nth) {
            for index in numbers(word(open, first), first) {
                let own = poll(index);
                period = Some(own.min(period.unwrap_or(own)));
            }
        }
        period
    }

    /// What is known of a property that is not violated, at a time up to the world's next event.
    pub(crate) fn progress(
        &self,
        (pattern, members): (&P, &Members<P>),
        (world, now): (&World, Time),
        number: usize,
    ) -> Progress {
        let (scope, check) = (Scope::<P>::of(number), &P::PROPERTIES[number].check);
        if let Some(reason) = scope.inapplicable(pattern) {
            return Progress::NotApplicable(reason);
        }
        let (verdicts, cluster) = (&world.verdicts, members.at(world, now));
        let doubt = scope.undecided.and_then(|doubt| doubt(pattern, &self.audit, &cluster));
        let doubt = doubt.or_else(|| verdicts.undecided(number));
        let is_in_doubt = doubt.is_some();
        if let Some(why) = doubt.filter(|_| scope.work.is_none()) {
            let failure = CheckFailure { why, blame: Vec::new() };
            return Progress::Undecided(Violation::new(failure, cluster.requests.named.take()));
        }
        if let Some((since, why)) = scope.owes.and_then(|owes| owes(pattern, &self.audit, &cluster))
        {
            let failure = CheckFailure { why, blame: Vec::new() };
            return Progress::Owes(Violation::new(failure, cluster.requests.named.take()), since);
        }
        let keys = self.outstanding(pattern, &cluster, number);
        let exercised = verdicts.is_exercised(number);
        let missing = match (scope.subject, check) {
            _ if exercised || Self::has_completed_work(world, number, &keys) => None,
            (Some((reason, _)), _) => Some(reason),
            (None, Check::History(_)) if !verdicts.has_observed(number) => {
                Some("no read has returned")
            }
            (None, _) => scope.work.map(|_| "nothing had to be waited for"),
        };
        let waits = keys.iter().map(|key| verdicts.wait_of(number, *key)).enumerate();
        // Clients that never stop always have a request that has just begun.
        let is_old = |wait: Wait| {
            wait.since == verdicts.calm_since()
                || now.since(wait.since).0 >= wait.allowance.0 / PENDING_AFTER
        };
        let counts = |(_, wait): &(usize, Option<Wait>)| {
            scope.work.is_none() || missing.is_some() || is_in_doubt || wait.is_some_and(is_old)
        };
        let shared = |wait: Option<Wait>| self.survivors.share_of(number, wait?);
        // Under a partition, what can get stuck comes first, and then what a fault has blocked for longest.
        let deadline = |(_, wait): &(_, Option<Wait>)| {
            let blocked_since = wait
                .filter(|_| !verdicts.awaits(number))
                .and_then(|wait| liveness::overdue_since(wait, now));
            [
                shared(*wait).map(|wait| wait.deadline()),
                blocked_since,
                wait.map(|wait| wait.deadline()),
            ]
            .map(|time| time.unwrap_or(Time::NEVER))
        };
        let Some((index, wait)) = waits.filter(counts).min_by_key(deadline) else {
            return missing.map_or(Progress::Holds, Progress::NotExercised);
        };
        cluster.requests.named.take();
        let why = match (scope.work, check) {
            (Some((_, sentence)), _) => sentence(pattern, &self.audit, &cluster, index),
            (None, Check::Eventually { awaited, .. }) => awaited(pattern, &self.audit, &cluster),
            (None, Check::Always(_) | Check::History(_)) => String::new(),
        };
        let failure = CheckFailure { why, blame: Vec::new() };
        let violation = Violation::new(failure, cluster.requests.named.take());
        let overdue = wait.filter(|wait| !verdicts.awaits(number) && wait.deadline() <= now);
        let limitation = overdue.and_then(|_| scope.limitation_if?(pattern, &self.audit, &cluster));
        match (shared(wait), overdue.zip(limitation)) {
            (Some(wait), _) => Progress::SurvivorsWait(violation, wait),
            (None, Some((wait, reason))) => Progress::Limited(violation, wait, reason),
            (None, None) => Progress::Waits(violation, wait),
        }
    }

    /// The keys of what a property would wait for, and be judged by, if the nodes that are cut off had crashed.
    fn outstanding_among(
        &self,
        pattern: &P,
        survivors: &Survivors<P>,
        world: &World,
        index: usize,
    ) -> Vec<u64> {
        let despite = Scope::<P>::of(index).despite.filter(|_| survivors.cut_off.contains(&true));
        let Some(enough_works) = despite else { return Vec::new() };

        let mut cluster = Cluster::new(survivors, NodeId(0), RecordId(world.records), world.now)
            .within(world, Trigger::Other);
        cluster.cut_off = survivors.cut_off;
        match enough_works(pattern, &self.audit, &cluster) {
            true => self.outstanding(pattern, &cluster, index),
            false => Vec::new(),
        }
    }

    /// The keys of what a property waits for.
    #[inline(never)]
    pub(crate) fn outstanding(&self, pattern: &P, cluster: &Cluster<P>, index: usize) -> Vec<u64> {
        match (Scope::<P>::of(index).work, &P::PROPERTIES[index].check) {
            (Some((keys, _)), _) => keys(pattern, &self.audit, cluster),
            (None, Check::Eventually { happened, .. })
                if !happened(pattern, &self.audit, cluster) =>
            {
                vec![CONDITION]
            }
            (None, _) => Vec::new(),
        }
    }

    /// How long something may take that a liveness property begins to wait for now.
    #[inline(never)]
    fn allowance(pattern: &P, cluster: &Cluster<P>, index: usize) -> Duration {
        match P::PROPERTIES[index].check {
            Check::Eventually { within, .. } => within(pattern, cluster),
            Check::Always(_) | Check::History(_) => Duration::ZERO,
        }
    }

    /// Whether a property that completed work exercises was waiting for work that is not among these keys.
    fn has_completed_work(world: &World, index: usize, keys: &[u64]) -> bool {
        let sought = Self::WORK & !Self::SUBJECTS & !world.verdicts.exercised();
        let remaining = keys.iter().filter(|key| world.verdicts.wait_of(index, **key).is_some());
        sought & only(index) != 0 && remaining.count() < world.verdicts.waits(index).len()
    }
}

/// Carries out what the checks of an event want. It is compiled once, not for each pattern.
#[inline(never)]
fn apply(
    world: &mut World,
    recorder: &mut Recorder,
    event: Occasion,
    changes: Vec<(usize, Change)>,
) {
    for (index, change) in changes {
        match change {
            Change::Violate(it) => world.violate(recorder, event.id, event.record, index, it),
            Change::CheckAt(at) => world.check_at(at, index, event.id, event.record),
            Change::Meet => world.verdicts.has_met(index),
            Change::Begin(keys, allowance) => {
                world.verdicts.begin_poll(world.now);
                world.verdicts.wait_for(index, &keys, allowance);
            }
            Change::Exercise => world.verdicts.exercise(index),
        }
    }
}
