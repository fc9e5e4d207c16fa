//! Makes the calls of an edge required, optional or asynchronous.
//!
//! | mode | written as | also read from |
//! |---|---|---|
//! | required | a plain call | |
//! | optional | `fallback` on the edge | `try`, `via`, `through` |
//! | async | `send` | |
//!
//! A change that would lose something, such as the steps of an `else`, is rejected.

use std::mem::take;

use pattern::editor::{Part, SettingKind, SettingSpec};
use run::syntax::unknown_name_error;

use super::operations::call;
use super::{Done, derived, find, forms};
use crate::keys::key_name;
pub use crate::text::calls::{CallMode, mode};
use crate::text::tree::{Act, Name, Request, Row, Step, Tree};
use crate::text::walk::flatten;

/// The mode in the form of an edge.
pub static CALL: SettingSpec = SettingSpec {
    key: derived::CALL,
    default: "required",
    kind: SettingKind::Choice(CallMode::WORDS),
    help: "Whether the caller fails with this call, goes on without it, or does not wait for it.",
};

/// The mode with this word. An empty text is the default.
pub fn parse(word: &str) -> Done<CallMode> {
    let found = CallMode::ALL.iter().find(|mode| word.is_empty() || mode.word() == word);
    let unknown = || unknown_name_error("kind of call", word, CallMode::WORDS.iter().copied());
    found.copied().ok_or_else(unknown)
}

/// Gives the calls from a block to another a mode. After an error, the tree has to be discarded.
pub fn set(tree: &mut Tree, from: &str, to: &str, wanted: CallMode) -> Done {
    let current = mode(tree, from, to).ok_or_else(|| format!("{from} does not call {to}"))?;
    if current == wanted {
        return Ok(());
    }

    let edge = Part::Edge(from.into(), to.into());
    forms::settings_of(tree, &edge)?.remove(key_name::FALLBACK);
    let rewrite = |tree: &mut Tree, rule: Rule| {
        let caller = find(tree, from)?;
        let operations = tree.blocks[caller].operations.iter_mut();
        operations.for_each(|operation| apply(rule, &mut operation.steps, to));
        Done::Ok(mode(tree, from, to) == Some(wanted))
    };

    // Each rule is applied only if those before it were not enough.
    let is_done = match wanted {
        CallMode::Required => {
            rewrite(tree, await_sends)?
                || rewrite(tree, unwrap_tries)?
                || rewrite(tree, add_lookups)?
        }
        CallMode::Optional => {
            rewrite(tree, await_sends)? || rewrite(tree, remove_lookups)? || {
                forms::assign(forms::settings_of(tree, &edge)?, key_name::FALLBACK, "on")?;
                mode(tree, from, to) == Some(wanted)
            }
        }
        CallMode::Async => rewrite(tree, unwrap_tries)? || rewrite(tree, send_calls)?,
    };

    is_done.ok_or_else(|| match wanted {
        CallMode::Required => format!("{from} handles a failure of {to} in its steps: edit those"),
        CallMode::Optional => format!("{from} needs {to} for a transaction or a lease"),
        CallMode::Async => format!("{from} needs the response of {to}, so it has to wait"),
    })
}

/// Rewrites a list of steps for the calls to a block.
type Rule = fn(&mut Vec<Step>, &str);

/// Applies a rule at all depths.
fn apply(rule: Rule, steps: &mut Vec<Step>, callee: &str) {
    for body in steps.iter_mut().flat_map(|step| step.act.bodies_mut()) {
        apply(rule, body, callee);
    }
    rule(steps, callee);
}

#[allow(clippy::ptr_arg, reason = "it is a Rule")]
fn await_sends(steps: &mut Vec<Step>, callee: &str) {
    for step in steps {
        if let Act::Send(request) = &step.act
            && request.block().text == callee
        {
            step.act = call(request.clone(), None).act;
        }
    }
}

/// Removes each `try` that only skips failures of the callee.
fn unwrap_tries(steps: &mut Vec<Step>, callee: &str) {
    let only_calls_it = |body: &[Step]| {
        let mut requests =
            flatten(body).into_iter().flat_map(|step| step.act.requests()).peekable();
        requests.peek().is_some() && requests.all(|request| request.block().text == callee)
    };
    for mut step in take(steps) {
        match &mut step.act {
            Act::Try(body, otherwise)
                if only_calls_it(body)
                    && otherwise.iter().all(|step| matches!(step.act, Act::Skip)) =>
            {
                body[0].comments.append(step.comments);
                steps.append(body);
            }
            _ => steps.push(step),
        }
    }
}

fn is_via(step: &Step, cache: &str) -> bool {
    matches!(&step.act, Act::Call { via: Some(via), .. } if via.text == cache)
}

/// A call `via` a cache goes on without it, so a cache that is required gets a read of its own.
fn add_lookups(steps: &mut Vec<Step>, cache: &str) {
    if let Some(index) = steps.iter().position(|step| is_via(step, cache)) {
        let read = Request::Read(Row { block: Name::new(cache), key: None }, None);
        let guard = steps[index].guard.clone();
        steps.insert(index, Step { guard, ..call(read, None) });
    }
}

/// Undoes [`add_lookups`].
fn remove_lookups(steps: &mut Vec<Step>, cache: &str) {
    let is_lookup = |step: &Step| match &step.act {
        Act::Call { into: None, requests, via: None, undo: None } => {
            matches!(&requests[..], [Request::Read(row, None)] if row.block.text == cache)
        }
        _ => false,
    };
    if let Some(index) =
        steps.windows(2).position(|pair| is_lookup(&pair[0]) && is_via(&pair[1], cache))
    {
        let lookup = steps.remove(index);
        steps[index].comments.append(lookup.comments);
    }
}

/// Sends the requests whose responses nothing uses. Those that ran beside them are still awaited.
fn send_calls(steps: &mut Vec<Step>, callee: &str) {
    for mut step in take(steps) {
        let Act::Call { into: None, requests, via: None, undo: None } = &mut step.act else {
            steps.push(step);
            continue;
        };
        let sent = requests.extract_if(.., |request| request.block().text == callee);
        let mut parts: Vec<Step> = sent.map(|request| Step::new(Act::Send(request))).collect();
        if !requests.is_empty() {
            parts.push(Step::new(step.act));
        }

        match step.guard {
            // A chance is drawn once for all of them.
            Some(guard) if parts.len() > 1 => {
                parts = vec![Step::new(Act::If(guard, parts, Vec::new()))]
            }
            guard => parts[0].guard = guard,
        }
        parts[0].comments = step.comments;
        steps.append(&mut parts);
    }
}
