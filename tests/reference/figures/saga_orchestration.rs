//! The sequences that Garcia-Molina and Salem allow for a saga (section 2), step by step, their
//! number of messages, how long others can see a partial saga, and how many sagas succeed if services fail.

use super::{measured, sent};
use crate::common;
use kernel::record::EventKind;
use run::Sim;
use transactions::saga_orchestration::{Kind, Metric};

/// Runs one saga; the step `failing` is refused, or none if it is 0.
fn run(model: &str, failing: usize) -> Box<dyn Sim> {
    let text = format!(
        "faultline 1\npattern saga-orchestration model={model} clients=1 failing_step={failing} \
         service_time=40ms request_every=0ms\nnetwork latency=10ms\n\
         at 0.1s input c0 begin\nuntil 3s\n"
    );
    common::run(&text)
}

/// The answers of services to the orchestrator, in order: `T1` for the first step, `C1` for its
/// compensation, `-T1` for a refusal.
fn answers(sim: &dyn Sim) -> Vec<String> {
    let (executed, refused, compensated) =
        (Kind::Executed as u8, Kind::Refused as u8, Kind::Compensated as u8);
    let answers = sim.records().iter().filter_map(|record| match record.what {
        EventKind::Sent { kind, .. } if kind == executed => Some(("T", record.node)),
        EventKind::Sent { kind, .. } if kind == refused => Some(("-T", record.node)),
        EventKind::Sent { kind, .. } if kind == compensated => Some(("C", record.node)),
        _ => None,
    });
    // The orchestrator is the first node, so the number of a service is that of its step.
    answers.map(|(what, node)| format!("{what}{}", node.0)).collect()
}

const MODELS: [(&str, usize); 2] = [("trip", 3), ("order", 4)];

#[test]
fn a_saga_is_all_its_steps_or_those_before_the_failure_and_their_compensations() {
    for (model, steps) in MODELS {
        let all: Vec<String> = (1..=steps).map(|step| format!("T{step}")).collect();
        assert_eq!(answers(run(model, 0).as_ref()), all, "{model}");
        for failing in 1..=steps {
            let before = (1..failing).map(|step| format!("T{step}"));
            let back = (1..failing).rev().map(|step| format!("C{step}"));
            let expected: Vec<String> =
                before.chain([format!("-T{failing}")]).chain(back).collect();
            assert_eq!(answers(run(model, failing).as_ref()), expected, "{model}, {failing}");
        }
    }
}

/// Two messages per step, two per compensation, and two of the client.
#[test]
fn a_saga_takes_two_messages_for_each_step_and_each_compensation() {
    for (model, steps) in MODELS {
        for failing in 0..=steps {
            let sent = sent(run(model, failing).as_ref()).count();
            let asked = if failing == 0 { steps } else { failing + failing - 1 };
            assert_eq!(sent, 2 * asked + 2, "{model}, {failing}");
        }
    }
}

/// With messages of 10 ms and work of 40 ms, each request takes 60 ms. For its orchestrator, a saga
/// is partial from the answer to the first step to the last answer.
#[test]
fn the_window_lasts_for_what_is_asked_after_the_first_step() {
    for (model, steps) in MODELS {
        for failing in 0..=steps {
            let window = measured(run(model, failing).as_ref(), Metric::Window).first().copied();
            let asked = if failing == 0 { steps } else { failing + failing - 1 };
            // If the first step is refused, there is no partial saga.
            let expected = (failing != 1).then(|| 60 * (asked as u32 - 1));
            assert_eq!(window, expected, "{model}, {failing}");
        }
    }
}

/// How many sagas are completed and how many are compensated, if services do not answer one of a thousand
/// requests: one of two thousand messages is lost on the way there, and one on the way back.
fn ended(retries: u16) -> (u32, u32) {
    let text = format!(
        "faultline 1\npattern saga-orchestration model=stock-first clients=6 retries={retries} \
         service_time=40ms request_every=100ms\nnetwork latency=5ms\n\
         at 0s link o0-s0 loss=0.05%\nat 0s link o0-s1 loss=0.05%\n\
         at 0s link o0-s2 loss=0.05%\nat 0s link o0-s3 loss=0.05%\nuntil 600s\n"
    );
    outcomes(&text)
}

/// How many sagas of a scenario are completed, and how many are compensated.
fn outcomes(text: &str) -> (u32, u32) {
    let sim = common::run(text);
    let count = |metric: Metric| measured(sim.as_ref(), metric).len() as u32;
    (count(Metric::Completed), count(Metric::Compensated))
}

/// Four services that are available 99.9 % of the time are 99.6 % together. Of 12,000 sagas about 48 fail then,
/// with a standard deviation of 7. A request that is repeated twice fails once in a thousand million times.
#[test]
fn four_services_of_three_nines_need_repetitions_for_three_nines_together() {
    let (completed, failed) = ended(0);
    let all = completed + failed;
    assert!(all > 10_000, "{all} sagas");
    let per_million = failed * 1_000 / (all / 1_000);
    assert!((1_600..=6_400).contains(&per_million), "{failed} of {all} sagas failed");
    let (completed, failed) = ended(2);
    assert!(completed > 10_000 && failed == 0, "{failed} of {} failed", completed + failed);
}

/// Services in series are as available as the product of their availabilities. With 2,000 sagas, the standard
/// deviation of that share is at most 1.2 points.
#[test]
fn availabilities_multiply() {
    for (services, per_mille) in [(2, 810), (4, 656), (6, 531)] {
        let (completed, failed) = outcomes(&format!(
            "faultline 1\npattern saga-orchestration clients=5 retries=0 step_timeout=10ms \
             service_time=2ms request_every=100ms services={services} availability=90%\n\
             network latency=1ms\nuntil 40s\n"
        ));
        let measured = completed * 1_000 / (completed + failed);
        assert!(measured.abs_diff(per_mille) <= 45, "{services} services: {measured} of 1000");
    }
}
