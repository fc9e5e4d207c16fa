//! The files of the profiles, and what designs inherit from them.

use pattern::editor::{Change, Part};

use super::*;
use crate::edit::{self, Edit, Target};
use crate::editor::{EDITOR, first_message};
use crate::text::tree::Tree;
use crate::{Reading, model, products};

#[test]
fn each_profile_is_complete_and_has_its_own_names() {
    for profile in all() {
        let name = profile.name;
        assert!(!profile.product.is_empty() && !profile.about.is_empty(), "{name}");
        assert!(!profile.controls.is_empty(), "{name} marks no setting");
        assert!(!profile.keywords().is_empty(), "no statement can name {name}");
        assert!(profile.names().all(|alias| find(alias).is_some_and(|found| found.name == name)));

        for control in &profile.controls {
            let can_refuse = control.freedom != Freedom::Adjustable
                || control.bounds.is_some()
                || control.name.contains("{s}");
            assert!(!control.source.is_empty(), "{control:?}");
            assert!(!can_refuse || control.refusal.ends_with('.'), "{control:?}");
            assert!(control.value.is_none_or(|only| control.spec.parse(only).is_ok()));
            assert!(control.caveat.is_empty() || control.caveat.ends_with('.'), "{control:?}");
            if control.freedom == Freedom::Adjustable {
                assert!(!control.name.is_empty() || !control.caveat.is_empty(), "{control:?}");
                assert!(control.source.starts_with("https://"), "{control:?}");
            }
        }
    }
}

#[test]
fn each_line_of_configuration_has_a_trial() {
    let trials = include_str!("../../../../tests/fidelity/harness/configuration.py");
    let mut recipes = 0;
    for profile in all() {
        for control in profile.controls.iter().filter(|control| control.recipe.is_some()) {
            let (_, lines) = control.example().expect("a recipe has an example");
            let trial = format!("\n@trial(\"{}\", \"{}\")\n", profile.name, lines.join("\", \""));
            assert!(trials.contains(&trial), "configuration.py lacks {trial}");
            recipes += 1;
        }
    }
    assert_eq!(trials.matches("\n@trial(").count(), recipes, "a trial has no recipe");
}

#[test]
fn a_line_needs_its_caveat_and_the_way_to_apply_it() {
    for (text, is_valid) in [
        ("\n[controls]\nstore: queue | adjustable | `q {}` | apply here | caveat Slow.", true),
        ("\n[controls]\nstore: queue | adjustable | `q {}` | apply here", false),
        ("\n[controls]\nstore: queue | adjustable | `q {}` | caveat Slow.", false),
        ("\n[controls]\nstore: queue | adjustable | caveat Write `q 1`.", false),
    ] {
        assert_eq!(file::read("test", text).is_ok(), is_valid, "{text}");
    }
}

const LOAD: &str = "load users open 1/s\n  do lb.get\nservice api\n  on get: read db";

fn read(statements: &str) -> Result<Reading, String> {
    let text = format!("{LOAD}\n{statements}");
    crate::read(&text.lines().collect::<Vec<_>>(), &[]).map_err(first_message)
}

/// The retries from the balancer to `api`, and whether there are health checks. Printing must keep both.
fn policy(balancer: &str, edge: &str) -> (u16, bool) {
    let first = read(&format!("store db\nbalancer lb to=api {balancer}\n{edge}")).unwrap();
    let lines: Vec<&str> = first.canonical.iter().map(String::as_str).collect();
    let (tree, _) = model::read(&lines, &[]).unwrap();
    let settings = tree.edge_settings("lb", "api");

    let edge = first.model.edge(first.model.edge_between(3, 1).unwrap());
    assert_eq!(settings.optional(crate::keys::RETRIES), Some(edge.policy.retries));
    (edge.policy.retries, settings.find("check").is_some())
}

#[test]
fn a_design_overrides_a_profile_even_with_a_default() {
    assert_eq!(policy("", ""), (0, false));
    assert_eq!(policy("like=haproxy", ""), (3, true));
    assert_eq!(policy("like=nginx,HAProxy", ""), (3, true));
    assert_eq!(policy("like=haproxy", "edge lb -> api retries=7"), (7, true));
    assert_eq!(policy("like=haproxy", "edge lb -> api retries=0 check=off"), (0, false));
}

