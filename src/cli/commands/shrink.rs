//! The command `shrink`, and the output of shrunk scenarios: a scenario file in which everything
//! else is a comment. The link is a comment too, because its fragment begins with `#`.

use crate::context::{Context, Exit, Failure};
use crate::flags::{self, PageUrl, ShrinkDesign};
use crate::overrides::Overrides;
use crate::source;
use kernel::prose;
use operations::{crash, link};
use scenario::Scenario;
use search::shrink::{RECORDS, Shrink};
use search::violation::{CheckReport, check_scenario};

/// Shrinks a scenario that violates a property
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION)]
pub struct Args {
    /// A scenario to shrink
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    #[command(flatten)]
    set: Overrides,
    /// Shrinks this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// The property that has to be violated; default: the first one that is
    #[arg(long, value_name = "ID")]
    property: Option<String>,
    /// Tries at most N scenarios, however many records they have
    #[arg(long, value_name = "N", value_parser = flags::number)]
    attempts: Option<u32>,
    #[command(flatten)]
    design: ShrinkDesign,
    #[command(flatten)]
    page: PageUrl,
}

const DESCRIPTION: &str = "
Removes actions, nodes and settings, rounds times, and tries other seeds, as long as the same
property is violated. Prints the smallest scenario and its link, as a file that can be run.
A design loses faults and requests, and stays as it is written. Shrinking stops after 15,000
attempts, or when they have simulated 200 million records together.";

/// A shrunk scenario.
pub struct Shrunk {
    /// The scenario.
    pub scenario: Scenario,
    /// How many scenarios were tried.
    pub attempts: u32,
    /// The parts that were removed from its design.
    pub removed: Vec<String>,
    /// Whether shrinking stopped at its limit of records.
    is_out_of_records: bool,
}

/// Shrinks a scenario that violates a property, in at most `attempts` attempts.
pub fn minimize(
    scenario: &Scenario,
    property: &str,
    attempts: Option<u32>,
    design: ShrinkDesign,
    cx: &Context,
) -> Result<Shrunk, Failure> {
    let mut shrink = Shrink::new(scenario, property)?;
    if let Some(attempts) = attempts.filter(|it| *it != u32::MAX) {
        shrink = shrink.limited_to(attempts);
    }
    if attempts.is_some() {
        shrink = shrink.limited_to_records(u64::MAX);
    }
    if design.shrink_design {
        shrink = shrink.with_design();
    }
    let task = cx.progress.spinner("shrinking");
    let mut attempts = 0;
    let name = || format!("{}, while shrinking a violation of {property}", scenario.info().id);
    while let Some(progress) = crash::guard(name, || Ok::<_, String>(shrink.next()))? {
        attempts = progress.attempts;
        task.detail(|| format!("{attempts} attempts, {} actions left", progress.actions));
    }
    let (removed, is_out_of_records) = (shrink.removed().to_vec(), shrink.is_out_of_records());
    Ok(Shrunk { scenario: shrink.best(), attempts, removed, is_out_of_records })
}

impl Shrunk {
    /// Prints the scenario, and how it differs from the original.
    pub fn print(
        &self,
        original: &Scenario,
        page: Option<&str>,
        cx: &mut Context,
    ) -> Result<(), Failure> {
        let (before, after) = (original.setup.actions.len(), self.scenario.setup.actions.len());
        let attempts = self.attempts;
        let inputs = if after > before { ", with the requests as inputs" } else { "" };
        writeln!(
            cx.out,
            "# Shrunk from {before} actions to {after} in {attempts} attempts{inputs}."
        )?;
        if self.is_out_of_records {
            let records = prose::number(RECORDS);
            writeln!(
                cx.out,
                "# Stopped after {records} records; `faultline shrink --attempts N` continues."
            )?;
        }
        for part in &self.removed {
            writeln!(cx.out, "# Removed: {part}")?;
        }
        print(&self.scenario, page, cx)
    }
}

/// Prints a scenario and its link.
pub fn print(scenario: &Scenario, page: Option<&str>, cx: &mut Context) -> Result<(), Failure> {
    write!(cx.out, "{}", scenario.to_shared_text())?;
    let fragment = link::to(scenario, "", None)?;
    match page {
        None => writeln!(cx.out, "{fragment}")?,
        Some(page) => writeln!(cx.out, "# {page}{fragment}")?,
    }
    Ok(())
}

pub fn shrink(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let page = flags::page(args.page.url.as_deref(), &args.scenario)?;
    let source = args.set.read(&args.scenario, cx)?;
    let (name, scenario) = source::selected(&source, args.branch.as_deref(), cx)?;
    let property = match &args.property {
        Some(id) => id.clone(),
        None => {
            let _task = cx.progress.spinner("running");
            let CheckReport { violations, beyond, .. } = check_scenario(&scenario, None);
            match violations.first() {
                Some(first) => first.property.into(),
                None if beyond => {
                    return Err(format!(
                        "{name}: a property is violated only outside the fault model: name it with --property"
                    )
                    .into());
                }
                None => return Err(format!("{name}: no property is violated").into()),
            }
        }
    };
    let shrunk = minimize(&scenario, &property, args.attempts, args.design, cx)?;
    writeln!(cx.out, "# {property} is violated.")?;
    shrunk.print(&scenario, page.as_deref(), cx)?;
    Ok(Exit::Passed)
}
