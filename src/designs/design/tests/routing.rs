//! Which replica is called: balancing, keys, health, zones and regions.

use super::outcome::{Outcome, binomial, near, parse, run, start, text, within};

/// A hundred requests a second to three replicas of 1 ms, of which none outlasts the next.
fn web(load: &str, policy: &str, actions: &str) -> Outcome {
    start(&format!(
        "load users every 10ms {load}
           do web.show
         service web replicas=3
           on show: work 1ms; fact shown
           on health: skip
         edge users -> web timeout=5ms {policy}
         {actions}
         until 20s"
    ))
}

fn shown(outcome: &Outcome) -> [i64; 3] {
    ["web0", "web1", "web2"].map(|node| outcome.fact(node, "shown"))
}

#[test]
fn a_key_stays_with_its_replica() {
    assert_eq!(shown(web("keys=1", "", "").until(3_005)), [100; 3]);
    for count in shown(web("keys=1", "balance=random", "").until(3_005)) {
        binomial("random", count as u64, 300, 1.0 / 3.0);
    }
    for balance in ["balance=hash", "balance=modulo", "balance=sticky"] {
        let mut counts = shown(web("keys=1", balance, "").until(3_005));
        counts.sort_unstable();
        assert_eq!(counts, [0, 0, 300], "{balance}");
        assert!(shown(web("", balance, "").until(3_005)).iter().all(|it| *it > 50), "{balance}");
    }
}

/// The replica of the only key is down for 2 s. A session stays where it has moved, and a hash comes back.
#[test]
fn a_sticky_session_does_not_move_back() {
    for (balance, comes_back) in [("balance=sticky", false), ("balance=hash", true)] {
        let home = shown(web("keys=1", balance, "").until(100)).iter().position(|it| *it > 0);
        let home = home.expect("a replica has the key");
        let actions = format!("at 1s crash web{home}\nat 3s restart web{home}");
        let mut outcome = web("keys=1", &format!("{balance} check=100ms"), &actions);
        assert_eq!(outcome.between(2_005, 5_005, |it| it.successes("users")), 300);
        assert_eq!(shown(&outcome)[home] > 0, comes_back, "{balance}");
    }
}

/// One of two replicas takes 100 ms. It has at most one request while the other is idle at each arrival.
#[test]
fn the_least_loaded_replica_avoids_a_slow_one() {
    for (balance, slow) in [("round-robin", 500..=500), ("least", 80..=100)] {
        let outcome = run(&format!(
            "load users every 10ms
               do web.show
             service web replicas=2
               on show: fact shown; work 1ms
             edge users -> web balance={balance}
             at 0s input web1 latency 100ms
             until 10005ms"
        ));
        within(balance, outcome.fact("web1", "shown") as u64, slow);
    }
}

/// Four shards do 100 writes a second each. A hot key with 80 % of 200 a second overloads its own.
#[test]
fn a_hot_key_overloads_its_shard() {
    for (hot, is_overloaded) in [("0%", false), ("80%", true)] {
        let outcome = run(&format!(
            "load users open 200/s hot={hot}
               do write rows
             store rows shards=4 workers=1 write=10ms
             promise queue of rows < 50
             until 10s"
        ));
        assert_eq!(outcome.promise().is_broken(), is_overloaded, "{hot}");
    }
}

/// The failures among 300 requests, well after the fault. A third go to each replica that is taken for healthy.
#[test]
fn a_caller_avoids_the_replicas_that_it_knows_to_be_bad() {
    let (crash, broken) = ("at 1s crash web1", "at 1s input web1 errors 100% on show");
    for (policy, fault, failures) in [
        ("", crash, 100),
        ("retries=1 backoff=fixed(1ms)", crash, 0),
        ("check=500ms", crash, 0),
        ("check=500ms balance=two-choices", crash, 0),
        ("check=500ms", "at 1s input web1 errors 100%", 0),
        ("check=500ms", broken, 100),
        ("probe=health", broken, 100),
        ("probe=show", broken, 0),
        ("eject=3", broken, 0),
        ("eject=3", crash, 0),
    ] {
        let found = web("", policy, fault).between(4_008, 7_008, |it| it.failures("users"));
        assert_eq!(found, failures, "{policy}, {fault}");
    }
}

