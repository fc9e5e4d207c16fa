//! Findings of small designs whose weak points are known.

use kernel::ids::Seed;
use kernel::time::Duration;
use language::model::Edge;
use scenario::Scenario;

use super::cause::Cause;
use super::{EarlierReview, Finding, Findings, Harm, TestedCause, explain};
use crate::faults::Table;
use crate::faults::tests::{experiment, filled, parse, plan};
use crate::need::{self, ALL};
use crate::trial;
use crate::why::Mechanism;

pub(super) fn review(design: &str) -> (Table, Findings) {
    review_with_seeds(design, 1)
}

pub(super) fn review_with_seeds(design: &str, seeds: u64) -> (Table, Findings) {
    let table = filled(design, seeds);
    let unexplained = Findings::of(&table);
    let cells = unexplained.unfolded().into_iter().flat_map(Finding::to_explain);
    let reasons =
        cells.map(|cell| (*cell, explain(&table.example(cell).unwrap().0, cell.property.unwrap())));
    let findings = Findings::explained(&table, &Vec::from_iter(reasons));

    // Whatever else a test looks at, the run of each finding has to show it.
    for finding in &findings.list {
        let text = table.example(&finding.cell).unwrap().0.to_text();
        let read = Scenario::parse(&text, catalogue::ALL).unwrap();
        let verdicts = trial::run(&read, Seed(0), &|_| false).unwrap().verdicts;
        assert!(verdicts[finding.property].is_broken(), "{}: {text}", finding.title);
    }
    (table, findings)
}

pub(super) fn titles(findings: &Findings) -> Vec<&str> {
    findings.list.iter().map(|finding| finding.title.as_str()).collect()
}

pub(super) fn only(findings: &Findings, harm: Harm) -> &Finding {
    let mut found = findings.list.iter().filter(|finding| finding.harm == harm);
    match (found.next(), found.next()) {
        (Some(finding), None) => finding,
        _ => panic!("not one finding of {harm:?}: {:?}", titles(findings)),
    }
}

pub(super) fn requests(finding: &Finding) -> u64 {
    finding.size.as_ref().unwrap().requests
}

fn why(finding: &Finding) -> &str {
    finding.why.as_ref().unwrap().trim_start_matches("Because ").trim_end_matches('.')
}

#[test]
fn own_flaws_are_ranked_by_harm_before_single_nodes_and_missing_timeouts() {
    let (_, findings) = review(
        "load buyers every 200ms\n  do api.buy\nload visitors every 100ms\n  do api.browse
service api workers=4\n  on buy: bank.charge\n  on browse: work 1ms; read db
external bank\n  on charge: fact charged\nstore db
edge buyers -> api timeout=1s\nedge visitors -> api timeout=1s\nedge api -> bank timeout=2s retries=1
promise charged at most once\npromise 95% of visitors succeed\npromise p99 of buyers < 1ms\n",
    );
    let harms: Vec<Harm> = findings.list.iter().map(|finding| finding.harm).collect();
    let all = [Harm::WithoutFault, Harm::Data, Harm::Spreads, Harm::SinglePoint, Harm::NoRecovery];
    assert_eq!(harms, all, "{:?}", titles(&findings));

    assert_eq!(why(&findings.list[2]), "calls to bank hold every worker of api");
    assert_eq!(findings.list[3].title, "api and db are single points of failure");
    assert_eq!(findings.list[4].title, "A timeout is missing or too long on api -> db");
}

#[test]
fn a_design_that_loses_updates_does_not_look_safe() {
    let (table, findings) = review(
        "load voters every 100ms keys=1\n  do poll.vote
service poll replicas=2\n  on vote: n = read tally; work 150ms; write tally n + 1\nstore tally
edge voters -> poll timeout=1s retries=2\nedge poll -> tally timeout=200ms
promise no lost update in tally\n",
    );
    assert!(findings.headline.starts_with("A promise breaks without any fault."));
    assert_eq!(findings.survives, [""; 0]);

    // Each vote but the first is read before the previous one is written.
    let finding = &findings.list[0];
    let votes = table.plan.baseline()[0].end / 100_000;
    assert!((votes - 2..=votes).contains(&requests(finding)), "{}", finding.extent);
    let edge = Some(["poll", "tally"].map(String::from));
    assert_eq!(
        finding.causes,
        [TestedCause { mechanism: Mechanism::Race, block: "poll".into(), edge }]
    );
}

