//! The status of a run's properties at its cursor.

use super::Run;
use crate::checkpoint::Checkpoint;
use crate::frame::{PropertyFrame, PropertyStatus};
use kernel::ids::RecordId;

impl Run {
    /// All declared properties, and that of the state diagrams if it is violated.
    pub(super) fn property_frames(&self) -> Vec<PropertyFrame> {
        let Checkpoint { world, protocol } = &self.here;
        let over = |number| protocol.is_over(RecordId(world.records), self.cursor, number);
        let declared = self.plan.properties.iter().enumerate();
        let declared = declared.map(|(number, heading)| PropertyFrame {
            id: heading.id,
            name: heading.name,
            source: heading.source,
            limit: heading.limit,
            beyond: self.is_beyond(number),
            over: world.verdicts.breach(number).is_some() && over(number),
            status: self.status(number),
        });
        let verdicts = &world.verdicts;
        let mut frames: Vec<PropertyFrame> = declared.collect();
        frames.extend(verdicts.breach(verdicts.diagrams()).map(PropertyFrame::undeclared));
        frames
    }

    /// Whether a fault that the pattern does not claim to survive has struck before a property was
    /// broken, or by now.
    fn is_beyond(&self, number: usize) -> bool {
        let world = &self.here.world;
        let broken = world.verdicts.breach(number);
        broken.map_or_else(|| self.plan.is_beyond(world.acted), |breach| breach.beyond)
    }

    fn status(&self, number: usize) -> PropertyStatus {
        let Checkpoint { world, protocol } = &self.here;
        if let Some(breach) = world.verdicts.breach(number) {
            return PropertyStatus::Violated(breach.clone());
        }
        let awaited = protocol.awaited(RecordId(world.records), self.cursor, number);
        let Some((awaited, within)) = awaited else { return PropertyStatus::Holds };
        match world.verdicts.stuck(number, within, self.cursor) {
            Some(since) => PropertyStatus::Stuck { awaited, since },
            None => PropertyStatus::Pending(awaited),
        }
    }
}
