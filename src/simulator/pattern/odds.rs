//! Probabilities in millionths, for allowances of protocols that try again.

use kernel::action::Ppm;

const ONE: u64 = Ppm::ONE.0 as u64;

/// The chance that two independent things both happen.
pub fn both(a: Ppm, b: Ppm) -> Ppm {
    Ppm((u64::from(a.0) * u64::from(b.0) / ONE) as u32)
}

/// The chance that something does not happen.
pub fn not(chance: Ppm) -> Ppm {
    Ppm(Ppm::ONE.0.saturating_sub(chance.0))
}

/// A number of independent attempts that all fail less than once in a hundred million times, if each
/// succeeds with this chance.
pub fn attempts(success: Ppm) -> u64 {
    let Some(odds) = ONE.checked_div(not(success).0.into()) else { return 1 };
    // (1 − p)ⁿ is at most e⁻¹⁹ for the first, and at most 2⁻²⁷ for the second.
    let if_rare = (19 * ONE).div_ceil(success.0.max(1).into());
    if odds < 2 { if_rare } else { 27u64.div_ceil(odds.ilog2().into()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn so_many_attempts_practically_never_all_fail_and_half_as_many_do() {
        assert_eq!(attempts(Ppm::ONE), 1);
        for success in [999_999, 990_000, 750_000, 500_001, 500_000, 499_999, 100_000, 1_000] {
            let fail = |chance: u64, _| chance * u64::from(not(Ppm(success)).0) / ONE;
            let in_a_trillion = |attempts: u64| (0..attempts).fold(ONE * ONE, fail);
            assert!(in_a_trillion(attempts(Ppm(success))) < 10_000, "{success}");
            assert!(in_a_trillion(attempts(Ppm(success)) / 2) >= 10_000, "{success}");
        }
    }
}
