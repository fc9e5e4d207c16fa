//! The ledger of every pattern agrees with its records, in its stories and under random faults.
//!
//! This is not a [`Check`](faultline::testing::Check), because the patterns of other programs cannot make entries:
//! their ledger is their history.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use catalogue::ALL;
use kernel::record::EventKind;
use kernel::time::Time;
use pattern::fault::Fault;
use pattern::ledger::{self, Ledger};
use run::Sim;
use run::entry::Entry;
use scenario::Scenario;
use search::random::{Options, RandomSearch};

use crate::common::{is_soak, scenario, seeds, stories};
use crate::drag::oracle::deadline;
use crate::drag::responses::{Ending, Signal, Source, automatic_requests, lines};
use crate::{is_tested, is_variant};

/// In these patterns the records show a right “no”, such as a declined card or an invalid call, as a failure.
const DECLINES_AS_FAILURES: &[&str] = &[
    "circuit-breaker",
    "retry",
    "saga-choreography",
    "saga-orchestration",
    "tcc",
    "three-phase-commit",
    "two-phase-commit",
];

/// A number of the ledger, with the values that the records allow.
struct Balance {
    subject: &'static str,
    entered: u64,
    recorded: RangeInclusive<u64>,
}

fn exactly(subject: &'static str, entered: u64, recorded: u64) -> Balance {
    Balance { subject, entered, recorded: recorded..=recorded }
}

/// Each request without an outcome is listed, and began in an event of its client.
fn waiting(sim: &dyn Sim, ledger: &Ledger) -> Balance {
    let records = sim.records();
    let begun = ledger.waiting().filter(|request| {
        let first = records.partition_point(|record| record.at < request.since);
        let mut simultaneous =
            records.entries(first).take_while(|(_, record)| record.at == request.since);
        // A slow node handles an input after its record.
        let mut inputs = ledger.inputs().iter().map(|input| input.handled);
        simultaneous.any(|(_, record)| record.node == request.client)
            || inputs.any(|event| (event.node, event.at) == (request.client, request.since))
    });
    exactly(
        "waiting requests",
        ledger.outcomes().waiting(),
        begun.count() as u64 + ledger.forgotten(),
    )
}

/// Each request is an input or belongs to the workload, so retries and internal calls are not entered.
fn requests(sim: &mut dyn Sim, ledger: &Ledger, source: Source) -> Balance {
    let of_inputs: u64 = ledger.inputs().iter().map(|input| input.outcomes.requests).sum();
    exactly(
        "requests of the workload",
        ledger.outcomes().requests - of_inputs,
        automatic_requests(sim, source).len() as u64,
    )
}

fn endings(sim: &mut dyn Sim, source: Source) -> Vec<Ending> {
    let mut responses = source.responses(sim);
    let mut endings = Vec::new();

    match sim.info().id {
        // Their clients keep no state, so they also count responses to requests from before their crash.
        "load-balancer" | "rate-limiter" => {
            let crashes =
                sim.records().entries(0).filter(|(_, record)| record.what == EventKind::Crashed);
            for (index, crash) in crashes {
                let later = responses.iter_mut().filter(|response| {
                    response.client == crash.node && response.record.index() > index
                });
                later.for_each(|response| response.ending = Ending::Debatable);
            }
        }
        // The input `look` is a read outside the history.
        "saga-choreography" | "saga-orchestration" => {
            let looks = lines(sim)
                .into_iter()
                .filter(|line| Signal::Notes("sees of").strip(line).is_some());
            endings.extend(looks.map(|_| Ending::Served));
        }
        _ => {}
    }
    endings.extend(responses.iter().map(|response| response.ending));
    endings
}

