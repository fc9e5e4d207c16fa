//! Lets all participants of a request take the same branch. The request draws a `value`, which its calls and events pass on.

use std::collections::BTreeMap;

use kernel::action::Ppm;

use super::{Branch, Fragment, Frame, Node, Operator, Outcome, has_calls, quoted, response};
use crate::graph::{Act, Step};

/// The most combinations of branches. With more, conditions grow long, and whole percentages too coarse.
const MAX_VALUES: usize = 12;

/// The choices in which several frames of one request make calls. Each is a digit of the value.
#[derive(Default)]
pub struct SharedChoices<'a> {
    /// Each with the frame in which its request begins.
    choices: Vec<(&'a Fragment, usize)>,
}

impl<'a> SharedChoices<'a> {
    pub fn find(frames: &[Frame<'a>]) -> Self {
        let mut parts: BTreeMap<usize, Vec<Option<_>>> = BTreeMap::new();
        for (at, frame) in frames.iter().enumerate() {
            let root = std::iter::successors(Some(at), |at| origin(frames, *at)).last();
            for (fragment, is_plain) in fragments(&frame.nodes) {
                let part = is_plain.then_some(fragment).zip(root);
                parts.entry(fragment.branches[0].id).or_default().push(part);
            }
        }
        let mut shared = Self::default();
        for all in parts.into_values().filter_map(Option::<Vec<_>>::from_iter) {
            let (fragment, root) = all[0];
            let fits = shared.choices.is_empty() || shared.values() * ways(fragment) <= MAX_VALUES;
            if fits && all.len() > 1 && all.iter().all(|(_, own)| *own == root) {
                shared.choices.push(all[0]);
            }
        }
        shared
    }

    fn values(&self) -> usize {
        self.choices.iter().map(|(fragment, _)| ways(fragment)).product()
    }

    /// The values with which a request takes a branch, if its choice is shared.
    pub fn cases(&self, branch: &Branch) -> Vec<usize> {
        let takes = |value: &usize| self.taken(*value).any(|own| own.id == branch.id);
        (0..self.values()).filter(takes).collect()
    }

    fn taken(&self, mut value: usize) -> impl Iterator<Item = &'a Branch> {
        self.choices.iter().filter_map(move |(fragment, _)| {
            let digit = value % ways(fragment);
            value /= ways(fragment);
            fragment.branches.get(digit)
        })
    }

    /// The steps of a frame that give each value the same chance. Without them, the value is 0.
    pub fn draw(&self, frame: usize) -> impl Iterator<Item = Step> {
        let is_root = self.choices.iter().any(|(_, root)| *root == frame);
        (1..if is_root { self.values() } else { 0 }).map(|nth| {
            let labels = Vec::from_iter(self.taken(nth).map(|it| &*it.label)).join(", ");
            let why =
                format!("how often {} applies; all blocks follow this value", quoted(&labels));
            Step { share: Ppm(100 / (nth as u32 + 1) * 10_000), why, ..Act::Assign(nth).into() }
        })
    }
}

/// A request can also skip a single branch.
fn ways(fragment: &Fragment) -> usize {
    fragment.branches.len().max(2)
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
