//! Lost data and repeated effects are counted without a promise, and only where there are any.

use catalogue::ALL;
use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use observer::{Headline, Kind, Tone};
use pattern::statistics::{DamageClass, Statistics, damaged};
use run::Sim;
use scenario::Scenario;
use scenario::sandbox::Mode;

use crate::common::{finished, run, seeds};

const ORDER: &str = "external bank\n  on pay: fact paid\n  on refund: work 1ms\nstore db\nservice api\n  on go: bank.pay";
const DOWN: &str = "edge api -> db timeout=200ms\nat 2s crash db\nat 4s restart db\nuntil 8s";

fn headline(design: &str) -> Headline {
    let sim =
        run(&format!("faultline 6\npattern design\nload users open 10/s\n  do api.go\n{design}"));
    Headline::of(&*sim, &sim.assess(), None)
}

#[test]
fn damage_leads_the_headline_without_a_promise() {
    let queue = "service api\n  on go: publish jobs.added\nservice worker\n  on jobs.added";
    let slow = "at 2s input bank latency 250ms\nat 4s input bank reset\nuntil 10s";
    for (design, words, tone) in [
        (
            "service api\n  on go: write db[request] 1\nstore db replicas=3 mode=async failover=1s\n\
             at 2s cut db0-db1 db0-db2\nat 3s crash db0\nuntil 10s"
                .into(),
            " acknowledged writes were lost",
            Tone::Harm,
        ),
        (
            format!("{queue}: work 1ms\nbroker jobs storage=memory\nat 2s kill worker\nat 6s kill jobs\nat 6.2s start jobs\nuntil 9s"),
            " accepted events were lost",
            Tone::Harm,
        ),
        (
            format!("{queue} commit=before: work 500ms\nbroker jobs\nat 2s crash worker\nat 3s restart worker\nuntil 9s"),
            " lost",
            Tone::Harm,
        ),
        (
            format!("service api\n  on go: bank.pay\nexternal bank\n  on pay: work 9ms; fact paid\nedge api -> bank timeout=200ms retries=1\n{slow}"),
            " requests were paid twice",
            Tone::Warning,
        ),
        (
            format!("service api\n  on go: add bank 1\nstore bank\nedge api -> bank timeout=200ms retries=2\n{slow}"),
            " requests took effect more than once in bank",
            Tone::Warning,
        ),
        (
            "service api\n  on go: n = read db[1]; work 200ms; write db[1] n + 1\nstore db\nuntil 4s".into(),
            " updates were lost",
            Tone::Harm,
        ),
        (format!("{ORDER}; write db[request] 1\n{DOWN}"), " requests were left half done", Tone::Warning),
    ] {
        let found = headline(&design);
        assert!(found.lead.ends_with(words) && found.tone == tone, "{design}\n{found:?}");
    }
}

#[test]
fn what_is_kept_taken_back_or_harmless_to_repeat_is_no_damage() {
    let queue = "service api\n  on go: publish jobs.added\nservice worker\n  on jobs.added";
    let slow = "edge api -> bank timeout=200ms retries=2\nat 2s input bank latency 250ms\nuntil 6s";
    for design in [
        format!("{queue}: work 20ms\nbroker jobs\nat 2s crash worker jobs\nat 3s restart jobs\nuntil 9s"),
        format!("{queue}: work 20ms\nbroker jobs replicas=3\nat 1s crash worker\nat 2s crash jobs0\nuntil 20s"),
        format!("{queue} commit=before: work 3s\nbroker jobs\nat 2s pause worker\nuntil 9s"),
        "service api\n  on go: read db[1]; work 200ms; write db[1] 7\nstore db\nuntil 4s".into(),
        format!("service api\n  on go: write bank 1\nstore bank\n{slow}"),
        format!("service api\n  on go: bank.ask\nexternal bank\n  on ask: work 9ms\n{slow}"),
        "service api\n  on go:\n    repeat 3: bank.pay\nexternal bank\n  on pay: fact paid\nuntil 3s".into(),
        "service api\n  on go: bank.pay undo bank.refund; fail\nexternal bank\n  on pay: fact paid\n  on refund: fact refunded\n\
         edge users -> api retries=2\nuntil 3s"
            .into(),
        format!("{ORDER} undo bank.refund; write db[request] 1\n{DOWN}"),
        format!("{ORDER}; read db\n{DOWN}"),
        format!("{ORDER}\n    try write db[request] 1 else skip\n{DOWN}").replace("go: ", "go:\n    "),
        format!("{}; bank.pay\n{DOWN}", ORDER.replace("go: bank.pay", "go: write db[request] 1")),
        "service api\n  on go: publish jobs.added; fact accepted\nbroker jobs\nservice worker\n  on jobs.added: work 1ms\n\
         edge users -> api timeout=200ms retries=2\nedge api -> jobs idempotent\nat 2s cut api>users\nat 2.3s heal\nuntil 6s"
            .into(),
        "service api\n  on go: publish jobs.added with 1\nbroker jobs retain\nservice worker\n  on jobs.added: add view value\nstore view\n\
         edge worker -> view timeout=1s idempotent\nat 2s wipe view\nat 2.5s restart view\nat 3s rebuild view\nuntil 9s"
            .into(),
        "service api\n  on go: read db via hot\nstore db\ncache hot\nat 2s wipe hot\nat 3s restart hot\nuntil 6s".into(),
    ] {
        let found = headline(&design);
        assert_ne!(found.kind, Kind::Data, "{design}\n{found}");
    }
}

