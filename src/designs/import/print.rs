//! Writes a completed graph as a scenario, with the reason for each guess in a comment.

use kernel::action::Ppm;
use kernel::order::by_key;
use kernel::time::Duration;
use language::authoring::{canonical, has_setting, with_cited_values};
use language::keys;
use language::limits;
use language::quantity::{Rate, Span, Target as Goal};
use scenario::limits::{TEXT_BYTES, TITLE_CHARS};

use crate::complete::{Edge, Marks, NEARBY, OUTSIDE, Plan, is_write};
use crate::graph::{Act, Call, Component, Graph, Setting, Settings, Step, Target};
use crate::kind::Kind;
use crate::names::{Names, one_line};
use crate::place::Places;

/// The longest comment in characters.
pub const MAX_COMMENT: usize = 200;

/// What is assumed of all arrows.
const ARROWS: [&str; 2] = [
    "# Where the source shows only connections, the steps are a guess: each operation makes all calls of its service",
    "# in turn and waits for them, and reads and writes each store unless a label says which.",
];

/// The statements of the design, below some comments. The error is a sentence.
pub fn statements(
    graph: &Graph,
    plan: &Plan,
    comments: Vec<String>,
) -> Result<Vec<String>, String> {
    let names = graph.components.iter().map(|component| {
        let mut names = Names::default();
        if component.guess.kind == Kind::Broker {
            // The event of this name is a dead letter.
            names.choose(&["dead"]);
        }
        component.operations.iter().map(|it| names.choose(&[&it.name, "handle"])).collect()
    });
    let mut printer = Printer {
        graph,
        sets_value: false,
        operations: names.collect(),
        lines: comments,
        reasons: Vec::new(),
    };
    printer.design(plan);
    checked(&printer.lines).map(|lines| with_cited_values(&lines))
}

/// The canonical form of some statements.
pub fn checked(lines: &[String]) -> Result<Vec<String>, String> {
    canonical(&Vec::from_iter(lines.iter().map(String::as_str))).map_err(|error| {
        format!("The design would be invalid, which is a bug in Faultline: {error}")
    })
}

/// The text of the scenario with these statements.
pub fn scenario(graph: &Graph, plan: &Plan, lines: &[String]) -> Result<String, String> {
    let version = language::text::version::of(lines).max(scenario::VERSION);
    let mut text = format!("faultline {version}\n");
    let title = one_line(&graph.title, TITLE_CHARS);
    if !title.is_empty() {
        text += &format!("title {title}\n");
    }
    text += &format!("pattern design\n{}\n", lines.join("\n"));
    if let Some(latency) = graph.network {
        text += &format!("network latency={latency}\n");
    }
    text += &format!("seed 1\nuntil {}\n", Duration(plan.until.0));
    match text.len() > TEXT_BYTES {
        true => Err(format!("The design would be longer than {} KiB", TEXT_BYTES >> 10)),
        false => Ok(text),
    }
}

struct Printer<'a> {
    graph: &'a Graph,
    /// Whether the current operation assigns `value`. A call without `with` would pass on the argument instead.
    sets_value: bool,
    /// The names of each component's operations.
    operations: Vec<Vec<String>>,
    lines: Vec<String>,
    /// The reasons of the steps that begin in the next line.
    reasons: Vec<String>,
}

