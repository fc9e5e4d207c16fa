//! Tests what large systems need: distances, their own memory and metrics, long runs, and many properties.

use super::*;
use crate::assessment::PropertyResult;
use crate::monitor::Window;
use crate::toy::Timer;
use kernel::config::PropertyInfo;
use kernel::geography::Geography;
use kernel::limits::{FORGOTTEN_MAX, WINDOW};
use pattern::declare::{Check, Cluster, Info, InputSpec, ParamSpec, Property, Safeguard};
use pattern::statistics::Statistics;
use pattern::view::NodeView;
use pattern::{Cx, Pattern};

/// Two distant nodes that pass a message back and forth, and keep so many bytes each time.
#[derive(Clone, Default)]
struct Rally(u64);

const fn property(check: Check<Rally>) -> Property<Rally> {
    let heading = PropertyInfo { id: "p", name: "P", source: "none", limit: None };
    Property { heading, until: None, check }
}

const HOLDS: Property<Rally> = property(Check::Always(|_, _, _, _| Ok(())));

fn hits(cluster: &Cluster<Rally>) -> u64 {
    cluster.ids().map(|id| cluster.disk(id)).sum()
}

impl Pattern for Rally {
    const INFO: &'static Info = Toy::INFO;
    const PARAMS: &'static [ParamSpec<Rally>] = &[];
    const SAFEGUARDS: &'static [Safeguard<Rally>] = &[];
    const INPUTS: &'static [InputSpec] = &[];
    const RECORDS_MAX: u32 = 3_000_000_000;
    const PROPERTIES: &'static [Property<Rally>] = &{
        let mut all = [HOLDS; 66];
        all[64] = property(Check::Always(|_, _, cluster, _| {
            cluster.violation_if((hits(cluster) > 2).then_some(()), |()| "too many".into())
        }));
        all[65] = property(Check::Eventually {
            happened: |_, _, cluster| hits(cluster) > 4,
            awaited: |_, _, _| "more".into(),
            within: |_, _| Duration::millis(10),
        });
        all
    };

    type Node = ();
    type Disk = u64;
    type Msg = crate::toy::Msg;
    type Timer = Timer;
    type Input = ();
    type Audit = ();

    fn topology(&self) -> Vec<u16> {
        vec![2]
    }

    fn geography(&self) -> Option<Geography> {
        let (near, far) = (Duration::ZERO, Duration::millis(80));
        Some(Geography { places: vec![0, 1], distances: vec![vec![near, far], vec![far, near]] })
    }

    fn memory(&self, _: &(), cluster: &Cluster<Rally>) -> u64 {
        self.0 * hits(cluster)
    }

    fn statistics(&self, cluster: &Cluster<Rally>) -> Vec<Statistics> {
        let mut all = Statistics::new("edge", "rally".into(), cluster.now.since(Time::ZERO));
        all.requests = hits(cluster);
        all.successes = u64::from(cluster.carries(N[0], N[1]));
        vec![all]
    }

    fn least_record_rate(&self, node: NodeId) -> u64 {
        if node == N[0] { 1_000 } else { 0 }
    }

    fn boot(&self, _: &mut u64, cx: &mut Cx<Rally>) {
        if cx.me() == N[0] {
            cx.send(N[1], crate::toy::Msg::Thanks);
        }
    }

    fn on_message(
        &self,
        _: &mut (),
        hits: &mut u64,
        from: NodeId,
        msg: Self::Msg,
        cx: &mut Cx<Rally>,
    ) {
        *hits += 1;
        cx.send(from, msg);
    }

    fn on_timer(&self, _: &mut (), _: &mut u64, _: Timer, _: &mut Cx<Rally>) {}

    fn state(&self, _: &()) -> u8 {
        0
    }

    fn view(&self, _: &(), _: &u64) -> NodeView {
        NodeView::default()
    }
}

/// A run in which a message takes 100 ms.
fn rally(bytes: u64, actions: Vec<Timed>) -> Run {
    Run::start(Rally(bytes), &even(1, actions)).unwrap()
}

#[test]
fn statistics_are_those_at_the_cursor_and_distance_adds_to_latency() {
    let mut run = rally(0, vec![at(1_010, Action::Partition(vec![vec![N[0]], vec![N[1]]]))]);
    for (millis, requests, successes) in [(1_020, 10, 0), (350, 3, 1)] {
        run.seek(Time(millis * 1_000)).unwrap();
        let [all] = &run.statistics()[..] else { panic!("there is one part") };
        assert_eq!(
            (all.time, all.requests, all.successes),
            (Duration::millis(millis), requests, successes)
        );
    }
    assert!(run.frame().links.is_empty());
    assert!(run_to(&setup(1, Vec::new()), 100).statistics().is_empty());
}

