//! What Kafka promises with which settings, and the checks of its safety properties.

use super::consumer::Consumer;
use super::log::{Topic, Value};
use super::progress::{self, brokers_fail_over, consumers_fail_over};
use super::{
    Acks, All, Edition, Kafka, Kind, Message, Node, Pipeline, THE_CONTROLLER, THE_PRODUCER, Timer,
    released,
};
use common::checked::Checked;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::loss::under_way;
use pattern::prelude::*;

const ACKS_ALL: &str = "only with acks=all";
const NO_ACK: &str = "no record has been acknowledged";
const NO_PAIR: &str = "fewer than two records have been committed";
const CONSUMERS: &str = "only with consumers";

common::edition_properties! {
    for Kafka;

    /// Durability: every leader has all acknowledged records
    "durable" from "KIP-101": always(durable)
        .assumes(writes_are_synced)
        .only_if(ACKS_ALL, |it| it.acks == Acks::All)
        .subject(NO_ACK, acknowledges)
        .lost_if(gone);

    /// Replication: an acknowledged record is on at least min.insync.replicas brokers
    "replicated" from "Apache Kafka: replication": always(|it, _, all, id| copies(it, all, id, it.min_isr))
        .assumes(writes_are_synced)
        .only_if(ACKS_ALL, |it| it.acks_of(Topic::Input) == Acks::All)
        .subject(NO_ACK, acknowledges);

    /// No duplicates: the partition has each record once
    "no-duplicates" from "KIP-98": always(no_duplicates)
        .only_if(ACKS_ALL, |it| it.acks == Acks::All)
        .subject(NO_PAIR, |_, audit, _, _| audit.leader.committed > 1);

    /// Order: the partition has the records in the order in which they were sent
    "ordered" from "KIP-98": always(ordered)
        .assumes(writes_are_synced)
        .only_if(ACKS_ALL, |it| it.acks == Acks::All)
        .subject(NO_PAIR, |_, audit, _, _| audit.leader.committed > 1);

    /// Monotonic offsets: the group's committed offset never moves back, unless the log was truncated
    "offset-advances" from "Apache Kafka: consumer groups": always(offset_advances)
        .only_if(CONSUMERS, |it| it.consumers > 0)
        .subject("no offset has been committed", |_, audit, _, _| audit.offset.0 > 0);

    /// Exactly once: the reader gets one result for each offset of the input topic, in order
    "exactly-once" from "KIP-447": always(exactly_once)
        .assumes(writes_are_synced)
        .only_if("only with pipeline=exactly-once and isolation=read-committed", |it| it.is_exactly_once())
        .subject("no result has been read", |_, audit, _, _| audit.results.next > 0);

    /// Every record that the producer sends is acknowledged
    "acknowledged" from "Apache Kafka: replication":
        each(progress::unacknowledged, progress::awaited_ack, progress::failover, progress::catching_up)
        .only_if("only with acks=1 or all", |it| it.acks != Acks::Nobody)
        .assumes(progress::brokers_stay)
        .despite(brokers_fail_over);

    /// The group commits every record, and its result reaches the reader
    "consumed" from "KIP-62":
        each(progress::unconsumed, progress::awaited_consumer, progress::rebalance, progress::working)
        .only_if(CONSUMERS, |it| it.consumers > 0)
        .assumes(progress::batches_fit)
        .despite(consumers_fail_over)
        .undecided(progress::doubt);

    /// With acks=0 or 1: the leader has every record that the producer is done with
    "weak-acks-lose" from "Apache Kafka: replication": each(missing, awaited_record, |it| it.timeout + it.session)
        .only_if("only with acks=0 or 1", |it| it.acks != Acks::All)
        .subject("no record has been stored", |_, audit, _, _| audit.leader.end > 0)
        .undecided(overdue)
        .despite(brokers_fail_over)
        .lost_if(gone),
        limitation "the producer does not wait until a record is replicated";

    /// With acks=0 or 1: the partition has each record once
    "weak-acks-duplicate" from "KIP-98": always(no_duplicates)
        .only_if("only with acks=0 or 1", |it| it.acks != Acks::All)
        .subject(NO_PAIR, |_, audit, _, _| audit.leader.committed > 1),
        limitation "a producer is idempotent only with acks=all, so a request that arrives twice is appended twice";

    /// With min.insync.replicas=1: an acknowledged record is on at least two brokers
    "single-copy" from "Jepsen: Kafka, 2013": always(|it, _, all, id| copies(it, all, id, 2))
        .only_if("only with acks=all and min_isr=1", |it| it.acks_of(Topic::Input) == Acks::All && it.min_isr == 1)
        .subject(NO_ACK, acknowledges),
        limitation "acks=all waits only for the ISR, which can shrink to the leader alone";

    /// At least once: no record is processed twice, and no result is read twice
    "at-least-once-repeats" from "Apache Kafka: message delivery semantics": always(never_repeated)
        .only_if("only with consumers, and without exactly-once", |it| it.consumers > 0 && !it.is_exactly_once())
        .subject("no record has been processed", |_, audit, _, _| audit.results.next > 0),
        limitation "consumers repeat uncommitted work after a rebalance, and do not recognise duplicates in the log";

    /// With acks=0 or 1: the partition has the records in the order in which they were sent
    "weak-acks-reorder" from "KIP-98": always(ordered)
        .only_if("only with acks=0 or 1", |it| it.acks != Acks::All)
        .subject(NO_PAIR, |_, audit, _, _| audit.leader.committed > 1),
        limitation "a producer is idempotent only with acks=all, so a late or retried record lands behind later ones";
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    pub(super) leader: LeaderLog,
    /// When each record was first acknowledged to the producer, by its number.
    acknowledged: VecMap<u32, RecordId>,
    /// Those of them that the producer still waited for. It forgets its records in a crash.
    confirmed: Unhashed<VecMap<u32, ()>>,
    /// The first acknowledged record that a leader lacked, and that leader.
    lost: Option<(u32, NodeId)>,
    /// The first record that the leader lacks, and since when it has been sent and the first.
    lacking: Unhashed<Option<(u32, Time)>>,
    /// The record that was found to be lost for good.
    pub(super) gone: Unhashed<Option<u32>>,
    /// The highest committed offset of the group, and when it was reached.
    offset: (u32, Option<RecordId>),
    /// The lowest offset to which a leader has sent a consumer back.
    rewound: Option<u32>,
    pub(super) results: Results,
    sent: Unhashed<Sent>,
}

