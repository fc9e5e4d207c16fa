//! Reads Mermaid's flowcharts: nodes in all their shapes, chains of links, and subgraphs.

use std::collections::BTreeSet;

use super::PROCESS;
use super::sketch::{Link, Sketch};
use super::text::{Diagram, plain, setting, split_unquoted};
use crate::gather::Gather;
use crate::graph::Graph;
use crate::kind::{Guess, Kind};
use crate::names::{is_one_of, split};

/// The brackets around the labels of nodes, the longer ones first, with the names of the shapes that matter.
const SHAPES: [(&str, &str, &str); 10] = [
    ("(((", ")))", ""),
    ("((", "))", ""),
    ("([", "])", ""),
    ("(", ")", ""),
    ("[[", "]]", ""),
    ("[(", ")]", "cyl"),
    ("[", "]", ""),
    ("{{", "}}", ""),
    ("{", "}", "diamond"),
    (">", "]", ""),
];
/// How many bytes are searched for the end of a label.
const REACH: usize = 2_000;
/// The most clues that a node keeps.
const MAX_CLUES: usize = 4;

/// Reads a flowchart.
pub fn read(diagram: &Diagram) -> Graph {
    // Each line stays in its place, so that the numbers can be counted.
    let (mut text, mut last) = (String::new(), diagram.line);
    for (number, line) in diagram.lines() {
        text += &"\n".repeat(number - std::mem::replace(&mut last, number));
        text += line;
    }
    let direction = ["TB", "TD", "BT", "LR", "RL", "tb", "td", "lr", ">", "<", "^", "v"]
        .iter()
        .find_map(|it| text.strip_prefix(it));
    let mut reader = Reader { rest: direction.unwrap_or(&text), ..Reader::default() };
    let (mut number, mut counted) = (diagram.line, 0);
    loop {
        reader.rest = reader.rest.trim_start_matches(|c: char| c.is_whitespace() || c == ';');
        let (start, at) = (reader.rest, text.len() - reader.rest.len());
        if start.is_empty() {
            break;
        }
        number += text[std::mem::replace(&mut counted, at)..at].matches('\n').count();
        if reader.statement().is_none() {
            reader.sketch.skip(number, start.lines().next().unwrap_or_default());
            reader.rest = reader.rest.split_once('\n').map_or("", |it| it.1);
        }
    }
    while reader.close() {}
    let is_process = reader.is_process();
    let mut graph = reader.sketch.finish();
    if is_process {
        graph.remark(PROCESS.into());
    }
    graph
}

#[derive(Default)]
struct Reader<'a> {
    rest: &'a str,
    sketch: Sketch,
    /// The subgraphs around the next statement, each with the nodes that it has mentioned.
    open: Vec<(usize, Vec<usize>)>,
    link_ids: BTreeSet<&'a str>,
    diamonds: BTreeSet<usize>,
}

/// A node as a statement mentions it.
#[derive(Default)]
struct Mention<'a> {
    id: &'a str,
    label: Option<&'a str>,
    shape: &'a str,
    clues: Vec<(&'static str, &'a str)>,
}

/// A link as it is written.
struct Stroke {
    link: Link,
    is_visible: bool,
    is_backwards: bool,
}

fn near(text: &str) -> &str {
    &text[..text.floor_char_boundary(REACH)]
}

/// The text before a closing mark and the text after it. Marks within leading quotes do not count.
fn enclosed<'a>(text: &'a str, close: &str) -> Option<(&'a str, &'a str)> {
    let window = near(text);
    let quoted = window.trim_start_matches([' ', '\n', '/', '\\']).strip_prefix('"');
    let start = quoted.and_then(|it| Some(window.len() - it.len() + it.find('"')?));
    let end = start.unwrap_or(0) + window[start.unwrap_or(0)..].find(close)?;
    // A bracket that is never closed must not swallow the next lines.
    let is_runaway = start.is_none()
        && window[..end]
            .split_once('\n')
            .is_some_and(|it| it.1.contains("--") || it.1.contains('['));
    (!is_runaway).then(|| (&text[..end], &text[end + close.len()..]))
}

