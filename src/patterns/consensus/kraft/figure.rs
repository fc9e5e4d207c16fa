//! The figure of KRaft: a grid with each node's copy of the metadata log. While the consumer's broker is a *zombie*,
//! which is fenced but believes it leads the partition, a timeline of who has served the consumer comes first.
//! In a text such as `long|short`, the first alternative that fits is drawn.

use super::consumer::Reading;
use super::metadata::{Entry, Metadata, Record};
use super::properties::{consumer, leads_partition};
use super::{Cluster, Disk, Epoch, Kraft, Message, Node, broker, controller, replica};
use crate::leaderships::Leaderships;
use common::logs::{Logs, Part, Replica, Replicated, Words, leadership, talk};
use common::pool_figure::{axis, solid};
use common::quorum::{NodeSet, first, majority};
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const TITLE: &str = "Metadata log (+ unfences a broker, - fences it)|Metadata log (+ unfence, - fence)|Metadata log";

#[derive(Clone, Default)]
pub(super) struct MetadataLogs {
    logs: Logs<Entry>,
    leaders: Leaderships,
    /// The last read that a broker has handled while it believed it led the partition.
    last_read: Option<Read>,
    /// Which brokers have believed they led the partition, and what the consumer got from them.
    timeline: Timeline,
    /// The brokers that the committed log has fenced.
    fenced: NodeSet,
}

#[derive(Clone, Copy, PartialEq)]
struct Read {
    broker: NodeId,
    broker_epoch: Epoch,
    consumer_epoch: Epoch,
    is_served: bool,
}

/// A fenced broker that has handled the last read, and still believes it leads.
struct Zombie {
    read: Read,
    /// The grid's column of the record that fences it.
    column: u64,
    /// Whether the consumer still reads from it. The last read may be older than the fence, or than a fault.
    is_in_use: bool,
}

/// Describes the log to the grid that all replicated logs share.
impl Replicated for Kraft {
    type Content = Entry;
    const WORDS: Words = Words {
        term: "epoch",
        index: "offset",
        first: 0,
        commit: "commit",
        committed: "committed",
        cursor: "high watermark|committed",
        vote: "vote",
        letters: 6,
    };

    fn replicas(&self) -> u16 {
        self.controllers + self.brokers
    }

    fn replica(&self, cluster: &Cluster, id: NodeId) -> Replica {
        let Disk { epoch, vote, log, .. } = cluster.disk(id);
        let (part, commit) = match cluster.node(id) {
            Some(Node::Controller(controller)) => {
                let part = match controller.state {
                    controller::State::Follower => Part::Follower,
                    controller::State::Candidate => Part::Candidate,
                    controller::State::Leader => Part::Leader,
                };
                (part, controller.replica.high_watermark)
            }
            Some(Node::Broker(broker)) => (Part::None, broker.replica.high_watermark),
            Some(Node::Consumer(_)) | None => (Part::None, 0),
        };
        Replica {
            part,
            term: (*epoch).into(),
            vote: *vote,
            voters: first(self.controllers),
            needed: majority(self.controllers),
            base: 0,
            commit: commit.into(),
            last: log.len() as u64,
        }
    }

    fn entry(disk: &Disk, index: u64) -> Option<(u64, Entry)> {
        disk.log.get(index.checked_sub(1)? as usize).map(|entry| (entry.epoch.into(), *entry))
    }

    fn text(&self, entry: &Entry) -> String {
        if entry.record == Record::LeaderChange {
            return "leader change|leader|lead".into();
        }
        let (words, short) = entry.record.in_words(|id| self.name(id));
        format!("record “{words}”|{short}")
    }
}

