//! The ways to write the same steps get the same cures.

use std::collections::BTreeSet;

use language::edit::Problem;

use super::ADVISER;
use super::rule_tests::trouble;
use super::survey::NO_RUNS;

const DESIGN: &str = "load users open 1/s\n  do api.go\nservice api\n  on go: STEPS\nstore a\nstore b\n\
    external bank\nbroker bus\nservice mailer\n  on bus.placed: read a; write b fact mailed";

/// Each cure of a problem, and whether it comes as an edit, as advice, or with the reason against its edit.
fn cures(problem: Problem, block: &str, steps: &str) -> BTreeSet<String> {
    let design = DESIGN.replace("STEPS", &steps.replace('\n', "\n    "));
    let lines: Vec<&str> = design.lines().collect();

    let cures = (ADVISER.cures)(&lines, &[trouble(problem, block, None)], &NO_RUNS).into_iter();
    cures
        .map(|cure| match cure.obstacle {
            Some(reason) => format!("{}: {reason}", cure.tactic),
            None if cure.sizes.is_empty() => format!("{}: advice", cure.tactic),
            None => format!("{}: edit", cure.tactic),
        })
        .collect()
}

#[track_caller]
fn assert_same_cures(problem: Problem, block: &str, expected: &str, spellings: &[&str]) {
    let first = cures(problem, block, spellings[0]);
    assert!(first.iter().any(|cure| cure.starts_with(expected)), "{first:#?}");
    for steps in &spellings[1..] {
        assert_eq!(cures(problem, block, steps), first, "{steps}");
    }
}

#[test]
fn a_dual_write_gets_an_outbox() {
    let spellings = [
        "write a fact placed; publish bus.placed",
        "write a; fact placed; publish bus.placed",
        "write a; publish bus.placed; fact placed",
        "fact placed; write a; publish bus.placed",
        "publish bus.placed; fact placed; write a",
        "\nwrite a\nwork 1ms\nfact placed\nwait 1ms\npublish bus.placed",
        "write a; fact placed if key > 0; fact held 2; publish bus.placed",
        "\nwrite a\nif key > 0: fact placed\npublish bus.placed",
        "a.write; fact placed; bus.placed",
        "write a; fact placed; send bus.placed",
        "write a; fact placed; try publish bus.placed else skip",
        "\nif key > 0:\n  write a\n  fact placed\n  publish bus.placed",
        "\ntransaction: write a\nfact placed\npublish bus.placed",
        "transaction: write a; fact placed; publish bus.placed",
        "transaction: write a; publish bus.placed; fact placed",
        "lock a; write a; fact placed; publish bus.placed",
    ];
    assert_same_cures(Problem::HalfDone, "api", "outbox: edit", &spellings);
}

#[test]
fn an_event_does_not_move_ahead_of_a_call_that_can_fail() {
    let spellings = [
        "write a fact placed; bank.charge; publish bus.placed",
        "write a; fact placed; bank.charge; publish bus.placed",
    ];
    let objection = "outbox: It would move an effect";
    assert_same_cures(Problem::HalfDone, "api", objection, &spellings);

    // A job would state this fact again, so these steps get one cure fewer.
    let late_fact = "write a; bank.charge; fact placed; publish bus.placed";
    assert_same_cures(Problem::HalfDone, "api", objection, &[late_fact]);
}

#[test]
fn two_writes_get_a_transaction() {
    let spellings = [
        "add a -1 fact taken; add b 1 fact given",
        "add a -1; fact taken; add b 1; fact given",
        "\nadd a -1\nwork 1ms\nfact taken\nadd b 1\nfact given",
        "\nadd a -1\nif key > 0: fact taken\nadd b 1",
        "add a -1; fact taken if key > 0; add b 1",
    ];
    assert_same_cures(Problem::HalfDone, "api", "transaction: edit", &spellings);
}

#[test]
fn a_lost_update_gets_an_atomic_write() {
    let spellings = [
        "x = read a; write a x + 1 fact counted",
        "x = read a; write a 1 + x; fact counted",
        "\nx = a.read\nwork 1ms\nwrite a x + 1\nfact counted",
        "x = read a; write a x + 1 if key > 0",
        "x = read a; if key > 0: write a x + 1",
    ];
    assert_same_cures(Problem::Race, "a", "atomic write: edit", &spellings);
}

#[test]
fn a_bare_lock_counts_as_a_transaction() {
    for (problem, block, expected, steps) in [
        (Problem::HeldWorkers, "bank", "commit first: advice", "lock a; bank.charge; write a"),
        (
            Problem::HeldWorkers,
            "bank",
            "shorter transaction: edit",
            "lock a; x = bank.fee; write a x",
        ),
        (Problem::Race, "a", "isolation: advice", "x = lock a; reject if x < 1; write a x - 1"),
        (Problem::Race, "a", "publish after commit: edit", "lock a; publish bus.placed; write a"),
        (
            Problem::Conflicts,
            "a",
            "lock order: edit",
            "lock a; lock a[other]; write a; write a[other]",
        ),
    ] {
        assert_same_cures(problem, block, expected, &[&format!("transaction: {steps}"), steps]);
    }
}
