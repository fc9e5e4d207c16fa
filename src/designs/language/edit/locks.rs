//! Changes the order in which a transaction takes its locks.

use super::steps::{in_each_step, in_some_list, is_same, requests};
use crate::model::steps_under_lock;
use crate::text::tree::{Act, Comparison, Condition, Expression, Name, Request, Row, Step, Write};

fn locked_row(request: &Request) -> Option<&Row> {
    match request {
        Request::Lock { row, .. } | Request::Write(Write { row, .. }) => Some(row),
        _ => None,
    }
}

/// Lets each transaction begin by locking its rows in the order of their stores and keys, which rules out deadlocks.
pub fn order(steps: &mut Vec<Step>) -> Option<String> {
    spell_out_transaction(steps);

    let changed = in_each_step(steps, |step| {
        let Some(locks) = ordered_locks(step) else { return false };
        let Act::Transaction(_, body) = &mut step.act else { return false };
        body.splice(..0, locks);
        true
    });
    changed.then(|| "lock the rows in a fixed order first".into())
}

fn count_locks(steps: &[Step]) -> usize {
    steps.iter().flat_map(requests).filter(|request| request.is_lock()).count()
}

/// Writes `transaction:` above the steps of a bare `lock`, if their locks need an order and they mean the same there.
fn spell_out_transaction(steps: &mut Vec<Step>) -> Option<()> {
    let all_locks = count_locks(steps);
    in_some_list(steps, false, &mut |list, is_inside| {
        let first = (0..list.len()).find(|first| steps_under_lock(&list[*first..]) > 0)?;
        let span = first..first + steps_under_lock(&list[first..]);
        let body = &list[span.clone()];
        let store = &body[0].act.requests().first()?.block().text;

        // Other stores would join the transaction, an `unlock` would no longer end it, and it would leave an outer one.
        let is_own = |request: &Request| {
            matches!(request, Request::Operation(_)) || request.block().text == *store
        };
        let is_equivalent = !is_inside
            && count_locks(body) == all_locks
            && body.iter().flat_map(requests).all(is_own)
            && !body.iter().any(|step| matches!(step.act, Act::Unlock(_)));
        let transaction = Step::new(Act::Transaction(None, body.to_vec()));
        if !is_equivalent || ordered_locks(&transaction).is_none() {
            return None;
        }
        list.splice(span, [transaction]);
        Some(())
    })
}

/// The steps that lock the rows of a transaction in order; `None` if it does so already, or computes its keys.
fn ordered_locks(transaction: &Step) -> Option<Vec<Step>> {
    let Act::Transaction(_, body) = &transaction.act else { return None };
    let is_ordered = |first: &Step| {
        matches!(first.act, Act::If(Condition::Compare(..), ..)) && !requests(first).is_empty()
    };
    body.first().filter(|first| !is_ordered(first))?;

    let mut rows: Vec<&Row> = Vec::new();
    for row in requests(transaction).into_iter().filter_map(locked_row) {
        let variables =
            || row.key.iter().flat_map(|key| &key.variables).map(|(_, name)| &name.text);
        // No other request has such a row.
        if variables().any(|name| name == "request") || rows.iter().any(|seen| is_same(seen, row)) {
            continue;
        }
        variables().all(|name| ["key", "other", "value"].contains(&name.as_str())).then_some(())?;
        rows.push(row);
    }
    if rows.is_sorted_by(|one, next| one.block.text < next.block.text) {
        return None;
    }

    rows.sort_by(|one, other| one.block.text.cmp(&other.block.text));
    let of_store = |rows: &[&Row]| match *rows {
        [only] => Some(lock(only)),
        [one, other] => {
            let is_lower = Condition::Compare(key(one), Comparison::Less, key(other));
            let [lower, higher] = [[one, other], [other, one]].map(|rows| rows.map(lock).into());
            Some(Step::new(Act::If(is_lower, lower, higher)))
        }
        _ => None,
    };
    rows.chunk_by(|one, next| one.block.text == next.block.text).map(of_store).collect()
}

fn lock(row: &Row) -> Step {
    let requests = vec![Request::Lock { row: row.clone(), shared: false }];
    Step::new(Act::Call { into: None, requests, via: None, undo: None })
}

fn key(row: &Row) -> Expression {
    let own = || Expression { variables: vec![(false, Name::new("key"))], constant: 0 };
    row.key.clone().unwrap_or_else(own)
}
