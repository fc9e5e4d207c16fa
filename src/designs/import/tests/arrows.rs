//! The list of arrows, and the user's corrections of them.

use super::{assert_phrases, imported, sound, survives};
use crate::ArrowKind::{self, Async, Consumes, Omitted, Optional, Required};
use crate::{Connection, Options, Report};

const SHOP: &str = "services:
  shop: {image: a, ports: [80], depends_on: [db, redis, banners, bus], environment: [HELP_URL=https://help.example.org]}
  banners: {image: b, depends_on: [bus]}
  db: {image: postgres}
  redis: {image: redis}
  bus: {image: nats}";

fn options(arrows: &[(&str, &str, ArrowKind)]) -> Options {
    let arrows = arrows.iter().map(|(from, to, kind)| Connection::new(*from, *to, *kind)).collect();
    Options { arrows, ..Options::default() }
}

fn kinds(report: &Report, from: &str, to: &str) -> Vec<ArrowKind> {
    let pair = report.arrows.iter().filter(|arrow| arrow.from == from && arrow.to == to);
    pair.map(|arrow| arrow.kind).collect()
}

/// A dialog can offer each choice of each arrow, and then shows what was chosen.
#[test]
fn every_choice_of_every_arrow_is_taken() {
    let trace = include_str!("examples/checkout.otlp.json");
    let diagram = "flowchart LR\nUser --> gw[API Gateway] --> Cart & Search\nCart -.-> Mail\nCart --> Kafka --> Audit";
    for text in [SHOP, diagram, trace] {
        let guessed = imported(&[text], &Options::default()).expect("it is read");
        assert!(guessed.arrows.len() > 3, "{guessed:?}");

        for Connection { from, to, choices, .. } in &guessed.arrows {
            for kind in choices {
                let options = options(&[(from, to, *kind)]);
                let report = imported(&[text], &options).expect("it is a choice");
                super::parsed(&report.scenario);
                assert_eq!(kinds(&report, from, to), [*kind], "{from} → {to}\n{}", report.scenario);
            }
        }
    }
}

#[test]
fn a_correction_decides_whether_a_failure_reaches_the_users() {
    for (to, kind, is_survived) in [
        ("banners", Required, false),
        ("banners", Optional, true),
        ("banners", Async, true),
        ("db", Optional, true),
        ("redis", Required, false),
    ] {
        let report = sound(SHOP, &options(&[("shop", to, kind)]));
        assert_eq!(survives(&report, to), is_survived, "{to} {kind:?}\n{}", report.scenario);
    }
}

#[test]
fn a_corrected_arrow_is_no_guess_and_a_missing_one_is_added() {
    let doubt = "depends_on may only order the start";
    assert_phrases(&sound(SHOP, &Options::default()), &[doubt, "!help-example-org.call"]);

    let report = sound(
        SHOP,
        &options(&[
            ("shop", "banners", Required),
            ("shop", "help.example.org", Required),
            ("banners", "db", Required),
            ("banners", "bus", Required),
            ("banners", "bus", Consumes),
            ("shop", "redis", Omitted),
        ]),
    );
    let phrases =
        ["help-example-org.call", "edge banners -> db", "you say so: shop → redis", "!via redis"];
    assert_phrases(&report, &phrases);
    assert!(!report.scenario.contains(doubt));
    assert_eq!(kinds(&report, "banners", "bus").len(), 2);
}

#[test]
fn an_impossible_correction_is_refused_with_its_reason() {
    for (correction, words) in [
        (("shop", "db", Consumes), "only a broker has events"),
        (("shop", "db", Async), "only for calls of services"),
        (("db", "shop", Required), "only respond"),
        (("shop", "shop", Required), "cannot call itself"),
        (("shop", "baners", Optional), "There is no part “baners”"),
    ] {
        let error = imported(&[SHOP], &options(&[correction])).expect_err(words);
        assert!(error.contains(words), "{error}");
    }
}
