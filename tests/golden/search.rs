//! Search and shrinking: the findings do not depend on the division of the seeds, shrunk scenarios
//! still violate the same property, and the limits of both.

use crate::common::{self, finished, pattern};
use crate::shell::Shell;
use catalogue::ALL;
use kernel::action::{Action, Ppm};
use kernel::time::Time;
use pattern::fault::Fault;
use scenario::Scenario;
use search::random::{Options, RandomSearch};
use search::shrink::Shrink;
use search::violation::{CheckReport, check_scenario, find_violations};
use search::{Counterexample, trial};

/// Raft's trial without a safeguard.
fn without(safeguard: &str) -> Scenario {
    let mut scenario = trial(pattern("raft"), [], ALL).expect("the trial is a scenario");
    scenario.set_safeguard(safeguard, false).expect("the safeguard is declared");
    scenario
}

/// The first finding of a property within this many seeds.
fn find(scenario: Scenario, property: &str, seeds: u64) -> Counterexample {
    let options = Options { property: Some(property.into()), ..Options::default() };
    let mut search =
        RandomSearch::new(scenario, 0..seeds, options).expect("the search is in order");
    let found = search.find_map(|trial| trial.found.into_iter().next());
    found.unwrap_or_else(|| panic!("{property} holds under {seeds} seeds"))
}

fn shrunk(finding: &Counterexample) -> Scenario {
    let shrink = Shrink::new(&finding.scenario, finding.property);
    let mut shrink = shrink.expect("the finding breaks its property");
    shrink.by_ref().for_each(drop);
    shrink.best()
}

/// The ids of the properties that a scenario violates.
fn breaks(scenario: &Scenario) -> Vec<&'static str> {
    find_violations(scenario, None).into_iter().map(|violation| violation.property).collect()
}

/// How many commands begin in a run, by clients or as inputs for servers.
fn commands(scenario: &Scenario) -> usize {
    finished(scenario).history().len()
}

#[test]
fn every_safeguard_has_a_small_scenario_that_needs_it() {
    // The trial does not use the parts that these safeguards belong to; their stories show the
    // violations.
    let idle = ["pre-vote", "drift-margin", "joint-consensus"];
    // The other scenarios are shrunk in the soak; `tests/catalogue` finds each.
    let is_due = |id| !idle.contains(&id) && (common::is_soak() || id == "current-term-commit");
    for guard in (pattern("raft").safeguards)().into_iter().filter(|it| is_due(it.id)) {
        let finding = find(without(guard.id), guard.breaks, 1_000);
        let small = shrunk(&finding);
        println!("schedule {} of 1,000\n{small}", finding.seed + 1);
        assert!(small.setup.actions.len() <= 8, "{small}");
        assert!(small.title.contains(guard.id), "{small}");
        // The printed scenario violates the same property, and none if the safeguard is on.
        let mut read = common::scenario(&small.to_text());
        assert!(breaks(&read).contains(&guard.breaks), "{small}");
        read.set_safeguard(guard.id, true).expect("the safeguard is declared");
        assert_eq!(find_violations(&read, None), [], "{small}");
        if guard.id == "current-term-commit" {
            is_no_longer_than_figure_8(&finding.scenario, &small);
        }
    }
}

/// The paper's figure has seven steps: two commands, and five crashes and restarts.
fn is_no_longer_than_figure_8(found: &Scenario, small: &Scenario) {
    assert!(found.setup.actions.len() > 15, "{found}");
    assert!(small.setup.actions.len() <= 7, "{small}");
    assert!(commands(small) <= 2, "{small}");
}

/// A post is read a second after it was written. It is lost with a crash, and not only because the second is
/// left out.
#[test]
fn a_simpler_design_is_violated_for_the_same_reason() {
    let scenario = common::scenario(
        "faultline 1\npattern design loads=off\nload users open 1/s\n  do write posts; work 1s; read posts\nstore posts \
         replicas=2 lag=100ms\nedge users>posts timeout=200ms retry=5\npromise own writes are read from \
         posts\nnetwork latency=10ms\nseed 1\nat 0.5s input users request\nat 0.52s crash posts0\nuntil 4s\n",
    );
    let mut shrink = Shrink::new(&scenario, "promise-1")
        .expect("it is violated")
        .with_design()
        .limited_to(2_000);
    shrink.by_ref().for_each(drop);
    let small = shrink.best().to_text();
    assert!(small.contains("crash posts0"), "{small}");
}

