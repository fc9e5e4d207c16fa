//! Runs the built program as users and build servers do.

use std::io::Write;
use std::process::{Child, Command, Output, Stdio};

use serde_json::Value;

/// Two leaders in one term, because a server forgets its vote in a crash.
pub const BROKEN: &str = "\
faultline 1
title A forgotten vote
pattern raft nodes=3 clients=0 election_timeout=5..6s
without durable-vote
seed 1
at 0.1s cut n0-n2
at 0.1s input n0 timeout
at 0.3s cut n0-n1
at 0.4s crash n1
at 0.5s restart n1
at 0.6s input n2 timeout
until 0.7s
";

pub const PROGRAM: &str = env!("CARGO_BIN_EXE_faultline");

/// The exit status, the output, and the error output.
pub type Printed = (Option<i32>, String, String);

/// Starts a command with pipes for input and output.
pub fn start(command: &mut Command) -> Child {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command.spawn().expect("the program starts")
}

pub fn decoded(output: Output) -> Printed {
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

/// Runs the program to its end.
pub fn printed(args: &[&str], input: &str) -> Printed {
    let mut child = start(Command::new(PROGRAM).args(args));
    let mut stdin = child.stdin.take().expect("a pipe");
    // A command that does not read its input may end before the input is written.
    let _ = stdin.write_all(input.as_bytes());
    drop(stdin);
    decoded(child.wait_with_output().expect("the program ends"))
}

/// The output of a command that has to succeed.
#[track_caller]
pub fn out(args: &[&str], input: &str) -> String {
    let (status, out, err) = printed(args, input);
    assert_eq!((status, err.as_str()), (Some(0), ""), "{args:?}");
    out
}

/// The output of a command that has to find something wrong.
#[track_caller]
pub fn finding(args: &[&str], input: &str) -> String {
    let (status, out, err) = printed(args, input);
    assert_eq!((status, err.as_str()), (Some(1), ""), "{args:?}: {out}");
    out
}

/// The error message of a command that has to fail.
#[track_caller]
pub fn refusal(args: &[&str], input: &str) -> String {
    let (status, _, err) = printed(args, input);
    assert_eq!(status, Some(2), "{args:?}: {err}");
    assert_eq!(err.lines().count(), 1, "{err}");
    err.trim_end().to_string()
}

/// The objects of an output, one a line.
pub fn json_rows(text: &str) -> Vec<Value> {
    text.lines().map(|line| serde_json::from_str(line).expect(line)).collect()
}

/// A scenario as a fence of a Markdown document.
pub fn fenced(attributes: &str, scenario: &str) -> String {
    format!("```faultline {attributes}\n{scenario}```\n")
}
