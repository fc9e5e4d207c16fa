//! Caches: what they hold, and for how long.

use language::Toolkit;
use language::flow::{FieldTarget, FlowEdit};
use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{Outcome, near, run, scenario, start};

/// One request with these steps. `rest` goes on after `cache prices`.
fn request(steps: &str, rest: &str) -> Outcome {
    run(&format!(
        "load users once at 1s keys=1\n  do {steps}\nservice quotes\n  on get: return 99\n\
         store products initial=1\nstore taxes initial=20\ncache prices {rest}\nuntil 20s"
    ))
}

/// The cache has the value 1 when the row becomes 5.
#[test]
fn an_entry_is_stale_until_it_is_replaced() {
    for (write, ttl, value, hits) in [
        ("write products 5", "60s", 1, 1),
        ("write products 5; invalidate prices[other]", "60s", 1, 1),
        ("write products 5", "1s", 5, 0),
        ("write products 5; invalidate prices", "60s", 5, 0),
        ("write products 5 through prices", "60s", 5, 1),
    ] {
        let outcome = request(
            &format!(
                "read products via prices; {write}; wait 2s; x = read products via prices; fact got x"
            ),
            &format!(
                "ttl={ttl}\npromise own writes are read from products\n\
                 promise reads from products are at most 1s stale"
            ),
        );
        let found = (outcome.fact("users", "got"), outcome.metrics("prices").hits());
        assert_eq!(found, (value, (hits, 2)), "{write}, {ttl}");
        assert_eq!(outcome.promises(), [if value == 5 { Holds } else { Violated }; 2]);
    }
}

#[test]
fn a_warm_cache_begins_with_the_hit_ratio_at_which_a_cold_one_arrives() {
    for (keys, cache, writes) in [
        ("3000", "size=5000 ttl=1h", "skip"),
        ("6000", "size=2000 ttl=1h", "skip"),
        ("4000", "size=5000 ttl=5s", "skip"),
        ("4000", "size=5000 ttl=5s sliding shards=2", "skip"),
        ("3000 hot=40%", "size=5000 ttl=5s", "skip"),
        ("3000", "size=5000 ttl=1h", "invalidate prices"),
        ("zipf(50000)", "size=1000 ttl=1h shards=2", "skip"),
        ("zipf(50000)", "size=9000 ttl=8s", "skip"),
    ] {
        let hit_ratio = |action: &str, from: u64| {
            let mut outcome = start(&format!(
                "load users open 1000/s keys={keys}\n  do:\n    75%: read products via prices\n    \
                 25%: {writes}\nstore products\ncache prices {cache}\n{action}\nuntil 30s"
            ));
            let [(hits_before, before), (hits, lookups)] =
                [from, from + 2_000].map(|time| outcome.until(time).metrics("prices").hits());
            (hits - hits_before) as f64 / (lookups - before) as f64
        };
        let (warm, settled) = (hit_ratio("at 0s input prices warm", 0), hit_ratio("", 18_000));
        near(format!("{keys} {cache}"), warm, settled, 0.05);
    }
}

#[test]
fn each_source_has_its_own_entry() {
    let all = "x = read products via prices; y = read taxes via prices; z = quotes.get via prices; \
               fact got x + y + z";
    for (between, hits) in [("skip", 3), ("invalidate prices", 0)] {
        let outcome = request(&format!("{all}; {between}; {all}"), "");
        assert_eq!(
            (outcome.fact("users", "got"), outcome.metrics("prices").hits()),
            (240, (hits, 6))
        );
    }
}

#[test]
fn a_cache_has_values_of_its_own() {
    for (steps, value) in [
        ("skip", 0),
        ("write prices 5; add prices 2", 7),
        ("add prices 2; wait 600ms; add prices 2; wait 600ms", 0),
        ("write prices 5; delete prices", 0),
        ("insert prices 3; try insert prices 4 else skip", 3),
        ("insert prices 3; wait 2s; insert prices 4", 4),
    ] {
        let outcome = request(&format!("{steps}; x = read prices; fact got x"), "ttl=1s");
        assert_eq!(
            (outcome.successes("users"), outcome.fact("users", "got")),
            (1, value),
            "{steps}"
        );
    }
}

#[test]
fn an_expired_entry_can_stand_in_for_its_source() {
    let steps = "read products via prices; wait 2s; x = read products via prices; fact got x";
    for (flag, value, failures) in [("", 0, 1), ("stale-on-error", 1, 0)] {
        let outcome = request(steps, &format!("ttl=1s {flag}\nat 2s input products errors 100%"));
        assert_eq!((outcome.fact("users", "got"), outcome.failures("users")), (value, failures));
    }
}

