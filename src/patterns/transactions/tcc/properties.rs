//! What Try, Confirm, Cancel guarantees: no unit is lost or sold twice, and a transaction has one outcome, unless a
//! reservation expires.
//!
//! A safety check (`always`) runs after an event at node `id`, and the [`Audit`] is its memory of earlier events. A
//! liveness property (`each`, `eventually`) must be met by a deadline, which is `within` plus `backlog`.
//! A *trip* is a transaction that books one unit at each service.

use super::protocol::TripResult;
use super::{Booking, Cluster, Kind, Node, Tcc, Tid};
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

const NOT_ENDED: &str = "no transaction has ended";
const NOT_CONFIRMED: &str = "no service has received Confirm";

properties! {
    pub(super) const PROPERTIES: [Property<Tcc>];

    /// Conservation: a service's free, reserved and sold units add up to its stock
    "sum-constant" from "Pardon and Pautasso 2014": always(sum_constant)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Try)).until_then("no service has received Try");

    /// No suspension: a finished transaction leaves no reservation behind
    "none-left" from "Apache Seata, TCC mode: suspension": always(none_left)
        .exercised_when(has_ended).until_then(NOT_ENDED);

    /// Agreement: no transaction is confirmed by one service and cancelled by another
    "one-outcome" from "Helland 2007": always(one_outcome).exercised_when(has_confirm).until_then(NOT_CONFIRMED);

    /// Termination: every transaction ends
    "ended" from "Pardon and Pautasso 2014":
        each(outstanding: open_trips, sentence: describe_open_trip, within: time_to_end, backlog: resend_time);

    /// Atomicity: all services confirm a transaction, or none does
    "all-or-none" from "Pardon and Pautasso 2014": always(all_or_none)
        .exercised_when(has_confirm).until_then(NOT_CONFIRMED),
        limitation "a reservation can expire after the coordinator has decided to confirm it";

    /// A trip that is reported as booked is booked everywhere, and a failed one nowhere
    "reported" from "Pardon and Pautasso 2014": always(reported)
        .exercised_when(has_ended).until_then(NOT_ENDED)
        .after_crashes();

    /// Every reservation ends, even if its coordinator is down
    "released" from "Pardon and Pautasso 2014":
        each(outstanding: reservations, sentence: awaited_release, within: |params| params.hold + ms(10))
        .also_under_faults_if(|params, _, cluster| params.service_ids().all(|id| cluster.is_healthy(id)));

    /// Trips keep being booked while the stock lasts
    "progress" from "Pardon and Pautasso 2014":
        eventually(unmet: failing, sentence: awaited_trip, within: time_to_book, backlog: retry_time)
        .only_if("only with its own workload", |params| params.every > Duration::ZERO)
        .exercised_when(|_, audit, _, _| audit.booked.is_some()).until_then("no trip has been booked")
        .assumes(|params, network| {
            network.outlasts("timeout", params.timeout, 1)?;
            longer("hold", params.hold, "the time from Try to Confirm", network.delay() * 3)
        });
}

/// What the checks remember of the run, even if a disk is lost.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The units that each service has sold, with the record of the sale.
    sold: VecMap<(NodeId, Tid), RecordId>,
    /// The last trip that was reported as booked.
    booked: Option<(Tid, RecordId)>,
    /// All such trips. A coordinator that has lost its disk uses their numbers again.
    reports: Unhashed<VecMap<Tid, RecordId>>,
    /// The last trip that has ended, if it was not booked.
    failed: Option<Tid>,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Tcc, cluster: &Cluster, id: NodeId) {
        if let Some(tid) = just_handled(cluster, id)
            && has(cluster, id, tid, Booking::Booked)
        {
            self.sold.get_or_insert_with((id, tid), || cluster.record);
        }
        match just_ended(cluster, id) {
            Some((tid, TripResult::Booked)) => {
                self.booked = Some((tid, cluster.record));
                self.failed = None;
            }
            Some((tid, _)) => self.failed = Some(tid),
            None => {}
        }
    }

    fn sold_by(&self, id: NodeId) -> i32 {
        // The sales are sorted by service.
        let sales = self.sold.iter().as_slice();
        let first = sales.partition_point(|((service, _), _)| *service < id);
        sales[first..].partition_point(|((service, _), _)| *service == id) as i32
    }
}

/// The transaction of a service's latest message or timer.
fn just_handled(cluster: &Cluster, id: NodeId) -> Option<Tid> {
    let Node::Service(service) = cluster.node(id)? else { return None };
    service.last.0
}

/// The trip that a coordinator's latest event has ended.
fn just_ended(cluster: &Cluster, id: NodeId) -> Option<(Tid, TripResult)> {
    let Node::Coordinator(coordinator) = cluster.node(id)? else { return None };
    coordinator.ended.0
}

fn has(cluster: &Cluster, id: NodeId, tid: Tid, booking: Booking) -> bool {
    cluster.disk(id).booking(tid) == Some(booking)
}

fn has_ended(_: &Tcc, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    just_ended(cluster, id).is_some()
}

fn has_confirm(_: &Tcc, _: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    cluster.received(Kind::Confirm)
}

fn sum_constant(params: &Tcc, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Service(_)) = cluster.node(id) else { return Ok(()) };
    let stock = i32::from(params.stock);
    let free = cluster.disk(id).free;
    let taken = audit.sold_by(id) + cluster.disk(id).reservations().count() as i32;
    if free >= 0 && free + taken == stock {
        return Ok(());
    }
    let name = cluster.name(id);
    cluster.violation(format!(
        "the stock of {name} is off: {free} free and {taken} taken, out of {stock}"
    ))
}

