//! Carries out edits on the syntax tree.

use kernel::time::Duration;

use super::{Edit, Effect, OperationPath, Rewrite, Setting, Target, steps};
use crate::editor::{finish, first_message, forms::assign, graph, sweeper};
use crate::model;
use crate::origins;
use crate::quantity::{Burst, Rate};
use crate::text::settings::{Settings, Value};
use crate::text::tree::{Arrivals, Block, Comments, Edge, Name, Operation, Tree};

/// The statements after some edits.
pub fn apply(statements: &[&str], edits: &[Edit]) -> Result<Vec<String>, String> {
    let (mut tree, _) = model::read(statements, &[]).map_err(first_message)?;
    let unedited = tree.clone();
    let before = graph::edges(&tree);
    for edit in edits {
        let misfit = || format!("“{} {}” does not fit the design", edit.subject(), edit.text);
        carry_out(&mut tree, &edit.effect).ok_or_else(misfit)?;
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
    origins::withdraw(&unedited, &mut tree);
    finish(&mut tree, false)
}

fn carry_out(tree: &mut Tree, effect: &Effect) -> Option<()> {
    match effect {
        Effect::Set(target, Setting { key, value }) => {
            let settings = match target {
                Target::Edge { from, to } => edge(tree, from, to),
                Target::Block(_, name) => &mut block(tree, name)?.settings,
                Target::Operation(path) => &mut operation(tree, path)?.settings,
            };
            assign(settings, key, value).ok()
        }
        Effect::Rewrite(path, Rewrite::Sweeper { store, age }) => {
            let (block, operation) = indexes(tree, path)?;
            sweeper::add(tree, block, operation, store, *age)
        }
        Effect::Rewrite(path, rewrite) => {
            steps::rewrite(&mut operation(tree, path)?.steps, rewrite).map(drop)
        }
        Effect::Traffic { load, percent } => scale_traffic(block(tree, load)?, *percent),
        Effect::Alter { block: name, alteration, .. } => alteration.carry_out(block(tree, name)?),
    }
}

/// Gives a load a percentage of its requests, also in its ramps and bursts.
fn scale_traffic(load: &mut Block, percent: u64) -> Option<()> {
    let scale = |amount: u64| amount.saturating_mul(percent).div_ceil(100);
    match load.arrivals.as_mut()? {
        Arrivals::Open(rate) => rate.0 = scale(rate.0),
        Arrivals::Every(interval) => *interval = Duration((interval.0 * 100).checked_div(percent)?),
        Arrivals::Closed(users) => *users = scale((*users).into()).try_into().ok()?,
        Arrivals::Once(_) => {}
    }

    for setting in &mut load.settings.given {
        if let Value::RateOver((rate, _)) | Value::Burst(Burst { rate, .. }) = &mut setting.value {
            *rate = Rate(scale(rate.0));
        }
    }
    Some(())
}

fn block<'a>(tree: &'a mut Tree, name: &str) -> Option<&'a mut Block> {
    tree.blocks.iter_mut().find(|block| block.name.text == name)
}

fn operation<'a>(tree: &'a mut Tree, path: &OperationPath) -> Option<&'a mut Operation> {
    let (block, operation) = indexes(tree, path)?;
    Some(&mut tree.blocks[block].operations[operation])
}

/// The index of an operation's block, and its own.
fn indexes(tree: &Tree, path: &OperationPath) -> Option<(usize, usize)> {
    let block = tree.blocks.iter().position(|block| block.name.text == path.block)?;
    let is_meant = |operation| OperationPath::of(&tree.blocks[block], operation) == *path;
    Some((block, tree.blocks[block].operations.iter().position(is_meant)?))
}

/// The settings of an edge, which gets a statement if it has none.
pub(crate) fn edge<'a>(tree: &'a mut Tree, from: &str, to: &str) -> &'a mut Settings {
    let stated = tree.edges.iter().position(|it| it.from.text == from && it.to.text == to);
    let index = stated.unwrap_or_else(|| {
        let (settings, comments) = (tree.edge_settings(from, to), Comments::default());
        tree.edges.push(Edge { from: Name::new(from), to: Name::new(to), settings, comments });
        tree.edges.len() - 1
    });
    &mut tree.edges[index].settings
}
