//! Makes edits of settings, and carries out edits of all kinds on the syntax tree.

use pattern::tactics::Edit;

use super::steps::REWRITES;
use crate::editor::{forms::assign, graph};
use crate::model;
use crate::text::settings::Settings;
use crate::text::tree::{Block, Comments, Edge, Name, Operation, Tree};
use crate::text::{self, tables, values};

/// The edit that gives a key a value; `None` if the key has it already, or cannot have it.
pub fn setting(subject: String, settings: &Settings, key: &str, value: &str) -> Option<Edit> {
    let written =
        |settings: &Settings| settings.find(key).map(|it| values::print(it.spec.syntax, &it.value));
    let mut changed = settings.clone();
    assign(&mut changed, key, value).ok()?;
    let text = match value {
        "" => format!("without {key}"),
        "on" => key.into(),
        _ => format!("{key}={}", written(&changed).as_deref().unwrap_or(value)),
    };
    let edit = Edit { subject, key: key.into(), value: value.into(), text };
    (written(&changed) != written(settings)).then_some(edit)
}

/// How an edit names an operation: `service api on checkout`.
pub fn operation_subject(block: &Block, operation: &Operation) -> String {
    let block = format!("{} {}", block.kind.keyword(), block.name.text);
    match (&operation.broker, operation.name.text.as_str()) {
        (_, "") => format!("{block} do"),
        (None, name) => format!("{block} on {name}"),
        (Some(broker), name) => format!("{block} on {}.{name}", broker.text),
    }
}

/// The statements after some edits.
pub fn apply(statements: &[&str], edits: &[Edit]) -> Result<Vec<String>, String> {
    let (mut tree, _) = model::read(statements, &[]).map_err(|mut it| it.swap_remove(0).message)?;
    let before = graph::edges(&tree);
    for edit in edits {
        let misfit = || format!("“{} {}” does not fit the design", edit.subject, edit.text);
        carry_out(&mut tree, edit).ok_or_else(misfit)?;
    }
    let after = graph::edges(&tree);
    let is_in = |all: &[(String, String)], edge: &Edge| {
        all.iter().any(|(from, to)| *from == edge.from.text && *to == edge.to.text)
    };
    // An edge that is gone leaves its comments to the block that it came from.
    for gone in tree.edges.extract_if(.., |it| is_in(&before, it) && !is_in(&after, it)) {
        let block = tree.blocks.iter_mut().find(|it| it.name.text == gone.from.text);
        block.into_iter().for_each(|it| it.comments.append(gone.comments.clone()));
    }
    text::normalise(&mut tree);
    let lines = text::print(&tree);
    let checked = model::check(&lines.iter().map(String::as_str).collect::<Vec<_>>());
    checked.map(|()| lines).map_err(|mut it| it.swap_remove(0).message)
}

fn carry_out(tree: &mut Tree, Edit { subject, key, value, .. }: &Edit) -> Option<()> {
    let settings = match subject.split(' ').collect::<Vec<_>>()[..] {
        ["edge", from, _, to] => edge(tree, from, to),
        [_, name] => &mut tree.blocks.iter_mut().find(|it| it.name.text == name)?.settings,
        [_, name, ..] => {
            let block = tree.blocks.iter_mut().find(|it| it.name.text == name)?;
            let is_meant = |it| operation_subject(block, it) == subject.trim_end_matches(':');
            let index = block.operations.iter().position(is_meant)?;
            let operation = &mut block.operations[index];
            if subject.ends_with(':') {
                let rewrite = REWRITES.iter().find(|it| it.key == key)?;
                return (rewrite.run)(&mut operation.steps, value).map(drop);
            }
            &mut operation.settings
        }
        _ => return None,
    };
    assign(settings, key, value).ok()
}

/// The settings of an edge, which gets a statement if it has none.
fn edge<'a>(tree: &'a mut Tree, from: &str, to: &str) -> &'a mut Settings {
    let stated = tree.edges.iter().position(|it| it.from.text == from && it.to.text == to);
    let index = stated.unwrap_or_else(|| {
        let (settings, comments) = (Settings::none(tables::EDGE), Comments::default());
        tree.edges.push(Edge { from: Name::new(from), to: Name::new(to), settings, comments });
        tree.edges.len() - 1
    });
    &mut tree.edges[index].settings
}
