//! Each cure repairs a design, and the manual has the table.

use std::fs;

use language::edit::{self, Evidence, Problem, Size, Trouble};
use run::Sim;
use run::assessment::PropertyResult::{Holds, Violated};

use super::ADVISER;
use super::table::{Means, Remedy, remedies};
use crate::tests::outcome::run;

const START: &str = "<!-- generated from the table of cures -->\n";
/// The first problem below each heading.
const GROUPS: [(Problem, &str); 5] = [
    (Problem::SingleNode, "Nodes"),
    (Problem::Dependency, "Calls"),
    (Problem::RetryStorm, "Load and contention"),
    (Problem::Backlog, "Events and jobs"),
    (Problem::Repeated, "Data"),
];

fn tables() -> String {
    let name = |remedy: &Remedy| match remedy.means {
        Means::Edits(_) => remedy.name.into(),
        _ => format!("*{}*", remedy.name),
    };
    let mut text = String::new();
    let mut all: Vec<&Remedy> = Vec::new();
    for &(problem, description) in Problem::ALL {
        if let Some((_, heading)) = GROUPS.iter().find(|(first, _)| *first == problem) {
            text += &format!("\n## {heading}\n\n| mechanism | cures, in order |\n|---|---|\n");
        }
        let names: Vec<String> = remedies(problem).iter().map(name).collect();
        text += &format!("| {description} | {} |\n", names.join(", "));
        all.extend(remedies(problem));
    }

    all.sort_by_key(|remedy| remedy.name);
    all.dedup_by_key(|remedy| remedy.words);
    assert!(all.is_sorted_by(|one, next| one.name < next.name), "two cures have the same name");
    text += "\n## By name\n\n| cure | what to do | trade-off | story |\n|---|---|---|---|\n";
    for remedy @ Remedy { words, trade_off, story, .. } in all {
        text += &format!("| {} | {words} | {trade_off} | `{story}` |\n", name(remedy));
    }
    text.replace("{from}", "A")
        .replace("{to}", "B")
        .replace("{noisy}", "L")
        .replace("{external}", "X")
        .replace("{check}", "check")
        .replace("{timeout}", "timeout")
}

#[test]
fn the_manual_has_the_table_of_cures() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/cures.md");
    let written = fs::read_to_string(path).expect("the page is text");
    let (introduction, _) = written.split_once(START).expect("the page has its marker");
    let expected = format!("{introduction}{START}{}", tables());
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        fs::write(path, &expected).expect("the page can be written");
    } else {
        assert!(written == expected, "run this test with UPDATE_GOLDEN=1");
    }
}

/// What is wrong with a paragraph of `examples.txt`: a design below `# Problem block caller operation: cure, cure`. The caller and the
/// operation are optional.
fn mistakes(example: &str, untried: &mut Vec<&str>) -> Vec<String> {
    let (heading, design) = example.split_once('\n').expect("a design");
    let (place, names) = heading.split_once(": ").expect("its cures");
    let word = |index| place.split(' ').nth(index).map(String::from);
    let mut problems = Problem::ALL.iter().map(|(problem, _)| *problem);
    let problem = problems.find(|problem| word(1) == Some(format!("{problem:?}"))).expect(place);
    let block = word(2).expect(place);
    let trouble = Trouble { problem, block, caller: word(3), neighbour: None, operation: word(4) };

    let (faults, lines): (Vec<_>, Vec<_>) =
        design.lines().partition(|line| line.starts_with("at "));
    let broken = run(design);
    if broken.promise() != Violated {
        return vec![format!("{heading}: nothing to cure")];
    }
    let words = faults.iter().flat_map(|fault| fault.split(' '));
    let node = |name: &str| broken.sim.names().find(name);
    let faulty = &Vec::from_iter(words.filter_map(|word| node(word).or(node(&format!("{word}0")))));
    let (failing, healthy) = (&broken.sim.statistics(), &run(&lines.join("\n")).sim.statistics());
    let cures =
        (ADVISER.cures)(&lines, &[trouble], &Evidence { property: 1, faulty, failing, healthy });

    let repairs = |size: &Size| {
        let cured = edit::apply(&lines, &size.edits).expect(heading).join("\n");
        run(&format!("{cured}\n{}", faults.join("\n"))).promise() == Holds
    };
    untried.retain(|name| names.split(", ").all(|tried| tried != *name));
    let works =
        |name| cures.iter().any(|cure| cure.tactic == name && cure.sizes.iter().any(repairs));
    names
        .split(", ")
        .filter(|name| !works(*name))
        .map(|name| format!("{place}: {name} fails"))
        .collect()
}

#[test]
fn each_cure_repairs_a_design() {
    let all = Problem::ALL.iter().flat_map(|(problem, _)| remedies(*problem));
    let edits = all.filter(|remedy| matches!(remedy.means, Means::Edits(_)));
    let mut untried = edits.map(|remedy| remedy.name).collect();

    let examples = fs::read_to_string("tactics/examples.txt").expect("the examples are text");
    let wrong =
        Vec::from_iter(examples.split("\n\n").flat_map(|text| mistakes(text, &mut untried)));
    assert!(wrong.is_empty() && untried.is_empty(), "{wrong:#?}, without an example: {untried:?}");
}
