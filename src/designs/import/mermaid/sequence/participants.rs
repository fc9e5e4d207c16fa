//! Decides what each participant is by its messages, where its name alone would mislead.

use std::collections::BTreeSet;

use super::wording::{self, is_acknowledgement, is_consumption, is_publication};
use super::{Item, Message, messages};
use crate::complete::is_dead_letter;
use crate::gather::Gather;
use crate::graph::{Component, Graph};
use crate::kind::{Guess, Kind, NO_CLUE};
use crate::names::{has_word_prefix, is_one_of, split};
use crate::words::{self, has_word};

/// Corrects the kinds that names suggest, where the messages contradict them.
pub fn revise(graph: &mut Graph, items: &mut Vec<Item>, working: &BTreeSet<usize>) {
    // A flowchart shows monitoring and tools beside the system, but here they have their place in the order of calls.
    for end in messages(items).flat_map(|message| [message.from, message.to]) {
        if graph.kind(end) == Kind::Omitted {
            graph.components[end].guess = Guess::new(Kind::Service, "it has messages");
        }
    }
    add_request(graph, items);
    for at in 0..graph.components.len() {
        find_queue(graph, items, at);
        guess_by_role(graph, items, at);
    }
    if let Some(Message { from, text, .. }) = messages(items).next()
        && graph.kind(*from).is_passive()
        && !graph.components[*from].guess.is_stated
        && wording::is_request(text)
    {
        graph.components[*from].guess = Guess::new(Kind::Load, "it sends the first request");
    }

    let mut seen = BTreeSet::new();
    let mut pairs = BTreeSet::<(usize, usize)>::new();
    let dotted = messages(items).filter(|message| message.is_dotted);
    let responses: BTreeSet<(usize, usize)> =
        dotted.map(|message| (message.from, message.to)).gather();
    for &Message { from, to, is_dotted, ref text, .. } in messages(items) {
        let Guess { kind, is_stated, product, .. } = graph.components[from].guess;
        let is_call = !is_dotted
            && !pairs.contains(&(to, from))
            && !has_word_prefix(text, "replic sync stream wal");
        let is_answered = responses.contains(&(to, from));
        let is_vague = !is_stated && product.is_none();
        let acts = match kind {
            Kind::Store => is_vague && (graph.kind(to) == Kind::Store || is_answered),
            Kind::Cache => is_vague && is_answered,
            // A queue behind a topic often stands for its consumer too.
            Kind::Broker => {
                let is_fed =
                    pairs.iter().any(|it| it.1 == from && graph.kind(it.0) == Kind::Broker);
                let is_named = has_word(&graph.components[from].title(), "queue topic stream");
                // A real broker has no work of its own, and gets only acknowledgements.
                let is_reply = |it: &Message| {
                    it.is_dotted && (it.from, it.to) == (to, from) && !is_acknowledgement(&it.text)
                };
                matches!(graph.kind(to), Kind::Store | Kind::Cache)
                    && (is_fed || is_vague && !is_named)
                    || !is_stated && working.contains(&from) && messages(items).any(is_reply)
            }
            _ => false,
        };
        if acts && is_call {
            let why = format!("it calls {}", graph.components[to].title());
            graph.components[from].guess = Guess::new(Kind::Service, why);
        }
        let callee = &mut graph.components[to].guess;
        let is_rpc =
            has_word(text, "grpc rpc") || wording::is_request(text) && has_word(text, "api");
        if is_rpc && callee.kind == Kind::Store && !callee.is_stated && callee.product.is_none() {
            *callee = Guess::new(Kind::Service, "it is called through an API");
        }
        pairs.insert((from, to));

        seen.insert(from);
        if seen.insert(to) && graph.kind(to) == Kind::Load {
            let kind =
                if graph.components[to].guess.is_stated { Kind::External } else { Kind::Service };
            graph.components[to].guess =
                Guess::new(kind, format!("{} calls it", graph.components[from].title()));
        }
    }
}

