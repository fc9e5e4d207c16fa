//! Finds what the panels emphasise at a moment: the node that they describe by default, and the records
//! that violated properties refer to.

use kernel::host::Status;
use kernel::ids::{NodeId, RecordId};
use pattern::declare::{Info, Tone};
use run::frame::{Frame, NodeFrame, PropertyStatus};
use view::stage::verdict::Verdict;

/// The node that the panels describe if none is selected: one that a verdict concerns, the last
/// leader, or the first node.
pub fn foremost(frame: &Frame, verdicts: &[Verdict], info: &Info) -> NodeId {
    let concerned = verdicts.iter().find_map(|it| it.nodes.first().copied());
    if let Some(node) = concerned {
        return node;
    }
    let leads = |node: &&NodeFrame| {
        let states = info.roles[usize::from(node.role)].diagram.states;
        node.status == Status::Up
            && states.get(usize::from(node.state)).is_some_and(|it| it.tone == Tone::Leading)
    };
    let moved_at = |node: &&NodeFrame| node.moved.map(|(_, at)| at);
    frame.nodes.iter().filter(leads).max_by_key(moved_at).map_or(NodeId(0), |node| node.id)
}

/// The maximum number of records that are listed for a violated property.
const BLAMED_MAX: usize = 4;

/// The first few records that each violated property refers to.
pub fn blamed(frame: &Frame) -> Vec<RecordId> {
    let breaches = frame.properties.iter().filter_map(|it| match &it.status {
        PropertyStatus::Violated(breach) => Some(breach),
        // No records are to blame.
        PropertyStatus::Holds | PropertyStatus::Pending(_) | PropertyStatus::Stuck { .. } => None,
    });
    let mut records: Vec<RecordId> = Vec::new();
    for record in breaches.flat_map(|breach| breach.blame.iter().take(BLAMED_MAX)) {
        // Several properties may refer to one record.
        if !records.contains(record) {
            records.push(*record);
        }
    }
    records
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;

    #[test]
    fn a_record_is_listed_once_however_many_properties_refer_to_it() {
        // Both halves elect a leader at once.
        let text = "faultline 1\npattern split-brain\nwithout quorum\nseed 1\n\
                    at 1s partition n0 n1 | n2 n3 n4\nuntil 8s\n";
        let scenario = parse(text);
        let mut sim = scenario.start().expect("a run");
        sim.seek(scenario.until).expect("the end");
        let mut frame = sim.frame();
        // The same violation, of another property.
        let broken =
            |it: &&run::frame::PropertyFrame| matches!(it.status, PropertyStatus::Violated(_));
        let twin = frame.properties.iter().find(broken).expect("a violation").clone();
        frame.properties.push(twin);
        let listed = blamed(&frame);
        assert!(!listed.is_empty());
        assert!(listed.iter().enumerate().all(|(at, it)| !listed[..at].contains(it)), "{listed:?}");
    }
}
