//! Guesses in words: as clauses, as questions, and as the caveat of a whole review.

use kernel::prose::{count, exact_duration, list_at_most};
use language::assumptions::{Answer, Aspect, Aspects};
use language::model::{CallMode, Kind, Model, Operation};
use language::quantity::Span;

use super::case::{Case, Standing};
use super::guess::Guess;
use super::questions::Choice;
use crate::faults::Plan;
use crate::findings::words::LISTED;
use crate::findings::{Basis, Finding};

/// The most guesses that a sentence names.
const NAMED: usize = 3;

/// The assumed aspects that are numbers, as a list: `rates and timeouts`.
pub fn placeholders(assumed: Aspects) -> Option<String> {
    let nouns = [
        (assumed.has(Aspect::Rate) || assumed.has(Aspect::Share), "rates"),
        (assumed.has(Aspect::Times), "service times"),
        (assumed.has(Aspect::Workers), "worker counts"),
        (assumed.has(Aspect::Timeout), "timeouts"),
        (assumed.has(Aspect::Promise), "promises"),
    ];
    let nouns: Vec<&str> =
        nouns.into_iter().filter_map(|(is_assumed, noun)| is_assumed.then_some(noun)).collect();
    (!nouns.is_empty()).then(|| list_at_most(&nouns, LISTED))
}

/// What a reader has to know about all results of a design that assumes these aspects.
pub fn caveat(assumed: Aspects) -> Option<String> {
    (!assumed.is_empty()).then(|| match placeholders(assumed) {
        Some(nouns) => {
            format!("The design has placeholders for {nouns}, so its figures are not those of the real system.")
        }
        None => "The design has guesses, which its text marks as assumed.".into(),
    })
}

/// The caveat of a review. It begins with the blocks for which the import has found no work.
pub fn caveat_of_review(plan: &Plan) -> Option<String> {
    let general = caveat(plan.assumed())?;
    let idle = plan.survey.idle(&plan.design);
    let them = match idle.len() {
        0 => return Some(general),
        1 => "it",
        _ => "them",
    };
    let names = idle.join(", ");
    Some(format!(
        "The import found no regular traffic to {names}, so this review does not cover {them}. {general}"
    ))
}

/// What ends a statement about a design, if that has guesses.
pub fn proviso(plan: &Plan) -> &'static str {
    if plan.model.has_assumptions() { ", if the guesses are right" } else { "" }
}

/// The sentence that names the guesses of a finding.
pub fn reservation(plan: &Plan, standing: &Standing) -> Option<String> {
    let named = standing.guesses.iter().take(NAMED);
    let mut clauses: Vec<String> =
        named.map(|guess| format!("that {}", clause(plan, *guess))).collect();
    let count = standing.guesses.len();
    clauses.extend((count > NAMED).then(|| format!("and {} more", count - NAMED)));

    let guesses = match &clauses[..] {
        [] if standing.is_erratic => {
            return Some(
                "It does not show under every seed and mix of guesses that was tried.".into(),
            );
        }
        [] => return None,
        [only] => format!("the guess {only}"),
        _ if standing.is_joint => format!("some of {count} guesses: {}", clauses.join("; ")),
        _ => format!("{count} guesses: {}", clauses.join("; ")),
    };
    let verb = if standing.basis == Basis::Depends { "Depends on" } else { "Not tested against" };
    Some(format!("{verb} {guesses}."))
}

/// The callers of a guess as the subject of a sentence.
struct Callers {
    names: String,
    /// The ending of a verb.
    s: &'static str,
    does: &'static str,
}

impl Callers {
    fn of(model: &Model, guess: Guess) -> Callers {
        let edges = guess.edges(model);
        let names: Vec<&str> =
            edges.iter().map(|edge| model.block(edge.from).name.as_str()).collect();
        let (s, does) = if names.len() == 1 { ("s", "Does") } else { ("", "Do") };
        match &edges[..] {
            // The name of a load can be a singular or a plural.
            [only] if model.loads.contains(&only.from) => {
                let which =
                    if model.loads.len() > 1 { format!(" ({})", names[0]) } else { String::new() };
                Callers { names: format!("clients{which}"), s: "", does: "Do" }
            }
            _ => Callers { names: list_at_most(&names, LISTED), s, does },
        }
    }
}

fn is_delivery(model: &Model, guess: Guess) -> bool {
    guess.caller.is_some_and(|caller| matches!(model.blocks[caller].kind, Kind::Broker(_)))
}

