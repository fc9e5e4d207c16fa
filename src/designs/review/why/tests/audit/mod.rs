//! Checks each figure and state of the evidence against the run, for the red cells of the reviews of all our designs.
//!
//! The checks use neither the trees of spans nor the queries of the rules. They count again in a flat `log` of the raw
//! events, and ask a run without a tracer for the levels and phases of its nodes. Each kind of evidence has an arm in
//! `load`, `pools` or `state`, so a new one does not compile without its check.

mod load;
mod log;
mod pools;
mod state;

use kernel::time::{Duration, Time};
use scenario::Scenario;

use super::{designs, parse, reviews, stories};
use crate::faults::{Options, Plan};
use crate::why::case::Case;
use crate::why::diagnosis::Diagnosis;
use crate::why::evidence::{Calls, Demand, Edge, Evidence, Finding, Pools, Share, Tally};
use crate::why::recording::horizon;
use crate::why::{broken, chain};
use log::Log;

/// What is false, if anything.
type Check = Result<(), String>;

/// Ends a check unless something is true, or two things are equal.
macro_rules! require {
    ($found:expr, $stated:expr) => {
        let (found, stated) = (&$found, &$stated);
        if found != stated {
            return Err(format!("{} is {found:?}, not {stated:?}", stringify!($found)));
        }
    };
    ($condition:expr) => {
        let holds: bool = $condition;
        if !holds {
            return Err(format!("not so: {}", stringify!($condition)));
        }
    };
}
use require;

struct Auditor<'a> {
    case: &'a Case,
    log: Log<'a>,
    horizon: Time,
}

fn tally(times: impl Iterator<Item = Time>, stated: Tally) -> Check {
    require!(times.filter(|at| stated.window.contains(*at)).count(), stated.count);
    Ok(())
}

/// Checks a share of things, each with its time and with whether it counts.
fn share(things: impl Iterator<Item = (Time, bool)>, stated: Share) -> Check {
    let within: Vec<_> = things.filter(|(at, _)| stated.window.contains(*at)).collect();
    require!(within.len(), stated.whole);
    require!(within.iter().filter(|(_, counts)| *counts).count(), stated.part);
    Ok(())
}

impl<'a> Auditor<'a> {
    fn new(case: &'a Case) -> Auditor<'a> {
        Auditor { case, log: Log::of(&case.scenario, horizon(case)), horizon: horizon(case) }
    }

    fn timeout(&self, edge: Edge) -> Duration {
        self.case.system.policy(edge).unwrap().timeout
    }

    fn check(&self, Finding { at, evidence }: &Finding) -> Check {
        require!(*at <= self.case.symptom.at);
        match evidence {
            Evidence::Calls(calls) => self.calls(calls, *at),
            Evidence::Pools(pools) => self.pools(pools, *at),
            Evidence::Locks(locks) => self.locks(locks, *at),
            Evidence::Demand(demand) => self.demand(demand, *at),
            Evidence::Processes(processes) => self.processes(processes, *at),
            Evidence::Events(events) => self.events(events, *at),
            Evidence::Effects(effects) => self.effects(effects, *at),
            Evidence::Data(data) => self.data(data, *at),
            // A flaw has no figures, and its check is its experiment.
            Evidence::Flaw(_) | Evidence::Unknown(_) => Ok(()),
        }
    }
}

/// The result of auditing some runs.
#[derive(Default)]
struct Audit {
    chains: usize,
    findings: usize,
    /// The chains that admit to not knowing.
    unknown: Vec<String>,
    mistakes: Vec<String>,
}

impl Audit {
    fn run(&mut self, name: &str, scenario: &Scenario, property: usize) {
        let Some(case) = Case::of(scenario, property).unwrap() else { return };
        let diagnosis = Diagnosis::of(&case).unwrap();
        let auditor = Auditor::new(&case);
        for finding in &diagnosis.findings {
            if let Err(mistake) = auditor.check(finding) {
                self.mistakes
                    .push(format!("{name}, property {property}: {mistake}\n  {finding:?}"));
            }
            if matches!(finding.evidence, Evidence::Unknown(_)) {
                self.unknown.push(format!("{name}, property {property}"));
            }
        }

        super::assert_form(&case.scenario, &chain::explanation(&case, &diagnosis, None));
        self.chains += 1;
        self.findings += diagnosis.findings.len();
    }

    /// Audits the cells of every so many faults of a design's review, under one seed.
    fn cells(&mut self, name: &str, scenario: &Scenario, every: usize, offset: usize) {
        let plan =
            Plan::new(scenario, &Options { seeds: Some(0..1), ..Options::default() }).unwrap();
        for fault in plan.faults.iter().skip(offset % every).step_by(every) {
            let faults = std::slice::from_ref(fault);
            let run = plan.run_seed(faults, 0).unwrap();
            let name = format!("{name}, {}", plan.describe(faults));
            for &(property, _) in &run.broken {
                self.run(&name, &plan.scenario_for(faults, &run, property), property);
            }
        }
    }

