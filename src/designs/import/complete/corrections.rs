//! Applies the user's corrections of arrows, and lists the arrows of a design so that they can be corrected.

use super::account::{Account, Dropped};
use super::kinds::named;
use crate::connection::{ArrowKind, Connection};
use crate::graph::{Act, Arrow, Call, Correction, Graph, Meaning, Operation, Step, fails};
use crate::kind::{Basis, Kind};
use crate::names::one_line;
use crate::previous;
use crate::print::MAX_COMMENT;

const STATED: &str = "you say so";

/// Finds the components that the corrections name.
pub fn resolve(
    graph: &mut Graph,
    earlier: &[Connection],
    corrections: &[Connection],
) -> Result<(), String> {
    for correction in earlier {
        if add(graph, correction, true).is_err() {
            let name = format!("{} → {}", correction.from, correction.to);
            graph.remark(previous::dropped(&name, "the files no longer have both ends"));
        }
    }
    corrections.iter().try_for_each(|correction| add(graph, correction, false))
}

fn add(graph: &mut Graph, correction: &Connection, is_earlier: bool) -> Result<(), String> {
    let ends = named(graph, &correction.to)?;
    for from in named(graph, &correction.from)? {
        let each =
            ends.iter().map(|to| Correction { from, to: *to, kind: correction.kind, is_earlier });
        graph.corrections.extend(each);
    }
    Ok(())
}

/// Why an arrow between two kinds cannot be of a kind, if that is so.
fn obstacle(from: Kind, to: Kind, kind: ArrowKind) -> Option<&'static str> {
    match kind {
        ArrowKind::Omitted => None,
        _ if from.is_passive() => Some("stores, caches and brokers only respond"),
        _ if to == Kind::Load => Some("a load is not called"),
        ArrowKind::Consumes if to != Kind::Broker => Some("only a broker has events"),
        ArrowKind::Consumes if !from.is_service() => Some("only services consume events"),
        ArrowKind::Async if to.is_passive() => {
            Some("an import does that only for calls of services; write `send` in the design")
        }
        _ => None,
    }
}

/// Applies the corrections to arrows and steps. Of those for one pair the last counts, except that a service can both
/// publish to a broker and consume from it.
pub fn apply(graph: &mut Graph, account: &mut Account) -> Result<(), String> {
    let mut counted: Vec<Correction> = Vec::new();
    for Correction { from, to, kind, is_earlier } in std::mem::take(&mut graph.corrections) {
        let [from, to] = [from, to].map(|end| graph.components[end].part_of.unwrap_or(end));
        let name = format!("{} → {}", graph.components[from].name, graph.components[to].name);
        if !graph.is_block(from) || !graph.is_block(to) {
            if kind != ArrowKind::Omitted {
                graph.remark(format!(
                    "The correction of {name} has no effect, because one end is left out"
                ));
            }
            continue;
        }
        let itself = (from == to).then_some("a block cannot call itself");
        if let Some(reason) = itself.or(obstacle(graph.kind(from), graph.kind(to), kind)) {
            if is_earlier {
                graph.remark(previous::dropped(&name, reason));
                continue;
            }
            return Err(format!("The arrow {name} cannot be “{}”, because {reason}", kind.word()));
        }

        counted.retain(|earlier| {
            let kinds = [earlier.kind, kind];
            let is_other_way = !kinds.contains(&ArrowKind::Omitted)
                && (earlier.kind == ArrowKind::Consumes) != (kind == ArrowKind::Consumes);
            (earlier.from, earlier.to) != (from, to) || is_other_way
        });
        counted.push(Correction { from, to, kind, is_earlier });
    }

    for correction in &counted {
        let is_pair =
            |other: &&Correction| (other.from, other.to) == (correction.from, correction.to);
        if counted.iter().filter(is_pair).count() == 1 {
            remove_others(graph, correction);
        }
        match correction.kind {
            ArrowKind::Omitted => account.explain(correction.from, correction.to, STATED),
            _ => set(graph, correction),
        }
        // What the user says about either call overrules the guess that one stands by for the other.
        for arrow in graph.arrows.iter_mut().filter(|arrow| arrow.from == correction.from) {
            let is_corrected = arrow.to == correction.to;
            arrow.standby_for.retain(|active| !is_corrected && *active != correction.to);
        }
    }
    graph.corrections = counted;
    Ok(())
}

/// Removes the calls or the subscriptions that a correction contradicts.
fn remove_others(graph: &mut Graph, &Correction { from, to, kind, .. }: &Correction) {
    let keeps_events = kind == ArrowKind::Consumes;
    let keeps_calls = !keeps_events && kind != ArrowKind::Omitted;
    graph.arrows.retain(|arrow| {
        let is_kept = if arrow.meaning == Meaning::Consumes { keeps_events } else { keeps_calls };
        (arrow.from, arrow.to) != (from, to) || is_kept
    });

    for operation in &mut graph.components[from].operations {
        operation.event = operation.event.filter(|event| event.component != to || keeps_events);
        operation.retain_calls(|call| {
            call.via = call.via.filter(|cache| *cache != to || keeps_calls);
            call.target.component != to || keeps_calls
        });
    }
}