impl Illustrator<Kraft> for MetadataLogs {
    fn observe(&mut self, params: &Kraft, cluster: &Cluster, step: &Step<Kraft>) {
        let old_commit = self.logs.commit();
        self.logs.observe(params, cluster, step.node);
        self.leaders.observe(params, cluster, step.node);
        for (_, entry) in self.logs.committed().filter(|(index, _)| *index > old_commit) {
            match entry.record {
                Record::Fence(broker) => self.fenced.insert(broker),
                Record::Unfence(broker) => self.fenced.remove(broker),
                Record::LeaderChange | Record::Register(..) => {}
            }
        }

        // A broker's lane has a bar for as long as it believes it leads the partition.
        if !leads_partition(cluster, step.node) {
            return self.timeline.hold(step.node.into(), cluster.now, None, None);
        }
        let bar = if self.fenced.contains(step.node) {
            let text = "fenced, but believes it leads|fenced, unaware|fenced";
            Chip::new(text, Hue::Trying, Fill::Light)
        } else {
            solid("leader", Hue::Good)
        };
        self.timeline.hold(step.node.into(), cluster.now, Some(bar), None);
        self.observe_read(step, cluster.now);
    }

    fn figure(&self, params: &Kraft, cluster: &Cluster) -> Figure {
        let mut grid = self.leaders.recolour(self.logs.grid(params, cluster));
        for (id, row) in cluster.ids().zip(&mut grid.rows) {
            annotate(row, cluster, id, &grid.columns);
        }

        let violation = self.logs.violation(params, cluster);
        let Some(zombie) = self.zombie(params, cluster) else {
            grid.rows.push(consumer_row(params, cluster));
            let caption =
                violation.unwrap_or_else(|| leadership(params, cluster, params.broker_ids()));
            return Figure::new(TITLE, Content::Grid(grid), caption);
        };
        zombie.mark(&mut grid);

        // The consumer's lane lies between the zombie and the other brokers.
        let mut lanes = vec![zombie.read.broker, params.consumer_id()];
        lanes.extend(params.broker_ids().filter(|id| *id != zombie.read.broker));
        let lanes = collect(lanes.into_iter().map(|id| Lane::new(id, cluster.name(id))));
        let reads = self.timeline.show(lanes, axis(cluster.now));
        let caption = violation.unwrap_or_else(|| zombie.caption(params, cluster));
        Figure::new("Who serves the consumer", reads, caption).and(TITLE, Content::Grid(grid))
    }
}

impl MetadataLogs {
    /// Draws an arrow for a leading broker's response to a read, unless it only repeats the previous one.
    fn observe_read(&mut self, step: &Step<Kraft>, now: Time) {
        let Some((consumer, &Message::Read(known))) = step.received() else { return };
        let (epoch, is_served) = match step.sent().next() {
            Some((_, &Message::Records { epoch, .. })) => (epoch, true),
            Some((_, &Message::Refused { epoch, .. })) => (epoch, false),
            _ => return,
        };
        let read =
            Read { broker: step.node, broker_epoch: epoch, consumer_epoch: known, is_served };
        if self.last_read.replace(read) == Some(read) {
            return;
        }

        let label = if !is_served {
            solid(format!("stale epoch {epoch}: read rejected|read rejected"), Hue::Good)
        } else if epoch < known {
            solid(format!("stale read: epoch {epoch} after {known}|stale read"), Hue::Violation)
        } else {
            solid(format!("epoch {epoch}"), Hue::Leading)
        };
        self.timeline.arrow((step.node.into(), now), (consumer.into(), now), label);
    }

    /// The broker of the last read, if it still believes it leads although a committed record has fenced it.
    fn zombie(&self, params: &Kraft, cluster: &Cluster) -> Option<Zombie> {
        let read = self.last_read.filter(|read| leads_partition(cluster, read.broker))?;
        let logs = first(params.controllers).iter().map(|id| &cluster.disk(id).log);
        let newest_log = logs.max_by_key(|log| replica::end(log))?;
        let committed = Metadata::of(newest_log.iter().take(self.logs.commit() as usize));
        let fence_offset = committed.broker(read.broker)?.fenced?;

        let is_asked = consumer(params, cluster).is_some_and(|node| node.broker == read.broker);
        let is_in_use = is_asked && talk(cluster, read.broker, params.consumer_id());
        // Offsets count from 0, and the columns of records from 1.
        Some(Zombie { read, column: u64::from(fence_offset) + 1, is_in_use })
    }
}