#[test]
fn the_size_is_the_requests_of_the_outage_however_late_they_fail() {
    for timeout in ["100ms", "30s"] {
        let (_, findings) = review(&format!(
            "load users every 50ms\n  do web.page\nservice web\n  on page: work 2ms
edge users -> web timeout={timeout}\npromise 80% of users succeed\n"
        ));
        let finding = only(&findings, Harm::SinglePoint);
        assert!((100..=101).contains(&requests(finding)), "{}", finding.extent);
        assert_eq!(finding.size.as_ref().unwrap().duration, Some(Duration::secs(5)));
    }
}

#[test]
fn a_replica_resolves_a_single_point_of_failure_only_if_callers_fail_over() {
    let with = |replicas: u8, policy: &str| {
        review(&format!(
            "load users every 200ms\n  do api.get\nservice api replicas={replicas}\n  on get: work 1ms
edge users -> api timeout=200ms {policy}\npromise 95% of users succeed\n"
        ))
    };
    let (table, findings) = with(1, "");
    let earlier = EarlierReview { table, findings };
    for (policy, counts) in [("", (0, 1)), ("retries=3 check=500ms", (1, 0))] {
        let (table, findings) = with(2, policy);
        let changes = earlier.changes(&table, &findings);
        assert_eq!((changes.resolved.len(), changes.changed.len()), counts, "{changes:?}");
    }
}

#[test]
fn the_loss_of_a_region_that_has_a_standby_is_not_called_expected() {
    let (_, findings) = review(
        "region east\nregion west\nload users every 200ms\n  do write db
store db like=postgres replicas=2 region=east,west\nedge users -> db timeout=200ms\npromise 95% of users succeed\n",
    );
    let sentence = findings.expected.unwrap().sentence;
    assert!(
        sentence.contains("(db), or the calls to it; or that makes a primary slow"),
        "{sentence}"
    );
}

#[test]
fn a_sound_design_has_only_expected_outages() {
    let (table, findings) = review(
        "region eu zones=3\nload buyers every 200ms\n  do api.order
service api replicas=3\n  on order: try recs.top else skip; write orders[request] 1
service recs\n  on top: work 5ms\nstore orders replicas=3 mode=majority lag=100ms
edge buyers -> api timeout=1500ms retries=3 check=500ms eject=3 eject-for=5s
edge api -> recs timeout=100ms\nedge api -> orders timeout=300ms retries=4
promise acknowledged writes stay in orders\npromise 99% of buyers succeed\n",
    );
    assert_eq!(titles(&findings), [""; 0]);
    assert_eq!(findings.single_points_of_failure(&table), [""; 0]);
    assert!(findings.expected.unwrap().sentence.contains("(api, orders or region eu)"));
    let survives = findings.survives.join(" ");
    assert!(
        survives.contains("one node of api") && survives.contains("recs as a whole"),
        "{survives}"
    );
}

#[test]
fn an_outage_without_a_promise_is_not_survived() {
    let (_, findings) = review(
        "load users every 100ms\n  do web.page\nservice web\n  on page: work 2ms
edge users -> web timeout=1s\n",
    );
    assert!(findings.headline.ends_with("only promises to recover."), "{}", findings.headline);
    assert!(findings.survives.is_empty() && findings.unpromised.is_some());
}

#[test]
fn lost_writes_are_those_that_were_not_shipped() {
    let (table, _) = review(
        "load users every 100ms\n  do write db[request] 1\nstore db replicas=3 replication=stream lag=1s failover=2s
edge users -> db timeout=200ms\npromise acknowledged writes stay in db\n",
    );
    let down = experiment(&table, "db0 down");
    let size = table.size_of(&table.cell(down, Some(1)).unwrap()).unwrap();
    assert!((9..=11).contains(&size.requests), "{size}");
}

#[test]
fn a_late_effect_is_not_called_lost() {
    let (_, findings) = review(
        "load users every 200ms\n  do api.join\nservice api\n  on join: fact joined; publish events.joining
broker events\nservice mailer\n  on events.joining: fact mailed
edge users -> api timeout=1s\nedge api -> events timeout=200ms\nedge events -> mailer timeout=1s
promise joined => mailed within 2s\n",
    );
    assert!(only(&findings, Harm::Data).extent.contains("are not mailed by the end of the run"));
    let late = only(&findings, Harm::SinglePoint);
    assert_eq!(late.title, "mailer is a single point of failure");
    assert!(late.extent.contains("are mailed only after more than 2 s"), "{}", late.extent);
}

