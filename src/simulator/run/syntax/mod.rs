//! The syntax of actions in scenarios.
//!
//! [`parse`] reads the output of [`write()`] and some alternative forms. Times and the meaning of
//! inputs are handled elsewhere.

mod fold;
mod groups;
mod links;
mod regroup;
mod spelling;
mod tokens;

pub use fold::write_partition;
pub use groups::Groups;
pub use links::{NO_SETTING, parse_change, write_change};
pub use regroup::Regrouping;
pub use spelling::{
    joins, nearest, plain, quoted, refused, shown, unknown, unknown_name_error, visible,
};
pub use tokens::{SyntaxError, Token, Tokens};

use kernel::action::{Action, Link};
use kernel::clock::ClockChange;
use kernel::ids::{MessageId, Names, NodeId};
use kernel::time::Duration;
use pattern::declare::TimerKind;

/// The first words of all actions.
pub const VERBS: [&str; 20] = [
    "crash",
    "restart",
    "pause",
    "resume",
    "partition",
    "cut",
    "heal",
    "link",
    "drop",
    "delay",
    "input",
    "slow",
    "clock",
    "wipe",
    "duplicate",
    "deliver",
    "fire",
    "clog",
    "unclog",
    "swizzle",
];

/// The maximum length of an input's text in characters.
pub const INPUT_CHARS: usize = 100;

/// The maximum delay that can be added to a message.
pub const LONGEST_DELAY: Duration = Duration::secs(600);

/// The maximum processing time of a slow node for an event.
pub const SLOWEST: Duration = Duration::secs(60);

/// The maximum length of a swizzle.
pub const LONGEST_SWIZZLE: Duration = Duration::secs(600);

/// The names that actions can use.
#[derive(Clone, Copy)]
pub struct Declarations<'a> {
    /// The names of the nodes.
    pub names: &'a Names,
    /// The kinds of timers.
    pub timers: &'static [TimerKind],
    /// Checks an input to a node; the error says what is wrong.
    pub check_input: &'a dyn Fn(NodeId, &str) -> Result<(), String>,
}

/// Writes an action: `partition n0 n1 | n2 n3 n4`.
pub fn write(action: &Action, names: &Names) -> String {
    let on_nodes = |verb: &str, nodes: &[NodeId]| format!("{verb} {}", write_nodes(nodes, names));
    let on_links = |verb: &str, links: &[Link]| format!("{verb} {}", write_links(links, names));
    let on_message = |verb: &str, id: MessageId| format!("{verb} {}", write_message(id, names));
    match action {
        Action::Crash(nodes) => on_nodes("crash", nodes),
        Action::Restart(nodes) => on_nodes("restart", nodes),
        Action::Pause(nodes) => on_nodes("pause", nodes),
        Action::Resume(nodes) => on_nodes("resume", nodes),
        Action::Partition(groups) => {
            let groups: Vec<String> =
                groups.iter().map(|group| write_nodes(group, names)).collect();
            format!("partition {}", groups.join(" | "))
        }
        Action::Cut(links) => on_links("cut", links),
        Action::Heal(links) if links.is_empty() => "heal".into(),
        Action::Heal(links) => on_links("heal", links),
        Action::Shape(link, change) => {
            format!("link {} {}", write_link(*link, names), write_change(change))
        }
        Action::Drop(message) => on_message("drop", *message),
        Action::Delay(message, by) => format!("{} by {by}", on_message("delay", *message)),
        Action::Input(node, text) => format!("input {} {text}", names.of(*node)),
        Action::Slow(nodes, by) => format!("{} by {by}", on_nodes("slow", nodes)),
        Action::Clock(node, change) => write_clock(*node, change, names),
        Action::Wipe(nodes) => on_nodes("wipe", nodes),
        Action::Duplicate(message) => on_message("duplicate", *message),
        Action::Deliver(message) => on_message("deliver", *message),
        Action::Fire(node, timer) => format!("fire {} {}", names.of(*node), kebab(timer)),
        Action::Clog(nodes) => on_nodes("clog", nodes),
        Action::Unclog(nodes) => on_nodes("unclog", nodes),
        Action::Swizzle(nodes, over) => format!("{} over {over}", on_nodes("swizzle", nodes)),
    }
}

/// Parses an action up to the end of the line.
pub fn parse(words: &mut Tokens, lexicon: &Declarations) -> Result<Action, SyntaxError> {
    parse_with(words, lexicon, &Groups::none(lexicon.names))
}

