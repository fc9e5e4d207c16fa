//! The figure of Try, Confirm, Cancel. The first panel shows one trip in three rows: each service's response to Try,
//! the coordinator's decision, and the outcome at each service. The second is a timeline of the reservations.
//!
//! [`Reservations`] remembers the messages of recent trips, and [`Drawing`] turns one trip into boxes and a caption.
//! In a label, shorter forms follow after `|`.

use super::{Booking, Cluster, Message, Node, Phase, Tcc, Tid};
use common::quorum::NodeSet;
use common::steps::{Picture, Recent, broken, idle, named, obstacle, pending, settled};
use pattern::figure::steps::{Place, Steps};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const TRY_ROW: u16 = 0;
const DECISION: Place = (1, None);
const OUTCOME_ROW: u16 = 2;

/// How many of each coordinator's latest bookings are searched for an open reservation.
const SEARCHED: usize = 4;

#[derive(Clone, Default)]
pub(super) struct Reservations {
    trips: Recent<Tid, Trip>,
    timeline: Timeline,
}

/// What the figure remembers of a trip's messages.
#[derive(Clone, Default)]
struct Trip {
    has_begun: bool,
    /// The services by their responses to Try.
    reserved: NodeSet,
    rejected: NodeSet,
    /// The services that have received Confirm or Cancel, and those that have received one of them again.
    told: NodeSet,
    told_again: NodeSet,
    /// The services that have received Try after the decision.
    late: NodeSet,
    has_sent_confirm: bool,
    has_sent_cancel: bool,
}

impl Illustrator<Tcc> for Reservations {
    fn observe(&mut self, params: &Tcc, cluster: &Cluster, step: &Step<Tcc>) {
        self.trips.note_ends(cluster.now, &|tid, _| is_open(params, cluster, tid));
        if let Some((_, &sent)) = step.sent().next() {
            self.observe_message(step, sent, cluster.now);
        }
        if params.service_ids().any(|id| id == step.node) {
            self.update_lane(params, cluster, step);
        }
    }

    fn figure(&self, params: &Tcc, cluster: &Cluster) -> Figure {
        let lanes = collect(params.service_ids().map(|id| Lane::new(id, cluster.name(id))));
        let time_span = (params.hold * 2).min(params.timeout * 8);
        let timeline = self.timeline.show(lanes, time_span);

        // A node's obstacle to itself is that it is down or paused.
        let stopped = (0..params.coordinators).map(NodeId).find_map(|id| obstacle(cluster, id, id));
        let stall = stopped.map(|reason| format!("{reason}, but none of its reservations is open"));
        let draw = |tid, trip: &Trip| Drawing { params, cluster, tid, trip }.picture();
        self.trips
            .show("Try, then Confirm or Cancel:", Tid(1), cluster.subject(), stall, &draw)
            .and("Reservations over time", timeline)
    }
}

impl Reservations {
    /// Remembers a coordinator's request or a service's response. A response may get a mark on the timeline.
    fn observe_message(&mut self, step: &Step<Tcc>, sent: Message, now: Time) {
        if let Message::Try(tid) = sent {
            self.trips.begin(tid, Trip { has_begun: true, ..Trip::default() }, now);
        }
        let Some(trip) = self.trips.get_mut(sent.tid()) else { return };
        trip.has_sent_confirm |= matches!(sent, Message::Confirm(_));
        trip.has_sent_cancel |= matches!(sent, Message::Cancel(_));

        let mark = match step.received() {
            Some((_, Message::Try(_))) => trip.observe_try(step.node, sent),
            Some((_, Message::Confirm(_) | Message::Cancel(_))) => {
                Some(trip.observe_decision(step.node, sent))
            }
            _ => None,
        };
        if let Some(mark) = mark {
            self.timeline.mark(step.node.into(), now, mark);
        }
    }

    /// A service's lane shows the reservation that expires next.
    fn update_lane(&mut self, params: &Tcc, cluster: &Cluster, step: &Step<Tcc>) {
        let id = step.node;
        if step.expired().is_some() {
            self.timeline.mark(id.into(), cluster.now, settled("expired", Hue::Bad));
        }

        let searched = SEARCHED * usize::from(params.coordinators);
        let latest = cluster.disk(id).bookings.iter().rev().take(searched);
        let reservations = latest.filter_map(|(tid, booking)| match booking {
            Booking::Reserved(until) => Some((*until, *tid)),
            _ => None,
        });
        let next = reservations.min();
        let bar = next.map(|(_, tid)| Chip::new(tid.to_string(), Hue::Trying, Fill::Solid));
        let expiry = next.map(|(until, _)| cluster.when(id, until));
        self.timeline.hold(id.into(), cluster.now, bar, expiry);
    }
}

