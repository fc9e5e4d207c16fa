//! What the model refuses or warns of, its limits, and the names of its nodes.

use pattern::language::Language;
use run::Sim;

use super::outcome::{parse, run, scenario, text};
use crate::frontend::Designs;
use crate::limits;

const USERS: &str = "load users every 100ms\n  do api.get\nservice api\n  on get: skip";

/// The line and the sentence of each error.
fn errors(design: &str) -> Vec<(usize, String)> {
    let errors = Designs.diagnose(&design.lines().collect::<Vec<_>>(), &[]).errors;
    errors.into_iter().map(|it| (it.statement, it.message.to_string())).collect()
}

fn lines(count: usize, line: impl Fn(usize) -> String) -> String {
    (0..count).map(|nth| format!("\n{}", line(nth))).collect()
}

#[test]
fn each_mistake_has_one_error_on_its_line() {
    for (rest, line, sentence) in [
        ("store api", 4, "There is a block “api” already"),
        ("  on get: skip", 4, "api has “on get” already"),
        ("  on put: bnak.pay\nexternal bank", 4, "bank"),
        ("  on put: api.get", 4, "api cannot call itself"),
        ("  on put: read users", 4, "users is a load, not a store or a cache"),
        ("  on put: fact paid total", 4, "variable"),
        ("  on put prefetch=3: skip", 4, "“prefetch” needs an event"),
        ("  on put: lock rows\nstore rows replicas=3 mode=quorum", 4, "needs a primary"),
        ("  on put: write hot 1 if unchanged\ncache hot", 4, "Only a write to a store"),
        ("  on put: web.show\nservice web\n  on show: api.put", 4, "api.put → web.show → api.put"),
        ("service web\n  on show: api.gte", 5, "get"),
        ("load idle open 1/s", 4, "idle does nothing"),
        ("load slow open 1/s think=1s\n  do skip", 4, "“think” needs a closed load"),
        ("load slow closed 10001 think=1s\n  do skip", 4, "from 1 to 10000"),
        ("promise p99 < 300ms", 4, "as in p99 of users < 300ms"),
        ("promise p99.9 < 300ms", 4, "Expected “of” as in p99 of users < 300ms"),
        ("promise availability >= 99.9%", 4, "as in 99.9% of users succeed"),
        ("  on put: rows.drop\nstore rows", 4, "not a service or a broker or an external"),
        ("  on one startup: skip\n  on two startup: skip", 5, "for one operation of a service"),
        ("service web period=5s", 4, "“period” needs autoscale"),
        ("service web replicas=3 max-replicas=2", 4, "at least as many"),
        ("store rows replicas=3 mode=quorum fencing", 4, "“fencing” needs a primary"),
        ("broker jobs rebalance=2s", 4, "needs a log"),
        ("edge api -> users timeout=1s", 4, "api does not call users"),
        ("edge users -> api key-ttl=1s", 4, "“key-ttl” needs “idempotent”"),
        ("edge users -> api probe=health", 4, "health"),
        ("region east\nregion east", 5, "There is a region “east” already"),
        ("region east\ndistance east east 1ms", 5, "two different regions"),
        ("region east\nstore rows zone=east-b", 5, "zone"),
        ("promise no lost update in api", 4, "api is a service, not a store"),
        ("promise 99% of api succeed", 4, "api is a service, not a load"),
    ] {
        let found = errors(&format!("{USERS}\n{rest}"));
        let is_right = matches!(&found[..], [(at, it)] if *at == line && it.contains(sentence));
        assert!(is_right, "{rest}: {found:?}");
    }
    assert!(errors("store rows")[0].1.contains("needs a load"));
}

#[test]
fn the_errors_of_the_text_and_of_the_model_are_reported_at_once() {
    let design = "load users open 20/s\n  do api.gte\nservice api wrokers=3\n  on get: read rwos; fact paid x\n\
                  store rows replicas=3 mode=quorum fencing\npromise no lost update in users\nedge users -> nobody";
    let lines: Vec<usize> = errors(design).iter().map(|it| it.0).collect();
    assert_eq!(lines, [1, 2, 3, 3, 4, 5, 6], "{:?}", errors(design));
}

