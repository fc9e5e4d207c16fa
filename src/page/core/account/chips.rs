//! What the chip of a fault can do: remove that fault, or give it another length. Other faults stay as they are.

use crate::command::Edit;
use crate::model::Model;
use crate::notices::Notice;
use kernel::action::{Action, Timed};
use kernel::time::{Duration, Time};
use run::Sim;
use run::faults::injected::{Fault, actions_without};
use run::faults::{Episode, episodes, is_fault, is_request};
use scenario::proposal;

/// The lengths that a chip offers, besides leaving its fault unrepaired.
pub const LENGTHS: [Duration; 7] = [
    Duration::millis(200),
    Duration::secs(1),
    Duration::secs(2),
    Duration::secs(5),
    Duration::secs(10),
    Duration::secs(30),
    Duration::secs(60),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultChange {
    Remove,
    /// It is repaired after this time, or never.
    Length(Option<Duration>),
}

impl Model {
    /// Changes a fault of the active pane's story, by its index.
    pub(crate) fn change_fault(&mut self, index: usize, change: FaultChange) {
        let pane = self.panes.active();
        let fault = pane.account.story.as_ref().and_then(|it| it.attribution.faults.get(index));
        match fault.map(|fault| changed(pane.session.run(), fault, change)) {
            Some(Some(actions)) => _ = self.edit(Edit::Actions(actions)),
            Some(None) => self.notify(Notice::alert(
                "This fault cannot end at that time by itself: change its actions under Details",
            )),
            None => {}
        }
    }
}

/// The episodes of some actions up to the end of time, without what depends on their indexes.
fn outline(sim: &dyn Sim, actions: &[Timed]) -> Vec<Episode> {
    let all = episodes(actions, &sim.fault_model(), Time::NEVER).into_iter();
    all.map(|episode| Episode { action: 0, ..episode }).collect()
}

/// The actions of a run after a change; `None` if that would change another fault too.
pub(super) fn changed(sim: &dyn Sim, fault: &Fault, change: FaultChange) -> Option<Vec<Timed>> {
    let is_own = |episode: &Episode| {
        let key = |it: &Episode| (it.from, it.target, it.kind);
        fault.episodes.iter().any(|own| key(own) == key(episode))
    };
    let others = |actions: &[Timed]| {
        Vec::from_iter(outline(sim, actions).into_iter().filter(|episode| !is_own(episode)))
    };
    let ends = |actions: &[Timed]| {
        Vec::from_iter(outline(sim, actions).into_iter().filter(is_own).map(|own| own.until))
    };

    let mut actions = match change {
        FaultChange::Remove => actions_without(sim, &[fault]),
        FaultChange::Length(_) => sim.actions().to_vec(),
    };
    // Its repairs go, and what is left of its partition, unless another fault ends with them.
    let (model, old_ends, kept) = (sim.fault_model(), ends(sim.actions()), others(&actions));
    for index in (0..actions.len()).rev() {
        let timed = &actions[index];
        let is_empty = matches!(&timed.action, Action::Partition(sides) if sides.len() < 2);
        let is_repair = old_ends.contains(&Some(timed.at))
            && !is_fault(timed, &model)
            && !is_request(&timed.action, &model);
        if is_empty || is_repair {
            let Timed { at, action } = actions.remove(index);
            if others(&actions) != kept {
                let action = if is_empty { Action::Heal(Vec::new()) } else { action };
                actions.insert(index, Timed { at, action });
            }
        }
    }

    let FaultChange::Length(length) = change else { return Some(actions) };
    let end = length.map(|length| fault.from() + length);
    if let Some(at) = end {
        let index = actions.partition_point(|timed| timed.at <= at);
        actions.splice(
            index..index,
            repairs(sim, fault).into_iter().map(|action| Timed { at, action }),
        );
    }
    let is_right = others(&actions) == kept && ends(&actions).iter().all(|until| *until == end);
    is_right.then_some(actions)
}

fn repairs(sim: &dyn Sim, fault: &Fault) -> Vec<Action> {
    let model = sim.fault_model();
    let mut indexes = Vec::from_iter(fault.episodes.iter().map(|episode| episode.action));
    indexes.dedup();
    indexes.into_iter().flat_map(|index| proposal::repairs(&sim.actions()[index], &model)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;
    use run::faults::injected::injected;

    /// The actions after a change to the first fault, as the run is seen at 4 s.
    fn after(actions: &str, change: FaultChange) -> Option<String> {
        let text = format!(
            "faultline 1\npattern raft nodes=3 clients=0\nat {}\nuntil 9s\n",
            actions.replace("; ", "\nat ")
        );
        let scenario = parse(&text);
        let mut sim = scenario.start().unwrap();
        sim.seek(Time(4_000_000)).unwrap();
        let lines = scenario.write_actions(&changed(&*sim, &injected(&*sim)[0], change)?);
        Some(Vec::from_iter(lines.iter().map(|(at, line)| format!("{at} {line}"))).join("; "))
    }

    #[test]
    fn a_fault_goes_with_its_repair_unless_another_needs_that() {
        for (actions, expected) in [
            ("1s crash n0; 2s pause n1; 6s restart n0", "2s pause n1"),
            ("1s partition n0 | n1 n2; 3s heal", ""),
            ("1s partition n0 | n1 n2; 2s cut n1-n2; 3s heal", "2s cut n1-n2; 3s heal"),
        ] {
            assert_eq!(after(actions, FaultChange::Remove).unwrap(), expected);
        }
    }

    #[test]
    fn a_fault_gets_another_length_unless_that_changes_another() {
        let five = FaultChange::Length(Some(Duration::secs(5)));
        for (actions, change, expected) in [
            ("1s crash n0", five, Some("1s crash n0; 6s restart n0")),
            ("1s cut n0-n1; 2s heal", five, Some("1s cut n0-n1; 6s heal n0-n1")),
            ("1s pause n0; 8s resume n0", FaultChange::Length(None), Some("1s pause n0")),
            ("1s partition n0 | n1 n2; 2s cut n1-n2", five, None),
        ] {
            assert_eq!(after(actions, change).as_deref(), expected);
        }
    }
}
