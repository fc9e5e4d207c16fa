//! Each rule refuses an edit that breaks it, and no cure offers such an edit for a generated design.

use kernel::lists::PushNew;
use kernel::time::Duration;
use language::edit::{self, Callee, Edit, Effect, OperationPath, Problem, Rewrite, Trouble};
use language::keys;
use pattern::statistics::Statistics;
use proptest::prelude::*;
use proptest::sample::select;

use super::ADVISER;
use super::rules::{self, Rule};
use super::site::Site;
use super::survey::{NO_RUNS, Survey};
use crate::model;
use crate::tests::outcome::{run, scaled};
use crate::text::tree::{Kind, Tree};

pub fn trouble(problem: Problem, block: &str, caller: Option<&str>) -> Trouble {
    Trouble {
        problem,
        block: block.into(),
        caller: caller.map(String::from),
        neighbour: None,
        operation: None,
    }
}

/// The edit of a setting, written as `subject | key | value`.
fn setting(edit: &&str) -> Edit {
    let words: Vec<&str> = edit.split(" | ").collect();
    Edit::of_setting(words.try_into().unwrap()).unwrap()
}

/// What the rules say about some edits, for a cause at `api`.
fn verdict(steps: &str, edits: &[Edit]) -> Result<(), Rule> {
    let design = format!(
        "load users open 1/s\n  do api.go\nservice api replicas=2\n  on go:\n    {}\nstore a max-connections=20\nstore b\n\
         external bank\nbroker bus partitions=2\nservice mailer replicas=2\n  on bus.placed: work 1ms\nload others open 1/s\n  \
         do read c\nstore c\nedge users -> api timeout=2s\nedge api -> a pool=5 timeout=1s",
        steps.replace('\n', "\n    ")
    );
    let lines: Vec<&str> = design.lines().collect();

    let (tree, model) = model::read(&lines, &[]).expect("the design is valid");
    let (idle, trouble) = (Statistics::default(), trouble(Problem::HalfDone, "api", None));
    let survey = Survey::new(&tree, &model, None, &NO_RUNS, &idle);
    let site = Site::all(&survey, &trouble).next().expect("api is a block");
    rules::check(&site, edits, &edit::apply(&lines, edits).expect("the edits fit"))
}

#[test]
fn steps_keep_their_effects() {
    let callee = |block: &str, name: &str| Callee { block: block.into(), operation: name.into() };
    let outbox = &Rewrite::Outbox { store: "a".into(), event: callee("bus", "placed") };
    let lock = &Rewrite::Transaction { stores: vec!["a".into()] };
    let conditional = &Rewrite::Conditional { store: "a".into() };
    let call_first = &Rewrite::CallFirst(callee("bank", "charge"));
    for (steps, rewrite, expected) in [
        ("write a\npublish bus.placed", outbox, Ok(())),
        ("publish bus.placed\nwork 1ms\nwrite a", outbox, Ok(())),
        ("transaction: write a; publish bus.placed; work 1ms", outbox, Ok(())),
        ("write a\nfact placed\npublish bus.placed", outbox, Ok(())),
        ("write a\nsend bank.charge\npublish bus.placed", outbox, Ok(())),
        ("write a\nfact placed\nbank.charge\npublish bus.placed", outbox, Err(Rule::SameEffects)),
        ("write a\nfact placed\nwrite a[other]", lock, Ok(())),
        // This fact has to stay before the commit, where a rollback would leave it behind.
        ("x = 1\nwrite a\nfact held x\nx = 2\nwrite a[other]", lock, Err(Rule::SameEffects)),
        ("transaction: lock a; fact seen; fee = bank.charge", call_first, Err(Rule::SameEffects)),
        ("write a\nbank.charge\npublish bus.placed", outbox, Err(Rule::SameEffects)),
        ("write a\nreject if 5%\npublish bus.placed", outbox, Err(Rule::SameEffects)),
        ("write a\nwrite b\npublish bus.placed", outbox, Err(Rule::SameEffects)),
        ("transaction: write a; publish bus.placed; bank.charge", outbox, Err(Rule::SameEffects)),
        ("x = read a\nreject if x < 1\nwrite a x - 1", lock, Ok(())),
        ("x = read a\nbank.charge\nwrite a x - 1", lock, Err(Rule::NoWaitUnderLock)),
        ("x = read a\ntransaction: write a x - 1", lock, Err(Rule::NoWaitUnderLock)),
        ("write a\nreject if 5%\nwrite a", lock, Err(Rule::SameEffects)),
        ("x = read a\nwrite a x - 1\nbank.charge", conditional, Ok(())),
        ("x = read a\nbank.charge\nwrite a x - 1", conditional, Err(Rule::SameEffects)),
        ("transaction: lock a; bank.charge; write a", call_first, Err(Rule::SameEffects)),
        ("transaction: lock a; fee = bank.charge; write a fee", call_first, Ok(())),
    ] {
        let path = OperationPath::named(Kind::Service, "api", "go");
        let edit = Edit::new(Effect::Rewrite(path, rewrite.clone()), String::new());
        assert_eq!(verdict(steps, &[edit]), expected, "{steps}");
    }
}

