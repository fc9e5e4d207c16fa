//! The repairs of a design as plain text and as Markdown.

use std::io::{self, Write};

use operations::fix::Report;
use operations::fix::words::{changes_steps, difference, figures, price, violation};
use operations::markdown::{escape, fenced};
use review::Work;
use review::fix::{Report as Found, Search};
use run::syntax::shown;

/// Prints the report as plain text, in the order in which the search finds it.
#[derive(Default)]
pub struct Printer {
    has_violation: bool,
    /// The lines of the repair that was printed before its confirmation.
    first_repair: Option<Vec<String>>,
}

impl Printer {
    /// Prints the violation and the first repair as soon as they are known.
    pub fn progress(&mut self, search: &Search, out: &mut dyn Write) -> io::Result<()> {
        if self.first_repair.is_some() || search.is_done() {
            return Ok(());
        }
        let found = search.report();
        // The counter-example is final once changes are tried.
        if found.changes > 0 {
            self.violation(&found, out)?;
        }
        if let Some(first) = found.repairs.first() {
            self.first_repair = Some(first.lines());
            writeln!(
                out,
                "\nFound first, still to be confirmed and ranked: {}",
                first.lines().join(" and ")
            )?;
        }
        out.flush()
    }

    fn violation(&mut self, found: &Found, out: &mut dyn Write) -> io::Result<()> {
        let is_new = !std::mem::replace(&mut self.has_violation, true);
        opening(found).iter().filter(|_| is_new).try_for_each(|line| writeln!(out, "{line}"))
    }

    /// Prints the rest.
    pub fn finish(mut self, report: &Report, out: &mut dyn Write) -> io::Result<()> {
        if report.found.broken.is_some() {
            self.violation(&report.found, out)?;
            let mut rejected = report.found.unhelpful.iter();
            if let Some(first) =
                rejected.find(|attempt| Some(&attempt.lines) == self.first_repair.as_ref())
            {
                writeln!(out, "That change was not confirmed: {}.", first.reason)?;
            }
            results(report).iter().try_for_each(|line| writeln!(out, "{line}"))?;
            writeln!(out)?;
        }
        writeln!(out, "{}", report.found.summary())
    }
}

/// The violation, the repairs and the rejected changes; `None` if nothing broke.
pub fn details(report: &Report) -> Option<String> {
    report.found.broken.as_ref()?;
    Some([opening(&report.found), results(report)].concat().join("\n"))
}

fn indented(lines: Vec<String>, width: usize) -> impl Iterator<Item = String> {
    lines.into_iter().map(move |line| " ".repeat(width) + &line)
}

fn opening(found: &Found) -> Vec<String> {
    let violation = found.broken.iter().flat_map(|broken| violation(broken, found));
    let figures = indented(figures(found.faulty.as_ref(), &found.calm), 3);
    violation.map(|line| shown(&line)).chain(figures).collect()
}

fn results(Report { original, found }: &Report) -> Vec<String> {
    let mut lines: Vec<String> =
        found.advice.iter().map(|text| format!("\nAdvice: {text}")).collect();
    for (number, repair) in (1..).zip(&found.repairs) {
        lines.push(format!("\n{number}. {}", repair.lines().join("\n   ")));
        if changes_steps(repair) {
            lines.extend(indented(difference(original, &repair.scenario), 5));
        }
        lines.extend(indented(price(repair), 3));
    }

    lines.extend(found.questions.iter().map(|text| format!("\nQuestion: {text}")));
    if !found.unhelpful.is_empty() {
        lines.push("\nTried and rejected:".into());
    }
    for attempt in &found.unhelpful {
        lines.push(format!("   {}: {}", attempt.lines.join(" and "), attempt.reason));
    }
    lines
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
    let section = |out: &mut dyn Write, heading: &str, items: Vec<String>| {
        if items.is_empty() {
            return Ok(());
        }
        writeln!(out, "\n### {heading}")?;
        list(out, items)
    };

    section(out, "Advice", report.advice.clone())?;
    for (number, repair) in (1..).zip(&report.repairs) {
        writeln!(out, "\n### {number}. {}", escape(&repair.tactics.join(", ")))?;
        writeln!(out, "\n{}", fenced("diff", &difference(original, &repair.scenario)))?;
        list(out, price(repair))?;
    }
    section(out, "Questions", report.questions.clone())?;

    let attempts = report.unhelpful.iter();
    let rejected =
        attempts.map(|attempt| format!("{}: {}", attempt.lines.join(" and "), attempt.reason));
    section(out, "Tried and rejected", rejected.collect())
}
