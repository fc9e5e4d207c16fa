//! Creates a new pattern: a folder that compiles and runs, a golden run, and three lines that add it to
//! its family, to the catalogue and to the tests of checks.
//!
//! The template is a pattern with the name `skeleton`, which `tests/catalogue/template.rs` compiles
//! and runs. This module replaces the name.

use std::fs;
use std::path::Path;

use crate::sh::{self, Result};

const CODE: &str = include_str!("../templates/pattern/mod.rs");
const OTHER_FILES: [(&str, &str); 7] = [
    ("protocol.rs", include_str!("../templates/pattern/protocol.rs")),
    ("properties.rs", include_str!("../templates/pattern/properties.rs")),
    ("view.rs", include_str!("../templates/pattern/view.rs")),
    ("figure.rs", include_str!("../templates/pattern/figure.rs")),
    ("bugs.rs", include_str!("../templates/pattern/bugs.rs")),
    ("doc.md", include_str!("../templates/pattern/doc.md")),
    ("notes.txt", include_str!("../templates/pattern/notes.txt")),
];
const GOLDEN: &str = include_str!("../templates/pattern/golden.txt");
/// The family of the template.
const FAMILY: &str = "Idempotency and delivery";

/// A family of patterns.
pub struct Family {
    /// Its name in the gallery.
    title: &'static str,
    /// The name of its crate, and of its folder in `src/patterns`.
    pub folder: &'static str,
}

/// The families that have a crate.
pub const FAMILIES: [Family; 7] = [
    Family { title: "Leader election and coordination", folder: "coordination" },
    Family { title: "Consensus", folder: "consensus" },
    Family { title: "Distributed transactions", folder: "transactions" },
    Family { title: "Fault tolerance", folder: "fault_tolerance" },
    Family { title: "Idempotency and delivery", folder: "messaging" },
    Family { title: "Consistency and replication", folder: "consistency" },
    Family { title: "Scalability and discovery", folder: "scalability" },
];

/// The file that lists the patterns.
const CATALOGUE: &str = "src/patterns/catalogue/lib.rs";
/// The test that lists the patterns' types, in the same order.
const TYPES: &str = "tests/catalogue/conformance.rs";

/// Adds a new pattern to the project, and prints the next steps.
pub fn create(id: &str, family: &str) -> Result<()> {
    let folder = write(&sh::root(), id, family)?;
    sh::run(sh::cargo().args(["fmt", "--all"]))?;
    println!(
        "The pattern {id} is in {folder}, and runs. What comes next is in src/patterns/README.md.\n\
         PATTERN={id} cargo test --test catalogue asks it what every pattern is asked."
    );
    Ok(())
}

/// Writes the folder, the golden run and the three lines; returns the folder's path below `root`.
fn write(root: &Path, id: &str, family: &str) -> Result<String> {
    let module = id.replace('-', "_");
    let plain = |it: u8| it.is_ascii_lowercase() || it.is_ascii_digit() || it == b'-';
    let letter = id.starts_with(|it: char| it.is_ascii_lowercase());
    if !letter || !id.bytes().all(plain) || id.ends_with('-') {
        return Err(format!(
            "“{id}” is no id: write small letters with hyphens, like two-phase-commit."
        ));
    }
    let Some(Family { folder: parent, .. }) = FAMILIES.iter().find(|known| known.title == family)
    else {
        let known = FAMILIES.map(|known| known.title).join("\n  ");
        return Err(format!("There is no family “{family}”. These are the families:\n  {known}"));
    };
    if FAMILIES
        .iter()
        .any(|known| root.join("src/patterns").join(known.folder).join(&module).exists())
    {
        return Err(format!("There is a pattern {id} already."));
    }

    let extended = |file: &str, prefix: &str, rest: &str| {
        let path = root.join(file);
        let text = with_line(&sh::read(&path)?, prefix, rest);
        text.map(|text| (path, text)).ok_or(format!("{file} has no list to add the pattern to."))
    };
    let in_family = format!("    {parent}::");
    let lists = [
        extended(&format!("src/patterns/{parent}/lib.rs"), "pub mod ", &format!("{module};"))?,
        extended(CATALOGUE, &in_family, &format!("{module},"))?,
        extended(TYPES, &in_family, &format!("{module}::{},", struct_name(id)))?,
    ];

    let path = format!("src/patterns/{parent}/{module}");
    let folder = root.join(&path);
    let golden = root.join("tests/golden").join(id);
    let code = format!("{CODE}\ncommon::entry!(Skeleton);\n");
    let others = OTHER_FILES.map(|(file, template)| (&folder, file, template));
    let first = [(&folder, "mod.rs", code.as_str()), (&golden, "repeated.txt", GOLDEN)];
    for (folder, file, template) in first.into_iter().chain(others) {
        let written = fs::create_dir_all(folder)
            .and_then(|()| fs::write(folder.join(file), named(template, id, family)));
        written.map_err(sh::error_at(folder))?;
    }
    for (file, text) in lists {
        sh::write(&file, text)?;
    }
    Ok(path)
}

