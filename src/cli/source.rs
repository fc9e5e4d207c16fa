//! Reading scenarios: from files, documents, links, and the standard input.

use std::fs;
use std::io::Read;
use std::path::Path;

use crate::context::{Context, Failure};
use crate::lookup;
use catalogue::Catalogue;
use operations::contents::{self, Contents};
use operations::problems::Problems;
use operations::source::{Source, parse};
use operations::{exported, files, stamp};
use run::entry::Entry;
use run::syntax::shown;
use scenario::address::{self, Address};
use scenario::link::{Link, fragment};
use scenario::salvage::salvage;
use scenario::{BranchId, Scenario, ScriptError};

/// The branch that the flag selects, or else the link; the trunk if neither does. If the link selects a branch that
/// does not exist, this prints a warning and returns the trunk.
pub fn branch(source: &Source, flag: Option<&str>, cx: &mut Context) -> Result<BranchId, Failure> {
    if let Some(word) = flag {
        return Ok(source.find_branch(word)?);
    }
    let linked = source.moment.as_ref().and_then(|moment| moment.branch.as_deref());
    match linked.map(|word| source.find_branch(word)) {
        Some(Ok(branch)) => Ok(branch),
        Some(Err(warning)) => {
            writeln!(cx.err, "{warning}")?;
            Ok(BranchId::Trunk)
        }
        None => Ok(BranchId::Trunk),
    }
}

/// The scenario of the branch that the flag or the link selects, and its name in messages.
pub fn selected(
    source: &Source,
    flag: Option<&str>,
    cx: &mut Context,
) -> Result<(String, Scenario), Failure> {
    let branch = branch(source, flag, cx)?;
    let (name, scenario) = source.scenario(branch);
    Ok(match branch {
        BranchId::Trunk => (name, scenario.clone()),
        _ => (name, source.scenario.titled_run(branch)),
    })
}

/// Reads one scenario from a file, a document, a link, or `-`.
pub fn read(argument: &str, cx: &mut Context) -> Result<Source, Failure> {
    match read_address(argument, cx)? {
        Some(source) => Ok(source),
        None => Ok(read_file(argument, cx.input, cx.catalogue)?),
    }
}

/// Reads one scenario from a file or a document, or from `input` for `-`.
pub fn read_file(
    argument: &str,
    input: &mut dyn Read,
    catalogue: &Catalogue,
) -> Result<Source, Problems> {
    Contents::read(argument, input)?.only()?.parse(catalogue.entries())
}

/// Reads the scenario in an argument, or all of its document: at least one. It fails with the errors of all.
pub fn read_all(argument: &str, cx: &mut Context) -> Result<Vec<Source>, Failure> {
    match read_address(argument, cx)? {
        Some(source) => Ok(vec![source]),
        None => Ok(Contents::read(argument, cx.input)?.parse_all(cx.catalogue.entries())?),
    }
}

/// Reads all scenarios of several arguments, each with its own errors. A document without blocks is skipped with
/// a message, as a wildcard matches such files too; but it is an error if there is nothing else.
pub fn read_each(
    arguments: &[String],
    cx: &mut Context,
) -> Result<Vec<Result<Source, Problems>>, Failure> {
    let (mut sources, mut skipped) = (Vec::new(), Vec::new());
    for argument in arguments {
        if let Some(source) = read_address(argument, cx).transpose() {
            sources.push(match source {
                Ok(source) => Ok(source),
                Err(Failure::Messages(problems)) => Err(problems),
                Err(failure) => return Err(failure),
            });
            continue;
        }
        match Contents::read(argument, cx.input) {
            Ok(contents) => {
                skipped.extend(contents.absence());
                sources.extend(
                    contents.sections().map(|section| section.parse(cx.catalogue.entries())),
                );
            }
            Err(errors) => sources.push(Err(errors)),
        }
    }
    if sources.is_empty() {
        return Err(Problems::from_iter(skipped).into());
    }
    for sentence in skipped {
        writeln!(cx.err, "{sentence}, so it is skipped")?;
    }
    Ok(sources)
}

/// Opens the argument if it is a link, an exported file, or names a story or a pattern.
fn read_address(argument: &str, cx: &mut Context) -> Result<Option<Source>, Failure> {
    if is_link(argument) {
        return open(argument, cx).map(Some);
    }
    if let Some(link) = exported::link(argument)? {
        return open_named(&shown(argument), &link, cx).map(Some);
    }
    let Some(story) = story_in(argument, cx)? else { return Ok(None) };
    let name = shown(&story);
    Ok(Some(Source { file: name.clone(), name, ..open(&story, cx)? }))
}

/// The address of the story that an argument names, unless it is a file. A pattern stands for its first story.
pub fn story_in(argument: &str, cx: &mut Context) -> Result<Option<String>, Failure> {
    if is_story(argument, cx.catalogue) {
        return Ok(Some(argument.into()));
    }
    let patterns = cx.catalogue.entries();
    let is_in_folder = Path::new(argument).parent().is_some_and(Path::exists);
    let story = match lookup::named_story(argument, patterns).filter(|_| !is_in_folder) {
        Some((_, story)) => {
            address::expand(&story, patterns)?;
            Some(story)
        }
        None => lookup::instead_of_file(argument, patterns)?.map(lookup::first_story),
    };
    if let Some(story) = &story {
        announce_built_in(argument, &format!("story {story}"), cx)?;
    }
    Ok(story)
}

