//! Measures a design under a steady load, and judges whether that load holds.

use kernel::time::{Duration, Time};
use language::model::{Arrivals, Claim, Kind};
use language::promises::PromiseId;
use pattern::statistics::Statistics;
use pattern::telemetry::Reason;
use run::Sim;
use scenario::{Scenario, drain, limits};

use super::backlog::Backlogs;
use super::demand;
use super::load::{StreamKind, Workload, scale};
use super::order::{Measurement, Purpose, Symptom, WarmRun, schedule, stops};
use super::outcomes::{Share, Target, Window};
use super::races::is_race;
use crate::trial::{self, Verdict};

/// How often a run is looked at.
const STEPS: u64 = 32;
/// The least length of a short run, and of a long one.
const SHORTEST: (Duration, Duration) = (Duration::secs(2), Duration::secs(5));
/// How long a run goes on after a job has begun.
const AFTER_JOB: Duration = Duration::secs(5);
/// How long the last requests may take after the loads have stopped: twice the default timeout.
const LAST_RESPONSES: Duration = Duration::secs(60);
/// The utilisation in percent from which no run can tell a queue that keeps up from one that does not.
const SATURATED: u64 = 99;
/// How many times its expected records a run may take before it looks for a redelivery loop. Its length rests on the
/// record rate of the warm-up, which a loop can multiply by a thousand.
const OVERRUN: u64 = 2;
/// In a loop, the deliveries are at least this many times the events.
const LOOPING: u64 = 10;
/// How many more events have to be stuck in a loop for a trend. A single one can be a job of the design.
const STUCK: u32 = 3;

pub(super) fn measure(mut run: WarmRun) -> Result<Measurement, String> {
    let (workload, order) = (run.workload, run.order);
    let stops_early = matches!(order.purpose, Purpose::Probe | Purpose::Confirm);
    let (targets, step) = (Target::all(workload, order), Duration(length(&run).0 / STEPS));
    let start = run.sim.statistics();
    let expected = scale(run.record_rate, step.0 * STEPS, 1_000_000).max(order.records.into());
    let affordable = u64::from(run.sim.position()) + OVERRUN * expected;
    let mut runaway = None;

    let (mut backlogs, mut middle, mut end) = (Backlogs::default(), start.clone(), Vec::new());
    let (mut races, mut symptoms) = (Vec::new(), Vec::new());
    let judge = |run: &WarmRun, verdicts: &[Verdict], end: &[Statistics], done| {
        let window = Window { start: &start, end };
        let missed = targets.iter().filter(|target| target.is_missed(window, done, STEPS));
        let all = broken(run, verdicts).into_iter().chain(missed.map(|target| target.symptom));
        all.partition::<Vec<Symptom>, _>(|symptom| is_race(run, window, *symptom))
    };
    for done in 1..=STEPS {
        runaway = advance(&mut run, step, &start, affordable)?;
        end = run.sim.statistics();
        backlogs.sample(&workload.model, &end);
        if done == STEPS / 2 {
            middle.clone_from(&end);
        }

        (races, symptoms) = judge(&run, &trial::verdicts(run.sim.as_ref()), &end, done);
        if stops_early && !symptoms.is_empty() && done < STEPS {
            return Ok(Measurement {
                symptoms,
                ..figures(&run, Window { start: &start, end: &end })
            });
        }
        if runaway.is_some() {
            break;
        }
    }

    // An overload takes a while to show what it does to users.
    let (whole, late) = (Window { start: &start, end: &end }, Window { start: &middle, end: &end });
    let growing = runaway.or_else(|| backlogs.growing());
    let overload = growing.map(Symptom::Backlog).or_else(|| saturated(workload, late));
    let is_well = symptoms.is_empty() && overload.is_none();
    let mut measurement = figures(&run, if is_well { whole } else { late });

    if is_well {
        let ending = finish(&run)?;
        let (verdicts, end) = (final_verdicts(&run.scenario, ending.as_ref()), ending.statistics());
        (races, symptoms) = judge(&run, &verdicts, &end, STEPS);
        measurement.unchecked = unchecked(workload, &verdicts);
        measurement.cold_caches = cold_caches(Window { start: &start, end: &middle }, late);
        measurement.records = ending.position().into();
    }
    symptoms.extend(overload);

    let traced = match order.purpose {
        Purpose::Profile => order.records,
        Purpose::Probe if symptoms.is_empty() => order.records / 8,
        _ => 0,
    };
    if traced > 0 {
        measurement.profile = Some(demand::profile(&run, traced)?);
        measurement.records += 2 * u64::from(traced);
    }
    Ok(Measurement { symptoms, races, ..measurement })
}

