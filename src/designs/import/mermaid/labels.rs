//! What labels say besides kinds: a node's name and its replicas, and an arrow's events and retries.

use kernel::time::Duration;
use language::keys;

use super::sketch::Node;
use crate::graph::{Meaning, Policy, Setting};
use crate::names::{has_word_prefix, one_line, split};
use crate::words::has_word;

/// How often a call is retried, unless its label has a number.
pub const RETRIES: u16 = 2;
/// The most retries that a label gives.
pub const MAX_RETRIES: u16 = 10;
/// The most events of one label.
const MAX_EVENTS: usize = 8;

/// A node's label without a C4 type before its title or a port after it. An id tells it from its namesakes.
pub fn name(node: &Node, has_namesake: bool) -> String {
    let mut title = node.title();
    let rest = node.label.strip_prefix(title).unwrap_or_default();
    if let Some((kind, name)) = title.split_once(": ")
        && ["Container", "Component", "System", "External", "Person"].contains(&kind)
    {
        title = name;
    }
    if let Some((name, port)) =
        [" :", " Port ", " port "].iter().find_map(|it| title.rsplit_once(it))
        && port.parse::<u16>().is_ok_and(|it| it >= 80)
        && !has_namesake
    {
        title = name.trim_end();
    }
    let is_telling = node.id.len() > 2 && node.id != title && !node.id.contains(char::is_numeric);
    match has_namesake && is_telling {
        true if split(&node.id).concat().contains(&split(title).concat()) && title.is_ascii() => {
            format!("{}{rest}", node.id)
        }
        true => format!("{title} ({}){rest}", node.id),
        false if node.label.is_empty() => String::new(),
        false => format!("{title}{rest}"),
    }
}

/// The number of replicas that a node's texts give, as `3 nodes`, `replicas: 3` or `×3`, and the text.
pub fn replicas(node: &Node) -> Option<(u16, &str)> {
    const UNITS: &str =
        "replica instance node pod broker nodo instancia knoten instanzen noeud узла узлов реплики";
    node.label.lines().chain(node.clues.iter().map(|it| &*it.1)).find_map(|text| {
        let words = split(&text.replace('×', " x"));
        let count = words.iter().enumerate().find_map(|(at, word)| {
            let is_count = word.starts_with('x')
                || words.get(at + 1).is_some_and(|it| has_word(it, UNITS))
                || at > 0 && words[at - 1] == "replicas";
            // `x64` and `x86` are processors.
            word.trim_start_matches('x').parse().ok().filter(|it| is_count && (2..=30).contains(it))
        });
        Some((count?, text))
    })
}

/// The events that an arrow to a broker names, each with what the verb before it says:
/// `publishes order.placed/paid, consumes StockLow` has three.
pub fn events(label: &str) -> Vec<(Meaning, String)> {
    let (mut events, mut meaning) = (Vec::new(), None);
    let line = label.lines().next().unwrap_or_default();
    for token in
        line.split([' ', ',', ';']).map(|it| it.trim_matches(|c: char| !c.is_alphanumeric()))
    {
        let is_event =
            token.contains(['.', '_']) || !token.contains(['/', '-']) && split(token).len() > 1;
        if let (true, Some(meaning)) = (is_event, meaning) {
            let mut subject = "";
            for name in token.split('/') {
                let (own, verb) = name.rsplit_once('.').unwrap_or((subject, name));
                subject = own;
                events.push((meaning, format!("{subject} {verb}").trim().into()));
            }
        } else if token == "with" && !events.is_empty() {
            // The fields of the event follow.
            meaning = None;
        } else if has_word_prefix(token, "consum subscri listen") {
            meaning = Some(Meaning::Consumes);
        } else if has_word_prefix(token, "publi produce emit enqueu") {
            meaning = Some(Meaning::Sends);
        }
    }
    events.truncate(MAX_EVENTS);
    events
}