/// The same with groups in lists of nodes.
fn parse_with(
    words: &mut Tokens,
    lexicon: &Declarations,
    groups: &Groups,
) -> Result<Action, SyntaxError> {
    let names = lexicon.names;
    let verb = words.word("an action, like crash or partition")?;
    let action = match verb.text {
        "crash" => Action::Crash(nodes(words, groups)?),
        "restart" => Action::Restart(nodes(words, groups)?),
        "pause" => Action::Pause(nodes(words, groups)?),
        "resume" => Action::Resume(nodes(words, groups)?),
        "partition" => Action::Partition(sides(words, groups, verb)?),
        "cut" => {
            let first = link(words.word("a link like n0-n1 or n0>n1")?, names)?;
            Action::Cut(links(words, names, vec![first])?)
        }
        "heal" => Action::Heal(links(words, names, Vec::new())?),
        "link" => {
            let link = link(words.word("a link like n0-n1 or n0>n1")?, names)?;
            if words.is_empty() {
                return Err(words.mistake(NO_SETTING));
            }
            Action::Shape(link, parse_change(words)?)
        }
        "drop" => Action::Drop(message(words, names)?),
        "delay" => {
            let message = message(words, names)?;
            let limit = (LONGEST_DELAY, "A message is delayed by");
            Action::Delay(message, after(words, "by", "like by 50ms", limit)?)
        }
        "input" => input(words, lexicon)?,
        "slow" => {
            let nodes = nodes_until(words, groups, "by")?;
            let limit = (SLOWEST, "A slow node takes");
            Action::Slow(nodes, after(words, "by", "like by 5ms", limit)?)
        }
        "clock" => clock(words, names)?,
        "wipe" => Action::Wipe(nodes(words, groups)?),
        "duplicate" => Action::Duplicate(message(words, names)?),
        "deliver" => Action::Deliver(message(words, names)?),
        "fire" => fire(words, lexicon)?,
        "clog" => Action::Clog(nodes(words, groups)?),
        "unclog" => Action::Unclog(nodes(words, groups)?),
        "swizzle" => {
            let nodes = nodes_until(words, groups, "over")?;
            let limit = (LONGEST_SWIZZLE, "A swizzle takes");
            Action::Swizzle(nodes, after(words, "over", "like over 2s", limit)?)
        }
        _ => return Err(unknown(verb, "action", VERBS)),
    };
    words.end()?;
    Ok(action)
}

/// Writes the name of a message: `n0>n1#17`, or `n0>n1#17+1` for its first copy.
pub fn write_message(id: MessageId, names: &Names) -> String {
    let (from, to) = (names.of(id.from), names.of(id.to));
    match id.copy {
        0 => format!("{from}>{to}#{}", id.nth),
        copy => format!("{from}>{to}#{}+{copy}", id.nth),
    }
}

/// Writes the name of a link: `n0-n1` for both directions, `n0>n1` for one.
pub fn write_link(link: Link, names: &Names) -> String {
    let (from, to) = (names.of(link.from), names.of(link.to));
    if !link.both {
        return format!("{from}>{to}");
    }
    let written = format!("{from}-{to}");
    let ends = joined(Token { text: &written, at: 0 }, names);
    let is_clear = ends.is_some_and(|(a, b)| (a.text, b.text) == (from, to));
    if is_clear { written } else { format!("{to}-{from}") }
}

/// The ends of a link like `n0-n1`. Names can have hyphens too: `pay-service-bank`.
fn joined<'a>(word: Token<'a>, names: &Names) -> Option<(Token<'a>, Token<'a>)> {
    let exists = |name: &Token| names.find(name.text).is_some();
    word.splits('-').find(|(from, to)| exists(from) && exists(to)).or_else(|| word.split('-'))
}

/// Parses the name of a node.
pub fn node(word: Token, names: &Names) -> Result<NodeId, SyntaxError> {
    names.find(word.text).ok_or_else(|| spelling::unknown_node(word, names))
}

/// The minimum number of consecutive nodes that are written as a range. Shorter lists were always
/// written in full, and must stay the same.
const RANGE: usize = 10;

fn write_nodes(nodes: &[NodeId], names: &Names) -> String {
    let mut text = String::new();
    let is_next = |a: &NodeId, b: &NodeId| {
        a.index() + 1 == b.index() && spelling::follows(names.of(*a), names.of(*b))
    };
    for row in nodes.chunk_by(is_next) {
        let ends = [row[0], row[row.len() - 1]];
        let (nodes, between) = if row.len() < RANGE { (row, " ") } else { (&ends[..], "..") };
        for (nth, id) in nodes.iter().enumerate() {
            if !text.is_empty() {
                text.push_str(if nth == 0 { " " } else { between });
            }
            text.push_str(names.of(*id));
        }
    }
    text
}

