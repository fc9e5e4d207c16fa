//! Draws designs with the controls that their flows offer.

use std::collections::BTreeSet;

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};

use super::{address, block_controls, edit, editable_flow, flows};
use crate::editor::tests::{BANK, BLANK};
use crate::editor::{graph, read};
use crate::flow::{
    Control, FieldTarget, Flow, FlowEdit, FlowStep, RequestId, StepField, StepId, StepOption,
};
use crate::text::print;
use crate::text::tree::{Step, Tree};
use crate::text::walk::flatten;

/// A design with a chosen request.
struct Canvas {
    text: String,
    request: RequestId,
}

impl Canvas {
    fn of(text: &str) -> Canvas {
        Canvas { text: text.into(), request: RequestId { load: "users".into(), index: 0 } }
    }

    fn blank(request: &str) -> Canvas {
        let mut canvas = Canvas::of(BLANK);
        canvas.apply(FlowEdit::RenameRequest(canvas.request.clone(), request.into()));
        canvas
    }

    fn lines(&self) -> Vec<&str> {
        self.text.lines().collect()
    }

    fn flow(&self) -> Flow {
        editable_flow(&self.lines(), &self.request).unwrap()
    }

    fn apply(&mut self, change: FlowEdit) {
        let lines = edit(&self.lines(), &change);
        self.text =
            lines.unwrap_or_else(|error| panic!("{change:?}: {error}\n{}", self.text)).join("\n");
    }

    fn add(&mut self, statement: &str, caller: Option<&str>) {
        let request = Some(self.request.clone());
        self.apply(FlowEdit::AddBlock {
            statement: statement.into(),
            caller: caller.map(String::from),
            request,
        });
    }

    fn step(&self, title: &str) -> Option<FlowStep> {
        self.flow().steps.into_iter().find(|step| step.title.starts_with(title))
    }

    /// The edit for picking or typing a text in a control of a step or a block.
    fn gesture(&self, owner: &str, name: &str, text: &str) -> FlowEdit {
        let controls = self
            .step(owner)
            .map_or_else(|| block_controls(&self.lines(), owner), |step| step.controls);
        let control = controls.into_iter().find(|control| control.name == name);
        let control = control.unwrap_or_else(|| panic!("{owner} lacks {name}\n{}", self.text));
        let choice = control
            .choices
            .into_iter()
            .find(|choice| !text.is_empty() && choice.label.starts_with(text));
        choice.map_or_else(|| control.field.expect(text).edit(text), |choice| choice.edit)
    }

    fn set(&mut self, owner: &str, name: &str, text: &str) {
        self.apply(self.gesture(owner, name, text));
    }

    #[track_caller]
    fn has(&self, part: &str) {
        assert!(self.text.contains(part), "{}", self.text);
    }
}

fn booking() -> Canvas {
    let mut canvas = Canvas::blank("browse");
    canvas.add("cache map", None);
    canvas.add("store seats", None);
    canvas.apply(FlowEdit::AddRequest { load: "users".into(), name: "buy".into() });
    canvas.request.index = 1;
    canvas.apply(FlowEdit::WeighRequest(canvas.request.clone(), "20".into()));
    canvas.set("Work", "Time", "20");

    let request = Some(canvas.request.clone());
    canvas.apply(FlowEdit::Connect { from: "api".into(), to: "seats".into(), request });
    canvas.set("Write", "Lock", "Lock the row");
    canvas.set("Lock", "Check", "Reject if the row is taken");
    canvas.set("Write", "Value", "1");
    canvas.set("Write", "Transaction", "One");

    canvas.add("external cards", None);
    canvas.set("Call cards", "Operation", "charge");
    canvas.set("Call cards", "Effect", "charged");
    canvas.set("Call cards", "Effect", "Promise: at most once");
    canvas
}

fn payments() -> Canvas {
    let mut canvas = Canvas::blank("pay");
    canvas.add("store ledger", None);
    canvas.set("Write", "Key", "A new row");
    canvas.set("Write", "Effect", "paid");
    canvas.add("broker events", None);
    canvas.add("service hooks", Some("events"));
    canvas.set("Publish", "Event", "settled");
    canvas.set("Publish", "Outbox", "Through the outbox of ledger");
    canvas.add("external merchant", Some("hooks"));
    canvas.set("Call merchant", "Effect", "notified");
    canvas.set("Call merchant", "Effect", "Promise: follows paid");
    canvas
}

