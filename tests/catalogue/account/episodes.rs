//! Fault episodes agree with the kernel and with the declarations of inputs, and are told truthfully.

use std::collections::BTreeSet;

use kernel::action::{Action, Link, LinkChange, LinkSettings, Order, Ppm, Timed};
use kernel::clock::{ClockChange, Drift, Offset};
use kernel::dist::Latency;
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use proptest::prelude::*;
use proptest::{collection, option, sample};
use run::Sim;
use run::faults::{self, Kind, Target};
use scenario::Scenario;
use scenario::repair::ActiveFaults;

use crate::common;

const NODES: u16 = 3;
const DESIGN: &str = "design; load users open 1/s;   do api.get; service api;   on get: work 1ms";

/// A scenario from the name of its pattern on, with `; ` between its lines.
fn parse(lines: &str) -> Scenario {
    common::scenario(&format!("faultline 3\npattern {}\n", lines.replace("; ", "\n")))
}

fn after_five_seconds(lines: &str) -> Box<dyn Sim> {
    common::run_to(&parse(lines), Time(5_000_000))
}

fn link() -> impl Strategy<Value = Link> {
    (0..NODES, 1..NODES, any::<bool>()).prop_map(|(from, step, both)| Link {
        from: NodeId(from),
        to: NodeId((from + step) % NODES),
        both,
    })
}

/// Any lasting fault or repair but a swizzle, whose steps are random.
fn action(usual: LinkSettings) -> impl Strategy<Value = Action> {
    let nodes = |least| {
        sample::subsequence((0..NODES).map(NodeId).collect::<Vec<_>>(), least..=usize::from(NODES))
    };
    let on_nodes: Vec<fn(Vec<NodeId>) -> Action> = vec![
        Action::Crash,
        Action::Wipe,
        Action::Restart,
        Action::Pause,
        Action::Resume,
        Action::Clog,
        Action::Unclog,
        |nodes| Action::Slow(nodes, Duration::ZERO),
        |nodes| Action::Slow(nodes, Duration::millis(1)),
    ];
    let share = || option::of(sample::select(vec![Ppm(0), usual.loss, Ppm::ONE]));
    let latency =
        option::of(sample::select(vec![usual.latency, Latency::Fixed(Duration::millis(7))]));
    let order = option::of(sample::select(vec![Order::Any, Order::Fifo]));
    let change =
        (latency, share(), share(), order).prop_map(|(latency, loss, duplication, order)| {
            LinkChange { latency, loss, duplication, order }
        });
    let clock = (option::of(0..2i64), option::of(0..2i32)).prop_map(|(offset, drift)| {
        ClockChange { offset: offset.map(Offset), drift: drift.map(Drift) }
    });
    let sides =
        nodes(2).prop_shuffle().prop_map(|nodes| vec![nodes[..1].to_vec(), nodes[1..].to_vec()]);
    prop_oneof![
        9 => (sample::select(on_nodes), nodes(1)).prop_map(|(make, nodes)| make(nodes)),
        1 => sides.prop_map(Action::Partition),
        1 => collection::vec(link(), 1..3).prop_map(Action::Cut),
        3 => collection::vec(link(), 0..4).prop_map(Action::Heal),
        2 => (link(), change).prop_map(|(link, change)| Action::Shape(link, change)),
        2 => (0..NODES, clock).prop_map(|(node, change)| Action::Clock(NodeId(node), change)),
    ]
}

/// Not the default, so that a repair has to restore this run's own settings.
fn network() -> LinkSettings {
    LinkSettings {
        latency: Latency::Fixed(Duration::millis(3)),
        loss: Ppm(10_000),
        duplication: Ppm(0),
        order: Order::Fifo,
    }
}

fn faults_of_kernel(sim: &dyn Sim) -> Vec<(Kind, Target)> {
    let (frame, usual) = (sim.frame(), network());
    let mut found = Vec::new();
    let mut add = |is_so: bool, kind, target| found.extend(is_so.then_some((kind, target)));
    for node in &frame.nodes {
        let target = Target::Node(node.id);
        add(node.status == Status::Down, Kind::Down, target);
        add(node.status == Status::Paused, Kind::Paused, target);
        add(node.slow > Duration::ZERO, Kind::Slow, target);
        add(node.clock.is_some_and(|clock| clock.offset.0 != 0), Kind::ClockOffset, target);
        add(node.clock.is_some_and(|clock| clock.drift.0 != 0), Kind::ClockDrift, target);
        add(frame.clogged.contains(&node.id), Kind::Clogged, target);
    }
    for (link, settings) in &frame.links {
        let target = Target::Link(link.from, link.to);
        add(settings.loss > usual.loss, Kind::Loss, target);
        add(settings.duplication > usual.duplication, Kind::Duplication, target);
        add(settings.latency != usual.latency, Kind::Latency, target);
        add(settings.order != usual.order, Kind::Reordering, target);
    }
    for (from, to, _) in &frame.cuts {
        add(true, Kind::Cut, Target::Link(*from, *to));
    }
    let is_partial = !frame.healed.is_empty();
    add(!frame.partition.is_empty(), Kind::Partition { is_partial }, Target::Network);
    found
}

