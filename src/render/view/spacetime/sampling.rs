//! Chooses the messages of a space-time diagram, if there are too many to distinguish.
//!
//! Heartbeats are omitted first. Then a sample is drawn, selected by record numbers, so that the
//! same messages stay visible when the diagram is computed again. The causes of the selected event
//! are always shown.

use super::cone::{Cone, Relation};
use super::lanes::{Lane, rank};
use super::{Message, Source};
use crate::stage::sampling::is_shown;
use kernel::ids::{NodeId, RecordId};
use pattern::declare::Glyph;

/// The approximate maximum number of messages. The computed diagram is about twice as long as the
/// visible one.
const MOST: usize = 1_000;

/// The messages between these lanes that are shown, and a sentence about the others.
pub(super) fn sample(
    mut messages: Vec<Message>,
    source: Source,
    lanes: &[Lane],
    chosen: Option<&Cone>,
) -> (Vec<Message>, String) {
    let has_lane =
        |node: NodeId| lanes.binary_search_by_key(&rank(Some(node)), |it| rank(it.node)).is_ok();
    messages.retain(|it| has_lane(it.from) && has_lane(it.to));
    let is_quiet = |message: &Message| {
        let kind = source.info.messages.get(usize::from(message.kind));
        kind.is_some_and(|it| it.glyph == Glyph::Dot)
    };
    let quiet = messages.iter().filter(|it| is_quiet(it)).count();
    let loud = messages.len() - quiet;
    if messages.len() <= MOST {
        return (messages, String::new());
    }
    let loud_share = share(loud, MOST);
    let quiet_share = match MOST.saturating_sub(loud) {
        0 => 0,
        room => share(quiet, room),
    };
    let in_line = |id: u32| {
        let record = source.records.get(id as usize);
        chosen.zip(record).is_some_and(|(cone, record)| {
            matches!(cone.relation(id, record), Relation::Cause | Relation::Itself)
        })
    };
    messages.retain(|message| {
        let share = if is_quiet(message) { quiet_share } else { loud_share };
        let sampled = share > 0 && is_shown(RecordId(message.sent), share);
        sampled || (in_line(message.sent) && message.end.is_some_and(|(id, ..)| in_line(id)))
    });
    let text = match (quiet_share, loud_share) {
        (_, 1) if quiet_share == 0 => "Heartbeats are not shown.".into(),
        (_, 1) => format!("1 in {quiet_share} heartbeats is shown."),
        (_, _) if quiet == 0 => format!("1 in {loud_share} messages is shown."),
        (_, _) => format!("1 in {loud_share} messages is shown, and no heartbeats."),
    };
    (messages, text)
}

/// One message in this many is shown: a power of two.
fn share(count: usize, room: usize) -> u32 {
    (count.div_ceil(room.max(1)).max(1) as u32).next_power_of_two()
}
