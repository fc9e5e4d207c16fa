//! Dynatune (Shiozaki and Nakamura 2025): followers tune their election timeouts to the network.
//!
//! The leader numbers its messages to each follower and says how long the last answer took. From
//! that a follower knows the round trips' mean and deviation, and how many messages are lost: it
//! waits for `mean + 2 deviations`, and asks for as many heartbeats within that time as it takes for
//! one of them to arrive with a probability of 99.9 %. Where it hears nothing after all, what it has
//! measured is worth nothing any more, and the timeouts that were configured are back.
//!
//! Here the leader speaks to all followers as often as the most demanding of them asks; in the paper
//! it keeps an interval for each.

use super::message::Round;
use super::{Raft, Switch};
use pattern::prelude::*;

/// What a follower has measured of its leader's messages.
#[derive(Clone, Debug, Default, Hash)]
pub struct Tuning {
    /// Whose messages.
    leader: Option<NodeId>,
    /// The latest messages: their serial numbers, and the round-trip times that they carried.
    seen: Vec<(u64, Duration)>,
    /// How often the leader speaks at present.
    every: Duration,
}

/// How many messages are looked back on.
const WINDOW: usize = 40;
/// The number of messages before anything is tuned.
const FEWEST: usize = 10;
/// How many deviations a round trip may take longer than the mean before it is late.
const DEVIATIONS: u64 = 2;
/// The share of election timeouts in which no heartbeat at all may arrive.
const MISSED: u64 = 1_000;
/// A timeout is never tuned below this.
const SHORTEST: Duration = ms(5);

impl Tuning {
    /// Records the measurements in a message of the leader, and puts the wanted heartbeat interval into the
    /// response.
    pub(super) fn measure(&mut self, leader: NodeId, round: &mut Round) {
        if self.leader != Some(leader) {
            *self = Tuning { leader: Some(leader), ..Tuning::default() };
        }
        self.every = round.every;
        if round.span > Duration::ZERO {
            self.seen.push((round.serial, round.span));
        }
        if self.seen.len() > WINDOW {
            self.seen.remove(0);
        }
        round.span = self.heartbeat().unwrap_or(Duration::ZERO);
    }

    /// The election timeout that fits the network, if enough is known of it.
    pub(super) fn timeout(&self) -> Option<Duration> {
        if self.seen.len() < FEWEST {
            return None;
        }
        let count = self.seen.len() as u64;
        let spans = || self.seen.iter().map(|(_, span)| span.0);
        let mean = spans().sum::<u64>() / count;
        let squares =
            spans().map(|it| it.abs_diff(mean).saturating_pow(2)).fold(0, u64::saturating_add);
        let deviation = (squares / count).isqrt();
        Some(Duration(mean + DEVIATIONS * deviation).max(SHORTEST))
    }

    /// The heartbeat interval: short enough that one heartbeat per timeout almost certainly arrives, and at
    /// most half the timeout, because latency varies.
    pub(super) fn heartbeat(&self) -> Option<Duration> {
        let timeout = self.timeout()?;
        let lost = self.lost();
        let (mut heartbeats, mut missed) = (1, lost);
        while missed > MISSED && heartbeats < 10 {
            missed = missed * lost / u64::from(Ppm::ONE.0);
            heartbeats += 1;
        }
        Some(Duration(timeout.0 / heartbeats.max(2)).max(ms(1)))
    }

    /// The share of messages that were lost, in parts per million.
    fn lost(&self) -> u64 {
        let serials = || self.seen.iter().map(|(serial, _)| *serial);
        let (Some(first), Some(last)) = (serials().min(), serials().max()) else { return 0 };
        let sent = last - first + 1;
        let one = u64::from(Ppm::ONE.0);
        sent.saturating_sub(self.seen.len() as u64) * one / sent
    }
}

impl Raft {
    /// Whether election timeouts are tuned to the network.
    pub(super) fn tunes(&self) -> bool {
        self.dynatune == Switch::On
    }

    /// The range of a follower's election timeouts. It is only tuned once the leader's heartbeats are frequent
    /// enough.
    pub(super) fn timeouts(&self, tuning: &Tuning) -> (Duration, Duration) {
        match tuning.timeout() {
            Some(timeout) if self.tunes() && tuning.every.0 * 2 <= timeout.0 => {
                (timeout, Duration(timeout.0 * 2))
            }
            Some(_) | None => self.election_timeout,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tuning(messages: impl IntoIterator<Item = (u64, u64)>) -> Tuning {
        let mut tuning = Tuning::default();
        for (serial, took) in messages {
            let (span, every) = (ms(took), ms(20));
            let mut round = Round { number: 0, sent: Time::ZERO, serial, span, every };
            tuning.measure(NodeId(0), &mut round);
        }
        tuning
    }

    #[test]
    fn timeouts_follow_mean_and_deviation_of_round_trips() {
        assert_eq!(tuning((0..9).map(|n| (n, 30))).timeout(), None, "too few");
        assert_eq!(tuning((0..20).map(|n| (n, 30))).timeout(), Some(ms(30)));
        // 20 and 40 by turns: the mean is 30, the deviation 10.
        let uneven = tuning((0..20).map(|n| (n, 20 + 20 * (n % 2))));
        assert_eq!(uneven.timeout(), Some(ms(50)));
    }

    #[test]
    fn the_more_is_lost_the_more_heartbeats_there_are() {
        let steady = tuning((0..20).map(|n| (n, 60)));
        assert_eq!(steady.heartbeat(), Some(ms(30)));
        // Every other one is lost: of ten, one arrives with 99.9 %.
        let lossy = tuning((0..20).map(|n| (2 * n, 60)));
        assert_eq!(lossy.heartbeat(), Some(ms(6)));
    }

    #[test]
    fn nothing_is_tuned_before_the_leader_speaks_as_often_as_it_takes() {
        let rules = Raft { dynatune: Switch::On, ..Raft::default() };
        assert_eq!(rules.timeouts(&tuning((0..20).map(|n| (n, 30)))), rules.election_timeout);
        let tuned = rules.timeouts(&tuning((0..20).map(|n| (n, 40))));
        assert_eq!(tuned, (ms(40), ms(80)));
    }

    #[test]
    fn another_leader_is_measured_anew() {
        let mut tuning = tuning((0..20).map(|n| (n, 60)));
        let (span, every) = (ms(60), ms(20));
        let mut round = Round { number: 0, sent: Time::ZERO, serial: 0, span, every };
        tuning.measure(NodeId(1), &mut round);
        assert_eq!(tuning.timeout(), None);
    }
}
