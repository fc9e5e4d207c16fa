//! Standbys and regions of diagrams, judged by what the imported design does when a part is lost.

use super::{assert_phrases, broken, flowchart_gives, gives, sound, survives};
use crate::{ArrowKind, Connection, Options, Report};

const REGIONS: &str = "flowchart LR
  rider([Rider app]) --> glb{{Global load balancer}}
  subgraph east [us-east-1]
    a[API east] --> dbA[(Trips primary)]
  end
  subgraph west [us-west-2]
    b[API west] --> dbB[(Trips replica)]
  end
  glb -->|active| a
  glb -.->|failover| b
  dbA -. replication .-> dbB";

#[test]
fn a_standby_gets_requests_only_after_a_failure() {
    for label in
        ["failover", "Fail-over", "hot standby", "fallback", "backup", "DR", "if primary fails"]
    {
        let report = flowchart_gives(
            &format!("lb --> a[Web 1]\nlb -.->|{label}| b[Web 2]"),
            &["!if 50%", "!equal shares", "!replicas=2"],
        );
        assert!(survives(&report, "web-1"), "{label}");

        // A standby that got any request would break the promise with its errors.
        let failing = report.scenario.replace("service web-2", "service web-2 errors=100%");
        assert_eq!(broken(&failing), [""; 0], "{label}");
        assert_ne!(broken(&format!("{failing}at 1s crash web-1\n")), [""; 0], "{label}");
    }
}

#[test]
fn a_standby_replaces_what_it_is_drawn_for() {
    for (lines, replaced, needed) in [
        ("Users --> blue\nUsers -.->|failover| green", "blue", None),
        ("Users --> blue\nblue -.->|failover| green", "blue", None),
        ("lb --> blue\nlb -.->|failover| green\ngreen -.->|fallback| blue", "blue", Some("lb")),
        ("lb --> blue & green\nblue -.->|failover| green", "blue", Some("lb")),
        ("shop --> stock & Stripe\nshop -.->|fallback| Adyen", "stripe", Some("stock")),
        ("shop -.->|failover| b[(Spare)]\nshop --> stock & a[(Orders)]", "orders", Some("stock")),
        (
            "gateway --> a[Cart east] & stock\ngateway -.->|failover| b[Cart west]",
            "cart-east",
            Some("stock"),
        ),
        (
            "lb --> a[Cart east] --> stock\na -.->|failover| b[Cart west] --> stock",
            "cart-east",
            Some("stock"),
        ),
    ] {
        let report = flowchart_gives(lines, &[]);
        assert!(survives(&report, replaced), "{}", report.scenario);
        assert!(needed.is_none_or(|node| !survives(&report, node)), "{}", report.scenario);
    }
}

#[test]
fn standbys_are_tried_in_turn() {
    for second in ["lb -.->|failover| grey", "green -.->|failover| grey"] {
        let report =
            flowchart_gives(&format!("lb --> blue\nlb -.->|failover| green\n{second}"), &[]);
        let faults = "at 1s crash blue\nat 2s crash green\n";
        assert_eq!(broken(&format!("{}{faults}", report.scenario)), [""; 0], "{second}");
    }
}

#[test]
fn backends_that_stand_by_for_each_other_both_get_requests() {
    let report = flowchart_gives("lb --> blue & green\nblue <-.->|failover| green", &["if 50%"]);
    assert!(survives(&report, "blue") && survives(&report, "green"));
}

#[test]
fn a_replica_that_stands_by_serves_no_reads_and_is_promoted() {
    for arrow in ["api -.->|failover| b", "a -.->|failover| b"] {
        flowchart_gives(
            &format!("api --> a[(Orders primary)]\nb[(Orders replica)]\n{arrow}"),
            &["replicas=2", "election=arbiter", "!reads=any", "!try"],
        );
    }
    flowchart_gives(
        "api --> a[(Orders)] -.->|manual failover| b[(Spare)]",
        &["replicas=2", "promote=manual"],
    );
}

