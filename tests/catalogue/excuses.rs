//! Faults excuse only what they cause, and a node that is cut off is judged as a crashed one is.

use super::protocols;
use crate::common::{assessment, run, scenario, stories};
use faultline::prelude::{NodeId, Time, ms, secs};
use kernel::action::Action;
use run::Sim;
use run::assessment::Assessment;
use run::assessment::PropertyResult::{
    self, Holds, Limitation, OutsideFaultModel, Stuck, Violated,
};
use scenario::Scenario;
use search::violation::{find_violations, run_until_decided};

/// The results of a scenario with further actions.
fn results(base: &Scenario, at: Time, actions: &[Action]) -> Vec<Assessment> {
    let mut scenario = base.clone();
    actions.iter().for_each(|action| scenario.act(at, action.clone()).unwrap());
    let mut sim = scenario.start().unwrap();
    sim.check_only();
    // A run that reaches a limit is judged up to there.
    sim.limit(100_000);
    let _ = run_until_decided(sim.as_mut(), scenario.until);
    sim.assess()
}

#[test]
fn an_empty_disk_that_is_lost_excuses_no_violation() {
    for entry in protocols() {
        let violated = |story: Scenario| {
            let found =
                find_violations(&story, None).into_iter().find(|found| found.node.is_some())?;
            Some((story, found.property))
        };
        let Some((story, id)) = stories(entry).into_iter().find_map(violated) else { continue };

        let last = vec![story.start().unwrap().names().ids().last().unwrap()];
        let wipe = [Action::Wipe(last.clone()), Action::Restart(last)];
        for found in results(&story, Time::ZERO, &wipe) {
            assert!(
                found.property.id != id || found.result != OutsideFaultModel,
                "{}",
                story.title
            );
        }
    }
}

#[test]
fn an_excuse_is_tested_again_when_the_actions_change() {
    let lost = |wipe: &str, crash: &str| {
        run(&format!(
            "pattern replication every=0ms\nwithout wait-for-replica\n{wipe}\nat 0.5s cut n0-n1 n0-n2\n\
             at 0.6s input c0 write\nat 0.9s {crash} n0\nuntil 3s"
        ))
    };
    let result = |sim: &dyn Sim| -> PropertyResult { assessment(sim, "acknowledged-stay").result };
    assert_eq!(result(lost("", "wipe").as_ref()), Violated, "its crash is enough");

    let mut sim = lost("at 0.1s wipe c1", "crash");
    assert_eq!(result(sim.as_ref()), Violated);
    assert!(!assessment(sim.as_ref(), "acknowledged-stay").property.beyond);

    let replicated = scenario(
        "pattern replication every=0ms\nat 0.6s input c0 write\nat 0.9s crash n0\n\
         at 0.9s wipe n1 n2\nat 0.9s restart n1 n2",
    );
    sim.set_actions(replicated.setup.actions).unwrap();
    assert_eq!(result(sim.as_ref()), OutsideFaultModel);
}

#[test]
fn a_node_that_is_cut_off_is_judged_as_a_crashed_one() {
    let mut wrong = Vec::new();
    for entry in protocols() {
        let mut bases = stories(entry);
        bases.retain(|story| {
            story.setup.actions.last().is_some_and(|last| matches!(last.action, Action::Crash(_)))
        });
        let plain = scenario(&format!("pattern {}\nuntil 3s", entry.info.id));
        let roles = plain.start().unwrap().roles().to_vec();
        for last_of_role in (0..roles.len()).filter(|node| roles.get(node + 1) != roles.get(*node))
        {
            let mut base = plain.clone();
            base.act(Time::ZERO + ms(1_500), Action::Crash(vec![NodeId(last_of_role as u16)]))
                .unwrap();
            bases.push(base);
        }

        for mut base in bases {
            let crash = base.setup.actions.pop().unwrap();
            let Action::Crash(victims) = crash.action.clone() else { continue };
            let others: Vec<NodeId> =
                base.start().unwrap().names().ids().filter(|id| !victims.contains(id)).collect();
            if others.len() <= victims.len() {
                continue;
            }
            base.until = base.until.max(crash.at + secs(1));
            let partition = Action::Partition(vec![victims.clone(), others]);

            let crashed = results(&base, crash.at, &[crash.action]);
            for (crashed, cut_off) in crashed.iter().zip(results(&base, crash.at, &[partition])) {
                let is_missed =
                    crashed.is_stuck() && !cut_off.is_stuck() && cut_off.result != Holds;
                let is_false = cut_off.result == Stuck && base.setup.without.is_empty();
                if is_missed || is_false {
                    wrong.push(format!(
                        "{}, “{}”, {victims:?}: {} is {}",
                        entry.info.id,
                        base.title,
                        crashed.property.id,
                        cut_off.result.name()
                    ));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_synchronous_replica_blocks_writes_however_it_is_lost() {
    for fault in ["crash n2", "partition n2 | m0 n0 n1 c0 c1", "partition n2 | n0 n1", "cut n0>n2"]
    {
        let sim = run(&format!("pattern replication mode=sync\nat 3s {fault}\nuntil 12s"));
        assert_eq!(assessment(sim.as_ref(), "sync-availability").result, Limitation, "{fault}");
    }
}

#[test]
fn heavy_loss_excuses_only_what_it_causes() {
    let stuck = |lines: &str| {
        let sim = run(&format!(
            "pattern eventual write_every=0ms\n{lines}\nat 1s input n0 like\nat 2s heal\nuntil 60s"
        ));
        sim.assess().into_iter().find(Assessment::is_stuck).map(|found| found.result)
    };
    assert_eq!(stuck("network loss=100%"), Some(OutsideFaultModel));
    assert_eq!(stuck("without anti-entropy\nnetwork loss=21%\nat 1s cut n0-n1"), Some(Stuck));
}

#[test]
fn a_trial_sees_the_work_that_waits_behind_a_fault() {
    let base = scenario("pattern raft\nat 1s crash n0 n1 n2\nuntil 4s");
    let mut found = results(&base, Time::ZERO, &[]).into_iter();
    let answered = found.find(|found| found.property.id == "commands-answered").unwrap();
    assert_eq!(answered.result, PropertyResult::Pending);
}
