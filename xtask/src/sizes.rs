//! The size of the page's code by crate and by pattern: the sizes of the functions in the binary,
//! by their names.
//!
//! These are bytes of code, without data, before wasm-bindgen and gzip. They are useful to compare
//! crates or patterns, but they are not the download size.

use std::collections::BTreeMap;
use std::fs;

use wasmparser::{KnownCustom, Name, Parser, Payload, TypeRef};

use crate::pattern::FAMILIES;
use crate::sh::{self, Result};

/// Builds the page with names of functions, and prints the table.
pub fn print() -> Result<()> {
    let target = sh::target().join("sizes");
    let mut cargo = sh::cargo();
    cargo.args(["build", "--package", "faultline-page", "--profile", "web"]);
    cargo.args(["--target", "wasm32-unknown-unknown", "--target-dir"]).arg(&target);
    // With these names, generic functions show their type parameters.
    cargo.env("RUSTFLAGS", "-C symbol-mangling-version=v0").env("CARGO_PROFILE_WEB_STRIP", "none");
    sh::run(&mut cargo)?;
    let folder = target.join("wasm32-unknown-unknown/web");
    let unreadable = |error| format!("{}: {error}.", folder.display());
    let files = fs::read_dir(&folder).map_err(unreadable)?.flatten().map(|entry| entry.path());
    let binary = files.into_iter().find(|path| path.extension().is_some_and(|it| it == "wasm"));
    let binary = binary.ok_or_else(|| format!("{} has no binary.", folder.display()))?;
    let bytes = sh::bytes(&binary)?;
    let functions = functions(&bytes).ok_or("The binary cannot be read, or has no names.")?;
    print!("{}", table(&functions, &own_crates()?));
    Ok(())
}

/// The names of the project's own crates, as in the names of functions.
fn own_crates() -> Result<Vec<String>> {
    let tree = sh::answer(sh::cargo().args([
        "tree",
        "--workspace",
        "--depth=0",
        "--prefix=none",
        "--format={lib}",
    ]));
    let tree = tree.ok_or("`cargo tree` failed.")?;
    // The page itself is a program and not a library, so the list lacks it.
    Ok(tree.lines().filter(|line| !line.is_empty()).chain(["web"]).map(str::to_string).collect())
}

/// The functions of a binary: name and size in bytes.
fn functions(binary: &[u8]) -> Option<Vec<(String, usize)>> {
    let (mut imported, mut sizes, mut names) = (0, Vec::new(), BTreeMap::new());
    for payload in Parser::new(0).parse_all(binary) {
        match payload.ok()? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imported += u32::from(matches!(import.ok()?.ty, TypeRef::Func(_)));
                }
            }
            Payload::CodeSectionEntry(body) => sizes.push(body.as_bytes().len()),
            Payload::CustomSection(section) => {
                let KnownCustom::Name(subsections) = section.as_known() else { continue };
                for subsection in subsections {
                    if let Name::Function(map) = subsection.ok()? {
                        names.extend(map.into_iter().flatten().map(|it| (it.index, it.name)));
                    }
                }
            }
            _ => {}
        }
    }
    let name = |index| rustc_demangle::demangle(names.get(&index).unwrap_or(&"")).to_string();
    // Imported functions have the first indices.
    (!names.is_empty()).then(|| (imported..).map(name).zip(sizes).collect())
}

/// The crate of a function, and its pattern. A library's function that was compiled for a type of
/// the project counts for the type's crate; one that was compiled for a pattern counts for the
/// pattern.
fn owner(name: &str, own: &[String]) -> (String, Option<String>) {
    let plain = |c: char| c.is_alphanumeric() || c == '_';
    // A path begins where no name and no `::` precedes it.
    let begins = |at: &usize| !name[..*at].ends_with(|c: char| plain(c) || c == ':');
    let starts = name.char_indices().map(|(at, _)| at).filter(begins);
    let paths: Vec<Vec<&str>> = starts.map(|at| path(&name[at..])).collect();
    let paths: Vec<_> = paths.into_iter().filter(|path| path.len() > 1).collect();
    let of = |path: &&Vec<&str>| own.iter().any(|own| own == path[0]);
    // Something in a module of a family's crate.
    let is_family = |name: &str| FAMILIES.iter().any(|family| name.ends_with(family.folder));
    let inside = |path: &&Vec<&str>| is_family(path[0]) && path.len() > 2;
    let pattern = paths.iter().find(|path| of(path) && inside(path));
    let path = pattern.or_else(|| paths.iter().find(of)).or(paths.first());
    let krate = path.map_or("(others)", |path| path[0]);
    let pattern = pattern.map(|path| path[1].to_string());
    (krate.strip_prefix("faultline_").unwrap_or(krate).to_string(), pattern)
}

