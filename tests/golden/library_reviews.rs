//! Review, why and fix in the library give the results of their commands, and each kind of mistake has its error.

use crate::common::program::{json_rows, printed};
use faultline::{Duration, Error, Fix, Review, Scenario, Why};
use serde_json::{Value, json};

/// Its retries charge twice when a response is lost.
const CHECKOUT: &str = "
faultline 3
pattern design
load users open 10/s
  do api.checkout
service api replicas=2
  on checkout: pay.charge
service pay
  on charge: work 5ms; fact charged
edge api -> pay timeout=200ms retry=2
promise charged at most once
until 5s
";

fn checkout() -> Scenario {
    CHECKOUT.parse().unwrap()
}

fn charged_twice() -> Scenario {
    let mut experiments = Review::new(&checkout()).seeds(0..1).run().unwrap().experiments;
    experiments.retain(|experiment| experiment.faults == ["api -> pay failing"]);
    experiments[0].broken[0].scenario.clone()
}

/// What a command prints for a scenario with `--json`.
fn rows(command: &str, scenario: &Scenario) -> Vec<Value> {
    let args: Vec<&str> = command.split(' ').chain(["--json", "-"]).collect();
    let (_, out, _) = printed(&args, &scenario.to_string());
    json_rows(&out)
}

#[test]
fn a_review_has_the_experiments_of_the_command() {
    let review = Review::new(&checkout()).seeds(3..5).outage(Duration::secs(2)).pairs(true);
    let report = review.threads(3).run().unwrap();
    let rows = rows("review --seeds=3..5 --for=2s --pairs", &checkout());

    assert_eq!(report.experiments.len(), rows.len());
    for (experiment, row) in report.experiments.iter().zip(&rows) {
        assert_eq!(row["name"], experiment.faults.join(" and "));
        assert_eq!(row["runs"], experiment.runs);

        let printed =
            row["promises"].as_array().unwrap().iter().filter(|promise| promise["broken"] != 0);
        let printed = printed
            .map(|promise| json!([promise["property"], promise["broken"], promise["scenario"]]));
        let returned = experiment
            .broken
            .iter()
            .map(|promise| json!([promise.property, promise.runs, promise.scenario.to_string()]));
        assert_eq!(returned.collect::<Value>(), printed.collect::<Value>());
    }

    assert!(report.experiments[0].faults.is_empty());
    assert_eq!(report.experiments.last().unwrap().faults.len(), 2);
    assert!(report.single_points_of_failure.contains(&"pay".into()));
}

#[test]
fn a_review_has_the_findings_of_the_command() {
    let report = Review::new(&checkout()).seeds(0..1).run().unwrap();
    let mut rows = rows("review --seeds=1 --findings --no-capacity", &checkout());
    rows.retain(|row| row["type"] == "finding");

    let printed =
        rows.iter().map(|row| json!([row["harm"], row["title"], row["why"], row["name"]]));
    let returned = report
        .findings
        .iter()
        .map(|found| json!([found.harm, found.title, found.why, found.faults[0]]));
    assert_eq!(returned.collect::<Value>(), printed.collect::<Value>());

    let first = &report.findings[0];
    assert!(first.harm == "data" && first.requests.is_some());
    assert_eq!(first.scenario.run().unwrap().violations().len(), 1);
}

#[test]
fn a_promise_that_breaks_without_faults_is_blamed_on_none() {
    let impatient = CHECKOUT.replace("work 5ms", "work 300ms").parse().unwrap();
    let report = Review::new(&impatient).seeds(0..1).run().unwrap();

    for experiment in report.experiments {
        let is_blamed = experiment.broken.iter().any(|promise| promise.property == "promise-1");
        assert_eq!(is_blamed, experiment.faults.is_empty(), "{:?}", experiment.faults);
    }
}

#[test]
fn an_explanation_has_the_chain_of_the_command() {
    let scenario = charged_twice();
    let explanations = Why::new(&scenario).threads(0).run().unwrap().explanations;
    let [explanation] = &explanations[..] else { panic!("{explanations:?}") };
    let row = &rows("why", &scenario)[0];

    assert_eq!(explanation.property, "promise-1");
    assert_eq!(row["at"], explanation.at.micros());
    assert_eq!(row["why"], explanation.message);
    assert_eq!(row["cause"], explanation.cause);

    let printed = row["steps"]
        .as_array()
        .unwrap()
        .iter()
        .map(|step| json!([step["at"], step["block"], step["text"]]));
    let returned =
        explanation.steps.iter().map(|step| json!([step.at.micros(), step.block, step.message]));
    assert_eq!(returned.collect::<Value>(), printed.collect::<Value>());

    assert!(Why::new(&scenario).property("recovers").run().unwrap().explanations.is_empty());
}

#[test]
fn the_repairs_are_those_of_the_command_and_keep_the_promise() {
    let scenario = charged_twice();
    let report =
        Fix::new(&scenario).property("promise-1").runs(5).max_records(10_000_000).run().unwrap();

    let counterexample = report.counterexample.unwrap();
    assert_eq!(counterexample.property, "promise-1");
    assert_eq!(counterexample.scenario.run().unwrap().violations()[0].property.id, "promise-1");
    assert!(report.repairs[0].scenario.run().unwrap().violations().is_empty());

    let rows = rows("fix --seeds=5 --budget=10", &scenario);
    let printed = rows.iter().filter(|row| row["type"] == "repair").map(|row| {
        json!([row["scenario"], row["runs"], row["warning"], row["title"], row["stories"]])
    });
    let returned = report.repairs.iter().map(|repair| {
        json!([
            repair.scenario.to_string(),
            repair.runs,
            repair.warning,
            repair.title,
            repair.stories
        ])
    });
    assert_eq!(returned.collect::<Value>(), printed.collect::<Value>());
}

#[test]
fn each_mistake_has_its_error() {
    let raft: Scenario = "faultline 1\npattern raft\nuntil 1s".parse().unwrap();
    let design = checkout();

    for (error, word) in [
        (Review::new(&raft).run().err(), "design"),
        (Why::new(&raft).run().err(), "design"),
        (Fix::new(&raft).run().err(), "design"),
        (Review::new(&design).seeds(2..2).run().err(), "seed"),
        (Review::new(&design).outage(Duration::ZERO).run().err(), "longer than 0s"),
        (Fix::new(&design).runs(0).run().err(), "at least one run"),
        (Fix::new(&design).max_records(0).run().err(), "budget"),
        (Fix::new(&design).max_records(50).run().err(), "budget"),
        (Fix::new(&design).max_records(200).run().err(), "budget"),
    ] {
        assert!(
            matches!(&error, Some(Error::Invalid(reason)) if reason.contains(word)),
            "{word}: {error:?}"
        );
    }

    let unknown = Fix::new(&design).property("promise-2").run();
    assert!(matches!(unknown, Err(Error::UnknownName { kind: "property", .. })));
    let unknown = Why::new(&design).property("promise-2").run();
    assert!(matches!(unknown, Err(Error::UnknownName { kind: "property", .. })));
}
