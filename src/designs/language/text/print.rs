//! Writes a design in its canonical form: regions, distances, blocks, edges, promises and decisions, without defaults.

use std::collections::BTreeSet;

use pattern::view::join;

use super::settings::{Setting, Settings, Value};
use super::tree::{
    Act, Arrivals, Block, Call, Claim, Comments, Condition, Expression, Fact, Kind, Operation,
    Request, Row, Source, Step, Sweep, Tree, Write,
};
use crate::quantity::{Delay, Span};

/// The most columns of an operation in one line.
const WIDTH: usize = 120;

/// The lines of a design.
pub fn print(tree: &Tree) -> Vec<String> {
    let mut printer = Printer::new(tree);
    printer.lines.extend(tree.preamble.iter().map(|it| comment(it)));
    for it in &tree.regions {
        printer.line(0, format!("region {}{}", it.name, settings(&it.settings)), &it.comments);
    }
    for it in &tree.distances {
        let [a, b] = &it.regions;
        printer.line(0, format!("distance {a} {b} {}", Span(it.latency)), &it.comments);
    }
    for it in &tree.blocks {
        let arrivals = part(
            it.arrivals.map(arrivals).map(|(word, value)| match word {
                "once" => format!("once at {value}"),
                _ => format!("{word} {value}"),
            }),
            "",
        );
        let code = format!("{} {}{arrivals}{}", it.kind.keyword(), it.name, settings(&it.settings));
        printer.line(0, code, &it.comments);
        it.operations.iter().for_each(|it| printer.operation(it));
    }
    for it in
        tree.edges.iter().filter(|it| !it.settings.given.is_empty() || !it.comments.is_empty())
    {
        let code = format!("edge {} -> {}{}", it.from, it.to, settings(&it.settings));
        printer.line(0, code, &it.comments);
    }
    for it in &tree.promises {
        printer.line(0, format!("promise {}", claim(&it.claim)), &it.comments);
    }
    for line in &tree.decisions {
        printer.line(0, line.decision.to_string(), &line.comments);
    }
    printer.lines.extend(tree.comments.iter().map(|it| comment(it)));
    printer.lines
}

/// The lines of a block's operations, indented as in the design.
pub fn operations(tree: &Tree, block: &Block) -> Vec<String> {
    let mut printer = Printer::new(tree);
    block.operations.iter().for_each(|it| printer.operation(it));
    printer.lines
}

/// A step without the steps inside it.
pub(crate) fn step(tree: &Tree, step: &Step) -> String {
    Printer::new(tree).head(step)
}

pub(crate) fn request(tree: &Tree, request: &Request) -> String {
    Printer::new(tree).request(request)
}

/// The word for a load's arrivals, and their value.
pub fn arrivals(arrivals: Arrivals) -> (&'static str, String) {
    match arrivals {
        Arrivals::Open(rate) => ("open", rate.to_string()),
        Arrivals::Every(span) => ("every", Span(span).to_string()),
        Arrivals::Closed(users) => ("closed", users.to_string()),
        Arrivals::Once(time) => ("once", Span(time).to_string()),
    }
}

/// An optional part of a statement, with a space and the word that comes before it.
fn part(value: Option<impl std::fmt::Display>, word: &str) -> String {
    let space = if word.is_empty() { "" } else { " " };
    value.map_or(String::new(), |it| format!(" {word}{space}{it}"))
}

fn comment(text: &str) -> String {
    if text.is_empty() || text.starts_with('#') { format!("#{text}") } else { format!("# {text}") }
}

/// Settings, each after a space.
fn settings(settings: &Settings) -> String {
    settings.given.iter().map(|given| part(Some(setting(given)), "")).collect()
}

/// A setting with its key.
pub fn setting(setting: &Setting) -> String {
    let key = setting.spec.about.key;
    match &setting.value {
        Value::Flag(true) => key.into(),
        Value::Flag(false) => format!("{key}=off"),
        Value::Delay(delay @ Delay::Percentiles(..)) => format!("{key} {delay}"),
        _ => format!("{key}={}", setting.printed()),
    }
}

struct Printer<'a> {
    brokers: BTreeSet<&'a str>,
    lines: Vec<String>,
}

