//! Changes that an editor makes to designs.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use pattern::editor::{Change, Part, SettingKind};

use super::{EDITOR, read};

const SHOP: &str = "\
load users open 20/s
  do api.buy
service api
  on buy: work 5ms; bank.pay; write orders; fact sold
external bank latency=80ms~
store orders
edge api -> bank timeout=1s
promise sold at most once
promise users answered within 1s for 99%";

pub(super) const BLANK: &str = "load users open 20/s\n  do api.ask\nservice api\n  on ask: work 5ms\nedge users -> api timeout=2s\n";

pub(super) const BANK: &str = "\
region eu zones=2
# Who pays
load users open 20/s
  do api.pay
service api replicas=2  # the front
  on pay:
    fee = rates.fee via prices
    total = fee + 10
    fail if total > 50
    transaction:
      balance = read accounts  # may be old
      if balance < total: reject
      else: write accounts balance - total fact paid publish events.paid with total
    try rates.log with fee else skip
    lease locks for 5s: write totals[fee] 1 through prices
    return total
service rates
  on fee: return 2
  on log: work 1ms
service views
  on events.paid: add totals 1; fact shown
store accounts initial=100
store totals
store locks
cache prices
broker events
edge api -> rates check=1s probe=fee  # health
edge api -> prices timeout=1s
edge accounts -> events retries=5
edge events -> views timeout=5s
promise paid => shown within 5s  # soon
promise sum of accounts and totals is constant
promise totals follows events.paid within 5s
promise lag of events < 5s
promise p99 of users < 1s
# The end";

#[track_caller]
fn bank(change: Change) -> String {
    changed(BANK, &change).unwrap_or_else(|sentence| panic!("{sentence}: {change:?}"))
}

fn edge(from: &str, to: &str) -> Part {
    Part::Edge(from.into(), to.into())
}

/// The keys of a part's form, with spaces around each.
fn keys(text: &str, part: &Part) -> String {
    let form = (EDITOR.form)(&text.lines().collect::<Vec<_>>(), part).expect("a part");
    let stated = form.settings.iter().filter(|setting| !super::derived::has(setting.spec.key));
    stated.fold(" ".into(), |all, it| all + it.spec.key + " ")
}

fn changed(text: &str, change: &Change) -> Result<String, String> {
    let lines: Vec<&str> = text.lines().collect();
    (EDITOR.change)(&lines, change).map(|lines| lines.join("\n"))
}

fn after(changes: &[Change]) -> String {
    let all = changes.iter().try_fold(SHOP.to_string(), |text, change| changed(&text, change));
    all.unwrap_or_else(|sentence| panic!("{sentence}: {changes:?}"))
}

fn set(part: Part, key: &str, value: &str, everywhere: bool) -> Change {
    Change::Set { part, key: key.into(), value: value.into(), everywhere }
}

fn block(name: &str) -> Part {
    Part::Block(name.into())
}

#[test]
fn a_new_block_is_called_by_the_selected_one() {
    let add = |kind: &str| Change::Add(kind.into(), Some("api".into()));
    let text = after(&[add("service"), add("broker"), add("store"), add("external")]);
    let steps = "fact sold; service.ask; publish events.sent; write store; partner.ask";
    assert!(text.contains(steps), "{text}");
    // A cache is asked before a store rather than before another service, and a load asks the block.
    let text = after(&[add("cache"), add("load")]);
    assert!(text.contains("bank.pay; read orders via cache;"), "{text}");
    assert!(text.contains("load users-b open 20/s\n  do api.buy"), "{text}");
}

#[test]
fn a_cache_keeps_its_edge_when_its_store_goes() {
    let lines = "load users open 20/s\n  do read posts via memo\nstore posts\ncache memo";
    for change in
        [Change::Disconnect("users".into(), "posts".into()), Change::Remove("posts".into())]
    {
        let text = changed(lines, &change).expect("a design");
        assert!(text.contains("do read memo\n"), "{text}");
    }
}

#[test]
fn caches_answer_reads_and_no_writes() {
    let lines = "load users open 20/s\n  do write posts\nstore posts";
    let text = changed(lines, &Change::Add("cache".into(), Some("users".into()))).expect("a cache");
    assert!(text.contains("do read posts via cache; write posts"), "{text}");
}

#[test]
fn only_blocks_that_can_be_called_are_offered() {
    let lines: Vec<&str> = SHOP.lines().collect();
    let callable = |name| (EDITOR.callable)(&lines, name);
    assert_eq!(callable("api"), ["bank", "orders"]);
    assert_eq!(callable("bank"), [""; 0]);
}

