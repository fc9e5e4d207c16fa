//! What the cards and the inspector show of nodes, disks and messages.
//!
//! A `fact!` is a short line on a node's card, which has room for the first two. A `field` is a row in the inspector.

use super::client::{self, Client};
use super::coordinator::{self, Coordinator, Phase};
use super::message::{Message, Work};
use super::participant::{self, Participant, Stage};
use super::sets::{Members, Rows};
use super::wal::Record;
use super::{Decision, Disk, Node, TwoPhaseCommit};
use common::fact;
use common::transaction::Tid;
use pattern::prelude::*;
use pattern::widget::{LogCell, LogView};

/// How many of a log's newest records are listed as text, and how many are drawn as cells.
const RECORDS_LISTED: usize = 12;
const RECORDS_DRAWN: usize = 8;

/// The node's state in the diagram of its role. Of several open transactions, an undecided or blocked one counts.
pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Coordinator(own) if own.open.is_empty() => coordinator::State::Idle as u8,
        Node::Coordinator(own) if own.undecided().next().is_some() => {
            coordinator::State::Collecting as u8
        }
        Node::Coordinator(_) => coordinator::State::Committing as u8,
        Node::Participant(own) if own.open.is_empty() => participant::State::Idle as u8,
        Node::Participant(own) if own.open.iter().any(|(_, job)| job.is_blocked()) => {
            participant::State::Blocked as u8
        }
        // If a transaction waits for a lock, a prepared one is ahead of it.
        Node::Participant(_) => participant::State::Prepared as u8,
        Node::Client(client) if client.requests.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
    }
}

pub(super) fn node(params: &TwoPhaseCommit, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Coordinator(coordinator) => {
            show_log(&disk.log, &coordinator.unforced, &mut view);
            draw_log(&disk.log, &coordinator.unforced, &mut view);
            show_coordinator(params, coordinator, &mut view);
        }
        Node::Participant(participant) => {
            show_log(&disk.log, &participant.unforced, &mut view);
            show_participant(params, participant, &mut view);
        }
        Node::Client(client) => show_client(client, disk, &mut view),
    }
    common::facts::or(view, "nothing open")
}

fn show_coordinator(params: &TwoPhaseCommit, coordinator: &Coordinator, view: &mut NodeView) {
    for (tid, transaction) in coordinator.open.iter() {
        let members = names(params, transaction.members);
        match transaction.phase {
            Phase::Collecting { yes, .. } => {
                let yes = names(params, yes);
                view.field("collecting", format_args!("{tid}: Yes from [{yes}] out of {members}"));
            }
            Phase::Abandoned => view.field("abandoned", tid),
            Phase::Committing { acked } => {
                let acked = names(params, acked);
                let progress = format_args!("{tid}: acknowledged by [{acked}] out of {members}");
                view.field("committing", progress);
            }
        }
    }

    // The card shows only the oldest transaction.
    if let Some((tid, oldest)) = coordinator.open.iter().next() {
        let total = oldest.members.count();
        match oldest.phase {
            Phase::Collecting { yes, .. } => fact!(view, "{tid}: {}/{total} Yes", yes.count()),
            Phase::Abandoned => fact!(view, "{tid} abandoned"),
            Phase::Committing { acked } => fact!(view, "{tid}: {}/{total} acks", acked.count()),
        }
    }
}

fn show_participant(params: &TwoPhaseCommit, participant: &Participant, view: &mut NodeView) {
    let doubting = |peers| format!("; [{}] do not know", names(params, peers));
    for (tid, job) in participant.open.iter() {
        let (label, detail) = match job.stage {
            Stage::Waiting => {
                fact!(view, "{tid} needs lock");
                view.field("waiting", format_args!("{tid} for {}", job.work.rows));
                continue;
            }
            Stage::Prepared => ("in doubt", String::new()),
            Stage::Inquiring => ("in doubt", "; asks".into()),
            Stage::Asking(peers) => ("asking", doubting(peers)),
            Stage::Blocked(peers) => ("blocked", doubting(peers)),
        };
        fact!(view, "{tid} in doubt");
        view.field(label, format_args!("{tid}, since {}{detail}", job.since));
        if job.is_blocked() {
            view.field("transaction", tid);
        }
    }

    fact!(view, if participant.refuses, "will vote No");
    if let Some((tid, decision)) = participant.outcomes.iter().next_back() {
        fact!(view, "{tid} {}", decision.participle());
    }

    let row = |(slot, value)| format!("{} = {value}", Rows::one(params, participant.index, slot));
    view.list("values", (0..).zip(&participant.values).map(row));
}

