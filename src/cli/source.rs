//! Reading scenarios: from files, links, and the standard input.

use std::fs;
use std::io::Read;

use super::args::Args;
use super::{Failure, Io, stamp};

#[cfg(test)]
use crate::crash::tests::PATTERNS;
#[cfg(not(test))]
use catalogue::ALL as PATTERNS;
use run::entry::Entry;
use run::syntax::shown;
use scenario::link::{Link, LinkTarget, fragment};
use scenario::{BranchId, Scenario, ScriptError, limits};

/// A scenario, its source, and the time in its link.
pub struct Source {
    /// Its name in messages: the file's name, `link` or `-`.
    pub name: String,
    pub scenario: Scenario,
    /// The time and the branch that the link selects.
    pub moment: Option<LinkTarget>,
    /// Whether its run differs from the one that the link was made with.
    pub differs: bool,
}

/// The flag that selects a branch.
pub const BRANCH: (&str, bool) = ("--branch", true);

impl Source {
    /// The branch that the flag selects, or else the link; the trunk if neither does. If the link
    /// selects a branch that does not exist, this prints a warning and returns the trunk.
    pub fn branch(&self, args: &Args, io: &mut Io) -> Result<BranchId, Failure> {
        if let Some(branch) = self.named(args, BRANCH.0)? {
            return Ok(branch);
        }
        let linked = self.moment.as_ref().and_then(|moment| moment.branch.as_deref());
        match linked.map(|word| self.scenario.find(word)) {
            Some(Ok(branch)) => Ok(branch),
            Some(Err(sentence)) => {
                writeln!(io.err, "{}: {sentence}", self.name)?;
                Ok(BranchId::Trunk)
            }
            None => Ok(BranchId::Trunk),
        }
    }

    /// The scenario of the branch that the flag or the link selects, and its name in messages.
    pub fn chosen(&self, args: &Args, io: &mut Io) -> Result<(String, Scenario), Failure> {
        let (name, scenario) = self.scenario(self.branch(args, io)?);
        Ok((name, scenario.clone()))
    }

    /// The branch that a flag selects.
    pub fn named(&self, args: &Args, flag: &str) -> Result<Option<BranchId>, Failure> {
        let Some(word) = args.value(flag) else { return Ok(None) };
        let branch = self.scenario.find(word);
        Ok(Some(branch.map_err(|sentence| format!("{}: {sentence}", self.name))?))
    }

    /// The scenario of a branch, and its name in messages.
    pub fn scenario(&self, branch: BranchId) -> (String, &Scenario) {
        let scenario = self.scenario.branch(branch).unwrap_or(&self.scenario);
        let name = match branch {
            BranchId::Trunk => self.name.clone(),
            BranchId::Branch(_) => format!("{} ({})", self.name, self.scenario.branch_name(branch)),
        };
        (name, scenario)
    }
}

/// Reads a scenario from a file, a link, or `-`.
pub fn read(argument: &str, io: &mut Io) -> Result<Source, Failure> {
    if is_link(argument) {
        return open(argument, io);
    }
    let scenario = read_first(argument, io)?.parse(argument)?;
    Ok(Source { name: shown(argument), scenario, moment: None, differs: false })
}

/// The text of a scenario. Golden files have one above the line ---, and the expected output below.
fn read_first(argument: &str, io: &mut Io) -> Result<Part, Failure> {
    let text =
        read_text(argument, io, limits::TEXT_BYTES as u64, "256 KiB, the limit for scenarios")?;
    Ok(parts(&text).swap_remove(0))
}

/// The text of a scenario, which may have names in place of values, and its name in messages.
pub fn read_template(argument: &str, io: &mut Io) -> Result<(String, String), Failure> {
    Ok((shown(argument), read_first(argument, io)?.text))
}

