//! Replays commands whose results the manual documents: `json_shapes.cases` has their exit statuses and the shapes of their JSON.

use serde_json::Value;

use super::repository::Repository;
use crate::common::program::json_rows;

const CASES: &str = include_str!("json_shapes.cases");

/// The paragraphs of the cases that begin with a mark, each as the rest of its first line and its other lines.
fn paragraphs(mark: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    CASES.split("\n\n").filter_map(move |paragraph| paragraph.strip_prefix(mark)?.split_once('\n'))
}

/// The first part of a documented value that today's lacks or has with another type, as a path.
fn lost(documented: &Value, today: &Value) -> Option<String> {
    match (documented, today) {
        (Value::Null, _) => None,
        (Value::Object(documented), Value::Object(today)) => {
            documented.iter().find_map(|(key, old)| {
                let rest =
                    today.get(key).map_or(Some(" is missing".into()), |new| lost(old, new))?;
                Some(format!(".{key}{rest}"))
            })
        }
        (Value::Array(documented), Value::Array(today)) => {
            // How many sentences or names there are is no matter of shape.
            let old = documented.first().filter(|old| old.is_object() || !today.is_empty())?;
            lost_in_all(old, today.iter()).map(|rest| format!("[]{rest}"))
        }
        _ if std::mem::discriminant(documented) == std::mem::discriminant(today) => None,
        _ => Some(format!(" is {today}")),
    }
}

fn lost_in_all<'a>(documented: &Value, today: impl Iterator<Item = &'a Value>) -> Option<String> {
    let losses: Option<Vec<String>> = today.map(|new| lost(documented, new)).collect();
    Some(losses?.into_iter().next().unwrap_or(" is missing".into()))
}

#[test]
fn commands_keep_their_exit_statuses_and_the_shapes_of_their_json() {
    let repository = Repository::with(&Vec::from_iter(paragraphs("file ")));
    for (name, text) in paragraphs("changed ") {
        repository.write(name, text);
    }

    let mut broken = Vec::new();
    for (line, results) in paragraphs("$ ") {
        let (status, output, err) = repository.run(line);
        let (documented_status, documented_rows) = results.split_once('\n').expect(line);
        if status.map(|status| format!("exit {status}")).as_deref() != Some(documented_status) {
            broken.push(format!("{line}: {status:?} instead of {documented_status}. {err}"));
        }

        let rows = json_rows(&output);
        for documented in json_rows(documented_rows) {
            let kind = &documented["type"];
            let loss = lost_in_all(&documented, rows.iter().filter(|row| row["type"] == *kind));
            broken.extend(loss.map(|path| format!("{line}: {kind}{path}")));
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}

#[test]
fn every_command_with_json_is_replayed() {
    let reference = include_str!("../../../docs/reference/cli.md");
    for section in reference.split("\n## ").filter(|section| section.contains("\n      --json ")) {
        let name = section.lines().next();
        assert!(paragraphs("$ ").any(|(line, _)| line.split(' ').next() == name), "{name:?}");
    }
}
