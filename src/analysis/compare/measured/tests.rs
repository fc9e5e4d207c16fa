//! The tables are fair, say what is known of their patterns, and the run behind a cell shows its value.

use super::contenders::{Contender, Writes};
use super::stale::{Outage, acceptance, stale_write};
use super::*;
use crate::leaders::Leaders;
use catalogue::ALL;
use kernel::time::Time;

/// The runs of a cell in these tests.
const FEW: u32 = 30;

fn pattern(id: &str) -> &'static Entry {
    ALL.iter().find(|it| it.info.id == id).expect("a pattern")
}

fn rows(table: &ComparisonTable) -> Vec<&'static Entry> {
    ALL.iter().copied().filter(|it| (table.has)(it)).collect()
}

/// The cell of a pattern in a column, by the column's title.
fn cell(table: usize, title: &str, id: &str) -> (Summary, Measurement) {
    let column = TABLES[table].columns.iter().find(|it| it.title() == title).expect("a column");
    let measured = column.begin(pattern(id)).with_runs(FEW).finish();
    measured.unwrap_or_else(|error| panic!("{id}, {title}: {error}"))
}

fn median(table: usize, title: &str, id: &str) -> u64 {
    cell(table, title, id).0.median().unwrap_or_else(|| panic!("{id} has no value for {title}"))
}

fn occurred(table: usize, title: &str, id: &str) -> u32 {
    cell(table, title, id).0.occurred
}

#[test]
fn every_cell_has_a_run_that_opens_as_it_was_measured() {
    for table in TABLES {
        let grids = table.grids(&rows(table));
        let mut shown: Vec<usize> =
            grids.iter().flat_map(|it| &it.rows).flat_map(|it| it.1.clone()).collect();
        shown.sort_unstable();
        let cells = rows(table).len() * table.columns.len();
        assert!(
            cells > 0 && shown.into_iter().eq(0..cells),
            "{}: each cell is shown once",
            table.id
        );
        assert!(
            grids.iter().all(|it| it.rows.iter().all(|row| row.1.len() + 1 == it.headings.len()))
        );
        for (row, column) in
            rows(table).into_iter().flat_map(|row| table.columns.iter().map(move |it| (row, it)))
        {
            let measured = column.begin(row).with_runs(1).finish();
            let (summary, measured) =
                measured.unwrap_or_else(|error| panic!("{}: {error}", row.info.id));
            assert_eq!(summary.median(), measured.value);
            let text = measured.scenario.to_text();
            let read =
                Scenario::parse(&text, ALL).unwrap_or_else(|error| panic!("{text}\n{error}"));
            assert!(read == measured.scenario, "{text}");
            assert_eq!(read.start().expect("it starts").remarks(), [""; 0], "{text}");
        }
    }
}

#[test]
fn every_pattern_with_leaders_has_a_row_with_the_same_size_and_timeout() {
    for pattern in ALL.iter().filter(|it| Leaders::exist(it.info)) {
        let id = pattern.info.id;
        assert_eq!(median(0, "Nodes that can lead", id), 3, "{id}");
        // The last heartbeat was up to a second before the crash, and the next poll is up to a second later.
        let (failover, _) = cell(0, "Next leader after a crash", id);
        let [min, median, max] = failover.values.expect("another node leads");
        assert!(min < max && (2_000_000..4_500_000).contains(&median), "{id}: {failover:?}");
    }
}

#[test]
fn the_run_behind_a_cell_shows_its_value() {
    let (_, measured) = cell(0, "Next leader after a crash", "raft");
    let (at, note) = (measured.scenario.setup.actions[0].at, &measured.scenario.notes[0]);
    assert_eq!(Some(note.at.since(at).0), measured.value);
    let mut sim = measured.scenario.start().expect("it starts");
    sim.seek(note.at).expect("it runs");
    let leader = note.node.expect("the note is about the leader");
    let states = sim.info().roles[usize::from(sim.roles()[leader.index()])].diagram.states;
    assert_eq!(states[usize::from(sim.node(leader).state)].name, "Leader");
}