/// The template with another name.
fn named(template: &str, id: &str, family: &str) -> String {
    let title = capitalized(&id.replace('-', " "));
    template
        .replace("name: \"Skeleton\"", &format!("name: \"{title}\""))
        .replace("//! Skeleton:", &format!("//! {title}:"))
        .replace("Skeleton", &struct_name(id))
        .replace("skeleton", id)
        .replace(&format!("\"{FAMILY}\""), &format!("\"{family}\""))
}

fn struct_name(id: &str) -> String {
    id.split('-').map(capitalized).collect()
}

fn capitalized(word: &str) -> String {
    let (first, rest) = word.split_at(word.len().min(1));
    first.to_ascii_uppercase() + rest
}

/// A text with one more line that begins with `prefix`, after the last such line.
fn with_line(text: &str, prefix: &str, rest: &str) -> Option<String> {
    let added = format!("{prefix}{rest}");
    let mut lines: Vec<&str> = text.lines().collect();
    let last = lines.iter().rposition(|line| line.starts_with(prefix))?;
    lines.insert(last + 1, &added);
    Some(lines.join("\n") + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use tempfile::TempDir;

    const MODULES: &str = "src/patterns/fault_tolerance/lib.rs";

    /// A temporary copy of the files that are read.
    fn project() -> TempDir {
        let copy = TempDir::new().unwrap();
        for file in [MODULES, CATALOGUE, TYPES, "src/patterns/consensus/raft/mod.rs"] {
            fs::create_dir_all(copy.path().join(file).parent().unwrap()).unwrap();
            fs::copy(sh::root().join(file), copy.path().join(file)).unwrap();
        }
        copy
    }

    #[test]
    fn a_new_pattern_has_its_name_everywhere_and_its_three_lines() {
        let copy = project();
        let read = |file: &str| sh::read(&copy.path().join(file)).unwrap();
        let folder = write(copy.path(), "gap-filling", "Fault tolerance").unwrap();
        assert_eq!(folder, "src/patterns/fault_tolerance/gap_filling");

        let run = read("tests/golden/gap-filling/repeated.txt");
        let [code, bugs, document] =
            ["mod.rs", "bugs.rs", "doc.md"].map(|file| read(&format!("{folder}/{file}")));
        assert!(code.contains("pub struct GapFilling {") && code.contains("id: \"gap-filling\""));
        assert!(code.contains("name: \"Gap filling\"") && code.contains("\"Fault tolerance\""));
        assert!(code.contains("common::entry!(GapFilling);"));
        assert!(document.contains("\npattern gap-filling every=0ms\n"));
        assert!(run.contains("\npattern gap-filling every=0ms\n"));
        for text in [&code, &bugs, &document, &run] {
            assert!(!text.to_ascii_lowercase().contains("skeleton"), "{text}");
        }

        assert!(read(MODULES).contains("pub mod gap_filling;\n"));
        assert!(read(CATALOGUE).contains("    fault_tolerance::gap_filling,\n    messaging::"));
        assert!(
            read(TYPES).contains("    fault_tolerance::gap_filling::GapFilling,\n    messaging::")
        );
    }

    #[test]
    fn what_cannot_be_a_pattern_is_refused_and_nothing_is_written() {
        let copy = project();
        let refused = |id, family| write(copy.path(), id, family).unwrap_err();
        assert!(refused("Gap", "Fault tolerance").contains("no id"));
        assert!(refused("../x", "Fault tolerance").contains("no id"));
        assert!(refused("gap", "Faults").contains("Fault tolerance"));
        assert!(refused("raft", "Fault tolerance").contains("already"));

        for file in [MODULES, CATALOGUE, TYPES] {
            assert_eq!(sh::read(&copy.path().join(file)), sh::read(&sh::root().join(file)));
        }
        assert!(!copy.path().join("tests/golden").exists());
    }

    #[test]
    fn the_families_are_those_of_the_catalogue() {
        let catalogue = sh::read(&sh::root().join(CATALOGUE)).unwrap();
        for Family { title, folder } in FAMILIES {
            assert!(catalogue.contains(&format!("    \"{title}\",")), "{title}");
            assert!(catalogue.contains(&format!("    {folder}::")), "{folder}");
        }
    }
}
