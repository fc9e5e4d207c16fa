//! Checks the texts of `diagnostics.txt` against the errors that are marked in them.
//!
//! Empty lines separate the texts. A line that begins with `|` is input. Below it, `^` marks the span of each error
//! (`<` if that is empty), followed by its message and its hint. `UPDATE_GOLDEN=1` writes the marks.

use std::fs;

use crate::diagnostics::{Diagnostic, parse};

/// A case with the marks of its actual errors.
fn annotated(case: &str) -> String {
    let input: Vec<&str> = case.lines().filter_map(|line| line.strip_prefix("| ")).collect();
    let errors =
        parse(&format!("faultline 2\n{}", input.join("\n")), catalogue::ALL).expect_err(case);
    let mut errors = errors.listed().iter().peekable();

    let mut lines: Vec<String> =
        case.lines().filter(|line| line.starts_with('#')).map(String::from).collect();
    for (number, line) in (2..).zip(input) {
        lines.push(format!("| {line}"));
        while let Some(error) = errors.next_if(|error| error.span.line == number) {
            lines.extend(marks(error));
        }
    }
    assert_eq!(errors.next(), None, "{case}");
    lines.join("\n")
}

fn marks(Diagnostic { span, message }: &Diagnostic) -> Vec<String> {
    let indent = " ".repeat(span.column as usize + 1);
    let mark = match span.end_column - span.column {
        0 => "<".into(),
        width => "^".repeat(width as usize),
    };
    let mut lines = vec![format!("{indent}{mark} {}", message.text())];
    lines.extend(message.hint().map(|hint| format!("{indent}hint: {hint}")));
    lines
}

#[test]
fn each_text_has_exactly_the_marked_errors() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/diagnostics.txt");
    let written = fs::read_to_string(path).expect("the cases are text");
    let cases = written.trim_end().split("\n\n");

    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        let updated: Vec<String> = cases.map(annotated).collect();
        fs::write(path, updated.join("\n\n") + "\n").expect("the cases can be written");
    } else {
        for case in cases {
            let actual = annotated(case);
            assert!(actual == case, "expected:\n{case}\n\nactual:\n{actual}");
        }
    }
}

/// A typo in any one line causes errors in no other, and typos in any two lines cause just the errors of both.
#[test]
fn errors_of_different_lines_are_independent() {
    let lines = [
        ("faultline 2\npattern design\ntitle Shop", "title", "titel"),
        ("region eu zones=4", "zones", "zoens"),
        ("load users open 20/s ramp=50/s over 5s", "open", "opne"),
        ("  do api.get", "get", "gte"),
        ("service api autoscale=3..5 at 70% cooldown=5s", "autoscale", "autoscael"),
        ("  on get: write db fact paid; publish events.paid", "write", "wirte"),
        ("store db zone=eu-d initial=5", "initial", "intial"),
        ("broker events", "broker", "borker"),
        ("edge users -> api idempotent key-ttl=5s", "idempotent", "idempotnet"),
        ("edge api -> db pool=4 pool-timeout=2s", "4", "four"),
        ("promise db > 0", "0", "zero"),
        ("network loss=1%", "loss", "los"),
        ("seed 7", "7", "7!"),
        ("at 1s crash api2 api-keys", "crash", "carsh"),
        ("at 2s isolate zone eu-d", "2s", "2"),
        ("at 2s input api errors 5% on get", "at 2s ", ""),
        ("until 5s", "5s", "5"),
        ("branch Later from 1s", "branch", "brnach"),
        ("seed 7\nat 3s cut api -> events\nuntil 6s", "3s", "0.5s"),
    ];
    let errors = |wrong: &[usize]| {
        let line = |(index, &(line, right, typo)): (usize, &(&str, &str, &str))| {
            line.replacen(right, typo, usize::from(wrong.contains(&index))) + "\n"
        };
        let text: String = lines.iter().enumerate().map(line).collect();
        parse(&text, catalogue::ALL).err().map_or(Vec::new(), |errors| errors.listed().to_vec())
    };

    assert_eq!(errors(&[]), []);
    for (second, line) in lines.iter().enumerate() {
        let own = errors(&[second]);
        assert_eq!(own.len(), 1, "{line:?}: {own:?}");
        for first in 0..second {
            assert_eq!(errors(&[first, second]), [errors(&[first]), own.clone()].concat());
        }
    }
}
