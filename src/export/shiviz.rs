//! ShiViz: a log with vector clocks, which ShiViz draws as a space-time diagram.
//!
//! The first line is the regular expression that parses the log, and the second one would separate
//! several runs in one file. Each event has two lines: its text, and its node with the clock.
//! Clocks begin with 1 in the excerpt, as if nothing had happened before.

use std::io::{self, Write};

use super::clocks::Clocks;
use super::{Excerpt, plain};
use kernel::ids::Names;
use serde::Serializer;

/// The regular expression that ShiViz proposes.
const PARSER: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})";
/// The node name for actions on the cluster.
const OUTSIDE: &str = "faults";

/// Writes the log.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{PARSER}\n")?;
    let range = excerpt.range();
    let nodes = excerpt.sim.names().0.len();
    let mut clocks = Clocks::new(excerpt.sim.records(), range, nodes);
    excerpt.for_each_line(|sim, record, line| {
        // A lost message is not an event of its receiver, so its sending has no arrival.
        let Some((process, clock)) = clocks.pass(record) else { return Ok(()) };
        let place = if line.place.contains(' ') { &line.place } else { "" };
        let gap = if place.is_empty() { "" } else { " " };
        writeln!(out, "{place}{gap}{} at {}", flat(&line.text), line.at)?;
        let names = sim.names();
        write!(out, "{} ", host(process, names))?;
        let known = clock.iter().enumerate().filter(|(_, count)| **count > 0);
        let known = known.map(|(process, count)| (host(process, names), count));
        serde_json::Serializer::new(&mut *out).collect_map(known)?;
        writeln!(out)
    })
}

fn host(process: usize, names: &Names) -> &str {
    names.0.get(process).map_or(OUTSIDE, |name| name)
}

/// Removes braces, which the regular expression would take for a clock.
fn flat(text: &str) -> String {
    plain(text)
        .map(|c| match c {
            '{' => '(',
            '}' => ')',
            c => c,
        })
        .collect()
}