impl Trip {
    /// Returns a mark for a late Try, or for a rejection that is not a duplicate.
    fn observe_try(&mut self, service: NodeId, response: Message) -> Option<Chip> {
        let is_first = !self.reserved.or(self.rejected).contains(service);
        let is_reserved = matches!(response, Message::Reserved(_));
        let responders = if is_reserved { &mut self.reserved } else { &mut self.rejected };
        responders.insert(service);

        if self.told.contains(service) && (is_first || is_reserved) {
            self.late.insert(service);
            let rejected = settled("late Try rejected", Hue::Good);
            return Some(if is_reserved { broken("late Try") } else { rejected });
        }
        (is_first && !is_reserved).then(|| settled("rejected", Hue::Bad))
    }

    fn observe_decision(&mut self, service: NodeId, response: Message) -> Chip {
        if self.told.contains(service) {
            self.told_again.insert(service);
        }
        self.told.insert(service);
        match response {
            Message::Confirmed(_) => settled("Confirm", Hue::Good),
            Message::Expired(_) => settled("Confirm too late|too late", Hue::Bad),
            _ => settled("Cancel", Hue::Quiet),
        }
    }
}

/// Draws one trip, from its messages and the services' disks.
struct Drawing<'a> {
    params: &'a Tcc,
    cluster: &'a Cluster<'a>,
    tid: Tid,
    trip: &'a Trip,
}