#[test]
fn each_edge_that_repeats_an_effect_is_a_finding() {
    let (table, findings) = review(
        "load users every 200ms\n  do api.buy\nservice api\n  on buy: pay.charge\nservice pay\n  on charge: fact charged
edge users -> api timeout=1s retries=1\nedge api -> pay timeout=200ms retries=1\npromise charged at most once\n",
    );
    let mut blocks: Vec<&str> =
        findings.list.iter().map(|finding| table.plan.block_name(finding.blocks[0])).collect();
    blocks.sort_unstable();
    assert_eq!(blocks, ["api", "pay"]);
}

#[test]
fn promises_that_the_same_requests_break_are_one_finding() {
    let (_, findings) = review(
        "load users every 200ms\n  do fact seat; fact room; reject if 50%; fact paid
promise seat = paid within 1s\npromise room = paid within 1s\n",
    );
    assert_eq!(findings.headline, "2 promises break without any fault.");
    assert_eq!(only(&findings, Harm::WithoutFault).other_properties, [2]);
}

#[test]
fn a_fallback_in_daily_use_is_not_called_needless() {
    let (_, findings) = review(
        "load apps every 50ms\n  do api.ask\nservice api\n  on ask: try provider.ask else backup.ask
external provider limit=8/s\nexternal backup\nedge api -> provider timeout=1s
edge api -> backup timeout=1s\npromise 99% of apps succeed\n",
    );
    let mut of_backup = titles(&findings);
    of_backup.retain(|title| title.contains("backup"));
    assert!(matches!(of_backup[..], [title] if title.ends_with("their fallback")), "{of_backup:?}");
}

#[test]
fn a_failure_spreads_within_a_mix_only_if_it_hits_more_than_its_share() {
    let design = |edge: &str| {
        format!(
            "load users every 25ms\n  do:\n    90%: api.browse\n    10%: api.buy
service api workers=4\n  on browse: work 1ms\n  on buy: bank.charge\nexternal bank
edge users -> api timeout=1s\nedge api -> bank {edge}\npromise 99% of users succeed\n"
        )
    };
    let (_, shared) = review(&design("timeout=4s"));
    assert!(only(&shared, Harm::Spreads).title.ends_with("although most of them do not need it"));
    let (_, isolated) = review(&design("timeout=4s bulkhead=2"));
    assert_eq!(titles(&isolated), ["api is a single point of failure"]);
}

#[test]
fn waiting_for_a_cache_is_a_failure_that_spreads() {
    let (_, findings) = review(
        "load users every 100ms\n  do api.get\nservice api workers=200\n  on get: read db via hot\nstore db\ncache hot
edge users -> api timeout=1s\nedge api -> db timeout=100ms\nedge api -> hot timeout=2s\npromise 99% of users succeed\n",
    );
    let sentence = why(only(&findings, Harm::Spreads));
    assert!(sentence.starts_with("api → hot waits up to 2 s"), "{sentence}");
}

#[test]
fn the_reason_for_a_lost_node_is_that_of_its_block() {
    for (store, reason) in [
        ("replicas=2", "db has no majority left"),
        ("replicas=3 promote=manual", "db has no automatic failover"),
        ("replicas=3 failover=3s", "db has to fail over to a new primary"),
        ("replicas=2 mode=sync", "db0 waits for its replicas"),
        ("shards=2", "a shard of db has only one node"),
        ("replicas=3 mode=quorum zone=eu-a", "all nodes of db are in one zone"),
    ] {
        let (_, findings) = review(&format!(
            "region eu zones=3\nload users every 200ms\n  do write db[request] 1; read other\nstore db {store}
store other zone=eu-c\nedge users -> db timeout=200ms\nedge users -> other timeout=50ms fallback
promise 95% of users succeed\n"
        ));
        let reasons: Vec<&str> = findings.list.iter().map(why).collect();
        assert!(reasons.iter().any(|why| why.starts_with(reason)), "{store}: {reasons:?}");
    }
}

