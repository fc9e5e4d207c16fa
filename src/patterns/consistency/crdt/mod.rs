//! Conflict-free replicated data types (CRDTs): replicas change data on their own, and merging loses nothing.
//!
//! After M. Shapiro, N. Preguiça, C. Baquero and M. Zawirski, *A Comprehensive Study of Convergent and
//! Commutative Replicated Data Types* (INRIA, 2011).
//!
//! # How it works
//!
//! Each replica has a copy, which its users change at any time. It sends its whole state to the others, which
//! **merge** it with their own ([`data`]). The result does not depend on the order of merges, and merging
//! the same state again changes nothing. So messages may be lost, repeated and reordered.
//!
//! Each type has its own way to achieve that:
//!
//! * A **G-counter** has an entry for each replica, and a merge takes the higher number of each. A
//!   **PN-counter** has two such counters: one for increments and one for decrements.
//! * An **OR-set** gives each addition its own number. A removal only removes the additions that it has seen.
//! * An **LWW-register** keeps the value with the latest time.
//! * An **RGA** is a text. Each character knows after which other one it was typed.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
pub mod data;
mod figure;
mod properties;
mod testimony;

use data::Contents;

use crate::shared::gossip;
use crate::shared::lag;
use common::client::Workload;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;

choices! {
    /// The data types.
    pub enum Type {
        /// A counter that only grows.
        GCounter = "g-counter";
        /// A counter that goes up and down.
        PnCounter = "pn-counter";
        /// A set, such as a shopping cart.
        OrSet = "or-set";
        /// A value that is replaced as a whole.
        LwwRegister = "lww-register";
        /// A text that several people write.
        Rga = "rga";
    }
}

params! {
    /// The parameters.
    pub struct Crdt {
        /// What the replicas share: a counter that only grows or one that also goes down, a set, a
        /// register, or a text.
        data_type: Type = Type::OrSet, "Data type";
        /// How many replicas have a copy.
        replicas: u16 = 3, "Replicas", in 2..=6;
        /// How often each replica sends its state to another one, even if nothing has changed.
        gossip_every: Duration = ms(500), "Gossip interval", in ms(10)..=secs(60);
        /// How often a user of each replica changes something; 0ms turns this off.
        change_every: Duration = secs(1), "Change interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// If all replicas count in one entry, a merge takes the higher number, and the other increments are
        /// lost.
        own_entries = "own-entries", "One entry per replica", breaks "nothing-lost";
        /// A merge that does not know what was removed brings it back from another replica.
        remembers = "removals", "Remember removals", breaks "nothing-lost";
        /// Replicas that place characters in the order of their arrival end up with different texts.
        stamps = "stamps", "Order by logical timestamps", breaks "converges";
    }
}

messages! {
    /// A message between replicas.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A replica sends its state after each change, and from time to time.
        State(Contents), Dart, Leading;
        /// The other one has merged it, and responds with the result.
        Merged(Contents), Ring, Good;
    }
}

timers! {
    pub enum Timer {
        /// It is time to send the state again, because messages can be lost.
        Gossip = "next gossip";
        /// A user changes something.
        Workload = "next change";
    }
}

states! {
    /// What a replica knows of the others.
    pub enum State {
        /// The others have all its changes.
        Shared: Good at (25, 50);
        /// Some of the others may be missing one of its changes.
        Ahead: Trying at (75, 50);
    }
    moves {
        Shared -> Ahead: "change"; Ahead -> Shared: "all have it";
    }
}

roles! {
    REPLICA =
        Role { name: "replica", diagram: State::DIAGRAM, ..Role::NODE };
}

metrics! {
    enum Metric {
        Ahead = "replicas ahead";
    }
}

inputs! {
    pub enum Input {
        /// Adds one to the counter.
        Increment = "increment", for REPLICA;
        /// Subtracts one from the PN-counter.
        Decrement = "decrement", for REPLICA;
        /// Adds an item to the set.
        Add(char) = "add A", for REPLICA;
        /// Removes an item from the set, if the replica has it.
        Remove(char) = "remove A", for REPLICA;
        /// Writes a letter into the register.
        Write(char) = "write A", for REPLICA;
        /// Types a letter at the end of the text that the replica shows.
        Type(char) = "type A", for REPLICA;
        /// Deletes the last letter of the text.
        Erase = "erase", for REPLICA;
    }
}