#[test]
fn settings_fit_together() {
    let key = "edge api -> a | idempotent | on";
    let three =
        ["service api | queue | 9", "edge api -> a | budget | 10%", "edge api -> a | bulkhead | 4"];
    for (edits, expected) in [
        (&["store c | replicas | 2"][..], Err(Rule::AtCause)),
        (&[three[0], three[1], three[2], key], Ok(())),
        (&[three[0], three[1], three[2], "store a | queue | 9"], Err(Rule::Small)),
        (&["store a | replicas | 3", "store a | mode | majority"], Ok(())),
        (&["store a | replicas | 3"], Err(Rule::KeepsWrites)),
        (&["edge api -> a | pool | 10"], Ok(())),
        (&["edge api -> a | pool | 11"], Err(Rule::PoolsFit)),
        (&["service api | replicas | 5"], Err(Rule::PoolsFit)),
        (&["edge api -> a | retries | 1", key], Ok(())),
        (&["edge api -> a | retries | 1"], Err(Rule::SafeRetries)),
        (&["edge api -> a | retries | 2", key], Err(Rule::TimeoutsNest)),
        (&["edge users -> api | timeout | 500ms"], Err(Rule::TimeoutsNest)),
        (
            &["edge api -> a | retries | 5", "edge api -> a | timeout | 100ms", key],
            Err(Rule::FewRetries),
        ),
        (&["service mailer | replicas | 3", "broker bus | partitions | 3"], Ok(())),
        (&["service mailer | replicas | 3"], Err(Rule::WorkersHaveWork)),
        (&["service mailer | workers | 32"], Err(Rule::WorkersHaveWork)),
    ] {
        let edits = Vec::from_iter(edits.iter().map(setting));
        assert_eq!(verdict("write a\npublish bus.placed", &edits), expected, "{edits:?}");
    }
}

#[test]
fn no_retry_repeats_a_fact_step() {
    let retry = ["edge users -> api | retries | 1", "edge users -> api | idempotent | on"];
    for (steps, expected) in [
        ("read a\nfact seen", Ok(())),
        ("fact seen\nread a", Err(Rule::SafeRetries)),
        ("fail if 5%\nread a\nfact seen", Ok(())),
        ("read a\nfact seen\nfail if 5%", Err(Rule::SafeRetries)),
        ("read a\nfact seen\ncrash if 5%", Err(Rule::SafeRetries)),
        ("read a\nfact seen\nreject if 5%", Ok(())),
        ("repeat 2: read a; fact seen", Err(Rule::SafeRetries)),
        ("repeat 2: read a\nfact seen", Ok(())),
        ("read a\nrepeat 2: fact seen", Ok(())),
    ] {
        assert_eq!(verdict(steps, &retry.each_ref().map(setting)), expected, "{steps}");
    }
}

