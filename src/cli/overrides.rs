//! The flag `--set`, which changes a scenario for one command as if its text had been edited.

use std::fmt;

use crate::context::{Context, Failure};
use crate::source;
use kernel::action::Timed;
use kernel::prose;
use operations::problems::Problems;
use operations::source::Source;
use pattern::editor::{Change, Part};
use run::syntax::{quoted, shown, unknown_name_error};
use scenario::{Scenario, captions, carry_over};

/// The key that replaces the scenario's `without` line.
const WITHOUT: &str = "without";

/// The flag `--set`.
#[derive(clap::Args, Clone)]
pub struct Overrides {
    /// Sets a parameter, such as nodes=3 or api.replicas=2. Also takes seed=7, and the setting of an
    /// edge, such as api:db.timeout=1s. Can be repeated
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = assignment)]
    pub assignments: Vec<Assignment>,
}

#[derive(Clone)]
pub struct Assignment {
    key: String,
    value: String,
}

fn assignment(text: &str) -> Result<Assignment, &'static str> {
    let pair = text.split_once('=').map(|(key, value)| (key.trim(), value.trim()));
    let pair = pair.filter(|(key, value)| !key.is_empty() && !value.is_empty());
    let (key, value) = pair.ok_or("write KEY=VALUE, such as nodes=3 or api.replicas=2")?;
    Ok(Assignment { key: key.into(), value: value.into() })
}

/// A sentence about the safeguards that a scenario removes, if there are any.
pub fn removed_safeguards(scenario: &Scenario) -> Option<String> {
    let ids = &scenario.setup.without;
    let noun = prose::noun(ids.len(), "safeguard");
    (!ids.is_empty()).then(|| {
        format!(
            "The scenario removes the {noun} {}, which --set {WITHOUT}=none restores.",
            ids.join(", ")
        )
    })
}

impl Overrides {
    pub fn is_empty(&self) -> bool {
        self.assignments.is_empty()
    }

    /// Reads the scenario in an argument, and changes it.
    pub fn read(&self, argument: &str, cx: &mut Context) -> Result<Source, Failure> {
        let source = source::read(argument, cx)?;
        self.warn_if_overridden(&source.scenario, cx);
        Ok(self.on(source)?)
    }

    /// A user who sets a parameter to its current value may be trying to restore a removed safeguard.
    pub fn warn_if_overridden(&self, scenario: &Scenario, cx: &mut Context) {
        let sets_safeguards = self.assignments.iter().any(|assignment| assignment.key == WITHOUT);
        let Some(removed) = removed_safeguards(scenario).filter(|_| !sets_safeguards) else {
            return;
        };
        for assignment in &self.assignments {
            let mut changed = scenario.clone();
            if changed.set_param(&assignment.key, &assignment.value).is_ok()
                && changed.setup == scenario.setup
            {
                let warning = format!(
                    "--set {assignment} changes nothing: that is its value already. {removed}"
                );
                cx.layout.hanging("warning: ", &warning, cx.err).ok();
            }
        }
    }

    /// Like [`Overrides::apply`], with the name of the source in the error.
    pub fn on(&self, source: Source) -> Result<Source, Problems> {
        let scenario = self.apply(source.scenario);
        let scenario = scenario.map_err(|reason| Problems::from(reason).about(&source.name))?;
        Ok(Source { scenario, ..source })
    }

    /// Changes the trunk and every branch. A story loses the captions that were written for another run.
    pub fn apply(&self, mut scenario: Scenario) -> Result<Scenario, String> {
        if self.is_empty() {
            return Ok(scenario);
        }
        for (index, Assignment { key, .. }) in self.assignments.iter().enumerate() {
            if self.assignments[..index].iter().any(|earlier| earlier.key == *key) {
                return Err(format!("--set: {} is given twice", shown(key)));
            }
        }

        let before = scenario.clone();
        self.change(&mut scenario)?;
        scenario.follow_design(&before);
        for branch in &mut scenario.branches {
            self.change(&mut branch.scenario)
                .map_err(|reason| format!("In the branch {}, {reason}", quoted(&branch.name)))?;
        }
        captions::remove_overtaken(&mut scenario);
        Ok(scenario)
    }

