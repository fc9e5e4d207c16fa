//! Load balancers, and the profiles of proxies.

use super::outcome::{Outcome, parse, run, start, text, within};

fn behind(settings: &str, actions: &str) -> Outcome {
    start(&format!(
        "load users every 100ms
           do front.show
         balancer front to=web {settings}
         service web replicas=3 restart=1h
           on show: work 1ms
         edge users -> front timeout=5s
         {actions}
         until 100s"
    ))
}

#[test]
fn operations_pass_through_with_their_values() {
    let outcome = run("load users once at 1s
           do x = outer.double with 4; fact got x; outer.list; outer.other; outer.deny
         balancer outer to=bank,inner
         balancer inner to=maths,shop
         service maths
           on double: return value + value
         service shop
           on list: skip
           on deny: reject
         external bank
         until 2s");
    assert_eq!(outcome.fact("users", "got"), 8);
    assert_eq!(["maths", "shop", "bank"].map(|block| outcome.requests(block)), [1, 2, 1]);
    assert_eq!(outcome.errors("users"), [("rejected", 1)]);
}

#[test]
fn keys_behind_a_balancer_cover_the_retries_of_its_callers() {
    let outcome = run("load users once at 1s
           do front.pay
         balancer front to=api replicas=2
         service api
           on pay: work 150ms; fact paid
         edge users -> front timeout=100ms retries=2
         edge front -> api idempotent
         until 3s");
    assert_eq!((outcome.successes("users"), outcome.fact("api", "paid")), (1, 1));
}

#[test]
fn mistakes_are_explained() {
    for (lines, sentence) in [
        ("balancer front", "front has no backend"),
        ("balancer front to=front", "on to itself"),
        ("balancer front to=back\nbalancer back to=front", "on to itself"),
        ("balancer front to=db\nstore db", "db is a store, not a service"),
        ("service web\n  on shows: skip\nbalancer front to=web", "operation of front"),
        ("service web\n  on show: front.show\nbalancer front to=web", "never end"),
        (
            "external web\nbalancer front to=web\nedge users -> front idempotent",
            "no idempotency keys",
        ),
    ] {
        let error = parse(&text(&format!("load users open 1/s\n  do front.show\n{lines}"))).err();
        assert!(error.as_ref().is_some_and(|error| error.contains(sentence)), "{lines}: {error:?}");
    }
}

#[test]
fn proxies_differ_in_what_they_make_of_errors() {
    for (product, failed) in [("nginx", 66..=67), ("haproxy", 19..=21), ("envoy", 66..=67)] {
        let mut outcome = behind(&format!("like={product}"), "at 0s input web1 errors 100%");
        within(product, outcome.until(20_000).failures("users"), failed);
    }
}

/// The users leave after 5 s, so the balancer's own timeout of a minute never expires.
#[test]
fn a_request_that_its_caller_gives_up_ejects_no_replica() {
    for (settings, failed) in [("like=nginx", 30), ("like=nginx abort-on-close=off", 0)] {
        let mut outcome = behind(settings, "at 0s crash web1");
        assert_eq!(outcome.between(70_050, 79_050, |outcome| outcome.failures("users")), failed);
    }
}

/// HAProxy tries the dead replica four times, a second apart, until the third check has failed at 6 s.
#[test]
fn proxies_find_a_dead_process_by_themselves() {
    assert_eq!(behind("like=nginx", "at 0s kill web1").until(20_000).failures("users"), 0);

    let mut outcome = behind("like=haproxy", "at 0s kill web1");
    within("failed", outcome.until(20_000).failures("users"), 19..=21);
    assert_eq!(outcome.metrics("users").max(), 3_000.0);
}

#[test]
fn backends_with_the_same_operation_share_it_or_stand_by() {
    let calls = |traffic: &str, fault: &str| {
        let outcome = run(&format!(
            "load users every 10ms\n  do front.get\nbalancer front to=east,west traffic={traffic}
service east\n  on get: work 1ms\nservice west\n  on get: work 1ms
edge front -> east timeout=50ms\n{fault}\nuntil 4s"
        ));
        assert_eq!(outcome.failures("users"), 0);
        ["east", "west"].map(|backend| outcome.successes(backend))
    };
    assert!(matches!(calls("first", ""), [390..=401, 0]));
    assert!(matches!(calls("shared", ""), [160..240, 160..240]));
    assert!(matches!(calls("standby", ""), [390..=401, 0]));
    assert!(matches!(calls("standby", "at 2s crash east"), [190..=200, 190..=200]));
}
