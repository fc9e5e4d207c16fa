//! A review as Markdown that fits a comment on GitHub.
//!
//! It is made of pieces that are valid Markdown by themselves. They get their room by rank, so a long review loses its
//! appendix first, and never ends inside a table or a fence.

use kernel::order::by_key;
use kernel::prose::list;
use kernel::time::Time;
use review::report::{Example, Report, ReportEntry};
use scenario::checkpoints;
use scenario::link::Link;

use super::names::Names;
use super::outline::{self, COLOPHON, Fact, Part};
use crate::decision_table;
use crate::markdown::{escape, fenced, link};

/// GitHub's limit is in characters. Counting bytes keeps within it however those are counted.
const BYTES_MAX: usize = 65_536;
/// The room for the sentence that says what was left out.
const NOTICE_BYTES: usize = 400;

/// What a piece is, the most important first.
#[derive(Clone, Copy, PartialEq)]
enum Rank {
    Frame,
    Title,
    Context,
    Details,
    Diagram,
    Reproduction,
    Appendix,
}

struct Piece {
    rank: Rank,
    text: String,
}

impl Rank {
    fn loss(self) -> &'static str {
        match self {
            Rank::Frame => "part of the summary",
            Rank::Title => "some findings",
            Rank::Context => "some lists and tables",
            Rank::Details => "the details of some findings",
            Rank::Diagram => "the diagram",
            Rank::Reproduction => "some links and commands",
            Rank::Appendix => "some or all of the appendix",
        }
    }
}

/// Writes a review. With the address of a `page`, each finding links to its run. `command` gives the shell command that
/// searches for all repairs of a finding.
pub fn comment(
    report: &Report,
    page: Option<&str>,
    command: &dyn Fn(&ReportEntry) -> Option<String>,
) -> String {
    let names = &Names::of(report);
    let mut pieces = Vec::new();
    let mut add = |rank, text| pieces.push(Piece { rank, text });
    add(Rank::Frame, format!("# Design review: {}", escape(&report.title)));
    add(Rank::Frame, format!("Reviewed on {}.", report.date));
    add(Rank::Frame, bullets(&report.summary, names));

    for section in outline::sections(report) {
        add(Rank::Frame, format!("## {}", section.heading));
        for part in &section.parts {
            match part {
                Part::Diagram => add(Rank::Diagram, diagram(report)),
                Part::Finding(entry) => {
                    add(
                        Rank::Title,
                        format!("### {}. {}", entry.number, prose(&entry.title, names)),
                    );
                    add(Rank::Details, details(entry, names));
                    let run = page
                        .zip(entry.example.as_ref())
                        .and_then(|(page, run)| run_link(page, run));
                    let command = command(entry).map(|command| {
                        format!("To search for a repair:\n\n{}", fenced("sh", &[command]))
                    });
                    run.into_iter().chain(command).for_each(|text| add(Rank::Reproduction, text));
                }
                Part::WhatIf(decision) => {
                    let table = decision_table::table(decision, page).to_untitled_markdown();
                    add(Rank::Context, table.trim_end().into());
                }
                Part::Folded(..) => add(Rank::Appendix, block(part, names)),
                _ => add(Rank::Context, block(part, names)),
            }
        }
    }
    add(Rank::Frame, COLOPHON.into());
    fit(pieces)
}

fn fit(mut pieces: Vec<Piece>) -> String {
    const SEPARATOR: &str = "\n\n";
    pieces.retain(|piece| !piece.text.is_empty());
    let mut ranked = Vec::from_iter(0..pieces.len());
    by_key(&mut ranked, |index| (pieces[*index].rank as u64) << 32 | *index as u64);

    let mut room = BYTES_MAX - NOTICE_BYTES;
    let mut lost = Vec::new();
    for index in ranked {
        let Piece { rank, text } = &mut pieces[index];
        // Once a title is gone, its details would appear under another finding.
        match room
            .checked_sub(text.len() + SEPARATOR.len())
            .filter(|_| !lost.contains(&Rank::Title))
        {
            Some(left) => room = left,
            None => {
                text.clear();
                lost.push(*rank);
                lost.dedup();
            }
        }
    }

    let mut texts =
        Vec::from_iter(pieces.into_iter().map(|piece| piece.text).filter(|text| !text.is_empty()));
    if !lost.is_empty() {
        let losses = list(&Vec::from_iter(lost.into_iter().map(Rank::loss)));
        texts.push(format!("**Shortened to fit a comment.** Left out: {losses}. `faultline review --html` writes the whole review."));
    }
    texts.join(SEPARATOR) + "\n"
}

