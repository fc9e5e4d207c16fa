//! The changes of a design for a table “What if”: the cures for its broken promise, shorter timeouts, and the removal of each protection.

use kernel::prose;
use kernel::time::Duration;
use language::Toolkit;
use language::edit::{Edit, Effect, Setting, Target};
use language::keys::key_name::*;
use run::entry::Entry;
use scenario::Scenario;
use scenario::sandbox::Mode;
use search::whatif::{Change, ChangeKind, Study, subject};

use crate::restate::{lines, restate};
use crate::{fix, why};

/// The settings that are a protection by being there, each with its term. Others only tune one, or have a default.
const REMOVABLE: [(&str, &str); 19] = [
    (BREAKER, "the circuit breaker"),
    (BULKHEAD, "the bulkhead"),
    (FALLBACK, "the fallback"),
    (SAGA, "the saga"),
    (IDEMPOTENT, "the idempotency key"),
    (IDEMPOTENT_PRODUCERS, "idempotent producers"),
    (FENCING, "fencing"),
    (UNIQUE, "the unique constraint"),
    (RETRIES, "retries"),
    (BUDGET, "the retry budget"),
    (HEDGE, "hedging"),
    (CHECK, "health checks"),
    (EJECT, "outlier ejection"),
    (LIMIT, "the rate limit"),
    (DEADLINE, "deadline propagation"),
    (SINGLE_FLIGHT, "single flight"),
    (STALE_ON_ERROR, "stale-on-error"),
    (TRANSACTION_TIMEOUT, "the transaction timeout"),
    (TIMEOUT, "its own timeout"),
];

/// Later cures are worse answers.
const CURES_MAX: usize = 2;

/// A caller that waits this long for a silent node can make an outage outlast its fault.
const LONG_TIMEOUT: Duration = Duration::secs(5);
/// Each costs a run, or ten if it matters.
const TIMEOUTS_MAX: usize = 4;

/// Begins the study of a pattern or a design.
pub fn study(scenario: &Scenario, patterns: &'static [&'static Entry]) -> Result<Study, String> {
    let subject = subject(scenario);
    let mut study = Study::new(subject.clone(), patterns)?;
    if let Some(toolkit) = Toolkit::of(subject.pattern) {
        // Without a diagnosis there are still the protections.
        study.add(cures(&subject).unwrap_or_default());
        study.add(shorter_timeouts(&subject).unwrap_or_default());
        study.add(removals(&subject, toolkit));
    }
    Ok(study)
}

/// Each cure in its fullest size, since only one is tried.
fn cures(subject: &Scenario) -> Result<Vec<Change>, String> {
    let Some(&property) = why::broken(subject)?.first() else { return Ok(Vec::new()) };
    // A gallery card is about the protections that it has, so there a cure is only one more option.
    let is_card = Mode::with_title(&subject.title).is_some();
    let kind = if is_card { ChangeKind::Mode } else { ChangeKind::Protection };
    let changes = fix::cures(subject, property)?.into_iter().filter_map(|cure| {
        let scenario = restate(subject, &cure.sizes.last()?.edits).ok()?;
        let opening = format!("With the cure “{}”", cure.tactic);
        Some(Change { kind, label: cure.words, opening, scenario })
    });
    Ok(changes.take(CURES_MAX).collect())
}

