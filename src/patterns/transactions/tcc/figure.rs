//! The figure of Try, Confirm, Cancel: the reservations for a trip, the coordinator's decision and what each service
//! has made of it; and how long reservations last.

use super::properties::services;
use super::{Booking, Message, Node, Phase, Tcc};
use common::quorum::NodeSet;
use common::steps::{Picture, Recent, broken, idle, obstacle, pending, settled};
use common::transaction::Tid;
use kernel::prose::list;
use pattern::figure::steps::Steps;
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, Tcc>;

#[derive(Clone, Default)]
pub(super) struct Reservations {
    trips: Recent<Tid, Past>,
    timeline: Timeline,
}

/// What is remembered of a trip.
#[derive(Clone, Default)]
struct Past {
    has_begun: bool,
    reserved: NodeSet,
    rejected: NodeSet,
    /// The services that have received Confirm or Cancel, and those that have received one of them again.
    told: NodeSet,
    repeated: NodeSet,
    /// The services that have received Try after that.
    late: NodeSet,
    /// Whether the coordinator has sent Confirm, and whether it has sent Cancel.
    confirms: bool,
    cancels: bool,
}

impl Illustrator<Tcc> for Reservations {
    fn observe(&mut self, it: &Tcc, all: &All, step: &Step<Tcc>) {
        self.trips.note_ends(all.now, &|tid, _| is_open(it, all, tid));
        let (id, sent) = (step.node, step.sent().next().map(|it| *it.1));
        if let Some(Message::Try(tid)) = sent {
            let past = Past { has_begun: true, ..Past::default() };
            self.trips.begin(tid, past, all.now);
        }
        if let Some((message, past)) = sent.and_then(|it| Some((it, self.trips.get_mut(it.tid())?)))
        {
            let mark = past.note(id, message, step.received().map(|it| *it.1));
            mark.into_iter().for_each(|chip| self.timeline.mark(id.into(), all.now, chip));
        }
        if id.0 >= it.coordinators {
            if step.expired().is_some() {
                self.timeline.mark(id.into(), all.now, settled("expired", Hue::Bad));
            }
            let bookings =
                all.disk(id).bookings.iter().rev().take(4 * usize::from(it.coordinators));
            let open = bookings.filter_map(|(tid, booking)| match booking {
                Booking::Reserved(until) => Some((*until, *tid)),
                Booking::Booked | Booking::Cancelled | Booking::Expired => None,
            });
            let oldest = open.min();
            let chip = oldest.map(|(_, tid)| Chip::new(tid.to_string(), Hue::Trying, Fill::Solid));
            self.timeline.hold(id.into(), all.now, chip, oldest.map(|it| all.when(id, it.0)));
        }
    }

    fn figure(&self, it: &Tcc, all: &All) -> Figure {
        let lanes = collect(services(it).map(|id| Lane::new(id, all.name(id))));
        let timeline = self.timeline.show(lanes, (it.hold * 2).min(it.timeout * 8));
        let stopped = (0..it.coordinators).map(NodeId).find_map(|id| obstacle(all, id, id));
        let stalled = stopped.map(|it| format!("{it}, but none of its reservations is open"));
        let figure = self.trips.show(
            "Try, then Confirm or Cancel:",
            Tid(1),
            all.subject(),
            stalled,
            &|tid, past| past.draw(it, all, tid),
        );
        figure.and("Reservations over time", timeline)
    }
}

