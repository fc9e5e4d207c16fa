//! Tests the review by mutation: each of the language's protections is removed and weakened in `mutations.cases`.

use std::fs;

use catalogue::ALL;
use operations::change::{self, findings::Design};
use operations::environment::Environment;
use operations::review::{Options, Request, Settings, Stage};
use review::faults::{PROTECTIONS, Protection};
use scenario::Scenario;

use super::repository::{Repository, document};

/// A line of the cases, with its design.
struct Mutation {
    /// The id of a protection, `fails` or `passes`.
    id: String,
    line: String,
    design: String,
    /// The design after each of the line's changes.
    mutants: Vec<String>,
}

fn read(path: &str) -> String {
    fs::read_to_string(path).expect(path)
}

/// The first story of a combination, without its notes.
fn story(folder: &str) -> String {
    let text = read(&format!("src/designs/design/gallery/{folder}/doc.md"));
    let fence = commonmark::fences(&text).into_iter().find(|fence| fence.language() == "faultline");
    let story = fence.expect(folder).text;
    let lines = story.lines().filter(|line| !line.contains(" note "));
    lines.flat_map(|line| [line, "\n"]).collect()
}

fn mutations() -> Vec<Mutation> {
    let mut all = Vec::new();
    for section in read("tests/golden/command_line/mutations.cases").split("\n\n").skip(1) {
        let mut parts = section.split("\n* ");
        let text = parts.next().expect("a design").replace(" | ", "\n  ");
        let design = text
            .strip_prefix("combination ")
            .map_or(format!("faultline 3\npattern design\n{text}\n"), story);

        for line in parts {
            let (id, edits) = line.split_once(": ").expect(line);
            let mut mutants = Vec::new();
            for edit in edits.split("&&") {
                let texts: Vec<String> =
                    edit.split("==>").map(|text| text.trim().replace("\\n", "\n")).collect();
                mutants.resize(texts.len() - 1, design.clone());
                for (mutant, new) in mutants.iter_mut().zip(&texts[1..]) {
                    assert!(mutant.contains(&texts[0]), "{line}");
                    *mutant = mutant.replacen(&texts[0], new, 1);
                }
            }
            all.push(Mutation {
                id: id.into(),
                line: line.into(),
                design: design.clone(),
                mutants,
            });
        }
    }
    all
}

/// The design with other names for all its blocks.
fn renamed(design: &str) -> String {
    let blocks = Scenario::parse(design, ALL).expect(design).architecture().expect(design).blocks;
    let is_separator = |letter: char| !letter.is_ascii_alphabetic() && letter != '-';
    let rename = |piece: &str| {
        let is_block =
            blocks.iter().any(|block| block.name == piece.trim_end_matches(is_separator));
        if is_block { format!("new_{piece}") } else { piece.into() }
    };
    design.split_inclusive(is_separator).map(rename).collect()
}

fn options() -> Options {
    Options { seeds: Some(0..2), outage: None }
}

/// The faults under which a change fails its review. An empty name stands for the scenario as written.
fn regressions(before: &str, after: &str) -> Vec<String> {
    let designs = change::verdicts([before, after], &options(), &Environment::quiet(ALL, 2));
    let Design { errors, faults, promises, .. } = &designs[0];
    assert!(errors.is_empty(), "{after}");

    let faults = faults.iter().filter(|change| change.regression);
    let written = promises
        .iter()
        .filter(|promise| promise.regression && promise.trend == change::Trend::Broke);
    faults
        .map(|change| change.fault.clone().unwrap_or_default())
        .chain(written.map(|_| String::new()))
        .collect()
}

/// The faults that the findings of a design name, each with its promise.
fn findings(design: &str) -> Vec<(String, usize)> {
    let scenario = &Scenario::parse(design, ALL).expect(design);
    let settings =
        Settings { options: options(), last_stage: Stage::Faults, ..Settings::default() };
    let report =
        operations::review::run(&Request { scenario, settings }, &Environment::quiet(ALL, 2));
    let Ok(operations::review::Report { table, findings }) = report else { panic!("{design}") };

    let cells =
        findings.list.iter().flat_map(|finding| finding.others.iter().chain([&finding.cell]));
    let broken = cells.flat_map(|cell| table.broken_by(cell.experiment));
    broken
        .filter_map(|cell| {
            Some((table.plan.describe(table.faults(cell.experiment)), cell.property?))
        })
        .collect()
}

impl Mutation {
    fn protection(&self) -> Option<&Protection> {
        PROTECTIONS.iter().find(|protection| protection.id == self.id)
    }

