//! `--output` replaces a file in one step, and never the command's input.

use std::fs::{self, File};
use std::process::Command;

use super::repository::{Folder, printed};
use crate::common::program::{BROKEN, out};

/// A folder with a scenario in `in.faultline`.
fn folder() -> Folder {
    Folder::with(&[("in.faultline", BROKEN)])
}

fn export(folder: &Folder, input: &str, output: &str) -> Command {
    let mut export = folder.program();
    export.args(["export", "--as", "jsonl", input, "--output", output]);
    export
}

/// Exports with the scenario as the standard input, and expects a refusal to overwrite it.
#[track_caller]
fn assert_refused(folder: &Folder, input: &str, output: &str) {
    let scenario = File::open(folder.file("in.faultline")).expect("a file");
    let sentence = format!("{output} is the input of this command: name another output\n");
    let refused = printed(export(folder, input, output).stdin(scenario));
    assert_eq!(refused, (Some(2), String::new(), sentence));
    assert_eq!(folder.read("in.faultline"), BROKEN);
}

fn exported() -> String {
    out(&["export", "-", "--as", "jsonl"], BROKEN)
}

#[test]
fn an_old_file_is_replaced() {
    let folder = folder();
    folder.write("out", "old");
    assert_eq!(printed(&mut export(&folder, "in.faultline", "out")).0, Some(0));
    assert_eq!(folder.read("out"), exported());
}

#[test]
fn the_input_is_refused_under_every_name() {
    let folder = folder();
    fs::create_dir(folder.file("sub")).expect("a folder");
    fs::hard_link(folder.file("in.faultline"), folder.file("hard")).expect("a link");
    for output in ["in.faultline", "./sub/../in.faultline", "hard"] {
        assert_refused(&folder, "in.faultline", output);
    }
    assert_refused(&folder, "-", "in.faultline");
}

#[cfg(unix)]
mod unix {
    use std::os::unix::fs::{PermissionsExt, symlink};

    use super::super::repository::command;
    use super::*;
    use crate::common::program::{PROGRAM, Printed};

    /// Runs a script in which `export_to FILE` exports the scenario.
    fn sh(folder: &Folder, script: &str) -> Printed {
        let function = r#"export_to() { "$0" export --as jsonl in.faultline --output "$1"; }"#;
        let script = format!("{function}; {script}");
        printed(command("sh", folder.path()).args(["-c", &script, PROGRAM]))
    }

    #[test]
    fn the_input_is_refused_behind_a_symbolic_link() {
        let folder = folder();
        symlink("in.faultline", folder.file("soft")).expect("a link");
        assert_refused(&folder, "in.faultline", "soft");
        assert_refused(&folder, "soft", "in.faultline");
    }

    #[test]
    fn symbolic_links_and_permissions_stay() {
        let folder = folder();
        let mode =
            |name| fs::metadata(folder.file(name)).expect("a file").permissions().mode() & 0o777;
        let export =
            || assert_eq!(printed(&mut export(&folder, "in.faultline", "soft")).0, Some(0));
        symlink("real", folder.file("soft")).expect("a link");

        // A new file gets the mode that the umask gives to any other.
        export();
        assert_eq!((folder.read("real"), mode("real")), (exported(), mode("in.faultline")));

        folder.write("real", "old");
        fs::set_permissions(folder.file("real"), fs::Permissions::from_mode(0o640))
            .expect("a mode");
        export();
        assert_eq!((folder.read("real"), mode("real")), (exported(), 0o640));
        assert!(folder.path().join("soft").is_symlink());
    }

    #[test]
    fn the_standard_output_is_written_in_place() {
        let folder = folder();
        let export = || export(&folder, "in.faultline", "/dev/stdout");
        assert_eq!(printed(&mut export()), (Some(0), exported(), String::new()));

        folder.write("log", "first\n");
        let log = File::options().append(true).open(folder.file("log")).expect("a file");
        printed(export().stdout(log));
        assert_eq!(folder.read("log"), format!("first\n{}", exported()));
    }

    #[test]
    #[ignore = "needs sh"]
    fn a_named_pipe_is_written_in_place() {
        let printed = sh(&folder(), "mkfifo pipe; export_to pipe & cat pipe");
        assert_eq!(printed, (Some(0), exported(), String::new()));
    }

    #[test]
    #[ignore = "needs sh"]
    fn a_write_that_fails_halfway_leaves_the_old_file_and_nothing_else() {
        let folder = folder();
        folder.write("out", "old");

        // Files may have one block at most.
        let (status, _, err) = sh(&folder, "trap '' XFSZ; ulimit -f 1; export_to out");
        assert!(status == Some(2) && err.starts_with("out cannot be written: "), "{err}");
        assert_eq!(folder.read("out"), "old");
        assert_eq!(fs::read_dir(folder.path()).expect("a folder").count(), 2);
    }

    #[test]
    #[ignore = "needs sh"]
    fn a_write_that_fails_halfway_leaves_no_partial_backup() {
        let folder = folder();
        let old = "%% A remark\n".repeat(1_000);
        folder.write("out.mmd", &old);
        let replace = "chmod 600 out.mmd; export_to out.mmd";

        let (status, _, err) = sh(&folder, &format!("trap '' XFSZ; ulimit -f 8; {replace}"));
        assert_eq!((status, folder.read("out.mmd")), (Some(2), old.clone()), "{err}");
        assert!(err.starts_with("out.mmd cannot be written: "), "{err}");
        assert_eq!(fs::read_dir(folder.path()).expect("a folder").count(), 2);

        assert_eq!(sh(&folder, replace).0, Some(0));
        assert_eq!(folder.read("out.mmd.~1~"), old);
        let backup = fs::metadata(folder.file("out.mmd.~1~")).expect("a backup");
        assert_eq!(backup.permissions().mode() & 0o777, 0o600);
    }
}

