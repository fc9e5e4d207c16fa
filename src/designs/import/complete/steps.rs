//! Gives each block operations and steps for its arrows: some work, then its calls in the order of the arrows.

use std::collections::BTreeMap;

use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::time::Duration;
use language::keys;
use language::quantity::Delay;

use super::loads::reachable;
use crate::connection::ArrowKind;
use crate::graph::{Act, Arrow, Call, Graph, Meaning, Operation, Setting, Step, Target, visit};
use crate::kind::Kind;
use crate::names::{has_word_prefix, name, one_line, split};
use crate::words::has_word;

/// The most alternatives of `if` and `else if`, which nest.
const MAX_CHOICES: usize = 7;
/// The most standbys of one call, which nest too.
const MAX_STANDBYS: usize = 3;
/// How often a call is made that is the exception: one after a failure, or one that a trace lacks.
const RARELY: Ppm = Ppm(10_000);
const READS: &str = "read quer get fetch load search select look find check retriev zrange llen static lee liest lesen чит чтен 读 查询";
const WRITES: &str = "writ sav stor insert updat persist put record append set creat delet upload zadd zrem rpush lpush atualiz actualiz escrib guarda schreib speicher enregistr запис сохран 写 保存";

/// Words that say no more than that an arrow is a call.
const VAGUE: &str = "use call request response http grpc rest json api tcp sql graphql websocket yes no sync async \
                     amqp event message read write send produce producing using requesting reading writing sending \
                     restful timeout every synchronous asynchronous";

/// The work that is assumed of a kind.
pub fn work(kind: Kind) -> Option<Step> {
    let latency = match kind {
        Kind::Service => Latency::Uniform(Duration::millis(2), Duration::millis(5)),
        Kind::Router => Latency::Fixed(Duration::millis(1)),
        Kind::External => Latency::LongTail(Duration::millis(80)),
        _ => return None,
    };
    Some(Act::Work(Delay::Latency(latency)).into())
}

/// Whether the operation of a store or a cache with this name is a write.
pub fn is_write(name: &str) -> bool {
    has_word_prefix(name, WRITES)
}

/// Whether an operation holds the lock of its request's row.
pub fn locks_row(graph: &Graph, target: Target) -> bool {
    graph.kind(target.component) == Kind::Store && is_write(&graph[target].name)
}

/// Removes from the operations that were read what the final kinds do not allow.
pub fn fit_to_kinds(graph: &mut Graph) {
    let kinds: Vec<Kind> = graph
        .components
        .iter()
        .map(|it| if it.is_block() { it.guess.kind } else { Kind::Omitted })
        .collect();
    for (at, component) in graph.components.iter_mut().enumerate() {
        let kind = kinds[at];
        for operation in &mut component.operations {
            let can_consume =
                |event: &Target| kind.is_service() && kinds[event.component] == Kind::Broker;
            operation.event = operation.event.filter(can_consume);
            operation.retain_calls(|call| {
                let to = call.target.component;
                let can_cache = |cache: &usize| {
                    kinds[*cache] == Kind::Cache && !matches!(kinds[to], Kind::Cache | Kind::Broker)
                };
                call.via = call.via.filter(can_cache);
                !kind.is_passive() && to != at && !matches!(kinds[to], Kind::Load | Kind::Omitted)
            });
        }
        match kind {
            Kind::Omitted => component.operations.clear(),
            Kind::Load => {
                component.operations.truncate(1);
                let steps = component.operations.iter_mut().map(|it| &mut it.steps);
                steps.for_each(|steps| {
                    steps.retain(|step| !matches!(step.act, Act::Work(_) | Act::Fail))
                });
            }
            _ => {}
        }
    }
}

/// Adds operations and steps for the arrows that no step stands for yet.
pub fn add(graph: &mut Graph) {
    let used: Vec<Vec<usize>> = (0..graph.components.len()).map(|it| graph.used_by(it)).collect();
    let arrows = graph.arrows.iter().filter(|it| !used[it.from].contains(&it.to)).cloned();
    let (consumed, called): (Vec<Arrow>, Vec<Arrow>) =
        arrows.partition(|it| it.meaning == Meaning::Consumes);
    let blocks = graph.blocks();
    let steps: Vec<Vec<Step>> = blocks.iter().map(|block| calls(graph, *block, &called)).collect();
    consumed.iter().for_each(|arrow| subscribe(graph, arrow, &called));
    for (block, steps) in blocks.into_iter().zip(steps) {
        match graph.kind(block) {
            kind if kind.is_passive() => {
                equalise(graph, block, steps.into_iter().next().filter(|_| kind == Kind::Store));
                continue;
            }
            _ if steps.is_empty() || !graph.components[block].operations.is_empty() => {}
            _ => _ = graph.operation(block, "handle"),
        }
        distribute(graph, block, &steps);
    }
}

