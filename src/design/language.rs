//! Reads the statements of a design, and answers what the parser of scenarios asks about them.

use std::cell::RefCell;
use std::sync::Arc;

use kernel::action::LinkSettings;
use kernel::dist::Latency;
use kernel::time::{Duration, Time};
use pattern::architecture::Architecture;
use pattern::assist::{Completion, Diagnostic, Token};
use pattern::declare::StatementError;
use pattern::editor::Part;
use pattern::language::{Group, Language};
use pattern::tactics::Tactics;

use crate::architecture;
use crate::assist;
use crate::input::COMMANDS;
use crate::model::{self, Model};
use crate::promises::subjects::subjects;
use crate::tactics::DesignTactics;
use crate::text;

/// The latency within a zone.
const IN_ZONE: Latency = Latency::Uniform(Duration::micros(400), Duration::micros(600));

/// A design that was read.
#[derive(Clone)]
pub struct Reading {
    pub model: Arc<Model>,
    /// Its statements in their canonical form.
    pub canonical: Arc<[String]>,
}

thread_local! {
    /// The last design that was read. Each action of a scenario, and each trial of a search, reads it again.
    static LAST: RefCell<Option<Reading>> = const { RefCell::new(None) };
}

/// Reads a design. `keywords` are those of the scenario.
pub fn read(lines: &[&str], keywords: &[&str]) -> Result<Reading, Vec<StatementError>> {
    if let Some(known) =
        LAST.with_borrow(|last| last.clone().filter(|it| it.canonical.iter().eq(lines)))
    {
        return Ok(known);
    }
    let (tree, model) = model::read(lines, keywords)?;
    let reading = Reading { model: Arc::new(model), canonical: text::print(&tree).into() };
    LAST.set(Some(reading.clone()));
    Ok(reading)
}

/// The language of designs.
pub struct Designs;

impl Language for Designs {
    fn network(&self) -> LinkSettings {
        LinkSettings { latency: IN_ZONE, ..LinkSettings::default() }
    }

    fn upgrade(&self, statements: &[&str]) -> Vec<String> {
        text::upgrade(statements)
    }

    fn errors(&self, statements: &[&str], keywords: &[&str]) -> Vec<StatementError> {
        read(statements, keywords).err().unwrap_or_default()
    }

    fn groups(&self, statements: &[&str]) -> Vec<Group> {
        let Ok(Reading { model, .. }) = read(statements, &[]) else { return Vec::new() };
        let blocks = model.blocks.iter().map(|it| Group {
            kind: "",
            name: it.name.clone(),
            nodes: it.ids().collect(),
        });
        model.placement.groups.iter().cloned().chain(blocks).collect()
    }

    fn architecture(&self, statements: &[&str]) -> Option<Architecture> {
        read(statements, &[]).ok().map(|it| architecture::describe(&it.model))
    }

    fn subjects(&self, statements: &[&str]) -> Vec<pattern::tracing::Subject> {
        read(statements, &[]).map(|it| subjects(&it.model)).unwrap_or_default()
    }

    fn last_start(&self, statements: &[&str]) -> Time {
        let model = read(statements, &[]).ok().map(|it| it.model);
        model.and_then(|it| it.single_requests().max()).unwrap_or_default()
    }

    fn tactics(&self) -> Option<&'static dyn Tactics> {
        Some(&DesignTactics)
    }

    fn commands(&self) -> &'static [&'static str] {
        COMMANDS
    }

    fn tokens(&self, line: &str) -> Vec<Token> {
        assist::tokens(line)
    }

    fn diagnostics(&self, text: &str) -> Vec<Diagnostic> {
        assist::diagnostics(text)
    }

    fn completions(&self, text: &str, at: usize) -> Vec<Completion> {
        assist::completions(text, at)
    }

    fn indentation(&self, text: &str, at: usize) -> String {
        assist::indentation(text, at)
    }

    fn part_at(&self, text: &str, at: usize) -> Option<Part> {
        assist::part_at(text, at)
    }

    fn position_of(&self, text: &str, part: &Part) -> Option<usize> {
        assist::position_of(text, part)
    }
}