#[test]
fn samples_are_the_same_however_the_cursor_has_moved() {
    let cut = at(1_000, Action::Partition(vec![vec![N[0]], vec![N[1]]]));
    let mut straight = rally(0, vec![cut.clone()]);
    straight.monitor().unwrap();
    straight.seek(Time(50_000_000)).unwrap();
    let samples = straight.samples();
    assert_eq!((samples.len(), samples[449].from), (450, Time(49_800_000)));
    assert_eq!(Window::of(samples, 0, Time(200_000), Time(799_999)).requests, 5);
    assert_eq!(Window::of(samples, 0, Time(1_000_000), Time(50_000_000)).requests, 0);

    let mut wandering = rally(0, Vec::new());
    wandering.seek(Time(450_000)).unwrap();
    wandering.monitor().unwrap();
    (0..20).for_each(|_| assert!(wandering.step()));
    wandering.look_ahead(Time(9_000_000), u32::MAX);
    wandering.seek(Time(1_000_000)).unwrap();
    wandering.set_actions(vec![cut]).unwrap();
    wandering.seek(Time(50_000_000)).unwrap();
    assert_eq!(wandering.samples(), samples);
}

#[test]
fn a_window_has_the_records_of_the_whole_run_wherever_the_cursor_goes() {
    let seconds = |it: u64| Time(it * 1_000_000);
    let actions = |secs: u64| vec![at(secs * 1_000, Action::Slow(vec![N[1]], Duration::millis(1)))];
    let (mut whole, mut windowed) = (rally(0, actions(7)), rally(0, actions(7)));
    windowed.keep_window();
    let agree = |whole: &mut Run, windowed: &mut Run, to: Time| {
        whole.seek(to).unwrap();
        while !windowed.seek_bounded(to, 8_192).unwrap() {}
        windowed.look_ahead(to + Duration::secs(60), 1_000);
        assert!(windowed.step_back() && windowed.step());
        assert_eq!((windowed.position(), windowed.digest()), (whole.position(), whole.digest()));
        let (kept, position) = (windowed.records(), whole.position());
        assert!(kept.iter().len() < WINDOW as usize + 20_000, "{}", kept.iter().len());
        assert!((kept.start()..kept.len()).contains(&(position as usize - 1)));
        let past = kept.entries(0).take_while(|it| it.0 < position as usize);
        assert!(past.clone().all(|(index, it)| whole.records()[index] == *it));
        assert_eq!(past.filter(|it| it.1.what == EventKind::Acted(0)).count(), 1);
        let last = position - 3..position;
        assert_eq!(windowed.lines(last.clone()), whole.lines(last));
    };
    for to in [80_000, 79_990, 100, 60_000, 61_000, 90_000] {
        agree(&mut whole, &mut windowed, seconds(to));
    }
    assert!(windowed.records().start() > 1_000_000);
    for run in [&mut whole, &mut windowed] {
        run.set_actions(actions(9)).unwrap();
    }
    agree(&mut whole, &mut windowed, seconds(50_000));
}

#[test]
fn a_run_is_refused_only_if_undisturbed_nodes_exceed_its_limit() {
    let until = Time(10_000_000_000);
    let sentence =
        "The loads make at least 9700000 records until 10000s, above the limit of 5000000 records";
    assert_eq!(rally(0, Vec::new()).refusal(until).as_deref(), Some(sentence));
    assert_eq!(rally(0, Vec::new()).refusal(Time(5_000_000_000)), None);
    assert_eq!(rally(0, vec![at(5, Action::Crash(vec![N[0]]))]).refusal(until), None);
    assert!(rally(0, vec![at(5, Action::Crash(vec![N[1]]))]).refusal(until).is_some());
}

#[test]
fn properties_after_the_first_64_are_checked() {
    let mut run = rally(0, Vec::new());
    let mut broken = |millis: u64| -> Vec<usize> {
        run.seek(Time(millis * 1_000)).unwrap();
        let results = run.assess();
        (0..results.len()).filter(|index| results[*index].result != PropertyResult::Holds).collect()
    };
    assert_eq!([broken(250), broken(450), broken(550)], [vec![65], vec![64, 65], vec![64]]);
}

#[test]
fn a_run_stops_for_its_memory_at_the_same_record_however_it_is_driven() {
    let (mut sought, mut stepped) = (rally(3_000, Vec::new()), rally(3_000, Vec::new()));
    let error = sought.seek(Time::NEVER).unwrap_err();
    assert_eq!(error, "The run was stopped at 3276.8s, at the limit of 160 MB of memory");
    while stepped.step() {}
    assert_eq!(stepped.position(), sought.position());
    sought.seek(Time(2_000_000_000)).unwrap();
    assert_eq!(sought.seek(Time::NEVER), Err(error));
}

#[test]
fn more_records_for_a_pattern_do_not_give_it_as_much_more_memory() {
    for (limit, stop) in [
        (None, "3276.8s, at the limit of 300 MB of memory"),
        (Some(FORGOTTEN_MAX), "3276.8s, at the limit of 200 MB of memory"),
        (Some(2 * FORGOTTEN_MAX), "4915.2s, at the limit of 400 MB of memory"),
    ] {
        let mut run = rally(10_000, Vec::new());
        run.forget();
        limit.into_iter().for_each(|records| run.limit(records));
        assert_eq!(run.seek(Time::NEVER), Err(format!("The run was stopped at {stop}")));
    }
}
