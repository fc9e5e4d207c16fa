//! Finds what has to be loaded before a command can be carried out, or a scenario can be read.

use crate::chunk::Chunk;
use crate::command::Command;
use crate::comparison::command::{CompareWith, ComparisonCommand};
use crate::design::DESIGN;
use crate::gallery::address::{is_address, page_at};
use crate::gallery::advice::FIRST_STEPS;
use crate::gallery::listing;
use crate::importing::command::ImportCommand;
use crate::panels::command::PanelCommand;
use crate::panels::tab::Tab;
use crate::storage::command::StorageCommand;
use crate::storage::entry::PREFIX;
use crate::storage::saved::{SavedPane, SavedScenario};
use crate::storage::{format, import};
use crate::tables::command::TablesCommand;
use crate::timeline::command::TimelineCommand;
use crate::whatif::command::WhatIfCommand;
use catalogue::Card;
use compare::measured::TABLES;
use scenario::Scenario;
use scenario::address::{self, Address};
use scenario::link::{self, Link};
use scenario::salvage::{is_wrapped_link, salvage};

/// The chunk with the view that a command opens.
pub fn chunk(command: &Command) -> Option<Chunk> {
    match command {
        Command::Share => Some(Chunk::Share),
        Command::Tab(_)
        | Command::View(_)
        | Command::Panels(PanelCommand::Turn(Tab::About))
        | Command::Gallery(true)
        | Command::Tables(TablesCommand::Open(_))
        | Command::Help(true)
        | Command::WhatIf(WhatIfCommand::Show(true))
        | Command::Tour(_)
        | Command::Import(ImportCommand::Show(true) | ImportCommand::AddWith(..))
        | Command::Timeline(TimelineCommand::Show(true) | TimelineCommand::Toggle)
        | Command::Storage(StorageCommand::Recent(true))
        | Command::Comparison(ComparisonCommand::Choose(true)) => Some(Chunk::Tools),
        Command::FragmentChanged(fragment) if is_address(fragment) => Some(Chunk::Tools),
        Command::On(_, command) => chunk(command),
        _ => None,
    }
}

/// Whether the user no longer wants a command that waits for its code, because they have given another one.
pub fn replaces(command: &Command, waiting: &Command) -> bool {
    let leaves = matches!(
        command,
        Command::Escape
            | Command::ReportError(_)
            | Command::NotLoaded(_)
            | Command::Gallery(false)
            | Command::FindPattern(_)
            | Command::Tables(TablesCommand::Close)
            | Command::Comparison(ComparisonCommand::Choose(false))
            | Command::Storage(StorageCommand::Recent(false))
    );
    // Files that are added one after another belong to the same import.
    let adds = |it: &Command| {
        matches!(it, Command::Import(ImportCommand::Add(..) | ImportCommand::AddWith(..)))
    };
    if adds(command) && adds(waiting) {
        return false;
    }
    opens(command) || !brings_scenario(waiting) && (leaves || chunk(command).is_some())
}

/// Whether a command opens a scenario.
pub(crate) fn opens(command: &Command) -> bool {
    brings_scenario(command)
        || matches!(
            command,
            Command::OpenPattern(..)
                | Command::OpenStoryById(..)
                | Command::OpenFirstStep(_)
                | Command::OpenBestMatch(_)
                | Command::OpenStory(_)
                | Command::NewDesign(_)
                | Command::Comparison(ComparisonCommand::Open(_))
                | Command::Storage(StorageCommand::Open(_))
        )
}

/// Whether a command brings a scenario from the address bar, a file or the clipboard. It belongs to no dialog.
fn brings_scenario(command: &Command) -> bool {
    use StorageCommand::{OpenFile, Paste, Return};
    match command {
        Command::FragmentChanged(fragment) => !is_address(fragment),
        Command::Storage(Return(_) | OpenFile(..) | Paste(_))
        | Command::Import(ImportCommand::Add(..) | ImportCommand::AddWith(..)) => true,
        _ => false,
    }
}

