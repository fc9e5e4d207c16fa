//! Reads Mermaid's C4 diagrams: people, systems, containers and components, boundaries, and relationships.

use super::sketch::{Link, Sketch};
use super::text::{Diagram, first_word, plain, split_unquoted};
use crate::graph::Graph;
use crate::kind::{Guess, Kind};

/// The most lines of one statement.
const MAX_LINES: usize = 8;

/// Reads a C4 diagram.
pub fn read(diagram: &Diagram) -> Graph {
    let (mut sketch, mut open) = (Sketch::default(), Vec::new());
    let mut lines = diagram.lines();
    while let Some((number, line)) = lines.next() {
        match first_word(line) {
            ("title", title) => sketch.title = plain(title),
            ("{" | "direction", _) => {}
            ("}", _) => _ = open.pop(),
            _ => {
                let mut text = line.to_string();
                for _ in 1..MAX_LINES {
                    if text.contains('(') && split_unquoted(&text, &[')']).nth(1).is_none() {
                        text.extend(lines.next().map(|it| it.1));
                    }
                }
                if statement(&mut sketch, &mut open, &text).is_none() {
                    sketch.skip(number, &text);
                }
            }
        }
    }
    sketch.finish()
}

/// Reads `Name(argument, "argument", $key="value")`, within the open boundaries.
fn statement(sketch: &mut Sketch, open: &mut Vec<usize>, text: &str) -> Option<()> {
    let (name, rest) = text.split_once('(')?;
    let inside = split_unquoted(rest, &[')']).next()?;
    let all: Vec<&str> = split_unquoted(inside, &[',']).map(str::trim).collect();
    let (name, all) = (name.trim(), &all[usize::from(name.trim() == "RelIndex")..]);
    let argument = |at: usize, key: &str| {
        let named = all
            .iter()
            .find_map(|it| it.strip_prefix('$')?.strip_prefix(key)?.trim_start().strip_prefix('='));
        named
            .or(all.get(at).copied().filter(|it| !it.starts_with('$')))
            .map(plain)
            .filter(|it| !it.is_empty())
    };
    if ["Update", "Add", "Lay_", "LAYOUT", "SHOW"].iter().any(|it| name.starts_with(it)) {
        return Some(());
    }
    let id = argument(0, "alias")?;
    if name.starts_with("Rel") || name.starts_with("BiRel") {
        let other = argument(1, "to")?;
        let (from, to) = (sketch.node(&id), sketch.node(&other));
        let (from, to) = if name.starts_with("Rel_Back") { (to, from) } else { (from, to) };
        let texts = [argument(2, "label"), argument(3, "techn")];
        let label = texts.into_iter().flatten().collect::<Vec<_>>().join("\n");
        sketch.link(Link {
            from,
            to,
            label,
            is_undirected: name.starts_with("Bi"),
            is_dotted: false,
        });
        return Some(());
    }
    let around = open.last().copied();
    let node = if name.ends_with("Boundary")
        || name.starts_with("Node")
        || name.starts_with("Deployment_Node")
    {
        let group = sketch.group(&id, argument(1, "label").unwrap_or_default());
        open.extend((!rest[inside.len()..].contains('}')).then_some(group));
        group
    } else {
        let form = form(name)?;
        let node = sketch.node(&id);
        let it = &mut sketch.nodes[node];
        it.label = argument(1, "label").unwrap_or_default();
        it.form = Some(form);
        it.description =
            argument(2 + usize::from(name.starts_with('C')), "descr").unwrap_or_default();
        let technology = argument(2, "techn").filter(|_| name.starts_with('C'));
        it.clues = technology.map(|text| ("technology", text)).into_iter().collect();
        node
    };
    around.into_iter().for_each(|group| sketch.put(node, group));
    Some(())
}

/// What the type of an element says, if it is one.
fn form(name: &str) -> Option<Guess> {
    let rest = ["Person", "System", "Container", "Component"]
        .iter()
        .find_map(|it| name.strip_prefix(it))?;
    let kind = match rest {
        "" | "_Ext" if name.starts_with("Person") => Kind::Load,
        "" => return Some(Guess::default()),
        "_Ext" => Kind::External,
        "Db" | "Db_Ext" => Kind::Store,
        "Queue" | "Queue_Ext" => Kind::Broker,
        _ => return None,
    };
    Some(Guess::stated(kind, format!("it is a {name}")))
}
