//! Broken designs get repairs, which hold with seeds that the search has not used.

mod review;

use kernel::ids::Seed;
use language::edit::Edit;
use scenario::{Scenario, stories};
use search::random::{self, RandomSearch};
use search::shard::Shard;

use super::case::{Axis, Variation};
use super::{Attempt, Options, Report, Search};
use crate::trial;
use crate::work::finish;

macro_rules! broken {
    ($($name:literal),+) => { [$(($name, include_str!(concat!("../broken/", $name, ".faultline")))),+] };
}

/// Broken designs that are not in the gallery.
const BROKEN: [(&str, &str); 8] = broken!(
    "checkout",
    "slow-bank",
    "seats",
    "stale-prices",
    "lost-invoices",
    "parcels",
    "zone",
    "transfer"
);

/// Few runs are enough to see what is found.
const BRIEF: Options = Options { runs: 8, budget: 10_000_000, shard: Shard::WHOLE, property: None };

fn parse(text: &str) -> Scenario {
    Scenario::parse(text, catalogue::ALL).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn design(lines: &str) -> Scenario {
    parse(&format!("faultline 2\npattern design\n{lines}\n"))
}

fn broken(name: &str) -> Scenario {
    parse(BROKEN.iter().find(|it| it.0 == name).expect("a broken design").1)
}

/// Searches, with the results of each round in their order or in the opposite one.
fn search(scenario: &Scenario, options: Options, backwards: bool) -> Report {
    let report = finish(Search::new(scenario, options).expect("a design"), backwards).report;
    assert_eq!((&report.error, report.is_complete), (&None, true));
    report
}

fn changes(report: &Report) -> Vec<String> {
    report.repairs.iter().map(|it| it.lines().join(", ")).collect()
}

/// The first of some unused seeds with which the best repair breaks its promise.
fn first_failure(report: &Report, runs: u64) -> Option<u64> {
    let scenario = &report.repairs[0].scenario;
    let broken = report.broken.as_ref().expect("a violation");
    let random =
        RandomSearch::new(scenario.clone(), 0..0, random::Options::default()).expect("it starts");
    (500_000..500_000 + runs).find(|seed| {
        let scenario = if broken.is_as_written { scenario.clone() } else { random.scenario(*seed) };
        let verdicts = trial::run(&scenario, Seed(*seed), &|_| false).expect("it starts").verdicts;
        verdicts[broken.property].is_broken()
    })
}

#[test]
fn a_race_is_repaired_with_a_lock_and_the_comments_stay() {
    let report = search(&broken("seats"), BRIEF, false);
    assert_eq!(
        changes(&report)[0],
        "service tickets on buy: lock and write seats in one transaction"
    );
    let text = report.repairs[0].scenario.to_text();
    assert!(
        text.contains("      left = lock seats  # what the plan of the hall shows\n"),
        "{text}"
    );
    assert_eq!(first_failure(&report, 20), None);
}

#[test]
fn the_report_does_not_depend_on_the_order_of_the_results() {
    let [forwards, backwards] = [false, true].map(|it| search(&broken("lost-invoices"), BRIEF, it));
    assert!(!forwards.repairs.is_empty());
    assert_eq!(format!("{forwards:?}"), format!("{backwards:?}"));
}

#[test]
fn a_design_that_holds_as_written_is_repaired_for_random_faults() {
    let report = search(&broken("transfer"), BRIEF, false);
    assert!(report.broken.as_ref().is_some_and(|it| !it.is_as_written));
    assert_eq!(
        changes(&report)[0],
        "service bank on save: write checking and savings in one transaction"
    );
    assert!(report.repairs[0].support().ends_with("with random faults."));
}

/// The smallest counter-example would leave the broker down forever, which no outbox survives. The deadline is longer
/// than the run, so that no random fault can outlast it.
#[test]
fn a_dual_write_gets_an_outbox() {
    let lines = "load users open 10/s\n  do shop.order\nservice shop\n\
                 \x20 on order: write orders fact placed; publish events.sent\nstore orders\nbroker events\n\
                 promise placed => sent within 10s\nuntil 8s";
    let report = search(&design(lines), BRIEF, false);
    assert!(report.repairs.iter().any(|it| it.tactic == "outbox"), "{report:?}");
}

#[test]
fn shards_find_the_repairs_of_the_whole_search() {
    let found = |number, count| {
        let options = Options { shard: Shard { number, count }, ..BRIEF };
        changes(&search(&broken("stale-prices"), options, false))
    };
    let (whole, parts) = (found(1, 1), [found(1, 2), found(2, 2)]);
    assert!(whole.len() > 1 && parts.iter().all(|part| *part != whole), "{whole:?} {parts:?}");
    assert!(whole.iter().all(|it| parts.concat().contains(it)), "{whole:?} {parts:?}");
}

/// With a short queue the promise holds, and half of the requests are turned away.
#[test]
fn a_change_that_stops_useful_work_is_no_repair() {
    let lines = "load users open 40/s\n  do write db\nstore db workers=1 write=50ms\n\
                 promise queue of db < 10\nuntil 5s";
    let report = search(&design(lines), BRIEF, false);
    assert_eq!(changes(&report), [""; 0]);
    let is_named = |attempt: &Attempt| attempt.reason.ends_with("% of all requests fail");
    assert!(report.unhelpful.iter().any(is_named), "{:?}", report.unhelpful);
}

#[test]
fn a_new_replica_is_spared_by_a_crash_but_not_by_a_fault_of_its_block() {
    let lines = "load users open 20/s\n  do api.get\nservice api\n  on get: work 5ms\n\
                 at 1s input api latency 20ms\nat 2s crash api\nat 2s note api It is gone\nuntil 5s";
    let edit = Edit::of_setting(["service api", "replicas", "2"]).unwrap();
    let text = crate::restate::restate(&design(lines), &[edit]).expect("it fits").to_text();
    let end =
        "at 1s input api latency 20ms\nat 2s crash api0\nat 2s note api0 It is gone\nuntil 5s\n";
    assert!(text.ends_with(end), "{text}");
}

#[test]
fn faults_follow_their_groups_whatever_a_block_is_called() {
    for name in ["api", "by", "over", "eu"] {
        for (before, after) in [
            ("slow @ by 5ms", "slow @0 by 5ms"),
            ("swizzle @ db over 1s", "swizzle @0 db over 1s"),
            ("crash region eu", "crash region eu"),
            ("isolate @", "isolate @0"),
            ("partition @ | db0", "partition @0 | db0"),
            ("cut @ -> db", "cut @ -> db"),
            ("link users -> @ loss=5%", "link users -> @ loss=5%"),
            ("deploy @", "deploy @"),
            ("clock @ offset=+5ms", "clock @0 offset=+5ms"),
            ("drop @>db1#3", "drop @0>db1#3"),
        ] {
            let with = |replicas: u16, action: &str| {
                let lines = format!(
                    "region eu zones=2\nload users open 20/s\n  do @.get\nservice @ replicas={replicas}\n  \
                     on get: read db\nstore db replicas=2\ncache memo\nat 1s {action}"
                );
                design(&lines.replace('@', name))
            };
            let edit = Edit::of_setting([&format!("service {name}"), "replicas", "2"]).unwrap();
            assert_eq!(super::restate(&with(1, before), &[edit]), Ok(with(2, after)));
        }
    }
}

#[test]
fn what_cannot_be_repaired_gets_no_repair() {
    let lines = "load users open 20/s\n  do bank.pay\nexternal bank latency=300ms\n\
                 promise p99 of users < 100ms\nuntil 3s";
    let report = search(&design(lines), BRIEF, false);
    assert!(report.cause.as_ref().is_some_and(|cause| cause.contains("bank")), "{report:?}");
    assert!(report.advice()[0].starts_with("Wait less for bank"), "{report:?}");
    assert!(report.summary().starts_with("No edit is offered"));
    assert_eq!(changes(&report), [""; 0]);
}

/// Neither service is worse than the other, so an edit for one leaves the shop as broken as it was.
#[test]
fn a_cure_stays_if_the_lost_zone_also_has_replicas_of_another_service() {
    let lines = "region us zones=2\nload buyers open 40/s\n  do shop.view\nservice shop zone=us-a\n  \
                 on view: prices.get; stock.get\nservice prices replicas=2\n  on get: work 5ms\n\
                 service stock replicas=2\n  on get: work 5ms\n\
                 edge buyers -> shop timeout=2s\npromise buyers answered within 1s for 95%\n\
                 at 1s crash zone us-b\nuntil 8s";
    let report = search(&design(lines), BRIEF, false);
    assert_eq!(changes(&report), [""; 0]);
    assert!(report.advice()[0].starts_with("Take dead replicas of prices out"), "{report:?}");
    assert!(report.unhelpful[0].reason.ends_with("also strikes other blocks"), "{report:?}");
}

/// The incidents and the designs above. Each repair is confirmed with 2,000 further runs.
#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn twenty_broken_designs_get_a_cure_and_their_repairs_hold() {
    let incidents = catalogue::ALL.iter().filter(|it| it.info.family == "Incidents");
    let incidents =
        incidents.filter_map(|it| stories::stories(it.info.doc, catalogue::ALL).next()?.ok());
    let all: Vec<Scenario> = incidents.chain(BROKEN.map(|it| parse(it.1))).collect();
    assert!(all.len() >= 20);
    let is_wrong = |scenario: &&Scenario| {
        let report = search(scenario, Options::default(), false);
        let failure = report.repairs.first().and_then(|_| first_failure(&report, 2_000));
        let (title, advice) = (&scenario.title, report.advice());
        println!("{title}: {:?}, {advice:?}; fails with seed {failure:?}", changes(&report));
        report.cure.is_none() || failure.is_some()
    };
    let wrong: Vec<&str> =
        all.iter().filter(is_wrong).map(|scenario| scenario.title.as_str()).collect();
    // Invalidation leaves the rare race with a concurrent refill, which its trade-off names.
    assert_eq!(wrong, ["Shoppers see old prices"]);
}

#[test]
fn the_excess_of_multiplied_traffic_is_varied() {
    let spike = design(
        "load users open 10/s\n  do read db\nstore db\n\
         at 2s input users traffic 3x\nat 4s input users traffic 1x",
    );
    let amount = |percent| Variation { axis: Axis::Strength, percent }.amount(&spike);
    assert_eq!(amount(200).as_deref(), Ok("traffic 5x"));
    assert_eq!(amount(25).as_deref(), Ok("traffic 1.5x"));

    let steps = parse(&spike.to_text().replace("traffic 1x", "traffic 2x"));
    let amount = Variation { axis: Axis::Strength, percent: 200 }.amount(&steps);
    assert_eq!(amount.as_deref(), Ok("200% fault strength"));
}
