//! The worst harm leads the headline, and a lesser one is not hidden behind it.

use crate::common::run;
use observer::{Headline, Kind, Story, Tone};

fn headline(lines: &str) -> Headline {
    let sim = run(&format!("pattern {lines}"));
    Headline::of(sim.as_ref(), &sim.assess(), observer::observe(sim.as_ref()).as_ref())
}

/// The sentence below the headline.
fn below(lines: &str) -> String {
    let sim = run(&format!("pattern {lines}"));
    view::narration::reason(&Story::tested(&*sim, &sim.assess()), &*sim, None).unwrap_or_default()
}

#[test]
fn a_limitation_that_is_over_has_its_duration() {
    // The registry has w2 as dead from 6 s to 9 s.
    let title = headline("heartbeat misses=4\nat 4s cut w2-r0\nat 8s heal\nuntil 14s").lead;
    assert!(title == "Worker 2 was wrongly declared dead for about 3 s", "{title:?}");
}

#[test]
fn a_fenced_broker_has_the_time_for_which_it_served() {
    let title = headline("kraft\nat 3.5s partition b1 | c0 c1 c2\nat 7.5s heal\nuntil 15s").lead;
    assert_eq!(title, "Broker 1 kept serving the consumer for about 3 s after it was fenced");
}

#[test]
fn replication_lag_names_the_replica() {
    let title = headline("session\nat 5s cut p0-r0\nuntil 14s").to_string();
    assert!(title.contains("Replica 0 lags by 16 writes"), "{title:?}");

    let title = headline("replication\nat 5s crash n0\nuntil 15s").lead;
    assert!(!title.contains("lags"), "{title:?}");
}

#[test]
fn failing_writes_come_before_stale_reads() {
    let demand = "at 0s input c0 demand every=400ms deadline=1s: append {n} to t\n\
                  at 0s input c1 demand every=400ms deadline=1s: get t";
    let found =
        headline(&format!("session request_every=0ms\n{demand}\nat 4s crash p0\nuntil 15s"));
    assert_eq!(found.kind, Kind::Failures, "{found}");
    assert!(found.detail.contains("stale reads"), "{found}");
}

#[test]
fn a_detector_has_its_detection_time() {
    let title = |lines: &str| headline(lines).lead;
    // Rounds end every 500 ms, and the third without a heartbeat gives the verdict.
    let detected = title("heartbeat\nat 4s crash w2\nuntil 10s");
    assert!(detected.starts_with("The crash of worker 2 was detected within 1.5 s"), "{detected}");

    for lines in ["swim\nat 4s crash n7\nuntil 24s", "phi-accrual\nat 14s crash n0\nuntil 24s"] {
        assert!(title(lines).contains("was detected within"), "{}", title(lines));
    }
    // In the first run, only some members know so far.
    for lines in [
        "swim\nat 4s crash n7\nuntil 10.7s",
        "heartbeat\nat 4s crash w2\nat 4.6s restart w2\nuntil 10s",
    ] {
        assert!(!title(lines).contains("detected"), "{}", title(lines));
    }
    // The registry still takes the restarted worker for dead.
    let restarted = title("heartbeat\nat 4s crash w2\nat 8s restart w2\nuntil 8.1s");
    assert!(!restarted.contains("no false positives"), "{restarted}");
}

#[test]
fn a_failover_has_its_time_if_the_fault_has_struck_the_leader() {
    let title = |lines: &str| format!("{}. {}", headline(lines).lead, below(lines));
    assert_eq!(
        title("split-brain\nat 4s partition n0 n1 | n2 n3 n4\nat 10s heal\nuntil 16s"),
        "1 of 40 requests failed. n2 took over as the primary after 348 ms"
    );
    let without_leader = "split-brain\nat 4s partition n3 n4 | n0 n1 n2\nuntil 16s";
    assert!(!title(without_leader).contains("took over"), "{}", title(without_leader));
}

