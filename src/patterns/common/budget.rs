//! The retry budget: a bucket of tokens that calls fill and retries empty. So if everything fails,
//! retries stay a fixed share of the calls.
//!
//! After Finagle's `RetryBudget` and *Site Reliability Engineering* (2016), chapter 21. A call adds
//! a part of a token, and a retry takes a whole one. The reserve allows retries to clients that
//! call seldom.

use kernel::action::Ppm;

/// A client's budget.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Budget {
    /// The level in millionths of a token.
    level: u64,
    /// The maximum level.
    room: u64,
}

const TOKEN: u64 = Ppm::ONE.0 as u64;

impl Budget {
    /// A full bucket for this many tokens.
    pub fn full(reserve: u16) -> Budget {
        let room = u64::from(reserve) * TOKEN;
        Budget { level: room, room }
    }

    /// Adds a share of a token for a call, up to the maximum.
    pub fn deposit(&mut self, share: Ppm) {
        self.level = self.room.min(self.level + u64::from(share.0));
    }

    /// Takes a token for a retry; false if there is none.
    pub fn withdraw(&mut self) -> bool {
        let enough = self.level >= TOKEN;
        if enough {
            self.level -= TOKEN;
        }
        enough
    }

    /// The level and the maximum in thousandths of a token.
    pub fn thousandths(&self) -> (u64, u64) {
        (self.level / 1_000, self.room / 1_000)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retries_are_the_reserve_and_a_share_of_the_calls() {
        let mut budget = Budget::full(3);
        let mut retries = 0;
        for _ in 0..100 {
            budget.deposit(Ppm(200_000));
            retries += u32::from(budget.withdraw());
        }
        // The first call finds the bucket full.
        assert_eq!(retries, 3 + 99 / 5);
    }
}
