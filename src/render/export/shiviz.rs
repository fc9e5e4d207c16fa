//! ShiViz: a log with vector clocks, which ShiViz draws as a space-time diagram.
//!
//! The first line is the regular expression that parses the log, and the second one would separate
//! several runs in one file. Each event has two lines: its text, and its node with the clock.
//! Clocks begin with 1 in the excerpt, as if nothing had happened before.

use std::io::{self, Write};

use super::clocks::Clocks;
use super::{Excerpt, plain};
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
    let labels = excerpt.given_labels();
    // A host is one word. The id keeps names apart that differ only in their spaces.
    let word = |id| flat(&labels.with_name(id)).replace(char::is_whitespace, "_");
    let hosts: Vec<String> = excerpt.sim.names().ids().map(word).collect();
    let mut clocks = Clocks::new(excerpt.sim.records(), range, nodes);
    excerpt.for_each_line(|_, record, line| {
        // A lost message is not an event of its receiver, so its sending has no arrival.
        let Some((process, clock)) = clocks.pass(record) else { return Ok(()) };
        let is_message = line.place.contains(' ');
        let line = labels.line(line);
        let place = if is_message { &line.place } else { "" };
        let gap = if place.is_empty() { "" } else { " " };
        writeln!(out, "{place}{gap}{} at {}", flat(&line.text), line.at)?;
        write!(out, "{} ", host(process, &hosts))?;
        let known = clock.iter().enumerate().filter(|(_, count)| **count > 0);
        let known = known.map(|(process, count)| (host(process, &hosts), count));
        serde_json::Serializer::new(&mut *out).collect_map(known)?;
        writeln!(out)
    })
}

fn host(process: usize, hosts: &[String]) -> &str {
    hosts.get(process).map_or(OUTSIDE, String::as_str)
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
