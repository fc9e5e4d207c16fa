//! Tests that the modules of the page, the command line and the operations have no import cycles.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The source of each module, by its path. That of the root is empty.
type Sources = BTreeMap<String, String>;

/// The imported modules of each module.
type Graph = BTreeMap<String, BTreeSet<String>>;

/// The sources of all modules of a crate, by path. Folders in `without` are skipped.
fn modules(root: &str, without: &[&str]) -> Sources {
    let mut modules = BTreeMap::new();
    let mut folders = vec![(Path::new(env!("CARGO_MANIFEST_DIR")).join(root), String::new())];
    while let Some((folder, path)) = folders.pop() {
        for entry in fs::read_dir(&folder).expect("a folder") {
            let file = entry.expect("an entry").path();
            let name = file.file_stem().expect("a name").to_string_lossy().into_owned();
            let inner = if path.is_empty() { name.clone() } else { format!("{path}::{name}") };
            if file.is_dir() {
                if !(path.is_empty() && without.contains(&name.as_str())) {
                    folders.push((file, inner));
                }
            } else if file.extension().is_some_and(|it| it == "rs") && name != "tests" {
                let source = fs::read_to_string(&file).expect("a source");
                let own = matches!(name.as_str(), "mod" | "lib" | "main");
                modules.insert(if own { path.clone() } else { inner }, source);
            }
        }
    }
    modules
}

/// A source without comments and without the tests at its end.
fn code(source: &str) -> String {
    let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
    code.lines()
        .map(|line| line.split("//").next().unwrap_or_default())
        .collect::<Vec<_>>()
        .join("\n")
}

/// The paths in a `use` tree.
fn paths(tree: &str, before: &str, into: &mut Vec<String>) {
    let tree = tree.trim();
    let Some((base, group)) = tree.split_once('{') else {
        into.push(format!("{before}{tree}"));
        return;
    };
    let (mut depth, mut start) = (0, 0);
    let group = group.trim_end().strip_suffix('}').unwrap_or(group);
    let before = format!("{before}{base}");
    for (at, letter) in group.char_indices() {
        match letter {
            '{' => depth += 1,
            '}' => depth -= 1,
            ',' if depth == 0 => {
                paths(&group[start..at], &before, into);
                start = at + 1;
            }
            _ => {}
        }
    }
    if !group[start..].trim().is_empty() {
        paths(&group[start..], &before, into);
    }
}

/// The modules of the same crate that a module uses.
fn named(module: &str, source: &str) -> Vec<String> {
    let code = code(source);
    let mut named = Vec::new();
    for (at, _) in code.match_indices("use ") {
        let tree = code[at + 4..].split(';').next().unwrap_or_default();
        if tree.starts_with("crate") || tree.starts_with("super") {
            paths(tree, "", &mut named);
        }
    }
    for (at, _) in code.match_indices("crate::").chain(code.match_indices("super::")) {
        let letters =
            code[at..].chars().take_while(|it| it.is_alphanumeric() || "_:".contains(*it));
        // The paths in a group were found above.
        named.extend(Some(letters.collect::<String>()).filter(|path| !path.ends_with(':')));
    }
    let parents: Vec<&str> = module.split("::").collect();
    let absolute = |path: String| match path.strip_prefix("crate::") {
        Some(rest) => rest.to_string(),
        None => {
            let up = path.matches("super").count().min(parents.len());
            let rest = path.replace("super::", "").replace("super", "");
            [&parents[..parents.len() - up].join("::"), rest.as_str()].join("::")
        }
    };
    named.into_iter().map(absolute).collect()
}

/// The module in which a path ends.
fn module_of(path: &str, modules: &Sources) -> String {
    let mut path = path.trim_matches(':');
    while !path.is_empty() && !modules.contains_key(path) {
        path = parent(path);
    }
    path.into()
}

fn parent(path: &str) -> &str {
    path.rsplit_once("::").map_or("", |(parent, _)| parent)
}

