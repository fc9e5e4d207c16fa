//! The last part of a review: how much load the design takes, in a few sentences.

use super::args::Args;
use crate::context::{Context, Failure};
use crate::json;
use operations::capacity::{Report, rows};
use run::syntax::shown;

/// A design whose capacity cannot be measured gets a sentence, and its review does not fail.
pub fn print(
    report: &Result<Report, String>,
    args: &Args,
    cx: &mut Context,
) -> Result<(), Failure> {
    let (headline, lines) = match report {
        Ok(report) => (report.headline().unwrap_or_default(), sentences(report)),
        Err(reason) => {
            ("Capacity: not measured".into(), vec![format!("{}.", reason.trim_end_matches('.'))])
        }
    };

    if args.json {
        report.iter().flat_map(rows).try_for_each(|row| json::line(cx.out, &row))?;
    } else {
        writeln!(cx.out, "\n{headline}")?;
        lines.iter().try_for_each(|line| writeln!(cx.out, "{}", shown(line)))?;
    }
    Ok(())
}

fn sentences(found: &Report) -> Vec<String> {
    let mut lines = found.sentences();
    lines.extend(found.remarks.iter().map(ToString::to_string));
    lines.push("faultline capacity measures this with longer runs, and plots it.".into());
    lines
}
