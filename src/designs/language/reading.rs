//! Reads the statements of a design: directly, or through the pattern that runs them.

use std::cell::RefCell;
use std::sync::Arc;

use kernel::action::Action;
use run::diagnostic::Located;
use run::entry::{Entry, Setup};
use run::parser::{Diagnosis, Parser};

use crate::input::Input;
use crate::model::{self, Model};
use crate::promises::PromiseId;
use crate::{stand_in, text};

/// The parser of designs, for those who must not link it.
pub static PARSER: Parser = Parser {
    model: |lines| Some(read(lines, &[]).ok()?.model),
    input: |text| Some(Box::new(Input::parse(text).ok()?)),
    diagnose: |lines, keywords| {
        let errors = read(lines, keywords).err().unwrap_or_default();
        Diagnosis { stand_in: stand_in::of(lines, &errors), errors }
    },
    stop_loads: |lines| {
        let Ok(Reading { model, .. }) = read(lines, &[]) else { return Vec::new() };
        // Scheduled jobs are part of the system, and may be what keeps a promise.
        let loads = model.blocks.iter().filter(|block| block.keyword == "load");
        loads.map(|load| Action::Input(load.node(0), "stop".into())).collect()
    },
    states: |lines, property| {
        read(lines, &[]).is_ok_and(|Reading { model, .. }| match PromiseId(property) {
            PromiseId::RECOVERY => model.states_recovery,
            id => model.promise(id).is_some(),
        })
    },
    from_version_2: text::upgrade::from_version_2,
};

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
pub fn read(lines: &[&str], keywords: &[&str]) -> Result<Reading, Vec<Located>> {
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

/// The model of a scenario's design; `None` if its pattern is no design. This does not link the parser.
pub fn model_of(pattern: &Entry, setup: &Setup) -> Option<Arc<Model>> {
    let parser = Parser::of(pattern.language()?)?;
    // Without statements, a pattern has its default ones.
    let statements =
        if setup.statements.is_empty() { &(pattern.read)(&[]).ok()? } else { &setup.statements };

    let lines: Vec<&str> = statements.iter().map(String::as_str).collect();
    (parser.model)(&lines)?.downcast().ok()
}

/// What the text of an input means to a design. This does not link the parser either.
pub fn input_of(pattern: &Entry, text: &str) -> Option<Input> {
    let parser = Parser::of(pattern.language()?)?;
    Some(*(parser.input)(text)?.downcast().ok()?)
}
