//! The figure of the outbox follows the events from commit to effect. It has a row of cells for each station: the
//! changes in the database, the events that wait in the outbox, the topic, and the effects at each consumer. The
//! caption explains the first violation from the top, or else what a fault holds up.
//!
//! [`Pipeline`] remembers what no disk has. [`Drawing`] builds the rows and the caption from that and the disks.
//! In a label, shorter forms follow after `|`.

use super::broker::Topic;
use super::consumer::Consumer;
use super::database::Tables;
use super::event::{Change, Event};
use super::properties::{Location, locate};
use super::service::State;
use super::{Cluster, Message, Mode, Node, Outbox, Path, Timer};
use common::steps::{obstacle, stalled};
use kernel::vec_map::VecMap;
use pattern::figure::offsets::{Cell, Offsets, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The number of published events whose publishers are remembered.
const REMEMBERED: usize = 64;
/// How far back the original of a duplicate is searched.
const SEARCHED: usize = 256;
/// The offset on which a row focuses to show its last cells.
const NEWEST: u32 = u32::MAX;
/// The note of an event whose change is not committed.
const PHANTOM: &str = "no commit";

/// What the figure remembers, because no disk has it.
#[derive(Clone, Default)]
pub(super) struct Pipeline {
    consumers: VecMap<NodeId, Effects>,
    /// The node that first sent each of the latest events to the broker.
    publishers: Vec<(Change, NodeId)>,
    /// The last change that the service has left without an event, and whether it was down then.
    abandoned: Option<Change>,
    was_service_down: bool,
}

/// What a consumer has done with the events, including those that it ignored.
#[derive(Clone)]
struct Effects {
    row: Row,
    /// The batch that it is processing, and the number of its effects before that.
    batch: Vec<Change>,
    applied: usize,
}

impl Illustrator<Outbox> for Pipeline {
    fn observe(&mut self, params: &Outbox, cluster: &Cluster, step: &Step<Outbox>) {
        self.observe_publishers(step);
        if step.node == params.service() || step.node == params.database() {
            self.observe_abandoned(params, cluster);
        }
        if let Some(Node::Consumer(consumer)) = cluster.node(step.node) {
            self.observe_consumer(cluster, step, consumer);
        }
    }

    fn figure(&self, params: &Outbox, cluster: &Cluster) -> Figure {
        let tables = &cluster.disk(params.database()).tables;
        let topic = &cluster.disk(params.broker()).topic;
        Drawing { params, cluster, past: self, tables, topic }.figure()
    }
}

impl Pipeline {
    fn observe_publishers(&mut self, step: &Step<Outbox>) {
        for (_, message) in step.sent() {
            if let Message::Publish(event) = message
                && self.publisher(event.change).is_none()
            {
                self.publishers.push((event.change, step.node));
                self.publishers.drain(..self.publishers.len().saturating_sub(REMEMBERED));
            }
        }
    }

    /// In a dual write every change lacks its event for a while. It is lost only if the service is idle or down.
    fn observe_abandoned(&mut self, params: &Outbox, cluster: &Cluster) {
        let state = service_state(params, cluster);
        if matches!(state, None | Some(State::Idle))
            && let Some(&last) = cluster.disk(params.database()).tables.commits.0.last()
            && self.abandoned != Some(last)
            && locate(params, cluster, last) == Location::Nowhere
        {
            self.abandoned = Some(last);
            self.was_service_down = state.is_none();
        }
    }

    /// When a batch is finished, each of its changes is either the next new effect, or was ignored.
    fn observe_consumer(&mut self, cluster: &Cluster, step: &Step<Outbox>, consumer: &Consumer) {
        let name = cluster.name(step.node);
        let effects = &cluster.disk(step.node).inbox.effects;
        let Effects { row, batch, applied } = self.consumers.get_or_insert_with(step.node, || {
            let row = Row::new(&format!("effects at {name}|{name}"), step.node);
            Effects { row, batch: Vec::new(), applied: 0 }
        });

        if step.expired() == Some(Timer::Processing) {
            for &change in batch.iter() {
                if effects.get(*applied) != Some(&change) {
                    row.push(cell(change, "ignored", Hue::Good, Fill::Dashed));
                    continue;
                }
                if is_duplicate(change, effects[..*applied].iter().copied()) {
                    row.push(violation(change, "applied again|again"));
                } else {
                    row.push(cell(change, "applied", Hue::Good, Fill::Light));
                }
                *applied += 1;
            }
        }
        *applied = effects.len();
        *batch =
            collect(consumer.batch.iter().flat_map(|next| &next.events).map(|event| event.change));
    }

    fn publisher(&self, change: Change) -> Option<NodeId> {
        self.publishers.iter().find(|(published, _)| *published == change).map(|(_, id)| *id)
    }
}

/// Draws the figure from the disks, and from what was remembered.
struct Drawing<'a> {
    params: &'a Outbox,
    cluster: &'a Cluster<'a>,
    past: &'a Pipeline,
    tables: &'a Tables,
    topic: &'a Topic,
}

