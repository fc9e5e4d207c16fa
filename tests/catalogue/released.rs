//! The released type of a pattern that has gained options reads all its own stories, runs them as the catalogue does, and
//! conforms.

use crate::common::{is_soak, pattern, stories};
use crate::is_asked;
use faultline::pattern::bugs::Planted;
use faultline::patterns;
use faultline::run::entry::Entry;
use faultline::scenario::Scenario;
use faultline::scenario::stories::{self, attributes};
use faultline::testing::{Check, Conformance};
use scenario::sandbox;

macro_rules! released {
    ($($pattern:ty,)+) => {
        /// The released types of the patterns that the catalogue lists with options.
        static RELEASED: &[&Entry] = &[$(&Entry::of::<$pattern>()),+];

        /// The scenarios of their planted bugs.
        fn bug_scenarios() -> Vec<&'static str> {
            [$(Vec::from_iter(<$pattern>::BUGS.iter().map(|bug| bug.scenario))),+].concat()
        }

        fn suites() -> Vec<Conformance> {
            vec![$(Conformance::of::<$pattern>()),+]
        }
    };
}

released! {
    patterns::lease::Lease,
    patterns::db_lock_election::DbLockElection,
    patterns::etcd_election::EtcdElection,
    patterns::raft::Raft,
    patterns::two_phase_commit::TwoPhaseCommit,
    patterns::saga_orchestration::SagaOrchestration,
    patterns::circuit_breaker::CircuitBreaker,
    patterns::retry::Retry,
    patterns::load_balancer::LoadBalancer,
    patterns::timeout::Timeout,
    patterns::cap::Cap,
    patterns::strong::Strong,
    patterns::session::SessionGuarantees,
    patterns::quorum::Quorum,
    patterns::eventual::Eventual,
    patterns::sharding::Sharding,
    patterns::service_discovery::ServiceDiscovery,
    patterns::kafka::Kafka,
    patterns::replication::Replication,
    patterns::write_ahead_log::WriteAheadLog,
}

/// The checks that need files of the catalogue's entry, which programs do not have.
const NEED_FILES: [Check; 2] = [Check::Notes, Check::Transitions];

/// The checks that read each story, trial and planted bug, without searching or drawing. The soak runs the others too.
const QUICK: [Check; 7] = [
    Check::Properties,
    Check::Declarations,
    Check::Inputs,
    Check::StoryForm,
    Check::Narration,
    Check::StoryActions,
    Check::StoryCoverage,
];

/// These have a safeguard or a known limitation whose only story needs an option.
const LACK_COVERAGE: [&str; 4] = ["cap", "db-lock-election", "replication", "session"];
/// The types with a limitation that only a story with options exercises.
const LACK_EXERCISE: [&str; 3] = ["cap", "db-lock-election", "replication"];

fn asked() -> impl Iterator<Item = &'static Entry> {
    RELEASED.iter().copied().filter(|entry| is_asked(entry.info.id))
}

fn digest(scenario: &Scenario) -> u64 {
    let mut sim = scenario.start().expect("it starts");
    sim.seek(scenario.until).expect("it ends");
    sim.digest()
}

#[test]
fn each_story_of_a_released_type_is_the_same_run_as_in_the_catalogue() {
    for entry in asked() {
        let id = entry.info.id;
        let current = stories(pattern(id));
        let mut compared = 0;
        for story in stories::stories(entry.info.doc, RELEASED) {
            let story = story.unwrap_or_else(|error| panic!("{id}: {error}"));
            let twin = current.iter().find(|twin| twin.title == story.title).expect("it is listed");
            assert_eq!(digest(&story), digest(twin), "{id}: “{}”", story.title);
            compared += 1;
        }
        assert!(compared >= 3, "{id}: {compared} stories are compared");

        let sandbox = Scenario::parse(&sandbox::text(entry), RELEASED);
        sandbox.unwrap_or_else(|error| panic!("{id}: {error}"));
    }
}

#[test]
fn a_released_type_lacks_only_the_stories_that_need_an_option() {
    for entry in asked() {
        let (id, kept) = (entry.info.id, attributes(entry.info.doc));
        let is_kept = |story: &str| kept.iter().any(|kept| kept.id == story);

        let listed = stories(pattern(id)).into_iter().zip(attributes(pattern(id).info.doc));
        for (story, marks) in listed.filter(|(_, marks)| !is_kept(marks.id)) {
            let released = Scenario::parse(&story.to_text(), RELEASED);
            let is_same = released.is_ok_and(|released| digest(&released) == digest(&story));
            let lacks_remedy = marks.fix.is_some_and(|remedy| !is_kept(remedy));
            assert!(!is_same || lacks_remedy, "{id}/{} needs no option", marks.id);
        }
    }
}

/// A type skips the marked bugs that it cannot read, which must not hide a mistake in one.
#[test]
fn the_catalogue_reads_every_planted_bug() {
    for lines in bug_scenarios() {
        crate::common::run(lines);
    }
}

#[test]
fn released_types_conform() {
    let all = Check::ALL.iter().filter(|check| !NEED_FILES.contains(check));
    let checks: Vec<&Check> = all.filter(|check| is_soak() || QUICK.contains(check)).collect();

    let mut failures = Vec::new();
    for (suite, entry) in suites().iter().zip(RELEASED) {
        let id = entry.info.id;
        for &&check in checks.iter().filter(|_| is_asked(id)) {
            let may_fail = check == Check::StoryCoverage && LACK_COVERAGE.contains(&id)
                || check == Check::Properties && LACK_EXERCISE.contains(&id);
            match suite.check(check) {
                Err(failure) if !may_fail => failures.push(failure.to_string()),
                Err(failure) if check == Check::Properties => {
                    let others = failure
                        .messages()
                        .iter()
                        .filter(|text| !text.contains("nothing exercises"));
                    failures.extend(others.cloned());
                }
                Ok(()) if may_fail => failures.push(format!("{id} has all the stories now")),
                _ => {}
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
