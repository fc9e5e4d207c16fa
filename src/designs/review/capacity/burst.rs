//! Overloads a design for some seconds, and looks whether the overload ends with its cause.
//!
//! If retries or crashes keep it going, the failure is metastable (Bronson and others, HotOS 2021). A backlog that
//! shrinks is not: it only takes time, which matters if the design promises a time for its recovery.

use kernel::time::Duration;
use scenario::limits;

use super::backlog::{Backlogs, mean, quarter};
use super::load::{Level, scale};
use super::order::{Measurement, Symptom, WarmRun, rates, schedule};
use super::outcomes::{Target, Window};
use super::steady::figures;

/// How often the backlog is sampled after the burst, at least.
const STEPS: u64 = 32;
/// The requests of a sample, so that a share of failures shows.
const SAMPLE_REQUESTS: u64 = 40;
/// How many requests more than before the burst may wait after a recovery, besides twice as many.
const SLACK: u64 = 5;

pub(super) fn measure(
    mut run: WarmRun,
    peak: Level,
    length: Duration,
) -> Result<Measurement, String> {
    let (workload, model) = (run.workload, &run.workload.model);
    let shortest_step = Duration(scale(SAMPLE_REQUESTS, 1_000_000_000, run.order.level.0))
        .max(Duration::millis(250));

    let mut before = Backlogs::default();
    for _ in 0..4 {
        run.sim.seek(run.sim.now() + shortest_step)?;
        before.sample(model, &run.sim.statistics());
    }
    let usual = 2 * before.totals().into_iter().max().unwrap_or(0) + SLACK;

    let (begin, calm) = (run.sim.now(), run.sim.now() + length);
    let actions = [rates(workload, Some(peak), begin), rates(workload, None, calm)];
    schedule(run.sim.as_mut(), actions.concat())?;
    run.sim.seek(calm)?;

    let deadline = model.states_recovery.then_some(calm + model.recovery);
    let least = (shortest_step * 8).max(length * 2).max(deadline.unwrap_or(calm).since(calm));
    let patience = run.time_for(run.order.records).max(least).min(Duration(limits::UNTIL.0));
    let (targets, start) = (Target::all(workload, run.order), run.sim.statistics());
    let (mut backlogs, mut last) = (Backlogs::default(), start.clone());
    let mut calm_samples = 0;

    let recovers = loop {
        let now = run.sim.now();
        let next = now + Duration(patience.0 / STEPS).max(shortest_step);
        // The last second of the allowance decides a promise.
        let marks =
            deadline.into_iter().flat_map(|at| [at - shortest_step.max(Duration::secs(1)), at]);
        run.sim.seek(marks.filter(|mark| *mark > now).fold(next, Ord::min))?;

        let metrics = run.sim.statistics();
        backlogs.sample(model, &metrics);
        let fails =
            targets.iter().any(|target| target.is_far_off(Window { start: &last, end: &metrics }));
        last = metrics;

        let totals = backlogs.totals();
        let is_calm = !fails && totals.last().is_some_and(|waiting| *waiting <= usual);
        calm_samples = if is_calm { calm_samples + 1 } else { 0 };
        if fails && deadline.is_some_and(|deadline| run.sim.now() >= deadline) {
            break false;
        } else if calm_samples == 2 {
            break true;
        } else if run.sim.now() >= calm + patience {
            let arrivals = scale(run.order.level.0, patience.0, 1_000_000_000);
            break shrinks(&totals, arrivals, fails);
        }
    };

    let symptoms = if recovers { Vec::new() } else { vec![Symptom::Stuck] };
    Ok(Measurement { symptoms, ..figures(&run, Window { start: &start, end: &last }) })
}

/// Whether a backlog falls by more than the randomness of so many arrivals explains. While requests fail, it has to
/// fall steadily, since a process that keeps crashing empties its queue too.
fn shrinks(totals: &[u64], arrivals: u64, fails: bool) -> bool {
    let last = quarter(totals, 3);
    let (early, late) = match fails {
        true => (quarter(totals, 1).iter().copied().min(), last.iter().copied().max()),
        false => (Some(mean(quarter(totals, 0))), Some(mean(last))),
    };
    early.zip(late).is_some_and(|(early, late)| late + arrivals.isqrt() / 2 < early)
}