/// The lookup and the fill each wait for their timeout.
#[test]
fn a_cache_that_fails_is_a_miss() {
    let rest = "\nedge users -> prices timeout=50ms\nat 0s crash prices";
    let outcome = request("x = read products via prices; fact got x", rest);
    assert_eq!((outcome.fact("users", "got"), outcome.latency("users")), (1, 101.0));
}

/// With room for two, the keys 0, 1, 0, 2, 0 hit twice if the hit has saved key 0.
#[test]
fn a_full_cache_evicts() {
    let steps = [0, 1, 0, 2, 0].map(|key| format!("read products[{key}] via prices")).join("; ");
    for (settings, hits) in [("size=2", 2), ("size=2 evict=fifo", 1), ("size=1", 0)] {
        assert_eq!(request(&steps, settings).metrics("prices").hits(), (hits, 5), "{settings}");
    }
}

/// Reads come every 600 ms, and an entry lives for 1 s.
#[test]
fn a_sliding_ttl_begins_again_with_each_hit() {
    for (flag, hits) in [("", 5), ("sliding", 9)] {
        let outcome =
            request("repeat 10: read products via prices; wait 600ms", &format!("ttl=1s {flag}"));
        assert_eq!(outcome.metrics("prices").hits(), (hits, 10), "{flag}");
    }
}

/// Each of 1,000 keys is read once in each round. Of four nodes, one has a quarter of them; with 100 points on the ring
/// for each node, its share has a standard deviation of about 0.03. With a modulo, three quarters of the keys move.
#[test]
fn the_nodes_of_a_cache_share_the_keys() {
    for (settings, action, missed, tolerance) in [
        ("", "", 0.0, 0.0),
        ("", "at 7s flush prices", 1.0, 0.0),
        ("", "at 7s flush prices1", 0.25, 0.12),
        ("check=100ms", "at 7s crash prices1", 0.25, 0.12),
        ("check=100ms balance=modulo", "at 7s crash prices1", 0.75, 0.06),
    ] {
        let mut outcome = start(&format!(
            "load users every 4s
               do:
                 repeat 1000: read products[index] via prices
             store products read=0ms
             cache prices shards=4 latency=0.1ms
             edge users -> prices timeout=1s {settings}
             {action}
             until 11s"
        ));
        let misses = outcome.between(7_500, 11_000, |it| it.requests("products"));
        near(format!("{settings} {action}"), misses as f64 / 1_000.0, missed, tolerance);
    }
}

#[test]
fn a_cache_hides_own_writes_also_behind_a_service() {
    for (steps, result) in [
        ("write posts; feed.show via redis", Violated),
        ("read posts via redis; write posts; read posts", Holds),
        ("write posts; ads.show via redis; read posts", Holds),
    ] {
        let outcome = run(&format!(
            "load users open 20/s keys=5
               do {steps}
             service feed
               on show: read posts
             external ads
             store posts
             cache redis
             promise own writes are read from posts
             until 5s"
        ));
        assert_eq!(outcome.promise(), result, "{steps}");
    }
}

#[test]
fn a_run_has_the_entered_hit_rate_from_its_start_until_the_cache_is_emptied() {
    let design = "load users open 500/s keys=5000\n  do read rows via hot\nstore rows\ncache hot";
    let toolkit = Toolkit::of(scenario(design).pattern).unwrap();
    for (percent, fault) in
        [(30, "flush hot"), (60, "flush hot"), (90, "crash hot\nat 20.1s restart hot")]
    {
        let edit = FlowEdit::Enter(FieldTarget::HitRate("hot".into()), percent.to_string());
        let sized = (toolkit.edit)(&Vec::from_iter(design.lines()), &edit).unwrap().join("\n");
        let mut outcome = start(&format!("{sized}\nat 20s {fault}\nuntil 22s"));
        let mut hit_rate = |from, to| {
            let [before, after] = [from, to].map(|at| outcome.until(at).metrics("hot").hits());
            100.0 * (after.0 - before.0) as f64 / (after.1 - before.1) as f64
        };
        near("at the start", hit_rate(1, 2_000), percent.into(), 4.5);
        near("later", hit_rate(2_000, 19_000), percent.into(), 2.5);
        assert!(hit_rate(20_200, 21_000) < 12.0, "{fault}");
    }
}
