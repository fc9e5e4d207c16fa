//! Reads the statements of Mermaid's sequence diagrams. `calls` makes operations of them.

use super::calls;
use super::sketch::Sketch;
use super::text::{Diagram, first_word, plain, setting};
use crate::graph::{Graph, MAX_ARROWS};
use crate::kind::{Guess, Kind};
use crate::names::is_one_of;

/// A message between participants.
pub struct Message {
    pub from: usize,
    pub to: usize,
    pub text: String,
    pub is_dotted: bool,
    /// Whether it has an open head: `-)`.
    pub is_async: bool,
}

/// What happens in a diagram.
pub enum Event {
    Message(Message),
    /// A fragment begins, such as `loop` or `alt`: its keyword, its text, and its number of branches.
    Open(&'static str, String, u32),
    /// Its next branch begins, with this text.
    Branch(String),
    Close,
}

const FRAGMENTS: [&str; 9] =
    ["loop", "alt", "opt", "par", "par_over", "critical", "break", "rect", "box"];
const IGNORED: &str = "note activate deactivate autonumber destroy link links properties details";

#[derive(Default)]
struct Reader {
    sketch: Sketch,
    events: Vec<Event>,
    /// The indexes of the events of the open fragments.
    open: Vec<usize>,
}

/// Reads a sequence diagram.
pub fn read(diagram: &Diagram) -> Graph {
    let mut reader = Reader::default();
    for (number, line) in diagram.lines() {
        // A semicolon separates statements, unless it is part of a text.
        let is_several = line.split(';').skip(1).any(|it| message(it).is_some());
        for text in line.split(|c| is_several && c == ';') {
            if reader.statement(text.trim().trim_matches(';')).is_none() {
                reader.sketch.skip(number, text);
            }
        }
    }
    // There are no groups, so nodes and components have the same indexes.
    let mut graph = reader.sketch.finish();
    graph.is_too_large |= reader.events.len() > MAX_ARROWS;
    if !graph.is_too_large {
        calls::add(&mut graph, &reader.events);
    }
    graph
}

impl Reader {
    fn statement(&mut self, line: &str) -> Option<()> {
        let (word, rest) = first_word(line.strip_prefix("create ").unwrap_or(line).trim_start());
        let word = word.to_ascii_lowercase();
        let is_sender = rest.starts_with('-') && message(line).is_some();
        match &*word {
            _ if is_sender => self.message(line)?,
            "" => {}
            "participant" | "actor" => self.participant(rest, &word),
            "title" | "title:" => self.sketch.title = plain(rest),
            "else" | "and" | "option" => {
                if let Event::Open(_, _, branches) = &mut self.events[*self.open.last()?] {
                    *branches += 1;
                }
                self.events.push(Event::Branch(plain(rest)));
            }
            "end" => {
                self.open.pop()?;
                self.events.push(Event::Close);
            }
            word if is_one_of(word, IGNORED) => {}
            word => match FRAGMENTS.iter().find(|it| **it == word) {
                Some(keyword) => {
                    self.open.push(self.events.len());
                    self.events.push(Event::Open(keyword, plain(rest), 1));
                }
                None => self.message(line)?,
            },
        }
        Some(())
    }

    /// Reads `DB@{ "type": "database" } as Orders`.
    fn participant(&mut self, text: &str, keyword: &str) {
        let (text, alias) = text.split_once(" as ").map_or((text, None), |it| (it.0, Some(it.1)));
        let (id, settings) = text.split_once("@{").unwrap_or((text, ""));
        let settings = settings.trim_end().trim_end_matches('}');
        let node = self.sketch.node(id.trim().trim_matches('"'));
        let node = &mut self.sketch.nodes[node];
        node.label = plain(alias.or(setting(settings, "alias")).unwrap_or(id));
        node.form = match setting(settings, "type").unwrap_or(keyword) {
            "actor" => Some(Guess::stated(Kind::Load, "it is an actor")),
            "database" => Some(Guess::stated(Kind::Store, "its type is database")),
            "queue" => Some(Guess::stated(Kind::Broker, "its type is queue")),
            _ => None,
        };
    }

    fn message(&mut self, line: &str) -> Option<()> {
        let (from, arrow, to, text) = message(line)?;
        let (from, to) = (self.sketch.node(from), self.sketch.node(to));
        let (is_dotted, is_async) = (arrow.contains("--"), arrow.ends_with(')'));
        self.events.push(Event::Message(Message {
            from,
            to,
            text: plain(text),
            is_dotted,
            is_async,
        }));
        Some(())
    }
}

/// The sender, the arrow, the receiver and the text of `A->>+B: text`.
fn message(line: &str) -> Option<(&str, &str, &str, &str)> {
    const ARROWS: [&str; 10] =
        ["<<-->>", "<<->>", "-->>", "->>", "-->", "->", "--)", "-)", "--x", "-x"];
    let (head, text) = line.split_once(':').unwrap_or((line, ""));
    let (arrow, (from, to)) = ARROWS.iter().find_map(|it| Some((*it, head.split_once(it)?)))?;
    let from = from.trim().trim_end_matches("()").trim_matches('"');
    let to =
        to.trim().trim_start_matches(['+', '-']).trim_start_matches("()").trim().trim_matches('"');
    let is_name = |it: &str| !it.is_empty() && !it.contains(['<', '>']);
    (is_name(from) && is_name(to)).then_some((from, arrow, to, text))
}