/// What each module names with `crate` or `super`.
fn graph(modules: &Sources) -> Graph {
    let imports = |(module, source): (&String, &String)| {
        let used = named(module, source).into_iter().map(|path| module_of(&path, modules));
        (module.clone(), used.filter(|used| used != module).collect())
    };
    modules.iter().map(imports).collect()
}

/// A stricter graph, in which each module also uses its children. So none may take an item from a module above it.
fn with_children(mut graph: Graph) -> Graph {
    let children: Vec<String> = graph.keys().filter(|module| !module.is_empty()).cloned().collect();
    for child in children {
        graph.entry(parent(&child).into()).or_default().insert(child);
    }
    graph
}

/// The modules that import themselves directly or indirectly.
fn in_circles(graph: &Graph) -> Vec<String> {
    let reaches_itself = |module: &&String| {
        let mut seen = BTreeSet::new();
        let mut next: Vec<&String> = graph[*module].iter().collect();
        while let Some(it) = next.pop() {
            if it == *module {
                return true;
            }
            if seen.insert(it) {
                next.extend(&graph[it]);
            }
        }
        false
    };
    graph.keys().filter(reaches_itself).cloned().collect()
}

#[test]
fn the_core_has_no_circle_of_imports() {
    let graph = graph(&modules("src/page/core", &["tests"]));
    assert!(graph["update"].contains("model") && graph["model"].contains("panes"), "{graph:?}");
    assert_eq!(in_circles(&graph), Vec::<String>::new());
}

#[test]
fn the_page_has_no_circle_of_imports() {
    let graph = graph(&modules("src/page", &["core"]));
    assert!(graph["app"].contains("dom::screen"), "{graph:?}");
    assert_eq!(in_circles(&graph), Vec::<String>::new());
}

#[test]
fn the_command_line_has_no_circle_of_imports() {
    let graph = with_children(graph(&modules("src/cli", &["operations", "open", "site"])));
    assert!(graph["commands::check"].contains("context"), "{graph:?}");
    assert_eq!(in_circles(&graph), Vec::<String>::new());
}

#[test]
fn the_operations_have_no_circle_of_imports() {
    let graph = with_children(graph(&modules("src/cli/operations", &[])));
    assert!(graph["change::judge"].contains("fix"), "{graph:?}");
    assert_eq!(in_circles(&graph), Vec::<String>::new());
}

#[test]
fn the_browser_layer_knows_no_view() {
    let graph = graph(&modules("src/page", &["core"]));
    for (module, imports) in graph.iter().filter(|(module, _)| module.starts_with("dom")) {
        let upwards = imports.iter().filter(|it| !it.starts_with("dom"));
        assert_eq!(upwards.collect::<Vec<_>>(), Vec::<&String>::new(), "{module}");
    }
}

#[test]
fn a_circle_is_found() {
    let set = |of: &[&str]| of.iter().map(|it| it.to_string()).collect();
    let graph = Graph::from([
        ("a".into(), set(&["b"])),
        ("b".into(), set(&["a"])),
        ("c".into(), set(&["a"])),
    ]);
    assert_eq!(in_circles(&graph), ["a", "b"]);
    assert!(named("a::b", "use super::c::{D, e::F};").contains(&"a::c::D".to_string()));
}

#[test]
fn an_item_of_a_parent_closes_a_circle() {
    let circles = |source: &str| {
        let sources = [("", ""), ("a", ""), ("a::b", source), ("a::c", "")];
        let sources = sources.map(|(module, source)| (module.into(), source.into()));
        in_circles(&with_children(graph(&sources.into())))
    };
    assert_eq!(circles("fn f() { super::helper() }"), ["a", "a::b"]);
    assert_eq!(circles("use crate::{Context, a::c};"), ["", "a", "a::b"]);
    assert!(circles("use super::{c, c::Item};").is_empty());
}
