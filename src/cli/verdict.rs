//! The headline, and the verdict on a property, in a terminal:
//!
//! ```text
//!   ✗ election-safety  violated at 1.2s
//!       At most one leader in a term
//!       n0 and n3 both lead term 2
//! ```

use std::io::{self, Write};

use console::Style;
use observer::{Headline, Tone};
use operations::verdicts::Wording;
use run::assessment::PropertyResult;

use crate::layout::Layout;

const INDENT: &str = "      ";

pub fn style(tone: Tone) -> Style {
    match tone {
        Tone::Harm => Style::new().red(),
        Tone::Warning => Style::new().yellow(),
        Tone::Neutral => Style::new(),
        Tone::Good => Style::new().green(),
    }
}

pub fn print_headline(headline: &Headline, layout: Layout, out: &mut dyn Write) -> io::Result<()> {
    let lead = layout.styled(&headline.lead, style(headline.tone).bold());
    layout.hanging("  ", &format!("{lead}{}", headline.detail), out)
}

/// Prints a verdict. `remark` follows its result.
pub fn print(
    verdict: &Wording,
    remark: &str,
    layout: Layout,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (mark, colour) = match verdict.result {
        PropertyResult::Holds => ("✓", Style::new().green()),
        PropertyResult::Violated | PropertyResult::Stuck => ("✗", Style::new().red()),
        PropertyResult::Pending => ("?", Style::new().yellow()),
        excused if excused.is_broken() => ("!", Style::new().yellow()),
        _ => ("-", Style::new().dim()),
    };
    let mark = layout.styled(mark, colour.clone());
    let outcome = layout.styled(&verdict.outcome, colour);
    writeln!(out, "  {mark} {}  {outcome}{remark}", layout.bold(verdict.id))?;

    layout.hanging(INDENT, &layout.styled(verdict.name, Style::new().dim()), out)?;
    verdict.reasons.iter().try_for_each(|reason| layout.hanging(INDENT, reason, out))
}
