//! What must hold for every text from outside. `cargo xtask soak` looks for inputs that break it, and
//! the tests try those in `corpus`, with a folder for each function.

use catalogue::ALL;
use check::import::{edn, jepsen_log, kv_log};
use check::linearizability::check_history;
use check::model::{Queue, Register, Set};
use check::workloads::isolation::ConsistencyModel;
use check::workloads::{counter, list_append, long_fork, rw_register, set};
use export::{Excerpt, FORMATS};
use import::{File, Options, import_files};
use kernel::time::Time;
use run::syntax::refused;
use scenario::Scenario;
use scenario::link::{ComparedScenario, Link, fragment};

/// The number of records of a run.
const RECORDS: u32 = 1_000;

/// The number of nodes up to which a scenario is run. Thousands take seconds, in which hundreds of
/// small scenarios are tried.
const NODES: usize = 200;

/// The number of steps of a search for an order.
const STEPS: u64 = 10_000;

/// A link that opens is the same when it is written and opened again.
pub fn link(input: &str) {
    let _ = ComparedScenario::read(input);
    let Ok(link) = Link::decode(fragment(input).unwrap_or(input)) else { return };
    if let Ok(written) = link.encode() {
        assert_eq!(Link::decode(&written), Ok(link));
    }
}

/// A scenario has one canonical text, and each mistake is told in one line with its position.
pub fn text(input: &str) {
    match Scenario::parse(input, ALL) {
        Ok(scenario) => {
            let written = scenario.to_text();
            let again = Scenario::parse(&written, ALL).expect("the canonical text is a scenario");
            assert_eq!(again.to_text(), written);
        }
        Err(error) => {
            let is_count = |line: &str| line.starts_with("and ") && line.ends_with(" more");
            let is_whole = |line: &str| line.starts_with("Line ") || is_count(line);
            assert!(error.to_string().lines().all(is_whole), "{error}");
        }
    }
}

/// Whatever runs can be drawn and exported, as text that every reader takes.
pub fn run(input: &str) {
    let Ok(scenario) = Scenario::parse(input, ALL) else { return };
    if scenario.names().is_ok_and(|names| names.0.len() > NODES) {
        return;
    }
    let Ok(mut sim) = scenario.start() else { return };
    let _ = sim.seek_bounded(scenario.until, RECORDS);
    for format in FORMATS {
        let mut excerpt = Excerpt::new(sim.as_mut(), &scenario, Time::ZERO);
        if excerpt.refusal(format).is_some() {
            continue;
        }
        let mut written = Vec::new();
        (format.write)(&mut excerpt, &mut written).expect("a vector takes everything");
        let written = String::from_utf8(written).expect("every format is text");
        assert!(!written.contains(refused), "{}", format.id);
    }
}

/// A history is judged, or refused with one line.
pub fn history(input: &str) {
    for read in [edn::read, edn::read_keyed, jepsen_log::read, kv_log::read] {
        match read(input) {
            Ok(history) => {
                let model = Register { initial: history.initial.clone() };
                check_history(&model, &history.operations, STEPS);
                check_history(&Queue, &history.operations, STEPS);
                check_history(&Set, &history.operations, STEPS);
            }
            Err(reason) => assert_eq!(reason.lines().count(), 1, "{reason}"),
        }
    }
    let Ok(recorded) = edn::recorded(input) else { return };
    for analyze in [list_append::analyze, rw_register::analyze] {
        let _ = analyze(&recorded, ConsistencyModel::ALL);
    }
    for judge in [counter::check, long_fork::check, set::check_all_reads, set::check_final_read] {
        let _ = judge(&recorded);
    }
}

/// An import gives a scenario that starts, or is refused with one line.
pub fn import(input: &str) {
    imports(&[File::new("", input)]);
}

/// The same holds for several files. Lines `===` separate them, and the first line of each is its name.
pub fn files(input: &str) {
    let named = input.split("\n===\n").filter_map(|it| it.split_once('\n'));
    imports(&named.map(|(name, text)| File::new(name, text)).collect::<Vec<_>>());
}

fn imports(files: &[File]) {
    match import_files(files, &Options::default(), &|_| None) {
        Ok(report) => {
            let scenario = Scenario::parse(&report.scenario, ALL).expect("an import is a scenario");
            scenario.start().expect("an import starts");
        }
        Err(sentence) => assert_eq!(sentence.lines().count(), 1, "{sentence}"),
    }
}
