//! The checks themselves: each says what exercises it, is exercised by a story, and catches a planted bug in
//! the outcome that its property names.

use std::collections::BTreeSet;

use super::{Complaints, is_asked};
use faultline::catalogue::ALL;
use faultline::pattern::bugs::Planted;
use faultline::pattern::declare::Check;
use faultline::pattern::scope::Scope;
use faultline::patterns;
use faultline::run::assessment::{Assessment, PropertyResult};
use faultline::run::entry::{Entry, configure};
use faultline::run::{Run, Sim};
use faultline::scenario::Scenario;
use faultline::scenario::stories::stories;

/// Calls a generic function for the type of each pattern that is asked for.
macro_rules! for_each_type {
    ($($pattern:ty,)+) => {
        macro_rules! each_pattern {
            ($test:ident) => {{
                let mut complaints = Complaints::default();
                let ids = [$(<$pattern as faultline::pattern::Pattern>::INFO.id),+];
                assert!(ids.iter().eq(ALL.iter().map(|it| &it.info.id)), "the list of types is outdated");
                let tests: [fn(Catalogue, &mut Complaints); _] = [$($test::<$pattern>),+];
                for (_, test) in ids.into_iter().zip(tests).filter(|(id, _)| is_asked(id)) {
                    test(ALL, &mut complaints);
                }
                complaints.end();
            }};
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

/// All patterns, or the template alone.
type Catalogue = &'static [&'static Entry];

fn entry<P: Planted>(catalogue: Catalogue) -> &'static Entry {
    catalogue.iter().find(|entry| entry.info.id == P::INFO.id).expect("it is in the catalogue")
}

fn scenario(catalogue: Catalogue, lines: &str) -> Scenario {
    let parsed = Scenario::parse(&format!("faultline 1\n{lines}"), catalogue);
    parsed.unwrap_or_else(|error| panic!("{error}\n{lines}"))
}

#[test]
fn every_property_says_what_exercises_it() {
    each_pattern!(has_subjects);
}

pub fn has_subjects<P: Planted>(catalogue: Catalogue, complaints: &mut Complaints) {
    let entry = entry::<P>(catalogue);
    for (number, property) in P::PROPERTIES.iter().enumerate() {
        let says =
            Scope::<P>::of(number).has_subject() || matches!(property.check, Check::History(_));
        complaints.check(says, entry, || format!("{} has no subject", property.heading.id));
    }
}

/// The result of a property at the end of a scenario.
fn ended(mut sim: impl Sim, scenario: &Scenario, id: &str) -> Assessment {
    sim.seek(scenario.until).expect("the run ends");
    sim.assess()
        .into_iter()
        .find(|it| it.property.id == id)
        .unwrap_or_else(|| panic!("no property {id}"))
}

#[test]
fn every_guaranteed_property_catches_a_planted_bug() {
    each_pattern!(catches_bugs);
}

pub fn catches_bugs<P: Planted>(catalogue: Catalogue, complaints: &mut Complaints) {
    let entry = entry::<P>(catalogue);
    for bug in P::BUGS {
        let (scenario, what) = (scenario(catalogue, bug.scenario), bug.what);
        let setup = &scenario.setup;
        complaints.check(setup.without.is_empty(), entry, || format!("“{what}” lacks a safeguard"));
        let rules = || configure::<P>(setup).expect("the parameters are valid");
        let right = ended(Run::start(rules(), setup).expect("it starts"), &scenario, bug.property);
        complaints.check(right.result == PropertyResult::Holds, entry, || {
            format!("without the bug “{what}”: {right:?}")
        });
        let mutated = Run::start_mutated(rules(), setup, &bug.mutation).expect("it starts");
        let wrong = ended(mutated, &scenario, bug.property);
        let caught = wrong.result.is_broken() && !wrong.property.beyond;
        complaints.check(caught, entry, || format!("with the bug “{what}”: {wrong:?}"));
    }
    // The promises of a design are those of its scenario; it has a bug for each kind of them.
    let declared = (entry.properties)(&Default::default()).len();
    let guaranteed = P::PROPERTIES[..declared].iter().filter(|it| it.heading.limit.is_none());
    for id in guaranteed.map(|it| it.heading.id) {
        let planted = P::BUGS.iter().any(|bug| bug.property == id);
        complaints.check(planted, entry, || format!("no bug is planted for {id}"));
    }
}

#[test]
fn every_property_is_exercised_by_a_story_or_by_the_scenario_of_a_bug() {
    each_pattern!(is_exercised);
}

pub fn is_exercised<P: Planted>(catalogue: Catalogue, complaints: &mut Complaints) {
    let entry = entry::<P>(catalogue);
    let mut unseen: BTreeSet<&str> =
        (entry.properties)(&Default::default()).into_iter().map(|(id, _)| id).collect();
    let stories = stories(entry.info.doc, catalogue).map(|it| it.expect("a story"));
    for scenario in stories.chain(P::BUGS.iter().map(|it| scenario(catalogue, it.scenario))) {
        let mut sim = scenario.start().expect("it starts");
        sim.seek(scenario.until).expect("it ends");
        for it in sim.assess() {
            if it.result == PropertyResult::Holds || it.result.is_broken() {
                unseen.remove(it.property.id);
            }
        }
    }
    complaints.check(unseen.is_empty(), entry, || format!("nothing exercises {unseen:?}"));
}
