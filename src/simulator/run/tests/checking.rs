//! Scopes, deadlines and liveness, with a client that asks a server again and again.

use crate::assessment::{Assessment, PropertyResult};
use crate::entry::Setup;
use crate::{Run, Sim};
use kernel::action::{Action, Timed};
use pattern::bugs::Mutation;
use pattern::fault_model::drift_above;
use pattern::prelude::*;

params! {
    /// A client and three servers, of which it asks the first.
    pub struct Echo {
        /// How often the client asks.
        every: Duration = ms(5), "Interval", in ms(0)..=secs(60);
        /// How long a response may take; zero for any time.
        deadline: Duration = ms(0), "Deadline", in ms(0)..=secs(60);
    }
    safeguards {}
}

messages! {
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// The client asks.
        Request(u32) = "Request", Wedge, Trying;
        /// The server responds.
        Response(u32) = "Response", Ring, Good;
    }
}

timers! { pub enum Timer { Ask = "ask"; } }

states! {
    enum State { Up: Quiet at (50, 50); }
    moves { Up -> Up: "always"; }
}

roles! {
    SERVER = Role { diagram: State::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: State::DIAGRAM, ..Role::CLIENT };
}

const SERVERS: [NodeId; 3] = [NodeId(0), NodeId(1), NodeId(2)];
const C0: NodeId = NodeId(3);

/// The number of the last request, and the open ones with their times.
#[derive(Clone, Debug, Default, Hash)]
pub struct Node(u32, Vec<(u32, Time)>);

impl Pattern for Echo {
    const INFO: &'static Info =
        &Info { id: "echo", roles: ROLES, messages: Kind::ALL, timers: Timer::ALL, ..Info::EMPTY };
    const PARAMS: &'static [ParamSpec<Echo>] = Echo::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Echo>] = Echo::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Echo>] = PROPERTIES;
    const SCOPES: &'static [Scope<Echo>] = Echo::SCOPES;
    const INPUTS: &'static [InputSpec] = &[];

    type Node = Node;
    type Disk = ();
    type Msg = Message;
    type Timer = Timer;
    type Input = ();
    type Audit = ();

    fn topology(&self) -> Vec<u16> {
        vec![3, 1]
    }

    fn excludes(&self, fault: &Action) -> Option<String> {
        drift_above("max_drift", percent(1), fault)
    }

    fn boot(&self, (): &mut (), cx: &mut Cx<Echo>) -> Node {
        if cx.role() == CLIENT {
            cx.set_every(Timer::Ask, self.every);
        }
        Node::default()
    }

    fn on_message(
        &self,
        node: &mut Node,
        (): &mut (),
        from: NodeId,
        it: Message,
        cx: &mut Cx<Echo>,
    ) {
        match it {
            Message::Request(number) => cx.send(from, Message::Response(number)),
            Message::Response(number) => node.1.retain(|(open, _)| *open != number),
        }
    }

    fn on_timer(&self, node: &mut Node, (): &mut (), _: Timer, cx: &mut Cx<Echo>) {
        node.0 += 1;
        node.1.push((node.0, cx.now()));
        cx.send(cx.nodes(SERVER).next().expect("a server"), Message::Request(node.0));
        cx.set_timer(Timer::Ask, self.every);
    }

    fn state(&self, _: &Node) -> u8 {
        State::Up as u8
    }

    fn view(&self, _: &Node, (): &()) -> NodeView {
        NodeView::default()
    }
}

properties! {
    const PROPERTIES: [Property<Echo>];

    /// Every response is in time
    "in-time" from "none": always(in_time)
        .only_if("only with a deadline", |it| it.deadline > Duration::ZERO)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Response)).until_then("no response has arrived")
        .assumes(|it, network| network.outlasts("deadline", it.deadline, 1));

    /// Every request gets its response
    "responds" from "none": each(outstanding: open, sentence: awaited, within: |_| secs(1))
        .also_under_faults_if(|_, _, cluster| cluster.majority_reaches(&SERVERS, &[C0]));

    /// The client is idle again and again
    "idle" from "none":
        eventually(unmet: |it, audit, cluster| open(it, audit, cluster).pop(), sentence: awaited, within: |_| secs(1));

    /// Every response is in time, whatever happens
    "always-in-time" from "none": always(in_time).only_if("only with a deadline", |it| it.deadline > Duration::ZERO),
        limitation "nothing bounds the time of a response";
}

