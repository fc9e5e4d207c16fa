//! Reviews of small designs whose weak points are known.

use kernel::ids::Seed;
use kernel::time::Duration;
use scenario::Scenario;

use super::{Cell, Mode, Options, Plan, Table};
use crate::trial;

pub fn parse(design: &str) -> Scenario {
    let text = format!("faultline 3\npattern design\n{design}");
    Scenario::parse(&text, catalogue::ALL).unwrap_or_else(|error| panic!("{error}"))
}

pub fn plan(design: &str, seeds: u64) -> Plan {
    Plan::new(&parse(design), &Options { seeds: Some(0..seeds), ..Options::default() }).unwrap()
}

pub fn fill(table: &mut Table, from: usize) {
    for experiment in from..table.size() {
        let runs = table.plan.run(table.faults(Some(experiment))).unwrap();
        table.set(experiment, Some(runs));
    }
}

/// The table of a design with the results of all single faults.
pub fn filled(design: &str, seeds: u64) -> Table {
    let mut table = Table::new(plan(design, seeds));
    fill(&mut table, 0);
    table
}

/// The experiment whose faults have this description.
pub fn experiment(table: &Table, faults: &str) -> Option<usize> {
    table.experiments().find(|experiment| table.describe(*experiment) == faults).expect(faults)
}

fn review(design: &str) -> Table {
    filled(design, 2)
}

fn cell(table: &Table, target: &str, mode: Mode, property: Option<usize>) -> Cell {
    let rows = table.rows(property);
    let row = rows.iter().find(|row| table.plan.targets[row.target].name == target);
    row.unwrap_or_else(|| panic!("no row {target}")).cells[mode as usize].unwrap()
}

const REDUNDANT: &str = "region eu zones=2
load users open 20/s
  do api.get
service api replicas=2 workers=200
  on get: work 2ms; read db via hot
store db
cache hot ttl=1ms
edge users -> api timeout=500ms retries=3
edge api -> hot timeout=50ms
edge api -> db timeout=200ms
promise 95% of users succeed
";

#[test]
fn a_single_store_comes_first_and_a_replica_or_a_cache_may_fail() {
    let table = review(REDUNDANT);
    assert_eq!(table.plan.targets[table.rows(None)[0].target].name, "db");
    assert_eq!(cell(&table, "db", Mode::Down, Some(1)).label(), "2/2");
    assert_eq!(cell(&table, "api", Mode::Down, Some(1)).label(), "2/2");
    assert_eq!(cell(&table, "api -> db", Mode::CutOff, Some(1)).label(), "2/2");
    assert_eq!(cell(&table, "db", Mode::Down, Some(0)).label(), "·");
    for mode in Mode::ALL {
        assert!(cell(&table, "hot", mode, None).holds(), "{mode:?}");
    }
    assert!(cell(&table, "api0", Mode::Down, None).holds());
    let points = table.single_points_of_failure();
    assert!(points.contains(&"db") && !points.contains(&"api"), "{points:?}");
    assert_eq!(points.iter().filter(|it| it.starts_with("zone")).count(), 1, "{points:?}");
}

#[test]
fn retries_hide_a_killed_process_but_not_a_silent_machine() {
    let table = review(
        "load users open 10/s\n  do web.page\nservice web replicas=3\n  on page: work 5ms
edge users -> web timeout=2s retries=2\npromise users answered within 1s for 99%\n",
    );
    assert_eq!(cell(&table, "web0", Mode::Down, Some(1)).label(), "2/2");
    assert!(cell(&table, "web0", Mode::Killed, None).holds());
    assert_eq!(cell(&table, "web", Mode::Killed, Some(1)).label(), "2/2");
    assert!(cell(&table, "web", Mode::Killed, Some(0)).holds());
}

