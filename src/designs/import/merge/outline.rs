//! A scenario as a tree of the smallest things that can be merged, which prints back as it was written.

use std::collections::BTreeMap;

use language::assumptions::{ASSUMED, Aspect, Aspects, CONFIRMED};
use language::editor::assumptions::{keys, load_of};
use language::origins;
use language::text::settings::Settings;
use language::text::tree::{Block, Comments, Operation, Tree};
use language::text::{self, print, walk::each_step};

use super::node::{Marks, Node, ORIGINS, Role};

/// The keywords of the lines around a design. An import derives the first three from its files.
const HEADERS: [&str; 9] =
    ["title", "network", "until", "faultline", "pattern", "without", "seed", "name", "at"];

/// The first word of a line, unless that is a variable which it assigns.
pub fn keyword(line: &str) -> &str {
    let mut words = line.split_whitespace();
    words.next().filter(|_| words.next().is_none_or(|word| !word.starts_with('='))).unwrap_or("")
}

/// The lines of a scenario without branches, with empty ones in place of those around the design.
pub fn statements(trunk: &str) -> Vec<&str> {
    trunk.lines().map(|line| if HEADERS.contains(&keyword(line)) { "" } else { line }).collect()
}

pub fn is_code(line: &str) -> bool {
    !line.trim().is_empty() && !line.trim_start().starts_with('#')
}

/// The lines and statements of a scenario without branches. `None` if a statement is scattered, such as an edge that
/// is declared twice.
pub fn read(trunk: &str) -> Option<Vec<Node>> {
    let lines: Vec<&str> = trunk.lines().collect();
    let design = statements(trunk);
    let (tree, errors) = text::parse(&design, &[]);
    let mut declared = declarations(&tree);

    let mut nodes: Vec<Node> = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let is_declared = declared.contains_key(&index);
        let mut node = declared.remove(&index).unwrap_or_else(|| match keyword(line) {
            word if HEADERS[..3].contains(&word) => Node::new(Role::Header, word, line.trim()),
            _ => Node::new(Role::Line, line.trim(), line.trim()),
        });
        node.written = Some(format!("{line}\n"));
        if node.role == Role::Statement || !is_code(design[index]) {
            nodes.push(node);
            continue;
        }

        // An operation or a step: it belongs to the last block, and so do the lines since then.
        let block = nodes.iter().rposition(|node| node.role == Role::Statement)?;
        let mut since = nodes.split_off(block + 1);
        since.push(node);
        let is_foreign =
            |node: &Node| keyword(&node.text) == "edge" || HEADERS.contains(&keyword(&node.text));
        if since.iter().any(is_foreign) || !nodes[block].key.starts_with("block ") {
            return None;
        } else if is_declared {
            nodes[block].children.append(&mut since);
        } else {
            let steps = since.into_iter().filter_map(|node| node.written);
            nodes[block].children.last_mut()?.written.as_mut()?.extend(steps);
        }
    }
    errors.is_empty().then_some(nodes)
}

/// The statements and operations, by their first lines.
fn declarations(tree: &Tree) -> BTreeMap<usize, Node> {
    let mut nodes = BTreeMap::new();
    let statement = |key: &str, text: &str, settings: Option<&Settings>, comments: &Comments| {
        let mut node = Node::new(Role::Statement, key, text);
        node.children.extend(settings.into_iter().flat_map(fields));
        node.children.extend(comments.after.iter().flat_map(|comment| phrases(comment)));
        settings.into_iter().for_each(|settings| node.marks = marks(settings));
        node
    };

    for region in &tree.regions {
        let text = format!("region {}", region.name.text);
        let node = statement(&text, &text, Some(&region.settings), &region.comments);
        nodes.insert(region.name.position.line, node);
    }
    for distance in &tree.distances {
        let [from, to] = &distance.regions;
        let key = format!("distance {} {}", from.text, to.text);
        let text = format!("{key} {}", distance.latency);
        nodes.insert(from.position.line, statement(&key, &text, None, &distance.comments));
    }
    for block in &tree.blocks {
        let [key, text] =
            ["block", block.kind.keyword()].map(|word| format!("{word} {}", block.name.text));
        let mut node = statement(&key, &text, Some(&block.settings), &block.comments);
        if let Some((word, value)) = block.arrivals.map(print::arrivals) {
            let text = format!("{} {value}", word.replace("once", "once at"));
            let arrivals = Node::new(Role::Setting, "rate", &text);
            node.children.insert(0, Node { aspect: Some(Aspect::Rate), ..arrivals });
        }
        nodes.insert(block.name.position.line, node);

        for operation in &block.operations {
            let text = match (&operation.broker, operation.name.text.as_str()) {
                (_, "") => "do".into(),
                (None, name) => format!("on {name}"),
                (Some(broker), name) => format!("on {}.{name}", broker.text),
            };
            let mut node = statement(&text, &text, Some(&operation.settings), &operation.comments);
            node.children.extend(steps(&one_step_per_line(tree, block, operation)));
            nodes.insert(operation.name.position.line, Node { role: Role::Operation, ..node });
        }
    }
    for edge in &tree.edges {
        let text = format!("edge {} -> {}", edge.from.text, edge.to.text);
        let node = statement(&text, &text, Some(&edge.settings), &edge.comments);
        nodes.insert(edge.from.position.line, Node { about: text, ..node });
    }
    for promise in &tree.promises {
        let text = format!("promise {}", print::claim(&promise.claim));
        let mut node = statement(&text, &text, None, &promise.comments);
        if let Some(load) = load_of(promise).and_then(|name| tree.block(name)) {
            node.key = format!("promise of {}", load.name.text);
            node.about = load.name.text.clone();
            node.aspect = Some(Aspect::Promise);
            node.marks = marks(&load.settings);
        }
        nodes.insert(promise.position.line, node);
    }
    for line in &tree.decisions {
        let text = line.decision.to_string();
        nodes.insert(line.position.line, statement(&text, &text, None, &line.comments));
    }
    nodes
}

