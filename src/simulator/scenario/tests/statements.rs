//! Statements that only one pattern has.

use super::*;

const GREETING: &str = "faultline 1\npattern echo\ngreeting hello\nseed 1\nuntil 6s\n";

#[test]
fn a_pattern_reads_its_own_statements_and_branches_inherit_them() {
    let branches =
        "branch As before from 2s\nat 2.5s crash n0\nbranch Polite from 0s\ngreeting goodbye\n";
    let scenario = read(&format!("{GREETING}{branches}"));
    assert_eq!(scenario.setup.statements, ["greeting hello"]);
    let of = |branch: usize| &scenario.branches[branch].scenario.setup.statements[..];
    assert_eq!(
        (of(0), of(1)),
        (&["greeting hello".to_string()][..], &["greeting goodbye".to_string()][..])
    );
    assert_eq!(scenario.to_text(), format!("{GREETING}{branches}"));
}
