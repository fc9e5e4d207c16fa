//! Findings about what real systems meet, and the figures that they state.

use pattern::statistics::{Counted, counters};

use super::Harm;
use super::tests::{only, requests, review, titles};
use crate::faults::Table;
use crate::faults::tests::experiment;
use crate::why::Mechanism;

const SHOP: &str = "load buyers open 20/s\n  do shop.order
service shop replicas=2\n  on order: bank.charge; write orders[request]
external bank\n  on charge: work 40ms; fact charged
store orders replicas=3 mode=async
edge buyers -> shop timeout=2s\nedge shop -> bank timeout=300ms retries=2\nedge shop -> orders timeout=300ms
promise charged at most once\npromise acknowledged writes stay in orders\n";

fn breaks(table: &Table, fault: &str) -> bool {
    table.cell(experiment(table, fault), None).unwrap().broken > 0
}

#[test]
fn the_run_of_a_finding_counts_the_damage_that_the_finding_states() {
    let unpublished = "load users open 10/s\n  do api.save
service api\n  on save: write db[request]; fact saved; publish events.saved
store db\nbroker events\nservice mailer\n  on events.saved: fact mailed
edge users -> api timeout=2s\nedge api -> db timeout=500ms\nedge api -> events timeout=500ms
promise saved => mailed within 20s\n";
    for design in [SHOP, unpublished] {
        let (table, findings) = review(design);
        let about_data =
            Vec::from_iter(findings.list.iter().filter(|found| found.harm == Harm::Data));
        assert!(!about_data.is_empty(), "{:?}", titles(&findings));
        for finding in about_data {
            let toll = table.run_of(&finding.cell).unwrap().toll(finding.property).unwrap();
            let (scenario, _) = table.example(&finding.cell).unwrap();
            let mut sim = scenario.start().unwrap();
            sim.seek(scenario.until).unwrap();

            let parts = sim.statistics();
            let damage = parts.iter().flat_map(counters);
            let damage = damage.filter(|counter| matches!(counter.subject, Counted::Damage(..)));
            let totals = Vec::from_iter(damage.map(|counter| counter.total));
            assert!(totals.contains(&toll.cases), "{}: {totals:?}", finding.extent);
            assert!(finding.extent.contains(&toll.cases.to_string()), "{}", finding.extent);
        }
    }
}

#[test]
fn a_finding_about_data_is_told_by_its_worst_fault() {
    let (_, findings) = review(
        "region north zones=2\nregion south zones=2\nload tills open 40/s\n  do shop.sell
service shop replicas=2\n  on sell: work 5ms; write sales
store sales like=postgres replicas=2 promote=any election=arbiter region=north,south
edge tills -> shop timeout=2s\nedge shop -> sales timeout=500ms\npromise acknowledged writes stay in sales\n",
    );
    let finding = only(&findings, Harm::Data);
    assert!(
        requests(finding) > 50 && finding.title.contains("partitioned off together with"),
        "{finding:?}"
    );
}

#[test]
fn no_fault_strikes_right_after_a_periodic_timer() {
    assert!(breaks(&review(&SHOP.replace("20/s", "50/s")).0, "orders0 down"));
}

#[test]
fn an_hourly_job_is_started() {
    let (table, findings) = review(
        "cron settle every 1h\n  do billing.run\nservice billing\n  on run: payout.transfer
external payout\n  on transfer: work 40ms; fact paid
edge billing -> payout timeout=300ms retries=2\npromise paid at most once\n",
    );
    assert_eq!(only(&findings, Harm::Data).ids[0].to_string(), "duplicate/billing/payout:paid");
    assert!(table.plan.remarks().concat().contains("starts settle once"));
}

#[test]
fn the_period_of_an_impact_has_room_for_its_hanging_requests() {
    let (table, _) = review(
        "cron tally every 2s\n  do books.total\nservice books replicas=2\n  on total: work 700ms
load users open 5/s\n  do api.get\nservice api\n  on get: work 5ms
edge tally -> books timeout=5s retries=2\npromise 99% of users succeed\npromise recovers within 20s\n",
    );
    let runs = (0..table.size()).filter_map(|index| table.runs(Some(index))).flatten();
    let mut impacts = Vec::from_iter(runs.flat_map(|run| &run.impacts));
    impacts.retain(|impact| 0 < impact.hanging && impact.hanging < impact.requests);
    assert!(!impacts.is_empty());
    for impact in impacts {
        assert!(impact.requests <= (impact.last - impact.first) / 2_000_000 + 2, "{impact:?}");
    }
}

#[test]
fn a_store_in_one_zone_is_not_folded_into_another_victim_of_that_zone() {
    let (_, findings) = review(
        "region eu zones=3\nload users open 12/s\n  do front.play\nbalancer front to=api replicas=2
service api replicas=3\n  on play: read rights\nstore rights replicas=3 mode=majority zone=eu-a
edge users -> front timeout=4s retries=3 backoff=none check=1s
edge front -> api timeout=2s retries=3 backoff=none check=1s\nedge api -> rights timeout=300ms retries=1
promise users answered within 2s for 99%\n",
    );
    let titles = titles(&findings);
    assert!(
        titles.iter().any(|title| title.contains("rights") && title.contains("zone")),
        "{titles:?}"
    );
}

#[test]
fn an_optional_call_without_a_fallback_is_no_expected_outage() {
    let (_, findings) = review(
        "load users open 20/s\n  do api.get\nservice api replicas=2\n  on get: hints.ask\nexternal hints
edge users -> api timeout=2s\nedge api -> hints timeout=200ms optional\npromise 99% of users succeed\n",
    );
    let titles = titles(&findings);
    assert!(titles.iter().any(|title| title.ends_with("they do not need it")), "{titles:?}");
}

