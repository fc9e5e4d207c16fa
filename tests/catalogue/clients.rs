//! The observer finds a planted bug that a property overlooks, because that trusts the protocol's own numbering.

use faultline::testing::{Check, Conformance};
use kernel::history::{Call, Key, Outcome};
use pattern::bugs::{Bug, Planted};
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::prelude::*;

params! {
    /// A node that appends to its own log.
    pub struct Appender {
        /// How often it appends.
        every: Duration = ms(100), "An append every", in ms(50)..=ms(200);
    }
    safeguards {
        /// The planted bug: a restart drops the last entry, but keeps the end offset.
        keeps_tail = "tail", "Keep the tail", breaks "durable";
    }
}

timers! { pub enum Timer { Append = "append"; } }
states! { enum State { Ready: Quiet at (50, 50); } moves {} }
roles! { NODE = Role { diagram: State::DIAGRAM, ..Role::NODE }; }

properties! {
    const PROPERTIES: [Property<Appender>];

    /// The log keeps its entries
    "durable" from "this test": always(|_, end, cluster, id| {
        let before = std::mem::replace(end, cluster.disk(id).end);
        cluster.violation_if((*end < before).then_some(()), |()| "the log has shrunk".into())
    });
}

const STORIES: &str = "
```faultline
faultline 1
title Correct
pattern appender
at 0.55s crash n0
at 0.6s restart n0
until 1s
```

```faultline
faultline 1
title Buggy
pattern appender
without tail
at 0.55s crash n0
at 0.6s restart n0
until 1s
```
";

#[derive(Clone, Debug, Default, Hash)]
pub struct Log {
    entries: Vec<Item>,
    end: u32,
}

impl Pattern for Appender {
    const INFO: &'static Info = &Info {
        id: "appender",
        doc: STORIES,
        trial: "pattern appender",
        roles: ROLES,
        timers: Timer::ALL,
        ..Info::EMPTY
    };
    const PARAMS: &'static [ParamSpec<Self>] = Appender::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Self>] = Appender::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const SCOPES: &'static [Scope<Self>] = Appender::SCOPES;
    const INPUTS: &'static [InputSpec] = &[];

    type Node = ();
    type Disk = Log;
    type Msg = ();
    type Timer = Timer;
    type Input = ();
    type Audit = u32;

    fn topology(&self) -> Vec<u16> {
        vec![1]
    }

    fn boot(&self, log: &mut Log, cx: &mut Cx<Self>) {
        log.entries.pop_if(|_| !self.keeps_tail);
        cx.set_timer(Timer::Append, self.every);
    }

    fn on_message(&self, (): &mut (), _: &mut Log, _: NodeId, _: Self::Msg, _: &mut Cx<Self>) {}

    fn on_timer(&self, (): &mut (), log: &mut Log, _: Timer, cx: &mut Cx<Self>) {
        log.end += 1;
        let op = cx.invoke(Call::Append(Key(b'x'), log.end));
        log.entries.push((Key(b'x'), log.end));
        cx.complete(op, Outcome::Done(None));
        cx.set_timer(Timer::Append, self.every);
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        let held = evidence.cluster.disk(NodeId(0)).entries.clone();
        testimony.count("append", Rule::LostItems(Some(held)), &["durable"]);
    }

    fn state(&self, (): &()) -> u8 {
        State::Ready as u8
    }

    fn view(&self, (): &(), _: &Log) -> NodeView {
        NodeView::default()
    }

    fn describe(&self, _: &Self::Msg) -> MessageView {
        MessageView::default()
    }
}

impl Planted for Appender {
    const BUGS: &'static [Bug<Self>] = &[];
}

#[test]
fn a_loss_under_a_tick_fails_in_a_story() {
    let failures = Conformance::of::<Appender>().check(Check::Clients).unwrap_err();
    assert_eq!(
        failures.messages(),
        ["appender, Clients: “Buggy”: 1 acknowledged append lost, but durable holds"]
    );
}

/// In these settings, a leader lacks decided slots, and consumers have just skipped records.
#[test]
fn the_sweep_passes_where_a_harm_precedes_the_violation() {
    let paxos = Conformance::of::<consensus::multi_paxos::MultiPaxos>().settings(809..810);
    let kafka = Conformance::of::<messaging::kafka::Kafka>().settings(2109..2110);
    for suite in [paxos, kafka] {
        suite.check(Check::RandomSettings).unwrap_or_else(|failures| panic!("{failures}"));
    }
}

#[test]
fn a_loss_under_a_tick_fails_in_the_sweep() {
    let failures =
        Conformance::of::<Appender>().settings(0..100).check(Check::RandomSettings).unwrap_err();
    assert!(failures.to_string().contains("lost, but durable holds"), "{failures}");
}
