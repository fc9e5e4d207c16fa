//! A deadline that is still open at the end of a run never counts as kept.

use super::repository::Repository;
use crate::common::program::{out, printed};

/// Some mail is always on its way, also at the end.
const MAIL: &str = "\
faultline 3
pattern design
load users every 200ms
  do api.join
service api
  on join: write members[request] fact joined publish bus.joined
store members
broker bus partitions=8
service mailer
  on bus.joined: wait 300ms; fact mailed
edge users -> api timeout=1s
edge members -> bus timeout=500ms
edge bus -> mailer timeout=4s
promise joined => mailed within 5min
until 5s
";

fn lossy() -> String {
    MAIL.replace("wait 300ms", "reject if 50%")
}

#[test]
fn work_in_flight_is_decided_by_running_on() {
    for source in
        ["load users every 200ms", "load users closed 2 think=400ms", "cron users every 200ms"]
    {
        let said =
            out(&["check", "-", "--strict"], &MAIL.replace("load users every 200ms", source));
        assert!(said.contains("no violation of") && !said.contains("pending"), "{said}");
    }
}

#[test]
fn every_command_reports_a_deadline_that_is_missed_after_the_end() {
    for (args, status, part) in [
        (&["check", "-"][..], 1, "found by running on from 5s without new requests"),
        (&["run", "-"], 0, "not mailed within"),
        (&["run", "-", "--json"], 0, r#""result":"violated""#),
        (&["run", "-", "--seeds", "2", "--json"], 0, r#""violated":2"#),
        (&["export", "-", "--as", "svg"], 0, "if the run goes on"),
        (&["review", "-", "--seeds", "1", "--no-capacity"], 1, "without any fault"),
        (&["why", "-", "--trace"], 1, "not mailed within"),
    ] {
        let (found, said, err) = printed(args, &lossy());
        assert!(found == Some(status) && said.contains(part), "{args:?} {found:?}: {said}{err}");
    }
}

#[test]
fn the_library_has_it_pending_until_the_end() {
    let mut run =
        lossy().parse::<faultline::Scenario>().expect("it is valid").run().expect("it runs");
    assert_eq!(run.violations().len(), 1);
    run.seek(faultline::Time(4_000_000)).expect("it runs");
    assert_eq!(run.properties()[1].result, faultline::PropertyResult::Pending);
}

#[test]
fn every_kind_of_deadline_is_decided() {
    let design = MAIL.replace("write members[request]", "add members 1").replace(
        "wait 300ms; fact mailed",
        "add copies 1 fact mailed; add debts -1\nstore copies\nstore debts",
    );
    for claim in [
        "joined => mailed exactly once within 5min",
        "joined = mailed within 5min",
        "copies follows members within 5min",
        "sum of members and debts is constant within 5min",
        "lag of bus < 5min",
    ] {
        let down = design.replace("joined => mailed within 5min", claim) + "at 2.1s crash mailer\n";
        let (status, said, err) = printed(&["check", "-"], &down);
        assert!(status == Some(1) && said.contains("running on"), "{claim}: {said}{err}");

        // A run that is ended early still gets its repair.
        let said = out(&["check", "-", "--until", "3s"], &(down + "at 4s restart mailer\n"));
        assert!(said.contains("no violation of 2"), "{claim}: {said}");
    }

    let hanging = MAIL
        .replace("joined => mailed within 5min", "users answered within 1min for 99%")
        .replace("timeout=1s", "timeout=2min");
    assert_eq!(printed(&["check", "-"], &(hanging + "at 2s pause api\n")).0, Some(1));
}

#[test]
fn a_promised_recovery_has_its_own_allowance() {
    let storm = "faultline 3\npattern design\nload users open 80/s\n  do api.get\n\
        service api workers=1\n  on get: work 10ms\n\
        edge users -> api timeout=200ms retries=3 late=drop\n\
        at 2s pause api\nat 4s resume api\nuntil 20s\n";
    for within in ["5s", "30s"] {
        let (status, said, _) =
            printed(&["check", "-"], &format!("{storm}promise recovers within {within}\n"));
        assert!(status == Some(1) && said.contains("stuck"), "{said}");
    }

    let paused = storm.replace("at 4s resume api", "promise recovers within 5s");
    assert!(out(&["check", "-"], &paused).contains("1 pending"));
    assert_eq!(printed(&["check", "-", "--strict"], &paused).0, Some(1));
}

#[test]
fn a_long_deadline_does_not_hide_the_loss_of_an_outbox() {
    let dual_write =
        MAIL.replace("joined publish", "joined; publish").replace("members ->", "api ->");
    let repository = Repository::changed("mail.faultline", MAIL, &dual_write);

    let (status, comment, _) = repository.review(&["--seeds", "1"]);
    assert_eq!(status, Some(1), "{comment}");
    assert!(comment.contains("**Why:**") && comment.contains("**Suggested fix:**"), "{comment}");
}

/// The final result of a pattern's property.
fn result(lines: &str, id: &str) -> serde_json::Value {
    let (_, said, errors) = printed(&["check", "-", "--json"], &format!("faultline 3\n{lines}\n"));
    let report: serde_json::Value = serde_json::from_str(&said).expect(&errors);
    let mut properties = report["properties"].as_array().expect("it has some").iter();
    properties.find(|property| property["id"] == id).expect("it is declared")["result"].clone()
}

#[test]
fn young_work_of_a_pattern_holds_only_if_it_finishes() {
    let answered = |lines: &str| {
        result(&format!("pattern raft request_every=20ms\n{lines}"), "commands-answered")
    };
    assert_eq!(answered("until 1.4s"), "holds");
    assert_eq!(
        result("pattern raft\nat 1s crash n0 n1 n2\nuntil 1.4s", "commands-answered"),
        "pending"
    );

    // A write is lost shortly before the end, and only anti-entropy repeats it.
    let spread = |lines: &str| {
        result(
            &format!("pattern eventual write_every=100ms\nnetwork loss=3%\n{lines}\nuntil 300ms"),
            "converges",
        )
    };
    assert_eq!(spread(""), "holds");
    assert_eq!(spread("without anti-entropy"), "violated");

    // Here a later request could still bring the write, so only running on shows that none does.
    let missed = "pattern cap every=0ms\nwithout gossip\nat 0s cut n0-n2\nat 10ms input c0 put x=1\nat 250ms heal\nuntil 300ms";
    assert_eq!(result(missed, "converges"), "pending");
    assert_eq!(result(&format!("{missed}\nrequire converges"), "converges"), "stuck");
}

#[test]
fn deadlines_of_patterns_are_decided_by_running_on() {
    let found = |fault: &str| {
        result(
            &format!("pattern heartbeat\nat 1s crash w0\nat 5s crash w1\n{fault}\nuntil 5.5s"),
            "found-in-time",
        )
    };
    assert_eq!(found(""), "holds");
    assert_eq!(found("at 5s pause r0"), "known limitation");

    let single = |repair: &str| {
        result(
            &format!("pattern split-brain nodes=3\nat 1s cut n0-n1\n{repair}\nuntil 1.5s"),
            "one-primary",
        )
    };
    assert_eq!(single("at 1.5s heal"), "holds");
    assert_eq!(single(""), "known limitation");
}

#[test]
fn errors_alone_keep_no_promise_about_latency() {
    let design = "faultline 3\npattern design\nload users every 200ms\n  do api.get\nservice api\n  on get: work 5ms\n\
                  promise p99 of users < 100ms\nuntil 2s\n";
    let status = |text: &str| printed(&["check", "-", "--strict"], text).0;
    assert_eq!(status(design), Some(0));
    assert_eq!(status(&design.replace("work 5ms", "fail")), Some(1));
}
