//! The panel of the replicas: the logs of the input partition, aligned by offset, below the records that were
//! acknowledged to the producer. It marks records that the leader has lost, duplicated or reordered.
//! [`Replicas`] follows the producer and the leaders, and then draws. The ISR is the set of in-sync replicas. Of a text
//! `long|short`, the first form that fits is drawn.

use super::losses::{Acknowledged, Losses};
use super::*;
use crate::kafka::properties::{Leadership, believes_it_leads, leadership, oldest_unacknowledged};
use crate::kafka::view::names;
use kernel::lists::PushNew;
use pattern::figure::grid::{Cell, Column, Grid, Row};

/// The key of the column of epochs.
const EPOCH: u64 = u64::MAX;
const PRODUCER_ROW: usize = 0;

#[derive(Clone, Default)]
pub(super) struct Replicas {
    /// The highest epoch in which a broker has started to lead.
    newest: Option<Leadership>,
    /// The latest acknowledged records.
    acknowledged: Vec<Acknowledged>,
    losses: Losses,
    /// The latest records that the producer has sent more than once.
    retried: Vec<Value>,
    /// With acks=0: the latest records that were sent, and when they should have arrived.
    sent: Vec<(Time, Value)>,
    /// The highest number that the producer has sent.
    highest: u32,
    /// The last record that it has sent again since then.
    last_retry: Option<Value>,
}

impl Replicas {
    pub(super) fn observe(&mut self, params: &Kafka, cluster: &Cluster, step: &Step<Kafka>) {
        self.losses.observe(params, cluster, step);
        if partition(cluster, step.node).leader == Some(step.node) {
            self.newest = self.newest.max(leadership(cluster, step.node));
        }
        if step.node != THE_PRODUCER {
            return;
        }

        let leader = self.leader(cluster);
        let is_lost = |record| lacks(cluster, leader, record);
        if let Some((_, &Message::Produced(record, offset))) = step.received() {
            let record = record.value;
            if !self.acknowledged.iter().any(|old| (old.offset, old.record) == (offset, record)) {
                let new =
                    Acknowledged { offset, record, holders: holders(params, cluster, record) };
                remember(&mut self.acknowledged, new, |old| is_lost(old.record));
            }
        }
        for (_, message) in step.sent() {
            let Message::Produce(record, _) = message else { continue };
            if record.value.number() > self.highest {
                self.highest = record.value.number();
                self.last_retry = None;
            } else {
                self.last_retry = Some(record.value);
                remember(&mut self.retried, record.value, |_| false);
            }
            if params.acks == Acks::Nobody {
                let due = cluster.now + cluster.network().delay() + params.timeout;
                remember(&mut self.sent, (due, record.value), |(_, old)| is_lost(*old));
            }
        }
    }

    /// The newest leader, unless it has lost its disk and leads no more.
    fn leader(&self, cluster: &Cluster) -> Option<NodeId> {
        let id = self.newest?.leader;
        (leadership(cluster, id) == self.newest).then_some(id)
    }

    /// The acknowledged records that the leader lacks.
    fn lost(&self, cluster: &Cluster) -> Vec<Acknowledged> {
        let leader = self.leader(cluster);
        collect(self.acknowledged.iter().copied().filter(|old| lacks(cluster, leader, old.record)))
    }

    pub(super) fn draw(&self, params: &Kafka, cluster: &Cluster) -> (Panel, News) {
        let leader = self.leader(cluster);
        let last_committed =
            leader.and_then(|id| replica(cluster, id).high_water_mark.checked_sub(1));
        let first_lost = self.lost(cluster).first().map(|lost| lost.offset);

        // The latest offsets are shown, and as many empty ones. The first loss and the last commit stay in view.
        let end = params.broker_ids().map(|id| replica(cluster, id).end()).max().unwrap_or(0);
        let first = end.saturating_sub(REMEMBERED as u32);
        let mut offsets = collect(first..first + 2 * REMEMBERED as u32);
        for offset in [first_lost, last_committed].into_iter().flatten() {
            if let Err(index) = offsets.binary_search(&offset) {
                offsets.insert(index, offset);
            }
        }

        let mut grid = Grid {
            heading: "offset".into(),
            columns: vec![Column::new(EPOCH, "epoch")],
            fixed: 1,
            is_sequence: true,
            letters: 5,
            rows: vec![self.producer_row(cluster, &offsets)],
            cursor: last_committed.map(|offset| (offset.into(), "high-water mark|HW".into())),
            legend: vec![
                Chip::new("below its high-water mark|below HW", Hue::Quiet, Fill::Solid),
                Chip::new("above it", Hue::Quiet, Fill::Dashed),
            ],
            ..Grid::default()
        };
        grid.columns.extend(offsets.iter().map(|offset| Column::new((*offset).into(), offset)));
        grid.rows.extend(params.broker_ids().map(|id| broker_row(params, cluster, id, &offsets)));
        let news = self
            .mark_lost(&mut grid, params, cluster)
            .or_else(|| self.mark_misplaced(&mut grid, params, cluster))
            .unwrap_or_else(|| situation(params, cluster));
        (Panel { title: "Replicas of the partition".into(), content: Content::Grid(grid) }, news)
    }

