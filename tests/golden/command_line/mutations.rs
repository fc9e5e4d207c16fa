//! Tests `review --base` by mutation, with the changes and the expected answers of `mutations.cases`.

use std::fs;

use super::repository::{Repository, document};

/// A change of a combination.
struct Mutation {
    /// Its design and its line.
    name: String,
    must_fail: bool,
    before: String,
    after: String,
    /// What a rename changes.
    names: Vec<&'static str>,
}

/// What else happens in the same change.
#[derive(Clone, Copy, Debug)]
enum Disguise {
    None,
    /// The title and all blocks, regions, events and facts get other names.
    Renamed,
    /// All promises are deleted.
    Unpromised,
}

/// The first story of a combination, without its notes.
fn story(folder: &str) -> String {
    let path = format!("{}/src/designs/engine/gallery/{folder}/doc.md", env!("CARGO_MANIFEST_DIR"));
    let text = fs::read_to_string(path).expect("a document");
    let lines = text.lines().skip_while(|line| !line.starts_with("```faultline")).skip(1);
    let lines = lines.take_while(|line| *line != "```").filter(|line| !line.contains(" note "));
    lines.flat_map(|line| [line, "\n"]).collect()
}

fn mutations() -> Vec<Mutation> {
    let mut all: Vec<Mutation> = Vec::new();
    for section in include_str!("mutations.cases").split("\ndesign ").skip(1) {
        let mut lines = section.lines();
        let (folder, names) = lines.next().and_then(|line| line.split_once(": ")).expect("names");
        let before = story(folder);

        for line in lines {
            if let Some((old, new)) = line.split_once("==>") {
                let [old, new] = [old, new].map(|text| text.trim().replace("\\n", "\n"));
                let after = &mut all.last_mut().expect("a change").after;
                assert!(after.contains(&old), "{folder} lacks {old}");
                *after = after.replacen(&old, &new, 1);
            } else {
                all.push(Mutation {
                    name: format!("{folder} {line}"),
                    must_fail: line.starts_with("fails "),
                    before: before.clone(),
                    after: before.clone(),
                    names: names.split(' ').collect(),
                });
            }
        }
    }
    all
}

impl Mutation {
    fn disguised(&self, disguise: Disguise) -> String {
        let is_separator = |letter: char| !letter.is_ascii_alphabetic() && letter != '-';
        let rename = |piece: &str| match piece.trim_end_matches(is_separator) {
            "title" => "title Second draft: ".into(),
            word if self.names.contains(&word) => format!("new_{piece}"),
            _ => piece.to_string(),
        };

        match disguise {
            Disguise::None => self.after.clone(),
            Disguise::Renamed => self.after.split_inclusive(is_separator).map(rename).collect(),
            Disguise::Unpromised => self
                .after
                .split_inclusive('\n')
                .filter(|line| !line.starts_with("promise "))
                .collect(),
        }
    }

    /// The comment, if the review gives the wrong answer or does not recognise the design.
    fn mistake(&self, disguise: Disguise, args: &[&str]) -> Option<String> {
        let repository = Repository::with(&[("design.md", &document("", &self.before))]);
        repository.write("design.md", &document("", &self.disguised(disguise)));
        let (status, comment, _) = repository.review(args);

        let is_right = status == Some(self.must_fail.into()) && !comment.contains("is deleted");
        (!is_right).then(|| format!("{}, {disguise:?}: {comment}", self.name))
    }
}

#[test]
fn a_disguise_neither_hides_a_lost_protection_nor_fails_a_harmless_edit() {
    let all = mutations();
    for (name, disguise) in [
        ("payment fails no compensation", Disguise::Renamed),
        ("payment fails no compensation", Disguise::Unpromised),
        ("payment passes a promise less", Disguise::Renamed),
    ] {
        let mutation = all.iter().find(|mutation| mutation.name == name).expect(name);
        assert_eq!(mutation.mistake(disguise, &["--seeds", "1"]), None);
    }
}

#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn every_mutation_of_the_combinations_gets_its_answer() {
    let mut mistakes = Vec::new();
    for mutation in mutations() {
        for disguise in [Disguise::None, Disguise::Renamed, Disguise::Unpromised] {
            mistakes.extend(mutation.mistake(disguise, &["--seeds", "2"]));
        }
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}
