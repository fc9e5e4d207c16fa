//! A pattern with one planted behaviour at a time: endless loops, broken invariants, and several uses of time.

use explore::coverage::Coverage;
use kernel::action::{Action, Timed};
use kernel::config::PropertyInfo;
use kernel::record::EventKind;
use pattern::prelude::*;
use run::Sim;
use run::assessment::PropertyResult;
use run::entry::{Entry, Setup};
use run::exploration::{Exploration, ExplorationEnd, ExplorationOptions};

const NOTHING: u8 = 0;
const DRAWS_FOREVER: u8 = 1;
const SENDS_FOREVER: u8 = 2;
const DRAWS_MUCH: u8 = 3;
const READS_CLOCK: u8 = 4;
const MEASURES: u8 = 5;
const CHECKS_TIME: u8 = 6;
const BREAKS_INVARIANT: u8 = 7;
const BREAKS_AT_BOOT: u8 = 8;

timers! { enum Timer { Tick = "tick"; } }

/// Two nodes, each of which has one timer.
#[derive(Clone, Default)]
struct Planted<const WHAT: u8>;

states! { enum State { Running: Quiet at (50, 50); } moves {} }

roles! {
    _NODE = Role { name: "node", prefix: "n", diagram: State::DIAGRAM, ..Role::NODE };
}

impl<const WHAT: u8> Pattern for Planted<WHAT> {
    const INFO: &'static Info = &Info { roles: ROLES, timers: Timer::ALL, ..Info::EMPTY };
    const PARAMS: &'static [ParamSpec<Self>] = &[];
    const SAFEGUARDS: &'static [Safeguard<Self>] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[Property {
        heading: PropertyInfo { id: "early", name: "It is early", source: "none", limit: None },
        until: None,
        check: Check::Always(|_, _, cluster, _| match WHAT {
            CHECKS_TIME if cluster.now > Time::ZERO + secs(5) => cluster.violation("late".into()),
            _ => Ok(()),
        }),
    }];
    const INPUTS: &'static [InputSpec] = &[];

    type Node = ();
    type Disk = ();
    type Msg = ();
    type Timer = Timer;
    type Input = ();
    type Audit = ();

    fn topology(&self) -> Vec<u16> {
        vec![2]
    }

    fn boot(&self, (): &mut (), cx: &mut Cx<Self>) {
        if WHAT == BREAKS_AT_BOOT {
            cx.bug("the disk is unreadable");
        }
        cx.set_timer(Timer::Tick, secs(1));
    }

    fn on_message(&self, (): &mut (), (): &mut (), _: NodeId, (): (), _: &mut Cx<Self>) {}

    fn on_timer(&self, (): &mut (), (): &mut (), _: Timer, cx: &mut Cx<Self>) {
        match WHAT {
            DRAWS_FOREVER => {
                let rng = cx.rng();
                while rng.below(2) < 2 {}
            }
            SENDS_FOREVER => loop {
                cx.send(NodeId(0), ());
            },
            DRAWS_MUCH => {
                (0..6_000_000).for_each(|_| _ = cx.rng().bits());
                cx.set_timer(Timer::Tick, secs(1));
            }
            READS_CLOCK => _ = cx.monotonic(),
            MEASURES => cx.measure_since(0, Time::ZERO),
            BREAKS_INVARIANT => {
                cx.bug("no request is in flight");
                cx.bug("a consequence of that");
            }
            _ => {}
        }
    }

    fn state(&self, (): &()) -> u8 {
        State::Running as u8
    }

    fn view(&self, (): &(), (): &()) -> NodeView {
        NodeView::default()
    }
}

fn start<const WHAT: u8>(setup: &Setup) -> Box<dyn Sim> {
    (Entry::of::<Planted<WHAT>>().start)(setup).expect("it starts")
}

fn run<const WHAT: u8>() -> Box<dyn Sim> {
    let mut sim = start::<WHAT>(&Setup::default());
    sim.seek(Time::ZERO + secs(2)).expect("it ends");
    sim
}

/// The id and the message of each violated property.
fn violations(sim: &dyn Sim) -> Vec<(&'static str, String)> {
    let violated = sim.assess().into_iter().filter(|it| it.result == PropertyResult::Violated);
    violated.map(|it| (it.property.id, it.violation.expect("it has a message").message)).collect()
}

fn explore<const WHAT: u8>() -> (Exploration, Coverage) {
    let (setup, options) = (Setup::default(), ExplorationOptions::default());
    explore::explore::<Planted<WHAT>>(&setup, &options, &mut |_| {}).expect("it ends")
}

#[test]
#[should_panic(expected = "endless loop: too many random numbers")]
fn a_handler_that_draws_forever_is_stopped() {
    run::<DRAWS_FOREVER>();
}

#[test]
#[should_panic(expected = "endless loop: too many effects")]
fn a_handler_that_sends_forever_is_stopped() {
    run::<SENDS_FOREVER>();
}

#[test]
fn each_event_has_a_budget_of_its_own() {
    run::<DRAWS_MUCH>();
}

#[test]
fn an_exploration_notices_who_depends_on_time() {
    let reads = |(_, it): (_, Coverage)| (it.handlers_read_clocks, it.checks_read_time);
    assert_eq!(reads(explore::<NOTHING>()), (false, false));
    assert_eq!(reads(explore::<MEASURES>()), (false, false));
    assert_eq!(reads(explore::<READS_CLOCK>()), (true, false));
    assert_eq!(reads(explore::<CHECKS_TIME>()), (false, true));
}

const BUG: &str = "n0 broke an internal invariant: no request is in flight";

#[test]
fn the_first_broken_invariant_is_a_violation_and_the_only_new_record() {
    let (sound, mut broken) = (run::<NOTHING>(), run::<BREAKS_INVARIANT>());
    assert_eq!(violations(sound.as_ref()), []);
    assert_eq!(violations(broken.as_ref()), [("state-diagram", BUG.into())]);
    assert_eq!(broken.records().len(), sound.records().len() + 1);
    let record = broken.records().iter().find(|it| matches!(it.what, EventKind::Violated(_)));
    assert_eq!(record.map(|it| (it.at, it.node)), Some((Time::ZERO + secs(1), NodeId(0))));

    broken.seek(Time::ZERO + ms(999)).expect("it goes back");
    assert_eq!(violations(broken.as_ref()), []);
}

#[test]
fn a_broken_invariant_counts_in_a_trial_outside_the_fault_model() {
    let wipe = Timed { at: Time::ZERO + ms(500), action: Action::Wipe(vec![NodeId(1)]) };
    let mut sim = start::<BREAKS_INVARIANT>(&Setup { actions: vec![wipe], ..Setup::default() });
    sim.check_only();
    sim.seek(Time::ZERO + secs(2)).expect("it ends");
    assert_eq!(violations(sim.as_ref()), [("state-diagram", BUG.into())]);
}

#[test]
fn an_exploration_finds_a_broken_invariant_and_a_run_confirms_it() {
    assert!(matches!(explore::<NOTHING>().0.verdict, ExplorationEnd::Exhausted));
    for ((explored, _), reason) in [
        (explore::<BREAKS_INVARIANT>(), "no request is in flight"),
        (explore::<BREAKS_AT_BOOT>(), "the disk is unreadable"),
    ] {
        let ExplorationEnd::Violated(found) = explored.verdict else {
            panic!("not found: {reason}")
        };
        assert_eq!((found.property, found.confirmed), ("state-diagram", true));
        assert!(
            found.why.ends_with(&format!("broke an internal invariant: {reason}")),
            "{}",
            found.why
        );
    }
}