#[test]
fn a_failover_that_fails_no_request_says_so() {
    let title = headline("replication\nat 5s crash n0\nuntil 15s").to_string();
    assert_eq!(title, "n1 took over as the primary after 644 ms · 30 requests succeeded");
}

#[test]
fn one_client_that_is_locked_out_is_named() {
    let title = headline("lease\nat 5s cut c0-s0\nuntil 11s").lead;
    assert_eq!(title, "A request from client 0 has waited for 5.67 s");

    let title = headline("lease clients=1\nat 5s cut c0-s0\nuntil 11s").lead;
    assert!(!title.contains("Client 0"), "{title:?}");
}

#[test]
fn the_only_time_without_a_leader_is_said_once() {
    let title = headline("zookeeper-election\nat 4s crash s0\nat 10s crash s1\nuntil 20s").lead;
    assert_eq!(title, "There has been no leader for 9.08 s");
}

#[test]
fn queries_that_stop_behind_a_command_say_so() {
    let detail = |node: &str| below(&format!("cqrs\nat 6s crash {node}\nuntil 18s"));
    assert!(detail("w0").contains("sends no queries"), "{}", detail("w0"));
    assert!(!detail("r0").contains("sends no queries"), "{}", detail("r0"));
}

#[test]
fn a_design_names_the_only_operation_that_fails() {
    let title = |fault: &str| {
        let shop = "design\nload users open 40/s\n  do:\n    75%: shop.browse\n    25%: shop.order\nservice shop\n  \
                    on browse: work 5ms\n  on order: pay.charge\nexternal pay\nedge shop -> pay timeout=400ms\n\
                    edge users -> shop timeout=1s";
        headline(&format!("{shop}\nat 2s crash {fault}\nuntil 6s")).lead
    };
    assert!(title("pay").contains("failed, all of them at shop.order"), "{}", title("pay"));
    assert!(!title("shop").contains(" at shop."), "{}", title("shop"));
}

#[test]
fn a_backlog_of_a_design_has_its_slowest_event() {
    let title = headline(
        "design\nload users open 30/s\n  do publish jobs.added\nbroker jobs\nservice worker\n  \
         on jobs.added: work 5ms\nat 2s pause worker\nat 6s resume worker\nuntil 12s",
    )
    .to_string();
    let seconds = title.split_once(" s wait for").and_then(|(before, _)| before.rsplit(' ').next());
    assert!(
        seconds.is_some_and(|seconds| (3.9..4.1).contains(&seconds.parse::<f64>().unwrap())),
        "{title:?}"
    );
}

#[test]
fn each_kind_leads_where_nothing_is_worse() {
    for (lines, kind, words) in [
        (
            "kafka acks=1\nat 2s partition p0 b0 | c0 b1 b2 k0 k1 g0\nuntil 20s",
            Kind::Data,
            "36 acknowledged records were lost",
        ),
        (
            "bully\nat 1s partition n4 | n0 n1 n2 n3\nuntil 8s",
            Kind::Guarantee,
            "lead at the same time",
        ),
        (
            "load-balancer clients=40 servers=1\nuntil 20s",
            Kind::Failures,
            "7,685 of 8,000 requests failed",
        ),
        ("sharding\nat 3s crash s0\nat 25s restart s0\nuntil 30s", Kind::Outage, "succeeded for 2"),
        (
            "raft nodes=3 request_every=0ms\nat 1s input c0 put x=1\nat 2s partition n0 c0 | n1 | n2\n\
             at 3s input c0 put x=2\nuntil 11s",
            Kind::Waiting,
            "1 write has waited for 8 s · no data lost",
        ),
        (
            "delivery processing=400ms every=50ms\nuntil 20s",
            Kind::Backlog,
            "messages wait for a consumer",
        ),
        ("raft nodes=3 clients=0\nat 0s crash n0 n1\nuntil 9s", Kind::Blocked, "blocked for 9 s"),
        (
            "bully\nat 1s partition n4 | n0 n1 n2 n3\nat 5s heal\nuntil 12s",
            Kind::Recovered,
            "led at the same time",
        ),
        (
            "raft request_every=0ms\nat 1s input c0 put x=1\nuntil 1.001s",
            Kind::Undecided,
            "1 request is in flight",
        ),
        ("raft\nuntil 12s", Kind::Well, "30 requests succeeded"),
    ] {
        let headline = headline(lines);
        assert_eq!(headline.kind, kind, "{headline}");
        assert_eq!(headline.tone == Tone::Good, kind == Kind::Well, "{headline}");
        assert!(headline.to_string().contains(words), "{headline}");
    }
}

