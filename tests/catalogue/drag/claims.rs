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
    pub has_fallbacks: bool,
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
    /// A headline does not say when its outage began, so that is given.
    pub fn of(sentence: &str, outage_from: Option<Time>, end: Time) -> Claims {
        let mut claims = Claims::default();
        for clause in sentence.to_lowercase().split(" · ") {
            // Causes name nodes and settings, whose digits are not sizes.
            let causes = [", as ", ", all of them", ", at ", ": "];
            let cause = causes.iter().filter_map(|link| clause.find(link)).min();
            claims.read(&clause[..cause.unwrap_or(clause.len())], end);
        }
        if let Some((outage, from)) = claims.outage.as_mut().zip(outage_from) {
            outage.from = from;
        }
        claims
    }

    fn read(&mut self, clause: &str, end: Time) {
        let sizes = numbers(clause);
        let Some(&size) = sizes.first() else { return };
        let has = |words: &[&str]| words.iter().any(|word| clause.contains(word));

        if has(&["succeeded for", "was served for", " outage"]) && !has(&["nothing", "“"]) {
            let length = duration(clause);
            let reads = has(&["no read", "read outage"]);
            let is_read = (reads || has(&["no write", "write outage"])).then_some(reads);
            self.outage =
                Some(Outage { from: Time(end.0.saturating_sub(length.0)), length, is_read });
        } else if has(&["waited for", " hanging for "]) {
            self.waiting = if has(&["a request from"]) { 1 } else { size };
            self.longest_wait = duration(clause);
        } else if has(&["slowest request", "slowest success"]) {
            self.slowest_success = Some(duration(clause));
        } else if has(&[
            "backlog of",
            " missing at ",
            " not replicated in ",
            "consumer lag",
            "for a consumer",
            "to be delivered",
        ]) || has(&[" un"]) && clause.starts_with(char::is_numeric)
        {
            self.backlog = size;
        } else if has(&["acknowledged", "accepted"]) && has(&["lost"]) {
            self.lost += size;
        } else if has(&[" request"])
            && has(&["failed", "rejected", "fallback"])
            && !has(&[" from ", "“"])
        {
            self.requests = sizes.get(1).copied();
            self.unserved += size;
            self.has_fallbacks |= has(&["fallback"]);
        } else if has(&["succeeded", "declined"]) {
            *self.served.get_or_insert(0) += size;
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
