//! Chooses the row that teaches the most, and says what it does.
//!
//! After harm that is the change that prevents it, and after survival the change that would have done the gravest harm.

use std::cmp::Reverse;

use kernel::prose;
use kernel::time::Duration;
use observer::harms::{Gravity, Metric, Reading};
use serde::{Deserialize, Serialize};

use super::difference::Difference;
use super::pause::points;
use super::{ChangeKind, Trial};

/// A longer sentence leaves out what a harmful change gains. The page has room for this many characters.
const SENTENCE_MAX: usize = 130;

/// The next step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    /// The index of its row.
    pub row: usize,
    pub advice: Advice,
    pub sentence: String,
    /// In microseconds, when the run itself has shown its result.
    pub own_point: u64,
    /// In microseconds, when both the run and this change of it have shown theirs.
    pub point: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Advice {
    /// It prevents the gravest harm, and brings none that is as grave.
    Fix,
    /// It removes what has prevented a harm.
    Without,
    Try,
}

impl Advice {
    pub fn button(self) -> &'static str {
        match self {
            Advice::Fix => "Run the fix",
            Advice::Without => "Try without it",
            Advice::Try => "Try it",
        }
    }
}

/// What a row can teach, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Point {
    /// It prevents harm to data or guarantees, or is the protection that the run lacks.
    Safety,
    /// It does harm of this gravity. A change that only restores the service ranks among these.
    Harm(Gravity),
    /// It makes a harm smaller.
    Relief(Gravity),
}

/// The order in which rows are offered.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// Another number only moves a threshold.
    is_number: bool,
    /// A harm that needs no fault says nothing about the user's.
    needs_no_fault: bool,
    point: Point,
    is_worse: bool,
    /// Of two fixes, the one with the lighter price wins.
    price: Reverse<u8>,
    /// A broken rule teaches less than a harm that users can count.
    is_uncounted: bool,
    is_untelling: bool,
    kind: ChangeKind,
}

/// `rows` are the trials in the order of the table, which begins with the run itself.
pub(super) fn best(own: &Trial, rows: &[&Trial]) -> Option<Offer> {
    let harms = own.seeds[0].readings.iter().filter(|reading| reading.value > 0);
    let gravest = harms.map(|reading| reading.gravity).min();

    let candidates = rows.iter().enumerate().filter_map(|(row, trial)| {
        let (point, subject) = point(trial, gravest)?;
        let price = trial.differences.iter().find(|other| other.is_worse && !subject.is_worse);
        let healthy = trial.healthy.get(subject.metric);
        let rank = Rank {
            is_number: trial.change.kind == ChangeKind::Number,
            needs_no_fault: subject.is_worse && healthy.is_some_and(|reading| reading.value > 0),
            point,
            is_worse: subject.is_worse,
            price: Reverse(price.map_or(u8::MAX, |price| price.gravity as u8)),
            is_uncounted: trial.differences.iter().all(|found| {
                found.is_worse != subject.is_worse
                    || found.gravity > Gravity::Availability
                    || matches!(found.metric, Metric::Property(_))
            }),
            is_untelling: !trial.seeds[0].get(subject.metric)?.is_telling,
            kind: trial.change.kind,
        };
        Some((rank, row, subject))
    });
    let (rank, row, subject) = candidates.min_by(|(one, ..), (other, ..)| one.cmp(other))?;

    let advice = match rank.kind {
        ChangeKind::Removal => Advice::Without,
        ChangeKind::Number | ChangeKind::Moment(_) => Advice::Try,
        _ if subject.is_worse || matches!(rank.point, Point::Relief(_)) => Advice::Try,
        _ => Advice::Fix,
    };
    let (own_point, point) = points(own, rows[row]);
    let sentence = sentence(own, rows[row], subject);
    Some(Offer { row, advice, sentence, own_point: own_point.0, point: point.0 })
}

/// What a trial teaches, with the difference that shows it.
fn point(trial: &Trial, gravest: Option<Gravity>) -> Option<(Point, Difference)> {
    let harms = || trial.differences.iter().filter(|found| found.gravity < Gravity::Price);
    let first = *harms().next()?;
    let is_removal = trial.change.kind == ChangeKind::Removal;
    let is_telling = |found: &&Difference| {
        found.is_worse
            && (found.gravity == first.gravity || is_removal || trial.change.kind.is_moment())
    };
    if let Some(worse) = harms().find(is_telling) {
        return Some((Point::Harm(worse.gravity), *worse));
    }
    // A shorter backlog or wait is worth a row, but is no advice.
    if first.gravity > Gravity::Availability || trial.change.kind.is_moment() {
        return None;
    }

    let is_protection = trial.change.kind == ChangeKind::Protection;
    let remains = |reading: &Reading| reading.value > 0 && reading.gravity <= first.gravity;
    let mut readings = trial.seeds.iter().flat_map(|harms| &harms.readings);
    let is_cured = Some(first.gravity) == gravest
        && !trial.seeds[0].readings.iter().any(remains)
        && !readings.any(|reading| reading.value > 0 && reading.gravity < first.gravity);
    let point = match first.is_gone && is_cured && !is_removal {
        true if first.gravity <= Gravity::Limitation || is_protection => Point::Safety,
        true => Point::Harm(first.gravity),
        // While another property is still broken, the user would see the same headline.
        false if matches!(first.metric, Metric::Property(_)) && !is_removal => {
            return None;
        }
        false => Point::Relief(first.gravity),
    };
    Some((point, first))
}

