//! Reads Mermaid's sequence diagrams.
//!
//! A diagram tells one story for all participants, whereas each operation of a design knows only its own calls.
//! This module parses the story into a tree of [`Item`]s, which `outcomes` normalises. `participants` corrects kinds.
//! `calls` tells calls from responses, and gives each activation its own view of the tree. `steps` turns these views into
//! operations, and names what those do differently. All that depends on wording is in `wording`.

mod calls;
mod outcomes;
mod participants;
mod steps;
mod wording;

use std::collections::BTreeSet;

use super::text::{Diagram, first_word, plain, setting};
use super::{labels, sketch::Sketch};
use crate::graph::{Graph, MAX_ARROWS};
use crate::kind::{Guess, Kind};
use crate::names::{is_one_of, split};
use crate::words::has_word;
use wording::{Outcome, outcome};

/// The deepest nesting of fragments and calls that is followed.
const MAX_DEPTH: usize = 32;
/// Also the most messages that `outcomes` nests deeper, which bounds that depth.
const MAX_BRANCHES: usize = 64;
const IGNORED: &str = "note activate deactivate autonumber destroy link links properties details";
const COLOURS: &str =
    "transparent aqua blue green red yellow orange purple pink gray grey white black";

#[derive(Default)]
struct Message {
    line: usize,
    from: usize,
    to: usize,
    text: String,
    is_dotted: bool,
    /// Whether it has an open head: `-)`.
    is_async: bool,
    /// Whether it ends in a cross: `-x`.
    is_lost: bool,
}

enum Item {
    Message(Message),
    Fragment(Fragment),
}

struct Fragment {
    operator: Operator,
    branches: Vec<Branch>,
}

#[derive(Clone, Copy, PartialEq)]
enum Operator {
    /// `alt` and `opt`.
    Choice,
    Break,
    Critical,
    Loop,
    Parallel,
    /// `rect`, which only colours its messages.
    Highlight,
    /// A group of participants.
    Box,
}

#[derive(Default)]
struct Branch {
    /// Unique in the diagram.
    id: usize,
    line: usize,
    label: String,
    items: Vec<Item>,
    /// The text that says that a call is retried before this branch is taken.
    retry: Option<String>,
    /// The participant that says so itself.
    retrier: Option<usize>,
    /// What its words say when its fragment ends, unless its siblings show it to be something else.
    outcome: Outcome,
    /// A message of a participant to itself.
    aside: Option<Message>,
}

#[derive(Default)]
struct Reader {
    sketch: Sketch,
    items: Vec<Item>,
    open: Vec<Fragment>,
    statements: usize,
    /// Participants, each with the title of its box.
    boxed: Vec<(usize, String)>,
    /// The participants that send messages to themselves.
    working: BTreeSet<usize>,
    /// The branches that only try again, and are replaced by a number of retries.
    attempts: Vec<Branch>,
}

/// A statement that gives a timeout, or a note that gives a period.
struct DrawnTime<'a> {
    line: usize,
    /// The ids of the participants that it is about.
    ends: Vec<&'a str>,
    text: String,
}

/// Reads a sequence diagram.
pub fn read(diagram: &Diagram) -> Graph {
    let mut reader = Reader::default();
    let mut times = Vec::new();
    for (number, line) in diagram.lines() {
        // A semicolon separates statements, unless it is part of a text.
        let is_several = line.split(';').skip(1).any(|it| message(it).is_some());
        for text in line.split(|c| is_several && c == ';') {
            times.extend(drawn_time(number, text.trim()));
            if reader.statement(number, text.trim().trim_matches(';')).is_none() {
                reader.sketch.skip(number, text);
            }
        }
    }
    while reader.close().is_some() {}

    // Groups come last, so that participants have the same indexes as their components.
    let Reader { mut sketch, mut items, statements, boxed, working, attempts, .. } = reader;
    for (participant, title) in boxed {
        let group = sketch.group(&format!("box: {title}"), title);
        sketch.put(participant, group);
    }
    let mut graph = sketch.finish();
    graph.is_too_large |= statements > MAX_ARROWS;
    if !graph.is_too_large {
        participants::revise(&mut graph, &mut items, &working);
        let frames = calls::frames(&mut graph, &items);
        steps::add(&mut graph, &frames, &items, &attempts, &times);
        let titles = Vec::from_iter(working.into_iter().map(|at| graph.components[at].title()));
        graph.list("Messages of a participant to itself count as its work", titles);
    }
    graph
}

fn drawn_time(line: usize, statement: &str) -> Option<DrawnTime<'_>> {
    let (keyword, rest) = first_word(statement);
    let is_note = keyword.eq_ignore_ascii_case("note");
    let (ends, text) = if is_note {
        let (place, text) = first_word(rest).1.trim_start_matches("of ").split_once(':')?;
        (place.split(',').map(str::trim).collect(), text)
    } else {
        message(statement).map_or((Vec::new(), rest), |(from, _, to, text)| (vec![from, to], text))
    };
    let has_time = wording::timeout(text).is_some() || is_note && labels::period(text).is_some();
    has_time.then(|| DrawnTime { line, ends, text: plain(text) })
}