impl Zombie {
    /// Outlines the place in the zombie's log where the record that fences it belongs.
    fn mark(&self, grid: &mut Grid) {
        let Read { broker, broker_epoch, consumer_epoch, is_served } = self.read;
        let (text, hue) = if !is_served {
            (format!("stale epoch {broker_epoch}: read rejected|read rejected"), Hue::Good)
        } else if self.is_in_use {
            ("fenced broker still serves|fenced, still serves".into(), Hue::Violation)
        } else if broker_epoch < consumer_epoch {
            ("fenced broker has served|fenced, has served".into(), Hue::Violation)
        } else {
            ("fenced, but unaware|fenced".into(), Hue::Trying)
        };
        if let Some(slot @ None) = grid.slot(broker.index(), self.column) {
            let hue = if is_served { hue } else { Hue::Quiet };
            *slot = Some(Cell::new("missing|none", hue, Fill::Dashed));
        }
        grid.outline(self.column, vec![broker.index()], text, hue);
    }

    fn caption(&self, params: &Kraft, cluster: &Cluster) -> String {
        let Read { broker, broker_epoch: own, consumer_epoch: known, is_served } = self.read;
        let (name, consumer) = (cluster.name(broker), cluster.name(params.consumer_id()));
        let is_stale = own < known;
        match (is_stale, self.is_in_use) {
            _ if !is_served => format!(
                "{name} rejects the read: its leader epoch is {own}, and {consumer} has seen epoch {known}"
            ),
            (true, true) => format!(
                "{name} is fenced, yet serves {consumer} in leader epoch {own}, although {consumer} has seen epoch {known}"
            ),
            (true, false) => format!(
                "{name} was fenced, yet served {consumer} in leader epoch {own}, although {consumer} had seen epoch {known}"
            ),
            (false, true) => format!(
                "{name} has not fetched the record that fences it, so it still serves {consumer}"
            ),
            (false, false) => format!(
                "{name} has not fetched the record that fences it, so it still believes it is the leader"
            ),
        }
    }
}

/// The consumer has no log, only a broker that it reads from.
fn consumer_row(params: &Kraft, cluster: &Cluster) -> Row {
    let note = consumer(params, cluster).map(|consumer| match consumer.state {
        Reading::Served => {
            let (name, epoch) = (cluster.name(consumer.broker), consumer.epoch);
            (format!("reads from {name}, has seen epoch {epoch}|reads from {name}"), Hue::Good)
        }
        Reading::Searching => ("looking for a broker|searching".into(), Hue::Trying),
    });
    let id = params.consumer_id();
    Row { note, ..Row::of(id, cluster.name(id), Vec::new()) }
}

/// Gives a broker its status, and writes each record's kind below the broker's name in its cell.
fn annotate(row: &mut Row, cluster: &Cluster, id: NodeId, columns: &[Column]) {
    if let Some(Node::Broker(broker)) = cluster.node(id) {
        let (text, hue) = match broker.state {
            broker::State::Fenced => ("fenced", Hue::Bad),
            broker::State::Follower => ("in sync", Hue::Quiet),
            broker::State::Leader => ("serving", Hue::Good),
        };
        row.status = Some((text.into(), hue));
    }

    // The first two columns are the epoch and the vote.
    for (column, cell) in columns.iter().zip(&mut row.cells).skip(2) {
        if let Some(cell) = cell.as_mut().filter(|cell| !cell.is_replacement)
            && let Some((_, entry)) = Kraft::entry(cluster.disk(id), column.key)
        {
            cell.detail = match entry.record {
                Record::LeaderChange => continue,
                Record::Register(..) => "register|reg.",
                Record::Fence(_) => "fence",
                Record::Unfence(_) => "unfence|unf.",
            }
            .into();
        }
    }
}
