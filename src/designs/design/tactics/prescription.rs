//! Turns the remedies of the table into cures: at their place, and within what the products and the rules allow.

use kernel::lists::distinct_by;
use kernel::prose::number;
use language::edit::{self, Cure, Edit, Effect, Size, Target, Trouble};
use language::keys::key_name;
use language::products::{configuration, nearest, obstacle};

use super::rules;
use super::site::{Edits, Site, Sizes};
use super::survey::Survey;
use super::table::{Means, remedies};
use crate::text::settings::Value;

/// The cures that fit a trouble, in the order of the table. Those that a product rules out come last.
pub fn cures(statements: &[&str], survey: &Survey, trouble: &Trouble) -> Vec<Cure> {
    let mut cures: Vec<Cure> = Vec::new();
    let mut ruled_out: Vec<Cure> = Vec::new();

    for site in Site::all(survey, trouble) {
        for remedy in remedies(trouble.problem) {
            let cure = Cure {
                tactic: remedy.name.into(),
                words: site.spell_out(remedy.words),
                story: remedy.story.into(),
                trade_off: site.spell_out(remedy.trade_off),
                assumes: site.spell_out(remedy.assumes),
                is_question: matches!(remedy.means, Means::Question(_)),
                ..Cure::default()
            };
            match remedy.means {
                Means::Advice(fits) | Means::Question(fits) => {
                    cures.extend(fits(&site).then_some(cure))
                }
                Means::Edits(sizes) => match prescribe(statements, &site, sizes(&site)) {
                    Prescription::Unfit => {}
                    Prescription::Sizes(sizes) => cures.push(Cure { sizes, ..cure }),
                    Prescription::Unsafe(rule) => {
                        cures.push(Cure { obstacle: Some(rule.objection().into()), ..cure })
                    }
                    Prescription::Impossible(reason) => {
                        ruled_out.push(Cure { obstacle: Some(reason), ..cure })
                    }
                },
            }
        }
    }
    cures.extend(ruled_out);
    cures
}

/// What becomes of the edits of a remedy in one design.
enum Prescription {
    /// They would change nothing.
    Unfit,
    Sizes(Vec<Size>),
    /// Each size breaks a rule. This is the rule that the first one breaks.
    Unsafe(rules::Rule),
    /// The product lacks the setting, as this sentence says.
    Impossible(String),
}

fn prescribe(statements: &[&str], site: &Site, wanted: Sizes) -> Prescription {
    let tree = site.survey.tree;
    let mut sizes: Vec<Size> = Vec::new();
    let (mut broken, mut impossible) = (None, None);

    for edits in wanted {
        let Some(Some(first)) = edits.first() else { continue };
        if nearest(tree, first).is_none() {
            impossible = impossible.or(obstacle(tree, first));
            continue;
        }
        let size = complete(site.survey, edits);
        let Ok(edited) = edit::apply(statements, &size.edits) else { continue };
        match rules::check(site, &size.edits, &edited) {
            Err(rule) => broken = broken.or(Some(rule)),
            Ok(()) if sizes.contains(&size) => {}
            Ok(()) => sizes.push(size),
        }
    }

    if !sizes.is_empty() {
        return Prescription::Sizes(sizes);
    }
    let refusal = broken.map(Prescription::Unsafe).or(impossible.map(Prescription::Impossible));
    refusal.unwrap_or(Prescription::Unfit)
}

/// Keeps the edits within what the products allow, and adds idempotency keys wherever calls are newly repeated.
fn complete(survey: &Survey, wanted: Edits) -> Size {
    let possible = |edit: Edit| nearest(survey.tree, &edit);
    let wanted: Vec<Edit> = wanted.into_iter().flatten().filter_map(possible).collect();
    let keys: Edits = wanted.iter().filter_map(|edit| keys_for(survey, edit)).flatten().collect();

    let edits = distinct_by(wanted.into_iter().chain(keys.into_iter().flatten()), Edit::overlaps);
    Size {
        real_settings: configuration(survey.tree, &edits),
        resources: edits.iter().filter_map(|edit| resource(survey, edit)).collect(),
        edits,
    }
}

/// The keys without which an edit would repeat effects, whether or not a promise is about them.
fn keys_for(survey: &Survey, edit: &Edit) -> Option<Edits> {
    let (from, to, setting) = edit.of_edge()?;
    let link = survey.link(from, to).filter(|link| !link.is_delivery())?;
    let repeats = match setting.key.as_str() {
        key_name::RETRIES => {
            setting.value.parse().is_ok_and(|retries: u64| retries > link.retries())
        }
        key_name::TIMEOUT => link.retries() > 0,
        key_name::HEDGE | key_name::RETRY_ON => true,
        _ => false,
    };
    repeats.then(|| survey.keys(link))
}

/// What an edit adds, other than replicas.
fn resource(survey: &Survey, edit: &Edit) -> Option<String> {
    let Effect::Set(target, setting) = &edit.effect else { return None };
    let key = setting.key.as_str();
    let (noun, each) = match key {
        key_name::WORKERS => (key, "each node of "),
        key_name::POOL | key_name::MAX_CONNECTIONS => ("connections", "each node of "),
        key_name::SIZE => ("entries", "each node of "),
        key_name::SHARDS | key_name::PARTITIONS => (key, ""),
        _ => return None,
    };
    let (settings, place) = match target {
        Target::Edge { from, to } => {
            (&survey.link(from, to)?.settings, format!("from {each}{from} to {to}"))
        }
        Target::Block(_, name) => (&survey.part(name)?.block.settings, format!("for {each}{name}")),
        Target::Operation(_) => return None,
    };
    let Value::Number(before) = settings.value(key)? else { return None };
    let before = before.unsigned_abs();
    let after: u64 = setting.value.parse().ok()?;
    (after > before)
        .then(|| format!("{} {noun} instead of {} {place}", number(after), number(before)))
}
