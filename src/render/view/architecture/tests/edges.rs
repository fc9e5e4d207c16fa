//! What edges say, and where they point.

use super::{Diagram, written};

const SHOP: &str = "load users every 100ms
  do api.buy
service api
  on buy: stock.take; ads.show; send mail.post; write db
service stock replicas=2
  on take: work 1ms
external ads
external mail
store db
edge api -> stock timeout=200ms retries=1 balance=least
edge api -> ads timeout=50ms fallback
until 2s";

#[test]
fn an_edge_has_its_rate_and_its_policy() {
    let diagram = Diagram::parse(SHOP);
    for (name, words) in [
        ("users to api", "10/s"),
        ("api to stock", "10/s, least busy, timeout 200 ms, 1 retry"),
        ("api to ads", "10/s, optional, timeout 50 ms"),
        ("api to mail", "10/s, async"),
        ("api to db", "10/s, default timeout 30 s"),
    ] {
        assert_eq!(diagram.item(name).description, format!("{name}: {words}"));
    }
}

#[test]
fn the_stand_ins_of_products_are_not_shown_as_figures() {
    let design = SHOP.replace("do api.", "do lb.")
        + "\nbalancer lb to=api like=nginx\nedge api -> db like=grpc";
    let diagram = Diagram::parse(&design.replace("service api", "service api replicas=2"));
    assert!(diagram.item("lb to api").description.ends_with("timeout 60 s, tries each replica"));
    assert!(diagram.item("api to db").description.ends_with("no timeout"));
}

#[test]
fn what_is_assumed_is_not_stated_as_a_policy() {
    let diagram = Diagram::parse(&format!("{SHOP}\nedge api -> db assumed=call,timeout"));
    assert_eq!(
        diagram.item("api to db").description,
        "api to db: 10/s, assumed: required, timeout"
    );
    assert_eq!(assumption_labels(&diagram), 1);
    assert_eq!(assumption_labels(&Diagram::parse(SHOP)), 0);
}

#[test]
fn of_many_assumptions_none_is_spelled_out() {
    let assume = |line: &str| match line.split(' ').next() {
        Some("service" | "external" | "store" | "edge") => format!("{line} assumed=exists\n"),
        _ => format!("{line}\n"),
    };
    let diagram = Diagram::parse(&SHOP.lines().map(assume).collect::<String>());
    assert_eq!(assumption_labels(&diagram), 1, "the key");
}

fn assumption_labels(diagram: &Diagram) -> usize {
    diagram.items().iter().filter(|item| written(item).contains("assumed")).count()
}

#[test]
fn only_a_store_that_publishes_has_an_outbox() {
    let design = "load users open 10/s\n  do publish log.saved\nbroker log retain\n\
                  service indexer\n  on log.saved: write index\nuntil 1s\nstore index";
    let has_outbox = |text: &str| {
        Diagram::parse(text).items().iter().any(|item| item.description.contains("outbox"))
    };
    assert!(!has_outbox(design));
    assert!(has_outbox(&format!("{design} outbox=log.indexed")));
}
