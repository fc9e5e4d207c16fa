//! Chains of designs whose mechanisms are known, and the tests of their first steps.

mod audit;
mod following;

use kernel::time::Time;
use scenario::Scenario;

use super::{Explanation, Mechanism, broken, explain, explanation, quick_explanation};

fn parse(design: &str) -> Scenario {
    let text = match design.starts_with("faultline") {
        true => design.into(),
        false => format!("faultline 2\npattern design\n{design}\nseed 1\nuntil 12s"),
    };
    Scenario::parse(&text, catalogue::ALL).unwrap_or_else(|error| panic!("{error}"))
}

/// A design that breaks a promise, with what the chain of the first has to have.
struct Design {
    name: &'static str,
    mechanisms: &'static str,
    words: Vec<&'static str>,
    scenario: Scenario,
}

/// Splits `name | mechanisms | words | words`.
fn heading(line: &str) -> (&str, &str, Vec<&str>) {
    let mut parts = line.split(" | ");
    (parts.next().expect(line), parts.next().expect(line), parts.collect())
}

fn read(text: &'static str) -> Vec<Design> {
    let design = |section: &'static str| {
        let (head, design) = section.split_once('\n').unwrap();
        let (name, mechanisms, words) = heading(head);
        Design { name, mechanisms, words, scenario: parse(design) }
    };
    text.split("\n== ").skip(1).map(design).collect()
}

/// Small designs, each for one mechanism.
fn designs() -> Vec<Design> {
    [include_str!("designs.txt"), include_str!("causes.txt")].into_iter().flat_map(read).collect()
}

/// Whole designs whose mechanisms were written down before they were explained.
fn reviews() -> Vec<Design> {
    read(include_str!("reviews.txt"))
}

fn stories(id: &str) -> Vec<Scenario> {
    let entry = catalogue::ALL.iter().find(|it| it.info.id == id).expect("it is in the catalogue");
    scenario::stories::stories(entry.info.doc, catalogue::ALL).map(Result::unwrap).collect()
}

/// The form that every chain has.
fn assert_form(scenario: &Scenario, explanation: &Explanation) {
    let (steps, architecture) = (&explanation.chain.steps, scenario.architecture().unwrap());
    let Explanation { mechanisms, faults, chain, .. } = explanation;
    assert!((2..=6).contains(&steps.len()) && steps.is_sorted_by_key(|step| step.at), "{chain:#?}");
    assert_eq!(mechanisms.last(), Some(&Mechanism::Violation));
    assert_eq!(mechanisms.contains(&Mechanism::Fault), !faults.is_empty(), "{chain:#?}");
    for step in steps {
        assert!(steps.iter().all(|other| !other.detail.starts_with(&step.text)), "{chain:#?}");
        assert!(step.text.ends_with('.') && !step.text.contains("  "), "{step:?}");
        let edge = step.edge.map(|edge| architecture.edges[edge]);
        assert!(
            step.block < architecture.blocks.len() && edge.is_none_or(|edge| edge.from != edge.to)
        );
    }
}

fn explained(scenario: &Scenario, property: usize) -> Explanation {
    let explanation = explanation(scenario, property).unwrap().expect("it breaks");
    assert_form(scenario, &explanation);
    explanation
}

fn first(scenario: &Scenario) -> Explanation {
    explained(scenario, *broken(scenario).unwrap().first().expect("a promise breaks"))
}

/// What is wrong with a chain that has to have some mechanisms in order, and some words. It must lack those after a `!`.
fn mistake(name: &str, it: &Explanation, mechanisms: &str, words: &[&str]) -> Option<String> {
    let steps = it.chain.steps.iter().map(|it| format!("\n  {} {}", it.text, it.detail));
    let text = format!("because {}{}", it.chain.cause, steps.collect::<String>());
    let mut found = it.mechanisms.iter().map(|it| it.name());
    let has_mechanisms = mechanisms.split(' ').all(|wanted| found.any(|it| it == wanted));
    let fits =
        |words: &&str| text.contains(words.trim_start_matches('!')) != words.starts_with('!');
    let is_right = has_mechanisms && words.iter().all(fits);
    (!is_right).then(|| format!("{name}: {:?} {text}\n", it.mechanisms))
}

