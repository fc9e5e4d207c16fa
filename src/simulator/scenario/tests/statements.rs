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

#[test]
fn mistakes_in_them_have_their_place() {
    for (line, position, message) in [
        ("greeting", (3, 9), "Expected one greeting here"),
        ("greting hello", (3, 1), "There is no statement “greting”; did you mean “greeting”?"),
    ] {
        let text = format!("faultline 1\npattern echo\n{line}\n");
        let mistake = Scenario::parse(&text, &catalog::CATALOG).expect_err(line);
        assert_eq!(((mistake.line, mistake.column), mistake.message.as_str()), (position, message));
    }
}
