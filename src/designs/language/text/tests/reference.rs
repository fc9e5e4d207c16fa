//! The tables of settings in `docs/reference` are those of the code.
//!
//! `UPDATE_GOLDEN=1 cargo test --lib text::tests::reference` writes them.

use std::fs;

use pattern::editor::SettingKind;

use crate::profiles::{self, Profile};
use crate::text::settings::Spec;
use crate::text::tables;
use crate::text::tree::Kind;
use crate::text::upgrade::changes::{CHANGED_DEFAULTS, ChangedDefault};

const START: &str = "<!-- settings: ";
const END: &str = "<!-- end -->";
const BLOCKS: &str = "load service external balancer store cache broker";

fn row(spec: &Spec) -> String {
    let code = |words: &[&str]| {
        let words = words.iter().filter(|it| !it.is_empty()).map(|it| format!("`{it}`"));
        words.collect::<Vec<_>>().join(", ")
    };
    let about = &spec.about;
    let (default, choices) = match about.kind {
        SettingKind::Flag => ("off".into(), "a flag".into()),
        SettingKind::Choice(words) => (code(&[about.default]), code(words)),
        SettingKind::Number(..) | SettingKind::Text => (code(&[about.default]), String::new()),
    };
    format!(
        "| `{}` | {} | {default} | {choices} | {} |\n",
        about.key,
        code(spec.aliases),
        about.help
    )
}

fn products() -> String {
    let row = |profile: &Profile| {
        format!(
            "| `{}` | {} | {} |\n",
            profile.name,
            profile.keywords().join(", "),
            profile.product
        )
    };
    let rows: String = profiles::all().iter().map(row).collect();
    format!("\n| `like=` | for | product |\n|---|---|---|\n{rows}\n")
}

fn old_defaults() -> String {
    let row = |change: &ChangedDefault| {
        format!(
            "| {} | `{}` | {} |\n",
            change.keyword,
            change.old,
            change.flatters.unwrap_or_default()
        )
    };
    let alike =
        CHANGED_DEFAULTS.chunk_by(|one, next| (one.keyword, one.old) == (next.keyword, next.old));
    let rows: String = alike.map(|changes| row(&changes[0])).collect();
    format!("\n| statement | old default | flatters, by assuming that |\n|---|---|---|\n{rows}\n")
}

/// Whether every kind of block has a setting, with the same default and meaning.
fn is_common(spec: &&Spec) -> bool {
    let mut tables = BLOCKS.split(' ').filter_map(Kind::of).map(tables::of);
    tables.all(|table| table.iter().any(|other| row(other) == row(spec)))
}

fn table(name: &str) -> String {
    let rows: String = match name {
        "products" => return products(),
        "version 2" => return old_defaults(),
        "operation" => tables::OPERATION.iter().map(row).collect(),
        "edge" => tables::EDGE.iter().map(row).collect(),
        "common" => tables::of(Kind::Load).iter().filter(is_common).map(row).collect(),
        _ => {
            let kind = Kind::of(name).unwrap_or_else(|| panic!("no table of {name}"));
            tables::of(kind).iter().filter(|spec| !is_common(spec)).map(row).collect()
        }
    };
    format!("\n| key | other keys | default | choices | meaning |\n|---|---|---|---|---|\n{rows}\n")
}

#[test]
fn the_reference_has_the_tables_of_settings() {
    check_tables("design-language", "products version 2");
    check_tables(
        "design-settings",
        "common load service external operation balancer store cache broker edge",
    );
}

fn check_tables(page: &str, expected_names: &str) {
    let path = format!("{}/../../../docs/reference/{page}.md", env!("CARGO_MANIFEST_DIR"));
    let written = fs::read_to_string(&path).expect("the reference is text");
    let mut parts = written.split(START);
    let (mut expected, mut names) = (parts.next().unwrap_or_default().to_string(), Vec::new());
    for part in parts {
        let (name, rest) = part.split_once(" -->").expect("the marker ends");
        let (_, after) = rest.split_once(END).expect("the table ends");
        expected += &format!("{START}{name} -->\n{}{END}{after}", table(name));
        names.push(name);
    }
    assert_eq!(names.join(" "), expected_names);
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        fs::write(path, &expected).expect("the reference can be written");
    } else {
        assert!(written == expected, "run this test with UPDATE_GOLDEN=1");
    }
}