impl Printer<'_> {
    fn new(tree: &Tree) -> Printer<'_> {
        let brokers = tree.blocks.iter().filter(|it| it.kind == Kind::Broker);
        Printer { brokers: brokers.map(|it| it.name.text.as_str()).collect(), lines: Vec::new() }
    }

    fn line(&mut self, indent: usize, code: String, comments: &Comments) {
        let indent = " ".repeat(indent);
        self.lines.extend(comments.above.iter().map(|it| format!("{indent}{}", comment(it))));
        let after =
            comments.after.as_ref().map_or(String::new(), |it| format!("  {}", comment(it)));
        self.lines.push(format!("{indent}{code}{after}"));
    }

    fn operation(
        &mut self,
        Operation { broker, name, settings: own, steps, comments }: &Operation,
    ) {
        let broker = broker.as_ref().map_or(String::new(), |it| format!("{it}."));
        let head = match name.text.as_str() {
            "" => "do:".into(),
            name => format!("on {broker}{name}{}:", settings(own)),
        };
        if steps.iter().all(is_plain) {
            let head = if name.text.is_empty() { "do" } else { &head };
            let code = format!("{head} {}", join(steps.iter().map(|it| self.head(it)), "; "));
            if 2 + code.len() <= WIDTH {
                return self.line(2, code, comments);
            }
        }
        self.line(2, head, comments);
        steps.iter().for_each(|it| self.step(4, "", it));
    }

    /// Writes a step after a prefix, which is `else ` in a chain.
    fn step(&mut self, indent: usize, prefix: &str, step: &Step) {
        let head = format!("{prefix}{}", self.head(step));
        let bodies = step.act.bodies();
        let Some(body) = bodies.first() else { return self.line(indent, head, &step.comments) };
        let otherwise = bodies.get(1).map_or(&[][..], |it| it);
        let inline_else = self.inline(otherwise);
        if let (Act::Try(..), Some(body)) = (&step.act, self.inline(body))
            && (otherwise.is_empty() || inline_else.is_some())
        {
            return self.line(
                indent,
                format!("{head} {body}{}", part(inline_else, "else")),
                &step.comments,
            );
        }
        self.body(indent, &head, body, &step.comments);
        match otherwise {
            [] => {}
            [next @ Step { act: Act::If(..), .. }] => self.step(indent, "else ", next),
            _ => self.body(indent, "else", otherwise, &Comments::default()),
        }
    }

    fn body(&mut self, indent: usize, head: &str, steps: &[Step], comments: &Comments) {
        if let Some(step) = self.inline(steps) {
            return self.line(indent, format!("{head}: {step}"), comments);
        }
        self.line(indent, format!("{head}:"), comments);
        steps.iter().for_each(|it| self.step(indent + 2, "", it));
    }

    /// The text of a body that stays in the line of its head.
    fn inline(&self, steps: &[Step]) -> Option<String> {
        if let [step] = steps { is_plain(step).then(|| self.head(step)) } else { None }
    }

    /// A step without its bodies.
    fn head(&self, step: &Step) -> String {
        let act = match &step.act {
            Act::Work(delay) => format!("work {delay}"),
            Act::Wait(delay) => format!("wait {delay}"),
            Act::Call { into, requests, via, undo } => format!(
                "{}{}{}{}",
                into.as_ref().map_or(String::new(), |it| format!("{it} = ")),
                join(requests.iter().map(|it| self.request(it)), " & "),
                part(via.as_ref().map(|it| &it.text), "via"),
                part(undo.as_ref().map(|it| self.request(it)), "undo"),
            ),
            Act::Send(request) => format!("send {}", self.request(request)),
            Act::Assign(name, value) => format!("{name} = {}", expression(value)),
            Act::Fact(it) => format!("fact {}", fact(it)),
            Act::If(it, ..) => condition(it),
            Act::Alternative(share, _) => share.to_string(),
            Act::Try(..) => "try".into(),
            Act::Repeat(times, _) => format!("repeat {times}"),
            Act::Transaction(level, _) => {
                format!("transaction{}", part(level.map(|it| it.word()), ""))
            }
            Act::Lease(it, time, _) => format!("lease {} for {}", row(it), Span(*time)),
            Act::Sweep(Sweep { store, begun, finished, age }, _) => {
                let finished = join(finished.iter().map(|fact| &fact.text), " or ");
                let age = Span(*age);
                format!("sweep {store} for {begun} without {finished} after {age}")
            }
            Act::Return(value) => format!("return{}", part(value.as_ref().map(expression), "")),
            Act::Unlock(store) => format!("unlock {store}"),
            Act::Fail => "fail".into(),
            Act::Reject => "reject".into(),
            Act::Crash => "crash".into(),
            Act::Skip => "skip".into(),
        };
        act + &part(step.guard.as_ref().map(condition), "")
    }

    fn request(&self, request: &Request) -> String {
        let from = |source: &Option<Source>| part(source.map(Source::word), "from");
        match request {
            Request::Operation(it) if self.brokers.contains(it.block.text.as_str()) => {
                format!("publish {}", call(it))
            }
            Request::Operation(it) => call(it),
            Request::Broadcast(it) => format!("broadcast {}", call(it)),
            Request::Read(it, source) => format!("read {}{}", row(it), from(source)),
            Request::Scan(store, source) => format!("scan {store}{}", from(source)),
            Request::Lock { row: it, shared } => {
                format!("lock {}{}", row(it), part(shared.then_some("shared"), ""))
            }
            Request::LockTable(store) => format!("lock table {store}"),
            Request::Write(it) => write(it),
            Request::Invalidate(it) => format!("invalidate {}", row(it)),
        }
    }
}

/// Whether a step can share a line with others.
fn is_plain(step: &Step) -> bool {
    step.comments.is_empty() && step.act.bodies().is_empty()
}

