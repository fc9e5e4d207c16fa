//! The links between nodes: they decide how long each message takes, and whether it is lost or
//! duplicated.
//!
//! A link is created with its first message. Each has its own stream of random numbers, and each
//! message draws the same number of values, whatever the settings. So the seventeenth message from
//! n0 to n1 has the same latency in every variation of a run.

use std::sync::Arc;

use crate::action::{Link, LinkChange, LinkSettings, Order};
use crate::geography::Geography;
use crate::ids::{NodeId, Seed};
use crate::rng::{Purpose, Rng};
use crate::time::{Duration, Time};

/// All links of a run.
#[derive(Clone, Debug)]
pub struct Links {
    seed: Seed,
    defaults: LinkSettings,
    geography: Option<Arc<Geography>>,
    rows: Vec<Row>,
    links: Vec<State>,
}

/// The links of a sender. The table only covers the range of its receivers, so that ten thousand
/// senders with one receiver each stay small.
#[derive(Clone, Debug, Default)]
struct Row {
    /// The first receiver in the table.
    first: usize,
    /// The index of the link to each receiver from there on, or [`NONE`].
    indices: Vec<u32>,
}

#[derive(Clone, Debug)]
struct State {
    from: NodeId,
    to: NodeId,
    sent: u32,
    /// The latest arrival time of any message so far.
    last: Time,
    /// What the geography adds to each latency.
    distance: Duration,
    rng: Rng,
    settings: Option<LinkSettings>,
}

const NONE: u32 = u32::MAX;

/// What a link does to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delivery {
    /// The number of the message on its link, beginning with 1.
    pub nth: u32,
    /// When it arrives.
    pub due: Time,
    /// Whether it is lost on the way.
    pub lost: bool,
    /// When a duplicate arrives, if there is one, and whether that is lost.
    pub copy: Option<(Time, bool)>,
}

impl Links {
    /// The links of a cluster of `nodes` nodes.
    pub fn new(nodes: usize, seed: Seed, defaults: LinkSettings) -> Links {
        let rows = vec![Row::default(); nodes];
        Links { seed, defaults, geography: None, rows, links: Vec::new() }
    }

    /// Adds the distance between its ends to the latency of each link. To be called before the first message.
    pub fn set_geography(&mut self, geography: Geography) {
        self.geography = Some(Arc::new(geography));
    }

    /// Draws everything from now on from the streams of another seed.
    pub fn reseed(&mut self, seed: Seed) {
        self.seed = seed;
        for link in &mut self.links {
            link.rng = Rng::stream(seed, Purpose::Link(link.from, link.to));
        }
    }

    /// The number of links that have been used.
    pub fn count(&self) -> usize {
        self.links.len()
    }

    /// How links behave that have no settings of their own.
    pub fn usual(&self) -> LinkSettings {
        self.defaults
    }

    /// Decides the fate of the next message on a link.
    #[inline]
    pub fn next(&mut self, from: NodeId, to: NodeId, now: Time) -> Delivery {
        let index = self.index(from, to);
        let State { sent, last, distance, rng, settings, .. } = &mut self.links[index];
        // The latency begins where the distance ends.
        let now = now + *distance;
        let settings = settings.as_ref().unwrap_or(&self.defaults);
        *sent += 1;
        let [latency, loss, duplication, second] = rng.four();
        // Each message takes at least a microsecond. Otherwise nodes that answer each other
        // immediately would stop the time.
        let latency = Rng::latency_of(latency, settings.latency).max(Duration(1));
        let lost = Rng::chance_of(loss, settings.loss);
        let copy = Rng::chance_of(duplication, settings.duplication).then(|| {
            // The other half of the bits decides whether the copy is lost.
            (due_again(last, settings, now, second), Rng::chance_of(loss << 32, settings.loss))
        });
        Delivery { nth: *sent, due: line_up(last, settings.order, now + latency), lost, copy }
    }

