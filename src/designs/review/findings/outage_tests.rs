//! A review leads with the design's own flaw, its whole harm and a tested cause.

use super::Findings;
use super::settings::weaknesses;
use super::tests::{review, review_with_seeds, titles};
use crate::faults::tests::experiment;
use kernel::lists::distinct;

fn reasons(findings: &Findings) -> Vec<&str> {
    findings.list.iter().map(|finding| finding.why.as_deref().unwrap_or_default()).collect()
}

#[test]
fn a_lost_majority_is_the_cause_and_the_outage_is_the_harm() {
    let (table, findings) = review(
        "region eu zones=2\nload users open 8/s\n  do web.order
service web replicas=2\n  on order: publish tasks.ship; fact asked
broker tasks replicas=3\nservice worker replicas=2\n  on tasks.ship: work 500ms; fact shipped
edge users -> web timeout=3s check=1s\nedge web -> tasks timeout=1s\nedge tasks -> worker timeout=5s
promise asked => shipped within 30s\n",
    );
    let first = &findings.list[0];
    assert!(first.title.starts_with("Most requests fail when zone"), "{}", first.title);
    assert!(reasons(&findings)[0].contains("loses its quorum"), "{:?}", reasons(&findings));

    let (scenario, _) = table.example(&first.cell).unwrap();
    let mut sim = scenario.start().unwrap();
    sim.seek(scenario.until).unwrap();
    let outcomes = pattern::ledger::of(&sim.testimony()).outcomes();
    let counts = format!("{} of {} requests fail", outcomes.failed, outcomes.requests);
    assert!(first.extent.contains(&counts), "{counts}: {}", first.extent);
}

#[test]
fn a_later_step_of_the_publisher_is_not_blamed_for_its_consumer() {
    let (_, findings) = review(
        "load users open 5/s\n  do api.upload; api.status
service api replicas=2\n  on upload: write files[request] 1 fact stored publish jobs.scan\n  on status: read files[request]
broker jobs\nservice scanner replicas=2\n  on jobs.scan: read files[request]; fact scanned
store files replicas=2 reads=replica
edge users -> api timeout=5s check=1s\nedge api -> files timeout=2s\nedge scanner -> files timeout=2s
edge jobs -> scanner timeout=5s\npromise stored => scanned within 20s\n",
    );
    let reasons = reasons(&findings);
    assert!(
        reasons[0].contains("scanner") && !reasons.concat().contains("api.status"),
        "{reasons:?}"
    );
}

#[test]
fn a_flaw_whose_removal_changes_nothing_is_not_the_cause() {
    let (_, findings) = review(
        "load users open 10/s\n  do publish bus.job; fact accepted\nbroker bus
service worker replicas=2\n  on bus.job commit=before: work 100ms; write db[request] 1 fact done\nstore db
edge users -> bus timeout=1s\nedge worker -> db timeout=1s\npromise accepted => done within 20s\n",
    );
    let [early, single] = reasons(&findings)[..] else { panic!("{:?}", titles(&findings)) };
    assert!(early.contains("has committed the event before") && single.contains("only one node"));
}

#[test]
fn the_written_scenario_comes_first_and_a_failover_last() {
    let design = "load users open 20/s\n  do api.get
service api like=kubernetes replicas=3\n  on get: auth.check; read db\nservice auth\n  on check: work 1ms
store db like=rds-multi-az\nedge users -> api timeout=10s check=1s retries=1
edge api -> auth timeout=2s\nedge api -> db timeout=2s\npromise 99% of users succeed\n";
    let (_, findings) = review(design);
    assert_eq!(titles(&findings)[0], "auth is a single point of failure");
    assert!(reasons(&findings).last().unwrap().contains("fail over"), "{:?}", reasons(&findings));

    let (_, findings) = review(&format!("{design}at 2s kill db0\nuntil 8s\n"));
    assert!(reasons(&findings)[0].contains("fail over"), "{:?}", reasons(&findings));
}

#[test]
fn one_root_cause_is_one_finding_and_no_id_is_shared() {
    let (_, findings) = review(
        "load users open 30/s\n  do api.save\nservice api replicas=2 workers=100\n  on save:
    transaction:\n      write db[request] 1\n      work 10ms\n      transaction: write db[other] 1
store db like=postgres\nedge users -> api timeout=5s check=1s\nedge api -> db pool=5 timeout=5s
promise 99% of users succeed\n",
    );
    let deadlocks = reasons(&findings).into_iter().filter(|why| why.contains("waits for a second"));
    assert_eq!(deadlocks.count(), 1, "{:?}", reasons(&findings));

    let ids = Vec::from_iter(findings.entries().into_iter().flat_map(|entry| entry.ids));
    assert_eq!(ids, distinct(ids.iter().cloned()));
}