    fn producer_row(&self, cluster: &Cluster, offsets: &[u32]) -> Row {
        let lost = self.lost(cluster);
        let cell = |offset: &u32| {
            let is_here = |acknowledged: &&Acknowledged| acknowledged.offset == *offset;
            let cell = match (lost.iter().find(is_here), self.acknowledged.iter().find(is_here)) {
                (Some(lost), _) => Cell::new(lost.record, Hue::Violation, Fill::Solid),
                (None, kept) => Cell::new(kept?.record, Hue::Good, Fill::Light),
            };
            Some(cell.with("acked"))
        };
        let note = match (oldest_unacknowledged(cluster), self.last_retry) {
            (Some(record), _) => Some((format!("waits for {record}|{record}?"), Hue::Trying)),
            (None, Some(record)) => Some((format!("{record} was retried|retried"), Hue::Quiet)),
            (None, None) => None,
        };
        // The producer has nothing in the column of epochs.
        let cells = collect([None].into_iter().chain(offsets.iter().map(cell)));
        Row { note, ..Row::of(THE_PRODUCER, cluster.name(THE_PRODUCER), cells) }
    }

    /// Marks the records that the producer is done with, and that the leader lacks.
    fn mark_lost(&self, grid: &mut Grid, params: &Kafka, cluster: &Cluster) -> Option<News> {
        let leader = self.leader(cluster)?;
        let lost = self.lost(cluster);
        if let Some(records) = abbreviate(lost.iter().map(|lost| lost.record)) {
            // Only the first outline has a label.
            let labels =
                [format!("acknowledged {records} lost|{records} lost|lost"), String::new()];
            for (lost, label) in lost.iter().zip(labels) {
                grid.violation(lost.offset.into(), vec![PRODUCER_ROW, row_index(leader)], label);
            }
            let name = cluster.name(leader);
            let sentence = format!("Acknowledged, but lost: {name} leads without {records}");
            return Some(News::Violation(sentence, self.losses.cause(params, leader, lost[0])));
        }

        let overdue =
            self.sent.iter().filter(|(due, _)| *due < cluster.now).map(|(_, record)| *record);
        let records = abbreviate(overdue.filter(|record| lacks(cluster, Some(leader), *record)))?;
        let note = format!("{records} sent, but lost|records lost|lost");
        grid.rows[PRODUCER_ROW].note = Some((note, Hue::Violation));
        let producer = cluster.name(THE_PRODUCER);
        Some(News::Violation(
            format!("The leader lacks {records}, and with acks=0 the producer never retries"),
            Some(format!("with acks=0, {producer} expects no response, so it notices no loss")),
        ))
    }

    /// Marks the latest committed records that are duplicates or out of order. The news is about the last of them.
    fn mark_misplaced(&self, grid: &mut Grid, params: &Kafka, cluster: &Cluster) -> Option<News> {
        let leader = self.leader(cluster)?;
        let log = replica(cluster, leader);
        let mut earlier: Vec<Value> = Vec::new();
        let mut news = None;
        for offset in log.high_water_mark.saturating_sub(REMEMBERED as u32)..log.high_water_mark {
            let Some(record) = log.value(offset) else { break };
            let mut mark = |label: String, sentence| {
                grid.violation(offset.into(), vec![row_index(leader)], label);
                news = Some(News::Violation(sentence, Some(self.why_misplaced(params, record))));
            };
            if earlier.contains(&record) {
                mark(format!("{record} twice"), format!("{record} is in the log a second time"));
            } else if let Some(later) = earlier.iter().find(|old| old.number() > record.number()) {
                mark(
                    "out of order|late".into(),
                    format!("{later} has overtaken {record} in the log"),
                );
            }
            earlier.push(record);
        }
        news
    }

    fn why_misplaced(&self, params: &Kafka, record: Value) -> String {
        let how = if self.retried.contains(&record) {
            format!("{} sent {record} again", params.name(THE_PRODUCER))
        } else {
            format!("the network delayed or duplicated {record}")
        };
        match params.acks_of(Topic::Input) {
            Acks::All if params.sequence_numbers => how,
            Acks::All => format!("{how}, and the leader does not check sequence numbers"),
            _ => format!("{how}, and only acks=all makes a producer idempotent"),
        }
    }
}

/// Appends a new item. A full list forgets its oldest item, or the second oldest if the oldest is evidence of a loss.
fn remember<T: PartialEq>(list: &mut Vec<T>, item: T, is_evidence: impl Fn(&T) -> bool) {
    list.push_new(item);
    if list.len() > REMEMBERED {
        let index = if is_evidence(&list[0]) { 1 } else { 0 };
        kernel::order::remove(list, index);
    }
}