#[test]
fn a_form_shows_the_profile_and_can_override_it() {
    let design = read("store db\nbalancer lb to=api like=haproxy").unwrap();
    let lines: Vec<&str> = design.canonical.iter().map(String::as_str).collect();
    let part = Part::Edge("lb".into(), "api".into());
    let form = (EDITOR.form)(&lines, &part).unwrap();
    assert!(form.settings.iter().any(|shown| shown.spec.key == "retries" && shown.value == "3"));

    for (key, value, written) in
        [("retries", "0", "retries=0"), ("no-discovery", "", "no-discovery=off")]
    {
        let change = Change::Set {
            part: part.clone(),
            key: key.into(),
            value: value.into(),
            everywhere: false,
        };
        let changed = (EDITOR.change)(&lines, &change).unwrap();
        assert_eq!(changed.last(), Some(&format!("edge lb -> api {written}")));
    }
}

#[test]
fn a_wrong_product_gets_the_nearest_names() {
    for (product, expected) in [
        ("postgress", "There is no product “postgress”; did you mean “postgres”?"),
        ("oracle", "one of postgres, "),
        ("nginx", "write it after “balancer”"),
    ] {
        let error = read(&format!("store db like={product}\nbalancer lb to=api")).err().unwrap();
        assert!(error.contains(expected), "{error}");
    }
}

const PRODUCTS: [&str; 24] = [
    "load users open 1/s",
    "  do lb.get; api.get; door.view; gate.view; stock.take",
    "balancer lb to=api like=nginx",
    "service api replicas=2",
    "  on get: read pg via memo; read rds; read my; stock.count; publish mq.job; publish log.job",
    "  on mq.job: skip",
    "store pg like=postgres",
    "store rds like=rds",
    "store my like=mysql",
    "cache memo like=memcached",
    "broker mq like=rabbitmq",
    "broker log like=kafka",
    "balancer door to=site like=nginx",
    "balancer gate to=site like=haproxy",
    "service site like=kubernetes replicas=2",
    "  on view: read carts; stock.count",
    "service stock",
    "  on count: skip",
    "  on take: write carts",
    "store carts like=redis-sentinel",
    "edge lb -> api retries=2",
    "edge door -> site retries=2",
    "edge api -> stock like=envoy",
    "edge users -> api like=resilience4j,grpc retries=1",
];

/// The edits that give a block, or an edge `from>to`, these settings.
fn edits(place: &str, written: &str) -> (Tree, Vec<Edit>) {
    let (tree, _) = model::read(&PRODUCTS, &[]).map_err(first_message).unwrap();
    let (target, settings) = match (place.split_once('>'), tree.block(place)) {
        (Some((from, to)), _) => {
            (Target::Edge { from: from.into(), to: to.into() }, tree.edge_settings(from, to))
        }
        (_, block) => {
            (Target::Block(block.unwrap().kind, place.into()), block.unwrap().settings.clone())
        }
    };
    let pairs = written.split(' ').filter_map(|setting| setting.split_once('='));
    let edits =
        pairs.map(|(key, value)| edit::setting(target.clone(), &settings, key, value).unwrap());
    (tree, edits.collect())
}

#[test]
fn an_impossible_value_gets_a_warning_and_is_not_offered() {
    for (place, written, is_warned, offered) in [
        ("rds", "failover=500ms", true, None),
        ("rds", "failover=70s", false, None),
        ("rds", "mode=async", true, None),
        ("log", "session-timeout=1s", true, Some("session-timeout=6s")),
        ("log", "session-timeout=6s", false, Some("session-timeout=6s")),
        ("log", "session-timeout=1h", true, Some("session-timeout=30min")),
        ("memo", "evict=fifo", true, None),
        ("lb>api", "check=1s", true, None),
        ("lb>api", "eject-for=1500ms", true, Some("eject-for=2s")),
        ("users>lb", "check=1s", false, Some("check=1s")),
        ("users>api", "hedge=1s", false, None),
        ("users>api", "retries=9", false, Some("retries=9")),
    ] {
        let (tree, edits) = edits(place, written);
        let nearest = products::nearest(&tree, &edits[0]);
        assert_eq!(nearest.as_ref().map(|edit| edit.text.as_str()), offered, "{written}");

        let changed = edit::apply(&PRODUCTS, &edits).unwrap();
        let lines: Vec<&str> = changed.iter().map(String::as_str).collect();
        let (_, model) = model::read(&lines, &[]).unwrap();
        assert_eq!(model.remarks.len(), usize::from(is_warned), "{written}: {:?}", model.remarks);
    }
}