/// Shortens the guessed latency of external dependencies, so that it does not exceed a timeout that a file states.
pub fn fit_to_timeouts(graph: &mut Graph) {
    for arrow in graph.arrows.clone() {
        let Some(timeout) = graph.policy(arrow.from, arrow.to).timeout else { continue };
        let is_behind = reachable(graph, &[arrow.to]);
        let externals = graph.of_kind(Kind::External).into_iter().filter(|at| is_behind[*at]);
        let mut targets = Vec::from_iter(externals.flat_map(|external| graph.targets(external)));
        targets.retain(|target| !graph[*target].is_measured);

        // A tail is up to four times its median, and half of the time is left for the rest.
        let most = Duration::millis((timeout.0 / 8_000 / targets.len().max(1) as u64).max(1));
        for target in targets {
            visit(&mut graph[target].steps, &mut |step| {
                if let Act::Work(Delay::Latency(Latency::LongTail(median))) = &mut step.act {
                    *median = most.min(*median);
                }
            });
        }
    }
}

/// Adds the liveness probes of services. One checks a dependency as the service's first call of that does.
pub fn add_probes(graph: &mut Graph) {
    for block in graph.blocks() {
        let component = &graph.components[block];
        let probe = component.program.as_ref().and_then(|program| program.liveness.clone());
        let Some(mut probe) = probe.filter(|_| component.guess.kind.is_service()) else { continue };

        for callee in probe.callees.iter().filter_map(|id| graph.find(id)) {
            let mut targets = component.steps().flat_map(Step::calls).map(|call| call.target);
            let target = match graph.kind(callee) {
                Kind::Store | Kind::Cache => graph.targets(callee).next(),
                _ => targets.find(|target| target.component == callee),
            };
            probe.operation.steps.extend(target.map(Call::from).map(Step::from));
        }
        graph.components[block].operations.push(probe.operation);
        graph.components[block].places.set(keys::LIVENESS, probe.place);
    }
}

/// Gives the operations of a store, a cache or a broker the steps that its settings can say: one latency, or one
/// for reads and one for writes, one error rate, and one outbox.
fn equalise(graph: &mut Graph, block: usize, outbox: Option<Step>) {
    let is_store = graph.kind(block) == Kind::Store;
    if graph.kind(block) != Kind::Broker {
        graph.operation(block, "read");
        graph.operation(block, "write");
    }
    let operations = &mut graph.components[block].operations;
    let writes = |operation: &Operation| is_store && is_write(&operation.name);
    let steps = || operations.iter().flat_map(|it| it.steps.iter().map(|step| (writes(it), step)));
    let works = [false, true].map(|class| {
        steps()
            .find(|(its, step)| *its == class && matches!(step.act, Act::Work(_)))
            .map(|it| it.1.clone())
    });
    let errors =
        steps().find(|it| is_store && matches!(it.1.act, Act::Fail)).map(|it| it.1.clone());
    for operation in operations {
        let writes = writes(operation);
        let all =
            [works[usize::from(writes)].clone(), errors.clone(), outbox.clone().filter(|_| writes)];
        operation.is_measured = all[0].is_some();
        operation.steps = all.into_iter().flatten().collect();
    }
}

/// Adds the calls of a block to its operations.
fn distribute(graph: &mut Graph, block: usize, calls: &[Step]) {
    let kind = graph.kind(block);
    let operations = &mut graph.components[block].operations;
    let takes_requests = operations.iter().any(|it| it.event.is_none());
    let is_known = operations.iter().all(|it| !it.steps.is_empty());
    for operation in operations.iter_mut().filter(|it| it.steps.is_empty()) {
        // If requests publish to a broker, its events need not.
        let source = operation.event.filter(|_| takes_requests).map(|it| it.component);
        let is_echo =
            |step: &Step| step.calls().iter().any(|it| Some(it.target.component) == source);
        operation.steps.extend(work(kind));
        operation.steps.extend(calls.iter().filter(|step| !is_echo(step)).cloned());
    }
    if let (true, Some(first)) = (is_known, operations.first_mut()) {
        for mut step in calls.iter().cloned() {
            if first.is_measured {
                (step.share, step.why) = (RARELY, "it is rare, since the trace lacks it".into());
            }
            first.steps.push(step);
        }
    }
}