#[test]
fn no_job_repeats_a_fact_step() {
    for (steps, is_offered) in [
        ("write a; read b; bank.charge", true),
        ("write a; fact noted; bank.charge", true),
        ("write a; read b; fact noted; bank.charge", false),
        ("write a; bank.charge; fact noted; read b", false),
        ("write a; bank.charge; fact noted", false),
        ("write a; bank.charge; write a; fact noted", true),
    ] {
        let design = format!(
            "load users open 1/s\n  do api.go\nservice api\n  on go: {steps}\nstore a\nstore b\n\
             external bank\n  on charge: fact charged"
        );
        let edits = offered(&Vec::from_iter(design.lines())).concat();
        let is_job =
            |edit: &Edit| matches!(edit.effect, Effect::Rewrite(_, Rewrite::Sweeper { .. }));
        assert_eq!(edits.iter().any(is_job), is_offered, "{steps}");
    }
}

/// The steps of which operations are made. Each effect states a fact of its own.
const STEPS: [&str; 10] = [
    "x = read a",
    "write a x + 1 fact counted",
    "write b[request] 1 fact stored",
    "fact noted",
    "bank.charge",
    "rate = rates.get",
    "publish bus.placed",
    "reject if x > 5",
    "read b via memo",
    "work 5ms",
];
const FACTS: [&str; 5] = ["counted", "stored", "noted", "charged", "mailed"];
const BLOCKS: [&str; 8] = ["api", "a", "b", "bank", "rates", "bus", "mailer", "memo"];

prop_compose! {
    /// Some of the steps in any order, a few of them in a transaction.
    fn operation()(
        steps in Just(STEPS.to_vec()).prop_shuffle(), length in 5..=STEPS.len(), start in 0..5_usize, inside in 0..4_usize,
    ) -> String {
        let mut steps: Vec<String> = steps[..length].iter().map(|step| step.to_string()).collect();
        // The settings of the design are about its edge to a.
        steps.extend(steps.iter().all(|step| !step.contains(" a")).then(|| STEPS[0].to_string()));
        let transaction: Vec<String> = steps.drain(start..(start + inside).min(length)).collect();
        if !transaction.is_empty() {
            steps.insert(start, format!("transaction:\n      {}", transaction.join("\n      ")));
        }
        steps.join("\n    ")
    }
}

prop_compose! {
    /// A design with one request, which takes one of the ways in which its operation can end.
    fn design()(
        steps in operation(),
        [bank, rates] in [select(&["skip", "skip", "reject", "fail"][..]), select(&["skip", "skip", "fail"][..])],
        initial in select(&[0, 0, 9][..]),
        [replicas, consumers, partitions] in [1..4_u16, 1..4_u16, 1..4_u16],
        [pool, limit] in [2..20_u16, 10..80_u16],
        [outer, inner] in [select(&[500, 2_000, 30_000][..]), select(&[300, 1_000, 30_000][..])],
    ) -> String {
        let ending = |step: &str| if step == "skip" { String::new() } else { format!("{step} if 100%; ") };
        let consumer = if steps.contains("publish") { "on bus.placed: fact mailed" } else { "on idle: skip" };
        format!(
            "load users once at 10ms\n  do api.go\nservice api replicas={replicas}\n  on go:\n    x = 0\n    {steps}\n\
             store a initial={initial} max-connections={limit}\nstore b\ncache memo\nexternal bank\n  on charge: {}fact charged\n\
             service rates replicas={replicas}\n  on get: {}return 1\nbroker bus partitions={partitions}\n\
             service mailer replicas={consumers}\n  {consumer}\n\
             edge users -> api timeout={outer}ms\nedge api -> a pool={pool} timeout={inner}ms",
            ending(bank),
            ending(rates),
        )
    }
}