fn is_entry(model: &Model, guess: Guess) -> bool {
    guess.caller.is_some_and(|caller| {
        model.blocks[caller].keyword == "load" && model.blocks[caller].assumed.has(Aspect::Exists)
    })
}

/// What is guessed: `api fails without db`.
pub fn clause(plan: &Plan, guess: Guess) -> String {
    let model = &plan.model;
    let block = plan.block_name(guess.block);
    let Callers { names, s, .. } = Callers::of(model, guess);
    let edge = || guess.edges(model)[0];
    match guess.aspect {
        Aspect::Exists if guess.caller.is_none() => format!("{block} exists"),
        Aspect::Exists if is_delivery(model, guess) => format!("{block} consumes from {names}"),
        Aspect::Exists if is_entry(model, guess) => format!("users call {block} directly"),
        Aspect::Exists => format!("{names} call{s} {block}"),
        Aspect::Call => match edge().call {
            Some(CallMode::Required) => format!("{names} fail{s} without {block}"),
            Some(CallMode::Optional) => format!("{names} can do without {block}"),
            Some(CallMode::Async) | None => format!("{names} never wait{s} for {block}"),
        },
        Aspect::Timeout => {
            format!("{names} wait{s} up to {} for {block}", exact_duration(edge().policy.timeout))
        }
        Aspect::Retries if edge().policy.retries == 0 => {
            format!("calls from {names} to {block} are not retried")
        }
        Aspect::Retries => format!("calls from {names} to {block} are retried"),
        Aspect::Share => format!("{block} gets the assumed share of the requests"),
        Aspect::Pool => format!("calls from {names} to {block} have the assumed pool"),
        Aspect::Liveness => format!("the liveness probe of {block} makes the assumed calls"),
        Aspect::Kind => match model.blocks[guess.block].keyword {
            "external" => format!("{block} is external"),
            keyword => format!("{block} is a {keyword}"),
        },
        Aspect::Replicas => format!("{block} has {}", count(guess.replicas(plan), "node")),
        Aspect::Failover if guess.fails_over(model) => format!("{block} fails over automatically"),
        Aspect::Failover => format!("{block} has no automatic failover"),
        Aspect::Zones => format!("{block} runs in the assumed zones"),
        Aspect::Times => format!("{block} has the placeholder service times"),
        Aspect::Workers => format!("{block} has the placeholder number of workers"),
        Aspect::Defaults => format!("{block} runs with default settings"),
        Aspect::Rate => format!("requests from {block} come at the placeholder rate"),
        Aspect::Promise => match guess.latency_bound(model) {
            Some(bound) => format!("requests from {block} may take only {}", exact_duration(bound)),
            None => format!("the placeholder promise applies to {block}"),
        },
    }
}

/// `api.redirect`, if only that one of the caller's operations waits for the block.
fn calling_operation(model: &Model, guess: Guess) -> Option<String> {
    let caller = &model.blocks[guess.caller?];
    let calls = |operation: &&Operation| {
        operation.awaited().any(|request| usize::from(model.edge(request.edge).to) == guess.block)
    };
    match caller.operations.iter().filter(calls).collect::<Vec<_>>()[..] {
        [only] if caller.operations.len() > 1 && only.consumer.is_none() => {
            Some(format!("{}.{}", caller.name, only.name))
        }
        _ => None,
    }
}

