//! What cards and the inspector show.

use super::{Disk, Message, Node, ThreePhaseCommit};
use common::transaction::Tid;
use pattern::prelude::*;

/// How many of the latest decisions the inspector lists.
const LISTED: usize = 4;

pub(super) fn state(process: &Node) -> u8 {
    process.state() as u8
}

pub(super) fn node(params: &ThreePhaseCommit, process: &Node, disk: &Disk) -> NodeView {
    let mut view = self::disk(params, disk);
    if let Some(open) = &process.open {
        view.badges.clear();
        common::fact!(view, "{} undecided", open.tid);
        view.field("undecided", open.tid);
        view.field("round", open.round);
        if let Some(poll) = process.poll {
            view.list("responses from", poll.responded.iter().map(|id| params.name(id)));
        }
    }
    common::facts::or(view, "no transaction")
}

pub(super) fn disk(_: &ThreePhaseCommit, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if let Some(tid) = disk.undecided() {
        common::fact!(view, "{tid} undecided");
    } else if let Some(latest) = disk.decisions.iter().next_back() {
        common::fact!(view, "{}", decision(latest));
    }
    let older = disk.decisions.len().saturating_sub(LISTED);
    view.list("decisions", disk.decisions.iter().skip(older).map(decision));
    view
}

pub(super) fn message(_: &ThreePhaseCommit, message: &Message) -> MessageView {
    MessageView::labelled(match message {
        Message::StateResponse(tid, _, true) => format!("{tid}, committable"),
        Message::StateResponse(tid, _, false) => format!("{tid}, uncertain"),
        _ => message.tid().to_string(),
    })
}

fn decision((tid, commit): &(Tid, bool)) -> String {
    format!("{tid} {}", if *commit { "committed" } else { "aborted" })
}
