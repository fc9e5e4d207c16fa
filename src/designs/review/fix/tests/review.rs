//! A repair survives its own review, and the first one is what an engineer would do.

use language::edit::Edit;

use super::{BRIEF, changes, parse, search};
use crate::faults::tests::{experiment, parse as design};
use crate::faults::{self, Cell, Table};
use crate::findings::{Findings, covers};
use crate::fix::case::{Axis, Case, Faults, Variation};
use crate::fix::hunt::goals;
use crate::fix::job::{Checked, Finding, Job, Order};
use crate::fix::side_effects::Comparison;
use crate::fix::{Options, Report, Reviewed, Search, worker};
use crate::stages::{Review, Settings, Stage};
use crate::work::finish;

const QUICK: Options = Options { runs: 5, budget: 3_000_000, ..BRIEF };

fn fix(lines: &str) -> Report {
    search(&design(lines), QUICK, false)
}

fn review(scenario: &scenario::Scenario) -> Table {
    let settings = Settings { last_stage: Stage::Faults, ..Settings::default() };
    finish(Review::new(scenario, settings, None), false).table().expect("it has run").clone()
}

/// Whether some case breaks the last promise of a design.
fn fails(cases: Vec<Case>, lines: &str, edits: &[[&str; 3]]) -> bool {
    check(cases, lines, edits).expect("it runs").failure.is_some()
}

fn check(cases: Vec<Case>, lines: &str, edits: &[[&str; 3]]) -> Result<Checked, String> {
    let job = Job::Check(cases);
    let scenario = design(lines);
    let goal = goals(&scenario, Some(lines.matches("promise ").count())).unwrap().remove(0);
    let edit = |words: &[&str; 3]| Edit::of_setting(*words).unwrap();
    let order = Order { job, edits: edits.iter().map(edit).collect(), goal, limit: 1_000_000 };
    let finding = worker::perform(&order, &scenario).finding?;
    let Finding::Checked(checked) = finding else { panic!("{finding:?}") };
    Ok(checked)
}

/// Each paragraph of a file is a design, below a comment with the start of its first repair, or else of its cure in words.
fn check_first_answers(file: &str, options: Options) {
    let wrong = |paragraph: &str| {
        let (expected, lines) = paragraph.split_once('\n').expect("a design");
        let report = search(&design(lines), options, false);
        let first = changes(&report).into_iter().chain(report.advice()).next();
        let is_right = first.as_ref().is_some_and(|first| first.starts_with(&expected[2..]));

        assert!(report.repairs.iter().all(|repair| repair.assumption.is_some()), "{expected}");
        (!is_right).then(|| format!("{expected}\n  {first:?} {:?}", report.unhelpful))
    };
    let wrong: Vec<String> = file.split("\n\n").filter_map(wrong).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_first_repair_removes_the_mechanism() {
    check_first_answers(include_str!("mechanisms.txt"), QUICK);
}

/// In each of these designs, a blunter edit keeps the promise too, but hides the harm or moves it to other requests.
#[test]
fn the_first_repair_removes_the_harm() {
    check_first_answers(include_str!("harms.txt"), Options { budget: 15_000_000, ..QUICK });
}

/// The search is that of the page, but with fewer seeds.
#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn the_first_finding_of_each_start_has_a_repair() {
    let starts = import::starts::STARTS.iter().map(|start| start.text(scenario::VERSION));
    let drawn = include_str!("drawn.faultline");
    let drawings =
        [drawn.into(), drawn.replace("replicas=2", "replicas=2 promote=any election=arbiter")];

    for text in starts.chain(drawings) {
        let options = faults::Options { seeds: Some(0..1), ..faults::Options::default() };
        let settings = Settings { options, ..Settings::default() };
        let review = finish(Review::new(&parse(&text), settings, None), false);
        let (table, findings) = review.table().zip(review.findings()).expect("it has run");
        let first = &findings.list[0];

        let (run, _) = table.example(&first.cell).expect("it has a run");
        let options = Options { runs: 5, property: Some(first.property), ..Options::default() };
        let mut search = Search::new(&run, options).expect("a design").with_review(table);
        search.pauses_at_first = true;
        let report = finish(search, false).report;
        println!("{}: {:?}", first.title, changes(&report));
        assert!(!report.repairs.is_empty(), "{}: {:?}\n{text}", first.title, report.unhelpful);
    }
}

