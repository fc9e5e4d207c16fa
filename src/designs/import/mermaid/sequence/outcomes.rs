//! Puts the outcomes of a call into one choice, which follows the call, however they are drawn.

use super::wording::{Outcome, asks_for_retry, is_exhaustion, is_repetition, is_retry};
use super::wording::{likeness, outcome, status};
use super::{Branch, Fragment, Item, MAX_BRANCHES, Message, Operator, Reader, messages};
use crate::mermaid::labels;
use crate::words::has_word;

pub const HAPPY_PATH: &str = "the drawn success";

fn choice(branches: Vec<Branch>) -> Item {
    Item::Fragment(Fragment { operator: Operator::Choice, branches })
}

fn success(other: &Branch, items: Vec<Item>) -> Branch {
    Branch { id: usize::MAX - other.id, label: HAPPY_PATH.into(), items, ..Branch::default() }
}

fn last_choice(items: &mut [Item]) -> Option<&mut Vec<Branch>> {
    let Item::Fragment(Fragment { operator, branches }) = items.last_mut()? else { return None };
    (*operator == Operator::Choice).then_some(branches)
}

fn texts(branch: &Branch) -> impl Iterator<Item = &String> {
    branch.retry.iter().chain([&branch.label]).chain(messages(&branch.items).map(|it| &it.text))
}

/// Whether a branch tries a failed call again.
fn is_attempt(branch: &Branch) -> bool {
    let is_bad = branch.outcome >= Outcome::Error || is_retry(&branch.label);
    is_bad && !is_exhaustion(&branch.label) && texts(branch).any(|text| asks_for_retry(text))
}

impl Reader {
    /// Adds an `alt` or an `opt` to the open branch.
    pub(super) fn add_choice(&mut self, mut branches: Vec<Branch>) {
        judge(&mut branches);
        let mut items = std::mem::take(self.items());
        if self.nest_fallback(&mut items, &mut branches).is_none() {
            join_earlier(&mut items, &mut branches);
            adopt_happy_path(&mut items, &mut branches);
            if self.fold_retries(&mut items, &mut branches).is_none() {
                hoist_call(&mut items, branches);
            }
        }
        *self.items() = items;
    }

    /// Whether a loop in an error branch only tries the failed call again. The branch then notes its label.
    pub(super) fn retries_failed_call(&mut self, attempts: &Branch) -> bool {
        let outer = self.open.iter().flat_map(|open| &open.branches).map(|it| &it.items);
        let earlier = || outer.clone().chain([&self.items]).flat_map(|items| messages(items));
        let is_again = |it: &Message| {
            it.seems_response() || is_repetition(&it.text) || earlier().any(|call| call.repeats(it))
        };
        let is_retry = is_retry(&attempts.label)
            && attempts.items.iter().all(|item| item.message().is_some_and(is_again));
        let is_failure = |branch: &&mut Branch| {
            outcome(&branch.label) >= Some(Outcome::Error)
                && messages(&branch.items).all(Message::seems_response)
        };
        let failure = self.branch().filter(|branch| is_retry && is_failure(branch));
        failure.map(|branch| branch.retry = Some(attempts.label.clone())).is_some()
    }

    /// Moves `SMS fails` into the preceding `push fails`, if that branch is the first to call SMS.
    fn nest_fallback(&self, items: &mut [Item], branches: &mut Vec<Branch>) -> Option<()> {
        let label = &branches.last().filter(|last| last.outcome >= Outcome::Error)?.label;
        let named =
            Vec::from_iter(self.sketch.nodes.iter().map(|it| likeness(label, &it.label) > 0));
        let names = |it: &Message| named[it.to];
        let is_new = !messages(items.split_last()?.1).any(names);
        let earlier = last_choice(items)?.last_mut().filter(|it| it.outcome >= Outcome::Error)?;
        let is_fallback = is_new && messages(&earlier.items).take(MAX_BRANCHES).any(names);
        (is_fallback && likeness(label, &earlier.label) == 0).then_some(())?;
        if self.nest_fallback(&mut earlier.items, branches).is_none() {
            earlier.items.push(choice(std::mem::take(branches)));
        }
        Some(())
    }

    /// Replaces the branches that try again by retries before their exhaustion. In the branch of an error, nothing then
    /// remains of the choice, and the result is `Some`.
    fn fold_retries(&mut self, items: &mut Vec<Item>, branches: &mut Vec<Branch>) -> Option<()> {
        let mut last = branches.remove(branches.iter().position(|it| is_exhaustion(&it.label))?);
        let is_error = |branch: &Branch| outcome(&branch.label) >= Some(Outcome::Error);
        let outer = self.open.last_mut().and_then(|fragment| fragment.branches.last_mut());
        let outer = outer.filter(|outer| is_error(outer));
        // After an error, `retry succeeds` is an attempt too.
        let is_folded = |it: &mut Branch| is_attempt(it) || outer.is_some() && is_retry(&it.label);
        let attempts = Vec::from_iter(branches.extract_if(.., is_folded));
        let retries = Vec::from_iter(attempts.iter().flat_map(texts).filter(|it| is_retry(it)));
        let counted = retries.iter().copied().find(|it| labels::retries(it).is_some());
        last.retry = Some(counted.unwrap_or(&last.label).clone());
        // The label of the failure says which call it is about.
        if let Some(failure) = attempts.iter().find(|it| is_error(it)) {
            last.label = format!("{}, {}", failure.label, last.label);
            last.outcome = last.worded_outcome();
        }
        self.attempts.extend(attempts);
        let outer = outer.filter(|_| branches.is_empty());
        let last = branches.push_mut(last);
        let outer = outer?;
        outer.retry = last.retry.take();
        items.append(&mut last.items);
        Some(())
    }
}

