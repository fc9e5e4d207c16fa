//! Each check of [`faultline::testing`], for each pattern.
//!
//! `FAULTLINE_SETTINGS=0..500` chooses the random settings of each pattern by their numbers.

mod ledger;

use std::fs;
use std::path::Path;

use super::{folder, is_tested, is_variant};
use crate::common::{seeds, stories};
use catalogue::ALL;
use faultline::testing::{Check, Conformance};
use run::entry::Entry;
use scenario::stories::attributes;

/// Lists the types of the patterns, in the order of the catalogue. Their variants come last.
macro_rules! for_each_type {
    ($($pattern:ty,)+) => {
        /// The settings without effect that each pattern declares.
        pub const UNUSED: &[&[faultline::prelude::Unused]] =
            &[$(<$pattern as faultline::prelude::Pattern>::UNUSED),+];

        fn suites() -> Vec<Conformance> {
            let mut entries = ALL.iter();
            let mut suites = vec![$(Conformance::of_entry::<$pattern>(entries.next().unwrap())),+];
            assert!(entries.clone().all(|it| is_variant(it)), "the list of types is outdated");
            suites.extend(entries.map(|it| Conformance::of_variant(it)));
            suites
        }
    };
}

for_each_type! {
    coordination::bully::Bully,
    coordination::heartbeat::Heartbeat,
    coordination::phi_accrual::PhiAccrual,
    coordination::swim::Swim,
    coordination::redis_lock::RedisLock,
    coordination::redlock::Redlock,
    coordination::split_brain::SplitBrain,
    coordination::fencing::Fencing,
    coordination::lease::Lease,
    coordination::db_lock_election::DbLockElection,
    coordination::zookeeper_election::ZookeeperElection,
    coordination::etcd_election::EtcdElection,
    consensus::raft::Raft,
    consensus::paxos::Paxos,
    consensus::multi_paxos::MultiPaxos,
    consensus::kraft::Kraft,
    transactions::isolation::Isolation,
    transactions::two_phase_commit::TwoPhaseCommit,
    transactions::three_phase_commit::ThreePhaseCommit,
    transactions::tcc::Tcc,
    transactions::saga_orchestration::SagaOrchestration,
    transactions::saga_choreography::SagaChoreography,
    transactions::outbox::Outbox,
    transactions::event_sourcing::EventSourcing,
    transactions::cqrs::Cqrs,
    fault_tolerance::circuit_breaker::CircuitBreaker,
    fault_tolerance::retry::Retry,
    fault_tolerance::rate_limiter::RateLimiter,
    fault_tolerance::load_balancer::LoadBalancer,
    fault_tolerance::bulkhead::Bulkhead,
    fault_tolerance::timeout::Timeout,
    fault_tolerance::cascading_failure::CascadingFailure,
    messaging::idempotency::Idempotency,
    messaging::delivery::Delivery,
    messaging::kafka::Kafka,
    consistency::cap::Cap,
    consistency::replication::Replication,
    consistency::strong::Strong,
    consistency::session::SessionGuarantees,
    consistency::quorum::Quorum,
    consistency::causal::Causal,
    consistency::eventual::Eventual,
    consistency::crdt::Crdt,
    consistency::clocks::Clocks,
    consistency::write_ahead_log::WriteAheadLog,
    consistency::cache_invalidation::CacheInvalidation,
    scalability::sharding::Sharding,
    scalability::service_discovery::ServiceDiscovery,
    scalability::raft_kv_shards::RaftKvShards,
    scalability::tracing::Tracing,
    design::Design,
}

/// Adds the files of a pattern, and the options in the environment.
fn configured(suite: Conformance, entry: &Entry) -> Conformance {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let read = |file: &Path| fs::read_to_string(file).expect("the file is text");
    let suite = suite.notes(&read(&folder(entry).join("notes.txt")));
    if is_variant(entry) {
        // Their stories are long: each runs under 2 other seeds, and under 32 in the soak.
        return suite.effort(seeds(16));
    }
    let mut suite = suite.effort(seeds(100));
    let golden = root.join("tests/golden").join(entry.info.id);
    for file in fs::read_dir(golden).expect("it has golden runs") {
        let text = read(&file.expect("readable").path());
        suite = suite.golden_run(text.split("---\n").next().unwrap_or_default());
    }
    let Ok(range) = std::env::var("FAULTLINE_SETTINGS") else { return suite };
    let (from, to) = range.split_once("..").expect("FAULTLINE_SETTINGS is a range");
    suite.settings(from.parse().expect("a number")..to.parse().expect("a number"))
}

fn all_pass(check: Check) {
    let asked: Vec<_> = suites().into_iter().zip(ALL).filter(|(_, it)| is_tested(it)).collect();
    assert!(!asked.is_empty(), "PATTERN names no pattern");
    let results = asked.into_iter().map(|(suite, entry)| configured(suite, entry).check(check));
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
    narration: Narration,
    figure: Figure,
    clients: Clients,
}

/// The last two checks let the patterns of other programs do without these.
#[test]
fn every_story_has_an_id_and_every_protocol_a_figure() {
    for entry in ALL {
        let (id, all) = (entry.info.id, attributes(entry.info.doc));
        assert!(all.iter().all(|it| !it.id.is_empty()), "{id}");
        let story = &stories(entry)[0];
        let mut sim = story.start().unwrap();
        assert!(sim.figure().is_none(), "{id}: only runs that are drawn derive a figure");
        sim.illustrate().unwrap();
        assert_eq!(sim.figure().is_some(), story.architecture().is_none(), "{id}");
    }
}
