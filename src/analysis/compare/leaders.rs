//! Tracks the leaders of a run: the nodes in a state that the pattern declares in
//! [`Info::leading`].

use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::record::{EventKind, Record};
use pattern::declare::Info;
use run::Sim;
use std::ops::Range;

/// The current leaders, updated record by record.
#[derive(Clone, Debug, Default)]
pub struct Leaders(Vec<bool>);

impl Leaders {
    /// Creates a tracker for the start of a run.
    pub fn new(sim: &dyn Sim) -> Leaders {
        Leaders(vec![false; sim.roles().len()])
    }

    /// Whether a pattern has leaders at all.
    pub fn exist(info: &Info) -> bool {
        !info.leading.is_empty()
    }

    /// Processes the first record of a range. The range must end at the cursor of the run.
    pub fn read(&mut self, sim: &dyn Sim, range: Range<usize>) {
        let record = &sim.records()[range.start];
        let state = match record.what {
            EventKind::Moved { to, .. } => Some(to),
            EventKind::Booted => booted_into(sim, record, range),
            EventKind::Crashed => None,
            _ => return,
        };
        if let Some(leads) = self.0.get_mut(record.node.index()) {
            *leads = state.is_some_and(|state| leads_in(sim, record.node, state));
        }
    }

    /// The nodes that lead, by id.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> {
        let leaders = self.0.iter().enumerate().filter(|(_, leads)| **leads);
        leaders.map(|(index, _)| NodeId(index as u16))
    }
}

/// Whether a node leads in a state.
fn leads_in(sim: &dyn Sim, node: NodeId, state: u8) -> bool {
    sim.info().leading.contains(&(sim.roles()[node.index()], state))
}

/// The state into which a node boots with the first record of a range. It follows from the node's
/// next transition, or else from its state at the cursor.
fn booted_into(sim: &dyn Sim, boot: &Record, range: Range<usize>) -> Option<u8> {
    let later = sim.records().range(range).skip(1).filter(|it| it.node == boot.node);
    let mut recorded = later.filter_map(|it| match it.what {
        EventKind::Moved { from, .. } => Some(Some(from)),
        // The node crashed before its state was known.
        EventKind::Crashed | EventKind::Booted => Some(None),
        _ => None,
    });
    recorded.next().unwrap_or_else(|| {
        let now = sim.node(boot.node);
        (now.status != Status::Down).then_some(now.state)
    })
}
