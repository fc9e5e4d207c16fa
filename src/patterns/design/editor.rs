//! Changes a design without writing it. Each change is made to the blueprint or to its canonical text, which
//! is then written and read again. So a change can do no more than a person who writes the design.

use pattern::editor::{Change, Editor, Form, Part, Promises, Setting, SettingKind, SettingSpec};

use crate::blueprint::{
    Act, AnswerTimes, Arrivals, Block, BlockKind, Blueprint, Edge, Target, WRITE,
};
use crate::connections::{connect, disconnect, remove, rename_operations};
use crate::delay::{Delay, Rate};
use crate::language::limits;
use crate::parse::parse;
use crate::print::{self, call};
use crate::settings::settings;
use kernel::dist::Latency;
use kernel::time::Duration;

pub static EDITOR: Editor = Editor {
    kinds: &[
        ("service", "works, and calls others"),
        ("store", "a database"),
        ("cache", "keeps answers"),
        ("broker", "delivers events"),
        ("external", "somebody else's"),
        ("load", "sends requests"),
    ],
    blank: "load users open 20/s\n  do api.ask\nservice api\n  on ask: work 5ms\nedge users>api timeout=2s\n",
    form,
    callable,
    promises,
    measured,
    change,
};

/// What a new operation does.
pub const WORK: Act = Act::Work(Delay::Latency(Latency::Fixed(Duration::millis(5))));
/// What an operation does that has lost all its steps.
pub const LITTLE: Act = Act::Work(Delay::Latency(Latency::Fixed(Duration::millis(1))));

fn read(lines: &[&str]) -> Result<Blueprint, String> {
    parse(lines).map_err(|mistake| mistake.message)
}

/// The canonical statements of a changed design, if it is valid.
fn written(lines: &[String]) -> Result<Vec<String>, String> {
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    read(&lines).map(|design| print::statements(&design))
}

fn measured(lines: &[&str]) -> Vec<(String, AnswerTimes)> {
    let blocks = read(lines).map(|design| design.blocks).unwrap_or_default();
    blocks.into_iter().filter_map(|block| Some((block.name, block.measured?))).collect()
}

fn change(lines: &[&str], change: &Change) -> Result<Vec<String>, String> {
    let mut design = read(lines)?;
    let find = |design: &Blueprint, name: &str| {
        let found = design.blocks.iter().position(|block| block.name == name);
        found.ok_or_else(|| format!("There is no block “{name}” any more"))
    };
    match change {
        Change::Add(kind, caller) => {
            let mut lines = print::statements(&design);
            lines.extend(new_block(&design, kind, caller.as_deref())?);
            design = read(&lines.iter().map(String::as_str).collect::<Vec<_>>())?;
            let new = design.blocks.len() - 1;
            if let Some(caller) = caller
                && !design.blocks[new].is_load()
            {
                let from = find(&design, caller)?;
                let mut connected = design.clone();
                // What the other block cannot call is not connected.
                if connect(&mut connected, from, new).is_ok() {
                    design = connected;
                }
            }
        }
        Change::Connect(from, to) => {
            let (from, to) = (find(&design, from)?, find(&design, to)?);
            connect(&mut design, from, to)?;
        }
        Change::Disconnect(from, to) => {
            let (from, to) = (find(&design, from)?, find(&design, to)?);
            disconnect(&mut design, from, to)?;
        }
        Change::Remove(name) => {
            let block = find(&design, name)?;
            remove(&mut design, block)?;
        }
        Change::Rename(name, new) => {
            let block = find(&design, name)?;
            let new = valid(new);
            // Services that receive the events of a broker have operations with its name.
            for operation in design.blocks.iter_mut().flat_map(|block| &mut block.operations) {
                if let Some((broker, event)) = operation.name.split_once('.')
                    && broker == name
                {
                    operation.name = format!("{new}.{event}");
                }
            }
            design.blocks[block].name = new;
        }
        Change::Load(percent) => {
            design.blocks.iter_mut().for_each(|block| multiply(block, *percent))
        }
        Change::Set { part, key, value, everywhere } => {
            let lines = print::statements(&design);
            return written(&set(&design, lines, part, (key, value), *everywhere)?);
        }
        Change::Operations(name, text) => {
            let mut lines = print::statements(&design);
            let at = declaration(&lines, name).ok_or("This block is gone")? + 1;
            let old = lines[at..].iter().take_while(|line| line.starts_with(' ')).count();
            let new = text.lines().map(str::trim).filter(|line| !line.is_empty());
            let new: Vec<String> = new.map(|line| format!("  {line}")).collect();
            let old: Vec<String> = lines.splice(at..at + old, new.iter().cloned()).collect();
            rename_operations(name, &old, &new, &mut lines);
            // Calls that are gone have no settings.
            let steps = lines.iter().filter(|line| !line.starts_with("edge "));
            let design = read(&steps.map(String::as_str).collect::<Vec<_>>())?;
            let name = |block: u8| &design.blocks[usize::from(block)].name;
            lines.retain(|line| {
                let ends = line.strip_prefix("edge ").and_then(|it| it.split(' ').next());
                let is = |it: &Edge| Some(&*format!("{}>{}", name(it.from), name(it.to))) == ends;
                ends.is_none() || design.edges.iter().any(is)
            });
            return written(&lines);
        }
        Change::Step(name, step) => {
            let mut lines = print::statements(&design);
            let at = declaration(&lines, name).ok_or("This block is gone")? + 1;
            match lines.get_mut(at).filter(|line| line.starts_with(' ')) {
                Some(operation) => *operation += &format!("; {step}"),
                None => lines.insert(at, format!("  on ask: {step}")),
            }
            return written(&lines);
        }
        Change::Promise(old, new) => {
            let mut lines = print::statements(&design);
            lines.retain(|line| line.strip_prefix("promise ") != Some(old));
            if !new.trim().is_empty() {
                lines.push(format!("promise {}", new.trim()));
            }
            return written(&lines);
        }
    }
    written(&print::statements(&design))
}