/// The records that the producer is done with. After the loss of its disk, it uses their numbers again.
#[derive(Clone, Debug, Default)]
struct Sent {
    latest: u32,
    lost_disks: u32,
    /// For each number and each record with it, how many disks had been lost before.
    uses: VecMap<u32, Vec<u32>>,
}

impl Sent {
    fn observe(&mut self, acks: Acks, latest: u32, acknowledged: Option<u32>) {
        self.lost_disks += u32::from(latest < self.latest);
        self.latest = latest;

        let done = if acks == Acks::Nobody { Some(latest) } else { acknowledged };
        if let Some(number) = done.filter(|number| (1..=latest).contains(number)) {
            let uses = self.uses.get_or_insert_with(number, Vec::new);
            uses.push(self.lost_disks);
            uses.dedup();
        }
    }
}

/// The input log of the leader with the highest epoch, as far as the checks need it.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct LeaderLog {
    /// Its epoch and its node.
    pub(super) leadership: Option<(u32, NodeId)>,
    pub(super) end: u32,
    /// The first offset of each record, by its number.
    offsets: VecMap<u32, u32>,
    /// How many records it has with each number.
    copies: Unhashed<VecMap<u32, usize>>,
    /// It has all records up to this number.
    complete: u32,
    /// Its high-water mark.
    pub(super) committed: u32,
    /// The highest number below that.
    highest: u32,
    /// Consumers have processed the records below this offset.
    pub(super) processed: u32,
    /// A committed record, and its second offset.
    duplicate: Option<(u32, u32)>,
    /// A committed record, and a later one that stands before it.
    overtaken: Option<(u32, u32)>,
}