#[test]
fn the_text_of_each_cell_shows_what_the_cell_says() {
    let table = review(REDUNDANT);
    for cell in table.rows(Some(1)).iter().flat_map(|row| row.cells).flatten() {
        let (scenario, _) = table.example(&cell).unwrap();
        let read = Scenario::parse(&scenario.to_text(), catalogue::ALL).unwrap();
        let mut sim = read.start().unwrap();
        sim.seek(read.until).unwrap();
        assert_eq!(trial::verdicts(sim.as_ref())[1].is_broken(), cell.broken > 0, "{read}");
    }
}

#[test]
fn stopping_early_misses_no_violation_of_a_longer_run() {
    let table = review(
        "load users open 10/s
  do api.order
service api
  on order: pay.charge; write orders fact placed; publish events.placed
service pay
  on charge: work 100ms; fact charged
store orders
broker events
service mailer
  on events.placed commit=before: work 50ms; fact mailed
edge api -> pay retries=1
promise charged at most once
promise placed => mailed within 20s
promise 99% of users succeed
",
    );
    assert!(cell(&table, "api -> pay", Mode::Failing, Some(1)).broken > 0);
    assert!(cell(&table, "events", Mode::Down, Some(2)).broken > 0);
    for (experiment, property) in (0..table.size()).flat_map(|it| [1, 2, 3].map(|of| (it, of))) {
        let cell = table.cell(Some(experiment), Some(property)).unwrap();
        if cell.holds() && table.plan.judges(table.faults(cell.experiment), property) {
            let (mut scenario, _) = table.example(&cell).unwrap();
            scenario.until += Duration::secs(60);
            let longer = trial::run(&scenario, Seed(0), &|_| false).unwrap();
            assert!(!longer.verdicts[property].is_broken(), "{property}: {scenario}");
        }
    }
}

#[test]
fn a_retry_long_after_the_repair_is_not_missed() {
    let table = review(
        "load users every 100ms\n  do pay.charge\nservice pay workers=200\n  on charge: fact charged; work 200ms
edge users -> pay timeout=20s retries=1\npromise charged at most once\n",
    );
    let cell = cell(&table, "pay", Mode::Restarted, Some(1));
    assert_eq!(cell.label(), "2/2");

    let (faults, run) = (table.faults(cell.experiment), table.run_of(&cell).unwrap());
    assert!(run.end < 10_000_000, "the loads went on until {}", run.end);
    let shown = trial::run(&table.plan.scenario_for(faults, run, 1), Seed(0), &|_| false).unwrap();
    assert!(shown.verdicts[1].is_broken());
}

#[test]
fn requests_that_hang_count_like_those_that_fail_immediately() {
    // An outage takes 5 of the first 7 seconds, however long its run goes on.
    for (share, label) in [("35%", "2/2"), ("20%", "·")] {
        // A cut fails only the calls that time out before they are retransmitted.
        for (mode, timeout) in [(Mode::Down, "5s"), (Mode::CutOff, "200ms")] {
            let table = review(&format!(
                "load users every 20ms\n  do bank.get\nexternal bank
edge users -> bank timeout={timeout}\npromise {share} of users succeed\n"
            ));
            let cell = cell(&table, "bank", mode, Some(1));
            assert_eq!(cell.label(), label, "{share} {mode:?}");
            let (example, _) = table.example(&cell).unwrap();
            let shown = trial::run(&example, example.setup.seed, &|_| false).unwrap();
            assert_eq!(shown.verdicts[1].is_broken(), cell.broken > 0, "{example}");
        }
    }
}

#[test]
fn sharing_the_warm_up_changes_no_run() {
    let plan = plan(REDUNDANT, 2);
    for fault in plan.faults.iter().rev().step_by(7) {
        let cold = std::thread::scope(|scope| scope.spawn(|| plan.run(&[*fault])).join().unwrap());
        assert_eq!(plan.run(&[*fault]), cold);
    }
}

#[test]
fn a_promise_that_breaks_without_a_fault_is_not_blamed_on_one() {
    let design = "load users open 20/s\n  do api.get\nservice api errors=30%\n  on get: work 1ms
edge users -> api timeout=1s\npromise 99% of users succeed\n";
    let table = review(design);
    let baseline = table.broken_by(None);
    assert_eq!((baseline.len(), baseline[0].property, baseline[0].broken), (1, Some(1), 2));
    assert!(table.rows(Some(1)).iter().all(|row| row.holds()));
    assert!(table.example(&baseline[0]).unwrap().0.setup.actions.is_empty());
}