#[test]
fn a_document_is_written_as_it_would_be_printed_in_the_format_of_its_extension() {
    let folder = folder();
    for (line, file, format) in [
        ("new queue", "new.faultline", ""),
        ("compare in.faultline raft/", "out.json", " --json"),
        ("why new.faultline --set users.rate=1/s --markdown", "out.json", ""),
        ("export in.faultline", "out.mmd", " --as mermaid"),
    ] {
        let (status, text, err) = folder.run(&format!("{line}{format}"));
        assert_eq!(folder.run(&format!("{line} -o {file}")), (status, String::new(), err));
        assert_eq!(folder.read(file), text, "{line}");
    }
}

#[test]
fn no_command_loses_a_scenario_to_its_output() {
    let folder = folder();
    folder.write("book.md", "```faultline\n{{#include in.faultline}}\n```\n");
    for (line, status, words) in [
        ("compare raft/ ./in.faultline", 2, "is the input"),
        ("shrink book.md", 2, "is the input"),
        ("new", 2, "already exists"),
        ("import .", 2, "already exists"),
        ("shrink missing.faultline", 2, "cannot be opened"),
        ("compare raft/ raft/", 2, "contains a scenario"),
        ("export raft/ --as svg", 2, "contains a scenario"),
        ("search raft --seeds 1", 0, "Nothing was found"),
    ] {
        let (exit, _, err) = folder.run(&format!("{line} -o in.faultline"));
        assert!(exit == Some(status) && err.contains(words), "{line}: {err}");
        assert_eq!(folder.read("in.faultline"), BROKEN, "{line}");
    }
}

const DESIGN: &str = "faultline 3\npattern design\nload users open 2/s\n  do api.get\nservice api\n  on get: work 1ms\nuntil 2s\n";

#[test]
fn a_scenario_that_another_replaces_is_kept() {
    let folder = folder();
    folder.write("design", DESIGN);
    for line in ["fix design --seeds 1", "unlink #raft", "unlink #raft"] {
        assert_eq!(folder.run(&format!("{line} -o in.faultline")).0, Some(0), "{line}");
    }
    assert_eq!(folder.read("in.faultline.~1~"), BROKEN);
    assert!(folder.read("in.faultline.~2~").contains("pattern design"));
    assert!(!folder.path().join("in.faultline.~3~").exists());
}

#[test]
fn a_review_is_replaced_but_no_document_with_fences() {
    let folder = folder();
    folder.write("design", DESIGN);
    let review = "review design --seeds 1 --no-capacity --repairs 0";
    for file in ["doc.md", "doc.md", "doc.html --no-engine", "doc.html --no-engine"] {
        assert_eq!(folder.run(&format!("{review} -o {file}")).2, "", "{file}");
    }

    let own = format!("{}\n```faultline\n{DESIGN}```\n", folder.read("doc.md"));
    folder.write("doc.md", &own);
    for line in [review, "fix design", "export design --as mermaid"] {
        assert_eq!(folder.run(&format!("{line} -o doc.md")).0, Some(2), "{line}");
        assert_eq!(folder.read("doc.md"), own);
    }
}

#[test]
fn a_document_with_other_decisions_and_a_users_own_text_are_kept() {
    let folder = folder();
    let accepted = format!("{DESIGN}accept single-node/api/users \"An hour is fine\"\n");
    folder.write("accepted", &accepted);
    folder.write("design", DESIGN);
    let review = |design: &str, flags: &str| {
        folder.run(&format!("review {design} --no-capacity --repairs 0 --seeds {flags}")).2
    };

    for (file, flag) in [("doc.html", " --no-engine"), ("doc.md", "")] {
        review("accepted", &format!("1{flag} -o {file}"));
        let decided = folder.read(file);
        let notice = review("design", &format!("1{flag} -o {file}"));
        assert_eq!(notice, format!("What was in {file} is kept as {file}.~1~.\n"));
        assert_eq!(folder.read(&format!("{file}.~1~")), decided);
    }
    assert_eq!(review("design", "2 --no-engine -o doc.html"), "");

    folder.write("shop.mmd", "graph LR");
    assert!(folder.run("export design -o shop.mmd").2.contains("kept as shop.mmd.~1~"));
    assert_eq!(folder.read("shop.mmd.~1~"), "graph LR");
}

#[test]
fn a_dash_is_the_standard_output_and_a_foreign_extension_is_refused() {
    let folder = folder();
    folder.write("design", DESIGN);
    assert_eq!(folder.run("export in.faultline --as jsonl -o -").1, exported());
    assert_eq!(
        folder.run("fix design --seeds 1 -o -").1,
        folder.run("fix design --seeds 1 --print").1
    );
    for line in [
        "fix design --json -o -",
        "capacity design --plot -",
        "review design -o o.svg",
        "why design -o o.html",
    ] {
        assert_eq!(folder.run(line).0, Some(2), "{line}");
    }
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 2);
}

#[test]
fn a_failure_that_goes_to_a_file_is_explained_in_a_terminal() {
    let folder = folder();
    let mut search = folder.program();
    search.args(["search", "raft/split-brain", "--no-shrink", "-o", "bug"]);
    let (status, _, err) = printed(search.env("FAULTLINE_LAYOUT", "terminal"));
    assert!(status == Some(1) && err.contains("Wrote bug. Its run breaks a property"), "{err}");
}
