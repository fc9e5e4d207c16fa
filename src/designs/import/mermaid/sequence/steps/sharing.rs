//! Lets all participants of a request take the same branch. The request draws a `value`, which its calls and events pass on.

use std::collections::BTreeMap;

use kernel::action::Ppm;

use super::{Fragment, Frame, Node, Operator, Outcome, has_calls, quoted, response};
use crate::graph::{Act, Step};

/// A choice in which several frames of one request make calls.
#[derive(Clone, Copy)]
pub struct SharedChoice<'a> {
    pub fragment: &'a Fragment,
    /// The frame in which the request begins.
    pub root: usize,
}

impl<'a> SharedChoice<'a> {
    /// The first one, since a request has only one value.
    pub fn find(frames: &[Frame<'a>]) -> Option<Self> {
        let mut choices: BTreeMap<usize, Vec<Option<Self>>> = BTreeMap::new();
        for (at, frame) in frames.iter().enumerate() {
            let root = std::iter::successors(Some(at), |at| origin(frames, *at)).last()?;
            for (fragment, is_plain) in fragments(&frame.nodes) {
                let choice = is_plain.then_some(Self { fragment, root });
                choices.entry(fragment.branches[0].id).or_default().push(choice);
            }
        }
        let parts = choices.into_values().filter_map(Option::<Vec<Self>>::from_iter);
        let mut shared =
            parts.filter(|all| all.len() > 1 && all.iter().all(|it| it.root == all[0].root));
        Some(shared.next()?[0])
    }

    /// The steps that give each branch the same chance. Without them, the value is 0.
    pub fn draw(self) -> impl Iterator<Item = Step> {
        (1..self.fragment.branches.len().max(2)).map(move |nth| {
            let label = self.fragment.branches.get(nth).map_or("", |branch| &branch.label);
            let why = format!("how often {} applies; all blocks follow this value", quoted(label));
            Step { share: Ppm(100 / (nth as u32 + 1) * 10_000), why, ..Act::Assign(nth).into() }
        })
    }
}

/// The frame from which a frame gets its value. An outbox passes none on.
fn origin(frames: &[Frame], at: usize) -> Option<usize> {
    let publishes =
        |it: &Frame| it.operation.is_some_and(|event| frames[at].events.contains(&event));
    frames[at].caller.or(frames[..at].iter().rposition(publishes)).filter(|_| !frames[at].is_outbox)
}

/// The fragments in which some nodes make calls, each with whether it is a choice in which they neither handle an error nor refuse.
fn fragments<'a>(nodes: &[Node<'a>]) -> Vec<(&'a Fragment, bool)> {
    let mut choices = Vec::new();
    for node in nodes {
        let Node::Fragment(fragment, lanes) = node else { continue };
        let is_plain = fragment.operator == Operator::Choice
            && fragment.branches.iter().zip(lanes).all(|(branch, lane)| {
                branch.outcome <= response(lane).map_or(Outcome::Rejection, |_| Outcome::Success)
            });
        choices.extend(lanes.iter().any(|it| has_calls(it)).then_some((*fragment, is_plain)));
        choices.extend(lanes.iter().flat_map(|lane| fragments(lane)));
    }
    choices
}