    fn conclude(self, least: usize) {
        let Audit { chains, findings, unknown, mistakes } = self;
        println!(
            "{chains} chains, {findings} findings, {} false, {} unknown",
            mistakes.len(),
            unknown.len()
        );
        unknown.iter().for_each(|name| println!("unknown: {name}"));
        assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
        assert!(chains >= least, "{chains} chains");
        assert_eq!(unknown, [""; 0], "these runs have no cause");
    }
}

/// The designs of the gallery and of the tests, each with its name.
fn all_designs() -> Vec<(String, Scenario)> {
    let gallery = catalogue::ALL.iter().filter(|entry| entry.editor.is_some());
    let gallery = gallery.flat_map(|entry| {
        (1..)
            .zip(stories(entry.info.id))
            .map(|(nth, story)| (format!("{} {nth}", entry.info.id), story))
    });
    let tests = designs()
        .into_iter()
        .chain(reviews())
        .map(|design| (design.name.to_string(), design.scenario));
    tests.chain(gallery).collect()
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn the_evidence_for_our_test_designs_is_true() {
    let mut audit = Audit::default();
    for design in designs() {
        audit.run(design.name, &design.scenario, broken(&design.scenario).unwrap()[0]);
    }
    audit.conclude(50);
}

#[test]
fn the_evidence_for_a_sample_of_red_cells_is_true() {
    let mut audit = Audit::default();
    for (offset, design) in reviews().iter().enumerate() {
        audit.cells(design.name, &design.scenario, 23, offset * 5);
    }
    audit.conclude(5);
}

#[test]
fn timed_out_lookups_are_no_stampede() {
    let scenario = parse(
        "load users open 45/s keys=3\n  do api.get\nservice api workers=200\n  on get: read db via memo
cache memo ttl=100ms\nstore db workers=2 read=100ms\nedge api -> memo timeout=100ms
promise users answered within 2s for 99%\nat 0s link api>memo latency=500ms",
    );
    let case = Case::of(&scenario, 1).unwrap().unwrap();
    let findings = Diagnosis::of(&case).unwrap().findings;

    let shows = |kind: fn(&Evidence) -> bool| findings.iter().any(|found| kind(&found.evidence));
    assert!(shows(|found| matches!(found, Evidence::Pools(Pools::Full(_)))), "{findings:?}");
    assert!(!shows(|found| matches!(found, Evidence::Demand(Demand::Stampede { .. }))));
}

/// `FAULTLINE_SHARD=2/8` takes a part of the cells.
#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn the_evidence_for_all_red_cells_of_all_designs_is_true() {
    let shard = std::env::var("FAULTLINE_SHARD").unwrap_or("1/1".into());
    let (nth, every) = shard.split_once('/').unwrap();
    let (nth, every): (usize, usize) = (nth.parse().unwrap(), every.parse().unwrap());

    let mut audit = Audit::default();
    for (index, (name, scenario)) in all_designs().iter().enumerate() {
        let known = audit.mistakes.len();
        if (index + nth).is_multiple_of(every) {
            for property in broken(scenario).unwrap() {
                audit.run(name, scenario, property);
            }
        }
        audit.cells(name, scenario, every, index * 7 + nth);
        println!("{name}: {} chains so far", audit.chains);
        audit.mistakes[known..].iter().for_each(|mistake| println!("{mistake}"));
    }
    audit.conclude(1_000 / every);
}

#[test]
fn the_audit_notices_a_figure_that_is_off_by_one() {
    let scenario = parse(
        "load users open 40/s\n  do api.get\nservice api workers=2\n  on get: work 30ms
edge users -> api timeout=300ms retries=2\npromise recovers within 3s
at 1s input api latency 200ms\nat 3s input api reset",
    );
    let case = Case::of(&scenario, 0).unwrap().unwrap();
    let auditor = Auditor::new(&case);

    let mut falsified = 0;
    for mut finding in Diagnosis::of(&case).unwrap().findings {
        assert_eq!(auditor.check(&finding), Ok(()));
        match &mut finding.evidence {
            Evidence::Pools(Pools::Full(full)) => full.waiting += 1,
            Evidence::Demand(Demand::Retries { attempts, .. }) => attempts.count += 1,
            Evidence::Calls(Calls::TimedOut { after, .. }) => after.0 += 1,
            _ => continue,
        }
        assert!(auditor.check(&finding).is_err(), "{finding:?}");
        falsified += 1;
    }
    assert_eq!(falsified, 3);
}