const INFO: Info = Info {
    id: "crdt",
    name: "Conflict-free data types",
    family: "Consistency and replication",
    summary: "CRDTs let replicas change counters, sets and texts independently, and merge them without conflicts.",
    question: "How can two people edit one text offline?",
    terms: "CRDT, G-counter, PN-counter, OR-set, RGA, LWW, shopping cart, collaborative editing, local-first, Riak, Automerge, Yjs, offline sync, merge conflict, tombstone, deleted item comes back, strong eventual consistency",
    doc: pattern::doc!("doc.md"),
    trial: "pattern crdt change_every=300ms",
    trials: &[
        ("own-entries", "pattern crdt data_type=g-counter change_every=300ms"),
        ("stamps", "pattern crdt data_type=rga change_every=300ms"),
    ],
    workload: "change_every=0ms",
    miniature: "\
pattern crdt replicas=2 change_every=0ms
at 1s input n0 add A
at 1s input n1 remove A",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How long do replicas differ? Each change makes its replica ahead of the others for a while.
        "Replicas with unconfirmed changes": Lines, every ms(100) => {
            "ahead", Trying, level Metric::Ahead;
        }
    },
    ..Info::EMPTY
};

/// What a running replica keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// How many of its changes each of the others has, as far as it knows.
    others: gossip::Shared,
    /// To which of them it has sent its state last.
    round: u16,
    state: State,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    contents: Contents,
    /// What the users of this replica have done.
    done: Vec<Input>,
}

common::entry!(Crdt);

