//! `-h` fits a screen, and its examples work as they are printed.

use std::fs;

use super::help::commands;
use super::repository::{Folder, nth_line, printed};
use crate::common::program::{out, start};

const SHOP: &str = "\
faultline 3
pattern design
load users open 5/s
  do api.get
service api workers=1
  on get: work 50ms
edge users -> api timeout=1s
promise 99% of users succeed
until 5s
";

/// The files that the examples of a command read. Those of earlier commands make the others.
fn provide_files(folder: &Folder) {
    let operation =
        |fields| format!("{{:process 0 :type :invoke {fields}}} {{:process 0 :type :ok {fields}}}");
    for (name, text) in [
        ("shop.faultline", SHOP.into()),
        ("design.md", format!("```faultline\n{SHOP}```\n")),
        (
            "pause.faultline",
            SHOP.replace("5/s", "$load") + "at 1s pause api\nat 1s+$pause resume api\n",
        ),
        (
            "compose.yaml",
            "services:\n  api: {build: ., depends_on: [db]}\n  db: {image: postgres}\n".into(),
        ),
        ("history.edn", operation(":f :write :value 1")),
        ("transactions.edn", operation(":f :txn :value [[:append :x 1]]")),
        ("page/index.html", "<head></head>".into()),
        ("page/_headers", String::new()),
    ] {
        folder.write(name, &text);
    }
}

fn check_help(help: &str, folder: &Folder) {
    // The last line of the screen has the next prompt.
    assert!(help.lines().count() < 24, "{help}");
    assert!(help.lines().all(|line| line.chars().count() <= 80), "{help}");

    let examples: Vec<&str> =
        help.lines().filter_map(|line| line.strip_prefix("  faultline ")).collect();
    assert!(!examples.is_empty(), "{help}");
    examples.iter().for_each(|example| run_example(example, folder));
}

fn run_example(example: &str, folder: &Folder) {
    let words = shlex::split(example).unwrap();
    let mut program = folder.program();
    program.args(&words);
    if ["open", "site"].contains(&words[0].as_str()) {
        program.env("FAULTLINE_PAGE", "page");
    }

    if words[0] == "open" {
        let mut server = start(program.args(["--no-browser", "--port", "0"]));
        let address = nth_line(server.stdout.take().unwrap(), 0, server);
        assert!(address.starts_with("http://127.0.0.1:"), "{example}");
        return;
    }

    let (status, _, err) = printed(&mut program);
    assert!(matches!(status, Some(0 | 1)), "{example}: {err}");
    if let Some(file) = words.iter().skip_while(|word| *word != "-o").nth(1) {
        assert!(!fs::read(folder.file(file)).expect(example).is_empty(), "{example}");
    }
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn each_short_help_fits_a_screen_and_its_examples_run() {
    let folder = Folder::with(&[]);
    check_help(&out(&[], ""), &folder);

    provide_files(&folder);
    for (name, _) in commands() {
        check_help(&out(&[&name, "-h"], ""), &folder);
    }
    assert!(folder.read("review.html").contains("<html"));
}
