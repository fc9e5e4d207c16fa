//! Every construct of both languages has an example in the reference.
//!
//! The constructs are read from the types that the parsers produce, and looked for in the `Debug`
//! form of the parsed examples. So a new kind of step, promise or condition fails here until the
//! reference shows it.

use language::input::INPUTS;
use language::text::STATEMENTS;
use run::syntax::VERBS;
use scenario::Scenario;

use super::pages::{fences, path, read};
use crate::common::{self, program};

const DESIGNS: &str = "docs/reference/design-language.md";
const SCENARIOS: &str = "docs/reference/scenarios.md";

fn examples(page: &str) -> Vec<String> {
    let text = read(&path(page));
    let scenarios = fences(&text).into_iter().filter(|fence| fence.language == "faultline");
    scenarios.map(|fence| fence.code.to_string()).collect()
}

fn parsed(page: &str) -> Vec<Scenario> {
    examples(page).iter().map(|text| common::scenario(text)).collect()
}

/// How `{:#?}` begins each variant of the enums whose declaration starts with these words.
fn variants(file: &str, declaration: &str) -> Vec<String> {
    let source = read(&path(file));
    let start = format!("\n{declaration}");
    let bodies = source.split(&start).skip(1).filter_map(|rest| rest.split("\n}").next());
    let lines = bodies.flat_map(|body| body.lines().skip(1)).map(str::trim);
    lines
        .filter(|line| line.starts_with(char::is_uppercase))
        .filter_map(|line| Some(format!(" {}", &line[..=line.find(['(', '{', ','])?])))
        .collect()
}

/// How `{:#?}` shows that an optional field is present, such as the `via` of a call.
fn clauses(file: &str) -> Vec<String> {
    let source = read(&path(file));
    let words: Vec<&str> = source.split_whitespace().collect();
    let clause = |pair: &[&str]| match (pair[0].strip_suffix(':')?, pair[1]) {
        (field, "bool" | "bool,") => Some(format!(" {field}: true")),
        (field, kind) => kind.starts_with("Option<").then(|| format!(" {field}: Some(")),
    };
    words.windows(2).filter_map(clause).collect()
}

#[track_caller]
fn assert_shown(constructs: impl IntoIterator<Item = String>, examples: &str) {
    let (shown, missing): (Vec<_>, Vec<_>) =
        constructs.into_iter().partition(|construct| examples.contains(construct));
    assert!(!shown.is_empty() && missing.is_empty(), "no example has {missing:?}");
}

#[test]
fn every_block_step_and_promise_has_an_example() {
    let tree = |scenario: &Scenario| {
        let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
        language::text::parse(&lines, &[]).0
    };
    let trees = format!("{:#?}", parsed(DESIGNS).iter().map(tree).collect::<Vec<_>>());

    assert_shown(variants("src/designs/language/text/tree.rs", "pub enum "), &trees);
    assert_shown(clauses("src/designs/language/text/tree.rs"), &trees);
    assert_shown(variants("src/designs/language/quantity.rs", "pub enum Delay "), &trees);
}

#[test]
fn every_statement_and_fault_of_designs_has_an_example() {
    let text = examples(DESIGNS).concat();
    let keywords = STATEMENTS.iter().filter_map(|spec| spec.example.split_whitespace().next());
    assert_shown(keywords.map(|word| format!("\n{word} ")), &text.replace("\n  ", "\n"));

    let actions: Vec<&str> = text.lines().filter(|line| line.starts_with("at ")).collect();
    let inputs = INPUTS.iter().filter_map(|input| input.example.split(' ').next());
    let words = inputs.chain(["stop", "traffic", "isolate"]).map(|word| format!(" {word} "));
    assert_shown(words, &(actions.join(" ") + " "));
}

/// An example shows nothing if its promise is not exercised, or its fault has no effect.
#[test]
fn the_examples_of_designs_pass_a_strict_check() {
    let (status, out, err) = program::printed(&["check", "--strict", "-"], &read(&path(DESIGNS)));
    assert!(status == Some(0) && !out.contains("warning"), "{out}{err}");
}

#[test]
fn every_statement_action_and_condition_of_scenarios_has_an_example() {
    let text = examples(SCENARIOS).concat();
    let refusal = program::refusal(&["check", "-"], "faultline 1\npattern raft\nxxxxxxxx\n");
    let (_, statements) = refusal.split_once("expected one of ").expect(&refusal);
    assert_shown(statements.split(", ").map(|word| format!("\n{word} ")), &text);
    assert_shown(VERBS.iter().chain(&["note"]).map(|verb| format!("s {verb} ")), &text);

    let scenarios = parsed(SCENARIOS);
    let branches = scenarios.iter().flat_map(|scenario| &scenario.branches);
    let runs = scenarios.iter().chain(branches.map(|branch| &branch.scenario));
    let goals: Vec<_> = runs.map(|scenario| scenario.goal).collect();
    assert_shown(
        variants("src/simulator/run/condition.rs", "pub enum Condition "),
        &format!("{goals:#?}"),
    );
}
