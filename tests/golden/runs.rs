//! Golden runs: a scenario and the expected records of its run, one situation per file.
//!
//! A file in `tests/golden/<pattern>/` has comments that say what it shows, the scenario in its
//! canonical form, a line `---`, and the expected output: the selected records of the run, then the
//! properties that do not hold. `UPDATE_GOLDEN=1 cargo test --test golden` writes the part below
//! the line; check the difference before you commit it.
//!
//! Comments that begin with `#!` select the records:
//!
//! * `#! show moved noted acted lost` lists kinds of records. A kind of message selects the records
//!   about such messages, and `delivered:RequestVote` combines both. The default is all records
//!   except sent and delivered messages and expired timers.
//! * `#! from 1.2s to 2s` selects a part of the run; several such lines select several parts.
//! * `#! nodes n0 n1` selects the records of these nodes; actions and violations are always shown.

use std::fs;
use std::path::{Path, PathBuf};

use export::jsonl;
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use run::Sim;
use run::assessment::PropertyResult;
use scenario::Scenario;

/// A longer file shows more than one situation.
const LINES_MAX: usize = 80;

#[test]
fn every_golden_run_has_the_expected_records() {
    let update = std::env::var_os("UPDATE_GOLDEN").is_some();
    let mut complaints = Vec::new();
    for path in files() {
        let text = fs::read_to_string(&path).expect("a golden file is text");
        let golden = Golden::read(&text).and_then(|golden| Ok((golden.records()?, golden)));
        let complaint = match golden {
            Err(complaint) => Some(complaint),
            Ok((printed, golden)) if printed == golden.expected => None,
            Ok((printed, golden)) if update => {
                fs::write(&path, format!("{}---\n{printed}", golden.head))
                    .expect("it can be written");
                None
            }
            Ok((printed, golden)) => Some(difference(golden.expected, &printed)),
        };
        let lines = text.lines().count();
        let complaint = complaint.or_else(|| {
            (lines > LINES_MAX && !update).then(|| format!("{lines} lines, {LINES_MAX} are enough"))
        });
        complaints.extend(complaint.map(|it| format!("{}: {it}", path.display())));
    }
    assert!(
        complaints.is_empty(),
        "{}\n(UPDATE_GOLDEN=1 cargo test --test golden writes them anew)",
        complaints.join("\n\n")
    );
}

fn files() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden");
    let list = |folder: &Path| -> Vec<PathBuf> {
        let entries = fs::read_dir(folder).expect("a folder of golden runs");
        entries.map(|entry| entry.expect("readable").path()).collect()
    };
    let folders = list(&root).into_iter().filter(|path| path.is_dir());
    let mut files: Vec<PathBuf> = folders.flat_map(|folder| list(&folder)).collect();
    // The folder also has pictures of the page, and tests.
    files.retain(|file| file.extension().is_some_and(|it| it == "txt"));
    files.sort();
    assert!(!files.is_empty(), "no golden runs in {}", root.display());
    files
}

/// The content of a golden file.
struct Golden<'a> {
    /// The text above the line.
    head: &'a str,
    scenario: Scenario,
    show: Option<Vec<&'a str>>,
    parts: Vec<(Time, Time)>,
    nodes: Option<Vec<&'a str>>,
    /// The text below the line.
    expected: &'a str,
}

impl<'a> Golden<'a> {
    fn read(text: &'a str) -> Result<Golden<'a>, String> {
        // A new file may end with its scenario; an update adds the rest.
        let (head, expected) = text.split_once("---\n").unwrap_or((text, ""));
        let scenario = Scenario::parse(head, catalogue::ALL).map_err(|error| error.to_string())?;
        let statements: Vec<&str> =
            head.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
        let canonical = scenario.to_text();
        if !canonical.lines().filter(|line| !line.starts_with('#')).eq(statements) {
            return Err(format!("The scenario is written in its canonical form:\n{canonical}"));
        }
        let (show, parts, nodes) = (None, Vec::new(), None);
        let mut golden = Golden { head, scenario, show, parts, nodes, expected };
        for line in head.lines().filter_map(|line| line.strip_prefix("#! ")) {
            golden.directive(line)?;
        }
        Ok(golden)
    }

    fn directive(&mut self, line: &'a str) -> Result<(), String> {
        let words: Vec<&str> = line.split_whitespace().collect();
        match words.as_slice() {
            ["show", kinds @ ..] => self.show = Some(kinds.to_vec()),
            ["from", from, "to", to] => self.parts.push((from.parse()?, to.parse()?)),
            ["nodes", nodes @ ..] => self.nodes = Some(nodes.to_vec()),
            _ => return Err(format!("“#! {line}” is no directive")),
        }
        Ok(())
    }

    /// The output for the run.
    fn records(&self) -> Result<String, String> {
        let mut sim = self.scenario.start()?;
        self.scenario.end().reach(sim.as_mut())?;
        let records = sim.records().clone();
        let lines = sim.lines(0..sim.position());
        let mut printed = String::new();
        for (record, line) in records.iter().zip(lines) {
            if self.tells(record, sim.as_ref()) {
                printed += &format!("{line}\n");
            }
        }
        let quiet =
            [PropertyResult::Holds, PropertyResult::NotExercised, PropertyResult::NotApplicable];
        let mut open = sim.assess();
        open.retain(|it| !quiet.contains(&it.result));
        for property in &open {
            printed += &format!("{}\n", operations::verdicts::result(property));
        }
        if open.is_empty() {
            printed += "no property is broken or pending\n";
        }
        Ok(printed)
    }

    fn tells(&self, record: &Record, sim: &dyn Sim) -> bool {
        let always = matches!(record.what, EventKind::Acted(_) | EventKind::Violated(_));
        let part = |(from, to): &(Time, Time)| (*from..=*to).contains(&record.at);
        let within = self.parts.is_empty() || self.parts.iter().any(part);
        let name = sim.names().of(record.node);
        let here = always || self.nodes.as_ref().is_none_or(|nodes| nodes.contains(&name));
        within && here && self.shows(record, sim)
    }

    fn shows(&self, record: &Record, sim: &dyn Sim) -> bool {
        let kind = jsonl::kind(&record.what);
        let Some(show) = &self.show else {
            return !["sent", "delivered", "expired"].contains(&kind);
        };
        let message = match record.what {
            EventKind::Sent { kind, .. }
            | EventKind::Delivered { kind, .. }
            | EventKind::Lost { kind, .. } => sim.info().messages[usize::from(kind)].name,
            // The record is not about a message.
            _ => "",
        };
        show.iter().any(|wanted| match wanted.split_once(':') {
            Some((of, about)) => of == kind && about == message,
            None => *wanted == kind || *wanted == message,
        })
    }
}

/// The first line that differs, with the line before it.
fn difference(expected: &str, printed: &str) -> String {
    let same = expected.lines().zip(printed.lines()).take_while(|(a, b)| a == b).count();
    let before = same.checked_sub(1).and_then(|at| printed.lines().nth(at)).unwrap_or_default();
    let line = |text: &str| text.lines().nth(same).unwrap_or("(nothing more)").to_string();
    format!("told otherwise\n  {before}\n- {}\n+ {}", line(expected), line(printed))
}
