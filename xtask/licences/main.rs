//! Checks the licences and sources of the dependencies against `deny.toml`, in the project's top folder.
//!
//! It is a program and not a test, because Cargo has to download the packages of all targets to learn their
//! licences, and `cargo test` only fetches those of this machine.

use std::collections::BTreeMap;
use std::error::Error;
use std::process::{Command, ExitCode, Stdio};
use std::{env, fs};

use spdx::{Expression, Licensee, ParseMode};
use toml::de::{DeTable, DeValue};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> ExitCode {
    let complaints = check().unwrap_or_else(|error| vec![error.to_string()]);
    for complaint in &complaints {
        eprintln!("{complaint}");
    }
    if complaints.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn check() -> Result<Vec<String>> {
    let read = |file| fs::read_to_string(file).map_err(|error| format!("{file}: {error}"));
    let policy = Policy::parse(&read("deny.toml")?)?;

    // With all features and targets, because users on other machines get those packages too.
    let tree = Command::new(env::var_os("CARGO").unwrap_or("cargo".into()))
        .args(["tree", "--workspace", "--all-features", "--target", "all", "--locked"])
        .args(["--prefix", "none", "--no-dedupe", "--format", "{p}|{l}"])
        .stderr(Stdio::inherit())
        .output()?;
    if !tree.status.success() {
        return Err("`cargo tree` failed.".into());
    }
    policy.complaints(&read("Cargo.lock")?, &String::from_utf8(tree.stdout)?)
}

/// What `deny.toml` allows.
struct Policy {
    licences: Vec<Licensee>,
    registries: Vec<String>,
}

impl Policy {
    fn parse(text: &str) -> Result<Policy> {
        let rules = DeValue::Table(DeTable::parse(text)?.into_inner());
        let strings = |section: &str, key: &str| {
            let list = rules.get(section).and_then(|table| table.get_ref().get(key));
            let list = list.and_then(|list| list.get_ref().as_array());
            list.map(|list| list.iter().filter_map(|item| item.get_ref().as_str()))
                .ok_or_else(|| format!("deny.toml has no list {key} in [{section}]."))
        };

        let mut licences = Vec::new();
        for name in strings("licenses", "allow")? {
            licences.push(Licensee::parse(name).map_err(|error| error.to_string())?);
        }
        let registries = strings("sources", "allow-registry")?.map(String::from).collect();
        Ok(Policy { licences, registries })
    }

    /// Whether the allowed licences satisfy an SPDX expression. Older packages write `/` for `OR`.
    fn allows(&self, expression: &str) -> bool {
        let mode = ParseMode { allow_imprecise_license_names: false, ..ParseMode::LAX };
        Expression::parse_mode(expression, mode).is_ok_and(|expression| {
            expression.evaluate(|term| self.licences.iter().any(|licence| licence.satisfies(term)))
        })
    }

    /// The violations in a lock file. Each line of `tree` has a package and its licence.
    fn complaints(&self, lock: &str, tree: &str) -> Result<Vec<String>> {
        let licences: BTreeMap<(&str, &str), &str> = tree.lines().filter_map(licence).collect();
        let lock = DeTable::parse(lock)?.into_inner();
        let packages = lock.get("package").and_then(|packages| packages.get_ref().as_array());

        let mut complaints = Vec::new();
        for package in packages.ok_or("Cargo.lock has no packages.")?.iter() {
            let field = |key: &str| package.get_ref().get(key)?.get_ref().as_str();
            let (name, version) =
                field("name").zip(field("version")).ok_or("Cargo.lock has an unnamed package.")?;
            match licences.get(&(name, version)).copied() {
                Some(licence) if self.allows(licence) => {}
                // The lock file also has optional dependencies that no feature switches on.
                None if !licences.is_empty() => {}
                Some("") | None => complaints.push(format!("{name} {version} names no licence.")),
                Some(licence) => complaints.push(format!(
                    "{name} {version} has the licence {licence}, which deny.toml does not allow."
                )),
            }

            // The project's own packages have no source.
            let Some(source) = field("source") else { continue };
            let source = source.strip_prefix("registry+").unwrap_or(source);
            if !self.registries.iter().any(|registry| registry == source) {
                complaints.push(format!(
                    "{name} {version} is from {source}, which deny.toml does not allow."
                ));
            }
        }
        Ok(complaints)
    }
}

/// The package, its version and its licence in a line like `serde v1.0.1 (proc-macro)|MIT`.
fn licence(line: &str) -> Option<((&str, &str), &str)> {
    // Cargo marks a package that closes a cycle of dev-dependencies.
    let (package, licence) = line.trim_end_matches(" (*)").split_once('|')?;
    let (name, rest) = package.split_once(" v")?;
    Some(((name, rest.split(' ').next()?), licence))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mark_of_a_cycle_is_not_part_of_the_licence() {
        assert_eq!(licence("a v1.0.0 (a)|MIT (*)"), Some((("a", "1.0.0"), "MIT")));
    }

    const RULES: &str = "# [licenses]\n[graph]\nall-features = true\n\n[licenses]\n\
        allow = [\"MIT\", \"Zlib\"]\n\n[sources]\nallow-registry = [\"https://one\"]\n";

    /// Makes a lock file and a tree of packages from name, version, source and licence.
    fn project(packages: &[(&str, &str, &str, &str)]) -> (String, String) {
        let (mut lock, mut tree) = (String::new(), String::new());
        for (name, version, source, licence) in packages {
            lock += &format!("[[package]]\nname = \"{name}\"\nversion = \"{version}\"\n");
            if !source.is_empty() {
                lock += &format!("source = \"{source}\"\n");
            }
            tree += &format!("{name} v{version} (proc-macro)|{licence}\n");
        }
        (lock, tree)
    }

    fn complaints(lock: &str, tree: &str) -> Vec<String> {
        Policy::parse(RULES).unwrap().complaints(lock, tree).unwrap()
    }

    fn reported(packages: &[(&str, &str, &str, &str)]) -> Vec<String> {
        let (lock, tree) = project(packages);
        complaints(&lock, &tree)
    }

    const ONE: &str = "registry+https://one";

    #[test]
    fn what_the_lists_allow_passes() {
        let own = ("own", "0.1.0", "", "MIT OR Apache-2.0");
        let twice = [("b", "0.1.9", ONE, "MIT"), ("b", "0.2.1", ONE, "Zlib")];
        assert_eq!(reported(&[twice[0], twice[1], own]), [""; 0]);
    }

    #[test]
    fn other_licences_and_sources_are_reported() {
        let complaint = |package| reported(&[package]).join("; ");
        assert!(
            complaint(("c", "1.0.0", ONE, "GPL-3.0")).starts_with("c 1.0.0 has the licence GPL")
        );
        assert_eq!(complaint(("c", "1.0.0", ONE, "")), "c 1.0.0 names no licence.");
        let git = ("c", "1.0.0", "git+https://one", "MIT");
        assert!(complaint(git).starts_with("c 1.0.0 is from git+https://one, which"));
    }

    #[test]
    fn a_package_that_is_never_compiled_needs_no_licence() {
        let used = ("a", "1.0.0", ONE, "MIT");
        let (lock, _) = project(&[used, ("b", "1.0.0", ONE, "")]);
        assert_eq!(complaints(&lock, &project(&[used]).1), [""; 0]);
        assert_eq!(complaints(&lock, "unreadable").len(), 2);
    }

    #[test]
    fn expressions_of_licences_are_read() {
        let licences = ["MIT", "Apache-2.0", "Unicode-3.0"].map(|id| Licensee::parse(id).unwrap());
        let policy = Policy { licences: licences.into(), registries: Vec::new() };
        for (expression, met) in [
            ("MIT", true),
            ("MIT/Apache-2.0", true),
            ("GPL-3.0 OR MIT", true),
            ("(MIT OR Apache-2.0) AND Unicode-3.0", true),
            ("(MIT OR Apache-2.0) AND BSD-3-Clause", false),
            ("MIT OR GPL-3.0 AND BSD-3-Clause", true),
            ("Apache-2.0 WITH LLVM-exception", false),
            ("Apache-2.0 WITH LLVM-exception OR MIT", true),
            ("", false),
            ("(MIT", false),
        ] {
            assert_eq!(policy.allows(expression), met, "{expression}");
        }
    }

    #[test]
    fn the_lists_of_the_project_are_found() {
        let policy = Policy::parse(include_str!("../../deny.toml")).unwrap();
        assert!(policy.allows("MIT"));
        assert_eq!(policy.registries.len(), 1);
        assert!(Policy::parse("[licenses]\nallow = [\"MIT\"]").is_err());
    }
}
