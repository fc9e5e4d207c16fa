//! What a member's card and the inspector show.

use super::protocol::{Member, Update};
use super::{Message, Opinion, Status, Swim, Verb};
use pattern::prelude::*;

impl Status {
    pub(super) fn word(self) -> &'static str {
        ["alive", "suspected", "dead"][self as usize]
    }
}

pub(super) fn state(member: &Member) -> u8 {
    member.state as u8
}

pub(super) fn node(params: &Swim, member: &Member, (): &()) -> NodeView {
    let mut view = NodeView::default();
    let with = |status| member.members_with(status).map(|id| params.name(id));
    common::facts::nodes(&mut view, "dead:", &collect(with(Status::Dead)));
    common::facts::nodes(&mut view, "suspects", &collect(with(Status::Suspect)));
    if member.asks
        && let Some(silent) = member.awaited
    {
        common::fact!(view, "{} is silent", params.name(silent));
    }
    view.field("incarnation", member.incarnation);
    view.list("suspects", with(Status::Suspect));
    view.list("dead", with(Status::Dead));
    view.list("passes on", member.news.iter().map(|(id, _)| params.name(*id)));
    common::facts::or(view, "no suspects")
}

pub(super) fn message(params: &Swim, message: &Message) -> MessageView {
    let Message { verb, target, incarnation, updates, .. } = message;
    let updates = updates.iter().map(|Update { member, opinion }| {
        let Opinion { incarnation, status } = opinion;
        format!("{} {} ({incarnation})", params.name(*member), status.word())
    });
    let updates = join(updates, ", ");
    let label = match verb {
        Verb::PingReq => format!("ping {}", params.name(*target)),
        Verb::Ping | Verb::Ack => updates.clone(),
    };
    MessageView::new(label, &[("incarnation", incarnation), ("updates", &updates)])
}