/// The statements of a new block.
fn new_block(design: &Blueprint, kind: &str, beside: Option<&str>) -> Result<Vec<String>, String> {
    let (name, rest) = match kind {
        "load" => ("users", " open 20/s"),
        "broker" => ("events", ""),
        "external" => ("partner", " latency=50ms~"),
        _ => (kind, ""),
    };
    let is_free = |name: &String| design.blocks.iter().all(|block| block.name != *name);
    let others = ('b'..='z').map(|letter| format!("{name}-{letter}"));
    let name = std::iter::once(name.to_string()).chain(others).find(is_free);
    let name = name.ok_or("There are too many blocks of this kind")?;
    let is_broker =
        |it: &Block| Some(&*it.name) == beside && matches!(it.kind, BlockKind::Broker(_));
    let is_broker = design.blocks.iter().any(is_broker);
    let mut lines = vec![format!("{kind} {name}{rest}")];
    match kind {
        // A service next to a broker receives its events.
        "service" if !is_broker => lines.push("  on ask: work 5ms".into()),
        "load" => {
            let callable = |(block, it): (usize, &Block)| {
                let operation = it.operations.iter().position(|it| !it.name.contains('.'))?;
                let takes = matches!(it.kind, BlockKind::Service);
                takes.then_some(Target { block: block as u8, operation: operation as u8, edge: 0 })
            };
            let blocks = || design.blocks.iter().enumerate();
            let wanted = blocks().filter(|(_, it)| Some(&*it.name) == beside).find_map(callable);
            let target = wanted.or_else(|| blocks().find_map(callable));
            let target = target.ok_or("A load needs a service that it can ask")?;
            lines.push(format!("  do {}", call(design, target)));
        }
        _ => {}
    }
    Ok(lines)
}

/// A name that designs allow, as similar as possible.
fn valid(name: &str) -> String {
    let allowed = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
    let name: String = name.trim().chars().map(allowed).take(limits::NAME).collect();
    name.trim_end_matches('-').into()
}

/// Multiplies the requests of a load by this many per cent.
fn multiply(block: &mut Block, percent: u32) {
    let BlockKind::Load(arrivals) = &mut block.kind else { return };
    let times = |number: u64| (number * u64::from(percent) / 100).max(1);
    match arrivals {
        Arrivals::Open(rate) => *rate = Rate(times(rate.0).min(Rate::MAX.0)),
        Arrivals::Every(span) => {
            *span = Duration((span.0 * 100 / u64::from(percent.max(1))).max(100))
        }
        Arrivals::Closed(users, _) => {
            *users = times(u64::from(*users)).min(limits::COUNT.into()) as u16;
        }
    }
}

