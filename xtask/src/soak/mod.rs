//! `cargo xtask soak`: runs what takes too long for every change, part by part.

mod parts;
mod progress;

use std::process::ExitCode;

use crate::packages;
use crate::report::Report;
use crate::sh::{self, Result};
use parts::Part;
use progress::Progress;

/// Runs the named parts, or all of them.
pub fn run(args: &[&str]) -> Result<ExitCode> {
    let resumes = args.contains(&"--resume");
    let names: Vec<&str> = args.iter().copied().filter(|arg| *arg != "--resume").collect();
    if resumes && Progress::of_checkout().is_none() {
        return Err(
            "The soak can only resume in a Git checkout without uncommitted changes.".into()
        );
    }

    let selected = select(&names)?;
    packages::offer(selected.iter().flat_map(|part| (part.missing_packages)()));

    let mut report = Report::default();
    for Part { name, run, .. } in selected {
        let progress = Progress::of_checkout();
        if resumes && progress.as_ref().is_some_and(|progress| progress.has_passed(name)) {
            report.skip(&format!("{name} has passed on this code."));
            continue;
        }

        let has_passed = sh::timed(&format!("Part {name}"), || Ok(report.passes(run)))?;
        if let Some(mut progress) = progress.filter(Progress::is_current) {
            progress.record(name, has_passed)?;
        }
    }
    Ok(report.close())
}

/// The names of the parts, in the order in which they run.
pub fn part_names() -> String {
    parts::ALL.iter().map(|part| part.name).collect::<Vec<_>>().join(", ")
}

/// The parts with these names, or in the groups with these names.
fn select(names: &[&str]) -> Result<Vec<&'static Part>> {
    if names.is_empty() {
        return Ok(parts::ALL.iter().collect());
    }

    let mut selected = Vec::new();
    for name in names {
        let is_named =
            |part: &Part| part.name == *name || part.name.starts_with(&format!("{name}/"));
        if !parts::ALL.iter().any(is_named) {
            return Err(format!("The soak has no part `{name}`, only {}.", part_names()));
        }
        selected.extend(parts::ALL.iter().filter(|part| is_named(part)));
    }
    Ok(selected)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(given: &[&str]) -> Result<Vec<&'static str>> {
        Ok(select(given)?.iter().map(|part| part.name).collect())
    }

    #[test]
    fn the_soak_runs_the_named_parts_and_groups_in_their_order_or_else_all() {
        assert_eq!(names(&["git", "fuzz"]), Ok(vec!["git", "fuzz/parsers", "fuzz/runs"]));
        assert_eq!(names(&["fuzz/runs"]), Ok(vec!["fuzz/runs"]));
        assert_eq!(names(&[]).unwrap().len(), parts::ALL.len());
        assert!(names(&["git", "fuz"]).unwrap_err().contains("no part `fuz`, only seeds/units,"));
    }
}
