//! Reads the file of a profile.

use pattern::telemetry::Reason;

use super::{Control, Figure, Freedom, OWN, Profile, Recipe, Scope, Section, Sign, Trigger};
use crate::text::settings::{Setting, Spec, Syntax};
use crate::text::tree::{Kind, Position};
use crate::text::{tables, values};

/// The error quotes the first wrong line.
pub fn read(name: &'static str, text: &'static str) -> Result<Profile, String> {
    let mut profile = Profile { name, ..Profile::default() };
    let mut scopes: Vec<Scope> = Vec::new();

    let (text, listed) = text.split_once("\n[controls]\n").unwrap_or((text, ""));
    let mut source = "";
    for line in content(listed) {
        match line.strip_prefix("source ") {
            Some(next) => source = next,
            None => profile
                .controls
                .extend(controls(line, source).ok_or_else(|| format!("Unknown control: {line}"))?),
        }
    }

    for line in content(text) {
        let wrong = |problem: &str| format!("{problem}: {line}");
        if let Some(headings) = line.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
            let named: Option<_> = headings.split(", ").map(scope).collect();
            scopes = named.ok_or_else(|| wrong("Unknown heading"))?;
            for &scope in &scopes {
                if profile.sections.iter().all(|section| section.scope != scope) {
                    profile.sections.push(Section { scope, figures: Vec::new() });
                }
            }
        } else if scopes.is_empty() {
            match line.split_once(' ') {
                Some(("product", product)) => profile.product = product,
                Some(("aliases", aliases)) => profile.aliases.extend(aliases.split(' ')),
                Some(("about", about)) => profile.about = about,
                Some(("differs", rest)) => match rest.split_once(" | ") {
                    Some((difference, condition)) => {
                        profile.differences.push(difference);
                        profile.triggers.extend(
                            triggers(difference, condition)
                                .ok_or_else(|| wrong("Unknown condition"))?,
                        );
                    }
                    None => profile.differences.push(rest),
                },
                _ => return Err(wrong("Unknown field")),
            }
        } else {
            for section in
                profile.sections.iter_mut().filter(|section| scopes.contains(&section.scope))
            {
                section
                    .figures
                    .push(figure(section.scope, line).map_err(|problem| wrong(&problem))?);
            }
        }
    }
    Ok(profile)
}

fn content(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// Reads ``scope, scope: key key=value | freedom least..most | Refusal. | set name | `line` | apply how | caveat Text. |
/// writes Refusal.``. All after the freedom is optional, but a line needs both `apply` and `caveat`.
fn controls(line: &'static str, source: &'static str) -> Option<Vec<Control>> {
    let mut fields = line.split(" | ");
    let (headings, settings) = fields.next()?.split_once(": ")?;
    let mut words = fields.next()?.split(' ');
    let word = words.next()?;
    let freedom = *Freedom::ALL.iter().find(|freedom| freedom.word() == word)?;
    let range = words.next();

    let (mut refusal, mut refusal_for_writes) = ("", "");
    let (mut name, mut apply, mut caveat) = ("", "", "");
    let mut lines = Vec::new();
    for field in fields {
        match field.split_once(' ') {
            _ if field.starts_with('`') => lines.push(field.trim_matches('`')),
            // Configuration must not get past the trials inside a sentence.
            _ if field.contains('`') => return None,
            Some(("set", text)) => name = text,
            Some(("apply", text)) => apply = text,
            Some(("caveat", text)) => caveat = text,
            Some(("writes", text)) => refusal_for_writes = text,
            _ => refusal = field,
        }
    }
    if !lines.is_empty() && (apply.is_empty() || caveat.is_empty()) {
        return None;
    }

    let mut controls = Vec::new();
    for heading in headings.split(", ") {
        let scope = scope(heading)?;
        for (key, value) in settings.split(' ').map(key_and_value) {
            let spec = table(scope).iter().find(|spec| spec.about.key == key)?;
            let end = |text: &str| (!text.is_empty()).then(|| spec.parse(text)).transpose().ok();
            let bounds = match range {
                Some(range) => {
                    let (least, most) = range.split_once("..")?;
                    Some([end(least)?, end(most)?])
                }
                None => None,
            };
            controls.push(Control {
                scope,
                spec,
                value,
                freedom,
                bounds,
                refusal,
                refusal_for_writes,
                name,
                caveat,
                recipe: (!lines.is_empty()).then(|| Recipe { lines: lines.clone(), apply }),
                source,
            });
        }
    }
    Some(controls)
}

/// Reads `scope, scope: key key=value | sign`. The settings are optional.
fn triggers(difference: &'static str, condition: &'static str) -> Option<Vec<Trigger>> {
    let (subject, sign) = condition.split_once(" | ")?;
    let (headings, settings) = subject.split_once(": ").unwrap_or((subject, ""));
    let sign = match sign {
        "used" => Sign::Used,
        "retried" => Sign::Retried,
        "unreachable" => Sign::Unreachable,
        "stopped" => Sign::Stopped,
        "faulty" => Sign::Faulty,
        "ordered" => Sign::Ordered,
        word => Sign::Failed(*Reason::ALL.iter().find(|reason| reason.word() == word)?),
    };

    let trigger = |heading| {
        let scope = scope(heading)?;
        let settings: Vec<_> = settings.split_whitespace().map(key_and_value).collect();
        let are_known = settings.iter().all(|(key, value)| {
            let spec = table(scope).iter().find(|spec| spec.about.key == *key);
            spec.is_some_and(|spec| {
                value.is_none_or(|value| value == OWN || spec.parse(value).is_ok())
            })
        });
        are_known.then_some(Trigger { difference, scope, settings, sign })
    };
    headings.split(", ").map(trigger).collect()
}

fn key_and_value(setting: &str) -> (&str, Option<&str>) {
    setting.split_once('=').map_or((setting, None), |(key, value)| (key, Some(value)))
}

fn table(scope: Scope) -> &'static [Spec] {
    match scope {
        Scope::Block(kind) => tables::of(kind),
        Scope::Operation => tables::OPERATION,
        Scope::EdgeIn | Scope::EdgeOut | Scope::Edge => tables::EDGE,
    }
}

fn scope(heading: &str) -> Option<Scope> {
    let others = [Scope::Operation, Scope::EdgeIn, Scope::EdgeOut, Scope::Edge];
    Kind::of(heading)
        .map(Scope::Block)
        .or(others.into_iter().find(|scope| scope.heading() == heading))
}

/// Reads `key=value | source`.
fn figure(scope: Scope, line: &'static str) -> Result<Figure, String> {
    let (setting, source) = line.split_once(" | ").ok_or("No source")?;
    let (key, value) = setting.split_once('=').unwrap_or((setting, ""));

    // A profile cannot name another, because all are read at once.
    let spec = values::lookup(table(scope), key.trim())
        .filter(|spec| !matches!(spec.syntax, Syntax::Products(_)));
    let spec = spec.ok_or("Unknown setting")?;
    let value = spec.parse(value.trim()).map_err(|error| error.message.to_string())?;
    Ok(Figure {
        setting: Setting { spec, value, position: Position::default() },
        source: source.trim(),
    })
}
