//! The messages, under the names of Kafka's protocol where it has one.

use std::hash::{Hash, Hasher};

use super::*;

/// Where a follower's log ends. A response repeats it, and counts only while the log still ends there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Position {
    pub(crate) topic: Topic,
    /// The epoch of the leader that it follows.
    pub(super) leader_epoch: u32,
    pub(crate) offset: u32,
    /// The leader epoch of its last record.
    pub(super) last_epoch: Option<u32>,
}

/// The records of one poll. The batches of a consumer only ever increase, so they identify its requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Batch {
    pub(crate) generation: u32,
    /// The epoch of the leader that has served it. After a truncation, offsets repeat in a later epoch.
    pub(crate) leader_epoch: Option<u32>,
    /// The offset after its last record.
    pub(crate) end: u32,
}

/// The leader epoch is not hashed, so it is not part of a run's digest.
impl Hash for Batch {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.generation, self.end).hash(state);
    }
}

/// The leader epoch of an offset, if the sender knows it (KIP-320).
type OffsetEpoch = Unhashed<Option<u32>>;

/// Why a request was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Error {
    NotEnoughReplicas,
    OutOfOrderSequence,
    ProducerFenced,
    IllegalGeneration,
}

messages! {
    /// What nodes send. The epochs of offsets, and the broker epoch in `BrokerHeartbeat`, are not hashed: the digests
    /// in stored links do not include them.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A producer sends a record to the leader, and says whether it still waits for an earlier one.
        Produce(Record, bool), Square, Trying;
        /// The leader acknowledges a record, and reports its offset.
        Produced(Record, u32), HollowSquare, Good;
        /// The leader rejects a record: the ISR is too small, an earlier record is missing, or the producer is fenced.
        ProduceError(Record, Error), BarredRing, Bad;
        /// A follower asks for the records after its log end offset, and so confirms all earlier ones.
        Fetch(Position), Dot, Quiet;
        /// The leader sends a follower its high-water mark and the next records.
        Fetched(Position, u32, Vec<Entry>), Dart, Leading;
        /// A follower or a consumer has records that the leader lacks, which reports where the last common leader epoch ends.
        DivergingEpoch(Position, Option<u32>, u32), BarredRing, Trying;
        /// A consumer asks the leader for committed records from an offset on; the leader responds when it has some.
        Poll(Topic, u32, OffsetEpoch), Dot, Quiet;
        /// The leader sends a consumer what it may see between two offsets.
        Records(u32, u32, Vec<Value>, OffsetEpoch), Dart, Good;
        /// A broker tells the controller that it is alive, and which version of the metadata it has.
        BrokerHeartbeat(u32, Unhashed<u32>), Dot, Quiet;
        /// A leader proposes a new ISR to the controller, based on this version of the partition's state.
        AlterPartition(Topic, u32, NodeSet), Wedge, Trying;
        /// A client without a response asks the other brokers for metadata that is newer than its own.
        MetadataRequest(u32), Dot, Quiet;
        /// The controller or a broker announces the leader, the leader epoch and the ISR of each partition.
        Metadata(Metadata), Diamond, Leading;
        /// A consumer asks to be in the group's next generation, and names the last one that it was in.
        JoinGroup(u32), Wedge, Trying;
        /// The coordinator starts a generation, and gives the partition with its committed offset to one member.
        Assignment(u32, Option<u32>, OffsetEpoch), Diamond, Leading;
        /// A consumer tells the coordinator that it is alive in this generation.
        Heartbeat(u32), Dot, Quiet;
        /// The coordinator responds to a heartbeat: this generation is ending, or has ended.
        Rejoin(u32), BarredRing, Trying;
        /// A consumer has exceeded the maximum poll interval, and gives up its partition.
        LeaveGroup(u32), Wedge, Bad;
        /// A consumer has processed a batch, and asks the coordinator to store the offset after it.
        OffsetCommit(Batch), Wedge, Good;
        /// The coordinator has stored the offset, and committed the transaction if there is one.
        Committed(Batch), Ring, Good;
        /// The coordinator rejects a batch, because its generation has ended or its transaction was aborted.
        CommitFailed(Batch, Error), BarredRing, Bad;
        /// A consumer asks the coordinator to open a transaction for a batch.
        InitProducerId(Batch), Wedge, Trying;
        /// The coordinator has opened a transaction with this producer epoch.
        ProducerEpoch(Batch, u32), Ring, Leading;
        /// A consumer asks the coordinator to commit the results of a batch together with its offset.
        EndTxn(Batch), Wedge, Good;
        /// The coordinator asks the leader of the output topic to append a commit or an abort marker.
        WriteTxnMarker(Record), Diamond, Trying;
    }
}