#[test]
fn brokers_deliver_to_services_and_stores_publish_to_brokers() {
    let text = after(&[
        Change::Add("broker".into(), Some("orders".into())),
        Change::Add("service".into(), Some("events".into())),
    ]);
    assert!(text.contains("store orders outbox=events.sent"), "{text}");
    assert!(text.contains("service service\n  on events.sent: work 5ms"), "{text}");
    let text = changed(&text, &Change::Rename("events".into(), "news".into())).expect("a name");
    assert!(text.contains("outbox=news.sent") && text.contains("on news.sent: "), "{text}");
    let cut = Change::Disconnect("news".into(), "service".into());
    let text = changed(&text, &cut).expect("it is connected");
    assert!(!text.contains("on news.sent"), "{text}");
}

#[test]
fn renamed_operations_are_called_by_their_new_names() {
    let operations = |name: &str, text: &str| Change::Operations(name.into(), text.into());
    let text = after(&[
        operations("api", "on order: bank.pay; fact sold"),
        Change::Add("broker".into(), Some("api".into())),
        Change::Add("service".into(), Some("events".into())),
        operations("service", "on events.sold: work 1ms"),
        operations("users", "do api.order; work 1s; read orders"),
    ]);
    assert!(text.contains("do api.order; work 1s; read orders"), "{text}");
    assert!(
        text.contains("do api.order") && text.contains("fact sold; publish events.sold"),
        "{text}"
    );
    // A new operation replaces none.
    let both = operations("api", "on look: work 1ms\non buy: work 5ms");
    let text = changed(SHOP.split("promise").next().unwrap_or_default(), &both).expect("a design");
    assert!(text.contains("do api.buy"), "{text}");
}

#[test]
fn a_block_goes_with_its_calls_settings_and_promises() {
    let text = after(&[Change::Remove("bank".into())]);
    assert!(!text.contains("bank") && text.contains("work 5ms; write orders; fact sold"), "{text}");
    let alone = after(&[Change::Remove("api".into())]);
    assert!(alone.starts_with("load users open 20/s\n  do work 1ms\nexternal bank"), "{alone}");
    let more = [
        Change::Add("load".into(), None),
        Change::Remove("users".into()),
        Change::Rename("users-b".into(), "Mobile App".into()),
    ];
    let text = after(&more);
    assert!(text.starts_with("service api") && !text.contains("answered"), "{text}");
    assert!(text.contains("load Mobile-App open"), "{text}");
}

#[test]
fn settings_are_written_read_and_restored() {
    let edge = Part::Edge("api".into(), "orders".into());
    let text = after(&[
        set(block("api"), "workers", "4", false),
        set(block("orders"), "unique", "on", false),
        set(edge.clone(), "retry", "3", true),
        set(block("users"), "requests", "closed", false),
        set(block("users"), "closed", "25", false),
    ]);
    for line in [
        "load users closed 25",
        "service api workers=4",
        "store orders unique",
        "edge users -> api retries=3",
        "edge api -> bank timeout=1s retries=3",
        "edge api -> orders retries=3",
    ] {
        assert!(text.lines().any(|it| it == line), "{line}\n\n{text}");
    }
    let lines: Vec<&str> = text.lines().collect();
    let form = (EDITOR.form)(&lines, &edge).expect("they are connected");
    let retry = form.settings.iter().find(|it| it.spec.key == "retries").expect("a setting");
    assert_eq!((form.kind, retry.value.as_str()), ("edge", "3"));
    let form = (EDITOR.form)(&lines, &block("api")).expect("a block");
    assert_eq!(
        form.operations.as_deref(),
        Some("on buy: work 5ms; bank.pay; write orders; fact sold")
    );
    let text = changed(&text, &set(edge, "retry", "", true)).expect("a default");
    assert!(!text.contains("retries"), "{text}");
}

#[test]
fn all_settings_can_be_set_to_what_they_offer() {
    let mut text = SHOP.to_string();
    for kind in ["cache", "broker"] {
        text = changed(&text, &Change::Add(kind.into(), Some("api".into()))).expect("a block");
    }
    let edge = Part::Edge("api".into(), "bank".into());
    let parts = ["users", "api", "bank", "orders", "cache", "events"].map(block);
    for part in parts.into_iter().chain([edge]) {
        let lines: Vec<&str> = text.lines().collect();
        for setting in (EDITOR.form)(&lines, &part).expect("a part").settings {
            let values = match setting.spec.kind {
                SettingKind::Flag => vec!["on"],
                SettingKind::Choice(words) => words.to_vec(),
                SettingKind::Number(low, high) => vec![low, high],
                SettingKind::Text => vec![setting.spec.default],
            };
            for value in values {
                let set = set(part.clone(), setting.spec.key, value, false);
                let result = changed(&text, &set);
                assert!(result.is_ok(), "{set:?}: {result:?}");
            }
        }
    }
}

