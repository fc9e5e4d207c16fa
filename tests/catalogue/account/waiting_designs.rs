//! The requests of designs in the ledger, and those that still wait in success rates and percentiles.

use kernel::time::Duration;
use pattern::ledger;
use pattern::statistics::{outcomes, outcomes_of_loads};
use run::Sim;

use crate::common::{self, program::out};

const SHOP: &str = "load users open 50/s
  do api.buy
service api workers=2000
  on buy: work 2ms; bank.pay
external bank latency=10ms
edge users -> api timeout=60s";

/// Half of its requests hang from the fifth second on.
const HALF: &str = "load users open 100/s
  do api.get
service api replicas=2
  on get: work 2ms
edge users -> api timeout=60s
at 5s pause api0";

fn text(design: &str) -> String {
    format!("faultline 3\npattern design\n{design}\nuntil 20s\n")
}

fn run(design: &str) -> Box<dyn Sim> {
    common::run(&text(design))
}

#[test]
fn the_ledger_has_each_request_with_its_outcome() {
    let of = |design: &str| {
        let sim = run(design);
        let counted = ledger::of(&sim.testimony()).outcomes();
        let load = &sim.statistics()[0];
        assert_eq!(counted.requests, load.requests);
        assert_eq!(counted.waiting(), u64::from(load.gauges().in_flight));
        [counted.declined, counted.degraded, counted.rejected, counted.failed].map(|n| n.min(1))
    };
    let broken = format!("{SHOP}\nat 5s input bank errors 100%");
    let optional = |design: &str| design.replace("edge", "edge api -> bank fallback\nedge");

    assert_eq!(of(&optional(SHOP)), [0, 0, 0, 0]);
    assert_eq!(of(&SHOP.replace("work 2ms", "reject if 30%")), [1, 0, 0, 0]);
    assert_eq!(of(&optional(&broken)), [0, 1, 0, 0]);
    assert_eq!(of(&format!("{SHOP}\nat 5s input api limit 5/s")), [0, 0, 1, 0]);
    assert_eq!(of(&broken), [0, 0, 0, 1]);
    assert_eq!(of(&format!("{SHOP}\nat 5s pause bank\nat 9s crash users")), [0, 0, 0, 1]);
}

#[test]
fn nothing_is_overdue_in_a_healthy_run_however_slow_its_work() {
    let latencies = ["10ms", "3s", "25s", "exp(2s)", "2s~", "exp(200ms,8)"];
    let others = [
        SHOP.replace("work 2ms", "wait 8s if 5%"),
        SHOP.replace("open 50/s", "closed 200").replace("workers=2000", "workers=2"),
    ];
    for design in latencies.map(|latency| SHOP.replace("10ms", latency)).iter().chain(&others) {
        for part in run(design).statistics() {
            assert_eq!(outcomes(&part).overdue, 0, "{} in {design}", part.name);
        }
    }
}

#[test]
fn requests_that_hang_or_pile_up_count_in_the_rate_and_the_p99() {
    let hanging = format!("{SHOP}\nat 5s pause bank");
    for (design, percent) in [
        (hanging.replace("60s", "8s"), 22..30),
        (hanging, 22..30),
        (HALF.into(), 58..68),
        (SHOP.replace("workers=2000", "workers=1 queue=2000").replace("10ms", "40ms"), 45..70),
    ] {
        let users = outcomes_of_loads(&run(&design).statistics());
        let rate = 100 * users.succeeded / users.total();
        assert!(percent.contains(&rate), "{rate}% in {design}");
        assert!(users.latency.quantile(990) > Some(Duration::secs(7)), "{design}");
    }
}

#[test]
fn tables_and_cards_count_them() {
    let table = out(&["run", "-", "--metrics"], &text(HALF));
    let users = table.lines().find(|line| line.starts_with("users ")).expect("a row");
    assert!(!users.contains("100.00%") && table.contains("overdue"), "{table}");

    let card = |at| out(&["export", "-", "--as", "svg", "--at", at], &text(HALF));
    assert!(card("4s").contains("100% succeed"));
    assert!(!card("15s").contains("100% succeed"));
}

#[test]
fn a_comparison_credits_the_timeout_that_ends_a_hang() {
    let hanging = format!("{SHOP}\nat 5s pause bank");
    let runs = [run(&hanging), run(&hanging.replace("60s", "1s"))];
    let sides = runs.each_ref().map(|sim| export::contrast::Outcome {
        name: "a run",
        sim: sim.as_ref(),
        results: &[],
    });
    let effects = export::contrast::effects(sides).join("; ").replace('\u{a0}', " ");
    assert!(effects.contains("still waiting") && effects.contains("p99 15 s → 1 s"), "{effects}");
}

#[test]
fn lag_and_outboxes_are_backlogs() {
    let growing = |actions: &str| -> Vec<&str> {
        let sim = run(&format!(
            "load users open 20/s\n  do write orders publish events.placed\nstore orders\n\
             broker events\nservice mailer\n  on events.placed: work 1ms\n{actions}"
        ));
        let testimony = sim.testimony();
        let backlogs = ledger::of(&testimony).backlogs().iter();
        backlogs
            .filter(|backlog| backlog.is_growing(sim.now()))
            .map(|backlog| backlog.noun)
            .collect()
    };
    assert!(growing("").is_empty());
    assert_eq!(growing("at 5s crash mailer"), ["unprocessed event"]);
    assert_eq!(growing("at 5s crash events"), ["unpublished event"]);
    assert!(growing("at 5s pause mailer\nat 9s resume mailer").is_empty());
}