/// No service has a reservation when a transaction ends, and none makes one later.
fn none_left(params: &Tcc, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let ended = just_ended(cluster, id).map(|(tid, _)| tid);
    let Some(tid) = just_handled(cluster, id).or(ended) else { return Ok(()) };
    if cluster.disk(params.coordinator(tid)).open.is_some_and(|trip| trip.tid == tid) {
        return Ok(());
    }
    let holds = |id: &NodeId| matches!(cluster.disk(*id).booking(tid), Some(Booking::Reserved(_)));
    cluster.violation_if(params.service_ids().find(holds), |service| {
        format!("{} has reserved a unit for {tid}, which has ended", cluster.name(service))
    })
}

fn one_outcome(params: &Tcc, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    no_sale_beside(Booking::Cancelled, params, audit, cluster, id)
}

fn all_or_none(params: &Tcc, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    no_sale_beside(Booking::Expired, params, audit, cluster, id)
}

/// Fails if one service has sold a unit for the trip that was just handled, and a booking for it is in `state`.
fn no_sale_beside(
    state: Booking,
    params: &Tcc,
    audit: &Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    if let Some(tid) = just_handled(cluster, id)
        && let Some(seller) = params.service_ids().find(|id| audit.sold.get(&(*id, tid)).is_some())
        && let Some(dissenter) = params.service_ids().find(|id| has(cluster, *id, tid, state))
    {
        let verb = if state == Booking::Expired { "expired" } else { "been cancelled" };
        let earlier_sale =
            if seller == id { None } else { audit.sold.get(&(seller, tid)).copied() };
        let [seller, dissenter] = [seller, dissenter].map(|id| cluster.name(id));
        let reason = format!("{tid} is confirmed at {seller}, but has {verb} at {dissenter}");
        return cluster.violation_since(reason, earlier_sale);
    }
    Ok(())
}

/// What a coordinator reports is what the services have on their disks.
fn reported(params: &Tcc, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let ended = just_ended(cluster, id);
    // No two booked trips have the same number.
    if let Some((tid, TripResult::Booked)) = ended
        && cluster.received(Kind::Confirmed)
        && let Some(first) = audit.reports.0.insert(tid, cluster.record)
    {
        let reason =
            format!("{} has reported two trips as booked, but both are {tid}", cluster.name(id));
        return cluster.violation_since(reason, Some(first));
    }

    let (tid, is_booked, earlier) = match (ended, audit.booked) {
        (Some((tid, TripResult::Booked)), _) => (tid, true, None),
        (Some((tid, TripResult::Failed)), _) => (tid, false, None),
        // A crash must not lose the last trip that was booked.
        (None, Some((tid, record))) if cluster.node(id).is_none() => (tid, true, Some(record)),
        _ => return Ok(()),
    };
    let differs = |id: &NodeId| has(cluster, *id, tid, Booking::Booked) != is_booked;
    let Some(service) = params.service_ids().find(differs) else { return Ok(()) };

    let [coordinator, service] = [params.coordinator(tid), service].map(|id| cluster.name(id));
    let (report, fact) =
        if is_booked { ("booked", "has no booking for") } else { ("failed", "has booked") };
    let reason = format!("{coordinator} has reported {tid} as {report}, but {service} {fact} it");
    cluster.violation_since(reason, earlier)
}

fn open_trips(_: &Tcc, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Tid)> {
    collect(cluster.ids().filter_map(|id| Some((id, cluster.disk(id).open?.tid))))
}

fn describe_open_trip(_: &Tcc, cluster: &Cluster, (id, tid): (NodeId, Tid)) -> String {
    format!("{} waits for the responses to {tid}", cluster.name(id))
}

/// Time for Try to time out, and for one resend of Cancel.
fn time_to_end(params: &Tcc) -> Duration {
    params.timeout * 2 + ms(100)
}

/// Further time on a network that loses requests or responses.
fn resend_time(params: &Tcc, cluster: &Cluster) -> Duration {
    params.timeout * cluster.network().retries(2)
}

fn reservations(params: &Tcc, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Tid)> {
    let held_by = |id| cluster.disk(id).reservations().map(move |(tid, _)| (id, tid));
    collect(params.service_ids().flat_map(held_by))
}

fn awaited_release(_: &Tcc, cluster: &Cluster, (id, tid): (NodeId, Tid)) -> String {
    format!("{} keeps a unit reserved for {tid}", cluster.name(id))
}

/// The last trip, if it has failed although each service has a unit left for each coordinator.
fn failing(params: &Tcc, audit: &Audit, _: &Cluster) -> Option<Tid> {
    let has_enough = |id| i32::from(params.stock) - audit.sold_by(id) >= params.coordinators.into();
    if params.service_ids().all(has_enough) { audit.failed } else { None }
}

fn awaited_trip(params: &Tcc, cluster: &Cluster, tid: Tid) -> String {
    let name = cluster.name(params.coordinator(tid));
    format!("no trip is being booked: the last one, {tid} of {name}, has failed")
}

/// The running trip may fail, and so may the next if an input has told services to reject it.
fn time_to_book(params: &Tcc) -> Duration {
    (params.every + time_to_end(params)) * 3
}

/// Further time for the trips that fail because one of their messages, up to three for each service, is lost.
fn retry_time(params: &Tcc, cluster: &Cluster) -> Duration {
    (params.every + time_to_end(params)) * cluster.network().retries(3 * params.services)
}
