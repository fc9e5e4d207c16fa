//! Lists the options of each step, and the steps that can be added.

use std::collections::BTreeMap;

use super::shape::{Shape, call_of, plain_requests};
use super::{address, effects, options, wording};
use crate::editor::{graph, sweeper};
use crate::flow::{
    Access, Choice, Control, EffectPromise, Fallback, Field, FieldTarget, Flow, FlowEdit, NewStep,
    StepField, StepId, StepOption,
};
use crate::quantity::{Span, delay_in_words};
use crate::text::print;
use crate::text::tree::{Act, Block, Isolation, Kind, Request, Tree, Verb, Write};
use crate::text::walk::committed;

const ACCESSES: [(Access, &str); 6] = [
    (Access::Read, "Read"),
    (Access::Lock, "Lock and read"),
    (Access::Change(Verb::Write), "Write"),
    (Access::Change(Verb::Insert), "Insert, and reject a duplicate"),
    (Access::Change(Verb::Add), "Add atomically"),
    (Access::Change(Verb::Delete), "Delete"),
];

/// The built-in keys. The empty one is the default.
const KEYS: [(&str, &str); 4] = [
    ("", "The request's key"),
    ("other", "A second key"),
    ("request", "A new row for each request"),
    ("0", "One row for all requests"),
];

/// Fills in the controls and offers of a flow.
pub fn complete(tree: &Tree, flow: &mut Flow) {
    let operations = &graph::operations(&mut tree.clone());
    let facts = &graph::facts(tree);

    for handler in &mut flow.handlers {
        let caller = &handler.end.operation;
        let waiting = graph::waiting_for(tree, (&caller.block, &caller.name));
        let can_be_called = |block: &&Block| {
            let name = block.name.text.as_str();
            let offered = &operations[name];
            let closes_cycle =
                !offered.is_empty() && offered.iter().all(|own| waiting.contains(&(name, own)));
            !block.kind.is_load() && name != caller.block && !closes_cycle
        };
        let callable: &Vec<&Block> = &tree.blocks.iter().filter(can_be_called).collect();
        handler.offers = offers(callable, &handler.end);

        for step in flow.steps.iter_mut().filter(|step| step.id.operation == *caller) {
            let Ok(shape) = address::step(tree, &step.id).map(Shape::of) else { continue };
            step.controls =
                Lister { tree, operations, facts, callable, id: &step.id, shape }.controls();
        }
    }
}

fn offers(callable: &[&Block], end: &StepId) -> Vec<Choice> {
    let mut offers = Vec::new();
    let mut offer = |label: &str, new| {
        offers.push(Choice {
            label: label.into(),
            is_chosen: false,
            edit: FlowEdit::AddStep(end.clone(), new),
        });
    };

    offer("Work", NewStep::Work);
    for block in callable {
        let name = &block.name.text;
        match block.kind {
            Kind::Store | Kind::Cache => {
                offer(&format!("Read {name}"), NewStep::Row(Access::Read, name.clone()));
                offer(
                    &format!("Write to {name}"),
                    NewStep::Row(Access::Change(Verb::Write), name.clone()),
                );
            }
            Kind::Broker => offer(&format!("Publish to {name}"), NewStep::Call(name.clone())),
            _ => offer(&format!("Call {name}"), NewStep::Call(name.clone())),
        }
        if block.kind == Kind::Cache {
            offer(&format!("Invalidate {name}"), NewStep::Invalidate(name.clone()));
        }
    }
    offer("Wait", NewStep::Wait);
    offer("Effect", NewStep::Effect);
    offer("Reject", NewStep::Reject);
    offers
}

/// A control with choices alone; `None` if there are none.
fn picked(name: &'static str, summary: Option<String>, choices: Vec<Choice>) -> Option<Control> {
    (!choices.is_empty()).then_some(Control { name, summary, field: None, choices })
}

/// Makes the controls of one step. Each method returns `None` if its option does not fit the step.
#[derive(Clone, Copy)]
struct Lister<'a> {
    tree: &'a Tree,
    operations: &'a BTreeMap<String, Vec<String>>,
    facts: &'a [&'a str],
    callable: &'a [&'a Block],
    id: &'a StepId,
    shape: Shape<'a>,
}

impl<'a> Lister<'a> {
    fn controls(self) -> Vec<Control> {
        let id = &self.id.inside(true);
        let fallback =
            self.shape.fallback().map(|step| Lister { id, shape: Shape::of(step), ..self });
        let controls = [
            self.time(),
            self.access(),
            self.operation(),
            self.key(),
            self.value(),
            self.lock(),
            self.check(),
            self.transaction(),
            self.cache(),
            self.outbox(),
            self.through_outbox(),
            self.sweeper(),
            self.sweep(),
            self.fallback(),
            fallback.and_then(Lister::operation).map(|control| Control {
                name: "Fallback's operation",
                summary: None,
                ..control
            }),
            self.effect("Effect", "effect"),
            fallback.and_then(|fallback| fallback.effect("Fallback's effect", "fallback's effect")),
            self.fan_out(),
            self.repeat(),
            self.parallel(),
            self.response(),
            self.condition(),
        ];
        controls.into_iter().flatten().collect()
    }

