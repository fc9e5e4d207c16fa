//! The figure of the outbox: the way of each event from the committed change through the outbox and the topic to its
//! effects.

use super::event::{Change, Event};
use super::message::Message;
use super::properties::{Stage, stage};
use super::service::State;
use super::{Mode, Node, Outbox, Path, Timer};
use common::steps::{obstacle, stalled};
use kernel::vec_map::VecMap;
use pattern::figure::cause::with_cause;
use pattern::figure::offsets::{Cell, Offsets, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, Outbox>;

/// The number of published events whose publishers are remembered.
const REMEMBERED: usize = 64;

/// The way of the events.
#[derive(Clone, Default)]
pub(super) struct Pipeline {
    /// What each consumer has done with them.
    readers: VecMap<NodeId, Reader>,
    /// Who has first sent each of the latest events to the broker.
    publishers: Vec<(Change, NodeId)>,
    /// The last change that the service has left without an event, and whether it was down then.
    abandoned: Option<(Change, bool)>,
}

/// Something that has gone wrong.
struct Finding {
    sentence: String,
    cause: Option<String>,
}

#[derive(Clone)]
struct Reader {
    effects: Row,
    /// The changes that it is processing, and how many effects it had before.
    batch: Vec<Change>,
    known: usize,
}

impl Illustrator<Outbox> for Pipeline {
    fn observe(&mut self, it: &Outbox, all: &All, step: &Step<Outbox>) {
        self.observe_publishing(it, all, step);
        let Some(Node::Consumer(consumer)) = all.node(step.node) else { return };
        let (name, effects) = (all.name(step.node), &all.disk(step.node).inbox.effects);
        let reader = self.readers.get_or_insert_with(step.node, || Reader {
            effects: Row::new(&format!("effects at {name}|{name}"), step.node),
            batch: Vec::new(),
            known: 0,
        });
        if matches!(step.expired(), Some(Timer::Processing)) {
            for change in &reader.batch {
                let is_applied = effects.get(reader.known) == Some(change);
                reader.effects.push(match is_applied {
                    false => cell(*change, "ignored", Hue::Good, Fill::Dashed),
                    true if has_recently(effects[..reader.known].iter().copied(), *change) => {
                        wrong(*change, "applied again|again")
                    }
                    true => cell(*change, "applied", Hue::Good, Fill::Light),
                });
                reader.known += usize::from(is_applied);
            }
        }
        reader.known = effects.len();
        reader.batch = collect(consumer.batch.iter().flat_map(|it| &it.1).map(|it| it.change));
    }

    fn figure(&self, it: &Outbox, all: &All) -> Figure {
        let mut findings = Vec::new();
        let mut rows = vec![self.commits(it, all, &mut findings)];
        rows.extend(waiting(it, all));
        let mut topic = self.topic(it, all, &mut findings);
        if let Some((_, lost)) = rows[0].violation().filter(|_| topic.violation().is_none()) {
            topic.say("an event is missing|missing", Hue::Violation);
            if topic.first + topic.cells.len() as u32 == topic.end {
                topic.push(Cell::new(&lost.chip.text, "missing", Hue::Violation, Fill::Dashed));
            }
        }
        rows.push(topic);
        let mut ignored = None;
        for (id, Reader { effects, .. }) in self.readers.iter() {
            let (mut row, name) = (effects.clone(), all.name(*id));
            if let Some((_, cell)) = effects.violation() {
                let sentence = format!("{name} has applied “{}” more than once", cell.name());
                let cause = (!it.consumer_dedup).then(|| {
                    format!(
                        "“{}” was delivered again, and {name} keeps no inbox to recognise it",
                        cell.name()
                    )
                });
                findings.push(Finding { sentence, cause });
                row.say("applied twice|twice", Hue::Violation);
            } else if let Some(cell) = effects.cells.iter().rfind(|it| it.chip.fill == Fill::Dashed)
            {
                ignored = Some(format!(
                    "{name} found “{}” in its inbox, and ignored the duplicate",
                    cell.name()
                ));
                row.say("duplicate ignored|deduplicated", Hue::Good);
            }
            rows.push(row);
        }

        let (sentence, cause) =
            findings.into_iter().next().map(|first| (first.sentence, first.cause)).unzip();
        let sentence = sentence.or_else(|| held_up(it, all)).or(ignored);
        let content = Content::Offsets(Offsets { sample: "order 7 placed|out of order", rows });
        let figure = Figure::new(
            "From commit to effect",
            content,
            sentence.unwrap_or_else(|| flowing(it, all)),
        );
        with_cause(figure, cause.flatten())
    }
}

impl Pipeline {
    fn observe_publishing(&mut self, it: &Outbox, all: &All, step: &Step<Outbox>) {
        for (_, message) in step.sent() {
            if let Message::Publish(event) = message
                && self.publisher(event.change).is_none()
            {
                self.publishers.push((event.change, step.node));
                self.publishers.drain(..self.publishers.len().saturating_sub(REMEMBERED));
            }
        }

        // In a dual write, every change is without an event until the service has finished its command.
        let state = service(it, all);
        if (step.node == it.service() || step.node == it.database())
            && state.is_none_or(|state| state == State::Idle)
            && let Some(&last) = all.disk(it.database()).tables.commits.0.last()
            && !self.has_abandoned(last)
            && stage(it, all, last) == Stage::Lost
        {
            self.abandoned = Some((last, state.is_none()));
        }
    }

    fn has_abandoned(&self, change: Change) -> bool {
        self.abandoned.is_some_and(|(abandoned, _)| abandoned == change)
    }

    fn publisher(&self, change: Change) -> Option<NodeId> {
        self.publishers.iter().find(|(published, _)| *published == change).map(|(_, id)| *id)
    }

    /// Why a committed change gets no event.
    fn why_unpublished(&self, it: &Outbox, all: &All, change: Change) -> Option<String> {
        let (tables, service) = (&all.disk(it.database()).tables, all.name(it.service()));
        if let Some((number, _)) = tables.rows.iter().find(|(_, event)| event.change == change) {
            return Some(format!(
                "row {number} was committed after {} had read a higher row number",
                all.name(it.relay())
            ));
        }

        let has_crashed = self.abandoned == Some((change, true));
        (it.path() == Path::CommitFirst).then(|| match has_crashed {
true => format!("{service} crashed between the two writes: after the commit, before publishing"),
false => format!("the commit and the event are two separate writes, and {service} made only the first"),
})
    }

    /// Why an event is in the topic before the previous one of its order.
    fn why_early(&self, it: &Outbox, all: &All, change: Change) -> Option<String> {
        let before = change.before()?;
        if it.path() == Path::Transactional {
            return Some(format!(
                "“{before}” was still a half message, whose commit the broker had not heard of"
            ));
        }

        let sender = all.name(self.publisher(change)?);
        Some(match self.publisher(before).map(|id| all.name(id)) {
            Some(first) if first != sender => {
                format!("{sender} took “{change}” while {first} was still publishing “{before}”")
            }
            _ => format!("{sender} sent “{change}” before the broker had acknowledged “{before}”"),
        })
    }

    /// The changes that the database has committed.
    fn commits(&self, it: &Outbox, all: &All, findings: &mut Vec<Finding>) -> Row {
        let (tables, name) = (&all.disk(it.database()).tables, all.name(it.database()));
        let commits = &tables.commits.0;

        let position = match all.ids().next_back().and_then(|id| all.node(id)) {
            Some(Node::Relay(relay)) if it.has_position() => Some(relay),
            _ => None,
        };
        let draw = |at: u32| {
            let change = commits[at as usize];
            let row = tables.rows.iter().rfind(|row| row.1.change == change);
            let is_skipped = row.zip(position).is_some_and(|(row, relay)| relay.has_skipped(row.0));
            match stage(it, all, change) {
                Stage::InOutbox if is_skipped => wrong(change, "skipped"),
                Stage::Lost if self.has_abandoned(change) || at as usize + 1 < commits.len() => {
                    wrong(change, "no event")
                }
                _ => cell(change, "committed", Hue::Leading, Fill::Light),
            }
        };
        let label = format!("orders in {name}|orders");
        let mut row = Row::new(&label, it.database()).around(u32::MAX, commits.len() as u32, &draw);
        if let Some((at, cell)) = row.violation() {
            let sentence = format!(
                "“{}” is committed in {name}, but nothing will publish its event",
                cell.name()
            );
            findings.push(Finding {
                sentence,
                cause: self.why_unpublished(it, all, commits[at as usize]),
            });
            row.say("committed without an event|event lost", Hue::Violation);
        } else if let Some(obstacle) = obstacle(all, it.service(), it.service()) {
            row.say(&obstacle, Hue::Bad);
        }
        row
    }

    /// The topic, with the offsets of the consumers.
    fn topic(&self, it: &Outbox, all: &All, findings: &mut Vec<Finding>) -> Row {
        let (topic, tables) = (&all.disk(it.broker()).topic, &all.disk(it.database()).tables);
        let (end, lag) = (topic.events.len() as u32, topic.lag() as u32);
        let is_committing = service(it, all) == Some(State::Committing);
        let draw = |at: u32| {
            let change = topic.events[at as usize].change;
            let earlier = || topic.events[..at as usize].iter().map(|it| it.change);
            match change.before() {
                _ if !tables.has(change) && (!is_committing || at + 1 < end) => {
                    wrong(change, GHOST)
                }
                _ if has_recently(earlier(), change) => {
                    cell(change, "duplicate", Hue::Trying, Fill::Light)
                }
                Some(before) if tables.has(before) && !earlier().rev().any(|it| it == before) => {
                    wrong(change, "out of order|early")
                }
                _ if at < end - lag => cell(change, "consumed", Hue::Leading, Fill::Light),
                _ => cell(change, "waiting", Hue::Quiet, Fill::Outline),
            }
        };
        let label = format!("topic in {}|topic", all.name(it.broker()));
        let mut row = Row::new(&label, it.broker()).around(end - lag, end, &draw);
        for (index, progress) in (0..).zip(&topic.progress) {
            let (id, offset) = (it.consumer(index), progress.offset);
            row.point(offset, id, format!("{0}: offset {offset}|{0}", all.name(id)));
        }
        let (status, sentence, cause) = match row.violation() {
            Some((_, cell)) if cell.note == GHOST => (
                "published, never committed|no commit",
                format!("“{}” was published, but never committed", cell.name()),
                (it.path() == Path::PublishFirst).then(|| {
                    format!(
                        "{} published the event first, and its transaction then did not commit",
                        all.name(it.service())
                    )
                }),
            ),
            Some((at, cell)) => (
                "events out of order|reordered",
                format!("“{}” reached the topic before an earlier event of its order", cell.name()),
                self.why_early(it, all, topic.events[at as usize].change),
            ),
            None => {
                row.say(&format!("lag {lag}"), Hue::Quiet);
                return row;
            }
        };
        row.say(status, Hue::Violation);
        findings.push(Finding { sentence, cause });
        row
    }
}

/// The events that wait in the outbox, or as half messages.
fn waiting(it: &Outbox, all: &All) -> Option<Row> {
    let (label, node, events) = match (it.path(), it.mode) {
        (Path::CommitFirst | Path::PublishFirst, _) => return None,
        (Path::Transactional, _) => {
            ("half messages|half", it.broker(), &all.disk(it.broker()).topic.half)
        }
        (_, Mode::LogTailing) => {
            ("unconfirmed log|log", it.database(), &all.disk(it.database()).tables.rows)
        }
        (_, Mode::DatabaseQueue) => ("queue", it.database(), &all.disk(it.database()).tables.rows),
        _ => ("outbox", it.database(), &all.disk(it.database()).tables.rows),
    };
    let events = events.iter().as_slice();
    let draw = |at: u32| {
        let (number, Event { change, .. }) = events[at as usize];
        let note = if node == it.broker() { "hidden".into() } else { format!("row {number}") };
        cell(change, &note, Hue::Trying, Fill::Dashed)
    };
    let mut row = Row::new(label, node).around(0, events.len() as u32, &draw);
    let published = all.disk(it.broker()).topic.events.last();
    if let Some(last) = published.filter(|_| events.is_empty() && node == it.database()) {
        row.push(cell(last.change, "relayed", Hue::Good, Fill::Dashed));
    }
    let count = format!("{} waiting", events.len());
    match relay_obstacle(it, all) {
        Some(obstacle) => row.say(&format!("{count}, {obstacle}|{obstacle}|{count}"), Hue::Bad),
        None => row.say(&count, Hue::Quiet),
    }
    Some(row)
}

const GHOST: &str = "no commit";

/// Why the relays cannot work, if none can.
fn relay_obstacle(it: &Outbox, all: &All) -> Option<String> {
    let mut found = None;
    for id in all.ids().filter(|id| *id >= it.relay()) {
        found = Some(obstacle(all, id, it.database()).or_else(|| obstacle(all, id, it.broker()))?);
    }
    found
}

/// What a fault does to the events.
fn held_up(it: &Outbox, all: &All) -> Option<String> {
    let mut consumers = (0..it.consumers).map(|index| it.consumer(index));
    let needs_broker = it.path() != Path::Outbox;
    let peers = [it.database()].into_iter().chain(needs_broker.then(|| it.broker()));
    // An empty database may have been wiped.
    let is_empty = all.disk(it.database()).tables.commits.0.is_empty();
    let kept = if is_empty { "" } else { "; none is lost" };
    let relay =
        relay_obstacle(it, all).map(|it| format!("Events wait in the outbox while {it}{kept}"));
    let commands = { peers }.find_map(|id| obstacle(all, it.service(), id));
    let topic = consumers.find_map(|id| obstacle(all, it.broker(), id));
    let commands = commands.map(|it| format!("No command can finish while {it}"));
    let commands = commands
        .or_else(|| stalled(all, (0..it.clients).map(|index| (NodeId(index), it.service()))));
    relay.or(commands).or(topic.map(|it| format!("Events wait in the topic while {it}")))
}

fn flowing(it: &Outbox, all: &All) -> String {
    let (tables, topic) = (&all.disk(it.database()).tables, &all.disk(it.broker()).topic);
    match it.path() {
        _ if !topic.half.is_empty() => {
            "The broker hides a half message until it knows how its transaction ended"
        }
        _ if tables.commits.0.is_empty() => "No order has been committed yet",
        Path::CommitFirst | Path::PublishFirst => {
            "The service writes to the database and to the broker separately: a dual write"
        }
        _ if !tables.rows.is_empty() => {
            "An event stays in the database until the broker has acknowledged it"
        }
        _ if topic.lag() > 0 => {
            "The broker keeps delivering an event until its consumers acknowledge it"
        }
        _ => "Every committed change has been published and has taken effect",
    }
    .into()
}

fn service(it: &Outbox, all: &All) -> Option<State> {
    let Node::Service(service) = all.node(it.service())? else { return None };
    Some(service.state())
}

/// Whether a change is among the latest of some. Duplicates follow their original closely.
fn has_recently(changes: impl DoubleEndedIterator<Item = Change>, change: Change) -> bool {
    changes.rev().take(256).any(|it| it == change)
}

fn cell(change: Change, note: &str, hue: Hue, fill: Fill) -> Cell {
    Cell::new(&format!("order {change}|{change}|{}", change.short()), note, hue, fill)
}

fn wrong(change: Change, note: &str) -> Cell {
    cell(change, note, Hue::Violation, Fill::Solid)
}
