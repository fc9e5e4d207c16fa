//! Single flight, when the fill does not go as planned.

use super::outcome::{Outcome, start, within};

/// Ten requests a second for one entry, whose fill takes 250 ms.
fn site(rest: &str) -> Outcome {
    start(&format!(
        "load users every 100ms keys=1\n  do site.home\n\
         service site replicas=2 workers=200\n  on home: banners.get via memo\n\
         cache memo ttl=1s single-flight\nexternal banners latency=250ms\n{rest}\nuntil 30s"
    ))
}

/// From 6 s to 16 s all succeed, and the entry is filled once in 1.3 s.
#[test]
fn an_entry_is_filled_again_soon_after_a_failed_fill() {
    for (fault, repair) in [
        ("input banners errors 100%", "input banners reset"),
        ("input banners latency 5s", "input banners reset"),
        ("crash banners", "restart banners"),
    ] {
        for edges in [
            "edge users -> site deadline=1s",
            "edge site -> banners timeout=500ms",
            "edge site -> banners timeout=500ms\nedge site -> memo timeout=400ms",
        ] {
            let mut outcome = site(&format!("{edges}\nat 2s {fault}\nat 4s {repair}"));
            let fills = outcome.until(6_000).requests("banners");
            let successes = outcome.between(6_000, 16_000, |now| now.successes("users"));

            within(format!("{fault}, {edges}"), successes, 97..=103);
            within(format!("{fault}, {edges}"), outcome.requests("banners") - fills, 7..=8);
        }
    }
}

#[test]
fn those_that_wait_do_not_keep_the_fill_from_the_cache() {
    for limit in ["pool=1", "bulkhead=1"] {
        let mut outcome = site(&format!("edge site -> memo {limit}"));
        within(limit, outcome.until(30_000).metrics("users").max() as u64, 250..=520);
    }
}

#[test]
fn nobody_waits_for_more_than_ten_seconds() {
    let mut outcome = site("at 0s crash banners");
    assert_eq!(outcome.until(30_000).metrics("memo").max(), 10_000.0);
}

/// site0 has the first request, at 100 ms.
#[test]
fn the_flight_of_a_killed_process_ends_and_that_of_a_dead_machine_expires() {
    for (fault, longest) in [("kill", 0..=500), ("crash", 9_900..=10_000)] {
        let mut outcome = site(&format!("at 320ms {fault} site0"));
        within(fault, outcome.until(20_000).metrics("memo").max() as u64, longest);
    }
}

/// A fill of 2 s is far longer than each timeout, and than the interval of the cache's notices.
#[test]
fn the_timeout_of_the_cache_does_not_end_the_wait_for_a_fill() {
    for edge in ["timeout=5ms", "timeout=50ms retries=2", "timeout=1s hedge=10ms"] {
        let mut outcome =
            site(&format!("edge site -> memo {edge}\nat 0s input banners latency 2s"));
        let outcome = outcome.until(2_500);
        assert_eq!(
            (outcome.requests("banners"), outcome.failures("site -> memo")),
            (1, 0),
            "{edge}"
        );
        within(edge, outcome.successes("users"), 24..=25);
    }
}

#[test]
fn a_waiting_caller_still_detects_a_dead_cache() {
    let mut outcome = site(
        "edge site -> memo timeout=50ms\nat 0s input banners latency 2s\nat 1050ms crash memo",
    );
    // Ten requests have come by then. Each goes to the source after one notice interval and its timeout at most.
    assert_eq!(outcome.until(1_040).requests("banners"), 1);
    within("fills", outcome.until(1_360).requests("banners"), 10..=13);
}