/// Whether the names of two nodes differ only in their numbers, so that they have the same role.
fn alike(a: NodeId, b: NodeId, names: &Names) -> bool {
    spelling::letters(names.of(a)) == spelling::letters(names.of(b))
}

fn write_links(links: &[Link], names: &Names) -> String {
    links.iter().map(|link| write_link(*link, names)).collect::<Vec<_>>().join(" ")
}

/// A name as one word: `election-timeout` for the election timeout.
pub fn kebab(name: &str) -> String {
    let part = |c: char| if c == ' ' { '-' } else { c.to_ascii_lowercase() };
    name.chars().map(part).collect()
}

fn write_clock(node: NodeId, change: &ClockChange, names: &Names) -> String {
    let offset = change.offset.map(|offset| format!(" offset={offset}"));
    let drift = change.drift.map(|drift| format!(" drift={drift}"));
    let (offset, drift) = (offset.unwrap_or_default(), drift.unwrap_or_default());
    format!("clock {}{offset}{drift}", names.of(node))
}

fn nodes(words: &mut Tokens, groups: &Groups) -> Result<Vec<NodeId>, SyntaxError> {
    nodes_until(words, groups, "")
}

/// Parses at least one node, up to a keyword or the end of the line.
fn nodes_until(
    words: &mut Tokens,
    groups: &Groups,
    keyword: &str,
) -> Result<Vec<NodeId>, SyntaxError> {
    let mut nodes = Vec::new();
    let mut named = vec![false; groups.names.0.len()];
    let more = |words: &Tokens| {
        let mut ahead = words.clone();
        let Ok(next) = ahead.word("") else { return false };
        // A node can be named like the keyword, which then follows later.
        let mut later = std::iter::from_fn(|| ahead.word("").ok());
        next.text != keyword || groups.knows(keyword) && later.any(|word| word.text == keyword)
    };
    while nodes.is_empty() || more(words) {
        let word = words.word("a node, like n0")?;
        several(word, words, groups, &mut named, &mut nodes)?;
    }
    Ok(nodes)
}

/// Parses a node, a group, or a range of nodes with one role like `n3..n20`, which begins with `word`.
/// `named` marks the nodes that were named before.
fn several(
    word: Token,
    words: &mut Tokens,
    groups: &Groups,
    named: &mut [bool],
    nodes: &mut Vec<NodeId>,
) -> Result<(), SyntaxError> {
    let names = groups.names;
    let new = match word.text.split_once("..") {
        None => groups.resolve(word, words)?,
        Some((first, last)) => {
            let at = word.at + first.len() + 2;
            let ends = [Token { text: first, at: word.at }, Token { text: last, at }];
            let [first, last] = ends.map(|end| node(end, names));
            let (first, last) = (first?, last?);
            let range: Vec<NodeId> = (first.0..=last.0).map(NodeId).collect();
            if range.is_empty() || !range.iter().all(|id| alike(first, *id, names)) {
                let message =
                    "A range needs nodes of one role and the lower number first, like n3..n20";
                return Err(word.mistake(message));
            }
            range
        }
    };
    for id in new {
        if std::mem::replace(&mut named[id.index()], true) {
            return Err(word.mistake(format!("{} is listed twice", quoted(names.of(id)))));
        }
        nodes.push(id);
    }
    Ok(())
}

/// Parses `n0 n1 | n2 n3 n4`. A single side is refused, because it would separate nothing.
fn sides(
    words: &mut Tokens,
    groups: &Groups,
    verb: Token,
) -> Result<Vec<Vec<NodeId>>, SyntaxError> {
    let mut sides = vec![Vec::new()];
    let mut named = vec![false; groups.names.0.len()];
    while !words.is_empty() {
        let word = words.word("a node")?;
        if word.text == "|" {
            if sides.last().is_some_and(Vec::is_empty) {
                return Err(word.mistake("There is no node in the group before this bar"));
            }
            sides.push(Vec::new());
            continue;
        }
        let side = sides.last_mut().expect("there is always a last side");
        several(word, words, groups, &mut named, side)?;
    }
    if sides.last().is_some_and(Vec::is_empty) {
        return Err(words.mistake("Expected a node here"));
    }
    if sides.len() < 2 {
        let example = "A partition needs two groups or more, like partition n0 n1 | n2";
        return Err(verb.mistake(example));
    }
    Ok(sides)
}

fn links(
    words: &mut Tokens,
    names: &Names,
    mut links: Vec<Link>,
) -> Result<Vec<Link>, SyntaxError> {
    while !words.is_empty() {
        let word = words.word("a link")?;
        push_once(&mut links, link(word, names)?, word)?;
    }
    Ok(links)
}

