//! A finding in words alone, as it is kept to be shown again without its runs.

use language::decisions::FindingId;
use serde::{Deserialize, Serialize};

use crate::findings::{Basis, Entry, Harm};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Recalled {
    /// The mechanism, the blocks and the facts of each.
    ids: Vec<(String, Vec<String>, Vec<String>)>,
    pub harm: Harm,
    pub basis: Basis,
    pub title: String,
    pub summary: String,
}

impl Recalled {
    pub fn of(entry: &Entry) -> Recalled {
        let ids = entry.ids.iter().cloned().map(|id| (id.mechanism, id.blocks, id.facts));
        Recalled {
            ids: ids.collect(),
            harm: entry.harm,
            basis: entry.basis,
            title: entry.title.into(),
            summary: entry.summary.join(" "),
        }
    }

    pub fn ids(&self) -> Vec<FindingId> {
        let ids = self.ids.iter().cloned();
        ids.map(|(mechanism, blocks, facts)| FindingId { mechanism, blocks, facts }).collect()
    }
}
