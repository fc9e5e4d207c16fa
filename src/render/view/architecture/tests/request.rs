//! How a chosen request is drawn.

use language::Toolkit;

use super::*;
use crate::architecture::request::RequestPath;

const BOOKING: &str = "faultline 3
pattern design
load fans open 20/s
  do:
    90%: booking.browse
    10%: booking.buy
service booking
  on browse: read map
  on buy:
    work 2ms
    write seats
    try cards.charge else wallet.charge
    publish tickets.sold
  on refund: bank.refund
store map
store seats
external cards
external wallet
external bank
broker tickets
until 1s";

fn booking() -> Scenario {
    Scenario::parse(BOOKING, catalogue::ALL).expect("a scenario")
}

/// The items with one request chosen.
fn lit(request: usize) -> Vec<Item> {
    let scenario = booking();
    let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
    let flows = (Toolkit::of(scenario.pattern).expect("a design").flows)(&lines);

    let Diagram { architecture, details, plan, marks, sim } = Diagram::of(&scenario);
    let frame = sim.frame();
    let readings = Readings::of(&architecture, &*sim, &frame);
    let path = RequestPath::of(&flows[request], &architecture);
    let overlay = Overlay { request: Some(&path), ..Overlay::default() };
    scene::draw(&plan, &readings, &details, &overlay, &marks)
}

/// The sorted names of some cards and routes.
fn names(items: &[Item], is_wanted: fn(&&Item) -> bool) -> Vec<&str> {
    let parts = items.iter().filter(is_wanted).filter_map(|item| item.description.split_once(':'));
    let mut names: Vec<&str> = parts.map(|(name, _)| name).collect();
    names.sort_unstable();
    names
}

#[test]
fn the_rest_is_faint_and_fallbacks_and_events_are_dashed() {
    let items = lit(1);
    assert_eq!(
        names(&items, |item| item.is_faint),
        ["bank", "booking to bank", "booking to map", "map"]
    );
    let dashed = names(
        &items,
        |item| matches!((item.subject, item.elements.first()), (scene::Subject::Route(_), Some(Element::Path(line))) if line.dashes.is_some()),
    );
    assert_eq!(dashed, ["booking to tickets", "booking to wallet"]);
}

#[test]
fn calls_are_numbered_on_their_routes() {
    let labels = |request| {
        let items = lit(request);
        let labels = items.iter().filter(|item| item.subject == scene::Subject::Annotation);
        Vec::from_iter(labels.map(written).filter(|words| !words.is_empty()))
    };
    assert_eq!(labels(0), ["browse", "1 read"]);
    // The label of the fallback has room for its number only.
    assert_eq!(labels(1), ["buy", "2 write", "3 charge", "3", "4 publish sold"]);
}

#[test]
fn only_a_block_that_no_request_reaches_has_no_traffic() {
    let items = Diagram::of(&booking()).items();
    assert_eq!(names(&items, |item| written(item).contains("no traffic")), ["bank"]);
}
