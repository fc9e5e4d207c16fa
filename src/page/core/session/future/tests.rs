//! Tests that everything that reads records works in a design that has discarded most of them.

use super::*;
use crate::command::{Edit, Selection};
use crate::comparison::table::{count, counted};
use crate::events::{EventTable, Listing};
use crate::pane::Pane;
use crate::share::export_file::create;
use crate::testing::{parse, session_at};
use crate::timeline::TimelineState;
use kernel::ids::RecordId;
use scenario::BranchId;
use view::timeline::window::Window;

/// About 35,000 records a second.
const BUSY: &str = "faultline 3
pattern design
load users open 3000/s
  do api.get
service api workers=64 queue=100
  on get: work 2ms; bank.pay
external bank latency=5ms
edge users -> api timeout=1s
promise p99 of users < 100ms
at 2s input bank latency 300ms
at 4s input bank reset
until 40s
";

fn pane() -> Pane {
    let session = session_at(BUSY, Time::ZERO);
    let state = TimelineState::read("space-time 45");
    let room = crate::pane::scene::SceneRoom { size: (900.0, 500.0), can_scroll: true };
    let mut pane = Pane::new(session, Selection::Nothing, None, true, room, state);
    pane.timeline.set_width(1_200.0);
    pane
}

fn go(pane: &mut Pane, seconds: u64) {
    pane.session.seek(Time(seconds * 1_000_000)).expect("in range");
    while pane.session.goal().is_some() {
        pane.session.resume().expect("no limit");
    }
    while pane.session.lacks_future() {
        pane.session.compute_future();
    }
    pane.follow();
    let kept = pane.session.sim().records().iter().len();
    assert!(kept < WINDOW as usize + 20_000, "{kept}");
}

#[test]
fn results_are_those_of_a_run_without_records_and_readers_follow_the_window() {
    let mut pane = pane();
    let mut table = EventTable::searching("bank", 20);
    let mut plain = parse(BUSY).start().expect("a run");
    plain.forget();
    for seconds in [35, 12, 30] {
        go(&mut pane, seconds);
        plain.seek(pane.session.now()).expect("no limit");
        let sim = pane.session.sim();
        assert_eq!((sim.digest(), sim.assess()), (plain.digest(), plain.assess()));
        assert_eq!(sim.statistics(), plain.statistics());
        assert_eq!(pane.timeline.history().violations(), 1);

        let search = table.search_mut().take();
        let mut listing = table.list(&mut pane, true, [&|| false, &|| false], &Listing::default());
        while table.is_busy() {
            listing = table.list(&mut pane, true, [&|| false, &|| false], &listing);
        }
        let now = pane.session.now();
        assert!(
            listing
                .kept
                .is_some_and(|(first, last)| Time::ZERO < first && first <= now && now < last)
        );
        assert!(listing.rows.iter().all(|it| it.line.is_some()) && listing.last.is_some());
        assert!(listing.rows.iter().any(|it| it.ahead) && !listing.rows[0].ahead);
        *table.search_mut() = search;

        let position = pane.session.sim().position();
        assert!(pane.line(RecordId(position - 1)).is_some());
        assert!(pane.waterfall().is_some_and(|it| it.from > Time::ZERO && !it.rows.is_empty()));
        assert!(!pane.timeline.scene.as_ref().expect("a diagram").diagram.arrows.is_empty());
        let plots = pane.plots(true, None);
        assert!(plots.gathered.of(0)[0].value(10) > Some(200), "requests after a second");
        assert!(plots.gathered.of(0)[1].value(30) > Some(200), "failures in the outage");
    }
    let mut search = table.search_mut().take().expect("it was put back");
    let sim = pane.session.sim();
    while search.found().is_empty() {
        let calls = std::cell::Cell::new(0);
        assert!(!search.resume(sim, &|| calls.replace(calls.get() + 1) > 50));
    }
    assert!(search.found()[0] as usize >= sim.records().start());

    pane.timeline.show_race(Some(Window::about(Time(1_000_000), Duration::millis(100))));
    pane.timeline.leave_race();
    pane.draw_diagram();
    let text = &pane.timeline.scene.as_ref().expect("a diagram").text;
    assert!(text.starts_with("Only the events from "), "{text}");
}

#[test]
fn exports_and_comparisons_recall_the_records_that_they_need() {
    let mut pane = pane();
    go(&mut pane, 35);
    let mut whole = parse(BUSY).start().expect("a run");
    whole.seek(Time(5_010_000)).expect("no limit");
    let (range, scenario) = (["5s", "5.01s"].map(String::from), parse(BUSY));
    for format in export::FORMATS.iter().filter(|it| it.subject == export::Subject::Records) {
        let file = create((&mut pane.session, false), format, &range, false).expect("it is short");
        let mut expected = Vec::new();
        let mut excerpt = export::Excerpt::new(&mut *whole, &scenario, Time(5_000_000));
        (format.write)(&mut excerpt, &mut expected).expect("it is written");
        assert!(*file.bytes == expected, "{}", file.name);
        let all =
            create((&mut pane.session, false), format, &["0s", "35s"].map(String::from), false);
        assert!(all.is_err_and(|it| it.contains("too many events")));
    }

    go(&mut pane, 30);
    let crashing = parse(&BUSY.replace("until", "at 30s crash bank\nuntil"));
    pane.session.edit(Edit::Adopt("Crash".into(), crashing.into())).expect("a trial");
    go(&mut pane, 31);
    let found = pane.session.compare(BranchId::Trunk).expect("both run").found;
    assert_eq!(found.first.map(|it| it.at), Some(Time(30_000_000)));
    assert!(found.nodes.iter().all(|it| !it.chain.is_empty()) && found.nodes.len() == 3);
}

#[test]
fn the_metrics_of_a_comparison_count_the_whole_run() {
    let mut panes = [(1, pane(), Default::default()), (25, pane(), Default::default())];
    for (seconds, pane, statistics) in &mut panes {
        go(pane, *seconds);
        count(statistics, pane);
    }
    let metrics = counted(panes.each_mut().map(|(_, pane, statistics)| (pane, &**statistics)));
    let sides =
        |what| metrics.iter().find(|it| it.name.key == what).expect(what).sides.map(Option::unwrap);
    let ended = sides("Answered")[1] + sides("Failed")[1];
    assert!(ended.abs_diff(25 * 3_000) < 1_000 && sides("Failed")[0] == 0, "{metrics:?}");
}

#[test]
fn loads_that_are_certain_to_exceed_the_limit_are_refused() {
    let load = |name| format!("load {name} open 100000/s\n  do api.get\n");
    let text = format!(
        "faultline 3\npattern design\n{}{}service api\n  on get: work 1ms\nuntil 1h\n",
        load("a"),
        load("b")
    );
    let scenario = parse(&text);
    let sentence = Session::open(scenario, Time::ZERO).err().expect("it is refused");
    assert!(sentence.ends_with("until 3600s, above the limit of 3000000000 records"), "{sentence}");
}
