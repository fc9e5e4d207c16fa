//! The command `fix`.

use super::repository::{self, Repository};
use crate::common::program::{json_rows, out, printed, refusal};
use crate::common::{has, starts};

/// Two requests read the same balance.
const RACE: &str = "\
faultline 3
pattern design
load users open 30/s keys=8
  do api.pay
service api
  on pay:
    balance = read accounts  # <b>all</b> of it
    work 10ms
    write accounts balance - 10
store accounts
promise no lost update in accounts
until 2s
";

fn fix(flags: &[&str]) -> String {
    out(&[&["fix", "-", "--seeds", "5"], flags].concat(), RACE)
}

#[test]
fn the_report_does_not_depend_on_threads() {
    let report = fix(&["--all", "--threads", "1"]);
    has(&report, "\n   Change: service api on pay: add to accounts atomically");
    has(&report, "The promise held in 5 of 5 runs with fresh seeds.");
    assert_eq!(report, fix(&["--all", "--threads", "3"]));
}

#[test]
fn a_repair_has_its_cause_its_price_and_its_story_and_says_what_stays_broken() {
    let design = "faultline 3\npattern design\nregion east\nregion west\ndistance east west 80ms
load buyers open 60/s\n  do shop.order\nservice shop region=east\n  on order: write orders
store orders like=postgres replicas=2 promote=any election=arbiter region=east,west
edge buyers -> shop timeout=500ms\npromise acknowledged writes stay in orders
promise buyers answered within 400ms for 99%\nat 2s isolate region east\nat 4s heal\nuntil 6s\n";
    let report = out(&["fix", "-", "--seeds", "2", "--all"], design);
    let parts = [
        "\nBecause ",
        "(promise-2)",
        "\n1. ",
        " ms ",
        "Change: store orders mode=sync",
        "synchronous_standby_names",
        "Trade-off: ",
        "Stays broken: ",
        "Story: faultline open ",
    ];
    let rest = parts.iter().try_fold(&*report, |rest, part| Some(rest.split_once(part)?.1));
    let story = rest.and_then(|rest| rest.lines().next()).expect(&report);
    out(&["link", story], "");

    let (_, other, _) = printed(&["fix", "-", "--seeds", "2", "--property", "promise-2"], design);
    has(&other, "Also broken: “Acknowledged writes stay in orders” (promise-1)");
}

#[test]
fn the_printed_scenario_keeps_its_promises_and_its_comments() {
    assert_eq!(printed(&["check", "-"], RACE).0, Some(1));
    let (status, repaired, report) =
        printed(&["fix", "-", "--seeds", "5", "--print", "--repair", "3"], RACE);
    assert!(status == Some(0) && report.contains("\n3. "), "{report}");
    has(&repaired, "read accounts  # <b>all</b> of it");
    has(&repaired, "if unchanged");
    assert_eq!(printed(&["check", "-", "--strict"], &repaired).0, Some(0));
}

#[test]
fn a_dual_write_gets_an_outbox_wherever_its_fact_is_written() {
    for steps in [
        "write db[request] fact placed; publish bus.created",
        "write db[request]; fact placed; publish bus.created",
        "\n    work 3ms\n    write db[request]\n    fact placed\n    publish bus.created",
    ] {
        let design = format!(
            "faultline 3\npattern design\nload buyers open 5/s\n  do orders.place
service orders\n  on place: {steps}\nstore db\nbroker bus partitions=4\nservice shipping
  on bus.created: write shipments[request] 1 fact shipped\nstore shipments
edge orders -> bus timeout=500ms\npromise placed => shipped within 15s
at 1s isolate bus\nat 3s heal\nuntil 20s\n"
        );
        let (status, repaired, report) = printed(&["fix", "-", "--seeds", "2", "--print"], &design);
        assert!(status == Some(0) && report.contains("through the outbox of db"), "{report}");
        assert_eq!(printed(&["check", "-"], &repaired).0, Some(0), "{repaired}");
    }
}

#[test]
fn one_repair_takes_a_few_lines_below_the_cause_and_its_cure() {
    let report = fix(&[]);
    let paragraphs: Vec<&str> = report.split("\n\n").collect();
    let [cause, cure, repair] = paragraphs[..] else { panic!("{report}") };
    has(cause, "\nBecause ");
    starts(cure, "Cure: ");
    has(cure, "faultline open ");
    let sentences = repair.lines().filter(|line| !line.trim_start().starts_with(['+', '-']));
    assert!(repair.starts_with("Repair: ") && sentences.count() <= 6, "{report}");
}