/// The results that the reader has read or, without a pipeline, the records that consumers have processed.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Results {
    read: Checked,
    /// The record that each consumer is processing, after its offset.
    current: VecMap<NodeId, Option<(u32, Value)>>,
    /// The numbers of the records that consumers have processed.
    processed: VecMap<u32, ()>,
    /// The offset of the input topic after the last record that has a result.
    pub(super) next: u32,
    /// The first result whose offset came again, and at which node.
    reread: Option<(Value, NodeId)>,
    /// The numbers of the records that have a result.
    numbers: VecMap<u32, ()>,
    /// The first result whose record came again, from any offset, and at which node.
    repeated: Option<(Value, NodeId)>,
    /// The first result that came too early, and the offset whose result was due.
    early: Option<(Value, u32)>,
}

impl Audit {
    pub(super) fn observe(&mut self, it: &Kafka, all: &All<impl Edition>, id: NodeId) {
        let is_new_leader = self.leader.observe(all, id);
        let acknowledged = acknowledgement(all, id).map(Value::number);
        if let Some(number) = acknowledged {
            self.acknowledged.get_or_insert_with(number, || all.record);
            if let Some((_, Message::Produced(record, _))) = all.message().and_then(released)
                && record.epoch == all.disk(id).boots
            {
                self.confirmed.0.insert(number, ());
            }
        }
        if id == THE_PRODUCER {
            self.sent.0.observe(it.acks, all.disk(id).sent, acknowledged);
        }
        let earlier = self.acknowledged.iter().map(|it| it.0).take_while(|_| is_new_leader);
        let lost = earlier.chain(acknowledged).find(|number| self.lacks(*number));
        self.lost = self.lost.or(lost.zip(self.leader.leadership.map(|it| it.1)));
        let lacking = self.first_lacking();
        if lacking != self.lacking.0.map(|(number, _)| number) {
            self.lacking.0 = lacking.map(|number| (number, all.now));
        }
        self.results.observe(it, all, id);
        self.leader.skip_processed(all, &self.results);

        if let Some((_, &Message::DivergingEpoch(.., end))) = all.message().and_then(released)
            && consumer(all, id).is_some()
        {
            self.rewound = Some(self.rewound.map_or(end, |lowest| lowest.min(end)));
        }
    }

    /// Whether the leader has fewer records with this number than the producer is done with.
    fn lacks(&self, number: u32) -> bool {
        self.leader.copies.0.get(&number).is_none_or(|copies| *copies < self.due(number))
    }

    /// The first record that the producer is done with, and that the leader lacks now.
    fn first_missing(&self, acks: Acks) -> Option<u32> {
        if acks == Acks::Nobody {
            return self.first_lacking();
        }

        // A retry that was under way may have brought the record to the new leader since.
        let first = self.lost.and_then(|_| self.first_lacking())?;
        let confirmed = self.confirmed.0.iter().map(|(number, _)| *number);
        confirmed.filter(|number| *number >= first).find(|number| self.lacks(*number))
    }

    /// How many records with this number the producer is done with.
    fn due(&self, number: u32) -> usize {
        self.sent.0.uses.get(&number).map_or(1, Vec::len)
    }

    fn first_lacking(&self) -> Option<u32> {
        let sent = &self.sent.0;
        match sent.lost_disks {
            0 => Some(self.leader.complete + 1).filter(|next| *next <= sent.latest),
            _ => sent.uses.iter().map(|(number, _)| *number).find(|number| self.lacks(*number)),
        }
    }
}