fn write(it: &Write) -> String {
    let verb = it.verb.word();
    let parts = [
        part(it.value.as_ref().map(expression), ""),
        part(it.if_unchanged.then_some("unchanged"), "if"),
        part(it.through.as_ref().map(|it| &it.text), "through"),
        part(it.fact.as_ref().map(fact), "fact"),
        part(it.publish.as_ref().map(call), "publish"),
    ];
    format!("{verb} {}{}", row(&it.row), parts.concat())
}

fn call(it: &Call) -> String {
    format!("{}.{}{}", it.block, it.operation, part(it.with.as_ref().map(expression), "with"))
}

pub(crate) fn row(Row { block, key }: &Row) -> String {
    key.as_ref().map_or(block.text.clone(), |key| format!("{block}[{}]", expression(key)))
}

fn fact(it: &Fact) -> String {
    format!("{}{}", it.name, part(it.amount.as_ref().map(expression), ""))
}

/// The number comes last, unless that spares a sign at the start: `balance - 10`, `10 - used`.
pub(crate) fn expression(Expression { variables, constant }: &Expression) -> String {
    let mut terms: Vec<(bool, String)> =
        variables.iter().map(|(minus, it)| (*minus, it.text.clone())).collect();
    if *constant != 0 || terms.is_empty() {
        let is_first = *constant > 0 && terms.first().is_some_and(|it| it.0);
        terms.insert(
            if is_first { 0 } else { terms.len() },
            (*constant < 0, constant.unsigned_abs().to_string()),
        );
    }
    let term = |(index, (minus, text)): (usize, &(bool, String))| {
        let signs = if index == 0 { ["", "-"] } else { [" + ", " - "] };
        format!("{}{text}", signs[usize::from(*minus)])
    };
    terms.iter().enumerate().map(term).collect()
}

pub(crate) fn condition(it: &Condition) -> String {
    match it {
        Condition::Share(_) => format!("for {}", test(it)),
        _ => format!("if {}", test(it)),
    }
}

/// A condition without its first word.
fn test(it: &Condition) -> String {
    match it {
        Condition::Chance(share) | Condition::Share(share) => share.to_string(),
        Condition::Compare(a, it, b) => {
            format!("{} {} {}", expression(a), it.word(), expression(b))
        }
        Condition::AnyOf(alternatives) => {
            let all = |terms: &Vec<_>| terms.iter().map(test).collect::<Vec<_>>().join(" and ");
            alternatives.iter().map(all).collect::<Vec<_>>().join(" or ")
        }
    }
}

/// A promise without its keyword.
pub fn claim(claim: &Claim) -> String {
    let time = |time: &Option<_>, word| part(time.map(Span), word);
    match claim {
        Claim::Recovers(within) => format!("recovers within {}", Span(*within)),
        Claim::AtMostOnce(fact) => format!("{fact} at most once"),
        Claim::ExactlyOnce { after, fact, within } => {
            let after = after.as_ref().map_or(String::new(), |it| format!("{it} => "));
            format!("{after}{fact} exactly once{}", time(within, "within"))
        }
        Claim::LeadsTo(a, b, within) => {
            format!("{a} => {b} within {}", Span(*within))
        }
        Claim::Equal(a, b, within) => format!("{a} = {b} within {}", Span(*within)),
        Claim::Never(a, b) if a.text == b.text => format!("never {a}"),
        Claim::Never(a, b) => format!("never {a} and {b}"),
        Claim::InOrder(fact) => format!("{fact} in order for each key"),
        Claim::Answered { load, within, share, over } => {
            format!("{load} answered within {} for {share}{}", Span(*within), time(over, "over"))
        }
        Claim::Succeeds { load, share, over } => {
            format!("{share} of {load} succeed{}", time(over, "over"))
        }
        Claim::Percentile { load, share, below, over } => {
            let share = share.to_string().replace('%', "");
            format!("p{share} of {load} < {}{}", Span(*below), time(over, "over"))
        }
        Claim::Rto(load, limit) => format!("RTO of {load} < {}", Span(*limit)),
        Claim::OwnWrites(store) => format!("own writes are read from {store}"),
        Claim::NoOldLeader(store) => format!("no old leader overwrites {store}"),
        Claim::NoLostUpdate(store) => format!("no lost update in {store}"),
        Claim::WritesStay(store) => format!("acknowledged writes stay in {store}"),
        Claim::Bound(store, it, number) => format!("{store} {} {number}", it.word()),
        Claim::ConstantSum(stores, within) => {
            let stores = join(stores.iter().map(|it| &it.text), " and ");
            format!("sum of {stores} is constant{}", time(within, "within"))
        }
        Claim::Staleness(store, age) => {
            format!("reads from {store} are at most {} stale", Span(*age))
        }
        Claim::Follows { view, source, event, within } => {
            let event = event.as_ref().map_or(String::new(), |it| format!(".{it}"));
            format!("{view} follows {source}{event} within {}", Span(*within))
        }
        Claim::LagBelow(broker, count) => format!("lag of {broker} < {count}"),
        Claim::AgeBelow(broker, age) => format!("lag of {broker} < {}", Span(*age)),
        Claim::QueueBelow(block, count) => format!("queue of {block} < {count}"),
    }
}
