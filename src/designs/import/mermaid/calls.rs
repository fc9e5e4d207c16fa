//! Makes operations of the messages of a sequence diagram.
//!
//! Each call starts an operation of its receiver, and what that sends until its next call are the operation's steps.

use std::collections::BTreeSet;

use kernel::action::Ppm;

use super::list;
use super::sequence::{Event, Message};
use crate::complete::{is_write, work};
use crate::graph::{Act, Arrow, Graph, Meaning, Operation, Step, Target};
use crate::kind::{Guess, Kind};
use crate::names::{has_word_prefix, name, one_line, split};
use crate::words::has_word;

/// How often a loop runs, unless it says so.
const REPETITIONS: u16 = 3;
/// The percentage of the requests that take a `break`, or an `option` of a `critical`.
const EXCEPTIONS: u32 = 5;
/// The deepest nesting of fragments and calls that counts.
const MAX_DEPTH: usize = 32;
const RESPONSES: &str = "response return result reply ack ok success 200 201 202";

/// A running operation.
#[derive(Clone, Copy)]
struct Frame {
    target: Target,
    /// The frame that waits for it.
    caller: Option<usize>,
    /// The frame of the same participant that it interrupts, as a callback does.
    interrupted: Option<usize>,
    /// The index of the event that started it.
    since: usize,
    has_responded: bool,
    /// The event that began the branch in which it last responded.
    responded_in: Option<usize>,
}

/// An open fragment.
struct Fragment<'a> {
    keyword: &'a str,
    text: &'a str,
    branches: u32,
    /// The indexes of the events that began it, and its present branch.
    start: usize,
    since: usize,
    /// The participants' frames at its start.
    before: Vec<Option<usize>>,
    /// The step that has the first call of each branch of `par`, and the branch of its last call.
    fork: Option<(Target, usize, usize)>,
}

struct Builder<'a> {
    graph: &'a mut Graph,
    events: &'a [Event],
    now: usize,
    frames: Vec<Frame>,
    /// The latest frame of each participant.
    current: Vec<Option<usize>>,
    fragments: Vec<Fragment<'a>>,
    /// Who has called whom.
    called: BTreeSet<(usize, usize)>,
    /// The solid arrows that are taken for responses.
    doubtful: BTreeSet<(usize, usize)>,
}

/// Adds the operations that some events describe.
pub fn add(graph: &mut Graph, events: &[Event]) {
    revise_clients(graph, events);
    let current = vec![None; graph.components.len()];
    let mut builder = Builder {
        graph,
        events,
        now: 0,
        frames: Vec::new(),
        current,
        fragments: Vec::new(),
        called: BTreeSet::new(),
        doubtful: BTreeSet::new(),
    };
    let (mut own, mut too_deep) = (BTreeSet::new(), 0);
    for (now, event) in events.iter().enumerate() {
        builder.now = now;
        match event {
            Event::Message(it) if it.from == it.to => _ = own.insert(it.from),
            Event::Message(it) => builder.message(it),
            Event::Open(..) if builder.fragments.len() == MAX_DEPTH => too_deep += 1,
            Event::Open(keyword, text, branches) => {
                let before = builder.current.clone();
                builder.fragments.push(Fragment {
                    keyword,
                    text,
                    branches: *branches,
                    start: now,
                    since: now,
                    before,
                    fork: None,
                });
            }
            Event::Branch(text) => {
                if let Some(it) = builder.fragments.last_mut().filter(|_| too_deep == 0) {
                    (it.text, it.since) = (text, now);
                    for (current, before) in builder.current.iter_mut().zip(&it.before) {
                        *current = before.or(*current);
                    }
                }
            }
            Event::Close if too_deep > 0 => too_deep -= 1,
            Event::Close => _ = builder.fragments.pop(),
        }
    }
    let doubtful = builder.doubtful;
    if !doubtful.is_empty() {
        let title = |it: usize| graph.components[it].title();
        let arrows =
            doubtful.into_iter().map(|(from, to)| format!("{} → {}", title(from), title(to)));
        graph.remark(format!(
            "Solid arrows back to a caller that waits are taken for responses: {}",
            list(arrows.collect())
        ));
    }
    if !own.is_empty() {
        let titles = own.into_iter().map(|it| graph.components[it].title()).collect();
        graph.remark(format!(
            "Messages of a participant to itself count as its work: {}",
            list(titles)
        ));
    }
}