#[test]
fn a_table_that_is_being_filled_claims_only_what_has_run() {
    let (mut table, whole) = review(
        "load users every 100ms\n  do try a.get else b.get\nexternal a\nexternal b
edge users -> a timeout=100ms\nedge users -> b timeout=100ms\npromise 99% of users succeed\n",
    );
    // No request reaches b, so its loss proves nothing.
    assert_eq!(whole.survives, ["Survives the permanent loss of a as a whole."]);
    assert_eq!(whole.rides_out, ["Rides out 5 s of any fault of a as a whole."]);
    assert_eq!(whole.unchecked, ["Not checked: b, which gets no request without a fault."]);
    table.set(0, None);
    let (partial, all) = (Findings::of(&table), table.singles());
    assert_eq!(
        partial.headline,
        format!("No findings from {} of the {all} single faults.", all - 1)
    );
    assert!(partial.survives.is_empty() && partial.rides_out.is_empty());
}

#[test]
fn a_fault_that_fails_requests_is_not_ridden_out_within_an_error_budget() {
    let (_, findings) = review(
        "load users every 100ms\n  do api.get\nservice api replicas=10 workers=64\n  on get: work 1ms
edge users -> api timeout=200ms\npromise 50% of users succeed\n",
    );
    assert!(!findings.rides_out.concat().contains("one node of api"), "{:?}", findings.rides_out);
}

#[test]
fn an_outage_that_retries_outlast_is_not_survived() {
    let (_, findings) = review(
        "region eu zones=3\nload phones every 200ms\n  do notes.save
service notes replicas=3 workers=64\n  on save: write pages[request] 1\nstore pages
edge phones -> notes timeout=3s retries=4 backoff=exponential(1s..8s) check=1s
edge notes -> pages timeout=2s\npromise 99% of phones succeed\n",
    );
    assert_eq!(titles(&findings), ["pages is a single point of failure"]);
    assert_eq!(
        findings.survives,
        ["Survives the permanent loss of one node of notes; or of zone eu-b or zone eu-c."]
    );
    assert!(findings.rides_out.concat().contains("region eu"), "{:?}", findings.rides_out);
}

#[test]
fn a_consumer_is_checked_only_by_a_promise_that_it_gets_done() {
    let design = "load users every 200ms\n  do publish jobs.new\nbroker jobs
service worker\n  on jobs.new: fact done\nedge users -> jobs timeout=200ms\npromise 99% of users succeed\n";
    let (_, unpromised) = review(design);
    assert_eq!(
        unpromised.unchecked,
        ["Not checked: the availability of worker, which no promise covers."]
    );
    assert!(unpromised.survives.is_empty() && unpromised.rides_out.is_empty());

    let promised = format!("{design}promise new => done within 1min\n");
    let (_, alone) = review(&promised);
    assert_eq!(titles(&alone), ["worker is a single point of failure"]);
    assert!(alone.survives.is_empty() && alone.unchecked.is_empty());
    let (_, pair) = review(&promised.replace("service worker", "service worker replicas=2"));
    assert_eq!(pair.survives, ["Survives the permanent loss of one node of worker."]);
}

#[test]
fn missing_timeouts_are_one_finding_once_they_are_tested() {
    let (table, findings) = review(
        "load users every 200ms\n  do api.get\nservice api workers=4
  on get: read db; try ads.get else skip\nstore db\nexternal ads
edge users -> api timeout=1s\npromise 99% of users succeed\n",
    );
    let [_, last] = titles(&findings)[..] else { panic!("{:?}", titles(&findings)) };
    assert!(last.contains("api -> db") && last.contains("api -> ads"), "{last}");
    assert!(!titles(&Findings::of(&table)).concat().contains("missing"));
}

#[test]
fn cells_that_look_different_are_one_finding_if_their_tested_cause_is_the_same() {
    let (table, findings) = review(
        "load users every 100ms\n  do api.get\nservice api workers=1\n  on get: work 300ms
edge users -> api timeout=1s\npromise 99% of users succeed\npromise p99 of users < 500ms\n",
    );
    assert!(Findings::of(&table).list.len() > findings.list.len());
    assert_eq!(only(&findings, Harm::WithoutFault).causes[0].mechanism, Mechanism::Overload);
}