/// The index of the statement that declares a block.
pub fn declaration(lines: &[String], name: &str) -> Option<usize> {
    let is = |line: &String| !line.starts_with(' ') && line.split(' ').nth(1) == Some(name);
    lines.iter().position(is)
}

/// When the requests of a load come: what the number behind the word is, and an example.
static ARRIVALS: [(SettingSpec, &str); 3] = [
    (arrival("open", "1/s", "1000/s", "How many requests are sent."), "20/s"),
    (arrival("every", "1ms", "10s", "The time between two requests."), "50ms"),
    (arrival("closed", "1", "1000", "How many users wait for their answers."), "10"),
];

const fn arrival(
    key: &'static str,
    low: &'static str,
    high: &'static str,
    help: &'static str,
) -> SettingSpec {
    SettingSpec { key, default: "", kind: SettingKind::Number(low, high), help }
}

/// When the requests of a load come.
static REQUESTS: SettingSpec = SettingSpec {
    key: "requests",
    default: "open",
    kind: SettingKind::Choice(&["open", "every", "closed"]),
    help: "At random times, at regular intervals, or from users who wait for their answers.",
};

fn form(lines: &[&str], part: &Part) -> Option<Form> {
    let design = read(lines).ok()?;
    let lines = print::statements(&design);
    let (at, keyword) = match part {
        Part::Block(name) => {
            let at = declaration(&lines, name)?;
            (Some(at), lines[at].split(' ').next()?)
        }
        Part::Edge(from, to) => {
            let name = |block: u8| &design.blocks[usize::from(block)].name;
            let is = |it: &Edge| name(it.from) == from && name(it.to) == to;
            design.edges.iter().find(|it| is(it))?;
            (declaration(&lines, &format!("{from}>{to}")), "edge")
        }
    };
    let line = at.map_or("", |at| &lines[at]);
    let words: Vec<&str> = line.split(' ').collect();
    let known = settings(keyword).iter().map(|spec| {
        let written = words.iter().find_map(|word| word.strip_prefix(spec.key)?.strip_prefix('='));
        let flag = (spec.kind == SettingKind::Flag && words.contains(&spec.key)).then_some("on");
        Setting { spec, value: written.or(flag).unwrap_or(spec.default).into() }
    });
    let mut settings: Vec<Setting> = known.collect();
    if let ("load", [_, _, requests, number, ..]) = (keyword, &words[..]) {
        let number = ARRIVALS
            .iter()
            .map(|it| &it.0)
            .filter(|it| it.key == *requests)
            .map(|spec| Setting { spec, value: number.to_string() });
        let requests = Setting { spec: &REQUESTS, value: requests.to_string() };
        settings.retain(|it| it.spec.key != "think" || requests.value == "closed");
        settings.splice(0..0, std::iter::once(requests).chain(number));
    }
    let operations = matches!(keyword, "load" | "service").then(|| {
        let below = lines.iter().skip(at.map_or(0, |at| at + 1));
        let own = below.take_while(|line| line.starts_with(' ')).map(|line| line.trim());
        own.collect::<Vec<_>>().join("\n")
    });
    let steps = operations.as_ref().map_or(Vec::new(), |_| steps(&design, part));
    let kind = crate::language::STATEMENTS.iter().map(|it| it.word()).find(|it| *it == keyword)?;
    Some(Form { kind, settings, operations, steps })
}

/// The blocks that a block could call.
fn callable(lines: &[&str], name: &str) -> Vec<String> {
    let Ok(design) = read(lines) else { return Vec::new() };
    let Some(from) = design.blocks.iter().position(|it| it.name == name) else { return Vec::new() };
    let can = |to: &usize| connect(&mut design.clone(), from, *to).is_ok();
    (0..design.blocks.len()).filter(can).map(|to| design.blocks[to].name.clone()).collect()
}

/// Steps that a block could do as well: work, facts, and all calls.
fn steps(design: &Blueprint, part: &Part) -> Vec<String> {
    let facts = design.facts.iter().map(String::as_str);
    let facts = facts.chain(design.facts.is_empty().then_some("done"));
    let own = ["work 5ms".into()].into_iter().chain(facts.map(|fact| format!("fact {fact}")));
    let others = (0..).zip(&design.blocks).filter(|(_, it)| {
        let called = !it.is_load() && !matches!(it.kind, BlockKind::Cache { .. });
        called && *part != Part::Block(it.name.clone())
    });
    let calls = others.flat_map(|(block, it)| {
        let known = (0..).zip(&it.operations).filter(|(index, operation)| {
            // A lock needs a write behind it.
            let locks = matches!(it.kind, BlockKind::Store(..)) && *index > WRITE;
            !locks && !operation.name.contains('.')
        });
        known.map(move |(operation, _)| call(design, Target { block, operation, edge: 0 }))
    });
    own.chain(calls).chain(["fail if 1%".into()]).collect()
}