#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn the_first_repair_of_an_outage_is_the_usual_one() {
    check_first_answers(include_str!("outages.txt"), Options { budget: 15_000_000, ..QUICK });
}

/// These designs were written down with their repairs before the search had seen them. The labels are a model's.
#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn the_first_repair_of_a_whole_design_is_the_expected_one() {
    check_first_answers(include_str!("designs.txt"), Options { budget: 15_000_000, ..QUICK });
}

/// With the crash on a replication tick, a short lag loses nothing.
#[test]
fn a_change_that_fits_only_the_instant_of_the_fault_is_no_repair() {
    let lines = "load tills open 20/s\n  do api.sell\nservice api\n  on sell: write receipts[request] 1\n\
                 store receipts replicas=3 lag=1s failover=2s\nedge api -> receipts timeout=500ms\n\
                 promise acknowledged writes stay in receipts\nat 0.7s crash receipts0\nuntil 4s";
    assert_eq!(changes(&fix(lines))[0], "store receipts mode=majority");

    let breaks = |faults| {
        let cases = (0..20).map(|seed| Case { faults, ..Case::written(seed) }).collect();
        fails(cases, lines, &[["store receipts", "lag", "20ms"]])
    };
    assert!(!breaks(Faults::Written) && breaks(Faults::Delayed));
}

const SLOW_CARDS: &str = "load users open 10/s\n  do api.pay\nservice api\n  on pay: cards.charge\n\
                          external cards\n  on charge: fact charged; work 20ms\n\
                          edge api -> cards timeout=300ms retries=2\npromise charged at most once\n\
                          at 1s input cards latency 400ms\nat 3s input cards reset\nuntil 5s";

#[test]
fn the_range_is_stated_and_a_change_that_a_stronger_fault_defeats_is_rejected() {
    let report = fix(SLOW_CARDS);
    assert_eq!(changes(&report)[0], "edge api -> cards idempotent");
    assert_eq!(
        report.repairs[0].range().as_deref(),
        Some(
            "Also held with the fault 400 ms to 8 s long, from latency 80ms to latency 1.6s, and with up to 2 times the load."
        )
    );
    assert!(changes(&report).iter().all(|change| change != "edge api -> cards timeout=1.5s"));
}

#[test]
fn variations_change_the_fault_and_keep_the_time_after_it() {
    let scenario = design(
        "load users open 10/s\n  do api.get\nservice api\n  on get: work 1ms\nat 1s input users request\n\
         at 2s input api errors 60% before on get\nat 2s input users rate 30/s\nat 4s input api reset\nuntil 5s",
    );
    let varied = |axis, percent| {
        let case =
            Case { seed: 0, faults: Faults::Written, variation: Some(Variation { axis, percent }) };
        case.of(&scenario).expect("it can be varied").to_text()
    };
    for (axis, parts) in [
        (Axis::Length, ["at 1s input users request", "at 6s input api reset\nuntil 7s"]),
        (Axis::Strength, ["errors 100% before on get", "rate 50/s"]),
        (Axis::Load, ["open 20/s", "rate 60/s"]),
    ] {
        let text = varied(axis, 200);
        assert!(parts.iter().all(|part| text.contains(part)), "{text}");
    }
}

#[test]
fn more_workers_have_a_price_and_a_limit() {
    let report =
        fix("load users every 20ms\n  do api.get\nservice api workers=2\n  on get: work 60ms\n\
                      promise p99 of users < 200ms\nuntil 4s");
    let workers = report.repairs.iter().find(|repair| repair.lines() == ["service api workers=4"]);
    let workers = workers.unwrap_or_else(|| panic!("{:?}", changes(&report)));
    assert_eq!(workers.resources, ["4 workers instead of 2 for each node of api"]);
    assert_eq!(workers.limits()[0], "“The p99 of users < 200ms” breaks with 1.5 times the load");
}