/// The time at the start of a text: `500ms`, `2.5 s`, `5 minutes`.
pub fn time(text: &str) -> Option<Duration> {
    const UNITS: [(&str, u64); 4] = [
        ("ms millisecond", 1_000),
        ("s sec second", 1_000_000),
        ("m min minute", 60_000_000),
        ("h hour", 3_600_000_000),
    ];
    let text = text.trim_start_matches([' ', ':', '=', '~', '(']);
    let (number, rest) = text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.')?);
    let unit = rest.trim_start().split(|c: char| !c.is_alphabetic()).next()?;
    let unit = UNITS.iter().find(|it| has_word(unit, it.0))?.1;
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits: u16 = [whole, fraction].concat().parse().ok()?;
    let time = u64::from(digits) * unit / 10_u64.checked_pow(fraction.len() as u32)?;
    (1_000..=36_000_000_000).contains(&time).then_some(Duration(time))
}

/// The period that a text gives, as `every 30s` or `every minute`.
pub fn period(text: &str) -> Option<Duration> {
    let text = text.to_lowercase();
    let rest = text.split_once("every ")?.1;
    time(rest)
        .or_else(|| time(&format!("1{rest}")).filter(|_| rest.starts_with(char::is_alphabetic)))
}

/// The timeout that a label gives, as `timeout: 2s` or `500 ms timeout`.
pub fn timeout(label: &str) -> Option<Duration> {
    let label = label.to_lowercase();
    let (before, after) = label.split_once("timeout")?;
    let last = before.rsplit([',', ';', '\n', '(']).next()?;
    let mut starts = last.match_indices(' ').map(|it| it.0).rev().take(3).chain([0]);
    time(after.trim_start().trim_start_matches("after").trim_start_matches("of"))
        .or_else(|| starts.find_map(|at| time(&last[at..])))
}

/// The number of repetitions in a text, and the word after it: `5 times`, `3x`, `max 3`.
pub fn count(text: &str) -> Option<(u16, String)> {
    const UNITS: &str = "time x retry retries tries attempt item iteration";
    const TIMES: &str = "ms s sec second min minute h hour";
    let words = split(text);
    words.iter().enumerate().find_map(|(at, word)| {
        let unit = words.get(at + 1).cloned().unwrap_or_default();
        let is_announced = at > 0 && has_word(&words[at - 1], "retry retries max");
        let is_count = unit.is_empty()
            || word.contains('x') && !word.ends_with("xx")
            || has_word(&unit, UNITS)
            || is_announced && !has_word(&unit, TIMES);
        let count = word.trim_matches('x').parse().ok()?;
        is_count.then_some((count, unit))
    })
}

/// How often a text lets a call be made again: `retry up to 5 times` says 5, and `5 attempts` says 4.
pub fn retries(text: &str) -> Option<u16> {
    // A larger number is a status, as in `retry on 503`.
    let (count, unit) = count(text).filter(|(count, _)| *count <= 100)?;
    let has_first = has_word(&unit, "attempt tries") || !has_word(text, "retry retries retried");
    Some(count.saturating_sub(has_first.into()))
}

/// The retries and the timeout that an arrow's label mentions, or a comment on the safeguards that are left to the user.
pub fn policy(label: &str) -> Policy {
    let mut policy =
        Policy { states_retries: has_word(label, "retry retries"), ..Policy::default() };
    let text = one_line(label, 60);
    if policy.states_retries && !has_word(label, "no without never") {
        let count = retries(label).filter(|count| *count <= MAX_RETRIES);
        policy.settings.push(Setting::new(keys::RETRIES, count.unwrap_or(RETRIES)));
        policy.states_retries = count.is_some();
        policy.why = format!("the arrow says “{text}”");
    }
    let timeout = timeout(label);
    if let Some(timeout) = timeout {
        policy.timeout = Some(timeout);
        policy.why = format!("the arrow says “{text}”");
    }
    let lost = match has_word(label, "breaker") {
        true => Some("circuit breaker"),
        false => (timeout.is_none() && has_word(label, "timeout")).then_some("timeout"),
    };
    if let Some(lost) = lost {
        policy.why = format!("guess: the arrow says “{text}”, but no {lost} is taken from it");
    }
    policy
}