#[test]
fn a_reason_cites_the_edge_of_the_load_with_the_promise() {
    let (_, findings) = review(
        "load doctors every 100ms\n  do records.open\nload bots every 25ms\n  do records.open
service records replicas=2 workers=200\n  on open: work 3ms
edge doctors -> records timeout=1s\npromise 99% of doctors succeed\n",
    );
    let reason = why(only(&findings, Harm::SinglePoint));
    assert!(
        reason.starts_with("doctors keeps calling records") && !reason.contains("timeout"),
        "{reason}"
    );
}

#[test]
fn a_request_needs_what_it_cannot_do_without() {
    for (steps, needed, used) in [
        ("x.get", ALL, ALL),
        ("x.get if 25%", ALL / 4, ALL / 4),
        ("try x.get else skip", 0, ALL),
        ("try x.get else fail", ALL, ALL),
        ("try x.get else x.put", ALL, ALL),
        ("fail if 50%; y.get", 0, 0),
        ("send x.get", 0, 0),
        ("x.get if key = 1", ALL, ALL),
        ("y.get & x.get", ALL, ALL),
        ("repeat 40: x.get if 10%", ALL, ALL),
    ] {
        let scenario = parse(&format!(
            "load users every 1s\n  do api.run\nservice api\n  on run: {steps}\nexternal x\nexternal y\n"
        ));
        let model = language::model_of(scenario.pattern, &scenario.setup).unwrap();
        let is_x = |edge: &Edge| model.block(edge.to).name == "x";
        assert_eq!(
            (need::needing(&model, 0, &is_x), need::using(&model, 0, &is_x)),
            (needed, used),
            "{steps}"
        );
    }
}

#[test]
fn slow_starts_are_one_finding() {
    let (_, findings) = review(
        "load users every 200ms\n  do api.get\nservice api start=20s supervised\n  on get: ads.get; tax.get
service ads start=20s supervised\n  on get: work 1ms\nservice tax start=2s supervised\n  on get: work 1ms
edge users -> api timeout=1s\nedge api -> ads timeout=100ms\nedge api -> tax timeout=100ms\n",
    );
    let Finding { title, blocks, .. } = only(&findings, Harm::NoRecovery);
    assert!(
        title.starts_with("The slow start of") && matches!(blocks[..], [1, 2] | [2, 1]),
        "{title}"
    );
}

#[test]
fn a_flaw_that_a_setting_states_is_listed_once() {
    for (ending, listed) in [("", 2), ("# from: rollout a.yaml:6", 2), ("assumed=times", 0)] {
        let (table, findings) = review(&format!(
            "region eu zones=3\nload users every 200ms\n  do web.get; ads.get
service web replicas=2 start=3s rollout=replace batch=100% zone=eu-a  {ending}\n  on get: work 1ms
service ads replicas=3\n  on get: work 1ms\nedge users -> ads timeout=50ms fallback
edge users -> web timeout=200ms\npromise 99% of users succeed\n"
        ));
        let is_flaw = |found: &&Finding| matches!(found.cause, Cause::Deploy | Cause::OneZone);
        assert_eq!(findings.list.iter().filter(is_flaw).count(), listed);
        assert_eq!(findings.unfolded().into_iter().filter(is_flaw).count(), 2);
        for finding in findings.unfolded() {
            let fault = table.plan.describe(table.faults(finding.cell.experiment));
            assert!(findings.entries()[finding.number - 1].lines(&table).concat().contains(&fault));
        }
    }
}

#[test]
fn only_what_late_work_needs_is_its_single_point_of_failure() {
    let design = "load buyers every 500ms\n  do web.buy\nload visitors every 500ms\n  do web.show
service web\n  on buy: publish jobs.placed\n  on show: read products via prices
service mailer\n  on jobs.placed: read texts via recent; try ads.get else skip; fact mailed
store products\nstore texts\ncache prices\ncache recent\nexternal ads\nbroker jobs
promise placed => mailed within 5s\n";
    let plan = plan(design, 1);
    let needed =
        (2..plan.design.blocks.len()).filter(|block| super::coverage::stalls(&plan, 1, *block));
    assert_eq!(
        Vec::from_iter(needed.map(|block| plan.block_name(block))),
        ["web", "mailer", "texts", "jobs"]
    );
}