/// The id at the start of a text, and the rest.
fn id(text: &str) -> (&str, &str) {
    let is_letter =
        |c: char| c.is_alphanumeric() || c == '_' || !c.is_ascii() && !c.is_whitespace();
    let end = text.char_indices().find(|(at, c)| {
        let is_inner = || *at > 0 && text[at + 1..].starts_with(is_letter);
        !(is_letter(*c) || "/$#*+?!'".contains(*c) || "-.:".contains(*c) && is_inner())
    });
    text.split_at(end.map_or(text.len(), |it| it.0))
}

impl<'a> Reader<'a> {
    fn statement(&mut self) -> Option<()> {
        let (word, after) = id(self.rest);
        let is_keyword = after.starts_with([' ', '\t', '\n', ';']) || after.is_empty();
        let is_node = after.trim_start_matches(' ').starts_with(['-', '=', '&']);
        match word {
            _ if self.rest.starts_with("%%") => {
                self.rest = self.rest.split_once('\n').map_or("", |it| it.1)
            }
            "end" if is_keyword && self.close() => self.rest = after,
            "subgraph" | "class" | "direction" | "style" | "classDef" | "linkStyle" | "click"
            | "title"
                if is_keyword && !is_node =>
            {
                let text = split_unquoted(near(after), &[';', '\n']).next()?.split('\n').next()?;
                self.rest = &after[text.len()..];
                match word {
                    "subgraph" => self.subgraph(text.split("%%").next()?.trim()),
                    "class" => self.class(text.trim()),
                    "title" => self.sketch.title = plain(text),
                    _ => {}
                }
            }
            _ => self.chain()?,
        }
        Some(())
    }

    /// Reads `id [Title]`, or only one of them.
    fn subgraph(&mut self, text: &str) {
        let unnamed = format!("subgraph {}", self.sketch.nodes.len());
        let (id, title) = match text.split_once('[').filter(|_| !text.starts_with('"')) {
            Some((id, title)) => (id.trim(), title.rsplit_once(']').map_or(title, |it| it.0)),
            None if text.trim_matches(['"', ' ']).is_empty() => (&*unnamed, ""),
            None => (text.trim_matches('"'), text),
        };
        // A title is no id, so it may occur twice.
        let is_title = text.starts_with('"') || id.contains(' ');
        let id = if is_title && self.sketch.find(id).is_some() { &unnamed } else { id };
        let group = self.sketch.group(id, plain(title));
        self.open.last_mut().into_iter().for_each(|it| it.1.push(group));
        self.open.push((group, Vec::new()));
    }

    /// Ends a subgraph, if one is open. A node belongs to the first that ends after mentioning it.
    fn close(&mut self) -> bool {
        let Some((group, nodes)) = self.open.pop() else { return false };
        nodes.into_iter().for_each(|node| self.sketch.put(node, group));
        true
    }

    /// Reads `a,b database`.
    fn class(&mut self, text: &str) {
        let (ids, class) = text.rsplit_once(' ').unwrap_or_default();
        for node in ids.split(',').filter_map(|id| self.sketch.find(id.trim())).collect::<Vec<_>>()
        {
            self.clue(node, "class", class);
        }
    }

    fn clue(&mut self, node: usize, what: &'static str, text: &str) {
        let text = if what == "class" {
            text.trim_end_matches("Style").trim_end_matches("Class")
        } else {
            text
        };
        let clues = &mut self.sketch.nodes[node].clues;
        if clues.len() < MAX_CLUES {
            clues.push((what, text.into()));
        }
    }