/// The small budget gives the design and its changes different numbers of runs.
#[test]
fn a_change_that_serves_more_is_not_refused_for_having_fewer_runs() {
    let lines = "load users open 300/s\n  do gateway.get\nservice gateway workers=4\n  on get: work 8ms; api.get\n\
                 service api replicas=3\n  on get: work 5ms; write links\nstore links\n\
                 promise p99 of users < 300ms\nuntil 3s";
    let report = search(&design(lines), Options { runs: 3, budget: 1_000_000, ..QUICK }, false);
    assert!(changes(&report)[0].starts_with("service gateway"), "{:?}", report.unhelpful);
}

/// Retries hide these errors, which come before the effect. Under other faults they charge twice.
#[test]
fn a_change_that_adds_a_worse_finding_is_no_repair() {
    let lines = "load users open 10/s\n  do api.pay\nservice api\n  on pay: bank.charge\n\
                 external bank\n  on charge: fact charged\npromise charged at most once\npromise 99% of users succeed\n\
                 at 1s input bank errors 20% before\nat 3s input bank reset\nuntil 4s";
    let scenario = design(lines);
    let goal = &goals(&scenario, Some(2)).unwrap()[0];
    let (before, after) =
        (&review(&scenario), &review(&design(&format!("edge api -> bank retries=5\n{lines}"))));
    let objection =
        Comparison { original: &scenario, reviewed: None, goal, before, after }.objection();
    assert!(objection.is_some_and(|clause| clause.contains("charged at most once")));

    let report = fix(lines);
    assert!(!report.repairs.is_empty());
    assert!(
        changes(&report).iter().all(|change| change.contains("idempotent")),
        "{:?}",
        changes(&report)
    );
}

const LONE_STORE: &str = "load users open 10/s\n  do write db\nstore db like=postgres\n\
                          edge users -> db timeout=1s\npromise p99 of users < 200ms\npromise acknowledged writes stay in db";

/// The search for a finding, as the command that a review prints makes it.
fn fix_finding(design: &scenario::Scenario, table: &Table, cell: Cell) -> Report {
    let reviewed = Reviewed { design: design.clone(), options: faults::Options::default(), cell };
    let mut search = Search::for_finding(reviewed, table.clone(), QUICK).expect("it has a run");
    search.pauses_at_first = true;
    finish(search, false).report
}

/// Under a failing region, the original charges twice too, but its finding has another id.
#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn the_first_repair_of_a_whole_design_is_not_blamed_for_its_old_duplicates() {
    let design = design(include_str!("ride-hailing.txt"));
    let table = review(&design);
    let is_meant = |cell: &Cell| {
        table.plan.describe(table.faults(cell.experiment)) == "trips0 cut off with rides0"
            && table.plan.properties[cell.property.unwrap()].1.starts_with("Acknowledged writes")
    };
    let cell = (0..table.size()).flat_map(|index| table.broken_by(Some(index))).find(is_meant);

    let report = fix_finding(&design, &table, cell.unwrap());
    assert_eq!(changes(&report), ["store trips mode=majority"], "{:?}", report.unhelpful);
    let warnings = report.repairs[0].warning().unwrap();
    assert!(warnings.contains("breaks that promise without the edit too"), "{warnings}");
}

#[test]
fn a_repair_of_latency_alone_does_not_claim_that_the_finding_is_gone() {
    let design = design(
        "load users open 24/s keys=zipf(150)\n  do web.page\nservice web workers=128\n  on page: read db via hot
cache hot ttl=10min warm single-flight\nstore db workers=2 read=200ms
edge users -> web timeout=2s\nedge web -> hot timeout=50ms\nedge web -> db timeout=1s
promise p99 of users < 1s\npromise 99.5% of users succeed",
    );
    let table = review(&design);
    let cell = table.broken_by(experiment(&table, "hot slow"))[0];

    let report = fix_finding(&design, &table, cell);
    assert!(changes(&report).concat().contains("queue="), "{:?}", report.unhelpful);
    let review = report.repairs[0].other_faults().unwrap();
    assert!(
        review.contains("still has the finding, since “Of the requests from users"),
        "{review}"
    );
}