    fn request(self) -> Option<&'a Request> {
        self.shape.request(self.tree)
    }

    fn request_to(self, kind: Kind) -> Option<&'a Request> {
        self.request()
            .filter(|request| address::kind(self.tree, &request.block().text) == Some(kind))
    }

    fn store_write(self) -> Option<&'a Write> {
        let Request::Write(write) = self.request_to(Kind::Store)? else { return None };
        Some(write)
    }

    /// Whether the step makes requests and takes no lock, which would end with a `try` or `repeat` around it.
    fn can_be_wrapped(self) -> bool {
        !self.shape.requests().is_empty() && !self.shape.requests().iter().any(Request::is_lock)
    }

    fn blocks(self, kind: Kind) -> impl Iterator<Item = &'a String> {
        self.callable.iter().filter(move |block| block.kind == kind).map(|block| &block.name.text)
    }

    fn choice(self, label: &str, is_chosen: bool, option: StepOption) -> Choice {
        Choice { label: label.into(), is_chosen, edit: FlowEdit::Set(self.id.clone(), option) }
    }

    /// The choice of no block or one of a kind; empty if the design has none.
    fn block_choices(
        self,
        kind: Kind,
        current: Option<&String>,
        option: fn(Option<String>) -> StepOption,
    ) -> Vec<Choice> {
        let choice = |name: Option<&String>| {
            self.choice(name.map_or("None", |name| name), name == current, option(name.cloned()))
        };
        let none = self.blocks(kind).next().map(|_| None);
        none.into_iter().chain(self.blocks(kind).map(Some)).map(choice).collect()
    }

    /// A control with a field. In `summary`, the value replaces the `_`.
    fn typed(
        self,
        name: &'static str,
        field: StepField,
        value: Option<String>,
        summary: &str,
        example: &'static str,
    ) -> Control {
        let summary = value.as_ref().map(|value| summary.replacen('_', value, 1));
        let target = FieldTarget::Step(self.id.clone(), field);
        let field = Some(Field { value: value.unwrap_or_default(), example, target });
        Control { name, summary, field, choices: Vec::new() }
    }

    fn time(self) -> Option<Control> {
        let (Act::Work(time) | Act::Wait(time)) = &self.shape.core.act else { return None };
        Some(self.typed(
            "Time",
            StepField::Time,
            Some(time.to_string()),
            &delay_in_words(*time),
            "20ms",
        ))
    }

    fn access(self) -> Option<Control> {
        let request = self.request()?;
        let current = options::access(request)?;
        let can_lock = self.request_to(Kind::Store).is_some()
            && self.shape.otherwise.is_none()
            && self.shape.repeat.is_none();
        let possible =
            ACCESSES.into_iter().filter(|(access, _)| can_lock || *access != Access::Lock);
        let choices = possible.map(|(access, label)| {
            self.choice(label, access == current, StepOption::Access(access))
        });
        picked("Access", Some(wording::label(self.tree, request)), choices.collect())
    }

    fn operation(self) -> Option<Control> {
        let call = call_of(self.request()?)?;
        let name = Some(call.operation.text.clone());
        let control = match address::kind(self.tree, &call.block.text)? {
            Kind::Broker => self.typed("Event", StepField::Operation, name, "event: _", "placed"),
            _ => self.typed("Operation", StepField::Operation, name, "operation: _", "charge"),
        };
        let known = self.operations.get(&call.block.text)?;
        suggesting(control, known.iter().filter(|_| known.len() > 1).map(|name| (&**name, &**name)))
    }

    fn key(self) -> Option<Control> {
        let key = self.request()?.row()?.key.as_ref().map(print::expression);
        suggesting(self.typed("Key", StepField::Key, key, "key: _", "key"), KEYS)
    }

    fn value(self) -> Option<Control> {
        let Request::Write(write) = self.request()? else { return None };
        let value = write.value.as_ref().map(print::expression);
        (write.verb != Verb::Delete)
            .then(|| self.typed("Value", StepField::Value, value, "value: _", "1"))
    }

    fn lock(self) -> Option<Control> {
        let is_checked = self.store_write()?.if_unchanged;
        let is_locked = options::lock_before(self.tree, self.id).is_some();
        let summary =
            is_checked.then_some("only if unchanged").or(is_locked.then_some("row is locked"));
        let choices = vec![
            self.choice("Lock the row first", is_locked, StepOption::Locked(!is_locked)),
            self.choice(
                "Fail if the row has changed since it was read",
                is_checked,
                StepOption::IfUnchanged(!is_checked),
            ),
        ];
        picked("Lock", summary.map(String::from), choices)
    }

    fn check(self) -> Option<Control> {
        let (Act::Call { .. }, [Request::Read(..) | Request::Lock { .. }]) =
            (&self.shape.core.act, self.shape.requests())
        else {
            return None;
        };
        let choices = vec![
            self.choice(
                "Reject if the row is taken (not 0)",
                false,
                StepOption::RejectIfZero(false),
            ),
            self.choice("Reject if nothing is left (0)", false, StepOption::RejectIfZero(true)),
        ];
        picked("Check", None, choices)
    }

    fn transaction(self) -> Option<Control> {
        if let Act::Transaction(current, _) = self.shape.core.act {
            let word =
                |level: Option<Isolation>| level.map_or("default isolation", Isolation::word);
            let levels = [None].into_iter().chain(Isolation::ALL.iter().copied().map(Some));
            let choices = levels.map(|level| {
                self.choice(word(level), level == current, StepOption::Transaction(level))
            });
            let end = self.choice("no transaction", false, StepOption::NoTransaction);
            return picked("Isolation", Some(word(current).into()), choices.chain([end]).collect());
        }

        let label = format!(
            "One transaction for the steps on {}",
            self.request_to(Kind::Store)?.block().text
        );
        let groups = std::iter::successors(self.id.parent(), StepId::parent);
        let is_inside = groups
            .flat_map(|id| address::step(self.tree, &id))
            .any(|group| matches!(group.act, Act::Transaction(..)));
        picked("Transaction", None, vec![self.choice(&label, false, StepOption::Transaction(None))])
            .filter(|_| !is_inside)
    }

    fn cache(self) -> Option<Control> {
        let (cache, words) = match (&self.shape.core.act, self.request()?) {
            _ if self.request_to(Kind::Cache).or(self.request_to(Kind::Broker)).is_some() => {
                return None;
            }
            (_, Request::Write(write)) => (&write.through, "writes through"),
            (Act::Call { via, .. }, Request::Read(..) | Request::Operation(_)) => {
                (via, "cached in")
            }
            _ => return None,
        };
        let cache = cache.as_ref().map(|cache| &cache.text);
        let summary = cache.map(|cache| format!("{words} {cache}"));
        picked("Cache", summary, self.block_choices(Kind::Cache, cache, StepOption::Cache))
    }

    fn outbox(self) -> Option<Control> {
        let broker = self.store_write()?.publish.as_ref().map(|event| &event.block.text);
        let summary = broker.map(|broker| format!("outbox to {broker}"));
        picked("Outbox", summary, self.block_choices(Kind::Broker, broker, StepOption::Outbox))
    }

    fn through_outbox(self) -> Option<Control> {
        self.request_to(Kind::Broker)?;
        let [_] = plain_requests(address::step(self.tree, self.id).ok()?)? else { return None };
        let written = self
            .blocks(Kind::Store)
            .filter(|store| options::outbox_write(self.tree, self.id, store).is_some());
        let choices = written.map(|store| {
            self.choice(
                &format!("Through the outbox of {store}"),
                false,
                StepOption::ThroughOutbox(store.clone()),
            )
        });
        picked("Outbox", Some("no outbox".into()), choices.collect())
    }

    fn sweeper(self) -> Option<Control> {
        let store = &self.store_write()?.row.block.text;
        let first =
            sweeper::beginning(address::list(self.tree, &self.id.operation.start()), store)?;
        if first != self.id.within.first().map_or(self.id.index, |body| body.step) {
            return None;
        }
        let label = "Add a job that completes the requests that stop after this write";
        picked("Sweeper", None, vec![self.choice(label, false, StepOption::Sweeper)])
    }

    fn sweep(self) -> Option<Control> {
        let Act::Sweep(sweep, _) = &self.shape.core.act else { return None };
        let age = Some(Span(sweep.age).to_string());
        let mut control = self.typed("Sweep", StepField::Time, age, "older than _", "2s");
        let facts = graph::distinct(committed(self.tree.all_steps(), &sweep.store.text));
        for fact in facts.into_iter().filter(|fact| *fact != sweep.begun.text) {
            let is_on = sweep.finished.iter().any(|known| known.text == fact);
            let option = StepOption::FinishedBy(fact.into(), !is_on);
            control.choices.push(self.choice(&format!("Finished once {fact}"), is_on, option));
        }
        Some(control)
    }

    fn fallback(self) -> Option<Control> {
        let Act::Call { requests, .. } = &self.shape.core.act else { return None };
        let current = options::fallback(self.tree, self.id, self.shape);
        let summary = match (&current, self.shape.fallback()) {
            (Fallback::Fail, _) if !self.can_be_wrapped() => return None,
            (Fallback::Fail, _) => None,
            (Fallback::Call(_), Some(step)) => Some(wording::action(self.tree, Shape::of(step))),
            _ => Some("carry on".into()),
        };

        let choice = |label: &str, fallback| {
            self.choice(label, fallback == current, StepOption::Fallback(fallback))
        };
        let mut choices =
            vec![choice("Fail the request", Fallback::Fail), choice("Carry on", Fallback::Skip)];
        for Block { name, .. } in
            self.callable.iter().filter(|block| block.name.text != requests[0].block().text)
        {
            choices.push(choice(&format!("Call {}", name.text), Fallback::Call(name.text.clone())));
        }
        picked("Fallback", summary.map(|action| format!("if it fails: {action}")), choices)
    }

    fn effect(self, name: &'static str, noun: &str) -> Option<Control> {
        effects::place(self.tree, self.id)?;
        let effect = effects::name(self.tree, self.id);
        let mut control =
            self.typed(name, StepField::Effect, effect.clone(), &format!("{noun}: _"), "charged");
        let Some(effect) = effect else {
            return suggesting(control, self.facts.iter().map(|fact| (*fact, *fact)));
        };

        let causes = self.facts.iter().filter(|fact| **fact != effect);
        let follows = causes
            .map(|cause| (format!("follows {cause}"), EffectPromise::Follows(cause.to_string())));
        for (words, promise) in
            [("at most once".into(), EffectPromise::AtMostOnce)].into_iter().chain(follows)
        {
            let is_made = effects::find_promise(self.tree, &effect, &promise).is_some();
            control.summary.as_mut()?.extend(is_made.then(|| format!(", {words}")));
            control.choices.push(self.choice(
                &format!("Promise: {words}"),
                is_made,
                StepOption::Promise(promise, !is_made),
            ));
        }
        Some(control)
    }

    fn fan_out(self) -> Option<Control> {
        let Act::Call { into: None, requests, via: None, .. } = &self.shape.core.act else {
            return None;
        };
        self.request().filter(|_| self.can_be_wrapped())?;
        let copies = (requests.len() > 1).then(|| requests.len().to_string());
        Some(self.typed("Fan-out", StepField::FanOut, copies, "_ in parallel", "10"))
    }

    fn repeat(self) -> Option<Control> {
        let times = if let Act::Repeat(times, _) = self.shape.core.act {
            Some(times)
        } else {
            self.shape.repeat
        };
        let times = times.map(|times| times.to_string());
        (times.is_some() || self.can_be_wrapped())
            .then(|| self.typed("Repeat", StepField::Repeat, times, "_ in a row", "10"))
    }

    fn parallel(self) -> Option<Control> {
        plain_requests(address::step(self.tree, self.id).ok()?)?;
        let is_joined = self.request().is_none();
        let join = options::joined(self.tree, self.id).map(|_| {
            self.choice("At the same time as the step before", false, StepOption::Parallel(true))
        });
        let split = is_joined
            .then(|| self.choice("One after the other", false, StepOption::Parallel(false)));
        picked(
            "Parallel",
            is_joined.then(|| "in parallel".into()),
            join.into_iter().chain(split).collect(),
        )
    }

    fn response(self) -> Option<Control> {
        let is_sent = matches!(self.shape.core.act, Act::Send(_));
        let choices = vec![
            self.choice("Wait for the response", !is_sent, StepOption::Awaited(true)),
            self.choice("Do not wait", is_sent, StepOption::Awaited(false)),
        ];
        picked("Response", is_sent.then(|| "does not wait".into()), choices)
            .filter(|_| self.can_be_wrapped() && options::can_be_sent(self.shape))
    }

    fn condition(self) -> Option<Control> {
        let condition = match &self.shape.core.act {
            Act::If(condition, ..) => Some(condition),
            _ if self.shape.is_group() => return None,
            _ => self.shape.core.guard.as_ref(),
        };
        Some(self.typed(
            "Condition",
            StepField::Condition,
            condition.map(print::condition),
            "_",
            "5%",
        ))
    }
}

/// Offers texts for the field of a control, each with its label.
fn suggesting<'a>(
    mut control: Control,
    texts: impl IntoIterator<Item = (&'a str, &'a str)>,
) -> Option<Control> {
    let field = control.field.as_ref()?;
    for (text, label) in texts {
        control.choices.push(Choice {
            label: label.into(),
            is_chosen: text == field.value,
            edit: field.edit(text),
        });
    }
    Some(control)
}