/// Gives the arrows and the steps of a pair their kind. There is at least one arrow afterwards.
fn set(graph: &mut Graph, &Correction { from, to, kind, .. }: &Correction) {
    let meaning = match kind {
        ArrowKind::Consumes => Meaning::Consumes,
        ArrowKind::Async => Meaning::Sends,
        _ => Meaning::Uses,
    };
    let is_meant = |arrow: &Arrow| {
        (arrow.from, arrow.to) == (from, to)
            && (arrow.meaning == Meaning::Consumes) == (meaning == Meaning::Consumes)
    };
    if !graph.arrows.iter().any(is_meant) {
        graph.connect(Arrow::new(from, to, meaning));
    }
    for arrow in graph.arrows.iter_mut().filter(|arrow| is_meant(arrow)) {
        (arrow.meaning, arrow.is_optional) = (meaning, kind == ArrowKind::Optional);
        arrow.why.clear();
        if kind == ArrowKind::Async {
            (arrow.choice, arrow.check) = (None, None);
        }
    }

    if kind != ArrowKind::Consumes {
        graph.components[from]
            .operations
            .iter_mut()
            .for_each(|operation| set_steps(&mut operation.steps, to, kind));
    }
}

/// Takes the calls of a component out of the steps that treat them otherwise, and gives each a step of its own.
fn set_steps(steps: &mut Vec<Step>, to: usize, kind: ArrowKind) {
    let is_async = kind == ArrowKind::Async;
    for mut step in std::mem::take(steps) {
        if !step.bodies().is_empty() && step.uses(to) {
            let is_optional = std::mem::take(&mut step.is_optional);
            for body in step.bodies_mut() {
                body.iter_mut().for_each(|inner| inner.is_optional |= is_optional);
                set_steps(body, to, kind);
            }
        }
        if let Act::Try { body, handler, on_success } = &step.act
            && kind == ArrowKind::Required
            && !fails(handler)
            && body.iter().any(|inner| inner.uses(to))
        {
            step.act = Act::Choose(vec![(1, [&body[..], on_success].concat())]);
        }

        let is_right = matches!(step.act, Act::Send(_)) == is_async
            && !(step.is_optional && kind == ArrowKind::Required);
        let (moved, kept): (Vec<Call>, Vec<Call>) =
            step.own_calls().iter().partition(|call| !is_right && call.target.component == to);
        for &call in &moved {
            let act = if is_async { Act::Send(call) } else { Act::Call(vec![call]) };
            steps.push(Step { share: step.share, times: step.times, ..act.into() });
        }
        if moved.is_empty() {
            steps.push(step);
        } else if !kept.is_empty() {
            steps.push(Step { act: Act::Call(kept), ..step });
        }
    }
}

/// The arrows of a finished design, and then those of the source that it lacks.
pub fn list(graph: &Graph, dropped: &[Dropped]) -> Vec<Connection> {
    let mut all: Vec<Connection> = Vec::new();
    for from in graph.blocks() {
        let component = &graph.components[from];
        if component.is_added || component.guess.kind.is_passive() {
            continue;
        }

        let mut own: Vec<Connection> = Vec::new();
        for (to, kind, why) in
            component.operations.iter().flat_map(|operation| uses(graph, from, operation))
        {
            let new = connection(graph, from, to, kind, why);
            let is_same = |known: &&mut Connection| {
                known.to == new.to
                    && (known.kind == ArrowKind::Consumes) == (kind == ArrowKind::Consumes)
            };
            match own.iter_mut().find(is_same) {
                // One call that must succeed is enough to make the other required.
                Some(known) if kind == ArrowKind::Required && known.kind != kind => *known = new,
                Some(_) => {}
                None => own.push(new),
            }
        }
        all.append(&mut own);
    }

    for &Dropped { from, to, reason } in dropped {
        // Correcting the arrow of a link brings its end back.
        let end = &graph.components[to].guess;
        if end.kind == Kind::Omitted && end.basis != Basis::Link {
            continue;
        }

        let new = connection(graph, from, to, ArrowKind::Omitted, reason);
        if new.choices.len() > 1
            && all.iter().all(|known| (&known.from, &known.to) != (&new.from, &new.to))
        {
            all.push(new);
        }
    }
    all
}

/// Each component that an operation uses, how, and why.
fn uses<'a>(
    graph: &Graph,
    from: usize,
    operation: &'a Operation,
) -> Vec<(usize, ArrowKind, &'a str)> {
    let mut uses = Vec::new();
    let shown = if operation.is_measured { "the trace shows it" } else { "a file shows it" };
    let reason = |why: &'a str, default: &'a str| if why.is_empty() { default } else { why };
    uses.extend(
        operation
            .event
            .map(|event| (event.component, ArrowKind::Consumes, reason(&operation.why, shown))),
    );

    for outer in &operation.steps {
        let steps = outer.all().into_iter();
        for (step, call) in
            steps.flat_map(|step| step.own_calls().iter().map(move |call| (step, call)))
        {
            let to = call.target.component;
            let (kind, why) = match step.act {
                Act::Send(_) => (ArrowKind::Async, reason(&step.why, shown)),
                _ if graph.is_optional(from, to) => {
                    (ArrowKind::Optional, "its dependency has required: false")
                }
                _ if outer.recovers_from(to) => (ArrowKind::Optional, "it has a fallback"),
                _ if step.is_optional || outer.is_optional => {
                    (ArrowKind::Optional, reason(&outer.why, shown))
                }
                _ => (ArrowKind::Required, "no file says that it can do without it"),
            };
            uses.extend(call.via.map(|cache| {
                (cache, ArrowKind::Optional, "it is taken for a cache, whose failure is a miss")
            }));
            uses.push((to, kind, why));
        }
    }
    uses
}

fn connection(graph: &Graph, from: usize, to: usize, kind: ArrowKind, why: &str) -> Connection {
    let is_allowed = |kind: &ArrowKind| obstacle(graph.kind(from), graph.kind(to), *kind).is_none();
    Connection {
        why: one_line(if graph.is_corrected(from, to, kind) { STATED } else { why }, MAX_COMMENT),
        choices: ArrowKind::ALL.iter().copied().filter(is_allowed).collect(),
        ..Connection::new(&graph.components[from].name, &graph.components[to].name, kind)
    }
}
