//! Each derived fault tells a design with a protection from the same design without.

use scenario::{Scenario, drain};

use super::tests::plan;
use super::{Fault, Plan};

fn derived(plan: &Plan) -> Vec<(String, Fault)> {
    let faults = plan.faults.iter().filter(|fault| !fault.is_basic());
    faults.map(|fault| (plan.describe(&[*fault]), *fault)).collect()
}

/// A design has `[sound|flawed]` in it. Only the flawed version breaks its first promise under the fault whose name begins
/// so, and the text of that run breaks it again.
fn tells(name: &str, design: &str) {
    let (head, rest) = design.split_once(" [").unwrap();
    let (choice, tail) = rest.split_once(']').unwrap();
    let (sound, flawed) = choice.split_once('|').unwrap();
    let [sound, flawed] = [sound, flawed].map(|own| plan(&format!("{head} {own}{tail}\n"), 1));

    let planned = derived(&flawed);
    let fault = planned.iter().find(|(known, _)| known.starts_with(name));
    let (_, fault) = fault.unwrap_or_else(|| panic!("no {name} among {planned:?}"));
    let run = flawed.run(&[*fault]).unwrap().remove(0);
    assert!(run.broke(1).is_some(), "{name} is harmless: {}", flawed.scenario(&[*fault], &run));

    let text = flawed.scenario_for(&[*fault], &run, 1).to_text();
    let read = Scenario::parse(&text, catalogue::ALL).unwrap();
    let mut sim = read.start().unwrap();
    sim.seek(read.until).unwrap();
    assert!(drain::results(&read, sim.as_ref())[1].result.is_broken(), "{text}");

    let same = [sound.counterpart(&flawed, *fault).unwrap()];
    let run = sound.run(&same).unwrap().remove(0);
    assert!(sound.counts(1) && run.broke(1).is_none(), "{}", sound.scenario(&same, &run));
}

#[test]
fn retries_do_not_hide_a_loss() {
    let design = "region eu zones=3\nregion us\nload users open 5/s\n  do api.get
edge users -> api timeout=3s retries=4 backoff=exponential(1s..8s) check=1s
promise 99% of users succeed\nservice api";
    for (name, settings) in [
        ("api down for good", "[replicas=2|]"),
        ("zone eu-a down for good", "replicas=3 [|zone=eu-a]"),
        ("region eu down for good", "replicas=2 [region=eu,us|]"),
    ] {
        tells(name, &format!("{design} {settings}\n  on get: work 1ms"));
    }
}

#[test]
fn a_leader_is_paused_until_it_is_replaced() {
    for (name, silence) in [("planner0 paused", "1s"), ("planner0 paused for 47s", "45s")] {
        let design = format!(
            "load ticks open 10/s keys=2\n  do planner.plan\nservice planner replicas=3 leader={silence}
  on plan: work 2ms; write plans 1\nstore plans [fencing|]\nedge ticks -> planner timeout=500ms retries=1
promise no old leader overwrites plans"
        );
        tells(name, &design);
    }
}

#[test]
fn a_rare_job_is_paused_while_it_holds_its_lease() {
    tells(
        "job0 paused for",
        "cron tick every 20s keys=1\n  do job.run\nservice job replicas=2
  on run: work 30ms; lease locks for 2min: work 5ms; write report 1\nstore locks\nstore report [fencing|]
promise no old leader overwrites report",
    );
}

#[test]
fn a_rare_call_is_aimed_at_wherever_its_fact_is_written() {
    for steps in ["write db[request] fact debited", "write db[request]; fact debited"] {
        let design = format!(
            "load users every 3s\n  do job.run\nservice job replicas=2\n  on run: ledger.debit
service ledger\n  on debit: {steps}\nstore db\npromise debited at most once
edge users -> job timeout=1s retries=2\n"
        );
        assert!(!plan(&design, 1).survey.holds.is_empty(), "{steps}");
    }
}

#[test]
fn a_crash_is_aimed_between_two_effects_of_a_rare_request() {
    tells(
        "shop0 down for good",
        "load buyers open 1/s\n  do shop.order\nservice shop replicas=2
  on order: bank.charge; ledger.record\nservice ledger\n  on record: work 2ms; fact recorded
external bank\n  on charge: work 5ms; fact charged\nedge shop -> bank idempotent
promise charged => recorded within 20s\nedge buyers -> shop timeout=1s [retries=3|]",
    );
}

#[test]
fn a_consumer_is_paused_beyond_its_session() {
    tells(
        "mailer0 paused for",
        "load users open 4/s\n  do publish jobs.mail\nbroker jobs partitions=2 session-timeout=45s
service mailer replicas=2\n  on jobs.mail: work 2ms; post.deliver\nexternal post\n  on deliver: fact sent
edge mailer -> post timeout=1s [idempotent|]\npromise sent at most once",
    );
}

