//! `compare --what-if`: the table of a design's questions and options, or else that of the same faults with one change.

use std::io::{self, Write};

use export::{decision_table, json, whatif};
use operations::parallel::cores;
use operations::review_document::what_if;
use review::decision_table::{DecisionTable, Words};
use search::whatif::Table;

use crate::context::{Context, Exit, Failure};
use crate::flags::{self, PageUrl};
use crate::overrides::Overrides;

#[derive(clap::Args)]
#[command(mut_arg("url", |page| page.requires("what_if")))]
pub struct Flags {
    /// Prints a design's options under its questions, or else the same faults with each change
    #[arg(long, conflicts_with_all = ["branch", "against", "until", "records"])]
    pub what_if: bool,
    /// Prints that table as Markdown, with a link if the address of the page is known
    #[arg(long, requires = "what_if", conflicts_with = "json")]
    markdown: bool,
    #[command(flatten)]
    page: PageUrl,
}

pub fn print(
    arguments: &[String],
    set: &Overrides,
    args: &Flags,
    is_json: bool,
    cx: &mut Context,
) -> Result<Exit, Failure> {
    let [argument] = arguments else {
        return Err("Expected one scenario with --what-if".to_string().into());
    };
    let source = set.read(argument, cx)?;
    source.check_proposal()?;
    let page = flags::page(args.page.url.as_deref(), argument)?;
    let Some(decision) = what_if(&source.scenario, &cx.environment(cores())) else {
        let mut study = review::whatif::study(&source.scenario, cx.catalogue.entries())?;
        while study.try_next() {}
        let (changes, page) = (study.table(), page.as_deref());
        if is_json {
            write_changes(&changes, page, cx.out)?;
        } else if args.markdown {
            write!(cx.out, "{}", whatif::table(&changes, page).to_markdown())?;
        } else {
            write!(cx.out, "{}", whatif::table(&changes, None).to_text())?;
        }
        return Ok(Exit::Passed);
    };

    if is_json {
        let page = page.unwrap_or_default();
        let width = decision.columns.len();
        (0..width)
            .flat_map(|column| (column..decision.cells.len()).step_by(width))
            .try_for_each(|cell| write_json(&decision, cell, &page, cx.out))?;
    } else if args.markdown {
        write!(cx.out, "{}", decision_table::table(&decision, page.as_deref()).to_markdown())?;
    } else {
        write!(cx.out, "{}", decision_table::table(&decision, None).to_text())?;
    }
    Ok(Exit::Passed)
}

fn write_changes(changes: &Table, page: Option<&str>, out: &mut dyn Write) -> io::Result<()> {
    for (index, row) in changes.rows.iter().chain(&changes.others).enumerate() {
        let link = whatif::fragment(row).map(|fragment| page.unwrap_or("").to_owned() + &fragment);
        let offer = changes.offer.as_ref().filter(|offer| offer.row == index);
        json::row(out, "change", |line| {
            line.text("label", &row.label)?;
            let cells = changes.columns.iter().zip(&row.cells);
            line.objects("cells", cells, |fields, (column, cell)| {
                fields.text("column", column)?;
                fields.text("text", &cell.text)?;
                fields.value("value", cell.value)?;
                fields.value("differs", cell.differs)
            })?;
            line.value("offer", offer.map(|offer| &*offer.sentence))?;
            line.value("link", link.as_deref())
        })?;
    }
    Ok(())
}

fn write_json(
    decision: &DecisionTable,
    index: usize,
    page: &str,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (option, _) = decision.heads(index);
    let proposal = &decision.document.proposal;
    let question = proposal.questions.get(index / decision.columns.len());
    let words = decision.cells[index].words();
    let outcome = decision.cells[index].shown().map(|(_, outcome)| outcome);
    // The page shows a price without a colour, but its run has a tone too.
    let tone = outcome.zip(words.as_ref()).map(|(outcome, words)| match words.caveat {
        Some(_) => words.tone,
        None => outcome.tally.tone,
    });
    let link =
        decision_table::fragment(decision, index).map(|fragment| page.to_owned() + &fragment);
    json::row(out, "cell", |row| {
        row.text("option", proposal.option_name(option))?;
        row.value("question", question.map(|question| &*question.name))?;
        row.value("text", words.as_ref().map(Words::line).as_deref())?;
        row.value("tone", tone)?;
        row.value("p99", outcome.and_then(|outcome| outcome.p99))?;
        row.value("broken", outcome.map_or(&[][..], |own| &own.broken))?;
        row.value("link", link.as_deref())
    })
}
