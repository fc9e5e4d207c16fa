//! The command `open`, with a stand-in for the page. The crate `open` tests the server itself.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::process::Command;

use super::repository::Folder;
use crate::common::program::{BROKEN, PROGRAM, out, refusal, start};

/// Starts the server, and returns the address that it prints and its first message.
fn serve(args: &[&str], input: &str) -> (String, String) {
    let page = Folder::with(&[("index.html", "<head></head>"), ("_headers", "")]);
    let mut open = Command::new(PROGRAM);
    open.args(["open", "--no-browser", "--port", "0"]).args(args);
    let mut server = start(open.env("FAULTLINE_PAGE", page.path()));
    server.stdin.take().expect("a pipe").write_all(input.as_bytes()).expect("it reads");
    let address = BufReader::new(server.stdout.take().expect("a pipe")).lines().next();
    let message = BufReader::new(server.stderr.take().expect("a pipe")).lines().next();
    server.kill().and_then(|()| server.wait()).expect("it stops");
    let [address, message] =
        [address, message].map(|it| it.and_then(Result::ok).unwrap_or_default());
    assert!(address.starts_with("http://127.0.0.1:"), "{message}");
    (address, message)
}

#[test]
fn the_address_has_the_scenario_of_a_link_or_the_input() {
    assert!(serve(&[], "").0.ends_with('/'));
    assert!(serve(&["-"], BROKEN).0.ends_with(out(&["link", "-"], BROKEN).trim_end()));
    let fragment = out(&["link", "-", "--at", "0.5s"], BROKEN);
    let (address, _) = serve(&[&format!("https://example.org/{}", fragment.trim_end())], "");
    assert!(address.ends_with(&format!("/{}", fragment.trim_end())), "{address}");
}

#[test]
fn a_setting_changes_only_the_first_scenario_of_a_comparison() {
    let (single, _) = serve(&["-", "--set", "seed=76"], BROKEN);
    let comparison = out(&["link", "-", "--at", "0.5s", "--with", &single], BROKEN);
    let (changed, _) = serve(&[comparison.trim_end(), "--set", "seed=77"], "");
    assert!(out(&["unlink", &changed], "").contains("\nseed 77\n"));
    assert!(out(&["unlink", &changed, "--with"], "").contains("\nseed 76\n"));
}

#[test]
fn a_setting_keeps_a_link_a_presentation() {
    let plain = out(&["link", "-"], BROKEN);
    let is_presented = |link: &str| serve(&[link, "--set", "seed=77"], "").0.contains("&present=1");
    assert!(is_presented(&format!("{}&present=1", plain.trim_end())));
    assert!(!is_presented(plain.trim_end()));
}

#[test]
fn a_mistake_in_a_file_is_reported_as_by_other_commands() {
    let folder = Folder::with(&[]);
    let name = &folder.save("own", "faultline 1\npattern rift\n");
    assert_eq!(serve(&[name], "").1, refusal(&["run", name], ""));
    folder.write("own", BROKEN);
    assert!(serve(&[name], "").1.contains("reloads when the file changes"));
}

#[test]
fn a_block_of_a_document_is_served_and_reloaded() {
    let folder = Folder::with(&[]);
    let name =
        folder.save("own.md", format!("```faultline id=a\n{BROKEN}```\n```faultline\n```\n"));
    assert!(serve(&[&format!("{name}#a")], "").1.contains("reloads when the file changes"));
    let other = &format!("{name}#2");
    assert_eq!(serve(&[other], "").1, refusal(&["run", other], ""));
}

#[test]
fn nothing_is_served_after_a_mistake_in_the_arguments() {
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = taken.local_addr().expect("an address").port().to_string();
    let open =
        |args: &[&str]| refusal(&[&["open", "--no-browser", "--port", &port], args].concat(), "");
    assert!(open(&[]).starts_with(&format!("Port {port} cannot be used: ")));
    assert!(open(&["no/such/file"]).starts_with("no/such/file cannot be "));
    assert!(open(&["#1eNoljkFu"]).starts_with("This link was cut off"));
    let sentence = "--port: “65536” is not a number from 0 to 65535";
    assert_eq!(refusal(&["open", "--port", "65536"], ""), sentence);
}