#[test]
fn a_leader_is_cut_off_with_a_caller() {
    tells(
        "sales0 cut off with pos0",
        "load tills open 10/s\n  do pos.sell\nservice pos replicas=2\n  on sell: publish sales.made; fact sold
broker sales replicas=3 partitions=2 [|acks=leader]\nservice books replicas=2\n  on sales.made: fact booked
edge pos -> sales timeout=300ms retries=2\npromise sold => booked within 40s",
    );
    tells(
        "db0 cut off with users for 32s",
        "load users open 5/s\n  do write db[request] 1\nstore db replicas=3 failover=30s [mode=majority|]
edge users -> db timeout=1s\npromise acknowledged writes stay in db",
    );
}

#[test]
fn a_deploy_is_watched_until_it_replaces_replicas() {
    for settings in ["[|drain=0s]", "[|no-readiness]", "[|rollout=replace batch=3]"] {
        let design = format!(
            "load users open 10/s\n  do geo.find\nservice geo replicas=3 start=40s discovery=2s {settings}
  on find: work 10ms\npromise 99.9% of users succeed"
        );
        tells("geo deployed", &design);
    }
    tells(
        "export deployed",
        "load users every 1s\n  do export.run\nservice export replicas=2 workers=99 [drain=2min|]\n  on run: work 1min
edge users -> export timeout=2min\npromise 100% of users succeed",
    );
}

#[test]
fn a_load_without_a_promise_overruns_what_it_shares() {
    for shared in ["workers=64 limit=60/s", "workers=2"] {
        let design = format!(
            "load users open 15/s\n  do api.get\nload bots open 2/s\n  do api.get\nservice api {shared}
  on get: work 30ms\nedge users -> api timeout=1s\nedge bots -> api timeout=1s [limit=5/s|]
promise 99% of users succeed"
        );
        tells("bots surging", &design);
    }
}

#[test]
fn an_autoscaler_has_to_follow_growth() {
    tells(
        "users growing to 3x",
        "load users every 100ms\n  do api.get
service api workers=2 period=2s start=1s autoscale=2..6 at [50%|200 signal=queue]\n  on get: work 200ms
promise p99 of users < 1s",
    );
}

#[test]
fn a_cache_is_flushed_at_the_peak() {
    tells(
        "hot flushed",
        "load users open 1/s ramp=100/s over 15s keys=1\n  do read db via hot\ncache hot ttl=1h [single-flight|]
store db workers=1 read=300ms\npromise p99 of users < 2s",
    );
}

#[test]
fn an_outage_outlasts_a_probe() {
    tells(
        "ads down for 33s",
        "load users open 5/s\n  do api.get\nservice api replicas=2\n  on get: try ads.pick else skip
  on health liveness: [work 1ms|ads.pick]\nexternal ads\nedge api -> ads timeout=100ms
promise 99% of users succeed",
    );
}

#[test]
fn an_outage_outlasts_redeliveries_and_buffers() {
    let design = |broker: &str, delivery: &str| {
        format!(
            "load users open 5/s\n  do publish jobs.mail; fact asked\nbroker jobs {broker}\nservice mailer
  on jobs.mail: write sent fact mailed\nstore sent\nedge mailer -> sent timeout=200ms
edge jobs -> mailer timeout=1s backoff=fixed(5s) {delivery}\npromise asked => mailed within 3min"
        )
    };
    tells("sent down for 33s", &design("", "[|retries=5]"));
    tells("mailer down for 2", &design("[|max-length=100 overflow=drop-head]", ""));
}

#[test]
fn the_story_runs_under_its_own_seed_to_its_own_end() {
    let design = "load users open 5/s\n  do bank.get\nexternal bank\nedge users -> bank timeout=1s [fallback|]
promise 99% of users succeed\nseed 9\nat 50s crash bank\nuntil 70s";
    tells("the scenario as written", design);

    let plan = plan(&design.replace("[fallback|]", ""), 2);
    let runs = plan.run(&[*plan.faults.last().unwrap()]).unwrap();
    assert_eq!(runs[0].seed, 9);
}

#[test]
fn a_design_without_hazards_gets_few_faults() {
    let plan = plan(
        "load users open 5/s\n  do api.get\nservice api replicas=3\n  on get: read db
store db replicas=3\npromise 99% of users succeed\n",
        1,
    );
    let names: Vec<String> = derived(&plan).into_iter().map(|(name, _)| name).collect();
    assert_eq!(
        names,
        [
            "api0 down for good",
            "db0 down for good",
            "db0 killed for good",
            "db1 down for good",
            "users surging 3x"
        ]
    );
}
