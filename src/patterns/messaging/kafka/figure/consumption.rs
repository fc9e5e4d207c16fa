//! The panel of consumption: the input topic with the group's committed offset. Below it are the group's members or, in
//! a pipeline, the output topic and the results that the reader has read.
//! Of a text `long|short`, the first form that fits is drawn.

use super::*;
use crate::kafka::group::Group;
use crate::kafka::protocol::message::{Batch, Error};
use pattern::figure::offsets::{Cell, Offsets, Row};

const ANY_GENERATION: &str = "the coordinator accepts a commit from an old generation";
/// As the focus of a row, this shows its last cells.
const LATEST: u32 = u32::MAX;

#[derive(Clone, Default)]
pub(super) struct Consumption {
    /// The offset that each consumer is processing.
    current: VecMap<NodeId, Option<u32>>,
    /// How often the latest offsets were processed.
    processed: VecMap<u32, u32>,
    /// The latest leader epoch of a committed offset.
    leader_epoch: Option<u32>,
    /// The highest committed offset in that epoch.
    highest: u32,
    /// The last consumer whose commit or write was rejected since the offset last advanced, and why.
    rejected: Option<(NodeId, Error)>,
    /// How many batches in a row have exceeded the poll interval since the offset last advanced.
    overruns: u32,
}

impl Consumption {
    pub(super) fn observe(&mut self, params: &Kafka, cluster: &Cluster, step: &Step<Kafka>) {
        let Batch { end, leader_epoch, .. } = cluster.disk(step.node).group.committed;
        let has_advanced = (leader_epoch, end) > (self.leader_epoch, self.highest);
        if step.node == params.coordinator() && has_advanced {
            self.leader_epoch = leader_epoch;
            self.highest = end;
            self.rejected = None;
            self.overruns = 0;
        }

        let Some(consumer) = consumer(cluster, step.node) else { return };
        match step.received().map(|(_, message)| message) {
            // The log was truncated at `end`, so other records will get the offsets from there on.
            Some(Message::DivergingEpoch(.., end)) => {
                self.processed.retain(|offset, _| offset < end)
            }
            Some(
                &Message::CommitFailed(_, error)
                | &Message::ProduceError(_, error @ Error::ProducerFenced),
            ) => {
                self.rejected = Some((step.node, error));
            }
            _ => {}
        }
        let current = consumer.current().map(|(offset, _)| offset);
        let previous = self.current.insert(step.node, current).flatten();
        match (step.expired(), previous) {
            (Some(Timer::Processing), Some(finished)) => {
                *self.processed.get_or_insert_with(finished, || 0) += 1;
                self.processed.retain(|offset, _| offset.abs_diff(finished) as usize <= REMEMBERED);
            }
            (Some(Timer::MaxPoll), _) => self.overruns += 1,
            _ => {}
        }
    }

    pub(super) fn draw(&self, params: &Kafka, cluster: &Cluster) -> (Panel, News) {
        let mut rows = vec![self.input_row(params, cluster)];
        let mut repeated = None;
        let (title, sample) = if params.pipeline == Pipeline::Off {
            rows.push(self.members_row(params, cluster));
            ("Consumer group", "consumer 0|standby")
        } else {
            let results = &cluster.disk(params.reader()).read.results;
            let row = results_row(params, results);
            repeated = row.violation().map(|(index, _)| results[index as usize]);
            rows.extend([self.output_row(params, cluster), row]);
            ("Pipeline", "processed|commit")
        };

        let (highest, committed) = (self.highest, group(params, cluster).committed.end);
        let news = if let Some(result) = repeated {
            let sentence = format!("{} has read {result} twice", cluster.name(params.reader()));
            News::Violation(sentence, why_repeated(params, cluster, result))
        } else if committed < highest {
            News::Violation(
                format!(
                    "A stale commit has moved the committed offset from {highest} back to {committed}"
                ),
                (!params.generation_check).then(|| ANY_GENERATION.into()),
            )
        } else if self.is_looping(params) {
            let (needed, allowed) = (params.batch_time(), params.max_poll);
            News::Violation(
                "Every batch exceeds the poll interval, so the group rebalances and never commits"
                    .into(),
                Some(format!(
                    "a full batch takes {needed}, but the poll interval allows only {allowed}"
                )),
            )
        } else {
            self.situation(params, cluster)
        };
        (Panel { title: title.into(), content: Content::Offsets(Offsets { sample, rows }) }, news)
    }

    /// Whether the group rebalances forever, because a batch takes longer than the poll interval. A paused consumer
    /// exceeds the interval too, but only until it resumes.
    fn is_looping(&self, params: &Kafka) -> bool {
        self.overruns > 1 && self.rejected.is_some() && params.batch_time() >= params.max_poll
    }