/// Corrects the outcomes that the words of single branches suggest, by comparing the branches.
fn judge(branches: &mut [Branch]) {
    let has_outage = branches.iter().any(|it| it.outcome == Outcome::Outage);
    for branch in branches.iter_mut().filter(|it| has_outage && it.outcome == Outcome::Error) {
        // Beside the branch of an outage, one that ends with a 4xx status is not about the failure of a call.
        let last = messages(&branch.items).filter_map(|it| status(&it.text)).last();
        branch.outcome = last.filter(|last| *last == Outcome::Rejection).unwrap_or(Outcome::Error);
    }
    if let [first, _, ..] = branches
        && outcome(&first.label).is_none()
        && first.outcome == Outcome::Outage
        && first.first_message().is_some_and(Message::seems_response)
    {
        // A condition such as `at capacity` is tested before the calls that are drawn below it.
        first.outcome = Outcome::Rejection;
    }
    // If all sound bad, the only one that ends well is the usual one.
    let ends_well = |branch: &&mut Branch| branch.responses().last() == Some(Outcome::Success);
    if branches.len() > 1
        && branches.iter().all(|it| it.outcome == Outcome::Rejection)
        && let [usual] = &mut Vec::from_iter(branches.iter_mut().filter(ends_well))[..]
    {
        usual.outcome = Outcome::Success;
    }
}

/// Joins `opt failure` to a preceding `opt success`, and `payment failed` to `payment timeout`.
fn join_earlier(items: &mut Vec<Item>, branches: &mut Vec<Branch>) {
    if let [only] = &branches[..]
        && only.outcome != Outcome::Success
        && let Some(earlier) = last_choice(items).filter(|earlier| earlier.len() < MAX_BRANCHES)
        && let Some(last) = earlier.last()
        && (earlier.len() == 1 && outcome(&last.label) == Some(Outcome::Success)
            || last.outcome >= Outcome::Error && likeness(&only.label, &last.label) > 0
            || earlier[0].label == HAPPY_PATH
            || is_exhaustion(&only.label) && is_attempt(last))
    {
        branches.splice(..0, earlier.drain(..));
        items.pop();
    }
}

/// If an error contradicts a success that is drawn before it, all from that success on is its alternative.
fn adopt_happy_path(items: &mut Vec<Item>, branches: &mut Vec<Branch>) {
    let contradicted = |branch: &Branch| {
        let error = messages(&branch.items).find(|it| it.outcome() > Some(Outcome::Success))?;
        let first = messages(&branch.items).find(|it| it.has_ends_of(error))?;
        let last = messages(items).filter(|it| it.has_ends_of(error)).last()?;
        let is_end = last.seems_response() || has_word(&last.text, "completed confirmed succeeded");
        let is_success = is_end && last.from == error.from && last.outcome() < error.outcome();
        let at =
            items.iter().rposition(|item| item.message().is_some_and(|it| it.repeats(last)))?;
        (is_success && first.repeats(error)).then_some(at)
    };
    if branches.iter().all(|branch| branch.outcome != Outcome::Success)
        && let Some(start) = branches.iter().filter_map(contradicted).min()
        && messages(&items[start..]).count() <= MAX_BRANCHES
    {
        branches.insert(0, success(&branches[0], items.split_off(start)));
    }
}

/// Adds a choice after what all its branches begin with, and after the call that its errors answer.
fn hoist_call(items: &mut Vec<Item>, mut branches: Vec<Branch>) {
    while let [first, others @ ..] = &branches[..]
        && let Some(shared) = first.first_message()
        && !others.is_empty()
        && others.iter().all(|other| other.first_message().is_some_and(|it| it.repeats(shared)))
    {
        items.extend(branches.iter_mut().map(|it| it.items.remove(0)).reduce(|first, _| first));
    }

    // How much of the first branch comes before the error with which another begins.
    let answered = |branch: &Branch| {
        let error = branch.first_message().filter(|error| error.seems_response())?;
        let is_call = |message: &Message| (message.from, message.to) == (error.to, error.from);
        let last = messages(items).filter(|it| it.has_ends_of(error)).last();
        let call = branches[0].items.iter().map_while(Item::message).position(is_call);
        let is_new = !last.is_some_and(is_call) && branch.outcome != Outcome::Success;
        Some(call.filter(|_| is_new).map_or(0, |call| call + 1))
    };
    let length = branches[1..].iter().filter_map(answered).min().unwrap_or(0);
    let rest = branches[0].items.split_off(length);
    if length > 0 && outcome(&branches[0].label) > Some(Outcome::Success) {
        // A label such as `token expired` is the condition of the call, and not its outcome.
        let mut condition = branches.remove(0);
        branches.insert(0, success(&condition, rest));
        condition.items.push(choice(branches));
        return items.push(choice(vec![condition]));
    }
    let opening = std::mem::replace(&mut branches[0].items, rest);
    items.extend(opening.into_iter().chain([choice(branches)]));
}