#[test]
fn shrinking_is_deterministic_and_respects_its_limit() {
    let finding = find(without("log-matching"), "log-matching", 10);
    assert_eq!(shrunk(&finding), shrunk(&finding));

    let shrink = Shrink::new(&finding.scenario, "log-matching").expect("it breaks that");
    let mut shrink = shrink.limited_to(50);
    let mut actions = finding.scenario.setup.actions.len();
    for (number, progress) in shrink.by_ref().enumerate() {
        assert_eq!((progress.attempts as usize, progress.limit), (number + 1, 50));
        // Replacing the automatic workload by inputs adds actions.
        assert!(progress.actions <= actions || number == 0, "{progress:?}");
        actions = progress.actions;
    }
    assert_eq!(shrink.next(), None);
    assert!(breaks(&shrink.best()).contains(&"log-matching"));
}

#[test]
fn what_never_happens_is_found_and_shrunk_like_what_must_not_happen() {
    // There is no leader if no message arrives.
    let text = "faultline 1\npattern raft\nnetwork latency=5..90ms loss=100%\n";
    let silent = common::scenario(text);
    let finding = find(silent, "leader-elected", 1);
    assert!(!finding.scenario.setup.actions.is_empty(), "faults come on top");
    let small = shrunk(&finding);
    assert_eq!(find_violations(&small, Some("leader-elected")).len(), 1, "{small}");
    assert_eq!(small.setup.actions, [], "{small}");
    assert_eq!(small.setup.network.loss, Ppm::ONE, "{small}");
}

#[test]
fn only_what_violates_a_property_can_be_shrunk() {
    let fine = trial(pattern("raft"), [], ALL).expect("the trial is a scenario");
    let refused = Shrink::new(&fine, "log-matching").err();
    assert_eq!(refused.as_deref(), Some("The scenario does not violate log-matching"));
}

#[test]
fn a_scenario_keeps_what_it_does_itself_and_suffers_only_what_is_asked_for() {
    let text = "faultline 1\ntitle Mine\npattern raft nodes=3\nat 1s input c0 put q=7\n\
                at 1.5s note - Something\nuntil 4s\n";
    let scenario = common::scenario(text);
    let options = Options { faults: vec![Fault::Crash, Fault::Cut], ..Options::default() };
    let search = RandomSearch::new(scenario, 0..0, options).expect("the search is in order");
    for seed in 0..50 {
        let tried = search.scenario(seed);
        let mut own = 0;
        for timed in &tried.setup.actions {
            match &timed.action {
                Action::Input(_, text) => own += usize::from(text == "put q=7"),
                Action::Crash(_) | Action::Restart(_) | Action::Cut(_) | Action::Heal(_) => {
                    // Faults that last begin an eighth of the run after the repairs.
                    let lasts = seed % 3 == 2 && timed.at == Time(2_500_000);
                    assert!(timed.at <= Time(2_000_000) || lasts, "{tried}");
                }
                other => panic!("{other:?} in {tried}"),
            }
        }
        assert_eq!((own, tried.until), (1, Time(4_000_000)), "{tried}");
        assert_eq!((tried.title.as_str(), tried.notes.len()), ("", 0), "{tried}");
    }
}

/// Tries every kind of fault, even lost disks, which Raft does not claim to survive: nothing panics, every
/// run ends, and a violation is only reported if the search was asked for that property.
#[test]
fn no_fault_is_too_much_for_the_search() {
    let search = |property: Option<&str>| {
        let scenario = trial(pattern("raft"), [], ALL).expect("the trial is a scenario");
        let property = property.map(str::to_string);
        let options = Options { faults: Fault::ALL.to_vec(), property, ..Options::default() };
        RandomSearch::new(scenario, 0..200, options).expect("the search is in order")
    };
    let (mut beyond, mut found) = (0, Vec::new());
    for trial in search(None) {
        assert!(!trial.stopped, "seed {}", trial.seed);
        beyond += u32::from(trial.beyond);
        found.extend(trial.found);
    }
    assert!(beyond > 5 && found.is_empty(), "{beyond} {found:#?}");
    let found: Vec<Counterexample> =
        search(Some("leader-completeness")).flat_map(|trial| trial.found).collect();
    assert!(!found.is_empty(), "disks were lost");
    for finding in found.iter().take(20) {
        let read = common::scenario(&finding.scenario.to_text());
        assert!(!find_violations(&read, Some(finding.property)).is_empty(), "{read}");
    }
}