    fn input_row(&self, params: &Kafka, cluster: &Cluster) -> Row {
        let (broker, replica) = newest_replica(params, cluster, Topic::Input);
        let &Group { generation, joined, owner, .. } = group(params, cluster);
        let committed = group(params, cluster).committed.end;
        let is_looping = self.is_looping(params);
        let current = |id| consumer(cluster, id)?.current().map(|(offset, _)| offset);
        let cell = |offset: u32| {
            let name = replica.value(offset).map(|record| record.to_string()).unwrap_or_default();
            let cell = |note: &str, hue, fill| Cell::new(&name, note, hue, fill);
            let is_current = params.consumer_ids().any(|id| current(id) == Some(offset));
            match self.processed.get(&offset) {
                Some(times @ 2..) => {
                    let is_stuck = is_looping && offset >= committed;
                    let hue = if is_stuck { Hue::Violation } else { Hue::Trying };
                    cell(&format!("processed {times}×|{times} times|{times}×"), hue, Fill::Light)
                }
                _ if offset < committed => cell("done", Hue::Leading, Fill::Light),
                Some(_) => cell("processed|once", Hue::Trying, Fill::Light),
                None if is_current => cell("in progress|current", Hue::Trying, Fill::Dashed),
                None => cell("waiting", Hue::Quiet, Fill::Outline),
            }
        };

        let mut row =
            Row::new("input topic|input", broker).around(committed, replica.high_water_mark, &cell);
        let label = format!("committed offset {committed}|committed {committed}");
        row.point(committed, params.coordinator(), label);
        if committed < self.highest {
            row.say("offset moved back|moved back", Hue::Violation);
        } else if is_looping {
            row.say("rebalance loop|loop", Hue::Violation);
        } else if joined.is_some() {
            row.say("rebalancing", Hue::Trying);
        } else if let Some(owner) = owner.map(|id| cluster.name(id)) {
            let status = format!("{owner} in generation {generation}|generation {generation}");
            row.say(&status, Hue::Quiet);
        } else {
            row.say("no consumer", Hue::Bad);
        }
        row
    }

    fn members_row(&self, params: &Kafka, cluster: &Cluster) -> Row {
        let group = group(params, cluster);
        let mut row = Row::new("members", params.coordinator());
        for id in params.consumer_ids() {
            // The group keeps a member that has stopped until its session times out.
            let (note, hue, fill) = match stopped(cluster, id) {
                Some(state) => (state.trim_start_matches("is "), Hue::Bad, Fill::Dashed),
                None if group.owner == Some(id) => ("owner", Hue::Leading, Fill::Solid),
                None if group.members.contains(id) => ("standby", Hue::Quiet, Fill::Outline),
                None => ("removed", Hue::Bad, Fill::Dashed),
            };
            row.push(Cell::new(&format!("{}|#{}", cluster.name(id), row.end), note, hue, fill));
        }
        if self.rejected.is_some() {
            row.say("commit rejected|rejected", Hue::Bad);
        }
        row
    }

    fn output_row(&self, params: &Kafka, cluster: &Cluster) -> Row {
        let (broker, replica) = newest_replica(params, cluster, Topic::Output);
        let cell = |offset: u32| {
            let record = replica.log[offset as usize].record;
            let cell =
                |note: &str, hue, fill| Cell::new(&record.value.to_string(), note, hue, fill);
            match (record.value, replica.marker_after(offset)) {
                (Value::Commit, _) => Cell::new("commit|C", "marker", Hue::Good, Fill::Outline),
                (Value::Abort, _) => Cell::new("abort|A", "marker", Hue::Bad, Fill::Outline),
                (_, Some(Value::Abort)) => cell("aborted", Hue::Bad, Fill::Dashed),
                (_, None) if params.has_transactions() => cell("open", Hue::Trying, Fill::Dashed),
                _ => cell(&format!("by {}", cluster.name(record.producer)), Hue::Good, Fill::Light),
            }
        };
        let mut row = Row::new("output topic|output", broker).around(LATEST, replica.end(), &cell);
        if let Some((id, Error::ProducerFenced)) = self.rejected {
            row.say(&format!("{} fenced|fenced", cluster.name(id)), Hue::Good);
        } else if self.rejected.is_some() {
            row.say("commit rejected|rejected", Hue::Good);
        } else if let Some((offset, _)) = blocking_transaction(params, cluster) {
            row.say(&format!("last stable offset {offset}|LSO {offset}"), Hue::Trying);
        }
        row
    }