impl Drawing<'_> {
    fn picture(&self) -> Picture {
        let Drawing { params, cluster, tid, trip } = *self;
        let (remark, sentence) = if trip.has_begun {
            self.violation().unwrap_or_else(|| self.progress())
        } else {
            (idle("Nothing is reserved"), "No trip has begun yet".into())
        };
        let mut steps = Steps::new(&["Try", "Decision", "Outcome"], params.services, remark);

        let responded_in_time = trip.reserved.or(trip.rejected).without(trip.late);
        for (column, id) in (0..).zip(params.service_ids()) {
            let place = (TRY_ROW, Some(column));
            steps.add(place, id, cluster.name(id), self.response_to_try(id), "");
            steps.link(place, DECISION, responded_in_time.contains(id));
        }

        let coordinator = params.coordinator(tid);
        steps.add(DECISION, coordinator, cluster.name(coordinator), self.decision(coordinator), "");

        for (column, id) in (0..).zip(params.service_ids()) {
            let place = (OUTCOME_ROW, Some(column));
            let stock = format!("{} free", cluster.disk(id).free);
            steps.add(place, id, cluster.name(id), self.outcome(id), &stock);
            steps.link(DECISION, place, trip.told.contains(id));
        }
        Picture { steps, sentence, is_open: is_open(params, cluster, tid) }
    }

    fn response_to_try(&self, id: NodeId) -> Chip {
        let is_late = self.trip.late.contains(id);
        match self.trip.reserved.contains(id) {
            true if is_late => broken("reserved after Cancel|Try came late|late Try|late"),
            true => settled("reserved", Hue::Trying),
            false if is_late => settled("late Try rejected|rejected", Hue::Good),
            false if self.trip.rejected.contains(id) => settled("rejected", Hue::Bad),
            false => idle(if self.trip.has_begun { "no Try yet|-" } else { "" }),
        }
    }

    fn decision(&self, coordinator: NodeId) -> Chip {
        let node = self.cluster.node(coordinator);
        let is_trying = matches!(node, Some(Node::Coordinator(own)) if own.phase == Phase::Trying);
        match (self.trip.has_sent_confirm, self.trip.has_sent_cancel) {
            (true, true) => settled("Confirm, then Cancel", Hue::Bad),
            (true, false) => settled("Confirm", Hue::Good),
            (false, true) => settled("Cancel", Hue::Bad),
            _ if is_trying => pending("waiting for reservations"),
            _ => idle(if self.trip.has_begun { "no decision" } else { "no trip yet" }),
        }
    }

    fn outcome(&self, id: NodeId) -> Chip {
        let Trip { told, told_again, late, .. } = self.trip;
        // A released unit is a violation if another service has booked.
        let is_booked_anywhere = self.params.service_ids().any(|id| self.is_booked(id));
        let released =
            |text, hue| if is_booked_anywhere { broken(text) } else { settled(text, hue) };
        match self.booking(id) {
            Some(Booking::Booked) if self.is_doubled(id) => broken("booked twice|twice"),
            Some(Booking::Cancelled) if self.is_doubled(id) => broken("released twice|twice"),
            Some(Booking::Booked) if told_again.contains(id) => {
                settled("booked only once|booked", Hue::Good)
            }
            Some(Booking::Booked) => settled("booked", Hue::Good),
            Some(Booking::Reserved(_)) if late.contains(id) => broken("held for nobody|held"),
            Some(Booking::Reserved(_)) => pending("still reserved|held"),
            Some(Booking::Expired) => released("expired", Hue::Bad),
            _ if told.contains(id) => released("cancelled|freed", Hue::Quiet),
            _ => idle(""),
        }
    }

    /// The remark below the boxes and the caption, if the trip has gone wrong.
    fn violation(&self) -> Option<(Chip, String)> {
        let tid = self.tid;
        if let Some(booked) = self.names(&|id| self.is_booked(id))
            && let Some(gone) = self.names(&|id| self.is_released(id))
        {
            let sentence =
                format!("{tid} is booked at {booked}, but its reservation at {gone} is gone");
            return Some((broken("Partly booked: needs repair"), sentence));
        }
        if let Some(doubled) = self.names(&|id| self.is_doubled(id)) {
            let sentence = format!(
                "A duplicate request for {tid} has changed the stock of {doubled} a second time"
            );
            return Some((broken("A duplicate took effect"), sentence));
        }
        let hanging = self.names(&|id| self.trip.late.contains(id) && self.is_held(id))?;
        let sentence = format!(
            "Try reached {hanging} after Cancel, so a unit is reserved for a trip that has ended"
        );
        Some((broken("Reserved for a cancelled trip"), sentence))
    }

    /// The remark and the caption of a trip without a violation.
    fn progress(&self) -> (Chip, String) {
        let Drawing { params, cluster, tid, trip } = *self;
        let nothing = idle("Nothing is reserved");
        let mut waiting = params.service_ids().filter(|id| !trip.told.contains(*id));
        let obstacle = waiting.find_map(|id| obstacle(cluster, params.coordinator(tid), id));

        if let Some(held) = self.names(&|id| self.is_held(id)) {
            let sentence = match obstacle {
                Some(obstacle) => {
                    format!("Units stay reserved for {tid} until they expire, because {obstacle}")
                }
                None => format!(
                    "Units are reserved for {tid} until they are confirmed or cancelled, or expire"
                ),
            };
            (pending(&format!("Reserved at {held}|Units are reserved")), sentence)
        } else if params.service_ids().any(|id| self.is_booked(id)) {
            let sentence = format!("Every service has confirmed its reservation for {tid}");
            (settled("Booked everywhere", Hue::Good), sentence)
        } else if let Some(obstacle) = obstacle {
            (nothing, format!("{tid} cannot be booked, because {obstacle}"))
        } else if trip.has_sent_cancel || params.service_ids().any(|id| self.is_released(id)) {
            let sentence = format!("{tid} has failed, and its units are free again");
            (idle("Nothing booked, nothing reserved"), sentence)
        } else {
            (nothing, format!("Every service is asked to reserve a unit for {tid}"))
        }
    }

    /// The names of the services that meet a condition, if any does.
    fn names(&self, condition: &dyn Fn(NodeId) -> bool) -> Option<String> {
        let services = collect(self.params.service_ids().filter(|id| condition(*id)));
        if services.is_empty() { None } else { Some(named(self.cluster, services)) }
    }

    fn booking(&self, id: NodeId) -> Option<Booking> {
        self.cluster.disk(id).booking(self.tid)
    }

    fn is_booked(&self, id: NodeId) -> bool {
        self.booking(id) == Some(Booking::Booked)
    }

    fn is_held(&self, id: NodeId) -> bool {
        matches!(self.booking(id), Some(Booking::Reserved(_)))
    }

    /// A service that has reserved and has no booking has forgotten its Cancel, or lost its disk.
    fn is_released(&self, id: NodeId) -> bool {
        match self.booking(id) {
            Some(booking) => matches!(booking, Booking::Expired | Booking::Cancelled),
            None => self.trip.reserved.contains(id),
        }
    }

    /// Whether a duplicate Confirm or Cancel has taken effect.
    fn is_doubled(&self, id: NodeId) -> bool {
        let has_ended = matches!(self.booking(id), Some(Booking::Booked | Booking::Cancelled));
        has_ended && !self.params.idempotence && self.trip.told_again.contains(id)
    }
}

/// A trip is open while its coordinator works on it, or a service has a reservation for it.
fn is_open(params: &Tcc, cluster: &Cluster, tid: Tid) -> bool {
    let is_held = |id| matches!(cluster.disk(id).booking(tid), Some(Booking::Reserved(_)));
    cluster.disk(params.coordinator(tid)).open.is_some_and(|trip| trip.tid == tid)
        || params.service_ids().any(is_held)
}