#[test]
fn loads_are_multiplied() {
    for (load, double) in [
        ("open 20/s", "open 40/s"),
        (
            "open 1/s ramp=5/s over 9s burst=7/s for 1s every 2s",
            "open 2/s ramp=10/s over 9s burst=14/s for 1s every 2s",
        ),
        ("every 50ms", "every 25ms"),
        ("closed 5 think=0ms", "closed 10"),
    ] {
        let text = changed(&SHOP.replace("open 20/s", load), &Change::Load(200)).expect("a design");
        assert!(text.starts_with(&format!("load users {double}")), "{text}");
    }
}

#[test]
fn promises_are_offered_until_they_are_made() {
    let lines: Vec<&str> = SHOP.lines().collect();
    let promises = (EDITOR.promises)(&lines);
    assert_eq!(promises.made, ["sold at most once", "users answered within 1s for 99%"]);
    let offered = [
        "99.9% of users succeed",
        "p99 of users < 300ms",
        "RTO of users < 20s",
        "queue of api < 50",
        "recovers within 5s",
    ];
    assert_eq!(promises.offered, offered);
    let text = after(&[
        Change::Promise(String::new(), "recovers within 1s".into()),
        Change::Promise("sold at most once".into(), offered[4].into()),
    ]);
    assert_eq!(text.matches("recovers").count(), 1);
    assert!(text.contains("recovers within 5s") && !text.contains("at most once"), "{text}");
}

/// Whatever is done to a design, it stays a design, or a sentence says why not.
#[test]
fn any_changes_in_any_order_leave_a_design() {
    let mut rng = Rng::stream(Seed(1), Purpose::Faults);
    let (mut done, mut refused) = (0, 0);
    for round in 0..200 {
        let mut text = [SHOP, BANK][round % 2].to_string();
        for _ in 0..12 {
            let lines: Vec<&str> = text.lines().collect();
            let blocks = read(&lines).expect("a design").blocks;
            let mut any = || {
                let index = rng.below(blocks.len() as u64) as usize;
                blocks[index].name.text.clone()
            };
            let (one, other) = (any(), any());
            let kind = EDITOR.kinds[rng.below(EDITOR.kinds.len() as u64) as usize].0;
            let change = match rng.below(6) {
                0 | 1 => Change::Add(kind.into(), Some(one)),
                2 => Change::Connect(one, other),
                3 => Change::Disconnect(one, other),
                4 => Change::Remove(one),
                _ => Change::Rename(one, format!("{kind} x")),
            };
            match changed(&text, &change) {
                Ok(new) => {
                    done += 1;
                    text = new;
                }
                Err(sentence) => {
                    refused += 1;
                    assert!(!sentence.is_empty() && !sentence.ends_with('.'), "{sentence}");
                }
            }
        }
    }
    assert!(done > 1_000 && refused > 100, "{done} done, {refused} refused");
}

#[test]
fn the_blank_design_is_canonical() {
    assert_eq!(changed(BLANK, &Change::Load(100)).as_deref(), Ok(BLANK.trim_end()));
    assert_eq!(bank(Change::Load(100)), BANK);
}

#[test]
fn a_new_name_reaches_each_use() {
    for name in
        ["users", "api", "rates", "views", "accounts", "totals", "locks", "prices", "events"]
    {
        assert_eq!(
            bank(Change::Rename(name.into(), " My_S3 ".into())),
            BANK.replace(name, "My_S3")
        );
    }
    for (name, sentence) in
        [("rates", "already"), ("3d", "is not a name"), ("時計", "“時計” is not a name")]
    {
        let refused = changed(BANK, &Change::Rename("api".into(), name.into()));
        assert!(refused.is_err_and(|it| it.contains(sentence)), "{name}");
    }
    let text =
        bank(Change::Operations("rates".into(), "on cost: return 2\non log: work 1ms".into()));
    assert!(text.contains("fee = rates.cost via") && text.contains("probe=cost"), "{text}");
    let text =
        bank(Change::Operations("views".into(), "on events.done: add totals 1; fact shown".into()));
    assert_eq!(text, BANK.replace("events.paid", "events.done"));
}