#[test]
fn an_outbox_repairs_a_dual_write_although_a_failover_loses_events_too() {
    let design = design(
        "load users open 10/s\n  do api.save
service api replicas=2\n  on save: write db[request] 1 fact saved; publish events.saved
store db replicas=3 lag=500ms\nbroker events\nservice mailer\n  on events.saved: fact mailed
edge users -> api timeout=2s\nedge api -> db timeout=400ms\nedge api -> events timeout=300ms
edge events -> mailer timeout=2s\npromise saved => mailed within 20s\npromise acknowledged writes stay in db",
    );
    let table = review(&design);
    let cell = table.broken_by(experiment(&table, "db0 slow"))[0];

    let report = fix_finding(&design, &table, cell);
    assert!(changes(&report).concat().contains("outbox"), "{:?}", report.unhelpful);
    let review = report.repairs[0].other_faults().unwrap();
    assert!(review.starts_with("This repairs only a part"), "{review}");
}

#[test]
fn a_new_review_lacks_each_repaired_finding_and_has_no_other_than_those_announced() {
    let repeats = "load users open 5/s\n  do bank.charge\nexternal bank\n  on charge: fact charged\n\
                   edge users -> bank timeout=300ms retries=2\npromise charged at most once";
    let hangs = "load users open 10/s\n  do api.pay\nservice api replicas=2 workers=4\n  on pay: bank.charge\nexternal bank";
    let loses = "load users open 10/s\n  do write db\nstore db replicas=2 election=arbiter\n\
                 edge users -> db timeout=300ms retries=3 idempotent\npromise acknowledged writes stay in db\npromise 99% of users succeed";
    let ids = |table: &Table| {
        Vec::from_iter(Findings::of(table).list.into_iter().flat_map(|finding| finding.ids))
    };

    let mut announced = 0;
    for design in [repeats, hangs, loses].map(design) {
        let before = review(&design);
        let finding = Findings::of(&before).list.remove(0);
        let report = fix_finding(&design, &before, finding.cell);
        let repair =
            report.repairs.first().unwrap_or_else(|| panic!("{}: {report:?}", finding.title));
        assert_eq!(repair.scenario.setup.actions, design.setup.actions);

        let after = review(&repair.scenario);
        assert_eq!(repair.other_faults_tried(), after.singles() as u64);
        let (old, new) = (ids(&before), ids(&after));
        assert!(
            !new.contains(finding.main_id(&before).expect("it has an id")),
            "{} stays",
            finding.title
        );
        for added in new.iter().filter(|id| !old.iter().any(|known| covers(known, id))) {
            assert!(
                repair.warning().is_some_and(|warning| warning.contains(&added.to_string())),
                "{added}"
            );
            announced += 1;
        }
    }
    assert!(announced > 0);
}

/// The search for the run in which a fault of a review breaks a property.
fn fix_fault(table: &Table, fault: &str, property: usize) -> Report {
    let index = experiment(table, fault);
    let (run, _) = table.example(&table.cell(index, Some(property)).unwrap()).unwrap();
    search(&run, Options { property: Some(property), ..QUICK }, false)
}

#[test]
fn a_repair_of_one_place_names_the_others() {
    let table = review(&design(
        "load users open 10/s\n  do api.pay\nservice api workers=4\n  on pay: bank.charge; mail.post\n\
         external bank\nexternal mail\nedge users -> api timeout=2s",
    ));
    let sentence = fix_fault(&table, "bank down", 0).repairs[0].other_faults().unwrap();
    assert!(sentence.ends_with("still finds the same flaw at api -> mail."), "{sentence}");
}

#[test]
fn the_cure_of_a_dual_write_is_an_outbox_even_if_the_outage_outlasts_the_deadline() {
    let table = review(&design(
        "load users open 3/s\n  do api.put\nservice api\n  on put: write db fact stored; publish jobs.sent\n\
         store db\nbroker jobs like=sqs\nservice worker\n  on jobs.sent: fact done\n\
         edge users -> api timeout=2s\npromise stored => done within 4s",
    ));
    for (fault, repairs) in [("db failing", 1), ("jobs down", 0)] {
        let report = fix_fault(&table, fault, 1);
        assert_eq!(report.cure.expect("one fits").words, "Publish through a transactional outbox");
        assert_eq!(report.repairs.len(), repairs, "{:?}", report.unhelpful);
        assert!(!report.cause.unwrap().contains("one node"));
    }
}