    /// The arrival time of a message that was not sent by its sender, such as a copy.
    pub fn line_up(&mut self, from: NodeId, to: NodeId, due: Time) -> Time {
        let order = self.order(from, to);
        let index = self.index(from, to);
        line_up(&mut self.links[index].last, order, due)
    }

    /// The settings of a link.
    pub fn settings(&self, from: NodeId, to: NodeId) -> LinkSettings {
        let link = self.links.get(self.rows[from.index()].index(to) as usize);
        link.and_then(|link| link.settings).unwrap_or(self.defaults)
    }

    /// Whether messages on a link can overtake each other.
    pub fn order(&self, from: NodeId, to: NodeId) -> Order {
        self.settings(from, to).order
    }

    /// Changes the settings of a link for future messages.
    pub fn shape(&mut self, link: Link, change: LinkChange) {
        for (from, to) in link.directions() {
            let index = self.index(from, to);
            let state = &mut self.links[index];
            let now = state.settings.unwrap_or(self.defaults);
            state.settings = Some(now.with(change));
        }
    }

    /// The directed links whose settings differ from the defaults.
    pub fn shaped(&self) -> impl Iterator<Item = (Link, LinkSettings)> {
        self.links.iter().filter_map(|link| {
            let settings = link.settings.filter(|settings| *settings != self.defaults)?;
            Some((Link { from: link.from, to: link.to, both: false }, settings))
        })
    }

    /// The index of a link, which is created if it is new.
    #[inline]
    fn index(&mut self, from: NodeId, to: NodeId) -> usize {
        let row = &self.rows[from.index()];
        let known = row.index(to) as usize;
        if known < self.links.len() { known } else { self.add(from, to) }
    }

    #[cold]
    fn add(&mut self, from: NodeId, to: NodeId) -> usize {
        let index = self.links.len();
        self.rows[from.index()].set_index(to, index as u32);
        let rng = Rng::stream(self.seed, Purpose::Link(from, to));
        let distance = self.geography.as_ref().map_or(Duration::ZERO, |it| it.distance(from, to));
        self.links.push(State {
            from,
            to,
            sent: 0,
            last: Time::ZERO,
            distance,
            rng,
            settings: None,
        });
        index
    }
}

impl Row {
    #[inline]
    fn index(&self, to: NodeId) -> u32 {
        let offset = to.index().wrapping_sub(self.first);
        self.indices.get(offset).copied().unwrap_or(NONE)
    }

    fn set_index(&mut self, to: NodeId, index: u32) {
        if self.indices.is_empty() {
            self.first = to.index();
        }
        if to.index() < self.first {
            let before = vec![NONE; self.first - to.index()];
            self.indices.splice(..0, before);
            self.first = to.index();
        }
        let offset = to.index() - self.first;
        if self.indices.len() <= offset {
            self.indices.resize(offset + 1, NONE);
        }
        self.indices[offset] = index;
    }
}

/// When the duplicate of a message arrives that is sent now, by these random bits.
#[cold]
fn due_again(last: &mut Time, settings: &LinkSettings, now: Time, bits: u64) -> Time {
    let latency = Rng::latency_of(bits, settings.latency).max(Duration(1));
    line_up(last, settings.order, now + latency)
}

