//! A pattern for tests of the kernel: nodes in a ring greet their neighbours, and count the
//! greetings.
//!
//! It uses each feature of the kernel once.

use std::collections::BTreeMap;

use kernel::config::PropertyInfo;
use kernel::history::{Call, HistoryChecker, Key, Operation, Outcome};
use kernel::ids::{NodeId, OpId, RecordId, SpanId};
use kernel::time::{Duration, Time};
use kernel::verdicts::CheckFailure;
use pattern::declare::{
    Check, Cluster, Glyph, Info, InputSpec, MessageKind, Metric, ParamSpec, Property, Role,
    Safeguard, Tone,
};
use pattern::macros::{params, states, timers};
use pattern::view::{Field, MessageView, NodeView};
use pattern::{Cx, HasKind, Pattern};

params! {
    /// The pattern.
    pub struct Toy {
        /// How many there are.
        nodes: u16 = 4, "Nodes", in 2..=9;
    }
    safeguards {
        /// Without it a bold node breaks the peace.
        modest = "modesty", "Modesty", breaks "peace";
    }
}

states! {
    enum State {
        Shy: Quiet at (20, 50);
        Bold: Leading at (80, 50);
    }
    moves {
        Shy -> Bold: "told to";
    }
}

/// The state of a node.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// How often it was greeted.
    pub greeted: u32,
    /// Whether it is bold.
    pub bold: bool,
    /// The operation that waits for thanks, and its span.
    pub asked: Option<(OpId, SpanId)>,
    /// The time of its clock at its last timer.
    pub clock: Time,
}

/// A disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// How often the node has booted.
    pub boots: u32,
}

/// A message.
#[derive(Clone, Debug, Hash)]
pub enum Msg {
    /// A greeting to the neighbour, each time the timer expires.
    Greeting(u64),
    /// The answer of the neighbour.
    Thanks,
}

timers! {
    /// A timer.
    pub enum Timer {
        /// Greet the neighbour.
        Greet = "greeting due";
        /// Restarted by each greeting, so it only expires if there are none.
        Silence = "silence", ring;
    }
}

/// An input.
#[derive(Clone, Debug)]
pub enum Input {
    /// Become bold.
    Bold,
    /// Become shy, a transition that the state diagram does not contain.
    Shy,
    /// Ask the neighbour for thanks.
    Ask,
}

static INFO: Info = Info {
    id: "toy",
    name: "Toy",
    family: "Tests",
    summary: "Nodes that greet each other.",
    trial: "pattern toy",
    miniature: "pattern toy",
    tolerates: &[],
    roles: &[Role { diagram: State::DIAGRAM, ..Role::NODE }],
    messages: &[
        MessageKind { name: "Greeting", glyph: Glyph::Dot, tone: Tone::Quiet, help: "" },
        MessageKind { name: "Thanks", glyph: Glyph::Ring, tone: Tone::Good, help: "" },
    ],
    timers: Timer::ALL,
    metrics: &[Metric { name: "greetings heard", unit: "" }],
    ..Info::EMPTY
};