/// The question about a guess, and its answers.
pub fn question(plan: &Plan, guess: Guess) -> (String, Vec<Choice>) {
    let model = &plan.model;
    let block = plan.block_name(guess.block);
    let Callers { names, does, .. } = Callers::of(model, guess);
    let edge = || guess.edges(model)[0];

    let choice = |label: &str, value: &str| Choice {
        label: label.into(),
        answer: guess.answer(model, value),
    };
    let yes_or_no = |yes, no| vec![choice("Yes", yes), choice("No", no)];
    let guessed_or_tried = |guessed: Option<Span>| {
        let values = [guessed.map_or(Answer::YES.into(), |span| span.to_string())];
        let labelled = |value: String| match value.as_str() {
            Answer::YES => choice("As assumed", &value),
            "none" => choice("No timeout", &value),
            _ => choice(&value, &value),
        };
        values.into_iter().chain(guess.opposites(plan)).map(labelled).collect()
    };

    let confirmation =
        || (format!("Is it true that {}?", clause(plan, guess)), vec![choice("Yes", Answer::YES)]);

    match guess.aspect {
        _ if guess.opposites(plan).is_empty() => confirmation(),
        Aspect::Call => {
            let lenient =
                edge().call.filter(|mode| *mode == CallMode::Async).unwrap_or(CallMode::Optional);
            let mut choices = yes_or_no(CallMode::Required.word(), lenient.word());
            if guess.caller.is_some() && edge().assumed.has(Aspect::Exists) {
                let answer = Guess { aspect: Aspect::Exists, ..guess }.answer(model, "no");
                choices.push(Choice { label: "No such call".into(), answer });
            }
            let subject = calling_operation(model, guess).unwrap_or(names);
            let text = match guess.caller {
                Some(_) => format!("{does} {subject} fail if {block} is down?"),
                None => format!("If {block} is down, do its callers ({subject}) fail?"),
            };
            (text, choices)
        }
        Aspect::Exists => {
            let text = if is_delivery(model, guess) {
                format!("Does {block} consume from {names}?")
            } else if is_entry(model, guess) {
                format!("Do users call {block} directly?")
            } else {
                format!("{does} {names} call {block}?")
            };
            (text, yes_or_no(Answer::YES, "no"))
        }
        Aspect::Timeout => (
            format!("How long {} {names} wait for {block}?", does.to_ascii_lowercase()),
            guessed_or_tried(Some(Span(edge().policy.timeout))),
        ),
        Aspect::Retries => {
            let yes = if edge().policy.retries == 0 {
                choice("Twice", "2")
            } else {
                choice("Yes", Answer::YES)
            };
            (
                format!("{does} {names} retry a failed call to {block}?"),
                vec![yes, choice("No", "0")],
            )
        }
        Aspect::Replicas => {
            let counts = [1, 2, guess.replicas(plan).max(3)].map(|count| count.to_string());
            (
                format!("How many nodes does {block} have?"),
                counts.iter().map(|count| choice(count, count)).collect(),
            )
        }
        Aspect::Failover => {
            (format!("Does {block} fail over automatically?"), yes_or_no("automatic", "manual"))
        }
        Aspect::Promise => (
            format!("How long may a request from {block} take?"),
            guessed_or_tried(guess.latency_bound(model).map(Span)),
        ),
        Aspect::Workers => (
            format!("How many requests does a node of {block} handle at a time?"),
            guessed_or_tried(None),
        ),
        Aspect::Rate => (format!("How many requests come from {block}?"), guessed_or_tried(None)),
        Aspect::Kind
        | Aspect::Zones
        | Aspect::Times
        | Aspect::Defaults
        | Aspect::Liveness
        | Aspect::Share
        | Aspect::Pool => confirmation(),
    }
}

/// What the answer to a question decides. `is_joint` says that it has only done so together with others.
pub fn effect(
    plan: &Plan,
    guess: Guess,
    cases: &[&Case],
    is_joint: bool,
    findings: &[Finding],
) -> String {
    let (basis, depends, depend) = match guess.opposites(plan).is_empty() {
        true => (Basis::Untested, "may depend", "may depend"),
        false if is_joint => (Basis::Depends, "may depend", "may depend"),
        false => (Basis::Depends, "depends", "depend"),
    };
    let is_decided = |finding: &Finding| {
        finding.basis == basis && cases.iter().any(|case| finding.samples.contains(&case.cell))
    };
    let mut decided: Vec<&Finding> =
        findings.iter().filter(|finding| is_decided(finding)).collect();
    kernel::order::by_key(&mut decided, |finding| finding.number as u64);
    let block = plan.block_name(guess.block);

    match &decided[..] {
        [] if cases.iter().any(|case| case.cell.holds()) => {
            format!("If the guess is wrong, a crash of {block} can break a promise.")
        }
        [] if cases
            .iter()
            .any(|case| case.cause.is_some_and(|cause| cause.is_lack_of_replicas())) =>
        {
            format!("It decides whether {block} is a single point of failure.")
        }
        [] if cases.iter().any(|case| case.cause.is_some()) => {
            "It decides whether a fault breaks a promise.".into()
        }
        [] => format!("The expected outage without {block} depends on it."),
        [Finding { number, blocks, .. }]
            if blocks.len() > 1
                || findings.iter().filter(|other| other.number == *number).count() > 1 =>
        {
            let blocks = cases.iter().filter_map(|case| case.cause.and(case.block));
            let names: Vec<&str> = blocks.map(|block| plan.block_name(block)).collect();
            format!("Finding {number} {depends} on it, for {}.", list_at_most(&names, LISTED))
        }
        [Finding { number, .. }] => format!("Finding {number} {depends} on it."),
        _ => {
            let numbers: Vec<String> =
                decided.iter().map(|finding| finding.number.to_string()).collect();
            format!("Findings {} {depend} on it.", list_at_most(&numbers, LISTED))
        }
    }
}
