//! A pattern with random legal settings under random faults, in which clients fail too. Each setting is
//! run twice. Under all kinds of fault, with some safeguards off, the run ends without a panic, and
//! its figure can be drawn. With all
//! safeguards on, inside the fault model, nothing is violated or stuck. In neither run does a property overlook a harm.

use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;

use crate::settings::{setting, with_value};
use crate::{Conformance, Failures, clients, diagrams, figures};
use kernel::ids::NodeId;
use pattern::fault::Fault;
use run::Sim;
use run::assessment::{Assessment, PropertyResult};
use scenario::Scenario;
use search::random::{Options, RandomSearch};
use search::shrink::Shrink;
use search::violation::{find_violations, run_until_decided, up_to};

/// A run is judged up to so many records. Some settings have millions.
const RECORDS: u32 = 100_000;
/// A setting that takes this long is in an endless loop.
const ENDLESS: Duration = Duration::from_secs(300);

/// The numbers of the settings that are tried.
fn numbers(suite: &Conformance) -> Range<u64> {
    let usual = 0..suite.seeds(if suite.is_thorough() { 560 } else { 120 });
    suite.settings.clone().unwrap_or(usual)
}

/// What went wrong with a setting, by what makes it a kind of its own.
type Failure = (String, Box<dyn FnOnce() -> String + Send>);

pub(crate) fn random_settings(suite: &Conformance, failures: &mut Failures) {
    let mut kinds: BTreeMap<String, (u64, String)> = BTreeMap::new();
    let mut judged: BTreeMap<&str, [u64; 3]> = BTreeMap::new();
    for_each_setting(suite, |number, outcome| match outcome {
        Ok(results) => {
            for it in results.iter().filter(|it| it.property.limit.is_none()) {
                let [applies, within, holds] = judged.entry(it.property.id).or_default();
                let applicable = it.result != PropertyResult::NotApplicable;
                *applies += u64::from(applicable);
                *within += u64::from(applicable && !it.property.beyond);
                *holds += u64::from(it.result == PropertyResult::Holds && !it.property.beyond);
            }
        }
        Err((kind, report)) => {
            kinds
                .entry(kind)
                .or_insert_with(|| (0, format!("setting {number}: {}", report())))
                .0 += 1;
        }
    });
    for (kind, (count, report)) in kinds {
        failures.add(format!("{kind} in {count} settings, first in {report}"));
    }
    for (id, [applies, within, holds]) in judged {
        // Assumptions that excuse nearly everything, or a subject that never occurs, would hide any bug.
        let is_tested = applies < 200 || within * 4 >= applies && holds * 50 >= applies;
        failures.require(is_tested, || {
            format!(
                "{id} is hardly ever tested: it applies in {applies} settings, is inside the fault \
                 model in {within}, and holds in {holds}"
            )
        });
    }
}

/// Tries all settings of a pattern on two threads, and fails if one of them does not end.
fn for_each_setting(
    suite: &Conformance,
    mut each: impl FnMut(u64, Result<Vec<Assessment>, Failure>),
) {
    let (sender, outcomes) = channel();
    for half in 0..2 {
        let (sender, suite) = (sender.clone(), suite.clone());
        thread::spawn(move || {
            for number in numbers(&suite).filter(|number| number % 2 == half) {
                sender.send((number, attempt(&suite, number))).expect("the check listens");
            }
        });
    }
    drop(sender);
    let mut left: Vec<u64> = numbers(suite).collect();
    loop {
        match outcomes.recv_timeout(ENDLESS) {
            Ok((number, outcome)) => {
                left.retain(|it| *it != number);
                each(number, outcome);
            }
            Err(RecvTimeoutError::Disconnected) if left.is_empty() => return,
            Err(_) => panic!("setting {} does not end", left[0]),
        }
    }
}

/// Runs a setting both ways, and returns the results with all safeguards on.
fn attempt(suite: &Conformance, number: u64) -> Result<Vec<Assessment>, Failure> {
    let entry = suite.entry;
    let base = setting(suite, number);
    let mut unguarded = base.clone();
    for (index, guard) in (entry.safeguards)().iter().enumerate() {
        let mut changed = unguarded.clone();
        let is_off = number % 2 == 1 && (number * 0x9e37) >> (index + 4) & 1 == 1;
        if is_off && changed.set_safeguard(guard.id, false).is_ok() && changed.start().is_ok() {
            unguarded = changed;
        }
    }
    let unguarded = with_faults(unguarded, number, Fault::ALL);
    run(&unguarded)?;
    if let Some(wrong) = diagrams::hidden_move(&unguarded) {
        let report = unguarded.to_string();
        return Err((wrong, Box::new(|| report)));
    }
    if number.is_multiple_of(3) {
        draw(&unguarded)?;
    }
    let scenario = with_faults(base, number, entry.info.tolerates);
    let (results, ended) = run(&scenario)?;
    let is_wrong = |it: &&Assessment| it.result >= PropertyResult::Stuck;
    match results.iter().find(is_wrong).map(|it| it.property.id) {
        Some(id) => {
            let suite = suite.clone();
            Err((format!("{id} is broken"), Box::new(move || smallest(&suite, &ended, id))))
        }
        None => Ok(results),
    }
}