#[test]
fn each_incident_has_its_published_mechanism() {
    let mut mistakes = String::new();
    for line in include_str!("incidents.txt").lines() {
        let (id, mechanisms, words) = heading(line);
        let stories = stories(id);
        let it = first(&stories[0]);
        mistakes.extend(mistake(id, &it, mechanisms, &words));
        assert_eq!(
            it.test.map(|it| it.broken[0]),
            Some(None),
            "{id} breaks without its first step"
        );
        assert_eq!(explain(&stories[1], None), Ok(None), "{id} with its fix");
    }
    assert!(mistakes.is_empty(), "{mistakes}");
}

#[test]
fn every_broken_story_has_a_mechanism_between_its_fault_and_its_violation() {
    let designs = catalogue::ALL.iter().filter(|it| it.editor.is_some());
    let mut count = 0;
    for story in designs.flat_map(|it| stories(it.info.id)) {
        for property in broken(&story).unwrap() {
            let it = explained(&story, property);
            let explains = |it: &Mechanism| !matches!(it, Mechanism::Fault | Mechanism::Violation);
            assert!(it.mechanisms.iter().any(explains), "{}: {it:#?}", story.title);
            count += 1;
        }
    }
    assert!(count > 40, "{count}");
}

#[test]
fn other_designs_have_their_mechanisms() {
    let mut mistakes = String::new();
    for Design { name, mechanisms, words, scenario } in designs().into_iter().chain(reviews()) {
        let explanation =
            quick_explanation(&scenario, broken(&scenario).unwrap()[0]).unwrap().unwrap();
        assert_form(&scenario, &explanation);
        mistakes.extend(mistake(name, &explanation, mechanisms, &words));

        // Only a step that the design lacks cannot be taken away.
        assert_eq!(explanation.cause_step.is_none(), name == "missing-step", "{explanation:#?}");
        let Some(cause) = explanation.cause_step else { continue };
        let (step, mechanism) = (&explanation.chain.steps[cause], explanation.mechanisms[cause]);
        let is_tested = mechanism == Mechanism::Fault
            || explanation
                .cause_tests
                .iter()
                .any(|test| (test.mechanism, test.block) == (mechanism, step.block));
        assert!(is_tested, "{name}: {explanation:#?}");
    }
    assert!(mistakes.is_empty(), "{mistakes}");
}

#[test]
fn a_slow_bank_fills_two_pools() {
    let it = first(&stories("design")[0]);
    let texts: Vec<&str> = it.chain.steps.iter().map(|it| it.text.as_str()).collect();
    let expected = [
        "bank responds in 3 s instead of 80 ms.",
        "All 16 workers of pay wait for bank.",
        "All 32 workers of api wait for pay.",
    ];
    assert_eq!((&texts[..3], texts.len()), (&expected[..], 4));
    assert_eq!(it.chain.cause, "calls to bank hold every worker of api");
    assert!(it.chain.steps[1].detail.starts_with("pay → bank waits for the default timeout"));
    assert!(it.chain.steps[3].detail.contains("does not need pay"));
}

const PAIR: &str = "load users open 50/s
  do web.get
service web replicas=2
  on get: work 5ms; send audit.log
external audit
edge users -> web timeout=200ms retries=2
promise 99% of users succeed";

#[test]
fn faults_that_are_needed_together_are_found_among_others() {
    let faults = "at 1s crash audit\nat 2s crash web0\nat 3s slow web1 by 1ms\nat 4s crash web1\nat 9s pause audit";
    let it = first(&parse(&format!("{PAIR}\n{faults}")));
    assert_eq!(it.faults, ["at 2s crash web0", "at 4s crash web1"]);
    assert_eq!(it.test.unwrap().broken, [None; 5]);
    assert!(
        it.chain.steps[0].detail.starts_with("This is one of 2 faults that are needed together.")
    );
}