fn marks(settings: &Settings) -> Marks {
    Marks { assumed: Aspects::of(settings, ASSUMED), confirmed: Aspects::of(settings, CONFIRMED) }
}

fn fields(settings: &Settings) -> Vec<Node> {
    let mut nodes = Vec::new();
    for setting in &settings.given {
        let key = setting.spec.about.key;
        if [ASSUMED, CONFIRMED].contains(&key) {
            nodes.extend(Aspects::of(settings, key).iter().map(|aspect| Node {
                aspect: Some(aspect),
                ..Node::new(Role::Mark(key), aspect.word(), aspect.word())
            }));
            continue;
        }

        // The product is stated, even where its defaults are a guess.
        let mut aspects = Aspect::ALL.iter().copied().filter(|aspect| *aspect != Aspect::Defaults);
        let aspect = aspects.find(|aspect| keys(*aspect).contains(&key));
        nodes.push(Node { aspect, ..Node::new(Role::Setting, key, &print::setting(setting)) });
    }
    nodes
}

/// The parts of the comment at the end of a line.
fn phrases(comment: &str) -> Vec<Node> {
    let mut nodes = Vec::new();
    for phrase in comment.split("; ") {
        // If the owner has written into a list of origins, it is an ordinary phrase.
        match phrase.strip_prefix(ORIGINS).filter(|_| origins::is_list(phrase)) {
            Some(list) => nodes.extend(
                (origins::read(phrase).iter().zip(list.split(", ")))
                    .map(|(origin, entry)| Node::new(Role::Origin, &origin.key, entry)),
            ),
            None => nodes.push(Node::new(Role::Phrase, phrase, phrase)),
        }
    }
    nodes
}

fn one_step_per_line(tree: &Tree, block: &Block, operation: &Operation) -> Vec<String> {
    // The printer gives a line to each step with a comment, and no scenario can have this one.
    const BREAK: &str = "\0";
    let mut operation = Operation { comments: Comments::default(), ..operation.clone() };
    each_step(&mut operation.steps, &mut |step| step.comments.above.push(BREAK.into()));
    let lines = print::operations(tree, &Block { operations: vec![operation], ..block.clone() });
    lines.into_iter().skip(1).filter(|line| !line.ends_with(BREAK)).collect()
}

fn steps(mut lines: &[String]) -> Vec<Node> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut nodes = Vec::new();
    while let [first, rest @ ..] = lines {
        let inner = rest.iter().take_while(|line| indent(line) > indent(first)).count();
        lines = &rest[inner..];
        let line = first.trim();
        if !is_code(line) {
            nodes.push(Node::new(Role::Line, line, line));
            continue;
        }

        let (code, comment) = line.split_once("  #").unzip();
        let code = code.unwrap_or(line).trim_end_matches(':');
        let mut node = Node::new(Role::Step, &step_key(code), code);
        node.aspect = (node.key == "work").then_some(Aspect::Times);
        node.children.extend(comment.into_iter().flat_map(|comment| phrases(comment.trim())));
        node.children.extend(steps(&rest[..inner]));
        nodes.push(node);
    }
    nodes
}

/// What a step does, and to whom: `read db` for `price = read db via cache if 5%`.
fn step_key(code: &str) -> String {
    let assigned = code.split_once(" = ").filter(|(variable, _)| !variable.contains(' '));
    let act = assigned.map_or(code, |(_, act)| act).trim_start_matches("send ");
    match Vec::from_iter(act.split([' ', '[']))[..] {
        [verb @ ("read" | "write" | "publish"), target, ..] => format!("{verb} {target}"),
        _ => keyword(act).into(),
    }
}