fn in_time(it: &Echo, (): &mut (), cluster: &Cluster<Echo>, id: NodeId) -> Verdict {
    let Some((number, sent)) = cluster.node(id).and_then(|node| node.1.first()) else {
        return Ok(());
    };
    cluster.check_at(*sent + it.deadline);
    let late = cluster.is_deadline() && cluster.now >= *sent + it.deadline;
    cluster.violation_if(late.then_some(*number), |number| awaited(it, cluster, number))
}

fn open(_: &Echo, (): &(), cluster: &Cluster<Echo>) -> Vec<u32> {
    cluster.node(C0).iter().flat_map(|node| &node.1).map(|(number, _)| *number).collect()
}

fn awaited(_: &Echo, cluster: &Cluster<Echo>, number: u32) -> String {
    format!("{} has no response {number} from {}", cluster.name(C0), cluster.name(SERVERS[0]))
}

/// The client does not notice the response to its fifth request.
const FORGETFUL: Mutation<Echo> =
    Mutation::Discard(|message| matches!(message, Message::Response(5)));

fn setup(actions: &[(u64, Action)]) -> Setup {
    let timed =
        |(at, action): &(u64, Action)| Timed { at: Time(at * 1_000), action: action.clone() };
    Setup { actions: actions.iter().map(timed).collect(), ..Setup::default() }
}

fn start(every: u64, deadline: u64, actions: &[(u64, Action)]) -> Run {
    Run::start(Echo { every: ms(every), deadline: ms(deadline) }, &setup(actions))
        .expect("it starts")
}

fn forgetful(every: u64, actions: &[(u64, Action)]) -> Run {
    let echo = Echo { every: ms(every), deadline: Duration::ZERO };
    Run::start_mutated(echo, &setup(actions), &FORGETFUL).expect("it starts")
}

fn at(run: &mut Run, millis: u64, id: &str) -> Assessment {
    run.seek(Time(millis * 1_000)).expect("it arrives");
    run.assess().into_iter().find(|it| it.property.id == id).expect("it is declared")
}

#[test]
fn a_property_holds_only_if_it_applies_and_was_exercised() {
    let result =
        |every, deadline, millis, id| at(&mut start(every, deadline, &[]), millis, id).result;
    assert_eq!(result(500, 0, 2_000, "in-time"), PropertyResult::NotApplicable);
    assert_eq!(result(500, 100, 510, "in-time"), PropertyResult::NotExercised);
    assert_eq!(result(500, 100, 550, "in-time"), PropertyResult::Holds);
    assert_eq!(result(500, 0, 490, "responds"), PropertyResult::NotExercised);
    assert_eq!(result(500, 0, 510, "responds"), PropertyResult::Pending);
    assert_eq!(result(500, 0, 550, "responds"), PropertyResult::Holds);
}

#[test]
fn work_that_is_done_before_the_next_action_exercises_its_property() {
    let mut run = start(500, 0, &[(541, Action::Crash(vec![C0]))]);
    assert_eq!(at(&mut run, 900, "responds").result, PropertyResult::Holds);
}

#[test]
fn a_deadline_is_checked_when_it_passes_although_nothing_happens() {
    let mut run = start(10_000, 100, &[(1, Action::Crash(vec![SERVERS[0]]))]);
    assert_eq!(at(&mut run, 10_099, "in-time").result, PropertyResult::NotExercised);
    let late = at(&mut run, 10_100, "in-time");
    assert_eq!((late.result, late.broken_at()), (PropertyResult::Violated, Some(Time(10_100_000))));
    assert_eq!(late.violation.expect("a violation").nodes, [C0, SERVERS[0]]);

    let mut stepped = start(10_000, 100, &[(1, Action::Crash(vec![SERVERS[0]]))]);
    while stepped.position() < run.position() && stepped.step() {}
    assert_eq!((stepped.now(), stepped.digest()), (run.now(), run.digest()));
    assert!(run.step_back() && run.step_back() && run.now() < Time(10_100_000));
    assert_eq!(run.assess()[0].result, PropertyResult::NotExercised);
}

