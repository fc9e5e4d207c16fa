//! The command `shrink`, and the output of shrunk scenarios: a scenario file in which everything
//! else is a comment. The link is a comment too, because its fragment begins with `#`.

use std::io::IsTerminal;

use crate::args::Args;
use crate::source::{self, BRANCH};
use crate::{Command, Context, Failure, Outcome, crash};
use scenario::Scenario;
use scenario::link::Link;
use search::shrink::Shrink;
use search::violation::{Judgement, judge};

pub const SHRINK: Command = Command {
    name: "shrink",
    usage: "shrink FILE|LINK|- [--branch NAME] [--property ID] [--attempts N] [--base URL]",
    summary: "Shrinks a scenario that violates a property.",
    help: "\
Removes actions, nodes and settings, rounds times, and tries other seeds, as long as the same
property is violated. Prints the smallest scenario and its link, as a file that can be run.

  --branch NAME  shrinks this branch instead of the trunk
  --property ID  the property that has to be violated; default: the first one that is
  --attempts N   tries at most N scenarios
  --base URL     the address of the page, for the link
",
    flags: &[BRANCH, ("--property", true), ("--attempts", true), ("--base", true)],
    run: shrink,
};

/// A shrunk scenario.
pub struct Smallest {
    /// The scenario.
    pub scenario: Scenario,
    /// How many scenarios were tried.
    pub attempts: u32,
}

/// Shrinks a scenario that violates a property, with at most so many attempts.
pub fn of(
    scenario: &Scenario,
    property: &str,
    attempts: u32,
    cx: &mut Context,
) -> Result<Smallest, Failure> {
    let mut shrink = Shrink::new(scenario, property)?;
    if attempts != u32::MAX {
        shrink = shrink.limited_to(attempts);
    }
    let shown = std::io::stderr().is_terminal();
    let mut attempts = 0;
    let name = || format!("{}, while shrinking a violation of {property}", scenario.info().id);
    while let Some(progress) = crash::guard(name, || Ok::<_, Failure>(shrink.next()))? {
        attempts = progress.attempts;
        if shown && (progress.smaller || attempts.is_multiple_of(100)) {
            write!(cx.err, "\r\u{1b}[Kshrinking: {} actions left", progress.actions)?;
            cx.err.flush()?;
        }
    }
    if shown {
        write!(cx.err, "\r\u{1b}[K")?;
    }
    Ok(Smallest { scenario: shrink.best(), attempts })
}

impl Smallest {
    /// Prints the scenario, and how it differs from the original.
    pub fn print(&self, of: &Scenario, args: &Args, cx: &mut Context) -> Result<(), Failure> {
        let (before, after) = (of.setup.actions.len(), self.scenario.setup.actions.len());
        let attempts = self.attempts;
        writeln!(cx.out, "# Shrunk from {before} actions to {after} in {attempts} attempts.")?;
        print(&self.scenario, args, cx)
    }
}

/// Prints a scenario and its link.
pub fn print(scenario: &Scenario, args: &Args, cx: &mut Context) -> Result<(), Failure> {
    let text = scenario.to_text();
    write!(cx.out, "{text}")?;
    let fragment = Link { text, moment: None }.encode().map_err(|error| error.to_string())?;
    match args.value("--base") {
        None => writeln!(cx.out, "{fragment}")?,
        Some(base) => writeln!(cx.out, "# {base}{fragment}")?,
    }
    Ok(())
}

fn shrink(args: &Args, cx: &mut Context) -> Result<Outcome, Failure> {
    let attempts = match args.value("--attempts") {
        None => u32::MAX,
        Some(text) => text.parse().map_err(|_| format!("--attempts: “{text}” is not a number"))?,
    };
    let source = source::read(args.one("a scenario to shrink")?, cx)?;
    let (name, scenario) = source.chosen(args, cx)?;
    let property = match args.value("--property") {
        Some(id) => id.to_string(),
        None => {
            let Judgement { violations, beyond, .. } = judge(&scenario, None);
            match violations.first() {
                Some(first) => first.property.into(),
                None if beyond => {
                    return Err(format!(
                        "{name}: a property is violated only after a fault that the pattern does not claim to \
                         survive: name it with --property"
                    )
                    .into());
                }
                None => return Err(format!("{name}: no property is violated").into()),
            }
        }
    };
    let smallest = of(&scenario, &property, attempts, cx)?;
    writeln!(cx.out, "# {property} is violated.")?;
    smallest.print(&scenario, args, cx)?;
    Ok(Outcome::Passed)
}
