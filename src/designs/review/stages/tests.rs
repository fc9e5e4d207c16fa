//! A review reaches the same result however its trials are divided and ordered.

use super::{Review, Settings, Stage};
use crate::faults::Options;
use crate::faults::tests::parse;
use crate::work::{Work, perform_round};

/// The call of `ads` is a guess, and a retry of `pay` charges twice.
const SHOP: &str = "load users every 200ms\n  do api.order
service api\n  on order: ads.get; pay.charge
service ads\n  on get: work 1ms\nservice pay\n  on charge: fact charged; work 10ms
edge api -> ads timeout=50ms assumed=call\nedge api -> pay timeout=100ms retries=1
promise charged at most once\npromise 99% of users succeed\n";

/// A finished review, and its stages in the order in which they began.
fn review(settings: Settings, backwards: bool) -> (Review, Vec<Stage>) {
    let options = Options { seeds: Some(0..1), outage: None };
    let mut review = Review::new(&parse(SHOP), Settings { options, ..settings }, None);
    let mut stages = Vec::new();
    while !review.is_done() {
        stages.extend(review.progress().map(|progress| progress.stage));
        perform_round(&mut review, backwards);
    }
    stages.dedup();
    (review, stages)
}

#[test]
fn the_size_of_trials_and_the_order_of_outcomes_change_no_finding() {
    let (batched, stages) = review(Settings::default(), false);
    assert_eq!(stages, [Stage::Survey, Stage::Faults, Stage::Guesses, Stage::Causes]);
    assert!(batched.findings().unwrap().list.iter().all(|finding| finding.why.is_some()));

    let (single, _) = review(Settings { min_trials: usize::MAX, ..Settings::default() }, true);
    assert_eq!(single.findings(), batched.findings());
}

#[test]
fn a_review_ends_after_its_last_stage() {
    let (_, stages) = review(Settings { last_stage: Stage::Faults, ..Settings::default() }, false);
    assert_eq!(stages, [Stage::Survey, Stage::Faults]);
}
