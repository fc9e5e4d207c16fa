//! The checks of the input partition: the leader has each record that the producer is done with, once and in order.
//!
//! The producer is *done with* a record once that is acknowledged or, with acks=0, sent.
//! Records are known by their numbers. After each event, the [`Audit`] updates the [`LeaderLog`] and what was [`Sent`].
//! The checks at the end of the file compare the two.

use super::*;
use pattern::loss::under_way;

/// The input log of the leader with the highest epoch, as far as the checks need it.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct LeaderLog {
    pub(crate) leadership: Option<Leadership>,
    pub(super) end: u32,
    /// The first offset of each record, by its number.
    offsets: VecMap<u32, u32>,
    /// How many records the log has with each number.
    copies: Unhashed<VecMap<u32, usize>>,
    /// The log has all records up to this number.
    complete: u32,
    /// The high-water mark.
    pub(super) committed: u32,
    /// The highest number of a committed record.
    highest: u32,
    /// Consumers have processed the records below this offset.
    pub(super) processed: u32,
    /// A committed record, and its second offset.
    duplicate: Option<(u32, u32)>,
    /// A committed record, and a later one that stands before it.
    overtaken: Option<(u32, u32)>,
}

/// The records that the producer is done with. After the loss of its disk, it uses their numbers again.
#[derive(Clone, Debug, Default)]
pub(super) struct Sent {
    latest: u32,
    lost_disks: u32,
    /// For each number, one item for each record that had it: how many disks had been lost by then.
    uses: VecMap<u32, Vec<u32>>,
}

impl Sent {
    fn observe(&mut self, acks: Acks, latest: u32, acknowledged: Option<u32>) {
        // The producer's counter only goes back when it has lost its disk.
        if latest < self.latest {
            self.lost_disks += 1;
        }
        self.latest = latest;

        let done = if acks == Acks::Nobody { Some(latest) } else { acknowledged };
        if let Some(number) = done.filter(|number| (1..=latest).contains(number)) {
            let uses = self.uses.get_or_insert_with(number, Vec::new);
            uses.push(self.lost_disks);
            uses.dedup();
        }
    }
}

impl LeaderLog {
    /// Reads what a leader has appended and committed since its last event. Returns whether this is another log.
    fn observe(&mut self, cluster: &Cluster, id: NodeId) -> bool {
        let claim = leadership(cluster, id);
        // A controller that has lost its disk counts epochs from the start again.
        let is_deposed = claim < self.leadership && claim != leadership(cluster, THE_CONTROLLER);
        if partition(cluster, id).leader != Some(id) || is_deposed {
            return false;
        }
        let replica = replica(cluster, id);
        let is_new = claim != self.leadership || replica.end() < self.end;
        if is_new {
            *self = LeaderLog { leadership: claim, ..LeaderLog::default() };
        }

        let number = |offset| replica.value(offset).map_or(0, Value::number);
        for offset in self.end..replica.end() {
            self.offsets.get_or_insert_with(number(offset), || offset);
            *self.copies.0.get_or_insert_with(number(offset), || 0) += 1;
        }
        self.end = replica.end();
        while self.offsets.get(&(self.complete + 1)).is_some() {
            self.complete += 1;
        }

        // A newly committed record is a duplicate unless this is its first offset.
        for offset in self.committed..replica.high_water_mark {
            let number = number(offset);
            if self.offsets.get(&number) != Some(&offset) {
                self.duplicate.get_or_insert((number, offset));
            } else if number < self.highest {
                self.overtaken.get_or_insert((number, self.highest));
            }
            self.highest = self.highest.max(number);
        }
        self.committed = replica.high_water_mark;
        is_new
    }
}

