//! Reviews of small designs with guesses.

use super::{apply_answer, run, trials};
use crate::faults::Table;
use crate::faults::tests::{filled, parse, plan};
use crate::findings::{Basis, Findings};

const SHOP: &str = "load users every 100ms\n  do api.get
service api workers=200\n  on get: ads.get; read db\nservice ads\n  on get: work 1ms\nstore db
edge users -> api timeout=1s\nedge api -> db timeout=50ms\nedge api -> ads timeout=50ms
promise users answered within 500ms for 99%\n";

/// Takes the trials one at a time and from the end, as no caller does, since their order must not matter.
fn review(design: &str) -> Findings {
    let mut table = filled(design, 1);
    while let Some(trial) = trials(&table).pop() {
        table.record(run(&table.plan, &trial));
    }
    Findings::of(&table)
}

fn titles(findings: &Findings, basis: Basis) -> Vec<&str> {
    let own = findings.unfolded().into_iter().filter(|finding| finding.basis == basis);
    own.map(|finding| finding.title.as_str()).collect()
}

fn questions(findings: &Findings) -> Vec<&str> {
    findings.questions.iter().map(|question| question.text.as_str()).collect()
}

#[test]
fn a_design_without_guesses_has_no_trials() {
    let table = filled(SHOP, 1);
    let findings = Findings::of(&table);
    assert_eq!(trials(&table), []);
    assert_eq!(titles(&findings, Basis::Stated).len(), findings.list.len());
    assert_eq!(findings.caveat, None);
}

#[test]
fn a_finding_is_split_by_its_guess_and_each_answer_settles_it() {
    let design = format!("{SHOP}edge api -> ads assumed=call");
    let doubtful = ["ads may be a single point of failure"];
    assert_eq!(titles(&Findings::of(&filled(&design, 1)), Basis::Untested), doubtful);

    let findings = review(&design);
    assert_eq!(titles(&findings, Basis::Follows), ["api and db are single points of failure"]);
    assert_eq!(titles(&findings, Basis::Depends), doubtful);
    let [only] = &findings.list[..] else { panic!("{findings:?}") };
    assert_eq!(
        only.summary().last().unwrap(),
        "ads may be a single point of failure too. Depends on the guess that api fails without ads."
    );
    assert_eq!(findings.questions[0].effect, "Finding 1 depends on it, for ads.");
    assert_eq!(questions(&findings), ["Does api fail if ads is down?"]);

    for (choice, points) in findings.questions[0].choices.iter().zip([3, 2]) {
        let mut scenario = parse(&design);
        apply_answer(&mut scenario, &choice.answer).unwrap();
        let answered = review(&scenario.setup.statements.join("\n"));
        assert_eq!((answered.list.len(), answered.list[0].blocks.len()), (1, points));
        assert_eq!(answered.questions, []);
    }
}

#[test]
fn a_block_on_two_paths_follows_only_if_one_is_certain() {
    let two_paths = SHOP.replace("work 1ms", "read db") + "edge ads -> db timeout=20ms\n";
    let basis_of_db = |guesses: &str| {
        let findings = review(&format!("{two_paths}{guesses}"));
        findings.unfolded().iter().find(|finding| finding.blocks.contains(&3)).unwrap().basis
    };
    assert_eq!(basis_of_db("edge api -> db assumed=call"), Basis::Follows);
    assert_eq!(
        basis_of_db("edge api -> db assumed=call\nedge api -> ads assumed=call"),
        Basis::Depends
    );
}

#[test]
fn each_kind_of_guess_that_decides_a_result_is_asked_about() {
    let slow_ads = SHOP.replace("ads timeout=50ms", "ads timeout=800ms fallback");
    let two_nodes = SHOP.replace("service ads", "service ads replicas=2");
    for (design, expected) in [
        (SHOP.replace("store db", "store db assumed=replicas"), "How many nodes does db have?"),
        (format!("{SHOP}edge api -> ads assumed=exists"), "Does api call ads?"),
        (format!("{slow_ads}edge api -> ads assumed=timeout"), "How long does api wait for ads?"),
        (
            slow_ads.replace("100ms", "100ms assumed=promise"),
            "How long may a request from users take?",
        ),
        (
            format!("{two_nodes}edge api -> ads assumed=retries"),
            "Does api retry a failed call to ads?",
        ),
    ] {
        let findings = review(&design);
        assert_eq!(questions(&findings), [expected]);
        // A node count or a promise that no file states is only asked about.
        let is_invented = design.contains("assumed=replicas") || design.contains("assumed=promise");
        assert_eq!(
            titles(&findings, Basis::Depends).len(),
            usize::from(!is_invented),
            "{expected}"
        );
        for choice in &findings.questions[0].choices {
            apply_answer(&mut parse(&design), &choice.answer).unwrap();
        }
    }
}

#[test]
fn a_finding_that_some_mix_of_guesses_removes_does_not_follow() {
    let design = |assumed: &str| {
        format!(
            "load users open 10/s assumed=promise\n  do ingress.handle
service ingress replicas=2 assumed=exists\n  on handle: work 1ms; web.handle
service web replicas=3\n  on handle: work 8..11ms
edge users -> ingress timeout=2s {assumed}\nedge ingress -> web timeout=1s check=10s fall=3 {assumed}
promise users answered within 100ms for 99%"
        )
    };
    assert_eq!(titles(&review(&design("assumed=timeout,retries")), Basis::Follows), [""; 0]);
    assert_ne!(titles(&review(&design("")), Basis::Follows), [""; 0]);
}