/// Sets a value in the text of one part, or of all parts of its kind.
fn set(
    design: &Blueprint,
    mut lines: Vec<String>,
    part: &Part,
    (key, value): (&str, &str),
    everywhere: bool,
) -> Result<Vec<String>, String> {
    let name = match part {
        Part::Block(name) => name.clone(),
        Part::Edge(from, to) => format!("{from}>{to}"),
    };
    let keyword = match part {
        Part::Block(name) => {
            let at = declaration(&lines, name).ok_or("This block is gone")?;
            lines[at].split(' ').next().unwrap_or_default().to_string()
        }
        Part::Edge(..) => {
            // Edges without settings have no statement yet.
            for edge in &design.edges {
                let [from, to] =
                    [edge.from, edge.to].map(|it| &design.blocks[usize::from(it)].name);
                if declaration(&lines, &format!("{from}>{to}")).is_none() {
                    lines.push(format!("edge {from}>{to}"));
                }
            }
            "edge".to_string()
        }
    };
    let value: String = value.split_whitespace().collect();
    let spec = settings(&keyword).iter().find(|it| it.key == key);
    for line in &mut lines {
        let mut words: Vec<String> = line.split(' ').map(str::to_string).collect();
        if words[0] != keyword || !(everywhere || words[1] == name) {
            continue;
        }
        if keyword == "load" && spec.is_none() {
            // These are written without a key.
            if let Some((_, example)) =
                ARRIVALS.iter().find(|it| key == REQUESTS.key && it.0.key == value)
            {
                words.splice(2..4, [value.clone(), example.to_string()]);
                words.retain(|word| !word.starts_with("think="));
            } else if words[2] == key {
                words[3].clone_from(&value);
            }
        } else {
            words.retain(|word| word != key && !word.starts_with(&format!("{key}=")));
            match spec.map(|it| it.kind) {
                _ if value.is_empty() => {}
                Some(SettingKind::Flag) => words.push(key.into()),
                _ => words.push(format!("{key}={value}")),
            }
        }
        *line = words.join(" ");
    }
    Ok(lines)
}

/// The maximum number of offered promises.
const OFFERED: usize = 40;

fn promises(lines: &[&str]) -> Promises {
    let Ok(design) = read(lines) else { return Promises::default() };
    let lines = print::statements(&design);
    let made = lines.iter().filter_map(|line| line.strip_prefix("promise "));
    let made: Vec<String> = made.map(str::to_string).collect();
    let loads = design.blocks.iter().filter(|block| block.is_load());
    let answered = loads.map(|load| format!("{} answered within 1s for 99%", load.name));
    let once = design.facts.iter().map(|fact| format!("{fact} at most once"));
    let pairs = || {
        let facts = || design.facts.iter().enumerate();
        facts().flat_map(move |a| facts().map(move |b| (a, b))).filter(|(a, b)| a.0 != b.0)
    };
    let leads = pairs().map(|((_, a), (_, b))| format!("{a} => {b} within 5s"));
    let both = || pairs().filter(|(a, b)| a.0 < b.0);
    let equal = both().map(|((_, a), (_, b))| format!("{a} = {b} within 5s"));
    let never = both().map(|((_, a), (_, b))| format!("never {a} and {b}"));
    let replicated = design
        .blocks
        .iter()
        .filter(|block| matches!(block.kind, BlockKind::Store(..)) && block.replicas > 1);
    let own = replicated.map(|store| format!("own writes are read from {}", store.name));
    let led = design.blocks.iter().any(|block| block.leader.is_some());
    let stores = design.blocks.iter().filter(|it| led && matches!(it.kind, BlockKind::Store(..)));
    let newest = stores.map(|store| format!("no old leader overwrites {}", store.name));
    let all = newest.chain(own).chain(once).chain(answered).chain(leads).chain(equal).chain(never);
    let offered = all.chain(["recovers within 5s".into()]).filter(|it| !made.contains(it));
    Promises { offered: offered.take(OFFERED).collect(), made }
}
