//! Counts the harm to clients: trips that were reported as booked but are lost, and trips that were booked twice.
//! The simulator's observer compares the clients' history with the data given here. Each `count` names what is counted,
//! the rule with its data, and the properties that forbid the harm.

use super::{Booking, Context, Tcc, Tid};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Sighting, Testimony, witness};
use pattern::prelude::*;

/// The set of trips in the history.
pub(super) const TRIPS: Key = Key(b't');

pub(super) fn give(params: &Tcc, evidence: &Evidence<Tcc>, testimony: &mut Testimony) {
    // A trip survives only if all services have booked it, so the first service's bookings are the candidates.
    let disks = collect(params.service_ids().map(|id| evidence.cluster.disk(id)));
    let is_booked =
        |tid: &Tid| disks.iter().all(|disk| disk.booking(*tid) == Some(Booking::Booked));
    let known = disks[0].bookings.iter().map(|(tid, _)| *tid);
    let booked = collect(known.filter(is_booked).map(|tid| (TRIPS, tid.0)));
    testimony.count("trip", Rule::LostItems(Some(booked)), &["reported"]);

    // A disk has one booking for a trip even if it has sold two units, so sales are read from the run's journal.
    let sold_by = |id| {
        collect(evidence.journal.effects(sales_key(id)).into_iter().map(|(_, trip)| (TRIPS, trip)))
    };
    let sold = collect(params.service_ids().map(sold_by));
    testimony
        .count("trip", Rule::Duplicated(sold), &["sum-constant"])
        .verb("booked more than once");
}

/// Writes into the observer's journal that a service has sold a unit for a trip.
pub(super) fn witness_sale(tid: Tid, cx: &mut Context) {
    let key = sales_key(cx.me());
    witness(cx, Sighting::Effect(key, tid.0));
}

/// The journal's key for a service's sales: one letter for each node.
fn sales_key(service: NodeId) -> Key {
    Key(b'a' + service.0 as u8)
}