/// Some records in a few words.
fn abbreviate(records: impl Iterator<Item = Value>) -> Option<String> {
    Some(match collect(records)[..] {
        [] => return None,
        [only] => only.to_string(),
        [first, second] => format!("{first} and {second}"),
        [first, ..] => format!("{first} and others"),
    })
}

fn lacks(cluster: &Cluster, leader: Option<NodeId>, record: Value) -> bool {
    leader.is_some_and(|id| replica(cluster, id).find(record).is_none())
}

/// The brokers' rows follow that of the producer.
fn row_index(broker: NodeId) -> usize {
    1 + usize::from(broker.0 - crate::kafka::FIRST_BROKER)
}

fn broker_row(params: &Kafka, cluster: &Cluster, id: NodeId, offsets: &[u32]) -> Row {
    // The first cell has the leader epoch that the broker knows.
    let (leader, epoch) = partition(cluster, id).leadership();
    let fill = if leader == Some(id) { Fill::Solid } else { Fill::Light };
    let mut cells = vec![Some(Cell::new(epoch, Hue::Series(epoch), fill))];
    let replica = replica(cluster, id);
    cells.extend(offsets.iter().map(|offset| {
        let entry = replica.log.get(*offset as usize)?;
        let fill = if *offset < replica.high_water_mark { Fill::Solid } else { Fill::Dashed };
        let epoch = entry.leader_epoch;
        let cell = Cell::new(entry.record.value, Hue::Series(epoch), fill);
        Some(cell.with(format!("epoch {epoch}|e{epoch}")))
    }));

    // Its status is what the controller has decided.
    let decided = partition(cluster, THE_CONTROLLER);
    let leads = decided.leader == Some(id);
    let (status, hue) = match (leads, decided.isr.contains(id)) {
        (true, _) => ("leader", Hue::Leading),
        (false, _) if believes_it_leads(cluster, id) => ("old leader", Hue::Bad),
        (false, true) => ("in ISR", Hue::Good),
        (false, false) => ("not in ISR", Hue::Bad),
    };
    let mut row =
        Row { status: Some((status.into(), hue)), ..Row::of(id, cluster.name(id), cells) };
    if leads && decided.isr.len() < params.min_isr {
        row.note = Some(("ISR too small: nothing commits|ISR too small".into(), Hue::Trying));
    } else if leads && decided.isr.len() == 1 {
        row.note = Some(("the only in-sync replica|ISR of one".into(), Hue::Bad));
    }
    row
}

/// What keeps records from being committed, or else where the partition stands.
fn situation(params: &Kafka, cluster: &Cluster) -> News {
    let Partition { leader, epoch, isr, .. } = partition(cluster, THE_CONTROLLER);
    let is_deposed = |id: &NodeId| Some(*id) != leader && believes_it_leads(cluster, *id);
    let deposed = params.broker_ids().find(is_deposed).map(|id| cluster.name(id));
    let Some(leader) = leader else {
        let last = names(params, isr);
        return News::Trouble(match deposed {
            Some(old) => format!(
                "The controller has fenced {old} and can elect nobody, but {old} still believes it is the leader"
            ),
            None => {
                format!("The partition is offline until {last}, its last in-sync replica, returns")
            }
        });
    };

    let name = cluster.name(leader);
    let (size, least) = (isr.len(), params.min_isr);
    let mut followers = isr.without(NodeSet::of(leader)).iter();
    News::Trouble(if let Some(old) = deposed {
        format!(
            "{old} still believes it is the leader, but {name} has replaced it in epoch {epoch}"
        )
    } else if stopped(cluster, THE_CONTROLLER).is_some() {
        "Without the controller, neither the leader nor the ISR can change".into()
    } else if let Some(obstacle) = obstacle(cluster, leader, THE_CONTROLLER) {
        format!("{obstacle}, so the controller will fence the leader when its session times out")
    } else if size < least {
        format!(
            "The ISR has {size} of the {least} replicas that min.insync.replicas requires, so {name} commits nothing"
        )
    } else if let Some(obstacle) = followers.find_map(|id| obstacle(cluster, id, leader)) {
        format!("{obstacle}, so nothing is committed until the ISR shrinks")
    } else if let Some(obstacle) = obstacle(cluster, THE_PRODUCER, leader) {
        format!("No new record reaches the leader while {obstacle}")
    } else if size == 1 {
        format!("The ISR has shrunk to {name}, so a record is committed with a single copy")
    } else {
        let mark = replica(cluster, leader).high_water_mark;
        return News::Normal(match replica(cluster, leader).value(mark) {
            Some(record) => format!(
                "{record} is above the high-water mark until all in-sync replicas have fetched it"
            ),
            None => {
                format!("{name} leads {size} in-sync replicas, and its high-water mark is {mark}")
            }
        });
    })
}