fn messages(events: &[Event]) -> impl Iterator<Item = &Message> {
    events.iter().filter_map(|event| match event {
        Event::Message(it) if it.from != it.to => Some(it),
        _ => None,
    })
}

/// A client that is called before it sends anything is no load, and what begins with an HTTP request is no broker.
fn revise_clients(graph: &mut Graph, events: &[Event]) {
    if let Some(Message { from, text, .. }) = messages(events).next()
        && graph.kind(*from).is_passive()
        && !graph.components[*from].guess.is_stated
        && ["GET /", "POST /", "PUT /"].iter().any(|it| text.starts_with(it))
    {
        graph.components[*from].guess = Guess::new(Kind::Load, "it sends the first request");
    }
    let mut seen = BTreeSet::new();
    for Message { from, to, .. } in messages(events) {
        seen.insert(*from);
        if seen.insert(*to) && graph.kind(*to) == Kind::Load {
            let kind =
                if graph.components[*to].guess.is_stated { Kind::External } else { Kind::Service };
            graph.components[*to].guess =
                Guess::new(kind, format!("{} calls it", graph.components[*from].title()));
        }
    }
}

/// The name of an operation: the first words of a message, without its number and its arguments.
fn operation_name(text: &str, default: &str) -> String {
    let text = text.trim_start_matches(|c: char| !c.is_alphabetic());
    let mut words = split(text.split(['(', '{', '[', '\n', '?', ',']).next().unwrap_or_default());
    words.retain(|it| it.is_ascii());
    words.truncate(4);
    name(&words.join("-")).unwrap_or(default.into())
}

/// Whether a message to a store or a cache writes, if it tells. Its first verb decides.
fn writes(text: &str) -> Option<bool> {
    const READS: &str =
        "read quer get fetch load search select look find check retriev verif validat";
    let verbs = split(text).into_iter().find_map(|word| {
        let writes = is_write(&word)
            || has_word_prefix(&word, "commit upsert remov invalidat incr decr")
            || has_word(&word, "add cache log mark");
        (writes || has_word_prefix(&word, READS)).then_some(writes)
    });
    let has = |words: &str| words.split(' ').any(|it| text.to_lowercase().contains(it));
    let assigns = || text.contains(" = ").then_some(true);
    verbs.or_else(assigns).or_else(|| has("保存 写 更新 插入 删除 创建 登録 削除 сохран запис обнов guardar salvar speicher enregistr").then_some(true))
}

