//! Fixed window: time is divided into windows, and each admits requests up to the limit. It needs a
//! single counter. But requests at the end of one window and at the beginning of the next can add
//! up to twice the limit within a moment.

use kernel::time::{Duration, Time};

/// The count of the present window.
#[derive(Clone, Debug, Default, Hash)]
pub struct FixedWindow {
    window: u64,
    count: u32,
}

impl FixedWindow {
    /// Counts a request, if there is room for it in its window.
    pub fn take(&mut self, limit: u32, length: Duration, now: Time) -> bool {
        let window = now.0 / length.0.max(1);
        if self.window != window {
            *self = FixedWindow { window, count: 0 };
        }
        let room = self.count < limit;
        self.count += u32::from(room);
        room
    }

    /// How many were counted in the window of the last request.
    pub fn count(&self) -> u32 {
        self.count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn twice_the_limit_passes_around_a_boundary() {
        let mut window = FixedWindow::default();
        let admitted = (0..40u64)
            .map(|n| Time(900_000 + n * 5_000))
            .filter(|now| window.take(10, Duration::secs(1), *now))
            .count();
        assert_eq!(admitted, 20);
    }
}