#[test]
fn damage_counts_and_belief_does_not() {
    let damage = |id| {
        ["Two writers in a partition", "Two writers after a pause", "Stale leader can write"]
            .map(|title| occurred(0, title, id))
    };
    for id in ["raft", "multi-paxos", "kraft", "fencing", "redis-lock", "db-lock-election"] {
        assert_eq!(damage(id), [0; 3], "{id}");
    }
    for id in ["redlock", "lease"] {
        assert_eq!(damage(id), [0, 0, FEW], "{id}");
    }
    assert_eq!(damage("bully"), [FEW; 3]);
}

/// A zero would mean nothing if no write were ever recognised.
#[test]
fn accepted_writes_are_recognised_and_stale_ones_too_without_their_safeguard() {
    for pattern in rows(&TABLES[0]) {
        let writes = Contender::of(pattern).expect("it has a row").writes;
        let mut sim =
            Contender::scenario(pattern, Seed(0)).and_then(|it| it.start()).expect("it starts");
        sim.seek(Time(10_000_000)).expect("it runs");
        let accepts = sim.records().iter().any(|it| acceptance(&*sim, it, writes).is_some());
        assert_eq!(accepts, writes != Writes::Unchecked, "{}", pattern.info.id);
    }
    for (id, safeguard) in
        [("fencing", "token-check"), ("redis-lock", "fencing"), ("db-lock-election", "term-check")]
    {
        let writes = |seed| {
            let mut scenario = Contender::scenario(pattern(id), Seed(seed)).expect("it has a row");
            scenario.set_safeguard(safeguard, false).expect("it has the safeguard");
            stale_write(scenario, Outage::Delay).expect("it is measured").value.is_some()
        };
        assert!((0..4).any(writes), "{id}");
    }
}

#[test]
fn raft_and_multi_paxos_cost_the_same_in_equal_clusters() {
    for title in ["Request latency", "Messages per request"] {
        assert_eq!(median(1, title, "raft"), median(1, title, "multi-paxos"), "{title}");
    }
}

#[test]
fn kraft_pays_for_pulling_and_responds_again_after_a_failover() {
    // The request, the record, the fetch that confirms it, and the response: each but the first waits for a poll.
    assert!((41_000..=120_000).contains(&median(1, "Request latency", "kraft")));
    assert!(median(1, "Next response after a crash", "kraft") > 2_500_000);
}

#[test]
fn three_phases_cost_a_round_trip_and_atomicity_and_do_not_block() {
    let both = |title| ["two-phase-commit", "three-phase-commit"].map(|id| cell(2, title, id).0);
    assert_eq!(both("Time to decide").map(|it| it.median()), [Some(20_000), Some(40_000)]);
    // 3n and 5n: Bernstein, Hadzilacos and Goodman, sections 7.4 and 7.5.
    assert_eq!(both("Messages").map(|it| it.median()), [Some(9), Some(15)]);
    let [two, three] = both("Locked, coordinator down").map(|it| it.values.expect("it locks")[2]);
    assert!(two >= 10_000_000 && three < 2_000_000, "{two}, {three}");
    assert_eq!(both("Half done, coordinator down").map(|it| it.occurred), [0, 0]);
    for title in ["Not atomic, partition", "Not atomic, stale coordinator"] {
        assert_eq!(both(title).map(|it| it.occurred > 0), [false, true], "{title}");
    }
}

#[test]
fn sagas_stay_atomic_and_are_not_isolated() {
    for id in ["saga-orchestration", "saga-choreography"] {
        assert_eq!(occurred(3, "Not atomic, stale hub", id), 0, "{id}");
        let [shortest, ..] = cell(3, "The first service is down", id).0.values.expect("it ends");
        assert!(shortest >= 10_000_000, "{id}: {shortest}");
        assert!(cell(3, "Half done, hub down", id).0.values.is_some_and(|it| it[2] > 9_000_000));
    }
    // Otherwise no violation of it could be found.
    for subject in transactions::SUBJECTS.iter().chain(sagas::SUBJECTS) {
        let properties = (pattern(subject.id).properties)(&Default::default());
        assert!(properties.iter().any(|(id, _)| *id == subject.atomicity), "{}", subject.id);
    }
}