/// Goes on for a step, unless the run has more records than it can afford because ever more events loop. Then it
/// returns their broker, and corrects the run's record rate.
fn advance(
    run: &mut WarmRun,
    step: Duration,
    start: &[Statistics],
    affordable: u64,
) -> Result<Option<usize>, String> {
    let until = run.sim.now() + step;
    while run.sim.now() < until {
        let before = run.sim.position();
        let slice = until.since(run.sim.now()).min(Duration::secs(1));
        run.sim.seek(run.sim.now() + slice)?;
        if u64::from(run.sim.position()) > affordable
            && let Some(broker) = looping_broker(run.workload, start, &run.sim.statistics())
        {
            let records = run.sim.position() - before;
            run.record_rate = scale(records.into(), 1_000_000, slice.0).max(1);
            return Ok(Some(broker));
        }
    }
    Ok(None)
}

/// A broker that delivers its events again and again, and has ever more of them.
fn looping_broker(workload: &Workload, start: &[Statistics], end: &[Statistics]) -> Option<usize> {
    let model = &workload.model;
    let mut edges = (model.declared_blocks().count()..).zip(model.declared_edges());
    edges.find_map(|(part, edge)| {
        let broker = usize::from(edge.from);
        let deliveries = end[part].attempts?.saturating_sub(start[part].attempts?);
        let events = end[part].requests.saturating_sub(start[part].requests);
        let is_looping = matches!(model.block(edge.from).kind, Kind::Broker(_))
            && deliveries > LOOPING * events
            && end[broker].gauges().lag >= start[broker].gauges().lag + STUCK;
        is_looping.then_some(broker)
    })
}

/// How long a run is measured. A long one includes the bursts and jobs of the design, if that at most doubles it.
fn length(run: &WarmRun) -> Duration {
    let is_long = run.order.purpose == Purpose::Confirm;
    let shortest = if is_long { SHORTEST.1 } else { SHORTEST.0 };
    let usual =
        run.time_for(run.order.records).max(shortest).max(Duration(2 * run.order.residence));

    let cycles = cycles(run.workload).into_iter().map(|(_, end)| end.since(run.sim.now()));
    let affordable = cycles.filter(|cycle| is_long && *cycle <= usual * 2);
    let length = affordable.fold(usual, Duration::max).min(Duration(limits::UNTIL.0));
    Duration(length.0.next_multiple_of(STEPS))
}

/// The loads that are not always the same, each with the time by which a run has seen what it does.
pub(super) fn cycles(workload: &Workload) -> Vec<(usize, Time)> {
    let cycle = |(index, block): (usize, &language::model::Block)| {
        let Kind::Load(load) = &block.kind else { return None };
        let first = match (load.arrivals, load.burst) {
            (Arrivals::Once(at), _) => at,
            (Arrivals::Every(period), _) if block.keyword == "cron" => period,
            // The second burst meets what the first has left.
            (_, Some(burst)) => burst.every * 2,
            _ => return None,
        };
        Some((index, Time::ZERO + first + AFTER_JOB))
    };
    workload.model.blocks.iter().enumerate().filter_map(cycle).collect()
}

/// The broken promises that count. Recovery is about faults, and an objective of the whole run is a [`Target`].
fn broken(run: &WarmRun, verdicts: &[Verdict]) -> Vec<Symptom> {
    let model = &run.workload.model;
    let counts = |id: &PromiseId| match model.promise(*id).map(|promise| &promise.claim) {
        Some(Claim::Objective(objective)) => objective.over.is_some(),
        claim => claim.is_some(),
    };
    let is_broken = |id: &PromiseId| {
        let Verdict::Broken(at) = verdicts[id.0] else { return false };
        run.failover_until.is_none_or(|end| at > end + model.deadline(*id).unwrap_or_default())
    };

    let ids = model.promise_ids().filter(counts).filter(is_broken).map(|id| id.0);
    ids.filter(|id| !run.order.ignored.contains(id)).map(Symptom::Promise).collect()
}