/// A timeout of 1 s for the calls that wait long for a block that a fault strikes.
fn shorter_timeouts(subject: &Scenario) -> Option<Vec<Change>> {
    let model = language::model_of(subject.pattern, &subject.setup)?;
    let mut sim = subject.start().ok()?;
    sim.seek(subject.setup.actions.last()?.at).ok()?;
    let faults = run::faults::injected::injected(&*sim);
    let struck = faults.iter().flat_map(|fault| fault.struck(&*sim));
    let struck = Vec::from_iter(struck.map(|node| model.node_blocks[node.index()]));

    let long = model.declared_edges().filter(|edge| {
        edge.call.is_some()
            && edge.policy.timeout >= LONG_TIMEOUT
            && struck.contains(&edge.to)
            && !model.loads.contains(&edge.from)
    });
    let changes = long.filter_map(|edge| {
        let [from, to] = [edge.from, edge.to].map(|block| model.block(block).name.clone());
        let before = prose::duration(edge.policy.timeout);
        let [caller, callee] = [edge.from, edge.to].map(|block| model.label(block));
        let opening = format!("If {caller} waits 1 s for {callee} instead of {before}");
        let label = format!("Timeout of 1 s on {caller} → {callee}");
        let setting = Setting { key: TIMEOUT.into(), value: "1s".into() };
        let edit = Edit::new(Effect::Set(Target::Edge { from, to }, setting), String::new());
        let scenario = restate(subject, &[edit]).ok()?;
        Some(Change { kind: ChangeKind::Mode, label, opening, scenario })
    });
    Some(changes.take(TIMEOUTS_MAX).collect())
}

fn removals(subject: &Scenario, toolkit: &Toolkit) -> Vec<Change> {
    let written = (toolkit.written)(&lines(subject));
    let blocks = subject.architecture().map_or(Vec::new(), |design| design.blocks);
    let label = |name: &String| {
        blocks.iter().find(|block| block.name == *name).map_or(name, |block| &block.label).clone()
    };
    let mut changes = Vec::new();
    for (key, term) in REMOVABLE {
        for (target, _) in written.iter().filter(|(_, other)| *other == key) {
            let place = match target {
                Target::Edge { from, to } => format!("{} → {}", label(from), label(to)),
                Target::Block(_, name) => label(name),
                Target::Operation(path) => format!("{}.{}", path.block, path.name),
            };
            let setting = Setting { key: key.into(), value: String::new() };
            let edit = Edit::new(Effect::Set(target.clone(), setting), String::new());
            // Some settings cannot go alone.
            let Ok(scenario) = restate(subject, &[edit]) else { continue };
            let opening = format!("Without {term} on {place}");
            let kind = ChangeKind::Removal;
            changes.push(Change { kind, label: opening.clone(), opening, scenario });
        }
    }
    changes
}

#[cfg(test)]
mod tests {
    use search::whatif::Advice;

    use super::*;

    /// The advice and the design of the offer for a bank that responds after its caller's timeout.
    fn offer(settings: &str) -> (Advice, String) {
        let text = format!(
            "faultline 3\npattern design\nload buyers open 20/s\n  do shop.order\nservice shop
  on order: bank.charge\nexternal bank\n  on charge: work 20ms; fact charged
edge buyers -> shop timeout=2s\nedge shop -> bank timeout=300ms retries=2 {settings}
promise charged at most once\nat 1s input bank latency 400ms\nat 3s input bank reset\nuntil 5s\n"
        );
        let scenario = Scenario::parse(&text, catalogue::ALL).unwrap();
        let mut study = study(&scenario, catalogue::ALL).unwrap();
        while study.try_next() {}
        let table = study.table();
        let offer = table.offer.expect("an offer");
        (offer.advice, table.rows[offer.row].scenario.clone())
    }

    #[test]
    fn the_timeout_that_makes_an_outage_outlast_a_failover_is_offered() {
        let text = "faultline 6\npattern design\nload users open 50/s\n  do api.go
service api workers=8\n  on go: read db\nstore db replicas=3 mode=majority failover=1s
edge users -> api timeout=2s\nat 2s isolate db0\nuntil 5s\n";
        let mut study =
            study(&Scenario::parse(text, catalogue::ALL).unwrap(), catalogue::ALL).unwrap();
        while study.try_next() {}
        let table = study.table();
        let offer = table.offer.as_ref().map(|offer| &table.rows[offer.row].scenario);
        assert!(offer.is_some_and(|text| text.contains("api -> db timeout=")), "{table:#?}");
    }

    #[test]
    fn a_design_is_offered_its_cure_and_then_its_removal() {
        let (advice, cured) = offer("");
        assert!(advice == Advice::Fix && cured.contains("idempotent"), "{advice:?}: {cured}");

        let (advice, exposed) = offer("idempotent");
        assert!(advice == Advice::Without && !exposed.contains("idempotent"), "{exposed}");
    }
}
