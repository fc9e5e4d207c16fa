//! The tables of settings in `docs/design-language.md` are those of the code.
//!
//! `UPDATE_GOLDEN=1 cargo test -p faultline-language reference` writes them.

use std::fs;

use pattern::editor::SettingKind;

use crate::text::settings::Spec;
use crate::text::tables;
use crate::text::tree::Kind;

const START: &str = "<!-- settings: ";
const END: &str = "<!-- end -->";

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

fn table(name: &str) -> String {
    let specs = match name {
        "operation" => tables::OPERATION,
        "edge" => tables::EDGE,
        _ => tables::of(Kind::of(name).unwrap_or_else(|| panic!("no table of {name}"))),
    };
    let rows: String = specs.iter().map(row).collect();
    format!("\n| key | other keys | default | choices | meaning |\n|---|---|---|---|---|\n{rows}\n")
}

#[test]
fn the_reference_has_the_tables_of_settings() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/design-language.md");
    let written = fs::read_to_string(path).expect("the reference is text");
    let mut parts = written.split(START);
    let (mut expected, mut names) = (parts.next().unwrap_or_default().to_string(), Vec::new());
    for part in parts {
        let (name, rest) = part.split_once(" -->").expect("the marker ends");
        let (_, after) = rest.split_once(END).expect("the table ends");
        expected += &format!("{START}{name} -->\n{}{END}{after}", table(name));
        names.push(name);
    }
    assert_eq!(names.join(" "), "load service external operation store cache broker edge");
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        fs::write(path, &expected).expect("the reference can be written");
    } else {
        assert!(written == expected, "run this test with UPDATE_GOLDEN=1");
    }
}