fn show_client(client: &Client, disk: &Disk, view: &mut NodeView) {
    if let Some(sent) = client.requests.waiting() {
        fact!(view, "writes {}", sent.rows);
        view.field("writes", format_args!("{} to {}", sent.value, sent.rows));
    } else if let Some(ended) = client.ended.0 {
        match ended.decision {
            Some(decision) => fact!(view, "told: {}", decision.verb()),
            None => fact!(view, "gave up"),
        }
    }
    view.field("last request", disk.serial);
    if !client.requests.queue().is_empty() {
        view.field("queued", join(client.requests.queue(), "; "));
    }
}

/// What is left of a node that is down.
pub(super) fn disk(_: &TwoPhaseCommit, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    show_log(&disk.log, &[], &mut view);
    if let Some(record) = disk.log.last() {
        fact!(view, "{}", record.label());
    }

    // Only a coordinator's card has room for the log, and only its log begins with this record.
    if matches!(disk.log.first(), Some(Record::Commit(..))) {
        draw_log(&disk.log, &[], &mut view);
    }
    view
}

/// Shows the newest records as text: those on disk, and those in memory.
fn show_log(forced: &[Record], unforced: &[Record], view: &mut NodeView) {
    for (name, records) in [("log", forced), ("not forced", unforced)] {
        let newest = &records[records.len().saturating_sub(RECORDS_LISTED)..];
        let text = join(newest.iter().map(Record::label), ", ");
        view.field(name, if text.is_empty() { "empty" } else { &text });
    }
}

/// Draws the newest records as cells. Those on disk are drawn as committed, and the transaction stands in for a term.
fn draw_log(forced: &[Record], unforced: &[Record], view: &mut NodeView) {
    let first = (forced.len() + unforced.len()).saturating_sub(RECORDS_DRAWN);
    let cells = forced.iter().chain(unforced).enumerate().skip(first).map(|(position, record)| {
        let is_forced = position < forced.len();
        let place = if is_forced { "on the disk" } else { "in memory, not forced" };
        let text = record.label();
        let full = format!("{text}, {place}");
        LogCell { term: record.tid().0.into(), text, full, committed: is_forced }
    });
    view.widget(LogView::new(first as u64 + 1, cells));
}

pub(super) fn message(params: &TwoPhaseCommit, message: &Message) -> MessageView {
    match message {
        Message::Begin { request, rows, value, .. } => {
            let label = format_args!("request {request}, writes {value} to {rows}");
            MessageView::new(label, &[("request", request), ("rows", rows), ("value", value)])
        }
        Message::Outcome(request, decision) => {
            let label = format_args!("request {request}");
            MessageView::new(label, &[("request", request), ("decision", &decision.verb())])
        }
        Message::Prepare(tid, Work { rows, value, members, .. }) => {
            let mut view = MessageView::labelled(format_args!("{tid}, writes {value} to {rows}"));
            view.field("transaction", tid);
            view.field("rows", rows);
            view.field("value", value);
            view.field("participants", names(params, *members));
            view
        }
        Message::Vote(tid, _)
        | Message::Decision(tid, _)
        | Message::Ack(tid)
        | Message::DecisionRequest(tid)
        | Message::Undecided(tid) => MessageView::new(tid, &[("transaction", tid)]),
    }
}

/// Participants as a list: `p0 p2`.
fn names(params: &TwoPhaseCommit, members: Members) -> String {
    join(members.iter().map(|index| params.name(params.participant(index))), " ")
}

impl Record {
    fn label(&self) -> String {
        let kind = match self {
            Record::Prepared(..) => "prepared",
            Record::Committed(_) | Record::Commit(..) => "commit",
            Record::Aborted(_) => "abort",
            Record::End(_) => "end",
        };
        format!("{kind} {}", self.tid())
    }

    fn tid(&self) -> Tid {
        match *self {
            Record::Prepared(tid, _) | Record::Committed(tid) | Record::Aborted(tid) => tid,
            Record::Commit(tid, ..) | Record::End(tid) => tid,
        }
    }
}

impl Decision {
    pub(super) fn verb(self) -> &'static str {
        if self == Decision::Commit { "commit" } else { "abort" }
    }

    pub(super) fn participle(self) -> &'static str {
        if self == Decision::Commit { "committed" } else { "aborted" }
    }
}
