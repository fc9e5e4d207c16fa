//! What cards and the inspector show.

use super::{Booking, Disk, Holding, Message, Node, Tcc, Tid};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Coordinator(coordinator) => coordinator.phase as u8,
        Node::Service(service) if service.reserved > 0 => Holding::Reserved as u8,
        Node::Service(_) => Holding::Idle as u8,
    }
}

pub(super) fn node(params: &Tcc, node: &Node, disk: &Disk) -> NodeView {
    let Node::Coordinator(coordinator) = node else { return stock(disk) };
    let mut view = NodeView::default();
    if let Some(tid) = disk.open.map(|trip| trip.tid) {
        view.badge(format_args!("trip {tid}"), format_args!("books trip {tid}"));
        view.field("transaction", tid);
        view.list("responses from", coordinator.responded.iter().map(|id| params.name(id)));
    } else {
        common::fact!(view, "no open trip");
    }
    view.field("transactions begun", disk.begun);
    view
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(_: &Tcc, disk: &Disk) -> NodeView {
    if disk.begun == 0 {
        return stock(disk);
    }
    let mut view = NodeView::default();
    view.field("transactions begun", disk.begun);
    view.list("transaction", disk.open.map(|trip| trip.tid));
    view
}

pub(super) fn message(_: &Tcc, message: &Message) -> MessageView {
    MessageView::labelled(message.tid())
}

/// A service's units, and its latest bookings.
fn stock(disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let Disk { free, bookings, .. } = disk;
    let booked = bookings.iter().filter(|(_, booking)| *booking == Booking::Booked).count();
    view.field("free units", free);
    view.field("taken units", booked + disk.reservations().count());

    let describe = |(tid, booking): &(Tid, Booking)| match booking {
        Booking::Reserved(_) => format!("{tid} reserved"),
        Booking::Booked => format!("{tid} booked"),
        Booking::Cancelled => format!("{tid} released"),
        Booking::Expired => format!("{tid} expired"),
    };
    if let Some(latest) = bookings.iter().next_back() {
        common::fact!(view, "{}", describe(latest));
    }
    common::fact!(view, if *free != 0 || !bookings.is_empty(), "{free} free");
    view.list("bookings", bookings.iter().rev().take(4).map(describe));
    view
}
