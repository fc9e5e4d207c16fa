//! Makes a design of a trace: which operations services have, what these call, in order or at the same time, and
//! how long their own work takes.
//!
//! A service's work for a request begins with a span whose parent belongs to another service. What lies below it
//! in the same service belongs to that work.

mod fit;
mod operations;
mod spans;

use design::limits;
use design::quantity::{Delay, Rate};
use kernel::action::Ppm;
use kernel::order::{by_key, quantile};
use kernel::time::Duration;

use crate::draft::{Draft, unconditional};
use crate::model::{Act, BlockKind, READ, Step, Target, WRITE};
use crate::names::Names;

use fit::{fit, round_to_two_digits, rounded};
use operations::{ComponentKind, Operation, System};

/// Rates are in requests per 1,000 s. Below this one, a run would show too little.
const MIN_RATE: u64 = 5_000;
/// The rate that replaces one below the minimum.
const DEFAULT_RATE: u64 = 10_000;
/// The maximum rate of all loads together.
const MAX_RATE: u64 = 500_000;
/// The number of requests needed to estimate an error rate or a p95.
const MIN_SAMPLES: u32 = 20;
/// The maximum number of blocks, not counting loads.
const MAX_CALLED: usize = limits::BLOCKS - 8;

/// Reads a trace in the JSON of OpenTelemetry or Jaeger.
pub fn read(text: &str) -> Result<Draft, String> {
    let spans = spans::read(text)?;
    if spans.all.is_empty() {
        return Err("This JSON has no spans: expected traces of OpenTelemetry or Jaeger".into());
    }
    let system = System::of(&spans);
    let mut builder =
        Builder { blocks: vec![None; system.components.len()], system, ..Builder::default() };
    builder.draft.title = "A design from a trace".into();
    if builder.system.orphans > 0 {
        let orphans = builder.system.orphans;
        builder.remark(format!(
            "The trace lacks the parents of {orphans} spans, which begin requests here"
        ));
    }
    builder.add_blocks();
    builder.add_operations();
    builder.add_loads()?;
    for it in builder.system.operations.iter().filter(|it| it.failed > 0 && it.count < MIN_SAMPLES)
    {
        let Operation { component, failed, count, .. } = it;
        let name = &builder.system.components[*component].name;
        builder.draft.remark(format!(
            "{name} failed in {failed} of {count} requests, too few to know how often it fails"
        ));
    }
    Ok(builder.draft)
}

#[derive(Default)]
struct Builder {
    system: System,
    draft: Draft,
    names: Names,
    /// The block of each component, unless it is left out.
    blocks: Vec<Option<u8>>,
    /// The call target of each operation, unless it is left out.
    targets: Vec<Option<Target>>,
}

impl Builder {
    fn remark(&mut self, sentence: String) {
        self.draft.remark(sentence);
    }

    fn add_blocks(&mut self) {
        let System { components, operations, network, .. } = &self.system;
        let network = Duration(*network);
        self.draft.network = Some(network);
        let mut order: Vec<usize> =
            (0..components.len()).filter(|component| !components[*component].is_client).collect();
        by_key(&mut order, |component| u64::MAX - u64::from(components[*component].count));
        let left = order.split_off(order.len().min(MAX_CALLED));
        by_key(&mut order, |component| *component as u64);
        for component in order {
            let found = &components[component];
            let of_component = |it: &&Operation| it.component == component;
            // A call takes the time of the work, and that of two messages.
            let times = |name: &str| {
                let known = operations
                    .iter()
                    .filter(of_component)
                    .filter(|it| name.is_empty() || it.name == name);
                let times =
                    known.flat_map(|it| &it.times).map(|time| time.saturating_sub(2 * network.0));
                times.collect::<Vec<u64>>()
            };
            let or = |times: Vec<u64>, default| if times.is_empty() { default } else { fit(times) };
            let kind = match found.kind {
                ComponentKind::Service => BlockKind::Service,
                ComponentKind::Store => {
                    BlockKind::Store(or(times("read"), READ), or(times("write"), WRITE))
                }
                ComponentKind::Broker => BlockKind::Broker(or(times(""), READ)),
                ComponentKind::External => {
                    let all = || operations.iter().filter(of_component);
                    let failed =
                        errors(all().map(|it| it.failed).sum(), all().map(|it| it.count).sum());
                    BlockKind::External(or(times(""), Delay::NONE), failed)
                }
            };
            let block = self.draft.add(self.names.choose(&[&found.name]), kind);
            self.blocks[component] = Some(block);
            let added = &mut self.draft.design.blocks[usize::from(block)];
            if found.kind != ComponentKind::Service {
                continue;
            }
            added.replicas = (found.instances.len() as u16).max(1);
            let took = operations.iter().filter(of_component).flat_map(|it| &it.durations).copied();
            added.measured = measured(took.collect());
        }
        let left: Vec<String> =
            left.iter().map(|component| components[*component].name.clone()).collect();
        for name in left {
            self.remark(format!("{name} is left out, because there are too many services"));
        }
    }