/// Decides the kind of a participant whose name says nothing, or whose id contradicts its name.
fn guess_by_role(graph: &mut Graph, items: &[Item], at: usize) {
    let own = Vec::from_iter(messages(items).filter(|it| it.from == at || it.to == at));
    let peers: BTreeSet<usize> = own.iter().flat_map(|it| [it.from, it.to]).gather();
    let is_sql = |verb: &str| is_one_of(verb, "SELECT INSERT UPDATE");
    let named = words::guess(&graph.title(at)).map(|guess| guess.kind);
    let is_called = own.iter().any(|it| it.to == at && it.from != at && !it.seems_response());
    let is_dead = is_dead_letter(&graph.title(at));
    let is_first =
        messages(items).next().is_some_and(|it| it.from == at && graph.kind(it.to).is_service());
    let Component { guess, notes, .. } = &mut graph.components[at];
    *guess = if guess.is_stated || !guess.kind.is_service() {
        return;
    } else if own.is_empty() {
        // A service would get a load of its own.
        Guess::new(Kind::External, "it has no message")
    } else if guess.kind != Kind::Service || named.is_some_and(|it| it != Kind::Load) {
        return;
    } else if is_dead {
        Guess::new(Kind::Broker, "it holds dead letters")
    } else if is_first && (named.is_some() || peers.len() == 2 && !is_called) {
        Guess::new(Kind::Load, "it sends the first request")
    } else if own.iter().any(|it| it.text.split_once(' ').is_some_and(|(verb, _)| is_sql(verb)))
        && own.iter().all(|it| it.to == at || it.is_dotted)
    {
        Guess::new(Kind::Store, "it gets SQL statements")
    } else {
        return;
    };
    notes.retain(|note| note != NO_CLUE);
}

/// A diagram may begin inside a service, and show its client only with the response.
fn add_request(graph: &mut Graph, items: &mut Vec<Item>) -> Option<()> {
    let entry = messages(items).next().filter(|it| graph.kind(it.from).is_service())?.from;
    let is_client = |at: usize| {
        graph.kind(at) == Kind::Load || has_word(&graph.components[at].title(), "client")
    };
    let first = messages(items).find(|it| is_client(it.from) || is_client(it.to))?;
    let is_answered = first.from == entry && first.is_dotted && wording::is_response(&first.text);
    let from = is_answered.then_some(first.to)?;
    let request = Message { line: first.line, from, to: entry, ..Message::default() };
    let [client, service] = [from, entry].map(|at| graph.components[at].title());
    graph.remark(format!("{client} gets a response from {service}, so its request is added"));
    items.insert(0, Item::Message(request));
    Some(())
}