/// The sentence below the figure, and the cause of a violation if that is known.
struct Caption {
    sentence: String,
    cause: Option<String>,
}

// The rows.
impl Drawing<'_> {
    fn figure(&self) -> Figure {
        let commits = self.commits_row();
        let mut topic = self.topic_row();
        let Caption { sentence, cause } = self
            .lost_event(&commits)
            .or_else(|| self.wrong_event(&topic))
            .or_else(|| self.duplicate_effect())
            .unwrap_or_else(|| Caption { sentence: self.status(), cause: None });

        // The topic marks the place of a lost event, if its end is in view.
        if let Some((_, lost)) = commits.violation()
            && topic.violation().is_none()
        {
            topic.say("an event is missing|missing", Hue::Violation);
            if topic.first + topic.cells.len() as u32 == topic.end {
                topic.push(Cell::new(&lost.chip.text, "missing", Hue::Violation, Fill::Dashed));
            }
        }

        let mut rows = vec![commits];
        rows.extend(self.outbox_row());
        rows.push(topic);
        rows.extend(self.past.consumers.iter().map(|(_, effects)| effects_row(effects)));
        let content = Content::Offsets(Offsets { sample: "order 7 placed|out of order", rows });
        Figure::new("From commit to effect", content, sentence).with_cause(cause)
    }

    /// The latest changes that the database has committed.
    fn commits_row(&self) -> Row {
        let Drawing { params, cluster, .. } = *self;
        let commits = &self.tables.commits.0;
        let draw = |index: u32| {
            let change = commits[index as usize];
            let is_latest = index as usize + 1 == commits.len();
            match locate(params, cluster, change) {
                Location::Outbox if self.is_skipped(change) => violation(change, "skipped"),
                // The service may still be publishing the latest change.
                Location::Nowhere if !is_latest || self.past.abandoned == Some(change) => {
                    violation(change, "no event")
                }
                _ => cell(change, "committed", Hue::Leading, Fill::Light),
            }
        };

        let label = format!("orders in {}|orders", cluster.name(params.database()));
        let mut row =
            Row::new(&label, params.database()).around(NEWEST, commits.len() as u32, &draw);
        if row.violation().is_some() {
            row.say("committed without an event|event lost", Hue::Violation);
        } else if let Some(reason) = obstacle(cluster, params.service(), params.service()) {
            row.say(&reason, Hue::Bad);
        }
        row
    }

    /// Whether the relay's position is past the row of a change, although it is not publishing that row.
    fn is_skipped(&self, change: Change) -> bool {
        let row = self.tables.rows.iter().rfind(|(_, event)| event.change == change);
        // The relays have the last ids.
        let last_node = self.cluster.ids().next_back().and_then(|id| self.cluster.node(id));
        let (Some(&(number, _)), Some(Node::Relay(relay))) = (row, last_node) else { return false };
        let is_pending = relay.rows.iter().any(|pending| pending.number == number);
        self.params.has_position() && number <= relay.position && !is_pending
    }

    /// The events that wait in the outbox, or as half messages. A dual write has no such row.
    fn outbox_row(&self) -> Option<Row> {
        let params = self.params;
        let label = match (params.path(), params.mode) {
            (Path::CommitFirst | Path::PublishFirst, _) => return None,
            (Path::Transactional, _) => "half messages|half",
            (Path::Outbox, Mode::LogTailing) => "unconfirmed log|log",
            (Path::Outbox, Mode::DatabaseQueue) => "queue",
            (Path::Outbox, _) => "outbox",
        };
        let is_at_broker = params.path() == Path::Transactional;
        let node = if is_at_broker { params.broker() } else { params.database() };
        let events = if is_at_broker { &self.topic.half_messages } else { &self.tables.rows };
        let draw = |index: u32| {
            let (number, Event { change, .. }) = events.iter().as_slice()[index as usize];
            let note = if is_at_broker { "hidden".into() } else { format!("row {number}") };
            cell(change, &note, Hue::Trying, Fill::Dashed)
        };
        let mut row = Row::new(label, node).around(0, events.len() as u32, &draw);

        // An empty outbox shows the last event that has passed through it.
        if events.is_empty()
            && !is_at_broker
            && let Some(last) = self.topic.events.last()
        {
            row.push(cell(last.change, "relayed", Hue::Good, Fill::Dashed));
        }
        let count = format!("{} waiting", events.len());
        match self.relay_obstacle() {
            Some(obstacle) => row.say(&format!("{count}, {obstacle}|{obstacle}|{count}"), Hue::Bad),
            None => row.say(&count, Hue::Quiet),
        }
        Some(row)
    }

    /// The topic around the offset of the slowest consumer, with a pointer for each consumer.
    fn topic_row(&self) -> Row {
        let Drawing { params, cluster, topic, .. } = *self;
        let end = topic.events.len() as u32;
        let lag = topic.lag() as u32;
        let label = format!("topic in {}|topic", cluster.name(params.broker()));
        let draw = |offset| self.topic_cell(offset as usize);
        let mut row = Row::new(&label, params.broker()).around(end - lag, end, &draw);
        for (id, progress) in params.consumer_ids().zip(&topic.progress) {
            let offset = progress.offset;
            row.point(offset, id, format!("{0}: offset {offset}|{0}", cluster.name(id)));
        }

        match row.violation() {
            Some((_, cell)) if cell.note == PHANTOM => {
                row.say("published, never committed|no commit", Hue::Violation)
            }
            Some(_) => row.say("events out of order|reordered", Hue::Violation),
            None => row.say(&format!("lag {lag}"), Hue::Quiet),
        }
        row
    }

    fn topic_cell(&self, offset: usize) -> Cell {
        let Drawing { params, cluster, tables, topic, .. } = *self;
        let change = topic.events[offset].change;
        let earlier = || topic.events[..offset].iter().map(|event| event.change);
        let has_overtaken =
            |before| tables.has(before) && !earlier().rev().any(|seen| seen == before);
        // If the service publishes first, the transaction of the latest event may still commit.
        let is_latest = offset + 1 == topic.events.len();
        let may_commit = is_latest && service_state(params, cluster) == Some(State::Committing);

        if !tables.has(change) && !may_commit {
            violation(change, PHANTOM)
        } else if is_duplicate(change, earlier()) {
            cell(change, "duplicate", Hue::Trying, Fill::Light)
        } else if change.before().is_some_and(has_overtaken) {
            violation(change, "out of order|early")
        } else if offset < topic.events.len() - topic.lag() {
            cell(change, "consumed", Hue::Leading, Fill::Light)
        } else {
            cell(change, "waiting", Hue::Quiet, Fill::Outline)
        }
    }
}

