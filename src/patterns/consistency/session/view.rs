//! What cards and the inspector show.

use super::client::Client;
use super::log::{Entry, Log, Lsn, Post};
use super::message::{Message, Progress, Written};
use super::primary::{Primary, ReplicaStatus};
use super::{Disk, Mechanism, Node, SessionGuarantees as Params};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Primary(primary) => primary.state() as u8,
        Node::Replica(replica) => replica.state() as u8,
        Node::Client(client) => client.state() as u8,
    }
}

pub(super) fn node(params: &Params, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Primary(primary) => show_primary(params, primary, &disk.log, &mut view),
        Node::Client(client) => show_client(params, client, disk, &mut view),
        Node::Replica(replica) => {
            show_replayed(disk, &mut view);
            if !replica.waiting.is_empty() {
                view.field("to replay", join(&replica.waiting, " "));
            }
            view.list("only in memory", replica.unstored.iter().map(entry_text));
            if !replica.responses.is_empty() {
                view.field("responses held", replica.responses.len());
            }
        }
    }
    view
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(_: &Params, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if disk.serial > 0 {
        view.field("last request", disk.serial);
    } else if disk.replayed.is_empty() {
        show_log(&disk.log, &mut view);
    } else {
        show_replayed(disk, &mut view);
    }
    view
}

fn show_log(log: &Log, view: &mut NodeView) {
    let count = log.entries().count();
    view.field("log", format_args!("{count} entries"));
    let newest = log.entries().skip(count.saturating_sub(8));
    view.list("newest", newest.map(|(lsn, entry)| format!("{lsn}: {}", entry_text(entry))));
}

fn show_primary(params: &Params, primary: &Primary, log: &Log, view: &mut NodeView) {
    show_log(log, view);
    let end = log.gapless() as usize;
    common::fact!(view, end => "entry");
    common::facts::log_tail(view, 0..end, end, &|index| (0, chip(log, index as Lsn + 1)));

    let mut per_replica = |field, position: fn(&ReplicaStatus) -> Lsn| {
        let replicas = params.replica_ids().map(|id| params.name(id)).zip(&primary.replicas);
        let words = replicas.map(|(name, status)| format!("{name}: {}", position(status)));
        view.field(field, join(words, ", "));
    };
    per_replica("sent", |status| status.sent);
    per_replica("received", |status| status.has.received);
    per_replica("replayed", |status| status.has.replayed);
}

/// Shows the log of a replica, and how much of it clients can read.
fn show_replayed(Disk { log, replayed, .. }: &Disk, view: &mut NodeView) {
    show_log(log, view);
    let count = replayed.len();
    common::fact!(view, "{count} replayed");
    common::facts::log_tail(view, 0..count, count, &|index| (0, chip(log, replayed[index])));
    view.field("replayed", count);
}

fn show_client(params: &Params, client: &Client, disk: &Disk, view: &mut NodeView) {
    match (params.mechanism(), disk.memory.replica) {
        (Some(Mechanism::Token), _) => view.field("token", disk.memory.token),
        (Some(Mechanism::Sticky), Some(replica)) => view.field("pinned to", params.name(replica)),
        (Some(Mechanism::Cache), _) => {
            for (key, posts) in disk.memory.cache.iter() {
                view.field("cached", format_args!("{key}: {}", in_words(posts)));
            }
        }
        (Some(Mechanism::Sticky) | None, _) => {}
    }
    view.field("last request", disk.serial);
    if let Some(waiting) = client.requests.waiting() {
        let token = disk.memory.token;
        common::fact!(view, if waiting.held_back && token > 0, "needs entry {token}");
        view.field("asks", waiting.request.call());
        view.field("of", params.name(waiting.target));
        view.field("retries", waiting.retries);
    }
    if let Some((key, values)) = &client.shown {
        view.field("last read", format_args!("{key}: {}", join(values, " ")));
    }
    if !client.requests.queue().is_empty() {
        let calls = client.requests.queue().iter().map(|request| request.call());
        view.field("to do", join(calls, ", "));
    }
}

pub(super) fn message(params: &Params, message: &Message) -> MessageView {
    match message {
        Message::Write(Entry { client, serial, key, value }) => MessageView::new(
            format_args!("{key} + {value}"),
            &[
                ("client", &params.name(*client)),
                ("serial", serial),
                ("list", key),
                ("value", value),
            ],
        ),
        Message::WriteResponse(Written { client, serial, lsn }) => MessageView::new(
            format_args!("at {lsn}"),
            &[("client", &params.name(*client)), ("serial", serial), ("LSN", lsn)],
        ),
        Message::Read { serial, key, token } => {
            let mut view =
                MessageView::new(key, &[("serial", serial), ("list", key), ("token", token)]);
            if *token > 0 {
                view.label += &format!(" from {token} on");
            }
            view
        }
        Message::ReadResponse { serial, lsn, posts } => {
            let posts = in_words(posts);
            MessageView::new(
                format_args!("{posts} at {lsn}"),
                &[("serial", serial), ("list", &posts), ("LSN", lsn)],
            )
        }
        Message::TooOld { serial, lsn } => {
            MessageView::new(format_args!("only at {lsn}"), &[("serial", serial), ("LSN", lsn)])
        }
        Message::Replicate { first, entries } => {
            let words = entries.iter().map(|Entry { key, value, .. }| format!("{key}{value}"));
            let words = join(words, " ");
            let label = match entries.is_empty() {
                true => "who follows?".into(),
                false => format!("{first}: {words}"),
            };
            MessageView::new(label, &[("first", first), ("entries", &words)])
        }
        Message::Subscribe(Progress { received, replayed })
        | Message::ReplicateResponse(Progress { received, replayed }) => MessageView::new(
            format_args!("has {received}, replayed {replayed}"),
            &[("received", received), ("replayed", replayed)],
        ),
    }
}

fn entry_text(Entry { key, value, .. }: &Entry) -> String {
    format!("{key} + {value}")
}

fn chip(log: &Log, lsn: Lsn) -> String {
    log.entry(lsn).map_or("gap".into(), |entry| format!("{}: {}", entry.key, entry.value))
}

/// A list as text: `1 2 3`, or `nothing`.
fn in_words(posts: &[Post]) -> String {
    if posts.is_empty() { "nothing".into() } else { join(posts.iter().map(|post| post.value), " ") }
}
