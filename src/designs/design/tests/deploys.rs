//! Deploys that surge, and wait for readiness.

use super::lifecycle::{api, workers};
use super::outcome::{Outcome, run, within};

/// Each new process calls `vault` once, 2 s after its launch.
fn fleet(settings: &str, startup: &str, actions: &str) -> Outcome {
    let steps = format!("skip\n           on boot startup: {startup}\n         external vault");
    api(&format!("workers=1 start=2s drain=2s {settings}"), &steps, actions)
}

/// Callers move after 1 s. They are refused from the end of a shorter drain, or until a successor has started.
#[test]
fn a_single_replica_is_replaced_without_errors_if_it_drains_long_enough() {
    for (settings, steps, reason, failures) in [
        ("drain=2s", "work 500ms", "", 0),
        ("drain=400ms", "work 1ms", "connection refused", 60),
        ("drain=2s no-readiness", "work 1ms", "connection refused", 200),
        ("drain=2s", "wait 1300ms", "connection reset", 30),
        ("drain=2s rollout=replace", "work 1ms", "no healthy replica", 500),
    ] {
        let mut outcome =
            api(&format!("workers=200 start=3s {settings}"), steps, "at 2005ms deploy api");
        assert_eq!(outcome.until(12_000).count("users", reason), failures, "{settings}");
        assert_eq!(outcome.failures("users"), failures, "{settings}");
    }
}

/// A surge takes 2 s, and a replacement 4 s.
#[test]
fn each_replica_waits_for_the_one_ahead() {
    for (settings, started) in [
        ("", [1, 2, 8]),
        ("batch=30%", [3, 6, 8]),
        ("rollout=replace batch=2", [0, 2, 8]),
        ("like=kubernetes", [2, 6, 8]),
    ] {
        let mut outcome = fleet(
            &format!("replicas=8 max-replicas=9 {settings}"),
            "vault.get",
            "at 1s deploy api",
        );
        assert_eq!(
            [3_500, 5_500, 25_000].map(|at| outcome.until(at).requests("vault")),
            started,
            "{settings}"
        );
        assert_eq!(outcome.failures("users"), 0, "{settings}");
    }
}

#[test]
fn a_deploy_stalls_while_new_processes_fail() {
    let actions = "at 0s input vault errors 100%\nat 1s deploy api\nat 30s input vault reset";
    for startup in ["vault.get", "try vault.get else crash"] {
        for (settings, serving) in
            [("", 4), ("rollout=replace", 3), ("like=kubernetes", 3), ("rollout=timed", 0)]
        {
            let mut outcome = fleet(&format!("replicas=4 restart=3s {settings}"), startup, actions);
            assert_eq!(workers(&mut outcome, 29_500), serving, "{settings}");
            assert_eq!(outcome.until(55_000).successes("vault"), 4, "{settings}");
            assert_eq!(outcome.failures("users") == 0, serving > 0, "{settings}");
        }
    }
}

#[test]
fn a_deploy_ends_whatever_happens_meanwhile() {
    for (action, serving) in
        [("crash api1", 3), ("kill api1", 4), ("scale api to 1", 1), ("deploy api", 4)]
    {
        for at in [2_000, 4_000, 5_500, 6_500] {
            let actions = format!("at 1s deploy api\nat {at}ms {action}");
            let mut outcome = fleet("replicas=4 max-replicas=5 supervised", "vault.get", &actions);
            assert_eq!(workers(&mut outcome, 25_000), serving, "{actions}");
            within(&actions, outcome.requests("vault"), serving..=8);
        }
    }
}

/// The first request holds the lock, a connection and the core. The others wait for each of these, or for a worker.
#[test]
fn the_old_process_releases_all_that_it_holds() {
    let outcome = run("load stuck every 100ms
           do api.get with 1
         load later once at 9s
           do api.get
         service api workers=4 cores=1 start=1s drain=2s
           on get:
             transaction: lock db[0]; work 1ms; work 60s if value = 1
         store db
         edge api -> db pool=2
         at 1050ms input stuck stop
         at 2s deploy api
         until 10s");
    assert_eq!(outcome.errors("stuck"), [("connection reset", outcome.requests("stuck"))]);
    assert_eq!(outcome.successes("later"), 1);
    for part in ["api", "db", "api -> db"] {
        let gauges = outcome.metrics(part).0.gauges();
        assert_eq!((gauges.busy, gauges.queue), (0, 0), "{part}");
    }
}