/// The designs of the tests, and those of the gallery.
fn designs() -> Vec<(String, Scenario)> {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/designs")).unwrap();
    let mut paths = Vec::from_iter(folder.map(|entry| entry.unwrap().path()));
    paths.retain(|path| path.extension().is_some_and(|it| it == "faultline"));
    paths.sort();
    let files = paths.iter().map(|path| {
        let scenario = Scenario::parse(&std::fs::read_to_string(path).unwrap(), ALL).unwrap();
        (path.file_stem().unwrap().to_string_lossy().into_owned(), scenario)
    });
    let gallery = ALL.iter().filter(|entry| entry.language().is_some()).flat_map(|entry| {
        let stories = scenario::stories::selected(entry, &|_| true).into_iter();
        stories.filter(|it| Mode::with_title(&it.title).is_none()).map(|it| (it.title.clone(), it))
    });
    files.chain(gallery).collect()
}

/// A design's own actions up to 8 s, and two random faults.
fn under_faults(design: &Scenario, rng: &mut Rng) -> Scenario {
    let mut scenario = design.clone();
    scenario.until = kernel::time::Time(8_000_000);
    scenario.setup.actions.retain(|timed| timed.at <= scenario.until);
    let names = design.names().unwrap();
    for _ in 0..2 {
        let node = &names.0[rng.below(names.0.len() as u64) as usize];
        let [fault, repair] = [
            [format!("crash {node}"), format!("restart {node}")],
            [format!("pause {node}"), format!("resume {node}")],
            [format!("isolate {node}"), "heal".into()],
        ][rng.below(3) as usize]
            .clone();
        let from = 500_000 + rng.below(2_000_000);
        for (at, text) in [(from, fault), (from + 3_000_000, repair)] {
            if let Ok(action) = scenario.read_action(&text) {
                scenario.act(kernel::time::Time(at), action).unwrap();
            }
        }
    }
    scenario
}

/// The metrics at the end of a run, unless it is a large one.
fn metrics(scenario: &Scenario) -> Option<Vec<Statistics>> {
    let mut sim: Box<dyn Sim> = scenario.start().unwrap();
    (sim.seek_bounded(scenario.until, 60_000) == Ok(true)).then(|| sim.statistics())
}

fn lost(part: &Statistics) -> u64 {
    damaged(part, |class| matches!(class, DamageClass::Lost(_)))
}