fn sentence(own: &Trial, trial: &Trial, subject: Difference) -> String {
    // Of one direction, a count of harmed operations says more than the property that they break.
    let telling = |is_worse: bool| {
        let alike = trial.differences.iter().filter(|found| found.is_worse == is_worse);
        let mut readings = alike.filter_map(|found| trial.seeds[0].get(found.metric));
        let first = readings.clone().next()?;
        let is_cured = !is_worse && matches!(first.metric, Metric::Property(_));
        let mildest =
            if first.is_telling || is_cured { Gravity::Anomaly } else { Gravity::Availability };
        let is_count = |reading: &&Reading| {
            reading.gravity <= mildest && !matches!(reading.metric, Metric::Property(_))
        };
        Some(readings.find(is_count).unwrap_or(first))
    };
    let clause = |is_worse: bool| Some(compared(telling(is_worse)?, own, trial));
    let opening = &trial.change.opening;
    let main = clause(subject.is_worse).unwrap_or_default();
    let plain = format!("{opening}, {main}.");
    let fitting = |whole: String| (whole.chars().count() <= SENTENCE_MAX).then_some(whole);
    if subject.is_worse {
        let is_trade = matches!(trial.change.kind, ChangeKind::Mode | ChangeKind::Rival { .. });
        let gain = clause(false).filter(|_| is_trade);
        // A broken rule does not say what users get.
        let is_rule = telling(true).is_some_and(|it| matches!(it.metric, Metric::Property(_)));
        let mut worse = trial.differences.iter().filter(|it| it.is_worse && is_rule);
        let felt = worse.find(|it| it.metric == Metric::Unserved);
        let felt = felt.and_then(|it| trial.seeds[0].get(it.metric));
        return gain
            .and_then(|it| fitting(format!("{opening}, {it}, but {main}.")))
            .or_else(|| {
                fitting(format!("{plain} {}.", prose::capital(&compared(felt?, own, trial))))
            })
            .unwrap_or(plain);
    }

    let priced = match (clause(true), trial.change.kind) {
        (Some(price), _) => format!("{opening}, {main}, but {price}."),
        // The run has got away without a safeguard, which proves nothing about others.
        (None, ChangeKind::Removal) => format!("{opening}, {main}, but a guarantee is given up."),
        (None, _) => plain.clone(),
    };
    let said = [false, true].map(|is_worse| telling(is_worse).map(|reading| reading.metric));
    let staying = trial.seeds[0].readings.iter().filter(|reading| {
        reading.value > 0
            && reading.gravity <= Gravity::Availability
            && !said.contains(&Some(reading.metric))
    });
    let Some(staying) = staying.min_by_key(|reading| reading.gravity) else { return priced };
    let rest = format!(" Even so, {}.", staying.clause);
    // If both do not fit, the graver one is said.
    fitting(priced.clone() + &rest).unwrap_or_else(|| match telling(true) {
        Some(price) if price.gravity <= staying.gravity => priced,
        _ => plain + &rest,
    })
}

/// A reading as a clause, with the value of the run as it is.
fn compared(reading: &Reading, own: &Trial, trial: &Trial) -> String {
    let before = own.seeds[0].get(reading.metric).map_or(0, |unchanged| unchanged.value);
    let seeds = trial.seeds.iter().filter_map(|harms| harms.get(reading.metric));
    let spared = seeds.filter(|found| found.value == 0).count();
    match reading.metric {
        _ if reading.value == 0 && spared < trial.seeds.len() => {
            format!("{} in {spared} of {} seeds", reading.clause, trial.seeds.len())
        }
        Metric::Latency => {
            let distance = prose::duration(Duration(before.abs_diff(reading.value)));
            let direction = if reading.value > before { "longer" } else { "less" };
            format!("a request takes {distance} {direction}")
        }
        _ if before == 0 || reading.value == 0 => reading.clause.clone(),
        metric => format!("{} instead of {}", reading.clause, super::table::text(metric, before)),
    }
}
