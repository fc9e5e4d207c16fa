//! Where products depart from the defaults of the language, and the caveats where their profiles do not follow them.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{parse, run, scenario, within};

fn proxy(product: &str, app: &str, edge: &str, rest: &str) -> String {
    format!(
        "load users open 20/s\n  do front.get\nbalancer front to=app like={product}\n\
         service app {app}\n  on get: work 100ms\nedge front -> app {edge}\n{rest}\nuntil 30s"
    )
}

fn store(settings: &str, actions: &str) -> String {
    format!(
        "load users every 100ms\n  do write db[request] 1\nstore db {settings}\n\
         edge users -> db timeout=1s\npromise acknowledged writes stay in db\n{actions}\nuntil 20s"
    )
}

#[test]
fn haproxy_marks_busy_servers_down() {
    for (app, edge, is_marked) in [
        ("workers=1", "", true),
        ("workers=1 queue=0", "fall=1", true),
        ("workers=1", "check-worker=off", false),
        ("workers=4", "", false),
    ] {
        let outcome = run(&proxy("haproxy", app, edge, ""));
        assert_eq!(outcome.count("users", "no healthy replica") > 0, is_marked, "{app} {edge}");
    }
}

#[test]
fn haproxy_waits_only_before_it_reconnects_to_the_same_server() {
    for (edge, fault, longest) in [
        ("retry-to=other", "kill", 100.0),
        ("retry-to=other backoff=fixed(2s)", "kill", 2_100.0),
        ("retry-to=other retry-on=timeout timeout=500ms", "pause", 600.0),
        ("", "kill", 3_000.0),
    ] {
        let outcome = run(&proxy("haproxy", "replicas=3", edge, &format!("at 5s {fault} app1")));
        assert_eq!(outcome.metrics("users").max(), longest, "{edge}");
    }
}

#[test]
fn envoy_can_pick_the_same_host_again() {
    for edge in ["hedge=150ms timeout=3s", "retries=1 timeout=200ms concurrent-retries=off"] {
        for (predicate, failed) in [("", 20..=80), ("retry-to=other", 0..=0)] {
            let edge = format!("{edge} {predicate}");
            let outcome = run(&proxy("envoy", "replicas=3", &edge, "at 5s pause app1"));
            within(edge, outcome.failures("users"), failed);
        }
    }
}

#[test]
fn envoy_ejects_one_of_ten_hosts_and_none_of_nine() {
    for (app, failed) in [("replicas=10", 5..=5), ("replicas=9", 55..=80)] {
        let outcome = run(&proxy("envoy", app, "", "at 0s input app1 errors 100%"));
        within(app, outcome.failures("users"), failed);
    }
}

/// Each retry has its place for a second, from 1 s on. A budget replaces the limit.
#[test]
fn envoy_retries_three_calls_at_a_time() {
    for (limit, retries) in
        [("", 75..=87), ("concurrent-retries=off", 500..=660), ("budget=50%", 250..=350)]
    {
        let edge = format!("timeout=1s retries=1 {limit}");
        let outcome = run(&proxy("envoy", "", &edge, "at 0s crash app"));
        let attempts = outcome.metrics("front -> app").attempts();
        within(edge, attempts - outcome.requests("front -> app"), retries);
    }
}

#[test]
fn only_a_running_kafka_consumer_enforces_its_poll_timeout() {
    for (settings, fault, longest) in [
        ("", "kill worker1", 45_000..=52_000),
        ("", "pause worker1", 45_000..=52_000),
        ("", "input worker1 latency 1h", 8_000..=12_000),
        ("poll-timeout-by=broker", "kill worker1", 8_000..=12_000),
    ] {
        let outcome = run(&format!(
            "load users every 100ms
               do publish log.job
             broker log like=kafka partitions=6 commit-interval=off {settings}
             service worker replicas=3
               on log.job: work 5ms
             edge log -> worker timeout=5s
             at 5s {fault}
             until 60s"
        ));
        within(fault, outcome.metrics("log -> worker").max() as u64, longest);
    }
}

#[test]
fn storage_decides_what_a_restart_loses() {
    for (settings, nodes, after_kill, after_crash) in [
        ("", "db", Holds, Holds),
        ("storage=ephemeral", "db", Holds, Violated),
        ("storage=memory", "db", Violated, Violated),
        ("storage=memory replicas=3 mode=majority", "db0", Holds, Holds),
        ("storage=ephemeral replicas=3 mode=majority", "db", Holds, Violated),
        ("storage=memory replicas=3 mode=quorum", "db0", Holds, Holds),
        ("storage=memory replicas=3 mode=quorum", "db", Violated, Violated),
        ("like=redis-sentinel", "db0", Violated, Violated),
        ("like=redis-sentinel", "db1", Holds, Holds),
        ("like=redis-sentinel", "db", Violated, Violated),
        ("like=redis-sentinel failover=500ms", "db0", Holds, Holds),
        ("like=redis-sentinel storage=durable", "db0", Holds, Holds),
    ] {
        for (stop, start, result) in
            [("kill", "start", after_kill), ("crash", "restart", after_crash)]
        {
            let text = store(settings, &format!("at 5050ms {stop} {nodes}\nat 7s {start} {nodes}"));
            let outcome = run(&text);
            assert_eq!(outcome.promise(), result, "{text}");
            within(text, outcome.successes("users"), 150..=200);
        }
    }
}

