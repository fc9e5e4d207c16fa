//! A reader that closes the output early changes no exit status, and ends work that only prints.

use std::io::{self, Write};
use std::process::{Command, Stdio};

use crate::common::program::{BROKEN, PROGRAM, out, printed};

const STALE_READ: &str = "\
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 2}
";

/// The exit status if nobody reads the output or the error output.
fn status_unread(args: &[&str], input: &str) -> Option<i32> {
    let (reader, writer) = io::pipe().expect("a pipe");
    drop(reader);
    let mut child = Command::new(PROGRAM)
        .args(args)
        .stdin(Stdio::piped())
        .stderr(writer.try_clone().expect("a second end"))
        .stdout(writer)
        .spawn()
        .expect("the program is built");
    // A command that does not read its input may end before the input is written.
    let _ = child.stdin.take().expect("a pipe").write_all(input.as_bytes());
    child.wait().expect("it ends").code()
}

#[test]
fn every_verdict_survives_a_closed_pipe() {
    let sound = out(&["link", "-"], &BROKEN.replace("without durable-vote\n", ""));
    let sound = sound.trim_end();
    // More output than any buffer holds comes before the scenario that fails.
    let late = [&["check", "--json"][..], &[sound; 40], &["-"]].concat();
    let missed = "n2 is Leader or 0.2s";
    for (args, input, status) in [
        (&["check", "-"][..], BROKEN, 1),
        (&late, BROKEN, 1),
        (&["check", sound], "", 0),
        (&["check", "missing.faultline", sound], "", 2),
        (&["run", "-", "--until", missed], BROKEN, 1),
        (&["run", "-", "--until", missed, "--json"], BROKEN, 1),
        (&["run", "-", "--until", missed, "--seeds", "3", "--json"], BROKEN, 1),
        (&["run", "-", "--records", "20"], BROKEN, 2),
        (&["compare", "-", sound], BROKEN, 1),
        (&["search", "raft", "--without", "majority", "--no-shrink"], "", 1),
        (&["explore", "raft", "--without", "majority"], "", 1),
        (&["linearizable", "-", "--model", "register", "--format", "edn"], STALE_READ, 1),
    ] {
        assert_eq!(printed(args, input).0, Some(status), "{args:?}");
        assert_eq!(status_unread(args, input), Some(status), "{args:?}");
    }
}

/// None of these would end otherwise.
#[test]
fn work_stops_when_nobody_reads_it_and_the_status_is_known() {
    let endless = "1000000000000";
    let search = ["search", "raft", "--without", "majority", "--all", "--seeds", endless];
    assert_eq!(status_unread(&search, ""), Some(1));
    assert_eq!(status_unread(&["run", "-", "--json", "--seeds", endless], BROKEN), Some(0));
}

#[test]
fn a_batch_of_digests_stops_before_its_later_scenarios() {
    let batch = format!("{BROKEN}---\nno scenario\n");
    assert_eq!(printed(&["digest", "--batch", "-"], &batch).0, Some(2));
    assert_eq!(status_unread(&["digest", "--batch", "-"], &batch), Some(0));
}