#[test]
fn locks_prevent_dirty_reads_and_cost_availability_and_throughput() {
    let ids = ["two-phase-commit", "three-phase-commit", "tcc", "saga-orchestration"];
    let is_dirty = ids.map(|id| occurred(2, "Isolation: dirty reads", id) > 0);
    assert_eq!(is_dirty, [false, false, true, true]);
    // Five of the twenty begin during the outage, and only a saga can wait for its end.
    assert_eq!(ids.map(|id| median(2, "Availability: commits of 20", id)), [15, 15, 15, 20]);
    // A lock is held for a round trip of 20 ms, or for two.
    let [two, three, tcc, _] = ids.map(|id| median(2, "Scalability: commits per second", id));
    assert!((45..=50).contains(&two) && (22..=25).contains(&three) && tcc > 50);
    // The third phase adds a state to each role, and a request with its acknowledgement.
    for title in ["Complexity: states", "Complexity: kinds of message"] {
        assert_eq!(median(2, title, ids[1]), median(2, title, ids[0]) + 2, "{title}");
    }
}

#[test]
fn an_orchestrator_knows_every_service_and_choreographed_services_know_each_other() {
    let series = |title: &str, id| -> Vec<u64> {
        let columns = TABLES[3].columns.iter().filter(|it| it.title() == title);
        let value = |it: &'static Column| it.begin(pattern(id)).finish().ok()?.0.median();
        columns.filter_map(value).collect()
    };
    let (coupling, known) = ("Coupling between services", "Services that the hub knows");
    assert_eq!(series(coupling, "saga-orchestration"), [0; 5]);
    assert_eq!(series(known, "saga-orchestration"), [2, 3, 4, 5, 6]);
    assert_eq!(series("Messages to complete", "saga-orchestration"), [4, 6, 8, 10, 12]);
    assert_eq!(series(known, "saga-choreography"), [0; 5]);
    // Each service at least hears its predecessor's success and its successor's failure.
    let pairs = series(coupling, "saga-choreography");
    assert!(pairs.len() == 5 && pairs.iter().zip(1..).all(|(it, links)| *it >= 2 * links));
}

#[test]
fn a_cell_says_how_often_and_how_much() {
    let [times, events] = [1, 5].map(|index| &TABLES[0].columns[index]);
    let text = |column: &Column, occurred, values| {
        let cell = Summary::new(200, occurred, values);
        [column.headline(&cell), column.detail(&cell)]
    };
    let values = Some([1_000, 2_000, 5_000]);
    assert_eq!(text(events, 0, None), ["0 of 200 runs", ""]);
    assert_eq!(text(events, 3, values), ["3 of 200 runs", "median 2ms"]);
    assert_eq!(text(times, 200, values), ["2ms", "1ms to 5ms"]);
    assert_eq!(text(times, 3, values), ["2ms", "1ms to 5ms in 3 of 200 runs"]);
}

#[test]
fn the_conclusion_follows_the_cells() {
    let (table, rows) = (&TABLES[0], ["raft", "bully"].map(pattern));
    let mut cells = [Summary::new(9, 0, None); 12];
    (cells[1], cells[7]) =
        (Summary::new(9, 9, Some([5_000; 3])), Summary::new(9, 9, Some([2_000; 3])));
    let harmless = table.conclusion(&rows, &cells).expect("all cells are there");
    assert!(harmless.contains("from 2ms (Bully election) to 5ms (Raft)"), "{harmless}");
    assert!(harmless.ends_with("gets through in no run."), "{harmless}");
    cells[5] = Summary::new(9, 1, Some([1; 3]));
    let harmful = table.conclusion(&rows, &cells).expect("all cells are there");
    assert!(harmful.ends_with("gets through in 1 of 2 patterns (Raft)."), "{harmful}");
    assert_eq!(table.conclusion(&rows, &cells[1..]), None);
}