/// The messages of some items, also those in fragments.
fn messages(items: &[Item]) -> Box<dyn Iterator<Item = &Message> + '_> {
    Box::new(items.iter().flat_map(|item| -> Box<dyn Iterator<Item = &Message>> {
        match item {
            Item::Message(message) => Box::new(std::iter::once(message)),
            Item::Fragment(fragment) => {
                Box::new(fragment.branches.iter().flat_map(|branch| messages(&branch.items)))
            }
        }
    }))
}

impl Branch {
    /// What its own responses say, in their order.
    fn responses(&self) -> impl Iterator<Item = Outcome> {
        let own = self.items.iter().filter_map(Item::message);
        own.filter(|it| it.seems_response()).filter_map(Message::outcome)
    }

    /// What its label says, or else its responses.
    fn worded_outcome(&self) -> Outcome {
        // A condition such as `balance < price` is about data, even if its response is called an error.
        let drawn = self
            .responses()
            .reduce(|first, next| if first >= Outcome::Error { first } else { next })
            .map(|drawn| match drawn {
                Outcome::Error if !self.label.is_empty() => Outcome::Rejection,
                drawn => drawn,
            });
        // What is only absent is often fetched or created, and nothing is refused.
        let is_made_up = wording::is_absence(&self.label)
            && messages(&self.items).any(|it| !it.seems_response())
            && messages(&self.items).last().and_then(Message::outcome) <= Some(Outcome::Success);
        // Whatever its label, a branch that ends with a status such as 409 is no success.
        let last = self.items.last().and_then(Item::message).filter(|it| it.seems_response());
        let ends_badly = last.is_some_and(|it| wording::is_complaint(&it.text));
        let said = outcome(&self.label)
            .map(|said| if ends_badly { said.max(Outcome::Rejection) } else { said });
        match said.or(drawn) {
            Some(Outcome::Rejection) if is_made_up => Outcome::Success,
            outcome => outcome.unwrap_or(Outcome::Success),
        }
    }

    fn first_message(&self) -> Option<&Message> {
        self.items.first()?.message()
    }
}

impl Item {
    fn message(&self) -> Option<&Message> {
        if let Item::Message(message) = self { Some(message) } else { None }
    }
}

impl Message {
    fn repeats(&self, other: &Message) -> bool {
        self.from == other.from && self.to == other.to && self.text == other.text
    }

    fn seems_response(&self) -> bool {
        self.is_dotted || self.is_lost || wording::is_response(&self.text)
    }

    fn has_ends_of(&self, other: &Message) -> bool {
        [(self.from, self.to), (self.to, self.from)].contains(&(other.from, other.to))
    }

    /// What it says as a response.
    fn outcome(&self) -> Option<Outcome> {
        wording::outcome_of_response(&self.text).or(self.is_lost.then_some(Outcome::Outage))
    }
}

impl Reader {
    fn statement(&mut self, number: usize, line: &str) -> Option<()> {
        let (word, rest) = first_word(line.strip_prefix("create ").unwrap_or(line).trim_start());
        let word = word.to_ascii_lowercase();
        let is_sender = rest.starts_with('-') && message(line).is_some();
        self.statements += 1;
        let label = plain(rest);
        let branch = Branch { id: self.statements, line: number, label, ..Branch::default() };
        let operator = match &*word {
            _ if is_sender => return self.message(number, line),
            "alt" | "opt" => Operator::Choice,
            "break" => Operator::Break,
            "critical" => Operator::Critical,
            "loop" => Operator::Loop,
            "par" | "par_over" => Operator::Parallel,
            "rect" => Operator::Highlight,
            "box" => Operator::Box,
            "end" => return self.close(),
            word => {
                match word {
                    "else" | "and" | "option" => {
                        let has_room = |open: &&mut Fragment| open.branches.len() < MAX_BRANCHES;
                        self.open.last_mut().filter(has_room)?.branches.push(branch);
                    }
                    "participant" | "actor" => self.participant(rest, word),
                    "title" | "title:" => self.sketch.title = branch.label,
                    _ if word.is_empty() || is_one_of(word, IGNORED) => {}
                    _ => self.message(number, line)?,
                }
                return Some(());
            }
        };
        if self.open.len() == MAX_DEPTH {
            return None;
        }
        self.open.push(Fragment { operator, branches: vec![branch] });
        Some(())
    }

    fn branch(&mut self) -> Option<&mut Branch> {
        self.open.last_mut()?.branches.last_mut()
    }

    fn items(&mut self) -> &mut Vec<Item> {
        let branch = self.open.last_mut().and_then(|fragment| fragment.branches.last_mut());
        branch.map_or(&mut self.items, |branch| &mut branch.items)
    }

