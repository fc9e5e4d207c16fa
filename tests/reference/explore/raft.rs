//! Exploring Raft: with all safeguards, there is no violation within the limits given here.
//! [`super::safeguards`] switches them off.
//!
//! Without `current-term-commit`, no violation can be reached: the run in the paper's Figure 8 has
//! three elections and about twenty steps. The search with random faults finds it.

use super::{explore, miniature, steps};
use consensus::raft::Raft;
use explore::any_cluster::AnyCluster;
use explore::cluster::{ClusterModel, Step};
use explore::model::Model;
use kernel::action::{LinkSettings, Timed};
use kernel::dist::Latency;
use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use kernel::time::{Duration, Time};
use pattern::Pattern;
use run::Run;
use run::Sim;
use run::entry::Setup;
use run::exploration::{Bounds, Budget, ExplorationEnd, ExplorationOptions};

/// Everything that can follow from one timeout, one command and one crash.
#[test]
fn no_path_with_one_timeout_and_one_crash_violates_a_property() {
    let mut scenario = miniature("raft", &[]);
    scenario.setup.actions.truncate(1);
    let budget = Budget { timers: Some(1), crashes: 1, ..Budget::default() };
    let answer = explore(&scenario, budget, Bounds::default());
    assert_eq!(answer.verdict, ExplorationEnd::Exhausted);
    assert!(answer.progress.distinct > 20_000, "{:?}", answer.progress);
}

/// Any number of timeouts: two leaders in turn, and a committed entry of the first one.
#[test]
fn no_path_of_six_steps_violates_a_property() {
    let budget = Budget { crashes: 1, duplicates: 1, drops: 1, ..Budget::default() };
    let answer = explore(&miniature("raft", &[]), budget, steps(6));
    assert_eq!(answer.verdict, ExplorationEnd::StepLimit);
    assert!(answer.progress.distinct > 50_000, "{:?}", answer.progress);
}

#[test]
fn any_number_of_threads_gives_the_same_answer() {
    let scenario = miniature("raft", &["durable-vote"]);
    let budget = Budget { timers: Some(2), crashes: 1, ..Budget::default() };
    let answers = [1, 2, 3].map(|threads| {
        let bounds = Bounds { threads, ..Bounds::default() };
        explore(&scenario, budget, bounds)
    });
    assert!(matches!(answers[0].verdict, ExplorationEnd::Violated(_)));
    assert_eq!(answers[0], answers[1]);
    assert_eq!(answers[0], answers[2]);
}

/// The explorer and the kernel only share the handlers. After any steps, every node must have the
/// same state and the same disk in both.
#[test]
fn the_kernel_and_the_explorer_agree_after_the_same_steps() {
    for seed in 0..20 {
        let scenario = miniature("raft", &[]);
        let asked = Setup { seed: Seed(seed), ..scenario.setup };
        let budget = Budget { crashes: 3, drops: 3, duplicates: 3, ..Budget::default() };
        let question = ExplorationOptions { budget, ..ExplorationOptions::default() };
        let model = AnyCluster::of(
            ClusterModel::<Raft>::new(&asked, &question).expect("the setup is in order"),
        );
        let mut rng = Rng::stream(Seed(seed), Purpose::Faults);
        let mut now = model.initial().swap_remove(0);
        let mut taken: Vec<Step> = Vec::new();
        for _ in 0..150 {
            let mut ways = Vec::new();
            model.successors(&now, |step, next| ways.push((step, next)));
            let way = rng.below(ways.len() as u64) as usize;
            let (step, next) = ways.swap_remove(way);
            taken.push(step);
            now = next;
        }
        let run = replayed(&model, &asked, &taken);
        let cluster = run.cluster::<Raft>().expect("it is Raft");
        for id in cluster.ids() {
            let machine = now.machine::<Raft>(id);
            assert_eq!(format!("{:?}", cluster.node(id)), format!("{:?}", machine.node.as_ref()));
            assert_eq!(format!("{:?}", cluster.disk(id)), format!("{:?}", machine.disk));
        }
        let flights = run.frame().flights.len();
        assert_eq!(flights, now.in_flight(), "seed {seed}: {taken:?}");
    }
}

/// The kernel's run after these steps, which are a microsecond apart.
fn replayed(model: &AnyCluster, asked: &Setup, taken: &[Step]) -> Run {
    let times = (1..).map(Time);
    let actions = times.zip(taken);
    let network =
        LinkSettings { latency: Latency::Fixed(Duration::secs(60)), ..LinkSettings::default() };
    let setup = Setup {
        network,
        actions: actions.map(|(at, step)| Timed { at, action: model.action(*step) }).collect(),
        ..asked.clone()
    };
    let pattern = run::entry::configure::<Raft>(&setup).expect("the setup is in order");
    assert_eq!(pattern.topology(), [3, 0]);
    let mut run = Run::start(pattern, &setup).expect("the actions are valid");
    run.seek(Time(taken.len() as u64)).expect("it does not run away");
    run
}
