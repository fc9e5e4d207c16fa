//! The messages that were lost so recently that the stage shows their crosses.

use crate::session::Session;
use crate::shared::readable;
use kernel::ids::NodeId;
use kernel::record::{EventKind, Loss};
use kernel::time::{Duration, Time};
use view::geometry::clamp;

/// The maximum number of lost messages.
const LOST_MAX: usize = 64;

/// The maximum virtual time for which the cross of a lost message is shown.
const LONGEST_CROSS: Duration = Duration::millis(400);

/// The recently lost messages of a run.
#[derive(Debug, Default)]
pub struct LostMessages {
    /// The messages, the latest one first.
    list: Vec<LostMessage>,
    /// The edition of the run, the number of records and the time for which they were found.
    found: (u32, u32, Time),
}

readable!(LostMessages.list: [LostMessage]);

/// A recently lost message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LostMessage {
    /// Its sender.
    pub from: NodeId,
    /// Its receiver.
    pub to: NodeId,
    /// When it was lost.
    pub at: Time,
    /// Why it was lost.
    pub reason: Loss,
}

impl LostMessages {
    /// Finds them for the cursor. While it moves forward, each record is read once.
    pub fn follow(&mut self, session: &mut Session) {
        let (now, end) = (session.now(), session.sim().position());
        let (edition, mut read, before) = self.found;
        if edition != session.edition() || read > end || before > now {
            self.list.clear();
            read = 0;
        }
        self.found = (session.edition(), end, now);
        let is_recent = |at: Time| now.since(at) <= LONGEST_CROSS;
        let records = session.sim().records().range(read as usize..end as usize).rev();
        let new = records.take_while(|it| is_recent(it.at)).filter_map(|it| match it.what {
            EventKind::Lost { from, why, .. } => {
                Some(LostMessage { from, to: it.node, at: it.at, reason: why })
            }
            _ => None,
        });
        let old = self.list.iter().copied().filter(|it| is_recent(it.at));
        self.list = new.chain(old).take(LOST_MAX).collect();
    }
}

/// How long crosses are shown, in virtual microseconds: about one second of wall time.
pub fn cross_us(rate: f64) -> f64 {
    clamp(1_000_000.0 * rate, 40_000.0, LONGEST_CROSS.0 as f64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Edit;
    use crate::testing::session_at;

    #[test]
    fn the_messages_at_a_time_do_not_depend_on_the_way_of_the_cursor() {
        let text = "faultline 1\npattern raft\nseed 1\nat 1s partition n0 n1 | n2 n3 n4\n\
                    at 2s heal\nuntil 4s\n";
        let mut session = session_at(text, Time::ZERO);
        let mut followed = LostMessages::default();
        let mut count_at = |session: &mut Session, ms: u64| {
            session.seek(Time(ms * 1_000)).expect("in range");
            let mut fresh = LostMessages::default();
            fresh.follow(session);
            followed.follow(session);
            assert_eq!(followed.list, fresh.list, "at {ms} ms");
            fresh.list.len()
        };
        let steps = (0..250).chain((0..250).rev());
        let most = steps.map(|step| count_at(&mut session, 900 + 7 * step)).max();
        assert!(most > Some(10), "{most:?}");
        assert_eq!(count_at(&mut session, 3_000), 0);
        let before = count_at(&mut session, 1_500);
        session.edit(Edit::Seed("2".into())).expect("another seed");
        assert!(before > 0 && count_at(&mut session, 1_500) > 0);
    }
}