impl LeaderLog {
    fn skip_processed(&mut self, all: &All<impl Edition>, results: &Results) {
        let Some((_, leader)) = self.leadership else { return };
        while let Some(record) = all.disk(leader).replica(Topic::Input).value(self.processed)
            && results.processed.get(&record.number()).is_some()
        {
            self.processed += 1;
        }
    }

    /// Returns whether it has started again, with the log of a new leader.
    fn observe(&mut self, all: &All<impl Edition>, id: NodeId) -> bool {
        let disk = all.disk(id);
        let (partition, replica) = (disk.metadata.of(Topic::Input), disk.replica(Topic::Input));
        let leadership = Some((partition.epoch, id));
        // A controller that has lost its disk counts epochs from the start again.
        let elected = all.disk(THE_CONTROLLER).metadata.of(Topic::Input);
        let is_elected = (elected.epoch, elected.leader) == (partition.epoch, Some(id));
        if partition.leader != Some(id) || leadership < self.leadership && !is_elected {
            return false;
        }
        let is_new = leadership != self.leadership || replica.end() < self.end;
        if is_new {
            *self = LeaderLog { leadership, ..LeaderLog::default() };
        }
        let number = |offset| replica.value(offset).map_or(0, Value::number);
        for offset in std::mem::replace(&mut self.end, replica.end())..replica.end() {
            self.offsets.get_or_insert_with(number(offset), || offset);
            *self.copies.0.get_or_insert_with(number(offset), || 0) += 1;
        }
        while self.offsets.get(&(self.complete + 1)).is_some() {
            self.complete += 1;
        }
        for offset in
            std::mem::replace(&mut self.committed, replica.high_water_mark)..self.committed
        {
            let number = number(offset);
            if self.offsets.get(&number) != Some(&offset) {
                self.duplicate.get_or_insert((number, offset));
            } else if number < self.highest {
                self.overtaken.get_or_insert((number, self.highest));
            }
            self.highest = self.highest.max(number);
        }
        is_new
    }
}

impl Results {
    fn observe(&mut self, it: &Kafka, all: &All<impl Edition>, id: NodeId) {
        if id == it.reader() {
            for &result in self.read.new_items(&all.disk(id).read.results) {
                let Value::Result(_, offset) = result else { continue };
                self.add(id, offset, result);
            }
        } else if let Some(consumer) = consumer(all, id) {
            let before = self.current.insert(id, consumer.current()).flatten();
            if let Some((offset, record)) = before.filter(|_| all.expired(Timer::Processing)) {
                self.processed.insert(record.number(), ());
                if it.pipeline == Pipeline::Off {
                    self.add(id, offset, record);
                }
            }
        }
    }

    fn add(&mut self, id: NodeId, offset: u32, value: Value) {
        if self.numbers.insert(value.number(), ()).is_some() {
            self.repeated.get_or_insert((value, id));
        } else {
            // After a truncation, new records have the offsets of old ones.
            self.next = self.next.min(offset);
        }
        if offset < self.next {
            self.reread.get_or_insert((value, id));
        } else if offset > self.next {
            self.early.get_or_insert((value, self.next));
        }
        self.next = self.next.max(offset + 1);
    }
}

pub(super) fn consumer<'a>(all: &'a All<impl Edition>, id: NodeId) -> Option<&'a Consumer> {
    let Node::Consumer(consumer) = all.node(id)? else { return None };
    Some(consumer)
}

/// The record whose acknowledgement the producer has just received.
fn acknowledgement(all: &All<impl Edition>, id: NodeId) -> Option<Value> {
    let (_, Message::Produced(record, _)) = all.message().and_then(released)? else { return None };
    (id == THE_PRODUCER).then_some(record.value)
}

fn acknowledges(_: &impl Edition, _: &Audit, all: &All<impl Edition>, id: NodeId) -> bool {
    id == THE_PRODUCER && all.received(Kind::Produced)
}