/// The steps for the arrows from a block.
fn calls(graph: &mut Graph, block: usize, arrows: &[Arrow]) -> Vec<Step> {
    let (mut steps, mut caches, mut backends) = (Vec::new(), Vec::new(), Vec::new());
    let mut choices: BTreeMap<usize, Vec<_>> = BTreeMap::new();
    let kind = graph.kind(block);
    let is_proxy =
        kind == Kind::External && graph.from(block).all(|arrow| graph.kind(arrow.to).is_service());
    let chooses = kind == Kind::Router || is_proxy || graph.components[block].is_added;
    let own = arrows.iter().filter(|arrow| arrow.from == block && kind != Kind::Cache);
    let (standbys, active): (Vec<&Arrow>, Vec<&Arrow>) =
        own.partition(|arrow| arrow.standby_for.iter().any(|other| graph.uses(block, *other)));
    for arrow in active {
        let callee = graph.kind(arrow.to);
        if callee == Kind::Cache {
            caches.extend(caches.iter().all(|it: &&Arrow| it.to != arrow.to).then_some(arrow));
            continue;
        }
        let why = reason(graph, arrow);
        let exception = exception(graph, arrow);
        for target in targets(graph, arrow) {
            if let Some(share) = arrow.check {
                steps.push(Step { share, ..step(Act::Call(vec![target.into()]), &why, None) });
                continue;
            } else if let Some(group) = arrow.choice.filter(|_| !chooses && !callee.is_passive()) {
                choices.entry(group).or_default().push((
                    arrow.weight.unwrap_or(1),
                    target.into(),
                    why.clone(),
                ));
                continue;
            }
            let is_known = |step: &Step| step.calls().iter().any(|it| it.target == target);
            let act = match arrow.meaning {
                _ if steps.iter().any(is_known) => continue,
                Meaning::Sends if callee != Kind::Broker || kind == Kind::Store => {
                    Act::Send(target.into())
                }
                _ if kind == Kind::Router && is_check(&arrow.label) => {
                    Act::Call(vec![target.into()])
                }
                _ if chooses
                    && exception.is_none()
                    && (!callee.is_passive() || kind == Kind::Load) =>
                {
                    backends.push((arrow.weight.unwrap_or(1), target.into(), why.clone()));
                    continue;
                }
                _ => Act::Call(vec![target.into()]),
            };
            steps.push(step(act, &why, exception));
        }
    }
    steps.extend(choices.into_values().chain([backends]).flat_map(choice));
    caches.into_iter().for_each(|arrow| use_cache(graph, arrow, &mut steps));
    standbys.into_iter().for_each(|arrow| add_standby(graph, arrow, &mut steps));
    steps
}

/// Lets the calls for which an arrow stands by go on to its end if they fail, after any earlier standbys.
fn add_standby(graph: &mut Graph, arrow: &Arrow, steps: &mut [Step]) {
    for step in steps {
        if let Act::Choose(branches) = &mut step.act {
            branches.iter_mut().for_each(|(_, steps)| add_standby(graph, arrow, steps));
            continue;
        }

        let chain = step.calls();
        let Some(Call { target: active, .. }) = chain.first().copied() else { continue };
        // A standby that has become a replica of the active block takes over within that.
        if !matches!(step.act, Act::Send(_))
            && !step.uses(arrow.to)
            && chain.len() <= MAX_STANDBYS
            && arrow.standby_for.contains(&active.component)
        {
            let standby = match graph.kind(arrow.to).is_passive() {
                true => graph.operation(arrow.to, &graph[active].name.clone()),
                false => targets(graph, arrow)[0],
            };
            add_last_resort(step, standby.into());
            step.explain(&format!("{} is a standby", graph.title(arrow.to)));
        }
    }
}

fn add_last_resort(step: &mut Step, call: Call) {
    if let Act::Try { handler, .. } = &mut step.act {
        return add_last_resort(&mut handler[0], call);
    }
    let body = vec![step.act.clone().into()];
    step.act = Act::Try { body, handler: vec![call.into()], on_success: Vec::new() };
}

