//! A run for a person at a terminal: its captions and notes, its numbered list or its request, and then its headline and what is broken.

use std::io::{self, Write};
use std::rc::Rc;

use console::Style;
use export::list::{Replay, of_story, replay};
use kernel::time::Time;
use operations::verdicts::{self, Wording};
use pattern::figure::sequence::{Row, Sequence, Shape};
use run::Sim;
use run::assessment::{Assessment, PropertyResult};
use run::syntax::shown;
use scenario::{Scenario, captions, drain, stories, titles};
use view::explanation::Kind;
use view::steps::story;
use view::text;

use crate::context::Failure;
use crate::layout::Layout;
use crate::{overrides, verdict};

/// The list is made from at most this many records, which take about 60 MB.
const RECORDS_MAX: u32 = 2_000_000;

/// Prints a run up to its cursor. `last_step` says why it ends there.
pub fn print(
    scenario: &Scenario,
    sim: &dyn Sim,
    last_step: &str,
    layout: Layout,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let results = drain::results(scenario, sim);
    let Replay { list, until, headline, below, request } =
        replay(scenario, sim, &results, RECORDS_MAX, of_story)?;
    let events = list.events;

    print_heading(scenario, layout, out)?;
    let width = text::clock(sim.now()).chars().count();
    let digits = if request.is_some() { 2 } else { 1 };
    let print_line = |number: &str, at: Time, words: &str, style: Style, out: &mut dyn Write| {
        let time = layout.styled(&format!("{:>width$}", text::clock(at)), Style::new().dim());
        layout.hanging(
            &format!("  {number:>digits$}  {time}  "),
            &layout.styled(&shown(words), style),
            out,
        )
    };
    let mut notes = notes(scenario, sim).into_iter().peekable();
    for (number, event) in (1..).zip(&events) {
        while let Some((at, words)) = notes.next_if(|(at, _)| *at < event.at) {
            print_line("", at, &words, Style::new().italic(), out)?;
        }
        // The numbers of a design are those of its request.
        let number = if sim.language().is_some() { String::new() } else { format!("{number}") };
        print_line(&number, event.at, &event.sentence, style(event.kind), out)?;
    }
    notes.try_for_each(|(at, words)| print_line("", at, &words, Style::new().italic(), out))?;
    print_line("", sim.now(), &text::capital(&format!("{last_step}.")), Style::new(), out)?;
    if let Some(request) = &request {
        writeln!(out)?;
        layout.hanging("", &layout.bold(&shown(&request.title())), out)?;
        for (number, row) in request.numbered() {
            let number = number.map_or(String::new(), |number| number.to_string());
            print_line(&number, row.at, &in_words(request, row), Style::new(), out)?;
        }
    }
    writeln!(out)?;
    verdict::print_headline(&headline, layout, out)?;
    below.iter().try_for_each(|line| layout.hanging("  ", &shown(line), out))?;
    print_properties(scenario, sim, &results, layout, out)?;

    let mut hints = Vec::new();
    if until < sim.now() {
        hints.push(format!("The list covers the run up to {}.", text::clock(until)));
    }
    hints.push("--events prints every event and property.".into());
    if !sim.statistics().is_empty() {
        hints.push("--metrics prints rates and latencies.".into());
    }
    writeln!(out)?;
    Ok(layout.hanging("", &layout.styled(&hints.join(" "), Style::new().dim()), out)?)
}

fn print_heading(scenario: &Scenario, layout: Layout, out: &mut dyn Write) -> io::Result<()> {
    let mut title = titles::heading(scenario, false);
    if titles::of(scenario) != title {
        title = format!("A variant of the story “{title}”");
    }
    layout.hanging("", &layout.bold(&shown(&title)), out)?;
    if let Some(sentence) = overrides::removed_safeguards(scenario) {
        layout.hanging("", &sentence, out)?;
    }
    writeln!(out)
}

/// `Shop → Bank: charge`. A response points back, so the caller always comes first.
fn in_words(request: &Sequence, row: &Row) -> String {
    let ([from, to], words) = (row.ends.map(|end| &request.lifelines[end]), row.words());
    match row.shape {
        Shape::Call { .. } => format!("{from} → {to}: {words}"),
        Shape::Response { .. } => format!("{to} ← {from}: {words}"),
        Shape::Note if from == to => format!("{from}: {words}"),
        Shape::Note | Shape::Gap => words,
    }
}

fn style(kind: Kind) -> Style {
    match kind {
        Kind::Failure | Kind::Harm => Style::new().red(),
        Kind::Fault => Style::new().yellow(),
        Kind::Repair => Style::new().green(),
        Kind::Protocol => Style::new(),
    }
}

/// The captions that hold and the notes up to the cursor, and the lesson of a story that has come to its point.
fn notes(scenario: &Scenario, sim: &dyn Sim) -> Vec<(Time, String)> {
    let current = captions::current_notes(scenario).into_iter().filter(|note| note.at <= sim.now());
    let mut notes: Vec<(Time, String)> = current.map(|note| (note.at, note.text)).collect();

    let all: Vec<_> =
        stories::selected(scenario.pattern, &|_| true).into_iter().map(Rc::new).collect();
    if let Some(told) = captions::told_story(scenario, &all).map(|index| &all[index]) {
        let violated_at = sim.assess().iter().filter_map(|found| found.broken_at()).min();
        let lesson = story::lesson(told, Some(told.pattern.info.doc), violated_at);
        // A story that makes its point at the very end has its lesson just after that.
        let at = lesson.at.min(told.until);
        if lesson.at < captions::departure(told, scenario)
            && at <= sim.now()
            && !lesson.text.is_empty()
        {
            notes.push((at, format!("Lesson: {}", lesson.text)));
        }
    }
    notes.sort_by_key(|(at, _)| *at);
    notes.into_iter().map(|(at, words)| (at, sim.labels().sentence(&words))).collect()
}

fn print_properties(
    scenario: &Scenario,
    sim: &dyn Sim,
    results: &[Assessment],
    layout: Layout,
    out: &mut dyn Write,
) -> io::Result<()> {
    // The steps call nodes by their labels, so the rest does too.
    let relabel = |text: &mut String| *text = sim.labels().substitute(text);
    for property in results {
        if property.result.is_broken() || property.result == PropertyResult::Pending {
            let mut wording = Wording::of(property, sim, scenario);
            wording.reasons.iter_mut().chain([&mut wording.outcome]).for_each(relabel);
            verdict::print(&wording, "", layout, out)?;
        }
    }
    let remarks = verdicts::remarks(sim, scenario).chain(verdicts::idle(sim, scenario));
    let mut lines = remarks.chain([verdicts::summary(results, sim.now())]);
    lines.try_for_each(|line| layout.hanging("  ", &sim.labels().substitute(&line), out))
}
