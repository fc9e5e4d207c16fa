//! Options follow their design, questions follow their targets, and stored branches become both.

use kernel::time::Time;
use pattern::editor::{Change, Part};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::*;
use crate::{Note, limits, places};

const DESIGN: &str = "faultline 8
pattern design
load buyers open 20/s
  do shop.order
service shop replicas=2
  on order: bank.charge; write orders
external bank
  on charge: work 40ms; fact charged
store orders
edge shop -> bank timeout=300ms retries=2
promise charged at most once
promise acknowledged writes stay in orders
until 10s
";
const KEY: &str = "option Key\n  edge shop -> bank idempotent\n";
const SLOW: &str = "question Slow\n  at 2s input bank latency 400ms for 3s\n";

fn parse(text: &str) -> Scenario {
    Scenario::parse(text, catalogue::ALL).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn document(parts: &[&str]) -> Scenario {
    parse(&[DESIGN, &parts.concat()].concat())
}

fn design(document: &Scenario, id: BranchId) -> String {
    places::without(document.branch(id).expect("a run")).join("\n")
}

fn actions(run: &Scenario) -> Vec<String> {
    let lines = run.write_actions(&run.setup.actions).into_iter();
    lines.map(|(at, text)| format!("{at} {text}")).collect()
}

/// Makes a change, and checks that the text has all of it.
fn change(document: &mut Scenario, id: BranchId, change: Change) {
    document.edit(id, |run| run.change_design(&change)).unwrap();
    let reopened = parse(&document.to_text());
    assert_eq!(reopened, *document);
    for id in document.run_ids().skip(1) {
        assert_eq!(reopened.branch(id).unwrap().setup, document.branch(id).unwrap().setup);
    }
}

fn set(part: Part, key: &str, value: &str) -> Change {
    Change::Set { part, key: key.into(), value: value.into(), everywhere: false }
}

fn call() -> Part {
    Part::Edge("shop".into(), "bank".into())
}

#[test]
fn an_option_follows_all_that_it_does_not_state() {
    let mut document = document(&[KEY]);
    change(&mut document, BranchId::Trunk, set(call(), "timeout", "1s"));
    change(
        &mut document,
        BranchId::Trunk,
        Change::Promise(String::new(), "queue of shop < 50".into()),
    );

    let option = design(&document, BranchId::Option(0));
    assert!(option.contains("edge shop -> bank timeout=1s retries=2 idempotent"), "{option}");
    assert_eq!(option.matches("promise ").count(), 3);
    assert_eq!(document.summary_of(OptionId::Variant(0)), ["shop → bank: idempotent"]);
}

#[test]
fn a_trial_that_is_played_on_keeps_its_end_in_the_text() {
    let mut played = document(&["trial\n  at 2s crash bank\n  until 5s\n"]);
    played.extend(BranchId::Trial(0), Time(20_000_000));
    let read = parse(&played.to_text());
    assert_eq!(read.branch(BranchId::Trial(0)).unwrap().until, Time(20_000_000));
}

#[test]
fn the_design_as_drawn_can_have_a_name() {
    let mut named = document(&["baseline Today\n", KEY, "recommend Today\n"]);
    assert_eq!(parse(&named.to_text()).proposal.option_name(OptionId::AsDrawn), "Today");
    assert!(named.proposal.rename(BranchId::Trunk, "key").is_err());
    assert!(named.proposal.rename(BranchId::Option(0), "today").is_err());

    named.adopt_option(0).unwrap();
    assert_eq!(named.proposal.option_name(OptionId::AsDrawn), "Key");
}

#[test]
fn a_summary_names_the_step_that_an_option_changes() {
    for (steps, expected) in [
        ("write orders", "shop: no bank.charge"),
        ("bank.charge; write orders; read orders", "shop: read orders"),
        ("write orders; bank.charge", "shop: steps rearranged"),
    ] {
        let option = format!("option Other\n  service shop\n    on order: {steps}\n");
        assert_eq!(document(&[&option]).summary_of(OptionId::Variant(0)), [expected]);
    }
}

#[test]
fn an_edit_goes_to_the_option_of_its_trial_and_nowhere_else() {
    let mut document =
        document(&[KEY, "option Other\n", SLOW, "trial\n  with Key\n  at 1s crash bank\n"]);
    let before = [BranchId::Trunk, BranchId::Option(1)].map(|id| design(&document, id));
    change(&mut document, BranchId::Trial(0), set(call(), "retries", ""));
    change(&mut document, BranchId::Trial(0), Change::Add("cache hot".into(), None));

    assert_eq!([BranchId::Trunk, BranchId::Option(1)].map(|id| design(&document, id)), before);
    assert_eq!(
        document.proposal.options[0].lines,
        ["cache hot", "remove retries from edge shop -> bank", "edge shop -> bank idempotent"]
    );
    assert_eq!(actions(document.branch(BranchId::Trial(0)).unwrap()), ["1s crash bank"]);

    // But all options have one layout.
    change(&mut document, BranchId::Trial(0), set(Part::Block("bank".into()), "pin", "10,20"));
    assert!(design(&document, BranchId::Option(1)).contains("pin=10,20"));
    assert_eq!(document.proposal.options[0].lines.len(), 3);
}

#[test]
fn an_edit_in_a_trial_of_the_design_reaches_the_design() {
    let mut document = document(&[KEY, "trial\n  at 1s crash bank\n"]);
    change(&mut document, BranchId::Trial(0), set(call(), "retries", "5"));
    assert!(
        [BranchId::Trunk, BranchId::Option(0)]
            .iter()
            .all(|id| design(&document, *id).contains("retries=5"))
    );
    assert!(document.setup.actions.is_empty() && document.branches.is_empty());
}

#[test]
fn options_and_questions_follow_a_renamed_or_grown_block() {
    let mut document = document(&[KEY, SLOW, "question Down\n  at 1s crash orders for 2s\n"]);
    change(&mut document, BranchId::Trunk, Change::Rename("bank".into(), "psp".into()));
    change(&mut document, BranchId::Trunk, set(Part::Block("orders".into()), "replicas", "2"));

    assert_eq!(document.proposal.options[0].lines, ["edge shop -> psp idempotent"]);
    let lines =
        Vec::from_iter(document.proposal.questions.iter().map(|asked| asked.lines.join("; ")));
    assert_eq!(lines, ["at 2s input psp latency 400ms for 3s", "at 1s crash orders0 for 2s"]);
}

#[test]
fn what_stops_fitting_is_kept_and_comes_back() {
    let mut document = document(&[KEY, SLOW]);
    let (whole, text) = (design(&document, BranchId::Trunk), document.proposal.to_string());
    let without_bank = "load buyers open 20/s\n  do shop.order\nservice shop\n  on order: work 1ms";
    document.edit(BranchId::Trunk, |trunk| trunk.set_statements(without_bank)).unwrap();
    assert_eq!(document.proposal.misfits().len(), 2);

    let mut reopened = parse(&document.to_text());
    reopened.edit(BranchId::Trunk, |trunk| trunk.set_statements(&whole)).unwrap();
    assert_eq!((reopened.proposal.misfits().len(), reopened.proposal.to_string()), (0, text));
}

#[test]
fn edges_and_promises_lapse_with_the_block_that_an_option_removes() {
    let document = document(&[
        "option Stateless\n\tservice shop\n\t\ton order: bank.charge\n\tremove store orders\n",
    ]);
    let option = design(&document, BranchId::Option(0));
    assert!(
        !option.contains("orders") && option.contains("promise charged at most once"),
        "{option}"
    );
}

#[test]
fn an_adopted_option_is_the_design_of_the_others() {
    let more = "option More\n  service shop replicas=3\nrecommend Key\n  because It is cheap.\n";
    let mut document = document(&[KEY, more, SLOW]);
    document.adopt_option(0).unwrap();

    assert!(design(&document, BranchId::Trunk).contains("idempotent"));
    assert!(design(&document, BranchId::Option(0)).contains("idempotent"));
    assert_eq!(document.proposal.options[0].lines, ["service shop replicas=3"]);
    assert_eq!(document.proposal.recommendation.as_ref().unwrap().option, OptionId::AsDrawn);
    assert_eq!(parse(&document.to_text()), document);
}

#[test]
fn a_trial_stays_only_for_its_notes() {
    let mut document = document(&[KEY, SLOW]);
    let slow = document.branch(BranchId::Question(0)).unwrap().clone();
    let noted = document.try_out("Slow", OptionId::AsDrawn, &slow).unwrap();
    document
        .write_note(noted, Note { at: Time(3_000_000), node: None, text: "Here".into() })
        .unwrap();

    let calm = document.alone();
    for _ in 0..2 {
        assert_eq!(document.try_out("", OptionId::AsDrawn, &calm), Ok(BranchId::Trial(1)));
    }
    assert_eq!(document.try_out("Slow", OptionId::AsDrawn, &slow), Ok(noted));
    assert_eq!(parse(&document.to_text()).branch(noted).unwrap().notes.len(), 1);
}

#[test]
fn a_length_stands_for_the_repair() {
    for (fault, repair) in
        [("crash shop", "restart shop"), ("isolate orders", "heal"), ("pause bank", "resume bank")]
    {
        let mut document =
            document(&[&format!("question Q\n  at 2 s {fault} for 500 ms  # why\n")]);
        let run = document.branch(BranchId::Question(0)).unwrap().clone();
        assert_eq!(actions(&run), [format!("2s {fault}"), format!("2.5s {repair}")]);

        document.add_question("Q", OptionId::AsDrawn, &run).unwrap();
        let again = &document.proposal.questions[1];
        assert_eq!(
            (&*again.name, &*again.lines[0]),
            ("Q (2)", &*format!("at 2s {fault} for 500ms"))
        );
    }
}

#[test]
fn mistakes_get_one_sentence() {
    let many =
        |keyword: &str, count| String::from_iter((0..count).map(|n| format!("{keyword} N{n}\n")));
    assert_eq!(
        document(&[&many("option", limits::OPTIONS), &many("question", limits::QUESTIONS)])
            .run_ids()
            .count(),
        43
    );

    for (parts, expected) in [
        (&*many("option", limits::OPTIONS + 1), "at most 12 options"),
        (&many("question", limits::QUESTIONS + 1), "at most 30 questions"),
        ("option As drawn\n", "Another option is called"),
        ("option\n", "Each option needs a name"),
        ("question Q\nat 1s crash bank\n", "indent it"),
        ("question Q\n  service extra\n", "service"),
        ("option Key\nrecommend Kee\n", "Key"),
    ] {
        let error = Scenario::parse(&[DESIGN, parts].concat(), catalogue::ALL).unwrap_err();
        assert!(error.message.contains(expected), "{error}");
    }
    for (parts, expected) in [
        ("option O\n  edge shop -> bnak timeout=1s\n", "bnak"),
        ("option O\n  remove hedge from edge shop -> bank\n", "has no “hedge”"),
        ("question Q\n  at 1s crash bnak for 1s\n", "bnak"),
        ("question Q\n  at 1s heal for 1s\n", "no length"),
    ] {
        let misfits = document(&[parts]).proposal.misfits();
        assert!(misfits.len() == 1 && misfits[0].contains(expected), "{misfits:?}");
    }
}

#[test]
fn stored_branches_become_options_and_questions_with_the_same_runs() {
    let copy = DESIGN.lines().skip(2).take(10).collect::<Vec<_>>().join("\n");
    let keyed = copy.replace("retries=2", "retries=2 idempotent");
    let cached =
        copy.replace("external bank", "cache hot\nexternal bank").replace(" retries=2", "");
    let stored = &format!(
        "{}branch Question: Slow from 0s\nat 2s input bank latency 400ms\nat 5s input bank reset
branch Option: Key from 0s\n{keyed}\nbranch Aside from 0s\nat 3s crash shop\nat 4s note shop Only here
branch Question: Cut off from 0s\nseed 7\nat 2s isolate orders\nat 8s heal\nuntil 18s
branch Option: Cached from 0s\n{cached}\n",
        DESIGN.replace("faultline 8", "faultline 6")
    );
    let migrated = parse(stored);
    let Proposal { options, questions, .. } = &migrated.proposal;
    assert_eq!((options.len(), questions.len(), migrated.branches.len()), (2, 2, 1));
    assert_eq!(options[0].lines, ["edge shop -> bank idempotent"]);

    // In version 8 they stay branches, whatever their names.
    let branches = parse(&stored.replace("faultline 6", "faultline 8"));
    let reopened = parse(&migrated.to_text());
    let digest = |run: &Scenario| {
        let mut sim = run.start().unwrap();
        sim.seek(Time(9_000_000)).unwrap();
        sim.digest()
    };
    for (branch, number) in branches.branches.iter().zip(1..) {
        let id = migrated.find(&number.to_string()).unwrap();
        assert_eq!(migrated.find(&branch.name), Ok(id));
        let run =
            reopened.branch(reopened.find(&migrated.link_parameter(id).unwrap()).unwrap()).unwrap();
        assert_eq!(
            (digest(run), &run.notes),
            (digest(&branch.scenario), &branch.scenario.notes),
            "{}",
            branch.name
        );
    }
}

#[test]
fn a_stored_option_gains_the_promises_that_it_lacked_and_keeps_its_notes() {
    let copy = DESIGN.lines().skip(2).take(8).collect::<Vec<_>>().join("\n").replace("300ms", "1s");
    let old = DESIGN.replace("faultline 8", "faultline 3");
    let migrated =
        parse(&format!("{old}branch option 1:Wait from 0s\n{copy}\nat 1s note - Mine\n"));

    assert_eq!(migrated.proposal.options[0].lines, ["edge shop -> bank timeout=1s"]);
    assert_eq!(migrated.branch(migrated.find("1").unwrap()).unwrap().notes.len(), 1);
    assert_eq!(parse(&migrated.to_text()), migrated);
}

/// The designs of all stories.
fn designs() -> Vec<Scenario> {
    let patterns = catalogue::ALL.iter().filter(|entry| entry.language().is_some());
    patterns
        .flat_map(|entry| crate::stories::selected(entry, &|_| true))
        .map(|story| story.alone())
        .collect()
}

proptest! {
    #![proptest_config(Config { cases: 150, rng_seed: RngSeed::Fixed(8), ..Config::default() })]

    #[test]
    fn any_design_can_be_an_option_of_any_other(first in 0..10_000usize, distance in 0..4usize) {
        thread_local!(static ALL: Vec<Scenario> = designs());
        let [mut base, changed] = [first, first + distance].map(|at| ALL.with(|all| all[at % all.len()].clone()));
        base.add_option("Other", &changed).unwrap();

        let reopened = parse(&base.to_text());
        let code = |run: &Scenario| {
            let lines = text::design_of(run).into_iter().filter(|line| !line.starts_with('#'));
            let mut lines = Vec::from_iter(lines);
            kernel::order::by_key(&mut lines, |line| crate::link::hash(line));
            (lines, run.architecture().map(|design| Vec::from_iter(design.blocks.into_iter().map(|block| block.name))))
        };
        prop_assert_eq!(code(reopened.branch(BranchId::Option(0)).unwrap()), code(&changed));
    }
}
