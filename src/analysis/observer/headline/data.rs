//! What a headline says about data: the harms that the observer counts in patterns, and the damage that the promises of
//! designs count.

use kernel::prose::{agree, number};
use pattern::statistics::{Counted, Damage, DamageClass, Statistics, counters};
use run::assessment::{Assessment, PropertyResult};

use super::{Clause, Kind, Tone};
use crate::{Count, Harm, Report};

/// What is known about acknowledged data, apart from counted losses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Durability {
    /// All of it was found.
    NothingLost,
    /// Some of it could not be read, or nothing checks what a lost disk held.
    Unknown,
    NoClaim,
}

impl Durability {
    pub(super) fn of(report: Option<&Report>, has_wipe: bool) -> Durability {
        let counts = report.map_or(&[][..], |report| &report.counts);
        let losses = || counts.iter().filter(|count| count.harm == Harm::Lost);
        let is_unchecked = has_wipe && losses().next().is_none();
        if is_unchecked || losses().any(|count| count.is_partial) {
            Durability::Unknown
        } else if losses().next().is_some() && losses().all(Count::is_none_seen) {
            Durability::NothingLost
        } else {
            Durability::NoClaim
        }
    }
}

/// A clause for each kind of harm that has occurred.
pub(super) fn harms(parts: &[Statistics], report: Option<&Report>, has_wipe: bool) -> Vec<Clause> {
    // After a wipe, the setting that allows a harm need not be its cause. Otherwise it is named once.
    let mut named = None;
    let counted = report.into_iter().flat_map(Report::harms).map(|count| {
        let (kind, tone) = match count.harm {
            Harm::Lost | Harm::Duplicated => (Kind::Data, Tone::Harm),
            Harm::Reordered | Harm::Stale | Harm::Skipped => (Kind::Anomaly, Tone::Warning),
        };
        let clause = Clause::new(kind, tone, count.phrase()).about(count.count.into());
        let is_new = named.replace(&count.allowed_by) != Some(&count.allowed_by);
        let detail = if is_new && !has_wipe { count.permission() } else { String::new() };
        Clause { detail: detail.clone(), ..clause.titled(count.phrase() + &detail) }
    });

    // Other damage can heal, so the promise that it has broken tells it.
    let lasting =
        damage(parts).into_iter().filter(|(damage, _)| damage.class != DamageClass::Other);
    let damaged = lasting.map(|(damage, total)| {
        Clause::new(Kind::Data, Tone::Harm, counted_damage(damage, total)).about(total)
    });
    counted.chain(damaged).collect()
}

/// The most frequent damage that the promises of a design have counted, with losses and duplicates before all else.
pub(super) struct GravestDamage {
    pub class: DamageClass,
    pub total: u64,
    /// `27 duplicates`.
    pub phrase: String,
}

pub(super) fn gravest_damage(parts: &[Statistics]) -> Option<GravestDamage> {
    let totals = damage(parts).into_iter();
    let (damage, total) =
        totals.max_by_key(|(damage, total)| (damage.class != DamageClass::Other, *total))?;
    Some(GravestDamage { class: damage.class, total, phrase: counted_damage(damage, total) })
}

fn counted_damage(damage: &Damage, total: u64) -> String {
    format!("{} {}", number(total), agree(total, damage.one, damage.many))
}

/// The total of each kind of damage over all blocks of a design.
fn damage(parts: &[Statistics]) -> Vec<(&'static Damage, u64)> {
    let mut totals: Vec<(&Damage, u64)> = Vec::new();
    for counter in parts.iter().flat_map(counters).filter(|counter| counter.total > 0) {
        let Counted::Damage(_, damage) = counter.subject else { continue };
        match totals.iter_mut().find(|(known, _)| *known == damage) {
            Some((_, total)) => *total += counter.total,
            None => totals.push((damage, counter.total)),
        }
    }
    totals
}

/// Whether a property only denies a counted harm that a setting allows.
pub(super) fn restates(report: Option<&Report>, assessment: &Assessment) -> bool {
    let mut harms = report.into_iter().flat_map(Report::harms);
    assessment.result == PropertyResult::Limitation
        && harms.any(|count| {
            count.allowed_by.is_some() && count.properties.contains(&assessment.property.id)
        })
}
