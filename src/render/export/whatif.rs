//! The same faults with one change, as a [`Table`] whose rows link to their runs.

use kernel::time::Time;
use observer::Tone;
use scenario::link::{Link, LinkTarget};
use search::whatif;

use crate::table::{Cell, Row, Table};

pub const TITLE: &str = "The same faults, with one change";

/// The table with its offer and its method below it. Its links begin with `page`; without that it has none.
pub fn table(changes: &whatif::Table, page: Option<&str>) -> Table {
    let rows = changes.rows.iter().enumerate().map(|(index, row)| Row {
        label: row.label.clone(),
        link: page.and_then(|page| Some(format!("{page}{}", fragment(row)?))),
        is_this_run: index == 0,
        cells: row.cells.iter().map(cell).collect(),
    });
    let offer = changes.offer.iter().map(|offer| offer.sentence.clone());
    let others = (!changes.others.is_empty()).then(|| changes.summary_of_others() + ".");
    let legend = "A * marks a difference that holds in most of the seeds.".into();
    let notes: Vec<String> = offer.chain(others).chain([changes.method.clone(), legend]).collect();
    Table {
        title: TITLE.into(),
        heads: ["Change".into()].into_iter().chain(changes.columns.iter().cloned()).collect(),
        rows: rows.collect(),
        footnote: notes.join(" "),
        ..Table::default()
    }
}

fn cell(cell: &whatif::Cell) -> Cell {
    let mark = if cell.differs { " *" } else { "" };
    Cell { text: format!("{}{mark}", cell.text), tone: Tone::Neutral, link: None }
}

/// The fragment that opens a row's run where its harms were counted.
pub fn fragment(row: &whatif::Row) -> Option<String> {
    let moment = LinkTarget { at: Time(row.until), branch: None, selected: None, stamp: None };
    Link { text: row.scenario.clone(), moment: Some(moment) }.encode().ok()
}
