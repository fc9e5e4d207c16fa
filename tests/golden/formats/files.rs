//! The golden files: one run in every format. The run is `client-retry`, whose client sends a
//! request to a leader that cannot answer.

use std::fs;
use std::path::Path;

use export::{FORMATS, Subject};
use kernel::time::Time;

use super::played::Played;

/// At this time the leader is known, and the client begins.
const FROM: Time = Time(380_000);

#[test]
fn every_format_tells_the_run_as_it_did() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden");
    let run = fs::read_to_string(root.join("raft/client-retry.txt")).expect("a golden run");
    let text = run.split("---\n").next().unwrap_or_default();
    let mut complaints = Vec::new();
    for format in FORMATS {
        let path = root.join("export").join(format!("{}.{}", format.id, format.extension));
        // Requests take long, so formats about requests need a longer part of the run.
        let (from, until) = match format.subject {
            Subject::Records => (FROM, "until 0.47s"),
            Subject::Film => (FROM, "until 0.41s"),
            Subject::Moment => (Time::ZERO, "until 0.47s"),
            Subject::Operations | Subject::Traces => (FROM, "until 0.9s"),
        };
        let text = text.replace("until 0.9s", until);
        let printed = Played::of(&text).export(format.id, from);
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&path, &printed).expect("it can be written");
        } else if fs::read_to_string(&path).unwrap_or_default() != printed {
            complaints.push(path.display().to_string());
        }
    }
    assert!(complaints.is_empty(), "not as they were: {complaints:#?}");
}

#[test]
fn the_same_run_is_exported_to_the_same_bytes() {
    for format in FORMATS {
        let printed = |from| Played::with_faults(7, 2).export(format.id, from);
        assert_eq!(printed(Time::ZERO), printed(Time::ZERO), "{}", format.id);
    }
}
