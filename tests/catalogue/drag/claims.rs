//! The sizes that a headline states. They are read from its sentence, because that is what users read.
//!
//! A clause whose wording changes is no longer recognised here, and the test then reports its harm as missing.

use kernel::time::{Duration, Time};

use super::numbers;

#[derive(Debug, Default)]
pub struct Claims {
    pub requests: Option<u64>,
    pub served: Option<u64>,
    /// Those that failed, were rejected or got a fallback.
    pub unserved: u64,
    pub waiting: u64,
    pub longest_wait: Duration,
    pub slowest_success: Option<Duration>,
    pub outage: Option<Outage>,
    pub lost: u64,
    pub backlog: u64,
}

#[derive(Clone, Copy, Debug)]
pub struct Outage {
    pub from: Time,
    pub length: Duration,
    /// `None` if it is said of all requests.
    pub is_read: Option<bool>,
}

impl Claims {
    pub fn of(sentence: &str, end: Time) -> Claims {
        let mut claims = Claims::default();
        for clause in sentence.to_lowercase().split("; ") {
            // Causes name nodes and settings, whose digits are not sizes.
            let causes = [" (", ", since ", " while ", ", as ", ": "];
            let cause = causes.iter().filter_map(|link| clause.find(link)).min();
            claims.read(&clause[..cause.unwrap_or(clause.len())], end);
        }
        claims
    }

    fn read(&mut self, clause: &str, end: Time) {
        let sizes = numbers(clause);
        let Some(&size) = sizes.first() else { return };
        let has = |words: &[&str]| words.iter().any(|word| clause.contains(word));

        if has(&["succeeded for"]) {
            let length = duration(clause);
            let from = clause
                .split_once(" from ")
                .map_or(end.0.saturating_sub(length.0), |(_, time)| duration(time).0);
            let is_read = has(&["no read", "no write"]).then(|| has(&["no read"]));
            self.outage = Some(Outage { from: Time(from), length, is_read });
        } else if has(&["waited for"]) {
            self.waiting = size;
            self.longest_wait = duration(clause);
        } else if has(&["slowest success"]) {
            self.slowest_success = Some(duration(clause));
        } else if has(&["backlog of"]) {
            self.backlog = size;
        } else if has(&["acknowledged"]) && has(&["lost"]) {
            self.lost += size;
        } else if has(&[" request"]) && has(&["failed", "rejected", "fallback"]) {
            self.requests = sizes.get(1).copied();
            self.unserved = size + sizes.iter().skip(2).sum::<u64>();
        } else if has(&["succeeded", "declined"]) {
            self.served = Some(sizes.iter().sum());
        }
    }
}

/// The first duration in a text.
fn duration(text: &str) -> Duration {
    let words: Vec<&str> = text.split([' ', '\u{a0}', ',']).collect();
    let mut pairs = words.windows(2).filter(|pair| matches!(pair[1], "s" | "ms"));
    pairs
        .find_map(|pair| pair.concat().parse().ok())
        .unwrap_or_else(|| panic!("no duration in “{text}”"))
}