fn gateway() -> Canvas {
    let mut canvas = Canvas::blank("complete");
    canvas.add("external first", None);
    canvas.add("external second", None);
    canvas.set("first", "Rate limit", "50");
    canvas.set("Call first", "Fallback", "Call second");
    canvas.set("Call first", "Fan-out", "2");
    canvas.set("api", "Regions", "east");
    canvas
}

#[test]
fn ticket_booking_is_drawn() {
    let canvas = booking();
    canvas.has(
        "
    80%: api.browse
    20%: api.buy
service api
  on browse: work 5ms; read seats via map
  on buy:
    work 20ms
    transaction:
      row = lock seats
      reject if row != 0
      write seats 1
    cards.charge
",
    );
    canvas.has("external cards latency=50ms~\n  on charge: fact charged\n");
    canvas.has("promise charged at most once");

    let numbers: Vec<usize> =
        canvas.flow().steps.iter().map(|step| step.number.unwrap_or(0)).collect();
    assert_eq!(numbers, [0, 1, 0, 2, 3, 4, 5, 0]);
    assert!(!canvas.flow().reaches("map"));
}

#[test]
fn payments_with_an_outbox_and_webhooks_are_drawn() {
    let mut canvas = payments();
    canvas.has("on pay: work 5ms; write ledger[request] fact paid publish events.settled\n");
    canvas.has("on events.settled: work 5ms; merchant.ask\n");
    canvas.has("promise paid => notified within 5s");

    canvas.set("Write", "Effect", "booked");
    canvas.has("promise booked => notified");
    canvas.set("Call merchant", "Effect", "");
    assert!(!canvas.text.contains("notified"));
}

#[test]
fn a_gateway_with_a_limited_provider_and_a_fallback_is_drawn() {
    let canvas = gateway();
    canvas.has(
        "    try first.ask & first.ask else second.ask\nexternal first latency=50ms~ limit=50/s",
    );
    canvas.has("service api replicas=2 region=main,east");
    assert_eq!(canvas.step("Call first").unwrap().hops[1].label, "if first fails");
}

#[test]
fn a_promise_that_something_must_happen_creates_its_effects() {
    let mut canvas = Canvas::blank("upload");
    canvas.add("broker jobs", None);
    canvas.add("service worker", Some("jobs"));
    let offer = |canvas: &Canvas| flows(&canvas.lines())[0].handlers[2].promise.clone().unwrap();
    canvas.apply(offer(&canvas).edit);
    canvas.has("publish jobs.sent; fact accepted\n");
    canvas.has("on jobs.sent: work 5ms; fact done\n");
    canvas.has("promise accepted => done within 5s");
    assert!(offer(&canvas).is_chosen);

    let mut canvas = Canvas::blank("order");
    canvas.add("store orders", None);
    canvas.add("external mail", None);
    for is_made in [true, false, true] {
        canvas.apply(canvas.step("Call mail").unwrap().promise.unwrap().edit);
        canvas.has("write orders fact stored; mail.ask\n");
        assert_eq!(canvas.text.contains("promise stored => done within"), is_made);
    }
}

#[test]
fn a_removed_request_gets_no_calls() {
    let mut canvas = booking();
    canvas.request.index = 0;
    canvas.apply(FlowEdit::RemoveRequest(canvas.request.clone()));
    assert!(!canvas.text.contains("browse"));

    let mut canvas = Canvas::of(&canvas.text.replace("  on buy", "  on old: work 1ms\n  on buy"));
    let caller = Some("api".into());
    canvas.apply(FlowEdit::AddBlock { statement: "external sms".into(), caller, request: None });
    assert!(canvas.flow().reaches("sms"));
}

#[test]
fn a_step_stays_while_its_result_is_used() {
    let canvas = booking();
    let removal = FlowEdit::RemoveStep(canvas.step("Lock").unwrap().id);
    assert!(edit(&canvas.lines(), &removal).unwrap_err().contains("A later step uses “row”"));
}