#[test]
fn a_volatile_broker_loses_its_backlog_and_goes_on() {
    for kind in ["", "like=rabbitmq", "partitions=2", "replicas=3"] {
        for (storage, done) in [("durable", 170..=200), ("ephemeral", 120..=150)] {
            let outcome = run(&format!(
                "load users every 100ms
                   do publish jobs.run
                 broker jobs {kind} storage={storage}
                 service worker
                   on jobs.run: fact done
                 at 0s kill worker
                 at 5s crash jobs
                 at 5.1s restart jobs
                 at 6s start worker
                 until 20s"
            ));
            within(format!("{kind} {storage}"), outcome.fact("worker", "done") as u64, done);
        }
    }
}

#[test]
fn redis_replicas_copy_the_empty_primary_after_each_restart() {
    let restarts = "at 5s kill db0\nat 7s start db0\nat 13s kill db0\nat 15s start db0";
    let outcome = run(&store("like=redis-sentinel", restarts));
    for node in ["db0", "db1", "db2"] {
        within(node, outcome.number(node, "rows written"), 47..=50);
    }
}

#[test]
fn a_caveat_needs_its_settings_and_its_sign() {
    let queue = |settings, promise| {
        format!(
            "load users every 1s\n  do publish jobs.run\nbroker jobs like=sqs {settings}\n\
             service worker\n  on jobs.run: fact done\n{promise}\nuntil 3s"
        )
    };
    let haproxy = |edge, actions| proxy("haproxy", "replicas=3", edge, actions);
    for (text, phrase, is_said) in [
        (haproxy("", ""), "differs", false),
        (
            haproxy("", "at 5s crash app1"),
            "For front → app, the profile differs from HAProxy",
            true,
        ),
        (haproxy("", "at 5s isolate app1"), "timeout connect", true),
        (haproxy("", "at 5s kill app1"), "differs", false),
        (haproxy("", "at 5s isolate users"), "differs", false),
        (haproxy("bulkhead=1", ""), "timeout queue", true),
        (haproxy("bulkhead=100", ""), "differs", false),
        (proxy("nginx", "replicas=3", "", "at 5s kill app1"), "POST", true),
        (proxy("nginx", "replicas=3", "retry-on=refused", "at 5s kill app1"), "differs", false),
        (store("like=redis-sentinel", "at 5s kill db0"), "appendfsync", true),
        (store("like=redis-sentinel storage=durable", "at 5s kill db0"), "appendfsync", false),
        (store("like=rds failover=1s", "at 5s crash db0"), "not a setting", true),
        (store("like=rds", "at 5s crash db0"), "not a setting", false),
        (queue("", "promise done in order for each key"), "swap", true),
        (queue("partitions=2", "promise done in order for each key"), "swap", false),
        (queue("", ""), "differs", false),
    ] {
        let scenario = scenario(&text);
        let model = language::model_of(scenario.pattern, &scenario.setup).expect("it is a design");
        let caveats = language::caveats::of_run(&model, scenario.pattern, &run(&text).sim);
        assert_eq!(caveats.concat().contains(phrase), is_said, "{text}\n{caveats:?}");
        assert!(
            !is_said || language::caveats::of_review(&model).any(|caveat| caveat.contains(phrase))
        );
    }
}

#[test]
fn a_design_is_written_in_a_newer_version_only_if_it_needs_that() {
    let edge = |settings| proxy("envoy", "", settings, "");
    for (text, version) in [
        (edge("retry-to=other"), 3),
        (edge("retry-to=any"), 4),
        (edge("concurrent-retries=off"), 4),
        (edge("eject-max-strict=off"), 4),
        (edge("check=1s check-worker"), 4),
        (edge("backoff-for=reconnect"), 4),
        (edge("rejections=failure"), 7),
        (store("like=postgres", ""), 3),
        (store("like=postgres reserved-connections=0", ""), 7),
        (store("storage=memory", ""), 4),
        (store("", "broker log partitions=2 poll-timeout-by=consumer"), 4),
        (store("", "cache hot\nat 0s input hot warm"), 4),
        (store("like=redis-sentinel label=\"cold storage here\" # storage", "store storage"), 3),
    ] {
        let written = scenario(&text).to_string();
        assert!(written.starts_with(&format!("faultline {version}\n")), "{written}");
        assert_eq!(parse(&written).expect("it is read again").to_string(), written);
    }
}