proptest! {
    #[test]
    fn episodes_agree_with_the_kernel_after_every_step(
        schedule in collection::vec((0..3u64, action(network())), 1..30),
    ) {
        let mut scenario = parse(&format!("bully nodes={NODES}"));
        scenario.setup.network = network();
        let mut at = Time::ZERO;
        for (gap, action) in schedule {
            at += Duration::millis(gap);
            scenario.setup.actions.push(Timed { at, action });
        }
        let repairs = ActiveFaults::after(&scenario.setup.actions, network()).repairs();
        scenario.setup.actions.extend(repairs.into_iter().map(|action| Timed { at, action }));

        let mut sim = scenario.start().unwrap();
        let mut before: Vec<faults::Episode> = Vec::new();
        while sim.now() <= at && sim.step() {
            let episodes = faults::of(&*sim);
            let lasting = episodes.iter().filter(|episode| episode.until.is_none());
            let lasting: Vec<_> = lasting.map(|episode| (episode.kind, episode.target)).collect();
            let expected = faults_of_kernel(&*sim);
            prop_assert_eq!(lasting.len(), expected.len(), "{:?} {:?}", lasting, expected);
            prop_assert!(expected.iter().all(|fault| lasting.contains(fault)), "{lasting:?} {expected:?}");
            prop_assert_eq!(faults::in_force(&*sim).is_none(), expected.is_empty());

            // An episode begins and ends at the time of the step that changes it.
            prop_assert!(episodes[before.len()..].iter().all(|new| new.from == sim.now()));
            for (old, new) in before.iter().zip(&episodes) {
                prop_assert_eq!(new.until, old.until.or(new.until.map(|_| sim.now())));
            }
            before = episodes;
        }
        prop_assert_eq!(faults::in_force(&*sim), None, "a search repairs every fault");
    }
}

/// Each case is some actions and the faults that last after them, with ` =>` between them.
fn check_in_force(pattern: &str, cases: &str) {
    for case in cases.lines() {
        let (actions, expected) = case.trim().split_once(" =>").unwrap();
        let sim =
            after_five_seconds(&format!("{pattern}; at 1s {}", actions.replace("; ", "; at 1s ")));
        assert_eq!(faults::in_force(&*sim).unwrap_or_default(), expected.trim(), "{actions}");
    }
}

#[test]
fn lasting_faults_are_told_briefly() {
    check_in_force(
        "bully nodes=5",
        "pause n1; crash n0 => n0 is down and n1 is paused
         crash n0; crash n1 n2; restart n1 => n0 and n2 are down
         crash n0 n1 n2 n3 => 4 nodes are down
         slow n2 by 1ms; pause n1; wipe n0 => n0 is down and n1 is paused, among other faults
         partition n0 n1 | n2 n3 n4 => n0 and n1 are cut off
         partition n0 | n1 n2 => n0 is cut off from n1 and n2
         partition n0 | n1 n2 n3 n4; heal n0-n1 => n0 is partly cut off
         partition n0 | n1 | n2 => the network is split into 3 groups
         cut n0-n1 => the link between n0 and n1 is cut
         cut n0-n1; heal n0>n1 => the link from n1 to n0 is cut
         cut n0-n1 n2>n3 => 2 links are cut
         cut n0-n2 n1-n2 => the links from n2 to n0 and n1 are cut
         cut n0>n2 n1>n2 => 2 links are cut
         link n0>n1 loss=5% => the link from n0 to n1 is losing messages
         link n0>n1 loss=5%; link n0>n1 loss=0% =>
         link n0>n1 latency=700ms => the latency of the link from n0 to n1 is 700 ms
         link n0>n1 latency=700ms; link n0>n1 latency=5ms =>
         swizzle n0 n1 over 9s => the messages of n0 and n1 are held at random
         swizzle n0 n1 over 1s =>",
    );
}