impl Audit {
    pub(super) fn observe_records(&mut self, params: &Kafka, cluster: &Cluster, id: NodeId) {
        let is_new_log = self.leader.observe(cluster, id);
        let record = acknowledgement(cluster, id);
        if let Some(Record { value, epoch, .. }) = record {
            self.acknowledged.get_or_insert_with(value.number(), || cluster.record);
            // The producer epoch counts its boots, so this record was sent since the last crash.
            if epoch == cluster.disk(id).boots {
                self.confirmed.0.insert(value.number(), ());
            }
        }
        let acknowledged = record.map(|record| record.value.number());
        if id == THE_PRODUCER {
            self.sent.0.observe(params.acks, cluster.disk(id).sent, acknowledged);
        }

        // Earlier records are checked again only in another log.
        if let (None, Some(Leadership { leader, .. })) = (self.lost, self.leader.leadership) {
            let earlier = if is_new_log { self.acknowledged.iter() } else { [].iter() };
            let mut numbers = earlier.map(|(number, _)| *number).chain(acknowledged);
            self.lost = numbers.find(|number| self.lacks(*number)).map(|number| (number, leader));
        }
        let lacking = self.first_lacking();
        if lacking != self.lacking.0.map(|(number, _)| number) {
            self.lacking.0 = lacking.map(|number| (number, cluster.now));
        }
    }

    /// How many records with this number the producer is done with.
    fn expected(&self, number: u32) -> usize {
        self.sent.0.uses.get(&number).map_or(1, Vec::len)
    }

    /// Whether the leader has fewer records with this number than the producer is done with.
    fn lacks(&self, number: u32) -> bool {
        self.leader.copies.0.get(&number).is_none_or(|copies| *copies < self.expected(number))
    }

    /// The first record that was sent, and that the leader lacks. Numbers are unique until the producer loses its disk.
    fn first_lacking(&self) -> Option<u32> {
        let sent = &self.sent.0;
        match sent.lost_disks {
            0 => Some(self.leader.complete + 1).filter(|next| *next <= sent.latest),
            _ => sent.uses.iter().map(|(number, _)| *number).find(|number| self.lacks(*number)),
        }
    }

    /// The first record that the producer is done with, and that the leader lacks now.
    fn first_missing(&self, acks: Acks) -> Option<u32> {
        if acks == Acks::Nobody {
            return self.first_lacking();
        }

        // Nothing is missing unless a leader has lacked a record, and a retry may have brought that to it since.
        self.lost?;
        let first = self.first_lacking()?;
        let confirmed = self.confirmed.0.iter().map(|(number, _)| *number);
        confirmed.filter(|number| *number >= first).find(|number| self.lacks(*number))
    }
}

/// The record whose acknowledgement the producer has just received.
fn acknowledgement(cluster: &Cluster, id: NodeId) -> Option<Record> {
    let (_, Message::Produced(record, _)) = cluster.message()? else { return None };
    (id == THE_PRODUCER).then_some(*record)
}

pub(super) fn acknowledges(_: &Kafka, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    id == THE_PRODUCER && cluster.received(Kind::Produced)
}

pub(super) fn durable(_: &Kafka, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let Some((number, leader)) = audit.lost else { return Ok(()) };
    let since = audit.acknowledged.get(&number).copied().filter(|ack| *ack != cluster.record);
    cluster.violation_since(led_without(cluster, number, leader), since)
}

fn led_without(cluster: &Cluster, number: u32, leader: NodeId) -> String {
    format!("acknowledged record m{number} is lost: {} leads without it", cluster.name(leader))
}

/// The record that was just acknowledged is on at least this many disks.
pub(super) fn has_copies(params: &Kafka, cluster: &Cluster, id: NodeId, least: u16) -> Verdict {
    let Some(Record { value, .. }) = acknowledgement(cluster, id) else { return Ok(()) };
    let holders = holders(params, cluster, value);
    let place = match holders.len() {
        count if count >= least => return Ok(()),
        0 => "on no broker".into(),
        _ => format!("only on {}", join(holders.iter().map(|id| cluster.name(id)), " and ")),
    };
    cluster.violation(format!("{value} is acknowledged to {}, but is {place}", cluster.name(id)))
}

pub(super) fn unique(_: &Kafka, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(audit.leader.duplicate, |(number, offset)| {
        format!("{} has committed m{number} a second time, at offset {offset}", cluster.name(id))
    })
}

