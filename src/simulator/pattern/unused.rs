//! Settings that have no effect in some modes of a pattern, and the warnings for a scenario that changes them there.

use crate::dyn_pattern::DynPattern;
use crate::value::Value;

/// Parameters and safeguards that have no effect in a mode: see [`Pattern::UNUSED`](crate::Pattern::UNUSED).
///
/// ```
/// # use faultline_pattern::unused::Unused;
/// const UNUSED: &[Unused] = &[
///     Unused::with("trip", &["consecutive"]).params(&["window", "rate"]),
///     Unused::with_zero("replicas").params(&["failover"]).safeguards(&["token-gap"]),
/// ];
/// ```
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Unused {
    /// The key of the parameter that selects the mode.
    pub selector: Option<&'static str>,
    mode: Mode,
    /// The safeguard that has to be on as well.
    guard: Option<&'static str>,
    /// The keys of the parameters.
    pub params: &'static [&'static str],
    /// The ids of the safeguards.
    pub safeguards: &'static [&'static str],
}

/// Some values of a parameter.
#[derive(Clone, Copy, Debug)]
enum Mode {
    OneOf(&'static [&'static str]),
    NoneOf(&'static [&'static str]),
    Number(u64),
    Positive,
}

impl Unused {
    /// With any parameters.
    pub const ALWAYS: Unused = Unused {
        selector: None,
        mode: Mode::NoneOf(&[]),
        guard: None,
        params: &[],
        safeguards: &[],
    };

    const fn new(selector: &'static str, mode: Mode) -> Unused {
        Unused { selector: Some(selector), mode, ..Unused::ALWAYS }
    }

    /// While a parameter is one of these words.
    pub const fn with(selector: &'static str, words: &'static [&'static str]) -> Unused {
        Unused::new(selector, Mode::OneOf(words))
    }

    /// While it is none of them.
    pub const fn unless(selector: &'static str, words: &'static [&'static str]) -> Unused {
        Unused::new(selector, Mode::NoneOf(words))
    }

    /// While a count, a time or a share is zero.
    pub const fn with_zero(selector: &'static str) -> Unused {
        Unused::new(selector, Mode::Number(0))
    }

    /// While a count is one.
    pub const fn with_one(selector: &'static str) -> Unused {
        Unused::new(selector, Mode::Number(1))
    }

    /// While a count, a time or a share is not zero.
    pub const fn unless_zero(selector: &'static str) -> Unused {
        Unused::new(selector, Mode::Positive)
    }

    /// Only while this safeguard is on.
    pub const fn while_on(self, safeguard: &'static str) -> Unused {
        Unused { guard: Some(safeguard), ..self }
    }

    /// These parameters have no effect then.
    pub const fn params(self, params: &'static [&'static str]) -> Unused {
        Unused { params, ..self }
    }

    /// These safeguards have no effect then.
    pub const fn safeguards(self, safeguards: &'static [&'static str]) -> Unused {
        Unused { safeguards, ..self }
    }

    /// Whether this value of the selector is in the mode.
    pub fn applies(&self, value: Value) -> bool {
        let number = match value {
            Value::Count(count) => count,
            Value::Span(span) | Value::Range(_, span) => span.0,
            Value::Share(share) => share.0.into(),
            Value::Choice(word) => {
                return match self.mode {
                    Mode::OneOf(words) => words.contains(&word),
                    Mode::NoneOf(words) => !words.contains(&word),
                    Mode::Number(_) | Mode::Positive => false,
                };
            }
        };
        match self.mode {
            Mode::Number(wanted) => number == wanted,
            Mode::Positive => number > 0,
            Mode::OneOf(_) | Mode::NoneOf(_) => false,
        }
    }
}

/// A sentence for each of these parameters, and of these safeguards that are off, that has no effect on a pattern
/// that is set up with them.
pub fn warnings(
    pattern: &mut dyn DynPattern,
    params: &[(&'static str, Value)],
    without: &[&'static str],
) -> Vec<String> {
    let mut mode_without = |is_listed: &dyn Fn(&Unused) -> bool| {
        pattern.unused().iter().filter(|unused| is_listed(unused)).find_map(|unused| {
            if unused.guard.is_some_and(|guard| without.contains(&guard)) {
                return None;
            }
            let Some(selector) = unused.selector else {
                return Some(format!("the safeguard {}", unused.guard?));
            };
            let value = value_of(pattern, selector)?;
            unused.applies(value).then(|| format!("{selector}={value}"))
        })
    };

    let mut warnings = Vec::new();
    for (key, value) in params {
        if let Some(mode) = mode_without(&|unused| unused.params.contains(key)) {
            warnings.push(format!("{key}={value} has no effect with {mode}"));
        }
    }
    for id in without {
        if let Some(mode) = mode_without(&|unused| unused.safeguards.contains(id)) {
            warnings.push(format!("“without {id}” has no effect with {mode}"));
        }
    }
    warnings
}

fn value_of(pattern: &mut dyn DynPattern, key: &str) -> Option<Value> {
    let index = (0..)
        .map_while(|index| Some(pattern.param(index)?.0.key))
        .position(|known| known == key)?;
    pattern.param(index).map(|(param, field)| field.get(param.kind))
}