#[test]
fn a_removed_block_leaves_no_use() {
    for name in ["rates", "views", "accounts", "totals", "locks", "prices", "events"] {
        let text = bank(Change::Remove(name.into()));
        assert!(
            !text.contains(name) && text.contains("# Who pays") && text.ends_with("# The end"),
            "{text}"
        );
    }
}

#[test]
fn variables_go_with_the_steps_that_assign_them() {
    let text = bank(Change::Remove("rates".into()));
    let steps = "
  on pay:
    transaction:
      balance = read accounts  # may be old
      write accounts fact paid publish events.paid
    lease locks for 5s: write totals 1 through prices
    return
";
    assert!(text.contains(steps) && !text.contains("# health"), "{text}");
    let text = bank(Change::Remove("accounts".into()));
    assert!(
        !["transaction", "balance", "paid =>", "may be old"].iter().any(|it| text.contains(it)),
        "{text}"
    );
    assert!(
        bank(Change::Remove("locks".into())).contains("\n    write totals[fee] 1 through prices\n")
    );
}

#[test]
fn caches_outboxes_and_subscriptions_are_edges() {
    let cut = |from: &str, to: &str| bank(Change::Disconnect(from.into(), to.into()));
    let text = cut("api", "prices");
    assert_eq!(text.matches("prices").count(), 1, "{text}");
    let text = cut("accounts", "events");
    assert!(text.contains("fact paid\n") && !text.contains("edge accounts"), "{text}");
    let text = cut("events", "views");
    assert!(text.contains("service views\nstore") && !text.contains("shown"), "{text}");
    assert_eq!(cut("rates", "api"), BANK);
    for part in [edge("events", "views"), edge("accounts", "events")] {
        assert_eq!(keys(BANK, &part), " timeout retries backoff idempotent key-ttl ");
    }
    assert!(
        keys(BANK, &edge("api", "locks"))
            .starts_with(" call timeout retries backoff idempotent breaker ")
    );
    assert_eq!((EDITOR.form)(&BANK.lines().collect::<Vec<_>>(), &edge("api", "events")), None);
}

#[test]
fn forms_list_what_makes_sense() {
    for (part, key, value, dependent) in [
        (block("users"), "requests", "closed", " think "),
        (block("users"), "requests", "every", " no-overlap "),
        (block("api"), "autoscale", "1..5 at 70 %", " signal period scaling cooldown "),
        (block("orders"), "instances", "3", " failover promote "),
        (edge("api", "orders"), "connections", "5", " pool-timeout "),
        (edge("users", "api"), "health_check", "1s", " probe "),
    ] {
        assert!(!keys(SHOP, &part).contains(dependent), "{dependent}");
        let text = after(&[set(part.clone(), key, value, false)]);
        assert!(keys(&text, &part).contains(dependent), "{dependent}");
        assert_eq!(changed(&text, &set(part, key, "", false)).as_deref(), Ok(SHOP));
    }
    assert_eq!(
        keys(SHOP, &block("users")),
        " requests open keys hot priority ramp burst daily label group "
    );
    assert!(
        !keys(SHOP, &block("api")).contains(" region ")
            && keys(BANK, &block("api")).contains(" region zone ")
    );
}

#[test]
fn a_setting_goes_with_the_one_that_it_needs() {
    let api = |key, value| set(block("api"), key, value, false);
    assert_eq!(
        after(&[api("autoscale", "1..5 at 70%"), api("period", "1s"), api("autoscale", "")]),
        SHOP
    );
    assert_eq!(after(&[api("async", "on"), api("async", "false")]), SHOP);
    assert!(after(&[api("label", "Käufer #1")]).contains("service api label=\"Käufer #1\""));
    for (key, value, sentence) in
        [("workrs", "1", "did you mean"), ("workers", "1 queue=5", "the end of the value")]
    {
        assert!(changed(SHOP, &api(key, value)).is_err_and(|it| it.contains(sentence)), "{key}");
    }
}

#[test]
fn operations_keep_their_nesting_and_comments() {
    let form = (EDITOR.form)(&BANK.lines().collect::<Vec<_>>(), &block("api")).expect("a block");
    let text = form.operations.expect("a service");
    assert!(text.starts_with("on pay:\n  fee = ") && text.contains("\n    balance = "), "{text}");
    assert_eq!(bank(Change::Operations("api".into(), text.clone())), BANK);
    let shorter = text.replace(" via prices", "").replace(" through prices", "");
    assert!(!bank(Change::Operations("api".into(), shorter)).contains("edge api -> prices"));
    assert!(changed(BANK, &Change::Operations("api".into(), text + "\nstore more")).is_err());
    let text =
        bank(Change::Promise("paid => shown within 5s".into(), "paid ⇒ shown within 2 min".into()));
    assert_eq!(text, BANK.replace("shown within 5s", "shown within 2min"));
}