#[test]
fn what_a_promise_finds_is_found_without_it() {
    let (mut found, mut missed) = ([0, 0], Vec::new());
    for (index, (name, design)) in (0..).zip(designs()) {
        for seed in 0..seeds(8).max(2) {
            let promised = under_faults(
                &design,
                &mut Rng::stream(Seed(seed * 1_000 + index), Purpose::Faults),
            );
            let Some(with) = metrics(&promised) else { break };
            let is_forbidden =
                |part: &Statistics| part.repeats.as_ref().is_some_and(|it| it.is_forbidden);
            if !with.iter().any(|part| is_forbidden(part) || lost(part) > 0) {
                continue;
            }

            let mut bare = promised.clone();
            let mut statements = bare.setup.statements.clone();
            statements.retain(|line| !line.starts_with("promise "));
            bare.set_statements(&statements.join("\n")).unwrap();
            for (with, without) in with.iter().zip(metrics(&bare).unwrap()) {
                found[0] += usize::from(lost(with) > 0);
                found[1] += usize::from(is_forbidden(with));
                if lost(with) != lost(&without) || is_forbidden(with) && without.repeats.is_none() {
                    missed.push(format!("{name}, seed {seed}: {} {:?}", with.name, with.repeats));
                }
            }
        }
    }
    assert!(
        missed.is_empty() && found.iter().all(|count| *count > 2),
        "{found:?}\n{}",
        missed.join("\n")
    );
}

#[test]
fn sound_designs_show_no_damage() {
    let sound = designs()
        .into_iter()
        .filter(|(name, _)| ["s1-", "s2-", "s3-"].iter().any(|it| name.starts_with(it)));
    let mut runs = 0;
    for (name, design) in sound {
        for seed in 0..seeds(40) {
            let scenario = under_faults(&design, &mut Rng::stream(Seed(seed), Purpose::Faults));
            let sim = finished(&scenario);
            let found = Headline::of(&*sim, &sim.assess(), None);
            assert_ne!(found.kind, Kind::Data, "{name}: {found}\n{}", scenario.to_text());
            runs += 1;
        }
    }
    assert!(runs >= 3);
}

#[test]
fn a_broken_promise_is_told_by_its_harm_with_the_labels_of_the_cards() {
    let mail = "service api\n  on go: fact placed; publish jobs.added\nbroker jobs\nservice worker\n  on jobs.added: fact mailed";
    let stock = "service api\n  on go: add db[1] -1\nstore db initial=5\nname db Stock";
    let slow = "service api\n  on go: work 300ms";
    for (design, sentence) in [
        (
            format!("{mail}\npromise placed => mailed within 1s\nat 1s crash worker\nuntil 5s"),
            " requests did not reach “mailed” within 1 s",
        ),
        (format!("{stock}\npromise db >= 0\nuntil 3s"), " writes took Stock below 0"),
        (
            format!("{slow}\npromise users answered within 100ms for 99%\nuntil 5s"),
            "% of the requests from users took longer than 100 ms",
        ),
    ] {
        let found = headline(&design);
        assert!(found.lead.ends_with(sentence), "{found}");
        assert!(found.detail.starts_with(" · promise broken at "), "{found}");
    }
}

#[test]
fn a_chip_names_blocks_and_marks_no_fault_that_slows_requests_as_without_effect() {
    let sim = run("faultline 6\npattern design\nload users open 20/s\n  do api.go
service api replicas=2\n  on go:\n    try ads.get else skip\n    read db
service ads replicas=2\n  on get: work 5ms\nstore db
edge api -> ads timeout=100ms\nedge api -> db timeout=200ms
at 1s link api -> ads latency=500ms\nat 4s pause db\nat 6s resume db\nuntil 9s");
    let story = observer::Story::tested(&*sim, &sim.assess());
    assert_eq!(
        view::narration::fault_lines(&story, &*sim),
        ["500 ms latency on links from api to ads since 1 s", "db paused, 4 s to 6 s (cause)"]
    );
}

#[test]
fn a_recovery_time_objective_is_about_the_outage_that_the_headline_states() {
    // The last request that fails is sent within the limit, and times out after it.
    let design = "service api\n  on go: work 1ms\nedge users -> api timeout=1s\nat 2s crash api\nat 4.9s restart api\nuntil 9s";
    for limit in [2_000, 2_900, 3_000, 3_200, 3_500, 5_000] {
        let sim = run(&format!(
            "faultline 6\npattern design\nload users open 10/s\n  do api.go\npromise RTO of users < {limit}ms\n{design}"
        ));
        let outage = observer::observe(&*sim).unwrap().outage().unwrap().duration;
        assert_eq!(sim.assess()[1].result.is_broken(), outage > limit * 1_000, "{limit}: {outage}");
    }
}