/// The patterns that a command needs and that are not loaded yet.
pub fn missing(command: &Command) -> Vec<&'static Card> {
    match command {
        Command::OpenPattern(id, _) | Command::OpenStoryById(id, _) => {
            catalogue::missing_pattern(id)
        }
        // Any pattern may be the best match.
        Command::OpenBestMatch(query) if !listing::is_name(query) => catalogue::missing(""),
        Command::OpenFirstStep(index) => FIRST_STEPS
            .get(*index)
            .map_or_else(Vec::new, |step| catalogue::missing_pattern(step.pattern)),
        // A table has a row for each pattern that fits.
        Command::Tables(TablesCommand::Open(page)) if *page < TABLES.len() => {
            catalogue::missing("")
        }
        Command::FragmentChanged(fragment) if is_address(fragment) => match page_at(fragment) {
            Ok(Some(page)) => missing(&Command::Tables(TablesCommand::Open(page))),
            Ok(None) | Err(_) => Vec::new(),
        },
        Command::FragmentChanged(fragment) => missing_in(fragment),
        Command::WhatIf(WhatIfCommand::Open(text) | WhatIfCommand::Follow(text))
        | Command::Comparison(ComparisonCommand::Open(CompareWith::Changed(_, text))) => {
            catalogue::missing(text)
        }
        Command::Comparison(ComparisonCommand::Open(CompareWith::Pattern(id)))
            if !id.is_empty() =>
        {
            catalogue::missing_pattern(id)
        }
        Command::Comparison(ComparisonCommand::Open(CompareWith::Text(text)))
        | Command::Storage(StorageCommand::OpenFile(_, Ok(text)) | StorageCommand::Paste(text))
            if import::is_meant(text) =>
        {
            missing_in(text)
        }
        Command::NewDesign(_) | Command::Import(ImportCommand::AddWith(..)) => {
            catalogue::missing_pattern(DESIGN)
        }
        Command::Storage(StorageCommand::Return(text)) => missing_in(text),
        Command::Storage(StorageCommand::Stored(stored, command)) => {
            let read = |key: &str| match &**command {
                StorageCommand::Recent(_) | StorageCommand::Changed => true,
                StorageCommand::Open(wanted) | StorageCommand::Rename(wanted, _) => key == wanted,
                _ => false,
            };
            let read = stored.iter().filter(|it| it.key.starts_with(PREFIX) && read(&it.key));
            read.flat_map(|it| missing_in(&it.value)).collect()
        }
        _ => Vec::new(),
    }
}

/// The patterns that a text, or a link in it, names and that are not loaded yet.
pub fn missing_in(text: &str) -> Vec<&'static Card> {
    let mut scenarios = text.to_string();
    let wrapped = is_wrapped_link(text).then_some(text);
    for received in text.split_whitespace().chain(wrapped).filter_map(link::fragment) {
        let fragment = &salvage(received).fragment;
        let story = Address::read(fragment).map(|it| format!("\npattern {}\n", it.pattern));
        let left = story.or_else(|| Link::decode(fragment).ok().map(|link| link.text));
        let right = link::ComparedScenario::read(fragment).ok().flatten().map(|with| with.text);
        scenarios.extend(left.into_iter().chain(right));
    }
    catalogue::missing(&scenarios)
}

/// What a link or a saved value contains, if its scenario is readable. The scenario is not run.
pub fn read(text: &str) -> Option<SavedScenario> {
    let pane =
        |text, branch: Option<String>| SavedPane::new(text, branch.as_deref().unwrap_or("trunk"));
    let salvaged = text.starts_with('#').then(|| salvage(text).fragment);
    let fragment = salvaged.as_deref().unwrap_or(text);
    let fragment = &*address::expand(fragment, catalogue::loaded()).unwrap_or(fragment.into());
    let linked = Link::decode(fragment).map(|link| {
        let (at, branch) = link.moment.map(|it| (it.at, it.branch)).unwrap_or_default();
        let mut saved = SavedScenario::new(pane(link.text, branch));
        saved.at_us = at.0;
        let right = link::ComparedScenario::read(fragment).ok().flatten();
        saved.panes.extend(right.map(|it| pane(it.text, it.branch)));
        saved
    });
    let saved = linked.or_else(|_| format::decode(text)).ok()?;
    Scenario::parse(&saved.panes[0].scenario, catalogue::loaded()).is_ok().then_some(saved)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_or_a_pasted_text_only_gives_way_to_another_scenario() {
        let card = Command::OpenPattern("paxos", 0);
        let pasted = Command::Storage(StorageCommand::Paste("faultline 1".into()));
        for brought in [Command::FragmentChanged("#1".into()), pasted] {
            for command in [Command::Escape, Command::ReportError(String::new()), Command::Share] {
                assert!(replaces(&command, &card) && !replaces(&command, &brought), "{command:?}");
            }
            assert!(replaces(&card, &brought) && replaces(&brought, &card));
        }
        assert!(!replaces(&Command::Frame(0.0), &card));
    }
}
