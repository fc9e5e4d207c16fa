//! What a caller believes about the health of one replica, from its health checks, its errors and its connection.

use kernel::time::{Duration, Time};

use crate::model::{Ejection, HealthChecks};

/// By how many tenths the wait grows after each refused connection, as in the gRPC Connection Backoff Protocol.
const RECONNECT_GROWTH: u64 = 6;

/// The results of its health checks.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Checked {
    pub is_down: bool,
    /// How many results in a row have contradicted that.
    streak: u16,
}

impl Checked {
    /// Notes a result. Returns whether it brings the replica back.
    pub fn record(&mut self, has_passed: bool, checks: &HealthChecks) -> bool {
        self.streak = if has_passed == self.is_down { self.streak + 1 } else { 0 };
        let threshold = if self.is_down { checks.rise } else { checks.fall };
        if self.streak < threshold {
            return false;
        }
        *self = Checked { is_down: !has_passed, streak: 0 };
        has_passed
    }
}

/// Its errors and ejections.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Outlier {
    errors_in_a_row: u16,
    ejected_until: Time,
    /// The length of its last ejection, if they grow.
    penalty: Duration,
    trial: Trial,
}

/// The call that has to succeed after an ejection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Trial {
    #[default]
    Unneeded,
    Due,
    Sent,
}

impl Outlier {
    pub fn is_ejected(&self, now: Time) -> bool {
        now < self.ejected_until
    }

    /// An attempt is sent. If it is a trial, no others follow it.
    pub fn begin(&mut self, ejection: &Ejection, now: Time) {
        if self.trial != Trial::Unneeded && !self.is_ejected(now) {
            (self.trial, self.ejected_until) = (Trial::Sent, now + ejection.length);
        }
    }

    /// Notes how an attempt has ended. Returns whether the errors call for an ejection.
    pub fn record(&mut self, is_error: bool, ejection: &Ejection, now: Time) -> bool {
        if !is_error && self.trial == Trial::Sent {
            (self.trial, self.ejected_until) = (Trial::Unneeded, now);
        }
        let errors = if is_error { self.errors_in_a_row + 1 } else { 0 };
        self.errors_in_a_row = errors % ejection.errors;
        errors == ejection.errors
    }

    /// Ejects it, and returns until when. A growing ejection adds the last one, less the time since that has ended.
    pub fn eject(&mut self, ejection: &Ejection, now: Time) -> Time {
        match ejection.longest {
            None => self.ejected_until = now + ejection.length,
            Some(_) if self.is_ejected(now) => {}
            Some(longest) => {
                let remembered = (self.ejected_until + self.penalty).since(now);
                self.penalty = (ejection.length + remembered).min(longest).max(ejection.length);
                self.ejected_until = now + self.penalty;
            }
        }
        if ejection.needs_trial {
            self.trial = Trial::Due;
        }
        self.ejected_until
    }
}

/// The lasting connection to it.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Channel {
    reconnect_at: Time,
    backoff: Duration,
}

impl Channel {
    pub fn is_usable(&self, now: Time) -> bool {
        self.reconnect_at <= now
    }

    /// The replica has refused a connection.
    pub fn back_off(&mut self, (first, longest): (Duration, Duration), now: Time) {
        if self.is_usable(now) {
            let grown = Duration(self.backoff.0 * (10 + RECONNECT_GROWTH) / 10);
            self.backoff = grown.clamp(first, longest);
            self.reconnect_at = now + self.backoff;
        }
    }
}