impl Pattern for Crdt {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Crdt>] = Crdt::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Crdt>] = Crdt::SAFEGUARDS;
    const UNUSED: &'static [Unused] = &[
        Unused::unless("data_type", &["g-counter", "pn-counter"]).safeguards(&["own-entries"]),
        Unused::unless("data_type", &["or-set"]).safeguards(&["removals"]),
        Unused::unless("data_type", &["rga"]).safeguards(&["stamps"]),
    ];
    const PROPERTIES: &'static [Property<Crdt>] = properties::ALL;
    const SCOPES: &'static [Scope<Crdt>] = Crdt::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Crdt>> = Illustration::by::<figure::Merges>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

    fn topology(&self) -> Vec<u16> {
        vec![self.replicas]
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Crdt>) -> Node {
        cx.set_staggered(Timer::Gossip, self.gossip_every);
        self.workload().start(cx);
        let mut node = Node { others: gossip::Shared::default(), round: 0, state: State::Shared };
        node.update(disk, cx);
        node
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Crdt>,
    ) {
        let (Message::State(theirs) | Message::Merged(theirs)) = &message;
        node.others.hear(from, theirs.known.get(cx.me()));
        disk.contents.merge(theirs, self);
        if let Message::State(_) = message {
            cx.send(from, Message::Merged(disk.contents.clone()));
        }
        node.update(disk, cx);
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Crdt>) {
        match timer {
            Timer::Gossip => {
                cx.set_timer(Timer::Gossip, self.gossip_every);
                if let Some(partner) = gossip::partner(&mut node.round, cx) {
                    cx.send(partner, Message::State(disk.contents.clone()));
                }
            }
            Timer::Workload => {
                self.workload().due(cx);
                let input = self.own_change(cx);
                cx.workload(input.to_string());
                self.on_input(node, disk, &input, cx);
            }
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let (verb, letter) = text.split_once(' ').unwrap_or((text, ""));
        let letter = match letter.as_bytes() {
            [letter] if letter.is_ascii_uppercase() => Some(char::from(*letter)),
            _ => None,
        };
        match (verb, letter) {
            ("add", Some(letter)) => Ok(Input::Add(letter)),
            ("remove", Some(letter)) => Ok(Input::Remove(letter)),
            ("write", Some(letter)) => Ok(Input::Write(letter)),
            ("type", Some(letter)) => Ok(Input::Type(letter)),
            _ if text == "increment" => Ok(Input::Increment),
            _ if text == "decrement" => Ok(Input::Decrement),
            _ if text == "erase" => Ok(Input::Erase),
            _ => Err(Input::unknown(text)),
        }
    }

    /// Changes the own copy, and sends it to all others.
    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Crdt>) {
        let (me, contents) = (cx.me(), &mut disk.contents);
        match (self.data_type, *input) {
            (Type::GCounter | Type::PnCounter, Input::Increment) => contents.count(self, me, true),
            (Type::PnCounter, Input::Decrement) => contents.count(self, me, false),
            (Type::OrSet, Input::Add(item)) => contents.add(me, item),
            (Type::OrSet, Input::Remove(item)) => contents.remove(item),
            (Type::LwwRegister, Input::Write(letter)) => contents.write(cx.now(), me, letter),
            (Type::Rga, Input::Type(letter)) => contents.type_letter(self, me, letter),
            (Type::Rga, Input::Erase) => contents.erase(),
            (kind, input) => {
                return cx.note(format_args!("cannot {input}: its data type is {}", kind.word()));
            }
        }
        contents.known.increment(me);
        lag::accept_write(cx, &contents.known);
        testimony::witness_change(cx, &contents.known);
        disk.done.push(*input);
        for other in cx.peers() {
            cx.send(other, Message::State(disk.contents.clone()));
        }
        node.update(disk, cx);
    }

    fn observe(&self, audit: &mut Self::Audit, cluster: &Cluster<Crdt>, id: NodeId) {
        audit.observe(self, cluster, id);
    }

    fn state(&self, node: &Node) -> u8 {
        node.state as u8
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony::give(evidence, testimony);
    }

    fn view(&self, _: &Node, disk: &Disk) -> NodeView {
        self.view_disk(disk)
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        let value = disk.contents.value(self.data_type);
        if matches!(self.data_type, Type::GCounter | Type::PnCounter) {
            common::fact!(view, "count {value}");
            common::fact!(view, disk.done.len() => "own edit");
            view.list("entries", disk.contents.entries(self));
        } else if value.chars().count() > 8 {
            common::fact!(view, value.chars().count() => "letter");
        } else {
            common::fact!(view, if !value.is_empty(), "has “{value}”");
        }
        view.field("value", if value.is_empty() { "–" } else { &value });
        view.field("changes", disk.contents.known.in_words(&|it| self.name(it)));
        common::facts::or(view, "empty")
    }

    fn describe(&self, message: &Message) -> MessageView {
        let (Message::State(contents) | Message::Merged(contents)) = message;
        let changes = contents.known.in_words(&|it| self.name(it));
        MessageView::new(contents.value(self.data_type), &[("changes", &changes)])
    }
}

impl Crdt {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.change_every }
    }

    /// What users do by themselves.
    fn own_change(&self, cx: &mut Cx<Crdt>) -> Input {
        let letter = char::from(b'A' + cx.rng().below(6) as u8);
        let undoes = cx.rng().below(3) == 0;
        match self.data_type {
            Type::PnCounter if undoes => Input::Decrement,
            Type::GCounter | Type::PnCounter => Input::Increment,
            Type::OrSet if undoes => Input::Remove(letter),
            Type::OrSet => Input::Add(letter),
            Type::LwwRegister => Input::Write(letter),
            Type::Rga if undoes => Input::Erase,
            Type::Rga => Input::Type(letter),
        }
    }
}

impl Node {
    /// The state that follows from what the others have.
    fn update(&mut self, disk: &Disk, cx: &mut Cx<Crdt>) {
        let ahead = self.others.is_ahead(disk.done.len() as u32, cx);
        self.state = if ahead { State::Ahead } else { State::Shared };
        cx.measure(Metric::Ahead, ahead.into());
        lag::report_applied(cx, &disk.contents.known);
    }
}

impl std::fmt::Display for Input {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Input::Increment => f.write_str("increment"),
            Input::Decrement => f.write_str("decrement"),
            Input::Add(letter) => write!(f, "add {letter}"),
            Input::Remove(letter) => write!(f, "remove {letter}"),
            Input::Write(letter) => write!(f, "write {letter}"),
            Input::Type(letter) => write!(f, "type {letter}"),
            Input::Erase => f.write_str("erase"),
        }
    }
}