    fn add_operations(&mut self) {
        let count = self.system.operations.len();
        self.targets = vec![None; count];
        let mut names: Vec<Names> = self.blocks.iter().map(|_| Names::default()).collect();
        // The most frequent ones come first, because a block has a limited number of them. Events are named
        // before what receives them.
        let mut order: Vec<usize> = (0..count).collect();
        by_key(&mut order, |it| u64::MAX - u64::from(self.system.operations[*it].count));
        by_key(&mut order, |it| self.system.operations[*it].event.is_some().into());
        for at in order {
            let Operation { component, name, event, .. } = &self.system.operations[at];
            let Some(block) = self.blocks[*component] else { continue };
            let known = &self.draft.design.blocks[usize::from(block)];
            if known.operations.len() >= limits::PARTS {
                let name = format!("{}: {name}", known.name);
                self.remark(format!("{name} is left out, because there are too many operations"));
                continue;
            }
            let source = event.and_then(|event| self.targets[event]);
            let name = match (self.system.components[*component].kind, source) {
                (ComponentKind::Store, _) => name.clone(),
                (_, Some(event)) => {
                    self.draft.design.qualified_name((event.block, event.operation))
                }
                _ => names[*component].choose(&[name, "handle"]),
            };
            let target = self.draft.operation(block, &name);
            self.targets[at] = Some(target);
            if let Some(event) = source {
                self.draft.subscribe(event, target);
            }
        }
        for at in 0..count {
            let Some(target) = self.targets[at] else { continue };
            if self.system.components[self.system.operations[at].component].kind
                == ComponentKind::Service
            {
                let steps = self.steps(at, true);
                let block = &mut self.draft.design.blocks[usize::from(target.block)];
                block.operations[usize::from(target.operation)].steps = steps;
            }
        }
    }

    /// What an operation does: its own work, its calls, and sometimes an error.
    fn steps(&mut self, at: usize, works: bool) -> Vec<Step> {
        let operation = &mut self.system.operations[at];
        let mut steps = Vec::new();
        if works {
            steps.push(unconditional(Act::Work(fit(std::mem::take(&mut operation.times)))));
            let failed = errors(operation.failed, operation.count);
            if failed.0 > 0 {
                steps.push(Step { share: failed, ..unconditional(Act::Fail) });
            }
        }
        let mut calls = std::mem::take(&mut operation.calls);
        by_key(&mut calls, |call| call.start / u64::from(call.count));
        let mut until = 0;
        for call in calls {
            let Some(target) = self.targets[call.to] else { continue };
            let (start, end) =
                (call.start / u64::from(call.count), call.end / u64::from(call.count));
            let often = share(call.count, operation.count);
            let often = if often.0 >= 950_000 { Ppm::ONE } else { often };
            if let Some(Step { act: Act::Call(targets), share, .. }) = steps.last_mut()
                && start < until
                && often == *share
                && targets.len() < limits::PARTS
            {
                targets.push(target);
            } else {
                steps.push(Step { share: often, ..unconditional(Act::Call(vec![target])) });
                // Calls are made at the same time if they begin in the first half of each other.
                until = (start + end) / 2;
            }
        }
        steps
    }