impl Past {
    /// Notes what a node has sent, and in response to what. Returns the mark for the lane of a service.
    fn note(&mut self, id: NodeId, sent: Message, received: Option<Message>) -> Option<Chip> {
        let was_told = self.told.contains(id);
        match (received, sent) {
            (_, Message::Confirm(_)) => self.confirms = true,
            (_, Message::Cancel(_)) => self.cancels = true,
            (Some(Message::Try(_)), _) => {
                let is_reserved = matches!(sent, Message::Reserved(_));
                let is_first = !self.reserved.or(self.rejected).contains(id);
                if is_reserved { &mut self.reserved } else { &mut self.rejected }.insert(id);
                if was_told && (is_first || is_reserved) {
                    self.late.insert(id);
                    return Some(if is_reserved {
                        broken("late Try")
                    } else {
                        settled("late Try rejected", Hue::Good)
                    });
                }
                return (is_first && !is_reserved).then(|| settled("rejected", Hue::Bad));
            }
            (Some(Message::Confirm(_) | Message::Cancel(_)), _) => {
                if was_told { &mut self.repeated } else { &mut self.told }.insert(id);
                return Some(match sent {
                    Message::Confirmed(_) => settled("Confirm", Hue::Good),
                    Message::Expired(_) => settled("Confirm too late|too late", Hue::Bad),
                    _ => settled("Cancel", Hue::Quiet),
                });
            }
            _ => {}
        }
        None
    }

    fn draw(&self, it: &Tcc, all: &All, tid: Tid) -> Picture {
        let (remark, sentence) = self.summary(it, all, tid);
        let mut steps = Steps::new(&["Try", "Decision", "Outcome"], it.services, remark);
        let coordinator = coordinator(it, tid);
        let is_trying = matches!(all.node(coordinator), Some(Node::Coordinator(it)) if it.phase == Phase::Trying);
        let decision = match (self.confirms, self.cancels) {
            (true, true) => settled("Confirm, then Cancel", Hue::Bad),
            (true, false) => settled("Confirm", Hue::Good),
            (false, true) => settled("Cancel", Hue::Bad),
            _ if is_trying => pending("waiting for reservations"),
            _ => idle(if self.has_begun { "no decision" } else { "no trip yet" }),
        };
        for (column, id) in (0..).zip(services(it)) {
            let state = match (
                self.reserved.contains(id),
                self.rejected.contains(id),
                self.late.contains(id),
            ) {
                (true, _, true) => broken("reserved after Cancel|Try came late|late Try|late"),
                (_, _, true) => settled("late Try rejected|rejected", Hue::Good),
                (true, ..) => settled("reserved", Hue::Trying),
                (_, true, _) => settled("rejected", Hue::Bad),
                _ => idle(if self.has_begun { "no Try yet|-" } else { "" }),
            };
            steps.add((0, Some(column)), id, all.name(id), state, "");
            steps.link(
                (0, Some(column)),
                (1, None),
                self.reserved.or(self.rejected).without(self.late).contains(id),
            );
        }
        steps.add((1, None), coordinator, all.name(coordinator), decision, "");
        let is_booked = services(it).any(|id| booking(all, id, tid) == Some(Booking::Booked));
        for (column, id) in (0..).zip(services(it)) {
            let ended = |text, hue| if is_booked { broken(text) } else { settled(text, hue) };
            let is_repeated = self.repeated.contains(id);
            let state = match booking(all, id, tid) {
                Some(Booking::Booked) if self.is_doubled(it, id) => broken("booked twice|twice"),
                Some(Booking::Cancelled) if self.is_doubled(it, id) => {
                    broken("released twice|twice")
                }
                Some(Booking::Booked) if is_repeated => {
                    settled("booked only once|booked", Hue::Good)
                }
                Some(Booking::Booked) => settled("booked", Hue::Good),
                Some(Booking::Reserved(_)) if self.late.contains(id) => {
                    broken("held for nobody|held")
                }
                Some(Booking::Reserved(_)) => pending("still reserved|held"),
                Some(Booking::Expired) => ended("expired", Hue::Bad),
                _ if self.told.contains(id) => ended("cancelled|freed", Hue::Quiet),
                _ => idle(""),
            };
            steps.add(
                (2, Some(column)),
                id,
                all.name(id),
                state,
                &format!("{} free", all.disk(id).free),
            );
            steps.link((1, None), (2, Some(column)), self.told.contains(id));
        }
        Picture { steps, sentence, is_open: is_open(it, all, tid) }
    }

