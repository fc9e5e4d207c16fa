//! Completions that also declare what a step uses: a block below the last one, or an operation of a service.

use pattern::assist::Completion;

use super::complete::Completer;
use super::outline::{INDENT, last_line};
use crate::text::check_name;
use crate::text::tree::Kind;

/// The operation of a call that names none.
const OPERATION: &str = "ask";

/// Offers each kind of block for a new name.
pub fn any(it: &mut Completer) {
    let name = it.typed;
    block(it, Kind::Service, &format!("{name}.{OPERATION}"));
    block(it, Kind::Store, &format!("write {name}"));
    block(it, Kind::External, &format!("{name}.{OPERATION}"));
    block(it, Kind::Cache, &format!("read {name}"));
    block(it, Kind::Broker, &format!("publish {name}.sent"));
}

/// Offers to declare the block or the operation of a call such as `pay.charge`.
pub fn call(it: &mut Completer) {
    let typed = it.typed;
    let Some((name, operation)) = typed.split_once('.').filter(|it| check_name(it.1).is_ok())
    else {
        return;
    };
    block(it, Kind::Service, typed);
    block(it, Kind::External, typed);
    if it.owner().is_some_and(|line| line.word(1) == name) {
        return;
    }
    let service = it.tree.blocks.iter().find(|it| it.name.text == name && it.kind == Kind::Service);
    if let Some(service) =
        service.filter(|it| it.operations.iter().all(|it| it.name.text != operation))
    {
        let end = last_line(&it.lines, service.name.position.line).end();
        let label = format!("Add {operation} to {name}");
        insert(it, label, typed, (end, &new_operation(operation)), true);
    }
}

/// Offers to declare the broker of an event.
pub fn event(it: &mut Completer) {
    let typed = it.typed;
    match typed.split_once('.') {
        None => block(it, Kind::Broker, &format!("{typed}.sent")),
        Some((_, event)) if check_name(event).is_ok() => block(it, Kind::Broker, typed),
        Some(_) => {}
    }
}

/// Offers to declare a store or a cache.
pub fn row(it: &mut Completer, kinds: &[Kind]) {
    let typed = it.typed;
    kinds.iter().filter(|_| !typed.contains('.')).for_each(|kind| block(it, *kind, typed));
}

fn new_operation(name: &str) -> String {
    format!("\n{INDENT}on {name}: work 5ms")
}

/// Offers to write a step, and to declare the block that is typed, unless it exists.
fn block(it: &mut Completer, kind: Kind, step: &str) {
    let name = it.typed.split('.').next().unwrap_or_default();
    if check_name(name).is_err() || it.tree.blocks.iter().any(|it| it.name.text == name) {
        return;
    }
    let Some(last) = it.lines.iter().rposition(|line| line.kind().is_some()) else { return };
    let rest = match kind {
        Kind::Service => new_operation(step.rsplit('.').next().unwrap_or(OPERATION)),
        Kind::External => " latency=50ms~".into(),
        _ => String::new(),
    };
    let statement = format!("{} {name}", kind.keyword());
    let end = last_line(&it.lines, last).end();
    insert(
        it,
        format!("Declare {statement}"),
        step,
        (end, &format!("\n{statement}{rest}")),
        kind == Kind::Service,
    );
}

/// Offers to write a step, and some lines at a position. The cursor `moves` to their end, or stays after the step.
fn insert(it: &mut Completer, label: String, step: &str, (at, lines): (usize, &str), moves: bool) {
    // The rest of a word after the cursor is no part of what would be declared.
    if it.end > it.at {
        return;
    }
    let step = format!("{}{step}", it.lead);
    let (range, text, cursor) = if at >= it.end {
        let text = format!("{step}{}{lines}", &it.text[it.end..at]);
        let cursor = it.start + if moves { text.len() } else { step.len() };
        (it.start..at, text, cursor)
    } else if let Some(between) = it.text.get(at..it.start) {
        (at..it.end, format!("{lines}{between}{step}"), at + lines.len())
    } else {
        return;
    };
    let help = format!(
        "Writes “{}”, and adds “{}”.",
        step.trim(),
        lines.split_whitespace().collect::<Vec<_>>().join(" ")
    );
    it.found.push(Completion {
        label,
        help,
        range,
        text,
        selection: cursor..cursor,
        ..Completion::default()
    });
}
