//! Reads and writes the blocks of a proposal, and derives the scenario of each from its lines.

use std::fmt;

use kernel::action::LinkChange;
use kernel::time::Time;
use pattern::diagnostic::Message;
use run::syntax;

use super::{AFTERMATH, OptionId, Proposal, Question, Recommendation, Variant, lengths, patch};
use crate::diagnostics::{Diagnostic, Errors};
use crate::doubt::Doubt;
use crate::header::Header;
use crate::line::Statement;
use crate::script::Context;
use crate::timed::Totals;
use crate::{BranchId, End, Scenario, VERSION, limits, places, print, sides, timed};

/// The words that begin its blocks.
pub const KEYWORDS: [&str; 5] = ["baseline", "option", "question", "recommend", "trial"];
/// What the lines of a question can begin with.
const QUESTION_KEYWORDS: [&str; 5] = ["at", "network", "seed", "until", "with"];
/// Folding each fault takes a look at the design, and nobody reads more lines than these.
const FOLDED_MAX: usize = 100;

/// Reads the blocks of a proposal into its document. Options come first, because the others name them.
pub fn read(blocks: &[&[Statement]], document: &mut Scenario, errors: &mut Errors) {
    for keyword in KEYWORDS {
        for block in blocks.iter().filter(|block| block[0].word(0) == keyword) {
            errors.report(read_block(&block[0], &block[1..], document));
        }
    }
}

fn read_block(
    opening: &Statement,
    body: &[Statement],
    document: &mut Scenario,
) -> Result<(), Diagnostic> {
    let refuse = |sentence: String| opening.error(opening.indentation(), sentence);
    if document.pattern.language().is_none() {
        return Err(refuse("Only a design has options and questions".into()));
    }
    let (keyword, name) = (opening.word(0), rest(opening));

    // Whatever follows a block belongs to it, so the end of the design would be taken for that of its last question.
    let is_outside = |line: &&Statement| line.indentation() <= opening.indentation();
    if let Some(line) = body.iter().filter(|line| !line.is_comment()).find(is_outside) {
        let advice = format!("indent it, or move it above the first {keyword}");
        let message = Message::with_advice(format!("This line follows “{keyword} {name}”"), advice);
        return Err(line.error(line.indentation(), message));
    }

    match keyword {
        "baseline" => {
            if document.proposal.baseline.is_some() {
                return Err(refuse("A design has only one baseline".into()));
            }
            if let Some(line) = body.iter().find(|line| !line.is_comment()) {
                return Err(
                    line.error(line.indentation(), "A baseline has only a name".to_string())
                );
            }
            document.proposal.rename(BranchId::Trunk, name).map_err(refuse)?;
        }
        "option" => {
            document.proposal.check_room_for_option().map_err(refuse)?;
            let name = document.proposal.valid_option_name(name, None).map_err(refuse)?;
            let variant = Variant::new(name, dedented(body.iter()), document);
            document.proposal.options.push(variant);
        }
        "recommend" => {
            if document.proposal.recommendation.is_some() {
                return Err(refuse("A design has only one recommendation".into()));
            }
            let option = named_option(opening, &document.proposal)?;
            check_keywords(body, &["because"])?;
            let reasons = body.iter().filter(|line| !line.is_comment()).map(rest);
            let reason = syntax::plain(&Vec::from_iter(reasons).join(" "), limits::NOTE_CHARS);
            let reason = reason.map_err(refuse)?;
            document.proposal.recommendation = Some(Recommendation { option, reason });
        }
        _ => {
            check_keywords(body, &QUESTION_KEYWORDS)?;
            let (with, lines): (Vec<_>, Vec<_>) =
                body.iter().partition(|line| line.word(0) == "with");
            let option = with.last().map(|line| named_option(line, &document.proposal));
            let option = option.transpose()?.unwrap_or_default();

            let is_trial = keyword == "trial";
            document.proposal.check_room_for_question(is_trial).map_err(refuse)?;
            let name = match is_trial {
                true => syntax::plain(name, limits::TITLE_CHARS),
                false => document.proposal.valid_question_name(name, None),
            };
            let lines = dedented(lines.into_iter());
            let question = Question::new(name.map_err(refuse)?, option, lines, document);
            let Proposal { trials, questions, .. } = &mut document.proposal;
            (if is_trial { trials } else { questions }).push(question);
        }
    }
    Ok(())
}