/// Makes a broker of what is used as a queue. A cache may hold other values too; anything else must be only a queue.
fn find_queue(graph: &mut Graph, items: &mut [Item], at: usize) {
    let Guess { kind, is_stated, product, .. } = graph.components[at].guess;
    let inbound = Vec::from_iter(messages(items).filter(|it| it.to == at));
    let has = |test: fn(&str) -> bool| inbound.iter().any(|it| test(&it.text));
    let is_unasked = |it: &Message| it.from == at && inbound.iter().all(|to| to.from != it.to);
    let delivers = |it: &Message| product == Some("redis") || is_consumption(&it.text);
    let is_pushed = |it: &Message| graph.kind(it.to).is_service() && is_unasked(it) && delivers(it);
    let is_drained = has(is_consumption) || messages(items).any(is_pushed);
    let is_fed = has(is_publication);
    let is_pure = is_fed
        && !has(|it| !(is_publication(it) || is_consumption(it) || is_acknowledgement(it)))
        && inbound.iter().all(|it| !graph.kind(it.from).is_passive());
    let name = split(&graph.components[at].title()).pop().unwrap_or_default();
    let is_channel = has_word(&name, "channel buffer") && has(wording::is_fetch);
    let is_queue =
        is_channel || is_drained && is_pure || kind == Kind::Cache && (is_drained || is_fed);
    let has_values = (kind == Kind::Cache || product == Some("redis")) && is_fed;
    // What a cache passes on to another participant is an event, with or without a verb.
    let passed_on = |from: usize| messages(items).filter(move |it| it.from == at && it.to != from);
    let is_event = |own: &Message| passed_on(own.from).any(|it| it.text.contains(&own.text));
    let enqueued = enqueued(items, at);
    let values = inbound.iter().filter(|it| has_values && is_value(&it.text) && !is_event(it));
    let values = values.filter(|it| !enqueued.contains(&it.line));
    let values = Vec::from_iter(values.map(|message| message.line));

    if is_queue && !is_stated && kind != Kind::Broker {
        let guess = Guess::new(Kind::Broker, "its messages use it as a queue");
        graph.components[at].guess = Guess { product, ..guess };
        graph.components[at].notes.retain(|note| note != NO_CLUE);
    }
    if !values.is_empty() && graph.kind(at) == Kind::Broker {
        let broker = graph.components[at].clone();
        let label = format!("{} values", broker.title());
        let id = format!("{}: values", broker.id);
        let guess = Guess { product, ..Guess::new(Kind::Cache, "these messages are no events") };
        let lines = Vec::from_iter(values.iter().map(usize::to_string)).join(", ");
        graph.remark(format!(
            "{} is both a queue and a cache, so it becomes two blocks, which fail separately; the cache is {label} (lines: {lines})",
            broker.title()
        ));
        let cache = graph.component(&id);
        graph.components[cache] = Component { id, label, guess, ..broker };
        move_values(items, at, cache, &values, &mut None);
    }
}

/// The lines of the messages to a queue that a delivery follows, for which no earlier publication accounts.
fn enqueued(items: &[Item], queue: usize) -> Vec<usize> {
    let mut lines = Vec::new();
    let mut pending = 0_usize;
    let mut latest: Option<&Message> = None;
    for message in messages(items).filter(|it| [it.from, it.to].contains(&queue)) {
        let is_inbound = message.to == queue;
        let peer = if is_inbound { message.from } else { message.to };
        if is_inbound && !is_consumption(&message.text) {
            pending += usize::from(is_publication(&message.text));
            latest = Some(message);
        } else if latest.is_none_or(|it| it.from != peer) || is_consumption(&message.text) {
            let cause = latest.take().filter(|it| pending == 0 && it.from != peer);
            lines.extend(cause.map(|it| it.line));
            pending = pending.saturating_sub(1);
        } else if !wording::is_receipt(&message.text) {
            // A response with data shows a read.
            latest = None;
        }
    }
    lines
}

/// Whether a message to a cache is about a value, and not about its queue.
fn is_value(text: &str) -> bool {
    let is_receipt =
        has_word(text, "ack acknowledge nack xack") || wording::begins_with(text, "mark move");
    !(is_publication(text) || is_consumption(text) || is_receipt)
}

/// Lets a cache get the messages to a broker that are about values, and respond to the `asker` of the latest.
fn move_values(
    items: &mut [Item],
    broker: usize,
    cache: usize,
    lines: &[usize],
    asker: &mut Option<usize>,
) {
    for item in items {
        match item {
            Item::Fragment(fragment) => {
                let before = *asker;
                for branch in &mut fragment.branches {
                    *asker = before;
                    move_values(&mut branch.items, broker, cache, lines, asker);
                }
            }
            Item::Message(Message { line, from, to, .. }) if *to == broker => {
                *asker = lines.contains(line).then_some(*from);
                *to = if asker.is_some() { cache } else { broker };
            }
            Item::Message(Message { from, to, text, .. }) => {
                if *from == broker && *asker == Some(*to) && !is_consumption(text) {
                    *from = cache;
                }
            }
        }
    }
}