/// A step with its reason, or a rare one if there is a reason for that.
fn step(act: Act, why: &str, exception: Option<&str>) -> Step {
    match exception {
        Some(why) => Step { share: RARELY, why: why.into(), ..act.into() },
        None => Step { why: why.into(), ..act.into() },
    }
}

/// Why only few requests follow an arrow, if that is so.
fn exception(graph: &Graph, arrow: &Arrow) -> Option<&'static str> {
    let (callee, title) = (graph.kind(arrow.to), graph.title(arrow.to));
    let is_failure = is_dead_letter(&title)
        || is_dead_letter(&arrow.label)
        || callee == Kind::Broker && has_word(&arrow.label, "failed");
    // An arrow that lists several things stands for the usual ones too.
    let is_list =
        arrow.label.contains([',', '/', '+', '|', '&']) || has_word(&arrow.label, "or and");
    if graph.kind(arrow.from).is_service() && callee.is_passive() && is_failure && !is_list {
        return Some("only failures take this path");
    }
    let is_registry = has_word(&title, "eureka consul nacos")
        || ["serviceregistry", "servicediscovery", "discoveryserver", "configserver"]
            .iter()
            .any(|it| split(&title).concat().contains(it));
    (graph.kind(arrow.from) == Kind::Router && is_registry)
        .then_some("a router remembers what a registry says")
}

/// Whether a name or a label is that of the place for messages that could not be processed.
pub fn is_dead_letter(text: &str) -> bool {
    has_word(text, "dlq dlx undeliverable exhausted poison")
        || split(text).concat().contains("deadletter")
}

/// Whether the label of an arrow from a router says that a request is checked there before it is passed on.
fn is_check(label: &str) -> bool {
    !label.contains('/')
        && has_word_prefix(label, "verif validat introspect authoriz authoris check")
        && has_word(label, "token jwt session key permission auth credential")
}

/// Why an arrow is there, or else what its label says that no step shows.
fn reason(graph: &Graph, arrow: &Arrow) -> String {
    let label = &arrow.label;
    let is_plain = |word: &String| has_word(word, VAGUE) || has_word(word, "jdbc crud publish");
    if !arrow.why.is_empty() || !arrow.policy.why.is_empty() || split(label).iter().all(is_plain) {
        return arrow.why.clone();
    }
    let text = one_line(label, 60);
    match graph.kind(arrow.to) {
        Kind::Store if access(label) != (false, false) => String::new(),
        Kind::Store => format!("“{text}” has no known verb for reading or writing"),
        _ if operation_name(label).is_some() => String::new(),
        Kind::Broker => format!("no event is taken from “{text}”"),
        _ => format!("“{text}” is a plain call"),
    }
}

/// The steps that call one of some backends, each with its weight and its reason. If there are too many for a
/// choice, each is called for its share of the requests.
fn choice(mut backends: Vec<(u32, Call, String)>) -> Vec<Step> {
    backends.iter_mut().for_each(|it| it.0 = it.0.clamp(1, 1_000_000));
    if (2..=MAX_CHOICES).contains(&backends.len()) {
        let mut reasons: Vec<&str> =
            backends.iter().map(|it| &*it.2).filter(|it| !it.is_empty()).collect();
        reasons.dedup();
        let why = reasons.join("; ");
        return vec![Step {
            why,
            ..Act::Choose(backends.iter().map(|it| (it.0, vec![it.1.into()])).collect()).into()
        }];
    }
    let total: u64 = backends.iter().map(|it| u64::from(it.0)).sum();
    let step = |(weight, call, why): (u32, Call, String)| {
        let share = Ppm((u64::from(weight) * 100 / total).max(1) as u32 * 10_000);
        Step { share, why, ..Act::Call(vec![call]).into() }
    };
    backends.into_iter().map(step).collect()
}

