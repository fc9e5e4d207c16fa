//! Tests with examples as people write them, with damaged ones, and with a trace whose system is known.

mod arrows;
mod assumptions;
mod bursts;
mod completion;
mod compose;
mod compose_traffic;
mod files;
mod grants;
mod guarantees;
mod kubernetes;
mod merge;
mod mermaid;
mod mesh;
mod operators;
mod otlp;
mod previous;
mod repository;
mod roles;
mod secrets;
mod sequences;
mod spans;
mod specifications;
mod standbys;
mod stated;
mod traces;
mod yaml;

use std::fs;
use std::path::{Path, PathBuf};

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use scenario::Scenario;

use crate::{File, Options, Report, import, import_files};

/// The examples, by name.
fn examples() -> Vec<(PathBuf, String)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/examples");
    let files = fs::read_dir(folder).expect("there are examples");
    let mut files: Vec<PathBuf> = files.map(|file| file.expect("a file").path()).collect();
    files.retain(|path| path.extension().is_some_and(|it| it != "faultline"));
    files.sort();
    files.into_iter().map(|path| (path.clone(), fs::read_to_string(&path).expect("text"))).collect()
}

/// Imports files without names, which refer to no others.
fn imported(texts: &[&str], options: &Options) -> Result<Report, String> {
    import_files(&Vec::from_iter(texts.iter().map(|text| File::new("", *text))), options, &|_| None)
}

/// Reads a scenario that was written here, which must be in its canonical form.
fn parsed(text: &str) -> Scenario {
    let scenario = Scenario::parse(text, catalogue::ALL);
    let scenario = scenario.unwrap_or_else(|error| panic!("{error}\n{text}"));
    assert_eq!(scenario.to_text(), text);
    scenario
}

/// The status and the name of each property of a scenario at its end.
fn statuses(scenario: &Scenario) -> Vec<String> {
    let mut run = scenario.start().expect("it starts");
    run.seek(scenario.until).expect("it ends");
    run.properties().into_iter().map(|it| format!("{:?} {}", it.status, it.name)).collect()
}

#[track_caller]
fn assert_holds(text: &str) {
    let statuses = statuses(&parsed(text));
    assert!(statuses.iter().all(|status| status.starts_with("Holds")), "{statuses:?}\n{text}");
}

/// The properties of a scenario that are violated or stuck at its end.
fn broken(text: &str) -> Vec<String> {
    let scenario = Scenario::parse(text, catalogue::ALL);
    let mut statuses = statuses(&scenario.unwrap_or_else(|error| panic!("{error}\n{text}")));
    statuses.retain(|status| status.starts_with("Violated") || status.starts_with("Stuck"));
    statuses
}

/// The import of a text, whose design must keep its promises while nothing fails.
#[track_caller]
fn sound(text: &str, options: &Options) -> Report {
    let report = imported(&[text], options).unwrap_or_else(|error| panic!("{error}\n{text}"));
    assert_eq!(broken(&report.scenario), [""; 0], "{}", report.scenario);
    report
}

/// The [`sound`] import of a text without options, which must have some [phrases](assert_phrases).
#[track_caller]
fn gives(text: &str, phrases: &[&str]) -> Report {
    let report = sound(text, &Options::default());
    assert_phrases(&report, phrases);
    report
}

#[track_caller]
fn flowchart_gives(lines: &str, phrases: &[&str]) -> Report {
    gives(&format!("flowchart LR\n{lines}"), phrases)
}

#[track_caller]
fn services_give(services: &str, phrases: &[&str]) {
    gives(&format!("services:\n{services}"), phrases);
}

/// Whether a design keeps its promises while a node is down.
fn survives(report: &Report, node: &str) -> bool {
    broken(&format!("{}at 1s crash {node}\n", report.scenario)).is_empty()
}

/// A design without its lists of guesses and origins, whose words are also the keys of settings.
fn unmarked(scenario: &str) -> String {
    let is_kept = |word: &&str| !word.starts_with("assumed=") && !word.starts_with("confirmed=");
    scenario
        .lines()
        .filter_map(|line| line.split("; from: ").next()?.split("  # from: ").next())
        .map(|line| Vec::from_iter(line.split(' ').filter(is_kept)).join(" ") + "\n")
        .collect()
}

/// A design in one line, without comments.
fn code(scenario: &str) -> String {
    let lines = scenario.lines().filter_map(|line| line.split('#').next());
    Vec::from_iter(lines.flat_map(str::split_whitespace)).join(" ")
}

/// Checks that the remarks and the design have each phrase, except those that begin with `!`.
#[track_caller]
fn assert_phrases(report: &Report, phrases: &[&str]) {
    assert_has(&(report.remarks.join("\n") + "\n" + &unmarked(&report.scenario)), phrases);
}

/// Checks that a text has each phrase, except those that begin with `!`.
#[track_caller]
fn assert_has(text: &str, phrases: &[&str]) {
    for phrase in phrases {
        let has = text.contains(phrase.trim_start_matches('!'));
        assert!(has != phrase.starts_with('!'), "{phrase}\n{text}");
    }
}