#[test]
fn a_finding_that_only_some_seeds_show_does_not_follow() {
    let design = "load users once at 1s\n  do try api.get else fact leaked
service api assumed=zones\n  on get: work 0..2s
edge users -> api timeout=1s\npromise never leaked\nuntil 4s";
    let basis = |design: &str| Findings::of(&Table::new(plan(design, 8))).list[0].basis;
    assert_eq!(basis(design), Basis::Untested);
    assert_eq!(basis(&design.replace("0..2s", "2s")), Basis::Follows);
}

#[test]
fn a_guess_without_an_opposite_leaves_a_finding_untested() {
    let findings = review(&SHOP.replace("store db", "store db assumed=kind"));
    assert_eq!(titles(&findings, Basis::Untested), ["db may be a single point of failure"]);
    assert_eq!(questions(&findings), ["Is it true that db is a store?"]);

    let findings = review(&format!("{SHOP}edge users -> api assumed=exists"));
    assert_eq!(titles(&findings, Basis::Untested).len(), findings.list.len());
    assert_eq!(questions(&findings), ["Is it true that clients call api?"]);
}

#[test]
fn survival_by_a_guess_is_conditional_and_asked_about() {
    let findings = review(&format!("{SHOP}edge api -> ads fallback assumed=call"));
    assert_eq!(
        findings.survives,
        ["If the guesses are right, it survives the permanent loss of ads as a whole."]
    );
    assert_eq!(
        findings.questions[0].effect,
        "If the guess is wrong, a crash of ads can break a promise."
    );
}

#[test]
fn five_questions_are_asked_and_the_one_that_decides_most_is_first() {
    let mut design = SHOP.replace("work 1ms", "read a; read b; read c; read d; read e; read f");
    for store in 'a'..='f' {
        design += &format!("store {store}\nedge ads -> {store} timeout=20ms assumed=call\n");
    }
    let findings = review(&design.replace("ads timeout=50ms", "ads timeout=200ms assumed=call"));
    assert_eq!(findings.questions.len(), 5);
    assert_eq!(questions(&findings)[0], "Does api fail if ads is down?");
}

#[test]
fn invented_and_implied_nodes_never_fail() {
    let design = SHOP
        .replace("workers=200", "assumed=exists")
        .replace("service ads", "service ads replicas=2 autoscale=2..3 at 70%")
        .replace("store db", "store db replicas=2 election=arbiter");
    let plan = plan(&format!("region eu zones=2\n{design}edge api -> ads idempotent"), 1);
    assert_eq!(plan.model.blocks.iter().filter(|block| block.is_implied()).count(), 3);

    let failing = plan.targets.iter().flat_map(|target| &target.nodes);
    let mut blocks: Vec<&str> =
        failing.map(|node| plan.model.block_of(*node).name.as_str()).collect();
    blocks.sort();
    blocks.dedup();
    assert_eq!(blocks, ["ads", "db"]);
}

#[test]
fn a_review_without_requests_says_so_and_survives_nothing() {
    let idle = SHOP.replace("load users every 100ms", "load users once at 1h");
    let findings = review(&format!("region eu zones=2\n{idle}"));
    assert!(findings.nothing_ran && findings.headline.starts_with("Nothing ran"), "{findings:?}");
    assert_eq!(findings.survives, [""; 0]);
}

#[test]
fn a_block_without_known_callers_is_not_covered() {
    let caveat = review(&format!("{SHOP}store archive assumed=times")).caveat.unwrap();
    assert!(caveat.starts_with("The import found no regular traffic to archive, so"), "{caveat}");
}

#[test]
fn a_broker_is_a_single_point_only_if_the_files_state_its_one_node() {
    for (marks, is_point) in [("", false), ("assumed=replicas", false), ("assumed=times", true)] {
        let design = SHOP
            .replace("read db", "publish db.seen")
            .replace("store db", &format!("broker db {marks}"));
        assert_eq!(review(&design).list[0].blocks.contains(&3), is_point, "{marks}");
    }
}

#[test]
fn missing_users_are_the_first_question() {
    let jobs = "cron jobs every 1s assumed=exists\n  do api.get\nservice api assumed=times\n  on get: read db\nstore db\n";
    let frontend = "load users every 1s\n  do ui.get\nservice ui\n  on get: work 1ms\n";
    for design in [jobs.into(), format!("{jobs}{frontend}")] {
        let findings = review(&design);
        assert_eq!(questions(&findings)[0], "Do users call api?");
        let Findings { headline, .. } = &findings;
        assert!(headline.starts_with("No user reaches the application. "), "{headline}");
        assert!(!headline.to_lowercase().contains("no findings"));

        let mut scenario = parse(&design);
        apply_answer(&mut scenario, &findings.questions[0].choices[0].answer).unwrap();
        assert!(!review(&scenario.setup.statements.join("\n")).headline.contains("No user"));
    }

    let reached = format!("{jobs}{}", frontend.replace("work 1ms", "api.get"));
    let written = jobs.replace(" assumed=exists", "").replace(" assumed=times", "");
    for design in [reached, written] {
        assert!(!review(&design).headline.contains("No user"), "{design}");
    }
}
