//! The users of live runs: they give up at a deadline, and are served whatever the settings.

use kernel::action::Action;
use kernel::time::{Duration, Time};
use observer::{Headline, Tone};
use pattern::value::{ParamKind, Value};
use run::Sim;
use scenario::Scenario;
use scenario::sandbox::{self, Mode};
use scenario::traffic;

use crate::common::{pattern, run_to, scenario};
use crate::{is_tested, protocols};

/// The live runs of the patterns. Designs have loads, whose timeouts are part of the design.
fn live_runs() -> impl Iterator<Item = Scenario> {
    protocols().filter_map(|entry| Mode::Live.text(entry)).map(|text| scenario(&text))
}

fn live_run(id: &str) -> Scenario {
    scenario(&Mode::Live.text(pattern(id)).unwrap())
}

fn run_for(scenario: &Scenario, seconds: u64) -> Box<dyn Sim> {
    run_to(scenario, Time::ZERO + Duration::secs(seconds))
}

#[test]
fn no_user_of_a_live_run_waits_forever() {
    let mut wrong = Vec::new();
    for mut live in live_runs() {
        let id = live.pattern.info.id;
        if observer::service(&*run_for(&live, 3)).requests == 0 {
            continue;
        }
        // Nodes make the requests of these, which the pattern itself times out.
        if !traffic::has_demand(&live) && !["kraft", "lease", "split-brain"].contains(&id) {
            wrong.push(format!("{id} has no demand"));
        }

        let everyone_alone = live.names().unwrap().ids().map(|node| vec![node]).collect();
        live.act(Time::ZERO + Duration::secs(3), Action::Partition(everyone_alone)).unwrap();
        let wait = Duration(observer::service(&*run_for(&live, 14)).longest_open_wait);
        if wait > Duration::secs(7) {
            wrong.push(format!("{id}: a user has waited for {wait}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// The live run with each other choice, and with fewer and more nodes of each kind.
fn variations(live: &Scenario) -> Vec<(String, Scenario)> {
    let mut variations = Vec::new();
    for param in (live.pattern.params)() {
        let (_, current) = sandbox::param(live, param.key).unwrap();
        let mut values = match (param.kind, current) {
            (ParamKind::Choice(words), _) => words.iter().copied().map(Value::Choice).collect(),
            (ParamKind::Count(low, high), Value::Count(count)) => {
                let counts = [low, count.saturating_sub(1), count + 1, count + 3];
                counts.map(|count| Value::Count(count.clamp(low, high))).to_vec()
            }
            _ => Vec::new(),
        };
        values.dedup();

        for value in values.into_iter().filter(|value| *value != current) {
            let mut changed = live.clone();
            // Some values do not fit the other parameters.
            if changed.set_param(param.key, &value.to_string()).is_err() {
                continue;
            }
            let has_other_nodes = changed.names().unwrap().0 != live.names().unwrap().0;
            if has_other_nodes || matches!(value, Value::Choice(_)) {
                variations
                    .push((format!("{} {}={value}", live.pattern.info.id, param.key), changed));
            }
        }
    }
    variations
}

/// Settings that harm users without any fault, which is what they are there to show.
const HARMFUL: &[&str] = &["cache-invalidation mode=ttl"];

#[test]
fn the_traffic_of_a_live_run_survives_any_choice_and_number_of_nodes() {
    let mut wrong = Vec::new();
    for live in live_runs().filter(traffic::has_demand) {
        for (setting, changed) in variations(&live) {
            assert_eq!(scenario(&changed.to_text()), changed, "{setting}");
            let sim = run_for(&changed, 10);
            let headline = Headline::of(&*sim, &sim.assess(), observer::observe(&*sim).as_ref());
            let is_alarm = headline.tone <= Tone::Warning;
            let has_clients = !traffic::declared(&changed).is_empty();
            let is_served = observer::service(&*sim).succeeded > 0;
            if is_served != has_clients || is_alarm != HARMFUL.contains(&&*setting) {
                wrong.push(format!("{setting}: {headline}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn new_nodes_share_the_users_and_give_them_back() {
    let demands = |scenario: &Scenario| {
        let demands = traffic::in_force(scenario, Time::ZERO);
        Vec::from_iter(demands.iter().map(|(_, demand)| demand.to_string()))
    };
    let mut crdt = live_run("crdt");
    crdt.set_param("data_type", "or-set").unwrap();
    let with_sets = crdt.setup.clone();
    crdt.set_param("replicas", "6").unwrap();
    crdt.set_param("data_type", "g-counter").unwrap();
    assert_eq!(demands(&crdt), ["demand every=2s deadline=1s: increment"; 6]);

    for (key, value) in [("replicas", "2"), ("data_type", "or-set"), ("replicas", "3")] {
        crdt.set_param(key, value).unwrap();
    }
    assert_eq!(crdt.setup, with_sets);

    let mut raft = live_run("raft");
    for clients in ["3", "0", "1"] {
        raft.set_param("clients", clients).unwrap();
    }
    assert_eq!(raft.setup, live_run("raft").setup);
}

#[test]
fn a_demand_that_was_written_by_hand_stays_as_it_is() {
    let mut crdt =
        scenario("faultline 5\npattern crdt\nat 0s input n0 demand every=1s deadline=1s: add Z");
    let actions = crdt.setup.actions.clone();
    crdt.set_param("data_type", "rga").unwrap();
    assert_eq!(crdt.setup.actions, actions);
}

/// A live run in which a node is cut off from 2 s on.
fn with_lasting_cut(id: &str, name: &str) -> Scenario {
    let mut live = live_run(id);
    let names = live.names().unwrap();
    let (alone, others) = names.ids().partition(|node| names.of(*node) == name);
    live.act(Time::ZERO + Duration::secs(2), Action::Partition(vec![alone, others])).unwrap();
    live
}

#[test]
fn a_long_backlog_is_blocked_since_the_cut_and_drains_after_it() {
    let cuts =
        [("quorum", "n0"), ("causal", "n1"), ("eventual", "n2"), ("crdt", "n0"), ("session", "r0")];
    for (id, name) in cuts.into_iter().filter(|(id, _)| is_tested(pattern(id))) {
        let mut live = with_lasting_cut(id, name);
        live.until = Time::ZERO + Duration::secs(200);
        live.act(Time::ZERO + Duration::secs(150), Action::Heal(Vec::new())).unwrap();

        let mut sim = run_for(&live, 149);
        let blocked_since = sim.assess().iter().filter_map(|result| result.blocked_since).min();
        assert!(blocked_since.is_some_and(|since| since < Time::ZERO + Duration::secs(4)), "{id}");

        sim.seek(live.until).unwrap();
        for result in sim.assess() {
            let is_waiting = result.is_stuck() || result.blocked_since.is_some();
            assert!(!is_waiting, "{id}: {result:?}");
        }
    }
}

#[test]
fn sagas_that_wait_for_a_service_do_not_multiply_the_retries() {
    for name in ["s0", "s1", "s2"] {
        let live = with_lasting_cut("saga-orchestration", name);
        let [short, long] = [30, 300].map(|seconds| run_for(&live, seconds).position());
        assert!(long <= 12 * short, "{name}: {short} records, and then {long}");
    }
}