fn block(part: &Part, names: &Names) -> String {
    match part {
        Part::Paragraph(text) => escape(text),
        Part::List(items) => bullets(items, names),
        Part::Table(titles, rows) => {
            let line = |cells: &[&str; 2]| format!("| {} |", cells.map(escape).join(" | "));
            format!(
                "{}\n|---|---|\n{}",
                line(titles),
                Vec::from_iter(rows.iter().map(line)).join("\n")
            )
        }
        Part::Code(lines) => fenced("text", lines),
        Part::Folded(label, inner) => {
            format!(
                "<details>\n<summary>{label}</summary>\n\n{}\n\n</details>",
                block(inner, names)
            )
        }
        Part::Diagram | Part::Agenda | Part::Finding(_) | Part::Plot | Part::WhatIf(_) => {
            String::new()
        }
    }
}

fn prose(text: &str, names: &Names) -> String {
    // Escaping trims a text, but the spaces beside a name have to stay.
    let plain = |text: &str| {
        let space = |is_there: bool| if is_there { " " } else { "" };
        let has_last = text.ends_with(' ') && !text.trim().is_empty();
        format!("{}{}{}", space(text.starts_with(' ')), escape(text), space(has_last))
    };
    names.mark(text.trim(), plain, |name| format!("`{name}`"))
}

fn bullets(items: &[String], names: &Names) -> String {
    Vec::from_iter(items.iter().map(|item| format!("- {}", prose(item, names)))).join("\n")
}

fn details(entry: &ReportEntry, names: &Names) -> String {
    let mut lines = Vec::new();
    for Fact { label, text, code, steps, remarks } in outline::facts(entry) {
        lines.push(format!("- **{label}:** {}", prose(&text, names)).trim_end().into());
        lines.extend(
            steps.iter().map(|(label, step)| format!("  - {label}: {}", prose(step, names))),
        );
        if !code.is_empty() {
            lines.extend(fenced("text", &code).lines().map(|line| format!("  {line}")));
        }
        lines.extend(remarks.iter().map(|remark| format!("  - {}", prose(remark, names))));
    }
    lines.push(format!("- **Id:** {}", escape(&entry.ids.join(" "))));
    lines.join("\n")
}

fn run_link(page: &str, Example { scenario, .. }: &Example) -> Option<String> {
    let fragment = Link { text: scenario.to_text(), moment: None }.encode().ok()?;
    let fragment = checkpoints::add_of(&fragment, Time::ZERO, Some(scenario), None);
    Some(link("Open the run", &format!("{page}{fragment}")))
}

/// A Mermaid flowchart, since a comment cannot contain an image. Unlike labels, names have no characters to escape.
fn diagram(report: &Report) -> String {
    let design = report.design.architecture().unwrap_or_default();
    let mut lines = vec!["flowchart LR".to_string()];
    lines.extend(
        design
            .blocks
            .iter()
            .enumerate()
            .map(|(index, block)| format!("  b{index}[\"{}\"]", block.name)),
    );
    lines.extend(design.edges.iter().map(|edge| {
        format!("  b{} {} b{}", edge.from, if edge.is_async { "-.->" } else { "-->" }, edge.to)
    }));
    fenced("mermaid", &lines)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fitted(findings: usize) -> String {
        let finding = |number| {
            [
                Piece { rank: Rank::Title, text: format!("### {number}.") },
                Piece { rank: Rank::Details, text: fenced("text", &["é".repeat(500)]) },
            ]
        };
        let appendix = Piece { rank: Rank::Appendix, text: "appendix ".repeat(500) };
        fit([appendix].into_iter().chain((1..=findings).flat_map(finding)).collect())
    }

    #[test]
    fn a_long_review_loses_the_least_important_pieces_and_says_so() {
        assert!(!fitted(50).contains("Shortened"));
        for (findings, loss) in [(62, Rank::Appendix), (500, Rank::Details), (9_000, Rank::Title)] {
            let text = fitted(findings);
            assert!(text.len() <= BYTES_MAX && text.matches("```").count().is_multiple_of(2));
            assert!(text.contains(&format!("Left out: {}", loss.loss())), "{findings}");
            assert_eq!(text.contains(&format!("### {findings}.")), loss != Rank::Title);
        }
    }
}