/// How the request of a design ends, and which facts it states never, once or more often.
fn outcome(design: &str) -> String {
    let facts = FACTS.iter().filter(|fact| design.contains(&format!("fact {fact}")));
    let promises: String =
        facts.map(|fact| format!("\npromise never {fact}\npromise {fact} at most once")).collect();
    let ended = run(&format!("{design}{promises}\nuntil 10s"));
    format!(
        "{} {} {:?}",
        ended.successes("users"),
        ended.count("users", "rejected"),
        ended.promises()
    )
}

/// The quantities that the rules bound, read without their help.
#[derive(Debug)]
struct Sizing {
    connections: u16,
    limit: u16,
    /// The time for all attempts at `a`, and the timeout of their caller.
    attempts: Duration,
    outer: Duration,
    consumers: u16,
    partitions: u16,
}

impl Sizing {
    fn of(lines: &[&str]) -> Sizing {
        let (tree, _): (Tree, _) = model::read(lines, &[]).expect("the design is valid");
        let count =
            |block, key| tree.block(block).and_then(|block| block.settings.optional(key)).unwrap();
        let inner = tree.edge_settings("api", "a");
        Sizing {
            connections: inner.optional(keys::POOL).expect("pool") * count("api", keys::REPLICAS),
            limit: count("a", keys::MAX_CONNECTIONS),
            attempts: inner.get(keys::TIMEOUT) * (1 + u64::from(inner.get(keys::RETRIES))),
            outer: tree.edge_settings("users", "api").get(keys::TIMEOUT),
            consumers: count("mailer", keys::REPLICAS),
            partitions: count("bus", keys::PARTITIONS),
        }
    }
}

/// The edits that the table offers for any problem at any block, each once.
fn offered(lines: &[&str]) -> Vec<Vec<Edit>> {
    let mut all = Vec::new();
    for (&(problem, _), block) in
        Problem::ALL.iter().flat_map(|problem| BLOCKS.map(|block| (problem, block)))
    {
        let caller = (problem == Problem::SmallPool).then_some("api");
        let cures = (ADVISER.cures)(lines, &[trouble(problem, block, caller)], &NO_RUNS);
        all.extend_new(cures.into_iter().flat_map(|cure| cure.sizes).map(|size| size.edits));
    }
    all
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, max_shrink_iters: 20, ..ProptestConfig::with_cases(scaled(16) as u32) })]

    #[test]
    fn no_cure_offers_an_edit_that_breaks_a_rule(design in design()) {
        let lines: Vec<&str> = design.lines().collect();
        let (old, old_outcome, offers) = (Sizing::of(&lines), outcome(&design), offered(&lines));
        prop_assert!(offers.len() > 10);

        for edits in offers {
            let edited = edit::apply(&lines, &edits).expect("an offered edit fits");
            let new = Sizing::of(&Vec::from_iter(edited.iter().map(String::as_str)));
            let change = Vec::from_iter(edits.iter().map(|edit| {
                let (key, value) = edit.key_and_value();
                [edit.subject(), key.into(), value, edit.text.clone()]
            }));

            let counted = change.iter().filter(|[_, key, ..]| key != "idempotent" && key != "backoff");
            let mut subjects = Vec::from_iter(counted.map(|[subject, ..]| subject));
            // A failover is one change, and so are the retries that bridge it.
            if change.iter().any(|[_, key, ..]| key == "mode") {
                subjects.dedup();
            }
            prop_assert!(subjects.len() <= 3, "{change:?}");
            prop_assert!(new.connections <= old.connections.max(new.limit), "{change:?}");
            prop_assert!(new.attempts <= old.attempts.max(new.outer), "{change:?}");
            let is_consumer = design.contains("on bus.placed");
            prop_assert!(!is_consumer || new.consumers <= old.consumers.max(new.partitions).max(2), "{change:?}");
            prop_assert_eq!(&outcome(&edited.join("\n")), &old_outcome, "{:?}", change);
        }
    }
}