impl Printer<'_> {
    fn design(&mut self, plan: &Plan) {
        let graph = self.graph;
        let is_measured =
            graph.components.iter().flat_map(|it| &it.operations).any(|it| it.is_measured);
        self.lines.push(
            "# assumed= lists what no file states. Those values are guesses or placeholders."
                .into(),
        );
        if !is_measured && graph.arrows.iter().any(|it| graph.kind(it.from).is_service()) {
            self.lines.extend(ARROWS.map(String::from));
        }
        self.lines.push("#".into());
        for (name, zones) in &graph.regions {
            self.line(0, format!("region {name} zones={zones}"), &[]);
        }
        if graph.regions.iter().any(|(name, _)| name == OUTSIDE) {
            for (name, _) in graph.regions.iter().filter(|(name, _)| name != OUTSIDE) {
                let why = "guess: what is drawn outside the regions is close to each".into();
                self.line(0, format!("distance {OUTSIDE} {name} {}", Span(NEARBY)), &[why]);
            }
        }
        let mut blocks = graph.blocks();
        by_key(&mut blocks, |it| (graph.kind(*it) != Kind::Load).into());
        blocks.into_iter().for_each(|block| self.block(block));
        for Edge { from, to, policy, marks } in &plan.edges {
            let mut settings = policy.settings.clone();
            settings.extend(policy.timeout.map(|time| Setting::new(keys::TIMEOUT, Span(time))));
            settings.extend(policy.deadline.map(|time| Setting::new(keys::DEADLINE, Span(time))));
            settings.extend(marks.settings());
            let settings = written("edge", &settings);
            self.line(
                0,
                format!("edge {} -> {}{settings}", self.name(*from), self.name(*to)),
                std::slice::from_ref(&policy.why),
            );
            self.cite(&policy.places, !policy.why.is_empty());
        }
        for (load, within, percent) in &plan.promises {
            let (load, within) = (self.name(*load), Span(*within));
            self.line(0, format!("promise {load} answered within {within} for {percent}%"), &[]);
        }
    }

    fn name(&self, component: usize) -> &str {
        self.graph.components[component].block()
    }

    fn line(&mut self, depth: usize, code: String, phrases: &[String]) {
        let phrases: Vec<&str> =
            phrases.iter().map(String::as_str).filter(|it| !it.is_empty()).collect();
        let comment = one_line(&phrases.join("; "), MAX_COMMENT);
        let mark = if comment.is_empty() { "" } else { "  # " };
        self.lines.push(format!("{}{code}{mark}{comment}", "  ".repeat(depth)));
    }

    /// Ends the last line with the places of its settings, which are never cut short.
    fn cite(&mut self, places: &Places, has_comment: bool) {
        let phrase = places.phrase(&self.graph.folder);
        if let Some(line) = self.lines.last_mut().filter(|_| !phrase.is_empty()) {
            *line += if has_comment { "; " } else { "  # " };
            *line += &phrase;
        }
    }

    fn block(&mut self, block: usize) {
        let component = &self.graph.components[block];
        let Component { guess, notes, period, rate, interval, .. } = component;
        let (keyword, arrivals) = match (guess.kind, period) {
            (Kind::Load, Some(period)) => ("cron", format!(" every {}", Span(*period))),
            (Kind::Load, None) => match interval {
                Some(interval) => ("load", format!(" every {}", Span(*interval))),
                None => ("load", format!(" open {}", rate.unwrap_or(Rate(1_000)))),
            },
            (Kind::Router, _) => ("service", String::new()),
            (kind, _) => (kind.word(), String::new()),
        };
        let reason = match (guess.is_certain(), guess.kind) {
            _ if guess.why.is_empty() => String::new(),
            (true, _) => guess.why.clone(),
            (false, Kind::Router) => format!("guess: a router, because {}", guess.why),
            (false, _) => guessed(&guess.why),
        };
        let mut settings = self.settings(block);
        settings.extend(Marks::of_block(self.graph, block).settings());
        let has_steps = !guess.kind.is_passive() && !self.is_plain(block);
        if !has_steps {
            settings.extend(self.times(block));
        }
        let code =
            format!("{keyword} {}{arrivals}{}", component.block(), written(keyword, &settings));
        let phrases = [&[reason], &notes[..]].concat();
        self.line(0, code, &phrases);
        self.cite(&component.places, !phrases.concat().is_empty());
        if has_steps {
            self.graph.targets(block).for_each(|target| self.operation(target));
        }
    }

    fn settings(&self, block: usize) -> Settings {
        let component = &self.graph.components[block];
        let mut settings = component.settings.clone();
        let nodes = if component.guess.kind == Kind::Cache { keys::SHARDS } else { keys::REPLICAS };
        settings.push(Setting::new(nodes, component.replicas.unwrap_or(1)));
        if let Some(it) = component.autoscale {
            let goal = match it.target {
                Goal::Share(share) => share.to_string(),
                Goal::Count(count) => count.to_string(),
            };
            settings.push(Setting::new(
                keys::AUTOSCALE,
                format!("{}..{} at {goal}", it.least, it.most),
            ));
        }
        let label = one_line(&component.title().replace('"', "'"), limits::NAME);
        if component.block_name.is_none()
            && !label.is_empty()
            && !label.eq_ignore_ascii_case(&component.name)
        {
            settings.push(Setting::new(keys::LABEL, format!("\"{label}\"")));
        }
        settings
    }

    /// Whether a block is an external dependency that its settings describe completely.
    fn is_plain(&self, block: usize) -> bool {
        let operations = &self.graph.components[block].operations;
        let is_like_first =
            |it: Target| self.times_of(it) == self.times_of(Target { operation: 0, ..it });
        let is_simple = |steps: &[Step]| {
            let works = steps.iter().filter(|it| matches!(it.act, Act::Work(_))).count();
            works <= 1 && steps.iter().all(|step| matches!(step.act, Act::Work(_) | Act::Fail))
        };
        self.graph.kind(block) == Kind::External
            && operations.iter().all(|it| is_simple(&it.steps))
            && self.graph.targets(block).all(is_like_first)
    }

    /// The steps of a block that has none in the language, as its settings.
    fn times(&self, block: usize) -> Settings {
        self.graph.targets(block).flat_map(|target| self.times_of(target)).collect()
    }

    fn times_of(&self, target: Target) -> Settings {
        let operation = &self.graph[target];
        let latency = match self.graph.kind(target.component) {
            Kind::Store if is_write(&operation.name) => keys::WRITE,
            Kind::Store => keys::READ,
            _ => keys::LATENCY,
        };
        let setting = |step: &Step| match &step.act {
            Act::Work(delay) => Some(Setting::new(latency, delay)),
            Act::Fail => Some(Setting::new(keys::ERRORS, step.share)),
            Act::Send(event) => Some(Setting::new(keys::OUTBOX, self.qualified(event.target))),
            _ => None,
        };
        operation.steps.iter().filter_map(setting).collect()
    }

    fn qualified(&self, target: Target) -> String {
        format!(
            "{}.{}",
            self.name(target.component),
            self.operations[target.component][target.operation]
        )
    }

    fn operation(&mut self, at: Target) {
        let operation = &self.graph[at];
        let own = || self.operations[at.component][at.operation].clone();
        let name = operation.event.map_or_else(own, |event| self.qualified(event));
        let settings = if operation.event.is_some() || operation.is_probe() {
            written("operation", &operation.settings)
        } else {
            String::new()
        };
        let head = match self.graph.kind(at.component) {
            Kind::Load => "do:".into(),
            _ => format!("on {name}{settings}:"),
        };
        self.line(1, head, &[guessed(&operation.why)]);
        let mut steps = operation.steps.iter().flat_map(Step::all);
        self.sets_value = steps.any(|step| matches!(step.act, Act::Assign(_)));
        self.steps(2, &operation.steps);
    }

    fn step_line(&mut self, depth: usize, code: &str) {
        let reasons = std::mem::take(&mut self.reasons);
        self.line(depth, code.trim_end().into(), &reasons);
    }

    fn steps(&mut self, depth: usize, steps: &[Step]) {
        if steps.is_empty() {
            self.step_line(depth, "skip");
        }
        steps.iter().for_each(|step| self.step(depth, step));
    }

    fn body(&mut self, depth: usize, head: &str, steps: &[Step]) {
        self.step_line(depth, head);
        self.steps(depth + 1, steps);
    }

    fn step(&mut self, mut depth: usize, step: &Step) {
        self.reasons.push(guessed(&step.why));
        let is_compound = step.times > 1 || step.is_optional || !step.bodies().is_empty();
        let tests = Vec::from_iter(step.cases.iter().map(|value| format!("value = {value}")));
        let condition = match &tests[..] {
            [] if step.share == Ppm::ONE => String::new(),
            [] => format!("if {}", step.share),
            tests => format!("if {}", tests.join(" or ")),
        };
        let heads = [
            (is_compound && !condition.is_empty()).then(|| format!("{condition}:")),
            (step.times > 1).then(|| format!("repeat {}:", step.times.min(limits::REPETITIONS))),
            step.is_optional.then(|| "try:".into()),
        ];
        for head in heads.into_iter().flatten() {
            self.step_line(depth, &head);
            depth += 1;
        }

        let code = match &step.act {
            Act::Work(delay) => format!("work {delay}"),
            Act::Assign(value) => format!("value = {value}"),
            Act::Return => "return".into(),
            Act::Reject => "reject".into(),
            Act::Fail => "fail".into(),
            Act::Send(call) => format!("send {}", self.call(call.target.into())),
            Act::Call(calls) => {
                calls.iter().map(|it| self.call(*it)).collect::<Vec<_>>().join(" & ")
            }
            Act::Choose(branches) => return self.branches(depth, branches),
            Act::Try { body, handler, on_success } if on_success.is_empty() => {
                self.body(depth, "try:", body);
                return self.body(depth, "else:", handler);
            }
            // Inside the `try`, a failure of these steps would lead to the handler too.
            Act::Try { body, handler, on_success } => {
                for (head, steps, failed) in [("try:", body, 0), ("else:", handler, 1)] {
                    self.step_line(depth, head);
                    steps.iter().for_each(|step| self.step(depth + 1, step));
                    self.step_line(depth + 1, &format!("failed = {failed}"));
                }
                return self.body(depth, "if failed = 0:", on_success);
            }
        };
        self.step_line(depth, &if is_compound { code } else { format!("{code} {condition}") });
    }

    fn branches(&mut self, depth: usize, branches: &[(u32, Vec<Step>)]) {
        for (nth, (weight, steps)) in branches.iter().enumerate() {
            let left: u64 = branches[nth..].iter().map(|(weight, _)| u64::from(*weight)).sum();
            let percent = ((u64::from(*weight) * 100 + left / 2) / left.max(1)).clamp(1, 99);
            match (nth, branches.len() - nth) {
                (0, 1) => self.steps(depth, steps),
                (0, _) => self.body(depth, &format!("if {percent}%:"), steps),
                (_, 1) if steps.is_empty() => {}
                (_, 1) => self.body(depth, "else:", steps),
                _ => self.body(depth, &format!("else if {percent}%:"), steps),
            }
        }
    }

    fn call(&self, Call { target, via, .. }: Call) -> String {
        let name = self.name(target.component);
        let with = if self.sets_value { " with value" } else { "" };
        let code = match self.graph.kind(target.component) {
            Kind::Store | Kind::Cache if is_write(&self.graph[target].name) => {
                return format!("write {name}");
            }
            Kind::Store | Kind::Cache => format!("read {name}"),
            Kind::Broker => format!("publish {}{with}", self.qualified(target)),
            // A consumer is reached through its event.
            _ => match self.graph[target].event {
                Some(event) => return format!("publish {}{with}", self.qualified(event)),
                None => self.qualified(target) + with,
            },
        };
        via.map_or(code.clone(), |cache| format!("{code} via {}", self.name(cache)))
    }
}

fn guessed(why: &str) -> String {
    if why.is_empty() { String::new() } else { format!("guess: {why}") }
}

/// The settings that a statement can have, each after a space. Of two with the same key, the first counts.
fn written(keyword: &str, settings: &Settings) -> String {
    let mut text = String::new();
    for (nth, setting @ Setting { value, .. }) in settings.iter().enumerate() {
        let key = setting.key();
        if has_setting(keyword, key) && settings[..nth].iter().all(|earlier| earlier.key() != key) {
            text += &if value.is_empty() { format!(" {key}") } else { format!(" {key}={value}") };
        }
    }
    text
}
