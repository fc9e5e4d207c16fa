//! A long command reports its progress without a terminal. Each test waits for the first report, and then stops it.

use std::io::Write;
use std::process::{Child, Command};

use serde_json::{Value, json};

use super::repository::nth_line;
use crate::common::program::{self, PROGRAM};

const LONG: &str = "faultline 3\npattern design\nload users open 5000/s\n  do api.get\n\
                    service api\n  on get: work 1ms\nuntil 3000s\n";

fn start(args: &[&str]) -> Child {
    program::start(Command::new(PROGRAM).args(args).env("FAULTLINE_PROGRESS", "1"))
}

#[test]
fn a_log_gets_whole_lines() {
    let mut search = start(&["search", "raft", "--seeds", "1000000", "--threads", "1"]);
    let line = nth_line(search.stderr.take().unwrap(), 0, search);
    assert!(line.starts_with("progress: searching for "), "{line}");
    assert!(line.contains(" of 1,000,000 schedules"), "{line}");
}

#[test]
fn an_assistant_gets_notifications_with_its_token() {
    let client = json!({ "name": "test", "version": "1" });
    let hello =
        json!({ "protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": client });
    let call = json!({ "name": "check", "arguments": { "scenario": LONG }, "_meta": { "progressToken": "mine" } });

    let mut server = start(&["mcp"]);
    for message in [
        json!({ "jsonrpc": "2.0", "id": 1, "method": "initialize", "params": hello }),
        json!({ "jsonrpc": "2.0", "method": "notifications/initialized" }),
        json!({ "jsonrpc": "2.0", "id": 2, "method": "tools/call", "params": call }),
    ] {
        writeln!(server.stdin.as_ref().unwrap(), "{message}").unwrap();
    }

    let line = nth_line(server.stdout.take().unwrap(), 1, server);
    let notification: Value = serde_json::from_str(&line).unwrap();
    assert_eq!(notification["params"]["progressToken"], "mine", "{line}");
    assert!(notification["params"]["message"].as_str().unwrap().starts_with("checking for "));
}