#[test]
fn a_busy_client_is_not_stuck_unless_one_request_is() {
    let mut busy = start(5, 0, &[]);
    for millis in (100..5_000).step_by(70) {
        assert_eq!(at(&mut busy, millis, "responds").result, PropertyResult::Holds, "{millis}");
    }
    let mut run = forgetful(5, &[]);
    assert_eq!(at(&mut run, 1_000, "responds").result, PropertyResult::Pending);
    let stuck = at(&mut run, 1_100, "responds");
    assert_eq!(stuck.result, PropertyResult::Stuck);
    assert_eq!(stuck.violation.expect("it is stuck").message, "c0 has no response 5 from n0");
}

#[test]
fn a_condition_that_was_met_can_be_stuck_later() {
    let mut run = forgetful(2_000, &[]);
    assert_eq!(at(&mut run, 9_900, "idle").result, PropertyResult::Holds);
    assert_eq!(at(&mut run, 10_990, "idle").result, PropertyResult::Pending);
    assert_eq!(at(&mut run, 11_100, "idle").result, PropertyResult::Stuck);
}

#[test]
fn a_condition_that_is_met_only_between_polls_is_not_stuck() {
    // Each request takes at most 40 ms.
    let mut run = start(41, 0, &[]);
    for millis in (1_000..20_000).step_by(330) {
        assert!(!at(&mut run, millis, "idle").result.is_broken(), "{millis}");
    }
}

#[test]
fn liveness_is_judged_under_the_faults_that_it_declares_to_survive() {
    let crashed = |nodes: &[NodeId], id| {
        at(&mut forgetful(5, &[(1, Action::Crash(nodes.to_vec()))]), 5_000, id).result
    };
    assert_eq!(crashed(&SERVERS[2..], "responds"), PropertyResult::Stuck);
    assert_eq!(crashed(&SERVERS[1..], "responds"), PropertyResult::Pending);
    assert_eq!(crashed(&SERVERS[2..], "idle"), PropertyResult::Pending);
}

#[test]
fn what_breaks_outside_the_fault_model_says_why() {
    let short = at(&mut start(500, 15, &[]), 2_000, "in-time");
    assert_eq!(short.result, PropertyResult::OutsideFaultModel);
    assert!(short.is_weak_configuration);
    assert_eq!(
        short.reason.as_deref(),
        Some("deadline=15ms is not longer than a round trip (40ms)")
    );

    let drifting = |ppm| {
        let change =
            kernel::clock::ClockChange { offset: None, drift: Some(kernel::clock::Drift(ppm)) };
        let actions =
            [(1, Action::Clock(SERVERS[1], change)), (2, Action::Crash(vec![SERVERS[0]]))];
        at(&mut start(500, 100, &actions), 2_000, "in-time")
    };
    assert_eq!(drifting(-10_000).result, PropertyResult::Violated);
    assert_eq!(drifting(-20_000).result, PropertyResult::Violated, "the crash alone breaks it");
}

#[test]
fn a_known_limitation_names_the_faults_of_its_run() {
    let actions = [
        (100, Action::Pause(vec![SERVERS[1]])),
        (200, Action::Resume(vec![SERVERS[1]])),
        (300, Action::Crash(vec![SERVERS[0]])),
        (900, Action::Partition(vec![SERVERS.to_vec(), vec![C0]])),
    ];
    let reason = at(&mut start(500, 100, &actions), 2_000, "always-in-time").reason;
    let expected = "nothing bounds the time of a response; in this run, n1 was paused from 0.1s to 0.2s; \
                    n0 was down from 0.3s on";
    assert_eq!(reason.as_deref(), Some(expected));
}

#[test]
fn a_silent_run_goes_on_to_any_time() {
    assert_eq!(
        at(&mut start(0, 0, &[]), u64::MAX / 1_000, "responds").result,
        PropertyResult::NotExercised
    );
}