    fn change(&self, scenario: &mut Scenario) -> Result<(), String> {
        let before = scenario.clone();
        let actions = scenario.write_actions(&carry_over::other_actions(scenario));
        let had_goal = scenario.end().goal.is_some();

        // A value may be valid only after another one, as a quorum is after the number of replicas.
        let mut waiting: Vec<&Assignment> = self.assignments.iter().collect();
        while !waiting.is_empty() {
            let count = waiting.len();
            let mut errors = Vec::new();
            waiting.retain(|assignment| {
                let Err(reason) = assignment.apply(scenario) else { return false };
                errors.push(shown(&format!("--set {assignment}: {reason}")));
                true
            });
            if waiting.len() == count {
                return Err(errors.swap_remove(0));
            }
        }

        // The actions are read again, so that `crash api` covers new replicas, and none is dropped with its node.
        scenario.setup.actions.clear();
        for (at, text) in actions {
            let read = scenario.read_actions(&text).map_err(|error| {
                format!(
                    "--set does not fit the action {} at {at}: {}",
                    quoted(&text),
                    error.message
                )
            })?;
            scenario.setup.actions.extend(read.into_iter().map(|action| Timed { at, action }));
        }
        scenario::network::carry_over(&before, scenario)?;
        carry_over::demands(&before, scenario);
        if had_goal && scenario.end().goal.is_none() {
            return Err("--set removes the node that the scenario's `until` waits for".into());
        }
        Ok(())
    }
}

impl Assignment {
    fn apply(&self, scenario: &mut Scenario) -> Result<(), String> {
        let Assignment { key, value } = self;
        let params = (scenario.pattern.params)();
        if params.iter().any(|param| param.key == key) {
            scenario.set_param(key, value).map(drop)
        } else if key == "seed" {
            value.parse().map(|seed| scenario.setup.seed = seed)
        } else if key == WITHOUT {
            self.remove_safeguards(scenario)
        } else if scenario.pattern.editor.is_some() {
            self.apply_to_design(scenario)
        } else {
            let known = params.iter().map(|param| param.key).chain(["seed", WITHOUT]);
            Err(unknown_name_error("parameter", key, known))
        }
    }

    fn remove_safeguards(&self, scenario: &mut Scenario) -> Result<(), String> {
        let known = Vec::from_iter((scenario.pattern.safeguards)().iter().map(|guard| guard.id));
        let removed =
            Vec::from_iter(self.value.split(',').map(str::trim).filter(|id| *id != "none"));
        if let Some(unknown) = removed.iter().find(|id| !known.contains(id)) {
            return Err(unknown_name_error(
                "safeguard",
                unknown,
                known.into_iter().chain(["none"]),
            ));
        }
        known.iter().try_for_each(|id| scenario.set_safeguard(id, !removed.contains(id)))
    }

    /// Parts and rates are written as in `review --answer`.
    fn apply_to_design(&self, scenario: &mut Scenario) -> Result<(), String> {
        let (part, key) =
            self.key.split_once('.').ok_or("write BLOCK.KEY or CALLER:CALLEE.KEY for a design")?;
        let design = scenario.architecture();
        let names =
            || design.iter().flat_map(|design| &design.blocks).map(|block| block.name.as_str());
        let block = |name: &str| {
            let found = names().find(|known| *known == name.trim()).map(String::from);
            found.ok_or_else(|| unknown_name_error("block", name, names()))
        };
        let part = match part.split_once(':').or(part.split_once("->")) {
            Some((from, to)) => Part::Edge(block(from)?, block(to)?),
            None => Part::Block(block(part)?),
        };

        let mut set = |key: &str, value: &str| {
            scenario.change_design(&Change::Set {
                part: part.clone(),
                key: key.into(),
                value: value.into(),
                everywhere: false,
            })
        };

        // The editor ignores the value of any kind of arrivals but a load's current one, so the kind changes first.
        let arrivals = if key == "rate" { "open" } else { key };
        let is_arrivals = ["open", "every", "closed", "once"].contains(&arrivals)
            && set("requests", arrivals).is_ok();
        set(if is_arrivals { arrivals } else { key }, &self.value).map_err(|reason| {
            match (&part, key.split_once('.')) {
                (Part::Block(caller), Some((callee, _))) if block(callee).is_ok() => {
                    format!("write {caller}:{key} for the setting of an edge")
                }
                _ => reason,
            }
        })
    }
}

impl fmt::Display for Assignment {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{}={}", self.key, self.value)
    }
}