#[test]
fn a_finished_review_saves_runs_and_a_paused_search_resumes() {
    let scenario = design(SLOW_CARDS);
    let [own, foreign] = [SLOW_CARDS, &SLOW_CARDS.replace("20ms", "30ms")].map(|lines| {
        let mut search =
            Search::new(&scenario, QUICK).unwrap().with_review(&review(&design(lines)));
        for pauses in [true, false] {
            search.pauses_at_first = pauses;
            search = finish(search, false);
            assert_eq!(search.report.repairs[0].is_final, !pauses);
        }
        search.report
    });
    assert!(own.runs < foreign.runs && changes(&own) == changes(&foreign));
}

/// An open breaker fails each event at once, and the broker redelivers it at once.
#[test]
fn a_change_that_makes_a_busy_loop_is_cut_off() {
    let lines = "load agents open 30/s\n  do intake.report\nservice intake async\n  on report: fact received; publish bus.point\n\
                 broker bus like=rabbitmq capacity=200\nservice indexer\n  on bus.point: write cassandra fact stored\n\
                 service alerting\n  on bus.point: work 5ms; fact evaluated\nstore cassandra\nedge indexer -> cassandra timeout=1s\n\
                 promise received => evaluated within 3s\npromise received => stored within 30s\n\
                 at 5s crash cassandra\nat 25s restart cassandra\nuntil 40s";
    let check = |edits| check(vec![Case::written(1)], lines, edits);
    let error =
        check(&[["edge indexer -> cassandra", "breaker", "50%/10/5s"]]).expect_err("it is cut off");
    assert!(error.contains("cut off at") && check(&[]).is_ok(), "{error}");
}

#[test]
fn a_standby_whose_failover_breaks_the_promise_is_the_cure_but_no_repair() {
    let report = search(&design(&format!("{LONE_STORE}\nat 2s crash db\nuntil 8s")), BRIEF, false);
    assert!(
        report.advice()[0].starts_with("Replicate db") && report.repairs.is_empty(),
        "{report:?}"
    );
}

#[test]
fn a_call_is_only_skipped_if_it_is_optional() {
    let with = |steps: &str, edge: &str| {
        let lines = format!(
            "load users open 10/s\n  do shop.page\nservice shop\n  on page: {steps}\nexternal extra\n{edge}\n\
             promise 99% of users succeed\nat 1s input extra errors 100%\nuntil 3s"
        );
        search(&design(&lines), Options { budget: 400_000, ..QUICK }, false)
    };

    let marked = with("extra.get; work 1ms", "edge shop -> extra optional");
    assert_eq!(
        (changes(&marked), marked.questions),
        (vec!["edge shop -> extra fallback timeout=5s".into()], vec![])
    );

    let unmarked = with("extra.get; work 1ms", "");
    assert!(
        unmarked.repairs.is_empty()
            && unmarked.questions[0].starts_with("Can shop respond without extra?")
    );

    let needed = with("banned = extra.get; work 1ms; reject if banned = 1", "");
    assert!(needed.repairs.is_empty() && needed.questions.is_empty());
}

#[test]
fn a_cure_in_words_is_not_displaced_by_a_worse_one_with_an_edit() {
    let report = fix(
        "load fans open 8/s keys=3\n  do office.buy\nservice office\n  on buy:\n    free = read tickets\n    \
                      if free < 1: reject\n    cards.charge\n    add tickets -1\nstore tickets initial=2 like=postgres\n\
                      external cards latency=500ms\npromise tickets >= 0\nuntil 4s",
    );
    assert_eq!(
        (report.cure.expect("one fits").tactic.as_str(), report.changes),
        ("reservation", 0)
    );
}