/// A run with too many records is judged up to there, and that is no violation.
#[test]
fn the_limit_of_records_is_no_violation() {
    let crowd = common::scenario("pattern rate-limiter clients=1000 every=100ms\nuntil 30s\n");
    let CheckReport { violations, stopped, .. } = check_scenario(&crowd, None);
    assert!(stopped && violations.is_empty(), "{violations:?}");
}

#[test]
fn what_makes_no_sense_is_said_in_a_sentence() {
    let search = |options| {
        let scenario = trial(pattern("raft"), [], ALL).expect("the trial is a scenario");
        RandomSearch::new(scenario, 0..10, options).err()
    };
    let unknown = Options { property: Some("peace".into()), ..Options::default() };
    assert_eq!(search(unknown).as_deref(), Some("raft has no property “peace”"));
    let nothing = Options { length: Some(Time::ZERO), ..Options::default() };
    let sentence = "A search needs runs that are longer than 0s";
    assert_eq!(search(nothing).as_deref(), Some(sentence));
}

/// The exit status and the output of a command line.
fn shell(line: &str) -> (i32, String) {
    let (status, out, _) = Shell::new().run(line);
    (status, out)
}

const WHOLE: &str = "faultline search raft --without majority --seeds 200 --all --json";

#[test]
fn threads_and_shards_find_what_the_whole_search_finds() {
    let (status, whole) = shell(&format!("{WHOLE} --threads 1"));
    assert_eq!(status, 1);
    assert!(whole.lines().count() > 50, "{whole}");

    assert_eq!(shell(&format!("{WHOLE} --threads 4")), (1, whole.clone()));
    let shards = (1..=4).map(|shard| shell(&format!("{WHOLE} --shard {shard}/4")).1);
    assert_eq!(shards.collect::<String>(), whole);
}

#[cfg(unix)]
#[test]
#[ignore = "needs sh"]
fn the_documented_scripts_divide_a_search() {
    use crate::command_line::repository::{command, printed};

    let folder = tempfile::tempdir().expect("a folder");
    let sh = |script: &str| {
        let script = format!("faultline() {{ \"$0\" \"$@\"; }}\n{script}");
        let mut sh = command("sh", folder.path());
        let (status, out, err) = printed(sh.args(["-c", &script, env!("CARGO_BIN_EXE_faultline")]));
        assert_eq!(status, Some(0), "{script}\n{err}");
        out
    };
    let manual = include_str!("../../docs/guides/search.md");
    let (_, whole) = shell(WHOLE);

    let fences = commonmark::fences(manual);
    let script =
        &fences.iter().find(|fence| fence.text.starts_with("for shard in")).expect("the loop").text;
    assert_eq!(sh(&format!("{script}\ncat all.json")), whole);

    let (_, job) =
        fences.iter().find_map(|fence| fence.text.split_once("- >-\n")).expect("the job's command");
    let job = job.replace('\n', " ");
    let parts = (0..4).map(|index| sh(&format!("JOB_COMPLETION_INDEX={index}\n{job}")));
    assert_eq!(parts.collect::<String>(), whole);
}

#[test]
fn what_is_found_is_printed_as_a_scenario_that_shows_it() {
    let search = "faultline search raft --without durable-vote --property election-safety";
    let (status, found) = shell(search);
    assert_eq!(status, 1, "{found}");
    let (comments, rest) = found.split_once("faultline 1\n").expect("a scenario");
    assert!(comments.lines().all(|line| line.starts_with("# ")), "{comments}");
    assert!(comments.lines().nth(2).is_some_and(|it| it.starts_with("# At ")), "{comments}");
    let link = rest.lines().last().expect("the link");
    let (_, unlinked) = shell(&format!("faultline unlink '{link}'"));
    assert_eq!(format!("{comments}{unlinked}{link}\n"), found);
    let (status, printed) = shell(&format!("{search} | faultline check -"));
    assert_eq!(status, 1);
    assert!(printed.contains("Election Safety: at most one leader per term"), "{printed}");
    let shrink = "faultline shrink - --property election-safety";
    let raw = shell(&format!("{search} --no-shrink | {shrink}"));
    let small = |text: &str| text[text.find("faultline 1").expect("a scenario")..].to_string();
    assert_eq!((raw.0, small(&raw.1)), (0, small(&found)));
}