    /// What holds the group or the reader up, or else where the group stands.
    fn situation(&self, params: &Kafka, cluster: &Cluster) -> News {
        let &Group { generation, joined, owner, committed, .. } = group(params, cluster);
        let leader = |topic| cluster.disk(THE_CONTROLLER).metadata.of(topic).leader;
        let to_leader = |id, topic| obstacle(cluster, id, leader(topic)?);
        let to_coordinator = owner.and_then(|id| obstacle(cluster, id, params.coordinator()));
        let to_brokers = params.topics().find_map(|topic| to_leader(owner?, topic));
        let to_reader =
            params.topics().skip(1).find_map(|output| to_leader(params.reader(), output));
        let abandoned =
            blocking_transaction(params, cluster).filter(|(_, producer)| Some(*producer) != owner);

        News::Trouble(if let Some(obstacle) = to_coordinator {
            format!("{obstacle}, so the group commits no offset until it recovers or rebalances")
        } else if params.topics().any(|topic| leader(topic).is_none()) {
            "The controller has no in-sync replica to elect for one of the partitions".into()
        } else if let Some(obstacle) = to_brokers {
            format!("The consumer group falls behind while {obstacle}")
        } else if let Some(obstacle) = to_reader {
            format!("No result reaches the reader while {obstacle}")
        } else if let Some((offset, id)) = abandoned {
            format!(
                "The open transaction of {} holds the reader at offset {offset} until it is aborted",
                cluster.name(id)
            )
        } else if let Some((id, error)) = self.rejected {
            let name = cluster.name(id);
            let token =
                if error == Error::ProducerFenced { "producer epoch" } else { "generation" };
            format!(
                "{name} was rejected because its {token} is stale, and had to abandon its batch"
            )
        } else if joined.is_some() {
            "The group is rebalancing, and waits for all its members to join".into()
        } else if let Some(owner) = owner.map(|id| cluster.name(id)) {
            return News::Normal(format!(
                "{owner} owns the partition in generation {generation}, and the committed offset is {}",
                committed.end
            ));
        } else {
            "No consumer is in the group, so nothing is processed".into()
        })
    }
}

fn results_row(params: &Kafka, results: &[Value]) -> Row {
    let cell = |index: u32| {
        let result = results[index as usize];
        let mut earlier = results[..index as usize].iter().rev().take(2 * REMEMBERED);
        if earlier.any(|other| other.number() == result.number()) {
            Cell::new(&result.to_string(), "again", Hue::Violation, Fill::Solid)
        } else {
            Cell::new(&result.to_string(), "", Hue::Good, Fill::Light)
        }
    };
    let mut row =
        Row::new("results read|read", params.reader()).around(LATEST, results.len() as u32, &cell);
    if row.violation().is_some() {
        row.say("read twice|twice", Hue::Violation);
    } else if params.has_transactions() {
        row.say(params.isolation.word(), Hue::Quiet);
    }
    row
}

/// Why the reader has got a second result of a record.
fn why_repeated(params: &Kafka, cluster: &Cluster, result: Value) -> Option<String> {
    let (_, output) = newest_replica(params, cluster, Topic::Output);
    let records = (0..).zip(output.log.iter().map(|entry| entry.record));
    let mut copies = records.filter(|(_, record)| record.value.number() == result.number());
    let (offset, first) = copies.next()?;
    let (_, second) = copies.next()?;
    let [one, other] = [first, second].map(|record| cluster.name(record.producer));
    let input = Value::Event(result.number());

    Some(if first.value != second.value {
        format!("{input} is in the input topic twice")
    } else if !params.has_transactions() {
        format!(
            "{one} wrote {result} without committing its offset, so {other} processed {input} again"
        )
    } else if !params.is_exactly_once() && output.marker_after(offset) != Some(Value::Commit) {
        format!("the reader is read-uncommitted, and {one} never committed its {result}")
    } else if !params.generation_check {
        format!("{one} and {other} both committed {result}: {ANY_GENERATION}")
    } else {
        return None;
    })
}

fn group<'a>(params: &Kafka, cluster: &'a Cluster) -> &'a Group {
    &cluster.disk(params.coordinator()).group
}

/// The broker with the highest high-water mark, preferably the leader, and its replica.
fn newest_replica<'a>(params: &Kafka, cluster: &'a Cluster, topic: Topic) -> (NodeId, &'a Replica) {
    let leader = cluster.disk(THE_CONTROLLER).metadata.of(topic).leader;
    let rank =
        |id: &NodeId| (cluster.disk(*id).replica(topic).high_water_mark, Some(*id) == leader);
    let id = params.broker_ids().max_by_key(rank).unwrap_or(THE_CONTROLLER);
    (id, cluster.disk(id).replica(topic))
}

/// The offset and the producer of the open transaction that the reader waits for.
fn blocking_transaction(params: &Kafka, cluster: &Cluster) -> Option<(u32, NodeId)> {
    let offset = params.is_exactly_once().then(|| cluster.disk(params.reader()).read.offset)?;
    let (_, output) = newest_replica(params, cluster, Topic::Output);
    let producer = output.log.get(offset as usize)?.record.producer;
    output.marker_after(offset).is_none().then_some((offset, producer))
}