    /// Reads `A --> B & C --> D`. Nothing is added unless all of it is understood.
    fn chain(&mut self) -> Option<()> {
        let mut parts = vec![(None, self.mentions()?)];
        while let Some(stroke) = self.stroke() {
            parts.push((Some(stroke), self.mentions()?));
        }
        let left = self.rest.trim_start_matches([' ', '\t']);
        if !(left.is_empty() || left.starts_with(['\n', ';']) || left.starts_with("%%")) {
            return None;
        }
        let mut before = Vec::new();
        for (stroke, mut mentions) in parts {
            mentions.retain(|it| !self.link_ids.contains(it.id));
            let nodes: Vec<usize> = mentions.into_iter().map(|it| self.add(it)).collect();
            if let Some(Stroke { link, is_backwards, .. }) = stroke.filter(|it| it.is_visible) {
                let mut pairs =
                    before.iter().flat_map(|from| nodes.iter().map(move |to| (*from, *to)));
                pairs.all(|(from, to)| {
                    let (from, to) = if is_backwards { (to, from) } else { (from, to) };
                    self.sketch.link(Link { from, to, ..link.clone() })
                });
            }
            before = nodes;
        }
        Some(())
    }

    fn mentions(&mut self) -> Option<Vec<Mention<'a>>> {
        let mut mentions = vec![self.mention()?];
        while let Some(rest) = self.rest.trim_start_matches([' ', '\t']).strip_prefix('&') {
            self.rest = rest;
            mentions.push(self.mention()?);
        }
        Some(mentions)
    }

    /// Reads `id`, `id[Label]:::class` or `id@{ shape: cyl, label: "Label" }`.
    fn mention(&mut self) -> Option<Mention<'a>> {
        let (name, mut rest) = id(self.rest.trim_start());
        let mut mention =
            Mention { id: Some(name).filter(|it| !it.is_empty())?, ..Mention::default() };
        loop {
            let bracket = rest.trim_start_matches(' ');
            let mut shapes =
                SHAPES.iter().filter(|it| mention.label.is_none() && bracket.starts_with(it.0));
            if let Some(((label, after), shape)) =
                shapes.find_map(|it| Some((enclosed(&bracket[it.0.len()..], it.1)?, it.2)))
            {
                let slanted =
                    label.strip_prefix(['/', '\\']).and_then(|it| it.strip_suffix(['/', '\\']));
                (mention.label, mention.shape, rest) = (slanted.or(Some(label)), shape, after);
            } else if let Some(inside) = rest.strip_prefix("@{") {
                let settings = split_unquoted(near(inside), &['}']).next()?;
                rest = inside[settings.len()..].strip_prefix('}')?;
                mention.label = setting(settings, "label").or(mention.label);
                mention.shape = setting(settings, "shape").unwrap_or(mention.shape);
                mention.clues.extend(
                    setting(settings, "icon").and_then(|it| Some(("icon", it.rsplit(':').next()?))),
                );
            } else if let Some((class, after)) = rest.strip_prefix(":::").map(id) {
                mention.clues.push(("class", class));
                rest = after;
            } else {
                self.rest = rest;
                return Some(mention);
            }
        }
    }

    fn add(&mut self, Mention { id, label, shape, clues }: Mention) -> usize {
        let node = self.sketch.node(id);
        let icon = label.and_then(|it| it.split_once(":fa-")?.1.split([' ', '"', '<']).next());
        for (what, text) in clues.into_iter().chain(icon.map(|it| ("icon", it))) {
            self.clue(node, what, text);
        }
        let it = &mut self.sketch.nodes[node];
        if let Some(label) = label.map(plain) {
            it.label = label;
        }
        match shape {
            "cyl" | "cylinder" | "db" | "database" | "disk" | "lin-cyl" | "lined-cylinder"
            | "datastore" => {
                it.form = Some(Guess::new(Kind::Store, "it is drawn as a cylinder"));
            }
            "das" | "h-cyl" | "horizontal-cylinder" => {
                it.form = Some(Guess::new(Kind::Broker, "it is drawn as a pipe"))
            }
            "text" | "comment" | "brace" | "brace-l" | "brace-r" | "braces" => {
                it.form = Some(Guess::new(Kind::Omitted, "it is a legend or a note"));
            }
            "diamond" | "diam" | "decision" | "question" => _ = self.diamonds.insert(node),
            _ => {}
        }
        self.open.last_mut().into_iter().for_each(|it| it.1.push(node));
        node
    }

    /// Reads a link with its label: `-->`, `-- label -->`, `-.->|label|`, `<==>`, `e1@--o`, `~~~` and others.
    fn stroke(&mut self) -> Option<Stroke> {
        // A link may begin on the next line.
        let mut text = self.rest.trim_start();
        let (name, after) = id(text);
        let named = after.strip_prefix('@').filter(|it| !it.starts_with('{'));
        text = named.unwrap_or(text);
        let tail = text.strip_prefix(['<', 'o', 'x']);
        text = tail.unwrap_or(text);
        let mark = text.chars().next().filter(|it| "-=~".contains(*it))?;
        let is_dotted = text.starts_with("-.");
        let is_line = |c: char| c == mark || is_dotted && c == '.';
        let mut end = text.trim_start_matches(is_line);
        let line = &text[..text.len() - end.len()];
        let mut label = "";
        if line.len() < 2 {
            return None;
        }
        if !(line.len() > 2 && line.ends_with(mark)
            || end.starts_with('>')
            || !is_dotted && end.starts_with(['o', 'x']))
        {
            // The label is between the two halves of the link.
            let half = if is_dotted { ".-".into() } else { String::from_iter([mark, mark]) };
            (label, end) =
                enclosed(end, &half).filter(|it| it.0.contains('"') || !it.0.contains('\n'))?;
            end = end.trim_start_matches(is_line);
        }
        let head = end.strip_prefix(['>', 'o', 'x']);
        end = head.unwrap_or(end);
        if let Some(rest) = end.trim_start_matches([' ', '\t']).strip_prefix('|') {
            (label, end) = enclosed(rest, "|")?;
        }
        self.rest = end;
        self.link_ids.extend(named.map(|_| name));
        let is_undirected = head.is_some() == tail.is_some();
        let link = Link { label: plain(label), is_dotted, is_undirected, ..Link::default() };
        Some(Stroke {
            link,
            is_visible: mark != '~',
            is_backwards: tail.is_some() && head.is_none(),
        })
    }

    /// Whether there are decisions, a start and an end, or mostly steps that begin with a verb.
    fn is_process(&self) -> bool {
        const ENDS: &str = "start begin end stop done finish inicio fin fim debut ende начало конец 开始 结束 開始 終了";
        const VERBS: &str = "add apply build calculate check choose click commit convert create delete deploy display download \
                             enter extract fetch generate get install merge open parse push read receive return run save select \
                             send set show submit test update validate verify wait write";
        let Sketch { nodes, .. } = &self.sketch;
        let begins = |title: &str, words: &str| {
            split(title).first().is_some_and(|first| is_one_of(first, words))
        };
        let ends = nodes
            .iter()
            .filter(|it| {
                split(it.title().split(':').next().unwrap_or_default()).len() == 1
                    && begins(it.title(), ENDS)
            })
            .count();
        let steps = nodes
            .iter()
            .filter(|it| begins(it.title(), VERBS) && crate::words::guess(it.title()).is_none())
            .count();
        let answers = self
            .sketch
            .links()
            .iter()
            .filter(|it| self.diamonds.contains(&it.from) && !it.label.is_empty());
        let decisions: BTreeSet<usize> = answers
            .map(|it| it.from)
            .filter(|it| {
                nodes[*it].label.contains(['?', '？'])
                    || crate::words::guess(nodes[*it].title()).is_none()
            })
            .gather();
        let signs = 3 * (ends + decisions.len()) + steps;
        signs > 1 && 3 * signs >= nodes.len()
    }
}
