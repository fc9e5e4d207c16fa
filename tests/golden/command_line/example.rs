//! The design review in `examples/` passes the checks that it names, and they catch what it says they catch.

use super::repository::{Repository, command, printed};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/design-review");

#[test]
fn the_example_passes_its_checks_and_its_pictures_are_current() {
    let run = |args: &str| {
        printed(command(env!("CARGO_BIN_EXE_faultline"), FOLDER.as_ref()).args(args.split(' ')))
    };
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        run("render README.md");
    }
    for args in ["check README.md --live --strict", "render README.md --check"] {
        let (status, out, err) = run(args);
        assert_eq!(status, Some(0), "{args}: {out}{err}");
    }
}

#[test]
fn the_review_finds_the_double_charge_without_the_idempotency_key() {
    let document = std::fs::read_to_string(format!("{FOLDER}/README.md")).expect("it is there");
    let edge = "edge billing -> payments timeout=500ms retries=2";
    let unkeyed = document.replace(&format!("{edge} idempotent"), edge);
    let repository = Repository::changed("README.md", &document, &unkeyed);
    let (status, comment, err) = repository.review(&[]);
    assert_eq!(status, Some(1), "{comment}{err}");
    assert!(comment.contains("paid at most once") && comment.contains("idempotent"), "{comment}");
}