/// The pattern that an argument of a search or an exploration names, unless it is a file.
fn pattern_in(argument: &str, cx: &mut Context) -> Result<Option<&'static Entry>, Failure> {
    // An id is the usual argument here, so it needs no remark, and gives way only to a file of exactly that name.
    if let Some(entry) = cx.catalogue.get(argument) {
        let path = Path::new(argument);
        return Ok((path.is_dir() || path.symlink_metadata().is_err()).then_some(entry));
    } else if is_story(argument, cx.catalogue) {
        return Ok(None);
    }
    let entry = lookup::instead_of_file(argument, cx.catalogue.entries())?;
    if let Some(Entry { info, .. }) = entry {
        announce_built_in(argument, &format!("pattern {}", info.id), cx)?;
    }
    Ok(entry)
}

/// Says what stands in for a file, so that a missing file does not go unnoticed.
fn announce_built_in(argument: &str, built_in: &str, cx: &mut Context) -> Result<(), Failure> {
    let notice = format!("{} is not a file, so this is the built-in {built_in}", shown(argument));
    Ok(cx.layout.hanging("", &notice, cx.err)?)
}

/// The scenario for a search or an exploration: a given one, or one that is made for the pattern
/// with this name. The safeguards in `--without` are off.
pub fn subject(
    given: &str,
    branch: Option<&str>,
    without: &[String],
    cx: &mut Context,
    of_pattern: impl FnOnce(&'static Entry) -> Result<Scenario, ScriptError>,
) -> Result<Scenario, Failure> {
    let mut scenario = match pattern_in(given, cx)? {
        // A pattern has no branches.
        Some(_) if branch.is_some() => {
            return Err(format!("{given} is a pattern: --branch needs a scenario").into());
        }
        Some(entry) => of_pattern(entry).map_err(|error| {
            Problems::from_iter(error.to_string().lines().map(String::from)).about(given)
        })?,
        None => selected(&read(given, cx)?, branch, cx)?.1,
    };
    for safeguard in without {
        scenario.set_safeguard(safeguard, false)?;
    }
    Ok(scenario)
}

/// Opens a link, and warns of what it has lost, and of each of its runs that differs from the one that it was made with.
pub fn open(address: &str, cx: &mut Context) -> Result<Source, Failure> {
    open_named("link", address, cx)
}

fn open_named(name: &str, address: &str, cx: &mut Context) -> Result<Source, Failure> {
    let salvaged = salvage(fragment(address).unwrap_or(address));
    let fragment = &*address::expand(&salvaged.fragment, cx.catalogue.entries())?;
    let Link { text, moment } = Link::decode(fragment).map_err(|error| error.to_string())?;
    let scenario = parse(&text, name, 0, cx.catalogue.entries())?;
    if let Some(loss) = salvaged.loss {
        writeln!(cx.err, "{name}: warning: {loss}")?;
    }

    let _task = cx.progress.spinner("verifying the link");
    let first = stamp::check_main_run(fragment, &scenario, moment.as_ref());
    for warning in first.iter().chain(&stamp::check_compared_run(fragment, cx.catalogue.entries()))
    {
        writeln!(cx.err, "{name}: warning: {warning}")?;
    }
    Ok(Source { moment, differs: first.is_some(), ..Source::named(name, scenario) })
}

/// The fragment in an argument that is a link or an exported file.
pub fn link_in(argument: &str) -> Result<Option<String>, String> {
    if is_link(argument) {
        return Ok(Some(fragment(argument).unwrap_or(argument).into()));
    }
    exported::link(argument)
}

/// The longest history that is read: some millions of events.
const HISTORY_BYTES: u64 = 256 << 20;

/// Reads a history of another system's clients from a file or `-`.
pub fn read_history(argument: &str, cx: &mut Context) -> Result<String, String> {
    files::read_text(argument, cx.input, HISTORY_BYTES, "256 MiB, the limit for histories")
}

/// What messages call the scenario in an argument.
pub fn name(argument: &str) -> String {
    if is_link(argument) { "link".into() } else { shown(argument) }
}

/// Whether the argument names a story, as `raft/split-brain` does, and no file.
fn is_story(argument: &str, catalogue: &Catalogue) -> bool {
    let is_known = |it: Address| it.story.is_some() && catalogue.get(&it.pattern).is_some();
    Address::read(argument).is_some_and(is_known)
        && fs::metadata(contents::split(argument).0).is_err()
}

/// Whether the argument is an address or its fragment. For a file whose name looks like one, write
/// `./#1`.
pub fn is_link(argument: &str) -> bool {
    argument.starts_with('#') || argument.contains("://")
}