pub(super) fn ordered(_: &Kafka, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(audit.leader.overtaken, |(earlier, later)| {
        let name = cluster.name(id);
        format!("records are reordered: {name} has committed m{earlier} after m{later}")
    })
}

/// With acks=0 or 1, a record may still be on its way, so the check waits for it.
pub(super) fn missing(params: &Kafka, audit: &Audit, _: &Cluster) -> Option<u32> {
    audit.first_missing(params.acks)
}

pub(super) fn awaited_record(_: &Kafka, cluster: &Cluster, number: u32) -> String {
    format!("{} has sent m{number}, but the leader does not have it", cluster.name(THE_PRODUCER))
}

/// The property is undecided while a missing record has had the time to arrive, however long the timeouts are.
pub(super) fn overdue(params: &Kafka, audit: &Audit, cluster: &Cluster) -> Option<String> {
    let number = missing(params, audit, cluster)?;
    let is_late = |(_, since)| cluster.now.since(since) > cluster.network().delay();
    let is_overdue = audit.lost.is_some() || audit.lacking.0.is_some_and(is_late);
    is_overdue.then(|| awaited_record(params, cluster, number))
}

/// Finds a record that is lost for good: no request with it is under way, and no in-sync replica has it.
pub(super) fn lost_for_good(
    params: &Kafka,
    audit: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    let acks = params.acks;
    let wiped = wiped(params, audit, cluster);
    // With acks=all, `durable` finds a leader that lacks a record.
    let missing = if acks == Acks::All { None } else { audit.first_missing(acks) };
    let Some(number) = wiped.or(missing) else { return Ok(()) };

    // The producer resends nothing that it is done with, so only earlier requests and duplicates can still bring it.
    let expected = audit.expected(number);
    let acknowledged = if expected == 1 { audit.acknowledged.get(&number).copied() } else { None };
    let sent_by = match audit.lacking.0 {
        Some((_, since)) if acks == Acks::Nobody => since,
        _ => cluster.now,
    };
    let may_arrive = under_way(cluster).any(|flight| {
        let is_earlier = acknowledged.map_or(flight.sent <= sent_by, |ack| flight.record < ack);
        flight.kind == Kind::Produce as u8
            && flight.id.from == THE_PRODUCER
            && (is_earlier || flight.id.copy > 0)
    });
    let has_record = |broker| {
        let log = replica(cluster, broker).log.iter();
        log.filter(|entry| entry.record.value.number() == number).count() >= expected
    };
    if may_arrive || partition(cluster, THE_CONTROLLER).isr.iter().any(has_record) {
        return Ok(());
    }

    audit.gone.0 = Some(number);
    let producer = cluster.name(THE_PRODUCER);
    let done = if acks == Acks::Nobody { "sent by" } else { "acknowledged to" };
    let reason = match audit.leader.leadership {
        _ if wiped.is_some() => {
            format!("m{number} was {done} {producer}, but no broker has it any more")
        }
        Some(Leadership { leader, .. }) if acks == Acks::Leader => {
            led_without(cluster, number, leader)
        }
        _ => awaited_record(params, cluster, number),
    };
    cluster.violation_since(reason, acknowledged.filter(|ack| *ack != cluster.record))
}

/// A record that the producer is done with, and whose last copy was on the leader's lost disk. There may never be
/// another leader that lacks it.
fn wiped(params: &Kafka, audit: &Audit, cluster: &Cluster) -> Option<u32> {
    if replica(cluster, audit.leader.leadership?.leader).end() >= audit.leader.end {
        return None;
    }
    let is_done = |number| params.acks == Acks::Nobody || audit.confirmed.0.get(&number).is_some();
    let mut numbers = audit.sent.0.uses.iter().map(|(number, _)| *number);
    let latest = numbers.rfind(|number| is_done(*number) && !audit.lacks(*number))?;
    let has_copy = !holders(params, cluster, Value::Event(latest)).is_empty()
        || under_way(cluster).any(|flight| flight.kind == Kind::Fetched as u8);
    (!has_copy).then_some(latest)
}
