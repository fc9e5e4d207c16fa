//! Dynatune (Shiozaki and Nakamura 2025): followers tune their election timeouts to the network.
//!
//! The leader numbers its messages to each follower, and includes the last round-trip time (`rounds.rs`). From
//! these the follower estimates the mean and deviation of round trips, and the loss rate. Its timeout becomes
//! `mean + 2 deviations`, and it asks for enough heartbeats within that time that one arrives with a probability
//! of 99.9%. If it times out all the same, it returns to the configured timeouts.
//!
//! Here the leader sends all heartbeats at the shortest interval that any follower asks for. In the paper, each
//! follower has its own interval.

use crate::raft::protocol::leader::Leader;
use crate::raft::protocol::message::{Extension, Round};
use crate::raft::{Raft, Switch};
use pattern::prelude::*;

/// How many samples a follower keeps, and how many it needs before it tunes anything.
const WINDOW: usize = 40;
const MIN_SAMPLES: usize = 10;
/// By how many standard deviations the timeout exceeds the mean round trip.
const DEVIATIONS: u64 = 2;
const MIN_TIMEOUT: Duration = ms(5);
/// The accepted risk that all heartbeats within a timeout are lost, in parts per million.
const ACCEPTED_RISK: u64 = 1_000;
/// The number of heartbeats per timeout. One is too few even without losses, because latency varies.
const MIN_HEARTBEATS: u64 = 2;
const MAX_HEARTBEATS: u64 = 10;
const MILLION: u64 = Ppm::ONE.0 as u64;

/// What a follower has measured of its leader's messages.
#[derive(Clone, Debug, Default, Hash)]
pub struct Tuning {
    leader: Option<NodeId>,
    samples: Vec<Sample>,
    /// How often the leader currently sends heartbeats.
    heartbeat_interval: Duration,
}

/// A message of the leader: its number, and the round-trip time that it reported.
#[derive(Clone, Copy, Debug, Hash)]
struct Sample {
    serial: u64,
    rtt: Duration,
}

impl Tuning {
    /// The range of the server's election timeouts: the configured one, or the tuned one as soon as the leader's
    /// heartbeats are frequent enough for it.
    pub(crate) fn election_timeout(&self, params: &Raft) -> (Duration, Duration) {
        match self.timeout() {
            Some(timeout)
                if params.tunes() && self.heartbeat_interval * MIN_HEARTBEATS <= timeout =>
            {
                (timeout, timeout * 2)
            }
            Some(_) | None => params.election_timeout,
        }
    }

    /// Samples the stamp of an AppendEntries, and writes the wanted heartbeat interval into it for the response.
    pub(crate) fn on_round(&mut self, leader: NodeId, round: &mut Extension<Round>, params: &Raft) {
        if params.tunes()
            && let Some(round) = &mut round.0
        {
            self.measure(leader, round);
            round.rtt_or_interval = self.wanted_interval().unwrap_or(Duration::ZERO);
        }
    }

    fn measure(&mut self, leader: NodeId, round: &Round) {
        // Another leader is behind another link.
        if self.leader != Some(leader) {
            *self = Tuning { leader: Some(leader), ..Tuning::default() };
        }
        self.heartbeat_interval = round.heartbeat_interval;
        if round.rtt_or_interval > Duration::ZERO {
            self.samples.push(Sample { serial: round.serial, rtt: round.rtt_or_interval });
        }
        if self.samples.len() > WINDOW {
            self.samples.remove(0);
        }
    }

    /// The minimum election timeout that fits the network, if there are enough samples.
    fn timeout(&self) -> Option<Duration> {
        if self.samples.len() < MIN_SAMPLES {
            return None;
        }
        let count = self.samples.len() as u64;
        let rtts = || self.samples.iter().map(|sample| sample.rtt.0);
        let mean = rtts().sum::<u64>() / count;
        let squares = rtts().map(|rtt| rtt.abs_diff(mean).saturating_pow(2));
        let deviation = (squares.fold(0, u64::saturating_add) / count).isqrt();
        Some(Duration(mean + DEVIATIONS * deviation).max(MIN_TIMEOUT))
    }

    /// The heartbeat interval at which one heartbeat per timeout almost certainly arrives.
    fn wanted_interval(&self) -> Option<Duration> {
        let timeout = self.timeout()?;
        let loss_rate = self.loss_rate();
        let mut heartbeats = 1;
        let mut risk = loss_rate;
        while risk > ACCEPTED_RISK && heartbeats < MAX_HEARTBEATS {
            risk = risk * loss_rate / MILLION;
            heartbeats += 1;
        }
        Some(Duration(timeout.0 / heartbeats.max(MIN_HEARTBEATS)).max(ms(1)))
    }

    /// The share of serial numbers that are missing from the samples, in parts per million.
    fn loss_rate(&self) -> u64 {
        let serials = || self.samples.iter().map(|sample| sample.serial);
        let (Some(first), Some(last)) = (serials().min(), serials().max()) else { return 0 };
        let sent = last - first + 1;
        sent.saturating_sub(self.samples.len() as u64) * MILLION / sent
    }
}

impl Leader {
    /// The shortest heartbeat interval that a follower has asked for.
    pub(crate) fn tuned_interval(&self) -> Option<Duration> {
        let wanted = self.progress.iter().map(|progress| progress.wanted_interval);
        wanted.filter(|interval| *interval > Duration::ZERO).min()
    }
}

impl Raft {
    pub(crate) fn tunes(&self) -> bool {
        self.dynatune == Switch::On
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn round(serial: u64, rtt: Duration) -> Round {
        let heartbeat_interval = ms(20);
        Round { number: 0, sent: Time::ZERO, serial, rtt_or_interval: rtt, heartbeat_interval }
    }

    /// The state after messages with these serial numbers and round trips in milliseconds.
    fn tuning(messages: impl IntoIterator<Item = (u64, u64)>) -> Tuning {
        let mut tuning = Tuning::default();
        for (serial, rtt) in messages {
            tuning.measure(NodeId(0), &round(serial, ms(rtt)));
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
        assert_eq!(steady.wanted_interval(), Some(ms(30)));
        // Every other one is lost: of ten, one arrives with 99.9%.
        let lossy = tuning((0..20).map(|n| (2 * n, 60)));
        assert_eq!(lossy.wanted_interval(), Some(ms(6)));
    }

    #[test]
    fn nothing_is_tuned_until_heartbeats_are_frequent_enough() {
        let params = Raft { dynatune: Switch::On, ..Raft::default() };
        let timeouts = |rtt| tuning((0..20).map(|n| (n, rtt))).election_timeout(&params);
        assert_eq!(timeouts(30), params.election_timeout);
        assert_eq!(timeouts(40), (ms(40), ms(80)));
    }

    #[test]
    fn another_leader_is_measured_anew() {
        let mut tuning = tuning((0..20).map(|n| (n, 60)));
        tuning.measure(NodeId(1), &round(0, ms(60)));
        assert_eq!(tuning.timeout(), None);
    }
}