#[test]
fn what_cannot_have_an_effect_is_a_warning() {
    let design = |event, fact, policy| {
        format!(
            "load users every 1s\n  do publish events.placed\nbroker events\nservice mail\n  \
             on events.{event}: fact mailed\nedge events -> mail {policy}\npromise {fact} at most once\nuntil 1s"
        )
    };
    let remarks = |design: String| scenario(&design).start().unwrap().remarks().to_vec();
    assert_eq!(remarks(design("placed", "mailed", "retries=1")), [""; 0]);
    let found = remarks(design("plcaed", "maield", "hedge=1s"));
    let expected = [
        ["“on events.plcaed” never runs", "events.placed"],
        ["“hedge” has no effect", "events -> mail"],
        ["cannot be exercised", "mailed"],
    ];
    assert_eq!(found.len(), expected.len(), "{found:?}");
    for (remark, parts) in found.iter().zip(expected) {
        assert!(parts.iter().all(|it| remark.contains(it)), "{remark}");
    }
}

#[test]
fn a_load_in_two_regions_is_a_warning() {
    let remarks = |regions| {
        let design = format!(
            "region east\nregion west\nload users every 1s region={regions}\n  do api.get\n\
             service api\n  on get: work 1ms\nuntil 1s"
        );
        scenario(&design).start().unwrap().remarks().concat()
    };
    assert_eq!(remarks("west"), "");
    assert!(remarks("east,west").contains("All requests from users come from east"));
}

#[test]
fn an_input_has_to_suit_its_block() {
    for (action, is_valid) in [
        ("scale web to 4", true),
        ("scale web to 5", false),
        ("scale api to 2", false),
        ("deploy api", true),
        ("deploy rows", false),
        ("flush rows", false),
        ("promote api", false),
        ("rebuild rows", false),
        ("input users rate 5/s", false),
        ("input api read-only", false),
        ("input api latency 1s on get", true),
        ("input api latency 1s on put", false),
        ("crash zone east-a", false),
    ] {
        let design = format!("{USERS}\nservice web max-replicas=4\nstore rows\nat 1s {action}");
        assert_eq!(parse(&text(&design)).is_ok(), is_valid, "{action}");
    }
}

/// A design at each limit runs, and one beyond it has an error that names the limit.
#[test]
fn each_limit_from_both_sides() {
    type Lines = fn(usize) -> String;
    let cases: [(usize, Lines); 19] = [
        (limits::BLOCKS, |n| lines(n - 2, |it| format!("store rows{it}"))),
        (limits::NODES, |n| format!("\nservice web replicas={}", n - 2)),
        (limits::PROMISES, |n| lines(n, |it| format!("promise queue of api < {}", it + 1))),
        (limits::PARTS, |n| lines(n - 1, |it| format!("  on other{it}: skip"))),
        (limits::PARTS, |n| "; skip".repeat(n - 1)),
        (limits::PARTS, |n| format!("; {}\nexternal bank", vec!["bank.pay"; n].join(" & "))),
        (limits::DEPTH, |n| {
            let nested = lines(n, |it| format!("    {}if 99%:", "  ".repeat(it)));
            format!("\n  on put:{nested} skip")
        }),
        (limits::REPETITIONS.into(), |n| format!("\n  on put:\n    repeat {n}: skip")),
        (limits::COUNT.into(), |n| format!("\nservice web workers={n}")),
        (limits::COUNT.into(), |n| format!("\nload many closed {n}\n  do wait 1s")),
        (limits::KEYS as usize, |n| format!("\nload many every 1s keys=zipf({n})\n  do skip")),
        (limits::KEYS as usize, |n| format!("\ncache hot size={n}")),
        (limits::REPLICAS.into(), |n| format!("\nstore rows mode=majority replicas={n}")),
        (limits::REGIONS, |n| lines(n, |it| format!("region r{it} zones={}", limits::ZONES))),
        (limits::ZONES.into(), |n| format!("\nregion east zones={n}")),
        (limits::NAME, |n| format!("\nstore {} replicas=2", "x".repeat(n))),
        (limits::NUMBER as usize, |n| format!("; x = {n}; fact big x + x")),
        (limits::ROLES, |n| {
            let scaled = lines(60, |it| format!("service web{it} autoscale=1..2 at 50%"));
            scaled + &lines(n - 122, |it| format!("store rows{it}"))
        }),
        (limits::ITERATIONS as usize, |n| {
            format!("\n  on put:\n    repeat 100:\n      repeat {}: skip", n.div_ceil(100))
        }),
    ];
    for (nth, (limit, rest)) in cases.into_iter().enumerate() {
        let outcome = run(&format!("{USERS}{}\nuntil 1050ms", rest(limit)));
        assert_eq!(outcome.successes("users"), 10, "case {nth}");
        let found = errors(&format!("{USERS}{}", rest(limit + 1)));
        let names_it = |it: &str| it.replace(',', "").contains(&limit.to_string());
        assert!(matches!(&found[..], [(_, it)] if names_it(it)), "case {nth}: {found:?}");
    }
}