/// What follows the keyword of a line.
fn rest<'a>(line: &'a Statement) -> &'a str {
    line.text.trim()[line.word(0).len()..].trim_start()
}

fn named_option(line: &Statement, proposal: &Proposal) -> Result<OptionId, Diagnostic> {
    let name = rest(line);
    proposal.find_option(name).ok_or_else(|| {
        let known = proposal.option_ids().map(|option| proposal.option_name(option));
        line.error(line.text.trim_end().len() - name.len(), Message::unknown("option", name, known))
    })
}

fn check_keywords(body: &[Statement], known: &[&str]) -> Result<(), Diagnostic> {
    let mut code = body.iter().filter(|line| !line.is_comment());
    let Some(line) = code.find(|line| !known.contains(&line.word(0))) else { return Ok(()) };
    let message = Message::unknown("statement", line.word(0), known.iter().copied());
    Err(line.error(line.indentation(), message))
}

/// Lines without the indentation of the first.
fn dedented<'a>(body: impl Iterator<Item = &'a Statement<'a>> + Clone) -> Vec<String> {
    let margin = body.clone().find(|line| !line.is_comment()).map_or(0, Statement::indentation);
    let dedent =
        |line: &Statement| " ".repeat(line.indentation().saturating_sub(margin)) + line.text.trim();
    body.map(dedent).collect()
}

impl fmt::Display for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut block = |keyword: &str, name: &str, first: Option<String>, lines: &[String]| {
            writeln!(f, "{}", format!("{keyword} {name}").trim_end())?;
            first.iter().chain(lines).try_for_each(|line| writeln!(f, "  {line}"))
        };
        let with = |question: &Question| {
            let is_stated = question.option != OptionId::AsDrawn;
            is_stated.then(|| format!("with {}", self.option_name(question.option)))
        };

        if let Some(name) = &self.baseline {
            block("baseline", name, None, &[])?;
        }
        for option in &self.options {
            block("option", &option.name, None, &option.lines)?;
        }
        for question in &self.questions {
            block("question", &question.name, with(question), &question.lines)?;
        }
        if let Some(Recommendation { option, reason }) = &self.recommendation {
            let because = (!reason.is_empty()).then(|| format!("because {reason}"));
            block("recommend", self.option_name(*option), because, &[])?;
        }
        for trial in &self.trials {
            block("trial", &trial.name, with(trial), &trial.lines)?;
        }
        Ok(())
    }
}

/// The statements of a design, also if it leaves them to its pattern.
pub(super) fn design_of(scenario: &Scenario) -> Vec<String> {
    match places::without(scenario) {
        [] => (scenario.pattern.read)(&[]).unwrap_or_default(),
        stated => stated.to_vec(),
    }
}

/// A design with nothing that happens to it.
pub(super) fn idle(design: &Scenario) -> Scenario {
    let mut idle =
        Scenario { title: String::new(), notes: Vec::new(), goal: None, ..design.alone() };
    idle.setup.statements = design_of(design);
    idle.setup.actions.clear();
    idle
}

/// The line for the settings in which the network of a run differs from that of a design.
pub(super) fn network_line(run: &Scenario, design: &Scenario) -> Option<String> {
    let change = print::changed(&run.setup.network, &design.setup.network);
    (change != LinkChange::default()).then(|| format!("network {}", syntax::write_change(&change)))
}

