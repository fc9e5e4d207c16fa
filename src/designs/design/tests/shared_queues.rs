//! Events with a queue each, and events that share one.

use language::text::version;
use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{parse, run, scenario, text, within};

/// Four workers need 10 s for the digests that arrive at 1 s.
fn jobs(settings: &str, rest: &str) -> String {
    format!(
        "load signups every 200ms\n  do publish jobs.welcome; fact asked\n\
         load batch once at 1s\n  do repeat 200: publish jobs.digest\nbroker jobs {settings}\n\
         service worker replicas=2 workers=2\n  on jobs.welcome: work 10ms; fact greeted\n  \
         on jobs.digest: work 200ms; fact digested\npromise asked => greeted within 5s\n{rest}\nuntil 20s"
    )
}

fn caveats(design: &str) -> Vec<String> {
    let scenario = scenario(design);
    let model = language::model_of(scenario.pattern, &scenario.setup).expect("it is a design");
    language::caveats::of_run(&model, scenario.pattern, &run(design).sim)
}

#[test]
fn an_event_waits_behind_the_backlog_of_another_only_in_a_shared_queue() {
    for kind in ["", "push", "replicas=3", "partitions=1 poll=serial prefetch=1"] {
        assert_eq!(run(&jobs(kind, "")).promise(), Holds, "{kind}");
        let shared = format!("{kind} shared-queue=welcome,digest");
        assert_eq!(run(&jobs(&shared, "")).promise(), Violated, "{kind}");
    }
}

#[test]
fn each_event_of_a_shared_queue_reaches_its_own_operation_and_no_other_group() {
    let audit =
        "service audit\n  on jobs.digest: fact audited\nat 3s crash worker0\nat 4s restart worker0";
    for kind in
        ["", "push", "partitions=4 prefetch=4", "partitions=4 prefetch=4 commit-interval=1s"]
    {
        let design = jobs(&format!("{kind} shared-queue=welcome,digest"), audit);
        let outcome = run(&design.replace("until 20s", "at 5s input signups stop\nuntil 90s"));
        assert_eq!(outcome.fact("audit", "audited"), 200, "{kind}");
        assert_eq!(outcome.field("jobs", "lag").as_deref(), Some("worker 0, audit 0"), "{kind}");
    }

    let outcome = run(&jobs("shared-queue=welcome,digest", ""));
    let sum = |fact| outcome.fact("worker0", fact) + outcome.fact("worker1", fact);
    assert_eq!(sum("digested"), 200);
    within("greeted", sum("greeted") as u64, 99..=100);
}

#[test]
fn the_maximum_length_is_that_of_the_whole_queue() {
    for (shared, is_rejected) in [("", false), ("shared-queue=welcome,digest", true)] {
        let design = jobs(&format!("max-length=20 {shared}"), "at 0s pause worker");
        let outcome = run(&design.replace("until 20s", "until 3s"));
        assert_eq!(outcome.failures("signups") > 0, is_rejected, "{shared}");
    }
}

/// A slow `created` is overtaken by the `updated` of the same key, unless both are in one partition.
#[test]
fn a_shared_topic_keeps_the_order_of_a_key_across_events() {
    for (shared, expected) in [("", Violated), ("shared-topic=created,updated", Holds)] {
        let outcome = run(&format!(
            "load users every 100ms keys=5
               do publish events.created; publish events.updated
             broker events partitions=2 {shared}
             store rows
             service view
               on events.created: work 50ms; write rows[request] 1; fact applied
               on events.updated: x = read rows[request]; fact early if x = 0; fact applied
             promise never early
             promise applied in order for each key
             until 3s"
        ));
        assert_eq!(outcome.promise(), expected);
        assert!(expected == Violated || outcome.promises()[1] == Holds);
    }
}

#[test]
fn separate_queues_are_named_if_one_has_had_a_backlog() {
    let found = caveats(&jobs("", ""));
    assert!(
        found.concat().contains("jobs.welcome and jobs.digest each have their own queue"),
        "{found:?}"
    );
    assert!(caveats(&jobs("like=rabbitmq", "")).concat().contains("their own queue"));
    assert_eq!(caveats(&jobs("", "").replace("repeat 200", "repeat 2")), [""; 0]);
    assert_eq!(caveats(&jobs("shared-queue=welcome,digest", "")), [""; 0]);
}

#[test]
fn the_consumers_of_a_shared_queue_have_to_agree() {
    let error = |design: String| parse(&text(&design)).err().unwrap_or_default();
    let shared = "shared-queue=welcome,digest";
    let partial = jobs(shared, "service spare\n  on jobs.digest group=worker: skip");
    assert!(error(partial).contains("spare needs “on jobs.welcome group=worker”"));
    let prefetch = jobs(shared, "").replace("on jobs.digest", "on jobs.digest prefetch=7");
    assert!(error(prefetch).contains("need the same “prefetch”"));
}

#[test]
fn a_shared_queue_needs_version_6() {
    assert_eq!(version::of(&["broker jobs shared-queue=welcome,digest".into()]), 6);
    assert!(
        scenario(&jobs("shared-queue=welcome,digest", "")).to_text().starts_with("faultline 6")
    );
}

#[test]
fn a_renamed_event_stays_in_its_shared_queue() {
    let (mut tree, _) = language::text::parse(&["broker jobs shared-queue=welcome,digest"], &[]);
    tree.references(&mut |broker, event| {
        if let Some(event) = event.filter(|event| broker.text == "jobs" && event.text == "digest") {
            event.text = "summary".into();
        }
    });
    assert_eq!(language::text::print::print(&tree), ["broker jobs shared-queue=welcome,summary"]);
}
