//! A review reaches the same result however its trials are divided and ordered, and whatever it leaves out.

use search::shard::Shard;

use super::{Review, Settings, Stage};
use crate::faults::tests::{parse, plan};
use crate::faults::{Fault, Options, Plan, Size};
use crate::work::{Work, finish, perform_round};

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

    let (single, _) = review(
        Settings { min_trials: usize::MAX, in_table_order: true, ..Settings::default() },
        true,
    );
    assert_eq!(single.findings(), batched.findings());
}

#[test]
fn a_review_ends_after_its_last_stage() {
    let (_, stages) = review(Settings { last_stage: Stage::Faults, ..Settings::default() }, false);
    assert_eq!(stages, [Stage::Survey, Stage::Faults]);
}

const BUSY: &str =
    "region eu zones=3\nload users open 200/s\n  do api.get\nservice api replicas=3 workers=64
  on get: work 10ms; read db\nstore db replicas=3\nedge users -> api timeout=200ms retries=3
edge api -> db timeout=100ms\npromise 99% of users succeed\n";

fn fault(plan: &Plan, name: &str) -> [Fault; 1] {
    let mut all = plan.with_twins(&plan.faults).into_iter().map(|fault| [fault]);
    all.find(|faults| plan.describe(faults) == name).expect(name)
}

#[test]
fn a_clear_result_needs_one_seed_in_any_shard_but_a_race_gets_all() {
    let seeds = |plan: &Plan| plan.run_sparingly(&fault(plan, "db down")).unwrap().len();
    let shard = Shard { number: 2, count: 20 };
    let settings = Settings { shard, last_stage: Stage::Faults, ..Settings::default() };
    let review = finish(Review::new(&parse(BUSY), settings, None), true);
    let table = review.table().unwrap();
    for (index, runs) in
        (0..table.size()).filter_map(|index| Some((index, table.runs(Some(index))?)))
    {
        assert_eq!(runs, table.plan.run_sparingly(table.faults(Some(index))).unwrap());
    }
    assert_eq!(seeds(&table.plan), 1);
    assert!(table.plan.remarks()[0].contains("up to 5 seeds"));

    assert_eq!(seeds(&plan(BUSY, 4)), 4);
    let racy = parse(&format!("{BUSY}promise charged at most once\n"));
    assert_eq!(seeds(&Plan::new(&racy, &Options::default()).unwrap()), 5);
}

#[test]
fn a_preview_puts_the_telling_fault_first_and_changes_no_result() {
    let options = Options { seeds: Some(0..1), outage: None };
    let settings = Settings { options, last_stage: Stage::Faults, ..Settings::default() };
    let begin = |design: &str| Review::new(&parse(design), settings.clone(), None);
    assert!(begin(SHOP).preview().is_none());

    let busy =
        "load users every 1ms\n  do api.order\nservice api replicas=2\n  on order: pay.charge
external pay\n  on charge: fact charged; work 10ms\nedge api -> pay timeout=100ms retries=1
promise charged at most once\n";
    let mut led = begin(busy);
    led.follow(finish(led.preview().unwrap(), false).table().unwrap().clone());
    perform_round(&mut led, false);
    let first = led.next().unwrap();
    led.accept(first.id, Review::perform(&first.order, &first.scenario).unwrap()).unwrap();
    assert_eq!(led.progress().unwrap().done, 1);
    assert!(!led.findings().unwrap().list.is_empty());

    assert_eq!(finish(led, false).findings(), finish(begin(busy), false).findings());
}

#[test]
fn only_zones_with_the_same_replicas_in_the_same_roles_stand_for_each_other() {
    for (replicas, tried) in [("db replicas=3", [true, true, false]), ("db replicas=2", [true; 3])]
    {
        let plan = plan(&BUSY.replace("db replicas=3", replicas).replace("200/s", "5/s"), 1);
        let is_tried =
            |zone| plan.faults.contains(&fault(&plan, &format!("zone eu-{zone} down"))[0]);
        assert_eq!(["a", "b", "c"].map(is_tried), tried);
        assert_eq!(plan.remarks().concat().contains("stands for"), tried.contains(&false));
    }
    let stateless = BUSY
        .replace("store db replicas=3", "service db replicas=3\n  on get: work 1ms")
        .replace("read db", "db.get");
    let remarks = plan(&stateless.replace("200/s", "5/s"), 1).remarks();
    assert!(remarks[1].ends_with(": zone eu-a stands for zone eu-b and zone eu-c."), "{remarks:?}");
}

#[test]
fn a_loss_for_good_is_watched_until_it_is_steady_or_does_harm() {
    let lose = |design: &str, name: &str| {
        let plan = plan(design, 1);
        let run = plan.run_seed(&fault(&plan, &format!("{name} down for good")), 0).unwrap();
        (
            run.end.div_ceil(1_000_000),
            run.broke(1).and_then(|_| Size::of(&plan, &run, 1)).map(|size| size.is_ongoing),
        )
    };
    // The calls could wait for 30 s, but none goes to this replica.
    assert_eq!(lose(&BUSY.replace("timeout=100ms", "timeout=30s"), "db1"), (7, None));
    assert_eq!(lose(&BUSY.replace(" retries=3", ""), "api0"), (7, Some(true)));
    assert!(matches!(
        lose(&BUSY.replace("store db", "store db failover=8s"), "db0"),
        (10.., Some(false))
    ));

    let cached = "load users open 50/s keys=1\n  do api.get\nservice api\n  on get: read db via hot\nstore db
cache hot ttl=20s\nedge api -> db timeout=100ms\npromise 99% of users succeed\n";
    assert!(matches!(lose(cached, "db"), (20.., Some(true))));
}
