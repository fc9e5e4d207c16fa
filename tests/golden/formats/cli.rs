//! The command `export` as users meet it.

use std::fs;

use export::{FORMATS, Format};

use crate::command_line::repository::Folder;
use crate::common::program::{self, Printed, printed, refusal};
use crate::common::{has, story};

const SHORT: &str = "\
faultline 1
title A short run
pattern raft nodes=3 clients=1
seed 1
until 0.6s
";

fn export(args: &[&str], input: &str) -> Printed {
    printed(&[&["export"], args].concat(), input)
}

#[track_caller]
fn out(args: &[&str]) -> String {
    program::out(&[&["export"], args].concat(), SHORT)
}

#[test]
fn a_part_of_a_run_is_exported() {
    let whole = out(&["-", "--as", "mermaid"]);
    let part = out(&["-", "--as", "mermaid", "--from", "0.2s", "--to", "0.4s"]);
    assert!(whole.starts_with("sequenceDiagram\n") && part.len() < whole.len());
    let led = out(&["-", "--as", "jsonl", "--to", "any is Leader"]);
    let last = led.lines().last().expect("lines");
    assert!(last.contains(r#""awaited":"any is Leader","reached":"#), "{last}");
}

#[test]
fn a_picture_is_of_the_moment_asked_for() {
    let early = out(&["-", "--as", "svg", "--at", "50ms"]);
    assert!(early.contains(">0.050 s</text>") && early.contains("<title>A short run</title>"));
    assert!(out(&["-", "--as=svg"]).contains(">0.600 s</text>"));
}

#[test]
fn a_moving_picture_is_of_a_stretch_that_is_neither_empty_nor_too_long() {
    let part = out(&["-", "--as", "animated-svg", "--from", "0.2s", "--to", "0.4s"]);
    assert!(part.contains("<desc>Raft from 0.200 s to 0.400 s. "));
    assert!(part.contains("repeatCount=\"indefinite\"") && part.contains("<metadata>#1"));
    let sentence = refusal(&["export", "-", "--as", "animated-svg", "--to", "0s"], SHORT);
    assert_eq!(sentence, "-: No message is sent from 0s to 0s: choose a longer time range");
    let long = "faultline 1\npattern raft\nseed 1\nuntil 20s\n";
    let sentence = refusal(&["export", "-", "--as", "animated-svg"], long);
    has(&sentence, "can show 800: choose a shorter time range");
}

#[test]
fn a_picture_of_a_changed_story_names_it_as_its_origin() {
    let story = story("raft", "Leader election").to_text();
    let other_seed = story.replace("\nseed ", "\nseed x");
    for (format, end) in [("svg", "--at"), ("animated-svg", "--to"), ("spacetime-svg", "--to")] {
        for (text, edited) in [(&story, false), (&other_seed, true)] {
            let (_, picture, _) = export(&["-", "--as", format, end, "0.2s"], text);
            assert_eq!(picture.contains("<title>from: Leader election"), edited, "{format}");
        }
    }
}

#[test]
fn a_log_that_shiviz_cannot_draw_comes_with_a_warning() {
    let crowd = "faultline 1\npattern heartbeat workers=800\nseed 1\nuntil 3s\n";
    let (status, log, err) = export(&["-", "--as", "shiviz"], crowd);
    assert_eq!(status, Some(0));
    assert!(log.len() > 50_000_000, "{}", log.len());
    assert!(err.starts_with("-: the log has more than 50 MB, too much for ShiViz: "), "{err}");
    assert_eq!(err.lines().count(), 1);
    let (_, log, err) = export(&["-", "--as", "shiviz", "--to", "0.1s"], crowd);
    assert!(!log.is_empty() && err.is_empty(), "{err}");
}

#[test]
fn the_help_lists_every_format() {
    let help = out(&["--help"]);
    for Format { id, summary, .. } in FORMATS {
        assert!(help.contains(&format!(" {id:<13}  {summary}")), "{id} in {help}");
    }
}

#[test]
fn mistakes_are_one_sentence() {
    let formats = "svg, animated-svg, spacetime-svg, mermaid, plantuml, perfetto, shiviz, otlp, jepsen, jsonl, slide-svg, html";
    for (args, sentence) in [
        (&["-"][..], format!("Expected --as and one of {formats}")),
        (&["-", "--as", "visio"], format!("There is no format “visio”; expected one of {formats}")),
        (&["-", "--as", "svg", "--from", "1s"], "svg shows a single time: use --at".into()),
        (
            &["-", "--as", "shiviz", "--at", "1s"],
            "shiviz shows a part of the run: use --from and --until".into(),
        ),
        (
            &["-", "--as", "mermaid", "--from", "2s"],
            "2s is after the end of the run at 0.6s".into(),
        ),
        (
            &["-", "--as", "jepsen", "--to", "1ms"],
            "-: The run records no operation of a client from 0s to 0.001s".into(),
        ),
        (
            &["-", "--as", "otlp", "--to", "1ms"],
            "-: No node records a trace from 0s to 0.001s".into(),
        ),
    ] {
        let (status, out, err) = export(args, SHORT);
        assert_eq!((status, out.as_str(), err.trim_end()), (Some(2), "", sentence.as_str()));
    }
    let (_, _, err) = export(&["-", "--as", "svg", "--output", "no/such/folder/x.svg"], SHORT);
    assert!(err.starts_with("no/such/folder/x.svg cannot be written: "), "{err}");
}

#[test]
fn a_file_that_contains_its_scenario_is_read_as_that_scenario() {
    let folder = Folder::with(&[]);
    let digest = program::out(&["digest", "-"], SHORT);
    for format in ["svg", "slide-svg", "animated-svg", "jsonl"] {
        let file = &folder.file(format);
        out(&["-", "--as", format, "-o", file]);
        assert_eq!(
            printed(&["digest", file], ""),
            (Some(0), digest.clone(), String::new()),
            "{format}"
        );
        assert_eq!(program::out(&["digest", "-"], &fs::read_to_string(file).unwrap()), digest);
        assert!(program::out(&["unlink", file], "").contains("title A short run"), "{format}");
        // An export is not somebody's work, so replacing it leaves no backup.
        out(&["-", "--as", format, "--set", "seed=2", "-o", file]);
    }
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 4);
}
