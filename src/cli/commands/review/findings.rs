//! The findings of a review, as plain text and JSON.

use std::io::{self, Write};

use super::args::Args;
use crate::json;
use kernel::prose::count;
use operations::review::{FindingRow, HOW_TO_ACCEPT, Report, Summary, WeaknessRow};
use review::findings::{Finding, clearest_cell};
use review::guesses::{Choice, Question};
use run::syntax::shown;

/// The command that repairs a finding.
pub fn fix_command(report: &Report, finding: &Finding, args: &Args) -> String {
    let table = &report.table;
    let (property, _) = table.plan.properties[finding.property];
    // Answers that no file has recorded reach `fix` only as part of the run.
    let Some(id) = finding.main_id(table).filter(|_| args.answers.is_empty()) else {
        let show =
            args.show_command(&report.fault_name(&finding.cell), report.deciding_property(finding));
        return format!("{show} | faultline fix - --property {property}");
    };

    // Two promises about the same requests can share an id.
    let id = id.to_string();
    let [any, own] =
        [None, Some(finding.property)].map(|property| clearest_cell(table, &id, property));
    args.fix_command(&id, (own.is_some() && any != own).then_some(property))
}

/// Prints the headline and the findings, or else those about capacity that have come after the `printed` ones.
pub fn print_list(
    report: &Report,
    printed: usize,
    args: &Args,
    out: &mut dyn Write,
) -> io::Result<()> {
    let entries = report.findings.entries();
    if printed == 0 {
        writeln!(out, "{}", report.findings.headline)?;
        report.findings.caveat.iter().try_for_each(|caveat| writeln!(out, "{caveat}"))?;
    } else if entries.len() > printed {
        writeln!(out, "\n{} about capacity:", count(entries.len() - printed, "more finding"))?;
    }
    for entry in &entries[printed..] {
        if let Some(heading) = entry.heading {
            writeln!(out, "\n{heading}:")?;
        }
        let number = format!("{}. ", entry.number);
        writeln!(out, "\n{number}{}", entry.title)?;
        let open = entry.finding.filter(|_| !entry.ruling.is_accepted);
        let command = open.map(|finding| fix_command(report, finding, args));
        for line in entry.text(&report.table).iter().chain(&command).map(|line| shown(line)) {
            writeln!(out, "{:1$}{line}", "", number.len())?;
        }
    }
    Ok(())
}

/// Prints the findings that are left, then what the design survives and what the runs leave out.
pub fn print(report: &Report, printed: usize, args: &Args, out: &mut dyn Write) -> io::Result<()> {
    print_list(report, printed, args, out)?;
    print_questions(&report.findings.questions, out)?;

    let mut remarks = report.table.plan.remarks();
    remarks.push(match report.findings.list.is_empty() {
        true => "--table shows all faults.".into(),
        false => "--table shows all faults, and --show prints the run of one, for “faultline why -” or “faultline open -”."
            .into(),
    });
    remarks.extend((report.findings.open() > 0).then(|| HOW_TO_ACCEPT.into()));
    for paragraph in [report.findings.unmatched(), report.findings.lines(), remarks]
        .iter()
        .filter(|lines| !lines.is_empty())
    {
        writeln!(out, "\n{}", paragraph.join("\n"))?;
    }
    Ok(())
}

fn print_questions(questions: &[Question], out: &mut dyn Write) -> io::Result<()> {
    if !questions.is_empty() {
        writeln!(out, "\nQuestions. To answer one, add its flag to this command:")?;
    }
    for Question { text, effect, choices } in questions {
        writeln!(out, "\n{text} {effect}")?;
        let width = choices.iter().map(|choice| choice.label.len()).max().unwrap_or(0);
        for Choice { label, answer } in choices {
            writeln!(out, "   {label:width$}  --answer {answer}")?;
        }
    }
    Ok(())
}

/// Prints a line for each finding, and the summary.
pub fn print_json(report: &Report, out: &mut dyn Write) -> io::Result<()> {
    let mut rows = report
        .findings
        .unfolded()
        .into_iter()
        .filter_map(|finding| FindingRow::of(&report.table, &report.findings, finding));
    rows.try_for_each(|row| json::sorted_line(out, &row))?;
    for weakness in report.findings.weaknesses() {
        json::sorted_line(out, &WeaknessRow::of(&report.table, &report.findings, weakness))?;
    }
    json::sorted_line(out, &Summary::of(&report.table, &report.findings))
}