/// Fails if the figure of a run cannot be drawn.
fn draw(scenario: &Scenario) -> Result<(), Failure> {
    let drawn = catch_unwind(AssertUnwindSafe(|| figures::check_run(scenario, Vec::new(), false)));
    drawn.unwrap_or_else(|panic| Err(run::panic::message(panic.as_ref()))).map_err(
        |wrong| -> Failure {
            let report = format!("{wrong}\n{scenario}");
            ("a defect of the figure".into(), Box::new(|| report))
        },
    )
}

fn with_faults(base: Scenario, seed: u64, faults: &[Fault]) -> Scenario {
    let options = Options { faults: faults.to_vec(), ..Options::default() };
    let search = RandomSearch::new(base, 0..0, options).expect("the setting starts");
    if seed % 4 == 3 { search.with_failing_clients() } else { search }.scenario(seed)
}

/// The results at the end of a run, and the scenario up to there. It fails if the run panics, leaves its
/// state diagrams, breaks an invariant, or has a violation whose nodes are not those of its message.
fn run(scenario: &Scenario) -> Result<(Vec<Assessment>, Scenario), Failure> {
    let fail = |kind: String, detail: String| -> Failure {
        let report = format!("{detail}\n{scenario}");
        (kind, Box::new(|| report))
    };
    let ran = catch_unwind(AssertUnwindSafe(|| {
        let mut sim = scenario.start().expect("the setting starts");
        sim.check_only();
        sim.limit(RECORDS);
        let _ = run_until_decided(sim.as_mut(), scenario.until);
        // What the page shows must not panic either.
        sim.frame();
        (sim.assess(), sim)
    }));
    let (results, sim) = ran.map_err(|panic| {
        let message = run::panic::message(panic.as_ref());
        fail(format!("the panic “{}”", message.replace(char::is_numeric, "")), message)
    })?;
    for it in &results {
        let Some(violation) = &it.violation else { continue };
        if it.property.id == "state-diagram" {
            return Err(fail(
                "an undeclared move or a broken invariant".into(),
                violation.message.clone(),
            ));
        }
        if let Some(node) =
            named(&violation.message, sim.as_ref()).find(|it| !violation.nodes.contains(it))
        {
            let kind = format!("a message of {} with a node that is not marked", it.property.id);
            return Err(fail(kind, format!("{}: {}", sim.names().of(node), violation.message)));
        }
    }
    if let Some(harm) = clients::overlooked(sim.as_ref(), &results) {
        return Err(fail(
            "a harm that the properties overlook".into(),
            format!("at {}: {harm}", sim.now()),
        ));
    }
    Ok((results, up_to(scenario, sim.now())))
}

/// The nodes that a message names. Quotations are data, in which a name says nothing about the node.
fn named<'a>(message: &'a str, sim: &'a dyn Sim) -> impl Iterator<Item = NodeId> + 'a {
    let own = message.split('“').map(|it| it.split_once('”').map_or(it, |(_, after)| after));
    let words = own.flat_map(|it| it.split(|c: char| !c.is_alphanumeric() && c != '-'));
    let numbered = words.filter(|word| word.ends_with(char::is_numeric));
    numbered.filter_map(|word| sim.names().find(word))
}

/// The smallest scenario that breaks a property, with as many default parameters as possible.
fn smallest(suite: &Conformance, scenario: &Scenario, id: &'static str) -> String {
    let breaks = |it: &Scenario| find_violations(it, None).into_iter().find(|it| it.property == id);
    let mut small = scenario.clone();
    if let Ok(shrink) = Shrink::new(scenario, id) {
        let mut shrink = shrink.limited_to(400);
        while shrink.next().is_some() {}
        small = Some(shrink.best()).filter(|it| breaks(it).is_some()).unwrap_or(small);
    }
    for param in (scenario.pattern.params)() {
        small = with_value(suite, &small, &param, param.default)
            .filter(|it| breaks(it).is_some())
            .unwrap_or(small);
    }
    format!("{}\n{small}", breaks(&small).map(|it| it.why).unwrap_or_default())
}