fn effects_row(effects: &Effects) -> Row {
    let mut row = effects.row.clone();
    if row.violation().is_some() {
        row.say("applied twice|twice", Hue::Violation);
    } else if last_ignored(&row).is_some() {
        row.say("duplicate ignored|deduplicated", Hue::Good);
    }
    row
}

// The caption.
impl Drawing<'_> {
    fn lost_event(&self, commits: &Row) -> Option<Caption> {
        let (index, cell) = commits.violation()?;
        let database = self.cluster.name(self.params.database());
        let sentence = format!(
            "“{}” is committed in {database}, but nothing will publish its event",
            cell.name()
        );
        Some(Caption { sentence, cause: self.why_lost(self.tables.commits.0[index as usize]) })
    }

    fn why_lost(&self, change: Change) -> Option<String> {
        let Drawing { params, cluster, past, .. } = *self;
        let service = cluster.name(params.service());
        if let Some((row, _)) = self.tables.rows.iter().find(|(_, event)| event.change == change) {
            let relay = cluster.name(params.relay());
            Some(format!("row {row} was committed after {relay} had read a higher row number"))
        } else if params.path() != Path::CommitFirst {
            None
        } else if past.abandoned == Some(change) && past.was_service_down {
            Some(format!(
                "{service} crashed between the two writes: after the commit, before publishing"
            ))
        } else {
            Some(format!(
                "the commit and the event are two separate writes, and {service} made only the first"
            ))
        }
    }

    /// An event in the topic that has no commit, or has overtaken the previous one of its order.
    fn wrong_event(&self, topic: &Row) -> Option<Caption> {
        let (offset, cell) = topic.violation()?;
        let name = cell.name();
        if cell.note != PHANTOM {
            let sentence =
                format!("“{name}” reached the topic before an earlier event of its order");
            let cause = self.why_early(self.topic.events[offset as usize].change);
            return Some(Caption { sentence, cause });
        }

        let service = self.cluster.name(self.params.service());
        let cause = (self.params.path() == Path::PublishFirst).then(|| {
            format!("{service} published the event first, and its transaction then did not commit")
        });
        Some(Caption {
            sentence: format!("“{name}” was published, but never committed"), cause
        })
    }

    fn why_early(&self, change: Change) -> Option<String> {
        let before = change.before()?;
        if self.params.path() == Path::Transactional {
            return Some(format!(
                "“{before}” was still a half message, whose commit the broker had not heard of"
            ));
        }
        let publisher = |change| self.past.publisher(change).map(|id| self.cluster.name(id));
        let sender = publisher(change)?;
        Some(match publisher(before) {
            Some(first) if first != sender => {
                format!("{sender} took “{change}” while {first} was still publishing “{before}”")
            }
            _ => format!("{sender} sent “{change}” before the broker had acknowledged “{before}”"),
        })
    }

    fn duplicate_effect(&self) -> Option<Caption> {
        self.past.consumers.iter().find_map(|(id, effects)| {
            let event = effects.row.violation().map(|(_, cell)| cell.name())?;
            let name = self.cluster.name(*id);
            let cause = (!self.params.consumer_dedup).then(|| {
                format!("“{event}” was delivered again, and {name} keeps no inbox to recognise it")
            });
            Some(Caption {
                sentence: format!("{name} has applied “{event}” more than once"),
                cause,
            })
        })
    }

    /// The sentence while nothing is violated.
    fn status(&self) -> String {
        let ignored = self.past.consumers.iter().rev().find_map(|(id, effects)| {
            let event = last_ignored(&effects.row)?.name();
            let name = self.cluster.name(*id);
            Some(format!("{name} found “{event}” in its inbox, and ignored the duplicate"))
        });
        self.held_up().or(ignored).unwrap_or_else(|| self.normal_case().into())
    }

    /// What a fault holds up: the relays, the commands, or the deliveries.
    fn held_up(&self) -> Option<String> {
        let Drawing { params, cluster, .. } = *self;
        if let Some(reason) = self.relay_obstacle() {
            // An empty database may have been wiped.
            let kept = if self.tables.commits.0.is_empty() { "" } else { "; none is lost" };
            return Some(format!("Events wait in the outbox while {reason}{kept}"));
        }
        if let Some(reason) =
            params.service_peers().find_map(|id| obstacle(cluster, params.service(), id))
        {
            return Some(format!("No command can finish while {reason}"));
        }
        let routes = (0..params.clients).map(|client| (NodeId(client), params.service()));
        stalled(cluster, routes).or_else(|| {
            let reason =
                params.consumer_ids().find_map(|id| obstacle(cluster, params.broker(), id))?;
            Some(format!("Events wait in the topic while {reason}"))
        })
    }

    /// Why the last relay cannot work, if none can.
    fn relay_obstacle(&self) -> Option<String> {
        let Drawing { params, cluster, .. } = *self;
        let relays = cluster.ids().filter(|id| *id >= params.relay());
        let reasons = relays.map(|relay| {
            [params.database(), params.broker()].iter().find_map(|to| obstacle(cluster, relay, *to))
        });
        reasons.collect::<Option<Vec<_>>>()?.pop()
    }

    fn normal_case(&self) -> &'static str {
        if !self.topic.half_messages.is_empty() {
            "The broker hides a half message until it knows how its transaction ended"
        } else if self.tables.commits.0.is_empty() {
            "No order has been committed yet"
        } else if matches!(self.params.path(), Path::CommitFirst | Path::PublishFirst) {
            "The service writes to the database and to the broker separately: a dual write"
        } else if !self.tables.rows.is_empty() {
            "An event stays in the database until the broker has acknowledged it"
        } else if self.topic.lag() > 0 {
            "The broker keeps delivering an event until its consumers acknowledge it"
        } else {
            "Every committed change has been published and has taken effect"
        }
    }
}

/// `None` while the service is down.
fn service_state(params: &Outbox, cluster: &Cluster) -> Option<State> {
    let Node::Service(service) = cluster.node(params.service())? else { return None };
    Some(service.state())
}

fn is_duplicate(change: Change, earlier: impl DoubleEndedIterator<Item = Change>) -> bool {
    earlier.rev().take(SEARCHED).any(|seen| seen == change)
}

/// In a consumer's row, only ignored events are dashed.
fn last_ignored(effects: &Row) -> Option<&Cell> {
    effects.cells.iter().rfind(|cell| cell.chip.fill == Fill::Dashed)
}

fn cell(change: Change, note: &str, hue: Hue, fill: Fill) -> Cell {
    Cell::new(&format!("order {change}|{change}|{}", change.short()), note, hue, fill)
}

fn violation(change: Change, note: &str) -> Cell {
    cell(change, note, Hue::Violation, Fill::Solid)
}