#[test]
fn a_hit_rate_sizes_the_cache() {
    let mut canvas = booking();
    canvas.set("map", "Hit rate", "80");
    canvas.has("cache map ttl=2500s size=800 warm");
    assert_eq!(
        block_controls(&canvas.lines(), "map")[0].summary.as_deref(),
        Some("sized for 80% hits: size 800, TTL 2500s, starts warm")
    );

    let change = canvas.gesture("map", "Hit rate", "95");
    for (load, reason) in [("1/s", "too few"), ("20/s keys=zipf(100)", "skewed")] {
        let canvas = Canvas::of(&canvas.text.replace("20/s", load));
        assert!(edit(&canvas.lines(), &change).unwrap_err().contains(reason));
    }
}

#[test]
fn copies_call_each_other_and_what_the_design_has() {
    let mut canvas = Canvas::of(BANK);
    canvas.apply(FlowEdit::Duplicate(vec!["api".into(), "rates".into()]));
    canvas.has("fee = rates-b.fee via prices");
    canvas.has("edge api-b -> rates-b check=1s probe=fee");
    canvas.apply(FlowEdit::RemoveBlocks(vec!["api-b".into(), "rates-b".into()]));
    assert_eq!(canvas.text, BANK);

    let source = payments().text.lines().map(String::from).collect();
    canvas.apply(FlowEdit::Paste { source, blocks: vec!["hooks".into()] });
    canvas.has("service hooks\n  on events.settled: work 5ms\n");
}

#[test]
fn a_field_takes_nothing_but_its_value() {
    let canvas = booking();
    for name in ["Key", "Value", "Condition", "Repeat", "Fan-out"] {
        for text in
            ["1; crash", "1 if 5%", "5% # note", "1\nstore more", "時計", "unknown", "1 else skip"]
        {
            assert!(
                edit(&canvas.lines(), &canvas.gesture("Write", name, text)).is_err(),
                "{name} {text}"
            );
        }
    }
}

#[test]
fn a_step_moves_through_all_groups_and_back() {
    let start = BANK.replace(
        "  on pay:\n",
        "  on pay:\n    wait 7ms  # mine\n    60%: work 1ms\n    40%: work 2ms\n",
    );
    let mut canvas = Canvas::of(&start);
    while let Some(FlowStep { id, later: Some(to), .. }) =
        canvas.step("Wait").or(canvas.step("Otherwise: wait"))
    {
        canvas.apply(FlowEdit::MoveStep { step: id, to });
    }
    canvas.has("return total\n    wait 7ms  # mine");
    while let Some(FlowStep { id, earlier: Some(to), .. }) =
        canvas.step("Wait").or(canvas.step("Otherwise: wait"))
    {
        canvas.apply(FlowEdit::MoveStep { step: id, to });
    }
    assert_eq!(canvas.text, start);
}

#[test]
fn flows_take_every_edge_that_has_traffic() {
    let mut canvas = Canvas::of(BANK);
    canvas.add("balancer front", Some("rates"));
    let taken: BTreeSet<_> =
        canvas.flow().hops().map(|hop| (hop.from.clone(), hop.to.clone())).collect();
    assert_eq!(taken, graph::edges(&read(&canvas.lines()).unwrap()).into_iter().collect());
}

fn any<T: Clone>(rng: &mut Rng, items: &[T]) -> Option<T> {
    items.get(rng.below(items.len().max(1) as u64) as usize).cloned()
}

fn any_edit(rng: &mut Rng, flow: &Flow) -> Option<FlowEdit> {
    let step = any(rng, &flow.steps)?;
    let handler = any(rng, &flow.handlers)?;
    let block = handler.end.operation.block;
    Some(match rng.below(16) {
        0 | 1 => any(rng, &handler.offers)?.edit,
        2 | 3 => FlowEdit::MoveStep { step: step.id, to: any(rng, &[step.earlier, step.later])?? },
        4 => FlowEdit::RemoveStep(step.id),
        5 => FlowEdit::Duplicate(vec![block]),
        6 => FlowEdit::AddBlock {
            statement: any(rng, &["service", "external", "broker"])?.into(),
            caller: Some(block),
            request: Some(flow.id.clone()),
        },
        _ => match any(rng, &step.controls)? {
            Control { field: Some(field), choices, .. }
                if choices.is_empty() || rng.below(2) == 0 =>
            {
                field.edit(any(rng, &[field.example, ""])?)
            }
            control => any(rng, &control.choices)?.edit,
        },
    })
}