#[test]
fn the_same_words_can_mean_something_else() {
    for lines in [
        "api --> a[(Orders)]\napi -->|backup| b[(Archive)]",
        "api --> a[(Orders)] -->|backup| b[(Archive)]",
        "api --> Redis\napi -->|fallback| b[(Orders)]",
        "api --> stock\napi -->|no fallback| price",
        "Users --> lb -->|failover routing| gateway --> api",
    ] {
        flowchart_gives(lines, &["!standby", "!replicas=2", "!no call"]);
    }
}

#[test]
fn a_correction_overrules_a_standby() {
    let arrows = vec![Connection::new("lb", "green", ArrowKind::Required)];
    let text = "flowchart LR\nlb --> blue\nlb -.->|failover| green";
    assert_phrases(&sound(text, &Options { arrows, ..Options::default() }), &["if 50%"]);
}

#[test]
fn what_is_outside_all_regions_outlives_each() {
    let stateless =
        REGIONS.replace(" --> dbA[(Trips primary)]", "").replace(" --> dbB[(Trips replica)]", "");
    let stateless = stateless.replace("dbA -. replication .-> dbB", "");
    let by_group = stateless.replace("glb -.->|failover| b", "east -.->|failover| west");
    for text in [stateless, by_group] {
        let report =
            gives(&text, &["put in the region “outside”: Rider app, Global load balancer"]);
        for fault in
            ["crash region us-east-1", "isolate region us-east-1", "crash region us-west-2"]
        {
            assert_eq!(broken(&format!("{}at 1s {fault}\n", report.scenario)), [""; 0], "{fault}");
        }
    }
}

#[test]
fn the_replica_of_a_standby_region_is_promoted() {
    let isolated =
        |report: &Report| broken(&format!("{}at 1s isolate region us-east-1\n", report.scenario));
    let report = gives(REGIONS, &["!reads=any"]);
    assert_eq!(isolated(&report), [""; 0]);

    let manual = sound(&REGIONS.replace("failover", "manual failover"), &Options::default());
    assert_ne!(isolated(&manual), [""; 0]);
}

#[test]
fn users_and_third_parties_need_no_region() {
    flowchart_gives(
        "Users --> api --> Stripe\nsubgraph eu-west-1\napi\nend",
        &["region eu-west-1", "!outside"],
    );
}

#[test]
fn a_promise_allows_for_a_broker_in_two_regions() {
    let regions = "subgraph us-east-1\nKafka\nend\nsubgraph us-west-2\nb[Kafka 2]\nend";
    flowchart_gives(
        &format!("api --> Kafka -.->|failover| b\n{regions}"),
        &["replicas=2", "region=us-east-1,us-west-2"],
    );
}

#[test]
fn groups_name_regions_in_words() {
    for (title, region) in [
        ("Region 1 (Primary)", "region region-1"),
        ("AWS Region B - standby", "region region-b"),
        ("Primary region (Frankfurt)", "region primary-region"),
        ("Data Center 2", "region datacenter-2"),
        ("Multi-region services", "!region="),
        ("Web site", "!region="),
    ] {
        flowchart_gives(&format!("subgraph g[\"{title}\"]\napi --> db\nend"), &[region]);
    }
}

#[test]
fn a_replica_is_no_shard_and_no_service() {
    for lines in [
        "api --> a[Redis master] -->|replication| b[Redis replica]",
        "api --> a[Redis<br>2 replicas]",
        "api --> db[Database] --> r[Read Replica 1]",
        "api --> Primary -->|replicates| Standby",
        "api --> Database & r[Read replica]",
    ] {
        flowchart_gives(lines, &["\nstore ", "replicas=2", "!shards="]);
    }
}

#[test]
fn an_orchestrator_of_failovers_is_the_arbiter() {
    let store = "api --> a[(Orders)] -->|replication| b[(Spare)]";
    for (lines, name) in [
        ("o[Failover controller] -->|health check| a", "arbiter=\"Failover controller\""),
        ("Patroni --- a & b", "arbiter=Patroni"),
        ("Watchdog -->|promote| b\nWatchdog -->|switch| api", "arbiter=Watchdog"),
    ] {
        flowchart_gives(
            &format!("{store}\n{lines}"),
            &[name, "election=arbiter", "!reads=any", "!-users"],
        );
    }
    flowchart_gives(&format!("{store}\no[Saga orchestrator] --> a"), &["!arbiter="]);
}
