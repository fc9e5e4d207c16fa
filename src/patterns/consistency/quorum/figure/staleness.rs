//! The chart of staleness: the share of stale reads against the time since the last write was acknowledged
//! (the *t-visibility* of Bailis et al. 2012).

use std::collections::VecDeque;

use super::*;
use pattern::figure::plot::Plot;

pub(super) const TITLE: &str = "Probability of a stale read";
/// The most reads that are remembered.
const READS_MAX: usize = 1_000;
/// The number of intervals on the axis.
const INTERVALS: u64 = 10;

#[derive(Clone, Default)]
pub(super) struct Staleness {
    reads: VecDeque<Read>,
}

#[derive(Clone)]
struct Read {
    /// How many microseconds after the last acknowledged write the read began.
    age: u32,
    is_stale: bool,
}

impl Staleness {
    pub(super) fn count(&mut self, age: Duration, is_stale: bool) {
        if self.reads.len() == READS_MAX {
            self.reads.pop_front();
        }
        self.reads.push_back(Read { age: age.0.try_into().unwrap_or(u32::MAX), is_stale });
    }

    fn stale(&self) -> impl Iterator<Item = &Read> {
        self.reads.iter().filter(|read| read.is_stale)
    }

    /// The longest time after a write at which a read has missed it.
    pub(super) fn window(&self) -> Option<Duration> {
        self.stale().map(|read| Duration(read.age.into())).max()
    }

    pub(super) fn caption(&self) -> String {
        let stale = self.stale().count();
        let all = self.reads.len();
        match self.window() {
            None if all == 0 => "No read has followed an acknowledged write yet".into(),
            None => format!("No stale read among the last {all}"),
            Some(window) => {
                let window = Duration(window.0.next_multiple_of(ms(1).0));
                format!("Stale reads: {stale} of the last {all}, all within {window} of a write")
            }
        }
    }

    pub(super) fn plot(&self) -> Content {
        // The axis goes on beyond the last stale read, so that the curve is seen to reach zero.
        let end = match self.window() {
            Some(window) => window.0 + window.0 / 8,
            None => self.reads.iter().map(|read| u64::from(read.age)).max().unwrap_or(0),
        };
        // An interval has the first round width that is enough: 100, 200, 500, 1,000 microseconds and so on.
        let mut widths = (2..10).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
        let width = widths.find(|width| width * INTERVALS > end).unwrap_or(end);

        // For each interval: its stale reads, and all its reads.
        let mut shares = vec![(0, 0); INTERVALS as usize];
        for read in &self.reads {
            if let Some((stale, all)) = shares.get_mut((u64::from(read.age) / width) as usize) {
                *stale += u32::from(read.is_stale);
                *all += 1;
            }
        }
        let stale = self.stale().count();
        let hue = if stale > 0 { Hue::Violation } else { Hue::Good };
        Content::Plot(Plot {
            axis: "time since the write was acknowledged|time since the write".into(),
            edges: collect((0..=INTERVALS).map(|edge| Duration(edge * width).to_string())),
            shares,
            hue,
            result: Some(marked(format!("stale reads: {stale} of {}", self.reads.len()), hue)),
        })
    }
}
