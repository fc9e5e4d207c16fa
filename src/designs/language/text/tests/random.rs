//! Texts that nobody would write.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};

use super::{CHECKOUT, EVERYTHING, canonical, errors};
use crate::text::{parse, print, upgrade};

const MARKS: [&str; 24] = [
    "\"",
    "“",
    "#",
    " # ",
    "\n",
    "\n    ",
    "\n      ",
    "\t",
    "\u{a0}",
    "é",
    "→",
    "−",
    ":",
    ";",
    ",",
    "=",
    "[",
    "-",
    ".",
    " else ",
    " if ",
    " try ",
    "0",
    "99999999999999999999",
];

/// Words are removed, repeated and exchanged at random. Errors have a place in the text, and what has none is
/// written in a form that reads back as itself, with all its comments.
#[test]
fn damaged_designs_are_refused_or_read_back() {
    let mut rng = Rng::stream(Seed(3), Purpose::Faults);
    let mut pick = |count: usize| rng.below(count as u64) as usize;
    let source = format!("{CHECKOUT}\n{EVERYTHING}");
    let all: Vec<&str> = source.split_inclusive([' ', '\n', ';', '.', '=', ':']).collect();
    let starts: Vec<usize> =
        (1..all.len()).filter(|at| all[at - 1].ends_with('\n') && all[*at] != " ").collect();
    let (mut read, mut refused) = (0, 0);
    for round in 0..10_000 {
        let first = pick(starts.len() - 2);
        let mut words = all[starts[first]..starts[first + 2]].to_vec();
        for _ in 0..=pick(if round % 10 == 0 { 100 } else { 2 }) {
            let index = pick(words.len());
            match pick(4) {
                0 => words[index] = "",
                1 => words.insert(index, MARKS[pick(MARKS.len())]),
                2 => words.insert(index, all[pick(all.len())]),
                _ => words[index] = words[pick(words.len())],
            }
        }
        let text = words.concat();
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(upgrade::from_version_1(&lines).len(), lines.len());
        assert!(upgrade::from_version_2(&lines, &[]).len() >= lines.len());
        let (tree, errors) = parse(&lines, &[]);
        for error in &errors {
            assert!(lines[error.statement].is_char_boundary(error.at), "{text}\n{error:?}");
        }
        if errors.is_empty() {
            assert_eq!(canonical(&text).contains('#'), text.contains('#'), "{text}");
            read += 1;
        } else {
            print(&tree);
            refused += 1;
        }
    }
    assert!(read > 500 && refused > 500, "{read} read, {refused} refused");
}

/// Quadratic time would take minutes, and recursion would overflow the stack.
#[test]
fn long_texts_are_read_at_once() {
    for (start, part) in [
        ("service a\non b: ", "try "),
        ("service a\non b: ", "x:"),
        ("service a\non b: ", "else "),
        ("service a\non b: if 1%: skip", "\n else if 1%: skip"),
        ("service a\non b: ", "a.b;"),
        ("service a\non b: x = ", "y-"),
        ("service a ", "async "),
        ("service a ", "label=“ "),
        ("service a ", "x=1,"),
        ("service a zone=", "a,"),
        ("promise sum of ", "a and "),
        ("edge ", "-"),
    ] {
        let text = format!("{start}{}", part.repeat(20_000));
        assert!(!errors(&text).is_empty(), "{start}{part}");
        upgrade::from_version_1(&text.lines().collect::<Vec<_>>());
    }
}