/// Beside each example lies what it becomes: remarks as comments, then the scenario.
/// `UPDATE_GOLDEN=1` writes these files.
#[test]
fn examples_become_designs_that_keep_their_promise() {
    for (path, text) in examples() {
        let imported = import(&text).unwrap_or_else(|error| panic!("{path:?}: {error}"));
        let remarks: String = imported.remarks.iter().map(|it| format!("# {it}\n")).collect();
        let found = remarks + &imported.scenario;
        let golden = path.with_added_extension("faultline");
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&golden, &found).expect("it can be written");
        }
        assert_eq!(found, fs::read_to_string(&golden).unwrap_or_default(), "{golden:?}");
        assert_holds(&imported.scenario);
    }
}

/// Parts of the examples are removed, repeated, exchanged and mixed at random. Whatever can still be read gives a
/// design without an error.
#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn damaged_examples_are_refused_in_a_sentence_or_give_designs() {
    let examples = examples();
    let mut rng = Rng::stream(Seed(11), Purpose::Faults);
    let mut pick = |count: usize| rng.below(count.max(1) as u64) as usize;
    let (mut read, mut refused) = (0, 0);
    for round in 0..3_000 {
        let (path, text) = &examples[round % examples.len()];
        let mut pieces: Vec<&str> = text
            .split_inclusive([' ', '\n', '"', ':', '-', '>', ']', '[', '(', '{', ','])
            .collect();
        for _ in 0..=pick(6) {
            let (place, other) = (pick(pieces.len()), pick(pieces.len()));
            match pick(6) {
                0 => drop(pieces.remove(place)),
                1 => pieces.insert(place, pieces[other]),
                2 => pieces[place] = pieces[other],
                3 => pieces.swap(place, other),
                4 => {
                    pieces[place] =
                        ["é", "\u{0}", "\\", "*a", "&a ", "\"", "99999999999999999999"][pick(7)]
                }
                _ => pieces.truncate(place.max(20)),
            }
            if pieces.is_empty() {
                break;
            }
        }
        match import(&pieces.concat()) {
            Ok(imported) => {
                parsed(&imported.scenario);
                read += 1;
            }
            Err(sentence) => {
                assert!(!sentence.is_empty() && !sentence.contains('\n'), "{path:?}: {sentence}");
                refused += 1;
            }
        }
    }
    assert!(read > 500 && refused > 200, "{read} read, {refused} refused");
}

#[test]
fn what_cannot_be_read_is_told_in_a_sentence() {
    for (text, words) in [
        ("", "no Mermaid"),
        ("hello: world", "no Mermaid"),
        ("classDiagram\n A <|-- B", "Mermaid's classDiagram is no architecture"),
        (
            "The shop.\n\nflowchart LR\n  Users --> Shop",
            "diagram in line 3 has other text around it",
        ),
        ("This is the\ngraph of the shop:\nUsers --> Shop", "begin it with a line"),
        ("flowchart TD", "no service here"),
        ("flowchart TD\n  db[(Orders)]", "only Orders (store)"),
        ("services:\n  web: [\n", "is not valid YAML"),
        ("{\"resourceSpans\": [{]}", "Line 1 is not valid JSON"),
        ("{\"a\":\n[1,", "cut off in line 2"),
        (&format!("{}{}", "[".repeat(70), "]".repeat(70)), "more than 64 levels"),
        ("{\"a\": 1}", "has no spans"),
        (r#"[{"traceId": "a", "id": "1", "binaryAnnotations": []}]"#, "Zipkin's format v1"),
        (&"[".repeat(100_000), "Line 1 is not valid JSON"),
        (&format!("services:\n  a: {}", "[".repeat(100_000)), "YAML"),
        (&"A-->B\n".repeat(3_000_000), "at most 16 MiB"),
    ] {
        let error = import(text).expect_err(words);
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn aliases_cannot_expand_without_limit() {
    // A text with aliases can stand for far more than it has.
    let mut laughs = "a0: &a0 [x, x]\n".to_string();
    for nth in 1..40 {
        laughs += &format!("a{nth}: &a{nth} [*a{0}, *a{0}]\n", nth - 1);
    }
    let error = import(&format!("{laughs}services:\n  web: *a39\n")).expect_err("it is too large");
    assert!(error.contains("too many values"), "{error}");
}

#[test]
fn replicas_are_reduced_until_all_nodes_fit() {
    let service = |nth| format!("  s{nth}x:\n    deploy:\n      replicas: 30\n");
    let text = format!("services:\n{}", (0..60).map(service).collect::<String>());
    let imported = import(&text).expect("it is a Compose file");
    assert!(imported.remarks.iter().any(|it| it.contains("at most 1000 nodes")), "{imported:?}");
    let nodes = parsed(&imported.scenario).names().expect("it has nodes").0.len();
    assert!((900..=1_000).contains(&nodes), "{nodes}");
}

#[test]
fn times_with_a_decimal_point_are_read() {
    let trace = |duration: &str| {
        let span = format!(
            r#"{{"spanID": "1", "startTime": 1, "duration": {duration}, "tags": [{SERVER}]}}"#
        );
        import(&format!(r#"{{"spans": [{span}]}}"#)).expect("it is a trace").scenario
    };
    const SERVER: &str = r#"{"key": "span.kind", "value": "server"}"#;
    assert!(trace("730000.0").contains("measured=730ms"), "{}", trace("730000.0"));

    let unstarted = import(r#"{"spans": [{"spanID": "1", "startTime": null, "duration": 5}]}"#);
    assert!(unstarted.is_err_and(|sentence| sentence.contains("have no times")));
}