/// The arrival time of a message that would arrive at `due`. On links that keep the order, it is after
/// the `last` arrival of any message that was sent before.
#[inline]
fn line_up(last: &mut Time, order: Order, due: Time) -> Time {
    let due = match order {
        Order::Any => due,
        Order::Fifo => due.max(*last + Duration(1)),
    };
    *last = due.max(*last);
    due
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::Ppm;
    use crate::dist::Latency;

    const A: NodeId = NodeId(0);
    const B: NodeId = NodeId(1);

    #[test]
    fn what_one_link_carries_leaves_the_others_as_they_were() {
        let mut quiet = Links::new(2, Seed(5), LinkSettings::default());
        let mut busy = quiet.clone();
        for _ in 0..10 {
            busy.next(B, A, Time(7));
        }
        assert_eq!(quiet.next(A, B, Time(9)), busy.next(A, B, Time(9)));
    }

    #[test]
    fn a_link_is_found_again_in_whichever_order_receivers_come() {
        let mut links = Links::new(9, Seed(5), LinkSettings::default());
        for (to, nth) in [(7, 1), (8, 1), (2, 1), (7, 2), (0, 1), (2, 2), (8, 2), (7, 3)] {
            assert_eq!(links.next(A, NodeId(to), Time(9)).nth, nth, "to {to}");
        }
        assert_eq!(links.rows[0].indices.len(), 9);
        links.next(B, NodeId(8), Time(9));
        assert_eq!(links.rows[1].indices.len(), 1);
    }

    #[test]
    fn distance_delays_messages_and_their_copies_and_shapes_no_link() {
        let doubled = LinkSettings { duplication: Ppm::ONE, ..LinkSettings::default() };
        let mut near = Links::new(2, Seed(5), doubled);
        let mut far = near.clone();
        let distances = vec![vec![Duration(0), Duration(700)], vec![Duration(0); 2]];
        far.set_geography(Geography { places: vec![0, 1], distances });
        assert_eq!(far.next(A, B, Time(9)), near.next(A, B, Time(709)));
        assert_eq!(far.next(B, A, Time(9)), near.next(B, A, Time(9)));
        assert_eq!(far.shaped().count(), 0);
    }

    #[test]
    fn loss_and_duplication_do_not_move_delays() {
        let mut clean = Links::new(2, Seed(5), LinkSettings::default());
        let lossy =
            LinkSettings { loss: Ppm(500_000), duplication: Ppm(500_000), ..Default::default() };
        let mut lossy = Links::new(2, Seed(5), lossy);
        let fates: Vec<(Delivery, Delivery)> =
            (0..100).map(|_| (clean.next(A, B, Time(9)), lossy.next(A, B, Time(9)))).collect();
        assert!(fates.iter().all(|(clean, lossy)| clean.due == lossy.due));
        assert!(fates.iter().any(|(_, lossy)| lossy.lost));
        assert!(fates.iter().any(|(_, lossy)| lossy.copy.is_some()));
        assert!(fates.iter().all(|(clean, _)| !clean.lost && clean.copy.is_none()));
    }

    #[test]
    fn a_message_and_its_copy_are_lost_each_by_itself() {
        let half =
            LinkSettings { loss: Ppm(500_000), duplication: Ppm::ONE, ..LinkSettings::default() };
        let mut links = Links::new(2, Seed(5), half);
        let mut seen = [0; 4];
        for _ in 0..10_000 {
            let Delivery { lost, copy, .. } = links.next(A, B, Time(9));
            let copy_lost = copy.expect("all are doubled").1;
            seen[usize::from(lost) * 2 + usize::from(copy_lost)] += 1;
        }
        assert!(seen.iter().all(|count| (2_300..2_700).contains(count)), "{seen:?}");
    }

    #[test]
    fn ordered_links_keep_the_order_of_messages() {
        let wide = Latency::Uniform(Duration(1), Duration::millis(100));
        let of = |order| LinkSettings {
            latency: wide,
            duplication: Ppm(300_000),
            order,
            ..LinkSettings::default()
        };
        let dues = |order| {
            let mut links = Links::new(2, Seed(5), of(order));
            let sendings = (0..100).map(|n| (Time(n * 1_000), links.next(A, B, Time(n * 1_000))));
            let arrivals = sendings.flat_map(|(_, delivery)| {
                delivery.copy.map(|(due, _)| due).into_iter().chain([delivery.due])
            });
            arrivals.collect::<Vec<Time>>()
        };
        let in_order = |dues: Vec<Time>| dues.windows(2).all(|pair| pair[0] < pair[1]);
        assert!(in_order(dues(Order::Fifo)));
        assert!(!in_order(dues(Order::Any)));
    }
}
