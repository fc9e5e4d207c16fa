//! Each check of [`faultline::testing`], for each pattern.
//!
//! `FAULTLINE_SETTINGS=0..500` chooses the random settings of each pattern by their numbers.

use std::fs;
use std::path::Path;

use super::is_asked;
use crate::common::seeds;
use faultline::catalogue::ALL;
use faultline::patterns;
use faultline::testing::{Check, Conformance};

/// Lists the types of the patterns, in the order of the catalogue.
macro_rules! for_each_type {
    ($($pattern:ty,)+) => {
        fn suites() -> Vec<Conformance> {
            let mut entries = ALL.iter();
            let suites = vec![$(Conformance::of_entry::<$pattern>(entries.next().unwrap())),+];
            assert_eq!(suites.len(), ALL.len(), "the list of types is outdated");
            suites
        }
    };
}

for_each_type! {
    patterns::bully::Bully,
    patterns::heartbeat::Heartbeat,
    patterns::phi_accrual::PhiAccrual,
    patterns::swim::Swim,
    patterns::redis_lock::RedisLock,
    patterns::redlock::Redlock,
    patterns::split_brain::SplitBrain,
    patterns::fencing::Fencing,
    patterns::lease::Lease,
    patterns::db_lock_election::DbLockElection,
    patterns::zookeeper_election::ZookeeperElection,
    patterns::etcd_election::EtcdElection,
    patterns::raft::Raft,
    patterns::paxos::Paxos,
    patterns::multi_paxos::MultiPaxos,
    patterns::kraft::Kraft,
    patterns::two_phase_commit::TwoPhaseCommit,
    patterns::three_phase_commit::ThreePhaseCommit,
    patterns::tcc::Tcc,
    patterns::saga_orchestration::SagaOrchestration,
    patterns::saga_choreography::SagaChoreography,
    patterns::outbox::Outbox,
    patterns::event_sourcing::EventSourcing,
    patterns::cqrs::Cqrs,
    patterns::circuit_breaker::CircuitBreaker,
    patterns::retry::Retry,
    patterns::rate_limiter::RateLimiter,
    patterns::load_balancer::LoadBalancer,
    patterns::bulkhead::Bulkhead,
    patterns::timeout::Timeout,
    patterns::cascading_failure::CascadingFailure,
    patterns::idempotency::Idempotency,
    patterns::delivery::Delivery,
    patterns::cap::Cap,
    patterns::strong::Strong,
    patterns::session::SessionGuarantees,
    patterns::quorum::Quorum,
    patterns::causal::Causal,
    patterns::eventual::Eventual,
    patterns::crdt::Crdt,
    patterns::sharding::Sharding,
    patterns::service_discovery::ServiceDiscovery,
    patterns::raft_kv_shards::RaftKvShards,
    patterns::tracing::Tracing,
    design::Design,
}

/// Adds the files of a pattern, and the options in the environment.
fn configured(suite: Conformance, id: &str) -> Conformance {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let read = |file: &Path| fs::read_to_string(file).expect("the file is text");
    let notes = root.join("src/patterns").join(id.replace('-', "_")).join("notes.txt");
    let mut suite = suite.notes(&read(&notes)).effort(seeds(100));
    for file in fs::read_dir(root.join("tests/golden").join(id)).expect("it has golden runs") {
        let text = read(&file.expect("readable").path());
        suite = suite.golden_run(text.split("---\n").next().unwrap_or_default());
    }
    let Ok(range) = std::env::var("FAULTLINE_SETTINGS") else { return suite };
    let (from, to) = range.split_once("..").expect("FAULTLINE_SETTINGS is a range");
    suite.settings(from.parse().expect("a number")..to.parse().expect("a number"))
}

fn all_pass(check: Check) {
    let ids = ALL.iter().map(|entry| entry.info.id);
    let asked: Vec<_> = suites().into_iter().zip(ids).filter(|(_, id)| is_asked(id)).collect();
    assert!(!asked.is_empty(), "PATTERN names no pattern");
    let results = asked.into_iter().map(|(suite, id)| configured(suite, id).check(check));
    let failures: Vec<String> = results.filter_map(|it| Some(it.err()?.to_string())).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

macro_rules! tests {
    ($($test:ident: $check:ident,)+) => {
        $(
            #[test]
            fn $test() {
                all_pass(Check::$check);
            }
        )+

        #[test]
        fn every_check_has_a_test() {
            assert_eq!(Check::ALL, [$(Check::$check),+]);
        }
    };
}

tests! {
    declarations: Declarations,
    inputs: Inputs,
    parameter_ranges: ParameterRanges,
    transitions: Transitions,
    properties: Properties,
    safeguards_suffice: SafeguardsSuffice,
    safeguards_are_needed: SafeguardsAreNeeded,
    random_settings: RandomSettings,
    story_form: StoryForm,
    story_actions: StoryActions,
    story_verdicts: StoryVerdicts,
    story_seeds: StorySeeds,
    story_coverage: StoryCoverage,
    notes: Notes,
    labels_fit: LabelsFit,
    point_is_visible: PointIsVisible,
    verdict_is_noted: VerdictIsNoted,
    verdicts_mark_nodes: VerdictsMarkNodes,
    nothing_overlaps: NothingOverlaps,
    workload_switch: WorkloadSwitch,
    workload_replay: WorkloadReplay,
    workload_inputs: WorkloadInputs,
}