/// Lets a cache save the read of its source, or else the first read of a store, or else hold values of its own.
fn use_cache(graph: &mut Graph, arrow: &Arrow, steps: &mut Vec<Step>) {
    let (cache, mut is_used) = (arrow.to, false);
    let sources: Vec<usize> = graph.from(cache).map(|it| it.to).collect();
    let label = &graph.components[cache].label;
    let has_own_values =
        !has_word_prefix(label, "cach") && has_word(label, "limit limiter limiting lock session");
    let exception = exception(graph, arrow);
    let has_own_values = has_own_values || exception.is_some();
    let is_required = graph.is_corrected(arrow.from, cache, ArrowKind::Required);
    let saves_reads = !is_required && (!has_own_values || !sources.is_empty());
    visit(steps, &mut |step| {
        let Act::Call(calls) = &mut step.act else { return };
        for call in calls.iter_mut().filter(|call| saves_reads && call.via.is_none()) {
            let is_store = graph.kind(call.target.component) == Kind::Store;
            let is_source = sources.contains(&call.target.component);
            if !(is_store && is_write(&graph[call.target].name))
                && (is_source || sources.is_empty() && is_store && !is_used)
            {
                (call.via, is_used) = (Some(cache), true);
                if !is_source && step.why.is_empty() {
                    step.why = format!("the read goes through {}", graph.title(cache));
                }
            }
        }
    });
    if !is_used {
        for target in targets(graph, arrow).into_iter().rev() {
            steps.insert(0, step(Act::Call(vec![target.into()]), &arrow.why, exception));
        }
    }
}

/// Whether the label of an arrow to a store says that it reads, and that it writes.
fn access(label: &str) -> (bool, bool) {
    let both = has_word(label, "crud persistence storage");
    let reads = |word: &String| word != "readings" && has_word_prefix(word, READS);
    (both || split(label).iter().any(reads), both || is_write(label))
}

/// The operations that an arrow calls.
fn targets(graph: &mut Graph, arrow: &Arrow) -> Vec<Target> {
    let entries = Vec::from_iter(graph.targets(arrow.to).filter(|target| graph[*target].is_entry));
    if graph.components[arrow.from].is_added && !entries.is_empty() {
        return entries;
    }
    let default = match graph.kind(arrow.to) {
        Kind::Store | Kind::Cache => {
            let (reads, writes) = access(&arrow.label);
            let words = split(&graph.title(arrow.to));
            let reads = reads || !writes && words.concat().contains("readonly");
            let wanted = [("read", reads || !writes), ("write", writes || !reads)];
            return wanted
                .iter()
                .filter(|it| it.1)
                .map(|it| graph.operation(arrow.to, it.0))
                .collect();
        }
        Kind::Broker => "message",
        Kind::External => "call",
        _ => "handle",
    };
    // What another file says about the callee is better than a guess.
    let known = graph
        .targets(arrow.to)
        .find(|it| graph[*it].event.is_none() && !graph[*it].steps.is_empty());
    vec![known.unwrap_or_else(|| {
        graph.operation(arrow.to, &operation_name(&arrow.label).unwrap_or(default.into()))
    })]
}

/// Lets a service consume the event that an arrow names, or else all that others publish to the broker.
fn subscribe(graph: &mut Graph, arrow: &Arrow, published: &[Arrow]) {
    let label = operation_name(&arrow.label);
    let named = graph.targets(arrow.to).find(|it| Some(&graph[*it].name) == label.as_ref());
    let mut events: Vec<Target> =
        named.map_or_else(|| graph.targets(arrow.to).collect(), |it| vec![it]);
    let mut why = arrow.why.clone();
    if events.len() > 1 {
        let is_own = |event: &Target| {
            let mut senders = published.iter().filter(|it| {
                it.to == arrow.to && operation_name(&it.label).as_ref() == Some(&graph[*event].name)
            });
            senders.next().is_some_and(|it| it.from == arrow.from)
                && senders.all(|it| it.from == arrow.from)
        };
        if !events.iter().all(is_own) {
            events.retain(|it| !is_own(it));
        }
        if why.is_empty() {
            why = "its arrow does not say which events it consumes".into();
        }
    } else if events.is_empty() {
        events.push(graph.operation(arrow.to, "message"));
    }
    if arrow.group.is_some() {
        why += if why.is_empty() { "" } else { "; " };
        why += "the workers of its group compete for each event";
    }
    for event in events {
        let consumer = graph.consumer(arrow.from, event);
        graph[consumer]
            .settings
            .extend(arrow.group.clone().map(|group| Setting::new(keys::GROUP, group)));
        graph[consumer].why.clone_from(&why);
    }
}

/// The name of an operation, if the label of an arrow is one: a few words that say what is done.
pub fn operation_name(label: &str) -> Option<String> {
    let text = label.split(['[', '(', '\n']).next().unwrap_or_default();
    let text = text.trim_start_matches(|c: char| !c.is_alphabetic());
    let words = split(text);
    let is_vague = words.first().is_some_and(|it| {
        has_word(it, VAGUE) || has_word_prefix(it, "http publish consum subscri")
    });
    name(text).filter(|_| words.len() <= 3 && !is_vague)
}