/// The path at the beginning of a text: `core::fmt` in `core[1f]::fmt::<u8>`.
fn path(text: &str) -> Vec<&str> {
    let mut path = Vec::new();
    for part in text.split("::") {
        let end = part.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(part.len());
        let (name, rest) = part.split_at(end);
        path.extend(Some(name).filter(|name| !name.is_empty()));
        // The number in brackets distinguishes crates with the same name.
        if !(rest.is_empty() || rest.starts_with('[') && rest.ends_with(']')) {
            break;
        }
    }
    path
}

fn table(functions: &[(String, usize)], own: &[String]) -> String {
    let (mut crates, mut patterns) = (BTreeMap::new(), BTreeMap::new());
    for (name, size) in functions {
        let (krate, pattern) = owner(name, own);
        *crates.entry(krate).or_insert(0) += size;
        if let Some(pattern) = pattern {
            *patterns.entry(pattern).or_insert(0) += size;
        }
    }
    let all: usize = functions.iter().map(|it| it.1).sum();
    let rows = |title: &str, sizes: BTreeMap<String, usize>| {
        let mut sizes: Vec<(String, usize)> = sizes.into_iter().collect();
        sizes.sort_by_key(|(_, size)| std::cmp::Reverse(*size));
        let row = |(name, size): &(String, usize)| {
            format!("{name:<24} {:>9} bytes {:>5.1} %\n", size, *size as f64 * 100.0 / all as f64)
        };
        format!("{title}\n{}\n", sizes.iter().map(row).collect::<String>())
    };
    rows("Code by crate", crates) + &rows("Code by pattern", patterns)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn own() -> Vec<String> {
        ["kernel", "consensus", "faultline_page"].map(String::from).to_vec()
    }

    fn owner_of(name: &str) -> (String, Option<String>) {
        owner(name, &own())
    }

    #[test]
    fn a_function_belongs_to_the_project_s_type_that_it_was_compiled_for() {
        assert_eq!(owner_of("core::fmt::write"), ("core".into(), None));
        assert_eq!(
            owner_of("<alloc::vec::Vec<kernel::time::Time>>::push"),
            ("kernel".into(), None)
        );
        assert_eq!(owner_of("faultline_page[8a1b]::app::start"), ("page".into(), None));
        assert_eq!(owner_of("<u32 as core[2b]::fmt::Debug>::fmt"), ("core".into(), None));
        assert_eq!(owner_of("memcpy"), ("(others)".into(), None));
    }

    #[test]
    fn a_function_compiled_for_a_pattern_belongs_to_the_pattern() {
        let raft = ("consensus".to_string(), Some("raft".to_string()));
        assert_eq!(owner_of("<consensus[1f]::raft::node::Node>::boot"), raft);
        assert_eq!(owner_of("kernel::run::Run::start::<consensus[1f]::raft::Raft>"), raft);
        let shared = ("consensus".to_string(), None);
        assert_eq!(owner_of("consensus[1f]::generic::<consensus[1f]::Client>"), shared);
    }

    #[test]
    fn functions_of_a_binary_have_their_names_and_sizes() {
        // An imported function, then two own functions of 2 and 3 bytes.
        let imports = [2, 7, 1, 1, b'm', 1, b'f', 0, 0];
        let declarations = [3, 3, 2, 0, 0];
        let code = [10, 8, 2, 2, 0, 11, 3, 0, 1, 11];
        let names = [0, 16, 4, b'n', b'a', b'm', b'e', 1, 9, 2, 1, 2, b'a', b'b', 2, 2, b'c', b'd'];
        let binary = [&b"\0asm\x01\0\0\0"[..], &imports, &declarations, &code, &names].concat();
        assert_eq!(functions(&binary), Some(vec![("ab".into(), 2), ("cd".into(), 3)]));
        assert_eq!(functions(b"something else"), None);
    }

    #[test]
    fn the_table_is_in_the_order_of_sizes() {
        let functions = [("kernel::a::b".to_string(), 25), ("consensus::raft::c".to_string(), 75)];
        let printed = table(&functions, &own());
        let (raft, kernel) =
            (printed.find("consensus ").expect("it is in the table"), printed.find("kernel "));
        assert!(raft < kernel.expect("it is in the table"), "{printed}");
        assert!(printed.contains("75 bytes  75.0 %") && printed.contains("\nraft "), "{printed}");
    }
}
