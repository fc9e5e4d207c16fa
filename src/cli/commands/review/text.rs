//! A review as plain text and as Markdown.

use std::io::{self, Write};

use operations::markdown::{self, escape};
use operations::review::Report;
use review::faults::{Cell, Mode};

/// What stands for a table without rows.
const HELD: &str = "No single fault broke it.";

/// A part of the report.
enum Section {
    Paragraph(String),
    Heading(String),
    /// The titles of the columns after the first, and the rows.
    Grid(Vec<&'static str>, Vec<(String, Vec<Option<Cell>>)>),
}

fn sections(report: &Report) -> Vec<Section> {
    let table = &report.table;
    let plan = &table.plan;
    let mut lines = vec![table.summary()];
    let points = table.single_points_of_failure();
    if !points.is_empty() {
        lines.push(format!("Single points of failure: {}.", points.join(", ")));
    }
    lines.extend(table.summary_of_pairs());
    let mut sections = vec![Section::Paragraph(lines.join("\n"))];
    for property in report.properties() {
        sections.push(Section::Heading(plan.properties[property].1.into()));
        if !plan.counts(property) {
            let row = ("without any fault".into(), vec![table.cell(None, Some(property))]);
            sections.push(Section::Grid(vec!["broken"], vec![row]));
            continue;
        }
        let rows = table.rows(Some(property)).into_iter().filter(|row| !row.holds());
        let rows: Vec<_> =
            rows.map(|row| (plan.targets[row.target].label(), row.cells.to_vec())).collect();
        sections.push(Section::Grid(Mode::ALL.map(Mode::name).to_vec(), rows));
        let pair = |it: Cell| (plan.describe(table.faults(it.experiment)), vec![Some(it)]);
        let pairs: Vec<_> = table.breaking_pairs(Some(property)).into_iter().map(pair).collect();
        if !pairs.is_empty() {
            sections.push(Section::Grid(vec!["broken"], pairs));
        }
    }
    let legend = "A cell says in how many seeds the promise broke (· in none, ? undecided).";
    sections.push(Section::Paragraph(format!("{legend}\n{}", plan.remarks().join("\n"))));
    sections
}

/// Prints the report with aligned columns.
pub fn print(report: &Report, out: &mut dyn Write) -> io::Result<()> {
    let mut before = "";
    for section in sections(report) {
        write!(out, "{before}")?;
        before = if matches!(section, Section::Heading(_)) { "" } else { "\n" };
        match section {
            Section::Heading(text) | Section::Paragraph(text) => writeln!(out, "{text}")?,
            Section::Grid(_, rows) if rows.is_empty() => writeln!(out, "  {HELD}")?,
            Section::Grid(columns, rows) => {
                let width = rows.iter().map(|it| it.0.chars().count()).max().unwrap_or(0);
                let mut line = |name: &str, cells: Vec<String>| {
                    let cells: String = cells.iter().map(|it| format!("  {it:^9}")).collect();
                    writeln!(out, "{}", format!("  {name:width$}{cells}").trim_end())
                };
                line("", columns.iter().map(|it| it.to_string()).collect())?;
                for (name, cells) in &rows {
                    let label = |it: &Option<Cell>| it.map(|it| it.label()).unwrap_or_default();
                    line(name, cells.iter().map(label).collect())?;
                }
            }
        }
    }
    Ok(())
}

/// Prints the report as Markdown. With the address of the page, the cells that broke are links.
pub fn print_markdown(report: &Report, base: Option<&str>, out: &mut dyn Write) -> io::Result<()> {
    let link = |cell: &Cell| {
        let base = base.filter(|_| !cell.holds())?;
        let address = operations::link::to(&report.table.example(cell)?.0, base, None).ok()?;
        Some(markdown::link(&cell.label(), &address))
    };
    let label = |cell: &Cell| link(cell).unwrap_or_else(|| cell.label());
    writeln!(out, "## What breaks it?")?;
    for section in sections(report) {
        match section {
            Section::Heading(text) => writeln!(out, "\n### {}", escape(&text))?,
            Section::Paragraph(text) => {
                writeln!(out, "\n{}", text.lines().map(escape).collect::<Vec<_>>().join("\n"))?;
            }
            Section::Grid(_, rows) if rows.is_empty() => writeln!(out, "\n{HELD}")?,
            Section::Grid(columns, rows) => {
                writeln!(out, "\n| fault | {} |", columns.join(" | "))?;
                writeln!(out, "|---|{}", ":-:|".repeat(columns.len()))?;
                for (name, cells) in rows {
                    let cells = cells.iter().map(|it| it.as_ref().map(label).unwrap_or_default());
                    let cells: Vec<String> = cells.collect();
                    writeln!(out, "| {} | {} |", escape(&name), cells.join(" | "))?;
                }
            }
        }
    }
    Ok(())
}