#[test]
fn a_plain_kafka_producer_has_no_finding_and_no_remark() {
    let (_, findings) = review(
        "load sensors open 10/s\n  do publish readings.taken\nbroker readings like=kafka partitions=3
service sink replicas=3\n  on readings.taken: work 5ms\npromise lag of readings < 2min\n",
    );
    assert!(findings.entries_and_remarks().is_empty(), "{}", findings.headline);
}

#[test]
fn the_lag_of_a_dead_follower_does_not_prolong_its_run() {
    let (table, _) = review(
        "load users open 20/s\n  do api.save\nservice api replicas=2\n  on save: write db[request]
store db replicas=3 mode=majority\nedge users -> api timeout=1s retries=1
edge api -> db timeout=300ms retries=1\npromise 95% of users succeed\n",
    );
    let runs = table.runs(experiment(&table, "db1 down for good")).unwrap();
    assert!(runs.iter().all(|run| run.end < 20_000_000 && run.is_unrepaired));
}

#[test]
fn a_flaw_of_this_design_comes_before_the_loss_of_a_node() {
    let deploy = "load listeners open 30/s\n  do edge-lb.play
balancer edge-lb to=player replicas=2
service player like=kubernetes replicas=3 drain=5s discovery=12s\n  on play: work 10ms
edge listeners -> edge-lb timeout=10s
edge edge-lb -> player timeout=2s
promise 99.5% of listeners succeed";
    let held_pool = "load browsers open 20/s\n  do museum.list
load curators open 12/s\n  do museum.appraise
service museum replicas=2 workers=100\n  on list: read pieces\n  on appraise:\n    transaction:\n      read pieces\n      auction.quote\n      write pieces 1
store pieces like=postgres
external auction latency=200ms
edge browsers -> museum timeout=3s retries=1 check=1s
edge museum -> pieces pool=10 timeout=2s
edge museum -> auction timeout=8s
promise browsers answered within 2s for 95%";
    for (design, subject) in [(deploy, "deployed"), (held_pool, "auction")] {
        let (_, findings) = review(&format!("{design}\n"));
        let titles = titles(&findings);
        assert!(
            titles[0].contains(subject) && titles[1].contains("point") != (design == deploy),
            "{titles:?}"
        );
    }
}

#[test]
fn a_required_cache_is_not_blamed_on_retries_that_would_only_wait_for_it() {
    let (_, findings) = review(
        "load users open 20/s\n  do web.page
service web replicas=2\n  on page: read sessions; work 5ms
cache sessions like=memcached
edge users -> web timeout=10s check=1s retries=1
edge web -> sessions timeout=2s
promise 99% of users succeed\n",
    );
    assert!(reasons(&findings)[0].ends_with("depend on sessions, with no fallback."));
}

/// In a brief outage of the volume, the calls to it hang. Only the long one fails the probe.
#[test]
fn a_probe_is_named_although_a_brief_outage_has_the_same_symptom() {
    let design = "load users open 20/s\n  do front.find
service front replicas=2\n  on find: index.query
service index like=kubernetes replicas=2 leader=5s start=60s workers=50\n  on query: volume.read\n  on alive liveness: volume.read
external volume latency=3ms
edge users -> front timeout=8s check=1s
edge front -> index timeout=4s
edge index -> volume timeout=45s
promise recovers within 20s\n";
    let (_, findings) = review_with_seeds(design, 5);
    assert!(reasons(&findings)[0].contains("liveness probe"), "{:?}", reasons(&findings));
}

#[test]
fn retries_of_failed_connections_multiply_nothing() {
    let multiplies = |edge: &str| {
        let design = format!(
            "load users open 10/s\n  do lb.get\nbalancer lb to=web like=haproxy\nservice web replicas=3
  on get: geo.lookup\nexternal geo\nedge web -> geo timeout=300ms retries=2\nedge lb -> web timeout=2s {edge}"
        );
        let model = language::read(&Vec::from_iter(design.lines()), &[]).unwrap().model;
        weaknesses(&model).iter().any(|weakness| weakness.rule == "retries-multiply")
    };
    assert!(!multiplies("") && !multiplies("retries=5 retry-on=refused,reset"));
    assert!(multiplies("retry-on=refused,error"));
}