/// The run that the lines of a question describe on a design.
fn run_of(lines: &[String], design: &Scenario) -> Result<Scenario, String> {
    let design = idle(design);
    let lines = lengths::spelled_out(lines, &design)?;
    let context = Context { version: VERSION, actions: &[], catalog: &[] };
    let (mut errors, mut doubt) = (Errors::default(), Doubt::None);

    let header = Header::gather(&lines, Some(&design), context, &mut errors);
    let header = header.map_err(|error| error.message.to_string())?;
    let mut run = header.read(Some(&design), context, &mut doubt, &mut errors);
    let (names, room) = (run.names()?, &mut Totals::default());
    let isolations =
        timed::read(&header.timed, &names, Time::ZERO, room, &mut run, &doubt, &mut errors);
    let comments = places::read(&lines, &run);
    sides::complete(&mut run, comments, &isolations);
    header.read_end(usual_end(&run), &mut run, &doubt, &mut errors);

    errors.finish().map_err(|errors| errors.listed()[0].message.to_string())?;
    Ok(run)
}

fn usual_end(run: &Scenario) -> End {
    End { until: (run.last() + AFTERMATH).min(limits::UNTIL), goal: None }
}

fn end_line(run: &Scenario) -> Option<String> {
    (run.end() != usual_end(run)).then(|| format!("until {}", run.end_in_words(&run.end())))
}

impl Variant {
    pub(super) fn new(name: String, lines: Vec<String>, design: &Scenario) -> Variant {
        Variant { run: Variant::derive(&lines, design), name, lines }
    }

    /// The option that makes a design what `changed` has.
    pub(super) fn of(name: String, changed: &Scenario, design: &Scenario) -> Variant {
        let mut lines = patch::between(&design_of(design), &design_of(changed));
        lines.extend(network_line(changed, design));
        Variant::new(name, lines, design)
    }

    fn derive(lines: &[String], design: &Scenario) -> Result<Scenario, String> {
        let (network, changes): (Vec<String>, Vec<String>) =
            lines.iter().cloned().partition(|line| line.starts_with("network "));
        let base = design_of(design);
        let mut statements = patch::apply(&base, &changes)?;

        // The design's edges and promises lapse with what they are about.
        while let Err(error) =
            (design.pattern.read)(&Vec::from_iter(statements.iter().map(|line| &**line)))
        {
            let line = statements.get(error.statement);
            if !line.is_some_and(|line| patch::is_dependent(line) && base.contains(line)) {
                return Err(error.message);
            }
            statements.remove(error.statement);
        }

        let mut run = Scenario { until: design.until, ..run_of(&network, design)? };
        run.set_statements(&statements.join("\n"))?;
        Ok(run)
    }
}

impl Question {
    pub(super) fn new(
        name: String,
        option: OptionId,
        lines: Vec<String>,
        document: &Scenario,
    ) -> Question {
        let run = document.option(option).and_then(|design| run_of(&lines, design));
        Question { name, option, lines, run }
    }

    pub(crate) fn extend(&mut self, until: Time) {
        let Ok(run) = &mut self.run else { return };
        run.until = until;
        self.lines.retain(|line| !line.starts_with("until "));
        self.lines.extend(end_line(run));
    }

    /// The question that has the actions, notes, network, seed and end of a run of an option.
    pub(super) fn of(
        name: String,
        option: OptionId,
        run: &Scenario,
        document: &Scenario,
    ) -> Result<Question, String> {
        let design = document.option(option)?;
        let with_actions = |actions: Vec<String>| {
            let mut lines = Vec::from_iter(network_line(run, design));
            if run.setup.seed != design.setup.seed {
                lines.push(format!("seed {}", run.setup.seed));
            }
            lines.extend(sides::comments(run));
            lines.extend(actions);
            lines.extend(end_line(run));
            Question::new(name.clone(), option, lines, document)
        };

        // Lengths can change the order of actions that have the same time.
        if run.setup.actions.len() <= FOLDED_MAX {
            let folded = with_actions(lengths::folded(run));
            if folded.run.as_ref().is_ok_and(|read| read.setup.actions == run.setup.actions) {
                return Ok(folded);
            }
        }
        let plain = with_actions(print::timed_lines(run, &run.setup.actions, &run.notes));
        plain.run.as_ref().map_err(String::clone)?;
        Ok(plain)
    }
}