/// The scenario for a search or an exploration: a given one, or one that is made for the pattern
/// with this id. The safeguards in `--without` are off.
pub fn subject(
    given: &str,
    args: &Args,
    io: &mut Io,
    of_pattern: impl FnOnce(&'static Entry) -> Result<Scenario, ScriptError>,
) -> Result<Scenario, Failure> {
    let mut scenario = match PATTERNS.iter().find(|entry| entry.info.id == given) {
        // A pattern has no branches.
        Some(_) if args.has(BRANCH.0) => {
            return Err(format!("{given} is a pattern: {} needs a scenario", BRANCH.0).into());
        }
        Some(entry) => of_pattern(entry).map_err(|error| format!("{given}: {error}"))?,
        None => read(given, io)?.chosen(args, io)?.1,
    };
    for guard in args.value("--without").into_iter().flat_map(|list| list.split(',')) {
        scenario.set_safeguard(guard, false)?;
    }
    Ok(scenario)
}

/// Opens a link, and warns of each of its runs that differs from the one that it was made with.
pub fn open(address: &str, io: &mut Io) -> Result<Source, Failure> {
    let fragment = fragment(address).unwrap_or(address);
    let Link { text, moment } = Link::decode(fragment).map_err(|error| error.to_string())?;
    let scenario = parse(&text, "link", 0)?;
    let first = stamp::of_first(fragment, &scenario, moment.as_ref());
    for warning in first.iter().chain(&stamp::of_second(fragment)) {
        writeln!(io.err, "link: warning: {warning}")?;
    }
    Ok(Source { name: "link".into(), scenario, moment, differs: first.is_some() })
}

/// One of several scenarios in a file, and how many lines precede it.
pub struct Part {
    text: String,
    before: u32,
}

/// The longest batch that is read: some hundred thousand scenarios.
const BATCH_BYTES: u64 = 64 << 20;

/// Reads several scenarios from a file or `-`, with lines `---` between them.
pub fn batch(argument: &str, io: &mut Io) -> Result<Vec<Part>, Failure> {
    Ok(parts(&read_text(argument, io, BATCH_BYTES, "64 MiB, the limit for batches")?))
}

/// The parts of a text between lines `---`; at least one.
fn parts(text: &str) -> Vec<Part> {
    let mut parts = vec![Part { text: String::new(), before: 0 }];
    for (line, number) in text.lines().zip(1..) {
        if line.trim_end() == "---" {
            parts.push(Part { text: String::new(), before: number });
        } else if let Some(part) = parts.last_mut() {
            part.text += line;
            part.text.push('\n');
        }
    }
    parts
}

impl Part {
    /// Reads the scenario.
    pub fn parse(&self, name: &str) -> Result<Scenario, Failure> {
        parse(&self.text, name, self.before)
    }
}

/// Reads a scenario; errors have their position as `name:line:column`.
pub fn parse(text: &str, name: &str, before: u32) -> Result<Scenario, Failure> {
    Scenario::parse(text, PATTERNS).map_err(|error| {
        let (line, column) = (error.line + before, error.column);
        Failure::Message(format!("{name}:{line}:{column}: {}", error.message))
    })
}

/// The longest history that is read: some millions of events.
const HISTORY_BYTES: u64 = 256 << 20;

/// Reads a history of another system's clients from a file or `-`.
pub fn read_history(argument: &str, io: &mut Io) -> Result<String, Failure> {
    read_text(argument, io, HISTORY_BYTES, "256 MiB, the limit for histories")
}

/// Reads a diagram, a Compose file or a trace from a file or `-`.
pub fn read_architecture(argument: &str, io: &mut Io) -> Result<String, Failure> {
    let bytes = import::limits::TRACE_BYTES as u64;
    read_text(argument, io, bytes, "16 MiB, the limit for traces")
}

/// The text of a file or of `-`, of so many bytes at most; `limit` says in words what that is.
fn read_text(argument: &str, io: &mut Io, bytes: u64, limit: &str) -> Result<String, Failure> {
    let mut text = Vec::new();
    let read = if argument == "-" {
        io.input.take(bytes + 1).read_to_end(&mut text)
    } else {
        let file = fs::File::open(argument);
        let file = file.map_err(|error| format!("{argument} cannot be opened: {error}"))?;
        file.take(bytes + 1).read_to_end(&mut text)
    };
    read.map_err(|error| format!("{argument} cannot be read: {error}"))?;
    if text.len() as u64 > bytes {
        return Err(format!("{argument} is longer than {limit}").into());
    }
    String::from_utf8(text).map_err(|_| format!("{argument} is not text").into())
}

/// What messages call the scenario in an argument.
pub fn name(argument: &str) -> String {
    if is_link(argument) { "link".into() } else { shown(argument) }
}

/// Whether the argument is an address or its fragment. For a file whose name looks like one, write
/// `./#1`.
fn is_link(argument: &str) -> bool {
    argument.starts_with('#') || argument.contains("://")
}