impl Builder<'_> {
    fn message(&mut self, message: &Message) {
        let Message { from, to, ref text, .. } = *message;
        let (sender, receiver) = (self.graph.kind(from), self.graph.kind(to));
        let arrow = |meaning| Arrow {
            label: text.clone(),
            why: format!("it stands for “{}”", one_line(text, 40)),
            ..Arrow::new(from, to, meaning)
        };
        if self.is_response(message) {
            if !message.is_dotted
                && sender.is_service()
                && receiver != Kind::Load
                && !has_word(text, RESPONSES)
            {
                self.doubtful.insert((from, to));
            }
            self.respond(from);
        } else if sender == Kind::Broker && receiver.is_service() {
            self.deliver(from, to, text);
        } else if sender.is_passive() || receiver == Kind::Load {
            self.called.insert((from, to));
            self.graph.connect(arrow(Meaning::Unknown));
        } else if receiver == Kind::Broker
            && sender.is_service()
            && has_word_prefix(text, "consum subscrib listen poll pull dequeu receiv")
        {
            match self.graph.components[to].operations.is_empty() {
                true => self.graph.connect(arrow(Meaning::Consumes)),
                false => self.deliver(to, from, text),
            }
        } else if !(receiver == Kind::Broker
            && has_word(text, "ack acknowledge nack commit offset"))
        {
            self.call(message);
        }
    }

    fn is_response(&self, message: &Message) -> bool {
        let Message { from, to, ref text, is_dotted, is_async } = *message;
        let own = self.current[from].map(|it| self.frames[it]);
        let callers =
            std::iter::successors(own.and_then(|it| it.caller), |it| self.frames[*it].caller);
        let distance =
            callers.take(MAX_DEPTH).position(|it| self.frames[it].target.component == to);
        let has_called = self.called.contains(&(to, from));
        let is_open = own.is_some_and(|it| !it.has_responded);
        match self.graph.kind(from) {
            Kind::Load => is_dotted && has_called,
            Kind::Broker => {
                distance == Some(0) && is_open && (is_dotted || has_word(text, RESPONSES))
            }
            Kind::Store | Kind::Cache => has_called,
            _ if self.graph.kind(to) == Kind::Load => has_called || is_dotted && distance.is_some(),
            _ if has_word(text, "webhook callback") => false,
            _ if is_dotted && !is_async || has_word(text, RESPONSES) => {
                distance.is_some() || has_called && is_dotted
            }
            _ if distance.is_none() || !is_open => false,
            // A solid arrow back is a call only if it gets a response of its own.
            _ => {
                let is_between =
                    |it: &&Message| [(from, to), (to, from)].contains(&(it.from, it.to));
                let later = &self.events[self.now + 1..];
                let next = messages(&later[..later.len().min(200)]).find(is_between);
                !next.is_some_and(|it| it.from == to && it.is_dotted)
            }
        }
    }

    fn respond(&mut self, from: usize) {
        let Some(at) = self.current[from] else { return };
        let since = self.frames[at].since;
        // After a response in only one case, the other cases go on.
        let is_certain = self.fragments.iter().all(|it| it.since < since || it.keyword == "rect");
        self.frames[at].has_responded |= is_certain;
        self.frames[at].responded_in = self.fragments.last().map(|it| it.since);
        self.current[from] = self.frames[at].interrupted.or(Some(at));
    }

    /// Starts a frame for an operation, which gets its work if it is new.
    fn start(&mut self, target: Target, caller: Option<usize>) -> usize {
        let kind = self.graph.kind(target.component);
        if self.graph[target].steps.is_empty() {
            self.graph[target].steps.extend(work(kind));
        }
        let mut callers =
            std::iter::successors(caller, |it| self.frames[*it].caller).take(MAX_DEPTH);
        let interrupted = callers.find(|it| self.frames[*it].target.component == target.component);
        self.current[target.component] = Some(self.frames.len());
        self.frames.push(Frame {
            target,
            caller,
            interrupted,
            since: self.now,
            has_responded: false,
            responded_in: None,
        });
        self.frames.len() - 1
    }

    /// Lets a service consume the event that a message names, or else the last that was published.
    fn deliver(&mut self, broker: usize, consumer: usize, text: &str) {
        let said = split(text);
        let last = self.current[broker].map(|it| self.frames[it].target);
        let known = self.graph.targets(broker).max_by_key(|it| {
            let words = self.graph[*it].name.split('-');
            (words.filter(|word| said.iter().any(|it| it == word)).count(), Some(*it) == last)
        });
        let event =
            known.unwrap_or_else(|| self.graph.operation(broker, &operation_name(text, "message")));
        let target = self.graph.consumer(consumer, event);
        self.start(target, None);
    }

    fn call(&mut self, message: &Message) {
        let Message { from, to, ref text, .. } = *message;
        let caller = self.current[from].unwrap_or_else(|| {
            let target = self
                .graph
                .operation(from, if self.graph.kind(from) == Kind::Load { "" } else { "handle" });
            let frame = self.start(target, None);
            // Nothing calls it, so all fragments count.
            self.frames[frame].since = 0;
            frame
        });
        let (kind, mut reasons) = (self.graph.kind(to), Vec::new());
        let target = match kind {
            Kind::Store | Kind::Cache => {
                let writes = writes(text);
                reasons.extend(
                    writes.is_none().then(|| format!("“{}” only reads", one_line(text, 40))),
                );
                self.graph.operation(to, if writes == Some(true) { "write" } else { "read" })
            }
            Kind::Broker => {
                // A line break after the verb or a dot only wraps the event's name.
                let text = text.replace(".\n", ".");
                let is_wrapped = text.lines().next().is_some_and(|it| {
                    split(it).len() == 1 && has_word(it, "publish emit send produce enqueue")
                });
                let name = operation_name(&text.replacen('\n', " ", is_wrapped.into()), "message");
                let event = ["publish-", "emit-", "send-", "produce-", "enqueue-"]
                    .iter()
                    .find_map(|it| name.strip_prefix(it));
                self.graph.operation(to, event.unwrap_or(&name))
            }
            _ => {
                let operations = &mut self.graph.components[to].operations;
                operations.push(Operation {
                    name: operation_name(text, "handle"),
                    ..Operation::default()
                });
                Target { component: to, operation: operations.len() - 1 }
            }
        };
        let frame = self.frames[caller];
        let is_in_branch = self.fragments.iter().any(|it| Some(it.since) == frame.responded_in);
        let is_late = (frame.has_responded || is_in_branch) && frame.caller.is_some();
        let is_answered = || {
            let later = &self.events[self.now + 1..];
            messages(&later[..later.len().min(200)]).any(|it| (it.from, it.to) == (to, from))
        };
        let is_one_way = message.is_dotted && !message.is_async && !is_answered();
        let is_webhook =
            self.graph.kind(from) == Kind::External && has_word(text, "webhook callback");
        let is_sent =
            !kind.is_passive() && (message.is_async || is_late || is_one_way || is_webhook);
        if is_late {
            reasons.push(format!(
                "it is drawn after the response{}",
                if is_sent { ", so nobody waits" } else { ", but is done before it" }
            ));
        } else if is_sent && is_one_way {
            reasons.push("nobody waits, since the arrow is dotted".into());
        } else if is_sent && is_webhook {
            reasons.push("nobody waits for a webhook".into());
        }
        let act = if is_sent { Act::Send(target.into()) } else { Act::Call(vec![target.into()]) };
        self.add_step(self.frames[caller], act, reasons);
        self.called.insert((from, to));
        self.start(target, (!is_sent).then_some(caller));
    }

    /// Adds a step to an operation, as the fragments that have begun since its start say.
    fn add_step(&mut self, frame: Frame, act: Act, mut reasons: Vec<String>) {
        let mut step = Step::from(act);
        let mut percent = 100;
        for Fragment { keyword, text, branches, start, since, .. } in
            self.fragments.iter().filter(|it| it.since >= frame.since)
        {
            let text = one_line(if text.is_empty() { "else" } else { text }, 40);
            let share = match *keyword {
                "alt" | "opt" => 100 / (*branches).max(2),
                "break" => EXCEPTIONS,
                "critical" if since > start => EXCEPTIONS,
                "loop" => {
                    let stated = count(&text);
                    reasons.extend(
                        stated
                            .is_none()
                            .then(|| format!("the loop “{text}” runs {REPETITIONS} times")),
                    );
                    step.times = step.times.saturating_mul(stated.unwrap_or(REPETITIONS));
                    continue;
                }
                _ => continue,
            };
            percent = (percent * share / 100).max(1);
            reasons.push(format!("“{text}” in {share}% of the cases, drawn for each step"));
        }
        (step.share, step.why) = (Ppm(percent * 10_000), reasons.join("; "));
        let is_publish =
            step.calls().iter().any(|it| self.graph.kind(it.target.component) == Kind::Broker);
        let steps = &mut self.graph[frame.target].steps;
        let parallel = self
            .fragments
            .iter_mut()
            .rev()
            .find(|it| it.keyword.starts_with("par") && it.since >= frame.since);
        if let (Some(parallel), Act::Call(new), false) = (parallel, &step.act, is_publish) {
            match &mut parallel.fork {
                None => parallel.fork = Some((frame.target, steps.len(), parallel.since)),
                Some((target, at, branch)) if *target == frame.target => {
                    let is_first = std::mem::replace(branch, parallel.since) != parallel.since;
                    let is_alike = (steps[*at].share, steps[*at].times) == (step.share, step.times);
                    if let (Act::Call(calls), true) = (&mut steps[*at].act, is_first && is_alike) {
                        return calls.extend(new);
                    }
                    reasons.push(
                        "it follows the parallel calls, since a branch has room for one".into(),
                    );
                    step.why = reasons.join("; ");
                }
                Some(_) => {}
            }
        }
        steps.push(step);
    }
}

/// How often a loop runs, if its text says: `5 times`, `3x`.
fn count(text: &str) -> Option<u16> {
    let words = split(text);
    let found = words.iter().enumerate().find_map(|(at, word)| {
        let is_count = words
            .get(at + 1)
            .is_none_or(|unit| has_word(unit, "time x retries attempt item iteration"));
        word.trim_matches('x').parse().ok().filter(|_| is_count)
    });
    found.filter(|it| *it > 0)
}
