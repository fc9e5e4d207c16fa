//! The counter workload: a read includes every addition that completed before its invocation, and
//! none that was invoked after its completion.
//!
//! It may or may not include concurrent additions and those with an unknown outcome. So every read
//! has a lower and an upper bound.

use super::{Report, only};
use crate::history::{NEVER, Value};
use crate::import::pairing::{Completion, Recorded};

/// Checks a history of reads and additions.
pub fn check(recorded: &[Recorded]) -> Result<Report, String> {
    only(recorded, &["add", "read"])?;
    let mut report = Report::of(recorded);
    // The invocations and completions, in order.
    let mut events: Vec<(u32, usize, bool)> = Vec::new();
    for (index, it) in recorded.iter().enumerate() {
        if !matches!(it.told, Completion::Fail(_)) {
            events.push((it.invoked, index, false));
            events.extend((it.returned != NEVER).then_some((it.returned, index, true)));
        }
    }
    events.sort_unstable();
    // The sums of the completed and of the invoked additions, with increments and decrements kept
    // apart.
    let (mut certain, mut begun) = (Bounds::default(), Bounds::default());
    let mut certain_at_invocation = vec![Bounds::default(); recorded.len()];
    let mut reads = 0;
    for (_, index, ended) in events {
        let it = &recorded[index];
        if it.f == "add" {
            let Value::Number(amount) = it.asked else {
                return Err(format!("line {}: “{}” cannot be added", it.line, it.asked));
            };
            if ended {
                certain.add(amount)
            } else {
                begun.add(amount)
            };
            continue;
        }
        if !ended {
            certain_at_invocation[index] = certain;
            continue;
        }
        let Completion::Ok(seen) = &it.told else { continue };
        let before = certain_at_invocation[index];
        let lowest = before.rise.saturating_add(begun.fall);
        let highest = begun.rise.saturating_add(before.fall);
        reads += 1;
        if !matches!(seen, Value::Number(seen) if (lowest..=highest).contains(seen)) {
            let line = it.answered;
            report.add_anomaly("wrong-count", &[line], || {
                format!("line {line} read {seen}, expected {lowest} to {highest}")
            });
        }
    }
    if reads == 0 {
        report.unknown = Some("no read succeeded, so there was nothing to check".into());
    }
    Ok(report)
}

#[derive(Clone, Copy, Default)]
struct Bounds {
    rise: i64,
    fall: i64,
}

impl Bounds {
    fn add(&mut self, amount: i64) {
        let side = if amount > 0 { &mut self.rise } else { &mut self.fall };
        *side = side.saturating_add(amount);
    }
}