/// Otherwise a record survives only while some in-sync replica keeps its power.
pub(super) fn writes_are_synced(edition: &impl Edition, _: Network) -> Result<(), String> {
    match edition.options().flush {
        Duration::ZERO => Ok(()),
        flush => Err(format!("flush={flush} leaves committed records in the page cache")),
    }
}

fn durable(_: &impl Edition, audit: &mut Audit, all: &All<impl Edition>, _: NodeId) -> Verdict {
    let Some((number, leader)) = audit.lost else { return Ok(()) };
    all.violation_since(
        led_without(all, number, leader),
        audit.acknowledged.get(&number).copied().filter(|it| *it != all.record),
    )
}

fn led_without(all: &All<impl Edition>, number: u32, leader: NodeId) -> String {
    format!("acknowledged record m{number} is lost: {} leads without it", all.name(leader))
}

/// The record that was just acknowledged is on so many disks.
fn copies(it: &Kafka, all: &All<impl Edition>, id: NodeId, least: u16) -> Verdict {
    let Some(record) = acknowledgement(all, id) else { return Ok(()) };
    let has_it = |id: &NodeId| all.disk(*id).replica(Topic::Input).find(record).is_some();
    let holders = collect(it.broker_ids().filter(has_it));
    if holders.len() >= least.into() {
        return Ok(());
    }
    let place = match holders.is_empty() {
        true => "on no broker".into(),
        false => format!("only on {}", join(holders.iter().map(|id| all.name(*id)), " and ")),
    };
    all.violation(format!("{record} is acknowledged to {}, but is {place}", all.name(id)))
}

fn no_duplicates(
    _: &impl Edition,
    audit: &mut Audit,
    all: &All<impl Edition>,
    id: NodeId,
) -> Verdict {
    all.violation_if(audit.leader.duplicate, |(number, offset)| {
        format!("{} has committed m{number} a second time, at offset {offset}", all.name(id))
    })
}

fn ordered(_: &impl Edition, audit: &mut Audit, all: &All<impl Edition>, id: NodeId) -> Verdict {
    all.violation_if(audit.leader.overtaken, |(earlier, later)| {
        format!("records are reordered: {} has committed m{earlier} after m{later}", all.name(id))
    })
}

fn offset_advances(
    edition: &impl Edition,
    audit: &mut Audit,
    all: &All<impl Edition>,
    id: NodeId,
) -> Verdict {
    let it = edition.rules();
    let (offset, (highest, since)) = (all.disk(id).group.committed.end, audit.offset);
    if id != it.coordinator() || offset == highest {
        return Ok(());
    } else if offset > highest || audit.rewound.is_some_and(|end| offset > end) {
        audit.offset = (offset, Some(all.record));
        return Ok(());
    }
    let reason =
        format!("{} has moved the committed offset from {highest} back to {offset}", all.name(id));
    all.violation_since(reason, since)
}

fn exactly_once(
    edition: &impl Edition,
    audit: &mut Audit,
    all: &All<impl Edition>,
    id: NodeId,
) -> Verdict {
    let it = edition.rules();
    repetition(it, all, audit.results.reread)?;
    all.violation_if(audit.results.early, |(result, offset)| {
        format!(
            "{} has read {result}, but no result of the record at offset {offset}",
            all.name(id)
        )
    })
}

fn never_repeated(
    edition: &impl Edition,
    audit: &mut Audit,
    all: &All<impl Edition>,
    _: NodeId,
) -> Verdict {
    let it = edition.rules();
    repetition(it, all, audit.results.repeated)
}

fn repetition(it: &Kafka, all: &All<impl Edition>, found: Option<(Value, NodeId)>) -> Verdict {
    all.violation_if(found, |(value, id)| match it.pipeline {
        Pipeline::Off => {
            format!("record {value} is processed a second time, by {}", all.name(id))
        }
        _ => format!("{} has read {value} twice", all.name(id)),
    })
}