    /// Whether a service has carried out a duplicate.
    fn is_doubled(&self, it: &Tcc, id: NodeId) -> bool {
        !it.idempotence && self.repeated.contains(id)
    }

    /// The remark below the steps, and the sentence.
    fn summary(&self, it: &Tcc, all: &All, tid: Tid) -> (Chip, String) {
        let those = |is: &dyn Fn(NodeId, Booking) -> bool| {
            let ids =
                services(it).filter(|id| booking(all, *id, tid).is_some_and(|it| is(*id, it)));
            list(&collect(ids.map(|id| all.name(id))))
        };
        let is_held = |it| matches!(it, Booking::Reserved(_));
        let (held, booked) = (those(&|_, it| is_held(it)), those(&|_, it| it == Booking::Booked));
        let is_gone = |id: &NodeId| match booking(all, *id, tid) {
            Some(booking) => matches!(booking, Booking::Expired | Booking::Cancelled),
            None => self.reserved.contains(*id),
        };
        let gone = list(&collect(services(it).filter(is_gone).map(|id| all.name(id))));
        let doubled = those(&|id, of| {
            self.is_doubled(it, id) && matches!(of, Booking::Booked | Booking::Cancelled)
        });
        let hanging = those(&|id, it| self.late.contains(id) && is_held(it));
        let waits = |id: &NodeId| !self.told.contains(*id);
        let obstacle =
            services(it).filter(waits).find_map(|id| obstacle(all, coordinator(it, tid), id));
        let holding = pending(&format!("Reserved at {held}|Units are reserved"));
        match obstacle {
            _ if !self.has_begun => (idle("Nothing is reserved"), "No trip has begun yet".into()),
            _ if !booked.is_empty() && !gone.is_empty() => (
                broken("Partly booked: needs repair"),
                format!("{tid} is booked at {booked}, but its reservation at {gone} is gone"),
            ),
            _ if !doubled.is_empty() => (
                broken("A duplicate took effect"),
                format!(
                    "A duplicate request for {tid} has changed the stock of {doubled} a second time"
                ),
            ),
            _ if !hanging.is_empty() => (
                broken("Reserved for a cancelled trip"),
                format!(
                    "Try reached {hanging} after Cancel, so a unit is reserved for a trip that has ended"
                ),
            ),
            Some(obstacle) if !held.is_empty() => (
                holding,
                format!("Units stay reserved for {tid} until they expire, because {obstacle}"),
            ),
            _ if !held.is_empty() => (
                holding,
                format!(
                    "Units are reserved for {tid} until they are confirmed or cancelled, or expire"
                ),
            ),
            _ if !booked.is_empty() => (
                settled("Booked everywhere", Hue::Good),
                format!("Every service has confirmed its reservation for {tid}"),
            ),
            Some(obstacle) => {
                (idle("Nothing is reserved"), format!("{tid} cannot be booked, because {obstacle}"))
            }
            None if gone.is_empty() && !self.cancels => (
                idle("Nothing is reserved"),
                format!("Every service is asked to reserve a unit for {tid}"),
            ),
            None => (
                idle("Nothing booked, nothing reserved"),
                format!("{tid} has failed, and its units are free again"),
            ),
        }
    }
}

fn coordinator(it: &Tcc, tid: Tid) -> NodeId {
    NodeId(tid.coordinator(it.coordinators))
}

fn booking(all: &All, id: NodeId, tid: Tid) -> Option<Booking> {
    all.disk(id).bookings.get(&tid).copied()
}

fn is_open(it: &Tcc, all: &All, tid: Tid) -> bool {
    all.disk(coordinator(it, tid)).open.is_some_and(|open| open.tid == tid)
        || services(it).any(|id| matches!(booking(all, id, tid), Some(Booking::Reserved(_))))
}
