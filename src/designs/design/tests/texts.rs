//! What a scenario with a design keeps of its text, and what its run says.

use kernel::time::Time;
use pattern::editor::Change;
use scenario::Scenario;

use super::outcome::{parse, scenario};

const API: &str =
    "load users every 100ms keys=1\n  do api.get\nservice api replicas=2\n  on get: skip";

fn lines(scenario: &Scenario) -> String {
    let mut sim = scenario.start().expect("it starts");
    sim.seek(scenario.until).expect("it ends");
    let lines = sim.lines(0..sim.position());
    lines.iter().map(|it| format!("{}\n", it.text)).collect()
}

#[test]
fn the_comments_around_a_scenario_survive_the_editor() {
    let text = format!(
        "# Checkout\n\n# As of March\nfaultline 3\npattern design\n# Unused\nstore old\n{API}\nregion east\nuntil 3s\n# To do: retries\n"
    );
    let mut scenario = parse(&text).unwrap();
    scenario.change_design(&Change::Remove("old".into())).unwrap();
    let expected = format!(
        "faultline 3\npattern design\n# Checkout\n# As of March\n#\nregion east\n{API}\n# To do: retries\nseed 0\nuntil 3s\n"
    );
    assert_eq!(scenario.to_text(), expected);
    assert_eq!(parse(&expected).unwrap().to_text(), expected);
}

#[test]
fn a_run_without_an_end_includes_its_last_single_request() {
    for (rest, secs) in [
        ("once at 1s", 10),
        ("once at 30s", 35),
        ("once at 30s\n  do skip\nuntil 2s\nload other once", 2),
        ("once at 2h", 3_600),
    ] {
        let until = scenario(&format!("{API}\nload late {rest}\n  do api.get")).until;
        assert_eq!(until, Time(secs * 1_000_000), "{rest}");
    }
}

#[test]
fn a_trace_shows_rows_and_values() {
    let lines = lines(&scenario(
        "load users once at 1ms keys=1
           do write rows[7] 5; add rows[7] -2; read rows[7] via hot; read rows[8]; delete rows[7]; api.get with 4; bank.pay
         service api
           on get: read rows[7]; return 9
         store rows
         cache hot
         external bank errors=100%
         until 1s",
    ));
    for part in [
        "request write rows[7]=5 0",
        "request write rows[7]-=2 0",
        "request hot.get[7] 0",
        "answer rows[7]=3",
        "request hot.put[7]=3 0",
        "answer rows[8]=0",
        "request write rows[7]=null 0",
        "request api.get(4) 0",
        "answer 9",
        "error injected",
    ] {
        assert!(lines.contains(part), "{part}\n{lines}");
    }
}

#[test]
fn a_label_is_shown_and_a_name_is_written() {
    let labelled = API
        .replace("replicas=2", "replicas=2 label=\"支付 <b> # 1\"")
        .replace("keys=1", "keys=1 label=Käufer");
    let [plain, labelled] =
        [API, &labelled].map(|it| scenario(&format!("{it}\nat 1s crash api1\nuntil 2s")));
    assert_eq!(parse(&labelled.to_text()).unwrap(), labelled);
    assert!(labelled.to_text().contains("at 1s crash api1"));
    let [(plain_digest, plain), (digest, labels)] = [plain, labelled].map(|scenario| {
        let mut sim = scenario.start().unwrap();
        sim.seek(scenario.until).unwrap();
        let blocks = scenario.architecture().unwrap().blocks.into_iter().map(|it| it.label);
        let nodes = sim.names().ids().map(|id| sim.labels().of(id).to_string());
        (sim.digest(), blocks.chain(nodes).collect::<Vec<_>>())
    });
    assert_eq!(plain[..2], ["users", "api"]);
    assert_eq!(labels, ["Käufer", "支付 <b> # 1", "Käufer", "支付 <b> # 1 0", "支付 <b> # 1 1"]);
    assert_eq!(digest, plain_digest);
}

#[test]
fn actions_follow_a_region_that_is_renamed_or_removed() {
    let before = scenario(
        "region east zones=2
         region west zones=2
         region south
         distance east west 10ms
         distance east south 20ms
         load users every 1s
           do api.get; read rows
         service api replicas=4 region=east,west
           on get: skip
         store rows replicas=3 zone=west-b,south-a,east-b
         at 1s crash zone west-b
         at 2s isolate region west
         at 3s restart region east
         at 4s crash api0
         until 5s",
    );
    let changed = |change: Change| {
        let mut scenario = before.clone();
        scenario.change_design(&change).map(|()| scenario.to_text())
    };
    let renamed = before.to_text().replace("west-b", "us-1b").replace("west", "us-1");
    assert_eq!(changed(Change::Rename("west".into(), "us 1".into())), Ok(renamed.clone()));
    assert_eq!(changed(Change::Rename("region west".into(), "us-1".into())), Ok(renamed));
    assert!(changed(Change::Rename("west".into(), "east".into())).unwrap_err().contains("already"));
    let removed = changed(Change::Remove("west".into())).unwrap();
    for part in [
        "distance east south",
        "region=east\n",
        "zone=south-a,east-b",
        "0\nat 3s restart region east\nat 4s crash api0\n",
    ] {
        assert!(removed.contains(part) && !removed.contains("west"), "{part}\n{removed}");
    }
    let mut scenario = before.clone();
    for region in ["east", "south", "west"] {
        scenario.change_design(&Change::Remove(region.into())).unwrap();
    }
    assert!(scenario.to_text().contains("service api replicas=4\n"), "{scenario}");
}

#[test]
fn a_block_comes_before_a_region_of_its_name() {
    for (name, rest) in [("api", "region api\nload"), ("region api", "region web\nload")] {
        let mut scenario = scenario(&format!("region api\n{API}"));
        scenario.change_design(&Change::Rename(name.into(), "web".into())).unwrap();
        let text = scenario.to_text();
        assert!(text.contains(rest) && text.contains("service web") == (name == "api"), "{text}");
    }
}

#[test]
fn a_mistake_in_an_action_says_what_to_write() {
    for (line, sentence) in [
        (
            "at 1s deploy api users",
            "takes one block or node, and no “users”: write a line for each",
        ),
        ("until 1m", "write minutes like 1min"),
        ("at 1s slow api by 1.5m", "write minutes like 1.5min"),
    ] {
        let error = parse(&format!("faultline 2\npattern design\n{API}\n{line}")).unwrap_err();
        assert!(error.contains(sentence), "{error}");
    }
}

/// Links have the digest, and every field of a message is part of it unless it is `Unhashed`.
#[test]
fn the_digest_of_a_run_changes_only_with_the_engine() {
    let text = super::outcome::text(
        "load users open 50/s keys=20
           do api.buy
         service api replicas=2
           on buy:
             read stock via hot
             transaction: add stock -1; add orders 1 publish events.placed
         store stock replicas=3 mode=majority
         store orders
         cache hot
         broker events partitions=2
         service mailer autoscale=1..3 at 5 signal=lag period=1s
           on events.placed: work 30ms
         edge users -> api timeout=1s retries=1 idempotent
         until 5s",
    );
    let scenario = parse(&text.replace("faultline 3", "faultline 2")).unwrap();
    let mut sim = scenario.start().unwrap();
    sim.seek(scenario.until).unwrap();
    assert_eq!(sim.digest(), 0xbe91_eced_279e_4778);
}
