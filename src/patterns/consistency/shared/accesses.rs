//! For figures: the latest reads and writes of replicated registers, and the replicas that took part in them.

use common::quorum::NodeSet;
use kernel::history::{Call, Key};
use kernel::vec_map::VecMap;
use pattern::figure::ledger::{Ledger, Row, plain};
use pattern::figure::quorums::Set;
use pattern::figure::{Chip, Content, Fill, Hue};
use pattern::prelude::*;

/// The column of the table that has a request's result.
const RESULT: usize = 1;

/// A client, and the number of its request.
pub(crate) type RequestId = (NodeId, u32);

/// The latest requests.
#[derive(Clone, Default)]
pub(crate) struct Accesses {
    log: Ledger,
    /// The last write of each key, and the last read since it began.
    latest: VecMap<Key, [Option<Access>; 2]>,
}

/// A read or a write.
#[derive(Clone)]
pub(crate) struct Access {
    pub(crate) id: RequestId,
    /// The replicas that have responded.
    pub(crate) nodes: NodeSet,
    /// What the client was told.
    pub(crate) result: Option<Chip>,
    /// The request in words.
    call: String,
}

/// The key of a request's row in the table: the client in the high half, and the number in the low one.
fn row((client, serial): RequestId) -> u64 {
    u64::from(client.0) << 32 | u64::from(serial)
}

impl Accesses {
    /// A client with this name begins a request, which is shown in these words.
    pub(crate) fn begin(&mut self, id: RequestId, name: &str, call: &Call, words: String) {
        let cells = vec![plain(&words), Chip::new("waiting", Hue::Trying, Fill::Dashed)];
        self.log.add(Row::new(row(id), Some(id.0), name, cells));
        let access = Some(Access { id, nodes: NodeSet::default(), result: None, call: words });
        let [write, read] = self.latest.get_or_insert_with(call.key(), Default::default);
        if let Call::Read(_) = call {
            *read = access;
        } else {
            *write = access;
            *read = None;
        }
    }

    /// A request that has not ended, if it is among the latest of its key.
    pub(crate) fn open(&mut self, key: Key, id: RequestId) -> Option<&mut Access> {
        let mut latest = self.latest.get_mut(&key)?.iter_mut().flatten();
        latest.find(|access| access.id == id && access.result.is_none())
    }

    /// A request ends, or turns out to have had another result.
    pub(crate) fn end(&mut self, key: Key, id: RequestId, result: Chip) {
        self.log.set(row(id), RESULT, result.clone());
        if let Some(access) = self.open(key, id) {
            access.result = Some(result);
        }
    }

    /// The last write of a key, and the last read since.
    pub(crate) fn latest(&self, key: Key) -> [Option<&Access>; 2] {
        self.latest.get(&key).map_or([None; 2], |latest| latest.each_ref().map(Option::as_ref))
    }

    /// The replicas that have responded to a key's last write and last read. `needed` is their quorums, `[W, R]`.
    pub(crate) fn sets(&self, key: Key, needed: [u16; 2]) -> [Option<Set>; 2] {
        [(0, 'W', Hue::Leading), (1, 'R', Hue::Good)].map(|(index, letter, hue)| {
            let Access { nodes, call, .. } = self.latest(key)[index]?;
            let needed = needed[index];
            let count = nodes.len();
            let chip = if count >= needed {
                Chip::new(format!("{call}, {letter} = {needed}"), hue, Fill::Light)
            } else {
                Chip::new(format!("{call}: {count} of {letter} = {needed}"), hue, Fill::Dashed)
            };
            Some(Set { nodes: collect(nodes.iter()), chip })
        })
    }

    /// The latest requests as a table.
    pub(crate) fn table(&self) -> Content {
        self.log.show(&[("request", 2), ("result", 3)], Vec::new())
    }
}
