//! The operations up to the cursor, each with its positions in the journal, which order them in real time.

use kernel::history::{Call, Key, Operation, Outcome};
use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::clients::{Item, Sighting, Testimony};

/// The position of what has not happened.
pub(crate) const NEVER: usize = usize::MAX;

/// An operation of a client.
pub(crate) struct Op<'a> {
    pub client: NodeId,
    pub call: &'a Call,
    pub outcome: Option<&'a Outcome>,
    pub invoked: usize,
    /// When its client learned that it has taken effect, or [`NEVER`].
    pub acknowledged: usize,
}

impl<'a> Op<'a> {
    pub fn is_acknowledged(&self) -> bool {
        self.acknowledged != NEVER
    }

    /// What it writes, unless it certainly has no effect.
    pub fn written(&self) -> Option<Item> {
        match *self.call {
            _ if matches!(self.outcome, Some(Outcome::Failed | Outcome::Refused)) => None,
            Call::Write(key, value)
            | Call::CompareAndSet(key, _, value)
            | Call::Append(key, value)
            | Call::Enqueue(key, value)
            | Call::Add(key, value) => Some((key, value)),
            Call::Read(_) | Call::Acquire(_) | Call::Release(_) | Call::Dequeue(_) => None,
        }
    }

    /// The key and the values of a successful read.
    pub fn read(&self) -> Option<(Key, &'a [u32])> {
        match (self.call, self.outcome?) {
            (Call::Read(key), Outcome::Done(value)) => Some((*key, value.as_slice())),
            (Call::Read(key), Outcome::Listed(values)) => Some((*key, values)),
            _ => None,
        }
    }
}

/// What clients have asked for, and what they were told.
pub(crate) struct History<'a> {
    pub testimony: &'a Testimony,
    /// By id, which is the order of their invocations.
    pub ops: Vec<Op<'a>>,
    /// The indexes of the operations that write, by item.
    writers: Index,
}

impl<'a> History<'a> {
    /// `operations` may go on beyond the cursor; the journal does not.
    pub fn new(testimony: &'a Testimony, operations: &'a [Operation]) -> History<'a> {
        let mut ops: Vec<Op> = Vec::new();
        for (position, entry) in testimony.journal.entries().iter().enumerate() {
            match entry.sighting {
                Sighting::Invoked(id) => {
                    ops.extend(operations.get(id.0 as usize).map(|operation| Op {
                        client: operation.client,
                        call: &operation.call,
                        outcome: None,
                        invoked: position,
                        acknowledged: NEVER,
                    }))
                }
                Sighting::Completed(id) => {
                    let index = id.0 as usize;
                    let Some(op) = ops.get_mut(index).filter(|op| op.outcome.is_none()) else {
                        continue;
                    };
                    op.outcome = operations[index].answer.as_ref().map(|(_, outcome)| outcome);
                    let is_done = matches!(op.outcome, Some(Outcome::Done(_) | Outcome::Listed(_)));
                    if is_done || testimony.is_fire_and_forget {
                        op.acknowledged = position;
                    }
                }
                _ => {}
            }
        }

        let written = ops.iter().enumerate().filter_map(|(index, op)| Some((op.written()?, index)));
        let writers = Index::sorted(written.collect());
        History { testimony, ops, writers }
    }

    /// The operations that may have written an item, in order.
    pub fn writers(&self, item: Item) -> impl ExactSizeIterator<Item = &Op<'a>> {
        self.writers.positions(item).map(|index| &self.ops[index])
    }

    /// All items that may have been written, by key and value.
    pub fn items(&self) -> impl Iterator<Item = Item> {
        self.writers.items()
    }

    /// The acknowledged writes of each key that has some, in order.
    pub fn acknowledged_by_key(&self) -> impl Iterator<Item = (Key, Vec<&Op<'a>>)> {
        let mut writes = vec![Vec::new(); 256];
        for op in self.ops.iter().filter(|op| op.is_acknowledged() && op.written().is_some()) {
            writes[usize::from(op.call.key().0)].push(op);
        }
        (0..=u8::MAX).map(Key).zip(writes).filter(|(_, writes)| !writes.is_empty())
    }

    /// The successful reads of a key with their values, in order.
    pub fn reads(&self, key: Key) -> impl DoubleEndedIterator<Item = (&Op<'a>, &'a [u32])> {
        self.ops
            .iter()
            .filter(move |op| op.call.key() == key)
            .filter_map(|op| Some((op, op.read()?.1)))
    }
}

/// Where items are in a list.
pub(crate) struct Index(Vec<(Item, usize)>);

impl Index {
    pub fn of(list: &[Item]) -> Index {
        Index::sorted(list.iter().copied().zip(0..).collect())
    }

    fn sorted(mut entries: Vec<(Item, usize)>) -> Index {
        by_key(&mut entries, |((key, value), _)| u64::from(key.0) << 32 | u64::from(*value));
        Index(entries)
    }

    /// The positions of an item, in order.
    pub fn positions(&self, item: Item) -> impl ExactSizeIterator<Item = usize> {
        let from = self.0.partition_point(|(other, _)| *other < item);
        let to = self.0.partition_point(|(other, _)| *other <= item);
        self.0[from..to].iter().map(|(_, position)| *position)
    }

    pub fn copies(&self, item: Item) -> usize {
        self.positions(item).len()
    }

    /// Each item once.
    pub fn items(&self) -> impl Iterator<Item = Item> {
        self.0.chunk_by(|(a, _), (b, _)| a == b).map(|equal| equal[0].0)
    }
}
