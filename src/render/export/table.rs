//! A table of outcomes, such as “What if”, as Markdown and as plain text. All its strings are plain text.

use observer::Tone;
use run::syntax::shown;
use textwrap::core::Fragment;
use textwrap::wrap_algorithms::wrap_first_fit;

use crate::markdown::{escape, link};

/// Plain text wraps a cell at this many characters, so that a few columns of sentences fit into a terminal.
const COLUMN_MAX: usize = 28;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    pub title: String,
    /// What stands above it, such as a recommendation. It may be empty.
    pub lead: String,
    /// The head of the labels, and then one for each cell of a row.
    pub heads: Vec<String>,
    pub rows: Vec<Row>,
    /// It may be empty.
    pub footnote: String,
    /// The address at which the whole table opens.
    pub link: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    pub label: String,
    pub link: Option<String>,
    /// Whether it is the run that the other rows are compared with. Its label then ends with “(this run)”.
    pub is_this_run: bool,
    pub cells: Vec<Cell>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    pub text: String,
    pub tone: Tone,
    pub link: Option<String>,
}

impl Row {
    /// The label with the mark of this run.
    pub fn marked_label(&self) -> String {
        if self.is_this_run { format!("{} (this run)", self.label) } else { self.label.clone() }
    }
}

impl Table {
    /// A table as on GitHub, between its title and its footnote. Markdown has no colours, so harm is bold.
    pub fn to_markdown(&self) -> String {
        format!("**{}**\n\n{}", escape(&self.title), self.to_untitled_markdown())
    }

    /// The Markdown for a document that has its own heading.
    pub fn to_untitled_markdown(&self) -> String {
        let line = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
        let linked = |label: String, address: &Option<String>| match address {
            Some(address) => link(&label, address),
            None => label,
        };

        let mut text = paragraph(escape(&self.lead));
        text += &line(self.heads.iter().map(|head| escape(head)).collect());
        text += &line(vec!["---".into(); self.heads.len()]);
        for row in &self.rows {
            let mut cells = vec![linked(escape(&row.marked_label()), &row.link)];
            for cell in &row.cells {
                let bold = if cell.tone == Tone::Harm { "**" } else { "" };
                cells.push(linked(format!("{bold}{}{bold}", escape(&cell.text)), &cell.link));
            }
            text += &line(cells);
        }
        let way_in = self.link.as_ref().map(|address| link("Open it in Faultline", address));
        let foot = format!("{} {}", escape(&self.footnote), way_in.unwrap_or_default());
        if !foot.trim().is_empty() {
            text += &format!("\n{}\n", foot.trim());
        }
        text
    }

    /// Aligned columns, without the links.
    pub fn to_text(&self) -> String {
        let mut rows = vec![Vec::from_iter(self.heads.iter().map(|head| wrap(head, COLUMN_MAX)))];
        for row in &self.rows {
            let cells = row.cells.iter().map(|cell| wrap(&cell.text, COLUMN_MAX));
            rows.push([wrap(&row.marked_label(), COLUMN_MAX)].into_iter().chain(cells).collect());
        }
        let width = |column: usize| {
            let lines = rows.iter().filter_map(|row| row.get(column)).flatten();
            lines.map(|line| line.chars().count()).max().unwrap_or(0)
        };
        let height = |row: &Vec<Vec<String>>| row.iter().map(Vec::len).max().unwrap_or(0);
        // Rows of several lines would run into each other.
        let gap = if rows[1..].iter().any(|row| height(row) > 1) { "\n" } else { "" };

        let mut text = paragraph(shown(&self.title)) + &paragraph(wrap(&self.lead, 100).join("\n"));
        for row in &rows {
            for index in 0..height(row) {
                let cells = row.iter().enumerate().map(|(column, lines)| {
                    format!("{:<1$}   ", lines.get(index).map_or("", |line| line), width(column))
                });
                text += cells.collect::<String>().trim_end();
                text.push('\n');
            }
            text += gap;
        }
        let text = format!("{}\n\n{}", text.trim_end(), wrap(&self.footnote, 100).join("\n"));
        format!("{}\n", text.trim_end())
    }
}

fn paragraph(text: String) -> String {
    if text.is_empty() { text } else { text + "\n\n" }
}

/// The lines of a text, broken at spaces, but not before a unit of time.
fn wrap(text: &str, width: usize) -> Vec<String> {
    let is_unit = |word: &str| matches!(word.trim_end_matches(['.', ',', ';']), "s" | "ms");
    let words: Vec<String> = text.split_whitespace().map(shown).collect();
    let phrases: Vec<Phrase> = words.chunk_by(|_, next| is_unit(next)).map(Phrase).collect();

    let lines =
        wrap_first_fit(&phrases, &[width as f64]).into_iter().filter(|line| !line.is_empty());
    lines
        .map(|line| Vec::from_iter(line.iter().map(|phrase| phrase.0.join(" "))).join(" "))
        .collect()
}

/// A word and its unit, if it has one. The unit may overhang the line.
#[derive(Debug)]
struct Phrase<'a>(&'a [String]);

impl Fragment for Phrase<'_> {
    fn width(&self) -> f64 {
        self.0[0].chars().count() as f64
    }

    fn whitespace_width(&self) -> f64 {
        (1 + self.0[1..].iter().map(|unit| 1 + unit.len()).sum::<usize>()) as f64
    }

    fn penalty_width(&self) -> f64 {
        0.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table() -> Table {
        let cell = |text: &str, tone, link: Option<&str>| {
            vec![Cell { text: text.into(), tone, link: link.map(String::from) }]
        };
        let lost = cell("8 acknowledged writes were lost", Tone::Harm, Some("https://a/#1|2"));
        let kept = cell("None", Tone::Good, None);
        Table {
            title: "What if".into(),
            lead: String::new(),
            link: None,
            heads: vec![String::new(), "a | <b>".into()],
            rows: vec![
                Row { label: "Async".into(), link: None, is_this_run: true, cells: lost },
                Row { label: "[x]".into(), link: Some("#3".into()), cells: kept, ..Row::default() },
            ],
            footnote: "One *seed*.".into(),
        }
    }

    #[test]
    fn markdown_has_links_and_keeps_text_as_text() {
        let expected = r"**What if**

|  | a \| \<b> |
| --- | --- |
| Async (this run) | [**8 acknowledged writes were lost**](<https://a/#1%7C2>) |
| [\[x\]](<#3>) | None |

One \*seed\*.
";
        assert_eq!(table().to_markdown(), expected);
    }

    #[test]
    fn a_unit_stays_beside_its_number() {
        assert_eq!(wrap("“a” for 15 ms, or 2 s then", 10), ["“a” for 15 ms,", "or 2 s", "then"]);
        assert!(wrap(" ", 10).is_empty());
    }

    #[test]
    fn plain_text_is_aligned_and_wrapped() {
        let expected = "What if

                   a | <b>

Async (this run)   8 acknowledged writes were
                   lost

[x]                None

One *seed*.
";
        assert_eq!(table().to_text(), expected);
    }
}
