//! The times during which nodes were slow or clogged, or had a wrong clock.
//!
//! Slowness and clogs come from the records, because swizzles change them during the run. Clocks
//! come from the actions, because nothing else changes them.

use crate::stage::impairments::ImpairmentKind;
use kernel::action::{Action, Timed};
use kernel::clock::{Drift, Offset};
use kernel::ids::NodeId;
use kernel::record::{EventKind, Record};
use kernel::time::Time;

/// A time range in which a node was impaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ImpairedPeriod {
    /// The node.
    pub node: NodeId,
    /// The kind of impairment.
    pub kind: ImpairmentKind,
    /// When it began.
    pub from: Time,
    /// When it ended; `None` if it continues.
    pub to: Option<Time>,
}

/// The time ranges, in the order in which they began.
#[derive(Clone, Debug, Default)]
pub struct ImpairedPeriods(Vec<ImpairedPeriod>);

impl ImpairedPeriods {
    /// The times of wrong clocks, from the actions in order of time.
    pub fn of_clocks(actions: &[Timed]) -> ImpairedPeriods {
        let mut impairments = ImpairedPeriods::default();
        let mut clocks: Vec<(NodeId, Offset, Drift)> = Vec::new();
        for Timed { at, action } in actions {
            let Action::Clock(node, change) = action else { continue };
            let known = clocks.iter().position(|it| it.0 == *node);
            let index = known.unwrap_or_else(|| {
                clocks.push((*node, Offset(0), Drift(0)));
                clocks.len() - 1
            });
            let (_, offset, drift) = &mut clocks[index];
            *offset = change.offset.unwrap_or(*offset);
            *drift = change.drift.unwrap_or(*drift);
            let wrong = (*offset, *drift) != (Offset(0), Drift(0));
            impairments.set(*node, ImpairmentKind::Clock, wrong, *at);
        }
        impairments
    }

    /// Processes the next record of the run.
    pub fn observe(&mut self, record: &Record) {
        let (kind, wrong) = match record.what {
            EventKind::Slowed(by) => (ImpairmentKind::Slow, by > 0),
            // A process that boots again has its normal speed.
            EventKind::Booted => (ImpairmentKind::Slow, false),
            EventKind::Clogged => (ImpairmentKind::Clogged, true),
            EventKind::Unclogged => (ImpairmentKind::Clogged, false),
            // Other records do not affect impairments.
            _ => return,
        };
        self.set(record.node, kind, wrong, record.at);
    }

    /// All time ranges.
    pub fn all(&self) -> &[ImpairedPeriod] {
        &self.0
    }

    fn set(&mut self, node: NodeId, kind: ImpairmentKind, wrong: bool, at: Time) {
        let mut open = self.0.iter_mut().rev();
        let open = open.find(|it| it.to.is_none() && (it.node, it.kind) == (node, kind));
        match (open, wrong) {
            (None, true) => self.0.push(ImpairedPeriod { node, kind, from: at, to: None }),
            (Some(spell), false) => spell.to = Some(at),
            // Only the strength of the impairment has changed.
            (None, false) | (Some(_), true) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::record;
    use kernel::clock::ClockChange;

    const N0: NodeId = NodeId(0);

    fn text(impairments: &ImpairedPeriods) -> Vec<(ImpairmentKind, u64, Option<u64>)> {
        impairments.all().iter().map(|it| (it.kind, it.from.0, it.to.map(|to| to.0))).collect()
    }

    #[test]
    fn an_impairment_lasts_until_its_repair() {
        let mut impairments = ImpairedPeriods::default();
        let life = [
            (0, EventKind::Booted),
            (10, EventKind::Slowed(5)),
            (20, EventKind::Slowed(9)),
            (30, EventKind::Clogged),
            (40, EventKind::Crashed),
            (50, EventKind::Booted),
            (60, EventKind::Unclogged),
            (70, EventKind::Slowed(1)),
        ];
        for (at, what) in life {
            impairments.observe(&record(at, what));
        }
        let expected = [
            (ImpairmentKind::Slow, 10, Some(50)),
            (ImpairmentKind::Clogged, 30, Some(60)),
            (ImpairmentKind::Slow, 70, None),
        ];
        assert_eq!(text(&impairments), expected);
    }

    #[test]
    fn a_clock_is_wrong_until_both_its_offset_and_its_drift_are_nothing() {
        let set = |at, offset: Option<i64>, drift: Option<i32>| {
            let change = ClockChange { offset: offset.map(Offset), drift: drift.map(Drift) };
            Timed { at: Time(at), action: Action::Clock(N0, change) }
        };
        let actions = [
            set(10, Some(5), None),
            set(20, None, Some(-7)),
            set(30, Some(0), None),
            set(40, None, Some(0)),
        ];
        assert_eq!(
            text(&ImpairedPeriods::of_clocks(&actions)),
            [(ImpairmentKind::Clock, 10, Some(40))]
        );
    }
}