fn unchecked(workload: &Workload, verdicts: &[Verdict]) -> Vec<usize> {
    let is_unchecked = |id: &PromiseId| match (workload.model.promise(*id), verdicts[id.0]) {
        (Some(_), Verdict::NotExercised) => true,
        (Some(promise), Verdict::Pending) => !matches!(promise.claim, Claim::Objective(_)),
        _ => false,
    };
    workload.model.promise_ids().filter(is_unchecked).map(|id| id.0).collect()
}

/// A part that is always busy and sheds nothing, so that its queue has no bound yet. Users who wait for their responses
/// are such a bound.
fn saturated(workload: &Workload, window: Window) -> Option<Symptom> {
    let is_saturated = |part: &usize| {
        let both = window.start[*part].utilisation.zip(window.end[*part].utilisation);
        both.is_some_and(|((busy_before, before), (busy, available))| {
            available > before && scale(busy - busy_before, 100, available - before) >= SATURATED
        })
    };
    let sheds = |part: &usize| {
        let is_shed =
            |reason| matches!(reason, Reason::QueueFull | Reason::PoolTimeout | Reason::Deadline);
        window.errors(*part, &is_shed) > 0
    };
    let part = (0..window.end.len()).filter(is_saturated).rfind(|part| !sheds(part))?;
    (!workload.has(StreamKind::Closed)).then_some(Symptom::Saturation(part))
}

/// The caches whose share of misses has fallen by more than a tenth, and not by chance.
fn cold_caches(early: Window, late: Window) -> Vec<usize> {
    let misses = |window: Window, part: usize| {
        let ((hits_before, lookups_before), (hits, lookups)) =
            window.start[part].hits.zip(window.end[part].hits)?;
        let requests = lookups.saturating_sub(lookups_before);
        Some(Share { count: requests.saturating_sub(hits.saturating_sub(hits_before)), requests })
    };
    let is_cold = |part: &usize| {
        misses(early, *part).zip(misses(late, *part)).is_some_and(|(before, after)| {
            let expected = scale(before.count, after.requests, before.requests);
            after.count + 4 * after.count.isqrt() + expected / 10 < expected
        })
    };
    (0..late.end.len()).filter(is_cold).collect()
}

/// A copy of the run in which the loads have stopped and their requests have ended, so that those that hang count too.
fn finish(run: &WarmRun) -> Result<Box<dyn Sim>, String> {
    let (mut copy, end) = (run.sim.fork(), run.sim.now());
    schedule(copy.as_mut(), stops(run.workload, end))?;

    let waits = |metrics: &[Statistics]| {
        let mut loads =
            run.workload.streams.iter().map(|stream| &metrics[usize::from(stream.block)]);
        loads.any(|load| load.gauges().in_flight > 0)
    };
    while waits(&copy.statistics()) && copy.now() < end + LAST_RESPONSES {
        copy.seek(copy.now() + copy.now().since(end).max(Duration::millis(250)))?;
    }
    Ok(copy)
}

fn final_verdicts(scenario: &Scenario, sim: &dyn Sim) -> Vec<Verdict> {
    let ended = Scenario { until: sim.now(), ..scenario.clone() };
    drain::obligations(&ended, sim).iter().map(Verdict::of).collect()
}

/// What the users have seen in a window.
pub(super) fn figures(run: &WarmRun, window: Window) -> Measurement {
    let loads: Vec<usize> = run.workload.streams.iter().map(|stream| stream.block.into()).collect();
    let sum = |count: &dyn Fn(usize) -> u64| loads.iter().map(|load| count(*load)).sum::<u64>();
    let rate = |count| scale(count, 1_000_000_000, window.end[0].time.0 - window.start[0].time.0);

    let errors = |reason: Reason| sum(&|load| window.errors(load, &|other| other == reason));
    let reasons = Reason::ALL.iter().enumerate().filter(|(_, reason)| !reason.is_final());
    let main_error = reasons.map(|(index, reason)| (errors(*reason), index)).max();

    Measurement {
        offered: rate(sum(&|load| window.end[load].requests - window.start[load].requests)),
        goodput: rate(sum(&|load| window.ended(load) - window.failures(load).count)),
        p99: window.p99(&loads).map(|p99| p99.0),
        failures: loads.iter().map(|load| window.failures(*load)).collect(),
        main_error: main_error.filter(|(count, _)| *count > 0).map(|(_, index)| index),
        residence: window.residence(&run.workload.model),
        end: run.sim.now().0,
        record_rate: run.record_rate,
        records: run.sim.position().into(),
        ..Measurement::default()
    }
}
