//! The answers to Raft's clients under random faults: their history is linearizable, key by key;
//! without a safeguard, some histories are not.

use crate::common::{run_to, seeds};
use crate::random_search;
use check::history::of_run;
use check::linearizability::{CheckResult, check_history};
use check::model::Register;
use kernel::time::Time;
use kernel::verdicts::ViolationEvent;
use run::Sim;
use run::frame::PropertyStatus;

/// Runs to their ends: three clients and five servers, with faults for five seconds.
fn runs(without: &str) -> impl Iterator<Item = Box<dyn Sim>> + use<> {
    let search = random_search(&format!("pattern raft clients=3 request_every=60ms\n{without}"), 0);
    (0..).map(move |seed| run_to(&search.scenario(seed), Time(8_000_000)))
}

/// Checks the whole history at the end.
fn linearizable(sim: &dyn Sim) -> bool {
    check_history(&Register::default(), &of_run(sim.history()), u64::MAX)
        == CheckResult::Linearizable
}

/// The status of the property, which is checked at every answer.
fn status(sim: &dyn Sim) -> PropertyStatus {
    let mut properties = sim.frame().properties.into_iter();
    properties.find(|it| it.id == "linearizable").expect("Raft promises it").status
}

#[test]
fn the_answers_to_clients_are_linearizable() {
    let mut answered = 0;
    let tried = seeds(300) as usize;
    for (seed, sim) in runs("").take(tried).enumerate() {
        answered += sim.history().iter().filter(|it| it.answer.is_some()).count();
        assert!(linearizable(sim.as_ref()), "seed {seed}");
        assert_eq!(status(sim.as_ref()), PropertyStatus::Holds, "seed {seed}");
    }
    assert!(answered > tried * 20, "only {answered} answers to judge");
}

#[test]
fn without_a_safeguard_histories_are_not_linearizable() {
    for safeguard in ["majority", "up-to-date-check", "log-matching"] {
        let mut wrong = 0;
        for (seed, sim) in runs(&format!("without {safeguard}")).take(1_000).enumerate() {
            let broken = match status(sim.as_ref()) {
                PropertyStatus::Violated(breach) => Some(breach),
                PropertyStatus::Holds
                | PropertyStatus::Pending(_)
                | PropertyStatus::Stuck { .. } => None,
            };
            assert_eq!(broken.is_none(), linearizable(sim.as_ref()), "{safeguard}, seed {seed}");
            if let Some(ViolationEvent { why, blame, .. }) = broken {
                println!("without {safeguard}, seed {seed}: {why} {blame:?}");
                assert!(blame.is_sorted() && blame.len() > 1, "{blame:?}");
                wrong += 1;
            }
            if wrong == 3 {
                break;
            }
        }
        assert!(wrong > 0, "nothing is wrong without {safeguard}");
    }
}
