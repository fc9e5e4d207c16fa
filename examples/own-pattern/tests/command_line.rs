//! The program runs, searches, explores and exports the pattern.

use std::io::Write;
use std::process::{Command, Stdio};

/// The exit status and the output of the program.
fn token_ring(command_line: &str, input: &str) -> (Option<i32>, String) {
    let mut program = Command::new(env!("CARGO_BIN_EXE_token-ring"));
    program.args(command_line.split(' ')).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = program.spawn().unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap())
}

const SCENARIO: &str = "faultline 1\npattern token-ring nodes=4\nuntil 1s\n";

#[test]
fn it_is_run_and_exported() {
    for command in ["run -", "export - --as mermaid"] {
        let (status, output) = token_ring(command, SCENARIO);
        assert!(
            status == Some(0) && output.contains("n3") && output.contains("Token"),
            "{command}: {output}"
        );
    }
}

#[test]
fn search_and_exploration_find_two_tokens_only_without_sequence_numbers() {
    for command in ["search token-ring --seeds 50", "explore token-ring --timers 4"] {
        assert_eq!(token_ring(command, "").0, Some(0), "{command}");
        let (status, output) = token_ring(&format!("{command} --without sequence-numbers"), "");
        assert!(status == Some(1) && output.contains("both hold a token"), "{command}: {output}");
    }
}
