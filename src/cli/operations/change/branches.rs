//! Pairs the trunk and the branches of a scenario with their earlier versions, and has those compared that differ.

use super::findings::{Design, Status, place};
use super::lab::Lab;
use super::versions::Version;
use super::{promises, renames, seeds};
use crate::crash;
use crate::problems::Problems;
use crate::review::forecast;
use kernel::time::Time;
use review::faults::Forecast;
use scenario::{Branch, Scenario, pins};

impl Lab<'_> {
    /// The review of a scenario's trunk, and of each branch that has changed.
    pub fn review(
        self,
        old: Option<&Version>,
        new: Option<&Version>,
        announce: &mut dyn FnMut(&str, &Forecast),
    ) -> Vec<Design> {
        let gone =
            if new.is_some_and(Version::is_ignored) { Status::Ignored } else { Status::Deleted };
        let new = new.filter(|it| !it.is_ignored());
        let Some(version) = new.or(old) else { return Vec::new() };
        let name = &place(&version.path, version.name());
        let blank = |status| Design {
            file: version.path.clone(),
            block: version.name().map(String::from),
            line: new.map(Version::line),
            status,
            was: old.map(|it| place(&it.path, it.name())).filter(|it| it != name),
            ..Design::default()
        };
        let before = old.map(|it| self.runnable(it));
        let after = match new.map(|it| it.parse(self.patterns)) {
            Some(Ok(after)) => after,
            Some(Err(errors)) => {
                let status = if old.is_some() { Status::Changed } else { Status::New };
                return vec![Design { errors: errors.0, ..blank(status) }];
            }
            None => {
                return vec![deleted(blank(gone), before.and_then(Result::ok).as_ref())];
            }
        };
        let note = before.as_ref().and_then(|it| it.as_ref().err()).map(|reason| {
            format!("The base version no longer runs, so this one is reviewed as new ({reason}).")
        });
        let before = before.and_then(Result::ok);
        let keeps_expectation = old.is_some_and(|it| it.expected() == version.expected());
        let mut designs = Vec::new();
        let (earlier_runs, runs) =
            (before.as_ref().map_or(Vec::new(), other_runs), other_runs(&after));
        let mut unpaired = Vec::from_iter(&earlier_runs);
        let branches = runs.iter().map(|it| (Some(&it.name), &it.scenario));
        for (branch, scenario) in [(None, &after)].into_iter().chain(branches) {
            let earlier = match branch {
                Some(name) => take_earlier(&mut unpaired, name, scenario, &runs),
                None => before.as_ref(),
            };
            let renamed =
                earlier.and_then(|it| crash::catch(|| renames::apply(it, scenario)).ok()?);
            let earlier = renamed.as_ref().map(|it| &it.0).or(earlier);
            let status = match earlier {
                Some(it) if keeps_expectation && runs_alike(it, scenario) => Status::Equivalent,
                Some(_) => Status::Changed,
                None => Status::New,
            };
            let mut design = Design { branch: branch.cloned(), ..blank(status) };
            if branch.is_none() {
                design.has_unusable_base = note.is_some();
                design.notes.extend(note.clone());
            }
            design.notes.extend(renamed.as_ref().map(|it| it.1.clone()));
            if status != Status::Equivalent {
                // Single faults replace a scenario's own, so a branch with the trunk's design has its results.
                // Only its own findings can tell whether what it breaks is accepted.
                let tries_faults = branch.is_none()
                    || pins::decisions(&scenario.setup.statements).next().is_some()
                    || !pins::same_design(&scenario.setup.statements, &after.setup.statements);
                if tries_faults && let Some(work) = forecast(scenario, self.options) {
                    announce(name, &work);
                }
                let lab = Lab { name, ..self };
                let compare =
                    || lab.compare(&mut design, version, (earlier, scenario), tries_faults);
                if let Err(problems) = crash::guard(|| name.clone(), compare) {
                    let Problems(errors) = problems.about(name);
                    design = Design { branch: branch.cloned(), errors, ..blank(status) };
                }
            }
            designs.push(design);
        }
        for branch in unpaired {
            designs.push(Design { branch: Some(branch.name.clone()), ..blank(Status::Deleted) });
        }
        // What has not changed is listed only if that is all there is to say.
        let is_equivalent = |it: &Design| it.status == Status::Equivalent;
        match designs.iter().all(is_equivalent) {
            true => designs.truncate(1),
            false => designs.retain(|it| !is_equivalent(it)),
        }
        if !is_equivalent(&designs[0]) && designs.iter().all(|design| design.errors.is_empty()) {
            let objections = version.objections(self.patterns);
            let was_clear = || old.is_none_or(|old| old.objections(self.patterns).is_empty());
            if !objections.is_empty() && was_clear() {
                designs[0].objections = objections;
            }
        }
        designs
    }

    /// An earlier version, if this release can still read and run it; else the first reason why not.
    fn runnable(self, version: &Version) -> Result<Scenario, String> {
        let first =
            |errors: Problems| errors.0.first().map(ToString::to_string).unwrap_or_default();
        let scenario = version.parse(self.patterns).map_err(first)?;
        crash::catch(|| seeds::sample(&scenario, 0))??;
        Ok(scenario)
    }
}

/// The branches, options and questions of a document, each under its name.
fn other_runs(document: &Scenario) -> Vec<Branch> {
    let named = document.run_ids().skip(1).filter_map(|id| {
        let scenario = document.branch(id)?.clone();
        Some(Branch { name: document.branch_name(id), from: Time::ZERO, scenario })
    });
    named.collect()
}

/// Takes the earlier version of one of `runs`: that with its name, or else one whose name is gone and whose actions
/// are of the same kinds at the same times.
fn take_earlier<'a>(
    unpaired: &mut Vec<&'a Branch>,
    name: &str,
    branch: &Scenario,
    runs: &[Branch],
) -> Option<&'a Scenario> {
    let schedule = |scenario: &Scenario| -> Vec<_> {
        let actions = scenario.setup.actions.iter();
        actions.map(|timed| (timed.at, std::mem::discriminant(&timed.action))).collect()
    };
    let is_renamed = |earlier: &&Branch| {
        runs.iter().all(|later| later.name != earlier.name)
            && schedule(&earlier.scenario) == schedule(branch)
    };

    let named = unpaired.iter().position(|earlier| earlier.name == name);
    let index = named.or_else(|| unpaired.iter().position(is_renamed))?;
    Some(&unpaired.remove(index).scenario)
}

/// The review of a deleted or ignored design, which says what is no longer promised.
fn deleted(mut design: Design, scenario: Option<&Scenario>) -> Design {
    let written =
        scenario.map(promises::of).into_iter().flatten().filter(|it| it.position().is_some());
    let names: Vec<String> = written.map(|it| format!("“{}”", it.name)).collect();
    if !names.is_empty() {
        design.notes.push(format!("It promised {}.", names.join(", ")));
    }
    design
}

/// Whether two scenarios differ at most in titles, notes, pins and the comments on their own lines.
fn runs_alike(a: &Scenario, b: &Scenario) -> bool {
    let essence = |it: &Scenario| {
        let mut setup = it.setup.clone();
        setup.statements = pins::unpinned(&setup.statements);
        setup.statements.retain(|it| !it.trim_start().starts_with('#') && !it.is_empty());
        (it.pattern.info.id, setup, it.until, it.goal)
    };
    essence(a) == essence(b)
        && pins::decisions(&a.setup.statements).eq(pins::decisions(&b.setup.statements))
}
