//! Tests the comparison of settings.

use super::*;

/// The differences as `what: a, b`.
fn as_text(a: &str, b: &str) -> Vec<String> {
    let it = differences(&read(a), &read(b));
    it.into_iter().map(|Difference { what, sides: [a, b] }| format!("{what}: {a}, {b}")).collect()
}

#[test]
fn everything_that_a_header_decides_is_compared_in_its_order() {
    let other = "\
faultline 1
pattern echo nodes=4 mode=slow
without memory
network latency=5..10ms order=fifo
seed k3f9
";
    let expected = [
        "nodes: 3, 4",
        "mode: fast, slow",
        "memory: on, off",
        "latency: 10..20ms, 5..10ms",
        "order: any, fifo",
        "seed: 0, k3f9",
    ];
    assert_eq!(as_text("faultline 1\npattern echo nodes=3\nseed 0\n", other), expected);
}

#[test]
fn what_happens_later_is_no_difference_from_the_start() {
    let plain = "faultline 1\npattern echo\nseed 0\n";
    let other = "faultline 1\ntitle Other\npattern echo\nseed 0\nat 1s crash n0\nuntil 3s\n";
    assert_eq!(as_text(plain, other), [""; 0]);
}

#[test]
fn a_smaller_scenario_says_what_it_has_instead() {
    let small = "faultline 1\npattern echo nodes=2\nwithout memory\nnetwork latency=5ms\nseed 0\n";
    let expected = [
        "n2 was removed.",
        "nodes is 2 instead of 3.",
        "memory is switched off.",
        "latency is 5ms instead of 10..20ms.",
    ];
    assert_eq!(
        changes(&read("faultline 1\npattern echo nodes=3\nseed 0\n"), &read(small)),
        expected
    );
}