#[test]
fn a_search_that_finds_nothing_says_how_much_it_has_tried() {
    let (status, printed) = shell("faultline search raft --seeds 1000..1050 --for 4s");
    assert_eq!(status, 0, "{printed}");
    assert!(printed.starts_with("no violation in 50 schedules, 200 s simulated in "), "{printed}");
    assert_eq!(shell("faultline search raft --seeds 20 --json"), (0, String::new()));
}

#[test]
fn mistakes_on_the_command_line_have_status_2() {
    for arguments in [
        "rift",
        "raft --seeds many",
        "raft --seeds 5..3",
        "raft --shard 0/4",
        "raft --threads 0",
        "raft --without nothing",
        "raft --property peace",
        "raft --faults rain",
        "raft --for 3601s",
        "raft --shrink-design --no-shrink",
    ] {
        let (status, out, err) = Shell::new().run(&format!("faultline search {arguments}"));
        assert_eq!((status, out.as_str(), err.lines().count()), (2, "", 1), "{arguments}: {err}");
    }
}

/// The counter-example of a design has its safeguards, because without them anybody would expect it to break.
#[test]
fn a_design_keeps_its_safeguards_when_it_shrinks() {
    let text = "faultline 3\npattern design\nload users open 20/s\n  do api.order\nservice api\n  on order: \
                price.quote; pay.charge\nservice price\n  on quote: work 1ms\nservice pay errors=10%\n  on \
                charge: fact charged\nedge api -> pay timeout=100ms retries=2 backoff=fixed(200ms) \
                idempotent key-ttl=1ms\npromise charged at most once\nseed 1\nuntil 10s\n";
    let scenario = Scenario::parse(text, ALL).expect("it is valid");
    // The key has expired when the retry after an error arrives.
    let mut shrink = Shrink::new(&scenario, "promise-1").expect("it is broken").with_design();
    while shrink.next().is_some() {}
    let small = shrink.best().setup.statements.join("\n");
    assert!(small.contains("idempotent") && small.contains("key-ttl=1ms"), "{small}");
    assert!(!small.contains("price"), "{small}");
}

/// What does not matter to a broken promise leaves the design, but only on request.
#[test]
fn a_design_shrinks_to_what_breaks_its_promise() {
    let text = "faultline 1\npattern design\nload users open 20/s\n  do api.order\nload staff closed 3 \
                think=500ms\n  do api.report\nservice api workers=8\n  on order: work 1ms; price.quote; pay.charge; \
                write orders\n  on report: read orders\nservice price\n  on quote: work 1ms\nservice pay\n  on \
                charge: work 5ms; fact charged; work exp(40ms)\nstore orders\nedge api>pay timeout=100ms retry=2 \
                backoff=fixed(10ms)\nedge users>api timeout=2s\npromise charged at most once\nseed 1\nuntil 10s\n";
    let scenario = Scenario::parse(text, ALL).expect("it is valid");
    let mut shrink = Shrink::new(&scenario, "promise-1").expect("it is broken").with_design();
    while shrink.next().is_some() {}
    let small = shrink.best().setup.statements.join("\n");
    assert!(small.contains("fact charged") && small.contains("retries="), "{small}");
    for gone in ["price", "staff", "orders", "report"] {
        assert!(!small.contains(gone), "{gone} is still in\n{small}");
    }
    let removed = shrink.removed();
    assert!(removed.contains(&"block price".into()), "{removed:?}");
    assert!(removed.iter().any(|it| it.starts_with("step “work ")), "{removed:?}");

    let mut shrink = Shrink::new(&scenario, "promise-1").expect("it is broken").limited_to(2_000);
    while shrink.next().is_some() {}
    assert_eq!(shrink.best().setup.statements, scenario.setup.statements);
    assert_eq!(shrink.removed(), [""; 0]);
}