    fn close(&mut self) -> Option<()> {
        let Fragment { mut operator, mut branches } = self.open.pop()?;
        branches.iter_mut().for_each(|branch| branch.outcome = branch.worded_outcome());
        // There, a `break` ends only the loop.
        if operator == Operator::Break
            && self.open.iter().any(|outer| outer.operator == Operator::Loop)
        {
            operator = Operator::Choice;
        }
        match operator {
            Operator::Highlight | Operator::Box => {
                self.items().extend(branches.into_iter().flat_map(|branch| branch.items))
            }
            Operator::Choice => self.add_choice(branches),
            Operator::Loop if self.retries_failed_call(&branches[0]) => {
                self.attempts.extend(branches)
            }
            _ => self.items().push(Item::Fragment(Fragment { operator, branches })),
        }
        Some(())
    }

    /// Reads `DB@{ "type": "database" } as Orders`.
    fn participant(&mut self, text: &str, keyword: &str) {
        let (text, alias) = text.split_once(" as ").map_or((text, None), |it| (it.0, Some(it.1)));
        let (id, settings) = text.split_once("@{").unwrap_or((text, ""));
        let settings = settings.trim_end().trim_end_matches('}');
        let node = self.sketch.node(id.trim().trim_matches('"'));
        if let Some(Fragment { operator: Operator::Box, branches }) = self.open.last() {
            self.boxed.extend(box_title(&branches[0].label).map(|title| (node, title.into())));
        }
        let node = &mut self.sketch.nodes[node];
        node.label = plain(alias.or(setting(settings, "alias")).unwrap_or(id));
        node.form = match setting(settings, "type").unwrap_or(keyword) {
            "actor" => Some(Guess::stated(Kind::Load, "it is an actor")),
            "database" => Some(Guess::stated(Kind::Store, "its type is database")),
            "queue" => Some(Guess::stated(Kind::Broker, "its type is queue")),
            _ => None,
        };
    }

    /// The participant at an end of a message. If a browser begins the diagram, it stands for its user too.
    fn end(&mut self, id: &str) -> usize {
        let own = self.sketch.node(id);
        let first = messages(&self.items).next().map_or(own, |message| message.from);
        let [name, client] = [own, first].map(|at| &self.sketch.nodes[at].label);
        let is_user = split(name).last().is_some_and(|word| word == "user");
        if is_user && has_word(client, "browser") { first } else { own }
    }

    fn message(&mut self, number: usize, line: &str) -> Option<()> {
        let (from, arrow, to, text) = message(line)?;
        let from = self.end(from);
        // A status for an unknown name is meant for the client, as when `Customer` is once called `Client`.
        let is_stray = self.sketch.find(to).is_none() && wording::begins_with_status(text);
        let client =
            messages(&self.items).next().map(|it| it.from).filter(|it| is_stray && *it != from);
        let to = client.unwrap_or_else(|| self.end(to));
        let message = Message {
            line: number,
            from,
            to,
            text: plain(text),
            is_dotted: arrow.contains("--"),
            is_async: arrow.ends_with(')'),
            is_lost: arrow.ends_with('x'),
        };
        self.working.extend((from == to).then_some(from));
        if from != to {
            self.items().push(Item::Message(message));
        } else if let Some(branch) = self.branch() {
            if wording::asks_for_retry(text) {
                (branch.retry, branch.retrier) = (Some(plain(text)), Some(from));
            }
            branch.aside = Some(message);
        }
        Some(())
    }
}

/// What follows the colour of a box.
fn box_title(text: &str) -> Option<&str> {
    let (first, rest) = first_word(text);
    let first = first.to_lowercase();
    let title = match text.split_once(')') {
        Some((_, rest)) if first.starts_with("rgb") => rest,
        _ if is_one_of(first.trim_start_matches("light"), COLOURS) => rest,
        _ => text,
    };
    Some(title.trim().trim_matches('"')).filter(|title| !title.is_empty())
}

/// The sender, the arrow, the receiver and the text of `A->>+B: text`.
fn message(line: &str) -> Option<(&str, &str, &str, &str)> {
    const ARROWS: [&str; 11] =
        ["<<-->>", "<<->>", "-->>", "->>", "->)", "-->", "->", "--)", "-)", "--x", "-x"];
    let (head, text) = line.split_once(':').unwrap_or((line, ""));
    let (arrow, (from, to)) = ARROWS.iter().find_map(|it| Some((*it, head.split_once(it)?)))?;
    let from = from.trim().trim_end_matches("()").trim_matches('"');
    let to =
        to.trim().trim_start_matches(['+', '-']).trim_start_matches("()").trim().trim_matches('"');
    let is_name = |it: &str| !it.is_empty() && !it.contains(['<', '>']);
    (is_name(from) && is_name(to)).then_some((from, arrow, to, text))
}