#[test]
fn a_fault_is_not_blamed_for_what_the_load_does_alone() {
    let design = PAIR.replace("work 5ms", "work 50ms").replace("replicas=2", "workers=1");
    let it = first(&parse(&format!("{design}\nat 100ms crash audit")));
    assert!(it.faults.is_empty() && it.mechanisms.contains(&Mechanism::Overload), "{it:#?}");
    assert!(it.test.unwrap().broken.iter().all(Option::is_some));
    let it = first(&parse(&design));
    assert!(it.test.is_none() && it.chain.steps[0].detail.ends_with("under its load alone."));
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn a_run_with_more_spans_than_are_kept_has_its_chain() {
    let design = "load users open 4000/s
  do web.get
service web workers=64
  on get: read db; read db; read db
store db workers=100
edge users -> web timeout=200ms
promise 99% of users succeed
at 9s input db latency 50ms";
    let it = first(&parse(design));
    assert_eq!(it.chain.steps[1].text, "All 64 workers of web wait for db.");
    assert!((Time(9_000_000)..Time(9_200_000)).contains(&it.chain.steps[1].at), "{it:#?}");
}

#[test]
fn a_cause_is_only_named_if_the_promise_holds_without_it() {
    // The calls of links take most of a worker's time, but the work of gateway alone is too much for two workers.
    let design = "load users open 200/s
  do gateway.get
service gateway workers=2
  on get: work 12ms; write links
store links write=45ms workers=1000
promise p99 of users < 300ms";
    let explanation = first(&parse(design));
    assert_eq!(explanation.chain.cause, "gateway has too few workers for its load");

    let tests =
        explanation.cause_tests.iter().map(|test| (test.change.as_str(), test.broken.is_some()));
    let expected = [
        ("if the work of links takes no time", true),
        ("with practically unlimited workers at gateway", false),
    ];
    assert_eq!(tests.collect::<Vec<_>>(), expected);
    assert!(broken(&parse(&design.replace("45ms", "1us"))).unwrap().contains(&1));
    assert!(broken(&parse(&design.replace("workers=2", "workers=1000"))).unwrap().is_empty());
}

#[test]
fn a_refuted_suspect_stays_out_of_the_headline() {
    // The workers are all busy, but the requests would time out with any number of them.
    let design = "load users open 50/s\n  do web.get\nservice web workers=2\n  on get: work 1ms
edge users -> web timeout=200ms\npromise 50% of users succeed\nat 2s input web latency 1s";
    let Explanation { chain, cause_tests, .. } = explained(&parse(design), 1);
    assert!(cause_tests[0].mechanism == Mechanism::Overload && cause_tests[0].broken.is_some());
    assert_eq!(chain.cause, "each step of work at web takes 1 s");
}

#[test]
fn what_sustains_a_failure_is_told_from_a_queue_that_is_left() {
    let all = designs();
    let is_sustained = |name: &str| {
        let design = all.iter().find(|design| design.name == name).unwrap();
        quick_explanation(&design.scenario, 0).unwrap().unwrap().is_sustained
    };
    assert!(is_sustained("ended-fault") && !is_sustained("queue-left-behind"));
}

#[test]
fn it_says_when_it_does_not_know() {
    // No rule is about amounts that merely differ.
    let design =
        "load users open 5/s\n  do fact held 2; fact sold 1\npromise held = sold within 1s";
    let explanation = first(&parse(design));
    assert_eq!(explanation.chain.cause, "of something that the trace does not show");
    assert_eq!((explanation.mechanisms[0], explanation.cause_step), (Mechanism::Unknown, None));
}

#[test]
fn only_a_broken_promise_of_a_design_is_explained() {
    assert_eq!(explain(&parse(PAIR), None), Ok(None));
    assert_eq!(explain(&parse(PAIR), Some(1)), Ok(None));
    assert_eq!(explain(&parse(PAIR), Some(99)), Ok(None));
    let raft = Scenario::parse("faultline 1\npattern raft", catalogue::ALL).unwrap();
    assert!(explain(&raft, None).unwrap_err().starts_with("Only designs"));
}