/// A request passes through 199 services with 995 nodes, in 198 steps of work and 398 messages. Of 64
/// promises, the last two are broken.
#[test]
fn the_largest_design_works() {
    let last = limits::BLOCKS - 2;
    let services =
        lines(last, |it| format!("service s{it} replicas=5\n  on get: work 1ms; s{}.get", it + 1));
    let promises = lines(limits::PROMISES, |it| {
        format!("promise users answered within {}ms for 100%", 260 - it)
    });
    let outcome = run(&format!(
        "load users every 100ms\n  do s0.get{services}\nservice s{last} replicas=9\n  on get: skip{promises}\n\
         until 1250ms"
    ));
    let cluster = outcome.sim.cluster::<crate::Design>().expect("it is a design");
    assert_eq!(cluster.ids().count(), limits::NODES);
    assert_eq!((outcome.successes("users"), outcome.latency("users")), (10, 198.4));
    let broken: Vec<bool> = outcome.promises().iter().map(|it| it.is_broken()).collect();
    assert_eq!(broken, Vec::from_iter((0..limits::PROMISES).map(|it| it >= 62)));
}

#[test]
fn nodes_have_the_names_of_their_blocks_and_never_the_same() {
    for (blocks, names) in [
        ("service web replicas=2", "web0 web1"),
        ("service s3 replicas=2", "s3-0 s3-1"),
        (
            "service api-v2\nstore orders_db\nexternal PaymentService",
            "api-v2 orders_db PaymentService",
        ),
        ("service web replicas=2\nservice web1", "web-0 web-1 web1"),
        ("service s3 replicas=2\nservice s3-0", "s3-_0 s3-_1 s3-0"),
        ("service web autoscale=1..2 at 50%", "web0 web1 web-autoscaler"),
        (
            "service web autoscale=1..2 at 50%\nstore web-autoscaler",
            "web0 web1 web-autoscaler web-autoscaler_",
        ),
    ] {
        let sim = run(&format!("{USERS}\n{blocks}\nuntil 1ms")).sim;
        let ids: Vec<_> = sim.cluster::<crate::Design>().unwrap().ids().skip(2).collect();
        let found: Vec<&str> = ids.iter().map(|id| sim.names().of(*id)).collect();
        assert_eq!(found.join(" "), names);
        for (id, name) in ids.into_iter().zip(found) {
            assert_eq!(sim.names().find(name), Some(id));
            let crash = scenario(&format!("{USERS}\n{blocks}\nat 1s crash {name}"));
            assert_eq!(crash.setup.actions[0].action, kernel::action::Action::Crash(vec![id]));
            assert_eq!(parse(&crash.to_text()).unwrap().setup, crash.setup);
        }
    }
}

#[test]
fn a_mistyped_operation_of_an_external_dependency_is_a_warning() {
    for (called, count) in [("charge", 0), ("chrage", 1), ("refund", 0)] {
        let design = format!(
            "load users every 1s\n  do bank.{called}\nexternal bank\n  on charge: wait 5ms\nuntil 1s"
        );
        assert_eq!(scenario(&design).start().unwrap().remarks().len(), count, "{called}");
    }
}

#[test]
fn an_operation_that_nothing_calls_is_a_warning() {
    for (rest, count) in
        [(": skip", 1), (" startup: skip", 0), (": skip\nedge users -> api probe=start", 0)]
    {
        let sim = scenario(&format!("{USERS}\n  on start{rest}")).start().unwrap();
        assert_eq!(sim.remarks().len(), count, "{rest}");
    }
}