impl Pattern for Toy {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Toy>] = Toy::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Toy>] = Toy::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Toy>] = &[
        Property { heading: heading("peace", "No node is bold"), until: None, check: PEACE },
        Property {
            heading: heading("greeted", "Everybody is greeted"),
            until: None,
            check: Check::Eventually {
                happened: |_, _, cluster| waiting(cluster) == 0,
                awaited: |_, _, cluster| format!("{} wait for a greeting", waiting(cluster)),
                within: |_, _| Duration::millis(500),
            },
        },
        Property {
            heading: PropertyInfo {
                limit: Some("a crash loses the count"),
                ..heading("growth", "Nobody is told a smaller count than before")
            },
            until: None,
            check: Check::History(|| Box::new(Growth::default())),
        },
    ];
    const INPUTS: &'static [InputSpec] =
        &[InputSpec { example: "bold", help: "Makes the node bold.", roles: &[0] }];

    type Node = Node;
    type Disk = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Input = Input;
    type Audit = u32;

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        match text {
            "bold" => Ok(Input::Bold),
            "shy" => Ok(Input::Shy),
            "ask" => Ok(Input::Ask),
            _ => Err("expected bold, shy or ask".into()),
        }
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Toy>) -> Node {
        disk.boots += 1;
        let first = cx.rng().between(Duration::millis(1), Duration::millis(20));
        cx.set_timer(Timer::Greet, first);
        cx.set_timer(Timer::Silence, Duration::millis(200));
        Node { greeted: 0, bold: false, asked: None, clock: cx.now() }
    }

    fn on_message(
        &self,
        node: &mut Node,
        _disk: &mut Disk,
        from: NodeId,
        msg: Msg,
        cx: &mut Cx<Toy>,
    ) {
        match msg {
            Msg::Greeting(_) => {
                node.greeted += 1;
                cx.measure(0, node.greeted);
                cx.set_timer(Timer::Silence, Duration::millis(200));
                cx.send(from, Msg::Thanks);
            }
            Msg::Thanks => {
                if let Some((op, span)) = node.asked.take() {
                    cx.close(span, Tone::Good);
                    cx.complete(op, Outcome::Done(Some(node.greeted)));
                }
            }
        }
    }

    fn on_timer(&self, node: &mut Node, _disk: &mut Disk, timer: Timer, cx: &mut Cx<Toy>) {
        node.clock = cx.now();
        match timer {
            Timer::Greet => {
                let nodes = cx.nodes(0).count() as u16;
                let neighbour = NodeId((cx.me().0 + 1) % nodes);
                let word = cx.rng().bits();
                cx.send(neighbour, Msg::Greeting(word));
                let next = cx.rng().between(Duration::millis(30), Duration::millis(50));
                cx.set_timer(Timer::Greet, next);
            }
            Timer::Silence => {
                cx.note(format_args!("hears nothing after {} greetings", node.greeted))
            }
        }
    }

    fn on_input(&self, node: &mut Node, _disk: &mut Disk, input: &Input, cx: &mut Cx<Toy>) {
        match input {
            Input::Bold => node.bold = true,
            Input::Shy => node.bold = false,
            Input::Ask => {
                let trace = cx.me().0.into();
                let span = cx.open(trace, None, "wait for thanks");
                node.asked = Some((cx.invoke(Call::Read(Key(b'x'))), span));
            }
        }
    }

    fn state(&self, node: &Node) -> u8 {
        u8::from(node.bold)
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = self.view_disk(disk);
        view.fields.push(Field::new("greeted", node.greeted));
        view.fields.push(Field::new("clock", node.clock));
        view
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        NodeView { fields: vec![Field::new("boots", disk.boots)], ..NodeView::default() }
    }

    fn describe(&self, msg: &Msg) -> MessageView {
        let label = match msg {
            Msg::Greeting(word) => format!("{word:016x}"),
            Msg::Thanks => String::new(),
        };
        MessageView { label, fields: Vec::new() }
    }
}

impl HasKind for Msg {
    fn kind(&self) -> u8 {
        match self {
            Msg::Greeting(_) => 0,
            Msg::Thanks => 1,
        }
    }
}

const fn heading(id: &'static str, name: &'static str) -> PropertyInfo {
    PropertyInfo { id, name, source: "none", limit: None }
}

const PEACE: Check<Toy> = Check::Always(|toy, _, cluster: &Cluster<Toy>, id| {
    if !toy.modest && cluster.node(id).is_some_and(|node| node.bold) {
        let why = format!("{} is bold", cluster.name(id));
        return Err(CheckFailure { why, blame: vec![cluster.record] });
    }
    Ok(())
});

/// The number of nodes that were never greeted.
fn waiting(cluster: &Cluster<Toy>) -> usize {
    let waiting = |id: &NodeId| cluster.node(*id).is_some_and(|node| node.greeted == 0);
    cluster.ids().filter(waiting).count()
}

/// Remembers the last answer to each client.
#[derive(Clone, Debug, Default)]
struct Growth(BTreeMap<NodeId, (u32, RecordId)>);

impl HistoryChecker for Growth {
    fn invoke(&mut self, _: OpId, _: &Operation) {}

    fn complete(&mut self, _: OpId, operation: &Operation) -> Result<(), CheckFailure> {
        let Some((record, Outcome::Done(Some(count)))) = operation.answer else { return Ok(()) };
        match self.0.insert(operation.client, (count, record)) {
            Some((before, earlier)) if before > count => Err(CheckFailure {
                why: format!("{count} after {before}"),
                blame: vec![earlier, record],
            }),
            Some(_) | None => Ok(()),
        }
    }

    fn another(&self) -> Box<dyn HistoryChecker> {
        Box::new(self.clone())
    }
}