/// Three errors eject it for 2 s each time: at about 1.1, 3.2, 5.3, 7.4 and 9.4 s.
#[test]
fn an_ejected_replica_comes_back() {
    let mut outcome = web("", "eject=3 eject-for=2s", "at 1s input web1 errors 100%");
    assert_eq!(outcome.until(10_500).failures("users"), 15);
    let mut outcome = web("", "check=500ms", "at 1s crash web1\nat 3s restart web1");
    assert_eq!(outcome.between(4_005, 7_005, |it| it.fact("web1", "shown") as u64), 100);
}

/// Only the operation of the health check is broken.
#[test]
fn all_replicas_can_be_unhealthy() {
    for (policy, failures) in [("call", 0), ("fail", 300)] {
        let policy = format!("probe=health all-unhealthy={policy}");
        let mut outcome = web("", &policy, "at 1s input web errors 100% on health");
        let found = outcome.between(4_008, 7_008, |it| it.count("users", "no healthy replica"));
        assert_eq!((found, outcome.failures("web")), (failures, 0), "{policy}");
    }
}

/// A message takes 0.5 ms, 0.5 ms more between zones, and the distance more between regions.
#[test]
fn latency_grows_with_distance() {
    let design = |place: &str| {
        format!(
            "region eu-west-1 zones=3
             region us
             region asia
             distance asia eu-west-1 100ms
             load users every 10ms
               do api.get
             service api zone=eu-west-1a workers=100
               on get: db.get
             service db {place}
               on get: skip
             until 10s"
        )
    };
    for (place, round_trip) in [
        ("zone=eu-west-1a", 1.0),
        ("zone=eu-west-1b", 2.0),
        ("region=us", 81.0),
        ("region=asia", 201.0),
    ] {
        let scenario = parse(&text(&design(place))).expect("it is valid");
        // Each way is uniform over 0.2 ms, so the mean of 1,000 round trips has an error of 0.003 ms.
        near(
            place,
            Outcome::of(&scenario, scenario.until).metrics("api -> db").mean(),
            round_trip,
            0.012,
        );
    }
}

/// Of three replicas, the zone has all or one. Retries avoid the replica that has failed.
#[test]
fn replicas_in_several_zones_survive_the_loss_of_one() {
    for fault in ["crash zone east-a", "isolate zone east-a", "slow zone east-a by 200ms"] {
        for (place, successes) in [("zone=east-a", 0), ("", 100)] {
            let mut outcome = start(&format!(
                "region east zones=3
                 load users every 10ms
                   do api.get
                 service api replicas=3 {place}
                   on get: work 1ms
                 edge users -> api timeout=50ms retries=1 backoff=fixed(1ms)
                 at 1s {fault}
                 until 5s"
            ));
            let found = outcome.between(3_005, 4_005, |it| it.successes("users"));
            within(
                format!("{fault} {place}"),
                found,
                successes.max(2) - 2..=successes + successes / 50,
            );
        }
    }
}

/// The caller is in the first of two zones of `east`. Each zone and `west` have a replica.
#[test]
fn a_caller_prefers_what_is_near() {
    for (route, counts) in [("zone", [300, 0, 0]), ("region", [150, 150, 0]), ("any", [100; 3])] {
        let outcome = run(&format!(
            "region east zones=2
             region west
             distance east west 1ms
             load users every 10ms
               do api.get
             service api zone=east-a
               on get: web.show
             service web replicas=3 region=east,east,west
               on show: fact shown
             edge api -> web route={route}
             until 3005ms"
        ));
        assert_eq!(shown(&outcome), counts, "{route}");
    }
}

/// The requests that the passive region gets in a second: before, during and after an outage of the active one.
#[test]
fn the_passive_region_takes_over() {
    for (policy, counts) in [
        ("", [0, 0, 0]),
        ("route=active-passive", [0, 100, 0]),
        ("route=active-passive no-failback", [0, 100, 100]),
    ] {
        let mut outcome = start(&format!(
            "region east
             region west
             load users every 10ms
               do web.show
             service web replicas=2 region=east,west
               on show: fact shown
             edge users -> web timeout=500ms {policy}
             at 2s crash region east
             at 8s restart region east
             until 15s"
        ));
        let passive = |it: &Outcome| it.fact("web1", "shown") as u64;
        let found = [5, 6_005, 12_005].map(|from| outcome.between(from, from + 1_000, passive));
        assert_eq!(found, counts, "{policy}");
    }
}
