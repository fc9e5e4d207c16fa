//! Sampling: if there are too many messages in flight to follow, only some are drawn.

use kernel::ids::RecordId;

/// The maximum number of messages without sampling.
pub const MOVING: usize = 300;

/// One message in this many is drawn: a power of two, so that a larger one only hides messages. It
/// decreases with a delay, to avoid flickering.
pub fn share(count: usize, before: u32) -> u32 {
    let needed = (count.div_ceil(MOVING).max(1) as u32).next_power_of_two();
    let roomy = count / needed.max(1) as usize > MOVING * 2 / 3;
    if needed < before && roomy { needed * 2 } else { needed }
}

/// The sentence that says that messages are sampled.
pub fn notice(share: u32) -> String {
    format!("1 in {share} messages shown")
}

/// Whether a message is part of the sample.
pub fn is_shown(sent: RecordId, share: u32) -> bool {
    // The numbers are scrambled, because a regular pattern of sending would otherwise always hide
    // the same messages.
    sent.0.wrapping_mul(0x9E37_79B9).reverse_bits() & (share - 1) == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_sampled_past_what_can_be_followed() {
        assert_eq!([0, 1, 300].map(|count| share(count, 1)), [1, 1, 1]);
        assert_eq!([301, 600, 601, 2_400].map(|count| share(count, 1)), [2, 2, 4, 8]);
        // It does not change immediately at the limit.
        assert_eq!((share(290, 2), share(150, 2), share(1_000, 8)), (2, 1, 8));
    }

    #[test]
    fn a_sample_is_about_its_share_and_part_of_every_larger_one() {
        for share in [1, 2, 4, 8, 16] {
            for step in [1, 2, 3, 7] {
                let shown = (0..4_000).filter(|n| is_shown(RecordId(n * step), share)).count();
                let expected = 4_000 / share as usize;
                assert!(shown.abs_diff(expected) < expected / 3 + 1, "{share} {step}: {shown}");
            }
        }
        let parts = (0..1_000).filter(|n| is_shown(RecordId(*n), 8));
        assert!(parts.into_iter().all(|n| is_shown(RecordId(n), 4)));
    }
}