    fn mistakes(&self) -> Vec<String> {
        let known = self.protection().map(|protection| (protection, findings(&self.design)));
        let mut mistakes = Vec::new();
        for (number, mutant) in (1..).zip(&self.mutants) {
            let faults = regressions(&self.design, &renamed(mutant));
            let mut expect = |is_right: bool, mistake: &str| {
                mistakes.extend(
                    (!is_right).then(|| format!("{}, change {number}: {mistake}", self.line)),
                );
            };
            expect(
                faults.is_empty() == (self.id == "passes"),
                &format!("it fails under {faults:?}"),
            );

            let Some((protection, known)) = &known else { continue };
            let needs_fault = !faults.contains(&String::new());
            expect(
                needs_fault == protection.fault.is_some(),
                "the table disagrees on the need for a fault",
            );
            expect(
                findings(mutant).iter().any(|finding| !known.contains(finding)),
                "no new finding",
            );
            if number == 1 {
                let faults = regressions(mutant, &self.design);
                expect(faults.is_empty(), &format!("undoing it fails under {faults:?}"));
            }
        }
        mistakes
    }
}

fn assert_answers(is_selected: impl Fn(&str) -> bool) {
    let selected = mutations().into_iter().filter(|mutation| is_selected(&mutation.id));
    let mistakes: Vec<String> = selected.flat_map(|mutation| mutation.mistakes()).collect();
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
fn every_protection_has_a_design_that_needs_it() {
    let all = mutations();
    for Protection { id, keys, .. } in PROTECTIONS {
        let own = all.iter().find(|mutation| mutation.id == *id);
        let own = own.unwrap_or_else(|| panic!("add a design that needs {id} to mutations.cases"));
        assert!(
            keys.is_empty() || keys.iter().any(|key| own.line[id.len()..].contains(key)),
            "{id} is not changed"
        );
        let has_amount = own.line.contains(|letter: char| letter.is_ascii_digit());
        assert!(own.mutants.len() > usize::from(has_amount), "{id} is not weakened");
    }
    for mutation in &all {
        assert!(
            mutation.protection().is_some() || ["fails", "passes"].contains(&&*mutation.id),
            "{}",
            mutation.id
        );
        mutation.mutants.iter().for_each(|text| _ = Scenario::parse(text, ALL).expect(text));
    }
}

#[test]
fn a_sample_of_the_mutations_gets_its_answers() {
    assert_answers(|id| ["zones", "fencing", "drain", "acks"].contains(&id));
}

#[test]
fn a_disguise_neither_hides_a_lost_protection_nor_fails_a_harmless_edit() {
    let all = mutations();
    let Mutation { design, mutants, .. } =
        all.iter().find(|mutation| mutation.id == "undo").expect("a case");
    let repository = Repository::with(&[("design.md", &document("", design))]);
    for (text, status) in [(design, 0), (&mutants[0], 1)] {
        let disguised = renamed(text).replace("promise ", "# ") + "title Second draft\n";
        repository.write("design.md", &document("", &disguised));
        let (found, comment, _) = repository.review(&["--seeds", "1"]);
        assert!(found == Some(status) && !comment.contains("is deleted"), "{comment}");
    }
}

/// `PROTECTIONS=drain,acks` selects some.
#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn every_mutation_gets_its_answer() {
    let selection = std::env::var("PROTECTIONS").ok();
    assert_answers(|id| selection.as_ref().is_none_or(|ids| ids.split(',').any(|own| own == id)));
}

fn failures_of_gate(before: &str, after: &str) -> usize {
    let texts = [before, after].map(|design| format!("faultline 4\npattern design\n{design}\n"));
    let designs = change::verdicts([&texts[0], &texts[1]], &options(), &Environment::quiet(ALL, 2));
    assert!(designs.iter().all(|design| design.errors.is_empty()));
    designs.iter().map(|design| design.regressions()).sum()
}

#[test]
fn a_first_timeout_passes_although_a_slow_dependency_now_fails_requests() {
    let design =
        "load hikers open 20/s\n  do maps.show\nservice maps replicas=2\n  on show: tiles.fetch
external tiles latency=30ms\npromise 99% of hikers succeed";
    assert_eq!(failures_of_gate(design, &format!("{design}\nedge maps -> tiles timeout=1s")), 0);
}

#[test]
fn a_database_that_loses_its_volume_fails_without_any_promise() {
    let design = "load users open 5/s\n  do api.save\nservice api\n  on save: write db\nstore db";
    assert_eq!(failures_of_gate(design, &format!("{design} storage=ephemeral")), 1);
}