/// The steps that an edit may change, with all steps inside them.
fn named(tree: &Tree, change: &FlowEdit) -> Vec<StepId> {
    use super::{effects, options};
    let (FlowEdit::MoveStep { step, .. }
    | FlowEdit::RemoveStep(step)
    | FlowEdit::Set(step, _)
    | FlowEdit::Enter(FieldTarget::Step(step, _), _)) = change
    else {
        return Vec::new();
    };
    let partner = match change {
        FlowEdit::Enter(FieldTarget::Step(_, StepField::Effect), _) => effects::place(tree, step),
        FlowEdit::Set(_, StepOption::Locked(false)) => options::lock_before(tree, step),
        FlowEdit::Set(_, StepOption::Parallel(true)) => Some(step.at(step.index - 1)),
        FlowEdit::Set(_, StepOption::ThroughOutbox(store)) => {
            options::outbox_write(tree, step, store)
        }
        FlowEdit::Set(_, StepOption::Outbox(Some(broker))) => {
            options::later_call(tree, step, broker)
        }
        _ => None,
    };
    partner.into_iter().chain([step.clone()]).collect()
}

#[test]
fn an_edit_changes_only_what_it_names_and_keeps_the_order_of_steps() {
    let starts = [booking().text, payments().text, gateway().text, BANK.into()];
    let mut done = 0;
    for seed in 0..60 {
        let rng = &mut Rng::stream(Seed(seed), Purpose::Faults);
        let mut canvas = Canvas::of(&any(rng, &starts).unwrap());
        for _ in 0..25 {
            canvas.request = any(rng, &flows(&canvas.lines())).unwrap().id;
            let Some(change) = any_edit(rng, &canvas.flow()) else { continue };
            let Ok(lines) = edit(&canvas.lines(), &change) else {
                continue;
            };
            let after = Canvas::of(&lines.join("\n"));
            assert_local(&canvas, &change, &after);
            canvas = after;
            done += 1;
        }
    }
    assert!(done > 1_000, "{done}");
}

fn assert_local(before: &Canvas, change: &FlowEdit, after: &Canvas) {
    let context = format!("{change:?}\n{}\n\n{}", before.text, after.text);
    let [old, new] = &[before, after].map(|canvas| read(&canvas.lines()).unwrap());
    let named = named(old, change).into_iter().flat_map(|id| address::step(old, &id));
    let named: Vec<&Step> = named.flat_map(|step| flatten(std::slice::from_ref(step))).collect();
    let is_named = |step: &Step| named.iter().any(|named| std::ptr::eq(*named, step));

    assert!(new.blocks.len() >= old.blocks.len(), "{context}");
    for (was, is) in old.blocks.iter().zip(&new.blocks) {
        let [had, has] =
            [was, is].map(|block| Vec::from_iter(block.settings.given.iter().map(print::setting)));
        assert!(had == has && is.operations.len() >= was.operations.len(), "{context}");

        for (was, is) in was.operations.iter().zip(&is.operations) {
            let mut remaining = is.all_steps().into_iter().map(|step| print::step(new, step));
            let others = was.all_steps().into_iter().filter(|step| !is_named(step));
            let mut others =
                others.map(|step| print::step(old, step)).filter(|text| text != "skip");
            assert!(others.all(|text| remaining.any(|kept| kept == text)), "{context}");
        }
    }

    let removes =
        matches!(change, FlowEdit::RemoveStep(_) | FlowEdit::Set(_, StepOption::Locked(false)));
    let kept = old.all_steps().filter(|step| !(removes && is_named(step)));
    let mut comments = kept.flat_map(|step| step.comments.above.iter().chain(&step.comments.after));
    assert!(comments.all(|comment| after.text.contains(comment)), "{context}");
}