#[test]
fn each_offered_promise_can_be_made() {
    let text = BANK.replace("store accounts", "store accounts replicas=3");
    let offered = (EDITOR.promises)(&text.lines().collect::<Vec<_>>()).offered;
    for promise in [
        "no lost update in accounts",
        "accounts >= 0",
        "acknowledged writes stay in accounts",
        "shown exactly once",
    ] {
        assert!(offered.iter().any(|it| it == promise), "{promise}: {offered:?}");
    }
    for promise in offered {
        let made = changed(&text, &Change::Promise(String::new(), promise.clone()));
        assert!(made.as_ref().is_ok_and(|it| it.contains(&promise)), "{promise}: {made:?}");
    }
}

#[test]
fn no_call_is_offered_that_closes_a_cycle() {
    let service = |at: usize| format!("service s{at}\n  on ask: s{}.ask\n", at + 1);
    let text = (0..199).map(service).collect::<String>() + "external s199";
    let callable = (EDITOR.callable)(&text.lines().collect::<Vec<_>>(), "s196");
    assert_eq!(callable, ["s197", "s198", "s199"]);
}

#[test]
fn what_the_model_refuses_is_not_changed() {
    let with_unknown_variable = Change::Operations("api".into(), "on buy: fact sold total".into());
    for change in [
        with_unknown_variable,
        Change::Operations("api".into(), "on buy: nobody.ask".into()),
        Change::Remove("users".into()),
    ] {
        assert!(changed(SHOP, &change).is_err(), "{change:?}");
    }
}

#[test]
fn a_balancer_goes_in_front_of_a_service_and_can_be_taken_out() {
    let text = bank(Change::Add("balancer".into(), Some("rates".into())));
    for part in [
        "balancer balancer to=rates",
        "fee = balancer.fee",
        "edge balancer -> rates check=1s probe=fee",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }

    let renamed = Change::Operations("rates".into(), "on fee: skip\non note: skip".into());
    assert!(changed(&text, &renamed).is_ok_and(|text| text.contains("try balancer.note")));

    let without = changed(&text, &Change::Remove("balancer".into())).expect("it can be removed");
    let lines =
        |text: &str| text.lines().map(String::from).collect::<std::collections::BTreeSet<_>>();
    assert_eq!(lines(&without), lines(&bank(Change::Load(100))));
}

#[test]
fn an_arrow_from_a_balancer_shares_the_traffic_of_an_equal_backend() {
    let design = "load users open 20/s\n  do front.ask\nbalancer front to=api
service api\n  on ask: work 5ms\nservice copy\n  on ask: work 5ms";
    let connected = changed(design, &Change::Connect("front".into(), "copy".into())).unwrap();
    assert_eq!(connected.trim(), design.replace("to=api", "to=api,copy traffic=shared"));
}

#[test]
fn the_distance_between_regions_is_set_from_either_and_can_be_cleared() {
    let with = |text: &str, [from, to]: [&str; 2], value| {
        changed(text, &set(edge(from, to), "distance", value, false))
    };
    let stated = with(
        "region eu\nregion us\nservice api\n  on get: work 5ms\nload users open 1/s\n  do api.get",
        ["eu", "us"],
        "70ms",
    )
    .unwrap();
    assert!(with(&stated, ["us", "eu"], "90 ms").unwrap().contains("distance eu us 90ms\n"));
    assert!(!with(&stated, ["us", "eu"], "").unwrap().contains("distance"));
    assert!(with(&stated, ["us", "eu"], "far").is_err());
}

#[test]
fn an_edited_value_loses_its_citation() {
    let design = "load users open 1/s\n  do api.get
service api replicas=2 workers=8  # Deployment api; from: replicas api.yaml:7, workers api.yaml:9
  on get: work 5ms";
    let edited = changed(design, &set(block("api"), "replicas", "3", false)).unwrap();
    assert!(edited.contains("# Deployment api; from: workers api.yaml:9\n"), "{edited}");
    let edited = changed(&edited, &set(block("api"), "workers", "4", false)).unwrap();
    assert!(edited.contains("# Deployment api\n"), "{edited}");
}
