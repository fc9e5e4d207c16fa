//! The repairs of a design as plain text and as Markdown.

use std::io::{self, Write};

use operations::fix::Report;
use operations::fix::words::{changes_steps, difference, figures, price, violation};
use operations::markdown::{escape, fenced};
use run::syntax::shown;

/// Prints the report as plain text.
pub fn print(report: &Report, out: &mut dyn Write) -> io::Result<()> {
    if let Some(details) = details(report) {
        writeln!(out, "{details}\n")?;
    }
    writeln!(out, "{}", report.found.summary())
}

/// The violation, the repairs and what did not help; `None` if nothing broke.
pub fn details(Report { original, found }: &Report) -> Option<String> {
    let indented = |lines: Vec<String>, width: usize| {
        lines.into_iter().map(move |line| " ".repeat(width) + &line)
    };
    let mut lines: Vec<String> =
        violation(found.broken.as_ref()?, found).iter().map(|line| shown(line)).collect();
    lines.extend(indented(figures(found.faulty.as_ref(), &found.calm), 3));

    for (number, repair) in (1..).zip(&found.repairs) {
        lines.push(format!("\n{number}. {}", repair.lines().join("\n   ")));
        if changes_steps(repair) {
            lines.extend(indented(difference(original, &repair.scenario), 5));
        }
        lines.extend(indented(price(repair), 3));
    }

    if !found.unhelpful.is_empty() {
        lines.push("\nDid not help:".into());
    }
    for attempt in &found.unhelpful {
        lines.push(format!("   {}: {}", attempt.lines.join(" and "), attempt.reason));
    }
    Some(lines.join("\n"))
}

/// Prints it as Markdown, with each change as a difference of the design.
pub fn print_markdown(report: &Report, out: &mut dyn Write) -> io::Result<()> {
    let Report { original, found: report } = report;
    let list = |out: &mut dyn Write, items: Vec<String>| {
        writeln!(out)?;
        items.iter().try_for_each(|it| writeln!(out, "- {}", escape(it)))
    };
    writeln!(out, "## What fixes it?\n\n{}", escape(&report.summary()))?;
    let Some(broken) = &report.broken else { return Ok(()) };
    writeln!(out, "\n{}", escape(&shown(&violation(broken, report).join(" "))))?;
    list(out, figures(report.faulty.as_ref(), &report.calm))?;
    for (number, repair) in (1..).zip(&report.repairs) {
        writeln!(out, "\n### {number}. {}", escape(&repair.tactics.join(", ")))?;
        writeln!(out, "\n{}", fenced("diff", &difference(original, &repair.scenario)))?;
        list(out, price(repair))?;
    }
    if report.unhelpful.is_empty() {
        return Ok(());
    }
    writeln!(out, "\n### Did not help")?;
    list(
        out,
        report
            .unhelpful
            .iter()
            .map(|it| format!("{}: {}", it.lines.join(" and "), it.reason))
            .collect(),
    )
}
