//! Compares the results of benchmarks with those recorded in `benches/ratios.toml`.
//!
//! A benchmark prints lines like `ratio kernel/5-nodes 3.21`: the time of one operation divided by
//! the time of another one in the same run, so that the speed of the machine does not matter. Lower
//! is better.

use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::sh::{self, Result};

/// The ceiling of a new ratio, as a multiple of its first measurement.
const HEADROOM: f64 = 2.0;

/// The beginning of the file.
const HEAD: &str = "\
# How many times as long something takes as something else in the same run. Less is better.
# `cargo xtask bench` fails if a ratio is above its ceiling. `cargo xtask bench --record` writes the
# measured ratios and keeps the ceilings.
#
# A ceiling is at most about a third above its ratio, or above a higher figure from another run of the
# same code. The ceiling of a fork is wider, because so short a time is noisy: its ratio has been 0.015
# and 0.021. On shared cores, a benchmark can exceed its ceiling in one run and pass in the next.
#
# The ratios to real time, and those of two threads to one, also depend on the machine. Their ceilings
# fit two shared cores of a 2.0 GHz Xeon, where the first repair ranges from 110 to 158.

";

/// A recorded ratio.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Recorded {
    ratio: f64,
    ceiling: f64,
}

/// Ratios by name.
#[derive(Default)]
pub struct Measured(BTreeMap<String, f64>);

impl Measured {
    /// Reads a line of a benchmark's output. If a name occurs twice, the lower ratio counts.
    pub fn see(&mut self, line: &str) {
        let mut words = line.split_whitespace();
        let (Some("ratio"), Some(name), Some(value), None) =
            (words.next(), words.next(), words.next().and_then(|it| it.parse().ok()), words.next())
        else {
            return;
        };
        let least = self.0.entry(name.into()).or_insert(value);
        *least = value.min(*least);
    }

    /// Compares the ratios with their ceilings; the error lists all that are too high, or expected and missing.
    pub fn compare(&self, is_expected: fn(&str) -> bool) -> Result<()> {
        let mut recorded = read(&sh::read(&file())?)?;
        recorded.retain(|name, _| is_expected(name));

        let complaints = complaints(&self.0, &recorded);
        if complaints.is_empty() { Ok(()) } else { Err(complaints.join("\n")) }
    }

    /// Writes the ratios to the file, and keeps its ceilings.
    pub fn record(&self) -> Result<()> {
        let path = file();
        let old = if path.exists() { read(&sh::read(&path)?)? } else { BTreeMap::new() };
        let text = written(&self.0, &old);
        sh::write(&path, text)
    }
}

fn file() -> PathBuf {
    sh::root().join("benches/ratios.toml")
}

/// Reads the file. It has lines of one kind: `"kernel/5-nodes" = { ratio = 3.21, ceiling = 3.5 }`.
fn read(text: &str) -> Result<BTreeMap<String, Recorded>> {
    let lines = text.lines().filter(|line| !line.trim().is_empty() && !line.starts_with('#'));
    let row = |line: &str| {
        let (name, table) = line.split_once(" = {")?;
        let number = |key: &str| {
            let fields =
                table.trim_end_matches('}').split(',').map(|it| it.trim().split_once(" = "));
            let (_, value) = fields.flatten().find(|(name, _)| *name == key)?;
            value.parse().ok()
        };
        let recorded = Recorded { ratio: number("ratio")?, ceiling: number("ceiling")? };
        Some((name.trim_matches('"').to_string(), recorded))
    };
    let rows =
        lines.map(|line| row(line).ok_or_else(|| format!("ratios.toml: cannot parse “{line}”.")));
    rows.collect()
}

fn written(measured: &BTreeMap<String, f64>, old: &BTreeMap<String, Recorded>) -> String {
    let rows = measured.iter().map(|(name, ratio)| {
        let ceiling = old.get(name).map_or(ratio * HEADROOM, |it| it.ceiling);
        format!("\"{name}\" = {{ ratio = {ratio:.3}, ceiling = {ceiling:.2} }}\n")
    });
    HEAD.to_string() + &rows.collect::<String>()
}

fn complaints(
    measured: &BTreeMap<String, f64>,
    recorded: &BTreeMap<String, Recorded>,
) -> Vec<String> {
    let unknown = measured.keys().filter(|name| !recorded.contains_key(*name));
    let unknown = unknown.map(|name| format!("{name} is not recorded."));
    let worse = recorded.iter().filter_map(|(name, it)| match measured.get(name) {
        None => Some(format!("{name} is recorded, and nothing has measured it.")),
        Some(now) if now.is_nan() || *now <= 0.0 => {
            Some(format!("{name} is {now}, which is not a measurement."))
        }
        Some(now) if *now > it.ceiling => {
            Some(format!("{name} is {now:.3}, above its ceiling of {}.", it.ceiling))
        }
        Some(_) => None,
    });
    unknown.chain(worse).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measured(lines: &[&str]) -> BTreeMap<String, f64> {
        let mut measured = Measured::default();
        lines.iter().for_each(|line| measured.see(line));
        measured.0
    }

    #[test]
    fn the_lowest_ratio_of_a_name_counts() {
        let lines = ["ratio a/b 1.5", "ratio a/b 1.25", "ratio of what", "5 nodes: ratio 2"];
        assert_eq!(measured(&lines), BTreeMap::from([("a/b".into(), 1.25)]));
    }

    #[test]
    fn what_is_written_is_read_with_its_ceiling() {
        let now = measured(&["ratio a 2", "ratio b 0.5"]);
        let old = BTreeMap::from([("b".into(), Recorded { ratio: 9.0, ceiling: 10.0 })]);
        let text = written(&now, &old);
        let b = Recorded { ratio: 0.5, ceiling: 10.0 };
        let a = Recorded { ratio: 2.0, ceiling: 4.0 };
        assert_eq!(read(&text), Ok(BTreeMap::from([("a".into(), a), ("b".into(), b)])));
        assert!(read("a = 2\n").is_err());
    }

    #[test]
    fn worse_unknown_and_missing_ratios_are_reported() {
        let recorded = |ratio| Recorded { ratio, ceiling: 1.25 };
        let old = ["a", "b", "c"].map(|name| (name.to_string(), recorded(1.0)));
        let now = measured(&["ratio a 1.2", "ratio b 1.3", "ratio d 1"]);
        assert_eq!(
            complaints(&now, &BTreeMap::from(old)),
            [
                "d is not recorded.",
                "b is 1.300, above its ceiling of 1.25.",
                "c is recorded, and nothing has measured it.",
            ]
        );
    }
}