/// Each response has ended one request, in the same way.
fn outcomes(sim: &mut dyn Sim, ledger: &Ledger, source: Source) -> [Balance; 3] {
    let endings = endings(sim, source);
    let count = |wanted| endings.iter().filter(|ending| **ending == wanted).count() as u64;
    let [served, unserved, debatable] =
        [Ending::Served, Ending::Unserved, Ending::Debatable].map(count);
    let declined = if DECLINES_AS_FAILURES.contains(&sim.info().id) { unserved } else { 0 };

    // A request also ends when its client crashes.
    let inputs = ledger.inputs().iter().filter(|input| input.outcomes.requests > 0);
    let clients: BTreeSet<_> = sim
        .workload()
        .iter()
        .map(|request| request.node)
        .chain(inputs.clone().map(|input| input.handled.node))
        .collect();
    let has_crash = sim
        .records()
        .iter()
        .any(|record| matches!(record.what, EventKind::Crashed) && clients.contains(&record.node));
    // An input may be only a part of a transaction, which the history has as a whole.
    let partial = if sim.info().id == "isolation" { inputs.clone().count() as u64 } else { 0 };
    // A node that turns an input away has no response to record.
    let turned_away = inputs.filter(|input| input.ended == Some(input.handled));
    let turned_away: u64 =
        turned_away.map(|input| input.outcomes.rejected + input.outcomes.failed).sum();

    let entered = ledger.outcomes();
    let ended = endings.len() as u64;
    // A request that its client has given up has no response to record. The drag test counts these exactly.
    let given_up = if deadline(sim).is_some() { entered.failed } else { 0 };
    let most_served = served + debatable + partial;
    [
        Balance { subject: "successes", entered: entered.succeeded, recorded: 0..=most_served },
        Balance {
            subject: "served requests",
            entered: entered.succeeded + entered.declined,
            recorded: served..=most_served + declined,
        },
        Balance {
            subject: "ended requests",
            entered: entered.requests - entered.waiting(),
            recorded: ended..=if has_crash {
                entered.requests
            } else {
                ended + turned_away + partial + given_up
            },
        },
    ]
}

fn discrepancies(scenario: &Scenario) -> Vec<String> {
    let mut sim = scenario.start().expect("it starts");
    let sim = sim.as_mut();
    // Going back restores the ledger from a checkpoint, and must enter nothing twice.
    for time in [scenario.until, Time(scenario.until.0 / 2), scenario.until] {
        sim.seek(time).expect("it ends");
    }
    let testimony = sim.testimony();
    let ledger = ledger::of(&testimony);
    let entered = ledger.outcomes();

    let mut balances = vec![waiting(sim, ledger)];
    match Source::of(sim) {
        Source::Nothing => {}
        source @ Source::Polling { .. } => {
            let responses = source.responses(sim).len() as u64;
            balances.push(Balance {
                subject: "successes",
                entered: entered.succeeded,
                recorded: responses.min(1)..=responses,
            });
        }
        source if matches!(source, Source::Local) || testimony.is_fire_and_forget => {
            balances.extend([
                requests(sim, ledger, source),
                exactly("served requests", entered.served(), entered.requests),
            ]);
        }
        source => {
            balances.push(requests(sim, ledger, source));
            balances.extend(outcomes(sim, ledger, source));
        }
    }

    let wrong = balances.into_iter().filter(|balance| !balance.recorded.contains(&balance.entered));
    wrong
        .map(|Balance { subject, entered, recorded }| {
            format!("{entered} {subject} in the ledger, {recorded:?} in the records")
        })
        .collect()
}

fn scenarios(entry: &Entry) -> Vec<Scenario> {
    // Duplicates are left out, because the records of some clients count both copies of a response.
    let faults = Fault::ALL.iter().copied().filter(|fault| *fault != Fault::Duplication).collect();
    let search = RandomSearch::new(
        scenario(entry.info.trial),
        0..0,
        Options { faults, ..Options::default() },
    );
    let search = search.expect("the trial starts").with_failing_clients();

    let mut scenarios = stories(entry);
    scenarios.extend((0..seeds(12)).map(|seed| search.scenario(seed)));
    scenarios
}

#[test]
fn the_ledger_agrees_with_the_records() {
    // Combinations and incidents have long stories, and share their code with `design`.
    let entries = ALL.iter().filter(|entry| is_tested(entry) && (is_soak() || !is_variant(entry)));
    let failures = entries.flat_map(|entry| scenarios(entry)).filter_map(|scenario| {
        let wrong = discrepancies(&scenario).join("; ");
        (!wrong.is_empty()).then(|| {
            format!("✗ {}, “{}”: {wrong}\n{scenario}", scenario.pattern.info.id, scenario.title)
        })
    });
    let failures: Vec<String> = failures.collect();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}
