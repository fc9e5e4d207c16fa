//! Checks the licences and sources of the dependencies against `deny.toml`.
//!
//! [`check`] takes a second and needs only Cargo, so it runs with every change. [`thorough`] runs
//! cargo-deny, which takes minutes to compile, so only the soak does that.

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::str::SplitWhitespace;

use crate::lock::{self, Package};
use crate::sh::{self, Result};
use crate::tools;

/// Compares the lock file with the rules.
pub fn check() -> Result<()> {
    let read = |file: &str| sh::read(&sh::root().join(file));
    // With all features and targets, because users on other machines get those packages too.
    let args = ["tree", "--workspace", "--all-features", "--target", "all", "--locked"];
    let form = ["--prefix", "none", "--no-dedupe", "--format", "{p}|{l}"];
    let tree = sh::answer(sh::cargo().args(args).args(form)).ok_or("`cargo tree` failed.")?;
    let complaints = complaints(&read("deny.toml")?, &read("Cargo.lock")?, &tree);
    if complaints.is_empty() { Ok(()) } else { Err(complaints.join("\n")) }
}

/// Runs cargo-deny, which is fetched if it is missing.
pub fn thorough() -> Result<()> {
    let program = tools::CARGO_DENY.ensure()?;
    sh::run(sh::command(program).args(["--workspace", "check", "licenses", "sources", "bans"]))
}

/// Fails if a dependency has a known vulnerability.
pub fn advisories() -> Result<()> {
    sh::run(sh::command(tools::CARGO_DENY.ensure()?).args(["--workspace", "check", "advisories"]))
}

/// The violations of the rules in the lock file. Each line of `tree` has a package and its licence.
fn complaints(rules: &str, lock: &str, tree: &str) -> Vec<String> {
    let licences: BTreeMap<(&str, &str), &str> = tree.lines().filter_map(licence).collect();
    let allowed = strings(rules, "licenses", "allow");
    let registries = strings(rules, "sources", "allow-registry");
    let packages = lock::packages(lock);
    let mut complaints = Vec::new();
    for Package { name, version, source } in &packages {
        match licences.get(&(*name, *version)).copied() {
            Some(licence) if satisfied(licence, &allowed) => {}
            // The lock file also has optional dependencies that no feature switches on.
            None if !licences.is_empty() => {}
            Some("") | None => complaints.push(format!("{name} {version} names no licence.")),
            Some(licence) => complaints.push(format!(
                "{name} {version} has the licence {licence}, which deny.toml does not allow."
            )),
        }
        let from = source.map(|it| it.strip_prefix("registry+").unwrap_or(it));
        if let Some(from) = from.filter(|it| !registries.contains(it)) {
            complaints
                .push(format!("{name} {version} is from {from}, which deny.toml does not allow."));
        }
    }
    complaints
}

/// The package, its version and its licence in a line like `serde v1.0.1 (proc-macro)|MIT`.
fn licence(line: &str) -> Option<((&str, &str), &str)> {
    let (package, licence) = line.split_once('|')?;
    let (name, rest) = package.split_once(" v")?;
    Some(((name, rest.split(' ').next()?), licence))
}

/// The strings of a list in a section of TOML.
fn strings<'a>(text: &'a str, section: &str, key: &str) -> Vec<&'a str> {
    let Some((_, section)) = text.split_once(&format!("\n[{section}]")) else { return vec![] };
    let section = section.split("\n[").next().unwrap_or_default();
    let Some((_, list)) = section.split_once(&format!("\n{key} = [")) else { return vec![] };
    list.split(']').next().unwrap_or_default().split('"').skip(1).step_by(2).collect()
}

/// Whether these licences satisfy an SPDX expression. Older packages write `/` for `OR`.
fn satisfied(expression: &str, allowed: &[&str]) -> bool {
    let spaced = expression.replace('/', " OR ").replace('(', " ( ").replace(')', " ) ");
    any(&mut spaced.split_whitespace().peekable(), allowed)
}

type Words<'a> = Peekable<SplitWhitespace<'a>>;

/// Alternatives, up to a closing parenthesis or the end.
fn any(words: &mut Words, allowed: &[&str]) -> bool {
    let mut met = all(words, allowed);
    while words.next_if_eq(&"OR").is_some() {
        met |= all(words, allowed);
    }
    met
}

/// Licences that are joined by `AND`.
fn all(words: &mut Words, allowed: &[&str]) -> bool {
    let mut met = one(words, allowed);
    while words.next_if_eq(&"AND").is_some() {
        met &= one(words, allowed);
    }
    met
}

/// A licence, with its exception if it has one, or an expression in parentheses.
fn one(words: &mut Words, allowed: &[&str]) -> bool {
    let Some(name) = words.next() else { return false };
    if name == "(" {
        let met = any(words, allowed);
        return words.next_if_eq(&")").is_some() && met;
    }
    match words.next_if_eq(&"WITH").and_then(|_| words.next()) {
        Some(exception) => allowed.contains(&format!("{name} WITH {exception}").as_str()),
        None => allowed.contains(&name),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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

    fn reported(packages: &[(&str, &str, &str, &str)]) -> Vec<String> {
        let (lock, tree) = project(packages);
        complaints(RULES, &lock, &tree)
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
        assert_eq!(complaints(RULES, &lock, &project(&[used]).1), [""; 0]);
        assert_eq!(complaints(RULES, &lock, "unreadable").len(), 2);
    }

    #[test]
    fn expressions_of_licences_are_read() {
        let allowed = ["MIT", "Apache-2.0", "Unicode-3.0"];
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
            assert_eq!(satisfied(expression, &allowed), met, "{expression}");
        }
    }

    #[test]
    fn the_lists_of_the_project_are_found() {
        let rules = sh::read(&sh::root().join("deny.toml")).unwrap();
        assert!(strings(&rules, "licenses", "allow").contains(&"MIT"));
        assert_eq!(strings(&rules, "sources", "allow-registry").len(), 1);
    }
}