#[test]
fn a_product_does_only_what_its_profile_lists() {
    for (place, written, refusal) in [
        ("pg", "order=lifo", Some("lists no way to change “order”")),
        ("mq", "failover=1s", Some("lists no way")),
        ("gate>site", "retry-to=untried", Some("lists no way")),
        ("users>api", "slow-start=5s", Some("lists no way")),
        ("mq>api", "backoff=fixed(1s)", Some("a retry queue with a TTL")),
        ("door>site", "no-discovery=", Some("static list")),
        ("door>site", "retry-on=refused,reset,timeout,overload,error", Some("max_fails")),
        // Behind lb an operation publishes, while behind door all only read.
        ("lb>api", "retries=3", Some("POST")),
        ("lb>api", "retries=1", None),
        ("door>site", "retries=3", None),
        ("log", "partitions=8", None),
        // These are up to the application or the deployment.
        ("api>pg", "retries=2", None),
        ("lb>api", "idempotent=on", None),
        ("users>api", "fallback=on", None),
        ("site", "workers=64", None),
        ("memo", "single-flight=on", None),
        ("pg", "fencing=on", None),
        ("lb", "replicas=2", None),
    ] {
        let (tree, edits) = edits(place, written);
        match (products::obstacle(&tree, &edits[0]), refusal) {
            (Some(found), Some(phrase)) => assert!(found.contains(phrase), "{written}: {found}"),
            (found, _) => assert_eq!(found.as_deref(), refusal, "{written}"),
        }
    }
}

#[test]
fn a_setting_is_named_and_linked_unless_it_has_a_recipe() {
    for (place, written, expected) in [
        (
            "gate>site",
            "check=1s retry-to=other fall=2",
            "HAProxy 2.6, for gate → site: `option redispatch 1` in the backend, then reload. A retry then leaves \
             its sticky server. Set inter to 1s; fall to 2. See https://docs.haproxy.org/2.6/configuration.html",
        ),
        ("carts", "storage=durable", "`CONFIG SET appendfsync always` on each running server"),
        ("pg", "lock-timeout=1s", "`SET LOCAL lock_timeout = '1000ms';` at the start of"),
        ("rds", "lock-timeout=1s", "Set lock_timeout to 1s in each transaction"),
        ("pg", "mode=sync replicas=3", "wait for 2 of the standbys. A commit that is cancelled"),
        ("lb>api", "timeout=1s", "A POST is not resent. See https://nginx.org/"),
        ("lb>api", "eject=", "Set max_fails. See"),
        ("lb", "limit=50/s", "Set the rate of limit_req_zone to 50r/s. The rate is for each key"),
        ("lb", "limit=2.5/s", "limit_req_zone to 150r/m."),
        ("lb", "limit=10/min", "limit_req_zone to 10r/m."),
        ("users>api", "eject=5", "Set the outlier_detection_experimental policy, with"),
        ("users>api", "balance=least", "C core, which C++ and Python use, has no least-request"),
        (
            "my",
            "mode=sync replicas=3",
            "on each replica, and rpl_semi_sync_source_wait_for_replica_count to 2. Install the plugins",
        ),
        ("my", "mode=majority replicas=3", "rpl_semi_sync_source_wait_for_replica_count to 1."),
        ("my", "transaction-timeout=2min", "Set wait_timeout to 120 s."),
        ("log", "membership=static", "Set group.instance.id. Each consumer instance needs an ID"),
        (
            "api>stock",
            "hedge=50ms",
            "per_try_timeout to 50ms. It has no effect without a retry_policy",
        ),
        ("gate>site", "eject=3", "on-error to mark-down, and error-limit to 3."),
        ("gate>site", "retry-on=refused,timeout", "replay protection"),
        ("mq", "session-timeout=10s", "heartbeat to 3 s."),
        ("users>api", "retries=2", "gRPC 1.86, for users → api: Set maxAttempts to 3."),
        ("users>api", "retries=0", "gRPC 1.86, for users → api: Remove the retryPolicy"),
    ] {
        let (tree, edits) = edits(place, written);
        let texts = products::configuration(&tree, &edits);
        assert!(matches!(&texts[..], [text] if text.contains(expected)), "{texts:?}");
    }

    let (tree, impossible) = edits("mq>api", "timeout=1s");
    assert!(products::configuration(&tree, &impossible).is_empty());
}
