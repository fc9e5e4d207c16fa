//! PlantUML sequence diagrams.
//!
//! PlantUML has no limit for texts, but pictures with more than a few hundred messages are useless.
//! [`super::sequence`] explains how the diagram represents time.

use std::io::{self, Write};

use super::sequence::{Arrow, End, Participants, Sequence, Step, clock, truncation};
use super::{Excerpt, plain};

/// The maximum number of messages.
const MESSAGES_MAX: u32 = 1_000;

/// Writes the diagram.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let sequence = Sequence::of(excerpt, MESSAGES_MAX)?;
    let participants = Participants::of(&sequence.steps, excerpt.sim);
    writeln!(out, "@startuml\nhide footbox")?;
    if !excerpt.scenario.title.is_empty() {
        writeln!(out, "title {}", escape(&excerpt.title()))?;
    }
    for (id, label) in participants.declarations() {
        match label {
            Some(label) => writeln!(out, "participant \"{}\" as {id}", escape(label))?,
            None => writeln!(out, "participant {id}")?,
        }
    }
    for step in &sequence.steps {
        statement(out, step, &participants)?;
    }
    if sequence.left_out > 0 {
        let messages = sequence.left_out;
        writeln!(out, "== {messages} more messages are not shown ==")?;
        excerpt.omit(truncation(&sequence.steps, messages as usize));
    }
    writeln!(out, "@enduml")
}

fn statement(out: &mut dyn Write, step: &Step, participants: &Participants) -> io::Result<()> {
    match step {
        Step::Arrow(arrow) => {
            let Arrow { from, to, text, end, .. } = arrow;
            let line = match end {
                End::Arrived(_) => "->",
                End::Lost(_) => "->x",
                End::UnderWay => "-->o",
            };
            let (from, to) = (participants.id(*from), participants.id(*to));
            writeln!(out, "{from} {line} {to} : {} ({})", escape(text), arrow.times())
        }
        Step::Note { over: Some(node), text, at } => {
            let over = participants.id(*node);
            writeln!(out, "note over {over} : {} ({} s)", escape(text), clock(*at))
        }
        Step::Note { over: None, text, at } => {
            writeln!(out, "note across : {} ({} s)", escape(text), clock(*at))
        }
    }
}

/// Escapes characters that have a special meaning, alone or in combinations, as numbers.
fn escape(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for c in plain(text) {
        match c {
            // At the start, `..` begins a separator, and a colon belongs to the statement.
            '.' | ':' if safe.trim().is_empty() => safe += &format!("&#{};", u32::from(c)),
            ' ' | ',' | '.' | ':' | '(' | ')' | '+' => safe.push(c),
            // Within a participant's quotation marks, these would end them.
            '“' | '”' | '«' | '»' => safe += &format!("&#{};", u32::from(c)),
            // PlantUML does not accept the other form of escapes for these two.
            '\\' | '$' => safe += &format!("<U+{:04X}>", u32::from(c)),
            c if c.is_ascii_punctuation() => safe += &format!("&#{};", u32::from(c)),
            c => safe.push(c),
        }
    }
    safe
}