#[test]
fn the_scenarios_own_faults_are_tried_apart_and_its_requests_stay() {
    let table = review(&format!("{REDUNDANT}at 1s crash db\nat 3s input users request\n"));
    assert!(table.broken_by(None).is_empty());
    let story = table.derived(Some(1)).pop().unwrap();
    assert_eq!(story.label(), "2/2");
    assert!(table.example(&story).unwrap().0.to_text().contains("at 1s crash db"));
    let (scenario, _) = table.example(&cell(&table, "hot", Mode::Down, None)).unwrap();
    let text = scenario.to_text();
    assert!(text.contains("input users request") && !text.contains("crash db"), "{text}");
}

#[test]
fn a_fault_waits_for_the_first_request_of_its_target() {
    let table = review(
        "load nightly once at 50s\n  do report.run\nservice report\n  on run: work 1ms
service unused\n  on run: work 1ms\nedge nightly -> report timeout=1s
promise 100% of nightly succeed\nuntil 60s\n",
    );
    assert_eq!(cell(&table, "report", Mode::Down, Some(1)).label(), "2/2");
    assert_eq!(table.plan.survey.idle(&table.plan.design), ["unused"]);
}

#[test]
fn pairs_are_of_faults_that_are_harmless_alone() {
    let mut table = review(
        "load users open 20/s\n  do try a.get else b.get\nexternal a\nexternal b
edge users -> a timeout=100ms\nedge users -> b timeout=100ms\npromise 99% of users succeed\n",
    );
    assert!(table.rows(None).iter().all(|row| row.holds()));
    table.add_pairs();
    let singles = table.singles();
    fill(&mut table, singles);
    let pairs = table.breaking_pairs(Some(1));
    let named = |it: &Cell| table.plan.describe(table.faults(it.experiment));
    let names: Vec<String> = pairs.iter().map(named).collect();
    for pair in ["a down and b down", "a cut off and b cut off", "b slow and users -> a cut off"] {
        assert!(names.contains(&pair.into()), "{pair}: {names:?}");
    }
    assert!(names.iter().all(|it| it.contains(" a ") || it.starts_with("a ")), "{names:?}");
}

#[test]
fn only_a_design_can_be_reviewed() {
    let raft = Scenario::parse("faultline 1\npattern raft\n", catalogue::ALL).unwrap();
    assert!(Plan::new(&raft, &Options::default()).is_err_and(|it| it.contains("needs a design")));
}

#[test]
fn a_run_is_measured_although_a_wipe_resets_counters() {
    for node in ["db", "api0", "hot"] {
        let actions =
            format!("at 1s input db errors 50%\nat 3s wipe {node}\nat 3.1s restart {node}");
        let plan = plan(&format!("{REDUNDANT}{actions}\nuntil 5s"), 1);
        let story = plan.faults.iter().find(|fault| fault.mode == Mode::Story).expect(node);
        assert!(plan.run(&[*story]).unwrap()[0].end > 3_100_000, "{node}");
    }
}

/// The requests that wait for a worker hold their seats only after the first timeout, and release them after the second.
#[test]
fn a_request_that_is_compensated_after_a_long_wait_is_late_and_not_lost() {
    let plan = plan(
        "load users every 200ms\n  do trips.book
service trips workers=16\n  on book: flights.hold undo flights.release; bank.charge
service flights\n  on hold: fact seat\n  on release: fact seat -1
service bank\n  on charge: fact paid\npromise seat = paid within 5s\n",
        1,
    );
    let fault = plan.faults.iter().find(|fault| plan.describe(&[**fault]) == "bank down for good");
    let runs = plan.run(&[*fault.unwrap()]).unwrap();
    let toll = runs[0].toll(1).unwrap();
    assert_eq!((toll.lapse, toll.requests), (super::Lapse::Late, 28));
}
