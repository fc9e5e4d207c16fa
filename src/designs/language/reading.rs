//! Reads the statements of a design, and remembers the last one.

use std::cell::RefCell;
use std::sync::Arc;

use pattern::diagnostic::Located;

use crate::model::{self, Model};
use crate::text;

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