/// The shop of the README as someone might keep it: with comments, blank lines, line ends and a fault of its own.
const SHOP: &str = "faultline 3\r\ntitle Checkout\r\npattern design\r\nload buyers open 20/s\r\n  do shop.order\r\n\r\n\
    # Ours\r\nservice shop replicas=2\r\n  on order: bank.charge; write orders[request]\r\nexternal bank\r\n  \
    on charge: work 40ms; fact charged\r\nstore orders replicas=3 mode=async  # ask ops\r\nedge buyers -> shop timeout=2s\r\n\
    edge shop -> bank timeout=300ms retries=2\r\nedge shop -> orders timeout=300ms\r\npromise charged at most once\r\n\
    promise acknowledged writes stay in orders\r\nat 3s crash shop1\r\nuntil 30s\r\n";

#[test]
fn the_commands_of_a_review_change_the_users_file_by_the_repairs_alone() {
    let folder = Repository::with(&[("shop.faultline", SHOP)]);
    let run =
        |line: &str| repository::printed(folder.program().args(line.split_whitespace().skip(1)));
    let read = |name: &str| folder.read(name);
    let review = "faultline review shop.faultline --no-capacity --seeds 2";
    let (_, findings, _) = run(review);
    let commands: Vec<&str> =
        findings.lines().filter(|line| line.trim().starts_with("faultline fix ")).collect();
    assert_eq!(commands.len(), 2, "{findings}");

    let keyed = SHOP.replace("retries=2", "retries=2 idempotent");
    assert_eq!(run(&format!("{} --seeds 4 -o other.faultline", commands[0])).0, Some(0));
    assert_eq!((read("other.faultline"), read("shop.faultline")), (keyed.clone(), SHOP.into()));

    for command in commands {
        let (status, report, notice) = run(&format!("{command} --seeds 4"));
        assert!(status == Some(0) && notice.contains("Changed shop.faultline"), "{report}{notice}");
    }
    assert_eq!(read("shop.faultline"), keyed.replace("mode=async", "mode=majority"));
    assert_eq!(read("shop.faultline.bak"), SHOP);
    starts(&run(review).1, "No findings");
}

#[test]
fn json_and_markdown_have_the_same_repairs() {
    let rows = json_rows(&fix(&["--json"]));
    let repairs = rows.iter().filter(|it| it["type"] == "repair").count();
    assert!(repairs > 1 && rows[0]["type"] == "violation" && rows[1]["runs"] == 5);
    assert!(rows[1]["range"].is_string() && rows[1]["assumptions"][0].is_string(), "{}", rows[1]);
    assert_eq!(rows[0]["cure"]["title"], rows[1]["title"]);
    assert!(rows[0]["cause"].is_string() && rows[1]["stories"][0].is_string());

    let markdown = fix(&["--markdown"]);
    assert_eq!(markdown.matches("```diff\n").count(), repairs);
    has(&markdown, &format!("### 1. {}", rows[1]["title"].as_str().unwrap()));
}

#[test]
fn without_a_repair_nothing_is_printed_and_the_status_is_1() {
    let hopeless = "faultline 3\npattern design\nload users open 20/s\n  do bank.pay\n\
                    external bank latency=300ms\npromise p99 of users < 100ms\nuntil 2s\n";
    let (status, scenario, report) = printed(&["fix", "-", "--print"], hopeless);
    assert_eq!((status, scenario.as_str()), (Some(1), ""));
    has(&report, "\nCure: Wait less for bank");
    has(&report, "No edit is offered");
}

#[test]
fn advice_and_questions_are_in_every_format() {
    let design = "faultline 3\npattern design\nload users open 5/s\n  do web.feed\nservice web\n  \
                  on feed: ads.pick; repeat 6: read db\nstore db read=10ms\nexternal ads\n\
                  promise users answered within 150ms for 90%\nat 1s input ads latency 1s\nuntil 3s\n";
    for format in [&[][..], &["--json"], &["--markdown"]] {
        let (_, report, _) =
            printed(&[&["fix", "-", "--seeds", "4", "--budget", "1"], format].concat(), design);
        has(&report, "Take ads out of the request");
        has(&report, "Can web respond without ads?");
    }
}

#[test]
fn mistakes_get_one_sentence() {
    has(&refusal(&["fix", "-"], "faultline 1\npattern raft\n"), "Only designs");
    has(
        &refusal(&["fix", "-", "--finding", "lost-updates/accounts"], RACE),
        "lost-update-without-fault/accounts",
    );
    has(&refusal(&["fix", "-", "--repair", "2"], RACE), "--print or --output");
    has(&refusal(&["fix", "-", "--property", "promise-2"], RACE), "no property");
}

#[test]
fn the_faults_of_a_block_named_request_are_listed() {
    let design = include_str!("../../../src/designs/review/fix/broken/transfer.faultline");
    let design = design.replace("savings", "request");
    let (_, report, _) = printed(&["fix", "-", "--seeds", "6", "--budget", "2"], &design);
    has(&report, "crash request.");
}
