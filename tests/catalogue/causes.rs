//! A fault is marked only as reruns have shown.

use observer::{Reruns, Story};
use scenario::Scenario;

use crate::common::{finished, scenario};

fn line(scenario: &Scenario) -> String {
    let sim = finished(scenario);
    let story = Story::tested(&*sim, &sim.assess());
    view::narration::faults(&story, &*sim).unwrap_or_default()
}

const SHARDS: &str = "pattern sharding shards=2 spares=0 routers=1 request_every=0ms
at 0s input c0 demand every=500ms deadline=1s: put b={n}; get b\n";

const SHOP: &str = "faultline 3\npattern design\nload users open 20/s\n  do api.buy
service api workers=100\n  on buy: read stock; try ads.pick; write orders
service ads\n  on pick: work 1ms\nservice idle\n  on ask: work 1ms\nstore stock\nstore orders
edge users -> api timeout=1s\n";

fn check(header: &str, cases: &[(&str, &str)]) {
    let said = cases.iter().map(|(actions, _)| {
        let actions: String = actions.split("; ").map(|action| format!("at {action}\n")).collect();
        line(&scenario(&format!("{header}{actions}until 8s")))
    });
    assert_eq!(Vec::from_iter(said), Vec::from_iter(cases.iter().map(|(_, expected)| *expected)));
}

#[test]
fn the_needed_fault_is_named_whichever_came_first() {
    check(
        SHARDS,
        &[
            (
                "2s crash r0; 2.2s crash k0",
                "Router down since 2 s (cause) · Controller down since 2.2 s (no effect)",
            ),
            (
                "2s crash k0; 2.2s crash r0",
                "Controller down since 2 s (no effect) · Router down since 2.2 s (cause)",
            ),
            // Either is enough.
            (
                "2s partition c0 c1 k0 s0 s1 | r0; 2.1s crash r0",
                "Router cut off since 2 s · Router down since 2.1 s",
            ),
            (
                "1s pause k0; 2s resume k0; 3s crash r0; 6s restart r0",
                "Controller paused, 1 s to 2 s (no effect) · Router down, 3 s to 6 s (cause)",
            ),
            (
                "1.001s pause r0; 1.002s resume r0; 3s pause r0; 6s resume r0",
                "Router paused, 1.001 s to 1.002 s (no effect) · Router paused, 3 s to 6 s (cause)",
            ),
        ],
    );
}

#[test]
fn a_second_drag_is_a_fault_of_its_own() {
    check(
        SHOP,
        &[
            (
                "2s isolate idle; 3s partition users api ads stock | idle | orders",
                "idle cut off since 2 s (no effect) · orders cut off since 3 s (cause)",
            ),
            ("2s crash stock; 2s crash orders", "stock down since 2 s · orders down since 2 s"),
            // The second crash changes nothing, and must not stand in for the first.
            ("2s crash orders; 2.1s crash orders", "orders down since 2 s (cause)"),
        ],
    );
}

#[test]
fn dragging_a_node_back_is_no_fault() {
    let actions = "at 2s isolate stock orders\nat 3s isolate orders\nat 4s heal\nuntil 8s";
    let healed = scenario(&format!("{SHOP}{actions}"));
    assert_eq!(run::faults::injected::injected(&*finished(&healed)).len(), 1);
}

#[test]
fn no_fault_is_blamed_before_the_reruns_are_in_or_beyond_their_budget() {
    let short = scenario(&format!("{SHARDS}at 2s crash r0\nat 3s crash k0\nuntil 8s"));
    let (sim, mut reruns) = (finished(&short), Reruns::default());
    let mut answers = std::iter::repeat_with(|| {
        let mut story = Story::of(&*sim, &sim.assess(), observer::observe(&*sim).as_ref());
        (reruns.test(&mut story, &*sim, 20), story.attribution)
    });
    assert!(answers.next().is_some_and(|(is_done, answer)| !is_done && answer.marks == [None; 2]));
    let (_, settled) = answers.take(100).find(|(is_done, _)| *is_done).unwrap();
    assert_eq!(settled, Story::tested(&*sim, &sim.assess()).attribution);

    let busy = SHOP.replace("20/s", "2000/s");
    check(
        &busy,
        &[("1s crash idle; 7s crash orders", "idle down since 1 s · orders down since 7 s")],
    );
}