/// The first record that the producer does not send again, and that the leader lacks.
fn missing(edition: &impl Edition, audit: &Audit, _: &All<impl Edition>) -> Option<u32> {
    audit.first_missing(edition.rules().acks)
}

/// A record that the producer is done with, and whose last copy was on a lost disk. There may never be another leader
/// that lacks it.
fn wiped(kafka: &Kafka, audit: &Audit, all: &All<impl Edition>) -> Option<u32> {
    let replica = |broker| all.disk(broker).replica(Topic::Input);
    let (_, leader) = audit.leader.leadership?;
    if replica(leader).end() >= audit.leader.end {
        return None;
    }

    let is_done = |number| kafka.acks == Acks::Nobody || audit.confirmed.0.get(number).is_some();
    let (latest, _) = audit
        .sent
        .0
        .uses
        .iter()
        .rev()
        .find(|(number, _)| is_done(number) && !audit.lacks(*number))?;
    let has_copy =
        kafka.broker_ids().any(|broker| replica(broker).find(Value::Event(*latest)).is_some())
            || under_way(all).any(|flight| flight.kind == Kind::Fetched as u8);
    (!has_copy).then_some(*latest)
}

/// A missing record is lost for good if no request with it is under way, and no in-sync replica has it.
fn gone(edition: &impl Edition, audit: &mut Audit, all: &All<impl Edition>, _: NodeId) -> Verdict {
    let kafka = edition.rules();
    let wiped = wiped(kafka, audit, all);
    // With acks=all, the check of durability finds a leader without a record.
    let missing = || audit.first_missing(kafka.acks).filter(|_| kafka.acks != Acks::All);
    let Some(number) = wiped.or_else(missing) else { return Ok(()) };

    // The producer sends nothing again that it is done with, but the network can duplicate it later.
    let acknowledged = audit.acknowledged.get(&number).copied().filter(|_| audit.due(number) == 1);
    let sent_by =
        audit.lacking.0.filter(|_| kafka.acks == Acks::Nobody).map_or(all.now, |(_, since)| since);
    let may_arrive = under_way(all).any(|flight| {
        let is_early = acknowledged.map_or(flight.sent <= sent_by, |ack| flight.record < ack);
        flight.kind == Kind::Produce as u8
            && flight.id.from == THE_PRODUCER
            && (is_early || flight.id.copy > 0)
    });
    let has_it = |broker| {
        let log = &all.disk(broker).replica(Topic::Input).log;
        log.iter().filter(|entry| entry.record.value.number() == number).count()
            >= audit.due(number)
    };
    if may_arrive || all.disk(THE_CONTROLLER).metadata.of(Topic::Input).isr.iter().any(has_it) {
        return Ok(());
    }

    audit.gone.0 = Some(number);
    let producer = all.name(THE_PRODUCER);
    let done = if kafka.acks == Acks::Nobody { "sent by" } else { "acknowledged to" };
    let reason = match audit.leader.leadership {
        _ if wiped.is_some() => {
            format!("m{number} was {done} {producer}, but no broker has it any more")
        }
        Some((_, leader)) if kafka.acks == Acks::Leader => led_without(all, number, leader),
        _ => awaited_record(edition, all, number),
    };
    all.violation_since(reason, acknowledged.filter(|record| *record != all.record))
}

/// A missing record that has had the time to arrive gets no tick, however long the timeouts are.
fn overdue(edition: &impl Edition, audit: &Audit, all: &All<impl Edition>) -> Option<String> {
    let is_late = |(_, since)| all.now.since(since) > all.network().delay();
    let is_overdue = audit.lost.is_some() || audit.lacking.0.is_some_and(is_late);
    let number = missing(edition, audit, all).filter(|_| is_overdue)?;
    Some(awaited_record(edition, all, number))
}

fn awaited_record(_: &impl Edition, all: &All<impl Edition>, number: u32) -> String {
    format!("{} has sent m{number}, but the leader does not have it", all.name(THE_PRODUCER))
}
