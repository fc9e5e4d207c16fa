//! CRDTs, as the page and the command line know them. The data types and their replication are in `protocol`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Contents, Disk, Kind, Message, Node, Timer};

use crate::shared::gossip::State;
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Crdt>;
type Cluster<'a> = pattern::declare::Cluster<'a, Crdt>;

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

roles! { REPLICA = Role { name: "replica", diagram: State::DIAGRAM, ..Role::NODE }; }

metrics! { enum Metric { Ahead = "replicas ahead"; } }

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

common::entry!(Crdt);

impl Pattern for Crdt {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Merges,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] = &[
        Unused::unless("data_type", &["g-counter", "pn-counter"]).safeguards(&["own-entries"]),
        Unused::unless("data_type", &["or-set"]).safeguards(&["removals"]),
        Unused::unless("data_type", &["rga"]).safeguards(&["stamps"]),
    ];

    fn topology(&self) -> Vec<u16> {
        vec![self.replicas]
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
}