    /// Adds a load for each operation that requests begin with, as often as in the trace.
    fn add_loads(&mut self) -> Result<(), String> {
        let System { operations, first, last, .. } = &self.system;
        let begun = |at: &usize| {
            let it = &operations[*at];
            // Events that somebody sends in the trace need no load.
            let sent = it.event.is_some_and(|event| operations[event].count > 0);
            it.roots > 0 && !sent
        };
        let mut roots: Vec<usize> = (0..operations.len()).filter(begun).collect();
        by_key(&mut roots, |it| u64::MAX - u64::from(operations[*it].roots));
        let requests: u64 = roots.iter().map(|it| u64::from(operations[*it].roots)).sum();
        let window = last.saturating_sub(*first).max(1);
        let rate = requests.saturating_mul(1_000_000_000) / window;
        let total = match (rate, requests) {
            (_, 0..5) | (0..MIN_RATE, _) => DEFAULT_RATE,
            _ => rate.min(MAX_RATE),
        };
        if total != rate {
            let found = match requests {
                0..5 => "The trace has too few requests to know their rate".into(),
                _ => {
                    format!(
                        "The trace has {requests} requests in {}",
                        Duration(window / 1_000 * 1_000)
                    )
                }
            };
            self.remark(format!("{found}; here, there are {} a second", total / 1_000));
        }
        let single = roots.len() == 1;
        let mut loads = 0;
        for at in roots {
            let Operation { component, name, event, roots, .. } = &self.system.operations[at];
            let (name, roots) = (name.clone(), *roots);
            let is_client = self.system.components[*component].is_client;
            let target = event.map_or(self.targets[at], |event| self.targets[event]);
            if self.draft.design.blocks.len() >= limits::BLOCKS {
                self.remark(format!(
                    "Requests for {name} are left out, because there are too many kinds"
                ));
                continue;
            }
            let steps = match target {
                _ if is_client => self.steps(at, false),
                Some(target) => vec![unconditional(Act::Call(vec![target]))],
                None => continue,
            };
            if steps.is_empty() {
                continue;
            }
            let rate = Rate(round_to_two_digits(total * u64::from(roots) / requests.max(1)).max(1));
            let name = self.names.choose(&[if single { "users" } else { &name }, "users"]);
            let load = self.draft.add(name, BlockKind::Load(rate));
            let operation = self.draft.operation(load, "");
            self.draft.design.blocks[usize::from(load)].operations
                [usize::from(operation.operation)]
            .steps = steps;
            loads += 1;
        }
        if loads == 0 {
            return Err("No request in this trace calls a service".into());
        }
        Ok(())
    }
}

/// The value of `measured=`: the median of some latencies, and their p95 if there are enough.
fn measured(mut times: Vec<u64>) -> Option<String> {
    by_key(&mut times, |time| *time);
    // Designs have no shorter times.
    let at = |rank| Some(rounded(quantile(&times, rank)?).max(Duration::micros(100)));
    let (median, high) = (at(500)?, at(950)?);
    let is_enough = times.len() >= MIN_SAMPLES as usize;
    Some(if is_enough { format!("{median}/{high}") } else { median.to_string() })
}

/// The error rate; zero if there are too few requests to estimate it.
fn errors(failed: u32, requests: u32) -> Ppm {
    if requests < MIN_SAMPLES { Ppm(0) } else { share(failed, requests) }
}

/// A share, in whole percents if it is more than one.
fn share(part: u32, whole: u32) -> Ppm {
    let share = u64::from(part) * 1_000_000 / u64::from(whole.max(1));
    let unit = if share >= 10_000 { 10_000 } else { 100 };
    Ppm(((share + unit / 2) / unit * unit).min(1_000_000) as u32)
}