#[test]
fn a_killed_primary_uses_up_the_retries_that_outlast_a_crash() {
    let (table, _) = review(
        "load users open 5/s\n  do api.visit\nservice api workers=100\n  on visit: write sessions[request] 1
store sessions like=redis-sentinel failover=10s\nedge users -> api timeout=15s
edge api -> sessions timeout=1s retries=5 backoff=equal(200ms..2s) idempotent\npromise 99% of users succeed\n",
    );
    assert!(breaks(&table, "sessions0 killed for good"));
}

#[test]
fn an_optional_call_that_stalls_a_consumer_is_a_finding() {
    let (_, findings) = review(
        "load buyers open 5/s\n  do publish orders.placed\nbroker orders
service packer replicas=2\n  on orders.placed: work 5ms; try sms.notify else skip
external sms latency=40ms\npromise lag of orders < 2s\n",
    );
    assert!(only(&findings, Harm::Spreads).title.contains("sms"));
    assert!(!findings.expected.is_some_and(|expected| expected.sentence.contains("sms")));
}

#[test]
fn an_rto_counts_from_the_loss() {
    let design = |store: &str| {
        format!(
            "load clerks open 5/s\n  do desk.save\nservice desk replicas=2\n  on save: write files\nstore files {store}
edge clerks -> desk timeout=2s retries=2\nedge desk -> files timeout=500ms\npromise RTO of clerks < 20s\n"
        )
    };
    for (store, is_broken) in [
        ("like=postgres replicas=2", true),
        ("replicas=3 failover=30s", true),
        ("replicas=3 failover=10s", false),
    ] {
        let (table, _) = review(&design(store));
        assert_eq!(breaks(&table, "files0 down for good"), is_broken, "{store}");
        assert!(!breaks(&table, "desk down"), "{store}");
    }
}

#[test]
fn the_scenario_s_own_fault_joins_the_finding_with_its_cause() {
    let (_, findings) = review(
        "load users open 20/s\n  do web.get\nservice web workers=6\n  on get: origin.head via mem
cache mem\nexternal origin latency=30ms\nedge users -> web timeout=5s\nedge web -> origin timeout=1s
promise users answered within 1s for 99%\nat 3s isolate mem\nat 9s heal\nuntil 15s\n",
    );
    let of_timeout = findings.list.iter().filter(|found| {
        found.why.as_ref().is_some_and(|why| why.contains("waits for the default timeout"))
    });
    assert_eq!(of_timeout.count(), 1, "{:?}", titles(&findings));
}

#[test]
fn the_rules_about_settings_give_a_written_design_remarks() {
    let rules = |pool: u16| {
        let (_, findings) = review(&format!(
            "load users open 5/s\n  do api.get\nservice api replicas=6\n  on get: read db
store db max-connections=100\nedge users -> api timeout=2s\nedge api -> db timeout=1s pool={pool}\n"
        ));
        assert!(findings.settings.is_empty());
        Vec::from_iter(findings.remarks.iter().map(|weakness| weakness.rule))
    };
    assert_eq!((rules(50), rules(16)), (vec!["pools-exceed-limit"], vec![]));
}

#[test]
fn a_retry_storm_is_blamed_on_the_retries_and_a_lack_of_capacity_is_one_finding() {
    let (_, findings) = review(
        "region eu zones=3\nload users open 100/s\n  do api.get
service api replicas=3 workers=1\n  on get: work 24ms
edge users -> api timeout=200ms retries=3 backoff=none\npromise 99% of users succeed\n",
    );
    assert_eq!(only(&findings, Harm::NoRecovery).causes[0].mechanism, Mechanism::Retries);
    assert_eq!(only(&findings, Harm::SinglePoint).ids[0].to_string(), "replica-failure/api/users");
}

/// The job reads a marker, debits, and only then writes the marker.
const BILLING: &str = "cron scheduler every 1s\n  do biller.run
service biller replicas=2
  on run:\n    done = read invoices[request]\n    if done = 1: return\n    bank.debit\n    write invoices[request] 1
store invoices replicas=3 mode=majority
external bank latency=150ms~\n  on debit: fact debited
edge scheduler -> biller timeout=3s retries=3 check=500ms\nedge biller -> bank timeout=2s
edge biller -> invoices timeout=500ms\npromise debited at most once\n";

#[test]
fn a_node_is_lost_during_its_rare_call_and_attempts_in_turn_are_no_race() {
    let (table, findings) = review(BILLING);
    assert!(breaks(&table, "biller0 down for good"));
    let harmless = [findings.survives.concat(), findings.rides_out.concat()].concat();
    assert!(!harmless.contains("biller"), "{harmless}");

    let why = only(&findings, Harm::Data).why.as_deref().unwrap();
    assert!(why.contains("scheduler retries a call to biller that failed"), "{why}");
}

#[test]
fn calls_that_stay_at_the_local_replica_of_a_quorum_store_are_the_cause() {
    let (_, findings) = review(
        "region east zones=3\nregion west zones=3\nload drivers open 40/s region=east\n  do tracker.ping
service tracker replicas=2 region=east\n  on ping: write positions 1
store positions replicas=3 mode=quorum region=east,west,west
edge drivers -> tracker timeout=1s retries=1 check=100ms\nedge tracker -> positions timeout=300ms retries=2
promise 99% of drivers succeed\n",
    );
    let about_store =
        findings.list.iter().filter(|found| found.title.contains("node of positions"));
    let causes = Vec::from_iter(about_store.map(|found| found.why.as_deref().unwrap()));
    assert!(!causes.is_empty(), "{:?}", titles(&findings));
    assert!(causes.iter().all(|why| why.contains("keeps calling positions0")), "{causes:?}");
}