/// Three attempts of a second each span the fault, but not one that is four times as long.
#[test]
fn retries_that_merely_outlast_the_fault_are_no_repair() {
    let lines = "load users open 10/s\n  do api.get\nservice api workers=64\n  on get: read db\nstore db\n\
                 promise 99% of users succeed\nat 1s link api -> db loss=100%\nat 2.5s link api -> db loss=0%\nuntil 6s";
    let retries = [["edge api -> db", "timeout", "1s"], ["edge api -> db", "retries", "2"]];
    let mut goal = goals(&design(lines), Some(1)).unwrap().remove(0);
    goal.aim_at(1, &design(lines));
    let breaks = |case| fails(vec![case], lines, &retries);
    assert!(
        !breaks(Case::written(1))
            && breaks(goal.longer_case(Case::written(1)).expect("it is no data"))
    );
    assert!(changes(&fix(lines)).iter().all(|change| !change.contains("retries")));
}

#[test]
fn waiting_for_the_only_node_is_no_repair() {
    let lines = "load viewers open 20/s\n  do door.show\nbalancer door to=site like=nginx\n\
                 service site replicas=3\n  on show: work 10ms\npromise 99% of viewers succeed\n\
                 at 2s crash door\nat 7s restart door\nuntil 8.5s";
    let found = changes(&fix(lines));
    assert!(
        !found.is_empty() && found.iter().all(|change| change.contains("replicas=")),
        "{found:?}"
    );

    let waits =
        [["edge viewers -> door", "timeout", "2s"], ["edge viewers -> door", "retries", "5"]];
    let breaks = |faults| fails(vec![Case { faults, ..Case::written(1) }], lines, &waits);
    assert!(!breaks(Faults::Written) && breaks(Faults::Lasting));
}

#[test]
fn one_promise_is_repaired_and_the_other_is_said_to_stay_broken() {
    let lines = "region east\nregion west\ndistance east west 80ms\nload buyers open 60/s\n  do shop.order\n\
                 service shop region=east\n  on order: write orders\n\
                 store orders like=postgres replicas=2 promote=any election=arbiter region=east,west\n\
                 edge buyers -> shop timeout=500ms\npromise acknowledged writes stay in orders\n\
                 promise buyers answered within 400ms for 99%\nat 2s isolate region east\nat 4s heal\nuntil 6s";
    let report = fix(lines);
    let (repair, (_, other)) = (&report.repairs[0], &report.also_broken[0]);
    assert_eq!(repair.lines(), ["store orders mode=sync"]);
    assert!(repair.still_broken.contains(other) && repair.trade_off.is_some());
    assert!(repair.headline().ends_with("ms a request from buyers"), "{}", repair.headline());

    let asked = search(&design(lines), Options { property: Some(2), ..QUICK }, false);
    assert_eq!(&asked.broken.expect("it breaks").name, other);
    assert!(goals(&design(lines), Some(3)).is_err());
}

#[test]
fn recovery_is_not_due_while_the_fault_lasts() {
    let lines = "load payers open 6/s\n  do bank.charge\nexternal bank latency=80ms\n\
                 edge payers -> bank timeout=500ms\nat 4s input bank latency 5s\nuntil 38s";
    assert!(fails(vec![Case::written(1)], lines, &[]));
    let ended = lines.replace("until", "at 24s input bank reset\nuntil");
    assert!(!fails(vec![Case::written(1)], &ended, &[]));
}

#[test]
fn figures_count_the_requests_that_hang() {
    let report = fix("load cars open 15/s\n  do tolls.pass\nservice tolls\n  on pass: work 4ms\n\
                      promise 99% of cars succeed\nat 1s crash tolls\nat 6s restart tolls\nuntil 7s");
    let cars = &report.faulty.expect("it has a fault").loads[0];
    assert!(cars.success() < 500 && cars.p99 > Some(1_000_000), "{cars:?}");
}

/// Each paragraph is a design, below a comment with what none of its repairs may contain.
#[test]
fn changes_that_only_turn_the_promise_green_are_not_offered() {
    for paragraph in include_str!("traps.txt").split("\n\n") {
        let (traps, lines) = paragraph.split_once('\n').expect("a design");
        let found = changes(&fix(lines)).join("; ");
        assert!(traps[2..].split(' ').all(|trap| !found.contains(trap)), "{traps}: {found}");
    }
}
