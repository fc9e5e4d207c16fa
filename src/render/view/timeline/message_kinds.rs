//! The kinds of messages that a run has sent, for the legend of the stage.
//!
//! Each record is read once. The legend does not depend on the cursor.

use kernel::record::{EventKind, Record};

/// The kinds of messages in the computed part of a run, and whether any was lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MessageKinds {
    /// One bit for each kind, in the order of the declaration.
    sent: [u64; 4],
    lost: bool,
}

impl MessageKinds {
    /// Processes the next record.
    pub fn observe(&mut self, record: &Record) {
        match record.what {
            EventKind::Sent { kind, .. } => self.sent[usize::from(kind / 64)] |= 1 << (kind % 64),
            EventKind::Lost { .. } => self.lost = true,
            _ => {}
        }
    }

    /// Whether a kind occurs, by its index.
    pub fn has(&self, kind: usize) -> bool {
        self.sent.get(kind / 64).is_some_and(|bits| bits >> (kind % 64) & 1 == 1)
    }

    /// Whether a message was lost.
    pub fn any_lost(&self) -> bool {
        self.lost
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::record;
    use kernel::ids::NodeId;
    use kernel::record::Loss;

    #[test]
    fn what_was_sent_or_lost_is_in_it_and_nothing_else() {
        let mut kinds = MessageKinds::default();
        for kind in [2, 63, 64, 255] {
            kinds.observe(&record(0, EventKind::Sent { to: NodeId(1), nth: 0, kind, copy: 0 }));
        }
        kinds.observe(&record(0, EventKind::Expired { kind: 5 }));
        let listed: Vec<usize> = (0..300).filter(|kind| kinds.has(*kind)).collect();
        assert_eq!(listed, [2, 63, 64, 255]);
        assert!(!kinds.any_lost());
        let (from, why) = (NodeId(1), Loss::Cut);
        kinds.observe(&record(0, EventKind::Lost { from, nth: 0, kind: 2, copy: 0, why }));
        assert!(kinds.any_lost());
    }
}
