//! The coverage of a search as text, for the terminal and for assistants.

use kernel::prose;
use search::coverage::{Coverage, PropertyCoverage};
use search::stretch::Stretch;

/// What the clients saw, a table of the properties, and the caveats. Each of these follows an empty line.
pub fn coverage(coverage: &Coverage, stretch: Option<&Stretch>) -> String {
    let notes = stretch.map(Stretch::to_string).into_iter().chain(coverage.caveats());
    let paragraphs = [clients(coverage), table(&coverage.properties), sentences(notes)];
    paragraphs.iter().filter(|text| !text.is_empty()).flat_map(|text| ["\n", text]).collect()
}

/// Only what speaks against taking a search without a finding for a pass.
pub fn warnings(coverage: &Coverage) -> String {
    let harms = if coverage.clients.has_harm() { clients(coverage) } else { String::new() };
    harms + &sentences(coverage.caveats())
}

fn clients(coverage: &Coverage) -> String {
    coverage.clients.lines().iter().flat_map(|line| ["clients: ", line, "\n"]).collect()
}

fn sentences(all: impl IntoIterator<Item = String>) -> String {
    all.into_iter().map(|sentence| sentence + ".\n").collect()
}

fn table(properties: &[PropertyCoverage]) -> String {
    const HEADING: &str = "property";
    let Some(longest) = properties.iter().map(|property| property.id.len()).max() else {
        return String::new();
    };
    let width = longest.max(HEADING.len());
    let row = |name: &str, cells: [String; 4]| {
        format!("{name:width$}{}\n", cells.map(|cell| format!("  {cell:>9}")).concat())
    };

    let mut table = row(HEADING, PropertyCoverage::COLUMNS.map(String::from));
    for property in properties {
        table += &row(&property.id, property.counts().map(prose::number));
    }
    table
}
