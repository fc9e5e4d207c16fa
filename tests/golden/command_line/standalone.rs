//! Standalone HTML files, packed from a small page: what they contain, and reading them back. The browser
//! tests run real ones.

use std::process::Command;

use serde_json::json;

use super::repository::{self, Folder};
use crate::common::program::{BROKEN, PROGRAM, out, printed, refusal};

/// The file that `export` writes for these arguments.
fn exported(args: &[&str]) -> String {
    let files = json!([
        { "path": "main.wasm" },
        { "path": "raft.wasm", "pattern": "raft" },
        { "path": "paxos.wasm", "pattern": "paxos" },
        { "path": "design.wasm", "pattern": "design" },
    ]);
    let shell =
        json!({ "policy": "", "icon": "", "cover_style": "", "loader": "", "files": files });
    let page = Folder::with(&[("standalone.json", &shell.to_string())]);
    for name in ["index.html", "_headers", "main.wasm", "raft.wasm", "paxos.wasm", "design.wasm"] {
        page.write(name, "");
    }

    let mut export = Command::new(PROGRAM);
    export.args(["export", "--as", "html"]).args(args).env("FAULTLINE_PAGE", page.path());
    let (status, html, err) = repository::printed(&mut export);
    assert_eq!(status, Some(0), "{err}");
    html
}

fn chunks(html: &str) -> Vec<&str> {
    let paths = html.split("data-path=\"").filter_map(|rest| rest.split('"').next());
    paths.filter_map(|path| path.strip_suffix(".wasm")).collect()
}

#[test]
fn a_file_has_the_chunks_of_its_scenarios_and_no_others() {
    assert_eq!(chunks(&exported(&["paxos/"])), ["main", "paxos"]);
    assert_eq!(chunks(&exported(&["twilio-2013/"])), ["main", "design"]);

    let comparison = out(&["link", "-", "--with", "paxos/"], BROKEN);
    assert_eq!(chunks(&exported(&[comparison.trim()])), ["main", "raft", "paxos"]);
}

#[test]
fn commands_read_a_file_as_they_read_its_link() {
    let link = out(&["link", "-", "--at", "0.1s", "--with", "paxos/"], BROKEN);
    let html = exported(&[link.trim()]);
    let folder = Folder::with(&[]);

    // Windows PowerShell writes redirected output like this.
    let windows = format!("\u{feff}{}", html.replace('\n', "\r\n"));
    let utf16: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for content in [html.as_bytes(), &utf16] {
        let file = folder.save("run.html", content);
        assert_eq!(out(&["unlink", &file], ""), out(&["unlink", link.trim()], ""));
        assert_eq!(printed(&["check", &file], "").0, Some(1));
        assert_eq!(exported(&[&file]), html);
    }
    assert_eq!(out(&["digest", "-"], &html), out(&["digest", "-"], BROKEN));
}

#[test]
fn a_foreign_file_and_a_time_range_get_a_sentence() {
    let folder = Folder::with(&[]);
    let foreign = folder.save("run.html", "<!DOCTYPE html><p>Minutes");
    assert!(refusal(&["run", &foreign], "").contains("not one that Faultline has saved"));
    assert!(refusal(&["export", "-", "--as", "html", "--to", "1s"], BROKEN).contains("use --at"));
}