#[test]
fn a_partition_that_widens_is_told_once() {
    let told = |second: &str| {
        let first = "bully nodes=5; at 1s partition n0 | n1 n2 n3 n4";
        let sim = after_five_seconds(&format!("{first}; at 2s partition {second}"));
        let all = faults::injected::injected(&*sim);
        Vec::from_iter(all.iter().map(|fault| faults::injected::describe(&*sim, fault))).join("; ")
    };
    assert_eq!(told("n0 n1 | n2 n3 n4"), "n0 cut off since 1 s; n1 cut off since 2 s");
    assert_eq!(told("n1 n2 | n0 n3 n4"), "n0 cut off, 1 s to 2 s; n1 and n2 cut off since 2 s");
}

#[test]
fn inputs_begin_and_end_faults_as_they_are_declared() {
    check_in_force("raft fsync=5ms", "input n0 stall 5s => n0 is stalled\n input n0 stall 1s =>");
    check_in_force(
        DESIGN,
        "input api errors 50% => api is returning errors
         input api errors 50%; input api errors 0% =>
         input api errors 50% on get; input api errors 0% => api is returning errors
         input api errors 50% on get; input api reset =>
         input api errors 50%; crash api; restart api =>
         crash api; input api errors 50%; restart api =>
         pause api; input api errors 50% => api is paused
         pause api; input api errors 50%; resume api => api is returning errors
         input users rate 2/s; input users rate 1/s =>
         input users request; input users stop =>",
    );
}

#[test]
fn a_fault_that_finds_nothing_has_no_episode() {
    assert_eq!(faults::of(&*after_five_seconds("bully; at 1s drop n0>n1#999")), []);
}

#[test]
fn each_node_has_its_own_end_in_a_verdict() {
    let sim = after_five_seconds(
        "bully nodes=4; at 1.1s crash n0 n3; at 1.5s restart n0; at 3s restart n3",
    );
    let reasons: String =
        sim.assess().into_iter().filter_map(|assessment| assessment.reason).collect();
    assert!(reasons.contains("n0 was down from 1.1s to 1.5s"), "{reasons}");
    assert!(reasons.contains("n3 was down from 1.1s to 3s"), "{reasons}");
}

#[test]
fn a_disk_fault_is_narrated_as_a_fault_among_requests() {
    let lines = "write-ahead-log; at 1s input c0 put x=1; at 2s input s0 fail-fsync; at 2s input s0 checkpoint";
    let narrated =
        view::narration::actions(&parse(lines), &*after_five_seconds(lines), Time::NEVER);
    let are_faults: Vec<bool> = narrated.iter().map(|action| action.is_fault).collect();
    assert_eq!(are_faults, [false, true, false]);
}

/// The first words of the built-in inputs that are never requests.
const FAULTS_AND_REPAIRS: &str = "errors fail fail-fsync flip flush kill latency limit read-only recover refuse \
                                  reset restart slow stall start stop stumble";

#[test]
fn every_input_is_declared_consistently() {
    let mut mistakes = BTreeSet::new();
    let defaults = catalogue::ALL.iter().map(|entry| Scenario::new(entry));
    // Raft accepts disk faults only with a simulated disk.
    for scenario in defaults.chain([parse("raft fsync=5ms")]) {
        let entry = scenario.pattern;
        let sim = scenario.start().unwrap();
        let model = sim.fault_model();
        for node in sim.names().ids() {
            let examples = entry.inputs.iter().map(|spec| spec.example);
            for text in
                examples.filter(|text| (entry.check_input)(&scenario.setup, node, text).is_ok())
            {
                let kind = model.input_kind(node, text);
                let mut require = |holds: bool, mistake: &str| {
                    mistakes
                        .extend((!holds).then(|| format!("{}: {text}: {mistake}", entry.info.id)));
                };

                let is_request = kind == pattern::InputKind::REQUEST;
                let is_listed =
                    FAULTS_AND_REPAIRS.split(' ').any(|word| text.split(' ').next() == Some(word));
                require(!is_listed || !is_request, "is declared as a request");

                let undo = model.undo(node, text).map(|undo| model.input_kind(node, &undo));
                if let Some(condition) = kind.begins.filter(|_| kind.duration.is_none()) {
                    let repairs = |undo: &pattern::InputKind| {
                        !undo.is_fault && undo.ends.contains(&condition)
                    };
                    require(undo.as_ref().is_some_and(repairs), "searches cannot repair it");
                }
                require(
                    !is_request || undo.is_none_or(|undo| undo == kind),
                    "a request needs a repair",
                );
            }
        }
    }
    assert!(mistakes.is_empty(), "{mistakes:#?}");
}