#[test]
fn a_broken_promise_is_followed_by_the_size_of_the_harm() {
    let headline = headline("gocardless-migration\nuntil 12s");
    assert_eq!(headline.kind, Kind::Guarantee);
    assert!(headline.lead.contains("156 of 457 requests failed"), "{headline}");
}

#[test]
fn harm_behind_successful_requests_gets_no_tick() {
    let design = "design\nload staff every 50ms\n  do write wiki[request]\nstore wiki";
    assert_eq!(headline(&format!("{design}\nuntil 4s")).tone, Tone::Good);

    for (lines, words) in [
        ("store deeds\nat 1s wipe deeds\nat 2s restart deeds", "unknown whether data was lost"),
        ("cron payroll every 1s\n  do bank.pay\nexternal bank errors=100%", "from payroll failed"),
        (
            "load signups every 200ms\n  do publish q.welcome\nbroker q\nservice mailer\n  \
             on q.welcome commit=before: smtp.mail\nexternal smtp errors=100%",
            "accepted events were lost",
        ),
    ] {
        let headline = headline(&format!("{design}\n{lines}\nuntil 4s"));
        assert!(headline.tone != Tone::Good && headline.to_string().contains(words), "{headline}");
    }
}

#[test]
fn a_wiped_design_gets_no_tick_without_a_report() {
    for (fault, tone) in [("crash", Tone::Good), ("wipe", Tone::Neutral)] {
        let sim = run(&format!(
            "pattern design\nload staff every 50ms\n  do write wiki[request]\nstore wiki\nstore deeds\n\
             at 1s {fault} deeds\nat 2s restart deeds\nuntil 4s"
        ));
        assert_eq!(Headline::of(sim.as_ref(), &sim.assess(), None).tone, tone, "{fault}");
    }
}

#[test]
fn a_store_that_only_serves_reads_is_down_for_its_writers() {
    let sim = run(
        "pattern quorum nodes=3 read_quorum=1 write_quorum=3 request_every=0ms\nat 2s crash n2\n\
         at 3s input c0 put x=1\nat 6s input c1 get x\nat 9s input c1 get x\nuntil 12s",
    );
    let outage = observer::observe(sim.as_ref()).unwrap().outage().unwrap().to_string();
    assert!(outage.contains("no write succeeded") && outage.ends_with("none since"), "{outage}");
}

#[test]
fn a_result_is_told_only_if_the_fault_has_brought_it_about() {
    let rejoin =
        "nodes=3\nat 0.05s input n0 timeout\nat 1s partition n2 | n0 n1 c0\nat 4s heal\nuntil 7s";
    assert_eq!(headline(&format!("raft {rejoin}")).lead, "n0 had to step down as the leader");
    assert!(headline(&format!("raft pre_vote=on {rejoin}")).lead.contains("kept committing"));

    let drift = headline("lease\nat 1s clock c0 drift=-50000ppm\nuntil 12s");
    assert!(!drift.lead.contains("took over"), "{drift}");
}

#[test]
fn events_that_have_waited_through_two_faults_are_not_hidden() {
    let said = headline(
        "design\nload users open 15/s\n  do api.sell\nservice api\n  on sell: publish sales.sold\nbroker sales
service worker\n  on sales.sold: write db\nstore db\nedge worker -> db timeout=300ms
at 2s kill worker\nat 4s start worker\nat 6s crash db\nat 8s restart db\nuntil 15s",
    );
    assert!(said.to_string().contains("unprocessed events"), "{said}");
}