fn push_once<T: PartialEq>(list: &mut Vec<T>, item: T, word: Token) -> Result<(), SyntaxError> {
    if list.contains(&item) {
        return Err(word.mistake(format!("{} is listed twice", word.quoted())));
    }
    list.push(item);
    Ok(())
}

fn link(word: Token, names: &Names) -> Result<Link, SyntaxError> {
    let bad = || word.mistake(format!("{} is not a link: write n0-n1 or n0>n1", word.quoted()));
    let (from, to, both) = match (word.split('>'), joined(word, names)) {
        (Some((from, to)), _) => (from, to, false),
        (None, Some((from, to))) => (from, to, true),
        (None, None) => return Err(bad()),
    };
    let (from, to) = (node(from, names)?, node(to, names)?);
    if from == to {
        return Err(word.mistake("A link joins two different nodes"));
    }
    Ok(Link { from, to, both })
}

fn message(words: &mut Tokens, names: &Names) -> Result<MessageId, SyntaxError> {
    let word = words.word("a message, like n0>n1#17")?;
    let bad = || word.mistake(format!("{} is not a message: write n0>n1#17", word.quoted()));
    let (ends, number) = word.split('#').ok_or_else(bad)?;
    let (from, to) = ends.split('>').ok_or_else(bad)?;
    let (nth, copy) = match number.split('+') {
        Some((nth, copy)) => (nth.text, copy.text),
        None => (number.text, ""),
    };
    let digits = |text: &str| !text.starts_with(['0', '+']);
    let nth = nth.parse().ok().filter(|_| digits(nth)).ok_or_else(bad)?;
    let copy = match copy {
        "" if number.text.ends_with('+') => return Err(bad()),
        "" => 0,
        copy => copy.parse().ok().filter(|_| digits(copy)).ok_or_else(bad)?,
    };
    Ok(MessageId { from: node(from, names)?, to: node(to, names)?, nth, copy })
}

/// Parses a keyword and a time up to a limit: `by 50ms`.
fn after(
    words: &mut Tokens,
    keyword: &str,
    example: &str,
    (longest, sentence): (Duration, &str),
) -> Result<Duration, SyntaxError> {
    let wanted = format!("{keyword} and a time, {example}");
    let word = words.word(&wanted)?;
    if word.text != keyword {
        return Err(word.mistake(format!("Expected {wanted} here")));
    }
    let word = words.word(&format!("a time, {example}"))?;
    let span: Duration = word.parse()?;
    if span > longest {
        return Err(word.mistake(format!("{sentence} at most {longest}")));
    }
    Ok(span)
}

fn clock(words: &mut Tokens, names: &Names) -> Result<Action, SyntaxError> {
    const WANTED: &str = "offset= or drift=";
    let id = node(words.word("a node, like n0")?, names)?;
    let mut change = ClockChange::default();
    while change == ClockChange::default() || !words.is_empty() {
        let word = words.word(WANTED)?;
        let (key, value) = word.split('=').ok_or_else(|| {
            word.mistake(format!("Expected a change like offset=+50ms, not {}", word.quoted()))
        })?;
        let before = match key.text {
            "offset" => change.offset.replace(value.parse()?).is_some(),
            "drift" => change.drift.replace(value.parse()?).is_some(),
            _ => return Err(unknown(key, "change of a clock", ["offset", "drift"])),
        };
        if before {
            return Err(key.mistake(format!("{} is set twice", key.quoted())));
        }
    }
    Ok(Action::Clock(id, change))
}

fn fire(words: &mut Tokens, lexicon: &Declarations) -> Result<Action, SyntaxError> {
    let id = node(words.word("a node, like n0")?, lexicon.names)?;
    let word = words.word("a timer, like election-timeout")?;
    let kind = lexicon.timers.iter().find(|kind| kebab(kind.name) == word.text);
    if let Some(kind) = kind {
        return Ok(Action::Fire(id, kind.name));
    }
    let known: Vec<String> = lexicon.timers.iter().map(|kind| kebab(kind.name)).collect();
    Err(unknown(word, "timer", known.iter().map(String::as_str)))
}

fn input(words: &mut Tokens, lexicon: &Declarations) -> Result<Action, SyntaxError> {
    let to = node(words.word("a node, like n0")?, lexicon.names)?;
    let (at, text) = words.text("an input for the node", INPUT_CHARS)?;
    (lexicon.check_input)(to, &text).map_err(|message| SyntaxError { at, message })?;
    Ok(Action::Input(to, text))
}

#[cfg(test)]
mod tests;
